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
	var d Data
	if err := json.Unmarshal([]byte(text), &d); err != nil {
		return nil, err
	}
	c, err := New(d)
	if err != nil {
		return nil, err
	}
	if p.byRest == nil || len(p.byRest) == maxPooled {
		p.byRest = map[string]*Calendar{}
	}
	p.byRest[c.rest] = c
	return c, nil
}

// renamed returns a copy of the pooled calendar whose JSON is text but for the name, or nil.
func (p *Pool) renamed(text string) *Calendar {
	named, rest := cutName(text)
	pooled := p.byRest[rest]
	var only struct {
		Name string `json:"name"`
	}
	if pooled == nil || json.Unmarshal([]byte(named+"}"), &only) != nil {
		return nil
	}
	c := *pooled
	c.data.Name, c.named = only.Name, strings.Clone(named)
	if canonical, err := json.Marshal(only); err != nil || string(canonical) != named+"}" || checkData(&c.data) != nil {
		return nil
	}
	c.version = versionOf(&c.data, []byte(text))
	return &c
}

// cutName cuts the canonical JSON of a calendar after its name.
func cutName(text string) (named, rest string) {
	i := max(0, strings.Index(text, `,"edition":`))
	return text[:i], text[i:]
}
