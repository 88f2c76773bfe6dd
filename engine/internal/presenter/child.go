package presenter

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/casefile"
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
		Replaced:        !c.File.IsCurrent(child),
		Silent:          child.IsSilent,
		ObjectionStands: c.File.Objects(child),
	}
	if !doc.ObjectionStands {
		return doc
	}

	day := c.Calendar().Zone().FormatDate(c.Calendar().DateOf(child.EndedAt))
	doc.Objection = c.say("objected on %s, and the objection stands", day)
	// The objector is named if possible. Unit is "" if the request did not name the unit to ask, and the titles of
	// another district's units are not in this district's register.
	if child.Unit != "" && child.District == c.File.District {
		unit := c.UnitTitleAt(child.Unit, child.EndedAt)
		doc.Objection = c.say("%s objected on %s, and the objection stands", unit, day)
	}
	return doc
}

// childNumber returns the number of a child. It has a mark if work may have been lost, as in a restore, between the
// opening of the case and the request for the child.
func (c *Case) childNumber(i int) string {
	requestedAt := c.requestingEntry(c.File.Children[i].ID)

	mark := ""
	for _, epoch := range c.Register.Epochs() {
		if requestedAt > 0 && epoch.Cause.IsLoss() && epoch.Record <= c.Entries[requestedAt-1].Register {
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
