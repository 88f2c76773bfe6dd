package configlog

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/i18n"
)

// WithTitle sets a district's title as part of a configuration change. It takes the change's records, author and time,
// and returns the records with the title included. The records must come from [State.RecordsForFile], and may be
// modified.
//
// If the title is zero, the district's id is used. If the title has not changed, the records are returned as they are.
func (s *State) WithTitle(records []Record, title i18n.Text, by string, at time.Time) ([]Record, error) {
	title = cmp.Or(title, i18n.Verbatim(s.District))
	if title.Equal(s.Title) {
		return records, nil
	}

	change := Evidence(TitleKind, "", title)
	if s.Position == 0 { // a new district stores its title in the first record
		records[0].Title = change.Body
		return s.chain(records, by, at)
	}
	return s.chain(append(slices.Clip(records), change), by, at)
}

// setTitle sets the district's display name from body, the JSON stored in a configuration log record. It returns a
// description of the problem if body is invalid, and otherwise the zero Text.
func (s *State) setTitle(body string) (reason i18n.Text) {
	var title i18n.Text
	if err := json.Unmarshal([]byte(body), &title); err != nil {
		return canonical.Unreadable(err)
	}
	s.Title = title
	return i18n.Text{}
}
