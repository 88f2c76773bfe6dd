package report

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/attribution"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// officerWork collects from accounts the work of one officer, and when others did a step. It also has what the officer
// holds now, and the cases in which they are charged with an excess.
type officerWork struct {
	officer  string
	receipts []datedWork
	visits   map[visitID]workedVisit

	held     Workload
	stepLate int
	charged  []ChargedCase
}

// datedWork is a piece of work with its place in the log.
type datedWork struct {
	CompletedWork
	at    time.Time
	visit int // its index in the account, or -1 for a receipt
	unit  string
}

// second returns the time by which work is sorted. An account drops the fractions of a second, and a step must not come
// before the receipt of its case because of that.
func (w *datedWork) second() time.Time { return w.at.Add(calendar.Tick).Truncate(time.Second) }

// visitID identifies a visit in every account that has it. The account of a replacement begins with the visits of the
// voided case, so their indexes are the same in both.
type visitID struct {
	caseID string
	index  int
}

// workedVisit is a visit as one account shows it.
type workedVisit struct {
	// opened and visits are the opening and the number of visits of that account's case.
	opened time.Time
	visits int
	// parts are those of all officers. own is nil unless the log's officer has one.
	parts []presenter.OfficerPart
	own   *datedWork
}

// isNewerThan reports whether v is from the account of a later case, such as the replacement of the other.
func (v workedVisit) isNewerThan(other workedVisit) bool {
	return cmp.Or(v.opened.Compare(other.opened), cmp.Compare(v.visits, other.visits)) > 0
}

// add adds a case to all that is collected.
func (w *officerWork) add(c *presenter.Case) {
	w.addWork(c)
	w.addToWorkload(c)
	w.addCharges(c)
}

// addWork adds the receipt of a case, if the officer opened it, and its visits. It keeps the visits of other officers
// too, because medianSteps counts them.
func (w *officerWork) addWork(c *presenter.Case) {
	if opening := &c.Entries[0]; opening.Actor == w.officer {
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

		// A replacement takes over the time of the voided case, which must not be listed twice. The newer account wins,
		// so the visit is listed under the replacement whichever case is read first.
		id := visitID{caseID: visit.Case, index: i}
		if known, isKnown := w.visits[id]; !isKnown || worked.isNewerThan(known) {
			w.visits[id] = worked
		}
	}
}

// newWork returns a piece of work in a case, under one version of a procedure.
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

// finishWith records the entry with which the officer finished the work.
func (w *CompletedWork) finishWith(c *presenter.Case, entry *journal.Entry, title i18n.Text) {
	w.Finished = true
	w.Did = title.In(c.Lang)
	w.Done = new(entry.At)
	w.Entry = new(entry.Seq)
	w.Issued = nonNil(entry.Issued)

	w.For = orNull(entry.For)
	w.ForName = c.NameAt(entry.For, entry.At)
	if entry.For == journal.Applicant { // a keyword and no officer's id, so NameAt has no name for it
		w.ForName = procedure.Keyword(entry.For).In(c.Lang)
	}
}

// describeReceipt describes the opening of a case. That is no step, and takes no time.
func describeReceipt(c *presenter.Case, opening *journal.Entry) datedWork {
	machine := c.History.Entries[0].Machine
	title := machine.Open.Title
	if slices.Contains(machine.Open.By, procedure.ByApplicant) { // filing is the applicant's part
		title = i18n.T("Receive at the desk")
	}

	work := newWork(c, machine)
	work.Received = opening.At
	work.finishWith(c, opening, title)
	return datedWork{CompletedWork: work, at: opening.At, visit: -1}
}

// describeVisit describes an officer's part in one of the visits of a case's account.
func describeVisit(c *presenter.Case, index int, part *presenter.OfficerPart) *datedWork {
	visit := c.Breakdown().Visits[index]
	work := newWork(c, visit.Machine)
	work.Step = new(visit.Step)
	work.Duty = orNull(visit.State.Duty.In(c.Lang))
	work.Did = i18n.T("Assigned, but not finished").In(c.Lang)
	work.Held = part.Held.Seconds()
	work.Overrun = part.Overrun.Seconds()

	// A visit has no row if all of it is waiting, or comes after the result, and a row has no allowance if no limit
	// applies to it. A wait for an outside body does have a row, but its limit is for that body, and not for the
	// officer who records the end of the wait.
	if row := visit.Row; row != nil && row.HasBudget && row.Spans[0].Wait == "" {
		work.Allowed = new(row.Allowed.Seconds())
		work.StepOverrun = row.Overrun.Seconds()
		work.Due = timeOrNull(visit.Due)
		work.DueIsProvisional = timetext.IsProvisional(c.Calendar(), visit.Due)
	}

	// Unruled names the officer who held the case, even if a ruling has since charged the time to somebody else.
	isTheirs := func(span attribution.Span) bool {
		return span.Visit == visit && span.Unruled.Party.Officer == part.Officer
	}
	spans := c.Breakdown().Spans
	if i := slices.IndexFunc(spans, isTheirs); i >= 0 {
		work.Received = spans[i].From
	} else { // they ended the visit without having held the case
		work.Received = visit.End.Before.StepTimer.Started
	}

	if part.HasFinished {
		work.finishWith(c, visit.End.Entry, visit.End.Transition.Title)
		work.IsReturn = part.IsReturn
	}
	if visit.Case != c.File.ID { // the move is in the journal of the voided case
		work.Entry = nil
	}
	return &datedWork{CompletedWork: work, at: part.At, visit: index, unit: part.Unit}
}

// own returns the work of the log's officer in a period, in the order of time.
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

// medianSteps returns the median number of steps of some officers in a period. There is at least one officer.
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

// sumWork lists work, and counts it by kind and in all.
func sumWork(all []datedWork) WorkLog {
	doc := WorkLog{Kinds: []WorkCount{}, Items: []CompletedWork{}}
	for i := range all {
		work := &all[i].CompletedWork
		doc.Items = append(doc.Items, *work)
		if work.Step != nil { // receiving a case is work too, but no step
			doc.Steps++
		}
		if work.IsReturn {
			doc.Returns++
		}

		at := indexOrLen(doc.Kinds, func(k WorkCount) bool { return k.Procedure == work.Procedure && k.Did == work.Did })
		if at == len(doc.Kinds) {
			doc.Kinds = append(doc.Kinds, WorkCount{Procedure: work.Procedure, Title: work.Title, Did: work.Did})
		}
		countWork(&doc.Kinds[at].WorkTotals, work)
		countWork(&doc.WorkTotals, work)
	}

	slices.SortStableFunc(doc.Kinds, func(a, b WorkCount) int { return cmp.Compare(a.Title, b.Title) })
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
