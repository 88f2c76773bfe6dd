package charges

import (
	"slices"
	"testing"
)

// See [ward.play] for the notation of stories.

func TestPassIsEmptyUnlessWorkIsRecordedOrLikely(t *testing.T) {
	const returnedTwice = "5 binh submit area=7\n6 chair back reason\n7 binh submit area=7\n8 chair back reason\n"

	for _, c := range []struct {
		name, procedure, story string
		wantEmpty              []bool
	}{
		{"two returns change nothing", licenceWithArea, returnedTwice + "9 binh submit area=7", []bool{true, true}},
		{"the second gets it mended", licenceWithArea, returnedTwice + "9 binh submit area=8", []bool{false, false}},
		{
			"a first value is work",
			licenceWithArea, "5 binh submit\n6 chair back reason\n7 binh submit area=7", []bool{false},
		},
		{"the applicant brings nothing", licence, "10 binh ask lacks=plan reason\n12 em supplied", []bool{true}},
		{"the applicant brings the plan", licence, "10 binh ask lacks=plan reason\n12 em supplied plan", []bool{false}},
		{
			"an office's return is answered within the grace of 16 hours",
			licenceWithTaxQuery, "7 binh refer\n9 binh query reason\n25 binh refer", []bool{true},
		},
		{
			"it is answered after the grace",
			licenceWithTaxQuery, "7 binh refer\n9 binh query reason\n26 binh refer", []bool{false},
		},
		{
			"it is answered within the time that the office took",
			licenceWithTaxQuery, "5 binh refer\n25 binh query reason\n45 binh refer", []bool{true},
		},
		{
			"the answer takes longer than the office did",
			licenceWithTaxQuery, "5 binh refer\n25 binh query reason\n46 binh refer", []bool{false},
		},
	} {
		w := newWard(t, c.procedure, wardFile)
		w.play(reachesBinh + "\n" + c.story)

		var got []bool
		for _, p := range passesIn(w.history()) {
			got = append(got, p.IsEmpty)
		}
		if !slices.Equal(got, c.wantEmpty) {
			t.Errorf("%s: the passes are empty: %v, want %v", c.name, got, c.wantEmpty)
		}
	}
}

// The case reaches Land at hour 4.
func TestSenderIsSlowAfterHalfOfStepsLongestBudget(t *testing.T) {
	const forward = " binh forward unit=works reason"

	for _, c := range []struct{ name, within, story, want string }{
		{"half of the budget", "40 working hours", "4 binh claim\n24" + forward, ""},
		{"more", "40 working hours", "4 binh claim\n25" + forward, "passed-on: binh held it for 21 hours"},
		{
			"time in the queue is only the unit's",
			"40 working hours", "9 binh claim\n25" + forward, "passed-on: land held it for 21 hours",
		},
		{"an extension adds 16 hours", "40 working hours", "4 binh claim\n6 binh prolong reason\n32" + forward, ""},
		{"five days from Monday noon are 44 hours", "5 working days", "4 binh claim\n26" + forward, ""},
		{"more than 22 of them", "5 working days", "4 binh claim\n27" + forward, "passed-on: binh held it for 23 hours"},
		{
			"an office that objects has the budget of its request, which is 24 hours",
			"40 working hours", "6 binh consult\n23 lam object in=fire reason\n24 an request.ask request=fire reason",
			"passed-on: fire held it for 17 hours",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, edited(licence, "32 working hours", c.within), wardFile)
			w.play("0 em open\n4 em pass unit=land\n" + c.story)
			wantLines(t, verdictsOn(w.history()), c.want)
		})
	}
}
