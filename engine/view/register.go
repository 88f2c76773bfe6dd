package view

import (
	"cmp"
	"encoding/json"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/register"
)

// RegisterHistory lists the changes to the register of a district.
type RegisterHistory struct {
	District string           `json:"district"` // the id of the district
	Title    string           `json:"title"`    // its name, in the reader's language
	Changes  []RegisterChange `json:"changes"`  // every record of its register, the oldest first

	Zone calendar.Zone `json:"-"`
}

// RegisterChange is one record of a register.
type RegisterChange struct {
	Position int64     `json:"position"`          // its position in the register, from 1 without gaps
	At       time.Time `json:"at"`                // when it was recorded
	By       string    `json:"by"`                // the id of the officer who made the change, or "command line"
	ByName   string    `json:"by_name,omitempty"` // that officer's name; omitted if unknown
	Kind     string    `json:"kind"`              // what kind of thing changed
	Key      string    `json:"key"`               // which one, such as the id of a unit or the version of a calendar
	// Before is the earlier value, or null if there was none. Its shape depends on Kind; of a
	// calendar or a set of indicators only the version is given.
	Before json.RawMessage `json:"before"`
	// After is the new value, in the same shape, or null if the thing was removed.
	After json.RawMessage `json:"after"`
	// Message describes the change in a sentence.
	Message string `json:"message"`
}

// Text lists the changes, grouped by time and author.
func (h RegisterHistory) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	p.Line("%s — %s", h.Title, p.Count(len(h.Changes), "thay đổi trong sổ đăng ký", "register change", "register changes"))
	for i, ch := range h.Changes {
		if i == 0 || !ch.At.Equal(h.Changes[i-1].At) || ch.By != h.Changes[i-1].By {
			by := cmp.Or(ch.ByName, ch.By)
			if ch.By == register.CommandLine {
				by = p.Say("dòng lệnh", "command line")
			}
			p.Line("%s  %s", FormatTime(ch.At, h.Zone), by)
		}
		p.Line("  %3d  %s", ch.Position, ch.Message)
	}
	return p.String()
}
