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
	"golang.org/x/text/encoding"
	"golang.org/x/text/transform"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// Limits on the size of a YAML file. They are checked before the parser runs, because parsing time is quadratic in the
// nesting depth: 250 KB of brackets would take half a minute.
const (
	maxBytes  = 256 << 10
	maxDepth  = 16
	maxTokens = 1 << 16
)

// reader holds the state of reading one YAML file. When one of its methods meets an invalid value, it records a
// diagnostic and returns a zero value or a best guess. Reading then continues, so that all errors in the file are found
// at once.
type reader struct {
	file        string
	lines       []string // the file's text, used for hints in error messages
	positions   Positions
	diagnostics Diagnostics
	expressions []expression // the conditions and formulas, for [Parsed.CheckNew]
	misspelt    []string     // correct paths of misspelt keys, which must not also be reported as missing
	sections    []section    // the keys that each part of the file allows, for hints about misplaced keys
}

// parseYAML checks the size and encoding of the YAML text b, and parses it into a tree of nodes. The returned reader
// holds any errors. The tree is nil if an error prevents further reading. The file name is used only in diagnostics.
func parseYAML(file string, b []byte) (*reader, *node) {
	keyEstimate := bytes.Count(b, []byte(":"))
	r := &reader{file: file, positions: make(Positions, keyEstimate)}
	parsed := r.parse(b)
	if parsed == nil {
		return r, nil
	}
	return r, r.buildDocument(parsed)
}

// ParseYAML returns the syntax tree of a YAML file that has a schema of its own, such as a server's settings. It
// applies the same limits as to a procedure. It leaves duplicate keys to the caller. Any error is an [*Error].
func ParseYAML(file string, b []byte) (*ast.File, error) {
	r := &reader{file: file}
	parsed := r.parse(b)
	return parsed, r.diagnostics.Err()
}

// parse checks the size and encoding of b, and runs the YAML parser. If it records an error, it returns nil.
func (r *reader) parse(b []byte) *ast.File {
	if bytes.HasPrefix(bytes.TrimLeft(b, "\ufeff \r\n"), []byte("BEGIN:VCALENDAR")) {
		r.addErrorAt(Position{1, 1}, "C00 icalendar", "")
		return nil
	}
	if len(b) > maxBytes {
		size := strconv.Itoa(len(b)>>10) + " KB"
		r.addErrorAt(Position{1, 1}, "C04", "", size, i18n.T("a file of at most 256 KB").String())
		return nil
	}

	text, ok := r.checkEncoding(b)
	if !ok {
		return nil
	}
	r.lines = strings.Split(text, "\n")

	tokens := rejoinColons(lexer.Tokenize(text))
	if !r.checkBounds(tokens) {
		return nil
	}

	parsed, err := parseTokens(tokens)
	if err != nil {
		r.reportSyntax(err)
		return nil
	}
	return parsed
}

// rejoinColons corrects a fault of the YAML library. In a list inside braces, as in {within: [1 day cut-off 22:00]},
// the library ends a key at every colon. In YAML, a colon that no space follows is part of the text.
//
// The library also reads {to:done} as a key and its value. That is left alone, because published files may rely on it.
func rejoinColons(tokens token.Tokens) (joined token.Tokens) {
	isPlain := func(tok *token.Token) bool {
		return tok != nil && tok.Indicator == token.NotIndicator && tok.Type != token.InvalidType
	}

	var brackets []token.Type // those that are open, the innermost last
	for i := 0; i < len(tokens); i++ {
		tok := tokens[i]
		switch tok.Type {
		case token.MappingStartType, token.SequenceStartType:
			brackets = append(brackets, tok.Type)
		case token.MappingEndType, token.SequenceEndType:
			brackets = brackets[:max(len(brackets)-1, 0)]
		}

		isInList := len(brackets) > 0 && brackets[len(brackets)-1] == token.SequenceStartType
		isInText := tok.Type == token.MappingValueType && isPlain(tok.Prev) && isPlain(tok.Next) &&
			strings.TrimLeft(tok.Next.Origin, " \t\n") == tok.Next.Origin
		if !isInList || !isInText {
			joined.Add(tok)
			continue
		}

		text := joined[len(joined)-1]
		gap := text.Origin[len(strings.TrimRight(text.Origin, " ")):]
		text.Type = token.StringType
		text.Value += gap + ":" + tok.Next.Value
		text.Origin += ":" + tok.Next.Origin
		text.Next = nil
		i++
	}
	return joined
}

// decodeFile parses the YAML file b, and decodes its top-level map with the decoders in keys. The returned reader holds
// any errors. The boolean is false if the file could not be parsed, so that nothing was decoded.
func decodeFile(file string, b []byte, keys mapping) (*reader, bool) {
	r, root := parseYAML(file, b)
	if root == nil {
		return r, false
	}

	keys.decode(r, root, "")
	return r, true
}

// parseTokens runs the YAML parser on tokens. If the parser panics, parseTokens returns errUnreadable.
func parseTokens(tokens token.Tokens) (f *ast.File, err error) {
	defer func() {
		if recover() != nil {
			f = nil
			err = errUnreadable
		}
	}()
	return parser.Parse(tokens, 0, parser.AllowDuplicateMapKey()) // buildPair reports duplicate keys instead
}

var errUnreadable = errors.New("unreadable")

// checkEncoding returns the contents of the file b, normalised by [i18n.Normalise]. It records an error and returns
// false if b is not valid UTF-8 or contains a forbidden control character.
func (r *reader) checkEncoding(b []byte) (string, bool) {
	if valid, _, err := transform.Bytes(encoding.UTF8Validator, b); err != nil {
		r.addErrorAt(positionAfter(string(valid)), "C38 encoding", "").Hint = hintEncoding
		return "", false
	}

	text := i18n.Normalise(string(b))
	if i := strings.IndexFunc(text, isForbiddenControl); i >= 0 {
		r.addErrorAt(positionAfter(text[:i]), "C00", "", i18n.T("control character").String())
		return "", false
	}
	return text, true
}

// isForbiddenControl reports whether c is an ASCII control character other than a line feed or a tab.
func isForbiddenControl(c rune) bool {
	isControl := c < ' ' || c == 0x7f
	return isControl && c != '\n' && c != '\t'
}

// positionAfter returns the line and column that follow a prefix of a file. Both count from 1, and columns count runes.
// For example, the prefix "a\nbc" gives line 2, column 3.
func positionAfter(before string) Position {
	lineStart := strings.LastIndexByte(before, '\n') + 1
	return Position{Line: 1 + strings.Count(before, "\n"), Col: 1 + utf8.RuneCountInString(before[lineStart:])}
}

// checkBounds reports whether a tokenised YAML file is small enough to parse safely. It limits the number of tokens,
// the length of keys and the nesting depth, and records an error for the first limit that is exceeded. Because it runs
// before the parser, it derives the depth from indentation and brackets.
func (r *reader) checkBounds(tokens token.Tokens) bool {
	if len(tokens) > maxTokens {
		count := strconv.Itoa(len(tokens))
		r.addErrorAt(Position{1, 1}, "C04", "", count, i18n.T("at most 65536 words and symbols").String())
		return false
	}

	var indents []int // the starting columns of the indented blocks that are still open
	openBrackets := 0
	previousLine := 0
	afterIndicator := false // the previous token is "-" or "?", after which a block may begin on the same line
	for _, tok := range tokens {
		// Skip comments, because their indentation neither opens nor closes a block.
		if tok.Type == token.CommentType {
			continue
		}

		// Inside brackets, indentation has no meaning.
		mayBeginBlock := afterIndicator || tok.Position.Line != previousLine
		if openBrackets == 0 && mayBeginBlock {
			indents = indentTo(indents, tok.Position.Column)
		}
		previousLine = tok.Position.Line
		afterIndicator = tok.Type == token.SequenceEntryType || tok.Type == token.MappingKeyType

		switch tok.Type {
		case token.MappingStartType, token.SequenceStartType:
			openBrackets++
		case token.MappingEndType, token.SequenceEndType:
			// A stray closing bracket must not make room for deeper nesting later.
			openBrackets = max(openBrackets-1, 0)
		}

		// Limit the length of keys, because the parser copies a key into the path of every node below it. This is a
		// loose limit in bytes; buildPair checks the exact limit. The first token has no Prev.
		followsKey := tok.Type == token.MappingValueType && tok.Prev != nil
		if followsKey && len(tok.Prev.Value) > utf8.UTFMax*maxName {
			r.addErrorAt(position(tok.Prev), "C04", "", excerpt(tok.Prev.Value), wantName)
			return false
		}
		if len(indents)+openBrackets > maxDepth {
			r.addErrorAt(position(tok), "C04", "", tok.Value, i18n.T("at most 16 levels of nesting").String())
			return false
		}
	}
	return true
}

// indentTo tracks how deeply YAML blocks are nested. The slice is a stack that holds the starting column of each open
// block. Given the column of the next token, indentTo pops the blocks that are indented further, and pushes that column
// unless it is already on top. The length of the returned stack is the nesting depth.
func indentTo(indents []int, column int) []int {
	for len(indents) > 0 && indents[len(indents)-1] > column {
		indents = indents[:len(indents)-1]
	}
	if len(indents) == 0 || indents[len(indents)-1] < column {
		indents = append(indents, column)
	}
	return indents
}

// buildDocument converts the YAML parser's output f into a tree of nodes. It records an error and returns nil if the
// file is empty or has a directive such as %YAML. A second YAML document is also an error, but the first document is
// still returned, so that its errors are found too.
func (r *reader) buildDocument(f *ast.File) *node {
	var body ast.Node
	for _, doc := range f.Docs {
		switch {
		case doc.Body != nil && doc.Body.Type() == ast.DirectiveType:
			// Stop here, because a directive can change how the rest of the file is read.
			r.addErrorAt(position(doc.Body.GetToken()), "C38 directive", "").Hint = hintDirective
			return nil
		case body != nil && doc.Start != nil:
			r.addErrorAt(position(doc.Start), "C38 document", "").Hint = hintDocument
		case body != nil && doc.Body != nil: // after "...", a document needs no "---"
			r.addErrorAt(position(doc.Body.GetToken()), "C38 document", "").Hint = hintDocument
		case doc.Body != nil: // the first document with content; a document of only comments has no body
			body = doc.Body
		}
	}

	if body == nil {
		r.addErrorAt(Position{1, 1}, "C00", "", i18n.T("the file is empty").String())
		return nil
	}
	return r.build(body, "")
}

// reportSyntax records err, an error from the YAML parser, as a diagnostic (C00) with a translated message and a hint.
// If err has no position, the start of the file is used.
func (r *reader) reportSyntax(err error) {
	// The parser takes a no-break space for a letter, and so fails in ways that say nothing about it.
	for i, line := range r.lines {
		if start := noBreakInSyntax.FindString(line); start != "" {
			at := Position{i + 1, utf8.RuneCountInString(start)}
			r.addErrorAt(at, "C00", "", excerpt(strings.TrimSpace(line))).Hint = hintNoBreak
			return
		}
	}

	pos := Position{1, 1}
	message := "the YAML cannot be parsed"

	var syntaxErr interface {
		GetToken() *token.Token
		GetMessage() string
	}
	if errors.As(err, &syntaxErr) {
		message = syntaxErr.GetMessage()
		if tok := syntaxErr.GetToken(); tok != nil {
			pos = position(tok)
		}
	}

	r.addErrorAt(pos, "C00", "", translateSyntaxError(message)).Hint = r.syntaxHint(pos)
}

// addErrorAt records an error at pos, and returns it so that the caller can add details such as a hint. The pointer is
// valid only until the next error is recorded.
//
// The code selects the message, and args fill in its placeholders. A second word in code, as in "C38 key", becomes the
// error's Cause. path names the offending YAML key, such as "states.sign.owner".
func (r *reader) addErrorAt(pos Position, code, path string, args ...string) *Diagnostic {
	code, cause, _ := strings.Cut(code, " ")
	r.diagnostics = append(r.diagnostics, Diagnostic{
		File: r.file, Line: max(pos.Line, 1), Col: max(pos.Col, 1),
		Diagnostic: r.withCause(procedure.Diagnostic{Code: code, Cause: cause, Path: path, Args: args}),
	})
	return &r.diagnostics[len(r.diagnostics)-1]
}

// withCause makes an error C04 say whether the value is missing or invalid, which only the file can tell. Any other
// diagnostic is returned unchanged.
func (r *reader) withCause(f procedure.Diagnostic) procedure.Diagnostic {
	if f.Code != "C04" || f.Cause != "" || len(f.Args) == 0 {
		return f
	}

	// An error about a missing key quotes that key. Any other error may have a path that only the compiler knows.
	_, isWritten := r.positions[f.Path]
	f.Cause = "invalid"
	if !isWritten && strings.HasSuffix("."+f.Path, "."+f.Args[0]) {
		f.Cause = "missing"
	}
	return f
}

// addError is like [reader.addErrorAt], but looks up the position of the YAML key at path.
func (r *reader) addError(code, path string, args ...string) *Diagnostic {
	return r.addErrorAt(r.positions.At(path), code, path, args...)
}

func position(t *token.Token) Position {
	return Position{Line: t.Position.Line, Col: t.Position.Column}
}

type nodeKind uint8

const (
	textNode   nodeKind = iota // a string, quoted or not
	intNode                    // a whole number in decimal digits
	numberNode                 // a number with a sign or a fraction, allowed only as a field's min or max
	boolNode                   // true or false
	emptyNode                  // the missing value of a key, as in "title:"
	mapNode
	listNode
	invalidNode // an invalid value, for which an error has already been recorded
)

// node is a value in a parsed YAML file: a scalar, a map or a list. It also records how the value was written, so that
// error messages can point out mistakes such as missing quotes.
type node struct {
	kind         nodeKind
	pos          Position
	text         string  // the value of a scalar
	plain        bool    // whether a scalar is written without quotes
	flow         bool    // whether a map or list is written in braces or brackets
	splitByComma bool    // whether a comma inside braces cut this text short
	reported     bool    // whether an error has been recorded for this text
	pairs        []pair  // the entries of a mapNode, in file order
	items        []*node // the items of a listNode
}

// hasKey reports whether the YAML map n has at least one of the given keys. n must not be nil.
func (n *node) hasKey(keys ...string) bool {
	return slices.ContainsFunc(n.pairs, func(p pair) bool { return slices.Contains(keys, p.key.text) })
}

type pair struct {
	key   *node
	value *node
}

// build recursively converts a value from the YAML library's syntax tree into a [node]. The path says where the value
// is in the file. build stores the position of every key and list item in r.positions. It records errors for duplicate
// keys and for forbidden YAML features, such as anchors.
func (r *reader) build(parsed ast.Node, path string) *node {
	switch parsed := parsed.(type) {
	case *ast.MappingNode:
		n := &node{kind: mapNode, pos: position(parsed.GetToken()), flow: parsed.IsFlowStyle}
		for _, entry := range r.capped(parsed.Values, path) {
			r.buildPair(n, entry, path)
		}
		return n
	case *ast.MappingValueNode: // a safeguard: the parser wraps even a single pair in a MappingNode
		n := &node{kind: mapNode, pos: position(parsed.GetToken())}
		r.buildPair(n, parsed, path)
		return n
	case *ast.SequenceNode:
		return r.buildList(parsed, path)
	case *ast.AnchorNode:
		r.addErrorAt(position(parsed.GetToken()), "C38 anchor", path).Hint = hintAnchor
		// Still read the anchored value, so that its own errors are found too.
		return r.build(parsed.Value, path)
	case nil: // a safeguard for buildScalar, which needs a token; a key without a value arrives as a NullNode
		return &node{kind: emptyNode, pos: r.positions.At(path)}
	}
	return r.buildScalar(parsed, path)
}

// buildList converts a list from the YAML library's syntax tree into a [node], and stores the position of each item in
// r.positions.
func (r *reader) buildList(parsed *ast.SequenceNode, path string) *node {
	list := &node{kind: listNode, pos: position(parsed.GetToken()), flow: parsed.IsFlowStyle}
	for i, value := range r.capped(parsed.Values, path) {
		at := indexPath(path, i)
		if tok := value.GetToken(); tok != nil {
			r.positions[at] = position(tok)
		}

		// A map without braces begins at its first key.
		item := r.build(value, at)
		if item.kind == mapNode && len(item.pairs) > 0 && !item.flow {
			item.pos = item.pairs[0].key.pos
			r.positions[at] = item.pos
		}
		list.items = append(list.items, item)
	}
	return list
}

// buildPair converts one key and its value from the YAML library's syntax tree, and appends them to the parent map. The
// path says where that map is in the file.
//
// A duplicate key, a complex key ("? key") or a merge key ("<<") is recorded as an error and skipped. A key that is too
// long is recorded as an error and truncated.
func (r *reader) buildPair(parent *node, entry *ast.MappingValueNode, path string) {
	keyToken := entry.Key.GetToken()
	if complexKey, ok := entry.Key.(*ast.MappingKeyNode); ok { // written "? key"
		r.addErrorAt(position(complexKey.GetToken()), "C38 key", path).Hint = hintKey
		return
	}
	// A merge key copies the entries of an anchor, so report it as an anchor.
	if entry.Key.IsMergeKey() {
		r.addErrorAt(position(keyToken), "C38 anchor", path).Hint = hintAnchor
		return
	}

	name := keyToken.Value
	if strings.Contains(name, noBreakSpace) {
		r.addErrorAt(position(keyToken), "C38 key", path).Hint = hintNoBreak
		return
	}

	// Officer IDs have their own limit, and may be longer than other names.
	isOfficerID := strings.HasSuffix(path, ".officers") && len(name) <= organisation.MaxOfficerID
	if utf8.RuneCountInString(name) > maxName && !isOfficerID {
		name = excerpt(string([]rune(name)[:maxName]))
		r.addErrorAt(position(keyToken), "C04", joinPath(path, name), name, wantName)
	}

	at := joinPath(path, name)
	// Keep the position of the first of two duplicate keys, because the first value is the one that is kept.
	if _, known := r.positions[at]; !known {
		r.positions[at] = position(keyToken)
	}

	key := r.buildScalar(entry.Key, at)
	key.text = name
	if parent.hasKey(name) {
		r.addErrorAt(key.pos, "C02", at, excerpt(name))
		return
	}
	parent.pairs = append(parent.pairs, pair{key, r.build(entry.Value, at)})
}

// buildScalar converts a value other than a map or list from the YAML library's syntax tree into a [node]. It ignores
// whether the library saw a string, a number or a boolean, because YAML parsers disagree about that.
// [reader.classifyScalar] determines the type from the text instead.
func (r *reader) buildScalar(parsed ast.Node, path string) *node {
	tok := parsed.GetToken()
	value := &node{kind: textNode, pos: position(tok), text: tok.Value}

	switch parsed := parsed.(type) {
	case *ast.StringNode:
		value.text = parsed.Value
		value.plain = tok.Type == token.StringType // a quoted text has a token of another type
	case *ast.LiteralNode:
		// Drop the final line breaks of a block written with | or >, because they are not part of the author's text.
		value.text = strings.TrimRight(parsed.Value.Value, "\n")
	case *ast.NullNode:
		if tok.Type == token.ImplicitNullType { // nothing is written, not even null or ~
			value.kind = emptyNode
			value.text = ""
			return value
		}
		value.plain = true // a written null or ~, which classifyScalar rejects as ambiguous
	case *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode, *ast.InfinityNode, *ast.NanNode:
		value.plain = true
	// Reject tags and aliases, because the engine would read something other than what a reviewer of the file sees.
	case *ast.TagNode:
		r.rejectScalar(value, path).Hint = hintTag
		return value
	case *ast.AliasNode:
		r.rejectScalar(value, path).Hint = hintAnchor
		return value
	default: // such as a key with an anchor
		r.rejectScalar(value, path)
		return value
	}

	r.classifyScalar(value, tok, path)
	if key := lastKey(path); key == "when" || key == "computed" {
		r.expressions = append(r.expressions, expression{path, value.text})
	}
	return value
}

// classifyScalar sets the kind of the YAML scalar n, whose token is tok. An unquoted value becomes a number or a
// boolean only if it is unambiguous, such as 12 or true. An unquoted value on which YAML parsers disagree, such as yes
// or 15:00, is recorded as an error. So is any text that contains an invisible character.
func (r *reader) classifyScalar(n *node, tok *token.Token, path string) {
	const yamlIndicators = "!%&*@`|>{}[]#\"',"
	firstByte := n.text[:min(1, len(n.text))]

	switch {
	case n.plain && isDecimal(n.text):
		n.kind = intNode
	// Other numbers, such as 1.5, are allowed only as the minimum or maximum of a data field.
	case n.plain && isBound(path) && plainNumber.MatchString(n.text):
		n.kind = numberNode
	case n.plain && plainDate.MatchString(n.text): // a date means the same to every parser that recognises it
	case n.plain && (n.text == "true" || n.text == "false"):
		n.kind = boolNode
	case n.plain && isAmbiguous(n.text):
		r.rejectScalar(n, path).Hint = hintQuote(n.text)
	// YAML forbids an unquoted text that begins with a special character, or has a colon before a space or at its end.
	// Our parser accepts some such texts, as in {title: Step 1: sign}, so reject them here as other parsers would.
	case n.plain && strings.ContainsAny(firstByte, yamlIndicators):
		r.rejectScalar(n, path).Hint = hintQuote(n.text)
	case n.plain && (strings.Contains(n.text, ": ") || strings.HasSuffix(n.text, ":")):
		r.rejectScalar(n, path).Hint = hintColon
	case strings.ContainsFunc(n.text, isInvisible):
		// Reject this even in quotes, because a reviewer would see a different text from the one that the engine reads.
		r.rejectScalar(n, path).Hint = hintHidden
	case tok.Type == token.DoubleQuoteType:
		// Normalise again, because checkEncoding did not see the characters that escape sequences produce. Otherwise
		// two texts that look the same could differ in their bytes.
		n.text = norm.NFC.String(n.text)
	}
}

// rejectScalar marks n as invalid, and records an error at path for unsupported or ambiguous YAML (C38). It returns the
// error so that the caller can add a hint.
func (r *reader) rejectScalar(n *node, path string) *Diagnostic {
	n.kind = invalidNode
	return r.addError("C38", path)
}

// isInvisible reports whether c is invisible or changes the order in which text is displayed.
func isInvisible(c rune) bool {
	isControl := c != '\n' && unicode.IsControl(c)
	isLineOrParagraphSeparator := c == '\u2028' || c == '\u2029'
	return isControl || isLineOrParagraphSeparator || unicode.Is(unicode.Cf, c)
}

// capped returns items, cut to at most maxItems elements. If it drops any, it records an error at path.
func (r *reader) capped[T any](items []T, path string) []T {
	if len(items) <= maxItems {
		return items
	}
	r.addError("C04", path, lastKey(path), wantItems)
	return items[:maxItems]
}

// isDecimal reports whether s is an integer that all YAML parsers read the same way: 1 to 18 decimal digits, with no
// sign and no leading zero.
func isDecimal(s string) bool {
	const maxDigits = 18 // so that the number fits in an int64
	if s == "" || len(s) > maxDigits {
		return false
	}

	hasLeadingZero := s[0] == '0' && s != "0"
	return !hasLeadingZero && strings.Trim(s, "0123456789") == ""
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

// isAmbiguous reports whether some YAML parser would read s, if unquoted, as something other than a string. Examples
// are no, 15:00 and 2026-03-01.
func isAmbiguous(s string) bool {
	if s == "" {
		return false
	}

	// Check the first byte and the length first, so that most texts need neither regular expression.
	switch c := s[0]; {
	case c >= '0' && c <= '9', c == '-', c == '+', c == '.':
		return ambiguousNumbers.MatchString(s)
	}
	return len(s) <= len("false") && ambiguousWords.MatchString(s)
}
