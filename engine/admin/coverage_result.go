package admin

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Coverage reports which districts run which procedures, and how well.
type Coverage struct {
	Districts  []string            `json:"districts"`         // the ids of all districts that are compared
	Titles     map[string]string   `json:"district_titles"`   // their names, by id
	Procedures []ProcedureCoverage `json:"procedures"`        // one element for each published procedure
	Common     []string            `json:"common"`            // the procedures that run in one version, and none lacks
	Scheduled  []ScheduledAdoption `json:"scheduled"`         // the scheduled adoptions, the earliest first
	Calendars  []CalendarCoverage  `json:"calendars"`         // the calendars in use, the most used first
	Missing    view.Missing        `json:"missing,omitempty"` // the districts that could not be read, and so are not compared
}

// ProcedureCoverage is one procedure across all districts.
type ProcedureCoverage struct {
	Procedure string             `json:"procedure"` // the name of the procedure
	Title     string             `json:"title"`     // the title of its latest version
	Districts []DistrictCoverage `json:"districts"` // the districts that run it
	Versions  []VersionCoverage  `json:"versions"`  // its published versions, in ascending order
	Lacking   []string           `json:"lacking"`   // the ids of the districts that should run it, but do not
	// Best is the id of the district with the highest on-time share among those with enough settled
	// cases, or null.
	Best *string `json:"best"`
}

// VersionCoverage is one version across all districts.
type VersionCoverage struct {
	Version     int    `json:"version"`            // the number of the version
	Districts   int    `json:"districts"`          // the number of districts that open new cases under it
	OpenCases   int    `json:"open_cases"`         // the number of open cases under it, in the districts whose figures the caller may see
	IsWithdrawn bool   `json:"withdrawn"`          // it was withdrawn or districts have gone back from it, and none runs it
	Decision    string `json:"decision,omitempty"` // the decision that issued it; omitted if its file names none
}

// ScheduledAdoption is a version or a calendar that comes into force on a date.
type ScheduledAdoption struct {
	On        calendar.Date `json:"on"`                  // the date from which it is in force
	Procedure string        `json:"procedure,omitempty"` // the name of the procedure; omitted for a calendar
	Version   int           `json:"version"`             // the version that the districts get; 0 if they stop running it, and for a calendar
	Withdraws int           `json:"withdraws,omitempty"` // the version that is withdrawn then, if any
	Calendar  string        `json:"calendar,omitempty"`  // the calendar, as name@edition; omitted for a procedure
	Title     string        `json:"title"`               // the title of either
	Districts []string      `json:"districts"`           // the ids of the districts that still wait for it
	// IsOverdue reports that the date has come, but it is not recorded yet: no engine has run, or
	// the districts have ceased to be ready for it.
	IsOverdue bool `json:"overdue"`
	// Problems says, once it is overdue, what holds it up in each district that is not ready.
	Problems []string `json:"problems,omitempty"`
}

// WhyOverdue returns the problems of an overdue adoption or, if it has none, that it waits for an engine.
func (s ScheduledAdoption) WhyOverdue(lang i18n.Lang) []string {
	if !s.IsOverdue || len(s.Problems) > 0 {
		return s.Problems
	}
	p := i18n.Printer{Lang: lang}
	return []string{p.Say("The districts are ready; a running server, or the next change, records it.")}
}

// What says what is scheduled, without the title.
func (s ScheduledAdoption) What(lang i18n.Lang) string {
	p := i18n.Printer{Lang: lang}
	switch _, edition, _ := strings.Cut(s.Calendar, "@"); {
	case s.Calendar != "":
		return p.Say("edition ") + edition
	case s.Version == 0:
		return p.Say("no longer run")
	case s.Withdraws != 0:
		return p.Say("version::back to ") + p.Version(s.Version)
	}
	return p.Version(s.Version)
}

// CalendarCoverage is a base calendar with the districts that use it.
type CalendarCoverage struct {
	Calendar  string   `json:"calendar"`  // its name and edition, as name@edition
	Title     string   `json:"title"`     // its title, in the reader's language
	Districts []string `json:"districts"` // the ids of the districts
}

// isCommon reports whether the procedure is in force, in one version, and no district lacks it.
func (c *ProcedureCoverage) isCommon() bool {
	isRunByAll := func(v VersionCoverage) bool { return v.Districts == len(c.Districts) }
	return len(c.Districts) > 0 && len(c.Lacking) == 0 && slices.ContainsFunc(c.Versions, isRunByAll)
}

// RunBy returns the ids of the districts that run a version.
func (c *ProcedureCoverage) RunBy(version int) (districts []string) {
	for i := range c.Districts {
		if c.Districts[i].Version == version {
			districts = append(districts, c.Districts[i].District)
		}
	}
	return districts
}

// DistrictCoverage is one procedure in one district. Its counts are 0 unless the caller may see
// the district's report.
type DistrictCoverage struct {
	District  string     `json:"district"`   // the id of the district
	Version   int        `json:"version"`    // the version under which it opens new cases
	RulesHash string     `json:"rules_hash"` // the SHA-256, in hexadecimal, of that version's rules
	Since     *time.Time `json:"since"`      // when the district adopted that version; null if from the beginning
	view.Allowances
	CaseCounts
	OnTime *float64 `json:"on_time"` // the share of Settled that was in time, from 0 to 1; null if there are none
}

// CaseCounts counts the cases of a procedure.
type CaseCounts struct {
	Cases       int64 `json:"cases"`        // the number of cases, open and ended
	Late        int64 `json:"late"`         // the number of open cases in which an office is late
	Settled     int64 `json:"settled"`      // the number of cases that applicants filed and that were settled under a time limit
	SettledLate int64 `json:"settled_late"` // how many of Settled were settled after the due date in force
}

// Plus returns the sum of two counts.
func (c CaseCounts) Plus(o CaseCounts) CaseCounts {
	return CaseCounts{c.Cases + o.Cases, c.Late + o.Late, c.Settled + o.Settled, c.SettledLate + o.SettledLate}
}
