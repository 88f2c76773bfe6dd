package procedure

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// Descriptions of valid values, which complete the message of error C04: "... is not a valid value here; expected ...".
// They are strings of the form "Vietnamese | English", because Diagnostic.Args holds strings.
var (
	wantName        = i18n.T("a name of at most 64 lower-case letters, digits and _ (- in procedure names)").String()
	wantCount       = i18n.T("a whole number of at least 1").String()
	wantBasis       = i18n.T("a list of legal provisions").String()
	wantRoles       = i18n.T("at least one role").String()
	wantTransition  = i18n.T("an opening transition that has the key by, and either to or choose").String()
	wantStates      = i18n.T("1 to 64 states").String()
	wantTransitions = i18n.T("at most 32 transitions").String()
	wantWarnings    = i18n.T("at most 64 warnings").String()
	wantChildren    = i18n.T("at most 64 child cases").String()
	wantSuppliers   = i18n.T("at most 64 procedures").String()
	wantLimit       = i18n.T("a limit such as “5 working days”").String()
	wantShared      = i18n.T("the name of a step with a limit of its own").String()
	wantKind        = i18n.T("an extension in the same kind of unit as the time limit, without a cut-off").String()
	wantAmount      = i18n.T("an amount of time such as “2 working days”, without a cut-off").String()
	wantPublic      = i18n.T("the key search only on a field that is not personal, because personal fields are always searchable").String()
	wantNoDistrict  = i18n.T("the key personal only on a field whose type is not district").String()
	wantPerson      = i18n.T("a transition that a person or a program takes, not an automatic one").String()
	wantPercent     = i18n.T("a percentage from 1% to 100%, which works only if the time limit does not use “months”, “years”, “same day” or “until”").String()
	wantDateField   = i18n.T("a field of type date or instant").String()
	wantWarnable    = i18n.T("the key warn_at only on a state or timer that has a due date").String()
	wantSlug        = i18n.T("values in lower-case letters").String()
	wantStatus      = i18n.T("a national status code from 1 to 10").String()
	wantShare       = i18n.T("a share such as “40 of 80 working hours”, whose first number is above zero and no greater than the second").String()
	wantOwnLimit    = i18n.T("a limit such as “5 working days”, because the procedure has no total to share; a total needs exactly one timer under “timers” that sets a due date, with a limit that does not use “until”, “from” or “before”").String()
	wantOpener      = i18n.T("the name of a role, “applicant” or “parent”").String()
)

// checkHeader validates the top-level keys of a procedure file, such as its name, version and title. It also validates
// the declarations of classes, roles, documents and fields.
func (c *compiler) checkHeader() {
	def := c.def

	switch def.Language {
	case 1: // the only version of the file format
	case 0: // the key is missing
		c.addError("C04", "language", "language", "1")
	default:
		c.addError("C01 language", "language", strconv.Itoa(def.Language))
	}

	switch {
	case c.isDerived: // a generated child procedure, whose name is built from names that were already checked
	case strings.Contains(def.Name, requestSeparator): // such names are reserved for generated child procedures
		c.addError("C10 derived", "procedure")
	default:
		c.checkSlug("procedure", def.Name, "-")
	}

	if def.Version < 1 {
		c.addError("C04", "version", "version", wantCount)
	}
	if def.Level != "" { // the key is optional
		c.checkOneOf("level", def.Level, []string{"commune", "ministry", "province"})
	}
	c.checkTitle("title", def.Title)

	if len(def.Legal.Basis) == 0 {
		c.addError("C04", "legal.basis", "legal.basis", wantBasis)
	}
	if len(def.Roles) == 0 {
		c.addError("C04", "roles", "roles", wantRoles)
	}
	if def.Open == nil {
		c.addError("C04", "open", "open", wantTransition)
	}
	if len(def.States) == 0 || len(def.States) > maxStates {
		c.addError("C04", "states", "states", wantStates)
	}

	for _, class := range def.Classes {
		c.checkTitle("classes."+class.Name, class.Title)
	}
	for _, role := range def.Roles {
		c.checkTitle("roles."+role.Name, role.Title)
	}
	for _, doc := range def.Documents {
		c.checkTitle("documents."+doc.Name, doc.Title)
		c.checkResultOf("documents."+doc.Name+".result_of", doc.ResultOf)
		c.checkFiles("documents."+doc.Name, &doc)
	}
	for _, field := range def.Data {
		c.checkFieldDef("data."+field.Name, field)
	}

	c.checkLoopPolicy()
	c.checkDiffers()
}

func (c *compiler) checkTitle(path string, t i18n.Text) {
	if t.VI == "" || t.EN == "" {
		c.addError("C05 untitled", path)
	}
}

// checkResultOf validates a document's "result_of" key, which lists the names of the procedures that issue the
// document.
func (c *compiler) checkResultOf(path string, names []string) {
	c.checkSet(path, names, func(at, name string) { c.checkSlug(at, name, "-") })
	if len(names) > maxSuppliers {
		c.addError("C04", path, "result_of", wantSuppliers)
	}
}

// checkFieldDef validates the declaration of a data field: its title, type, input constraints and enum values. An Enum
// field must list values, and a field of any other type must not.
func (c *compiler) checkFieldDef(path string, field Field) {
	c.checkTitle(path+".title", field.Title)
	if !c.checkOneOf(path+".type", field.Type, fieldTypes) {
		return // the remaining checks depend on the type
	}
	if field.Optional || (field.Type != List && len(field.Columns) > 0) {
		c.addError("C104 key", path)
	}
	if field.Type == List {
		c.checkList(path, &field)
		return
	}

	c.checkFieldInput(path, &field)

	if field.Search && field.Personal { // personal values are always searchable, so the key is redundant
		c.addError("C04", path+".search", "search", wantPublic)
	}

	// A field that holds a district can decide where a child case is opened. The journal would reveal that district, so
	// the value cannot be kept private.
	if field.Type == District && field.Personal {
		c.addError("C04", path+".personal", "personal", wantNoDistrict)
	}

	isEnum := field.Type == Enum
	hasValues := len(field.Values) > 0
	if isEnum != hasValues {
		c.addError("C04", path+".values", "values", wantSlug)
	}

	for i, value := range field.Values {
		if !isSlug(value, "_") {
			c.addError("C04", indexPath(path+".values", i), value, wantSlug)
		}
	}
	c.checkSet(path+".values", field.Values, nil)
}

// checkLoopPolicy validates the optional "loop_policy" key, which limits how often a case may be sent back between two
// units. It reports error C30 if the policy lacks its maximum or its refusal message, or if no transition sends a case
// back.
func (c *compiler) checkLoopPolicy() {
	policy := c.def.LoopPolicy
	if policy == nil {
		return
	}

	// A value that the parser could not read is also zero, but the parser has already reported it.
	isReadable := !c.isUnreadable("loop_policy.at_most") && !c.isUnreadable("loop_policy.refuse")
	isIncomplete := policy.AtMost < 1 || policy.Refuse.IsZero()
	if isReadable && isIncomplete {
		c.addError("C30", "loop_policy")
		return
	}

	for _, transition := range c.def.transitions() {
		if transition.sendsBack() {
			return
		}
	}
	c.addError("C30 unmarked", "loop_policy")
}

// checkSet validates a list of names that must not contain duplicates, and reports error C10 for each duplicate. The
// optional callback is called with each name and that name's path in the file.
func (c *compiler) checkSet(path string, names []string, check func(path, name string)) {
	for i, name := range names {
		at := itemPath(path, i, len(names))
		if check != nil {
			check(at, name)
		}
		if slices.Contains(names[:i], name) {
			c.addError("C10", at)
		}
	}
}

// checkOneOf reports whether a value is one of the valid values. If not, it records error C04 at path, with a message
// that lists them.
func (c *compiler) checkOneOf[T ~string](path string, value T, valid []T) bool {
	ok := slices.Contains(valid, value)
	if !ok {
		c.addError("C04", path, string(value), strings.Join(toStrings(valid), ", "))
	}
	return ok
}

// checkSlug records error C04 at path unless name is a valid identifier: lower-case words joined by sep, such as
// "send_back". See isSlug.
func (c *compiler) checkSlug(path, name, sep string) {
	if !isSlug(name, sep) {
		c.addError("C04", path, cmp.Or(name, path), wantName)
	}
}

// isSlug reports whether name is a valid identifier in a procedure file, such as "send_back" when sep is "_". The name
// must consist of words of lower-case letters and digits, joined by single separators. It must begin with a letter and
// have at most maxName bytes.
func isSlug(name, sep string) bool {
	if name == "" || len(name) > maxName {
		return false
	}
	if name[0] < 'a' || name[0] > 'z' {
		return false
	}

	for word := range strings.SplitSeq(name, sep) {
		if word == "" || strings.Trim(word, "abcdefghijklmnopqrstuvwxyz0123456789") != "" {
			return false
		}
	}
	return true
}

// checkNames checks that every name declared in a procedure is well formed (error C04), and is neither reserved nor a
// duplicate (error C10). It also checks the number of child cases and the titles of events.
//
// States and timers share a namespace, because a state can refer to the time limit of either by name. Documents and
// fields share a namespace, because a transition's "needs" lists both. Classes, roles and child cases each have their
// own. An event name must be unique only within its state, or within the "everywhere" list.
func (c *compiler) checkNames() {
	def := c.def

	// Reserve the keywords that can appear in place of a declared name, because they would be ambiguous. For example,
	// no role may be called "applicant".
	statesAndTimers := &namespace{compiler: c}
	for _, state := range def.States {
		statesAndTimers.declare("states."+state.Name, state.Name)
	}
	for _, timer := range def.Timers {
		statesAndTimers.declare("timers."+timer.Name, timer.Name, sla.StepTimer)
	}

	// Documents and fields become keys in a command's input, so they must not collide with the built-in keys.
	needs := &namespace{compiler: c}
	declareKey := func(path, name string) {
		if IsReservedKey(name) {
			c.addError("C10 key", path)
			return
		}
		needs.declare(path, name)
	}
	for _, doc := range def.Documents {
		declareKey("documents."+doc.Name, doc.Name)
	}
	for _, field := range def.Data {
		declareKey("data."+field.Name, field.Name)
	}

	classes := &namespace{compiler: c}
	for _, class := range def.Classes {
		classes.declare("classes."+class.Name, class.Name)
	}

	roles := &namespace{compiler: c}
	for _, role := range def.Roles {
		roles.declare("roles."+role.Name, role.Name, ByAssignee, ByApplicant, ByParent, ByProgram)
	}

	// The name of a child case must be unique in the whole procedure, because a guard refers to a child without naming
	// its state. The exception is that several states may ask another office for the same opinion.
	children := &namespace{compiler: c}
	childCount := 0
	for _, state := range def.States {
		c.checkEventNames("states."+state.Name+".transitions.", state.Transitions)
		for i, child := range state.Opens {
			childCount++
			if !def.repeatsOpinion(state.Opens, i) {
				children.declare("states."+state.Name+".opens."+child.Name, child.Name)
			}
		}
	}
	// A state with an "at" key sends work to another office, in a child case that is named after the state. No declared
	// child may have that name.
	for _, state := range def.States {
		if state.At != "" && slices.Contains(children.used, state.Name) {
			c.addError("C10", "states."+state.Name+".at")
		}
	}
	c.checkEventNames("everywhere.", def.Everywhere)

	if childCount > maxChildren {
		c.addError("C04", "states", "opens", wantChildren)
	}
	c.checkEventTitles()
}

// checkEventNames checks that the event names in one list of transitions are well formed, unique and not reserved. The
// prefix parameter is the path of the list in the file, including a final dot.
func (c *compiler) checkEventNames(prefix string, transitions []TransitionDef) {
	events := &namespace{compiler: c}
	for _, transition := range transitions {
		events.declare(prefix+transition.Event, transition.Event, reservedEvents...)
	}
}

// repeatsOpinion reports whether a child case legitimately has the same name as one that an earlier state opens. That
// is allowed only if both ask another office for its opinion. Such children have an empty Procedure field.
//
// opens lists the children that one state opens, and opens[i] is the child to test.
func (d *Definition) repeatsOpinion(opens []ChildDef, i int) bool {
	child := &opens[i]
	hasSameName := func(other ChildDef) bool { return other.Name == child.Name }
	if slices.ContainsFunc(opens[:i], hasSameName) {
		return false
	}

	first := d.child(child.Name)
	areOpinions := first.Procedure == "" && child.Procedure == ""
	return first != child && areOpinions
}

// namespace collects names that must differ from each other.
type namespace struct {
	compiler *compiler
	used     []string
}

// declare adds name to the namespace. It records an error at path if the name is malformed (C04), or if it is reserved
// or already declared (C10).
func (n *namespace) declare(path, name string, reserved ...string) {
	// Exempt roles of the form rank@body, such as "head@tax", because checkSlug would reject the "@".
	isRankRole := strings.HasPrefix(path, "roles.") && isRankOfBody(name)
	if !isRankRole {
		n.compiler.checkSlug(path, name, "_")
	}

	switch {
	case slices.Contains(reserved, name):
		n.compiler.addError("C10 reserved", path)
	case slices.Contains(n.used, name):
		n.compiler.addError("C10", path)
	}
	n.used = append(n.used, name)
}

// checkEventTitles reports error C05 for an event that has no title, or more than one. Several transitions can have the
// same event name, and exactly one of them must give the title.
func (c *compiler) checkEventTitles() {
	titled := map[string]bool{}
	for path, transition := range c.def.transitions() {
		hasTitle := !transition.Title.IsZero()
		if hasTitle && titled[transition.Event] {
			c.addError("C05 titles", path+".title")
		}
		// The parser has already reported a title that it could not read, so do not also report the title as missing.
		if hasTitle || c.isUnreadable(path+".title") {
			titled[transition.Event] = true
		}
	}

	for path, transition := range c.def.transitions() {
		if !titled[transition.Event] {
			c.addError("C05 untitled", path+".title")
			titled[transition.Event] = true // report each event only once
		}
	}

	// The loops above skip the transition that opens a case, which always needs its own title. If that transition is
	// missing, checkHeader reports it.
	if c.def.Open != nil {
		c.checkTitle("open.title", c.def.Open.Title)
	}
}

// The functions below record error C03 if a name is not declared in the procedure.

func (c *compiler) checkStateName(path, name string) {
	if c.def.State(name) == nil {
		c.addError("C03 state", path, name)
	}
}

func (c *compiler) checkTimerName(path, name string) {
	if c.def.timer(name) == nil {
		c.addError("C03 timer", path, name)
	}
}

// resolveField returns the declared field with the given name. If there is none, it records error C03 at path and
// returns nil.
func (c *compiler) resolveField(path, name string) *Field {
	if f := c.def.field(name); f != nil {
		return f
	}
	c.addError("C03 field", path, name)
	return nil
}

func (c *compiler) checkRoleName(path, name string) {
	if findNamed(c.def.Roles, name) == nil {
		c.addError("C03 role", path, name)
	}
}

func (c *compiler) checkEventName(path, name string) {
	if !c.def.hasEvent(name) && name != OpenEvent {
		c.addError("C03 event", path, name)
	}
}

// checkNeed reports whether name is a declared document or field, and so can be an input of a transition. If not, it
// records error C03 at path.
func (c *compiler) checkNeed(path, name string) bool {
	if !hasDocument(c.def.Documents, name) && c.def.field(name) == nil {
		c.addError("C03 need", path, name)
		return false
	}
	return true
}
