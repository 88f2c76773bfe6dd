package sqlstore

import (
	"context"
	"fmt"
	"maps"
	"slices"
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
	CaseID    ID      `db:"case_id"`
	Seq       int64   `db:"seq"`
	Edition   int64   `db:"edition"`
	AgainAt   Instant `db:"again_at"`
	Procedure string  `db:"procedure"`
	State     string  `db:"state"`
	Outcome   string  `db:"outcome"`
	Unit      string  `db:"unit"`
	Officer   string  `db:"officer"`
	Month     string  `db:"month"`
	OpenedAt  Instant `db:"opened_at"`
	ChangedAt Instant `db:"changed_at"`
	DueAt     Instant `db:"due_at"`
	LateAt    Instant `db:"late_at"`
	SettledAt Instant `db:"settled_at"`
	Late      bool    `db:"late"`
	Found     string  `db:"found"`
	Asked     string  `db:"asked"`
}

// Summaries implements [store.Summaries].
func (r *Reader) Summaries(ctx context.Context, q store.SummaryQuery) ([]store.Summary, error) {
	if err := store.CheckLimit(q.Limit); err != nil {
		return nil, err
	}
	spans := [...]store.TimeRange{store.ByOpening: q.Opened, store.ByDue: q.Due, store.ByChange: q.Changed}
	for i := range spans {
		if spans[i] == (store.TimeRange{}) {
			spans[i].Until = never.Add(time.Microsecond)
		} else if spans[i].Until.IsZero() {
			spans[i].Until = never
		}
	}
	after := store.PageKey{At: spans[q.Order].From}
	switch {
	case q.After != nil:
		after = store.PageKey{At: OrNever(q.After.At), Case: q.After.Case}
	case q.Descending:
		after.At = spans[q.Order].Until
	}
	var late any // NULL selects all
	if !q.Late.IsZero() {
		late = r.db.Instant(q.Late)
	}
	args := []any{
		DistrictID(q.District), r.db.Instant(after.At), UUID(after.Case), q.Limit,
		q.Officer, int(q.Status), q.Unit, q.Procedure, q.State, q.Outcome, late,
	}
	for _, by := range []store.Order{store.ByDue, store.ByOpening, store.ByChange} {
		args = append(args, r.db.Instant(spans[by].From), r.db.Instant(spans[by].Until))
	}
	if q.Search != (store.SearchTerms{}) {
		for _, text := range q.Search.Prefixes {
			from, until := prefixRange(text)
			args = append(args, from, until)
		}
		args = append(args, fmt.Sprintf("%04d", q.Search.NumberEnd.Count), q.Search.NumberEnd.Series)
	}
	var found []summaryRow
	if err := r.db.Select(ctx, &found, r.summariesStatement(&q), args...); err != nil {
		return nil, err
	}
	rows := make([]store.Summary, len(found))
	for i := range found {
		var err error
		if rows[i], err = found[i].summary(q.District); err != nil {
			return nil, err
		}
	}
	return rows, nil
}

// summary converts the row. It returns a *store.CorruptError if a column is invalid.
func (r *summaryRow) summary(district string) (store.Summary, error) {
	if r.DueAt.Invalid || r.DueAt.After(never) || r.LateAt.Invalid || r.SettledAt.Invalid { // it would read as none, but not sort as none
		return store.Summary{}, &store.CorruptError{District: district, Case: r.CaseID.UUID, Why: InvalidColumn("summary")}
	}
	return store.Summary{
		Case: r.CaseID.UUID, Seq: r.Seq, Edition: r.Edition, RefreshAt: r.AgainAt.orZero(),
		Procedure: r.Procedure, State: r.State, Outcome: r.Outcome, Unit: r.Unit, Officer: r.Officer, Month: r.Month,
		Opened: r.OpenedAt.Time, Changed: r.ChangedAt.Time, Due: r.DueAt.orZero(), Late: r.LateAt.Time,
		Settled: r.SettledAt.Time, SettledLate: r.Late, Found: r.Found, AwaitsAnswerFrom: r.Asked,
	}, nil
}

// OnlyOpen reports whether only open cases can match q. Such a query should not read ended cases,
// of which there are far more.
func OnlyOpen(q *store.SummaryQuery) bool {
	return q.Status == store.Open || q.Unit != "" || q.Officer != "" || !q.Late.IsZero() || q.Due != (store.TimeRange{})
}

// summariesStatement returns the statement for q. Statements are written for the ascending order
// of openings, and the order of q is substituted here.
func (r *Reader) summariesStatement(q *store.SummaryQuery) string {
	column := [...]string{store.ByOpening: "opened_at", store.ByDue: "due_at", store.ByChange: "changed_at"}[q.Order]
	after, direction := ">", ""
	if q.Descending {
		after, direction = "<", " desc"
	}
	if q.Search != (store.SearchTerms{}) {
		return strings.NewReplacer(
			"(o.opened_at, o.case_id) >", "(o."+column+", o.case_id) "+after,
			"by o.opened_at, o.case_id", "by o."+column+direction+", o.case_id"+direction,
			"s."+column+" >=", "o."+column+" >=", // o is read through the index of the order
			"s."+column+" <", "o."+column+" <",
		).Replace(r.db.SearchSummaries)
	}
	orderBy := column + direction + ", case_id" + direction
	if q.Order == store.ByDue && q.Status == store.Ended && q.Procedure == "" && !OnlyOpen(q) {
		orderBy = "case_id" + direction // ended cases have no due, so the primary key has this order
	}
	changes := []string{"(opened_at, case_id) >", "(" + column + ", case_id) " + after, "by opened_at, case_id", "by " + orderBy}
	if q.Procedure != "" {
		changes = append(changes, "$8 = '' or ", "") // an "or" would rule out the index on procedure
	}
	return strings.NewReplacer(changes...).Replace(r.db.Summaries(q))
}

// AwaitingAnswer implements [store.Summaries].
func (r *Reader) AwaitingAnswer(ctx context.Context, district string, since time.Time) (map[uuid.UUID]string, error) {
	var rows []struct {
		CaseID ID     `db:"case_id"`
		Asked  string `db:"asked"`
	}
	err := r.db.Select(ctx, &rows, r.db.AwaitingAnswer, DistrictID(district), r.db.Instant(since))
	awaiting := map[uuid.UUID]string{}
	for _, x := range rows {
		awaiting[x.CaseID.UUID] = x.Asked
	}
	return awaiting, err
}

// Outdated implements [store.Summaries].
func (r *Reader) Outdated(ctx context.Context, district string, edition int64, now time.Time, limit int) ([]uuid.UUID, error) {
	return r.caseIDs(ctx, district, sqlOutdated, edition, r.db.Instant(now), limit)
}

// Count implements [store.Summaries].
func (r *Reader) Count(ctx context.Context, districts []string, now time.Time, by store.Grouping) (map[string][]store.Count, error) {
	names := map[int64]string{}
	for _, name := range districts {
		names[DistrictID(name)] = name
	}
	var found []struct {
		store.Count
		District int64   `db:"district_id"`
		LateAt   Instant `db:"late_at"`
	}
	err := r.db.Select(ctx, &found, r.db.Count, r.db.IDs(slices.Collect(maps.Keys(names))), r.db.Instant(now), by.StoredIndex(), by.Procedure, by.Month, by.Unit, by.Found)
	all := map[string][]store.Count{}
	for i := range found {
		f := &found[i]
		f.LateSince = f.LateAt.Time
		all[names[f.District]] = append(all[names[f.District]], f.Count)
	}
	return all, err
}
