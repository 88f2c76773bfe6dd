package view

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// ProcedureDiff describes the differences between two versions of a procedure in a lawyer's terms.
type ProcedureDiff struct {
	Title string      `json:"title"` // of To
	From  *VersionRef `json:"from"`  // null if To is the first version; then there are no differences
	To    VersionRef  `json:"to"`
	// SameRules reports that cases run the same way in both, even if texts differ.
	SameRules   bool         `json:"same_rules"`
	Differences []Difference `json:"differences"`
	SameSteps   int          `json:"same_steps"` // states without any difference
	// LookBack counts the limits of To over recorded cases. It is omitted if nothing was counted.
	LookBack *LookBack `json:"look_back,omitempty"`
}

// VersionRef identifies a version of a procedure.
type VersionRef struct {
	Procedure string `json:"procedure"` // the name of the procedure, such as "certified-copy"
	Version   int    `json:"version"`   // the number of the version, from 1
	Identity  string `json:"identity"`  // the SHA-256, in hexadecimal, of the rules by which cases are decided
	Wording   string `json:"wording"`   // the SHA-256, in hexadecimal, of the texts that people read
}

// The values of Difference.Change.
const (
	DifferenceNew     = "new"     // only the later version has the part
	DifferenceGone    = "gone"    // only the earlier version has it
	DifferenceChanged = "changed" // both have it, and one of its properties differs
)

// Difference is one change. Path is its location in the file. Was and Is are empty where there
// was or is no value.
type Difference struct {
	Change string `json:"change"` // new, gone, changed
	Path   string `json:"path"`
	Of     string `json:"of"`   // title of the state, move, clock etc.; empty for the procedure itself
	What   string `json:"what"` // the property that changed; empty if Of is new or gone
	Was    string `json:"was"`
	Is     string `json:"is"`
}

// NewProcedureDiff compares two versions; from is the zero value if to is the first.
// Differences are in lang, except where only the other language changed.
func NewProcedureDiff(from, to Procedure, lang i18n.Lang) ProcedureDiff {
	d := ProcedureDiff{Title: to.Title.In(lang), To: to.VersionRef, Differences: []Difference{}}
	if from.Machine == nil {
		return d
	}
	d.From = &from.VersionRef
	d.SameRules = bytes.Equal(canonicalRules(from.Machine), canonicalRules(to.Machine))
	was, is := outline(from, to, lang), outline(to, to, lang)
	other := i18n.EN
	if lang.Known() != i18n.VI {
		other = i18n.VI
	}
	d.Differences = append(d.Differences, decisionDifference(from, to, lang)...)
	d.Differences = append(d.Differences, differences(was, is)...)
	for _, x := range differences(outline(from, to, other), outline(to, to, other)) {
		if !slices.ContainsFunc(d.Differences, func(y Difference) bool { return y.Path == x.Path }) {
			d.Differences = append(d.Differences, x)
		}
	}
	for _, s := range to.States {
		path := "states." + s.Name
		if slices.ContainsFunc(from.States, func(o State) bool { return o.Name == s.Name }) &&
			!slices.ContainsFunc(d.Differences, func(x Difference) bool { return x.Path == path || strings.HasPrefix(x.Path, path+".") }) {
			d.SameSteps++
		}
	}
	return d
}

// decisionDifference reports that another step decides a case, if both versions have a deciding step. The moves that
// change with it are reported too, but do not say why.
func decisionDifference(from, to Procedure, lang i18n.Lang) []Difference {
	was, is := from.Definition.Decides, to.Definition.Decides
	if was == "" || is == "" || was == is {
		return nil
	}
	w := NewProcedurePhrases(lang, to, from)
	w.useTitles = true
	if w.stateTitle(was) != w.stateTitle(is) {
		was, is = w.stateTitle(was), w.stateTitle(is)
	}
	return []Difference{{Change: DifferenceChanged, Path: "decides", What: w.say("deciding step"), Was: was, Is: is}}
}

// section is a node in the outline of a procedure, such as a state or a move.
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

// outline splits p into sections in one language. Sections of a kind have the same properties
// in every procedure, empty ones included. References use the titles in titled where it has
// them, so that a changed title is reported only once.
func outline(p, titled Procedure, lang i18n.Lang) section {
	w := NewProcedurePhrases(lang, titled, p)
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
	named := func(path string, n Named, msg i18n.Msg, properties ...property) {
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
	all.children = append(all.children, w.outlineMove("open", p.Open, ""))
	for _, s := range p.States {
		all.children = append(all.children, w.outlineState(s))
	}
	return all
}

func (w *ProcedurePhrases) outlineState(s State) section {
	path, title := "states."+s.Name, w.stateTitle(s.Name)
	x := section{path: path, title: title, phrase: w.say("the step") + " «" + title + "»", properties: []property{
		{".within", "", w.text(s.Allowance)},
		{".owner", w.say("holder"), w.Role(s.Owner)},
		{".duty", w.say("duty"), w.text(s.Duty)},
		{".title", w.say("title"), s.Title.In(w.lang)},
		{".owner", w.say("holder"), s.Owner},
		{".waits_for", w.say("waits for"), w.keyword(s.WaitsFor)},
		{".agency", w.say("outside body"), w.text(s.Agency)},
		{".task", w.say("task"), s.Task},
		{".outcome", w.say("outcome"), w.keyword(s.Outcome)},
		{".warn_at", w.say("warnings"), strings.Join(s.WarnAt, "; ")},
		{".forward_to", w.say("may hand over to"), joinMapped(s.ForwardTo, "; ", w.Role)},
		{".national_status", w.say("status on the national portal"), w.NationalStatus(s)},
	}}
	if s.Duty != nil && s.Title == *s.Duty {
		x.properties[3].value = "" // a state without a title uses its duty
	}
	for _, c := range s.Opens {
		phrase := w.say("the child case") + " " + c.Name
		written := c.Procedure
		if c.Within != "" {
			phrase = w.say("the opinion of «%s»", w.Role(c.At))
			written = ""
		}
		x.children = append(x.children, section{path: path + ".opens." + c.Name, title: c.Name, phrase: phrase, properties: []property{
			{".procedure", w.say("procedure"), written},
			{".at", w.say("label::at"), w.Role(c.At)},
			{".within", w.say("time to answer"), c.WithinText.In(w.lang)},
			{".silence", w.say("if nobody answers"), textIf(c.Silence != "", w.say("silence counts as agreement"))},
			{".when", w.say("if"), c.WhenText.In(w.lang)},
			{".when", w.say("if"), c.When},
			{".with", w.say("passes"), formatMapping(c.With)},
			{".returns", w.say("returns"), formatMapping(c.Returns)},
		}})
	}
	for _, m := range s.Moves {
		x.children = append(x.children, w.outlineMove(path+".moves."+m.Event, m, title))
	}
	return x
}

func (w *ProcedurePhrases) outlineMove(path string, m Move, step string) section {
	title := m.Title.In(w.lang)
	who := joinMapped(m.By, ", ", w.Role)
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
		target := w.Target(b)
		if len(m.Branches) > 1 {
			target = w.Branch(b)
		}
		targets = append(targets, strings.TrimSpace(target))
	}
	x.properties = []property{
		{".title", w.say("title"), title},
		{".to", w.say("leads to"), strings.Join(targets, "; ")},
		{".to", w.say("leads to"), strings.Join(branches, "; ")},
		{".by", w.say("label::by"), who},
		{".not_by", w.say("not by the person who did"), joinMapped(m.NotBy, "; ", w.Event)},
		{".when", w.say("if"), m.WhenText.In(w.lang)},
		{".when", w.say("if"), m.When},
		{".needs", w.say("needs"), joinMapped(m.Needs, "; ", w.Need)},
		{".at_most", w.say("at most"), textIf(m.AtMost > 0, strconv.Itoa(m.AtMost))},
		{".take_back", w.say("take-back"), textIf(m.NoTakeBack, w.say("forbidden"))},
		{".after", w.say("automatic"), w.text(m.After)},
		{".issues", w.say("issues"), joinMapped(m.Issues, "; ", w.keyword)},
		{".extends", w.say("extends"), strings.Join(w.Extensions(m), "; ")},
		{".extends", w.say("extends"), formatMapping(m.Extends)},
		{".suspends", w.say("suspends"), w.text(m.Suspends)},
	}
	return x
}

func (w *ProcedurePhrases) text(t *i18n.Text) string { return deref(t).In(w.lang) }

func formatMapping(m map[string]string) string {
	var list []string
	for k, v := range sortedByKey(m) {
		list = append(list, k+" ← "+v)
	}
	return strings.Join(list, ", ")
}
