package journal

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// ChildRequest is the part of an entry that asks the engine to open a child case. A child case does some work for its
// parent case, and is one of three kinds:
//
//   - an opinion, in which another office agrees or objects;
//   - a request for steps, in which another office does the work of one of the parent's states;
//   - a case of a separately written procedure.
//
// The child is opened with Data and Documents as its input. Its first entry has the same time as the entry that
// requested it, and names [Parent] as the actor.
type ChildRequest struct {
	// ID is derived from the parent's id, Name and the entry's Seq, so that a repeated delivery opens only one case.
	ID              string
	Name            string
	Procedure       string
	District        string // the district in which the child is opened
	InOtherDistrict bool   // District differs from the parent's district
	Unit            string // the unit that gets the child, or "" to let the child's district choose
	Data            []FieldValue
	Documents       []Document
	Excluded        []string // officers barred from the child; nil in another district, where officers have other ids
	// Askers lists the officers who asked for this opinion, and therefore may not give it. The ids are those used in
	// the parent's journal. Askers is nil if the child is not an opinion. The list is never modified.
	Askers []string
	// Limit is the time that the child has to answer. It is zero for a separately written procedure, which declares its
	// own limits.
	Limit sla.Limit
	// Balance is set if the parent case has returned to a step, and records how much of the step's time it used before.
	// Limit is then only the time that remains.
	Balance sla.Balance
	// Due is when Limit ends according to the parent's calendar. It is zero if there is no limit, or if its end is not
	// known.
	Due time.Time
	// Classes holds the parent case's district labels, such as "remote", which select the child's time limits. It is
	// nil for a separately written procedure, whose cases record their own labels. The list is never modified.
	Classes []string
	// IsSteps reports that the child is a request for steps.
	IsSteps bool
	// IsBinding is set for an extra opinion that the procedure does not declare; see [IsAdvisory]. The opinion counts
	// like a declared one: the parent waits for it along with its other children, and heeds an objection.
	IsBinding bool
	// AtDesk is set if the asked office cannot receive this request for an opinion, and says why. The child is then
	// opened in the parent's district, where Unit records the answer on the office's behalf.
	AtDesk DeskReason
	// ForEach names a list if the request is about one of its items. Name then ends in the item's number.
	ForEach string
}

// AskersIn returns the officers of a district who may not answer the request r, because they made it themselves. It
// filters r.Askers, and removes any "district:" prefix from the ids.
//
// lineage lists the district, and any others that share its staff after a merger. parent is the parent case's district,
// to which ids without a prefix belong. For example, if r.Askers is ["an", "west:binh"], lineage ["west"] and parent
// "east" give ["binh"].
func (r *ChildRequest) AskersIn(lineage []string, parent string) []string {
	var askers []string
	for _, asker := range r.Askers {
		// An officer who acted from another district is recorded as "district:id".
		district, id, isElsewhere := strings.Cut(asker, ":")
		if !isElsewhere {
			district = parent
			id = asker
		}

		if slices.Contains(lineage, district) {
			askers = append(askers, id)
		}
	}
	return askers
}

// BoundUnit returns the unit to which the request was sent, written as in a command: "unit", or "district:unit" for a
// unit of another district. An audit uses it to rebuild the command that made the request.
//
// It returns "" if the request names no unit. It also returns "" if r.AtDesk is set, because the unit then merely
// enters an answer on behalf of another office.
func (r *ChildRequest) BoundUnit() string {
	if r.Unit == "" || r.AtDesk != "" {
		return ""
	}
	if r.InOtherDistrict {
		return r.District + ":" + r.Unit
	}
	return r.Unit
}

// IsAdvisory reports whether r asks for an extra opinion that the procedure does not declare. See the function
// [IsAdvisory].
func (r *ChildRequest) IsAdvisory() bool { return IsAdvisory(r.Procedure) }

// IsAdvisory reports whether a child case with the given procedure name is an advisory request. That is an opinion
// which an officer asks from an office of their own choice, in addition to the opinions that the procedure declares.
func IsAdvisory(procedureName string) bool {
	_, request := procedure.SplitRequest(procedureName)
	return request == procedure.AdvisoryRequest
}

// DeskReason says why a request for another office's opinion could not be sent to that office. Such a request goes
// instead to the "desk", meaning the unit that holds the parent case. That unit records the office's answer on its
// behalf. The value is "" for a request that the office handles itself.
type DeskReason string

const (
	// OfficeUnbound means that no district is known for the office, so the request had nowhere to go.
	OfficeUnbound DeskReason = "unbound"
	// OfficeDeclined means that the office's district did not accept the request. The office may never have seen the
	// question, so a timeout does not count as its answer.
	OfficeDeclined DeskReason = "declined"
)

// RequestChange holds the arguments of a command that makes, extends or recalls a request. A request is a child case
// that asks another office for an opinion or for work.
type RequestChange struct {
	// Name is the name of a request that the procedure declares. An officer can also ask for an extra opinion that the
	// procedure does not declare, called an advisory request. Name is then the unit to ask, as "unit" or
	// "district:unit".
	Name string
	// Due is the new due date of an extended request, or the due date of an advisory request. It is 0 if no date was
	// given.
	Due calendar.Date
	// Unit is the unit to ask for a declared request, or "" if the officer has not chosen a unit.
	Unit string
	// Limit is set instead of Due in a child case that gets a [ChildNotice.Limit].
	Limit sla.Limit
}

// ChildNotice is the part of an entry that asks the engine to notify a child case. If neither Reopens nor Change is
// set, the notice says that the parent has ended or no longer needs the child. ID and District identify the child.
type ChildNotice struct {
	ID       string
	District string
	Reopens  bool // the parent needs the child again, as when the parent's ending was undone
	// Change is set if the child is to be suspended, resumed or given more time.
	Change NoticeChange
	// Due is the child's new due date after a resumption or an extension.
	Due time.Time
	// Limit is set if Change is [NoticeExtends], but nobody has granted more time: the values on which the child's limit
	// depends have changed. It replaces [ChildRequest.Limit], and may end sooner.
	Limit sla.Limit
}

// NoticeChange says how a parent case changes the timers of a child case. Its value is the event of the command that
// delivers the change to the child.
type NoticeChange string

// The changes that a parent case can pass on to a child case: suspending it, resuming it, or extending its due date.
const (
	NoticeSuspends NoticeChange = EventParentSuspended
	NoticeResumes  NoticeChange = EventParentResumed
	NoticeExtends  NoticeChange = EventParentExtended
)

// RelativeEvent describes, in the journal of one case, something that happened to its child or its parent. For example,
// a ChildEnded entry has the child's final State, its Outcome and the time at which it ended.
type RelativeEvent struct {
	ID      string // the id of the other case: the child in a parent's journal, and the parent in a child's journal
	State   string
	Outcome procedure.Outcome
	EndedAt time.Time
	// Event is the transition that the child takes because its parent has ended or no longer needs it. In a Notified
	// entry, "" means that the child carries on. In a ChildEnded entry, Event is set only if that transition ended the
	// child.
	Event string
	// Seq is the sequence number of the reported entry in the other case's journal.
	Seq int64
	// WasActedOn is set if news from a child arrives too late to be applied to the parent automatically.
	//
	// In a ChildReopened entry, it means that the child was reopened after the parent had moved on or ended. The head
	// of a unit must decide whether to roll the parent back.
	//
	// In a ChildEnded entry, it means that the values in the child's answer are recorded, but not copied into the
	// parent. Either the parent still relies on an earlier answer from this child, or a newer request has replaced the
	// child.
	WasActedOn bool
	// Followed is set, in both journals, only when a child's time to answer runs out. A parent passes suspensions,
	// resumptions and extensions on to its child, and Followed is the number that the child had received. From it, the
	// parent can tell whether any had not yet arrived.
	Followed int
	// IsCrossed is set in a ChildEnded entry if a request for an opinion timed out, but the timeout does not count as
	// an answer. Either the parent has been suspended since the timeout, or a suspension, resumption or extension had
	// not yet reached the child. The request is then treated as cancelled by the parent.
	IsCrossed bool
	// IsDeclined reports that the asked district did not accept the request, so the child was never opened.
	IsDeclined bool
	// IsSteps is set in a ChildEnded entry if the child did the work of one of the parent's states at another office;
	// see [ChildRequest]. That office answers by choosing a transition for the parent. The entry's reason, values and
	// documents reach the parent only with that transition.
	IsSteps bool
	// Unit is set in a ChildEnded entry if the child objects to an item, and its request named no unit. It is the unit
	// that had the child last, and that is asked again if the item is removed.
	Unit string
}
