package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// For the notation of times and commands, see world_test.go.

func TestPermitCaseEndsAsDoneAfterCheckSigningAndDeliveryAndRefusesLaterNote(t *testing.T) {
	w := newWorld(t, "permit")
	e := w.do(t, "2026-03-02 09:00", "applicant open application owner_name=An floors=3 unit=north")
	if e.Kind != journal.Opened || w.c.State != "check" || w.c.Assignee.Unit != "north" || w.c.Assignee.Division != "works" || e.ConfigLog != 7 {
		t.Fatalf("entry of open = %+v; want opened in check, held by north of works, at register 7", e)
	}
	w.due(t, "legal", "2026-03-16 17:00")
	w.due(t, "visit", "2026-03-04 09:00")
	if got := w.buf.Wake; !got.Equal(at("2026-03-03 16:00")) {
		t.Errorf("wake %v", got.In(local))
	}
	w.do(t, "2026-03-02 10:00", "han claim")
	w.refused(t, "2026-03-02 10:00", "hoa checked", casefile.CodeNotYours)
	w.do(t, "2026-03-03 10:00", "han checked")
	w.refused(t, "2026-03-03 11:00", "han sign proposal=grant", casefile.CodeNotYours)
	w.do(t, "2026-03-03 11:00", "lam sign proposal=grant")
	w.do(t, "2026-03-05 11:00", "dao give")
	if w.c.Outcome != "done" || !w.c.Assignee.IsZero() || !w.buf.Wake.IsZero() {
		t.Fatalf("case after give = %+v, waking at %v; want done, with no holder and no waking", w.c, w.buf.Wake)
	}
	w.refused(t, "2026-03-05 11:00", "dao note reason=x", casefile.CodeClosed)
}
