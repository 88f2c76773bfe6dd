package source

import (
	"bytes"
	"errors"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Bounds of a file. They are checked before the parser runs, which is quadratic
// in depth: 250 KB of brackets would cost it half a minute.
const (
	maxBytes  = 256 << 10
	maxDepth  = 16
	maxTokens = 1 << 16
)

// reader carries the reading of one file.
type reader struct {
	file      string
	lines     []string // of the file, for hints
	positions Positions
	faults    Faults
	misspelt  []string  // paths of keys that were misspelt: they are not missing
	sections  []section // of the language of the file
}

// parseYAML checks the bytes, parses them and builds the tree. The tree is nil when
// reading cannot go on; the faults say why.
func parseYAML(file string, b []byte) (*reader, *node) {
	r := &reader{file: file, positions: make(Positions, bytes.Count(b, []byte(":")))} // about one for each key
	if len(b) > maxBytes {
		r.faultAt(Position{1, 1}, "C04", "", strconv.Itoa(len(b)>>10)+" KB", "tệp nhiều nhất 256 KB | a file of at most 256 KB")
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

// parseTokens runs the parser; what it panics on is a file it cannot read.
func parseTokens(tokens token.Tokens) (f *ast.File, err error) {
	defer func() {
		if recover() != nil {
			f, err = nil, errUnreadable
		}
	}()
	return parser.Parse(tokens, 0, parser.AllowDuplicateMapKey())
}

var errUnreadable = errors.New("unreadable")

// checkEncoding checks the encoding and returns the text as it is meant.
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
		r.faultAt(positionAfter(text[:i]), "C00", "", "ký tự điều khiển | control character")
		return "", false
	}
	return text, true
}

// positionAfter is the position after the text that precedes it.
func positionAfter(before string) Position {
	line := strings.LastIndexByte(before, '\n') + 1
	return Position{Line: 1 + strings.Count(before, "\n"), Col: 1 + utf8.RuneCountInString(before[line:])}
}

// checkBounds checks size and depth over the tokens.
func (r *reader) checkBounds(tokens token.Tokens) bool {
	if len(tokens) > maxTokens {
		r.faultAt(Position{1, 1}, "C04", "", strconv.Itoa(len(tokens)), "nhiều nhất 65536 từ và dấu | at most 65536 words and marks")
		return false
	}
	var columns []int // of the block collections that are open
	flow, line, nests := 0, 0, false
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
			// The parser repeats every key in the path of what lies below it.
			r.faultAt(position(t.Prev), "C04", "", excerpt(t.Prev.Value), wantName)
			return false
		}
		if len(columns)+flow > maxDepth {
			r.faultAt(position(t), "C04", "", t.Value, "nhiều nhất 16 tầng lồng nhau | at most 16 levels of nesting")
			return false
		}
	}
	return true
}

// buildDocument checks that the file is one document and returns its tree.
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
		r.faultAt(Position{1, 1}, "C00", "", "tệp rỗng | the file is empty")
		return nil
	}
	return r.build(body, "")
}

// reportSyntax reports what the parser could not read.
func (r *reader) reportSyntax(err error) {
	pos, message := Position{1, 1}, "the parser gave up"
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

// faultAt adds a fault at a place; a hint may be put into what it returns until
// the next.
func (r *reader) faultAt(pos Position, code, path string, args ...string) *Fault {
	code, cause, _ := strings.Cut(code, " ")
	r.faults = append(r.faults, Fault{
		File: r.file, Line: max(pos.Line, 1), Col: max(pos.Col, 1),
		Fault: procedure.Fault{Code: code, Cause: cause, Path: path, Args: args},
	})
	return &r.faults[len(r.faults)-1]
}

// fault adds a fault at the place of its path.
func (r *reader) fault(code, path string, args ...string) *Fault {
	return r.faultAt(r.positions.At(path), code, path, args...)
}

func position(t *token.Token) Position {
	return Position{Line: t.Position.Line, Col: t.Position.Column}
}
