package webui

import (
	"errors"
	"io"
	"iter"
	"net/http"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/internal/slip"
	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
)

// supplyTimeout limits an applicant's upload, allowing for a telephone's connection.
const supplyTimeout = 15 * time.Minute

// supply takes the documents that an applicant sends from the look-up page. The number and the letters are
// in the address, so nothing of the body is read before they are checked.
func (req *request) supply() error {
	query := req.r.URL.Query()
	number := query.Get("number")
	letters := query.Get("letters")
	_, err := req.Access.Supply(req.ctx(), number, letters, query.Get("base"), req.r.RemoteAddr, req.uploads(), req.lang)
	if err != nil {
		return req.renderFailedSupply(lookupPage{Number: number, Letters: letters}, err)
	}
	return req.redirect(slip.LookupURL("", number, letters) + "&sent=1")
}

// renderFailedSupply shows the look-up page with the reason why no document was received.
func (req *request) renderFailedSupply(page lookupPage, err error) error {
	code, status := web.Classify(err)
	// The number or the letters of the receipt were wrong (CodeSignedOut), or were not checked after too many wrong
	// attempts. So there is no case to show, and the body of a stranger is left unread.
	if code == web.CodeSignedOut || code == web.CodeTooManyAttempts {
		status, page.Error = req.lookupFailure(err)
		return req.renderLookup(status, page)
	}

	// The reason for invalid input, such as what is wrong with a file, is passed on, because the applicant can act on it.
	// For other refusals, such as that the case has changed since the page was shown, they are told what to do instead.
	var reason string
	switch {
	case errors.Is(err, engine.ErrInvalid):
		reason = req.explain(err)
	case errors.Is(err, engine.ErrQuota):
		reason = req.say("This case can take no more files today; please bring the documents.")
	case isRefusal(err):
		reason = req.say("Please check which documents are needed now and send them again, or bring them.")
	default:
		req.Log.ErrorContext(req.ctx(), "a page failed", "route", req.r.Pattern, "error", err)
		reason = req.say("The server failed. Please try again later.")
	}
	page.Error = req.say("Nothing was received. ") + reason

	_, _ = io.Copy(io.Discard, req.r.Body) // a browser shows no answer before it has sent everything
	return req.lookUp(status, page)
}

// uploads yields the files of a posted form.
func (req *request) uploads() iter.Seq2[engine.Upload, error] {
	req.r.Body = http.MaxBytesReader(req.w, req.r.Body, engine.MaxSupplySize)
	return func(yield func(engine.Upload, error) bool) {
		control := http.NewResponseController(req.w)
		_ = control.SetReadDeadline(time.Now().Add(supplyTimeout)) // not every connection supports deadlines
		_ = control.SetWriteDeadline(time.Now().Add(supplyTimeout))

		parts, err := req.r.MultipartReader()
		if err != nil {
			yield(engine.Upload{}, unreadableForm(err))
			return
		}

		for {
			part, err := parts.NextPart()
			if err == io.EOF { // a wrapped EOF is a form that was cut off
				return
			}
			if err != nil {
				yield(engine.Upload{}, unreadableForm(err))
				return
			}
			if part.FileName() == "" { // a text field, or a file input in which nothing was chosen
				continue
			}

			file := engine.Upload{
				Document: strings.TrimPrefix(part.FormName(), documentPrefix),
				Name:     part.FileName(),
				Content:  formFile{part},
			}
			if !yield(file, nil) {
				return
			}
		}
	}
}

// formFile is a file of a form. If it cannot be read, that is the sender's failure.
type formFile struct{ part io.Reader }

func (f formFile) Read(b []byte) (int, error) {
	n, err := f.part.Read(b)
	if err != nil && err != io.EOF { //nolint:errorlint // a wrapped EOF is a form that was cut off
		err = unreadableForm(err)
	}
	return n, err
}
