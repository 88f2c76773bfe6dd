package replay

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/view/auditview"
)

// timeline holds the state for detecting backdated commands while the audit reads a district's log in order. A command
// must not be dated before an earlier entry of the log. Nor may it be dated before a preceding restore, or a preceding
// checkpoint.
//
// Only commands are checked, because a timer's entry is dated when the timer fell due, and may be written much later.
type timeline struct {
	latest time.Time // the latest time of any entry read so far
	// fences are the checkpoints and restores that the audit has not reached yet, sorted by position.
	fences     []fence
	checkpoint *heldCheckpoint   // the most recently received checkpoint among those passed, or nil
	epoch      time.Time         // the time of the latest restore or relocation passed, or zero
	broken     []*heldCheckpoint // checkpoints whose last entries were lost in a restore, oldest first

	outOfOrder int64 // the number of backdated commands on a virtual clock, where they are allowed
	first      error // the first wrongly dated command; reported only if the checkpoints' hashes match
}

// A fence records that a district's log ended at a given position at a given time. Any command at a later position must
// therefore not be dated before that time. The evidence is either a checkpoint or the record of a restore.
type fence struct {
	position   int64
	checkpoint *heldCheckpoint // nil for a restore or a relocation
	at         time.Time
}

// newTimeline prepares to check the district's log for backdated commands. It collects the points at which the log's
// length and the time are both known. These are the checkpoints that the auditor has saved, and the restores of the
// database.
func (a *audit) newTimeline() timeline {
	// On a virtual clock the caller chooses the dates, so they cannot be compared with a checkpoint or a restore.
	var times timeline
	if a.state.Virtual {
		return times
	}

	for i := range a.checkpoints {
		held := &a.checkpoints[i]
		// A restore may have lost the checkpoint's last entries. Other entries have then reused their positions, so the
		// checkpoint says nothing about later commands. auditCommandTime uses it only for the entries that survived.
		if held.lostLog == 0 {
			times.fences = append(times.fences, fence{position: held.Log.N, checkpoint: held, at: held.Received})
		} else {
			times.broken = append(times.broken, held)
		}
	}
	for _, epoch := range a.state.Epochs() {
		times.fences = append(times.fences, fence{position: epoch.Position, at: epoch.At})
	}

	slices.SortFunc(times.fences, func(a, b fence) int { return cmp.Compare(a.position, b.position) })
	return times
}

// passFences updates t when the audit reaches the given position in the district's log. A fence is a point in the log
// whose time is known, from an auditor's checkpoint or from a database restore. Later commands must not be dated before
// it.
//
// passFences removes the fences before the position from t.fences. It keeps the latest checkpoint in t.checkpoint, and
// the time of the latest restore in t.epoch.
func (t *timeline) passFences(position int64) {
	for len(t.fences) > 0 && t.fences[0].position < position {
		passed := t.fences[0]
		t.fences = t.fences[1:]

		switch {
		case passed.checkpoint == nil:
			t.epoch = calendar.Later(t.epoch, passed.at)
		case t.checkpoint == nil || passed.at.After(t.checkpoint.Received):
			t.checkpoint = passed.checkpoint
		}
	}
}

// noteTime checks whether an entry is a wrongly dated command. Call it for every entry of the district's log, in order.
// It saves the first discrepancy in a.times.first, which auditTimes reports later.
func (a *audit) noteTime(leaf *record.Leaf, entry *journal.Entry) {
	times := &a.times
	times.passFences(leaf.Position)
	times.latest = calendar.Later(times.latest, entry.At)
	if times.first != nil {
		return
	}

	isByCaller := entry.ByOfficer() || entry.Actor == journal.Applicant || entry.Actor == journal.Program
	isCommand := entry.Command != "" || isByCaller
	if isCommand {
		times.first = a.auditCommandTime(leaf, entry.At)
	}
}

// auditCommandTime returns a discrepancy if the date of a command is impossible for its position in the district's log.
// leaf locates the command's entry.
//
// The date is compared with earlier entries, with restores of the database, and with checkpoints. Clocks may differ by
// up to Config.ClockTolerance.
func (a *audit) auditCommandTime(leaf *record.Leaf, dated time.Time) error {
	times := &a.times
	isDatedBefore := func(at time.Time) bool { return at.Sub(dated) > a.config.ClockTolerance }

	// The auditor received times.checkpoint before the command was in the log, so the command cannot be dated earlier.
	// The checkpoint is nil on a virtual clock, and before the log's first checkpoint.
	if times.checkpoint != nil && isDatedBefore(times.checkpoint.Received) {
		covers := func(held *heldCheckpoint) bool { return held.lostLog == 0 && held.Log.N >= leaf.Position }
		return a.backdated(a.entryDiscrepancy(leaf, i18n.Text{}), dated, times.checkpoint, covers)
	}

	// A restore may have kept only the first part of the entries that a checkpoint covered. Those entries existed when
	// the checkpoint was received, so they cannot be dated later.
	broken := a.brokenCheckpointOver(leaf.Position)
	if broken != nil && dated.Sub(broken.Received) > a.config.ClockTolerance {
		why := i18n.T("the entry is dated %s and is recorded as having survived a restore, but a checkpoint shows a different entry at the same position in the log", a.minute(dated))
		d := a.checkpointDiscrepancy(a.entryDiscrepancy(leaf, why), broken, broken, nil)
		return failed(auditview.CheckCheckpointLog, d)
	}

	// A command that follows a restore or a relocation in the log cannot be dated before it. If there has been neither,
	// times.epoch is zero and the check passes.
	if isDatedBefore(times.epoch) {
		why := i18n.T("the entry is dated %s, but was recorded after the database was restored at %s", a.minute(dated), a.minute(times.epoch))
		return failed(auditview.CheckRestore, a.entryDiscrepancy(leaf, why))
	}

	if !isDatedBefore(times.latest) {
		return nil
	}
	if a.state.Virtual { // the caller chooses the dates, so count the command instead of failing
		times.outOfOrder++
		return nil
	}
	why := i18n.T("the entry is dated %s, but was recorded after an entry dated %s", a.minute(dated), a.minute(times.latest))
	return failed(auditview.CheckOrder, a.entryDiscrepancy(leaf, why))
}

// brokenCheckpointOver helps to detect forged entries after a database restore. An auditor keeps checkpoints, which are
// signed hashes of the log. A checkpoint is broken if the restore lost some of its entries. The result is the oldest
// broken checkpoint whose surviving entries include the given log position, or nil.
//
// The hash of a broken checkpoint cannot be verified, but its entries cannot be newer than the checkpoint itself. The
// caller therefore reports an entry as forged if the entry is dated after the auditor received the checkpoint.
func (a *audit) brokenCheckpointOver(position int64) *heldCheckpoint {
	for _, s := range a.times.broken {
		if position <= s.survived {
			return s
		}
	}
	return nil
}

// backdated fills in d to report a backdated journal entry or configuration record, and returns d as an error. The
// entry bears the given date, yet it is missing from the given checkpoint, which the auditor received after that date.
//
// covers reports whether a checkpoint includes the entry. It lets the message name the two checkpoints between which
// the entry was really written.
func (a *audit) backdated(
	d *auditview.Discrepancy, dated time.Time, lacking *heldCheckpoint, covers func(*heldCheckpoint) bool,
) error {
	var covering *heldCheckpoint
	for i := range a.checkpoints {
		later := &a.checkpoints[i]
		if later.Received.After(lacking.Received) && covers(later) {
			covering = later
			break
		}
	}

	d.Message = i18n.T("the entry is dated %s, but was actually recorded after that time", a.minute(dated))
	return failed(auditview.CheckCheckpointTime, a.checkpointDiscrepancy(d, lacking, lacking, covering))
}

// auditTimes returns a discrepancy if a command or a configuration record of the district is wrongly dated. It first
// reports any such command that noteTime has found. If there is none, it checks the configuration records.
//
// A checkpoint covers every record that existed when the auditor received it. So a record dated Monday is backdated if
// it is missing from a checkpoint received on Tuesday.
func (a *audit) auditTimes() error {
	if a.times.first != nil {
		return a.times.first
	}
	if a.state.Virtual { // virtual dates cannot be compared with the times at which checkpoints were received
		return nil
	}

	// Try the latest checkpoint first, because it gives the narrowest period in which a record was really written.
	for i := range slices.Backward(a.checkpoints) {
		held := &a.checkpoints[i]
		// Skip a checkpoint if a restore has lost records that it covers, because other records have reused their
		// positions.
		coversAll := held.ConfigLog.N >= int64(len(a.records))
		if held.lostConfigLog > 0 || coversAll {
			continue
		}

		// Only the first record after the checkpoint needs checking, because records are in order of time.
		next := &a.records[held.ConfigLog.N]
		if held.Received.Sub(next.At) > a.config.ClockTolerance {
			covers := func(later *heldCheckpoint) bool { return later.ConfigLog.N >= next.Position }
			return a.backdated(a.discrepancy("", next.Position, i18n.Text{}), next.At, held, covers)
		}
	}
	return nil
}

// auditKindOfClock returns a discrepancy if the district was created on the real clock but the store now has a virtual
// clock, or the reverse. This matters because anybody can choose the dates on a virtual clock.
func (a *audit) auditKindOfClock() error {
	if a.isVirtual == a.state.Virtual || len(a.records) == 0 {
		return nil
	}

	why := i18n.T("the district was created under a virtual clock, which lets anybody choose the date, but the database now uses the real clock")
	if a.isVirtual {
		why = i18n.T("the district was created under the real clock, but the database now uses a virtual clock, which lets anybody choose the date")
	}
	return failed(auditview.CheckClock, a.discrepancy("", 1, why))
}
