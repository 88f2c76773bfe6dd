package procedure

import (
	"errors"
	"maps"
	"math/big"
	"reflect"
	"strings"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"

	"github.com/motcua/motcua/engine/i18n"
)

// This file lets conditions and formulas read lists.

// appendItem replaces the operator "+" in the expansions of map and filter, because "+" takes only numbers.
const appendItem = "@append"

var (
	anyList = types.NewListType(types.NewTypeParamType("T"))

	appendFunction = function{
		signatures: [][]*types.Type{{anyList, anyList, anyList}},
		call:       func(args ...ref.Val) ref.Val { return args[0].(traits.Adder).Add(args[1]) },
	}
	sumFunction = function{signatures: [][]*types.Type{{types.NewListType(numberType), numberType}}, call: sum}
)

func sum(args ...ref.Val) ref.Val {
	list, isList := args[0].(traits.Lister)
	if !isList {
		return types.NoSuchOverloadErr()
	}

	var total ref.Val = types.IntZero
	for elements := list.Iterator(); elements.HasNext() == types.True && !types.IsError(total); {
		element := elements.Next()
		if types.IsError(element) {
			return element
		}
		total = exactly((*big.Rat).Add, total, element)
	}
	return total
}

// itemType returns the CEL type of an item of list.
func itemType(list *Field) *types.Type {
	switch {
	case list.HasRecords():
		return types.NewObjectType("item of " + list.Name)
	case len(list.Columns) == 0: // reported as C04
		return types.DynType
	}
	return celType(list.Columns[0].Type)
}

// listField declares the CEL struct field data.NAME for a list.
func listField(list *Field) *types.FieldType {
	field := dataField(list.Name, List)
	field.Type = types.NewListType(itemType(list))
	field.GetFrom = func(target any) (any, error) {
		facts := target.(Facts)
		value := facts.Value(list.Name)
		if value.Type == "" {
			return nil, unknownFactError(list.Name)
		}
		item := func(n int) ref.Val { return itemOf(facts, Cell{List: list.Name, Item: n}, list.HasRecords()) }
		return types.NewRefValList(types.DefaultTypeAdapter, mapSlice(value.Items().Numbers, item)), nil
	}
	return field
}

// itemOf returns the CEL value of an item. A single value that is missing or personal becomes an error, which matters
// only if the expression reads it.
func itemOf(facts Facts, item Cell, isRecord bool) ref.Val {
	if isRecord {
		return record{facts, item}
	}
	value, err := celValue(facts, item.String())
	if err != nil {
		return types.WrapErr(err)
	}
	return types.DefaultTypeAdapter.NativeToValue(value)
}

// recordFields declares the columns of list as the fields of its items' CEL type.
func recordFields(list *Field) map[string]*types.FieldType {
	fields := map[string]*types.FieldType{}
	for _, column := range list.Columns {
		cellOf := func(r record) string { return Cell{r.item.List, r.item.Item, column.Name}.String() }
		fields[column.Name] = &types.FieldType{
			Type:    celType(column.Type),
			IsSet:   func(target any) bool { return target.(record).facts.Has(cellOf(target.(record))) },
			GetFrom: func(target any) (any, error) { return celValue(target.(record).facts, cellOf(target.(record))) },
		}
	}
	return fields
}

// record is the CEL value of an item that has columns. Its methods implement ref.Val.
type record struct {
	facts Facts
	item  Cell
}

func (r record) Type() ref.Type                          { return types.NewObjectType("item of " + r.item.List) }
func (r record) Value() any                              { return r }
func (record) Equal(ref.Val) ref.Val                     { return types.NoSuchOverloadErr() }
func (record) ConvertToNative(reflect.Type) (any, error) { return nil, errors.ErrUnsupported }
func (record) ConvertToType(ref.Type) ref.Val            { return types.NoSuchOverloadErr() }

// itemScope maps each variable that holds an item to the item's list.
type itemScope map[string]*Field

// findColumns records in gc.columns each subexpression of e that reads or tests a column. It refuses any other use of
// a record, so that no column can be read unnoticed.
func (gc *guardCheck) findColumns(e ast.Expr, scope itemScope) {
	switch {
	case gc.listRead(e) != nil:
		gc.readWhole(e, gc.listRead(e))
	case e.Kind() == ast.IdentKind && scope[e.AsIdent()] != nil:
		gc.readWhole(e, scope[e.AsIdent()])
	case e.Kind() == ast.SelectKind && scope[e.AsSelect().Operand().AsIdent()] != nil:
		list := scope[e.AsSelect().Operand().AsIdent()]
		gc.columns[e.ID()] = Cell{List: list.Name, Column: e.AsSelect().FieldName()}.String()
	case operator(e) == "size" && len(operands(e)) == 1:
		gc.findList(operands(e)[0], scope)
	case e.Kind() == ast.ComprehensionKind:
		loop := e.AsComprehension()
		gc.findColumns(loop.LoopStep(), scope.with(loop.IterVar(), gc.findList(loop.IterRange(), scope)))
	default:
		for _, operand := range operands(e) {
			gc.findColumns(operand, scope)
		}
	}
}

// findList is findColumns for an expression that is counted or iterated over. It returns the list whose items e
// yields, or nil if e yields something else.
func (gc *guardCheck) findList(e ast.Expr, scope itemScope) *Field {
	if list := gc.listRead(e); list != nil {
		return list
	}
	test := filterTest(e)
	if test == nil {
		gc.findColumns(e, scope)
		return nil
	}

	loop := e.AsComprehension()
	list := gc.findList(loop.IterRange(), scope)
	gc.findColumns(test, scope.with(loop.IterVar(), list))
	return list
}

func (s itemScope) with(variable string, list *Field) itemScope {
	inner := maps.Clone(s)
	inner[variable] = list
	return inner
}

// listRead returns the declaration of the list if e is data.LIST, and otherwise nil.
func (gc *guardCheck) listRead(e ast.Expr) *Field {
	if field := gc.fieldRead(e); field != nil && field.Type == List {
		return field
	}
	return nil
}

// readWhole handles an expression that uses list, or one of its items, as a value.
func (gc *guardCheck) readWhole(e ast.Expr, list *Field) {
	if list.HasRecords() {
		gc.addError("C18", i18n.T("the items of %s have columns; use size, all, exists, filter or map, and read a column, as in data.%s.map(x, x.%s)",
			list.Name, list.Name, list.Columns[0].Name).String())
		return
	}
	gc.columns[e.ID()] = Cell{List: list.Name}.String()
}

// filterTest returns t if e is the expansion of "list.filter(x, t)", and otherwise nil.
func filterTest(e ast.Expr) ast.Expr {
	if e.Kind() != ast.ComprehensionKind || operator(e.AsComprehension().LoopStep()) != operators.Conditional {
		return nil
	}
	step := operands(e.AsComprehension().LoopStep()) // t ? result + [x] : result
	if !isAppend(step[1]) || !isIdent(operands(operands(step[1])[1])[0], e.AsComprehension().IterVar()) {
		return nil
	}
	return step[0]
}

// isAppend reports whether e is "result + [x]" in the expansion of map or filter.
func isAppend(e ast.Expr) bool {
	if operator(e) != operators.Add && operator(e) != appendItem {
		return false
	}
	args := operands(e)
	return strings.HasPrefix(args[0].AsIdent(), "@") && args[1].Kind() == ast.ListKind
}
