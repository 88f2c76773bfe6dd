package webui

import (
	"cmp"
	"errors"
	"maps"
	"net/http"
	"slices"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// demoPage is the model of the first screen of a demo.
type demoPage struct {
	layout
	Story   *render.Story
	Facts   []render.StoryFact
	Picture *picture
	Holder  demoRole
	Map     demoRole // opens the map of the case's procedure, with its figures
	Roles   []demoRole
	// Transferred opens the case that was sent from ward to ward. It may be nil.
	Transferred *demoRole
	// ReceiptNumber and ReceiptCode open the case as its applicant sees it. They are "" if the case has no receipt.
	ReceiptNumber, ReceiptCode string
}

// demoRole is a button that signs the visitor in as an officer, and opens the page Next.
type demoRole struct {
	District, Officer, Next string
	Title, Summary          string
}

// showDemo shows one case to a visitor, who need not be signed in.
func (req *request) showDemo() error {
	// The visitor may have no identity, so the case is read with the operator's rights.
	operator := req.engine.Operator().In(req.lang)
	story, err := req.DemoStory(req.ctx(), operator)
	if err != nil {
		return err
	}
	if story == nil { // the demo has no case to show
		return req.redirect("/sign-in")
	}
	district, err := operator.Within(story.District).District(req.ctx())
	if err != nil {
		return err
	}

	chair, head := headsAbove(&district, story.Holder.Unit)
	// If no officer holds the case, the visitor opens it as the head of its unit, or else as the chair.
	holder := cmp.Or(deref(story.Holder.Officer), head, chair)
	roles := []demoRole{{
		District: story.District, Officer: chair, Next: "/city",
		Title:   req.say("View as the chair"),
		Summary: req.say("What is overdue, and which units do well"),
	}, {
		District: story.District, Officer: head, Next: "/",
		Title:   req.say("View as the head of a unit"),
		Summary: req.say("Today’s work, the most urgent first"),
	}, {
		District: story.District, Officer: counterClerk(&district), Next: "/reception",
		Title:   req.say("View as a clerk at the counter"),
		Summary: req.say("Receive an application and print its receipt"),
	}}

	bounced, err := req.bouncedCaseRole(operator)
	if err != nil {
		return err
	}
	roles = append(roles, bounced)

	// A button signs the visitor in as its officer. So a role that nobody has gets no button, and the map is opened as
	// the holder if the district has no chair.
	mapURL := "/procedures/" + story.Procedure
	page := demoPage{
		layout:  req.newPublicLayout(req.say("A sample city")),
		Story:   story,
		Facts:   story.Facts(req.lang),
		Picture: req.drawPicture(&story.CaseDetail, ""),
		Holder:  demoRole{District: story.District, Officer: holder, Next: caseURL(story.Number)},
		Map:     demoRole{District: story.District, Officer: cmp.Or(chair, holder), Next: mapURL},
		Roles:   slices.DeleteFunc(roles, func(r demoRole) bool { return r.Officer == "" }),
	}
	if page.Picture != nil { // it is nil if the timeline has no segments
		page.Picture.Heading = "" // the facts say where the time was lost
	}

	if other := story.Transferred; other != nil {
		receiver, err := operator.Within(other.District).District(req.ctx())
		if err != nil {
			return err
		}
		itsChair, _ := headsAbove(&receiver, "")
		page.Transferred = &demoRole{District: other.District, Officer: itsChair, Next: caseURL(other.Number)}
	}

	// The code on the receipt opens the applicant's view. A case without a receipt is shown without that link.
	receipt, err := operator.Slip(req.ctx(), engine.SlipQuery{Kind: view.SlipReceipt, Case: story.ID})
	if err != nil && !errors.Is(err, engine.ErrNotFound) {
		return err
	}
	if receipt.Code != "" {
		page.ReceiptNumber = receipt.Case
		page.ReceiptCode = receipt.Code
	}
	return req.render(http.StatusOK, "demo.html", page)
}

// bouncedCaseRole returns the button that opens a case which is in a loop and at another office now. The visitor sees
// it as the head of the unit that sent it. The button has no officer if there is no such case.
func (req *request) bouncedCaseRole(operator *engine.Client) (demoRole, error) {
	list, err := operator.Cases(req.ctx(), engine.Query{
		Report: view.ReportFilter{Circulating: true, WaitsFor: procedure.WaitsForAgency},
	})
	if err != nil {
		return demoRole{}, err
	}

	// The visitor may be anybody, and the operator's list includes confidential cases. Such a case sends no request for
	// its step to the other office, because the desk acts for it. So a case with that request is safe to name.
	hasRequest := func(c view.ListedCase) bool { return deref(deref(c.Holder).Office).Request != nil }
	i := slices.IndexFunc(list.Cases, hasRequest)
	if i < 0 {
		return demoRole{}, nil
	}
	bounced := &list.Cases[i]

	district, err := operator.Within(bounced.District).District(req.ctx())
	if err != nil {
		return demoRole{}, err
	}
	_, head := headsAbove(&district, bounced.Holder.Unit)
	return demoRole{
		District: bounced.District, Officer: head, Next: caseURL(bounced.Number),
		Title:   req.say("A case between two offices"),
		Summary: district.Title + " ⇄ " + bounced.Holder.Office.Label,
	}, nil
}

// headsAbove returns the chair of a sample district and the head of one of its units. Either may be "".
func headsAbove(d *view.District, unit string) (chair, head string) {
	for _, u := range d.Units {
		if u.Parent == nil && deref(u.Level) == "commune" {
			chair = cmp.Or(chair, deref(u.Head))
		}
		if u.ID == unit {
			head = deref(u.Head)
		}
	}
	return chair, head
}

// counterClerk returns an officer of a sample district's counter who is not its head, or "".
func counterClerk(d *view.District) string {
	for _, u := range d.Units {
		for _, officer := range slices.Sorted(maps.Keys(u.Officers)) {
			if officer != deref(u.Head) && slices.Contains(u.Officers[officer], "one_stop") {
				return officer
			}
		}
	}
	return ""
}
