package memberimport

import (
	"context"
	"encoding/json"
	"time"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
)

// isRenamed reports whether the district's row in the workbook gives a title that differs from the district's current
// title. A cell that is empty, or that matches the title in either language, is not a change.
func (m *member) isRenamed() bool {
	title := m.row.cell(titleColumn)
	return title != "" && title != m.file.Title.VI && title != m.file.Title.EN && !titleOf(title).Equal(m.file.Title)
}

// hasFormerTitle reports whether the workbook's row for an existing district gives a title that the district used to
// have, but has since changed. The import ignores such a title, so that loading an old workbook does not undo a
// renaming.
func (l Loader) hasFormerTitle(ctx context.Context, m *member) (bool, error) {
	if !m.isRenamed() {
		return false, nil
	}
	history, err := admin.For(l.Client.InDistrict(m.id)).DistrictHistory(ctx)
	if err != nil {
		return false, err
	}

	title := titleOf(m.row.cell(titleColumn))
	for _, change := range history.Changes {
		if change.Kind != "title" || change.Before == nil {
			continue
		}
		var former i18n.Text
		if err := json.Unmarshal(change.Before, &former); err != nil {
			return false, err
		}
		if former.VI == title.VI {
			return true, nil
		}
	}
	return false, nil
}

// accepts reports whether the import should copy a workbook cell into a district's configuration. It returns false if
// the cell is empty or out of date, so that an old workbook cannot undo later changes. A cell is out of date if the
// district once had that value but has since changed it. The user then gets a note.
//
// The hasValue callback compares the cell with one version of the district's configuration.
func (p *plan) accepts(m *member, cell string, hasValue func(*organisation.View) bool) bool {
	if cell == "" {
		return false
	}
	timeline := p.existing[m.id].Timeline
	if m.isNew || hasValue(timeline.Latest()) {
		return true
	}

	for at := timeline.NextChange(time.Time{}); !at.IsZero(); at = timeline.NextChange(at.Add(calendar.Tick)) {
		if hasValue(timeline.At(at)) {
			p.noteOutdated(m, cell)
			return false
		}
	}
	return true
}

// noteOutdated tells the user that a workbook cell was ignored because it is out of date. The district once had the
// cell's value but has since changed it, and the import must not undo that change.
func (p *plan) noteOutdated(m *member, cell string) {
	p.notes.add(m.row.place, "the workbook's value “%s” was ignored, because the district “%v” has since replaced it with a newer one; to go back to the old value, edit that district directly",
		cell, m.file.Title)
}
