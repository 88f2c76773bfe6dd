package charges

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/attribution"
)

// See [ward.play] and [describe] for the notation of stories and breakdowns.

// wantStep compares the line of one step in the case's breakdown, in the format of [describe].
func (w *ward) wantStep(line string) {
	w.t.Helper()
	a := attribution.Of(w.history())
	checkSums(w.t, a)

	step, _, _ := strings.Cut(line, " ")
	var got []string
	for _, row := range describe(a) {
		if strings.HasPrefix(row, step+" ") {
			got = append(got, row)
		}
	}
	wantLines(w.t, got, line)
}

// Binh takes 30 of his 32 hours. The chair returns the case after 15 of 16, and Binh takes 10 more.
func TestReturnIsChargedOnlyOnEvidence(t *testing.T) {
	withPlan := edited(licence, "title: Submit,", `title: Submit, needs: ["plan?"],`)

	for _, c := range []struct{ name, procedure, first, again, want string }{
		{"a changed value is a correction", licenceWithArea, "area=7", "area=8", "land 8"},
		{"an unchanged value shows that the return changed nothing", licenceWithArea, "area=7", "area=7", "board 8"},
		{"so does a value that could have been given", licenceWithArea, "", "", "board 8"},
		{"a draft that is not recorded shows neither", withPlan, "", "", "procedure 8"},
		{"nor does a draft on paper", withPlan, "", "plan", "procedure 8"},
		{"nor does a procedure that cannot record a correction", licence, "", "", "procedure 8"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, c.procedure, wardFile)
			w.play(reachesBinh + "\n34 binh submit " + c.first + "\n49 chair back reason\n59 binh submit " + c.again)
			w.wantStep("examine 40/32: " + c.want)
		})
	}
}

// Binh takes 30 of his 32 hours, and 10 more after the chair's return. He takes his new submission back, so the case
// reaches the chair through the tax office. No transition on that way can record a value, so the excess of 8 hours is
// nobody's.
func TestSubmissionThatWasTakenBackIsNoEvidenceOfEmptyReturn(t *testing.T) {
	w := newWard(t, licenceWithArea, wardFile)
	w.play(reachesBinh + `
		34 binh submit area=7
		49 chair back reason
		55 binh submit area=7
		55 binh take_back
		59 binh refer
		60 binh assessed`)
	w.wantStep("examine 40/32: procedure 8")
}

// The chair asks for the plan after 15 hours, and the applicant brings nothing. Binh had taken 30 hours, and takes 10.
func TestRequestForDocumentsIsNoEmptyReturnEvenIfItsTransitionSendsBack(t *testing.T) {
	const ask = "      query: {title: Query, needs: [reason, lacks], at_most: 1, issues: supplement_request, " +
		"sends_back: true, to: lacking}\n"
	w := newWard(t, edited(licence,
		"stops: [lacking, ", "paused_in: [lacking]\n    stops: [", "      back:", ask+"      back:"), wardFile)
	w.play(reachesBinh + `
		34 binh submit
		49 chair query reason lacks=plan
		50 em supplied
		60 binh submit`)
	w.wantStep("examine 40/32: procedure 8")
}

// Binh ignores the chair's return, and changes the area only after a second return.
func TestLaterCorrectionJustifiesOnlyReturnFromSameStep(t *testing.T) {
	signersStamp := edited(licenceWithArea, "owner: clerk", "owner: signer",
		"      issue:", "      undo: {title: Undo, needs: [reason], sends_back: true, to: examine}\n      issue:")
	const ignored = reachesBinh + "\n5 binh submit area=7\n6 chair back reason\n7 binh submit area=7\n"

	for _, c := range []struct {
		name, secondReturn string
		wantEmpty          []bool
	}{
		{"from the same step", "8 chair back reason", []bool{false, false}},
		{"from another step", "8 chair sign\n9 chair undo reason", []bool{true, false}},
	} {
		w := newWard(t, signersStamp, wardFile)
		w.play(ignored + c.secondReturn + "\n10 binh submit area=8\n11 chair sign")

		var got []bool
		for _, pass := range passesIn(w.history()) {
			got = append(got, pass.IsEmpty)
		}
		if !slices.Equal(got, c.wantEmpty) {
			t.Errorf("with a second return %s, the returns changed nothing: %v, want %v", c.name, got, c.wantEmpty)
		}
	}
}

// Either of two signers could take the case. Pho returns it twice, each time after 12 hours, and never claims it. A
// finding names Pho for both returns, so Pho bears the 18 hours by which they prolong the examination.
func TestOfficerWhomFindingNamesBearsEveryReturnThatItCites(t *testing.T) {
	w := newWard(t, licence, twoSigners)
	w.play(reachesBinh + `
		34 binh submit
		46 pho back reason
		56 binh submit
		68 pho back reason
		78 binh submit`)
	w.wantStep("examine 50/32: pho 18")
}

// The step takes 28 hours too long. A finding names Binh for his forward, so he bears the 18 hours before it. His first
// 10 hours stay with Land, because it was his head who ended that turn.
func TestOfficerWhomFindingNamesDoesNotBearTurnThatHeadEnded(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + `
		14 an assign officer=cuc
		15 an assign officer=binh
		33 binh forward unit=works reason
		33 hai claim
		64`)
	w.wantStep("examine 60/32: binh 18, land 10")
}

// twoSigners lets Pho sign too, so that the step "sign" has a queue.
var twoSigners = edited(wardFile, "chair: [signer],", "chair: [signer], pho: [signer],")

// Land finishes in 30 of its 32 hours. The chair then takes the case over from Pho after 12 hours, and needs 12.
func TestStepThatIsFinishedInTimeNeverPaysForLaterStep(t *testing.T) {
	for name, story := range map[string]string{
		"no claim":                    "34 binh submit",
		"a late claim":                "33 binh claim\n34 binh submit",
		"a head covers an illness":    "4 binh claim\n24 an assign officer=cuc\n34 cuc submit",
		"a pass that a finding cites": "4 binh claim\n29 binh release\n30 cuc claim\n34 cuc submit",
	} {
		t.Run(name, func(t *testing.T) {
			w := newWard(t, licence, twoSigners)
			w.play("0 em open\n4 em pass unit=land\n" + story + "\n34 pho claim\n46 chair assign officer=chair\n58 chair sign")
			w.want("check 4/8\nexamine 30/32\nsign 24/16: board 8\nstamp 0/8")
		})
	}
}

// Binh takes 30 of his 32 hours, and Pho returns the case after 15 of 16. Binh takes 10 more, and Pho 6.
func TestClaimsDoNotChangeWhoPaysForReturn(t *testing.T) {
	const story = `0 em open
		4 em pass unit=land
		%s
		34 binh submit area=7
		%s
		49 pho back reason
		59 binh submit area=%d
		65 pho sign`

	for _, claims := range [][2]string{{"4", "34"}, {"4 binh claim", "34 pho claim"}, {"30 binh claim", "48 pho claim"}} {
		for area, want := range map[int]string{
			7: "examine 40/32: board 8\nsign 21/16: board 5",
			8: "examine 40/32: land 8\nsign 21/16: procedure 5",
		} {
			w := newWard(t, licenceWithArea, twoSigners)
			w.play(fmt.Sprintf(story, claims[0], claims[1], area))
			w.want("check 4/8\n" + want + "\nstamp 0/8")
		}
	}
}

// Land changes officers after 24 hours, and takes 54 of its 32. A submission that comes back at once finishes nothing.
func TestEmptySubmissionDoesNotCancelChangeOfOfficers(t *testing.T) {
	for _, trick := range []string{"28", "28 cuc submit\n28 chair back reason"} {
		w := newWard(t, licence, wardFile)
		w.play(reachesBinh + "\n28 an assign officer=cuc\n" + trick + "\n58 cuc submit")
		w.wantStep("examine 54/32: land 22")
	}
}

// Land's queue has the case for 12 hours. Binh works for 2, and then waits 30 for an opinion, which Land did not lose.
func TestForwardDoesNotMakeEarlierQueuePayForEarlierExcess(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(`0 em open
		4 em pass unit=land
		16 binh claim
		18 binh request.ask request=registry reason
		48 kim agree in=registry
		48 chair forward unit=works reason
		50`)
	w.wantStep("examine 46/32: land 2, procedure 12")
}

// Binh works for 6 hours, and waits 36 for Works, which has until hour 56.
func TestWaitForOpinionIsNoLossHoweverItEnds(t *testing.T) {
	for _, end := range []string{"46 hai agree in=works", "46 binh request.recall request=works reason", "46"} {
		w := newWard(t, licence, wardFile)
		w.play(reachesBinh + "\n10 binh request.ask request=works reason\n" + end + "\n46 binh submit")
		w.wantStep("examine 42/32: procedure 10")
	}
}

// Binh gets the case at hour 4, and is away from Wednesday to Friday, which are the hours 16 to 40. The step takes 22
// hours too long. If his leave is entered only on Thursday, at hour 25, he has used 21 hours by then and 18 after it,
// which is 7 more than his 32.
func TestLeaveEnteredOnItsFirstDayCountsForThatWholeDay(t *testing.T) {
	for entered, want := range map[string]string{
		"15": "examine 54/32: land 22",
		"20": "examine 54/32: land 22",
		"23": "examine 54/32: land 22",
		"25": "examine 54/32: binh 7, land 15",
	} {
		w := newWard(t, licence, wardFile)
		w.play(reachesBinh + "\n" + entered)
		w.load(wardFile + "leave:\n" + leave("binh", 4, 6, ""))
		w.play("58 binh submit")
		w.wantStep(want)
	}
}

// Binh is due at hour 36, and submits at hour 42. His leave for the hours 40 to 48 is entered on its first day, but the
// result has been issued by then, so all 6 late hours stay his.
func TestLeaveEnteredAfterResultChangesNoCharge(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n42 binh submit\n42 chair sign\n42 kim issue\n44")
	w.load(wardFile + "leave:\n" + leave("binh", 9, 9, ""))
	w.play("45")
	w.wantStep("examine 38/32: binh 6")
}

// Kim is the only clerk, so her leave is a vacancy. Her sick leave on Wednesday is entered at noon, which is hour 20.
// The board, as the unit above, bears that day's 8 hours. A ruling on the time that Kim held the case excuses only the
// 4 before noon.
func TestRulingOnOfficersTimeAppliesToMorningBeforeLeaveWasEntered(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n5 binh submit\n8 chair sign\n20")
	w.load(wardFile + "leave:\n" + leave("kim", 4, 4, ""))
	w.play("24")
	w.wantStep("stamp 16/8: board 8")

	w.play("24 chair rule from=16 to=24 held_by=kim reason")
	w.wantStep("stamp 16/8: board 4, excused 4")
}
