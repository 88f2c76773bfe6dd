package sqlstore

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// never is a far-future date that stands for "no time" in the columns due_at and again_at of the table "summary".
// Storing it instead of the zero time makes those rows sort last.
var never = time.Date(9999, time.December, 31, 23, 59, 59, 999_999_000, time.UTC)

// OrNever returns t, or the end of the year 9999 if t is zero. Stores use it to write the due date and refresh time of
// a case summary, so that rows without such a time sort last.
func OrNever(t time.Time) time.Time {
	if t.IsZero() {
		return never
	}
	return t
}

// orZero returns the scanned time, or the zero time if the column holds the far-future date that stands for "no time".
// [OrNever] makes the opposite conversion for writing.
func (t *Instant) orZero() time.Time {
	if t.Before(never) {
		return t.Time
	}
	return time.Time{}
}

// summaryRow is a scan destination for a row of the SQL table "summary", which holds the facts about each case that
// lists and reports need. See [store.Summary] for the meaning of the fields.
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

// Summaries implements [store.Summaries]. It returns one page of the case summaries that match query.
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

// summariesArgs converts a case list query into the positional parameters of [SQLSummaries]. If the query has search
// terms, it appends the extra parameters that [Dialect.SearchSummaries] needs. Likewise for readerFilter.
func (r *Reader) summariesArgs(query *store.SummaryQuery) []any {
	ranges := [...]store.TimeRange{
		store.ByOpening: withUpperBound(query.Opened),
		store.ByDue:     withUpperBound(query.Due),
		store.ByChange:  withUpperBound(query.Changed),
	}

	// Choose the key after which the page starts. The first page starts at one end of the sort column's range.
	var after store.PageKey
	switch {
	case query.After != nil: // a missing due date is stored as a far-future time, so convert it likewise
		after = store.PageKey{At: OrNever(query.After.At), Case: query.After.Case}
	case query.Descending:
		after.At = ranges[query.Order].Until
	default:
		after.At = ranges[query.Order].From
	}

	var late any // NULL disables the filter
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

	if query.Reader != "" {
		return append(args, " "+query.Reader+" ")
	}
	if query.Search == (store.SearchTerms{}) {
		return args
	}

	for _, prefix := range query.Search.Prefixes {
		from, until := PrefixRange(prefix)
		args = append(args, from, until)
	}
	end := query.Search.NumberEnd
	return append(args, fmt.Sprintf("%04d", end.Count), end.Series)
}

// withUpperBound gives an open-ended time range an upper bound, because the SQL that filters case summaries always
// needs one.
//
// The database stores "no due date" as a placeholder date in the year 9999, which determines the bound:
//
//   - The zero range means "no filter", so it includes the placeholder.
//   - A range with only a lower bound must match only real times, so it excludes the placeholder.
func withUpperBound(r store.TimeRange) store.TimeRange {
	switch {
	case r == store.TimeRange{}:
		r.Until = never.Add(time.Microsecond)
	case r.Until.IsZero():
		r.Until = never
	}
	return r
}

// summary converts the scanned SQL row to a [store.Summary]. It returns a *store.CorruptError if DueAt, LateAt,
// ResolvedAt or CountedAt is invalid. An invalid time in any other column becomes the zero time.
func (r *summaryRow) summary(district string) (store.Summary, error) {
	// These four times are optional, so an audit would not notice if a bad value became the zero time. Yet the database
	// would still sort and filter by the bad value.
	//
	// Also reject a due date beyond the far-future date that stands for "no due date", because lists would miss that
	// case.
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

// OnlyOpen reports whether the filters in query can match only open cases. A store can then avoid reading the ended
// cases, which are far more numerous.
func OnlyOpen(query *store.SummaryQuery) bool {
	// An ended case has neither an assignee nor a due date.
	asksForAssignee := query.Unit != "" || query.Officer != ""
	asksForDueDate := !query.Late.IsZero() || query.Due != (store.TimeRange{})
	return query.Status == store.Open || asksForAssignee || asksForDueDate
}

// readerFilter is the condition for SummaryQuery.Reader. $20 is the officer's id between spaces. The databases share no
// function that finds a substring, so the condition tests whether removing the id changes the list.
const readerFilter = `substr(found, 1, 1) = '` + store.ConfidentialMark + `'
	and (outline = '' or replace(' ' || outline || ' ', $20, '') <> ' ' || outline || ' ')`

// summariesStatement returns the SQL for a case list query. The SQL stores provide only statements that sort by
// ascending opening time. summariesStatement rewrites the ORDER BY clause and the pagination condition to get the
// requested order.
func (r *Reader) summariesStatement(query *store.SummaryQuery) string {
	columns := [...]string{store.ByOpening: "opened_at", store.ByDue: "due_at", store.ByChange: "changed_at"}
	column := columns[query.Order]

	comparison := ">"
	direction := ""
	if query.Descending {
		comparison = "<"
		direction = " desc"
	}

	// SQLite's search statement joins the summary table to itself: it sorts on the alias "o" and filters on the alias
	// "s". The last two replacements move the sort column's filter to "o", so that one index serves both the filter and
	// the order.
	if query.Search != (store.SearchTerms{}) {
		return strings.NewReplacer(
			"(o.opened_at, o.case_id) >", "(o."+column+", o.case_id) "+comparison,
			"by o.opened_at, o.case_id", "by o."+column+direction+", o.case_id"+direction,
			"s."+column+" >=", "o."+column+" >=",
			"s."+column+" <", "o."+column+" <",
		).Replace(r.db.SearchSummaries)
	}

	orderBy := column + direction + ", case_id" + direction
	// Ended cases have no due date, so they all tie and are ordered by id. Ask for that order directly, so that the
	// database can use the primary key; the due date index omits ended cases. Skip this shortcut if the query's filters
	// select another index.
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
	if query.Reader != "" {
		replacements = append(replacements, "received_at < $19", "received_at < $19 and "+readerFilter)
	}
	return strings.NewReplacer(replacements...).Replace(r.db.Summaries(query))
}

// AwaitingAnswer implements [store.Summaries]. It finds the cases in which somebody has yet to respond to a detected
// problem, such as a delay. The result maps each case's id to the officers and units that must respond, in the format
// of store.Summary.AwaitsAnswerFrom.
//
// An ended case is left out if it has not changed since the given time.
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

// Outdated implements [store.Summaries]. It returns the ids of the cases whose summaries must be recomputed, up to the
// given limit.
//
// Each summary has an edition, a version number for the code and calendar that computed it. A summary is outdated if
// its edition is older than the given one, or if its RefreshAt time has come.
func (r *Reader) Outdated(
	ctx context.Context, district string, edition int64, now time.Time, limit int,
) ([]uuid.UUID, error) {
	return r.caseIDs(ctx, district, sqlOutdated, edition, r.db.Instant(now), limit)
}

// Count implements [store.Summaries]. It counts the cases of each district, grouped by outcome and by the fields that
// the [store.Grouping] selects. It also counts the cases in each group that are late at the given time.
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
