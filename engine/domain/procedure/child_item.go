package procedure

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// A child with the key "for_each" stands for one request for each item of a list. It takes three forms:
//
//   - As written, it is a [ChildDef] that refers to "item" or "item.area".
//   - Compiled, it is a [Child] that refers to the list's columns. If the item chooses a role, there is one Child for
//     each role, with a name such as "opinion-at-fire".
//   - For one item, it is a Child that refers to that item's cells, with a name such as "opinion.2"; see [Child.ForItem].
//
// An objection outlives its item. The office is then asked whether it still objects; see [Child.FollowUp].

const (
	itemWord       = "item"
	roleInfix      = "-at-"
	followUpSuffix = "-removed"
)

// followUpLimit is the time for a follow-up, if the request itself ran a procedure and so has no limit to copy.
var followUpLimit = Within(5, calendar.WorkingDay)

// writtenName returns the key under "opens" from which the name of a compiled child or of a request derives.
func writtenName(name string) string {
	name, _, _ = strings.Cut(FieldOf(name), roleInfix)
	return name
}

// Opens returns the children that state opens, with each "for_each" as the compiler sees it: "item" is replaced by the
// list's columns, and there is one element for each role that the item can choose.
func (d *Definition) Opens(state *StateDef) (children []ChildDef) {
	for _, written := range state.Opens {
		children = append(children, d.expand(written)...)
	}
	return children
}

func (d *Definition) expand(child ChildDef) []ChildDef {
	if child.ForEach == "" {
		return []ChildDef{child}
	}

	resolve := func(name string) string {
		if word, column, _ := strings.Cut(name, "."); word == itemWord {
			return Cell{List: child.ForEach, Column: column}.String()
		}
		return name
	}
	child.At = resolve(child.At)
	child.With = mapSlice(child.With, func(p Pair) Pair { return Pair{To: p.To, From: resolve(p.From)} })
	child.Returns = mapSlice(child.Returns, func(p Pair) Pair { return Pair{To: resolve(p.To), From: p.From} })
	if _, isCell := ParseCell(child.At); !isCell {
		return []ChildDef{child}
	}

	child.AtColumn = child.At
	column := d.field(child.At)
	if column == nil || len(column.Values) == 0 {
		return []ChildDef{child}
	}
	return mapSlice(sortedSet(column.Values), func(role string) ChildDef {
		variant := child
		variant.Name, variant.At = child.Name+roleInfix+role, role
		return variant
	})
}

// expandedChild is like d.child for a name that [Definition.Opens] gives.
func (d *Definition) expandedChild(name string) *ChildDef {
	written := d.child(writtenName(name))
	if written == nil {
		return nil
	}
	return find(d.expand(*written), func(child ChildDef) bool { return child.Name == name })
}

// AsWritten returns name, one of the parent's names in c.At, c.With or c.Returns, as the procedure's file has it.
func (c *Child) AsWritten(name string) string {
	if cell, isCell := ParseCell(name); isCell && cell.List == c.ForEach {
		return strings.TrimSuffix(itemWord+"."+cell.Column, ".")
	}
	return name
}

// WrittenOpens returns s.Opens with one element for each key in the procedure's file. If the item of a "for_each"
// chooses the role, the child that asks the first role stands for all.
func (s *State) WrittenOpens() []Child {
	return slices.CompactFunc(slices.Clone(s.Opens), func(a, b Child) bool { return a.Key() == b.Key() })
}

// Describe returns in words what c, an element of [State.WrittenOpens] in m, asks for. It leaves out c.When.
func (c *Child) Describe(m *Machine) i18n.Text {
	text := i18n.T("child %s: %s", c.Key(), c.Procedure)
	switch {
	case !c.IsOpinion(): // an opinion's procedure has a generated name, which would tell the reader nothing
	case c.AsWritten(c.AtColumn) == itemWord:
		return i18n.T("asks each of “%s” for an opinion within %s", m.Field(c.ForEach).Title, c.Within.Text())
	default:
		text = i18n.T("asks %s for an opinion within %s", m.OfficeTitle(cmp.Or(c.AtColumn, c.At)), c.Within.Text())
	}
	if c.ForEach != "" {
		return i18n.T("%s, for each item of “%s”", text, m.Field(c.ForEach).Title)
	}
	return text
}

// Key returns the name that c has under "opens" in the procedure's file.
func (c *Child) Key() string { return writtenName(c.Name) }

// ForItem returns the request that c, a child with "for_each", makes for item n.
func (c *Child) ForItem(n int) *Child {
	request := *c
	request.Name, request.Item = Cell{List: c.Key(), Item: n}.String(), n
	request.At = cellIn(c.At, n)
	request.With = mapSlice(c.With, func(p Pair) Pair { return Pair{To: p.To, From: cellIn(p.From, n)} })
	request.Returns = mapSlice(c.Returns, func(p Pair) Pair { return Pair{To: cellIn(p.To, n), From: p.From} })
	if c.When != nil {
		request.When = new(*c.When)
		request.When.item = Cell{List: c.ForEach, Item: n}
	}
	return &request
}

// cellIn returns the cell that item n has in the named column. It returns any other name unchanged.
func cellIn(column string, n int) string {
	cell, isCell := ParseCell(column)
	if !isCell {
		return column
	}
	cell.Item = n
	return cell.String()
}

// OfficeCell returns the name of the cell that chooses the office for item n, or "" if no cell does.
func (c *Child) OfficeCell(n int) string { return cellIn(c.AtColumn, n) }

// Cells returns the names of the item's cells on which the request c rests: those under "at", "with" and "returns".
func (c *Child) Cells() []string {
	names := slices.Concat(
		[]string{c.OfficeCell(c.Item)},
		mapSlice(c.With, func(p Pair) string { return p.From }),
		mapSlice(c.Returns, func(p Pair) string { return p.To }),
	)
	return slices.DeleteFunc(names, func(name string) bool { return !IsCell(name) })
}

// FollowUp returns the opinion that asks the office whether it still objects, after c's item was removed or went to
// another office. It has c's name, so that an agreement lifts the objection. Its At is "" unless c names a role.
func (c *Child) FollowUp() *Child {
	if c.IsFollowUp() {
		return c
	}
	followUp := *c.followUp
	followUp.Name, followUp.Item = c.Name, c.Item
	if !c.IsAtField {
		followUp.At = c.At
	}
	return &followUp
}

// FollowedUp returns the name of the child whose follow-up is the named request. It returns any other name unchanged.
func FollowedUp(request string) string { return strings.TrimSuffix(request, followUpSuffix) }

// IsFollowUp reports whether c is a result of [Child.FollowUp].
func (c *Child) IsFollowUp() bool { return IsFollowUp(c.Procedure) }

// IsFollowUp reports whether the named procedure is that of a [Child.FollowUp].
func IsFollowUp(procedure string) bool {
	_, request := SplitRequest(procedure)
	return strings.HasSuffix(request, followUpSuffix)
}

// ChildAt returns the child with "for_each" that has the given key and asks the given role. It ignores role unless the
// item chooses one. The result is nil if s declares no such child.
func (s *State) ChildAt(key, role string) *Child {
	for i := range s.Opens {
		child := &s.Opens[i]
		if child.ForEach != "" && child.Key() == key && (child.Name == key || child.At == role) {
			return child
		}
	}
	return nil
}

// buildFollowUp returns the declaration from which [Child.FollowUp] makes the follow-up for an item of child.
func (c *compiler) buildFollowUp(child *Child) *Child {
	followUp := &Child{
		Procedure: requestName(c.def.Name, child.Name+followUpSuffix),
		ForEach:   child.ForEach,
		Within:    child.Within,
	}
	if !child.IsOpinion() {
		followUp.Within = c.buildBudget("", followUpLimit)
	}
	return followUp
}

// deriveFollowUp generates the procedure of a [Child.FollowUp]. Its only field is the list, which holds the one item
// that the office objected to. Silence is never agreement here.
//
//i18n:keep stored
func (d *Definition) deriveFollowUp(child *ChildDef) *Definition {
	role := adviser
	if named := findNamed(d.Roles, child.At); named != nil {
		role = *named
	}
	parts := opinionParts(&ChildDef{
		Name:   child.Name + followUpSuffix,
		Within: BudgetDef{Limits: []LimitDef{{Limit: nominalLimit(child.Within, followUpLimit)}}},
		With:   []Pair{{To: child.ForEach, From: child.ForEach}},
	}, role)

	parts.title = i18n.Text{
		VI: "Xem lại ý kiến không đồng ý trong «" + d.Title.VI + "»",
		EN: "Review of an objection in «" + d.Title.EN + "»",
	}
	parts.steps[0].Duty = i18n.Text{
		VI: "Mục mà cơ quan đã không đồng ý đã bị bỏ khỏi hồ sơ, hoặc được chuyển sang hỏi cơ quan khác. Cho biết cơ quan có còn không đồng ý hay không",
		EN: "The item that you objected to has been removed, or now goes to another office. Say whether you still object",
	}
	request := d.deriveRequest(parts)
	request.Data[0].By = ByParent
	return request
}

// passedColumns returns the columns of a list as a request to another office declares them; see declarePassed.
func passedColumns(columns []Field) []Field {
	columns = slices.Clone(columns)
	for i := range columns {
		column := &columns[i]
		column.Optional, column.By, column.Search = column.isOptionalColumn(), "", false
	}
	return columns
}

// ShownName returns the name of a column as an author knows it, such as "premises.area" for "premises.0.area". It
// returns any other text unchanged.
func ShownName(name string) string {
	if cell, isCell := ParseCell(name); isCell && cell.Item == 0 && isSlug(cell.List, "_") {
		return strings.TrimSuffix(cell.List+"."+cell.Column, ".")
	}
	return name
}

// DeclarationPath returns where the file declares the named field or column, such as "data.premises.of.area".
func DeclarationPath(name string) string {
	cell, isCell := ParseCell(name)
	if !isCell {
		return "data." + name
	}
	return strings.TrimSuffix("data."+cell.List+".of."+cell.Column, ".")
}
