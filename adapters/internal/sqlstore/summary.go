package sqlstore

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// never stands for the zero time in the columns due_at and again_at, where it must sort last.
var never = time.Date(9999, time.December, 31, 23, 59, 59, 999_999_000, time.UTC)

// OrNever returns the value of t for the columns due_at and again_at.
func OrNever(t time.Time) time.Time {
	if t.IsZero() {
		return never
	}
	return t
}

// orZero is the inverse of OrNever.
func (t *Instant) orZero() time.Time {
	if t.Before(never) {
		return t.Time
	}
	return time.Time{}
}

// summaryRow is a row of the table summary.
type summaryRow struct {
	CaseID     ID      `db:"case_id"`
	Seq        int64   `db:"seq"`
	Edition    int64   `db:"edition"`
	AgainAt    Instant `db:"again_at"`
	Procedure  string  `db:"procedure"`
	State      string  `db:"state"`
	Outcome    string  `db:"outcome"`
	Unit       string  `db:"unit"`
	Officer    string  `db:"officer"`
	Month      string  `db:"month"`
	OpenedAt   Instant `db:"opened_at"`
	ChangedAt  Instant `db:"changed_at"`
	DueAt      Instant `db:"due_at"`
	LateAt     Instant `db:"late_at"`
	ResolvedAt Instant `db:"settled_at"`
	Late       bool    `db:"late"`
	Found      string  `db:"found"`
	Asked      string  `db:"asked"`

	ReceivedAt  Instant `db:"received_at"`
	Figures     string  `db:"figures"`
	CountsIn    string  `db:"counts_in"`
	CountedAt   Instant `db:"counted_at"`
	WorklistRow string  `db:"outline"`
}

// Summaries implements [store.Summaries].
func (r *Reader) Summaries(ctx context.Context, query store.SummaryQuery) ([]store.Summary, error) {
	if err := store.CheckLimit(query.Limit); err != nil {
		return nil, err
	}

	var found []summaryRow
	args := r.summariesArgs(&query)
	if err := r.db.Select(ctx, &found, r.summariesStatement(&query), args...); err != nil {
		return nil, err
	}

	summaries := make([]store.Summary, len(found))
	for i := range found {
		summary, err := found[i].summary(query.District)
		if err != nil {
			return nil, err
		}
		summaries[i] = summary
	}
	return summaries, nil
}

// summariesArgs returns the parameters of [SQLSummaries] for a query. For a search they are followed by those that
// only [Dialect.SearchSummaries] takes.
func (r *Reader) summariesArgs(query *store.SummaryQuery) []any {
	ranges := [...]store.TimeRange{
		store.ByOpening: withUpperBound(query.Opened),
		store.ByDue:     withUpperBound(query.Due),
		store.ByChange:  withUpperBound(query.Changed),
	}

	// The first page begins at one end of the range of the column that it is sorted by.
	var after store.PageKey
	switch {
	case query.After != nil: // the previous page may end at a case without a due date, which is stored as never
		after = store.PageKey{At: OrNever(query.After.At), Case: query.After.Case}
	case query.Descending:
		after.At = ranges[query.Order].Until
	default:
		after.At = ranges[query.Order].From
	}

	var late any // NULL selects all
	if !query.Late.IsZero() {
		late = r.db.Instant(query.Late)
	}

	args := []any{
		DistrictID(query.District), r.db.Instant(after.At), UUID(after.Case), query.Limit,
		query.Officer, int(query.Status), query.Unit, query.Procedure, query.State, query.Outcome, late,
	}
	for _, column := range []store.Order{store.ByDue, store.ByOpening, store.ByChange} {
		args = append(args, r.db.Instant(ranges[column].From), r.db.Instant(ranges[column].Until))
	}
	received := withUpperBound(query.Received)
	args = append(args, r.db.Instant(received.From), r.db.Instant(received.Until))

	if query.Search == (store.SearchTerms{}) {
		return args
	}

	for _, prefix := range query.Search.Prefixes {
		from, until := prefixRange(prefix)
		args = append(args, from, until)
	}
	end := query.Search.NumberEnd
	return append(args, fmt.Sprintf("%04d", end.Count), end.Series)
}

// withUpperBound gives an open range the end that a statement needs. A missing time is stored as [never], and only
// the zero range may contain it; see [store.TimeRange.Contains].
func withUpperBound(r store.TimeRange) store.TimeRange {
	switch {
	case r == store.TimeRange{}:
		r.Until = never.Add(time.Microsecond)
	case r.Until.IsZero():
		r.Until = never
	}
	return r
}

// summary returns the row as a store.Summary. It returns a *store.CorruptError if due_at, late_at, settled_at or
// counted_at is invalid, and does not check the other columns.
func (r *summaryRow) summary(district string) (store.Summary, error) {
	// A case may lack these four times, so an invalid one would pass for "none", even in an audit, while the database
	// still sorts and filters by it. So would a due date beyond the value never, which hides the case from lists.
	// An invalid time in another column becomes the zero time without an error.
	hasInvalidDue := r.DueAt.Invalid || r.DueAt.After(never)
	if hasInvalidDue || r.LateAt.Invalid || r.ResolvedAt.Invalid || r.CountedAt.Invalid {
		why := InvalidColumn("summary")
		return store.Summary{}, &store.CorruptError{District: district, Case: r.CaseID.UUID, Why: why}
	}

	return store.Summary{
		Case:             r.CaseID.UUID,
		Seq:              r.Seq,
		Edition:          r.Edition,
		RefreshAt:        r.AgainAt.orZero(),
		Procedure:        r.Procedure,
		State:            r.State,
		Outcome:          r.Outcome,
		Unit:             r.Unit,
		Officer:          r.Officer,
		Month:            r.Month,
		Opened:           r.OpenedAt.Time,
		Changed:          r.ChangedAt.Time,
		Received:         r.ReceivedAt.Time,
		Due:              r.DueAt.orZero(),
		Late:             r.LateAt.Time,
		Resolved:         r.ResolvedAt.Time,
		ResolvedLate:     r.Late,
		Found:            r.Found,
		AwaitsAnswerFrom: r.Asked,
		WorklistRow:      r.WorklistRow,
		Figures:          store.Figures(r.Figures),
		CountsIn:         r.CountsIn,
		CountedAt:        r.CountedAt.Time,
	}, nil
}

// OnlyOpen reports whether only open cases can match a query. Such a query should not read ended cases,
// of which there are far more.
func OnlyOpen(query *store.SummaryQuery) bool {
	// The summary of an ended case has neither a holder nor a due date.
	asksForAssignee := query.Unit != "" || query.Officer != ""
	asksForDueDate := !query.Late.IsZero() || query.Due != (store.TimeRange{})
	return query.Status == store.Open || asksForAssignee || asksForDueDate
}

// summariesStatement returns the statement for a query. Statements are written for the ascending order
// of openings, and the order of the query is substituted here.
func (r *Reader) summariesStatement(query *store.SummaryQuery) string {
	columns := [...]string{store.ByOpening: "opened_at", store.ByDue: "due_at", store.ByChange: "changed_at"}
	column := columns[query.Order]

	comparison := ">"
	direction := ""
	if query.Descending {
		comparison = "<"
		direction = " desc"
	}

	// A search pages and sorts by the alias o. SQLite's statement also joins the summaries with themselves as s, and
	// filters on s. There the bounds on the sort column move to o, so that an index of that order can use them.
	if query.Search != (store.SearchTerms{}) {
		return strings.NewReplacer(
			"(o.opened_at, o.case_id) >", "(o."+column+", o.case_id) "+comparison,
			"by o.opened_at, o.case_id", "by o."+column+direction+", o.case_id"+direction,
			"s."+column+" >=", "o."+column+" >=",
			"s."+column+" <", "o."+column+" <",
		).Replace(r.db.SearchSummaries)
	}

	orderBy := column + direction + ", case_id" + direction
	// Ended cases have no due date, so their order by due date is that of their ids. The index by due date lacks them,
	// but the primary key gives that order without sorting. This does not help if the query reads another index: the
	// one by procedure, or one of open cases, as a query for ended cases does if it also names a holder or a due date.
	if query.Order == store.ByDue && query.Status == store.Ended && query.Procedure == "" && !OnlyOpen(query) {
		orderBy = "case_id" + direction
	}

	replacements := []string{
		"(opened_at, case_id) >", "(" + column + ", case_id) " + comparison,
		"by opened_at, case_id", "by " + orderBy,
	}
	if query.Procedure != "" {
		replacements = append(replacements, "$8 = '' or ", "") // an "or" would rule out the index on procedure
	}
	return strings.NewReplacer(replacements...).Replace(r.db.Summaries(query))
}

// AwaitingAnswer implements [store.Summaries].
func (r *Reader) AwaitingAnswer(ctx context.Context, district string, since time.Time) (map[uuid.UUID]string, error) {
	var rows []struct {
		CaseID ID     `db:"case_id"`
		Asked  string `db:"asked"`
	}
	err := r.db.Select(ctx, &rows, r.db.AwaitingAnswer, DistrictID(district), r.db.Instant(since))
	if err != nil {
		return nil, err
	}

	awaiting := map[uuid.UUID]string{}
	for _, row := range rows {
		awaiting[row.CaseID.UUID] = row.Asked
	}
	return awaiting, nil
}

// Outdated implements [store.Summaries].
func (r *Reader) Outdated(
	ctx context.Context, district string, edition int64, now time.Time, limit int,
) ([]uuid.UUID, error) {
	return r.caseIDs(ctx, district, sqlOutdated, edition, r.db.Instant(now), limit)
}

// Count implements [store.Summaries].
func (r *Reader) Count(
	ctx context.Context, districts []string, now time.Time, by store.Grouping,
) (map[string][]store.Count, error) {
	districtIDs, nameByID := r.districtIDs(districts)
	var rows []struct {
		store.Count
		District int64   `db:"district_id"`
		LateAt   Instant `db:"late_at"`
	}
	err := r.db.Select(ctx, &rows, r.db.Count,
		districtIDs, r.db.Instant(now), by.StoredIndex(), by.Procedure, by.Month, by.Unit, by.Found)
	if err != nil {
		return nil, err
	}

	all := map[string][]store.Count{}
	for i := range rows {
		row := &rows[i]
		row.LateSince = row.LateAt.Time
		name := nameByID[row.District]
		all[name] = append(all[name], row.Count)
	}
	return all, nil
}
