package charges

import (
	"fmt"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/attribution"
)

// See [ward.play] and [describe] for the notation of stories and breakdowns.

// leave is a line of the ward's file. The first week of March is the hours 0 to 40, and the second those to 80.
func leave(officer string, firstDay, lastDay int, more string) string {
	const format = "  - {officer: %s, from: '2026-03-%02d', to: '2026-03-%02d', %s}\n"
	return fmt.Sprintf(format, officer, firstDay, lastDay, more)
}

func TestBackdatedLeaveShiftsDelayFromOfficerToUnitOnlyFromTimeItWasRecorded(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + `
		42`)
	w.load(wardFile + "leave:\n" + leave("binh", 4, 11, ""))
	w.play("70")

	w.wantSpans(`
		4 check held em
		38 examine held binh
		22 examine leave land
		6 examine held binh`)
	w.want(`
		check 4/8
		examine 66/32: binh 12, land 22`)
}

func TestOverrunWhileUnitIsUnstaffedIsChargedToParentUnit(t *testing.T) {
	const story = reachesBinh + `
		5 binh submit
		6 chair sign
		30`

	for _, c := range []struct{ name, leave, want string }{
		{"the only clerk holds without a claim", leave("hai", 3, 3, ""), "stamp 24/8: kim 16"},
		{"she is away for a day", leave("kim", 3, 3, ""), "stamp 24/8: board 8, kim 8"},
		{"she is away throughout", leave("kim", 3, 6, ""), "stamp 24/8: board 16"},
		{"she has a substitute", leave("kim", 3, 6, "substitute: dao"), "stamp 24/8: registry 16"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, licence, wardFile+"leave:\n"+c.leave)
			w.play(story)
			w.want("check 4/8\nexamine 1/32\nsign 1/16\n" + c.want)
		})
	}

	t.Run("the top unit has none above it", func(t *testing.T) {
		w := newWard(t, licence, wardFile+"leave:\n"+leave("chair", 3, 3, ""))
		w.play(reachesBinh + `
			5 binh submit
			18`)
		w.wantSpans(`
			4 check held em
			1 examine held binh
			3 sign held chair
			8 sign vacant board
			2 sign held chair`)
	})
}

// Binh gets the case at hour 4, and An is his head.
func TestExcessIsChargedByNameOnlyToOfficerWhoPassedCaseOnAfterLong(t *testing.T) {
	const forward = "34 binh forward unit=works reason\n"

	for _, c := range []struct{ name, story, want string }{
		{"a forward in the last hours", forward + "34 hai claim\n54", "50/32: binh 18"},
		{"a slow receiver", forward + "36 hai claim\n74", "70/32: binh 30, hai 8"},
		{"two forwards", forward + "44 hai forward unit=land reason\n52", "48/32: binh 16"},
		{"a ruling", forward + "54 chair rule from=44 to=54 reason", "50/32: binh 8, excused 10"},
		{"a forward that is taken back", forward + "34 binh take_back\n34 an assign officer=cuc\n54", "50/32: land 18"},
		{"a release", "34 binh release\n34 cuc claim\n54", "50/32: binh 18"},
		{"a release by the head", "34 an release\n34 cuc claim\n54", "50/32: land 18"},
		{"the head's own case", "4 an assign officer=an\n34 an assign officer=cuc\n54", "50/32: an 18"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, licence, wardFile)
			w.play(reachesBinh + "\n" + c.story)
			w.want("check 4/8\nexamine " + c.want)
		})
	}
}

func TestDeadlineExtensionIncreasesTimeAllowedForCurrentStep(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + `
		30 binh prolong reason
		106`)
	w.want(`
		check 4/8
		examine 102/48: binh 54
		late 2: binh 54 (100%)`)
}

// The result is due at hour 88, and with the extension at hour 104.
func TestExtensionAfterDueDateDoesNotReduceOverrun(t *testing.T) {
	for _, limit := range []string{"84 working hours", "rest of the total"} {
		t.Run(limit, func(t *testing.T) {
			w := newWard(t, edited(licence, "32 working hours", limit), wardFile)
			w.play(reachesBinh + "\n98 binh prolong reason\n101")
			w.want(`
				check 4/8
				examine 97/87: binh 10
				late 10: binh 10 (100%)`)

			w.play("110")
			w.want(`
				check 4/8
				examine 106/90: binh 16
				late 16: binh 16 (100%)`)
			if got := attribution.Of(w.history()).Rows[1].OverAt; got.After(instant(88 * 60)) {
				t.Errorf("the excess begins at %v, want the first due date", got)
			}
		})
	}
}

func TestTimeWhileCaseIsSuspendedIsChargedToNobody(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + `
		14 binh suspend reason
		114 binh resume
		190`)
	w.want(`
		check 4/8
		examine 86/32: binh 54
		late 2: binh 54 (100%)`)
}

func TestStepsLimitedOnlyByCaseDeadlineShareOneBreakdownRow(t *testing.T) {
	rest := edited(licence, "within: 16 working hours\n", "within: rest of the total\n",
		"duty: Stamp\n    within: 8 working hours", "duty: Stamp\n    within: rest of the total")

	t.Run("the first is due with the case, and the next gets a quarter of the total", func(t *testing.T) {
		w := newWard(t, rest, wardFile)
		w.play(reachesBinh + `
			46 binh submit
			106 chair sign
			111`)
		// The chair has the 42 hours until hour 88, and Kim then has 22.
		w.want(`
			check 4/8
			examine 42/32: binh 10
			sign 65/42: chair 18, procedure 5
			late 23: chair 18 (64%), binh 10 (36%)`)
	})

	t.Run("a public posting uses up part of the total", func(t *testing.T) {
		w := newWard(t, edited(rest, "waits_for: agency\n    agency: tax office", "waits_for: date"), wardFile)
		w.play(reachesBinh + `
			14 binh refer
			38 binh assessed
			98`)
		w.want(`
			check 4/8
			examine 10/32
			sign 60/50: chair 10
			late 10: chair 10 (100%)`)
	})
}

// The published times are twice what the total has room for, so the expert is told that the step has 32 hours.
func TestStepOverrunCountsFromPublishedTimeLimitEvenIfCaseDeadlineAllowsLess(t *testing.T) {
	w := newWard(t, edited(licence, "within: 32 working hours", "within: 64 of 176 working hours"), wardFile)
	w.play(reachesBinh + `
		70`)
	w.want(`
		check 4/8
		examine 66/64: binh 2`)
}

func TestOverrunOfWaitForOutsideBodyIsChargedToThatBody(t *testing.T) {
	const story = reachesBinh + `
		14 binh refer
		94`

	t.Run("has no excess without a limit", func(t *testing.T) {
		unlimited := edited(licence, "office\n    within: 24 working hours", "office\n    within: As long as it takes")
		w := newWard(t, edited(unlimited, "    stops:", "    paused_in: [tax]\n    stops:"), wardFile)
		w.play(story)
		w.want(`
			check 4/8
			examine 10/32
			tax 80`)
	})

	t.Run("is charged to it even if it has no name", func(t *testing.T) {
		w := newWard(t, edited(licence, "    agency: tax office\n", ""), wardFile)
		w.play(story)
		w.want(`
			check 4/8
			examine 10/32
			tax 80/24: another agency 56
			late 6: another agency 56 (100%)`)
	})

	t.Run("has a row for each visit", func(t *testing.T) {
		w := newWard(t, licence, wardFile)
		w.play(reachesBinh + `
			5 binh refer
			25 binh assessed
			26 chair back reason
			27 binh refer
			53`)
		w.want(`
			check 4/8
			examine 2/32
			tax 20/24
			sign 1/16
			tax 26/24: tax office 2`)
	})
}

// The case is due at 17:00, and hour 88 begins on the next morning.
func TestCaseLateByZeroWorkingHoursIsBlamedEntirelyOnOfficerHoldingIt(t *testing.T) {
	w := newWard(t, edited(licence, "within: 32 working hours", "within: rest of the total"), wardFile)
	w.play(reachesBinh + `
		88`)
	w.want(`
		check 4/8
		examine 84/84
		late 0: binh 0 (100%)`)
}

// licenceForTwelveHours is due on Monday at 20:00 if it is opened at hour 0. Hour 8 begins on Tuesday morning.
var licenceForTwelveHours = edited(licence, "88 working hours", "12 hours", "legal: 16 working hours", "legal: 1 hour")

// The case falls due on Monday evening. When the office opens on Tuesday, at hour 8, Binh has used only 4 of his 32
// hours.
func TestCaseLateByZeroWorkingHoursIsNobodysFaultIfItsHolderHadTimeLeft(t *testing.T) {
	w := newWard(t, licenceForTwelveHours, wardFile)
	w.play(reachesBinh + "\n8")
	w.want(`
		check 4/8
		examine 4/32
		late 0: procedure 0 (100%)`)
}

// Em ends the case by mistake at 17:00, and it is reopened when the office opens again.
func TestCaseThatFallsDueOvernightWhileEndedByMistakeIsBlamedOnUnitThatEndedIt(t *testing.T) {
	w := newWard(t, licenceForTwelveHours, wardFile)
	w.play(reachesBinh)
	w.must(w.engine.Advance(t.Context(), instant(0).Add(9*time.Hour)))
	w.must(w.do("em withdraw"))
	w.play("8 em correction.reopen reason\n8 an correction.confirm")
	w.want(`
		check 4/8
		examine 4/32
		unrecorded 0/0
		late 0: desk 0 (100%)`)
}

// The case is due on the day of a hearing, which was on the Friday before it is opened.
func TestCaseThatIsOverdueOnArrivalIsNobodysFault(t *testing.T) {
	w := newWard(t, edited(licence,
		"documents:", "data: {hearing: {type: date, title: Hearing}}\ndocuments:",
		"by: desk, issues: receipt", "by: desk, needs: [hearing], issues: receipt",
		"88 working hours", "until hearing", ", extends: {legal: 16 working hours}", ""), wardFile)
	w.must(w.engine.Advance(t.Context(), instant(0).Add(-time.Minute)))
	w.must(w.do("em open hearing=2026-02-27"))
	w.play("0")
	w.want(`
		check 0/8
		late 0: procedure 0 (100%)`)
}

func TestManagersRulingOnPeriodExcusesItsOverrunOrChargesItToAnotherUnit(t *testing.T) {
	// Without a ruling, Binh is charged 28 hours of the overrun, and Land 30.
	const story = reachesBinh + `
		64 an assign officer=cuc
		94 cuc submit
		95 chair rule from=10 to=30 reason
	`
	const before, after = "check 4/8\n", "\nsign 1/16\nlate 7: "

	for _, c := range []struct{ name, more, row, shares string }{
		{
			"an excuse takes the excess first", "",
			"binh 8, excused 20, land 30", "land 30 (52%), excused 20 (34%), binh 8 (14%)",
		},
		{
			"the later of two applies", "95 chair rule from=18 to=40 charge=works reason",
			"excused 8, land 28, works 22", "land 28 (48%), works 22 (38%), excused 8 (14%)",
		},
		{
			"one officer's time can be selected", "95 chair rule from=50 to=70 held_by=cuc reason",
			"binh 8, excused 26, land 24", "excused 26 (45%), land 24 (41%), binh 8 (14%)",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, licence, wardFile)
			w.play(story + c.more)
			w.want(before + "examine 90/32: " + c.row + after + c.shares)
		})
	}

	t.Run("a revoked one has no effect", func(t *testing.T) {
		w := newWard(t, licence, wardFile)
		w.play(story)
		w.must(w.do(fmt.Sprintf("chair rule revoke=%d reason", w.history().Rulings[0].Seq)))
		w.want(before + "examine 90/32: binh 28, land 30" + after + "land 30 (52%), binh 28 (48%)")
	})

	t.Run("one covers no backlog, wait or request", func(t *testing.T) {
		w := newWard(t, licence, wardFile)
		w.play(`
			1 em open
			1 em correction.received_earlier stated=-6 reason
			2 em pass unit=land
			3 binh ask lacks=plan reason
			5 em supplied plan
			6 binh consult
			9 chair rule from=-6 to=9 reason`)
		w.wantSpans(`
			7 backlog backlog
			1 check ruled excused
			1 examine ruled excused
			2 lacking waiting
			1 examine ruled excused
			3 opinions asked`)
	})
}

func TestStatisticsSplitLateCaseAndLateStepProportionallyAmongParties(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + `
		25 binh forward unit=works reason
		64 hai refer
		100 hai assessed
		101 chair refuse reason`)
	a := attribution.Of(w.history())

	var got []string
	for _, f := range a.Figures() {
		const format = "%s/%s: %d, over %d, excused %d, refused %d, excess %s"
		line := fmt.Sprintf(format, f.Step, nameOf(f.Party), f.Count, f.Over, f.Excused, f.Refused, hours(f.Overrun))
		got = append(got, line)
	}
	wantLines(t, got, `
		/: 1, over 700000, excused 300000, refused 1, excess 0
		check/: 1, over 0, excused 0, refused 0, excess 0
		check/desk: 1, over 0, excused 0, refused 0, excess 0
		examine/: 1, over 1000000, excused 0, refused 0, excess 28
		examine/land: 1, over 750000, excused 0, refused 0, excess 21
		examine/works: 1, over 250000, excused 0, refused 0, excess 7
		tax/: 1, over 1000000, excused 0, refused 0, excess 12
		tax/tax office: 0, over 0, excused 0, refused 0, excess 12
		sign/: 1, over 0, excused 0, refused 0, excess 0
		sign/board: 1, over 0, excused 0, refused 0, excess 0`)
}

func TestCaseIsReportedUnderFirstMissedDueDateOrElseCompletionDate(t *testing.T) {
	for story, want := range map[string]string{
		"200":                "2026-03-16",
		"100 em withdraw":    "2026-03-16",
		"9 em withdraw\n200": "2026-03-03",
		"9 binh submit\n10 chair sign\n17 kim issue\n50 em give": "2026-03-04",
	} {
		w := newWard(t, licence, wardFile)
		w.play(reachesBinh)
		if day := attribution.Of(w.history()).CountsOn(); day != 0 {
			t.Errorf("an open, punctual case counts on %v", day)
		}

		w.play(story)
		if day := attribution.Of(w.history()).CountsOn(); day.String() != want {
			t.Errorf("after %q the case counts on %v, want %s", story, day, want)
		}
	}
}
