package listing

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// collectWork collects the work of the officer Query.Mine in a district. The cases are read through the summaries, unit
// by unit. Three kinds are loaded up front: those whose summaries are out of date; those from casesAwaitingAnswer,
// which may have ended or be held by others; and the open confidential ones.
func (b *builder) collectWork(ctx context.Context, district string) error {
	described, err := b.District(ctx, district)
	if err != nil {
		return err
	}
	if err := b.ProjectDistrict(ctx, district); err != nil {
		return err
	}
	work := newWorkload(described, b.query.Mine, b.At)

	changed, err := b.Node.Summaries.Unsummarised(ctx, district)
	if err != nil {
		return errmap.Wrap(err)
	}
	work.asked, err = b.casesAwaitingAnswer(ctx, district, changed)
	if err != nil {
		return err
	}

	upFront := setOf(changed)
	for id := range work.asked {
		upFront[id] = true
	}
	if err := b.addOpenConfidential(ctx, described, upFront); err != nil {
		return err
	}
	if err := b.collectByID(ctx, district, slices.Collect(maps.Keys(upFront))); err != nil {
		return err
	}
	if b.worklist != nil {
		err := b.worklistLog(ctx, described, work, upFront)
		b.keepLoadedWork(work, district)
		return err
	}
	b.keepLoadedWork(work, district)

	// The streams skip the cases that were loaded up front, which would otherwise be listed twice.
	for _, unit := range work.units {
		stream := b.addStream(district, upFront)
		stream.Unit = unit
		stream.Status = store.Open
		stream.workload = work
	}
	return nil
}

// keepLoadedWork removes those loaded cases of a district that are not part of a workload. It first notes in which
// cases the officer may confirm a correction or admit a reader, because either makes a case their work.
func (b *builder) keepLoadedWork(work *workload, district string) {
	for _, item := range b.loaded {
		own := item.Case
		item.View.Confirms = work.confirms(own)
		lacksReader := deref(item.View.Assignee).LacksReader
		work.admits[own.File.ID] = lacksReader &&
			decider.MayAdmit(own.Machine, own.ConfigLog.Timeline, own.File, b.query.Mine, b.At)
	}

	b.loaded = slices.DeleteFunc(b.loaded, func(item Item) bool {
		return item.log == district && !work.includes(&item)
	})
}

// addOpenConfidential adds the open confidential cases of a district's log to a set. Any of them may wait for a reader
// to be admitted, which changes with the organisation and so is in no summary.
func (b *builder) addOpenConfidential(ctx context.Context, district *presenter.District, ids map[uuid.UUID]bool) error {
	names, err := b.Node.Machines.Confidential(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}

	org := district.Organisation()
	for _, name := range names {
		// Skip the procedures that the district has never run, to save a query for each. An opinion is the exception if
		// other districts may ask this one: its case is opened here, under a procedure that the asking district runs.
		adoptedName, opinion := procedure.SplitRequest(name)
		mayBeAsked := opinion != "" && (org.Province() != "" || len(org.Answers()) > 0)
		if !mayBeAsked && len(district.ConfigLog.Timeline.Versions(adoptedName)) == 0 {
			continue
		}

		filter := store.SummaryQuery{District: district.ConfigLog.District, Procedure: name, Status: store.Open}
		for summary, err := range store.AllSummaries(ctx, b.Store, filter) {
			if err != nil {
				return errmap.Wrap(err)
			}
			ids[summary.Case] = true
		}
	}
	return nil
}

// workload decides which cases are the work of an officer.
type workload struct {
	org    *organisation.View
	names  *presenter.Names
	now    time.Time
	people []string           // the officer, then those they stand in for
	units  []string           // where any of these people has a post
	admits map[string]bool    // by id, the cases whose holder lacks a reader whom the officer may admit
	asked  map[uuid.UUID]bool // the result of casesAwaitingAnswer
}

// newWorkload returns the workload of an officer in a district. Its fields admits and asked are still to be filled.
func newWorkload(district *presenter.District, officer string, now time.Time) *workload {
	org := district.Organisation()
	w := &workload{
		org:    org,
		names:  district.Names,
		now:    now,
		people: append([]string{officer}, org.StandsInFor(officer, now)...),
		admits: map[string]bool{},
	}

	for _, unit := range org.Units() {
		hasPost := func(person string) bool { return unit.Head == person || unit.ListsOfficer(person) }
		if w.leads(unit.ID) || slices.ContainsFunc(w.people, hasPost) {
			w.units = append(w.units, unit.ID)
		}
	}
	return w
}

// mayInclude reports whether the case of a summary can be part of the work. It does not ask whether a
// colleague's case is locked.
func (w *workload) mayInclude(summary *store.Summary) bool {
	isUnclaimed := summary.Officer == ""
	if isUnclaimed || slices.Contains(w.people, summary.Officer) || !w.org.IsCovered(summary.Officer, w.now) {
		return true
	}

	// A colleague has it. It may not be locked, and then others of the unit may take it over.
	unit := w.org.Unit(summary.Unit)
	return unit != nil && slices.ContainsFunc(w.people, unit.ListsOfficer)
}

// hasRole reports whether any of the people has a role in a unit.
func (w *workload) hasRole(unit, role string) bool {
	return slices.ContainsFunc(w.people, func(p string) bool { return w.org.HasRole(p, unit, role) })
}

// leads reports whether any of the people assigns the work of a unit.
func (w *workload) leads(unit string) bool {
	return slices.ContainsFunc(w.people, func(p string) bool { return w.org.IsInCharge(p, unit, w.now) })
}

// confirms reports whether a correction of the case waits for any of the people.
func (w *workload) confirms(c *presenter.Case) bool {
	heads := decider.Confirmers(c.Machine, c.ConfigLog.Timeline, c.File, w.now)
	return slices.ContainsFunc(w.people, func(p string) bool { return slices.Contains(heads, p) })
}

// includes reports whether a case is part of the work, and sets its Why, For and Asked.
func (w *workload) includes(item *Item) bool {
	listed := item.View
	listed.Asked = w.asked[uuid.MustParse(listed.ID)]

	// A case is listed under the first reason that fits. Admitting a reader comes first, because it is needed whoever
	// holds the case. Waiting comes before the ways of owning it, because there is then nothing to do yet.
	owner := w.ownerOf(item)
	var why view.WorkReason
	switch {
	case w.admits[listed.ID]: // the holder lacks a reader, and the officer may admit one
		why = view.WhyVacant
	case owner == noOwner:
		why = w.whyWithoutOwner(item)
	case w.isWaiting(listed):
		why = view.WhyWaiting
	case owner > 0: // people[0] is the officer, and the others are those for whom they stand in
		why = view.WhySubstitute
	case deref(deref(listed.Assignee).Officer) == "":
		why = view.WhyUnclaimed
	default:
		why = view.WhyHeld
	}

	listed.Why = &why
	if isSubstituting := owner > 0; isSubstituting {
		listed.For = new(w.people[owner])
		listed.ForName = w.names.Officer(w.people[owner])
	}

	// WhyAsked is what remains if no other reason applies. It counts only if an answer or a confirmation is due.
	return why != view.WhyAsked || listed.Asked || listed.Confirms
}

// noOwner is the result of ownerOf for a case that belongs to none of the people.
const noOwner = -1

// ownerOf returns the index in w.people of the first person who has an open case, or has the role to claim it.
func (w *workload) ownerOf(item *Item) int {
	assignee := deref(item.View.Assignee)
	isOpen := item.View.Outcome == nil
	// An officer who asked for an opinion cannot give it, even as a substitute for somebody else.
	if !isOpen || !slices.Contains(w.units, assignee.Unit) || item.isOpinionAskedBy(w.people[0]) {
		return noOwner
	}

	officer := deref(assignee.Officer)
	for i, person := range w.people {
		if officer == person {
			return i
		}
		if officer == "" && !item.isOpinionAskedBy(person) && w.org.HasRole(person, assignee.Unit, assignee.Role) {
			return i
		}
	}
	return noOwner
}

// whyWithoutOwner returns why a case that belongs to none of the people may still be their work. It returns WhyAsked
// if there is no such reason.
func (w *workload) whyWithoutOwner(item *Item) view.WorkReason {
	c := item.View
	assignee := deref(c.Assignee)
	officer := deref(assignee.Officer)
	isOpen := c.Outcome == nil
	awaitsClaim := isOpen && officer == "" && c.WaitsFor == nil && !c.Suspended
	// A case that was returned or assigned automatically is not locked to its officer: the others in the role may take
	// it over. While it waits there is nothing to do, so it then counts only if the officer is away without a
	// substitute.
	isUnlocked := assignee.Returned || assignee.AutoAssigned
	mayNeedTakeOver := isUnlocked && (!w.isWaiting(c) || !w.org.IsCovered(officer, w.now))

	// Whoever leads the unit sees the cases that would otherwise lie unattended: nobody in the unit can claim the case,
	// its officer is away without a substitute, or nobody has claimed it although it is in no state of waiting. The
	// first two also hold for a leader who asked for this opinion, and who may still assign it. IsCovered is true for
	// an unclaimed case. An ended case has no holder, and so no leader; isOpen just spells that out.
	switch {
	case assignee.Vacant && w.leads(assignee.Unit):
		return view.WhyVacant
	case isOpen && !w.org.IsCovered(officer, w.now) && w.leads(assignee.Unit):
		return view.WhyAbsent
	case item.isOpinionAskedBy(w.people[0]): // whoever asked for an opinion cannot give it, even as the unit's head
		return view.WhyAsked
	case awaitsClaim && w.leads(assignee.Unit):
		return view.WhyUnclaimed
	case mayNeedTakeOver && w.hasRole(assignee.Unit, assignee.Role):
		return view.WhyReturned
	default:
		return view.WhyAsked
	}
}

// isWaiting reports whether a case is suspended, or waits for somebody else or for a date that has not come.
func (w *workload) isWaiting(c *view.ListedCase) bool {
	return c.Suspended || (c.WaitsFor != nil && !c.HasReachedDate(w.now))
}

// isOpinionAskedBy reports whether the case is an opinion that a person has asked for, and therefore cannot give.
func (item *Item) isOpinionAskedBy(person string) bool {
	return item.Case.File.IsAsker(person)
}

// endedCaseLifetime is how long after its last entry an ended case can be in a work list. Otherwise the questions that
// nobody answers would fill the list year after year.
const endedCaseLifetime = 90 * 24 * time.Hour

// casesAwaitingAnswer returns, as true, the cases with a leader's question that the officer must answer.
// It adds as false the others whose summary shows a pending correction, because a summary does not say who may confirm
// it. The summaries of the changed cases are out of date, so it reads their journals, and adds none of them as false.
// Of the unchanged cases, it omits the ended ones that last changed more than endedCaseLifetime ago.
func (b *builder) casesAwaitingAnswer(
	ctx context.Context, district string, changed []uuid.UUID,
) (map[uuid.UUID]bool, error) {
	officer := b.query.Mine
	awaiting, err := b.Store.AwaitingAnswer(ctx, district, b.At.Add(-endedCaseLifetime))
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	asked := map[uuid.UUID]bool{}
	for id, parties := range awaiting {
		if slices.Contains(strings.Fields(parties), officer+record.Questioned) {
			asked[id] = true
		} else if strings.HasPrefix(parties, record.AwaitsHead) { // the mark of a pending correction
			asked[id] = false
		}
	}

	// A changed case needs no false entry for a pending correction, because collectWork loads it in any event.
	for page := range slices.Chunk(changed, snapshot.PageSize) {
		keys := store.Keys(district, page)
		if err := b.LoadWithRelatives(ctx, keys); err != nil {
			return nil, err
		}

		for _, key := range keys {
			delete(asked, key.Case)
			mustAnswer, err := b.mustAnswer(ctx, key)
			if err != nil {
				return nil, err
			}
			if mustAnswer {
				asked[key.Case] = true
			}
		}
	}
	return asked, nil
}

// mustAnswer reports whether a case has a leader's question that the officer Query.Mine must answer.
func (b *builder) mustAnswer(ctx context.Context, key store.Key) (bool, error) {
	c, err := b.read.Case(ctx, key)
	if errors.Is(err, store.ErrCorrupt) { // the list reports the case when it loads it
		return false, nil
	}
	if err != nil {
		return false, err
	}

	return slices.Contains(record.QuestionedOfficers(c.History, c.Found), b.query.Mine), nil
}
