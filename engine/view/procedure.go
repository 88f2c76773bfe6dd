package view

import (
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Procedure is a procedure as its file says it, checked. States stand in the order of
// the file, moves in the order of their events.
type Procedure struct {
	Procedure  string              `json:"procedure"`
	Version    int                 `json:"version"`
	Identity   string              `json:"identity"`
	Wording    string              `json:"wording"`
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

// Legal is what the procedure rests on. Unverified is what no jurist has confirmed.
type Legal struct {
	Basis      []string `json:"basis"`
	Source     string   `json:"source,omitempty"`
	Unverified []string `json:"unverified,omitempty"`
	// From and To are the dates between which the rules hold for new cases.
	From *calendar.Date `json:"from,omitempty"`
	To   *calendar.Date `json:"to,omitempty"`
	// Differs says, by rule, why the procedure departs from it.
	Differs []Named `json:"differs,omitempty"`
}

// Named is a name with its title.
type Named struct {
	Name  string    `json:"name"`
	Title i18n.Text `json:"title"`
}

// ProcedureDocument is a document that is handed in.
type ProcedureDocument struct {
	Named
	ResultOf []string `json:"result_of,omitempty"` // procedures, any of which gives it
}

// ProcedureField is a value that is asked for.
type ProcedureField struct {
	Named
	Type     string               `json:"type"`
	Values   []string             `json:"values,omitempty"`
	Titles   map[string]i18n.Text `json:"value_titles,omitempty"` // of those that have one
	Personal bool                 `json:"personal"`
}

// valueList lists values with their titles.
func (f *ProcedureField) valueList(values []string, lang i18n.Lang) string {
	list := slices.Clone(values)
	for i, v := range list {
		if t := f.Titles[v]; !t.IsZero() {
			list[i] = t.In(lang) + " (" + v + ")"
		}
	}
	return strings.Join(list, ", ")
}

// ProcedureClock is a time limit of the whole case.
type ProcedureClock struct {
	Named
	Basis     []string  `json:"basis"`
	Allowance i18n.Text `json:"allowance"`
	Within    []Limit   `json:"within"`
	Starts    []string  `json:"starts"` // empty: the opening
	Stops     []string  `json:"stops"`
	PausedIn  []string  `json:"paused_in"`
	WarnAt    []string  `json:"warn_at"`
}

// Limit is an allowance under a condition.
type Limit struct {
	When  string `json:"when,omitempty"`
	Limit string `json:"limit"`
}

// LoopPolicy bounds returns between two units.
type LoopPolicy struct {
	AtMost int       `json:"at_most"`
	Refuse i18n.Text `json:"refuse"`
}

// State is a state: who holds the case there, what they owe, by when, and the ways on.
type State struct {
	Named
	// NationalStatus is what the national portal shows of a case here.
	NationalStatus int `json:"national_status,omitempty"`

	Outcome   string            `json:"outcome,omitempty"` // of a final state, which has nothing below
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

// ChildDefinition is a case that is opened on entering a state.
type ChildDefinition struct {
	Name      string            `json:"name"`
	Procedure string            `json:"procedure"`
	At        string            `json:"at,omitempty"`
	When      string            `json:"when,omitempty"`
	With      map[string]string `json:"with,omitempty"`
	Returns   map[string]string `json:"returns,omitempty"`

	when i18n.Text // for people
}

// Move is a way on.
type Move struct {
	Event    string            `json:"event"`
	Title    i18n.Text         `json:"title"`
	By       []string          `json:"by,omitempty"` // empty: the move takes itself
	NotBy    []string          `json:"not_by,omitempty"`
	When     string            `json:"when,omitempty"`
	Needs    []string          `json:"needs,omitempty"`
	AtMost   int               `json:"at_most,omitempty"`
	After    *i18n.Text        `json:"after,omitempty"`
	Issues   []string          `json:"issues,omitempty"`
	Extends  map[string]string `json:"extends,omitempty"`
	Suspends *i18n.Text        `json:"suspends,omitempty"`
	Branches []Branch          `json:"branches"`

	// When and Extends, for people.
	when       i18n.Text
	extensions []procedure.Extension
}

// Branch is where a move leads under a condition.
type Branch struct {
	When      string     `json:"when,omitempty"`
	To        string     `json:"to,omitempty"` // empty: stays, or refuses
	Refuse    *i18n.Text `json:"refuse,omitempty"`
	Needs     []string   `json:"needs,omitempty"`
	Issues    []string   `json:"issues,omitempty"`
	SendsBack bool       `json:"sends_back,omitempty"`

	when i18n.Text // for people
}

// NewProcedure shows a compiled procedure. The definition
// gives the order of the file.
func NewProcedure(m *procedure.Machine, d *procedure.Definition) Procedure {
	p := Procedure{
		Procedure: m.Name, Version: m.Version, Identity: m.Identity, Wording: m.Wording, Code: m.Code,
		Title: m.Title, Legal: newLegal(m.Legal), Fee: textOrNull(m.Fee),
		Roles: showNames(d.Roles), Documents: []ProcedureDocument{},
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
	shown := Legal{Basis: l.Basis, Source: l.Source, Unverified: l.Unverified}
	if l.From != 0 {
		shown.From = &l.From
	}
	if l.To != 0 {
		shown.To = &l.To
	}
	for _, d := range l.Differs {
		shown.Differs = append(shown.Differs, Named(d))
	}
	return shown
}

func showNames(names []procedure.Named) []Named {
	list := []Named{}
	for _, n := range names {
		list = append(list, Named(n))
	}
	return list
}

func newProcedureClock(k *procedure.Clock) ProcedureClock {
	return ProcedureClock{
		Named: Named{k.Name, k.Title}, Basis: k.Basis, Allowance: k.Within.Text(), Within: newLimits(k.Within),
		Starts: nonNil(k.Starts), Stops: nonNil(k.Stops), PausedIn: nonNil(k.PausedIn), WarnAt: formatWarnings(k.WarnAt),
	}
}

func newState(m *procedure.Machine, s *procedure.State) State {
	shown := State{Named: Named{s.Name, s.Title}, NationalStatus: int(s.NationalStatus), Outcome: string(s.Outcome)}
	if s.Final() {
		return shown
	}
	shown.Owner, shown.Duty, shown.WaitsFor = s.Owner, textOrNull(s.Duty), string(s.WaitsFor)
	shown.Allowance, shown.Within = textOrNull(s.Within.Text()), newLimits(s.Within)
	shown.WarnAt, shown.ForwardTo = formatWarnings(s.WarnAt), s.ForwardTo
	for _, c := range s.Opens {
		shown.Opens = append(shown.Opens, ChildDefinition{c.Name, c.Procedure, c.At, guardSource(c.When), pairMap(c.With), pairMap(c.Returns), guardText(c.When)})
	}
	for _, move := range s.Moves {
		shown.Moves = append(shown.Moves, newMove(m, move))
	}
	return shown
}

func newMove(m *procedure.Machine, move *procedure.Move) Move {
	shown := Move{
		Event: move.Event, Title: move.Title, By: move.By, NotBy: move.NotBy, When: guardSource(move.When),
		Needs: formatNeeds(move.Needs), AtMost: move.AtMost, Issues: toStrings(move.Issues), when: guardText(move.When), extensions: move.Extends,
	}
	if e := m.Event(move.Event); e != nil {
		shown.Title = e.Title
	}
	if move.After != nil {
		shown.After = textOrNull(move.After.Text())
	}
	for _, e := range move.Extends {
		if shown.Extends == nil {
			shown.Extends = map[string]string{}
		}
		shown.Extends[e.Clock] = e.Limit.String()
	}
	if s := move.Suspends; s != nil {
		shown.Suspends = textOrNull(s.Reason)
		if s.Reason.IsZero() {
			shown.Suspends = textOrNull(s.Limit.Text())
		}
	}
	for _, b := range move.Branches {
		shown.Branches = append(shown.Branches, Branch{
			guardSource(b.When), b.To, textOrNull(b.Refuse), formatNeeds(b.Needs), toStrings(b.Issues), b.SendsBack, guardText(b.When),
		})
	}
	return shown
}

func newLimits(a procedure.Allowance) []Limit {
	var list []Limit
	for _, l := range a.Limits {
		list = append(list, Limit{guardSource(l.When), l.Limit.String()})
	}
	return list
}

func formatWarnings(warnings []procedure.Warning) []string {
	list := []string{}
	for _, w := range warnings {
		switch {
		case w.Percent > 0:
			list = append(list, fmt.Sprintf("%d%%", w.Percent))
		case w.After:
			list = append(list, w.Limit.String()+" after")
		default:
			list = append(list, w.Limit.String()+" before")
		}
	}
	return list
}

func formatNeeds(needs []procedure.Need) []string {
	var list []string
	for _, n := range needs {
		if n.Optional {
			list = append(list, n.Name+"?")
		} else {
			list = append(list, n.Name)
		}
	}
	return list
}

func toStrings[T ~string](words []T) []string {
	var list []string
	for _, w := range words {
		list = append(list, string(w))
	}
	return list
}

func guardSource(g *procedure.Guard) string {
	if g == nil {
		return ""
	}
	return g.Source
}

// guardText is a guard in words.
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

func textOrNull(t i18n.Text) *i18n.Text {
	if t.IsZero() {
		return nil
	}
	return &t
}
