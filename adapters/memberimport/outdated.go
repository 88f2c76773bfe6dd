package memberimport

import (
	"context"
	"encoding/json"
	"time"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
)

// isRenamed reports whether the member's row has another title than its file.
func (m *member) isRenamed() bool {
	title := m.row.cell(titleColumn)
	return title != "" && title != m.file.Title.VI && title != m.file.Title.EN && !titleOf(title).Equal(m.file.Title)
}

// hasFormerTitle reports whether the row of an existing member has a title that the district has replaced.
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

// accepts reports whether a cell is to be applied. It is not if it is empty, or if the district has had its value and
// replaced it. hasValue tells whether the district had the value at some time.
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

func (p *plan) noteOutdated(m *member, cell string) {
	p.notes.add(m.row.place, "«%s» was ignored, because «%v» had this value before and has since changed it; to restore the value, edit that district directly",
		cell, m.file.Title)
}
