package charges

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
)

func TestPassIsEmptyUnlessWorkIsRecordedOrLikely(t *testing.T) {
	const ignored = "5 binh submit area=7\n6 chair back reason\n7 binh submit area=7\n8 chair back reason\n"

	for _, c := range []struct{ name, procedure, story, want string }{
		{"two returns change nothing", licenceWithArea, ignored + "9 binh submit area=7", "empty\nempty"},
		{
			"the second gets the work mended",
			licenceWithArea, ignored + "9 binh submit area=8", "mended\nmended, insists",
		},
		{"the applicant brings nothing", licence, "10 binh ask lacks=plan reason\n12 em supplied", "empty"},
		{
			"an office's return is answered within the grace of 16 hours", licenceWithTaxQuery,
			"7 binh refer\n9 binh query reason\n25 binh refer", "empty",
		},
		{"it is answered after the grace", licenceWithTaxQuery, "7 binh refer\n9 binh query reason\n26 binh refer", ""},
		{
			"it is answered within the time that the office took",
			licenceWithTaxQuery, "5 binh refer\n25 binh query reason\n45 binh refer", "empty",
		},
		{
			"the answer takes longer than the office did",
			licenceWithTaxQuery, "5 binh refer\n25 binh query reason\n46 binh refer", "",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, c.procedure, wardFile)
			w.play(reachesBinh + "\n" + c.story)

			var got []string
			for _, p := range passesIn(w.history()) {
				got = append(got, strings.Join(traitsOf(p), ", "))
			}
			if got := strings.Join(got, "\n"); got != c.want {
				t.Errorf("the passes are %q, want %q", got, c.want)
			}
		})
	}
}

// The case reaches Land on Monday at 13:00, which is hour 4, and Binh claims it at hour 5.
func TestPassIsMeasuredAgainstLongestBudgetOfItsStep(t *testing.T) {
	const forward = "7 binh forward unit=works reason"

	for _, c := range []struct {
		name, within, story string
		want                string // the hours of the unit, of the sender, and of the step
		limit               calendar.Limit
	}{
		{name: "hours", within: "32 working hours", story: forward, want: "3 2 32"},
		{name: "an extension", within: "32 working hours", story: "6 binh prolong reason\n" + forward, want: "3 2 48"},
		{
			name: "a turn that is resumed", within: "32 working hours", want: "2 2 32",
			story: forward + "\n9 hai forward unit=land reason\n11 binh forward unit=works reason",
		},
		{
			name: "days", within: "4 working days", story: forward, want: "3 2 36",
			limit: calendar.Limit{N: 4, Unit: calendar.WorkingDay},
		},
		{name: "the same day", within: "same day", story: forward, want: "3 2 4"},
		{
			name:   "an objection",
			within: "32 working hours", story: "6 binh consult\n9 lam object in=fire reason", want: "3 3 24",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, edited(licence, "32 working hours", c.within), wardFile)
			w.play("0 em open\n4 em pass unit=land\n5 binh claim\n" + c.story)

			passes := passesIn(w.history())
			last := passes[len(passes)-1]
			byUnit, inPerson := timeHeld(last)
			got := hours(byUnit) + " " + hours(inPerson) + " " + hours(last.Allowed)
			if got != c.want || last.Limit != c.limit {
				t.Errorf("the hours are %s under the limit %v, want %s under %v", got, last.Limit, c.want, c.limit)
			}
		})
	}
}
