package annex

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// maxSteps is the most steps and waits of the short form.
const maxSteps = 56

// collect is the name of the hand-over.
const collect = "collect"

// outline is what the marks of a table come to. The doubts, the file and the report are all made from it.
type outline struct {
	*table
	roles    map[*entry]role // of the steps and alternatives
	totalRow *entry          // the row that states the total, or else the title
	balances []balance       // the ordinary one, and then one for each class that has its own limits
	states   []*state        // the steps and waits of the procedure, in order
}

// state is a step or a wait of the procedure.
type state struct {
	// rows has its row, and then those of its alternatives.
	rows []*entry
	name string
	// document is the name of the intermediate result that it issues, or "".
	document string
	role     // zero in a wait
	// within is the value of that key, or "". withinIn has the limits of the classes in which it differs.
	within   string
	withinIn map[string]string
	// pauses is set if a step has a limit, but the total does not count it.
	pauses bool
}

// row returns the state's own row.
func (s *state) row() *entry { return s.rows[0] }

func (s *state) isWait() bool { return s.row().Kind == KindWait }

// waitsFor returns what a wait waits for, or "" for a step.
func (s *state) waitsFor() string {
	if !s.isWait() {
		return ""
	}
	return s.row().Owner
}

// written returns who does a step, in the words of the annex, or "" for a wait.
func (s *state) written() string {
	if s.isWait() {
		return ""
	}
	return s.row().actor
}

// duty returns the texts of the state's rows.
func (s *state) duty() string {
	var duties []string
	for _, e := range s.rows {
		duties = append(duties, e.text())
	}
	return cmp.Or(strings.Join(duties, " / "), impliedWait) // only a wait that the officer added can be without words
}

// issues returns the title of the first intermediate result among the state's rows, or "".
func (s *state) issues() (title string) {
	for _, e := range s.rows {
		title = cmp.Or(title, e.Issues)
	}
	return title
}

// amountIn returns the length of a step or of a wait for a date in a class, or zero.
func (s *state) amountIn(class string) amount {
	if !s.isWait() {
		return s.longest(class).limitIn(class).amount
	}
	return s.row().waitLengthIn(class)
}

// longest returns the first of the state's rows that has the longest time in a class.
func (s *state) longest(class string) *entry {
	return slices.MaxFunc(s.rows, func(a, b *entry) int {
		return cmp.Compare(a.limitIn(class).counted, b.limitIn(class).counted)
	})
}

// outline works out the roles, the totals and the states of a table.
func (t *table) plan() *outline {
	result := &outline{table: t, roles: t.roles()}
	result.totalRow, result.balances = t.balances()

	var step *state // the last one so far
	for _, e := range t.rows {
		switch {
		case e.Kind == KindStep:
			step = &state{rows: []*entry{e}, role: result.roles[e]}
			result.states = append(result.states, step)
		case e.Kind == KindWait:
			result.states = append(result.states, &state{rows: []*entry{e}})
		case e.Kind == KindAlternative && step != nil:
			// An alternative above the first step has no state to join. It is left out, and checkRows asks about it.
			step.rows = append(step.rows, e)
		}
	}

	result.nameStates()
	result.nameDocuments()
	result.setLimits()
	return result
}

// nameStates names each state after the first words of its duty, and the hand-over collect.
func (p *outline) nameStates() {
	names := newNamer("_", map[string]bool{})
	for _, s := range p.states {
		s.name = names.take(keyName(s.duty(), "buoc"))
	}

	// The hand-over comes after the case is settled. A last step with a time of its own stays a timed step.
	last := p.states[len(p.states)-1]
	isAtOwnDesk := last.role == role{owner: desk}
	hasWork := last.row().Decides || last.issues() != "" || p.hasTime(last)
	if isAtOwnDesk && !hasWork {
		last.name = collect
	}
}

// nameDocuments names the intermediate results. Two states issue the same one if their titles differ at most in case.
func (p *outline) nameDocuments() {
	names := newNamer("_", map[string]bool{})
	byTitle := map[string]string{}
	for _, s := range p.states {
		title := strings.ToLower(s.issues())
		if title != "" && byTitle[title] == "" {
			byTitle[title] = names.take(documentStem(title))
		}
		s.document = byTitle[title]
	}
}

// documentStem returns a name from all the words of a title that fit, because the titles of documents begin alike.
func documentStem(title string) string {
	stem := strings.ReplaceAll(NameOf(title), "-", "_")
	if !strings.Contains(stem, "_") { // one word alone could be reserved
		return keyName(title, "giay")
	}
	return stem
}

// hasTime reports whether a step adds to the sum in any class.
func (p *outline) hasTime(s *state) bool {
	return slices.ContainsFunc(p.balances, func(b balance) bool { return sum(s.rows, b.class) > 0 })
}

// keyName returns a name from the first words of a text. It has at least two parts, so that it is no reserved word,
// and begins with the prefix if the text has fewer.
func keyName(text, prefix string) string {
	parts := strings.Split(cmp.Or(NameOf(unnumbered(text)), prefix), "-")
	if len(parts) == 1 {
		return prefix + "_" + parts[0]
	}
	return strings.Join(parts[:min(len(parts), 4)], "_")
}

// namer hands out names that differ from each other.
type namer struct {
	separator string          // between a stem and its number
	taken     map[string]bool // the names that are no longer free
	// lastNumber has the last number that was tried for a stem. Without it, thousands of equal titles would each try
	// all the numbers before their own.
	lastNumber map[string]int
}

func newNamer(separator string, taken map[string]bool) *namer {
	return &namer{separator: separator, taken: taken, lastNumber: map[string]int{}}
}

// take returns the stem or, if that is taken, the stem with the first free number from 2.
func (n *namer) take(stem string) string {
	name := stem
	for n.taken[name] {
		n.lastNumber[stem] = max(n.lastNumber[stem]+1, 2)
		name = fmt.Sprint(stem, n.separator, n.lastNumber[stem])
	}
	n.taken[name] = true
	return name
}

// notCounted is the limit of a step that pauses the total for as long as it takes.
//
//i18n:keep stored
const notCounted = "Không tính thời gian"

// setLimits gives each state its limits. A step without any is bound only by the total.
func (p *outline) setLimits() {
	var timed *state // the step whose limit an empty cell shares, or nil
	for _, s := range p.states {
		own := s.longest(ordinary)
		time := own.limits[ordinary]

		switch {
		case s.name == collect: // the hand-over has no limit, as the applicant may come at any time
		case s.waitsFor() == forDate:
			s.within = own.waitLength().String()
			p.setClassLimits(s)
		case s.isWait(): // the applicant has no limit
		case own.time() == "" && timed != nil && !p.hasTime(s):
			// An empty cell under a limit is taken for one merged cell that covers both rows, unless the step has a
			// time in the column of a class. timed stays, because the cell may cover the next row too.
			s.within = "as " + timed.name
			continue
		case time.isUncounted && time.amount.isZero():
			// The cell keeps the step out of the total, and gives it no length.
			s.within = notCounted
		default:
			s.within = time.amount.String()
			s.pauses = time.isUncounted
			p.setClassLimits(s)
		}

		// Only a step's counted time can be shared by an empty cell below it.
		timed = nil
		if !s.isWait() && time.counted > 0 {
			timed = s
		}
	}
}

// setClassLimits gives a state the limits of the classes in which it differs from the ordinary one.
func (p *outline) setClassLimits(s *state) {
	s.withinIn = map[string]string{}
	usual := s.amountIn(ordinary)
	for _, used := range p.balances[1:] {
		own := s.amountIn(used.class)
		if !own.isZero() && own.minutes() != usual.minutes() {
			s.withinIn[used.class] = own.String()
		}
	}
}

// classTitle returns the heading of a class's column, or else the name of the class.
func (p *outline) classTitle(class string) string {
	title := cmp.Or(p.steps()[0].heading.columnTitle(class), class)
	if title == strings.ToUpper(title) { // pages would shout a heading in capitals
		title = i18n.Capitalise(strings.ToLower(title))
	}
	return title
}

// offices returns the other offices at which steps are done, except the commune, which a field names.
func (p *outline) offices() []Office {
	var offices []Office
	for _, s := range p.states {
		isListed := slices.ContainsFunc(offices, func(o Office) bool { return o.Name == s.at })
		if s.at == "" || s.at == place || isListed {
			continue
		}

		actors := p.actorsAt(s.at)
		if speller := p.borrowedSpeller(s.at); speller != nil {
			actors = []string{speller.actor}
		}
		inWords := i18n.Capitalise(strings.ReplaceAll(s.at, "_", " "))
		offices = append(offices, Office{Name: s.at, Title: cmp.Or(officeTitle(s.at, actors), inWords)})
	}
	return offices
}

// actorsAt returns who does the steps at an office, in the words of the annex.
func (p *outline) actorsAt(office string) (actors []string) {
	for _, s := range p.states {
		if s.at == office {
			actors = append(actors, s.written())
		}
	}
	return actors
}

// borrowedSpeller returns the row of an actor that names an office, if the steps at that office give it no title.
// Otherwise, or without such a row, it returns nil.
func (p *outline) borrowedSpeller(office string) *entry {
	if officeTitle(office, p.actorsAt(office)) != "" {
		return nil
	}
	return p.spellers[office]
}

// checkFits returns an error if the short form cannot express the table.
func (p *outline) checkFits() error {
	if len(p.states) > maxSteps {
		return errTooLong
	}
	if p.balances[0].binding().isZero() {
		return i18n.NewError("neither a step nor a total has a time limit; add a row with the total")
	}

	for _, s := range p.states {
		if s.waitsFor() == forDate && s.within == "" {
			return i18n.NewError("the row «%s» waits for a date, but does not say how long; write the duration in the time column", s.row().excerpt())
		}
		for _, alternative := range s.rows[1:] {
			// A state has one role. An alternative that names nobody is done by whoever does its step, although p.roles
			// has the default for it.
			if !alternative.namesNobody() && p.roles[alternative] != s.role {
				return i18n.NewError("the alternatives «%s» and «%s» are done by different people, which needs a branch that a table cannot express; write this procedure in the long form (YAML with states and transitions)", s.row().excerpt(), alternative.excerpt())
			}
		}
	}
	return nil
}

var errTooLong = i18n.NewError("the table is too long; a procedure has at most %d steps", maxSteps)
