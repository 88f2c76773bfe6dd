package pagetest

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// These lists classify the routes by what they show to a desk that receives applications for another district. Every
// route must be in one of them.
var (
	// routesForTakenIn show the cases that the desk took in for another district.
	routesForTakenIn = []string{
		"GET /cases/{case}", "POST /cases/{case}", "GET /cases/{case}/{slip}", "GET /cases/{case}/correct", "POST /cases/{case}/correct",
		"GET /{$}", "GET /cases", "GET /cases.xlsx", "POST /many", "GET /reception", "POST /reception", "GET /register",
	}
	// routesWithoutTakenIn show no case of another district at all.
	routesWithoutTakenIn = []string{
		"/", "/setup", "GET /guide", "GET /trust", "GET /trust/motcua.crt", "GET /docs", "GET /docs/{name...}",
		"GET /reassign", "POST /reassign", "GET /officers/{officer}", "GET /resume/{token}",
		"GET /notifications", "POST /notifications",
		"GET /fees.xlsx", "GET /city", "GET /city/excel", "GET /audit", "POST /audit", "GET /audit/sample", "GET /audit/export/{as}",
		"GET /clock", "POST /clock", "GET /procedures", "GET /coverage", "GET /procedures/{name}",
		"/procedures/{name}/adopt", "/decision", "/procedures/{name}/migrate",
		"/editor", "POST /editor/check", "POST /editor/publish", "POST /editor/file", "/editor/annex", "/editor/walk",
		"GET /demo", "POST /demo/clock",
		"GET /history", "GET /admin", "GET /admin/district.yaml", "GET /admin/{change}", "POST /admin/{change}", "POST /admin/cancellation",
		"GET /admin/members", "POST /admin/members", "GET /admin/members.xlsx", "POST /admin/members/slips",
		"GET /admin/storm", "POST /admin/storm", "GET /admin/absence", "POST /admin/absence",
		"POST /admin/approval", "GET /admin/invitation", "POST /admin/invitation", "GET /admin/tokens", "POST /admin/tokens",
		"GET /admin/webhooks", "POST /admin/webhooks",
	}
)

// mountedRoutes returns the patterns that the web UI's source mounts, except that of the static files.
func mountedRoutes(t testing.TB) (patterns []string) {
	files, _ := filepath.Glob("../../*.go")
	literal := regexp.MustCompile(`mux\.Handle(?:Func)?\("([^"]+)",|"((?:GET|POST) /[^"]*)": +\(`)
	computed := 0
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		computed += strings.Count(string(text), "mux.Handle")
		for _, m := range literal.FindAllStringSubmatch(string(text), -1) {
			patterns = append(patterns, m[1]+m[2])
			if m[1] != "" {
				computed--
			}
		}
	}
	if computed != 2 { // the static files, and the loop over the pages of administrators
		t.Errorf("%d calls mount a pattern that this test cannot read", computed)
	}
	return patterns
}

// provinceWard returns the file of a ward whose officers have the same ids as those of wardFile. Binh's name and the
// title of the archive begin with mark.
func provinceWard(name, province, mark string) string {
	return strings.NewReplacer(
		"district: xa-a", "district: "+name+"\nprovince: "+province, "Xã A | Ward A", "Xã "+name+" | Ward "+name, "Lê Thị", mark,
		"roles: {desk", "  luu-tru: {title: "+mark+" lưu trữ | "+mark+" archive, officers: {dung: [auditor]}}\nroles: {desk",
	).Replace(wardFile)
}

// newReceivingWards returns a web UI with three wards of one province and the ward "far" of another.
func newReceivingWards(t *testing.T) *fixture {
	act := newFixtureOf(t, func(string) ([]byte, error) { return []byte(permit), nil })
	act.load(provinceWard("xa-a", "tinh", "Zhidden"))
	act.load(provinceWard("near", "tinh", "Near"))
	act.load(provinceWard("third", "tinh", "Zhidden"))
	act.load(provinceWard("far", "other", "Far"))
	act.check(act.Advance(t.Context(), monday.Add(time.Minute)))
	return act
}

// takeIn opens a case of xa-a as an actor, and makes it wait for the applicant.
func (act *fixture) takeIn(actor, owner string) string {
	opened, err := act.in("xa-a").OpenCase(act.t.Context(), engine.Opening{
		Procedure: "permit", Command: engine.Command{Actor: actor, Input: map[string]any{"owner": owner}},
	})
	act.check(err)
	act.transition(opened.Number, "an", "ask")
	return opened.Number
}

// freshIDs matches the ids that a page makes up for its forms.
var freshIDs = regexp.MustCompile(`name="id" value="[^"]*"`)

// visit requests a route with every parameter that could name a district, an officer or the case ref. It returns the
// whole response with ref masked, so that responses about different cases can be compared.
func (act *fixture) visit(user, pattern, district, ref string) string {
	method, path, hasMethod := strings.Cut(pattern, " ")
	if !hasMethod {
		method, path = http.MethodGet, pattern
	}
	if pattern == "/" {
		path = "/no-such-page"
	}
	path = strings.NewReplacer(
		"{$}", "", "{case}", ref, "{slip}", "control_sheet", "{officer}", "an", "{name}", "permit", "{name...}", "cases.md", "{as}", "xes", "{change}", "ward",
		"{token}", "1", "{story}", "1", "{step}", "1",
	).Replace(path)
	const etag = "2-0123456789abcdef"
	params := url.Values{
		"district": {district}, "case": {ref}, "q": {ref}, "done": {ref}, "seq": {"1"}, "number": {ref}, "do": {"assign"},
		"from": {"binh"}, "procedure": {"permit"}, "value.owner": {"Owner Twice"}, "reload": {"1"}, "etag": {etag},
	}
	if pattern == "POST /many" {
		params.Set("case", ref+" "+etag)
	}
	var got response
	if method == http.MethodPost {
		got = act.post(user, path, params)
	} else {
		got = act.get(user, path+"?"+params.Encode())
	}
	answer := fmt.Sprint(got.Code, got.Header().Get("Location"), freshIDs.ReplaceAllString(got.text, ""))
	return strings.ReplaceAll(answer, ref, "REF")
}

func TestEveryRouteLimitsClerkToCasesTheirDeskReceivedForAnotherWard(t *testing.T) {
	routes := mountedRoutes(t)
	for _, pattern := range routes {
		if !slices.Contains(routesForTakenIn, pattern) && !slices.Contains(routesWithoutTakenIn, pattern) {
			t.Errorf("add the route %s to the table of a receiving desk's rights", pattern)
		}
	}
	act := newReceivingWards(t)
	takenIn := act.takeIn("near:an", "Owner Served")
	own := act.takeIn("an", "Owner Zhidden")
	thirds := act.takeIn("third:an", "Owner Zhidden Third")
	walk := func(user string, isDesk bool, allowed []string) (diags []string) {
		hidden := []string{own, thirds}
		if !isDesk {
			hidden = append(hidden, takenIn)
		}
		for _, pattern := range routes {
			for _, district := range []string{"", "xa-a"} {
				secrets := append([]string{"Zhidden"}, hidden...)
				if !isDesk || !slices.Contains(allowed, pattern) {
					secrets = append(secrets, "Served")
				}
				visit := func(ref string) string {
					answer := act.visit(user, pattern, district, ref)
					for _, secret := range secrets {
						if strings.Contains(answer, secret) {
							diags = append(diags, fmt.Sprintf("%s in %q with %s shows %s", pattern, district, ref, secret))
						}
					}
					return answer
				}
				if isDesk {
					visit(takenIn)
				}
				visit("owner")
				absent := visit("xa-a-261116-0099")
				for _, number := range hidden {
					if visit(number) != absent {
						diags = append(diags, fmt.Sprintf("%s in %q tells %s from a missing case", pattern, district, number))
					}
				}
			}
		}
		return diags
	}
	for user, isDesk := range map[string]bool{"near:an": true, "near:chi": false, "far:an": false} {
		if !testenv.Full() && !isDesk {
			continue
		}
		for _, diag := range walk(user, isDesk, routesForTakenIn) {
			t.Errorf("signed in as %s: %s", user, diag)
		}
	}

	// Check that walk detects each kind of leak. An officer of the district itself sees everything, which simulates the
	// leaks.
	withoutLogbook := slices.DeleteFunc(slices.Clone(routesForTakenIn), func(route string) bool { return route == "GET /register" })
	diags := strings.Join(walk("an", true, withoutLogbook), "\n")
	for _, kind := range []string{"shows Zhidden", "shows Served", "from a missing case"} {
		if !strings.Contains(diags, kind) {
			t.Errorf("the walk does not report %q", kind)
		}
	}
}

func TestClerkCanOpenCaseForAnotherWardOnlyInSameProvince(t *testing.T) {
	act := newReceivingWards(t)
	act.takeIn("an", "Đỗ Minh") // no warning may reveal this case to the other ward
	page := act.get("near:binh", "/reception")
	act.expect(page, http.StatusOK, "Nơi giải quyết", `<option value="xa-a">Xã xa-a`)
	act.expect(act.get("near:binh", "/reception?procedure="), http.StatusOK, `<a href="/reception?district=xa-a&procedure=`)
	if strings.Contains(page.text, "Xã far") {
		t.Error("the desk is offered a ward of another province")
	}
	act.expect(act.get("near:binh", "/reception?district=xa-a&procedure=permit"), http.StatusOK, `<option value="xa-a" selected>`, `name="value.owner"`)
	act.expect(act.get("far:binh", "/reception?district=xa-a&procedure=permit"), http.StatusForbidden)

	const number = "xa-a-261116-0002"
	opened := act.post("near:binh", "/reception", url.Values{
		"procedure":   {"permit"},
		"district":    {"xa-a"},
		"id":          {"1"},
		"value.owner": {"Đỗ Minh"},
		"later":       {"1"},
	})
	if to := opened.Header().Get("Location"); to != "/cases/"+number {
		t.Fatalf("the reception leads to %q:\n%s", to, opened.text)
	}
	act.expect(act.get("near:an", "/cases/"+number), http.StatusOK, "Đỗ Minh", "Near Bình (Xã near)")
	act.expect(act.get("near:an", "/cases/"+number+"?entry=1"), http.StatusOK)
	if strings.Contains(act.get("near:an", "/").text, number) {
		t.Error("the worklist has a case that does not wait for the applicant")
	}

	act.transition(number, "an", "ask")
	act.expect(act.get("near:an", "/reception"), http.StatusOK, number, "Đỗ Minh", "(Xã xa-a)")
	for _, query := range []string{"q=" + number, "do=bring&case=" + number} {
		act.expect(act.get("near:an", "/reception?"+query), http.StatusOK, `name="paper.drawing"`)
	}
	form := act.get("near:an", "/cases/"+number+"?do=bring")
	act.expect(form, http.StatusOK, `name="value.`+engine.KeyStated+`"`)
	act.expect(act.press("near:an", form, number, "bring", url.Values{"paper.drawing": {"on"}}), http.StatusOK, "Nguyễn Văn An (Xã near)", "Đã ghi")
	act.transition(number, "an", "submit")
	act.expect(act.get("near:an", "/cases/"+number+"/receipt"), http.StatusOK, "Đỗ Minh", "Xã xa-a")

	opened = act.post("near:binh", "/reception", url.Values{"procedure": {"permit"}, "district": {"xa-a"}, "id": {"2"}, "value.owner": {"Vũ Lan"}})
	if to := opened.Header().Get("Location"); to != "/cases/xa-a-261116-0003/receipt" {
		t.Errorf("the reception that checks a case at once leads to %q", to)
	}
}

// The clerk chooses the competent ward within the form, so a wrong choice must not lose what they have typed.
func TestCounterKeepsFormInputWhenChosenWardCannotAcceptIt(t *testing.T) {
	act := newReceivingWards(t)
	form := url.Values{"procedure": {"permit"}, "district": {"far"}, "id": {"1"}, "value.owner": {"Đỗ Minh"}}
	act.expect(act.post("near:binh", "/reception", form), http.StatusForbidden, `value="Đỗ Minh"`, `class="notice is-error"`)
}

func TestCounterOffersOnlyDistrictsThatRunTheProcedure(t *testing.T) {
	act := newReceivingWards(t)
	withoutPermit := strings.NewReplacer("procedures: {permit: {version: 1}}\n", "")
	act.load(withoutPermit.Replace(provinceWard("fourth", "tinh", "Fourth")))
	act.check(act.Advance(t.Context(), monday.Add(2*time.Minute)))

	form := act.get("near:binh", "/reception?procedure=permit")
	act.expect(form, http.StatusOK, `<option value="" selected>Xã near`, `<option value="xa-a">`, `<option value="third">`)
	if strings.Contains(form.text, `<option value="fourth"`) {
		t.Error("the form offers a ward that does not run the procedure")
	}
}
