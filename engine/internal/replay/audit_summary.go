package replay

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Summarised is what a district's cursors claim about its summaries and cases. Queries rely on these claims, so the audit
// checks them.
type Summarised struct {
	// Log is the position up to which every entry has been summarised.
	Log int64
	// Register is the position up to which every summary reflects the register. It is 0 while summaries of an older
	// program may remain, which no query shows.
	Register int64
	// Corrected is the position up to which the register has reached every case.
	Corrected int64
}

// inLists returns the message for a summary that disagrees with the journal.
func inLists(why i18n.Text) i18n.Text {
	return i18n.T("in case lists, %v", why)
}

// readSummaryCursors must run before any summary is read, so that none is older than the cursors.
func (a *audit) readSummaryCursors() (err error) {
	a.summarised, err = a.Summarised(a.district.Name)
	return a.attribute(err, "", 0)
}

// rebuildSummary computes the summary that the case has now.
func (ca *caseAudit) rebuildSummary() (err error) {
	if ca.c.Voided {
		if ca.replacement, err = ca.ReplacementOf(ca.state, ca.c); err != nil {
			return ca.attribute(err, ca.id, ca.c.Seq)
		}
	}
	ca.summary, err = ca.summaryAt(ca.c.Seq, ca.now, ca.replacement)
	return err
}

// summaryAt returns the summary that a node would write at an instant for the first seq entries.
func (ca *caseAudit) summaryAt(seq int64, at time.Time, replacement finding.Replacement) (row store.Summary, err error) {
	c := ca.c
	m := ca.m
	former := ca.former
	if seq < c.Seq {
		c = &casefile.Case{ID: c.ID, District: c.District}
		for i := range seq {
			err = cmp.Or(err, casefile.Apply(c, &ca.entries[i]))
		}
		m, former = ca.machines[c.RulesHash], former[:len(c.Former)]
	}
	h, historyErr := history.Of(ca.state, m, ca.entries[:seq], calendar.Later(at, c.At), former...)
	if err = cmp.Or(err, historyErr); err == nil {
		if seq == ca.c.Seq && at.Equal(ca.now) {
			ca.history = h
		}
		if !c.Voided {
			replacement = finding.NotReplaced
		}
		row, err = record.FullSummary(ca.state, m, c, h, finding.Find(ca.state, h, false), replacement)
	}
	if err != nil {
		return row, ca.discrepancy(seq, journal.Unreadable(err))
	}
	return row, nil
}

// auditSummary compares the case's stored summary with the rebuilt one.
func (ca *caseAudit) auditSummary() error {
	got := ca.stored.Summary
	isObsolete := got.Edition < record.LowestSummaryEdition
	ca.isListed = got.Case == ca.row.Case && got.Opened.Equal(ca.c.Opened)
	passed := ca.c.Seq // the entries that the cursor has passed, which the summary must reflect
	for passed > 0 && ca.stored.Journal[passed-1].Position > ca.summarised.Log {
		passed--
	}
	switch {
	case got.Case != ca.row.Case && passed == 0:
		return nil
	case !ca.isListed:
		return ca.wrongSummary(i18n.T("the case is missing, or has another date of receipt"))
	case isObsolete && ca.summarised.Register == 0:
		return nil
	case isObsolete:
		return ca.wrongSummary(i18n.T("the case is marked as computed by an older release, although all cases have been computed again"))
	case got.Seq < max(1, passed), got.Seq > ca.c.Seq: // the journal was read after the summary
		return ca.wrongSummary(journal.Differs("seq", got.Seq, ca.c.Seq))
	case difference(got, ca.summary).IsZero():
		return nil
	}
	return ca.auditEarlierSummary(got)
}

// auditEarlierSummary checks a summary that is not the present one. It must have been right when it was last
// renewed, and be marked for renewal since: by the cursor of the log, by its RefreshAt, or by a record of the register.
func (ca *caseAudit) auditEarlierSummary(got store.Summary) error {
	until, isVirtual, err := ca.Clock()                   // a node may have renewed it since the audit began
	if err != nil || isVirtual && until.Before(ca.c.At) { // auditClock reports a clock that was set back
		return err
	}
	if got.Edition > record.SummaryEdition(ca.state) {
		got.RefreshAt = time.Time{} // no node renews such a summary
	}
	isRenewedSoon := !got.RefreshAt.IsZero() && got.RefreshAt.Sub(until) <= maxSummaryLag
	if !got.RefreshAt.IsZero() && !got.RefreshAt.After(until) {
		until = got.RefreshAt.Add(-calendar.Tick)
	}
	instants := []time.Time{until}
	for _, r := range ca.records {
		isPending := r.Position > ca.summarised.Register || got.Seq < ca.c.Seq
		if isPending && r.At.Before(until) && !r.At.Before(ca.entries[got.Seq-1].At) {
			instants = append(instants, r.At)
		}
	}
	replacements := []finding.Replacement{ca.replacement}
	if ca.replacement != finding.NotReplaced && isRenewedSoon { // the other case may have been opened, dropped or reopened since
		replacements = append(replacements, finding.NotReplaced, finding.ReplacementDropped, finding.ReplacementCounts)
	}
	var why i18n.Text
	for _, at := range slices.CompactFunc(instants, time.Time.Equal) {
		for _, replacement := range replacements {
			want, err := ca.summaryAt(got.Seq, at, replacement)
			if err != nil || difference(got, want).IsZero() {
				return err
			}
			why = cmp.Or(why, difference(got, want))
		}
	}
	if hasGrown, err := ca.HasRegisterGrown(ca.row.District); err != nil || hasGrown {
		return err
	}
	return ca.wrongSummary(why)
}

// difference describes the first field in which a stored summary differs from a rebuilt one, or returns the zero
// text. Edition and RefreshAt only say when to rebuild a summary.
func difference(got, want store.Summary) i18n.Text {
	want.Edition, want.RefreshAt = got.Edition, got.RefreshAt
	stored := reflect.ValueOf(&got).Elem()
	rebuilt := reflect.ValueOf(&want).Elem()
	for i := range stored.NumField() {
		g, w := stored.Field(i), rebuilt.Field(i)
		if at, isTime := g.Addr().Interface().(*time.Time); isTime && at.Equal(*w.Addr().Interface().(*time.Time)) || g.Equal(w) {
			continue
		}
		name := stored.Type().Field(i).Name
		return journal.Differs(cmp.Or(summaryColumns[name], strings.ToLower(name)), g.Interface(), w.Interface())
	}
	return i18n.Text{}
}

// summaryColumns has, for messages, the columns of those fields of a summary that have another name.
var summaryColumns = map[string]string{
	"Changed": "last_at", "Due": "due_at", "Late": "late_at", "Settled": "settled_at", "SettledLate": "late", "AwaitsAnswerFrom": "asked",
}

func (ca *caseAudit) wrongSummary(why i18n.Text) error {
	return failed(view.CheckSummary, ca.discrepancy(ca.c.Seq, inLists(why)))
}

// noteFigures adds the case to the figures of its district. Like every shared total, they omit a confidential or
// uncounted case.
func (ca *caseAudit) noteFigures() {
	if ca.isListed {
		ca.listed++
	}
	s, f := &ca.summary, &ca.figures
	if !s.Group().IsShared() {
		return
	}
	count := func(n *int64, is bool) {
		if is {
			*n++
		}
	}
	isApplication := !s.Group().IsChild()
	count(&f.Cases, isApplication)
	count(&f.Open, isApplication && s.Outcome == "")
	count(&f.Overdue, !s.Late.IsZero() && s.Late.Before(ca.now))
	count(&f.InLoop, s.Outcome == "" && slices.ContainsFunc(strings.Fields(s.Found), finding.IsLoop))
	count(&f.Settled, !s.Settled.IsZero())
	count(&f.OnTime, !s.Settled.IsZero() && !s.SettledLate)
	got := &ca.stored.Summary
	if ca.countedUntil = calendar.Later(ca.countedUntil, got.Changed); ca.isLatenessUncounted() {
		ca.uncountedSince = calendar.Sooner(ca.uncountedSince, ca.entries[got.Seq].At)
		ca.uncounted.add(ca, 1, maxCases)
	}
}

// maxSummaryLag is how long a district may go on working while its summaries lack the lateness of a case. A node
// takes seconds.
const maxSummaryLag = 24 * time.Hour

// isLatenessUncounted reports whether the case is late, but its summary has lagged for too long to say so. Otherwise a
// cursor that was set back would excuse the removal of any summary.
func (ca *caseAudit) isLatenessUncounted() bool {
	got, want := &ca.stored.Summary, &ca.summary
	if ca.stored.HasMovedOn || got.Seq >= ca.c.Seq || ca.isListed && got.Edition < record.LowestSummaryEdition {
		return false
	}
	limit := ca.district.Last.Add(-maxSummaryLag)
	wasLate := func(s *store.Summary) bool {
		return s.SettledLate && s.Settled.Before(limit) || !s.Late.IsZero() && s.Late.Before(limit)
	}
	return ca.entries[got.Seq].At.Before(limit) && wasLate(want) && !wasLate(got)
}

// auditTotals has the store check what it derives itself, such as the totals of the summaries. Unless the store is
// live, it also checks that those totals count no summary beyond the ones that were compared with their cases.
func (a *audit) auditTotals() error {
	err := a.attribute(a.CheckDistrict(a.district.Name), "", 0)
	if d, ok := err.(*view.Discrepancy); ok {
		if a.HidesConfidential() {
			d.Case, d.Seq = "", 0
		}
		return failed(view.CheckSummary, d)
	}
	a.verdict.Figures = append(a.verdict.Figures, a.figures)
	if err != nil || a.IsLive() {
		return err
	}
	if a.summarised.Log > a.district.Log {
		return failed(view.CheckSummary, a.discrepancy("", 0, inLists(journal.Differs("position", a.summarised.Log, a.district.Log))))
	}
	stored, err := a.CountSummaries(a.district.Name)
	if err != nil || stored == a.listed {
		return a.attribute(err, "", 0)
	}
	return failed(view.CheckSummary, a.discrepancy("", 0, inLists(i18n.T("cases that match no journal: %d", stored-a.listed))))
}
