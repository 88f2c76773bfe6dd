package listing

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// ResolveQuery checks the right to ask a query, and replaces the names in it with ids. It returns the district to list,
// or "" for all that the caller may see. If the scope names no district, a filter by officer implies that officer's.
func (l *Lister) ResolveQuery(ctx context.Context, query *view.Query) (district string, err error) {
	district, err = l.authoriseQuery(ctx, query)
	if err != nil {
		return "", err
	}

	err = l.find.ResolveFilters(ctx, district, &query.Procedure, &query.State, &query.Unit, &query.Officer)
	if err != nil {
		return "", err
	}
	if err := l.resolveStages(ctx, district, query); err != nil {
		return "", err
	}

	// A list by Worker shows what the officer's work log does, so it needs the same right. As in ResolveFilters, an
	// unknown name is an ErrInvalid, because ErrNotFound would say that the list itself does not exist.
	if query.Report.Worker != "" {
		district, query.Report.Worker, err = l.resolveOfficerIn(ctx, district, query.Report.Worker)
		if err != nil {
			return "", errmap.AsInvalid(err)
		}
		if err := l.rights.Check(ctx, auth.OpWorkLog, district, query.Report.Worker); err != nil {
			return "", err
		}
	}

	if query.Report.Charged != "" {
		district, err = l.resolveCharged(ctx, district, query)
		if err != nil {
			return "", err
		}
	}
	if query.Report.TakenInBy != "" {
		query.Report.TakenInBy, err = l.find.ResolveDistrict(ctx, query.Report.TakenInBy)
		if err != nil {
			return "", errmap.AsInvalid(err)
		}
	}

	// A field that is not searchable would match nothing, and the empty list would hide the mistake.
	for _, field := range slices.Sorted(maps.Keys(query.Values)) {
		if err := l.checkSearchable(ctx, query.Procedure, field); err != nil {
			return "", err
		}
	}
	return district, nil
}

// maxNames is how many names ReportFilter.States may have. Every name costs a search.
const maxNames = 200

// resolveStages resolves the states of a query other than Query.State.
func (l *Lister) resolveStages(ctx context.Context, district string, query *view.Query) error {
	if len(query.Report.States) > maxNames {
		return errs.New(errs.ErrInvalid, "a filter may have at most %d names", maxNames)
	}

	// The names are replaced in place, and the caller's slices must not change.
	query.Report.States = slices.Clone(query.Report.States)

	// A state is looked up within Query.Procedure, if that is set. The filters that are not set are dropped, because
	// ResolveFilters would only look the procedure up again for them.
	states := []*string{&query.Report.Step, &query.Report.From, &query.Report.To}
	for i := range query.Report.States {
		states = append(states, &query.Report.States[i])
	}
	for _, state := range slices.DeleteFunc(states, func(name *string) bool { return *name == "" }) {
		if err := l.find.ResolveFilters(ctx, district, &query.Procedure, state, new(""), new("")); err != nil {
			return err
		}
	}
	return nil
}

// authoriseQuery checks the right to ask a query, and returns the district to list. It replaces Query.Mine with an id.
func (l *Lister) authoriseQuery(ctx context.Context, query *view.Query) (district string, err error) {
	if query.Mine != "" {
		district, query.Mine, err = l.find.OfficerFor(ctx, auth.OpWorkList, query.Mine)
		if err != nil {
			return "", err
		}
		l.rights.ActAs(query.Mine) // the operator sees only the confidential cases that this officer would
		return district, nil
	}

	// This only checks the right. The list selects its logs itself.
	if _, err := l.rights.DistrictsFor(ctx, auth.OpCaseList); err != nil {
		return "", err
	}
	// The scope's own district takes precedence. Without one, only a filter by officer narrows the list to one.
	if query.Officer == "" || l.Within != "" {
		return l.Within, nil
	}

	// An officer's id means something only within their district. ResolveQuery resolves the id there afterwards.
	district, _, err = l.find.ResolveOfficer(ctx, query.Officer)
	if err != nil {
		return "", errmap.AsInvalid(err)
	}
	return district, nil
}

// officerMark precedes the id in a resolved ReportFilter.Charged if it is an officer's, because a unit may have the
// same id.
const officerMark = "officer:"

// resolveCharged replaces ReportFilter.Charged with the id of a unit, or with the marked id of an officer whose work
// log the caller may read. It returns the district to list, which for an officer is theirs.
func (l *Lister) resolveCharged(ctx context.Context, district string, query *view.Query) (string, error) {
	typed := strings.TrimSpace(query.Report.Charged)
	unit, unitErr := l.find.Resolve(ctx, errs.NounUnit, district, "", typed)
	// The id of a unit prevails over any officer. unit is "" after an error, so a blank text ends here with that error.
	if unit == typed {
		query.Report.Charged = unit
		return district, errmap.AsInvalid(unitErr)
	}

	// Officers are searched even if a unit was found, because the id of an officer may also be the title of a unit.
	officersDistrict, officer, officerErr := l.resolveOfficerIn(ctx, district, typed)
	fitsNoUnit := errors.Is(unitErr, errs.ErrNotFound)
	fitsNoOfficer := errors.Is(officerErr, errs.ErrNotFound)
	// The text means an officer if it is their id. If it fits no unit, any result for officers but "not found" stands,
	// such as the error for an ambiguous name. Otherwise the unit stands, or the error of looking for it.
	meansOfficer := officer == typed || (fitsNoUnit && !fitsNoOfficer)
	if !meansOfficer {
		query.Report.Charged = unit
		return district, errmap.AsInvalid(unitErr)
	}
	if officerErr != nil {
		return "", officerErr
	}

	if query.Report.OverrunIn == "" { // only a unit has counts of cases
		return "", errs.New(errs.ErrInvalid, "a report filter was given without the period to which it applies; add the period")
	}

	query.Report.Charged = officerMark + officer
	return officersDistrict, l.rights.Check(ctx, auth.OpWorkLog, officersDistrict, officer)
}

// resolveOfficerIn finds an officer in the district to which the scope or another filter has narrowed a list. For ""
// it finds their district too.
func (l *Lister) resolveOfficerIn(ctx context.Context, listed, typed string) (district, officer string, err error) {
	if listed == "" {
		return l.find.ResolveOfficer(ctx, typed)
	}
	officer, err = l.find.Officer(ctx, listed, typed)
	return listed, officer, err
}

// checkSearchable returns an ErrInvalid unless a version of a procedure, or for "" of any, makes a field searchable.
func (l *Lister) checkSearchable(ctx context.Context, procedure, field string) error {
	// Compile only the versions whose text mentions the field: a whole catalogue would take seconds.
	candidates, err := l.Node.Machines.Mentioning(ctx, "search", field, procedure)
	if err != nil {
		return errmap.Wrap(err)
	}

	// The latest published come first, because they are the likeliest to declare the field, and one is enough.
	for _, rulesHash := range slices.Backward(candidates) {
		m, err := l.Node.Machines.Get(ctx, rulesHash)
		if err != nil {
			return errmap.Wrap(err)
		}
		// A candidate only mentions the names in its text, so it may be a version of another procedure.
		if procedure != "" && m.Name != procedure {
			continue
		}
		if declared := m.Field(field); declared != nil && declared.Search {
			return nil
		}
	}

	return &errs.Error{
		Kind:    errs.ErrInvalid,
		Message: i18n.T("cases cannot be found by the field «%s»", field),
		Hint:    i18n.T("name a field that the procedure declares with search: true"),
	}
}

// ConfineQuery narrows a query to what the caller may list, if that is a service. It returns ErrDenied if a service
// without an officer uses a filter that needs one or, as a worker, names none of its own tasks.
func (l *Lister) ConfineQuery(query *view.Query) error {
	who := l.Who
	if !who.IsOutsider() {
		return nil
	}

	if needsOfficer(query) {
		return errs.New(errs.ErrDenied, "a service may run this search only on behalf of an officer")
	}
	if !who.HasTask(query.Task) {
		return errs.New(errs.ErrDenied, "a service can list cases only for one of its own tasks at a time").
			WithHint("name the task, or specify whom the service acts for")
	}
	return nil
}

// needsOfficer reports whether a query has a field that a service may set only when it acts for an officer.
func needsOfficer(q *view.Query) bool {
	picksCases := q.Text != "" || q.IDs != nil || len(q.Values) > 0 || q.Report.Sample != nil
	namesPeople := q.Mine != "" || q.Officer != "" || q.Report.Worker != "" || q.Report.Unassigned
	namesOffices := q.Unit != "" || q.Report.Charged != "" || q.Report.TakenInBy != ""
	asksForFindings := q.Report.Looping || q.Report.FollowUp || q.Report.FoundIn != "" || needsBreakdown(q)
	asksForExtras := q.Applicants || q.Details || q.Data || q.Report.OriginalDue != ""

	namesStaff := namesPeople || namesOffices
	return picksCases || namesStaff || asksForFindings || asksForExtras
}

// parseQuery validates the query, and parses its order and cursor.
func (b *builder) parseQuery() error {
	if err := b.parseOrder(); err != nil {
		return err
	}
	if err := checkFilters(b.query); err != nil {
		return err
	}
	if err := b.parsePeriods(); err != nil {
		return err
	}
	if b.query.After == "" {
		return nil
	}

	after, ok := parseCursor(b.query.After, b.query.Order)
	if !ok {
		return errs.New(errs.ErrInvalid, "«%s» is not a valid page cursor for this list", b.query.After).
			WithHint("use the value of «next» from the previous page, with the same sort order")
	}
	b.after = &after
	return nil
}

// parseOrder fills in the default of Query.Order, and translates the order for the store.
func (b *builder) parseOrder() error {
	query := b.query
	// A worklist begins with what must be done first, and a search with the newest cases, which are usually the ones
	// that are looked for.
	if query.Order == "" {
		switch {
		case query.Mine != "":
			query.Order = view.ByUrgency
		case query.Text != "":
			query.Order = "-" + view.ByOpening
		default:
			query.Order = view.ByOpening
		}
	}
	if query.Order == view.ByUrgency {
		// The store cannot sort by urgency. collectPastDeadline loads the cases for which the two orders differ.
		b.order = store.ByDue
		return nil
	}

	by, descending := strings.CutPrefix(string(query.Order), "-")
	switch view.Order(by) {
	case view.ByOpening:
		b.order = store.ByOpening
	case view.ByDue:
		b.order = store.ByDue
	case view.ByChange:
		b.order = store.ByChange
	default:
		return errs.New(errs.ErrInvalid, "no sort order «%s»", string(query.Order)).
			WithHint("choose urgency, opened, due or changed; for the latest first, add a minus sign, as in -opened")
	}
	b.descending = descending
	return nil
}

// checkFilters returns an ErrInvalid for a mistake that would otherwise give a misleading list.
func checkFilters(q *view.Query) error {
	isSearch := q.Text != "" || q.IDs != nil
	if q.Mine != "" && isSearch {
		return errs.New(errs.ErrInvalid, "a worklist cannot be combined with a search by text or by id")
	}
	if q.Open && q.Ended {
		return errs.New(errs.ErrInvalid, "the filters for open cases and for ended cases cannot be combined; choose one")
	}
	if !q.Report.WaitsFor.Valid() {
		return errs.New(errs.ErrInvalid, "«%s» is not something that a case can wait for", string(q.Report.WaitsFor)).
			WithHint("choose applicant, agency, child, date or program")
	}

	if !procedure.Outcome(q.Outcome).Valid() {
		return errs.New(errs.ErrInvalid, "no outcome «%s»", q.Outcome).
			WithHint("choose done, refused, withdrawn, lapsed, transferred or cancelled")
	}

	if !q.Report.OriginalDue.Valid() {
		return errs.New(errs.ErrInvalid, "«%s» is not a valid status of an original due date", string(q.Report.OriginalDue)).
			WithHint("choose kept, confirmed, unconfirmed, late or pending")
	}

	if q.Limit < 0 {
		return errs.New(errs.ErrInvalid, "the maximum number of cases cannot be negative").
			WithHint("use 0 for all")
	}
	return nil
}
