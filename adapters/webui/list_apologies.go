package webui

import (
	"errors"
	"net/http"
	"slices"

	"github.com/motcua/motcua/adapters/internal/slip"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/external"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// maxApologies is the number of apologies that are printed at once.
const maxApologies = 50

// apologiesPage prints apologies for external cases, one to a sheet.
type apologiesPage struct {
	layout
	Latest string // the date of the list
	Inputs []*input
	Slips  []slip.Sheet
}

// showApologies prints the apologies for the external cases of the URL (?case) or, at first, for the overdue ones that
// askApologyCases ticks. Lists do not show which were sent, so the user unticks those. Nothing is recorded.
func (req *request) showApologies() error {
	report, err := external.For(req.client).DailyReport(req.ctx())
	if err != nil {
		return err
	}

	form := inputs{language: req.lang, posted: req.r.URL.Query()}
	reason := form.ask("reason", "text", req.say("Reason"), "").hint(req.say("Leave it empty to write it by hand."))
	date := form.ask("due", "date", req.say("New date"), "").hint(reason.Hint)
	due := req.apologyDate(date)
	ticked := req.askApologyCases(&form, &report)

	page := apologiesPage{
		layout: req.newLayout(slipTitles[view.SlipApology].In(req.lang), "/city"),
		Latest: req.cal.Zone().FormatDate(report.Days[len(report.Days)-1]),
		Inputs: form.all,
	}
	codes := slices.Compact(slices.Sorted(slices.Values(ticked.Values))) // the URL may name a case twice
	for _, code := range codes {
		// ErrNotFound means that the case is unknown or has no apology, as when its list gives it no running due date.
		// The form reports that, and the other apologies are still printed.
		letter, err := req.client.Slip(req.ctx(), engine.SlipQuery{Kind: view.SlipApology, Case: code})
		if err != nil && !errors.Is(err, engine.ErrNotFound) {
			return err
		}
		// The URL can also name one of the engine's own cases. An apology that such a case has is on record, and must
		// not be printed with another date or reason. It has a new date already, unlike that of an external case.
		isOnRecord := letter.Due != ""
		if errors.Is(err, engine.ErrNotFound) || isOnRecord {
			ticked.refuse("Case %s needs no apology.", code)
			continue
		}

		if !ticked.offers(code) { // the URL can name a case that askApologyCases does not offer
			ticked.Choices = append(ticked.Choices, view.Choice{Value: code, Title: externallist.Number(code)})
		}
		letter.Reason = reason.Value()
		if due != 0 { // otherwise the date stays blank, to be written by hand
			newDate := i18n.T("weekday_and_date::%s %s", i18n.Weekday(due.Weekday()), req.cal.Zone().FormatDate(due))
			letter.Due = newDate.In(letter.Language)
		}
		page.Slips = append(page.Slips, slip.Sheet{Slip: letter})
	}

	return req.render(http.StatusOK, "list_apologies.html", page)
}

// apologyDate returns the new date that the user has entered, or 0 if there is none or it is refused.
func (req *request) apologyDate(in *input) calendar.Date {
	due := in.date()
	if due == 0 {
		return 0
	}

	hasPassed := due < req.cal.DateOf(req.now)
	isDayOff := req.cal.Covers(due) && len(req.cal.Hours(due)) == 0
	if hasPassed || isDayOff {
		in.refuse("Choose a working day that has not passed.")
		return 0
	}
	return due
}

// askApologyCases offers the cases of the report's work lists, except those whose data is in doubt. On a first visit
// whose URL names no case, the overdue ones are ticked. Beyond maxApologies, it unticks the rest and says so.
func (req *request) askApologyCases(form *inputs, report *external.DailyReport) *input {
	in := form.add(&input{
		Name:   "case",
		Kind:   "ticks",
		Label:  req.say("Cases"),
		Values: form.posted["case"],
		Notes:  map[string]string{},
	})

	// A form that was sent with nothing ticked has no "case" either, but it has "reason".
	isFirstVisit := !form.posted.Has("case") && !form.posted.Has("reason")
	for _, worklist := range report.Worklists() {
		for _, row := range worklist.Rows {
			if row.Doubted { // the list may be wrong about this case, so there may be no delay to apologise for
				continue
			}
			title := externallist.Number(row.Code) + ", " + row.When(*report).In(req.lang)
			in.Choices = append(in.Choices, view.Choice{Value: row.Code, Title: title})
			in.Notes[row.Code] = shortTitle(report.Latest(row.Code).Procedure)
			if isFirstVisit && row.Urgency == view.Overdue {
				in.Values = append(in.Values, row.Code)
			}
		}
	}

	if len(in.Values) > maxApologies {
		in.Values = in.Values[:maxApologies]
		in.refuse("%d are printed at a time; print the others afterwards.", maxApologies)
	}
	return in
}
