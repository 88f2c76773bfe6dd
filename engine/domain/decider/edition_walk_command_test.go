package decider

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// drawEvent returns an event that is likely to be possible.
func (w *editionWalk) drawEvent(f *walkedCase) string {
	c := f.c
	var transitions []string
	for _, trans := range f.m.State(c.State).Transitions {
		ends := !slices.ContainsFunc(trans.Branches, func(b procedure.Branch) bool {
			return b.To == "" || !f.m.State(b.To).Final()
		})
		if isManual(trans) && (!ends || w.oneIn(3)) {
			transitions = append(transitions, trans.Event)
		}
	}

	switch {
	case w.oneIn(7):
		// A released edition draws only from the commands that it had, or its recorded walks would change.
		isLater := func(b builtin) bool {
			return (b.event == journal.EventLift && !w.edition.LiftsExclusions()) ||
				(b.event == journal.EventReissue && !w.edition.ReissuesAfterHandOver()) ||
				(b.event == journal.EventRefer && !w.edition.RefersBlockedCases()) ||
				(strings.HasPrefix(b.event, "fee.") && !w.edition.KeepsCashBook())
		}
		return drawOne(w, slices.DeleteFunc(slices.Clone(builtins), isLater)...).event
	case w.oneIn(40):
		return drawOne(w, f.m.Events...).Name
	case c.Pending != nil && !w.oneIn(3):
		return drawOne(w, journal.EventConfirm, journal.EventConfirm, journal.EventConfirm, journal.EventDecline)
	case w.edition.KeepsCashBook() && f.m.Field(procedure.FeePaid) != nil && w.oneIn(4):
		return drawOne(w, journal.EventPay, journal.EventRefund, journal.EventPayOut)
	case c.HasMissedLimit() && c.ResultTransition(f.m).Seq > 0 && w.oneIn(2):
		return journal.EventReadyEarlier
	case c.MayTakeBack(w.now) && w.oneIn(6):
		return journal.EventTakeBack
	case c.Ended():
		return drawOne(w, journal.EventReopen, journal.EventReopen, journal.EventReopen, journal.EventCorrect,
			journal.EventReceivedEarlier, journal.EventErase)
	case c.Suspended() && w.oneIn(2):
		return journal.EventResume
	case c.Supplied && w.oneIn(2):
		return journal.EventHandBack
	case slices.ContainsFunc(c.Children, func(ch casefile.Child) bool { return ch.Open() }) && w.oneIn(3):
		return drawOne(w, journal.EventRequestAsk, journal.EventRequestExtend, journal.EventRequestRecall)
	case f.m.Confidential && w.oneIn(5):
		return drawOne(w, journal.EventAdmit, journal.EventExclude)
	case len(transitions) > 0 && !w.oneIn(3):
		return drawOne(w, transitions...)
	}
	switch f.entries[len(f.entries)-1].Event {
	case journal.EventAsk, journal.EventReturnAnswer:
		return journal.EventExplain
	case journal.EventExplain:
		return drawOne(w, journal.EventAcceptAnswer, journal.EventReturnAnswer)
	}
	return drawOne(w, journal.EventCorrect, journal.EventCorrect, journal.EventCorrect, journal.EventReceivedEarlier,
		journal.EventReceivedEarlier, journal.EventVoid, journal.EventVoid, journal.EventClaim, journal.EventAssign,
		journal.EventForward, journal.EventForward, journal.EventRequestAsk, journal.EventTransfer, journal.EventAsk)
}

// act sends an event as a persistent clerk would. It mends the fields that a refusal names, and lets somebody else try
// if the actor may not send the event.
func (w *editionWalk) act(f *walkedCase, event string) {
	cmd := w.drawCommand(f, event)
	actors := w.likelyActors(f, event)
	cmd.Actor, actors = actors[0], actors[1:]
	for mended := 0; ; {
		refusal := w.decide(f, cmd)
		if refusal == nil && len(w.buf.Candidates) > 0 {
			w.noteCandidates(w.buf.Candidates)
		}

		switch {
		case refusal == nil, mended == 3, len(actors) == 0,
			len(refusal.Fields) == 0 && refusal.Code != casefile.CodeNotYours:
			return
		case len(refusal.Fields) > 0:
			mended++
			for _, field := range refusal.Fields {
				if w.omit(cmd, field.Key); field.Problem != casefile.NotAccepted {
					w.give(f, cmd, field.Key)
				}
			}
		default:
			cmd.Actor, cmd.For, actors = actors[0], "", actors[1:]
		}
	}
}

// likelyActors lists who might send an event, sometimes after somebody who has nothing to do with the case.
func (w *editionWalk) likelyActors(f *walkedCase, event string) (actors []string) {
	view := w.org.At(w.now)
	if w.oneIn(4) {
		actors = append(actors, drawOne(w, drawOne(w, view.People()...), journal.Applicant, "em", "head"))
	}
	addUnit := func(id string) {
		if unit := view.Unit(view.CurrentUnit(id)); unit != nil {
			first := w.below(len(unit.Officers))
			actors = append(actors, unit.Officers[first].ID, unit.Officers[len(unit.Officers)-1-first].ID)
		}
	}

	if trans := w.transitionFor(f, event); trans != nil {
		switch by := drawOne(w, trans.By...); by {
		case journal.Applicant:
			actors = append(actors, by)
		default:
			addUnit(drawOne(w, view.BoundUnits(f.m.Name, by)...))
		}
	}
	if n := len(f.entries); n > 0 && (event == journal.EventTakeBack || event == journal.EventReopen) {
		if last := f.entries[n-1].Actor; journal.IsPerson(last) {
			actors = append(actors, last)
		}
	}
	if journal.IsAnswerToRequest(event) && w.oneIn(2) {
		actors = append(actors, "head")
	}
	addUnit(cmp.Or(f.c.Assignee.Unit, f.c.Fold.FinalUnit))
	if f.c.Started() {
		addUnit(f.entries[0].Assignee.Unit)
	}
	addUnit(drawOne(w, view.BoundUnits(f.m.Name, "desk")...))
	return append(actors, "head")
}

// transitionFor returns nil if event is no transition from the state of f.
func (w *editionWalk) transitionFor(f *walkedCase, event string) *procedure.Transition {
	if !f.c.Started() {
		return f.m.Open
	}
	return f.m.State(f.c.State).Transition(event)
}

// drawCommand returns a command without an actor. Its input is usually plausible.
func (w *editionWalk) drawCommand(f *walkedCase, event string) *Command {
	cmd := &Command{ID: "id", Event: event, Classes: drawOne(w, nil, []string{"remote"})}
	if w.oneIn(3) {
		way := drawOne(w, "", procedure.ResultByPost, procedure.ResultOnline)
		cmd.Recipient = &Recipient{ResultBy: way, HasAddress: w.oneIn(2), MayDownload: !w.oneIn(4)}
	}
	if trans := w.transitionFor(f, event); trans != nil {
		w.fillTransition(f, cmd, trans)
	} else {
		w.fillBuiltin(f, cmd)
	}

	switch w.below(80) {
	case 0, 1, 2:
		cmd.Expect = f.c.Seq + 1 - int64(w.below(4))
	case 3, 4, 5:
		cmd.For = drawOne(w, journal.Applicant, drawOne(w, w.file.Leave...).Officer)
	case 6:
		cmd.IsUnwitnessed = true
	case 7:
		cmd.Disabled = []string{event}
	case 8, 9:
		cmd.NumberTakenBy = "another"
	case 10:
		cmd.IsFollowed, cmd.IsInTransit, cmd.IsOriginalVoided, cmd.HasOtherApplicant = true, true, true, true
	case 11:
		cmd.FieldErrors = []casefile.FieldError{{Key: w.drawName(f), Problem: casefile.Invalid}}
	case 12, 13, 14:
		w.give(f, cmd, drawOne(w, w.drawName(f), casefile.StatedName, casefile.UnitName, procedure.NeedLacks,
			casefile.ExtendPrefix+sla.StepTimer))
	case 15, 16, 17:
		w.omit(cmd, drawOne(w, cmd.Inputs...).Name)
	case 18, 19, 20, 21:
		if len(cmd.Documents) > 0 {
			cmd.Unchanged = []string{cmd.Documents[0].Name}
		}
	case 22, 23:
		if len(cmd.Inputs) > 0 {
			cmd.Inputs[0].Text = drawOne(w, "", "-1", "nonsense")
		}
	}
	return cmd
}

func (w *editionWalk) fillTransition(f *walkedCase, cmd *Command, trans *procedure.Transition) {
	for _, need := range slices.Concat(trans.Needs, drawOne(w, trans.Branches...).Needs, trans.Contact) {
		if !need.Optional || w.oneIn(2) {
			w.give(f, cmd, need.Name)
		}
	}
	for _, extension := range trans.Extends {
		if w.oneIn(2) {
			w.give(f, cmd, casefile.ExtendPrefix+extension.Timer)
		}
	}
	if f.c.Wait == procedure.WaitsForApplicant && w.oneIn(2) {
		w.give(f, cmd, casefile.StatedName)
	}
	for _, name := range f.c.Lacks {
		if f.c.Wait == procedure.WaitsForApplicant && !w.oneIn(4) {
			w.give(f, cmd, name)
		}
	}
	if !f.c.Started() && len(cmd.Documents) > 0 && w.oneIn(5) { // an incomplete application
		cmd.Lacks, cmd.Documents = []string{cmd.Documents[0].Name}, cmd.Documents[1:]
	}
	if w.oneIn(10) {
		w.give(f, cmd, casefile.OfficerName)
	}
	if w.oneIn(2) {
		cmd.AssignedOfficer = w.drawOfficer(f, cmd)
	}
}

func (w *editionWalk) fillBuiltin(f *walkedCase, cmd *Command) {
	keys := []string{procedure.NeedReason}
	switch cmd.Event {
	case journal.EventClaim, journal.EventRelease, journal.EventResume, journal.EventTakeBack:
		keys = nil
	case journal.EventAssign, journal.EventAsk, journal.EventAdmit, journal.EventExclude, journal.EventLift:
		keys = append(keys, casefile.OfficerName)
	case journal.EventForward:
		keys = append(keys, casefile.UnitName)
	case journal.EventTransfer:
		cmd.District = drawOne(w, "d2", "d2", "d1", "")
	case journal.EventHandBack:
		keys = append(keys, procedure.NeedLacks)
	case journal.EventErase:
		cmd.Documents = []journal.Document{cmp.Or(drawOne(w, f.c.Documents...), journal.Document{Name: "note"})}
	case journal.EventAnswer:
		for range w.below(3) {
			e := drawOne(w, f.entries...)
			cmd.Questions = append(cmd.Questions, journal.Question{
				Indicator: "stalled", Evidence: []int64{e.Seq}, Parties: []journal.Assignee{e.Assignee},
			})
		}
	case journal.EventRequestAsk, journal.EventRequestExtend, journal.EventRequestRecall:
		keys = append(keys, casefile.RequestName)
		if cmd.Event != journal.EventRequestRecall && w.oneIn(2) {
			keys = append(keys, casefile.RequestDue)
		}
	case journal.EventCorrect:
		keys = append(keys, drawOne(w, w.drawCorrected(f)...))
	case journal.EventReceivedEarlier, journal.EventReadyEarlier:
		keys = append(keys, casefile.StatedName)
	case journal.EventPay:
		keys, cmd.Sum = nil, drawOne[int64](w, 0, 1, 1000, 5000)
	case journal.EventRefund:
		cmd.Sum = drawOne[int64](w, 0, 1, 1, 1000)
	case journal.EventPayOut:
		keys = nil
	case journal.EventVoid:
		cmd.DuplicateOf = drawOne(w, "", "", "", "original")
	case journal.EventReopen:
		if before := f.c.BeforeEnding(); before != nil && before.Wait == procedure.WaitsForApplicant && w.oneIn(2) {
			keys = append(append(keys, casefile.StatedName), before.Lacks...)
		}
	case journal.EventRule:
		ruling := journal.Ruling{From: w.drawPast(f), To: drawOne(w, w.now, w.now, w.drawPast(f))}
		ruling.Charge = drawOne(w, "", drawOne(w, f.entries...).Assignee.Unit)
		ruling.HeldBy = drawOne(w, "", "", f.c.Assignee.Officer)
		if w.oneIn(4) {
			ruling = journal.Ruling{Revokes: drawOne(w, f.entries...).Seq}
		}
		cmd.Ruling = &RulingInput{Ruling: ruling}
	}
	for _, key := range keys {
		w.give(f, cmd, key)
	}

	if cmd.Event == journal.EventReceivedEarlier || f.c.PendingReceipt() != nil {
		stated := cmd.Stated
		if stated.IsZero() && f.c.PendingReceipt() != nil {
			stated = f.c.PendingReceipt().Stated
		}
		cmd.Versions = ReceiptVersions{w.otherVersion(f, stated), w.otherVersion(f, f.c.Opened)}
	}
}

// otherVersion returns the version that was in force at a time, or nil if f runs it already.
func (w *editionWalk) otherVersion(f *walkedCase, then time.Time) *procedure.Machine {
	if version := w.org.At(then).Version(f.m.Name); version > 0 && version != f.m.Version {
		return w.versions[version-1]
	}
	return nil
}

// drawCorrected lists what a correction might replace in f.
func (w *editionWalk) drawCorrected(f *walkedCase) []string {
	keys := []string{w.drawName(f), drawOne(w, f.c.Documents...).Name}
	for i := range f.c.Data {
		keys = append(keys, f.c.Data[i].Name)
	}
	for i := range f.entries {
		for _, change := range f.entries[i].TimerChanges {
			if change.Kind == sla.Extend {
				keys = append(keys, casefile.ExtendPrefix+change.Timer, casefile.ExtendPrefix+change.Timer)
			}
		}
	}
	return slices.DeleteFunc(keys, func(key string) bool { return key == "" })
}

// drawName returns the name of one of the procedure's fields or documents, or "".
func (w *editionWalk) drawName(f *walkedCase) string {
	return drawOne(w, drawOne(w, f.m.Fields...).Name, drawOne(w, f.m.Documents...).Name)
}

// drawPast returns a time that an officer might state: mostly a recent one, or that of an entry or a due date.
func (w *editionWalk) drawPast(f *walkedCase) time.Time {
	entry := drawOne(w, f.entries[max(0, len(f.entries)-4):]...)
	due := drawOne(w, f.c.Timers...).Due
	base := cmp.Or(drawOne(w, w.now, entry.At, f.c.StepTimer.Started, f.c.Opened, due), w.now)
	day := 24 * time.Hour
	return base.Add(drawOne(w, 0, calendar.Tick, -calendar.Tick, -time.Minute, -time.Hour, -day, -3*day))
}

func (w *editionWalk) drawOfficer(f *walkedCase, cmd *Command) string {
	view := w.org.At(w.now)
	if unit := view.Unit(w.drawUnit(f, cmd)); unit != nil && !w.oneIn(5) {
		return drawOne(w, unit.Officers...).ID
	}
	return drawOne(w, view.People()...)
}

// drawUnit returns a unit that is likely to be able to get the case.
func (w *editionWalk) drawUnit(f *walkedCase, cmd *Command) string {
	state := f.m.State(f.c.State)
	switch trans := w.transitionFor(f, cmd.Event); {
	case trans != nil:
		state = f.m.State(drawOne(w, trans.Branches...).To)
	case cmd.Event == journal.EventAssign:
		return f.c.Assignee.Unit
	case cmd.Event == journal.EventRequestAsk:
		state = nil
	}
	if state == nil || w.oneIn(4) {
		return drawOne(w, w.file.Units[2:]...).ID
	}
	return drawOne(w, w.org.At(w.now).BoundUnits(f.m.Name, state.Owner)...)
}

// omit removes from a command the input that a form or a refusal calls key.
func (w *editionWalk) omit(cmd *Command, key string) {
	cmd.Inputs = slices.DeleteFunc(cmd.Inputs, func(in journal.Input) bool {
		return in.Name == key || procedure.FieldOf(in.Name) == key
	})
	cmd.Documents = slices.DeleteFunc(cmd.Documents, func(d journal.Document) bool { return d.Name == key })
	cmd.Amounts = slices.DeleteFunc(cmd.Amounts, func(a Amount) bool { return casefile.ExtendPrefix+a.Timer == key })
	cmd.Units = slices.DeleteFunc(cmd.Units, func(u ChildUnit) bool { return casefile.UnitPrefix+u.Child == key })
	cmd.FieldErrors = nil
	switch key {
	case procedure.NeedLacks:
		cmd.Lacks, cmd.ExtraDocuments = nil, nil
	case casefile.UnitName:
		cmd.Unit, cmd.Request.Unit = "", ""
	case casefile.OfficerName:
		cmd.Officer = ""
	case casefile.StatedName:
		cmd.Stated = time.Time{}
	case casefile.RequestDue:
		cmd.Request.Due = 0
	}
}

// give sets a new value for the input that a form or a refusal calls key.
func (w *editionWalk) give(f *walkedCase, cmd *Command, key string) {
	w.omit(cmd, key)
	fresh := committed(fmt.Sprint("value ", w.below(1000)))
	day := w.CalendarAt(w.now).DateOf(w.now) + calendar.Date(w.below(16)-1)
	switch field := f.m.Field(key); {
	case field != nil && field.Type == procedure.List:
		w.giveList(f, cmd, field)
	case field != nil:
		input := journal.Input{Name: key, Text: w.drawValue(field, day)}
		if field.Personal {
			input.Commitment = fresh
		}
		cmd.Inputs = append(cmd.Inputs, input)
	case f.m.Document(key) != nil || f.c.HasExtraDocument(key):
		files := drawOne(w, "", journal.Files("").With(fresh), journal.Files("").With(fresh))
		cmd.Documents = append(cmd.Documents, journal.Document{Name: key, Commitment: fresh, Files: files})
	case key == procedure.NeedReason:
		cmd.Inputs = append(cmd.Inputs, journal.Input{Name: key, Commitment: fresh})
	case key == procedure.NeedLacks && (len(f.m.Documents) == 0 || w.oneIn(4)):
		name := journal.ExtraDocumentName(f.c.ExtraDocuments + 1)
		cmd.Lacks, cmd.ExtraDocuments = []string{name}, []journal.Document{{Name: name, Commitment: fresh}}
	case key == procedure.NeedLacks:
		cmd.Lacks = slices.Compact([]string{drawOne(w, f.m.Documents...).Name, f.m.Documents[0].Name}[:1+w.below(2)])
	case key == casefile.UnitName && journal.ManagesRequest(cmd.Event):
		cmd.Request.Unit = w.drawUnit(f, cmd)
	case key == casefile.UnitName:
		cmd.Unit = w.drawUnit(f, cmd)
	case key == casefile.OfficerName:
		cmd.Officer = w.drawOfficer(f, cmd)
	case key == casefile.StatedName && cmd.Event == journal.EventReceivedEarlier:
		cmd.Stated = f.c.Opened.Add(-drawOne(w, 0, calendar.Tick, time.Hour, 8*time.Hour, 24*time.Hour, 96*time.Hour))
	case key == casefile.StatedName && cmd.Event == journal.EventReadyEarlier:
		result, due := f.c.ResultTransition(f.m), drawOne(w, f.c.Timers...).Due
		cmd.Stated = drawOne(w, result.Unfinished, result.At.Add(-calendar.Tick), due, due, w.drawPast(f))
	case key == casefile.StatedName:
		cmd.Stated = w.drawPast(f)
	case key == casefile.AnswerName:
		cmd.Answer = f.c.Seq - int64(w.below(2))
	case key == casefile.RequestName:
		cmd.Request.Name = cmp.Or(drawOne(w, f.c.Children...).Name, procedure.AdvisoryRequest)
		if cmd.Event == journal.EventRequestAsk && w.oneIn(2) {
			cmd.Request.Name = cmp.Or(drawOne(w, f.m.State(f.c.State).Opens...).Name, procedure.AdvisoryRequest)
		}
	case key == casefile.RequestDue:
		cmd.Request.Due = day
	case strings.HasPrefix(key, casefile.ExtendPrefix):
		days := Amount{Limit: calendar.Limit{N: int64(1 + w.below(4)), Unit: calendar.WorkingDay}}
		amount := drawOne(w, days, days, Amount{Until: day}, Amount{})
		amount.Timer = strings.TrimPrefix(key, casefile.ExtendPrefix)
		cmd.Amounts = append(cmd.Amounts, amount)
	case strings.HasPrefix(key, casefile.UnitPrefix):
		child := strings.TrimPrefix(key, casefile.UnitPrefix)
		unit := drawOne(w, w.org.At(w.now).BoundUnits(f.m.Name, roleOfChild(f.m, child))...)
		cmd.Units = append(cmd.Units, ChildUnit{child, unit})
	}
}

// giveList may remove an item of a list, change a cell of another, and add one.
func (w *editionWalk) giveList(f *walkedCase, cmd *Command, list *procedure.Field) {
	items := f.c.Value(list.Name).Items()
	giveCell := func(n int, column procedure.Field) { w.give(f, cmd, list.Cell(n, column.Name).Name) }
	if removed := drawOne(w, items.Numbers...); w.oneIn(3) {
		items.Numbers = slices.DeleteFunc(items.Numbers, func(n int) bool { return n == removed })
	}
	if len(items.Numbers) > 0 && w.oneIn(3) {
		giveCell(drawOne(w, items.Numbers...), drawOne(w, list.Columns...))
	}
	if len(items.Numbers) == 0 || w.oneIn(2) {
		items.Last = f.c.LastItem(list.Name) + 1
		items.Numbers = append(items.Numbers, items.Last)
		for _, column := range list.Columns {
			giveCell(items.Last, column)
		}
	}
	cmd.Inputs = append(cmd.Inputs, journal.Input{Name: list.Name, Text: items.Value().Text})
}

func roleOfChild(m *procedure.Machine, name string) string {
	for _, state := range m.States {
		for i := range state.Opens {
			if state.Opens[i].Name == name {
				return state.Opens[i].At
			}
		}
	}
	return ""
}

func (w *editionWalk) drawValue(field *procedure.Field, day calendar.Date) string {
	switch field.Type {
	case procedure.Integer, procedure.Money:
		return drawOne(w, "0", "2", "3", "6", "7", "9", "13", "21", "101")
	case procedure.Boolean:
		return drawOne(w, "true", "false")
	case procedure.Date:
		return day.String()
	case procedure.Instant:
		return w.now.Add(time.Duration(w.below(9)) * 12 * time.Hour).Format(time.RFC3339Nano)
	case procedure.Enum:
		return drawOne(w, field.Values...)
	case procedure.PersonalNumber:
		return "001200000001"
	case procedure.District:
		return drawOne(w, "d1", "d2", "d2", "d3")
	}
	return drawOne(w, "AB", "CD", "EFGH", "other")
}
