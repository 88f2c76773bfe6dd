package report

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// InspectionQuery asks for the cases with one kind of finding, or for those that looped between two units.
type InspectionQuery struct {
	// Finding is the id or title of an indicator that looks at single cases, such as "ping-pong".
	Finding string
	// Between are two units, by id or name. A case went round if one got it back from the other.
	Between [2]string
	// From and To are as in [ReportQuery].
	From, To string
}

// Inspection lists the cases that an inspector has asked for.
type Inspection struct {
	District string          `json:"district"` // the id of the district
	Title    string          `json:"title"`    // what was looked for, in the reader's language
	From     *time.Time      `json:"from"`     // the start of the period; null if it is from the beginning
	To       time.Time       `json:"to"`       // the end of the period
	Cases    []InspectedCase `json:"cases"`    // by number; a case with several such findings comes once for each
	Offset   calendar.Offset `json:"offset"`   // the offset of local time from UTC at the end of the period, such as "+07:00"
	Zone     calendar.Zone   `json:"zone"`     // the district's time zone, such as "Europe/London", or its fixed offset
	AsOf     view.AsOf       `json:"as_of"`    // the time and the log positions that the response reflects
}

// InspectedCase is a case with what was found in it.
type InspectedCase struct {
	CaseRef
	From    time.Time `json:"from"`                   // when it began
	To      time.Time `json:"to"`                     // when it ended, or the end of the period
	Count   int       `json:"count"`                  // how often it happened; 0 if the indicator does not count
	Unit    string    `json:"unit_title,omitempty"`   // the name of the first unit that the finding names
	Officer string    `json:"officer_name,omitempty"` // the name of its officer, if the finding names one
	Entries []int64   `json:"entries"`                // the sequence numbers of the entries that prove it
	Message string    `json:"message"`                // what was found, in a sentence
}

// Heading says what was looked for, in which period, and how many rows there are.
func (d Inspection) Heading() i18n.Text {
	period := i18n.T("until %s", view.FormatTime(d.To, d.Zone))
	if d.From != nil {
		period = i18n.T("from %s %v", view.FormatTime(*d.From, d.Zone), period)
	}
	return i18n.T("%s: %d found, %v", d.Title, len(d.Cases), period)
}

// Inspect returns the cases of the client's district that had one kind of finding in a period, or that looped between
// two units in that period. Like [Client.Report], it reads the journals of the period's cases.
//
// It needs the right [auth.OpReport]. It returns [engine.ErrInvalid] unless the query names either one known
// indicator or two different known units, or if the period is malformed or ends before it starts.
func (c Client) Inspect(ctx context.Context, query InspectionQuery) (doc Inspection, err error) {
	ctx, call, err := c.begin(ctx, core.Query)
	if err != nil {
		return Inspection{}, err
	}
	district, err := call.Rights.DistrictFor(ctx, auth.OpReport)
	if err != nil {
		return Inspection{}, err
	}

	described, err := call.District(ctx, district)
	if err != nil {
		return Inspection{}, err
	}
	if err := call.resolveInspection(ctx, described, &query); err != nil {
		return Inspection{}, err
	}

	// One survey serves both kinds of query. If the query names a finding, Between is empty and matches no handover.
	rounds := &roundFinder{between: query.Between}
	period := ReportQuery{From: query.From, To: query.To}
	surveyed, err := call.survey(ctx, described, &period, &finding.Survey{Each: rounds.add})
	if err != nil {
		return Inspection{}, err
	}

	// The survey has looked up the numbers of the cases with findings, but a round trip need not be a finding.
	var keys []store.Key
	for _, round := range rounds.found {
		keys = append(keys, record.CaseKey(round.district, round.caseID))
	}
	numbers, err := call.Numbers(ctx, keys)
	if err != nil {
		return Inspection{}, err
	}

	doc = surveyed.inspection(&query, rounds.found, numbers)
	doc.AsOf, err = call.Read.AsOf(ctx, district)
	if err != nil {
		return Inspection{}, err
	}
	return doc, nil
}

// resolveInspection replaces the names in a query with ids, and checks that the query asks for either one indicator or
// two units.
func (c *call) resolveInspection(ctx context.Context, d *presenter.District, query *InspectionQuery) (err error) {
	units := &query.Between
	switch {
	case query.Finding != "" && units[0] == "" && units[1] == "":
		var known match.Candidates
		for _, indicator := range d.CaseIndicators() {
			known.Add(indicator.ID, false, indicator.Title)
		}
		// An unknown indicator becomes an ErrInvalid, as an unknown unit does in ResolveFilters. Both are only filters,
		// and ErrNotFound would say that the report itself does not exist.
		query.Finding, err = known.Find(errs.NounFinding, query.Finding)
		return errmap.AsInvalid(err)

	case query.Finding == "" && units[0] != "" && units[1] != "":
		for i := range units {
			// Only the unit is looked up. The procedure, the state and the officer are left empty.
			if err := c.Find.ResolveFilters(ctx, d.Register.District, new(""), new(""), &units[i], new("")); err != nil {
				return err
			}
		}
		// Compare only now, because two different names may mean the same unit.
		if units[0] != units[1] {
			return nil
		}
	}
	return errs.New(errs.ErrInvalid, "name either a finding or two different units")
}

// inspection returns the survey's findings of the kind that a query asks for, and the round trips that were found
// during the survey. numbers has the case numbers of those round trips, by id.
func (s *survey) inspection(query *InspectionQuery, rounds []caseRound, numbers map[string]string) Inspection {
	report := s.report()
	doc := Inspection{
		District: report.District,
		Title:    s.inspectionTitle(query),
		From:     report.From,
		To:       report.To,
		Cases:    []InspectedCase{},
		Offset:   report.Offset,
		Zone:     report.Zone,
	}

	// Units and officers are named as in the district of the case, which may be a predecessor.
	districtOf := map[string]*presenter.District{}
	for i := range s.Cases {
		districtOf[s.Cases[i].Case] = s.member(s.Cases[i].District)
	}
	for _, f := range report.Findings {
		// A query for two units names no finding, so it gets only the round trips below.
		if f.Indicator != query.Finding {
			continue
		}
		row := InspectedCase{
			CaseRef: f.CaseRef,
			From:    f.From,
			To:      f.To,
			Count:   f.Count,
			Entries: f.Entries,
			Message: f.Message,
		}
		// A row has room for one unit and one officer, so it shows the first party, if the finding names any.
		if len(f.Parties) > 0 {
			row.Unit = cmp.Or(f.Parties[0].Agency, districtOf[f.Case].UnitTitleAt(f.Parties[0].Unit, f.Since))
			row.Officer = districtOf[f.Case].OfficerAt(f.Parties[0].Officer, f.Since)
		}
		doc.Cases = append(doc.Cases, row)
	}

	for _, round := range rounds {
		doc.Cases = append(doc.Cases, round.describe(numbers[round.caseID], s.Lang))
	}

	slices.SortStableFunc(doc.Cases, func(a, b InspectedCase) int { return cmp.Compare(a.CaseNumber, b.CaseNumber) })
	return doc
}

// inspectionTitle says what a query looks for.
func (s *survey) inspectionTitle(query *InspectionQuery) (title string) {
	if query.Finding == "" {
		one := s.unitTitleAtEnd(query.Between[0])
		other := s.unitTitleAtEnd(query.Between[1])
		return i18n.T("In a loop between %s and %s", one, other).In(s.Lang)
	}

	for _, indicator := range s.CaseIndicators() {
		if indicator.ID == query.Finding {
			title = indicator.Title.In(s.Lang)
		}
	}
	return title
}

// roundFinder collects the cases that went round between two units: one of them handed the case to the other,
// and in the period got it back from there.
type roundFinder struct {
	between [2]string
	found   []caseRound
}

// add records a case if it went round in the period that began at from. h reaches up to the end of that period.
// At least one handover between the two units must be a detour from the designed path.
func (r *roundFinder) add(h *history.History, from time.Time) {
	round := caseRound{district: h.Case.District, caseID: h.Case.ID, machine: h.Machine}
	hasSent := map[string]bool{} // by unit
	hasDetour := false

	periods := h.HoldingPeriods[history.Units]
	for i := 1; i < len(periods); i++ {
		period := &periods[i]
		sender := periods[i-1].Holder
		receiver := period.Holder
		isBetweenUnits := r.between == [2]string{sender, receiver} || r.between == [2]string{receiver, sender}
		if !isBetweenUnits {
			continue
		}

		// Handovers before the period still count as sending, because a case that left then may come back in it.
		if hasSent[receiver] && !period.At.Before(from) {
			round.returns++
		}
		hasSent[sender] = true
		hasDetour = hasDetour || period.Route.IsDetour()

		round.entries = append(round.entries, period.Seq)
		round.from = cmp.Or(round.from, period.At)
		round.to = period.At
	}

	// A round trip that the procedure prescribes is nobody's fault.
	if round.returns > 0 && hasDetour {
		r.found = append(r.found, round)
	}
}

// caseRound is how one case went round.
type caseRound struct {
	district, caseID string
	machine          *procedure.Machine
	// entries are the handovers between the two units; from and to are the times of the first and the last.
	// returns counts those of the period that brought the case back.
	entries  []int64
	from, to time.Time
	returns  int
}

// describe returns the row of an inspection for the case, which has the given case number.
func (r *caseRound) describe(number string, lang i18n.Lang) InspectedCase {
	message := i18n.T("Handovers between the two units: %d; returns in the period: %d", len(r.entries), r.returns)
	return InspectedCase{
		CaseRef: CaseRef{
			Case:           r.caseID,
			CaseNumber:     number,
			Procedure:      r.machine.Name,
			ProcedureTitle: r.machine.Title.In(lang),
		},
		From:    r.from,
		To:      r.to,
		Count:   r.returns,
		Entries: r.entries,
		Message: message.In(lang),
	}
}
