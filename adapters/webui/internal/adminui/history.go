package adminui

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/admin/adminview"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// history is what waits to be changed in a district, and what was, the latest first.
type history struct {
	Plans, Past []historyRow
	OlderURL    string // "" if there is no more
}

// historyRow is what one person did at one time. More is folded.
type historyRow struct {
	When, Author string
	Lines, More  []string
	CancelURL    string // of a plan, if the user may cancel it
}

func newHistoryRow(when, author string, lines []string) historyRow {
	for i := range lines {
		lines[i] = i18n.Capitalise(lines[i])
	}
	shown := ui.FirstN(lines, 3)
	return historyRow{When: when, Author: author, Lines: shown, More: lines[len(shown):]}
}

// history returns the plans, and at most n rows of the past before a position, or the latest for 0.
// It leaves out the daily lists that releases up to 0.4.0 recorded, which would bury the rest.
func (a *Administration) history(n int, before int64) (history, error) {
	doc, err := admin.For(a.Client).DistrictHistory(a.Ctx())
	if err != nil {
		return history{}, err
	}

	var result history
	mayCancel := a.Can(auth.OpDistrictLoad, a.district.District)
	for _, plan := range doc.Plans {
		row := newHistoryRow(a.Cal.Zone().FormatDate(plan.On), plan.Author(a.Lang), plan.Changes)
		// The history is not for administrators alone, but only they may cancel a plan. A plan without an id is an
		// adoption, which CancelPlan does not accept.
		isOwn := !strings.ContainsAny(plan.By, ": ") // neither "district:officer" nor "command line"
		if mayCancel && plan.ID != "" && (isOwn || !a.managesOnlyStaff()) {
			row.CancelURL = a.url("/admin/cancellation", "plan", plan.ID)
		}
		result.Plans = append(result.Plans, row)
	}

	// The changes come oldest first, so the rows are taken from the end.
	remaining := slices.DeleteFunc(doc.Changes, func(ch adminview.ConfigLogChange) bool {
		isOnNewerPage := before > 0 && ch.Position >= before
		return ch.Kind == "list" || isOnNewerPage
	})
	for len(remaining) > 0 && len(result.Past) < n {
		last := remaining[len(remaining)-1]
		var lines []string
		remaining, lines = cutLastEdit(remaining)
		if len(lines) > 0 { // a change has no lines if there is nothing in it to tell a clerk
			row := newHistoryRow(view.FormatTime(last.At, doc.Zone), last.Author(a.Lang), lines)
			result.Past = append(result.Past, row)
		}
	}

	if len(remaining) > 0 {
		newest := remaining[len(remaining)-1]
		result.OlderURL = a.url("/history", "before", strconv.FormatInt(newest.Position+1, 10))
	}
	return result, nil
}

// cutLastEdit cuts off the changes at the end that one person made at one time, and returns their lines.
// changes must not be empty.
func cutLastEdit(changes []adminview.ConfigLogChange) (earlier []adminview.ConfigLogChange, lines []string) {
	last := changes[len(changes)-1]
	start := len(changes) - 1
	for start > 0 && changes[start-1].At.Equal(last.At) && changes[start-1].By == last.By {
		start--
	}

	for _, ch := range changes[start:] {
		lines = append(lines, ch.Lines...)
	}
	return changes[:start], lines
}

type historyPage struct {
	ui.Layout
	Ward    string
	History history
}

// ShowHistory shows everybody in a district what its administrators have done.
func (a *Administration) ShowHistory() error {
	before, _ := strconv.ParseInt(a.R.URL.Query().Get("before"), 10, 64) // anything else is the latest
	rows, err := a.history(50, before)
	if err != nil {
		return err
	}

	return a.Render(http.StatusOK, "adminui/history.html", historyPage{
		Layout:  a.NewLayout(a.Tr("History of changes"), ""),
		Ward:    a.district.Title,
		History: rows,
	})
}

// CancelPlan cancels the planned change that the URL names.
func (a *Administration) CancelPlan() error {
	if err := admin.For(a.Client).CancelPlan(a.Ctx(), a.R.URL.Query().Get("plan")); err != nil {
		return err
	}
	return a.Redirect(a.url("/admin", "recorded", ""))
}
