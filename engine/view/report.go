package view

import (
	"encoding/csv"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/finding/measure"
)

// Report is what the logs of some districts say of a period. Words are in the
// language asked for; seconds are working time.
type Report struct {
	Districts []DistrictReport `json:"districts"`
	Ranking   []DistrictRank   `json:"ranking"` // of the districts
	AsOf      AsOf             `json:"as_of"`

	query ReportQuery
}

// ReportQuery says what a report is to tell of, and how.
type ReportQuery struct {
	// District, Unit and Procedure leave out everything else. Empty: all.
	District, Unit, Procedure string
	// From and To bound the period: dates, which count whole, or instants, both
	// local to the district. Empty: from the beginning, until now.
	From, To string
	// Owner is a unit or an officer who wants an account of their cases.
	Owner string
	// Network wants to know how cases go between units, Designed shows rounds,
	// too, that the procedure designs in.
	Network, Designed bool
	// Reader says who looks at a case, as [ShowCase] takes them: answers show to whom may read
	// them. Nil: who keeps the store.
	Reader func(district, id string) (string, error)
	// Indicators, if set, are looked for in place of the district's own.
	Indicators *finding.Framework
	// MinCases is how many cases a unit must have to be ranked, at least 1; Top how
	// many lines of each list the text has.
	MinCases, Top int
	// All has the text tell every finding, also one that still waits for its
	// answer.
	All bool
	// Progress, if set, is asked when a district's log begins to be read. What it
	// returns hears how many entries have been read, and 0 at the end.
	Progress func(district string) func(entries int)
}

// Score adds up what was found of somebody. Rank is null below --min-cases.
type Score struct {
	Cases    int `json:"cases"`
	Findings int `json:"findings"`
	Weight   int `json:"weight"` // of the findings, by their indicators
	Praise   int `json:"praise"`
	// Per100 is the weight for each hundred cases. Of those ranked, 1 has the most.
	Per100 float64 `json:"weight_per_100_cases"`
	Rank   *int    `json:"rank"`
}

// DistrictRank is the place of a district among the others.
type DistrictRank struct {
	District string           `json:"district"`
	Title    string           `json:"title"`
	First    measure.Outcomes `json:"by_first_due"`
	Late     int              `json:"late"` // open cases that are late now, as in DistrictReport.Standing
	Score
}

// DistrictReport is what the log of one district says.
type DistrictReport struct {
	District   string     `json:"district"`
	Title      string     `json:"title"`
	From       *time.Time `json:"from"` // null: from the beginning
	To         time.Time  `json:"to"`
	Indicators *string    `json:"indicators"` // null: the district looks for nothing
	Calendar   string     `json:"calendar"`

	Backlogs []Backlog         `json:"standing"` // where open cases wait for an office, the most late first
	Vacant   []Vacancy         `json:"vacant"`   // now; none of a past period
	Findings []CaseFinding     `json:"findings"`
	Offices  []OfficeFinding   `json:"offices"`
	Cycles   []DependencyCycle `json:"circles"` // defects of the catalogue, not of the district
	Units    []UnitReport      `json:"units"`

	Cases      CaseFlow         `json:"cases"`   // filed by people
	Children   CaseFlow         `json:"ordered"` // by other cases
	Procedures []ProcedureCount `json:"procedures"`
	Readings   []Reading        `json:"readings"`
	Watched    []SystemCount    `json:"watched"` // of official systems, counted nowhere else

	Manifestations []Manifestation `json:"manifestations"`
	Owner          string          `json:"owner,omitempty"`    // the name of whose accounts these are
	Accounts       []TimeAccount   `json:"accounts,omitempty"` // --not-mine
	Network        *Network        `json:"network,omitempty"`  // --network

	Offset calendar.Offset `json:"offset"` // of local time

	score Score
}

// CaseRef identifies a case in a report.
type CaseRef struct {
	Case           string `json:"case"`
	CaseNumber     string `json:"case_number"`
	Procedure      string `json:"procedure"`
	ProcedureTitle string `json:"procedure_title"`
}

// CaseFinding is something found in a case. Ready: it was answered, or those whom it
// concerns have had three working days to do so.
type CaseFinding struct {
	CaseRef
	Ready bool `json:"ready"`
	Finding
}

// Backlog is a step at which open cases wait for a unit. Late are those of which the step,
// or the whole case, is late; Since is when the first of all came there.
type Backlog struct {
	Unit           string    `json:"unit"`
	UnitTitle      string    `json:"unit_title"`
	Procedure      string    `json:"procedure"`
	ProcedureTitle string    `json:"procedure_title"`
	State          string    `json:"state"`
	StateTitle     string    `json:"state_title"`
	Cases          int       `json:"cases"`
	Late           int       `json:"late"`
	Since          time.Time `json:"since"`
}

// Vacancy is a role that nobody in a unit has, though cases wait there for it. It is nobody's
// fault that they lie.
type Vacancy struct {
	Unit      string `json:"unit"`
	UnitTitle string `json:"unit_title"`
	Role      string `json:"role"`
	RoleTitle string `json:"role_title"`
	Cases     int    `json:"cases"`
}

// OfficeFinding is something found about how an office works.
type OfficeFinding struct {
	Indicator  string             `json:"indicator"`
	Title      string             `json:"title"`
	Severity   indicator.Severity `json:"severity"`
	Message    string             `json:"says"`
	Unit       string             `json:"unit,omitempty"`
	Officer    string             `json:"officer,omitempty"`
	From       time.Time          `json:"from"`
	To         time.Time          `json:"to"`
	Count      int                `json:"count"`
	Entries    []finding.Citation `json:"entries"`
	Parameters map[string]string  `json:"parameters"`
}

// UnitReport is what a unit did, and what was found of it.
type UnitReport struct {
	// District is whose unit it was then: before a merger another one's.
	District string `json:"district"`
	Unit     string `json:"unit"`
	Title    string `json:"title"`
	Score
	Early  int     `json:"early"` // steps
	InTime int     `json:"in_time"`
	Late   int     `json:"late"`
	Open   int     `json:"open"`
	Worked float64 `json:"working_seconds"`
}

// ProcedureCount counts the cases of a procedure.
type ProcedureCount struct {
	Procedure string   `json:"procedure"`
	Title     string   `json:"title"`
	Cases     CaseFlow `json:"cases"`
	Children  CaseFlow `json:"ordered"`
}

// CaseFlow counts cases by each of their dues.
type CaseFlow struct {
	Received int              `json:"received"` // carried over, and new
	Carried  int              `json:"carried"`
	New      int              `json:"new"`
	First    measure.Outcomes `json:"by_first_due"`
	Due      measure.Outcomes `json:"by_due"`
	Promised measure.Outcomes `json:"by_promised_date"`
}

// Reading is an indicator that counts, with its values.
type Reading struct {
	Indicator   string         `json:"indicator"`
	Reading     string         `json:"reading"`
	Title       string         `json:"title"`
	Description string         `json:"says"`
	Values      []ReadingValue `json:"values"`
}

// ReadingValue is one number. Value is null when there is none to say.
type ReadingValue struct {
	Name       string       `json:"name"`
	Title      string       `json:"title"`
	Unit       measure.Unit `json:"unit"`
	Value      *float64     `json:"value"`
	Part       int64        `json:"part"`
	Whole      int64        `json:"whole,omitempty"`
	Among      string       `json:"among,omitempty"`
	Measurable bool         `json:"measurable"`
}

// Manifestation says what the indicators found of a conduct. Found is null
// when nothing looks for it.
type Manifestation struct {
	ID         string             `json:"id"`
	Title      string             `json:"title"`
	Measured   indicator.Measured `json:"measured"`
	Official   bool               `json:"official"`
	Indicators []string           `json:"indicators"`
	Found      *int               `json:"found"`
}

// TimeAccount is the working time of a case as one party answers for it.
type TimeAccount struct {
	CaseRef
	Worked  float64 `json:"worked_seconds"`
	Watched float64 `json:"watched_seconds"` // had it while it waited
	Others  float64 `json:"others_seconds"`
	Open    bool    `json:"open"`
	Overdue bool    `json:"overdue"`
}

// Severities are those of findings, the gravest first.
var Severities = []indicator.Severity{indicator.Serious, indicator.Warning, indicator.Note}

// HasFindings reports whether something was found that is at least so grave.
func (r Report) HasFindings(least indicator.Severity) bool {
	grave := Severities[:slices.Index(Severities, least)+1]
	return slices.ContainsFunc(r.Districts, func(d DistrictReport) bool {
		return slices.ContainsFunc(d.Findings, func(f CaseFinding) bool { return slices.Contains(grave, f.Severity) }) ||
			slices.ContainsFunc(d.Offices, func(f OfficeFinding) bool { return slices.Contains(grave, f.Severity) })
	})
}

// reportColumns are those of the CSV: a row for each finding, value and account, told apart by
// the first.
var reportColumns = []string{
	"record", "district", "unit", "officer", "procedure", "case", "indicator", "severity", "title", "from", "to", "working_seconds", "entries", "part", "whole", "value",
	"number", "answer", "as_of",
}

// WriteCSV writes a row for each finding, value and account.
func (r Report) WriteCSV(out io.Writer) error {
	w := csv.NewWriter(out)
	_ = w.Write(reportColumns) // Error tells in the end
	stamp := func(t time.Time) string { return t.Format(time.RFC3339) }
	row := func(cells ...string) {
		cells = append(cells, make([]string, len(reportColumns)-1-len(cells))...)
		_ = w.Write(append(cells, stamp(r.AsOf.At)))
	}
	number := func(f float64) string { return strconv.FormatFloat(f, 'f', -1, 64) }
	for _, d := range r.Districts {
		for _, f := range d.Findings {
			unit, officer := "", ""
			if len(f.Parties) > 0 {
				unit, officer = f.Parties[0].Unit, f.Parties[0].Officer
			}
			row("finding", d.District, unit, officer, f.Procedure, f.Case, f.Indicator, string(f.Severity), f.Message, stamp(f.From), stamp(f.To),
				number(f.WorkingSeconds), joinMapped(f.Entries, " ", formatSeq), "", "", "", f.CaseNumber, f.answerCell())
		}
		for _, f := range d.Offices {
			row("office", d.District, f.Unit, f.Officer, "", "", f.Indicator, string(f.Severity), f.Message, stamp(f.From), stamp(f.To), "", "", fmt.Sprint(f.Count))
		}
		for _, x := range d.Readings {
			for _, v := range x.Values {
				value := ""
				if v.Value != nil {
					value = number(*v.Value)
				}
				row("reading", d.District, r.query.Unit, "", r.query.Procedure, "", x.Indicator, "", x.Title+": "+v.Title, "", stamp(d.To), "", "", fmt.Sprint(v.Part), fmt.Sprint(v.Whole), value)
			}
		}
		for _, x := range d.Accounts {
			row("account", d.District, r.query.Owner, "", x.Procedure, x.Case, "", "", "", "", stamp(d.To), number(x.Worked), "", number(x.Worked), number(x.Worked+x.Watched+x.Others), "", x.CaseNumber)
		}
	}
	w.Flush()
	return w.Error()
}

// answerCell is what those concerned said, in one cell.
func (f *CaseFinding) answerCell() string {
	return joinMapped(f.Answers, "\n", func(e Entry) string { return e.By + ": " + e.ReasonText })
}
