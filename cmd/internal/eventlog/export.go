package eventlog

import (
	"context"
	"io"
	"iter"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Export writes the journals of a store as an event log for process mining tools. It
// reads each district's log as it was when the export began, so that a case never refers
// to one that was opened too late to be included.
//
// The actor is not the holder: org:resource is the officer who acted, while org:group and org:role
// are the unit and role that hold the case after the entry. While the case is at another office,
// org:group is that office. Values, documents and the applicant are not exported.
type Export struct {
	Store store.Store
	// Districts and Case, if set, restrict the export. With Case, Districts must name only
	// its district.
	Districts []string
	Case      uuid.UUID
	// Machine returns a version of a procedure. The titles of its events name the activities,
	// in Lang.
	Machine func(ctx context.Context, name string, version int) (*procedure.Machine, error)
	Lang    i18n.Lang
	// Progress, if set, is called with the number of entries read and the total.
	Progress func(entries, of int)

	// Cases and Entries count what was written.
	Cases, Entries int

	titles map[string]map[string]i18n.Text // by rules hash, then by event
}

// ReadError is an error in reading the store, as opposed to writing the log.
type ReadError struct{ Err error }

func (e *ReadError) Error() string { return e.Err.Error() }

// Unwrap returns the store's error.
func (e *ReadError) Unwrap() error { return e.Err }

func readError(err error) error {
	if err == nil {
		return nil
	}
	return &ReadError{err}
}

// eachTrace calls do with every case that the export covers, and with the references to its relatives. The trace is
// valid only during the call.
func (j *Export) eachTrace(ctx context.Context, do func(*Trace, []relation) error) error {
	districts, err := j.Store.Districts(ctx)
	if err != nil {
		return readError(err)
	}
	districts = slices.DeleteFunc(districts, func(d store.District) bool { return !j.includesDistrict(d.Name) })
	totalEntries := 0
	for _, district := range districts {
		totalEntries += int(district.Log)
	}

	j.titles = map[string]map[string]i18n.Text{}
	trace := &Trace{}
	for _, district := range districts {
		for row, err := range j.rows(ctx, district.Name) {
			if err != nil {
				return readError(err)
			}
			relatives, err := j.readTrace(ctx, &row, district.Log, trace)
			if err != nil {
				return err
			}
			if len(trace.Events) == 0 {
				continue // opened after the export began
			}

			if err := do(trace, relatives); err != nil {
				return err
			}
			trace.Index++
			if j.Progress != nil {
				j.Progress(j.Entries, totalEntries)
			}
		}
	}
	return nil
}

// includesDistrict reports whether the export covers a district.
func (j *Export) includesDistrict(name string) bool {
	return len(j.Districts) == 0 || slices.Contains(j.Districts, name)
}

// rows yields the rows of a district's cases, or only that of j.Case.
func (j *Export) rows(ctx context.Context, district string) iter.Seq2[store.Row, error] {
	if j.Case == uuid.Nil {
		return store.All(ctx, j.Store, store.Query{District: district})
	}
	return func(yield func(store.Row, error) bool) { yield(store.Case(ctx, j.Store, district, j.Case)) }
}

// readTrace fills trace with a case's entries up to a position in the district's log, and
// returns the case's relatives. Unless the trace is empty, it counts the case in j.Cases and j.Entries.
func (j *Export) readTrace(ctx context.Context, row *store.Row, until int64, trace *Trace) ([]relation, error) {
	trace.Attrs = trace.Attrs[:0]
	trace.Events = trace.Events[:0]

	current := &casefile.Case{ID: row.Case.String(), District: row.District}
	var titles map[string]i18n.Text
	var assignee journal.Assignee
	for rec, err := range j.Store.Journal(ctx, row.District, row.Case, 0) {
		if err != nil {
			return nil, readError(err)
		}
		if rec.Position > until {
			break
		}

		_, entry, err := journal.DecodeEntry(rec.Bytes)
		if err != nil {
			// DecodeEntry sees only the bytes, so the case and the entry are named here. An error of Apply names both.
			why := i18n.T("the journal entry cannot be decoded: %v", err)
			return nil, readError(&store.CorruptError{District: row.District, Case: row.Case, Seq: rec.Seq, Why: why})
		}
		if err := casefile.Apply(current, &entry); err != nil {
			return nil, readError(err)
		}

		// The first entry pins the case to a version of its procedure, and a migration to another.
		if titles == nil || entry.Migration != nil {
			titles, err = j.titlesOf(ctx, current)
			if err != nil {
				return nil, err
			}
		}
		if !entry.Assignee.IsZero() {
			assignee = entry.Assignee // an ended case stays with its last holder
		}
		attrs := j.eventAttributes(&entry, current, assignee, titles)
		trace.Events = append(trace.Events, Event{Seq: len(trace.Events), Attrs: attrs})
	}

	if len(trace.Events) > 0 {
		trace.Attrs = traceAttributes(trace.Attrs, current)
		j.Cases++
		j.Entries += len(trace.Events)
	}
	return j.relatives(current), nil
}

// titlesOf returns the titles of the events of a case, the built-in ones included.
func (j *Export) titlesOf(ctx context.Context, c *casefile.Case) (map[string]i18n.Text, error) {
	if titles, known := j.titles[c.RulesHash]; known {
		return titles, nil
	}
	machine, err := j.Machine(ctx, c.Procedure, c.Version)
	if err != nil {
		return nil, readError(err)
	}

	// A declared move may have the name of a built-in event. The procedure's title then wins, because it is set later.
	titles := map[string]i18n.Text{}
	for _, event := range journal.BuiltinEvents() {
		titles[event] = journal.BuiltinTitle(event)
	}
	for _, event := range machine.Events {
		titles[event.Name] = event.Title
	}
	titles[procedure.OpenEvent] = machine.Open.Title // the opening is not among machine.Events

	j.titles[c.RulesHash] = titles
	return titles, nil
}

// relatives returns the parent of a case, if the export covers its district, and the predecessor, whose district is not
// checked. The export of a single case has no relatives.
func (j *Export) relatives(c *casefile.Case) (relatives []relation) {
	if j.Case != uuid.Nil {
		return nil
	}
	if c.Parent.Case != "" && j.includesDistrict(c.Parent.District) {
		relatives = append(relatives, relation{Object: c.Parent.Case, Qualifier: "child of"})
	}
	if c.Follows != "" {
		relatives = append(relatives, relation{Object: c.Follows, Qualifier: "follows"})
	}
	return relatives
}

// XES writes the cases in XES (IEEE 1849).
func (j *Export) XES(ctx context.Context, to io.Writer) error {
	w := newXESWriter(to, motcuaExtension)
	err := j.eachTrace(ctx, func(t *Trace, _ []relation) error { return w.Write(t) })
	if err != nil {
		return err
	}
	return w.Close()
}

// OCEL writes the cases in OCEL 2.0 JSON. Objects follow all events in that format and
// are kept in a temporary file until then.
func (j *Export) OCEL(ctx context.Context, to io.Writer) error {
	spool, err := os.CreateTemp("", "motcua-*")
	if err != nil {
		return err
	}
	defer os.Remove(spool.Name())
	defer spool.Close()
	w := newOCELWriter(to, spool, exportObjects...)
	err = j.eachTrace(ctx, func(t *Trace, relatives []relation) error { return w.Write(t, relatives...) })
	if err != nil {
		return err
	}
	return w.Close()
}

// motcuaExtension declares the keys that begin with "motcua:". The file motcua.xesext in
// this directory defines them; the URI only identifies the extension.
var motcuaExtension = extension{Name: "motcua", Prefix: "motcua", URI: "https://github.com/motcua/motcua/adapters/eventlog/journals/motcua.xesext"}

// exportObjects are the event attributes that name objects in OCEL.
var exportObjects = []objectKey{
	{Key: "org:group", Type: "unit", Qualifier: "assignee"},
	{Key: "org:resource", Type: "officer", Qualifier: "actor"},
	{Key: "motcua:assignee", Type: "officer", Qualifier: "assignee"},
}

// traceAttributes appends the attributes of a case, without its field values.
func traceAttributes(attrs []Attribute, c *casefile.Case) []Attribute {
	attrs = appendString(attrs, "concept:name", c.ID)
	attrs = appendString(attrs, "motcua:district", c.District)
	attrs = appendString(attrs, "motcua:procedure", c.Procedure)
	attrs = append(attrs, Attribute{Key: "motcua:version", Kind: Int, Text: strconv.Itoa(c.Version)})
	attrs = appendString(attrs, "motcua:outcome", string(c.Outcome))
	attrs = appendString(attrs, "motcua:parent", c.Parent.Case)
	return appendString(attrs, "motcua:follows", c.Follows)
}

// eventAttributes returns the attributes of an entry, given the case after the entry and its holder.
func (j *Export) eventAttributes(
	entry *journal.Entry, after *casefile.Case, assignee journal.Assignee, titles map[string]i18n.Text,
) []Attribute {
	district := after.District
	attrs := make([]Attribute, 0, 14)
	attrs = appendString(attrs, "concept:name", j.activity(entry, titles))
	attrs = appendString(attrs, "lifecycle:transition", lifecycleTransitions[entry.Kind])
	attrs = appendDate(attrs, "time:timestamp", entry.At)

	attrs = appendString(attrs, "org:group", qualify(district, assignee.Party()))
	attrs = appendString(attrs, "org:role", assignee.Role)
	attrs = appendActorAttributes(attrs, entry, district)
	attrs = appendString(attrs, "motcua:assignee", qualify(district, assignee.Officer))

	attrs = appendString(attrs, "motcua:kind", string(entry.Kind))
	attrs = appendString(attrs, "motcua:event", entry.Event)
	attrs = appendString(attrs, "motcua:state", after.State)
	attrs = append(attrs, Attribute{Key: "motcua:seq", Kind: Int, Text: strconv.FormatInt(entry.Seq, 10)})

	// motcua:stated is a time that the actor has stated, in a correction or as the time at which the applicant came.
	if entry.Correction != nil {
		attrs = appendDate(attrs, "motcua:stated", entry.Correction.Stated)
	}
	if suppliedAt := entry.StatedSupply(); !suppliedAt.IsZero() {
		attrs = appendDate(attrs, "motcua:stated", suppliedAt)
	}
	if after.StepTimer.Active { // an ended case has no visit, and so no limit of a step left to meet
		attrs = appendDate(attrs, "motcua:due", after.StepTimer.Due)
	}
	return attrs
}

// appendActorAttributes appends who made an entry in a case of the district, through which channel, and for whom.
// Only an officer is an org:resource.
func appendActorAttributes(attrs []Attribute, entry *journal.Entry, district string) []Attribute {
	by := "officer"
	switch entry.Actor {
	case journal.Engine: // its id is "", which appendString would leave out
		by = "engine"
	case journal.Applicant, journal.Parent, journal.Program:
		by = entry.Actor
	default:
		// An officer of another district, such as one at a receiving desk, is recorded as "district:id".
		resource := qualify(district, entry.Actor)
		if otherDistrict, officer, isElsewhere := strings.Cut(entry.Actor, ":"); isElsewhere {
			resource = qualify(otherDistrict, officer)
		}
		attrs = appendString(attrs, "org:resource", resource)
	}

	attrs = appendString(attrs, "motcua:by", by)
	attrs = appendString(attrs, "motcua:channel", string(entry.Channel))
	attrs = appendString(attrs, "motcua:service", entry.Service)

	onBehalfOf := entry.For
	if onBehalfOf != journal.Applicant { // the applicant is not an officer of a district
		onBehalfOf = qualify(district, onBehalfOf)
	}
	return appendString(attrs, "motcua:for", onBehalfOf)
}

// qualify prefixes the id of a unit or an officer with its district, because ids are
// unique only within one.
func qualify(district, name string) string {
	if name == "" {
		return ""
	}
	return district + "/" + name
}

// appendString appends a string attribute unless the value is empty.
func appendString(attrs []Attribute, key, value string) []Attribute {
	if value == "" {
		return attrs
	}
	return append(attrs, Attribute{Key: key, Text: value})
}

// appendDate appends an instant with microseconds unless it is zero.
func appendDate(attrs []Attribute, key string, when time.Time) []Attribute {
	if when.IsZero() {
		return attrs
	}
	return append(attrs, Attribute{Key: key, Kind: Date, Text: when.UTC().Format("2006-01-02T15:04:05.000000Z")})
}

// lifecycleTransitions maps entry kinds to the transitions of the standard lifecycle
// model. Entries that the engine writes by itself have none.
var lifecycleTransitions = map[journal.Kind]string{
	journal.Opened:     "complete",
	journal.Moved:      "complete",
	journal.Stayed:     "complete",
	journal.Noted:      "complete",
	journal.Claimed:    "assign",
	journal.Assigned:   "assign",
	journal.Forwarded:  "reassign",
	journal.Released:   "withdraw",
	journal.HandedBack: "complete",
	journal.Erased:     "complete",
	journal.Answered:   "complete",
	journal.TakenBack:  "complete",
	journal.Suspended:  "suspend",
	journal.Resumed:    "resume",

	journal.CorrectionRequested: "schedule",
	journal.CorrectionDeclined:  "withdraw",
	journal.Corrected:           "complete",
	journal.Transferred:         "complete",
	journal.Voided:              "complete",
	journal.Reopened:            "complete",
	journal.ReceivedEarlier:     "complete",
	journal.Reminded:            "complete",
	journal.Asked:               "complete",
	journal.Explained:           "complete",
	journal.AnswerAccepted:      "complete",
	journal.AnswerReturned:      "complete",
	journal.Ruled:               "complete",
	journal.RequestChanged:      "complete",
	journal.Admitted:            "complete",
	journal.Excluded:            "complete",
}

// activity returns the activity name of an entry.
func (j *Export) activity(e *journal.Entry, titles map[string]i18n.Text) string {
	if e.Correction != nil { // a request and its answer are stages of one activity
		return j.title(titles, e.Correction.Event)
	}
	if e.IsFromParent() {
		return j.title(systemActivities, string(e.Change()))
	}
	if lifecycleTransitions[e.Kind] != "" {
		return j.title(titles, e.Event)
	}
	what := string(e.Kind)
	switch e.Kind {
	case journal.Notified:
		what = e.Event
	case journal.Expired, journal.Warned:
		what = string(e.Deadline.Class)
	}
	return j.title(systemActivities, what)
}

// systemActivities names the entries that record no event of a procedure. The key is the
// entry's kind or, where that says more, its deadline class or its event.
var systemActivities = map[string]i18n.Text{
	string(journal.ChildEnded):      i18n.T("Child case ended"),
	string(journal.ChildReopened):   i18n.T("Child case reopened"),
	journal.EventParentReopened:     i18n.T("Parent case reopened"),
	journal.EventParentEnded:        i18n.T("Parent case ended"),
	journal.EventParentSuspended:    i18n.T("Parent case suspended"),
	journal.EventParentResumed:      i18n.T("Parent case resumed"),
	journal.EventParentExtended:     i18n.T("Extended by the parent case"),
	journal.EventChildNotified:      i18n.T("Child case notified"),
	string(journal.Supplied):        i18n.T("Documents complete"),
	string(journal.NotTaken):        i18n.T("Automatic transition not taken"),
	string(journal.AdvanceWarning):  i18n.T("Due soon"),
	string(journal.Reminder):        i18n.T("Reminder: still overdue"),
	string(journal.Overdue):         i18n.T("Overdue"),
	string(journal.PromiseAhead):    i18n.T("Promised date is near"),
	string(journal.PromiseBroken):   i18n.T("Promised date missed"),
	string(journal.WaitOver):        i18n.T("Waiting period ended"),
	string(journal.TargetMissed):    i18n.T("District's target missed"),
	string(journal.Flagged):         i18n.T("Flagged for review"),
	string(journal.Retracted):       i18n.T("Earlier deadline event retracted"),
	string(journal.RefusedByPolicy): i18n.T("Return refused by the loop policy"),
	string(journal.Reorganised):     i18n.T("Organisation changed"),
	string(journal.Migrated):        i18n.T("Migrated to another version"),
	string(journal.Recomputed):      i18n.T("Due dates recalculated"),
}

// title returns the title of a name, or the name itself if it has none.
func (j *Export) title(titles map[string]i18n.Text, name string) string {
	if t := titles[name]; !t.IsZero() {
		return t.In(j.Lang)
	}
	return name
}
