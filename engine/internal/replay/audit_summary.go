package replay

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// inLists returns the message for a summary that disagrees with the journal.
func inLists(why i18n.Text) i18n.Text {
	return i18n.Textf("trong danh sách, %v", "in case lists, %v", why)
}

// readSummaryCursor must run before any summary is read, so that none is older than the cursor.
func (a *audit) readSummaryCursor() (err error) {
	a.summarised, err = a.SummaryCursor(a.district.Name)
	return a.attribute(err, "", 0)
}

// auditSummary compares the case's summary with its journal, unless queries ignore the summary
// because it lags behind.
func (ca *caseAudit) auditSummary() error {
	got, isObsolete, err := ca.Summary(ca.row.District, store.PageKey{At: ca.c.Opened, Case: ca.row.Case})
	isBehind, isAhead := got.Seq < ca.c.Seq, got.Seq > ca.c.Seq
	switch {
	case err != nil:
		return ca.attribute(err, ca.id, ca.c.Seq)
	case isObsolete, isBehind && ca.position > ca.summarised, isAhead && ca.IsLive():
		return nil
	case got.Seq == 0:
		return ca.wrongSummary(i18n.Text{VI: "thiếu hồ sơ này, hoặc sai ngày tiếp nhận", EN: "the case is missing, or has another date of receipt"})
	}
	want, err := record.Summary(ca.m, ca.c)
	// A result may come to count as late by time alone, and the summary is of some instant in between.
	for _, at := range []time.Time{ca.c.At, calendar.Later(ca.c.At, ca.now)} {
		var h *history.History
		if err == nil {
			h, err = history.Of(ca.state, ca.m, ca.entries, at, ca.former...)
		}
		if err != nil {
			return ca.discrepancy(ca.c.Seq, journal.Unreadable(err))
		}
		if want.Settled, want.SettledLate = finding.SettledAt(h); got.Settled.Equal(want.Settled) && got.SettledLate == want.SettledLate {
			break
		}
	}
	month, _ := got.Group().Settlement() // the unit is not checked: an absence that is recorded later may refute its findings
	if !want.Settled.IsZero() {
		want.Month = ca.state.LatestCalendar().Local(want.Settled).Format("2006-01")
	}
	for _, column := range []struct {
		name      string
		got, want any
	}{
		{"seq", got.Seq, want.Seq}, {"procedure", got.Procedure, want.Procedure}, {"state", got.State, want.State},
		{"outcome", got.Outcome, want.Outcome}, {"unit", got.Unit, want.Unit}, {"officer", got.Officer, want.Officer},
		{"month", month, want.Month}, {"last_at", got.Changed.UTC(), want.Changed.UTC()},
		{"due_at", got.Due.UTC(), want.Due.UTC()}, {"late_at", got.Late.UTC(), want.Late.UTC()},
		{"settled_at", got.Settled.UTC(), want.Settled.UTC()}, {"late", got.SettledLate, want.SettledLate},
		{"confidential", got.Group().IsConfidential(), want.Group().IsConfidential()},
	} {
		if column.got != column.want {
			return ca.wrongSummary(journal.Differs(column.name, column.got, column.want))
		}
	}
	return nil
}

func (ca *caseAudit) wrongSummary(why i18n.Text) error {
	return failed(view.CheckSummary, ca.discrepancy(ca.c.Seq, inLists(why)))
}

// summaryPage is how many summaries are looked up among the cases at a time.
const summaryPage = 256

// auditSummaries checks that each summary has a case, and that the stored counts are those of the
// summaries. Both change all the time in a live store, so there it checks neither.
func (a *audit) auditSummaries() error {
	if a.IsLive() {
		return nil
	}
	if a.summarised > a.district.Log {
		return failed(view.CheckSummary, a.discrepancy("", 0, inLists(journal.Differs("position", a.summarised, a.district.Log))))
	}
	var keys []store.Key
	counts := [len(store.StoredGroupings)]groupCounts{{}, {}, {}}
	for s, err := range a.Summaries(a.district.Name) {
		if err != nil {
			return a.attribute(err, "", 0)
		}
		for i, by := range store.StoredGroupings {
			counts[i].add(by.Reduce(s.Group()), s.Count(), 1)
		}
		if keys = append(keys, store.Key{District: a.district.Name, Case: s.Case}); len(keys) == summaryPage {
			if err := a.auditListed(keys); err != nil {
				return err
			}
			keys = keys[:0]
		}
	}
	return inOrder(func() error { return a.auditListed(keys) }, func() error { return a.auditCounts(counts[:]) })
}

// auditListed checks that cases exist.
func (a *audit) auditListed(keys []store.Key) error {
	rows, err := a.Rows(keys)
	if i := slices.IndexFunc(rows, func(r store.Row) bool { return r.Seq == 0 }); i >= 0 && err == nil {
		why := i18n.Text{VI: "có hồ sơ này, nhưng không có nhật ký của nó", EN: "the case appears, but it has no journal"}
		return failed(view.CheckSummary, a.discrepancy(keys[i].Case.String(), 1, inLists(why)))
	}
	return a.attribute(err, "", 0)
}

// auditCounts compares the stored counts with those of the summaries, for each stored grouping.
func (a *audit) auditCounts(counts []groupCounts) error {
	for i, by := range store.StoredGroupings {
		stored, err := a.Count(a.district.Name, by)
		if err != nil {
			return a.attribute(err, "", 0)
		}
		for _, c := range stored {
			counts[i].add(c.Group, c, -1)
		}
		if len(counts[i]) > 0 {
			return failed(view.CheckSummary, a.discrepancy("", 0, i18n.Text{
				VI: "số liệu tổng hợp không khớp danh sách hồ sơ", EN: "the totals for overviews do not add up to the cases in the lists",
			}))
		}
	}
	return nil
}

// groupCounts holds the figures of each group in which they are not all zero.
type groupCounts map[store.Group]store.Count

// add adds sign times the stored figures of c to a group.
func (g groupCounts) add(group store.Group, c store.Count, sign int64) {
	sum := g[group]
	sum.Cases += sign * c.Cases
	sum.Settled += sign * c.Settled
	sum.SettledLate += sign * c.SettledLate
	if g[group] = sum; sum == (store.Count{}) {
		delete(g, group)
	}
}
