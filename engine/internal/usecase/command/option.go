package command

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/namematch"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/view"
)

// Options returns the actions that the caller can take on the case that ref names, each with its form and any reason
// why it would be refused. If cmd names an event, only that action is returned, checked against the input in cmd.
// Options writes nothing. It implements engine.Client.Options.
func Options(ctx context.Context, scope snapshot.Scope, ref string, cmd Command) (doc view.Options, err error) {
	ctx, exec, err := begin(ctx, scope.WithOutsiders().WithDesks(), apicall.Query)
	if err != nil {
		return doc, err
	}
	sub, err := exec.trialSubmission(ctx, cmd)
	if err != nil {
		return doc, err
	}
	subject, err := exec.FindAndRead(ctx, ref, auth.OpCaseShow)
	if err != nil {
		return doc, err
	}

	// Officers can ask for extra documents that the procedure does not list. The forms need their descriptions as
	// labels, and those are stored as personal values. A form also shows the values that it asks for again.
	if subject.File.ExtraDocuments > 0 || asksForKnownPersonalValue(subject, cmd.Event) ||
		(cmd.Event == "" && asksForPersonalCell(subject)) {
		if err := exec.Read.AddPrivate(ctx, subject); err != nil {
			return doc, err
		}
	}
	doc, err = exec.optionsResponse(ctx, sub, subject)
	if err != nil {
		return doc, err
	}

	// A ruling decides who, if anyone, is to blame for a delay. Preview how it would change the case's figures.
	if decider.IsRuling(subject.Machine, subject.File, cmd.Event) {
		addRulingPreview(sub, subject, doc.Options)
	}

	doc.ETag = subject.ETag.String()
	doc.IsEnded = subject.File.Ended()
	// The caveat warns that the case's state may be unreliable, and can name unit heads and child cases. Withhold it
	// from an external program that acts for no officer.
	if !exec.Who.IsOutsider() {
		doc.Caveat = subject.Caveat()
	}

	doc.AsOf, err = exec.Read.AsOf(ctx, subject.File.District)
	return doc, err
}

// asksForKnownPersonalValue reports whether the transition named event takes a personal value that the case already has.
// The names of a document's files count as such a value. So do the values of a correction, whether event makes it or
// it is pending, and those that a formula compares with a corrected time of receipt.
func asksForKnownPersonalValue(subject *presenter.Case, event string) bool {
	transition := subject.Machine.State(subject.File.State).Transition(event)
	if transition == nil {
		isAskedAgain := journal.HasEffect(event, journal.MovesReceipt) &&
			slices.ContainsFunc(subject.Machine.Formulas, (*procedure.Formula).IsPersonal)
		return journal.HasEffect(event, journal.ReplacesValues) || isAskedAgain
	}
	if subject.File.Pending.ChangesContent() {
		return true
	}

	isAskedValue := func(v journal.FieldValue) bool { return !v.Commitment.IsZero() && transition.AcceptsInput(v.Name) }
	isAskedFile := func(d journal.Document) bool { return d.Files != "" && transition.AcceptsInput(d.Name) }
	return slices.ContainsFunc(subject.File.Data, isAskedValue) || slices.ContainsFunc(subject.File.Documents, isAskedFile)
}

// asksForPersonalCell reports whether any transition of the case's state takes a list that has a personal cell. Without
// such cells, a user often could not tell the items apart.
func asksForPersonalCell(subject *presenter.Case) bool {
	return slices.ContainsFunc(subject.File.Data, func(v journal.FieldValue) bool {
		list := procedure.FieldOf(v.Name)
		takesList := func(t *procedure.Transition) bool { return t.AcceptsInput(list) }
		return list != v.Name && !v.Commitment.IsZero() &&
			slices.ContainsFunc(subject.Machine.State(subject.File.State).Transitions, takesList)
	})
}

// OpeningOptions returns the form for opening a case, with any reason why the opening would be refused and a preview of
// the due date. It writes nothing. It implements engine.Client.OpeningOptions.
func OpeningOptions(ctx context.Context, scope snapshot.Scope, opening Opening) (doc view.Options, err error) {
	ctx, exec, err := begin(ctx, scope.WithOutsiders().WithDesks(), apicall.Query)
	if err != nil {
		return doc, err
	}
	sub, err := exec.trialSubmission(ctx, opening.Command)
	if err != nil {
		return doc, err
	}
	empty, err := exec.caseToOpen(ctx, sub, &opening)
	if err != nil {
		return doc, err
	}

	doc, err = exec.optionsResponse(ctx, sub, empty)
	if err != nil {
		return doc, err
	}
	if err := exec.addOpeningPreview(ctx, sub, empty, &doc); err != nil {
		return doc, err
	}

	doc.AsOf, err = exec.Read.AsOf(ctx, empty.File.District)
	return doc, err
}

// trialSubmission validates cmd for a dry run, such as listing the actions available on a case. The returned submission
// has no command id, and uses the call's time rather than Command.At.
func (x executor) trialSubmission(ctx context.Context, cmd Command) (*submission, error) {
	sub, err := x.draftSubmission(cmd)
	if err != nil {
		return nil, err
	}
	sub.now, err = x.commandTime(ctx, time.Time{})
	return sub, err
}

// optionsResponse builds the part of the response that [Options] and [OpeningOptions] share: the available actions with
// their forms, the time zone and the procedure version.
func (x executor) optionsResponse(
	ctx context.Context, sub *submission, subject *presenter.Case,
) (doc view.Options, err error) {
	if err := x.findNamedOfficers(ctx, sub, subject.Machine, subject.File.District); err != nil {
		return doc, err
	}
	doc.Options, err = x.options(ctx, sub, subject)
	if err != nil {
		return doc, err
	}
	// Only the district's own officers may see its staff.
	isAsked := subject.Machine.Confidential && (sub.opening != nil || len(sub.named) > 0)
	if isAsked && journal.IsOfficer(sub.cmd.Actor) && !sub.isFromOtherDesk() {
		subject.AskWhomItConcerns(&doc, sub.named)
	}
	err = x.Districts.AddDistrictChoices(ctx, subject.File.District, subject.Machine, x.Lang, doc.Options)
	if err != nil {
		return doc, err
	}
	if err := x.Districts.AddTransferChoices(ctx, subject.File, x.Lang, doc.Options); err != nil {
		return doc, err
	}

	doc.Version = subject.Machine.Version
	return doc, nil
}

// addOpeningPreview adds to doc a preview of opening the given case, which has no journal entries yet. Normally it sets
// doc.ResultDue to the due date that the case would get. If the opening is backdated (Opening.Received), it previews
// the effects of the backdating instead. It sets doc.FeeDue and doc.TakesPayment in both situations.
func (x executor) addOpeningPreview(
	ctx context.Context, sub *submission, empty *presenter.Case, doc *view.Options,
) error {
	opening, err := sub.prepare(empty.File, empty.Machine, empty.Calendar())
	if err != nil {
		return errmap.Wrap(err)
	}
	now := directory.AfterLastRecord(empty.ConfigLog, sub.now)
	doc.FeeDue = empty.FeeOfOpening(*opening, now)
	doc.TakesPayment = decider.MayTakePayment(empty.Machine, empty.ConfigLog.Timeline, empty.File, opening, now)

	if sub.opening.Received != "" {
		option := &doc.Options[0]
		if !option.Possible {
			return nil
		}
		return x.addReceiptPreview(ctx, sub, option)
	}

	empty.PreviewOpening(doc, *opening, now)
	return nil
}

// caseToOpen returns the case that an opening would create, still without any journal entries. It is used for previews,
// so it stores nothing. It checks the caller's rights and chooses the procedure version as a real opening would.
func (x executor) caseToOpen(ctx context.Context, sub *submission, opening *Opening) (*presenter.Case, error) {
	if _, err := x.beginOpening(ctx, sub, opening); err != nil {
		return nil, err
	}
	if err := x.previewPredecessor(ctx, sub); err != nil {
		return nil, err
	}
	if err := x.chooseVersion(ctx, sub); err != nil {
		return nil, err
	}

	empty, err := x.Node.Cases.Peek(ctx, sub.target())
	if err != nil {
		return nil, x.explainError(ctx, sub, err)
	}
	// A service may be limited to some procedures, which beginOpening does not check.
	if err := x.Rights.CheckOpening(empty.Machine.Name, empty.Machine.Confidential); err != nil {
		return nil, err
	}
	return x.Read.DescribeFully(ctx, txn.StoredCase{Case: empty.Case, Machine: empty.Machine})
}

// NextTransitions returns the actions that the caller can take on a case, each with an empty form. Queries use it to
// show those actions alongside the case. omitted names built-in events to leave out.
func NextTransitions(
	ctx context.Context, call *apicall.Call, subject *presenter.Case, omitted ...string,
) ([]view.Option, error) {
	exec := executor{call}
	sub, err := exec.draftSubmission(Command{})
	if err != nil {
		return nil, err
	}
	sub.disabled = slices.Concat(sub.disabled, omitted)
	sub.isForDisplay = true
	return exec.options(ctx, sub, subject)
}

var noPartInCases = i18n.T("your post does not allow you to work on cases in this district")

// options returns the actions that an actor can take on a case, each with its form. The submission identifies the
// actor. If it also names an event, only that action is returned. An action that is not allowed may still be returned,
// with its Refusal set.
func (x executor) options(ctx context.Context, sub *submission, subject *presenter.Case) ([]view.Option, error) {
	sub.key = record.CaseKey(subject.File.District, subject.File.ID)

	// tookIn is true if the caller works at another district's front desk, and that desk received this case. Identify
	// such a caller as "district:id", because the plain id may name somebody else here.
	tookIn, err := x.Rights.TookIn(ctx, subject.Machine, subject.File)
	if err != nil {
		return nil, err
	}
	if tookIn {
		if err := x.qualifyActor(ctx, sub, sub.key.District); err != nil {
			return nil, err
		}
	}

	// Another district's desk gets a restricted list of actions. Besides tookIn, look for an actor of the form
	// "district:id", because tookIn is false before the case is opened, and when the server's operator acts for the
	// desk.
	//
	// In a confidential case, "district:id" may be an auditor. It cannot be a desk, because no other district can
	// receive such a case.
	if tookIn || (sub.isFromOtherDesk() && !subject.Machine.Confidential) {
		return x.otherDesksOptions(ctx, sub, subject)
	}

	mayAct, err := x.chooseActorOfForms(ctx, sub, subject)
	if err != nil {
		return nil, err
	}
	options, err := x.loadForms(ctx, sub, subject)
	if err != nil {
		return nil, err
	}

	for i := range options {
		// For an unknown event, decider.Forms returns a refused option with no title.
		option := &options[i]
		isUnknownEvent := option.Title.IsZero() && option.Refusal != nil
		if isUnknownEvent {
			return nil, x.refusalError(ctx, sub, subject.Machine, option.Refusal)
		}
		// Refuse every action to a caller who may only read the case. An action that is used up (IsSpent), such as a
		// transition already made as often as allowed, keeps the refusal that says so.
		if !mayAct && !option.IsSpent {
			option.Refusal = &casefile.Refusal{Code: casefile.CodeNotYours, Event: option.Event, Reason: noPartInCases}
		}
		if option.Refusal != nil {
			x.useDisplayNames(ctx, sub, option.Refusal)
		}
	}
	return subject.Options(options), nil
}

// chooseActorOfForms decides whose actions to list for a case, and reports whether the caller may act on the case at
// all.
//
// If the caller has the right to change cases, the actor of sub is unchanged and the result is true. If the caller may
// do nothing but read the case, the actor becomes the engine itself, so that the list shows what anybody could do next.
// The result is then false.
func (x executor) chooseActorOfForms(ctx context.Context, sub *submission, subject *presenter.Case) (bool, error) {
	reach, err := x.Rights.Reach(ctx, auth.OpCaseDo, sub.key.District)
	if err != nil {
		return false, err
	}
	if reach != auth.ReachNothing {
		return true, nil
	}

	// Use the engine as the actor, because a caller from another district could have the same id as an officer of this
	// one. executor.options later marks the listed actions as refused.
	sub.cmd.Actor = journal.Engine
	sub.cmd.For = ""

	// Auditors cannot change cases, but may be allowed to give a person access to a confidential case. Such an auditor
	// counts as able to act.
	auditor, err := x.Rights.AuthorIn(ctx, sub.key.District)
	if err != nil {
		return false, err
	}
	machine, org := subject.Machine, subject.ConfigLog.Timeline
	if !decider.MayAdmit(machine, org, subject.File, auditor, sub.now) &&
		!decider.MayLift(machine, org, subject.File, auditor, sub.now) {
		return false, nil
	}
	sub.cmd.Actor = auditor
	return true, nil
}

// loadForms returns the actions available on a case, each with its form. If sub names an event, it returns only that
// action. It first makes the same lookups as a real command, so that the forms predict whether the command would be
// refused.
func (x executor) loadForms(ctx context.Context, sub *submission, subject *presenter.Case) ([]decider.Option, error) {
	event := sub.cmd.Event

	// Skip some lookups for an outsider, because their results or errors would reveal details of the case. A case that
	// is not yet opened has nothing to look up.
	mayLookUp := subject.File.Started() && !x.Who.IsOutsider()
	var erasable namematch.Candidates
	if mayLookUp && event == journal.EventErase {
		var err error
		if erasable, err = x.selectErased(ctx, sub, subject); err != nil {
			return nil, err
		}
	}
	if mayLookUp && journal.HasEffect(event, journal.CancelsCase) { // the input may name the original of a duplicate
		if err := x.findOriginal(ctx, sub); err != nil {
			return nil, err
		}
	}
	// Load the facts needed for reopening, voiding or backdating the case. They are also needed when all actions are
	// listed.
	if err := x.loadCorrectionInputs(ctx, sub, subject.File); err != nil {
		return nil, err
	}

	if err := x.addOriginal(ctx, sub, subject); err != nil {
		return nil, err
	}

	if err := x.findNumberHolder(ctx, sub, subject.Machine, subject.File); err != nil {
		return nil, err
	}
	if err := sub.readDistricts(ctx, x, subject.Machine, subject.File); err != nil {
		return nil, err
	}

	if err := x.findRecipientForForm(ctx, sub, subject); err != nil {
		return nil, err
	}
	subject.Recipient = sub.recipient
	if err := x.findFormulaInputsForForm(ctx, sub, subject); err != nil {
		return nil, err
	}

	// Findings are expensive to detect, so look for them only if a form will show them.
	mayExplain := mayLookUp && sub.mayListFindings(subject)
	if mayExplain {
		sub.chooseQuestions(subject, x.Read.OpenQuestions(subject))
	}

	options, err := sub.forms(subject)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	// Offer the personal values that can still be erased, which the decider cannot see. Only one event was asked for,
	// so options has one element.
	if event == journal.EventErase {
		offerErasable(&options[0], erasable)
	}
	// An attempt to erase a value that does not exist looks to the decider like an unfinished form, which it does not
	// refuse. The real command would be refused, so refuse the option here too.
	namesValueToErase := event == journal.EventErase && sub.input.Text(casefile.FieldName) != ""
	erasesNothing := mayLookUp && namesValueToErase && len(sub.erase) == 0
	if erasesNothing && options[0].Refusal == nil {
		options[0].Refusal = sub.nothingToErase()
	}

	if mayExplain {
		options, err = sub.withAnswerOption(subject, options)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
	}
	return options, nil
}

// forms returns the actions available on the given case, each with its form, based on the input that s has so far. If s
// names an event, it returns only that action. It writes nothing to the store.
func (s *submission) forms(subject *presenter.Case) ([]decider.Option, error) {
	state := subject.ConfigLog
	// Parse the input with the calendar that produced the case's due dates. A case that is not yet opened has none, so
	// use the calendar in force.
	cal := cmp.Or(state.Calendar(subject.File.Calendar), subject.Calendar())
	cmd, err := s.prepare(subject.File, subject.Machine, cal)
	if err != nil {
		return nil, err
	}

	// A ruling is a unit head's decision on who, if anybody, is to blame for a delay. Which head may decide depends on
	// whose time is affected. Package decider does not know that, so check here and pass the result in.
	if ruling := cmd.Ruling; ruling != nil {
		ruling.Refusal = subject.Breakdown().CheckRuling(cmd.Actor, &ruling.Ruling)
	}

	// As for a real command, include a configuration change that was recorded at this exact instant.
	now := directory.AfterLastRecord(state, s.now)
	options, err := decider.Forms(subject.Machine, state, state.Timeline, subject.File, cmd, now)
	if failed, isPartial := errors.AsType[decider.FormErrors](err); isPartial && s.isForDisplay {
		for _, form := range failed {
			subject.LeaveOutAction(form.Title, form.Err)
		}
	} else if err != nil {
		return nil, err
	}

	// If the actor may not make the ruling, have the refusal say which unit head can.
	for i := range options {
		nameWhoMayRule(cmd, options[i].Refusal)
	}
	return options, nil
}
