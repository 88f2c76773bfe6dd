package command

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/service/attachment"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/internal/usecase/upload"
	"github.com/motcua/motcua/engine/store"
)

// checkAttachments checks the uploaded files that a command submits. It adds a field error to sub for any file that
// belongs to somebody else, is missing, has expired, or was already submitted. The returned error reports only a
// failure of the attachment store.
//
// A retry of an accepted command gets such field errors too, because its files were already submitted. They do no harm,
// since a retry receives its original result instead of a refusal.
func (x executor) checkAttachments(ctx context.Context, sub *submission) error {
	if x.Node.Attachments == nil { // Config.Attachments is not set, so there are no uploads to check
		return nil
	}

	for name, file := range sub.files() {
		if _, isFaulty := sub.fieldErrors[name]; isFaulty {
			continue
		}
		fieldErr, err := x.whyUploadIsUnusable(ctx, file)
		if err != nil {
			return err
		}
		if !fieldErr.IsZero() {
			sub.addFieldError(name, fieldErr)
		}
	}
	return nil
}

// whyUploadIsUnusable returns a message that explains why the caller cannot submit an uploaded file with a command. It
// returns the zero Text if the file can be submitted.
func (x executor) whyUploadIsUnusable(ctx context.Context, file record.File) (i18n.Text, error) {
	// Check ownership first, so that nobody can learn the status of another person's file.
	if !upload.MayHandIn(&x.Scope, file) {
		return i18n.T("the file was uploaded by someone other than the person who submits it; upload it again"), nil
	}

	missing := i18n.T("the file was not uploaded, or was uploaded more than a day ago; upload it again")
	stored, err := x.Node.Attachments.Open(ctx, txn.AttachmentName(file.Commitment()))
	if errors.Is(err, store.ErrNotFound) {
		return missing, nil
	}
	if err != nil {
		return i18n.Text{}, attachment.Wrap(err)
	}
	_ = stored.Close() // nothing was read, so a failure to close does not matter

	// Compare with the real clock, which the attachment store uses. The command's time may be virtual.
	isWaiting := !stored.Attached && x.Config.Now().Sub(stored.Stored) < txn.AttachmentLifetime
	switch {
	case isWaiting:
		return i18n.Text{}, nil
	case stored.Attached:
		return i18n.T("the file has already been submitted; upload it again"), nil
	default: // expired, but not yet removed
		return missing, nil
	}
}

// checkFilesErasable returns ErrUnavailable if sub erases files, and the storage that holds them is not there. The
// journal would otherwise record an erasure that has not happened.
func (x executor) checkFilesErasable(ctx context.Context, sub *submission) error {
	marked, ok := x.Node.Attachments.(*attachment.Marked)
	if !ok || len(record.FilesOf(sub.erase)) == 0 {
		return nil
	}
	return marked.CheckForChange(ctx)
}

// checkFileLimits checks the files that an applicant submits. It adds a field error to sub for each document with a
// file that is too large, or of a type that the procedure does not accept. Journals record neither size nor type, so
// the decider and audits cannot make this check.
func (x executor) checkFileLimits(ctx context.Context, sub *submission, machine *procedure.Machine) error {
	// The limits apply only to applicants who send commands themselves. Officers and the server's operator may submit
	// any file, even on an applicant's behalf.
	if !x.Applicant.IsSet() {
		return nil
	}

	for name, file := range sub.files() {
		declared := machine.Document(name)
		_, isExtra := journal.ExtraDocumentTitle(name)
		_, isFaulty := sub.fieldErrors[name]
		// Skip a document that already has an error or has an unknown name, because the decider will refuse it anyway.
		if isFaulty || (declared == nil && !isExtra) {
			continue
		}

		fieldErr, err := x.whyFileIsRefused(ctx, declared, file)
		if err != nil {
			return err
		}
		if !fieldErr.IsZero() {
			sub.addFieldError(name, fieldErr)
		}
	}
	return nil
}

// whyFileIsRefused checks an uploaded file against the file types and the size that the procedure allows. It returns a
// message for the user, or the zero Text if the file is acceptable. The document parameter is the procedure's
// definition of the document, or nil to apply the default limits.
func (x executor) whyFileIsRefused(
	ctx context.Context, document *procedure.Document, file record.File,
) (i18n.Text, error) {
	// Pass no file name, so that the type is detected from the content alone.
	stored, err := upload.Open(ctx, x.Config.Attachments, file.Commitment(), "")
	if err != nil {
		return i18n.Text{}, err
	}
	if stored == nil { // there is no attachment store, or the upload was removed after checkAttachments found it
		return i18n.Text{}, nil
	}
	if err := stored.Close(); err != nil {
		return i18n.Text{}, attachment.Wrap(err)
	}

	isItsType := func(accepted procedure.FileType) bool { return accepted.MediaType() == stored.Type }
	switch {
	case !slices.ContainsFunc(document.FileTypes(), isItsType):
		return i18n.T("each file must be of the type %s", presenter.FileTypeNames(document)), nil
	case stored.Size > int64(document.MaxFileSize()):
		return i18n.T("no file may be larger than %s", document.MaxFileSize().String()), nil
	}
	return i18n.Text{}, nil
}
