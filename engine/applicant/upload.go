package applicant

import (
	"context"
	"io"
	"slices"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// Upload describes a file that an applicant has uploaded. To submit the file as a document, put its ID in the input of
// an application or an action.
type Upload struct {
	// ID identifies the file in a form's input. It can be used once, within a day, and only by the applicant who
	// uploaded the file.
	ID string `json:"id"`
	// Name is the file name, without folders, and with an extension that matches Type.
	Name string `json:"name"`
	// Type is the media type, as detected from the file's content.
	Type string `json:"type"`
	// Size is the file's length in bytes.
	Size int64 `json:"size"`
}

// Upload stores a file so that the applicant can submit it with [Client.Apply] or [Client.Do]. The name parameter is
// the applicant's file name, and may be empty. The file must be a non-empty PDF, JPEG, PNG, DOCX or XLSX; otherwise
// Upload stores nothing and returns ErrInvalid. Any requirements of a particular document are checked later, on
// submission.
//
// An applicant may upload 200 MB in 24 hours, including files that are never submitted. Upload stops reading and
// returns ErrQuota beyond that limit, or while the engine's Config.IsDiskLow reports true.
//
// A client made by [WithReceipt] may upload only while its case has an action that accepts a file. Otherwise Upload
// returns ErrDenied without reading content.
func (c *Client) Upload(ctx context.Context, name string, content io.Reader) (Upload, error) {
	if err := c.checkRightToUpload(ctx); err != nil {
		return Upload{}, err
	}
	stored, err := c.sender("").Upload(ctx, content)
	if err != nil {
		return Upload{}, err
	}

	named := stored.Named(name)
	return Upload{ID: named.ID, Name: named.Name, Type: stored.Type, Size: stored.Size}, nil
}

// checkRightToUpload returns an error unless the applicant may upload files. An applicant who has signed in always may,
// because the file could be for a new application. An applicant who has only a receipt cannot file new applications,
// and so may upload only while the receipt's case has an action that accepts a file.
func (c *Client) checkRightToUpload(ctx context.Context) error {
	if !c.who.IsReceipt() {
		return c.requirePerson()
	}
	own, err := c.caseAt(ctx, c.who.Receipt)
	if err != nil {
		return err
	}

	actions := own.Actions
	for _, ask := range own.Asks {
		actions = append(actions, ask.Actions...)
	}
	isDocument := func(field view.FormField) bool { return field.IsDocument() }
	takesFile := func(action Action) bool { return slices.ContainsFunc(action.Form, isDocument) }
	if !slices.ContainsFunc(actions, takesFile) {
		return errs.New(errs.ErrDenied, "this case is not waiting for any document that can be sent online")
	}
	return nil
}
