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

// Searchable holds the fields of a list item that [Search] compares with the query. For a procedure, they are its
// title, its official code such as "1.000894", and its sector of administration.
type Searchable struct{ Title, Code, Sector string }

// Search returns the items that match a user's search query, best match first. The textsOf function gives each item's
// searchable fields. Search ignores case and accents, because many people type Vietnamese without accents. An empty
// query returns all items.
//
// An item matches if its title contains the query as a phrase, or if its fields contain all the query's words in any
// order. If no item matches, Search returns the items that contain more than half of the words, and sets isPartial if
// it finds any.
//
// A procedure also matches its everyday name, such as "sao y" for a certified copy. The match is only partial if the
// procedure lacks the query's other words, which may ask for something else.
func Search[T any](items []T, query string, textsOf func(T) Searchable) (found []T, isPartial bool) {
	words := foldedWords(query)
	if len(words) == 0 {
		return items, false
	}
	phrase := strings.Join(words, "")
	official, synonyms := officialName(words)
	words = withoutFillers(words)

	type match struct {
		item          T
		score, length int
	}
	var complete, partial []match
	for _, item := range items {
		texts := textsOf(item)
		isNamed := official != "" && hasPhrase(foldedWords(texts.Title), official)
		if isNamed {
			texts.Sector += " " + synonyms
		}

		scored := match{item: item, score: texts.score(phrase, words), length: len(texts.Title)}
		switch {
		case scored.score >= len(words):
			complete = append(complete, scored)
		case isNamed, 2*scored.score > len(words):
			partial = append(partial, scored)
		}
	}

	matches := complete
	isPartial = len(complete) == 0 && len(partial) > 0
	if isPartial {
		matches = partial
	}

	// Among equal scores, put shorter titles first, because a longer title usually names a special case of a shorter
	// title.
	slices.SortStableFunc(matches, func(a, b match) int { return cmp.Or(b.score-a.score, a.length-b.length) })
	for _, m := range matches {
		found = append(found, m.item)
	}
	return found, isPartial
}

// minCodePart is the minimum length of a search word that can match part of an item's code, such as "0894" in
// "1.000894". Shorter numbers would match too many codes.
const minCodePart = 4

// score rates how well an item matches a search query; a higher score is better. The caller passes the query in two
// forms, both normalised by [foldedWords]: as one phrase without spaces, and as separate words.
//
// The item gets one point for each query word that is found in its title, sector or code. If the title contains the
// whole phrase, starting at a word, the item gets the top score of len(words)+1 instead.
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

// foldedWords splits text into words and normalises them for searching, by removing case, accents and punctuation. For
// example, "Khai tử, 1.000894" gives "khai", "tu" and "1000894".
func foldedWords(text string) (words []string) {
	separates := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",;/", r) }
	for word := range strings.FieldsFuncSeq(text, separates) {
		if folded := i18n.Fold(word); folded != "" {
			words = append(words, folded)
		}
	}
	return words
}

// withoutFillers removes "xin" and "giay", Vietnamese for "request" and "certificate", from the words of a search
// query. People often type these words when they look for a procedure, even if its official title does not contain
// them. If no other word would remain, the query is returned unchanged.
func withoutFillers(words []string) []string {
	rest := slices.DeleteFunc(slices.Clone(words), func(word string) bool { return word == "xin" || word == "giay" })
	if len(rest) == 0 {
		return words
	}
	return rest
}

// pageRows is the number of items on each page returned by [PageOf].
const pageRows = 50

// Pages holds the data for the pagination controls of a list: the range of rows shown, the total number of rows, and
// links to the neighbouring pages.
type Pages struct {
	First, Last, Total   int    // First and Last count from 1
	PreviousURL, NextURL string // such as "?page=2", or "" if there is no such page
}

// PageOf paginates items. It returns the items on the page selected by the "page" query parameter of address, and the
// data for the pagination controls. Pages are numbered from 1, and a number out of range selects the nearest page. The
// links to other pages keep the other query parameters.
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
