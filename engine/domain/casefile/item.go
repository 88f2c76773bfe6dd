package casefile

import (
	"cmp"
	"iter"
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file finds the requests that a case makes for the items of its lists.

// Item returns the number of the item that ch is about, or 0 if ch is not the request for an item.
func (ch *Child) Item() int {
	if ch.IsAdvisory() {
		return 0
	}
	request, _ := procedure.ParseCell(ch.Name)
	return request.Item
}

// IsFollowUp reports whether ch asks an office whether it still objects to an item that no longer goes to that office.
func (ch *Child) IsFollowUp() bool { return procedure.IsFollowUp(ch.Procedure) }

// IsSameOffice reports whether ch and other went to one office. The request for an item may name only a district, and
// learns its unit only from the answer. Until then it matches each unit of the district.
func (ch *Child) IsSameOffice(other *Child) bool {
	namesNoUnit := ch.Item() > 0 && (ch.Unit == "" || other.Unit == "")
	return ch.District == other.District && (ch.Unit == other.Unit || namesNoUnit)
}

// Declaration returns the part of procedure m that declares the child case ch. If m does not declare ch, the result is
// an empty declaration, and never nil.
func (ch *Child) Declaration(m *procedure.Machine) *procedure.Child {
	if ch.IsAdvisory() && m.Advisory() != nil {
		return m.Advisory()
	}
	if state := m.State(ch.State); state != nil {
		if declared := ch.DeclaredBy(state); declared != nil {
			return declared
		}
	}

	// An opinion or the request for an item can be sent from a state that does not declare it. Any state's declaration
	// will do, because they differ only in their conditions.
	for _, state := range m.States {
		if declared := ch.DeclaredBy(state); declared != nil && (declared.IsOpinion() || declared.Item > 0) {
			return declared
		}
	}
	return &procedure.Child{}
}

// OfficeTitle is like [procedure.Machine.RequestTitle], but knows which role an item has chosen. If the request for an
// item names no office, the result is the title of its list.
func (ch *Child) OfficeTitle(m *procedure.Machine) i18n.Text {
	if ch.Item() == 0 {
		return m.RequestTitle(ch.Name)
	}
	declared := ch.Declaration(m)
	if declared.At == "" && ch.IsFollowUp() { // it goes to whoever objected, so use the title of the first request
		for _, state := range m.States {
			if first := state.Child(ch.Name); first != nil && first.IsAtField {
				declared = first
			}
		}
	}
	return m.OfficeTitle(cmp.Or(declared.At, declared.ForEach, ch.Name))
}

// DeclaredBy returns state's declaration of ch, or nil.
func (ch *Child) DeclaredBy(state *procedure.State) *procedure.Child {
	first := state.Child(ch.Name)
	if first == nil || first.Item == 0 {
		return first
	}

	_, request := procedure.SplitRequest(ch.Procedure)
	declared := first
	switch {
	case first.AtColumn == "" || first.IsAtField:
	case request != "": // the generated procedure is named after the role
		if variant := state.Child(procedure.FollowedUp(request)); variant != nil {
			declared = variant.ForItem(first.Item)
		}
	case ch.Seen == nil: // an earlier case made the request, so its role is not known
		declared.At = ""
	default:
		if variant := state.ChildAt(first.Key(), valueIn(ch.Seen.Data, first.OfficeCell(first.Item)).Value.Text); variant != nil {
			declared = variant.ForItem(first.Item)
		}
	}

	if ch.IsFollowUp() {
		return declared.FollowUp()
	}
	return declared
}

// valueIn returns the named element of values, or a removal if there is none.
func valueIn(values []journal.FieldValue, name string) journal.FieldValue {
	if found := journal.FindFieldValue(values, name); found != nil {
		return *found
	}
	return journal.FieldValue{Name: name}
}

// Opens iterates over the requests that state declares. For a child with "for_each", those are one for each item, and
// one for each removed item whose objection stands.
func (f *Facts) Opens(state *procedure.State) iter.Seq[*procedure.Child] {
	return f.opens(state, false)
}

// MayNeedAsking is like [Facts.Opens], but leaves out items that were evidently asked about as they are. It is quick
// enough to call after every entry, even for a long list.
func (f *Facts) MayNeedAsking(state *procedure.State) iter.Seq[*procedure.Child] {
	return f.opens(state, len(f.drafted()) == 0)
}

func (f *Facts) opens(state *procedure.State, skipsAsked bool) iter.Seq[*procedure.Child] {
	return func(yield func(*procedure.Child) bool) {
		for i := range state.Opens {
			declared := &state.Opens[i]
			switch {
			case declared.ForEach == "":
				if !yield(declared) {
					return
				}
			case declared == state.Child(declared.Key()): // the others of this key differ only in their role
				if !f.yieldItems(state, declared, skipsAsked, yield) {
					return
				}
			}
		}
	}
}

func (f *Facts) yieldItems(
	state *procedure.State, declared *procedure.Child, skipsAsked bool, yield func(*procedure.Child) bool,
) bool {
	numbers := f.Value(declared.ForEach).Items().Numbers
	if skipsAsked {
		isAsked := f.Case.askedItems(declared)
		numbers = slices.DeleteFunc(numbers, func(n int) bool { return isAsked[n] })
	}
	objections := map[int]*Child{}
	for request := range f.Case.Requests {
		if f.Case.Objects(request) && request.Item() > 0 && procedure.FieldOf(request.Name) == declared.Key() {
			objections[request.Item()] = request
			numbers = append(numbers, request.Item())
		}
	}

	slices.Sort(numbers)
	for _, n := range slices.Compact(numbers) {
		if request := f.requestForItem(state, declared, n, objections[n]); request != nil && !yield(request) {
			return false
		}
	}
	return true
}

// Declared returns the named one of [Facts.Opens], or nil.
func (f *Facts) Declared(state *procedure.State, name string) *procedure.Child {
	declared := state.Child(name)
	switch {
	case declared == nil || declared.ForEach == "":
		return declared
	case declared.Item == 0:
		return nil
	}
	return f.requestForItem(state, state.Child(declared.Key()), declared.Item, f.Case.Objection(name))
}

// requestForItem returns the request that declared, a child of state, makes for item n, or nil if there is no such
// item. objection is the objection that stands against the item, or nil.
//
// Only its own office can lift an objection. So if the item no longer goes to that office, the result is a follow-up.
func (f *Facts) requestForItem(
	state *procedure.State, declared *procedure.Child, n int, objection *Child,
) (request *procedure.Child) {
	if f.Value(declared.ForEach).HasItem(n) {
		office := f.Value(declared.OfficeCell(n)).Text
		if variant := state.ChildAt(declared.Key(), office); variant != nil {
			request = variant.ForItem(n)
		}
	}
	if objection == nil || (request != nil && f.goesToSameOffice(request, objection)) {
		return request
	}
	return objection.DeclaredBy(state).FollowUp()
}

func (f *Facts) goesToSameOffice(request *procedure.Child, earlier *Child) bool {
	switch cell := request.OfficeCell(request.Item); {
	case earlier.IsFollowUp():
		return false
	case cell == "":
		return true
	case earlier.Seen != nil:
		return valueIn(earlier.Seen.Data, cell).Value == f.Value(cell)
	}
	return !request.IsOpinion() || request.Procedure == earlier.Procedure
}

// IsOfRemovedItem reports whether ch is about an item that the case no longer has.
func (f *Facts) IsOfRemovedItem(ch *Child) bool {
	return ch.ForEach != "" && !f.Value(ch.ForEach).HasItem(ch.Item())
}

func (f *Facts) isRemovedCell(name string) bool {
	cell, isCell := procedure.ParseCell(name)
	return isCell && !f.Value(cell.List).HasItem(cell.Item)
}

// Values returns the named value followed by its cells if it is a list, or nil if the field is not set.
func (f *Facts) Values(field string) []journal.FieldValue {
	value := f.FieldValue(field)
	if value == nil {
		return nil
	}

	values := []journal.FieldValue{*value}
	if value.Value.Type != procedure.List {
		return values
	}
	for _, source := range [][]journal.FieldValue{f.Case.Data, f.drafted()} {
		for _, cell := range source {
			if cell.Name != field && procedure.FieldOf(cell.Name) == field {
				values = withValue(values, cell)
			}
		}
	}
	return values
}

func (f *Facts) drafted() []journal.FieldValue {
	if f.Draft == nil {
		return nil
	}
	return f.Draft.Data
}

// LastItem returns the highest number that an item of the named list has had in c. A transition that added an item may
// have been undone since, but its number stays taken if a request was made for it.
func (c *Case) LastItem(list string) int {
	last := c.Value(list).Items().Last
	for i := range c.Children {
		if c.Children[i].ForEach == list {
			last = max(last, c.Children[i].Item())
		}
	}
	return last
}

// withItemsCorrected returns list, an earlier value of a list, with the items added and removed that turned wrong into
// right. It leaves out the items that the case got in between, because it has no cells for them.
func withItemsCorrected(list, wrong, right procedure.Value) procedure.Value {
	items := right.Items()
	items.Numbers = slices.Concat(list.Items().Numbers, items.Numbers)
	items.Numbers = slices.DeleteFunc(items.Numbers, func(n int) bool {
		return wrong.HasItem(n) && !(list.HasItem(n) && right.HasItem(n))
	})
	slices.Sort(items.Numbers)
	items.Numbers = slices.Compact(items.Numbers)
	return items.Value()
}
