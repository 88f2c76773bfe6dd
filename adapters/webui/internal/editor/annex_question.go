package editor

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/view"
)

// annexQuestion is a question that the import page asks about an annex. The importer asks when it is unsure how to read
// some rows. One answer applies to all those rows.
type annexQuestion struct {
	Text  string // the wording of the question
	Where string // the line numbers, and the title or count of the affected procedures
	Rows  string // the indexes of the rows in question, formatted by joinRows
	Row   int    // the index of the table row that the question links to
	// Controls are the inputs for correcting the rows of an open question. If there are none, the user either accepts
	// the rows or edits them in the table.
	Controls []*forms.Input
	Answer   string // the user's answer, or "" while the question is open
	// IsOfActor reports whether the question is about who performs a step. The page shows those rows on a separate tab.
	IsOfActor bool
	// IsYesOrNo marks the question of whether a table amends a published procedure. Its button reads "Yes" instead of
	// "Accept unchanged".
	IsYesOrNo bool
}

// openQuestions returns the importer's unanswered questions, up to [forms.MaxListedDiagnostics], with the inputs for
// answering them. A procedure cannot be published while it has an unanswered question.
func (v *worksheetView) openQuestions() (questions []annexQuestion) {
	for _, question := range ui.FirstN(v.report.Questions, forms.MaxListedDiagnostics) {
		shown := v.question(&question)
		shown.Controls = v.controls(&question)
		shown.IsYesOrNo = question.Code == annex.QuestionAmends
		questions = append(questions, shown)
	}
	return questions
}

// answeredQuestions returns the importer's questions that the user has already answered, with the answers.
func (v *worksheetView) answeredQuestions() (questions []annexQuestion) {
	for _, question := range v.report.Answered {
		shown := v.question(&question)
		shown.Answer = v.answer(&question)
		questions = append(questions, shown)
	}
	return questions
}

// question prepares one of the importer's questions for display. The result includes the question's location in the
// imported document, such as "Line 4, 9 · 2 procedures". The caller sets the Controls or Answer field.
func (v *worksheetView) question(question *annex.Question) annexQuestion {
	const mostLines = 5
	var lines []string
	for _, line := range question.Lines {
		if line > 0 { // a row that the user added has no line number
			lines = append(lines, strconv.Itoa(line))
		}
	}
	if len(lines) > mostLines {
		lines = append(lines[:mostLines], "…")
	}

	shown := annexQuestion{Text: question.Text, Rows: joinRows(question.Rows...), Row: question.Rows[0]}
	shown.Where = v.tr("%d {procedure|procedures}", len(question.Procedures))
	// If only one procedure is affected, show its title instead of the count.
	if len(question.Procedures) == 1 {
		title := v.report.Procedures[question.Procedures[0]].Title
		shown.Where = cmp.Or(abridge(title, 18), shown.Where)
	}
	if lines != nil {
		shown.Where = v.tr("Line %s", strings.Join(lines, ", ")) + " · " + shown.Where
	}

	// The question links to a row of the table on the page. That table hides KindActor and KindColumns rows, so for
	// those, link to the first affected procedure instead.
	kind := v.rows[shown.Row].Kind
	shown.IsOfActor = kind == annex.KindActor
	if shown.IsOfActor || kind == annex.KindColumns {
		shown.Row = v.report.Procedures[question.Procedures[0]].Rows[0]
	}
	return shown
}

// controls returns the form inputs for answering a question that the importer asks about some rows. The user answers by
// correcting those rows.
//
// It returns nil if the question has no particular cell to correct. Examples are a total time that differs from the sum
// of the steps, and whether a table amends a published procedure.
func (v *worksheetView) controls(question *annex.Question) []*forms.Input {
	rows := question.Rows
	switch question.Code {
	case annex.QuestionColumn:
		var lists []*forms.Input
		for _, column := range v.questionedColumns(rows[0]) {
			lists = append(lists, v.meaningList(rows, column))
		}
		return lists
	case annex.QuestionActor:
		return []*forms.Input{v.roleList(rows, v.tr("Role")), v.officeList(rows, v.tr("body::Office"))}
	case annex.QuestionRow:
		return []*forms.Input{v.kindList(rows, v.tr("Kind of row"))}
	case annex.QuestionWait:
		return []*forms.Input{v.waitList(rows, v.tr("What the step waits for"))}
	case annex.QuestionTime:
		return v.timeInputs(rows)
	case annex.QuestionDecides:
		return []*forms.Input{v.decidingList(question)}
	}
	return nil
}

// questionedColumns returns the indexes of the columns that the user must check in an imported table. The importer asks
// for this check when a table has more than one column of time limits.
//
// If some columns were read as limits for a class of districts, such as remote districts, the result lists only those.
// Otherwise it lists all the time columns. The given row must be of [annex.KindColumns], which holds the meaning of
// each column.
func (v *worksheetView) questionedColumns(row int) []int {
	var ordinary, ofClasses []int
	for column, meaning := range v.rows[row].Cells {
		switch {
		case meaning == annex.MeansTime:
			ordinary = append(ordinary, column)
		case strings.HasPrefix(meaning, annex.MeansTime):
			ofClasses = append(ofClasses, column)
		}
	}
	if ofClasses != nil {
		return ofClasses
	}
	return ordinary
}

// timeInputs returns the inputs for correcting the time limits in the given rows of an imported table. There is one
// input for each column of time limits, and it edits all the rows at once. The result is nil if the rows do not all
// have the same column layout.
func (v *worksheetView) timeInputs(rows []int) (inputs []*forms.Input) {
	meanings := v.meanings(v.report.Readings[rows[0]].Heading)
	for _, i := range rows[1:] {
		if !slices.Equal(v.meanings(v.report.Readings[i].Heading), meanings) {
			return nil
		}
	}

	for column, meaning := range meanings {
		if strings.HasPrefix(meaning, annex.MeansTime) {
			inputs = append(inputs, v.cell(rows, column, v.meaningTitle(meaning)))
		}
	}
	return inputs
}

// decidingList returns a drop-down list for choosing the deciding step, which is the step that signs a procedure's
// result. The page shows the list when the importer is unsure which step that is.
//
// One question can cover several procedures, so the list offers only steps that all of them have.
func (v *worksheetView) decidingList(question *annex.Question) *forms.Input {
	list := v.field(annexFieldDecides, question.Rows, v.tr("Deciding step"), joinRows(question.Rows...))
	list.Kind = "select"

	for _, step := range v.report.Procedures[question.Procedures[0]].Steps {
		if step.WaitsFor != "" { // a waiting period cannot be the deciding step
			continue
		}

		// A choice's value lists the worksheet rows that hold the step, one per procedure: "3-7" means rows 3 and 7.
		// For the step that is currently selected, question.Rows already holds those rows.
		rows := question.Rows
		if !step.Decides {
			rows = v.sameSteps(step.Row, question.Procedures[1:])
		}
		if rows != nil { // nil if another procedure lacks the step, or has it more than once
			title := abridge(v.text(step.Row), 14) + " – " + abridge(step.Written, 8)
			list.Choices = append(list.Choices, view.Choice{Value: joinRows(rows...), Title: title})
		}
	}
	return list
}

// sameSteps finds an imported step again in other procedures, so that one correction can apply to all of them. Two
// steps match if the document names the same actor and describes the same work. The other procedures are given as
// indexes into v.report.Procedures.
//
// The result is the step's own row index, followed by the row index of each match. It is nil unless every procedure has
// exactly one match.
func (v *worksheetView) sameSteps(row int, procedures []int) []int {
	wanted := &v.report.Readings[row]
	rows := []int{row}
	for _, i := range procedures {
		var found []int
		for _, step := range v.report.Procedures[i].Steps {
			reading := &v.report.Readings[step.Row]
			if reading.Actor == wanted.Actor && reading.Duty == wanted.Duty {
				found = append(found, step.Row)
			}
		}
		if len(found) != 1 {
			return nil
		}
		rows = append(rows, found[0])
	}
	return rows
}

// answer returns the text that shows how the user answered one of the importer's questions, such as the chosen role or
// "Accepted unchanged".
func (v *worksheetView) answer(question *annex.Question) string {
	row := &v.rows[question.Rows[0]]
	switch {
	case question.Code == annex.QuestionColumn:
		var titles []string
		for _, column := range v.questionedColumns(question.Rows[0]) {
			titles = append(titles, v.meaningTitle(row.Cells[column]))
		}
		return strings.Join(titles, ", ")
	case question.Code == annex.QuestionWait:
		return v.waitTitle(row.Owner)
	case question.Code == annex.QuestionDecides:
		return v.tr("This step decides")
	// Show the role and the office, whichever are set. An empty office means the office that runs the procedure. The
	// role is empty if the user cleared it in the Excel file.
	case question.Code == annex.QuestionActor && row.At != "" && row.Owner != "":
		return v.roleTitle(row.Owner) + ", " + v.officeTitle(row.At)
	case question.Code == annex.QuestionActor && row.At != "":
		return v.officeTitle(row.At)
	case question.Code == annex.QuestionActor && row.Owner != "":
		return v.roleTitle(row.Owner)
	}
	// The user accepted the rows unchanged, so there is no choice to show.
	return v.tr("Accepted unchanged")
}

// annexActor is a row on the import page that maps an actor to an office and a role. An actor is the imported
// document's text for who performs a step, such as "Chair of the commune". The mapping applies to every step with that
// text.
type annexActor struct {
	Row          int
	Written      string       // the text as it first appears in the document
	HasQuestion  bool         // whether the importer has an open question about the actor
	Office, Role *forms.Input // drop-down lists
	Editor       *rowEditor   // nil unless the user is editing this row
}

// actors returns a row for each distinct actor in the imported document. An actor is the document's wording for who
// performs a step. Each row has drop-down lists for choosing the matching office and role.
func (v *worksheetView) actors() (actors []annexActor) {
	for _, actor := range v.report.Actors {
		rows := []int{actor.Row}
		actors = append(actors, annexActor{
			Row:         actor.Row,
			Written:     actor.Written,
			HasQuestion: v.rows[actor.Row].Question != "",
			Office:      v.officeList(rows, v.tr("Office: %s", actor.Written)),
			Role:        v.roleList(rows, v.tr("Role: %s", actor.Written)),
			Editor:      v.editor(actor.Row),
		})
	}
	return actors
}
