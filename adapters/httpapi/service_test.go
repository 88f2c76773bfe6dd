package httpapi_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/authview"
)

// newService issues the token of a service as the operator, and keeps it under the service's name.
func (w *fixture) newService(t testing.TB, district string, s view.Service) authview.Token {
	t.Helper()
	token, err := w.people.Operator(i18n.EN).NewServiceToken(t.Context(), district, s, 24*time.Hour)
	check(t, err)
	w.tokens[s.Name] = token.Secret
	return token
}

// online is a variant of the procedure extract for a portal. Applicants may open it, and it begins with two tasks that
// programs perform.
var online = strings.NewReplacer("procedure: extract", "procedure: online", "by: desk,", "by: [desk, applicant],", "to: examine}\nstates:\n", `to: search}
states:
  search:
    {national_status: 4, owner: desk, duty: Tra cứu | Search, task: search, within: 1 hour,
     transitions: {finished: {title: Xong | Finished, by: program, to: charge}, late: {title: Hết giờ | Timed out, after: expiry, to: charge}}}
  charge:
    {national_status: 4, owner: desk, duty: Thu phí | Charge, task: charge, within: 1 hour,
     transitions: {finished: {by: program, to: examine}, late: {after: expiry, to: examine}}}
`).Replace(extract)

// loadOnline publishes the procedure online, and loads the given district file with that procedure added.
func (w *fixture) loadOnline(t *testing.T, ward string) {
	t.Helper()
	_, err := admin.For(w.Operator()).Publish(t.Context(), source.File{Name: "online.yaml", Text: []byte(online)})
	check(t, err)
	w.load(t, strings.Replace(ward, "procedures: {", "procedures: {online: {version: 1}, ", 1))
}

// The test calls every route with a service token, acting for each kind of person. It does so for the service's own
// case, a case of another procedure, and another district. Only the routes listed here may succeed, so a new route is
// closed to services until somebody adds it.
func TestServiceTokenIsRefusedOnEveryRouteOutsideAllowlistForServices(t *testing.T) {
	stopped := make(chan struct{})
	close(stopped) // so that feeds end at once
	w := newFixture(t, stopped)
	// Mai and Lan also audit and administer, which no service inherits.
	w.loadOnline(t, strings.ReplaceAll(posts, "roles: [desk]", "roles: [desk, auditor, administrator]"))
	portal := view.Service{Name: "portal", Procedures: []string{"online"}, ForOfficers: true, ForApplicants: true}
	trusted := view.Service{Name: "trusted", Procedures: []string{"online"}, ForHeads: true}
	token := w.newService(t, "xa-c", portal)
	w.newService(t, "xa-c", trusted)
	w.newService(t, "xa-c", view.Service{Name: "robot", Procedures: []string{"online"}, Tasks: []string{"search"}})
	revoked := w.newService(t, "xa-c", view.Service{Name: "revoked", Procedures: []string{"online"}, ForHeads: true})
	check(t, w.people.Operator(i18n.EN).RevokeToken(t.Context(), "xa-c", revoked.ID))
	open := func(who view.Identity, procedure, unit string) string {
		attachment, err := w.As(who).Upload(t.Context(), strings.NewReader("%PDF-1.7 a scan"))
		check(t, err)
		r, err := w.As(who).OpenCase(t.Context(), engine.Opening{Procedure: procedure, Applicant: "pat", Command: engine.Command{
			Input: map[string]any{"unit": unit, "requester": "Đỗ Minh", "copies": "2", "declaration": attachment.ID},
		}})
		check(t, err)
		return r.Case
	}
	own := open(view.Identity{District: "xa-c", Service: &portal, Officer: "mai"}, "online", "mot-cua")
	foreign := open(view.Identity{District: "xa-c", Officer: "mai"}, "extract", "mot-cua")
	elsewhere := open(view.Identity{District: "xa-b", Officer: "an"}, "extract", "")

	forTasks := []string{ // case-list is also allowed, if it asks for the service's task
		"procedure-show", "case-show", "case-options", "case-do", "case-values", "attachment-upload", "document-get",
	}
	forOfficers := append([]string{
		"district-list", "district-show", "district-calendar", "procedure-list", "coverage", "case-reassign", "case-due", "mine", "find",
		"case-list", "case-open", "case-form", "case-receipt",
	}, forTasks...)
	for _, caller := range []struct {
		service, whom string
		routes        []string
	}{
		{"portal", "mai", forOfficers}, {"trusted", "lan", forOfficers},
		{"robot", "", append([]string{"task-lease", "task-extend", "task-fail"}, forTasks...)},
		{"portal", "lan", nil}, {"trusted", "oanh", nil}, {"trusted", "phuc", nil}, {"trusted", "an", nil}, {"trusted", "xa-b:an", nil},
		{"portal", "applicant:pat", nil}, {"trusted", "applicant:pat", nil}, {"portal", "", nil}, {"robot", "mai", nil}, {"robot", "applicant:pat", nil},
		{"revoked", "mai", nil}, {"xa-a/an", "binh", nil},
	} {
		for id, right := range httpapi.RightsOf() {
			q, isTried := sampleRequests[id]
			// TestEveryRouteEnforcesPermissionTable reports a missing sample request
			if !isTried || right == "anybody" {
				continue
			}
			if isForApplicants(right) { // TestApplicantsAndStaffCannotUseEachOthersRoutes tries these
				continue
			}
			expect := func(what string, isAllowed bool, district, procedure, ref string) {
				t.Helper()
				fill := strings.NewReplacer(
					"{district}", district,
					"{officer}", cmp.Or(caller.whom, "mai"),
					"{case}", ref,
					"{token}", token.ID,
					`"extract"`, `"`+procedure+`"`,
				)
				var headers []string
				if caller.whom != "" {
					headers = []string{"Acting-For: " + caller.whom}
				}
				a := w.send(t, caller.service, q.method, "/api/v1"+fill.Replace(q.path), fill.Replace(q.body), headers...)
				var p wire.Problem
				if a.Code >= http.StatusBadRequest {
					check(t, json.Unmarshal(a.Body.Bytes(), &p))
				}
				isKeptOut := p.Code == "denied" || p.Code == "signed_out" || p.Code == "not_found" && strings.Contains(q.path, "{case}")
				if isAllowed == isKeptOut || strings.Contains(a.Body.String(), foreign) || strings.Contains(a.Body.String(), elsewhere) {
					t.Errorf("%s by %s for %q, %s: allowed %t, but %d %.300s", id, caller.service, caller.whom, what, isAllowed, a.Code, a.Body)
				}
			}
			expect("its own", slices.Contains(caller.routes, id), "xa-c", "online", own)
			if strings.Contains(q.path, "{case}") || strings.Contains(q.body, `"extract"`) {
				expect("another procedure", false, "xa-c", "extract", foreign)
			}
			if strings.Contains(q.path+q.body, "{district}") || strings.Contains(q.path, "{case}") {
				expect("another district", false, "xa-b", "online", elsewhere)
			}
		}
	}
}

func TestServiceTokenCanPerformOnlyItsOwnTasks(t *testing.T) {
	w := newFixture(t)
	w.loadOnline(t, posts)
	for _, task := range []string{"search", "charge"} {
		w.newService(t, "xa-c", view.Service{Name: task, Procedures: []string{"online"}, Tasks: []string{task}})
	}
	for _, key := range []string{"prompt", "slow"} {
		_, err := w.As(view.Identity{District: "xa-c", Officer: "mai"}).OpenCase(t.Context(), engine.Opening{
			Procedure: "online", Key: key, Command: engine.Command{
				Input: map[string]any{"unit": "mot-cua", "requester": "Đỗ Minh", "copies": "2"},
			},
		})
		check(t, err)
	}
	get := func(who, path string) response { return w.send(t, who, http.MethodGet, "/api/v1/cases"+path, "") }
	finish := func(who, key string, headers ...string) response {
		return w.send(t, who, http.MethodPost, "/api/v1/cases/"+key+"/commands", `{"event": "finished"}`, headers...)
	}
	var list view.Cases
	if get("search", "?task=search").expect(http.StatusOK, &list); len(list.Cases) != 2 {
		t.Fatalf("its tasks: %+v", list)
	}
	get("charge", "?task=search").expect(http.StatusForbidden)
	get("charge", "/prompt").expect(http.StatusNotFound)
	finish("charge", "prompt").expect(http.StatusNotFound)

	read := get("search", "/prompt").expect(http.StatusOK)
	once := []string{"If-Match: " + read.Header().Get("ETag"), "Idempotency-Key: " + list.Cases[0].TaskID}
	var first, again view.CommandResult
	finish("search", "prompt").expect(http.StatusPreconditionRequired)
	finish("search", "prompt", "If-Match: *").expect(http.StatusPreconditionRequired)
	finish("search", "prompt", "If-Match: ").expect(http.StatusUnprocessableEntity)
	finish("search", "prompt", `If-Match: "1"`).expect(http.StatusUnprocessableEntity)
	finish("search", "prompt", once...).expect(http.StatusOK, &first)
	finish("search", "prompt", once...).expect(http.StatusOK, &again)
	if e := first.Entry; e.Actor != engine.ActorProgram || e.Service != "search" || first.Task != "charge" || !again.Replayed {
		t.Errorf("first %+v, again %+v", first, again)
	}
	next := `If-Match: "` + first.ETag + `"`
	finish("search", "prompt", next).expect(http.StatusForbidden) // the next task has a transition of the same name
	if after := get("search", "/prompt").expect(http.StatusOK); !strings.Contains(read.Body.String(), "Minh") || strings.Contains(after.Body.String(), "Minh") {
		t.Errorf("personal values, during the task: %s\nand after it: %s", read.Body, after.Body)
	}

	finish("charge", "prompt", next).expect(http.StatusOK)
	slow := get("search", "/slow").Header().Get("ETag")
	check(t, w.Advance(t.Context(), monday.Add(90*time.Minute)))
	finish("search", "slow", "If-Match: "+slow).expect(http.StatusPreconditionFailed)
}

func TestAdministratorCanIssueServiceToken(t *testing.T) {
	w := newFixture(t)
	chi := w.sessionHeader(t, "xa-a", "chi")
	issue := func(who, service string, headers ...string) response {
		return w.send(t, who, http.MethodPost, "/api/v1/tokens", `{"days": 30, "service": {`+service+`}}`, headers...)
	}
	const portal = `"name": "portal", "procedures": ["extract"], "for_officers": true`
	w.newService(t, "xa-a", view.Service{Name: "national", Procedures: []string{"extract"}, ForApplicants: true})
	issue("", portal, w.sessionHeader(t, "xa-a", "an")).expect(http.StatusForbidden)
	issue("xa-a/chi", portal).expect(http.StatusForbidden) // a token shows no second factor
	issue("", portal+`, "for_heads": true`, chi).expect(http.StatusForbidden)
	gone := w.newService(t, "xa-a", view.Service{Name: "vendor", Procedures: []string{"extract"}, ForApplicants: true})
	w.send(t, "", http.MethodDelete, "/api/v1/tokens/"+gone.ID, "", chi).expect(http.StatusOK)
	// reusing the name would give access to the old vendor's applicants
	issue("", strings.Replace(portal, "portal", "vendor", 1), chi).expect(http.StatusConflict)
	for _, faulty := range [][2]string{
		{"portal", "Our Portal"},
		{"extract", "nothing"},
		{`"extract"`, ""},
		{"true", "false"},
		{"true", `true, "tasks": ["none"]`},
	} {
		issue("", strings.Replace(portal, faulty[0], faulty[1], 1), chi).expect(http.StatusUnprocessableEntity)
	}
	var token authview.Token
	issue("", portal, chi).expect(http.StatusOK, &token)
	w.tokens["portal"] = token.Secret
	if _, err := w.people.Operator(i18n.EN).NewServiceToken(t.Context(), "xa-a", *token.Service, time.Hour); !errors.Is(err, errs.ErrConflict) {
		t.Errorf("the operator shares the administrator's name: %v", err)
	}

	var moved view.CommandResult
	commands := "/api/v1/cases/" + w.open(t).Number + "/commands"
	w.send(t, "portal", http.MethodPost, commands, `{"event": "submit"}`, "Acting-For: b%69nh").
		expect(http.StatusOK, &moved)
	if e := moved.Entry; e.Actor != "binh" || e.Service != "portal" || e.Channel != "service" {
		t.Errorf("the entry: %+v", e)
	}
	for _, faulty := range []string{"", "applicant", "%61pplicant", "%zz", "applicant:", "applicant:%zz", "applicant:%20", "applicant:%00"} {
		w.send(t, "portal", http.MethodGet, "/api/v1/cases", "", "Acting-For: "+faulty).expect(http.StatusUnprocessableEntity)
	}
	history := w.send(t, "xa-a/binh", http.MethodGet, "/api/v1/districts/xa-a/history", "", "Accept: text/plain").Body.String()
	if !strings.Contains(history, "issued for the service portal (procedures extract; acts for officers)") {
		t.Errorf("the register says:\n%s", history)
	}

	// A service token is listed only for administrators.
	for who, isListed := range map[string]bool{"xa-a/chi": true, "xa-a/an": false} {
		if list := w.send(t, who, http.MethodGet, "/api/v1/tokens", "").Body.String(); strings.Contains(list, token.ID) != isListed {
			t.Errorf("%s lists %s", who, list)
		}
	}
	w.send(t, "xa-a/an", http.MethodDelete, "/api/v1/tokens/"+token.ID, "").expect(http.StatusNotFound)

	// The token stops working when its issuer, who saw the secret, is no longer an administrator.
	w.load(t, strings.Replace(ward("xa-a", "An"), "[signer, administrator]", "[signer]", 1))
	w.send(t, "portal", http.MethodGet, "/api/v1/cases", "", "Acting-For: binh").expect(http.StatusUnauthorized)
	w.send(t, "national", http.MethodGet, "/api/v1/applicant/cases", "", "Acting-For: applicant:pat").expect(http.StatusOK)
}
