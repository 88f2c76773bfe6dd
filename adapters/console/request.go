package console

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/i18n"
)

// request is one request of somebody who is signed in.
type request struct {
	*server
	// Engine is the server's, except in a replay or a trial run.
	*engine.Engine
	w    http.ResponseWriter
	r    *http.Request
	user access.Identity
	lang i18n.Lang
	now  time.Time
	home engine.District // theirs
	// openable are the procedures of which they may open a case: they work at a counter.
	openable []engine.DistrictProcedure
	// isTrial is set where a case is only tried: it has no page and no papers.
	isTrial bool
}

func (s *server) newRequest(w http.ResponseWriter, r *http.Request) *request {
	return &request{server: s, Engine: s.engine, w: w, r: r, lang: requestLanguage(r)}
}

// load reads what every signed-in page needs.
func (req *request) load() (err error) {
	if req.now, err = req.Now(req.ctx()); err != nil {
		return err
	}
	if req.home, err = req.District(req.ctx(), req.user.District); err != nil {
		return err
	}
	req.openable, err = req.openableProcedures()
	return err
}

func (req *request) ctx() context.Context { return req.r.Context() }

func (req *request) say(vi, en string, args ...any) string { return say(req.lang, vi, en, args...) }

// allDistricts is the district to pass to authorise for an operation that concerns them all.
const allDistricts = ""

// authorise returns an error unless the user may perform an operation in a district.
func (req *request) authorise(op access.Operation, district string) error {
	return req.Access.Authorise(req.ctx(), req.user, op, access.Target{District: district})
}

// allowedDistricts are those in which the reader may do something, their own first. If there
// are none, the error says why.
func (req *request) allowedDistricts(op access.Operation) ([]string, error) {
	names, err := req.Access.AllowedDistricts(req.ctx(), req.user, op)
	if err == nil && len(names) == 0 {
		err = req.authorise(op, req.user.District)
	}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(btoi(b == req.user.District), btoi(a == req.user.District)) })
	return names, err
}

// canReadPersonal reports whether the user may see the personal values of a case.
func (req *request) canReadPersonal(c *engine.Case) (bool, error) {
	return req.Access.CanReadPersonal(req.ctx(), req.user, c.District, c.ID)
}

// findCase is a case by its number, its id or, of a watched dossier, its official code. A part
// of a case can lie in another district. One that they may not see is not there for them.
func (req *request) findCase(number string) (engine.Case, error) {
	district, id, err := req.ResolveNumber(req.ctx(), req.user.District, number)
	if errors.Is(err, engine.ErrNotFound) { // an auditor's are elsewhere
		district, id, err = req.ResolveNumber(req.ctx(), "", number)
	}
	if errors.Is(err, engine.ErrNotFound) {
		district, id, err = req.user.District, number, nil
	}
	if err != nil {
		return engine.Case{}, err
	}
	c, err := req.Case(req.ctx(), district, id)
	if err == nil {
		err = req.authorise(access.CaseShow, c.District)
	}
	if errors.Is(err, engine.ErrNotFound) || errors.Is(err, access.ErrDenied) {
		return engine.Case{}, &engine.Error{Kind: engine.ErrNotFound, Message: text("không có hồ sơ «"+number+"»", "no case «"+number+"»")}
	}
	return c, err
}

// findOwnCase is found for commands. It refuses a case of another district, where the
// user's officer id would name somebody else.
func (req *request) findOwnCase(number string) (engine.Case, error) {
	c, err := req.findCase(number)
	if err != nil {
		return c, err
	}
	return c, req.authorise(access.CaseDo, c.District)
}

// maxFormBytes is how many bytes a form may have, papers included.
const maxFormBytes = 64 << 20

// parseForm reads what was sent, if it is not too much.
func (req *request) parseForm() error {
	req.r.Body = http.MaxBytesReader(req.w, req.r.Body, maxFormBytes)
	err := req.r.ParseForm()
	if err == nil {
		err = req.r.ParseMultipartForm(8 << 20)
	}
	if err != nil && !errors.Is(err, http.ErrNotMultipart) {
		return badRequest(err, "nội dung gửi lên không đọc được, hoặc quá lớn", "what was sent cannot be read, or is too large")
	}
	return nil
}

// render writes a page. Nothing of it is sent if it cannot be made whole.
func (req *request) render(status int, name string, model any) error {
	var b bytes.Buffer
	if err := execute(&b, name, req.lang, model); err != nil {
		return err
	}
	h := req.w.Header()
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Content-Security-Policy", "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; object-src 'none'")
	req.w.WriteHeader(status)
	_, _ = req.w.Write(b.Bytes()) // who does not listen gets nothing
	return nil
}

// redirect sends the browser to another page. It returns nil, so that a handler can end with it.
func (req *request) redirect(to string) error {
	http.Redirect(req.w, req.r, to, http.StatusSeeOther)
	return nil
}

// buildURL is that of a page with a query.
func buildURL(path string, q url.Values) string {
	return (&url.URL{Path: path, RawQuery: q.Encode()}).String()
}

// Cookie lifetimes in seconds.
const (
	aboutAYear      = 1 << 25
	aboutTwelveDays = 1 << 20
)

// setCookie sets a cookie that scripts cannot read. maxAge is as in [http.Cookie].
func setCookie(w http.ResponseWriter, name, value, path string, maxAge int) {
	http.SetCookie(w, &http.Cookie{Name: name, Value: value, Path: path, MaxAge: maxAge, HttpOnly: true, SameSite: http.SameSiteLaxMode})
}

// requestLanguage is the language that somebody chose, or that their browser asks for;
// otherwise Vietnamese.
func requestLanguage(r *http.Request) i18n.Lang {
	if c, err := r.Cookie("lang"); err == nil {
		return parseLang(c.Value)
	}
	return httpapi.Language(r)
}

func parseLang(lang string) i18n.Lang {
	if lang == string(i18n.EN) {
		return i18n.EN
	}
	return i18n.VI
}

// switchLanguage keeps the language that somebody chose, and reports whether they did.
func switchLanguage(w http.ResponseWriter, r *http.Request) bool {
	q := r.URL.Query()
	if !q.Has("lang") {
		return false
	}
	setCookie(w, "lang", string(parseLang(q.Get("lang"))), "/", aboutAYear)
	q.Del("lang")
	http.Redirect(w, r, buildURL(r.URL.Path, q), http.StatusSeeOther)
	return true
}

// otherLanguageURL returns the URL of the current page in the other language. It modifies q.
func (req *request) otherLanguageURL(q url.Values) string {
	other := i18n.EN
	if req.lang == i18n.EN {
		other = i18n.VI
	}
	q.Set("lang", string(other))
	return buildURL(req.r.URL.Path, q)
}
