package report

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/view"
)

// Queue counts the cases that are pending now in one step of a procedure, or in one official system.
type Queue struct {
	Procedure string `json:"procedure"` // the name of the procedure; "" for an official system
	Step      string `json:"step"`      // the name of the state; "" for an official system
	// System names the official system whose external cases the queue counts. It is omitted for own cases.
	System        string `json:"system,omitempty"`
	Here          int    `json:"here"`           // the number of cases
	ResultOverdue int    `json:"result_overdue"` // how many of them are past the applicant's due date
	StepLate      int    `json:"step_late"`      // how many of them have missed only an internal limit

	// ProcedureTitle and Title name the procedure and the step in the reader's language.
	ProcedureTitle, Title string `json:"-"`
}

// queueKey names a step of a procedure, or else an official system.
type queueKey struct{ procedure, step, system string }

// addToQueue counts a pending case in its queue.
func (a *activity) addToQueue(c *view.Case) {
	key := queueKey{procedure: c.Procedure, step: c.State, system: deref(c.External).System}
	queue := a.queues[key]
	if queue == nil {
		queue = &Queue{Procedure: key.procedure, Step: key.step, System: key.system}
		if c.External == nil { // the cases of a system differ in their titles
			queue.ProcedureTitle = c.Title
			queue.Title = c.StateTitle
		}
		a.queues[key] = queue
	}

	queue.Here++
	switch {
	case c.ResultOverdue:
		queue.ResultOverdue++
	case c.IsStepLate():
		queue.StepLate++
	}
}

// sortedQueues returns the queues in the order of [City.Queues].
func (a *activity) sortedQueues() []Queue {
	queues := []Queue{}
	for _, queue := range a.queues {
		queues = append(queues, *queue)
	}

	slices.SortFunc(queues, func(x, y Queue) int {
		byUrgency := cmp.Or(cmp.Compare(y.ResultOverdue, x.ResultOverdue), cmp.Compare(y.Here, x.Here))
		byName := cmp.Or(cmp.Compare(x.System, y.System), cmp.Compare(x.Procedure, y.Procedure))
		return cmp.Or(byUrgency, byName, cmp.Compare(x.Step, y.Step))
	})
	return queues
}
