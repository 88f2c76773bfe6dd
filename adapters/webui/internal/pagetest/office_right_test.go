package pagetest

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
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

// surveyOffice is the district to which xa-a sends its requests. It also has officers with the IDs "an" and "binh".
const surveyOffice = `language: 1
district: survey
province: tinh
calendar: vietnam
units:
  field: {title: Field, head: an, officers: {an: [head], binh: [officer]}}
  board: {title: Board, officers: {oanh: [auditor], phuc: [administrator]}}
roles: {officer: [field]}
`

// newAskingWard returns a web UI in which xa-a has two cases at the survey office. The applicant of the confidential
// one is called Zhidden.
func newAskingWard(t *testing.T) (act *fixture, asking, confidential engine.Result) {
	act = newFixtureOf(t, func(string) ([]byte, error) { return []byte(permit), nil })
	act.load(surveyOffice)
	act.load(strings.Replace(provinceWard("xa-a", "tinh", "Ward"), "roles: {", `roles: {survey: ["survey:field"], `, 1))

	secret := strings.Replace(boundary, "procedure: boundary", "procedure: dispute\nconfidential: true", 1)
	files := []source.File{{Name: "boundary.yaml", Text: []byte(boundary)}, {Name: "dispute.yaml", Text: []byte(secret)}}
	_, err := admin.For(act.in("xa-a")).Adopt(t.Context(), admin.Adoption{Files: files})
	act.check(err)
	act.check(act.Advance(t.Context(), monday.Add(time.Minute)))

	open := func(procedure, owner string) engine.Result {
		opened, err := act.in("xa-a").OpenCase(t.Context(), engine.Opening{
			Procedure: procedure, Applicant: owner,
			Command: engine.Command{Actor: "an", Input: map[string]any{"owner": owner}},
		})
		act.check(err)
		return opened
	}
	asking, confidential = open("boundary", "Owner Served"), open("dispute", "Owner Zhidden")
	act.check(act.RunOnce(t.Context()))
	return act, asking, confidential
}

func TestConsultedOfficeIsRefusedOnEveryPageOfRequestingCase(t *testing.T) {
	act, asking, confidential := newAskingWard(t)
	const missing = "xa-a-261116-0099"

	walk := func(user string) (diags []string) {
		for _, pattern := range mountedRoutes(t) {
			isAboutCase := strings.Contains(pattern, "{case}") || pattern == "POST /many"
			for _, district := range []string{"", "xa-a"} {
				where := pattern + " in " + district
				visit := func(ref string) string {
					answer := act.visit(user, pattern, district, ref)
					for _, secret := range []string{"Zhidden", confidential.Number, confidential.Case} {
						if strings.Contains(answer, secret) {
							diags = append(diags, where+" shows "+secret)
						}
					}
					return answer
				}

				absent := visit(missing)
				isAlwaysNew := pattern == "POST /admin/invitation" // it shows a new secret each time
				if visit(confidential.Number) != absent && !isAlwaysNew {
					diags = append(diags, where+" tells the confidential case from a missing one")
				}
				// Other pages may list the request, whose number begins with that of the asking case.
				if isAboutCase && visit(asking.Number) != absent {
					diags = append(diags, where+" tells the asking case from a missing one")
				}
			}
		}
		return diags
	}
	for _, user := range firstUnlessFull([]string{"survey:an", "survey:binh", "survey:oanh", "survey:phuc"}) {
		for _, diag := range walk(user) {
			t.Errorf("signed in as %s: %s", user, diag)
		}
	}

	// The office can read the request that was sent to it, which has the case's values.
	act.expect(act.get("survey:binh", "/cases/"+asking.Number+".1"), http.StatusOK, "Owner Served")

	// Check that walk detects each kind of leak. An can see both cases, which simulates the leaks.
	diags := strings.Join(walk("an"), "\n")
	for _, kind := range []string{"shows Zhidden", "tells the confidential case", "tells the asking case"} {
		if !strings.Contains(diags, kind) {
			t.Errorf("the walk does not report %q", kind)
		}
	}
}
