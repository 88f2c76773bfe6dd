package presenter

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Child describes the child case c.File.Children[i], using what the parent has recorded about it. The caller adds
// anything that requires loading the child itself, such as the current state of an open child.
func (c *Case) Child(i int) view.Child {
	child := &c.File.Children[i]
	doc := view.Child{
		Number:          c.childNumber(i),
		ID:              child.ID,
		Name:            child.Name,
		Procedure:       child.Procedure,
		Title:           c.childTitle(child.Name, child.Procedure) + c.aboutItem(child),
		District:        child.District,
		State:           OrNull(child.EndState),
		Outcome:         view.Outcome(child.Outcome),
		StateTitle:      c.title(c.childLabels(child.Procedure).States, child.EndState),
		Due:             TimeOrNull(child.Due),
		Required:        c.File.IsCurrent(child) && c.File.Requires(c.Machine, c.Calendar(), child.Name),
		Replaced:        !c.File.IsCurrent(child),
		Silent:          child.IsSilent(),
		ObjectionStands: c.File.Objects(child),
	}
	// Officers can ask for opinions beyond those that the procedure prescribes. Such requests all have the same title,
	// so add the unit that was asked.
	if child.IsAdvisory() {
		doc.Title += " (" + c.adviserTitle(child) + ")"
	}
	if child.IsDeclined() { // a declined child was never opened, so it has no state
		doc.StateTitle = c.tr("timeline::Not accepted")
	}
	// Hide the due date, because a suspension pauses the open requests and their new dates are unknown until the case
	// resumes.
	if child.Open() && c.File.Suspended() {
		doc.Due = nil
	}
	doc.LastDay = c.LastDay(doc.Due)
	return doc
}

// AddObjection adds to doc, the description of child, who objected and when. It also adds the office's reason, if that
// was copied to c and is in c.Private. doc.DistrictTitle must be set.
func (c *Case) AddObjection(doc *view.Child, child *casefile.Child) {
	office := c.answeringOffice(child, doc.DistrictTitle) + c.aboutItem(child)
	doc.Objection = c.tr("%s objected on %s, and the objection stands", office, c.dayOf(child.EndedAt))
	doc.ObjectionReason = c.reasons()[child.EndedSeq]
}

// askedOfficeClause names the office that had the child case on which entry reports, as in "; asked office: Fire
// service". It returns "" for a child that was sent to no particular office.
func (c *Case) askedOfficeClause(entry *journal.Entry) string {
	child := c.File.Child(entry.Child.ID)
	if child == nil {
		return ""
	}
	isElsewhere := child.District != c.File.District
	if child.Unit == "" && child.AtDesk == "" && !isElsewhere {
		return ""
	}

	district := ""
	if isElsewhere && c.TitleOf != nil {
		district = c.TitleOf(child.District).In(c.Lang)
	}
	return "; " + c.tr("asked office: %s", c.answeringOffice(child, district))
}

// answeringOffice returns the title of the office that answered in child. district is the title of child's district.
func (c *Case) answeringOffice(child *casefile.Child, district string) string {
	switch {
	case child.AtDesk != "": // child.Unit has only recorded the other office's answer
		return child.OfficeTitle(c.Machine).In(c.Lang)
	case child.Unit != "" && child.District == c.File.District:
		return c.UnitTitleAt(child.Unit, child.EndedAt)
	case child.Unit != "" && !child.IsAdvisory(): // one district may have several offices that are asked
		return child.OfficeTitle(c.Machine).In(c.Lang) + " (" + cmp.Or(district, child.District) + ")"
	}
	return cmp.Or(district, child.District)
}

// RefusalReason returns the reason for which the case was refused, or "" if c.Private holds none.
func (c *Case) RefusalReason() string {
	if refusal := c.History.RefusalInForce(); refusal != nil {
		return c.reasons()[refusal.Seq]
	}
	return ""
}

// adviserTitle returns the title of the unit that is asked for its opinion in a child case. For a unit in another
// district, it adds the district's title, as in "Fire police, Department of Public Security".
//
// It falls back to child.Name, which has the form "district:unit", in two situations:
//
//   - The other district's titles are not loaded.
//   - The unit that asked will enter the answer itself, so child.Unit does not identify the adviser.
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
	return request.History.UnitTitle(child.Unit).In(c.Lang) + ", " + request.History.DistrictTitle().In(c.Lang)
}

// childNumber returns the public number of the child case at index i. That is the parent's number, a dot, and the
// child's position counting from 1. For example, the second child of case "A-0001" is "A-0001.2".
//
// A database restore can lose children, and a later child would then repeat a lost child's number. So if the parent
// predates a restore, children that are requested after the restore get an extra tag, as in "A-0001.R482913.2".
func (c *Case) childNumber(i int) string {
	mark := ""
	for _, epoch := range c.ConfigLog.Epochs() {
		if epoch.Cause.IsLoss() && epoch.At.Before(c.File.Children[i].RequestedAt) {
			mark = epoch.ChildMark(c.File.Opened)
		}
	}
	return c.Number + "." + mark + strconv.Itoa(i+1)
}

// dayOf formats the date of the given time in the district's time zone.
func (c *Case) dayOf(at time.Time) string {
	return c.Calendar().Zone().FormatDate(c.Calendar().DateOf(at))
}

// childTitle returns the display title of a child case, given the name under which the parent's procedure declares the
// child. It returns "" if the child's procedure is not published.
//
// The title is normally that of the child's procedure. But a procedure can offer several services, with a boolean field
// for each. If the parent selects a service by setting its field to true, that field's title is used instead.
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

// childLabels returns the display titles for a child case's procedure. If the procedure is not published, it returns
// empty Labels, never nil.
func (c *Case) childLabels(procedure string) *Labels {
	return cmp.Or(c.ChildLabels[procedure], &Labels{})
}

// changedRequest describes an entry that makes, extends or cancels a request. It returns text to append to the entry's
// title, such as " → NUMBER, to be answered by DATE". NUMBER is the request's case number. It is left out for a new
// request, which is named elsewhere in the entry's description.
func (c *Case) changedRequest(entry *journal.Entry) string {
	var text string
	if entry.Child.ID != "" {
		number, _ := c.childOf(entry)
		text = " → " + number + c.aboutItem(c.File.Child(entry.Child.ID))
	}

	due := entry.Request.Due
	// If the entry made a request whose answer the case must heed (IsBinding), use that request's actual due date. It
	// may be later than the date that the officer asked for.
	if made := entry.ChildRequests; len(made) > 0 && made[0].IsBinding {
		due = c.Calendar().DueDate(made[0].Due)
	}
	if due != 0 {
		text += c.tr(", to be answered by %s", c.Calendar().Zone().FormatDate(due))
	}
	return text
}

// questionHelp returns help text for the reason field of an action's form. If the action can ask other offices for an
// opinion, the text warns the officer that those offices will read the reason. Otherwise the result is "".
func (c *Case) questionHelp(option *decider.Option) string {
	asks := option.Event == journal.EventRequestAsk
	if transition := option.Transition; transition != nil && !slices.Equal(option.By, []string{procedure.ByApplicant}) {
		asks = slices.ContainsFunc(transition.Branches, c.opensOpinion)
	}
	return textIf(asks, c.tr("Each office that is asked for its opinion will read this as your question."))
}

// opensOpinion reports whether a branch of a transition leads to a state that can ask another office for its opinion.
func (c *Case) opensOpinion(branch procedure.Branch) bool {
	to := c.Machine.State(branch.To)
	return to != nil && slices.ContainsFunc(to.Opens, func(child procedure.Child) bool { return child.IsOpinion() })
}

// followingAction describes an entry in a child case that records a change made by its parent. The parent was
// suspended, has resumed, or has extended the child's time to answer.
func (c *Case) followingAction(entry *journal.Entry) string {
	switch entry.Change() {
	case journal.NoticeSuspends:
		return c.tr("the parent case is suspended")
	case journal.NoticeResumes:
		return c.tr("the parent case has resumed")
	}

	if entry.Request.Due == 0 {
		return c.tr("the time to answer has changed with the application's details")
	}
	day := c.Calendar().Zone().FormatDate(entry.Request.Due)
	return c.tr("the parent case has extended the time to answer until %s", day)
}
