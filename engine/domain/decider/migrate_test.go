package decider

import (
	"reflect"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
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
