package engine

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/attachment"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
)

// checkFileLimits notes a fault for each document of an applicant that has a file of another type, or a larger one,
// than the procedure accepts. The journal records neither type nor size, so the decision cannot check this, nor can an
// audit.
func (x executor) checkFileLimits(ctx context.Context, req *request, machine *procedure.Machine) error {
	// The limits bind only an applicant who sends the command themselves. An officer may enter any file, and so may the
	// operator, even in an applicant's name.
	if !x.Applicant.IsSet() {
		return nil
	}

	for name, file := range req.files() {
		declared := machine.Document(name)
		_, isExtra := casefile.ExtraDocumentTitle(name)
		_, isFaulty := req.faults[name]
		// The decision refuses a document that has a fault already, or an unknown name, so its files need not be read.
		if isFaulty || (declared == nil && !isExtra) {
			continue
		}

		fault, err := x.whyFileIsRefused(ctx, declared, file)
		if err != nil {
			return err
		}
		if !fault.IsZero() {
			req.addFault(name, fault)
		}
	}
	return nil
}

// whyFileIsRefused says which limit of a document a file breaks, or returns the zero Text. The document is nil for an
// extra one.
func (x executor) whyFileIsRefused(
	ctx context.Context, document *procedure.Document, file record.File,
) (i18n.Text, error) {
	stored, err := call(x).openAttachmentFile(ctx, file.Commitment(), "") // without a name, only the bytes give a type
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
