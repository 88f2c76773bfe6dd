package source

import (
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/token"
)

// This file edits the tree of a file and writes it again. Reading methods accept a nil node.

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
	switch i := slices.IndexFunc(n.pairs, func(p pair) bool { return p.key.text == key }); {
	case i >= 0 && value == nil:
		n.pairs = slices.Delete(n.pairs, i, i+1)
	case i >= 0:
		n.pairs[i].value = value
	case value != nil:
		n.pairs = append(n.pairs, pair{&node{text: key}, value})
	}
}

// textOf returns the node of a text, or nil for "".
func textOf(s string) *node {
	if s == "" {
		return nil
	}
	return &node{text: s}
}

// putList sets a key to a list of texts, unless it has those. An empty list removes the key.
func (n *node) putList(key string, texts []string, flow bool) {
	if slices.Equal(n.get(key).texts(), texts) {
		return
	}
	list := &node{kind: listNode, flow: flow}
	for _, s := range texts {
		list.items = append(list.items, &node{text: s})
	}
	if n.put(key, list); len(texts) == 0 {
		n.put(key, nil)
	}
}

// putFlag sets a key to true, or removes it, unless it already means that.
func (n *node) putFlag(key string, on bool) {
	switch {
	case on == (n.get(key).String() == "true"):
	case on:
		n.put(key, &node{kind: boolNode, text: "true"})
	default:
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

// comments holds the comments of a file by the key or item that they stand above or after. Those at the
// end of the file stand above nil.
type comments struct{ above, after map[*node][]string }

func commentsOf(root *node, lines []string) comments {
	var starts []*node // whatever begins a line, in the order of the file
	var visit func(*node)
	visit = func(n *node) {
		if !n.isBlock() {
			return
		}
		starts = append(starts, n.items...)
		for _, p := range n.pairs {
			starts = append(starts, p.key)
			visit(p.value)
		}
	}
	visit(root)
	c := comments{map[*node][]string{}, map[*node][]string{}}
	for _, t := range lexer.Tokenize(strings.Join(lines, "\n")) {
		if t.Type != token.CommentType {
			continue
		}
		line := min(t.Position.Line, len(lines))
		text := "#" + strings.TrimRight(t.Value, " \t\n")
		next, _ := slices.BinarySearchFunc(starts, line+1, func(n *node, line int) int { return n.pos.Line - line })
		switch {
		case next > 0 && !strings.HasPrefix(strings.TrimSpace(lines[line-1]), "#"):
			c.after[starts[next-1]] = append(c.after[starts[next-1]], text)
		case next < len(starts):
			c.above[starts[next]] = append(c.above[starts[next]], text)
		default:
			c.above[nil] = append(c.above[nil], text)
		}
	}
	return c
}

// write writes a collection on lines of its own.
func (c comments) write(n *node) (f form) {
	line := func(start *node, text string) {
		f = append(append(f, c.above[start]...), strings.Join(append([]string{text}, c.after[start]...), " "))
	}
	for _, item := range n.items {
		line(item, "- "+item.inline())
	}
	for _, p := range n.pairs {
		if !p.value.isBlock() {
			line(p.key, quoted(p.key.text)+": "+p.value.inline())
			continue
		}
		line(p.key, quoted(p.key.text)+":")
		for _, inner := range c.write(p.value) {
			f = append(f, "  "+inner)
		}
	}
	return f
}

// file writes a whole file.
func (c comments) file(root *node) string {
	return strings.Join(append(c.write(root), c.above[nil]...), "\n") + "\n"
}
