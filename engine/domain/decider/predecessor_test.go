package decider

import (
	"reflect"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// For the notation of times and commands, see world_test.go.

// following is a world whose case follows that of another.
func following(t *testing.T, w *world, procedure string) *world {
	t.Helper()
	var past casefile.PredecessorBuilder
	for i := range w.journal {
		if err := past.Step(&w.journal[i]); err != nil {
			t.Fatal(err)
		}
	}
	next := newWorld(t, procedure)
	next.c.Follows, next.c.Predecessor = w.c.ID, past.Predecessor(next.m.Name)
	return next
}

func TestResubmittedCaseKeepsTimeOfReceiptOfFirstApplication(t *testing.T) {
	const open = "applicant open application owner_name=An floors=3 unit=north"
	first := newWorld(t, "permit")
	first.do(t, "2026-03-02 09:00", open)
	first.do(t, "2026-03-02 10:00", "han claim")
	first.do(t, "2026-03-04 10:00", "applicant withdraw")
	second := following(t, first, "permit")
	second.do(t, "2026-03-05 09:00", open)
	second.do(t, "2026-03-06 09:00", "applicant withdraw")
	third := following(t, second, "permit")
	third.do(t, "2026-03-09 09:00", open)
	if got := third.c.Received(); !got.Equal(at("2026-03-02 09:00")) {
		t.Errorf("received %v", got)
	}
	want := journal.Predecessor{
		FirstOpened: at("2026-03-02 09:00"), Seq: 5, Unit: "north", Officer: "han", Outcome: "withdrawn",
		Ended: at("2026-03-04 10:00"), Since: at("2026-03-02 09:00"), Due: at("2026-03-16 17:00"), Timer: "legal", EndedBy: journal.Applicant,
		EarlierCases: []journal.EarlierCase{{
			CaseRef: journal.CaseRef{Case: "case-1", District: "d1"}, Unit: "north", Officer: "han",
			Outcome: "withdrawn", Ended: at("2026-03-04 10:00"), EndedBy: journal.Applicant,
			Since: at("2026-03-02 09:00"), Due: at("2026-03-04 09:00"),
			HeldFrom: at("2026-03-02 09:00"), HeldUntil: at("2026-03-04 10:00"),
		}},
		OriginalDues: []journal.OriginalDue{
			{Timer: "legal", Due: at("2026-03-16 17:00"), NextAttester: journal.AttestedByApplicant},
			{Timer: "total", Due: at("2026-04-14 00:00"), NextAttester: journal.AttestedByApplicant}, // day 40 is a Saturday
		},
	}
	if got := second.journal[0].Opening.Predecessor; !reflect.DeepEqual(got, want) {
		t.Errorf("%+v\nwant %+v", got, want)
	}
	if got := following(t, first, "facts").c.Predecessor; !reflect.DeepEqual(got, journal.Predecessor{}) {
		t.Errorf("another procedure goes on from %+v", got)
	}
}
