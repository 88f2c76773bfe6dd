package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// builtin describes a command that no procedure declares. None of these commands enters a state.
//
// A command is decided by check, authorise, checkReceiver and take, in this order. The first refusal is the one
// that a user sees, except that those about input are joined.
type builtin struct {
	event string
	group group
	// by is as in Option.By. It is nil for a resumption, whose actors the procedure names.
	by []string
	// needs lists the input that the command carries. A correction's needs depend on the case, and are in its rule.
	needs []procedure.Need
	// hasOwnInput means that take checks the input. Otherwise the command may carry only what needs lists, and a reason.
	hasOwnInput bool

	// check refuses the command if the case does not admit it now. If it is nil, every case does, even an ended one.
	check func(*env, time.Time) error
	// authorise checks that the actor may give the command, and returns whom they act for.
	authorise func(*env, time.Time) (whom string, err error)
	// checkReceiver checks the officer or unit that is to get the case. It may be nil.
	checkReceiver func(*env, time.Time) error
	// take completes the draft and emits it.
	take func(*decider, *journal.Entry) error
	// form adds the fields that needs does not list. It gets the refusal of the actor or nil, and returns the
	// refusal of the option or nil. It may be nil.
	form func(d *decider, o *Option, refused error, now time.Time) error
}

// group says what a built-in command is for.
type group uint8

const (
	ordinaryWork group = iota + 1
	// correcting commands ask for a correction, or answer such a request.
	correcting
	// supervising commands have names that are not reserved: in a state that has a move of the same name,
	// that move is meant.
	supervising
	// requesting commands ask for, extend or recall a request.
	requesting
)

// builtins has one row for each built-in command. Corrections and supervision are offered in this order.
// An everyday command is also offered in appendBuiltins, and its kind of entry is declared in entry.go.
var builtins []builtin

// builtinByEvent indexes builtins.
var builtinByEvent = map[string]*builtin{}

// init fills builtins and its index. Functions in the table read the index, so Go would report an initialisation cycle
// if both were built by their initialisers.
func init() {
	var (
		reason         = []procedure.Need{{Name: procedure.NeedReason}}
		optionalReason = []procedure.Need{{Name: procedure.NeedReason, Optional: true}}

		byHead           = []string{ByHead}
		byLeader         = []string{ByLeader}
		byRespondent     = []string{ByRespondent}
		byReceiver       = []string{ByReceiver}
		byEither         = []string{ByReceiver, procedure.ByAssignee}
		byEitherOrMaker  = []string{ByReceiver, procedure.ByAssignee, ByMaker}
		byAssigneeOrHead = []string{procedure.ByAssignee, ByHead}
		byAnyOfficer     = []string{ByOfficer}
	)

	builtins = []builtin{
		{
			event: journal.EventClaim, group: ordinaryWork, by: byAssignee,
			check: (*env).checkAssignable, authorise: (*env).authoriseClaim, take: (*decider).claim,
		},
		{
			event: journal.EventRelease, group: ordinaryWork, by: byAssignee,
			check: (*env).checkAssignable, authorise: (*env).authoriseRelease, take: (*decider).release,
		},
		{
			event: journal.EventAssign, group: ordinaryWork, by: byHead,
			check: (*env).checkAssignable, authorise: (*env).authoriseAssign, checkReceiver: (*env).checkAssignee,
			take: (*decider).assign, form: (*decider).assignForm,
		},
		{
			event: journal.EventForward, group: ordinaryWork, by: byAssigneeOrHead, needs: reason,
			check: (*env).checkActive, authorise: (*env).authoriseForward, checkReceiver: (*env).checkForward,
			take: (*decider).forward, form: (*decider).forwardForm,
		},
		{
			event: journal.EventTransfer, group: ordinaryWork, by: byAssignee, needs: reason,
			check: (*env).checkTransfer, authorise: (*env).authoriseAssignee, checkReceiver: (*env).checkDistrictIsNamed,
			take: (*decider).transfer, form: (*decider).transferForm,
		},
		{
			event: journal.EventHandBack, group: ordinaryWork, by: byAssignee,
			needs: []procedure.Need{{Name: procedure.NeedReason}, {Name: procedure.NeedLacks}},
			check: (*env).checkHandBack, authorise: (*env).authoriseAssignee, take: (*decider).handBack,
		},
		{
			event: journal.EventNote, group: ordinaryWork, by: byAnyOfficer, needs: reason,
			check: (*env).checkOpen, authorise: (*env).authoriseNote, take: (*decider).note,
		},
		{
			event: journal.EventResume, group: ordinaryWork,
			check: (*env).checkResume, authorise: (*env).authoriseResume, take: (*decider).takeResume,
		},
		{
			event: journal.EventTakeBack, group: ordinaryWork, by: []string{ByMaker},
			check: (*env).checkTakeBack, authorise: (*env).authoriseTakeBack, take: (*decider).takeBack,
		},
		{
			event: journal.EventErase, group: ordinaryWork, by: byHead, needs: reason,
			hasOwnInput: true, // because its Documents name what to erase, and are not handed in
			authorise:   (*env).authoriseErase, take: (*decider).erase, form: (*decider).eraseForm,
		},
		{
			event: journal.EventAnswer, group: ordinaryWork, by: byRespondent, needs: reason,
			authorise: (*env).authoriseAnswer, take: (*decider).answerFindings,
		},

		{
			event: journal.EventRequestAsk, group: requesting, by: byAssigneeOrHead, needs: reason,
			check: (*env).checkActive, authorise: (*env).authoriseRequester,
			take: (*decider).askRequest, form: (*decider).askRequestForm,
		},
		{
			event: journal.EventRequestExtend, group: requesting, by: byAssigneeOrHead, needs: reason,
			check: (*env).checkActive, authorise: (*env).authoriseRequester,
			take: (*decider).extendRequest, form: (*decider).extendRequestForm,
		},
		{
			event: journal.EventRequestRecall, group: requesting, by: byAssigneeOrHead, needs: reason,
			check: (*env).checkActive, authorise: (*env).authoriseRequester,
			take: (*decider).recallRequest, form: (*decider).recallRequestForm,
		},

		{
			event: journal.EventConfirm, group: correcting, by: byHead, needs: optionalReason,
			hasOwnInput: true, // because its preview checks the input too
			check:       (*env).checkPending, authorise: (*env).authoriseConfirmer,
			take: (*decider).takeCorrection, form: (*decider).correctionForm,
		},
		{
			event: journal.EventDecline, group: correcting, by: byHead, needs: reason,
			check: (*env).checkPending, authorise: (*env).authoriseConfirmer,
			take: (*decider).decline, form: (*decider).correctionForm,
		},
		correctionRow(journal.EventCorrect, byEither),
		correctionRow(journal.EventReceivedEarlier, byReceiver),
		correctionRow(journal.EventVoid, byEither),
		correctionRow(journal.EventReopen, byEitherOrMaker),

		{
			event: journal.EventRemind, group: supervising, by: byLeader, needs: optionalReason,
			check: (*env).checkRemindable, authorise: (*env).authoriseRemind, take: (*decider).remind,
		},
		{
			event: journal.EventAsk, group: supervising, by: byLeader, needs: reason,
			authorise: (*env).authoriseAsk, take: (*decider).ask, form: (*decider).askForm,
		},
		{
			event: journal.EventExplain, group: supervising, by: byRespondent, needs: reason,
			authorise: (*env).authoriseExplain, take: (*decider).explain,
		},
		{
			event: journal.EventAcceptAnswer, group: supervising, by: byLeader, needs: optionalReason,
			authorise: (*env).authoriseReview, take: (*decider).acceptAnswer, form: (*decider).reviewForm,
		},
		{
			event: journal.EventReturnAnswer, group: supervising, by: byLeader, needs: reason,
			authorise: (*env).authoriseReview, take: (*decider).returnAnswer, form: (*decider).reviewForm,
		},
		{
			event: journal.EventRule, group: supervising, by: byLeader, needs: reason,
			authorise: (*env).authoriseRule, take: (*decider).rule, form: (*decider).rulingForm,
		},
		{
			event: journal.EventAdmit, group: supervising, by: []string{ByReader}, needs: reason,
			authorise: (*env).authoriseAdmit, take: (*decider).admit, form: (*decider).admitForm,
		},
		{
			event: journal.EventExclude, group: supervising, by: byEither, needs: reason,
			authorise: (*env).authoriseExclude, take: (*decider).exclude, form: (*decider).excludeForm,
		},
	}

	for i := range builtins {
		builtinByEvent[builtins[i].event] = &builtins[i]
	}
}

// correctionRow returns the row of a command that asks for a correction. What sets it apart is in its rule; see ruleOf.
func correctionRow(event string, by []string) builtin {
	return builtin{
		event: event, group: correcting, by: by, hasOwnInput: true,
		check: (*env).checkCorrectable, authorise: (*env).authoriseCorrection,
		take: (*decider).takeCorrection, form: (*decider).correctionForm,
	}
}

// builtinOption returns the option of a built-in command. For any other event, only Event is set.
func builtinOption(event string) Option {
	b := builtinByEvent[event]
	if b == nil {
		return Option{Event: event}
	}
	return Option{Event: event, Title: journal.BuiltinTitle(event), By: slices.Clone(b.by), Needs: slices.Clone(b.needs)}
}

// builtin returns the row of the command, or nil if the command is not built in. The case must have been opened.
func (d *env) builtin() *builtin {
	row := builtinByEvent[d.cmd.Event]
	if row == nil {
		return nil
	}

	isShadowedByTransition := row.group == supervising && d.m.State(d.c.State).Transition(row.event) != nil
	if isShadowedByTransition {
		return nil
	}
	return row
}

// checkBuiltin refuses a built-in command that the case does not admit now.
func (d *env) checkBuiltin(b *builtin, now time.Time) error {
	if b.check == nil {
		return nil
	}
	return b.check(d, now)
}

// decideBuiltin decides a built-in command that the case admits.
func (d *decider) decideBuiltin(now time.Time) error {
	row := d.builtin()
	whom, err := row.authorise(&d.env, now)
	if err != nil {
		return err
	}
	var badReceiver error
	if row.checkReceiver != nil {
		badReceiver = row.checkReceiver(&d.env, now)
	}

	e := d.draft(now, journal.Noted) // row.take sets the real kind
	d.stampCommand(e, whom)
	if err := d.takeBuiltin(row, e, badReceiver); err != nil {
		d.drop()
		return err
	}
	return nil
}

// takeBuiltin checks the input of a built-in command, completes its draft and emits it. badReceiver is the result of
// its checkReceiver.
func (d *decider) takeBuiltin(b *builtin, e *journal.Entry, badReceiver error) error {
	if b.hasOwnInput { // take checks the input, and no such command has a checkReceiver, so badReceiver is nil
		return b.take(d, e)
	}

	refused := joinRefusals(badReceiver, d.checkBuiltinInput(b, e))
	if refused == nil {
		return b.take(d, e)
	}

	// Without a checkReceiver, it is take that checks whom or what the command is about, such as the period of a
	// ruling. It is tried on a copy of the case, so that the refusal lists those inputs too. An error of the trial that
	// is no refusal is dropped, because the draft is incomplete, and the command is refused anyway.
	if b.checkReceiver == nil {
		trial := d.fork()
		draft := trial.draft(e.At, e.Kind)
		trial.stampCommand(draft, e.For)
		if err := b.take(trial, draft); isRefusal(err) {
			return joinRefusals(refused, err)
		}
	}
	return refused
}

// checkBuiltinInput copies the command's input into the draft. The command may carry only a reason and what it needs.
func (d *env) checkBuiltinInput(b *builtin, e *journal.Entry) error {
	accepts := func(name string) bool { return name == procedure.NeedReason || procedure.HasNeed(b.needs, name) }
	unwanted := d.checkAccepted(accepts, textNotNeeded)
	invalid := d.copyInput(e)
	return joinRefusals(unwanted, invalid, d.checkExtendsNoTimer(), d.checkRequired(b.needs))
}

// checkExtendsNoTimer refuses a command that carries an amount for a timer. Only a declared move can extend one, and
// only EventCorrect can correct that.
func (d *env) checkExtendsNoTimer() (refused error) {
	for _, amount := range d.cmd.Amounts {
		refused = joinRefusals(refused, d.refuseAmount(textBadAmount(d.titleOf(amount.Timer), nil), amount.Timer))
	}
	return refused
}
