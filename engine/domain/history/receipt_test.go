package history_test

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestAReceiptListsOnlyDocumentsThatWereHandedIn(t *testing.T) {
	h := &history.History{Case: &casefile.Case{}}
	add := func(kind journal.Kind, name string) {
		e := &journal.Entry{Seq: int64(len(h.Entries) + 1), Kind: kind, Documents: []journal.Document{{Name: name}}}
		e.Issued = []procedure.IssuedDocument{procedure.Receipt}
		h.Entries = append(h.Entries, history.Entry{Entry: e, Before: h.Case})
	}
	add(journal.Opened, "form")
	add(journal.Erased, procedure.Phone)
	add(journal.CorrectionRequested, "deed")
	add(journal.Corrected, "map")

	if got, want := h.ReceiptOf(&h.Entries[3]).Documents, []string{"form", "map"}; !slices.Equal(got, want) {
		t.Errorf("the receipt lists %q, want %q", got, want)
	}
}

func TestAProposedCorrectionGivesNoValueUntilItIsApplied(t *testing.T) {
	for kind, want := range map[journal.Kind]int{journal.CorrectionRequested: 0, journal.Corrected: 1} {
		h := &history.History{Entries: []history.Entry{
			{Entry: &journal.Entry{Kind: kind, Data: []journal.FieldValue{{Name: procedure.ResultNumber}}}},
		}}
		if got := len(h.Giving(procedure.ResultNumber)); got != want {
			t.Errorf("%d entries of the kind %q give the number, want %d", got, kind, want)
		}
	}
}
