//go:build ignore

// This program writes the fixtures in this folder. It compiles only against release 0.2.0;
// see ../../README.md.
package main

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/attachmentfolder"
	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/adapters/sealfolder"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/seal"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// marketStall has what no built-in procedure has: a clock that pauses for a supplement, an extension
// that does not name the step, and a posting that an officer ends.
const marketStall = `language: 1
procedure: market-stall
version: 1
title: Cấp chỗ bán hàng ở chợ | Market stall
legal: {basis: [Quy chế chợ]}
roles:
  one_stop: Một cửa | One-stop desk
  market: Quản lý chợ | Market officer
  signer: Lãnh đạo | Leader
documents:
  plan: Sơ đồ quầy | Plan of the stall
clocks:
  legal:
    title: Thời hạn giải quyết | Time limit to decide
    basis: [Quy chế chợ]
    within: 5 working days
    paused_in: [supplement, posting]
open: {title: Nộp | File, by: one_stop, needs: ["plan?"], issues: receipt, to: examine}
states:
  examine:
    owner: market
    duty: Thẩm định | Examine the application
    within: as legal
    moves:
      request_supplement: {title: Yêu cầu bổ sung | Ask for what is missing, needs: [reason, lacks], at_most: 1, issues: supplement_request, to: supplement}
      verify: {title: Kéo dài để xác minh | More time to verify, needs: [reason], at_most: 1, extends: {legal: 10 working days}}
      post: {title: Niêm yết | Post it, to: posting}
      submit: {title: Trình ký | Submit for signature, to: sign}
  supplement:
    owner: one_stop
    duty: Chờ bổ sung | Follow up what is missing
    waits_for: applicant
    within: 30 days
    moves:
      supplied: {title: Đã bổ sung | Supplied, by: [applicant, one_stop], needs: [plan], to: examine}
      lapse: {title: Không bổ sung | Never supplied, after: expiry, to: lapsed}
  posting:
    owner: market
    duty: Niêm yết 15 ngày | Keep it posted for 15 days
    waits_for: date
    within: 15 days
    moves:
      posted: {title: Hết niêm yết | The posting is over, to: sign}
  sign:
    owner: signer
    duty: Ký | Sign the result or send it back
    within: 1 working day
    moves:
      sign: {title: Ký | Sign, issues: result, to: granted}
      send_back: {title: Trả lại | Send back, needs: [reason], sends_back: true, to: examine}
  granted: {title: Đã cấp | Granted, outcome: done}
  lapsed: {title: Hết hạn bổ sung | Lapsed, outcome: lapsed}
`

// roadWorks asks both offices again in every round. The built-in building permit asks only in the first.
const roadWorks = `language: 1
procedure: road-works
version: 1
title: Cấp phép đào đường | Permit for road works
legal: {basis: [Quy chế đào đường]}
roles:
  one_stop: Một cửa | One-stop desk
  officer@kinh_te: Chuyên viên kinh tế | Officer of the economic division
  fire_police: Cảnh sát phòng cháy | Fire police
  infrastructure: Chủ hạ tầng | Owner of the infrastructure
documents:
  application: Đơn | Application
clocks:
  legal: {title: Thời hạn giải quyết | Time limit to decide, basis: [Quy chế đào đường], within: 30 working days}
open: {title: Nộp | File, by: one_stop, needs: [application], issues: receipt, to: examine}
states:
  examine:
    owner: officer@kinh_te
    duty: Thẩm định | Examine the application
    within: 3 working days
    moves:
      ask: {title: Lấy ý kiến | Ask for opinions, to: consult}
  consult:
    owner: officer@kinh_te
    duty: Chờ ý kiến | Follow up the offices that were asked
    waits_for: child
    within: 15 days
    opens:
      fire: {procedure: consultation, at: fire_police, with: {question: application}}
      network: {procedure: consultation, at: infrastructure, with: {question: application}}
    moves:
      answered: {title: Đã đủ ý kiến | All have answered, after: all children, to: decide}
      revise: {title: Sửa phương án | Revise the plan, needs: [reason], sends_back: true, to: examine}
  decide:
    owner: officer@kinh_te
    duty: Quyết định | Decide
    within: 5 working days
    moves:
      grant: {title: Cấp phép | Grant, when: "!('refused' in outcomes)", issues: result, to: granted}
      refuse: {title: Từ chối | Refuse, needs: [reason], issues: refusal, to: refused}
  granted: {title: Đã cấp | Granted, outcome: done}
  refused: {title: Đã từ chối | Refused, outcome: refused}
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
      huong: {name: Nguyễn Thị Hương, roles: [signer, decider, dialogue_host]}
      yen: {name: Phạm Thị Yến, roles: [clerk, administrator]}
  desk:
    title: Một cửa | One-stop desk
    level: commune
    parent: leaders
    head: an
    officers:
      an: {name: Nguyễn Văn An, roles: [one_stop]}
      binh: {name: Trần Thanh Bình, roles: [one_stop, reception]}
  economy:
    title: Kinh tế | Economic division
    level: commune
    parent: leaders
    head: dung
    officers:
      dung: {name: Hoàng Văn Dũng, roles: [head]}
      giang: {name: Võ Thị Giang, roles: [officer, market]}
  society:
    title: Văn hóa - Xã hội | Division of social affairs
    level: commune
    parent: leaders
    head: khanh
    officers:
      khanh: {name: Đặng Văn Khánh, roles: [head]}
      lan: {name: Bùi Thị Lan, roles: [officer]}
  inspection:
    title: Thanh tra | Inspection
    level: commune
    parent: leaders
    head: oanh
    officers:
      oanh: {name: Phan Thị Oanh, roles: [inspector]}
  fire:
    title: Cảnh sát phòng cháy | Fire police
    level: commune
    parent: leaders
    head: quang
    officers:
      quang: {name: Lý Văn Quang, roles: [fire_police, consulted]}
  utilities:
    title: Hạ tầng | Utilities
    level: commune
    parent: leaders
    head: son
    officers:
      son: {name: Trịnh Văn Sơn, roles: [infrastructure, consulted]}
roles:
  administrator: [leaders]
  signer: [leaders]
  decider: [leaders]
  dialogue_host: [leaders]
  clerk: [leaders]
  one_stop: [desk]
  reception: [desk]
  market: [economy]
  kinh_te: [economy]
  van_hoa_xa_hoi: [society]
  inspector: [inspection]
  fire_police: [fire]
  infrastructure: [utilities]
  consulted: [fire, utilities]
procedures:
  consultation: {}
  first-complaint: {}
  house-construction-permit: {}
  market-stall: {}
  road-works: {}
  social-allowance: {}
`

const saturdayWard = `language: 1
district: saturday-ward
title: Phường Chợ Phiên | Cho Phien ward
code: H99.02
calendar: vietnam
sessions:
  - {days: mon-fri, hours: ["08:00-12:00", "13:00-17:00"]}
  - {days: sat, hours: ["08:00-12:00"]}
units:
  office:
    title: Văn phòng | Office
    level: commune
    head: mai
    officers:
      mai: {name: Bùi Thị Mai, roles: [administrator, signer]}
      nam: {name: Tạ Văn Nam, roles: [one_stop, market]}
roles:
  administrator: [office]
  signer: [office]
  one_stop: [office]
  market: [office]
procedures:
  market-stall: {}
`

type values = map[string]string

var ctx = context.Background()

func main() {
	out := os.Args[1]
	if _, err := os.Stat(filepath.Join(out, "postgres", "expected.json")); err == nil {
		panic("this folder already has its fixtures")
	}
	tmp := must(os.MkdirTemp("", "fixture"))
	defer os.RemoveAll(tmp)

	file := filepath.Join(tmp, "motcua.db")
	write(filepath.Join(out, "sqlite"), filepath.Join(tmp, "sqlite"), "motcua.db.gz", func() store.Store {
		return must(sqlite.Open(ctx, sqlite.Config{Path: file, Mode: sqlite.Create, Virtual: true}))
	}, func() []byte { return must(os.ReadFile(file)) })

	cluster := must(pgtest.NewCluster())
	defer cluster.Close()
	url := cluster.Address("postgres")
	write(filepath.Join(out, "postgres"), filepath.Join(tmp, "postgres"), "dump.sql.gz", func() store.Store {
		return must(postgres.Open(ctx, postgres.Config{URL: url, Mode: postgres.Create, Virtual: true}))
	}, func() []byte {
		dump := must(exec.Command(cluster.Tool("pg_dump"), "--inserts", "--no-owner", "--exclude-table-data=motcua.server", url).Output())
		return regexp.MustCompile(`(?m)^(\\(un)?restrict|-- Dumped) .*\n`).ReplaceAll(dump, nil)
	})
}

// write builds one fixture in the folder out. open opens its store, and dump returns the closed store's content.
func write(out, attachments, dumpName string, open func() store.Store, dump func() []byte) {
	check(os.RemoveAll(out)) // what a failed run has left
	f := &fixture{out: out, Cases: values{}, Districts: values{}, Standings: map[string]standing{}, Findings: map[string][]finding{}}
	f.open(open(), attachments)
	f.fill()

	verdict := must(audit.Sealed(ctx, f.store, attachmentfolder.New(attachments), f.seals(), procedures.Calendar))
	if !verdict.OK {
		panic(verdict.FirstDiscrepancy.Message.In(i18n.EN))
	}
	f.Fingerprint = verdict.Fingerprint
	f.Attachments = verdict.Attachments
	for name := range f.Cases {
		f.Standings[name] = f.standing(name)
		f.Findings[name] = f.findings(name)
	}
	check(f.store.Close())

	var packed bytes.Buffer
	w := must(gzip.NewWriterLevel(&packed, gzip.BestCompression))
	must(w.Write(dump()))
	check(w.Close())
	check(os.WriteFile(filepath.Join(out, dumpName), packed.Bytes(), 0o644))
	check(os.CopyFS(filepath.Join(out, "attachments"), os.DirFS(attachments)))

	// The fixture is saved. Go on, and record the commands that finish its cases.
	f.open(open(), attachments)
	f.finish()
	check(f.store.Close())
	text := must(json.MarshalIndent(f, "", "  "))
	check(os.WriteFile(filepath.Join(out, "expected.json"), append(text, '\n'), 0o644))
}

// fixture builds a store. Its exported fields are expected.json, which ../../../open_cases_test.go describes.
type fixture struct {
	Fingerprint string
	Attachments int64
	Cases       values
	Districts   values
	Standings   map[string]standing
	Findings    map[string][]finding
	Finish      []command

	out   string
	store store.Store
	eng   *engine.Engine
	sent  []command // the commands that do has sent
}

type standing struct {
	Procedure string
	State     string
	Outcome   *string `json:",omitempty"`
	Unit      string  `json:",omitempty"`
	Officer   *string `json:",omitempty"`
	Due       *time.Time
	Overdue   bool
	Limits    map[string]limit
}

type limit struct {
	Due     *time.Time
	First   *time.Time
	Running bool
	Paused  bool
	Overdue bool
}

type finding struct {
	Indicator string
	Entries   []int64
	Parties   []string
	Answers   []answer `json:",omitempty"`
}

type answer struct {
	Seq     int64
	Officer string
	Text    string
}

type command struct {
	At        time.Time
	Case      string
	Officer   string
	Event     string
	Values    values `json:",omitempty"`
	Documents values `json:",omitempty"`
}

func (f *fixture) open(s store.Store, attachments string) {
	f.store = s
	f.eng = must(engine.Open(ctx, engine.Config{
		Store: s, Attachments: attachmentfolder.New(attachments), Procedures: procedures.Load, Calendars: procedures.Calendar,
		Language: i18n.EN,
	}))
	check(admin.MarkAttachments(ctx, f.eng, false))
}

// fill writes all that the fixture holds, from Monday 2 November 2026 to Tuesday 17 November.
func (f *fixture) fill() {
	f.advance(2, 7)
	operator := admin.For(f.eng.Operator())
	must(operator.Publish(ctx, engine.File{Name: "market-stall.yaml", Text: []byte(marketStall)}))
	must(operator.Publish(ctx, engine.File{Name: "road-works.yaml", Text: []byte(roadWorks)}))
	must(operator.LoadDistrict(ctx, engine.File{Name: "ward.yaml", Text: []byte(ward)}, admin.LoadOptions{}))
	must(operator.LoadDistrict(ctx, engine.File{Name: "saturday-ward.yaml", Text: []byte(saturdayWard)}, admin.LoadOptions{}))

	f.advance(2, 9)
	f.openStall("overdue", "ward", "binh")
	f.openStall("ended-late", "ward", "binh")
	f.openStall("answered", "ward", "binh")
	f.do("answered", "giang", engine.Claim, nil)
	f.openComplaint("extended", "")
	f.admitComplaint("extended")
	f.openComplaint("voided", "")
	f.admitComplaint("voided")
	f.openRoadWorks("objection-silenced")

	f.advance(3, 9)
	f.object("objection-silenced.1")
	f.askAgain("objection-silenced")
	f.agree("objection-silenced.2", "son")
	f.agree("objection-silenced.4", "son")

	f.advance(6, 9)
	f.openStall("extended-clock-only", "ward", "binh")
	f.openStall("paused", "ward", "binh")
	f.openStall("posting", "ward", "binh")

	f.advance(10, 9)
	f.do("extended-clock-only", "giang", "verify", reason("The market's board must confirm the place"))
	request := engine.Command{Event: "request_supplement", Values: reason("The plan is missing"), Lacks: []string{"plan"}}
	must(f.as("paused", "giang").Do(ctx, f.Cases["paused"], request))
	f.do("posting", "giang", "post", nil)
	f.openComplaint("answered-step", "")
	f.openComplaint("suspended", "")
	f.admitComplaint("suspended")
	f.seal()

	f.advance(12, 9)
	f.do("ended-late", "giang", "submit", nil)
	f.do("ended-late", "huong", "sign", nil)
	f.do("extended", "huong", "extend", reason("Three households must be heard"))
	f.do("suspended", "huong", "suspend", reason("The complainant is in hospital"))
	f.do("voided", "binh", engine.Void, reason("Entered with the wrong complaint"))
	f.do("voided", "oanh", engine.Confirm, nil)
	f.openStall("saturday-counted", "saturday-ward", "nam")
	for _, name := range []string{"objection", "objection-sent-back", "supplement"} {
		f.openPermit(name)
		f.do(name, "binh", "accept", nil)
	}
	f.openRoadWorks("second-round")
	f.openRoadWorks("second-round-answered")

	f.advance(13, 9)
	f.openComplaint("replacement", "voided")
	f.admitComplaint("replacement")
	request = engine.Command{Event: "request_supplement", Values: reason("The drawings have no scale"), Lacks: []string{"drawings"}}
	must(f.as("supplement", "giang").Do(ctx, f.Cases["supplement"], request))
	for _, name := range []string{"objection", "objection-sent-back"} {
		f.do(name, "giang", "checked", values{"near_infrastructure": "true"})
		f.do(name, "giang", "inspected", nil, "site_record")
	}
	f.object("second-round.1")
	f.agree("second-round-answered.1", "quang")

	f.advance(14, 9)
	f.openStall("saturday-received", "saturday-ward", "nam")

	f.advance(16, 9)
	f.object("objection.1")
	f.object("objection-sent-back.1")
	f.agree("objection-sent-back.2", "son")
	f.do("objection-sent-back", "dung", "send_back", reason("The drawings need a second staircase"))
	f.askAgain("second-round")
	f.askAgain("second-round-answered")
	f.do("answered", "giang", engine.AnswerFinding, reason("The market was closed for repairs"))
	f.do("answered", "huong", engine.AcceptAnswer, nil)
	f.do("answered-step", "an", engine.AnswerFinding, reason("The receiving officer was at a training course"))
	f.openPermit("accepted")
	f.openPermit("received-earlier")
	f.openCase("posting-automatic", "ward", "binh", engine.Opening{Procedure: "social-allowance"}, values{"beneficiary": "Cao Thị Năm"}, "declaration")
	f.do("posting-automatic", "binh", "accept", nil)
	f.do("posting-automatic", "lan", "post", nil)
	f.openStall("sent-back", "ward", "binh")
	f.do("sent-back", "giang", engine.Claim, nil)
	f.do("sent-back", "giang", "submit", nil)

	// These two are accepted later than they were opened, so their clocks do not start at the opening.
	f.advance(16, 14)
	f.do("accepted", "binh", "accept", nil)
	f.do("received-earlier", "binh", "accept", nil)
	earlier := values{engine.Stated: "2026-11-12T09:00:00+07:00", "reason": "Received on paper during a power cut"}
	f.do("received-earlier", "binh", engine.ReceivedEarlier, earlier)
	f.do("received-earlier", "dung", engine.Confirm, nil)

	f.advance(17, 9)
	f.do("sent-back", "huong", "send_back", reason("The number of the stall is wrong"))
	f.agree("second-round-answered.3", "quang")
	f.agree("second-round-answered.4", "son")

	f.advance(17, 10)
	f.seal()
}

// finish ends every open case, and records the commands. They also suit the rules that are planned for
// 0.3.0: a posting runs out first, and no permit is granted while an objection stands.
func (f *fixture) finish() {
	f.sent = nil
	f.advance(17, 11)

	f.do("paused", "binh", "supplied", nil, "plan")
	for _, name := range []string{"paused", "extended-clock-only", "overdue", "answered", "sent-back"} {
		f.do(name, "giang", "submit", nil)
		f.do(name, "huong", "sign", nil)
	}
	for _, name := range []string{"saturday-counted", "saturday-received"} {
		f.do(name, "nam", "submit", nil)
		f.do(name, "mai", "sign", nil)
	}

	f.do("suspended", "huong", engine.Resume, nil)
	f.admitComplaint("answered-step")
	for _, name := range []string{"extended", "replacement", "suspended", "answered-step"} {
		f.do(name, "oanh", "report", values{"views_differ": "false"}, "report")
		f.do(name, "huong", "issue", nil, "decision")
		f.do(name, "yen", "sent", nil)
	}

	f.agree("objection.2", "son")
	f.do("objection", "dung", "propose_refusal", reason("The fire police object"))
	f.do("objection-sent-back", "giang", "propose_refusal", reason("The fire police object"))
	for _, name := range []string{"objection", "objection-sent-back"} {
		f.do(name, "huong", "sign_refusal", nil)
		f.do(name, "yen", "seal_refusal", reason("The fire police object"))
		f.do(name, "binh", "give_refusal", nil)
	}

	f.do("supplement", "binh", "supplied", nil, "drawings")
	for _, name := range []string{"supplement", "accepted", "received-earlier"} {
		f.do(name, "giang", "checked", values{"near_infrastructure": "false"})
		f.do(name, "giang", "inspected", nil, "site_record")
		f.do(name, "dung", "submit", nil)
		f.do(name, "huong", "sign", nil)
		f.do(name, "yen", "stamped", nil)
		f.do(name, "binh", "give_result", nil)
	}

	f.agree("second-round.2", "son")
	f.agree("second-round.3", "quang")
	f.agree("second-round.4", "son")
	f.agree("second-round-answered.2", "son")
	for _, name := range []string{"second-round", "second-round-answered", "objection-silenced"} {
		f.do(name, "giang", "grant", nil)
	}

	f.advance(19, 9)
	f.do("posting-automatic", "khanh", "submit", nil, "posting_record")
	f.do("posting-automatic", "huong", "sign", nil)
	f.do("posting-automatic", "binh", "give_result", nil)

	f.advance(26, 9)
	f.do("posting", "giang", "posted", nil)
	f.do("posting", "huong", "sign", nil)

	for name := range f.Cases {
		if c := f.read(name); c.Outcome == nil {
			panic(name + " is still in " + c.State)
		}
	}
	f.Finish = f.sent
}

// advance moves the virtual clock to an hour of a day in November 2026, in Vietnamese time.
func (f *fixture) advance(day, hour int) {
	check(f.eng.Advance(ctx, time.Date(2026, 11, day, hour, 0, 0, 0, time.FixedZone("", 7*60*60))))
	check(f.eng.RunOnce(ctx))
}

// openStall opens a case of market-stall. Every such case but "paused" has an uploaded plan.
func (f *fixture) openStall(name, district, officer string) {
	f.Districts[name] = district
	o := engine.Opening{Procedure: "market-stall", Applicant: "Applicant of " + name}
	if name != "paused" {
		plan := must(f.as(name, officer).Upload(ctx, strings.NewReader("%PDF-1.4 plan of a stall\n")))
		o.Documents = values{"plan": plan.ID}
	}
	f.Cases[name] = must(f.as(name, officer).OpenCase(ctx, o)).Number
}

// openComplaint opens a complaint. If follows is not empty, it names the case that the complaint replaces.
func (f *fixture) openComplaint(name, follows string) {
	applicant := "Applicant of " + cmp.Or(follows, name)
	o := engine.Opening{Procedure: "first-complaint", Applicant: applicant, Follows: f.Cases[follows]}
	f.openCase(name, "ward", "binh", o, values{"complainant": applicant, "remote_area": "false"}, "complaint")
}

func (f *fixture) admitComplaint(name string) {
	f.do(name, "binh", "propose", nil)
	f.do(name, "huong", "accept", nil, "acceptance_notice")
}

// openPermit opens an application for a building permit. The house of a case whose name
// starts with "objection" is so tall that the fire police are asked.
func (f *fixture) openPermit(name string) {
	v := values{"owner_name": "Applicant of " + name, "floors": "2"}
	if strings.HasPrefix(name, "objection") {
		v["floors"] = "7"
	}
	f.openCase(name, "ward", "binh", engine.Opening{Procedure: "house-construction-permit"}, v, "application", "land_title", "drawings")
}

// openRoadWorks opens a case of road-works, and asks both offices.
func (f *fixture) openRoadWorks(name string) {
	f.openCase(name, "ward", "binh", engine.Opening{Procedure: "road-works"}, nil, "application")
	f.do(name, "giang", "ask", nil)
}

func (f *fixture) askAgain(name string) {
	f.do(name, "giang", "revise", reason("The trench was moved"))
	f.do(name, "giang", "ask", nil)
}

func (f *fixture) object(name string) {
	f.do(name, "quang", "object", reason("A fire engine could not get through"), "opinion")
}

func (f *fixture) agree(name, officer string) { f.do(name, officer, "agree", nil, "opinion") }

// openCase opens a case whose documents are kept on paper.
func (f *fixture) openCase(name, district, officer string, o engine.Opening, v values, documents ...string) {
	f.Districts[name] = district
	o.Applicant = cmp.Or(o.Applicant, "Applicant of "+name)
	o.Values = v
	o.Documents = onPaper(documents)
	f.Cases[name] = must(f.as(name, officer).OpenCase(ctx, o)).Number
}

// do sends a command and does the background work that follows. It names the case's children
// NAME.1, NAME.2 and so on, like their numbers.
func (f *fixture) do(name, officer, event string, v values, documents ...string) {
	c := command{At: must(f.eng.Now(ctx)).UTC(), Case: name, Officer: officer, Event: event, Values: v, Documents: onPaper(documents)}
	_, err := f.as(name, officer).Do(ctx, f.Cases[name], engine.Command{Event: event, Values: v, Documents: c.Documents})
	if err != nil {
		panic(fmt.Sprintf("%s on %s: %v", event, name, err))
	}
	f.sent = append(f.sent, c)
	check(f.eng.RunOnce(ctx))
	for i, child := range f.read(name).Children {
		childName := fmt.Sprint(name, ".", i+1)
		f.Cases[childName] = child.Number
		f.Districts[childName] = child.District
	}
}

// as returns the client of an officer of a case's district.
func (f *fixture) as(name, officer string) *engine.Client {
	return f.eng.As(engine.Identity{District: f.Districts[name], Officer: officer})
}

func (f *fixture) operator(name string) *engine.Client {
	return f.eng.Operator().Within(f.Districts[name])
}

func (f *fixture) read(name string) view.CaseDetail {
	return must(f.operator(name).Case(ctx, f.Cases[name]))
}

// standing returns where a case stands, as the test does.
func (f *fixture) standing(name string) standing {
	c := f.read(name)
	s := standing{Procedure: c.Procedure, State: c.State, Outcome: c.Outcome, Due: c.Due, Overdue: c.Overdue, Limits: map[string]limit{}}
	if c.Holder != nil {
		s.Unit = c.Holder.Unit
		s.Officer = c.Holder.Officer
	}
	for _, clock := range c.Clocks {
		s.Limits[clock.Name] = limitOf(clock)
	}
	step, err := f.operator(name).Deadlines(ctx, c.Number, procedure.VisitClock)
	if errors.Is(err, engine.ErrNotFound) {
		return s
	}
	check(err)
	s.Limits[procedure.VisitClock] = limitOf(step.Dues[0].Clock)
	return s
}

func limitOf(c view.Clock) limit {
	return limit{Due: c.Due, First: c.First, Running: c.Running, Paused: c.Paused, Overdue: c.Overdue}
}

func (f *fixture) findings(name string) []finding {
	c := f.read(name)
	all := []finding{}
	for _, found := range c.Findings {
		one := finding{Indicator: found.Indicator, Entries: found.Entries}
		for _, p := range found.Parties {
			one.Parties = append(one.Parties, strings.TrimSpace(fmt.Sprint(p.Part, " ", p.Unit, " ", p.Officer)))
		}
		for _, e := range found.Answers {
			one.Answers = append(one.Answers, answer{Seq: e.Seq, Officer: e.Actor, Text: e.ReasonText})
		}
		all = append(all, one)
	}
	return all
}

func (f *fixture) seals() sealfolder.Folder { return sealfolder.Folder(filepath.Join(f.out, "seals")) }

// seal keeps the seal of each district, as a witness would.
func (f *fixture) seal() {
	folder := f.seals()
	check(os.MkdirAll(string(folder), 0o755))
	sealer := audit.NewSealer(f.eng)
	for _, district := range must(sealer.Logs(ctx)).Districts {
		last := must(folder.Last(district))
		sent := must(sealer.Seal(ctx, district, view.SealSizes{Entries: last.Log.N, Records: last.Register.N}))
		kept := seal.Kept{Seal: must(seal.Parse(sent.Signed)), Received: must(f.eng.Now(ctx))}
		must(folder.Keep(kept, &seal.Consistency{Log: sent.Proof, Register: sent.RegisterProof}))
	}
}

func reason(text string) values { return values{"reason": text} }

func onPaper(documents []string) values {
	v := values{}
	for _, d := range documents {
		v[d] = engine.OnPaper
	}
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}
