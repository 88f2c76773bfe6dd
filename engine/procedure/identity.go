package procedure

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/gowebpki/jcs"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// What the two hashes begin with, so that neither can be taken for another.
const (
	identityDomain = "motcua-procedure-1\n"
	wordingDomain  = "motcua-wording-1\n"
)

// seal computes the two hashes.
func (m *Machine) seal() {
	m.Identity = digest(identityDomain, m.Canonical())
	m.Wording = digest(wordingDomain, m.wordingForm())
}

func digest(domain string, form []byte) string {
	sum := sha256.Sum256(append([]byte(domain), form...))
	return hex.EncodeToString(sum[:])
}

// Canonical returns the canonical form, whose hash is the identity. The
// package comment has its grammar.
func (m *Machine) Canonical() []byte {
	o := object{}
	o.set("language", m.Language)
	o.set("procedure", m.Name)
	o.set("version", m.Version)
	o.set("roles", namesOf(m.Roles))
	var documents array
	for _, d := range m.Documents {
		documents = append(documents, d.Name)
	}
	o.set("documents", documents)
	data, clocks, states := object{}, object{}, object{}
	for _, f := range m.Fields {
		x := object{}
		x.set("type", string(f.Type))
		x.set("values", strs(sorted(f.Values)))
		x.set("personal", f.Personal)
		data[f.Name] = x
	}
	for _, k := range m.Clocks {
		x := object{}
		x.set("within", k.Within.form())
		x.set("starts", strs(k.Starts))
		x.set("stops", strs(k.Stops))
		x.set("paused_in", strs(k.PausedIn))
		x.set("warn_at", warningForms(k.WarnAt))
		clocks[k.Name] = x
	}
	for _, s := range m.States {
		states[s.Name] = s.form()
	}
	o.set("data", data)
	o.set("clocks", clocks)
	o.set("open", m.Open.form())
	if p := m.LoopPolicy; p != nil {
		o.set("loop_policy", object{"at_most": p.AtMost})
	}
	o.set("states", states)
	return encoded(o)
}

func (s *State) form() object {
	o, opens, moves := object{}, object{}, object{}
	o.set("outcome", string(s.Outcome))
	o.set("owner", s.Owner)
	o.set("within", s.Within.form())
	o.set("waits_for", string(s.WaitsFor))
	o.set("forward_to", strs(s.ForwardTo))
	o.set("warn_at", warningForms(s.WarnAt))
	for _, c := range s.Opens {
		x := object{}
		x.set("procedure", c.Procedure)
		x.set("at", c.At)
		x.set("when", c.When.source())
		x.set("with", pairForms(c.With))
		x.set("returns", pairForms(c.Returns))
		opens[c.Name] = x
	}
	for _, m := range s.Moves {
		moves[m.Event] = m.form()
	}
	o.set("opens", opens)
	o.set("moves", moves)
	return o
}

func (m *Move) form() object {
	o, extends := object{}, object{}
	if len(m.By) != 1 || m.By[0] != ByHolder {
		o.set("by", strs(m.By))
	}
	o.set("not_by", strs(m.NotBy))
	o.set("when", m.When.source())
	o.set("needs", needForms(m.Needs))
	o.set("at_most", m.AtMost)
	if m.After != nil {
		o["after"] = m.After.form()
	}
	o.set("issues", strs(m.Issues))
	for _, e := range m.Extends {
		extends[e.Clock] = e.Limit.form()
	}
	o.set("extends", extends)
	if s := m.Suspends; s != nil {
		if s.Reason.IsZero() {
			o["suspends"] = s.Limit.form()
		} else {
			o["suspends"] = true
		}
	}
	var branches array
	for _, b := range m.Branches {
		x := object{}
		x.set("when", b.When.source())
		x.set("to", b.To)
		x.set("refuse", !b.Refuse.IsZero())
		x.set("needs", needForms(b.Needs))
		x.set("issues", strs(b.Issues))
		x.set("sends_back", b.SendsBack)
		branches = append(branches, x)
	}
	if len(branches) > 1 || len(branches[0].(object)) > 0 {
		o["branches"] = branches
	}
	return o
}

func (t *Trigger) form() any {
	switch t.Kind {
	case TriggerExpiry:
		return "expiry"
	case TriggerExpiryOf:
		return object{"expiry_of": t.Clock}
	case TriggerAllChildren:
		return "all_children"
	case TriggerAnyChild:
		return "any_child"
	case TriggerSupplied:
		return "supplied"
	default:
		return t.Limit.form()
	}
}

// form of an allowance is empty for a stated one: its words are not identity,
// that it has no limit is.
func (a Allowance) form() array {
	var list array
	for _, l := range a.Limits {
		x := l.Limit.form()
		x.set("when", l.When.source())
		list = append(list, x)
	}
	return list
}

func (l Limit) form() object {
	if l.Until != "" {
		return object{"until": l.Until}
	}
	o := object{"n": l.N, "unit": l.Unit.String()}
	if l.CutOff != 0 {
		minutes := max(l.CutOff, 0)
		o["cut"] = fmt.Sprintf("%02d:%02d", minutes/60, minutes%60)
	}
	return o
}

func warningForms(warnings []Warning) array {
	var list array
	for _, w := range warnings {
		switch limit := (Limit{Limit: w.Limit}); {
		case w.Percent != 0:
			list = append(list, object{"percent": w.Percent})
		case w.After:
			list = append(list, object{"after": limit.form()})
		default:
			list = append(list, object{"before": limit.form()})
		}
	}
	return list
}

func pairForms(pairs []Pair) object {
	o := object{}
	for _, p := range pairs {
		o[p.To] = p.From
	}
	return o
}

func needForms(needs []Need) array {
	var list array
	for _, n := range needs {
		if n.Optional {
			n.Name += "?"
		}
		list = append(list, n.Name)
	}
	return list
}

func namesOf(list []Named) array {
	var names array
	for _, n := range list {
		names = append(names, n.Name)
	}
	return names
}

func strs[T ~string](words []T) array {
	var list array
	for _, w := range words {
		list = append(list, string(w))
	}
	return list
}

// source is the guard's text; a nil guard has none.
func (g *Guard) source() string {
	if g == nil {
		return ""
	}
	return g.Source
}

// wordingForm returns what people read, as one JSON object from path to text, whose
// hash is the wording. Paths are those of the compiled form: the title of an
// event stands under events, the words of everywhere in each state. A child has
// no words of its own; its path stands there with none, for its name is read.
func (m *Machine) wordingForm() []byte {
	o := object{}
	text := func(path string, t i18n.Text) { o.set(path, t.String()) }
	texts := func(path string, list []string) {
		for i, s := range list {
			o[nth(path, i)] = s
		}
	}
	o.set("code", m.Code)
	text("title", m.Title)
	texts("legal.basis", m.Legal.Basis)
	o.set("legal.source", m.Legal.Source)
	date := func(path string, d calendar.Date) {
		if d != 0 {
			o.set(path, d.String())
		}
	}
	date("legal.from", m.Legal.From)
	date("legal.to", m.Legal.To)
	texts("legal.unverified", m.Legal.Unverified)
	for _, d := range m.Legal.Differs {
		text("legal.differs."+d.Name, d.Title)
	}
	text("fee", m.Fee)
	for _, r := range m.Roles {
		text("roles."+r.Name, r.Title)
	}
	for _, d := range m.Documents {
		text("documents."+d.Name, d.Title)
		texts("documents."+d.Name+".result_of", d.ResultOf)
	}
	for _, f := range m.Fields {
		text("data."+f.Name, f.Title)
		for _, v := range f.Values {
			text("data."+f.Name+".values."+v, f.Titles[v])
		}
	}
	for _, k := range m.Clocks {
		text("clocks."+k.Name, k.Title)
		texts("clocks."+k.Name+".basis", k.Basis)
	}
	for _, e := range m.Events {
		text("events."+e.Name, e.Title)
	}
	text("open", m.Open.Title)
	m.Open.words("open", text)
	if m.LoopPolicy != nil {
		text("loop_policy.refuse", m.LoopPolicy.Refuse)
	}
	for _, s := range m.States {
		path := "states." + s.Name
		text(path, s.titleOf())
		text(path+".duty", s.Duty)
		text(path+".within", s.Within.Reason)
		o.set(path+".national_status", int(s.NationalStatus))
		for _, c := range s.Opens {
			o[path+".opens."+c.Name] = ""
		}
		for _, move := range s.Moves {
			move.words(path+".moves."+move.Event, text)
		}
	}
	return encoded(o)
}

// words gives the texts of a move beside its title.
func (m *Move) words(path string, text func(string, i18n.Text)) {
	if m.Suspends != nil {
		text(path+".suspends", m.Suspends.Reason)
	}
	for i, b := range m.Branches {
		text(path+".branches."+strconv.Itoa(i+1)+".refuse", b.Refuse)
	}
}

// object is a JSON object under construction, array a list; beside them the
// canonical form knows strings, integers and booleans.
type (
	object map[string]any
	array  []any
)

// set adds a member, unless the value is the default: empty, zero or false.
func (o object) set(key string, value any) {
	switch v := value.(type) {
	case string:
		if v == "" {
			return
		}
	case int:
		if v == 0 {
			return
		}
	case bool:
		if !v {
			return
		}
	case array:
		if len(v) == 0 {
			return
		}
	case object:
		if len(v) == 0 {
			return
		}
	}
	o[key] = value
}

// encoded writes the object as RFC 8785 wants it.
func encoded(o object) []byte {
	b, err := json.Marshal(o)
	if err == nil {
		b, err = jcs.Transform(b)
	}
	if err != nil {
		panic("procedure: the canonical form holds what JSON has not: " + err.Error())
	}
	return b
}
