package facts

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view/outbound"
)

const replacedBy = "Ngày hẹn hiện nay, thay cho ngày trên "

func (p *province) paper(number, kind string) string {
	p.t.Helper()
	return p.page(hoanKiem, "gam", "/cases/"+number+"/"+kind)
}

// Both procedures allow 3 working days, so the first receipt says Thursday 5 March.
func TestReprintedReceiptKeepsItsDateAndAddsTheDateThatReplacedIt(t *testing.T) {
	p := newProvince(t, nil)
	plain, sorry, longer := p.accepted("household-business"), p.accepted("household-business"), p.accepted("civil-status-correction")
	p.at("03/03 09:00")
	p.do(sorry, "ron", "apologise", input{"promised": "2026-03-11", "reason": "The tax office is slow"})
	p.do(longer, "nga", "verify", input{"reason": "The old register must be found"}) // 3 more working days

	const first = "Hẹn trả kết quả 17 giờ 00, thứ năm ngày 05/03/2026"
	says(t, p.paper(plain, "receipt"), first, "!"+replacedBy)
	says(t, p.paper(sorry, "receipt"), first, replacedBy+"17 giờ 00, thứ tư ngày 11/03/2026")
	says(t, p.paper(sorry, "apology"), "11/03/2026", "!"+replacedBy)
	says(t, p.paper(longer, "receipt"), first, replacedBy+"17 giờ 00, thứ ba ngày 10/03/2026")

	p.do(plain, "ron", "request_supplement", input{"lacks": []string{"application"}, "reason": "Not signed"})
	says(t, p.paper(plain, "receipt"), first, replacedBy+"sẽ báo sau")

	p.do(longer, "nga", "apologise", input{"promised": "2026-03-12", "reason": "It is still missing"})
	says(t, p.paper(longer, "notice"), "10/03/2026", replacedBy+"17 giờ 00, thứ năm ngày 12/03/2026")
}

// The 30 days from 2 March would end on 1 April. The suspension adds 12 days.
func TestReprintedReceiptFollowsASuspension(t *testing.T) {
	p := newProvince(t, nil)
	number := p.open("first-complaint")
	p.do(number, "hoa", "propose", nil)
	p.do(number, "anh", "accept", input{"acceptance_notice": engine.OnPaper})
	receipt := func() string { return p.page(hoanKiem, "hoa", "/cases/"+number+"/receipt") }

	p.at("04/03 09:00")
	p.do(number, "anh", "suspend", input{"reason": "The complainant is in hospital"})
	says(t, receipt(), "Hẹn trả kết quả sẽ báo sau")
	p.at("16/03 09:00")
	p.do(number, "anh", engine.Resume, nil)
	says(t, receipt(), "Hẹn trả kết quả thứ hai ngày 13/04/2026")
}

// The 3 working days start again with the transfer on Tuesday.
func TestPapersOfATransferredCaseGiveTheDateOfTheReceivingWard(t *testing.T) {
	p := newProvince(t, nil)
	number := p.accepted("household-business")
	p.at("03/03 15:00")
	moved := p.transfer(number)
	p.at("03/03 15:30")

	const friday = "17 giờ 00, thứ sáu ngày 06/03/2026"
	says(t, p.paper(number, "transfer_notice"), "Xuân Hương", "05/03/2026", "Hẹn trả kết quả "+friday)
	says(t, p.paper(number, "receipt"), "05/03/2026", replacedBy+friday)
	says(t, p.page(hoanKiem, "gam", "/register?on=2026-03-02"), "05/03/2026 Hẹn lại: 06/03/2026")
	says(t, p.page(xuanHuong, "binh", "/register?on=2026-03-03"), "tiếp nhận lần đầu ngày 02/03/2026")
	says(t, p.lookUpPage(moved), "service centre (Xuan Huong ward)")

	p.lastMessage()
	isNews := func(n outbound.Notification) bool {
		return strings.Contains(n.Text, "Xuân Hương") && strings.Contains(n.Subject, "06/03")
	}
	if !slices.ContainsFunc(p.mail, isNews) {
		t.Errorf("no message gives the new ward and date: %+v", p.mail)
	}
}

func TestLogbookNamesTheWardThatDecides(t *testing.T) {
	p := newProvince(t, nil)
	given := maps.Clone(applications["household-business"].input)
	for owner, ward := range map[string]string{"Own": hoanKiem, "Moved": hoanKiem, "Other": xuanHuong} {
		given["owner_name"] = owner
		officer := "gam"
		if ward != hoanKiem {
			officer = hoanKiem + ":gam"
		}
		if number := p.openIn(ward, "household-business", officer, given); owner == "Moved" {
			p.do(number, "gam", "accept", nil)
			p.transfer(number)
		}
	}

	const contact = " mot@home.example "
	says(t, p.page(hoanKiem, "gam", "/register?on=2026-03-02"),
		"Own"+contact+"Phường Hoàn Kiếm", "Other"+contact+"Phường Xuân Hương", "Moved"+contact+"Phường Xuân Hương")
}

func TestLogbookMarksDatesThatWereEnteredAfterwards(t *testing.T) {
	p := newProvince(t, nil)
	p.at("04/03 08:05")
	number := p.open("certified-copy")
	p.do(number, "em", engine.ReceivedEarlier, input{engine.KeyStated: moment("03/03 09:00"), "reason": "Power cut"})
	p.do(number, "diep", engine.Confirm, nil)
	p.do(number, "em", "signed_on_paper", input{"signed_by": "Trần Xuân Bách"})
	p.do(number, "em", engine.ReadyEarlier, input{engine.KeyStated: moment("03/03 09:40"), "reason": "Power cut"})
	p.do(number, "diep", engine.Confirm, nil)

	const entered = "nhập ngày 04/03/2026, Trần Thị Diệp xác nhận"
	says(t, p.page(hoanKiem, "gam", "/register?on=2026-03-03"), "Ngày tiếp nhận: "+entered, "Ngày có kết quả: "+entered)
}

// The application came on Monday, so its 3 working days end on Thursday 5 March, and not on the 9th.
func TestMessageAboutABackdatedCaseGivesOnlyTheTrueDate(t *testing.T) {
	p := newProvince(t, nil)
	p.at("04/03 09:00")
	number := p.accepted("household-business")
	p.do(number, "gam", engine.ReceivedEarlier, input{engine.KeyStated: moment("02/03 09:00"), "reason": "Power cut"})
	p.do(number, "phong", engine.Confirm, nil)
	p.at("04/03 09:30")

	message := p.lastMessage()
	says(t, message.Subject+message.Text, "05/03", "!09/03", "!thay")
}

const borough = `language: 1
district: borough
title: Borough
calendar: vietnam
units:
  desk: {title: Desk, head: dan, officers: {cleo: [one_stop], dan: [one_stop]}}
  board: {title: Board, head: mia, officers: {mia: {name: Mia Moss, roles: [signer]}}}
roles: {one_stop: desk, signer: board}
procedures: {licence: {}}
`

const licence = `language: 1
procedure: licence
version: 1
title: Licence
legal: {basis: [Licensing Act]}
roles: {one_stop: Desk, signer: Signer}
timers: {decision: {title: Decision, basis: [Act], within: 10 working days, stops: [granted]}}
open: {title: Receive, by: one_stop, issues: receipt, to: check}
states:
  check:
    owner: one_stop
    duty: Check
    within: 2 working days
    transitions:
      submit: {title: Submit, to: announce}
      suspend: {title: Suspend, needs: [reason], suspends: 20 days, issues: notice}
  announce:
    owner: signer
    duty: Sign the announcement
    within: 2 working days
    transitions: {announce: {title: Public inspection begins, needs: ["reason?"], issues: notice, to: decide}}
  decide:
    owner: signer
    duty: Decide
    within: 2 working days
    transitions: {grant: {title: Grant, issues: result, to: granted}}
  granted: {title: Granted, outcome: done}
`

// newBorough returns a province that also has a borough, in which cleo receives applications for a licence.
func newBorough(t *testing.T) *province {
	p := newProvince(t, map[string]string{"licence": licence})
	p.load(borough)
	return p
}

// The application came on 2 March, so its 10 working days end on the 16th. Counted from its entry, they end on the 18th.
func TestMessageNeverCancelsADateThatTheApplicantOfABackdatedCaseDidNotSee(t *testing.T) {
	p := newBorough(t)
	p.at("04/03 09:00")
	number := p.openIn("borough", "licence", "cleo", input{"phone": "mot@home.example"})
	p.do(number, "cleo", engine.ReceivedEarlier, input{engine.KeyStated: moment("02/03 09:00"), "reason": "Power cut"})
	p.do(number, "dan", engine.Confirm, nil)
	p.do(number, "cleo", "suspend", input{"reason": "A court must rule first"})
	p.at("04/03 09:30")

	says(t, p.lastMessage().Text, "16/03", "!18/03")
}
