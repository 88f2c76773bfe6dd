package httpapi_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/view"
)

// boundary is a procedure that begins with a step at the survey office.
const boundary = `language: 1
procedure: boundary
version: 1
title: Boundary of a parcel
legal: {basis: [Land law]}
roles: {desk: Desk, survey: Survey office}
data: {owner: {type: string, personal: true, title: Owner}}
open: {title: Receive, by: desk, needs: [owner], to: measure}
states:
  measure: {at: survey, owner: desk, duty: Measure, within: 2 working days, transitions: {measured: {title: Measured, to: done}}}
  done: {title: Done, outcome: done}
`

// surveyOffice is the district to which xa-c sends its requests. It also has officers with the IDs "mai" and "nga".
const surveyOffice = `language: 1
district: survey
province: tinh
calendar: vietnam
units:
  field: {title: Field, head: mai, officers: {mai: [head], nga: [officer]}}
  board: {title: Board, officers: {oanh: [auditor], phuc: [administrator]}}
roles: {officer: [field]}
`

// officeProbes are commands, besides sampleRequests, that a consulted office might send to the requesting case.
var officeProbes = []string{
	`{"event": "measured"}`,
	`{"event": "request.recall", "input": {"request": "measure", "reason": "so"}}`,
	`{"event": "note", "input": {"reason": "so"}}`,
	`{"event": "admit_reader", "input": {"officer": "survey:nga"}}`,
}

// newAskingProvince returns a server on which two cases of xa-c have a step at the survey office. The applicant of the
// confidential case is called Zhidden.
func newAskingProvince(t *testing.T) (p *province, asking, confidential engine.Result) {
	stopped := make(chan struct{})
	close(stopped) // so that feeds end at once
	p = &province{fixture: newFixture(t, stopped)}
	p.load(t, surveyOffice)
	p.load(t, strings.Replace(provinceWard("xa-c", "tinh", "Ward"), "roles: {", `roles: {survey: ["survey:field"], `, 1))

	secret := strings.Replace(boundary, "procedure: boundary", "procedure: dispute\nconfidential: true", 1)
	files := []source.File{{Name: "boundary.yaml", Text: []byte(boundary)}, {Name: "dispute.yaml", Text: []byte(secret)}}
	_, err := admin.For(p.Operator().InDistrict("xa-c")).Adopt(t.Context(), admin.Adoption{Files: files})
	check(t, err)
	check(t, p.Advance(t.Context(), monday.Add(time.Minute)))

	open := func(procedure, owner string) engine.Result {
		opened, err := p.As(view.Identity{District: "xa-c", Officer: "mai"}).OpenCase(t.Context(), engine.Opening{
			Procedure: procedure, Applicant: owner, Command: engine.Command{Input: map[string]any{"owner": owner}},
		})
		check(t, err)
		return opened
	}
	asking, confidential = open("boundary", "Minh Served"), open("dispute", "Minh Zhidden")
	check(t, p.RunOnce(t.Context()))
	return p, asking, confidential
}

func TestOfficeAskedForOpinionCanReadRequestButIsDeniedEveryRouteOfParentCase(t *testing.T) {
	p, asking, confidential := newAskingProvince(t)
	refs := []string{asking.Number, asking.Case, confidential.Number, confidential.Case}

	for _, officer := range []string{"mai", "nga", "oanh", "phuc"} {
		session := p.sessionHeader(t, "survey", officer)
		expectRefusal := func(method, path, body string) {
			for _, ref := range refs {
				if code, answer := p.try(t, session, method, path, body, ref); code != "denied" && code != "not_found" {
					t.Errorf("%s: %s %s %s with %s is not refused: %.300s", officer, method, path, body, ref, answer)
				}
			}
		}
		for _, id := range slices.Concat(deskRights[takenInAlone], deskRights[nothing]) {
			q := sampleRequests[id]
			expectRefusal(q.method, q.path, q.body)
		}
		for _, body := range officeProbes {
			expectRefusal(http.MethodPost, "/cases/{case}/commands", body)
		}
	}

	// The office can read the request that was sent to it, which has the case's values.
	_, answer := p.try(t, p.sessionHeader(t, "survey", "nga"), http.MethodGet, "/cases/{case}.1/values", "", asking.Number)
	if !strings.Contains(answer, "Minh Served") {
		t.Errorf("the values of the request: %s", answer)
	}
}

func TestNoRouteShowsConfidentialCaseToConsultedOffice(t *testing.T) {
	testenv.NeedFull(t)

	p, asking, confidential := newAskingProvince(t)

	// leaks sends every request about both districts as an officer, and returns the responses that reveal the
	// confidential case.
	leaks := func(district, officer string) (found []string) {
		session := p.sessionHeader(t, district, officer)
		requests := slices.Clone(deskProbes)
		for _, q := range sampleRequests {
			requests = append(requests, q)
		}
		for _, q := range requests {
			for _, about := range []string{"xa-c", "survey"} {
				fill := strings.NewReplacer("{district}", about, "{taken}", asking.Number+".1")
				for _, ref := range []string{asking.Number, confidential.Number} {
					_, answer := p.try(t, session, q.method, fill.Replace(q.path), fill.Replace(q.body), ref)
					isShown := func(secret string) bool { return strings.Contains(answer, secret) }
					if slices.ContainsFunc([]string{"Zhidden", confidential.Number, confidential.Case}, isShown) {
						found = append(found, q.method+" "+fill.Replace(q.path)+": "+answer)
					}
				}
			}
		}
		return found
	}

	for _, officer := range []string{"mai", "nga", "oanh", "phuc"} {
		for _, leak := range leaks("survey", officer) {
			t.Errorf("%s is shown the confidential case by %.400s", officer, leak)
		}
	}
	if len(leaks("xa-c", "mai")) == 0 {
		t.Error("the walk does not notice that the officer who holds the case sees it")
	}
}
