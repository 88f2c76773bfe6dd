package annex

import (
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Question is a question about one or more rows of a worksheet. It closes when its cause is corrected, or when its rows
// are checked.
type Question struct {
	// Code is one of the constants that begin with Doubt.
	Code string `json:"code"`
	// Lines are the lines of its rows in the annex, in ascending order. A row that the officer added has none.
	Lines []int `json:"lines"`
	// Text is the question, for a person.
	Text string `json:"text"`
	// Rows has the indexes of its rows in Worksheet.Rows.
	Rows []int `json:"-"`
	// Procedures has the indexes in Report.Procedures of those that it concerns.
	Procedures []int `json:"-"`
}

// The codes of doubts.
const (
	QuestionColumn  = "column"  // there is a second column of times
	QuestionActor   = "actor"   // an actor is not understood, or a step names nobody
	QuestionRow     = "row"     // a row has no clear part in the procedure, or the title is missing
	QuestionTime    = "time"    // a cell is not one limit, or words qualify the limit
	QuestionSum     = "sum"     // the total is missing, or differs from the sum of the steps
	QuestionWait    = "wait"    // a wait is not of a usual sort
	QuestionDecides = "decides" // another step may decide, or the hand-over comes first
	QuestionAmends  = "amends"  // the table may amend another procedure, or none
)

// question is a question about one row, before it is joined with those of other rows.
type question struct {
	code string
	row  *entry
	// words is equal in the doubts of one code that make one question.
	words string
	text  i18n.Text
	// isAnswered means that the officer has dealt with the row.
	isAnswered bool
}

// checker finds the doubts of one table. It reads only the worksheet, so a wrong correction raises a doubt like a wrong
// guess.
type checker struct {
	*outline
	questions []question
}

// questions returns all doubts about the table, including those that are answered.
func (p *outline) questions() []question {
	c := &checker{outline: p}
	c.checkColumns()
	c.checkTitle()
	c.checkRows()
	c.checkCutRows()
	c.checkTotal()
	c.checkTotalQualifiers()
	c.checkDecision()
	c.checkEarlyResults()
	return c.questions
}

// ask adds a doubt. It is one question with those of other rows that have the same code and words.
func (c *checker) ask(code string, row *entry, words string, text i18n.Text) {
	found := question{code: code, row: row, words: strings.ToLower(words), text: text, isAnswered: row.IsChecked}
	c.questions = append(c.questions, found)
}

// askAlone adds a doubt that concerns only this table.
func (c *checker) askAlone(code string, row *entry, text i18n.Text) {
	c.ask(code, row, "table "+strconv.Itoa(c.title.index), text)
}

// excerpt returns the beginning of what a row says, for a question.
func (e *entry) excerpt() string { return shorten(e.text(), 80) }

// checkColumns asks about a second column of times under the headings of the steps.
func (c *checker) checkColumns() {
	var seen []*entry
	for _, step := range c.steps() {
		heading := step.heading
		if heading == nil || slices.Contains(seen, heading) {
			continue
		}
		seen = append(seen, heading)

		if text := columnQuestion(heading); !text.IsZero() {
			c.ask(QuestionColumn, heading.columns, text.EN, text)
		}
	}
}

// columnQuestion returns the question about a second column of times under a heading, or the zero text.
func columnQuestion(heading *entry) i18n.Text {
	// The question names only the first class, because one check of the row of meanings answers for all its columns.
	if classes := heading.classes(); len(classes) > 0 {
		title := shorten(heading.columnTitle(classes[0]), 120)
		if title == "" { // the heading of the column before it may span both
			return i18n.T("There is a second column of times, without a title. Does it give the limits for a class of communes?")
		}
		return i18n.T("There is a second column of times, «%s». Does it give the limits for a class of communes?", title)
	}

	// The ordinary times are expected in the first column that speaks of the time. They are in a later one if the guess
	// took its shorter times for those after a reduction, or if the officer chose it. first is -1 if no cell speaks of
	// the time, as may be so in a heading that the officer has marked.
	first := slices.IndexFunc(heading.Cells, timeHeading().MatchString)
	if first >= 0 && first < slices.Index(heading.columns.Cells, MeansTime) {
		taken := shorten(heading.columnTitle(ordinary), 120)
		if taken == "" {
			return i18n.T("There are two columns of times. Does the second apply instead of the first?")
		}
		return i18n.T("There are two columns of times. Does «%s» apply instead of «%s»?", taken, shorten(heading.cell(first), 120))
	}
	return i18n.Text{}
}

func (c *checker) checkTitle() {
	if !c.hasTitle() {
		c.askAlone(QuestionRow, c.title, i18n.T("No procedure title was found above the step «%s». Which row is the title?", c.title.excerpt()))
	}
	if rival := c.rivalTitle(); rival != nil {
		text := i18n.T("Is the procedure's title «%s» or «%s»?", c.title.excerpt(), rival.excerpt())
		c.askAlone(QuestionRow, c.title, text)
	}
	if !c.amendsQuestion.IsZero() {
		c.askAlone(QuestionAmends, c.title, c.amendsQuestion)
	}
}

// rivalTitle returns a row between a title without a number and the first step that could as well be the title, or nil.
// That is a note, or a phase that no other phase follows.
func (c *checker) rivalTitle() *entry {
	if !c.hasTitle() || c.title.number != "" {
		return nil
	}

	first, _ := c.stepSpan()
	hasLaterPhase := slices.ContainsFunc(c.rows[first:], func(e *entry) bool { return e.Kind == KindPhase })
	for _, e := range c.rows[:first] {
		hasNoPart := e.Kind == KindNote || (e.Kind == KindPhase && !hasLaterPhase)
		if hasNoPart && e.mayNameProcedure() && e.hasLowerCase() && !e.isDetailOf(c.title) {
			return e
		}
	}
	return nil
}

// isDetailOf reports whether a line only gives a detail of the procedure with the given title, such as its code or its
// field. A line with a colon does, unless it has words besides a code and there is reason to take them for the name.
func (e *entry) isDetailOf(title *entry) bool {
	mayGiveName := plainTitle(e.duty) != "" && (e.isLabelledName() || title.isSerial())
	return strings.Contains(e.duty, ":") && !mayGiveName
}

// checkCutRows asks about each row that seems to be the rest of the step above it, as a page of a PDF leaves it. The
// sum does not show such a row, because only one half has the time.
func (c *checker) checkCutRows() {
	_, last := c.stepSpan()
	var above *entry // the last row so far, apart from those of a page's break
	for i, e := range c.rows {
		if e.Kind == KindHeading || e.isPageFurniture() {
			continue
		}

		// checkNote asks about the notes between the steps.
		mayBeRest := e.Kind == KindStep || (e.Kind == KindNote && i > last)
		if mayBeRest && above != nil && above.isWork() && goesOnWith(e, above) {
			text := i18n.T("«%s» seems to be the rest of the row above. Is it a row of its own?", e.excerpt())
			c.ask(QuestionRow, e, e.duty, text)
		}
		above = e
	}
}

// goesOnWith reports whether a row reads like the second half of a step.
func goesOnWith(e, step *entry) bool {
	initial, _ := utf8.DecodeRuneInString(e.duty)
	lacksTime := e.time() == "" || step.time() == ""
	return e.number == "" && unicode.IsLower(initial) && lacksTime
}

// checkRows checks the steps and the waits, and the notes between them.
func (c *checker) checkRows() {
	first, last := c.stepSpan()
	for i, e := range c.rows {
		switch {
		case e.Kind == KindAlternative && i < first:
			c.ask(QuestionRow, e, e.duty, i18n.T("«%s» looks like an alternative way to do a step, but there is no step above it. Is it a step itself?", e.excerpt()))
		case e.isWork():
			c.checkActor(e)
			c.checkStep(e)
		case e.Kind == KindWait:
			c.checkWait(e, c.rows[i+1:])
		case e.Kind == KindNote && first < i && i < last:
			c.checkNote(e, c.rows[i-1])
		}
	}
}

// checkActor asks who does a step, unless the step has a role of its own or the dictionary knows its actor.
func (c *checker) checkActor(step *entry) {
	actor := c.actorOf(step)
	switch {
	case step.namesNobody() && step.Kind == KindStep: // an alternative has the actor of its step
		c.ask(QuestionActor, step, step.duty, i18n.T("The step «%s» does not say who is responsible. Who does it?", step.excerpt()))
	case step.Owner == "" && actor != nil && (!actor.proposal.isKnown || c.isUnnamedOutsider(step)):
		c.ask(QuestionActor, actor, actor.actor, i18n.T("Which office and which role does «%s» mean?", shorten(actor.actor, 120)))

		// To replace the proposal is an answer too.
		if marked := (role{at: actor.At, owner: actor.Owner}); marked != actor.proposal.role && marked.owner != "" {
			c.questions[len(c.questions)-1].isAnswered = true
		}
	}
}

// isUnnamedOutsider reports whether a step of a commune's procedure is done by another agency that has no name, as in
// "Lãnh đạo Sở" and "Lãnh đạo nhà trường". Without an office, the step would go to the commune's own staff.
func (c *checker) isUnnamedOutsider(step *entry) bool {
	who := c.markedRole(step)
	return c.level == commune && c.levelOf(step) == province && who.at == "" && who.owner != desk
}

// checkStep asks about a step that says nothing, and about its times.
func (c *checker) checkStep(step *entry) {
	if step.duty == "" && step.time() == "" {
		c.ask(QuestionRow, step, step.actor, i18n.T("The row of «%s» has neither a duty nor a time. Is it a step?", step.excerpt()))
	}
	c.checkTimes(step)
}

// checkTimes asks about each time of a row that the procedure uses, if it is not just one limit.
func (c *checker) checkTimes(e *entry) {
	for _, used := range c.balances {
		if cell := e.times[used.class]; e.limits[used.class].isUnclear {
			c.ask(QuestionTime, e, cell, i18n.T("«%s» cannot be read as a single time limit. Which limit applies?", shorten(cell, 120)))
		} else if e != c.totalRow {
			c.checkQualifier(e, used.class)
		}
	}
}

// checkNote asks about a note between two steps, which the procedure would drop. A single text under a wait or another
// note only goes on with that.
func (c *checker) checkNote(note, above *entry) {
	continues := (above.Kind == KindWait || above.Kind == KindNote) && len(note.filled()) == 1 && !above.isPageFurniture()
	if !continues && !note.isPageFurniture() {
		c.ask(QuestionRow, note, note.duty, i18n.T("«%s» stands between two steps. Is it a step, a wait, or only a note?", note.excerpt()))
	}
}

// checkWait asks about a wait that is neither a posting nor ends when the applicant comes to the desk. A wait pauses
// the total, so one that is really an office's work would hide that office's delay. It also asks about its times.
func (c *checker) checkWait(wait *entry, below []*entry) {
	if wait.Owner == forDate { // the applicant has no limit, so that time is not used
		c.checkTimes(wait)
	}

	next := slices.IndexFunc(below, (*entry).isWork)
	endsAtDesk := next >= 0 && c.roles[below[next]].owner == desk

	switch {
	case wait.Owner == forDate && !wait.isPosting():
		c.ask(QuestionWait, wait, forDate+wait.duty, i18n.T("«%s» was read as a waiting period, but is not the posting of a public notice. Must the case wait for the whole period, in addition to the total time limit?", wait.excerpt()))
	case wait.Owner == forApplicant && !endsAtDesk:
		c.ask(QuestionWait, wait, forApplicant+wait.duty, i18n.T("The step after «%s» is not at the one-stop desk. Does the case wait for the applicant there?", wait.excerpt()))
	}
}

// checkTotal asks about the first class in which the total is missing, or differs from the sum of the steps.
func (c *checker) checkTotal() {
	wrong := slices.IndexFunc(c.balances, func(b balance) bool { return !b.isRight() })
	if wrong < 0 {
		// A total that adds up may still come from an unclear cell, or be in another kind of day: the sums count each
		// day as 8 hours.
		c.checkTimes(c.totalRow)
		c.checkKindOfDay()
		return
	}

	found := c.balances[wrong]
	var text i18n.Text
	switch {
	case found.stated.isZero():
		text = i18n.T("The table states no total time limit. Is the total %s, the sum of the steps?", found.steps)
	case found.steps.isZero():
		text = i18n.T("The total time limit is %s, but no step has a time limit. Is that right?", found.stated)
	default:
		text = i18n.T("The steps add up to %s, but the total is %s. Which is right?", found.steps, found.stated)
	}
	if found.class != ordinary {
		text = i18n.T("In the column «%s»: %v", shorten(c.classTitle(found.class), 120), text)
	}
	c.askAlone(QuestionSum, c.totalRow, text)
}

// checkKindOfDay asks about a total of plain days in a column of working time. Unlike a step, the total does not take
// the heading's unit: it is often the law's limit in calendar days, which working days would lengthen.
func (c *checker) checkKindOfDay() {
	for _, b := range c.balances {
		isInColumn := c.totalRow.times[b.class] != ""
		if isInColumn && b.stated.under(c.totalRow.heading.units[b.class]) != b.stated {
			//i18n:keep vocabulary
			text := i18n.T("The heading says working time, but the total says only «ngày». Does the total count days off too? If not, add «làm việc» to it.")
			c.ask(QuestionSum, c.totalRow, text.EN, text)
			return
		}
	}
}

// checkDecision asks about the deciding step, unless it is the proposed one and that is beyond doubt. Even then it asks
// if the hand-over seems to come first.
func (c *checker) checkDecision() {
	marked := c.decidingStep()
	words := actorKey(marked.actor) + " " + i18n.Fold(marked.duty)
	proposed, isSure := c.proposeDecision(c.roles)
	early := c.earlyHandOver()

	switch {
	case marked != proposed || !isSure:
		text := i18n.T("Is the final result signed in the step «%s»? No result can be issued before that step.", marked.excerpt())
		c.ask(QuestionDecides, marked, words, text)
	case early != nil:
		text := i18n.T("The step «%s» stands before the deciding step «%s». If it hands over the result, move its row down. Is the order right?", early.excerpt(), marked.excerpt())
		c.ask(QuestionDecides, marked, words+" after "+i18n.Fold(early.duty), text)
	}
}

// checkEarlyResults asks about each intermediate result that the desk issues before anybody has signed or decided.
func (c *checker) checkEarlyResults() {
	for _, s := range c.states {
		if s.rank() == procedure.RankSigner || s.row().Decides {
			return
		}
		if s.owner == desk && s.issues() != "" {
			step := s.row()
			text := i18n.T("The desk issues «%s» in the step «%s», before anybody has signed. May that document be issued unsigned?", shorten(s.issues(), 80), step.excerpt())
			c.ask(QuestionRow, step, step.duty+" issues "+s.issues(), text)
		}
	}
}

// questions joins the doubts that have the same code and words.
type questions struct {
	list []Question
	// positions has the index in list for a code and its words.
	positions map[[2]string]int
	// hasRow is set for an index in list and one of its Rows.
	hasRow map[[2]int]bool
}

func newQuestions() *questions {
	return &questions{list: []Question{}, positions: map[[2]string]int{}, hasRow: map[[2]int]bool{}}
}

// add adds a doubt about the procedure with the given index. Procedures come in the order of their indexes.
func (q *questions) add(found question, procedure int, lang i18n.Lang) {
	key := [2]string{found.code, found.words}
	position, isAsked := q.positions[key]
	if !isAsked {
		position = len(q.list)
		q.positions[key] = position
		q.list = append(q.list, Question{Code: found.code, Lines: []int{}, Text: found.text.In(lang)})
	}

	question := &q.list[position]
	if n := len(question.Procedures); n == 0 || question.Procedures[n-1] != procedure {
		question.Procedures = append(question.Procedures, procedure)
	}
	if pair := [2]int{position, found.row.index}; !q.hasRow[pair] {
		q.hasRow[pair] = true
		question.Rows = append(question.Rows, found.row.index)
	}
}

// sorted returns the questions with their lines, in the order of their first lines.
func (q *questions) sorted(sheet *Worksheet) []Question {
	for i := range q.list {
		question := &q.list[i]
		for _, index := range question.Rows {
			if line := sheet.Rows[index].Line; line != 0 {
				question.Lines = append(question.Lines, line)
			}
		}
		slices.Sort(question.Lines)
		question.Lines = slices.Compact(question.Lines)
	}

	slices.SortStableFunc(q.list, func(a, b Question) int { return slices.Compare(a.Lines, b.Lines) })
	return q.list
}
