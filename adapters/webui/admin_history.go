package webui

import (
	"net/http"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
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
		lines[i] = view.Capitalise(lines[i])
	}
	shown := firstN(lines, 3)
	return historyRow{When: when, Author: author, Lines: shown, More: lines[len(shown):]}
}

// history returns the plans, and at most n rows of the past before a position, or the latest for 0.
// It leaves out the daily lists of official systems, which would bury the rest.
func (a *administration) history(n int, before int64) (h history, err error) {
	doc, err := admin.For(a.client).DistrictHistory(a.ctx())
	mayCancel := a.can(auth.OpDistrictLoad, a.district.District)
	for _, plan := range doc.Plans {
		row := newHistoryRow(a.cal.Zone().FormatDate(plan.On), plan.Author(a.lang), plan.Changes)
		if mayCancel && plan.ID != "" {
			row.CancelURL = a.url("/admin/cancellation", "plan", plan.ID)
		}
		h.Plans = append(h.Plans, row)
	}
	changes := slices.DeleteFunc(doc.Changes, func(ch view.RegisterChange) bool { return ch.Kind == "list" || before > 0 && ch.Position >= before })
	for len(changes) > 0 && len(h.Past) < n {
		last := changes[len(changes)-1]
		var lines []string
		for ; len(changes) > 0 && changes[len(changes)-1].At.Equal(last.At) && changes[len(changes)-1].By == last.By; changes = changes[:len(changes)-1] {
			lines = slices.Concat(changes[len(changes)-1].Lines, lines)
		}
		if len(lines) > 0 {
			h.Past = append(h.Past, newHistoryRow(view.FormatTime(last.At, doc.Zone), last.Author(a.lang), lines))
		}
	}
	if len(changes) > 0 {
		h.OlderURL = a.url("/history", "before", strconv.FormatInt(changes[len(changes)-1].Position+1, 10))
	}
	return h, err
}

type historyPage struct {
	layout
	Ward    string
	History history
}

// showHistory shows everybody in a district what its administrators have done.
func (a *administration) showHistory() (err error) {
	p := historyPage{layout: a.newLayout(a.say("History of changes"), ""), Ward: a.district.Title}
	before, _ := strconv.ParseInt(a.r.URL.Query().Get("before"), 10, 64) // anything else is the latest
	if p.History, err = a.history(50, before); err != nil {
		return err
	}
	return a.render(http.StatusOK, "admin_history.html", p)
}

func (a *administration) cancelPlan() error {
	if err := admin.For(a.client).CancelPlan(a.ctx(), a.r.URL.Query().Get("plan")); err != nil {
		return err
	}
	return a.redirect(a.url("/admin", "recorded", ""))
}
