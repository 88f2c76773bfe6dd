package journal

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// ChildRequest asks for a child case to be opened. The child's opening has the time of the
// requesting entry, Parent as its actor, and Data and Documents as its input.
type ChildRequest struct {
	ID              string // derived, so that the same request always names the same case
	Name            string
	Procedure       string
	District        string // of the unit
	InOtherDistrict bool   // District is not that of the parent
	Unit            string // "" leaves the choice to the child's own binding
	Data            []FieldValue
	Documents       []Document
	Excluded        []string // as in Predecessor; nil in another district, where the ids differ
	// Askers are the officers who cannot give this opinion because they asked for it. Their ids are those of the
	// parent's journal. It is nil for any other child. The list is never modified.
	Askers []string
	// Limit is the time to answer; see [casefile.Case.Limit]. It is zero for a written procedure, which has its own.
	Limit sla.Limit
	// Balance is as in [casefile.Case].
	Balance sla.Balance
	// Due is when Limit ends by the calendar of the asking case. It is zero if there is no limit, or its end is not
	// known.
	Due time.Time
	// Classes are those of the case, by which a request chooses its limits. They are nil for a written child procedure,
	// which records its own. The list is never modified.
	Classes []string
	// IsSteps means that the request is for the steps of a state at another office.
	IsSteps bool
	// IsBinding means that an officer chose the office, and that the case heeds it: a wait for all children includes
	// it, and its objection stands. Every advisory request has it from rules edition 6.
	IsBinding bool
	// AtDesk is set for an opinion that opens at home, where Unit records the answer of the office.
	AtDesk DeskReason
}

// AskersIn returns the Case.Askers of the child: those askers who are officers of its lineage, under the ids that they
// have there. lineage holds the districts of that lineage, and parent is the district of the requesting case.
func (r *ChildRequest) AskersIn(lineage []string, parent string) []string {
	var askers []string
	for _, asker := range r.Askers {
		// An officer at the desk of another district has the form "district:id".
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

// BoundUnit returns the unit as a role binding spells it: "district:unit" for another
// district. It returns "" if no binding has chosen the unit.
func (r *ChildRequest) BoundUnit() string {
	if r.Unit == "" || r.AtDesk != "" {
		return ""
	}
	if r.InOtherDistrict {
		return r.District + ":" + r.Unit
	}
	return r.Unit
}

// IsAdvisory is as for [casefile.Child].
func (r *ChildRequest) IsAdvisory() bool { return IsAdvisory(r.Procedure) }

// IsAdvisory reports whether a procedure name is that of a request for advice.
func IsAdvisory(procedureName string) bool {
	_, request := procedure.SplitRequest(procedureName)
	return request == procedure.AdvisoryRequest
}

// DeskReason tells why the desk of the asking case holds an opinion, and records the answer of the asked office. It is
// "" if the office holds the opinion itself.
type DeskReason string

const (
	// OfficeUnbound means that no district could be asked, because the office has none.
	OfficeUnbound DeskReason = "unbound"
	// OfficeDeclined means that the office's district did not take the request. The office may never have learnt of
	// it, so its silence is no answer.
	OfficeDeclined DeskReason = "declined"
)

// RequestChange says which request a command concerns, and what it asks for.
type RequestChange struct {
	// Name is the name of a request that the procedure declares. For an advisory request it is the unit to ask, or
	// "district:unit".
	Name string
	// Due is the date of an extension or of an advisory request, or 0.
	Due calendar.Date
	// Unit is the unit to ask for a declared request, if the officer has named one.
	Unit string
}

// ChildNotice names a child that must be notified that its parent has ended or no longer needs it, unless Reopens or
// Change is set.
type ChildNotice struct {
	ID       string
	District string
	Reopens  bool // instead, the parent's ending was undone
	// Change is set if the child is suspended, resumed or extended instead.
	Change NoticeChange
	// Due is the new [casefile.Child.Due] after a resumption or an extension.
	Due time.Time
}

// NoticeChange is a change to the time of a request. Its value is the event by which it is delivered.
type NoticeChange string

// The changes.
const (
	NoticeSuspends NoticeChange = EventParentSuspended
	NoticeResumes  NoticeChange = EventParentResumed
	NoticeExtends  NoticeChange = EventParentExtended
)

// RelativeEvent is an event of a child as its parent records it, or the reverse.
type RelativeEvent struct {
	ID      string // the child; in a child's own Notified or Corrected entry, the parent
	State   string
	Outcome procedure.Outcome
	EndedAt time.Time
	// Event is set for Notified. It is the move that the child takes, at once or when it
	// resumes, or "" if the child continues on its own. For ChildEnded it is set if that move ended it.
	Event string
	// Seq is the relative's entry that ended, reopened or corrected it.
	Seq int64
	// WasActedOn is set for ChildReopened if the parent has moved or ended since, and may still return. It is set for
	// ChildEnded if the case has not returned since, or has replaced the request: the entry's Data is then withheld.
	WasActedOn bool
	// Followed is set for a child's silence and for the ChildEnded that records it. It counts the suspensions,
	// resumptions and extensions of the parent that had reached the child.
	Followed int
	// IsCrossed is set for ChildEnded if a silence has crossed a suspension or an extension, and so counts as a recall.
	IsCrossed bool
	// IsDeclined is as in [decider.ChildEnd].
	IsDeclined bool
	// IsSteps is set for the ChildEnded of a request of steps. The entry's reason, values and documents then reach the
	// case only with the move that the office has chosen.
	IsSteps bool
}
