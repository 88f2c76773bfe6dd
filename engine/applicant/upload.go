package applicant

import (
	"context"
	"io"
	"slices"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// Upload is a file that an applicant has sent, and can now name in the input of an application or an action.
type Upload struct {
	// ID is what to give for a document. Only the same applicant can use it, once, and within a day.
	ID string `json:"id"`
	// Name is the name of the file, without folders. It ends as its type requires.
	Name string `json:"name"`
	// Type is its media type, as its bytes show it.
	Type string `json:"type"`
	// Size is its length in bytes.
	Size int64 `json:"size"`
}

// Upload stores a file. name is what the applicant calls it, and may be empty. A file that is empty, or is not a PDF,
// JPEG, PNG, DOCX or XLSX, is ErrInvalid, and is not stored. Whether a file suits a document is checked when it is
// handed in.
//
// An applicant may upload 200 MB in 24 hours, whether or not the files are handed in. Beyond that, or while the
// engine's Config.IsDiskLow is true, reading stops with ErrQuota.
//
// A receipt gets ErrDenied unless one of its actions takes a file, and content is then not read.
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

// checkRightToUpload returns nil for a login that has an id, and for a receipt that has an action which takes a
// file. A login may need a file for a new application, but a receipt cannot apply, and has no other use for one.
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
