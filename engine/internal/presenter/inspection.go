package presenter

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/indicator"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// CaseIndicators returns the district's indicators that look at single cases, sorted by id.
func (d *District) CaseIndicators() []*indicator.Indicator {
	framework := d.Register.LatestFramework()
	if framework == nil {
		return nil
	}
	return mapSlice(framework.CaseIndicators(), framework.Indicator)
}

// Rounds collects the cases that went round between two units: one of them handed the case to the other,
// and in the period got it back from there.
type Rounds struct {
	Between [2]string
	// Designed includes cases in which the procedure prescribes every one of these handovers.
	Designed bool
	Found    []Round
}

// Round is how one case went round.
type Round struct {
	District, Case string
	Machine        *procedure.Machine
	// Entries are the handovers between the two units, made from From to To. Returns counts those of the
	// period that brought the case back.
	Entries  []int64
	From, To time.Time
	Returns  int
}

// Add looks at the history of a case up to the end of a period that began at from.
func (r *Rounds) Add(h *history.History, from time.Time) {
	round := Round{District: h.Case.District, Case: h.Case.ID, Machine: h.Machine}
	holds := h.Holds[history.Units]
	hasSent := map[string]bool{}
	isDetour := false
	for i := 1; i < len(holds); i++ {
		sender, hold := holds[i-1].Holder, &holds[i]
		if sortedPair(sender, hold.Holder) != sortedPair(r.Between[0], r.Between[1]) {
			continue
		}
		if hasSent[hold.Holder] && !hold.At.Before(from) {
			round.Returns++
		}
		hasSent[sender] = true
		isDetour = isDetour || hold.Route.IsDetour()
		round.Entries = append(round.Entries, hold.Seq)
		round.From = cmp.Or(round.From, hold.At)
		round.To = hold.At
	}
	if round.Returns > 0 && (isDetour || r.Designed) {
		r.Found = append(r.Found, round)
	}
}

// Inspection returns the rounds that were found in a survey, whose cases have these numbers, and its
// findings of the kind that a query asks for.
func (s *Survey) Inspection(q *view.InspectionQuery, rounds []Round, numbers map[string]string) view.Inspection {
	report, _ := s.Report()
	doc := view.Inspection{District: report.District, From: report.From, To: report.To, Offset: report.Offset, Zone: report.Zone, Cases: []view.InspectedCase{}}
	for _, x := range s.CaseIndicators() {
		if x.ID == q.Finding {
			doc.Title = x.Title.In(s.Lang)
		}
	}
	districts := map[string]*District{} // by case
	for i := range s.Cases {
		districts[s.Cases[i].Case] = s.member(s.Cases[i].District)
	}
	for _, f := range report.Findings {
		if f.Indicator != q.Finding {
			continue
		}
		row := view.InspectedCase{CaseRef: f.CaseRef, From: f.From, To: f.To, Count: f.Count, Entries: f.Entries, Message: f.Message}
		if len(f.Parties) > 0 {
			row.Unit = districts[f.Case].unitTitleAt(f.Parties[0].Unit, f.Since)
			row.Officer = districts[f.Case].OfficerAt(f.Parties[0].Officer, f.Since)
		}
		doc.Cases = append(doc.Cases, row)
	}
	one := s.UnitTitle(q.Between[0])
	other := s.UnitTitle(q.Between[1])
	if q.Finding == "" {
		doc.Title = i18n.T("In a loop between %s and %s", one, other).In(s.Lang)
	}
	for _, r := range rounds {
		doc.Cases = append(doc.Cases, view.InspectedCase{
			CaseRef: view.CaseRef{Case: r.Case, CaseNumber: numbers[r.Case], Procedure: r.Machine.Name, ProcedureTitle: r.Machine.Title.In(s.Lang)},
			From:    r.From, To: r.To, Count: r.Returns, Entries: r.Entries,
			Message: i18n.T("Handovers between the two units: %d; returns in the period: %d", len(r.Entries), r.Returns).In(s.Lang),
		})
	}
	slices.SortStableFunc(doc.Cases, func(a, b view.InspectedCase) int { return cmp.Compare(a.CaseNumber, b.CaseNumber) })
	return doc
}
