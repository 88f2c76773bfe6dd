package admin

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/attachment"
	"github.com/motcua/motcua/engine/internal/core"
)

// MarkAttachments ensures that all engines on a store keep their attachments in the same place. The first engine to
// call it leaves a mark among its attachments, and records the mark in the store. From then on, an engine whose
// Config.Attachments lacks the mark cannot store, erase or back up an attachment, and gets [errs.ErrInvalid] from
// MarkAttachments.
//
// With replace, the attachments of e become the valid ones, also for engines that are already open. Use it after the
// original attachments were lost.
//
// An error that concerns the attachments has the noun [errs.NounDocument]; any other error comes from the store. A
// backup has no mark. Without Config.Attachments, MarkAttachments does nothing.
func MarkAttachments(ctx context.Context, e *engine.Engine, replace bool) error {
	config := core.Unwrap(e).Config
	marked, ok := config.Attachments.(*attachment.Marked)
	if !ok {
		return nil
	}
	return marked.Mark(ctx, config.Random, replace)
}

// CheckAttachments returns [errs.ErrUnavailable] if the engine's attachments cannot be read, and [errs.ErrInvalid]
// if they lack the mark of [MarkAttachments]. It writes nothing, and returns nil without Config.Attachments.
func CheckAttachments(ctx context.Context, e *engine.Engine) error {
	marked, ok := core.Unwrap(e).Config.Attachments.(*attachment.Marked)
	if !ok {
		return nil
	}
	return marked.Probe(ctx)
}
