package eventlog

import (
	"cmp"
	"crypto/sha256"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
)

// CheckConformance runs each case of an XES log through a procedure and reports the deviations. The mapping must have
// passed Check. Times without an offset are local to the calendar. An unreadable log gives an [*Error].
func CheckConformance(
	in io.Reader, file string, machine *procedure.Machine, mapping Mapping, cal *calendar.Calendar,
) (Conformance, error) {
	checker, err := newChecker(machine, cal, mapping.NeedNames())
	if err != nil {
		return Conformance{}, err
	}
	mapping.zone = new(cal.Zone())
	reader := newXESReader(in, Options{Zone: mapping.zone})
	translator := newTranslator(&mapping, machine)

	for trace, err := range reader.Traces() {
		if err != nil {
			return Conformance{}, err
		}
		// The report cites cases by id, so a trace without one is named by its position.
		id := cmp.Or(trace.ID(), "#"+strconv.Itoa(trace.Index+1))
		if err := checker.CheckCase(id, translator.Translate(trace)); err != nil {
			return Conformance{}, err
		}
	}

	// The checker never saw the events that the reader and the translator skipped.
	result := newConformance(file, machine, cal, checker.Report())
	result.WithoutCase = reader.Orphans()
	result.Ignored = translator.Skipped.Ignored
	result.OtherTransitions = translator.Skipped.Transitions
	result.Events += result.WithoutCase + result.Ignored + result.OtherTransitions
	return result, nil
}

// skippedEvents counts the events that a mapping deliberately skips.
type skippedEvents struct {
	Ignored     int // activities marked ignore
	Transitions int // lifecycle transitions that do not count
}

// translator converts the events of a log to the terms of a procedure.
type translator struct {
	m       *Mapping
	p       *procedure.Machine
	Skipped skippedEvents
	events  []observedEvent   // reused
	names   map[string]string // the first spelling of each officer and unit, by plainName
}

// newTranslator returns a translator. The mapping must have passed Check.
func newTranslator(m *Mapping, p *procedure.Machine) *translator {
	return &translator{m: m, p: p, names: map[string]string{}}
}

// Translate sorts a trace in place with [Trace.Sort] and converts its events. Those that the mapping skips are only
// counted, in t.Skipped. The result is valid until the next call.
func (t *translator) Translate(trace *Trace) []observedEvent {
	t.retime(trace)
	trace.Sort()

	t.events = t.events[:0]
	for i := range trace.Events {
		event := &trace.Events[i]
		if !t.hasWantedTransition(event) {
			t.Skipped.Transitions++
			continue
		}
		activity := t.activity(event)
		// An activity that the mapping lacks has the zero Meaning. It is passed on, so that the checker reports it as
		// unmapped.
		meaning := t.m.Activities[activity]
		if meaning.Ignore {
			t.Skipped.Ignored++
			continue
		}

		observed := observedEvent{Activity: activity, At: event.At, Events: meaning.Events, State: meaning.State}
		t.setActor(&observed, trace, event)
		t.setInput(&observed, trace, event)
		t.events = append(t.events, observed)
	}
	return t.events
}

// retime takes the instants from another attribute, if the mapping names one.
func (t *translator) retime(trace *Trace) {
	if t.m.Instant == "time:timestamp" {
		return
	}
	for i := range trace.Events {
		a, _ := lookup(trace, &trace.Events[i], t.m.Instant)
		trace.Events[i].At, _ = a.Time(t.m.zone)
	}
}

func (t *translator) hasWantedTransition(e *Event) bool {
	a, ok := e.Get(t.m.Lifecycle)
	return len(t.m.Transitions) == 0 || !ok || slices.Contains(t.m.Transitions, strings.ToLower(a.Text))
}

func (t *translator) activity(e *Event) string {
	if len(t.m.Activity) == 1 {
		return textOf(e.Attrs, t.m.Activity[0])
	}
	parts := make([]string, len(t.m.Activity))
	for i, key := range t.m.Activity {
		parts[i] = textOf(e.Attrs, key)
	}
	return strings.Join(parts, "+")
}

// lookup returns an attribute of the event or, if the key begins with "case:", of the
// case.
func lookup(trace *Trace, e *Event, key string) (Attribute, bool) {
	if own, ok := strings.CutPrefix(key, "case:"); ok {
		return trace.Get(own)
	}
	return e.Get(key)
}

// lookupText returns the text of an attribute, or "" if it is absent or a marker for
// "none".
func lookupText(trace *Trace, e *Event, key string) string {
	if key == "" {
		return ""
	}
	if a, ok := lookup(trace, e, key); ok && !isMissing(a.Text) {
		return a.Text
	}
	return ""
}

// firstSpelling returns the first name of the log that looks the same. Beyond maxNames it
// remembers no more, and returns the plain form.
func (t *translator) firstSpelling(name string) string {
	plain := plainName(name)
	if _, ok := t.names[plain]; !ok && plain != "" && len(t.names) < maxNames {
		t.names[plain] = name
	}
	return cmp.Or(t.names[plain], plain)
}

// setActor adds the person, the unit and the roles that the log shows to an observed event.
func (t *translator) setActor(observed *observedEvent, trace *Trace, event *Event) {
	observed.Person = t.firstSpelling(lookupText(trace, event, t.m.Officer))
	observed.Unit = t.firstSpelling(lookupText(trace, event, t.m.Unit))

	role := lookupText(trace, event, t.m.Role)
	if role == "" {
		return
	}
	observed.HasRoles = true
	if t.m.Roles == nil {
		observed.Roles = []string{role}
	} else {
		observed.Roles, _ = lookupName(t.m.Roles, role) // a value that the table lacks has no role
	}
}

// setInput adds to an observed event the inputs that the log shows: fields, documents, the reason and what the case
// lacks. An attribute that is absent or empty shows nothing.
func (t *translator) setInput(observed *observedEvent, trace *Trace, event *Event) {
	for _, need := range t.m.NeedNames() {
		source := t.m.Needs[need]
		attr, ok := lookup(trace, event, source.Attribute)
		if !ok || attr.Text == "" {
			continue
		}
		if translated, ok := source.Values[attr.Text]; ok {
			// The mapping translates a value that the log spells unlike the procedure, such as OK for grant.
			attr = Attribute{Kind: String, Text: translated}
		}

		// Decide knows a personal value, a reason or a document by its commitment, and refuses one that has none. Other
		// fields are known by their text.
		switch field := t.p.Field(need); {
		case field != nil:
			observed.Given = append(observed.Given, casefile.Input{
				Name:       need,
				Text:       t.value(field, attr),
				Commitment: fakeCommitment(attr.Text, field.Personal),
			})
		case need == procedure.NeedReason:
			// The check only asks whether a reason was given, so its text is not passed on.
			reason := casefile.Input{Name: need, Commitment: fakeCommitment(attr.Text, true)}
			observed.Given = append(observed.Given, reason)
		case need == procedure.NeedLacks:
			names := strings.FieldsFunc(attr.Text, func(r rune) bool { return r == ',' || r == ' ' })
			observed.Lacks = append(observed.Lacks, names...)
		default: // Mapping.Check admits nothing else but a document
			document := casefile.Document{Name: need, Commitment: fakeCommitment(attr.Text, true)}
			observed.Documents = append(observed.Documents, document)
		}
	}
}

// fakeCommitment stands in for the engine's salted commitments, which a foreign log does
// not have.
func fakeCommitment(text string, wanted bool) casefile.Commitment {
	if !wanted {
		return casefile.Commitment{}
	}
	return sha256.Sum256([]byte(text))
}

// value formats an attribute as a command would give a field of that type. A value of another type than those below, or
// one that it cannot convert, such as a date without a time of day, is left as it is, for Decide to judge.
func (t *translator) value(f *procedure.Field, a Attribute) string {
	switch f.Type {
	case procedure.Integer, procedure.Money:
		if n, ok := a.Int(); ok {
			return strconv.FormatInt(n, 10)
		}
	case procedure.Boolean:
		if b, ok := a.Bool(); ok {
			return strconv.FormatBool(b)
		}
	case procedure.Date:
		if at, ok := a.Time(t.m.zone); ok {
			// The date is that of the office's zone, which may differ from the date in UTC. CheckConformance sets the
			// zone, so the test for nil is a precaution.
			if t.m.zone != nil {
				at = t.m.zone.Local(at)
			}
			return at.Format(time.DateOnly)
		}
	case procedure.Instant:
		if at, ok := a.Time(t.m.zone); ok {
			return at.Format(time.RFC3339Nano)
		}
	}
	return a.Text
}
