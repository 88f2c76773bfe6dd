package finding

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/indicator"
	"github.com/motcua/motcua/engine/sla"
)

// OfficeFinding is a statement about a habit of an officer, a unit or a whole district, or about one act
// that changed many cases. It assigns no blame for any single case.
type OfficeFinding struct {
	// Indicator is the indicator's id, Framework the version that defines it.
	Indicator string `json:"indicator"`
	Framework string `json:"framework"`
	// Condition states which of the detector's conditions was met, as in a [Finding].
	Condition i18n.Text `json:"condition,omitzero"`
	// At is when the habit was proven. From and To bound the period concerned.
	At   time.Time `json:"at"`
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
	// Count is the number of cases concerned. Cites are the entries that prove it.
	Count int        `json:"count"`
	Cites []Citation `json:"cites"`
	// District is the district in whose log it was found.
	District string `json:"-"`
	// Unit and Officer are the subject. Both are empty for the whole district.
	Unit    string `json:"unit,omitempty"`
	Officer string `json:"officer,omitempty"`
	// OtherActor takes the subject's place in the message if no officer of the district did what is reported.
	OtherActor i18n.Text `json:"other_actor,omitzero"`
	// CasesOf is set for an act, whose message lists the cited cases. It is the district whose log has them.
	CasesOf string `json:"cases_of,omitempty"`
	// Parameters are the indicator's thresholds.
	Parameters []indicator.Parameter `json:"parameters"`
}

// Unjudged says that a unit had too few cases in a quarter for a habit to show. That it has no finding proves nothing.
type Unjudged struct {
	// Indicator is the indicator's id, Framework the version that defines it.
	Indicator, Framework string
	// Quarter is the start of the calendar quarter.
	Quarter time.Time
	// Unit is empty for the whole district.
	Unit string
}

// Citation identifies an entry of a case.
type Citation struct {
	Case string `json:"case"` // the id of the case
	Seq  int64  `json:"seq"`  // the sequence number of the entry in its journal
}

// officeDetector finds a pattern that spans cases. Unlike a caseDetector it has
// state, so a Framework holds only a prototype and every scan works on a copy.
type officeDetector interface {
	// fresh returns a detector with the same parameters that has seen nothing.
	fresh() officeDetector
	// observe takes in the scan's current entry and reports the findings it proves.
	observe(*officeScan)
	// finish reports the findings that are complete only when the scan ends, and the units that it could not judge.
	finish(*officeScan)
}

// officeScan runs the office detectors of one framework over one calendar quarter of a district's log.
// Its memory is bounded by the number of units, open cases and findings.
type officeScan struct {
	district    string
	framework   *Framework
	detectors   []configured[officeDetector]
	from, until time.Time // the start of the quarter, and of the next
	found       []OfficeFinding
	unjudged    []Unjudged

	indicator *indicator.Indicator // of the detector that is running
	history   *history.History     // of the current entry's case, up to that entry
	entry     *history.Entry
	cal       *calendar.Calendar // in force on the entry's day
	now       time.Time
}

// newOfficeScan starts a scan for the quarter that contains an instant.
func newOfficeScan(framework *Framework, cal *calendar.Calendar, at time.Time) *officeScan {
	detectors := slices.Clone(framework.offices)
	for i := range detectors {
		detectors[i].detector = detectors[i].detector.fresh()
	}

	year, month, _ := cal.DateOf(at).Civil()
	firstMonth := month - (month-time.January)%3
	return &officeScan{
		framework: framework,
		detectors: detectors,
		from:      cal.Midnight(calendar.DateOf(year, firstMonth, 1)),
		until:     cal.Midnight(calendar.DateOf(year, firstMonth+3, 1)),
	}
}

// add takes in the next entry of the log, which is the last entry of h.
func (s *officeScan) add(h *history.History) {
	e := &h.Entries[len(h.Entries)-1]
	s.history = h
	s.entry = e
	s.cal = e.DayCalendar
	s.now = e.EffectiveAt()

	for _, d := range s.detectors {
		s.indicator = d.indicator
		d.detector.observe(s)
	}
}

// finish ends the scan at an instant and returns all findings.
func (s *officeScan) finish(until time.Time) []OfficeFinding {
	s.now = until
	for _, d := range s.detectors {
		s.indicator = d.indicator
		d.detector.finish(s)
	}
	return s.found
}

// report records a finding of the running detector.
func (s *officeScan) report(f OfficeFinding) {
	f.Indicator = s.indicator.ID
	f.Framework = s.framework.version
	f.Parameters = s.indicator.Parameters
	s.found = append(s.found, f)
}

// leaveUnjudged records that a unit, or for "" the district, had too few cases for the running detector.
func (s *officeScan) leaveUnjudged(unit string) {
	s.unjudged = append(s.unjudged, Unjudged{
		Indicator: s.indicator.ID,
		Framework: s.framework.version,
		Quarter:   s.from,
		Unit:      unit,
	})
}

// citation identifies the current entry.
func (s *officeScan) citation() Citation { return Citation{s.history.Case.ID, s.entry.Seq} }

// actorUnit returns the unit of the officer who made the current entry, or on whose behalf it was made, as
// [history.History.UnitOfOfficer] does.
func (s *officeScan) actorUnit(preferred string) string {
	officer := s.entry.Actor
	if s.entry.For != "" && s.entry.For != casefile.Applicant {
		officer = s.entry.For
	}
	return s.history.UnitOfOfficer(officer, s.entry.At, preferred)
}

// isByOtherDesk reports whether an entry was made at the desk of another district, for whose habits no unit of this
// district answers.
func isByOtherDesk(e *casefile.Entry) bool { return strings.Contains(e.Actor, ":") }

// isNearlyOut reports whether at most percent of a timer's time is left.
func (s *officeScan) isNearlyOut(timer *sla.Timer, percent int) bool {
	return isSpent(s.cal.Between(s.now, timer.Due), s.cal.Between(timer.Started, timer.Due), percent)
}

// dueAfter returns when a limit that starts at from ends, or from itself if the
// calendar does not reach that far.
func (s *officeScan) dueAfter(l calendar.Limit, from time.Time) time.Time {
	due, _, err := s.cal.Due(l, from, nil)
	if err != nil {
		return from
	}
	return due
}

// lastTimer returns the running timer of a case that is due last, or nil.
func lastTimer(c *casefile.Case) *sla.Timer {
	var last *sla.Timer
	for i := range c.Timers {
		timer := &c.Timers[i]
		if !timer.Active || timer.Due.IsZero() {
			continue
		}
		if last == nil || timer.Due.After(last.Due) {
			last = timer
		}
	}
	return last
}

// window is a sliding window over an office's latest cases, the oldest first.
type window []windowCase

type windowCase struct {
	Citation
	at      time.Time
	suspect bool
}

// add appends the scan's current case and keeps at most size cases.
func (w *window) add(s *officeScan, suspect bool, size int) {
	if len(*w) >= size {
		*w = slices.Delete(*w, 0, len(*w)-size+1)
	}
	*w = append(*w, windowCase{s.citation(), s.now, suspect})
}

// dropReopened removes the moves that the scan's current entry undoes, if it is a reopening.
func (w *window) dropReopened(s *officeScan) {
	if s.entry.Kind != casefile.Reopened {
		return
	}

	isUndone := func(c windowCase) bool { return c.Case == s.history.Case.ID && c.Seq >= s.entry.TakesBack }
	*w = slices.DeleteFunc(*w, isUndone)
}

// finding counts and cites the suspect cases. The window must not be empty.
func (w window) finding(now time.Time) OfficeFinding {
	f := OfficeFinding{At: now, From: w[0].at, To: now}
	for _, c := range w {
		if c.suspect {
			f.Count++
			f.Cites = append(f.Cites, c.Citation)
		}
	}
	return f
}
