package webui

import (
	"cmp"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// demoPage is the model of the first screen of a demo.
type demoPage struct {
	layout
	Story   *render.Story // nil if no case is open
	Facts   []render.StoryFact
	Picture *picture
	Holder  demoRole
	Tour    []demoRole // one button for each of the things that motcua is for
	Roles   []demoRole
	Bounced demoRole // opens a case between two offices; it has no officer if there is none
	// ReceiptNumber and ReceiptCode open the case as its applicant sees it. They are "" if the case has no receipt.
	ReceiptNumber, ReceiptCode string
}

// demoRole is a button that signs the visitor in as an officer, and opens the page Next.
type demoRole struct {
	District, Officer, Next string
	Title, Summary          string
}

// showDemo shows one case and the roles to play to a visitor, who need not be signed in.
func (req *request) showDemo() error {
	// The visitor may have no identity, so the city is read with the operator's rights.
	operator := req.engine.Operator().InLanguage(req.lang)
	story, err := req.DemoStory(req.ctx(), operator)
	if err != nil {
		return err
	}
	city, err := operator.InDistrict(procedures.CityOffices).District(req.ctx())
	if err != nil {
		return err
	}

	leader := headOf(&city, "uy-ban")
	auditor := headOf(&city, "thanh-tra-thanh-pho")
	administrator := headOf(&city, "kiem-soat-thu-tuc")

	page := demoPage{layout: req.newPublicLayout(req.say("A sample city")), Story: story}
	if story != nil {
		if err := req.addStory(&page, operator); err != nil {
			return err
		}
		page.Tour = append(page.Tour,
			administrator.opening("/coverage",
				req.say("One catalogue in all wards"), req.say("What is identical, and what is not")),
			auditor.opening(firstReturnURL(story),
				req.say("An auditor’s replay"), req.say("This case, entry by entry")),
		)
	}
	page.Roles = append(page.Roles,
		leader.opening("/city", req.say("City leader"), ""),
		auditor.opening("/audit", req.say("Auditor"), ""),
		administrator.opening("/admin", req.say("Administrator"), ""),
	)

	// Visitors can change the staff, and a role that nobody has gets no button.
	isVacant := func(r demoRole) bool { return r.Officer == "" }
	page.Tour = slices.DeleteFunc(page.Tour, isVacant)
	page.Roles = slices.DeleteFunc(page.Roles, isVacant)
	return req.render(http.StatusOK, "casework/demo.html", page)
}

// opening returns a button that opens the page next as the officer of r.
func (r demoRole) opening(next, title, summary string) demoRole {
	return demoRole{District: r.District, Officer: r.Officer, Next: next, Title: title, Summary: summary}
}

// firstReturnURL returns the replay of a case at the entry that first sent it back, or else at its opening.
func firstReturnURL(story *render.Story) string {
	replay := caseURL(story.Number) + "?entry="
	for _, entry := range story.Handovers() {
		if entry.Handover.Return > 0 {
			return replay + strconv.FormatInt(entry.Seq, 10)
		}
	}
	return replay + "1"
}

// addStory adds the case of the first screen, and the buttons that lead into the wards.
func (req *request) addStory(page *demoPage, operator *engine.Client) error {
	story := page.Story
	page.Facts = story.Facts(req.lang)
	page.Picture = req.drawPicture(&story.CaseDetail, "")
	if page.Picture != nil { // it is nil if the timeline has no segments
		page.Picture.Heading = "" // the facts say where the time was lost
	}

	ward, err := operator.InDistrict(story.District).District(req.ctx())
	if err != nil {
		return err
	}
	chair := chairOf(&ward)
	head := headOf(&ward, story.Holder.Unit)
	page.Holder = demoRole{
		District: story.District,
		Officer:  cmp.Or(deref(story.Holder.Officer), head.Officer, chair.Officer),
		Next:     caseURL(story.Number),
	}
	page.Roles = []demoRole{
		counterClerk(&ward).opening("/reception", req.say("Counter clerk"), ""),
		head.opening("/", req.say("Head of unit"), ""),
		chair.opening("/city", req.say("Ward chair"), ""),
	}

	page.Tour = []demoRole{
		chair.opening("/procedures/"+story.Procedure,
			req.say("The state machine"), req.say("Each step’s owner and time limit")),
		page.Holder.opening(caseURL(story.Number)+"?journal#limits",
			req.say("The proof of a due date"), req.say("Counted day by day")),
	}
	if other := story.Transferred; other != nil {
		receiver, err := operator.InDistrict(other.District).District(req.ctx())
		if err != nil {
			return err
		}
		page.Tour = append(page.Tour, chairOf(&receiver).opening(caseURL(other.Number),
			req.say("A citizen sent from ward to ward"), req.say("Who passed the case on, and why")))
	}
	page.Bounced, err = req.bouncedCaseRole(operator)
	if err != nil {
		return err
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
	return nil
}

// bouncedCaseRole returns the button that opens a case which is in a loop and at another office now. The visitor sees
// it as the head of the unit that sent it. The button has no officer if there is no such case.
func (req *request) bouncedCaseRole(operator *engine.Client) (demoRole, error) {
	list, err := operator.Cases(req.ctx(), view.Query{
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

	district, err := operator.InDistrict(bounced.District).District(req.ctx())
	if err != nil {
		return demoRole{}, err
	}
	head := headOf(&district, bounced.Holder.Unit)
	return head.opening(caseURL(bounced.Number), req.say("A case between two offices"), ""), nil
}

// offerHolder adds a button to the bar of a demo, with which the visitor plays whoever has to act on a case.
func (req *request) offerHolder(bar *clockBar, c *view.CaseDetail) error {
	if bar == nil || c.Holder == nil { // this is no demo, or the case has ended
		return nil
	}

	operator := req.engine.Operator().InLanguage(req.lang)
	if number := deref(c.Holder.Office).Request; number != nil { // another office does the step, in a case of its own
		asked, err := operator.Case(req.ctx(), *number)
		if err != nil {
			return err
		}
		return req.offerHolder(bar, &asked)
	}

	id, unit, isElsewhere := strings.Cut(c.Holder.Unit, ":")
	if !isElsewhere {
		id, unit = c.District, c.Holder.Unit
	}
	district, err := operator.InDistrict(id).District(req.ctx())
	if err != nil {
		return err
	}

	// A case that nobody has claimed is played as somebody who can claim or assign it.
	holder := headOf(&district, unit)
	holder.Officer = cmp.Or(deref(c.Holder.Officer), memberOf(&district, unit, c.Holder.Role), holder.Officer)
	isPlayed := holder.District == req.user.District && holder.Officer == req.user.Officer
	if name := district.Names[holder.Officer]; name != "" && !isPlayed {
		bar.Holder = holder.opening(caseURL(c.Number), req.say("Handle this case as %s", name), "")
	}
	return nil
}

// chairOf returns the chair of a sample ward, if it has one.
func chairOf(d *view.District) demoRole {
	for _, u := range d.Units {
		if u.Parent == nil && deref(u.Level) == "commune" && u.Head != nil {
			return demoRole{District: d.District, Officer: *u.Head}
		}
	}
	return demoRole{}
}

// headOf returns the head of a unit. The result has no officer if the unit has no head.
func headOf(d *view.District, unit string) demoRole {
	head := demoRole{District: d.District}
	for _, u := range d.Units {
		if u.ID == unit {
			head.Officer = deref(u.Head)
		}
	}
	return head
}

// counterClerk returns an officer of a sample ward's counter who is not its head, if there is one.
func counterClerk(d *view.District) demoRole {
	for _, u := range d.Units {
		if clerk := memberOf(d, u.ID, "one_stop"); clerk != "" {
			return demoRole{District: d.District, Officer: clerk}
		}
	}
	return demoRole{}
}

// memberOf returns an officer who has a role in a unit and is not its head, or "".
func memberOf(d *view.District, unit, role string) string {
	for _, u := range d.Units {
		if u.ID != unit {
			continue
		}
		for _, officer := range slices.Sorted(maps.Keys(u.Officers)) {
			if officer != deref(u.Head) && slices.Contains(u.Officers[officer], role) {
				return officer
			}
		}
	}
	return ""
}
