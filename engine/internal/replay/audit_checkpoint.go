package replay

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/lib/merkle"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// heldCheckpoint is a checkpoint that the auditor saved, together with the results of comparing it with the store.
type heldCheckpoint struct {
	checkpoint.Kept
	// If a database restore lost journal entries that the checkpoint covers, lostLog identifies that restore by its
	// position in the configuration log. Otherwise it is 0. lostConfigLog does the same for a restore that lost
	// configuration records.
	lostLog, lostConfigLog int64
	// survived is how many of the journal entries covered by the checkpoint remain after all recorded restores.
	survived int64
	// logMatches is true if the district's log begins with the entries that the checkpoint covers. auditLog sets it.
	logMatches bool
}

// catchUpWithCheckpoints sets a.now, the time at which the audit judges whether the district's cases are overdue. That
// is the store's time or, if later, the time when the auditor received the district's newest checkpoint.
//
// The store's time alone is not safe. A district could submit an old copy of its database, from before its cases became
// overdue. If it had recorded nothing since, that copy would still match every checkpoint.
func (a *audit) catchUpWithCheckpoints(checkpoints []checkpoint.Kept) {
	a.now = a.dated
	for _, kept := range checkpoints {
		a.now = calendar.Later(a.now, kept.Received)
		a.verdict.Checkpointed = calendar.Later(a.verdict.Checkpointed, kept.Received)
	}
}

// readCheckpoints loads the current district's checkpoints into a.checkpoints. If the newest checkpoint was received
// after a.now, it advances a.now to that time. It does nothing if the audit has no archive of checkpoints.
func (a *audit) readCheckpoints() error {
	if a.archive == nil {
		return nil
	}

	all, err := a.archive.Checkpoints(a.district.Name)
	if err != nil {
		return err
	}
	for _, kept := range all {
		a.checkpoints = append(a.checkpoints, a.newHeldCheckpoint(kept))
	}
	a.catchUpWithCheckpoints(all)
	return nil
}

// newHeldCheckpoint prepares a saved checkpoint for comparison with the store. It determines whether a recorded
// database restore lost some of the history that the checkpoint covers, which would explain a mismatch. Only restores
// that may have happened after the checkpoint are considered.
func (a *audit) newHeldCheckpoint(kept checkpoint.Kept) heldCheckpoint {
	held := heldCheckpoint{Kept: kept, survived: kept.Log.N}

	// An epoch begins at each restore or relocation of the database. Examine the epochs after the one in which the
	// checkpoint was made, or all epochs if that one is not found.
	epochs := a.state.Epochs()
	own := slices.IndexFunc(epochs, func(epoch configlog.Epoch) bool { return epoch.ID == kept.Epoch })

	// Iterate backwards, so that lostLog and lostConfigLog end up with the earliest restore that lost something.
	for _, epoch := range slices.Backward(epochs[own+1:]) {
		// On a virtual clock, the epoch's date cannot be compared with the real time at which the checkpoint was
		// received.
		isBeforeCheckpoint := !a.state.Virtual && kept.Received.Sub(epoch.At) > a.config.ClockTolerance
		// A relocation to another database also begins an epoch, but loses nothing and so explains no mismatch.
		if !epoch.Cause.IsLoss() || isBeforeCheckpoint {
			continue
		}

		if kept.Log.N > epoch.Position {
			held.lostLog = epoch.Record
			held.survived = min(held.survived, epoch.Position)
		}
		// A restore appends a record of itself to the configuration log. If the checkpoint already covers that
		// position, the record that used to be there was lost.
		if kept.ConfigLog.N >= epoch.Record {
			held.lostConfigLog = epoch.Record
		}
	}
	return held
}

// rootChecker verifies checkpoints against a district's log while the log is being read. Each checkpoint holds the
// Merkle root hash of the log's first N entries. After N calls of add, the checker compares the roots and sets that
// checkpoint's logMatches.
type rootChecker struct {
	tree    merkle.Stream
	pending []*heldCheckpoint // not reached yet, sorted by N
}

func newRootChecker(checkpoints []heldCheckpoint) *rootChecker {
	r := new(rootChecker)
	for i := range checkpoints {
		r.pending = append(r.pending, &checkpoints[i])
	}
	slices.SortFunc(r.pending, func(a, b *heldCheckpoint) int { return cmp.Compare(a.Log.N, b.Log.N) })

	r.compare() // a checkpoint may cover an empty log
	return r
}

// add appends the next entry of the district's log to the Merkle tree, and verifies the checkpoints that end at this
// entry.
func (r *rootChecker) add(leaf *record.Leaf) {
	if len(r.pending) > 0 {
		r.tree.Append(leaf.TreeHash())
		r.compare()
	}
}

// compare verifies each pending checkpoint whose size equals the current size of r.tree. It records in the checkpoint's
// logMatches field whether the root hashes agree, and removes the checkpoint from r.pending.
func (r *rootChecker) compare() {
	for len(r.pending) > 0 && r.pending[0].Log.N == r.tree.Size() {
		reached := r.pending[0]
		reached.logMatches = reached.Log.Hash == r.tree.Root()
		r.pending = r.pending[1:]
	}
}

// checkpointedTree describes one of the two logs that a checkpoint hashes: the district's log of journal entries, or
// its configuration log. It lets auditTree check both logs with the same code.
type checkpointedTree struct {
	check auditview.Check
	name  i18n.Text
	size  int64
	// read returns how many of the log's items a checkpoint covers, whether those items are unchanged, and whether a
	// recorded database restore lost some of them.
	read func(*heldCheckpoint) (size int64, matches, isLost bool)
}

// auditCheckpoints checks the district's logs against the checkpoints that the auditor saved earlier, to detect
// rewritten history. If they match, it records in a.cover how much of the history they prove. It must run after
// auditLog.
func (a *audit) auditCheckpoints() error {
	if err := a.auditKeys(); err != nil {
		return err
	}
	if err := a.auditTree(a.checkpointedLog()); err != nil {
		return err
	}
	if err := a.auditTree(a.checkpointedConfigLog()); err != nil {
		return err
	}

	a.addCover()
	return nil
}

// checkpointedLog describes the district's log of journal entries for auditTree, which checks it against the saved
// checkpoints. auditLog must already have compared the hashes and set logMatches.
func (a *audit) checkpointedLog() *checkpointedTree {
	read := func(held *heldCheckpoint) (size int64, matches, isLost bool) {
		return held.Log.N, held.logMatches, held.lostLog > 0
	}
	return &checkpointedTree{
		check: auditview.CheckCheckpointLog, name: i18n.T("the district log"), size: a.district.Log, read: read,
	}
}

// checkpointedConfigLog prepares the district's configuration log for auditTree, which compares it with the checkpoints
// that the auditor saved.
//
// A checkpoint covers the first N records of the log. It matches if:
//
//   - Its hash equals the Merkle root of those records.
//   - It names the last epoch that they record. A new epoch is recorded whenever the database is restored or relocated.
func (a *audit) checkpointedConfigLog() *checkpointedTree {
	var tree merkle.Tree
	epoch := ""
	epochAtSize := []string{epoch}
	for _, rec := range a.records {
		tree.Append(merkle.RecordLeaf(rec.Hash))
		if rec.Kind == configlog.EpochKind {
			epoch = rec.Key
		}
		epochAtSize = append(epochAtSize, epoch)
	}

	read := func(held *heldCheckpoint) (size int64, matches, isLost bool) {
		size = held.ConfigLog.N
		matches = size <= tree.Size() && tree.Root(size) == held.ConfigLog.Hash && epochAtSize[size] == held.Epoch
		return size, matches, held.lostConfigLog > 0
	}
	return &checkpointedTree{
		check: auditview.CheckCheckpointConfigLog, name: i18n.T("the configuration log"), size: tree.Size(), read: read,
	}
}

// auditKeys checks that all the district's saved checkpoints were signed with the same key.
func (a *audit) auditKeys() error {
	for _, s := range a.checkpoints {
		if s.Key != a.checkpoints[0].Key {
			d := a.discrepancy("", 0, i18n.T("the checkpoint received at %s is signed with a different key from the first checkpoint", a.minute(s.Received)))
			d.Checkpoint = &s.Received
			return failed(auditview.CheckCheckpointOrigin, d)
		}
	}
	return nil
}

// hasOtherKey reports whether the auditor's checkpoints were signed with a different key from the one that this
// district would use. If so, they may belong to another database. It returns false if it cannot tell, as for an audit
// copy, which is a backup without the district's secret key.
func (a *audit) hasOtherKey() bool {
	if a.isAuditCopy || len(a.checkpoints) == 0 {
		return false
	}

	again, err := a.checkpoints[0].Sign(a.secret)
	if err != nil {
		return false
	}
	return again.Key != a.checkpoints[0].Key
}

// auditTree checks one of the district's logs against the checkpoints that the auditor saved. It returns a discrepancy
// for the first checkpoint that does not match, unless a recorded database restore explains the mismatch. The
// discrepancy says which positions of the log changed and, as far as the checkpoints show, when.
func (a *audit) auditTree(tree *checkpointedTree) error {
	// Find when the log was altered. A checkpoint that was made before the alteration disagrees with the log as it is
	// now, and one that was made afterwards agrees. So it happened between lastBad and nextGood.
	var firstBad, lastBad, nextGood *heldCheckpoint
	var intact int64 // the size of the last good checkpoint before firstBad
	for i := range a.checkpoints {
		held := &a.checkpoints[i]
		size, matches, isLost := tree.read(held)
		switch {
		case isLost:
			// A restore explains the mismatch, and noteLosses reports the loss.
		case !matches:
			firstBad = cmp.Or(firstBad, held)
			lastBad = held
			nextGood = nil
		case firstBad == nil:
			intact = size
		case nextGood == nil:
			nextGood = held
		}
	}
	if firstBad == nil {
		return nil
	}

	// Report the positions between the last good checkpoint and the first bad one. The bad one may cover no additional
	// entries, so use min to keep the range from running backwards.
	checkpointed, _, _ := tree.read(firstBad)
	hasShrunk := checkpointed > tree.size
	what := i18n.T("%v was changed somewhere from position %d to %d", tree.name, min(intact+1, checkpointed), checkpointed)
	if hasShrunk {
		what = i18n.T("%v had %d entries, and now has %d", tree.name, checkpointed, tree.size)
	}
	d := a.checkpointDiscrepancy(a.discrepancy("", 0, what), firstBad, lastBad, nextGood)

	// A different signing key may only mean that the auditor used the wrong checkpoints, so say so in the message.
	if a.hasOtherKey() {
		d.Message = i18n.T("%v; however, the checkpoints may belong to another database, because they are signed with a different key", d.Message)
	}
	// A copy of the database rightly lacks whatever was checkpointed after the copy was made. If the copy is on a
	// virtual clock, its date does not show when it was really made.
	mayBeOlderCopy := a.isCopy && (a.isVirtual || a.dated.Before(firstBad.Received))
	if hasShrunk && mayBeOlderCopy {
		d.Message = i18n.T("%v; this is expected if this copy of the database is older than the checkpoint, in which case audit it without the newer checkpoints", d.Message)
	}
	d.English = d.Message.EN
	return failed(tree.check, d)
}

// checkpointDiscrepancy adds to d the evidence that a log was tampered with, and returns d. It takes three of the
// auditor's saved checkpoints, in this order:
//
//   - the checkpoint that contradicts the log;
//   - the last checkpoint that is known to precede the tampering;
//   - the first checkpoint that is known to follow it, or nil if there is none.
func (a *audit) checkpointDiscrepancy(
	d *auditview.Discrepancy, disagrees, after, before *heldCheckpoint,
) *auditview.Discrepancy {
	d.Checkpoint = &disagrees.Received
	d.After = &after.Received
	when := i18n.T("after %s", a.minute(after.Received))
	if before != nil {
		d.Before = &before.Received
		when = i18n.T("between %s and %s", a.minute(after.Received), a.minute(before.Received))
	}

	d.Message = i18n.T("%v, according to the checkpoint received at %s; this happened %v", d.Message, a.minute(disagrees.Received), when)
	d.English = d.Message.EN
	return d
}

// minute formats t for a message, to the minute, in the district's time zone.
func (a *audit) minute(t time.Time) string { return view.FormatTime(t, a.zone) }

// addCover records in a.cover how much of the current district's history is proved by the auditor's checkpoints. For
// example, it counts the entries that are newer than the last checkpoint. The checkpoints must already have been
// verified.
func (a *audit) addCover() {
	var previous *heldCheckpoint
	var checkpointedEntries int64
	for i := range a.checkpoints {
		held := &a.checkpoints[i]
		// A checkpoint proves nothing if a restore has lost part of what it covers.
		if held.lostLog > 0 || held.lostConfigLog > 0 {
			continue
		}

		if previous == nil {
			// The store as a whole is proved only from the time when every district had a checkpoint.
			a.cover.Since = calendar.Later(a.cover.Since, held.Received)
			a.cover.Zone = a.zone
		} else {
			gap := held.Received.Sub(previous.Received)
			a.cover.LongestGapSeconds = max(a.cover.LongestGapSeconds, int64(gap/time.Second))
		}
		a.cover.Count++
		a.cover.First = calendar.Earliest(a.cover.First, held.Received)
		a.cover.Last = calendar.Later(a.cover.Last, held.Received)
		checkpointedEntries = max(checkpointedEntries, held.Log.N)
		previous = held
	}

	// If the district has no valid checkpoint, none of its history is proved, so just list its name.
	if previous == nil {
		a.cover.Uncheckpointed = append(a.cover.Uncheckpointed, a.district.Name)
		return
	}
	a.cover.Newer += a.district.Log - checkpointedEntries
	a.cover.Undated = a.cover.Undated || a.state.Virtual
}

// checkpointedAndLost returns how many journal entries a database restore lost, counting only entries that a saved
// checkpoint covers. For example, if a checkpoint covers 120 entries and the restore kept 100, the result is 20.
func (a *audit) checkpointedAndLost(restore configlog.Epoch) int64 {
	var lost int64
	for _, held := range a.checkpoints {
		if held.lostLog == restore.Record {
			lost = max(lost, held.Log.N-restore.Position)
		}
	}
	return lost
}

// unchecked returns how many journal entries survived a database restore but can no longer be verified. A checkpoint is
// a hash of the first N entries, so it becomes useless if the restore lost any of them. The operator could then have
// altered the surviving entries unnoticed.
//
// For example, checkpoints cover 80 and 120 entries, and the restore kept 100. Entries 81 to 100 cannot be verified, so
// the result is 20.
func (a *audit) unchecked(restore configlog.Epoch) int64 {
	if a.checkpointedAndLost(restore) == 0 {
		return 0
	}

	var checked int64
	for _, held := range a.checkpoints {
		if held.lostLog == restore.Record {
			break // later checkpoints may cover the history after the restore
		}
		if held.logMatches {
			checked = max(checked, held.Log.N)
		}
	}
	return max(0, restore.Position-checked)
}

// auditCheckpointedDistricts detects deleted districts. It fails the audit if the auditor has a checkpoint for a
// district that is not in the given list.
//
// A backup made for an auditor may deliberately hold only some districts. There, a missing district is reported but
// does not fail the audit.
func (a *audit) auditCheckpointedDistricts(audited []store.District) error {
	if a.archive == nil {
		return nil
	}

	// Check the districts that the archive does list, even if it fails to list them all.
	checkpointed, listErr := a.archive.Districts()
	for _, name := range checkpointed {
		if slices.ContainsFunc(audited, func(district store.District) bool { return district.Name == name }) {
			continue
		}

		a.district.Name = name // for the discrepancy or the finding
		if !a.isAuditCopy {
			return failed(auditview.CheckCheckpointOrigin, a.discrepancy("", 0, textDistrictAbsent))
		}
		a.cover.Absent = append(a.cover.Absent, name)
		a.report(auditview.AuditFinding{Check: auditview.CheckCheckpointOrigin, Message: textDistrictAbsent})
	}

	a.district.Name = ""
	return listErr
}

var textDistrictAbsent = i18n.T("the district has checkpoints, but is not in this database")
