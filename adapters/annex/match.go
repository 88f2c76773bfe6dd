package annex

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure/source"
)

// This file finds the published procedure that each table amends.

// pairing is a table with a published procedure that it might amend, and what the two have in common.
type pairing struct {
	table     *table
	procedure *published

	hasSameLevel bool
	hasSameCode  bool    // they share a national code
	hasOtherCode bool    // both have codes, but share none
	hasSameTitle bool    // ignoring case, accents and punctuation
	hasOtherLead bool    // see [table.hasOtherLeadThan]
	similarity   float64 // of their titles: see [likeness]
	sharedRows   int     // the number of the table's rows whose keys the procedure has kept
}

// match sets amends, amendsQuestion or both in the tables that seem to amend a published procedure. A procedure is amended
// by at most one table, because only one can become its next version.
func (c Catalogue) match(tables []*table) {
	pairings := c.pairings(tables)
	isSettled := map[*table]bool{}
	isAmended := map[*published]bool{}
	isOpen := func(p pairing) bool { return !isSettled[p.table] && !isAmended[p.procedure] }
	settle := func(t *table) {
		isSettled[t] = true
		isAmended[t.amends] = true
	}

	// The cases of one procedure share its code, so the titles that agree are settled first, for all tables.
	slices.SortStableFunc(pairings, byEvidence)
	for _, p := range pairings {
		if isOpen(p) && p.isSure() {
			p.table.amends = p.procedure
			settle(p.table)
		}
	}

	// The remaining tables are matched by code first, and then by title. In each round the most similar title chooses
	// first. A table that has got a question is settled too, even if it amends nothing.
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
			t.shareWithCases(filter(tables, func(other *table) bool { return !isSettled[other] }))
		}
	}
}

// shareWithCases finds, among some new tables, the other cases of the procedure that t amends. A catalogue sheet has
// one row for all of them, so each needs its documents and fee.
func (t *table) shareWithCases(tables []*table) {
	for _, other := range tables {
		codes := other.identity().code
		codes.Level = other.level
		isSibling := len(t.parents) > 0 && slices.Equal(t.parents, other.parents)

		switch {
		case t.amends.HasCodeOf(codes):
			other.splits = t.amends
		case isSibling && codes.Code == "":
			other.splits = t.amends
			other.amendsQuestion = i18n.T("This seems to be a variant of «%s». Does it have the same documents and fee? If not, give it a code of its own.",
				shorten(t.amends.Title.VI, 120))
		}
	}
}

// proposeBest proposes one of a table's pairings, which are in the order of their likeness.
func proposeBest(candidates []pairing) {
	// Districts run an adopted procedure, so it outranks those that were only published.
	if adopted := filter(candidates, func(p pairing) bool { return p.procedure.isAdopted }); len(adopted) > 0 {
		candidates = adopted
	}
	candidates[0].propose(len(candidates) > 1)
}

// pairings returns the pairs of a table and a procedure that have a code or much of a title in common.
func (c Catalogue) pairings(tables []*table) (related []pairing) {
	identities := make([][]identity, len(c.procedures))
	for i, p := range c.procedures {
		identities[i] = p.identities()
	}

	for _, t := range tables {
		own := t.identity()
		for i, p := range c.procedures {
			// All tables without a title get the same one, so only their steps tell them apart.
			if !t.hasTitle() && !t.hasStepsOf(p.table) {
				continue
			}

			// A published file need not state its level, which is then commune.
			pair := pairing{table: t, procedure: p, hasSameLevel: t.level == cmp.Or(p.Level, commune)}
			for _, other := range identities[i] {
				pair.compare(own, other)
			}
			// The same title does not imply a high likeness: folding ignores spaces, whereas likeness compares words.
			if pair.hasSameCode || pair.hasSameTitle || pair.similarity >= nearTitle {
				pair.sharedRows = sharedRows(t, p.table)
				pair.hasOtherLead = t.hasOtherLeadThan(p.table)
				related = append(related, pair)
			}
		}
	}
	return related
}

// identity is what a table or a procedure is recognised by.
type identity struct {
	code  source.Heading // only its Code is set
	title string         // folded
	words wordSet        // of the title
	plain string         // the title as [words] gives it
}

func newIdentity(code, title string) identity {
	return identity{code: source.Heading{Code: code}, title: i18n.Fold(title), words: titleWords(title), plain: words(title)}
}

// similarityTo returns the [likeness] of two titles. One that begins with the other is near it, however much it adds.
func (id identity) similarityTo(other identity) float64 {
	shared := similarity(id.words, other.words)
	if begins(id.plain, other.plain) || begins(other.plain, id.plain) {
		return max(shared, nearTitle)
	}
	return shared
}

func (t *table) identity() identity { return newIdentity(strings.Join(t.codes(), ", "), t.fullTitle()) }

// identities returns that of the file, and that of its rows. The two differ if the title or the code was edited by
// hand.
func (p *published) identities() []identity {
	all := []identity{newIdentity(p.Code, p.Title.VI)}
	if p.table != nil {
		all = append(all, p.table.identity())
	}
	return all
}

// compare records what the table has in common with one of the procedure's identities.
func (p *pairing) compare(own, other identity) {
	bothHaveCodes := own.code.Code != "" && other.code.Code != ""
	p.hasSameCode = p.hasSameCode || own.code.HasCodeOf(other.code)
	p.hasOtherCode = !p.hasSameCode && (p.hasOtherCode || bothHaveCodes)
	p.hasSameTitle = p.hasSameTitle || (own.title != "" && own.title == other.title)
	p.similarity = max(p.similarity, own.similarityTo(other))
}

// isSure reports whether the table amends the procedure beyond doubt. One national code may have a procedure at each
// level, and neither amends the other.
func (p pairing) isSure() bool {
	agreesInTitle := p.hasSameTitle || (p.hasSameCode && p.similarity == 1)

	// Without a common code, the title may be a mere label, and the lines under it may name another procedure.
	isContradicted := p.hasOtherCode || (p.hasOtherLead && !p.hasSameCode)
	return p.hasSameLevel && agreesInTitle && !isContradicted
}

// isByCode reports whether the code suggests that the table amends the procedure.
func (p pairing) isByCode() bool { return p.hasSameLevel && p.hasSameCode }

// isByTitle reports whether the title suggests that the table amends the procedure.
func (p pairing) isByTitle() bool {
	// The same title at the other level suggests that the level was guessed wrongly.
	if !p.hasSameLevel {
		return p.table.isLevelGuessed && p.hasSameTitle
	}
	// Procedures of one field have similar titles, so a near title is no evidence against two codes. A title with the
	// same words still counts, because one of the codes may be wrong.
	return p.similarity == 1 || (p.similarity >= nearTitle && !p.hasOtherCode)
}

// propose raises the doubt about a pairing that is not sure. It lets the table amend the procedure if nothing speaks
// against that but the title. hasRival means that another procedure fits as well.
func (p pairing) propose(hasRival bool) {
	t := p.table
	title := shorten(p.procedure.Title.VI, 120)

	switch {
	case !p.hasSameLevel:
		t.amendsQuestion = i18n.T("«%s» is already published for another level of government. Is this a new procedure? If it amends the published one, specify the level when you import it.", title)
	case hasRival:
		t.amendsQuestion = i18n.T("Several published procedures have this code or a similar title, such as «%s». Is this a new procedure? If it amends one, give it that title.", title)
	case p.hasOtherCode:
		t.amendsQuestion = i18n.T("«%s» is published with the code %s. Is this a new procedure? If it amends that one, give it that code.", title, p.procedure.Code)
	case p.hasSameCode:
		t.amends = p.procedure
		t.amendsQuestion = i18n.T("This code belongs to «%s», but the title differs. Does this procedure replace that one? If not, correct the code.", title)
	default:
		t.amends = p.procedure
		t.amendsQuestion = i18n.T("The title resembles «%s», but no code confirms the match. Does this procedure replace that one? If not, give it a code or a title of its own.", title)
	}
}

// byEvidence orders sure pairings, the best first. It matters if several tables or several procedures have one title.
func byEvidence(a, b pairing) int {
	return cmp.Or(
		trueFirst(a.hasSameTitle, b.hasSameTitle),
		trueFirst(a.hasSameCode, b.hasSameCode),
		trueFirst(a.procedure.isAdopted, b.procedure.isAdopted),
		cmp.Compare(b.sharedRows, a.sharedRows),
	)
}

// trueFirst compares two flags so that true sorts before false.
func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// sharedRows counts the rows of a table whose keys a former table has too. former may be nil.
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

// hasStepsOf reports whether a table has just the steps of a former one, which may be nil.
func (t *table) hasStepsOf(former *table) bool {
	return former != nil && slices.EqualFunc(t.steps(), former.steps(), (*entry).isSameAs)
}

// hasOtherLeadThan reports whether a table and a former one, which may be nil, each have a line in their lead that the
// other lacks. A line that was only added or removed contradicts nothing.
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

// lead returns the folded lines between the title and the first step that could name the procedure.
func (t *table) lead() (lines []string) {
	first, _ := t.stepSpan()
	for _, e := range t.rows[:first] {
		if (e.Kind == KindNote || e.Kind == KindPhase) && e.mayNameProcedure() {
			lines = append(lines, i18n.Fold(e.duty))
		}
	}
	return lines
}

// nearTitle is the least likeness of two titles that may name one procedure.
const nearTitle = 0.8

// wordSet holds the different words of a title.
type wordSet map[string]bool

// titleWords returns the words of a title, without those that tell no procedure from another.
func titleWords(title string) wordSet {
	set := wordSet{}
	for word := range strings.FieldsSeq(words(title)) {
		if !has(word, "giay", "viec", "va", "ve") {
			set[word] = true
		}
	}
	return set
}

// similarity returns the share of their words that two titles have in common, from 0 to 1.
func similarity(a, b wordSet) float64 {
	shared := 0
	for word := range a {
		if b[word] {
			shared += 2
		}
	}
	return float64(shared) / float64(max(len(a)+len(b), 1))
}
