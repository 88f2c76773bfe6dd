package replay

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// auditTimesOf checks the dates in a log that has a command of 09:00, followed by entry.
func auditTimesOf(a *audit, entry journal.Entry) error {
	a.times = a.newTimeline()
	for i, entry := range []journal.Entry{{At: clockAt(9, 0), Actor: "an"}, entry} {
		a.noteTime(&record.Leaf{Record: store.Record{Position: int64(i) + 1}}, &entry)
	}
	return a.auditTimes()
}

func TestOnlyACommandMustNotBeDatedBeforeAnEarlierEntry(t *testing.T) {
	const backdated = "the entry is dated 08:54, but was recorded after an entry dated 09:00"
	for name, x := range map[string]struct {
		minute               int
		actor, command, want string
	}{
		"an officer, within the tolerance": {55, "an", "", ""},
		"an officer":                       {54, "an", "", backdated},
		"the applicant":                    {54, journal.Applicant, "", backdated},
		"a program":                        {54, journal.Program, "", backdated},
		"a command of the engine":          {54, journal.Engine, handmadeID("command"), backdated},
		"a timer":                          {54, journal.Engine, "", ""},
	} {
		a, _ := handmadeAudit(t)
		err := auditTimesOf(a, journal.Entry{At: clockAt(8, x.minute), Actor: x.actor, Command: x.command})
		wantDiscrepancy(t, name, err, auditview.CheckOrder, x.want)
	}
}

func TestBackdatedCommandOnAVirtualClockIsListedButIsNoDiscrepancy(t *testing.T) {
	a, _ := handmadeAudit(t, epochAt(12, configlog.Restored, 1))
	a.state.Virtual = true
	holdCheckpoints(a, keptAt(clockAt(13, 0), 1, 1))
	wantDiscrepancy(t, "a virtual clock", auditTimesOf(a, journal.Entry{At: clockAt(8, 0), Actor: "an"}), "", "")

	a.reportCases()
	wantFindings(t, "a virtual clock", a, "commands that are dated before the entry that precedes them (allowed, "+
		"because the database uses a virtual clock, which lets anybody choose the date): 1")
}

// The command is the second entry of the log.
func TestCommandMustBeDatedAfterTheCheckpointsAndRestoresThatLackItAndBeforeThoseThatHaveIt(t *testing.T) {
	const (
		backdated = "the entry is dated 09:30, but was actually recorded after that time, according to the checkpoint "
		survivor  = "the entry is dated 10:06 and is recorded as having survived a restore, but a checkpoint shows " +
			"a different entry at the same position in the log, according to the checkpoint received at 10:00; " +
			"this happened after 10:00"
	)
	type kept = []checkpoint.Kept
	of := func(hour int, entries int64) checkpoint.Kept { return keptAt(clockAt(hour, 0), entries, 1) }
	restoredTo := func(entries int64) []logChange { return []logChange{epochAt(12, configlog.Restored, entries)} }

	for name, x := range map[string]struct {
		changes     []logChange
		checkpoints kept
		dated       time.Time
		check       auditview.Check
		want        string
	}{
		"a checkpoint has it":                {nil, kept{of(10, 2)}, clockAt(9, 30), "", ""},
		"it is missing within the tolerance": {nil, kept{of(10, 1)}, clockAt(9, 55), "", ""},
		"two checkpoints lack it, and two have it": {
			nil, kept{of(10, 1), of(11, 1), of(12, 2), of(13, 2)}, clockAt(9, 30),
			auditview.CheckCheckpointTime, backdated + "received at 11:00; this happened between 11:00 and 12:00",
		},
		"no later checkpoint has it": {
			nil, kept{of(10, 2), of(11, 2), of(11, 1)}, clockAt(9, 30),
			auditview.CheckCheckpointTime, backdated + "received at 11:00; this happened after 11:00",
		},
		"the later checkpoint is broken by a restore": {
			restoredTo(2), kept{of(10, 1), of(11, 5)}, clockAt(9, 30),
			auditview.CheckCheckpointTime, backdated + "received at 10:00; this happened after 10:00",
		},
		"it survived, and may be as old as the checkpoint": {restoredTo(2), kept{of(10, 5)}, clockAt(10, 5), "", ""},
		"it survived, but is newer than the checkpoint": {
			restoredTo(2), kept{of(10, 5)}, clockAt(10, 6), auditview.CheckCheckpointLog, survivor,
		},
		"it follows the restore": {restoredTo(1), kept{of(10, 5)}, clockAt(12, 30), "", ""},
		"it follows the restore, but is dated before it": {
			restoredTo(1), nil, clockAt(11, 0), auditview.CheckRestore,
			"the entry is dated 11:00, but was recorded after the database was restored at 12:00",
		},
	} {
		a, _ := handmadeAudit(t, x.changes...)
		holdCheckpoints(a, x.checkpoints...)
		wantDiscrepancy(t, name, auditTimesOf(a, journal.Entry{At: x.dated, Actor: "an"}), x.check, x.want)
	}
}

// Record 2 is dated 09:00.
func TestRecordIsBackdatedIfALaterCheckpointLacksIt(t *testing.T) {
	for minute, want := range map[int]string{
		5: "",
		6: "the entry is dated 09:00, but was actually recorded after that time, " +
			"according to the checkpoint received at 09:06; this happened between 09:06 and 11:00",
	} {
		a, _ := handmadeAudit(t, factsAt(9, factOf(organisation.CodeFact, "", "H2")))
		holdCheckpoints(a, keptAt(clockAt(9, minute), 0, 1), keptAt(clockAt(11, 0), 0, 2))
		wantDiscrepancy(t, clockAt(9, minute).Format("15:04"), a.auditTimes(), auditview.CheckCheckpointTime, want)
	}
}

func TestDistrictMustKeepTheKindOfClockUnderWhichItWasCreated(t *testing.T) {
	const virtual = "a virtual clock, which lets anybody choose the date"
	for name, x := range map[string]struct {
		wasVirtual, isVirtual bool
		want                  string
	}{
		"always real":    {false, false, ""},
		"always virtual": {true, true, ""},
		"now virtual": {
			false, true, "the district was created under the real clock, but the database now uses " + virtual,
		},
		"now real": {
			true, false, "the district was created under " + virtual + ", but the database now uses the real clock",
		},
	} {
		a, _ := handmadeAudit(t)
		a.state.Virtual, a.isVirtual = x.wasVirtual, x.isVirtual
		wantDiscrepancy(t, name, a.auditKindOfClock(), auditview.CheckClock, x.want)

		a.records = nil
		wantDiscrepancy(t, name+", without any record", a.auditKindOfClock(), "", "")
	}
}
