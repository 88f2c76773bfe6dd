package report

import (
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/view"
)

// ReportQuery selects the cases and the period of a report, and says how much detail to show when the report is
// rendered as text.
type ReportQuery struct {
	// Unit restricts the report to one unit and the units under it, and Procedure to one procedure. Each is an id or a
	// title, or empty for all. Confidential cases are included only if the caller is an auditor and sets Procedure.
	Unit, Procedure string
	// From and To bound the period. Each is a date such as "2026-03-09", or a date and time, in the district's time
	// zone. A date includes the whole day. An empty From means the beginning of the history, and an empty To means now.
	From, To string
	// Owner is the id of a unit or an officer. If it is set, the report shows how much of each case's time that unit or
	// officer spent.
	Owner string
	// Indicators, if not nil, replaces the district's indicator set: the rules that detect problems such as
	// buck-passing.
	Indicators *finding.IndicatorSet
	// Top is the number of items that the text form shows from each long list.
	Top int
	// All makes the text form show every finding, even if the people concerned have not yet had time to answer it. It
	// also adds the number of findings for each kind of misconduct.
	All bool
	// Progress, if not nil, is called before each district's log is read. It returns a callback, which is called
	// periodically with the number of entries read so far, and with 0 at the end.
	Progress func(district string) func(entries int)
}

// Report holds the case counts and the findings of one or more districts over a period. Its texts are in the requested
// language, and its durations are in seconds of working time.
type Report struct {
	Districts []DistrictReport `json:"districts"` // the report of each district
	AsOf      view.AsOf        `json:"as_of"`     // the time and the log positions that the response reflects

	// Query is the query that produced the report. It says how much detail the text form shows.
	Query ReportQuery `json:"-"`
}

// HasFindings reports whether the report has any finding of the given severity or a more serious one.
func (r Report) HasFindings(least finding.Severity) bool {
	serious := view.Severities[:slices.Index(view.Severities, least)+1]
	isSeriousCase := func(f CaseFinding) bool { return slices.Contains(serious, f.Severity) }
	isSeriousOffice := func(f OfficeFinding) bool { return slices.Contains(serious, f.Severity) }

	return slices.ContainsFunc(r.Districts, func(d DistrictReport) bool {
		return slices.ContainsFunc(d.Findings, isSeriousCase) || slices.ContainsFunc(d.Offices, isSeriousOffice)
	})
}

// Report returns the case counts of a period, and its findings: suspicious patterns, such as passing a case on instead
// of dealing with it. Officers can respond to a finding, and the report quotes their answers if the caller may read
// them.
//
// The report covers the client's district. If the client has no district, it covers all districts on which the caller
// may report. If the query names a unit or an officer, districts that do not have them are left out.
//
// Report reads the journals of the open cases. It also reads those of the cases that were active between the start of
// the period's first calendar quarter and the end of the period. If the period has no start, or the stored case
// summaries are unusable, it reads each district's whole log.
//
// It needs the right [auth.OpReport]. It returns [errs.ErrInvalid] if the period is malformed or ends before it starts,
// or if no district matches the query's Unit, Owner and Procedure.
func (c Client) Report(ctx context.Context, query ReportQuery) (Report, error) {
	ctx, call, err := c.begin(ctx, apicall.Query)
	if err != nil {
		return Report{}, err
	}
	districts, err := call.Rights.DistrictsToReport(ctx)
	if err != nil {
		return Report{}, err
	}

	// The two empty arguments are the filters by state and by officer, which a report does not have.
	err = call.Find.ResolveFilters(ctx, call.Within, &query.Procedure, new(""), &query.Unit, new(""))
	if err != nil {
		return Report{}, err
	}

	doc := Report{Districts: []DistrictReport{}, Query: query}
	// filtersMatch becomes true at the first district that has the unit, the owner and the procedure of the query.
	filtersMatch := query.Unit == "" && query.Owner == "" && query.Procedure == ""
	for _, district := range districts {
		described, err := call.District(ctx, district)
		if err != nil {
			return Report{}, err
		}

		owner := ownerIn(described, query.Owner)
		lacksUnit := query.Unit != "" && described.Unit(query.Unit) == nil
		lacksOwner := query.Owner != "" && owner == (finding.Owner{})
		if lacksUnit || lacksOwner {
			continue
		}

		surveyed, err := call.survey(ctx, described, &query, &finding.Survey{Owner: owner})
		if err != nil {
			return Report{}, err
		}
		filtersMatch = filtersMatch || surveyed.matchesProcedureFilter()

		part := surveyed.report()
		if err := call.addCycles(ctx, &part, surveyed); err != nil {
			return Report{}, err
		}
		doc.Districts = append(doc.Districts, part)
	}

	// Some districts may lack the unit, owner or procedure. The query is invalid only if no district matches.
	if !filtersMatch {
		asked := strings.TrimSpace(query.Unit + " " + query.Owner + " " + query.Procedure)
		return Report{}, errs.New(errs.ErrInvalid, "no district has a unit, role or procedure that matches “%s”", asked).About(errs.NounUnit)
	}

	doc.AsOf, err = call.Read.AsOf(ctx, call.Within)
	if err != nil {
		return Report{}, err
	}
	return doc, nil
}

// matchesProcedureFilter reports whether the procedure in the report's query is known in this district: the district
// has run it, or cases of it were counted. It also returns true if the query names no procedure.
func (s *survey) matchesProcedureFilter() bool {
	name := s.query.Procedure
	return name == "" || len(s.Sum.Procedures) > 0 || lastVersion(s.District, name) > 0
}

// ownerIn resolves the id in [ReportQuery.Owner], which names the unit or officer whose time a report should show. It
// tries the id first as a unit of the district, and then as an officer of a present or former unit. It returns the zero
// Owner if the id is neither.
func ownerIn(d *presenter.District, id string) finding.Owner {
	if d.Unit(id) != nil {
		return finding.Owner{Unit: id}
	}

	units := d.Organisation().Units()
	for _, state := range append(slices.Clip(d.Continued), d.ConfigLog) {
		units = slices.Concat(units, state.Timeline.FormerUnits())
	}
	if slices.ContainsFunc(units, func(u organisation.Unit) bool { return u.ListsOfficer(id) }) {
		return finding.Owner{Officer: id}
	}
	return finding.Owner{}
}

// addCycles fills in doc.Cycles, which lists the procedures that depend on each other in a circle. For example, if
// permit A requires permit B and B requires A, nobody can obtain either. This is the only part of a district's report
// that does not come from journals.
func (c *call) addCycles(ctx context.Context, doc *DistrictReport, s *survey) error {
	for _, run := range s.runs {
		isAskedFor := s.query.Procedure == "" || s.query.Procedure == run.Name
		if !isAskedFor || !run.NeedsResults {
			continue
		}

		published, err := c.Districts.Procedure(ctx, run.Name, run.Version)
		if err != nil {
			return err
		}
		cycles, err := c.Districts.FindCycles(ctx, s.Organisation(), published.Machine)
		if err != nil {
			return err
		}
		doc.Cycles = append(doc.Cycles, presenter.DependencyCycles(published.Machine, cycles, s.Lang)...)
	}
	return nil
}
