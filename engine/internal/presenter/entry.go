package presenter

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Journal describes every entry, with the reasons and notes in Private.
func (c *Case) Journal() []view.Entry {
	reasons := c.reasons()
	journal := make([]view.Entry, len(c.Entries))
	for i := range c.Entries {
		e := &c.Entries[i]
		if journal[i] = c.journalEntry(e, reasons); e.Answer > 0 && e.Answer < e.Seq {
			journal[e.Answer-1].Review = &view.Review{Seq: e.Seq, Accepted: e.Kind == casefile.AnswerAccepted, By: journal[i].By}
		}
	}
	return journal
}

// Latest describes the last entry that the engine did not make, or else the opening.
func (c *Case) Latest() view.Entry {
	i := len(c.Entries) - 1
	for i > 0 && c.Entries[i].Actor == casefile.Engine {
		i--
	}
	return c.journalEntry(&c.Entries[i], c.reasons())
}

func (c *Case) journalEntry(e *casefile.Entry, reasons map[int64]string) view.Entry {
	doc := c.Entry(e)
	doc.ReasonText = reasons[e.Seq]
	doc.Erased = c.IsReadable && doc.HasReason && doc.ReasonText == ""
	doc.Brief = c.brief(e, &doc)
	return doc
}

// reasons returns the reasons and notes in Private, by the sequence of their entry.
func (c *Case) reasons() map[int64]string {
	reasons := map[int64]string{}
	for _, p := range c.Private {
		if (p.Name == procedure.NeedReason || p.Name == record.ErasureName) && len(p.Value) > 0 {
			reasons[p.Seq] = string(p.Value)
		}
	}
	return reasons
}

// Entry describes an entry of the case, without its reason. It needs no History.
func (c *Case) Entry(e *casefile.Entry) view.Entry {
	doc := view.Entry{
		Seq: e.Seq, At: e.At, Kind: e.Kind, Event: e.Event, Actor: e.Actor, For: e.For, Channel: e.Channel, Service: e.Service, Command: e.Command,
		Rules: e.Rules, Register: e.Register, Calendar: e.Calendar, To: e.To, Outcome: string(e.Outcome),
		Branch: e.Branch, Effective: timeOrNull(e.Effective), HasReason: !e.Reason.IsZero(), Documents: documentNames(e), Lacks: e.Lacks,
		Slips: e.Issued, Cites: e.Cites, TakesBack: e.TakesBack, Officer: e.Officer, Answer: e.Answer, TakenFrom: e.TakenFrom,
		By: textIf(e.Actor != casefile.Engine || e.Migration != nil, c.actor(e)), Message: c.message(e),
	}
	for _, d := range e.IssuedFiles {
		doc.Issued = append(doc.Issued, d.Name)
	}
	if doc.ToTitle = textIf(e.To != "", c.titleOfTarget(e.Seq, e.To)); c.Labels.Events[e.Event] != casefile.BuiltinTitle(e.Event) {
		doc.EventTitle = c.Labels.Events[e.Event].In(c.Lang)
	}
	if !e.Holder.IsZero() {
		doc.Holder = new(c.holderAt(e.Holder, e.At))
		doc.Holder.RoleTitle = c.Labels.Roles[e.Holder.Role].In(c.Lang)
	}
	for i := range e.Data {
		if doc.Data == nil {
			doc.Data = map[string]any{}
		}
		doc.Data[e.Data[i].Name] = jsonValue(&e.Data[i])
	}
	for i := range e.TimerChanges {
		doc.Clocks = append(doc.Clocks, newTimerChange(&e.TimerChanges[i]))
	}
	if h := e.Handover; h != (casefile.Handover{}) {
		doc.Handover = &view.Handover{From: h.From, To: h.To, Return: h.ReturnNumber, Answers: h.Reverses}
	}
	if m := e.Deadline; m != (casefile.DeadlineEvent{}) {
		doc.Deadline = &view.DeadlineEvent{
			Clock: m.Timer, Run: m.Run, Due: timeOrNull(m.Due), Class: string(m.Class), Reason: string(m.Reason), Lifts: m.Lifts,
		}
	}
	for i := range e.ChildRequests {
		r := &e.ChildRequests[i]
		doc.Children = append(doc.Children, view.Child{
			ID: r.ID, Name: r.Name, Procedure: r.Procedure, Title: c.childLabels(r.Procedure).Title.In(c.Lang), District: r.District,
		})
	}
	if u := e.Child; u.ID != "" {
		doc.Child = &view.ChildUpdate{ID: u.ID, State: u.State, Outcome: string(u.Outcome), EndedAt: timeOrNull(u.EndedAt), Event: u.Event}
	}
	if e.Correction != nil {
		doc.Correction = c.correction(e)
	}
	if x := e.Migration; x != nil {
		doc.Migration = versionChange(x)
	}
	if len(e.Questions) > 0 {
		doc.Finding, doc.Cites = e.Questions[0].Indicator, questionCites(e)
	}
	return doc
}

// Event describes an entry of the case at a position of its district's log, without an id.
func (c *Case) Event(e *casefile.Entry, position int64) view.Event {
	return view.Event{
		Position: position, District: c.File.District, Case: c.File.ID, Number: c.Number, Key: c.File.Key, Procedure: c.Machine.Name,
		Title: c.Machine.Title.In(c.Lang), Entry: c.Entry(e), IsConfidential: c.Machine.Confidential, Zone: c.Calendar().Zone(),
		Epoch: c.Register.LossBefore(position).ID, Parent: c.File.Parent.Case,
	}
}

// EpochEvent describes the beginning of an epoch of the district's own log.
func (d *District) EpochEvent(e register.Epoch) view.Event {
	name := d.Register.District
	doc := &view.NewEpoch{ID: name + "_epoch_" + e.ID, District: name, Epoch: e.ID, Cause: string(e.Cause), Position: e.Position, At: e.At}
	for _, earlier := range d.Register.Epochs() {
		if earlier.Record < e.Record && earlier.Cause.IsLoss() {
			doc.PreviousEpoch = earlier.ID
		}
	}
	return view.Event{ID: doc.ID, District: name, Position: e.Position, Epoch: e.ID, NewEpoch: doc, Zone: d.Calendar().Zone()}
}

// holderTitle returns the title that the holding unit had at the time of e.
func (c *Case) holderTitle(e *casefile.Entry) string { return c.UnitTitleAt(e.Holder.Unit, e.At) }

// brief describes an entry in a few words, with the documents that it concerns and, if it was undone, its values.
func (c *Case) brief(e *casefile.Entry, doc *view.Entry) (b view.EntryBrief) {
	b.Action, b.Destination = c.briefAction(e, doc)
	if e.Kind == casefile.Erased { // its documents are what it erased, so there is no file to open
		b.Documents = mapSlice(slices.Compact(documentNames(e)), func(name string) view.EntryDocument { return view.EntryDocument{Title: c.erasedTitle(name)} })
		return b
	}
	for _, attachment := range e.Documents {
		title := c.DocumentTitle(attachment.Name)
		files := len(attachment.Files.List())
		if files == 0 {
			b.Documents = append(b.Documents, view.EntryDocument{Title: title + c.say(" (on paper)")})
		}
		canOpen := c.IsReadable && record.Find(c.Private, attachment.Commitment) != nil
		for i := range files {
			ref := fmt.Sprintf("%s@%d", FileRef(attachment.Name, i), e.Seq) // the case may have another file under that name
			place := textIf(files > 1, fmt.Sprintf(" (%d/%d)", i+1, files))
			b.Documents = append(b.Documents, view.EntryDocument{Title: title + place, Document: textIf(canOpen, ref)})
		}
	}
	if c.IsReadable && slices.ContainsFunc(c.Entries, func(x casefile.Entry) bool { return x.TakesBack == e.Seq }) {
		for i := range e.Data { // the case no longer shows these values
			if value := c.readable(&e.Data[i]); value != "" {
				b.Documents = append(b.Documents, view.EntryDocument{Title: c.title(c.Labels.Data, e.Data[i].Name) + ": " + value})
			}
		}
	}
	var slips []view.SlipKind
	if c.IsReadable && e.Seq <= int64(len(c.History.Entries)) {
		slips = issuedSlips(c.History.Entries[e.Seq-1].Entry) // a move that was taken back has none
	}
	add := func(title string, slip view.SlipKind) {
		if !slices.Contains(slips, slip) {
			slip = ""
		}
		if slip != "" || !strings.Contains(view.Uncapitalise(b.Action), title) { // else the action already names it
			b.Documents = append(b.Documents, view.EntryDocument{Title: title, Slip: slip})
		}
	}
	for _, d := range e.Issued {
		add(issuedTitles[d].In(c.Lang), view.SlipKind(d))
	}
	if len(e.Lacks) > 0 {
		add(c.lacking(e.Lacks), "")
	}
	if slices.Contains(slips, view.SlipStop) {
		add(c.say("termination notice"), view.SlipStop)
	}
	return b
}

// briefAction says what an entry did, and where it sent the case.
func (c *Case) briefAction(e *casefile.Entry, doc *view.Entry) (what, to string) {
	if d := &e.Deadline; d.Class != casefile.WaitOver && !d.Due.IsZero() {
		limit := view.Uncapitalise(c.limitTitle(d.Timer))
		switch e.Kind {
		case casefile.Expired:
			if c.File.IsStepTimer(d.Timer) {
				return c.say("step late"), ""
			}
			return c.say("overdue: ") + limit, ""
		case casefile.Warned:
			return c.say("due soon: ") + limit + ", " + c.FormatDue(d.Due), ""
		}
	}
	if e.Correction != nil {
		return c.correctionAction(e), ""
	}
	if e.Kind == casefile.Recomputed {
		return c.say("due dates recalculated with the new calendar"), ""
	}
	what = c.Labels.Events[e.Event].In(c.Lang)
	if what == "" || e.Actor == casefile.Engine && e.Kind != casefile.Moved || e.Kind == casefile.RefusedByPolicy {
		if doc.By == "" {
			return doc.Message, ""
		}
		return c.messageWithoutActor(e), ""
	}
	switch h := doc.Handover; {
	case e.Assigns():
		to = c.say("to ") + c.OfficerAt(e.Holder.Officer, e.At)
	case e.Officer != "":
		to = c.OfficerAt(e.Officer, e.At)
	case e.Answer > 0:
		to = view.Citations([]int64{e.Answer}).In(c.Lang)
	case h != nil && h.Return > 0:
		to = c.say("back to ") + c.UnitTitleAt(h.To, e.At)
	case h != nil:
		to = c.say("recipient::to ") + c.UnitTitleAt(h.To, e.At)
	}
	return what, to
}

// FormatDue formats a due time in the district's zone, and says if it is provisional.
func (d *District) FormatDue(t time.Time) string {
	return view.FormatDue(t, d.Calendar().Zone()) + view.ProvisionalNote(view.IsProvisional(d.Calendar(), t)).In(d.Lang)
}

// FileRef returns the name by which the file of a document with the index i is opened.
func FileRef(document string, i int) string { return document + textIf(i > 0, fmt.Sprintf(".%d", i+1)) }

func documentNames(e *casefile.Entry) (names []string) {
	for _, d := range e.Documents {
		names = append(names, d.Name)
	}
	return names
}

// jsonValue returns the JSON form of a value, or of its commitment if it is personal.
func jsonValue(d *casefile.Datum) any {
	switch d.Value.Type {
	case "":
		return map[string]string{"commitment": hex.EncodeToString(d.Commitment[:])}
	case procedure.Integer, procedure.Money:
		return d.Value.Int
	case procedure.Boolean:
		return d.Value.Int == 1
	case procedure.Instant:
		return d.Value.Time
	}
	return d.Value.Text
}

func newTimerChange(t *casefile.TimerChange) view.TimerChange {
	v := view.TimerChange{
		Name: t.Timer, Kind: string(t.Kind), Run: t.Run, Old: timeOrNull(t.OldDue),
		Due: timeOrNull(t.Due), Target: timeOrNull(t.Target), Promised: timeOrNull(t.Promised),
	}
	v.Limit = casefile.LimitText(t.Limit)
	v.Since = timeOrNull(t.KeptStart)
	if t.Kind == casefile.TimerExtend || t.Kind == casefile.TimerFollow {
		v.Added = t.Added.String()
	}
	return v
}
