package presenter

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Child describes the i-th child case as its parent knows it.
func (c *Case) Child(i int) view.Child {
	child := &c.File.Children[i]
	doc := view.Child{
		Number:          c.childNumber(i),
		ID:              child.ID,
		Name:            child.Name,
		Procedure:       child.Procedure,
		Title:           c.childTitle(child.Name, child.Procedure),
		District:        child.District,
		State:           orNull(child.EndState),
		Outcome:         orNull(string(child.Outcome)),
		StateTitle:      c.title(c.childLabels(child.Procedure).States, child.EndState),
		Due:             timeOrNull(child.Due),
		Required:        c.File.IsCurrent(child) && c.File.Requires(c.Machine, child.Name),
		Replaced:        !c.File.IsCurrent(child),
		Silent:          child.IsSilent,
		ObjectionStands: c.File.Objects(child),
	}
	if child.IsAdvisory() { // the advisory opinions of a case share one title, so the unit tells them apart
		doc.Title += " (" + c.adviserTitle(child) + ")"
	}
	if child.IsDeclined { // it was never in any state
		doc.StateTitle = c.tr("timeline::Not accepted")
	}
	// A suspension pauses the requests that the case awaits, and their new dates are not known until it resumes.
	if child.Open() && c.File.Suspended() {
		doc.Due = nil
	}
	if !doc.ObjectionStands {
		return doc
	}

	day := c.dayOf(child.EndedAt)
	doc.Objection = c.tr("objected on %s, and the objection stands", day)
	// The objector is named if possible. Unit is "" if the request did not name the unit to ask, and the titles of
	// another district's units are not in this district's register.
	if child.Unit != "" && child.District == c.File.District {
		unit := c.UnitTitleAt(child.Unit, child.EndedAt)
		doc.Objection = c.tr("%s objected on %s, and the objection stands", unit, day)
	}
	return doc
}

// adviserTitle names the unit of an advisory request. A unit of another district is named with that district, as in
// "Fire police, Department". Those titles come from the request's history; without it, the result is "district:unit".
func (c *Case) adviserTitle(child *casefile.Child) string {
	if child.AtDesk != "" {
		return child.Name
	}
	if child.District == c.File.District {
		return c.UnitTitleAt(child.Unit, c.present())
	}
	if c.History == nil || c.History.Relatives[child.ID].History == nil {
		return child.Name
	}

	request := c.History.Relatives[child.ID]
	return request.UnitTitle(child.Unit).In(c.Lang) + ", " + request.DistrictTitle().In(c.Lang)
}

// childNumber returns the number of a child. It has a mark if work may have been lost, as in a restore, between the
// opening of the case and the request for the child.
func (c *Case) childNumber(i int) string {
	mark := ""
	for _, epoch := range c.ConfigLog.Epochs() {
		if epoch.Cause.IsLoss() && epoch.At.Before(c.File.Children[i].RequestedAt) {
			mark = epoch.ChildMark(c.File.Opened)
		}
	}
	return c.Number + "." + mark + strconv.Itoa(i+1)
}

// EarlierObjection returns the request in which the office of this one made a standing objection, or nil.
func (c *Case) EarlierObjection(parent *casefile.Case) *casefile.Child {
	at := slices.IndexFunc(parent.Children, func(ch casefile.Child) bool { return ch.ID == c.File.ID })
	if at < 0 || parent.Children[at].IsDropped {
		return nil
	}

	own := &parent.Children[at]
	for _, earlier := range slices.Backward(parent.Children[:at]) {
		isSameOffice := earlier.Name == own.Name && earlier.District == own.District && earlier.Unit == own.Unit
		if isSameOffice && parent.Objects(&earlier) {
			return &earlier
		}
	}
	return nil
}

// OwnObjection tells the office that has this request of its standing objection in the request with a number.
func (c *Case) OwnObjection(earlier *casefile.Child, number string) view.Child {
	day := c.dayOf(earlier.EndedAt)
	return view.Child{
		ID:              earlier.ID,
		Name:            earlier.Name,
		Title:           c.UnitTitle(c.File.Assignee.Unit),
		District:        earlier.District,
		ObjectionStands: true,
		Objection:       c.tr("This office objected on %s, in request %s. That objection still stands; agreeing now withdraws it.", day, number),
	}
}

// objectionsToPredecessor describes the objections that stood in the case that this one follows. It returns none once
// this case is decided or has ended.
func (c *Case) objectionsToPredecessor() []view.Child {
	if c.File.Ended() || !c.History.Decided().IsZero() {
		return nil
	}

	return mapSlice(c.File.Predecessor.Objections, func(objection journal.Objection) view.Child {
		office := c.Machine.RequestTitle(objection.Name).In(c.Lang)
		day := c.dayOf(objection.At)
		return view.Child{
			ID:              objection.ID,
			Name:            objection.Name,
			Title:           office,
			District:        objection.District,
			ObjectionStands: true,
			Objection:       c.tr("%s objected to the earlier case on %s, and did not withdraw the objection.", office, day),
		}
	})
}

// dayOf formats the local date of an instant.
func (c *Case) dayOf(at time.Time) string {
	return c.Calendar().Zone().FormatDate(c.Calendar().DateOf(at))
}

// childTitle says what a child is for. That is the title of its procedure or, if one procedure serves for several
// parts, of the field that the parent sets to choose the part. It is "" if that procedure is not published.
func (c *Case) childTitle(name, procedureName string) string {
	labels := c.childLabels(procedureName)
	choosesPart := func(p procedure.Pair) bool { return p.From == procedure.PassesTrue && p.To != procedure.IsPart }

	for _, state := range c.Machine.States {
		for _, child := range state.Opens {
			if child.Name != name || child.Procedure != procedureName {
				continue
			}
			if i := slices.IndexFunc(child.With, choosesPart); i >= 0 {
				return cmp.Or(labels.Data[child.With[i].To], labels.Title).In(c.Lang)
			}
		}
	}
	return labels.Title.In(c.Lang)
}

// childLabels returns the labels of a child's procedure. They are empty if it is not published.
func (c *Case) childLabels(procedure string) *Labels {
	return cmp.Or(c.ChildLabels[procedure], &Labels{})
}

// changedRequest completes the title of an entry that asks for, extends or recalls a request. It names the request,
// unless the entry opens it, which a later clause says. It adds the date that the office was given.
func (c *Case) changedRequest(entry *journal.Entry) string {
	var text string
	if entry.Child.ID != "" {
		number, _ := c.childOf(entry)
		text = " → " + number
	}

	due := entry.Request.Due
	if made := entry.ChildRequests; len(made) > 0 && made[0].IsBinding { // the officer's date may have been raised
		due = c.Calendar().DueDate(made[0].Due)
	}
	if due != 0 {
		text += c.tr(", to be answered by %s", c.Calendar().Zone().FormatDate(due))
	}
	return text
}

// questionHelp tells an officer that other offices will read the reason, if an option can ask for an opinion.
func (c *Case) questionHelp(option *decider.Option) string {
	asks := option.Event == journal.EventRequestAsk
	if transition := option.Transition; transition != nil && !slices.Equal(option.By, []string{procedure.ByApplicant}) {
		asks = slices.ContainsFunc(transition.Branches, c.opensOpinion)
	}
	return textIf(asks, c.tr("Each office that is asked for its opinion will read this as your question."))
}

// opensOpinion reports whether a branch leads to a state that can ask for an opinion.
func (c *Case) opensOpinion(branch procedure.Branch) bool {
	to := c.Machine.State(branch.To)
	return to != nil && slices.ContainsFunc(to.Opens, func(child procedure.Child) bool { return child.IsOpinion() })
}

// followingAction says how the parent has changed the time of this request.
func (c *Case) followingAction(entry *journal.Entry) string {
	switch entry.Change() {
	case journal.NoticeSuspends:
		return c.tr("the parent case is suspended")
	case journal.NoticeResumes:
		return c.tr("the parent case has resumed")
	}

	day := c.Calendar().Zone().FormatDate(entry.Request.Due)
	return c.tr("the parent case has extended the time to answer until %s", day)
}
