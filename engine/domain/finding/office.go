package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/indicator"
	"github.com/motcua/motcua/engine/domain/sla"
)

// OfficeFinding reports a pattern across many cases of one unit, such as leaving hard cases untouched while finishing
// easy ones. It assigns no blame for any single case.
type OfficeFinding struct {
	// Indicator is the id of the rule that produced the finding. IndicatorSet is the version of the indicator set that
	// defines the rule.
	Indicator    string `json:"indicator"`
	IndicatorSet string `json:"indicator_set"`
	// At is when the pattern was established. From and To bound the period concerned.
	At   time.Time `json:"at"`
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
	// Count is the number of cases concerned. Evidence lists the entries that show the pattern.
	Count    int        `json:"count"`
	Evidence []Citation `json:"evidence"`
	// District is the district in whose log the pattern was found.
	District string `json:"-"`
	// Unit is the id of the unit.
	Unit string `json:"unit,omitempty"`
	// Parameters holds the indicator's thresholds.
	Parameters []indicator.Parameter `json:"parameters"`
}

// Citation identifies one journal entry of one case.
type Citation struct {
	Case string `json:"case"` // the id of the case
	Seq  int64  `json:"seq"`  // the sequence number of the entry in its journal
}

// officeDetector detects a pattern across many cases. Unlike a caseDetector, it accumulates state. An IndicatorSet
// therefore holds only a prototype, and each scan of a district's log works on a fresh copy.
type officeDetector interface {
	// fresh returns a detector with the same parameters and no accumulated state.
	fresh() officeDetector
	// observe processes the scan's current entry, and reports any findings to the scan.
	observe(*officeScan)
}

// officeScan looks for patterns across many cases. It reads one calendar quarter of a district's log, and passes each
// entry to its detectors. Its memory use is bounded by the number of units, open cases and findings.
type officeScan struct {
	district     string
	indicatorSet *IndicatorSet
	detectors    []configured[officeDetector]
	from, until  time.Time // the start of the quarter, and the start of the next quarter
	found        []OfficeFinding

	indicator *indicator.Indicator // the indicator whose detector is running
	history   *history.History     // the current entry's case, up to and including that entry
	entry     *history.Entry
	cal       *calendar.Calendar // the calendar in force on the entry's day
	now       time.Time
}

// newOfficeScan returns a scan that looks for patterns across cases in one calendar quarter. The given time selects the
// quarter. For example, a time in May selects 1 April to 30 June, in the calendar's time zone. The scan gets its own
// copies of the detectors, because they accumulate state.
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

// add passes the next entry of the district's log to every detector. That entry must be the last entry of h, the
// history of its case.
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

// report adds the finding f to the scan's results. It first fills in the district, and the details of the indicator
// that is being run.
func (s *officeScan) report(f OfficeFinding) {
	f.District = s.district
	f.Indicator = s.indicator.ID
	f.IndicatorSet = s.indicatorSet.version
	f.Parameters = s.indicator.Parameters
	s.found = append(s.found, f)
}

// citation returns a reference to the entry being scanned.
func (s *officeScan) citation() Citation { return Citation{s.history.Case.ID, s.entry.Seq} }

// dueAfter returns the due date of a time limit that starts at the given time. If the calendar cannot compute that
// date, dueAfter returns the start time, so that the limit appears to have no length.
func (s *officeScan) dueAfter(l calendar.Limit, from time.Time) time.Time {
	due, _, err := s.cal.Due(l, from, nil)
	if err != nil {
		return from
	}
	return due
}

// lastTimer returns the active case timer of c that has the latest due date. It returns nil if no active timer has a
// due date.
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
