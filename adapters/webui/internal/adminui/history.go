package adminui

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/catalogue"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/adminview"
)

// history is the template data for a district's list of configuration changes. Plans holds the changes that are
// scheduled for a later date. Past holds the changes that have been made, newest first.
type history struct {
	Plans, Past []historyRow
	OlderURL    string // the next page of Past, or "" if there are no older changes
}

// historyRow describes the configuration changes that one person made or scheduled at one time. Lines holds the first
// few descriptions. More holds the rest, which are collapsed by default.
type historyRow struct {
	When, Author string
	Lines, More  []string
	CancelURL    string // set for a scheduled change that the user may cancel
}

func newHistoryRow(when, author string, lines []string) historyRow {
	for i := range lines {
		lines[i] = i18n.Capitalise(lines[i])
	}
	shown := ui.FirstN(lines, 3)
	return historyRow{When: when, Author: author, Lines: shown, More: lines[len(shown):]}
}

// history returns the district's scheduled configuration changes, and one page of its past changes, newest first. The
// page has at most n rows.
//
// end is a position in the district's configuration log, and only earlier changes are listed. Pass 0 for the newest
// page.
func (a *Administration) history(n int, end int64) (history, error) {
	doc, err := admin.For(a.Client).DistrictHistory(a.Ctx())
	if err != nil {
		return history{}, err
	}

	var result history
	mayCancel := a.Can(auth.OpDistrictLoad, a.district.District)
	for _, plan := range doc.Plans {
		row := newHistoryRow(a.Cal.Zone().FormatDate(plan.On), plan.Author(a.Lang), plan.Changes)
		// Only administrators may cancel a plan. A plan without an ID adopts a procedure, and cannot be cancelled here.
		//
		// If a province manages the district, a local administrator may cancel only plans that local officers made. For
		// anybody else, plan.By contains a colon or a space, as in "district:officer" or "command line".
		isOwn := !strings.ContainsAny(plan.By, ": ")
		if mayCancel && (isOwn || !a.managesOnlyStaff()) {
			row.CancelURL = a.url("/admin/cancellation", "plan", plan.ID)
		}
		result.Plans = append(result.Plans, row)
	}

	// The changes are sorted oldest first, so take the rows from the end.
	remaining := slices.DeleteFunc(doc.Changes, func(ch adminview.ConfigLogChange) bool {
		return end > 0 && ch.Position >= end // shown on a newer page
	})
	for len(remaining) > 0 && len(result.Past) < n {
		last := remaining[len(remaining)-1]
		var lines []string
		remaining, lines = cutLastEdit(remaining)
		if len(lines) > 0 { // some changes have no description, because they mean nothing to staff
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

// cutLastEdit removes the most recent edit from a list of configuration changes, which must be non-empty and sorted
// oldest first. An edit is a run of changes with the same author and time. cutLastEdit returns the remaining changes,
// and the lines of text that describe the edit.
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

// ShowHistory serves /history, which lists a district's past and scheduled configuration changes. All of the district's
// staff may read it.
func (a *Administration) ShowHistory() error {
	// A missing or invalid value selects the newest page.
	before, _ := strconv.ParseInt(a.R.URL.Query().Get("before"), 10, 64)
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

// CancelPlan cancels a configuration change that is scheduled for a later date, and redirects to /admin. If the
// change would have given new cases another version of a procedure, it shows what they get instead. The query parameter
// "plan" identifies the change. CancelPlan asks first.
func (a *Administration) CancelPlan() error {
	if err := forms.Parse(a.Request); err != nil {
		return err
	}
	id := a.R.URL.Query().Get("plan")
	if !a.R.PostForm.Has("sure") {
		return a.askToCancel(id)
	}

	effect, err := admin.For(a.Client).CancelPlan(a.Ctx(), id)
	if err != nil {
		return err
	}
	if len(effect.Forecasts)+len(effect.Notes) > 0 {
		page := &changePage{adminLayout: a.newAdminLayout(effect.Title)}
		page.Result = catalogue.NewEffectPart(a.Request, effect)
		page.Notice = a.recordedNotice(0)
		return a.Render(http.StatusOK, "adminui/changed.html", page)
	}
	return a.Redirect(a.url("/admin", "recorded", ""))
}

func (a *Administration) askToCancel(id string) error {
	doc, err := admin.For(a.Client).DistrictHistory(a.Ctx())
	if err != nil {
		return err
	}
	i := slices.IndexFunc(doc.Plans, func(plan adminview.Plan) bool { return plan.ID == id })
	if i < 0 { // it was cancelled or carried out after the page was shown
		return a.Redirect(a.url("/admin"))
	}

	q := question{Submit: a.Tr("Cancel the change"), BackURL: a.url("/admin")}
	for _, line := range doc.Plans[i].Changes {
		q.Lines = append(q.Lines, i18n.Capitalise(line))
	}
	return a.ask(a.Tr("Cancel the change that is scheduled for %s?", a.Cal.Zone().FormatDate(doc.Plans[i].On)), q)
}
