package decider

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// For the notation of times and commands, see world_test.go.

// kioskAskingOnce is kiosk with one request for documents. Its last step may not be done by whoever did the first.
var kioskAskingOnce = strings.NewReplacer(
	"needs: [reason, lacks],", "needs: [reason, lacks], at_most: 1,",
	"sign: {title: Sign,", "sign: {title: Sign, not_by: pass,",
).Replace(kiosk)

const askForPlanAndPhoto = "han ask reason=x lacks=plan,photo"

// kioskAfter returns a kiosk case that was opened on Monday at 09:00, and has had some commands at the same time.
func kioskAfter(t *testing.T, procedure string, commands ...string) *world {
	t.Helper()
	w := newWorld(t, procedure)
	w.do(t, kioskMorning, kioskOpening)
	for _, command := range commands {
		w.do(t, kioskMorning, command)
	}
	return w
}

func codeOfRefusal(t *testing.T, err error) casefile.Code {
	t.Helper()
	if refusal, ok := errors.AsType[*casefile.Refusal](err); ok {
		return refusal.Code
	}
	if err != nil {
		t.Fatal(err)
	}
	return ""
}

func TestDocumentRequestCanBeRepeatedOnceAndOnlyForDocumentsApplicantUploaded(t *testing.T) {
	const (
		uploadsBoth = "applicant supplied plan photo"
		askForPlan  = "han ask reason=x lacks=plan"
		askForPhoto = "han ask reason=x lacks=photo"
	)
	tests := []struct {
		name    string
		before  []string // the commands after the first request
		request string
		want    casefile.Code
	}{
		{"the same documents", []string{uploadsBoth}, askForPlanAndPhoto, ""},
		{"one of them", []string{uploadsBoth}, askForPlan, ""},
		{"by a colleague", []string{uploadsBoth}, "hoa ask reason=x lacks=plan", ""},
		{"after a repeat was taken back", []string{uploadsBoth, askForPlan, "han take_back"}, askForPhoto, ""},
		{"another document", []string{uploadsBoth}, "han ask reason=x lacks=lease", casefile.CodeAtMost},
		{"another document too", []string{uploadsBoth}, "han ask reason=x lacks=plan,lease", casefile.CodeAtMost},
		{"one that was sent unasked", []string{uploadsBoth + " form"}, "han ask reason=x lacks=form", casefile.CodeAtMost},
		{"no document", []string{uploadsBoth}, "han ask reason=x", casefile.CodeNeeds},
		{"a third request", []string{uploadsBoth, askForPlan, "applicant supplied plan"}, askForPlan, casefile.CodeAtMost},
		{"taken in by the desk", []string{"dao supplied plan photo"}, askForPlan, casefile.CodeAtMost},
		{"entered for the applicant", []string{"dao supplied plan photo for=applicant"}, askForPlan, casefile.CodeAtMost},
		{"accepted by the desk", []string{"applicant bring plan photo", "dao supplied"}, askForPlan, casefile.CodeAtMost},
		{"the desk's part", []string{"dao bring plan", "applicant supplied photo"}, askForPlan, casefile.CodeAtMost},
		{"the applicant's part", []string{"dao bring plan", "applicant supplied photo"}, askForPhoto, ""},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			w := kioskAfter(t, kioskAskingOnce, append([]string{askForPlanAndPhoto}, test.before...)...)
			err := w.send(t, w.cmd(test.request), at(kioskMorning))
			if got := codeOfRefusal(t, err); got != test.want {
				t.Errorf("%s: %v; want refusal code %q", test.request, err, test.want)
			}
		})
	}
}

func TestDocumentRequestCanBeRepeatedAfterUploadAutomaticallyEndsWaitForApplicant(t *testing.T) {
	automatic := strings.Replace(kioskAskingOnce,
		`by: [applicant, desk], needs: ["form?", "plan?", "photo?"], to: check`, "after: supplied, to: check", 1)
	w := kioskAfter(t, automatic, "han ask reason=x lacks=plan", "applicant bring plan")
	w.do(t, kioskMorning, "han ask reason=x lacks=plan")
}

func TestDocumentRequestCannotBeRepeatedAfterCaseAdvancedAndWasSentBack(t *testing.T) {
	withReturn := strings.Replace(kioskAskingOnce,
		"      sign: {", "      back: {title: Back, sends_back: true, to: check}\n      sign: {", 1)
	w := kioskAfter(t, withReturn, askForPlanAndPhoto, "applicant supplied plan photo", "han pass area=4", "le back")
	w.refused(t, kioskMorning, askForPlanAndPhoto, casefile.CodeAtMost)
}

func TestUndoingDocumentRequestRestoresDueDateAndAllowsNewRequest(t *testing.T) {
	w := kioskAfter(t, kioskAskingOnce)
	// The timer is paused when the office closes on Tuesday, which would give the case another day.
	w.do(t, "2026-03-03 16:55", askForPlanAndPhoto)
	w.due(t, "legal", "")
	w.do(t, "2026-03-03 17:05", "han take_back")

	w.due(t, "legal", "2026-03-09 17:00") // five working days from Monday 2 March
	if err := leavesNoTrace(w.journal, casefile.Apply); err != nil {
		t.Error(err)
	}
	w.do(t, "2026-03-04 09:00", "han ask reason=x lacks=lease")
	w.refused(t, "2026-03-04 09:11", "han take_back", casefile.CodeNeeds) // it now needs a reason
}

func TestFormForRevokingARequestRecognisesItsReason(t *testing.T) {
	w := kioskAfter(t, kioskAskingOnce)
	w.do(t, "2026-03-04 09:00", "han ask reason=x lacks=lease")

	form := w.forms(t, w.cmd("han take_back reason=x"), at("2026-03-04 09:11"))[0]
	if form.Refusal != nil || len(form.Fields) != 1 || !form.Fields[0].Filled {
		t.Errorf("the form has the refusal %v and the fields %+v, want only a filled reason", form.Refusal, form.Fields)
	}
}

func TestDocumentRequestThatAlsoIssuesNoticeCannotBeUndone(t *testing.T) {
	withNotice := strings.Replace(kioskAskingOnce, "issues: supplement_request", "issues: [supplement_request, notice]", 1)
	w := kioskAfter(t, withNotice, askForPlanAndPhoto)
	w.refused(t, kioskMorning, "han take_back", casefile.CodeFinal)
}

// Hoa is both an expert and a signer.
func TestCaseCannotBeLockedToOfficerBarredBySeparationOfDuties(t *testing.T) {
	w := kioskAfter(t, kioskAskingOnce, "hoa pass area=4")
	w.refused(t, kioskMorning, "hoa claim", casefile.CodeSeparation)
	w.refused(t, kioskMorning, "le assign officer=hoa", casefile.CodeNeeds)

	isClaim := func(option Option) bool { return option.Event == journal.EventClaim }
	if slices.ContainsFunc(OptionsFor(w.m, w.org, w.c, "hoa", "", at(kioskMorning)), isClaim) {
		t.Error("the examiner is offered the claim")
	}
	w.do(t, kioskMorning, "lam claim")
}

func TestSubstituteCannotClaimToBypassSeparationOfDuties(t *testing.T) {
	for _, test := range []struct{ absent, substitute string }{{"hoa", "duc"}, {"lam", "hoa"}} {
		w := kioskAfter(t, kioskAskingOnce, "hoa pass area=4")
		staff := district
		staff.Leave = append(slices.Clone(staff.Leave), leave(test.absent, "2026-03-03", "2026-03-03", test.substitute))
		w.org = timeline(t, staff)
		w.refused(t, "2026-03-03 08:30", test.substitute+" claim for="+test.absent, casefile.CodeSeparation)
	}
}
