package summary

import (
	"context"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
)

// announce tells event handlers if an open case has a new finding. A finding is new if it arose after the case's last
// journal entry. Handlers see only journal entries, so announce calls b.flag to add an entry.
//
// The caller passes all the case's current findings, both old and new.
func (b *builder) announce(ctx context.Context, c *pageCase, found []finding.Finding) error {
	// The history includes the entries of timers that are due but not yet stored. Do not flag a case that has such
	// entries, because the case is summarised again once they are stored.
	awaitsTimers := c.history.Case.Seq > c.file.Seq
	if b.flag == nil || c.file.Ended() || awaitsTimers || !b.now.After(c.file.At) {
		return nil
	}
	news, err := finding.NewSince(b.state, c.history, found, c.entries)
	if err != nil {
		return err
	}

	// Release 0.4.0 did not announce findings. If it wrote the last entry, ignore the findings that the stored summary
	// already lists. Otherwise an upgrade would announce every old stall.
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
