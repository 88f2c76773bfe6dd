package webui

import (
	"cmp"
	"math"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// queueRow has the pending cases of a procedure, or of all procedures without a row.
type queueRow struct {
	Title, URL string
	Strip      *pathStrip // nil unless the district runs the procedure
	workloadCells

	// Step is the title of the step to look at, or "" in a row that is not of one procedure. Why counts the cases that
	// are the reason, in the colour of Tone.
	Step, Tone string
	Why        figure
}

// procedureQueues are the queues of the steps of one procedure.
type procedureQueues struct {
	report.Workload
	name, title string
	steps       []report.Queue
}

// maxQueueRows is the most procedures that get a row of their own.
const maxQueueRows = 5

// queueRows returns the procedures with the most overdue and then the most pending cases, and one row for the rest.
func (b *meetingBuilder) queueRows() ([]queueRow, error) {
	procedures := groupQueues(b.doc.Queues)
	shown := firstN(procedures, maxQueueRows)

	var rows []queueRow
	for i := range shown {
		row, err := b.procedureRow(&shown[i])
		if err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}

	if rest := procedures[len(shown):]; len(rest) > 0 {
		var sum report.Workload
		var query engine.Query
		for _, queues := range rest {
			query.Report.Procedures = append(query.Report.Procedures, queues.name)
			sum.Pending += queues.Pending
			sum.ResultOverdue += queues.ResultOverdue
		}
		title := b.say("%d other {procedure|procedures}", len(rest))
		rows = append(rows, queueRow{Title: title, workloadCells: b.workload(sum, query)})
	}
	return rows, nil
}

// groupQueues adds up the queues of each procedure, and sorts the procedures by most overdue and then most pending
// cases.
func groupQueues(queues []report.Queue) (procedures []procedureQueues) {
	for _, queue := range queues {
		i := slices.IndexFunc(procedures, func(p procedureQueues) bool { return p.name == queue.Procedure })
		if i < 0 {
			i = len(procedures)
			procedures = append(procedures, procedureQueues{name: queue.Procedure, title: queue.ProcedureTitle})
		}
		group := &procedures[i]
		group.Pending += queue.Here
		group.ResultOverdue += queue.ResultOverdue
		group.steps = append(group.steps, queue)
	}

	slices.SortStableFunc(procedures, func(x, y procedureQueues) int {
		return cmp.Or(cmp.Compare(y.ResultOverdue, x.ResultOverdue), cmp.Compare(y.Pending, x.Pending))
	})
	return procedures
}

func (b *meetingBuilder) procedureRow(queues *procedureQueues) (queueRow, error) {
	row := queueRow{
		Title:         shortTitle(queues.title),
		workloadCells: b.workload(queues.Workload, engine.Query{Procedure: queues.name}),
	}
	b.addStepToLookAt(&row, queues.steps)

	// A case can be pending under a procedure that the district does not run: that of a request for an opinion, or one
	// that the district has given up. Its row has no map, so it links to the list of the pending cases instead.
	version := b.district.Runs(queues.name).Version
	if version == 0 {
		row.URL = row.Pending.URL
		return row, nil
	}

	adopted, err := b.client.Procedure(b.ctx(), queues.name, version)
	if err != nil {
		return queueRow{}, err
	}
	mainPath := procedure.NewPaths(adopted.Machine, adopted.Definition)[0]
	row.Strip = b.newPathStrip(mainPath.Steps, queues)

	query := url.Values{}
	if !b.isHome() { // the procedure's page has the figures of the user's own district unless the URL names another
		query.Set("district", b.district.District)
	}
	row.URL = buildURL("/procedures/"+url.PathEscape(queues.name), query)
	return row, nil
}

// addStepToLookAt names the step with the most overdue cases, else the most step late, else the longest queue.
func (b *meetingBuilder) addStepToLookAt(row *queueRow, steps []report.Queue) {
	worst := slices.MaxFunc(steps, func(x, y report.Queue) int {
		return cmp.Or(
			cmp.Compare(x.ResultOverdue, y.ResultOverdue), cmp.Compare(x.StepLate, y.StepLate), cmp.Compare(x.Here, y.Here),
		)
	})
	row.Step = worst.Title

	query := engine.Query{Procedure: worst.Procedure, State: worst.Step, Report: view.ReportFilter{Pending: true}}
	switch {
	case worst.ResultOverdue > 0:
		query.ResultOverdue = true
		row.Tone = "danger"
		row.Why = b.count(worst.ResultOverdue, query)
		row.Why.Text = b.say("%d of %d overdue", worst.ResultOverdue, worst.Here)
	case worst.StepLate > 0:
		query.Report.StepLate = true
		row.Tone = "warning"
		row.Why = b.count(worst.StepLate, query)
		row.Why.Text = b.say("%d of %d step late", worst.StepLate, worst.Here)
	default:
		row.Why = b.count(worst.Here, query)
		row.Why.Text = b.say("%d {case|cases}", worst.Here)
	}
}

// pathStrip is the main path of a procedure in miniature. Its coordinates are those of the drawing in meeting.html.
type pathStrip struct {
	Stops      []pathStop
	Start, End int    // the ends of the road
	Elsewhere  figure // the pending cases that are not on the main path
	Label      string // the drawing in words
}

// pathStop is a step on a pathStrip. Its area grows with its queue.
type pathStop struct {
	X            int
	Radius, Ring float64 // Ring is the radius of the arcs
	Here         int
	// Overdue and Late are the lengths of the two arcs, in cases. Late includes Overdue, which is drawn over it.
	Overdue, Late int
	IsWait        bool
	Tooltip       string
	URL           string // of its cases; "" if there are none
}

// newPathStrip draws the queues of a procedure on the steps of its main path.
func (b *meetingBuilder) newPathStrip(steps []procedure.Step, queues *procedureQueues) *pathStrip {
	const (
		start     = 20  // the X of the first step
		maxLength = 276 // from there to the last
		maxPitch  = 46  // from one step to the next
		minRadius = 8   // it leaves room for a digit
		maxRadius = 14
		ringGap   = 3
	)
	pitch := min(maxPitch, maxLength/max(1, len(steps)-1)) // a path may have a single step
	// On a long path the circles grow less, to leave room for their neighbours, but they keep minRadius.
	largest := max(minRadius, min(maxRadius, float64(pitch)/2-ringGap))

	strip := &pathStrip{Start: start, End: start}
	var phrases []string
	for i, step := range steps {
		var queue report.Queue // a step without pending cases has no queue, and is drawn empty
		if at := slices.IndexFunc(queues.steps, func(q report.Queue) bool { return q.Step == step.Name }); at >= 0 {
			queue = queues.steps[at]
		}

		radius := math.Round(min(largest, minRadius+2*math.Sqrt(float64(queue.Here))))
		stop := pathStop{
			X:       start + i*pitch,
			Radius:  radius,
			Ring:    radius + ringGap,
			Here:    queue.Here,
			Overdue: queue.ResultOverdue,
			Late:    queue.ResultOverdue + queue.StepLate,
			IsWait:  step.WaitsFor != "",
			Tooltip: b.say("Step %s: no cases", step.Number),
		}
		if queue.Here > 0 {
			stop.Tooltip = b.say("%s: %d pending, %d overdue, %d step late",
				queue.Title, queue.Here, queue.ResultOverdue, queue.StepLate)
			phrases = append(phrases, stop.Tooltip)
			stop.URL = b.pendingIn(queues.name, queue).URL
		}

		strip.Stops = append(strip.Stops, stop)
		strip.End = stop.X
	}

	// The other cases, such as those in a step of an exception, have no circle and are only counted.
	isOnPath := func(q report.Queue) bool {
		return slices.ContainsFunc(steps, func(step procedure.Step) bool { return step.Name == q.Step })
	}
	strip.Elsewhere = b.pendingIn(queues.name, slices.DeleteFunc(slices.Clone(queues.steps), isOnPath)...)
	if strip.Elsewhere.N > 0 {
		phrases = append(phrases, b.say("Off the main path: %d", strip.Elsewhere.N))
	}
	strip.Label = strings.Join(phrases, "; ")
	return strip
}

// pendingIn counts the cases in some queues of a procedure.
func (b *meetingBuilder) pendingIn(name string, queues ...report.Queue) figure {
	query := engine.Query{Procedure: name, Report: view.ReportFilter{Pending: true}}
	here := 0
	for _, queue := range queues {
		query.Report.States = append(query.Report.States, queue.Step)
		here += queue.Here
	}
	return b.count(here, query)
}
