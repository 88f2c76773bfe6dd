package engine

import (
	"context"

	"github.com/motcua/motcua/engine/internal/attachment"
)

// MarkPapers makes sure that all engines on a store use the same papers. The first to call it
// leaves a mark among its papers, and notes that in the store. From then on, an engine whose papers
// lack the mark can neither store, erase nor back up a paper, and gets ErrInvalid from this method.
// With replace, this engine's papers become the right ones, as they must after the others were lost.
// That also holds for engines that are already open.
//
// An error about the papers has the noun [NounDocument]; any other is the store's. A backup has no
// mark. Without Config.Papers, MarkPapers does nothing.
func (e *Engine) MarkPapers(ctx context.Context, replace bool) error {
	p, ok := e.config.Papers.(*attachment.Marked)
	if !ok {
		return nil
	}
	return p.Mark(ctx, e.config.Random, replace)
}

// CheckPapers returns ErrUnavailable if the papers cannot be read, and ErrInvalid if they lack the
// mark of [Engine.MarkPapers]. It writes nothing.
func (e *Engine) CheckPapers(ctx context.Context) error {
	p, ok := e.config.Papers.(*attachment.Marked)
	if !ok {
		return nil
	}
	return p.Probe(ctx)
}
