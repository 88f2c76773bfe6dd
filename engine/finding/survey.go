package finding

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding/measure"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/procedure"
)

// Survey follows all cases of one district. Set the first group of fields, and
// read the second after Finish.
type Survey struct {
	Register Register
	// Machine finds a procedure by its identity.
	Machine func(identity string) (*procedure.Machine, error)
	// From and To bound the period, both included. What comes after To is left
	// out, as if nobody knew it yet.
	From, To time.Time
	// Procedure and Unit, where they are not empty, leave out all other cases:
	// those of another procedure, and those that the unit never had.
	Procedure, Unit string
	// Designed is that of Find.
	Designed bool
	// Owner, unless it is nobody, wants an account of every case that they had.
	Owner Owner
	// Traffic, if it is set, counts the handovers of the cases opened in the period.
	Traffic *Traffic

	// Cases are the findings that stand, each as it was said last in the period,
	// by instant, then case.
	Cases []CaseFinding
	// Offices are those about offices, in the order in which they were proven.
	Offices []OfficeFinding
	// Sum is what was counted.
	Sum measure.Sum
	// Accounts are those that Owner wants, by case.
	Accounts []Account

	open    map[string]*history.History
	answers map[string][]*casefile.Entry // answers to findings, by case
	pending []pendingFinding             // of the last Cases, until Finish
	office  *officeScan                  // nil while no framework is in force
}

// CaseFinding is a finding with the case that it is about.
type CaseFinding struct {
	Finding
	ID           string // among those of the case
	District     string // whose log has the case
	UnitDistrict string // the district whose unit the first party was when it was proven
	Case         string
	Procedure    string
	Machine      *procedure.Machine
	// Answers are those given until the end of the period.
	Answers []*casefile.Entry
}

// pendingFinding is all that a case proves, and the place of one finding among it.
type pendingFinding struct {
	found []Finding
	index int
}

// Add takes in the next entry of the district's log, and keeps it.
func (s *Survey) Add(id string, e *casefile.Entry) error {
	if e.At.After(s.To) {
		return nil
	}
	if e.Kind == casefile.Answered && s.answers != nil {
		s.answers[id] = append(s.answers[id], e)
	}
	h, err := s.historyOf(id, e)
	if h == nil || err != nil { // left out, or ended: what a child still tells it changes nothing here
		return err
	}
	if err := h.Append(e); err != nil {
		return err
	}
	if f := s.Register.Framework(e.Register); s.office == nil || s.office.framework != f {
		s.finishOfficeScan(e.At)
		if f != nil {
			s.office = newOfficeScan(f)
		}
	}
	if s.office != nil && !e.Kind.IsAnnotation() {
		s.office.add(h)
	}
	if h.Case.Ended() {
		delete(s.open, id)
		return s.finishCase(h)
	}
	return nil
}

// historyOf finds that of a case, or begins it when the case is opened; nil for one
// that is left out.
func (s *Survey) historyOf(id string, e *casefile.Entry) (*history.History, error) {
	if e.Opening == nil {
		return s.open[id], nil
	}
	if s.Procedure != "" && e.Opening.Procedure != s.Procedure {
		return nil, nil
	}
	m, err := s.Machine(e.Opening.Identity)
	if err != nil {
		return nil, err
	}
	if s.open == nil {
		s.answers = map[string][]*casefile.Entry{}
		s.open, s.Sum.From, s.Sum.To = map[string]*history.History{}, s.From, s.To
	}
	s.open[id] = history.New(s.Register, m)
	return s.open[id], nil
}

// Finish says what is proven until To of the cases that are open then, and counts
// them.
func (s *Survey) Finish() error {
	for _, id := range slices.Sorted(maps.Keys(s.open)) {
		if err := s.finishCase(s.open[id]); err != nil {
			return err
		}
	}
	s.open = nil
	s.finishOfficeScan(s.To)
	for i, p := range s.pending {
		x := &s.Cases[len(s.Cases)-len(s.pending)+i]
		x.Answers = AnswersTo(p.found, p.index, s.answers[x.Case])
	}
	s.pending = nil
	slices.SortStableFunc(s.Cases, func(a, b CaseFinding) int {
		return cmp.Or(a.At.Compare(b.At), strings.Compare(a.Case, b.Case))
	})
	slices.SortFunc(s.Accounts, func(a, b Account) int { return strings.Compare(a.Case, b.Case) })
	return nil
}

// finishCase keeps what a case proves, and counts it: it has ended, or the period has.
func (s *Survey) finishCase(h *history.History) error {
	if err := h.Settle(s.To); err != nil {
		return err
	}
	found := Find(s.Register, h, s.Designed)
	for i, f := range found {
		if !f.At.Before(s.From) && (s.Unit == "" || slices.ContainsFunc(f.Parties, func(p Party) bool { return p.Unit == s.Unit })) {
			s.Cases = append(s.Cases, CaseFinding{Finding: f, ID: ID(found, i), District: h.Case.District, UnitDistrict: measure.DistrictAt(h, f.At), Case: h.Case.ID, Procedure: h.Case.Procedure, Machine: h.Machine})
			s.pending = append(s.pending, pendingFinding{found, i})
		}
	}
	if s.Traffic != nil && !h.Case.Opened.Before(s.From) {
		s.Traffic.Add(h)
	}
	had := s.Unit == "" || slices.ContainsFunc(h.Holds[history.Units], func(x history.Hold) bool { return x.Holder == s.Unit })
	if had && s.Sum.Add(h) {
		s.addAccount(h)
	}
	return nil
}

// finishOfficeScan ends the running office scan, if any, and keeps its findings.
func (s *Survey) finishOfficeScan(at time.Time) {
	if s.office == nil {
		return
	}
	for _, f := range s.office.finish(at) {
		if !f.At.Before(s.From) && (s.Unit == "" || f.Unit == s.Unit) {
			s.Offices = append(s.Offices, f)
		}
	}
	s.office = nil
}

// Owner is a unit, an officer, or an officer in a unit.
type Owner struct{ Unit, Officer string }

// owns reports whether they had the case in a share, if only overnight.
func (o Owner) owns(x casefile.Share) bool {
	return (o.Unit == "" || o.Unit == x.Unit) && (o.Officer == "" || o.Officer == x.Officer)
}

// Account is the working time of a case in the period, as its owner answers for
// it: the time that they had it, and the time that they did not.
type Account struct {
	casefile.Account
	District  string // whose log has the case
	Case      string
	Procedure string
	Open      bool
	Overdue   bool // a clock ran out, whoever had the case then
}

// addAccount writes the owner's account of a case, if they ever had it.
func (s *Survey) addAccount(h *history.History) {
	if s.Owner == (Owner{}) {
		return
	}
	var ledger casefile.Ledger
	overdue := false
	for i := range h.Entries {
		e := &h.Entries[i]
		ledger.Step(e.Entry)
		overdue = overdue || e.IsOverdue() && e.Deadline.Timer != procedure.VisitClock
	}
	shares := ledger.Between(h.Calendar, s.From, s.To)
	if slices.ContainsFunc(shares, s.Owner.owns) {
		s.Accounts = append(s.Accounts, Account{
			Account: casefile.AccountOf(shares, s.Owner.Unit, s.Owner.Officer), District: h.Case.District, Case: h.Case.ID, Procedure: h.Case.Procedure,
			Open: !h.Case.Ended(), Overdue: overdue,
		})
	}
}
