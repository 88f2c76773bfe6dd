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

// annexQuestion is a doubt about some rows, with the controls that answer it for all of them.
type annexQuestion struct {
	Text  string // the question
	Where string // its lines, and the procedure that it concerns or their number
	Rows  string // its rows, as joinRows writes them
	Row   int    // the row at which the table shows it best
	// Controls correct the rows of an open question. Without any, the user keeps the rows or corrects the table.
	Controls  []*forms.Input
	Answer    string // what the user has confirmed; "" while it is open
	IsOfActor bool   // it is about the row of an actor, which has a tab of its own
	IsYesOrNo bool   // confirming may replace a published procedure, so the button must not speak of keeping
}

// openQuestions returns the questions that withhold procedures.
func (v *worksheetView) openQuestions() (questions []annexQuestion) {
	for _, question := range ui.FirstN(v.report.Questions, forms.MaxListedDiagnostics) {
		shown := v.question(&question)
		shown.Controls = v.controls(&question)
		shown.IsYesOrNo = question.Code == annex.QuestionAmends
		questions = append(questions, shown)
	}
	return questions
}

// answeredQuestions returns the questions that the user has dealt with.
func (v *worksheetView) answeredQuestions() (questions []annexQuestion) {
	for _, question := range v.report.Answered {
		shown := v.question(&question)
		shown.Answer = v.answer(&question)
		questions = append(questions, shown)
	}
	return questions
}

// question describes a doubt and says where it arises. The caller adds the controls or the answer.
func (v *worksheetView) question(question *annex.Question) annexQuestion {
	const mostLines = 5
	var lines []string
	for _, line := range question.Lines {
		if line > 0 { // a row that the user has added has no line
			lines = append(lines, strconv.Itoa(line))
		}
	}
	if len(lines) > mostLines {
		lines = append(lines[:mostLines], "…")
	}

	shown := annexQuestion{Text: question.Text, Rows: joinRows(question.Rows...), Row: question.Rows[0]}
	shown.Where = v.tr("%d {procedure|procedures}", len(question.Procedures))
	// A single procedure is named instead of counted, unless its table has no title.
	if len(question.Procedures) == 1 {
		title := v.report.Procedures[question.Procedures[0]].Title
		shown.Where = cmp.Or(abridge(title, 18), shown.Where)
	}
	if lines != nil {
		shown.Where = v.tr("Line %s", strings.Join(lines, ", ")) + " · " + shown.Where
	}

	// The table shows neither the row of an actor nor that with the meanings of a heading's columns. A question about
	// one of those leads to the first procedure that it concerns.
	kind := v.rows[shown.Row].Kind
	shown.IsOfActor = kind == annex.KindActor
	if shown.IsOfActor || kind == annex.KindColumns {
		shown.Row = v.report.Procedures[question.Procedures[0]].Rows[0]
	}
	return shown
}

// controls returns the inputs that correct the cause of a doubt. It returns nil for a doubt about the total, which has
// no one cause, and for one about which procedure a table amends, which no mark of the worksheet says.
func (v *worksheetView) controls(question *annex.Question) []*forms.Input {
	rows := question.Rows
	switch question.Code {
	case annex.QuestionColumn:
		var lists []*forms.Input
		for _, column := range v.doubtedColumns(rows[0]) {
			lists = append(lists, v.meaningList(rows, column))
		}
		return lists
	case annex.QuestionActor:
		return []*forms.Input{v.roleList(rows, v.tr("Role")), v.officeList(rows, v.tr("body::Office"))}
	case annex.QuestionRow:
		return []*forms.Input{v.kindList(rows, v.tr("Kind of row"))}
	case annex.QuestionWait:
		return []*forms.Input{v.waitList(rows, v.tr("What it waits for"))}
	case annex.QuestionTime:
		return v.timeInputs(rows)
	case annex.QuestionDecides:
		return []*forms.Input{v.decidingList(question)}
	}
	return nil
}

// doubtedColumns returns the columns of a columns row that have the times of a class, or else those of any times.
func (v *worksheetView) doubtedColumns(row int) []int {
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

// timeInputs returns an input for each column of times in some rows. It returns none if the rows have their times in
// different columns.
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

// decidingList returns the list of the steps that could decide instead of a doubt's rows. It offers only those that
// all of the doubt's procedures have, by their actor and duty.
func (v *worksheetView) decidingList(question *annex.Question) *forms.Input {
	list := v.field(annexFieldDecides, question.Rows, v.tr("Deciding step"), joinRows(question.Rows...))
	list.Kind = "select"

	for _, step := range v.report.Procedures[question.Procedures[0]].Steps {
		if step.WaitsFor != "" { // a wait cannot decide
			continue
		}

		// The value of a choice has a row for each procedure. For the step that decides already, those are the doubt's.
		rows := question.Rows
		if !step.Decides {
			rows = v.sameSteps(step.Row, question.Procedures[1:])
		}
		if rows != nil { // it is nil if another of the procedures lacks the step, or has it more than once
			title := abridge(v.text(step.Row), 14) + " – " + abridge(step.Written, 8)
			list.Choices = append(list.Choices, view.Choice{Value: joinRows(rows...), Title: title})
		}
	}
	return list
}

// sameSteps returns the row of a step, and of its counterpart in each of some other procedures. It returns nil unless
// each has exactly one step with the same actor and duty.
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

// answer says how the user has dealt with a doubt.
func (v *worksheetView) answer(question *annex.Question) string {
	row := &v.rows[question.Rows[0]]
	switch {
	case question.Code == annex.QuestionColumn:
		var titles []string
		for _, column := range v.doubtedColumns(question.Rows[0]) {
			titles = append(titles, v.meaningTitle(row.Cells[column]))
		}
		return strings.Join(titles, ", ")
	case question.Code == annex.QuestionWait:
		return v.waitTitle(row.Owner)
	case question.Code == annex.QuestionDecides:
		return v.tr("This step decides")
	// The answer about an actor names the marks that its row has. An empty office means the procedure's own, and is
	// left unsaid. The role is empty if the user has cleared it in the workbook.
	case question.Code == annex.QuestionActor && row.At != "" && row.Owner != "":
		return v.roleTitle(row.Owner) + ", " + v.officeTitle(row.At)
	case question.Code == annex.QuestionActor && row.At != "":
		return v.officeTitle(row.At)
	case question.Code == annex.QuestionActor && row.Owner != "":
		return v.roleTitle(row.Owner)
	}
	// The user has checked the rows, which accepts them unchanged, and there is no choice to report.
	return v.tr("Accepted unchanged")
}

// annexActor is the row of an actor, whose office and role hold for every step that names it.
type annexActor struct {
	Row          int
	Written      string       // as the annex first writes it
	HasQuestion  bool         // an open question is about it
	Office, Role *forms.Input // the lists
	Editor       *rowEditor   // nil unless the user is editing it
}

// actors returns the rows of the actors.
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
