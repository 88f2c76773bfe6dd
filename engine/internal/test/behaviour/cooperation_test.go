package behaviour

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// timedLicence is licenceForDesks with a limit of three working days, a supplement, an opinion and an apology.
// Its signature is final.
var timedLicence = strings.NewReplacer(
	"      revoke: {title: Thu hồi | Revoke, by: boss, to: decide}\n", "",
	"roles: {", "documents: {plan: Plan}\nroles: {safety: Safety, ",
	"data: {", "data: {promised: {type: date, title: New date}, ",
	"everywhere:\n", `timers:
  legal: {title: Limit, basis: [Luật], within: 3 working days, stops: [collect], paused_in: [lacking]}
everywhere:
  apologise: {title: Apologise, needs: [reason, promised], at_most: 1, issues: apology, except: [collect]}
`,
	"    transitions: {sign: {title: Ký | Sign, to: collect}}\n", `    transitions:
      sign: {title: Sign, to: collect}
      request: {title: Request, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: lacking}
      consult: {title: Consult, to: wait}
  lacking:
    owner: desk
    duty: Await the plan
    waits_for: applicant
    within: 30 days
    transitions: {supplied: {title: Supplied, needs: ["plan?"], to: decide}}
  wait:
    owner: boss
    duty: Await the opinion
    waits_for: child
    within: 2 working days
    opens: {safety: {at: safety, within: 1 working day}}
    transitions: {answered: {title: Answered, after: all children, to: decide}}
`).Replace(licenceForDesks)

// newCooperatingWards returns two wards that run timedLicence and ask the brigade for opinions. Dung works beside Chi.
// The leave parameter is YAML that is appended to the file of each ward.
func newCooperatingWards(t *testing.T, leave string) twoWards {
	c := OpenCity(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar,
		Procedures: func(string) ([]byte, error) { return []byte(timedLicence), nil },
	})
	Must(t, c.Advance(t.Context(), Monday.Add(-time.Hour)))
	c.Load(askedBrigade + "answers: [ward]\n")
	edits := strings.NewReplacer(
		", secret: {version: 1}", "", "roles: {", `roles: {safety: ["brigade:prevention"], `, "chi: [boss]", "chi: [boss], dung: [boss]",
	)
	c.Load(edits.Replace(wardOfProvince("ward")) + leave)
	c.Load(edits.Replace(wardOfProvince("near")) + leave)
	Must(t, c.Advance(t.Context(), Monday))
	return twoWards{c, t}
}

// The applicant takes one day, which moves the due date from Thursday 5 March to Friday. The desk enters that on the 10th.
func TestDeadlineResumesFromArrivalOfMissingDocumentsAtEitherDistrictsDesk(t *testing.T) {
	for home, isWardsFault := range map[string]bool{"ward": true, "near": false} {
		t.Run(home, func(t *testing.T) {
			d := newCooperatingWards(t, "")
			id := d.receive("near", "Minh").Case
			request := engine.Command{
				Event: "request",
				Input: map[string]any{"lacks": []string{"plan"}, engine.KeyReason: "No plan"},
			}
			Must(t, d.Advance(t.Context(), march(3, 9)))
			Must(t, ErrOf(d.AsOfficer("ward", "chi").Do(t.Context(), id, request)))
			Must(t, d.Advance(t.Context(), march(10, 9)))
			supplied := engine.Command{Event: "supplied", Input: map[string]any{engine.KeyStated: "2026-03-04T09:00"}}
			Must(t, ErrOf(d.AsOfficer(home, "binh").Do(t.Context(), id, supplied)))
			Must(t, d.Advance(t.Context(), march(10, 10)))
			c := d.CaseOf("ward", id)
			if !Deref(c.Result.RunningDue()).Equal(march(6, 17)) {
				t.Errorf("due %s", c.Result.RunningDue())
			}
			if (len(c.Findings) > 0) != isWardsFault {
				t.Errorf("findings: %+v", c.Findings)
			}
			sheet, err := d.InLanguage(i18n.VI).InDistrict("ward").Slip(t.Context(), engine.SlipQuery{Case: id, Kind: view.SlipControl})
			Must(t, err)
			if last := sheet.Handovers[len(sheet.Handovers)-1]; last.Result != "" || !strings.Contains(last.Note, "04/03/2026") {
				t.Errorf("the control sheet ends with %+v", last)
			}
			if len(c.Breakdown.Shares) != 1 {
				t.Fatalf("the shares are %+v, want only the desk's", c.Breakdown.Shares)
			}
			charged := c.Breakdown.Shares[0].Party
			if Deref(charged.District) != home || strings.HasSuffix(charged.Title, "(near)") == isWardsFault {
				t.Errorf("the page charges %q of the district %q", charged.Title, Deref(charged.District))
			}
			overview, err := report.For(d.InDistrict("ward")).Overview(t.Context(), report.OverviewQuery{Findings: true})
			if err != nil || len(overview.Lost) != 1 || Deref(overview.Lost[0].Party.District) != home {
				t.Errorf("time lost: %+v, %v", overview.Lost, err)
			}
			d.CheckAudit()
		})
	}
}

// The other ward's desk enters a supplement from 4 March only two hours before the deadline. The case is then voided
// and replaced.
func TestReplacementCaseStaysOverdueWithoutBlameForOtherDistrictsDelay(t *testing.T) {
	d := newCooperatingWards(t, "")
	id := d.receive("near", "Minh").Case
	reason := map[string]any{engine.KeyReason: "See the letter"}
	Must(t, d.Advance(t.Context(), march(3, 9)))
	Must(t, ErrOf(d.AsOfficer("ward", "chi").Do(t.Context(), id, engine.Command{
		Event: "request",
		Input: map[string]any{"lacks": []string{"plan"}, engine.KeyReason: "See the letter"},
	})))
	Must(t, d.Advance(t.Context(), march(6, 15)))
	supplied := engine.Command{Event: "supplied", Input: map[string]any{engine.KeyStated: "2026-03-04T09:00"}}
	Must(t, ErrOf(d.AsOfficer("near", "binh").Do(t.Context(), id, supplied)))
	Must(t, ErrOf(d.AsOfficer("ward", "binh").Do(t.Context(), id, engine.Command{Event: engine.Void, Input: reason})))
	Must(t, d.send("ward", "chi", id, engine.Confirm))
	Must(t, d.Advance(t.Context(), march(6, 16)))
	again := licenceFor("Minh")
	again.Follows = id
	opened, err := d.AsOfficer("near", "an").InDistrict("ward").OpenCase(t.Context(), again)
	Must(t, err)
	replacement := opened.Case
	Must(t, d.Advance(t.Context(), march(9, 8)))

	if c := d.CaseOf("ward", replacement); !c.Result.Overdue || len(c.Findings) > 0 {
		t.Errorf("overdue: %t, with the findings %+v", c.Result.Overdue, c.Findings)
	}
	isTimeVoided := func(s view.TimelineSegment) bool { return s.From.Equal(march(6, 15)) && s.To.Equal(march(6, 16)) }
	if drawn := d.CaseOf("ward", replacement).Timeline.Segments; !slices.ContainsFunc(drawn, isTimeVoided) {
		t.Errorf("the picture lacks the hour between the two cases: %+v", drawn)
	}
	if text := d.CaseOf("ward", id).Timeline.ResultText; text != "" {
		t.Errorf("the picture of the voided case says %q", text)
	}
	seen := seenBy(t, withReceipt(d.City, replacement), d.CaseOf("ward", replacement).Number)
	if !seen.Received.Equal(Monday) {
		t.Errorf("the applicant sees the receipt %s", seen.Received)
	}
	d.CheckAudit()
}

func TestApplicantIsToldToCollectResultFromDeskThatReceivedApplication(t *testing.T) {
	d := newCooperatingWards(t, "")
	for home, want := range map[string]string{"ward": "Desk", "near": "Desk (near)"} {
		id := d.receive(home, "Minh of "+home).Case
		Must(t, d.send("ward", "chi", id, "sign"))
		seen := seenBy(t, withReceipt(d.City, id), d.CaseOf("ward", id).Number)
		if !strings.Contains(seen.Message, "collect it from: "+want+".") {
			t.Errorf("received in %s: %s", home, seen.Message)
		}
	}
}

// The brigade's answer is due at the close of Tuesday. At 09:00 on Friday it is two days and an hour late.
func TestReportsShowDelayOfConsultedDistrict(t *testing.T) {
	d := newCooperatingWards(t, "")
	id := d.receive("ward", "Minh").Case
	Must(t, d.send("ward", "chi", id, "consult"))
	Must(t, d.RunOnce(t.Context()))
	Must(t, d.Advance(t.Context(), march(6, 9)))
	query := report.ReportQuery{Top: 5}
	text := render.Text(report.Report{Query: query, Districts: []report.DistrictReport{d.WardReport(query)}}, i18n.EN)
	if strings.Contains(text, "No office has") || !strings.Contains(text, "Office, Await the opinion: waiting for an answer from Safety") {
		t.Errorf("the ward's report:\n%s", text)
	}
	checkLoss := func(district string) {
		t.Helper()
		doc, err := report.For(d.InDistrict(district)).Overview(t.Context(), report.OverviewQuery{Findings: true})
		if err != nil || len(doc.Lost) != 1 || Deref(doc.Lost[0].Party.Unit) != "prevention" || doc.Lost[0].Seconds != 17*3600 {
			t.Errorf("time lost in %q: %+v, %v", district, doc.Lost, err)
		}
	}
	checkLoss("")
	Must(t, d.send("brigade", "hoa", d.Row("ward", id).Children[0].ID, "agree"))
	Must(t, d.RunOnce(t.Context()))
	Must(t, d.send("ward", "chi", id, "sign"))
	Must(t, d.Advance(t.Context(), march(9, 9)))
	checkLoss("")
	checkLoss("brigade")
}

func TestAPIClientLimitedToProcedureSeesItsChildRequests(t *testing.T) {
	d := newCooperatingWards(t, "")
	id := d.receive("ward", "Minh").Case
	Must(t, d.send("ward", "chi", id, "consult"))
	Must(t, d.RunOnce(t.Context()))
	parent := d.CaseOf("ward", id)

	for name, want := range map[string]int{parent.Procedure: 1, parent.Children[0].Procedure: 1, "another": 0} {
		service := view.Service{Name: "inbox", Procedures: []string{name}, ForHeads: true}
		hoa := d.As(view.Identity{District: "brigade", Officer: "hoa", Service: &service})
		work, err := hoa.Cases(t.Context(), view.Query{Mine: "hoa"})
		if err != nil || len(work.Cases) != want {
			t.Errorf("a service for %s has %d requests, want %d: %v", name, len(work.Cases), want, err)
		}
	}
}

func TestPrintedLetterNamesSubstituteOrNobodyIfSignerIsOnLeave(t *testing.T) {
	for leave, want := range map[string]string{
		`from: "2026-03-03", substitute: dung`: "chi",
		`from: "2026-03-02", substitute: dung`: "dung",
		`from: "2026-03-02", substitute: an`:   "an",
		`from: "2026-03-02"`:                   "",
	} {
		d := newCooperatingWards(t, `leave: [{officer: chi, to: "2026-03-04", `+leave+"}]\n")
		id := d.receive("ward", "Minh").Case
		apology := engine.Command{Event: "apologise", Input: map[string]any{engine.KeyReason: "Flood", "promised": "2026-03-10"}}
		Must(t, ErrOf(d.AsOfficer("ward", "dung").Do(t.Context(), id, apology)))
		slip, err := d.Slip(t.Context(), engine.SlipQuery{Kind: view.SlipApology, Case: id})
		if err != nil || slip.Signer != want {
			t.Errorf("%s: signed by %q, %v", leave, slip.Signer, err)
		}
	}
}

func TestOfficeConsultedAgainSeesItsEarlierObjectionUntilItAgrees(t *testing.T) {
	a := newAsking(t, askedBrigade+"answers: [ward]\n", wardAskingBrigade)
	hoa := a.AsOfficer("brigade", "hoa").InLanguage(i18n.EN)
	const stands = "This office objected on 02/03/2026, in request ward-260302-0001.1. That objection still stands; agreeing now withdraws it."
	for i, round := range []struct{ want, answer string }{{"", "object"}, {stands, "agree"}, {"", "agree"}} {
		// An office that has agreed is asked again only about something new.
		values := map[string]any{"about": fmt.Sprint("Owner ", i), engine.KeyReason: "Misspelt"}
		Must(t, a.do("ward", a.parent, engine.Command{Event: engine.Correct, Actor: "chi", Input: values}))
		request := a.ask("an")
		c, err := hoa.Case(t.Context(), request)
		Must(t, err)
		work, err := hoa.Cases(t.Context(), view.Query{Mine: "hoa", Details: true})
		Must(t, err)
		var got string
		for _, objection := range c.EarlierObjections {
			got += objection.Objection
		}
		if got != round.want || work.Cases[0].HasObjected != (round.want != "") || c.IsParentVisible {
			t.Errorf("round %d: %q, and in the work list %t", i+1, got, work.Cases[0].HasObjected)
		}
		if shown := c.ForApplicant(nil).EarlierObjections; len(shown) > 0 {
			t.Errorf("round %d: the applicant is shown %+v", i+1, shown)
		}
		if text := render.Text(c, i18n.EN); !strings.Contains(text, round.want) {
			t.Errorf("round %d:\n%s", i+1, text)
		}
		Must(t, a.do("brigade", request, engine.Command{Event: round.answer, Actor: "hoa"}))
	}
}

func TestDeskLogbookListsCasesReceivedForOtherDistricts(t *testing.T) {
	d := newTwoWards(t)
	d.receive("near", "The day before")
	Must(t, d.Advance(t.Context(), march(3, 9)))
	d.receive("ward", "At another desk")
	ended := d.receive("near", "Minh").Case
	Must(t, d.send("ward", "an", ended, "withdraw"))
	Must(t, d.Advance(t.Context(), march(3, 10)))
	Must(t, ErrOf(d.AsOfficer("near", "an").OpenCase(t.Context(), licenceFor("Lan"))))
	Must(t, d.Advance(t.Context(), march(3, 11)))
	d.receive("near", "Hoa")
	for officer, want := range map[string][]string{
		"binh": {"ward-260303-0002 Minh", "near-260303-0001 Lan", "ward-260303-0003 Hoa"},
		"chi":  {"near-260303-0001 Lan"}, // who is not at the desk
	} {
		query := engine.SlipQuery{Kind: view.SlipLogbook, From: calendar.DateOf(2026, 3, 3), Until: calendar.DateOf(2026, 3, 4), Limit: 1}
		var got []string
		for hasMore := true; hasMore; hasMore = query.After != "" {
			page, err := d.AsOfficer("near", officer).Slip(t.Context(), query)
			Must(t, err)
			for _, row := range page.Cases {
				got = append(got, row.Number+" "+row.Applicant)
			}
			query.After = page.Next
		}
		if !slices.Equal(got, want) {
			t.Errorf("logbook for %s = %q, want %q", officer, got, want)
		}
	}
}
