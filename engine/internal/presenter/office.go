package presenter

import (
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// office describes the other office at which the case is, or returns nil. request is the open request
// to that office, or nil.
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

// stepsRequestOf returns the request of steps that an entry makes, or nil.
func (c *Case) stepsRequestOf(entry *journal.Entry) *casefile.Child {
	for i := range entry.ChildRequests {
		if made := &entry.ChildRequests[i]; made.IsSteps {
			return c.File.Child(made.ID)
		}
	}
	return nil
}

// isAnswerTaken reports whether an entry records the end of a request of steps, and the case has then made the move
// that the office chose.
func (c *Case) isAnswerTaken(entry *journal.Entry) bool {
	if !entry.Child.IsSteps {
		return false
	}

	for i := range c.Entries {
		// The office may correct its answer while a suspended case has yet to make the move.
		next := &c.Entries[i]
		if next.Seq > entry.Seq && next.Child.ID == entry.Child.ID && next.Kind != journal.Corrected {
			return next.Kind == journal.Moved
		}
	}
	return false
}

// forOfficeClause says that the desk has recorded the move of an entry for another office, or returns "".
func (c *Case) forOfficeClause(entry *journal.Entry) string {
	if c.History == nil { // as in the answer to a command; the entry alone does not show where the case was
		return ""
	}

	for i := range c.History.Entries {
		if e := &c.History.Entries[i]; e.Seq == entry.Seq && e.IsTransitionForOffice() {
			return c.tr("recorded by the desk for %s", c.officeLabel(e.Before.Assignee.Office, e.Machine, c.History))
		}
	}
	return ""
}

// PartyTitleAt is [District.UnitTitleAt] for a party of the case, which may be another office.
func (c *Case) PartyTitleAt(id string, at time.Time) string {
	if office, isOffice := journal.ParseOffice(id); isOffice {
		return c.officeLabel(office, c.Machine, c.History)
	}
	return c.UnitTitleAt(id, at)
}

// officeLabel names an office of the procedure m in a sentence. The title of a field, such as "Ward where the land
// lies", does not say which district is meant, so that district's title is used if a request in h shows it. h may be
// nil.
func (d *District) officeLabel(office journal.Office, m *procedure.Machine, h *history.History) string {
	title := office.Title(m).In(d.Lang)
	// The title of a role or of an agency names the office by itself. District is "" if the field names no district.
	isAtField := m.Role(office.Name) == nil && m.Field(office.Name) != nil
	if !isAtField || office.District == "" {
		return title
	}
	if h == nil {
		return d.tr("%s (%s)", title, office.District)
	}

	// A request has no history if it cannot be read or was not opened. The district's id is then shown.
	for _, child := range h.Case.Children {
		request := h.Relatives[child.ID].History
		if child.District == office.District && request != nil {
			return request.DistrictTitle().In(d.Lang)
		}
	}
	return d.tr("%s (%s)", title, office.District)
}
