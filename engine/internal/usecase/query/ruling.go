package query

import (
	"context"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/view"
)

// rulingEffects reports how a ruling changed each party's share of a case's delay. In a ruling, a unit head decides
// who, if anyone, is to blame for a delay.
//
// The result is nil if the entry neither makes nor revokes a ruling. It is also nil if the journal cannot be read,
// because the entry is already committed and the command must not appear to have failed.
func (c reader) rulingEffects(ctx context.Context, after *presenter.Case, entry *journal.Entry) []view.Effect {
	if entry.Ruling == nil {
		return nil
	}

	// Work on a copy. AddJournal brings the case up to date, but the rest of the response needs the case as the command
	// left it.
	current := *after
	if err := c.Read.AddJournal(ctx, &current); err != nil {
		return nil
	}
	return current.RulingEffects(entry)
}

// isPossibleRuling reports whether the given option is the built-in action of making a ruling, and the caller may take
// it now. In a ruling, a unit's head decides which unit, if any, is to blame for a delay.
func isPossibleRuling(option view.Option) bool {
	return option.Event == journal.EventRule && option.Builtin && option.Possible
}
