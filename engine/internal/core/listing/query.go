package listing

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// ResolveQuery checks the right to ask a query, and replaces the names in it with ids. It returns the district to
// list, or "" for all that the caller may see. A filter by officer implies that officer's district.
func (l *Lister) ResolveQuery(ctx context.Context, q *view.Query) (district string, err error) {
	if district = l.Within; q.Mine != "" {
		district, q.Mine, err = l.find.OfficerFor(ctx, auth.OpWorkList, q.Mine)
		l.rights.ActAs(q.Mine)
	} else if _, err = l.rights.DistrictsFor(ctx, auth.OpCaseList); err == nil && q.Officer != "" && district == "" {
		district, _, err = l.find.ResolveOfficer(ctx, q.Officer)
		err = errmap.AsInvalid(err)
	}
	if err != nil {
		return "", err
	}
	if err := l.find.ResolveFilters(ctx, district, &q.Procedure, &q.State, &q.Unit, &q.Officer); err != nil {
		return district, err
	}
	if q.TakenInBy != "" {
		if q.TakenInBy, err = l.find.ResolveDistrict(ctx, q.TakenInBy); err != nil {
			return district, errmap.AsInvalid(err)
		}
	}
	for _, field := range slices.Sorted(maps.Keys(q.Values)) {
		if err := l.checkSearchable(ctx, q.Procedure, field); err != nil {
			return district, err
		}
	}
	return district, nil
}

// checkSearchable returns an ErrInvalid unless a version of a procedure, or for "" of any, makes a field searchable.
func (l *Lister) checkSearchable(ctx context.Context, procedure, field string) error {
	candidates, err := l.Node.Machines.Mentioning(ctx, "search", field, procedure) // compiling a whole catalogue takes seconds
	if err != nil {
		return errmap.Wrap(err)
	}
	for _, rulesHash := range slices.Backward(candidates) {
		m, err := l.Node.Machines.Get(ctx, rulesHash)
		if err != nil {
			return errmap.Wrap(err)
		}
		if f := m.Field(field); f != nil && f.Search && (procedure == "" || m.Name == procedure) {
			return nil
		}
	}
	return &errs.Error{
		Kind: errs.ErrInvalid, Message: i18n.T("cases cannot be found by the field «%s»", field),
		Hint: i18n.T("name a field that the procedure declares with search: true"),
	}
}

// maxPortalCases is how many cases of one applicant and procedure are listed.
const maxPortalCases = 1000

// ConfineQuery narrows a query to what the caller may list, if that is a service.
func (l *Lister) ConfineQuery(ctx context.Context, q *view.Query) (err error) {
	who := l.Who
	if who.Service == nil {
		return nil
	}
	if q.Own = true; !who.IsOutsider() {
		return nil
	}
	if q.Text+q.Mine+q.Unit+q.Officer+q.TakenInBy != "" || q.IDs != nil || len(q.Values) > 0 || q.Sample != nil || AsksForLoops(q) || q.FollowUp || q.SettledBy != "" || q.Applicants || q.Details {
		return errs.New(errs.ErrDenied, "a service may search like this only for an officer")
	}
	if who.IsApplicant() {
		q.IDs, err = l.applicantsCases(ctx)
	} else if !who.HasTask(q.Task) {
		err = errs.New(errs.ErrDenied, "a service lists only the cases of one of its own tasks").
			WithHint("name the task, or specify whom the service acts for")
	}
	return err
}

// applicantsCases returns the ids of the cases that may be those of the caller's applicant. It is never nil.
func (l *Lister) applicantsCases(ctx context.Context) ([]string, error) {
	who, all := l.Who, []string{}
	logs, err := l.Districts.Logs(ctx, who.District)
	for _, log := range logs {
		secret, err := l.Secret(ctx, log)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		for _, name := range who.Service.Procedures {
			ids, err := l.Store.CasesByHandle(ctx, log, record.Handle(secret, name, who.Applicant), maxPortalCases)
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

// parseQuery validates the query, and parses its order and cursor.
func (b *builder) parseQuery() error {
	if b.q.Order == "" {
		switch {
		case b.q.Mine != "":
			b.q.Order = view.ByUrgency
		case b.q.Text != "":
			b.q.Order = "-" + view.ByOpening
		default:
			b.q.Order = view.ByOpening
		}
	}
	by, descending := strings.CutPrefix(string(b.q.Order), "-")
	if b.q.Order == view.ByUrgency {
		by = string(view.ByDue) // see collectPastDeadline
	}
	at := slices.Index(view.Orders[:3], view.Order(by))
	if at < 0 {
		return errs.New(errs.ErrInvalid, "no sort order «%s»", string(b.q.Order)).
			WithHint("choose urgency, opened, due or changed; put - before a time for the latest first")
	}
	b.order = [...]store.Order{store.ByOpening, store.ByDue, store.ByChange}[at]
	b.descending = descending
	if b.q.Open && b.q.Ended {
		return errs.New(errs.ErrInvalid,
			"a case cannot be both open and ended; choose one")
	}
	if !b.q.WaitsFor.Valid() {
		return errs.New(errs.ErrInvalid, "a case cannot wait for «%s»", string(b.q.WaitsFor)).
			WithHint("choose applicant, agency, child, date or program")
	}
	if o := b.q.Outcome; o != view.OutcomeEnded && o != view.OutcomeUnlisted && !procedure.Outcome(o).Valid() {
		return errs.New(errs.ErrInvalid, "no outcome «%s»", o).
			WithHint("choose done, refused, withdrawn, lapsed, transferred or cancelled; for external cases, ended or unlisted")
	}
	if b.q.Limit < 0 {
		return errs.New(errs.ErrInvalid, "the maximum number of cases cannot be negative").
			WithHint("use 0 for all")
	}
	if err := b.parseSettled(); err != nil || b.q.After == "" {
		return err
	}
	after, ok := parseCursor(b.q.After, b.q.Order)
	if b.after = &after; !ok {
		return errs.New(errs.ErrInvalid, "«%s» is not a cursor of this list", b.q.After).
			WithHint("use next from the previous page, with the same sort order")
	}
	return nil
}

// parseSettled checks the filters of settled cases, and records the months of their period.
func (b *builder) parseSettled() error {
	q := b.q
	if q.Settled == "" && (q.SettledBy != "" || q.OnTime || q.Late) {
		return errs.New(errs.ErrInvalid, "a filter on how cases were settled needs a period")
	}
	if q.Settled == "" {
		return nil
	}
	first, last, err := presenter.ParsePeriod(q.Settled)
	b.firstMonth = view.MonthOf(first)
	b.lastMonth = view.MonthOf(last)
	b.settledFrom = calendar.Offset(0).Zone().At(first-1, 0) // in any zone
	return err
}
