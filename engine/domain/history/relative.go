package history

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// Relative is another case whose history is needed to explain the delays of a case. It is either a child case, which
// asks another office for work, or a voided case that this case replaces. A voided case was cancelled as a mistake, but
// the time spent on it can still count against its replacement.
type Relative struct {
	// History is nil if the related case cannot be read, or had not been opened yet.
	History *History
	Number  string
	// IsElsewhere is true if the related case belongs to another district and is missing from this database. A case
	// that was opened after the end of the history counts as missing.
	IsElsewhere bool

	journal Journal // the whole journal, including entries after the end of History
}

// Journal is the result of a [Loader] for one case: the data needed to build that case's history.
type Journal struct {
	// Entries is nil if the case cannot be read. Entries and the next three fields are the arguments for [Of].
	Entries   []journal.Entry
	ConfigLog ConfigLog
	Machine   *procedure.Machine
	Former    []*procedure.Machine

	Number string
	// IsAbsent is true if the case is not in the store. It is false if the case exists but cannot be read.
	IsAbsent bool
}

// A Loader reads the journals of the given cases for [Link], and returns one [Journal] per case in the same order. The
// list of cases has no duplicates.
type Loader func(cases []journal.CaseRef) ([]Journal, error)

// Link loads the related cases of each history, and stores their histories in [History.Relatives]. The related cases
// are the case's child cases, and any voided case that it replaces. No other case may affect its due dates or its
// assessment. Each related history ends at the same time as the history that refers to it.
//
// Link works recursively, and calls the [Loader] once for each level of depth. It returns only the Loader's errors. If
// a related history cannot be built, it is left nil, so that one damaged case does not hide the others.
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

// LoadLinked is a [Loader] that returns the journals that [Link] has already loaded for h. Use it to link another
// history of the same case, such as one that ends earlier, without reading the store again. It never returns an error.
func (h *History) LoadLinked(cases []journal.CaseRef) ([]Journal, error) {
	linked := map[string]Journal{}
	h.addLinkedTo(linked)

	journals := make([]Journal, len(cases))
	for i, ref := range cases {
		journals[i] = linked[ref.Case]
	}
	return journals, nil
}

// addLinkedTo collects the journals of all cases that are related to h, such as its child cases and their children. It
// adds them to the given map, keyed by case ID.
func (h *History) addLinkedTo(linked map[string]Journal) {
	for _, ref := range h.Case.Sources() {
		relative := h.Relatives[ref.Case]
		linked[ref.Case] = relative.journal
		if relative.History != nil {
			relative.History.addLinkedTo(linked)
		}
	}
}

// loadRelatives reads the journals of the cases that the histories directly depend on, such as their child cases. It
// calls load at most once.
func loadRelatives(load Loader, histories []*History) (map[journal.CaseRef]Journal, error) {
	journals := map[journal.CaseRef]Journal{}
	var wanted []journal.CaseRef
	for _, h := range histories {
		for _, ref := range h.Case.Sources() {
			// Histories may share a relative, and a Loader expects no duplicates.
			if _, isWanted := journals[ref]; !isWanted {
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

// link sets h.Relatives from journals that have already been loaded. The relatives are the case's child cases, and any
// cancelled case that it replaces. link returns the histories that it built for them, so that [Link] can link those in
// turn.
func (h *History) link(journals map[journal.CaseRef]Journal) (built []*History) {
	// Clear any earlier links. A caller may link the same history again, as when a batch fails and its cases are
	// retried one by one.
	h.Relatives = nil
	for _, ref := range h.Case.Sources() {
		journal := journals[ref]
		// Treat a case that was opened after Until as missing, because it did not exist then. Entries is empty if the
		// case is absent or unreadable.
		isOpenedLater := len(journal.Entries) > 0 && journal.Entries[0].At.After(h.Until)
		isMissing := journal.IsAbsent || isOpenedLater
		// A missing child case of another district may simply be in another database. Mark it, so that the time spent
		// waiting for it is attributed to an outside agency. A child in the same district ought to be here, so it is
		// not marked.
		isElsewhere := isMissing && ref.District != h.Case.District
		relative := Relative{Number: journal.Number, IsElsewhere: isElsewhere, journal: journal}

		if h.canLinkTo(journal.Entries) {
			relative.History = journal.historyUntil(h.Until)
		}
		if relative.History != nil {
			relative.History.ancestors = append(slices.Clip(h.ancestors), h.Case.ID)
			built = append(built, relative.History)
		}

		if h.Relatives == nil {
			h.Relatives = map[string]Relative{}
		}
		h.Relatives[ref.Case] = relative
	}
	return built
}

// historyUntil builds the history of j up to the given time. It returns nil if the journal is invalid or refers to an
// unknown calendar.
func (j *Journal) historyUntil(until time.Time) *History {
	// The configuration log was read before the journal, so it may lack the calendar of a recent entry.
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

// canLinkTo reports whether another case can be linked to h as a relative, such as a child case. It takes that case's
// journal entries. That case's opening time must be no later than h.Until, and linking it must not create a cycle. Only
// forged journals can form a cycle, but an audit has to read those too.
func (h *History) canLinkTo(entries []journal.Entry) bool {
	if len(entries) == 0 || entries[0].Opening == nil || entries[0].At.After(h.Until) {
		return false
	}

	id := entries[0].Opening.Case
	return id != h.Case.ID && !slices.Contains(h.ancestors, id)
}

// noteRuling updates h.Rulings if e records or revokes a ruling. In a ruling, the head of a unit excuses a delay or
// blames it on a unit.
func (h *History) noteRuling(e *journal.Entry) {
	switch {
	case e.Ruling == nil:
	case e.Ruling.Revokes > 0:
		h.Rulings = slices.DeleteFunc(h.Rulings, func(r *journal.Entry) bool { return r.Seq == e.Ruling.Revokes })
	default:
		h.Rulings = append(h.Rulings, e)
	}
}

// WithRuling returns a copy of the history as it would be if the given ruling were made at h.Until. In a ruling, the
// head of a unit excuses a delay, blames it on a unit, or revokes an earlier ruling. Use the copy to preview the
// effect.
//
// The copy shares everything except Rulings with h, so do not append to it.
func (h *History) WithRuling(ruling *journal.Ruling) *History {
	after := *h
	after.Rulings = slices.Clone(h.Rulings)
	after.noteRuling(&journal.Entry{Seq: h.Case.Seq + 1, At: h.Until, Kind: journal.Ruled, Ruling: ruling})
	return &after
}

// After returns the case's version of the procedure and the state of the case just after entry e.
func (h *History) After(e *Entry) (*procedure.Machine, *casefile.Case) {
	if int(e.Seq) == len(h.Entries) {
		return h.Machine, h.Case
	}
	return h.Entries[e.Seq].Machine, h.CaseAfter(e.Seq) // sequence numbers start at 1, so this is the next entry
}

// CaseAfter returns the state of the case just after entry seq. Unless that is the last entry, the state is a partial
// copy, as described for [Entry.Before].
func (h *History) CaseAfter(seq int64) *casefile.Case {
	if int(seq) == len(h.Entries) {
		return h.Case
	}
	return h.Entries[seq].Before
}

// CaseAt is like [History.CaseAfter], for the last entry that had taken effect at the given time.
func (h *History) CaseAt(at time.Time) *casefile.Case {
	c, _ := h.caseAt(at, 0)
	return c
}

// DistrictAt returns the ID of the district that was responsible for the case at the given time. That is the district
// in which the case was opened, unless that district had been merged into another by then.
func (h *History) DistrictAt(at time.Time) string {
	if successor := h.ConfigLog.Organisation().At(at).ContinuedBy(); successor != "" {
		return successor
	}
	return h.Case.District
}

// UnitOfOfficer returns the ID of the unit in which an officer worked at the given time, or "" if there is none. If the
// officer belonged to several units, it chooses the given preferred unit if possible, and otherwise the first.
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
