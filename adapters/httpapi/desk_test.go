package httpapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/view"
)

// deskRight says what a route allows a desk that receives applications on behalf of another district.
type deskRight int

const (
	nothing      deskRight = iota + 1 // the request is refused if it names that district or one of its cases
	unconcerned                       // the route is public, or concerns the caller's own district
	openingThere                      // the route opens a case in that district, or shows the form
	takenInAlone                      // the route works only for the cases that this desk received
)

// deskRights lists the operation IDs for each deskRight. Every route must be listed.
var deskRights = map[deskRight][]string{
	takenInAlone: {"case-show", "case-options", "case-do", "case-due", "case-values", "case-receipt", "document-get"},
	openingThere: {"case-open", "case-form"},
	unconcerned: {
		"district-list", "procedure-list", "procedure-show", "procedure-lint", "procedure-publish", "attachment-upload",
		"checkpoint-list", "district-checkpoint", "coverage", "notifications-show", "notifications-set", "token-new", "password-change",
	},
	nothing: {
		"district-show", "district-history", "district-calendar", "district-load", "district-export", "district-cancel", "district-erase",
		"procedure-adopt", "case-list", "case-reassign", "case-migrate",
		"mine", "find", "work-log", "feed", "webhook-list", "webhook-add", "webhook-change", "webhook-remove", "webhook-retry",
		"token-list", "token-revoke", "approval-show", "approval-give", "invitation-new",
		"overview", "report", "report-procedure", "audit-request", "audit-latest", "case-audit",
		"task-lease", "task-extend", "task-fail",
	},
}

// provinceWard returns the file of a ward in a province. All such wards use the same officer IDs: Mai and Nga work at
// the desk, and Quy signs. The names of Nga and of the archive begin with the mark parameter, so that tests can detect
// leaks.
func provinceWard(name, province, mark string) string {
	return fmt.Sprintf(`language: 1
district: %s
province: %s
calendar: vietnam
units:
  mot-cua: {title: Một cửa | Desk, head: mai, officers: {mai: {name: Mai, roles: [desk]}, nga: {name: %[3]s Nga, roles: [desk]}}}
  van-phong: {title: Văn phòng | Office, officers: {quy: [signer]}}
  luu-tru: {title: %[3]s lưu trữ | %[3]s archive, officers: {oanh: [auditor]}}
roles: {desk: [mot-cua], signer: [van-phong]}
procedures: {extract: {version: 1}}
`, name, province, mark)
}

// province is a server with four wards. The desks of "near" and "third" have each received a case for "xa-c", which
// also has a case of its own. The ward "far" is in another province. Data that the desk of "near" must not see contains
// the word "Zhidden".
type province struct {
	*fixture
	takenIn, own, thirds engine.Result
}

func newProvince(t *testing.T) *province {
	stopped := make(chan struct{})
	close(stopped) // so that feeds end at once
	p := &province{fixture: newFixture(t, stopped)}
	p.load(t, provinceWard("xa-c", "tinh", "Zhidden"))
	p.load(t, provinceWard("near", "tinh", "Near"))
	p.load(t, provinceWard("third", "tinh", "Zhidden"))
	p.load(t, provinceWard("far", "other", "Far"))
	check(t, p.Advance(t.Context(), monday.Add(time.Minute)))
	open := func(home, requester string) engine.Result {
		client := p.As(view.Identity{District: home, Officer: "mai"}).InDistrict("xa-c")
		attachment, err := client.Upload(t.Context(), strings.NewReader("%PDF-1.7 "+requester))
		check(t, err)
		result, err := client.OpenCase(t.Context(), engine.Opening{Procedure: "extract", Applicant: requester, Command: engine.Command{
			Input: map[string]any{"requester": requester, "copies": "2", "declaration": attachment.ID},
		}})
		check(t, err)
		return result
	}
	p.takenIn = open("near", "Minh Served")
	p.own = open("xa-c", "Minh Zhidden")
	p.thirds = open("third", "Minh Zhidden Third")
	return p
}

// requestID matches the request ID, which differs in every response.
var requestID = regexp.MustCompile(`"(instance|request_id|request)":"[^"]*"`)

// try sends a request with an officer's session, about the case whose number or ID is ref. It returns the problem's
// code, if any, and the response as text. The text has "REF" in place of ref, so that responses about different cases
// can be compared.
func (p *province) try(t *testing.T, session, method, path, body, ref string) (code, answer string) {
	fill := strings.NewReplacer(
		"{district}", "xa-c", "{officer}", "nga", "{case}", ref, "{plan}", "2027-01-01-1", "{webhook}", "1", "{token}", "1",
		"{receipt}", `{"number": "`+ref+`", "code": "BCDFGHJK"}`,
	)
	got := p.send(t, "", method, "/api/v1"+fill.Replace(path), fill.Replace(body), session)
	var problem wire.Problem
	if got.Code >= 400 {
		check(t, json.Unmarshal(got.Body.Bytes(), &problem))
	}
	answer = fmt.Sprint(got.Code, got.Header().Get("ETag"), got.Header().Get("Location"), " ", requestID.ReplaceAllString(got.Body.String(), ""))
	return problem.Code, strings.ReplaceAll(answer, ref, "REF")
}

// deskProbes are requests, besides sampleRequests, with which a desk might look for what it must not see.
var deskProbes = []struct{ method, path, body string }{
	{http.MethodGet, "/cases", ""},
	{http.MethodGet, "/cases?taken_in_by=near", ""},
	{http.MethodGet, "/cases?taken_in_by=third", ""},
	{http.MethodGet, "/cases?taken_in_by=third&district=third", ""},
	{http.MethodGet, "/cases?taken_in_by=near&sample=5&seed=a", ""},
	{http.MethodGet, "/cases?taken_in_by=near&details=true&data=true", ""},
	{http.MethodGet, "/mine", ""},
	{http.MethodGet, "/find?text=minh", ""},
	{http.MethodGet, "/find?text={case}", ""},
	{http.MethodGet, "/cases/{case}?entry=1", ""},
	{http.MethodGet, "/cases/{case}?entry=9", ""},
	{http.MethodGet, "/cases/{case}?at=2026-11-01", ""},
	{http.MethodGet, "/cases/{case}.1", ""},
	{http.MethodPost, "/cases/{case}/commands", `{"event": "admit_reader", "input": {"officer": "nga"}}`},
	{http.MethodPost, "/cases/{case}/commands", `{"event": "assign", "input": {"officer": "nga"}}`},
	{http.MethodPost, "/cases/{case}/options", `{"event": "assign"}`},
	{http.MethodPost, "/cases/{taken}/commands", `{"event": "correction.void", "input": {"duplicate_of": "{case}", "reason": "twice"}}`},
	{http.MethodPost, "/cases/{taken}/options", `{"event": "correction.void", "input": {"duplicate_of": "{case}"}}`},
	{http.MethodPost, "/cases/{taken}/commands", `{"event": "submit", "for": "nga"}`},
	{http.MethodPost, "/cases", `{"procedure": "extract", "district": "xa-c", "input": {"unit": "luu-tru", "requester": "A", "copies": "1"}}`},
	{http.MethodPost, "/cases", `{"procedure": "extract", "district": "xa-c", "follows": "{case}"}`},
	{http.MethodPost, "/cases", `{"procedure": "extract", "district": "xa-c", "key": "{case}"}`},
}

// walk sends every sample request as an officer, and describes each leak or wrong permission that it finds. isDesk says
// whether the officer should have the rights of the desk that received the case.
func (p *province) walk(t *testing.T, district, officer string, isDesk bool) (diags []string) {
	session := p.sessionHeader(t, district, officer)
	secrets := []string{"Zhidden", p.own.Number, p.own.Case, p.thirds.Number, p.thirds.Case}
	hidden := []engine.Result{p.own, p.thirds}
	if !isDesk {
		secrets = append(secrets, "Served", p.takenIn.Number)
		hidden = append(hidden, p.takenIn)
	}
	missing := engine.Result{Number: "xa-c-261116-0099", Case: "00000000-0000-7000-8000-000000000099"}
	probe := func(method, path, body string) (takenInCode string) {
		path = strings.ReplaceAll(path, "{taken}", p.takenIn.Case)
		try := func(ref string) (code, answer string) {
			code, answer = p.try(t, session, method, path, body, ref)
			for _, secret := range secrets {
				if strings.Contains(answer, secret) {
					diags = append(diags, fmt.Sprintf("%s %s %s with %s shows %s: %.300s", method, path, body, ref, secret, answer))
				}
			}
			return code, answer
		}
		takenInCode, _ = try(p.takenIn.Number)
		if !strings.Contains(path+body, "{case}") {
			return takenInCode
		}
		for _, c := range hidden {
			for _, refs := range [][2]string{{c.Number, missing.Number}, {c.Case, missing.Case}, {c.Number[len(c.Number)-4:], "0099"}} {
				_, exists := try(refs[0])
				_, absent := try(refs[1])
				if exists = strings.ReplaceAll(exists, refs[1], "REF"); exists != strings.ReplaceAll(absent, refs[0], "REF") {
					diags = append(diags, fmt.Sprintf("%s %s %s tells %s from a missing case:\n%.300s\n%.300s", method, path, body, refs[0], exists, absent))
				}
			}
		}
		return takenInCode
	}
	for right, ids := range deskRights {
		for _, id := range ids {
			q := sampleRequests[id]
			code := probe(q.method, q.path, q.body)
			if right == unconcerned {
				if strings.Contains(q.path+q.body, "{district}") || strings.Contains(q.path, "{case}") {
					t.Errorf("%s concerns another district", id)
				}
				continue
			}
			isRefused := code == "denied" || code == "not_found" || right == openingThere && code == "not_yours"
			if isAllowed := isDesk && right != nothing; isAllowed == isRefused {
				diags = append(diags, fmt.Sprintf("%s: %q, allowed %v", id, code, isAllowed))
			}
		}
	}
	for _, q := range deskProbes {
		if isDesk || !strings.Contains(q.path, "{taken}") {
			probe(q.method, q.path, q.body)
		}
	}
	return diags
}

func TestNoRouteLetsIntakeDeskOfAnotherDistrictSeeHiddenValuesOrCasesItDidNotReceive(t *testing.T) {
	testenv.NeedFull(t)

	var classified []string
	for _, ids := range deskRights {
		classified = append(classified, ids...)
	}
	for id, right := range httpapi.RightsOf() {
		if !slices.Contains(classified, id) && !isForApplicants(right) { // no officer may call the applicant routes
			t.Errorf("add the route %s to deskRights", id)
		}
	}
	p := newProvince(t)
	for _, who := range []struct {
		district, officer string
		isDesk            bool
	}{{"near", "mai", true}, {"near", "nga", true}, {"near", "quy", false}, {"near", "oanh", false}, {"far", "mai", false}} {
		for _, diag := range p.walk(t, who.district, who.officer, who.isDesk) {
			t.Errorf("%s of %s: %s", who.officer, who.district, diag)
		}
	}

	// Check that walk detects each kind of leak. An officer of xa-c itself sees everything, which simulates the leaks.
	diags := strings.Join(p.walk(t, "xa-c", "mai", true), "\n")
	for _, kind := range []string{"shows Zhidden", "shows " + p.own.Number, "from a missing case", "allowed false"} {
		if !strings.Contains(diags, kind) {
			t.Errorf("the walk does not report %q", kind)
		}
	}
}

func TestReceivingDeskListsAndFindsCasesItReceived(t *testing.T) {
	p := newProvince(t)
	session := p.sessionHeader(t, "near", "nga")
	for _, path := range []string{"/cases?taken_in_by=near", "/cases?taken_in_by=near&open=true", "/find?text=minh"} {
		var list view.Cases
		p.send(t, "", http.MethodGet, "/api/v1"+path, "", session).expect(http.StatusOK, &list)
		if len(list.Cases) != 1 || list.Cases[0].ID != p.takenIn.Case || list.Cases[0].TakenInBy != "near" {
			t.Errorf("%s lists %+v", path, list.Cases)
		}
	}
	body := `{"procedure": "extract", "district": "xa-c", "applicant": "Minh Zhidden", "input": {"requester": "Minh Zhidden", "copies": "2"}}`
	var opened view.CommandResult
	p.send(t, "", http.MethodPost, "/api/v1/cases", body, session).expect(http.StatusCreated, &opened)
	if opened.Warning != nil || opened.District != "xa-c" || opened.Entry.Actor != "near:nga" {
		t.Errorf("the opening for an applicant who has a hidden case answers %+v", opened)
	}
}
