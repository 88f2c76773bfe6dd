package replay

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/auditview"
)

// wantSketchRow compares a row of a sketchCase with want, to which it adds the fields that every row has.
func wantSketchRow(t *testing.T, name string, got, want auditview.AuditRow) {
	t.Helper()
	want.Case, want.Procedure, want.Received = "A-0001", i18n.Verbatim("Licence"), marchDate(9)
	if !reflect.DeepEqual(got, want) {
		gotJSON, _ := json.Marshal(got)
		wantJSON, _ := json.Marshal(want)
		t.Errorf("%s: the row is\n%s, want\n%s", name, gotJSON, wantJSON)
	}
}

// The case arrived on 9 March at 09:00, and was first due 47 working hours later, on the 16th at 17:00.
func TestRowOfAPostponedCaseNamesTheLastPostponementThatOnlyTheOfficeAttests(t *testing.T) {
	entries := []journal.Entry{
		{Kind: journal.Opened, At: marchHour(13, 9)},
		{Kind: journal.Recomputed, At: marchHour(13, 9)}, // after 32 hours
		{Kind: journal.Migrated, At: marchHour(16, 9)},   // after 40 hours
	}
	byOffice := func(seq int64) history.Postponement {
		return history.Postponement{Entry: seq, AttestedBy: journal.AttestedByOffice}
	}
	stopped := &casefile.Case{Timers: []sla.Timer{{Name: "legal", Stopped: marchHour(10, 9)}}} // after 8 hours
	opening := i18n.T("Opened to continue an earlier case")
	closure := auditview.AuditRow{
		What: i18n.T("Due date moved by a change of calendar"), On: marchDate(13), Entry: 2, LimitUsed: new(68),
	}
	migration := auditview.AuditRow{
		What: i18n.T("Moved to another version of the procedure"), On: marchDate(16), Entry: 3, LimitUsed: new(85),
	}
	withdrawal := migration
	withdrawal.Ending = procedure.Keyword(string(procedure.Withdrawn))
	type postponements = []history.Postponement

	for name, c := range map[string]struct {
		postponements postponements
		earlier       *casefile.Case
		want          auditview.AuditRow
	}{
		"the later of two":          {postponements{byOffice(2), byOffice(3)}, stopped, migration},
		"the later is listed first": {postponements{byOffice(3), byOffice(2)}, nil, migration},
		"two at the same time":      {postponements{byOffice(1), byOffice(2)}, nil, closure},
		"the applicant attests one": {
			postponements{byOffice(2), {Entry: 3, AttestedBy: journal.AttestedByApplicant}}, nil, closure,
		},
		"an ending without a result": {
			postponements{{Entry: 3, AttestedBy: journal.AttestedByOffice, IsAll: true}}, nil, withdrawal,
		},
		"an earlier case was ended": {
			postponements{byOffice(1)}, stopped,
			auditview.AuditRow{What: opening, On: marchDate(13), Entry: 1, LimitUsed: new(17)},
		},
		"the earlier case had no such timer": {
			postponements{byOffice(1)}, &casefile.Case{},
			auditview.AuditRow{What: opening, On: marchDate(13), Entry: 1, LimitUsed: new(68)},
		},
	} {
		ca := sketchCase(t, entries...)
		for i := range entries {
			ca.history.Entries[i].Machine = ca.m
		}
		ca.earlier, ca.c.Outcome, ca.history.Resolved = c.earlier, procedure.Withdrawn, marchHour(18, 9)
		c.want.Due, c.want.Resolved = marchDate(16), marchDate(18)
		original := &history.OriginalDue{Timer: "legal", Due: marchHour(16, 17), Postponements: c.postponements}
		wantSketchRow(t, name, ca.postponedRow(original), c.want)
	}
}

// The earlier case arrived on 2 March at 08:00, and was withdrawn on the 6th at 08:00. Its longest limit had 40 hours.
func TestRowOfARefilingSaysHowMuchOfItsLongestLimitTheEarlierCaseHadUsed(t *testing.T) {
	ended := marchHour(6, 8)
	finished := calendar.Pause{From: marchHour(3, 8), To: marchHour(3, 9)}
	for name, c := range map[string]struct {
		pauses []calendar.Pause
		want   int
	}{
		"withdrawn during work":   {nil, 80},
		"withdrawn after a wait":  {[]calendar.Pause{finished}, 80},
		"withdrawn during a wait": {[]calendar.Pause{finished, {From: marchHour(4, 8), To: ended}}, 40},
	} {
		similar := casefile.PredecessorBuilder{Number: "A-0000"}
		*similar.Case() = casefile.Case{
			Arrived: marchHour(2, 8), At: ended, Outcome: procedure.Withdrawn, StepTimer: sla.Timer{Stopped: ended},
			Timers: []sla.Timer{
				{Name: "legal", FirstDue: marchHour(6, 17), Stopped: ended, Pauses: c.pauses},
				{Name: "review", FirstDue: marchHour(3, 17), Stopped: marchHour(3, 9)},
			},
		}
		wantSketchRow(t, name, sketchCase(t).refilingRow(&similar), auditview.AuditRow{
			Earlier: "A-0000", What: procedure.Keyword(string(procedure.Withdrawn)),
			On: marchDate(6), Due: marchDate(6), LimitUsed: &c.want,
		})
	}
}

func TestShareOfALimitIsRoundedAndUndefinedForALimitWithoutWorkingTime(t *testing.T) {
	cal, received := marchCalendar(t, nil), marchHour(9, 8)
	for used, want := range map[time.Duration]int{time.Hour: 33, 2 * time.Hour: 67} {
		if got := *limitUsed(cal, received, received.Add(used), marchHour(9, 11)); got != want {
			t.Errorf("%v of three hours is %d%%, want %d%%", used, got, want)
		}
	}
	if got := limitUsed(cal, marchHour(14, 8), marchHour(14, 9), marchHour(14, 17)); got != nil {
		t.Errorf("%d%% of a limit within a Saturday is used, want no percentage", *got)
	}
}
