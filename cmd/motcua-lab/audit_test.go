package main

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
	"github.com/motcua/motcua/procedures"
)

// An honest city has holidays, storm days, mergers, corrections, and a mistyped version that is adopted and withdrawn. Its audit
// passes, and lists exactly the cases that a naive count finds to be on time only because of such an act.
func TestSimulatedHonestCityPassesItsAudit(t *testing.T) {
	if os.Getenv("MOTCUA_SIMULATE_SEEDS") == "" {
		t.Skip("./test.sh cities audits honest cities")
	}
	national, err := procedures.Calendar("vietnam")
	check(t, err)
	for seed := range uint64(seeds()) {
		st := memory.New(memory.Config{Virtual: true})
		town, adopted := runHonestCity(t, st, seed+1)
		verdict, err := audit.Replay(t.Context(), st, audit.Options{Calendars: procedures.Calendar})
		if check(t, err); !verdict.OK {
			t.Fatalf("seed %d: %s", seed+1, verdict.Verdict.EN)
		}
		listed := map[string][]auditview.Check{}
		for _, f := range verdict.Findings {
			t.Logf("seed %d, %s: %.200s", seed+1, f.District, f.Message.EN)
			for _, number := range f.Cases {
				listed[f.District+" "+number] = append(listed[f.District+" "+number], f.Check)
			}
		}
		now, _, err := st.Now(t.Context())
		check(t, err)
		districts, err := st.Districts(t.Context())
		check(t, err)
		for _, d := range districts {
			for row, err := range store.All(t.Context(), st, store.Query{District: d.Name}) {
				check(t, err)
				c := naiveCase{now: now}
				c.read(t, town.Engine, row.Case.String())
				checks, gains := listed[d.Name+" "+row.Number.String()], c.gains(national, adopted)
				for _, kind := range checks {
					if !gains[kind] && !c.mayGain(kind, national) {
						t.Errorf("seed %d: %s of %s is listed under %s, which changed nothing", seed+1, row.Number, d.Name, kind)
					}
				}
				if len(gains) > 0 && len(checks) == 0 {
					t.Errorf("seed %d: %s of %s is not listed, but gains by %v", seed+1, row.Number, d.Name, gains)
				}
			}
		}
		t.Logf("seed %d: %d lines about %d of %d cases", seed+1, len(verdict.Findings), len(listed), verdict.Cases)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// mistypedLimit is what the mistyped version of the letter gives in place of five working days.
var mistypedLimit = calendar.Limit{N: 1, Unit: calendar.WorkingDay}

// runHonestCity returns a city that has run, and when its mistyped version was adopted. A day later that version was
// withdrawn, and its cases were migrated.
func runHonestCity(t *testing.T, st store.Store, seed uint64) (town *city.City, adopted time.Time) {
	files, err := city.SampleDistricts(len(procedures.Wards()))
	check(t, err)
	letter, err := city.World("loose-letter")
	check(t, err)
	mistyped := strings.NewReplacer("version: 1", "version: 2", "      - 5 working days", "      - "+mistypedLimit.String()).Replace(string(letter))
	isWithdrawn := false
	pace := func(ctx context.Context, at time.Time) (err error) {
		operator := town.Engine.Operator()
		switch {
		case adopted.IsZero() && at.After(city.Start.AddDate(0, 0, 43)):
			if _, err = admin.For(operator).Publish(ctx, source.File{Name: "loose-letter.yaml", Text: []byte(mistyped)}); err == nil {
				_, err = admin.For(operator).Adopt(ctx, admin.Adoption{Procedure: "loose-letter", Version: 2})
			}
			adopted = at
		case !isWithdrawn && at.After(city.Start.AddDate(0, 0, 44)):
			if _, err = admin.For(operator).Adopt(ctx, admin.Adoption{Procedure: "loose-letter", Version: 2, Withdraw: true}); err == nil {
				_, err = operator.Migrate(ctx, engine.Migration{Procedure: "loose-letter", From: 2, To: 1, Reason: "mistyped"})
			}
			isWithdrawn = true
		}
		return err
	}
	town, err = city.New(t.Context(), city.Config{Store: st, Procedures: city.World, Seed: seed, Weeks: 8, ControlRate: minControlRate, Daily: 3, Pace: pace},
		slices.Concat(files, []city.File{city.ScenarioDistrict()}, city.DisruptedDistricts()))
	check(t, err)
	_, err = town.Run(t.Context())
	check(t, err)
	return town, adopted
}

// naiveCase recomputes the timers of a case from the calendar alone. It shares no code with the audit.
type naiveCase struct {
	casefile.Case
	now      time.Time
	settled  time.Time // when the case was resolved, or zero
	calendar *calendar.Calendar
	runs     map[[2]any]sla.Timer // the last state of each run of a timer, by name and number
	steps    []sla.Timer          // the last step timer of each state visit in which an office worked

	hasWorkOnLeave bool                 // an officer made an entry while on leave
	waitedOnLeave  bool                 // somebody who could have worked on it was on leave
	hasOwnWord     bool                 // somebody other than the applicant or the parent postponed a due date
	isDropped      bool                 // somebody other than the applicant ended it without a decision
	hasSimilar     bool                 // the opening recorded a similar case that it does not follow
	originalDue    map[string]time.Time // the earliest due date of each timer, also in earlier cases
	legal          map[string]time.Time // the latest due date of each timer
	worked         []time.Time          // when officers made entries
}

func (c *naiveCase) read(t *testing.T, eng *engine.Engine, id string) {
	c.runs = map[[2]any]sla.Timer{}
	c.originalDue, c.legal = map[string]time.Time{}, map[string]time.Time{}
	for e, err := range audit.For(eng.Operator()).Journal(t.Context(), id, 0) {
		check(t, err)
		if visit := c.StepTimer; e.Kind.ChangesState() && c.Started() && c.Wait == "" {
			visit.Pauses, visit.Stopped = slices.Clone(visit.Pauses), e.EffectiveAt()
			c.steps = append(c.steps, visit)
		}
		c.noteLeave(t, eng, e.At)
		check(t, casefile.Apply(&c.Case, &e))
		c.noteDueDates(&e)
		if e.Opening != nil {
			c.hasSimilar = len(e.Opening.Similar) > 0
		}
		if e.ByOfficer() {
			c.worked = append(c.worked, e.At)
			rosters, err := signin.ReadOfficers(t.Context(), eng, c.District)
			check(t, err)
			c.hasWorkOnLeave = c.hasWorkOnLeave || !rosters[c.District].Timeline.At(e.At).AwayUntil(e.Actor, e.At).IsZero()
		}
		for _, k := range c.Timers {
			k.Pauses = slices.Clone(k.Pauses)
			c.runs[[2]any{k.Name, k.Run}] = k
		}
	}
	c.noteLeave(t, eng, c.now)
	shown, err := eng.Operator().Case(t.Context(), id)
	if check(t, err); shown.Resolved != nil {
		c.settled = *shown.Resolved
	}
	c.calendar, err = eng.Operator().InDistrict(c.District).Calendar(t.Context(), "")
	check(t, err)
}

// noteDueDates records how an entry, which has been applied, changed the due dates, and whether only the office attests
// the change.
func (c *naiveCase) noteDueDates(e *journal.Entry) {
	isOwnWord := !e.IsFromParent() && (e.Actor != journal.Applicant || e.Channel == journal.ChannelReceipt)
	if e.Outcome != "" {
		c.isDropped = isOwnWord && e.Outcome != procedure.Done && e.Outcome != procedure.Refused
	}
	if e.Kind == journal.Opened {
		for _, earlier := range c.Predecessor.OriginalDues {
			c.originalDue[earlier.Timer] = earlier.Due
			c.hasOwnWord = true
		}
	}

	for _, k := range c.Timers {
		c.originalDue[k.Name] = calendar.Earliest(c.originalDue[k.Name], calendar.Earliest(k.FirstDue, k.Due))
		isLater := k.Due.After(cmp.Or(c.legal[k.Name], k.FirstDue)) || e.Kind == journal.Recomputed
		// A transition from one wait into another shows no new date, and whoever ends the second wait cannot attest the
		// first.
		before := c.runs[[2]any{k.Name, k.Run}]
		joinsWaits := e.Kind == journal.Moved && before.Paused() && k.Paused()
		c.hasOwnWord = c.hasOwnWord || (isOwnWord && (isLater || joinsWaits))
		c.legal[k.Name] = cmp.Or(k.Due, c.legal[k.Name])
	}
}

// needsOwnWord reports whether a timer is on time only by the office's own word. Either it ran beyond its original due
// date, which the office postponed, or a wait lasted beyond its latest due date.
func (c *naiveCase) needsOwnWord() bool {
	end := cmp.Or(c.settled, c.now)
	return slices.ContainsFunc(c.Timers, func(k sla.Timer) bool {
		return !k.Expired && (end.After(c.legal[k.Name]) || (c.hasOwnWord && end.After(c.originalDue[k.Name])))
	})
}

// isJustAfterCutOff reports whether the case was opened in the half hour after the cut-off of one of its limits.
func (c *naiveCase) isJustAfterCutOff() bool {
	return slices.ContainsFunc(slices.Concat(c.Timers, c.steps, []sla.Timer{c.StepTimer}), func(k sla.Timer) bool {
		delay := c.Opened.Sub(c.calendar.Zone().At(c.calendar.DateOf(c.Opened), k.Limit.CutOff))
		return k.Limit.CutOff > 0 && delay >= 0 && delay < 30*time.Minute
	})
}

// noteLeave checks, hour by hour from the latest entry until the given time, whether the case's assignee was on leave.
// If no officer is assigned, any officer who has the role counts.
func (c *naiveCase) noteLeave(t *testing.T, eng *engine.Engine, until time.Time) {
	if !c.Started() || c.Ended() {
		return
	}

	rosters, err := signin.ReadOfficers(t.Context(), eng, c.District)
	check(t, err)
	for at := c.At; at.Before(until); at = at.Add(time.Hour) {
		staff := rosters[c.District].Timeline.At(at)
		officers := []string{c.Assignee.Officer}
		if c.Assignee.Officer == "" {
			officers = staff.OfficersInRole(c.Assignee.Unit, c.Assignee.Role)
		}

		isAway := func(officer string) bool { return !staff.AwayUntil(officer, at).IsZero() }
		c.waitedOnLeave = c.waitedOnLeave || slices.ContainsFunc(officers, isAway)
	}
}

// isLate reports whether a timer would have run out with a limit under a calendar.
func (c *naiveCase) isLate(k sla.Timer, limit calendar.Limit, cal *calendar.Calendar) bool {
	due, _, err := cal.Due(limit, k.Started, k.Pauses)
	if date, ok := calendar.ParseDate(c.Value(k.Limit.Until).Text); ok {
		due, err = cal.CloseOf(date.Civil())
	}
	return err == nil && !due.IsZero() && cmp.Or(k.Stopped, c.now).After(due)
}

// gains returns the audit's checks that must list a punctual case, because one of its timers would have expired without
// a closure, an adoption or a migration.
func (c *naiveCase) gains(national *calendar.Calendar, adopted time.Time) map[auditview.Check]bool {
	gains := map[auditview.Check]bool{}
	for _, k := range c.runs {
		if k.Expired {
			return nil
		}
		if c.isLate(k, k.Limit.Limit, national) {
			gains[auditview.CheckClosure] = true
		}
		if c.Procedure == "loose-letter" && k.Limit.N == 5 && c.Opened.After(adopted) && c.isLate(k, mistypedLimit, c.calendar) {
			gains[map[bool]auditview.Check{false: auditview.CheckAdoption, true: auditview.CheckMigration}[len(c.Former) > 0]] = true
		}
	}
	return gains
}

// mayGain reports whether a check may list the case for an effect that [naiveCase.gains] does not compute: on a step,
// on who is responsible, or with an earlier due date.
func (c *naiveCase) mayGain(kind auditview.Check, national *calendar.Calendar) bool {
	isLate := func(k sla.Timer) bool { return !k.Expired && c.isLate(k, k.Limit.Limit, national) }
	isClosed := func(at time.Time) bool {
		date := national.DateOf(at)
		return len(national.Hours(date)) > 0 && len(c.calendar.Hours(date)) == 0
	}
	switch kind {
	case auditview.CheckOriginalDue:
		return c.Parent.Case == "" && (c.isDropped || c.needsOwnWord())
	case auditview.CheckOwnWord:
		return c.Parent.Case != "" && c.needsOwnWord()
	case auditview.CheckRefiling:
		return c.hasSimilar
	case auditview.CheckReceipt:
		return c.isJustAfterCutOff()
	case auditview.CheckClosure:
		if slices.ContainsFunc(c.worked, isClosed) {
			return true
		}
		return !c.Ended() && isLate(c.StepTimer) || len(c.Timers) == 0 && slices.ContainsFunc(c.steps, isLate)
	case auditview.CheckLeave:
		return c.hasWorkOnLeave || (c.waitedOnLeave && c.HasMissedLimit())
	}
	return false
}
