package casework

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/caselist"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/view"
)

// bulkOffer is what can be done to one or more cases as part of a selection.
type bulkOffer struct {
	Events   []view.Choice // those that need no further input
	Officers []view.Choice // to whom the cases can be assigned
	Units    []view.Choice // to which they can be forwarded
}

// offerOf returns what the user can do to a case as part of a selection, and for whom they would send its Events.
func offerOf(c *view.ListedCase) (offer bulkOffer, principal string) {
	for i := range c.Next {
		option := &c.Next[i]
		switch {
		case !option.Possible:
		case option.Event == engine.Assign:
			offer.Officers = forms.ChoicesOf(option, engine.KeyOfficer)
		case option.Event == engine.Forward:
			offer.Units = forms.ChoicesOf(option, engine.KeyUnit)
		case isBulkEvent(&c.Case, option) && (offer.Events == nil || ui.Deref(option.For) == principal):
			principal = ui.Deref(option.For)
			offer.Events = append(offer.Events, view.Choice{Value: option.Event, Title: ui.ShortTitle(option.Title)})
		}
	}
	return offer, principal
}

// isBulkEvent reports whether an option can be sent to several cases as it is. A move that carries the case's own
// reason cannot, and an ending without a result must be considered case by case.
func isBulkEvent(c *view.Case, option *view.Option) bool {
	if forms.NeedsInput(option) || option.Reason != "" || len(option.Ends) > 0 {
		return false
	}
	return forms.IsAssigneeTransition(c, option) || option.Event == engine.Claim || option.Event == engine.Release
}

// anyOffer returns what at least one of the cases allows.
func anyOffer(cases []*view.ListedCase) (all bulkOffer) {
	titles := map[string][]string{} // by event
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

	// Procedures give one event different titles, such as "Sign" and "Certify", and one button then does both.
	for i, event := range all.Events {
		all.Events[i].Title = strings.Join(titles[event.Value], " / ")
	}

	// The moves of procedures come before built-in events, such as a claim.
	rank := func(event view.Choice) int { return ui.Btoi(!journal.BuiltinTitle(event.Value).IsZero()) }
	slices.SortStableFunc(all.Events, func(a, b view.Choice) int { return rank(a) - rank(b) })
	return all
}

// commonOffer returns what every one of the cases allows.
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

// only returns the part of an offer that concerns one event.
func (o bulkOffer) only(event string) bulkOffer {
	if event == engine.Forward {
		return bulkOffer{Units: o.Units}
	}
	return bulkOffer{Events: intersectChoices(o.Events, []view.Choice{{Value: event}})}
}

// uniteChoices appends the choices of b whose values a lacks.
func uniteChoices(a, b []view.Choice) []view.Choice {
	for _, c := range b {
		if !forms.HasChoice(a, c.Value) {
			a = append(a, c)
		}
	}
	return a
}

// intersectChoices returns the choices of a whose values b has too.
func intersectChoices(a, b []view.Choice) []view.Choice {
	return slices.DeleteFunc(slices.Clone(a), func(c view.Choice) bool { return !forms.HasChoice(b, c.Value) })
}

// newRowCheckbox returns the check box of a case.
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

	offers, _ := json.Marshal(titles) // a map of strings cannot fail
	selected := selectedCase{number: c.Number, etag: c.ETag, principal: principal}
	return &caselist.RowCheckbox{Value: selected.String(), Offers: string(offers), IsChecked: isChecked}
}
