package editor

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
)

// sheetPart is the section of the import page that previews a catalogue sheet, which is a spreadsheet that lists
// procedures without their steps.
type sheetPart struct {
	// LeftOut lists the rows that could not be imported, grouped by reason. The smallest group comes first, because
	// hundreds of rows may fail for one reason.
	LeftOut [][]annex.LeftOut
	// MoreLeftOut is the number of failed rows that did not fit into LeftOut.
	MoreLeftOut int
	// Open and Answered list the questions about levels, time limits and codes.
	Open, Answered forms.DiagnosticList[sheetQuestion]
	// NearTitles lists the questions whether a row with a familiar title describes a new procedure.
	NearTitles forms.DiagnosticList[sheetQuestion]
	// IsAccepted reports whether the user has pressed "They are all new", which answers all of NearTitles at once. A
	// procedure with an unanswered question is not published.
	IsAccepted bool
}

// sheetQuestion is a question about rows of a catalogue sheet, prepared for display.
type sheetQuestion struct {
	annex.Question
	Where      string // the numbers of the rows
	Titles     string // the titles of their procedures
	IsAnswered bool
}

// Name returns the name of the input that holds the answer.
func (q sheetQuestion) Name() string { return answerName(q.Question) }

func answerName(q annex.Question) string { return fmt.Sprintf("answer.%s.%d", q.Code, q.Rows[0]) }

// maxQuotedWords limits the rows and titles that a question names, because one question can concern a whole list.
const maxQuotedWords = 60

func listSheetQuestions(
	report *annex.Report, all []annex.Question, isAnswered bool,
) forms.DiagnosticList[sheetQuestion] {
	var list []sheetQuestion
	for _, q := range all {
		var lines, titles []string
		for _, line := range q.Lines {
			lines = append(lines, strconv.Itoa(line))
		}
		for _, i := range q.Procedures {
			titles = append(titles, report.Procedures[i].Title)
		}
		list = append(list, sheetQuestion{
			Question: q, Where: abridge(strings.Join(lines, ", "), maxQuotedWords),
			Titles: abridge(strings.Join(titles, "; "), maxQuotedWords), IsAnswered: isAnswered,
		})
	}
	return forms.NewDiagnosticList(list)
}

// splitNearTitles separates the questions that the user answers by typing from those about familiar titles.
func splitNearTitles(all []annex.Question) (typed, nearTitles []annex.Question) {
	for _, q := range all {
		if q.Code == annex.QuestionAmends {
			nearTitles = append(nearTitles, q)
		} else {
			typed = append(typed, q)
		}
	}
	return typed, nearTitles
}

// answerSheet writes the posted answers into the worksheet of p.Report. If any answer has changed, it imports that
// worksheet, which from then on takes the place of the uploaded catalogue sheet.
func (p *annexPage) answerSheet(ctx context.Context, posted url.Values, options annex.Options) error {
	open, _ := splitNearTitles(p.Report.Questions)
	isChanged := false
	for i, q := range slices.Concat(open, p.Report.Answered) {
		name := answerName(q)
		wasChecked := i >= len(open)
		isChecked := slices.Contains(posted["checked"], name)
		if posted.Has(name) && (posted.Get(name) != q.Answer || isChecked != wasChecked) {
			p.Report.Worksheet.Answer(q, posted.Get(name), isChecked)
			isChanged = true
		}
	}
	if !isChanged {
		return nil
	}

	content, err := worksheetCSV(p.Report.Worksheet)
	if err != nil {
		return err
	}
	return p.read(ctx, content, options)
}

// isSheet reports whether the imported file is a catalogue sheet, which lists procedures without their steps.
func (p *annexPage) isSheet() bool { return p.Report != nil && p.Report.IsList }

// processSheet fills in the import page's preview of a catalogue sheet. If the user has pressed Publish, it also
// publishes the sheet's procedures atomically. It skips a procedure if it is unchanged, or if the user has yet to
// answer the importer's question about it.
//
// readErr is the error, if any, from applying the posted answers. processSheet then publishes nothing, and returns it.
func processSheet(req *ui.Request, page *annexPage, readErr error) error {
	open, nearTitles := splitNearTitles(page.Report.Questions)
	// Group the rows before truncating the list, so that a frequent reason does not hide the rare ones.
	leftOut := forms.NewDiagnosticList(slices.Concat(groupByReason(page.Report.LeftOut)...))
	page.Sheet = &sheetPart{
		LeftOut:     groupByReason(leftOut.Shown),
		MoreLeftOut: leftOut.More,
		Open:        listSheetQuestions(page.Report, open, false),
		Answered:    listSheetQuestions(page.Report, page.Report.Answered, true),
		NearTitles:  listSheetQuestions(page.Report, nearTitles, false),
		IsAccepted:  req.R.PostForm.Has("accept"),
	}
	page.AsksLevel = slices.ContainsFunc(page.Sheet.Open.Shown, func(q sheetQuestion) bool {
		return q.Code == annex.QuestionLevel
	})
	if page.Sheet.IsAccepted {
		for _, q := range nearTitles {
			page.Report.Procedures[q.Procedures[0]].IsWithheld = false
		}
	}
	if err := addAnnexProcedures(req, page); err != nil {
		return err
	}

	var files []source.File
	for _, p := range page.Report.Procedures {
		if !p.IsWithheld && !p.IsUnchanged {
			files = append(files, source.File{Name: p.Name + ".yaml", Text: p.Text})
		}
	}
	page.HasFiles = len(files) > 0
	if readErr != nil {
		return readErr
	}

	// If the user had to sign in again (req.Withheld), publish nothing until they resubmit the form.
	isConfirmed := req.R.PostForm.Has("publish") && req.Withheld == nil
	if !isConfirmed || !page.HasFiles {
		return nil
	}
	if _, err := admin.For(req.Client).Publish(req.Ctx(), files...); err != nil {
		return err
	}
	page.IsDone = true
	return nil
}

// groupByReason groups the rows that could not be imported by the reason for the failure, smallest group first.
func groupByReason(rows []annex.LeftOut) (groups [][]annex.LeftOut) {
	for _, row := range rows {
		i := slices.IndexFunc(groups, func(group []annex.LeftOut) bool { return group[0].Why == row.Why })
		if i < 0 {
			i = len(groups)
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], row)
	}
	slices.SortStableFunc(groups, func(a, b []annex.LeftOut) int { return len(a) - len(b) })
	return groups
}
