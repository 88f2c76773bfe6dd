package charges

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/attribution"
)

// See [ward.play] for the notation of stories.

// figuresOfStep returns the figures of a step, or of the whole case if step is "". For example, "land: 1 counted,
// 0.5 over, 3 hours" means that Land worked on the step once, and caused half of its overrun, which half is 3 hours.
// The figure that has no party is named "all".
func figuresOfStep(a *attribution.Breakdown, step string) (lines []string) {
	for _, f := range a.Figures() {
		if f.Step == step {
			lines = append(lines, fmt.Sprintf("%s: %d counted, %g over, %s hours",
				cmp.Or(nameOf(f.Party), "all"), f.Count, float64(f.Over)/attribution.Whole, hours(f.Overrun)))
		}
	}
	return lines
}

// amountsOfCase returns the figure that is about the whole case, and about no single step or party.
func (w *ward) amountsOfCase() attribution.Amounts {
	for _, f := range attribution.Of(w.history()).Figures() {
		if f.Step == "" && f.Party == (attribution.Party{}) {
			return f.Amounts
		}
	}
	return attribution.Amounts{}
}

func TestOnTimeRateIncludesOnlyApplicationsThatAreLateOrResolved(t *testing.T) {
	const task = `language: 1
procedure: licence
version: 1
title: Task
internal: true
legal: {basis: [Decree 1]}
roles: {desk: Desk, expert: Expert, signer: Signer, clerk: Clerk, fire: Fire service, roads: Roads office}
timers: {legal: {title: Time limit, basis: [Decree 1], within: 8 working hours, starts: [work]}}
open: {title: Assign, by: desk, to: work}
states:
  work: {owner: desk, duty: Work, within: 8 working hours, transitions: {finish: {title: Finish, to: done}}}
  done: {title: Done, outcome: done}
`
	for _, c := range []struct {
		name, procedure, story string
		want                   bool
	}{
		{name: "in progress", procedure: licence, story: "5"},
		{name: "late", procedure: licence, story: "89", want: true},
		{name: "resolved", procedure: licence, story: "5 em withdraw", want: true},
		{name: "an internal task", procedure: task, story: "5 em finish"},
	} {
		w := newWard(t, c.procedure, wardFile)
		w.play("0 em open\n" + c.story)
		if got := attribution.Of(w.history()).IsInRate(); got != c.want {
			t.Errorf("%s: IsInRate() = %t, want %t", c.name, got, c.want)
		}
	}
}

// Roads has 24 hours and answers after 80, which makes the case late. The province is closed for 8 of those hours, so
// its roads office is 48 hours late. Within the ward, the late case counts once, and not again for the request.
func TestCaseThatRequestMadeLateCountsAgainstDistrictOfConsultedOffice(t *testing.T) {
	t.Run("in the ward", func(t *testing.T) {
		w := newWard(t, licence, wardFile)
		w.play(consults + "\n94 minh agree in=roads")
		a := attribution.Of(w.history())
		wantLines(t, figuresOfStep(a, ""), "all: 1 counted, 1 over, 0 hours")
		wantLines(t, figuresOfStep(a, "opinions"), "")
		wantLines(t, figuresOfStep(requestOf(t, a, "roads").Breakdown, ""), "")
		if got := rowOf(t, a, "opinions").ChargesElsewhere(); len(got) > 0 {
			t.Errorf("the charges of other districts are %v, want none", got)
		}
	})

	t.Run("in the province", func(t *testing.T) {
		w := newWardAskingProvince(t, licence)
		w.play(consults + "\n94 son agree in=roads")
		a := attribution.Of(w.history())
		wantLines(t, figuresOfStep(a, ""), "all: 1 counted, 0 over, 0 hours")
		wantLines(t, figuresOfStep(a, "opinions"), "")
		wantLines(t, figuresOfStep(requestOf(t, a, "roads").Breakdown, ""), "all: 1 counted, 1 over, 0 hours")
		got := rowOf(t, a, "opinions").ChargesElsewhere()
		if len(got) != 1 || nameOf(got[0].Party) != "Roads office" || hours(got[0].Time) != "48" {
			t.Errorf("the charges of other districts are %v, want 48 hours of the roads office", got)
		}
	})
}

// The chair returns the case after 12 hours, and it comes back unchanged. Roads takes 10 and 17 hours of its 24.
func TestUnitWhoseReturnRepeatsStepOfAnotherOfficeCountsInThatStep(t *testing.T) {
	w := newWard(t, edited(licenceAtRoads, "      refer: {", `      refer: {needs: ["area?"], `,
		"documents:", "data: {area: {type: decimal, title: Area}}\ndocuments:"), wardFile)
	w.play(reachesBinh + `
		5 binh refer
		15 minh assess in=tax
		27 chair back reason
		27 binh refer
		44 minh assess in=tax
		44 chair sign
		90`)
	wantLines(t, figuresOfStep(attribution.Of(w.history()), "tax"),
		"all: 1 counted, 1 over, 3 hours\nboard: 1 counted, 1 over, 3 hours")
}

// The case was received on paper 80 working hours before it is entered, which is at hour -78. It is late at hour 15,
// but adds only those 80 hours to the figures, and no case.
func TestCaseFromBacklogIsNotComparedBetweenDistricts(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play("2 em open\n2 em correction.received_earlier stated=-78 reason\n15")
	wantLines(t, figuresOfStep(attribution.Of(w.history()), ""), "backlog: 0 counted, 0 over, 80 hours")
}

// Binh is due at hour 36, and so is 64 hours late at hour 100. The chair excuses 16 of them, which is a quarter.
func TestExcusedDelayDoesNotCountAgainstDistrict(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n100 chair rule from=10 to=26 reason")
	want := attribution.Amounts{Count: 1, Over: attribution.Whole * 3 / 4, Excused: attribution.Whole / 4}
	if got := w.amountsOfCase(); got != want {
		t.Errorf("the case counts as %+v, want %+v", got, want)
	}
}

func TestUnitCountsOnceInStepUnlessAnotherUnitIssuedOutcomeForIt(t *testing.T) {
	deskHelps := edited(licence, "title: Issue,", "title: Issue, by: [clerk, desk],",
		"title: Refuse,", "title: Refuse, by: [signer, desk],", "title: Sign,", "title: Sign, by: [signer, desk],")

	for _, c := range []struct{ name, story, step, want string }{
		{"two of its officers", "", "examine", "land: 1 counted, 0 over, 0 hours"},
		{"it issues the result", "7 chair sign\n9 kim issue", "stamp", "registry: 1 counted, 0 over, 0 hours"},
		{"the desk issues the result", "7 chair sign\n9 em issue", "stamp", ""},
		{"the desk issues a refusal", "7 em refuse reason", "sign", ""},
		{"the desk records the step, and issues nothing", "7 em sign", "sign", "board: 1 counted, 0 over, 0 hours"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, deskHelps, wardFile)
			w.play(reachesBinh + "\n5 an assign officer=cuc\n6 cuc submit\n" + c.story)
			got := figuresOfStep(attribution.Of(w.history()), c.step)
			wantLines(t, got, "all: 1 counted, 0 over, 0 hours\n"+c.want)
		})
	}
}

// At hour 40 Binh is 4 hours late, but the case is not due until hour 88.
func TestOverrunThatLeavesCaseOnTimeIsNotReported(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n40")
	a := attribution.Of(w.history())

	if got := rowOf(t, a, "examine").Overrun; got != 4*time.Hour {
		t.Errorf("the step overran by %v, want 4 hours", got)
	}
	for _, row := range a.ReportedRows() {
		if row.Overrun != 0 || len(row.Charges) > 0 || len(row.Parts) > 0 {
			t.Errorf("the step %q is reported as %+v, want no overrun and nobody blamed", row.Step, row)
		}
	}
}

func TestRefusedAndWithdrawnCasesCountAsRefused(t *testing.T) {
	const refused = "5 binh submit\n6 chair refuse reason"

	for _, c := range []struct {
		name, story string
		want        int64
	}{
		{"a refusal", refused + "\n7 em give", 1},
		{"a refusal that awaits collection", refused, 1},
		{"a withdrawal", "5 em withdraw", 1},
		{"a licence", "5 binh submit\n6 chair sign\n7 kim issue\n8 em give", 0},
		{"a late case without a result", "90", 0},
	} {
		w := newWard(t, licence, wardFile)
		w.play(reachesBinh + "\n" + c.story)
		if got := w.amountsOfCase().Refused; got != c.want {
			t.Errorf("%s counts as %d refused, want %d", c.name, got, c.want)
		}
	}
}
