package procedure

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// The expected values that C04 messages quote, in the form that the arguments of a fault have.
var (
	wantName      = i18n.T("a name of at most 64 lower-case letters, digits and _ (- in procedure names)").String()
	wantCount     = i18n.T("a whole number of at least 1").String()
	wantBasis     = i18n.T("a list of legal provisions").String()
	wantRoles     = i18n.T("at least one role").String()
	wantMove      = i18n.T("an open move with by, and with to or choose").String()
	wantStates    = i18n.T("1 to 64 states").String()
	wantMoves     = i18n.T("at most 32 moves").String()
	wantWarnings  = i18n.T("at most 64 warnings").String()
	wantChildren  = i18n.T("at most 64 child cases").String()
	wantSuppliers = i18n.T("at most 64 procedures").String()
	wantLimit     = i18n.T("a limit such as «5 working days»").String()
	wantShared    = i18n.T("the name of a clock or a step with a limit of its own").String()
	wantKind      = i18n.T("the same kind of unit as the limit, without a cut-off").String()
	wantAmount    = i18n.T("an amount of time such as «2 working days», without a cut-off").String()
	wantPublic    = i18n.T("a field that is not personal; personal values can always be searched").String()
	wantPerson    = i18n.T("a move that a person or a program makes").String()
	wantPercent   = i18n.T("1% to 100%, and not with months, years, same day or until").String()
	wantDateField = i18n.T("a field of type date or instant").String()
	wantWarnable  = i18n.T("a limit to warn about").String()
	wantSlug      = i18n.T("values in lower-case letters").String()
	wantStatus    = i18n.T("a national status code from 1 to 10").String()
	wantShare     = i18n.T("a share of the total: the only limit of a state, at most the sum of the steps, in a procedure with exactly one clock").String()
	wantOpener    = i18n.T("a role, applicant or parent").String()
)

// checkHeader checks the top-level keys and the declarations of roles, documents and fields.
func (c *compiler) checkHeader() {
	d := c.def
	switch d.Language {
	case 1:
	case 0:
		c.fault("C04", "language", "language", "1")
	default:
		c.fault("C01 language", "language", strconv.Itoa(d.Language))
	}
	switch {
	case c.isDerived:
	case strings.Contains(d.Name, opinionSeparator):
		c.fault("C10 derived", "procedure")
	default:
		c.checkSlug("procedure", d.Name, "-")
	}
	if d.Version < 1 {
		c.fault("C04", "version", "version", wantCount)
	}
	if d.Level != "" {
		checkOneOf(c, "level", d.Level, []string{"commune", "ministry", "province"})
	}
	c.checkTitle("title", d.Title)
	if len(d.Legal.Basis) == 0 {
		c.fault("C04", "legal.basis", "legal.basis", wantBasis)
	}
	if len(d.Roles) == 0 {
		c.fault("C04", "roles", "roles", wantRoles)
	}
	if d.Open == nil {
		c.fault("C04", "open", "open", wantMove)
	}
	if n := len(d.States); n == 0 || n > maxStates {
		c.fault("C04", "states", "states", wantStates)
	}
	for _, r := range d.Roles {
		c.checkTitle("roles."+r.Name, r.Title)
	}
	for _, p := range d.Documents {
		c.checkTitle("documents."+p.Name, p.Title)
		c.checkResultOf("documents."+p.Name+".result_of", p.ResultOf)
	}
	for _, f := range d.Data {
		c.checkFieldDef("data."+f.Name, f)
	}
	c.checkLoopPolicy()
	c.checkDiffers()
}

func (c *compiler) checkTitle(path string, t i18n.Text) {
	if t.VI == "" || t.EN == "" {
		c.fault("C05 untitled", path)
	}
}

func (c *compiler) checkResultOf(path string, names []string) {
	c.checkSet(path, names, func(at, name string) { c.checkSlug(at, name, "-") })
	if len(names) > maxSuppliers {
		c.fault("C04", path, "result_of", wantSuppliers)
	}
}

func (c *compiler) checkFieldDef(path string, f Field) {
	c.checkTitle(path+".title", f.Title)
	if !checkOneOf(c, path+".type", f.Type, fieldTypes) {
		return
	}
	if f.Search && f.Personal {
		c.fault("C04", path+".search", "search", wantPublic)
	}
	if (f.Type == Enum) != (len(f.Values) > 0) {
		c.fault("C04", path+".values", "values", wantSlug)
	}
	for i, v := range f.Values {
		if !isSlug(v, "_") {
			c.fault("C04", indexPath(path+".values", i), v, wantSlug)
		}
	}
	c.checkSet(path+".values", f.Values, nil)
}

// checkLoopPolicy checks that a loop policy is complete and has returns to count (C30).
func (c *compiler) checkLoopPolicy() {
	p := c.def.LoopPolicy
	if p == nil {
		return
	}
	readable := !c.isUnreadable("loop_policy.at_most") && !c.isUnreadable("loop_policy.refuse")
	if readable && (p.AtMost < 1 || p.Refuse.IsZero()) {
		c.fault("C30", "loop_policy")
		return
	}
	for _, m := range c.def.moves() {
		if m.sendsBack() {
			return
		}
	}
	c.fault("C30 unmarked", "loop_policy")
}

// checkSet reports repeated names in a set (C10) and calls check, if not nil, for each name.
func (c *compiler) checkSet(path string, names []string, check func(path, name string)) {
	for i, name := range names {
		at := itemPath(path, i, len(names))
		if check != nil {
			check(at, name)
		}
		if slices.Contains(names[:i], name) {
			c.fault("C10", at)
		}
	}
}

// checkOneOf reports whether value is among valid. If not, it records a C04 that lists them.
func checkOneOf[T ~string](c *compiler, path string, value T, valid []T) bool {
	ok := slices.Contains(valid, value)
	if !ok {
		c.fault("C04", path, string(value), strings.Join(toStrings(valid), ", "))
	}
	return ok
}

// checkSlug reports a name that is missing or is not a slug (C04).
func (c *compiler) checkSlug(path, name, sep string) {
	if !isSlug(name, sep) {
		c.fault("C04", path, cmp.Or(name, path), wantName)
	}
}

// isSlug reports whether name consists of words of lower-case letters and digits, joined by
// single separators, and begins with a letter.
func isSlug(name, sep string) bool {
	if name == "" || len(name) > maxName || name[0] < 'a' || name[0] > 'z' {
		return false
	}
	for _, word := range strings.Split(name, sep) {
		if word == "" || strings.Trim(word, "abcdefghijklmnopqrstuvwxyz0123456789") != "" {
			return false
		}
	}
	return true
}

// checkNames checks that every name is a slug, is not reserved and is unique in its namespace
// (C10). There are five namespaces: states with clocks, documents with fields, events, roles,
// and children.
func (c *compiler) checkNames() {
	d := c.def
	newNamespace := func() func(path, name string, reserved ...string) {
		var used []string
		return func(path, name string, reserved ...string) {
			if !strings.HasPrefix(path, "roles.") || !isRankOfBody(name) {
				c.checkSlug(path, name, "_")
			}
			if slices.Contains(reserved, name) {
				c.fault("C10 reserved", path)
			} else if slices.Contains(used, name) {
				c.fault("C10", path)
			}
			used = append(used, name)
		}
	}
	stateOrClock := newNamespace()
	need := newNamespace()
	role := newNamespace()
	child := newNamespace()
	for _, s := range d.States {
		stateOrClock("states."+s.Name, s.Name)
	}
	for _, k := range d.Clocks {
		stateOrClock("clocks."+k.Name, k.Name, VisitClock)
	}
	for _, p := range d.Documents {
		need("documents."+p.Name, p.Name, NeedReason, NeedLacks)
	}
	for _, f := range d.Data {
		need("data."+f.Name, f.Name, NeedReason, NeedLacks)
	}
	for _, r := range d.Roles {
		role("roles."+r.Name, r.Name, ByHolder, ByApplicant, ByParent, ByProgram)
	}
	childCount := 0
	for _, s := range d.States {
		event := newNamespace()
		for _, m := range s.Moves {
			event("states."+s.Name+".moves."+m.Event, m.Event, reservedEvents...)
		}
		for i, o := range s.Opens {
			childCount++
			isFirstInState := !slices.ContainsFunc(s.Opens[:i], func(other ChildDef) bool { return other.Name == o.Name })
			first := d.child(o.Name)
			if isFirstInState && first != &s.Opens[i] && first.Procedure == "" && o.Procedure == "" {
				continue // several states may ask for the same opinion
			}
			child("states."+s.Name+".opens."+o.Name, o.Name)
		}
	}
	event := newNamespace()
	for _, m := range d.Everywhere {
		event("everywhere."+m.Event, m.Event, reservedEvents...)
	}
	if childCount > maxChildren {
		c.fault("C04", "states", "opens", wantChildren)
	}
	c.checkEventTitles()
}

// checkEventTitles checks that each event has exactly one title in the whole file (C05).
func (c *compiler) checkEventTitles() {
	titled := map[string]bool{}
	for path, m := range c.def.moves() {
		if !m.Title.IsZero() && titled[m.Event] {
			c.fault("C05 titles", path+".title")
		}
		if !m.Title.IsZero() || c.isUnreadable(path+".title") {
			titled[m.Event] = true
		}
	}
	for path, m := range c.def.moves() {
		if !titled[m.Event] {
			c.fault("C05 untitled", path+".title")
			titled[m.Event] = true // report only its first move
		}
	}
	if c.def.Open != nil {
		c.checkTitle("open.title", c.def.Open.Title)
	}
}

// The functions below report a name that is not declared (C03).

func (c *compiler) checkStateName(path, name string) {
	if c.def.State(name) == nil {
		c.fault("C03 state", path, name)
	}
}

func (c *compiler) checkClockName(path, name string) {
	if c.def.clock(name) == nil {
		c.fault("C03 clock", path, name)
	}
}

// resolveField returns the field with this name, or nil after reporting it.
func (c *compiler) resolveField(path, name string) *Field {
	if f := c.def.field(name); f != nil {
		return f
	}
	c.fault("C03 field", path, name)
	return nil
}

func (c *compiler) checkRoleName(path, name string) {
	if findNamed(c.def.Roles, name) == nil {
		c.fault("C03 role", path, name)
	}
}

func (c *compiler) checkEventName(path, name string) {
	for _, m := range c.def.moves() {
		if m.Event == name {
			return
		}
	}
	if name != OpenEvent {
		c.fault("C03 event", path, name)
	}
}

// checkNeed reports whether name is a document or a field.
func (c *compiler) checkNeed(path, name string) bool {
	if !hasDocument(c.def.Documents, name) && c.def.field(name) == nil {
		c.fault("C03 need", path, name)
		return false
	}
	return true
}
