package configlog

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/canonical"
)

// WithTitle adds a district's title (its display name) to the records that are about to be appended to its
// configuration log. The records parameter must be the result of [State.RecordsForFile], and may be modified. The by
// parameter is the author of the change, and at is its time.
//
// If title is zero, the district's id is used. If the title has not changed, WithTitle returns records as it is.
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
