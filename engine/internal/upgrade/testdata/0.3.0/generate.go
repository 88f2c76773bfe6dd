//go:build ignore

// This program writes the fixtures in this folder. It compiles only against release 0.3.0;
// see ../README.md.
package main

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/adapters/listfile"
	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/external"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/seal"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/webhook"
	"github.com/motcua/motcua/procedures"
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
clocks:
  legal: {title: Thời hạn | Time limit, within: 10 working days, basis: [Quy chế chợ]}
open: {title: Nộp | File, by: one_stop, to: check}
states:
  check:
    owner: one_stop
    duty: Kiểm tra | Check
    within: 1 working hour
    moves:
      ask: {title: Xin ý kiến | Ask, to: consult}
  consult:
    owner: one_stop
    duty: Chờ ý kiến | Await the opinion
    waits_for: child
    within: 5 working days
    opens:
      safety: {at: inspector, within: 3 working days}
    moves:
      answered: {title: Đủ ý kiến | Answered, after: all children, choose: [{when: children.safety.state == 'objected', to: check}, {to: granted}]}
      give_up: {title: Thôi chờ | Stop waiting, to: check}
  granted: {title: Đã cấp | Granted, outcome: done}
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
      binh: {name: Trần Thanh Bình, login: binh, roles: [one_stop]}
  justice:
    title: Tư pháp | Justice
    level: commune
    parent: leaders
    head: chi
    officers:
      chi: {name: Lê Thị Chi, email: chi@ward.example, roles: [civil_status, officer]}
  inspection:
    title: Thanh tra | Inspection
    level: commune
    parent: leaders
    head: oanh
    officers:
      oanh: {name: Phan Thị Oanh, roles: [reception, inspector]}
      phuc: {name: Đinh Văn Phúc, roles: [officer]}
roles:
  administrator: [leaders]
  signer: [leaders]
  decider: [leaders]
  clerk: [leaders]
  one_stop: [desk]
  civil_status: [justice]
  tu_phap: [justice]
  reception: [inspection]
  inspector: [inspection]
  elsewhere: ["list-ward:office"]
procedures:
  birth-bundle: {}
  birth-registration: {}
  record-answer: {}
  denunciation: {}
  licence: {}
  market-stall: {}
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

type values = map[string]string

var ctx = context.Background()

func main() {
	out, tmp := os.Args[1], must(os.MkdirTemp("", "fixture"))
	defer os.RemoveAll(tmp)
	sums := filepath.Join(out, "migrations.sum")
	if _, err := os.Stat(sums); err == nil {
		panic("this release already has its fixtures")
	}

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

	// The tests take a folder for a release once it has this file, so it is written last.
	var lines []byte
	for _, path := range must(filepath.Glob("adapters/*/migration/*.sql")) {
		lines = fmt.Appendf(lines, "%x  %s\n", sha256.Sum256(must(os.ReadFile(path))), path)
	}
	check(os.WriteFile(sums, lines, 0o644))
}

// write builds one fixture in the folder out. open opens its store, and dump returns the closed store's content.
func write(out, attachments, dumpName string, open func() store.Store, dump func() []byte) {
	check(os.RemoveAll(out)) // what a failed run has left
	f := &fixture{out: out, Cases: values{}, States: values{}}
	f.open(open(), attachments)
	f.fill()

	verdict := must(audit.Sealed(ctx, f.store, folder.NewAttachments(attachments), folder.Seals(filepath.Join(out, "seals")), procedures.Calendar))
	if !verdict.OK {
		panic(verdict.FirstDiscrepancy.Message.In(i18n.EN))
	}
	f.Fingerprint, f.Attachments = verdict.Fingerprint, verdict.Attachments
	for name := range f.Cases {
		f.States[name] = f.state(name)
	}
	for _, c := range must(f.eng.Operator().Within("list-ward").Cases(ctx, engine.Query{External: true, Overdue: true})).Cases {
		f.OverdueExternal = append(f.OverdueExternal, c.ID)
	}
	check(f.store.Close())
	var packed bytes.Buffer
	w := must(gzip.NewWriterLevel(&packed, gzip.BestCompression))
	must(w.Write(dump()))
	check(w.Close())
	check(os.WriteFile(filepath.Join(out, dumpName), packed.Bytes(), 0o644))
	check(os.CopyFS(filepath.Join(out, "attachments"), os.DirFS(attachments)))

	// The fixture is saved. Go on, and record what this release makes of the next commands.
	delivered := f.Delivered
	f.open(open(), attachments)
	f.moveOn()
	f.Delivered = delivered
	check(f.store.Close())
	check(os.WriteFile(filepath.Join(out, "expected.json"), append(must(json.MarshalIndent(f, "", "  ")), '\n'), 0o644))
}

// fixture builds a store. Its exported fields are expected.json, which ../../fixture_test.go describes.
type fixture struct {
	Fingerprint                               string
	Attachments                               int64
	Token, Session, WebhookSecret, ListDigest string
	Delivered                                 struct{ Events, Posts []string }
	Cases, States                             values
	OverdueExternal                           []string
	Moves                                     []move

	out     string
	store   store.Store
	eng     *engine.Engine
	refused string // the number of the case whose posts fail
}

type move struct {
	Case, Officer, Event string
	Values               values `json:",omitempty"`
	State                string
}

func (f *fixture) open(s store.Store, attachments string) {
	f.store = s
	f.eng = must(engine.Open(ctx, engine.Config{
		Store: s, Attachments: folder.NewAttachments(attachments), Procedures: procedures.Load, Calendars: procedures.Calendar,
		Language: i18n.EN, Plugins: []engine.Plugin{webhook.New(webhook.Config{Sender: f}), notification.New(notification.Config{Mail: f})},
	}))
	check(admin.MarkAttachments(ctx, f.eng, false))
}

// fill writes all that the fixture holds, from Monday 9 November 2026 to the next morning.
func (f *fixture) fill() {
	operator := f.eng.Operator()
	check(f.eng.Advance(ctx, time.Date(2026, 11, 9, 1, 0, 0, 0, time.UTC)))
	imported := must(annex.Read([]byte(annexTable), annex.Options{Lang: i18n.EN, Decision: "15/QĐ-UBND ngày 05/01/2026"})).Procedures[0]
	licence := replace(string(imported.Text), imported.Name, "licence")
	publish := func(text string) {
		must(admin.For(operator).Publish(ctx, engine.File{Name: "licence.yaml", Text: []byte(text)}))
	}
	publish(licence)
	publish(marketStall)
	must(admin.For(operator).LoadDistrict(ctx, engine.File{Name: "list-ward.yaml", Text: []byte(listWard)}, admin.LoadOptions{}))
	must(admin.For(operator).LoadDistrict(ctx, engine.File{Name: "ward.yaml", Text: []byte(ward)}, admin.LoadOptions{}))
	f.wait(time.Minute)

	must(backup.BeginEpoch(ctx, f.eng, "list-ward"))
	f.wait(time.Minute)
	must(admin.For(operator).Approve(ctx, ""))
	f.wait(time.Minute)

	hook := must(webhook.For(f.as("yen")).Add(ctx, webhook.Endpoint{URL: "https://portal.example/motcua"}))
	f.WebhookSecret = fmt.Sprintf("%x", sha256.Sum256([]byte(hook.Secret)))
	check(f.eng.On(ctx, "archive", func(_ context.Context, e view.Event) error {
		if e.NewEpoch == nil {
			f.Delivered.Events = append(f.Delivered.Events, fmt.Sprint(e.Number, "/", e.Entry.Seq))
		}
		return nil
	}))
	must(notification.For(f.as("chi")).SetSettings(ctx, view.NotificationSettings{Topics: []view.Topic{view.TopicDigest}, Language: i18n.EN}))
	accounts := must(access.New(f.eng, access.Config{}))
	f.Token = must(accounts.Operator(i18n.EN).NewToken(ctx, "ward", "binh", 90*24*time.Hour)).Secret
	link := must(accounts.Operator(i18n.EN).Invite(ctx, "ward", "binh", "https://ward.example")).Address
	must(accounts.SetPassword(ctx, link[strings.LastIndexAny(link, "/=#")+1:], "", "seven herons cross the river", ""))

	f.openCase("imported", "an", engine.Opening{Procedure: "licence", Key: "26/00123"}, nil)
	f.openCase("ended", "an", engine.Opening{Procedure: "licence"}, nil)
	f.do("ended", "an", "withdraw", nil)
	f.do("ended", "an", engine.Erase, nil)
	publish(replace(licence, "Cấp lại giấy phép", "Cấp lại giấy phép bị mất"))
	publish(replace(replace(licence, "version: 1", "version: 2"), "3,5 ngày", "3 ngày"))
	must(admin.For(operator).Adopt(ctx, admin.Adoption{Procedure: "licence", Version: 2}))
	f.wait(time.Minute)
	f.openCase("withdrawn-version", "an", engine.Opening{Procedure: "licence"}, nil)
	f.wait(time.Minute)
	must(admin.For(operator).Adopt(ctx, admin.Adoption{Procedure: "licence", Version: 2, Withdraw: true}))
	publish(replace(replace(licence, "version: 1", "version: 3"), "tham_dinh", "xem_xet"))
	must(admin.For(operator).Adopt(ctx, admin.Adoption{Procedure: "licence", Version: 3}))
	f.wait(time.Minute)
	f.openCase("migrated", "an", engine.Opening{Procedure: "licence"}, nil)
	f.do("migrated", "an", "tiep_nhan", nil)
	f.wait(time.Minute)
	must(admin.For(operator).Adopt(ctx, admin.Adoption{Procedure: "licence", Version: 3, Withdraw: true}))
	f.wait(time.Minute)
	must(f.as("yen").Migrate(ctx, engine.Migration{
		Procedure: "licence", From: 3, To: 1, States: values{"xem_xet": "tham_dinh"}, Reason: "Version 3 was published by mistake", Apply: true,
	}))
	f.wait(time.Hour)

	birth, documents := engine.Opening{Procedure: "birth-registration"}, []string{"declaration", "birth_notice"}
	f.openCase("corrected", "an", birth, values{"requester": "Lê Văn Tám", "child_name": "Lê Minh Ann"}, documents...)
	f.do("corrected", "an", engine.Correct, values{"child_name": "Lê Minh Anh", "reason": "A typing error"})
	f.openCase("reopened", "an", birth, values{"requester": "Vũ Thị Sáu", "child_name": "Vũ Gia Bảo"}, documents...)
	f.do("reopened", "an", "decline", values{"reason": "The wrong ward"})
	f.wait(time.Hour)
	f.do("reopened", "an", engine.Reopen, values{"reason": "Declined by mistake"})
	f.do("reopened", "huong", engine.Confirm, nil)
	f.openCase("confidential", "oanh", engine.Opening{Procedure: "denunciation"},
		values{"denouncer": "Đỗ Văn Kín", "accused": "Hồ Văn Mỗ", "several_places": "false"}, "denunciation")
	must(f.as("oanh").Do(ctx, f.Cases["confidential"], engine.Command{Event: engine.Admit, Officer: "phuc", Values: values{"reason": "A second inspector"}}))
	f.openCase("objection", "an", engine.Opening{Procedure: "market-stall"}, nil)
	f.seal()

	f.wait(22 * time.Hour)
	f.askTwice()
	f.voidAndReplace()
	f.closeYesterday()
	lists := must(listfile.Sample()).ListsToStore()[:2]
	must(external.For(f.eng.As(engine.Identity{District: "list-ward", Officer: "mai"})).Load(ctx, "", lists))
	for _, change := range must(admin.For(operator.Within("list-ward")).DistrictHistory(ctx)).Changes {
		if change.Kind == "list" {
			f.ListDigest = regexp.MustCompile(`[0-9a-f]{64}`).FindString(string(change.After))
		}
	}
	planned := replace(must(admin.For(f.as("yen")).DistrictFile(ctx)).File, "      binh:", "      cuc: {name: Mai Thị Cúc, roles: [one_stop]}\n      binh:")
	must(admin.For(f.as("yen")).LoadDistrict(ctx, engine.File{Name: "ward.yaml", Text: []byte(planned)}, admin.LoadOptions{On: calendar.DateOf(2026, 11, 12)}))

	for _, name := range []string{"bundle-filed", "bundle-accepted", "bundle-in-birth"} {
		f.openCase(name, "an", engine.Opening{Procedure: "birth-bundle"}, values{
			"requester": "Ngô Thị Bảy", "child_name": "Ngô An Nhiên", "online": "false", "must_verify": "false",
			"wants_identity_card": "true",
		}, documents...)
	}
	f.do("bundle-in-birth", "an", "accept", nil)
	f.wait(time.Minute)
	f.Cases["birth-part"] = must(operator.Within("ward").Case(ctx, f.Cases["bundle-in-birth"])).Children[0].Number
	f.openCase("parked", "an", birth, values{"requester": "Hà Văn Chín", "child_name": "Hà Thu Thủy"}, documents...)
	f.refused = f.Cases["parked"]
	f.wait(time.Minute)
	check(f.as("an").SaveDraft(ctx, f.Cases["parked"], "decline", map[string][]string{"reason": {"Half a sentence"}}))
	session, _, err := accounts.SignIn(ctx, access.Credentials{Login: "binh", Password: "seven herons cross the river"})
	f.Session = must(session, err)

	// No background work follows, so this bundle's first part is still to be opened, and the move to be delivered.
	f.do("bundle-accepted", "an", "accept", nil)
	f.seal()
}

// askTwice leaves a case in its second round of opinions, with a standing objection.
func (f *fixture) askTwice() {
	f.ask("objection.1")
	f.do("objection.1", "oanh", "object", values{"reason": "The stall blocks an exit"})
	f.wait(time.Minute)
	f.ask("objection.2")
}

// ask requests an opinion in the case objection, and names the request.
func (f *fixture) ask(name string) {
	f.do("objection", "an", "ask", nil)
	f.wait(time.Minute)
	children := must(f.as("an").Case(ctx, f.Cases["objection"])).Children
	f.Cases[name] = children[len(children)-1].Number
}

// voidAndReplace enters a case of the backlog, voids it, and opens a case that takes over its clock.
func (f *fixture) voidAndReplace() {
	f.openCase("voided", "binh", engine.Opening{Procedure: "licence", Received: "2026-11-05T09:00"}, values{"reason": "From the paper register"})
	f.do("voided", "binh", "tiep_nhan", nil)
	f.do("voided", "binh", engine.Void, values{"reason": "Entered by mistake"})
	f.do("voided", "chi", engine.Confirm, nil)
	f.openCase("replacement", "binh", engine.Opening{Procedure: "licence", Applicant: "Applicant of voided"}, nil)
}

// closeYesterday enters a closure late, which reaches the step of the case objection that ended late.
func (f *fixture) closeYesterday() {
	yen := admin.For(f.as("yen"))
	text := must(yen.DistrictFile(ctx)).File + "closures:\n  - {date: \"2026-11-09\", title: Bão | Storm}\n"
	must(yen.LoadDistrict(ctx, engine.File{Name: "ward.yaml", Text: []byte(text)}, admin.LoadOptions{}))
	f.wait(time.Minute)
}

// moveOn moves every open case, and records where each move leads.
func (f *fixture) moveOn() {
	f.refused = ""
	check(f.eng.RunOnce(ctx))
	for _, m := range []move{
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
	} {
		f.do(m.Case, m.Officer, m.Event, m.Values)
		check(f.eng.RunOnce(ctx))
		m.State = f.state(m.Case)
		f.Moves = append(f.Moves, m)
	}
}

func (f *fixture) as(officer string) *engine.Client {
	return f.eng.As(engine.Identity{District: "ward", Officer: officer})
}

func (f *fixture) wait(d time.Duration) {
	check(f.eng.Advance(ctx, must(f.eng.Now(ctx)).Add(d)))
	check(f.eng.RunOnce(ctx))
}

// openCase opens a case with one attachment for each of the documents.
func (f *fixture) openCase(name, officer string, o engine.Opening, v values, documents ...string) {
	o.Applicant = cmp.Or(o.Applicant, "Applicant of "+name)
	o.Values = v
	o.Documents = values{}
	for _, d := range documents {
		o.Documents[d] = must(f.as(officer).Upload(ctx, strings.NewReader("%PDF-1.4 "+d+" of "+name+"\n"))).ID
	}
	f.Cases[name] = must(f.as(officer).OpenCase(ctx, o)).Number
}

func (f *fixture) do(name, officer, event string, v values) {
	cmd := engine.Command{Event: event, Values: v}
	if event == engine.Erase {
		cmd.Field, cmd.Values = engine.Applicant, values{"reason": "On request"}
	}
	must(f.as(officer).Do(ctx, f.Cases[name], cmd))
}

// state describes a case in one line, as the test does.
func (f *fixture) state(name string) string {
	c := must(f.eng.Operator().Within("ward").Case(ctx, f.Cases[name]))
	s := fmt.Sprintf("%s@%d in %s after %d entries", c.Procedure, c.Version, c.State, c.Seq)
	if c.Holder != nil {
		s += ", held by " + c.Holder.Unit
	}
	if c.Due != nil {
		s += ", due " + c.Due.UTC().Format(time.RFC3339)
	}
	for _, child := range c.Children {
		if part, err := f.eng.Operator().Within("ward").Case(ctx, child.ID); errors.Is(err, engine.ErrNotFound) {
			s += fmt.Sprintf(", part %s not open yet", child.Name)
		} else {
			s += fmt.Sprintf(", part %s in %s", child.Name, must(part, err).State)
		}
	}
	return s
}

// seal keeps the seal of each district, as a witness would.
func (f *fixture) seal() {
	seals := folder.Seals(filepath.Join(f.out, "seals"))
	check(os.MkdirAll(string(seals), 0o755))
	sealer := audit.NewSealer(f.eng)
	for _, district := range must(sealer.Logs(ctx)).Districts {
		last := must(seals.Last(district))
		sent := must(sealer.Seal(ctx, district, view.SealSizes{Entries: last.Log.N, Records: last.Register.N}))
		kept := seal.Kept{Seal: must(seal.Parse(sent.Signed)), Received: must(f.eng.Now(ctx))}
		must(seals.Keep(kept, &seal.Consistency{Log: sent.Proof, Register: sent.RegisterProof}))
	}
}

func (f *fixture) Check(string) error { return nil }

func (f *fixture) Send(_ context.Context, _, _, _ string, body []byte) error {
	var post struct{ Data view.Event }
	check(json.Unmarshal(body, &post))
	if post.Data.Number == f.refused {
		return errors.New("503 Service Unavailable")
	}
	f.Delivered.Posts = append(f.Delivered.Posts, fmt.Sprint(post.Data.Number, "/", post.Data.Entry.Seq))
	return nil
}

func (f *fixture) SendNotification(context.Context, view.Notification) error { return nil }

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

func must[T any](v T, err error) T {
	check(err)
	return v
}
