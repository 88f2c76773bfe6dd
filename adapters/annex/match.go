package annex

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
)

// This file determines which published procedure, if any, each imported table amends.

// pairing is a candidate match between an imported table and a published procedure that the table might amend. It
// records the evidence for and against the match.
type pairing struct {
	table     *table
	procedure *published

	hasSameLevel bool
	hasSameCode  bool    // they share a code from the national register of procedures
	hasOtherCode bool    // both have codes, but share none
	hasSameTitle bool    // ignoring case, accents and punctuation
	hasOtherLead bool    // each has a line below its title that the other lacks; see [table.hasOtherLeadThan]
	similarity   float64 // of the titles, from 0 to 1; see [identity.similarityTo]
	sharedRows   int     // how many of the table's rows were also in the procedure's previous import
}

// match pairs each imported table of steps with the published procedure that it amends, by comparing official codes and
// titles. It stores the procedure in table.amends. For an uncertain match, it stores a question for the user in
// table.amendsQuestion, and table.amends may remain nil.
//
// Each procedure is matched with at most one table, because only one table can become its next version. If the
// procedure was imported without steps, further tables may describe variants of it, such as a renewal; see
// [table.shareWithVariants].
func (c Catalogue) match(tables []*table) {
	pairings := c.pairings(tables)
	isSettled := map[*table]bool{}
	isAmended := map[*published]bool{}
	isOpen := func(p pairing) bool { return !isSettled[p.table] && !isAmended[p.procedure] }
	settle := func(t *table) {
		isSettled[t] = true
		isAmended[t.amends] = true
	}

	// Take the certain matches first, for all tables. Variants of a procedure share its code, so matching by code alone
	// could choose the wrong variant.
	slices.SortStableFunc(pairings, byEvidence)
	for _, p := range pairings {
		if isOpen(p) && p.isSure() {
			p.table.amends = p.procedure
			settle(p.table)
		}
	}

	// Match the remaining tables by code, and then by title, taking the most similar titles first. These matches are
	// uncertain, so proposeBest asks the user about each. A table gets at most one proposal.
	slices.SortStableFunc(pairings, func(a, b pairing) int { return cmp.Compare(b.similarity, a.similarity) })
	for _, suggests := range []func(pairing) bool{pairing.isByCode, pairing.isByTitle} {
		suggested := filter(pairings, suggests)
		ofTable := map[*table][]pairing{}
		for _, p := range suggested {
			ofTable[p.table] = append(ofTable[p.table], p)
		}

		for _, p := range suggested {
			if isOpen(p) {
				proposeBest(filter(ofTable[p.table], isOpen))
				settle(p.table)
			}
		}
	}

	for _, t := range tables {
		if t.amends != nil && t.amends.defaultBase() != nil {
			t.shareWithVariants(filter(tables, func(other *table) bool { return !isSettled[other] }))
		}
	}
}

// shareWithVariants lets the variants of a procedure inherit its required documents and its fee.
//
// A procedure may first be imported from a list, as one row without steps. A later document may then give a separate
// table of steps for each variant, such as "first issue" and "renewal". Only one table, t, can amend the procedure.
// shareWithVariants finds the other variants among the given tables, and links each to that procedure.
//
// A table is a variant if it has the procedure's official code. A table without a code also counts if it is in the same
// section of the document as t, but the user is asked to confirm.
func (t *table) shareWithVariants(tables []*table) {
	for _, other := range tables {
		codes := other.identity().code
		codes.Level = other.level
		isSibling := len(t.parents) > 0 && slices.Equal(t.parents, other.parents)

		switch {
		case t.amends.HasCodeOf(codes):
			other.splits = t.amends
		case isSibling && codes.Code == "":
			other.splits = t.amends
			other.amendsQuestion = i18n.T("This seems to be a variant of “%s”. Does it have the same documents and fee? If not, give it a code of its own.",
				shorten(t.amends.Title.VI, 120))
		}
	}
}

// proposeBest guesses which published procedure is amended by a table of steps from an imported document, and asks the
// user about the match. Each candidate pairs that same table with one procedure. The candidates must be sorted with the
// most similar title first.
func proposeBest(candidates []pairing) {
	// Prefer procedures that districts have adopted to those that were only published.
	if adopted := filter(candidates, func(p pairing) bool { return p.procedure.isAdopted }); len(adopted) > 0 {
		candidates = adopted
	}
	candidates[0].propose(len(candidates) > 1)
}

// pairings returns the candidate matches between the imported tables and the published procedures. A table and a
// procedure are a candidate if they share a code or have similar titles.
func (c Catalogue) pairings(tables []*table) (related []pairing) {
	identities := make([][]identity, len(c.procedures))
	for i, p := range c.procedures {
		identities[i] = p.identities()
	}

	for _, t := range tables {
		own := t.identity()
		for i, p := range c.procedures {
			// All untitled tables get the same placeholder title, so only their steps can identify them.
			if !t.hasTitle() && !t.hasStepsOf(p.table) {
				continue
			}

			// A published file that states no level is at the commune level.
			pair := pairing{table: t, procedure: p, hasSameLevel: t.level == cmp.Or(p.Level, commune)}
			for _, other := range identities[i] {
				pair.compare(own, other)
			}
			// Equal titles can still have a low similarity, because hasSameTitle ignores spaces whereas similarity
			// compares words.
			if pair.hasSameCode || pair.hasSameTitle || pair.similarity >= nearTitle {
				pair.sharedRows = sharedRows(t, p.table)
				pair.hasOtherLead = t.hasOtherLeadThan(p.table)
				related = append(related, pair)
			}
		}
	}
	return related
}

// identity holds the code and title by which an imported table is matched with a published procedure.
type identity struct {
	code  source.Heading // holds the procedure's national code, for comparing with HasCodeOf
	title string         // normalised by [i18n.Fold]
	words wordSet        // the significant words of the title
	plain string         // all words of the title, in order; see the function [words]
}

func newIdentity(code, title string) identity {
	return identity{code: source.Heading{Code: code}, title: i18n.Fold(title), words: titleWords(title), plain: words(title)}
}

// similarityTo returns how similar the two titles are, from 0 to 1, based on their shared words. If one title is a
// prefix of the other, the result is at least nearTitle, the threshold for a possible match.
func (id identity) similarityTo(other identity) float64 {
	shared := similarity(id.words, other.words)
	if begins(id.plain, other.plain) || begins(other.plain, id.plain) {
		return max(shared, nearTitle)
	}
	return shared
}

func (t *table) identity() identity { return newIdentity(strings.Join(t.codes(), ", "), t.fullTitle()) }

// identities returns the codes and titles by which p can be recognised: those in its YAML file, and those in the table
// from which it was imported, if any. The two differ if somebody has edited the file by hand.
func (p *published) identities() []identity {
	all := []identity{newIdentity(p.Code, p.Title.VI)}
	if p.table != nil {
		all = append(all, p.table.identity())
	}
	return all
}

// compare measures how well an imported table matches a published procedure, and stores the result in p. own holds the
// table's code and title, and other holds the procedure's. A procedure can be known by several codes and titles, so
// compare may be called repeatedly; p keeps the best match.
func (p *pairing) compare(own, other identity) {
	bothHaveCodes := own.code.Code != "" && other.code.Code != ""
	p.hasSameCode = p.hasSameCode || own.code.HasCodeOf(other.code)
	p.hasOtherCode = !p.hasSameCode && (p.hasOtherCode || bothHaveCodes)
	p.hasSameTitle = p.hasSameTitle || (own.title != "" && own.title == other.title)
	p.similarity = max(p.similarity, own.similarityTo(other))
}

// isSure reports whether an imported table is certainly a new version of the existing procedure that p pairs it with.
// If so, the user need not confirm the match.
//
// The titles must agree, and nothing may contradict the match. The level of government must also be the same, because
// communes and provinces can have different procedures under one code.
func (p pairing) isSure() bool {
	agreesInTitle := p.hasSameTitle || (p.hasSameCode && p.similarity == 1)

	// Different procedures can share a generic title, and give their real names in the lines below it. Reject the match
	// if those lines conflict (hasOtherLead), unless the codes agree.
	isContradicted := p.hasOtherCode || (p.hasOtherLead && !p.hasSameCode)
	return p.hasSameLevel && agreesInTitle && !isContradicted
}

// isByCode reports whether p pairs an imported table with an existing procedure that has the same code and level of
// government.
func (p pairing) isByCode() bool { return p.hasSameLevel && p.hasSameCode }

// isByTitle reports whether an imported table of steps seems to amend an existing procedure, judging by how similar
// their titles are.
func (p pairing) isByTitle() bool {
	// The procedure belongs to another level of government (commune or province). Accept only an identical title, and
	// only if the importer guessed the table's level, because that guess may be wrong.
	if !p.hasSameLevel {
		return p.table.isLevelGuessed && p.hasSameTitle
	}
	// Procedures in one sector have similar titles, so different codes outweigh a title that is merely similar. A title
	// with exactly the same words still counts, because one of the codes may be wrong.
	return p.similarity == 1 || (p.similarity >= nearTitle && !p.hasOtherCode)
}

// propose asks the user whether an imported table amends a published procedure, when the match is uncertain. It stores
// the question in p.table.amendsQuestion. The hasRival parameter says whether another procedure matches too.
//
// It also accepts the match provisionally, by setting p.table.amends, unless there is a rival or the codes or levels of
// government differ.
func (p pairing) propose(hasRival bool) {
	t := p.table
	title := shorten(p.procedure.Title.VI, 120)

	switch {
	case !p.hasSameLevel:
		t.amendsQuestion = i18n.T("“%s” is already published for another level of government. Is the imported procedure a new one? If it amends the published procedure, import it again and choose that procedure's level.", title)
	case hasRival:
		t.amendsQuestion = i18n.T("Several published procedures have this code or a similar title, such as “%s”. Is the imported procedure a new one? If it amends a published procedure, give it exactly the same title.", title)
	case p.hasOtherCode:
		t.amendsQuestion = i18n.T("“%s” is already published, with the code %s. Is the imported procedure a new one? If it amends the published procedure, give it the same code.", title, p.procedure.Code)
	case p.hasSameCode:
		t.amends = p.procedure
		t.amendsQuestion = i18n.T("This code belongs to the published procedure “%s”, but the imported procedure has a different title. Does it replace the published procedure? If not, correct the code.", title)
	default:
		t.amends = p.procedure
		t.amendsQuestion = i18n.T("The imported procedure's title resembles “%s”, but no code confirms the match. Does the imported procedure replace the published one? If not, give it a code or a title of its own.", title)
	}
}

// byEvidence is a comparison function for candidate matches between an imported table and a published procedure. It
// sorts the best-supported matches first: by an identical title, then by a shared code, then by whether a district has
// adopted the procedure, and then by the number of shared rows.
//
// The order decides which match wins when several tables or several published procedures have the same title.
func byEvidence(a, b pairing) int {
	return cmp.Or(
		trueFirst(a.hasSameTitle, b.hasSameTitle),
		trueFirst(a.hasSameCode, b.hasSameCode),
		trueFirst(a.procedure.isAdopted, b.procedure.isAdopted),
		cmp.Compare(b.sharedRows, a.sharedRows),
	)
}

// trueFirst compares two booleans so that true sorts before false.
func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// sharedRows counts the rows that table t has in common with a previously imported table. The count breaks ties when t
// could amend several procedures. Rows are compared by Key, a hash of their original text. It returns 0 if former is
// nil.
func sharedRows(t, former *table) int {
	if former == nil {
		return 0
	}

	hasKey := map[string]bool{}
	for _, row := range former.rows {
		hasKey[row.Key] = row.Key != ""
	}
	return len(filter(t.rows, func(row *entry) bool { return hasKey[row.Key] }))
}

// hasStepsOf reports whether t has the same steps as the given table, in the same order. It returns false if that table
// is nil.
func (t *table) hasStepsOf(former *table) bool {
	return former != nil && slices.EqualFunc(t.steps(), former.steps(), (*entry).isSameAs)
}

// hasOtherLeadThan reports whether two tables have conflicting introductions, meaning the lines between the title and
// the first step. A conflict suggests that they are different procedures despite having the same title.
//
// The introductions conflict if each has a line that the other lacks, so merely adding or removing a line is not a
// conflict. The result is false if former is nil.
func (t *table) hasOtherLeadThan(former *table) bool {
	if former == nil {
		return false
	}

	exceeds := func(a, b []string) bool {
		return slices.ContainsFunc(a, func(line string) bool { return !slices.Contains(b, line) })
	}
	own, other := t.lead(), former.lead()
	return exceeds(own, other) && exceeds(other, own)
}

// lead returns possible names for the procedure that t describes, normalised for comparison. It takes them from the
// lines between the table's title and its first step. They help to distinguish tables that have the same generic title.
func (t *table) lead() (lines []string) {
	first, _ := t.stepSpan()
	for _, e := range t.rows[:first] {
		if (e.Kind == KindNote || e.Kind == KindPhase) && e.mayNameProcedure() {
			lines = append(lines, i18n.Fold(e.duty))
		}
	}
	return lines
}

// nearTitle is the minimum similarity, from 0 to 1, at which two titles may refer to the same procedure.
const nearTitle = 0.8

// wordSet is the set of significant words in a title.
type wordSet map[string]bool

// titleWords returns the set of words in title, in lower case and without accents. It omits common words that do not
// help to distinguish procedures, such as "và" (and).
func titleWords(title string) wordSet {
	set := wordSet{}
	for word := range strings.FieldsSeq(words(title)) {
		if !has(word, "giay", "viec", "va", "ve") {
			set[word] = true
		}
	}
	return set
}

// similarity returns the overlap of two word sets, from 0 to 1 (the Dice coefficient). For example, two sets of five
// words that share four words have a similarity of 0.8.
func similarity(a, b wordSet) float64 {
	shared := 0
	for word := range a {
		if b[word] {
			shared += 2
		}
	}
	return float64(shared) / float64(max(len(a)+len(b), 1))
}
