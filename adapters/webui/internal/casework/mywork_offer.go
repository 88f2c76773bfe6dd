package casework

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/caselist"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/view"
)

// bulkOffer lists the actions that the user can apply to several selected cases at once.
type bulkOffer struct {
	Events   []view.Choice // the actions that need no further input
	Officers []view.Choice // the officers to whom the cases can be assigned
	Units    []view.Choice // the units to which the cases can be forwarded
}

// HasChoice reports whether there is more than one action to choose from.
func (o bulkOffer) HasChoice() bool {
	return len(o.Events)+ui.Btoi(len(o.Officers) > 0)+ui.Btoi(len(o.Units) > 0) > 1
}

// offerOf returns the actions that the user can apply to c when several cases are selected at once.
//
// The second result is the ID of the absent officer for whom the user would act, or "" if they act for themselves. The
// first transition offered determines this ID. Transitions that would be made for anyone else are omitted.
func offerOf(c *view.ListedCase) (offer bulkOffer, principal string) {
	for i := range c.Next {
		option := &c.Next[i]
		switch {
		case !option.Possible:
		case option.Event == engine.Assign:
			offer.Officers = forms.ChoicesOf(option, engine.KeyOfficer)
		case option.Event == engine.Forward && option.Access == nil: // only its own form names the new readers
			offer.Units = forms.ChoicesOf(option, engine.KeyUnit)
		case isBulkEvent(c, option) && (offer.Events == nil || ui.Deref(option.For) == principal):
			principal = ui.Deref(option.For)
			offer.Events = append(offer.Events, view.Choice{Value: option.Event, Title: ui.ShortTitle(option.Title)})
		}
	}
	return offer, principal
}

// isBulkEvent reports whether an action can be applied to several cases with one click. Claiming, releasing and the
// assignee's own transitions qualify, if they need no input. So does confirming when work was done on paper.
//
// Two kinds of transition are excluded, because the user must consider each case:
//
//   - refusing an application for a reason that was proposed earlier (option.Reason)
//   - ending the case without a result (option.Ends)
func isBulkEvent(c *view.ListedCase, option *view.Option) bool {
	if forms.NeedsInput(option) || option.Reason != "" || len(option.Ends) > 0 {
		return false
	}
	if option.Event == engine.Confirm {
		return c.PaperRequest != nil
	}
	return forms.IsAssigneeTransition(&c.Case, option) || option.Event == engine.Claim || option.Event == engine.Release
}

// anyOffer returns the bulk actions that at least one of the cases allows. The list of cases uses it to build its
// action bar before the user has selected anything.
func anyOffer(cases []*view.ListedCase) (all bulkOffer) {
	titles := map[string][]string{} // the distinct titles of each event
	for _, c := range cases {
		offer, _ := offerOf(c)
		all.Events = uniteChoices(all.Events, offer.Events)
		all.Officers = uniteChoices(all.Officers, offer.Officers)
		all.Units = uniteChoices(all.Units, offer.Units)

		for _, event := range offer.Events {
			if !slices.Contains(titles[event.Value], event.Title) {
				titles[event.Value] = append(titles[event.Value], event.Title)
			}
		}
	}

	// Procedures can give the same event different titles. Join them, as in "Sign / Certify", because one button does
	// both.
	for i, event := range all.Events {
		all.Events[i].Title = strings.Join(titles[event.Value], " / ")
	}

	// List the procedures' own transitions before built-in events such as claiming.
	rank := func(event view.Choice) int { return ui.Btoi(!journal.BuiltinTitle(event.Value).IsZero()) }
	slices.SortStableFunc(all.Events, func(a, b view.Choice) int { return rank(a) - rank(b) })
	return all
}

// commonOffer returns the bulk actions that all of the cases allow.
func commonOffer(cases []*view.ListedCase) bulkOffer {
	common := anyOffer(cases)
	for _, c := range cases {
		offer, _ := offerOf(c)
		common.Events = intersectChoices(common.Events, offer.Events)
		common.Officers = intersectChoices(common.Officers, offer.Officers)
		common.Units = intersectChoices(common.Units, offer.Units)
	}
	return common
}

// only returns the offered bulk actions, narrowed to the event that the user has chosen. For forwarding, the result has
// just the destination units. For any other event, it has just the matching element of Events, if there is one.
func (o bulkOffer) only(event string) bulkOffer {
	if event == engine.Forward {
		return bulkOffer{Units: o.Units}
	}
	return bulkOffer{Events: intersectChoices(o.Events, []view.Choice{{Value: event}})}
}

// uniteChoices returns the union of two lists of choices, compared by Value. It appends to the first list.
func uniteChoices(a, b []view.Choice) []view.Choice {
	for _, c := range b {
		if !forms.HasChoice(a, c.Value) {
			a = append(a, c)
		}
	}
	return a
}

// intersectChoices returns the choices in the first list whose Value also occurs in the second list. Neither list is
// modified.
func intersectChoices(a, b []view.Choice) []view.Choice {
	return slices.DeleteFunc(slices.Clone(a), func(c view.Choice) bool { return !forms.HasChoice(b, c.Value) })
}

// newRowCheckbox returns the check box that selects c for a bulk action. The check box carries the actions that c
// allows, as JSON. The page's script reads them in order to show only the actions that all ticked cases allow.
func newRowCheckbox(c *view.ListedCase, isChecked bool) *caselist.RowCheckbox {
	offer, principal := offerOf(c)
	titles := map[string]string{}
	for _, event := range offer.Events {
		titles[event.Value] = event.Title
	}
	for _, officer := range offer.Officers {
		titles[engine.Assign+":"+officer.Value] = ""
	}
	if len(offer.Units) > 0 {
		titles[engine.Forward] = ""
	}

	offers, _ := json.Marshal(titles) // marshalling a map of strings cannot fail
	selected := selectedCase{number: c.Number, etag: c.ETag, principal: principal}
	return &caselist.RowCheckbox{Value: selected.String(), Offers: string(offers), IsChecked: isChecked}
}
