package decider

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// The case is received on Monday, 2 March, at 9:00. The office works from 8:00 to 12:00 and from 13:00 to 17:00.
func TestMigrationRecomputesStepDueDateDerivedFromTotalTimeLimit(t *testing.T) {
	const rest = "rest of the total"
	for name, test := range map[string]struct {
		share, from, to string
		transition      string
		want            string
	}{
		"a longer total":    {rest, "2", "20", "", "30 17:00"},
		"a shorter total":   {rest, "20", "2", "", "04 17:00"},
		"the same total":    {rest, "2", "2", "", "04 17:00"},
		"an extended total": {rest, "2", "5", "verify", "23 17:00"},
		"a shrunken share":  {"40 of 80 working hours", "2", "20", "", "09 09:00"},
		"a fixed limit":     {"1 working day", "2", "20", "", "03 17:00"},
	} {
		t.Run(name, func(t *testing.T) {
			withTotal := func(days string) []string {
				return []string{"3 working days", test.share, "5 working days, starts", days + " working days, starts"}
			}
			o := newDesk(t, withTotal(test.from)...)
			o.play("02 09:00", strings.Fields("open accept "+test.transition)...)

			to := newDesk(t, withTotal(test.to)...).m
			d := new(Decision).begin(env{m: to, cal: o.cals[0], org: o.org, c: o.c, cmd: &Command{}})
			e := d.draft(inMarch("02 11:00"), journal.Migrated)
			o.must(d.migrateTimers(e, o.m, ""))

			if got := e.TimerChanges[0]; got.Timer != sla.StepTimer || !got.Due.Equal(inMarch(test.want)) {
				t.Errorf("the timer %s is due at %v, want the step at %s", got.Timer, got.Due, test.want)
			}
		})
	}
}

func TestCorrectedReceiptMigratesToTheVersionThatTheEntryNames(t *testing.T) {
	confirmed, declined := &procedure.Machine{RulesHash: "earlier"}, &procedure.Machine{RulesHash: "later"}
	cmd := &Command{Versions: ReceiptVersions{IfConfirmed: confirmed, IfDeclined: declined}}
	for _, want := range []*procedure.Machine{confirmed, declined} {
		if got := cmd.Target(&journal.Entry{Migration: &journal.Migration{RulesHash: want.RulesHash}}); got != want {
			t.Errorf("the target is the %s version, want the %s one", got.RulesHash, want.RulesHash)
		}
	}
}

func TestMigrationMustNameTheVersionOfAnOpenCaseAndGiveOnlyAReason(t *testing.T) {
	open := &casefile.Case{Seq: 1, Procedure: "licence", Version: 1}
	reason := []journal.Input{{Name: procedure.NeedReason, Commitment: committed("x")}}
	owner := []journal.Input{{Name: "owner_name", Commitment: committed("An")}}
	for _, tt := range []struct {
		name      string
		c         *casefile.Case
		procedure string
		from, to  int
		inputs    []journal.Input
		want      casefile.Code
	}{
		{"the case is not opened", &casefile.Case{}, "licence", 1, 2, reason, casefile.CodeClosed},
		{"the case has another version", open, "licence", 3, 2, reason, casefile.CodeStale},
		{"the version stays the same", open, "licence", 1, 1, reason, casefile.CodeStale},
		{"another procedure", open, "permit", 1, 2, reason, casefile.CodeStale},
		{"no reason", open, "licence", 1, 2, nil, casefile.CodeNeeds},
		{"a value instead of the reason", open, "licence", 1, 2, owner, casefile.CodeNeeds},
		{"a value after the reason", open, "licence", 1, 2, slices.Concat(reason, owner), casefile.CodeNeeds},
	} {
		d := env{m: &procedure.Machine{}, c: tt.c, cmd: &Command{Inputs: tt.inputs}}
		to := &procedure.Machine{Name: tt.procedure, Version: tt.to}
		err := d.checkMigrationInput(&MigrationInput{From: tt.from, To: to})
		if r := asRefusal(err); r == nil || r.Code != tt.want {
			t.Errorf("%s: got %v, want %s", tt.name, err, tt.want)
		}
	}
}

// The case is opened on Monday, 2 March. The new version has no review, another condition for signing, and one working
// day instead of two for each step, so that the draft is due on Tuesday at 17:00.
func TestMigrationIsRefusedIfItWouldMakeTheCaseLateAndOtherwiseRecordsItsWaivers(t *testing.T) {
	const quick = migrationSign + ", quick: {when: data.area > 100, to: done}"
	to := machine(t, strings.NewReplacer("version: 1", "version: 2", "2 working days", "1 working day", "100", "5").
		Replace(migrationSource("draft desk submit: {to: sign}", quick)))
	inForce := district
	inForce.Procedures = []organisation.Procedure{{Name: "licence", Version: 2}}

	w := newWorld(t, migrationSource(migrationDraft, migrationReview, quick))
	w.do(t, "2026-03-02 09:00", "dao open area=4")
	w.org = timeline(t, inForce)
	states := journal.StateMap{{From: "review"}}
	cmd := &Command{
		Channel:   journal.ChannelCommandLine,
		Inputs:    []journal.Input{{Name: procedure.NeedReason, Commitment: committed("x")}},
		Migration: &MigrationInput{From: 1, To: to, States: states, WaivedConditions: []string{"draft", "sign"}},
	}
	due := inMarch("03 17:00")

	err := w.send(t, cmd, due.Add(calendar.Tick))
	if r := asRefusal(err); r == nil || r.Args["obstacle"] != "due_passed" || len(w.journal) != 1 {
		t.Fatalf("after the new due time: got %v and %d entries, want due_passed and one", err, len(w.journal))
	}

	if err := w.send(t, cmd, due); err != nil {
		t.Fatalf("at the new due time: %v", err)
	}
	want := &journal.Migration{
		From: 1, Version: 2, RulesHash: to.RulesHash, TextsHash: to.TextsHash,
		States: states, Waived: []string{"review"}, WaivedConditions: []string{"sign"},
	}
	if e := w.journal[1]; !reflect.DeepEqual(e.Migration, want) || e.Channel != journal.ChannelCommandLine {
		t.Errorf("recorded %+v from %q, want %+v from the command line", e.Migration, e.Channel, want)
	}
}

func TestMigrationGivesEachTimerItsNewLimitAndWarnings(t *testing.T) {
	twoLimits := []string{
		"5 working days, starts",
		`[{when: "has(data.large) && data.large", within: 9 working days}, 6 working days], starts`,
	}
	warns := []string{"paused_in: [pay]", "paused_in: [pay], warn_at: [50%]"}
	shorter := []string{"5 working days, starts", "4 working days, starts"}
	const stop, step = "ask reason=x lacks=plan", sla.StepTimer
	days := func(n int64) calendar.Limit { return calendar.Limit{N: n, Unit: calendar.WorkingDay} }
	shortWait, longWait := []string{"60 days", "20 working days"}, []string{"60 days", "30 working days"}
	for _, tt := range []struct {
		name        string
		from, to    []string
		last, timer string
		limit       calendar.Limit
		index       int
		warnsAfresh bool
	}{
		{"a running timer gets new warnings", nil, warns, "submit", "legal", days(5), 0, true},
		{"a stopped timer gets no warnings", nil, warns, stop, "legal", days(5), 0, false},
		{"a running timer gets the limit that applies", nil, twoLimits, "submit", "legal", days(6), 1, false},
		{"a stopped timer keeps a limit that is gone", twoLimits, nil, stop, "legal", days(6), 0, false},
		{"the office loses time while the applicant pays", nil, shorter, "bill", "legal", days(4), 0, false},
		{"the applicant gains time", shortWait, longWait, "bill", step, days(30), 0, false},
		{"the applicant loses no time", longWait, shortWait, "bill", step, days(30), 0, false},
		{
			"a step gets a share of the total", nil, []string{"3 working days", "16 of 40 working hours"},
			"", step, calendar.Limit{N: 16 * 60, Unit: calendar.WorkingMinute}, 0, false,
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			o := newDesk(t, tt.from...)
			o.play("02 09:00", "open", "accept")
			if tt.last != "" {
				o.play("02 10:00", tt.last)
			}
			to := newDesk(t, tt.to...).m
			d := new(Decision).begin(env{m: to, cal: o.cals[0], org: o.org, c: o.c, cmd: &Command{}})
			e := d.draft(inMarch("02 11:00"), journal.Migrated)
			o.must(d.migrateTimers(e, o.m, ""))

			i := slices.IndexFunc(e.TimerChanges, func(c sla.Change) bool { return c.Timer == tt.timer })
			got := e.TimerChanges[i]
			if got.Limit != (sla.Limit{Limit: tt.limit}) || got.LimitIndex != tt.index {
				t.Errorf("the limit is %+v at index %d, want %+v at %d", got.Limit, got.LimitIndex, tt.limit, tt.index)
			}
			if got := slices.Contains(e.Migration.NewWarnings, tt.timer); got != tt.warnsAfresh {
				t.Errorf("warnings are given afresh = %v, want %v", got, tt.warnsAfresh)
			}
		})
	}
}

func TestMigrationCannotExchangeADurationAndADateAsARunningLimit(t *testing.T) {
	duration, date := newPosting(t), newPosting(t, untilDate...)
	for name, versions := range map[string][2]*world{"to a date": {duration, date}, "to a duration": {date, duration}} {
		w := versions[0]
		d := new(Decision).begin(env{m: versions[1].m, cal: w.cal, org: w.org, c: w.c, cmd: &Command{}})
		err := d.migrateTimers(d.draft(inMarch("02 11:00"), journal.Migrated), w.m, "")
		if r := asRefusal(err); r == nil || r.Args["obstacle"] != "timer" {
			t.Errorf("%s: got %v, want a refusal because of the timer", name, err)
		}
	}
}
