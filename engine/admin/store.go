package admin

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/attachment"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/tenant"
)

// IsEmpty reports whether the store has no district. It uses no cache, and never takes a district
// that does not answer for absent.
func IsEmpty(ctx context.Context, e *engine.Engine) (bool, error) {
	return core.HostOf(e).IsEmpty(ctx)
}

// Lag says how far a reader has come in a district's log. Readers do the work that follows
// a commit: they open and join child cases, and write summaries.
type Lag struct {
	District, Reader string
	// Position is the last entry that it has done. Behind is the number of entries after it.
	Position, Behind int64
}

// LogProgress says where the logs of districts end, and how far their readers have come.
type LogProgress struct {
	// Positions are the ends of the logs, by district.
	Positions map[string]int64
	Lags      []Lag
	// Missing are the districts that failed, or did not answer within a second, sorted.
	Missing []string
}

// Progress returns the progress of the named districts, or of all if none is named. It reads no
// case, and fails only if none of them answers.
func Progress(ctx context.Context, e *engine.Engine, districts ...string) (p LogProgress, err error) {
	logs, err := core.HostOf(e).Node.Progress(ctx, districts...)
	p.Positions = make(map[string]int64, len(logs))
	for _, l := range logs {
		p.Positions[l.District] = l.End
		p.Lags = append(p.Lags, Lag{l.District, "deliver", l.Delivered, l.End - l.Delivered}, Lag{l.District, "summary", l.Summarised, l.End - l.Summarised})
	}
	p.Missing, err = node.Missing(err)
	return p, tenant.Wrap(err)
}

// MarkAttachments makes sure that all engines on a store use the same papers. The first to call it
// leaves a mark among its papers, and notes that in the store. From then on, an engine whose papers
// lack the mark can neither store, erase nor back up a paper, and gets ErrInvalid from this method.
// With replace, this engine's papers become the right ones, as they must after the others were lost.
// That also holds for engines that are already open.
//
// An error about the papers has the noun [NounDocument]; any other is the store's. A backup has no
// mark. Without Config.Attachments, MarkAttachments does nothing.
func MarkAttachments(ctx context.Context, e *engine.Engine, replace bool) error {
	config := core.HostOf(e).Config
	p, ok := config.Attachments.(*attachment.Marked)
	if !ok {
		return nil
	}
	return p.Mark(ctx, config.Random, replace)
}

// CheckAttachments returns ErrUnavailable if the papers cannot be read, and ErrInvalid if they lack the
// mark of [Engine.MarkAttachments]. It writes nothing.
func CheckAttachments(ctx context.Context, e *engine.Engine) error {
	config := core.HostOf(e).Config
	p, ok := config.Attachments.(*attachment.Marked)
	if !ok {
		return nil
	}
	return p.Probe(ctx)
}
