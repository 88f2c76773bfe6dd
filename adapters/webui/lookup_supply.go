package webui

import (
	"errors"
	"io"
	"iter"
	"mime/multipart"
	"net/http"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
)

// supplyTimeout limits an applicant's upload, allowing for a telephone's connection.
const supplyTimeout = 15 * time.Minute

// supply takes the papers that an applicant sends from the look-up page. The number and the letters are
// in the address, so nothing of the body is read before they are checked.
func (req *request) supply() error {
	q := req.r.URL.Query()
	_, err := req.Access.Supply(req.ctx(), q.Get("number"), q.Get("letters"), q.Get("base"), req.r.RemoteAddr, req.uploads(), req.lang)
	if err == nil {
		return req.redirect(lookupURL("", q.Get("number"), q.Get("letters")) + "&sent=1")
	}
	p := lookupPage{Number: q.Get("number"), Letters: q.Get("letters")}
	code, status := web.Classify(err)
	switch {
	case code == web.CodeSignedOut || code == web.CodeTooManyAttempts:
		status, p.Error = req.lookupFailure(err)
		return req.renderLookup(status, p)
	case errors.Is(err, engine.ErrInvalid):
		p.Error = req.explain(err)
	case errors.Is(err, engine.ErrQuota):
		p.Error = req.say("This case can take no more files today; please bring the documents.")
	case isRefusal(err):
		p.Error = req.say("Please check which documents are needed now and send them again, or bring them.")
	default:
		req.Log.ErrorContext(req.ctx(), "a page failed", "route", req.r.Pattern, "error", err)
		p.Error = req.say("The server failed. Please try again later.")
	}
	p.Error = req.say("Nothing was received. ") + p.Error
	_, _ = io.Copy(io.Discard, req.r.Body) // a browser shows no answer before it has sent everything
	return req.lookUp(status, p)
}

// uploads yields the files of a posted form.
func (req *request) uploads() iter.Seq2[engine.Upload, error] {
	req.r.Body = http.MaxBytesReader(req.w, req.r.Body, engine.MaxSupplySize)
	return func(yield func(engine.Upload, error) bool) {
		control := http.NewResponseController(req.w)
		_ = control.SetReadDeadline(time.Now().Add(supplyTimeout)) // not every connection supports deadlines
		_ = control.SetWriteDeadline(time.Now().Add(supplyTimeout))
		parts, err := req.r.MultipartReader()
		for err == nil {
			var part *multipart.Part
			if part, err = parts.NextPart(); err != nil || part.FileName() == "" { // an input in which nothing was chosen
				continue
			}
			if !yield(engine.Upload{Document: strings.TrimPrefix(part.FormName(), documentPrefix), Name: part.FileName(), Content: formFile{part}}, nil) {
				return
			}
		}
		if err != io.EOF { //nolint:errorlint // a wrapped EOF is a form that was cut off
			yield(engine.Upload{}, unreadableForm(err))
		}
	}
}

// formFile is a file of a form. If it cannot be read, that is the sender's failure.
type formFile struct{ part io.Reader }

func (f formFile) Read(b []byte) (int, error) {
	n, err := f.part.Read(b)
	if err != nil && err != io.EOF { //nolint:errorlint // as above
		err = unreadableForm(err)
	}
	return n, err
}
