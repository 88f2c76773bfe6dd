package source

import (
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/token"
)

// This file edits the tree of a file and writes it again. Most reading methods accept a nil node.

// get returns the value of a key, or nil.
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

// members returns the items of a list, or else the node itself.
func (n *node) members() []*node {
	switch {
	case n == nil:
		return nil
	case n.kind == listNode:
		return n.items
	}
	return []*node{n}
}

// texts returns the text of each member.
func (n *node) texts() (list []string) {
	for _, item := range n.members() {
		list = append(list, item.String())
	}
	return list
}

// String returns the text of a scalar, or a collection on one line.
func (n *node) String() string {
	switch {
	case n == nil:
		return ""
	case n.kind == mapNode || n.kind == listNode:
		return n.inline()
	}
	return n.text
}

// put sets the value of a key, or removes the key if value is nil.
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

// indexOf returns the index of a key among the pairs of a map, or -1. n must not be nil.
func (n *node) indexOf(key string) int {
	return slices.IndexFunc(n.pairs, func(p pair) bool { return p.key.text == key })
}

// isTrue reports whether a key has the value true.
func (n *node) isTrue(key string) bool { return n.get(key).String() == "true" }

// textOf returns the node of a text, or nil for "".
func textOf(s string) *node {
	if s == "" {
		return nil
	}
	return &node{text: s}
}

// putList sets a key to a list of texts, unless it has those. An empty list removes the key. With flow, the
// list is written on one line, in [ ].
func (n *node) putList(key string, texts []string, flow bool) {
	if slices.Equal(n.get(key).texts(), texts) {
		return
	}
	if len(texts) == 0 {
		n.put(key, nil)
		return
	}

	list := &node{kind: listNode, flow: flow}
	for _, s := range texts {
		list.items = append(list.items, &node{text: s})
	}
	n.put(key, list)
}

// putFlag sets a key to true, or removes it, unless it already means that.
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

// inline writes a node on one line.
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

// quoted is like scalar, but also writes the empty text.
func quoted(s string) string {
	if s == "" {
		return strconv.Quote(s)
	}
	return scalar(s)
}

// isBlock reports whether a node is written on lines of its own.
func (n *node) isBlock() bool { return !n.flow && len(n.pairs)+len(n.items) > 0 }

// isLiteral reports whether a node is a text of several lines that a block after | holds exactly. Such a block takes
// its indentation from its first line, and loses the line breaks at its end.
func (n *node) isLiteral() bool {
	hasLines := n.kind == textNode && strings.Contains(n.text, "\n")
	return hasLines && n.text == strings.TrimSpace(n.text) && !strings.ContainsFunc(n.text, isInvisible)
}

// comments holds the comments of a file by the key or item that they stand above or after. Those at the
// end of the file stand above nil.
type comments struct{ above, after map[*node][]string }

// commentsOf attaches the comments in the lines of a file to the keys and items of its tree, so that each stays with
// its node when the tree is edited and written again. Those below the last node are kept under nil.
func commentsOf(root *node, lines []string) comments {
	starts := appendLineStarts(nil, root)
	compareLine := func(n *node, line int) int { return n.pos.Line - line }

	found := comments{above: map[*node][]string{}, after: map[*node][]string{}}
	for _, tok := range lexer.Tokenize(strings.Join(lines, "\n")) {
		if tok.Type != token.CommentType {
			continue
		}

		line := min(tok.Position.Line, len(lines)) // a safeguard, because the lexer's number is used as an index
		text := "#" + strings.TrimRight(tok.Value, " \t\n")
		next, _ := slices.BinarySearchFunc(starts, line+1, compareLine) // the first node below the comment
		// A comment after a value goes with the last node that starts on or before its line. There is none if next is
		// 0, as in "--- # note" at the top of a file.
		switch {
		case next > 0 && !strings.HasPrefix(strings.TrimSpace(lines[line-1]), "#"): // it follows a value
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

// appendLineStarts appends the keys and items below n that [comments.write] puts at the start of a line, in the
// order of the file.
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

// write writes a collection on lines of its own, with the comments of its keys and items.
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

// file writes a whole file.
func (c comments) file(root *node) string {
	return strings.Join(append(c.write(root), c.above[nil]...), "\n") + "\n"
}
