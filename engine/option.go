package engine

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/view"
)

// Options returns what the caller can do to a case now or, if ref is empty, how they can open a
// case of o.Procedure. Each option has the form of its event, given what o has filled in so far.
// One that is possible will be accepted once its form is complete; any other says why it would be
// refused. A command must leave out whatever the form does not ask for.
//
// If o names an event, only that option is returned; one that the procedure does not know is a
// [*RefusedError]. For the operator without an Actor, persons are not checked. Options writes
// nothing, and ignores o.ID and o.At; use [Client.At] for another instant.
func (c *Client) Options(ctx context.Context, ref string, o Opening) (doc view.Options, err error) {
	ctx, q, err := c.beginCaseQuery(ctx)
	if err != nil {
		return doc, err
	}
	r, err := q.draftRequest(o.Command)
	if err == nil {
		r.now, err = q.commandTime(ctx, time.Time{})
	}
	if err != nil {
		return doc, err
	}
	var d *describe.Case
	if ref == "" {
		d, err = q.caseToOpen(ctx, r, &o)
	} else {
		d, err = q.findAndRead(ctx, ref, OpCaseShow)
	}
	if err != nil {
		return doc, err
	}
	if doc.Options, err = q.options(ctx, r, d); err != nil {
		return doc, err
	}
	if ref != "" {
		doc.Case = d.File.ID
	}
	doc.AsOf, err = q.asOf(ctx, d.File.District)
	return doc, err
}

// caseToOpen returns the empty case that an opening would open.
func (c *call) caseToOpen(ctx context.Context, r *request, o *Opening) (*describe.Case, error) {
	district, err := c.districtFor(ctx, OpCaseOpen)
	if err != nil {
		return nil, err
	}
	r.open(district, o)
	empty, err := c.node.Peek(ctx, r.target())
	if err != nil {
		return nil, c.requestError(ctx, r, err)
	}
	return c.describeFully(ctx, loadedCase{Case: empty.Case, machine: empty.Machine})
}

// nextMoves returns the caller's options for a case, with nothing filled in.
func (c *call) nextMoves(ctx context.Context, d *describe.Case) ([]view.Option, error) {
	r, err := c.draftRequest(Command{})
	if err != nil {
		return nil, err
	}
	return c.options(ctx, r, d)
}

var noPartInCases = bilingual("vị trí công tác này không xử lý hồ sơ ở đây", "this post does not handle cases here")

// options is the one answer to what the actor of a request can do to a case, whichever document
// shows it. It judges as Do does: first the caller's right, then the procedure.
func (c *call) options(ctx context.Context, r *request, d *describe.Case) (_ []view.Option, err error) {
	r.key = keyOf(d.File.District, d.File.ID)
	reach, err := c.reach(ctx, OpCaseDo, r.key.District)
	if err != nil {
		return nil, err
	}
	if reach == ReachNothing { // their id means nobody here, or somebody else
		r.cmd.Actor, r.cmd.For = casefile.Engine, ""
	}
	if r.cmd.Event == Erase && r.cmd.Field != "" && d.File.Started() {
		if _, err := c.selectErased(ctx, r, d); err != nil {
			return nil, err
		}
	}
	event := r.cmd.Event
	options, err := r.forms(d)
	if err == nil && d.File.Started() && (event == "" || event == AnswerFinding) {
		options, err = r.addAnswerOption(d, options)
	}
	if err != nil {
		return nil, wrap(err)
	}
	for i := range options {
		o := &options[i]
		if o.Title.IsZero() && o.Refusal != nil {
			return nil, c.refusalError(ctx, r, d.Machine, o.Refusal)
		}
		if reach == ReachNothing && !o.IsSpent {
			o.Refusal = &casefile.Refusal{Code: casefile.CodeNotYours, Event: o.Event, Reason: noPartInCases}
		}
		if o.Refusal != nil {
			c.useDisplayNames(ctx, r.key.District, o.Refusal)
		}
	}
	return d.Options(options), nil
}

// forms returns the options of a case, given what the request has filled in so far.
func (r *request) forms(d *describe.Case) ([]casefile.Option, error) {
	cmd, err := r.prepare(d.Machine, cmp.Or(d.Register.Calendar(d.File.Calendar), d.Calendar()))
	if err != nil {
		return nil, err
	}
	return casefile.Forms(d.Machine, d.Register, d.Register.Timeline, d.File, cmd, node.AfterLastRecord(d.Register, r.now))
}

// addAnswerOption adds the option to answer a finding, with its form, if a finding waits for the
// actor or the request names one.
func (r *request) addAnswerOption(d *describe.Case, options []casefile.Option) ([]casefile.Option, error) {
	choices, isChosen := unansweredFindings(d, r.cmd.Actor, r.cmd.For, r.now), r.cmd.Finding != ""
	if len(choices) == 0 && !isChosen {
		return options, nil
	}
	r.cmd.Event = AnswerFinding
	if !isChosen {
		r.cmd.Finding = choices[0].Value // any finding that they may answer yields the form
	}
	r.question = questionFor(d, r.cmd.Finding)
	form, err := r.forms(d)
	if err != nil {
		return nil, err
	}
	form[0].By = []string{casefile.ByRespondent}
	form[0].Fields = slices.Insert(slices.Clip(form[0].Fields), 0, casefile.Field{
		Name: "finding", Title: bilingual("Dấu hiệu cần kiểm tra", "Finding"),
		Kind: casefile.FindingField, Need: casefile.Required, Filled: isChosen, Choices: choices,
	})
	return append(slices.DeleteFunc(options, func(o casefile.Option) bool { return o.Event == AnswerFinding }), form...), nil
}

// unansweredFindings returns the findings of a case that wait for an answer from person, who
// acts for whom. The person casefile.Engine means anybody.
func unansweredFindings(d *describe.Case, person, whom string, now time.Time) (list []casefile.Choice) {
	found := d.Found()
	for _, i := range finding.Unanswered(d.Register, found, finding.AnswerEntries(d.History)) {
		f := &found[i]
		if person == casefile.Engine || casefile.MayAnswer(d.Machine, d.Register.Timeline, d.File, questionOf(f, f.Answerable()), person, whom, now) {
			list = append(list, casefile.Choice{Value: finding.ID(found, i), Title: d.Register.FrameworkVersion(f.Framework).Indicator(f.Indicator).Title})
		}
	}
	return list
}

// questionFor returns the question that answers the finding with an id. If the case does not
// show that finding, the question is empty, so Decide refuses the command but a retry still
// gets its first answer.
func questionFor(d *describe.Case, id string) *casefile.Question {
	found := d.Found()
	if i := finding.IndexByID(found, id); i >= 0 {
		return questionOf(&found[i], found[i].Parties)
	}
	return &casefile.Question{}
}

// questionOf addresses a finding to some of its parties.
func questionOf(f *finding.Finding, parties []finding.Party) *casefile.Question {
	q := &casefile.Question{Indicator: f.Indicator, Cites: f.Cites}
	for _, p := range parties {
		q.Parties = append(q.Parties, casefile.Holder{Unit: p.Unit, Officer: p.Officer})
	}
	return q
}
