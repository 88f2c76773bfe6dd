package public

import (
	"errors"
	"net/http"
	"net/url"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/auth/signin"
	"github.com/motcua/motcua/engine/errs"
)

// receipt is what opens one case.
type receipt struct {
	Number, Letters string
}

// parseReceipt reads a receipt from the query or the form of /lookup, or from the cookie, which is written alike.
func parseReceipt(values url.Values) (_ receipt, isComplete bool) {
	given := receipt{Number: values.Get("number"), Letters: values.Get("letters")}
	return given, given.Number != "" && given.Letters != ""
}

// lookupPage asks for the number and the code of a receipt.
type lookupPage struct {
	layout
	Receipt   receipt
	Problem   string // why no case is shown; "" at first
	SignInURL string // "" if the applicant cannot sign in, or is signed in
}

// maxLookupBytes limits the posted form of a lookupPage.
const maxLookupBytes = 4 << 10

// lookUp is the target of the QR code on a receipt. The link in a notification, which has only the number, leads to the
// form. So does a link on any page, or another site could swap the visitor's receipt for its own unnoticed.
func (req *request) lookUp() error {
	given, isComplete := parseReceipt(req.r.URL.Query())

	// A browser says "none" of an address that was scanned or typed. Programs and old browsers say nothing.
	from := req.r.Header.Get("Sec-Fetch-Site")
	isFromPage := from != "" && from != "none"
	if !isComplete || isFromPage {
		return req.renderLookup(http.StatusOK, given, "")
	}
	return req.remember(given)
}

// lookUpTyped is the target of the form. That is posted, so that the code stays out of the browser's history.
func (req *request) lookUpTyped() error {
	req.r.Body = http.MaxBytesReader(req.w, req.r.Body, maxLookupBytes)
	_ = req.r.ParseMultipartForm(maxLookupBytes) // it reads either encoding, and a broken form counts as incomplete

	given, isComplete := parseReceipt(req.r.PostForm)
	if !isComplete {
		return req.renderLookup(http.StatusOK, given, "")
	}
	return req.remember(given)
}

// remember checks a receipt, and moves it into a cookie, so that the address of the case's page opens nothing by
// itself.
func (req *request) remember(given receipt) error {
	client, err := req.withReceipt(given)
	if isRefusedReceipt(err) {
		return req.renderRefusedReceipt(given, err)
	}
	if err != nil {
		return err
	}

	// People type a number in many ways, and the address has the case's own.
	opened, err := client.Cases(req.ctx())
	if err != nil {
		return err
	}
	if len(opened.Cases) == 0 { // Cases leaves out a case that is too damaged to be loaded
		return errNoPage
	}
	number := opened.Cases[0].Number

	value := url.Values{"number": {number}, "letters": {given.Letters}}.Encode()
	http.SetCookie(req.w, web.NewCookie(req.r, req.receiptCookie(), value))
	return req.redirect(caseURL(number))
}

func (req *request) receiptCookie() string { return web.CookieName(req.r, web.ReceiptCookie) }

// rememberedReceipt returns the receipt that was last looked up in this browser. It has yet to be checked.
func (req *request) rememberedReceipt() (_ receipt, ok bool) {
	cookie, err := req.r.Cookie(req.receiptCookie())
	if err != nil { // there is no such cookie
		return receipt{}, false
	}
	values, _ := url.ParseQuery(cookie.Value) // what cannot be parsed is left out
	return parseReceipt(values)
}

// withReceipt returns the client of a receipt. A wrong one counts as a guess, also if it comes from the cookie.
func (req *request) withReceipt(given receipt) (*applicant.Client, error) {
	var client *applicant.Client
	err := req.Access.TryReceipt(req.ctx(), given.Number, req.r.RemoteAddr, func() (err error) {
		client, err = applicant.WithReceipt(req.ctx(), req.engine, given.Number, given.Letters)
		return err
	})
	if err != nil {
		return nil, err
	}
	return client.InLanguage(req.lang), nil
}

// isRefusedReceipt reports whether a receipt was wrong, or was not checked after too many wrong ones.
func isRefusedReceipt(err error) bool {
	return errors.Is(err, errs.ErrUnauthenticated) || errors.Is(err, signin.ErrTooManyAttempts)
}

// renderRefusedReceipt asks for the receipt again. A wrong number and wrong letters get the same response.
func (req *request) renderRefusedReceipt(given receipt, err error) error {
	if errors.Is(err, signin.ErrTooManyAttempts) {
		req.w.Header().Set("Retry-After", "60")
	}
	_, status := web.Classify(err)
	return req.renderLookup(status, given, req.explain(err))
}

func (req *request) renderLookup(status int, given receipt, problem string) error {
	title := req.tr("page_title::Where is my case?")
	page := lookupPage{layout: req.newLayout(title, ""), Receipt: given, Problem: problem}
	if req.Login != nil && !req.isSignedIn {
		page.SignInURL = signInURL("/public/cases")
	}
	return req.render(status, "lookup.html", page)
}

// ownCase is a case, with the client that has opened it.
type ownCase struct {
	applicant.Case
	client      *applicant.Client
	isByReceipt bool
}

// handleCase adapts the handler of a page of one case. The handler runs only once the case is known to be the
// visitor's, so the body of a stranger's request is never read. A stranger is asked for the receipt, whether or not
// there is such a case.
func (s *server) handleCase(handler func(*request, *ownCase) error) http.HandlerFunc {
	return s.handle(func(req *request) error {
		number := req.r.PathValue("case")
		own, err := req.openCase(number)
		if errors.Is(err, errs.ErrNotFound) {
			problem := req.tr("To see this case, enter the code on its receipt.")
			return req.renderLookup(web.Status(web.CodeNotFound), receipt{Number: number}, problem)
		}
		if isRefusedReceipt(err) {
			return req.renderRefusedReceipt(receipt{Number: number}, err)
		}
		if err != nil {
			return err
		}
		return handler(req, own)
	})
}

// openCase opens a case with the login, which may do more, or else with the remembered receipt.
func (req *request) openCase(number string) (*ownCase, error) {
	if req.isSignedIn {
		found, err := req.login.Case(req.ctx(), number)
		if err == nil {
			return &ownCase{Case: found, client: req.login}, nil
		}
		// A case that is not the login's, such as one filed at the desk, may still be opened by its receipt.
		if !errors.Is(err, errs.ErrNotFound) {
			return nil, err
		}
	}

	remembered, ok := req.rememberedReceipt()
	if !ok { // errNoPage is an ErrNotFound, for which handleCase asks for the receipt
		return nil, errNoPage
	}
	client, err := req.withReceipt(remembered)
	if err != nil {
		return nil, err
	}
	found, err := client.Case(req.ctx(), number)
	if err != nil {
		return nil, err
	}
	return &ownCase{Case: found, client: client, isByReceipt: true}, nil
}
