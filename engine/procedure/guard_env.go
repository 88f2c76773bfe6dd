package procedure

import (
	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/env"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"

	"github.com/motcua/motcua/engine/i18n"
)

// operations lists the operators and functions that guards may use. It deliberately omits
// string "+", indexing, conversions, time functions, bytes, doubles and anything that passes
// over a list more than once.
var operations = []operation{
	{"_&&_", nil},
	{"_||_", nil},
	{"!_", nil},
	{"_?_:_", nil},
	{"_==_", nil},
	{"_!=_", nil},
	{"@not_strictly_false", nil},
	{"@in", []string{"in_list"}},
	{"_<_", []string{"less_int64", "less_string", "less_timestamp"}},
	{"_<=_", []string{"less_equals_int64", "less_equals_string", "less_equals_timestamp"}},
	{"_>_", []string{"greater_int64", "greater_string", "greater_timestamp"}},
	{"_>=_", []string{"greater_equals_int64", "greater_equals_string", "greater_equals_timestamp"}},
	{"_+_", []string{"add_int64"}},
	{"_-_", []string{"subtract_int64"}},
	{"_*_", []string{"multiply_int64"}},
	{"_/_", []string{"divide_int64"}},
	{"_%_", []string{"modulo_int64"}},
	{"-_", []string{"negate_int64"}},
	{"size", []string{"size_string", "size_list", "string_size", "list_size"}},
	{"startsWith", nil},
	{"endsWith", nil},
	{"contains", nil},
}

// operation is an operator or function, under CEL's name, with its allowed overloads. Nil
// allows all.
type operation struct {
	name      string
	overloads []string
}

// guardEnv compiles the guards of one definition.
type guardEnv struct {
	env      *cel.Env // nil until the first guard, because many procedures have none
	def      *Definition
	compiled map[string]*Guard    // by source, so that equal guards are compiled once
	titles   map[string]i18n.Text // see guardTitles
}

func newGuardEnv(d *Definition, children func(string) *Definition) *guardEnv {
	return &guardEnv{def: d, compiled: map[string]*Guard{}, titles: guardTitles(d, children)}
}

// newCELEnv declares the allowed operations and the names of a definition to CEL.
func newCELEnv(def *Definition) *cel.Env {
	subset := env.NewLibrarySubset().AddIncludedMacros("has", "all", "exists", "exists_one")
	for _, op := range operations {
		function := env.NewFunction(op.name)
		for _, id := range op.overloads {
			function.Overloads = append(function.Overloads, &env.Overload{ID: id})
		}
		subset.AddIncludedFunctions(function)
	}

	// Each root has a struct type of the same name, which factTypes declares.
	root := func(name string) cel.EnvOption { return cel.Variable(name, types.NewObjectType(name)) }
	celEnv, err := cel.NewCustomEnv(
		cel.StdLib(cel.StdLibSubset(subset)),
		cel.CustomTypeProvider(newFactTypes(def)),
		root("data"), root("visits"), root("count"), root("children"), root("clocks"),
		cel.Variable("outcomes", types.NewListType(types.StringType)),
		cel.Variable("classes", types.NewListType(types.StringType)),
	)
	if err != nil {
		// Only the type provider depends on the definition, and setting it cannot fail, so the file is not at fault.
		panic("procedure: cannot build the guard environment: " + err.Error())
	}
	return celEnv
}

// activation resolves the variables of a guard. The five roots all resolve to the Facts, from
// which factTypes reads their fields.
type activation struct{ facts Facts }

func (a *activation) ResolveName(name string) (any, bool) {
	switch name {
	case "data", "visits", "count", "children", "clocks":
		return a.facts, true
	case "outcomes":
		return types.NewStringList(types.DefaultTypeAdapter, toStrings(a.facts.Outcomes())), true
	case "classes":
		return types.NewStringList(types.DefaultTypeAdapter, a.facts.Classes()), true
	}
	return nil, false
}

func (a *activation) Parent() cel.Activation { return nil }

// factTypes is the types.Provider that declares a procedure's names to CEL, as the fields of
// struct types. This makes an unknown name a compile error and lets has() work.
type factTypes struct {
	structs map[string]map[string]*types.FieldType
}

// newFactTypes declares one struct type for each root of a guard, and the types of a child and a timer.
func newFactTypes(def *Definition) *factTypes {
	type fields = map[string]*types.FieldType

	data := fields{}
	for _, field := range def.Data {
		data[field.Name] = dataField(field.Name, field.Type)
	}

	visits := fields{}
	children := fields{}
	for _, state := range def.States {
		visits[state.Name] = presentField(types.IntType, func(f Facts) any { return f.Visits(state.Name) })
		for _, child := range state.Opens {
			children[child.Name] = presentField(types.NewObjectType("child"), func(f Facts) any {
				finalState, outcome := f.Child(child.Name)
				return childFacts{state: finalState, outcome: outcome}
			})
		}
	}

	count := fields{}
	for _, transition := range def.transitions() {
		count[transition.Event] = presentField(types.IntType, func(f Facts) any { return f.Count(transition.Event) })
	}

	timers := fields{}
	for _, timer := range def.Timers {
		timers[timer.Name] = presentField(types.NewObjectType("clock"), func(f Facts) any {
			return timerFacts{facts: f, name: timer.Name}
		})
	}

	return &factTypes{structs: map[string]fields{
		"data":     data,
		"visits":   visits,
		"count":    count,
		"children": children,
		"clocks":   timers,
		"child": {
			"outcome": presentField(types.StringType, func(c childFacts) any { return string(c.outcome) }),
			"state":   presentField(types.StringType, func(c childFacts) any { return c.state }),
		},
		"clock": {
			"overdue": presentField(types.BoolType, func(c timerFacts) any { return c.facts.Overdue(c.name) }),
			"expired": presentField(types.BoolType, func(c timerFacts) any { return c.facts.Expired(c.name) }),
		},
	}}
}

// childFacts is the value of children.N.
type childFacts struct {
	state   string
	outcome Outcome
}

// timerFacts is the value of clocks.K.
type timerFacts struct {
	facts Facts
	name  string
}

// presentField declares a field that every case has.
func presentField[T any](t *types.Type, get func(T) any) *types.FieldType {
	return &types.FieldType{
		Type:    t,
		IsSet:   func(any) bool { return true },
		GetFrom: func(target any) (any, error) { return get(target.(T)), nil },
	}
}

// dataField declares a field of data, which may have no value yet.
func dataField(name string, t Type) *types.FieldType {
	return &types.FieldType{
		Type:  celType(t),
		IsSet: func(target any) bool { return target.(Facts).Has(name) },
		GetFrom: func(target any) (any, error) {
			switch v := target.(Facts).Value(name); v.Type {
			case "": // the zero Value: the case has no value for the field
				return nil, unknownFactError(name)
			case Integer, Money:
				return v.Int, nil
			case Decimal:
				// Guards compare a Decimal as a whole number of millionths, which is exact. The text was checked when
				// the case was given it.
				n, _ := toMillionths(v.Text)
				return n, nil
			case Boolean:
				return v.Int == 1, nil
			case Instant:
				return v.Time, nil
			default:
				return v.Text, nil
			}
		},
	}
}

func celType(t Type) *types.Type {
	switch t {
	case Integer, Money, Decimal:
		return types.IntType
	case Boolean:
		return types.BoolType
	case Instant:
		return types.TimestampType
	case String, Enum, Date, PersonalNumber, District:
		return types.StringType
	}
	return types.DynType // an unknown type is reported as C04
}

// The methods below implement types.Provider.

func (p *factTypes) EnumValue(name string) ref.Val {
	return types.NewErr("unknown enum %s", name)
}

func (p *factTypes) FindIdent(string) (ref.Val, bool) { return nil, false }

func (p *factTypes) FindStructType(name string) (*types.Type, bool) {
	if p.structs[name] == nil {
		return nil, false
	}
	return types.NewTypeTypeWithParam(types.NewObjectType(name)), true
}

func (p *factTypes) FindStructFieldNames(string) ([]string, bool) { return nil, false }

func (p *factTypes) FindStructFieldType(name, field string) (*types.FieldType, bool) {
	f := p.structs[name][field]
	return f, f != nil
}

func (p *factTypes) NewValue(name string, _ map[string]ref.Val) ref.Val {
	return types.NewErr("cannot create a value of type %s", name)
}
