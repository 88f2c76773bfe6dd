package httpapi_test

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"golang.org/x/tools/go/packages"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// This file generates descriptions.json from the source code.

// closedSet is an enum in the OpenAPI description.
type closedSet struct {
	name, description string
	members           []member
	// uses lists where its values appear: every field of a named type ("journal.Kind"), one
	// field ("view.Span.Reason"), or a query parameter ("?outcome").
	uses []string
}

// member is one value of an enum. The name field is the name of its Go constant, if there is one.
type member struct {
	value         any
	name, meaning string
}

// closedSets lists all enums. Their members come from the code, so a new constant needs no
// change here.
func (s *sourceCode) closedSets() []closedSet {
	ofType := func(name, description, typ string, uses ...string) closedSet {
		return closedSet{name, description, s.constants[typ], append(uses, typ)}
	}
	var problems, statuses []member
	for _, code := range web.Codes() {
		problems = append(problems, member{value: code, meaning: fmt.Sprintf("%s (%d)", web.Title(code).EN, web.Status(code))})
	}
	for n := procedure.NationalStatus(1); !n.Text().IsZero(); n++ {
		statuses = append(statuses, member{value: int(n), meaning: n.Text().EN})
	}
	diagnosticCodes := s.diagnosticCodes()
	return []closedSet{
		ofType("ApplicantStatus", "How a case stands for its applicant.", "applicant.Status"),
		ofType("AuditCheck", "One of the checks of an audit, and what it verifies.", "auditview.Check"),
		ofType("AuditList", "A list of cases in the audit of a district.", "auditview.AuditList"),
		ofType("AuditState", "How far the audit of a district has come.", "audit.AuditState"),
		ofType("EpochCause", "Why an epoch began.", "configlog.Cause", "view.Epoch.Cause", "view.NewEpoch.Cause"),
		ofType("Channel", "How a command arrived, and how its sender was authenticated.", "journal.Channel"),
		ofType("Language", "The language of a text.", "i18n.Lang"),
		ofType("NotificationTopic", "The topic of a notification. An officer chooses among the first five.", "view.Topic"),
		ofType("DeadlineClass", "What an expiry or a warning means.", "journal.DeadlineClass", "view.DeadlineEvent.Class"),
		ofType("EntryKind", "What an entry of a journal records.", "journal.Kind"),
		ofType("FieldType", "The type of a value. Money is a whole amount; in Viet Nam, of VND.", "procedure.Type", "view.ProcedureField.Type"),
		ofType("IssuedDocument",
			"The name of one of the procedure's documents that a move issues, or one of these kinds.",
			"procedure.IssuedDocument", "view.Transition.Issues", "view.Branch.Issues"),
		ofType("Measured", "How far journals can show a kind of conduct.", "indicator.Measured"),
		ofType("NotTakenReason", "Why an automatic move was not taken.", "journal.NotTakenReason", "view.DeadlineEvent.Reason"),
		ofType("Outcome", "How a case ended.", "procedure.Outcome", "view.Outcome", "?outcome"),
		ofType("Family", "A group of related indicators.", "finding.Family"),
		ofType("PartyKind", "Whom working time is charged to.", "attribution.Kind", "view.PartyKind"),
		ofType("SpanReason", "Why the time of a span went by. The first that applies decides.", "attribution.Reason", "view.Span.Reason"),
		ofType("Part", "How a party is involved in a finding.", "finding.Part"),
		ofType("OriginalDueStatus", "What has become of a first promise.", "casefile.OriginalDueStatus", "?original_due"),
		ofType("Attester", "On whose word a deduction rests.", "journal.Attester"),
		ofType("RefusalCode", "Why a command is not possible.", "casefile.Code"),
		ofType("ExceptionKind", "How a district differs from the standard.", "admin.ExceptionKind"),
		ofType("EffectStatus", "Whether a change is in force in a district.", "admin.EffectStatus"),
		ofType("Severity", "How serious a finding is, the most serious first.", "indicator.Severity"),
		ofType("SlipKind", "A printed form of the one-stop desk.", "view.SlipKind"),
		ofType("TimerChangeKind", "What an entry did to a time limit.", "sla.Kind", "view.TimerChange.Kind"),
		ofType("ValueUnit", "The unit of a figure in a reading.", "finding.ValueUnit"),
		ofType("WaitsFor", "What a case waits for.", "procedure.WaitsFor", "view.WaitsFor", "?waits_for"),
		ofType("WorkReason", "Why a case is among an officer's work.", "view.WorkReason"),
		{"ApplicantOutcome", "How a case ended, or the empty text while it is open.",
			slices.Concat([]member{{value: ""}}, s.constants["procedure.Outcome"]), []string{"applicant.Case.Outcome"}},
		{"ApplicantPaperKind", "The kind of a slip, or else a file.",
			slices.Concat(s.constants["view.SlipKind"], s.untyped("applicant.FileKind")), []string{"applicant.Paper.Kind"}},
		{"DiagnosticCode", "A rule that a procedure file or a district file can break.", diagnosticCodes, []string{"admin.Diagnostic.Code"}},
		{"FormPropertyType", "The JSON type of a field of a form.", s.untyped("view.Type*"), []string{"view.FormProperty.Type"}},
		{"FieldErrorCode", "What is wrong with a part of a request or, in a file, which rule is broken.",
			slices.Concat(membersOf(httpapi.ValidationCodes()), diagnosticCodes), []string{"wire.InvalidInput.Code"}},
		{"NationalStatus", "The status of a case on the national public service portal.", statuses, []string{"view.State.NationalStatus"}},
		{"OnPause", "What a count does after a pause.", s.untyped("calendar.onPause*"), []string{"calendar.Proof.OnPause"}},
		{"Order", "The order of a list of cases.", membersOf(view.Orders), []string{"?order"}},
		{"ProblemCode", "The kind of a problem, with its HTTP status.", problems, []string{"wire.Problem.Code"}},
		{"ReadingKind", "A calculation that an indicator can ask for.", membersOf(finding.ReadingNames()), []string{"report.Reading.Reading"}},
		{"ConfigLogKind", "What a record of a district's register is about.",
			slices.Concat(s.constants["organisation.Kind"], s.untyped("configlog.*Kind")), []string{"adminview.ConfigLogChange.Kind"}},
		{"StepKind", "How a count treated a span of dates.", s.untyped("calendar.Step*"), []string{"calendar.Step.Kind"}},
	}
}

// membersOf returns the distinct values, sorted.
func membersOf[T ~string](values []T) (members []member) {
	for _, v := range slices.Compact(slices.Sorted(slices.Values(values))) {
		members = append(members, member{value: string(v)})
	}
	return members
}

// sourceCode is what the generator has read. Names have the form "view.Case" or "view.Case.EarliestDue".
type sourceCode struct {
	packages []*packages.Package
	comments map[string]string // of types and fields
	// constants holds the string constants by their type. An untyped one is under its own name.
	constants map[string][]member
	untypedIn []string // the names of the untyped ones, in the order of the source
}

// readSource loads the source of the engine, of this package, and of packages wire and render. The replacements are
// pairs of old and new text, which are applied to the source before it is parsed.
func readSource(t *testing.T, replacements ...string) *sourceCode {
	t.Helper()
	replacer := strings.NewReplacer(replacements...)
	loaded, err := packages.Load(&packages.Config{
		Context: t.Context(),
		Mode:    packages.NeedName | packages.NeedSyntax | packages.NeedTypes | packages.NeedTypesInfo,
		ParseFile: func(set *token.FileSet, name string, text []byte) (*ast.File, error) {
			return parser.ParseFile(set, name, replacer.Replace(string(text)), parser.ParseComments|parser.SkipObjectResolution)
		},
	}, ".", "./internal/wire", "../render", "../../engine/...")
	check(t, err)
	s := &sourceCode{packages: loaded, comments: map[string]string{}, constants: map[string][]member{}}
	for _, p := range loaded {
		if len(p.Errors) > 0 {
			t.Fatal(p.Errors)
		}
		for _, file := range p.Syntax {
			for _, decl := range file.Decls {
				if decl, ok := decl.(*ast.GenDecl); ok {
					s.add(p, decl)
				}
			}
		}
	}
	return s
}

// groupHeading matches the heading of a group of fields, such as "# Related cases". A heading is part of the comment of
// the group's first field, because go doc drops comments that belong to no field.
var groupHeading = regexp.MustCompile(`^# .*\n+`)

// add records the comments and constants of a declaration.
func (s *sourceCode) add(p *packages.Package, decl *ast.GenDecl) {
	for _, spec := range decl.Specs {
		switch spec := spec.(type) {
		case *ast.TypeSpec:
			name := p.Name + "." + spec.Name.Name
			s.comments[name] = cmp.Or(spec.Doc, decl.Doc).Text()
			if fields, ok := spec.Type.(*ast.StructType); ok {
				for _, f := range fields.Fields.List {
					for _, id := range f.Names {
						s.comments[name+"."+id.Name] = cmp.Or(groupHeading.ReplaceAllString(f.Doc.Text(), ""), f.Comment.Text())
					}
				}
			}
		case *ast.ValueSpec:
			for _, id := range spec.Names {
				c, ok := p.TypesInfo.Defs[id].(*types.Const)
				if !ok || c.Val().Kind() != constant.String {
					continue
				}
				key, m := nameOf(c.Type()), member{constant.StringVal(c.Val()), id.Name, cmp.Or(spec.Doc, spec.Comment).Text()}
				if key == "" {
					key = p.Name + "." + id.Name
					s.untypedIn = append(s.untypedIn, key)
				}
				if !slices.ContainsFunc(s.constants[key], func(old member) bool { return old.value == m.value }) { // else it is an alias
					s.constants[key] = append(s.constants[key], m)
				}
			}
		}
	}
}

// nameOf returns the name of a type, or of the element type of a pointer or slice. It returns "" for an unnamed type.
func nameOf(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		if t.Obj().Pkg() != nil {
			return t.Obj().Pkg().Name() + "." + t.Obj().Name()
		}
	case *types.Pointer:
		return nameOf(t.Elem())
	case *types.Slice:
		return nameOf(t.Elem())
	}
	return ""
}

// untyped returns the untyped constants whose names match a pattern.
func (s *sourceCode) untyped(pattern string) (members []member) {
	for _, name := range s.untypedIn {
		if matches, _ := path.Match(pattern, name); matches { // a bad pattern leaves the set empty, which is reported
			members = append(members, s.constants[name]...)
		}
	}
	return members
}

// inspect calls visit for every node of the source.
func (s *sourceCode) inspect(visit func(*packages.Package, ast.Node)) {
	for _, p := range s.packages {
		for _, file := range p.Syntax {
			for node := range ast.Preorder(file) {
				visit(p, node)
			}
		}
	}
}

// diagnosticCodes returns the codes that package procedure has messages for.
func (s *sourceCode) diagnosticCodes() []member {
	var codes []string
	s.inspect(func(p *packages.Package, node ast.Node) {
		if spec, ok := node.(*ast.ValueSpec); ok && p.Name == "procedure" && spec.Names[0].Name == "messages" {
			for _, pair := range spec.Values[0].(*ast.CompositeLit).Elts {
				code, _, _ := strings.Cut(constant.StringVal(p.TypesInfo.Types[pair.(*ast.KeyValueExpr).Key].Value), " ")
				codes = append(codes, code)
			}
		}
	})
	return membersOf(codes)
}

// backedFields finds the struct fields that need an enum. These are the fields that some code sets to a string
// constant, or to a value of a type that has such constants, even through a conversion. The result maps each field to
// the name of that constant or type.
func (s *sourceCode) backedFields() map[string]string {
	backed := map[string]string{}
	note := func(p *packages.Package, owner types.Type, field string, value ast.Expr) {
		origin := s.origin(p.TypesInfo, value)
		isAmongDistrictIDs := origin == "procedure.OtherDistrict" // an enum cannot list district IDs
		isStartOfPlace := origin == "httpapi.inputPlace"
		if origin != "" && !isAmongDistrictIDs && !isStartOfPlace {
			backed[nameOf(owner)+"."+field] = origin
		}
	}
	s.inspect(func(p *packages.Package, node ast.Node) {
		switch node := node.(type) {
		case *ast.CompositeLit:
			owner := p.TypesInfo.TypeOf(node)
			fields, isStruct := owner.Underlying().(*types.Struct)
			for i, e := range node.Elts {
				if pair, isKeyed := e.(*ast.KeyValueExpr); isStruct && isKeyed {
					note(p, owner, pair.Key.(*ast.Ident).Name, pair.Value)
				} else if isStruct {
					note(p, owner, fields.Field(i).Name(), e)
				}
			}
		case *ast.AssignStmt:
			for i, value := range node.Rhs {
				if field, ok := node.Lhs[i].(*ast.SelectorExpr); ok && len(node.Lhs) == len(node.Rhs) {
					note(p, p.TypesInfo.TypeOf(field.X), field.Sel.Name, value)
				}
			}
		}
	})
	return backed
}

// origin returns the name of the string constant, or of the type with constants, from which an expression gets its
// value. It returns "" if there is neither. It looks through conversions and other calls with one argument.
func (s *sourceCode) origin(info *types.Info, e ast.Expr) string {
	if name := nameOf(info.TypeOf(e)); s.constants[name] != nil {
		return name
	}
	switch e := e.(type) {
	case *ast.CallExpr:
		if len(e.Args) == 1 && nameOf(info.TypeOf(e.Args[0])) != "i18n.Lang" { // a language only selects a text
			return s.origin(info, e.Args[0])
		}
	case *ast.SelectorExpr:
		return s.origin(info, e.Sel)
	case *ast.Ident:
		if c, ok := info.Uses[e].(*types.Const); ok && c.Val().Kind() == constant.String {
			return c.Pkg().Name() + "." + c.Name()
		}
	}
	return ""
}

// generate returns the content of descriptions.json, and what is missing from it.
func (s *sourceCode) generate(t *testing.T, sets []closedSet) (all map[string]httpapi.Description, diags []string) {
	t.Helper()
	schemas, err := httpapi.SchemaTypes()
	check(t, err)
	all = map[string]httpapi.Description{}
	enumOf, unused := map[string]string{}, map[string]bool{}
	for _, set := range sets {
		if len(set.members) == 0 || schemas[set.name] != nil {
			diags = append(diags, "the closed set "+set.name+" is empty, or its name is taken")
		}
		for _, use := range set.uses {
			enumOf[use], unused[use] = set.name, strings.Count(use, ".") == 2
		}
	}
	backed, used := s.backedFields(), map[string]bool{}
	for name, typ := range schemas {
		typ = elementOf(typ)
		d := httpapi.Description{Description: s.describe(typ, ""), Properties: map[string]httpapi.PropertyDescription{}}
		for key, f := range httpapi.JSONFields(typ) {
			owner := typ
			if n := len(f.Index); n > 1 {
				owner = typ.FieldByIndex(f.Index[:n-1]).Type
			}
			field, fieldType := owner.String()+"."+f.Name, elementOf(f.Type).String()
			p := httpapi.PropertyDescription{Enum: cmp.Or(enumOf[field], enumOf[fieldType])}
			if f.Tag.Get("doc") == "" {
				p.Description = s.describe(owner, f.Name)
			}
			origin := cmp.Or(backed[field], backed[typ.String()+"."+f.Name])
			if s.constants[fieldType] != nil {
				origin = fieldType
			}
			if origin != "" && p.Enum == "" {
				diags = append(diags, field+" takes its values from "+origin+", but has no enum; add it to closedSets")
			}
			if unused[field], used[p.Enum] = false, true; p != (httpapi.PropertyDescription{}) {
				d.Properties[key] = p
			}
		}
		all[name] = d
	}
	for _, set := range sets {
		if used[set.name] {
			all[set.name] = set.describe()
		}
	}
	for field, isUnused := range unused {
		if isUnused {
			diags = append(diags, "closedSets names "+field+", which is in no schema")
		}
	}
	slices.Sort(diags)
	return all, slices.Compact(diags)
}

// elementOf strips pointers and slices from a type. For example, it returns T for []*T.
func elementOf(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	return t
}

// describe converts the Go comment of a struct field to an OpenAPI description. If field is "", it converts the comment
// of the struct itself.
func (s *sourceCode) describe(owner reflect.Type, field string) string {
	keys := map[string]string{}
	for key, f := range httpapi.JSONFields(owner) {
		keys[f.Name] = key
	}
	comment := s.comments[strings.TrimSuffix(owner.String()+"."+field, ".")]
	text := []rune(translate(comment, cmp.Or(field, owner.Name()), keys))
	if len(text) == 0 {
		return ""
	}
	text[0] = unicode.ToUpper(text[0])
	return strings.TrimSuffix(string(text), ".") + "."
}

// describe returns the values of a set, and a description that explains each by the first
// clause of its comment.
func (set *closedSet) describe() httpapi.Description {
	values := map[string]string{}
	for _, m := range set.members {
		values[m.name] = fmt.Sprint(m.value)
	}
	d, list, isExplained := httpapi.Description{Description: set.description}, "", false
	for _, m := range set.members {
		d.Values = append(d.Values, m.value)
		meaning := m.meaning
		if m.name != "" {
			meaning = clauseEnd.Split(translate(meaning, m.name, values), 2)[0]
		}
		if list += fmt.Sprintf("\n- `%v`", m.value); meaning != "" {
			list, isExplained = list+": "+meaning, true
		}
	}
	if isExplained {
		d.Description += "\n" + list
	}
	return d
}

var (
	clauseEnd = regexp.MustCompile(`[.;]( |$)`)
	linkVerb  = regexp.MustCompile(`^(is|are|means( that)?) |^reports (whether )`)
	goName    = regexp.MustCompile(`For example|\b[A-Z]\w*`) // matching the phrase keeps it apart from a field For
	// lineWrap matches a line break inside a paragraph or inside an item of a list.
	lineWrap = regexp.MustCompile(`(\S)\n *([^-\s])`)
)

// unwrap puts a comment on one line. If the comment has a list, each paragraph and item keeps a line of its own.
func unwrap(comment string) string {
	lines := []string{comment}
	if strings.Contains(comment, "\n  - ") {
		lines = strings.Split(lineWrap.ReplaceAllString(strings.TrimSpace(comment), "$1 $2"), "\n")
	}
	for i, line := range lines {
		lines[i] = strings.Join(strings.Fields(line), " ")
	}
	return strings.Join(lines, "\n")
}

// translate turns a Go comment into an API description. It unwraps the lines, drops the name with which the comment
// begins, and replaces the Go names that have a counterpart in JSON.
func translate(comment, subject string, inJSON map[string]string) string {
	text := unwrap(comment)
	if rest, ok := strings.CutPrefix(text, subject+" "); ok {
		text = linkVerb.ReplaceAllString(rest, "$3")
	}
	return goName.ReplaceAllStringFunc(text, func(name string) string {
		if key, ok := inJSON[name]; ok {
			return "`" + key + "`"
		}
		return name
	})
}
