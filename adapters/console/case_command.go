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

// postCommand gives a command to the engine, then sends the browser on to a page that tells so: who
// reloads it does nothing twice. What is refused comes back as the form, with the reason.
func (req *request) postCommand() error {
	c, err := req.findOwnCase(req.r.PathValue("case"))
	if err != nil {
		return err
	}
	if err := req.parseForm(); err != nil {
		return err
	}
	if req.r.PostFormValue("draft") != "" {
		event := req.r.PostFormValue("do")
		if err := req.saveDraft(&c, event); err != nil {
			return err
		}
		to := caseURL(&c) + "?do=" + url.QueryEscape(event) + "#do"
		if req.r.PostFormValue("from") == "desk" {
			to = "/?" + url.Values{"case": {c.Number}, "do": {event}}.Encode() + "#" + c.Number
		}
		return req.redirect(to)
	}
	cmd, err := req.parseCommand(&c)
	if err != nil {
		return err
	}
	answer, err := req.doOnce(cmd)
	if refused, ok := errors.AsType[*engine.RefusedError](err); ok {
		return req.renderRefusal(&c, refused)
	}
	if err != nil {
		return err
	}
	if err := req.deleteDraft(&c, cmd.Event); err != nil {
		return err
	}
	q := url.Values{"done": {c.Number}, "seq": {strconv.FormatInt(answer.Entry.Seq, 10)}}
	to := caseURL(&c)
	if req.r.PostFormValue("from") == "desk" {
		to = "/"
	}
	return req.redirect(to + "?" + q.Encode())
}

// renderRefusal shows the form again with the reason, or what changed meanwhile.
func (req *request) renderRefusal(c *engine.Case, r *engine.RefusedError) error {
	refusal := req.describeRefusal(r)
	current, err := req.Case(req.ctx(), c.District, c.ID)
	if err != nil {
		return err
	}
	applicant, err := req.ApplicantName(req.ctx(), c.District, c.ID, req.user.Officer)
	if err != nil {
		return err
	}
	form := &moveForm{moveButton: moveButton{Case: current.Number, Seq: current.Seq, Event: req.r.PostFormValue("do"), For: req.r.PostFormValue("for"), From: req.r.PostFormValue("from")}}
	if err := req.loadForm(form, &current, req.r.PostForm); err != nil {
		return err
	}
	notice := &banner{Text: req.explainRefusal(refusal, form), IsError: true, Number: watch.Number(c.Number), URL: caseURL(c), Applicant: applicant, Since: refusal.Since}
	status := http.StatusUnprocessableEntity
	if len(refusal.Since) > 0 {
		status, notice.IsError = http.StatusConflict, false
		notice.Text = req.say("Hồ sơ đã thay đổi trong lúc đó, nên chưa ghi gì:", "The case changed meanwhile, so nothing was recorded:")
	}
	if form.From == "desk" {
		return req.renderDesk(status, notice, form)
	}
	return req.renderCase(status, &current, notice, form)
}

// describeRefusal puts a refusal into the user's language.
func (req *request) describeRefusal(r *engine.RefusedError) *view.RefusalDetail {
	return new(view.ShowRefusal(req.ctx(), req.Engine, req.lang, r).Error)
}

// explainRefusal says why something was refused. What a form lacks is named as the form does.
func (req *request) explainRefusal(r *view.RefusalDetail, f *moveForm) string {
	var lacks []string
	for _, name := range r.Names {
		if i := slices.IndexFunc(f.Fields, func(x formField) bool { return strings.HasSuffix("."+x.Name, "."+name) }); i >= 0 {
			lacks = append(lacks, uncapitalise(f.Fields[i].Title))
		}
	}
	if r.Code == casefile.CodeNeeds && len(lacks) == len(r.Names) && len(lacks) > 0 {
		return req.say("Cần xem lại: %s.", "To be checked: %s.", strings.Join(lacks, ", "))
	}
	return sentence(r.Reason)
}

// successBanner tells what somebody has just done, as the address says.
func (req *request) successBanner() (*banner, error) {
	q := req.r.URL.Query()
	if n, err := strconv.Atoi(q.Get("recorded")); err == nil {
		return &banner{Text: req.say("Đã ghi %d hồ sơ.", "Recorded for %d case(s).", n)}, nil
	}
	seq, err := strconv.ParseInt(q.Get("seq"), 10, 64)
	if err != nil || seq < 1 {
		return nil, nil
	}
	c, err := req.findCase(q.Get("done"))
	if err != nil || c.Watched != nil {
		return nil, nil //nolint:nilerr // an old address tells nothing
	}
	for e, err := range req.Journal(req.ctx(), c.District, c.ID, seq-1) {
		if err != nil || e.Actor != req.user.Officer {
			return nil, err
		}
		names, err := view.FetchNames(req.ctx(), req.Engine, &c)
		if err != nil {
			return nil, err
		}
		title := names.Labels.Events[e.Event]
		if title.IsZero() {
			title = casefile.BuiltinTitles[e.Event]
		}
		n := &banner{Text: req.say("Đã ghi “%s”", "Recorded “%s”", shortTitle(title.In(req.lang))), Number: watch.Number(c.Number), URL: caseURL(&c)}
		if n.Applicant, err = req.ApplicantName(req.ctx(), c.District, c.ID, req.user.Officer); err != nil {
			return nil, err
		}
		if to := names.Units[e.Handover.To]; !to.IsZero() {
			n.Text += req.say(", chuyển %s", ", handed to %s", to.In(req.lang))
		}
		n.Text += ":"
		undo := ""
		if c.Seq == seq && nextMove(&c, engine.TakeBack).Event != "" {
			undo = engine.TakeBack
		} else if e.Event == engine.Claim && c.Holder.Officer == req.user.Officer {
			undo = engine.Release
		}
		if undo != "" {
			n.Undo = &moveButton{Case: c.Number, Seq: c.Seq, Event: undo, Title: casefile.BuiltinTitles[undo].In(req.lang), From: "desk"}
		}
		return n, nil
	}
	return nil, nil
}

// newCommand returns a command of the user for a case.
func (req *request) newCommand(c *engine.Case, event string) engine.Command {
	return engine.Command{District: c.District, Case: c.ID, Event: event, Actor: req.user.Officer, Channel: req.user.Channel}
}

// commandID returns an idempotency key that cannot collide with those of other users.
func (req *request) commandID(parts ...string) string {
	return req.user.District + "/" + req.user.Officer + "/" + strings.Join(parts, "/")
}

// parseCommand reads a form. Empty fields are left out, as the engine wants it.
func (req *request) parseCommand(c *engine.Case) (engine.Command, error) {
	form := req.r.PostForm
	cmd := req.newCommand(c, form.Get("do"))
	cmd.For = form.Get("for")
	cmd.Expect, _ = strconv.ParseInt(form.Get("seq"), 10, 64) // 0 expects nothing
	readFields(&cmd, form)
	return cmd, req.receivePapers(&cmd)
}

// doOnce gives the command of a form to the engine. Pressed twice, a button does one thing.
// A form that comes again with other content, or after its move was taken back, is a new
// command: as the case has moved on since the form was shown, the engine refuses it and
// tells what happened.
func (req *request) doOnce(cmd engine.Command) (engine.Answer, error) {
	cmd.ID = req.commandID(cmd.Case, strconv.FormatInt(cmd.Expect, 10), cmd.Event)
	answer, err := req.Do(req.ctx(), cmd)
	if stale, err := req.isStaleID(&answer, err); err != nil || !stale {
		return answer, err
	}
	cmd.ID = ""
	return req.Do(req.ctx(), cmd)
}

// isStaleID reports whether the id of a command stands for another one, or for a move that
// was taken back. Any other error is returned.
func (req *request) isStaleID(answer *engine.Answer, err error) (bool, error) {
	var refused *engine.RefusedError
	if errors.Is(err, engine.ErrConflict) && !errors.As(err, &refused) {
		return true, nil
	}
	if err != nil || !answer.Replayed {
		return false, err
	}
	for e, err := range req.Journal(req.ctx(), answer.District, answer.Case, answer.Entry.Seq) {
		if err != nil || e.TakesBack == answer.Entry.Seq {
			return err == nil, err
		}
	}
	return false, nil
}
