package attribution

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// recorder divides the time of a case by its entries, after all corrections. Its spans have no ruling and no Time yet.
type recorder struct {
	spans    []Span
	visits   []*StateVisit
	requests []*Request
	rulings  []ruling
	// lacksReplaced reports that the journal of a replaced case could not be read.
	lacksReplaced bool
	// reissues counts the results that have been withdrawn so far.
	reissues int

	// history is the one being recorded, and ownVisits are its visits.
	history   *history.History
	ownVisits map[visitKey]*StateVisit
}

// record adds the time of a case, after that of the cases that it replaces.
func (r *recorder) record(h *history.History) {
	if !h.Case.Predecessor.ReceivedAt.IsZero() { // it replaces a voided case, and counts from that one's receipt
		r.recordReplaced(h)
	}

	r.history = h
	r.ownVisits = map[visitKey]*StateVisit{}
	for _, e := range h.Rulings {
		r.rulings = append(r.rulings, ruling{entry: e, terms: *e.Ruling, district: h.DistrictAt(e.At)})
	}

	var now, endOfGaps time.Time
	var previous int64
	for i := range h.Entries {
		e := &h.Entries[i]
		if e.Kind == journal.Flagged { // it must begin no span, or a finding could cite it
			continue
		}
		gap := r.gapOf(e)

		// An entry may take effect inside a gap, as an automatic move does after documents that were entered late. The
		// next holder still could not work before the gap had ended.
		endOfGaps = calendar.Later(endOfGaps, gap.To)
		at := calendar.Later(whole(e.EffectiveAt()), endOfGaps)
		r.addPeriod(e.Machine, e.Before, previous, now, calendar.Later(now, at))
		now = calendar.Later(now, at)

		// These entries change where the case is or what it waits for. If one takes effect before earlier entries, what
		// was recorded after that instant no longer holds. Of a parent's changes, only those that suspend or resume the
		// case are among them; the others have the kind RequestChanged.
		pausesWithParent := e.IsFromParent() && e.Kind != journal.RequestChanged
		if e.Kind.ChangesState() || e.Kind == journal.Supplied || pausesWithParent {
			r.cut(at)
			now = at
		}
		// The time that a parent grants to an overdue step is a visit of its own. Otherwise the extension would take
		// the excess off those who were late. One that is delivered late must not cut off the steps made meanwhile.
		if from := calendar.Later(at, whole(e.Before.StepTimer.Started)); r.extendsOverdueStep(e, from) {
			r.cut(from)
			now = from
			r.splitVisit(e, from)
		}
		r.addGap(e, gap)
		r.note(e)
		previous = e.Seq
	}
	r.addPeriod(h.Machine, h.Case, previous, now, calendar.Later(now, whole(h.Until)))
}

// note records what an entry does besides dividing the time: it may end or extend a visit, find it overdue, pass the
// case on, withdraw the result, make requests, or rename the steps.
func (r *recorder) note(e *history.Entry) {
	switch {
	case !e.Before.Started() || e.Before.Ended(): // the case was in no visit
	case e.Kind.ChangesState():
		r.visitOf(e.Machine, e.Before).End = e
	case e.IsOverdue() && e.Deadline.Timer == sla.StepTimer:
		visit := r.visitOf(e.Machine, e.Before)
		visit.Expiries = append(visit.Expiries, e.Seq)
	case passesOn(e):
		r.markPassedOn(r.visitOf(e.Machine, e.Before))
	case slices.ContainsFunc(e.TimerChanges, func(change sla.Change) bool { return change.Kind == sla.Extend }):
		visit := r.visitOf(e.Machine, e.Before)
		visit.extensions = append(visit.extensions, extension{at: e.EffectiveAt(), allowedBefore: visit.allowed})
	}

	if e.Reissues {
		r.reissues++
	}
	for i := range e.ChildRequests {
		r.addRequest(e, &e.ChildRequests[i])
	}

	// One step has one name throughout, so that its visits add up.
	if e.Migration != nil {
		for _, visit := range r.visits {
			visit.Step = e.Migration.States.Rename(visit.Step)
		}
	}
}

// passesOn reports whether the holder chose to leave the step to somebody else. That is not so if a head or a
// reorganisation took the case from them.
func passesOn(e *history.Entry) bool {
	switch e.Kind {
	case journal.Forwarded:
		return e.Route != history.Relieved
	case journal.Released, journal.Assigned:
		return e.Actor == e.Before.Assignee.Officer && e.Actor != e.Assignee.Officer
	}
	return false
}

// markPassedOn marks the spans that the step of a visit has had so far in its row. Other steps may share that row.
func (r *recorder) markPassedOn(visit *StateVisit) {
	row := keyOf(&Span{Visit: visit}, 0)
	for i := range r.spans {
		if span := &r.spans[i]; span.Step() == visit.Step && keyOf(span, 0) == row {
			span.isPassedOn = true
		}
	}
}

// addPeriod adds the spans of a period in which the case stood as c, after the entry seq.
func (r *recorder) addPeriod(m *procedure.Machine, c *casefile.Case, seq int64, from, to time.Time) {
	if !c.Started() || c.Ended() {
		return
	}

	span := Span{From: from, To: to, Entry: seq, Visit: r.visitOf(m, c), Assignee: c.Assignee, Wait: string(c.Awaited())}
	if c.Suspended() {
		span.Wait = journal.WaitSuspended
	}

	for _, period := range r.byChosenOffices(span, c) {
		for _, part := range r.byStaff(period, c) {
			part.Unruled = r.attribute(&part, m, c)
			if part.Wait == "" { // even a working step waits for a chosen office that is late
				part.Unruled = r.attributeWait(&part.Span, part.Unruled)
			}
			r.spans = append(r.spans, part.Span)
		}
	}
}

// cut removes the time after an instant.
func (r *recorder) cut(at time.Time) {
	n := len(r.spans)
	for n > 0 && r.spans[n-1].From.After(at) {
		n--
	}
	r.spans = r.spans[:n]

	if n > 0 {
		r.spans[n-1].To = calendar.Earliest(r.spans[n-1].To, at)
	}
}

// gapOf returns the time that an entry accounts for in hindsight. Its bounds are zero if there is none.
func (r *recorder) gapOf(e *history.Entry) Span {
	// A corrected time counts as if it had been stated in the first place.
	if came := r.history.CorrectedSupply(e); !came.IsZero() {
		return Span{From: whole(came), To: whole(e.At), Entry: e.Seq, Correction: journal.Moved, Assignee: e.Before.Assignee}
	}
	if e.Kind == journal.ReceivedEarlier && !slices.Contains(r.history.StatedReceipts(), e) {
		return Span{}
	}

	// Documents that were entered late end the wait from when they came, whether or not a move takes the case on.
	if e.Kind == journal.Supplied && e.EffectiveAt().Before(e.At) {
		came, entered := whole(e.Effective), whole(e.At)
		return Span{From: came, To: entered, Entry: e.Seq, Correction: journal.Moved, Assignee: e.Before.Assignee}
	}
	return Span{From: whole(e.Gap.From), To: whole(e.Gap.To), Entry: e.Seq, Correction: e.Kind, Assignee: e.Gap.Assignee}
}

// addGap adds the gap of an entry, if it has one. That of a reopening or a move replaces whatever the journal showed
// then. That of a staying move is left to the Supplied entry that follows it.
func (r *recorder) addGap(e *history.Entry, gap Span) {
	if gap.To.IsZero() {
		return
	}

	switch gap.Correction {
	case journal.ReceivedEarlier:
		r.addEarlierReceipt(gap)
	case journal.Reopened:
		r.cut(gap.From)
		r.addTimeEnded(e, gap)
	case journal.Moved:
		r.cut(gap.From)
		gap.Unruled = r.unrecordedBy(e.Actor, &gap)
		r.spans = append(r.spans, gap)
	}
}

// addEarlierReceipt puts the time from a receipt on paper before all other spans.
func (r *recorder) addEarlierReceipt(gap Span) {
	// A replaced case, or another stated receipt, may account for some of that time already.
	if len(r.spans) > 0 {
		gap.To = r.spans[0].From
	}
	if !gap.To.After(gap.From) {
		return
	}

	opener := r.history.Entries[0].Actor
	gap.Unruled = r.unrecordedBy(opener, &gap)
	if gap.Unruled.Reason != Unrecorded { // the journal names no unit only for a backlog
		gap.Unruled = Cause{Reason: Backlog, Party: Party{Kind: BacklogParty}}
	}
	r.spans = slices.Insert(r.spans, 0, gap)
}

// addTimeEnded adds the time between a false ending and the reopening.
func (r *recorder) addTimeEnded(reopening *history.Entry, gap Span) {
	h := r.history

	// In two cases a wait has simply gone on. If the case had acted on a request's false ending, that mistake is in the
	// request's account. And a hand-over cut no work short; its time is in the account only if a reissue follows.
	if reopening.IsReturnToWait() || h.UndoesHandOver(reopening) {
		machine, waiting := h.After(reopening)
		r.addPeriod(machine, waiting, reopening.Seq, gap.From, gap.To)
		return
	}

	// No unit has made a mistake if the applicant, a timeout or the parent ended the case. But an office whose silence
	// ended a request has caused the gap, and could otherwise undo its lateness by having the request reopened.
	gap.Wait = reopening.Gap.Wait
	gap.Unruled = Cause{Reason: Waiting}
	staysSuspended := gap.Wait == journal.WaitSuspended && reopening.Rules > journal.FirstRulesEdition
	if gap.Wait != journal.WaitParent && !staysSuspended { // WaitParent marks a gap that the parent's end has caused
		if ending := &h.Entries[reopening.TakesBack-1]; ending.ByOfficer() || r.isLateSilence(ending) {
			gap.Unruled = r.unrecordedBy(ending.Actor, &gap)
		}
	}
	r.spans = append(r.spans, gap)
}

// isLateSilence reports whether an entry ended a request because its office had not answered in time. That is not so if
// a closure has since given the office more time.
func (r *recorder) isLateSilence(ending *history.Entry) bool {
	c := ending.Before
	if ending.Actor != journal.Engine || c.Parent.Case == "" || c.Wait != "" {
		return false
	}

	limit := c.ResultTimer()
	return limit != nil && r.history.WasLateAt(limit, ending.EffectiveAt())
}

// unrecordedBy attributes a gap to the unit of its holder or, if the actor who caused it sits at the desk of another
// district, to that district. A gap with neither is nobody's.
func (r *recorder) unrecordedBy(actor string, gap *Span) Cause {
	if district, _, isOtherDesk := strings.Cut(actor, ":"); isOtherDesk {
		return Cause{Reason: Unrecorded, Party: Party{Kind: UnitParty, District: district}}
	}
	if gap.Assignee.Unit == "" {
		return Cause{Reason: Waiting}
	}
	return Cause{Reason: Unrecorded, Party: r.unit(gap.Assignee.Unit, gap.To)}
}

// unit returns a unit as a party, in the district whose units handled the case at an instant.
func (r *recorder) unit(id string, at time.Time) Party {
	return Party{Kind: UnitParty, District: r.history.DistrictAt(at), Unit: id}
}

// recordReplaced adds the time of the voided case that a case replaces, up to the opening of the replacement.
func (r *recorder) recordReplaced(replacement *history.History) {
	c := replacement.Case
	voidedAt := whole(c.Predecessor.Ended)

	voided := replacement.Relatives[c.Follows].History
	// The voided case has no history if its journal cannot be read, or was not linked. Whose time it was cannot be told
	// then, so it is nobody's.
	if voided == nil {
		r.lacksReplaced = true
		unknown := Span{From: whole(c.Predecessor.ReceivedAt), To: whole(c.Opened), Entry: 1, Correction: journal.Voided}
		unknown.Unruled = Cause{Reason: Waiting}
		r.spans = append(r.spans, unknown)
		return
	}

	r.record(voided)
	r.cut(voidedAt)
	r.addCancelledRefusal(voided, c)
	// Entry must be one of the replacement's journal, so its opening stands for all entries of the voided case.
	for i := range r.spans {
		r.spans[i].Entry = 1
		r.spans[i].IsReplaced = true
	}

	// The right to these rulings was checked against the voided case alone, so they must not reach the time after it.
	for i := range r.rulings {
		terms := &r.rulings[i].terms
		terms.To = calendar.Earliest(terms.To, voidedAt)
	}

	asker := c.Predecessor.EndedBy
	gap := Span{From: voidedAt, To: whole(c.Opened), Entry: 1, Correction: journal.Voided}
	gap.Assignee.Unit = voided.UnitOfOfficer(asker, c.Predecessor.Ended, c.Predecessor.Unit)
	gap.Unruled = r.unrecordedBy(asker, &gap)
	r.spans = append(r.spans, gap)
}

// addCancelledRefusal charges the time between a refusal and the void that cancels it, like that after any mistaken
// ending. The timer that the refusal stopped runs on in the replacement.
func (r *recorder) addCancelledRefusal(voided *history.History, replacement *casefile.Case) {
	voidedAt := replacement.Predecessor.Ended
	refusal := voided.Refusal()
	if refusal == nil || voided.Resolved.IsZero() || !voided.Resolved.Before(voidedAt) {
		return
	}

	gap := Span{From: whole(voided.Resolved), To: whole(voidedAt), Correction: journal.Reopened}
	gap.Assignee = refusal.Before.Assignee
	gap.Unruled = r.unrecordedBy(refusal.Actor, &gap)
	r.cut(gap.From)
	r.spans = append(r.spans, gap)
}
