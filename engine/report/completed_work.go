package report

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/alphabet"
)

// officerWork accumulates the data for one officer's work log, one case at a time. It records the cases that the
// officer received (receipts), holds now (held) or delayed (charged). The stepLate field counts the held cases whose
// current step is overdue although the case as a whole is not.
//
// It also records every visit by any officer, so that the log can compare the officer with colleagues.
type officerWork struct {
	officer  string
	lang     i18n.Lang
	receipts []datedWork
	visits   map[visitID]workedVisit

	held     Workload
	stepLate int
	charged  []ChargedCase
	notes    map[string]string // the lines for WorkLog.Notes, by case id
}

// datedWork is an item of an officer's work log, together with the time and the unit in which the work was done. The
// extra fields serve to sort the items, and to select them by period.
type datedWork struct {
	CompletedWork
	at    time.Time
	visit int // the index in the case's Breakdown.Visits, or -1 for receiving the case
	unit  string
}

// second returns w.at in whole seconds, for sorting a list of completed work. In that list, steps are timed only to the
// second. An exact comparison could therefore show a step as done before its case was received.
func (w *datedWork) second() time.Time { return w.at.Add(calendar.Tick).Truncate(time.Second) }

// visitID identifies a visit: one stay of a case in a state.
//
// A case that was entered by mistake can be voided and replaced by a new case. Both cases then list the old case's
// visits. Such a visit has the same visitID in both, so that it is counted only once.
type visitID struct {
	caseID string
	index  int
}

// workedVisit records which officers worked on one visit.
type workedVisit struct {
	// A visit can be seen twice: in a case that was cancelled as a mistake, and in the case that replaces it. To tell
	// which is newer, these fields hold the case's opening time and its number of visits.
	opened time.Time
	visits int
	// parts has an element for each officer who worked on the visit. The field "own" describes the work of the officer
	// whom the report is about, and is nil if that officer took no part.
	parts []presenter.OfficerPart
	own   *datedWork
}

// isNewerThan chooses between two records of the same visit. It reports whether v comes from the later case. A voided
// case and its replacement both list the visit, and this comparison selects the replacement's copy.
func (v workedVisit) isNewerThan(other workedVisit) bool {
	return cmp.Or(v.opened.Compare(other.opened), cmp.Compare(v.visits, other.visits)) > 0
}

// add records one case's contribution to the officer's completed work, current workload and overruns.
func (w *officerWork) add(c *presenter.Case) {
	w.addWork(c)
	w.addToWorkload(c)
	w.addCharges(c)
	if note := c.LeaveNote(w.officer); note != "" {
		w.notes[c.File.ID] = c.Number + ": " + note
	}
}

// addWork records the work that was done on a case, for the work log of w.officer. Opening the case counts as work if
// that officer opened it. Every visit is recorded, whoever worked on it, because the log compares the officer with
// colleagues.
func (w *officerWork) addWork(c *presenter.Case) {
	if opening := c.History.Entries[0].Entry; opening.Actor == w.officer {
		w.receipts = append(w.receipts, describeReceipt(c, opening))
	}

	a := c.Breakdown()
	for i, visit := range a.Visits {
		worked := workedVisit{opened: c.File.Opened, visits: len(a.Visits), parts: presenter.PartsOf(visit)}
		for _, part := range worked.parts {
			if part.Officer == w.officer {
				worked.own = describeVisit(c, i, &part)
			}
		}

		// A case that replaces a voided case repeats the voided case's visits. Keep the newer copy, so that the visit
		// is listed once, under the replacement, whichever case is read first.
		id := visitID{caseID: visit.Case, index: i}
		if known, isKnown := w.visits[id]; !isKnown || worked.isNewerThan(known) {
			w.visits[id] = worked
		}
	}
}

// newWork returns a work log item with only the details of the case and its procedure filled in. The machine parameter
// is the procedure version under which the work was done.
func newWork(c *presenter.Case, machine *procedure.Machine) CompletedWork {
	return CompletedWork{
		Case:      c.File.ID,
		Number:    c.Number,
		District:  c.File.District,
		Procedure: machine.Name,
		Title:     machine.Title.In(c.Lang),
		Issued:    []procedure.IssuedDocument{},
		Zone:      c.Calendar().Zone(),
	}
}

// finishWith marks a work log item as finished, and copies the details of the journal entry that finished it. The title
// parameter names the action that the officer took.
func (w *CompletedWork) finishWith(c *presenter.Case, entry *journal.Entry, title i18n.Text) {
	w.Finished = true
	w.Did = title.In(c.Lang)
	w.Done = new(entry.At)
	w.Entry = new(entry.Seq)
	w.Issued = presenter.NonNil(entry.Issued)

	w.For = presenter.OrNull(entry.For)
	w.ForName = c.NameAt(entry.For, entry.At)
	// entry.For says on whose behalf the officer acted. NameAt knows only officers, so label the applicant separately.
	if entry.For == journal.Applicant {
		w.ForName = procedure.Keyword(entry.For).In(c.Lang)
	}
}

// describeReceipt returns the work log item for an officer who received an application and opened its case. The opening
// parameter is the first entry of the case's journal. The item has no step and no duration.
func describeReceipt(c *presenter.Case, opening *journal.Entry) datedWork {
	machine := c.History.Entries[0].Machine
	title := machine.Open.Title
	// If applicants can open cases too, the title is worded for them, such as "File". Replace it with one that suits an
	// officer.
	if slices.Contains(machine.Open.By, procedure.ByApplicant) {
		title = i18n.T("Receive at the desk")
	}

	work := newWork(c, machine)
	work.Received = opening.At
	work.finishWith(c, opening, title)
	return datedWork{CompletedWork: work, at: opening.At, visit: -1}
}

// describeVisit returns the work log item for one officer's part in a visit. The item says how long the officer held
// the case, how much time was allowed, and whether the officer finished the step. index is the visit's position in
// c.Breakdown().Visits.
func describeVisit(c *presenter.Case, index int, part *presenter.OfficerPart) *datedWork {
	a := c.Breakdown()
	visit := a.Visits[index]
	work := newWork(c, visit.Machine)
	work.Step = new(visit.Step)
	work.Duty = presenter.OrNull(visit.State.Duty.In(c.Lang))
	work.Did = i18n.T("Assigned, but not finished").In(c.Lang)
	work.Held = part.Held.Seconds()
	work.Overrun = part.Overrun.Seconds()

	// Find when the officer first held the case in this visit. A unit head can later charge that time to somebody else,
	// so use Span.Unruled, which ignores such rulings.
	isTheirs := func(span attribution.Span) bool {
		return span.Visit == visit && span.Unruled.Party.Officer == part.Officer
	}
	var turn *attribution.Turn
	if i := slices.IndexFunc(a.Spans, isTheirs); i >= 0 {
		work.Received, turn = a.Spans[i].From, a.Spans[i].Turn
	} else { // the officer took the case only by ending the visit
		work.Received = part.At
	}

	// Report the time allowed only if it was for the office's own work, not for an outside body's answer. visit.Row
	// holds that limit. It is nil if the case only waited during the visit, or already had its result.
	if row := visit.Row; row != nil && row.HasBudget && row.Spans[0].Wait == "" {
		work.Allowed = new(row.Allowed.Seconds())
		work.StepOverrun = row.Overrun.Seconds()
		work.limit = row.Allowed
		if turn != nil {
			// The step timer does not stop for leave, but the officer's own clock does.
			due := calendar.Later(visit.Due, a.TurnDue(work.Received, part.At.Add(calendar.Tick), stopsOwnClock))
			work.Due = presenter.TimeOrNull(due)
			if len(visit.Expiries) > 0 && c.Calendar().Between(visit.Due, due) >= time.Minute {
				work.StepDue = visit.Due
			}
			work.DueIsProvisional = timetext.IsProvisional(c.Calendar(), due)
			work.Allowed = new((turn.Allowed - row.QueuedIn(turn)).Seconds())
			work.limit = turn.Allowed
		}
	}

	if part.HasFinished {
		work.finishWith(c, visit.End.Entry, visit.End.Transition.Title)
		work.IsReturn = part.IsReturn
	}
	// A case can replace an earlier case that was voided. A visit of that earlier case has no entry in c's journal.
	if visit.Case != c.File.ID {
		work.Entry = nil
	}
	return &datedWork{CompletedWork: work, at: part.At, visit: index, unit: part.Unit}
}

// stopsOwnClock reports whether span does not count against the due date of the officer in whose turn it lies. Time in
// the queue before the officer took over the queue's due date does count.
func stopsOwnClock(span *attribution.Span) bool {
	isFirstQueue := span.Reason == attribution.Unassigned && !span.IsLeaveOrReleased() && !span.AwaitsOpinion
	return !span.IsOfficersOwn() && !isFirstQueue
}

// own returns the cases that w.officer received and the steps that w.officer worked on during the period, as work log
// items in chronological order.
func (w *officerWork) own(period store.TimeRange) []datedWork {
	var all []datedWork
	for _, receipt := range w.receipts {
		if period.Contains(receipt.at) {
			all = append(all, receipt)
		}
	}
	for visit := range maps.Values(w.visits) {
		if visit.own != nil && period.Contains(visit.own.at) {
			all = append(all, *visit.own)
		}
	}

	slices.SortFunc(all, func(a, b datedWork) int {
		return cmp.Or(a.second().Compare(b.second()), cmp.Compare(a.Number, b.Number), cmp.Compare(a.visit, b.visit))
	})
	return all
}

// medianSteps returns the median number of steps that the given officers worked on during the period. An officer who
// worked on no step counts as 0. The list of officers must not be empty.
func (w *officerWork) medianSteps(officers []string, period store.TimeRange) float64 {
	steps := make([]int, len(officers))
	for _, visit := range w.visits {
		for _, part := range visit.parts {
			if i := slices.Index(officers, part.Officer); i >= 0 && period.Contains(part.At) {
				steps[i]++
			}
		}
	}

	slices.Sort(steps)
	n := len(steps)
	return float64(steps[(n-1)/2]+steps[n/2]) / 2
}

// sumWork builds a WorkLog from a list of items. It fills in the items, the overall totals, and the subtotals for each
// action of each procedure. The caller fills in the other fields.
func sumWork(lang i18n.Lang, all []datedWork) WorkLog {
	doc := WorkLog{Kinds: []WorkCount{}, Items: []CompletedWork{}}
	for i := range all {
		work := &all[i].CompletedWork
		doc.Items = append(doc.Items, *work)
		if work.Step != nil { // receiving a case counts as work, but is not a step
			doc.Steps++
		}
		if work.IsReturn {
			doc.Returns++
		}

		at := presenter.IndexOrLen(doc.Kinds, func(k WorkCount) bool {
			return k.Procedure == work.Procedure && k.Did == work.Did
		})
		if at == len(doc.Kinds) {
			doc.Kinds = append(doc.Kinds, WorkCount{Procedure: work.Procedure, Title: work.Title, Did: work.Did})
		}
		countWork(&doc.Kinds[at].WorkTotals, work)
		countWork(&doc.WorkTotals, work)
	}

	alphabet.Sort(lang, doc.Kinds, func(kind WorkCount) string { return kind.Title })
	return doc
}

func countWork(totals *WorkTotals, work *CompletedWork) {
	totals.Count++
	switch {
	case work.Allowed == nil:
		totals.NoDue++
	case work.Overrun == 0:
		totals.InTime++
	}
}
