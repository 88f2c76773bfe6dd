package listing

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// collectWork gathers a district's candidate cases for the worklist of the officer named by Query.Mine. Most cases are
// read page by page from their summaries. Three kinds are loaded at once, because their summaries cannot tell whose
// work they are:
//
//   - cases whose summaries are out of date;
//   - cases in which the officer may have to explain, confirm a correction or decide a dispute, whoever has the case;
//   - open confidential cases.
func (b *builder) collectWork(ctx context.Context, district string) error {
	described, err := b.District(ctx, district)
	if err != nil {
		return err
	}
	if err := b.ProjectDistrict(ctx, district); err != nil {
		return err
	}
	work := newWorkload(described, b.query.Mine, b.At)
	work.receives, err = b.receivedProcedures(ctx, work.org, work.people...)
	if err != nil {
		return err
	}

	changed, err := b.Node.Summaries.Unsummarised(ctx, district)
	if err != nil {
		return errmap.Wrap(err)
	}
	work.asked, err = b.casesAwaitingAnswer(ctx, work, district, changed)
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
	if err := b.findDisputes(ctx, work, district); err != nil {
		return err
	}
	if b.worklist != nil {
		err := b.addLogToWorklist(ctx, described, work, upFront)
		b.keepLoadedWork(work, district)
		return err
	}
	b.keepLoadedWork(work, district)

	units := work.units
	if len(work.receives) > 0 {
		units = []string{""} // a result to hand over can be in any unit
	}
	// The streams skip the cases that were loaded up front, which would otherwise be listed twice.
	for _, unit := range units {
		stream := b.addStream(district, upFront)
		stream.Unit = unit
		stream.Status = store.Open
		stream.workload = work
	}
	return nil
}

// findDisputes fills in work.decides for the cases of district in b.loaded.
func (b *builder) findDisputes(ctx context.Context, work *workload, district string) error {
	if !slices.ContainsFunc(work.people, work.org.HeadsAnyUnit) {
		return nil
	}
	for _, item := range b.loaded {
		own := item.Case
		if item.log != district || own.File.Ended() || !own.File.MayPingPong() {
			continue
		}
		if err := b.read.AddJournal(ctx, own); err != nil {
			return err
		}
		work.decides[own.File.ID] = slices.Contains(own.Deciders(), b.query.Mine)
	}
	return nil
}

// keepLoadedWork filters b.loaded, and removes the given district's cases unless they belong on the officer's worklist.
//
// Three tasks can put a case on the worklist whoever its assignee is: confirming a correction, reviewing an explanation,
// and granting somebody access to a confidential case. keepLoadedWork first records which the officer has in each case.
func (b *builder) keepLoadedWork(work *workload, district string) {
	for _, item := range b.loaded {
		own := item.Case
		item.View.Confirms = work.confirms(own)
		item.View.Reviews = !slices.Contains(b.Config.DisabledBuiltins, journal.EventAcceptAnswer) &&
			decider.AwaitsReviewBy(own.Machine, own.ConfigLog.Timeline, own.File, b.query.Mine, b.At)
		lacksReader := presenter.Deref(item.View.Assignee).LacksReader
		work.admits[own.File.ID] = lacksReader &&
			decider.MayAdmit(own.Machine, own.ConfigLog.Timeline, own.File, b.query.Mine, b.At)
	}

	b.loaded = slices.DeleteFunc(b.loaded, func(item Item) bool {
		return item.log == district && !work.includes(&item)
	})
}

// addOpenConfidential adds a district's open confidential cases to the set of cases to load for an officer's worklist.
// Such a case may be stuck until that officer grants somebody access to it. Whether it is stuck depends on the current
// staff, so it cannot be seen from the case's stored summary.
func (b *builder) addOpenConfidential(ctx context.Context, district *presenter.District, ids map[uuid.UUID]bool) error {
	names, err := b.rights.ConfidentialProcedures(ctx, district.ConfigLog.District)
	if err != nil {
		return err
	}

	for _, name := range names {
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

// workload decides which cases of a district belong on one officer's worklist, and why.
type workload struct {
	org    *organisation.View
	names  *presenter.Names
	now    time.Time
	people []string // the officer, followed by the colleagues for whom the officer is substituting
	units  []string // the units in which any of the people works or is in charge
	// receives lists the procedures whose cases any of the people may open, and so serves at the front desk.
	receives []string
	// admits is a set of case ids. It holds the confidential cases that are stuck until somebody is given access, if
	// the officer may grant that access.
	admits map[string]bool
	// decides is a set of case ids. It holds the cases in which the officer must decide between disputing units.
	decides map[string]bool
	asked   map[uuid.UUID]bool // cases that may need a response; true if the officer owes an explanation
}

// newWorkload returns a workload, which decides which cases of a district belong on the officer's worklist at the given
// time. The result is not ready for use until collectWork has filled in [workload.asked] and [workload.receives], and
// keepLoadedWork has filled in [workload.admits].
func newWorkload(district *presenter.District, officer string, now time.Time) *workload {
	org := district.Organisation()
	w := &workload{
		org:    org,
		names:  district.Names,
		now:    now,
		people: append([]string{officer}, org.StandsInFor(officer, now)...),
		admits: map[string]bool{},

		decides: map[string]bool{},
	}

	for _, unit := range org.Units() {
		hasPost := func(person string) bool { return unit.Head == person || unit.ListsOfficer(person) }
		if w.leads(unit.ID) || slices.ContainsFunc(w.people, hasPost) {
			w.units = append(w.units, unit.ID)
		}
	}
	return w
}

// mayConcern reports whether an open case is in one of the officer's units, or is of a procedure that the officer
// serves at the front desk.
func (w *workload) mayConcern(summary *store.Summary) bool {
	return slices.Contains(w.units, summary.Unit) || slices.Contains(w.receives, summary.Procedure)
}

// mayInclude is a cheap test of whether a case may belong on the officer's worklist, judging only by its summary. A
// true result must be confirmed with [workload.includes].
func (w *workload) mayInclude(summary *store.Summary) bool {
	if slices.Contains(w.receives, summary.Procedure) {
		row, isTrusted := record.WorklistRowOf(summary)
		if !isTrusted || view.Queue(row.Queue) == view.QueueResults {
			return true
		}
	}
	if !slices.Contains(w.units, summary.Unit) {
		return false
	}

	isUnclaimed := summary.Officer == ""
	if isUnclaimed || slices.Contains(w.people, summary.Officer) || !w.org.IsCovered(summary.Officer, w.now) {
		return true
	}

	// The case is assigned to a colleague. Others in the unit may take it over unless it is locked to that colleague,
	// which is checked later.
	unit := w.org.Unit(summary.Unit)
	return unit != nil && slices.ContainsFunc(w.people, unit.ListsOfficer)
}

// hasRole reports whether the officer, or anybody for whom the officer is substituting, has the role in the unit.
func (w *workload) hasRole(unit, role string) bool {
	return slices.ContainsFunc(w.people, func(p string) bool { return w.org.HasRole(p, unit, role) })
}

// leads reports whether the officer, or anybody for whom the officer is substituting, is in charge of assigning the
// unit's cases.
func (w *workload) leads(unit string) bool {
	return slices.ContainsFunc(w.people, func(p string) bool { return w.org.IsInCharge(p, unit, w.now) })
}

// mayReview reports whether party, an element of Summary.AwaitsAnswerFrom, marks an explanation that the officer may
// have to review, personally or as a substitute.
func (w *workload) mayReview(party string) bool {
	unit, awaitsReview := strings.CutSuffix(party, record.AwaitsReview)
	return awaitsReview && slices.ContainsFunc(w.people, func(p string) bool { return w.org.Oversees(p, unit) })
}

// confirms reports whether a correction to the case is waiting for the officer to confirm it, either personally or as a
// substitute.
func (w *workload) confirms(c *presenter.Case) bool {
	heads := decider.Confirmers(c.Machine, c.ConfigLog.Timeline, c.File, w.now)
	return slices.ContainsFunc(w.people, func(p string) bool { return slices.Contains(heads, p) })
}

// includes reports whether a case belongs on the officer's worklist. It also sets these fields of item.View:
//
//   - Why: the reason that the case is listed.
//   - For: the colleague for whom the officer is substituting, if any.
//   - Asked: whether the officer owes an explanation of a problem detected in the case.
func (w *workload) includes(item *Item) bool {
	listed := item.View
	listed.Asked = w.asked[uuid.MustParse(listed.ID)]

	// Use the first reason that fits. Check first whether the officer needs to grant access to the case, because that
	// applies whoever the assignee is. Check for a waiting case early too, because it needs no work yet.
	owner := w.ownerOf(item)
	var why view.WorkReason
	switch {
	case w.admits[listed.ID]: // the confidential case is stuck until somebody gets access, which the officer may grant
		why = view.WhyVacant
	case owner == noOwner:
		why = w.whyWithoutOwner(item)
	case w.isWaiting(listed):
		why = view.WhyWaiting
	case owner > 0: // people[0] is the officer; the rest are those for whom the officer is substituting
		why = view.WhySubstitute
	case presenter.Deref(presenter.Deref(listed.Assignee).Officer) == "":
		why = view.WhyUnclaimed
	default:
		why = view.WhyHeld
	}

	// A reminder about a loop concerns only the heads to whom it was sent, whoever has the case.
	listed.Prompts = slices.DeleteFunc(listed.Prompts, func(p view.Prompt) bool {
		isRecipient := func(person string) bool { return slices.Contains(p.Heads, person) }
		return len(p.Heads) > 0 && !slices.ContainsFunc(w.people, isRecipient)
	})
	isReminded := slices.ContainsFunc(listed.Prompts, func(p view.Prompt) bool { return len(p.Heads) > 0 })
	switch isOthersWork := why == view.WhyAsked || why == view.WhyReturned; {
	case isOthersWork && isReminded:
		why = view.WhyReminded
	case isOthersWork && w.decides[listed.ID]:
		why = view.WhyDisputed
	}

	listed.Why = &why
	if isSubstituting := owner > 0; isSubstituting {
		listed.For = new(w.people[owner])
		listed.ForName = w.names.Label(w.people[owner])
	}

	// WhyAsked is the fallback if no other reason applies. It counts only if the officer owes an explanation, a
	// confirmation or a review.
	return why != view.WhyAsked || listed.Asked || listed.Confirms || listed.Reviews
}

// noOwner is the result of ownerOf for a case that none of workload.people holds or may claim.
const noOwner = -1

// ownerOf finds out who should work on a case in an officer's worklist. The candidates are w.people: that officer,
// followed by the colleagues for whom they are substituting. A person qualifies if they hold the case, or if it is
// unclaimed and they have the role to claim it.
//
// ownerOf returns the index of the first such person. It returns noOwner if there is none, or if the case has ended.
func (w *workload) ownerOf(item *Item) int {
	assignee := presenter.Deref(item.View.Assignee)
	isOpen := item.View.Outcome == ""
	// The case may be a request for an opinion. The officer who made the request may not answer it, even as a
	// substitute for somebody else.
	if !isOpen || !slices.Contains(w.units, assignee.Unit) || item.isOpinionAskedBy(w.people[0]) {
		return noOwner
	}

	officer := presenter.Deref(assignee.Officer)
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

// whyWithoutOwner returns the reason to show a case on an officer's worklist although the officer neither holds it nor
// may claim it. For example, a unit's head sees the cases of an officer who is on leave.
//
// If no such reason applies, it returns WhyAsked. workload.includes then lists the case only if the officer must give
// an explanation or confirm a correction.
func (w *workload) whyWithoutOwner(item *Item) view.WorkReason {
	c := item.View
	assignee := presenter.Deref(c.Assignee)
	officer := presenter.Deref(assignee.Officer)
	isOpen := c.Outcome == ""
	awaitsClaim := isOpen && officer == "" && c.WaitsFor == "" && !c.Suspended
	// A case that was returned or assigned automatically is not locked to its officer, so colleagues with the role may
	// take it over. A waiting case needs no work, so list it only if its officer is away without a substitute.
	isUnlocked := assignee.Returned || assignee.AutoAssigned
	mayNeedTakeOver := isUnlocked && (!w.isWaiting(c) || !w.org.IsCovered(officer, w.now))

	// The head of the unit sees a case that is unattended for one of these reasons:
	//
	//   - nobody in the unit can claim the case;
	//   - its officer is away without a substitute;
	//   - nobody has claimed the case, and it is not waiting.
	//
	// If the case is the head's own request for an opinion, the head may assign it but not answer it. Only the first
	// two reasons then apply.
	switch {
	case assignee.Vacant && w.leads(assignee.Unit):
		return view.WhyVacant
	case isOpen && !w.org.IsCovered(officer, w.now) && w.leads(assignee.Unit):
		return view.WhyAbsent
	case item.isOpinionAskedBy(w.people[0]): // the worklist's officer (people[0]) may not answer their own request
		return view.WhyAsked
	case awaitsClaim && w.leads(assignee.Unit):
		return view.WhyUnclaimed
	case mayNeedTakeOver && w.hasRole(assignee.Unit, assignee.Role):
		return view.WhyReturned
	case c.Queue == view.QueueResults && c.WaitsFor == "" && slices.Contains(w.receives, c.Procedure):
		return view.WhyWaiting // the desk may hand the signed result over, although the stamp is somebody else's step
	default:
		return view.WhyAsked
	}
}

// isWaiting reports whether c needs no work at present, because it is suspended, or is waiting for somebody else or for
// a future date.
func (w *workload) isWaiting(c *view.ListedCase) bool {
	return c.Suspended || (c.WaitsFor != "" && !c.HasReachedDate(w.now))
}

// isOpinionAskedBy reports whether the case is a request for an opinion, and the given person is one of those who asked
// for it. Nobody may answer their own request.
func (item *Item) isOpinionAskedBy(person string) bool {
	return item.Case.File.IsAsker(person)
}

// endedCaseLifetime is how long an ended case can stay on a worklist after its last entry. Without this limit, requests
// for explanations that nobody answers would accumulate year after year.
const endedCaseLifetime = 90 * 24 * time.Hour

// casesAwaitingAnswer finds the cases of a district that may need a response from the officer named by Query.Mine. Each
// such case maps to:
//
//   - true if a head has asked the officer for an explanation;
//   - false if it only awaits a head; see [record.AwaitsHead] and [record.AwaitsReview].
//
// It uses the store's index, and omits ended cases that last changed more than endedCaseLifetime ago. changed lists the
// cases for which the index is out of date. Such a case is included only if its journal shows that the officer owes an
// explanation.
func (b *builder) casesAwaitingAnswer(
	ctx context.Context, work *workload, district string, changed []uuid.UUID,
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
		} else if strings.HasPrefix(parties, record.AwaitsHead) || slices.ContainsFunc(strings.Fields(parties), work.mayReview) {
			asked[id] = false
		}
	}

	// Read the journals of the changed cases. Their pending corrections need not be recorded here, because collectWork
	// loads every changed case anyway, and checks it for corrections.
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

// mustAnswer reports whether a head has asked the officer named by Query.Mine to explain something in the case, and is
// still waiting for the answer.
func (b *builder) mustAnswer(ctx context.Context, key store.Key) (bool, error) {
	c, err := b.read.Case(ctx, key)
	if errors.Is(err, store.ErrCorrupt) { // the list reports the damaged case later, when it loads the case
		return false, nil
	}
	if err != nil {
		return false, err
	}

	isMine := func(request casefile.Prompt) bool { return request.Officer == b.query.Mine }
	return slices.ContainsFunc(finding.OpenRequests(c.History, c.Found), isMine), nil
}
