package charges

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/attribution"
)

// See [ward.play] and [describe] for the notation of stories and breakdowns.

// rowOf returns the first row of a step in a breakdown.
func rowOf(t *testing.T, a *attribution.Breakdown, step string) *attribution.Row {
	t.Helper()
	i := slices.IndexFunc(a.Rows, func(row *attribution.Row) bool { return row.Step == step })
	if i < 0 {
		t.Fatalf("the breakdown has no row for the step %q", step)
	}
	return a.Rows[i]
}

// The step has 32 hours, and reaches Land at hour 4. Cuc is away on the hours 40 to 48. The line "binh late 8" says
// that Binh is charged 8 hours of the overrun, on the ground that he was late.
func TestOverrunIsExplainedOnceForEachPartyAndGround(t *testing.T) {
	grounds := map[attribution.Ground]string{
		attribution.Late: "late", attribution.Unfinished: "unfinished", attribution.SentBack: "sent back",
		attribution.Corrected: "corrected",
	}
	const returned = "4 binh claim\n34 binh submit area=7\n39 chair back reason\n"

	for _, c := range []struct{ name, story, want string }{
		{"a late officer", "4 binh claim\n44", "binh late 8"},
		{
			"late twice",
			"4 binh claim\n40 an assign officer=an\n41 an assign officer=binh\n45", "binh late 8\nland unfinished 1",
		},
		{
			"two late officers",
			"4 binh claim\n40 an assign officer=an\n76", "an late 4\nbinh late 4\nland unfinished 32",
		},
		{
			"an unfinished turn that began in the queue",
			"8 binh claim\n24 an assign officer=an\n56", "land unfinished 20",
		},
		{
			"a queue and an unfinished turn",
			"14 binh claim\n24 an assign officer=an\n56", "land unassigned 10\nland unfinished 10",
		},
		{"a queue and leave", "14 cuc claim\n54", "land leave 8\nland unassigned 10"},
		{"a correction", returned + "49 binh submit area=8", "land corrected 8"},
		{
			"a return that changed nothing", "4 binh claim\n34 binh submit area=7\n49 chair back reason\n59 binh submit area=7",
			"board sent back 8",
		},
		{"a ruling on the wait for an opinion", "4 binh claim\n10 binh request.ask request=works reason\n" +
			"50 chair rule from=10 to=50 reason", "excused ruled 14"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, licenceWithArea, wardFile+"leave:\n"+leave("cuc", 9, 9, ""))
			w.play("0 em open\n0 em claim\n4 em pass unit=land\n" + c.story)

			var got []string
			for _, part := range rowOf(t, attribution.Of(w.history()), "examine").Parts {
				ground := grounds[part.Ground]
				if part.Ground == attribution.Unattended {
					ground = string(part.Span.Reason)
				}
				got = append(got, nameOf(part.Party)+" "+ground+" "+hours(part.Time))
			}
			slices.Sort(got)
			wantLines(t, got, c.want)
		})
	}
}

// The line "examine 36" says that the overrun of that step began at hour 36: the step reaches Land at hour 4, and has
// 32 hours. A request of hour 14 has 24 hours. The row of a gap has no step.
func TestRowSaysWhenItsOverrunBegan(t *testing.T) {
	for _, c := range []struct{ name, story, want string }{
		{"a late officer", reachesBinh + "\n44", "examine 36"},
		{"an excess", reachesBinh + "\n24 an assign officer=cuc\n44", "examine 36"},
		{"an excess that turns into lateness", reachesBinh + "\n24 an assign officer=cuc\n60", "examine 36"},
		{
			"a mistaken ending",
			reachesBinh + "\n30 em withdraw\n34 em correction.reopen reason\n34 an correction.confirm", "30",
		},
		{"a late request", consults + "\n50 minh agree in=roads", "opinions 38"},
		{"a punctual request", consults + "\n30 minh agree in=roads", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, licence, wardFile)
			w.play(c.story)

			h := w.history()
			var got []string
			for _, row := range attribution.Of(h).Rows {
				if !row.OverAt.IsZero() {
					got = append(got, strings.TrimSpace(row.Step+" "+workingHour(h, row.OverAt)))
				}
			}
			wantLines(t, got, c.want)
		})
	}
}

// In lateHandover, the step reaches Land at hour 4, and has 32 hours. Binh claims it at hour 6, and so takes over the
// queue's due date, hour 36. He is 4 hours late when Cuc takes over for an hour. The step's fifth hour of overrun is
// charged to Land's queue.
const lateHandover = "2 em open\n4 em pass unit=land\n6 binh claim\n40 an assign officer=cuc\n41"

func TestChargedTimeIsLastPartOfItsSpan(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(lateHandover)
	h := w.history()
	a := attribution.Of(h)

	var got []string
	for _, span := range rowOf(t, a, "examine").Spans {
		got = append(got, fmt.Sprintf("%s: %s charged from hour %s",
			nameOf(span.Party), hours(span.Overrun), workingHour(h, a.OverAt(span))))
	}
	wantLines(t, got, `
		land: 1 charged from hour 5
		binh: 4 charged from hour 36
		cuc: 0 charged from hour never`)
}

// Nobody claims the desk's step, so no officer takes over its time in the queue.
func TestTurnIncludesTimeInQueueThatItsOfficerTookOver(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(lateHandover)

	var got []string
	for _, row := range attribution.Of(w.history()).Rows {
		for _, turn := range row.Turns {
			got = append(got, fmt.Sprintf("%s: %s taken over, %s late",
				nameOf(turn.Holder), hours(row.QueuedIn(turn)), hours(turn.Late())))
		}
	}
	wantLines(t, got, `
		desk: 0 taken over, 0 late
		binh: 2 taken over, 4 late
		cuc: 0 taken over, 0 late`)
}

func TestVisitSaysHowLongEachOfficerHeldCase(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(lateHandover)
	h := w.history()

	var got []string
	for _, visit := range attribution.Of(h).Visits {
		for _, held := range visit.Holdings {
			got = append(got, fmt.Sprintf("%s held it for %s until hour %s, %s charged",
				nameOf(held.Officer), hours(held.Held), workingHour(h, held.Until), hours(held.Overrun)))
		}
	}
	wantLines(t, got, `
		binh held it for 34 until hour 40, 4 charged
		cuc held it for 1 until hour 41, 0 charged`)
}

// The step has 32 hours, and reaches Land at hour 4, so its limit is reached at hour 36. An officer who is assigned the
// case gets 32 hours of their own. Each story ends at the hour from which SteadyFor counts.
func TestChargesAreSteadyUntilSomebodyNewIsCharged(t *testing.T) {
	// Land loses 10 hours in the queue, and 10 in Binh's unfinished turn. They pay for the hours 36 to 46 and 46 to 56.
	const twoLosses = "14 binh claim\n24 an assign officer=cuc\n"
	const forever = math.MaxInt64

	for _, c := range []struct {
		name, story string
		want        time.Duration
	}{
		{"until Binh is due", "4 binh claim\n10", (36 - 10) * time.Hour},
		{"Binh is late already", "4 binh claim\n40", forever},
		{"the case has just been released", "4 binh claim\n10 binh release", 0},
		{
			"until the step's limit, before Cuc is due",
			"4 binh claim\n14 an assign officer=cuc\n20", (36 - 20) * time.Hour,
		},
		{
			"until Cuc is due, if no loss is left to pay",
			"4 binh claim\n10 an assign officer=cuc\n38", (42 - 38) * time.Hour,
		},
		{"until the first loss is used up", twoLosses + "40", (46 - 40) * time.Hour},
		{"the second is about to be charged", twoLosses + "46", 0},
		{"until the second is used up", twoLosses + "49", (56 - 49) * time.Hour},
	} {
		w := newWard(t, licence, wardFile)
		w.play("0 em open\n0 em claim\n4 em pass unit=land\n" + c.story)
		if got := attribution.Of(w.history()).SteadyFor; got != c.want {
			t.Errorf("%s: SteadyFor = %v, want %v", c.name, got, c.want)
		}
	}
}

// A quarter of the limit for signing is 4 hours. The chair returns the case after 3, and then takes another 15. Binh's
// turns of 30 and 4 hours are also 2 over their limit, but there the chair's 3 lost hours are free.
func TestBriefEmptyReturnIsFreeExceptInSendersOwnNewTurn(t *testing.T) {
	w := newWard(t, licenceWithArea, wardFile)
	w.play(reachesBinh + "\n34 binh submit area=7\n37 chair back reason\n41 binh submit area=7\n56")
	w.wantStep("examine 34/32: procedure 2")
	w.wantStep("sign 18/16: board 2")
}

// Binh gets the case at hour 4, and has 32 hours. If he releases it after 26, a finding names him, so he bears the
// excess. In the longer story he is 8 hours late when the chair forwards the case. Works then uses 36 hours, all beyond
// the limit: Land's unfinished turn pays for 32, and Hai's for the other 4.
func TestUnfinishedTurnIsLostUpToItsDueDateAsSoonAsItIsGivenUp(t *testing.T) {
	for story, want := range map[string]string{
		"30 binh release\n44": "examine 40/32: binh 8",
		`44 chair forward unit=works reason
		44 hai claim
		76 giang assign officer=giang
		80`: "examine 76/32: binh 8, land 32, works 4",
	} {
		w := newWard(t, licence, wardFile)
		w.play(reachesBinh + "\n" + story)
		w.wantStep(want)
	}
}

// Binh has the case from hour 4 to 30, and the queue has it for the next 14 hours. He then takes it back, so the 8
// hours of excess are charged to Land for its queue, and not to Binh for his release.
func TestTurnIsNoLongerLostFromTheMomentItsOfficerTakesItBack(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n30 binh release\n44 binh claim")
	w.wantStep("examine 40/32: land 8")
}

// The chair's first return, after 15 hours, changes nothing. The second, from another step, gets the area corrected.
// Binh takes 30, 6 and 10 hours. The second round is 4 hours over the limit, which the board bears, and Land bears the
// third.
func TestEachReturnIsChargedOnItsOwnEvidence(t *testing.T) {
	signersStamp := edited(licenceWithArea, "owner: clerk", "owner: signer",
		"      issue:", "      undo: {title: Undo, needs: [reason], sends_back: true, to: examine}\n      issue:")
	w := newWard(t, signersStamp, wardFile)
	w.play(reachesBinh + `
		34 binh submit area=7
		49 chair back reason
		55 binh submit area=7
		55 chair sign
		55 chair undo reason
		65 binh submit area=8`)
	w.wantStep("examine 46/32: board 4, land 10")
}
