package presenter

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Case is what has been read of one of our own cases. Summary needs the first group of
// fields only.
type Case struct {
	*District
	File    *casefile.Case
	Machine *procedure.Machine
	Number  string
	// Head is the hash of the last entry of File. If it is zero, responses name no base.
	Head [32]byte
	// Now is the instant of the answer.
	Now time.Time

	// Definition and Labels are those of Machine. ChildLabels are those of the procedures of
	// its child cases, by name.
	Definition  *procedure.Definition
	Labels      *Labels
	ChildLabels map[string]*Labels
	// Former are the versions that the case has migrated from. Labels has their titles too.
	Former []*procedure.Machine

	// Entries are the journal, and History is made of them.
	Entries []casefile.Entry
	History *history.History
	// Replacement says whether the case was voided and another counts from its receipt.
	Replacement finding.Replacement

	// Parts are the descendants that need something from the applicant. HasUnreadParts is set if there may be
	// more, in a district that does not answer.
	Parts          []Part
	HasUnreadParts bool
	// Root is the ancestor whose receipt the applicant holds. It is read only for a slip, and is otherwise nil.
	Root *Case

	// Private are the values that lie beside the journal. If IsReadable is false, there are
	// none: the caller may not read them, or the store is an audit copy.
	Private    []store.PrivateValue
	IsReadable bool

	found    []finding.Finding
	hasFound bool
}

var unknownDue = i18n.T("no due date yet: it falls beyond the calendar")

// Summary says who holds the case, what they owe and by when. Given History, it also says where
// the case became late.
func (c *Case) Summary() view.Case {
	f := c.File
	cal := c.Calendar()
	status := casefile.StatusOf(c.Machine, c.File)
	doc := view.Case{
		Number: c.Number, ID: f.ID, Key: f.Key, Procedure: f.Procedure, Version: f.Version, Title: c.Machine.Title.In(c.Lang),
		District: f.District, DistrictTitle: c.Title(), State: f.State, StateTitle: status.Title.In(c.Lang),
		Outcome: orNull(string(f.Outcome)), Suspended: f.Suspended(), Seq: f.Seq, Base: c.Base(), At: f.At, Opened: f.Opened,
		Received: timeOrNull(f.Received()), Offset: cal.Zone().OffsetAt(f.Opened), Zone: cal.Zone(), Follows: orNull(f.Follows), Parent: orNull(f.Parent.Case),
		Doubt: c.Doubt(),
	}
	doc.TakenInBy, _ = f.TakenInBy()
	doc.TakenInByTitle = doc.TakenInBy
	if c.Receiver != nil {
		doc.TakenInByTitle = c.Receiver.Title()
	}
	for i := range f.Prompts {
		doc.Prompts = append(doc.Prompts, c.prompt(&f.Prompts[i]))
	}
	if v := f.Value(procedure.Subject); v.Type == procedure.String {
		doc.Subject = v.Text
	}
	until := c.Now
	if f.Ended() {
		until = f.Visit.Stopped
		doc.Ended = timeOrNull(f.Visit.Stopped)
	}
	doc.AgeDays = max(0, int(cal.DateOf(until)-cal.DateOf(f.Received())))
	if f.Ended() {
		return doc
	}
	if f.Wait == procedure.WaitsForDate && f.Visit.Expired { // nobody could act earlier, so only the clocks set a due date
		afterWait := *f
		afterWait.Visit.Active = false
		status = casefile.StatusOf(c.Machine, &afterWait)
	}
	doc.Holder = c.currentHolder()
	doc.Duty = orNull(status.Duty.In(c.Lang))
	doc.WaitsFor = orNull(string(f.Wait))
	doc.Due = timeOrNull(status.Due)
	doc.DueOf = orNull(status.DueTimer)
	doc.DueIsTarget = status.IsTarget
	doc.BindingDue = timeOrNull(status.Limit)
	doc.DueText = c.dueText(&status)
	doc.DueIsProvisional = view.IsProvisional(cal, status.Due)
	doc.BeyondCalendar = f.BeyondCalendar()
	if doc.Task = f.Task(c.Machine); doc.Task != "" {
		doc.TaskID = taskID(f, doc.Task)
	}
	if f.Supplied {
		doc.StepDue = timeOrNull(status.Due)
	} else if !f.Suspended() {
		doc.StepDue = timeOrNull(f.Visit.Due)
	}
	if doc.StepDue == nil {
		doc.Wait = orNull(c.waitReason(&status))
	} else {
		doc.StepTarget = timeOrNull(f.Visit.Target)
	}
	if k := f.ResultTimer(); k != nil {
		doc.ResultDue = timeOrNull(k.Due)
		doc.ResultOverdue = k.Expired
		if !k.Due.IsZero() && !k.Due.Equal(status.Limit) {
			doc.ResultDueText = c.FormatDue(k.Due)
		}
	}
	doc.Overdue = f.IsOverdue(c.Machine)
	if doc.Overdue && c.History != nil {
		doc.Inherited = c.Inherited(c.History)
	}
	return doc
}

// Base returns the base of a command that is prepared from the case as it was read.
func (c *Case) Base() string { return record.NewBase(c.File.Seq, c.Head).String() }

// taskID identifies a run of a task by its step and its input. The number of the visit would not be enough: it is
// used again after a take-back or a restore, and a correction changes the input within a visit.
func taskID(f *casefile.Case, task string) string {
	h := sha256.New()
	fmt.Fprintf(h, "%q %q\n", f.State, task)
	for i := range f.Data {
		in := f.Data[i].Input()
		fmt.Fprintf(h, "value %q %q %x\n", in.Name, in.Text, in.Commitment)
	}
	for _, d := range f.Documents {
		fmt.Fprintf(h, "document %q %x\n", d.Name, d.Commitment)
	}
	return fmt.Sprintf("%s_%d_%x", f.ID, f.Visits, h.Sum(nil)[:8])
}

// Inherited describes where the case of a history became late, or returns nil if that was with
// its present holder.
func (d *District) Inherited(h *history.History) *view.Inherited {
	x := finding.InheritedLateness(h)
	if x == nil {
		return nil
	}
	doc := &view.Inherited{
		Unit: x.From.Unit, UnitTitle: d.UnitTitleAt(x.From.Unit, x.Due), Officer: orNull(x.From.Officer), OfficerName: d.NameAt(x.From.Officer, x.Due),
		Due: x.Due, Received: x.Received, HolderLate: x.IsHolderLate,
	}
	where := doc.UnitTitle
	if doc.Officer != nil {
		where += " (" + d.OfficerAt(*doc.Officer, x.Due) + ")"
	}
	how := d.say(", after it became overdue at ")
	ranOutElsewhere := slices.ContainsFunc(h.Entries, func(e history.Entry) bool {
		return e.IsOverdue() && e.Deadline.Due.Equal(x.Due) && e.Before.Holder.Unit != x.From.Unit
	})
	if x.Received.Before(x.Due) || ranOutElsewhere || !h.Case.IsResultOverdue() {
		how = d.say(", after a delay at ")
	}
	doc.Message = d.say("handed over ") + view.FormatTime(x.Received, d.Calendar().Zone()) + how + where
	if x.IsHolderLate {
		doc.Message += d.say("; this step is late too")
	}
	return doc
}

func (d *District) prompt(p *casefile.Prompt) view.Prompt {
	by := d.OfficerAt(p.By, p.At)
	day := d.Calendar().Zone().Format(p.At, "{day}")
	message := i18n.T("reminded by %s on %s", by, day)
	if p.Kind == casefile.Asked {
		message = i18n.T("%s asked %s for an explanation on %s", by, d.OfficerAt(p.Officer, p.At), day)
	}
	return view.Prompt{Seq: p.Seq, At: p.At, Kind: p.Kind, Officer: p.Officer, Message: message.In(d.Lang)}
}

// currentHolder describes the holder of an open case.
func (c *Case) currentHolder() *view.Holder {
	h, org := c.File.Holder, c.Organisation()
	doc := c.Holder(h)
	if r := c.Machine.Role(h.Role); r != nil {
		doc.RoleTitle = r.Title.In(c.Lang)
	}
	if h.Role == organisation.AnyRole {
		doc.RoleTitle = c.Machine.Roles[0].Title.In(c.Lang)
	}
	officers := c.File.EligibleOfficers(org)
	doc.LacksReader = c.Machine.Confidential && len(officers) > 0 && !c.hasReaderAtWork(officers)
	doc.Vacant = len(officers) == 0 || doc.LacksReader
	if h.Officer != "" {
		doc.Back = timeOrNull(casefile.BackAtWork(org, c.Calendar(), h.Officer, c.Now))
	}
	return &doc
}

// hasReaderAtWork reports whether a reader who is not on leave can take a confidential case, or can assign it in the
// absence of the officer who has claimed it. officers are those who have the holder's role.
func (c *Case) hasReaderAtWork(officers []string) bool {
	h := c.File.Holder
	org := c.Organisation()
	readers := c.readers()
	if h.IsLocked() {
		officers = []string{h.Officer}
	}
	return slices.ContainsFunc(readers, func(reader string) bool {
		takesFor := func(officer string) bool {
			return officer == reader || org.IsSubstitute(reader, officer, c.Now) && slices.Contains(readers, officer)
		}
		assigns := !org.IsCovered(h.Officer, c.Now) && org.IsInCharge(reader, h.Unit, c.Now)
		return org.AwayUntil(reader, c.Now).IsZero() && (assigns || slices.ContainsFunc(officers, takesFor))
	})
}

// readers returns who may read a confidential case at the time of the answer.
func (c *Case) readers() []string {
	return casefile.Readers(c.Machine, c.Register.Timeline, c.File, c.Now)
}

// dueText formats the earliest running date, or returns "". It names the limit unless that is
// the visit's. A district's own tighter date is followed by the date from which the office
// counts as late.
func (c *Case) dueText(status *casefile.Status) string {
	if status.Due.IsZero() {
		return ""
	}
	date := func(at time.Time, of string, notes ...string) string {
		if k := c.Machine.Clock(of); k != nil {
			notes = append(notes, cmp.Or(k.Title.In(c.Lang), of))
		}
		return c.FormatDue(at) + inParentheses(notes, ", ")
	}
	if !status.IsTarget {
		return date(status.Due, status.DueTimer)
	}
	return date(status.Due, status.DueTimer, c.say("district")) + ", " + date(status.Limit, status.LimitTimer)
}

// waitReason says why a case has no due, in the procedure's own text if it has one.
func (c *Case) waitReason(status *casefile.Status) string {
	switch {
	case !status.NoDueReason.IsZero():
		return status.NoDueReason.In(c.Lang)
	case !c.File.Suspended():
		return unknownDue.In(c.Lang)
	case c.File.Suspension.Due.IsZero():
		return c.say("suspended")
	}
	return c.say("suspended until ") + c.File.Suspension.Due.UTC().Format(time.RFC3339)
}

// emptyDetail returns the document of a case with every list empty.
func emptyDetail(summary view.Case) view.CaseDetail {
	return view.CaseDetail{
		Case: summary, Values: map[string]string{}, Clocks: []view.Clock{}, Documents: []view.CaseDocument{}, Children: []view.Child{},
		Followers: []string{}, Numbers: map[string]string{}, Next: []view.Option{}, Findings: []view.Finding{},
		Cycles: []view.DependencyCycle{}, Journal: []view.Entry{}, Lists: []view.ListRow{}, Holders: []view.HolderTime{},
	}
}

// Detail describes all that the case's own journal shows. It leaves to the caller what needs
// more: documents, relatives, next moves, dependency cycles and AsOf.
func (c *Case) Detail() (doc view.CaseDetail, err error) {
	doc = emptyDetail(c.Summary())
	doc.RulesHash = c.File.RulesHash
	doc.Recognised = c.File.Follows != "" && c.File.Predecessor.Inferred
	doc.IsReadable = c.IsReadable
	doc.Values, doc.Applicant = c.Values(), c.Applicant()
	doc.Fields = c.fields(doc.Values)
	for i := range c.File.Clocks {
		doc.Clocks = append(doc.Clocks, c.clock(&c.File.Clocks[i]))
	}
	doc.Journal = c.Journal()
	doc.Pending = c.pending(doc.Journal)
	doc.Readers = mapSlice(c.readers(), c.person)
	doc.Findings = c.Findings(doc.Journal)
	doc.Item = view.ItemOf(doc.Findings)
	doc.Holders, doc.Time = c.holderTimes()
	doc.Settled = timeOrNull(c.History.Settled)
	doc.Decided = timeOrNull(c.History.Decided())
	doc.HandedOver = timeOrNull(c.History.HandedOver())
	doc.Timeline = c.timeline(&doc.Case)
	doc.Stages = c.stages()
	doc.Calendar = c.Calendar()
	doc.Ending = c.Ending()
	doc.Dues, err = c.Dues("")
	return doc, err
}

func (c *Case) clock(t *casefile.Timer) view.Clock {
	doc := view.Clock{
		Name: t.Name, Running: t.Active, Paused: t.Paused(), Overdue: t.Expired, Run: t.Run,
		First: timeOrNull(t.FirstDue), Due: timeOrNull(t.Due), Target: timeOrNull(t.Target), Promised: timeOrNull(t.Promised),
	}
	doc.Provisional = view.IsProvisional(c.Calendar(), t.Due)
	if !t.Active {
		doc.Stopped = timeOrNull(t.Stopped)
		doc.Overdue = t.Expired || !t.Due.IsZero() && t.Stopped.After(t.Due) // an earlier receipt records no expiry then
	}
	if def := c.Machine.Clock(t.Name); def != nil {
		doc.Title = def.Title.In(c.Lang)
	}
	return doc
}

// Child describes the i-th child case as its parent knows it.
func (c *Case) Child(i int) view.Child {
	ch := &c.File.Children[i]
	doc := view.Child{
		Number: c.childNumber(i), ID: ch.ID, Name: ch.Name, Procedure: ch.Procedure,
		Title: c.childTitle(ch.Name, ch.Procedure), District: ch.District,
		State: orNull(ch.EndState), Outcome: orNull(string(ch.Outcome)), StateTitle: c.title(c.childLabels(ch.Procedure).States, ch.EndState),
		Replaced: !c.File.IsCurrent(ch), Silent: ch.IsSilent, ObjectionStands: c.File.Objects(ch),
	}
	if !doc.ObjectionStands {
		return doc
	}
	day := c.Calendar().Zone().FormatDate(c.Calendar().DateOf(ch.EndedAt))
	doc.Objection = c.say("objected on %s, and the objection stands", day)
	if ch.Unit != "" && ch.District == c.File.District {
		doc.Objection = c.say("%s objected on %s, and the objection stands", c.UnitTitleAt(ch.Unit, ch.EndedAt), day)
	}
	return doc
}

// childNumber returns the number of a child, which has a mark if it was requested after a restore.
func (c *Case) childNumber(i int) string {
	isRequest := func(r casefile.ChildRequest) bool { return r.ID == c.File.Children[i].ID }
	asked := slices.IndexFunc(c.Entries, func(e casefile.Entry) bool { return slices.ContainsFunc(e.ChildRequests, isRequest) })
	mark := ""
	for _, epoch := range c.Register.Epochs() {
		if asked >= 0 && epoch.Cause.IsLoss() && epoch.Record <= c.Entries[asked].Register {
			mark = epoch.ChildMark(c.File.Opened)
		}
	}
	return c.Number + "." + mark + strconv.Itoa(i+1)
}

// EarlierObjection returns the request in which the office of this one made a standing objection, or nil.
func (c *Case) EarlierObjection(parent *casefile.Case) *casefile.Child {
	at := slices.IndexFunc(parent.Children, func(ch casefile.Child) bool { return ch.ID == c.File.ID })
	if at < 0 || parent.Children[at].IsDropped {
		return nil
	}
	own := &parent.Children[at]
	for _, earlier := range slices.Backward(parent.Children[:at]) {
		isSameOffice := earlier.Name == own.Name && earlier.District == own.District && earlier.Unit == own.Unit
		if isSameOffice && parent.Objects(&earlier) {
			return &earlier
		}
	}
	return nil
}

// childTitle says what a child is for. That is the title of its procedure or, if one procedure serves for several
// parts, of the field that the parent sets to choose the part. It is "" if that procedure is not published.
func (c *Case) childTitle(name, of string) string {
	labels := c.childLabels(of)
	for _, s := range c.Machine.States {
		for _, child := range s.Opens {
			i := slices.IndexFunc(child.With, func(p procedure.Pair) bool { return p.From == procedure.PassesTrue && p.To != procedure.IsPart })
			if child.Name == name && child.Procedure == of && i >= 0 {
				return cmp.Or(labels.Data[child.With[i].To], labels.Title).In(c.Lang)
			}
		}
	}
	return labels.Title.In(c.Lang)
}

// childLabels returns the labels of a child's procedure. They are empty if it is not published.
func (c *Case) childLabels(procedure string) *Labels {
	return cmp.Or(c.ChildLabels[procedure], &Labels{})
}

// Values returns the current value of each field, written as a command gives it. A personal
// value that is not in Private is missing.
func (c *Case) Values() map[string]string {
	values := map[string]string{}
	for i := range c.File.Data {
		if d := &c.File.Data[i]; d.Commitment.IsZero() {
			values[d.Name] = d.Input().Text
		} else if value := c.PrivateValue(d.Name, d.Commitment); value != nil {
			values[d.Name] = string(value)
		}
	}
	return values
}

// PrivateValue returns the value of that name behind a commitment, or nil.
func (c *Case) PrivateValue(name string, commitment casefile.Commitment) []byte {
	for _, p := range c.Private {
		if p.Name == name && len(p.Value) > 0 && record.Commitment(p.Salt, p.Value) == commitment {
			return p.Value
		}
	}
	return nil
}

// fields describes values for people: those of the opening as its form orders them, then the others.
func (c *Case) fields(values map[string]string) (list []view.Value) {
	for i := range c.File.Data {
		d := &c.File.Data[i]
		value, ok := values[d.Name]
		if !ok {
			continue
		}
		field := view.Value{Name: d.Name, Title: c.title(c.Labels.Data, d.Name), IsPersonal: !d.Commitment.IsZero()}
		if field.IsPersonal {
			field.Value = c.written(d.Name, value)
		} else {
			field.Value = c.value(d)
		}
		list = append(list, field)
	}
	needs := c.openingNeeds()
	position := func(v view.Value) int {
		return indexOrLen(needs, func(n procedure.Need) bool { return n.Name == v.Name })
	}
	slices.SortStableFunc(list, func(a, b view.Value) int { return cmp.Compare(position(a), position(b)) })
	return list
}

// ApplicantField returns the field that holds the applicant's name: the first personal text
// field that the opening asks for, in the order of the procedure's file. It may be "".
func (c *Case) ApplicantField() string { return c.firstPersonal(procedure.String) }

// ApplicantNumberField returns the first personal number that the opening needs, or "".
func (c *Case) ApplicantNumberField() string { return c.firstPersonal(procedure.PersonalNumber) }

func (c *Case) firstPersonal(t procedure.Type) string {
	for _, n := range c.Definition.Open.Needs {
		if f := c.Machine.Field(n.Name); f != nil && f.Personal && f.Type == t {
			return f.Name
		}
	}
	return ""
}

// Applicant returns the name of the applicant, or "" if it is not in Private.
func (c *Case) Applicant() string {
	field := c.ApplicantField()
	if i := slices.IndexFunc(c.File.Data, func(d casefile.Datum) bool { return d.Name == field }); i >= 0 {
		return string(c.PrivateValue(field, c.File.Data[i].Commitment))
	}
	return ""
}

// holderTimes splits the working time of the case among its holders, in the order in which they
// first held it. The parts add up exactly to total. All are in microseconds.
func (c *Case) holderTimes() (parts []view.HolderTime, total int64) {
	var ledger casefile.Ledger
	for i := range c.Entries {
		ledger.Step(&c.Entries[i])
	}
	cal := c.Register.Calendar(c.File.Calendar)
	now := calendar.Later(c.Now, c.File.At)
	shares := ledger.Shares(cal, now)
	parts = []view.HolderTime{}
	add := func(h casefile.Holder, at time.Time) {
		if slices.ContainsFunc(parts, func(p view.HolderTime) bool { return p.Unit == h.Unit && deref(p.Officer) == h.Officer }) {
			return
		}
		part := view.HolderTime{Unit: h.Unit, Officer: orNull(h.Officer), OfficerName: c.NameAt(h.Officer, at.Add(calendar.Tick))}
		hasShare := false
		for _, s := range shares {
			if s.Unit != h.Unit || s.Officer != h.Officer {
				continue
			}
			if hasShare = true; s.Wait != "" {
				part.Waited += s.Work.Microseconds()
			} else {
				part.Worked += s.Work.Microseconds()
			}
		}
		if hasShare { // a move that was taken back made nobody a holder
			part.UnitTitle = c.UnitTitleAt(h.Unit, at.Add(calendar.Tick))
			parts = append(parts, part)
		}
	}
	for i := range c.Entries {
		e := &c.Entries[i]
		add(e.Gap.Holder, e.Gap.From)
		add(e.Holder, e.At)
	}
	return parts, ledger.Total(cal, now).Microseconds()
}

// Lacking keeps those dependency cycles of the procedure whose document the journal shows as
// requested and not supplied.
func (c *Case) Lacking(cycles []procedure.DependencyCycle) []view.DependencyCycle {
	lacks := c.Lacks()
	return DependencyCycles(c.Machine, slices.DeleteFunc(cycles, func(x procedure.DependencyCycle) bool { return !lacks[x.Document] }), c.Lang)
}

// Lacks returns the documents that the journal shows as requested and not supplied.
func (c *Case) Lacks() map[string]bool {
	lacks := map[string]bool{}
	for i := range c.Entries {
		for _, d := range c.Entries[i].Documents {
			if kind := c.Entries[i].Kind; !kind.IsCorrection() || kind == casefile.Reopened {
				delete(lacks, d.Name)
			}
		}
		for _, name := range c.Entries[i].Lacks {
			lacks[name] = true
		}
	}
	return lacks
}

// DependencyCycles describes the dependency cycles of a procedure.
func DependencyCycles(m *procedure.Machine, cycles []procedure.DependencyCycle, lang i18n.Lang) []view.DependencyCycle {
	return mapSlice(cycles, func(c procedure.DependencyCycle) view.DependencyCycle {
		return view.DependencyCycle{
			Procedure: m.Name, ProcedureTitle: m.Title.In(lang), Document: c.Document, DocumentTitle: c.Title.In(lang),
			Path: c.Path, Message: c.Text().In(lang),
		}
	})
}

// Notice returns the warning for the sender of the command that made an entry, or nil.
func (c *Case) Notice(e *casefile.Entry) *string {
	switch e.Kind {
	case casefile.Erased:
		return new(textIf(len(c.File.Relatives()) > 0, c.say("The data is also erased in the parent and child cases that share it. ")) +
			textIf(c.File.Follows != "", c.say("The earlier case that this one follows has its own copy; erase that too. ")) +
			c.say("Earlier backups still contain this data; delete or replace them too"))
	case casefile.CorrectionRequested:
		if heads := c.confirmers(e.At); heads != "" {
			return new(c.say("Nothing changes until %s confirms", heads))
		}
	case casefile.Opened:
		if p := c.File.Pending; p != nil {
			heads := c.confirmers(c.Now)
			from := view.FormatTime(p.Stated, c.Calendar().Zone())
			return new(c.say("The time limits will count from %s once %s confirms", from, heads))
		}
		if len(c.File.Predecessor.Clocks) > 0 {
			return new(c.say("This case replaces a voided one of the same applicant, and takes over its time limits as they stood"))
		}
		if p := &c.File.Predecessor; p.TakesOver(c.Calendar(), c.File.Opened) {
			from := view.FormatTime(p.Receipt, c.Calendar().Zone())
			return new(c.say("This case replaces a voided one of the same applicant, so its time limits count from %s", from))
		}
		return orNull(view.ExpiryWarning(c.Machine, c.File.Opened, c.Calendar().Zone()).In(c.Lang))
	}
	return nil
}

// WithCalendarNotice adds to a notice, which may be nil, that a limit ends after the calendar does.
func (c *Case) WithCalendarNotice(notice *string) *string {
	if len(c.File.BeyondCalendar()) == 0 {
		return notice
	}
	last := c.Calendar().Zone().FormatDate(c.Calendar().Data().To)
	text := c.say("A time limit has no due date yet, because the calendar ends on %s; ask an administrator to load a longer one", last)
	if notice != nil {
		text = *notice + ". " + text
	}
	return &text
}

// stages returns the states that the case has entered, in order.
func (c *Case) stages() []view.Stage {
	stages := []view.Stage{}
	for i := range c.History.Entries {
		if e := &c.History.Entries[i]; e.To != "" {
			stages = append(stages, view.Stage{State: e.To, Title: c.titleOfTarget(e.Seq, e.To), Since: e.At})
		} else if e.Kind == casefile.Voided {
			stages = append(stages, view.Stage{Title: casefile.VoidedTitle.In(c.Lang), Since: e.At})
		}
	}
	return stages
}
