package source

import (
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Procedure reads and compiles a procedure. The machine is nil when some fault
// is not a warning; the definition is what could be read, never nil. file only
// names the file in faults.
//
// lookup returns the file of another procedure, which this one opens or whose
// result it needs, by its name; its error means that there is none. It is asked
// for slugs only, once for each name. A nil lookup knows no procedure.
func Procedure(file string, b []byte, lookup func(name string) ([]byte, error)) (*procedure.Machine, *procedure.Definition, Faults) {
	return Read(b).Compile(file, func(name string) *Parsed {
		if lookup == nil {
			return nil
		}
		other, err := lookup(name)
		if err != nil {
			return nil
		}
		return Read(other)
	})
}

// Parsed is the text of a procedure, read without looking at its meaning. It never
// changes, so a caller with many files may keep it and share it between goroutines.
type Parsed struct {
	// Definition is never nil; of a text that is no procedure it is empty.
	Definition *procedure.Definition

	reader      *reader
	isProcedure bool // reading got as far as the keys of a procedure
}

// Read parses the text of a procedure. Its faults are told by [Parsed.Compile].
func Read(b []byte) *Parsed {
	r, root := parseYAML("", b)
	p := &Parsed{Definition: &procedure.Definition{}, reader: r}
	switch {
	case root == nil:
	case root.kind != mapNode:
		r.expected(root, "", wantMap)
	case !slices.ContainsFunc(root.pairs, func(p pair) bool { return p.key.text == "open" || p.key.text == "states" }):
		r.expected(root, "", wantProcedure) // a district's file, say, has all keys wrong
	default:
		r.sections, p.isProcedure = sections, true
		procedureKeys(p.Definition).decode(r, root, "")
	}
	return p
}

// Compile is [Procedure] for texts that are parsed already. lookup returns nil for a
// procedure that it does not know.
func (p *Parsed) Compile(file string, lookup func(name string) *Parsed) (*procedure.Machine, *procedure.Definition, Faults) {
	r, d := p.reader, p.Definition
	faults := r.faultsOf(file)
	if !p.isProcedure {
		return nil, d, faults.sorted()
	}
	found := make([]procedure.Fault, 0, len(faults)+len(r.misspelt))
	for _, f := range faults {
		found = append(found, f.Fault)
	}
	for _, path := range r.misspelt {
		found = append(found, procedure.Fault{Code: "C04", Path: path})
	}
	others := &related{lookup: lookup, definitions: map[string]*procedure.Definition{}, broken: map[string]bool{}}
	m, more := procedure.Compile(d, others.find, found...)
	for _, f := range more {
		f.Hint = hintFor(d, f, others.broken)
		pos := r.positions.At(f.Path)
		faults = append(faults, Fault{File: file, Line: pos.Line, Col: pos.Col, Fault: f})
	}
	return m, d, faults.sorted()
}

// Parse reads a procedure without looking at its meaning. The definition is
// never nil; of a file that is no YAML it is empty.
func Parse(file string, b []byte) (*procedure.Definition, Positions, Faults) {
	p := Read(b)
	return p.Definition, p.reader.positions, p.reader.faultsOf(file).sorted()
}

// faultsOf are the faults of the text as those of a file that has it.
func (r *reader) faultsOf(file string) Faults {
	faults := slices.Clone(r.faults)
	for i := range faults {
		faults[i].File = file
	}
	return faults
}

// related finds the procedures that one names and reads each once.
type related struct {
	lookup      func(string) *Parsed
	definitions map[string]*procedure.Definition
	broken      map[string]bool // there, but with faults of its own
}

func (k *related) find(name string) *procedure.Definition {
	if d, known := k.definitions[name]; known {
		return d
	}
	k.definitions[name] = nil
	if !validProcedureName.MatchString(name) {
		return nil
	}
	switch p := k.lookup(name); {
	case p == nil:
	case p.reader.faults.ErrorCount() > 0:
		k.broken[name] = true
	default:
		k.definitions[name] = p.Definition
	}
	return k.definitions[name]
}

// validProcedureName matches the names that may be looked up as procedures, and so may become part of a file name.
var validProcedureName = regexp.MustCompile(`^[a-z][a-z0-9-]{0,63}$`)

// Past the bounds of the language one item more is read, so that the meaning
// can say that it is too many.
const (
	maxStatesRead = 65
	maxMovesRead  = 33
)

// procedureKeys are the keys at the top of a procedure.
func procedureKeys(d *procedure.Definition) mapping {
	return mapping{
		key("language", positiveInt(&d.Language)),
		key("procedure", word(&d.Name)),
		key("version", positiveInt(&d.Version)),
		key("code", str(&d.Code)),
		key("title", text(&d.Title)),
		key("legal", with(&d.Legal, (*reader).legal)),
		key("fee", text(&d.Fee)),
		key("roles", entries(&d.Roles, named)),
		key("documents", entries(&d.Documents, document)),
		key("data", entries(&d.Data, fieldKeys)),
		key("clocks", entries(&d.Clocks, clockKeys)),
		key("open", decodeFunc(func(r *reader, n *node, path string) {
			d.Open = &procedure.MoveDef{}
			moveKeys(d.Open, "").decode(r, n, path)
		})),
		key("everywhere", entriesUpTo(maxMovesRead, &d.Everywhere, everywhereKeys)),
		key("loop_policy", decodeFunc(func(r *reader, n *node, path string) {
			d.LoopPolicy = &procedure.LoopPolicy{}
			loopPolicyKeys(d.LoopPolicy).decode(r, n, path)
		})),
		key("states", entriesUpTo(maxStatesRead, &d.States, stateKeys)),
	}
}

// sections are the mappings of a procedure, to say in which of them a key belongs.
var sections = []section{
	{procedureKeys(&procedure.Definition{}), "đầu tệp", "the top of the file"},
	{legalKeys(&procedure.Legal{}), "legal", "legal"},
	{documentKeys(&procedure.Document{}), "một giấy tờ của documents", "a document"},
	{fieldKeys(&procedure.Field{}, ""), "một trường của data", "a field of data"},
	{clockKeys(&procedure.ClockDef{}, ""), "một thời hạn của clocks", "a clock"},
	{stateKeys(&procedure.StateDef{}, ""), "một trạng thái", "a state"},
	{moveKeys(&procedure.MoveDef{}, ""), "một bước chuyển", "a move"},
	{everywhereKeys(&procedure.MoveDef{}, ""), "một bước của everywhere", "a move of everywhere"},
	{branchKeys(&procedure.BranchDef{}), "một nhánh của choose", "a branch of choose"},
	{childKeys(&procedure.ChildDef{}, ""), "một hồ sơ con của opens", "a child of opens"},
	{loopPolicyKeys(&procedure.LoopPolicy{}), "loop_policy", "loop_policy"},
}

func legalKeys(l *procedure.Legal) mapping {
	return mapping{
		key("basis", strs(&l.Basis)),
		key("source", str(&l.Source)),
		key("from", date(&l.From)),
		key("to", date(&l.To)),
		key("unverified", strs(&l.Unverified)),
		key("differs", entries(&l.Differs, named)),
	}
}

func (r *reader) legal(n *node, path string) procedure.Legal {
	var l procedure.Legal
	legalKeys(&l).decode(r, n, path)
	if l.To != 0 && l.To < l.From && !r.hasFault(path, path+".to") {
		r.fault("C04", path+".to", "to", "ngày không trước from | a date not before from")
	}
	return l
}

// named reads what a name stands for: a role, or a rule of the law that does not hold.
func named(x *procedure.Named, name string) decoder {
	x.Name = name
	return text(&x.Title)
}

// document reads a title, alone or with where the paper comes from.
func document(d *procedure.Document, name string) decoder {
	d.Name = name
	return decodeFunc(func(r *reader, n *node, path string) {
		if n.kind == mapNode {
			documentKeys(d).decode(r, n, path)
		} else {
			d.Title = r.text(n, path)
		}
	})
}

func documentKeys(d *procedure.Document) mapping {
	return mapping{key("title", text(&d.Title)), key("result_of", words(&d.ResultOf))}
}

func fieldKeys(f *procedure.Field, name string) mapping {
	f.Name = name
	return mapping{
		key("type", word(&f.Type)),
		key("values", decodeFunc(func(r *reader, n *node, path string) { f.Values, f.Titles = r.enumValues(n, path) })),
		key("personal", boolean(&f.Personal)),
		key("title", text(&f.Title)),
	}
}

// enumValues reads the members of an enumeration: each with a title or, in a list, without.
func (r *reader) enumValues(n *node, path string) (values []string, titles map[string]i18n.Text) {
	switch n.kind {
	case listNode:
		return r.names(n, path), nil
	case mapNode:
		var list []procedure.Named
		entries(&list, named).decode(r, n, path)
		titles = map[string]i18n.Text{}
		for _, v := range list {
			values, titles[v.Name] = append(values, v.Name), v.Title
		}
		return values, titles
	}
	r.expected(n, path, wantList)
	return nil, nil
}

func clockKeys(k *procedure.ClockDef, name string) mapping {
	k.Name = name
	return mapping{
		key("title", text(&k.Title)),
		key("basis", strs(&k.Basis)),
		key("within", allowance(&k.Within, wantLimit)),
		key("starts", words(&k.Starts)),
		key("stops", words(&k.Stops)),
		key("paused_in", words(&k.PausedIn)),
		key("warn_at", with(&k.WarnAt, (*reader).warnings)),
	}
}

func loopPolicyKeys(p *procedure.LoopPolicy) mapping {
	return mapping{key("at_most", positiveInt(&p.AtMost)), key("refuse", text(&p.Refuse))}
}

func stateKeys(s *procedure.StateDef, name string) mapping {
	s.Name = name
	return mapping{
		key("title", text(&s.Title)),
		key("owner", word(&s.Owner)),
		key("duty", text(&s.Duty)),
		key("waits_for", word(&s.WaitsFor)),
		key("within", allowance(&s.Within, wantReason)),
		key("warn_at", with(&s.WarnAt, (*reader).warnings)),
		key("forward_to", words(&s.ForwardTo)),
		key("opens", entries(&s.Opens, childKeys)),
		key("moves", entriesUpTo(maxMovesRead, &s.Moves, moveKeys)),
		key("outcome", word(&s.Outcome)),
		key("national_status", positiveInt(&s.NationalStatus)),
	}
}

func childKeys(c *procedure.ChildDef, name string) mapping {
	c.Name = name
	return mapping{
		key("procedure", word(&c.Procedure)),
		key("at", word(&c.At)),
		key("when", guard(&c.When)),
		key("with", with(&c.With, (*reader).pairs)),
		key("returns", with(&c.Returns, (*reader).pairs)),
	}
}

// pairs reads name -> name.
func (r *reader) pairs(n *node, path string) []procedure.Pair {
	var list []procedure.Pair
	r.entries(n, path, func(name string, v *node, at string) {
		if from := r.name(v, at); from != "" {
			list = append(list, procedure.Pair{To: name, From: from})
		}
	})
	return list
}

func moveKeys(m *procedure.MoveDef, event string) mapping {
	m.Event = event
	return mapping{
		key("title", text(&m.Title)),
		key("by", words(&m.By)),
		key("not_by", words(&m.NotBy)),
		key("when", guard(&m.When)),
		key("needs", with(&m.Needs, (*reader).needs)),
		key("at_most", positiveInt(&m.AtMost)),
		key("after", with(&m.After, (*reader).trigger)),
		key("issues", with(&m.Issues, (*reader).issues)),
		key("sends_back", boolean(&m.SendsBack)),
		key("extends", with(&m.Extends, (*reader).extensions)),
		key("suspends", with(&m.Suspends, (*reader).suspension)),
		key("to", word(&m.To)),
		key("choose", with(&m.Choose, (*reader).branches)),
	}
}

// everywhereKeys is a move from all states, but for some.
func everywhereKeys(m *procedure.MoveDef, event string) mapping {
	return append(moveKeys(m, event), key("except", words(&m.Except)))
}

func (r *reader) branches(n *node, path string) []procedure.BranchDef {
	if n.kind != listNode {
		r.expected(n, path, wantBranches)
		return nil
	}
	list := make([]procedure.BranchDef, len(n.items))
	for i, v := range n.items {
		branchKeys(&list[i]).decode(r, v, indexPath(path, i))
	}
	return list
}

func branchKeys(b *procedure.BranchDef) mapping {
	return mapping{
		key("when", guard(&b.When)),
		key("needs", with(&b.Needs, (*reader).needs)),
		key("issues", with(&b.Issues, (*reader).issues)),
		key("sends_back", boolean(&b.SendsBack)),
		key("refuse", text(&b.Refuse)),
		key("to", word(&b.To)),
	}
}

// needs reads names, a trailing ? marking those that may be left out.
func (r *reader) needs(n *node, path string) []procedure.Need {
	var list []procedure.Need
	for _, s := range r.names(n, path) {
		name, optional := strings.CutSuffix(s, "?")
		list = append(list, procedure.Need{Name: name, Optional: optional})
	}
	return list
}

func (r *reader) issues(n *node, path string) []procedure.IssuedDocument {
	var list []procedure.IssuedDocument
	for _, s := range r.names(n, path) {
		list = append(list, procedure.IssuedDocument(s))
	}
	return list
}

// guard reads a condition; whether it compiles is a question of meaning.
func (r *reader) guard(n *node, path string) string {
	return strings.TrimSpace(r.str(n, path, wantGuard))
}

func (r *reader) extensions(n *node, path string) []procedure.Extension {
	var list []procedure.Extension
	r.entries(n, path, func(clock string, v *node, at string) {
		if l, ok := r.limit(v, at, wantLimit); ok {
			list = append(list, procedure.Extension{Clock: clock, Limit: l})
		}
	})
	return list
}

func (r *reader) suspension(n *node, path string) *procedure.Suspension {
	if isProse(n) {
		return &procedure.Suspension{Reason: r.text(n, path)}
	}
	l, ok := r.limit(n, path, wantReason)
	if !ok {
		return nil
	}
	return &procedure.Suspension{Limit: l}
}

// trigger reads what an automatic move waits for.
func (r *reader) trigger(n *node, path string) *procedure.Trigger {
	clock, named := strings.CutPrefix(n.text, "expiry of ")
	switch {
	case n.kind != textNode:
	case n.text == "expiry":
		return &procedure.Trigger{Kind: procedure.TriggerExpiry}
	case n.text == "all children":
		return &procedure.Trigger{Kind: procedure.TriggerAllChildren}
	case n.text == "any child":
		return &procedure.Trigger{Kind: procedure.TriggerAnyChild}
	case n.text == "supplied":
		return &procedure.Trigger{Kind: procedure.TriggerSupplied}
	case named && len(clock) <= maxName:
		return &procedure.Trigger{Kind: procedure.TriggerExpiryOf, Clock: clock}
	}
	l, ok := r.limit(n, path, wantTrigger)
	if !ok {
		return nil
	}
	return &procedure.Trigger{Kind: procedure.TriggerLimit, Limit: l}
}
