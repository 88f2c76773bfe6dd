package render

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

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
	Of     string `json:"of"`   // title of the state, move, timer etc.; empty for the procedure itself
	What   string `json:"what"` // the property that changed; empty if Of is new or gone
	Was    string `json:"was"`
	Is     string `json:"is"`

	// removed and added are Was and Is without the items that they share.
	removed, added string
}

// NewProcedureDiff compares two versions; from is the zero value if to is the first.
// Differences are in lang, except where only the other language changed.
func NewProcedureDiff(from, to view.Procedure, lang i18n.Lang) ProcedureDiff {
	diff := ProcedureDiff{Title: to.Title.In(lang), To: to.VersionRef, Differences: []Difference{}}
	if from.Machine == nil { // a first version, with nothing to compare it to
		return diff
	}

	// Both sides refer to parts by their titles in to, so that a new title does not make each reference a difference.
	differencesIn := func(lang i18n.Lang) []Difference {
		return differences(sections(from, to, lang), sections(to, to, lang))
	}
	diff.From = &from.VersionRef
	diff.SameRules = bytes.Equal(canonicalRules(from.Machine), canonicalRules(to.Machine))
	diff.Differences = append(diff.Differences, decisionDifference(from, to, lang)...)
	diff.Differences = append(diff.Differences, differencesIn(lang)...)

	// A text may have changed only in the language that the reader does not use. A place that differs in both is
	// reported once, in the reader's.
	otherLang := i18n.EN
	if lang.Known() != i18n.VI {
		otherLang = i18n.VI
	}
	for _, difference := range differencesIn(otherLang) {
		if !hasDifferenceAt(diff.Differences, difference.Path) {
			diff.Differences = append(diff.Differences, difference)
		}
	}

	diff.SameSteps = countSameStates(from, to, diff.Differences)
	return diff
}

func hasDifferenceAt(all []Difference, path string) bool {
	return slices.ContainsFunc(all, func(d Difference) bool { return d.Path == path })
}

// countSameStates counts the states that both versions have, and in which none of the differences lies.
func countSameStates(from, to view.Procedure, all []Difference) int {
	count := 0
	for _, state := range to.States {
		path := "states." + state.Name
		isWithin := func(d Difference) bool { return d.Path == path || strings.HasPrefix(d.Path, path+".") }
		existed := slices.ContainsFunc(from.States, func(old view.State) bool { return old.Name == state.Name })
		if existed && !slices.ContainsFunc(all, isWithin) {
			count++
		}
	}
	return count
}

// decisionDifference reports that another step decides a case, if both versions have a deciding step. The moves that
// change with it are reported too, but do not say why.
func decisionDifference(from, to view.Procedure, lang i18n.Lang) []Difference {
	was := from.Definition.Decides
	is := to.Definition.Decides
	if was == "" || is == "" || was == is {
		return nil
	}

	// Name the steps by their titles, unless those would not tell them apart.
	w := newProcedurePhrases(lang, to, from)
	if w.stateTitle(was) != w.stateTitle(is) {
		was = w.stateTitle(was)
		is = w.stateTitle(is)
	}
	return []Difference{{Change: DifferenceChanged, Path: "decides", What: w.tr("deciding step"), Was: was, Is: is}}
}

// procedureDiffText lists the differences, and then counts the unchanged states. Of a first version it only says that
// it is new.
func procedureDiffText(diff ProcedureDiff, lang i18n.Lang) string {
	p := NewPrinter(lang)
	name := func(ref view.VersionRef) string {
		if ref.Procedure != diff.To.Procedure { // two different procedures are compared, so a number is not enough
			return fmt.Sprintf("%s %d", ref.Procedure, ref.Version)
		}
		return p.Tr("version %d", ref.Version)
	}
	if diff.From == nil {
		p.Line("%s, %s: %s", diff.Title, name(diff.To), p.Tr("new; no earlier version is published"))
		return p.String()
	}

	p.Line("%s, %s → %s", diff.Title, name(*diff.From), name(diff.To))
	for _, difference := range diff.Differences {
		p.Line("  %s", DifferenceLine(difference, lang))
	}
	p.Line("  %s: %s", p.Tr("unchanged"), p.Tr("%d {step|steps}", diff.SameSteps))
	if diff.SameRules {
		p.Line("%s", p.Tr("Cases are handled the same way."))
	}
	return p.String()
}

// DifferenceLine describes a difference, as one line of the text of a [ProcedureDiff].
func DifferenceLine(x Difference, lang i18n.Lang) string {
	p := NewPrinter(lang)
	switch x.Change {
	case DifferenceNew:
		p.WriteString(p.Tr("new") + ": " + x.Is)
	case DifferenceGone:
		p.WriteString(p.Tr("removed") + ": " + x.Was)
	default:
		p.WriteString(p.differenceSentence(&x))
	}
	return p.String()
}

// differenceSentence describes a changed property. If items of a list came or went, it names only those.
func (p *Printer) differenceSentence(change *Difference) string {
	// The general form begins with Of, which is the new title of the part, and would say that title twice. The title
	// of the procedure itself has the path "title" and no Of, so the general form suits it. So it does a step that
	// gains or loses a title of its own, which has only one to name.
	if strings.HasSuffix(change.Path, ".title") && change.Was != "" && change.Is != "" {
		return p.Tr("«%s» is now called «%s»", change.Was, change.Is)
	}

	was, is := change.removed, change.added
	if was == "" && is == "" { // as when a list has only changed its order
		was, is = change.Was, change.Is
	}

	// "No longer" alone would hide that one person may now make both moves.
	if strings.HasSuffix(change.Path, ".not_by") {
		var parts []string
		if was != "" {
			parts = append(parts, p.Tr("the person who did %s may now do this too", was))
		}
		if is != "" {
			parts = append(parts, p.Tr("the person who did %s may no longer do this", is))
		}
		return change.Of + ": " + strings.Join(parts, "; ")
	}

	// Of is empty for the procedure itself, and What for the length of a time limit, which has no label.
	subject := change.Of + textIf(change.Of != "" && change.What != "", ", ") + change.What
	switch {
	case was == "":
		return subject + ": " + p.Tr("also ") + is
	case is == "":
		return subject + ": " + p.Tr("no longer ") + was
	}
	return subject + ": " + is + p.Tr(" instead of ") + was
}
