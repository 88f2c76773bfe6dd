package source

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Details holds general information about a procedure, such as its fee and documents, but not its steps. The
// information is imported from one row of an official list of procedures. [Details.Apply] writes the non-zero fields
// into a procedure file.
type Details struct {
	Code        string        // the national procedure code; used only if the file has none
	Sector, Fee string        // the values for the keys "sector" and "fee"
	Documents   []string      // the titles of the application's documents; the suffix "(bắt buộc)" means required
	Decision    string        // the official decision to cite; used only if another detail changes the file
	From        calendar.Date // the date on which the new version takes effect

	// OwnsDocuments says that the file's documents came from an earlier import, and were not written by hand. Apply
	// then makes a required document optional if Documents no longer marks it as required.
	OwnsDocuments bool
}

// Apply writes the details into the text of a published procedure file, and gives the result the specified version
// number. If the details change nothing, or the file cannot be parsed, the file is returned unchanged and IsChanged is
// false. The result's Steps field is always nil.
func (d *Details) Apply(published []byte, version int) Amendment {
	r, file := parseYAML("", published)
	if file == nil {
		return Amendment{File: published}
	}
	notes := commentsOf(file, r.lines)
	before := comparableContent(file)

	if !file.hasKey("code") {
		putLines(file, "code", []string{d.Code}, true)
	}
	if d.Sector != "" {
		putText(file, "sector", d.Sector)
	}
	var lost []i18n.Text
	if d.Fee != "" {
		oldFee := bothLanguages(file.get("fee"))
		putFee(file, d.Fee)
		lost = dropFeeFormula(file, oldFee)
	}
	if len(d.Documents) > 0 {
		spellOutNeeds(file, published)
		lost = append(lost, d.putOpeningDocuments(file)...)
	}
	if comparableContent(file) == before {
		return Amendment{File: published}
	}

	putAmount(file, "version", strconv.Itoa(version))
	if d.Decision != "" && i18n.Fold(d.Decision) != i18n.Fold(file.get("legal").get("decision").String()) {
		legal, draft := &node{kind: mapNode}, &node{kind: mapNode}
		putText(legal, "decision", d.Decision)
		draft.put("legal", legal)
		amendLegal(file, nil, draft) // this also removes the old decision's validity dates
	}
	if legal := file.get("legal"); legal != nil && d.From != 0 {
		putText(legal, "from", d.From.String())
	}
	for _, key := range []string{"steps", annexKey} { // keep these keys at the end of the file
		if file.hasKey(key) {
			last := file.take(key)
			file.pairs = append(file.pairs, last)
		}
	}
	return Amendment{File: []byte(notes.file(file)), IsChanged: true, Lost: lost}
}

// spellOutNeeds adds the top-level key "needs" to a procedure file, if it is missing. That key lists the documents and
// fields for opening a case. Without it, a default list applies, in which any new item would be required. spellOutNeeds
// writes out that default, so that the caller can add optional items.
//
// The file parameter is the parsed tree to modify, and text is its source. Only the short form of a procedure (a list
// of steps) has this key, so any other file is left unchanged.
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

// declares reports whether a parsed procedure file declares a document or field with the given name.
func declares(file *node, name string) bool {
	return file.get("documents").get(name) != nil || file.get("data").get(name) != nil
}

// requiredMark matches the suffix "(bắt buộc)", Vietnamese for "required", at the end of an imported document's title.
//
//i18n:keep stored
var requiredMark = regexp.MustCompile(`(?i) ?\( ?bắt buộc ?\)[ .,;]*$`)

// cutRequiredMark removes the suffix "(bắt buộc)", Vietnamese for "required", from a document's title, and reports
// whether it did so. The line must already have been normalised by [tidy].
func cutRequiredMark(line string) (title string, isRequired bool) {
	title = cmp.Or(requiredMark.ReplaceAllString(line, ""), line)
	return title, title != line
}

// putOpeningDocuments updates a procedure file so that the documents requested when a case is opened match d.Documents,
// a list of titles. It returns a description of each document that it removes or makes optional.
//
// A new document is optional unless its title ends in "(bắt buộc)", Vietnamese for "required". A document that is
// missing from d.Documents is kept if a step or a condition still uses it.
func (d *Details) putOpeningDocuments(file *node) (lost []i18n.Text) {
	opening := cmp.Or(file.get("open"), file)
	documents := cmp.Or(file.get("documents"), &node{kind: mapNode})
	file.put("documents", documents)
	titleOf := func(document *node) i18n.Text { return bothLanguages(cmp.Or(document.get("title"), document)) }

	names := map[string]string{} // maps each document's title to its name
	for _, document := range documents.pairs {
		// Compare titles without the mark "(bắt buộc)", as for the lines below.
		title, _ := cutRequiredMark(tidy(titleOf(document.value).VI))
		names[title] = document.key.text
	}

	// Name the new documents before removing any, because otherwise a new document could inherit a removed document's
	// name and its uploaded files.
	needs := opening.get("needs").texts()
	isListed := map[string]bool{}
	isRequired := map[string]bool{}
	for _, line := range tidyLines(d.Documents) {
		title, isMarked := cutRequiredMark(line)
		if names[title] == "" {
			names[title] = nameFor(title, "paper", func(name string) bool { return declares(file, name) })
			documents.put(names[title], textOf(title))
			needs = append(needs, names[title]+"?")
		}
		isListed[names[title]] = true
		isRequired[names[title]] = isRequired[names[title]] || isMarked
	}

	var kept []string
	used := wordsOfRules(file)
	for _, need := range needs {
		name, wasOptional := strings.CutSuffix(need, "?")
		switch {
		case isRequired[name]:
			kept = append(kept, name)
		case isListed[name] && d.OwnsDocuments && !wasOptional:
			kept = append(kept, name+"?")
			lost = append(lost, i18n.T("the requirement to bring “%v”", titleOf(documents.get(name))))
		case isListed[name] || !documents.hasKey(name) || slices.Contains(used, name):
			kept = append(kept, need)
		default:
			lost = append(lost, i18n.T("the document “%v”", titleOf(documents.take(name).value)))
		}
	}
	opening.putList("needs", kept, true)
	return lost
}

// wordsOfRules returns all the words in the steps, states, shared transitions and opening condition of a procedure
// file. The caller looks for a document's name among these words, to find out whether the document is still in use.
func wordsOfRules(file *node) (words []string) {
	isBreak := func(c rune) bool { return c != '_' && !unicode.IsLetter(c) && !unicode.IsDigit(c) }
	for _, part := range []*node{file.get("steps"), file.get("states"), file.get("everywhere"), file.get("open").get("when")} {
		words = append(words, strings.FieldsFunc(part.String(), isBreak)...)
	}
	return words
}
