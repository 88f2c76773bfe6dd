package attribution

import (
	"time"

	"github.com/motcua/motcua/engine/domain/history"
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
	Corrected                // the unit had to correct its work
	Consulted                // the unit waited for an opinion that it chose to ask for
	Unattended               // no officer was working on the case, or a head has ruled on the time; see Span.Reason
)

// loss is time in which a case made no progress. Its Time is the part that has not been charged yet.
type loss struct {
	Part
	step *account
	at   int // the index of the span at which the time turned out to be lost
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

	switch {
	case previous == nil || previous.row != span.row:
	case previous.Turn == span.Turn && !span.isReleased:
	case previous.Turn.Holder == span.Turn.Holder.WithoutOfficer(): // the case lay in the unit's own queue
		l.abandon(previous.Turn, Unattended)
	default:
		l.abandon(previous.Turn, Unfinished)
	}
}

// noteReturn counts the previous holder's time as lost if they sent the case back for nothing just before span.
func (l *ledger) noteReturn(span *Span) {
	if l.now == 0 {
		return
	}
	visit := l.Spans[l.now-1].Visit
	if visit == nil || !l.emptyReturns[visit.End] || span.From.Before(whole(visit.End.EffectiveAt())) {
		return
	}
	if sender := l.holding[visit.task]; sender != nil && visit != span.Visit {
		l.abandon(sender.Turn, SentBack)
	}
}

// abandon counts the time that turn has spent within its limit as lost. The holder's unit bears the loss, because a
// journal cannot tell whether an officer idled or was called away. It is the officer's own only if a finding names them
// for passing the buck.
func (l *ledger) abandon(turn *Turn, ground Ground) {
	for _, lost := range l.ownTime[turn] {
		if l.passers()[loop.Party{Unit: turn.Holder.Unit, Officer: turn.Holder.Officer}] {
			lost.Party = turn.Holder
		}
		lost.Ground = ground
		l.lose(lost)
	}
	delete(l.ownTime, turn)
}

// judge holds what the detector of buck-passing makes of a case's handovers. A return is judged once it is answered.
type judge struct {
	// emptyReturns holds the returns that led to no work, and corrections the tasks that mended returned work.
	emptyReturns map[*history.Entry]bool
	corrections  map[*StateVisit]bool
	// passers returns the parties that a finding names for passing the buck.
	passers func() map[loop.Party]bool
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
	j.passers = lazily(func() map[loop.Party]bool {
		named := map[loop.Party]bool{}
		for _, judgement := range passes().Judge(h.Case.Seq) {
			named[judgement.Party] = true
		}
		return named
	})

	for i := 1; i < len(a.Visits); i++ {
		end := a.Visits[i-1].End
		if end == nil || !end.Route.IsReturn() {
			continue
		}
		for _, pass := range passes() {
			if pass.Kind == loop.SendBack && pass.Shown > 0 && &h.Entries[pass.Seq-1] == end {
				j.emptyReturns[end] = pass.IsEmpty
				j.corrections[a.Visits[i].task] = pass.isMended || (pass.isOnPaper && !j.names(pass.By))
			}
		}
	}
	return j
}

// names reports whether a finding names sender, or the sender's unit, for passing the buck. Their returns are then no
// evidence that anything had to be corrected.
func (j *judge) names(sender Participant) bool {
	named := j.passers()
	return named[loop.Party{Unit: sender.Unit, Officer: sender.Officer}] || named[loop.Party{Unit: sender.Unit}]
}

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
