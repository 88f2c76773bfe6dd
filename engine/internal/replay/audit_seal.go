package replay

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/merkle"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/seal"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// heldSeal is a seal that is held against a district.
type heldSeal struct {
	seal.Kept
	// lostLog and lostRegister are the position of the record of a restore that has lost the end of
	// what the seal covers, or 0.
	lostLog, lostRegister int64
	// survived is how many entries of the seal's log are said to have survived all restores since.
	survived int64
	// logHolds is set once the log has been read, if it begins with what the seal covers.
	logHolds bool
}

// readSeals reads the district's seals, and finds those that a recorded restore explains. A restore
// explains a seal only if it came after it, and only beyond the positions that it says survived.
func (a *audit) readSeals() error {
	if a.archive == nil {
		return nil
	}
	kept, err := a.archive.Seals(a.district.Name)
	epochs := a.state.Epochs()
	for _, k := range kept {
		s := heldSeal{Kept: k, survived: k.Log.N}
		known := slices.IndexFunc(epochs, func(e register.Epoch) bool { return e.ID == k.Epoch })
		for _, e := range slices.Backward(epochs[known+1:]) {
			if !e.Cause.IsLoss() || !a.state.Virtual && k.Received.Sub(e.At) > ClockTolerance {
				continue
			}
			if k.Log.N > e.Position {
				s.lostLog = e.Record
				s.survived = min(s.survived, e.Position)
			}
			if k.Register.N >= e.Record {
				s.lostRegister = e.Record
			}
		}
		a.seals = append(a.seals, s)
	}
	return err
}

// rootTaker compares seals with the root of a log as the log is read.
type rootTaker struct {
	tree    merkle.Stream
	pending []*heldSeal // by size
}

func newRootTaker(seals []heldSeal) *rootTaker {
	r := new(rootTaker)
	for i := range seals {
		r.pending = append(r.pending, &seals[i])
	}
	slices.SortFunc(r.pending, func(a, b *heldSeal) int { return cmp.Compare(a.Log.N, b.Log.N) })
	r.compare()
	return r
}

// add adds the next entry of the log.
func (r *rootTaker) add(l *record.Leaf) {
	if len(r.pending) > 0 {
		r.tree.Append(l.TreeHash())
		r.compare()
	}
}

func (r *rootTaker) compare() {
	for ; len(r.pending) > 0 && r.pending[0].Log.N == r.tree.Size(); r.pending = r.pending[1:] {
		r.pending[0].logHolds = r.pending[0].Log.Hash == r.tree.Root()
	}
}

// sealedTree is the log or the register, as seals cover it.
type sealedTree struct {
	check view.Check
	name  i18n.Text
	size  int64
	// read returns how much of the tree a seal covers, whether that is unchanged, and whether a
	// restore explains its loss.
	read func(*heldSeal) (size int64, holds, isLost bool)
}

// auditSeals checks the district against its seals, and adds them to the verdict.
func (a *audit) auditSeals() error {
	var tree merkle.Tree
	epochs := []string{""} // the latest epoch, by the size of the register
	for _, r := range a.records {
		tree.Append(merkle.RecordLeaf(r.Hash))
		if epochs = append(epochs, epochs[len(epochs)-1]); r.Kind == register.EpochKind {
			epochs[r.Position] = r.Key
		}
	}
	log := sealedTree{view.CheckSealLog, i18n.T("the log"), a.district.Log, func(s *heldSeal) (int64, bool, bool) {
		return s.Log.N, s.logHolds, s.lostLog > 0
	}}
	reg := sealedTree{view.CheckSealRegister, i18n.T("the register"), tree.Size(), func(s *heldSeal) (int64, bool, bool) {
		n := s.Register.N
		return n, n <= tree.Size() && tree.Root(n) == s.Register.Hash && epochs[n] == s.Epoch, s.lostRegister > 0
	}}
	if err := cmp.Or(a.auditKeys(), a.auditTree(&log), a.auditTree(&reg)); err != nil {
		return err
	}
	a.addCover()
	return nil
}

// auditKeys checks that all seals of the district are signed with the key of the first.
func (a *audit) auditKeys() error {
	for _, s := range a.seals {
		if s.Key != a.seals[0].Key {
			d := a.discrepancy("", 0, i18n.T("the seal received at %s is signed with another key than the first", a.minute(s.Received)))
			d.Seal = &s.Received
			return failed(view.CheckSealOrigin, d)
		}
	}
	return nil
}

// hasOtherKey reports whether the district would sign with another key than its seals have. An audit
// copy lacks the secret, so that cannot be told of it.
func (a *audit) hasOtherKey() bool {
	if a.isAuditCopy || len(a.seals) == 0 {
		return false
	}
	again, err := a.seals[0].Sign(a.secret)
	return err == nil && again.Key != a.seals[0].Key
}

// auditTree reports the first seal that a tree contradicts: which entries it is about, and between
// which two seals they changed.
func (a *audit) auditTree(t *sealedTree) error {
	var first, last, next *heldSeal // the first and the last that disagree, and the one after that
	intact := int64(0)
	for i := range a.seals {
		s := &a.seals[i]
		switch size, holds, isLost := t.read(s); {
		case isLost:
		case !holds:
			first = cmp.Or(first, s)
			last = s
			next = nil
		case first == nil:
			intact = size
		case next == nil:
			next = s
		}
	}
	if first == nil {
		return nil
	}
	size, _, _ := t.read(first)
	what := i18n.T("%v was changed somewhere from position %d to %d", t.name, min(intact+1, size), size)
	if size > t.size {
		what = i18n.T("%v had %d entries, and now has %d", t.name, size, t.size)
	}
	d := a.sealDiscrepancy(a.discrepancy("", 0, what), first, last, next)
	if a.hasOtherKey() {
		d.Message = i18n.T("%v; or these are the seals of another database, since their key differs", d.Message)
		d.English = d.Message.EN
	}
	if size > t.size && a.isCopy && (a.isVirtual || a.now.Before(first.Received)) {
		d.Message = i18n.T("%v, unless this copy was made before then; in that case leave out the seals that are newer", d.Message)
		d.English = d.Message.EN
	}
	return failed(t.check, d)
}

// sealDiscrepancy adds to d the seal that disagrees, and the two between which the change happened.
// before is nil if no later seal shows the change.
func (a *audit) sealDiscrepancy(d *view.Discrepancy, disagrees, after, before *heldSeal) *view.Discrepancy {
	d.Seal, d.After = &disagrees.Received, &after.Received
	when := i18n.T("after %s", a.minute(after.Received))
	if before != nil {
		d.Before = &before.Received
		when = i18n.T("between %s and %s", a.minute(after.Received), a.minute(before.Received))
	}
	d.Message = i18n.T("%v, by the seal received at %s; this happened %v", d.Message, a.minute(disagrees.Received), when)
	d.English = d.Message.EN
	return d
}

// minute formats an instant for a message.
func (a *audit) minute(t time.Time) string { return view.FormatTime(t, a.zone) }

// addCover adds the district's seals, none of which disagrees, to the verdict.
func (a *audit) addCover() {
	var last *heldSeal
	sealed := int64(0)
	for i := range a.seals {
		s := &a.seals[i]
		switch {
		case s.lostLog > 0 || s.lostRegister > 0:
			continue
		case last == nil:
			a.cover.Since = calendar.Later(a.cover.Since, s.Received)
			a.cover.Zone = a.zone
		default:
			a.cover.LongestGap = max(a.cover.LongestGap, int64(s.Received.Sub(last.Received)/time.Second))
		}
		a.cover.Count++
		last, sealed = s, max(sealed, s.Log.N)
	}
	if last == nil {
		a.cover.Unsealed = append(a.cover.Unsealed, a.district.Name)
		return
	}
	a.cover.Newer += a.district.Log - sealed
	a.cover.Undated = a.cover.Undated || a.state.Virtual
}

// sealedAndLost returns how many sealed entries a restore has lost.
func (a *audit) sealedAndLost(e register.Epoch) (n int64) {
	for _, s := range a.seals {
		if s.lostLog == e.Record {
			n = max(n, s.Log.N-e.Position)
		}
	}
	return n
}

// unchecked returns how many of the entries that survived a restore were sealed only by seals that it
// has broken. The operator chooses what survives, so these may be others than were sealed.
func (a *audit) unchecked(e register.Epoch) int64 {
	if a.sealedAndLost(e) == 0 {
		return 0
	}
	checked := int64(0)
	for _, s := range a.seals {
		if s.lostLog == e.Record {
			break // later seals may be of the new history
		}
		if s.logHolds {
			checked = max(checked, s.Log.N)
		}
	}
	return max(0, e.Position-checked)
}

// auditSealedDistricts checks that every district that has a seal is in the store. An audit copy may
// be of one lineage only.
func (a *audit) auditSealedDistricts(audited []store.District) error {
	if a.archive == nil {
		return nil
	}
	sealed, err := a.archive.Districts()
	why := i18n.T("it has seals, but is not in this database")
	for _, name := range sealed {
		switch a.district.Name = name; {
		case slices.ContainsFunc(audited, func(d store.District) bool { return d.Name == name }):
		case a.isAuditCopy:
			a.cover.Absent = append(a.cover.Absent, name)
			a.report(view.AuditFinding{Check: view.CheckSealOrigin, Message: why})
		default:
			return failed(view.CheckSealOrigin, a.discrepancy("", 0, why))
		}
	}
	a.district.Name = ""
	return err
}
