package webui

import (
	"errors"
	"net/http"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/external"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// maxApologies is the number of apologies that are printed at once.
const maxApologies = 50

// apologiesPage prints apologies for watched dossiers, one to a sheet.
type apologiesPage struct {
	layout
	Latest string // the date of the list
	Inputs []*input
	Slips  []slipPage
}

// showApologies prints the apologies for the dossiers of the URL (?case) or, at first, for all that are
// late. Lists do not show which were sent, so the user unticks those. Nothing is recorded.
func (req *request) showApologies() error {
	m, err := external.For(req.client).DailyReport(req.ctx())
	if err != nil {
		return err
	}
	q := req.r.URL.Query()
	form := inputs{language: req.lang, posted: q}
	reason := form.ask("reason", "text", req.say("Reason"), "").hint(req.say("Leave it empty to write it by hand."))
	date := form.ask("due", "date", req.say("New date"), "").hint(reason.Hint)
	due := date.date()
	if due != 0 && due < req.cal.DateOf(req.now) || due != 0 && req.cal.Covers(due) && len(req.cal.Hours(due)) == 0 {
		date.refuse("Choose a working day that has not passed.")
		due = 0
	}
	externalCases := form.add(&input{Name: "case", Kind: "ticks", Label: req.say("Cases"), Values: q["case"], Notes: map[string]string{}})
	for _, w := range m.Worklists() {
		for _, row := range w.Rows {
			if row.Doubted {
				continue
			}
			externalCases.Choices = append(externalCases.Choices, view.Choice{Value: row.Code, Title: externallist.Number(row.Code) + ", " + row.When(m).In(req.lang)})
			externalCases.Notes[row.Code] = shortTitle(m.Latest(row.Code).Procedure)
			if row.Urgency == view.Overdue && !q.Has("case") && !q.Has("reason") {
				externalCases.Values = append(externalCases.Values, row.Code)
			}
		}
	}
	if len(externalCases.Values) > maxApologies {
		externalCases.Values = externalCases.Values[:maxApologies]
		externalCases.refuse("%d are printed at a time; print the others afterwards.", maxApologies)
	}
	p := apologiesPage{layout: req.newLayout(slipTitles[view.SlipApology].In(req.lang), "/city"), Latest: req.cal.Zone().FormatDate(m.Days[len(m.Days)-1]), Inputs: form.all}
	for _, code := range slices.Compact(slices.Sorted(slices.Values(externalCases.Values))) {
		slip, err := req.client.Slip(req.ctx(), engine.SlipQuery{Kind: view.SlipApology, Case: code})
		if errors.Is(err, engine.ErrNotFound) || err == nil && slip.Due != "" { // the latter is an own case, whose slip is on record
			externalCases.refuse("Case %s needs no apology.", code)
			continue
		} else if err != nil {
			return err
		}
		if !externalCases.offers(code) {
			externalCases.Choices = append(externalCases.Choices, view.Choice{Value: code, Title: externallist.Number(code)})
		}
		if slip.Reason = reason.Value(); due != 0 {
			slip.Due = i18n.T("weekday_and_date::%s %s", i18n.Weekday(due.Weekday()), req.cal.Zone().FormatDate(due)).In(slip.Language)
		}
		p.Slips = append(p.Slips, slipPage{Slip: slip})
	}
	return req.render(http.StatusOK, "list_apologies.html", p)
}
