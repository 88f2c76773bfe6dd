package figures

import (
	"cmp"
	"math/big"
	"slices"
	"strconv"

	"github.com/motcua/motcua/adapters/eventlog"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
)

// Analysis counts the cases added to it. It is not for two goroutines at once.
type Analysis struct {
	o        Options
	f        Figures
	readings []*reading
	actors   []*reading
	line     timeline
	repeats  repeats
	duration sample
	idle     sample
	margin   sample
}

// New makes an analysis of no cases yet.
func New(o Options) *Analysis {
	o.fill()
	a := &Analysis{o: o, repeats: newRepeats()}
	for _, r := range o.Units {
		reading := newReading(r, &a.o)
		if o.Finding != nil {
			reading.finder = &finder{system: finding.ForeignSystem{Hours: o.Calendar, Indicators: o.Indicators}}
		}
		a.readings = append(a.readings, reading)
	}
	for _, r := range o.Actors {
		a.actors = append(a.actors, newReading(r, &a.o))
	}
	if o.Deadline != "" {
		a.f.Due = &Deadline{Attribute: o.Deadline}
	}
	return a
}

// TraceID is the name of a case; one that the log leaves out is its place among all
// cases, from 0.
func TraceID(t *eventlog.Trace) string {
	if id, ok := eventlog.LastText(t.Attrs, "concept:name"); ok {
		return id
	}
	return strconv.Itoa(t.Index)
}

// Add counts one case. It keeps nothing of it. The error is that of
// Options.Row or Options.Finding.
func (a *Analysis) Add(t *eventlog.Trace) error {
	id := TraceID(t)
	if a.o.Only != nil && *a.o.Only != id {
		return nil
	}
	a.line.read(t, &a.o)
	a.f.Cases++
	a.f.Events += len(a.line.moments)
	a.f.LeftOut += a.line.left
	a.f.Untimed += a.line.untimed
	if len(a.line.moments) == 0 {
		a.f.EmptyCases++
	}
	if a.line.disordered {
		a.f.OutOfOrder++
	}
	if !a.o.FileOrder {
		a.line.sort()
	}
	a.times(t)
	a.repeats.add(a.line.moments, a.o.Repeats)
	var course *CaseDetail
	if a.o.Only != nil {
		course = a.line.course(id)
	}
	for i, r := range a.readings {
		row := r.add(t, id, a.line.moments, course)
		if a.o.Row == nil {
			continue
		}
		if err := a.o.Row(i, row); err != nil {
			return err
		}
	}
	for _, r := range a.actors {
		r.add(t, id, a.line.moments, course)
	}
	if course != nil {
		a.f.Details = append(a.f.Details, *course)
	}
	for _, r := range a.readings {
		if err := r.finder.tell(a.o.Finding); err != nil {
			return err
		}
	}
	return nil
}

// times counts what only instants decide.
func (a *Analysis) times(t *eventlog.Trace) {
	timed, ties := 0, 0
	var first, last, widest int64
	for _, m := range a.line.moments {
		if !m.timed {
			continue
		}
		if a.o.Calendar != nil && beyond(a.o.Calendar, &m) {
			a.f.OutsideCalendar++
		}
		if timed++; timed == 1 {
			first = m.at
		} else {
			if m.at == last {
				ties++
			}
			if gap := m.at - last; timed == 2 || gap > widest {
				widest = gap
			}
		}
		last = m.at
	}
	a.f.Ties += ties
	if ties > 0 {
		a.f.CasesWithTies++
	}
	if timed > 0 {
		a.duration = append(a.duration, last-first)
	}
	if timed > 1 {
		a.idle = append(a.idle, widest)
	}
	if due, ok := a.line.due(t, &a.o); ok && timed > 0 {
		a.f.Due.Cases++
		end := a.line.end()
		if end > due {
			a.f.Due.Late++
		}
		a.margin = append(a.margin, due-end)
	}
}

// Figures are those of the cases added so far. log is the name they bear.
// Readings whose names are given are left out.
func (a *Analysis) Figures(log string, but ...string) *Figures {
	f := a.f
	f.Log = log
	f.Times = a.line.times
	f.Duration, f.Idle = a.duration.summary(day), a.idle.summary(day)
	f.RepeatedCases = a.repeats.cases
	f.RepeatedActivity, f.ImmediateSelfLoop = listed(a.repeats.repeated), listed(a.repeats.looped)
	if f.Due != nil {
		due := *f.Due
		due.Margin = a.margin.summary(day)
		f.Due = &due
	}
	f.Units = tell(a.readings, but)
	f.Actors = tell(a.actors, nil)
	return &f
}

// MissingPolicy is what an event without a unit does to the visits of its case.
type MissingPolicy uint8

// The policies. Skip is the usual one.
const (
	Skip  MissingPolicy = iota // it is passed over, and breaks no visit
	Break                      // it ends the sequence: nothing spans it
	Own                        // all such events have one unit more, whose name is empty
)

// Options say how a log is read. The zero value counts no units.
type Options struct {
	Units    []eventlog.UnitRule
	Actors   []eventlog.UnitRule // readings of persons, told apart from those of units
	Activity []string            // attributes, joined by "+"; none: concept:name
	Instant  string              // attribute; "": time:timestamp
	// Lifecycle is the attribute of the transition; "": lifecycle:transition.
	Lifecycle string
	// Transitions, in lower case, are those of the events that count; none:
	// all do. The others are left out of every figure.
	Transitions []string
	// Repeats is the transition, in any case, on which repetition is counted;
	// "": on all. It affects no other figure.
	Repeats   string
	Missing   MissingPolicy
	FileOrder bool // every figure follows the file, and may be negative
	MinEdge   int  // handovers of a pair that counts for components; 0: 1
	// Calendar gives working time; nil: none is told.
	Calendar *calendar.Calendar
	Local    calendar.Offset // offset of times that bear none
	Deadline string          // attribute, with case: of the case; "" none
	Only     *string         // the one case that is looked at, and told event by event
	// Row, if there is one, is told of each case in each reading; r counts
	// Readings from 0.
	Row func(r int, row Row) error
	// Finding, if there is one, is told what the Indicators find in each case, by
	// reading as in Readings, then in the order in which it became true. It needs a
	// Calendar.
	Finding    func(Finding) error
	Indicators *finding.Framework
}

// AttributeRule is the reading of one attribute as it stands.
func AttributeRule(key string) eventlog.UnitRule {
	return eventlog.UnitRule{Name: key, From: []string{key}}
}

// Attributes are the attributes of events that the options ask for: a reader
// need keep no others.
func (o *Options) Attributes() []string {
	o.fill()
	keys := append([]string{o.Instant, o.Lifecycle}, o.Activity...)
	for _, r := range slices.Concat(o.Units, o.Actors) {
		keys = append(keys, r.From...)
	}
	if o.Deadline != "" {
		keys = append(keys, o.Deadline)
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// fill replaces what is left out by what it stands for.
func (o *Options) fill() {
	if len(o.Activity) == 0 {
		o.Activity = []string{"concept:name"}
	}
	o.Instant = cmp.Or(o.Instant, "time:timestamp")
	o.Lifecycle = cmp.Or(o.Lifecycle, "lifecycle:transition")
	o.MinEdge = max(o.MinEdge, 1)
}

// none is no unit.
const none finding.UnitIndex = -1

// reading counts the visits of all cases in one reading of their units.
type reading struct {
	rule  eventlog.UnitRule
	o     *Options
	f     Perspective
	names []string                     // of units, by number
	byID  map[string]finding.UnitIndex // by name
	texts map[string]finding.UnitIndex // by what an event writes
	cases int

	walk      finding.Walk
	network   finding.Network // handovers
	pingpongs finding.Network // windows: from the unit in the middle
	holding   sample
	working   sample
	finder    *finder // nil: nobody asked
}

func newReading(rule eventlog.UnitRule, o *Options) *reading {
	return &reading{
		rule: rule, o: o, byID: map[string]finding.UnitIndex{}, texts: map[string]finding.UnitIndex{},
		f: Perspective{Name: rule.Name, PerCase: Histogram{}, Distances: Histogram{}, Longest: Histogram{}},
	}
}

// unit numbers the unit of an event; false: the event has no part in this
// reading.
func (r *reading) unit(t *eventlog.Trace, m *moment) (finding.UnitIndex, bool) {
	if !r.rule.Applies(m.transition, m.activity) {
		return none, false
	}
	text := r.rule.Text(t, m.event)
	u, ok := r.texts[text]
	if !ok {
		u = none
		if name, ok := r.rule.Unit(text); ok {
			u = r.number(name)
		}
		r.texts[text] = u
	}
	return u, true
}

func (r *reading) number(name string) finding.UnitIndex {
	u, ok := r.byID[name]
	if !ok {
		u = finding.UnitIndex(len(r.names))
		r.names, r.byID[name] = append(r.names, name), u
	}
	return u
}

// add counts one case, its events in order.
func (r *reading) add(t *eventlog.Trace, id string, moments []moment, course *CaseDetail) Row {
	r.walk.Begin()
	r.finder.begin(id, r.rule.Name)
	row := Row{Case: id, Events: len(moments)}
	var began *moment // the first event of the present visit
	for i := range moments {
		m := &moments[i]
		u, ok := r.unit(t, m)
		if ok && u != none {
			row.WithUnit++
		} else if ok {
			r.f.Missing++
			switch r.o.Missing {
			case Break:
				r.walk.Break()
				r.finder.see(i, m, "")
				r.finder.restart()
			case Own:
				u = r.number("")
			}
		}
		r.finder.see(i, m, r.holder(u))
		if u == none {
			continue
		}
		step, entered := r.walk.Enter(u)
		if !entered {
			continue
		}
		r.step(u, step, began, m)
		if course != nil {
			r.tell(course, u, step, began, m)
		}
		began = m
	}
	r.close(&row)
	return row
}

// step counts a visit that begins with the event m, after one that began with
// the event began.
func (r *reading) step(u finding.UnitIndex, s finding.Visit, began, m *moment) {
	if !s.Handover {
		return
	}
	r.network.Add(s.From, u)
	if s.Distance > 0 {
		r.f.Distances[s.Distance]++
	}
	if s.PingPong {
		r.pingpongs.Add(s.From, u)
	}
	if !began.timed || !m.timed {
		return
	}
	r.holding = append(r.holding, m.at-began.at)
	if took, known := between(r.o.Calendar, began, m); known {
		r.working = append(r.working, took.Microseconds())
	}
}

// close counts a case whose events are all told.
func (r *reading) close(row *Row) {
	s := r.walk.Stats()
	row.WalkStats = s
	f := &r.f
	f.WithUnit += row.WithUnit
	f.Handovers += s.Handovers
	if r.cases == 0 || s.Handovers > f.MaxHandovers {
		f.MaxHandovers, f.MaxHandoversCase = s.Handovers, row.Case
	}
	r.cases++
	f.PerCase[s.Handovers]++
	f.Longest[s.LongestAlternation]++
	f.Returns += s.Returns
	if s.Returns > 0 {
		f.Returning++
	}
	f.Windows += s.PingPongs
	f.Disjoint += s.Disjoint
	if s.PingPongs > 0 {
		f.PingPongCases++
	}
}

// tell writes a visit into the course of a case.
func (r *reading) tell(c *CaseDetail, u finding.UnitIndex, s finding.Visit, began, m *moment) {
	visits := c.Visits[r.rule.Name]
	if s.Handover && began.timed && m.timed {
		visits[len(visits)-1].Holding = new(Float(m.at-began.at) / second)
	}
	c.Visits[r.rule.Name] = append(visits, CaseVisit{
		Unit: r.names[u], Event: m.event.Seq, At: m.text(), Distance: s.Distance, PingPong: s.PingPong,
	})
}

// Summary describes a sample. Quantiles are by nearest rank: the smallest
// value with at least that share of the sample at or below it.
type Summary struct {
	N    int   `json:"n"`
	Min  Float `json:"min"`
	Max  Float `json:"max"`
	Mean Float `json:"mean"`
	P05  Float `json:"p05"`
	P25  Float `json:"p25"`
	P50  Float `json:"p50"`
	P75  Float `json:"p75"`
	P90  Float `json:"p90"`
	P95  Float `json:"p95"`
	P99  Float `json:"p99"`
}

// A sample gathers microseconds.
type sample []int64

// Microseconds of the units in which samples are told.
const (
	second = 1_000_000
	day    = 86_400 * second
)

// summary sorts the sample and describes it in the given unit.
func (s sample) summary(unit int64) Summary {
	if len(s) == 0 {
		return Summary{}
	}
	slices.Sort(s)
	of := big.NewInt(unit)
	rank := func(p int) Float {
		return ratio(big.NewInt(s[(p*len(s)+99)/100-1]), of)
	}
	return Summary{
		N: len(s), Min: ratio(big.NewInt(s[0]), of), Max: rank(100), Mean: ratio(s.sum(), new(big.Int).Mul(of, big.NewInt(int64(len(s))))),
		P05: rank(5), P25: rank(25), P50: rank(50), P75: rank(75), P90: rank(90), P95: rank(95), P99: rank(99),
	}
}

// sum is exact: samples of some thousand years each may exceed an int64.
func (s sample) sum() *big.Int {
	var whole, rest int64
	for _, v := range s {
		whole += v / second
		rest += v % second
	}
	sum := big.NewInt(whole)
	return sum.Add(sum.Mul(sum, big.NewInt(second)), big.NewInt(rest))
}

// ratio is the float nearest to a/b.
func ratio(a, b *big.Int) Float {
	f, _ := new(big.Rat).SetFrac(a, b).Float64()
	return Float(f)
}
