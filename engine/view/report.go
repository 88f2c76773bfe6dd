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
)

// Report analyses the logs of one or more districts over a period. Its texts are in the
// requested language, and its seconds are working time.
type Report struct {
	Districts []DistrictReport `json:"districts"`
	Ranking   []DistrictRank   `json:"ranking"` // of the districts
	AsOf      AsOf             `json:"as_of"`

	query ReportQuery
}

// ReportQuery selects the content and the form of a report.
type ReportQuery struct {
	// District, Unit and Procedure restrict the report. Empty means all.
	District, Unit, Procedure string
	// From and To bound the period. Each is an instant or a whole date, local to the district.
	// Empty means from the beginning and until now.
	From, To string
	// Owner is a unit or an officer for whom to report time accounts.
	Owner string
	// Network reports how cases circulate between units. Designed includes the round trips
	// that a procedure prescribes.
	Network, Designed bool
	// Reader returns the person as whom a case is read, which decides whether answers are
	// shown. Nil means the operator of the store.
	Reader func(district, id string) (string, error)
	// Indicators, if set, replaces the district's own framework.
	Indicators *finding.Framework
	// MinCases is the number of cases that a unit needs to be ranked, at least 1. Top is the
	// number of lines that the text shows of each list.
	MinCases, Top int
	// All makes the text show every finding, even those that still await an answer.
	All bool
	// Progress, if set, is called before a district's log is read. The function it returns
	// receives the number of entries read so far, and 0 at the end.
	Progress func(district string) func(entries int)
}

// Score sums up the findings of a unit or district. Rank is null below --min-cases.
type Score struct {
	Cases    int `json:"cases"`
	Findings int `json:"findings"`
	Weight   int `json:"weight"` // the sum of the findings' indicator weights
	Praise   int `json:"praise"`
	// Per100 is the weight per hundred cases. Rank 1 has the highest.
	Per100 float64 `json:"weight_per_100_cases"`
	Rank   *int    `json:"rank"`
}

// DistrictRank is a district's row in the ranking.
type DistrictRank struct {
	District string           `json:"district"`
	Title    string           `json:"title"`
	First    finding.Outcomes `json:"by_first_due"`
	Late     int              `json:"late"` // open cases that are late, summed over DistrictReport.Backlogs
	Score
}

// DistrictReport is the report of one district.
type DistrictReport struct {
	District   string     `json:"district"`
	Title      string     `json:"title"`
	From       *time.Time `json:"from"` // null: from the beginning
	To         time.Time  `json:"to"`
	Indicators *string    `json:"indicators"` // null: the district has no framework
	Calendar   string     `json:"calendar"`

	Backlogs []Backlog         `json:"backlogs"` // those with the most late cases first
	Vacant   []Vacancy         `json:"vacant"`   // current vacancies; empty for a past period
	Findings []CaseFinding     `json:"findings"`
	Offices  []OfficeFinding   `json:"offices"`
	Cycles   []DependencyCycle `json:"cycles"` // defects of the catalogue, not of the district
	Units    []UnitReport      `json:"units"`

	Cases      CaseFlow         `json:"cases"`       // filed by people
	Children   CaseFlow         `json:"child_cases"` // opened by other cases
	Procedures []ProcedureCount `json:"procedures"`
	Readings   []Reading        `json:"readings"`
	Watched    []SystemCount    `json:"watched"` // dossiers of official systems, counted only here

	Manifestations []Manifestation `json:"manifestations"`
	Owner          string          `json:"owner,omitempty"`    // the name of the owner of Accounts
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

// CaseFinding is a finding with its case. Ready reports that it was answered, or that its
// parties have had three working days to answer.
type CaseFinding struct {
	CaseRef
	Ready bool `json:"ready"`
	Finding
}

// Backlog counts the open cases that wait for a unit in one state. Late counts those whose
// visit or case is late. Since is when the oldest arrived.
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

// Vacancy is a role that nobody in a unit has, although cases wait for it. The delay is
// nobody's fault.
type Vacancy struct {
	Unit      string `json:"unit"`
	UnitTitle string `json:"unit_title"`
	Role      string `json:"role"`
	RoleTitle string `json:"role_title"`
	Cases     int    `json:"cases"`
}

// OfficeFinding is a finding about the habits of an office rather than about one case.
type OfficeFinding struct {
	Indicator  string             `json:"indicator"`
	Title      string             `json:"title"`
	Severity   finding.Severity   `json:"severity"`
	Message    string             `json:"message"`
	Unit       string             `json:"unit,omitempty"`
	Officer    string             `json:"officer,omitempty"`
	From       time.Time          `json:"from"`
	To         time.Time          `json:"to"`
	Count      int                `json:"count"`
	Entries    []finding.Citation `json:"entries"`
	Parameters map[string]string  `json:"parameters"`
}

// UnitReport holds the workload and the score of a unit.
type UnitReport struct {
	// District is the district that the unit belonged to, which differs before a merger.
	District string `json:"district"`
	Unit     string `json:"unit"`
	Title    string `json:"title"`
	Score
	Early  int     `json:"early"` // Early to Open count visits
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
	Children  CaseFlow `json:"child_cases"`
}

// CaseFlow counts the cases of a period, and their outcomes against each kind of due date.
type CaseFlow struct {
	Received int              `json:"received"` // Carried plus New
	Carried  int              `json:"carried"`
	New      int              `json:"new"`
	First    finding.Outcomes `json:"by_first_due"`
	Due      finding.Outcomes `json:"by_due"`
	Promised finding.Outcomes `json:"by_promised_date"`
}

// Reading is a measuring indicator with its values.
type Reading struct {
	Indicator   string         `json:"indicator"`
	Reading     string         `json:"reading"`
	Title       string         `json:"title"`
	Description string         `json:"description"`
	Values      []ReadingValue `json:"values"`
}

// ReadingValue is one number of a reading. Value is null if there is no data.
type ReadingValue struct {
	Name       string            `json:"name"`
	Title      string            `json:"title"`
	Unit       finding.ValueUnit `json:"unit"`
	Value      *float64          `json:"value"`
	Part       int64             `json:"part"`
	Whole      int64             `json:"whole,omitempty"`
	Among      string            `json:"among,omitempty"`
	Measurable bool              `json:"measurable"`
}

// Manifestation counts the findings for one kind of conduct. Found is null if no indicator
// measures it.
type Manifestation struct {
	ID         string           `json:"id"`
	Title      string           `json:"title"`
	Measured   finding.Measured `json:"measured"`
	Official   bool             `json:"official"`
	Indicators []string         `json:"indicators"`
	Found      *int             `json:"found"`
}

// TimeAccount splits the working time of a case from the viewpoint of one unit or officer.
type TimeAccount struct {
	CaseRef
	Worked  float64 `json:"worked_seconds"`
	Watched float64 `json:"watched_seconds"` // they held the case while it waited
	Others  float64 `json:"others_seconds"`
	Open    bool    `json:"open"`
	Overdue bool    `json:"overdue"`
}

// Severities lists the severities other than praise, the most serious first.
var Severities = []finding.Severity{finding.Serious, finding.Warning, finding.Note}

// HasFindings reports whether any finding is at least as serious as least.
func (r Report) HasFindings(least finding.Severity) bool {
	serious := Severities[:slices.Index(Severities, least)+1]
	return slices.ContainsFunc(r.Districts, func(d DistrictReport) bool {
		return slices.ContainsFunc(d.Findings, func(f CaseFinding) bool { return slices.Contains(serious, f.Severity) }) ||
			slices.ContainsFunc(d.Offices, func(f OfficeFinding) bool { return slices.Contains(serious, f.Severity) })
	})
}

// reportColumns is the CSV header. The first column gives the kind of each row.
var reportColumns = []string{
	"record", "district", "unit", "officer", "procedure", "case", "indicator", "severity",
	"title", "from", "to", "working_seconds", "entries", "part", "whole", "value",
	"number", "answer", "as_of",
}

// WriteCSV writes one row per finding, reading value and time account.
func (r Report) WriteCSV(out io.Writer) error {
	w := csv.NewWriter(out)
	_ = w.Write(reportColumns) // w.Error reports failures at the end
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
			row("finding", d.District, unit, officer, f.Procedure, f.Case, f.Indicator,
				string(f.Severity), f.Message, stamp(f.From), stamp(f.To),
				number(f.WorkingSeconds), joinMapped(f.Entries, " ", formatSeq), "", "", "", f.CaseNumber, f.answerCell())
		}
		for _, f := range d.Offices {
			row("office", d.District, f.Unit, f.Officer, "", "", f.Indicator, string(f.Severity),
				f.Message, stamp(f.From), stamp(f.To), "", "", fmt.Sprint(f.Count))
		}
		for _, x := range d.Readings {
			for _, v := range x.Values {
				value := ""
				if v.Value != nil {
					value = number(*v.Value)
				}
				row("reading", d.District, r.query.Unit, "", r.query.Procedure, "", x.Indicator, "", x.Title+": "+v.Title,
					"", stamp(d.To), "", "", fmt.Sprint(v.Part), fmt.Sprint(v.Whole), value)
			}
		}
		for _, x := range d.Accounts {
			row("account", d.District, r.query.Owner, "", x.Procedure, x.Case, "", "", "", "", stamp(d.To),
				number(x.Worked), "", number(x.Worked), number(x.Worked+x.Watched+x.Others), "", x.CaseNumber)
		}
	}
	w.Flush()
	return w.Error()
}

// answerCell joins the answers to a finding into one cell.
func (f *CaseFinding) answerCell() string {
	return joinMapped(f.Answers, "\n", func(e Entry) string { return e.By + ": " + e.ReasonText })
}
