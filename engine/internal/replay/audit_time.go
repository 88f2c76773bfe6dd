package replay

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
)

// timeline follows the dates of a log. Only commands must be in order: the entry of a timer bears
// the time at which it fell due, and may be written much later.
type timeline struct {
	latest time.Time // of the entries so far
	// fences are the seals and restores that the log has not passed yet, by position.
	fences     []fence
	checkpoint *heldCheckpoint   // the latest seal that it has passed
	epoch      time.Time         // the latest restore that it has passed
	broken     []*heldCheckpoint // the seals whose end a restore has lost, in the order of their receipt

	outOfOrder int64 // commands on a virtual clock, which allows that
	first      error // the first command that breaks a rule; reported if no root disagrees
}

// fence is a position of the log, after which commands are later than a seal or a restore.
type fence struct {
	position   int64
	checkpoint *heldCheckpoint // nil for a restore
	at         time.Time
}

// newTimeline returns the timeline of the district's log, before its first entry.
func (a *audit) newTimeline() timeline {
	// On a virtual clock, dates are whatever the caller said, so they cannot be compared with a seal or a restore.
	var times timeline
	if a.state.Virtual {
		return times
	}

	for i := range a.checkpoints {
		held := &a.checkpoints[i]
		// If a restore has lost the end of a seal, other entries have taken those positions, so its size is no fence.
		// auditCommandTime uses such a seal only for the entries that are said to have survived.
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

// passFences removes the fences before a position, and keeps the latest seal and the latest restore among them.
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

// noteTime checks the date of the next entry of the log. It keeps the first discrepancy for auditTimes.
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

// auditCommandTime compares the date of a command with the seals, the restores and the entries before it in the log.
// failed and backdated return nil only if a test has omitted their check, and the remaining checks then still run.
func (a *audit) auditCommandTime(leaf *record.Leaf, dated time.Time) error {
	times := &a.times
	isDatedBefore := func(at time.Time) bool { return at.Sub(dated) > ClockTolerance }

	// times.seal is the latest intact seal that does not cover the command, so the command cannot be older than it. It
	// is nil on a virtual clock, and until the log has passed a seal.
	if times.checkpoint != nil && isDatedBefore(times.checkpoint.Received) {
		covers := func(held *heldCheckpoint) bool { return held.lostLog == 0 && held.Log.N >= leaf.Position }
		if err := a.backdated(a.entryDiscrepancy(leaf, i18n.Text{}), dated, times.checkpoint, covers); err != nil {
			return err
		}
	}

	// A command that a seal covered, and that is said to have survived a restore, cannot be newer than that seal.
	if broken := a.brokenCheckpointOver(leaf.Position); broken != nil && dated.Sub(broken.Received) > ClockTolerance {
		why := i18n.T("the entry is dated %s and is recorded as having survived a restore, but a checkpoint shows that another entry had its position in the log", a.minute(dated))
		d := a.checkpointDiscrepancy(a.entryDiscrepancy(leaf, why), broken, broken, nil)
		if err := failed(auditview.CheckCheckpointLog, d); err != nil {
			return err
		}
	}

	// A command that the log has after a restore or a move cannot be older than that. If the log has passed none,
	// times.epoch is zero, and no date is before it.
	if isDatedBefore(times.epoch) {
		why := i18n.T("the entry is dated %s, but was recorded after the database was restored at %s", a.minute(dated), a.minute(times.epoch))
		if err := failed(auditview.CheckRestore, a.entryDiscrepancy(leaf, why)); err != nil {
			return err
		}
	}

	if !isDatedBefore(times.latest) {
		return nil
	}
	if a.state.Virtual { // the caller chooses the dates there, so this is only counted
		times.outOfOrder++
		return nil
	}
	why := i18n.T("the entry is dated %s, but was recorded after an entry dated %s", a.minute(dated), a.minute(times.latest))
	return failed(auditview.CheckOrder, a.entryDiscrepancy(leaf, why))
}

// brokenCheckpointOver returns the earliest of the broken seals whose entry at a position is said to have survived the
// restore, or nil. That entry must then be older than the seal.
func (a *audit) brokenCheckpointOver(position int64) *heldCheckpoint {
	for _, s := range a.times.broken {
		if position <= s.survived {
			return s
		}
	}
	return nil
}

// backdated completes d for an entry or record that is dated before a seal was received, although that seal is lacking
// it. covers selects the seals that have it. The first of those shows by when it had been entered.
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

	d.Message = i18n.T("the entry is dated %s, but was recorded later", a.minute(dated))
	return failed(auditview.CheckCheckpointTime, a.checkpointDiscrepancy(d, lacking, lacking, covering))
}

// auditTimes reports the first back-dated command, or else a back-dated register record.
func (a *audit) auditTimes() error {
	if a.times.first != nil {
		return a.times.first
	}
	if a.state.Virtual { // its dates cannot be compared with those of the seals
		return nil
	}

	// The latest seal that lacks a record gives the narrowest period in which the record was entered, so it goes first.
	for i := range slices.Backward(a.checkpoints) {
		held := &a.checkpoints[i]
		// If a restore has replaced records that a seal covers, the seal's size says nothing about the present ones.
		coversAll := held.ConfigLog.N >= int64(len(a.records))
		if held.lostConfigLog > 0 || coversAll {
			continue
		}

		// It is enough to check the first record that the seal does not cover, because later records are no older.
		next := &a.records[held.ConfigLog.N]
		if held.Received.Sub(next.At) > ClockTolerance {
			covers := func(later *heldCheckpoint) bool { return later.ConfigLog.N >= next.Position }
			return a.backdated(a.discrepancy("", next.Position, i18n.Text{}), next.At, held, covers)
		}
	}
	return nil
}

// auditKindOfClock checks that the store's clock is of the kind that the register began with.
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
