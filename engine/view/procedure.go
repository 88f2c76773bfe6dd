package view

import (
	"cmp"
	"fmt"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Procedure is a compiled procedure. States are in file order, and moves in the order of their
// events.
type Procedure struct {
	VersionRef
	Code       string              `json:"code,omitempty"`
	Title      i18n.Text           `json:"title"`
	Legal      Legal               `json:"legal"`
	Fee        *i18n.Text          `json:"fee,omitempty"`
	Roles      []Named             `json:"roles"`
	Documents  []ProcedureDocument `json:"documents"`
	Data       []ProcedureField    `json:"data"`
	Clocks     []ProcedureClock    `json:"clocks"`
	Open       Move                `json:"open"`
	LoopPolicy *LoopPolicy         `json:"loop_policy,omitempty"`
	States     []State             `json:"states"`

	machine *procedure.Machine
}

// Legal is the legal basis of a procedure. Unverified lists points that no jurist has
// confirmed.
type Legal struct {
	Basis      []string `json:"basis"`
	Source     string   `json:"source,omitempty"`
	Unverified []string `json:"unverified,omitempty"`
	// From and To bound the dates on which the rules apply to new cases.
	From *calendar.Date `json:"from,omitempty"`
	To   *calendar.Date `json:"to,omitempty"`
	// Differs gives, for each general rule, the reason why the procedure departs from it.
	Differs []Named `json:"differs,omitempty"`
}

// Named is a name with its title.
type Named struct {
	Name  string    `json:"name"`
	Title i18n.Text `json:"title"`
}

// ProcedureDocument is a document that can be handed in.
type ProcedureDocument struct {
	Named
	ResultOf []string `json:"result_of,omitempty"` // procedures, any of which produces it
}

// ProcedureField is a data field.
type ProcedureField struct {
	Named
	Type     string               `json:"type"`
	Values   []string             `json:"values,omitempty"`
	Titles   map[string]i18n.Text `json:"value_titles,omitempty"` // by value, where a value has one
	Personal bool                 `json:"personal"`
}

// valueList lists values with their titles.
func (f *ProcedureField) valueList(values []string, lang i18n.Lang) string {
	return joinMapped(values, ", ", func(v string) string {
		if t := f.Titles[v]; !t.IsZero() {
			return t.In(lang) + " (" + v + ")"
		}
		return v
	})
}

// ProcedureClock is a time limit of the whole case.
type ProcedureClock struct {
	Named
	Basis     []string  `json:"basis"`
	Allowance i18n.Text `json:"allowance"`
	Within    []Limit   `json:"within"`
	Starts    []string  `json:"starts"` // empty: when the case is opened
	Stops     []string  `json:"stops"`
	PausedIn  []string  `json:"paused_in"`
	WarnAt    []string  `json:"warn_at"`
}

// Limit is an allowance that applies under a condition.
type Limit struct {
	When  string `json:"when,omitempty"`
	Limit string `json:"limit"`
}

// LoopPolicy limits the returns between two units.
type LoopPolicy struct {
	AtMost int       `json:"at_most"`
	Refuse i18n.Text `json:"refuse"`
}

// State is a state of a procedure, with its owner, duty, allowance and moves.
type State struct {
	Named
	// NationalStatus is the status that the national portal shows for a case in this state.
	NationalStatus int `json:"national_status,omitempty"`

	Outcome   string            `json:"outcome,omitempty"` // set for a final state, which has none of the fields below
	Owner     string            `json:"owner,omitempty"`
	Duty      *i18n.Text        `json:"duty,omitempty"`
	WaitsFor  string            `json:"waits_for,omitempty"`
	Allowance *i18n.Text        `json:"allowance,omitempty"`
	Within    []Limit           `json:"within,omitempty"`
	WarnAt    []string          `json:"warn_at,omitempty"`
	ForwardTo []string          `json:"forward_to,omitempty"`
	Opens     []ChildDefinition `json:"opens,omitempty"`
	Moves     []Move            `json:"moves,omitempty"`
}

// ChildDefinition declares a child case that is opened on entering a state.
type ChildDefinition struct {
	Name      string            `json:"name"`
	Procedure string            `json:"procedure"`
	At        string            `json:"at,omitempty"`
	When      string            `json:"when,omitempty"`
	With      map[string]string `json:"with,omitempty"`
	Returns   map[string]string `json:"returns,omitempty"`

	when i18n.Text // When as text
}

// Move is a transition that an event triggers.
type Move struct {
	Event    string            `json:"event"`
	Title    i18n.Text         `json:"title"`
	By       []string          `json:"by,omitempty"` // empty: the move is automatic
	NotBy    []string          `json:"not_by,omitempty"`
	When     string            `json:"when,omitempty"`
	Needs    []string          `json:"needs,omitempty"`
	AtMost   int               `json:"at_most,omitempty"`
	After    *i18n.Text        `json:"after,omitempty"`
	Issues   []string          `json:"issues,omitempty"`
	Extends  map[string]string `json:"extends,omitempty"`
	Suspends *i18n.Text        `json:"suspends,omitempty"`
	Branches []Branch          `json:"branches"`

	// When and Extends, for Text.
	when       i18n.Text
	extensions []procedure.Extension
}

// Branch is the target of a move under a condition.
type Branch struct {
	When      string     `json:"when,omitempty"`
	To        string     `json:"to,omitempty"` // empty: the case stays, or the move is refused
	Refuse    *i18n.Text `json:"refuse,omitempty"`
	Needs     []string   `json:"needs,omitempty"`
	Issues    []string   `json:"issues,omitempty"`
	SendsBack bool       `json:"sends_back,omitempty"`

	when i18n.Text // When as text
}

// NewProcedure returns the document of a compiled procedure. d supplies the order of the file.
func NewProcedure(m *procedure.Machine, d *procedure.Definition) Procedure {
	p := Procedure{
		VersionRef: VersionRef{m.Name, m.Version, m.Identity, m.Wording}, Code: m.Code,
		Title: m.Title, Legal: newLegal(m.Legal), Fee: orNull(m.Fee),
		Roles: mapSlice(d.Roles, newNamed), Documents: []ProcedureDocument{},
		Data: []ProcedureField{}, Clocks: []ProcedureClock{}, States: []State{},
		Open: newMove(m, m.Open), machine: m,
	}
	p.Open.Title = m.Open.Title
	for _, f := range d.Documents {
		p.Documents = append(p.Documents, ProcedureDocument{Named{f.Name, f.Title}, f.ResultOf})
	}
	for _, f := range d.Data {
		p.Data = append(p.Data, ProcedureField{Named{f.Name, f.Title}, string(f.Type), f.Values, f.Titles, f.Personal})
	}
	for _, k := range d.Clocks {
		p.Clocks = append(p.Clocks, newProcedureClock(m.Clock(k.Name)))
	}
	if l := m.LoopPolicy; l != nil {
		p.LoopPolicy = &LoopPolicy{l.AtMost, l.Refuse}
	}
	for _, s := range d.States {
		p.States = append(p.States, newState(m, m.State(s.Name)))
	}
	return p
}

func newLegal(l procedure.Legal) Legal {
	return Legal{
		Basis: l.Basis, Source: l.Source, Unverified: l.Unverified,
		From: orNull(l.From), To: orNull(l.To), Differs: mapSlice(l.Differs, newNamed),
	}
}

func newNamed(n procedure.Named) Named { return Named(n) }

func newProcedureClock(k *procedure.Clock) ProcedureClock {
	return ProcedureClock{
		Named: Named{k.Name, k.Title}, Basis: k.Basis, Allowance: k.Within.Text(), Within: newLimits(k.Within),
		Starts: nonNil(k.Starts), Stops: nonNil(k.Stops), PausedIn: nonNil(k.PausedIn), WarnAt: mapSlice(k.WarnAt, formatWarning),
	}
}

func newState(m *procedure.Machine, s *procedure.State) State {
	v := State{Named: Named{s.Name, s.Title}, NationalStatus: int(s.NationalStatus), Outcome: string(s.Outcome)}
	if s.Final() {
		return v
	}
	v.Owner, v.Duty, v.WaitsFor = s.Owner, orNull(s.Duty), string(s.WaitsFor)
	v.Allowance, v.Within = orNull(s.Within.Text()), newLimits(s.Within)
	v.WarnAt, v.ForwardTo = mapSlice(s.WarnAt, formatWarning), s.ForwardTo
	for _, c := range s.Opens {
		v.Opens = append(v.Opens, ChildDefinition{
			c.Name, c.Procedure, c.At, guardSource(c.When), pairMap(c.With), pairMap(c.Returns), guardText(c.When),
		})
	}
	v.Moves = mapSlice(s.Moves, func(move *procedure.Move) Move { return newMove(m, move) })
	return v
}

func newMove(m *procedure.Machine, move *procedure.Move) Move {
	v := Move{
		Event: move.Event, Title: move.Title, By: move.By, NotBy: move.NotBy, When: guardSource(move.When),
		Needs: mapSlice(move.Needs, formatNeed), AtMost: move.AtMost, Issues: toStrings(move.Issues),
		when: guardText(move.When), extensions: move.Extends,
	}
	if e := m.Event(move.Event); e != nil {
		v.Title = e.Title
	}
	if move.After != nil {
		v.After = orNull(move.After.Text())
	}
	for _, e := range move.Extends {
		if v.Extends == nil {
			v.Extends = map[string]string{}
		}
		v.Extends[e.Clock] = e.Limit.String()
	}
	if s := move.Suspends; s != nil {
		v.Suspends = orNull(cmp.Or(s.Reason, s.Limit.Text()))
	}
	for _, b := range move.Branches {
		v.Branches = append(v.Branches, Branch{
			guardSource(b.When), b.To, orNull(b.Refuse), mapSlice(b.Needs, formatNeed), toStrings(b.Issues), b.SendsBack, guardText(b.When),
		})
	}
	return v
}

func newLimits(a procedure.Allowance) []Limit {
	var list []Limit
	for _, l := range a.Limits {
		list = append(list, Limit{guardSource(l.When), l.Limit.String()})
	}
	return list
}

func formatWarning(w procedure.Warning) string {
	switch {
	case w.Percent > 0:
		return fmt.Sprintf("%d%%", w.Percent)
	case w.After:
		return w.Limit.String() + " after"
	}
	return w.Limit.String() + " before"
}

func formatNeed(n procedure.Need) string { return n.Name + textIf(n.Optional, "?") }

func toStrings[T ~string](s []T) []string { return mapSlice(s, func(v T) string { return string(v) }) }

func guardSource(g *procedure.Guard) string {
	if g == nil {
		return ""
	}
	return g.Source
}

// guardText describes a guard, which may be nil.
func guardText(g *procedure.Guard) i18n.Text {
	if g == nil {
		return i18n.Text{}
	}
	return g.Text()
}

func pairMap(pairs []procedure.Pair) map[string]string {
	m := map[string]string{}
	for _, p := range pairs {
		m[p.To] = p.From
	}
	return m
}
