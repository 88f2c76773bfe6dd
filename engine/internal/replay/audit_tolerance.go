package replay

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/attribution"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// A summary also rests on the journals of the case's relatives: its requests, and a case that it replaces. This file
// decides when an honest node may have seen them otherwise than the audit does, and what that can change in a summary.

// relative is a case on which the account of the audited one rests, directly or through other relatives.
type relative struct {
	journal.CaseRef
	history *history.History // nil if the journal cannot be read
	// asked is the request as its parent knows it, or nil for a voided case.
	asked *casefile.Child
	// isReplaced reports that the audited case begins with the spans of this one.
	isReplaced bool
	// isForeign reports that it is in another district, or is reached through one. Its entries then renew no summary of
	// the audited case.
	isForeign bool
}

// relativesOf returns the relatives of a history, theirs, and so on.
func relativesOf(h *history.History) (all []relative) {
	for _, ref := range h.Case.Sources() {
		asked := h.Case.Child(ref.Case)
		direct := relative{
			CaseRef:    ref,
			history:    h.Relatives[ref.Case].History,
			asked:      asked,
			isReplaced: asked == nil,
			isForeign:  ref.District != h.Case.District,
		}
		all = append(all, direct)
		if direct.history == nil {
			continue
		}

		for _, indirect := range relativesOf(direct.history) {
			indirect.isReplaced = indirect.isReplaced && direct.isReplaced
			indirect.isForeign = indirect.isForeign || direct.isForeign
			all = append(all, indirect)
		}
	}
	return all
}

// tolerance is a way in which a stored summary may differ from a recount. The zero value allows no difference.
type tolerance struct {
	// blind is what the node did not see.
	blind blindSpot

	// indicators are those whose findings may differ.
	indicators []string
	// forRequest frees the figures that depend on the time of a request. forReplaced frees all, because the spans of a
	// voided case may be in any row.
	forRequest, forReplaced bool

	// isForeign reports that the cause lies in another district, so the verdict must list the case.
	isForeign bool
}

// blindSpot is some other districts whose journals a node did not have. The zero value hides nothing.
type blindSpot struct {
	districts []string
	// areAbsent reports that they were not in the database, as opposed to not answering.
	areAbsent bool
}

// hide links a history again, without its relatives in the blind spot.
func (b blindSpot) hide(h *history.History) error {
	if len(b.districts) == 0 {
		return nil
	}

	seen := *h // Link gives h new relatives, and leaves the map of the old ones as it is
	return history.Link(func(refs []journal.CaseRef) ([]history.Journal, error) {
		journals, err := seen.LoadLinked(refs)
		for i := range journals {
			if slices.Contains(b.districts, refs[i].District) {
				journals[i] = history.Journal{IsAbsent: b.areAbsent}
			}
		}
		return journals, err
	}, h)
}

// tolerances returns the ways in which the relatives of the case can explain a stored summary that differs from a recount.
func (ca *caseAudit) tolerances(got *store.Summary, now time.Time) (all []tolerance, err error) {
	_, past, err := ca.historyAt(got.Seq, now, blindSpot{})
	if err != nil {
		return nil, err
	}

	var changed tolerance
	var others []string
	for _, r := range relativesOf(past) {
		if r.District != ca.c.District && !slices.Contains(others, r.District) {
			others = append(others, r.District)
		}

		mayDiffer, err := ca.mayHaveSeenOtherwise(r, got, now)
		if err != nil {
			return nil, err
		}
		if mayDiffer {
			changed.forRequest = changed.forRequest || !r.isReplaced
			changed.forReplaced = changed.forReplaced || r.isReplaced
			changed.isForeign = changed.isForeign || r.isForeign
		}
	}

	// A case begins with the spans of one that it replaces, so those matter even if it is punctual. Requests shift
	// the blame for lateness, so they excuse different findings only in a case that has missed a limit.
	if changed.forReplaced || (changed.forRequest && past.Case.HasMissedLimit()) {
		changed.indicators = ca.breakdownIndicators()
	}
	if changed.forRequest || changed.forReplaced {
		all = append(all, changed)
	}

	// Even if no relative has changed, the node that wrote the summary may have lacked the journals of other districts.
	for _, blind := range blindSpots(others, isRenewedSoon(got, now)) {
		allowed := changed
		allowed.blind = blind
		allowed.isForeign = true
		all = append(all, allowed)
	}
	return all, nil
}

// blindSpots returns those that a node may have had among some other districts: any one of them, or all. No journal
// says when a district came into the database. One that did not answer has left the summary due for renewal.
func blindSpots(districts []string, isDue bool) (all []blindSpot) {
	groups := slices.Collect(slices.Chunk(districts, 1))
	if len(districts) > 1 {
		groups = append(groups, districts)
	}

	for _, group := range groups {
		all = append(all, blindSpot{districts: group, areAbsent: true})
		if isDue {
			all = append(all, blindSpot{districts: group})
		}
	}
	return all
}

// mayHaveSeenOtherwise reports whether the journal of a relative is missing, or whether its account may have changed
// since a summary was written.
func (ca *caseAudit) mayHaveSeenOtherwise(r relative, got *store.Summary, now time.Time) (bool, error) {
	key, err := record.Key(r.District, r.Case)
	if err != nil { // a forged journal may name something that is no case, which excuses nothing
		return false, nil
	}
	if r.isForeign {
		// Without CountedAt, which an ended case lacks, a summary shows only that it was written after its last entry.
		writtenFrom := cmp.Or(got.CountedAt, got.Changed)
		return r.history == nil || r.hasChangedSince(writtenFrom, now), nil
	}

	// An entry in the same district renews the summary when the cursor passes it.
	isOpened := false
	for rec, err := range ca.Journal(key) {
		if err != nil {
			return false, ca.attribute(err, r.Case, 0)
		}
		if rec.Position > ca.summarised.Log {
			return true, nil
		}
		isOpened = true
	}
	// In a copy that was made while others wrote, a summary may know a request that the copy does not reach.
	return !isOpened, nil
}

// hasChangedSince reports whether a relative that has a history may have had another account at an instant.
func (r *relative) hasChangedSince(at, now time.Time) bool {
	// An entry is dated before it is stored, and by the clock of another node.
	seenUntil := at.Add(-ClockTolerance)
	// A new calendar in the relative's district can change its account, even if its journal has no new entry.
	if r.history.ConfigLog.CalendarAt(seenUntil) != r.history.ConfigLog.CalendarAt(now) {
		return true
	}

	// The parent has recorded the end of this request, so the request's entries up to that end were stored by then,
	// however recent they are. Only later ones can be new.
	if r.asked != nil && !r.asked.Open() {
		if !r.history.Case.Ended() { // as when it was reopened, or a restore has lost its answer
			return true
		}
		seenUntil = calendar.Later(seenUntil, r.asked.EndedAt)
	}

	// Rulings are heeded only in a replaced case, with whose spans the audited one begins. A request in another
	// district passes on only its total excess, which no ruling changes.
	heedsRulings := r.isReplaced
	return slices.ContainsFunc(r.history.Entries, func(e history.Entry) bool {
		return e.At.After(seenUntil) && (heedsRulings || e.Kind != journal.Ruled)
	})
}

// breakdownDetectors are the detectors whose findings depend on the time of a case's relatives. "idle" does because a
// finding of "overdue" absorbs it.
var breakdownDetectors = []string{"overdue", "idle", "missing-apology"}

// breakdownIndicators returns the ids of the district's indicators, past and present, that use one of breakdownDetectors.
func (ca *caseAudit) breakdownIndicators() (ids []string) {
	for _, rec := range ca.records {
		if rec.Kind != configlog.IndicatorSetKind {
			continue
		}
		for _, indicator := range ca.state.IndicatorSet(rec.Position).Data().Indicators {
			if slices.Contains(breakdownDetectors, indicator.Detector) {
				ids = append(ids, indicator.ID)
			}
		}
	}
	return ids
}

// withoutFindings returns a stored summary without the findings that may differ, to compare it with a recount that
// lacks them too. Such findings may await anybody's answer, but cannot release those who owe one for another reason.
func (l *tolerance) withoutFindings(got store.Summary, want *store.Summary) store.Summary {
	found := strings.Fields(got.Found)
	others := slices.DeleteFunc(slices.Clone(found), func(id string) bool { return slices.Contains(l.indicators, id) })
	if len(others) == len(found) {
		return got
	}
	got.Found = strings.Join(others, " ")

	awaited := strings.Fields(got.AwaitsAnswerFrom)
	isReleased := func(party string) bool { return !slices.Contains(awaited, party) }
	if !slices.ContainsFunc(strings.Fields(want.AwaitsAnswerFrom), isReleased) {
		got.AwaitsAnswerFrom = want.AwaitsAnswerFrom
	}
	return got
}

// admitsFigures reports whether the figures of a stored summary agree with those that were recounted from past.
func (l *tolerance) admitsFigures(got, want store.Summary, past *history.History) bool {
	if l.forReplaced {
		return true
	}
	if l.forRequest {
		a := attribution.Of(past)
		got = withoutRequests(got, a)
		want = withoutRequests(want, a)
	}
	return difference(got, want).IsZero()
}

// withoutRequests returns a summary without the figures that depend on the requests of an account: the steps that they
// affect, and the division of a late case into shares.
func withoutRequests(summary store.Summary, a *attribution.Breakdown) store.Summary {
	figures, err := summary.Figures.List()
	if err != nil {
		return summary // malformed figures equal no others
	}

	affected := a.StepsAffectedByRequests()
	figures = slices.DeleteFunc(figures, func(f store.Figure) bool { return slices.Contains(affected, f.Step) })
	for i := range figures {
		// The line without a step or a party is that of the case as a whole. If the case is late, Over and Excused
		// there are shares of the blame, which the requests can shift. In a punctual case they are 0 regardless.
		isLineOfCase := figures[i].Step == "" && figures[i].Party == ""
		if isLineOfCase && a.IsLate() {
			figures[i].Over = 0
			figures[i].Excused = 0
		}
	}

	summary.Figures = store.FiguresOf(figures)
	// record.SetFigures gives no month or date to a summary without figures. One whose figures have all been removed
	// here must compare equal to such a summary.
	if summary.Figures == "" {
		summary.CountsIn = ""
		summary.CountedAt = time.Time{}
	}
	return summary
}
