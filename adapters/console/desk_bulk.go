package console

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/watch"
)

// bulkForm is the form that applies one action to several cases of the desk.
type bulkForm struct {
	Officers []view.Choice // to whom a head can assign cases
	Units    []view.Choice // to which cases can be forwarded
}

// newBulkForm offers the team members who are not on leave, and every unit to which at
// least one of the cases can be forwarded.
func (req *request) newBulkForm(team []colleague, cases []engine.Case) (*bulkForm, error) {
	form := &bulkForm{}
	for _, x := range team {
		if x.Away == "" {
			form.Officers = append(form.Officers, view.Choice{Value: x.ID, Title: req.say("%s, đang giữ %d", "%s, holds %d", x.Name, x.Cases)})
		}
	}
	seen := map[[3]string]bool{} // the targets depend only on procedure, state and holding unit
	for i := range cases {
		c := &cases[i]
		key := [3]string{c.Identity, c.State, c.Holder.Unit}
		if c.Watched != nil || c.Suspended || seen[key] {
			continue
		}
		seen[key] = true
		options, err := req.Options(req.ctx(), engine.Opening{Command: engine.Command{
			District: c.District, Case: c.ID, Actor: req.user.Officer, Event: casefile.EventForward,
		}})
		if err != nil {
			return nil, err
		}
		for _, f := range options[0].Fields {
			for _, unit := range f.Choices {
				if x := (view.Choice{Value: unit.Value, Title: unit.Title.In(req.lang)}); f.Kind == casefile.UnitField && !slices.Contains(form.Units, x) {
					form.Units = append(form.Units, x)
				}
			}
		}
	}
	return form, nil
}

// postBulk applies one action to several cases. Each case is decided separately:
// refusals are listed with their reasons and do not undo the rest.
func (req *request) postBulk() error {
	if err := req.parseForm(); err != nil {
		return err
	}
	form, done := req.r.PostForm, 0
	notice := &banner{IsError: true}
	for _, picked := range form["case"] {
		number, seq, _ := strings.Cut(picked, " ")
		c, err := req.findOwnCase(number)
		if err != nil {
			return err
		}
		cmd := req.newCommand(&c, form.Get("do"))
		cmd.Expect, _ = strconv.ParseInt(seq, 10, 64) // 0 skips the concurrency check
		switch cmd.Event {
		case casefile.EventAssign:
			cmd.Officer = form.Get("officer")
		case casefile.EventForward:
			cmd.Unit = form.Get("unit")
			if reason := strings.TrimSpace(form.Get(valuePrefix + engine.Reason)); reason != "" {
				cmd.Values = map[string]string{engine.Reason: reason}
			}
		}
		_, err = req.doOnce(cmd)
		var refused *engine.RefusedError
		switch {
		case errors.As(err, &refused):
			refusal := req.describeRefusal(refused)
			notice.Lines = append(notice.Lines, watch.Number(c.Number)+": "+uncapitalise(refusal.Reason))
		case err != nil:
			return err
		default:
			done++
		}
	}
	if len(notice.Lines) == 0 {
		return req.redirect("/?" + url.Values{"many": {"1"}, "recorded": {strconv.Itoa(done)}}.Encode())
	}
	notice.Text = req.say("Đã ghi %d hồ sơ; %d hồ sơ chưa ghi được:", "Recorded for %d case(s); %d could not be recorded:", done, len(notice.Lines))
	return req.renderDesk(http.StatusUnprocessableEntity, notice, nil)
}
