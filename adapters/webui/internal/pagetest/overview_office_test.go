package pagetest

import (
	"net/http"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
)

const surveyedPermit = `language: 1
procedure: permit
version: 1
title: Permit
legal: {basis: [Land law]}
roles: {desk: Desk, signer: Signatory, survey: Survey office}
data:
  owner: {type: string, personal: true, title: Owner}
timers:
  legal: {title: Time limit, basis: [Land law], within: 2 working days, starts: [check], stops: [done]}
open: {title: File, by: desk, needs: [owner], to: check}
states:
  check:
    owner: desk
    duty: Check
    within: 4 working hours
    transitions: {send: {title: Send, to: measure}}
  measure:
    at: survey
    owner: desk
    duty: Measure
    within: 8 working hours
    transitions: {measured: {title: Measured, to: done}}
  done: {title: Done, outcome: done}
`

const surveyFile = `language: 1
district: survey
title: Surveyors
province: coast
calendar: vietnam
units:
  field: {title: Field, head: thu, officers: {thu: [head], hai: [officer]}}
roles: {officer: field}
`

// newSurveyedWard returns a ward whose survey office is another district.
func newSurveyedWard(t *testing.T, permit string) *fixture {
	p := newFixtureOf(t, func(string) ([]byte, error) { return []byte(permit), nil })
	p.load(surveyFile)
	p.load(strings.Replace(wardFile, "roles: {desk:", "province: coast\nroles: {survey: [\"survey:field\"], desk:", 1))
	return p
}

// A case goes to an office of another district at 9:00 on Monday 16 November. The office has one day, and the result is
// due on Wednesday, in week 47. A week later the office has had five days, so it is four over.
func TestMeetingPageShowsDelayOfOfficeInAnotherDistrict(t *testing.T) {
	p := newSurveyedWard(t, surveyedPermit)
	number := p.fileCase("Trần Thị Nở")
	p.transition(number, "an", "send")
	p.check(p.RunOnce(t.Context()))
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 7)))
	p.check(p.RunOnce(t.Context()))

	const (
		week = "/city?period=2026-W47"
		row  = "Survey office outside"
	)
	page := p.getInEnglish("chi", week)
	p.expectLines(page, row+" 1 1 1")
	p.expect(page, http.StatusOK, "call or write to the office that has the case")
	p.followFigures("chi", week, 5)
	p.expect(p.getInEnglish("chi", week+"&message"), http.StatusOK, "- Survey office")
	p.expect(p.getInEnglish("chi", "/cases?result_overdue"), http.StatusOK, "In this step since 16/11/2026")
	p.expect(p.getInEnglish("chi", "/cases?missed_in=2026-W47"), http.StatusOK,
		"Over the steps' limits: Field (Surveyors) 32 h")

	// The row and its list stay once the case has ended.
	_, err := p.in("survey").Do(t.Context(), number+".1", engine.Command{Event: "measured", Actor: "hai"})
	p.check(err)
	p.check(p.RunOnce(t.Context()))
	p.expectLines(p.getInEnglish("chi", week), row+" 0 0 1")
	p.followFigures("chi", week, 3)
}

func TestLatestActionsNameTheOfficeThatChoseATransition(t *testing.T) {
	p := newSurveyedWard(t, surveyedPermit)
	number := p.fileCase("Trần Thị Nở")
	p.transition(number, "an", "send")
	p.check(p.RunOnce(t.Context()))
	_, err := p.in("survey").Do(t.Context(), number+".1", engine.Command{Event: "measured", Actor: "hai"})
	p.check(err)
	p.check(p.RunOnce(t.Context()))

	latest := p.getInEnglish("chi", "/cases/"+number).section("latest")
	p.expect(latest, http.StatusOK, "Survey", "<b>Measured")
	p.expectNone(latest, "automatic")
}

// Chi's overrun is six days and an hour. She excuses Wednesday and Thursday.
func TestWorkbookMovesExcusedHoursFromUnitsDelayToSeparateRow(t *testing.T) {
	p, overdue := newWardAtMeeting(t)
	_, err := p.in("xa-a").Do(t.Context(), overdue, engine.Command{
		Event: engine.Rule, Actor: "chi",
		Input: map[string]any{"from": "2026-11-18T00:00", "to": "2026-11-20T00:00", engine.KeyReason: "Storm"},
	})
	p.check(err)

	p.expectSheet("", "Units and officers", "Leaders|1|1|33.00|1|0|0", "Excused|0|0|16.00")
}

func TestWardOverviewExcludesCaseReturnsMadeByOfficeInAnotherDistrict(t *testing.T) {
	const back = "back: {title: Back, needs: [reason], sends_back: true, to: check}"
	permit := strings.Replace(surveyedPermit, "{measured:", "{"+back+", measured:", 1)
	p := newSurveyedWard(t, permit)
	number := p.fileCase("Trần Thị Nở")
	for i, request := range []string{".1", ".2", ".3"} {
		p.transition(number, "an", "send")
		p.check(p.RunOnce(t.Context()))
		p.check(p.Advance(t.Context(), monday.AddDate(0, 0, i+1)))
		_, err := p.in("survey").Do(t.Context(), number+request, engine.Command{
			Event: "back", Actor: "hai", Input: map[string]any{engine.KeyReason: "Unclear"},
		})
		p.check(err)
		p.check(p.RunOnce(t.Context()))
	}

	p.expect(p.getInEnglish("chi", "/cases/"+number), http.StatusOK, "Survey office returned the case to")
	// The total has the case, although no unit is named.
	p.expect(p.getInEnglish("chi", "/city"), http.StatusOK, "/cases?passed_in=", "1 case of possible buck-passing in all",
		"the rows leave out what was passed back between offices")
	page := p.getInEnglish("chi", "/city?district=xa-a")
	p.expect(page, http.StatusOK, "received_in=")
	p.expectNone(page, "passed_in=")
}

func TestOverviewNamesConsultedOfficesThatOverdueCaseIsStillWaitingFor(t *testing.T) {
	// No district is bound to the tax office, so the desk will record its answer.
	const opens = "opens: {levy: {at: tax, within: 30 days}, opinion: {at: survey, within: 30 days}}"
	permit := strings.NewReplacer(
		"at: survey", "waits_for: child\n    "+opens,
		"title: Measured,", "title: Measured, after: all children,",
		"survey: Survey office", "survey: Survey office, tax: Tax office",
	).Replace(surveyedPermit)
	p := newSurveyedWard(t, permit)
	number := p.fileCase("Trần Thị Nở")
	p.transition(number, "an", "send")
	p.check(p.RunOnce(t.Context()))
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 7)))
	p.check(p.RunOnce(t.Context()))

	page := p.getInEnglish("chi", "/city")
	p.expect(page, http.StatusOK, "Waiting for Tax office; Field (Surveyors)")
	p.expectLines(page, "Waiting for an applicant, a date or another office 1 1") // it counts once, and for no officer

	// The request to the tax office is a case of this ward, but it is no application.
	p.expect(page, http.StatusOK, "1 application is pending")
	p.expectSheet("", "Periodic report", "Total||1|0|1|0|0|0|0|0|1|0|1|0")
	p.followFigures("chi", "/city", 4)

	_, err := p.in("survey").Do(t.Context(), number+".2", engine.Command{
		Event: "agree", Actor: "thu", Input: map[string]any{"opinion": engine.OnPaper},
	})
	p.check(err)
	p.check(p.RunOnce(t.Context()))
	p.expect(p.getInEnglish("chi", "/city"), http.StatusOK, "Waiting for Tax office")
	p.expect(p.getInEnglish("chi", "/city?message"), http.StatusOK, "- Tax office: "+number)
}
