package behaviour

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// treatmentsOfATransfer lists the fields of casefile.Case by what a transfer does with them. Whoever adds a field must
// decide that, or the successor would silently lose it.
var treatmentsOfATransfer = map[string]string{
	"carried":          "Procedure Version RulesHash Applicant Data Documents ExtraDocuments",
	"in the snapshots": "Key Origin Predecessor",
	"made anew": "ID District TextsHash Classes Calendar Seq At Opened Arrived State Assignee StepTimer " +
		"Timers Periods Path",
	"left":       "Follows Former Visits StateCounts EventCounts Prompts Fold",
	"called off": "Wait Lacks Supplied Children",
	"forbids it": "Outcome Voided TransferredTo Suspension Pending Parent Askers Limit Balance AtDesk AskedUnit " +
		"Notified",
}

func TestEveryCaseFieldHasTransferRuleAndCarriedFieldsArriveUnchanged(t *testing.T) {
	var listed, fields []string
	for _, names := range treatmentsOfATransfer {
		listed = append(listed, strings.Fields(names)...)
	}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[casefile.Case]()) {
		fields = append(fields, field.Name)
	}
	slices.Sort(listed)
	slices.Sort(fields)
	if !slices.Equal(listed, fields) {
		t.Fatalf("a case has the fields\n%v\nbut treatmentsOfATransfer lists\n%v", fields, listed)
	}

	withKiosks(t, func(t *testing.T, k kiosks) {
		first := k.open("east", k.upload("plan"))
		Must(t, k.do("east", first, "ask", map[string]any{"reason": "More", engine.KeyItems: []string{"A photo"}}))
		Must(t, k.do("east", first, "supplied", map[string]any{journal.ExtraDocumentName(1): k.upload("photo")}))
		sent := reflect.ValueOf(*k.Row("east", first))
		arrived := reflect.ValueOf(*k.Row("west", k.transfer("east", first, "west")))

		for name := range strings.FieldsSeq(treatmentsOfATransfer["carried"]) {
			got, want := arrived.FieldByName(name), sent.FieldByName(name)
			if want.IsZero() || !reflect.DeepEqual(got.Interface(), want.Interface()) {
				t.Errorf("the successor's %s is %v, want %v and not zero", name, got, want)
			}
		}
	})
}

// voidForReplacement voids a case of a ward from officeFile.
func voidForReplacement(c *City, ward, id string) {
	c.T.Helper()
	void := engine.Command{Event: engine.Void, Input: anyReason}
	Must(c.T, ErrOf(c.AsOfficer(ward, "mai").Do(c.T.Context(), id, void)))
	Must(c.T, ErrOf(c.AsOfficer(ward, "son").Do(c.T.Context(), id, engine.Command{Event: engine.Confirm})))
}

func TestCasesAndEventsReferToOriginalApplicationAfterTransferOrReplacement(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		heard := map[string]view.ApplicationRef{}
		Must(t, k.On(t.Context(), "records", func(_ context.Context, e view.Event) error {
			heard[e.Case] = e.Application
			return nil
		}))
		opening := engine.Opening{Procedure: "kiosk", Key: "K-1"}
		opening.Input = map[string]any{"owner": "Lan", "area": 9}
		first, err := k.AsOfficer("east", "mai").OpenCase(t.Context(), opening)
		Must(t, err)
		Must(t, k.RunOnce(t.Context()))
		second := k.transfer("east", first.Case, "west")
		Must(t, k.RunOnce(t.Context()))
		third := k.transfer("west", second, "east")
		voidForReplacement(k.City, "east", third)
		opening.Follows = third
		fourth, err := k.AsOfficer("east", "mai").OpenCase(t.Context(), opening)
		Must(t, err)
		time.Sleep(time.Minute)
		Must(t, k.RunOnce(t.Context()))

		want := view.ApplicationRef{District: "east", Number: first.Number, Key: "K-1"}
		for id, ward := range map[string]string{first.Case: "east", second: "west", fourth.Case: "east"} {
			if doc := k.CaseOf(ward, id); doc.Application != want || heard[id] != want {
				t.Errorf("%s names %v and its events %v, want %v", doc.Number, doc.Application, heard[id], want)
			}
		}
		k.CheckAudit()
	})
}

func TestReplacementCaseInheritsApplicationReferenceOnlyIfApplicantIsUnchanged(t *testing.T) {
	for name, test := range map[string]struct {
		who        filer
		key        string
		isUnlinked bool
		inherits   bool
	}{
		"the same":       {who: vendor, inherits: true},
		"without the id": {who: filer{number: vendor.number, name: vendor.name}, inherits: true},
		"another name":   {who: filer{number: vendor.number, name: "Lê Thị Năm"}},
		"another number": {who: filer{id: vendor.id, number: "001090054321", name: vendor.name}},
		"a similar id":   {who: filer{id: strings.ToUpper(vendor.id), name: vendor.name}},
		"another key":    {who: vendor, key: "K-2"},
		"not named":      {who: vendor, isUnlinked: true},

		"other diacritics":                 {who: filer{name: "Hà Văn Tú"}},
		"other diacritics with the number": {who: filer{number: vendor.number, name: "Hà Văn Tú"}, inherits: true},
	} {
		t.Run(name, func(t *testing.T) {
			k := newBooths(t, boothProcedure)
			voided := k.open("east", vendor.booth(), "")
			voidForReplacement(k.City, "east", voided.Case)
			opening := test.who.booth()
			opening.Key = test.key
			if !test.isUnlinked {
				opening.Follows = voided.Case
			}

			got := k.Row("east", k.open("east", opening, "").Case)
			if inherits := got.Origin.Case == voided.Case; inherits != test.inherits {
				t.Errorf("the replacement has the origin %+v", got.Origin)
			}
			if wantsID := test.inherits || test.who.id != ""; got.Applicant.IsZero() == wantsID {
				t.Errorf("the replacement has an applicant's id: %t, want %t", !wantsID, wantsID)
			}
			k.CheckAudit()
		})
	}
}

func TestOnlyFirstReplacementOfVoidedCaseInheritsApplicationReference(t *testing.T) {
	k := newBooths(t, boothProcedure)
	opening := filer{name: vendor.name}.booth()
	opening.Follows = k.open("east", vendor.booth(), "").Case
	voidForReplacement(k.City, "east", opening.Follows)

	opening.ID = "first"
	k.open("east", opening, "")
	if retry := k.open("east", opening, ""); !retry.Replayed || entryOf(retry).Opening.Origin.Case != opening.Follows {
		t.Errorf("a retry gives %+v", retry)
	}
	opening.ID = "second"
	if origin := entryOf(k.open("east", opening, "")).Opening.Origin; origin.Case != "" {
		t.Errorf("a second replacement has the origin %+v", origin)
	}
}

func TestTransferIsRefusedOnlyIfPaymentStepWasPassedWithoutAnAmount(t *testing.T) {
	withFees := strings.NewReplacer(
		"data:\n", "data:\n  fee_due: {type: money, title: Due}\n  fee_paid: {type: money, title: Paid}\n",
		`"plan?"`, `"plan?", "fee_due?", "fee_paid?"`,
		"      sign:", "      bill: {title: Bill, to: pay}\n      sign:",
		"  done:", `  pay:
    owner: one_stop
    duty: Collect
    task: bank
    waits_for: applicant
    within: 5 days
    transitions:
      paid: {title: Paid, by: [program, one_stop], to: check}
      unpaid: {title: Unpaid, after: expiry, to: lapsed}
  done:`,
	).Replace(boothProcedure)

	for name, test := range map[string]struct {
		input  map[string]any
		events []string
		want   string
	}{
		"charged":           {input: map[string]any{"fee_due": 20}},
		"asked to pay":      {events: []string{"bill"}},
		"paid":              {input: map[string]any{"fee_paid": 20}, events: []string{"bill", "paid"}},
		"without an amount": {events: []string{"bill", "paid"}, want: "final"},
	} {
		t.Run(name, func(t *testing.T) {
			k := newBooths(t, withFees)
			moved := k.do(k.open("east", vendor.booth(), ""), "add", test.input)
			for _, event := range test.events {
				moved = k.do(moved, event, nil)
			}

			err := kiosks{City: k.City}.do("east", moved.Case, engine.Transfer, toDistrict("west"))
			if test.want == "" {
				Must(t, err)
			} else if RefusalCode(err) != test.want || !strings.Contains(err.Error(), "charged again") {
				t.Errorf("the transfer = %v, want a refusal for the fee", err)
			}
		})
	}
}

func TestTransferReasonIsShownToReceivingOfficeButNotToApplicant(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		second := k.transfer("east", k.open("east", nil), "west")
		clerk := k.AsOfficer("west", "mai")
		doc, err := clerk.Case(t.Context(), second)
		Must(t, err)
		if got := doc.ForApplicant(nil).History[0].ReasonText; got != "" {
			t.Errorf("the applicant reads %q", got)
		}
		if got := doc.History[0].ReasonText; got != "Not ours" {
			t.Errorf("the receiver reads %q", got)
		}
		slip, err := clerk.Slip(t.Context(), engine.SlipQuery{Case: second, Kind: view.SlipReceipt})
		Must(t, err)
		if slip.Reason != "" {
			t.Errorf("the receipt prints %q", slip.Reason)
		}
		k.CheckAudit()
	})
}

func TestErasureIsRefusedWhileTransferIsPending(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		k.arrivals.intercept = func(*journal.Entry) error { return store.ErrUnavailable }
		first := k.open("east", k.upload("the only scan"))
		second := k.transfer("east", first, "west")
		erasure := Erasure("plan").Input
		if err := k.do("east", first, engine.Erase, erasure); RefusalCode(err) != string(casefile.CodePending) {
			t.Errorf("an erasure on the way = %v, want a refusal", err)
		}

		time.Sleep(time.Hour)
		k.arrivals.intercept = nil
		Must(t, k.RunOnce(t.Context()))
		Must(t, k.do("east", first, engine.Erase, erasure))
		if got := k.CaseOf("west", second).Documents; len(got) != 1 || got[0].Files[0].Type == nil {
			t.Errorf("the successor has the documents %+v", got)
		}
		k.CheckAudit()
	})
}

func TestAuditDetectsTransferredCaseWhoseOriginDiffersFromSendersRecord(t *testing.T) {
	for name, forge := range map[string]func(*journal.Origin){
		"another service": func(origin *journal.Origin) { origin.Service = "portal" },
		"late on arrival": func(origin *journal.Origin) { origin.WasLate = true },
		"left out":        func(origin *journal.Origin) { *origin = journal.Origin{} },
	} {
		withKiosks(t, func(t *testing.T, k kiosks) {
			k.arrivals.intercept = func(opening *journal.Entry) error {
				forge(&opening.Opening.Origin)
				return nil
			}
			k.transfer("east", k.open("east", nil), "west")

			verdict, err := audit.Replay(t.Context(), k.Store, audit.Options{})
			Must(t, err)
			if verdict.OK || !strings.Contains(verdict.FirstDiscrepancy.English, "the earlier case that it continues") {
				t.Errorf("%s: the audit finds %+v", name, verdict.FirstDiscrepancy)
			}
		})
	}
}

func TestRefusedCaseCanBeRefiledBeforeApplicantCollectsRefusal(t *testing.T) {
	withHandOver := strings.NewReplacer(
		"issues: refusal, to: refused", "issues: refusal, to: collect",
		"  done:", `  collect:
    owner: one_stop
    duty: Hand over
    waits_for: applicant
    within: 30 days
    transitions:
      give: {title: Give, to: refused}
      archive: {title: Archive, after: expiry, to: refused}
  done:`,
	).Replace(boothProcedure)

	k := newBooths(t, withHandOver)
	first := k.refusedInEast()
	refiling := vendor.booth()
	similar, err := k.InDistrict("east").SimilarCases(t.Context(), refiling)
	Must(t, err)
	if len(similar) != 1 || similar[0].Open {
		t.Errorf("the similar cases are %+v, want the refused case as one that can be followed", similar)
	}
	refiling.Follows = first.Case
	second := k.do(k.open("east", refiling, "east"), "refuse", anyReason)

	// The first refusal is collected last, which must not change the case chain.
	handOver := engine.Command{Event: "give", Actor: "mai", At: Monday.Add(5 * time.Hour)}
	Must(t, ErrOf(k.InDistrict("east").Do(t.Context(), first.Case, handOver)))
	refiling.Follows = second.Case
	k.open("east", refiling, "east east")
	k.CheckAudit()
}
