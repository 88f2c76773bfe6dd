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
func CheckConformance(r io.Reader, file string, p *procedure.Machine, m Mapping, cal *calendar.Calendar) (Conformance, error) {
	checker, err := newChecker(p, cal, m.NeedNames())
	if err != nil {
		return Conformance{}, err
	}
	m.zone = new(cal.Zone())
	reader := newXESReader(r, Options{Zone: m.zone})
	translator := newTranslator(&m, p)
	for trace, err := range reader.Traces() {
		if err != nil {
			return Conformance{}, err
		}
		id := cmp.Or(trace.ID(), "#"+strconv.Itoa(trace.Index+1))
		if err := checker.CheckCase(id, translator.Translate(trace)); err != nil {
			return Conformance{}, err
		}
	}
	v := newConformance(file, p, cal, checker.Report())
	v.WithoutCase = reader.Orphans()
	v.Ignored = translator.Skipped.Ignored
	v.OtherTransitions = translator.Skipped.Transitions
	v.Events += v.WithoutCase + v.Ignored + v.OtherTransitions
	return v, nil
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

// Translate sorts a trace in place with [Trace.Sort] and converts its events. The result
// is valid until the next call.
func (t *translator) Translate(trace *Trace) []observedEvent {
	t.retime(trace)
	trace.Sort()
	t.events = t.events[:0]
	for i := range trace.Events {
		e := &trace.Events[i]
		if !t.hasWantedTransition(e) {
			t.Skipped.Transitions++
			continue
		}
		name := t.activity(e)
		meaning := t.m.Activities[name]
		if meaning.Ignore {
			t.Skipped.Ignored++
			continue
		}
		s := observedEvent{Activity: name, At: e.At, Events: meaning.Events, State: meaning.State}
		t.setActor(&s, trace, e)
		t.setInput(&s, trace, e)
		t.events = append(t.events, s)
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

func (t *translator) setActor(s *observedEvent, trace *Trace, e *Event) {
	s.Person = t.firstSpelling(lookupText(trace, e, t.m.Officer))
	s.Unit = t.firstSpelling(lookupText(trace, e, t.m.Unit))
	value := lookupText(trace, e, t.m.Role)
	switch {
	case value == "":
	case t.m.Roles != nil:
		s.HasRoles = true
		s.Roles, _ = lookupName(t.m.Roles, value)
	default:
		s.HasRoles, s.Roles = true, []string{value}
	}
}

// setInput adds the documents and fields that the log shows to an observed event.
func (t *translator) setInput(s *observedEvent, trace *Trace, e *Event) {
	for _, need := range t.m.NeedNames() {
		source := t.m.Needs[need]
		a, ok := lookup(trace, e, source.Attribute)
		if !ok || a.Text == "" {
			continue
		}
		if v, ok := source.Values[a.Text]; ok {
			a = Attribute{Kind: String, Text: v}
		}
		switch field := t.p.Field(need); {
		case field != nil:
			s.Given = append(s.Given, casefile.Input{Name: need, Text: t.value(field, a), Commitment: fakeCommitment(a.Text, field.Personal)})
		case need == procedure.NeedReason:
			s.Given = append(s.Given, casefile.Input{Name: need, Commitment: fakeCommitment(a.Text, true)})
		case need == procedure.NeedLacks:
			s.Lacks = append(s.Lacks, strings.FieldsFunc(a.Text, func(r rune) bool { return r == ',' || r == ' ' })...)
		default:
			s.Documents = append(s.Documents, casefile.Document{Name: need, Commitment: fakeCommitment(a.Text, true)})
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

// value formats an attribute as a command would give a field of that type. An unparsable
// value is left as it is, for Decide to refuse.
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
