package casefile

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// BuiltinTitles holds the title of each built-in event.
var BuiltinTitles = map[string]i18n.Text{
	EventClaim:    i18n.T("Claim"),
	EventHandBack: i18n.T("Hand back a document"),
	EventRelease:  i18n.T("Release"),
	EventAssign:   i18n.T("Assign"),
	EventForward:  i18n.T("Forward"),
	EventNote:     i18n.T("Note"),
	EventErase:    i18n.T("Erase personal data"),
	EventAnswer:   i18n.T("Answer a finding"),
	EventResume:   i18n.T("builtin::Resume"),
	EventTakeBack: i18n.T("Take back the last move"),

	EventCorrect:         i18n.T("Correct a value or a document"),
	EventVoid:            i18n.T("Void a case entered by mistake or twice"),
	EventReopen:          i18n.T("Reopen a case ended by mistake"),
	EventReceivedEarlier: i18n.T("Record an earlier receipt"),
	EventConfirm:         i18n.T("Confirm the correction"),
	EventDecline:         i18n.T("Decline the correction"),

	EventRemind:       i18n.T("Send a reminder"),
	EventAsk:          i18n.T("Ask for an explanation"),
	EventExplain:      i18n.T("Give an explanation"),
	EventAcceptAnswer: i18n.T("Accept an answer"),
	EventReturnAnswer: i18n.T("Return an answer"),
	EventAdmit:        i18n.T("Admit a reader"),
	EventExclude:      i18n.T("Exclude an officer"),
}

func builtinNeeds(event string) []procedure.Need {
	switch event {
	case EventForward, EventNote, EventAnswer, EventErase, EventDecline:
		return []procedure.Need{{Name: procedure.NeedReason}}
	case EventAsk, EventExplain, EventReturnAnswer, EventAdmit, EventExclude:
		return []procedure.Need{{Name: procedure.NeedReason}}
	case EventConfirm, EventRemind, EventAcceptAnswer:
		return []procedure.Need{{Name: procedure.NeedReason, Optional: true}}
	case EventHandBack:
		return []procedure.Need{{Name: procedure.NeedReason}, {Name: procedure.NeedLacks}}
	}
	return nil
}

// decideBuiltin decides a command that no procedure declares. None of them enters a state.
func (d *decider) decideBuiltin(now time.Time) error {
	d.plan = plan{}
	whom, err := d.authoriseBuiltin(now)
	if err != nil {
		return err
	}
	if err := d.checkReceiver(now); err != nil {
		return err
	}
	e := d.draft(now, Noted)
	d.stampCommand(e, whom)
	if err = d.takeBuiltin(e); err != nil {
		d.drop()
	}
	return err
}

// takeBuiltin checks the input of a built-in command, completes its draft and emits it.
func (d *decider) takeBuiltin(e *Entry) error {
	if d.cmd.Event == EventErase {
		return d.erase(e)
	}
	if IsCorrection(d.cmd.Event) {
		return d.takeCorrection(e)
	}
	if err := d.checkBuiltinInput(e); err != nil {
		return err
	}
	if d.isSupervision() {
		return d.supervise(e)
	}
	switch d.cmd.Event {
	case EventClaim:
		e.Kind, e.Holder.Officer = Claimed, cmp.Or(e.For, e.Actor)
	case EventRelease:
		e.Kind, e.Holder.Officer = Released, ""
	case EventAssign:
		e.Kind, e.Holder.Officer = Assigned, d.cmd.Officer
	case EventForward:
		e.Kind, e.Holder = Forwarded, d.plan.holder
		e.Handover = d.newHandover(e.Holder.Unit, false)
	case EventAnswer:
		e.Kind, e.Questions = Answered, d.questionsTo(cmp.Or(e.For, e.Actor))
	case EventHandBack:
		e.Kind = HandedBack
		if err := d.resumeWait(e); err != nil {
			return err
		}
	case EventTakeBack:
		return d.takeBack(e)
	case EventResume:
		e.Kind = Resumed
		return d.resume(e)
	}
	return d.emit(e)
}

// checkBuiltinInput copies the command's input into the draft. A built-in command may
// carry only a reason and, for EventHandBack, the papers handed back.
func (d *decider) checkBuiltinInput(e *Entry) error {
	if err := d.copyInput(e); err != nil {
		return err
	}
	for _, name := range d.inputNames(e) {
		if name != procedure.NeedReason && (name != procedure.NeedLacks || d.cmd.Event != EventHandBack) {
			return d.refuseUnwanted(textNotNeeded(d.titleOf(name)), name)
		}
	}
	if len(d.cmd.Amounts) > 0 {
		return d.refuse(CodeClock, textBadAmount(d.titleOf(d.cmd.Amounts[0].Clock), nil), d.cmd.Amounts[0].Clock)
	}
	return d.checkRequired(builtinNeeds(d.cmd.Event))
}

// checkReceiver checks the receiver of an assignment or a forward. An assignment needs a
// present officer of the holding unit in the holder's role. A forward needs another unit
// that is bound to the owner role or to a role in forward_to; that unit becomes the
// planned holder.
func (d *decider) checkReceiver(now time.Time) error {
	h := d.c.Holder
	switch d.cmd.Event {
	case EventAssign:
		if d.cmd.Officer == "" || d.isShutOut(d.cmd.Officer) || !d.view.HasRole(d.cmd.Officer, h.Unit, h.Role) {
			reason := textBadAssignee(d.unitTitle(h.Unit), d.m.Role(h.Role).Title, d.presentOfficers(now))
			return d.refuseWithNames(CodeNeeds, reason, officerName)
		}
		if back := BackAtWork(d.view, d.cal, d.cmd.Officer, now); !back.IsZero() {
			present := d.presentOfficers(now)
			return withUntil(d.refuseWithNames(CodeAway, textAway(d.cmd.Officer, d.cal.Zone().Format(back, "{date} 15:04"), present), present...), back)
		}
	case EventForward:
		state, unit := d.m.State(d.c.State), d.cmd.Unit
		for _, role := range append([]string{state.Owner}, state.ForwardTo...) {
			if unit != "" && unit != h.Unit && slices.Contains(d.view.BoundUnits(d.m.Name, role), unit) {
				d.plan.holder = Holder{Unit: unit, Role: role}
				return d.checkSomebodyIsLeft(d.plan.holder, "")
			}
		}
		allowed := forwardTargets(d.m, d.view, state, d.c)
		if len(allowed) == 0 {
			return d.refuse(CodeNoSuchMove, textNoReceiver)
		}
		return d.refuse(CodeNameTheUnit, textBadForward(d.unitTitle(unit)), allowed...)
	}
	return nil
}

// presentOfficers returns the officers of the holding unit who have the holder's role
// and are neither on leave nor shut out of a confidential case.
func (d *decider) presentOfficers(now time.Time) []string {
	return slices.DeleteFunc(d.view.OfficersInRole(d.c.Holder.Unit, d.c.Holder.Role), func(officer string) bool {
		return !d.view.AwayUntil(officer, now).IsZero() || d.isShutOut(officer)
	})
}

// BackAtWork returns when an officer who is on leave at now is next at work, by their
// leave and the calendar. It returns zero if they are not on leave.
func BackAtWork(org *organisation.View, cal *calendar.Calendar, officer string, now time.Time) (back time.Time) {
	for until := org.AwayUntil(officer, now); !until.IsZero(); until = org.AwayUntil(officer, back) {
		back = cal.NextOpen(until.Add(calendar.Tick)).Truncate(time.Minute)
	}
	return back
}

// forwardTargets returns the units to which the holder may forward the case.
func forwardTargets(m *procedure.Machine, org *organisation.View, state *procedure.State, c *Case) []string {
	var units []string
	for _, role := range append([]string{state.Owner}, state.ForwardTo...) {
		for _, unit := range org.BoundUnits(m.Name, role) {
			if unit != c.Holder.Unit && !slices.Contains(units, unit) {
				units = append(units, unit)
			}
		}
	}
	return units
}

// Question asks the people whom a finding concerns to explain it. Cites holds the sequence numbers
// of the entries that prove it.
type Question struct {
	Indicator string
	Cites     []int64
	// Parties are the units that may answer, with the officer if one is known.
	Parties []Holder
}

// questionsTo returns copies of the command's questions that concern a person.
func (d *decider) questionsTo(person string) (list []Question) {
	for _, q := range d.cmd.Questions {
		if d.isConcerned(person, &q) {
			list = append(list, Question{Indicator: q.Indicator, Cites: slices.Clone(q.Cites), Parties: slices.Clone(q.Parties)})
		}
	}
	return list
}

// erase completes and emits the draft of a person's command to erase personal values.
func (d *decider) erase(e *Entry) error {
	if len(d.cmd.Documents) == 0 {
		return d.refuse(CodeNeeds, textNoneToErase)
	}
	inputs := d.cmd.Inputs
	if len(inputs) != 1 || inputs[0].Name != procedure.NeedReason || inputs[0].Commitment.IsZero() {
		return d.refuseMissing(procedure.NeedReason)
	}
	e.Kind, e.Reason = Erased, inputs[0].Commitment
	e.Documents = append(e.Documents, d.cmd.Documents...)
	return d.emit(e)
}

// propagateErase records that values shared with a related case were erased there.
func (d *decider) propagateErase(now time.Time) error {
	e := d.draft(now, Erased)
	e.Event = EventErase
	e.Documents = append(e.Documents, d.cmd.Documents...)
	return d.emit(e)
}
