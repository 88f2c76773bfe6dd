package summary

import (
	"context"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/journal"
)

// announce calls b.flag if an open case has a finding that has arisen since its last entry.
func (b *builder) announce(ctx context.Context, c *pageCase, found []finding.Finding) error {
	awaitsTimers := c.history.Case.Seq > c.file.Seq // their entries will have the case summarised again
	if b.flag == nil || c.file.Ended() || awaitsTimers || !b.now.After(c.file.At) {
		return nil
	}
	news, err := finding.NewSince(b.state, c.history, found, c.entries)
	if err != nil {
		return err
	}

	// Release 0.4.0 flagged nothing. What its lists showed is no news, or an upgrade would announce every old stall.
	if len(news) > 0 && c.entries[len(c.entries)-1].Rules == journal.FirstRulesEdition {
		stored, err := b.store.Dependents(ctx, b.state.District, []uuid.UUID{c.id})
		if err != nil {
			return err
		}
		listed := strings.Fields(stored[0].Summary.Found)
		news = slices.DeleteFunc(news, func(i int) bool { return slices.Contains(listed, found[i].Indicator) })
	}

	if len(news) == 0 {
		return nil
	}
	return b.flag(ctx, c.file)
}
