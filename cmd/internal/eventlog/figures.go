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

// Figures are the statistics of a whole log.
type Figures struct {
	Log               string          `json:"log"` // the file name as the user gave it
	Cases             int             `json:"cases"`
	Events            int             `json:"events"`
	EmptyCases        int             `json:"empty_cases"`
	Untimed           int             `json:"events_untimed"`
	Ties              int             `json:"timestamp_ties"` // n consecutive events with the same time count n-1
	CasesWithTies     int             `json:"cases_with_ties"`
	OutOfOrder        int             `json:"cases_file_order_not_time_order"`
	Duration          SampleSummary   `json:"duration_days"`     // last minus first timed event of each case
	Idle              SampleSummary   `json:"max_idle_gap_days"` // largest gap between timed events of each case with two
	RepeatedCases     int             `json:"cases_with_repeated_activity"`
	RepeatedActivity  []ActivityCases `json:"repeated_activity_cases"`
	ImmediateSelfLoop []ActivityCases `json:"immediate_self_loop_cases"`
	Units             Perspectives    `json:"units"`

	Actors          Perspectives `json:"actors,omitempty"`
	Orphans         int          `json:"events_outside_cases"`
	OutsideCalendar int          `json:"events_outside_calendar"` // their working time is unknown
	LeftOut         int          `json:"events_left_out"`         // with transitions that the mapping excludes
	Due             *Deadline    `json:"deadline,omitempty"`
	Details         []CaseDetail `json:"case,omitempty"`
	// Dates is how the log writes dates, unless it follows RFC 3339.
	Dates DateOrder `json:"dates,omitempty"`
	Times TimeStats `json:"-"`
	// IsNewestFirst reports that the log lists the newest event first, and that its cases were read backwards.
	IsNewestFirst bool `json:"-"`
}

// TimeStats describes how well the times of a log could be parsed.
type TimeStats struct {
	Local      bool // some have no offset
	Read       int
	Unreadable int // included in Figures.Untimed
	First      *BadTime
}

// BadTime is a time that could not be parsed.
type BadTime struct {
	Line int // in the file; 0 if unknown
	Case string
	Time string
}

// Text returns the message in both languages.
func (u *BadTime) Text() i18n.Text {
	where := i18n.T("case %s", u.Case)
	if u.Line > 0 {
		where = i18n.T("line %d", u.Line)
	}
	return i18n.T("%s: «%s» cannot be read as a time", where, u.Time)
}

func (u *BadTime) Error() string { return u.Text().EN }

// ActivityCases is a number of cases for an activity.
type ActivityCases struct {
	Activity string `json:"activity"`
	Cases    int    `json:"cases"`
}

// Deadline compares the last event of each case with the attribute that holds its due date.
type Deadline struct {
	Attribute string        `json:"attribute"`
	Cases     int           `json:"cases"` // with a deadline and a timed event
	Late      int           `json:"late"`  // whose last event is after the deadline
	Margin    SampleSummary `json:"margin_days"`
}

// Perspective holds the handover figures under one rule for who held the cases.
type Perspective struct {
	Name string `json:"-"`

	Units            int            `json:"units"`
	WithUnit         int            `json:"events_with_unit"`
	Missing          int            `json:"events_missing_unit"`
	Handovers        int            `json:"handovers_total"`
	MaxHandovers     int            `json:"max_handovers"`
	MaxHandoversCase string         `json:"max_handovers_case"` // among equals, the first in the file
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
	// Holding is the time from the first event of a visit to that of the next.
	Holding SampleSummary `json:"holding_seconds"`
	// Working is the same in working time.
	Working *SampleSummary `json:"holding_working_seconds,omitempty"`
}

// PingPongPair counts the A-B-A windows between two units, with A < B.
type PingPongPair struct {
	A     string `json:"a"`
	B     string `json:"b"`
	Count int    `json:"count"`
}

// HandoverPair counts the handovers from one unit to another.
type HandoverPair struct {
	From  string `json:"from"`
	To    string `json:"to"`
	Count int    `json:"count"`
}

// CaseRow holds the figures of one case in one perspective.
type CaseRow struct {
	Case     string
	Events   int
	WithUnit int // events that name a unit
	WalkStats
}

// CaseDetail lists the events and visits of one case.
type CaseDetail struct {
	Case   string                 `json:"case"`
	Events []CaseEvent            `json:"events"`
	Visits map[string][]CaseVisit `json:"visits"` // by perspective
}

// CaseEvent is an event of a CaseDetail. Events are in the order that AnalysisOptions ask for.
type CaseEvent struct {
	Event    int    `json:"event"` // position in the trace in file order, from 0
	At       string `json:"at,omitempty"`
	Activity string `json:"activity"`
}

// CaseVisit is a visit of a CaseDetail.
type CaseVisit struct {
	Unit     string   `json:"unit"`
	Event    int      `json:"event"` // the event that begins it
	At       string   `json:"at,omitempty"`
	Distance int      `json:"return_distance,omitempty"`
	PingPong bool     `json:"strict_pingpong,omitempty"`
	Holding  *Decimal `json:"holding_seconds,omitempty"` // nil for the last visit, or if unknown
}

// Decimal is a float64 whose JSON always looks like a floating-point number.
type Decimal float64

// MarshalJSON writes 0 as 0.0.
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

// Histogram counts how often each number occurred. It has no zero counts.
type Histogram map[int]int

// Keys returns the numbers that occurred, ascending.
func (c Histogram) Keys() []int { return slices.Sorted(maps.Keys(c)) }

// MarshalJSON writes an object with its keys in numeric order.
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

// Perspectives is a list of perspectives in the order of their rules.
type Perspectives []*Perspective

// MarshalJSON writes an object keyed by name that keeps the order of the list.
func (u Perspectives) MarshalJSON() ([]byte, error) {
	var out bytes.Buffer
	enc := json.NewEncoder(&out)
	// The caller's encoder escapes the result if it wants to, but cannot undo an escape. cli.NewJSONEncoder wants none,
	// so that a unit named R&D is written as it is.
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

// SampleSummary describes a sample. Quantiles use the nearest rank: the smallest value with at
// least that share of the sample at or below it.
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

// Units of a summary, in microseconds.
const (
	second = 1_000_000
	day    = 86_400 * second
)

// summary sorts the sample and describes it in the given unit.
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

// sum returns the exact total, which can exceed an int64 when durations span millennia.
func (s sample) sum() *big.Int {
	var whole, rest int64
	for _, v := range s {
		whole += v / second
		rest += v % second
	}
	sum := big.NewInt(whole)
	return sum.Add(sum.Mul(sum, big.NewInt(second)), big.NewInt(rest))
}

// ratio returns the float nearest to a/b.
func ratio(a, b *big.Int) Decimal {
	f, _ := new(big.Rat).SetFrac(a, b).Float64()
	return Decimal(f)
}

// MarshalJSON writes only the size of an empty sample, which has no quantiles.
func (s SampleSummary) MarshalJSON() ([]byte, error) {
	if s.N == 0 {
		return []byte(`{"n":0}`), nil
	}
	type plain SampleSummary
	return json.Marshal(plain(s))
}
