package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/organisation"
)

// OfficeFinding is one statement about how an office works.
type OfficeFinding struct {
	// Indicator is the id of the indicator, Framework the version that has it.
	Indicator string `json:"indicator"`
	Framework string `json:"framework"`
	// At is when it was proven, From and To bound the time it speaks of.
	At   time.Time `json:"at"`
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
	// Count is how many cases it speaks of. Cites are entries that prove it.
	Count int        `json:"count"`
	Cites []Citation `json:"cites"`
	// Unit and Officer are whom it speaks of; both empty: the whole district.
	Unit    string `json:"unit,omitempty"`
	Officer string `json:"officer,omitempty"`
	// Parameters are those of the indicator.
	Parameters []indicator.Parameter `json:"parameters"`
}

// Citation is an entry of a case.
type Citation struct {
	Case string `json:"case"`
	Seq  int64  `json:"seq"`
}

// OfficeDetector is a detector with its parameters.
type OfficeDetector interface {
	// watch gives one that has seen nothing.
	watch() watcher
}

// watcher is a detector at work.
type watcher interface {
	// see takes in an entry. It reports what that proves.
	see(*scene)
	// settle reports what is over by the scene's instant.
	settle(*scene)
}

// OfficeIndicator is a detector with the indicator that it serves.
type OfficeIndicator struct {
	Indicator *indicator.Indicator
	Detector  OfficeDetector
}

// OfficeFold follows the log of a district. Found may be emptied at any time.
type OfficeFold struct {
	Found []OfficeFinding

	framework string
	armed     []OfficeIndicator
	watchers  []watcher // one for each of armed
}

// NewOfficeFold begins a fold, under a version of a framework, that has seen nothing.
func NewOfficeFold(framework string, list []OfficeIndicator) *OfficeFold {
	f := &OfficeFold{framework: framework, armed: list}
	for _, a := range list {
		f.watchers = append(f.watchers, a.Detector.watch())
	}
	return f
}

// Step takes in the next entry of the log, which is the last one of its history.
func (f *OfficeFold) Step(h *history.History) {
	e := &h.Entries[len(h.Entries)-1]
	f.each(&scene{h: h, e: e, cal: e.DayCalendar, now: e.EffectiveAt()}, watcher.see)
}

// Settle reports what is over by an instant, after the last entry.
func (f *OfficeFold) Settle(until time.Time) { f.each(&scene{now: until}, watcher.settle) }

func (f *OfficeFold) each(s *scene, do func(watcher, *scene)) {
	s.fold = f
	for i, w := range f.watchers {
		s.indicator = f.armed[i].Indicator
		do(w, s)
	}
}

// scene is what a detector sees.
type scene struct {
	h         *history.History // up to its last entry, e; both nil when only time has passed
	e         *history.Entry
	cal       *calendar.Calendar // of that day
	now       time.Time
	indicator *indicator.Indicator
	fold      *OfficeFold
}

// report adds a finding, its indicator filled in.
func (s *scene) report(f OfficeFinding) {
	f.Indicator, f.Framework, f.Parameters = s.indicator.ID, s.fold.framework, s.indicator.Parameters
	s.fold.Found = append(s.fold.Found, f)
}

// desk is the unit of the officer who made the entry, or for whom it was made: the
// likely one, if they are in it, else their first; "" for none.
func (s *scene) desk(likely string) (unit string) {
	who := s.e.Actor
	if s.e.For != "" && s.e.For != casefile.Applicant {
		who = s.e.For
	}
	for _, u := range s.h.Register.Organisation().At(s.e.At).Units() {
		if !slices.ContainsFunc(u.Officers, func(o organisation.Officer) bool { return o.ID == who }) {
			continue
		}
		if unit == "" || u.ID == likely {
			unit = u.ID
		}
	}
	return unit
}

// progress reports whether an officer brought the case further with this entry:
// on to another unit or to its result, and not back.
func (s *scene) progress() bool {
	e := s.e
	return e.Kind == casefile.Moved && e.ByOfficer() && e.Handover.ReturnNumber == 0 && (e.Settles || e.Handover.From != e.Handover.To)
}

// closing is the clock of the case that runs out last, or nil.
func closing(c *casefile.Case) *casefile.Timer {
	var last *casefile.Timer
	for i := range c.Clocks {
		k := &c.Clocks[i]
		if k.Active && !k.Due.IsZero() && (last == nil || k.Due.After(last.Due)) {
			last = k
		}
	}
	return last
}

// spent reports whether at most so many per cent of a clock's time are left; never
// where it had none, as on days that were declared closed later.
func (s *scene) spent(k *casefile.Timer, left int) bool {
	all := s.cal.Between(k.Started, k.Due)
	return all > 0 && s.cal.Between(s.now, k.Due)*100 <= all*time.Duration(left)
}

// latest are the last cases that an office had to do with, the oldest first.
type latest []counted

// counted is one of them, by the entry that counts.
type counted struct {
	Citation
	at    time.Time
	tells bool // that something is wrong
}

// add takes in the case of the scene's entry, and forgets the oldest beyond so many.
func (l *latest) add(s *scene, tells bool, most int) {
	if len(*l) >= most {
		*l = slices.Delete(*l, 0, len(*l)-most+1)
	}
	*l = append(*l, counted{Citation{s.h.Case.ID, s.e.Seq}, s.now, tells})
}

// finding speaks of those that tell, until now. There is at least one case.
func (l latest) finding(now time.Time) OfficeFinding {
	f := OfficeFinding{At: now, From: l[0].at, To: now}
	for _, x := range l {
		if x.tells {
			f.Count, f.Cites = f.Count+1, append(f.Cites, x.Citation)
		}
	}
	return f
}
