package annex

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// maxSteps is the maximum number of steps and waiting periods in a procedure that is written as a list of steps.
const maxSteps = 56

// collect is the reserved name of the final step, in which the applicant collects the result.
const collect = "collect"

// outline is the intermediate form between an imported table and a procedure file. It adds the steps, roles and total
// times that follow from the table's rows. The YAML file, the report and the questions for the user are all generated
// from it.
type outline struct {
	*table
	roles    map[*entry]role // the role for each step and alternative step
	totalRow *entry          // the row that states the total time, or else the title row
	// balances compares the stated total time with the sum of the steps. The first element is for the default limits.
	// Any others are for classes of districts that have their own limits, such as remote communes.
	balances []balance
	states   []*state // the steps and waiting periods, in order
}

// state is a step or a waiting period of the procedure that is being generated from a table.
type state struct {
	// rows holds the state's own table row, followed by the rows of any alternative tasks.
	rows []*entry
	name string
	// document is the identifier of the interim document that the step gives to the applicant, or "".
	document string
	role     // zero for a waiting period
	// within holds the time limit as written in the YAML file, or "". The map withinIn overrides it for classes of
	// districts, such as remote communes.
	within   string
	withinIn map[string]string
	// pauses is true if the step has a time limit that is excluded from the procedure's total.
	pauses bool
}

func (s *state) row() *entry { return s.rows[0] }

func (s *state) isWait() bool { return s.row().Kind == KindWait }

// waitsFor returns forApplicant if state s waits for the applicant, or forDate if it waits for a date. It returns "" if
// s is a step of work and not a wait.
func (s *state) waitsFor() string {
	if !s.isWait() {
		return ""
	}
	return s.row().Owner
}

// written returns who does the step, as worded in the imported document. It returns "" if s is a waiting period.
func (s *state) written() string {
	if s.isWait() {
		return ""
	}
	return s.row().actor
}

// duty returns the description of the state's task. If the step has alternative tasks, they are joined with " / ".
func (s *state) duty() string {
	var duties []string
	for _, e := range s.rows {
		duties = append(duties, e.text())
	}
	return cmp.Or(strings.Join(duties, " / "), impliedWait) // a wait that the user added may have no text
}

// issues returns the title of the interim document that the step gives to the applicant, or "" if there is none. A step
// can span several rows of the imported table, and the first row that names a document wins.
func (s *state) issues() (title string) {
	for _, e := range s.rows {
		title = cmp.Or(title, e.Issues)
	}
	return title
}

// amountIn returns the time allowed for step s in a class of districts, such as remote communes. It returns zero if the
// imported document gives no duration. For a step with alternative tasks, it uses the longest.
func (s *state) amountIn(class string) amount {
	if !s.isWait() {
		return s.longest(class).limitIn(class).amount
	}
	return s.row().waitLengthIn(class)
}

// longest returns the row with the longest time limit among the step's alternative tasks, preferring the first on a
// tie. The class parameter selects the column of limits, such as the column for remote communes.
func (s *state) longest(class string) *entry {
	return slices.MaxFunc(s.rows, func(a, b *entry) int {
		return cmp.Compare(a.limitIn(class).counted, b.limitIn(class).counted)
	})
}

// plan converts the rows of t into an outline of the procedure: its states, with their names, roles and time limits,
// and its total time. Each step and each waiting period becomes a state. An alternative task joins the state of the
// step above it.
func (t *table) plan() *outline {
	result := &outline{table: t, roles: t.roles()}
	result.totalRow, result.balances = t.balances()

	var step *state // the most recent step
	for _, e := range t.rows {
		switch {
		case e.Kind == KindStep:
			step = &state{rows: []*entry{e}, role: result.roles[e]}
			result.states = append(result.states, step)
		case e.Kind == KindWait:
			result.states = append(result.states, &state{rows: []*entry{e}})
		case e.Kind == KindAlternative && step != nil:
			// An alternative above the first step has no state to join, so it is skipped. checkRows asks the user about
			// it.
			step.rows = append(step.rows, e)
		}
	}

	result.nameStates()
	result.nameDocuments()
	result.setLimits()
	return result
}

// nameStates gives each state a unique name, made from the first words of its task. If the last step only hands over
// the result at the front desk, it gets the reserved name "collect".
func (p *outline) nameStates() {
	names := newNamer("_", map[string]bool{})
	for _, s := range p.states {
		s.name = names.take(keyName(s.duty(), "buoc"))
	}

	// A case already counts as resolved when it reaches "collect", so that step must have no work left. Do not rename a
	// step that signs the result, issues a document or has a time limit.
	last := p.states[len(p.states)-1]
	isAtOwnDesk := last.role == role{owner: desk}
	hasWork := last.row().Decides || last.issues() != "" || p.hasTime(last)
	if isAtOwnDesk && !hasWork {
		last.name = collect
	}
}

// nameDocuments gives an identifier to each interim document, and stores it in state.document. An interim document is
// one that a step issues to the applicant before the final result. Documents get the same identifier if their titles
// are equal, ignoring case.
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

// documentStem derives an identifier from a document's title, such as "giay_xac_nhan" from "Giấy xác nhận". Unlike
// keyName, it is not limited to four words, because many document titles begin with the same words.
func documentStem(title string) string {
	stem := strings.ReplaceAll(NameOf(title), "-", "_")
	if !strings.Contains(stem, "_") { // a single word could be a reserved word
		return keyName(title, "giay")
	}
	return stem
}

// hasTime reports whether s has a time limit that counts towards the procedure's total. The imported table may give
// separate limits for several classes of district, and a limit for any class is enough.
func (p *outline) hasTime(s *state) bool {
	return slices.ContainsFunc(p.balances, func(b balance) bool { return sum(s.rows, b.class) > 0 })
}

// keyName derives an identifier for a procedure file from the first four words of a text. For example, "Thẩm định hồ
// sơ" becomes "tham_dinh_ho_so".
//
// A single word could be a reserved word, so the prefix is added to it. With the prefix "buoc" (step), "Ký" becomes
// "buoc_ky".
func keyName(text, prefix string) string {
	parts := strings.Split(cmp.Or(NameOf(unnumbered(text)), prefix), "-")
	if len(parts) == 1 {
		return prefix + "_" + parts[0]
	}
	return strings.Join(parts[:min(len(parts), 4)], "_")
}

// namer makes names unique by appending a number to duplicates, as in "review", "review_2" and "review_3".
type namer struct {
	separator string          // goes between a name and its number
	taken     map[string]bool // the names already in use
	// lastNumber holds the last number that was tried for each name. Without it, numbering thousands of equal names
	// would take quadratic time.
	lastNumber map[string]int
}

func newNamer(separator string, taken map[string]bool) *namer {
	return &namer{separator: separator, taken: taken, lastNumber: map[string]int{}}
}

// take reserves and returns a unique name. If the requested name is in use, it appends the first free number, starting
// at 2.
func (n *namer) take(stem string) string {
	name := stem
	for n.taken[name] {
		n.lastNumber[stem] = max(n.lastNumber[stem]+1, 2)
		name = fmt.Sprint(stem, n.separator, n.lastNumber[stem])
	}
	n.taken[name] = true
	return name
}

// notCounted ("time not counted") is the time limit that a procedure file gives to a step that has no deadline and is
// excluded from the total time.
//
//i18n:keep stored
const notCounted = "Không tính thời gian"

// setLimits converts each state's time cell into the time limit to write in the YAML file. A step with an empty cell
// shares the limit of the step above it, if that limit counts towards the total. A step that gets no limit is bound
// only by the procedure's total time.
func (p *outline) setLimits() {
	var timed *state // the step whose limit an empty cell would share, or nil
	for _, s := range p.states {
		own := s.longest(ordinary)
		time := own.limits[ordinary]

		switch {
		// The last step, in which the applicant collects the result, has no limit. The applicant may come at any time.
		case s.name == collect:
		case s.waitsFor() == forDate:
			s.within = own.waitLength().String()
			p.setClassLimits(s)
		case s.isWait(): // a wait for the applicant has no limit
		case own.time() == "" && timed != nil && !p.hasTime(s):
			// The step's time cell is empty, and no other time column gives it a limit. Treat the cell as merged with
			// the one above, so that both steps share one limit. Skip the rest of the loop body, because the merged
			// cell may cover the next row too.
			s.within = "as " + timed.name
			continue
		case time.isUncounted && time.amount.isZero():
			// The cell excludes the step from the total, and gives no duration.
			s.within = notCounted
		default:
			s.within = time.amount.String()
			s.pauses = time.isUncounted
			p.setClassLimits(s)
		}

		// Let an empty cell in the next row share this row's limit, unless this row is a waiting period or does not
		// count towards the total.
		timed = nil
		if !s.isWait() && time.counted > 0 {
			timed = s
		}
	}
}

// setClassLimits fills s.withinIn with the step's time limits for special classes of districts, such as remote
// communes. Each element of p.balances after the first names one such class. A class is omitted if its limit is missing
// or equals the default.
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

// classTitle returns a display title for a class of districts that has its own time limits, such as remote communes. It
// uses the title of the class's table column, or else the name of the class.
func (p *outline) classTitle(class string) string {
	title := cmp.Or(p.steps()[0].heading.columnTitle(class), class)
	if title == strings.ToUpper(title) { // avoid showing a title all in capitals
		title = i18n.Capitalise(strings.ToLower(title))
	}
	return title
}

// offices returns the outside offices that do steps of the procedure, such as the tax office. The YAML file must
// declare these offices.
//
// A commune that takes part in a provincial procedure is not listed. It differs from case to case, so each case names
// it in the data field "place".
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

// actorsAt returns who does each step at the given office, as worded in the imported document.
func (p *outline) actorsAt(office string) (actors []string) {
	for _, s := range p.states {
		if s.at == office {
			actors = append(actors, s.written())
		}
	}
	return actors
}

// borrowedSpeller finds a row from which to take an office's display title. An imported document has one table of steps
// per procedure. If p's table does not spell out the office's name, another table may, as in "Director of the Health
// Department".
//
// It returns the first KindActor row that names the office. It returns nil if there is no such row, or if p's own table
// provides a title.
func (p *outline) borrowedSpeller(office string) *entry {
	if officeTitle(office, p.actorsAt(office)) != "" {
		return nil
	}
	return p.spellers[office]
}

// checkFits returns an error for the user if the table cannot be written as a plain list of steps, the "short form" of
// a procedure file. That happens if the table has too many steps, lacks a required duration, or needs a branch.
func (p *outline) checkFits() error {
	if len(p.states) > maxSteps {
		return errTooLong
	}
	if p.balances[0].binding().isZero() {
		return i18n.NewError("the table gives no time limit, either for a step or for the whole procedure; add a row with the total time limit")
	}

	for _, s := range p.states {
		if s.waitsFor() == forDate && s.within == "" {
			return i18n.NewError("the row “%s” describes a waiting period, but does not say how long it lasts; write the duration in the time column", s.row().excerpt())
		}
		for _, alternative := range s.rows[1:] {
			// A step and its alternatives form one state, which can have only one role. An alternative that names
			// nobody shares the role of its step.
			if !alternative.namesNobody() && p.roles[alternative] != s.role {
				return i18n.NewError("the rows “%s” and “%s” are alternatives for one step but name different roles, and a table allows only one role per step; write this procedure as a YAML file with states and transitions", s.row().excerpt(), alternative.excerpt())
			}
		}
	}
	return nil
}

var errTooLong = i18n.NewError("the table is too long; a procedure has at most %d steps", maxSteps)
