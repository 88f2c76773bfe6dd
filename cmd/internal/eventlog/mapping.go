package eventlog

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Mapping describes how to read another system's log. cmd/motcua/docs/reference/event-logs.md documents its file.
type Mapping struct {
	Calendar string           // name of the calendar; "" leaves it to the caller
	Offset   *calendar.Offset // of local time; nil means the calendar's
	Dates    *DateOrder       // of a CSV file; nil means detected from the whole column

	Activity  []string // attributes that name the activity, joined by "+"
	Instant   string
	Lifecycle string
	// Transitions are the lifecycle transitions that count, in lower case. If empty, all do.
	Transitions []string

	// Case is the CSV column or OCEL object type of the case. "" leaves it to the caller.
	Case string
	// Units are named rules for who holds a case.
	Units []UnitRule
	// Start is the CSV column with the time at which an activity began, or "".
	Start string
	// Deadline is the attribute with a case's due date, or "".
	Deadline string
}

// LoadCalendar returns the named calendar, or else the mapping's, or else plain weekdays,
// with the mapping's offset. The mapping may be nil.
func (m *Mapping) LoadCalendar(
	name string, load func(name string) (*calendar.Calendar, error),
) (*calendar.Calendar, error) {
	m = cmp.Or(m, &Mapping{})
	cal, err := load(cmp.Or(name, m.Calendar, "weekdays"))
	if err != nil {
		return nil, err
	}
	if m.Offset == nil || m.Offset.Zone().Equal(cal.Zone()) {
		return cal, nil
	}

	// A fixed offset replaces the calendar's zone and all its changes of offset.
	data := cal.Data()
	data.Offset = *m.Offset
	data.Zone = ""
	data.Changes = nil
	return calendar.New(data)
}

// positions maps dotted paths to their line and column in the file.
type positions map[string][2]int

// MappingError lists all errors of a mapping, one per line.
type MappingError struct{ text i18n.Text }

func (e *MappingError) Error() string { return e.text.EN }

// Text returns the message in both languages.
func (e *MappingError) Text() i18n.Text { return e.text }

// diagnostics collects the faults of a mapping.
type diagnostics struct {
	positions positions
	list      []locatedDiagnostic
}

type locatedDiagnostic struct {
	line, col int
	text      i18n.Text
}

// add records a fault at a path of the file.
func (f *diagnostics) add(path string, msg i18n.Msg, args ...any) {
	at := f.positions[path]
	text := i18n.T(msg, args...)
	if path != "" {
		text = i18n.T("%s: %s", path, text)
	}
	f.list = append(f.list, locatedDiagnostic{at[0], at[1], text})
}

// err returns the faults in file order, or nil if there are none.
func (f *diagnostics) err(file string) error {
	if len(f.list) == 0 {
		return nil
	}
	slices.SortStableFunc(f.list, func(a, b locatedDiagnostic) int { return cmp.Or(a.line-b.line, a.col-b.col) })
	var lines []i18n.Text
	for _, p := range f.list {
		where := fmt.Sprintf("%d:%d ", max(p.line, 1), max(p.col, 1)) // a missing key is reported at 1:1
		if file != "" {
			where = file + ":" + where
		}
		lines = append(lines, i18n.T("%s%s", where, p.text))
	}
	return &MappingError{i18n.Join(lines, "\n")}
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// UnitRule describes how to read the holding unit from an event. docs/reference/event-logs.md documents
// it. A rule with only one From attribute reads that attribute as it is.
type UnitRule struct {
	Name   string
	From   []string // attributes; the first with a value counts
	Match  *regexp.Regexp
	As     string
	Values map[string]string
	Else   *string // replaces text unknown to Match and Values; nil keeps it
	// Transitions (in lower case) and Activities restrict the rule to such events. If empty,
	// all events count.
	Transitions []string
	Activities  []string
}

// Applies reports whether the rule covers an event with that transition and activity.
func (u *UnitRule) Applies(transition, activity string) bool {
	return (len(u.Transitions) == 0 || slices.Contains(u.Transitions, strings.ToLower(transition))) &&
		(len(u.Activities) == 0 || slices.Contains(u.Activities, activity))
}

// Text returns the raw text with which an event names its unit, or "".
func (u *UnitRule) Text(trace *Trace, event *Event) string {
	for _, key := range u.From {
		attrs := event.Attrs
		if caseKey, isOfCase := strings.CutPrefix(key, "case:"); isOfCase {
			if _, isColumn := lastText(attrs, key); !isColumn { // a CSV column may have this very name
				attrs = trace.Attrs
				key = caseKey
			}
		}

		text, ok := lastText(attrs, key)
		if ok && (len(u.From) == 1 || !isMissing(text)) {
			return text
		}
	}
	return ""
}

// Unit converts the raw text of an event to a unit name. ok is false if it names no
// unit.
func (u *UnitRule) Unit(text string) (name string, ok bool) {
	text = strings.TrimSpace(text)
	// A marker such as "-" or "UNKNOWN" means that the event names no unit, so Else must not turn it into one.
	if isMissing(plainName(text)) {
		return "", false
	}

	// Match rewrites the text, and Values translates the result. The last of them that the rule
	// has decides whether the text is known, or is left to Else.
	isKnown := true
	if u.Match != nil {
		text, isKnown = u.expandMatch(text)
	}
	if u.Values != nil {
		var translated string
		translated, isKnown = lookupName(u.Values, text)
		if isKnown {
			text = translated
		}
	}
	if !isKnown && u.Else != nil {
		text = *u.Else
	}

	text = strings.TrimSpace(text)
	return text, !isMissing(text) // a rule can yield "" to say that a text names no unit
}

// expandMatch returns the template As, filled in from the match of the text or else of its plain spelling. If
// neither matches, it returns the text unchanged.
func (u *UnitRule) expandMatch(text string) (expanded string, matched bool) {
	for _, spelling := range [...]string{text, plainName(text)} {
		if match := u.Match.FindStringSubmatchIndex(spelling); match != nil {
			return string(u.Match.ExpandString(nil, u.As, spelling, match)), true
		}
	}
	return text, false
}

// plainName returns what all the spellings of a name have in common if they look the same.
func plainName(name string) string { return strings.TrimSpace(i18n.Plain(name)) }

// lookupName returns what a table has for a name or, failing that, for one that looks the same.
func lookupName(table map[string]string, name string) (value string, ok bool) {
	value, ok = table[name]
	if ok || len(table) == 0 {
		return value, ok
	}

	plain := plainName(name)
	for _, key := range sortedKeys(table) {
		if plainName(key) == plain {
			return table[key], true
		}
	}
	return "", false
}
