package finding

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// Survey computes the findings and the case counts of a reporting period, in one pass over a district's log of journal
// entries. The result is reproducible: it depends only on that log, the journals of related cases, the configuration
// log and the period.
//
// The fields Cases, Offices, Sum and Breakdowns are results, and the others are inputs. Set the inputs, add the entries
// in order, and call Finish before reading the results:
//
//	s := finding.Survey{ConfigLog: district, Machine: lookup, From: from, To: to}
//	for each entry of the log {
//		err = s.Add(caseID, &entry)
//	}
//	err = s.Finish()
//
// To include another district, set ConfigLog and repeat; the results accumulate. If districts were merged, read the
// surviving district's log first, because its cases may replace voided cases of the others.
type Survey struct {
	ConfigLog ConfigLog
	// Machine looks up the procedure version named in an entry that opens or migrates a case.
	Machine func(pinning *journal.Entry) (*procedure.Machine, error)
	// Link attaches related cases to a batch of histories: their child cases, and the voided cases that they replace.
	// If Link is nil, the findings have the limitations described at [Of].
	Link func(page []*History) error
	// ReadAhead returns, for each history in a batch, the remaining entries of its journal. This lets the survey
	// release a case from memory once it can no longer be reopened, without missing later rulings or corrections. If
	// ReadAhead is nil, every history is kept until Finish.
	ReadAhead func(page []*History) ([][]*journal.Entry, error)
	// From and To bound the period, both inclusive. Entries after To are ignored, unless they change who was late
	// during the period. Examples are a unit head's decision to excuse a delay, and a calendar correction that gives
	// late work more time.
	From, To time.Time
	// Now is the present time. If it is after To, later entries up to Now can change the case counts in Sum, and can
	// refute a finding in Cases; see [RowOf] and [Finding.IsRefutedBy].
	Now time.Time
	// Procedure, if set, restricts the survey to that procedure's cases. Unit, if set, restricts it to the cases that
	// the unit has held and the findings that name the unit.
	Procedure, Unit string
	// SubUnits lists further units that count as Unit, such as those under it.
	SubUnits []string
	// Owner, if set, is the unit or officer for whom Breakdowns is computed.
	Owner Owner
	// Each, if set, is called with each case's history up to To. Procedure restricts these calls, but Unit does not.
	Each func(h *history.History)
	// OnlyOffices saves the work of examining each case by itself, so that Offices is the only result.
	OnlyOffices bool

	// Cases holds the findings about single cases as they stood at the end of the period, sorted by time and then by
	// case. A finding that no longer held by then, or has been refuted since, is omitted.
	Cases []CaseFinding
	// Offices holds the findings about an office's behaviour across cases, in the order in which they became true.
	Offices []OfficeFinding
	// Sum holds the case counts and totals.
	Sum Sum
	// Breakdowns shows Owner's part of the time of each case in which Owner was involved, sorted by case.
	Breakdowns []Breakdown

	present  *Survey // a second survey, which counts the cases as of Now; see readsTwice
	open     map[string]*history.History
	ended    []endedCase                 // the ended cases whose histories are still in the open map, sorted by until
	replaced map[string]bool             // IDs of the voided cases that have a replacement, in all logs so far
	answers  map[string][]*journal.Entry // responses to findings, by case
	later    map[string][]*journal.Entry // entries after To that apply retroactively, by case
	foundNow map[string][]Finding        // the findings as of Now, for the period's cases that have changed after To
	pending  []pendingFinding            // parallel to the elements added to Cases since the last Finish
	office   *officeScan                 // the current search for patterns across cases, or nil
}

// CaseFinding is a [Finding], together with the case that it is about and the responses that it has received.
type CaseFinding struct {
	Finding
	ID        string // unique within the case
	District  string // the district that stores the case
	Case      string
	Procedure string
	Machine   *procedure.Machine
	// Answers holds the entries that responded to the finding, up to the end of the period that the [Survey] covers.
	Answers []*journal.Entry
	// IsAnswered reports whether the finding has been answered and needs no further response; see [IsAnswered].
	IsAnswered bool
}

// pendingFinding identifies a finding whose responses have not been attached yet. People can respond to a finding long
// after the case has ended, so that work is left to [Survey.Finish]. The slice holds all the findings of the case, and
// found[index] is the pending one.
type pendingFinding struct {
	found []Finding
	index int
}

// Add processes the next entry of the district's log. id is the ID of the entry's case. The survey may retain entry, so
// the caller must not modify or reuse it.
func (s *Survey) Add(id string, entry *journal.Entry) error {
	s.Sum.From = s.From
	s.Sum.To = s.To
	if err := s.addToPresent(id, entry); err != nil {
		return err
	}

	if entry.At.After(s.To) {
		// This entry is later than the surveyed period. Keep it only if it applies retroactively and its case is still
		// in memory. Cases that are no longer in memory already got such entries from ReadAhead.
		if s.open[id] != nil && history.AppliesInHindsight(entry) {
			s.later[id] = append(s.later[id], entry)
		}
		return nil
	}

	if err := s.finishEnded(entry.At); err != nil {
		return err
	}
	s.noteWithoutHistory(id, entry)

	h, err := s.historyOf(id, entry)
	if err != nil {
		return err
	}
	if h == nil { // the case is filtered out, or has ended for good
		return nil
	}
	return s.appendEntry(id, h, entry)
}

// noteWithoutHistory records what the survey needs from entry e even if the entry's case, which has the given id, was
// filtered out or released from memory:
//
//   - If e responds to a finding, it keeps the response.
//   - If e opens a replacement for a voided case, it marks the voided case as replaced.
func (s *Survey) noteWithoutHistory(id string, e *journal.Entry) {
	if e.Kind.IsAnnotation() && s.answers != nil {
		s.answers[id] = withAnswer(s.answers[id], e)
	}

	if opening := e.Opening; opening != nil && !opening.Predecessor.ReceivedAt.IsZero() {
		if s.replaced == nil {
			s.replaced = map[string]bool{}
		}
		s.replaced[opening.Follows] = true
	}
}

// appendEntry appends e to h, the history of the case with the given id. It also passes e to the detectors that look
// for patterns across cases. If e ends the case, appendEntry queues the case in s.ended, so that [Survey.finishEnded]
// can release it from memory.
func (s *Survey) appendEntry(id string, h *history.History, e *journal.Entry) error {
	hadEnded := h.Case.Ended()
	if err := h.Append(e); err != nil {
		return err
	}
	if hadEnded && h.Case.Ended() { // for example, a response to a finding or a recalculated due date
		return nil
	}

	s.scanOffices(h, e)

	// A case is released after its deadline for reopening. A child case that was closed by its parent has no such
	// deadline of its own, because it reopens with the parent. Keep it until Finish.
	if h.Case.Ended() && e.Actor != journal.Parent {
		until := h.Case.ReopenUntil(h.Calendar, s.ConfigLog.CalendarAt(endOfTime))
		// Keep the queue sorted, or one case with a distant due date would hold all later ones in memory.
		i := sort.Search(len(s.ended), func(i int) bool { return s.ended[i].until.After(until) })
		s.ended = slices.Insert(s.ended, i, endedCase{id: id, seq: e.Seq, until: until})
	}
	return nil
}

// readsTwice reports whether counting the cases needs a second, unfiltered pass over the journal entries, which
// s.present makes. It is needed when s skips entries that can affect the counts:
//
//   - s covers a past period, and a later entry, such as a reopening, can change how a case counts.
//   - s covers only one procedure, and a voided case may have been replaced by a case of another procedure.
func (s *Survey) readsTwice() bool { return s.Now.After(s.To) || s.Procedure != "" }

// addToPresent passes a log entry to s.present, which it creates on first use. s.present is a second Survey that reads
// the cases of all procedures up to the present, so that the counts for the reporting period reflect later corrections.
// addToPresent does nothing if no second Survey is needed; see [Survey.readsTwice].
func (s *Survey) addToPresent(id string, e *journal.Entry) error {
	if !s.readsTwice() {
		return nil
	}

	if s.present == nil {
		now := calendar.Later(s.Now, s.To)
		s.foundNow = map[string][]Finding{}
		s.present = &Survey{
			ConfigLog: withoutIndicators{s.ConfigLog},
			Link:      s.Link,
			ReadAhead: s.ReadAhead,
			Machine:   s.Machine,
			From:      now,
			To:        now,
			Each:      s.notePresent,
		}
	}
	return s.present.Add(id, e)
}

// notePresent counts a case whose history h extends to the present. If the case has changed after the period, it also
// records the case's findings, which may refute those of the period.
func (s *Survey) notePresent(h *History) {
	s.count(h)
	if !h.Case.Opened.After(s.To) && h.Case.At.After(s.To) {
		s.foundNow[h.Case.ID] = Find(s.ConfigLog, h)
	}
}

// withoutIndicators wraps a ConfigLog to disable all detection rules, for a survey that only counts cases.
type withoutIndicators struct{ ConfigLog }

func (withoutIndicators) IndicatorSet(int64) *IndicatorSet { return nil }

// count adds a case to s.Sum, unless the survey is restricted to a different procedure. The history must extend to the
// present.
//
// Whatever the procedure, count notes whether the case replaces a voided case, because that decides how the voided case
// is counted.
func (s *Survey) count(h *History) {
	s.Sum.noteReplacement(h.Case)
	if s.Procedure == "" || h.Case.Procedure == s.Procedure {
		s.Sum.count(countedCase{History: h, isSelected: s.selects(h)})
	}
}

// selects reports whether h passes the survey's filters: the case is of s.Procedure, and s.Unit had held it by the end
// of the period. An empty filter matches every case.
func (s *Survey) selects(h *History) bool {
	if s.Procedure != "" && h.Case.Procedure != s.Procedure {
		return false
	}

	isOfUnit := func(period history.HoldingPeriod) bool { return s.Covers(period.Assignee) && !period.At.After(s.To) }
	return s.Unit == "" || slices.ContainsFunc(h.HoldingPeriods[history.Units], isOfUnit)
}

// Covers reports whether unit is s.Unit or one of s.SubUnits. If s.Unit is empty, the survey covers every unit.
func (s *Survey) Covers(unit string) bool {
	return s.Unit == "" || s.Unit == unit || slices.Contains(s.SubUnits, unit)
}

// endedCase identifies a case that has ended. It holds the number of the entry that ended the case, and the deadline
// for reopening it. After that deadline, a survey (a scan of a district's cases) can release the case from memory.
type endedCase struct {
	id    string
	seq   int64
	until time.Time
}

// endOfTime is later than any record in a configuration log. It is used to look up the latest configuration.
var endOfTime = time.Date(9000, time.January, 1, 0, 0, 0, 0, time.UTC)

// surveyPage is the number of cases that a survey finishes in one batch, to avoid a separate store read for each case.
const surveyPage = 500

// finishEnded limits memory use while s scans a district's log. It takes the first batch of ended cases, computes
// their results, and discards their histories. entryTime is the time of the log entry being read.
//
// An ended case can be reopened for a limited time, so finishEnded does nothing until that time is over for a full
// batch (surveyPage cases). Even then, a case may have corrections later in the log. These are fetched with
// s.ReadAhead, so nothing is done if that is nil.
func (s *Survey) finishEnded(entryTime time.Time) error {
	if s.ReadAhead == nil || len(s.ended) < surveyPage {
		return nil
	}

	// Timestamps in the log can be out of order by up to LogSkew. Wait that much longer, so as not to miss an entry
	// that reopens a case just before its deadline.
	oldest := s.ended[:surveyPage]
	if !oldest[surveyPage-1].until.Add(history.LogSkew).Before(entryTime) {
		return nil
	}
	s.ended = s.ended[surveyPage:]

	// Release only the cases that can no longer change. Any other case stays in s.open until it ends again or Finish is
	// called. The nil check is only a precaution.
	var ids []string
	for _, ended := range oldest {
		if h := s.open[ended.id]; h != nil && s.hasEndedForGood(h, ended.seq) {
			ids = append(ids, ended.id)
		}
	}

	page := s.take(ids)
	if s.OnlyOffices {
		return nil
	}
	if err := s.addEntriesAhead(page); err != nil {
		return err
	}
	return s.finishPage(page)
}

// take removes the cases with the given IDs from s.open and returns their histories.
func (s *Survey) take(ids []string) []*History {
	page := make([]*History, len(ids))
	for i, id := range ids {
		page[i] = s.open[id]
		delete(s.open, id)
	}
	return page
}

// addEntriesAhead completes the histories of a batch of ended cases, just before they are released from memory. A
// Survey reads a district's journal entries in order, and may not yet have reached all the entries of those cases.
// addEntriesAhead fetches the remaining ones with s.ReadAhead.
func (s *Survey) addEntriesAhead(page []*History) error {
	ahead, err := s.ReadAhead(page)
	if err != nil {
		return err
	}

	for i, h := range page {
		var later []*journal.Entry
		for _, entry := range ahead[i] {
			// Entries after the reporting period stay out of the history. Save those that apply retroactively, for
			// finishCase to apply.
			switch {
			case !entry.At.After(s.To):
				if err := h.Append(entry); err != nil {
					return err
				}
			case history.AppliesInHindsight(entry):
				later = append(later, entry)
			}
		}
		if len(later) > 0 { // avoid empty entries, because the map is kept until Finish
			s.later[h.Case.ID] = later
		}
	}
	return nil
}

// hasEndedForGood reports whether an ended case can be treated as final, so that the survey can stop tracking it. seq
// is the sequence number of the entry that ended the case.
//
// It returns false if that ending was undone, or if a correction is awaiting approval. It also returns false if the
// working calendar has been corrected since, and the case's due dates have yet to be recalculated.
func (s *Survey) hasEndedForGood(h *history.History, seq int64) bool {
	wasUndone := !h.Case.Ended() || h.Entries[seq-1].Outcome == ""
	if wasUndone || h.Case.Pending != nil {
		return false
	}
	return !decider.IsBehindConfigLog(s.ConfigLog, s.ConfigLog.Organisation(), h.Case, endOfTime)
}

// historyOf returns the history of the case with the given id, ready for entry e to be appended. It creates the history
// if e opens the case. It returns nil if the case is filtered out, or if the survey has already finished with it.
func (s *Survey) historyOf(id string, e *journal.Entry) (*history.History, error) {
	// Load the new procedure version now, because the history needs it in order to append a migration.
	if h := s.open[id]; h != nil && e.Migration != nil {
		machine, err := s.Machine(e)
		if err != nil {
			return nil, err
		}
		h.Versions = append(h.Versions, machine)
		return h, nil
	}

	if e.Opening == nil {
		return s.open[id], nil
	}
	return s.startHistory(id, e)
}

// startHistory creates an empty history for a new case, given its id and its opening entry, and stores the history in
// s.open. It returns nil if the survey is restricted to a different procedure.
func (s *Survey) startHistory(id string, first *journal.Entry) (*history.History, error) {
	if s.Procedure != "" && first.Opening.Procedure != s.Procedure {
		return nil, nil
	}
	machine, err := s.Machine(first)
	if err != nil {
		return nil, err
	}

	if s.open == nil { // this is the first case of a log
		s.answers = map[string][]*journal.Entry{}
		s.later = map[string][]*journal.Entry{}
		s.open = map[string]*history.History{}
	}

	s.open[id] = history.New(s.ConfigLog, machine)
	return s.open[id], nil
}

// Finish completes the survey of one district's log and sorts the results. Call it after the last [Survey.Add], and
// before reading Cases, Offices, Sum or Breakdowns.
func (s *Survey) Finish() error {
	if s.OnlyOffices {
		clear(s.open)
	}
	for ids := range slices.Chunk(slices.Sorted(maps.Keys(s.open)), surveyPage) {
		if err := s.finishPage(s.take(ids)); err != nil {
			return err
		}
	}
	if s.present != nil { // s.present counts the cases, so it must finish before countVoided
		if err := s.present.Finish(); err != nil {
			return err
		}
	}
	s.Sum.countVoided()

	// Reset the state, because another log may follow.
	s.present = nil
	s.open = nil
	s.ended = nil
	s.later = nil

	s.finishOfficeScan()
	slices.SortStableFunc(s.Offices, func(a, b OfficeFinding) int { return a.At.Compare(b.At) })
	s.finishCaseFindings()

	// Drop voided cases that were replaced, because the replacement's breakdown includes their time.
	s.Breakdowns = slices.DeleteFunc(s.Breakdowns, func(a Breakdown) bool { return s.replaced[a.Case] })
	slices.SortFunc(s.Breakdowns, func(a, b Breakdown) int { return strings.Compare(a.Case, b.Case) })
	return nil
}

// finishCaseFindings completes s.Cases once the whole log has been read. It attaches people's responses to each
// finding, and sorts the findings. It drops those that later entries have refuted, and those of a voided case that its
// replacement takes over.
func (s *Survey) finishCaseFindings() {
	ofThisLog := s.Cases[len(s.Cases)-len(s.pending):]
	for i, pending := range s.pending {
		f := &ofThisLog[i]
		f.Answers = AnswersTo(pending.found, pending.index, s.answers[f.Case])
		f.IsAnswered = IsAnswered(pending.found, pending.index, s.answers[f.Case])
	}
	s.pending = nil

	s.Cases = slices.DeleteFunc(s.Cases, func(f CaseFinding) bool {
		now, hasChanged := s.foundNow[f.Case]
		return (hasChanged && f.IsRefutedBy(now)) || (f.UntilReplaced && s.replaced[f.Case])
	})
	slices.SortStableFunc(s.Cases, func(a, b CaseFinding) int {
		return cmp.Or(a.At.Compare(b.At), strings.Compare(a.Case, b.Case))
	})
}

// finishPage adds the findings and counts of a batch of cases to the survey's results. It first brings each history up
// to s.To by firing any timers that were due, in memory only. It also loads related cases with s.Link.
func (s *Survey) finishPage(page []*History) error {
	for _, hist := range page {
		if err := hist.FireTimers(s.To); err != nil {
			return err
		}
	}
	if s.Link != nil {
		if err := s.Link(page); err != nil {
			return err
		}
	}

	for _, hist := range page {
		s.finishCase(hist)
	}
	return nil
}

// finishCase adds the findings and counts of one case to the survey's results. It is called once per case, when hist
// has all of the case's entries up to s.To.
func (s *Survey) finishCase(hist *history.History) {
	hist.CorrectInHindsight(s.later[hist.Case.ID])
	s.addFindings(hist)

	// The Each callback sees every case, even one that the s.Unit filter rejects below.
	if s.Each != nil {
		s.Each(hist)
	}
	if !s.readsTwice() { // otherwise a second survey, which reads up to the present, counts the case
		s.count(hist)
	}

	if !s.selects(hist) {
		return
	}
	belongsToPeriod := s.Sum.addWork(hist)
	if belongsToPeriod {
		s.addBreakdown(hist)
	}
}

// addFindings runs the detectors on h and appends the resulting findings to s.Cases. It skips a finding that was last
// updated before the reporting period, or that does not name s.Unit when s.Unit is set.
func (s *Survey) addFindings(h *history.History) {
	isOfUnit := func(p Party) bool { return s.Covers(p.Unit) }
	found := Find(s.ConfigLog, h)
	for i, f := range found {
		concernsUnit := s.Unit == "" || slices.ContainsFunc(f.Parties, isOfUnit)
		if f.At.Before(s.From) || !concernsUnit {
			continue
		}

		s.Cases = append(s.Cases, CaseFinding{
			Finding:   f,
			ID:        ID(found, i),
			District:  h.Case.District,
			Case:      h.Case.ID,
			Procedure: h.Case.Procedure,
			Machine:   h.Machine,
		})
		s.pending = append(s.pending, pendingFinding{found, i})
	}
}

// scanOffices passes e, the latest entry of h, to the detectors that look for patterns in an office's behaviour across
// many cases.
//
// The detectors restart with each calendar quarter, so that a finding does not depend on earlier parts of the log. They
// also restart whenever the district's indicator set changes.
func (s *Survey) scanOffices(h *history.History, e *journal.Entry) {
	indicatorSet := s.ConfigLog.IndicatorSet(e.ConfigLog)
	if scan := s.office; scan != nil {
		if e.At.Before(scan.from) {
			return // e was committed after its quarter had ended
		}
		isLaterQuarter := !e.At.Before(scan.until)
		if isLaterQuarter || scan.indicatorSet != indicatorSet {
			s.finishOfficeScan()
		}
	}

	// Skip annotations, such as a response to a finding, because they say nothing about how an office handles its
	// cases.
	if indicatorSet == nil || e.Kind.IsAnnotation() {
		return
	}

	if s.office == nil {
		s.office = newOfficeScan(indicatorSet, h.Calendar, e.At)
		s.office.district = h.Case.District
	}
	s.office.add(h)
}

// finishOfficeScan ends the current search for patterns across a unit's cases, if there is one, and appends its
// findings to s.Offices. It skips findings from before the reporting period. If s.Unit is set, it also skips findings
// about other units.
func (s *Survey) finishOfficeScan() {
	if s.office == nil {
		return
	}

	for _, f := range s.office.found {
		if !f.At.Before(s.From) && s.Covers(f.Unit) {
			s.Offices = append(s.Offices, f)
		}
	}
	s.office = nil
}
