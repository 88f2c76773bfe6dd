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

// completedWorkIn returns an officer's products in [from, to) in the case. It needs no History.
func completedWorkIn(c *presenter.Case, officer string, from, to time.Time) (all []CompletedWork, err error) {
	var ledger casefile.Ledger
	var receivedAt time.Time        // when the step came to its holder
	var receivedAfter []time.Time   // receivedAt after each entry
	visits := map[int64]int{}       // the visit that each completed work ended, by its entry
	released := map[int]time.Time{} // by visit, when the officer had got a case that they released and nobody else took
	f := &casefile.Case{ID: c.File.ID, District: c.File.District}
	for i := range c.Entries {
		e := &c.Entries[i]
		if isCompletedWork(e, officer, from, to) {
			all = append(all, describeWork(c, e, f, &ledger, cmp.Or(released[f.Visits], receivedAt)))
			visits[e.Seq] = f.Visit.Run
		}
		isOthers := e.Holder.Officer != "" && e.Holder.Officer != officer || e.Kind == casefile.Forwarded
		if e.Kind == casefile.Released && e.Actor == officer && f.Holder.Officer == officer {
			released[f.Visits] = cmp.Or(released[f.Visits], receivedAt)
		} else if isOthers && e.To == "" {
			delete(released, f.Visits)
		}
		for j := range all {
			recountWork(c, &all[j], visits[all[j].Entry], e)
		}
		before := f.Holder
		if err := casefile.Apply(f, e); err != nil {
			return nil, err
		}
		ledger.Step(e)
		if e.Kind == casefile.TakenBack {
			receivedAt = receivedAfter[e.TakesBack-2]
			all = slices.DeleteFunc(all, func(p CompletedWork) bool { return p.Entry == e.TakesBack })
		} else if e.Kind == casefile.Reopened {
			receivedAt = e.At
			all = slices.DeleteFunc(all, func(p CompletedWork) bool { return p.Entry >= e.TakesBack })
		} else if e.To != "" || f.Holder.Unit != before.Unit || before.Officer != "" && f.Holder.Officer != before.Officer {
			receivedAt = e.EffectiveAt()
		}
		receivedAfter = append(receivedAfter, receivedAt)
	}
	for i := range all {
		excuseLeave(c, &all[i], officer)
	}
	return all, nil
}

// excuseLeave treats a step that fell due during an officer's leave as one that reached them late, on their return.
// That holds only if they were late by no more working time than the leave took from them.
func excuseLeave(c *presenter.Case, p *CompletedWork, officer string) {
	if !p.Late || p.LateBefore {
		return
	}
	cal := c.Calendar()
	overrun := cal.Between(*p.Due, p.Done)
	for _, leave := range c.Register.Timeline.Absences(officer, p.Received, p.Done) {
		coversDue := leave.From.Before(*p.Due) && !leave.To.Before(*p.Due)
		if coversDue && overrun <= cal.Between(leave.From, leave.To) {
			p.Received = leave.To
			p.LateBefore = true
		}
	}
}

// describeWork describes the work that an entry completes. before and ledger stand before the entry.
func describeWork(c *presenter.Case, e *casefile.Entry, before *casefile.Case, ledger *casefile.Ledger, receivedAt time.Time) CompletedWork {
	m := machineOf(c, before.RulesHash)
	p := CompletedWork{
		Case: c.File.ID, Number: c.Number, District: c.File.District, Procedure: m.Name, Title: m.Title.In(c.Lang), Did: m.Open.Title.In(c.Lang),
		Entry: e.Seq, For: orNull(e.For), ForName: c.NameAt(e.For, e.At), Issued: nonNil(e.Issued),
		Received: e.At, Done: e.At, Zone: c.Calendar().Zone(),
	}
	if e.For == casefile.Applicant {
		p.ForName = view.Keyword(e.For).In(c.Lang)
	}
	if !before.Started() {
		if slices.Contains(m.Open.By, procedure.ByApplicant) { // filing is the applicant's part
			p.Did = i18n.T("Receive at the desk").In(c.Lang)
		}
		return p
	}
	state := m.State(before.State)
	p.Duty = orNull(state.Duty.In(c.Lang))
	p.Did = state.Move(e.Event).Title.In(c.Lang)
	p.Received = appointedAt(c.Register.Timeline, e.Actor, before.Holder, receivedAt, e.At)
	cal := c.Register.Calendar(before.Calendar)
	held := func(from, to time.Time) time.Duration {
		return casefile.AccountOf(ledger.Between(cal, from, to), "", e.Actor).Worked
	}
	worked := held(before.Visit.Started, e.At)
	for _, leave := range c.Register.Timeline.Absences(e.Actor, before.Visit.Started, e.At) {
		worked -= held(leave.From, leave.To)
	}
	p.Worked = worked.Seconds()
	if state.Works() { // otherwise the office was not the one waited for
		judgeWork(c, &p, before.Visit.Due)
	}
	return p
}

// judgeWork sets the due date of completed work, and whether the work was late.
func judgeWork(c *presenter.Case, p *CompletedWork, due time.Time) {
	p.Due = timeOrNull(due)
	p.DueIsProvisional = view.IsProvisional(c.Calendar(), due)
	p.Late = p.Due != nil && p.Done.After(due)
	p.LateBefore = p.Late && p.Received.After(due)
}

// recountWork judges the work of a visit again, if an entry gives that visit a later due date.
func recountWork(c *presenter.Case, p *CompletedWork, visit int, e *casefile.Entry) {
	for _, t := range e.TimerChanges {
		if t.Kind == casefile.TimerRecount && t.Timer == procedure.VisitClock && t.Run == visit && p.Due != nil {
			judgeWork(c, p, t.Due)
		}
	}
}

// sumWork sorts products by time, and counts them by kind and in all.
func sumWork(all []CompletedWork) WorkLog {
	slices.SortStableFunc(all, func(a, b CompletedWork) int { return cmp.Or(a.Done.Compare(b.Done), cmp.Compare(a.Case, b.Case)) })
	doc := WorkLog{Kinds: []WorkCount{}, Items: nonNil(all)}
	for i := range all {
		p := &all[i]
		at := indexOrLen(doc.Kinds, func(k WorkCount) bool { return k.Procedure == p.Procedure && k.Did == p.Did })
		if at == len(doc.Kinds) {
			doc.Kinds = append(doc.Kinds, WorkCount{Procedure: p.Procedure, Title: p.Title, Did: p.Did})
		}
		countWork(&doc.Kinds[at].WorkTotals, p)
		countWork(&doc.WorkTotals, p)
	}
	slices.SortStableFunc(doc.Kinds, func(a, b WorkCount) int { return cmp.Compare(a.Title, b.Title) })
	return doc
}

func countWork(t *WorkTotals, p *CompletedWork) {
	t.Count++
	switch {
	case p.Due == nil:
		t.NoDue++
	case p.LateBefore:
		t.LateBefore++
	case p.Late:
		t.Late++
	default:
		t.InTime++
	}
}

// isCompletedWork reports whether an entry is completed work of an officer in [from, to). Notes, claims and
// forwards do not count, nor does what someone else did while the officer held the case.
func isCompletedWork(e *casefile.Entry, officer string, from, to time.Time) bool {
	return e.Actor == officer && !e.At.Before(from) && e.At.Before(to) && (e.Kind == casefile.Opened || e.Kind == casefile.Moved && e.To != "")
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

// machineOf returns the version of the case's procedure that has an identity.
func machineOf(c *presenter.Case, rulesHash string) *procedure.Machine {
	if i := slices.IndexFunc(c.Former, func(m *procedure.Machine) bool { return m.RulesHash == rulesHash }); i >= 0 {
		return c.Former[i]
	}
	return c.Machine
}
