package procedure

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/gowebpki/jcs"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// The prefixes that separate the domains of the two hashes.
const (
	rulesHashDomain = "motcua-procedure-1\n"
	textsHashDomain = "motcua-wording-1\n"
)

func (m *Machine) computeHashes() {
	m.RulesHash = RulesHashOf(m.Canonical())
	m.TextsHash = TextsHashOf(m.Texts())
}

// RulesHashOf returns the rules hash of the procedure with the given canonical form.
func RulesHashOf(canonical []byte) string { return digest(rulesHashDomain, canonical) }

// TextsHashOf returns the texts hash of the procedure with the [Machine.Texts] given.
func TextsHashOf(texts []byte) string { return digest(textsHashDomain, texts) }

func digest(domain string, form []byte) string {
	sum := sha256.Sum256(append([]byte(domain), form...))
	return hex.EncodeToString(sum[:])
}

// Canonical returns the canonical form, whose hash is the rules hash. The package comment gives
// its grammar.
func (m *Machine) Canonical() []byte {
	o := compact(object{
		"language":  m.Language,
		"procedure": m.Name,
		"version":   m.Version,
		"roles":     mapSlice(m.Roles, func(r Named) string { return r.Name }),
		"documents": mapSlice(m.Documents, func(d Document) string { return d.Name }),
		"data":      objectOf(m.Fields, func(f Field) (string, any) { return f.Name, f.form() }),
		"clocks":    objectOf(m.Clocks, func(k *Clock) (string, any) { return k.Name, k.form() }),
		"open":      m.Open.form(),
		"states":    objectOf(m.States, func(s *State) (string, any) { return s.Name, s.form() }),
	})
	if m.Confidential {
		o["confidential"] = true
	}
	if p := m.LoopPolicy; p != nil {
		o["loop_policy"] = object{"at_most": p.AtMost}
	}
	return canonicalJSON(o)
}

func (f Field) form() object {
	return compact(object{"type": f.Type, "values": sortedSet(f.Values), "personal": f.Personal, "from_parent": f.FromParent, "search": f.Search})
}

func (k *Clock) form() object {
	return compact(object{
		"within":    mapSlice(k.Within.Limits, GuardedLimit.form),
		"starts":    k.Starts,
		"stops":     k.Stops,
		"paused_in": k.PausedIn,
		"warn_at":   mapSlice(k.WarnAt, Warning.form),
	})
}

func (s *State) form() object {
	return compact(object{
		"outcome":    s.Outcome,
		"owner":      s.Owner,
		"within":     mapSlice(s.Within.Limits, GuardedLimit.form), // a stated wait has none
		"waits_for":  s.WaitsFor,
		"task":       s.Task,
		"forward_to": s.ForwardTo,
		"warn_at":    mapSlice(s.WarnAt, Warning.form),
		"opens":      objectOf(s.Opens, func(c Child) (string, any) { return c.Name, c.form() }),
		"moves":      objectOf(s.Moves, func(m *Move) (string, any) { return m.Event, m.form() }),
	})
}

func (c Child) form() object {
	pair := func(p Pair) (string, any) { return p.To, p.From }
	o := compact(object{
		"procedure": c.Procedure,
		"at":        c.At,
		"silence":   c.Silence,
		"when":      c.When.source(),
		"with":      objectOf(c.With, pair),
		"returns":   objectOf(c.Returns, pair),
	})
	if c.IsOpinion() {
		o["follows"] = opinionTemplate
		o["within"] = c.Within.form()
	}
	return o
}

func (m *Move) form() object {
	o := compact(object{
		"not_by":  m.NotBy,
		"when":    m.When.source(),
		"needs":   mapSlice(m.Needs, Need.form),
		"at_most": m.AtMost,
		"issues":  m.Issues,
		"extends": objectOf(m.Extends, func(e Extension) (string, any) { return e.Clock, e.Limit.form() }),
	})
	if !slices.Equal(m.By, []string{ByHolder}) {
		o.set("by", m.By)
	}
	if m.After != nil {
		o["after"] = m.After.form()
	}
	if m.NoTakeBack {
		o["take_back"] = false
	}
	if m.Suspends != nil {
		o["suspends"] = m.Suspends.form()
	}
	if branches := mapSlice(m.Branches, Branch.form); len(branches) > 1 || len(branches[0]) > 0 {
		o["branches"] = branches
	}
	return o
}

func (b Branch) form() object {
	return compact(object{
		"when":       b.When.source(),
		"to":         b.To,
		"refuse":     !b.Refuse.IsZero(),
		"needs":      mapSlice(b.Needs, Need.form),
		"issues":     b.Issues,
		"sends_back": b.SendsBack,
	})
}

func (s *Suspension) form() any {
	if s.Reason.IsZero() {
		return s.Limit.form()
	}
	return true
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

func (l Limit) form() object {
	if l.Until != "" {
		return object{"until": l.Until}
	}
	if l.IsRest {
		return object{"rest": true}
	}
	o := object{"n": l.N, "unit": l.Unit.String()}
	o.set("of", l.Of)
	if l.CutOff != 0 {
		minutes := max(l.CutOff, 0)
		o["cut"] = fmt.Sprintf("%02d:%02d", minutes/60, minutes%60)
	}
	return o
}

func (l GuardedLimit) form() object {
	o := l.Limit.form()
	o.set("when", l.When.source())
	return o
}

func (w Warning) form() object {
	switch limit := (Limit{Limit: w.Limit}); {
	case w.Percent != 0:
		return object{"percent": w.Percent}
	case w.After:
		return object{"after": limit.form()}
	default:
		return object{"before": limit.form()}
	}
}

func (n Need) form() string {
	if n.Optional {
		return n.Name + "?"
	}
	return n.Name
}

// Texts returns the JSON object from path to text whose hash is the texts hash. Paths
// follow the compiled form: the title of an event is under events, and the texts of a move of
// everywhere are in each of its states.
func (m *Machine) Texts() []byte {
	o := object{}
	text := func(path string, t i18n.Text) { o.set(path, t.String()) }
	texts := func(path string, list []string) {
		for i, s := range list {
			o[indexPath(path, i)] = s
		}
	}
	o.set("code", m.Code)
	o.set("level", m.Level)
	text("title", m.Title)
	o.set("legal.decision", m.Legal.Decision)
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
	text("sector", m.Sector)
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
	m.Open.addTexts("open", text)
	if m.LoopPolicy != nil {
		text("loop_policy.refuse", m.LoopPolicy.Refuse)
	}
	for _, s := range m.States {
		path := "states." + s.Name
		if s.Title != s.Duty {
			text(path, s.Title)
		}
		text(path+".duty", s.Duty)
		text(path+".agency", s.Agency)
		text(path+".within", s.Within.Reason)
		o.set(path+".national_status", int(s.NationalStatus))
		for _, c := range s.Opens {
			o[path+".opens."+c.Name] = ""
		}
		for _, move := range s.Moves {
			move.addTexts(path+".moves."+move.Event, text)
		}
	}
	return canonicalJSON(o)
}

// addTexts passes the texts of a move, other than its title, to add.
func (m *Move) addTexts(path string, add func(string, i18n.Text)) {
	if m.Suspends != nil {
		add(path+".suspends", m.Suspends.Reason)
	}
	for i, b := range m.Branches {
		add(indexPath(path+".branches", i)+".refuse", b.Refuse)
	}
}

// object is a JSON object under construction.
type object map[string]any

// objectOf returns an object with one member for each item.
func objectOf[T any](list []T, member func(T) (key string, value any)) object {
	o := object{}
	for _, x := range list {
		key, value := member(x)
		o[key] = value
	}
	return o
}

// compact removes the members of o that have their default value, and returns o.
func compact(o object) object {
	maps.DeleteFunc(o, func(_ string, value any) bool { return isDefault(value) })
	return o
}

// set adds a member unless it has the default value.
func (o object) set(key string, value any) {
	if !isDefault(value) {
		o[key] = value
	}
}

// isDefault reports whether value is zero, false or empty.
func isDefault(value any) bool {
	v := reflect.ValueOf(value)
	if v.Kind() == reflect.Slice || v.Kind() == reflect.Map {
		return v.Len() == 0
	}
	return v.IsZero()
}

// canonicalJSON encodes o according to RFC 8785.
func canonicalJSON(o object) []byte {
	const failure = "procedure: the canonical form cannot be encoded as JSON: "
	b, err := json.Marshal(o)
	if err != nil {
		panic(failure + err.Error())
	}
	b, err = jcs.Transform(b)
	if err != nil {
		panic(failure + err.Error())
	}
	return b
}
