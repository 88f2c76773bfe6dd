package source

import (
	"bytes"
	"fmt"
	"regexp"
)

var oldKey = regexp.MustCompile(`moves|clocks`)

// Stored returns the text of a procedure that was read from a database, in today's spelling. Releases up to 0.11.0
// stored files that say "clocks" for the key "timers", and "moves" for "transitions". The result has the same rules and
// texts, and keeps the same words in comments, titles and names. Stored does not modify b.
func Stored(b []byte) []byte {
	// Do not parse a file that has the words only in conditions, such as clocks.legal.overdue.
	if !bytes.Contains(b, []byte("moves")) && bytes.Count(b, []byte("clocks")) == bytes.Count(b, []byte("clocks.")) {
		return b
	}

	// Number the words, and let the parser say which of the numbers are keys.
	number := func(n int) string { return fmt.Sprintf("K%04x", n) }
	_, root := parseYAML("", replaceOldKeys(b, func(n int, _ string) string { return number(n) }))
	isStateKey := map[string]bool{}
	for _, state := range root.get("states").entries() {
		for _, p := range state.value.entries() {
			isStateKey[p.key.text] = true
		}
	}

	return replaceOldKeys(b, func(n int, word string) string {
		switch {
		case word == "clocks" && root.get(number(n)) != nil:
			return "timers"
		case word == "moves" && isStateKey[number(n)]:
			return "transitions"
		}
		return word
	})
}

// replaceOldKeys returns a copy of b in which the nth match of oldKey is replaced by with(n, match).
func replaceOldKeys(b []byte, with func(n int, word string) string) []byte {
	n := 0
	return oldKey.ReplaceAllFunc(b, func(word []byte) []byte {
		n++
		return []byte(with(n, string(word)))
	})
}
