package report

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// completedWorkIn returns the work that an officer completed in a case in [from, to). It needs no History.
func completedWorkIn(loaded *presenter.Case, officer string, from, to time.Time) ([]CompletedWork, error) {
	var all []CompletedWork
	visitEndedBy := map[int64]int{} // the visit that each piece of work ended, by its entry

	var ledger casefile.Ledger
	arrivals := stepArrivals{officer: officer, beforeRelease: map[int]time.Time{}}
	folded := &casefile.Case{ID: loaded.File.ID, District: loaded.File.District}
	for i := range loaded.Entries {
		entry := &loaded.Entries[i]
		if isCompletedWork(entry, officer, from, to) {
			all = append(all, describeWork(loaded, entry, folded, &ledger, arrivals.withOfficer(folded)))
			visitEndedBy[entry.Seq] = folded.Visit.Run
		}
		// A later entry can extend the due date of a step that has ended, so work that was late may no longer be.
		for j := range all {
			recountWork(loaded, &all[j], visitEndedBy[all[j].Entry], entry)
		}

		arrivals.noteRelease(entry, folded)
		holderBefore := folded.Holder
		if err := casefile.Apply(folded, entry); err != nil {
			return nil, err
		}
		ledger.Step(entry)
		arrivals.advance(entry, holderBefore, folded.Holder)

		// A move that is undone is nobody's work. Reopening a case cancels every later move too.
		switch entry.Kind {
		case casefile.TakenBack:
			all = slices.DeleteFunc(all, func(work CompletedWork) bool { return work.Entry == entry.TakesBack })
		case casefile.Reopened:
			all = slices.DeleteFunc(all, func(work CompletedWork) bool { return work.Entry >= entry.TakesBack })
		}
	}

	for i := range all {
		excuseLeave(loaded, &all[i], officer)
	}
	return all, nil
}

// stepArrivals follows a journal entry by entry, to tell when the current step came to an officer.
type stepArrivals struct {
	officer string
	// current is when the step came to its holder, and afterEntry has the value of current after each entry.
	current    time.Time
	afterEntry []time.Time
	// beforeRelease is, by visit, when the officer had got a case that they released and nobody else took. Without
	// it, they could release a late case and claim it again, and it would count as late on arrival.
	beforeRelease map[int]time.Time
}

// withOfficer returns when the current step of a case came to the officer.
func (a *stepArrivals) withOfficer(c *casefile.Case) time.Time {
	return cmp.Or(a.beforeRelease[c.Visits], a.current)
}

// noteRelease updates beforeRelease for an entry that has not been applied to the case yet.
func (a *stepArrivals) noteRelease(entry *casefile.Entry, before *casefile.Case) {
	isOwnRelease := entry.Kind == casefile.Released && entry.Actor == a.officer && before.Holder.Officer == a.officer
	isHeldByOther := entry.Holder.Officer != "" && entry.Holder.Officer != a.officer
	goesToOthers := isHeldByOther || entry.Kind == casefile.Forwarded

	switch {
	case isOwnRelease:
		a.beforeRelease[before.Visits] = a.withOfficer(before)
	case goesToOthers && entry.To == "":
		delete(a.beforeRelease, before.Visits)
	}
}

// advance moves past an entry, given the holders of the case before and after it.
func (a *stepArrivals) advance(entry *casefile.Entry, before, after casefile.Holder) {
	// Claiming a case from the unit's pool is no arrival, because the case was already there.
	leftItsOfficer := before.Officer != "" && after.Officer != before.Officer

	switch {
	case entry.Kind == casefile.TakenBack:
		a.current = a.afterEntry[entry.TakesBack-2] // the entry before the undone move; sequence numbers start at 1
	case entry.Kind == casefile.Reopened:
		a.current = entry.At
	case entry.To != "" || after.Unit != before.Unit || leftItsOfficer:
		a.current = entry.EffectiveAt()
	}
	a.afterEntry = append(a.afterEntry, a.current)
}

// excuseLeave treats a step that fell due during an officer's leave as one that reached them late, on their return.
// That holds only if they were late by no more working time than the leave took from them.
func excuseLeave(c *presenter.Case, work *CompletedWork, officer string) {
	if !work.Late || work.LateBefore {
		return
	}

	cal := c.Calendar()
	overrun := cal.Between(*work.Due, work.Done)
	for _, leave := range c.Register.Timeline.Absences(officer, work.Received, work.Done) {
		coversDue := leave.From.Before(*work.Due) && !leave.To.Before(*work.Due)
		if coversDue && overrun <= cal.Between(leave.From, leave.To) {
			work.Received = leave.To
			work.LateBefore = true
		}
	}
}

// describeWork describes the work that an entry completes. before and ledger stand before the entry.
func describeWork(
	loaded *presenter.Case, entry *casefile.Entry, before *casefile.Case, ledger *casefile.Ledger, receivedAt time.Time,
) CompletedWork {
	machine := machineOf(loaded, before.RulesHash)
	work := CompletedWork{
		Case:      loaded.File.ID,
		Number:    loaded.Number,
		District:  loaded.File.District,
		Procedure: machine.Name,
		Title:     machine.Title.In(loaded.Lang),
		Did:       machine.Open.Title.In(loaded.Lang),
		Entry:     entry.Seq,
		For:       orNull(entry.For),
		ForName:   loaded.NameAt(entry.For, entry.At),
		Issued:    nonNil(entry.Issued),
		Received:  entry.At,
		Done:      entry.At,
		Zone:      loaded.Calendar().Zone(),
	}
	if entry.For == casefile.Applicant { // a keyword and no officer's id, so NameAt has no name for it
		work.ForName = view.Keyword(entry.For).In(loaded.Lang)
	}

	// The opening of a case ends no step, so it has no duty and no due date.
	if !before.Started() {
		if slices.Contains(machine.Open.By, procedure.ByApplicant) { // filing is the applicant's part
			work.Did = i18n.T("Receive at the desk").In(loaded.Lang)
		}
		return work
	}

	state := machine.State(before.State)
	work.Duty = orNull(state.Duty.In(loaded.Lang))
	work.Did = state.Move(entry.Event).Title.In(loaded.Lang)
	work.Received = appointedAt(loaded.Register.Timeline, entry.Actor, before.Holder, receivedAt, entry.At)
	work.Worked = workedInVisit(loaded, entry, before, ledger).Seconds()
	if state.Works() { // otherwise the office was not the one waited for
		judgeWork(loaded, &work, before.Visit.Due)
	}
	return work
}

// workedInVisit returns the working time for which the actor of an entry owed the step that it ends, and was not on
// leave. before and ledger stand before the entry.
func workedInVisit(
	c *presenter.Case, entry *casefile.Entry, before *casefile.Case, ledger *casefile.Ledger,
) time.Duration {
	cal := c.Register.Calendar(before.Calendar)
	owedBetween := func(from, to time.Time) time.Duration {
		return casefile.AccountOf(ledger.Between(cal, from, to), "", entry.Actor).Worked
	}

	worked := owedBetween(before.Visit.Started, entry.At)
	for _, leave := range c.Register.Timeline.Absences(entry.Actor, before.Visit.Started, entry.At) {
		worked -= owedBetween(leave.From, leave.To)
	}
	return worked
}

// judgeWork sets the due date of completed work, and whether the work was late.
func judgeWork(c *presenter.Case, work *CompletedWork, due time.Time) {
	work.Due = timeOrNull(due)
	work.DueIsProvisional = view.IsProvisional(c.Calendar(), due)
	work.Late = work.Due != nil && work.Done.After(due)
	work.LateBefore = work.Late && work.Received.After(due)
}

// recountWork judges the work of a visit again, if an entry gives that visit a later due date.
func recountWork(c *presenter.Case, work *CompletedWork, visit int, entry *casefile.Entry) {
	for _, change := range entry.TimerChanges {
		isOfVisit := change.Timer == procedure.VisitClock && change.Run == visit
		if change.Kind == casefile.TimerRecount && isOfVisit && work.Due != nil {
			judgeWork(c, work, change.Due)
		}
	}
}

// sumWork sorts completed work by time, and counts it by kind and in all.
func sumWork(all []CompletedWork) WorkLog {
	slices.SortStableFunc(all, func(a, b CompletedWork) int {
		return cmp.Or(a.Done.Compare(b.Done), cmp.Compare(a.Case, b.Case))
	})

	doc := WorkLog{Kinds: []WorkCount{}, Items: nonNil(all)}
	for i := range all {
		work := &all[i]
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
	case work.Due == nil:
		totals.NoDue++
	case work.LateBefore:
		totals.LateBefore++
	case work.Late:
		totals.Late++
	default:
		totals.InTime++
	}
}

// isCompletedWork reports whether an entry is completed work of an officer in [from, to). Notes, claims and
// forwards do not count, nor does what someone else did while the officer held the case.
func isCompletedWork(entry *casefile.Entry, officer string, from, to time.Time) bool {
	isInPeriod := !entry.At.Before(from) && entry.At.Before(to)
	endsStep := entry.Kind == casefile.Moved && entry.To != ""
	return entry.Actor == officer && isInPeriod && (entry.Kind == casefile.Opened || endsStep)
}

// appointedAt returns the first instant in [from, until) at which an officer had the
// holder's role. If there is none, they acted in another role, and it returns from.
func appointedAt(org *organisation.Timeline, officer string, h casefile.Holder, from, until time.Time) time.Time {
	at := from
	for !org.At(at).HasRole(officer, h.Unit, h.Role) {
		next := org.NextChange(at)
		if next.IsZero() || !next.Before(until) {
			return from
		}
		at = next.Add(calendar.Tick)
	}
	return at
}

// machineOf returns the version of the case's procedure that has a rules hash.
func machineOf(c *presenter.Case, rulesHash string) *procedure.Machine {
	if i := slices.IndexFunc(c.Former, func(m *procedure.Machine) bool { return m.RulesHash == rulesHash }); i >= 0 {
		return c.Former[i]
	}
	return c.Machine
}
