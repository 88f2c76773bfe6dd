package view

import "github.com/motcua/motcua/engine/i18n"

// Reassignment reports the result of giving one officer's open cases to another officer. Each case is shown as it was
// before the change. Confidential cases that the requesting head may not see are left out.
type Reassignment struct {
	From    Person        `json:"from"`    // the officer who had the cases
	To      Person        `json:"to"`      // the officer who gets the cases
	DryRun  bool          `json:"dry_run"` // whether this is only a preview, and nothing was changed
	Moved   []ListedCase  `json:"moved"`   // the cases that were reassigned, the most urgent first
	Refused []RefusedCase `json:"refused"` // the cases that stay with their current officer
}

// RefusedCase is a case that could not be given to another officer in a reassignment, with the reason.
type RefusedCase struct {
	ListedCase
	Refusal RefusalDetail `json:"refusal"` // why the case could not be reassigned
}

// Headline summarises the reassignment in one sentence in lang, such as "Reassigned 3 cases from Alice to Bob." For a
// dry run, the sentence is in the future tense.
//
// Headline serves motcua's own pages, and may change in any release.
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
		return i18n.T("%s held by %s will be reassigned to %s.", moved, from, to).In(lang)
	}
	return i18n.T("Reassigned %s from %s to %s.", moved, from, to).In(lang)
}

// Caveat returns a translated note that explains what a reassignment leaves unchanged, to be shown with the result. The
// note always mentions confidential cases, because mentioning them only when there are some would reveal that they
// exist.
//
// Caveat serves motcua's own pages, and may change in any release.
func (r *Reassignment) Caveat(lang i18n.Lang) string {
	return i18n.T("Results stay due on the same dates. The new assignee gets their own time limit in each step, and is not charged with another officer's delay. A case that is waiting for the applicant is included only if the officer claimed it or was assigned it during the wait; check the others when they come back. A confidential case is reassigned only if the head who reassigns it may see it.").In(lang)
}
