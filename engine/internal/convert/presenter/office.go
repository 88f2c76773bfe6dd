package presenter

import (
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// office returns the API form of an outside office that is doing a step of the case, or nil for the zero Office.
// request is the child case that was sent to the office for that work, or nil if there is none. The result links to
// that child.
func (c *Case) office(at journal.Office, request *casefile.Child) *view.Office {
	if at.IsZero() {
		return nil
	}

	doc := &view.Office{
		Name:  at.Name,
		Title: at.Title(c.Machine).In(c.Lang),
		Label: c.officeLabel(at, c.Machine, c.History),
	}
	for i := range c.File.Children {
		if request != nil && c.File.Children[i].ID == request.ID {
			doc.District = new(request.District)
			doc.Request = new(c.childNumber(i))
		}
	}
	return doc
}

// stepsRequestOf returns the child case that the given entry opened to delegate some of this case's steps to another
// office. It returns nil if the entry opened no such case.
func (c *Case) stepsRequestOf(entry *journal.Entry) *casefile.Child {
	for i := range entry.ChildRequests {
		if made := &entry.ChildRequests[i]; made.IsSteps {
			return c.File.Child(made.ID)
		}
	}
	return nil
}

// forOfficeClause returns a phrase such as "recorded by the desk for Tax office" if an officer entered this transition
// on behalf of an outside office. Otherwise, or if c.History is not loaded, it returns "".
func (c *Case) forOfficeClause(entry *journal.Entry) string {
	if entry.Seq > int64(len(c.History.Written())) { // as in the response to a command
		return ""
	}
	if e := &c.History.Entries[entry.Seq-1]; e.IsTransitionForOffice() {
		return c.tr("recorded by the desk for %s", c.officeLabel(e.Before.Assignee.Office, e.Machine, c.History))
	}
	return ""
}

// PartyTitleAt returns the title of a unit or an outside office that had the case. For a unit, it is the title at the
// given time, as in [District.UnitTitleAt].
func (c *Case) PartyTitleAt(id string, at time.Time) string {
	if office, isOffice := journal.ParseOffice(id); isOffice {
		return c.officeLabel(office, c.Machine, c.History)
	}
	return c.UnitTitleAt(id, at)
}

// officeLabel returns the display name of an outside office that does a step of procedure m.
//
// If the procedure identifies the office by a role or an agency, the result is that role's or agency's title. Otherwise
// a field of the case, such as "Ward where the land lies", holds the office's district. The result is then that
// district's title, taken from the case's history. If h is nil or lacks that title, the result is "FIELD TITLE
// (DISTRICT ID)".
func (d *District) officeLabel(office journal.Office, m *procedure.Machine, h *history.History) string {
	title := office.Title(m).In(d.Lang)
	// The title of a role or an agency is enough to identify the office. District is "" if the field names no district.
	isAtField := m.Role(office.Name) == nil && m.Field(office.Name) != nil
	if !isAtField || office.District == "" {
		return title
	}
	if h == nil {
		return d.tr("%s (%s)", title, office.District)
	}

	// The child case has no History if it could not be read or was never opened.
	for _, child := range h.Case.Children {
		request := h.Relatives[child.ID].History
		if child.District == office.District && request != nil {
			return request.DistrictTitle().In(d.Lang)
		}
	}
	return d.tr("%s (%s)", title, office.District)
}
