package engine

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Cases returns one page of the cases that match, including external cases. An [auth.Service] that acts for no officer can
// filter only by procedure, state, task, outcome and time.
func (c *Client) Cases(ctx context.Context, query Query) (view.Cases, error) {
	ctx, q, err := c.admitOutsiders().admitDesks().beginQuery(ctx)
	if err != nil {
		return view.Cases{}, err
	}
	if err := q.confineQuery(ctx, &query); err != nil {
		return view.Cases{}, err
	}
	district, err := q.resolveQuery(ctx, &query)
	if err != nil {
		return view.Cases{}, err
	}
	doc := view.Cases{IsWorklist: query.Mine != ""}
	var page []listItem
	var next string
	if query.Sample != nil {
		page, doc.Sample, err = q.draw(ctx, district, &query)
	} else {
		page, next, err = q.page(ctx, district, &query, false)
	}
	if err != nil {
		return view.Cases{}, err
	}
	doc.Cases = make([]view.ListedCase, len(page))
	for i := range page {
		if doc.Cases[i] = *page[i].view; c.who.isApplicant() {
			doc.Cases[i].Case = presenter.WithoutOfficers(doc.Cases[i].Case)
		}
	}
	if next != "" {
		doc.Next = &next
	}
	doc.AsOf, err = q.AsOf(ctx, district)
	return doc, err
}

// resolveQuery checks the right to ask a query, and replaces the names in it with ids. It returns the district to
// list, or "" for all that the caller may see. A filter by officer implies that officer's district.
func (c *call) resolveQuery(ctx context.Context, q *Query) (district string, err error) {
	if district = c.client.district; q.Mine != "" {
		district, q.Mine, err = c.OfficerFor(ctx, auth.OpWorkList, q.Mine)
		c.ActAs(q.Mine)
	} else if _, err = c.DistrictsFor(ctx, auth.OpCaseList); err == nil && q.Officer != "" && district == "" {
		district, _, err = c.resolveOfficer(ctx, q.Officer)
		err = errmap.AsInvalid(err)
	}
	if err != nil {
		return "", err
	}
	if err := c.ResolveFilters(ctx, district, &q.Procedure, &q.State, &q.Unit, &q.Officer); err != nil {
		return district, err
	}
	if q.TakenInBy != "" {
		if q.TakenInBy, err = c.resolveDistrict(ctx, q.TakenInBy); err != nil {
			return district, errmap.AsInvalid(err)
		}
	}
	for _, field := range slices.Sorted(maps.Keys(q.Values)) {
		if err := c.checkSearchable(ctx, q.Procedure, field); err != nil {
			return district, err
		}
	}
	return district, nil
}

// maxPortalCases is how many cases of one applicant and procedure are listed.
const maxPortalCases = 1000

// confineQuery narrows a query to what the caller may list, if that is a service.
func (c *call) confineQuery(ctx context.Context, q *Query) (err error) {
	who := c.client.who
	if who.Service == nil {
		return nil
	}
	if q.Own = true; !who.isOutsider() {
		return nil
	}
	if q.Text+q.Mine+q.Unit+q.Officer+q.TakenInBy != "" || q.IDs != nil || len(q.Values) > 0 || q.Sample != nil || asksForLoops(q) || q.FollowUp || q.SettledBy != "" || q.Applicants || q.Details {
		return errs.New(ErrDenied, "a service may search like this only for an officer")
	}
	if who.isApplicant() {
		q.IDs, err = c.applicantsCases(ctx)
	} else if !who.hasTask(q.Task) {
		err = errs.New(ErrDenied, "a service lists only the cases of one of its own tasks").
			WithHint("name the task, or specify whom the service acts for")
	}
	return err
}

// applicantsCases returns the ids of the cases that may be those of the caller's applicant. It is never nil.
func (c *call) applicantsCases(ctx context.Context) ([]string, error) {
	who, all := c.client.who, []string{}
	logs, err := c.districts.Logs(ctx, who.District)
	for _, log := range logs {
		secret, err := c.secret(ctx, log)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		for _, name := range who.Service.Procedures {
			ids, err := c.store.CasesByHandle(ctx, log, record.Handle(secret, name, who.Applicant), maxPortalCases)
			if err != nil {
				return nil, errmap.Wrap(err)
			}
			for _, id := range ids {
				all = append(all, id.String())
			}
		}
	}
	return all, err
}

// page returns the cases of one page, and the cursor of the next or "".
func (c *call) page(ctx context.Context, district string, q *Query, addsTakenIn bool) (page []listItem, next string, err error) {
	l := lister{call: c, q: q, addsTakenIn: addsTakenIn}
	err = l.list(ctx, district, func(item listItem) bool {
		if q.Limit > 0 && len(page) == q.Limit {
			next = page[len(page)-1].cursor(q.Order)
			return false
		}
		page = append(page, item)
		return true
	})
	if err != nil {
		return page, next, err
	}
	for i := range page {
		if err := l.complete(ctx, &page[i]); err != nil {
			return page, next, err
		}
	}
	if q.FollowUp {
		slices.SortStableFunc(page, func(a, b listItem) int { return compareFollowUps(a.view.FollowUp[0], b.view.FollowUp[0]) })
	}
	return page, next, nil
}

// complete adds to a listed case what needs a right or another read.
func (l *lister) complete(ctx context.Context, item *listItem) (err error) {
	doc := item.view
	if d := item.externalCase; d != nil {
		doc.Calendar = d.Calendar()
		if _, err = l.addExternalApplicant(ctx, &doc.Case, d); err == nil && l.q.Details {
			doc.Next, err = l.externalOptions(ctx, d)
		}
		return err
	}
	doc.Calendar = item.own.Calendar()
	doc.Queue = item.own.Queue()
	if doc.Overdue {
		if doc.Inherited, err = l.inherited(ctx, item.own); err != nil {
			return err
		}
	}
	if l.q.Applicants || l.q.Text != "" {
		if err := l.AddPrivate(ctx, item.own); err != nil {
			return err
		}
		if doc.Applicant, doc.Phone, err = l.nameAndContact(ctx, item.own); err != nil {
			return err
		}
	}
	if !l.q.Details {
		return nil
	}
	if err := l.AddJournal(ctx, item.own); err != nil {
		return err
	}
	doc.AskingOffice, err = l.askingOffice(ctx, item.own)
	if err != nil {
		return err
	}
	doc.EarlierObjection, err = l.earlierObjection(ctx, item.own)
	if err != nil {
		return err
	}
	doc.Latest = item.own.Latest()
	doc.Lacks = item.own.Progress().Lacks
	doc.Ending = item.own.Ending()
	if !item.own.History.Settled.IsZero() {
		doc.Settled = &item.own.History.Settled
	}
	if doc.Overdue {
		doc.Delay = new(item.own.Overdue())
	}
	doc.Next, err = l.nextMoves(ctx, item.own)
	return err
}

// parseSettled checks the filters of settled cases, and records the months of their period.
func (l *lister) parseSettled() error {
	q := l.q
	if q.Settled == "" && (q.SettledBy != "" || q.OnTime || q.Late) {
		return errs.New(ErrInvalid, "a filter on how cases were settled needs a period")
	}
	if q.Settled == "" {
		return nil
	}
	first, last, err := presenter.ParsePeriod(q.Settled)
	l.firstMonth = view.MonthOf(first)
	l.lastMonth = view.MonthOf(last)
	l.settledFrom = calendar.Offset(0).Zone().At(first-1, 0) // in any zone
	return err
}

func (l *lister) matchesSettlement(x finding.Settlement) bool {
	q, month := l.q, view.Period(x.Month)
	return q.Settled == "" || !x.At.IsZero() && l.firstMonth <= month && month <= l.lastMonth &&
		(q.SettledBy == "" || q.SettledBy == x.Unit) && (!q.OnTime || !x.IsLate) && (!q.Late || x.IsLate)
}

// matchesSummary applies the filters that the store cannot apply to a summary.
func (l *lister) matchesSummary(s *store.Summary) bool {
	if l.q.Outcome != "" && s.Outcome != l.q.Outcome && s.Outcome != store.Uncounted {
		return false
	}
	x := finding.Settlement{At: s.Settled, IsLate: s.SettledLate}
	x.Month, x.Unit = s.Group().Settlement()
	return l.matchesSettlement(x) && (!asksForLoops(l.q) || presenter.IsCirculating(s.Group()))
}

// matchesHistory applies the same filters to a case, from its journal. It adds when the case was settled.
func (l *lister) matchesHistory(ctx context.Context, item *listItem) (bool, error) {
	q, c := l.q, item.own
	if q.FollowUp {
		if hasAny, err := l.addFollowUps(ctx, item); err != nil || !hasAny {
			return false, err
		}
	}
	if q.Settled == "" && !asksForLoops(q) {
		return true, nil
	}
	if c == nil {
		x := item.externalCase.Settlement()
		item.view.Settled = &x.At
		return !asksForLoops(q) && l.matchesSettlement(x), nil
	}
	if err := l.AddJournal(ctx, c); err != nil {
		return false, err
	}
	if q.Settled != "" {
		x := finding.RowOf(c.History, c.Replacement, time.Time{}, c.History.Until).Result
		if item.view.Settled = &x.At; !l.matchesSettlement(x) {
			return false, nil
		}
	}
	return !asksForLoops(q) || c.IsCirculating() && (q.Between == [2]string{} || presenter.IsBetween(new(c.Loop()), q.Between)), nil
}
