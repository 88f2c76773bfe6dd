package eventlog

import (
	"bytes"
	"encoding/json"
	"maps"
	"math/big"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/i18n"
)

// Figures holds the statistics that an Analysis has computed for a whole event log. Units has the statistics about
// handovers between units, once for each rule that identifies an event's unit. Actors has the same statistics for
// handovers between people.
type Figures struct {
	Log        string `json:"log"` // the file name as the user gave it
	Cases      int    `json:"cases"`
	Events     int    `json:"events"`
	EmptyCases int    `json:"empty_cases"`
	Untimed    int    `json:"events_untimed"`
	// events with the same time as the previous timed event of their case
	Ties          int           `json:"timestamp_ties"`
	CasesWithTies int           `json:"cases_with_ties"`
	OutOfOrder    int           `json:"cases_file_order_not_time_order"`
	Duration      SampleSummary `json:"duration_days"` // from the first to the last timed event of each case
	// the longest gap between events in each case that has at least two timed events
	Idle              SampleSummary   `json:"max_idle_gap_days"`
	RepeatedCases     int             `json:"cases_with_repeated_activity"`
	RepeatedActivity  []ActivityCases `json:"repeated_activity_cases"`
	ImmediateSelfLoop []ActivityCases `json:"immediate_self_loop_cases"`
	Units             Perspectives    `json:"units"`

	Actors  Perspectives `json:"actors,omitempty"`
	Orphans int          `json:"events_outside_cases"`
	// events on dates that the calendar does not cover, whose working time is unknown
	OutsideCalendar int `json:"events_outside_calendar"`
	// events that were ignored because the mapping excludes their lifecycle transition
	LeftOut int          `json:"events_left_out"`
	Due     *Deadline    `json:"deadline,omitempty"`
	Details []CaseDetail `json:"case,omitempty"`
	// Dates is the order of day, month and year in the log. It is empty for the standard order, yyyy-mm-dd.
	Dates DateOrder `json:"dates,omitempty"`
	Times TimeStats `json:"-"`
	// IsNewestFirst reports whether the log lists the newest event first, so that the events of each case were read in
	// reverse.
	IsNewestFirst bool `json:"-"`
}

// TimeStats counts how many of the timestamps in a log could be parsed, and how many could not. It keeps the first
// unreadable timestamp, if any, as an example for error messages.
type TimeStats struct {
	Local      bool // at least one time has no UTC offset
	Read       int
	Unreadable int // times that could not be parsed; an event with such a time also counts in Figures.Untimed
	First      *BadTime
}

// BadTime is the error for a time in a log that could not be parsed. Time is the text as written, and Case is the ID of
// the case that contains it.
type BadTime struct {
	Line int // the line number in the file, or 0 if unknown
	Case string
	Time string
}

// Text returns the error message in Vietnamese and English.
func (u *BadTime) Text() i18n.Text {
	where := i18n.T("case %s", u.Case)
	if u.Line > 0 {
		where = i18n.T("line %d", u.Line)
	}
	return i18n.T("%s: “%s” cannot be read as a time", where, u.Time)
}

func (u *BadTime) Error() string { return u.Text().EN }

// ActivityCases counts the cases in which one activity was repeated.
type ActivityCases struct {
	Activity string `json:"activity"`
	Cases    int    `json:"cases"`
}

// Deadline says how many cases in a log finished late. A case is late if its latest event is after its due date. The
// Attribute field names the log attribute that holds the due date. Margin summarises how many days the cases had to
// spare, which is negative for a late case.
type Deadline struct {
	Attribute string        `json:"attribute"`
	Cases     int           `json:"cases"` // cases that have both a due date and an event with a time
	Late      int           `json:"late"`  // cases whose latest event is after the due date
	Margin    SampleSummary `json:"margin_days"`
}

// Perspective holds statistics on how the cases in a log passed between units. A log may name units in several ways,
// such as by team or by department, and each way gives a separate Perspective.
//
// For example, a case that goes through the units A-B-A-B has:
//
//   - four visits to a unit, and three handovers;
//   - two returns, which are visits to a unit that had the case before;
//   - two ping-pongs, A-B-A and B-A-B. The Windows field counts both, but Disjoint counts only one, because they share
//     a handover.
type Perspective struct {
	Name string `json:"-"`
	// Alike holds two units whose names differ only in letter case, if there are any. They are counted separately,
	// because real logs have distinct accounts such as "test" and "TEST".
	Alike [2]string `json:"-"`

	Units            int            `json:"units"`
	WithUnit         int            `json:"events_with_unit"`
	Missing          int            `json:"events_missing_unit"`
	Handovers        int            `json:"handovers_total"`
	MaxHandovers     int            `json:"max_handovers"`
	MaxHandoversCase string         `json:"max_handovers_case"` // the first case in the file that has MaxHandovers
	PerCase          Histogram      `json:"handovers_per_case_histogram"`
	Returning        int            `json:"cases_with_return"`
	Returns          int            `json:"returns_total"`
	Distances        Histogram      `json:"return_distance_histogram"`
	PingPongCases    int            `json:"cases_with_strict_pingpong"`
	Windows          int            `json:"strict_pingpong_windows_total"`
	Disjoint         int            `json:"strict_pingpong_nonoverlapping_total"`
	PingPongPairs    []PingPongPair `json:"strict_pingpong_pairs"`
	Longest          Histogram      `json:"longest_alternation_histogram"`
	Pairs            []HandoverPair `json:"handover_pairs"`
	// Holding summarises how long a unit kept a case, from the first event of its visit to the first event of the next
	// visit.
	Holding SampleSummary `json:"holding_seconds"`
	// Working is like Holding, but counts only working time. It is nil if the analysis has no calendar.
	Working *SampleSummary `json:"holding_working_seconds,omitempty"`
}

// PingPongPair counts how often a case went from one of two units to the other and straight back. Count includes both
// A-B-A and B-A-B. A is the name that sorts first.
type PingPongPair struct {
	A     string `json:"a"`
	B     string `json:"b"`
	Count int    `json:"count"`
}

// HandoverPair counts how often a case passed directly from one unit to another.
type HandoverPair struct {
	From  string `json:"from"`
	To    string `json:"to"`
	Count int    `json:"count"`
}

// CaseRow holds the statistics of one case, for the optional table of cases. They are computed with one [UnitRule],
// which determines the unit that each event belongs to.
type CaseRow struct {
	Case     string
	Events   int
	WithUnit int // the number of events that name a unit
	WalkStats
}

// CaseDetail lists the events of one case, and its visits (runs of consecutive events in one unit). It is produced when
// the user asks to analyse a single case.
type CaseDetail struct {
	Case   string                 `json:"case"`
	Events []CaseEvent            `json:"events"`
	Visits map[string][]CaseVisit `json:"visits"` // by the name of the UnitRule that identified the units
}

// CaseEvent is one event in a CaseDetail. The events are sorted by time, unless AnalysisOptions.FileOrder is set.
type CaseEvent struct {
	Event    int    `json:"event"` // the event's position within its case in the file, from 0
	At       string `json:"at,omitempty"`
	Activity string `json:"activity"`
}

// CaseVisit describes one visit of a case to a unit: a run of consecutive events in that unit.
//
// Distance says how many visits ago the unit last had the case, and is 0 on its first visit. For example, it is 3 at
// the end of A-B-C-A. PingPong is true if the case came straight back, as in A-B-A.
type CaseVisit struct {
	Unit     string `json:"unit"`
	Event    int    `json:"event"` // the CaseEvent.Event of the visit's first event
	At       string `json:"at,omitempty"`
	Distance int    `json:"return_distance,omitempty"`
	PingPong bool   `json:"strict_pingpong,omitempty"`
	// the time until the next visit; nil for the last visit, or if unknown
	Holding *Decimal `json:"holding_seconds,omitempty"`
}

// Decimal is a float64 that is never written in JSON as an integer. For example, 3 is written as 3.0.
type Decimal float64

// MarshalJSON writes the number as a float64 would be written, but adds ".0" if the result would look like an integer.
func (f Decimal) MarshalJSON() ([]byte, error) {
	b, err := json.Marshal(float64(f))
	if err != nil {
		return nil, err
	}
	if !bytes.ContainsAny(b, ".e") {
		b = append(b, ".0"...)
	}
	return b, nil
}

// Histogram maps each value to the number of times that it occurred. Values that never occurred are absent.
type Histogram map[int]int

// Keys returns the values that occurred, in ascending order.
func (c Histogram) Keys() []int { return slices.Sorted(maps.Keys(c)) }

// MarshalJSON writes a JSON object whose keys are in numeric order. The default encoding of a map would put "10" before
// "2".
func (c Histogram) MarshalJSON() ([]byte, error) {
	b := []byte{'{'}
	for i, k := range c.Keys() {
		if i > 0 {
			b = append(b, ',')
		}
		b = strconv.AppendInt(append(b, '"'), int64(k), 10)
		b = strconv.AppendInt(append(b, `":`...), int64(c[k]), 10)
	}
	return append(b, '}'), nil
}

// Perspectives holds one Perspective for each UnitRule, in the order of the rules.
type Perspectives []*Perspective

// MarshalJSON writes a JSON object with one member for each perspective, keyed by the perspective's name. The members
// keep the order of the list.
func (u Perspectives) MarshalJSON() ([]byte, error) {
	var out bytes.Buffer
	enc := json.NewEncoder(&out)
	// Do not escape HTML, so that a unit named R&D can be written unchanged. The caller's encoder can still add
	// escapes, but could not remove them.
	enc.SetEscapeHTML(false)

	out.WriteByte('{')
	for i, perspective := range u {
		if i > 0 {
			out.WriteByte(',')
		}
		if err := enc.Encode(perspective.Name); err != nil {
			return nil, err
		}
		out.WriteByte(':')
		if err := enc.Encode(perspective); err != nil {
			return nil, err
		}
	}

	out.WriteByte('}')
	return out.Bytes(), nil
}

// SampleSummary gives the count, range, mean and percentiles of a set of durations. Percentiles use the nearest-rank
// method, without interpolation. For example, P50 of 1, 2, 3 and 4 is 2.
type SampleSummary struct {
	N    int     `json:"n"`
	Min  Decimal `json:"min"`
	Max  Decimal `json:"max"`
	Mean Decimal `json:"mean"`
	P05  Decimal `json:"p05"`
	P25  Decimal `json:"p25"`
	P50  Decimal `json:"p50"`
	P75  Decimal `json:"p75"`
	P90  Decimal `json:"p90"`
	P95  Decimal `json:"p95"`
	P99  Decimal `json:"p99"`
}

// sample is a list of durations in microseconds.
type sample []int64

// The units that sample.summary can report in, as numbers of microseconds.
const (
	second = 1_000_000
	day    = 86_400 * second
)

// summary returns the range, mean and percentiles of the durations in s, which it sorts in place. The durations are in
// microseconds. unit sets the unit of the results: for example, 1,000,000 gives seconds.
func (s sample) summary(unit int64) SampleSummary {
	if len(s) == 0 {
		return SampleSummary{}
	}
	slices.Sort(s)

	divisor := big.NewInt(unit)
	meanDivisor := new(big.Int).Mul(divisor, big.NewInt(int64(len(s))))
	percentile := func(percent int) Decimal {
		rank := (percent*len(s) + 99) / 100 // rounded up, and counted from 1
		return ratio(big.NewInt(s[rank-1]), divisor)
	}

	return SampleSummary{
		N:    len(s),
		Min:  ratio(big.NewInt(s[0]), divisor),
		Max:  ratio(big.NewInt(s[len(s)-1]), divisor),
		Mean: ratio(s.sum(), meanDivisor),
		P05:  percentile(5),
		P25:  percentile(25),
		P50:  percentile(50),
		P75:  percentile(75),
		P90:  percentile(90),
		P95:  percentile(95),
		P99:  percentile(99),
	}
}

// sum returns the exact total of the durations, in microseconds. It uses a big.Int because the total can overflow an
// int64 if a log's dates span thousands of years.
func (s sample) sum() *big.Int {
	var whole, rest int64
	for _, v := range s {
		whole += v / second
		rest += v % second
	}
	sum := big.NewInt(whole)
	return sum.Add(sum.Mul(sum, big.NewInt(second)), big.NewInt(rest))
}

// ratio returns a/b, rounded to the nearest float64.
func ratio(a, b *big.Int) Decimal {
	f, _ := new(big.Rat).SetFrac(a, b).Float64()
	return Decimal(f)
}

// MarshalJSON writes {"n":0} for an empty sample, which has no range, mean or percentiles. Otherwise it writes all
// fields.
func (s SampleSummary) MarshalJSON() ([]byte, error) {
	if s.N == 0 {
		return []byte(`{"n":0}`), nil
	}
	type plain SampleSummary
	return json.Marshal(plain(s))
}
