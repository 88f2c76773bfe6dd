package presenter

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// RequestItem says which item child is about, as in "Premises, no. 2: 2 Mill Lane". It uses the first cell that is not
// personal, as it was when the office was asked. With onlySent, that must be a cell which the office was sent. If the
// list's first column is personal, as a name is, only a text will do: "Share: 40" identifies no owner.
//
// The result is "" if child is nil or about no item, or if the item is just the office that is asked.
func (c *Case) RequestItem(child *casefile.Child, onlySent bool) string {
	if child == nil || child.Item() == 0 {
		return ""
	}
	asked := c.followedUp(child)
	declared := asked.Declaration(c.Machine)
	list := c.Machine.Field(declared.ForEach)
	if list == nil || (list.IsSet() && declared.AtColumn != "") {
		return ""
	}

	data := c.File.Data
	if asked.Seen != nil {
		data = asked.Seen.Data
	}
	title := list.ItemTitle(child.Item()).In(c.Lang)
	isPerson := list.Columns[0].Personal
	for i, cell := range c.item(list, child.Item(), data, c.publicText).Cells {
		isSent := slices.ContainsFunc(declared.With, func(p procedure.Pair) bool { return p.From == cell.Name || p.From == list.Name })
		switch column := &list.Columns[i]; {
		case cell.Value == "", column.By == procedure.ByOffice, onlySent && !isSent:
		case column.Type == procedure.String, column.Name == "":
			return title + ": " + OneLine(cell.Value)
		case !isPerson: // a number or a date says nothing without its title
			return title + ", " + cell.Title + ": " + cell.Value
		}
	}
	return title
}

// followedUp returns the request whose objection the follow-up child is about. It returns child itself if that is no
// follow-up, or if an earlier case made the request.
func (c *Case) followedUp(child *casefile.Child) *casefile.Child {
	if !child.IsFollowUp() {
		return child
	}
	for i := len(c.File.Children) - 1; i >= 0; i-- {
		earlier := &c.File.Children[i]
		if earlier.Name == child.Name && earlier.Requested < child.Requested && !earlier.IsFollowUp() {
			return earlier
		}
	}
	return child
}

// fateOfItem tells the office of the follow-up c what has become of its item. request is parent's record of c.
func (c *Case) fateOfItem(parent *casefile.Case, request *casefile.Child) string {
	// The item may be the office itself, which must not think that what it objected to is gone.
	if list := c.Machine.Field(request.ForEach); list != nil && list.IsSet() {
		if value := c.item(list, request.Item(), c.File.Data, c.publicText).String(); value != "" {
			return c.tr("“%s” has been taken off the list “%s”, but the application goes on.", value, c.fieldTitle(list.Name))
		}
	}
	if parent.Value(request.ForEach).HasItem(request.Item()) {
		return c.tr("The item is still in the application, but goes to another office if you agree.")
	}
	return c.tr("The item has been removed from the application.")
}

// aboutItem returns [Case.RequestItem] as a suffix in parentheses, or "". child may be nil.
func (c *Case) aboutItem(child *casefile.Child) string {
	item := c.RequestItem(child, false)
	return textIf(item != "", " ("+item+")")
}

// requestOffice returns the title of the office that the procedure names for child, followed by any item.
func (c *Case) requestOffice(child *casefile.Child) string {
	return child.OfficeTitle(c.Machine).In(c.Lang) + c.aboutItem(child)
}

// itemAction describes an entry in which the engine brings the requests in line with a list. It returns "" for any
// other entry.
func (c *Case) itemAction(entry *journal.Entry) string {
	if entry.Actor != journal.Engine || entry.Kind == journal.Moved {
		return ""
	}

	if entry.Event == journal.EventRequestRecall {
		if child := c.File.Child(entry.Child.ID); child != nil && child.Item() > 0 {
			number, _ := c.childOf(entry)
			return c.tr("request %s to %s is recalled, because its item was removed", number, c.requestOffice(child))
		}
	}
	if entry.Event != journal.EventRequestAsk || len(entry.ChildRequests) == 0 {
		return ""
	}
	switch request := c.File.Child(entry.ChildRequests[0].ID); {
	case request == nil || request.Item() == 0:
		return ""
	case request.IsFollowUp():
		return c.tr("the item no longer goes to the office that objected, so that office is asked whether it still objects")
	}
	return c.tr("a new or changed item needs an answer")
}
