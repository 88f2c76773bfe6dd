package console

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/watch"
)

// moveView is a button that does something to a case. Form is the address under which its
// form opens, "" if it needs nothing and ends nothing.
type moveView struct {
	Case         string
	Seq          int64 // as whoever presses it saw the case
	Event, Title string
	For          string
	From         string // the page to come back to: desk, or the case
	Form         string
	Usual        bool // the first that leads on to the result
}

// noticeView says at the top of a page what just happened.
type noticeView struct {
	Words   string
	Fault   bool
	Number  string
	Address string
	Who     string
	Since   []view.Entry // what others did meanwhile
	Lines   []string     // of many cases, those that were refused
	Undo    *moveView
}

// most is how many bytes a form may have, papers included.
const most = 64 << 20

// do gives a command to the engine, then sends the browser on to a page that tells so: who
// reloads it does nothing twice. What is refused comes back as the form, with the reason.
func (v *visit) do() error {
	c, err := v.findOwnCase(v.r.PathValue("case"))
	if err != nil {
		return err
	}
	if err := v.readForm(); err != nil {
		return err
	}
	if v.r.PostFormValue("draft") != "" {
		event := v.r.PostFormValue("do")
		if err := v.keep(&c, event); err != nil {
			return err
		}
		to := caseAddress(&c) + "?do=" + url.QueryEscape(event) + "#do"
		if v.r.PostFormValue("from") == "desk" {
			to = "/?" + url.Values{"case": {c.Number}, "do": {event}}.Encode() + "#" + c.Number
		}
		return v.redirect(to)
	}
	cmd, err := v.command(&c)
	if err != nil {
		return err
	}
	answer, err := v.once(cmd)
	if refused, ok := errors.AsType[*engine.RefusedError](err); ok {
		return v.refused(&c, refused)
	}
	if err != nil {
		return err
	}
	if err := v.sent(&c, cmd.Event); err != nil {
		return err
	}
	q := url.Values{"done": {c.Number}, "seq": {strconv.FormatInt(answer.Entry.Seq, 10)}}
	to := caseAddress(&c)
	if v.r.PostFormValue("from") == "desk" {
		to = "/"
	}
	return v.redirect(to + "?" + q.Encode())
}

// readForm reads what was sent, if it is not too much.
func (v *visit) readForm() error {
	v.r.Body = http.MaxBytesReader(v.w, v.r.Body, most)
	err := v.r.ParseForm()
	if err == nil {
		err = v.r.ParseMultipartForm(8 << 20)
	}
	if err != nil && !errors.Is(err, http.ErrNotMultipart) {
		return badRequest(err, "nội dung gửi lên không đọc được, hoặc quá lớn", "what was sent cannot be read, or is too large")
	}
	return nil
}

// findOwnCase is found for commands. It refuses a case of another district, where the
// user's officer id would name somebody else.
func (v *visit) findOwnCase(number string) (engine.Case, error) {
	c, err := v.found(number)
	if err != nil {
		return c, err
	}
	return c, v.authorise(access.CaseDo, c.District)
}

// found is a case by its number, its id or, of a watched dossier, its official code. A part
// of a case can lie in another district. One that they may not see is not there for them.
func (v *visit) found(number string) (engine.Case, error) {
	district, id, err := v.ResolveNumber(v.ctx(), v.who.District, number)
	if errors.Is(err, engine.ErrNotFound) { // an auditor's are elsewhere
		district, id, err = v.ResolveNumber(v.ctx(), "", number)
	}
	if errors.Is(err, engine.ErrNotFound) {
		district, id, err = v.who.District, number, nil
	}
	if err != nil {
		return engine.Case{}, err
	}
	c, err := v.Case(v.ctx(), district, id)
	if err == nil {
		err = v.authorise(access.CaseShow, c.District)
	}
	if errors.Is(err, engine.ErrNotFound) || errors.Is(err, access.ErrDenied) {
		return engine.Case{}, &engine.Error{Kind: engine.ErrNotFound, Message: text("không có hồ sơ «"+number+"»", "no case «"+number+"»")}
	}
	return c, err
}

// refused shows the form again with the reason, or what changed meanwhile.
func (v *visit) refused(c *engine.Case, r *engine.RefusedError) error {
	said := v.describeRefusal(r)
	now, err := v.Case(v.ctx(), c.District, c.ID)
	if err != nil {
		return err
	}
	who, err := v.ApplicantName(v.ctx(), c.District, c.ID, v.who.Officer)
	if err != nil {
		return err
	}
	form := &formView{moveView: moveView{Case: now.Number, Seq: now.Seq, Event: v.r.PostFormValue("do"), For: v.r.PostFormValue("for"), From: v.r.PostFormValue("from")}}
	if err := v.fill(form, &now, v.r.PostForm); err != nil {
		return err
	}
	notice := &noticeView{Words: v.because(said, form), Fault: true, Number: watch.Number(c.Number), Address: caseAddress(c), Who: who, Since: said.Since}
	status := http.StatusUnprocessableEntity
	if len(said.Since) > 0 {
		status, notice.Fault = http.StatusConflict, false
		notice.Words = v.say("Hồ sơ đã thay đổi trong lúc đó, nên chưa ghi gì:", "The case changed meanwhile, so nothing was recorded:")
	}
	if form.From == "desk" {
		return v.showDesk(status, notice, form)
	}
	return v.writeCase(status, &now, notice, form)
}

// describeRefusal puts a refusal into the user's language.
func (v *visit) describeRefusal(r *engine.RefusedError) *view.RefusalDetail {
	return new(view.ShowRefusal(v.ctx(), v.Engine, v.lang, r).Error)
}

// because says why something was refused. What a form lacks is named as the form does.
func (v *visit) because(r *view.RefusalDetail, f *formView) string {
	var lacks []string
	for _, name := range r.Names {
		if i := slices.IndexFunc(f.Fields, func(x fieldView) bool { return strings.HasSuffix("."+x.Name, "."+name) }); i >= 0 {
			lacks = append(lacks, lower(f.Fields[i].Title))
		}
	}
	if r.Code == casefile.CodeNeeds && len(lacks) == len(r.Names) && len(lacks) > 0 {
		return v.say("Cần xem lại: %s.", "To be checked: %s.", strings.Join(lacks, ", "))
	}
	return sentence(r.Reason)
}

// done tells what somebody has just done, as the address says.
func (v *visit) done() (*noticeView, error) {
	q := v.r.URL.Query()
	if n, err := strconv.Atoi(q.Get("recorded")); err == nil {
		return &noticeView{Words: v.say("Đã ghi %d hồ sơ.", "Recorded for %d case(s).", n)}, nil
	}
	seq, err := strconv.ParseInt(q.Get("seq"), 10, 64)
	if err != nil || seq < 1 {
		return nil, nil
	}
	c, err := v.found(q.Get("done"))
	if err != nil || c.Watched != nil {
		return nil, nil //nolint:nilerr // an old address tells nothing
	}
	for e, err := range v.Journal(v.ctx(), c.District, c.ID, seq-1) {
		if err != nil || e.Actor != v.who.Officer {
			return nil, err
		}
		names, err := view.FetchNames(v.ctx(), v.Engine, &c)
		if err != nil {
			return nil, err
		}
		title := names.Labels.Events[e.Event]
		if title.IsZero() {
			title = casefile.BuiltinTitles[e.Event]
		}
		n := &noticeView{Words: v.say("Đã ghi “%s”", "Recorded “%s”", brief(title.In(v.lang))), Number: watch.Number(c.Number), Address: caseAddress(&c)}
		if n.Who, err = v.ApplicantName(v.ctx(), c.District, c.ID, v.who.Officer); err != nil {
			return nil, err
		}
		if to := names.Units[e.Handover.To]; !to.IsZero() {
			n.Words += v.say(", chuyển %s", ", handed to %s", to.In(v.lang))
		}
		n.Words += ":"
		undo := ""
		if c.Seq == seq && offer(&c, engine.TakeBack).Event != "" {
			undo = engine.TakeBack
		} else if e.Event == engine.Claim && c.Holder.Officer == v.who.Officer {
			undo = engine.Release
		}
		if undo != "" {
			n.Undo = &moveView{Case: c.Number, Seq: c.Seq, Event: undo, Title: casefile.BuiltinTitles[undo].In(v.lang), From: "desk"}
		}
		return n, nil
	}
	return nil, nil
}

// newCommand returns a command of the user for a case.
func (v *visit) newCommand(c *engine.Case, event string) engine.Command {
	return engine.Command{District: c.District, Case: c.ID, Event: event, Actor: v.who.Officer, Channel: v.who.Channel}
}

// commandID returns an idempotency key that cannot collide with those of other users.
func (v *visit) commandID(parts ...string) string {
	return v.who.District + "/" + v.who.Officer + "/" + strings.Join(parts, "/")
}

// command reads a form. Empty fields are left out, as the engine wants it.
func (v *visit) command(c *engine.Case) (engine.Command, error) {
	form := v.r.PostForm
	cmd := v.newCommand(c, form.Get("do"))
	cmd.For = form.Get("for")
	cmd.Expect, _ = strconv.ParseInt(form.Get("seq"), 10, 64) // 0 expects nothing
	read(&cmd, form)
	return cmd, v.papers(&cmd)
}

// once gives the command of a form to the engine. Pressed twice, a button does one thing.
// A form that comes again with other content, or after its move was taken back, is a new
// command: as the case has moved on since the form was shown, the engine refuses it and
// tells what happened.
func (v *visit) once(cmd engine.Command) (engine.Answer, error) {
	cmd.ID = v.commandID(cmd.Case, strconv.FormatInt(cmd.Expect, 10), cmd.Event)
	answer, err := v.Do(v.ctx(), cmd)
	if again, err := v.outdated(&answer, err); err != nil || !again {
		return answer, err
	}
	cmd.ID = ""
	return v.Do(v.ctx(), cmd)
}

// outdated reports whether the id of a command stands for another one, or for a move that
// was taken back. Any other error is returned.
func (v *visit) outdated(answer *engine.Answer, err error) (bool, error) {
	var refused *engine.RefusedError
	if errors.Is(err, engine.ErrConflict) && !errors.As(err, &refused) {
		return true, nil
	}
	if err != nil || !answer.Replayed {
		return false, err
	}
	for e, err := range v.Journal(v.ctx(), answer.District, answer.Case, answer.Entry.Seq) {
		if err != nil || e.TakesBack == answer.Entry.Seq {
			return err == nil, err
		}
	}
	return false, nil
}
