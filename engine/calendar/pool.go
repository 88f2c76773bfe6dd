package calendar

import (
	"encoding/json"
	"strings"
)

// maxPooled is the maximum number of calendars in a Pool. A full pool is emptied before another calendar is added.
const maxPooled = 256

// Pool is a cache that saves memory when many calendars differ only in their names, as those of a province's districts
// usually do. Such calendars share their lookup tables, which take about 100 KB.
//
// The zero value is ready to use. A Pool is not safe for concurrent use.
type Pool struct {
	byRest map[string]*Calendar
}

// Read parses text as the JSON encoding of a [Data], and returns the same calendar as [New] would. If the pool has a
// calendar that differs only in its name, the result shares that calendar's memory.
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

	// byRest is keyed by a calendar's JSON without its name. The zero Pool has no map yet. A full pool is emptied, to
	// bound its memory.
	if p.byRest == nil || len(p.byRest) == maxPooled {
		p.byRest = map[string]*Calendar{}
	}
	p.byRest[c.rest] = c
	return c, nil
}

// renamed is the fast path of [Pool.Read]. It looks for a cached calendar that differs from the given JSON only in
// name, and returns a shallow copy with the new name. It returns nil if there is no match or the name is invalid. The
// caller must then parse the JSON in full.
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
	// Only the new name can be invalid here, because New has already validated the rest of the data.
	if err := checkData(&c.data); err != nil {
		return nil
	}
	c.version = versionOf(&c.data, []byte(text))
	return &c
}

// parseCanonicalName extracts a calendar's name from the beginning of its JSON, such as `{"name":"england"`. It returns
// false unless that text is exactly what json.Marshal would write, because a calendar's version is a hash of its
// canonical JSON.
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

// cutName splits the canonical JSON of a calendar after its first field, the name. For example, the first part is
// `{"name":"england"` and the second begins with `,"edition":`. If the JSON has no "edition" field, the first part is
// empty.
func cutName(text string) (named, rest string) {
	i := max(0, strings.Index(text, `,"edition":`))
	return text[:i], text[i:]
}
