package behaviour

import (
	"bytes"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// ledWard is a ward with a hierarchy. Son chairs the committee, and Tam heads the centre below it. Below that is the
// desk, whose head Uyen has no role in the procedure. Hoa heads the archive, which has no case.
const ledWard = `language: 1
district: ward
calendar: vietnam
units:
  committee: {title: Ủy ban | Committee, head: son, officers: {son: []}}
  centre: {title: Trung tâm | Centre, parent: committee, head: tam, officers: {tam: []}}
  desk: {title: Một cửa | Desk, parent: centre, head: uyen, officers: {uyen: [], an: [desk], binh: [desk]}}
  office: {title: Văn phòng | Office, parent: committee, head: chi, officers: {chi: [boss]}}
  archive: {title: Lưu trữ | Archive, parent: committee, head: hoa, officers: {hoa: [desk]}}
roles:
  desk: [desk]
  boss: [office]
  police: ["police:hq"]
procedures: {permit: {version: 1}}
`

// led is a city with ledWard and one case, which An claimed on Monday and has left alone for two weeks.
type led struct {
	*City
	id     string
	logged bytes.Buffer
}

func newLed(t *testing.T) *led {
	l := &led{}
	l.City = OpenCity(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Procedures: ProcedureFile, Calendars: procedures.Calendar,
		AccessLog: slog.New(slog.NewTextHandler(&l.logged, nil)),
	})
	Must(t, l.Advance(t.Context(), Monday.Add(-time.Hour)))
	l.Load(Police)
	l.Load(ledWard)
	l.id = l.Open("").Case
	l.MustDo(l.id, engine.Claim, "an", Monday)
	Must(t, l.Advance(t.Context(), Monday.AddDate(0, 0, 14)))
	Must(t, l.RunOnce(t.Context()))
	return l
}

// send gives a command as an officer, with a reason unless that is empty.
func (l *led) send(officer string, cmd engine.Command, reason string) (engine.Result, error) {
	cmd = WithInput(cmd, engine.KeyReason, reason)
	return l.AsOfficer("ward", officer).Do(l.T.Context(), l.id, cmd)
}

func (l *led) mustSend(officer string, cmd engine.Command, reason string) int64 {
	l.T.Helper()
	r, err := l.send(officer, cmd, reason)
	Must(l.T, err)
	return r.Seq
}

func (l *led) wantRefusal(code casefile.Code, officer string, cmd engine.Command) {
	l.T.Helper()
	_, err := l.send(officer, cmd, "because")
	if refused, ok := errors.AsType[*errs.RefusedError](err); !ok || refused.Detail.Code != code {
		l.T.Errorf("%s, %s: %v, want %s", officer, cmd.Event, err, code)
	}
}

func (l *led) seenBy(officer string) view.CaseDetail {
	l.T.Helper()
	doc, err := l.AsOfficer("ward", officer).Case(l.T.Context(), l.id)
	Must(l.T, err)
	return doc
}

// work returns the work list of an officer, which must not depend on whether summaries are current.
func (l *led) work(officer string) []view.ListedCase {
	l.T.Helper()
	before := l.FindCases("ward", view.Query{Mine: officer})
	Must(l.T, l.RunOnce(l.T.Context()))
	if after := l.FindCases("ward", view.Query{Mine: officer, Limit: 10}); len(after) != len(before) {
		l.T.Errorf("%s has %d cases, and %d by the summaries", officer, len(before), len(after))
	}
	return before
}

func (l *led) answerFinding(officer, text string) int64 {
	l.T.Helper()
	return l.mustSend(officer, engine.Command{Event: engine.AnswerFinding}, text)
}

func TestSeniorManagersCanReadSubordinatesCasesAndEachReadIsLogged(t *testing.T) {
	l := newLed(t)
	seq := l.answerFinding("an", "the register was down")
	tests := map[string]struct{ reads, isLeader bool }{
		"son":  {true, true},
		"tam":  {true, true},
		"uyen": {true, false},
		"hoa":  {},
		"chi":  {},
	}
	for officer, want := range tests {
		l.logged.Reset()
		doc := l.seenBy(officer)
		if reads := doc.History[seq-1].ReasonText != ""; reads != want.reads || doc.IsReadable != want.reads {
			t.Errorf("%s reads the answer: %v", officer, reads)
		}
		if isLogged := strings.Contains(l.logged.String(), "who=ward/"+officer+" channel=sign-in case="+l.id); isLogged != want.reads ||
			strings.Contains(l.logged.String(), "leader=true") != want.isLeader {
			t.Errorf("the look of %s left the log %q", officer, &l.logged)
		}
	}
}

func TestManagersReminderStaysInWorkListUntilAssigneeActsOnCase(t *testing.T) {
	l := newLed(t)
	l.wantRefusal(casefile.CodeNotYours, "hoa", engine.Command{Event: engine.Remind})
	l.wantRefusal(casefile.CodeNotYours, "binh", engine.Command{Event: engine.Remind})
	before := l.seenBy("son")
	if !slices.ContainsFunc(before.Next, func(o view.Option) bool { return o.Event == engine.Remind && o.Possible }) {
		t.Error("the chair is not offered a reminder")
	}
	l.mustSend("son", engine.Command{Event: engine.Remind}, "")
	after := l.seenBy("son")
	if diff := cmp.Diff([]any{before.EarliestDue, before.Timers, before.Findings}, []any{after.EarliestDue, after.Timers, after.Findings}); diff != "" {
		t.Errorf("the reminder changed a timer or a finding:\n%s", diff)
	}
	if prompts := l.work("an")[0].Prompts; len(prompts) != 1 || prompts[0].Kind != journal.Reminded || prompts[0].Officer != "an" {
		t.Errorf("An is shown %+v", prompts)
	}
	l.mustSend("an", engine.Command{Event: engine.Note}, "today")
	if prompts := l.work("an")[0].Prompts; len(prompts) > 0 {
		t.Errorf("An is still shown %+v", prompts)
	}
	l.CheckAudit()
}

func TestRequestForExplanationStaysInOfficersWorkListUntilAnswered(t *testing.T) {
	l := newLed(t)
	l.mustSend("binh", engine.Command{Event: "withdraw"}, "")
	l.wantRefusal(casefile.CodeClosed, "son", engine.Command{Event: engine.Remind})
	l.wantRefusal(casefile.CodeNotYours, "binh", engine.Command{Event: engine.Explain})
	l.wantRefusal(casefile.CodeNeeds, "son", engine.Command{
		Event: engine.AskExplanation,
		Input: map[string]any{"officer": "hoa"},
	})
	owes := func(want bool) {
		t.Helper()
		if work := l.work("binh"); want != (len(work) == 1 && work[0].Asked) {
			t.Fatalf("Binh has the work %+v", work)
		}
	}
	owes(false)
	l.mustSend("son", engine.Command{
		Event: engine.AskExplanation,
		Input: map[string]any{"officer": "binh"},
	}, "why withdrawn?")
	owes(true)
	first := l.mustSend("binh", engine.Command{Event: engine.Explain}, "no idea")
	owes(false)
	l.mustSend("son", engine.Command{Event: engine.ReturnAnswer}, "find out")
	owes(true)
	second := l.mustSend("binh", engine.Command{Event: engine.Explain}, "the applicant moved away")
	l.wantRefusal(casefile.CodeNeeds, "son", engine.Command{
		Event: engine.AcceptAnswer,
		Input: map[string]any{"answer": first},
	})
	l.mustSend("tam", engine.Command{Event: engine.AcceptAnswer, Input: map[string]any{"answer": second}}, "")
	owes(false)
	if journal := l.seenBy("binh").History; journal[first-1].Review.Accepted || !journal[second-1].Review.Accepted {
		t.Errorf("the reviews are %+v and %+v", journal[first-1].Review, journal[second-1].Review)
	}
	l.CheckAudit()
}

func TestAcceptingOrReturningAnswerToFindingDoesNotRemoveFinding(t *testing.T) {
	l := newLed(t)
	findings := len(l.seenBy("son").Findings)
	last := l.answerFinding("uyen", "we were short of staff")
	l.wantRefusal(casefile.CodeSeparation, "uyen", engine.Command{
		Event: engine.AcceptAnswer,
		Input: map[string]any{"answer": last},
	})
	l.mustSend("son", engine.Command{
		Event: engine.ReturnAnswer,
		Input: map[string]any{"answer": last},
	}, "who was away?")
	isAsked := func(c view.ListedCase) bool { return c.Asked }
	if !slices.ContainsFunc(l.work("uyen"), isAsked) || l.work("an")[0].Asked {
		t.Error("want a returned answer to ask its author, and nobody else")
	}
	l.mustSend("uyen", engine.Command{
		Event: engine.AcceptAnswer,
		Input: map[string]any{"answer": l.answerFinding("an", "I was")},
	}, "")
	if !slices.ContainsFunc(l.work("uyen"), isAsked) {
		t.Error("somebody else's answer closed the head's request to Uyen")
	}
	l.answerFinding("uyen", "An was away")
	if got := len(l.seenBy("son").Findings); got != findings || slices.ContainsFunc(l.work("uyen"), isAsked) {
		t.Errorf("%d findings of %d are left, or one awaits an answer", got, findings)
	}
	l.CheckAudit()
}

func TestOfficerCannotAcceptAnswerToFindingAboutThemselves(t *testing.T) {
	l := newLed(t)
	l.Load(Replaced(ledWard, "head: tam, officers: {tam: []}", "head: an, officers: {an: []}"))
	Must(t, l.Advance(t.Context(), Monday.AddDate(0, 0, 15)))
	l.wantRefusal(casefile.CodeSeparation, "an", engine.Command{
		Event: engine.AcceptAnswer,
		Input: map[string]any{"answer": l.answerFinding("uyen", "An was busy")},
	})
}

func TestUnassignedCaseIsListedOnlyForNearestManagerButHigherManagerCanAssignIt(t *testing.T) {
	l := newLed(t)
	o := PermitOpening("")
	o.At = time.Time{}
	opened, err := l.OpenCase(t.Context(), o)
	Must(t, err)
	id := opened.Case
	listed := func(officer string) bool {
		return slices.ContainsFunc(l.work(officer), func(c view.ListedCase) bool { return c.ID == id && *c.Why == view.WhyUnclaimed })
	}
	if !listed("uyen") || listed("tam") {
		t.Errorf("listed for the head: %v; for the head above: %v", listed("uyen"), listed("tam"))
	}
	l.id = id
	l.wantRefusal(casefile.CodeNotYours, "chi", engine.Command{
		Event: engine.Assign,
		Input: map[string]any{"officer": "binh"},
	})
	if l.mustSend("son", engine.Command{
		Event: engine.Assign,
		Input: map[string]any{"officer": "binh"},
	}, ""); listed("uyen") {
		t.Error("the assigned case is still the head's work")
	}
}
