package admin

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/service/attachment"
)

// MarkAttachments ties the attachment storage to the database, as the first upload otherwise does. A server calls it
// when it starts, so that wrong storage is noticed early. The first call writes a marker file to the storage, and
// records the file's name in the database. From then on, an engine whose Config.Attachments lacks the marker cannot
// store or erase attachments, and MarkAttachments returns [errs.ErrInvalid] for that engine. It also returns that error
// if the database has no marker yet, but has attachments that are not in the storage.
//
// If replace is true, MarkAttachments writes a new marker. This engine's attachment storage then becomes the valid one,
// even for engines that are already open. Use this after the original storage was lost, because a backup does not
// contain the marker.
//
// An error from the attachment storage has the noun [errs.NounDocument]; any other error comes from the database.
// MarkAttachments does nothing if Config.Attachments is nil.
func MarkAttachments(ctx context.Context, e *engine.Engine, replace bool) error {
	marked, ok := apicall.Unwrap(e).Config.Attachments.(*attachment.Marked)
	if !ok {
		return nil
	}
	return marked.Mark(ctx, replace)
}

// CheckAttachments is a health check for the storage that holds the engine's attachments. It returns
// [errs.ErrUnavailable] if the storage cannot be read. It returns [errs.ErrInvalid] if the storage does not belong to
// this database; see [MarkAttachments].
//
// It writes nothing, and returns nil if Config.Attachments is nil.
func CheckAttachments(ctx context.Context, e *engine.Engine) error {
	marked, ok := apicall.Unwrap(e).Config.Attachments.(*attachment.Marked)
	if !ok {
		return nil
	}
	return marked.Probe(ctx)
}

// HasAttachments reports whether any case in the engine's database has an uploaded file that was not erased. If none
// has, it reads all journals.
func HasAttachments(ctx context.Context, e *engine.Engine) (bool, error) {
	for _, err := range attachment.InUse(ctx, apicall.Unwrap(e).Store) {
		return err == nil, errmap.Wrap(err)
	}
	return false, nil
}
