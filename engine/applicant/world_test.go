package applicant_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// marker is put into every internal text that an applicant must never see. The tests search responses for it.
const marker = "SECRET"

// monday is when every test begins. London has no summer time yet, so its clocks show UTC.
var monday = time.Date(2026, time.March, 2, 10, 0, 0, 0, time.UTC)

var portal = &view.Service{Name: "portal", Province: "shire", ForApplicants: true}

type input = map[string]any

// world is an engine with the districts of testdata. Its methods fail the test on any error that they do not return.
type world struct {
	*testing.T
	city    *testcity.City
	store   *storetest.Faulty
	files   *memory.Attachments
	reads   bytes.Buffer      // the access log
	log     bytes.Buffer      // the engine's log
	serial  int               // makes each upload different
	revised map[string]string // the procedures whose text is no longer that of testdata
}

func newWorld(t *testing.T) *world {
	w := &world{T: t, files: new(memory.Attachments), revised: map[string]string{}}
	w.connect(memory.New(memory.Config{Virtual: true}))
	w.ok(w.city.Advance(t.Context(), monday.Add(-time.Hour)))
	w.city.Load(w.text("county"))
	w.city.Load(w.text("town"))
	w.ok(w.city.Advance(t.Context(), monday))
	return w
}

// connect gives the world a new engine over a store.
func (w *world) connect(db store.Store) {
	w.store = storetest.NewFaulty(db)
	w.city = testcity.OpenCity(w.T, engine.Config{
		Store:       w.store,
		Attachments: w.files,
		Calendars:   procedures.Calendar,
		Procedures:  w.procedure,
		Language:    "en",
		Log:         slog.New(slog.NewTextHandler(&w.log, nil)),
		AccessLog:   slog.New(slog.NewTextHandler(&w.reads, nil)),
	})
}

func (w *world) procedure(name string) ([]byte, error) {
	if text, isRevised := w.revised[name]; isRevised {
		return []byte(text), nil
	}

	text, err := os.ReadFile("testdata/" + name + ".yaml")
	if errors.Is(err, os.ErrNotExist) { // it may be one that ships
		return procedures.Load(name)
	}
	return text, err
}

// revise makes a district run a second version of a procedure, which is the first with some replacements.
func (w *world) revise(district, name string, replacements ...string) {
	w.Helper()
	w.revised[name] = strings.NewReplacer(append(replacements, "version: 1", "version: 2")...).Replace(w.text(name))
	w.city.Load(strings.Replace(w.text(district), name+": {version: 1}", name+": {version: 2}", 1))
	w.wait(time.Minute)
}

func (w *world) text(name string) string {
	text, err := os.ReadFile("testdata/" + name + ".yaml")
	w.ok(err)
	return string(text)
}

// loadLike loads the town's file with some replacements.
func (w *world) loadLike(replacements ...string) {
	w.Helper()
	w.city.Load(strings.NewReplacer(replacements...).Replace(w.text("town")))
	w.wait(time.Minute)
}

func (w *world) ok(err error) {
	w.Helper()
	testcity.Must(w.T, err)
}

// want compares two values as they are printed.
func (w *world) want(what string, got, want any) {
	w.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		w.Errorf("%s: got %v, want %v", what, got, want)
	}
}

// wantError also checks that the error has no internal text.
func (w *world) wantError(what string, got, want error) {
	w.Helper()
	if !errors.Is(got, want) {
		w.Errorf("%s: got %v, want %v", what, got, want)
	}
	w.checkPublic(got)
}

func (w *world) checkPublic(response any) {
	w.Helper()
	if leak := findLeak(response); leak != "" {
		w.Errorf("an applicant is shown %s", leak)
	}
}

// findLeak returns the text of a response or an error if it has the marker, and otherwise "".
func findLeak(response any) string {
	encoded, _ := json.Marshal(response) // whatever cannot be encoded is still printed below
	text := fmt.Sprintf("%s %+v", encoded, response)
	if strings.Contains(text, marker) {
		return text
	}
	return ""
}

func (w *world) wait(d time.Duration) {
	w.Helper()
	now, _, err := w.store.Now(w.Context())
	w.ok(err)
	w.ok(w.city.Advance(w.Context(), now.Add(d)))
}

func (w *world) login(id string) *applicant.Client {
	return applicant.WithLogin(w.city.Engine, portal, id)
}

// scan uploads a PDF as an applicant.
func (w *world) scan(by *applicant.Client) string {
	w.Helper()
	w.serial++
	uploaded, err := by.Upload(w.Context(), "scan.pdf", strings.NewReader(fmt.Sprint("%PDF-1.7 scan ", w.serial)))
	w.ok(err)
	return uploaded.ID
}

// pdf uploads a file as the office. The file's name always contains the marker.
func (w *world) pdf(content string) string {
	w.Helper()
	uploaded, err := w.city.Operator().Upload(w.Context(), strings.NewReader("%PDF-1.7 "+content))
	w.ok(err)
	return uploaded.Named(marker + ".pdf").ID
}

// application returns a complete application for a licence, with a result that is wanted online.
func (w *world) application(by *applicant.Client, district string) applicant.Application {
	w.Helper()
	answers := input{"form": w.scan(by), "name": "Ann Archer", "result_by": "online"}
	return applicant.Application{District: district, Procedure: "licence", Input: answers}
}

// act sends a command as an officer, a minute after the last one. It then lets the engine deliver the messages between
// cases.
func (w *world) act(officer, ref, event string, answers input) {
	w.Helper()
	w.wait(time.Minute)
	_, err := w.city.Operator().Do(w.Context(), ref, engine.Command{Event: event, Actor: officer, Input: answers})
	w.ok(err)
	w.wait(time.Second)
}

// visitor is an applicant who looks at one case. Its methods search every response for the marker.
type visitor struct {
	*world
	client    *applicant.Client
	number    string
	isReceipt bool
}

// forBoth runs a test for a login and for a receipt, each with a new application for a licence.
func forBoth(t *testing.T, test func(v *visitor)) { forBothAfter(t, func(*world) {}, test) }

// forBothAfter is forBoth in a world that is changed before the application.
func forBothAfter(t *testing.T, change func(*world), test func(v *visitor)) {
	for _, kind := range []string{"login", "receipt"} {
		t.Run(kind, func(t *testing.T) {
			w := newWorld(t)
			change(w)
			test(w.file(w.application(w.login("ann"), "town"), kind == "receipt"))
		})
	}
}

// file submits an application as Ann. It returns her as a visitor who uses the receipt if isReceipt is set, and
// otherwise her login.
func (w *world) file(application applicant.Application, isReceipt bool) *visitor {
	w.Helper()
	filed, err := w.login("ann").Apply(w.Context(), application)
	w.ok(err)
	if isReceipt {
		return w.holder(filed.Number)
	}
	return &visitor{world: w, client: w.login("ann"), number: filed.Number}
}

// holder returns a visitor who has the receipt of a case.
func (w *world) holder(ref string) *visitor {
	w.Helper()
	receipt, err := w.city.Operator().ReceiptCode(w.Context(), ref)
	w.ok(err)
	client, err := applicant.WithReceipt(w.Context(), w.city.Engine, receipt.Number, receipt.Code)
	w.ok(err)
	return &visitor{world: w, client: client, number: receipt.Number, isReceipt: true}
}

// office sends a command to the visitor's case, as the town's clerk.
func (v *visitor) office(event string, answers input) {
	v.Helper()
	v.act("alice", v.number, event, answers)
}

// accept accepts the application, and leaves every kind of internal text in the case.
func (v *visitor) accept() {
	v.Helper()
	v.office("accept", input{"reason": marker + " reason", "remark": marker + " remark", "memo": v.pdf(marker)})
	v.act("tom", v.number, engine.Note, input{"reason": marker + " note"})
}

// child returns the id of the latest child with a name.
func (v *visitor) child(name string) (id string) {
	v.Helper()
	detail, err := v.city.Operator().Case(v.Context(), v.number)
	v.ok(err)
	for _, child := range v.city.Row(detail.District, detail.ID).Children {
		if child.Name == name {
			id = child.ID
		}
	}
	return id
}

// seen returns the case. It also opens every paper, and checks that the list agrees with the case.
func (v *visitor) seen() applicant.Case {
	v.Helper()
	seen, err := v.client.Case(v.Context(), v.number)
	v.ok(err)
	v.checkPublic(seen)
	for _, paper := range seen.Papers {
		v.read(paper)
	}

	list, err := v.client.Cases(v.Context())
	v.ok(err)
	v.checkPublic(list)
	for _, listed := range list.Cases {
		if listed.Number == v.number {
			v.want("the case in the list", summary(listed), summary(seen))
			return seen
		}
	}
	v.Errorf("the list lacks the case")
	return seen
}

func summary(c applicant.Case) string {
	text := fmt.Sprint(c.Status, c.Message, c.Reason, c.Promised, c.Code)
	for _, ask := range c.Asks {
		text += fmt.Sprint(ask.Title, ask.Reason, ask.Documents, ask.Due)
	}
	return text
}

// read opens a paper, and returns the content of a file or the reason of a slip.
func (v *visitor) read(paper applicant.Paper) string {
	v.Helper()
	if paper.Kind != applicant.FileKind {
		slip, err := v.client.Slip(v.Context(), v.number, paper.ID)
		v.ok(err)
		v.checkPublic(slip)
		v.want("the case on a slip", slip.Case, v.number)
		return slip.Reason
	}

	file, err := v.client.File(v.Context(), v.number, paper.ID)
	v.ok(err)
	defer file.Close()
	content, err := io.ReadAll(file)
	v.ok(err)
	v.checkPublic([]any{string(content), file.Attachment, file.SaveAs})
	v.want("a download is named after the case", strings.HasPrefix(file.SaveAs, v.number+"-"+paper.Document), true)
	return strings.TrimPrefix(string(content), "%PDF-1.7 ")
}

// papers returns the kind of each slip, and the content of each file.
func (v *visitor) papers() string {
	v.Helper()
	var papers []string
	for _, paper := range v.seen().Papers {
		if paper.Kind == applicant.FileKind {
			papers = append(papers, v.read(paper))
		} else {
			papers = append(papers, paper.Kind)
		}
	}
	return strings.Join(papers, ", ")
}

// action returns the id of the first action with an event.
func (v *visitor) action(event string) string {
	v.Helper()
	seen := v.seen()
	actions := seen.Actions
	for _, ask := range seen.Asks {
		actions = append(actions, ask.Actions...)
	}
	for _, action := range actions {
		if action.Event == event {
			return action.ID
		}
	}
	v.Fatalf("no action %s", event)
	return ""
}

func (v *visitor) try(action string, answers input) (applicant.Case, error) {
	v.Helper()
	after, err := v.client.Do(v.Context(), v.number, action, answers)
	v.checkPublic([]any{after, err})
	return after, err
}

func (v *visitor) do(action string, answers input) applicant.Case {
	v.Helper()
	after, err := v.try(action, answers)
	v.ok(err)
	return after
}

// entries returns the length of a case's journal.
func (w *world) entries(ref string) int {
	w.Helper()
	detail, err := w.city.Operator().Case(w.Context(), ref)
	w.ok(err)
	return len(w.city.Entries(detail.District, detail.ID))
}

func events(actions []applicant.Action) (all []string) {
	for _, action := range actions {
		all = append(all, action.Event)
	}
	return all
}

// badFields returns the fields of a refusal, each with its code.
func badFields(err error) (all []string) {
	if refused, ok := errors.AsType[*errs.RefusedError](err); ok {
		for _, field := range refused.Fields {
			all = append(all, field.Field+":"+string(field.Code))
		}
	}
	return all
}

func errOf[T any](_ T, err error) error { return err }

func day(t *time.Time) string {
	if t == nil {
		return "none"
	}
	return t.Add(-time.Second).Format("2 Jan") // midnight belongs to the day that it ends
}
