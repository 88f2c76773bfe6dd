package attribution

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/loop"
	"github.com/motcua/motcua/engine/domain/sla"
)

// Ground says why time is charged to a party.
type Ground uint8

// Every ground except Late is a loss of time, which is charged only if the turns in a step exceed its limit. Time for
// which the procedure allows nothing, such as the delay in entering an application, is always charged as Unattended.
const (
	Late       Ground = iota // the holder was past their due date
	Unfinished               // the step was left to somebody else
	SentBack                 // the holder sent the case back for nothing
	Corrected                // the unit had to correct its work, as a new file or a changed value shows
	Consulted                // the unit waited for an opinion, and cancelled its request before it was overdue
	Unattended               // no officer was working on the case, or a head has ruled on the time; see Span.Reason
)

// loss is time in which a case made no progress. Its Time is the part that has not been charged yet.
type loss struct {
	Part
	step *account
	at   int // the index of the span at which the time turned out to be lost
	// sender is who sent the case back, if the ground is SentBack.
	sender loop.Party
}

// freeFor returns how much more time the party can lose in the step for free. It is negative beyond the quarter.
func (lost *loss) freeFor() time.Duration {
	return sla.Quarter(lost.step.limit) - lost.step.lost.Of(lost.Party)
}

// groundOf reports whether span is a loss whatever happens next, and on which ground.
func (l *ledger) groundOf(span *Span) (ground Ground, isLoss bool) {
	switch {
	case span.Turn.isOwn(span):
		return Corrected, l.corrections[span.Visit.task]
	case span.AwaitsOpinion && span.Reason != Ruled:
		return Consulted, true
	}
	return Unattended, true
}

// noteHandover counts the previous holder's time as lost if the case has left them before span.
func (l *ledger) noteHandover(span *Span) {
	previous := l.holding[span.Visit.task]
	l.holding[span.Visit.task] = span
	if previous == nil || previous.row != span.row {
		return
	}

	turn := previous.Turn
	switch {
	case turn == span.Turn && (!span.isReleased || l.isReclaimed(span)):
	case turn.Holder == span.Turn.Holder.WithoutOfficer(): // the case lay in the unit's own queue
		l.abandon(turn, Unattended, turn.Holder)
	case l.isCitedBetween(turn.Holder, previous.To, span.From):
		l.abandon(turn, Unfinished, turn.Holder)
	default: // a journal cannot tell whether an officer idled or was called away
		l.abandon(turn, Unfinished, turn.Holder.WithoutOfficer())
	}
}

// isReclaimed reports whether the officer who released the case before span, which is the span being added, was also
// the next to take it from the queue.
func (l *ledger) isReclaimed(span *Span) bool {
	releaser := span.Turn.Holder
	for i := l.now; i < len(l.Spans); i++ {
		if later := &l.Spans[i]; later.Visit == span.Visit && later.taker() != "" {
			return later.taker() == releaser.Officer
		}
	}
	if end := span.Visit.End; end != nil && !end.EffectiveAt().After(l.until) {
		return end.HeldBy == releaser.Officer
	}
	return l.latest.Visit == span.Visit && l.latest.taker() == releaser.Officer
}

// taker returns the officer who had the case during s, even if it was suspended, or "" if no officer had it.
func (s *Span) taker() string {
	if s.Wait == journal.WaitSuspended {
		return s.Assignee.Officer
	}
	return s.holder.Officer
}

// noteTransition counts the last turn of a step as lost, if the case left that step just before span, and was either
// sent back for nothing or had lain in the queue for long.
func (l *ledger) noteTransition(span *Span) {
	if l.now == 0 {
		return
	}
	visit := l.Spans[l.now-1].Visit
	if visit == nil || visit == span.Visit || visit.End == nil || span.From.Before(whole(visit.End.EffectiveAt())) {
		return
	}
	last := l.holding[visit.task]
	if last == nil {
		return
	}

	turn := last.Turn
	switch {
	case l.emptyReturns[visit.End]:
		l.abandonForReturn(turn, visit.End)
	case l.doubtfulReturns[visit.End]:
		l.abandon(turn, SentBack, Party{Kind: ProcedureParty})
	case turn.isQueue() && !turn.isBriefQueue(): // acting from the queue counts as a claim at that moment
		l.abandon(turn, Unattended, turn.Holder)
	}
}

// abandonForReturn counts turn, which ended with a return for nothing, as lost. The unit bears the loss, unless a
// finding names the officer for that return. An officer cannot escape that by leaving the case unclaimed.
func (l *ledger) abandonForReturn(turn *Turn, sentBack *history.Entry) {
	sender := turn.Holder
	if turn.isQueue() && sentBack.HeldBy != "" {
		sender.Kind, sender.Officer = OfficerParty, sentBack.HeldBy
	}
	for _, lost := range l.ownTime[turn] {
		lost.sender = sender.asPasser()
	}

	if at := whole(sentBack.EffectiveAt()); l.isCitedBetween(sender, at, at) {
		l.abandon(turn, SentBack, sender)
	} else {
		l.abandon(turn, SentBack, sender.WithoutOfficer())
	}
}

// abandon counts the time that turn has spent within its limit as a loss of party.
func (l *ledger) abandon(turn *Turn, ground Ground, party Party) {
	for _, lost := range l.ownTime[turn] {
		if party.isOfCitedPass() { // otherwise keep the unit of that time, which a merger may have dissolved
			lost.Party = party
		}
		lost.Ground = ground
		l.lose(lost)
	}
	delete(l.ownTime, turn)
}

// isOfCitedPass reports whether a loss of p comes from a pass that a finding cites. Only such a loss is an officer's,
// or nobody's.
func (p Party) isOfCitedPass() bool { return p.Kind == OfficerParty || p.Kind == ProcedureParty }

// judge holds what the detector of buck-passing makes of a case's handovers. A return is judged once it is answered.
type judge struct {
	// emptyReturns holds the returns that were for nothing, and corrections the tasks that mended returned work.
	emptyReturns map[*history.Entry]bool
	corrections  map[*StateVisit]bool
	// doubtfulReturns holds the returns that a finding cites, but that may have led to a correction on paper. They
	// explain an excess, but the journal cannot tell whether the sender or the drafter caused it, so it is nobody's.
	doubtfulReturns map[*history.Entry]bool
	// citations returns the passes for which a finding names somebody.
	citations func() []citation
}

// citation is a pass that a finding of buck-passing cites against a unit or an officer.
type citation struct {
	pass  *history.Entry
	named loop.Party
}

func newJudge(a *Breakdown) judge {
	h := a.history
	passes := lazily(func() Passes { // most cases never need them
		if h.Machine == nil { // the case comes from another system's log
			return nil
		}
		return PassesOf(h, func() *Breakdown { return a })
	})

	j := judge{emptyReturns: map[*history.Entry]bool{}, corrections: map[*StateVisit]bool{}}
	j.doubtfulReturns = map[*history.Entry]bool{}
	j.citations = lazily(func() []citation { return citationsOf(h, passes()) })

	for i := 1; i < len(a.Visits); i++ {
		end := a.Visits[i-1].End
		if end == nil || !end.Route.IsReturn() {
			continue
		}
		isOfEnd := func(c citation) bool { return c.pass == end }
		for _, pass := range passes() {
			if pass.Kind == loop.SendBack && pass.Shown > 0 && &h.Entries[pass.Seq-1] == end {
				// That nothing changed proves little if the procedure had no way to record a change.
				j.emptyReturns[end] = pass.IsEmpty && (pass.couldShowWork || slices.ContainsFunc(j.citations(), isOfEnd))
				j.doubtfulReturns[end] = !pass.IsEmpty && !pass.isMended && slices.ContainsFunc(j.citations(), isOfEnd)
				j.corrections[a.Visits[i].task] = pass.isMended
			}
		}
	}
	return j
}

func citationsOf(h *history.History, passes Passes) (all []citation) {
	for _, judgement := range passes.Judge(h.Case.Seq) {
		if judgement.Party == (loop.Party{}) { // the finding only describes the case's route
			continue
		}
		for _, evidence := range judgement.Evidence {
			all = append(all, citation{&h.Entries[passes[evidence.Index].Seq-1], judgement.Party})
		}
	}
	return all
}

// isCitedBetween reports whether a finding names party for a pass that was made in the period [from, to].
func (j *judge) isCitedBetween(party Party, from, to time.Time) bool {
	return slices.ContainsFunc(j.citations(), func(c citation) bool {
		at := whole(c.pass.EffectiveAt())
		return c.named == party.asPasser() && !at.Before(from) && !at.After(to)
	})
}

func (p Party) asPasser() loop.Party { return loop.Party{Unit: p.Unit, Officer: p.Officer} }

// lazily returns a function that calls compute on its first call, and always returns that result.
func lazily[T any](compute func() T) func() T {
	var result T
	return func() T {
		if compute != nil {
			result, compute = compute(), nil
		}
		return result
	}
}
