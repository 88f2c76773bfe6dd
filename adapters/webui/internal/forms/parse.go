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

// Limits on a posted form. Only its text is held in memory. The form may be far larger than one
// file, so that it can be read to its end and shown again without the file that is too large.
const (
	MaxTextBytes = 1 << 20
	MaxParts     = 2000
	MaxFileBytes = 64 << 20
	maxFormBytes = 1 << 30
)

// Parse parses a posted form, unless that is done. It stores the files of documents as they
// arrive and puts their ids into the form, after those of an earlier attempt, so they stay attached
// however often the form is shown again. A file that cannot be stored withholds the form.
func Parse(req *ui.Request) error {
	r := req.R
	if r.PostForm != nil { // the body can be read only once
		return nil
	}

	// Only a multipart form can have files, so any other gets the far smaller limit of text.
	if !strings.HasPrefix(r.Header.Get("Content-Type"), "multipart/") {
		r.Body = http.MaxBytesReader(req.W, r.Body, MaxTextBytes)
		if err := r.ParseForm(); err != nil {
			return Unreadable(err)
		}
		return nil
	}

	r.Body = http.MaxBytesReader(req.W, r.Body, maxFormBytes)
	parts, err := r.MultipartReader()
	if err != nil {
		return Unreadable(err)
	}
	r.PostForm, err = readParts(req, parts)
	r.Form = r.PostForm
	return err
}

// maxUploadBytes limits a form with an annex.
const maxUploadBytes = annex.MaxFile + MaxTextBytes

// ParseUpload is Parse for such a form. Its files stay in memory.
func ParseUpload(req *ui.Request) error {
	req.R.Body = http.MaxBytesReader(req.W, req.R.Body, maxUploadBytes)
	if err := parseAnyForm(req.R); err != nil {
		return ui.BadRequest(err, "the upload is larger than 32 MB, or did not arrive whole; send it in several parts")
	}
	return nil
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

// Unreadable returns the error for a form that cannot be parsed.
func Unreadable(cause error) error {
	return ui.BadRequest(cause, "the submitted form is unreadable or too large")
}

// readParts returns the fields of a multipart form, with the ids of its files.
func readParts(req *ui.Request, parts *multipart.Reader) (url.Values, error) {
	form := url.Values{}
	files := url.Values{}
	room := MaxTextBytes // names and values stay in memory, so both count
	for range MaxParts {
		part, err := parts.NextPart()
		if err == io.EOF { //nolint:errorlint // a wrapped EOF is a form that was cut off
			// The new files follow those that an earlier attempt has stored.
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

		// A file input in which nothing was chosen has no file name, and is read below as an empty value.
		if document, isDocument := strings.CutPrefix(name, DocumentPrefix); isDocument && part.FileName() != "" {
			if id := storeFile(req, part); id != "" {
				files.Add(keptPrefix+document, id)
			}
			continue
		}

		value, err := io.ReadAll(io.LimitReader(part, int64(room)+1)) // one byte more shows an excess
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

// storeFile stores an uploaded file and returns its id. If it cannot, it withholds the form and
// returns "".
func storeFile(req *ui.Request, part *multipart.Part) string {
	name := part.FileName()
	attachment, err := req.Client.Upload(req.Ctx(), http.MaxBytesReader(nil, part, MaxFileBytes))
	if err != nil {
		req.Withheld = uploadRefusal(req, name, err)
		return ""
	}
	return attachment.Named(name).ID
}

// uploadRefusal returns the error that tells the user why a file was not stored. An unexpected cause is only logged.
func uploadRefusal(req *ui.Request, name string, err error) error {
	switch {
	case errors.As(err, new(*http.MaxBytesError)):
		return ui.BadRequest(nil, "nothing was recorded: the file «%s» is larger than 64 MB; scan it at a lower resolution, or split it", name)
	case errors.Is(err, errs.ErrInvalid):
		why := i18n.T("nothing was recorded: «%s»: %v", name, err)
		return ui.BadRequest(nil, "%s", why)
	case errors.Is(err, errs.ErrDenied), errors.Is(err, errs.ErrQuota):
		return err
	}

	req.LogFailure("a file was not stored", err)
	return &errs.Error{
		Kind:    errs.ErrUnavailable,
		Message: i18n.T("nothing was recorded: the file «%s» could not be stored; choose it again and send the form again", name),
	}
}

// IsRefusal reports whether an error refuses a form that can be shown again with its input.
func IsRefusal(err error) bool {
	_, isRefusedCommand := errors.AsType[*errs.RefusedError](err)
	isBadInput := errors.Is(err, errs.ErrInvalid) || errors.Is(err, errs.ErrConflict)
	return isRefusedCommand || isBadInput || errors.Is(err, errs.ErrQuota) || web.IsClockUntrusted(err)
}

// MaxListedDiagnostics is how many errors or questions a page lists about an uploaded or pasted table. The others come into
// view as those are dealt with.
const MaxListedDiagnostics = 100

// DiagnosticList is the start of a list of errors or questions, with the number of those that are not shown.
type DiagnosticList[T any] struct {
	Shown []T
	More  int
}

// NewDiagnosticList keeps the first [MaxListedDiagnostics] errors, and counts the rest.
func NewDiagnosticList[T any](all []T) DiagnosticList[T] {
	shown := ui.FirstN(all, MaxListedDiagnostics)
	return DiagnosticList[T]{Shown: shown, More: len(all) - len(shown)}
}
