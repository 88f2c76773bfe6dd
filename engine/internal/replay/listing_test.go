package replay_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/view/auditview"
)

// newOfficeWithoutCases returns an office in memory that runs the licence, with some of its texts replaced.
func newOfficeWithoutCases(t *testing.T, replacements ...string) *office {
	o := &office{&scene{ward: newWard(t, inMemory())}, map[string]string{}}
	o.play(load(monday, "an", wardFile))
	o.adopt(march(6, 9), "licence", 1, replacements...)
	return o
}

// wantListed checks the audit's findings, each written as "CHECK: CASES", and returns the audit.
func (o *office) wantListed(want ...string) auditview.Audit {
	o.Helper()
	v := auditOf(o, o.store, nil)
	var got []string
	for _, found := range v.Findings {
		got = append(got, fmt.Sprintf("%s: %s", found.Check, strings.Join(o.names(found.Cases...), ", ")))
	}
	if !v.OK || !slices.Equal(got, want) {
		o.Fatalf("the audit lists %q with the discrepancy %v, want %q and none", got, v.FirstDiscrepancy, want)
	}
	return v
}

func TestAuditCountsOnlyPublicApplicationsAndListsLateTasksApart(t *testing.T) {
	// An internal task cannot wait for an applicant, so leave the licence only one step.
	const oneStep = `
states:
  check:
    owner: desk
    duty: Xem xét | Examine
    within: 5 working days
    transitions: {grant: {title: Cấp | Grant, issues: result, to: granted}}
  granted: {title: Đã cấp | Granted, outcome: done}
`
	allSteps := licence[strings.Index(licence, "\neverywhere:"):]

	type counts = map[casefile.OriginalDueStatus]int64
	for name, c := range map[string]struct {
		key    string
		counts counts
		lists  []auditview.AuditList
	}{
		"applications": {
			"", counts{casefile.OriginalDueKept: 1, casefile.OriginalDueLate: 1},
			[]auditview.AuditList{auditview.ListLate},
		},
		"internal tasks":     {"internal: true\n", nil, []auditview.AuditList{auditview.ListLateTask}},
		"confidential cases": {"confidential: true\n", nil, nil},
	} {
		t.Run(name, func(t *testing.T) {
			o := newOfficeWithoutCases(t, "legal: {basis", c.key+"legal: {basis",
				allSteps, oneStep, ", paused_in: [lacking]", "")
			o.open(march(9, 9), "prompt")
			o.open(march(9, 9), "late")
			o.do(march(16, 9), "prompt", "an", "grant")
			o.do(march(17, 9), "late", "an", "grant")

			figures := o.wantListed().Figures[0]
			daily := figures.Daily[calendar.DateOf(2026, 3, 9)]
			if !maps.Equal(figures.OriginalDues, c.counts) || !maps.Equal(daily, c.counts) {
				t.Errorf("the counts are %v, and %v for 9 March, want %v", figures.OriginalDues, daily, c.counts)
			}
			var lists []auditview.AuditList
			for _, row := range figures.Rows {
				lists = append(lists, row.List)
				got := fmt.Sprintf("%s: due %s, charged to %s", o.names(row.Case), row.Due, row.Who.EN)
				if want := "[late]: due 2026-03-16, charged to Desk 1 h"; got != want {
					t.Errorf("the row is %q, want %q", got, want)
				}
			}
			if !slices.Equal(lists, c.lists) {
				t.Errorf("the rows are in the lists %q, want %q", lists, c.lists)
			}
		})
	}
}

func TestAuditSumsOnlyThePostponementsThatRestOnTheOfficesWord(t *testing.T) {
	o := newOfficeWithoutCases(t, waits...)
	o.open(march(9, 9), "postponed")
	o.open(march(9, 9), "withdrawn")
	o.moveAll(march(10, 9), "withdraw", "withdrawn")
	o.moveAll(march(10, 9), "charge", "postponed")
	o.now = march(11, 9)
	c, err := o.engine.Operator().Case(o.Context(), id("postponed"))
	must(o, err)
	paid := engine.Command{Event: "paid", Actor: engine.ActorApplicant, IfMatch: c.ETag}
	_, err = o.engine.Operator().Do(o.Context(), c.ID, paid)
	must(o, err)
	o.do(march(13, 9), "postponed", "an", "request")
	o.moveAll(march(18, 9), "supplied", "postponed") // three days of eight hours
	o.moveAll(march(20, 9), "grant", "postponed")

	got := o.wantListed("promise: postponed, withdrawn").Findings[0].Message.EN
	if !strings.HasSuffix(got, ": 24 h") {
		t.Errorf("the finding is %q, want only the 24 h of the wait that the desk ended", got)
	}
}

func TestAuditListsClosureThatSavedACaseAndNotTheVersionThatWasNeedless(t *testing.T) {
	o := newOfficeWithoutCases(t)
	o.adopt(march(6, 10), "licence", 2, "{when: data.large, within: 10", "{when: data.large, within: 12")
	o.play(load(march(6, 11), "chi", closedOn("2026-03-10")))
	o.open(march(9, 9), "prompt")
	o.open(march(9, 9), "saved")
	o.do(march(16, 9), "prompt", "an", "grant")
	o.do(march(17, 9), "saved", "an", "grant")
	o.wantListed("closure: saved")
}

func TestAuditListsVoidThatWasConfirmedAfterTheDueDateAndCountsTheReplacement(t *testing.T) {
	o := newOfficeWithoutCases(t)
	o.adopt(march(6, 10), "slow", 1, fifteenDays...)
	o.open(march(9, 9), "voided")
	o.do(march(16, 9), "voided", "binh", engine.Void)
	o.do(march(18, 9), "voided", "an", engine.Confirm)
	o.open(march(18, 10), "voided again", func(x *engine.Opening) { x.Procedure, x.Follows = "slow", id("voided") })
	o.do(march(18, 11), "voided again", "an", "grant")

	v := o.wantListed("promise: voided again", "correction: voided")
	if void := v.Findings[1]; void.By != "binh" || !void.At.Equal(march(16, 9)) {
		t.Errorf("the void is by %s at %v, want Bình's request of 16 March", void.By, void.At)
	}
	want := map[casefile.OriginalDueStatus]int64{casefile.OriginalDueUnconfirmed: 1}
	if got := v.Figures[0].OriginalDues; !maps.Equal(got, want) {
		t.Errorf("the counts are %v, want %v", got, want)
	}
}

func TestAuditListsVoidOfALateDuplicate(t *testing.T) {
	o := newOfficeWithoutCases(t)
	o.open(march(9, 9), "Mai first")
	o.open(march(9, 9), "Mai again")
	o.do(march(16, 9), "Mai first", "an", "grant")
	o.correct(march(18, 9), "Mai again", engine.Void, engine.KeyDuplicateOf, id("Mai first"))
	o.wantListed("correction: Mai again")
}

func TestAuditListsResultThatIsSaidToHaveBeenReadyOnPaper(t *testing.T) {
	o := newOfficeWithoutCases(t)
	o.open(march(9, 9), "signed")
	o.do(march(16, 18), "signed", "binh", "grant")
	o.correct(march(16, 19), "signed", engine.ReadyEarlier, engine.KeyStated, "2026-03-16T17:00")

	row := o.wantListed("promise: signed", "correction: signed").Findings[0].Rows[0]
	if row.On != calendar.DateOf(2026, 3, 16) || row.Entry == 0 || row.LimitUsed == nil || *row.LimitUsed != 100 {
		t.Errorf("the row is %+v, want an entry of 16 March, with the whole limit used", row)
	}
}
