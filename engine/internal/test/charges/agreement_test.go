package charges

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/internal/test/testcity"
)

// See [ward.play] for the notation of stories.

// tightLicence has limits that a walk often misses, and more ways to change them.
var tightLicence = edited(licence,
	"timers:", "data: {complex: {type: boolean, title: Complex}, promised: {type: date, title: Promised}}\ntimers:",
	"by: desk, issues: receipt", "by: desk, needs: [complex], issues: receipt",
	"88 working hours", "[{when: data.complex, within: 9 working days}, 5 working days]",
	"at_most: 1, extends: {legal: 16 working hours}", "at_most: 2, extends: {legal: 2 working days}",
	"8 working hours", "4 working hours",
	"16 working hours", "4 working hours",
	"24 working hours", "8 working hours",
	"32 working hours", "12 working hours",
	"suspend:", "apologise: {title: Apologise, needs: [reason, promised], at_most: 1, issues: apology}\n      suspend:",
	"assessed:", "prolong: {needs: [reason], at_most: 2, extends: {legal: 2 working days}}\n      assessed:",
)

// Each walk is a random history with many corrections, closures and migrations. MOTCUA_NEW_WALKS=N runs N walks with
// new seeds. To repeat one of those, add its seed to the list.
func TestJournalReadersAgreeOnWalksOfRandomCommands(t *testing.T) {
	first, walks := 0, testenv.Choose(4, 20)
	if asked := os.Getenv("MOTCUA_NEW_WALKS"); asked != "" {
		first, walks = rand.IntN(1e9), must(strconv.Atoi(asked))
	}

	// These once found a difference after a correction.
	seeds := []int{814883051, 814883075, 814883143, 199717174, 493902857, 177630727, 947213998, 591492373}
	for i := range walks {
		seeds = append(seeds, first+i)
	}

	pausing := edited(tightLicence, "stops: [lacking, ", "paused_in: [lacking, tax]\n    stops: [")
	variants := []string{pausing, edited(pausing, "12 working hours", "rest of the total"), tightLicence}
	for _, seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { walk(t, variants[seed%len(variants)], seed) })
	}
}

func TestCorrectingReceiptTimeForwardClearsOverdueStepThatSharesCaseDeadline(t *testing.T) {
	w := newWard(t, edited(tightLicence, "12 working hours", "rest of the total"), wardFile)

	// The step is due with the case: at hour 56 after the first correction, and at hour 80 after the second.
	w.play(`
		41 em open complex=false
		42 em correction.received_earlier reason stated=9
		42 head correction.confirm
		43 em pass unit=land
		60 em correction.received_earlier reason stated=33
		60 head correction.confirm
		61`)
	if h := w.history(); h.Case.IsOverdue(h.Machine) {
		t.Errorf("the case is overdue, but its step is due at %v", h.Case.StepTimer.Due)
	}
}

func TestCorrectingReceiptTimeForwardClearsMissedDeadlineOfExtendedStep(t *testing.T) {
	w := newWard(t, edited(tightLicence, "12 working hours", "rest of the total"), wardFile)

	// As above, so the extension at hour 58 comes too late by the first correction, and in time by the second.
	w.play(`
		41 em open complex=false
		42 em correction.received_earlier reason stated=9
		42 head correction.confirm
		43 em pass unit=land
		58 cuc prolong reason
		60 em correction.received_earlier reason stated=33
		60 head correction.confirm
		61`)
	if h := w.history(); len(h.Case.StepTimer.Missed(h.Until)) > 0 {
		t.Errorf("the step has missed %+v", h.Case.StepTimer.Missed(h.Until))
	}
}

func TestStepExtensionIsCountedOnceAfterCaseTimeLimitIsCorrected(t *testing.T) {
	w := newWard(t, edited(tightLicence, "12 working hours", "rest of the total"), wardFile)

	// From Monday 9 March, nine working days and two more end on Tuesday 24 March.
	w.play(`
		41 em open complex=false
		42 em pass unit=land
		43 cuc prolong reason
		44 em correction.replace reason complex=true
		44 head correction.confirm`)
	want := time.Date(2026, 3, 24, 10, 0, 0, 0, time.UTC) // 17:00 in the ward
	if due := w.history().Case.StepTimer.Due; !due.Equal(want) {
		t.Errorf("the step is due at %v, want %v", due, want)
	}
}

// In each story, the step gets the rest of the total. From Monday 9 March, five working days end at hour 88.
func TestWhatIfCountsEachExtensionOnce(t *testing.T) {
	for name, story := range map[string][]string{
		"a corrected total": {"43 cuc prolong reason", "44 em correction.replace reason complex=true"},
		"a closure and a corrected total": {
			"42 em correction.replace reason complex=true", "43 cuc prolong reason", "49 close 2026-03-09",
			"50 em correction.replace reason complex=false",
		},
		"a closure and a migration": {
			"43 em correction.received_earlier reason stated=25", "49 close 2026-03-09", "50 cuc prolong reason",
			"51 migrate 8 working days",
		},
		"a step that gains less than the total": {
			"44 em correction.received_earlier reason stated=1", "45 cuc prolong reason",
		},
	} {
		t.Run(name, func(t *testing.T) {
			procedure := edited(tightLicence, "12 working hours", "rest of the total")
			w := &walker{ward: newWard(t, procedure, wardFile), procedure: procedure, version: 1}
			w.play("41 em open complex=false\n 42 em pass unit=land")
			for _, line := range story {
				hour, command, _ := strings.Cut(line, " ")
				w.step(must(strconv.ParseFloat(hour, 64))+0.1, command)
			}

			if len(w.story) != len(story) {
				t.Fatalf("only these commands were accepted: %q", w.story)
			}
			w.compareWhatIfDues()
		})
	}
}

// compareWhatIfDues checks that, with nothing undone, [decider.WhatIf] finds each running timer late from its due date.
func (w *walker) compareWhatIfDues() {
	h := w.history()
	ctx, call, err := apicall.Begin(w.t.Context(), apicall.Unwrap(w.engine.Operator()), apicall.Query)
	w.must(err)
	entries := must(call.Node.Cases.ReadJournal(ctx, record.CaseKey("ward", w.id))).Entries
	nothingUndone := decider.Assumptions{Without: []int64{0}}

	for _, timer := range append([]sla.Timer{h.Case.StepTimer}, h.Case.Timers...) {
		isWait := timer.Name == sla.StepTimer && h.Case.Wait != ""
		if !timer.Active || timer.Paused() || timer.Due.IsZero() || timer.WasLate() || isWait {
			continue
		}
		for margin, want := range map[time.Duration]bool{-time.Minute: false, time.Minute: true} {
			var isLate bool
			runs := must(decider.WhatIf(nothingUndone, h.ConfigLog, h.Case, entries, timer.Due.Add(margin)))
			for _, run := range runs {
				if run.Timer == timer.Name {
					isLate = run.WouldBeLate
				}
			}
			if isLate != want {
				w.t.Errorf("%s is due at %v, but %v later WouldBeLate = %t", timer.Name, timer.Due, margin, isLate)
			}
		}
	}
}

func TestClosureExcusesOverdueCaseThatWasExtendedAndEndedDuringOnePause(t *testing.T) {
	procedure := edited(tightLicence, "stops: [lacking, ", "paused_in: [lacking, tax]\n    stops: [")
	w := &walker{ward: newWard(t, procedure, wardFile), version: 1}

	// From Monday 9 March, five working days end on Monday the 16th, at hour 88. The pause begins an hour late.
	w.play(`
		41 em open complex=false
		42 em pass unit=land
		89 cuc refer
		90 cuc prolong reason
		91 em withdraw`)
	if !w.history().Case.HasMissedLimit() {
		t.Fatal("the case is on time before the closure")
	}
	w.step(92, "close 2026-03-11")
	if w.history().Case.HasMissedLimit() {
		t.Error("the case is still late, although the closure makes it due at hour 96")
	}
}

// walk does random things to a case, and compares its readers after each.
func walk(t *testing.T, procedure string, seed int) {
	w := &walker{
		ward:      newWard(t, procedure, wardFile),
		random:    rand.New(rand.NewPCG(uint64(seed), 1)),
		procedure: procedure,
		version:   1,
		lastActor: "em",
	}
	hour := 41.0 // leaves a week for earlier receipts
	w.step(hour, "em open complex=false")

	pace := 3 + w.random.IntN(14)
	for range 26 {
		hour += 0.1
		later := hour + float64(w.random.IntN(pace))
		command := w.draw(later)
		if !strings.HasSuffix(command, "take_back") { // that is only allowed at once
			hour = later
		}
		w.step(hour, command)

		ctx, call, err := apicall.Begin(t.Context(), apicall.Unwrap(w.engine.Operator()), apicall.Query)
		w.must(err)
		testcity.CompareReaders(ctx, t, call.Read.Case, "ward", w.id)
		w.compareWhatIfDues()
		if t.Failed() {
			t.Fatalf("at hour %.1f, after:\n%s", hour, strings.Join(w.story, "\n"))
		}
	}
}

// walker is a ward that may also close days and migrate its case.
type walker struct {
	*ward
	random    *rand.Rand
	procedure string
	version   int
	closures  []string
	lastActor string
	story     []string // without the commands that were refused
}

// step plays a command at a working hour, and lets a minute pass.
func (w *walker) step(hour float64, command string) {
	minute := w.minuteOf(fmt.Sprint(hour))
	w.advance(minute)

	isAccepted := true
	switch verb, argument, _ := strings.Cut(command, " "); verb {
	case "close":
		w.toggleClosure(argument)
	case "migrate":
		isAccepted = w.migrate(argument, instant(minute).Add(time.Second))
	default:
		isAccepted = w.try(command)
	}

	if isAccepted {
		w.story = append(w.story, fmt.Sprintf("%.1f %s", hour, command))
	}
	w.advance(minute + 1)
}

// toggleClosure closes a day, or withdraws its closure.
func (w *walker) toggleClosure(day string) {
	closure := fmt.Sprintf("{date: %q, title: Storm}", day)
	if i := slices.Index(w.closures, closure); i >= 0 {
		w.closures = slices.Delete(w.closures, i, i+1)
	} else {
		w.closures = append(w.closures, closure)
	}
	w.reload()
}

// migrate adopts a version with another total, and reports whether the case has moved to it at an instant.
func (w *walker) migrate(total string, at time.Time) bool {
	w.version++
	w.publish(edited(w.procedure, "version: 1", fmt.Sprint("version: ", w.version), "5 working days", total))
	w.reload()
	w.must(w.engine.Advance(w.t.Context(), at))

	_, err := w.engine.Operator().InDistrict("ward").Migrate(w.t.Context(), engine.Migration{
		Procedure: "licence", From: w.history().Case.Version, To: w.version, Reason: "A new decree", By: "quan",
	})
	return err == nil && w.history().Case.Version == w.version
}

func (w *walker) reload() {
	file := edited(wardFile, "version: 1", fmt.Sprint("version: ", w.version))
	// Only a file with the merge base of an export can withdraw a closure.
	exported, err := admin.For(w.engine.Operator().InDistrict("ward")).DistrictFile(w.t.Context())
	w.must(err)
	w.load(file + "base: " + exported.Base + "\nclosures: [" + strings.Join(w.closures, ", ") + "]\n")
}

// try sends a command, and reports whether it was accepted. A head then confirms any correction, unless dao has made
// it.
func (w *walker) try(command string) bool {
	id := w.id
	if err := w.do(command); err != nil {
		w.id = id // a refused opening has cleared it
		return false
	}
	w.lastActor, _, _ = strings.Cut(command, " ")

	// A confirmation is refused if the correction needed none.
	switch {
	case strings.HasPrefix(command, "lam correction."):
		_ = w.do("chair correction.confirm in=fire")
	case strings.Contains(command, "correction.") && w.lastActor != "dao":
		_ = w.do("head correction.confirm")
	}
	return true
}

func (w *walker) pick(list ...string) string { return list[w.random.IntN(len(list))] }

// dateAfter returns the date of the working day that is some days after a working hour.
func dateAfter(hour float64, days int) string {
	return instant(int(hour*60) + days*minutesPerDay).Format(time.DateOnly)
}

// draw returns a command that may suit the case. Nearly half of them change the past.
func (w *walker) draw(hour float64) string {
	c := w.history().Case
	assignee := "em"
	if staff := firstStaff[c.Assignee.Unit]; len(staff) > 0 {
		assignee = cmp.Or(c.Assignee.Officer, staff[len(staff)-1])
	}

	switch percent := w.random.IntN(100); {
	case percent < 12:
		return "close " + dateAfter(hour, 1-w.random.IntN(7))
	case c.Voided:
		return "em open complex=" + w.pick("true", "false", "false")
	case c.Pending != nil && percent < 40:
		return "head correction.confirm"
	case c.Ended():
		return "em correction.reopen reason"
	case percent < 22:
		stated := w.random.Float64() * 40
		if isOfSupplement := w.random.IntN(4) == 0; isOfSupplement {
			stated = hour - w.random.Float64()*30
		}
		return fmt.Sprintf("%s correction.received_earlier reason stated=%.1f", w.pick("em", "em", "dao"), stated)
	case percent < 26:
		return "migrate " + w.pick("3 working days", "8 working days")
	case percent < 33:
		value := w.pick("complex=true", "complex=false", "extend-legal=none", "extend-legal=none")
		return w.pick("em", assignee) + " correction.replace reason " + value
	case percent < 38:
		return "em " + w.pick("withdraw", "withdraw", "correction.void reason")
	case percent < 44:
		return w.lastActor + " take_back"
	}
	return w.drawWork(c, assignee, hour)
}

// drawWork returns a command of the case's step, or of one of its requests.
func (w *walker) drawWork(c *casefile.Case, assignee string, hour float64) string {
	const reopenOpinion = "lam correction.reopen reason in=fire"
	hasRequests := len(c.Children) > 0

	switch percent := w.random.IntN(100); {
	case c.Suspended():
		return assignee + " resume"
	case hasRequests && c.State == "opinions" && percent < 80:
		return w.pick("lam agree in=fire", "lam agree in=fire", "minh agree in=roads", reopenOpinion)
	case hasRequests && percent < 30:
		return reopenOpinion
	case c.State == "examine" && percent < 50:
		apologise := "apologise reason promised=" + dateAfter(hour, 4)
		return assignee + " " + w.pick("prolong reason", "submit", "ask lacks=plan reason", apologise)
	case c.State == "tax" && percent < 50:
		return assignee + " prolong reason"
	case c.State == "lacking" && percent < 50:
		return fmt.Sprintf("em supplied plan stated=%.1f", hour-w.random.Float64()*6)
	case c.State == "sign" && percent < 65:
		return "chair sign"
	case transitions[c.State] == nil:
		return "em " + w.pick("give", "reissue reason")
	}
	return assignee + " " + w.pick(transitions[c.State]...)
}
