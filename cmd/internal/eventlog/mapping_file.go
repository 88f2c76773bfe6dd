package eventlog

import (
	"regexp"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
)

// ParseMapping parses a YAML mapping file, which says how to interpret another system's event log. The file parameter
// is the file's name, and is used only in error messages. An error lists all the problems found.
func ParseMapping(file string, b []byte) (*Mapping, error) {
	parsed, err := source.ParseYAML(file, b)
	if err != nil {
		return nil, err
	}

	r := &mappingReader{
		m: &Mapping{Activity: []string{"concept:name"}, Instant: "time:timestamp", Lifecycle: "lifecycle:transition"},
		f: diagnostics{positions: positions{}},
	}
	if len(parsed.Docs) != 1 || parsed.Docs[0].Body == nil { // an empty file gives a document without a body
		r.f.add("", "expected exactly one YAML document")
	} else {
		r.root(parsed.Docs[0].Body)
	}
	if err := r.f.err(file); err != nil {
		return nil, err
	}
	return r.m, nil
}

// mappingReader builds the [Mapping] m from the YAML syntax tree of a mapping file. Its methods record problems in f
// and carry on, so that all problems can be reported together. Their path parameters are dotted key paths, such as
// "units.team.from", for error messages.
type mappingReader struct {
	m *Mapping
	f diagnostics
}

// root reads the top-level keys of a mapping file into r.m. It records an error unless the file declares its format
// version with "mapping: 1".
func (r *mappingReader) root(node ast.Node) {
	hasVersion := false
	r.pairs(node, "", func(key string, value ast.Node) {
		if key != "mapping" {
			r.setting(key, value)
			return
		}
		hasVersion = true
		if r.scalar(value, key) != "1" {
			r.f.add(key, "the key “mapping” gives the format version, and must be 1")
		}
	})

	if !hasVersion {
		r.f.add("", "“mapping: 1” is missing")
	}
}

// setting stores the value of one top-level key of a mapping file in r.m. It records an error if the key is unknown or
// the value is invalid.
func (r *mappingReader) setting(key string, node ast.Node) {
	switch key {
	case "calendar":
		r.m.Calendar = r.scalar(node, key)
	case "offset":
		if offset, ok := calendar.ParseOffset(r.scalar(node, key)); ok {
			r.m.Offset = &offset
		} else {
			r.f.add(key, `write the UTC offset like "+01:00"`)
		}
	case "dates":
		if order, ok := ParseDateOrder(r.scalar(node, key)); ok {
			r.m.Dates = &order
		} else {
			r.f.add(key, "specify day, month and year, such as dd/mm/yyyy")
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

// attributes reads the "attributes" section of a mapping file into r.m. That section names the log's attributes for the
// activity, the time, the lifecycle transition and the case.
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
	r.f.add(path, "unknown key in the mapping file")
}

// pairs calls the callback for each key and value of a YAML map, and remembers each key's position for error messages.
// The path parameter is the dotted path of the map itself, such as "units.team". pairs records an error if node is not
// a map. A repeated key is also an error, and is skipped.
func (r *mappingReader) pairs(node ast.Node, path string, each func(key string, value ast.Node)) {
	pairs, isMap := node.(*ast.MappingNode) // the parser wraps even a single pair in a MappingNode
	if !isMap {
		r.f.add(path, "expected “key: value” pairs")
		return
	}

	seen := map[string]bool{}
	for _, pair := range pairs.Values {
		keyToken := pair.Key.GetToken()
		key := keyToken.Value
		keyPath := key
		if path != "" {
			keyPath = path + "." + key
		}
		r.f.positions[keyPath] = [2]int{keyToken.Position.Line, keyToken.Position.Column}

		if seen[key] {
			r.f.add(keyPath, "the key appears twice")
			continue
		}
		seen[key] = true
		each(key, pair.Value)
	}
}

// scalar returns the text of a YAML scalar. A number keeps its spelling, so 0010 stays "0010". If n is missing or is
// not a scalar, scalar records an error for the key at path and returns "".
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
		r.f.add(path, "expected a string")
		return ""
	}
	r.f.add(path, "the value is missing")
	return ""
}

// scalars returns the strings in a YAML list. It also accepts a single scalar as a list of one element, and an empty
// string as an empty list. For any other value, it records an error under the given key path, such as
// "units.team.from".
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

// scalarMap converts a YAML map of scalars to a Go map, and records any errors under path.
func (r *mappingReader) scalarMap(n ast.Node, path string) map[string]string {
	m := map[string]string{}
	r.pairs(n, path, func(key string, v ast.Node) { m[key] = r.scalar(v, path+"."+key) })
	return m
}

// transitions reads a YAML list of lifecycle transitions, such as [Start, Complete], and returns them in lower case.
func (r *mappingReader) transitions(n ast.Node, path string) []string {
	list := r.scalars(n, path)
	for i, t := range list {
		list[i] = strings.ToLower(t)
	}
	return list
}

// unit parses one named [UnitRule] from the "units" section of a mapping file. A rule is written either in full, as in
// "team: {from: org:group}", or as just its attribute or list of attributes, as in "team: org:group". Errors are
// recorded under the given key path.
func (r *mappingReader) unit(name string, node ast.Node, path string) UnitRule {
	rule := UnitRule{Name: name}
	if _, isMap := node.(*ast.MappingNode); !isMap {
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
				r.f.add(keyPath, "not a regular expression: %s", err)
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
		r.f.add(path, "the key “from” is missing")
	}
	if rule.As != "" && rule.Match == nil {
		r.f.add(path, "“as” requires “match”")
	}

	// Without "as", the unit is the pattern's first group, or the whole match if the pattern has no group.
	if rule.As == "" && rule.Match != nil {
		rule.As = "$0"
		if rule.Match.NumSubexp() > 0 {
			rule.As = "$1"
		}
	}
	return rule
}
