package journal_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
)

// Package decider tests that each correction also has a rule.
func TestEveryCorrectionIsDeclaredCompletely(t *testing.T) {
	events := journal.CorrectionEvents()
	for i, def := range journal.Corrections {
		isRefund := def.Event == journal.EventRefund // it needs a head as a correction does, but is nobody's work
		for flaw, has := range map[string]bool{
			"is declared twice":                           slices.Index(events, def.Event) != i,
			"could be the name of a transition":           !strings.HasPrefix(def.Event, "correction.") && !isRefund,
			"has no title in two languages":               def.Title.VI == def.Title.EN,
			"is not open to the unit that received it":    !slices.Contains(def.By, journal.ByReceiver),
			"has no kind of entry, or is an annotation":   def.Kind == "" || def.Kind.IsAnnotation() != isRefund,
			"has no effect":                               def.Effects == 0,
			"shares its kind of entry, but not an effect": def.Kind.Effects()&def.Effects == 0,
		} {
			if has {
				t.Errorf("%q %s", def.Event, flaw)
			}
		}
	}
}

func TestOnlyEntryThatCarriesOutCorrectionHasItsEffects(t *testing.T) {
	const opening = journal.OpensAgain
	for _, c := range []struct {
		kind  journal.Kind
		event string
		want  journal.Effect
	}{
		{journal.Reopened, journal.EventReopen, opening | journal.UndoesEnding | journal.MayUndoPayment},
		{journal.Reopened, journal.EventReissue, opening | journal.WithdrawsResult},
		{journal.Reopened, "", opening},
		{journal.CorrectionRequested, journal.EventReopen, 0},
		{journal.CorrectionDeclined, journal.EventReopen, 0},
		{journal.ReceivedEarlier, journal.EventReadyEarlier, journal.MovesReceipt}, // both times at once
		{journal.TakenBack, "", 0},
	} {
		e := &journal.Entry{Kind: c.kind}
		if c.event != "" {
			e.Correction = &journal.Correction{Event: c.event}
		}

		var got journal.Effect
		for effect := journal.Effect(1); effect != 0; effect <<= 1 {
			if e.HasEffect(effect) {
				got |= effect
			}
		}
		if got != c.want {
			t.Errorf("an entry %q for %q has the effects %b, want %b", c.kind, c.event, got, c.want)
		}
	}
}
