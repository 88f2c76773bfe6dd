package forms

import (
	"errors"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"strings"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// Size limits for a submitted form. MaxTextBytes limits the text fields, which are held in memory, and maxFormParts
// limits the parts of a multipart form. It leaves room beyond MaxParts for a list with the most items and columns.
//
// The limit for the whole form is far above MaxFileBytes. A form with an oversized file can therefore still be read to
// the end, and shown again without that file.
const (
	MaxTextBytes = 1 << 20
	MaxParts     = 2000
	maxFormParts = MaxParts + 8000
	MaxFileBytes = 64 << 20
	maxFormBytes = 1 << 30
)

// Parse parses a submitted form into req.R.PostForm. It does nothing if the form is already parsed. It refuses a
// form that was shown to another officer; see [web.CheckSender].
//
// Parse stores uploaded documents as they arrive, and adds their attachment IDs to the form. The files thus stay
// attached if the form has to be shown again. If a file cannot be stored, Parse sets req.Withheld instead of returning
// an error, so that the handler shows the form again.
func Parse(req *ui.Request) error {
	r := req.R
	if r.PostForm != nil { // the body can be read only once
		return nil
	}

	// Only a multipart form can contain files, so apply the much smaller text limit to any other form.
	if !strings.HasPrefix(r.Header.Get("Content-Type"), "multipart/") {
		r.Body = http.MaxBytesReader(req.W, r.Body, MaxTextBytes)
		if err := r.ParseForm(); err != nil {
			return Unreadable(err)
		}
		return web.CheckSender(r, r.PostForm)
	}

	r.Body = http.MaxBytesReader(req.W, r.Body, maxFormBytes)
	parts, err := r.MultipartReader()
	if err != nil {
		return Unreadable(err)
	}
	r.PostForm, err = readParts(req, parts)
	r.Form = r.PostForm
	if err != nil {
		return err
	}
	return web.CheckSender(r, r.PostForm)
}

// maxUploadBytes is the size limit for a form that uploads a file to import.
const maxUploadBytes = annex.MaxFile + MaxTextBytes

// ParseUpload parses a form that uploads a file to import, such as a table of procedures or staff. Unlike [Parse], it
// keeps the file in memory and does not store it as an attachment.
func ParseUpload(req *ui.Request) error {
	req.R.Body = http.MaxBytesReader(req.W, req.R.Body, maxUploadBytes)
	if err := parseAnyForm(req.R); err != nil {
		return ui.BadRequest(err, "the upload is larger than 32 MB, or did not arrive whole; send it in several parts")
	}
	return web.CheckSender(req.R, req.R.PostForm)
}

// parseAnyForm parses a form that is either URL-encoded or multipart.
func parseAnyForm(r *http.Request) error {
	if err := r.ParseForm(); err != nil {
		return err
	}
	if err := r.ParseMultipartForm(maxUploadBytes); !errors.Is(err, http.ErrNotMultipart) {
		return err
	}
	return nil
}

// Unreadable returns the error to show for a submitted form that is malformed or too large. The cause may be nil.
func Unreadable(cause error) error {
	return ui.BadRequest(cause, "the submitted form is unreadable or too large")
}

// readParts reads a multipart form and returns its text fields, within the limits maxFormParts and MaxTextBytes. It stores
// each uploaded document as an attachment. The attachment's ID is returned as a further field, named keptPrefix + the
// document's name.
func readParts(req *ui.Request, parts *multipart.Reader) (url.Values, error) {
	form := url.Values{}
	files := url.Values{}
	room := MaxTextBytes // the bytes left for names and values, which both stay in memory
	for range maxFormParts {
		part, err := parts.NextPart()
		if err == io.EOF { //nolint:errorlint // a wrapped EOF is a form that was cut off
			// Put the new files after any that an earlier submission uploaded.
			for name, ids := range files {
				form[name] = append(form[name], ids...)
			}
			return form, nil
		}
		if err != nil {
			return nil, Unreadable(err)
		}

		name := part.FormName()
		room -= len(name)
		if room < 0 {
			return nil, Unreadable(nil)
		}

		// A file input with no file chosen has no file name, and is read below as an empty value.
		if document, isDocument := strings.CutPrefix(name, DocumentPrefix); isDocument && part.FileName() != "" {
			if id := storeFile(req, part); id != "" {
				files.Add(keptPrefix+document, id)
			}
			continue
		}

		value, err := io.ReadAll(io.LimitReader(part, int64(room)+1)) // one extra byte reveals an oversized value
		if err != nil {
			return nil, Unreadable(err)
		}
		room -= len(value)
		if room < 0 {
			return nil, Unreadable(nil)
		}
		form.Add(name, string(value))
	}
	return nil, Unreadable(nil) // too many parts
}

// storeFile stores an uploaded file as an attachment and returns its ID. On failure it returns "" and sets req.Withheld
// to the reason, so that the form is shown again instead of being executed.
func storeFile(req *ui.Request, part *multipart.Part) string {
	name := part.FileName()
	attachment, err := req.Client.Upload(req.Ctx(), http.MaxBytesReader(nil, part, MaxFileBytes))
	if err != nil {
		req.Withheld = uploadRefusal(req, name, err)
		return ""
	}
	return attachment.Named(name).ID
}

// uploadRefusal converts a failure to store the named uploaded file into an error for the user. An unexpected error is
// logged and replaced with a generic message.
func uploadRefusal(req *ui.Request, name string, err error) error {
	switch {
	case errors.As(err, new(*http.MaxBytesError)):
		return ui.BadRequest(nil, "nothing was recorded: the file “%s” is larger than 64 MB; scan it at a lower resolution, or split it", name)
	case errors.Is(err, errs.ErrInvalid):
		why := i18n.T("nothing was recorded: “%s”: %v", name, err)
		return ui.BadRequest(nil, "%s", why)
	case errors.Is(err, errs.ErrDenied), errors.Is(err, errs.ErrQuota):
		return err
	}

	req.LogFailure("a file was not stored", err)
	return &errs.Error{
		Kind:    errs.ErrUnavailable,
		Message: i18n.T("nothing was recorded: the file “%s” could not be stored; choose it again and send the form again", name),
	}
}

// IsRefusal reports whether err is an expected rejection of a submitted form, such as a refused command or invalid
// input. A handler should then show the form again with the user's input, instead of an error page.
func IsRefusal(err error) bool {
	_, isRefusedCommand := errors.AsType[*errs.RefusedError](err)
	isBadInput := errors.Is(err, errs.ErrInvalid) || errors.Is(err, errs.ErrConflict)
	return isRefusedCommand || isBadInput || errors.Is(err, errs.ErrQuota) || web.IsClockUntrusted(err)
}

// MaxListedDiagnostics is the maximum number of errors or questions that a page lists about an imported table. The user
// sees the rest after resolving the first ones.
const MaxListedDiagnostics = 100

// DiagnosticList is a list of errors or questions that is truncated for display. More is the number of items that were
// left out.
type DiagnosticList[T any] struct {
	Shown []T
	More  int
}

// NewDiagnosticList keeps the first [MaxListedDiagnostics] items, and counts the rest.
func NewDiagnosticList[T any](all []T) DiagnosticList[T] {
	shown := ui.FirstN(all, MaxListedDiagnostics)
	return DiagnosticList[T]{Shown: shown, More: len(all) - len(shown)}
}
