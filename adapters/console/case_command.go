package console

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/watch"
)

// postCommand executes the form of a move, or saves it as a draft, and then redirects,
// so that reloading repeats nothing. If the command is refused, the form is shown again
// with the reason.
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

// renderRefusal shows the form again, with the reason for the refusal or the entries
// that others have added in the meantime.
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
	form := &moveForm{moveButton: moveButton{
		Case: current.Number, Seq: current.Seq, Event: req.r.PostFormValue("do"),
		For: req.r.PostFormValue("for"), From: req.r.PostFormValue("from"),
	}}
	if err := req.loadForm(form, &current, req.r.PostForm); err != nil {
		return err
	}
	notice := &banner{
		Text: req.explainRefusal(refusal, form), IsError: true,
		Number: watch.Number(c.Number), URL: caseURL(c), Applicant: applicant,
		Since: refusal.Since,
	}
	status := http.StatusUnprocessableEntity
	if len(refusal.Since) > 0 {
		status, notice.IsError = http.StatusConflict, false
		notice.Text = req.say("Hồ sơ đã thay đổi trong lúc đó, nên chưa ghi gì:", "The case changed in the meantime, so nothing was recorded:")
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

// explainRefusal returns the reason for a refusal as a sentence. Missing or invalid
// fields are named by their labels in the form.
func (req *request) explainRefusal(r *view.RefusalDetail, f *moveForm) string {
	var lacks []string
	for _, name := range r.Names {
		if i := slices.IndexFunc(f.Fields, func(x formField) bool { return strings.HasSuffix("."+x.Name, "."+name) }); i >= 0 {
			lacks = append(lacks, uncapitalise(f.Fields[i].Title))
		}
	}
	if r.Code == casefile.CodeNeeds && len(lacks) == len(r.Names) && len(lacks) > 0 {
		return req.say("Cần xem lại: %s.", "Please check: %s.", strings.Join(lacks, ", "))
	}
	return sentence(r.Reason)
}

// successBanner returns the banner for the action that the redirect's query describes,
// or nil if there is none.
func (req *request) successBanner() (*banner, error) {
	q := req.r.URL.Query()
	if notice, err := strconv.Atoi(q.Get("recorded")); err == nil {
		return &banner{Text: req.say("Đã ghi %d hồ sơ.", "Recorded for %d case(s).", notice)}, nil
	}
	seq, err := strconv.ParseInt(q.Get("seq"), 10, 64)
	if err != nil || seq < 1 {
		return nil, nil
	}
	c, err := req.findCase(q.Get("done"))
	if err != nil || c.Watched != nil {
		return nil, nil //nolint:nilerr // an outdated URL just shows no banner
	}
	for e, err := range req.Journal(req.ctx(), c.District, c.ID, seq-1) {
		if err != nil || e.Actor != req.user.Officer {
			return nil, err
		}
		names, err := view.FetchNames(req.ctx(), req.Engine, &c)
		if err != nil {
			return nil, err
		}
		notice := &banner{
			Text:   req.say("Đã ghi “%s”", "Recorded “%s”", shortTitle(names.Labels.Events[e.Event].In(req.lang))),
			Number: watch.Number(c.Number), URL: caseURL(&c),
		}
		if notice.Applicant, err = req.ApplicantName(req.ctx(), c.District, c.ID, req.user.Officer); err != nil {
			return nil, err
		}
		if to := names.Units[e.Handover.To]; !to.IsZero() {
			notice.Text += req.say(", chuyển %s", ", handed to %s", to.In(req.lang))
		}
		notice.Text += ":"
		undo := ""
		if c.Seq == seq && nextMove(&c, engine.TakeBack).Event != "" {
			undo = engine.TakeBack
		} else if e.Event == engine.Claim && c.Holder.Officer == req.user.Officer {
			undo = engine.Release
		}
		if undo != "" {
			notice.Undo = &moveButton{Case: c.Number, Seq: c.Seq, Event: undo, Title: casefile.BuiltinTitles[undo].In(req.lang), From: "desk"}
		}
		return notice, nil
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

// parseCommand builds the command for a posted form and stores its uploaded papers.
func (req *request) parseCommand(c *engine.Case) (engine.Command, error) {
	form := req.r.PostForm
	cmd := req.newCommand(c, form.Get("do"))
	cmd.For = form.Get("for")
	cmd.Expect, _ = strconv.ParseInt(form.Get("seq"), 10, 64) // 0 skips the concurrency check
	readFields(&cmd, form)
	return cmd, req.receivePapers(&cmd)
}

// doOnce executes a command idempotently, so that a double click has one effect. If the
// same form is sent again with other content, or after its move was taken back, it is
// retried as a new command. The engine then refuses it, because the case has changed
// since the form was shown, and reports those changes.
func (req *request) doOnce(cmd engine.Command) (engine.Answer, error) {
	cmd.ID = req.commandID(cmd.Case, strconv.FormatInt(cmd.Expect, 10), cmd.Event)
	answer, err := req.Do(req.ctx(), cmd)
	if stale, err := req.isStaleID(&answer, err); err != nil || !stale {
		return answer, err
	}
	cmd.ID = ""
	return req.Do(req.ctx(), cmd)
}

// isStaleID reports whether the id of a command was already used for different content,
// or for a move that has been taken back. It passes any other error on.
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

// Drafts are stored as notes, outside the district's register, like officers' names. So
// they are left out of audit copies and can really be deleted.
const (
	draftKind = "draft"
	draftTTL  = 7 * 24 * time.Hour
)

// draft is a form that a user has filled in but not submitted.
type draft struct {
	At   time.Time  `json:"at"`
	Form url.Values `json:"form"`
}

// draftName returns the name of a draft's note. It includes the officer, so drafts are
// private.
func (req *request) draftName(c *engine.Case, event string) string {
	return strings.Join([]string{req.user.Officer, c.ID, event}, "/")
}

// saveDraft saves the posted form, without its files, and deletes the district's expired
// drafts.
func (req *request) saveDraft(c *engine.Case, event string) error {
	value, err := json.Marshal(draft{At: req.now, Form: commandFields(req.r.PostForm)})
	if err != nil {
		return fmt.Errorf("console: save draft: %w", err)
	}
	name := req.draftName(c, event)
	notes := []store.Note{{Kind: draftKind, Name: name, Value: value}}
	all, err := req.Notes().Notes(req.ctx(), draftKind, req.home.Name)
	if err != nil {
		return err
	}
	for _, n := range all {
		if n.Name == name {
			continue // it is being replaced
		}
		var old draft
		if json.Unmarshal(n.Value, &old) != nil || req.now.Sub(old.At) > draftTTL {
			notes = append(notes, store.Note{Kind: draftKind, Name: n.Name})
		}
	}
	return req.Notes().PutNotes(req.ctx(), req.home.Name, notes)
}

// loadDraft returns the user's draft for a move, or nil if there is none or it has
// expired.
func (req *request) loadDraft(c *engine.Case, event string) (url.Values, error) {
	value, err := req.Notes().Note(req.ctx(), draftKind, req.home.Name, req.draftName(c, event))
	if errors.Is(err, engine.ErrNotFound) || errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	var d draft
	if err != nil || json.Unmarshal(value, &d) != nil || req.now.Sub(d.At) > draftTTL {
		return nil, err
	}
	return d.Form, nil
}

// deleteDraft deletes the user's draft for a move, if there is one.
func (req *request) deleteDraft(c *engine.Case, event string) error {
	form, err := req.loadDraft(c, event)
	if form == nil || err != nil {
		return err
	}
	return req.Notes().PutNotes(req.ctx(), req.home.Name, []store.Note{{Kind: draftKind, Name: req.draftName(c, event)}})
}
