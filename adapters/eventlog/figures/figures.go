package figures

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strconv"

	"github.com/motcua/motcua/adapters/eventlog"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
)

// Figures are those of a whole log.
type Figures struct {
	Log               string          `json:"log"` // the file as its user named it
	Cases             int             `json:"cases"`
	Events            int             `json:"events"`
	EmptyCases        int             `json:"empty_cases"`
	Untimed           int             `json:"events_untimed"`
	Ties              int             `json:"timestamp_ties"` // n timed events of one instant in a row are n-1
	CasesWithTies     int             `json:"cases_with_ties"`
	OutOfOrder        int             `json:"cases_file_order_not_time_order"`
	Duration          Summary         `json:"duration_days"`     // last minus first timed event of each case
	Idle              Summary         `json:"max_idle_gap_days"` // largest gap between timed events of each case with two
	RepeatedCases     int             `json:"cases_with_repeated_activity"`
	RepeatedActivity  []ActivityCases `json:"repeated_activity_cases"`
	ImmediateSelfLoop []ActivityCases `json:"immediate_self_loop_cases"`
	Units             Perspectives    `json:"units"`

	Actors          Perspectives `json:"actors,omitempty"`
	Orphans         int          `json:"events_outside_cases"`
	OutsideCalendar int          `json:"events_outside_calendar"` // working time from or to them is not known
	LeftOut         int          `json:"events_left_out"`         // of transitions that the mapping file does not want
	Due             *Deadline    `json:"deadline,omitempty"`
	Details         []CaseDetail `json:"case,omitempty"`
	// Dates is how the log writes dates, if not as RFC 3339 does.
	Dates eventlog.DateOrder `json:"dates,omitempty"`
	Times TimeStats          `json:"-"`
}

// TimeStats say how well the times of a log could be read.
type TimeStats struct {
	Local      bool // some bear no offset
	Read       int
	Unreadable int // among Untimed
	First      *BadTime
}

// BadTime is a time that could not be read.
type BadTime struct {
	Line int // of the file; 0: not known
	Case string
	Time string
}

// Text says it in both languages.
func (u *BadTime) Text() i18n.Text {
	where := i18n.Textf("hồ sơ %s", "case %s", u.Case)
	if u.Line > 0 {
		where = i18n.Textf("dòng %d", "line %d", u.Line)
	}
	return i18n.Textf("%s: «%s» không đọc được thành thời điểm", "%s: «%s» cannot be read as a time", where, u.Time)
}

func (u *BadTime) Error() string { return u.Text().EN }

// ActivityCases says in how many cases an activity did something.
type ActivityCases struct {
	Activity string `json:"activity"`
	Cases    int    `json:"cases"`
}

// Deadline compares the last event of each case with the attribute that says
// when it was due.
type Deadline struct {
	Attribute string  `json:"attribute"`
	Cases     int     `json:"cases"` // that have a deadline and a timed event
	Late      int     `json:"late"`  // their last event was after it
	Margin    Summary `json:"margin_days"`
}

// Perspective are the figures of one reading of who held the cases.
type Perspective struct {
	Name string `json:"-"`

	Units            int            `json:"units"`
	WithUnit         int            `json:"events_with_unit"`
	Missing          int            `json:"events_missing_unit"`
	Handovers        int            `json:"handovers_total"`
	MaxHandovers     int            `json:"max_handovers"`
	MaxHandoversCase string         `json:"max_handovers_case"` // the first in the file among equals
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
	Reciprocal       Float          `json:"reciprocated_pairs_fraction"`
	SCC              SCC            `json:"scc"`
	// Holding is the time from the first event of a visit to that of the next.
	Holding Summary `json:"holding_seconds"`
	// Working is that time as a calendar counts it.
	Working *Summary `json:"holding_working_seconds,omitempty"`
}

// PingPongPair is an unordered pair of units, A before B by bytes.
type PingPongPair struct {
	A     string `json:"a"`
	B     string `json:"b"`
	Count int    `json:"count"`
}

// HandoverPair is how often one unit handed over to another.
type HandoverPair struct {
	From  string `json:"from"`
	To    string `json:"to"`
	Count int    `json:"count"`
}

// SCC are the groups of units in which work can go in circles, over pairs with
// at least Least handovers.
type SCC struct {
	MinCount   int        `json:"min_count"`
	Components [][]string `json:"components"`
}

// Row is one case in one reading.
type Row struct {
	Case     string
	Events   int
	WithUnit int // events that name a unit
	finding.WalkStats
}

// CaseDetail is one case, told event by event.
type CaseDetail struct {
	Case   string                 `json:"case"`
	Events []CaseEvent            `json:"events"`
	Visits map[string][]CaseVisit `json:"visits"` // by reading
}

// CaseEvent is one event of a Course, in the order that was asked for.
type CaseEvent struct {
	Event    int    `json:"event"` // its place in the file's case, from 0
	At       string `json:"at,omitempty"`
	Activity string `json:"activity"`
}

// CaseVisit is one visit of a Course.
type CaseVisit struct {
	Unit     string `json:"unit"`
	Event    int    `json:"event"` // the one that begins it
	At       string `json:"at,omitempty"`
	Distance int    `json:"return_distance,omitempty"`
	PingPong bool   `json:"strict_pingpong,omitempty"`
	Holding  *Float `json:"holding_seconds,omitempty"` // unless it is the last, or not known
}

// Float is a number of full precision, always written as a decimal.
type Float float64

// MarshalJSON writes 0 as 0.0, so that its type can be seen.
func (f Float) MarshalJSON() ([]byte, error) {
	b, err := json.Marshal(float64(f))
	if err == nil && !bytes.ContainsAny(b, ".e") {
		b = append(b, ".0"...)
	}
	return b, err
}

// Histogram is how often each number occurred; those that did not are not there.
type Histogram map[int]int

// Keys are the numbers that occurred, ascending.
func (c Histogram) Keys() []int { return slices.Sorted(maps.Keys(c)) }

// MarshalJSON writes an object with the numbers in their order.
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

// Perspectives are readings in the order they were asked for.
type Perspectives []*Perspective

// MarshalJSON writes an object with the names of the readings in their order.
func (u Perspectives) MarshalJSON() ([]byte, error) {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	b.WriteByte('{')
	for i, unit := range u {
		if i > 0 {
			b.WriteByte(',')
		}
		if err := enc.Encode(unit.Name); err != nil {
			return nil, err
		}
		b.WriteByte(':')
		if err := enc.Encode(unit); err != nil {
			return nil, err
		}
	}
	b.WriteByte('}')
	return b.Bytes(), nil
}
