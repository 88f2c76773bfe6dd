package record

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/store"
)

// WorklistRow holds the facts that are needed to count and sort an open case in officers' lists of pending work,
// without loading the case. It is stored as JSON in the case's summary. It depends only on the journal and the
// procedure, so neither the passing of time nor a change of staff makes it stale.
//
//   - Role is the role that must act next.
//   - Queue is the front desk queue that has the case.
//   - Askers is set if the case is a request for an opinion. It lists the officers who asked, who may not answer their
//     own request.
//   - IsOverdue means that the due date given to the applicant was missed.
type WorklistRow struct {
	Role       string    `json:"role,omitzero"`
	IsUnlocked bool      `json:"unlocked,omitzero"` // colleagues may take over from the assigned officer
	Askers     []string  `json:"askers,omitempty"`
	Queue      string    `json:"queue,omitzero"`
	Since      time.Time `json:"since,omitzero"`    // when the current step began
	IsResolved bool      `json:"resolved,omitzero"` // the result is ready; see history.History.Resolved

	IsSuspended bool               `json:"suspended,omitzero"`
	WaitsFor    procedure.WaitsFor `json:"waits,omitzero"`
	WaitsUntil  time.Time          `json:"until,omitzero"` // set only while the case waits for a date

	Limit     time.Time `json:"limit,omitzero"` // the soonest due date under the procedure
	IsLate    bool      `json:"late,omitzero"`  // an office has missed the due date of the step or of a timer
	IsOverdue bool      `json:"overdue,omitzero"`
	ResultDue time.Time `json:"result,omitzero"` // the applicant's due date; set only if IsOverdue

	// Paid lists every time that a payment of the case has or once had, and that of a hand-over with an unsettled fee,
	// so that the book of fees need not load other cases.
	Paid []time.Time `json:"paid,omitempty"`
	// HasContact reports that the applicant gave an address or a telephone number, and has not been handed a decision,
	// so that the list of whom to ring need not load other cases. An ended case keeps only this field and Paid.
	HasContact bool `json:"contact,omitzero"`
}

// WorklistRowOf decodes the [WorklistRow] in a case's summary. The row is used to count and sort pending cases without
// loading them. WorklistRowOf returns false if the row is missing or malformed, or if the summary's version is too old
// to trust. The caller must then load the case itself.
func WorklistRowOf(summary *store.Summary) (*WorklistRow, bool) {
	row := new(WorklistRow)
	err := json.Unmarshal([]byte(summary.WorklistRow), row)
	return row, err == nil && summary.Edition >= LowestSummaryEdition
}

// encodeWorklistRow returns a case's [WorklistRow] as JSON. The text is stored in the case's summary, so that lists of
// pending work can count and sort the case without loading it. Times are in UTC, because an audit recomputes the text
// and compares it.
//
// For a confidential case, the result only lists the officers who were given access, for SummaryQuery.Reader. For
// any other case that has ended, it is "" unless the case has payments or a contact.
func encodeWorklistRow(machine *procedure.Machine, file *casefile.Case, h *history.History) (string, error) {
	if machine.Confidential {
		return strings.Join(file.GrantedOfficers(), " "), nil
	}

	var row WorklistRow
	if !file.Ended() {
		row = rowOfOpenCase(machine, file)
		row.IsResolved = !h.Resolved.IsZero()
	}
	row.Paid = paymentTimes(h)
	row.HasContact = hasContact(h)
	if file.Ended() && len(row.Paid) == 0 && !row.HasContact {
		return "", nil
	}
	text, err := json.Marshal(row)
	return string(text), err
}

func rowOfOpenCase(machine *procedure.Machine, file *casefile.Case) WorklistRow {
	status := ListedStatus(machine, file)
	row := WorklistRow{
		Role:        file.Assignee.Role,
		IsUnlocked:  file.Assignee.Returned || file.Assignee.AutoAssigned,
		Askers:      file.Askers,
		Queue:       QueueOf(machine, file),
		Since:       file.StepBegan().UTC(),
		IsSuspended: file.Suspended(),
		WaitsFor:    file.Awaited(),
		Limit:       status.Due.UTC(),
		IsLate:      file.IsOverdue(machine),
	}
	if row.WaitsFor == procedure.WaitsForDate {
		row.WaitsUntil = status.StepDue.UTC()
	}
	if file.IsResultOverdue() {
		row.IsOverdue = true
		row.ResultDue = file.ResultTimer().Due.UTC()
	}
	return row
}

// ListedStatus returns a case's status, including its due dates, for officers' lists of pending work.
//
// It differs from [casefile.StatusOf] only when a wait has just ended, as when the awaited documents have arrived. The
// step's timer measured the wait and not the officer's work, so the due date of the whole case is used instead.
func ListedStatus(machine *procedure.Machine, file *casefile.Case) casefile.Status {
	// The case was waiting for a date, and that date has arrived. The step timer has expired, but nobody could act
	// earlier, so no deadline was missed. Ignore the step timer, and take the due date from the case's other timers.
	if file.Wait == procedure.WaitsForDate && file.StepTimer.Expired {
		afterWait := *file
		afterWait.StepTimer.Active = false
		file = &afterWait
	}
	status := casefile.StatusOf(machine, file)

	// The requested documents have arrived, so the assignee must act next. The step timer measured the wait for the
	// applicant and is paused, so use the earliest date of the case timers instead.
	if file.Supplied {
		status.StepDue = status.Due
	}
	return status
}

// These constants name the front desk's queues of cases; see [QueueOf]. They repeat the values of view.Queue, because
// this package may not import package view.
const (
	queueApplications = "applications"
	queueResults      = "results"
	queueSupplements  = "supplements"
)

// QueueOf returns the front desk queue in which a case belongs, or "" if it belongs in no queue:
//
//   - "applications" if a new application is waiting to be accepted
//   - "supplements" if the applicant must bring something or pay
//   - "results" if the applicant can collect the result or refusal, even if its stamp has not been recorded yet
func QueueOf(machine *procedure.Machine, file *casefile.Case) string {
	// The desk cannot act on a suspended case until it is resumed.
	if file.Ended() || file.Suspended() {
		return ""
	}

	state := machine.State(file.State)
	if state.WaitsFor != procedure.WaitsForApplicant {
		// An application is waiting to be accepted while it is in a first step that can issue the receipt.
		isFirst := slices.ContainsFunc(machine.Open.Branches, func(b procedure.Branch) bool { return b.To == state.Name })
		if isFirst && slices.ContainsFunc(state.Transitions, (*procedure.Transition).IssuesReceipt) {
			return queueApplications
		}
		if file.Parent.Case == "" && deskMayHandOver(machine, state) { // a parent case hands over its child's result
			return queueResults
		}
		return ""
	}

	if state.IsPayment() { // even if paying completes the case, there is nothing to hand over yet
		return queueSupplements
	}

	// The applicant must either bring something or collect a result or refusal. Assume the former if some transition
	// leads to another open state, and none ends the case as Done.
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

// deskMayHandOver reports whether the front desk can hand the decision over from a step that is somebody else's, such
// as the clerk's stamp. The desk is any role that opens cases.
func deskMayHandOver(machine *procedure.Machine, state *procedure.State) bool {
	isDesk := func(by string) bool {
		return by != state.Owner && machine.Role(by) != nil && slices.Contains(machine.Open.By, by)
	}
	return slices.ContainsFunc(state.Transitions, func(transition *procedure.Transition) bool {
		return procedure.HasNeed(transition.Needs, procedure.CollectedBy) && slices.ContainsFunc(transition.By, isDesk)
	})
}
