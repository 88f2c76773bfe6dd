package engine

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Due explains the due instant of a time limit: a declared clock, or the limit of the current step.
type Due struct {
	Clock
	// Basis is the legal source of the limit, as the procedure cites it. It is empty for a step.
	Basis []string
	// Proof counts the dates or minutes of the last run one by one. If nothing is counted it
	// is nil, and either Explanation says why or Until names the field that holds the date.
	Proof       *calendar.Proof
	Explanation i18n.Text
	Until       string
	// TargetProof proves the district's own tighter date. It is nil if there is none.
	TargetProof *calendar.Proof
	// Changes are the changes of the due since the run began, in order.
	Changes []DueChange
}

// DueChange is an entry that moved a due: an extension, a new date in the field that holds
// it, or a corrected calendar.
type DueChange struct {
	Seq   int64
	At    time.Time
	Kind  casefile.TimerChangeKind
	Added i18n.Text // by an extension
	// Old and Due are the due before and after. Either may be zero.
	Old, Due time.Time
}

// Dues proves the dues of a case, the earliest first. clock selects one limit by name or
// title ("visit" for the step). If it is empty, Dues returns all active limits or, for an
// ended case, the last run of each clock.
func (e *Engine) Dues(ctx context.Context, district, id, clock string) ([]Due, error) {
	c, m, err := e.loadCase(ctx, district, id)
	if err != nil {
		return nil, err
	}
	reg, err := e.register(ctx, c.District)
	if err != nil {
		return nil, err
	}
	if clock != "" {
		known := candidates{}
		known.add(procedure.VisitClock, false, bilingual("Hạn của bước", "Step time limit"))
		for i := range m.Clocks {
			known.add(m.Clocks[i].Name, false, m.Clocks[i].Title)
		}
		if clock, err = known.find(Noun{bilingual("thời hạn", "time limit")}, clock); err != nil {
			return nil, err
		}
	}
	var names []string
	if c.Visit.Active || clock == procedure.VisitClock && !c.Ended() {
		names = append(names, procedure.VisitClock)
	}
	for i := range c.Clocks {
		if timer := &c.Clocks[i]; timer.Active || c.Ended() || timer.Name == clock {
			names = append(names, timer.Name)
		}
	}
	if clock != "" {
		if names = slices.DeleteFunc(names, func(n string) bool { return n != clock }); len(names) == 0 {
			return nil, newError(ErrNotFound, "hồ sơ chưa có thời hạn «"+clock+"»", "clock «"+clock+"» has never run in this case").
				withHint("xem case show", "see case show")
		}
	}
	changes := map[string][]DueChange{}
	for entry, err := range e.Journal(ctx, district, id, 0) {
		if err != nil {
			return nil, err
		}
		collectDueChanges(changes, &entry)
	}
	cal := reg.Calendar(c.Calendar)
	dues := make([]Due, len(names))
	for i, name := range names {
		if dues[i], err = proveDue(m, cal, c, c.Timer(name)); err != nil {
			return nil, invalid(err)
		}
		dues[i].Changes = changes[name]
	}
	slices.SortStableFunc(dues, func(a, b Due) int { return compareTimes(a.earliest(), b.earliest()) })
	return dues, nil
}

func (d *Due) earliest() time.Time {
	if !d.Target.IsZero() && d.Target.Before(d.Clock.Due) {
		return d.Target
	}
	return d.Clock.Due
}

// collectDueChanges adds an entry's changes of dues to changes, by timer. A new run
// discards the earlier ones.
func collectDueChanges(changes map[string][]DueChange, e *casefile.Entry) {
	for i := range e.TimerChanges {
		change := &e.TimerChanges[i]
		switch change.Kind {
		case casefile.TimerStart:
			delete(changes, change.Timer)
		case casefile.TimerExtend, casefile.TimerMove, casefile.TimerRecompute:
			if change.OldDue.Equal(change.Due) {
				continue
			}
			dueChange := DueChange{Seq: e.Seq, At: e.At, Kind: change.Kind, Old: change.OldDue, Due: change.Due}
			if change.Kind == casefile.TimerExtend {
				dueChange.Added = change.Added.Text()
			}
			changes[change.Timer] = append(changes[change.Timer], dueChange)
		}
	}
}

// proveDue proves the last run of a timer.
func proveDue(m *procedure.Machine, cal *calendar.Calendar, c *casefile.Case, t *casefile.Timer) (Due, error) {
	d, within, name := Due{Clock: newClock(m, t)}, &m.State(c.State).Within, c.State
	if def := m.Clock(t.Name); def != nil {
		d.Basis, within, name = def.Basis, &def.Within, t.Name
	} else {
		d.Title = bilingual("Hạn của bước «"+m.State(c.State).Title.VI+"»", "Time limit of step «"+m.State(c.State).Title.EN+"»")
	}
	if d.Until = t.Limit.Until; d.Until != "" {
		return d, nil
	}
	if t.Limit.N == 0 && t.Limit.Unit == 0 {
		d.Explanation = within.Reason
		return d, nil
	}
	prove := func(l calendar.Limit) (*calendar.Proof, error) {
		p, err := cal.Proof(calendar.Question{Limit: l, Start: t.Started, Pauses: t.Pauses, Running: true})
		return &p, err
	}
	var err error
	var rangeErr *calendar.RangeError
	if d.Proof, err = prove(t.Limit.Limit); errors.As(err, &rangeErr) {
		d.Proof, d.Explanation = nil, unknownDue
		return d, nil
	}
	if err != nil {
		return d, err
	}
	for _, tightened := range c.Tightened {
		if tightened.Name == name && tightened.LimitIndex == t.LimitIndex {
			d.TargetProof, err = prove(tightened.Limit)
		}
	}
	return d, err
}

// Calendar returns a calendar by the version that journals name, from any district that
// has recorded it.
func (e *Engine) Calendar(ctx context.Context, version string) (*calendar.Calendar, error) {
	names, err := e.Districts(ctx)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		d, err := e.register(ctx, name)
		if err != nil {
			return nil, err
		}
		if cal := d.Calendar(version); cal != nil {
			return cal, nil
		}
	}
	return nil, newError(ErrNotFound,
		"không địa phương nào từng dùng lịch «"+version+"»", "no district has ever used calendar «"+version+"»").
		withHint("xem case show --json", "see case show --json")
}
