package attribution

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/loop"
)

// An optional opinion stops its asker's clock, so asking and cancelling again and again would make a case late with
// nobody charged. This file finds such cancellations, and the waits that are charged for them.

// cancellationSlip is the working time within which an asker can cancel a request as a mistake.
const cancellationSlip = time.Hour

// cancellations returns a pass of the kind [loop.Cancellation] for each optional opinion that its asker cancelled,
// unanswered and before it was due. The pass's Got is the request, and its Seq is the cancellation.
func cancellations(h *history.History) Passes {
	r := passReader{History: h}
	isNew := lazily(func() marks {
		isNew, _ := r.news()
		return isNew
	})
	for i := range h.Entries {
		cancel := &h.Entries[i]
		if cancel.Event != journal.EventRequestRecall || cancel.Kind != journal.RequestChanged {
			continue
		}
		ask, waited := r.cancelledByAsker(cancel)
		if waited <= cancellationSlip {
			continue
		}

		p := r.newPass(loop.Cancellation, ask, r.askedParty(h.Case.Child(cancel.Child.ID)))
		p.IsEmpty = !isNew().between(p.Got, cancel.Seq)
		p.Got, p.Since = ask.Seq, ask.At
		p.Seq, p.Shown = cancel.Seq, cancel.Seq
		p.held, p.heldInPerson = waited, waited
		r.list = append(r.list, p)
	}
	return r.list
}

// cancelledByAsker returns the entry that made the request which cancel recalls, and the working time between the two.
// It returns nil and 0 unless the request was for an optional opinion, was unanswered and not yet due, and was made by
// the same officer of the unit that had the case.
func (r *passReader) cancelledByAsker(cancel *history.Entry) (ask *history.Entry, waited time.Duration) {
	then, final := cancel.Before.Child(cancel.Child.ID), r.Case.Child(cancel.Child.ID)
	if then == nil || final == nil || !then.IsAdvisory() {
		return nil, 0
	}

	ask = &r.Entries[then.Requested-1]
	asker := r.passer(ask)
	wasDue := !then.Due.IsZero() && cancel.At.After(then.Due)
	// Test the final state for an answer, because one may have crossed the cancellation.
	if asker.Officer == "" || asker != r.passer(cancel) || wasDue || isAnswered(final) {
		return nil, 0
	}
	return ask, running(r.Calendar, ask.At, cancel.At, then.Pauses)
}

// citedAskers returns the officers whom a finding names for cancelling opinions, by the id of each request that it
// cites. No other kind of pass affects that judgement, so it can be made before the case's spans are known.
func citedAskers(h *history.History) map[string]loop.Party {
	var askers map[string]loop.Party
	for _, cited := range citationsOf(h, cancellations(h)) {
		if askers == nil {
			askers = map[string]loop.Party{}
		}
		askers[cited.pass.Child.ID] = cited.named
	}
	return askers
}

// cancellerOf returns the officer who is charged with span as a wait for cancelled opinions, or the zero Party. A wait
// stays free while another opinion is outstanding too, because the case would have waited anyway. Nor is anybody
// charged for leave, for a vacancy, or once another unit has the case.
func (r *recorder) cancellerOf(span *Span, awaited []string) Party {
	if reason := span.Unruled.Reason; len(awaited) == 0 || (reason != Held && reason != Unassigned) {
		return Party{}
	}

	asker := r.citedAskers[awaited[0]]
	isOthers := func(request string) bool { return r.citedAskers[request] != asker }
	if asker.Unit != span.Unruled.Party.Unit || slices.ContainsFunc(awaited, isOthers) {
		return Party{}
	}
	return Party{Kind: OfficerParty, District: span.Unruled.Party.District, Unit: asker.Unit, Officer: asker.Officer}
}

// isCancelledWait reports whether s is charged to s.canceller. A head's ruling takes precedence.
func (s *Span) isCancelledWait() bool { return s.canceller != (Party{}) && s.Reason != Ruled }
