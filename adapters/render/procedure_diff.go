package render

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// ProcedureDiff describes the differences between two versions of a procedure in a lawyer's terms.
type ProcedureDiff struct {
	Title string           `json:"title"` // of To
	From  *view.VersionRef `json:"from"`  // null if To is the first version; then there are no differences
	To    view.VersionRef  `json:"to"`
	// SameRules reports that cases run the same way in both, even if texts differ.
	SameRules   bool         `json:"same_rules"`
	Differences []Difference `json:"differences"`
	SameSteps   int          `json:"same_steps"` // states without any difference
	// LookBack counts the limits of To over recorded cases. It is omitted if nothing was counted.
	LookBack *admin.LookBack `json:"look_back,omitempty"`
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
func NewProcedureDiff(from, to view.Procedure, lang i18n.Lang) ProcedureDiff {
	d := ProcedureDiff{Title: to.Title.In(lang), To: to.VersionRef, Differences: []Difference{}}
	if from.Machine == nil {
		return d
	}
	d.From = &from.VersionRef
	d.SameRules = bytes.Equal(canonicalRules(from.Machine), canonicalRules(to.Machine))
	was, is := sections(from, to, lang), sections(to, to, lang)
	other := i18n.EN
	if lang.Known() != i18n.VI {
		other = i18n.VI
	}
	d.Differences = append(d.Differences, decisionDifference(from, to, lang)...)
	d.Differences = append(d.Differences, differences(was, is)...)
	for _, x := range differences(sections(from, to, other), sections(to, to, other)) {
		if !slices.ContainsFunc(d.Differences, func(y Difference) bool { return y.Path == x.Path }) {
			d.Differences = append(d.Differences, x)
		}
	}
	for _, s := range to.States {
		path := "states." + s.Name
		if slices.ContainsFunc(from.States, func(o view.State) bool { return o.Name == s.Name }) &&
			!slices.ContainsFunc(d.Differences, func(x Difference) bool { return x.Path == path || strings.HasPrefix(x.Path, path+".") }) {
			d.SameSteps++
		}
	}
	return d
}

// decisionDifference reports that another step decides a case, if both versions have a deciding step. The moves that
// change with it are reported too, but do not say why.
func decisionDifference(from, to view.Procedure, lang i18n.Lang) []Difference {
	was, is := from.Definition.Decides, to.Definition.Decides
	if was == "" || is == "" || was == is {
		return nil
	}
	w := newProcedurePhrases(lang, to, from)
	w.useTitles = true
	if w.stateTitle(was) != w.stateTitle(is) {
		was, is = w.stateTitle(was), w.stateTitle(is)
	}
	return []Difference{{Change: DifferenceChanged, Path: "decides", What: w.say("deciding step"), Was: was, Is: is}}
}

// procedureDiffText lists the differences, then counts the unchanged states, and ends with the look back.
func procedureDiffText(d ProcedureDiff, lang i18n.Lang) string {
	p := NewPrinter(lang)
	name := func(v view.VersionRef) string {
		if v.Procedure != d.To.Procedure {
			return fmt.Sprintf("%s %d", v.Procedure, v.Version)
		}
		return p.Say("version %d", v.Version)
	}
	if d.From == nil {
		p.Line("%s, %s: %s", d.Title, name(d.To), p.Say("new; no earlier version is published"))
		return p.String()
	}
	p.Line("%s, %s → %s", d.Title, name(*d.From), name(d.To))
	for _, x := range d.Differences {
		p.Line("  %s", DifferenceLine(x, lang))
	}
	p.Line("  %s: %s", p.Say("unchanged"), p.Say("%d {step|steps}", d.SameSteps))
	if d.SameRules {
		p.Line("%s", p.Say("Cases are handled the same way."))
	}
	if d.LookBack != nil {
		p.WriteString("\n" + lookBackText(*d.LookBack, lang))
	}
	return p.String()
}

// DifferenceLine describes a difference, as one line of the text of a [ProcedureDiff].
func DifferenceLine(x Difference, lang i18n.Lang) string {
	p := NewPrinter(lang)
	switch x.Change {
	case DifferenceNew:
		p.WriteString(p.Say("new") + ": " + x.Is)
	case DifferenceGone:
		p.WriteString(p.Say("removed") + ": " + x.Was)
	default:
		p.WriteString(p.differenceSentence(&x))
	}
	return p.String()
}

func (p *Printer) differenceSentence(x *Difference) string {
	if x.Of != "" && strings.HasSuffix(x.Path, ".title") {
		return p.Say("«%s» is now called «%s»", x.Was, x.Is)
	}
	was, is := withoutCommon(x.Was, x.Is)
	of := x.Of
	if x.What != "" && of != "" {
		of += ", " + x.What
	} else {
		of += x.What
	}
	if strings.HasSuffix(x.Path, ".not_by") { // "no longer" alone would hide that one person may now do both
		var parts []string
		if was != "" {
			parts = append(parts, p.Say("the person who did %s may now do this too", was))
		}
		if is != "" {
			parts = append(parts, p.Say("the person who did %s may no longer do this", is))
		}
		return x.Of + ": " + strings.Join(parts, "; ")
	}
	switch {
	case was == "":
		return of + ": " + p.Say("also ") + is
	case is == "":
		return of + ": " + p.Say("no longer ") + was
	}
	return of + ": " + is + p.Say(" instead of ") + was
}

// withoutCommon removes the items that two "; "-separated lists share. If they differ only in
// order, it returns both unchanged.
func withoutCommon(was, is string) (string, string) {
	a, b := strings.Split(was, "; "), strings.Split(is, "; ")
	without := func(list, other []string) string {
		return strings.Join(slices.DeleteFunc(slices.Clone(list), func(s string) bool { return slices.Contains(other, s) }), "; ")
	}
	if x, y := without(a, b), without(b, a); x+y != "" {
		return x, y
	}
	return was, is
}
