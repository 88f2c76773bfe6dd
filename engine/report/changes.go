package report

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/listing"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// Changes explains why a period's counts of received, on-time and late applications differ between a past time and now.
// The earlier counts, less what each case counted as before, plus what it counts as now, give the present counts.
//
// Nothing is stored when a report is made. Both times are counted under the rules of the running release, so a report
// that an older release printed may differ from the earlier counts.
type Changes struct {
	Until time.Time `json:"until"` // the present time, up to which changes are listed
	// the cases that have entered or left a count, by district and case number
	Cases []CaseChange `json:"cases"`
}

// Apply returns the earlier counts with Received, OnTime and Missed brought up to c.Until.
func (c *Changes) Apply(counts Counts) Counts {
	move := func(count *int, before, now bool) {
		switch {
		case now && !before:
			*count++
		case before && !now:
			*count--
		}
	}
	for _, change := range c.Cases {
		move(&counts.Received, change.Before.Received, change.Now.Received)
		move(&counts.OnTime, change.Before.OnTime, change.Now.OnTime)
		move(&counts.Missed, change.Before.Missed, change.Now.Missed)
	}
	return counts
}

// CaseChange describes a case that has entered or left one of a period's counts.
type CaseChange struct {
	District  string `json:"district"`        // the id of the district that stores the case
	Number    string `json:"number"`          // the case number
	Procedure string `json:"procedure_title"` // the title of its procedure

	Before CountedAs `json:"before"` // what the case counted as at the earlier time
	Now    CountedAs `json:"now"`    // what it counts as now
	// the actions that changed what the case counts as, oldest first; never empty
	Actions []ChangeAction `json:"actions"`
}

// CountedAs says which of a period's counts include a case. OnTime and Missed are never both true.
type CountedAs struct {
	Received bool `json:"received"` // it was received in the period
	OnTime   bool `json:"on_time"`  // it got its result, or ended, on time in the period
	Missed   bool `json:"missed"`   // it first missed a due date in the period
}

// Text returns the counts in words, such as "Received, late".
func (c CountedAs) Text() i18n.Text {
	switch {
	case c.Received && c.OnTime:
		return i18n.T("counted::Received, on time")
	case c.Received && c.Missed:
		return i18n.T("counted::Received, late")
	case c.Received:
		return i18n.T("counted::Received")
	case c.OnTime:
		return i18n.T("counted::On time")
	case c.Missed:
		return i18n.T("counted::Late")
	}
	return i18n.T("counted::Not counted")
}

// ChangeAction is an action that changed what a case counts as.
type ChangeAction struct {
	// the sequence number of its journal entry; omitted if the cause is not in the case's own journal
	Entry int64 `json:"entry,omitempty"`
	// when it was recorded; omitted if the cause is not in the case's own journal
	At   time.Time `json:"at,omitzero"`
	What string    `json:"what"` // the action, in the reader's language
	// the name of its author; omitted if nobody acted, as when a due date passed
	By string `json:"by,omitempty"`
	// the name of the head who confirmed it; omitted if it was not confirmed
	ConfirmedBy string `json:"confirmed_by,omitempty"`
}

// countedCases holds what each case counts as in a period. A case that is in no count is absent.
type countedCases map[store.Key]CountedAs

// addChanges sets o.doc.Changes for an overview of a past time. outer is the context of the call to [Client.Overview].
// It does nothing for a caller who may not list the cases.
func (o *overview) addChanges(ctx, outer context.Context) error {
	logsThen, err := o.Districts.LogsOfEach(ctx, o.districts)
	if err != nil {
		return err
	}
	nowCtx, today, err := For(o.client.client.At(time.Time{})).begin(outer, apicall.Query)
	if err != nil {
		return err
	}
	districts, err := today.Rights.DistrictsToReport(nowCtx)
	if err != nil {
		return err
	}
	allowed, err := today.Rights.Allowed(nowCtx, auth.OpCaseList, slices.Clone(districts))
	if err != nil || len(allowed) < len(districts) {
		return err
	}

	// Read the present first, because only its summaries show which cases are still as they were.
	isSettled := map[uuid.UUID]bool{}
	now, err := today.countCases(nowCtx, districts, o.period, func(log string, summary *store.Summary) bool {
		wasCovered := slices.ContainsFunc(logsThen, func(logs []string) bool { return slices.Contains(logs, log) })
		isSettled[summary.Case] = wasCovered && isSettledSince(summary, o.At)
		return isSettled[summary.Case]
	})
	if err != nil {
		return err
	}
	before, err := o.countCases(ctx, o.districts, o.period, func(_ string, summary *store.Summary) bool {
		return isSettled[summary.Case]
	})
	if err != nil {
		return err
	}
	maps.DeleteFunc(before, func(key store.Key, _ CountedAs) bool { return isSettled[key.Case] })

	cases, err := today.describeChanges(nowCtx, before, now, o.period, o.At)
	o.doc.Changes = &Changes{Until: today.At, Cases: cases}
	return err
}

// isSettledSince reports whether the case of summary had ended by the given time, and still counts as it did then. A
// voided case never qualifies, because another case may have replaced it.
func isSettledSince(summary *store.Summary, at time.Time) bool {
	mayBeVoided := summary.Outcome == store.Uncounted || summary.Outcome == string(procedure.Cancelled)
	return summary.Outcome != "" && !mayBeVoided && summary.Changed.Before(at)
}

// countCases returns what the cases of districts count as in period, at the time of the call. It does not read a case
// if skips returns true for its stored summary.
func (c *call) countCases(
	ctx context.Context, districts []string, period dateRange, skips func(log string, summary *store.Summary) bool,
) (countedCases, error) {
	active := listing.Activity{First: period.first, Last: period.last}
	active.Known = func(log string, _ []*store.Summary) func(*store.Summary) bool {
		return func(summary *store.Summary) bool { return skips(log, summary) }
	}

	counted := countedCases{}
	for _, district := range districts {
		err := c.List.EachActive(ctx, district, active, func(own *presenter.Case) {
			if as := countedAs(own.History, own.Breakdown(), period); as != (CountedAs{}) {
				counted[store.Key{District: own.File.District, Case: uuid.MustParse(own.File.ID)}] = as
			}
		})
		if err != nil {
			return nil, err
		}
	}
	return counted, nil
}

// countedAs returns the counts of period that include a case, unless it was voided and left out of the statistics.
func countedAs(h *history.History, a *attribution.Breakdown, period dateRange) CountedAs {
	days := record.DaysOf(h, a, nil) // findings affect none of these counts
	return CountedAs{
		Received: period.contains(days.Received),
		OnTime:   period.contains(days.OnTime),
		Missed:   period.contains(days.Missed),
	}
}

// describeChanges lists the cases that count differently in before and now. since is the time that before describes.
func (c *call) describeChanges(
	ctx context.Context, before, now countedCases, period dateRange, since time.Time,
) ([]CaseChange, error) {
	all := maps.Clone(before)
	maps.Copy(all, now)

	changes := []CaseChange{}
	for key := range all {
		if before[key] == now[key] {
			continue
		}
		own, err := c.Read.Case(ctx, key)
		if err != nil {
			return nil, err
		}

		change := CaseChange{
			District: key.District, Number: own.Number, Procedure: own.Machine.Title.In(c.Lang),
			Before: before[key], Now: now[key],
		}
		if err := change.findActions(own, period, since); err != nil {
			return nil, err
		}
		changes = append(changes, change)
		c.Node.Cases.ForgetRead()
	}

	slices.SortFunc(changes, func(a, b CaseChange) int {
		return cmp.Or(cmp.Compare(a.District, b.District), cmp.Compare(a.Number, b.Number))
	})
	return changes, nil
}

// findActions sets change.Actions. It counts the case again after each decision that was recorded later than since,
// and lists those that gave another result.
func (change *CaseChange) findActions(own *presenter.Case, period dateRange, since time.Time) error {
	counted := change.Before
	for _, decision := range own.History.DecisionsAfter(since) {
		entry := decision.Main
		then, err := own.History.Rewind(decision.Last, entry.At)
		if err != nil {
			return err
		}
		var next CountedAs
		if !then.Case.Voided || finding.RowOf(then, finding.NotReplaced, time.Time{}, then.Until).IsCounted() {
			next = countedAs(then, attribution.Of(then), period)
		}
		if next != counted {
			action := ChangeAction{Entry: entry.Seq, At: entry.At, What: own.ActionTitle(entry)}
			action.By, action.ConfirmedBy = own.Authors(entry)
			change.Actions = append(change.Actions, action)
			counted = next
		}
	}

	if counted != change.Now || len(change.Actions) == 0 {
		change.Actions = append(change.Actions, ChangeAction{What: outsideCause(own).In(own.Lang)})
	}
	return nil
}

// outsideCause says why a case counts differently although none of its own entries explains that.
func outsideCause(own *presenter.Case) i18n.Text {
	if own.File.Voided {
		return i18n.T("The case was voided, and its count depends on the case that replaced it")
	}
	return i18n.T("The case's district was merged or moved")
}
