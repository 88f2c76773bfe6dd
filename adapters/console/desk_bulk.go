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

// bulkForm is what can be done to several cases of the desk at once.
type bulkForm struct {
	Officers []view.Choice // to whom a head can give cases
	Units    []view.Choice
}

// newBulkForm are what a hand-over of many offers: who is there, and the units to which one
// of the cases can go.
func (req *request) newBulkForm(team []colleague, cases []engine.Case) (*bulkForm, error) {
	m := &bulkForm{}
	for _, x := range team {
		if x.Away == "" {
			m.Officers = append(m.Officers, view.Choice{Value: x.ID, Title: req.say("%s, đang giữ %d", "%s, has %d", x.Name, x.Cases)})
		}
	}
	seen := map[[3]string]bool{} // the same holds in one state of a procedure, for one holder
	for i := range cases {
		c := &cases[i]
		key := [3]string{c.Identity, c.State, c.Holder.Unit}
		if c.Watched != nil || c.Suspended || seen[key] {
			continue
		}
		seen[key] = true
		options, err := req.Options(req.ctx(), engine.Opening{Command: engine.Command{District: c.District, Case: c.ID, Actor: req.user.Officer, Event: casefile.EventForward}})
		if err != nil {
			return nil, err
		}
		for _, f := range options[0].Fields {
			for _, unit := range f.Choices {
				if x := (view.Choice{Value: unit.Value, Title: unit.Title.In(req.lang)}); f.Kind == casefile.UnitField && !slices.Contains(m.Units, x) {
					m.Units = append(m.Units, x)
				}
			}
		}
	}
	return m, nil
}

// postBulk does one thing to several cases. Each is judged alone; those that are refused are
// named with the reason, and the others stand.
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
		cmd.Expect, _ = strconv.ParseInt(seq, 10, 64) // 0 expects nothing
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
	notice.Text = req.say("Đã ghi %d hồ sơ; %d hồ sơ chưa ghi được:", "Recorded for %d case(s); not for %d:", done, len(notice.Lines))
	return req.renderDesk(http.StatusUnprocessableEntity, notice, nil)
}
