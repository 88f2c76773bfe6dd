package admin

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/service/attachment"
)

// MarkAttachments guards against engines that share a database but keep their attachments in different places. Call it
// when an engine starts. The first call writes a marker file to the attachment storage, and records the file's name in
// the database. From then on, an engine whose Config.Attachments lacks the marker cannot store, erase or back up
// attachments, and MarkAttachments returns [errs.ErrInvalid] for that engine.
//
// If replace is true, MarkAttachments writes a new marker. This engine's attachment storage then becomes the valid one,
// even for engines that are already open. Use this after the original storage was lost, because a backup does not
// contain the marker.
//
// An error from the attachment storage has the noun [errs.NounDocument]; any other error comes from the database.
// MarkAttachments does nothing if Config.Attachments is nil.
func MarkAttachments(ctx context.Context, e *engine.Engine, replace bool) error {
	config := apicall.Unwrap(e).Config
	marked, ok := config.Attachments.(*attachment.Marked)
	if !ok {
		return nil
	}
	return marked.Mark(ctx, config.Random, replace)
}

// CheckAttachments is a health check for the storage that holds the engine's attachments. It returns
// [errs.ErrUnavailable] if the storage cannot be read. It returns [errs.ErrInvalid] if the storage does not belong to
// this database, that is, if it lacks the marker file that [MarkAttachments] wrote.
//
// It writes nothing, and returns nil if Config.Attachments is nil.
func CheckAttachments(ctx context.Context, e *engine.Engine) error {
	marked, ok := apicall.Unwrap(e).Config.Attachments.(*attachment.Marked)
	if !ok {
		return nil
	}
	return marked.Probe(ctx)
}
