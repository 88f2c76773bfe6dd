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

// request is one request for a page. The handlers are its methods. On the public look-up
// page, user, home, ward and openable are not set.
type request struct {
	*server
	// Engine is the server's, except in a replay or a trial run.
	*engine.Engine
	w    http.ResponseWriter
	r    *http.Request
	user access.Identity
	lang i18n.Lang
	now  time.Time
	home engine.District // the user's district
	// ward is home, or for someone of a city's offices the first district in their care.
	ward engine.District
	// openable lists the procedures for which the user may open a case.
	openable []engine.DistrictProcedure
	// isTrial is set in a trial run, whose cases have no pages, papers or access rights.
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
	if req.ward, err = req.findWard(); err != nil {
		return err
	}
	req.openable, err = req.openableProcedures()
	return err
}

// findWard returns the first district that runs procedures among those in which the user has a
// post, their own first. If none does, it returns their own.
func (req *request) findWard() (engine.District, error) {
	if len(req.home.Runs) > 0 {
		return req.home, nil
	}
	names, err := req.Access.AllowedDistricts(req.ctx(), req.user, access.DistrictShow)
	for _, name := range names {
		if d, err := req.District(req.ctx(), name); err != nil || len(d.Runs) > 0 {
			return d, err
		}
	}
	return req.home, err
}

func (req *request) ctx() context.Context { return req.r.Context() }

func (req *request) say(vi, en string, args ...any) string { return say(req.lang, vi, en, args...) }

// allDistricts is the district to pass to authorise for an operation that concerns them all.
const allDistricts = ""

// authorise returns an error unless the user may perform an operation in a district.
func (req *request) authorise(op access.Operation, district string) error {
	return req.Access.Authorise(req.ctx(), req.user, op, access.Target{District: district})
}

// allowedDistricts returns the districts in which the user may perform an operation,
// their own first. If there are none, the error says why.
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

// findCase returns the case with the given number, id or official code, in any district.
// A case that the user may not see is reported as not found.
func (req *request) findCase(number string) (engine.Case, error) {
	district, id, err := req.ResolveNumber(req.ctx(), req.user.District, number)
	if errors.Is(err, engine.ErrNotFound) { // a child case, or one that an auditor opens, can be in another district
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

// findOwnCase is like findCase, for commands. It refuses a case of another district,
// where the user's officer id would name someone else.
func (req *request) findOwnCase(number string) (engine.Case, error) {
	c, err := req.findCase(number)
	if err != nil {
		return c, err
	}
	return c, req.authorise(access.CaseDo, c.District)
}

// maxFormBytes limits a form, including its uploaded papers.
const maxFormBytes = 64 << 20

// parseForm parses a posted form, which may be multipart.
func (req *request) parseForm() error {
	req.r.Body = http.MaxBytesReader(req.w, req.r.Body, maxFormBytes)
	err := req.r.ParseForm()
	if err == nil {
		err = req.r.ParseMultipartForm(8 << 20)
	}
	if err != nil && !errors.Is(err, http.ErrNotMultipart) {
		return badRequest(err, "nội dung gửi lên không đọc được, hoặc quá lớn", "the submitted form is unreadable or too large")
	}
	return nil
}

// render writes a page. It buffers the output, so that nothing is sent if the template
// fails.
func (req *request) render(status int, name string, model any) error {
	var b bytes.Buffer
	if err := execute(&b, name, req.lang, model); err != nil {
		return err
	}
	h := req.w.Header()
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Content-Security-Policy", "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; object-src 'none'")
	req.w.WriteHeader(status)
	_, _ = req.w.Write(b.Bytes()) // a failed write means that the client has gone
	return nil
}

// redirect sends the browser to another page. It returns nil, so that a handler can end with it.
func (req *request) redirect(to string) error {
	http.Redirect(req.w, req.r, to, http.StatusSeeOther)
	return nil
}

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

// requestLanguage returns the language from the "lang" cookie, or else from
// Accept-Language.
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

// switchLanguage handles ?lang= by storing the choice in a cookie and redirecting to the
// same page. It reports whether it has responded.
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
