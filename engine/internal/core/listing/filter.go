package listing

import (
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// AsksForLoops reports whether a query selects only the cases that are in a loop.
func AsksForLoops(q *view.Query) bool { return q.Circulating || q.Between != [2]string{} }

// matchesItem reports whether an item belongs in the list. It applies the filters that may read the store last. Some
// filters also add to the item's view what they have found out.
func (b *builder) matchesItem(ctx context.Context, item *Item) (bool, error) {
	if item.View == nil { // the case is missing, hidden or damaged
		return false, nil
	}
	// A candidate for an officer's worklist carries that workload. includes checks the loaded case, and sets its Why.
	if item.workload != nil && !item.workload.includes(item) {
		return false, nil
	}
	if !matchesQuery(b.query, &item.View.Case) || !b.matchesValues(item) {
		return false, nil
	}
	// collectTakenIn is not used if the query also has a field such as Text, so the candidates may be of any desk.
	if b.query.TakenInBy != "" && !slices.Contains(b.receivers, item.View.TakenInBy) {
		return false, nil
	}

	matches, err := b.matchesText(ctx, item)
	if err != nil {
		return false, err
	}
	if !matches {
		return false, nil
	}
	return b.matchesHistory(ctx, item)
}

// matchesQuery applies the filters that need only the summary of a case.
func matchesQuery(q *view.Query, c *view.Case) bool {
	fits := func(want, got string) bool { return want == "" || want == got }
	holder := deref(c.Holder)

	stageFits := fits(q.Procedure, c.Procedure) && fits(q.State, c.State) && fits(q.Outcome, deref(c.Outcome))
	holderFits := fits(q.Unit, holder.Unit) && fits(q.Officer, deref(holder.Officer))
	waitFits := fits(string(q.WaitsFor), deref(c.WaitsFor)) && fits(q.Task, c.Task)
	if !stageFits || !holderFits || !waitFits || !matchesFlags(q, c) {
		return false
	}

	return q.Due.Contains(deref(c.Due)) && q.Opened.Contains(c.Opened) && q.Changed.Contains(c.At)
}

// matchesFlags is the part of matchesQuery for the boolean filters. Open and Ended together cancel each other out.
func matchesFlags(q *view.Query, c *view.Case) bool {
	isEnded := c.Outcome != nil
	isExternal := c.External != nil
	switch {
	case q.Open != q.Ended && q.Ended != isEnded:
		return false
	case q.Overdue && !c.Overdue:
		return false
	case q.Suspended && !c.Suspended:
		return false
	case q.External && !isExternal:
		return false
	case q.Own && isExternal:
		return false
	default:
		return true
	}
}

// deref returns *p, or the zero value if p is nil.
func deref[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}
	return v
}

// matchesSettlement applies Query.Settled, and the filters that narrow it.
func (b *builder) matchesSettlement(settled finding.Settlement) bool {
	query := b.query
	if query.Settled == "" {
		return true
	}

	isInPeriod := !settled.At.IsZero() && b.settledIn.Contains(settled.Month)
	if !isInPeriod {
		return false
	}

	if settled.IsLate {
		return !query.OnTime
	}
	return !query.Late
}

// matchesExcess applies Query.ExcessIn, and the filters that narrow it.
func (b *builder) matchesExcess(summary *store.Summary) bool {
	query := b.query
	if !b.excessIn.Contains(summary.CountsIn) {
		return false
	}

	// Malformed figures count in no total either, and the audit reports them.
	figures, _ := summary.Figures.List()
	return slices.ContainsFunc(figures, func(figure store.Figure) bool {
		stepFits := query.Step == "" || query.Step == figure.Step
		unitFits := query.Charged == "" || query.Charged == record.Party(figure.Party).Unit
		return figure.Excess > 0 && stepFits && unitFits
	})
}

// matchesSummary applies the filters that the store cannot apply to a summary.
func (b *builder) matchesSummary(summary *store.Summary) bool {
	// A voided case may be stored as uncounted. Its outcome is checked once it is loaded.
	outcome := b.query.Outcome
	if outcome != "" && summary.Outcome != outcome && summary.Outcome != store.Uncounted {
		return false
	}

	settled := finding.Settlement{At: summary.Settled, IsLate: summary.SettledLate, Month: summary.Month}
	if !b.matchesSettlement(settled) {
		return false
	}

	// The figures of an open case may have grown since they were counted, so its journal decides. CountedAt is set only
	// for such a case.
	mayHaveGrown := !summary.CountedAt.IsZero() && b.excessIn.Contains(summary.CountsIn)
	if b.query.ExcessIn != "" && !mayHaveGrown && !b.matchesExcess(summary) {
		return false
	}

	return !AsksForLoops(b.query) || presenter.IsCirculating(summary.Group())
}

// matchesHistory applies the filters that need the journal of a case: on follow-ups, settlement, excess and loops.
// The first adds to the item its follow-ups, and the second when it was settled.
func (b *builder) matchesHistory(ctx context.Context, item *Item) (bool, error) {
	query := b.query
	if query.FollowUp {
		hasFollowUps, err := b.addFollowUps(ctx, item)
		if err != nil {
			return false, err
		}
		if !hasFollowUps {
			return false, nil
		}
	}

	asksForLoops := AsksForLoops(query)
	needsOwnCase := asksForLoops || query.ExcessIn != ""
	if query.Settled == "" && !needsOwnCase {
		return true, nil
	}

	own := item.Own
	// An external case has no journal, no account and no loop. So it can match only a query that asks for Settled alone.
	if own == nil {
		settled := item.External.Settlement()
		item.View.Settled = &settled.At
		return !needsOwnCase && b.matchesSettlement(settled), nil
	}

	if err := b.read.AddJournal(ctx, own); err != nil {
		return false, err
	}
	if query.Settled != "" {
		settled := finding.RowOf(own.History, own.Replacement, time.Time{}, own.History.Until).Result
		item.View.Settled = &settled.At
		if !b.matchesSettlement(settled) {
			return false, nil
		}
	}

	if query.ExcessIn != "" {
		// The figures do not depend on the findings, so none are sought.
		summary, err := record.FullSummary(own.Register, own.Machine, own.File, own.History, nil, own.Replacement)
		if err != nil {
			return false, errmap.Wrap(err)
		}
		if !b.matchesExcess(&summary) {
			return false, nil
		}
	}
	return !asksForLoops || isInLoop(own, query.Between), nil
}

// isInLoop reports whether a case circulates between two units or, if between is zero, between any.
func isInLoop(c *presenter.Case, between [2]string) bool {
	if !c.IsCirculating() {
		return false
	}
	return between == [2]string{} || presenter.IsBetween(new(c.Loop()), between)
}
