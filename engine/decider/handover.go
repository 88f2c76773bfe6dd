package decider

import (
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/loop"
	"github.com/motcua/motcua/engine/procedure"
)

// This file records the handovers of a case, and enforces its loop policy. Package loop says which handover is a return.
// The parties are units and other offices, and a dissolved unit counts as its successor.

// currentPair returns the two parties of a handover as they are now.
func (d *env) currentPair(h loop.Handover) loop.Pair {
	return loop.PairOf(d.view.CurrentUnit(h.From), d.view.CurrentUnit(h.To))
}

// exchangeOf returns what has passed between two parties so far, and between the units that they have succeeded.
func (d *env) exchangeOf(pair loop.Pair) (exchange loop.Exchange) {
	for _, h := range d.c.Fold.Handovers {
		if d.currentPair(h) == pair && h.Seq > exchange.Last.Seq {
			exchange.Last = loop.Handover{Seq: h.Seq, From: d.view.CurrentUnit(h.From), To: d.view.CurrentUnit(h.To)}
		}
	}
	for _, h := range d.c.Fold.Returns {
		if d.currentPair(h) == pair {
			exchange.Returns++
		}
	}
	return exchange
}

// newHandover describes the change from the party that has the case to another; see [Holder.Party].
func (d *env) newHandover(to string, sendsBack bool) journal.Handover {
	from := d.c.Assignee.Party()
	if from == "" || to == "" || from == to {
		return journal.Handover{}
	}

	exchange := d.exchangeOf(loop.PairOf(from, to))
	returned := exchange.Add(loop.Handover{From: from, To: to, SendsBack: sendsBack})
	return journal.Handover{From: from, To: to, ReturnNumber: returned.Number, Reverses: returned.Reverses}
}

// checkLoopPolicy refuses a return that exceeds the loop policy.
func (d *env) checkLoopPolicy(next transitionPlan) error {
	policy := d.m.LoopPolicy
	// While the case is at another office, a move that the holder may make is taken to record what that office has
	// done, so refusing such a return would undo nothing.
	isOfficeTransition := !d.c.Assignee.Office.IsZero() && slices.Contains(next.transition.By, procedure.ByAssignee)
	if policy == nil || isOfficeTransition {
		return nil
	}
	handover := d.newHandover(next.assignee.Party(), next.sendsBack())
	if handover.ReturnNumber <= policy.AtMost { // the number is 0 if the move is no return
		return nil
	}

	pair := loop.PairOf(handover.From, handover.To)
	refusal := d.refuse(casefile.CodeLoopPolicy, policy.Refuse, pair.A, pair.B)
	return withArg(refusal, "limit", strconv.Itoa(policy.AtMost))
}

// recordPolicyRefusal turns the draft of a refused return, with the command's input, into
// a RefusedByPolicy entry that cites the earlier returns, and emits it.
func (d *decider) recordPolicyRefusal(e *journal.Entry, handover journal.Handover) error {
	e.Kind = journal.RefusedByPolicy
	e.Handover = handover

	pair := loop.PairOf(e.Handover.From, e.Handover.To)
	for _, earlier := range d.c.Fold.Returns {
		if d.currentPair(earlier) == pair {
			e.Evidence = append(e.Evidence, earlier.Seq)
		}
	}
	return d.emit(e)
}

// wasRefusedBefore reports whether this visit has a refused return between the units of a handover.
func (d *env) wasRefusedBefore(handover journal.Handover) bool {
	pair := loop.PairOf(handover.From, handover.To)
	return slices.ContainsFunc(d.c.Fold.RefusedReturns, func(h loop.Handover) bool { return d.currentPair(h) == pair })
}
