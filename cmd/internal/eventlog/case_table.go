package eventlog

import (
	"io"
	"os"
	"strconv"

	"github.com/motcua/motcua/adapters/render"
)

const caseTableHeader = "unit_key,case,events,events_with_unit,handovers,distinct_units,returns," +
	"strict_pingpong_windows,strict_pingpong_nonoverlapping,longest_alternation,max_return_distance\n"

// CaseTable exports the statistics of individual cases as CSV. It has one row for each case and [UnitRule], grouped by
// rule. The rows arrive case by case, so each rule's rows are buffered in a temporary file until [CaseTable.Write] is
// called.
type CaseTable struct{ groups []rowGroup }

type rowGroup struct {
	rule  string
	spool *os.File
	rows  *render.CSV
}

// NewCaseTable returns an empty table. The rules must be the same as AnalysisOptions.Units. The caller must call Close
// to remove the table's temporary files.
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

// AddRow adds a row with the statistics of one case. The table has a group of rows for each [UnitRule] that was passed
// to [NewCaseTable], and the index selects the group. Use AddRow as the callback AnalysisOptions.Row.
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

// Write writes the table to w as CSV. Call it after the analysis has added all rows, and pass the result of that
// analysis. If the result has no statistics about units, only the header is written.
func (t *CaseTable) Write(w io.Writer, figures *Figures) error {
	if _, err := io.WriteString(w, render.ByteOrderMark+caseTableHeader); err != nil {
		return err
	}
	// There are no statistics about units if the log does not say which unit handled each event. The buffered rows are
	// then meaningless, so discard them.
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
