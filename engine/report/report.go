package report

import (
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/view"
)

// ReportQuery selects the content and the form of a report.
type ReportQuery struct {
	// Unit and Procedure restrict the report. Each is an id or a title; empty means all. Confidential
	// cases count only if an auditor names their procedure.
	Unit, Procedure string
	// From and To bound the period. Each is a time or a whole date, local to the district. Empty means from the beginning
	// and until now.
	From, To string
	// Owner is a unit or an officer for whom to report time accounts.
	Owner string
	// Indicators, if set, replaces the district's own framework.
	Indicators *finding.IndicatorSet
	// Top is the number of lines that the text shows of each list.
	Top int
	// All makes the text show every finding, even those that still await an answer, and the manifestations.
	All bool
	// Progress, if set, is called before a district's log is read. The function it returns
	// receives the number of entries read so far, and 0 at the end.
	Progress func(district string) func(entries int)
}

// Report analyses the logs of one or more districts over a period. Its texts are in the
// requested language, and its seconds are working time.
type Report struct {
	Districts []DistrictReport `json:"districts"` // the report of each district
	AsOf      view.AsOf        `json:"as_of"`     // the time and the log positions that the response reflects

	// Query says how much the text shows.
	Query ReportQuery `json:"-"`
}

// HasFindings reports whether any finding is at least as serious as least.
func (r Report) HasFindings(least finding.Severity) bool {
	serious := view.Severities[:slices.Index(view.Severities, least)+1]
	isSeriousCase := func(f CaseFinding) bool { return slices.Contains(serious, f.Severity) }
	isSeriousOffice := func(f OfficeFinding) bool { return slices.Contains(serious, f.Severity) }

	return slices.ContainsFunc(r.Districts, func(d DistrictReport) bool {
		return slices.ContainsFunc(d.Findings, isSeriousCase) || slices.ContainsFunc(d.Offices, isSeriousOffice)
	})
}

// Report returns the findings and counts of a period, for the client's district or, if the client has none, for all
// districts on which the caller may report. A district that lacks the unit or the owner that the query names is left
// out. The report quotes the answers to findings if the caller may read them.
//
// Report reads the journals of the cases that are open, or were active between the start of the period's first quarter
// and the end of the period. Without a start, or without usable summaries, it reads a district's whole log.
//
// It needs the right [auth.OpReport]. It returns [errs.ErrInvalid] if the period is malformed or ends before it
// starts, or if no district has the unit, owner and procedure that the query names.
func (c Client) Report(ctx context.Context, query ReportQuery) (Report, error) {
	ctx, call, err := c.begin(ctx, core.Query)
	if err != nil {
		return Report{}, err
	}
	districts, err := call.Rights.DistrictsToReport(ctx)
	if err != nil {
		return Report{}, err
	}

	// The two empty filters are the state and the officer, by which a report cannot be restricted.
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
		if err := call.completeReport(ctx, &part, surveyed); err != nil {
			return Report{}, err
		}
		doc.Districts = append(doc.Districts, part)
	}

	// Some of the districts may lack what the query names. Only if all do is the query wrong.
	if !filtersMatch {
		asked := strings.TrimSpace(query.Unit + " " + query.Owner + " " + query.Procedure)
		return Report{}, errs.New(errs.ErrInvalid, "no district has a unit, role or procedure that matches «%s»", asked).About(errs.NounUnit)
	}

	doc.AsOf, err = call.Read.AsOf(ctx, call.Within)
	if err != nil {
		return Report{}, err
	}
	return doc, nil
}

// matchesProcedureFilter reports whether the query names no procedure, or one that the district has run or of which
// the survey has counted cases.
func (s *survey) matchesProcedureFilter() bool {
	name := s.query.Procedure
	return name == "" || len(s.Sum.Procedures) > 0 || lastVersion(s.District, name) > 0
}

// ownerIn looks an id up among the present and former units of a district, first as a unit and then as an officer. It
// returns the zero Owner if the id is neither.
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

// completeReport adds what no log shows: the dependency cycles, in which nobody can obtain a document because
// procedures require each other's results.
func (c *call) completeReport(ctx context.Context, doc *DistrictReport, s *survey) error {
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
