package behaviour

import (
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// inspectedPermit involves the police in each of the three possible ways: it opens a child case of a separate
// procedure, asks for an opinion, and has steps done at their office.
const inspectedPermit = `language: 1
procedure: permit
version: 1
title: Permit
legal: {basis: [Law]}
roles: {desk: Desk, boss: Boss, police: Police}
documents: {form: Form, minutes: Minutes}
data: {name: {type: string, personal: true, title: Name}}
open: {title: Submit, by: desk, needs: [form, name], issues: receipt, to: check}
everywhere:
  withdraw: {title: Withdraw, by: desk, to: withdrawn}
states:
  check:
    owner: desk
    duty: Check
    within: 1 working day
    opens:
      written: {procedure: opinion, at: police, with: {question: form, about: name}}
      view: {at: police, within: 2 working days, with: {form: form, name: name}}
    transitions:
      send: {title: Send, to: inspect}
  inspect:
    at: police
    owner: desk
    duty: Inspect
    within: 2 working days
    transitions:
      inspected: {title: Inspected, needs: [minutes], to: wait}
  wait:
    owner: desk
    duty: Await the opinions
    waits_for: child
    within: 2 working days
    transitions:
      answered: {title: Answered, after: all children, to: sign}
  sign: {owner: boss, duty: Sign, within: 1 working day, transitions: {sign: {title: Sign, issues: result, to: done}}}
  done: {title: Done, outcome: done}
  withdrawn: {title: Withdrawn, outcome: withdrawn}
`

// policeOfEveryRole has a leader, a head, an officer, an auditor and an administrator.
var policeOfEveryRole = Replaced(Police, "head: dung, officers: {dung: [expert]}}",
	`parent: board, head: dung, officers: {dung: [expert, officer], nam: [expert, officer]}}
  board: {title: Board, head: son, officers: {son: [signer], em: [auditor], gam: [administrator]}}`)

// inspection is a case of [inspectedPermit] with a note, and with its three requests open.
type inspection struct {
	*City
	files    *memory.Attachments
	id       string
	requests map[string]string // ids by name
}

func newInspection(t *testing.T) *inspection {
	c := &inspection{files: &memory.Attachments{}, requests: map[string]string{}}
	c.City = CityWith(t, engine.Config{Store: memory.New(memory.Config{Virtual: true}), Attachments: c.files}, inspectedPermit)
	c.Load(policeOfEveryRole)

	opening := PermitOpening("")
	opening.Input = map[string]any{"name": "Hoa", "form": c.upload("first form")}
	opened, err := c.OpenCase(t.Context(), opening)
	Must(t, err)
	c.id = opened.Case
	Must(t, c.send("ward", "an", c.id, engine.Note, anyReason))
	Must(t, c.send("ward", "an", c.id, "send", nil))
	for _, child := range c.Row("ward", c.id).Children {
		c.requests[child.Name] = child.ID
	}
	return c
}

func (c *inspection) upload(content string) string {
	uploaded, err := c.Upload(c.T.Context(), strings.NewReader(content))
	Must(c.T, err)
	return uploaded.ID
}

// send sends a command, and delivers the messages that it causes between cases.
func (c *inspection) send(district, officer, id, event string, input map[string]any) error {
	_, err := c.AsOfficer(district, officer).Do(c.T.Context(), id, engine.Command{Event: event, Input: input})
	if err == nil {
		Must(c.T, c.RunOnce(c.T.Context()))
	}
	return err
}

// answer has Nam answer a request.
func (c *inspection) answer(name string) {
	if name == "inspect" {
		Must(c.T, c.send("police", "nam", c.requests[name], "inspected", map[string]any{"minutes": c.upload("minutes")}))
		return
	}
	Must(c.T, c.send("police", "nam", c.requests[name], "agree", nil))
}

func (c *inspection) private(district, id string) []store.PrivateValue {
	private, err := store.PrivateOf(c.T.Context(), c.Store, district, uuid.MustParse(id))
	Must(c.T, err)
	return private
}

// countStored returns how many of the files that the private values refer to exist in the attachment store place.
func countStored(t testing.TB, place store.Attachments, private []store.PrivateValue) (count int) {
	for _, file := range record.FilesIn(private) {
		if opened, err := place.Open(t.Context(), txn.AttachmentName(file)); err == nil {
			Must(t, opened.Close())
			count++
		}
	}
	return count
}

// belongings returns a snapshot for detecting changes. It has the values, files and assignees of the parent case and of
// every request other than except, and says who may read the parent's form.
func (c *inspection) belongings(except string) map[string]any {
	all := map[string]any{}
	add := func(name, district, id string) {
		private := c.private(district, id)
		row := c.Row(district, id)
		all[name] = []any{private, countStored(c.T, c.files, private), fmt.Sprint(row.Data, row.Documents, row.Assignee)}
	}
	add("parent", "ward", c.id)
	for name, id := range c.requests {
		if name != except {
			add(name, "police", id)
		}
	}

	for _, who := range [][2]string{{"ward", "an"}, {"ward", "binh"}, {"ward", "chi"}, {"police", "dung"}, {"police", "nam"}} {
		_, err := c.AsOfficer(who[0], who[1]).InDistrict("ward").Attachment(c.T.Context(), c.id, "form")
		all["read by "+who[1]] = err == nil
	}
	return all
}

// inputsOf returns the inputs with which a built-in command is tried.
func (c *inspection) inputsOf(event string) []map[string]any {
	inputs := []map[string]any{nil, anyReason, {engine.KeyOfficer: "nam"}}
	add := func(key string, values ...string) {
		for _, value := range values {
			inputs = append(inputs, map[string]any{engine.KeyReason: "Because", key: value})
		}
	}

	switch event {
	case engine.Erase:
		add(engine.KeyField, "name", "about", "form", "question", "minutes", engine.KeyReason, engine.ActorApplicant)
	case engine.Correct:
		for _, field := range []string{"name", "about"} {
			add(field, "Somebody else")
		}
		for _, document := range []string{"form", "question", "minutes"} {
			add(document, c.upload("another "+document))
		}
	case engine.Rule:
		inputs = append(inputs, map[string]any{engine.KeyReason: "Because", "from": "2026-03-02T09:00", "to": "2026-03-02T09:30"})
	default:
		add(engine.KeyOfficer, "nam", "binh")
		add(engine.KeyUnit, "board")
		add(engine.KeyLacks, "form", "question")
		add(engine.KeyStated, "2026-03-02T08:30")
	}
	return inputs
}

func TestNoBuiltinCommandOnChildCaseChangesParentsOwnData(t *testing.T) {
	accepted := map[string]bool{}
	for _, name := range testenv.Choose([]string{"inspect"}, []string{"written", "view", "inspect"}) {
		for _, isAnswered := range []bool{false, true} {
			c := newInspection(t)
			Must(t, c.Advance(t.Context(), Monday.Add(time.Hour)))
			if isAnswered {
				c.answer(name)
			}
			want := c.belongings(name)

			// Try every command twice, because some are accepted only as the answer to, or the undoing of, an earlier
			// one.
			for _, event := range slices.Repeat(journal.BuiltinEvents(), 2) {
				for _, officer := range []string{"son", "dung", "nam", "em", "gam"} {
					for _, input := range c.inputsOf(event) {
						if c.send("police", officer, c.requests[name], event, input) != nil {
							continue
						}
						accepted[event] = true
						for _, head := range []string{"dung", "son"} {
							// fails if no confirmation is needed, as for most commands
							_ = c.send("police", head, c.requests[name], engine.Confirm, nil)
						}
					}

					if got := c.belongings(name); !reflect.DeepEqual(want, got) {
						t.Fatalf("%s by %s in the request %s, answered: %t (-before +after):\n%s",
							event, officer, name, isAnswered, cmp.Diff(want, got))
					}
				}
			}
			c.CheckAudit()
		}
	}

	t.Log("accepted:", slices.Sorted(maps.Keys(accepted)))
	for _, event := range []string{engine.Erase, engine.Correct, engine.Reopen, engine.Assign, engine.Note} {
		if !accepted[event] {
			t.Errorf("no request has accepted %s, so the test proves too little", event)
		}
	}
}

func TestErasureInParentCaseTakesOnlyTheCopiesThatItSentToAnotherDistrict(t *testing.T) {
	c := newInspection(t)
	for _, id := range c.requests {
		Must(t, c.send("police", "nam", id, engine.Note, anyReason))
	}
	// This request has no copy of the ward's form any more, but only a file of its own under another name.
	written := c.requests["written"]
	Must(t, c.send("police", "dung", written, engine.Erase, Erasure("question").Input))
	Must(t, c.send("police", "nam", written, engine.Correct, map[string]any{engine.KeyReason: "Blurred", "question": c.upload("second form")}))
	c.answer("inspect")

	before := slices.Concat(c.private("ward", c.id), c.private("police", written))
	if got := countStored(t, c.files, before); got < 3 {
		t.Fatalf("%d files are stored, want both forms and the minutes", got)
	}
	for _, field := range []string{"form", "minutes", "name", engine.KeyReason} {
		Must(t, c.send("ward", "an", c.id, engine.Erase, Erasure(field).Input))
	}
	if got := countStored(t, c.files, c.private("police", written)); got != 1 {
		t.Errorf("the request has %d files, want the form that the police attached", got)
	}
	if got := countStored(t, c.files, before); got != 2 {
		t.Errorf("%d files are stored after the erasures, want the police's form and minutes", got)
	}
	for name, want := range map[string][]string{
		"written": {"reason", "question", "reason"}, "view": {"reason"}, "inspect": {"reason", "minutes"},
	} {
		var got []string
		for _, value := range c.private("police", c.requests[name]) {
			if !strings.HasPrefix(value.Name, "@") {
				got = append(got, value.Name)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("the request %s keeps %q, want %q", name, got, want)
		}
	}

	// After a crash, the erasure of the reasons is delivered again.
	entries := c.Entries("ward", c.id)
	Must(t, c.Advance(t.Context(), Monday.Add(time.Hour)))
	Must(t, c.send("police", "nam", written, engine.Note, anyReason))
	want := c.belongings("")
	Must(t, apicall.Unwrap(c.Engine).Node.Cases.Erase(t.Context(), record.CaseKey("ward", c.id), &entries[len(entries)-1]))
	if diff := cmp.Diff(want, c.belongings("")); diff != "" {
		t.Errorf("the repeated erasure took a later note (-before +after):\n%s", diff)
	}
	c.CheckAudit()
}

func TestErasingFilesInChildRequestKeepsThemInParentCaseBackup(t *testing.T) {
	c := newInspection(t)
	c.answer("inspect")
	for _, document := range []string{"form", "minutes"} {
		Must(t, c.send("police", "dung", c.requests["inspect"], engine.Erase, Erasure(document).Input))
	}

	private := c.private("ward", c.id)
	folder := &memory.Attachments{} // which both backups share
	for _, district := range []string{"", "police"} {
		options := backup.Options{District: district, Attachments: folder}
		Must(t, ErrOf(backup.Write(t.Context(), c.Engine, memory.New(memory.Config{Virtual: true}), options)))
		if got, want := countStored(t, folder, private), len(record.FilesIn(private)); got != want || want < 2 {
			t.Errorf("after a backup of %q, the folder has %d of the parent's %d files, want the form and the minutes", district, got, want)
		}
	}
}

func TestAuditReportsValueLostInParentOrSiblingEvenIfChildCaseErasedSameField(t *testing.T) {
	for _, loss := range []struct{ district, name string }{{"ward", "name"}, {"ward", "minutes"}, {"police", "name"}} {
		c := newInspection(t)
		c.answer("inspect")
		Must(t, c.Advance(t.Context(), Monday.Add(time.Hour)))
		Must(t, c.send("police", "dung", c.requests["inspect"], engine.Erase, Erasure(loss.name).Input))
		c.CheckAudit()
		checkBackupWarnings(c.City, "")

		victim := map[string]string{"ward": c.id, "police": c.requests["view"]}[loss.district]
		Must(t, ErrOf(c.Store.Erase(t.Context(), loss.district, uuid.MustParse(victim), 1, math.MaxInt64, loss.name)))
		verdict, err := audit.Replay(t.Context(), c.Store, audit.Options{})
		Must(t, err)
		if found := Deref(verdict.FirstDiscrepancy); found.Case != victim {
			t.Errorf("audit.Replay finds %+v, want the loss of %v in case %s", found, loss, victim)
		}
		checkOwnAudits(c.City, loss.district, victim, false)
		for _, district := range []string{"", loss.district} {
			checkBackupWarnings(c.City, district, c.CaseOf(loss.district, victim).Number)
		}
	}
}

func TestAuditPassesIfChildCasesAnswerFileIsErasedBeforeDeliveryToParent(t *testing.T) {
	c := newInspection(t)
	answer := engine.Command{Event: "inspected", Input: map[string]any{"minutes": c.upload("minutes")}}
	Must(t, ErrOf(c.AsOfficer("police", "nam").Do(t.Context(), c.requests["inspect"], answer)))
	Must(t, c.Store.Advance(t.Context(), Monday.Add(time.Hour)))
	Must(t, c.send("police", "dung", c.requests["inspect"], engine.Erase, Erasure("minutes").Input))
	c.CheckAudit()
	checkBackupWarnings(c.City, "")

	// Nor does a backup warn if the request, which records the erasure, is in another database.
	alone := checkBackupWarnings(c.City, "ward")
	checkBackupWarnings(AnotherNode(t, alone, nil), "")

	checkOwnAudits(c.City, "ward", c.id, true)
	checkListedAsUntraced(t, alone, c.CaseOf("ward", c.id).Number)

	// The absent request does not excuse the loss of a value that the ward itself has entered.
	Must(t, ErrOf(alone.Erase(t.Context(), "ward", uuid.MustParse(c.id), 1, math.MaxInt64, "form")))
	verdict, err := audit.Replay(t.Context(), alone, audit.Options{})
	Must(t, err)
	if found := Deref(verdict.FirstDiscrepancy); found.Case != c.id {
		t.Errorf("audit.Replay finds %+v, want the loss of the form", found)
	}
}

// checkOwnAudits audits one case and then its whole district, and checks both verdicts. The store also has the other
// districts.
func checkOwnAudits(c *City, district, id string, wantOK bool) {
	c.T.Helper()
	for _, ref := range []string{id, ""} {
		verdict, err := audit.For(c.InDistrict(district)).Audit(c.T.Context(), ref, audit.ClientOptions{})
		Must(c.T, err)
		if verdict.OK != wantOK {
			c.T.Errorf("the audit of %q in %s finds %+v, want OK = %t", ref, district, verdict.FirstDiscrepancy, wantOK)
		}
	}
}

// checkListedAsUntraced checks that the audit of a store passes, but lists the case as having a missing value that only
// the sending office can explain.
func checkListedAsUntraced(t *testing.T, alone store.Store, number string) {
	t.Helper()
	verdict, err := audit.Replay(t.Context(), alone, audit.Options{})
	Must(t, err)

	isListed := slices.ContainsFunc(verdict.Findings, func(f auditview.AuditFinding) bool {
		return strings.Contains(f.Message.EN, "ask that office whether it erased") && slices.Contains(f.Cases, number)
	})
	if !verdict.OK || !isListed {
		t.Errorf("audit.Replay finds %+v and lists %+v, want %s listed", verdict.FirstDiscrepancy, verdict.Findings, number)
	}
}

func TestBackupAndAuditReportNoLossOfValueErasedBeforeChildCaseWasOpened(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	Must(t, ErrOf(c.Do(t.Context(), id, Erasure("name"))))
	c.MustDo(id, "consult", "an", Monday.Add(time.Hour))
	Must(t, c.RunOnce(t.Context()))

	checkBackupWarnings(c, "")
	alone := checkBackupWarnings(c, "police")
	checkBackupWarnings(AnotherNode(t, alone, nil), "")

	request := c.Row("ward", id).Children[0].ID
	checkOwnAudits(c, "police", request, true)
	checkListedAsUntraced(t, alone, c.CaseOf("police", request).Number)
}

// checkBackupWarnings returns a backup of a district, or of all, which must warn of exactly the given case numbers.
func checkBackupWarnings(c *City, district string, want ...string) *memory.Store {
	c.T.Helper()
	_, isVirtual, err := c.Store.Now(c.T.Context())
	Must(c.T, err)
	to := memory.New(memory.Config{Virtual: isVirtual})
	result, err := backup.Write(c.T.Context(), c.Engine, to, backup.Options{District: district})
	Must(c.T, err)

	var got []string
	for _, damaged := range result.Damaged {
		got = append(got, damaged.Number)
	}
	if !slices.Equal(got, want) {
		c.T.Errorf("a backup of %q warns of %q, want %q", district, got, want)
	}
	return to
}

func TestParentCaseHistoryKeepsReasonForObjectionAfterChildCaseErasesIt(t *testing.T) {
	c := newInspection(t)
	Must(t, c.send("police", "nam", c.requests["view"], "object", map[string]any{engine.KeyReason: "No fire exit"}))
	Must(t, c.send("police", "nam", c.requests["written"], "object", map[string]any{engine.KeyReason: "Our own affair"}))
	Must(t, c.send("police", "dung", c.requests["view"], engine.Erase, Erasure(engine.KeyReason).Input))

	doc, err := c.AsOfficer("ward", "an").Case(t.Context(), c.id)
	Must(t, err)
	var reasons []string
	for _, entry := range doc.History {
		if entry.Kind == journal.ChildEnded {
			reasons = append(reasons, entry.ReasonText)
		}
	}
	if want := []string{"No fire exit", ""}; !slices.Equal(reasons, want) {
		t.Errorf("the answers have the reasons %q, want %q", reasons, want)
	}
	c.CheckAudit()
}
