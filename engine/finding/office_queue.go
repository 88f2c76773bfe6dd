package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/history"
)

// EasyFirst: some cases lie untouched in a unit for much of their time, while
// it finishes many that came later and are allowed less time: the easy ones. It
// says nothing of any officer, nor that a case is late. Urgent work taken first
// is none, as long as somebody looks at the hard ones now and then; nor are
// cases that wait for somebody else.
type EasyFirst struct {
	Hard int // at least so many lie
	Easy int // at least so many overtake each of them
	Rest int // per cent of a case's time, untouched
}

func (d EasyFirst) watch() watcher { return &queues{EasyFirst: d, units: map[string][]*resting{}} }

type queues struct {
	EasyFirst
	units map[string][]*resting // what each unit has, in the order in which it came
}

// resting is a case in a unit.
type resting struct {
	h         *history.History
	since     Citation
	touched   time.Time
	overtaken int // since then, by easier ones
	told      bool
}

func (w *queues) see(s *scene) {
	e := s.e
	from, to := e.Before.Holder.Unit, e.Holder.Unit
	if s.e.Settles {
		to = ""
	}
	queue := w.units[from]
	at := slices.IndexFunc(queue, func(r *resting) bool { return r.h == s.h })
	switch {
	case from != to && at >= 0:
		if s.progress() {
			w.overtake(s, queue[:at])
		}
		w.units[from] = slices.Delete(queue, at, at+1)
	case at >= 0 && (e.ByOfficer() || e.Kind.ChangesState()):
		queue[at].touched, queue[at].overtaken = s.now, 0
	}
	if to != "" && to != from {
		w.units[to] = append(w.units[to], &resting{h: s.h, since: Citation{s.h.Case.ID, e.Seq}, touched: s.now})
	}
}

func (w *queues) settle(*scene) {}

// overtake notes that a case was finished before those that came earlier.
func (w *queues) overtake(s *scene, earlier []*resting) {
	easy := s.limit(s.e.Before)
	if easy == 0 {
		return
	}
	var lying []*resting
	for _, r := range earlier {
		if s.limit(r.h.Case) > easy {
			r.overtaken++
			if r.overtaken >= w.Easy && !r.told && s.cal.Between(r.touched, s.now)*100 >= s.allowed(r.h.Case)*time.Duration(w.Rest) {
				lying = append(lying, r)
			}
		}
	}
	if len(lying) < w.Hard {
		return
	}
	f := OfficeFinding{At: s.now, From: s.now, To: s.now, Count: len(lying), Unit: s.e.Before.Holder.Unit}
	for _, r := range lying {
		r.told = true
		f.Cites = append(f.Cites, r.since)
		if r.touched.Before(f.From) {
			f.From = r.touched
		}
	}
	s.report(f)
}

// allowed is the working time that a case's last clock gives in all; 0 when none
// runs: the case waits, or has no limit.
func (s *scene) allowed(c *casefile.Case) time.Duration {
	if k := closing(c); k != nil && c.Wait == "" && !c.Suspended() {
		return s.cal.Between(k.Started, k.Due)
	}
	return 0
}

// limit is what the limit of a case's last clock would give from now on; 0 as in
// allowed. Two that have the same limit are as easy, at whatever hour they came and
// whatever stopped them.
func (s *scene) limit(c *casefile.Case) time.Duration {
	all := s.allowed(c)
	if k := closing(c); all > 0 && k.Limit.Until == "" {
		return s.cal.Between(s.now, after(s.cal, k.Limit.Limit, s.now))
	}
	return all
}

// AfterCutOff: what is received after a cut-off counts from the next day, and a
// desk keeps people's papers back until then. Its arrivals are what it receives at
// the same hours and without a cut-off, for people come when they come: a desk that
// is busy in the afternoon is busy with both. One that receives nothing else cannot
// be judged, nor can what people file themselves be kept back.
//
// Each series of cases is judged once, and the next begins anew. Were both kinds to
// come alike, whenever that is, 40 per cent more of 50 would come after the cut-off
// in one series of 25,000.
type AfterCutOff struct {
	Span  calendar.Limit // so long before the cut-off, and after it
	Cases int            // of each kind in it
	Share int            // per cent of them by which more come after it
}

func (d AfterCutOff) watch() watcher { return &cutOffs{AfterCutOff: d, desks: map[string][]*cutOff{}} }

type cutOffs struct {
	AfterCutOff
	desks map[string][]*cutOff // by unit, as they were met
}

// cutOff is one of a desk, as in calendar.Limit, with what was received around it.
// What tells came after it.
type cutOff struct {
	unit        string
	cut         int
	bound, free latest // by a cut-off at that hour; by none
}

func (w *cutOffs) see(s *scene) {
	if s.e.Opening == nil || !s.e.ByOfficer() {
		return
	}
	unit, cut := s.desk(s.e.Holder.Unit), cutOffOf(s.e)
	if cut != 0 && !slices.ContainsFunc(w.desks[unit], func(x *cutOff) bool { return x.cut == cut }) {
		w.desks[unit] = append(w.desks[unit], &cutOff{unit: unit, cut: cut})
	}
	for _, x := range w.desks[unit] {
		switch cut {
		case x.cut:
			w.receive(s, x, &x.bound)
		case 0:
			w.receive(s, x, &x.free)
		}
	}
}

func (w *cutOffs) settle(*scene) {}

// receive takes in a case that was received around a cut-off, and judges the series
// once there are enough of both kinds.
func (w *cutOffs) receive(s *scene, x *cutOff, kind *latest) {
	day := s.cal.Local(s.now)
	cut := time.Date(day.Year(), day.Month(), day.Day(), 0, max(x.cut, 0), 0, 0, day.Location())
	late := !s.now.Before(cut)
	if late && !s.now.Before(after(s.cal, w.Span, cut)) || !late && after(s.cal, w.Span, s.now).Before(cut) {
		return
	}
	kind.add(s, late, w.Cases)
	if len(x.bound) < w.Cases || len(x.free) < w.Cases {
		return
	}
	f := x.bound.finding(s.now)
	if (f.Count-x.free.finding(s.now).Count)*100 >= w.Cases*w.Share {
		f.Unit = x.unit
		s.report(f)
	}
	x.bound, x.free = nil, nil
}

// cutOffOf is the first cut-off among the clocks that an entry starts, as in
// calendar.Limit; 0 for none.
func cutOffOf(e *history.Entry) int {
	for i := range e.TimerChanges {
		if u := &e.TimerChanges[i]; u.Kind == casefile.TimerStart && u.Limit.CutOff != 0 {
			return u.Limit.CutOff
		}
	}
	return 0
}
