package command

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/attachment"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/upload"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// checkAttachments notes as a fault each file that is not the caller's to hand in, or that is missing, was handed in
// before or has expired. An engine that stores no attachments checks nothing.
//
// An accepted command has used up its files. Its retry is refused for that, but still gets the first result (law 7),
// like any retry that the case no longer admits.
func (x executor) checkAttachments(ctx context.Context, sub *submission) error {
	if x.Node.Attachments == nil { // Config.Attachments is not set, so no upload was stored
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

// whyUploadIsUnusable says why a file cannot be submitted. It returns the zero text if the caller may hand the file in,
// and it still waits for its command.
func (x executor) whyUploadIsUnusable(ctx context.Context, file record.File) (i18n.Text, error) {
	// This comes first, so that nobody learns what has become of another person's file.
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
	_ = stored.Close() // none of it was read, so a failure to close says nothing about its state

	// The attachment store dates a file by the wall clock, whereas the time of the command may be virtual.
	isWaiting := !stored.Attached && x.Config.Now().Sub(stored.Stored) < txn.AttachmentLifetime
	switch {
	case isWaiting:
		return i18n.Text{}, nil
	case stored.Attached:
		return i18n.T("the file has already been submitted; upload it again"), nil
	default: // it has expired, and is only waiting to be removed
		return missing, nil
	}
}

// checkFileLimits notes a fault for each document of an applicant that has a file of another type, or a larger one,
// than the procedure accepts. The journal records neither type nor size, so the decision cannot check this, nor can an
// audit.
func (x executor) checkFileLimits(ctx context.Context, sub *submission, machine *procedure.Machine) error {
	// The limits bind only an applicant who sends the command themselves. An officer may enter any file, and so may the
	// operator, even in an applicant's name.
	if !x.Applicant.IsSet() {
		return nil
	}

	for name, file := range sub.files() {
		declared := machine.Document(name)
		_, isExtra := journal.ExtraDocumentTitle(name)
		_, isFaulty := sub.fieldErrors[name]
		// The decision refuses a document that has a fault already, or an unknown name, so its files need not be read.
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

// whyFileIsRefused says which limit of a document a file breaks, or returns the zero Text. The document is nil for an
// extra one.
func (x executor) whyFileIsRefused(
	ctx context.Context, document *procedure.Document, file record.File,
) (i18n.Text, error) {
	// Without a name, only the bytes give a type.
	stored, err := upload.Open(ctx, x.Config.Attachments, file.Commitment(), "")
	if err != nil {
		return i18n.Text{}, err
	}
	if stored == nil { // this engine stores no files, or the upload has gone since checkAttachments found it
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
