package source

import (
	"bytes"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// Bounds of a file. They are checked before the parser runs, because its time is quadratic in
// the depth: 250 KB of brackets would take half a minute.
const (
	maxBytes  = 256 << 10
	maxDepth  = 16
	maxTokens = 1 << 16
)

// reader holds the state of reading one file. Its methods report a value that they cannot
// read and return a zero value, so that reading goes on and finds all faults.
type reader struct {
	file      string
	lines     []string // of the file, for hints
	positions Positions
	faults    Faults
	misspelt  []string  // paths of misspelt keys, which must not be reported as missing
	sections  []section // of this kind of file, for hints
}

// parseYAML checks and parses a file. The tree is nil if reading cannot continue; the reader's
// faults say why.
func parseYAML(file string, b []byte) (*reader, *node) {
	r := &reader{file: file, positions: make(Positions, bytes.Count(b, []byte(":")))} // about one for each key
	if len(b) > maxBytes {
		r.faultAt(Position{1, 1}, "C04", "", strconv.Itoa(len(b)>>10)+" KB", i18n.T("a file of at most 256 KB").String())
		return r, nil
	}
	text, ok := r.checkEncoding(b)
	if !ok {
		return r, nil
	}
	r.lines = strings.Split(text, "\n")
	tokens := lexer.Tokenize(text)
	if !r.checkBounds(tokens) {
		return r, nil
	}
	f, err := parseTokens(tokens)
	if err != nil {
		r.reportSyntax(err)
		return r, nil
	}
	return r, r.buildDocument(f)
}

// decodeFile reads a file whose top level is keys. It reports false if the file could not be
// parsed; the faults of the reader say why.
func decodeFile(file string, b []byte, keys mapping) (*reader, bool) {
	r, root := parseYAML(file, b)
	if root != nil {
		keys.decode(r, root, "")
	}
	return r, root != nil
}

// parseTokens runs the parser, and turns a panic in it into an error.
func parseTokens(tokens token.Tokens) (f *ast.File, err error) {
	defer func() {
		if recover() != nil {
			f, err = nil, errUnreadable
		}
	}()
	return parser.Parse(tokens, 0, parser.AllowDuplicateMapKey())
}

var errUnreadable = errors.New("unreadable")

// checkEncoding rejects invalid UTF-8 and control characters, and returns the normalised text.
func (r *reader) checkEncoding(b []byte) (string, bool) {
	if !utf8.Valid(b) {
		i := 0
		for i < len(b) {
			c, n := utf8.DecodeRune(b[i:])
			if c == utf8.RuneError && n == 1 {
				break
			}
			i += n
		}
		r.faultAt(positionAfter(string(b[:i])), "C38 encoding", "").Hint = hintEncoding
		return "", false
	}
	text := i18n.Normalise(string(b))
	if i := strings.IndexFunc(text, func(c rune) bool { return c < ' ' && c != '\n' && c != '\t' || c == 0x7f }); i >= 0 {
		r.faultAt(positionAfter(text[:i]), "C00", "", i18n.T("control character").String())
		return "", false
	}
	return text, true
}

// positionAfter returns the position that follows the text before.
func positionAfter(before string) Position {
	line := strings.LastIndexByte(before, '\n') + 1
	return Position{Line: 1 + strings.Count(before, "\n"), Col: 1 + utf8.RuneCountInString(before[line:])}
}

// checkBounds reports whether the number of tokens, the length of keys and the depth of
// nesting are within bounds.
func (r *reader) checkBounds(tokens token.Tokens) bool {
	if len(tokens) > maxTokens {
		r.faultAt(Position{1, 1}, "C04", "", strconv.Itoa(len(tokens)), i18n.T("at most 65536 words and symbols").String())
		return false
	}
	var columns []int // of the open block collections
	flow := 0
	line := 0
	nests := false
	for _, t := range tokens {
		if t.Type == token.CommentType {
			continue
		}
		if flow == 0 && (nests || t.Position.Line != line) {
			for len(columns) > 0 && columns[len(columns)-1] > t.Position.Column {
				columns = columns[:len(columns)-1]
			}
			if len(columns) == 0 || columns[len(columns)-1] < t.Position.Column {
				columns = append(columns, t.Position.Column)
			}
		}
		line = t.Position.Line
		nests = t.Type == token.SequenceEntryType || t.Type == token.MappingKeyType
		switch t.Type {
		case token.MappingStartType, token.SequenceStartType:
			flow++
		case token.MappingEndType, token.SequenceEndType:
			flow = max(flow-1, 0)
		}
		if t.Type == token.MappingValueType && t.Prev != nil && len(t.Prev.Value) > 4*maxName {
			// The parser copies a key into the path of every node below it.
			r.faultAt(position(t.Prev), "C04", "", excerpt(t.Prev.Value), wantName)
			return false
		}
		if len(columns)+flow > maxDepth {
			r.faultAt(position(t), "C04", "", t.Value, i18n.T("at most 16 levels of nesting").String())
			return false
		}
	}
	return true
}

// buildDocument checks that the file has exactly one document and returns its tree.
func (r *reader) buildDocument(f *ast.File) *node {
	var body ast.Node
	for _, d := range f.Docs {
		switch {
		case d.Body != nil && d.Body.Type() == ast.DirectiveType:
			r.faultAt(position(d.Body.GetToken()), "C38 directive", "").Hint = hintDirective
			return nil
		case body != nil && d.Start != nil:
			r.faultAt(position(d.Start), "C38 document", "").Hint = hintDocument
		case d.Body != nil:
			body = d.Body
		}
	}
	if body == nil {
		r.faultAt(Position{1, 1}, "C00", "", i18n.T("the file is empty").String())
		return nil
	}
	return r.build(body, "")
}

// reportSyntax reports an error of the parser (C00).
func (r *reader) reportSyntax(err error) {
	pos, message := Position{1, 1}, "the YAML cannot be parsed"
	var e interface {
		GetToken() *token.Token
		GetMessage() string
	}
	if errors.As(err, &e) {
		message = e.GetMessage()
		if t := e.GetToken(); t != nil {
			pos = position(t)
		}
	}
	r.faultAt(pos, "C00", "", translateSyntaxError(message)).Hint = r.syntaxHint(pos)
}

// faultAt records a fault at pos. code may include a cause, as in "C38 key". The caller may
// change the returned fault until the next one is recorded.
func (r *reader) faultAt(pos Position, code, path string, args ...string) *Fault {
	code, cause, _ := strings.Cut(code, " ")
	r.faults = append(r.faults, Fault{
		File: r.file, Line: max(pos.Line, 1), Col: max(pos.Col, 1),
		Fault: procedure.Fault{Code: code, Cause: cause, Path: path, Args: args},
	})
	return &r.faults[len(r.faults)-1]
}

// fault is like faultAt, at the position of path.
func (r *reader) fault(code, path string, args ...string) *Fault {
	return r.faultAt(r.positions.At(path), code, path, args...)
}

func position(t *token.Token) Position {
	return Position{Line: t.Position.Line, Col: t.Position.Column}
}

type nodeKind uint8

const (
	textNode  nodeKind = iota // a string, quoted or not
	intNode                   // a whole number in decimal digits
	boolNode                  // true or false
	emptyNode                 // the value of a key without one
	mapNode
	listNode
	invalidNode // unusable, and already reported
)

// node is a value in the file. It records how the value was written, for checks and hints.
type node struct {
	kind         nodeKind
	pos          Position
	text         string  // of a scalar
	plain        bool    // a scalar without quotes
	flow         bool    // a collection in { } or [ ]
	splitByComma bool    // a comma in { } ended this text early
	reported     bool    // this text has a fault
	pairs        []pair  // of a mapNode, in file order
	items        []*node // of a listNode
}

// hasKey reports whether the map has one of the keys.
func (n *node) hasKey(keys ...string) bool {
	return slices.ContainsFunc(n.pairs, func(p pair) bool { return slices.Contains(keys, p.key.text) })
}

type pair struct {
	key   *node
	value *node
}

// build converts a node of the parser. It records the position of every path, and reports
// repeated keys (C02) and forbidden features of YAML (C38).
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
	isOfficer := strings.HasSuffix(path, ".officers") && len(name) <= organisation.MaxOfficerID
	if utf8.RuneCountInString(name) > maxName && !isOfficer {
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

// buildScalar converts a value that is not a collection.
func (r *reader) buildScalar(a ast.Node, path string) *node {
	t := a.GetToken()
	n := &node{kind: textNode, pos: position(t), text: t.Value}
	invalid := func() *Fault {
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
		invalid().Hint = hintTag
		return n
	case *ast.AliasNode:
		invalid().Hint = hintAnchor
		return n
	default:
		invalid()
		return n
	}
	switch {
	case n.plain && isDecimal(n.text):
		n.kind = intNode
	case n.plain && (n.text == "true" || n.text == "false"):
		n.kind = boolNode
	case n.plain && isAmbiguous(n.text):
		invalid().Hint = hintQuote(n.text)
	case n.plain && strings.ContainsAny(n.text[:min(1, len(n.text))], "!%&*@`|>{}[]#\"',"):
		invalid().Hint = hintQuote(n.text)
	case n.plain && (strings.Contains(n.text, ": ") || strings.HasSuffix(n.text, ":")):
		invalid().Hint = hintColon
	case strings.IndexFunc(n.text, isInvisible) >= 0:
		invalid().Hint = hintHidden
	case t.Type == token.DoubleQuoteType: // escapes may have produced text that is not in NFC
		n.text = norm.NFC.String(n.text)
	}
	return n
}

// isInvisible reports whether c is invisible or changes the order in which text is displayed.
func isInvisible(c rune) bool {
	return c != '\n' && unicode.IsControl(c) || unicode.Is(unicode.Cf, c) || c == '\u2028' || c == '\u2029'
}

// capped returns the first maxItems items, and reports any excess.
func capped[T any](r *reader, items []T, path string) []T {
	if len(items) <= maxItems {
		return items
	}
	r.fault("C04", path, lastKey(path), wantItems)
	return items[:maxItems]
}

// isDecimal reports whether every YAML reader takes s for the same whole number: decimal
// digits without a leading zero.
func isDecimal(s string) bool {
	return s == "0" || s != "" && len(s) <= 18 && s[0] != '0' && strings.Trim(s, "0123456789") == ""
}

// ambiguousWords matches unquoted words that some version of YAML does not read as a string.
var ambiguousWords = regexp.MustCompile(`^(?i:y|yes|n|no|on|off|true|false|null|~|=|<<)$`)

// ambiguousNumbers matches unquoted values that some version of YAML reads as a number, a time
// or a date: other bases, decimals, exponents, grouped digits, 15:00, 2026-03-01.
var ambiguousNumbers = regexp.MustCompile(`^(?:` +
	`[-+]?0b[01_]+|[-+]?0o?[0-9_]+|[-+]?0x[0-9a-fA-F_]+` +
	`|[-+]?[0-9][0-9_]*(?::[0-9]{1,2})+(?:\.[0-9_]*)?` +
	`|[-+]?(?:[0-9][0-9_]*)?\.?[0-9_]*(?:[eE][-+]?[0-9]+)?` +
	`|[-+]?\.(?i:inf|nan)` +
	`|[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}(?:(?:[Tt]|[ \t]+)[0-9].*)?` +
	`)$`)

// isAmbiguous reports whether some YAML reader would not read the unquoted value s as a
// string.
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
