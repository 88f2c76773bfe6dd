package behaviour

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/casefile"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

const permitWithNumber = `language: 1
procedure: permit
version: 1
title: Giấy phép | Permit
legal: {basis: [Luật]}
roles: {desk: Một cửa | Desk, boss: Lãnh đạo | Boss, police: Công an | Police}
data:
  name: {type: string, personal: true, title: Tên | Name}
  number: {type: personal_number, personal: true, title: Số | Number}
timers: {legal: {title: Thời hạn | Limit, basis: [Luật], within: 4 working days}}
open: {title: Nộp | Submit, by: [desk], needs: [name, "number?"], issues: receipt, to: check}
states:
  check:
    owner: desk
    duty: Kiểm tra | Check
    within: 4 working days
    transitions:
      sign: {title: Ký | Sign, by: [desk, boss], issues: result, to: done}
      withdraw: {title: Rút | Withdraw, to: withdrawn}
  done: {title: Đã cấp | Issued, outcome: done}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
`

// filer holds the details that an opening of permitWithNumber gives about its applicant.
type filer struct{ id, number, name string }

func (f filer) opening() engine.Opening {
	o := engine.Opening{Procedure: "permit", Applicant: f.id, Command: engine.Command{Actor: "an", Input: map[string]any{"name": f.name}}}
	if f.number != "" {
		o.Input["number"] = f.number
	}
	return o
}

func (f filer) file(c *City, at time.Time) view.CaseDetail {
	c.T.Helper()
	o := f.opening()
	o.At = at
	opened, err := c.OpenCase(c.T.Context(), o)
	Must(c.T, err)
	return c.CaseOf("ward", opened.Case)
}

func TestSameApplicantDetailsDoNotLinkCasesAutomatically(t *testing.T) {
	tu := filer{id: "a", number: "001090012345", name: "Hà Văn Tư"}
	for _, ending := range []string{"withdraw", engine.Void} {
		c := CityRunning(t, permitWithNumber)
		first := tu.file(c, Monday)
		Must(t, c.Advance(t.Context(), march(6, 16)))
		if ending == engine.Void {
			Must(t, voidFiled(c, first.ID, ""))
		} else {
			c.Act(first.ID, ending, "an")
		}

		// Four working days from Monday 9 March end on Friday the 13th.
		second := tu.file(c, march(9, 9))
		if second.Follows != nil || !Deref(second.Result.RunningDue()).Equal(march(13, 17)) {
			t.Errorf("after %s, the case follows %q and is due at %v", ending, Deref(second.Follows), second.Result.RunningDue())
		}
		c.CheckAudit()
	}
}

// A case from before a merger stays in the former district's log.
func TestVoidedCaseWithManyNamesakesCanBeReplacedAfterDistrictMerger(t *testing.T) {
	c := OpenCity(t, engine.Config{
		Store:     memory.New(memory.Config{Virtual: true}),
		Calendars: procedures.Calendar,
		Procedures: func(name string) ([]byte, error) {
			name, _, _ = strings.Cut(name, "@")
			return []byte(strings.Replace(permitWithNumber, "procedure: permit", "procedure: "+name, 1)), nil
		},
	})
	ward := Replaced(Ward, "procedures:", "procedures:\n  licence: {version: 1}")
	c.Load(ward)
	Must(t, c.Advance(t.Context(), Monday))

	o := filer{name: "Hà Văn Tư"}.opening()
	for range 20 { // a search finds these first
		mustOpen(c, o)
	}
	o.ID = "ffffffff-ffff-4fff-bfff-ffffffffffff"
	mistake := mustOpen(c, o)

	c.Load(Replaced(ward, "district: ward", "district: merged\ncontinues: [ward]"))
	Must(t, c.Advance(t.Context(), march(3, 9)))
	merged := c.InDistrict("merged")
	Must(t, ErrOf(merged.Do(t.Context(), mistake, engine.Command{Event: engine.Void, Actor: "an", Input: anyReason})))

	o.ID, o.Procedure = "", "licence"
	similar := similarNumbers(t, merged, o)
	if len(similar) != 1 {
		t.Fatalf("the desk is asked about %v, want the voided case", similar)
	}

	o.Follows = similar[0]
	replacement, err := merged.OpenCase(t.Context(), o)
	Must(t, err)
	if got := entryOf(replacement).Opening.Follows; got != mistake {
		t.Errorf("the replacement follows %q, want %s", got, mistake)
	}
	c.CheckAudit()
}

// The clerk tells the applicant the date that the form shows, so it must be the date on the receipt.
func TestReplacementCaseFormShowsDueDateInheritedFromVoidedCase(t *testing.T) {
	c := CityRunning(t, permitWithNumber)
	tu, mai := filer{id: "tu", name: "Hà Văn Tư"}, filer{name: "Lê Thị Mai"}
	voided := tu.file(c, march(2, 9)).ID
	Must(t, ErrOf(c.Do(t.Context(), voided, engine.Command{Event: engine.Void, Actor: "an", Input: anyReason})))
	Must(t, c.Advance(t.Context(), march(4, 9)))
	blank := engine.Opening{Procedure: "permit", Follows: voided, Command: engine.Command{Actor: "an"}}
	for name, x := range map[string]struct {
		opening engine.Opening
		due     time.Time
	}{
		"the same id":       {tu.opening(), march(10, 17)},
		"a named case":      {blank, march(6, 17)},
		"another applicant": {mai.opening(), march(10, 17)},
	} {
		form, err := c.OpeningOptions(t.Context(), x.opening)
		Must(t, err)
		if !Deref(form.ResultDue).Equal(x.due) {
			t.Errorf("%s: the form shows %v, want %v", name, form.ResultDue, x.due)
		}
	}
}

// privateReads counts how often an engine reads the personal values of cases.
type privateReads struct {
	store.Store
	count atomic.Int64
}

func (s *privateReads) Private(ctx context.Context, district string, cases []uuid.UUID) ([][]store.PrivateValue, error) {
	s.count.Add(1)
	return s.Store.Private(ctx, district, cases)
}

// Law 9: the cost of an opening does not grow with the number of applications that its applicant has withdrawn.
func TestOpeningCaseDoesNotReadEveryEarlierCaseOfSameApplicant(t *testing.T) {
	for _, who := range []filer{{id: "firm", name: "Công ty A"}, {number: "001090012345", name: "Hà Văn Tư"}} {
		reads := &privateReads{Store: CityRunning(t, permitWithNumber).Store}
		c := OpenCity(t, engine.Config{Store: reads, Calendars: procedures.Calendar})

		var costs []int64
		for range 12 {
			reads.count.Store(0)
			opened, err := c.OpenCase(t.Context(), who.opening())
			Must(t, err)
			costs = append(costs, reads.count.Load())
			c.MustDo(opened.Case, "withdraw", "an", Monday)
		}
		if costs[11] > costs[1] {
			t.Errorf("the openings of %s read personal values %v times", who.name, costs)
		}
	}
}

// numberReads records the districts in which an engine looks up a case number.
type numberReads struct {
	store.Store
	districts sync.Map
}

func (s *numberReads) CaseByNumber(ctx context.Context, district string, n store.Number) (uuid.UUID, error) {
	s.districts.Store(district, true)
	return s.Store.CaseByNumber(ctx, district, n)
}

// On Citus, each other district would cost a query on another shard.
func TestSearchByLocalCaseNumberQueriesNoOtherDistrict(t *testing.T) {
	reads := &numberReads{Store: CityRunning(t, permitWithNumber).Store}
	c := OpenCity(t, engine.Config{Store: reads, Calendars: procedures.Calendar})
	number := filer{name: "Hà Văn Tư"}.file(c, Monday).Number

	if found := c.FindCases("ward", view.Query{Text: number}); len(found) != 1 {
		t.Errorf("the search finds %d cases", len(found))
	}
	if _, isRead := reads.districts.Load("police"); isRead {
		t.Error("the number was looked up in the district of the police")
	}
}

// voidFiled voids a case of permitWithNumber. If original is not empty, the case is voided as a duplicate of that case.
func voidFiled(c *City, id, original string) error {
	input := map[string]any{engine.KeyReason: "A mistake", engine.KeyDuplicateOf: original}
	return ErrOf(c.Do(c.T.Context(), id, engine.Command{Event: engine.Void, Actor: "an", Input: input}))
}

// following opens a case at the current time, with Opening.Follows set to earlier.
func (f filer) following(c *City, earlier string) view.CaseDetail {
	c.T.Helper()
	opening := f.opening()
	opening.Follows = earlier
	return c.CaseOf("ward", mustOpen(c, opening))
}

func TestSimilarCasesListsEveryVoidedCaseWithSameApplicantName(t *testing.T) {
	c := CityRunning(t, permitWithNumber)
	first := filer{name: "Lê Thị Hòa"}.file(c, Monday)
	second := filer{name: "Lê Thị Hoa"}.file(c, Monday)
	Must(t, voidFiled(c, first.ID, ""))
	Must(t, voidFiled(c, second.ID, ""))

	opening := filer{name: "le thi hoa"}.opening()
	wantSimilar(t, c.Client, opening, second.Number, first.Number)
	wantSimilar(t, c.Client, filer{name: "Lê Thị Hòa An"}.opening())

	// The replacement keeps the due date of Friday 6 March, and is listed as similar in place of the voided case.
	Must(t, c.Advance(t.Context(), march(5, 9)))
	replacement := filer{name: "LÊ THỊ HOÀ"}.following(c, first.Number)
	if due := Deref(replacement.Result.RunningDue()); !due.Equal(march(6, 17)) {
		t.Errorf("the replacement is due at %v", due)
	}
	wantSimilar(t, c.Client, opening, replacement.Number, second.Number)
}

func TestRetriedOpeningDoesNotListItsOwnCaseAsSimilar(t *testing.T) {
	c := CityRunning(t, permitWithNumber)
	opening := filer{name: "Hà Văn Tư"}.opening()
	opening.ID = "first"
	voided := mustOpen(c, opening)
	Must(t, voidFiled(c, voided, ""))

	wantSimilar(t, c.Client, opening)
	if again := mustOpen(c, opening); again != voided {
		t.Errorf("the retry gives the case %s, want %s", again, voided)
	}
}

// The first case is due on Friday 6 March.
func TestVoidedLateCaseCountsAsLateAgainIfReplacementCaseIsVoidedAsDuplicate(t *testing.T) {
	c := CityRunning(t, permitWithNumber)
	tu := filer{name: "Hà Văn Tư"}
	late := tu.file(c, Monday).ID
	fresh := tu.file(c, march(9, 9))
	Must(t, voidFiled(c, late, ""))

	opening := tu.opening()
	opening.Follows = late
	replacement, err := c.OpenCase(t.Context(), opening)
	Must(t, err)
	Must(t, voidFiled(c, replacement.Case, fresh.Number))
	Must(t, c.RunOnce(t.Context()))

	missed := c.CaseIDs(view.Query{Report: view.ReportFilter{MissedIn: "2026"}})
	if !slices.Equal(missed, []string{late}) {
		t.Errorf("%v count as late, want only %s", missed, late)
	}
	c.CheckAudit()
}

// The voided case was due on Friday 6 March. A case of Monday the 9th is due on Friday the 13th.
func TestNewApplicantWithSameNameInheritsNoDelayFromVoidedCase(t *testing.T) {
	for what, x := range map[string]struct{ isMisanswered, isReplaced, haveNumbers bool }{
		"no true replacement":                {},
		"a true replacement":                 {isReplaced: true},
		"a wrong answer":                     {isMisanswered: true},
		"a wrong answer and a replacement":   {isMisanswered: true, isReplaced: true},
		"both give their numbers afterwards": {isMisanswered: true, isReplaced: true, haveNumbers: true},
	} {
		t.Run(what, func(t *testing.T) {
			c := CityRunning(t, permitWithNumber)
			tu := filer{name: "Hà Văn Tư"}
			late := tu.file(c, Monday)
			Must(t, c.Advance(t.Context(), march(9, 9)))
			Must(t, voidFiled(c, late.ID, ""))

			stranger := tu
			if x.haveNumbers {
				tu.number = "001090012345"
				stranger.number = "001090054321"
			}
			if x.isMisanswered {
				late = stranger.following(c, late.Number)
				Must(t, voidFiled(c, late.ID, ""))
			}

			namesake := stranger.following(c, "")
			if due := Deref(namesake.Result.RunningDue()); !due.Equal(march(13, 17)) {
				t.Errorf("the namesake's case is due at %v", due)
			}
			c.MustDo(namesake.ID, "sign", "an", march(10, 9))

			wantSimilar(t, c.Client, tu.opening(), namesake.Number, late.Number)
			if x.isReplaced {
				late = tu.following(c, late.Number)
				c.MustDo(late.ID, "sign", "an", march(10, 10))
			}
			Must(t, c.RunOnce(t.Context()))
			checkOnlyLateCase(c, late.ID)
		})
	}
}

func isOverdueFinding(f view.Finding) bool { return f.Indicator == "overdue" }

// checkOnlyLateCase checks that the case lists, the findings and the audit all report exactly one late application.
func checkOnlyLateCase(c *City, late string) {
	c.T.Helper()
	missed := c.CaseIDs(view.Query{Report: view.ReportFilter{MissedIn: "2026"}})
	if !slices.Equal(missed, []string{late}) {
		c.T.Errorf("%v count as late, want only %s", missed, late)
	}

	for _, id := range c.CaseIDs(view.Query{Ended: true}) {
		if found := c.CaseOf("ward", id).Findings; slices.ContainsFunc(found, isOverdueFinding) != (id == late) {
			c.T.Errorf("the case %s has the findings %+v", id, found)
		}
	}

	if count := auditedPromises(c, "late"); count != 1 {
		c.T.Errorf("the audit counts %d late first promises, want 1", count)
	}
	c.CheckAudit()
}

// auditedPromises runs an audit, and returns how many original due dates have the given status.
func auditedPromises(c *City, status casefile.OriginalDueStatus) (count int64) {
	c.T.Helper()
	verdict, err := audit.Replay(c.T.Context(), c.Store, audit.Options{})
	Must(c.T, err)
	for _, figures := range verdict.Figures {
		count += figures.OriginalDues[status]
	}
	return count
}

// The first case is voided an hour before it is due.
func TestAuditListsButDoesNotCountVoidedCaseThatIsReenteredWithoutLink(t *testing.T) {
	c := CityRunning(t, permitWithNumber)
	tu := filer{name: "Hà Văn Tư"}
	first := tu.file(c, Monday).ID
	Must(t, c.Advance(t.Context(), march(6, 16)))
	Must(t, voidFiled(c, first, ""))
	c.MustDo(tu.following(c, "").ID, "sign", "an", march(11, 9))

	if count := auditedPromises(c, "unconfirmed"); count != 0 {
		t.Errorf("the audit counts %d unconfirmed original due dates, want 0 as in reports", count)
	}
	if listed := listedUnder(c, "promise"); !slices.Equal(listed, []string{c.CaseOf("ward", first).Number}) {
		t.Errorf("the audit lists %q, want the voided case", listed)
	}
}

// Both cases are due on Friday 6 March.
func TestLateCaseVoidedAsDuplicateKeepsItsOverdueFinding(t *testing.T) {
	c := CityRunning(t, permitWithNumber)
	tu := filer{name: "Hà Văn Tư"}
	original := tu.file(c, Monday)
	duplicate := tu.file(c, march(2, 11))
	c.MustDo(original.ID, "sign", "an", march(12, 10))
	Must(t, voidFiled(c, duplicate.ID, original.Number))

	if found := c.CaseOf("ward", duplicate.ID).Findings; !slices.ContainsFunc(found, isOverdueFinding) {
		t.Errorf("the duplicate has only the findings %+v", found)
	}
}

func TestReceiptCodeMistakenlyGivenToSameNameApplicantRevealsNoDocuments(t *testing.T) {
	c := CityRunning(t, permitWithNumber)
	tu := filer{name: "Hà Văn Tư"}
	first := tu.file(c, Monday)
	Must(t, voidFiled(c, first.ID, ""))

	mistaken := tu.following(c, first.Number)
	printed, err := c.ReceiptCode(t.Context(), mistaken.ID)
	Must(t, err)
	Must(t, voidFiled(c, mistaken.ID, ""))
	tu.following(c, mistaken.Number)

	receipt, err := applicant.WithReceipt(t.Context(), c.Engine, first.Number, printed.Code)
	Must(t, err)
	shown, err := receipt.Case(t.Context(), first.Number)
	Must(t, err)
	if shown.Status != applicant.Ended || len(shown.Papers) > 0 {
		t.Errorf("the receipt shows a case that is %s, with the papers %+v", shown.Status, shown.Papers)
	}
}

func TestApplicantWithIDNumberKeepsReceiptNumberAfterCaseIsReplacedTwice(t *testing.T) {
	c := CityRunning(t, permitWithNumber)
	tu := filer{name: "Hà Văn Tư", number: "001090012345"}
	first := tu.file(c, Monday)

	current := first
	for range 2 {
		Must(t, voidFiled(c, current.ID, ""))
		current = tu.following(c, current.Number)
	}
	if got := current.Application.Number; got != first.Number {
		t.Errorf("the last case has the receipt of %s, want that of %s", got, first.Number)
	}
}
