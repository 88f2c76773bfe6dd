package annex

import (
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/motcua/motcua/adapters/officefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// Question asks the user about rows that the importer may have misunderstood. The user answers by correcting the rows
// in the worksheet, or by marking the rows as checked.
type Question struct {
	// Code is the kind of question, such as QuestionTime.
	Code string `json:"code"`
	// Lines lists the line numbers of the rows in the imported file, in ascending order. A row that the user added has
	// no line number.
	Lines []int `json:"lines"`
	// Text is the question, in the language of the report.
	Text string `json:"text"`
	// Answer is set only for a catalogue sheet. It is the time limit or code that the worksheet holds for the rows: the
	// importer's proposal, or what the user wrote. It may be "".
	Answer string `json:"-"`
	// Rows lists the rows in question, as indexes into Worksheet.Rows.
	Rows []int `json:"-"`
	// Procedures lists the affected procedures, as indexes into Report.Procedures.
	Procedures []int `json:"-"`
}

// Values of [Question.Code], which says what the importer is unsure about.
const (
	QuestionColumn  = "column"  // the table has a second column of time limits
	QuestionActor   = "actor"   // it is unclear who performs a step
	QuestionRow     = "row"     // the purpose of a row is unclear, a cell is unreadable, or the title is missing
	QuestionTime    = "time"    // a cell does not hold exactly one time limit, or has extra words
	QuestionSum     = "sum"     // the total time is missing, or differs from the sum of the steps
	QuestionWait    = "wait"    // a waiting period may really be an office's work
	QuestionDecides = "decides" // it is unclear which step signs the result, or the steps seem out of order
	QuestionAmends  = "amends"  // it is unclear whether the table amends a published procedure
	QuestionLevel   = "level"   // nothing gives the level of government of a row in a catalogue sheet
	QuestionCode    = "code"    // a row of a catalogue sheet has no valid national code
)

// question asks the user about one row that the importer may have misunderstood. Questions of the same kind about the
// same text are later merged into one [Question].
type question struct {
	code string
	row  *entry
	// words identifies the subject, so that duplicate questions can be merged. It is usually the text that caused the
	// question, in lower case.
	words  string
	text   i18n.Text
	answer string // see Question.Answer
	// isAnswered is true if the user has already accepted or corrected the row.
	isAnswered bool
}

// unreadQuestion asks the user to correct the cell that [officefile.CheckCells] has rejected with err. Neither checking
// the row nor Options.Accept answers the question, because the importer has no guess to confirm. No two rows share
// the question, because cells that look alike, such as two "#REF!", may hide different values.
func unreadQuestion(err error, rowIndex int) question {
	text := i18n.T("The row is held back until it is corrected, in the file or in the worksheet: %v.", i18n.ErrorText(err))
	return question{code: QuestionRow, words: "unread " + strconv.Itoa(rowIndex), text: text}
}

// unreadQuestions returns a question for each row of the table that has an unreadable cell in an imported column.
func (t *table) unreadQuestions() (questions []question) {
	for _, e := range slices.Concat(t.parents, t.ownRows()) {
		var cells []string
		for column, cell := range e.Cells {
			if e.Kind == KindTitle || e.isParagraph() || e.heading.columns.Cell(column) != MeansNothing {
				cells = append(cells, cell)
			}
		}
		if err := officefile.CheckCells(cells...); err != nil && (e.Kind != KindNote || !e.IsChecked) {
			found := unreadQuestion(err, e.index)
			found.row = e
			if officefile.CheckCells(e.time()) != nil {
				found.code = QuestionTime
			}
			questions = append(questions, found)
		}
	}
	return questions
}

// checker collects questions for the user about the parts of a table of steps that the importer may have misunderstood.
// The user must answer them before the table is imported as a procedure.
//
// The checks do not distinguish the importer's guesses from the user's corrections, so a faulty correction raises a
// question too.
type checker struct {
	*outline
	questions []question
}

// questions checks a table of steps for anything that the importer may have misunderstood, and returns a question for
// the user about each doubt. The result includes questions that the user has already answered.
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

// ask records a question for the user about a row that the importer may have misunderstood. The question counts as
// answered if the user has marked the row as checked.
//
// code is the kind of question, such as QuestionTime. words is its subject, such as the phrase that caused it.
// Questions with the same kind and subject are later merged, so the user is asked only once about a phrase that occurs
// in fifty rows.
func (c *checker) ask(code string, row *entry, words string, text i18n.Text) {
	found := question{code: code, row: row, words: strings.ToLower(words), text: text, isAnswered: row.IsChecked}
	c.questions = append(c.questions, found)
}

// askAlone records a question for the user about a row of the table being imported. It is like [checker.ask], except
// that the question is never merged with similar questions about other tables.
func (c *checker) askAlone(code string, row *entry, text i18n.Text) {
	c.ask(code, row, "table "+strconv.Itoa(c.title.index), text)
}

// excerpt returns the row's text, shortened to 80 characters so that a message can quote it.
func (e *entry) excerpt() string { return shorten(e.text(), 80) }

// checkColumns asks the user what a second column of time limits means, if the table has such a column. It checks each
// heading row that has steps below it.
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

// columnQuestion returns the question to ask the user if a table's heading row has two columns of time limits. The
// second column may apply only to certain districts, such as remote ones, or it may replace the first column. The
// result is zero if there is nothing to ask.
func columnQuestion(heading *entry) i18n.Text {
	// Several classes of districts may each have a column. Ask about only the first, because one answer confirms the
	// meanings of all columns.
	if classes := heading.classes(); len(classes) > 0 {
		title := shorten(heading.columnTitle(classes[0]), 120)
		if title == "" { // the heading of the previous column may span both columns
			return i18n.T("The table has a second column of time limits, without a heading. Do these limits apply to a particular class of communes?")
		}
		return i18n.T("The table has a second column of time limits, “%s”. Do these limits apply to a particular class of communes?", title)
	}

	// The default limits normally come from the first column whose heading mentions time. Ask if a later column was
	// chosen instead, either by the user or because its limits are shorter. A heading row that was marked by hand may
	// have no such column.
	first := slices.IndexFunc(heading.Cells, timeHeading().MatchString)
	if first >= 0 && first < slices.Index(heading.columns.Cells, MeansTime) {
		taken := shorten(heading.columnTitle(ordinary), 120)
		if taken == "" {
			return i18n.T("The table has two columns of time limits. Should the second column be used instead of the first?")
		}
		return i18n.T("The table has two columns of time limits. Should the column “%s” be used instead of “%s”?", taken, shorten(heading.Cell(first), 120))
	}
	return i18n.Text{}
}

func (c *checker) checkTitle() {
	if !c.hasTitle() {
		c.askAlone(QuestionRow, c.title, i18n.T("No procedure title was found above the step “%s”. Which row is the title?", c.title.excerpt()))
	}
	if rival := c.rivalTitle(); rival != nil {
		text := i18n.T("Is the procedure's title “%s” or “%s”?", c.title.excerpt(), rival.excerpt())
		c.askAlone(QuestionRow, c.title, text)
	}
	if !c.amendsQuestion.IsZero() {
		c.askAlone(QuestionAmends, c.title, c.amendsQuestion)
	}
}

// rivalTitle checks whether the importer may have picked the wrong row of a table as the procedure's title. It returns
// an equally likely row, so that the user can be asked to choose, or nil if there is none. A numbered title is
// considered certain, and has no rival.
//
// The candidates are the notes between the title and the first step. A subheading (KindPhase) in that position is a
// candidate too, unless later subheadings show that the table really is divided into phases.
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

// isDetailOf reports whether row e, below the given procedure title, only adds a detail such as "Code: 1.000080". The
// importer uses it to rule out rows that might otherwise be the procedure's name.
//
// A row with a colon counts as a detail, with two exceptions in which it may hold the name:
//
//   - The row is labelled "Name of procedure:".
//   - The title is only a serial number, such as "Process no. 11".
func (e *entry) isDetailOf(title *entry) bool {
	mayGiveName := plainTitle(e.duty) != "" && (e.isLabelledName() || title.isSerial())
	return strings.Contains(e.duty, ":") && !mayGiveName
}

// checkCutRows asks the user about each row that looks like the second half of the step above it. A page break in a PDF
// can split a row in this way. Comparing the steps with the total time does not reveal the split, because only one half
// has a time limit.
func (c *checker) checkCutRows() {
	_, last := c.stepSpan()
	var above *entry // the previous row, ignoring repeated headings and page numbers
	for i, e := range c.rows {
		if e.Kind == KindHeading || e.isPageFurniture() {
			continue
		}

		// Skip the notes between steps, because checkNote asks about them.
		mayBeRest := e.Kind == KindStep || (e.Kind == KindNote && i > last)
		if mayBeRest && above != nil && above.isWork() && continuesStep(e, above) {
			text := i18n.T("“%s” seems to continue the row above. Is it really a separate row?", e.excerpt())
			c.ask(QuestionRow, e, e.duty, text)
		}
		above = e
	}
}

// continuesStep reports whether the row e looks like the second half of a step that a page break has split. Such a row
// has no number and starts in lower case, and at most one of the two halves has a time limit.
func continuesStep(e, step *entry) bool {
	initial, _ := utf8.DecodeRuneInString(e.duty)
	lacksTime := e.time() == "" || step.time() == ""
	return e.number == "" && unicode.IsLower(initial) && lacksTime
}

// checkRows records the questions for the user about individual rows of the table: the steps, the waiting periods, and
// the notes between steps.
func (c *checker) checkRows() {
	first, last := c.stepSpan()
	for i, e := range c.rows {
		switch {
		case e.Kind == KindAlternative && i < first:
			c.ask(QuestionRow, e, e.duty, i18n.T("“%s” looks like an alternative way to do a step, but there is no step above it. Is it a step itself?", e.excerpt()))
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

// checkActor asks the user who performs a step, if the importer cannot tell. The step's actor cell may be empty, or may
// name an office or post that is not recognised. No question is needed if the worksheet sets a role on the step itself.
func (c *checker) checkActor(step *entry) {
	actor := c.actorOf(step)
	switch {
	case step.namesNobody() && step.Kind == KindStep: // an alternative inherits the actor of its step
		c.ask(QuestionActor, step, step.duty, i18n.T("The step “%s” does not say who is responsible. Who does it?", step.excerpt()))
	case step.Owner == "" && actor != nil && (!actor.proposal.isKnown || c.isUnnamedOutsider(step)):
		c.ask(QuestionActor, actor, actor.actor, i18n.T("Which office and which role does “%s” mean?", shorten(actor.actor, 120)))

		// If the user has replaced the proposed office or role, count that as an answer.
		if marked := (role{at: actor.At, owner: actor.Owner}); marked != actor.proposal.role && marked.owner != "" {
			c.questions[len(c.questions)-1].isAnswered = true
		}
	}
}

// isUnnamedOutsider reports whether an imported step of a commune's procedure is performed by an unnamed outside
// agency. An example is "Lãnh đạo Sở" (head of the department), which does not say which department. The user must
// supply the office, or else the step would be assigned to the commune's own staff.
func (c *checker) isUnnamedOutsider(step *entry) bool {
	who := c.markedRole(step)
	return c.level == commune && c.levelOf(step) == province && who.at == "" && who.owner != desk
}

// checkStep asks the user about a step that has neither a description nor a time limit, and about any unclear time
// limits of the step.
func (c *checker) checkStep(step *entry) {
	if step.duty == "" && step.time() == "" {
		c.ask(QuestionRow, step, step.actor, i18n.T("The row “%s” has neither a duty nor a time limit. Is it a step?", step.excerpt()))
	}
	c.checkTimes(step)
}

// checkTimes asks the user about a row's time limit if it is ambiguous, as in "3-5 days", or has extra words, as in "3
// days after the inspection". It checks each time column that the procedure uses; c.balances has one element for each.
//
// If the row states the procedure's total time, [checker.checkTotalQualifiers] checks its extra words instead.
func (c *checker) checkTimes(e *entry) {
	for _, used := range c.balances {
		if cell := e.times[used.class]; e.limits[used.class].isUnclear {
			c.ask(QuestionTime, e, cell, i18n.T("“%s” cannot be read as a single time limit. Which limit applies?", shorten(cell, 120)))
		} else if e != c.totalRow {
			c.checkQualifier(e, used.class)
		}
	}
}

// checkNote asks the user about a note between two steps. Notes are not imported, so a step that was mistaken for a
// note would be lost. above is the row just above the note.
//
// No question is needed for a page number, or for a single cell of text that continues a preceding wait or note.
func (c *checker) checkNote(note, above *entry) {
	continues := (above.Kind == KindWait || above.Kind == KindNote) && len(note.filled()) == 1 && !above.isPageFurniture()
	if !continues && !note.isPageFurniture() {
		c.ask(QuestionRow, note, note.duty, i18n.T("“%s” stands between two steps. Is it a step, a wait, or only a note?", note.excerpt()))
	}
}

// checkWait asks the user about a waiting period that looks unusual, given the rows that follow it. A wait pauses the
// procedure's total time limit, so mistaking an office's work for a wait would hide that office's delay.
//
// Two kinds of wait are normal:
//
//   - a fixed period during which a public notice is displayed
//   - a wait for the applicant that is followed by a step at the front desk
func (c *checker) checkWait(wait *entry, below []*entry) {
	if wait.Owner == forDate { // a wait for the applicant has no limit, so its time cells are not used
		c.checkTimes(wait)
	}

	next := slices.IndexFunc(below, (*entry).isWork)
	endsAtDesk := next >= 0 && c.roles[below[next]].owner == desk

	switch {
	case wait.Owner == forDate && !wait.isPosting():
		c.ask(QuestionWait, wait, forDate+wait.duty, i18n.T("The row “%s” was read as a waiting period, which is usual only while a public notice is on display. Must the case really wait for this whole period, on top of the total time limit?", wait.excerpt()))
	case wait.Owner == forApplicant && !endsAtDesk:
		c.ask(QuestionWait, wait, forApplicant+wait.duty, i18n.T("“%s” was read as a wait for the applicant, but the next step is not at the one-stop desk. Does the case really wait for the applicant at this point?", wait.excerpt()))
	}
}

// checkTotal asks the user about the procedure's total time limit if the total is missing or differs from the sum of
// the steps.
//
// A table can have several time columns, for different classes of districts, and c.balances holds the total and the sum
// for each. Only the first column with such a problem is reported.
func (c *checker) checkTotal() {
	wrong := slices.IndexFunc(c.balances, func(b balance) bool { return !b.isRight() })
	if wrong < 0 {
		// The total adds up, but its cell may still be ambiguous. It may also use the wrong kind of day, because the
		// sums count both calendar days and working days as 8 hours.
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
		text = i18n.T("In the column “%s”: %v", shorten(c.classTitle(found.class), 120), text)
	}
	c.askAlone(QuestionSum, c.totalRow, text)
}

// checkKindOfDay asks the user whether a total time limit means calendar days or working days. The question arises if
// the total says only "ngày" (days) but its column heading says working time.
//
// A step inherits the heading's unit, but the total does not. The total is often a legal limit in calendar days, and
// reading it as working days would lengthen it.
func (c *checker) checkKindOfDay() {
	for _, b := range c.balances {
		isInColumn := c.totalRow.times[b.class] != ""
		if isInColumn && b.stated.under(c.totalRow.heading.units[b.class]) != b.stated {
			//i18n:keep vocabulary
			text := i18n.T("The heading says working time, but the total says only “ngày”. Does the total count days off too? If not, add “làm việc” to it.")
			c.ask(QuestionSum, c.totalRow, text.EN, text)
			return
		}
	}
}

// checkDecision asks the user to confirm which step signs the final result. It does so when the importer is unsure of
// its guess, or when the worksheet marks a different step.
//
// Otherwise, if the result seems to be handed to the applicant before it is signed, it asks the user to confirm the
// order of the steps.
func (c *checker) checkDecision() {
	marked := c.decidingStep()
	words := actorKey(marked.actor) + " " + i18n.Fold(marked.duty)
	proposed, isSure := c.proposeDecision(c.roles)
	early := c.earlyHandOver()

	switch {
	case marked != proposed || !isSure:
		text := i18n.T("Is the final result signed in the step “%s”? No result can be issued before that step.", marked.excerpt())
		c.ask(QuestionDecides, marked, words, text)
	case early != nil:
		text := i18n.T("The step “%s” seems to hand over the result, but comes before the step “%s”, which decides the case. Is this order right? If not, move the first step's row below the second's.", early.excerpt(), marked.excerpt())
		c.ask(QuestionDecides, marked, words+" after "+i18n.Fold(early.duty), text)
	}
}

// checkEarlyResults asks the user about each step in which the front desk issues a document to the applicant before any
// signing or deciding step. Such a document would leave the office unsigned.
func (c *checker) checkEarlyResults() {
	for _, s := range c.states {
		if s.rank() == procedure.RankSigner || s.row().Decides {
			return
		}
		if s.owner == desk && s.issues() != "" {
			step := s.row()
			text := i18n.T("The desk issues “%s” in the step “%s”, before anybody has signed. May that document be issued unsigned?", shorten(s.issues(), 80), step.excerpt())
			c.ask(QuestionRow, step, step.duty+" issues "+s.issues(), text)
		}
	}
}

// questions builds a report's list of questions for the user. It merges questions of the same kind about the same text,
// so that the user is asked only once even if the text occurs in many rows.
type questions struct {
	list []Question
	// positions gives each question's index in the list. The key is {question.code, question.words}.
	positions map[[2]string]int
	// hasRow is the set of (index in list, row index) pairs that were already added.
	hasRow map[[2]int]bool
}

func newQuestions() *questions {
	return &questions{list: []Question{}, positions: map[[2]string]int{}, hasRow: map[[2]int]bool{}}
}

// add adds a question about one row to the list. If the list already has a question of the same kind about the same
// text, the row is appended to that question instead.
//
// The procedure parameter is the index of the row's procedure in Report.Procedures. It must not decrease from one call
// to the next.
func (q *questions) add(found question, procedure int, lang i18n.Lang) {
	key := [2]string{found.code, found.words}
	position, isAsked := q.positions[key]
	if !isAsked {
		position = len(q.list)
		q.positions[key] = position
		added := Question{Code: found.code, Lines: []int{}, Text: found.text.In(lang), Answer: found.answer}
		q.list = append(q.list, added)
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

// sorted fills in each question's Lines from the worksheet, and returns the questions sorted by line number.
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
