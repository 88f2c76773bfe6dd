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
	return slices.ContainsFunc(req.home.Units, func(u view.Unit) bool { return deref(u.Head) == req.user.Officer }) &&
		req.client.Can(req.ctx(), auth.OpWorkList, officer) == nil
}

// reassign previews a reassignment or, for a POST, makes it. The officers are in the URL, so an
// ended session leads back to the preview.
func (req *request) reassign() error {
	q := req.r.URL.Query()
	r := engine.Reassignment{From: q.Get("from"), To: q.Get("to"), DryRun: req.r.Method != http.MethodPost}
	if r.From == "" {
		return errNoPage
	}
	p := reassignPage{
		layout:   req.newLayout(req.say("Reassign cases"), ""),
		From:     view.Person{ID: r.From, Name: req.home.OfficerName(r.From)},
		Receiver: &formField{Name: "to", Title: req.say("Give them to"), Input: "one", Given: q["to"], Choices: req.colleaguesOf(r.From)},
	}
	if r.To == "" {
		return req.render(http.StatusOK, "reassign.html", p)
	}
	doc, err := req.client.Reassign(req.ctx(), r)
	if errors.Is(err, engine.ErrInvalid) || web.IsClockUntrusted(err) {
		status, notice := req.rejection(err)
		p.Notice = notice
		return req.render(status, "reassign.html", p)
	}
	if err != nil {
		return err
	}
	p.Headline = doc.Headline(req.lang)
	p.Caveat = doc.Caveat(req.lang)
	p.IsDone = !r.DryRun
	for i := range doc.Moved {
		p.Moved = append(p.Moved, req.newCaseRow(&doc.Moved[i]))
	}
	for i := range doc.Refused {
		row := req.newCaseRow(&doc.Refused[i].ListedCase)
		row.Refusal = sentence(doc.Refused[i].Refusal.Reason)
		p.Refused = append(p.Refused, row)
	}
	if r.DryRun && len(p.Moved) > 0 {
		p.ConfirmURL = buildURL("/reassign", url.Values{"from": {r.From}, "to": {r.To}})
	}
	return req.render(http.StatusOK, "reassign.html", p)
}

// colleaguesOf returns those who share a unit with an officer and are not on leave, by name.
func (req *request) colleaguesOf(officer string) (list []view.Choice) {
	today := req.cal.DateOf(req.now)
	for _, u := range req.home.Units {
		if _, isMember := u.Officers[officer]; !isMember {
			continue
		}
		for id, roles := range u.Officers {
			c := view.Choice{Value: id, Title: req.home.OfficerName(id)}
			if id != officer && len(roles) > 0 && req.home.LeaveOn(id, today) == nil && !slices.Contains(list, c) {
				list = append(list, c)
			}
		}
	}
	return sortedChoices(list)
}
