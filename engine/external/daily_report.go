package external

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/view"
)

// DailyReport returns the digest of the stored lists of the client's district, as of 08:00 on the day of the
// latest: a list cannot tell what is late after that. It names no applicant. A system that has no list of
// that day is left out, with a note. The error is ErrNotFound if there is no list.
func (c Client) DailyReport(ctx context.Context) (doc view.DailyReport, err error) {
	ctx, q, err := c.begin(ctx, core.RegisterQuery)
	if err != nil {
		return doc, err
	}
	name, err := q.DistrictFor(ctx, engine.OpReport)
	if err != nil {
		return doc, err
	}
	d, err := q.District(ctx, name)
	if err != nil {
		return doc, err
	}
	stored, err := q.LoadLists(ctx, name)
	if err != nil {
		return doc, err
	}
	if q.IsRewound {
		stored = slices.DeleteFunc(slices.Clone(stored), func(n tenant.List) bool { return n.Day > d.Calendar().DateOf(q.At) })
	}
	lists, notes := currentLists(stored)
	m, err := tenant.ReadLists(lists, d, time.Time{})
	if err != nil {
		return doc, errs.New(errs.ErrNotFound, "chưa nạp danh sách nào", "no list has been loaded")
	}
	m.Place, m.Notes = d.Title(), notes
	return view.NewDailyReport(m), nil
}

// currentLists returns the lists of the systems that have one of the latest day, without applicants, and
// a note for each other system. Read with the rest, its dossiers would seem to have ended.
func currentLists(stored []tenant.List) (lists []externallist.List, notes []i18n.Text) {
	latest, day := map[string]calendar.Date{}, calendar.Date(0)
	for _, n := range stored {
		latest[n.System], day = max(latest[n.System], n.Day), max(day, n.Day)
	}
	for _, system := range slices.Sorted(maps.Keys(latest)) {
		if latest[system] == day {
			lists = append(lists, listsOf(stored, system)...)
			continue
		}
		notes = append(notes, i18n.Textf("Không tính hồ sơ của %s, vì danh sách mới nhất của hệ thống ấy là ngày %s.",
			"The dossiers of %s are left out, because its latest list is of %s.", system, view.FormatDate(latest[system])))
	}
	for i := range lists {
		rows := slices.Clone(lists[i].Cases)
		for j := range rows {
			rows[j].Applicant, rows[j].Phone = "", ""
		}
		lists[i].Cases = rows
	}
	return lists, notes
}
