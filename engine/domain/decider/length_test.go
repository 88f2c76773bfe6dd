package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// For the notation of times and commands, see world_test.go. The procedure banner requires the opinion safety, and the
// opinion power only for a banner that is lit.

func TestLongJournalRefusesOnlyNotesRemindersAndOptionalRequests(t *testing.T) {
	const now = "2026-03-02 10:00"
	w, _ := askingSafety(t)
	w.c.Seq = 19_999
	w.do(t, now, "duc note reason=last")

	if refusal := w.refused(t, now, "duc note reason=more", casefile.CodeAtMost); refusal.Args["limit"] != "20000" {
		t.Errorf("the refusal gives the limit %q", refusal.Args["limit"])
	}
	w.manage(t, now, "duc request.ask north", casefile.CodeAtMost)
	w.manage(t, now, "duc request.ask power", casefile.CodeAtMost)

	w.manage(t, now, "duc request.ask safety", "")
	w.manage(t, now, "duc request.extend safety 2026-03-10", "")
}

func TestLongJournalStillReachesItsEnd(t *testing.T) {
	w, safety := askingSafety(t)
	safety.do(t, "2026-03-02 10:00", "phuc agree")
	w.c.Seq = 20_000
	w.hear(t, "2026-03-02 10:00", safety)

	w.refused(t, "2026-03-02 11:00", "head send_reminder", casefile.CodeAtMost)
	w.do(t, "2026-03-02 11:00", "lam allow")
	w.isIn(t, "allowed", 1)
}

func TestLongJournalStillTakesAPartOfASupplement(t *testing.T) {
	w := kioskAfter(t, kiosk, "han ask reason=x lacks=plan,lease")
	w.c.Seq = 20_000

	w.refused(t, kioskMorning, "duc note reason=more", casefile.CodeAtMost)
	if e := w.do(t, kioskMorning, "duc note plan"); !e.SuppliesPart() {
		t.Errorf("the entry is %+v; want one that hands in the plan", e)
	}
}

func TestCaseWithManyRequestsSendsOnlyThoseThatItNeeds(t *testing.T) {
	const now = "2026-03-02 10:00"
	w, _ := askingSafety(t)
	w.manage(t, now, "duc request.ask south", "")
	south := w.newestRequest(t)
	south.do(t, now, "sinh object reason=no")
	w.hear(t, now, south)

	for len(w.c.Children) < 999 {
		w.c.Children = append(w.c.Children, casefile.Child{
			Name: "north", Progress: casefile.ChildFinished, Standing: casefile.ChildDropped, EndedSeq: 1,
		})
	}
	w.manage(t, now, "duc request.ask north", "")
	w.manage(t, now, "duc request.ask north", casefile.CodeAtMost)

	w.manage(t, now, "duc request.ask safety", "")
	w.manage(t, now, "duc request.ask south", "") // only a new request can lift the objection
	w.do(t, now, "duc note reason=still")
}

func TestEarlierEditionsDoNotLimitTheLengthOfACase(t *testing.T) {
	w, _ := askingSafety(t)
	w.c.Seq = 20_000

	note := env{edition: journal.Edition10, m: w.m, cal: w.cal, org: w.org, c: w.c, cmd: w.cmd("duc note reason=more")}
	if err := decide(note, at("2026-03-02 10:00"), &w.buf); err != nil {
		t.Error(err)
	}
}
