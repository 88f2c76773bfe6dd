package source

import (
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/token"
)

// This file edits a parsed YAML tree and formats it as text again, keeping its comments. Most methods that only read
// accept a nil node.

// get returns the value of key in the YAML map n. It returns nil if n is nil or has no such key.
func (n *node) get(key string) *node {
	for _, p := range n.entries() {
		if p.key.text == key {
			return p.value
		}
	}
	return nil
}

func (n *node) entries() []pair {
	if n == nil {
		return nil
	}
	return n.pairs
}

// members returns the items of n if n is a YAML list, and otherwise n as the only item. It returns nil if n is nil.
func (n *node) members() []*node {
	switch {
	case n == nil:
		return nil
	case n.kind == listNode:
		return n.items
	}
	return []*node{n}
}

// texts returns the items of the YAML list n as strings. A value that is not a list gives one string, and a nil n gives
// nil.
func (n *node) texts() (list []string) {
	for _, item := range n.members() {
		list = append(list, item.String())
	}
	return list
}

// String returns the text of a YAML scalar, or a map or list formatted on one line. It returns "" if n is nil.
func (n *node) String() string {
	switch {
	case n == nil:
		return ""
	case n.kind == mapNode || n.kind == listNode:
		return n.inline()
	}
	return n.text
}

// put sets key to value in the YAML map n, appending the key if it is new. A nil value removes the key.
func (n *node) put(key string, value *node) {
	i := n.indexOf(key)
	switch {
	case i >= 0 && value == nil:
		n.pairs = slices.Delete(n.pairs, i, i+1)
	case i >= 0:
		n.pairs[i].value = value
	case value != nil:
		n.pairs = append(n.pairs, pair{&node{text: key}, value})
	}
}

// indexOf returns the index of key in n.pairs, or -1. n must not be nil.
func (n *node) indexOf(key string) int {
	return slices.IndexFunc(n.pairs, func(p pair) bool { return p.key.text == key })
}

func (n *node) isTrue(key string) bool { return n.get(key).String() == "true" }

// textOf returns a YAML string node for s. It returns nil if s is empty, so that passing the result to [node.put]
// removes the key.
func textOf(s string) *node {
	if s == "" {
		return nil
	}
	return &node{text: s}
}

// putList sets key in the YAML map n to a list of texts, or removes key if texts is empty. If the key already has the
// same items, it is left untouched. If flow is true, the list is written on one line, in brackets.
func (n *node) putList(key string, texts []string, flow bool) {
	if slices.Equal(n.get(key).texts(), texts) {
		return
	}
	if len(texts) == 0 {
		n.put(key, nil)
		return
	}

	list := &node{kind: listNode, flow: flow}
	old := n.get(key).members()
	for _, s := range texts {
		item := &node{text: s}
		if i := slices.IndexFunc(old, func(o *node) bool { return o.text == s }); i >= 0 {
			item = old[i] // comments belong to the node
		}
		list.items = append(list.items, item)
	}
	n.put(key, list)
}

// putFlag stores a boolean in the YAML map n. True is written as "key: true", and false by removing the key. An
// existing "key: false" is kept when false is stored.
func (n *node) putFlag(key string, on bool) {
	if on == n.isTrue(key) {
		return
	}

	if on {
		n.put(key, &node{kind: boolNode, text: "true"})
	} else {
		n.put(key, nil)
	}
}

// inline formats n as YAML on one line, with braces for maps and brackets for lists.
func (n *node) inline() string {
	var parts []string
	switch n.kind {
	case mapNode:
		for _, p := range n.pairs {
			parts = append(parts, quoted(p.key.text)+": "+p.value.inline())
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case listNode:
		for _, item := range n.items {
			parts = append(parts, item.inline())
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case textNode:
		return quoted(n.text)
	}
	return n.text
}

// quoted formats s as a YAML string, in quotes if necessary. Unlike [scalar], it writes an empty string as a pair of
// quotes.
func quoted(s string) string {
	if s == "" {
		return strconv.Quote(s)
	}
	return scalar(s)
}

// isBlock reports whether n is a non-empty YAML map or list that is written with one entry per line, and not in braces
// or brackets.
func (n *node) isBlock() bool { return !n.flow && len(n.pairs)+len(n.items) > 0 }

// isLiteral reports whether n is a multi-line string that can be written as a YAML literal block ("|") and read back
// unchanged. The string must have no invisible characters. It must also have no white space at either end, because a
// block takes its indentation from its first line and loses its final line breaks.
func (n *node) isLiteral() bool {
	hasLines := n.kind == textNode && strings.Contains(n.text, "\n")
	return hasLines && n.text == strings.TrimSpace(n.text) && !strings.ContainsFunc(n.text, isInvisible)
}

// comments holds the comments of a YAML file, indexed by the key or list item that they belong to. For a node n,
// above[n] holds the comments on the lines before it, and after[n] holds its end-of-line comments. Comments at the end
// of the file are in above[nil].
type comments struct{ above, after map[*node][]string }

// commentsOf finds the comments in a YAML file, and attaches each to a key or list item. A comment then stays with its
// node when the tree is edited and written out again. root is the parsed file, and lines is its text.
func commentsOf(root *node, lines []string) comments {
	starts := appendLineStarts(nil, root)
	compareLine := func(n *node, line int) int { return n.pos.Line - line }

	found := comments{above: map[*node][]string{}, after: map[*node][]string{}}
	for _, tok := range lexer.Tokenize(strings.Join(lines, "\n")) {
		if tok.Type != token.CommentType {
			continue
		}

		line := min(tok.Position.Line, len(lines)) // a safeguard, because the lexer's line number is used as an index
		text := "#" + strings.TrimRight(tok.Value, " \t\n")
		next, _ := slices.BinarySearchFunc(starts, line+1, compareLine) // the first node below the comment
		// A comment after a value belongs to the last node that starts on or before its line. There is no such node if
		// next is 0, as with "--- # note" at the top of a file.
		switch {
		case next > 0 && !strings.HasPrefix(strings.TrimSpace(lines[line-1]), "#"): // the comment follows a value
			owner := starts[next-1]
			found.after[owner] = append(found.after[owner], text)
		case next < len(starts):
			owner := starts[next]
			found.above[owner] = append(found.above[owner], text)
		default:
			found.above[nil] = append(found.above[nil], text)
		}
	}
	return found
}

// appendLineStarts appends to the given slice every key and list item of the YAML tree n that begins a line when the
// tree is written out. They are appended in file order. Only these nodes can have comments attached.
func appendLineStarts(starts []*node, n *node) []*node {
	if !n.isBlock() {
		return starts
	}

	starts = append(starts, n.items...)
	for _, p := range n.pairs {
		starts = append(starts, p.key)
		starts = appendLineStarts(starts, p.value)
	}
	return starts
}

// write formats the YAML map or list n with one entry per line, and returns the lines. Each entry is written together
// with its comments from the original file.
func (c comments) write(n *node) form {
	var lines form
	writeLine := func(start *node, text string) {
		lines = append(lines, c.above[start]...)
		parts := append([]string{text}, c.after[start]...)
		lines = append(lines, strings.Join(parts, " "))
	}

	for _, item := range n.items {
		writeLine(item, "- "+item.inline())
	}

	for _, p := range n.pairs {
		if p.value.isLiteral() {
			writeLine(p.key, quoted(p.key.text)+": |")
			for line := range strings.SplitSeq(p.value.text, "\n") {
				lines = append(lines, "  "+line)
			}
			continue
		}
		if !p.value.isBlock() {
			writeLine(p.key, quoted(p.key.text)+": "+p.value.inline())
			continue
		}

		writeLine(p.key, quoted(p.key.text)+":")
		for _, inner := range c.write(p.value) {
			lines = append(lines, "  "+inner)
		}
	}
	return lines
}

// file formats the tree root as a complete YAML file, including the comments in c.
func (c comments) file(root *node) string {
	return strings.Join(append(c.write(root), c.above[nil]...), "\n") + "\n"
}
