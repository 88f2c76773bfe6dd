package upgrade

import (
	"maps"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/notification/webhook"
)

// mooring has each form of a limit that depends on a date, days that do not count, and each kind of reminder.
const mooring = `language: 1
procedure: mooring
version: 1
title: Cấp phép neo đậu | Permit to moor
legal: {basis: [Quy chế cảng]}
roles:
  one_stop: Một cửa | One-stop desk
  pilot: Hoa tiêu | Pilot
data:
  arrived_on: {type: date, max: today, title: Ngày đến | Day of arrival}
  sails_on: {type: date, title: Ngày rời cảng | Day of sailing}
  berthed_at: {type: instant, title: Giờ cập bến | Time of berthing}
timers:
  legal:
    title: Thời hạn | Time limit
    basis: [Quy chế cảng]
    within: 21 days from arrived_on
    not_counting: [holidays, 14 November to 15 November]
  draft: {title: Dự thảo | Draft, basis: [Quy chế cảng], within: 5 days before expiry of legal, deadline: false}
  clearance: {title: Thông quan | Clearance, basis: [Quy chế cảng], within: 10 days before sails_on, deadline: false}
  report: {title: Khai báo | Report, basis: [Quy chế cảng], within: 72 hours from berthed_at, deadline: false}
  season: {title: Mùa | Season, basis: [Quy chế cảng], within: until next 21 December, deadline: false}
open: {title: Nộp | File, by: one_stop, needs: [arrived_on, sails_on, berthed_at], to: check}
states:
  check:
    owner: one_stop
    duty: Kiểm tra | Check
    within: 1 hour
    warn_at: every 2 working hours after
    transitions:
      invite: {title: Mời | Invite, to: invited}
      consult: {title: Xin ý kiến | Consult, to: consult}
      grant: {title: Cấp | Grant, to: granted}
  invited:
    owner: one_stop
    duty: Chờ thuyền trưởng | Await the master
    waits_for: applicant
    within: 3 days
    not_counting: 11 November
    warn_at: 2 days before
    transitions:
      remind: {title: Nhắc | Reminder, after: every 8 hours, at_most: 3, issues: notice}
      came: {title: Đã đến | The master has come, to: granted}
      lapse: {title: Không đến | Never came, after: expiry, to: lapsed}
  consult:
    owner: one_stop
    duty: Chờ ý kiến | Await the opinion
    waits_for: child
    within: 5 working days
    opens:
      channel: {at: pilot, within: 2 working hours, warn_at: [1 working hour before, every 2 working hours after]}
    transitions:
      answered: {title: Đủ ý kiến | Answered, after: all children, to: check}
  granted: {title: Đã cấp | Granted, outcome: done}
  lapsed: {title: Không cấp | Not granted, outcome: lapsed}
`

// boatLicence has computed fields, one of them from a personal value, and takes a fee.
const boatLicence = `language: 1
procedure: boat-licence
version: 1
title: Đăng ký thuyền | Licence for a boat
legal: {basis: [Quy chế cảng]}
fee: 8,000 VND a metre
roles: {one_stop: Một cửa | One-stop desk}
documents:
  deed: Giấy mua bán | Deed of sale
  photo: Ảnh | Photograph
data:
  metres: {type: integer, min: 1, title: Chiều dài | Length}
  born: {type: date, personal: true, title: Ngày sinh | Date of birth}
  berth: {type: string, title: Bến | Berth}
  phone: {type: string, personal: true, title: Điện thoại | Telephone}
  is_minor: {type: boolean, title: Chưa thành niên | Minor, computed: "years(data.born, received) < 18"}
  fee_due: {type: money, title: Phí | Fee, computed: "data.metres * 8000"}
  fee_paid: {type: money, title: Đã nộp | Fee paid}
timers:
  legal:
    title: Thời hạn | Time limit
    basis: [Quy chế cảng]
    within: 10 working days
    starts: [check]
    stops: [collect]
    paused_in: [supplement]
open: {title: Nộp | File, by: one_stop, needs: [metres, born, "berth?", "phone?"], to: check}
states:
  check:
    owner: one_stop
    duty: Kiểm tra | Check
    within: 5 working days
    transitions:
      grant: {title: Cấp | Grant, issues: result, to: collect}
      pay: {title: Thu phí | Take the fee, needs: [fee_paid]}
      ask: {title: Yêu cầu bổ sung | Ask, needs: [reason, lacks], issues: supplement_request, at_most: 1, to: supplement}
      decline: {title: Từ chối | Decline, needs: [reason], issues: refusal, to: declined}
  supplement:
    owner: one_stop
    duty: Chờ bổ sung | Await the documents
    waits_for: applicant
    within: 30 days
    transitions:
      supplied: {title: Đã bổ sung | Supplied, needs: ["deed?", "photo?"], to: check}
      lapse: {title: Không bổ sung | Never supplied, after: expiry, to: lapsed}
  collect:
    owner: one_stop
    duty: Trả kết quả | Hand over the licence
    waits_for: applicant
    within: 30 days
    transitions:
      give_result: {title: Trả kết quả | Hand over, needs: ["fee_paid?"], to: done}
      reissue: {title: Làm lại | Reissue, needs: [reason], sends_back: true, to: check}
  done: {title: Đã cấp | Granted, outcome: done}
  declined: {title: Đã từ chối | Declined, outcome: refused}
  lapsed: {title: Không cấp | Not granted, outcome: lapsed}
`

const harbour = `language: 1
district: harbour
title: Phường Cảng | Harbour ward
code: H99.04
calendar: vietnam
units:
  desk:
    title: Một cửa | One-stop desk
    level: commune
    head: hai
    officers: {hai: [administrator], sa: [one_stop]}
  pilots:
    title: Hoa tiêu | Pilots
    level: commune
    parent: desk
    head: dao
    officers:
      dao: [pilot]
      tu: {email: tu@harbour.example, roles: [pilot]}
roles:
  administrator: [desk]
  one_stop: [desk]
  pilot: [pilots]
procedures:
  boat-licence: {version: 1}
  boat-survey: {version: 1}
  fleet-licence: {version: 1}
  mooring: {version: 1}
`

// foundHarbour loads the district harbour on 9 November, and opens the cases that need a night to pass.
func (g generator) foundHarbour() {
	for _, text := range []string{mooring, boatLicence, boatSurvey, fleetLicence} {
		get(admin.For(g.eng.Operator()).Publish(g.ctx, source.File{Name: "procedure.yaml", Text: []byte(text)}))
	}
	g.load(harbour, admin.LoadOptions{})

	dates := values{"arrived_on": "2026-11-03", "sails_on": "2026-12-18", "berthed_at": "2026-11-08T18:00"}
	for _, name := range []string{"harbour/dated", "harbour/invited", "harbour/consulting"} {
		g.openCase(name, "sa", engine.Opening{Procedure: "mooring"}, dates)
	}
	g.do("harbour/invited", "sa", "invite", nil)
	g.do("harbour/consulting", "sa", "consult", nil)
	g.nameLastChild("harbour/consulting", "harbour/opinion")

	// Version 2 raises the fee. Before 0.13.0, the case that migrated to it kept the fee of version 1.
	g.openBoatLicence("harbour/kept-fee", nil)
	dearer := replace(replace(boatLicence, "8000", "9000"), "8,000", "9,000")
	file := source.File{Name: "boat-licence.yaml", Text: []byte(replace(dearer, "version: 1", "version: 2"))}
	get(admin.For(g.eng.Operator()).Adopt(g.ctx, admin.Adoption{Files: []source.File{file}, Districts: []string{"harbour"}}))
	g.wait(time.Minute)
	migration := engine.Migration{Procedure: "boat-licence", From: 1, To: 2, Reason: "The rules have changed"}
	get(g.in("harbour/kept-fee", "hai").Migrate(g.ctx, migration))

	g.openBoatLicence("harbour/paid-earlier", nil)
	g.do("harbour/paid-earlier", "sa", "grant", nil)
}

// fillHarbour writes the harbour's second day.
func (g generator) fillHarbour() {
	g.do("harbour/opinion", "dao", "agree", because("Only at high tide"))
	g.changeValues()
	g.changePayments()
	g.fileFleet()

	g.openBoatLicence("harbour/reissued", nil)
	g.handOver("harbour/reissued")
	g.correct("harbour/reissued", engine.Reissue, because("The boat's name is misspelt"))

	declined := engine.Opening{Procedure: "boat-licence", Decline: "The boat is registered elsewhere"}
	g.openCase("harbour/declined", "sa", declined, values{"metres": 10, "born": "1980-05-01"})

	// No gateway sends text messages, so the desk rings this applicant.
	const name = "harbour/part-supplied"
	g.openBoatLicence(name, values{"phone": "0900000000"})
	g.do(name, "sa", "ask", values{engine.KeyLacks: []string{"deed", "photo"}, "reason": "Both are missing"})
	g.do(name, "sa", engine.Note, values{"deed": engine.OnPaper})
	g.wait(15 * time.Minute)
	check(notification.For(g.in(name, "sa")).RecordCall(g.ctx, g.want.Cases[name], g.read(g.t, name).ETag))
}

// changeValues removes a value, has a fee computed again, and replaces another fee.
func (g generator) changeValues() {
	const name = "harbour/cleared"
	g.openBoatLicence(name, values{"berth": "B7"})
	removal := engine.Command{Event: engine.Correct, Clear: []string{"berth"}, Input: because("It has no berth")}
	get(g.in(name, "sa").Do(g.ctx, g.want.Cases[name], removal))
	g.correct(name, engine.Correct, values{"metres": 12, "reason": "Measured again"})

	g.openBoatLicence("harbour/exempt", values{"born": "2010-05-01"})
	g.correct("harbour/exempt", engine.Correct, values{"fee_due": 0, "reason": "A pupil pays nothing"})
}

// changePayments moves one payment to the day before, cancels another, and carries a third over to a replacement.
func (g generator) changePayments() {
	g.do("harbour/paid-earlier", "sa", "give_result", values{"fee_paid": boatFee})
	g.correct("harbour/paid-earlier", engine.Correct, values{engine.KeyStated: "2026-11-09T15:00", "reason": "A power cut"})

	g.openBoatLicence("harbour/not-paid", nil)
	g.handOver("harbour/not-paid")
	g.correct("harbour/not-paid", engine.Reopen, values{engine.KeyNotPaid: true, "reason": "Nobody has come"})

	g.openBoatLicence("harbour/voided", nil)
	g.do("harbour/voided", "sa", "pay", values{"fee_paid": boatFee})
	g.correct("harbour/voided", engine.Void, because("Entered by mistake"))
	replacement := engine.Opening{
		Procedure: "boat-licence", Applicant: "Applicant of harbour/voided", Follows: g.want.Cases["harbour/voided"],
	}
	g.openCase("harbour/replacement", "sa", replacement, values{"metres": 11, "born": "1980-05-01"})
	g.do("harbour/replacement", "sa", "pay", values{"fee_paid": boatFee + 9000})

	g.openBoatLicence("harbour/refunded", nil)
	g.do("harbour/refunded", "sa", engine.Pay, values{engine.KeyAmount: boatFee})
	g.handOver("harbour/refunded")
	g.correct("harbour/refunded", engine.Refund, values{engine.KeyAmount: 9000, "reason": "The boat is shorter"})
	g.do("harbour/refunded", "sa", engine.PayOut, nil)
}

// stopWebhook adds a webhook and replaces its secret. The post of the next entry is answered with 410 Gone.
func (g generator) stopWebhook() {
	hooks := webhook.For(g.in("harbour/dated", "hai"))
	hook := get(hooks.Add(g.ctx, webhook.Endpoint{URL: goneURL}))
	get(hooks.Change(g.ctx, hook.ID, webhook.Change{NewSecret: true}))
	g.do("harbour/dated", "sa", engine.Note, because("The master has called"))
}

// recordLeave lets a head record two leaves of an officer, and cancel the second.
func (g generator) recordLeave() {
	head := admin.For(g.in("harbour/dated", "dao"))
	for _, day := range []calendar.Date{calendar.DateOf(2026, 12, 7), calendar.DateOf(2026, 12, 14)} {
		get(head.RecordLeave(g.ctx, admin.LeaveChange{Leave: engine.Leave{Officer: "tu", From: day, To: day + 1}}))
	}
	cancelled := admin.LeaveChange{Leave: engine.Leave{Officer: "tu"}, Replaces: calendar.DateOf(2026, 12, 14), Cancel: true}
	get(head.RecordLeave(g.ctx, cancelled))
}

// boatFee is what version 2 of boatLicence charges for the 10 metres that openBoatLicence enters.
const boatFee = 90000

// openBoatLicence opens the case of an adult with a boat of 10 metres, unless v says otherwise.
func (g generator) openBoatLicence(name string, v values) {
	input := values{"metres": 10, "born": "1980-05-01"}
	maps.Copy(input, v)
	g.openCase(name, "sa", engine.Opening{Procedure: "boat-licence"}, input)
}

// handOver grants a licence, and hands it over against its fee.
func (g generator) handOver(name string) {
	g.do(name, "sa", "grant", nil)
	g.do(name, "sa", "give_result", values{"fee_paid": boatFee})
}

// correct asks for a correction in the harbour, and lets the head confirm it if it needs that.
func (g generator) correct(name, event string, v values) {
	g.do(name, "sa", event, v)
	if g.read(g.t, name).Pending != nil {
		g.do(name, "hai", engine.Confirm, nil)
	}
}

// harbourTransitions has a transition for every open case of the harbour.
var harbourTransitions = []transition{
	{Case: "harbour/dated", Officer: "sa", Event: "invite"},
	{Case: "harbour/invited", Officer: "sa", Event: "came"},
	{Case: "harbour/consulting", Officer: "sa", Event: "grant"},
	{Case: "harbour/kept-fee", Officer: "sa", Event: "grant"},
	{Case: "harbour/cleared", Officer: "sa", Event: "grant"},
	{Case: "harbour/exempt", Officer: "sa", Event: "grant"},
	{Case: "harbour/not-paid", Officer: "sa", Event: "give_result"},
	{Case: "harbour/replacement", Officer: "sa", Event: "grant"},
	{Case: "harbour/reissued", Officer: "sa", Event: "grant"},
	{Case: "harbour/part-supplied", Officer: "sa", Event: "supplied", Values: values{"photo": engine.OnPaper}},
}
