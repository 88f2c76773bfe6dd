package pagetest

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
)

// Law 9: what an applicant reads, through the API or the public pages, does not grow with the history of the ward.
func TestRowsReadPerApplicantRequestDoNotGrowWithWardHistory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		short := newWardWithApplicants(t, 5, time.November)
		long := newWardWithApplicants(t, 5, time.September, time.October, time.November)
		compareVisits(t, short, long, func(where string, want, got visit) {
			if max(got.rows, want.rows)*10 > min(got.rows, want.rows)*11 {
				t.Errorf("%s: %d rows after one month, %d after three", where, want.rows, got.rows)
			}
		})
	})
}

// Law 9: no GET route for applicants calls the store for each case of a login.
func TestApplicantPageStoreCallsDoNotGrowWithCaseCount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		few := newWardWithApplicants(t, 5)
		many := newWardWithApplicants(t, 40)
		compare := func(where string, want, got visit) {
			if len(got.calls) > len(want.calls)+allowedGrowth {
				t.Errorf("%s:\n 5 cases: %v\n40 cases: %v", where, tally(want.calls), tally(got.calls))
			}
		}
		compareVisits(t, few, many, compare)

		few.check(few.RunOnce(t.Context())) // this fires the timers and writes the summaries
		many.check(many.RunOnce(t.Context()))
		compareVisits(t, few, many, compare)
	})
}

// compareVisits requests every route in both wards as each visitor. Every route must succeed for at least one visitor,
// because the cost of a refusal proves nothing.
func compareVisits(t *testing.T, small, large *applicantsWard, compare func(where string, want, got visit)) {
	t.Helper()
	for _, route := range small.applicantsRoutes() {
		isAnswered := false
		for i, who := range small.visitors {
			where := route + " with " + who.name
			want := small.visit(who, route)
			got := large.visit(large.visitors[i], route)
			if got.status != want.status || got.status >= http.StatusInternalServerError {
				t.Errorf("%s: status %d in the smaller ward, %d in the larger", where, want.status, got.status)
			}
			compare(where, want, got)
			isAnswered = isAnswered || got.status == http.StatusOK
		}
		if !isAnswered {
			t.Errorf("%s answers nobody", route)
		}
	}
}

// onlinePermit is [consultingPermit] for applicants who file it and supplement it themselves.
var onlinePermit = strings.NewReplacer(
	"by: desk, needs: [owner]", "by: [applicant, desk], needs: [owner]",
	"Bring them, ", "Bring them, by: [applicant, desk], ",
).Replace(consultingPermit)

// applicantsWard is a ward in which a portal's login and a login of the public pages have filed cases.
type applicantsWard struct {
	*costWard
	visitors []visitor
}

// visitor is an applicant, identified in one of three ways: by a portal's login, by a login of the public pages, or by
// a receipt.
type visitor struct {
	name   string
	header http.Header
	login  string         // who is signed in to the public pages, or ""
	own    applicant.Case // has a paper, and a request that the applicant can answer
}

type loginKey struct{}

// loginOf returns the applicant who is signed in to the public pages.
func loginOf(ctx context.Context) (string, bool) {
	id, _ := ctx.Value(loginKey{}).(string)
	return id, id != ""
}

// newWardWithApplicants returns a ward on 17 December 2026, with a history of other people's cases in the given months.
// Each login has the given number of cases, of five kinds in equal shares.
func newWardWithApplicants(t *testing.T, cases int, months ...time.Month) *applicantsWard {
	ward := strings.Replace(auditedWard, "roles: {auditor", `roles: {police: ["cong-an:truc-ban"], auditor`, 1)
	w := &applicantsWard{costWard: newCostWard(t, onlinePermit, policeFile, ward+"apply_online: true\n")}
	for _, month := range months {
		w.work(month)
	}

	portal := view.Service{Name: "portal", District: "xa-a", ForApplicants: true}
	atPortal := w.fileOnline(applicant.WithLogin(w.Engine, &portal, "hoa"), cases, 1)
	pages := view.Service{Name: auth.PublicPages, ForApplicants: true}
	onPages := w.fileOnline(applicant.WithLogin(w.Engine, &pages, "minh"), cases, 7)

	w.setClock(december(17))
	w.serve()
	token, err := w.access.Operator(i18n.EN).NewServiceToken(t.Context(), "xa-a", portal, 24*time.Hour)
	w.check(err)

	bearer := http.Header{"Authorization": {"Bearer " + token.Secret}, "Acting-For": {"applicant:hoa"}}
	w.visitors = []visitor{
		{name: "a portal's login", header: bearer, own: atPortal},
		{name: "a login of the pages", login: "minh", own: onPages},
		{name: "a receipt", header: w.headerOfReceipt(onPages), own: onPages},
	}
	return w
}

// fileOnline files cases for a login, and returns one that waits for a supplement. It takes five days of December,
// from firstDay on, because a login may file only ten a day.
func (w *applicantsWard) fileOnline(login *applicant.Client, cases, firstDay int) applicant.Case {
	kinds := [][]string{
		{},
		{"submit"},
		{"submit", "sign"},
		{"ask", "bring", "consult"},
		{"submit", "send_back", "ask"},
	}

	var last applicant.Case
	for day, transitions := range kinds {
		w.setClock(december(firstDay + day))
		for i := range cases / len(kinds) {
			input := map[string]any{"owner": fmt.Sprint("Relative ", firstDay+day, i)}
			filed, err := login.Apply(w.t.Context(), applicant.Application{District: "xa-a", Procedure: "permit", Input: input})
			w.check(err)
			w.moveAll(filed.Number, transitions...)
			last = filed
		}
	}

	last, err := login.Case(w.t.Context(), last.Number)
	w.check(err)
	return last
}

// headerOfReceipt returns HTTP headers that authenticate with the receipt of a case, both to the API and to the public
// pages.
func (w *applicantsWard) headerOfReceipt(c applicant.Case) http.Header {
	query := url.Values{"number": {c.Number}, "letters": {c.Code}}.Encode()
	lookup := httptest.NewRequestWithContext(w.t.Context(), http.MethodGet, "http://localhost/lookup?"+query, nil)
	got := httptest.NewRecorder()
	w.api.ServeHTTP(got, lookup)
	if got.Code != http.StatusSeeOther {
		w.t.Fatalf("the look-up of %s has status %d", c.Number, got.Code)
	}

	next := http.Request{Header: http.Header{}}
	next.SetBasicAuth(c.Number, c.Code)
	for _, cookie := range got.Result().Cookies() {
		next.AddCookie(cookie)
	}
	return next.Header
}

func isApplicantsRoute(path string) bool { return strings.HasPrefix(path, "/api/v1/applicant/") }

// applicantsRoutes returns the paths of all GET routes for applicants, in the API and on the public pages.
func (w *applicantsWard) applicantsRoutes() []string {
	source, err := os.ReadFile("../../../public/server.go")
	w.check(err)
	pages := regexp.MustCompile(`mux\.Handle\("GET ([^"]+)"`).FindAllSubmatch(source, -1)
	if len(pages) == 0 {
		w.t.Fatal("the public pages mount no route that this test can read")
	}

	paths := slices.DeleteFunc(w.apiRoutes(), func(path string) bool { return !isApplicantsRoute(path) })
	for _, match := range pages {
		paths = append(paths, string(match[1]))
	}
	slices.Sort(paths)
	return paths
}

// visit is what one request has cost.
type visit struct {
	status int
	rows   int64
	calls  []string // the methods of the store
}

// visit fills in the wildcards of a route, and requests it.
func (w *applicantsWard) visit(who visitor, route string) visit {
	address := strings.NewReplacer(
		"{district}", "xa-a", "{procedure}", "permit", "{case}", who.own.Number,
		"papers/{id}", "papers/"+who.own.Papers[0].ID, "actions/{id}", "actions/"+who.own.Asks[0].Actions[0].ID,
	).Replace(route)
	ctx := context.WithValue(w.t.Context(), loginKey{}, who.login)
	r := httptest.NewRequestWithContext(ctx, http.MethodGet, "http://localhost"+address, nil)
	if who.header != nil {
		r.Header = who.header.Clone()
	}

	w.meter.rows.Store(0)
	w.proxy.Inject(storetest.Fault{})
	got := httptest.NewRecorder()
	w.api.ServeHTTP(got, r)
	return visit{status: got.Code, rows: w.meter.rows.Load(), calls: w.proxy.Calls()}
}
