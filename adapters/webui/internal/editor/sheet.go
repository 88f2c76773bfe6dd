package editor

import (
	"slices"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/procedure/source"
)

// sheetPart is what the page of an import shows of a catalogue sheet.
type sheetPart struct {
	// LeftOut has one group of rows for each reason, the smallest first, because hundreds may lack the same cell.
	LeftOut [][]annex.LeftOut
	// MoreLeftOut counts the rows that LeftOut omits.
	MoreLeftOut int
	Questions   forms.DiagnosticList[annex.Question]
	// IsAccepted means that the user takes the procedures in doubt for new ones.
	IsAccepted bool
}

// isSheet reports whether the file that was read is a catalogue sheet.
func (p *annexPage) isSheet() bool { return p.Report != nil && p.Report.Worksheet == nil }

// processSheet previews a catalogue sheet or, if the form confirms it, publishes all of its procedures or none.
func processSheet(req *ui.Request, page *annexPage) error {
	// The rows are grouped before the list is cut, so that a frequent reason does not hide the rare ones.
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

	// A form that has waited for a sign-in must record nothing until the user sends it again.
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
