package decider

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestOnlyATimeoutThatEndsARequestCountsAsSilence(t *testing.T) {
	for _, tt := range []struct {
		name    string
		trigger procedure.TriggerKind
		to      string
		wait    procedure.WaitsFor
		want    bool
	}{
		{"the step expires", procedure.TriggerExpiry, "done", "", true},
		{"a stated time passes", procedure.TriggerLimit, "done", "", true},
		{"the request's own children end", procedure.TriggerAllChildren, "done", "", false},
		{"the request goes on", procedure.TriggerExpiry, "rest", "", false},
		{"the request stays in its state", procedure.TriggerExpiry, "", "", false},
		{"an awaited date comes", procedure.TriggerExpiry, "done", procedure.WaitsForDate, false},
	} {
		d := timerDecider(t, timerProcedure, "work")
		d.c.Parent.Case, d.c.Wait = "parent", tt.wait
		timeout := alarm{transition: &procedure.Transition{After: &procedure.Trigger{Kind: tt.trigger}}}
		if got := d.endsInSilence(&timeout, d.m.State(tt.to)); got != tt.want {
			t.Errorf("%s: silence: %t, want %t", tt.name, got, tt.want)
		}
	}
}

func TestTimeoutDoesNotEndARequestThatNobodyCouldAnswer(t *testing.T) {
	for _, tt := range []struct {
		name, role, reopenedBy string
		wait                   procedure.WaitsFor
		want                   bool
	}{
		{"no officer has the role", "fire", "", "", true},
		{"the applicant can still answer", "fire", "", procedure.WaitsForApplicant, false},
		{"the parent has just reopened it", "expert", journal.Parent, "", true},
		{"its own office has just reopened it", "expert", "han", "", false},
	} {
		d := timerDecider(t, timerProcedure, "work")
		d.c.Parent.Case, d.c.Wait, d.c.Assignee.Role = "parent", tt.wait, tt.role
		if tt.reopenedBy != "" {
			d.out.Entries = []journal.Entry{{Kind: journal.Reopened, Actor: tt.reopenedBy}}
		}
		timeout := alarm{transition: &procedure.Transition{After: &procedure.Trigger{Kind: procedure.TriggerExpiry}}}
		if got := d.endsUnanswerable(&timeout, d.m.State("done")); got != tt.want {
			t.Errorf("%s: unanswerable: %t, want %t", tt.name, got, tt.want)
		}
	}
}

func TestWarningOfAPromisedDateRecordsWhichWarningItIs(t *testing.T) {
	w := newSurvey(t, survey)
	d := w.buf.begin(env{m: w.m, cal: w.cal, org: w.org, c: w.c})
	second := alarm{at: w.c.At, rank: rankWarning, timer: d.c.Timer("legal"), isPromise: true, warningIndex: 1}
	if err := d.fire(&second); err != nil {
		t.Fatal(err)
	}
	if got := d.out.Entries[0].Deadline; got.Class != journal.PromiseAhead || got.WarningIndex != 1 {
		t.Errorf("the entry records %+v, want the second warning of a promise", got)
	}
}

func TestTransitionChosenByAnotherOfficeCarriesTheValuesOfItsAnswer(t *testing.T) {
	w := atOffice(t, boundary, "hill")
	d := w.buf.begin(env{m: w.m, cal: w.cal, org: w.org, c: w.c})
	request, values := d.c.OpenStepsRequest(), timerDate("measured_on", "02")
	request.Answer = &casefile.StepsAnswer{Data: values}

	answer := alarm{at: w.c.At, transition: w.m.State(w.c.State).Transition("measured"), child: request}
	if err := d.takeAutomatic(&answer); err != nil {
		t.Fatal(err)
	}
	if got := d.out.Entries[0]; got.Kind != journal.Moved || !slices.Equal(got.Data, values) {
		t.Errorf("the entry is %s with the values %+v, want a move with %+v", got.Kind, got.Data, values)
	}
}

func TestTimeoutIntoAStepWhoseLimitCannotBeChosenIsRecordedOnlyAsNotTaken(t *testing.T) {
	w := newWorld(t, strings.NewReplacer(
		"owner: expert", "owner: desk",
		"large: {type: boolean", "large: {type: integer",
		"{title: Ask,", "{title: Ask, after: expiry,",
		"agency\n    within: 2 working days",
		"agency\n    within: [{when: 6 / data.large > 2, within: 3 days}, 2 days]",
	).Replace(timerProcedure))
	w.do(t, "2026-03-02 09:00", "duc open large=0")
	w.sweep(t, "2026-03-05 09:00")
	if got := w.kinds(2); got != "expired not_taken" || w.c.State != "work" {
		t.Errorf("the journal ends with %q in %s, want an expiry and a skipped transition in work", got, w.c.State)
	}
}
