package console

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/view"
)

// bulkForm is the form that applies one action to several cases of the desk.
type bulkForm struct {
	Officers []view.Choice // to whom a head can assign cases
	Units    []view.Choice // to which cases can be forwarded
	// Officer, Unit, Reason and picked are the input of a form that is shown again.
	Officer, Unit, Reason string
	picked                []string
}

// IsPicked reports whether a case is selected.
func (f *bulkForm) IsPicked(number string) bool {
	return slices.ContainsFunc(f.picked, func(picked string) bool { return strings.HasPrefix(picked, number+" ") })
}

// newBulkForm offers the team members to whom at least one of the cases can be assigned, and
// every unit to which at least one can be forwarded.
func (req *request) newBulkForm(team []colleague, cases []*view.ListedCase) *bulkForm {
	given := req.r.PostForm
	form := &bulkForm{Officer: given.Get("officer"), Unit: given.Get("unit"), Reason: given.Get(valuePrefix + engine.Reason), picked: given["case"]}
	for _, x := range team {
		if slices.ContainsFunc(cases, func(c *view.ListedCase) bool { return canAssign(c, x.ID) }) {
			form.Officers = append(form.Officers, view.Choice{Value: x.ID, Title: req.say("%s, holds %d", x.Name, x.Cases)})
		}
	}
	for _, c := range cases {
		forward := findOption(c.Next, engine.Forward)
		if forward == nil || !forward.Possible {
			continue
		}
		for _, f := range forward.Fields {
			for _, unit := range f.Choices {
				if f.Kind == casefile.UnitField && !slices.Contains(form.Units, unit) {
					form.Units = append(form.Units, unit)
				}
			}
		}
	}
	return form
}

// canAssign reports whether the user can assign a case to an officer.
func canAssign(c *view.ListedCase, officer string) bool {
	assign := deref(findOption(c.Next, engine.Assign))
	return assign.Possible && slices.ContainsFunc(assign.Fields, func(f view.FormField) bool {
		return f.Kind == casefile.OfficerField && slices.ContainsFunc(f.Choices, func(x view.Choice) bool { return x.Value == officer })
	})
}

// postBulk applies one action to several cases. Each case is decided separately:
// refusals are listed with their reasons and do not undo the rest. The status is that of the
// last refusal.
func (req *request) postBulk() error {
	if err := req.parseForm(); err != nil {
		return err
	}
	if req.withheld != nil {
		status, notice := req.rejection(req.withheld)
		return req.renderDesk(status, notice, nil)
	}
	form := req.r.PostForm
	done := 0
	status := 0
	notice := &banner{IsError: true}
	var all []string
	for _, picked := range form["case"] {
		if !slices.Contains(all, picked) { // a batch names each case once
			all = append(all, picked)
		}
	}
	if len(all) == 0 {
		return req.renderDesk(web.Status(web.CodeInvalid), &banner{Text: req.say("No case is selected."), IsError: true}, nil)
	}
	form.Del("case") // only the refused ones stay selected
	batch := newBatch(form, all)
	results, failure := req.doEachOnce(batch)
	for i, picked := range all {
		err := failure // of the cases that the batch has not reached
		if i < len(results) {
			err = results[i].Err
		}
		switch {
		case isRefusal(err):
			_, status = web.Classify(err)
			notice.Lines = append(notice.Lines, externallist.Number(batch.Cases[i].Ref)+": "+view.Uncapitalise(req.explain(err)))
			form.Add("case", picked)
		case err != nil:
			return err
		default:
			done++
		}
	}
	if len(notice.Lines) == 0 {
		return req.redirect("/?" + url.Values{"many": {"1"}, "recorded": {strconv.Itoa(done)}}.Encode())
	}
	notice.Text = req.say("Recorded for %d {case|cases}; %d could not be recorded:", done, len(notice.Lines))
	return req.renderDesk(status, notice, nil)
}

// newBatch returns the batch that a form asks for. Each picked case is its number and the base with which it was
// listed, so that nobody acts on a case that has changed since. The same form always gets the same id.
func newBatch(form url.Values, picked []string) engine.Batch {
	cmd := engine.Command{Event: form.Get("do")}
	cmd.ID = strings.Join(picked, ",") + "/" + cmd.Event
	switch cmd.Event {
	case engine.Assign:
		cmd.Officer = form.Get("officer")
	case engine.Forward:
		cmd.Unit = form.Get("unit")
		if reason := strings.TrimSpace(form.Get(valuePrefix + engine.Reason)); reason != "" {
			cmd.Values = map[string]string{engine.Reason: reason}
		}
	}
	batch := engine.Batch{Command: cmd}
	for _, one := range picked {
		number, base, _ := strings.Cut(one, " ")
		batch.Cases = append(batch.Cases, engine.BatchCase{Ref: number, Base: base})
	}
	return batch
}

// doEachOnce is doOnce for a batch.
func (req *request) doEachOnce(batch engine.Batch) ([]engine.BatchResult, error) {
	for _, one := range batch.Cases {
		if err := checkBase(one.Base); err != nil {
			return nil, err
		}
	}
	results, err := req.client.DoEach(req.ctx(), batch)
	for i := range results {
		r := &results[i]
		cmd := batch.Command
		cmd.Base = batch.Cases[i].Base
		r.Result, r.Err = req.resendIfStale(batch.Cases[i].Ref, cmd, r.Result, r.Err)
	}
	return results, err
}
