package web

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/motcua/motcua/engine/i18n"
)

// Searchable holds the texts by which an item of a list is found.
type Searchable struct{ Title, Code, Sector string }

// Search returns the items that match a query, the best first. It ignores case and accents, because many people type
// Vietnamese without them. An item matches if it has the query as a phrase, or all its words in any order. If none
// does, Search returns those that have most of the words, and sets isPartial. An empty query returns items itself.
func Search[T any](items []T, query string, textsOf func(T) Searchable) (found []T, isPartial bool) {
	words := foldedWords(query)
	if len(words) == 0 {
		return items, false
	}
	phrase := strings.Join(words, "")
	words = withoutFillers(words)

	type match struct {
		item          T
		score, length int
	}
	var complete, partial []match
	for _, item := range items {
		texts := textsOf(item)
		scored := match{item: item, score: texts.score(phrase, words), length: len(texts.Title)}
		switch {
		case scored.score >= len(words):
			complete = append(complete, scored)
		case 2*scored.score > len(words):
			partial = append(partial, scored)
		}
	}

	matches := complete
	isPartial = len(complete) == 0 && len(partial) > 0
	if isPartial {
		matches = partial
	}

	// A longer title is usually a special case of a shorter one.
	slices.SortStableFunc(matches, func(a, b match) int { return cmp.Or(b.score-a.score, a.length-b.length) })
	for _, m := range matches {
		found = append(found, m.item)
	}
	return found, isPartial
}

// minCodePart is the length from which a part of a code counts. A shorter number occurs in too many codes.
const minCodePart = 4

// score returns how many of the words the texts have, or one more than all if the title has the phrase.
func (s Searchable) score(phrase string, words []string) int {
	title := foldedWords(s.Title)
	for i := range title {
		if strings.HasPrefix(strings.Join(title[i:], ""), phrase) {
			return len(words) + 1
		}
	}

	known := slices.Concat(title, foldedWords(s.Sector))
	code := i18n.Fold(s.Code)
	count := 0
	for _, word := range words {
		isInCode := word == code || (len(word) >= minCodePart && strings.Contains(code, word))
		if isInCode || slices.Contains(known, word) {
			count++
		}
	}
	return count
}

// foldedWords returns the words of a text, folded. A code such as 1.000894 is one word.
func foldedWords(text string) (words []string) {
	separates := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",;/", r) }
	for word := range strings.FieldsFuncSeq(text, separates) {
		if folded := i18n.Fold(word); folded != "" {
			words = append(words, folded)
		}
	}
	return words
}

// withoutFillers drops "xin" (ask for) and "giấy" (paper), unless nothing else is left. People ask for the paper that
// they want, whereas a title names the act that leads to it.
func withoutFillers(words []string) []string {
	rest := slices.DeleteFunc(slices.Clone(words), func(word string) bool { return word == "xin" || word == "giay" })
	if len(rest) == 0 {
		return words
	}
	return rest
}

// pageRows is how many procedures a list shows at a time.
const pageRows = 50

// Pages says which rows of a list are shown, and leads to the others.
type Pages struct {
	First, Last, Total   int    // rows count from 1
	PreviousURL, NextURL string // relative to the page, or "" if there are no such rows
}

// PageOf returns the rows that the parameter "page" of an address asks for. A number out of range gives the nearest
// page. The links keep the other parameters.
func PageOf[T any](items []T, address *url.URL) ([]T, Pages) {
	params := address.Query()
	number, _ := strconv.Atoi(params.Get("page")) // anything but a number means the first page
	count := (len(items) + pageRows - 1) / pageRows
	number = max(1, min(number, count))

	linkTo := func(other int) string {
		if other < 1 || other > count {
			return ""
		}
		params.Set("page", strconv.Itoa(other))
		return "?" + params.Encode()
	}

	pages := Pages{
		First:       (number-1)*pageRows + 1,
		Last:        min(number*pageRows, len(items)),
		Total:       len(items),
		PreviousURL: linkTo(number - 1),
		NextURL:     linkTo(number + 1),
	}
	return items[pages.First-1 : pages.Last], pages
}
