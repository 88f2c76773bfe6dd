package eventlog

import (
	"io"
	"os"
	"strconv"

	"github.com/motcua/motcua/adapters/render"
)

const caseTableHeader = "unit_key,case,events,events_with_unit,handovers,distinct_units,returns," +
	"strict_pingpong_windows,strict_pingpong_nonoverlapping,longest_alternation,max_return_distance\n"

// CaseTable writes a CSV file with one row per case and unit rule, grouped by rule. A log is read only once and its
// cases are not held in memory, so the rows of each rule wait in a temporary file until the end.
type CaseTable struct{ groups []rowGroup }

type rowGroup struct {
	rule  string
	spool *os.File
	rows  *render.CSV
}

// NewCaseTable returns an empty table for the rules of AnalysisOptions.Units. The caller must close it.
func NewCaseTable(rules []UnitRule) (*CaseTable, error) {
	t := &CaseTable{}
	for _, rule := range rules {
		spool, err := os.CreateTemp("", "motcua-*")
		if err != nil {
			t.Close()
			return nil, err
		}
		t.groups = append(t.groups, rowGroup{rule.Name, spool, render.NewCSV(spool)})
	}
	return t, nil
}

// Close removes the temporary files.
func (t *CaseTable) Close() {
	for _, g := range t.groups {
		_ = g.spool.Close() // the content is no longer needed
		_ = os.Remove(g.spool.Name())
	}
}

// AddRow spools a row. It has the signature of AnalysisOptions.Row.
func (t *CaseTable) AddRow(rule int, row CaseRow) error {
	group := &t.groups[rule]
	counts := []int{ // in the order of caseTableHeader
		row.Events, row.WithUnit, row.Handovers, row.Units, row.Returns,
		row.PingPongs, row.Disjoint, row.LongestAlternation, row.MaxDistance,
	}

	cells := []string{group.rule, row.Case}
	for _, n := range counts {
		cells = append(cells, strconv.Itoa(n))
	}
	return group.rows.Write(cells...)
}

// Write writes the header and the rows. If the figures have no units, it writes only the header.
func (t *CaseTable) Write(w io.Writer, figures *Figures) error {
	if _, err := io.WriteString(w, caseTableHeader); err != nil {
		return err
	}
	// The figures have no units if only the default unit rule was used and the log lacks its attribute. Rows were
	// spooled for that rule all the same.
	if len(figures.Units) == 0 {
		return nil
	}

	for _, group := range t.groups {
		if err := group.rows.Flush(); err != nil {
			return err
		}
		if _, err := group.spool.Seek(0, io.SeekStart); err != nil {
			return err
		}
		if _, err := io.Copy(w, group.spool); err != nil {
			return err
		}
	}
	return nil
}
