package charges

import (
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/finding"
)

// turnGenerator makes cases that often change hands, and may ask for an optional opinion. In some, the examiner gets
// the rest of the total, or a limit in days. In others, a supplement only pauses the total.
type turnGenerator struct {
	*generator
	isRest, isInDays, isSameDay bool
}

func newTurnGenerator(t *rapid.T) turnGenerator {
	variants := []string{
		licenceWithSurvey,
		edited(licenceWithSurvey, "stops: [lacking, ", "paused_in: [lacking]\n    stops: ["),
		edited(licenceWithSurvey, "32 working hours", "rest of the total"),
		edited(licenceWithSurvey, "32 working hours", "4 working days"),
		edited(licenceWithSurvey, "32 working hours", "same day"),
	}
	i := rapid.IntRange(0, len(variants)-1).Draw(t, "variant")
	return turnGenerator{newGenerator(t, variants[i]), i == 2, i >= 3, i == 4}
}

func (g turnGenerator) act() {
	isAsked := slices.ContainsFunc(g.history().Case.Children, func(child casefile.Child) bool {
		return child.Name == "registry" && child.Open()
	})
	switch n := g.number(10); {
	case g.visit.step != "examine" || n > 5:
		g.generator.act()
	case isAsked && n > 2:
		g.try("kim agree in=registry")
	case n == 0:
		g.try("%s request.ask request=registry reason", g.actor())
	case n < 3:
		g.assign()
	default:
		g.try("%s %s", g.actor(), g.pick("claim", "release", "forward unit=land reason", "forward unit=works reason"))
	}
}

func (g turnGenerator) wander(wait func()) { g.generator.wander(wait, g.act) }

func (g turnGenerator) fail(a *attribution.Breakdown, format string, args ...any) {
	g.random.Logf("breakdown:\n%s", strings.Join(describe(a), "\n"))
	g.random.Fatalf(format, args...)
}

func TestDeciderAndBreakdownGiveEveryTurnTheSameDueDate(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		g := newTurnGenerator(t)
		g.wander(func() {
			g.wait()
			g.compareDates()
		})
	})
}

// compareDates compares the step timer's due date with that of the current turn in the breakdown.
func (g turnGenerator) compareDates() {
	h := g.history()
	a, timer := attribution.Of(h), &h.Case.StepTimer
	last := &a.Spans[len(a.Spans)-1]
	// An expired timer does not pause for an opinion, which shows if the step is extended afterwards.
	isOpinion := func(child casefile.Child) bool { return child.Name == "registry" }
	ranDuringOpinion := g.did["prolong"] && len(g.overdue) > 0 && slices.ContainsFunc(h.Case.Children, isOpinion)
	if last.AwaitsOpinion && !timer.Paused() && !timer.Expired && !ranDuringOpinion {
		g.fail(a, "the step timer runs while an opinion is awaited")
	}
	if last.Turn == nil || last.Wait != "" || last.AwaitsOpinion {
		return
	}

	awaitsOpinion := func(span *attribution.Span) bool { return span.AwaitsOpinion }
	due := a.TurnDue(last.From, h.Until, awaitsOpinion)
	apart := h.Calendar.Between(calendar.Earliest(due, timer.Due), calendar.Later(due, timer.Due))
	// If the total runs out while an opinion is awaited, the timer keeps the total's date, but the holder is late only
	// once the opinion arrives. The turn's clock does not run between those two dates, nor in a suspension during that wait.
	if g.isRest {
		stands := func(span *attribution.Span) bool {
			isAsked := func(child casefile.Child) bool {
				return isOpinion(child) && !child.RequestedAt.After(span.From) && child.EndedAt.After(span.From)
			}
			return span.AwaitsOpinion || (span.Wait != "" && slices.ContainsFunc(h.Case.Children, isAsked))
		}
		for _, wait := range a.Periods(timer.Due, due, stands) {
			apart -= h.Calendar.Between(wait.From, wait.To)
		}
	}
	// The breakdown also allows more if the timer counted the time for which the case was closed by mistake, if the
	// staff changed during the turn, or if the date cannot move because the step was recalled from another office.
	mayBeLater := g.did["reopening"] || g.did["dismissal"] || g.visit.isRecalled || ranDuringOpinion
	isUsedUp := timer.Limit.N == 1 // the holder has missed an earlier date, and is shown one more minute
	if apart >= time.Second && !isUsedUp && !(mayBeLater && due.After(timer.Due)) {
		g.fail(a, "the step timer is due at %v, and the turn at %v", timer.Due, due)
	}

	// The breakdown never allows less than the timer, so also check that the timer did not allow too much.
	limit := time.Duration(g.visit.allowed) * time.Minute
	switch {
	case g.isRest || mayBeLater || g.did["prolong"] || isUsedUp:
	case !g.isInDays || g.visit.step != "examine":
		if last.Turn.Allowed != limit {
			g.fail(a, "the turn is allowed %v, want the step's limit of %v", last.Turn.Allowed, limit)
		}
	case g.isSameDay:
		isLaterTurn := !timer.Balance.IsZero() && timer.Balance.Used == 0
		if left := h.Calendar.Between(timer.Started, timer.Due); isLaterTurn && left < 2*time.Hour-time.Minute {
			g.fail(a, "a later turn from %v has only %v, want at least 2 hours", timer.Started, left)
		}
	case timer.Balance.Used == 0 && len(timer.Pauses) == 0:
		if left := h.Calendar.Between(timer.Started, timer.Due); left < limit || timer.Due.UTC().Hour() != 17-7 {
			g.fail(a, "a turn of 4 days from %v is due at %v, want closing time", timer.Started, timer.Due)
		}
	}
}

// A ruling is no exception, because it can charge only a unit. The one exception is a corrected time of receipt, which
// moves the date of a step that gets the rest of the total after the fact.
func TestOfficerIsChargedByNameOnlyAfterDueDateOrForPassingTheBuck(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		g := newTurnGenerator(t)
		g.wander(g.wait)
		if g.isRest && g.did["earlier receipt"] {
			return
		}

		detail, err := g.engine.Operator().InDistrict("ward").Case(t.Context(), g.id)
		g.must(err)
		var passers []string
		for _, f := range detail.Findings {
			for _, party := range f.Parties {
				if f.Family == finding.BuckPassing {
					passers = append(passers, party.Unit+"/"+party.Officer)
				}
			}
		}

		a := attribution.Of(g.history())
		for party, minutes := range resultOf(a).Charges {
			if strings.Contains(party, "/") && minutes > g.overdue[party] && !slices.Contains(passers, party) {
				g.fail(a, "%s is charged %v minutes, but had the case for %v after its date", party, minutes, g.overdue[party])
			}
		}
	})
}

// Two kinds of line can fall. One is the balancing line. The other is an office's part of a wait for several requests,
// which is divided in proportion to their overruns.
func TestTableOfChargesAddsUpAndTimeAloneLowersNoCharge(t *testing.T) {
	charges := func(a *attribution.Breakdown) (firm, proportional attribution.Charges) {
		for _, row := range a.Rows {
			for _, charge := range row.Charges {
				switch {
				case charge.Party.Kind == attribution.ProcedureParty:
				case len(row.Requests) > 1:
					proportional.Add(charge.Party, charge.Time)
				default:
					firm.Add(charge.Party, charge.Time)
				}
			}
		}
		return firm, proportional
	}

	rapid.Check(t, func(t *rapid.T) {
		g := newTurnGenerator(t)
		wasDismissed := false
		g.wander(func() {
			h := *g.history()
			// A dismissal can lower a charge, as a claim can, but it shows only from the next second.
			if g.did["dismissal"] && !wasDismissed {
				wasDismissed, h.Until = true, h.Until.Add(time.Second)
			}
			before, _ := charges(attribution.Of(&h))
			for range 3 {
				g.note(g.pass(1 + g.someMinutes()/2))
				a := attribution.Of(g.history())
				checkSums(t, a)

				// A late request's charge moves to the wait for several requests when that wait begins.
				after, proportional := charges(a)
				for _, charge := range before {
					if now := after.Of(charge.Party) + proportional.Of(charge.Party); now < charge.Time {
						g.fail(a, "the charge of %s fell from %v to %v", nameOf(charge.Party), charge.Time, now)
					}
				}
				before = after
			}
		})
	})
}

// A unit's steps are those in which it had the case, or had to fill a vacancy. Most steps change hands once, and many
// are still finished in time.
func TestUnitThatDidEachStepOnceAndInTimeIsChargedNothing(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		g := newGenerator(t, licenceWithSurvey)
		wait := func() { g.note(g.pass(1 + g.number(max(g.visit.allowed, 60)*3/4))) }
		for i := 0; i < 8 && !g.isResolved; i++ {
			g.assign()
			wait()
			g.assign()
			wait()
			[]func(){g.transition, g.transition, g.act}[g.number(3)]()
		}
		g.copyVerdicts()

		mayPay := map[string]bool{"board": g.did["back"]}
		for _, pass := range g.sheet.cited {
			mayPay[unitOf(pass.officer)] = true
		}
		for _, ruling := range g.sheet.decisions {
			mayPay[ruling.party] = true
		}
		for _, row := range g.sheet.rows(g.now) {
			first, last := row[0].visit, row[len(row)-1].visit
			isPunctual := first != nil && first == last && len(row) <= min(first.allowed, 60*allowedHours[first.step])
			for _, m := range row {
				mayPay[m.party] = mayPay[m.party] || !isPunctual
			}
		}

		a := attribution.Of(g.history())
		for _, row := range a.Rows {
			for _, charge := range row.Charges {
				if a.IsOwn(charge.Party) && !mayPay[charge.Party.Unit] {
					t.Fatalf("%s was punctual, but is charged:\n%s", charge.Party.Unit, strings.Join(describe(a), "\n"))
				}
			}
		}
	})
}
