package charges

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/history"
)

// See [ward.play] for the notation of stories.

// licenceWithReview gives the signers two more steps before signing: a review, and a wait for the end of a posting.
var licenceWithReview = edited(licence,
	"      refer: {", "      propose: {title: Propose, to: review}\n      refer: {",
	"      refer: {", "      post: {title: Post, to: posting}\n      refer: {",
	"      back: {", "      recheck: {title: Recheck, needs: [reason], sends_back: true, to: review}\n      back: {",
	"  stamp:\n", `  review:
    owner: signer
    duty: Review
    within: 8 working hours
    transitions:
      clear: {title: Clear, to: sign}
  posting:
    owner: signer
    duty: Await the end of the posting
    waits_for: date
    within: 16 working hours
    transitions:
      posted: {title: Posted, to: sign}
  stamp:
`)

// licenceWithTaxQuery lets the tax office send the case back.
var licenceWithTaxQuery = edited(licence, "      assessed: {",
	"      query: {title: Query, needs: [reason], sends_back: true, to: examine}\n      assessed: {")

// wardWithEconomy puts Economy, which Pho heads, between the board and Land.
var wardWithEconomy = edited(wardFile, "  land: {title: Land, parent: board",
	"  economy: {title: Economy, parent: board, head: pho, officers: {pho: [expert]}}\n"+
		"  land: {title: Land, parent: economy")

func passesIn(h *history.History) attribution.Passes {
	return attribution.PassesOf(h, func() *attribution.Breakdown { return attribution.Of(h) })
}

// workingHour returns the working hour of an instant, or "never" if it is zero.
func workingHour(h *history.History, at time.Time) string {
	if at.IsZero() {
		return "never"
	}
	return hours(h.Calendar.Between(instant(0), at))
}

// routeOf formats a pass as "kind sender to receivers".
func routeOf(p attribution.Pass) string {
	route := string(p.Kind) + " " + cmp.Or(p.By.Officer, p.By.Unit)
	for _, to := range p.To {
		route += " to " + cmp.Or(to.Officer, to.Unit)
	}
	return route
}

// verdictsOn returns the judgements on the case's passes, such as "passed-on: binh held it for 24 hours".
func verdictsOn(h *history.History) (lines []string) {
	for _, judgement := range passesIn(h).Judge(h.Case.Seq) {
		var held time.Duration
		for _, evidence := range judgement.Evidence {
			held += evidence.Held
		}
		who := "names nobody"
		if party := cmp.Or(judgement.Party.Officer, judgement.Party.Unit); party != "" {
			who = party + " held it for " + hours(held) + " hours"
		}
		lines = append(lines, string(judgement.Verdict)+": "+who)
	}
	return lines
}

// wantPasses compares the passes of the case with lines such as
//
//	forward binh to works: got 4, sent 10, shown 10, back 14, also 12
//
// Binh got the case at hour 4, and forwarded it to Works at hour 10. From hour 10 the journal shows whether that led
// to any work. The case came back at hour 14, and the pass also cites an entry of hour 12.
func (w *ward) wantPasses(lines string) {
	w.t.Helper()
	h := w.history()
	var got []string
	for _, p := range passesIn(h) {
		var cited []string
		cite := func(name string, entries ...int64) {
			for _, seq := range entries {
				if seq != 0 {
					cited = append(cited, name+" "+workingHour(h, h.Entries[seq-1].At))
				}
			}
		}
		cite("got", p.Got)
		cite("sent", p.Seq)
		cite("shown", p.Shown)
		cite("back", p.Back)
		cite("also", p.Related...)
		got = append(got, routeOf(p)+": "+strings.Join(cited, ", "))
	}
	wantLines(w.t, got, lines)
}

func TestForwardOrReleaseComesBackOnlyInSameStep(t *testing.T) {
	binhStamps := edited(wardFile, "binh: [expert]", "binh: [expert, clerk]", "clerk: [registry]", "clerk: [land]")

	for _, c := range []struct{ name, story, want string }{
		{"a forward and back", "10 binh forward unit=works reason\n12 hai claim\n14 hai forward unit=land reason", `
			forward binh to works: got 4, sent 10, shown 10, back 14
			forward hai to land: got 10, sent 14, shown 14`},
		{"a forward, and a later step", "10 binh forward unit=works reason\n11 hai submit\n12 chair sign", `
			forward binh to works: got 4, sent 10, shown 10`},
		{"a release and back", "10 binh release\n11 cuc claim\n12 cuc release\n13 binh claim", `
			release binh to land: got 4, sent 10, shown 10, back 13
			release cuc to land: got 10, sent 12, shown 12`},
		{"a release, and a later step", "10 binh release\n11 cuc submit\n12 chair sign\n13 binh claim", `
			release binh to land: got 4, sent 10, shown 10`},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, licence, binhStamps)
			w.play(reachesBinh + "\n" + c.story)
			w.wantPasses(c.want)
		})
	}
}

// Hour 10.25 is 15 minutes after the release, and hour 10.3 is 18.
func TestReleaseIsNoPassIfItIsUndoneWithin15Minutes(t *testing.T) {
	for hour, want := range map[string]string{
		"10.25": "",
		"10.3":  "release binh to land: got 4, sent 10, shown 10, back 10.3",
	} {
		w := newWard(t, licence, wardFile)
		w.play(reachesBinh + "\n10 binh release\n" + hour + " binh claim")
		w.wantPasses(want)
	}
}

// Whoever forwards the case from Land to Works is also an expert of Land.
func TestForwardIsNoPassIfHeadOverBothUnitsDecidesFromAbove(t *testing.T) {
	for _, c := range []struct {
		name, actor, landsHead, before string
		isPass                         bool
	}{
		{"the head over both", "chair", "an", "", false},
		{"the head over both had the case", "chair", "an", "5 an assign officer=chair", true},
		{"the head over both leads the sending unit", "chair", "chair", "", true},
		{"a head over the sending unit only", "pho", "an", "", true},
		{"the head of the receiving unit", "giang", "an", "", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			staff := fmt.Sprintf("head: %s, officers: {%s: [expert], ", c.landsHead, c.actor)
			w := newWard(t, licence, edited(wardWithEconomy, "head: an, officers: {", staff))
			w.play("0 em open\n4 em pass unit=land\n" + c.before)
			w.play("10 " + c.actor + " forward unit=works reason")
			if got := passesIn(w.history()); (len(got) > 0) != c.isPass {
				t.Errorf("the passes are %+v, want one: %t", got, c.isPass)
			}
		})
	}
}

// Land and Works are both bound to the division. An heads Land, and the chair is above both units.
func TestHandingWorkDownIntoSomebodyElsesUnitIsForward(t *testing.T) {
	procedure := edited(licence,
		"roles: {", "roles: {head@kinh_te: Head, officer@kinh_te: Officer, ",
		"      pass: {", "      send: {title: Send, to: allot}\n      pass: {",
		"  examine:\n", `  allot:
    owner: head@kinh_te
    duty: Allot
    within: 8 working hours
    transitions:
      allot: {title: Allot, to: draft}
  draft:
    owner: officer@kinh_te
    duty: Draft
    within: 8 working hours
    transitions:
      drafted: {title: Drafted, to: sign}
  examine:
`)
	district := edited(wardFile, "roles: {", "roles: {kinh_te: [land, works], ",
		"{an: [expert], binh: [expert]", "{an: [head], chair: [head], binh: [expert, officer]",
		"{giang: [expert], hai: [expert]", "{giang: [head], hai: [expert, officer]")

	for command, want := range map[string]string{
		"an allot unit=works":    "forward an to works: got 4, sent 6, shown 6",
		"an allot unit=land":     "",
		"chair allot unit=works": "",
	} {
		w := newWard(t, procedure, district)
		w.play("0 em open\n4 em send unit=land\n6 " + command)
		w.wantPasses(want)
	}
}

// Binh asks Works for an opinion at hour 10.
func TestOpinionsThatUnitAwaitsTogetherAreOnePassUntilFirstAnswer(t *testing.T) {
	const first = "advice binh to works: got 4, sent 10, shown 10"

	for _, c := range []struct{ name, story, want string }{
		{"a second request", "12 binh request.ask request=registry reason\n14 hai agree in=works", `
			advice binh to works to registry: got 4, sent 10, shown 10, back 14, also 12`},
		{"after the answer", "12 hai agree in=works\n14 binh request.ask request=registry reason", first + `, back 12
			advice binh to registry: got 12, sent 14, shown 14`},
		{"one by another unit", "12 binh submit\n13 chair request.ask request=registry reason", first + `
			advice chair to registry: got 12, sent 13, shown 13`},
		{"an objection is an answer, and no return", "12 hai object in=works reason", first + ", back 12"},
		{"a required opinion is no answer", "11 binh consult\n12 lam agree in=fire", first},
		{"a recall is no answer", "12 binh request.recall request=works reason", first},
		{"a later pass counts from the request", "12 binh release\n14 hai agree in=works", first + `, back 14
			release binh to land: got 10, sent 12, shown 12`},
		{"another unit's does not", "12 binh submit\n14 hai agree in=works\n15 chair back reason", first + `, back 14
			return chair to land: got 12, sent 15`},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, licence, wardFile)
			w.play(asksWorks + "\n" + c.story)
			w.wantPasses(c.want)
		})
	}
}

func TestRequestForDocumentsIsJudgedWhenWaitForApplicantEnds(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n10 binh ask lacks=plan reason\n12 dao assign officer=dao")
	w.wantPasses("supplement binh: got 4, sent 10")
	w.play("20 dao supplied plan")
	w.wantPasses("supplement binh: got 4, sent 10, shown 20, back 20")

	w = newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n10 binh ask lacks=plan reason\n12 em withdraw")
	w.wantPasses("supplement binh: got 4, sent 10")
}

func TestReturnComesBackWhenItsSenderOwesWorkAgain(t *testing.T) {
	const (
		returned = "10 binh submit\n12 chair back reason\n"
		sent     = "return chair to land: got 10, sent 12"
	)
	landSigns := edited(wardFile, "{an: [expert]", "{an: [expert, signer]", "signer: [board]", "signer: [land]")
	twoSigners := edited(wardFile, "chair: [signer],", "chair: [signer], pho: [signer],")

	for _, c := range []struct{ name, district, story, want string }{
		{"in the same step", wardFile, returned + "15 binh submit", sent + ", shown 15, back 15"},
		{"in another step", wardFile, returned + "15 binh propose", sent + ", shown 15, back 15"},
		{"a wait is no work", wardFile, returned + "15 binh post", sent},
		{
			"within one unit, where it names the receiver", landSigns,
			"10 binh submit\n12 an back reason\n13 an assign officer=cuc\n15 cuc submit",
			"return an to binh: got 10, sent 12, shown 15, back 15",
		},
		{
			"within one role", twoSigners, `10 binh propose
			11 pho clear
			12 chair assign officer=chair
			13 chair recheck reason
			14 pho request.ask request=works reason
			15 pho clear`, `
			return chair to pho: got 11, sent 13, shown 15, back 15
			advice pho to works: got 13, sent 14, shown 14`,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, licenceWithReview, c.district)
			w.play(reachesBinh + "\n" + c.story)
			w.wantPasses(c.want)
		})
	}
}

// The chair owns the step before signing too. A review is the chair's own work, but the wait for a posting is not.
func TestSenderHasHadCaseSinceLastStepThatWasNotTheirOwnWork(t *testing.T) {
	for story, since := range map[string]string{
		"10 binh propose\n11 chair clear": "10",
		"10 binh post\n26 chair posted":   "26",
	} {
		w := newWard(t, licenceWithReview, wardFile)
		w.play(reachesBinh + "\n" + story + "\n28 chair back reason")
		w.wantPasses("return chair to land: got " + since + ", sent 28")
	}
}

// Fire objects at hour 12, and is asked again at hours 15 and 17. The request to Works in between is a pass of its own.
func TestObjectionIsReturnThatComesBackWhenSameOfficeIsFirstAskedAgain(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + `
		10 binh consult
		12 lam object in=fire reason
		13 binh request.ask request=works reason
		15 an request.ask request=fire reason
		16 lam agree in=fire
		17 an request.ask request=fire reason`)
	w.wantPasses(`
		return fire to land: got 10, sent 12, shown 15, back 15
		advice binh to works: got 4, sent 13, shown 13`)
}

// Fire objects at hour 11, so the grace of 16 working hours ends at hour 27, unless the case still waits for Roads.
func TestOnlyFirstPromptRequestForDocumentsRelaysObjection(t *testing.T) {
	const objected = "10 binh consult\n11 lam object in=fire reason\n"
	const returned = objected + "11 minh agree in=roads\n12 chair back reason\n"
	procedure := edited(licenceWithTaxQuery, "lacks], at_most: 1", "lacks], at_most: 2", "      proceed: {",
		"      rethink: {title: Examine again, needs: [reason], sends_back: true, to: examine}\n      proceed: {")

	for _, c := range []struct {
		name, before, hour string
		want               bool
	}{
		{"at the end of the grace", returned, "27", true},
		{"after the grace", returned, "28", false},
		{"after a long wait for another office", objected + "33 minh agree in=roads\n33 chair back reason", "34", true},
		{"a second request", returned + "13 binh ask lacks=plan reason\n14 em supplied plan", "15", false},
		{"after a return by an outside body", "10 binh refer\n12 binh query reason", "13", true},
		{"after a return by the signer", "10 binh refer\n11 binh assessed\n12 chair back reason", "13", false},
		{"after the officer's own return from a wait", "10 binh consult\n12 binh rethink reason", "13", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, procedure, wardFile)
			w.play(reachesBinh + "\n" + c.before)
			w.play(c.hour + " binh ask lacks=plan reason")

			h := w.history()
			var request *history.Entry // the last one
			for i := range h.Entries {
				if h.Entries[i].Event == "ask" {
					request = &h.Entries[i]
				}
			}
			if isRelayed := attribution.RelaysObjection(h, request); isRelayed != c.want {
				t.Errorf("the request only relays an objection: %t, want %t", isRelayed, c.want)
			}
		})
	}
}

func TestReturnIsJudgedButDoesNotComeBackIfAnotherUnitGetsItsStep(t *testing.T) {
	district := edited(wardFile, "giang: [expert]", "giang: [expert, signer]",
		"signer: [board]", "signer: [board, works]")
	w := newWard(t, licence, district)
	w.play(reachesBinh + "\n10 binh submit unit=board\n12 chair back reason\n15 binh submit unit=works")
	w.wantPasses("return chair to land: got 10, sent 12, shown 15")
}

func TestReturnByApplicantIsNoPass(t *testing.T) {
	const recall = "      recall: {title: Recall, by: applicant, needs: [reason], sends_back: true, to: examine}\n"
	w := newWard(t, edited(licence, "      back:", recall+"      back:"), wardFile)
	w.play(reachesBinh + "\n10 binh submit\n12 applicant recall reason")
	w.wantPasses("")
}
