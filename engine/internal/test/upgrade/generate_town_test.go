package upgrade

import (
	"strings"
	"testing/fstest"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/notification/webhook"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// boundary has two steps at another office.
const boundary = `language: 1
procedure: boundary
version: 1
title: Xác định ranh giới | Boundary of a parcel
legal: {decision: 7/QĐ-UBND}
follows: one-stop-3
within: 6 ngày làm việc
roles: {survey: Văn phòng đo đạc | Survey office}
steps:
  prepare: {owner: officer@kinh_te, within: 1 ngày, duty: Lập hồ sơ | Prepare the file}
  measure: {at: survey, within: 1 ngày, duty: Đo đạc | Measure the parcel}
  confirm: {at: survey, owner: head, within: 1 ngày, duty: Xác nhận bản vẽ | Confirm the drawing}
  sign: {owner: signer, within: 1 ngày, decides: true, duty: Ký | Sign}
`

// signboard has the transitions and timers that write the rarer kinds of entry.
const signboard = `language: 1
procedure: signboard
version: 1
title: Cấp phép biển hiệu | Permit for a signboard
legal: {basis: [Quy chế biển hiệu]}
roles:
  one_stop: Một cửa | One-stop desk
  examiner: Người thẩm định | Examiner
  survey: Văn phòng đo đạc | Survey office
documents:
  drawing: Bản vẽ | Drawing
data:
  urgent: {type: boolean, by: office, title: Gấp | Urgent}
  visit_on: {type: date, title: Ngày kiểm tra | Day of the visit}
  promised: {type: date, title: Ngày hẹn mới | New date}
loop_policy: {at_most: 2, refuse: Hãy trao đổi trực tiếp | Talk to each other}
timers:
  legal:
    title: Thời hạn | Time limit
    basis: [Quy chế biển hiệu]
    within:
      - {when: has(data.urgent) && data.urgent, within: 8 working days}
      - 10 working days
    paused_in: [supplement]
open: {title: Nộp | File, by: one_stop, needs: ["urgent?"], to: check}
states:
  check:
    owner: one_stop
    duty: Kiểm tra | Check
    within: 4 working hours
    warn_at: 1 working hour before
    transitions:
      pass: {title: Chuyển | Pass on, to: examine}
      hurry: {title: Chuyển gấp | Hurry, after: 1 working hour, when: has(data.urgent) && data.urgent, to: examine}
      ask: {title: Yêu cầu bổ sung | Ask, needs: [reason, lacks], issues: supplement_request, to: supplement}
      consult: {title: Xin ý kiến | Consult, to: consult}
      visit: {title: Hẹn kiểm tra | Fix a visit, needs: [visit_on], to: visit}
  supplement:
    owner: one_stop
    duty: Chờ bổ sung | Await the drawing
    waits_for: applicant
    within: 30 days
    transitions:
      send: {title: Gửi | Send, by: [applicant, one_stop], needs: ["drawing?"]}
      supplied: {title: Đã bổ sung | Supplied, needs: ["drawing?"], to: check}
      lapse: {title: Không bổ sung | Never supplied, after: expiry, to: refused}
  consult:
    owner: one_stop
    duty: Chờ ý kiến | Await the opinion
    waits_for: child
    within: 5 working days
    opens:
      road: {at: survey, within: 3 working days}
      site: {at: survey, within: 3 working days}
    transitions:
      answered: {title: Đủ ý kiến | Answered, after: all children, to: examine}
      give_up: {title: Thôi chờ | Stop waiting, to: check}
  visit:
    owner: one_stop
    duty: Chờ ngày kiểm tra | Await the visit
    waits_for: date
    within: until visit_on
    transitions:
      postpone: {title: Hoãn | Postpone, needs: [visit_on]}
      visited: {title: Đã đến ngày | The day has come, after: expiry, to: examine}
  examine:
    owner: examiner
    duty: Thẩm định | Examine
    within: 2 working days
    transitions:
      grant: {title: Cấp | Grant, issues: result, to: granted}
      send_back: {title: Trả lại | Send back, needs: [reason], sends_back: true, to: check}
      hold: {title: Tạm dừng | Suspend, needs: [reason], suspends: 5 days}
      prolong: {title: Gia hạn | Extend, needs: [reason], extends: {legal: 2 working days}}
      apologise: {title: Xin lỗi | Apologise, needs: [reason, promised], issues: apology}
  granted: {title: Đã cấp | Granted, outcome: done}
  refused: {title: Không cấp | Refused, outcome: lapsed}
`

// residence opens a child case of a separate procedure in another district.
const residence = `language: 1
procedure: residence
version: 1
title: Xác nhận cư trú | Proof of residence
legal: {basis: [Quy chế mẫu]}
roles: {one_stop: Một cửa | One-stop desk, elsewhere: Xã khác | Another commune}
documents: {inquiry: Đề nghị xác minh | Request for verification}
open: {title: Nộp | File, by: one_stop, needs: [inquiry], to: verifying}
states:
  verifying:
    owner: one_stop
    duty: Theo dõi | Follow up
    waits_for: child
    within: 3 working days
    opens:
      inquiry: {procedure: verification-request, at: elsewhere, with: {inquiry: inquiry}}
    transitions:
      answered: {title: Đã trả lời | Answered, after: all children, to: verified}
      withdraw: {title: Rút | Withdraw, to: withdrawn}
  verified: {title: Đã xác minh | Verified, outcome: done}
  withdrawn: {title: Đã rút | Withdrawn, outcome: withdrawn}
`

const hamlet = `language: 1
district: hamlet
title: Xã Cũ | Former commune
province: north
calendar: vietnam
units:
  hall: {title: Trụ sở | Hall, level: commune, head: lam, officers: {lam: [administrator]}}
roles: {administrator: [hall]}
procedures: {}
`

const survey = `language: 1
district: survey
title: Văn phòng đo đạc | Survey office
code: H99.03
province: north
answers: [ward]
calendar: vietnam
units:
  field: {title: Tổ đo đạc | Field team, level: province, head: thu, officers: {thu: [head], tam: [officer]}}
procedures: {}
`

const town = `language: 1
district: town
title: Xã Mới | New commune
code: H99.02
province: north
classes: [remote]
apply_online: true
calendar: vietnam
units:
  board:
    title: Lãnh đạo | Leaders
    level: commune
    head: son
    officers: {son: [signer], van: [clerk, administrator]}
  desk:
    title: Một cửa | One-stop desk
    level: commune
    parent: board
    head: my
    officers:
      my: {email: my@town.example, roles: [one_stop, archivist, cashier]}
      nga: [one_stop]
  land:
    title: Kinh tế | Economy
    level: commune
    parent: board
    head: ha
    officers: {ha: [head, examiner, officer], hung: [officer, examiner], khoa: [examiner]}
  works:
    title: Xây dựng | Works
    level: commune
    parent: board
    head: long
    officers: {long: [examiner]}
leave:
  - {officer: nga, from: "2026-12-07", to: "2026-12-11", substitute: my}
roles:
  administrator: [board]
  signer: [board]
  clerk: [board]
  one_stop: [desk]
  archivist: [desk]
  cashier: [desk]
  kinh_te: [land]
  van_phong: [land]
  examiner: [land, works]
  survey: ["survey:field"]
  elsewhere: ["survey:field"]
procedures:
  archive-search: {}
  birth-registration: {}
  boundary: {}
  residence: {}
  signboard: {version: 1}
`

// portal is the service through which the applicant citizen files and follows cases in the town.
var portal = view.Service{Name: "portal", ForApplicants: true, Province: "north"}

const citizen = "citizen-1"

// because returns the input of a command that needs only a reason.
func because(reason string) values { return values{"reason": reason} }

// foundTown loads the districts of the province north, and opens the cases that are to be late on the next day.
func (g generator) foundTown() {
	operator := admin.For(g.eng.Operator())
	for _, text := range []string{boundary, residence, signboard} {
		get(operator.Publish(g.ctx, source.File{Name: "procedure.yaml", Text: []byte(text)}))
	}

	// An engine that is opened with a district's file stores that file's revision.
	files := fstest.MapFS{"hamlet.yaml": {Data: []byte(hamlet)}}
	get(engine.Open(g.ctx, engine.Config{
		Store:     g.store,
		Files:     files,
		Calendars: procedures.Calendar,
		Builtins:  engine.AllBuiltins(),
		Language:  i18n.VI,
	}))
	g.load(survey, admin.LoadOptions{})
	g.load(town, admin.LoadOptions{})

	// The later load overrides the scheduled title. The configuration log records that on the next day.
	g.load(replace(survey, "Field team", "First team"), admin.LoadOptions{On: calendar.DateOf(2026, 11, 10)})
	g.load(replace(survey, "Field team", "Measuring team"), admin.LoadOptions{})

	g.openCase("town/late", "my", engine.Opening{Procedure: "signboard"}, nil)
	g.openCase("town/lifted", "my", engine.Opening{Procedure: "signboard"}, nil)
}

// fillTown writes the town's second day.
func (g generator) fillTown() {
	g.supervise()
	g.handOn()
	g.changeLimits()
	g.finishOnPaper()
	g.supplement()
	g.mendSlips()
	g.useOtherOffice()
	g.changeRequests()
	g.applyAndPay()
	g.reissue()
	g.deferChild()
	g.transfer()
	g.changeTown()

	// Applicants are notified only when a transition can no longer be taken back.
	g.wait(15 * time.Minute)
}

// transfer sends a case to the hamlet, which is about to be merged, and back.
func (g generator) transfer() {
	text := replace(hamlet, "lam: [administrator]", "lam: [administrator, one_stop, examiner]")
	text = replace(text, "[hall]}", `[hall], one_stop: [hall], examiner: [hall], survey: ["survey:field"]}`)
	g.load(replace(text, "procedures: {}", "procedures: {signboard: {version: 1}}"), admin.LoadOptions{})
	g.wait(time.Minute)

	g.openCase("town/transferred", "my", engine.Opening{Procedure: "signboard"}, nil)
	g.do("town/transferred", "my", engine.Transfer, values{"district": "hamlet", "reason": "It is in the hamlet"})
	g.want.Cases["hamlet/successor"] = g.read(g.t, "town/transferred").TransferredTo.Number
	g.do("hamlet/successor", "lam", engine.Transfer, values{"district": "town", "reason": "It is in the town"})
	g.want.Cases["town/successor"] = g.read(g.t, "hamlet/successor").TransferredTo.Number
}

// supervise lets the leaders question a late case, and rule on its time.
func (g generator) supervise() {
	const name = "town/late"
	g.do(name, "my", engine.Claim, nil)
	g.do(name, "son", engine.Remind, nil)
	g.do(name, "son", engine.AskExplanation, because("Why is it late?"))
	g.do(name, "my", engine.Explain, because("The desk was busy"))
	g.do(name, "son", engine.ReturnAnswer, because("Say with what"))
	g.do(name, "my", engine.Explain, because("The network was down"))
	g.do(name, "son", engine.AcceptAnswer, nil)

	excuse := values{"from": "2026-11-09T13:30", "to": "2026-11-09T14:30", "reason": "The network was down"}
	g.do(name, "son", engine.Rule, excuse)
	charge := values{"from": "2026-11-09T14:30", "to": "2026-11-09T15:00", "charge": "land", "reason": "It had the file"}
	g.do(name, "son", engine.Rule, charge)
	g.do(name, "son", engine.Rule, charge)
	g.do(name, "son", engine.Rule, values{"revoke": g.read(g.t, name).Seq, "reason": "Entered twice"})
}

// handOn passes a case between officers and units, until the loop policy refuses a return.
func (g generator) handOn() {
	const name = "town/passed"
	toLand := values{engine.KeyUnit: "land"}
	g.openCase(name, "my", engine.Opening{Procedure: "signboard"}, nil)
	g.do(name, "my", engine.Note, because("The applicant has called"))
	g.do(name, "my", "pass", values{engine.KeyUnit: "works"})
	g.do(name, "my", engine.TakeBack, nil)
	g.do(name, "my", "pass", values{engine.KeyUnit: "works"})
	g.do(name, "long", engine.Forward, values{engine.KeyUnit: "land", "reason": "It concerns land"})
	g.do(name, "hung", engine.Claim, nil)
	g.do(name, "hung", engine.Release, nil)
	g.do(name, "hung", "send_back", because("The address is missing"))
	g.do(name, "my", "pass", toLand)
	for range 2 {
		g.do(name, "hung", "send_back", because("The address is still missing"))
		g.do(name, "my", "pass", toLand)
	}

	anotherReturn := engine.Command{Event: "send_back", Input: because("The address is still missing")}
	if _, err := g.in(name, "hung").Do(g.ctx, g.want.Cases[name], anotherReturn); err == nil {
		g.t.Error("the loop policy allowed another return")
	}
	g.do(name, "ha", engine.AnswerFinding, because("The desk could not reach the applicant"))
	g.do(name, "ha", engine.Assign, values{engine.KeyOfficer: "khoa"})
}

// changeLimits suspends, extends and corrects the time limits of one case, and moves the date that another waits for.
func (g generator) changeLimits() {
	const name = "town/extended"
	g.openCase(name, "my", engine.Opening{Procedure: "signboard"}, values{"urgent": true})
	g.do(name, "my", "pass", values{engine.KeyUnit: "land"})
	g.do(name, "hung", "hold", because("A court is hearing the matter"))
	g.wait(time.Minute)
	g.do(name, "hung", engine.Resume, nil)
	g.do(name, "hung", "prolong", because("A second visit"))
	g.do(name, "hung", "apologise", values{"promised": "2026-11-30", "reason": "A second visit"})

	shorter := values{engine.ExtendKey("legal"): "1 working day", "reason": "One day is enough"}
	g.do(name, "hung", engine.Correct, shorter)
	g.do(name, "ha", engine.Decline, because("Say why"))
	g.do(name, "hung", engine.Correct, shorter)
	g.do(name, "ha", engine.Confirm, nil)
	g.do(name, "hung", engine.Correct, values{"urgent": false, "reason": "A wrong tick"})
	g.do(name, "ha", engine.Confirm, nil)

	g.openCase("town/postponed", "my", engine.Opening{Procedure: "signboard"}, nil)
	g.do("town/postponed", "my", "visit", values{"visit_on": "2026-11-16"})
	g.do("town/postponed", "my", "postpone", values{"visit_on": "2026-11-17"})
}

// finishOnPaper enters a permit that was granted on its last day, 9 November, and corrects the time of its result.
func (g generator) finishOnPaper() {
	const name = "town/on-paper"
	opening := engine.Opening{Procedure: "signboard", Received: "2026-10-26T09:00"}
	g.openCase(name, "my", opening, because("It was filed before the town used motcua"))
	g.do(name, "my", "pass", values{engine.KeyUnit: "land"})
	g.do(name, "hung", "grant", nil)
	g.do(name, "hung", engine.ReadyEarlier, values{engine.KeyStated: "2026-11-09T16:00", "reason": "A power cut"})
	g.do(name, "ha", engine.Confirm, nil)
}

// supplement asks for a drawing, hands the first one back, and gets another.
func (g generator) supplement() {
	const name = "town/supplemented"
	g.openCase(name, "my", engine.Opening{Procedure: "signboard"}, nil)
	g.do(name, "my", "ask", values{engine.KeyLacks: "drawing", "reason": "The drawing is missing"})
	g.do(name, "my", "send", values{"drawing": engine.OnPaper})
	g.do(name, "my", engine.HandBack, values{engine.KeyLacks: "drawing", "reason": "It shows another house"})
	g.do(name, "my", "send", values{"drawing": engine.OnPaper})
}

// mendSlips takes back a request for a drawing after the applicant was told, and voids a permit that was granted twice.
func (g generator) mendSlips() {
	const name = "town/revoked"
	g.openCase(name, "my", engine.Opening{Procedure: "signboard"}, nil)
	g.do(name, "my", "ask", values{engine.KeyLacks: "drawing", "reason": "The drawing is missing"})
	g.wait(15 * time.Minute)
	g.do(name, "my", engine.TakeBack, because("No drawing is needed"))

	for _, name := range []string{"town/original", "town/doubled"} {
		g.openCase(name, "my", engine.Opening{Procedure: "signboard", Applicant: "Kim Văn Đôi"}, nil)
		g.do(name, "my", "pass", values{engine.KeyUnit: "land"})
		g.do(name, "hung", "grant", nil)
		g.wait(time.Minute)
	}
	twice := values{engine.KeyDuplicateOf: g.want.Cases["town/original"], "reason": "Entered twice"}
	g.do("town/doubled", "my", engine.Void, twice)
	g.do("town/doubled", "ha", engine.Confirm, nil)
}

// useOtherOffice leaves one case between its two steps at the survey office, and recalls those of another.
func (g generator) useOtherOffice() {
	for _, name := range []string{"town/at-office", "town/recalled"} {
		g.openCase(name, "my", engine.Opening{Procedure: "boundary"}, nil)
		g.do(name, "hung", "prepare", nil)
	}
	g.nameLastChild("town/at-office", "survey/steps")
	g.do("survey/steps", "tam", "measure", nil)

	steps := g.nameLastChild("town/recalled", "survey/recalled")
	g.do("town/recalled", "son", engine.RecallRequest, values{engine.KeyRequest: steps, "reason": "No answer"})
	g.wait(time.Minute)
}

// changeRequests extends a request for an opinion, which is then answered and reopened, and asks a unit for advice.
func (g generator) changeRequests() {
	const name = "town/consulting"
	g.openCase(name, "my", engine.Opening{Procedure: "signboard"}, nil)
	g.do(name, "my", "consult", nil)
	opinion := g.nameLastChild(name, "survey/opinion")

	later := values{engine.KeyRequest: opinion, engine.KeyDue: "2026-11-16", "reason": "Heavy rain"}
	g.do(name, "my", engine.ExtendRequest, later)
	advice := values{engine.KeyRequest: "works", engine.KeyDue: "2026-11-18", "reason": "Is the wall sound?"}
	g.do(name, "my", engine.AskRequest, advice)
	g.nameLastChild(name, "town/advice")

	g.do("survey/opinion", "tam", "agree", nil)
	g.wait(time.Minute)
	g.do("survey/opinion", "tam", engine.Reopen, because("Agreed by mistake"))
	g.do("survey/opinion", "thu", engine.Confirm, nil)
	g.wait(time.Minute)
}

// applyAndPay files two applications online. The fee of the first is paid, and the second has an upload.
func (g generator) applyAndPay() {
	access := get(signin.New(g.eng, signin.Config{}))
	token := get(access.Operator(i18n.EN).NewServiceToken(g.ctx, "town", portal, 90*24*time.Hour))
	g.want.PortalToken = token.Secret
	g.want.ApplicantSession = get(access.StartApplicantSession(g.ctx, citizen))

	login := applicant.WithLogin(g.eng, &portal, citizen)
	apply := func(name, procedure string, input values) {
		application := applicant.Application{District: "town", Procedure: procedure, Input: input}
		g.want.Cases[name] = get(login.Apply(g.ctx, application)).Number
	}

	apply("town/paid", "archive-search", values{"subject": "The old mill", "phone": "citizen@mail.example"})
	g.do("town/paid", "my", "charge", values{"fee_due": 15000, "reason": "Pay to account 12345678"})
	g.wait(time.Minute)
	bank := &view.Service{Name: "bank", Procedures: []string{"archive-search"}, Tasks: []string{"payment"}}
	payment := engine.Command{Event: "paid", IfMatch: g.read(g.t, "town/paid").ETag, Input: values{"fee_paid": 15000}}
	get(g.eng.As(view.Identity{District: "town", Service: bank}).Do(g.ctx, g.want.Cases["town/paid"], payment))
	g.want.ReceiptCode = get(g.in("town/paid", "my").ReceiptCode(g.ctx, g.want.Cases["town/paid"])).Code

	declaration := get(login.Upload(g.ctx, "declaration.pdf", strings.NewReader("%PDF-1.4 declaration\n")))
	apply("town/reissued", "birth-registration", values{
		"requester": "Lý Thị Mười", "child_name": "Lý Gia Hân", "declaration": declaration.ID,
		"phone": deadAddress,
	})
}

// reissue issues a birth certificate, withdraws it, and issues another.
func (g generator) reissue() {
	const name = "town/reissued"
	issue := func(number string) {
		signed := get(g.in(name, "van").Upload(g.ctx, strings.NewReader("%PDF-1.4 certificate "+number+"\n")))
		g.do(name, "son", "sign", nil)
		g.do(name, "van", "stamped", values{"signed": signed.ID, "result_number": number})
	}

	g.do(name, "my", "accept", nil)
	draft := get(g.in(name, "ha").Upload(g.ctx, strings.NewReader("%PDF-1.4 draft\n")))
	g.do(name, "ha", "submit", values{"personal_number": "001226000002", "draft": draft.ID})
	login := applicant.WithLogin(g.eng, &portal, citizen)
	confirm := get(login.Case(g.ctx, g.want.Cases[name])).Asks[0].Actions[0]
	get(login.Do(g.ctx, g.want.Cases[name], confirm.ID, nil))
	issue("1/2026")

	g.do(name, "my", "reissue", because("The name is misspelt"))
	g.do(name, "ha", "submit", values{"personal_number": "001226000002"})
	issue("2/2026")
	g.wait(time.Minute)
}

// failDeliveries sends a case back. The deliveries of that entry to the town's webhooks and to its desk fail.
func (g generator) failDeliveries() {
	const name = "town/returned"
	for _, url := range []string{rejectingURL, unreachableURL} {
		get(webhook.For(g.in(name, "van")).Add(g.ctx, webhook.Endpoint{URL: url}))
	}
	g.openCase(name, "my", engine.Opening{Procedure: "signboard"}, nil)
	g.do(name, "my", "pass", values{engine.KeyUnit: "land"})
	g.do(name, "hung", "send_back", because("The address is missing"))
}

// deferChild asks the survey office for a child case of a procedure that it does not run.
func (g generator) deferChild() {
	g.openCase("town/deferred", "my", engine.Opening{Procedure: "residence"}, nil, "inquiry")
	g.wait(time.Minute)
}

// changeTown writes the rarer kinds of configuration record, and the entries that follow from them.
func (g generator) changeTown() {
	// The officer who is assigned the case town/passed leaves.
	text := replace(town, ", khoa: [examiner]", "")
	text = replace(text, "{long: [examiner]}", "{long: {login: long@town.example, roles: [examiner]}}")
	text = replace(text, "Xã Mới | New commune", "Phường Mới | New ward")
	text = replace(text, "    head: son\n", "    head: son\n    succeeds: [\"hamlet:hall\"]\n")
	text += "continues: [hamlet]\n"
	g.load(text+"revision: 1\n", admin.LoadOptions{})

	// A closure that is entered late retracts the expiries of the day before.
	text += "closures:\n  - {date: \"2026-11-09\", title: Bão | Storm}\n"
	g.load(text+"revision: 2\n", admin.LoadOptions{})

	// These are the calendar's own hours, so only its description changes.
	text += "sessions: [{days: mon-fri, hours: [\"08:00-12:00\", \"13:00-17:00\"]}]\n"
	g.load(text+"revision: 3\n", admin.LoadOptions{})
}

// load loads a district's file as the operator.
func (g generator) load(text string, options admin.LoadOptions) {
	get(admin.For(g.eng.Operator()).LoadDistricts(g.ctx, []source.File{{Name: "district.yaml", Text: []byte(text)}}, options))
	g.wait(time.Minute)
}

// nameLastChild waits for the latest child of a case to open, and names it. It returns the name of its request.
func (g generator) nameLastChild(parent, name string) string {
	g.wait(time.Minute)
	children := g.read(g.t, parent).Children
	last := children[len(children)-1]
	g.want.Cases[name] = last.Number
	return last.Name
}

// townTransitions has a transition for every open case of the province north.
var townTransitions = []transition{
	{Case: "town/late", Officer: "my", Event: "pass", Values: values{engine.KeyUnit: "land"}},
	{Case: "town/lifted", Officer: "my", Event: "pass", Values: values{engine.KeyUnit: "land"}},
	{Case: "town/successor", Officer: "my", Event: "pass", Values: values{engine.KeyUnit: "land"}},
	{Case: "town/passed", Officer: "hung", Event: "grant"},
	{Case: "town/extended", Officer: "hung", Event: "grant"},
	{Case: "town/postponed", Officer: "my", Event: "postpone", Values: values{"visit_on": "2026-11-18"}},
	{Case: "town/supplemented", Officer: "my", Event: "supplied"},
	{Case: "town/revoked", Officer: "my", Event: "pass", Values: values{engine.KeyUnit: "land"}},
	{Case: "survey/steps", Officer: "thu", Event: "confirm"},
	{Case: "town/at-office", Officer: "son", Event: "sign"},
	{Case: "town/recalled", Officer: "my", Event: "measure"},
	{Case: "town/advice", Officer: "long", Event: "agree"},
	{Case: "survey/opinion", Officer: "tam", Event: "agree"},
	{Case: "town/consulting", Officer: "my", Event: "give_up"},
	{Case: "town/returned", Officer: "my", Event: "consult"},
	{Case: "town/deferred", Officer: "my", Event: "withdraw"},
	{Case: "town/paid", Officer: "my", Event: "send", Values: values{"copies": engine.OnPaper}},
	{Case: "town/reissued", Officer: "my", Event: "give_result"},
}
