package eventlog

import (
	"errors"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Bounds of a mapping file.
const (
	maxMappingBytes = 256 << 10
	maxMappingDepth = 32
	maxMappingPath  = 1 << 10 // the bytes of a key and of the keys above it
)

// ParseMapping parses a mapping file. file is used only in messages. The error is a *MappingError
// with all errors.
func ParseMapping(file string, b []byte) (*Mapping, error) {
	r := &mappingReader{
		m: &Mapping{Activity: []string{"concept:name"}, Instant: "time:timestamp", Lifecycle: "lifecycle:transition"},
		f: diagnostics{positions: positions{}},
	}
	if root := r.parse(b); root != nil {
		r.root(root)
	}
	if err := r.f.err(file); err != nil {
		return nil, err
	}
	return r.m, nil
}

type mappingReader struct {
	m *Mapping
	f diagnostics
}

func (r *mappingReader) addError(path string, msg i18n.Msg, args ...any) {
	r.f.add(path, msg, args...)
}

// parse returns the syntax tree of the file, or nil after a fault.
func (r *mappingReader) parse(b []byte) ast.Node {
	const beyondBounds i18n.Msg = "the mapping is larger than 256 KB or nested too deeply"
	if len(b) > maxMappingBytes {
		r.addError("", beyondBounds)
		return nil
	}
	if !utf8.Valid(b) {
		r.addError("", "the text is not UTF-8")
		return nil
	}
	// The readers compose the accents in a log's names (NFC), so the mapping's names must be composed too to match.
	f, err := parseYAML([]byte(i18n.Normalise(string(b))))
	var syntax yaml.Error
	switch {
	case errors.Is(err, errTooDeep):
		r.addError("", beyondBounds)
	case errors.Is(err, errLongPath):
		r.addError("", "a key is longer than 1 KB, together with the keys above it")
	case errors.As(err, &syntax):
		if t := syntax.GetToken(); t != nil { // without a token the position is unknown, and the fault is shown at 1:1
			r.f.positions["yaml"] = [2]int{t.Position.Line, t.Position.Column}
		}
		r.addError("yaml", "cannot be read: %s", syntax.GetMessage())
	case err != nil: // such as a panic that parseYAML has caught, which has no position
		r.addError("yaml", "cannot be read: %s", err.Error())
	case len(f.Docs) != 1 || f.Docs[0].Body == nil: // a document of an empty file has no body
		r.addError("", "expected exactly one YAML document")
	default:
		return f.Docs[0].Body
	}
	return nil
}

var (
	errTooDeep  = errors.New("nested too deeply")
	errLongPath = errors.New("keys too long")
)

// parseYAML runs the lexer and the parser, and converts their panics on malformed input to an error.
func parseYAML(b []byte) (file *ast.File, err error) {
	defer func() {
		if recover() != nil {
			file = nil
			err = errors.New("unreadable")
		}
	}()

	// The depth is checked first, because the parser's memory grows with its square.
	tokens := lexer.Tokenize(string(b))
	if isTooDeep(tokens) {
		return nil, errTooDeep
	}
	if hasLongPath(tokens) {
		return nil, errLongPath
	}
	return parser.Parse(tokens, 0)
}

// isTooDeep reports whether brackets, and blocks that begin on one line as in "- - -", nest deeper than any mapping
// needs. Nesting by indentation is not counted: each level takes a longer line, so the size of the file bounds it.
func isTooDeep(tokens token.Tokens) bool {
	var brackets, blocks, line int
	for _, tok := range tokens {
		if tok.Position.Line != line {
			line = tok.Position.Line
			blocks = 0
		}

		switch tok.Type {
		case token.SequenceStartType, token.MappingStartType:
			brackets++
		case token.SequenceEndType, token.MappingEndType:
			brackets = max(brackets-1, 0) // a stray one must not make room for deeper nesting later
		case token.SequenceEntryType, token.MappingKeyType: // "-", and the "?" of an explicit key
			blocks++
		}
		if brackets+blocks > maxMappingDepth {
			return true
		}
	}
	return false
}

// hasLongPath reports whether a key and the keys above it exceed maxMappingPath. The parser gives every node its own
// copy of that path, so a long one above many nodes would take gigabytes.
func hasLongPath(tokens token.Tokens) bool {
	type key struct {
		level int // greater than that of the keys above it
		path  int // its length with theirs
	}
	open := []key{{level: -1}}
	var brackets, indent, line, keyLength int

	for _, tok := range tokens {
		// A dash may stand directly under its key, so it counts as indentation. A comment must not be taken for a key.
		if tok.Type == token.SequenceEntryType || tok.Type == token.CommentType {
			continue
		}
		if tok.Position.Line != line {
			line = tok.Position.Line
			indent = max(tok.Position.Column, 0) // a negative column would close the root, whose level is -1
		}

		switch tok.Type {
		case token.SequenceStartType, token.MappingStartType:
			brackets++
		case token.SequenceEndType, token.MappingEndType:
			brackets = max(brackets-1, 0) // a stray one must not hide the brackets that open later
		case token.MappingValueType: // the colon after a key
			level := indent
			if brackets > 0 { // deeper than any indentation
				level = maxMappingBytes + brackets
			}
			indent++ // a further key on this line lies under this one

			// The keys at this level or deeper have ended, and those that remain are above this one.
			for open[len(open)-1].level >= level {
				open = open[:len(open)-1]
			}
			path := open[len(open)-1].path + keyLength
			if path > maxMappingPath {
				return true
			}
			open = append(open, key{level, path})
		}
		keyLength = len(tok.Value) // a token proves to be a key only when a colon follows it
	}
	return false
}

// root reads the top level of the file, and checks that it has a version.
func (r *mappingReader) root(node ast.Node) {
	hasVersion := false
	r.pairs(node, "", func(key string, value ast.Node) {
		if key != "mapping" {
			r.setting(key, value)
			return
		}
		hasVersion = true
		if r.scalar(value, key) != "1" {
			r.addError(key, "the version in «mapping» must be 1")
		}
	})

	if !hasVersion {
		r.addError("", "«mapping: 1» is missing")
	}
}

// setting reads a top-level key other than the version.
func (r *mappingReader) setting(key string, node ast.Node) {
	switch key {
	case "calendar":
		r.m.Calendar = r.scalar(node, key)
	case "offset":
		if offset, ok := calendar.ParseOffset(r.scalar(node, key)); ok {
			r.m.Offset = &offset
		} else {
			r.addError(key, `write the UTC offset like "+01:00"`)
		}
	case "dates":
		if order, ok := ParseDateOrder(r.scalar(node, key)); ok {
			r.m.Dates = &order
		} else {
			r.addError(key, "specify day, month and year, such as dd/mm/yyyy")
		}
	case "attributes":
		r.attributes(node)
	case "transitions":
		r.m.Transitions = r.transitions(node, key)
	case "units":
		r.pairs(node, key, func(name string, rule ast.Node) {
			r.m.Units = append(r.m.Units, r.unit(name, rule, key+"."+name))
		})
	case "start_column":
		r.m.Start = r.scalar(node, key)
	case "deadline":
		r.m.Deadline = r.scalar(node, key)
	default:
		r.unknown(key)
	}
}

// attributes reads the map that says which attributes of the log hold the activity, the time, the case and so on.
func (r *mappingReader) attributes(n ast.Node) {
	r.pairs(n, "attributes", func(key string, v ast.Node) {
		path := "attributes." + key
		switch key {
		case "activity":
			r.m.Activity = r.scalars(v, path)
		case "instant":
			r.m.Instant = r.scalar(v, path)
		case "lifecycle":
			r.m.Lifecycle = r.scalar(v, path)
		case "case":
			r.m.Case = r.scalar(v, path)
		default:
			r.unknown(path)
		}
	})
}

func (r *mappingReader) unknown(path string) {
	r.addError(path, "unknown key in a mapping")
}

func isMap(n ast.Node) bool {
	switch n.(type) {
	case *ast.MappingNode, *ast.MappingValueNode:
		return true
	}
	return false
}

// pairs calls each for the pairs of a map, and records their positions. A key that occurs again is a fault, and is not
// passed to each a second time.
func (r *mappingReader) pairs(node ast.Node, path string, each func(key string, value ast.Node)) {
	var pairs []*ast.MappingValueNode
	switch node := node.(type) {
	case *ast.MappingNode:
		pairs = node.Values
	case *ast.MappingValueNode: // a safeguard: the parser wraps even a single pair in a MappingNode
		pairs = []*ast.MappingValueNode{node}
	default:
		r.addError(path, "expected «key: value» pairs")
		return
	}

	seen := map[string]bool{}
	for _, pair := range pairs {
		keyToken := pair.Key.GetToken()
		key := keyToken.Value
		keyPath := key
		if path != "" {
			keyPath = path + "." + key
		}
		r.f.positions[keyPath] = [2]int{keyToken.Position.Line, keyToken.Position.Column}

		if seen[key] { // a safeguard: as a rule, the parser has already refused a repeated key
			r.addError(keyPath, "the key appears twice")
			continue
		}
		seen[key] = true
		each(key, pair.Value)
	}
}

// scalar reads a scalar as written, so that 0010 stays 0010.
func (r *mappingReader) scalar(n ast.Node, path string) string {
	switch n := n.(type) {
	case *ast.StringNode:
		return n.Value
	case *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode:
		return n.GetToken().Value
	case *ast.LiteralNode:
		return strings.TrimRight(n.Value.Value, "\n")
	}
	if n != nil && n.GetToken().Type != token.ImplicitNullType {
		r.addError(path, "expected a string")
		return ""
	}
	r.addError(path, "the value is missing")
	return ""
}

// scalars reads a scalar or a list of them.
func (r *mappingReader) scalars(n ast.Node, path string) []string {
	list, ok := n.(*ast.SequenceNode)
	if !ok {
		if w := r.scalar(n, path); w != "" {
			return []string{w}
		}
		return nil
	}
	var texts []string
	for _, v := range list.Values {
		texts = append(texts, r.scalar(v, path))
	}
	return texts
}

// scalarMap reads a map of scalars.
func (r *mappingReader) scalarMap(n ast.Node, path string) map[string]string {
	m := map[string]string{}
	r.pairs(n, path, func(key string, v ast.Node) { m[key] = r.scalar(v, path+"."+key) })
	return m
}

// transitions reads lifecycle transitions and returns them in lower case.
func (r *mappingReader) transitions(n ast.Node, path string) []string {
	list := r.scalars(n, path)
	for i, t := range list {
		list[i] = strings.ToLower(t)
	}
	return list
}

// unit reads one or more attributes, or a map with the fields of a UnitRule.
func (r *mappingReader) unit(name string, node ast.Node, path string) UnitRule {
	rule := UnitRule{Name: name}
	if !isMap(node) {
		rule.From = r.scalars(node, path)
		return rule
	}

	r.pairs(node, path, func(key string, value ast.Node) {
		keyPath := path + "." + key
		switch key {
		case "from":
			rule.From = r.scalars(value, keyPath)
		case "match":
			pattern, err := regexp.Compile(r.scalar(value, keyPath))
			if err != nil {
				r.addError(keyPath, "not a regular expression: %s", err)
			}
			rule.Match = pattern
		case "as":
			rule.As = r.scalar(value, keyPath)
		case "values":
			rule.Values = r.scalarMap(value, keyPath)
		case "else":
			rule.Else = new(r.scalar(value, keyPath))
		case "transitions":
			rule.Transitions = r.transitions(value, keyPath)
		case "activities":
			rule.Activities = r.scalars(value, keyPath)
		default:
			r.unknown(keyPath)
		}
	})

	if len(rule.From) == 0 {
		r.addError(path, "the key «from» is missing")
	}
	if rule.As != "" && rule.Match == nil {
		r.addError(path, "«as» requires «match»")
	}

	// By default the unit is the pattern's first group or, if it has none, the whole match.
	if rule.As == "" && rule.Match != nil {
		rule.As = "$0"
		if rule.Match.NumSubexp() > 0 {
			rule.As = "$1"
		}
	}
	return rule
}
