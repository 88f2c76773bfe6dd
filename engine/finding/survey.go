package finding

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
)

// Survey reads a district's log once, in order, and collects the findings and counts of
// a period. It keeps the histories only of the cases that are open or may still be reopened or recounted, and its
// result is a function of the log, the register and the period (law 5).
//
// Set the first group of fields, and read the second after Finish:
//
//	s := finding.Survey{Register: district, Machine: lookup, From: from, To: to}
//	for each entry of the log {
//		err = s.Add(caseID, &entry)
//	}
//	err = s.Finish()
//
// Another log may follow with its own Register, and the results add up. A district's log comes before those of the
// districts that it continues, because its cases may replace theirs.
type Survey struct {
	Register Register
	// Machine looks a procedure up by its rules hash.
	Machine func(rulesHash string) (*procedure.Machine, error)
	// From and To bound the period, both inclusive. Entries after To are ignored, except those with which a corrected
	// calendar gives more time to work that was late in the period.
	From, To time.Time
	// Now, if it is after To, is the time up to which cases are read for their rows in Sum. See [RowOf].
	Now time.Time
	// Procedure and Unit, if set, restrict the survey to the cases of that procedure and to
	// cases that the unit held at some time.
	Procedure, Unit string
	// Designed is passed to Find.
	Designed bool
	// Owner, if set, requests an Account of every case that they held.
	Owner Owner
	// Traffic, if set, receives the handovers of the cases opened in the period.
	Traffic *Traffic
	// Each, if set, is given the history of every case up to To, and From.
	Each func(h *history.History, from time.Time)

	// Cases are the unrefuted findings, each in its last version of the period, sorted by time,
	// then case.
	Cases []CaseFinding
	// Offices are the findings about offices, in the order in which they were proven.
	Offices []OfficeFinding
	// Unjudged are the units whose habits could not be judged, for each quarter that reaches into the period.
	Unjudged []Unjudged
	// Sum holds the counts.
	Sum Sum
	// Accounts are Owner's accounts, sorted by case.
	Accounts []Account

	present  *Survey // reads the same log until Now
	open     map[string]*history.History
	ended    []endedCase                  // those of open that have ended, in the order of the log
	finished map[string]unitKey           // who held each finished case last, since a value may be corrected at any time
	replaced map[string]bool              // the voided cases from whose receipt another counts, in all logs so far
	answers  map[string][]*casefile.Entry // to findings, by case
	later    map[string][]*casefile.Entry // the corrections of the calendar after To, by case
	pending  []pendingFinding             // one for each of the last Cases, until Finish
	office   *officeScan                  // nil while no framework is in force
	closures []*OfficeFinding             // about the calendar corrections of the current log
}

// CaseFinding is a finding together with its case.
type CaseFinding struct {
	Finding
	ID           string // unique within the case
	District     string // the district whose log has the case
	UnitDistrict string // the district of the first party's unit when the finding was proven
	Case         string
	Procedure    string
	Machine      *procedure.Machine
	// Answers are the answers given until the end of the period.
	Answers []*casefile.Entry
	// IsAnswered is the result of [IsAnswered].
	IsAnswered bool
}

// pendingFinding is a finding whose answers are attached by Finish, because they may
// come after the case has ended. It is found[index], among all findings of its case.
type pendingFinding struct {
	found []Finding
	index int
}

// Add takes in the next entry of the log, which belongs to case id. It may keep the pointer.
func (s *Survey) Add(id string, entry *casefile.Entry) error {
	s.Sum.From = s.From
	s.Sum.To = s.To
	if err := s.addToPresent(id, entry); err != nil {
		return err
	}

	if entry.At.After(s.To) {
		// A corrected calendar may still give more time to work that was late in the period. A case that is not in s.open
		// was filtered out, finished or opened after To, so finishCase will not ask for its corrections.
		if s.open[id] != nil && isCalendarCorrection(entry) {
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

// noteWithoutHistory records what matters of an entry even if the survey has no history of its case: an answer, the
// replacement of a voided case, or the correction of a finished one.
func (s *Survey) noteWithoutHistory(id string, e *casefile.Entry) {
	if e.Kind.IsAnnotation() && s.answers != nil {
		s.answers[id] = withAnswer(s.answers[id], e)
	}

	if opening := e.Opening; opening != nil && !opening.Predecessor.Receipt.IsZero() {
		if s.replaced == nil {
			s.replaced = map[string]bool{}
		}
		s.replaced[opening.Follows] = true
	}

	if unit, isFinished := s.finished[id]; isFinished && e.Kind == casefile.Corrected {
		unit.district = cmp.Or(s.Register.Organisation().At(e.At).ContinuedBy(), unit.district)
		s.Sum.countCorrection(e, unit)
	}
}

// appendEntry adds an entry to the history of its case, and shows it to the detectors of office habits. If it ends the
// case, the case is left for finishEnded.
func (s *Survey) appendEntry(id string, h *history.History, e *casefile.Entry) error {
	hadEnded := h.Case.Ended()
	if err := h.Append(e); err != nil {
		return err
	}
	if hadEnded && h.Case.Ended() { // such as an answer to a finding, or a recount
		return nil
	}

	s.scanOffices(h, e)

	// A child that its parent closed is reopened whenever the parent is, so it is kept until Finish.
	if h.Case.Ended() && e.Actor != casefile.Parent {
		s.ended = append(s.ended, endedCase{id: id, seq: e.Seq, until: h.Case.ReopenUntil(h.Calendar)})
	}
	return nil
}

// readsTwice reports whether the rows depend on entries that the findings leave out: those after a past period, or
// those of a replacement under another procedure.
func (s *Survey) readsTwice() bool { return s.Now.After(s.To) || s.Procedure != "" }

// addToPresent passes an entry to the survey that supplies the histories for the rows, if one is needed.
func (s *Survey) addToPresent(id string, e *casefile.Entry) error {
	if !s.readsTwice() {
		return nil
	}

	if s.present == nil {
		now := calendar.Later(s.Now, s.To)
		s.present = &Survey{
			Register: withoutIndicators{s.Register},
			Machine:  s.Machine,
			From:     now,
			To:       now,
			Each:     func(h *History, _ time.Time) { s.count(h) },
		}
	}
	return s.present.Add(id, e)
}

// withoutIndicators is a register under which nothing is found.
type withoutIndicators struct{ Register }

func (withoutIndicators) Framework(int64) *Framework { return nil }

// count adds the row of a case to Sum, given its history up to the present.
func (s *Survey) count(h *History) {
	s.Sum.noteReplacement(h.Case)
	if s.selects(h) {
		s.Sum.count(h)
	}
}

// selects reports whether a case is of Procedure, and Unit had held it by the end of the period.
func (s *Survey) selects(h *History) bool {
	if s.Procedure != "" && h.Case.Procedure != s.Procedure {
		return false
	}

	isOfUnit := func(period history.HoldingPeriod) bool { return period.Holder == s.Unit && !period.At.After(s.To) }
	return s.Unit == "" || slices.ContainsFunc(h.HoldingPeriods[history.Units], isOfUnit)
}

// endedCase is a case that entry seq ended, and that may be reopened until an instant.
type endedCase struct {
	id    string
	seq   int64
	until time.Time
}

// endOfTime is later than every record of a register.
var endOfTime = time.Date(9000, time.January, 1, 0, 0, 0, 0, time.UTC)

// finishEnded finishes the cases that can no longer be reopened once the log has reached an instant.
func (s *Survey) finishEnded(at time.Time) error {
	// A later entry of the log may be dated up to LogSkew earlier, and so could still be a timely reopening.
	for len(s.ended) > 0 && s.ended[0].until.Add(history.LogSkew).Before(at) {
		oldest := s.ended[0]
		if h := s.open[oldest.id]; h != nil && s.hasEndedForGood(h, oldest.seq) {
			delete(s.open, oldest.id)
			if err := s.finishCase(h); err != nil {
				return err
			}
		}
		s.ended = s.ended[1:]
	}
	return nil
}

// hasEndedForGood reports whether the ending by entry seq stands, and neither a pending correction nor a later
// calendar may change the case.
func (s *Survey) hasEndedForGood(h *history.History, seq int64) bool {
	wasUndone := !h.Case.Ended() || h.Entries[seq-1].Outcome == ""
	if wasUndone || h.Case.Pending != nil {
		return false
	}
	return !casefile.IsBehindRegister(s.Register, s.Register.Organisation(), h.Case, endOfTime)
}

// historyOf returns the history of a case, and starts one at its opening. It returns nil
// for a case that is filtered out or was finished.
func (s *Survey) historyOf(id string, e *casefile.Entry) (*history.History, error) {
	// A history needs the version of a migration before the entry is appended.
	if h := s.open[id]; h != nil && e.Migration != nil {
		machine, err := s.Machine(e.Migration.RulesHash)
		if err != nil {
			return nil, err
		}
		h.Versions = append(h.Versions, machine)
		return h, nil
	}

	if e.Opening == nil {
		return s.open[id], nil
	}
	return s.startHistory(id, e.Opening)
}

// startHistory starts the history of a case that is being opened. It returns nil for a case of another procedure.
func (s *Survey) startHistory(id string, opening *casefile.Opening) (*history.History, error) {
	if s.Procedure != "" && opening.Procedure != s.Procedure {
		return nil, nil
	}
	machine, err := s.Machine(opening.RulesHash)
	if err != nil {
		return nil, err
	}

	if s.open == nil { // this is the first case of a log
		s.answers = map[string][]*casefile.Entry{}
		s.finished = map[string]unitKey{}
		s.later = map[string][]*casefile.Entry{}
		s.open = map[string]*history.History{}
	}

	s.open[id] = history.New(s.Register, machine)
	return s.open[id], nil
}

// Finish evaluates the remaining cases and sorts the results.
func (s *Survey) Finish() error {
	for _, id := range slices.Sorted(maps.Keys(s.open)) {
		if err := s.finishCase(s.open[id]); err != nil {
			return err
		}
	}
	if s.present != nil { // see readsTwice; it counts the rows, so it must finish before countVoided
		if err := s.present.Finish(); err != nil {
			return err
		}
	}
	s.Sum.countVoided()

	// Another log may follow.
	s.present = nil
	s.open = nil
	s.ended = nil
	s.finished = nil
	s.later = nil

	s.finishOfficeFindings()
	s.finishCaseFindings()
	slices.SortFunc(s.Accounts, func(a, b Account) int { return strings.Compare(a.Case, b.Case) })
	return nil
}

// finishOfficeFindings completes Offices with the last scan and the calendar corrections of the log, and sorts it.
func (s *Survey) finishOfficeFindings() {
	s.finishOfficeScan(s.To)

	for _, f := range s.closures {
		slices.SortFunc(f.Cites, func(a, b Citation) int { return strings.Compare(a.Case, b.Case) })
		s.keepOfficeFinding(f)
	}
	s.closures = nil

	slices.SortStableFunc(s.Offices, func(a, b OfficeFinding) int { return a.At.Compare(b.At) })
}

// finishCaseFindings attaches the answers to Cases, drops the findings that a replacement refutes, and sorts the rest.
func (s *Survey) finishCaseFindings() {
	ofThisLog := s.Cases[len(s.Cases)-len(s.pending):]
	for i, pending := range s.pending {
		f := &ofThisLog[i]
		f.Answers = AnswersTo(pending.found, pending.index, s.answers[f.Case])
		f.IsAnswered = IsAnswered(pending.found, pending.index, s.answers[f.Case])
	}
	s.pending = nil

	s.Cases = slices.DeleteFunc(s.Cases, func(f CaseFinding) bool { return f.UntilReplaced && s.replaced[f.Case] })
	slices.SortStableFunc(s.Cases, func(a, b CaseFinding) int {
		return cmp.Or(a.At.Compare(b.At), strings.Compare(a.Case, b.Case))
	})
}

// finishCase collects the findings and counts of a case that has ended or is open at To.
func (s *Survey) finishCase(hist *history.History) error {
	if err := hist.FireTimers(s.To); err != nil {
		return err
	}

	// The calendar corrections up to To are findings of the period. Later ones only take lateness away.
	s.addLiftings(hist)
	if later := s.later[hist.Case.ID]; len(later) > 0 {
		hist.CorrectInHindsight(later)
	}
	s.addFindings(hist)

	// Each and Traffic get the case whether or not Unit held it, so the network is that of the district, in which a unit
	// can be compared with its peers. Traffic counts all handovers of a case, so it takes the case only in the period of
	// its opening.
	if s.Each != nil {
		s.Each(hist, s.From)
	}
	if s.Traffic != nil && !hist.Case.Opened.Before(s.From) {
		s.Traffic.Add(hist)
	}
	if !s.readsTwice() { // otherwise s.present counts the row
		s.count(hist)
	}

	if !s.selects(hist) {
		return nil
	}
	// The history is not kept, so a later correction needs the last holder, if any unit held the case at all.
	if periods := hist.HoldingPeriods[history.Units]; len(periods) > 0 {
		s.finished[hist.Case.ID] = unitKey{hist.Case.District, periods[len(periods)-1].Holder}
	}
	belongsToPeriod := s.Sum.addWork(hist)
	if belongsToPeriod {
		s.addAccount(hist)
	}
	return nil
}

// addFindings adds to Cases the findings of a case that became true in the period and, if Unit is set, name that unit.
func (s *Survey) addFindings(h *history.History) {
	isOfUnit := func(p Party) bool { return p.Unit == s.Unit }
	found := Find(s.Register, h, s.Designed)
	for i, f := range found {
		concernsUnit := s.Unit == "" || slices.ContainsFunc(f.Parties, isOfUnit)
		if f.At.Before(s.From) || !concernsUnit {
			continue
		}

		s.Cases = append(s.Cases, CaseFinding{
			Finding:      f,
			ID:           ID(found, i),
			District:     h.Case.District,
			UnitDistrict: districtAt(h, f.At),
			Case:         h.Case.ID,
			Procedure:    h.Case.Procedure,
			Machine:      h.Machine,
		})
		s.pending = append(s.pending, pendingFinding{found, i})
	}
}

// scanOffices shows e, the last entry of h, to the detectors of office habits, if any are in force. It skips an
// annotation, and an entry dated before the running scan. The detectors start afresh with each calendar quarter, so
// that a finding does not depend on the log before it, and whenever the indicators change.
func (s *Survey) scanOffices(h *history.History, e *casefile.Entry) {
	framework := s.Register.Framework(e.Register)
	if scan := s.office; scan != nil {
		if e.At.Before(scan.from) {
			return // it was committed after its quarter had ended
		}
		isLaterQuarter := !e.At.Before(scan.until)
		if isLaterQuarter || scan.framework != framework {
			s.finishOfficeScan(e.At)
		}
	}

	// An annotation, such as an answer to a finding, says nothing about how an office handles its cases.
	if framework == nil || e.Kind.IsAnnotation() {
		return
	}

	if s.office == nil {
		s.office = newOfficeScan(framework, h.Calendar, e.At)
		s.office.district = h.Case.District
	}
	s.office.add(h)
}

// finishOfficeScan ends the running office scan, if any, and keeps what concerns the period.
func (s *Survey) finishOfficeScan(at time.Time) {
	if s.office == nil {
		return
	}

	for _, f := range s.office.finish(at) {
		f.District = s.office.district
		s.keepOfficeFinding(&f)
	}

	reachesIntoPeriod := calendar.Sooner(at, s.office.until).After(s.From)
	for _, unjudged := range s.office.unjudged {
		if reachesIntoPeriod && (s.Unit == "" || unjudged.Unit == s.Unit) {
			s.Unjudged = append(s.Unjudged, unjudged)
		}
	}
	s.office = nil
}

func (s *Survey) keepOfficeFinding(f *OfficeFinding) {
	if !f.At.Before(s.From) && (s.Unit == "" || f.Unit == s.Unit) {
		s.Offices = append(s.Offices, *f)
	}
}

// Owner is a unit, an officer, or an officer in a unit.
type Owner struct{ Unit, Officer string }

// owns reports whether the owner held the case in a share, even if only overnight.
func (o Owner) owns(x casefile.Share) bool {
	return (o.Unit == "" || o.Unit == x.Unit) && (o.Officer == "" || o.Officer == x.Officer)
}

// Account splits a case's working time in the period into the time that the owner held
// it and the time that others did.
type Account struct {
	casefile.Account
	District  string // the district whose log has the case
	Case      string
	Procedure string
	Open      bool
	Overdue   bool // a clock ran out, whoever held the case then
	// Responsible reports that the case is overdue and that the owner is responsible for the delay.
	Responsible bool
}

// addAccount adds the owner's account of a case if they held it in the period.
func (s *Survey) addAccount(hist *history.History) {
	if s.Owner == (Owner{}) {
		return
	}

	var ledger casefile.Ledger
	for i := range hist.Entries {
		ledger.Step(hist.Entries[i].Entry)
	}
	shares := ledger.Between(hist.Calendar, s.From, s.To)
	if !slices.ContainsFunc(shares, s.Owner.owns) {
		return
	}

	cause, isLate := (&search{History: hist}).firstDelay()
	account := Account{
		Account:   casefile.AccountOf(shares, s.Owner.Unit, s.Owner.Officer),
		District:  hist.Case.District,
		Case:      hist.Case.ID,
		Procedure: hist.Case.Procedure,
		Open:      !hist.Case.Ended(),
		Overdue:   isLate,
	}
	// A delay is excused if the unit could not have done the work, as when its post was vacant.
	if isLate && !cause.isExcused {
		account.Responsible = s.Owner.owns(casefile.Share{Unit: cause.unit, Officer: cause.party().Officer})
	}
	s.Accounts = append(s.Accounts, account)
}
