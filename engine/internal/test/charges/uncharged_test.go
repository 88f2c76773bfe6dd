package charges

import (
	"fmt"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/view"
)

// See [ward.play] for the notation of stories.

// The case has 40 hours, although its steps have 8, 32, 16 and 8. Nobody misses a due date of their own.
func TestLateCaseSaysWhatHappenedInTimeThatIsChargedToNobody(t *testing.T) {
	procedure := edited(licence, "88 working hours", "40 working hours", "stops: [lacking, ", "stops: [")

	for _, c := range []struct{ name, story, want string }{
		{
			"a return", "24 binh submit\n26 chair back reason\n46",
			"Returned once by chair (“See the letter”); doing “Examine” again took 20 h.",
		},
		{
			"a return and a second signing", "24 binh submit\n26 chair back reason\n41 binh submit\n46",
			"Returned once by chair (“See the letter”); doing the steps again took 20 h, 15 h of it in “Examine”.",
		},
		{
			"an objection",
			"10 binh consult\n12 minh agree in=roads\n12 lam object in=fire reason\n12 chair back reason\n42",
			"Fire objected (“See the letter”); returned once by chair (“See the letter”); doing “Examine” again took 30 h.",
		},
		{
			"an optional opinion", "10 binh request.ask request=works reason\n44 hai agree in=works",
			"Waited 34 h for 1 opinion from Works, which binh asked for; Works answered.",
		},
		{
			"a cancelled opinion", "10 binh request.ask request=works reason\n44 binh request.recall request=works reason",
			"Waited 34 h for 1 opinion from Works, which binh asked for; the asking office cancelled 1 request to Works.",
		},
		{
			"replaced opinions",
			"10 binh request.ask request=works reason\n20 binh request.ask request=works reason\n" +
				"30 binh request.ask request=works reason\n44",
			"Waited 34 h for 3 opinions from Works, which binh asked for; " +
				"the asking office cancelled 2 requests to Works; the request to Works is still open.",
		},
		{
			"an open opinion", "10 binh request.ask request=works reason\n44",
			"Waited 34 h for 1 opinion from Works, which binh asked for; the request to Works is still open.",
		},
		{
			"an opinion that nobody gave",
			"10 binh request.ask request=works reason\n44 binh submit\n44 chair sign\n44 kim issue",
			"Waited 34 h for 1 opinion from Works, which binh asked for; " +
				"the request to Works was left unanswered, but was not yet due.",
		},
		{
			"the opinions that the procedure prescribes", "24 binh consult\n30 lam agree in=fire\n44 minh agree in=roads",
			"Waited 20 h for Fire, Roads to answer, within the time that the procedure allows.",
		},
		{
			"a brief loss", "10 an assign officer=cuc\n41",
			"“Examine” took 37 h against a limit of 32 h: the case changed hands, and the step began again.",
		},
		{
			"a wait that stops no timer", "10 binh ask lacks=plan reason\n44",
			"The case's time limit kept running for 34 h during “Waiting for the applicant”.",
		},
		{"limits that do not fit", "34 binh submit\n44", "The steps' limits add up to more than the case's 40 h."},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, procedure, wardFile)
			w.play(reachesBinh + "\n" + c.story)

			detail := must(w.engine.Operator().InDistrict("ward").InLanguage("en").Case(t.Context(), w.id))
			var got []string
			for _, share := range detail.Breakdown.Shares {
				got = append(got, share.Party.Title+": "+share.Why)
			}
			wantLines(t, got, "Nobody in particular: "+c.want)
		})
	}

	t.Run("an overdue opinion that nobody gave", func(t *testing.T) {
		w := newWard(t, procedure, wardFile)
		w.play(reachesBinh + "\n10 binh request.ask request=works reason\n58 binh submit\n58 chair sign\n58 kim issue")

		shares := must(w.engine.Operator().InDistrict("ward").InLanguage("en").Case(t.Context(), w.id)).Breakdown.Shares
		if why := shares[0].Why; !strings.HasSuffix(why, "the request to Works was left unanswered.") {
			t.Errorf("the shares are %+v", shares)
		}
	})
}

// Both offices are asked at hour 24. Fire's silence counts as agreement at hour 40, and Roads answers at 44.
func TestLateCaseSaysWhichOfficeStayedSilent(t *testing.T) {
	w := newWard(t, edited(licence, "88 working hours", "40 working hours",
		"at: fire, within: 24 working hours", "at: fire, within: 16 working hours, silence: agrees"), wardFile)
	w.play(reachesBinh + "\n24 binh consult\n44 minh agree in=roads")

	detail := must(w.engine.Operator().InDistrict("ward").InLanguage("en").Case(t.Context(), w.id))
	wantLines(t, []string{detail.Breakdown.Shares[0].Why},
		"Waited 20 h for Fire, Roads to answer, within the time that the procedure allows; no answer came from Fire.")
}

// Minh's unit never had the case, so he sees its steps but not its personal data.
func TestReasonOfReturnIsQuotedOnlyToReadersOfPersonalData(t *testing.T) {
	w := newWard(t, edited(licence, "88 working hours", "40 working hours"), wardFile)
	w.play(reachesBinh + "\n24 binh submit\n26 chair back reason\n46")

	for reader, want := range map[string]bool{"binh": true, "minh": false} {
		detail := must(w.engine.As(view.Identity{District: "ward", Officer: reader}).Case(t.Context(), w.id))
		if why := detail.Breakdown.Shares[0].Why; strings.Contains(why, "See the letter") != want {
			t.Errorf("%s reads %q, want the reason quoted: %t", reader, why, want)
		}
	}
}

// The wait for the prescribed opinions ends at hour 38. Land has also asked itself for one, and waits 12 hours more.
func TestWaitForOpinionOfOwnUnitIsChargedInWordsOfItsOwn(t *testing.T) {
	w := newWard(t, edited(licence, "88 working hours", "40 working hours"), wardFile)
	w.play(reachesBinh + `
		10 binh request.ask request=land reason
		14 binh consult
		18 lam agree in=fire
		18 minh agree in=roads
		50`)

	share := must(w.engine.Operator().InDistrict("ward").InLanguage("en").Case(t.Context(), w.id)).Breakdown.Shares[0]
	got := fmt.Sprintf("%s %d: %s", share.Party.Title, share.Seconds/3600, share.Why)
	wantLines(t, []string{got}, "Land 12: The unit waited for an opinion that it had asked of itself.")
}
