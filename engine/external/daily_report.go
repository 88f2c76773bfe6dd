package external

import (
	"context"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/view"
)

// DailyReport summarises the stored lists of the client's district: which external cases are overdue, due soon, new or
// stalled. It is as of the client's time, or the time of the latest list if that is later, so a case can be overdue
// although that list shows it in time. A system that has no list for the day of the latest one is left out, and the
// report says so. The report names no applicant.
//
// The caller needs [auth.OpReport]. The error is [engine.ErrNotFound] if no list has been loaded.
func (c Client) DailyReport(ctx context.Context) (doc DailyReport, err error) {
	ctx, call, err := c.begin(ctx, core.RegisterQuery)
	if err != nil {
		return doc, err
	}
	name, err := call.Rights.DistrictFor(ctx, auth.OpReport)
	if err != nil {
		return doc, err
	}
	district, err := call.District(ctx, name)
	if err != nil {
		return doc, err
	}

	stored, err := call.Districts.Lists(ctx, name)
	if err != nil {
		return doc, err
	}
	// A query about the past drops the lists of later days here, because the latest list decides which systems are
	// reported, and as of when.
	if call.IsRewound() {
		isLater := func(list districts.List) bool { return list.Day > district.Calendar().DateOf(call.At) }
		stored = slices.DeleteFunc(slices.Clone(stored), isLater) // the result of Lists is shared
	}
	lists, notes := currentLists(stored)

	// The report is never as of a time before the latest list was made. A list that is dated after today, which the
	// operator may store, would otherwise be ignored by ReadLists.
	now, err := call.Districts.Now(ctx)
	if err != nil {
		return doc, err
	}
	asOf := calendar.Later(now, externallist.ListTime(district.Calendar(), latestDay(lists)))

	report, err := districts.ReadLists(lists, district, asOf)
	if err != nil { // its only error is externallist.ErrNoList
		return doc, errs.New(errs.ErrNotFound, "no list has been loaded")
	}
	report.Place = district.Title()
	report.Notes = notes
	return NewDailyReport(report), nil
}

// currentLists returns, without applicants, the lists of those systems that have a list for the latest day. For each
// other system it returns a note instead, because that system's cases would otherwise seem to have ended.
func currentLists(stored []districts.List) (lists []externallist.List, notes []i18n.Text) {
	var latest calendar.Date
	latestOf := map[string]calendar.Date{} // by system
	for _, list := range stored {
		latestOf[list.System] = max(latestOf[list.System], list.Day)
		latest = max(latest, list.Day)
	}

	for _, system := range slices.Sorted(maps.Keys(latestOf)) {
		if latestOf[system] == latest {
			lists = append(lists, listsOf(stored, system)...)
			continue
		}
		date := view.FormatDate(latestOf[system])
		notes = append(notes, i18n.T("The cases of %s are left out, because its latest list is dated %s.", system, date))
	}

	for i := range lists {
		rows := slices.Clone(lists[i].Cases) // the rows are shared with stored
		for j := range rows {
			rows[j] = withoutApplicant(rows[j])
		}
		lists[i].Cases = rows
	}
	return lists, notes
}
