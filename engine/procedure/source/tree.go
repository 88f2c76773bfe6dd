package source

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
	"golang.org/x/text/unicode/norm"
)

// nodeKind says what a node of the file is.
type nodeKind uint8

const (
	textNode  nodeKind = iota // a text, in quotes or plainly one
	intNode                   // a whole number in decimal digits
	boolNode                  // true or false
	emptyNode                 // a key with nothing behind it
	mapNode
	listNode
	invalidNode // unusable; a fault has said so
)

// node is a value of the file, with what readers and hints need to know of how
// it was written.
type node struct {
	kind         nodeKind
	pos          Position
	text         string  // of a scalar
	plain        bool    // a scalar without quotes
	flow         bool    // a collection in { } or [ ]
	splitByComma bool    // a comma in { } cut the text here
	reported     bool    // a fault was said of this text
	pairs        []pair  // of mapNode, in the order of the file
	items        []*node // of listNode
}

type pair struct {
	key   *node
	value *node
}

// build turns a node of the parser into ours, notes the place of every path,
// and reports what no file of ours may hold (C02, C38).
func (r *reader) build(a ast.Node, path string) *node {
	switch a := a.(type) {
	case *ast.MappingNode:
		n := &node{kind: mapNode, pos: position(a.GetToken()), flow: a.IsFlowStyle}
		for _, v := range capped(r, a.Values, path) {
			r.buildPair(n, v, path)
		}
		return n
	case *ast.MappingValueNode:
		n := &node{kind: mapNode, pos: position(a.GetToken())}
		r.buildPair(n, a, path)
		return n
	case *ast.SequenceNode:
		n := &node{kind: listNode, pos: position(a.GetToken()), flow: a.IsFlowStyle}
		for i, v := range capped(r, a.Values, path) {
			at := indexPath(path, i)
			if t := v.GetToken(); t != nil {
				r.positions[at] = position(t)
			}
			item := r.build(v, at)
			if item.kind == mapNode && len(item.pairs) > 0 && !item.flow {
				item.pos = item.pairs[0].key.pos
				r.positions[at] = item.pos
			}
			n.items = append(n.items, item)
		}
		return n
	case *ast.AnchorNode:
		r.faultAt(position(a.GetToken()), "C38 anchor", path).Hint = hintAnchor
		return r.build(a.Value, path)
	case nil:
		return &node{kind: emptyNode, pos: r.positions.At(path)}
	}
	return r.buildScalar(a, path)
}

// buildPair adds a key and its value to n.
func (r *reader) buildPair(n *node, v *ast.MappingValueNode, path string) {
	keyToken := v.Key.GetToken()
	if k, complex := v.Key.(*ast.MappingKeyNode); complex {
		r.faultAt(position(k.GetToken()), "C38 key", path).Hint = hintKey
		return
	}
	if v.Key.IsMergeKey() || keyToken.Type == token.MergeKeyType {
		r.faultAt(position(keyToken), "C38 anchor", path).Hint = hintAnchor
		return
	}
	name := keyToken.Value
	if utf8.RuneCountInString(name) > maxName {
		name = excerpt(string([]rune(name)[:maxName]))
		r.faultAt(position(keyToken), "C04", joinPath(path, name), name, wantName)
	}
	at := joinPath(path, name)
	if _, known := r.positions[at]; !known {
		r.positions[at] = position(keyToken)
	}
	key := r.buildScalar(v.Key, at)
	key.text = name
	if slices.ContainsFunc(n.pairs, func(p pair) bool { return p.key.text == name }) {
		r.faultAt(key.pos, "C02", at, excerpt(name))
		return
	}
	n.pairs = append(n.pairs, pair{key, r.build(v.Value, at)})
}

// buildScalar reads a value that is no collection.
func (r *reader) buildScalar(a ast.Node, path string) *node {
	t := a.GetToken()
	n := &node{kind: textNode, pos: position(t), text: t.Value}
	odd := func() *Fault {
		n.kind = invalidNode
		return r.fault("C38", path)
	}
	switch a := a.(type) {
	case *ast.StringNode:
		n.text = a.Value
		n.plain = t.Type == token.StringType
	case *ast.LiteralNode:
		n.text = strings.TrimRight(a.Value.Value, "\n")
	case *ast.NullNode:
		if t.Type == token.ImplicitNullType {
			n.kind, n.text = emptyNode, ""
			return n
		}
		n.plain = true
	case *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode, *ast.InfinityNode, *ast.NanNode:
		n.plain = true
	case *ast.TagNode:
		odd().Hint = hintTag
		return n
	case *ast.AliasNode:
		odd().Hint = hintAnchor
		return n
	default:
		odd()
		return n
	}
	switch {
	case n.plain && isDecimal(n.text):
		n.kind = intNode
	case n.plain && (n.text == "true" || n.text == "false"):
		n.kind = boolNode
	case n.plain && isAmbiguous(n.text):
		odd().Hint = hintQuote(n.text)
	case n.plain && strings.ContainsAny(n.text[:min(1, len(n.text))], "!%&*@`|>{}[]#\"',"):
		odd().Hint = hintQuote(n.text)
	case n.plain && (strings.Contains(n.text, ": ") || strings.HasSuffix(n.text, ":")):
		odd().Hint = hintColon
	case strings.IndexFunc(n.text, isInvisible) >= 0:
		odd().Hint = hintHidden
	case t.Type == token.DoubleQuoteType: // which may have escapes
		n.text = norm.NFC.String(n.text)
	}
	return n
}

// isInvisible reports characters that a reader does not see, or that show what
// stands beside them in another order than it is.
func isInvisible(c rune) bool {
	return c != '\n' && unicode.IsControl(c) || unicode.Is(unicode.Cf, c) || c == '\u2028' || c == '\u2029'
}

// capped returns the items of a collection that are read.
func capped[T any](r *reader, items []T, path string) []T {
	if len(items) <= maxItems {
		return items
	}
	r.fault("C04", path, lastKey(path), wantItems)
	return items[:maxItems]
}

func joinPath(path, name string) string {
	if path == "" {
		return name
	}
	return path + "." + name
}

// isDecimal reports whether s is a whole number that every YAML reader takes so:
// decimal digits without a leading zero.
func isDecimal(s string) bool {
	return s == "0" || s != "" && len(s) <= 18 && s[0] != '0' && strings.Trim(s, "0123456789") == ""
}

// ambiguousWords are plain words that some edition of YAML reads as a truth value or
// as nothing.
var ambiguousWords = regexp.MustCompile(`^(?i:y|yes|n|no|on|off|true|false|null|~|=|<<)$`)

// ambiguousNumbers are plain values that some edition of YAML reads as a number, a
// time or a date: other bases, decimals, exponents, digits in groups, 15:00,
// 2026-03-01.
var ambiguousNumbers = regexp.MustCompile(`^(?:` +
	`[-+]?0b[01_]+|[-+]?0o?[0-9_]+|[-+]?0x[0-9a-fA-F_]+` +
	`|[-+]?[0-9][0-9_]*(?::[0-9]{1,2})+(?:\.[0-9_]*)?` +
	`|[-+]?(?:[0-9][0-9_]*)?\.?[0-9_]*(?:[eE][-+]?[0-9]+)?` +
	`|[-+]?\.(?i:inf|nan)` +
	`|[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}(?:(?:[Tt]|[ \t]+)[0-9].*)?` +
	`)$`)

// isAmbiguous reports whether YAML readers take the plain value s differently,
// or as something else than text.
func isAmbiguous(s string) bool {
	if s == "" {
		return false
	}
	switch c := s[0]; {
	case c >= '0' && c <= '9', c == '-', c == '+', c == '.':
		return ambiguousNumbers.MatchString(s)
	}
	return len(s) <= 5 && ambiguousWords.MatchString(s)
}
