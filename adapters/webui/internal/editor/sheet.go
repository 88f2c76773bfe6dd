package editor

import (
	"slices"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/procedure/source"
)

// sheetPart is the section of the import page that previews a catalogue sheet, which is a spreadsheet that lists
// procedures without their steps.
type sheetPart struct {
	// LeftOut lists the rows that could not be imported, grouped by reason. The smallest group comes first, because
	// hundreds of rows may fail for one reason.
	LeftOut [][]annex.LeftOut
	// MoreLeftOut is the number of failed rows that did not fit into LeftOut.
	MoreLeftOut int
	Questions   forms.DiagnosticList[annex.Question]
	// IsAccepted reports whether the user has pressed "They are all new", which answers all the Questions at once. A
	// procedure with an unanswered question is not published.
	IsAccepted bool
}

// isSheet reports whether the imported file is a catalogue sheet, which lists procedures without their steps.
func (p *annexPage) isSheet() bool { return p.Report != nil && p.Report.Worksheet == nil }

// processSheet fills in the import page's preview of a catalogue sheet (a spreadsheet that lists procedures). If the
// user has pressed Publish, it also publishes the sheet's procedures atomically. It skips a procedure if it is
// unchanged, or if the user has yet to answer the importer's question about it.
func processSheet(req *ui.Request, page *annexPage) error {
	// Group the rows before truncating the list, so that a frequent reason does not hide the rare ones.
	leftOut := forms.NewDiagnosticList(slices.Concat(groupByReason(page.Report.LeftOut)...))
	page.Sheet = &sheetPart{
		LeftOut:     groupByReason(leftOut.Shown),
		MoreLeftOut: leftOut.More,
		Questions:   forms.NewDiagnosticList(page.Report.Questions),
		IsAccepted:  req.R.PostForm.Has("accept"),
	}
	if page.Sheet.IsAccepted {
		for i := range page.Report.Procedures {
			page.Report.Procedures[i].IsWithheld = false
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
