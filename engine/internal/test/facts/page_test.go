package facts

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

var submission = input{"tax_reply": engine.OnPaper}

func TestLapsedCaseIsCalledLapsedEverywhere(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	p.do(number, "ron", "request_supplement", input{"lacks": []string{"application"}, "reason": "Not signed"})
	p.at("02/04 09:00") // the 30 days ended at midnight

	says(t, p.page(hoanKiem, "gam", "/reception?case="+number), "Lapsed on 02/04/2026", "!Resolved on")
	says(t, p.paper(number, "notice"), "Hồ sơ đã đóng", "01/04/2026", "thiếu: ")
	says(t, p.paper(number, "receipt"), replacedBy+"không còn, vì hồ sơ đã đóng")
	says(t, p.page(hoanKiem, "gam", "/cases/"+number),
		"automatic: Never corrected", "notification of the end of the case", "!of the result", "!early")
}

func TestRefusalIsCalledARefusalEverywhere(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	p.do(number, "ron", "propose_refusal", input{"reason": "The name is taken"})
	p.do(number, "phong", "sign_refusal", nil)
	p.do(number, "kim", "seal_refusal", input{"reason": "The name is taken"})
	p.at("02/03 10:00")

	says(t, p.lastMessage().Subject, "bị từ chối", "!kết quả")
	says(t, p.page(hoanKiem, "gam", "/cases/"+number), "notification of the refusal")
	says(t, p.page(hoanKiem, "gam", "/reception?case="+number), "Refused on 02/03/2026", "!Resolved on")
}

const town = `language: 1
district: town
calendar: vietnam
units:
  desk: {title: Desk, officers: {cleo: [clerk]}}
  site: {title: Inspection, officers: {ivan: [inspector]}}
roles: {clerk: desk, inspector: site}
procedures: {permit: {}}
`

const permit = `language: 1
procedure: permit
version: 1
title: Permit
legal: {basis: [Building Act]}
roles: {clerk: Clerk, inspector: Inspector}
documents: {old_permit: {title: Old permit, result_of: permit}}
timers: {decision: {title: Decision, basis: [Act], within: 7 working days, stops: [valid]}}
open: {title: Receive, by: clerk, needs: [old_permit], to: check}
states:
  check:
    owner: clerk
    duty: Check
    within: 2 working days
    transitions:
      validate: {title: Validate, to: inspect}
      ask: {title: Ask, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
  supplement:
    owner: clerk
    duty: Wait for documents
    waits_for: applicant
    within: 30 days
    transitions: {supplied: {title: Supplied, needs: [old_permit], to: check}}
  inspect:
    owner: inspector
    duty: Inspect
    within: 5 working days
    transitions:
      grant: {title: Grant, issues: result, to: valid}
      send_back: {title: Send back, needs: [reason], sends_back: true, to: check}
  valid:
    owner: clerk
    duty: Wait for the works
    waits_for: applicant
    within: 3 months
    transitions:
      started: {title: Works started, to: used}
      expire: {title: Permit expired, after: expiry, to: expired}
  used: {title: Used, outcome: done}
  expired: {title: Expired, outcome: lapsed}
`

// newTown returns a province that also has a town, and the number of an application for its permit.
func newTown(t *testing.T) (*province, string) {
	p := newProvince(t, map[string]string{"permit": permit})
	p.load(town)
	return p, p.openIn("town", "permit", "cleo", input{"old_permit": engine.OnPaper})
}

func TestExpiredPermitKeepsTheDateOfItsDecision(t *testing.T) {
	p, number := newTown(t)
	p.do(number, "cleo", "validate", nil)
	p.at("03/03 10:00")
	p.do(number, "ivan", "grant", nil)
	p.at("10/06 10:00")

	c := p.show(number)
	if c.Outcome != view.OutcomeLapsed || !testcity.Deref(c.Decided).Equal(moment("03/03 10:00")) {
		t.Errorf("the outcome is %q, and the case was decided at %v", c.Outcome, c.Decided)
	}
}

// Only this procedure issues the old permit, so a case that lacks it has a warning.
func TestRequestThatWasTakenBackLeavesNothingLacking(t *testing.T) {
	p, number := newTown(t)
	p.do(number, "cleo", "ask", input{"lacks": []string{"old_permit"}, "reason": "Torn"})
	if len(p.show(number).Cycles) != 1 {
		t.Fatal("there is no warning while the request stands")
	}
	p.at("02/03 14:00")
	p.do(number, "cleo", engine.TakeBack, input{"reason": "Needless"})

	c := p.show(number)
	if len(c.Cycles) > 0 || c.History[0].IsUndone || !c.History[1].IsUndone {
		t.Errorf("the warnings are %v, and the history is %+v", c.Cycles, c.History)
	}
	says(t, p.page("town", "cleo", "/cases/"+number+"?history"), "Ask (undone)")
}

// The inspector has two turns of 40 hours, of which the finding cites the first.
func TestFindingSaysWhichTurnsItsHoursCover(t *testing.T) {
	p, number := newTown(t)
	for _, monday := range []string{"09/03 09:00", "16/03 09:00"} {
		p.do(number, "cleo", "validate", nil)
		p.at(monday)
		p.do(number, "ivan", "send_back", input{"reason": "Check again"})
	}
	says(t, p.page("town", "ivan", "/cases/"+number), "after holding it for 40 h in that turn", "80 h", "!in all")
}

func TestObjectionFollowsTheApplicationThroughATransfer(t *testing.T) {
	p := newProvince(t, nil)
	first := p.accepted("household-business")
	p.do(first, "ron", engine.Claim, nil)
	p.do(first, "ron", engine.AskRequest, input{engine.KeyRequest: "van-hoa", "reason": "Is a karaoke bar allowed there?"})
	p.do(first+".1", "xuan", "object", input{"reason": "It is next to a school"})
	second := p.transfer(first)
	p.do(second, "binh", "accept", nil)
	p.do(second, "hai", "submit", submission)

	if row := p.row(second); !row.ObjectionStands {
		t.Error("the list does not mark the objection")
	}
	says(t, p.page(xuanHuong, "giang", "/"), "Another office has objected", "Read the objection")
	says(t, p.page(xuanHuong, "giang", "/cases/"+second),
		"Division of culture and social affairs (Hoan Kiem ward) objected", "It is next to a school", "!van-hoa")

	if seen := p.show(second); len(seen.ForApplicant(nil).EarlierObjections) > 0 {
		t.Error("the applicant sees the objection")
	}
}

func TestApplicantIsSentToOneDeskWithItsOwnHours(t *testing.T) {
	p := newProvince(t, nil)
	number := p.openIn(xuanHuong, "household-business", hoanKiem+":gam", applications["household-business"].input)
	p.do(number, "binh", "accept", nil)
	p.do(number, "hai", "submit", submission)
	p.do(number, "giang", "sign", nil)
	p.do(number, "yen", "issued", nil)
	p.at("02/03 10:00")

	const desk = "Public administration service centre (Hoan Kiem ward)"
	says(t, p.lookUpPage(number), "collect it from: "+desk, desk+", 12 phố Chợ", "08:00", "!07:30")
	says(t, p.lastMessage().Text, "(Phường Hoàn Kiếm)\n12 phố Chợ", "!Xuân Hương")
	const send = "Send it to " + desk + ", where the applicant was told to collect it"
	says(t, p.page(xuanHuong, "binh", "/reception"), send)
	says(t, p.page(xuanHuong, "binh", "/cases/"+number), send)
	says(t, p.page(hoanKiem, "gam", "/reception?case="+number), "Hand over at the desk", "!Send it to")
}

func TestPromiseForASundayIsShownOnlyAsTheMonday(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	p.do(number, "ron", "apologise", input{"promised": "2026-03-15", "reason": "The tax office is slow"})

	says(t, p.page(hoanKiem, "ron", "/cases/"+number), "New date 16/03/2026", "now promised for 16/03/2026", "!15/03")
	says(t, p.paper(number, "apology"), "16/03/2026", "!15/03")
}

func TestConclusionOfADenunciationIsNotHandedOver(t *testing.T) {
	p := newProvince(t, nil)
	number := p.open("denunciation")
	p.do(number, "hoa", "propose", nil)
	p.do(number, "anh", "accept", input{"acceptance": engine.OnPaper})
	p.do(number, "dat", "report", input{"report": engine.OnPaper})
	p.do(number, "anh", "conclude", input{"conclusion": engine.OnPaper})

	says(t, p.page(hoanKiem, "anh", "/cases/"+number), "Decided", "!Handed over", "!Undo the hand-over")
}

func TestReceiptOfADenunciationNamesAnOfficerWhoCanSeeIt(t *testing.T) {
	p := newProvince(t, nil)
	number := p.open("denunciation")
	says(t, p.page(hoanKiem, "hoa", "/cases/"+number+"/receipt"), "hỏi Trần Thị Hoa, Bộ phận tiếp công dân")

	ward, err := procedures.District(hoanKiem)
	p.must(err)
	p.load(testcity.Replaced(string(ward), "login: hoa, roles: [reception]", "login: hoa, roles: [inspector]"))
	p.at("02/03 10:00")
	says(t, p.lookUpPage(number), "Lê Trung Kiên, Citizen reception", "!Trần Thị Hoa")
}

// The clock of a paused demo stands still, so the summaries cannot wait for it.
func TestSummariesCatchUpWhileAVirtualClockStandsStill(t *testing.T) {
	p := newProvince(t, nil)
	p.accepted("household-business") // the summaries have just been updated
	defer testcity.StartRun(t, p.Engine)()
	p.open("household-business")

	for deadline := time.Now().Add(time.Minute); p.unsummarised() > 0; time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the new case was never summarised")
		}
	}
}

func (p *province) unsummarised() int64 {
	logs, err := p.store.Districts(p.t.Context(), hoanKiem)
	p.must(err)
	return logs[0].Log - logs[0].Summarised
}

func TestWorkbookSaysThatItIsBehind(t *testing.T) {
	p := newProvince(t, nil)
	city, err := report.For(p.Operator()).Overview(t.Context(), report.OverviewQuery{})
	p.must(err)

	for behind, phrase := range map[int]string{0: "!do not yet include", 3: "do not yet include 3 recent journal entries"} {
		city.Behind = behind
		var file bytes.Buffer
		p.must(render.Workbook(&file, city, i18n.EN))
		book, err := excelize.OpenReader(&file)
		p.must(err)
		columns, err := book.GetCols("Totals")
		p.must(err)
		says(t, strings.Join(columns[0], "\n"), phrase)
	}
}

// Ivan, the only inspector, has five working days, and the case is due on 11 March.
func TestOnlyOfficerWhoNeverTouchedALateCaseIsNamedWithTheReasonAlsoInTheChart(t *testing.T) {
	p, number := newTown(t)
	p.do(number, "cleo", "validate", nil)
	p.at("13/03 09:00")

	const reason = "as the unit's only officer for this step"
	says(t, p.page("town", "cleo", "/cases/"+number), reason)
	if lanes := p.show(number).Timeline.Lanes; lanes[1].Title != "ivan (Inspection)" || lanes[1].Overrun == 0 {
		t.Errorf("the lanes are %+v", lanes)
	}

	p.do(number, "ivan", engine.Claim, nil)
	says(t, p.page("town", "cleo", "/cases/"+number), "Missed their own due date.", "!"+reason)
}
