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
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/view"
)

// Options returns what the caller can do to a case now or, if ref is empty, how they can open a
// case of o.Procedure. Each option has the form of its event, given what o has filled in so far. An
// available option will be accepted once its form is complete; an unavailable one says why it would
// be refused. A command must leave out whatever the form does not ask for.
//
// If o names an event, only that option is returned. An unknown event is a [*RefusedError], as is
// an officer's event if an applicant asks. For the operator without an Actor, who may act is not
// checked. Options writes nothing, and ignores o.ID and o.At; use [Client.At] for another time.
func (c *Client) Options(ctx context.Context, ref string, o Opening) (doc view.Options, err error) {
	ctx, x, err := c.admitOutsiders().admitDesks().beginCommand(ctx, core.CaseQuery)
	if err != nil {
		return doc, err
	}
	r, err := x.draftRequest(o.Command)
	if err != nil {
		return doc, err
	}
	r.now, err = x.commandTime(ctx, time.Time{})
	if err != nil {
		return doc, err
	}
	var d *presenter.Case
	if ref == "" {
		d, err = x.caseToOpen(ctx, r, &o)
	} else {
		d, err = x.FindAndRead(ctx, ref, auth.OpCaseShow)
	}
	if err != nil {
		return doc, err
	}
	if d.File.ExtraDocuments > 0 { // their words are the labels of their fields
		if err := x.Read.AddPrivate(ctx, d); err != nil {
			return doc, err
		}
	}
	if doc.Options, err = x.options(ctx, r, d); err != nil {
		return doc, err
	}
	if doc.Zone, doc.Version = d.Calendar().Zone(), d.Machine.Version; ref != "" {
		doc.Case = d.File.ID
		doc.Base = d.Base()
		doc.IsEnded = d.File.Ended()
		if !x.Who.IsOutsider() {
			doc.Doubt = d.Doubt()
		}
	} else if o.Received == "" {
		opening, err := r.prepare(d.File, d.Machine, d.Calendar())
		if err != nil {
			return doc, errmap.Wrap(err)
		}
		doc.ResultDue = d.PreviewDue(*opening, directory.AfterLastRecord(d.Register, r.now))
	} else if doc.Options[0].Possible {
		if err := x.addReceiptPreview(ctx, r, &doc.Options[0]); err != nil {
			return doc, err
		}
	}
	doc.AsOf, err = x.Read.AsOf(ctx, d.File.District)
	return doc, err
}

// caseToOpen returns the empty case that an opening would open.
func (x executor) caseToOpen(ctx context.Context, r *request, o *Opening) (*presenter.Case, error) {
	if _, err := x.beginOpening(ctx, r, o); err != nil {
		return nil, err
	}
	if err := x.previewPredecessor(ctx, r); err != nil {
		return nil, err
	}
	if err := x.chooseVersion(ctx, r); err != nil {
		return nil, err
	}
	empty, err := x.Node.Cases.Peek(ctx, r.target())
	if err != nil {
		return nil, x.requestError(ctx, r, err)
	}
	if err := x.Rights.CheckOpening(empty.Machine); err != nil {
		return nil, err
	}
	return x.Read.DescribeFully(ctx, txn.StoredCase{Case: empty.Case, Machine: empty.Machine})
}

// nextMoves returns the caller's options for a case, with nothing filled in.
func (x executor) nextMoves(ctx context.Context, d *presenter.Case) ([]view.Option, error) {
	r, err := x.draftRequest(Command{})
	if err != nil {
		return nil, err
	}
	return x.options(ctx, r, d)
}

var noPartInCases = i18n.T("this post does not handle cases here")

// options returns what the actor of a request can do to a case. Every response that shows options gets them here. It
// checks in the same order as Do: first the caller's right, then the procedure.
func (x executor) options(ctx context.Context, r *request, d *presenter.Case) (_ []view.Option, err error) {
	r.key = record.CaseKey(d.File.District, d.File.ID)
	tookIn, err := x.Rights.TookIn(ctx, d.Machine, d.File)
	if err != nil {
		return nil, err
	}
	if tookIn {
		if err := x.qualifyActor(ctx, r, r.key.District); err != nil {
			return nil, err
		}
	}
	if tookIn || r.isFromOtherDesk() && !d.Machine.Confidential {
		return x.otherDesksOptions(ctx, r, d)
	}
	reach, err := x.Rights.Reach(ctx, auth.OpCaseDo, r.key.District)
	if err != nil {
		return nil, err
	}
	if reach == auth.ReachNothing { // their id means nobody here, or somebody else
		r.cmd.Actor, r.cmd.For = casefile.Engine, ""
		auditor, err := x.Rights.AuthorIn(ctx, r.key.District)
		if err != nil {
			return nil, err
		}
		if casefile.MayAdmit(d.Machine, d.Register.Timeline, d.File, auditor, r.now) {
			r.cmd.Actor, reach = auditor, auth.ReachAsProcedure
		}
	}
	isInside := d.File.Started() && !x.Who.IsOutsider()
	if r.cmd.Event == Erase && r.cmd.Field != "" && isInside {
		if _, err := x.selectErased(ctx, r, d); err != nil {
			return nil, err
		}
	}
	if r.cmd.Event == Void && isInside {
		if err := x.findOriginal(ctx, r); err != nil {
			return nil, err
		}
	}
	if err := x.loadCorrectionInputs(ctx, r, d.File); err != nil {
		return nil, err
	}
	event := r.cmd.Event
	options, err := r.forms(d)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	if isInside && (event == "" || event == AnswerFinding) && !slices.Contains(r.disabled, AnswerFinding) {
		options, err = r.addAnswerOption(d, options)
	}
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	for i := range options {
		o := &options[i]
		if o.Title.IsZero() && o.Refusal != nil {
			return nil, x.refusalError(ctx, r, d.Machine, o.Refusal)
		}
		if reach == auth.ReachNothing && !o.IsSpent {
			o.Refusal = &casefile.Refusal{Code: casefile.CodeNotYours, Event: o.Event, Reason: noPartInCases}
		}
		if o.Refusal != nil {
			x.useDisplayNames(ctx, r, o.Refusal)
		}
	}
	if x.Who.IsApplicant() {
		if event != "" && d.File.Started() && options[0].Refusal != nil && !slices.Contains(options[0].By, Applicant) {
			return nil, x.refusalError(ctx, r, d.Machine, options[0].Refusal)
		}
		options = presenter.ApplicantOptions(options)
	}
	return d.Options(options), nil
}

// forms returns the options of a case, given what the request has filled in so far.
func (r *request) forms(d *presenter.Case) ([]casefile.Option, error) {
	cmd, err := r.prepare(d.File, d.Machine, cmp.Or(d.Register.Calendar(d.File.Calendar), d.Calendar()))
	if err != nil {
		return nil, err
	}
	return casefile.Forms(d.Machine, d.Register, d.Register.Timeline, d.File, cmd, directory.AfterLastRecord(d.Register, r.now))
}

// addAnswerOption adds the option to answer, with its form, if a finding waits for the actor or
// the request names one.
func (r *request) addAnswerOption(d *presenter.Case, options []casefile.Option) ([]casefile.Option, error) {
	r.questions = r.questionsIn(d)
	if r.cmd.Finding == "" && !slices.ContainsFunc(r.questions, casereader.MayAnswer(d, r.cmd.Actor, r.cmd.For, r.now)) {
		return options, nil
	}
	r.cmd.Event = AnswerFinding
	form, err := r.forms(d)
	if err != nil {
		return nil, err
	}
	form[0].By = []string{casefile.ByRespondent}
	return append(slices.DeleteFunc(options, func(o casefile.Option) bool { return o.Event == AnswerFinding }), form...), nil
}

// questionsIn returns the open questions of a case, led by the finding that the request names or
// else by one that its actor may answer. If the case does not show the named finding there are
// none, so Decide refuses the command but a retry still gets its first answer.
func (r *request) questionsIn(d *presenter.Case) []casefile.Question {
	open := casereader.OpenQuestions(d)
	var first casefile.Question
	if r.cmd.Finding != "" {
		i := finding.IndexByID(d.Found(), r.cmd.Finding)
		if i < 0 {
			return nil
		}
		first = casereader.QuestionOf(&d.Found()[i])
	} else if i := slices.IndexFunc(open, casereader.MayAnswer(d, r.cmd.Actor, r.cmd.For, r.now)); i >= 0 {
		first = open[i]
	} else {
		return open
	}
	return slices.Insert(slices.DeleteFunc(open, func(q casefile.Question) bool {
		return q.Indicator == first.Indicator && slices.Equal(q.Cites, first.Cites) && slices.Equal(q.Parties, first.Parties)
	}), 0, first)
}
