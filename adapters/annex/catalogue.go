package annex

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// Catalogue holds the published procedures that an annex may amend. Their actors are those that the province has
// confirmed. The zero Catalogue is empty.
type Catalogue struct{ procedures []*published }

// published is the version of a procedure on which its amendment builds.
type published struct {
	source.Heading
	file        []byte
	next        int  // the first free version number
	isAdopted   bool // some district runs it or has scheduled it
	isWithdrawn bool
}

// LoadCatalogue reads the procedures of a coverage with find, which is the method Procedure of an engine's client. Of
// each procedure it takes the highest version that is in force, is scheduled, or names a decision and is not withdrawn.
// If there is none, it takes the highest.
func LoadCatalogue(
	ctx context.Context,
	coverage admin.Coverage,
	find func(ctx context.Context, name string, version int) (view.Procedure, error),
) (Catalogue, error) {
	var catalogue Catalogue
	for _, p := range coverage.Procedures {
		isAdopted := func(v admin.VersionCoverage) bool {
			schedulesIt := func(s admin.ScheduledAdoption) bool { return s.Procedure == p.Procedure && s.Version == v.Version }
			return v.Districts > 0 || slices.ContainsFunc(coverage.Scheduled, schedulesIt)
		}

		// An amendment should not inherit from a later version that was withdrawn or was only a draft. A version that
		// names a decision is official even if no district runs it, as may be so for one of the province.
		last := p.Versions[len(p.Versions)-1]
		base := last
		for _, v := range p.Versions {
			hasStandingDecision := v.Decision != "" && !v.IsWithdrawn
			if isAdopted(v) || hasStandingDecision {
				base = v
			}
		}

		doc, err := find(ctx, p.Procedure, base.Version)
		if err != nil {
			return Catalogue{}, err
		}
		added := catalogue.add(doc.File, last.Version+1, isAdopted(base))
		added.isWithdrawn = base.IsWithdrawn
	}
	return catalogue, nil
}

func (c *Catalogue) add(file []byte, next int, isAdopted bool) *published {
	p := &published{Heading: source.ReadHeading(file), file: file, next: next, isAdopted: isAdopted}
	c.procedures = append(c.procedures, p)
	return p
}

// names returns a new set of the names of the procedures.
func (c Catalogue) names() map[string]bool {
	names := map[string]bool{}
	for _, p := range c.procedures {
		names[p.Name] = true
	}
	return names
}

func levelText(level string) i18n.Text {
	if cmp.Or(level, commune) == commune {
		return i18n.T("a commune")
	}
	return i18n.T("the province")
}

// match finds the procedure that each table amends, by its code and level or else by its title: see matchTable.
func (c Catalogue) match(tables []*table) {
	amenders := map[*published][]*table{}
	for _, t := range tables {
		c.matchTable(t)
		if t.amends != nil {
			amenders[t.amends] = append(amenders[t.amends], t)
		}
	}

	// Only one table can become the next version of a procedure. Of several, that is the first with its title. If none
	// has the title, they all become new procedures.
	for p, rivals := range amenders {
		if len(rivals) == 1 {
			continue
		}
		winner := slices.IndexFunc(rivals, p.hasTitleOf)
		for i, t := range rivals {
			if i != winner {
				t.amends = nil
				t.amendsDoubt = i18n.T("several tables match «%s», so this one is a new procedure", p.Name)
			}
		}
	}
	c.checkTitles(tables)
}

// matchTable sets t.amends, without regard to the other tables.
func (c Catalogue) matchTable(t *table) {
	sameCode, sameTitle := c.candidates(t)

	// Among several with the code, the only adopted one wins, unless the title singles out another.
	adopted := slices.DeleteFunc(slices.Clone(sameCode), func(p *published) bool { return !p.isAdopted })
	if len(adopted) == 1 && (len(sameTitle) != 1 || sameTitle[0] == adopted[0]) {
		sameCode = adopted
	}

	switch {
	case len(sameCode) == 1:
		t.amends = sameCode[0]
	case len(sameTitle) == 1:
		t.amends = sameTitle[0]
		t.amendsDoubt = i18n.T("only by its title was it taken to amend «%s»", t.amends.Name)
	case len(sameCode) > 0 || len(sameTitle) > 0:
		t.amendsDoubt = i18n.T("several procedures have its code or its title, so this table is a new procedure")
	}
}

// candidates returns the procedures of the table's level that have its code, and those that have its title. The latter
// leave out a procedure if both it and the table have codes, but share none. It notes a procedure of another level
// that has the code.
func (c Catalogue) candidates(t *table) (sameCode, sameTitle []*published) {
	own := t.codeAndLevel()
	for _, p := range c.procedures {
		atItsLevel := source.Heading{Code: own.Code, Level: p.Level}
		bothHaveCodes := own.Code != "" && p.Code != ""
		switch {
		case own.HasCodeOf(p.Heading):
			sameCode = append(sameCode, p)
		case atItsLevel.HasCodeOf(p.Heading):
			// One national code may have a procedure at each level, and neither amends the other.
			title := shorten(p.Title.VI, 80)
			t.amendsDoubt = i18n.T("«%s» has the same code but belongs to %v, so this table is a procedure of its own", title, levelText(p.Level))
			continue
		case bothHaveCodes || !p.hasLevelOf(t):
			// Different codes or levels mean different procedures, even under the same title.
			continue
		}

		if p.hasTitleOf(t) {
			sameTitle = append(sameTitle, p)
		}
	}
	return sameCode, sameTitle
}

// codeAndLevel returns the part of a heading by which the table is compared with published procedures.
func (t *table) codeAndLevel() source.Heading {
	return source.Heading{Code: strings.Join(t.codes(), ", "), Level: t.level}
}

func (p *published) hasTitleOf(t *table) bool {
	return i18n.Fold(p.Title.VI) == i18n.Fold(t.fullTitle())
}

func (p *published) hasLevelOf(t *table) bool { return levelText(p.Level) == levelText(t.level) }

// shortTitle returns the title for a note.
func (p *published) shortTitle() string { return shorten(p.Title.VI, 120) }

// checkTitles notes a table whose title suggests that it amends the wrong procedure, or that it should amend one. A
// table without a code is taken to amend the one procedure with nearly its title, unless another table does.
func (c Catalogue) checkTitles(tables []*table) {
	isAmended := map[*published]bool{}
	for _, t := range tables {
		isAmended[t.amends] = true
	}
	titles := map[*published]wordSet{}
	for _, p := range c.procedures {
		titles[p] = titleWords(p.Title.VI)
	}

	for _, t := range tables {
		if t.amends != nil {
			// So far a table amends a procedure by its code or its exact title, so other words may mean a wrong code.
			if likeness(titleWords(t.fullTitle()), titles[t.amends]) < 1 {
				t.amendsDoubt = i18n.T("the code is that of «%s», so the table replaces and renames that procedure; check the code", t.amends.shortTitle())
			}
			continue
		}

		near := c.nearTitles(t, titles, isAmended)
		if len(near) == 0 {
			continue
		}
		first := near[0]
		switch {
		case len(near) == 1 && len(t.codes()) == 0:
			t.amends = first
			isAmended[first] = true
			t.amendsDoubt = i18n.T("only by a similar title was it taken to amend «%s»; if it is another procedure, give it its code", first.shortTitle())
		// With several near titles or its own code, the table stays new. It may have the code of first already, if
		// several procedures or several tables share that code. match has noted that, and the advice would not help.
		case !t.codeAndLevel().HasCodeOf(first.Heading):
			t.amendsDoubt = i18n.T("«%s» (code: %s) exists already; if the table amends it, give the table that code and title", first.shortTitle(), cmp.Or(first.Code, "–"))
		}
	}
}

// nearTitles returns the procedures of the table's level that the table may be meant to amend, judging by its title.
// If the table's level is a guess, it also notes a procedure of another level with the same title. It ignores the
// procedures that a table amends already, because only one table can become the next version.
func (c Catalogue) nearTitles(t *table, titles map[*published]wordSet, isAmended map[*published]bool) []*published {
	own := titleWords(t.fullTitle())
	hasCode := len(t.codes()) > 0

	var near []*published
	for _, p := range c.procedures {
		if isAmended[p] {
			continue
		}
		score := likeness(own, titles[p])
		isSame := score == 1

		// A table amends only a procedure of its own level. But if that level was guessed, the same title at the other
		// level suggests that the guess is wrong.
		if !p.hasLevelOf(t) {
			if t.isLevelGuessed && isSame {
				level := cmp.Or(p.Level, commune) // a procedure without a level is a commune's
				t.amendsDoubt = i18n.T("«%s» exists already for %v; if the table amends it, import it with the level «%s»", p.shortTitle(), levelText(level), level)
			}
			continue
		}

		// Procedures of one field have similar titles, so a near title is no evidence against two codes. A title with
		// the same words still counts, because one of the codes may be wrong.
		bothHaveCodes := hasCode && p.Code != ""
		if isSame || (score >= nearTitle && !bothHaveCodes) {
			near = append(near, p)
		}
	}
	return near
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

// likeness returns the share of their words that two titles have in common, from 0 to 1.
func likeness(a, b wordSet) float64 {
	shared := 0
	for word := range a {
		if b[word] {
			shared += 2
		}
	}
	return float64(shared) / float64(max(len(a)+len(b), 1))
}
