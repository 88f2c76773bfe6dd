package decider

import (
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/loop"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// This file records handovers and enforces the loop policy.
//
// A handover passes a case from one party (a unit or another office) to another. It is a return if it sends the case
// back and reverses the last handover between the same two parties; see package loop. A procedure's loop policy limits
// the number of returns between any two parties. A dissolved unit counts as its successor.

// currentPair returns the two parties of the handover h. If a unit has since been dissolved, its successor takes its
// place.
func (d *env) currentPair(h loop.Handover) loop.Pair {
	return loop.PairOf(d.view.CurrentUnit(h.From), d.view.CurrentUnit(h.To))
}

// exchangeOf returns the last handover of the case between the two units or offices in pair, and how many times they
// have sent the case back to each other. Handovers of a dissolved unit count for its successor.
func (d *env) exchangeOf(pair loop.Pair) (exchange loop.Exchange) {
	for _, h := range d.c.Fold.Handovers {
		if d.currentPair(h.Handover) != pair {
			continue
		}
		exchange.Returns += h.Returns
		if h.Seq > exchange.Last.Seq {
			exchange.Last = loop.Handover{Seq: h.Seq, From: d.view.CurrentUnit(h.From), To: d.view.CurrentUnit(h.To)}
		}
	}
	return exchange
}

// newHandover returns the journal's record of passing the case from its current unit or office to the given one. The
// record is zero if the case does not change hands, or if either side is "".
//
// The handover is a return if sendsBack is set and the last handover between the two went the other way. The record
// then says whether this is their first return, their second, and so on, so that the procedure can limit returns.
func (d *env) newHandover(to string, sendsBack bool) journal.Handover {
	from := d.c.Assignee.Party()
	if from == "" || to == "" || from == to {
		return journal.Handover{}
	}

	exchange := d.exchangeOf(loop.PairOf(from, to))
	returned := exchange.Add(loop.Handover{From: from, To: to, SendsBack: sendsBack})
	return journal.Handover{From: from, To: to, ReturnNumber: returned.Number, Reverses: returned.Reverses}
}

// checkLoopPolicy refuses a planned transition if it would send the case back between the same two units more often
// than the procedure's loop policy allows. For example, if the policy's AtMost is 2, the third return is refused. It
// returns nil if the procedure has no loop policy.
func (d *env) checkLoopPolicy(next transitionPlan) error {
	policy := d.m.LoopPolicy
	// While another office has the case, the assignee's transitions only record what that office has already done.
	// Refusing to record a return would not undo it, so the policy does not apply.
	isOfficeTransition := !d.c.Assignee.Office.IsZero() && slices.Contains(next.transition.By, procedure.ByAssignee)
	if policy == nil || isOfficeTransition {
		return nil
	}
	handover := d.newHandover(next.assignee.Party(), next.sendsBack())
	if handover.ReturnNumber <= policy.AtMost { // ReturnNumber is 0 if this is not a return
		return nil
	}

	pair := loop.PairOf(handover.From, handover.To)
	refusal := d.refuse(casefile.CodeLoopPolicy, policy.Refuse, pair.A, pair.B)
	return withArg(refusal, "limit", strconv.Itoa(policy.AtMost))
}

// recordPolicyRefusal records in the journal that a handover was refused, because the same two units had already sent
// the case back to each other too often.
//
// It reuses e, the entry that was being built for the refused transition, and emits it with the kind RefusedByPolicy.
// The entry keeps the command's input, and lists the earlier returns as evidence.
func (d *decider) recordPolicyRefusal(e *journal.Entry, handover journal.Handover) error {
	e.Kind = journal.RefusedByPolicy
	e.Handover = handover

	pair := loop.PairOf(e.Handover.From, e.Handover.To)
	for earlier := range d.c.Fold.Returns.All {
		if d.currentPair(*earlier) == pair {
			e.Evidence = append(e.Evidence, earlier.Seq)
		}
	}
	return d.emit(e)
}

// wasRefusedBefore reports whether an attempt to send the case back between the handover's two units has already been
// refused since the case entered its current state.
//
// A procedure can limit how often two units may send a case back to each other. Further attempts are refused. While the
// case stays in its state, only the first refusal is recorded in the journal.
func (d *env) wasRefusedBefore(handover journal.Handover) bool {
	pair := loop.PairOf(handover.From, handover.To)
	return slices.ContainsFunc(d.c.Fold.RefusedReturns, func(h loop.Handover) bool { return d.currentPair(h) == pair })
}
