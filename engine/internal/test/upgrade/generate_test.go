package upgrade

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/notification/webhook"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
)

const annexTable = `1. Cấp lại giấy phép (Mã TTHC: 1.000001)
TT;Nội dung công việc;Trách nhiệm;Thời gian
B1;Tiếp nhận;Bộ phận Một cửa;0,5 ngày
B2;Thẩm định;Chuyên viên Phòng Tư pháp;3,5 ngày
B3;Ký duyệt;Chủ tịch UBND xã;1 ngày
Tổng thời gian;;;05 ngày làm việc
`

const marketStall = `language: 1
procedure: market-stall
version: 1
title: Cấp phép quầy hàng | Permit for a market stall
legal: {basis: [Quy chế chợ]}
roles:
  one_stop: Một cửa | One-stop desk
  inspector: Thanh tra | Inspector
timers:
  legal: {title: Thời hạn | Time limit, within: 10 working days, basis: [Quy chế chợ]}
open: {title: Nộp | File, by: one_stop, to: check}
states:
  check:
    owner: one_stop
    duty: Kiểm tra | Check
    within: 1 working hour
    transitions:
      ask: {title: Xin ý kiến | Ask, to: consult}
  consult:
    owner: one_stop
    duty: Chờ ý kiến | Await the opinion
    waits_for: child
    within: 5 working days
    opens:
      safety: {at: inspector, within: 3 working days}
    transitions:
      answered: {title: Đủ ý kiến | Answered, after: all children, choose: [{when: children.safety.state == 'objected', to: check}, {to: granted}]}
      give_up: {title: Thôi chờ | Stop waiting, to: check}
  granted: {title: Đã cấp | Granted, outcome: done}
`

// quickStamp is a procedure with a limit of one hour. Within a day, the mere passing of time adds a party to its
// finding.
const quickStamp = `language: 1
procedure: quick-stamp
version: 1
title: Đóng dấu | Stamp
legal: {basis: [Quy chế]}
roles: {one_stop: Một cửa | One-stop desk}
timers:
  legal: {title: Thời hạn | Time limit, within: 1 working hour, basis: [Quy chế]}
open: {title: Nộp | File, by: one_stop, to: check}
states:
  check: {owner: one_stop, duty: Kiểm tra | Check, within: 1 working hour, transitions: {stamp: {title: Dấu | Stamp, to: done}}}
  done: {title: Xong | Done, outcome: done}
`

const ward = `language: 1
district: ward
title: Phường Mẫu | Sample ward
code: H99.01
calendar: vietnam
units:
  leaders:
    title: Lãnh đạo | Leaders
    level: commune
    head: huong
    officers:
      huong: {name: Nguyễn Thị Hương, roles: [signer, decider]}
      yen: {name: Phạm Thị Yến, roles: [clerk, administrator]}
  desk:
    title: Một cửa | One-stop desk
    level: commune
    parent: leaders
    head: an
    officers:
      an: {name: Nguyễn Văn An, email: an@ward.example, roles: [one_stop]}
      binh: {name: Trần Thanh Bình, login: binh, email: binh@ward.example, roles: [one_stop]}
  justice:
    title: Tư pháp | Justice
    level: commune
    parent: leaders
    head: chi
    officers:
      chi: {name: Lê Thị Chi, email: chi@ward.example, roles: [officer]}
  inspection:
    title: Thanh tra | Inspection
    level: commune
    parent: leaders
    head: oanh
    officers:
      oanh: {name: Phan Thị Oanh, roles: [reception, inspector]}
      phuc: {name: Đinh Văn Phúc, roles: [officer]}
      quang: {name: Tạ Văn Quang, roles: [auditor]}
roles:
  administrator: [leaders]
  signer: [leaders]
  decider: [leaders]
  clerk: [leaders]
  one_stop: [desk]
  van_phong: [justice]
  tu_phap: [justice]
  reception: [inspection]
  inspector: [inspection]
procedures:
  birth-bundle: {}
  birth-registration: {}
  record-answer: {}
  denunciation: {}
  licence: {}
  market-stall: {}
  quick-stamp: {}
`

const verificationRequest = `language: 1
procedure: verification-request
version: 1
title: Xác minh theo đề nghị của UBND cấp xã khác | Verification asked for by another commune
sector: Nội bộ và phối hợp | Internal work
legal:
  basis: ["Nghị định 123/2015/NĐ-CP: Điều 22 (trả lời trong 3 ngày làm việc)"]
  source: Cổng Dịch vụ công quốc gia, thủ tục 1.001193, bản lưu ngày 18/7/2026
  unverified: [im lặng không phải là đồng ý hay từ chối]
roles:
  verifier: Ủy ban nhân dân nơi được hỏi | The commune that is asked
documents:
  inquiry: Văn bản đề nghị xác minh | Request for verification
  reply: Văn bản trả lời | Reply
timers:
  answer:
    title: Thời hạn trả lời | Time limit to answer
    basis: ["Nghị định 123/2015/NĐ-CP"]
    within: 3 working days
    warn_at: [1 working day before]
open: {title: Hỏi | Ask, by: parent, needs: [inquiry], to: asked}
states:
  asked:
    national_status: 4
    owner: verifier
    duty: "Tra cứu, trả lời nơi hỏi | Look it up, answer"
    within: 3 working days
    transitions:
      confirm: {title: Xác nhận | Confirm, needs: [reply], issues: notice, to: confirmed}
      cannot: {title: Không xác minh được | Cannot be verified, needs: [reply, reason], issues: notice, to: unknown}
      silence: {title: Không trả lời | No answer, after: expiry, to: silent}
      recall: {title: Nơi hỏi không cần nữa | No longer needed, by: parent, to: recalled}
  confirmed: {title: Đã xác nhận | Confirmed, outcome: done, national_status: 10}
  unknown: {title: Không xác minh được | Could not be verified, outcome: refused, national_status: 8}
  silent: {title: Không trả lời trong hạn | Not answered in time, outcome: lapsed, national_status: 8}
  recalled: {title: Đã thu hồi | Recalled, outcome: cancelled, national_status: 8}
`

const listWard = `language: 1
district: list-ward
title: Phường Bến Cỏ | Ben Co ward
calendar: vietnam
units:
  office:
    title: Văn phòng | Office
    level: commune
    head: mai
    officers:
      mai: {name: Bùi Thị Mai, roles: [administrator, verifier]}
roles:
  administrator: [office]
  verifier: [office]
procedures:
  verification-request: {}
`

type values = map[string]any

// generator writes a fixture with today's code. It stops at the first error, and says which step failed.
type generator struct {
	*installation
	t   *testing.T
	ctx context.Context
}

// generate writes the fixture of a store into a new folder, and returns the folder.
func generate(t *testing.T, b backend) string {
	dir := t.TempDir()
	address, dump := b.source(t)
	f := fixture{backend: b, dir: dir, attachments: filepath.Join(dir, "attachments")}
	f.checkpoints = folder.Checkpoints(filepath.Join(dir, "seals"))
	f.want = expected{Cases: map[string]string{}, States: map[string]string{}}
	g := generator{installation: &installation{fixture: f, receiver: &receiver{}}, t: t, ctx: t.Context()}

	g.connect(address)
	g.fill()
	g.recordReports()
	g.saveCopies()
	check(g.store.Close())
	check(os.WriteFile(filepath.Join(dir, b.dumpName), gzipped(t, dump()), 0o644))

	// The fixture is saved. Continue, and record the results that this version gives for the next commands.
	g.connect(address)
	g.moveOn()
	check(g.store.Close())
	text := get(json.MarshalIndent(g.want, "", "  "))
	check(os.WriteFile(filepath.Join(dir, "expected.json"), append(text, '\n'), 0o644))
	return dir
}

func (g generator) connect(address string) {
	g.store = get(g.open(g.t, address))
	g.openEngine(g.t)
	check(admin.MarkAttachments(g.ctx, g.eng, false))
}

// recordReports records what the engine says about the filled database.
func (g generator) recordReports() {
	verdict := get(g.replay(g.t, g.store))
	g.want.Fingerprint = verdict.Fingerprint
	g.want.Attachments = verdict.Attachments
	g.want.Delivered = g.receiver.got

	for name := range g.want.Cases {
		g.want.States[name] = g.state(g.t, name)
	}
}

// fill writes all that the fixture holds, from Monday 9 November 2026 to the next morning.
func (g generator) fill() {
	operator := g.eng.Operator()
	check(g.eng.Advance(g.ctx, time.Date(2026, 11, 9, 1, 0, 0, 0, time.UTC)))
	access := get(signin.New(g.eng, signin.Config{}))
	get(access.NewSetupLink(g.ctx))
	imported := get(annex.Read(g.ctx, []byte(annexTable), annex.Options{Lang: i18n.EN, Decision: "15/QĐ-UBND ngày 05/01/2026"})).Procedures[0]
	licence := replace(string(imported.Text), imported.Name, "licence")
	publish := func(text string) {
		get(admin.For(operator).Publish(g.ctx, source.File{Name: "licence.yaml", Text: []byte(text)}))
	}
	publish(replace(licence, "Cấp lại giấy phép", "Cấp lại giấy phép bị mất"))
	publish(marketStall)
	publish(quickStamp)
	publish(verificationRequest)
	get(admin.For(operator).LoadDistricts(g.ctx, []source.File{{Name: "list-ward.yaml", Text: []byte(listWard)}}, admin.LoadOptions{}))
	get(admin.For(operator).LoadDistricts(g.ctx, []source.File{{Name: "ward.yaml", Text: []byte(ward)}}, admin.LoadOptions{}))
	g.wait(time.Minute)

	// The approval does not name this webhook, and so suspends it.
	get(webhook.For(operator.InDistrict("list-ward")).Add(g.ctx, webhook.Endpoint{URL: unreachableURL}))
	g.wait(time.Minute)
	get(backup.BeginEpoch(g.ctx, g.eng, "list-ward"))
	g.wait(time.Minute)
	get(admin.For(operator).Approve(g.ctx, ""))
	g.wait(time.Minute)

	hook := get(webhook.For(g.as("yen")).Add(g.ctx, webhook.Endpoint{URL: webhookURL}))
	g.want.WebhookSecret = fmt.Sprintf("%x", sha256.Sum256([]byte(hook.Secret)))
	g.receiver.webhookSecret = g.want.WebhookSecret
	check(g.eng.On(g.ctx, "archive", g.receiver.handle))
	get(notification.For(g.as("chi")).SetSettings(g.ctx, notification.NotificationSettings{Topics: []view.Topic{view.TopicDigest}, Language: i18n.EN}))
	g.want.Token = get(access.Operator(i18n.EN).NewToken(g.ctx, "ward", "binh", 90*24*time.Hour)).Secret
	link := get(access.Operator(i18n.EN).Invite(g.ctx, "ward", "binh", "https://ward.example")).Address
	get(access.SetPassword(g.ctx, link[strings.LastIndexAny(link, "/=#")+1:], "", "seven herons cross the river", ""))

	g.openCase("imported", "an", engine.Opening{Procedure: "licence", Key: "26/00123"}, nil)
	g.openCase("ended", "an", engine.Opening{Procedure: "licence"}, nil)
	g.do("ended", "an", "withdraw", nil)
	g.do("ended", "an", engine.Erase, nil)
	publish(replace(replace(licence, "version: 1", "version: 2"), "3,5 ngày", "3 ngày"))
	get(admin.For(operator).Adopt(g.ctx, admin.Adoption{Procedure: "licence", Version: 2}))
	g.wait(time.Minute)
	g.openCase("withdrawn-version", "an", engine.Opening{Procedure: "licence"}, nil)
	g.wait(time.Minute)
	get(admin.For(operator).Adopt(g.ctx, admin.Adoption{Procedure: "licence", Version: 2, Withdraw: true}))
	publish(replace(replace(licence, "version: 1", "version: 3"), "tham_dinh", "xem_xet"))
	get(admin.For(operator).Adopt(g.ctx, admin.Adoption{Procedure: "licence", Version: 3}))
	g.wait(time.Minute)
	g.openCase("migrated", "an", engine.Opening{Procedure: "licence"}, nil)
	g.do("migrated", "an", "tiep_nhan", nil)
	g.wait(time.Minute)
	get(admin.For(operator).Adopt(g.ctx, admin.Adoption{Procedure: "licence", Version: 3, Withdraw: true}))
	g.wait(time.Minute)
	get(g.as("yen").Migrate(g.ctx, engine.Migration{
		Procedure: "licence", From: 3, To: 1, States: map[string]string{"xem_xet": "tham_dinh"}, Reason: "Version 3 was published by mistake",
	}))
	g.openCase("flagged", "an", engine.Opening{Procedure: "quick-stamp"}, nil)
	g.wait(time.Hour)

	birth, documents := engine.Opening{Procedure: "birth-registration"}, []string{"declaration", "birth_notice"}
	g.openCase("corrected", "an", birth, values{"requester": "Lê Văn Tám", "child_name": "Lê Minh Ann"}, documents...)
	g.do("corrected", "an", engine.Correct, values{"child_name": "Lê Minh Anh", "reason": "A typing error"})
	g.openCase("reopened", "an", birth, values{"requester": "Vũ Thị Sáu", "child_name": "Vũ Gia Bảo"}, documents...)
	g.do("reopened", "an", "decline", values{"reason": "The wrong ward"})
	g.wait(time.Hour)
	g.do("reopened", "an", engine.Reopen, values{"reason": "Declined by mistake"})
	g.do("reopened", "huong", engine.Confirm, nil)
	denunciation := engine.Opening{Procedure: "denunciation"}
	denunciation.Exclude = []string{"chi", "huong"}
	g.openCase("confidential", "oanh", denunciation,
		values{"denouncer": "Đỗ Văn Kín", "accused": "Hồ Văn Mỗ", "several_places": "false"}, "denunciation")
	get(g.as("oanh").Do(g.ctx, g.want.Cases["confidential"], engine.Command{
		Event: engine.Admit,
		Input: map[string]any{"officer": "phuc", "reason": "A second inspector"},
	}))
	g.do("confidential", "oanh", engine.Exclude, values{"officer": "binh", "reason": "A relative of the accused"})
	g.do("confidential", "quang", engine.LiftExclusion, values{"officer": "huong", "reason": "She is not involved"})
	g.openCase("objection", "an", engine.Opening{Procedure: "market-stall"}, nil)
	g.do("flagged", "binh", engine.Claim, nil)
	g.foundTown()
	g.foundProvince()
	g.foundHarbour()
	g.checkpoint()

	g.wait(22 * time.Hour)
	g.do("flagged", "binh", "stamp", nil)
	g.askTwice()
	g.voidAndReplace()
	g.closeYesterday()
	g.fillTown()
	g.refile()
	g.fillHarbour()
	g.confirmClock()
	g.leaseTasks()
	surveyAudit := audit.For(operator.InDistrict("survey"))
	get(surveyAudit.Request(g.ctx))
	planned := replace(get(admin.For(g.as("yen")).DistrictFile(g.ctx)).File, "      binh:", "      cuc: {name: Mai Thị Cúc, roles: [one_stop]}\n      binh:")
	files := []source.File{{Name: "ward.yaml", Text: []byte(planned)}}
	get(admin.For(g.as("yen")).LoadDistricts(g.ctx, files, admin.LoadOptions{On: calendar.DateOf(2026, 11, 12)}))

	for _, name := range []string{"bundle-filed", "bundle-accepted", "bundle-in-birth"} {
		g.openCase(name, "an", engine.Opening{Procedure: "birth-bundle"}, values{
			"requester": "Ngô Thị Bảy", "child_name": "Ngô An Nhiên", "online": "false", "must_verify": "false",
			"wants_identity_card": "true",
		}, documents...)
	}
	g.do("bundle-in-birth", "an", "accept", nil)
	g.wait(time.Minute)
	g.want.Cases["birth-part"] = get(operator.InDistrict("ward").Case(g.ctx, g.want.Cases["bundle-in-birth"])).Children[0].Number
	g.openCase("parked", "an", birth, values{"requester": "Hà Văn Chín", "child_name": "Hà Thu Thủy"}, documents...)
	g.receiver.refused = g.want.Cases["parked"]
	g.failDeliveries()
	g.stopWebhook()
	g.wait(time.Minute)
	check(g.as("an").SaveDraft(g.ctx, g.want.Cases["parked"], "decline", map[string][]string{"reason": {"Half a sentence"}}))
	get(access.Operator(i18n.EN).Invite(g.ctx, "ward", "binh", "https://ward.example")) // first, because it signs binh out
	session, _, err := access.SignIn(g.ctx, signin.Credentials{Login: "binh", Password: "seven herons cross the river"})
	g.want.Session = get(session, err)

	// No background work follows, so the fixture has this bundle's first part still unopened, and the transition still
	// undelivered.
	g.do("bundle-accepted", "an", "accept", nil)
	g.recordLeave()
	get(surveyAudit.Request(g.ctx))
	g.checkpoint()
}

// askTwice leaves a case in its second round of opinions, while the objection from the first round is still effective.
func (g generator) askTwice() {
	g.do("objection", "an", "ask", nil)
	g.nameLastChild("objection", "objection.1")
	g.do("objection.1", "oanh", "object", values{"reason": "The stall blocks an exit"})
	g.wait(time.Minute)
	g.do("objection", "an", "ask", nil)
	g.nameLastChild("objection", "objection.2")
}

// voidAndReplace enters a case that was received earlier on paper, voids it, and opens a replacement that takes over
// its timer.
func (g generator) voidAndReplace() {
	g.openCase("voided", "binh", engine.Opening{Procedure: "licence", Received: "2026-11-05T09:00"}, values{"reason": "From the paper register"})
	g.do("voided", "binh", "tiep_nhan", nil)
	g.do("voided", "binh", engine.Void, values{"reason": "Entered by mistake"})
	g.do("voided", "chi", engine.Confirm, nil)
	g.openCase("replacement", "binh", engine.Opening{Procedure: "licence", Applicant: "Applicant of voided", Follows: g.want.Cases["voided"]}, nil)
}

// closeYesterday records a closure for the previous day. It affects a step of the case "objection" that had ended late.
func (g generator) closeYesterday() {
	yen := admin.For(g.as("yen"))
	text := get(yen.DistrictFile(g.ctx)).File + "closures:\n  - {date: \"2026-11-09\", title: Bão | Storm}\n"
	get(yen.LoadDistricts(g.ctx, []source.File{{Name: "ward.yaml", Text: []byte(text)}}, admin.LoadOptions{}))
	g.wait(time.Minute)
}

// confirmClock writes what [admin.Client.ConfirmClock] does. That call would refuse, since a virtual clock never jumps.
func (g generator) confirmClock() {
	now := get(g.eng.Now(g.ctx))
	gap := configlog.Gap{From: now.Add(-time.Minute), To: now}
	records := func(s *configlog.State, at time.Time) ([]configlog.Record, error) {
		return s.RecordsForGap(gap, configlog.CommandLine, at)
	}

	ctx, call, err := apicall.Begin(g.ctx, apicall.Unwrap(g.eng.Operator()), apicall.Change)
	check(err)
	get(call.Districts.AppendAt(ctx, "list-ward", now, records))
	check(call.Node.Clock.Trust(ctx, now))
}

// moveOn makes a transition in every open case, and records the resulting states.
func (g generator) moveOn() {
	g.receiver.refused = ""
	check(g.eng.RunOnce(g.ctx))
	wardTransitions := []transition{
		{Case: "imported", Officer: "an", Event: "tiep_nhan"},
		{Case: "withdrawn-version", Officer: "an", Event: "tiep_nhan"},
		{Case: "migrated", Officer: "chi", Event: "tham_dinh"},
		{Case: "corrected", Officer: "an", Event: "accept"},
		{Case: "reopened", Officer: "an", Event: "accept"},
		{Case: "parked", Officer: "an", Event: "accept"},
		{Case: "confidential", Officer: "oanh", Event: "propose"},
		{Case: "bundle-filed", Officer: "an", Event: "accept"},
		{Case: "bundle-accepted", Officer: "an", Event: "withdraw"},
		{Case: "birth-part", Officer: "chi", Event: "submit", Values: values{"personal_number": "001226000001"}},
		{Case: "birth-part", Officer: "huong", Event: "sign"},
		{Case: "birth-part", Officer: "yen", Event: "stamped"},
		{Case: "bundle-in-birth", Officer: "an", Event: "give_early"},
		{Case: "replacement", Officer: "an", Event: "tiep_nhan"},
		{Case: "objection", Officer: "an", Event: "give_up"},
		{Case: "objection.2", Officer: "oanh", Event: "agree"},
		{Case: "task-failed", Officer: "an", Event: "searched"},
		{Case: "task-leased", Officer: "an", Event: "take_over"},
	}
	for _, m := range slices.Concat(wardTransitions, townTransitions, harbourTransitions, fleetTransitions) {
		g.do(m.Case, m.Officer, m.Event, m.Values)
		check(g.eng.RunOnce(g.ctx))
		m.State = g.state(g.t, m.Case)
		g.want.Transitions = append(g.want.Transitions, m)
	}
}

func (g generator) wait(d time.Duration) {
	check(g.eng.Advance(g.ctx, get(g.eng.Now(g.ctx)).Add(d)))
	check(g.eng.RunOnce(g.ctx))
}

// openCase opens a case with one attachment for each of the documents.
func (g generator) openCase(name, officer string, o engine.Opening, v values, documents ...string) {
	o.Applicant = cmp.Or(o.Applicant, "Applicant of "+name)
	o.Input = values{}
	maps.Copy(o.Input, v)
	for _, d := range documents {
		o.Input[d] = get(g.in(name, officer).Upload(g.ctx, strings.NewReader("%PDF-1.4 "+d+" of "+name+"\n"))).ID
	}
	g.want.Cases[name] = get(g.in(name, officer).OpenCase(g.ctx, o)).Number
}

func (g generator) do(name, officer, event string, v values) {
	cmd := engine.Command{Event: event, Input: v}
	if event == engine.Erase {
		cmd.Input = values{"field": engine.ActorApplicant, "reason": "On request"}
	}
	if _, err := g.in(name, officer).Do(g.ctx, g.want.Cases[name], cmd); err != nil {
		g.t.Fatalf("%s by %s in %s: %v", event, officer, name, err)
	}
}

// checkpoint takes and stores a checkpoint of each district, as a witness would.
func (g generator) checkpoint() {
	check(os.MkdirAll(string(g.checkpoints), 0o755))
	checkpointer := audit.NewCheckpointer(g.eng)
	for _, district := range get(checkpointer.Logs(g.ctx)).Districts {
		last := get(g.checkpoints.Last(district))
		sent := get(checkpointer.Checkpoint(g.ctx, district, audit.CheckpointSizes{Entries: last.Log.N, Records: last.ConfigLog.N}))
		kept := checkpoint.Kept{Signed: get(checkpoint.Parse(sent.Signed)), Received: get(g.eng.Now(g.ctx))}
		get(g.checkpoints.Keep(kept, &checkpoint.Consistency{Log: sent.Proof, ConfigLog: sent.ConfigLogProof}))
	}
}

func replace(text, old, with string) string {
	if !strings.Contains(text, old) {
		panic("no " + old + " in\n" + text)
	}
	return strings.ReplaceAll(text, old, with)
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func get[T any](v T, err error) T {
	check(err)
	return v
}
