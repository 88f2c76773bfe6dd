package decider

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestOpeningInheritsTheReceiptOfAVoidedCaseOnlyIfTheVoidingWasRecent(t *testing.T) {
	received := at("2026-01-05 09:00")
	for when, want := range map[string]time.Time{"2026-01-06 10:00": received, "2026-12-01 10:00": {}} {
		w := newWorld(t, "permit")
		w.c.Predecessor = journal.Predecessor{ReceivedAt: received, Ended: at("2026-01-06 09:00")}
		e := &journal.Entry{At: at(when)}
		new(Decision).begin(env{m: w.m, cal: w.cal, c: w.c, cmd: &Command{}}).makeOpening(e)
		if got := e.Opening.Predecessor.ReceivedAt; !got.Equal(want) {
			t.Errorf("a case opened on %s inherits the receipt %v, want %v", when, got, want)
		}
	}
}

func TestOnlyAPreviewMayIssueADocumentThatHasNoFile(t *testing.T) {
	for waive, want := range map[Waiver]bool{0: true, WaiveNeeds: false} {
		d := env{m: machine(t, "permit"), c: &casefile.Case{}, waive: waive}
		if err := d.issue(&journal.Entry{}, []procedure.IssuedDocument{"drawings"}); isRefusal(err) != want {
			t.Errorf("with waiver %d: got %v, want a refusal = %v", waive, err, want)
		}
	}
}
