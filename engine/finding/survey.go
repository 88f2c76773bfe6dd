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

// Add takes in the next entry of the log, which belongs to case id, and keeps the
// pointer.
func (s *Survey) Add(id string, e *casefile.Entry) error {
	s.Sum.From, s.Sum.To = s.From, s.To
	if err := s.addToPresent(id, e); err != nil {
		return err
	}
	if e.At.After(s.To) {
		if s.open[id] != nil && isCalendarCorrection(e) {
			s.later[id] = append(s.later[id], e)
		}
		return nil
	}
	if err := s.finishEnded(e.At); err != nil {
		return err
	}
	if e.Kind.IsAnnotation() && s.answers != nil {
		s.answers[id] = withAnswer(s.answers[id], e)
	}
	if o := e.Opening; o != nil && !o.Predecessor.Receipt.IsZero() {
		if s.replaced == nil {
			s.replaced = map[string]bool{}
		}
		s.replaced[o.Follows] = true
	}
	if unit, ok := s.finished[id]; ok && e.Kind == casefile.Corrected {
		unit.district = cmp.Or(s.Register.Organisation().At(e.At).ContinuedBy(), unit.district)
		s.Sum.countCorrection(e, unit)
	}
	h, err := s.historyOf(id, e)
	if h == nil || err != nil { // filtered out, or ended for good
		return err
	}
	hadEnded := h.Case.Ended()
	if err := h.Append(e); err != nil || hadEnded && h.Case.Ended() {
		return err
	}
	s.scanOffices(h, e)
	if h.Case.Ended() && e.Actor != casefile.Parent { // a child that its parent closed is reopened whenever the parent is
		s.ended = append(s.ended, endedCase{id, e.Seq, h.Case.ReopenUntil(h.Calendar)})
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
			Register: withoutIndicators{s.Register}, Machine: s.Machine, From: now, To: now,
			Each: func(h *History, _ time.Time) { s.count(h) },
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
	isOfUnit := func(x history.HoldingPeriod) bool { return x.Holder == s.Unit && !x.At.After(s.To) }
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
	for ; len(s.ended) > 0 && s.ended[0].until.Add(history.LogSkew).Before(at); s.ended = s.ended[1:] {
		x := s.ended[0]
		h := s.open[x.id]
		if h == nil || !h.Case.Ended() || h.Case.Pending != nil || h.Entries[x.seq-1].Outcome == "" {
			continue // it may change yet
		}
		if casefile.IsBehindRegister(s.Register, s.Register.Organisation(), h.Case, endOfTime) {
			continue // a later calendar recounts it
		}
		delete(s.open, x.id)
		if err := s.finishCase(h); err != nil {
			return err
		}
	}
	return nil
}

// historyOf returns the history of a case, and starts one at its opening. It returns nil
// for a case that is filtered out or was finished.
func (s *Survey) historyOf(id string, e *casefile.Entry) (*history.History, error) {
	if h := s.open[id]; h != nil && e.Migration != nil {
		m, err := s.Machine(e.Migration.RulesHash)
		h.Versions = append(h.Versions, m)
		return h, err
	}
	if e.Opening == nil {
		return s.open[id], nil
	}
	if s.Procedure != "" && e.Opening.Procedure != s.Procedure {
		return nil, nil
	}
	m, err := s.Machine(e.Opening.RulesHash)
	if err != nil {
		return nil, err
	}
	if s.open == nil {
		s.answers = map[string][]*casefile.Entry{}
		s.finished = map[string]unitKey{}
		s.later = map[string][]*casefile.Entry{}
		s.open = map[string]*history.History{}
	}
	s.open[id] = history.New(s.Register, m)
	return s.open[id], nil
}

// Finish evaluates the remaining cases and sorts the results.
func (s *Survey) Finish() error {
	for _, id := range slices.Sorted(maps.Keys(s.open)) {
		if err := s.finishCase(s.open[id]); err != nil {
			return err
		}
	}
	if s.present != nil {
		if err := s.present.Finish(); err != nil {
			return err
		}
	}
	s.Sum.countVoided()
	s.present = nil
	s.open = nil
	s.ended = nil
	s.finished = nil
	s.later = nil
	s.finishOfficeScan(s.To)
	for _, f := range s.closures {
		slices.SortFunc(f.Cites, func(a, b Citation) int { return strings.Compare(a.Case, b.Case) })
		s.keepOfficeFinding(f)
	}
	s.closures = nil
	slices.SortStableFunc(s.Offices, func(a, b OfficeFinding) int { return a.At.Compare(b.At) })
	for i, p := range s.pending {
		x := &s.Cases[len(s.Cases)-len(s.pending)+i]
		x.Answers = AnswersTo(p.found, p.index, s.answers[x.Case])
		x.IsAnswered = IsAnswered(p.found, p.index, s.answers[x.Case])
	}
	s.pending = nil
	s.Cases = slices.DeleteFunc(s.Cases, func(f CaseFinding) bool { return f.UntilReplaced && s.replaced[f.Case] })
	slices.SortStableFunc(s.Cases, func(a, b CaseFinding) int {
		return cmp.Or(a.At.Compare(b.At), strings.Compare(a.Case, b.Case))
	})
	slices.SortFunc(s.Accounts, func(a, b Account) int { return strings.Compare(a.Case, b.Case) })
	return nil
}

// finishCase collects the findings and counts of a case that has ended or is open at To.
func (s *Survey) finishCase(h *history.History) error {
	if err := h.FireTimers(s.To); err != nil {
		return err
	}
	s.addLiftings(h)
	if later := s.later[h.Case.ID]; len(later) > 0 {
		h.CorrectInHindsight(later)
	}
	found := Find(s.Register, h, s.Designed)
	for i, f := range found {
		if !f.At.Before(s.From) && (s.Unit == "" || slices.ContainsFunc(f.Parties, func(p Party) bool { return p.Unit == s.Unit })) {
			s.Cases = append(s.Cases, CaseFinding{
				Finding: f, ID: ID(found, i), District: h.Case.District, UnitDistrict: districtAt(h, f.At),
				Case: h.Case.ID, Procedure: h.Case.Procedure, Machine: h.Machine,
			})
			s.pending = append(s.pending, pendingFinding{found, i})
		}
	}
	if s.Each != nil {
		s.Each(h, s.From)
	}
	if s.Traffic != nil && !h.Case.Opened.Before(s.From) {
		s.Traffic.Add(h)
	}
	if !s.readsTwice() {
		s.count(h)
	}
	had := s.selects(h)
	if periods := h.HoldingPeriods[history.Units]; had && len(periods) > 0 {
		s.finished[h.Case.ID] = unitKey{h.Case.District, periods[len(periods)-1].Holder}
	}
	if had && s.Sum.addWork(h) {
		s.addAccount(h)
	}
	return nil
}

// scanOffices shows e, the last entry of h, to the detectors of office habits. They start afresh with each calendar
// quarter, so that a finding does not depend on the log before it, and whenever the indicators change.
func (s *Survey) scanOffices(h *history.History, e *casefile.Entry) {
	f := s.Register.Framework(e.Register)
	if s.office != nil && e.At.Before(s.office.from) {
		return // it was committed after its quarter had ended
	}
	if s.office != nil && (s.office.framework != f || !e.At.Before(s.office.until)) {
		s.finishOfficeScan(e.At)
	}
	if f == nil || e.Kind.IsAnnotation() {
		return
	}
	if s.office == nil {
		s.office = newOfficeScan(f, h.Calendar, e.At)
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
	isInPeriod := calendar.Sooner(at, s.office.until).After(s.From)
	for _, x := range s.office.unjudged {
		if isInPeriod && (s.Unit == "" || x.Unit == s.Unit) {
			s.Unjudged = append(s.Unjudged, x)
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
func (s *Survey) addAccount(h *history.History) {
	if s.Owner == (Owner{}) {
		return
	}
	var ledger casefile.Ledger
	for i := range h.Entries {
		ledger.Step(h.Entries[i].Entry)
	}
	shares := ledger.Between(h.Calendar, s.From, s.To)
	if !slices.ContainsFunc(shares, s.Owner.owns) {
		return
	}
	d, isLate := (&search{History: h}).firstDelay()
	account := Account{
		Account:  casefile.AccountOf(shares, s.Owner.Unit, s.Owner.Officer),
		District: h.Case.District, Case: h.Case.ID, Procedure: h.Case.Procedure,
		Open: !h.Case.Ended(), Overdue: isLate,
	}
	if isLate && !d.isExcused {
		account.Responsible = s.Owner.owns(casefile.Share{Unit: d.unit, Officer: d.party().Officer})
	}
	s.Accounts = append(s.Accounts, account)
}
