package replay

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/audit/checkpoint"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/merkle"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// heldCheckpoint is a seal that a witness holds, with what the audit has found out about it.
type heldCheckpoint struct {
	checkpoint.Kept
	// lostLog and lostConfigLog are the position of the record of a restore that has lost the end of
	// what the seal covers, or 0.
	lostLog, lostConfigLog int64
	// survived is how many entries of the seal's log are said to have survived all restores since.
	survived int64
	// logMatches is set once the log has been read, if it begins with what the seal covers.
	logMatches bool
}

// catchUpWithCheckpoints sets a.now to the receipt of the district's newest seal, or to the store's time if that is later. A
// district in which nothing has happened since an old copy was made has the same seal as that copy. It could otherwise
// hand in the old copy, in which its cases were not overdue yet. The seals of other districts do not count, because
// they cannot show that this one has done no work since.
func (a *audit) catchUpWithCheckpoints(checkpoints []checkpoint.Kept) {
	a.now = a.dated
	for _, kept := range checkpoints {
		a.now = calendar.Later(a.now, kept.Received)
		a.verdict.Checkpointed = calendar.Later(a.verdict.Checkpointed, kept.Received)
	}
}

// readCheckpoints reads the district's seals from the witness's archive, if there is one.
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

// newHeldCheckpoint finds the recorded restores that have lost a part of what a seal covers. A restore explains a seal
// only if it may have come after it, and only beyond the positions that it says survived.
func (a *audit) newHeldCheckpoint(kept checkpoint.Kept) heldCheckpoint {
	held := heldCheckpoint{Kept: kept, survived: kept.Log.N}

	// own is -1 if the seal is older than the first epoch, or if the register lacks its epoch. Any epoch may then be
	// later than the seal.
	epochs := a.state.Epochs()
	own := slices.IndexFunc(epochs, func(epoch configlog.Epoch) bool { return epoch.ID == kept.Epoch })

	// Going backward leaves the earliest restore that lost something in lostLog and lostConfigLog.
	for _, epoch := range slices.Backward(epochs[own+1:]) {
		// On a virtual clock, the date of an epoch cannot be compared with the time at which the witness got the seal.
		isBeforeCheckpoint := !a.state.Virtual && kept.Received.Sub(epoch.At) > ClockTolerance
		// A move between databases is an epoch too, but it loses nothing, and so explains no difference.
		if !epoch.Cause.IsLoss() || isBeforeCheckpoint {
			continue
		}

		if kept.Log.N > epoch.Position {
			held.lostLog = epoch.Record
			held.survived = min(held.survived, epoch.Position)
		}
		// The epoch's own record has taken a position that the seal covers, so the sealed record there is lost.
		if kept.ConfigLog.N >= epoch.Record {
			held.lostConfigLog = epoch.Record
		}
	}
	return held
}

// rootChecker compares seals with the root of a log as the log is read.
type rootChecker struct {
	tree    merkle.Stream
	pending []*heldCheckpoint // by size
}

func newRootChecker(checkpoints []heldCheckpoint) *rootChecker {
	r := new(rootChecker)
	for i := range checkpoints {
		r.pending = append(r.pending, &checkpoints[i])
	}
	slices.SortFunc(r.pending, func(a, b *heldCheckpoint) int { return cmp.Compare(a.Log.N, b.Log.N) })

	r.compare() // a seal may be of the empty log
	return r
}

// add adds the next entry of the log.
func (r *rootChecker) add(leaf *record.Leaf) {
	if len(r.pending) > 0 {
		r.tree.Append(leaf.TreeHash())
		r.compare()
	}
}

// compare sets logMatches in the seals that cover exactly the entries added so far.
func (r *rootChecker) compare() {
	for len(r.pending) > 0 && r.pending[0].Log.N == r.tree.Size() {
		reached := r.pending[0]
		reached.logMatches = reached.Log.Hash == r.tree.Root()
		r.pending = r.pending[1:]
	}
}

// checkpointedTree is the log or the register, as seals cover it.
type checkpointedTree struct {
	check auditview.Check
	name  i18n.Text
	size  int64
	// read returns how much of the tree a seal covers, whether that is unchanged, and whether a
	// restore explains its loss.
	read func(*heldCheckpoint) (size int64, matches, isLost bool)
}

// auditCheckpoints checks the district against its seals, and adds them to the verdict.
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

// checkpointedLog returns the district's log as seals cover it. auditLog has compared the roots already.
func (a *audit) checkpointedLog() *checkpointedTree {
	read := func(held *heldCheckpoint) (size int64, matches, isLost bool) {
		return held.Log.N, held.logMatches, held.lostLog > 0
	}
	return &checkpointedTree{check: auditview.CheckCheckpointLog, name: i18n.T("the district log"), size: a.district.Log, read: read}
}

// checkpointedConfigLog returns the district's register as seals cover it. A seal must also name the epoch that was the latest
// at its size.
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
	return &checkpointedTree{check: auditview.CheckCheckpointConfigLog, name: i18n.T("the configuration log"), size: tree.Size(), read: read}
}

// auditKeys checks that all seals of the district are signed with the key of the first.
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

// hasOtherKey reports whether the district would sign with another key than its seals have. An audit
// copy lacks the secret, so that cannot be told of it.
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

// auditTree returns a discrepancy for the first seal that a tree contradicts. It says which entries that is about and,
// as far as the seals show, when they changed.
func (a *audit) auditTree(tree *checkpointedTree) error {
	// The change happened after the last seal that disagrees, and before the next one that agrees, if there is one.
	var firstBad, lastBad, nextGood *heldCheckpoint
	var intact int64 // how much the last good seal before firstBad covers
	for i := range a.checkpoints {
		held := &a.checkpoints[i]
		size, matches, isLost := tree.read(held)
		switch {
		case isLost:
			// noteLosses reports it.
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

	// If the bad seal covers no more than the last good one, min keeps the range from beginning after its end.
	checkpointed, _, _ := tree.read(firstBad)
	hasShrunk := checkpointed > tree.size
	what := i18n.T("%v was changed somewhere from position %d to %d", tree.name, min(intact+1, checkpointed), checkpointed)
	if hasShrunk {
		what = i18n.T("%v had %d entries, and now has %d", tree.name, checkpointed, tree.size)
	}
	d := a.checkpointDiscrepancy(a.discrepancy("", 0, what), firstBad, lastBad, nextGood)

	// The auditor may simply have used the wrong seals, so the message names those possibilities.
	if a.hasOtherKey() {
		d.Message = i18n.T("%v; or the checkpoints belong to another database, since their signing key differs", d.Message)
	}
	// A copy may lack what was sealed after it was made. On a virtual clock, its date cannot rule that out.
	mayBeOlderCopy := a.isCopy && (a.isVirtual || a.dated.Before(firstBad.Received))
	if hasShrunk && mayBeOlderCopy {
		d.Message = i18n.T("%v, unless this copy of the database is older than the checkpoint; if so, leave out the checkpoints that are newer than the copy", d.Message)
	}
	d.English = d.Message.EN
	return failed(tree.check, d)
}

// checkpointDiscrepancy adds to d the seal that disagrees, and the two between which the change happened.
// before is nil if no later seal shows the change.
func (a *audit) checkpointDiscrepancy(d *auditview.Discrepancy, disagrees, after, before *heldCheckpoint) *auditview.Discrepancy {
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

// minute formats an instant for a message.
func (a *audit) minute(t time.Time) string { return view.FormatTime(t, a.zone) }

// addCover adds to a.cover how much of the district's history its seals prove. It does not check the seals itself.
func (a *audit) addCover() {
	var previous *heldCheckpoint
	var checkpointedEntries int64
	for i := range a.checkpoints {
		held := &a.checkpoints[i]
		// A restore has lost a part of what such a seal covers, so the seal does not count as proof.
		if held.lostLog > 0 || held.lostConfigLog > 0 {
			continue
		}

		if previous == nil {
			// The store as a whole is proved only since the last district got its first seal.
			a.cover.Since = calendar.Later(a.cover.Since, held.Received)
			a.cover.Zone = a.zone
		} else {
			gap := held.Received.Sub(previous.Received)
			a.cover.LongestGapSeconds = max(a.cover.LongestGapSeconds, int64(gap/time.Second))
		}
		a.cover.Count++
		checkpointedEntries = max(checkpointedEntries, held.Log.N)
		previous = held
	}

	// A district without a valid seal is named as such. The figures below qualify what seals prove, so it adds nothing.
	if previous == nil {
		a.cover.Uncheckpointed = append(a.cover.Uncheckpointed, a.district.Name)
		return
	}
	a.cover.Newer += a.district.Log - checkpointedEntries
	a.cover.Undated = a.cover.Undated || a.state.Virtual
}

// checkpointedAndLost returns how many sealed entries a restore has lost.
func (a *audit) checkpointedAndLost(restore configlog.Epoch) int64 {
	var lost int64
	for _, held := range a.checkpoints {
		if held.lostLog == restore.Record {
			lost = max(lost, held.Log.N-restore.Position)
		}
	}
	return lost
}

// unchecked returns how many of the entries that survived a restore were sealed only by seals that it
// has broken. The operator chooses what survives, so these may be others than were sealed.
func (a *audit) unchecked(restore configlog.Epoch) int64 {
	if a.checkpointedAndLost(restore) == 0 {
		return 0
	}

	var checked int64
	for _, held := range a.checkpoints {
		if held.lostLog == restore.Record {
			break // later seals may be of the new history
		}
		if held.logMatches {
			checked = max(checked, held.Log.N)
		}
	}
	return max(0, restore.Position-checked)
}

// auditCheckpointedDistricts checks that every district that has a seal is in the store. An audit copy may be of only one
// district and its predecessors, so there a missing district is just a finding.
func (a *audit) auditCheckpointedDistricts(audited []store.District) error {
	if a.archive == nil {
		return nil
	}

	// The districts that the archive does list are checked even if it fails to list them all.
	checkpointed, listErr := a.archive.Districts()
	why := i18n.T("the district has checkpoints, but is not in this database")
	for _, name := range checkpointed {
		if slices.ContainsFunc(audited, func(district store.District) bool { return district.Name == name }) {
			continue
		}

		a.district.Name = name // for the discrepancy or the finding
		if !a.isAuditCopy {
			return failed(auditview.CheckCheckpointOrigin, a.discrepancy("", 0, why))
		}
		a.cover.Absent = append(a.cover.Absent, name)
		a.report(auditview.AuditFinding{Check: auditview.CheckCheckpointOrigin, Message: why})
	}

	a.district.Name = ""
	return listErr
}
