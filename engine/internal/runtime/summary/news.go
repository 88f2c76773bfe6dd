package summary

import (
	"context"

	"github.com/motcua/motcua/engine/domain/finding"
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
	news, err := finding.NewSince(b.state, c.history, found, c.file.Seq)
	if err != nil {
		return err
	}

	if len(news) == 0 {
		return nil
	}
	return b.flag(ctx, c.file)
}
