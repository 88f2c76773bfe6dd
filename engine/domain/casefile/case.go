package casefile

import (
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/loop"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// Case is the state of one run of a procedure, built by applying the entries of its journal in order. Callers may read
// a Case, but should change it only through [Apply]. Lists are sorted by name unless their comment gives another order.
//
// Before the first entry is applied, only ID, District, Key, Applicant, Parent, Follows, Predecessor, Origin, Askers,
// Limit, Balance, AtDesk and AskedUnit may be set.
type Case struct {
	// ID identifies the case. In a store it is a UUID, and people know the case by its number instead.
	ID string
	// District is the id of the district in which the case was opened.
	District string
	// Key is the caller's own reference for the case, such as an order number, or "".
	Key string

	// Procedure is the name of the procedure that the case runs.
	Procedure string
	// Version is the version of that procedure. Only a migration changes it.
	Version int
	// RulesHash is the hash of that version's rules; see [procedure.Machine]. It pins the case to those
	// exact rules, so that a replay decides every entry as it was decided at the time.
	RulesHash string
	// TextsHash is the hash of the version's titles and other texts, as they read when the case was opened or
	// migrated. Releases up to 0.8.0 could change them without a new version. No decision depends on them.
	TextsHash string

	// Applicant is a salted hash of the text that identifies the applicant, or zero if none was given. The text
	// itself is stored outside the journal, so that it can be erased.
	Applicant journal.Commitment
	// Parent is the case that opened this one as its child, or zero.
	Parent journal.CaseRef
	// Follows is the id of the earlier case that this one corrects, repeats or appeals, or "".
	Follows string
	// Predecessor is a summary of an earlier case, usually the case in Follows, as it stood when this case was opened.
	Predecessor journal.Predecessor
	// Origin describes the original case if this case replaces one that was transferred or voided. After several
	// replacements, it describes the first case. It is zero for any other case.
	Origin journal.Origin
	// Askers is set if the case is a request for an opinion. It holds the IDs of this district's officers who made the
	// request, and who therefore may not give the opinion; see [Case.IsAsker]. The list is never modified, so copies of
	// a case share it.
	Askers []string
	// Limit is set in a child case that gives an opinion or carries out steps for its parent. It is the time that the
	// parent allows for the answer. A non-zero Limit overrides the limit that the procedure declares.
	Limit sla.Limit
	// Balance is set in a child case that does one of its parent's steps, if earlier visits to that step have used part
	// of its time. Limit is then only the time that remains.
	Balance sla.Balance
	// AtDesk is set only if this case is a request for another office's opinion, and could not be sent there. It gives
	// the reason. The asking district then keeps this case, and enters that office's answer itself.
	AtDesk journal.DeskReason
	// AskedUnit is set if this case does some of its parent's steps at another office. It is the unit to which the
	// parent sent that work, or "" if the parent named only a district.
	AskedUnit string
	// Classes holds the categories, such as "remote", of the district that the case concerns, as last recorded in the
	// journal. The list is replaced and never modified, so copies of a case share it.
	Classes []string
	// Former holds the RulesHash of each version that the case has migrated from, the oldest first.
	Former []string

	// Seq is the sequence number of the last entry, counted from 1. It is 0 before the opening.
	Seq int64
	// At is the time of the last entry.
	At time.Time
	// Opened is the time of the first entry.
	Opened time.Time
	// Arrived is when the office received the application. It equals Opened, unless a correction has recorded an
	// earlier time of receipt.
	Arrived time.Time
	// Calendar is the version of the district's calendar under which the due dates were computed.
	Calendar string

	// State is the name of the current state.
	State string
	// Outcome says how the case ended. It is "" while the case is open.
	Outcome procedure.Outcome
	// Assignee is the unit, and perhaps the officer, that is responsible for the case. It is zero after the end.
	Assignee journal.Assignee
	// Wait says what the case is waiting for, such as the applicant. It is "" while the assignee has work to do.
	Wait procedure.WaitsFor
	// Suspension is zero unless the case is suspended.
	Suspension journal.Suspension

	// Visits counts how often the case has entered any state, including the current visit.
	Visits int
	// StepTimer counts the time limit of the current state. Its name is [sla.StepTimer].
	StepTimer sla.Timer
	// Timers holds the timers that the procedure declares as deadlines, once they have started.
	Timers []sla.Timer
	// Periods holds the procedure's other timers, once they have started. Unlike Timers, they only measure time: they
	// give the case no due date, and never make it late.
	Periods []sla.Timer

	// Data holds the latest value of each field.
	Data []journal.FieldValue
	// Documents holds the latest version of each document.
	Documents []journal.Document
	// Lacks names the documents that were requested from the applicant in the current state, and have not arrived.
	Lacks []string
	// ExtraDocuments counts the requested documents that an officer described in free text, because the procedure does
	// not declare them. The count is used to name the next such document; see [journal.ExtraDocumentName].
	ExtraDocuments int
	// Supplied reports that all the requested documents have arrived, so the assignee must act next.
	Supplied bool
	// Path counts the loops that the case has made.
	Path loop.Path
	// StateCounts says how often the case has entered each state.
	StateCounts []journal.Tally
	// EventCounts says how often each transition was made.
	EventCounts []journal.Tally
	// Children holds the child cases, in the order in which they were requested.
	Children []Child

	// Prompts holds the supervisors' reminders and requests for explanations that nobody has responded to yet, the
	// oldest first.
	Prompts []Prompt

	// Notified reports that this case is a child, and has been told that its parent ended or no longer needs it.
	// It becomes false again if the parent is reopened.
	Notified bool

	// Pending is the requested correction that a unit head has yet to confirm or decline, or nil.
	Pending *PendingCorrection
	// Voided reports that the case was cancelled because it was entered by mistake. State is then the state that the
	// case was in at the time.
	Voided bool
	// TransferredTo is the case that continues this case in another district, or zero if [journal.EventTransfer] has
	// not ended this case. A transfer leaves State unchanged.
	TransferredTo journal.CaseRef

	// Fold holds the bookkeeping that package decider needs. No other package may use it.
	Fold FoldState `json:"-"`
}

// Started reports whether the case has been opened.
func (c *Case) Started() bool { return c.Seq > 0 }

// Ended reports whether the case has ended: it has reached a final state, or was voided or transferred.
func (c *Case) Ended() bool { return c.Outcome != "" }

// Suspended reports whether the case is suspended.
func (c *Case) Suspended() bool { return c.Suspension.Event != "" }

// DeclaredTimer returns the named timer, which must be one that the procedure declares. It returns nil if that timer
// has never started. Unlike [Case.Timer], it never returns the built-in timer of the current step.
func (c *Case) DeclaredTimer(name string) *sla.Timer {
	for timer := range c.TimersAndPeriods {
		if timer.Name == name {
			return timer
		}
	}
	return nil
}

// TimersAndPeriods iterates over the procedure's declared timers that have started. It yields the deadlines in
// c.Timers, and then the timers in c.Periods, which only measure time. It does not yield c.StepTimer.
func (c *Case) TimersAndPeriods(yield func(*sla.Timer) bool) {
	for _, timers := range [...][]sla.Timer{c.Timers, c.Periods} {
		for i := range timers {
			if !yield(&timers[i]) {
				return
			}
		}
	}
}

// Timer returns the timer with the given name, or nil if that timer has never started. Unlike [Case.DeclaredTimer], it
// also accepts the name [sla.StepTimer], for which it returns &c.StepTimer.
func (c *Case) Timer(name string) *sla.Timer {
	if name == sla.StepTimer {
		return &c.StepTimer
	}
	return c.DeclaredTimer(name)
}

// Value returns the latest value of a field. It returns the zero Value if the field is not set, or if the field holds
// personal data, which is stored outside the case.
func (c *Case) Value(field string) procedure.Value {
	if d := journal.FindFieldValue(c.Data, field); d != nil {
		return d.Value
	}
	return procedure.Value{}
}

// Relatives returns references to the parent of the case, if it has one, followed by its child cases.
func (c *Case) Relatives() (all []journal.CaseRef) {
	if c.Parent.Case != "" {
		all = append(all, c.Parent)
	}
	for i := range c.Children {
		all = append(all, journal.CaseRef{Case: c.Children[i].ID, District: c.Children[i].District})
	}
	return all
}

// Sources returns the other cases whose journals are needed to work out who spent time on this case. These are its
// child cases. If this case replaces a voided case and inherited its time of receipt, the voided case is included too,
// and comes first.
func (c *Case) Sources() (all []journal.CaseRef) {
	if !c.Predecessor.ReceivedAt.IsZero() {
		all = append(all, journal.CaseRef{Case: c.Follows, District: c.Predecessor.District})
	}
	for i := range c.Children {
		all = append(all, journal.CaseRef{Case: c.Children[i].ID, District: c.Children[i].District})
	}
	return all
}

// Child returns the child with the given id, or nil.
func (c *Case) Child(id string) *Child {
	for i := range c.Children {
		if c.Children[i].ID == id {
			return &c.Children[i]
		}
	}
	return nil
}
