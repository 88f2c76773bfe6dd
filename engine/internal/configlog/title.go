package configlog

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/canonical"
)

// WithTitle adds a file's title to the result of RecordsForFile, unless the district already has that title. The zero
// title stands for the district's id.
func (s *State) WithTitle(records []Record, title i18n.Text, by string, at time.Time) ([]Record, error) {
	title = cmp.Or(title, i18n.Verbatim(s.District))
	if title.Equal(s.Title) {
		return records, nil
	}

	change := Evidence(TitleKind, "", title)
	if s.Position == 0 { // the first title is a part of the first record
		records[0].Title = change.Body
		return s.chain(records, by, at)
	}
	return s.chain(append(slices.Clip(records), change), by, at)
}

// setTitle applies a recorded title, or returns why it is invalid.
func (s *State) setTitle(body string) (reason i18n.Text) {
	var title i18n.Text
	if err := json.Unmarshal([]byte(body), &title); err != nil {
		return canonical.Unreadable(err)
	}
	s.Title = title
	return i18n.Text{}
}
