package admin

import (
	"cmp"
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/feature"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/view"
)

// LookBackOptions selects the cases of [Client.LookBack].
type LookBackOptions struct {
	// From and To are the first and the last day on which the cases were opened. To defaults to today, and From to the
	// day that makes the period 90 days long.
	From, To calendar.Date
	// Progress, if set, is called with the number of cases counted so far.
	Progress func(cases int)
}

// lookBackDays is the default length of the period.
const lookBackDays = 90

// LookBack applies the time limits of a draft to the recorded cases of its procedure, whatever their version. It
// reports how many cases would have been late, and at which step. It reads the journal of each case, and writes
// nothing.
//
// Voided and confidential cases are left out.
//
// The caller needs [auth.OpReport] in the client's district. If the client has no district, LookBack covers all in
// which the caller has that right. The error is [engine.ErrInvalid] if the period ends before it starts, or if the
// draft has errors, all of which it carries as a [*source.Error].
func (c Client) LookBack(ctx context.Context, draft engine.File, o LookBackOptions) (view.LookBack, error) {
	ctx, call, err := c.begin(ctx, feature.Query)
	if err != nil {
		return view.LookBack{}, err
	}
	ids, err := call.DistrictsToReport(ctx)
	if err != nil {
		return view.LookBack{}, err
	}
	p, err := call.Districts.Node.Machines.Check(ctx, draft, districts.Beside(draft, engine.File{Beside: call.Config.Procedures}))
	if err != nil {
		return view.LookBack{}, errmap.Wrap(err)
	}
	if p.Machine == nil {
		return view.LookBack{}, errs.Invalid(p.Warnings.Err())
	}
	if o.To == 0 {
		if o.To, err = call.latestDate(ctx, ids); err != nil {
			return view.LookBack{}, err
		}
	}
	if o.From = cmp.Or(o.From, o.To-lookBackDays+1); o.From > o.To {
		return view.LookBack{}, errs.New(errs.ErrInvalid, "the period ends before it starts")
	}
	sum := presenter.NewLookBack(p.Machine, p.Definition, call.Lang)
	n := 0
	for _, district := range ids {
		err := call.eachOpened(ctx, district, p.Name, o.From, o.To, func(d *presenter.Case) error {
			if n++; o.Progress != nil {
				o.Progress(n)
			}
			return sum.Add(d)
		})
		if err != nil {
			return view.LookBack{}, err
		}
	}
	doc := sum.Document()
	doc.From, doc.To = o.From, o.To
	doc.Districts = len(ids)
	doc.Missing = call.MissingDistricts()
	return doc, nil
}

// latestDate returns the latest date of the call's time in the zones of the districts, or in UTC if there are none.
func (c *call) latestDate(ctx context.Context, ids []string) (today calendar.Date, err error) {
	for _, district := range ids {
		state, err := c.Districts.Register(ctx, district)
		if err != nil {
			return 0, err
		}
		today = max(today, state.LatestCalendar().DateOf(c.At))
	}
	return cmp.Or(today, calendar.DateOf(c.At.UTC().Date())), nil
}

// eachOpened visits the cases of a procedure that a district opened in a period and did not void, with their entries
// and labels.
func (c *call) eachOpened(ctx context.Context, district, procedure string, from, to calendar.Date, visit func(*presenter.Case) error) error {
	state, err := c.Districts.Register(ctx, district)
	if err != nil {
		return err
	}
	cal := state.LatestCalendar()
	query := engine.Query{Own: true, Procedure: procedure, Opened: view.TimeRange{From: cal.Midnight(from), Until: cal.Midnight(to + 1)}}
	listErr := c.Each(ctx, district, query, func(d *presenter.Case, _ *presenter.ExternalCase) bool {
		if d.File.Voided {
			return true
		}
		if err = c.AddEntries(ctx, d); err != nil {
			return false
		}
		err = visit(d)
		return err == nil
	})
	return cmp.Or(listErr, errmap.Wrap(err))
}
