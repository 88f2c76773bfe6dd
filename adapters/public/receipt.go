package public

import (
	"errors"
	"net/http"
	"net/url"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/signin"
)

// receipt holds the case number and the eight-letter access code that are printed on an applicant's receipt. Together
// they give access to one case without signing in.
type receipt struct {
	Number, Letters string
}

// parseReceipt extracts a receipt's case number and access code (its "letters") from a URL query, a posted form or a
// decoded cookie. The result isComplete is false if either value is missing.
func parseReceipt(values url.Values) (_ receipt, isComplete bool) {
	given := receipt{Number: values.Get("number"), Letters: values.Get("letters")}
	return given, given.Number != "" && given.Letters != ""
}

// lookupPage is the template data for the form in which a visitor enters the case number and access code from their
// receipt.
type lookupPage struct {
	layout
	Receipt   receipt
	Problem   string // why the lookup failed, or ""
	SignInURL string // "" if sign-in is not available, or the applicant is already signed in
}

// maxLookupBytes limits the body of a POST to /lookup.
const maxLookupBytes = 4 << 10

// lookUp handles GET /lookup, the URL in the QR code on an applicant's receipt. If the query holds the case number and
// the access code, lookUp saves them in a cookie and redirects to the case. If not, it shows the form for entering
// them.
//
// A visitor who comes from a link on a web page always gets the form. This keeps another site from silently replacing
// the receipt in the visitor's cookie.
func (req *request) lookUp() error {
	given, isComplete := parseReceipt(req.r.URL.Query())

	// A browser sends "none" for a URL that was scanned or typed. Programs and old browsers omit the header.
	from := req.r.Header.Get("Sec-Fetch-Site")
	isFromPage := from != "" && from != "none"
	if !isComplete || isFromPage {
		return req.renderLookup(http.StatusOK, given, "")
	}
	return req.remember(given)
}

// lookUpTyped handles the form in which a visitor types the case number and access code from their receipt. If they are
// correct, it redirects to the case. The form uses POST so that the code stays out of the browser's history.
func (req *request) lookUpTyped() error {
	req.r.Body = http.MaxBytesReader(req.w, req.r.Body, maxLookupBytes)
	_ = req.r.ParseMultipartForm(maxLookupBytes) // parses URL-encoded forms too; treat a malformed form as incomplete

	given, isComplete := parseReceipt(req.r.PostForm)
	if !isComplete {
		return req.renderLookup(http.StatusOK, given, "")
	}
	return req.remember(given)
}

// remember verifies the case number and access code from a receipt, saves them in a cookie, and redirects to the case's
// page. Using a cookie keeps the code out of that page's URL, so the URL alone gives no access. If the number or code
// is wrong, remember shows the lookup form again.
func (req *request) remember(given receipt) error {
	client, err := req.withReceipt(given)
	if isRefusedReceipt(err) {
		return req.renderRefusedReceipt(given, err)
	}
	if err != nil {
		return err
	}

	// Look up the case's canonical number for the URL, because people type a number in many ways.
	opened, err := client.Cases(req.ctx())
	if err != nil {
		return err
	}
	if len(opened.Cases) == 0 { // Cases omits a case that is too damaged to load
		return errNoPage
	}
	number := opened.Cases[0].Number

	value := url.Values{"number": {number}, "letters": {given.Letters}}.Encode()
	http.SetCookie(req.w, web.NewCookie(req.r, req.receiptCookie(), value))
	return req.redirect(caseURL(number))
}

func (req *request) receiptCookie() string { return web.CookieName(req.r, web.ReceiptCookie) }

// rememberedReceipt returns the case number and access code that the last successful lookup saved in the visitor's
// cookie. The caller must still verify them. The second result is false if none were saved.
func (req *request) rememberedReceipt() (_ receipt, ok bool) {
	cookie, err := req.r.Cookie(req.receiptCookie())
	if err != nil {
		return receipt{}, false
	}
	values, _ := url.ParseQuery(cookie.Value) // malformed pairs are ignored
	return parseReceipt(values)
}

// withReceipt verifies the case number and access code (Letters) from a receipt, and returns a client with access to
// that one case. A wrong number or code counts towards the rate limit on guesses, even if it came from the visitor's
// cookie.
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

// isRefusedReceipt reports whether err means that a receipt's number or access code was wrong, or that there have been
// too many wrong guesses.
func isRefusedReceipt(err error) bool {
	return errors.Is(err, errs.ErrUnauthenticated) || errors.Is(err, signin.ErrTooManyAttempts)
}

// renderRefusedReceipt shows the lookup form again, with an error message, after a receipt's number and access code
// were rejected. The response does not reveal which of the two was wrong.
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

// ownCase is a case that the visitor has proved to be theirs, with a client that can act on it. The proof is either a
// sign-in or, if isByReceipt is true, the access code on the case's receipt.
type ownCase struct {
	applicant.Case
	client      *applicant.Client
	isByReceipt bool
}

// handleCase wraps the handler of a page about one case. It loads the case that the URL names, and calls the handler
// only if the visitor has access to that case. The body of an unauthorised request is therefore never read.
//
// A visitor without access is asked for the code on the case's receipt. That response does not reveal whether the case
// exists.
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

// openCase loads the case with the given number, if the visitor has access to it. It first tries the signed-in
// applicant's own cases, because signing in permits more actions. It then tries the receipt (a case number and access
// code) in the visitor's cookie. It returns ErrNotFound if there is no receipt, or if the receipt is for another case.
func (req *request) openCase(number string) (*ownCase, error) {
	if req.isSignedIn {
		found, err := req.login.Case(req.ctx(), number)
		if err == nil {
			return &ownCase{Case: found, client: req.login}, nil
		}
		// A case that is not linked to this login, such as one filed at the desk, may still be accessible by its
		// receipt.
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
