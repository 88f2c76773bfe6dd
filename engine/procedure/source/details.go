package source

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Details are what a list of procedures says about one, apart from its steps. A zero field changes nothing.
type Details struct {
	Code        string        // for a file that has none
	Sector, Fee string        // the keys of those names
	Documents   []string      // the titles of those that the opening takes
	From        calendar.Date // when the new version takes effect
}

// Apply returns the given version of a file in either form, with the details. If they change nothing, or the file cannot
// be read, the file stays as it is. The result has no Steps.
func (d *Details) Apply(published []byte, version int) Amendment {
	r, file := parseYAML("", published)
	if file == nil {
		return Amendment{File: published}
	}
	notes := commentsOf(file, r.lines)
	before := substanceOf(file)

	if !file.hasKey("code") {
		putLines(file, "code", []string{d.Code}, true)
	}
	if d.Sector != "" {
		putText(file, "sector", d.Sector)
	}
	if d.Fee != "" {
		putAmount(file, "fee", d.Fee)
	}
	var lost []i18n.Text
	if len(d.Documents) > 0 {
		spellOutNeeds(file, published)
		lost = putOpeningDocuments(file, d.Documents)
	}
	if substanceOf(file) == before {
		return Amendment{File: published}
	}

	putAmount(file, "version", strconv.Itoa(version))
	if legal := file.get("legal"); legal != nil && d.From != 0 {
		putText(legal, "from", d.From.String())
	}
	for _, key := range []string{"steps", annexKey} { // they stay last
		if file.hasKey(key) {
			last := file.take(key)
			file.pairs = append(file.pairs, last)
		}
	}
	return Amendment{File: []byte(notes.file(file)), IsChanged: true, Lost: lost}
}

// spellOutNeeds gives a short file without the key needs the list that it implies, to which an optional item can be
// added. file is the tree of text.
func spellOutNeeds(file *node, text []byte) {
	if file.hasKey("needs") {
		return
	}
	short := Read(text).short
	if short == nil {
		return
	}

	list := &node{kind: listNode, flow: true}
	for _, need := range short.needs {
		if declares(file, need.Name) {
			list.items = append(list.items, textOf(TableItem{Name: need.Name, IsOptional: need.Optional}.asNeed()))
		}
	}
	file.put("needs", list)
}

// declares reports whether a file has a document or a field of that name.
func declares(file *node, name string) bool {
	return file.get("documents").get(name) != nil || file.get("data").get(name) != nil
}

// putOpeningDocuments replaces the documents of the opening, and names those that it removes. A new one is optional,
// because most are conditional. One that is listed again, or that a step or a rule uses, stays as it is.
func putOpeningDocuments(file *node, titles []string) (lost []i18n.Text) {
	opening := cmp.Or(file.get("open"), file)
	documents := cmp.Or(file.get("documents"), &node{kind: mapNode})
	file.put("documents", documents)
	titleOf := func(document *node) i18n.Text { return bothLanguages(cmp.Or(document.get("title"), document)) }

	names := map[string]string{} // by title
	for _, document := range documents.pairs {
		names[tidy(titleOf(document.value).VI)] = document.key.text
	}

	// The new documents come first, so that none takes the name, and with it the files, of one that is removed.
	needs := opening.get("needs").texts()
	isListed := map[string]bool{}
	for _, title := range tidyLines(titles) {
		if names[title] == "" {
			names[title] = nameFor(title, "paper", func(name string) bool { return declares(file, name) })
			documents.put(names[title], textOf(title))
			needs = append(needs, names[title]+"?")
		}
		isListed[names[title]] = true
	}

	var kept []string
	used := wordsOfRules(file)
	for _, need := range needs {
		name := strings.TrimSuffix(need, "?")
		if !documents.hasKey(name) || isListed[name] || slices.Contains(used, name) {
			kept = append(kept, need)
			continue
		}
		lost = append(lost, i18n.T("the document «%v»", titleOf(documents.take(name).value)))
	}
	opening.putList("needs", kept, true)
	return lost
}

// wordsOfRules returns the words in the parts of a file that can refer to a document, apart from the opening's needs.
func wordsOfRules(file *node) (words []string) {
	isBreak := func(c rune) bool { return c != '_' && !unicode.IsLetter(c) && !unicode.IsDigit(c) }
	for _, part := range []*node{file.get("steps"), file.get("states"), file.get("everywhere"), file.get("open").get("when")} {
		words = append(words, strings.FieldsFunc(part.String(), isBreak)...)
	}
	return words
}
