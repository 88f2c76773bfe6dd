package behaviour

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/source"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// withFormulas is a procedure for the district [StaffedWard]. Its cases are received on Monday 2 March 2026, which is
// the 60th day after 1 January. Their period of grace ends on 16 March.
const withFormulas = `language: 1
procedure: permit
version: 1
title: Register
legal: {basis: [Act]}
roles: {desk: Desk, boss: Boss}
data:
  name: {type: string, personal: true, title: Name}
  born: {type: date, personal: true, title: Born}
  died: {type: date, personal: true, title: Died}
  pages: {type: integer, title: Pages}
  copies: {type: integer, title: Copies}
  is_late: {type: boolean, title: Late, computed: "days(data.born, received) > 60"}
  is_absurd: {type: boolean, title: Absurd, computed: "has(data.died) && has(data.born) && data.died < data.born"}
  each: {type: money, title: Each, max: 900000, computed: "data.pages <= 2 ? data.pages * 2000 : data.pages * 1000 + 2000"}
  fee_due: {type: money, title: Fee, computed: "min(200000, data.each) * data.copies"}
  fee_paid: {type: money, title: Paid}
  over: {type: integer, title: Days over, computed: clocks.grace.days_over}
  penalty: {type: money, title: Penalty, computed: "23 * min(data.over, 14) + 35 * max(0, min(data.over, 28) - 14) + 45 * max(0, min(data.over, 42) - 28)"}
timers:
  grace: {title: Grace, basis: [Act], within: 2 weeks, deadline: false}
open: {title: Receive, by: desk, needs: [name, copies, "pages?", "born?", "is_late?", "fee_due?"], issues: receipt, to: check}
states:
  check:
    owner: desk
    duty: Check
    within: 40 days
    transitions:
      count: {title: Count, needs: ["pages?", "fee_due?", "is_late?", "reason?"]}
      pay: {title: Pay, needs: [fee_paid]}
      pass: {title: Pass, needs: ["died?"], choose: [{when: data.is_absurd, refuse: Died before birth}, {to: sign}]}
      lapse: {title: Lapse, after: expiry, choose: [{when: data.penalty > 0, to: lapsed}, {to: sign}]}
  sign:
    owner: boss
    duty: Sign
    within: 1 working day
    transitions:
      sign: {title: Sign, issues: result, to: done}
  done: {title: Done, outcome: done}
  lapsed: {title: Lapsed, outcome: lapsed}
`

// formulaCase is a case of [withFormulas]. Its methods take input as text, such as "pages=5 clear=born".
type formulaCase struct {
	*City
	id string
}

func inputOf(text string) map[string]any {
	input := map[string]any{}
	for pair := range strings.FieldsSeq(text) {
		name, value, _ := strings.Cut(pair, "=")
		input[name] = value
	}
	return input
}

func formulaCity(t *testing.T) *City {
	c := CityRunning(t, withFormulas)
	Must(t, c.Advance(t.Context(), Monday))
	t.Cleanup(c.CheckAudit)
	return c
}

func receiving(input string) engine.Opening {
	return engine.Opening{Procedure: "permit", Command: engine.Command{Input: inputOf("name=Na " + input)}}
}

func openWithFormulas(c *City, input string) formulaCase {
	c.T.Helper()
	opened, err := c.AsOfficer("ward", "binh").OpenCase(c.T.Context(), receiving(input))
	Must(c.T, err)
	return formulaCase{c, opened.Case}
}

func (f formulaCase) try(officer, event, input string) error {
	cmd := engine.Command{Event: event, Input: inputOf(input)}
	if name, ok := cmd.Input["clear"].(string); ok {
		cmd.Clear = []string{name}
		delete(cmd.Input, "clear")
	}
	return ErrOf(f.AsOfficer("ward", officer).Do(f.T.Context(), f.id, cmd))
}

func (f formulaCase) do(officer, event, input string) {
	f.T.Helper()
	Must(f.T, f.try(officer, event, input))
}

func (f formulaCase) wantRefused(event, input, want string) {
	f.T.Helper()
	if err := f.try("binh", event, input); err == nil || !strings.Contains(err.Error(), want) {
		f.T.Errorf("%s with %q: %v, want a refusal with %q", event, input, err, want)
	}
}

// want checks some of the case's values. "name=" means that the field has none.
func (f formulaCase) want(values string) {
	f.T.Helper()
	got := f.CaseOf("ward", f.id).Values
	for name, want := range inputOf(values) {
		if got.Text(name) != want {
			f.T.Errorf("%s is %q, want %q", name, got.Text(name), want)
		}
	}
}

func (f formulaCase) option(event, input string) view.Option {
	f.T.Helper()
	doc, err := f.AsOfficer("ward", "binh").Options(f.T.Context(), f.id, engine.Command{Event: event, Input: inputOf(input)})
	Must(f.T, err)
	return doc.Options[0]
}

func (f formulaCase) wantPreview(input, want string) {
	f.T.Helper()
	if option := f.option(engine.Correct, input); option.Preview == nil || !strings.Contains(option.Preview.String(), want) {
		f.T.Errorf("correcting %q shows %+v and %+v, want %q", input, option.Preview, option.Refusal, want)
	}
}

func TestFeeIsShownBeforeOpeningAndFollowsItsInputs(t *testing.T) {
	c := formulaCity(t)
	form, err := c.AsOfficer("ward", "binh").OpeningOptions(t.Context(), receiving("pages=5 copies=3"))
	Must(t, err)
	if shown := form.Options[0].Computed; !slices.Contains(shown, view.Value{Name: "fee_due", Title: "Fee", Value: "21,000 VND"}) {
		t.Errorf("the form shows %+v, want a fee of 21,000 VND", shown)
	}

	f := openWithFormulas(c, "pages=5 copies=3")
	f.want("each=7000 fee_due=21000 penalty=0 is_late=")
	f.do("binh", "count", "pages=250")
	f.want("fee_due=600000")

	f.wantPreview("copies=1", "Fee: 600,000 VND → 200,000 VND")
	f.do("binh", engine.Correct, "copies=1 reason=Typo")
	f.want("fee_due=200000")

	f.do("binh", "count", "")
	if entries := c.Entries("ward", f.id); len(entries[len(entries)-1].Data) > 0 {
		t.Errorf("an entry stores values that have not changed: %+v", entries[len(entries)-1].Data)
	}
}

func TestComputedFieldCanBeTypedOnlyWhileItLacksAnInput(t *testing.T) {
	f := openWithFormulas(formulaCity(t), "copies=2 fee_due=9000 is_late=true")
	f.do("binh", "count", "")
	f.want("fee_due=9000 is_late=true")

	f.do("binh", "count", "pages=1")
	f.do("binh", engine.Correct, "born=2026-02-01 reason=Forgotten")
	f.do("an", engine.Confirm, "")
	f.want("fee_due=4000 is_late=false")

	f.wantRefused("count", "is_late=true reason=Because", "“Late” is computed")
	f.wantRefused("count", "fee_due=0", "give a reason for charging another amount")
	f.wantRefused(engine.Correct, "each=1 reason=Because", "“Each” is computed")
	if form := f.option("count", "").Form; form.Field("is_late") != nil || form.Field("fee_due") == nil {
		t.Errorf("the form has %+v, want the fee and no other computed field", form)
	}
}

func TestRemovingAnInputRemovesWhatWasComputedFromIt(t *testing.T) {
	f := openWithFormulas(formulaCity(t), "pages=5 copies=3 born=2025-01-01")
	f.do("binh", "count", "clear=pages")
	f.do("binh", engine.Correct, "clear=born reason=Unknown")
	f.do("an", engine.Confirm, "")
	f.want("each= fee_due= is_late= is_absurd=false")

	f.do("binh", "count", "fee_due=500 is_late=false")
	f.want("fee_due=500 is_late=false")
}

func TestReplacedFeeStaysAndIsListedByAudit(t *testing.T) {
	c := formulaCity(t)
	for _, event := range []string{"count", engine.Correct} {
		f := openWithFormulas(c, "pages=5 copies=3")
		f.do("binh", event, "fee_due=0 reason=Exempt")
		f.do("binh", "count", "pages=6")
		f.want("each=8000 fee_due=0")
	}

	// Removing an input must not be a quiet way round the formula.
	openWithFormulas(c, "pages=5 copies=3").do("binh", "count", "clear=pages fee_due=0")
	openWithFormulas(c, "pages=5 copies=3").do("binh", "count", "clear=pages")
	openWithFormulas(c, "pages=5 copies=3 fee_due=0 reason=Exempt").want("fee_due=0")
	openWithFormulas(c, "pages=5 copies=3 fee_due=21000 reason=Same") // replaces nothing

	short := openWithFormulas(c, "pages=5 copies=3")
	short.do("binh", "pay", "fee_paid=20000")
	short.do("binh", "pass", "")
	short.do("chi", "sign", "")

	const exempted = "the fee was set to 0 VND, but its formula gives 21,000 VND"
	want := []string{
		"1,000 VND of the fee due is not recorded as paid", "the fee of 21,000 VND was removed",
		"the fee was changed from 21,000 VND to 0 VND", exempted, exempted, exempted,
	}
	if rows := auditedFees(c); !slices.Equal(rows, want) {
		t.Errorf("the audit lists %q, want %q", rows, want)
	}
}

// auditedFees returns the sorted lines that an audit of c lists about computed fees.
func auditedFees(c *City) (rows []string) {
	c.T.Helper()
	verdict, err := audit.Replay(c.T.Context(), c.Store, audit.Options{})
	Must(c.T, err)
	for _, found := range verdict.Findings {
		for _, row := range found.Rows {
			if found.Check == auditview.CheckFee {
				rows = append(rows, row.What.EN)
			}
		}
	}
	slices.Sort(rows)
	return rows
}

// The clerk types 40 pages instead of 4, so the fee is 42,000 instead of 6,000.
func TestFeeFollowsItsCorrectedInputInAnyOrderAndIsListedOnce(t *testing.T) {
	for name, tt := range map[string]struct {
		paid        string
		corrections []string
	}{
		"before the payment":        {"", []string{"pages=4"}},
		"pages, then payment":       {"42000", []string{"pages=4", "fee_paid=6000"}},
		"payment, then pages":       {"42000", []string{"fee_paid=6000", "pages=4"}},
		"the right amount was paid": {"6000", []string{"pages=4"}},
	} {
		t.Run(name, func(t *testing.T) {
			f := openWithFormulas(formulaCity(t), "pages=40 copies=1")
			if tt.paid != "" {
				f.do("binh", "pay", "fee_paid="+tt.paid)
			}
			for _, correction := range tt.corrections {
				f.do("binh", engine.Correct, correction+" reason=Typo")
				if strings.HasPrefix(correction, "fee_paid") {
					f.do("an", engine.Confirm, "")
				}
			}
			f.do("binh", "pay", "fee_paid=6000")
			f.do("binh", "pass", "")
			f.do("chi", "sign", "")

			f.want("fee_due=6000")
			want := []string{"a correction lowered the fee from 42,000 VND to 6,000 VND after a paper had shown it"}
			if rows := auditedFees(f.City); !slices.Equal(rows, want) {
				t.Errorf("the audit lists %q, want %q", rows, want)
			}
		})
	}
}

func TestCorrectedInputRaisesPaidFeeButNotReplacedFee(t *testing.T) {
	f := openWithFormulas(formulaCity(t), "pages=5 copies=3")
	f.do("binh", "pay", "fee_paid=21000")
	f.wantPreview("copies=4", "Fee: 21,000 VND → 28,000 VND")

	f.do("binh", "count", "fee_due=20000 reason=Discount")
	const difference = "the fee stays 20,000 VND, but by the corrected values it would be 28,000 VND, which is 8,000 VND more"
	f.wantPreview("copies=4", difference)
	f.do("binh", engine.Correct, "copies=4 reason=Typo")
	f.want("copies=4 fee_due=20000")

	shown, err := f.AsOfficer("ward", "binh").Case(t.Context(), f.id)
	Must(t, err)
	if text, _ := json.Marshal(shown.History); !strings.Contains(string(text), difference) {
		t.Errorf("the history does not show the difference: %s", text)
	}
}

func TestFailingFormulaRefusesInPlainWords(t *testing.T) {
	f := openWithFormulas(formulaCity(t), "pages=5 copies=3")
	f.wantRefused("count", "pages=9223372036854775807", "“Each” cannot be computed: the number is too large; check “Pages”")
	f.wantRefused(engine.Correct, "pages=1000 reason=Typo", "“Each” cannot be computed: its value must be at most 900,000")
	f.want("pages=5 fee_due=21000")
}

func TestPenaltyIsComputedBeforeGuardsOfEachTransition(t *testing.T) {
	f := openWithFormulas(formulaCity(t), "copies=1")
	slow := openWithFormulas(f.City, "copies=1")
	slow.do("binh", "pass", "")
	for _, tt := range []struct{ days, want int }{{14, 0}, {15, 23}, {34, 14*23 + 6*35}} {
		Must(t, f.Advance(t.Context(), Monday.AddDate(0, 0, tt.days)))
		f.do("binh", "count", "")
		f.want(fmt.Sprint("penalty=", tt.want))
	}

	// On 1 June, the first case has long lapsed by a guard that read its penalty.
	Must(t, f.Advance(t.Context(), Monday.AddDate(0, 0, 91)))
	slow.do("chi", "sign", "")
	slow.want("over=77 penalty=1442")
	if state := f.CaseOf("ward", f.id).State; state != "lapsed" {
		t.Errorf("the case is in %s, want lapsed", state)
	}
}

// withFine charges 2,000 for each day after the tenth since a decision was served. A decision of 2 February was due on
// 12 February, which is 18 days before [Monday].
const withFine = `language: 1
procedure: permit
version: 1
title: Fine
legal: {basis: [Act]}
roles: {desk: Desk, boss: Boss}
data:
  name: {type: string, personal: true, title: Name}
  served: {type: date, title: Served}
  interest: {type: money, title: Interest, computed: 2000 * clocks.pay.days_over}
  fee_due: {type: money, title: Total, computed: 100000 + data.interest}
  fee_paid: {type: money, title: Paid}
timers:
  pay: {title: Time to pay, basis: [Act], within: 10 days from served, deadline: false}
open: {title: Record, by: desk, needs: [name, served], issues: receipt, to: wait}
states:
  wait:
    owner: desk
    duty: Wait
    within: 60 days
    transitions:
      paid: {title: Paid, by: [desk, boss], needs: [fee_paid], to: done}
  done: {title: Done, outcome: done}
`

func TestChargeForLatenessIsRightFromOpeningToReopening(t *testing.T) {
	c := CityRunning(t, withFine)
	Must(t, c.Advance(t.Context(), Monday))
	t.Cleanup(c.CheckAudit)

	form, err := c.AsOfficer("ward", "binh").OpeningOptions(t.Context(), receiving("served=2026-02-02"))
	Must(t, err)
	if shown := form.Options[0].Computed; !slices.Contains(shown, view.Value{Name: "fee_due", Title: "Total", Value: "136,000 VND"}) {
		t.Errorf("the form shows %+v, want a total of 136,000 VND", shown)
	}
	f := openWithFormulas(c, "served=2026-02-02")
	wantStored := func(kind journal.Kind, want int64) {
		t.Helper()
		entries := c.Entries("ward", f.id)
		e := entries[slices.IndexFunc(entries, func(e journal.Entry) bool { return e.Kind == kind })]
		if fee := journal.FindFieldValue(e.Data, "fee_due"); fee == nil || fee.Value.Int != want {
			t.Errorf("the entry %s stores the fee %+v, want %d", kind, fee, want)
		}
	}
	wantStored(journal.Opened, 136000)

	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 1)))
	f.want("interest=38000 fee_due=138000")

	f.wantPreview("served=2026-02-03", "Total: 138,000 VND → 136,000 VND")
	f.do("binh", engine.Correct, "served=2026-02-03 reason=Typo")
	f.do("an", engine.Confirm, "")
	f.want("fee_due=136000")

	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 3)))
	if help := f.option("paid", "").Form.Field("fee_paid").Help; !strings.Contains(help, "140,000") {
		t.Errorf("the cashier is told %q, want 140,000", help)
	}
	f.do("binh", "paid", "fee_paid=140000")
	wantStored(journal.Moved, 140000)
	f.wantPreview("served=2026-02-02", "stays 40,000 VND, because “Time to pay” has stopped")

	f.do("binh", engine.Reopen, "reason=Mistake")
	if c.CaseOf("ward", f.id).State != "wait" {
		f.do("an", engine.Confirm, "")
	}
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 4)))
	f.want("fee_due=140000 fee_paid=140000")
}

func TestFormulaReadsPersonalDateThatWasEnteredEarlier(t *testing.T) {
	f := openWithFormulas(formulaCity(t), "copies=1 born=2026-01-01")
	f.want("is_late=false is_absurd=false")

	if option := f.option("pass", "died=2025-12-31"); option.Possible {
		t.Error("the form accepts a death before the birth")
	}
	f.wantRefused("pass", "died=2025-12-31", "Died before birth")
	f.do("binh", "pass", "died=2026-01-01")

	// A condition has read the dates, so a correction needs a head, and may not contradict the case's route.
	f.wantRefused(engine.Correct, "born=2026-01-02 reason=Typo", "Died before birth")
	f.do("binh", engine.Correct, "born=2025-12-31 reason=Typo")
	f.want("is_late=false")
	f.do("dung", engine.Confirm, "")
	f.want("is_late=true")
}

// "Late on 2 March, but in time on 1 March" would give a date of birth away.
func TestCorrectedTimeOfReceiptChangesTheAnswerButNotInTheJournal(t *testing.T) {
	c := formulaCity(t)
	correction := engine.Command{Event: engine.ReceivedEarlier, Input: inputOf("stated=2026-03-01T23:30 reason=Paper")}

	// 1 March is the 60th day after 31 December.
	flipped := openWithFormulas(c, "copies=1 born=2025-12-31")
	same := openWithFormulas(c, "copies=1 born=2025-06-01")
	flipped.want("is_late=true")
	preview := flipped.option(correction.Event, "stated=2026-03-01T23:30 reason=Paper").Preview.String()
	if !strings.Contains(preview, "Late") || strings.Contains(preview, "removed") {
		t.Errorf("the preview is %q", preview)
	}

	answers := func(f formulaCase) (all []journal.FieldValue) {
		Must(t, ErrOf(c.AsOfficer("ward", "binh").Do(t.Context(), f.id, correction)))
		for _, e := range c.Entries("ward", f.id) {
			all = append(all, slices.DeleteFunc(e.Data, func(v journal.FieldValue) bool { return v.Name != "is_late" })...)
		}
		return all
	}
	if a, b := answers(flipped), answers(same); !slices.Equal(a, b) {
		t.Errorf("the journals tell the two births apart: %+v and %+v", a, b)
	}
	flipped.want("is_late=false")
	same.want("is_late=true")

	flipped.do("binh", "pass", "")
	flipped.do("chi", "sign", "")
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 3, 0)))
	flipped.want("is_late=false")
	flipped.do("dung", engine.Erase, "field=born reason=Asked")
	flipped.want("born= is_late=")
}

func TestErasureFreezesResultAndLeavesNoPersonalDate(t *testing.T) {
	c := formulaCity(t)
	f := openWithFormulas(c, "pages=1 copies=1 born=2025-11-17")
	f.do("binh", engine.Correct, "born=2025-11-19 reason=Typo")
	f.do("an", engine.Confirm, "")
	f.do("binh", "pass", "died=2026-02-13")
	f.do("chi", "sign", "")

	// Two cases whose dates differ, but give the same answers, must have the same values in their journals.
	other := openWithFormulas(c, "pages=1 copies=1 born=1950-06-01")
	public := func(id string) []journal.FieldValue {
		return slices.DeleteFunc(c.Entries("ward", id)[0].Data, func(v journal.FieldValue) bool { return !v.Commitment.IsZero() })
	}
	if a, b := public(f.id), public(other.id); !slices.Equal(a, b) {
		t.Errorf("the journals differ: %+v and %+v", a, b)
	}

	wantDates := func(want bool) {
		t.Helper()
		proof, err := audit.For(c.Engine.Operator()).Prove(t.Context(), f.id, audit.ProofOptions{})
		Must(t, err)
		all, err := json.Marshal(proof)
		Must(t, err)
		for _, copied := range []*City{c, c.MustBackUp(backup.Options{ForAudit: true})} {
			for _, rec := range copied.DistrictLog("ward") {
				all = append(all, rec.Bytes...)
			}
			private, err := store.PrivateOf(t.Context(), copied.Store, "ward", uuid.MustParse(f.id))
			Must(t, err)
			for _, value := range private {
				all = append(all, value.Value...)
			}
		}
		for _, date := range []string{"2025-11-17", "2025-11-19", "2026-02-13"} {
			if got := bytes.Contains(all, []byte(date)); got != want {
				t.Errorf("%s can be found: %t, want %t", date, got, want)
			}
		}
	}

	wantDates(true)
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 3, 0)))
	f.do("dung", engine.Erase, "field=born reason=Asked")
	f.do("dung", engine.Erase, "field=died reason=Asked")
	wantDates(false)
	f.want("born= is_late=true is_absurd=false")
	f.wantRefused(engine.Correct, "is_late=false reason=Because", "“Late” is computed")
}

// withChild is a procedure that passes a personal date to a child case of the procedure [withFormulas], and computes a
// value from the fee that the child returns.
const withChild = `language: 1
procedure: bundle
version: 1
title: Bundle
legal: {basis: [Act]}
roles: {desk: Desk}
data:
  name: {type: string, personal: true, title: Name}
  born: {type: date, personal: true, title: Born}
  copies: {type: integer, title: Copies}
  pages: {type: integer, title: Pages, computed: data.copies + 2}
  part: {type: money, title: Fee of the part}
  total: {type: money, title: Total, computed: data.part * 1.1}
open: {title: Receive, by: desk, needs: [name, born, copies], to: wait}
states:
  wait:
    owner: desk
    duty: Wait
    waits_for: child
    within: 60 days
    opens: {part: {procedure: permit, with: {name: name, born: born, copies: copies, pages: pages}, returns: {part: fee_due}}}
    transitions: {finish: {title: Finish, after: all children, to: done}}
  done: {title: Done, outcome: done}
`

func TestFormulasFollowValuesBetweenParentAndChild(t *testing.T) {
	c := formulaCity(t)
	child := strings.NewReplacer("version: 1", "version: 2", "by: desk", "by: [desk, parent]").Replace(withFormulas)
	files := []source.File{{Name: "permit.yaml", Text: []byte(child)}, {Name: "bundle.yaml", Text: []byte(withChild)}}
	Must(t, ErrOf(admin.For(c.Client).Publish(t.Context(), files...)))
	c.Load(Replaced(wardOn(2), "{permit:", "{bundle: {version: 1}, permit:"))
	Must(t, c.Advance(t.Context(), Monday.Add(time.Hour)))

	opening := receiving("born=2025-01-01 copies=3")
	opening.Procedure = "bundle"
	opened, err := c.AsOfficer("ward", "binh").OpenCase(t.Context(), opening)
	Must(t, err)
	Must(t, c.RunOnce(t.Context()))
	parent, part := formulaCase{c, opened.Case}, formulaCase{c, c.Row("ward", opened.Case).Children[0].ID}
	part.want("is_late=true fee_due=21000")

	parent.do("binh", engine.Correct, "born=2026-02-02 copies=1 reason=Typo")
	parent.do("an", engine.Confirm, "")
	Must(t, c.RunOnce(t.Context()))
	part.want("is_late=false pages=3 fee_due=5000")

	part.do("binh", "pass", "")
	part.do("chi", "sign", "")
	Must(t, c.RunOnce(t.Context()))
	parent.want("total=5500")
}

func TestMigratedFeeFollowsTheNewFormula(t *testing.T) {
	for _, tt := range []struct{ old, new, want string }{
		{"data.pages * 1000", "data.pages * 3000", "each=20000 fee_due=60000"},
		{"duty: Check", "duty: Examine", "each=8000 fee_due=24000"},
	} {
		f := openWithFormulas(formulaCity(t), "pages=5 copies=3")
		f.publishSecondVersion(tt.old, tt.new)
		if report := migrate(f.City, 1, 2, true); report.Stayed > 0 {
			t.Fatal(render.Text(report, "en"))
		}
		f.do("binh", "count", "pages=6")
		f.want(tt.want)
	}
}

func TestMigrationTreatsChangedFormulaOfConditionAsChangedCondition(t *testing.T) {
	f := openWithFormulas(formulaCity(t), "copies=1")
	f.publishSecondVersion("computed: clocks.grace.days_over", "computed: clocks.grace.days_over + 1") // the penalty reads it
	if text := render.Text(migrate(f.City, 1, 2, false), "en"); !strings.Contains(text, "changes the formula of") {
		t.Errorf("the migration reports\n%s", text)
	}
}

func (f formulaCase) publishSecondVersion(old, replacement string) {
	f.T.Helper()
	text := Replaced(Replaced(withFormulas, "version: 1", "version: 2"), old, replacement)
	Must(f.T, ErrOf(admin.For(f.Client).Publish(f.T.Context(), source.File{Name: "permit.yaml", Text: []byte(text)})))
	f.Load(wardOn(2))
	Must(f.T, f.Advance(f.T.Context(), Monday.Add(time.Hour)))
}
