package view

import "github.com/motcua/motcua/engine/i18n"

// Reassignment is the result of giving one officer's open cases to another. It shows each case as it
// was before, and none that is confidential to the leader who asked.
type Reassignment struct {
	From    Person        `json:"from"`    // who held the cases
	To      Person        `json:"to"`      // who gets them
	DryRun  bool          `json:"dry_run"` // whether nothing was recorded, so that the lists say what would happen
	Moved   []ListedCase  `json:"moved"`   // the cases that were assigned, the most urgent first
	Refused []RefusedCase `json:"refused"` // the cases that stay with their holder
}

// RefusedCase is a case that could not be reassigned.
type RefusedCase struct {
	ListedCase
	Refusal RefusalDetail `json:"refusal"` // why not
}

// Headline says in one sentence what moves or has moved.
func (r *Reassignment) Headline(lang i18n.Lang) string {
	p := i18n.Printer{Lang: lang}
	from := r.From.Name
	to := r.To.Name
	moved := p.Cases(len(r.Moved))
	switch {
	case len(r.Moved)+len(r.Refused) == 0:
		return i18n.T("%s has no cases to reassign.", from).In(lang)
	case len(r.Moved) == 0:
		return i18n.T("None of the cases of %s can be reassigned to %s.", from, to).In(lang)
	case r.DryRun:
		return i18n.T("%s of %s will be reassigned to %s.", moved, from, to).In(lang)
	}
	return i18n.T("Reassigned %s of %s to %s.", moved, from, to).In(lang)
}

// Caveat says what a reassignment leaves as it is. It does not depend on whether there are
// confidential cases, or it would reveal them.
func (r *Reassignment) Caveat(lang i18n.Lang) string {
	return i18n.T("Due dates do not change, and earlier delays are not charged to the new assignee. Confidential cases that the leader may not see are not reassigned.").In(lang)
}
