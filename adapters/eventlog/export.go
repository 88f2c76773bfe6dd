package eventlog

import (
	"context"
	"io"
	"iter"
	"slices"
	"strconv"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

// Export reads the cases of a store as traces. It takes them as they stood when
// it began, so that a case never refers to one that was opened too late to be
// read.
type Export struct {
	Store store.Store
	// Districts and Case leave out all others; a Case needs its district alone.
	Districts []string
	Case      uuid.UUID
	// Titles finds the titles of events by the identity of their procedure, which
	// name activities in Lang.
	Titles func(ctx context.Context, identity string) (map[string]i18n.Text, error)
	Lang   i18n.Lang
	// Progress, if set, hears how many entries of how many have been read.
	Progress func(entries, of int)

	// Cases and Entries count what was written.
	Cases, Entries int

	titles map[string]map[string]i18n.Text
}

// ReadError is an error of the store, and none of writing.
type ReadError struct{ Err error }

func (e *ReadError) Error() string { return e.Err.Error() }

// Unwrap gives the store's error.
func (e *ReadError) Unwrap() error { return e.Err }

func readError(err error) error {
	if err == nil {
		return nil
	}
	return &ReadError{err}
}

// eachTrace gives every case with the cases it belongs to. A trace is valid until
// the next.
func (j *Export) eachTrace(ctx context.Context, do func(*Trace, []Relation) error) error {
	all, err := j.Store.Districts(ctx)
	if err != nil {
		return readError(err)
	}
	size := 0
	chosen := slices.DeleteFunc(all, func(d store.District) bool { return len(j.Districts) > 0 && !slices.Contains(j.Districts, d.Name) })
	for _, d := range chosen {
		size += int(d.Log)
	}
	j.titles = map[string]map[string]i18n.Text{}
	trace := &Trace{}
	for _, d := range chosen {
		for row, err := range j.rows(ctx, d.Name) {
			if err != nil {
				return readError(err)
			}
			relatives, err := j.readTrace(ctx, &row, d.Log, trace)
			if err != nil {
				return err
			}
			if len(trace.Events) == 0 {
				continue // opened since
			}
			if err := do(trace, relatives); err != nil {
				return err
			}
			trace.Index++
			if j.Progress != nil {
				j.Progress(j.Entries, size)
			}
		}
	}
	return nil
}

// rows are those of all cases of a district, or of the one that was asked for.
func (j *Export) rows(ctx context.Context, district string) iter.Seq2[store.Row, error] {
	if j.Case == uuid.Nil {
		return store.All(ctx, j.Store, store.Query{District: district})
	}
	return func(yield func(store.Row, error) bool) { yield(store.Case(ctx, j.Store, district, j.Case)) }
}

// readTrace folds the journal of a case up to a position of the district's log, and
// writes down each entry with how the case stood after it.
func (j *Export) readTrace(ctx context.Context, row *store.Row, until int64, t *Trace) ([]Relation, error) {
	c := &casefile.Case{ID: row.Case.String(), District: row.District}
	var titles map[string]i18n.Text
	t.Attrs, t.Events = t.Attrs[:0], t.Events[:0]
	var held casefile.Holder
	for rec, err := range j.Store.Journal(ctx, row.District, row.Case, 0) {
		if err != nil {
			return nil, readError(err)
		}
		if rec.Position > until {
			break
		}
		entry, err := record.DecodeEntry(rec)
		if err == nil {
			err = casefile.Apply(c, &entry)
		}
		if err != nil {
			return nil, readError(err)
		}
		if titles == nil {
			if titles, err = j.titlesOf(ctx, c.Identity); err != nil {
				return nil, err
			}
		}
		if !entry.Holder.IsZero() {
			held = entry.Holder // an ended case stays with whoever held it last
		}
		t.Events = append(t.Events, Event{Seq: len(t.Events), Attrs: j.eventAttributes(&entry, c, held, titles)})
	}
	if len(t.Events) > 0 {
		t.Attrs = traceAttributes(t.Attrs, c)
		j.Cases++
		j.Entries += len(t.Events)
	}
	return j.relatives(c), nil
}

func (j *Export) titlesOf(ctx context.Context, identity string) (map[string]i18n.Text, error) {
	if _, known := j.titles[identity]; !known {
		titles, err := j.Titles(ctx, identity)
		if err != nil {
			return nil, readError(err)
		}
		j.titles[identity] = titles
	}
	return j.titles[identity], nil
}

// relatives are the cases that a case belongs to, as far as they are read, too.
func (j *Export) relatives(c *casefile.Case) (relatives []Relation) {
	if j.Case != uuid.Nil {
		return nil
	}
	if c.Parent.Case != "" && (len(j.Districts) == 0 || slices.Contains(j.Districts, c.Parent.District)) {
		relatives = append(relatives, Relation{Object: c.Parent.Case, Qualifier: "child of"})
	}
	if c.Follows != "" {
		relatives = append(relatives, Relation{Object: c.Follows, Qualifier: "follows"})
	}
	return relatives
}

// XES writes the cases as IEEE 1849.
func (j *Export) XES(ctx context.Context, to io.Writer) error {
	w := NewXESWriter(to, motcuaExtension)
	err := j.eachTrace(ctx, func(t *Trace, _ []Relation) error { return w.Write(t) })
	if err != nil {
		return err
	}
	return w.Close()
}

// OCEL writes the cases as OCEL 2.0 in JSON. Objects come after all events there,
// and wait in spool until then, which must be empty and is the caller's.
func (j *Export) OCEL(ctx context.Context, to io.Writer, spool io.ReadWriteSeeker) error {
	w := NewOCELWriter(to, spool, exportObjects...)
	err := j.eachTrace(ctx, func(t *Trace, relatives []Relation) error { return w.Write(t, relatives...) })
	if err != nil {
		return err
	}
	return w.Close()
}

// motcuaExtension declares the keys that begin with motcua:.
var motcuaExtension = Extension{Name: "motcua", Prefix: "motcua", URI: "https://github.com/motcua/motcua/adapters/eventlog/journals/motcua.xesext"}

// exportObjects are the attributes of events that name objects in OCEL.
var exportObjects = []ObjectKey{
	{Key: "org:group", Type: "unit", Qualifier: "holder"},
	{Key: "org:resource", Type: "officer", Qualifier: "actor"},
	{Key: "motcua:holder", Type: "officer", Qualifier: "holder"},
}

// The attributes of traces and events. motcua.xesext says what our own mean.

// traceAttributes says what a case is; its data is not told.
func traceAttributes(attrs []Attribute, c *casefile.Case) []Attribute {
	attrs = appendString(attrs, "concept:name", c.ID)
	attrs = appendString(attrs, "motcua:district", c.District)
	attrs = appendString(attrs, "motcua:procedure", c.Procedure)
	attrs = append(attrs, Attribute{Key: "motcua:version", Kind: Int, Text: strconv.Itoa(c.Version)})
	attrs = appendString(attrs, "motcua:outcome", string(c.Outcome))
	attrs = appendString(attrs, "motcua:parent", c.Parent.Case)
	return appendString(attrs, "motcua:follows", c.Follows)
}

// eventAttributes says an entry, after which the case is c and held by held.
func (j *Export) eventAttributes(e *casefile.Entry, c *casefile.Case, held casefile.Holder, titles map[string]i18n.Text) []Attribute {
	attrs := make([]Attribute, 0, 14)
	attrs = appendString(attrs, "concept:name", j.activity(e, titles))
	attrs = appendString(attrs, "lifecycle:transition", lifecycleTransitions[e.Kind])
	attrs = appendDate(attrs, "time:timestamp", e.At)
	attrs = appendString(attrs, "org:group", qualify(c.District, held.Unit))
	attrs = appendString(attrs, "org:role", held.Role)
	by := "officer"
	switch e.Actor {
	case casefile.Engine:
		by = "engine"
	case casefile.Applicant, casefile.Parent:
		by = e.Actor
	default:
		attrs = appendString(attrs, "org:resource", qualify(c.District, e.Actor))
	}
	attrs = appendString(attrs, "motcua:by", by)
	whom := e.For
	if whom != casefile.Applicant {
		whom = qualify(c.District, whom)
	}
	attrs = appendString(attrs, "motcua:for", whom)
	attrs = appendString(attrs, "motcua:holder", qualify(c.District, held.Officer))
	attrs = appendString(attrs, "motcua:kind", string(e.Kind))
	attrs = appendString(attrs, "motcua:event", e.Event)
	attrs = appendString(attrs, "motcua:state", c.State)
	attrs = append(attrs, Attribute{Key: "motcua:seq", Kind: Int, Text: strconv.FormatInt(e.Seq, 10)})
	if c.Visit.Active {
		attrs = appendDate(attrs, "motcua:due", c.Visit.Due)
	}
	return attrs
}

// qualify is the name of a unit or an officer, of whom another district may have
// one that is called the same.
func qualify(district, name string) string {
	if name == "" {
		return ""
	}
	return district + "/" + name
}

// appendString adds an attribute that says something.
func appendString(attrs []Attribute, key, value string) []Attribute {
	if value == "" {
		return attrs
	}
	return append(attrs, Attribute{Key: key, Text: value})
}

// appendDate adds an instant, always to the microsecond.
func appendDate(attrs []Attribute, key string, when time.Time) []Attribute {
	if when.IsZero() {
		return attrs
	}
	return append(attrs, Attribute{Key: key, Kind: Date, Text: when.UTC().Format("2006-01-02T15:04:05.000000Z")})
}

// lifecycleTransitions are those of the standard's lifecycle, where one is true of the
// entry. What falls due by itself completes nothing.
var lifecycleTransitions = map[casefile.Kind]string{
	casefile.Opened:     "complete",
	casefile.Moved:      "complete",
	casefile.Stayed:     "complete",
	casefile.Noted:      "complete",
	casefile.Claimed:    "assign",
	casefile.Assigned:   "assign",
	casefile.Forwarded:  "reassign",
	casefile.Released:   "withdraw",
	casefile.HandedBack: "complete",
	casefile.Erased:     "complete",
	casefile.Answered:   "complete",
	casefile.TakenBack:  "complete",
	casefile.Suspended:  "suspend",
	casefile.Resumed:    "resume",
}

// activity names what happened: the event, if somebody or something did it.
func (j *Export) activity(e *casefile.Entry, titles map[string]i18n.Text) string {
	if lifecycleTransitions[e.Kind] != "" {
		return j.title(titles, e.Event)
	}
	what := string(e.Kind)
	switch e.Kind {
	case casefile.Notified:
		what = e.Event
	case casefile.Expired, casefile.Warned:
		what = string(e.Deadline.Class)
	}
	return j.title(systemActivities, what)
}

// systemActivities are the names of entries that record no event of a procedure, by
// kind, or what says more: the class of a mark, who was told.
var systemActivities = map[string]i18n.Text{
	string(casefile.ChildEnded):      {VI: "Hồ sơ thành phần kết thúc", EN: "Child case ended"},
	casefile.EventParentEnded:        {VI: "Hồ sơ mẹ đã kết thúc", EN: "Parent case ended"},
	casefile.EventChildNotified:      {VI: "Hồ sơ thành phần đã được báo", EN: "Child case told"},
	string(casefile.Supplied):        {VI: "Đủ giấy tờ được yêu cầu", EN: "Papers complete"},
	string(casefile.NotTaken):        {VI: "Bước tự động không thực hiện được", EN: "Automatic move not taken"},
	string(casefile.AdvanceWarning):  {VI: "Sắp đến hạn", EN: "Due soon"},
	string(casefile.Reminder):        {VI: "Nhắc: vẫn quá hạn", EN: "Reminder: still overdue"},
	string(casefile.Overdue):         {VI: "Quá hạn", EN: "Overdue"},
	string(casefile.WaitOver):        {VI: "Hết thời gian chờ", EN: "The wait is over"},
	string(casefile.TargetMissed):    {VI: "Quá hạn của địa phương", EN: "The district's limit missed"},
	string(casefile.Lifted):          {VI: "Bỏ ghi nhận trước đó", EN: "Earlier mark lifted"},
	string(casefile.RefusedByPolicy): {VI: "Trả lại bị từ chối", EN: "Return refused"},
	string(casefile.Reorganised):     {VI: "Tổ chức thay đổi", EN: "The organisation changed"},
	string(casefile.Recomputed):      {VI: "Tính lại hạn", EN: "Dues counted again"},
}

// title is the title of a name, or the name where it has none.
func (j *Export) title(titles map[string]i18n.Text, name string) string {
	if t := titles[name]; !t.IsZero() {
		return t.In(j.Lang)
	}
	return name
}
