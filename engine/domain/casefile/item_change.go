package casefile

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// This file tells whether an item has changed since an office was asked about it.

// IsOutdated reports whether the request for an item must be sent again, because earlier asked another question.
// declared is an element of [Facts.Opens], and earlier is its current request.
func (f *Facts) IsOutdated(earlier *Child, declared *procedure.Child) bool {
	if declared.Item == 0 {
		return false
	}
	if earlier.IsFollowUp() != declared.IsFollowUp() {
		return true
	}
	return slices.ContainsFunc(declared.Cells(), func(cell string) bool { return f.HasChangedCell(earlier, cell) })
}

// HasChangedCell reports whether somebody has changed the named cell since request was sent. A value that came back from
// a request is no change, but overwriting the one from this request is, even with the value that the cell had before.
func (f *Facts) HasChangedCell(request *Child, cell string) bool {
	now := journal.FieldValue{Name: cell}
	if value := f.FieldValue(cell); value != nil {
		now = *value
	}
	if f.Case.isFromAnswer(cell) && now == valueIn(f.Case.Data, cell) {
		return false
	}
	return now != valueIn(request.Seen.Data, cell) || journal.FindFieldValue(request.replaced, cell) != nil
}

// askedItems reports, by number, the items for which declared has a request that is open or answered, and in which
// nobody has changed any cell since.
func (c *Case) askedItems(declared *procedure.Child) map[int]bool {
	isFromAnswer := make(map[string]bool, len(c.Fold.answered))
	for _, answered := range c.Fold.answered {
		isFromAnswer[answered.before.Name] = true
	}
	isOverwritten := func(value journal.FieldValue) bool {
		return value.Name != procedure.FieldOf(value.Name) && !isFromAnswer[value.Name]
	}

	key := declared.Key()
	isAsked := make(map[int]bool, len(c.Children))
	changedSince := map[*Values]map[int]bool{} // requests that were sent together share their Seen
	for i := range c.Children {
		ch := &c.Children[i]
		request, _ := procedure.ParseCell(ch.Name)
		if request.List != key || ch.ForEach == "" || ch.IsDropped() {
			continue
		}
		if changedSince[ch.Seen] == nil {
			changedSince[ch.Seen] = changedItems(declared.ForEach, ch.Seen.Data, c.Data, isFromAnswer)
		}
		stands := ch.Standing == ChildInForce && (ch.Progress == ChildOpen || ch.Progress == ChildFinished)
		isAsked[request.Item] = stands && !ch.IsFollowUp() && !changedSince[ch.Seen][request.Item] &&
			!slices.ContainsFunc(ch.replaced, isOverwritten)
	}
	return isAsked
}

// changedItems returns the numbers of the items of list that have other cells in after than in before, apart from the
// ignored cells. Both must be sorted by name.
func changedItems(list string, before, after []journal.FieldValue, isIgnored map[string]bool) map[int]bool {
	changed := map[int]bool{}
	for len(before)+len(after) > 0 {
		var name string
		switch {
		case len(after) == 0 || (len(before) > 0 && before[0].Name < after[0].Name):
			name, before = before[0].Name, before[1:]
		case len(before) == 0 || before[0].Name > after[0].Name:
			name, after = after[0].Name, after[1:]
		default:
			if before[0] != after[0] {
				name = before[0].Name
			}
			before, after = before[1:], after[1:]
		}
		if cell, _ := procedure.ParseCell(name); cell.List == list && !isIgnored[name] {
			changed[cell.Item] = true
		}
	}
	return changed
}
