package sim

import (
	"slices"

	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// inquiry models a request to another office, which is a child case. It is built from the journals.
type inquiry struct {
	journal.ChildRequest
	label string
	// asked is the number of the parent's entry that made the request. The field ended is the number of the entry that
	// recorded its end, or 0.
	asked, ended int64
	outcome      procedure.Outcome
	// ending is the transition that ended the request, from the child's own journal.
	ending view.Entry
	// isDropped is set once the transition that made the request is undone, or the requested steps are taken away from
	// their office.
	isDropped bool
	// isWithdrawn is set once an officer has recalled the request.
	isWithdrawn bool
	// doubted is set if the parent has acted on an ending of the request that was later undone. It is the number of the
	// entry that recorded that ending. It is reset to 0 when the parent is rolled back.
	doubted int64
	// isDeclined is set once the head has decided not to roll the parent back for that undone ending.
	isDeclined bool
	// wasReopenedLate is set if the office reopened the request when it was no longer the current one.
	wasReopenedLate bool
}

func (q *inquiry) isRecalled() bool { return q.ending.Actor == journal.Parent }

func (q *inquiry) isSilent() bool { return q.ending.Event == "silence" }

// isAgreed reports whether an officer has agreed.
func (q *inquiry) isAgreed() bool { return q.ending.Event == "agree" }

// isObjection reports whether an office has objected.
func (q *inquiry) isObjection() bool { return q.outcome == procedure.Refused }

// awaitsHead reports whether the request was reopened and the parent's head has yet to decide about that. Until then,
// its new answer must not move the parent.
func (q *inquiry) awaitsHead() bool { return q.doubted > 0 && !q.isDeclined }

func (q *inquiry) undoEnding() {
	q.ended = 0
	q.outcome = ""
	q.ending = view.Entry{}
}

// rounds is the model of a parent's requests that the invariants current-request and objection share. It is built from
// journal entries alone, and never from the case that the engine folds from them.
type rounds struct {
	inquiries []*inquiry
	// visits are the entries that entered a state, without those that were undone.
	visits  []int64
	version int
	// office is the other office at which the parent is, or zero.
	office journal.Office
	// pending is the request whose reopening the head was last asked to decide on. It is nil if the last correction was
	// about something else.
	pending *inquiry
}

// parents returns the labels of the cases that have children.
func (w *world) parents() []string {
	return w.labelsOf(func(c *view.CaseDetail) bool { return len(c.Children) > 0 })
}

// readRounds builds the model of a parent. It calls check with each entry, and with the model as it was before that entry.
func (w *world) readRounds(label string, check func(*rounds, *journal.Entry)) *rounds {
	r := &rounds{}
	for e, err := range audit.For(w.engine.Operator()).Journal(w.ctx, w.cases[label].ID, 0) {
		w.check(err)
		check(r, &e)
		r.apply(w, &e)
	}
	return r
}

func (r *rounds) apply(w *world, e *journal.Entry) {
	switch q := r.find(e.Child.ID); e.Kind {
	case journal.Opened:
		r.version = e.Opening.Version
	case journal.Migrated:
		r.version = e.Migration.Version
	case journal.TakenBack, journal.Reopened:
		r.undoFrom(e.TakesBack)
	case journal.CorrectionRequested:
		r.pending = q
	case journal.CorrectionDeclined:
		if r.pending != nil {
			r.pending.isDeclined = true
		}
	case journal.RequestChanged:
		if e.Event == journal.EventRequestRecall {
			q.isWithdrawn = true
		}
	case journal.ChildEnded:
		q.ended = e.Seq
		q.outcome = e.Child.Outcome
		if e.Child.Seq > 0 { // a child that could not be opened has no journal
			q.ending = w.cases[q.label].History[e.Child.Seq-1]
		}
	case journal.ChildReopened:
		if e.Child.WasActedOn && q.doubted == 0 {
			q.doubted = q.ended
		}
		q.wasReopenedLate = !r.isCurrent(q)
		q.undoEnding()
	}
	r.dropReplacedSteps(e)
	r.office = e.Assignee.Office
	if e.Kind.ChangesState() {
		r.visits = append(r.visits, e.Seq)
	}
	for _, request := range e.ChildRequests {
		r.inquiries = append(r.inquiries, &inquiry{ChildRequest: request, label: w.labels[request.ID], asked: e.Seq})
	}
}

// dropReplacedSteps drops the requests for another office's steps in the current state visit, if the entry takes those
// steps away from that office. An entry does so if it moves the case on before the steps are done, names another
// office, or requests the steps again.
func (r *rounds) dropReplacedSteps(e *journal.Entry) {
	steps := filter(r.inquiries, func(q *inquiry) bool { return q.IsSteps && r.isOfThisVisit(q) })
	isOpen := slices.ContainsFunc(steps, func(q *inquiry) bool { return r.isCurrent(q) && q.ended == 0 })
	asksForSteps := slices.ContainsFunc(e.ChildRequests, func(request journal.ChildRequest) bool { return request.IsSteps })

	movesOn := e.Kind.ChangesState() && e.Outcome == "" && isOpen
	changesOffice := e.Kind == journal.Stayed && e.Assignee.Office != r.office
	asksAgain := e.Kind == journal.RequestChanged && asksForSteps
	for _, q := range steps {
		q.isDropped = q.isDropped || movesOn || changesOffice || asksAgain
	}
}

// undoFrom undoes the transitions from entry seq on. The requests that they made are dropped, and the requests that
// they recalled are open again.
func (r *rounds) undoFrom(seq int64) {
	r.visits = filter(r.visits, func(visit int64) bool { return visit < seq })
	for _, q := range r.inquiries {
		q.isDropped = q.isDropped || q.asked >= seq
		if q.doubted > slices.Max(r.visits) {
			q.doubted = 0
			q.isDeclined = false
		}
	}
	for _, q := range r.current() {
		if q.isRecalled() && q.ended >= seq {
			q.undoEnding()
		}
	}
}

// find returns the request with an id, or nil.
func (r *rounds) find(id string) *inquiry {
	if i := slices.IndexFunc(r.inquiries, func(q *inquiry) bool { return q.ID == id }); i >= 0 {
		return r.inquiries[i]
	}
	return nil
}

// successors returns the later requests with the name of a request, without those that were dropped.
func (r *rounds) successors(q *inquiry) []*inquiry {
	return filter(r.inquiries, func(later *inquiry) bool { return later.Name == q.Name && later.asked > q.asked && !later.isDropped })
}

func (r *rounds) isCurrent(q *inquiry) bool {
	return !q.isDropped && !q.isWithdrawn && len(r.successors(q)) == 0
}

func (r *rounds) isOfThisVisit(q *inquiry) bool { return q.asked >= slices.Max(r.visits) }

func (r *rounds) current() []*inquiry { return filter(r.inquiries, r.isCurrent) }

// isHeeded reports whether the parent reacts to the end of a request and takes its values.
func (r *rounds) isHeeded(q *inquiry) bool {
	return r.isCurrent(q) && q.doubted == 0
}

// awaited returns the requests that still block a transition with "after: all children". Requests for steps are left
// out. Their answer triggers a transition of their own state, and in the town no such transition has a guard that could
// read the answer.
func (r *rounds) awaited() []*inquiry {
	return filter(r.inquiries, func(q *inquiry) bool {
		return r.isCurrent(q) && !q.IsSteps && (q.ended == 0 || q.awaitsHead())
	})
}

// objections returns the requests whose objection stands.
func (r *rounds) objections() []*inquiry {
	return filter(r.inquiries, func(q *inquiry) bool {
		lifts := func(later *inquiry) bool {
			return later.isAgreed() && (later.District == q.District && later.Unit == q.Unit || later.asked > q.ended)
		}
		return q.isObjection() && !slices.ContainsFunc(r.successors(q), lifts)
	})
}
