package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file keeps the requests for a list's items in line with the list. [casefile.Facts.Opens] says which there are.
//
//   - Once the case has entered the state that asks, each item's request is required like an opinion, even if it runs a
//     procedure; see child_required.go. So a new item is asked about at once, and so is a changed one.
//   - When the case returns to that state, an unchanged item is asked about again only as an opinion would be. A change
//     to another item of its list does not count.
//   - The open request of a removed item is recalled.
//   - An objection stands after its item is removed, or unticking an office would remove its veto. That office gets a
//     follow-up, and only its answer lifts the objection.

// recallRemoved writes an entry for each open request whose item has been removed, and so recalls that request.
func (d *decider) recallRemoved() error {
	for i := range d.c.Children {
		child := &d.c.Children[i]
		if !child.Open() || !d.facts.IsOfRemovedItem(child) || child.IsFollowUp() || !d.c.IsCurrent(child) {
			continue
		}

		e := d.draft(d.c.At, journal.RequestChanged)
		e.Event = journal.EventRequestRecall
		e.Request.Name = child.Name
		e.Child.ID = child.ID
		e.Notices = append(e.Notices, journal.ChildNotice{ID: child.ID, District: child.District})
		if err := d.emit(e); err != nil {
			return err
		}
	}
	return nil
}

// checkNoUnaskedItem refuses to add an item to a case that has its result, or to give an item another office, if an
// office would have had to answer about that item. after.facts holds the values after the change.
func (d *env) checkNoUnaskedItem(after *decider) error {
	isDoneWithoutPaper := d.c.Outcome == procedure.Done && !d.c.Fold.HasDecision // as in givesResult
	isIssued := d.c.Fold.HasResult && d.isDecided()
	if !isDoneWithoutPaper && !isIssued {
		return nil
	}

	for _, request := range after.missingOpinions(nil) {
		if request.Item == 0 || request.IsFollowUp() {
			continue
		}
		office := request.OfficeCell(request.Item)
		if !d.c.Value(request.ForEach).HasItem(request.Item) || d.c.Value(office) != after.facts.Value(office) {
			reason := i18n.T("the result has been issued, and “%s” was not asked about this item; reopen the case or reissue the result first, or open a new case", after.officeTitle(request))
			return d.refuse(casefile.CodeRequired, reason, request.Name)
		}
	}
	return nil
}

// addressOfObjector returns where to send a follow-up that names no role: to the unit that objected. Both results are ""
// if that is not an office in the system.
func (d *env) addressOfObjector(name string) (district, unit string) {
	objection := d.c.Objection(name)
	if objection == nil || objection.AtDesk != "" {
		return "", ""
	}
	if slices.Contains(d.view.Continues(), objection.District) {
		return d.c.District, objection.Unit
	}
	return objection.District, objection.Unit
}

// removedItem returns the values with which followUp names its item: a list that has only that item. Its cells are those
// that the office was sent, and that are not personal. After a transfer, only the item's number is known.
func (d *env) removedItem(followUp *procedure.Child) []journal.FieldValue {
	items := procedure.Items{Numbers: []int{followUp.Item}, Last: followUp.Item}
	values := []journal.FieldValue{{Name: followUp.ForEach, Value: items.Value()}}

	objection := d.c.Objection(followUp.Name)
	switch {
	case objection == nil || objection.Seen == nil:
		return values
	case objection.IsFollowUp():
		return objection.SentData
	}
	for _, cell := range objection.Declaration(d.m).Cells() {
		if seen := journal.FindFieldValue(objection.Seen.Data, cell); seen != nil && seen.Commitment.IsZero() {
			values = casefile.Upsert(values, cell, *seen, casefile.NameOfFieldValue)
		}
	}
	return values
}

// hasListChangedInSight is hasChangedInSight for one list of the opening. In its own list, the request for an item sees
// only that item.
func (d *decider) hasListChangedInSight(request *casefile.Child, list *procedure.Field) bool {
	numbers := []int{request.Item()}
	if request.ForEach != list.Name {
		var seen procedure.Items
		if value := journal.FindFieldValue(request.Seen.Data, list.Name); value != nil {
			seen = value.Value.Items()
		}
		numbers = d.facts.Value(list.Name).Items().Numbers
		if !slices.Equal(numbers, seen.Numbers) {
			return true
		}
	}

	return slices.ContainsFunc(list.Columns, func(column procedure.Field) bool {
		return !column.Personal && slices.ContainsFunc(numbers, func(n int) bool {
			return d.facts.HasChangedCell(request, procedure.Cell{List: list.Name, Item: n, Column: column.Name}.String())
		})
	})
}

// withoutOwnList returns sent, the values of a request that declared makes, without those from its item's list.
func withoutOwnList(sent []journal.FieldValue, declared *procedure.Child) []journal.FieldValue {
	return slices.DeleteFunc(slices.Clone(sent), func(value journal.FieldValue) bool {
		return slices.ContainsFunc(declared.With, func(pair procedure.Pair) bool {
			return pair.To == procedure.FieldOf(value.Name) && procedure.FieldOf(pair.From) == declared.ForEach
		})
	})
}
