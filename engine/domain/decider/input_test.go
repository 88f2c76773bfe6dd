package decider

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestReasonIsRefusedByATransitionThatTakesNone(t *testing.T) {
	w := newWorld(t, kiosk)
	w.badInputs(t, kioskOpening+" reason=x", casefile.CodeNeeds, "reason:"+string(casefile.NotAccepted))
}

func TestReasonMustBeGivenOnceAndWithItsHash(t *testing.T) {
	w := kioskAfter(t, kiosk)
	w.refused(t, kioskMorning, "han ask lacks=plan reason=x reason=y", casefile.CodeNeeds)

	cmd := w.cmd("han ask lacks=plan reason=x")
	cmd.Inputs[0].Commitment = journal.Commitment{}
	if err := w.send(t, cmd, at(kioskMorning)); !isRefusal(err) {
		t.Errorf("a reason without a hash gives %v, want a refusal", err)
	}
}

func TestApplicantIsSuggestedOnlyInputsOfTheActionThatTheyTried(t *testing.T) {
	d := supplementWait(t, "plan")
	for event, want := range map[string][]string{"supplied": {"form", "photo", "plan"}, "sign": nil} {
		d.cmd.Event = event
		if got := d.applicantsKeys(); !slices.Equal(got, want) {
			t.Errorf("%s: the suggestions come from %q, want %q", event, got, want)
		}
	}
}

func TestRepeatedPersonalValueIsMarkedAsUnchangedSinceEdition8(t *testing.T) {
	for edition, want := range map[int][]string{journal.Edition7: {"plan"}, journal.Edition8: {"plan", "owner"}} {
		e := &journal.Entry{
			Rules: edition, Documents: []journal.Document{{Name: "plan"}}, Data: []journal.FieldValue{{Name: "owner"}},
		}
		new(env).markUnchanged(e, []string{"owner", "plan"})
		if !slices.Equal(e.Unchanged, want) {
			t.Errorf("edition %d: unchanged are %q, want %q", edition, e.Unchanged, want)
		}
	}
}

func TestRequestedDocumentsAreRecordedSortedAndOnce(t *testing.T) {
	e := kioskAfter(t, kiosk).do(t, kioskMorning, "han ask reason=x lacks=plan,form,plan")
	if want := []string{"form", "plan"}; !slices.Equal(e.Lacks, want) {
		t.Errorf("requested are %q, want %q", e.Lacks, want)
	}
}

func TestRequestWithAnInvalidDescriptionIsNotAlsoRefusedForNamingNoDocument(t *testing.T) {
	d := supplementWait(t)
	d.cmd.FieldErrors = []casefile.FieldError{{Key: casefile.ItemsName, Problem: casefile.Invalid}}
	if err := d.checkRequired(withRequired(nil, procedure.NeedLacks)); err != nil {
		t.Errorf("got %v, want nothing to be missing", err)
	}
}

func TestInputOfAnotherBranchIsAcceptedOnlyIfTheCommandTakesItAnyway(t *testing.T) {
	for _, tt := range []struct {
		name, input, common string
		lacks               []string
		isRefused           bool
	}{
		{"only the other branch takes it", "photo", "area", nil, true},
		{"the transition takes it too", "photo", "photo", nil, false},
		{"it was requested from the applicant", "photo", "area", []string{"photo"}, false},
		{"it is the reason for a result's number", procedure.NeedReason, procedure.ResultNumber, nil, false},
	} {
		d := supplementWait(t, tt.lacks...)
		d.cmd.Inputs = []journal.Input{{Name: tt.input}}
		trans := supplementAction("check", tt.common)
		trans.Branches = append(trans.Branches, procedure.Branch{To: "sign", Needs: withRequired(nil, tt.input)})
		err := d.checkBranchNeeds(route{transition: trans, branch: &trans.Branches[0]})
		if isRefusal(err) != tt.isRefused {
			t.Errorf("%s: got %v, want a refusal = %v", tt.name, err, tt.isRefused)
		}
	}
}

func TestExtensionMustBeAPlainPositiveLengthOfTime(t *testing.T) {
	d := supplementWait(t)
	extension := d.m.State("check").Transition("later").Extension("legal")
	for amount, want := range map[calendar.Limit]bool{
		{N: 1, Unit: calendar.WorkingDay}:                  false,
		{N: -1, Unit: calendar.WorkingDay}:                 true,
		{N: 1, Unit: calendar.WorkingDay, CutOff: 15 * 60}: true,
	} {
		if err := d.checkAmount(amount, extension); isRefusal(err) != want {
			t.Errorf("%#v: got %v, want a refusal = %v", amount, err, want)
		}
	}
}

// The date is far beyond the two working days that the action may add.
func TestExtensionDateIsCheckedOnlyForARunningTimerThatTheActionExtends(t *testing.T) {
	w := kioskAfter(t, kiosk)
	later, pass := w.m.State("check").Transition("later"), w.m.State("check").Transition("pass")
	stopped := *w.c.Timer("legal")
	stopped.Active = false
	for _, tt := range []struct {
		name               string
		trans              *procedure.Transition
		timers             []sla.Timer
		mayExtend, badDate bool
	}{
		{"it is running", later, w.c.Timers, true, true},
		{"it has stopped", later, []sla.Timer{stopped}, false, false},
		{"it has not started", later, nil, false, false},
		{"the action does not extend it", pass, w.c.Timers, false, false},
	} {
		cmd := &Command{Amounts: []Amount{{Timer: "legal", Until: calendar.DateOf(2026, 6, 1)}}}
		d := new(Decision).begin(env{m: w.m, cal: w.cal, c: w.c, cmd: cmd})
		d.c.Timers = tt.timers
		if err := d.checkAmounts(tt.trans); (err == nil) != tt.mayExtend {
			t.Errorf("%s: extending the timer gives %v, want it to be allowed = %v", tt.name, err, tt.mayExtend)
		}
		if err := d.checkExtensionDates(tt.trans); (err != nil) != tt.badDate {
			t.Errorf("%s: the date gives %v, want a refusal = %v", tt.name, err, tt.badDate)
		}
	}
}

func TestFieldIsTheFeePaidOnlyIfItHoldsMoney(t *testing.T) {
	for kind, want := range map[procedure.Type]bool{procedure.Money: true, procedure.Integer: false} {
		if got := isFeePaid(&procedure.Field{Name: procedure.FeePaid, Type: kind}); got != want {
			t.Errorf("a field of type %s is the fee paid = %v, want %v", kind, got, want)
		}
	}
}

func TestValueMustBeValidUTF8OfBoundedSizeAndNotEmpty(t *testing.T) {
	longest := strings.Repeat("𠀀", procedure.MaxLength) // four bytes each
	for _, tt := range []struct {
		name, text string
		want       bool
	}{
		{"the longest text", longest, true},
		{"one byte more", longest + "a", false},
		{"no text", "", false},
		{"invalid UTF-8", "a\xff", false},
	} {
		if _, got := parseValue(&procedure.Field{Type: procedure.String}, tt.text); got != tt.want {
			t.Errorf("%s is valid = %v, want %v", tt.name, got, tt.want)
		}
	}
}
