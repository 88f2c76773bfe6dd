package view

import (
	"context"
	"encoding/json"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/register"
)

// RegisterHistory is who changed the register of a district, when, and what stood there
// before.
type RegisterHistory struct {
	District string           `json:"district"`
	Title    string           `json:"title"`
	Changes  []RegisterChange `json:"changes"`

	offset calendar.Offset
	people *engine.Names
}

// RegisterChange is one record of a register. Before and After are what it says of its kind
// and key, null for nothing; of a calendar and of indicators the version alone. Says
// is the same in a sentence.
type RegisterChange struct {
	Position int64           `json:"position"`
	At       time.Time       `json:"at"`
	By       string          `json:"by"`
	ByName   string          `json:"by_name,omitempty"` // of an officer, where it is known
	Kind     string          `json:"kind"`
	Key      string          `json:"key"`
	Before   json.RawMessage `json:"before"`
	After    json.RawMessage `json:"after"`
	Message  string          `json:"says"`
}

// ShowRegisterHistory shows the register of a district in one language.
func ShowRegisterHistory(ctx context.Context, eng *engine.Engine, lang i18n.Lang, name string) (RegisterHistory, error) {
	v := RegisterHistory{District: name, Changes: []RegisterChange{}}
	changes, err := eng.RegisterChanges(ctx, name)
	if err != nil {
		return v, err
	}
	d, err := eng.District(ctx, name)
	if err != nil {
		return v, err
	}
	v.Title, v.offset, v.people = d.Names.District.In(lang), d.Calendar.Offset(), d.Names
	tell, err := newChangeDescriber(ctx, eng, &d, changes, lang)
	if err != nil {
		return v, err
	}
	versions := map[string]string{} // in force, of calendar and indicators
	for i := range changes {
		ch := &changes[i]
		x := RegisterChange{Position: ch.Position, At: ch.At, By: ch.By, ByName: d.Names.Officers[ch.By].Name, Kind: ch.Kind, Key: ch.Key, Before: rawJSON(ch.Before), After: rawJSON(ch.Body)}
		if ch.Kind == register.CalendarKind || ch.Kind == register.FrameworkKind {
			after, _ := json.Marshal(ch.Key) // a string
			x.Before, x.After = rawJSON(versions[ch.Kind]), after
			versions[ch.Kind] = string(after)
		}
		if x.Message, err = tell.describe(ch); err != nil {
			return v, err
		}
		v.Changes = append(v.Changes, x)
	}
	return v, nil
}

// rawJSON is JSON, or null for none.
func rawJSON(body string) json.RawMessage {
	if body == "" {
		return nil
	}
	return json.RawMessage(body)
}

// Text writes who changed something, and when, over what they changed.
func (h RegisterHistory) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	p.Line("%s — %s", h.Title, p.Count(len(h.Changes), "thay đổi trong sổ đăng ký", "change of the register", "changes of the register"))
	for i, ch := range h.Changes {
		if i == 0 || !ch.At.Equal(h.Changes[i-1].At) || ch.By != h.Changes[i-1].By {
			by := h.people.Officer(ch.By)
			if ch.By == register.CommandLine {
				by = p.Say("dòng lệnh", "command line")
			}
			p.Line("%s  %s", formatTime(ch.At, h.offset), by)
		}
		p.Line("  %3d  %s", ch.Position, ch.Message)
	}
	return p.String()
}
