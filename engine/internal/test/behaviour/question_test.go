package behaviour

import (
	"errors"
	"io"
	"log/slog"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

const exitQuestion = "Is one exit enough?"

// questioning is a ward in which Chi has sent the question exitQuestion to the brigade.
type questioning struct {
	asking
	store spreadStore
	reads *strings.Builder // the access log
}

// newQuestioning returns a questioning in which the request with the given name is open. The consent parameter is YAML
// that is appended to the brigade's file.
func newQuestioning(t *testing.T, name, consent string) *questioning {
	return newQuestioningOf(t, askingLicence, name, consent)
}

// newQuestioningOf is newQuestioning with another text of the procedure.
func newQuestioningOf(t *testing.T, licence, name, consent string) *questioning {
	reads := &strings.Builder{}
	s := spreadStore{storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))}
	c := OpenCity(t, engine.Config{
		Store: s, Attachments: &memory.Attachments{}, Calendars: procedures.Calendar,
		Procedures: func(string) ([]byte, error) { return []byte(licence), nil },
		AccessLog:  slog.New(slog.NewTextHandler(reads, nil)),
	})
	Must(t, c.Advance(t.Context(), Monday.Add(-time.Hour)))
	c.Load(askedBrigade + consent)
	c.Load(wardAskingBrigade)
	Must(t, c.Advance(t.Context(), Monday))

	q := &questioning{asking{City: c}, s, reads}
	filed := engine.Command{Actor: "chi", Input: map[string]any{"about": "Lê Văn C", "plan": q.upload("ward", "plan")}}
	opened, err := c.InDistrict("ward").OpenCase(t.Context(), engine.Opening{Procedure: "licence", Command: filed})
	Must(t, err)
	q.parent = opened.Case

	input := map[string]any{"request": name, engine.KeyReason: exitQuestion}
	Must(t, q.do("ward", q.parent, engine.Command{Event: engine.AskRequest, Actor: "chi", Input: input}))
	return q
}

func (q *questioning) upload(district, content string) string {
	file, err := q.InDistrict(district).Upload(q.T.Context(), strings.NewReader(content))
	Must(q.T, err)
	return file.ID
}

func (q *questioning) shownTo(district, officer, id string) *view.CaseDetail {
	q.T.Helper()
	c, err := q.AsOfficer(district, officer).InLanguage(i18n.EN).Case(q.T.Context(), id)
	Must(q.T, err)
	return &c
}

// objectWithFile has the brigade object, and returns the name under which Chi is offered its file.
func (q *questioning) objectWithFile() string {
	input := map[string]any{"opinion": q.upload("brigade", "Two exits")}
	Must(q.T, q.do("brigade", q.request().ID, engine.Command{Event: "object", Actor: "an", Input: input}))
	files := q.shownTo("ward", "chi", q.parent).Children[0].AnswerFiles
	if len(files) != 1 {
		q.T.Fatalf("the answer has the files %+v, want one", files)
	}
	return files[0].Ref
}

// mustWithhold checks that an officer of the ward is offered no file of the answer, and that opening the file ref fails
// with the error want.
func (q *questioning) mustWithhold(officer, ref string, want error) {
	q.T.Helper()
	if files := q.shownTo("ward", officer, q.parent).Children[0].AnswerFiles; len(files) > 0 {
		q.T.Errorf("%s is offered %+v", officer, files)
	}
	if _, err := q.AsOfficer("ward", officer).Attachment(q.T.Context(), q.parent, ref); !errors.Is(err, want) {
		q.T.Errorf("%s opens %s with the error %v, want %v", officer, ref, err, want)
	}
}

func (q *questioning) erase(district, head, id, field string) {
	input := map[string]any{"field": field, engine.KeyReason: "On request"}
	Must(q.T, q.do(district, id, engine.Command{Event: engine.Erase, Actor: head, Input: input}))
}

func TestConsultationQuestionIsHiddenFromApplicantAndUnaskedUnits(t *testing.T) {
	for _, name := range []string{"safety", "brigade:prevention"} {
		q := newQuestioning(t, name, "answers: [ward]\n")
		request := q.request().ID
		Must(t, q.do("ward", q.parent, engine.Command{Event: "note", Actor: "chi"}))

		asked := q.shownTo("brigade", "an", request)
		if asked.Question != exitQuestion || asked.QuestionNote != "" {
			t.Errorf("%s reads %q and %q", name, asked.Question, asked.QuestionNote)
		}
		if got := asked.ForApplicant(nil).Question; got != "" {
			t.Errorf("the applicant reads %q", got)
		}
		if c := q.shownTo("brigade", "khoa", request); c.Question != "" || c.QuestionNote == "" {
			t.Errorf("another unit reads %q and %q", c.Question, c.QuestionNote)
		}

		q.erase("ward", "an", q.parent, engine.KeyReason)
		if c := q.shownTo("brigade", "an", request); c.Question != "" || !strings.Contains(c.QuestionNote, "erased") {
			t.Errorf("after the erasure, %s reads %q and %q", name, c.Question, c.QuestionNote)
		}
		q.CheckAudit()
	}
}

func TestReadingConsultationQuestionWithoutDocumentsIsRecordedInAccessLog(t *testing.T) {
	bare := strings.Replace(askingLicence, ", with: {about: about, question: plan}", "", 1)
	q := newQuestioningOf(t, bare, "safety", "answers: [ward]\n")

	asked := q.shownTo("brigade", "an", q.request().ID)
	if asked.Question != exitQuestion || len(asked.Documents) > 0 {
		t.Fatalf("the request has the question %q and the documents %+v", asked.Question, asked.Documents)
	}
	if !strings.Contains(q.reads.String(), "who=brigade/an") {
		t.Errorf("the access log has only\n%s", q.reads)
	}
}

func TestRequestingOfficeCanReadQuestionOfDeclinedConsultation(t *testing.T) {
	q := newQuestioning(t, "safety", "")
	if got := q.shownTo("ward", "an", q.request().ID).Question; got != exitQuestion {
		t.Errorf("the desk reads %q", got)
	}
}

func TestDeclinedAdHocConsultationOpensNoLocalFallbackRequest(t *testing.T) {
	q := newQuestioning(t, "brigade:prevention", "")
	if requests := q.Row("ward", q.parent).Children; len(requests) != 1 || !requests[0].IsDeclined() {
		t.Errorf("the requests are %+v, want only the declined one", requests)
	}
}

func TestAskingOfficeCanRecordPaperAnswerOfOfficeThatObjectedAndNoLongerAcceptsRequests(t *testing.T) {
	q := newQuestioning(t, "brigade:prevention", "answers: [ward]\n")
	q.objectWithFile()
	q.Load(askedBrigade + "answers: [town]\n")
	objects := func() bool {
		c := casefile.Case{Children: q.Row("ward", q.parent).Children}
		return c.Objects(&c.Children[0])
	}

	input := map[string]any{"request": "brigade:prevention", engine.KeyReason: exitQuestion}
	Must(t, q.do("ward", q.parent, engine.Command{Event: engine.AskRequest, Actor: "chi", Input: input}))
	q.advance(Monday.AddDate(0, 0, 14))
	if !objects() {
		t.Fatal("the objection was lifted without an answer")
	}
	if steps := q.CaseOf("ward", q.parent).Breakdown.Steps; len(steps) != 1 {
		t.Errorf("the account has %+v, want only the asker's own step", steps)
	}

	if title := q.request().Title; !strings.Contains(title, "brigade:prevention") {
		t.Errorf("the request has the title %q, which does not name the objector", title)
	}

	answer := map[string]any{"opinion": engine.OnPaper}
	Must(t, q.do("ward", q.request().ID, engine.Command{Event: "agree", Actor: "chi", Input: answer}))
	if objects() {
		t.Error("the objection still stands")
	}
	q.CheckAudit()
}

func TestAskingOfficeCanOpenAttachmentOfConsultationAnswerOnlyThroughItsOwnCase(t *testing.T) {
	q := newQuestioning(t, "brigade:prevention", "answers: [ward]\n")
	ref := q.objectWithFile()
	request := q.request().ID
	chi := q.AsOfficer("ward", "chi")

	file, err := chi.Attachment(t.Context(), q.parent, ref)
	Must(t, err)
	content, err := io.ReadAll(file)
	Must(t, errors.Join(err, file.Close()))
	if string(content) != "Two exits" {
		t.Errorf("the answer is %q", content)
	}

	for id, name := range map[string]string{q.parent: strings.Replace(ref, "opinion", "plan", 1), request: "opinion"} {
		if _, err := chi.Attachment(t.Context(), id, name); !errors.Is(err, errs.ErrNotFound) {
			t.Errorf("%s opens with the error %v, want ErrNotFound", name, err)
		}
	}
	if files := q.shownTo("ward", "chi", q.parent).ForApplicant(nil).Children[0].AnswerFiles; len(files) > 0 {
		t.Errorf("the applicant is offered %+v", files)
	}
	q.mustWithhold("dung", ref, errs.ErrDenied)

	q.erase("brigade", "hoa", request, "opinion")
	q.mustWithhold("chi", ref, errs.ErrNotFound)
	q.CheckAudit()
}

func TestAttachmentOfWithdrawnConsultationAnswerIsNotFound(t *testing.T) {
	q := newQuestioning(t, "safety", "answers: [ward]\n")
	ref := q.objectWithFile()
	request := q.request().ID

	Must(t, q.do("brigade", request, engine.Command{Event: engine.Reopen, Actor: "an"}))
	Must(t, q.do("brigade", request, engine.Command{Event: engine.Confirm, Actor: "hoa"}))
	q.mustWithhold("chi", ref, errs.ErrNotFound)

	Must(t, q.do("brigade", request, engine.Command{Event: "agree", Actor: "an"}))
	q.mustWithhold("chi", ref, errs.ErrNotFound)
}

func TestQuestionInUnreachableDistrictIsShownAsUnavailable(t *testing.T) {
	q := newQuestioning(t, "safety", "answers: [ward]\n")
	request := q.request().ID
	q.store.Inject(storetest.Fault{District: "ward"})
	if c := q.shownTo("brigade", "an", request); c.Question != "" || !strings.Contains(c.QuestionNote, "reached") {
		t.Errorf("the brigade reads %q and %q", c.Question, c.QuestionNote)
	}
}

func TestCaseStaysReadableWithoutConsultationAnswerWhileAnsweringDistrictIsDown(t *testing.T) {
	q := newQuestioning(t, "safety", "answers: [ward]\n")
	ref := q.objectWithFile()
	q.store.Inject(storetest.Fault{District: "brigade"})
	q.mustWithhold("chi", ref, errs.ErrUnavailable)
}

func TestObjectionNamesOfficeAndDayEvenIfItsReasonCannotBeRead(t *testing.T) {
	const reason = "Thiếu lối thoát"
	q := newQuestioning(t, "safety", "answers: [ward]\n")
	object := engine.Command{Event: "object", Actor: "an", Input: map[string]any{engine.KeyReason: reason}}
	Must(t, q.do("brigade", q.request().ID, object))
	title := "Safety (brigade) objected on 02/03/2026, and the objection stands"
	want := func(reader string, got view.Child, reason string) {
		t.Helper()
		if got.Objection != title || got.ObjectionReason != reason {
			t.Errorf("%s reads %q and %q, want %q and %q", reader, got.Objection, got.ObjectionReason, title, reason)
		}
	}

	want("the asker", q.shownTo("ward", "chi", q.parent).Children[0], reason)
	want("the applicant", q.shownTo("ward", "chi", q.parent).ForApplicant(nil).Children[0], "")
	want("another unit", q.shownTo("ward", "dung", q.parent).Children[0], "")

	q.erase("ward", "an", q.parent, engine.KeyReason)
	want("after an erasure in the open case, the asker", q.shownTo("ward", "chi", q.parent).Children[0], reason)

	Must(t, ErrOf(q.Store.Erase(t.Context(), "ward", uuid.MustParse(q.parent), 1, math.MaxInt64, engine.KeyReason)))
	want("without a copy, the asker", q.shownTo("ward", "chi", q.parent).Children[0], "")

	q.store.Inject(storetest.Fault{District: "brigade"})
	want("during an outage, the asker", q.shownTo("ward", "chi", q.parent).Children[0], "")
	listed, err := q.AsOfficer("ward", "chi").Cases(t.Context(), view.Query{IDs: []string{q.parent}, Details: true})
	Must(t, err)
	if !listed.Cases[0].ObjectionStands {
		t.Error("the list marks the objection only if it can read the request")
	}
}

func TestReasonOfChildWithOwnProcedureIsShownOnlyToThoseWhoMayReadItsAnswer(t *testing.T) {
	c := VirtualCity(t)
	parent, child := c.Consult(Monday.Add(time.Hour))
	object := engine.Command{Event: "object", Actor: "dung", Input: anyReason}
	Must(t, ErrOf(c.InDistrict("police").Do(t.Context(), child, object)))
	Must(t, c.RunOnce(t.Context()))
	c.Load(strings.Replace(Ward, "units:\n", "units:\n  archive: {title: Archive, officers: {hoa: [desk]}}\n", 1))

	for client, want := range map[*engine.Client]string{
		c.Operator(): "because", c.AsOfficer("ward", "chi"): "because", c.AsOfficer("ward", "hoa"): "",
	} {
		detail, err := client.Case(t.Context(), parent)
		Must(t, err)
		if got := detail.Children[0]; got.Objection == "" || got.ObjectionReason != want {
			t.Errorf("the objection is %q with the reason %q, want %q", got.Objection, got.ObjectionReason, want)
		}
	}
}

// surveyProcedure takes a working paper in its first step, and ends with the answer.
const surveyProcedure = `language: 1
procedure: survey
version: 1
title: Survey
legal: {basis: [A decree]}
roles: {one_stop: Desk}
documents: {sketch: Sketch, report: Report}
open: {title: Ask, by: parent, to: visit}
states:
  visit: {owner: one_stop, duty: Visit, within: 2 working days, transitions: {visited: {title: Visited, needs: [sketch], to: write}}}
  write: {owner: one_stop, duty: Write, within: 2 working days, transitions: {answer: {title: Answer, needs: [report], to: done}}}
  done: {title: Done, outcome: done}
`

func TestAskerOpensTheAnswerOfAChildWithItsOwnProcedureButNoWorkingPaper(t *testing.T) {
	withKiosks(t, func(t *testing.T, k kiosks) {
		adoptIn(k.City, "east", surveyProcedure)
		asking := Replaced(kioskProcedure, "    duty: Check\n", "    duty: Check\n    opens: {survey: {procedure: survey}}\n")
		asking = Replaced(asking, "      measure:", "      heard: {title: Heard, after: all children}\n      measure:")
		adoptIn(k.City, "east", Replaced(asking, "version: 1", "version: 2"))
		time.Sleep(time.Second)
		parent := k.open("east", nil)
		Must(t, k.RunOnce(t.Context()))
		child := k.CaseOf("east", parent).Children[0].ID
		Must(t, k.do("east", child, "visited", map[string]any{"sketch": k.upload("sketch")}))
		Must(t, k.do("east", child, "answer", map[string]any{"report": k.upload("two exits")}))
		Must(t, k.RunOnce(t.Context()))

		files := k.CaseOf("east", parent).Children[0].AnswerFiles
		if len(files) != 1 {
			t.Fatalf("the answer has the files %+v, want only the report", files)
		}
		mai := k.AsOfficer("east", "mai")
		file, err := mai.Attachment(t.Context(), parent, files[0].Ref)
		Must(t, err)
		content, err := io.ReadAll(file)
		Must(t, errors.Join(err, file.Close()))
		if !strings.HasSuffix(string(content), "two exits") {
			t.Errorf("the answer is %q", content)
		}
		_, err = mai.Attachment(t.Context(), parent, strings.Replace(files[0].Ref, "report", "sketch", 1))
		if !errors.Is(err, errs.ErrNotFound) {
			t.Errorf("the sketch opens with the error %v, want ErrNotFound", err)
		}
	})
}
