package webui

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/auth/signin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// request is one request for a page. The handlers are its methods. On a page that needs no
// sign-in, user, client, now, untrustedClock, home and cal are not set.
type request struct {
	*server
	w    http.ResponseWriter
	r    *http.Request
	lang i18n.Lang
	user view.Identity
	// client asks as the user, in their language. In a trial run it is the trial's operator.
	client         *engine.Client
	now            time.Time
	untrustedClock *view.UntrustedClock // nil unless the clock is in doubt
	home           view.District        // the user's district
	cal            *calendar.Calendar   // of home
	missing        view.Missing         // the districts that the page lacks
	damaged        []view.DamagedCase   // the cases that the page lacks; see noteDamaged
	// withheld, if not nil, is why the posted form is shown again instead of being executed.
	withheld error
}

func (s *server) newRequest(w http.ResponseWriter, r *http.Request) *request {
	return &request{server: s, w: w, r: r.WithContext(signin.BeginRequest(r.Context())), lang: web.PageLanguage(r)}
}

// load reads what every signed-in page needs.
func (req *request) load() (err error) {
	req.client = req.engine.As(req.user).InLanguage(req.lang)

	if req.now, err = req.engine.Now(req.ctx()); err != nil {
		return err
	}
	if req.untrustedClock, err = admin.UntrustedClock(req.ctx(), req.engine); err != nil {
		return err
	}

	if req.home, err = req.client.District(req.ctx()); err != nil {
		return err
	}
	req.cal, err = req.client.Calendar(req.ctx(), "")
	return err
}

// ward returns the district whose cases concern the user first: their own or, for someone
// of a city's offices, which run no procedures, the first one in their care.
func (req *request) ward() (view.District, error) {
	if len(req.home.Procedures) > 0 {
		return req.home, nil
	}
	all, err := req.client.InDistrict("").Districts(req.ctx())
	if i := slices.IndexFunc(all.Districts, func(d view.District) bool { return len(d.Procedures) > 0 }); i >= 0 {
		return all.Districts[i], err
	}
	return req.home, err
}

func (req *request) ctx() context.Context { return req.r.Context() }

func (req *request) say(msg i18n.Msg, args ...any) string { return say(req.lang, msg, args...) }

// can reports whether to offer the user a link to an operation in a district, or in all for "".
func (req *request) can(op auth.Operation, district string) bool {
	return req.client.InDistrict(district).Can(req.ctx(), op, "") == nil
}

// canReceive reports whether the user may open cases of some procedure.
func (req *request) canReceive() bool {
	return slices.ContainsFunc(req.home.Procedures, func(p view.DistrictProcedure) bool { return p.MayOpen })
}

// receivedFor returns the district of a case if another district's desk took it in, and otherwise "".
func receivedFor(c *view.Case) string {
	if c.TakenInBy == "" {
		return ""
	}
	return c.District
}

// isElsewhere reports whether a district, unless it is "", is outside the user's lineage.
func (req *request) isElsewhere(district string) bool {
	home := &req.home
	if district == "" || district == home.District {
		return false
	}
	return district != home.ContinuedBy && !slices.Contains(home.Continues, district)
}

// actorIn returns the user as the journal of a case names them.
func (req *request) actorIn(c *view.Case) string {
	if req.isElsewhere(receivedFor(c)) {
		return req.user.District + ":" + req.user.Officer
	}
	return req.user.Officer
}

func (req *request) siteURL() string { return web.SiteURL(req.r, req.PublicURL) }

func caseURL(number string) string { return "/cases/" + url.PathEscape(number) }

// render responds with a page. Nothing is sent if the template fails.
func (req *request) render(status int, name string, model any) error {
	return templates.Respond(req.w, req.r, status, name, req.lang, model)
}

// redirect sends the browser to another page. It returns nil, so that a handler can end with it.
func (req *request) redirect(to string) error {
	http.Redirect(req.w, req.r, to, http.StatusSeeOther)
	return nil
}

func buildURL(path string, q url.Values) string {
	return (&url.URL{Path: path, RawQuery: q.Encode()}).String()
}

// aboutTwelveDays is the lifetime of a cookie, in seconds.
const aboutTwelveDays = 1 << 20
