package webui

import (
	"errors"
	"net/http"
	"net/url"
	"slices"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/view"
)

// reassignPage lets a leader give all of an officer's cases to another: it asks to whom, shows what
// would move, and then what did.
type reassignPage struct {
	layout
	Notice           *banner
	From             view.Person
	Receiver         *formField
	Headline, Caveat string // "" until a receiver is chosen
	Moved, Refused   []caseRow
	IsDone           bool
	ConfirmURL       string // "" unless the page previews cases that can move
}

// reassignURL returns the address at which an officer's cases are reassigned.
func reassignURL(from string) string { return buildURL("/reassign", url.Values{"from": {from}}) }

// leads reports whether to offer the user the reassignment of an officer's cases.
func (req *request) leads(officer string) bool {
	return slices.ContainsFunc(req.home.Units, req.heads) && req.client.Can(req.ctx(), auth.OpWorkList, officer) == nil
}

// reassign asks who is to get an officer's cases. Once that is chosen, it previews the reassignment or, for a POST,
// makes it. The officers are in the URL, so an ended session leads back to the preview.
func (req *request) reassign() error {
	query := req.r.URL.Query()
	from := query.Get("from")
	to := query.Get("to")
	if from == "" { // the page does not ask whose cases are meant; its links name the officer
		return errNoPage
	}

	page := reassignPage{
		layout: req.newLayout(req.say("Reassign cases"), ""),
		From:   view.Person{ID: from, Name: req.home.OfficerName(from)},
		Receiver: &formField{
			Name:    "to",
			Title:   req.say("Give them to"),
			Input:   "one",
			Given:   query["to"],
			Choices: req.colleaguesOf(from),
		},
	}
	if to == "" {
		return req.render(http.StatusOK, "caselist/reassign.html", page)
	}

	isPreview := req.r.Method != http.MethodPost
	result, err := req.client.Reassign(req.ctx(), engine.Reassignment{From: from, To: to, DryRun: isPreview})
	// The user can choose another receiver, or try again once the clock is confirmed, so these errors keep the form.
	if errors.Is(err, engine.ErrInvalid) || web.IsClockUntrusted(err) {
		status, notice := req.rejection(err)
		page.Notice = notice
		return req.render(status, "caselist/reassign.html", page)
	}
	if err != nil {
		return err
	}

	page.Headline = result.Headline(req.lang)
	page.Caveat = result.Caveat(req.lang)
	page.IsDone = !isPreview
	for i := range result.Moved {
		page.Moved = append(page.Moved, req.newCaseRow(&result.Moved[i]))
	}
	for i := range result.Refused {
		row := req.newCaseRow(&result.Refused[i].ListedCase)
		row.Refusal = sentence(result.Refused[i].Refusal.Reason)
		page.Refused = append(page.Refused, row)
	}

	if isPreview && len(page.Moved) > 0 {
		page.ConfirmURL = buildURL("/reassign", url.Values{"from": {from}, "to": {to}})
	}
	return req.render(http.StatusOK, "caselist/reassign.html", page)
}

// colleaguesOf returns the others who have a role in one of an officer's units and are not on leave, by name.
func (req *request) colleaguesOf(officer string) (list []view.Choice) {
	today := req.cal.DateOf(req.now)
	for _, unit := range req.home.Units {
		if _, isMember := unit.Officers[officer]; !isMember {
			continue
		}

		for id, roles := range unit.Officers {
			canTakeOver := id != officer && len(roles) > 0 && req.home.LeaveOn(id, today) == nil
			if canTakeOver && !hasChoice(list, id) {
				list = append(list, view.Choice{Value: id, Title: req.home.OfficerName(id)})
			}
		}
	}
	return sortedChoices(list)
}
