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
	for i, f := range is.properties {
		old, path := was.properties[i].value, is.path+f.key
		if old != f.value && !slices.ContainsFunc(all, func(d Difference) bool { return d.Path == path }) {
			all = append(all, Difference{DifferenceChanged, path, is.title, f.label, old, f.value})
		}
	}
	find := func(list []section, path string) int {
		return slices.IndexFunc(list, func(p section) bool { return p.path == path })
	}
	for _, p := range is.children {
		if i := find(was.children, p.path); i >= 0 {
			all = append(all, differences(was.children[i], p)...)
		} else {
			all = append(all, Difference{Change: DifferenceNew, Path: p.path, Of: p.title, Is: p.phrase})
		}
	}
	for _, p := range was.children {
		if find(is.children, p.path) < 0 {
			all = append(all, Difference{Change: DifferenceGone, Path: p.path, Of: p.title, Was: p.phrase})
		}
	}
	return all
}

// canonicalRules encodes the rules of m without its name and version.
func canonicalRules(m *procedure.Machine) []byte {
	x := *m
	x.Name, x.Version = "", 0
	return x.Canonical()
}

// sections splits p into sections in one language. Sections of a kind have the same properties
// in every procedure, empty ones included. References use the titles in titled where it has
// them, so that a changed title is reported only once.
func sections(p, titled view.Procedure, lang i18n.Lang) section {
	w := newProcedurePhrases(lang, titled, p)
	w.useTitles = true
	all := section{properties: []property{
		{"title", w.say("title"), p.Title.In(lang)},
		{"code", w.say("label::code"), p.Code},
		{"level", w.say("level"), p.Level},
		{"sector", w.say("sector"), w.text(p.Sector)},
		{"fee", w.say("fee"), w.text(p.Fee)},
		{"confidential", w.say("confidential"), textIf(p.Confidential, w.say("yes"))},
		{"legal.decision", w.say("publishing decision"), p.Legal.Decision},
		{"legal.basis", w.say("basis"), strings.Join(p.Legal.Basis, "; ")},
		{"legal.source", w.say("source"), p.Legal.Source},
		{"legal.from", w.say("in force from"), formatOptionalDate(p.Legal.From)},
		{"legal.to", w.say("in force until"), formatOptionalDate(p.Legal.To)},
		{"legal.unverified", w.say("unverified"), strings.Join(p.Legal.Unverified, "; ")},
	}}
	differs := property{"legal.differs", w.say("differs from the general rule"), ""}
	for _, d := range p.Legal.Differs {
		differs.value += d.Name + ": " + d.Title.In(lang) + " "
	}
	loops := property{"loop_policy", w.say("maximum returns between two units"), ""}
	if l := p.LoopPolicy; l != nil {
		loops.value = strconv.Itoa(l.AtMost) + " (" + l.Refuse.In(lang) + ")"
	}
	all.properties = append(all.properties, differs, loops)
	named := func(path string, n view.Named, msg i18n.Msg, properties ...property) {
		title := n.Title.In(lang)
		phrase := w.say(msg) + " «" + title + "»"
		if n.Title.IsZero() {
			title, phrase = n.Name, w.say(msg)+" "+n.Name
		}
		all.children = append(all.children, section{
			path: path + n.Name, title: title, phrase: phrase,
			properties: append(properties, property{".title", w.say("title"), n.Title.In(lang)}),
		})
	}
	for _, r := range p.Roles {
		named("roles.", r, "the role")
		if strings.Contains(r.Name, "@") { // an owner that was corrected by hand keeps the title that its table wrote
			role := &all.children[len(all.children)-1]
			role.title = role.title + " (" + r.Name + ")"
			role.phrase = role.phrase + " (" + r.Name + ")"
		}
	}
	for _, f := range p.Documents {
		named("documents.", f.Named, "the document",
			property{".result_of", w.say("result of"), strings.Join(slices.Sorted(slices.Values(f.ResultOf)), ", ")})
	}
	for _, f := range p.Data {
		kind := procedure.Type(f.Type).Title().In(lang) +
			textIf(len(f.Values) > 0, " "+f.ValueList(slices.Sorted(slices.Values(f.Values)), lang)) +
			textIf(f.Personal, w.say(", personal")) + textIf(f.FromParent, w.say(", from the parent case")) +
			textIf(f.Search, w.say(", searchable"))
		named("data.", f.Named, "the field", property{".type", w.say("type"), kind})
	}
	for _, k := range p.Clocks {
		named("clocks.", k.Named, "the time limit",
			property{".within", "", k.Allowance.In(lang)},
			property{".basis", w.say("basis"), strings.Join(k.Basis, "; ")},
			property{".starts", w.say("starts on entering"), joinMapped(k.Starts, "; ", w.stateTitle)},
			property{".stops", w.say("stops on entering"), joinMapped(k.Stops, "; ", w.stateTitle)},
			property{".paused_in", w.say("paused in"), joinMapped(k.PausedIn, "; ", w.stateTitle)},
			property{".warn_at", w.say("warnings"), strings.Join(k.WarnAt, "; ")})
	}
	all.children = append(all.children, w.moveSection("open", p.Open, ""))
	for _, s := range p.States {
		all.children = append(all.children, w.stateSection(s))
	}
	return all
}

func (w *procedurePhrases) stateSection(s view.State) section {
	path, title := "states."+s.Name, w.stateTitle(s.Name)
	x := section{path: path, title: title, phrase: w.say("the step") + " «" + title + "»", properties: []property{
		{".within", "", w.text(s.Allowance)},
		{".owner", w.say("holder"), w.role(s.Owner)},
		{".duty", w.say("duty"), w.text(s.Duty)},
		{".title", w.say("title"), s.Title.In(w.lang)},
		{".owner", w.say("holder"), s.Owner},
		{".waits_for", w.say("waits for"), w.keyword(s.WaitsFor)},
		{".agency", w.say("outside body"), w.text(s.Agency)},
		{".task", w.say("task"), s.Task},
		{".outcome", w.say("outcome"), w.keyword(s.Outcome)},
		{".warn_at", w.say("warnings"), strings.Join(s.WarnAt, "; ")},
		{".forward_to", w.say("may hand over to"), joinMapped(s.ForwardTo, "; ", w.role)},
		{".national_status", w.say("status on the national portal"), w.nationalStatus(s)},
	}}
	if s.Duty != nil && s.Title == *s.Duty {
		x.properties[3].value = "" // a state without a title uses its duty
	}
	for _, c := range s.Opens {
		phrase := w.say("the child case") + " " + c.Name
		written := c.Procedure
		if c.Within != "" {
			phrase = w.say("the opinion of «%s»", w.role(c.At))
			written = ""
		}
		x.children = append(x.children, section{path: path + ".opens." + c.Name, title: c.Name, phrase: phrase, properties: []property{
			{".procedure", w.say("procedure"), written},
			{".at", w.say("label::at"), w.role(c.At)},
			{".within", w.say("time to answer"), c.WithinText.In(w.lang)},
			{".silence", w.say("if nobody answers"), textIf(c.Silence != "", w.say("silence counts as agreement"))},
			{".when", w.say("if"), c.WhenText.In(w.lang)},
			{".when", w.say("if"), c.When},
			{".with", w.say("passes"), formatMapping(c.With)},
			{".returns", w.say("returns"), formatMapping(c.Returns)},
		}})
	}
	for _, m := range s.Moves {
		x.children = append(x.children, w.moveSection(path+".moves."+m.Event, m, title))
	}
	return x
}

func (w *procedurePhrases) moveSection(path string, m view.Move, step string) section {
	title := m.Title.In(w.lang)
	who := joinMapped(m.By, ", ", w.role)
	x := section{path: path, title: title}
	if m.After != nil {
		x.phrase = w.say("«%s», automatically %s, while «%s»", title, m.After.In(w.lang), step)
	} else {
		x.phrase = w.say("%s may «%s» while «%s»", who, title, step)
	}
	if step != "" {
		x.title = step + ", «" + title + "»"
	}
	var targets, branches []string
	for _, b := range m.Branches {
		branches = append(branches, strings.TrimSpace(b.When+" → "+b.To))
		target := w.target(b)
		if len(m.Branches) > 1 {
			target = w.branch(b)
		}
		targets = append(targets, strings.TrimSpace(target))
	}
	x.properties = []property{
		{".title", w.say("title"), title},
		{".to", w.say("leads to"), strings.Join(targets, "; ")},
		{".to", w.say("leads to"), strings.Join(branches, "; ")},
		{".by", w.say("label::by"), who},
		{".not_by", w.say("not by the person who did"), joinMapped(m.NotBy, "; ", w.event)},
		{".when", w.say("if"), m.WhenText.In(w.lang)},
		{".when", w.say("if"), m.When},
		{".needs", w.say("needs"), joinMapped(m.Needs, "; ", w.need)},
		{".at_most", w.say("at most"), textIf(m.AtMost > 0, strconv.Itoa(m.AtMost))},
		{".take_back", w.say("take-back"), textIf(m.NoTakeBack, w.say("forbidden"))},
		{".after", w.say("automatic"), w.text(m.After)},
		{".issues", w.say("issues"), joinMapped(m.Issues, "; ", w.keyword)},
		{".extends", w.say("extends"), strings.Join(w.extensions(m), "; ")},
		{".extends", w.say("extends"), formatMapping(m.Extends)},
		{".suspends", w.say("suspends"), w.text(m.Suspends)},
	}
	return x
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
