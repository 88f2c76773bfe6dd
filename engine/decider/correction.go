package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// This file decides how a correction is requested, confirmed and declined.
//
// A mistake that cannot be taken back needs a correction: a new entry with a reason, which is never
// backdated. Most need a second person. The request is an entry that changes nothing and stops no timer, and the
// case keeps it as [casefile.Case.Pending]. A head ([Confirmers]) confirms or declines it, and the
// correction is checked again then. Only a corrected time of receipt clears a recorded expiry. No correction
// triggers an automatic move, and none can be taken back.

// correctionRule is all that sets one kind of correction apart from the others.
type correctionRule struct {
	kind journal.Kind // of the entry that carries it out
	// check returns why the case, as it is now, admits no such correction, or a zero text.
	check func(c *casefile.Case) i18n.Text
	// mayAsk reports whether an officer may ask for it in their own right.
	mayAsk func(d *env, officer string) bool
	// needs lists the values and documents that it accepts besides the reason. It may be nil.
	needs func(m *procedure.Machine, c *casefile.Case) []procedure.Need
	// fields lists the form's fields for Command.Stated, Command.DuplicateOf and Command.Amounts. It may be nil.
	fields func(d *env, now time.Time) []Field
	// isMinor reports whether the draft needs no confirmation. If it is nil, all do.
	isMinor func(d *env, e *journal.Entry) bool
	// take checks the draft, completes it and emits it. It runs on a copy of the case when the
	// correction is previewed or requested, and again when it is confirmed, so it must read the
	// input from the draft and never from the command.
	take func(d *decider, e *journal.Entry) error
}

// ruleOf returns the rule of an event that asks for a correction, or a zero rule for any other event.
func ruleOf(event string) correctionRule {
	switch event {
	case journal.EventCorrect:
		return correctionRule{
			kind:    journal.Corrected,
			check:   checkCorrect,
			mayAsk:  (*env).receivedOrHolds,
			needs:   correctNeeds,
			fields:  (*env).extensionFields,
			isMinor: (*env).decidesNothing,
			take:    (*decider).correct,
		}

	case journal.EventVoid:
		return correctionRule{
			kind:   journal.Voided,
			check:  checkVoid,
			mayAsk: (*env).receivedOrHolds,
			fields: (*env).voidFields,
			take:   (*decider).void,
		}

	case journal.EventReopen:
		return correctionRule{
			kind:   journal.Reopened,
			check:  checkReopen,
			mayAsk: (*env).mayReopen,
			needs:  reopenNeeds,
			fields: (*env).reopenFields,
			take:   (*decider).reopen,
		}

	case journal.EventReceivedEarlier:
		return correctionRule{
			kind:    journal.ReceivedEarlier,
			check:   checkReceiveEarlier,
			mayAsk:  (*env).mayCorrectReceipt,
			fields:  (*env).receiptFields,
			isMinor: (*env).needsNoHead,
			take:    (*decider).receiveEarlier,
		}
	}
	return correctionRule{}
}

// correctionOptions lists the corrections that a case admits, after the answers to the one that
// is pending.
func correctionOptions(m *procedure.Machine, c *casefile.Case) []Option {
	if !c.Started() {
		return nil
	}

	var options []Option
	if c.Pending != nil {
		options = append(options, builtinOption(journal.EventConfirm), builtinOption(journal.EventDecline))
	}

	for i := range builtins {
		event := builtins[i].event
		if !journal.AsksForCorrection(event) {
			continue
		}
		// If the case has nothing that an officer could correct, the form of EventCorrect would ask for nothing but a
		// reason, so it is not offered. A child may have only fields that are reserved for its parent; see copyValue.
		if event == journal.EventCorrect && !hasOwnValues(m, c) && !hasCorrectableExtension(m, c) {
			continue
		}

		rule := ruleOf(event)
		if obstacle := rule.check(c); obstacle.IsZero() {
			option := builtinOption(event)
			option.Needs = rule.allNeeds(m, c)
			options = append(options, option)
		}
	}
	return options
}

// hasOwnValues reports whether a case has anything that an officer could replace. A child may have only what its
// parent gave it.
func hasOwnValues(m *procedure.Machine, c *casefile.Case) bool {
	return slices.ContainsFunc(correctNeeds(m, c), func(need procedure.Need) bool {
		field := m.Field(need.Name) // nil for a document
		return field == nil || field.MayFill(procedure.ByOffice)
	})
}

// allNeeds returns the rule's needs, followed by the reason.
func (r *correctionRule) allNeeds(m *procedure.Machine, c *casefile.Case) (needs []procedure.Need) {
	if r.needs != nil {
		needs = r.needs(m, c)
	}
	return append(slices.Clip(needs), procedure.Need{Name: procedure.NeedReason})
}

// checkCorrectable refuses a correction that the case does not admit. A suspended or ended case may admit one.
func (d *env) checkCorrectable(time.Time) error {
	if err := d.checkExpect(); err != nil {
		return err
	}
	return d.checkAdmits(d.cmd.Event)
}

// checkPending refuses to confirm or decline unless a correction has been asked for.
func (d *env) checkPending(time.Time) error {
	if err := d.checkExpect(); err != nil {
		return err
	}
	if d.c.Pending == nil {
		return d.refuse(casefile.CodeNoSuchTransition, textNothingPending)
	}
	return nil
}

func (d *env) checkAdmits(event string) error {
	if why := ruleOf(event).check(d.c); !why.IsZero() {
		return d.refuse(casefile.CodeFinal, why)
	}
	return nil
}

// decline completes and emits the draft of a refusal to confirm.
func (d *decider) decline(e *journal.Entry) error {
	e.Kind = journal.CorrectionDeclined
	e.Correction = d.c.Pending.Answer()
	e.Child.ID = d.c.Pending.Child

	// The time of receipt chooses the version, so declining one may migrate the case.
	if e.Correction.Event == journal.EventReceivedEarlier {
		return d.declineReceipt(e)
	}
	return d.emit(e)
}

// takeCorrection completes and emits the draft of a correction or of its confirmation. A correction that somebody
// else must confirm becomes a request.
func (d *decider) takeCorrection(e *journal.Entry) error {
	preview, err := d.previewCorrection(e)
	if err != nil {
		return err
	}

	if d.cmd.Event == journal.EventConfirm || len(preview.Confirmers) == 0 {
		return ruleOf(e.Correction.Event).take(d, e)
	}

	// The request changes no class yet. It records those with which it was tried, so that a replay tries the same.
	if e.Correction.Event == journal.EventCorrect {
		d.recordClasses(e)
	}
	e.Kind = journal.CorrectionRequested
	e.Correction.Request = e.Seq
	return d.emit(e)
}

// draftCorrection fills in the draft from the command or, for a confirmation, from the request. It refuses input that
// is missing or invalid, or that the correction does not take.
func (d *decider) draftCorrection(entry *journal.Entry) error {
	if d.cmd.Event == journal.EventConfirm {
		return d.draftConfirmation(entry)
	}

	rule := ruleOf(d.cmd.Event)
	entry.Kind = rule.kind
	entry.Correction = &journal.Correction{
		Event:       d.cmd.Event,
		By:          entry.Actor,
		For:         entry.For,
		Stated:      d.cmd.Stated,
		DuplicateOf: d.cmd.DuplicateOf,
	}

	needs := rule.allNeeds(d.m, d.c)
	unwanted := d.checkAccepted(func(name string) bool { return procedure.HasNeed(needs, name) }, textNotCorrectable)
	invalid := d.copyInput(entry)
	badAmount := d.draftExtensions(entry)
	badField := d.checkOwnFields(&rule, entry.At)
	return joinRefusals(unwanted, invalid, badAmount, badField, d.checkRequired(needs), d.checkCorrectedDelivery(needs))
}

// draftConfirmation fills in the draft from the pending request.
func (d *env) draftConfirmation(e *journal.Entry) error {
	if err := d.checkBuiltinInput(d.builtin(), e); err != nil {
		return err
	}

	pending := d.c.Pending
	e.Kind = ruleOf(pending.Event).kind
	e.Correction = pending.Answer()
	e.Correction.Alone = pending.IsBy(e.Actor)
	e.Data = append(e.Data, pending.Data...)
	e.Documents = append(e.Documents, pending.Documents...)
	d.markUnchanged(e, pending.Unchanged)
	e.Child.ID = pending.Child

	// The engine's request to return to a child's wait applies to an open case too. returnToWait checks it.
	if pending.Child != "" {
		return nil
	}
	return d.checkAdmits(pending.Event) // the case may have changed since the request
}

// checkOwnFields checks Command.Stated and Command.DuplicateOf against the fields of the rule's form.
func (d *env) checkOwnFields(rule *correctionRule, now time.Time) error {
	var fields []Field
	if rule.fields != nil {
		fields = rule.fields(d, now)
	}
	formHas := func(name string) bool {
		return slices.ContainsFunc(fields, func(f Field) bool { return f.Name == name })
	}

	switch {
	case d.cmd.DuplicateOf != "" && !formHas(casefile.DuplicateOfName):
		return d.refuseUnwanted(textNotNeeded(i18n.Verbatim(casefile.DuplicateOfName)), casefile.DuplicateOfName)
	case !d.cmd.Stated.IsZero() && !formHas(casefile.StatedName):
		return d.refuseUnwanted(textNotNeeded(i18n.Verbatim(casefile.StatedName)), casefile.StatedName)
	case !d.cmd.Stated.Before(now): // a stated time attests something past; the zero time, for none, passes
		return d.refuse(casefile.CodeNeeds, textStatedAhead, casefile.StatedName)
	}

	for i := range fields {
		if field := &fields[i]; field.isMissing() {
			return withProblem(d.refuse(casefile.CodeNeeds, textMissing(field.Title), field.Name), casefile.Missing)
		}
	}
	return nil
}

// Preview tells what a correction would do if it took effect now.
type Preview struct {
	// Event is the correction, also in the preview of an answer to its request.
	Event string
	// DuplicateOf is as in [journal.Correction].
	DuplicateOf string
	// NumberTakenBy is as in [Command]. A correction has a reason, so it is only warned of that case.
	NumberTakenBy string
	// Confirmers are the heads of whom one must confirm it, the nearest first. There are none if
	// it needs no confirmation, or if Alone is set as in [journal.Correction].
	Confirmers []string
	Alone      bool
	// After is the case as the correction would leave it.
	After *casefile.Case
	// MovesOn means that a reopened case would at once leave the state that is restored.
	MovesOn bool
}

// previewCorrection fills in the draft, finds out who must confirm it unless it is minor, and tries it on a copy of the
// case.
func (d *decider) previewCorrection(e *journal.Entry) (*Preview, error) {
	if err := d.draftCorrection(e); err != nil {
		return nil, err
	}
	rule := ruleOf(e.Correction.Event)
	preview := &Preview{Event: e.Correction.Event, DuplicateOf: e.Correction.DuplicateOf}
	preview.NumberTakenBy = d.cmd.NumberTakenBy

	// A confirmation's preview names the confirmers too, for display. But it answers the pending request, so it must
	// skip the check that no request is pending.
	isConfirmation := d.cmd.Event == journal.EventConfirm
	needsHead := isConfirmation || rule.isMinor == nil || !rule.isMinor(&d.env, e)
	if needsHead {
		preview.Confirmers, preview.Alone = d.confirmers(e.Correction, e.At)
	}
	if needsHead && !isConfirmation {
		if err := d.checkMayRequestCorrection(preview); err != nil {
			return nil, err
		}
		e.Correction.Alone = preview.Alone
	}

	if err := d.tryCorrection(e, preview); err != nil {
		return nil, err
	}
	return preview, nil
}

// checkMayRequestCorrection refuses a correction that needs a head if another is pending, because a case has one
// request at a time, or if nobody could confirm it.
func (d *env) checkMayRequestCorrection(preview *Preview) error {
	if d.c.Pending != nil {
		return d.refuse(casefile.CodePending, textPending)
	}
	if len(preview.Confirmers) == 0 && !preview.Alone {
		return d.refuseWithoutConfirmer()
	}
	return nil
}

// tryCorrection carries out the draft on a copy of the case, and puts the result into the preview. The draft gets
// the version to which the correction migrates the case, if any.
func (d *env) tryCorrection(draft *journal.Entry, preview *Preview) error {
	trial := d.fork()
	correction := new(*draft.Correction)

	e := trial.draft(draft.At, draft.Kind)
	trial.stampCommand(e, draft.For)
	e.Correction = correction
	e.Reason = draft.Reason
	e.Child = draft.Child
	e.Data = slices.Clone(draft.Data)
	e.Documents = slices.Clone(draft.Documents)
	if err := ruleOf(correction.Event).take(trial, e); err != nil {
		return err
	}

	draft.Correction.RulesHash = correction.RulesHash
	draft.Correction.TextsHash = correction.TextsHash

	// A correction mends the record, and must not serve in place of the procedure's moves. So it is refused if it sets
	// off an automatic move, as a corrected date that has passed might. A reopening has fired its timers within take,
	// and may have accepted a move there, such as one that follows a child's answer. That is what MovesOn reports.
	if err := trial.fireTimersUnmoved(draft.At); err != nil {
		return err
	}
	if correction.Event == journal.EventCorrect {
		if err := d.checkNoNewWrongTurn(&trial.env); err != nil {
			return err
		}
	}

	preview.After = trial.c
	preview.MovesOn = slices.ContainsFunc(trial.out.Entries, func(e journal.Entry) bool { return e.Kind == journal.Moved })
	return nil
}

// fireTimersUnmoved fires the due timers, and refuses the command if one of the procedure's automatic moves is
// made meanwhile.
func (d *decider) fireTimersUnmoved(now time.Time) error {
	firstFired := len(d.out.Entries)
	if err := d.fireTimers(now); err != nil {
		return err
	}

	for i := firstFired; i < len(d.out.Entries); i++ {
		if fired := &d.out.Entries[i]; fired.IsTransition() && !fired.FollowsFacts() {
			return d.refuse(casefile.CodeTimer, textWouldTrigger(d.m.Event(fired.Event).Title))
		}
	}
	return nil
}

// correctionForm adds the correction's own fields and, if canPreviewCorrection allows it, its preview. refused is the
// refusal of the actor, or nil. A refused actor gets a preview only of a confirmation.
func (d *decider) correctionForm(option *Option, refused error, now time.Time) error {
	if fields := ruleOf(option.Event).fields; fields != nil {
		option.Fields = append(fields(&d.env, now), option.Fields...)
	}

	// A reopening takes documents only with the time at which the applicant brought them.
	asksForTime := slices.ContainsFunc(option.Fields, func(f Field) bool { return f.Name == casefile.StatedName })
	if option.Event == journal.EventReopen && !asksForTime {
		option.Fields = slices.DeleteFunc(option.Fields, func(f Field) bool { return f.kind == documentField })
	}

	// The time at which the applicant came and the documents that they brought are optional in some reopenings. But
	// together they end the wait, so checkSupply refuses a part of them. Once one is filled in, the form requires all.
	if option.Event == journal.EventReopen && hasInputBesidesReason(option.Fields) {
		for i := range option.Fields {
			option.Fields[i].Need = Required
		}
	}

	// A pending correction is previewed even for those who may not confirm it, to show them what it would change.
	if refused != nil && option.Event != journal.EventConfirm {
		return refused
	}
	if !d.canPreviewCorrection(option) {
		return refused
	}

	e := d.draft(now, journal.Noted) // the preview decides on the real kind
	d.stampCommand(e, option.For)
	var err error
	if option.Event == journal.EventDecline {
		option.Preview, err = d.previewDeclinedReceipt(e)
	} else {
		option.Preview, err = d.previewCorrection(e)
	}
	return cmp.Or(refused, err)
}

// canPreviewCorrection reports whether a form lacks at most its reason, and would have an effect to show.
func (d *env) canPreviewCorrection(option *Option) bool {
	if slices.ContainsFunc(option.Fields, func(f Field) bool { return f.isMissing() && f.kind != reasonField }) {
		return false
	}

	switch option.Event {
	case journal.EventCorrect: // its fields are all optional
		return hasInputBesidesReason(option.Fields)
	case journal.EventDecline: // declining an earlier receipt may migrate the case, but any other only drops the request
		return d.c.Pending != nil && d.c.Pending.Event == journal.EventReceivedEarlier
	}
	return true
}

func hasInputBesidesReason(fields []Field) bool {
	return slices.ContainsFunc(fields, func(f Field) bool { return f.Filled && f.kind != reasonField })
}
