package render

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// ProcedureDiff describes in words the differences between two versions of a procedure, for a reader such as a lawyer.
type ProcedureDiff struct {
	Title string           `json:"title"` // the procedure's title in the To version
	From  *view.VersionRef `json:"from"`  // null if To is the first version; Differences is then empty
	To    view.VersionRef  `json:"to"`
	// FromStatus says where and when the From version runs, as in "scheduled for 01/07/2026". It is set only if a file
	// is compared with the versions in use.
	FromStatus string `json:"from_status,omitempty"`
	// SameRules reports whether cases run the same way under both versions, even if titles and other texts differ.
	SameRules   bool         `json:"same_rules"`
	Differences []Difference `json:"differences"`
	SameSteps   int          `json:"same_steps"` // the number of states that are unchanged
	// Others compares the same file with each further version that is in force or scheduled.
	Others []ProcedureDiff `json:"others,omitempty"`
}

// The values of Difference.Change. They say what happened to a part of a procedure, such as a state or a timer.
const (
	DifferenceNew     = "new"     // only the later version has the part
	DifferenceGone    = "gone"    // only the earlier version has the part
	DifferenceChanged = "changed" // both versions have the part, but one of its properties differs
)

// Difference is one change between two versions of a procedure. Path is the location in the procedure file, such as
// "states.review.within". The fields "was" and "is" describe the old and the new value, and are empty if there is no
// such value.
type Difference struct {
	Change string `json:"change"` // "new", "gone" or "changed"
	Path   string `json:"path"`
	Of     string `json:"of"`   // the title of the state, timer or other part; empty for the whole procedure
	What   string `json:"what"` // the property that changed; empty if the whole part is new or gone
	Was    string `json:"was"`
	Is     string `json:"is"`

	// If the value is a list, these fields hold the items that it lost and gained.
	removed, added string
}

// NewProcedureDiff compares an earlier version of a procedure with a later version. If there is no earlier version,
// pass the zero value as earlier. The result then has no differences.
//
// The differences are described in the given language. A procedure has its texts in both Vietnamese and English. If a
// text changed only in the other language, that difference is described in the other language.
func NewProcedureDiff(earlier, later view.Procedure, lang i18n.Lang) ProcedureDiff {
	diff := ProcedureDiff{Title: later.Title.In(lang), To: later.VersionRef, Differences: []Difference{}}
	if earlier.Machine == nil { // there is no earlier version to compare with
		return diff
	}

	// Use the new version's titles on both sides, so that retitling a part does not change every reference to it.
	differencesIn := func(lang i18n.Lang) []Difference {
		return differences(sections(earlier, later, lang), sections(later, later, lang))
	}
	diff.From = &earlier.VersionRef
	diff.SameRules = bytes.Equal(canonicalRules(earlier.Machine), canonicalRules(later.Machine))
	diff.Differences = append(diff.Differences, decisionDifference(earlier, later, lang)...)
	diff.Differences = append(diff.Differences, differencesIn(lang)...)

	// Compare again in the other language, because a text may have changed only there. Skip any location that has
	// already been reported.
	otherLang := i18n.EN
	if lang.Known() != i18n.VI {
		otherLang = i18n.VI
	}
	for _, difference := range differencesIn(otherLang) {
		if !hasDifferenceAt(diff.Differences, difference.Path) {
			diff.Differences = append(diff.Differences, difference)
		}
	}

	diff.SameSteps = countSameStates(earlier, later, diff.Differences)
	return diff
}

func hasDifferenceAt(all []Difference, path string) bool {
	return slices.ContainsFunc(all, func(d Difference) bool { return d.Path == path })
}

// countSameStates returns how many states are unchanged between two versions of a procedure. A state counts if both
// versions have it, and none of the given differences has a Path within it.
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

// decisionDifference checks whether two versions of a procedure decide their cases in different steps. If so, it
// returns one difference that names both steps. It returns nil if the step is the same, or if either version names
// none.
//
// Moving the decision also changes transitions, and this difference tells the reader why they changed.
func decisionDifference(from, to view.Procedure, lang i18n.Lang) []Difference {
	was := from.Definition.Decides
	is := to.Definition.Decides
	if was == "" || is == "" || was == is {
		return nil
	}

	// Name the steps by their titles, unless the titles are equal.
	w := newProcedurePhrases(lang, to, from)
	if w.stateTitle(was) != w.stateTitle(is) {
		was = w.stateTitle(was)
		is = w.stateTitle(is)
	}
	return []Difference{{Change: DifferenceChanged, Path: "decides", What: w.tr("deciding step"), Was: was, Is: is}}
}

// procedureDiffText formats the differences between two versions of a procedure for a terminal, one per line, followed
// by the number of unchanged states. If there is no earlier version, it only says that the procedure is new.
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

	from := name(*diff.From) + textIf(diff.FromStatus != "", " ("+diff.FromStatus+")")
	p.Line("%s, %s → %s", diff.Title, from, name(diff.To))
	for _, difference := range diff.Differences {
		p.Line("  %s", DifferenceLine(difference, lang))
	}
	p.Line("  %s: %s", p.Tr("unchanged"), p.Tr("%d {step|steps}", diff.SameSteps))
	if diff.SameRules {
		p.Line("%s", p.Tr("Both versions handle cases in the same way."))
	}
	for _, other := range diff.Others {
		p.WriteString("\n" + procedureDiffText(other, lang))
	}
	return p.String()
}

// DifferenceLine describes one difference between two versions of a procedure in a line of text, without a final
// newline. For example, it returns "Review: 5 days instead of 7 days".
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

// differenceSentence describes a property that changed between two versions of a procedure, as in "Review: 5 days
// instead of 7 days". If the property is a list, the sentence names only the items that were added or removed.
func (p *Printer) differenceSentence(change *Difference) string {
	// A renamed part gets special wording. The usual sentence starts with the part's title, so it would show the new
	// title twice.
	if strings.HasSuffix(change.Path, ".title") && change.Was != "" && change.Is != "" {
		return p.Tr("“%s” is now called “%s”", change.Was, change.Is)
	}

	was, is := change.removed, change.added
	if was == "" && is == "" { // no item was added or removed; the list may have been reordered
		was, is = change.Was, change.Is
	}

	// The not_by key stops one person from making two transitions, such as drafting and approving. Spell out what a
	// change to it means, because the usual "no longer ..." would be unclear.
	if strings.HasSuffix(change.Path, ".not_by") {
		var parts []string
		if was != "" {
			parts = append(parts, p.Tr("the person who did %s may now also make this transition", was))
		}
		if is != "" {
			parts = append(parts, p.Tr("the person who did %s may no longer make this transition", is))
		}
		return change.Of + ": " + strings.Join(parts, "; ")
	}

	// Name the part (change.Of) and its property (change.What). Either may be empty.
	subject := change.Of + textIf(change.Of != "" && change.What != "", ", ") + change.What
	// If only the default of a conditional time limit changes, say so once, and not before each of the two limits.
	if otherwise := p.Tr("otherwise: %s", ""); strings.HasPrefix(was, otherwise) && strings.HasPrefix(is, otherwise) {
		subject = p.Tr("%s, except in special cases", subject)
		was, is = strings.TrimPrefix(was, otherwise), strings.TrimPrefix(is, otherwise)
	}
	switch {
	case was == "" && change.Was == "":
		return subject + ": " + p.Tr("%s (newly set)", is)
	case was == "":
		return subject + ": " + p.Tr("also ") + is
	case is == "":
		return subject + ": " + p.Tr("no longer ") + was
	}
	return subject + ": " + is + p.Tr(" instead of ") + was
}
