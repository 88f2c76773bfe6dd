package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/indicator"
	"github.com/motcua/motcua/engine/sla"
)

// OfficeFinding is a statement about a habit of a unit. It assigns no blame for any single case.
type OfficeFinding struct {
	// Indicator is the indicator's id, Framework the version that defines it.
	Indicator    string `json:"indicator"`
	IndicatorSet string `json:"indicator_set"`
	// At is when the habit was proven. From and To bound the period concerned.
	At   time.Time `json:"at"`
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
	// Count is the number of cases concerned. Cites are the entries that prove it.
	Count    int        `json:"count"`
	Evidence []Citation `json:"evidence"`
	// District is the district in whose log it was found.
	District string `json:"-"`
	// Unit is the id of the unit.
	Unit string `json:"unit,omitempty"`
	// Parameters are the indicator's thresholds.
	Parameters []indicator.Parameter `json:"parameters"`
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
}

// officeScan runs the office detectors of one framework over one calendar quarter of a district's log.
// Its memory is bounded by the number of units, open cases and findings.
type officeScan struct {
	district     string
	indicatorSet *IndicatorSet
	detectors    []configured[officeDetector]
	from, until  time.Time // the start of the quarter, and of the next
	found        []OfficeFinding

	indicator *indicator.Indicator // of the detector that is running
	history   *history.History     // of the current entry's case, up to that entry
	entry     *history.Entry
	cal       *calendar.Calendar // in force on the entry's day
	now       time.Time
}

// newOfficeScan starts a scan for the quarter that contains an instant.
func newOfficeScan(indicatorSet *IndicatorSet, cal *calendar.Calendar, at time.Time) *officeScan {
	detectors := slices.Clone(indicatorSet.offices)
	for i := range detectors {
		detectors[i].detector = detectors[i].detector.fresh()
	}

	year, month, _ := cal.DateOf(at).Civil()
	firstMonth := month - (month-time.January)%3
	return &officeScan{
		indicatorSet: indicatorSet,
		detectors:    detectors,
		from:         cal.Midnight(calendar.DateOf(year, firstMonth, 1)),
		until:        cal.Midnight(calendar.DateOf(year, firstMonth+3, 1)),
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

// report records a finding of the running detector.
func (s *officeScan) report(f OfficeFinding) {
	f.District = s.district
	f.Indicator = s.indicator.ID
	f.IndicatorSet = s.indicatorSet.version
	f.Parameters = s.indicator.Parameters
	s.found = append(s.found, f)
}

// citation identifies the current entry.
func (s *officeScan) citation() Citation { return Citation{s.history.Case.ID, s.entry.Seq} }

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
