package report

import (
	"cmp"
	"context"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/feature"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// WorkLog returns the work that an officer completed in a month. officer is an id or a name, or "" for the caller.
// month has the form "2026-12", or is "" for the current month.
//
// It needs the right [auth.OpWorkLog] for that officer: officers may see their own work, heads that of their units,
// and auditors everybody's. It returns [engine.ErrNotFound] if the officer is unknown, and [engine.ErrInvalid] if the
// month is malformed.
func (c Client) WorkLog(ctx context.Context, officer, month string) (doc view.WorkLog, err error) {
	ctx, call, err := c.begin(ctx, feature.Query)
	if err != nil {
		return doc, err
	}
	district, officer, err := call.OfficerFor(ctx, auth.OpWorkLog, cmp.Or(officer, call.Who.Officer))
	if err != nil {
		return doc, err
	}
	logs, err := call.Districts.Logs(ctx, district)
	if err != nil {
		return doc, err
	}
	var all []view.CompletedWork
	name := ""
	for _, log := range logs {
		d, err := call.District(ctx, log)
		if err != nil {
			return doc, err
		}
		month = cmp.Or(month, d.Calendar().Local(call.At).Format("2006-01"))
		first, ok := calendar.ParseDate(month + "-01")
		if !ok {
			return doc, errs.New(errs.ErrInvalid, "cannot read month «%s»; write it like 2026-12", month)
		}
		year, m, _ := first.Civil()
		end := d.Calendar().Midnight(calendar.DateOf(year, m+1, 1))
		items, err := call.completedWork(ctx, log, officer, d.Calendar().Midnight(first), end)
		if err != nil {
			return doc, err
		}
		all = append(all, items...)
		name = cmp.Or(name, d.NameAt(officer, end))
	}
	doc = presenter.SumWork(all)
	doc.Officer = officer
	doc.OfficerName = name
	doc.Month = month
	doc.AsOf, err = call.AsOf(ctx, district)
	return doc, err
}

// completedWork returns the work that an officer completed in [from, to), according to the log of one district.
func (c *call) completedWork(ctx context.Context, district, officer string, from, to time.Time) (all []view.CompletedWork, err error) {
	cases := map[uuid.UUID]bool{}
	err = c.readLog(ctx, logQuery{district: district, from: from, to: to}, func(id uuid.UUID, entry *casefile.Entry) error {
		if presenter.IsCompletedWork(entry, officer, from, to) {
			cases[id] = true
		}
		return nil
	})
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	for id := range cases {
		d, err := c.ReadCase(ctx, store.Key{District: district, Case: id})
		if err != nil {
			return nil, err
		}
		items, err := d.CompletedWork(officer, from, to)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		all = append(all, items...)
	}
	return all, nil
}
