package record

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// WorklistRow is the content of [store.Summary.Outline]. It follows from the journal and the procedure alone, so neither
// the passing of time nor a change of the organisation makes it wrong.
type WorklistRow struct {
	Role       string    `json:"role,omitzero"`
	IsUnlocked bool      `json:"unlocked,omitzero"` // colleagues may take the case over from its officer
	Askers     []string  `json:"askers,omitempty"`
	Queue      string    `json:"queue,omitzero"`
	Since      time.Time `json:"since,omitzero"` // when the present step began

	IsSuspended bool               `json:"suspended,omitzero"`
	WaitsFor    procedure.WaitsFor `json:"waits,omitzero"`
	WaitsUntil  time.Time          `json:"until,omitzero"` // set only in a wait for a date

	Limit     time.Time `json:"limit,omitzero"`  // the earliest due date that the procedure sets
	Target    time.Time `json:"target,omitzero"` // the district's own date, if that is earlier
	IsLate    bool      `json:"late,omitzero"`   // an office has missed the date of the step or of a timer
	IsOverdue bool      `json:"overdue,omitzero"`
	ResultDue time.Time `json:"result,omitzero"` // set only in an overdue case
}

// OutlineOf returns the outline in a summary. It reports false if there is none that can be trusted.
func OutlineOf(summary *store.Summary) (*WorklistRow, bool) {
	outline := new(WorklistRow)
	err := json.Unmarshal([]byte(summary.WorklistRow), outline)
	return outline, err == nil && summary.Edition >= LowestSummaryEdition
}

// encodeOutline returns the outline of a case as it is stored. Its times are in UTC, because an audit compares the
// text. A confidential case has none, since only its journal tells who may see it.
func encodeOutline(machine *procedure.Machine, file *casefile.Case) (string, error) {
	if file.Ended() || machine.Confidential {
		return "", nil
	}

	status := ListedStatus(machine, file)
	outline := WorklistRow{
		Role:        file.Assignee.Role,
		IsUnlocked:  file.Assignee.Returned || file.Assignee.AutoAssigned,
		Askers:      file.Askers,
		Queue:       QueueOf(machine, file),
		Since:       file.StepTimer.Started.UTC(),
		IsSuspended: file.Suspended(),
		WaitsFor:    file.Awaited(),
		Limit:       status.Limit.UTC(),
		IsLate:      file.IsOverdue(machine),
	}
	if outline.WaitsFor == procedure.WaitsForDate {
		outline.WaitsUntil = status.StepDue.UTC()
	}
	if status.IsTarget {
		outline.Target = status.Due.UTC()
	}
	if file.IsResultOverdue() {
		outline.IsOverdue = true
		outline.ResultDue = file.ResultTimer().Due.UTC()
	}

	text, err := json.Marshal(outline)
	return string(text), err
}

// ListedStatus returns the status of a case with the dates that its holder works to.
func ListedStatus(machine *procedure.Machine, file *casefile.Case) casefile.Status {
	// The date for which the case waited has come. It is no deadline that anybody has missed, because nobody could act
	// earlier. So the visit's timer is left out, and only the case timers set a due date.
	if file.Wait == procedure.WaitsForDate && file.StepTimer.Expired {
		afterWait := *file
		afterWait.StepTimer.Active = false
		file = &afterWait
	}
	status := casefile.StatusOf(machine, file)

	// Once the requested documents have arrived, the holder must act next. The visit's timer measured the applicant's
	// wait and is paused, so the earliest date of the case timers serves as that of the step.
	if file.Supplied {
		status.StepDue = status.Due
	}
	return status
}

// The values of view.Queue, which this package may not import.
const (
	queueApplications = "applications"
	queueResults      = "results"
	queueSupplements  = "supplements"
)

// QueueOf returns what a case waits for at the counter, or "".
func QueueOf(machine *procedure.Machine, file *casefile.Case) string {
	// The counter can do nothing for a suspended case, which refuses moves until it is resumed.
	if file.Ended() || file.Suspended() {
		return ""
	}

	state := machine.State(file.State)
	if state.WaitsFor != procedure.WaitsForApplicant {
		// A new application is in the queue while it is in a first step that can issue its receipt.
		isFirst := slices.ContainsFunc(machine.Open.Branches, func(b procedure.Branch) bool { return b.To == state.Name })
		if isFirst && slices.ContainsFunc(state.Transitions, (*procedure.Transition).IssuesReceipt) {
			return queueApplications
		}
		return ""
	}

	if state.IsPayment() { // even if paying completes the case, there is nothing to hand over yet
		return queueSupplements
	}

	// The applicant is awaited either to bring something or to collect the result. The moves of the state tell which.
	// It is a supplement if a move lets the case go on and none completes it. Anything else counts as a result to
	// collect, even if no move completes the case, as with a refusal.
	continues := func(transition *procedure.Transition) bool { return machine.NextOpenState(transition) != nil }
	completes := func(transition *procedure.Transition) bool {
		return slices.ContainsFunc(transition.Branches, func(b procedure.Branch) bool {
			return b.To != "" && machine.State(b.To).Outcome == procedure.Done
		})
	}
	if slices.ContainsFunc(state.Transitions, continues) && !slices.ContainsFunc(state.Transitions, completes) {
		return queueSupplements
	}
	return queueResults
}
