package replay

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/view"
)

// timeline follows the dates of a log. Only commands must be in order: the entry of a timer bears
// the time at which it fell due, and may be written much later.
type timeline struct {
	latest time.Time // of the entries so far
	// fences are the seals and restores that the log has not passed yet, by position.
	fences []fence
	seal   *heldSeal   // the latest seal that it has passed
	epoch  time.Time   // the latest restore that it has passed
	broken []*heldSeal // the seals whose end a restore has lost, in the order of their receipt

	outOfOrder int64 // commands on a virtual clock, which allows that
	first      error // the first command that breaks a rule; reported if no root disagrees
}

// fence is a position of the log, after which commands are later than a seal or a restore.
type fence struct {
	position int64
	seal     *heldSeal // nil for a restore
	at       time.Time
}

func (a *audit) newTimeline() (t timeline) {
	if a.state.Virtual { // its dates are whatever the caller said
		return t
	}
	for i := range a.seals {
		if s := &a.seals[i]; s.lostLog == 0 {
			t.fences = append(t.fences, fence{s.Log.N, s, s.Received})
		} else {
			t.broken = append(t.broken, s)
		}
	}
	for _, e := range a.state.Epochs() {
		t.fences = append(t.fences, fence{e.Position, nil, e.At})
	}
	slices.SortFunc(t.fences, func(a, b fence) int { return cmp.Compare(a.position, b.position) })
	return t
}

// passFences passes the fences before a position.
func (t *timeline) passFences(position int64) {
	for ; len(t.fences) > 0 && t.fences[0].position < position; t.fences = t.fences[1:] {
		switch f := t.fences[0]; {
		case f.seal == nil:
			t.epoch = calendar.Later(t.epoch, f.at)
		case t.seal == nil || f.at.After(t.seal.Received):
			t.seal = f.seal
		}
	}
}

// noteTime checks the date of the next entry of the log.
func (a *audit) noteTime(l *record.Leaf) error {
	e := casefile.DecodeHead(l.Bytes) // its case has been audited
	t := &a.times
	t.passFences(l.Position)
	t.latest = calendar.Later(t.latest, e.At)
	isBefore := func(at time.Time) bool { return at.Sub(e.At) > ClockTolerance }
	if t.first != nil || e.Command == "" && !e.ByOfficer() && e.Actor != casefile.Applicant && e.Actor != casefile.Program {
		return nil
	}
	if t.seal != nil && isBefore(t.seal.Received) {
		t.first = a.backdated(a.entryDiscrepancy(l, i18n.Text{}), e.At, t.seal, func(s *heldSeal) bool { return s.lostLog == 0 && s.Log.N >= l.Position })
	}
	if s := a.brokenSealOver(l.Position); t.first == nil && s != nil && e.At.Sub(s.Received) > ClockTolerance {
		t.first = failed(view.CheckSealLog, a.sealDiscrepancy(a.entryDiscrepancy(l, i18n.T("it is dated %s and said to have survived a restore, but another entry had its position before", a.minute(e.At))), s, s, nil))
	}
	if t.first == nil && isBefore(t.epoch) {
		t.first = failed(view.CheckRestore, a.entryDiscrepancy(l, i18n.T("it is dated %s, but was entered after the restore of %s", a.minute(e.At), a.minute(t.epoch))))
	}
	if t.first != nil || !isBefore(t.latest) {
		return nil
	}
	if a.state.Virtual {
		t.outOfOrder++
		return nil
	}
	t.first = failed(view.CheckOrder, a.entryDiscrepancy(l, i18n.T("it is dated %s, but was entered after an entry of %s", a.minute(e.At), a.minute(t.latest))))
	return nil
}

// brokenSealOver returns the earliest seal that a restore has broken, if the restore says that an entry
// which it covered has survived at a position. That entry is then older than the seal.
func (a *audit) brokenSealOver(position int64) *heldSeal {
	for _, s := range a.times.broken {
		if position <= s.survived {
			return s
		}
	}
	return nil
}

// backdated completes d for an entry or record that s does not cover, although it is dated before s
// was received. covers selects the seals that have it.
func (a *audit) backdated(d *view.Discrepancy, dated time.Time, s *heldSeal, covers func(*heldSeal) bool) error {
	d.Message = i18n.T("it is dated %s, but was entered later", a.minute(dated))
	for i := range a.seals {
		if next := &a.seals[i]; next.Received.After(s.Received) && covers(next) {
			return failed(view.CheckSealTime, a.sealDiscrepancy(d, s, s, next))
		}
	}
	return failed(view.CheckSealTime, a.sealDiscrepancy(d, s, s, nil))
}

// auditTimes reports the first back-dated command, or else the first back-dated register record.
func (a *audit) auditTimes() error {
	if a.times.first != nil || a.state.Virtual {
		return a.times.first
	}
	for i := range slices.Backward(a.seals) {
		s := &a.seals[i]
		if s.lostRegister > 0 || s.Register.N >= int64(len(a.records)) {
			continue
		}
		if r := &a.records[s.Register.N]; s.Received.Sub(r.At) > ClockTolerance { // later records are no older
			return a.backdated(a.discrepancy("", r.Position, i18n.Text{}), r.At, s, func(s *heldSeal) bool { return s.Register.N >= r.Position })
		}
	}
	return nil
}

// auditKindOfClock checks that the store's clock is of the kind that the register began with.
func (a *audit) auditKindOfClock() error {
	switch {
	case a.isVirtual == a.state.Virtual || len(a.records) == 0:
		return nil
	case a.isVirtual:
		return failed(view.CheckClock, a.discrepancy("", 1, i18n.T("the district began on the real clock, but the database has a virtual one, on which anybody can choose a date")))
	}
	return failed(view.CheckClock, a.discrepancy("", 1, i18n.T("the district began on a virtual clock, on which anybody can choose a date, but the database now has the real one")))
}
