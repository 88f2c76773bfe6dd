package casework

import (
	"cmp"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// relatedCase is a link from a case's page to another case, such as its parent, a child, or an appeal against it.
// Number is shortened for display. Case is the full number to link to, or "" if the user may not see the other case.
type relatedCase struct {
	Relation, Case, Number, State string
	Links                         []forms.RequestLink // actions on an open request to another office
	AnswerFiles                   []ui.DocumentLink   // the files of that office's answer
	AnswerValues                  []view.Value        // its values
	AnswerReason                  string
}

// parentOf returns the link to the parent of a child case, or nil if c has no parent. If the user may not see the
// parent, the result has only the number to display.
func parentOf(c *view.CaseDetail) *relatedCase {
	// A child's number is its parent's number with a suffix such as ".1".
	number, _, hasSuffix := strings.CutLast(c.Number, ".")
	if c.Parent == nil || !hasSuffix {
		return nil
	}

	parent := &relatedCase{Number: ui.ShortNumber(number)}
	if c.IsParentVisible {
		parent.Case = number
	}
	return parent
}

// relatives returns the rows for the "Related cases" section of a case's page. They are the case's children, the
// earlier case that it follows (as an appeal does), and the later cases that follow it.
//
// Requests that were replaced go in past instead of list, unless their objection or condition still stands.
func relatives(req *ui.Request, c *view.CaseDetail) (list, past []relatedCase) {
	newRow := func(relation, number, state string, isVisible bool) relatedCase {
		relative := relatedCase{Relation: relation, Number: ui.ShortNumber(number), State: state}
		if isVisible { // otherwise show the number without a link
			relative.Case = number
		}
		return relative
	}

	for i := range c.Children {
		child := &c.Children[i]
		// A child has no title if its procedure is not published.
		title := cmp.Or(child.Title, req.Tr("Child case"))
		if child.District != c.District {
			title = child.DistrictTitle + ": " + title
		}
		row := newRow(title, child.Number, describeChildState(req, child), child.IsVisible)
		row.Links = forms.RequestLinks(req, c, child)
		row.AnswerFiles = fileLinks(req, c, child.AnswerFiles)
		row.AnswerValues = child.AnswerValues
		row.AnswerReason = child.AnswerReason
		if child.Replaced && !child.ObjectionStands && !child.ConditionStands && len(row.Links) == 0 {
			past = append(past, row)
		} else {
			list = append(list, row)
		}
	}

	// No visibility check is needed. The engine omits later cases that the user may not see. If the user may not see
	// the earlier case, the engine omits its number, which leaves nothing to link to.
	if c.Follows != nil {
		list = append(list, newRow(req.Tr("Follows"), c.Numbers[*c.Follows], "", true))
	}
	for _, id := range c.Followers {
		list = append(list, newRow(req.Tr("Followed by"), c.Numbers[id], "", true))
	}
	return list, past
}

// describeChildState returns the status of a child case, typically a request to another office, for display on its
// parent's page. Examples are "waiting for the applicant" and "answered: Agreed".
func describeChildState(req *ui.Request, child *view.Child) string {
	// If the other office objected, keep showing that until it agrees, even if it has since been sent a new request.
	if child.ObjectionStands {
		return child.Objection
	}

	var state string
	switch {
	case child.Outcome == view.OutcomeCancelled: // for example recalled, which is not an answer
		state = child.StateTitle
	case child.Outcome != "":
		state = req.Tr("answered: %s", child.StateTitle)
		if child.Silent {
			state = i18n.Uncapitalise(child.StateTitle)
		}
	case child.IsDeferred: // checked first, because such a child is also Vacant
		state = req.Tr("not delivered, because the receiving district does not accept this request yet")
	case child.Vacant:
		state = req.Tr("no officer in the receiving office can claim this request")
	case child.AwaitsApplicant:
		state = req.Tr("waiting for the applicant")
	// Due can be nil, as while the request is suspended. Omit the date of a replaced request, because nobody is waiting
	// for its answer.
	case child.Due != nil && !child.Replaced:
		state = req.Tr("open, due on %s", req.Cal.Zone().FormatDate(req.Cal.DueDate(*child.Due)))
	default:
		state = req.Tr("open")
	}

	if child.Replaced { // a later request replaced it, or the transition that opened it was undone
		return req.Tr("%s; no longer the current request", state)
	}
	return state
}
