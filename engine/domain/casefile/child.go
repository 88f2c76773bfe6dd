package casefile

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// Child is a parent case's record of one child case. A child case is also called a request: it asks another office to
// give an opinion (to agree or object), or to do some work. The child has its own journal, and this record holds only
// what the parent has sent to the child or been told by it.
//
// A child can outlive the state in which the parent requested it.
type Child struct {
	ID        string
	Name      string // the request's name in the parent's procedure
	Procedure string
	District  string
	Unit      string
	State     string // the parent's state just after it made the request

	// IsSteps means that the child asks another office to do the work of one of the parent's states, and not just to
	// give an opinion. Name is then the name of that state.
	IsSteps bool
	// IsBinding means that an officer chose to ask this office, and that the parent must wait for the answer and
	// respect an objection.
	IsBinding bool
	// ForEach names a list if the request is about one of its items; see [Child.Item].
	ForEach string `json:",omitempty"`
	// AtDesk is set if the other office could not be asked directly, so that the parent's district records the office's
	// answer itself. The value says why.
	AtDesk journal.DeskReason

	// Progress, Standing and Rollback are the state of the request. Their types show the transitions.
	Progress ChildProgress
	Standing ChildStanding
	Rollback ChildRollback

	// RequestedAt is the time of the entry that requested the child.
	RequestedAt time.Time
	// Due is when the answer is due, by the parent's calendar. It is zero if there is no limit or the date is not
	// known.
	Due time.Time

	// EndedSeq is the sequence number of the parent's entry that recorded the child's end, or 0 while the child is
	// open.
	EndedSeq int64
	EndState string
	Outcome  procedure.Outcome
	EndedAt  time.Time
	// HasReason means that the office gave a reason with its opinion. The reason for an agreement is a condition.
	HasReason bool `json:"-"`
	// Replied means that the child has acknowledged the parent's notice that the child is no longer needed.
	Replied bool

	// Requested is the sequence number of the parent's entry that made the request.
	Requested int64 `json:"-"`
	// Corrected is the sequence number, in the child's journal, of the latest correction that has reached the parent.
	Corrected int64 `json:"-"`
	// Heard is the sequence number, in the child's journal, of the latest ending or reopening that has reached the
	// parent.
	Heard int64 `json:"-"`
	// WasReopened means that an ending of the child has been undone at least once.
	WasReopened bool `json:"-"`
	// Askers holds the officers who asked for this opinion, and who therefore may not give it.
	Askers []string `json:"-"`
	// IsAskedWithoutTransition means that an officer or the engine made the request separately
	// ([journal.EventRequestAsk]), and not as part of a transition. If the asked district declines, the request that
	// replaces this one inherits the flag.
	IsAskedWithoutTransition bool `json:"-"`
	// SentData and SentDocuments are the values and documents that were sent with the request. They are never modified,
	// so copies of a case share them.
	SentData      []journal.FieldValue `json:"-"`
	SentDocuments []journal.Document   `json:"-"`
	// Seen holds the parent's values at the time of the request.
	Seen *Values `json:"-"`
	// Limit and Pauses are used to compute Due, counting from RequestedAt. Limit is zero once an extension has replaced
	// it with a fixed date. Copies of a case share Pauses.
	Limit  sla.Limit        `json:"-"`
	Pauses []calendar.Pause `json:"-"`
	// Changes counts the suspensions, resumptions and extensions that the parent has sent the child.
	Changes int `json:"-"`
	// SuspendedUntil is the latest time at which the parent is known to have been suspended, or zero. It is the
	// effective time of the last entry that was applied while the parent was suspended.
	SuspendedUntil time.Time `json:"-"`
	// AwaitsResumption means that the parent has sent the child a suspension, and no resumption since.
	AwaitsResumption bool `json:"-"`
	// undoneEndSeq is the EndedSeq of the answer on which the parent acted. It is 0 unless a rollback is pending.
	undoneEndSeq int64
	// withheld holds the values of an answer that the parent ignored, because it had already acted on an earlier answer
	// or had replaced the request. A rollback of the parent may yet apply them. Copies of a case share the slice.
	withheld []journal.FieldValue
	// Answer is the other office's answer, if IsSteps is set and the child has ended. Copies of a case share it.
	Answer *StepsAnswer `json:"-"`
	// replaced holds the parent's values that the child's answer overwrote, so that they can be restored if the child
	// is reopened. A field that was not set has only its Name. The slice is never modified, so copies of a case share
	// it.
	replaced []journal.FieldValue
	// returned is a copy of the values from this child's answer, saved when the parent repeats the request. The values
	// are restored if the new request is undone. Copies of a case share the slice.
	returned []journal.FieldValue
	// Wait is a snapshot of the parent, taken after this child ended and just before the parent next changed state. If
	// the child is reopened, the parent can be rolled back to it. Wait is nil if no rollback is possible. Copies of a
	// case share it.
	Wait *Case `json:"-"`
}

// IsOpenedBy reports whether state declares a child case with the same name as ch.
func (ch *Child) IsOpenedBy(state *procedure.State) bool {
	return state.Child(ch.Name) != nil
}

// IsAnswer reports whether the child case has ended with the given outcome. It returns false if the child ended only
// because its parent recalled it.
func (ch *Child) IsAnswer(outcome procedure.Outcome) bool {
	return ch.Outcome == outcome && !ch.IsRecalled()
}

// HasAgreed reports whether the office has expressly agreed, to a request that was not dropped.
func (ch *Child) HasAgreed() bool {
	return ch.IsAnswer(procedure.Done) && !ch.IsSilent() && !ch.IsDropped()
}

// addChildren appends to c.Children a record of each child case that the given entry requests. Call it after updating
// c.State, because each record stores the new state.
func (c *Case) addChildren(entry *journal.Entry) {
	// An officer or the engine can request a child without making a transition. Mark such a child, because the case may
	// have to go back to an earlier state to wait for it.
	//
	// If another district declines a request, the ChildEnded entry requests a replacement, which inherits the mark.
	isAskedWithoutTransition := entry.Event == journal.EventRequestAsk
	if entry.Kind == journal.ChildEnded {
		isAskedWithoutTransition = c.Child(entry.Child.ID).IsAskedWithoutTransition
	}

	var seen *Values
	if len(entry.ChildRequests) > 0 {
		seen = c.currentValues()
	}
	for i := range entry.ChildRequests {
		req := &entry.ChildRequests[i]
		c.Children = append(c.Children, Child{
			ID:        req.ID,
			Name:      req.Name,
			Procedure: req.Procedure,
			District:  req.District,
			Unit:      req.Unit,
			State:     c.State,
			IsSteps:   req.IsSteps,
			IsBinding: req.IsBinding,
			ForEach:   req.ForEach,
			AtDesk:    req.AtDesk,
			Due:       req.Due,
			Requested: entry.Seq,
			Askers:    req.Askers,

			RequestedAt: entry.At,
			Limit:       req.Limit,

			IsAskedWithoutTransition: isAskedWithoutTransition,
			SentData:                 req.Data,
			SentDocuments:            req.Documents,
			Seen:                     seen,
		})
	}
}

// Requires reports whether the case must send the named request, which asks another office to agree or object. m is the
// case's version of its procedure, and cal is as for [Facts.Calendar].
//
// A procedure declares each request in a state, and the request is required once the case has entered that state. The
// procedure may also give the request a condition. While that condition is false, the request is required only if the
// office has an unresolved objection.
func (c *Case) Requires(m *procedure.Machine, cal *calendar.Calendar, name string) bool {
	now := Facts{Case: c, Instant: c.At, Calendar: cal}
	return slices.ContainsFunc(m.States, func(state *procedure.State) bool {
		declared := now.Declared(state, name)
		return declared != nil && now.IsRequiredBy(state, declared)
	})
}

// StateEntry records when a case last entered State. Seq is the sequence number of the journal entry that did so.
type StateEntry struct {
	State string
	Seq   int64
}

// recordStateEntry records that journal entry seq moved the case into the given state. f.Entered keeps only the latest
// entry for each state.
func (f *FoldState) recordStateEntry(state string, seq int64) {
	for i := range f.Entered {
		if f.Entered[i].State == state {
			f.Entered[i].Seq = seq
			return
		}
	}
	f.Entered = append(f.Entered, StateEntry{state, seq})
}

// IsCurrent reports whether ch is the current one among c's child cases with the same name. There are several if c has
// repeated a request to another office. The current one is the latest that c has not abandoned. If an officer has
// withdrawn that one, none is current.
func (c *Case) IsCurrent(ch *Child) bool { return IsCurrentAmong(c.Children, ch) }

// IsCurrentAmong reports whether ch is the child that [CurrentAmong] finds in children under ch.Name.
func IsCurrentAmong(children []Child, ch *Child) bool {
	current := CurrentAmong(children, ch.Name)
	return current != nil && current.ID == ch.ID
}

// CurrentAmong returns the latest child case with the given name in children, or nil if there is none. Each child is a
// request to another office. A case can repeat a request, and then uses only the latest.
//
// It skips abandoned requests ([Child.IsDropped]), such as those made by a transition that was later undone. If an
// officer has cancelled the latest request by hand ([ChildWithdrawn]), the result is nil.
func CurrentAmong(children []Child, name string) *Child {
	for i := len(children) - 1; i >= 0; i-- {
		ch := &children[i]
		if ch.Name != name || ch.IsDropped() {
			continue
		}
		if ch.Standing == ChildWithdrawn {
			return nil
		}
		return ch
	}
	return nil
}
