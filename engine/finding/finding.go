package finding

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// Finding is one statement about a case. It is a plain value: what it says can
// be checked with the journal, the framework and the calendar alone.
type Finding struct {
	// Indicator is the id of the indicator, Framework the version that has it.
	Indicator string `json:"indicator"`
	Framework string `json:"framework"`
	// Seq is the entry that proves it, the last of Cites; At is when it became true:
	// that entry's instant, or the later one at which only time had to pass.
	Seq   int64     `json:"seq"`
	At    time.Time `json:"at"`
	Cites []int64   `json:"cites"` // entries, ascending
	// Since is when it was said first: what goes on is said again. Else it is At.
	Since time.Time `json:"since"`
	// From and To bound the time it speaks of; Lost is the working time in it.
	From time.Time     `json:"from"`
	To   time.Time     `json:"to"`
	Lost time.Duration `json:"lost"`
	// Count is how often it happened, where the indicator counts; else 0.
	Count int `json:"count,omitempty"`
	// Designed: the procedure designs it in, and it was asked for all the same.
	Designed bool `json:"designed,omitempty"`
	// Timer is the clock concerned, procedure.VisitClock for a visit's limit.
	Timer string `json:"timer,omitempty"`
	// Parties are who had a part in it; the first is answerable, if anybody is.
	Parties []Party `json:"parties"`
	// Parameters are those of the indicator.
	Parameters []indicator.Parameter `json:"parameters"`
}

// Party is a unit, or one of its officers, in its part of a finding.
type Party struct {
	Part    Part   `json:"part"`
	Unit    string `json:"unit"`
	Officer string `json:"officer,omitempty"`
}

// Part is the part somebody had in a finding.
type Part string

// The parts.
const (
	// Held: had the case all the time the finding speaks of.
	Held Part = "held"
	// Sent: handed it over.
	Sent Part = "sent"
	// Returned: gave it back to who had sent it.
	Returned Part = "returned"
	// Received: has it since; nothing is said against them.
	Received Part = "received"
	// Routed: the hub through which it went, as the procedure wants.
	Routed Part = "routed"
	// Broke: ended it, which is praise.
	Broke Part = "broke"
)

// Register is what findings need of a district's register, whose state is one.
type Register interface {
	history.Register
	// Framework returns the indicators in force at a register position, nil for
	// none.
	Framework(position int64) *Framework
}

// Of finds all that the journal of one case proves until an instant, in the order
// in which it became true. The indicators are those in force at the last entry
// until then. The error is that of history.Of.
func Of(r Register, m *procedure.Machine, entries []casefile.Entry, until time.Time) ([]Finding, error) {
	h, err := history.Of(r, m, entries, until)
	if err != nil {
		return nil, err
	}
	return Find(r, h, false), nil
}

// Find says what a history proves that was settled until an instant. designed has
// rounds counted that the procedure designs in, too: what is found only so is
// marked, all else is found as without it.
func Find(r Register, h *history.History, designed bool) []Finding {
	if len(h.Entries) == 0 {
		return nil
	}
	last := len(h.Entries) - 1
	for last > 0 && h.Entries[last].Kind.IsAnnotation() { // else an answer might change the question
		last--
	}
	f := r.Framework(h.Entries[last].Register)
	if f == nil {
		return nil
	}
	s := search{History: h, designed: designed, framework: f}
	for i := range f.cases {
		s.indicator, s.first = f.cases[i].indicator, len(s.found)
		f.cases[i].detector.find(&s)
	}
	slices.SortStableFunc(s.found, func(a, b Finding) int { return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Seq, b.Seq)) })
	return s.found
}

// A finding is a question, and people have to say which. Its place in a list will not do:
// what is refuted goes, and what is new may stand before it. So it is called by its
// indicator and an entry that proves it, as in "idle:7". What goes on cites the same
// entries and more, and keeps the name.

// ID is how people call the i-th of the findings of a case.
func ID(found []Finding, i int) string {
	f := &found[i]
	for n := 1; n < len(f.Cites); n++ {
		if indexByCites(found, f.Indicator, f.Cites[:n]) == i {
			return called(f.Indicator, f.Cites[:n])
		}
	}
	return called(f.Indicator, f.Cites)
}

func called(indicator string, cites []int64) string {
	seqs := make([]string, len(cites))
	for i, seq := range cites {
		seqs[i] = strconv.FormatInt(seq, 10)
	}
	return indicator + ":" + strings.Join(seqs, ",")
}

// IndexByID is the place of the finding that has, or once had, an id; -1 if there is none.
func IndexByID(found []Finding, id string) int {
	indicator, list, _ := strings.Cut(id, ":")
	var cites []int64
	for s := range strings.SplitSeq(list, ",") {
		seq, err := strconv.ParseInt(s, 10, 64)
		if err != nil {
			return -1
		}
		cites = append(cites, seq)
	}
	return indexByCites(found, indicator, cites)
}

// indexByCites is the place of the finding that an indicator has proven by these entries, or of
// the one that goes on from it and cites more; -1 if it was refuted.
func indexByCites(found []Finding, indicator string, cites []int64) int {
	best := -1
	for i := range found {
		f := &found[i]
		goesOn := f.Indicator == indicator && !slices.ContainsFunc(cites, func(seq int64) bool { return !slices.Contains(f.Cites, seq) })
		if goesOn && (best < 0 || len(f.Cites) < len(found[best].Cites)) {
			best = i
		}
	}
	return best
}

// AnswerEntries are all answers that were given in a case.
func AnswerEntries(h *history.History) (answers []*casefile.Entry) {
	for i := range h.Entries {
		if h.Entries[i].Kind == casefile.Answered {
			answers = append(answers, h.Entries[i].Entry)
		}
	}
	return answers
}

// Unanswered are the places of the findings that nobody has answered. Praise needs none.
func Unanswered(r interface{ FrameworkVersion(string) *Framework }, found []Finding, said []*casefile.Entry) (places []int) {
	for i := range found {
		x := r.FrameworkVersion(found[i].Framework).Indicator(found[i].Indicator)
		if x.Severity != indicator.Praise && len(AnswersTo(found, i, said)) == 0 {
			places = append(places, i)
		}
	}
	return places
}

// AnswersTo are those, among all that were given in a case, to its i-th finding.
func AnswersTo(found []Finding, i int, said []*casefile.Entry) (answers []*casefile.Entry) {
	for _, e := range said {
		at := indexByCites(found, e.Question.Indicator, e.Question.Cites)
		if at == i || at >= 0 && found[at].Indicator == found[i].Indicator && slices.Equal(found[at].Cites, found[i].Cites) {
			answers = append(answers, e)
		}
	}
	return answers
}

// Answerable are those who are to say what happened: who had a part in it against whom
// something speaks, else everybody concerned. Nobody has to explain praise.
func (f *Finding) Answerable() []Party {
	answerable := slices.DeleteFunc(slices.Clone(f.Parties), func(p Party) bool { return p.Part == Received || p.Part == Routed })
	if len(answerable) == 0 {
		return f.Parties
	}
	return answerable
}

// places are what a sentence may have filled in, by its name in braces: who
// had which part, how often, how long, until when.
var places = []string{"holder", "sender", "returner", "receiver", "hub", "breaker", "units", "count", "lost", "from", "to", "timer"}

var (
	place = regexp.MustCompile(`\{[^{}]*\}`)
	// aside is a part of a sentence that is left out when a place in it would
	// stay empty: "[, through {hub}]".
	aside = regexp.MustCompile(`\[[^\[\]]*\]`)
)

// sentence checks the places of an indicator's sentence.
func (c *checker) sentence(path string, t i18n.Text) {
	if t.IsZero() {
		c.fault(path, "thiếu câu giải thích", "the sentence that explains a finding is missing")
	}
	for _, text := range []string{t.VI, t.EN} {
		for _, p := range place.FindAllString(text, -1) {
			if !slices.Contains(places, strings.Trim(p, "{}")) {
				list := strings.Join(places, ", ")
				c.fault(path, "không có chỗ điền «"+p+"»; có: "+list, "there is no place «"+p+"»; there are: "+list)
			}
		}
	}
}

// Names are the words that a sentence needs from elsewhere.
type Names interface {
	// Party names a unit or an officer, Timer a clock, in both languages.
	Party(Party) i18n.Text
	Timer(name string) i18n.Text
	// Local is an instant as the district's wall clock shows it.
	Local(time.Time) time.Time
}

// Explain says the finding in one sentence, in both languages. x is its
// indicator, as its framework has it.
func (f *Finding) Explain(x *indicator.Indicator, names Names) i18n.Text {
	fill := func(text string, in i18n.Lang) string {
		at := func(p string) string { return f.fill(strings.Trim(p, "{}"), names).In(in) }
		text = aside.ReplaceAllStringFunc(text, func(part string) string {
			if slices.ContainsFunc(place.FindAllString(part, -1), func(p string) bool { return at(p) == "" }) {
				return ""
			}
			return strings.Trim(part, "[]")
		})
		return place.ReplaceAllStringFunc(text, at)
	}
	return i18n.Text{VI: fill(x.Message.VI, i18n.VI), EN: fill(x.Message.EN, i18n.EN)}
}

// parts are the places of parties.
var parts = map[string]Part{"holder": Held, "sender": Sent, "returner": Returned, "receiver": Received, "hub": Routed, "breaker": Broke}

func (f *Finding) fill(name string, names Names) i18n.Text {
	switch name {
	case "count":
		return both(strconv.Itoa(f.Count))
	case "lost":
		return FormatWorkingTime(f.Lost)
	case "from":
		return both(names.Local(f.From).Format(minutes))
	case "to":
		return both(names.Local(f.To).Format(minutes))
	case "timer":
		return names.Timer(f.Timer)
	}
	var vi, en []string
	for _, p := range f.Parties {
		if part := parts[name]; part == "" || part == p.Part {
			t := names.Party(p)
			vi, en = append(vi, t.VI), append(en, t.EN)
		}
	}
	return i18n.Text{VI: strings.Join(vi, ", "), EN: strings.Join(en, ", ")}
}

// minutes is how people of the place write an instant.
const minutes = "02/01/2006 15:04"

func both(s string) i18n.Text { return i18n.Text{VI: s, EN: s} }

// FormatWorkingTime writes a working time in hours and minutes, cut to whole ones.
func FormatWorkingTime(d time.Duration) i18n.Text {
	h, m := int(d/time.Hour), int(d%time.Hour/time.Minute)
	switch {
	case m == 0:
		return i18n.Textf("%d giờ", "%d h", h)
	case h == 0:
		return i18n.Textf("%d phút", "%d min", m)
	}
	return i18n.Textf("%d giờ %d phút", "%d h %d min", h, m)
}

// ForeignSystem stands in for the register of a system whose cases are only observed,
// through its lists or its log. Units and people are called as it calls them. It is
// a [Register] and [Names].
type ForeignSystem struct {
	Hours      *calendar.Calendar
	Indicators *Framework // that observations can show
}

// Calendar implements [Register].
func (o ForeignSystem) Calendar(string) *calendar.Calendar { return o.Hours }

// CalendarAt implements [Register].
func (o ForeignSystem) CalendarAt(time.Time) *calendar.Calendar { return o.Hours }

// Organisation implements [Register]: nobody knows it.
func (o ForeignSystem) Organisation() *organisation.Timeline { return nil }

// Framework implements [Register].
func (o ForeignSystem) Framework(int64) *Framework { return o.Indicators }

// Timer implements [Names].
func (o ForeignSystem) Timer(string) i18n.Text { return i18n.Text{} }

// Local implements [Names].
func (o ForeignSystem) Local(t time.Time) time.Time { return o.Hours.Local(t) }

// Party implements [Names].
func (o ForeignSystem) Party(p Party) i18n.Text {
	if p.Officer == "" {
		return both(p.Unit)
	}
	return both(strings.Trim(p.Officer+", "+p.Unit, ", "))
}

// Traffic is how the cases of a district go between its people, units and
// divisions: the view of the organisation, where a finding is that of a case. Its
// memory is bounded by who occurs. The zero Traffic is ready.
//
//	var t Traffic
//	for each case {
//		t.Add(h) // its history
//	}
//	for _, d := range t.Units.Desks() {
//		fmt.Println(t.Units.Name(d.Unit), d.Swung, "of", d.Cases)
//	}
type Traffic struct{ Officers, Units, Divisions LevelTraffic }

// LevelTraffic is a survey of one level, with the names behind its numbers. Handovers
// count as passed when somebody forwarded or returned a case who was to work on
// it; a visit counts as idle when nothing new came to the case in it.
type LevelTraffic struct {
	Handovers
	members []member
	numbers map[string]UnitIndex
}

type member struct{ name, role string }

// Name is the id of a member.
func (g *LevelTraffic) Name(u UnitIndex) string { return g.members[u].name }

// Role is the role in which a member had a case first: whom to compare it with.
func (g *LevelTraffic) Role(u UnitIndex) string { return g.members[u].role }

// number is that of a member, a new one if need be.
func (g *LevelTraffic) number(name, role string) UnitIndex {
	u, known := g.numbers[name]
	if !known {
		if g.numbers == nil {
			g.numbers = map[string]UnitIndex{}
		}
		u = UnitIndex(len(g.members))
		g.numbers[name] = u
		g.members = append(g.members, member{name, role})
	}
	return u
}

// Add takes in the handovers of a case.
func (t *Traffic) Add(h *history.History) {
	for l, g := range []*LevelTraffic{&t.Officers, &t.Units, &t.Divisions} {
		holds := line(h.Holds[l])
		g.Begin()
		for i := range holds {
			if i > 0 && (holds[i-1].Seq == 1 || !holds.idle(i-1)) { // to open a case is work
				g.Work()
			}
			g.Enter(g.number(holds[i].Holder, h.Entries[holds[i].Seq-1].Holder.Role), holds[i].Route.IsDeflection())
		}
	}
}
