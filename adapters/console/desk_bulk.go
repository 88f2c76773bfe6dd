package console

import (
	"errors"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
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
func (req *request) newBulkForm(team []colleague, cases []*view.ListedCase) *bulkForm {
	form := &bulkForm{}
	for _, x := range team {
		if x.Away == "" {
			form.Officers = append(form.Officers, view.Choice{Value: x.ID, Title: req.say("%s, đang giữ %d", "%s, holds %d", x.Name, x.Cases)})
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

// postBulk applies one action to several cases. Each case is decided separately:
// refusals are listed with their reasons and do not undo the rest. The status is that of the
// last refusal.
func (req *request) postBulk() error {
	if err := req.parseForm(); err != nil {
		return err
	}
	form, done, status := req.r.PostForm, 0, 0
	notice := &banner{IsError: true}
	for _, picked := range form["case"] {
		number, seq, _ := strings.Cut(picked, " ")
		cmd := engine.Command{Event: form.Get("do")}
		cmd.Expect, _ = strconv.ParseInt(seq, 10, 64) // 0 skips the concurrency check
		switch cmd.Event {
		case engine.Assign:
			cmd.Officer = form.Get("officer")
		case engine.Forward:
			cmd.Unit = form.Get("unit")
			if reason := strings.TrimSpace(form.Get(valuePrefix + engine.Reason)); reason != "" {
				cmd.Values = map[string]string{engine.Reason: reason}
			}
		}
		_, err := req.doOnce(number, cmd)
		var refused *engine.RefusedError
		switch {
		case errors.As(err, &refused):
			_, status = web.Classify(refused)
			notice.Lines = append(notice.Lines, watch.Number(number)+": "+uncapitalise(refused.Detail.Reason))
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
	return req.renderDesk(status, notice, nil)
}
