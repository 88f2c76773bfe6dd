package replay

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// A case's summary depends on the journals of its relatives, which are its child cases and any voided case that it
// replaces. The server that wrote the summary may have seen those journals in an earlier state, or not at all. This
// file decides when that is plausible, and which differences in the summary the audit then accepts.

// A relative is a case whose journal affects the time breakdown of the audited case. It is a child case, a voided case
// that the audited case replaces, or in turn a relative of such a case.
type relative struct {
	journal.CaseRef
	history *history.History // nil if the journal cannot be read
	// asked is the parent's record of this child case. It is nil if the relative is a replaced case.
	asked *casefile.Child
	// isReplaced is true if the audited case replaces this case, directly or through other replacements. The audited
	// case's time breakdown then begins with this case's time.
	isReplaced bool
	// isForeign is true if the case is in another district, or is related through a case in another district. A new
	// entry in such a case does not cause the audited case's summary to be recomputed.
	isForeign bool
}

// relativesOf returns all cases whose journals affect the statistics of h. These are its child cases and any voided
// case that it replaces, and recursively the same for each of those cases. h must already be linked by [history.Link].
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

// A tolerance says how a stored case summary may differ from the summary that the audit recomputes. Differences can be
// legitimate if a related case has changed, or was unreadable when the summary was written. The zero value allows no
// difference.
type tolerance struct {
	// blind lists the districts to leave out when recomputing the summary.
	blind blindSpot

	// indicators lists the IDs of the indicators whose findings may differ.
	indicators []string
	// forRequest allows differences in the statistics that depend on child cases. forReplaced allows differences in all
	// statistics, because time inherited from a replaced case can count towards any step.
	forRequest, forReplaced bool

	// isForeign is true if the differences are caused by another district's cases. The audit report then lists the
	// audited case as unconfirmed.
	isForeign bool
}

// A blindSpot lists other districts whose journals a server may have been unable to read when it wrote a case's
// summary. The audit leaves out the same districts to reproduce that summary. The zero value leaves out nothing.
type blindSpot struct {
	districts []string
	// areAbsent is true if the districts were not in the database, and false if reading them failed.
	areAbsent bool
}

// hide modifies h as if its related cases in b.districts could not be read. The related cases are child cases and
// replaced cases, which must already have been loaded by [history.Link].
func (b blindSpot) hide(h *history.History) error {
	if len(b.districts) == 0 {
		return nil
	}

	seen := *h // a shallow copy is enough, because Link gives h a new map of relatives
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

// tolerances looks for innocent reasons why a case's stored summary differs from the one that the audit has recomputed.
// A summary depends on related cases, such as child cases. One of them may have changed since the summary was written,
// or may have been unreadable then.
//
// Each result says which differences one such reason would excuse. The caller tries them in turn.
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

	// If this case replaces an earlier one, it inherits the time already used. A change to the earlier case can
	// therefore affect the findings even if this case is on time. Child cases only shift the blame for lateness, so
	// they matter only if this case has missed a time limit.
	if changed.forReplaced || (changed.forRequest && past.Case.HasMissedLimit()) {
		changed.indicators = ca.breakdownIndicators()
	}
	if changed.forRequest || changed.forReplaced {
		all = append(all, changed)
	}

	// Even if no relative has changed, the server that wrote the summary may have been unable to read other districts.
	for _, blind := range blindSpots(others, isRenewedSoon(got, now)) {
		allowed := changed
		allowed.blind = blind
		allowed.isForeign = true
		all = append(all, allowed)
	}
	return all, nil
}

// blindSpots lists the ways in which a server may have been unable to read other districts when it wrote a case's
// summary. The audit tries each in turn, to see whether it explains an unexpected summary.
//
// For each district alone, and then for all of them together, it lists up to two causes:
//
//   - The districts were not yet in the database. This is always listed, because no journal records when a district was
//     added.
//   - Reading them failed. A failure makes the engine schedule an early refresh of the summary, so this is listed only
//     if a refresh is due soon (isDue).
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

// mayHaveSeenOtherwise reports whether a related case, such as a child, may have looked different when the audited
// case's stored summary was written. That would explain why the summary differs from the recomputed one. The result is
// true if the related case may have changed since then, or if the audit lacks its journal.
func (ca *caseAudit) mayHaveSeenOtherwise(r relative, got *store.Summary, now time.Time) (bool, error) {
	key, err := record.Key(r.District, r.Case)
	if err != nil { // a forged journal may name an invalid case, which must not excuse a difference
		return false, nil
	}
	if r.isForeign {
		// Find the earliest time at which the summary can have been written. CountedAt gives that for some open cases.
		// Otherwise use Changed, the time of the last entry in the summary.
		writtenFrom := cmp.Or(got.CountedAt, got.Changed)
		return r.history == nil || r.hasChangedSince(writtenFrom, now, ca.config.ClockTolerance), nil
	}

	// The related case is in the same district. Background work follows the district's log, and recomputes the audited
	// case's summary when it reaches an entry of the related case. So only an entry that it has not reached yet can
	// explain a difference.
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
	// If the store was copied while in use, the summary may reflect a child case that was opened too late for the copy.
	return !isOpened, nil
}

// hasChangedSince reports whether the related case r may have changed, since the given time, in a way that affects the
// audited case's statistics. A new entry or a new working calendar counts as a change. r.history must not be nil.
func (r *relative) hasChangedSince(at, now time.Time, margin time.Duration) bool {
	// Allow a margin, because an entry is dated before it is stored, and possibly by another server's clock.
	seenUntil := at.Add(-margin)
	// A new calendar in the relative's district can change its time breakdown, even without a new entry.
	if r.history.ConfigLog.CalendarAt(seenUntil) != r.history.ConfigLog.CalendarAt(now) {
		return true
	}

	// If the parent has recorded that this child case ended, the child's entries up to its end were already stored,
	// however recent they are. Only later entries can be new.
	if r.asked != nil && !r.asked.Open() {
		if !r.history.Case.Ended() { // the child was reopened, for example, or a restore has lost its answer
			return true
		}
		seenUntil = calendar.Later(seenUntil, r.asked.EndedAt)
	}

	// A ruling is a unit head's decision on who is to blame for a delay. New rulings matter only if the audited case
	// replaces r, and so inherits its time. A child case contributes only its total overrun, which no ruling changes.
	heedsRulings := r.isReplaced
	return slices.ContainsFunc(r.history.Entries, func(e history.Entry) bool {
		return e.At.After(seenUntil) && (heedsRulings || e.Kind != journal.Ruled)
	})
}

// breakdownIndicators returns the IDs of the indicators whose findings can change when a related case changes. It
// includes indicators that the district used in the past. The result may contain duplicates.
func (ca *caseAudit) breakdownIndicators() (ids []string) {
	for _, rec := range ca.records {
		if rec.Kind != configlog.IndicatorSetKind {
			continue
		}
		for _, indicator := range ca.state.IndicatorSet(rec.Position).Data().Indicators {
			if finding.UsesBreakdown(indicator.Detector) {
				ids = append(ids, indicator.ID)
			}
		}
	}
	return ids
}

// withoutFindings prepares got, a stored case summary, for comparison with the recomputed summary want. The findings
// listed in l.indicators are allowed to differ, so it returns a copy of the stored summary without them. The recomputed
// summary must already omit them.
//
// A removed finding may also have added people to AwaitsAnswerFrom, the list of those who must respond. So if any
// finding is removed, the copy takes that list from the recomputed summary, provided that this adds nobody.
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

// admitsFigures reports whether the statistics in a stored case summary (got) match those in a recomputed summary
// (want), apart from the differences that l allows. The history must be the one from which the summary was recomputed.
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

// withoutRequests returns a copy of a case summary without the statistics that depend on requests. If a request has
// changed since the summary was stored, the audit can still compare the remaining statistics. The breakdown shows which
// steps of the case the requests affect.
func withoutRequests(summary store.Summary, a *attribution.Breakdown) store.Summary {
	figures, err := summary.Figures.List()
	if err != nil {
		return summary // leave malformed statistics unchanged, so that the comparison fails
	}

	affected := a.StepsAffectedByRequests()
	figures = slices.DeleteFunc(figures, func(f store.Figure) bool { return slices.Contains(affected, f.Step) })
	for i := range figures {
		// The figure without a step or a party describes the whole case. If the case is late, its Over and Excused are
		// shares of the blame, which requests can shift. If the case is on time, they are always 0.
		isLineOfCase := figures[i].Step == "" && figures[i].Party == ""
		if isLineOfCase && a.IsLate() {
			figures[i].Over = 0
			figures[i].Excused = 0
		}
	}
	figures = record.WithoutDelayed(figures) // requests can also decide whether the case has a finding of delay

	summary.Figures = store.FiguresOf(figures)
	// record.SetFigures leaves these fields empty in a summary without figures. Do the same, so that the two summaries
	// compare equal.
	if summary.Figures == "" {
		summary.CountsIn = ""
		summary.CountedAt = time.Time{}
	}
	return summary
}
