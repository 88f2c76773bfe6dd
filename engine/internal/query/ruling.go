package query

import (
	"context"

	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/view"
)

// rulingEffects says whose excess an entry has changed, if it is a ruling or a revocation. The entry is durable
// already, so a failure only leaves the effects out.
func (c reader) rulingEffects(ctx context.Context, after *presenter.Case, entry *journal.Entry) []view.Effect {
	if entry.Ruling == nil {
		return nil
	}

	// Reading the journal brings a case up to date, but the rest of the answer needs it as the command left it.
	current := *after
	if err := c.Read.AddJournal(ctx, &current); err != nil {
		return nil
	}
	return current.RulingEffects(entry)
}

// isPossibleRuling reports whether an option is Rule, and the caller may choose it.
func isPossibleRuling(option view.Option) bool {
	return option.Event == journal.EventRule && option.Builtin && option.Possible
}
