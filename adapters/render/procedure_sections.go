package render

import (
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// section is a node in the tree of the parts of a procedure, such as a state or a move.
type section struct {
	path, title string
	phrase      string // describes the section when it is new or gone
	properties  []property
	children    []section
}

// property is one attribute of a section. Two properties may share a key: the first is prose,
// and the second is the file's notation, reported only if the prose did not change.
type property struct{ key, label, value string }

// differences compares two sections with the same path, which have the same properties.
func differences(was, is section) []Difference {
	var all []Difference
	for i, prop := range is.properties {
		old := was.properties[i].value
		path := is.path + prop.key
		if old != prop.value && !hasDifferenceAt(all, path) { // two properties may share a key
			all = append(all, Difference{
				Change: DifferenceChanged, Path: path, Of: is.title, What: prop.label, Was: old, Is: prop.value,
			})
		}
	}

	indexOf := func(list []section, path string) int {
		return slices.IndexFunc(list, func(s section) bool { return s.path == path })
	}
	for _, child := range is.children {
		if i := indexOf(was.children, child.path); i >= 0 {
			all = append(all, differences(was.children[i], child)...)
		} else {
			all = append(all, Difference{Change: DifferenceNew, Path: child.path, Of: child.title, Is: child.phrase})
		}
	}
	for _, child := range was.children {
		if indexOf(is.children, child.path) < 0 {
			all = append(all, Difference{Change: DifferenceGone, Path: child.path, Of: child.title, Was: child.phrase})
		}
	}
	return all
}

// canonicalRules encodes the rules of m without its name and version.
func canonicalRules(m *procedure.Machine) []byte {
	unnamed := *m
	unnamed.Name = ""
	unnamed.Version = 0
	return unnamed.Canonical()
}

// sections splits proc into sections in one language. Sections of a kind have the same properties
// in every procedure, empty ones included. References use the titles in titled where it has
// them, so that a changed title is reported only once.
func sections(proc, titled view.Procedure, lang i18n.Lang) section {
	w := newProcedurePhrases(lang, titled, proc)
	w.useTitles = true

	children := w.declarationSections(proc)
	children = append(children, w.moveSection("open", proc.Open, ""))
	for _, state := range proc.States {
		children = append(children, w.stateSection(state))
	}
	return section{properties: w.procedureProperties(proc), children: children}
}

// procedureProperties returns the properties of a procedure as a whole.
func (w *procedurePhrases) procedureProperties(proc view.Procedure) []property {
	var exceptions, loopPolicy string
	for _, exception := range proc.Legal.Differs {
		exceptions += exception.Name + ": " + exception.Title.In(w.lang) + " "
	}
	if policy := proc.LoopPolicy; policy != nil {
		loopPolicy = strconv.Itoa(policy.AtMost) + " (" + policy.Refuse.In(w.lang) + ")"
	}

	return []property{
		{"title", w.say("title"), proc.Title.In(w.lang)},
		{"code", w.say("label::code"), proc.Code},
		{"level", w.say("level"), proc.Level},
		{"sector", w.say("sector"), w.text(proc.Sector)},
		{"fee", w.say("fee"), w.text(proc.Fee)},
		{"confidential", w.say("confidential"), textIf(proc.Confidential, w.say("yes"))},
		{"legal.decision", w.say("publishing decision"), proc.Legal.Decision},
		{"legal.basis", w.say("basis"), strings.Join(proc.Legal.Basis, "; ")},
		{"legal.source", w.say("source"), proc.Legal.Source},
		{"legal.from", w.say("in force from"), formatOptionalDate(proc.Legal.From)},
		{"legal.to", w.say("in force until"), formatOptionalDate(proc.Legal.To)},
		{"legal.unverified", w.say("unverified"), strings.Join(proc.Legal.Unverified, "; ")},
		{"legal.differs", w.say("differs from the general rule"), exceptions},
		{"loop_policy", w.say("maximum returns between two units"), loopPolicy},
	}
}

// declarationSections returns a section for each role, document, data field and clock of a procedure.
func (w *procedurePhrases) declarationSections(proc view.Procedure) (all []section) {
	for _, role := range proc.Roles {
		s := w.namedSection("roles.", role, "the role")
		// An owner that was corrected by hand keeps the title that its table wrote, so show its name too.
		if strings.Contains(role.Name, "@") {
			s.title += " (" + role.Name + ")"
			s.phrase += " (" + role.Name + ")"
		}
		all = append(all, s)
	}

	for _, document := range proc.Documents {
		resultOf := strings.Join(slices.Sorted(slices.Values(document.ResultOf)), ", ")
		all = append(all, w.namedSection("documents.", document.Named, "the document",
			property{".result_of", w.say("result of"), resultOf}))
	}

	for _, field := range proc.Data {
		values := slices.Sorted(slices.Values(field.Values))
		kind := procedure.Type(field.Type).Title().In(w.lang) +
			textIf(len(values) > 0, " "+field.ValueList(values, w.lang)) +
			textIf(field.Personal, w.say(", personal")) +
			textIf(field.FromParent, w.say(", from the parent case")) +
			textIf(field.Search, w.say(", searchable"))
		all = append(all, w.namedSection("data.", field.Named, "the field", property{".type", w.say("type"), kind}))
	}

	for _, clock := range proc.Clocks {
		all = append(all, w.namedSection("clocks.", clock.Named, "the time limit",
			property{".within", "", clock.Allowance.In(w.lang)},
			property{".basis", w.say("basis"), strings.Join(clock.Basis, "; ")},
			property{".starts", w.say("starts on entering"), joinMapped(clock.Starts, "; ", w.stateTitle)},
			property{".stops", w.say("stops on entering"), joinMapped(clock.Stops, "; ", w.stateTitle)},
			property{".paused_in", w.say("paused in"), joinMapped(clock.PausedIn, "; ", w.stateTitle)},
			property{".warn_at", w.say("warnings"), strings.Join(clock.WarnAt, "; ")}))
	}
	return all
}

// namedSection returns the section of a part of some kind, such as "the role". The part's title is its last property.
func (w *procedurePhrases) namedSection(prefix string, part view.Named, kind i18n.Msg, properties ...property) section {
	title := part.Title.In(w.lang)
	s := section{
		path:       prefix + part.Name,
		title:      title,
		phrase:     w.say(kind) + " «" + title + "»",
		properties: append(properties, property{".title", w.say("title"), title}),
	}
	if part.Title.IsZero() {
		s.title = part.Name
		s.phrase = w.say(kind) + " " + part.Name
	}
	return s
}

func (w *procedurePhrases) stateSection(state view.State) section {
	path := "states." + state.Name
	title := w.stateTitle(state.Name)

	var children []section
	for _, child := range state.Opens {
		children = append(children, w.childSection(path+".opens."+child.Name, child))
	}
	for _, move := range state.Moves {
		children = append(children, w.moveSection(path+".moves."+move.Event, move, title))
	}

	// A state without a title uses its duty, whose change must not be reported twice.
	hasOwnTitle := state.Duty == nil || state.Title != *state.Duty
	return section{
		path:     path,
		title:    title,
		phrase:   w.say("the step") + " «" + title + "»",
		children: children,
		properties: []property{
			{".within", "", w.text(state.Allowance)},
			{".owner", w.say("holder"), w.role(state.Owner)},
			{".duty", w.say("duty"), w.text(state.Duty)},
			{".title", w.say("title"), textIf(hasOwnTitle, state.Title.In(w.lang))},
			{".owner", w.say("holder"), state.Owner},
			{".waits_for", w.say("waits for"), w.keyword(state.WaitsFor)},
			{".agency", w.say("outside body"), w.text(state.Agency)},
			{".task", w.say("task"), state.Task},
			{".outcome", w.say("outcome"), w.keyword(state.Outcome)},
			{".warn_at", w.say("warnings"), strings.Join(state.WarnAt, "; ")},
			{".forward_to", w.say("may hand over to"), joinMapped(state.ForwardTo, "; ", w.role)},
			{".national_status", w.say("status on the national portal"), w.nationalStatus(state)},
		},
	}
}

// childSection returns the section of a child case that a state opens.
func (w *procedurePhrases) childSection(path string, child view.ChildDefinition) section {
	isOpinion := child.Within != ""
	phrase := w.say("the child case") + " " + child.Name
	if isOpinion {
		phrase = w.say("the opinion of «%s»", w.role(child.At))
	}

	return section{
		path:   path,
		title:  child.Name,
		phrase: phrase,
		properties: []property{
			{".procedure", w.say("procedure"), textIf(!isOpinion, child.Procedure)},
			{".at", w.say("label::at"), w.role(child.At)},
			{".within", w.say("time to answer"), child.WithinText.In(w.lang)},
			{".silence", w.say("if nobody answers"), textIf(child.Silence != "", w.say("silence counts as agreement"))},
			{".when", w.say("if"), child.WhenText.In(w.lang)},
			{".when", w.say("if"), child.When},
			{".with", w.say("passes"), formatMapping(child.With)},
			{".returns", w.say("returns"), formatMapping(child.Returns)},
		},
	}
}

// moveSection returns the section of a move. step is the title of the state that has the move, or "" for the opening.
func (w *procedurePhrases) moveSection(path string, move view.Move, step string) section {
	title := move.Title.In(w.lang)
	who := joinMapped(move.By, ", ", w.role)
	result := section{path: path, title: title}
	if move.After != nil {
		result.phrase = w.say("«%s», automatically %s, while «%s»", title, move.After.In(w.lang), step)
	} else {
		result.phrase = w.say("%s may «%s» while «%s»", who, title, step)
	}
	if step != "" {
		result.title = step + ", «" + title + "»"
	}

	var targetsInProse, targetsInNotation []string
	for _, branch := range move.Branches {
		target := w.target(branch)
		if len(move.Branches) > 1 {
			target = w.branch(branch)
		}
		targetsInProse = append(targetsInProse, strings.TrimSpace(target))
		targetsInNotation = append(targetsInNotation, strings.TrimSpace(branch.When+" → "+branch.To))
	}

	result.properties = []property{
		{".title", w.say("title"), title},
		{".to", w.say("leads to"), strings.Join(targetsInProse, "; ")},
		{".to", w.say("leads to"), strings.Join(targetsInNotation, "; ")},
		{".by", w.say("label::by"), who},
		{".not_by", w.say("not by the person who did"), joinMapped(move.NotBy, "; ", w.event)},
		{".when", w.say("if"), move.WhenText.In(w.lang)},
		{".when", w.say("if"), move.When},
		{".needs", w.say("needs"), joinMapped(move.Needs, "; ", w.need)},
		{".at_most", w.say("at most"), textIf(move.AtMost > 0, strconv.Itoa(move.AtMost))},
		{".take_back", w.say("take-back"), textIf(move.NoTakeBack, w.say("forbidden"))},
		{".after", w.say("automatic"), w.text(move.After)},
		{".issues", w.say("issues"), joinMapped(move.Issues, "; ", w.keyword)},
		{".extends", w.say("extends"), strings.Join(w.extensions(move), "; ")},
		{".extends", w.say("extends"), formatMapping(move.Extends)},
		{".suspends", w.say("suspends"), w.text(move.Suspends)},
	}
	return result
}

func (w *procedurePhrases) text(t *i18n.Text) string { return deref(t).In(w.lang) }

func formatMapping(m map[string]string) string {
	var list []string
	for k, v := range sortedByKey(m) {
		list = append(list, k+" ← "+v)
	}
	return strings.Join(list, ", ")
}

func formatOptionalDate(d *calendar.Date) string {
	if d == nil {
		return ""
	}
	return view.FormatDate(*d)
}
