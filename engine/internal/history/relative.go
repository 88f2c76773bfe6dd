package history

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// Relative is another case on which the time of a case depends: one of its requests, or the voided case that it
// replaces.
type Relative struct {
	// History is nil if the case cannot be read, or had not been opened yet.
	*History
	Number string
	// IsElsewhere reports that the case belongs to another district, and that the store does not have it, or did not
	// have it yet at the end of the history.
	IsElsewhere bool

	journal Journal // all of it, also the entries after the end of History
}

// Journal is what a [Loader] has found of a case.
type Journal struct {
	// Entries are nil if the case cannot be read. The other three fields are the arguments of [Of].
	Entries   []journal.Entry
	ConfigLog ConfigLog
	Machine   *procedure.Machine
	Former    []*procedure.Machine

	Number string
	// IsAbsent reports that the store does not have the case, as opposed to being unable to read it.
	IsAbsent bool
}

// Loader returns the journals of some distinct cases, in their order.
type Loader func(cases []journal.CaseRef) ([]Journal, error)

// Link sets the Relatives of some histories, then those of these relatives, and so on. It calls load once for each
// level, and not at all if there are no relatives. A relative's history ends when that of its case does. Errors come
// only from load: a relative whose history cannot be built is left without one, so that it hides no other case.
func Link(load Loader, histories ...*History) error {
	for level := histories; len(level) > 0; {
		journals, err := loadRelatives(load, level)
		if err != nil {
			return err
		}

		var next []*History
		for _, h := range level {
			next = append(next, h.link(journals)...)
		}
		level = next
	}
	return nil
}

// LoadLinked is a [Loader] of the journals that [Link] has loaded for a history. It serves to link a history of the
// same case that ends earlier, without reading the store again. It never fails.
func (h *History) LoadLinked(cases []journal.CaseRef) ([]Journal, error) {
	linked := map[string]Journal{}
	h.addLinkedTo(linked)

	journals := make([]Journal, len(cases))
	for i, ref := range cases {
		journals[i] = linked[ref.Case]
	}
	return journals, nil
}

// addLinkedTo adds the journals of the relatives at all levels, by id.
func (h *History) addLinkedTo(linked map[string]Journal) {
	for _, ref := range h.Case.Sources() {
		relative := h.Relatives[ref.Case]
		linked[ref.Case] = relative.journal
		if relative.History != nil {
			relative.addLinkedTo(linked)
		}
	}
}

// loadRelatives returns the journals of the relatives of some histories.
func loadRelatives(load Loader, histories []*History) (map[journal.CaseRef]Journal, error) {
	journals := map[journal.CaseRef]Journal{}
	var wanted []journal.CaseRef
	for _, h := range histories {
		for _, ref := range h.Case.Sources() {
			if _, isWanted := journals[ref]; !isWanted { // a Loader takes distinct cases, but histories may share one
				journals[ref] = Journal{}
				wanted = append(wanted, ref)
			}
		}
	}
	if len(wanted) == 0 {
		return journals, nil
	}

	loaded, err := load(wanted)
	if err != nil {
		return nil, err
	}
	for i, ref := range wanted {
		journals[ref] = loaded[i]
	}
	return journals, nil
}

// link sets Relatives from their journals, and returns the histories that it has built.
func (h *History) link(journals map[journal.CaseRef]Journal) (built []*History) {
	// The history may have been linked before, as when a page has failed and its cases are then tried one by one.
	h.Relatives = nil
	for _, ref := range h.Case.Sources() {
		journal := journals[ref]
		// A relative that was opened after Until did not exist then, so it counts like one that the store lacks. The
		// journal has no entries if the case is absent or cannot be read.
		isOpenedLater := len(journal.Entries) > 0 && journal.Entries[0].At.After(h.Until)
		isMissing := journal.IsAbsent || isOpenedLater
		// A missing request to another district is normal, and its wait counts as one for an outside body. One that is
		// missing in the case's own district makes the account incomplete instead, if the case has waited for it.
		isElsewhere := isMissing && ref.District != h.Case.District
		relative := Relative{Number: journal.Number, IsElsewhere: isElsewhere, journal: journal}

		if h.mayRestOn(journal.Entries) {
			relative.History = journal.historyUntil(h.Until)
		}
		if relative.History != nil {
			relative.ancestors = append(slices.Clip(h.ancestors), h.Case.ID)
			built = append(built, relative.History)
		}

		if h.Relatives == nil {
			h.Relatives = map[string]Relative{}
		}
		h.Relatives[ref.Case] = relative
	}
	return built
}

// historyUntil returns the history of the journal, or nil if it cannot be built.
func (j *Journal) historyUntil(until time.Time) *History {
	// The register was read before the journal, and so may lack the calendar of a recent entry.
	lacksCalendar := func(e journal.Entry) bool { return !e.At.After(until) && j.ConfigLog.Calendar(e.Calendar) == nil }
	if slices.ContainsFunc(j.Entries, lacksCalendar) {
		return nil
	}

	h, err := Of(j.ConfigLog, j.Machine, j.Entries, until, j.Former...)
	if err != nil {
		return nil
	}
	return h
}

// mayRestOn reports whether a journal had begun by the end of the history, and is not that of a case through which the
// history was reached. Only forged journals can form such a cycle, but an audit reads those too.
func (h *History) mayRestOn(entries []journal.Entry) bool {
	if len(entries) == 0 || entries[0].Opening == nil || entries[0].At.After(h.Until) {
		return false
	}

	id := entries[0].Opening.Case
	return id != h.Case.ID && !slices.Contains(h.ancestors, id)
}

// noteRuling updates Rulings for an entry.
func (h *History) noteRuling(e *journal.Entry) {
	switch {
	case e.Ruling == nil:
	case e.Ruling.Revokes > 0:
		h.Rulings = slices.DeleteFunc(h.Rulings, func(r *journal.Entry) bool { return r.Seq == e.Ruling.Revokes })
	default:
		h.Rulings = append(h.Rulings, e)
	}
}

// WithRuling returns a copy of the history whose Rulings are as after a ruling or a revocation at Until. The copy shares
// all else with the history, so nothing may be appended to it.
func (h *History) WithRuling(ruling *journal.Ruling) *History {
	after := *h
	after.Rulings = slices.Clone(h.Rulings)
	after.noteRuling(&journal.Entry{Seq: h.Case.Seq + 1, At: h.Until, Kind: journal.Ruled, Ruling: ruling})
	return &after
}

// After returns the case just after one of its entries, and the version that it was pinned to.
func (h *History) After(e *Entry) (*procedure.Machine, *casefile.Case) {
	if int(e.Seq) == len(h.Entries) {
		return h.Machine, h.Case
	}

	next := &h.Entries[e.Seq] // sequence numbers count from 1
	return next.Machine, next.Before
}

// Refusal returns the last entry that issued a refusal, or nil. A reissue withdraws those before it.
func (h *History) Refusal() *Entry {
	entries := sinceLastReissue(h.Entries)
	for i := range slices.Backward(entries) {
		if e := &entries[i]; slices.Contains(e.Issued, procedure.Refusal) {
			return e
		}
	}
	return nil
}

// DistrictAt returns the district whose units handled the case at a given time: the district whose log has the case,
// or the one that continues it.
func (h *History) DistrictAt(at time.Time) string {
	if successor := h.ConfigLog.Organisation().At(at).ContinuedBy(); successor != "" {
		return successor
	}
	return h.Case.District
}

// UnitOfOfficer returns the unit in which an officer served at a time, or "". For an officer with several units it is
// preferred, if that is one of them, and otherwise the first.
func (h *History) UnitOfOfficer(officer string, at time.Time, preferred string) (unit string) {
	if officer == "" || h.ConfigLog.Organisation() == nil {
		return ""
	}

	for _, u := range h.ConfigLog.Organisation().At(at).Units() {
		if u.ListsOfficer(officer) && (unit == "" || u.ID == preferred) {
			unit = u.ID
		}
	}
	return unit
}
