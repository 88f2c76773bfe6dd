package source

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// Procedure parses and compiles b, the contents of a procedure's YAML file. It returns the compiled state machine, the
// parsed definition, and all errors and warnings. The machine is nil if the file has an error. The definition is never
// nil, and holds whatever could be read. The file name is used only in diagnostics.
//
// A procedure can refer to other procedures, to open child cases or to use their results. lookup returns the YAML file
// of such a procedure, and any error means that the procedure does not exist. lookup is called at most once for each
// name, and only with valid procedure names. If lookup is nil, no other procedure is found.
func Procedure(
	file string, b []byte, lookup func(name string) ([]byte, error),
) (*procedure.Machine, *procedure.Definition, Diagnostics) {
	return Read(b).Compile(file, parsing(lookup))
}

// Lint is like [Procedure], but adds warnings for the author of a short-form file. It warns if a case is opened without
// asking for the applicant's name (C74), and if one person could both examine and decide a case (C75). Both may be
// deliberate, so [Procedure] does not repeat these warnings on every load. They are not added if the file has errors.
//
// Lint takes the file for a new version, and so also reports the errors of [Parsed.CheckNew].
func Lint(
	file string, b []byte, lookup func(name string) ([]byte, error),
) (*procedure.Machine, *procedure.Definition, Diagnostics) {
	parsed := Read(b)
	machine, def, diags := parsed.Compile(file, parsing(lookup))
	if refused := parsed.CheckNew(file); len(refused) > 0 {
		return nil, def, append(diags, refused...).sorted()
	}
	if machine == nil || parsed.short == nil {
		return machine, def, diags
	}

	for _, trap := range parsed.short.traps {
		diags = append(diags, parsed.locate(file, trap))
	}
	return machine, def, diags.sorted()
}

// parsing wraps lookup, which returns a procedure's YAML file, in a function that returns the parsed file. That
// function returns nil if lookup is nil or fails.
func parsing(lookup func(name string) ([]byte, error)) func(name string) *Parsed {
	return func(name string) *Parsed {
		if lookup == nil {
			return nil
		}
		other, err := lookup(name)
		if err != nil {
			return nil
		}
		return Read(other)
	}
}

// Parsed is a procedure file that has been parsed by [Read] but not compiled. It is immutable, so callers may cache it
// and share it between goroutines.
type Parsed struct {
	// Definition holds what could be read from the file. It is never nil, but is empty if the file is not a procedure.
	Definition *procedure.Definition

	reader      *reader
	isProcedure bool       // whether Definition is complete enough to compile
	short       *shortForm // set only if the file is in the short form and was expanded
}

// Read parses a procedure's YAML file without compiling it. A file in the short form, which lists only steps, is
// expanded into a full state machine unless it has errors. Read never returns nil; errors in the file are reported by
// [Parsed.Compile].
func Read(b []byte) *Parsed {
	r, root := parseYAML("", b)
	parsed := &Parsed{Definition: &procedure.Definition{}, reader: r}
	if root == nil {
		return parsed
	}

	// Recognise each form by either of its two keys, so that the author is told if the other key is missing.
	switch {
	case root.kind != mapNode:
		r.expected(root, "", wantMap)
	case root.hasKey("follows", "steps"): // the short form
		r.sections = shortSections
		parsed.short = r.readShort(root, parsed.Definition)
		parsed.isProcedure = parsed.short != nil
	case root.hasKey("open", "states"): // the long form
		r.sections = sections
		parsed.isProcedure = true
		procedureKeys(parsed.Definition).decode(r, root, "")
		resolveShared(parsed.Definition) // readShort does this itself, after the expansion
	default:
		r.expected(root, "", wantProcedure) // give one error, not one for each key, if this is another kind of file
	}
	return parsed
}

// Compile compiles the parsed file, and returns the same results as [Procedure]. The file name is used only in
// diagnostics.
//
// lookup returns the parsed file of another procedure that p refers to, or nil if that procedure is unknown. lookup
// itself may be nil only if p refers to no other procedure.
func (p *Parsed) Compile(
	file string, lookup func(name string) *Parsed,
) (*procedure.Machine, *procedure.Definition, Diagnostics) {
	def := p.Definition
	diags := p.reader.diagnosticsOf(file)
	if !p.isProcedure { // diags already says why there is nothing to compile
		return nil, def, diags.sorted()
	}

	// Pass the parser's diagnostics to the compiler, so that it reports nothing more at the same paths. Also pass the
	// correct name of each misspelt key, so that the key is not reported as missing too.
	readDiagnostics := make([]procedure.Diagnostic, 0, len(diags)+len(p.reader.misspelt))
	for _, f := range diags {
		readDiagnostics = append(readDiagnostics, f.Diagnostic)
	}
	for _, path := range p.reader.misspelt {
		readDiagnostics = append(readDiagnostics, procedure.Diagnostic{Code: "C04", Path: path})
	}

	others := &related{lookup: lookup, definitions: map[string]*procedure.Definition{}, broken: map[string]bool{}}
	machine, compileDiagnostics := procedure.Compile(def, others.find, readDiagnostics...)
	if copies := copiedTimerLimits(def); len(copies) > 0 {
		machine = nil
		compileDiagnostics = append(compileDiagnostics, copies...)
	}

	for _, f := range compileDiagnostics {
		// A file that lists only steps automatically gets a document for the draft result. Do not warn that the
		// applicant cannot see this document (C71), because the author cannot change that. The same goes for the states
		// that start its timer (C76).
		isTemplatesDraft := f.Code == "C71" && f.Args[0] == procedure.Draft
		if p.short != nil && (isTemplatesDraft || f.Code == "C76") {
			continue
		}

		f.Hint = cmp.Or(f.Hint, hintFor(def, f, others.broken))
		if p.short != nil { // translate the path in the expanded procedure to a path in the file
			f.Path = p.short.origin(f.Path)
		}
		diags = append(diags, p.locate(file, f))
	}
	return machine, def, diags.sorted()
}

// locate adds to f the name of the file, and the line and column of f.Path.
func (p *Parsed) locate(file string, f procedure.Diagnostic) Diagnostic {
	pos := p.reader.positions.At(f.Path)
	return Diagnostic{File: file, Line: pos.Line, Col: pos.Col, Diagnostic: p.reader.withCause(f)}
}

// Parse parses a procedure's YAML file without compiling it. It returns the definition, the line and column of each
// key, and the problems found while parsing. The definition is never nil, but is empty if the file is not a procedure.
// The file name is used only in diagnostics.
func Parse(file string, b []byte) (*procedure.Definition, Positions, Diagnostics) {
	p := Read(b)
	return p.Definition, p.reader.positions, p.reader.diagnosticsOf(file).sorted()
}

// diagnosticsOf returns a copy of r's diagnostics with their File field set to file.
func (r *reader) diagnosticsOf(file string) Diagnostics {
	diags := slices.Clone(r.diagnostics)
	for i := range diags {
		diags[i].File = file
	}
	return diags
}

// related looks up the other procedures that a procedure refers to, and caches the results for one compilation.
type related struct {
	lookup      func(string) *Parsed
	definitions map[string]*procedure.Definition
	broken      map[string]bool // names whose file was found but has errors
}

// find returns the definition of the named procedure, parsed but not compiled. It returns nil if the name is invalid or
// unknown, or if the file has errors. Each name is looked up only once.
func (r *related) find(name string) *procedure.Definition {
	if def, known := r.definitions[name]; known {
		return def
	}

	r.definitions[name] = nil                  // cache failures too
	if !validProcedureName.MatchString(name) { // lookup may build a file path from name, so reject names such as "../x"
		return nil
	}

	parsed := r.lookup(name)
	if parsed == nil {
		return nil
	}
	if parsed.reader.diagnostics.ErrorCount() > 0 {
		r.broken[name] = true // lets the hint distinguish an invalid procedure from an unknown one
		return nil
	}

	r.definitions[name] = parsed.Definition
	return parsed.Definition
}

// validProcedureName matches the names that may be passed to a caller's lookup function. The pattern is strict because
// the name may become part of a file path.
var validProcedureName = regexp.MustCompile(`^[a-z][a-z0-9-]{0,63}$`)

// The parser reads at most this many states, and this many transitions in each state. Each number is one more than the
// language allows, so that the compiler can report that there are too many.
const (
	maxStatesRead      = 65
	maxTransitionsRead = 33
)

// headerKeys returns the top-level YAML keys that every procedure file may have, whether it lists states (the long
// form) or only steps (the short form). Decoding the keys fills in d.
func headerKeys(d *procedure.Definition) mapping {
	return mapping{
		key("language", positiveInt(&d.Language)),
		key("procedure", word(&d.Name)),
		key("version", positiveInt(&d.Version)),
		key("code", with(&d.Code, (*reader).codes)),
		key("level", word(&d.Level)),
		key("title", text(&d.Title)),
		key("sector", text(&d.Sector)),
		key("legal", with(&d.Legal, (*reader).legal)),
		key("fee", with(&d.Fee, (*reader).fee)),
		key("confidential", boolean(&d.Confidential)),
		key("internal", boolean(&d.Internal)),
		key("classes", entries(&d.Classes, named)),
		key("roles", entries(&d.Roles, named)),
		key("documents", entries(&d.Documents, document)),
		key("data", entries(&d.Data, fieldKeys)),
		key("loop_policy", decodeFunc(func(r *reader, n *node, path string) {
			d.LoopPolicy = &procedure.LoopPolicy{}
			loopPolicyKeys(d.LoopPolicy).decode(r, n, path)
		})),
	}
}

// procedureKeys returns the top-level YAML keys of a procedure file in the long form, which spells out every state and
// transition. Decoding the keys fills in d.
func procedureKeys(d *procedure.Definition) mapping {
	return append(headerKeys(d),
		key("timers", entries(&d.Timers, timerKeys)),
		key("open", decodeFunc(func(r *reader, n *node, path string) {
			d.Open = &procedure.TransitionDef{}
			transitionKeys(d.Open, "").decode(r, n, path)
		})),
		key("everywhere", entriesUpTo(maxTransitionsRead, &d.Everywhere, everywhereKeys)),
		key("states", entriesUpTo(maxStatesRead, &d.States, stateKeys)),
	)
}

// sections lists the parts of a long-form procedure file, each with the keys that it allows. When a key is in the wrong
// place, the error's hint uses this list to say where the key belongs.
var sections = []section{
	{procedureKeys(&procedure.Definition{}), i18n.T("section::the top of the file")},
	{legalKeys(&procedure.Legal{}), i18n.Verbatim("legal")},
	{documentKeys(&procedure.Document{}), i18n.T("section::a document")},
	{fieldKeys(&procedure.Field{}, ""), i18n.T("section::a field under data")},
	{timerKeys(&procedure.TimerDef{}, ""), i18n.T("section::a timer")},
	{stateKeys(&procedure.StateDef{}, ""), i18n.T("section::a state")},
	{transitionKeys(&procedure.TransitionDef{}, ""), i18n.T("section::a transition")},
	{everywhereKeys(&procedure.TransitionDef{}, ""), i18n.T("section::a transition under everywhere")},
	{branchKeys(&procedure.BranchDef{}), i18n.T("section::a branch of choose")},
	{childKeys(&procedure.ChildDef{}, ""), i18n.T("section::a child case under opens")},
	{loopPolicyKeys(&procedure.LoopPolicy{}), i18n.Verbatim("loop_policy")},
	{officeStepKeys(&procedure.OfficeStepDef{}, ""), i18n.T("section::a step at another office")},
}

// shortSections lists the parts of a short-form procedure file, each with the keys that it allows. When a key is in the
// wrong place, the error's hint uses this list to say where the key belongs.
var shortSections = []section{
	{(&shortForm{def: &procedure.Definition{}}).keys(), i18n.T("section::the top of the file")},
	{new(shortForm).stepKeys(&step{}, ""), i18n.T("section::a step")},
	{longFormOnlyKeys(), i18n.T("section::the long form of a procedure file, into which the short form expands")},
	sections[1],  // legal
	sections[2],  // a document
	sections[3],  // a field
	sections[10], // loop_policy
}

// longFormOnlyKeys returns keys that are valid in a long-form procedure file, such as "states", but not in a short-form
// file. The result is only for hints in error messages, and must not be used to decode.
func longFormOnlyKeys() mapping {
	var def procedure.Definition
	topLevel := procedureKeys(&def)[len(headerKeys(&def)):]
	return slices.Concat(topLevel, mapping{key("transitions", nil), key("opens", nil)})
}

func legalKeys(l *procedure.Legal) mapping {
	return mapping{
		key("basis", strs(&l.Basis)),
		key("decision", str(&l.Decision)),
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
	if l.To != 0 && l.To < l.From && !r.hasDiagnostic(path, path+".to") {
		r.addError("C04", path+".to", "to", i18n.T("an end date no earlier than the start date (the key from)").String())
	}
	return l
}

// named sets x.Name to name, and returns a decoder for x.Title. It handles YAML entries of the form "name: title", such
// as roles and the values of an enum.
func named(x *procedure.Named, name string) decoder {
	x.Name = name
	return text(&x.Title)
}

// document sets d.Name to name, and returns a decoder for the rest of the document's declaration. The YAML value may be
// just a title, or a map with the keys of [documentKeys].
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
	return mapping{
		key("title", text(&d.Title)),
		key("help", text(&d.Help)),
		key("result_of", words(&d.ResultOf)),
		key("accept", with(&d.Accept, (*reader).fileTypes)),
		key("max_size", with(&d.MaxSize, (*reader).size)),
	}
}

func fieldKeys(f *procedure.Field, name string) mapping {
	f.Name = name
	return mapping{
		key("type", word(&f.Type)),
		key("values", decodeFunc(func(r *reader, n *node, path string) {
			f.Values, f.Titles = r.enumValues(n, path)
		})),
		key("personal", decodeFunc(func(r *reader, n *node, path string) {
			f.Personal = r.boolean(n, path)
			f.NotPersonal = !f.Personal
		})),
		key("search", boolean(&f.Search)),
		key("by", word(&f.By)),
		key("min", with(&f.Min, (*reader).bound)),
		key("max", with(&f.Max, (*reader).bound)),
		key("pattern", with(&f.Pattern, (*reader).pattern)),
		key("computed", guard(&f.Computed)),
		key("of", with(&f.Columns, (*reader).columns)),
		key("optional", boolean(&f.Optional)),
		key("title", text(&f.Title)),
		key("help", text(&f.Help)),
	}
}

// columns reads the key "of" of a list, which declares either one value or a map of columns. The key "type" tells them
// apart, even if misspelt, unless its value is a map and so declares a column of that name.
func (r *reader) columns(n *node, path string) (columns []procedure.Field) {
	isType := func(p pair) bool {
		return p.value.kind != mapNode && (p.key.text == "type" || nearest(p.key.text, []string{"type"}) != "")
	}
	if slices.ContainsFunc(n.pairs, isType) {
		var value procedure.Field
		fieldKeys(&value, "").decode(r, n, path)
		return []procedure.Field{value}
	}
	entries(&columns, fieldKeys).decode(r, n, path)
	return columns
}

// enumValues reads the allowed values of an enum field. n is either a list of names or a map from name to title. For a
// list, titles is nil.
func (r *reader) enumValues(n *node, path string) (values []string, titles map[string]i18n.Text) {
	if n.kind == listNode {
		return r.names(n, path), nil
	}
	if n.kind != mapNode {
		r.expected(n, path, wantList)
		return nil, nil
	}

	var members []procedure.Named
	entries(&members, named).decode(r, n, path)

	titles = map[string]i18n.Text{}
	for _, member := range members {
		values = append(values, member.Name)
		titles[member.Name] = member.Title
	}
	return values, titles
}

func timerKeys(k *procedure.TimerDef, name string) mapping {
	k.Name = name
	return mapping{
		key("title", text(&k.Title)),
		key("basis", strs(&k.Basis)),
		key("within", budget(&k.Within, wantLimit)),
		key("not_counting", with(&k.Within.NotCounting, (*reader).leftOut)),
		key("due_at", only("midnight", &k.Ending.AtMidnight)),
		key("roll_forward", only("true", &k.Ending.RollsForward)),
		key("starts", words(&k.Starts)),
		key("restarts", words(&k.Restarts)),
		key("stops", words(&k.Stops)),
		key("paused_in", words(&k.PausedIn)),
		key("warn_at", with(&k.WarnAt, (*reader).warnings)),
		key("deadline", decodeFunc(func(r *reader, n *node, path string) { k.IsPeriod = !r.boolean(n, path) })),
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
		key("at", word(&s.At)),
		key("steps", entriesUpTo(maxStatesRead, &s.Steps, officeStepKeys)),
		key("waits_for", word(&s.WaitsFor)),
		key("agency", text(&s.Agency)),
		key("task", word(&s.Task)),
		key("attempts", positiveInt(&s.Attempts)),
		key("retry_after", with(&s.RetryAfter, (*reader).delay)),
		key("within", budget(&s.Within, wantReason)),
		key("not_counting", with(&s.Within.NotCounting, (*reader).leftOut)),
		key("warn_at", with(&s.WarnAt, (*reader).warnings)),
		key("forward_to", words(&s.ForwardTo)),
		key("opens", entries(&s.Opens, childKeys)),
		key("transitions", entriesUpTo(maxTransitionsRead, &s.Transitions, transitionKeys)),
		key("outcome", word(&s.Outcome)),
		key("national_status", positiveInt(&s.NationalStatus)),
	}
}

func officeStepKeys(s *procedure.OfficeStepDef, name string) mapping {
	s.Name = name
	return mapping{
		key("title", text(&s.Title)),
		key("owner", word(&s.Owner)),
		key("duty", text(&s.Duty)),
		key("within", budget(&s.Within, wantLimit)),
		key("needs", with(&s.Needs, (*reader).needs)),
		key("decides", boolean(&s.Decides)),
	}
}

func childKeys(c *procedure.ChildDef, name string) mapping {
	c.Name = name
	return mapping{
		key("for_each", word(&c.ForEach)),
		key("procedure", word(&c.Procedure)),
		key("at", word(&c.At)),
		key("within", budget(&c.Within, wantLimit)),
		key("warn_at", with(&c.WarnAt, (*reader).warnings)),
		key("silence", word(&c.Silence)),
		key("when", guard(&c.When)),
		key("with", with(&c.With, (*reader).pairs)),
		key("returns", with(&c.Returns, (*reader).pairs)),
	}
}

// pairs reads a YAML map that says which values are copied between a parent case and its child. Each key names the
// destination. Each value names the source, or is the constant true.
func (r *reader) pairs(n *node, path string) []procedure.Pair {
	var list []procedure.Pair
	r.entries(n, path, func(name string, v *node, at string) {
		if v.kind == boolNode && v.text == procedure.PassesTrue {
			list = append(list, procedure.Pair{To: name, From: v.text})
		} else if from := r.name(v, at); from != "" {
			list = append(list, procedure.Pair{To: name, From: from})
		}
	})
	return list
}

func transitionKeys(m *procedure.TransitionDef, event string) mapping {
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
		key("take_back", decodeFunc(func(r *reader, n *node, path string) { m.NoTakeBack = !r.boolean(n, path) })),
		key("extends", with(&m.Extends, (*reader).extensions)),
		key("suspends", with(&m.Suspends, (*reader).suspension)),
		key("to", word(&m.To)),
		key("choose", with(&m.Choose, (*reader).branches)),
	}
}

// everywhereKeys returns the YAML keys of a transition that is available in all states. These are the usual keys of a
// transition plus "except", which lists the states to exclude.
func everywhereKeys(m *procedure.TransitionDef, event string) mapping {
	return append(transitionKeys(m, event), key("except", words(&m.Except)))
}

func (r *reader) branches(n *node, path string) []procedure.BranchDef {
	if n.kind != listNode {
		r.expected(n, path, wantBranches)
		return nil
	}

	list := make([]procedure.BranchDef, len(n.items))
	for i, item := range n.items {
		branchKeys(&list[i]).decode(r, item, indexPath(path, i))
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

// needs reads the names of the documents and fields that a transition asks for. A trailing "?" marks a name as
// optional.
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

// guard reads the text of a condition, which is a CEL expression. The compiler checks the expression later.
func (r *reader) guard(n *node, path string) string {
	return strings.TrimSpace(r.str(n, path, wantGuard))
}

func (r *reader) extensions(n *node, path string) []procedure.Extension {
	var list []procedure.Extension
	r.entries(n, path, func(timer string, v *node, at string) {
		if l, ok := r.limit(v, at, wantLimit); ok {
			list = append(list, procedure.Extension{Timer: timer, Limit: l})
		}
	})
	return list
}

// suspension reads the "suspends" key of a transition that suspends a case. The value is either the time limit of the
// suspension, or a sentence that explains why it has no limit. If the limit is invalid, suspension records an error and
// returns nil.
func (r *reader) suspension(n *node, path string) *procedure.Suspension {
	if isProse(n) {
		return &procedure.Suspension{Reason: r.text(n, path)}
	}

	limit, ok := r.limit(n, path, wantReason)
	if !ok {
		return nil
	}
	return &procedure.Suspension{Limit: limit}
}

// trigger reads the "after" key, which says when an automatic transition fires. The value is a keyword, such as
// "expiry", or a time limit, such as "3 days". If the value is invalid, trigger records an error and returns nil.
func (r *reader) trigger(n *node, path string) *procedure.Trigger {
	if n.kind == textNode {
		timer, namesTimer := strings.CutPrefix(n.text, "expiry of ")
		period, isPeriod := parsePeriod(n.text)
		switch {
		case isPeriod:
			return &procedure.Trigger{Kind: procedure.TriggerEvery, Limit: sla.Limit{Limit: period}}
		case n.text == "expiry":
			return &procedure.Trigger{Kind: procedure.TriggerExpiry}
		case n.text == "all children":
			return &procedure.Trigger{Kind: procedure.TriggerAllChildren}
		case n.text == "any child":
			return &procedure.Trigger{Kind: procedure.TriggerAnyChild}
		case n.text == "supplied":
			return &procedure.Trigger{Kind: procedure.TriggerSupplied}
		case n.text == "failure":
			return &procedure.Trigger{Kind: procedure.TriggerFailure}
		case namesTimer && len(timer) <= maxName: // a longer name is reported as invalid below
			return &procedure.Trigger{Kind: procedure.TriggerExpiryOf, Timer: timer}
		}
	}

	limit, ok := r.limit(n, path, wantTrigger)
	if !ok {
		return nil
	}
	return &procedure.Trigger{Kind: procedure.TriggerLimit, Limit: limit}
}
