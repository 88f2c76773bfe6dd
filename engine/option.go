package engine

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/casereader"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/view"
)

// Options returns what the caller can do to a case now or, if ref is empty, how they can open a
// case of o.Procedure. Each option has the form of its event, given what o has filled in so far. An
// option is available if the rules allow it now, given a complete form; an unavailable one says why it
// would be refused. A command must leave out whatever the form does not ask for.
//
// If o names an event, only that option is returned. An unknown event is a [*RefusedError].
// For the operator without an Actor, who may act is not checked.
// Options writes nothing, and ignores o.ID and o.At; use [Client.At] for another time.
func (c *Client) Options(ctx context.Context, ref string, o Opening) (doc view.Options, err error) {
	ctx, exec, err := c.admitOutsiders().admitDesks().beginCommand(ctx, core.Query)
	if err != nil {
		return doc, err
	}
	req, err := exec.draftRequest(o.Command)
	if err != nil {
		return doc, err
	}
	req.now, err = exec.commandTime(ctx, time.Time{})
	if err != nil {
		return doc, err
	}

	isOpening := ref == ""
	var subject *presenter.Case
	if isOpening {
		subject, err = exec.caseToOpen(ctx, req, &o)
	} else {
		subject, err = exec.FindAndRead(ctx, ref, auth.OpCaseShow)
	}
	if err != nil {
		return doc, err
	}

	// The descriptions of extra documents are personal values, and the forms need them as labels.
	if subject.File.ExtraDocuments > 0 {
		if err := exec.Read.AddPrivate(ctx, subject); err != nil {
			return doc, err
		}
	}

	doc.Options, err = exec.options(ctx, req, subject)
	if err != nil {
		return doc, err
	}
	if err := exec.Districts.AddDistrictChoices(ctx, subject.File.District, exec.Lang, doc.Options); err != nil {
		return doc, err
	}
	doc.Zone = subject.Calendar().Zone()
	doc.Version = subject.Machine.Version
	// The caller is shown what a ruling on the case's time would change, before they make it.
	if casefile.IsRuling(subject.Machine, subject.File, o.Event) {
		addRulingPreview(req, subject, doc.Options)
	}

	if isOpening {
		if err := exec.addOpeningPreview(ctx, req, subject, &doc); err != nil {
			return doc, err
		}
	} else {
		doc.Case = subject.File.ID
		doc.Base = subject.Base.String()
		doc.IsEnded = subject.File.Ended()
		// The text names heads and child cases, so a service that acts for no officer does not get it.
		if !exec.Who.IsOutsider() {
			doc.Doubt = subject.Doubt()
		}
	}

	doc.AsOf, err = exec.Read.AsOf(ctx, subject.File.District)
	return doc, err
}

// addOpeningPreview adds to the options of an opening the due date that the case would get. If the opening states an
// earlier receipt, it adds the effect of that receipt instead.
func (x executor) addOpeningPreview(ctx context.Context, req *request, empty *presenter.Case, doc *view.Options) error {
	if req.opening.Received != "" {
		option := &doc.Options[0]
		if !option.Possible {
			return nil
		}
		return x.addReceiptPreview(ctx, req, option)
	}

	opening, err := req.prepare(empty.File, empty.Machine, empty.Calendar())
	if err != nil {
		return errmap.Wrap(err)
	}
	doc.ResultDue = empty.PreviewDue(*opening, directory.AfterLastRecord(empty.Register, req.now))
	return nil
}

// caseToOpen returns the empty case that an opening would open.
func (x executor) caseToOpen(ctx context.Context, req *request, opening *Opening) (*presenter.Case, error) {
	if _, err := x.beginOpening(ctx, req, opening); err != nil {
		return nil, err
	}
	if err := x.previewPredecessor(ctx, req); err != nil {
		return nil, err
	}
	if err := x.chooseVersion(ctx, req); err != nil {
		return nil, err
	}

	empty, err := x.Node.Cases.Peek(ctx, req.target())
	if err != nil {
		return nil, x.requestError(ctx, req, err)
	}
	// A service may be limited to some procedures, which beginOpening does not check.
	if err := x.Rights.CheckOpening(empty.Machine); err != nil {
		return nil, err
	}
	return x.Read.DescribeFully(ctx, txn.StoredCase{Case: empty.Case, Machine: empty.Machine})
}

// nextMoves returns the caller's options for a case, with nothing filled in.
func (x executor) nextMoves(ctx context.Context, subject *presenter.Case) ([]view.Option, error) {
	req, err := x.draftRequest(Command{})
	if err != nil {
		return nil, err
	}
	return x.options(ctx, req, subject)
}

var noPartInCases = i18n.T("this post does not handle cases here")

// options returns what the actor of a request can do to a case. An option that the actor's post or the procedure does
// not allow carries its refusal.
func (x executor) options(ctx context.Context, req *request, subject *presenter.Case) ([]view.Option, error) {
	req.key = record.CaseKey(subject.File.District, subject.File.ID)

	// A desk that took the case in for this district gets only the moves of a desk. Its officer is named with their own
	// district, because their plain id may be somebody else's here.
	tookIn, err := x.Rights.TookIn(ctx, subject.Machine, subject.File)
	if err != nil {
		return nil, err
	}
	if tookIn {
		if err := x.qualifyActor(ctx, req, req.key.District); err != nil {
			return nil, err
		}
	}

	// TookIn is false for an opening and for the operator, whose requests name such a desk as "district:id" already.
	// No desk takes in a confidential case. There, an actor of that form may be another district's auditor who looks
	// for the form of Admit, and so gets the ordinary checks.
	if tookIn || (req.isFromOtherDesk() && !subject.Machine.Confidential) {
		return x.otherDesksOptions(ctx, req, subject)
	}

	mayAct, err := x.chooseActorOfForms(ctx, req, subject)
	if err != nil {
		return nil, err
	}
	options, err := x.loadForms(ctx, req, subject)
	if err != nil {
		return nil, err
	}

	for i := range options {
		// Forms answers an event that it does not know with a refused option that has no title.
		option := &options[i]
		isUnknownEvent := option.Title.IsZero() && option.Refusal != nil
		if isUnknownEvent {
			return nil, x.refusalError(ctx, req, subject.Machine, option.Refusal)
		}
		// Nobody can choose an option that is used up. It is listed to say why, so it keeps its own reason.
		if !mayAct && !option.IsSpent {
			option.Refusal = &casefile.Refusal{Code: casefile.CodeNotYours, Event: option.Event, Reason: noPartInCases}
		}
		if option.Refusal != nil {
			x.useDisplayNames(ctx, req, option.Refusal)
		}
	}
	return subject.Options(options), nil
}

// chooseActorOfForms reports whether the caller has the right to move cases in the district, or may send Admit to this
// case. Without that right, it replaces the actor of the request.
func (x executor) chooseActorOfForms(ctx context.Context, req *request, subject *presenter.Case) (bool, error) {
	reach, err := x.Rights.Reach(ctx, auth.OpCaseDo, req.key.District)
	if err != nil {
		return false, err
	}
	if reach != auth.ReachNothing {
		return true, nil
	}

	// The caller, such as an auditor, may read the case and see what can happen next, but has no part in it. Their id
	// may even be somebody else's here. The actor Engine gets anybody's forms, which options then marks as refused.
	req.cmd.Actor = casefile.Engine
	req.cmd.For = ""

	// An auditor may still be allowed to send Admit, which gives a confidential case another reader.
	auditor, err := x.Rights.AuthorIn(ctx, req.key.District)
	if err != nil {
		return false, err
	}
	if !casefile.MayAdmit(subject.Machine, subject.Register.Timeline, subject.File, auditor, req.now) {
		return false, nil
	}
	req.cmd.Actor = auditor
	return true, nil
}

// loadForms looks up what the events need besides the case, and then returns the forms of a request.
func (x executor) loadForms(ctx context.Context, req *request, subject *presenter.Case) ([]casefile.Option, error) {
	event := req.cmd.Event

	// The lookups that mayLookUp guards would describe the case to an outsider, by their results or by their errors.
	// An outsider is a service that acts for no officer. The empty case of an opening has nothing to look up.
	mayLookUp := subject.File.Started() && !x.Who.IsOutsider()
	var erasable match.Candidates
	if mayLookUp && event == Erase {
		var err error
		if erasable, err = x.selectErased(ctx, req, subject); err != nil {
			return nil, err
		}
	}
	if mayLookUp && event == Void { // the request may name the case of which this one is a duplicate
		if err := x.findOriginal(ctx, req); err != nil {
			return nil, err
		}
	}
	// This runs for any event, because a request that names none lists the corrections too.
	if err := x.loadCorrectionInputs(ctx, req, subject.File); err != nil {
		return nil, err
	}

	if err := x.findNumberHolder(ctx, req, subject.Machine, subject.File); err != nil {
		return nil, err
	}
	if err := req.readDistricts(ctx, x, subject.Machine, subject.File); err != nil {
		return nil, err
	}

	options, err := req.forms(subject)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	// Package casefile cannot see which personal values remain, so its form of Erase has no choices. A request that
	// names an event gets only that option.
	if event == Erase {
		offerErasable(&options[0], erasable)
	}
	// The form sees only the values that were selected, so it takes a name that selects none for an empty field, and
	// does not refuse it as the real command would. A refusal that the option has already takes precedence.
	erasesNothing := mayLookUp && event == Erase && req.input.Text(Field) != "" && len(req.erase) == 0
	if erasesNothing && options[0].Refusal == nil {
		reason := i18n.T("there is no personal data with that name")
		options[0].Refusal = &casefile.Refusal{Code: casefile.CodeNeeds, Event: Erase, Reason: reason}
	}

	// The form of an answer needs the case's findings, which the call above did not have, so it is built separately.
	// If the program has switched answers off, the option must not be added back here.
	wantsAnswerOption := event == "" || event == AnswerFinding
	if mayLookUp && wantsAnswerOption && !slices.Contains(req.disabled, AnswerFinding) {
		options, err = req.addAnswerOption(subject, x.Read.OpenQuestions(subject), options)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
	}
	return options, nil
}

// forms returns the options of a case, given what the request has filled in so far.
func (r *request) forms(subject *presenter.Case) ([]casefile.Option, error) {
	state := subject.Register
	// The values are read under the calendar that the case's due dates were computed with. The empty case of an opening
	// has none yet, and gets the one in force.
	cal := cmp.Or(state.Calendar(subject.File.Calendar), subject.Calendar())
	cmd, err := r.prepare(subject.File, subject.Machine, cal)
	if err != nil {
		return nil, err
	}

	// Whether the actor may make a ruling depends on the case's spans of time. Forms cannot see those, because only the
	// history shows them, so the command brings the result of that check along.
	if request := cmd.Ruling; request != nil {
		request.Refusal = subject.Account().CheckRuling(cmd.Actor, &request.Ruling)
	}

	// As for a real command, a change of the register that was recorded at this very instant must count already.
	now := directory.AfterLastRecord(state, r.now)
	options, err := casefile.Forms(subject.Machine, state, state.Timeline, subject.File, cmd, now)
	if err != nil {
		return nil, err
	}

	// Forms cannot say which head may rule instead of the actor, so that is taken from the check above.
	for i := range options {
		nameWhoMayRule(cmd, options[i].Refusal)
	}
	return options, nil
}

// addAnswerOption adds the option to answer, with its form, if a finding waits for the actor or
// the request names one. It then leaves the request with the event AnswerFinding.
func (r *request) addAnswerOption(
	subject *presenter.Case, open []casefile.Question, options []casefile.Option,
) ([]casefile.Option, error) {
	r.questions = r.questionsIn(subject, open)
	// The option is offered unasked only to somebody who has a finding to answer. A request that names a finding gets
	// it in any case, so that the caller sees the form or the refusal.
	if r.cmd.Finding == "" {
		mayAnswer := casereader.MayAnswer(subject, r.cmd.Actor, r.cmd.For, r.now)
		if !slices.ContainsFunc(r.questions, mayAnswer) {
			return options, nil
		}
	}

	r.cmd.Event = AnswerFinding
	answer, err := r.forms(subject)
	if err != nil {
		return nil, err
	}
	// Forms does not count an answer among the options on offer, and so leaves open who may choose it.
	answer[0].By = []string{casefile.ByRespondent}

	// A request that names the event has the option already, but built without the questions.
	options = slices.DeleteFunc(options, func(option casefile.Option) bool { return option.Event == AnswerFinding })
	return append(options, answer...), nil
}

// questionsIn orders the open questions of a case, led by the finding that the request names or else by one that its
// actor may answer, because Decide requires the first to concern the actor. If the case does not show the named finding
// there are none, so Decide refuses the command but a retry still gets its first answer.
func (r *request) questionsIn(subject *presenter.Case, open []casefile.Question) []casefile.Question {
	var first casefile.Question
	if r.cmd.Finding != "" {
		// A named finding need not be open: it may be answered again.
		i := finding.IndexByID(subject.Found(), r.cmd.Finding)
		if i < 0 {
			return nil
		}
		first = casereader.QuestionOf(&subject.Found()[i])
	} else {
		i := slices.IndexFunc(open, casereader.MayAnswer(subject, r.cmd.Actor, r.cmd.For, r.now))
		if i < 0 { // the actor may answer none of them, and Decide refuses the command
			return open
		}
		first = open[i]
	}

	// The leading question may be among the open ones, and must not be listed twice.
	others := slices.DeleteFunc(open, func(q casefile.Question) bool {
		return q.Indicator == first.Indicator && slices.Equal(q.Cites, first.Cites) && slices.Equal(q.Parties, first.Parties)
	})
	return slices.Insert(others, 0, first)
}
