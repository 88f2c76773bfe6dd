package annex

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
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
	table       *table   // its rows as they were written
	answers     []Answer // the role of each row
}

// LoadCatalogue reads the procedures of a coverage with find, which is the method Procedure of an engine's client. Of each
// procedure it takes the highest version that is in force, is scheduled, or names a decision and is not withdrawn. If there
// is none, it takes the highest.
func LoadCatalogue(
	ctx context.Context, coverage admin.Coverage, find func(ctx context.Context, name string, version int) (view.Procedure, error),
) (c Catalogue, err error) {
	for _, p := range coverage.Procedures {
		isAdopted := func(v admin.VersionCoverage) bool {
			return v.Districts > 0 || slices.ContainsFunc(coverage.Scheduled, func(s admin.ScheduledAdoption) bool { return s.Procedure == p.Procedure && s.Version == v.Version })
		}
		last := p.Versions[len(p.Versions)-1]
		base := last
		for _, v := range p.Versions {
			if isAdopted(v) || v.Decision != "" && !v.IsWithdrawn {
				base = v
			}
		}
		doc, err := find(ctx, p.Procedure, base.Version)
		if err != nil {
			return c, err
		}
		c.add(doc.File, last.Version+1, isAdopted(base)).isWithdrawn = base.IsWithdrawn
	}
	return c, nil
}

func (c *Catalogue) add(file []byte, next int, isAdopted bool) *published {
	p := &published{Heading: source.ReadHeading(file), file: file, next: next, isAdopted: isAdopted}
	p.table = &table{level: p.Level}
	for _, row := range source.Read(file).Rows() {
		p.table.steps = append(p.table.steps, step{name: row.Name, written: row.Written, mention: readActor(row.Written)})
		p.answers = append(p.answers, Answer{row.Owner, row.IsOutside})
	}
	c.procedures = append(c.procedures, p)
	return p
}

// confirmed returns the roles that each actor has in the catalogue, by its key. It first spells out the abbreviations
// of the catalogue and of the tables of an annex.
func (c Catalogue) confirmed(annex []*table) map[string][]Answer {
	var tables []*table
	for _, p := range c.procedures {
		tables = append(tables, &table{level: p.Level, steps: slices.Clone(p.table.steps)})
	}
	spellOut(slices.Concat(tables, annex))
	known := map[string][]Answer{}
	for i, t := range tables {
		t.propose(mention{})
		for j, answer := range c.procedures[i].answers {
			w := t.steps[j].proposedActor()
			if !w.NamesBody {
				rank, _ := procedure.SplitRole(answer.Owner)
				answer = Answer{Owner: rank}
			}
			keys := []string{w.Key}
			if w.NamesBody { // its table may have been told its body
				t.steps[j].Answer = answer
				keys = append(keys, t.steps[j].proposedActor().Key)
			}
			for _, key := range keys {
				if w.Written != "" && !slices.Contains(known[key], answer) {
					known[key] = append(known[key], answer)
				}
			}
		}
	}
	return known
}

// match finds the procedure that each table amends: the one with its code and level. Among several, and for a table or
// procedure without a code, the title decides. A copy that no district has adopted yields to the procedure in force.
func (c Catalogue) match(tables []*table) {
	claims := map[*published][]*table{}
	for _, t := range tables {
		own := source.Heading{Code: strings.Join(t.codes(), ", "), Level: t.level}
		var sameCode, sameTitle []*published
		for _, p := range c.procedures {
			atItsLevel := source.Heading{Code: own.Code, Level: p.Level}
			switch {
			case own.HasCodeOf(p.Heading):
				sameCode = append(sameCode, p)
			case atItsLevel.HasCodeOf(p.Heading):
				t.note("«%s» has the same code but belongs to %v, so this table is a procedure of its own", shorten(p.Title.VI, 80), levelText(p.Level))
				continue
			case own.Code != "" && p.Code != "" || levelText(p.Level) != levelText(t.level):
				continue
			}
			if i18n.Fold(p.Title.VI) == i18n.Fold(t.fullTitle()) {
				sameTitle = append(sameTitle, p)
			}
		}
		live := slices.DeleteFunc(slices.Clone(sameCode), func(p *published) bool { return !p.isAdopted })
		if len(live) == 1 && (len(sameTitle) != 1 || sameTitle[0] == live[0]) {
			sameCode = live
		}
		switch {
		case len(sameCode) == 1:
			t.amends = sameCode[0]
		case len(sameTitle) == 1:
			t.amends = sameTitle[0]
			t.note("only by its title was it taken to amend «%s»", t.amends.Name)
		case len(sameCode)+len(sameTitle) > 0:
			t.note("several procedures have its code or its title, so this table is a new procedure")
		}
		claims[t.amends] = append(claims[t.amends], t)
	}
	delete(claims, nil)
	for p, rivals := range claims {
		heir := slices.IndexFunc(rivals, func(t *table) bool { return len(rivals) == 1 || i18n.Fold(p.Title.VI) == i18n.Fold(t.fullTitle()) })
		for i, t := range rivals {
			if i != heir {
				t.amends = nil
				t.note("several tables match «%s», so this one is a new procedure", p.Name)
			}
		}
	}
}

// checkTitles notes a table whose code and title point to different procedures. A table without a code is taken to amend
// the one procedure with nearly its title, unless another table does.
func (c Catalogue) checkTitles(tables []*table) {
	isAmended := map[*published]bool{}
	titles := map[*published]map[string]bool{}
	for _, t := range tables {
		isAmended[t.amends] = true
	}
	for _, p := range c.procedures {
		titles[p] = titleWords(p.Title.VI)
	}
	for _, t := range tables {
		own := titleWords(t.fullTitle())
		hasCode := len(t.codes()) > 0
		if t.amends != nil {
			if likeness(own, titles[t.amends]) < 1 {
				t.note("the code is that of «%s», so the table replaces and renames that procedure; check the code", shorten(t.amends.Title.VI, 120))
			}
			continue
		}
		var near []*published
		for _, p := range c.procedures {
			// Procedures of one field have similar titles, so a near title is no evidence against two codes.
			n := likeness(own, titles[p])
			if t.isLevelGuessed && !isAmended[p] && levelText(p.Level) != levelText(t.level) && n == 1 {
				t.note("«%s» exists already for %v; if the table amends it, import it with the level «%s»", shorten(p.Title.VI, 120), levelText(p.Level), cmp.Or(p.Level, commune))
			}
			if !isAmended[p] && levelText(p.Level) == levelText(t.level) && (n == 1 || n >= nearTitle && (!hasCode || p.Code == "")) {
				near = append(near, p)
			}
		}
		switch {
		case len(near) == 1 && !hasCode:
			t.amends, isAmended[near[0]] = near[0], true
			t.note("only by a similar title was it taken to amend «%s»; if it is another procedure, give it its code", shorten(near[0].Title.VI, 120))
		case len(near) > 0 && !(source.Heading{Code: strings.Join(t.codes(), ", "), Level: t.level}).HasCodeOf(near[0].Heading):
			t.note("«%s» (code: %s) exists already; if the table amends it, give the table that code and title", shorten(near[0].Title.VI, 120), cmp.Or(near[0].Code, "–"))
		}
	}
}

// nearTitle is the least likeness of two titles that may name one procedure.
const nearTitle = 0.8

// titleWords returns the words of a title, without those that tell no procedure from another.
func titleWords(title string) map[string]bool {
	set := map[string]bool{}
	for word := range strings.FieldsSeq(words(title)) {
		if !has(word, "giay", "viec", "va", "ve") {
			set[word] = true
		}
	}
	return set
}

// likeness returns the share of their words that two titles have in common, from 0 to 1.
func likeness(a, b map[string]bool) float64 {
	shared := 0
	for word := range a {
		if b[word] {
			shared += 2
		}
	}
	return float64(shared) / float64(max(len(a)+len(b), 1))
}
