package casework

import (
	"slices"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/view"
)

// earlierHistory holds entries of a case from which the application was transferred.
type earlierHistory struct {
	District, Number string
	Rows             []journalRow // newest first
}

// earlierHistories returns the histories of the cases from which c was transferred, the latest case first.
func earlierHistories(req *ui.Request, c *view.CaseDetail) (histories []earlierHistory) {
	for _, earlier := range slices.Backward(c.EarlierCases) {
		if len(earlier.History) == 0 {
			continue
		}

		history := earlierHistory{District: earlier.DistrictTitle, Number: ui.ShortNumber(earlier.Number)}
		sent := &view.CaseDetail{History: earlier.History, Calendar: c.Calendar}
		for _, entry := range slices.Backward(earlier.History) {
			row := newJournalRow(req, sent, &entry)
			row.IsAnswer = entry.Child != nil
			history.Rows = append(history.Rows, row)
		}
		histories = append(histories, history)
	}
	return histories
}

// earlierReasons returns the entries of earlierHistories in which somebody wrote something, such as a neighbour's
// objection. The page shows them above the actions, so that they are read before the case is decided. The result is nil
// once no office has work left.
func earlierReasons(req *ui.Request, c *view.CaseDetail) (histories []earlierHistory) {
	if c.Resolved != nil {
		return nil
	}
	// The words of another office have a note of their own for as long as they stand.
	isWithoutWords := func(row journalRow) bool { return row.Reason == "" || row.IsAnswer }
	for _, history := range earlierHistories(req, c) {
		history.Rows = slices.DeleteFunc(history.Rows, isWithoutWords)
		if len(history.Rows) > 0 {
			histories = append(histories, history)
		}
	}
	return histories
}
