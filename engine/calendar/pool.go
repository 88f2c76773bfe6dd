package calendar

import (
	"encoding/json"
	"strings"
)

// maxPooled is the number of different calendars at which a Pool forgets all.
const maxPooled = 256

// Pool lets calendars that differ only in their names share their memory, about 100 KB each. Most
// districts of a province have such calendars. The zero value is ready. It is not safe for
// concurrent use.
type Pool struct {
	byRest map[string]*Calendar
}

// Read returns the calendar that [New] makes of the JSON of a [Data].
func (p *Pool) Read(text string) (*Calendar, error) {
	if c := p.renamed(text); c != nil {
		return c, nil
	}

	var data Data
	if err := json.Unmarshal([]byte(text), &data); err != nil {
		return nil, err
	}
	c, err := New(data)
	if err != nil {
		return nil, err
	}

	// The zero Pool has no map yet. A full pool forgets everything, which bounds its memory.
	if p.byRest == nil || len(p.byRest) == maxPooled {
		p.byRest = map[string]*Calendar{}
	}
	p.byRest[c.rest] = c
	return c, nil
}

// renamed returns a copy of the pooled calendar whose JSON is text but for the name. The copy shares the index of the
// original. renamed returns nil if there is no such calendar or the name has a fault, and the caller then reads the
// text in full.
func (p *Pool) renamed(text string) *Calendar {
	named, rest := cutName(text)
	pooled := p.byRest[rest]
	if pooled == nil {
		return nil
	}
	name, ok := parseCanonicalName(named)
	if !ok {
		return nil
	}

	c := *pooled
	c.data.Name = name
	c.named = strings.Clone(named) // a substring would keep all of text in memory
	// New has checked the rest, so only the name can fail.
	if err := checkData(&c.data); err != nil {
		return nil
	}
	c.version = versionOf(&c.data, []byte(text))
	return &c
}

// parseCanonicalName returns the name in the first result of cutName. It returns false unless that JSON is exactly
// what New would write, because a version is the hash of the canonical JSON.
func parseCanonicalName(named string) (string, bool) {
	object := named + "}"
	var fields struct {
		Name string `json:"name"`
	}
	if err := json.Unmarshal([]byte(object), &fields); err != nil {
		return "", false
	}

	canonical, err := json.Marshal(fields)
	if err != nil {
		return "", false
	}
	return fields.Name, string(canonical) == object
}

// cutName cuts the canonical JSON of a calendar after its name.
func cutName(text string) (named, rest string) {
	i := max(0, strings.Index(text, `,"edition":`))
	return text[:i], text[i:]
}
