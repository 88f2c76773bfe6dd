package finding

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/procedure"
)

// ClosingBatch: an officer settles many cases one right after the other, each
// just before its clock runs out. A leader's weekly session is none: those cases
// are still within the limit that the procedure gives the step. It cannot know
// whether the result behind a closed case exists.
type ClosingBatch struct {
	Cases int            // at least so many
	Apart calendar.Limit // at most, from one to the next
	Left  calendar.Limit // at most, of the clock
}

func (d ClosingBatch) watch() watcher { return &batches{ClosingBatch: d, open: map[string]*batch{}} }

type batches struct {
	ClosingBatch
	open map[string]*batch // by officer
	line []string          // officers, in the order in which their batches began
}

// batch is a series of closings that may go on until ends.
type batch struct {
	OfficeFinding
	ends time.Time
}

func (w *batches) see(s *scene) {
	w.settle(s)
	if !s.e.Settles || !s.e.ByOfficer() || !w.late(s) {
		return
	}
	who := s.e.Actor
	b := w.open[who]
	if b == nil {
		b = &batch{OfficeFinding: OfficeFinding{From: s.now, Unit: s.e.Before.Holder.Unit, Officer: who}}
		w.open[who], w.line = b, append(w.line, who)
	}
	b.At, b.To, b.ends = s.now, s.now, after(s.cal, w.Apart, s.now)
	b.Count, b.Cites = b.Count+1, append(b.Cites, Citation{s.e.Before.ID, s.e.Seq})
}

// late reports whether a case is settled at the last minute, and not within the
// limit of its step.
func (w *batches) late(s *scene) bool {
	visit, k := &s.e.Before.Visit, closing(s.e.Before)
	return k != nil && !s.now.After(k.Due) && !after(s.cal, w.Left, s.now).Before(k.Due) && (visit.Expired || visit.Due.IsZero())
}

// settle ends the batches that cannot go on.
func (w *batches) settle(s *scene) {
	kept := w.line[:0]
	for _, who := range w.line {
		b := w.open[who]
		if !s.now.After(b.ends) {
			kept = append(kept, who)
			continue
		}
		delete(w.open, who)
		if b.Count >= w.Cases {
			s.report(b.OfficeFinding)
		}
	}
	w.line = kept
}

// after is the instant at which a limit that begins now is full; a calendar
// that does not reach so far gives now.
func after(cal *calendar.Calendar, l calendar.Limit, now time.Time) time.Time {
	due, _, err := cal.Due(l, now, nil)
	if err != nil {
		return now
	}
	return due
}

// TooGood: a long series of cases without a single late one, most of them
// settled in the last part of their time. Work that is done as it comes ends
// early as often as late; results that crowd before the limit were made to meet
// it. An office that is merely good has its results spread out. Limits of hours
// and of the same day are left out, as everything is done near their end.
type TooGood struct {
	Cases int // in a row, none late
	Crowd int // per cent of them, settled in
	Last  int // per cent of their time
}

func (d TooGood) watch() watcher { return &series{TooGood: d} }

// series is the latest cases that were settled, at most Cases: since the last late
// one, or the last finding. What tells was settled in the last part of its time.
type series struct {
	TooGood
	latest
}

func (w *series) see(s *scene) {
	k := closing(s.e.Before)
	if !s.e.Settles || !s.e.ByOfficer() || k == nil || k.Limit.Unit == calendar.SameDay || k.Limit.Unit == calendar.WorkingMinute || k.Limit.Unit == calendar.Minute {
		return
	}
	if k.Expired {
		w.latest = nil
		return
	}
	w.add(s, s.spent(k, w.Last), w.Cases)
	if len(w.latest) < w.Cases {
		return
	}
	if f := w.finding(s.now); f.Count*100 >= w.Cases*w.Crowd {
		s.report(f)
		w.latest = nil
	}
}

func (w *series) settle(*scene) {}

// VoidRate: an office voids cases that it received, as entered by mistake or as
// tests, when much of their time is gone. Nothing can be deleted, but who voids a
// case need not answer it. A real mistake is noticed soon, and trials are over
// before the first real case. What people withdraw is none, nor what is called off
// with a notice to somebody, or by another office. Where one case in 100 is a mistake
// noticed late, 5 of 50 are so once in 6,800 series.
type VoidRate struct {
	Cases int // at least so many
	Of    int // among so many that the office had received, as they ended
	Left  int // per cent of a case's time that are left at most
}

func (d VoidRate) watch() watcher {
	return &voids{VoidRate: d, received: map[*history.History]string{}, ended: map[string]*latest{}}
}

type voids struct {
	VoidRate
	received map[*history.History]string // by which unit, while somebody owes work on it
	ended    map[string]*latest          // by unit; what tells was voided late
}

func (w *voids) see(s *scene) {
	if s.e.Opening != nil {
		w.received[s.h] = s.e.Holder.Unit
		if s.e.ByOfficer() {
			w.received[s.h] = s.desk(s.e.Holder.Unit)
		}
	}
	if !s.e.Settles {
		return
	}
	unit := w.received[s.h]
	delete(w.received, s.h)
	if unit == "" {
		return // received before anybody looked for this
	}
	l := w.ended[unit]
	if l == nil {
		l = &latest{}
		w.ended[unit] = l
	}
	late := w.late(s, unit)
	if late && len(*l) == 0 {
		return // a trial
	}
	l.add(s, late, w.Of)
	if f := l.finding(s.now); f.Count >= w.Cases {
		f.Unit = unit
		s.report(f)
		*l = nil
	}
}

func (w *voids) settle(*scene) {}

// late reports whether the unit that received a case voids it with little time left.
func (w *voids) late(s *scene, unit string) bool {
	e := s.e
	if e.Outcome != procedure.Cancelled || !e.ByOfficer() || len(e.Issued) > 0 || s.desk(unit) != unit {
		return false
	}
	k := closing(s.e.Before)
	return k != nil && s.spent(k, w.Left)
}
