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

// Mapping says how to interpret another system's event log: which attributes hold the case, the activity, the time and
// the unit. [ParseMapping] reads a Mapping from a YAML file, whose format is documented in
// cmd/motcua/docs/reference/event-logs.md.
type Mapping struct {
	Calendar string           // the name of the working calendar, or "" for the default
	Offset   *calendar.Offset // the UTC offset of local time; nil means the calendar's time zone
	Dates    *DateOrder       // the order of day, month and year in a CSV file; nil means that it is detected

	Activity  []string // the attributes whose values, joined by "+", name the activity
	Instant   string
	Lifecycle string
	// Transitions selects the events to analyse by the value of their Lifecycle attribute, such as "complete". The
	// values are in lower case. If Transitions is empty, all events are analysed.
	Transitions []string

	// Case is the CSV column or the OCEL object type that identifies a case, or "" for the default.
	Case string
	// Units lists the rules for finding which unit holds a case at each event.
	Units []UnitRule
	// Start is the CSV column that holds the time at which an activity began, or "".
	Start string
	// Deadline is the attribute that holds a case's due date, or "".
	Deadline string
}

// LoadCalendar returns the working calendar with which to analyse a log. It obtains the calendar by passing its name to
// the load function. An empty name defaults to m.Calendar, and then to "weekdays". If m.Offset is set, that offset
// replaces the calendar's time zone. The receiver may be nil.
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

	// Clear the zone's name and its changes of offset, such as daylight saving time, because the offset is now fixed.
	data := cal.Data()
	data.Offset = *m.Offset
	data.Zone = ""
	data.Changes = nil
	return calendar.New(data)
}

// positions maps each key of a mapping file, as a dotted path such as "units.team.from", to its line and column.
type positions map[string][2]int

// diagnostics collects the problems found in a mapping file, so that all of them can be reported together.
type diagnostics struct {
	positions positions
	list      []locatedDiagnostic
}

type locatedDiagnostic struct {
	line, col int
	text      i18n.Text
}

// add records a problem in a mapping file. The path parameter is the dotted path of the key concerned, such as
// "units.team.from", or "" for the whole file. The path determines the line and column that are reported.
func (f *diagnostics) add(path string, msg i18n.Msg, args ...any) {
	at := f.positions[path]
	text := i18n.T(msg, args...)
	if path != "" {
		text = i18n.T("%s: %s", path, text)
	}
	f.list = append(f.list, locatedDiagnostic{at[0], at[1], text})
}

// err returns an error that lists the recorded problems in file order, or nil if there are no problems. Each
// line begins with the file name, if it is not empty, and the problem's line and column.
func (f *diagnostics) err(file string) error {
	if len(f.list) == 0 {
		return nil
	}
	slices.SortStableFunc(f.list, func(a, b locatedDiagnostic) int { return cmp.Or(a.line-b.line, a.col-b.col) })
	var lines []i18n.Text
	for _, p := range f.list {
		where := fmt.Sprintf("%d:%d ", max(p.line, 1), max(p.col, 1)) // a problem without a position is reported at 1:1
		if file != "" {
			where = file + ":" + where
		}
		lines = append(lines, i18n.T("%s%s", where, p.text))
	}
	return i18n.NewError("%s", i18n.Join(lines, "\n"))
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// UnitRule says how to work out which unit handled an event in another system's log. It has three stages, of which only
// the first is required:
//
//   - Read an attribute of the event. The From field lists the attributes to try.
//   - Rewrite the text with a regular expression (Match) and a replacement template (As).
//   - Translate the result with a lookup table (Values).
//
// For example, the expression `^(\w+)-\d+$` and the template "$1" turn "A1-07" into "A1", which the table can translate
// to "Archive".
type UnitRule struct {
	Name   string
	From   []string // attribute keys; the first attribute that has a value is used
	Match  *regexp.Regexp
	As     string
	Values map[string]string
	Else   *string // the unit for a text that Match and Values do not recognise; nil keeps the text
	// Transitions and Activities limit the rule to events with one of these lifecycle transitions (in lower case) and
	// one of these activities. An empty list allows any value.
	Transitions []string
	Activities  []string
}

// Applies reports whether the rule should be used for an event with the given lifecycle transition, such as "complete",
// and the given activity.
func (u *UnitRule) Applies(transition, activity string) bool {
	return (len(u.Transitions) == 0 || slices.Contains(u.Transitions, strings.ToLower(transition))) &&
		(len(u.Activities) == 0 || slices.Contains(u.Activities, activity))
}

// Text returns the attribute value from which the rule derives an event's unit, or "" if there is no such value.
// [UnitRule.Unit] converts the value to a unit name.
//
// Text tries the keys in u.From in order. If there are several keys, it skips placeholder values such as "UNKNOWN". A
// key with the prefix "case:" refers to an attribute of the whole trace.
func (u *UnitRule) Text(trace *Trace, event *Event) string {
	for _, key := range u.From {
		attrs := event.Attrs
		if caseKey, isOfCase := strings.CutPrefix(key, "case:"); isOfCase {
			if _, isColumn := lastText(attrs, key); !isColumn { // prefer a CSV column whose name includes the prefix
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

// Unit converts an attribute value from [UnitRule.Text] to a unit name. It rewrites the value with the regular
// expression u.Match, and translates it with the table u.Values. An unrecognised value becomes u.Else. Each of these
// fields is optional.
//
// It returns false if the value or the result is empty, or is a placeholder such as "UNKNOWN".
func (u *UnitRule) Unit(text string) (name string, ok bool) {
	text = strings.TrimSpace(text)
	// Return early for a placeholder such as "-" or "UNKNOWN", so that it does not become the fallback unit, u.Else.
	if isMissing(plainName(text)) {
		return "", false
	}

	// If the rule has a lookup table, a text counts as known when it is in the table, whether or not the regular
	// expression matched.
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
	return text, !isMissing(text) // a rule can produce "" to mean that there is no unit
}

// expandMatch matches text against the regular expression u.Match, and returns the template u.As with the matched
// groups filled in. If text does not match, expandMatch tries again with look-alike and invisible characters normalised
// by plainName. If that fails too, it returns text and false.
func (u *UnitRule) expandMatch(text string) (expanded string, matched bool) {
	for _, spelling := range [...]string{text, plainName(text)} {
		if match := u.Match.FindStringSubmatchIndex(spelling); match != nil {
			return string(u.Match.ExpandString(nil, u.As, spelling, match)), true
		}
	}
	return text, false
}

// plainName normalises a name so that spellings that look the same compare equal. For example, it removes invisible
// characters and surrounding space, and replaces a Cyrillic о in a Latin word with o.
func plainName(name string) string { return strings.TrimSpace(i18n.Plain(name)) }

// lookupName returns table[name]. If there is no exact match, it returns the value of a key that looks the same as
// name, such as a key that differs only by an invisible character. ok is false if no key matches.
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
