package console

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// trialPage shows a trial run of an unpublished procedure. The form carries the file and
// all steps so far, and each request replays them from the start in a temporary engine.
type trialPage struct {
	casePage
	editorState
	Case      string        // the number of the case shown
	People    []view.Choice // who can act; empty once the case has ended
	Actor     string
	Idle      bool   // nobody can advance the case; only time can
	At, Since string // the time of the next step, and of the last
}

// Limits of a trial run.
const (
	maxTrialSteps = 200
	trialTimeout  = 5 * time.Second
)

// dateTimeLocal is the layout of an HTML datetime-local input.
const dateTimeLocal = "2006-01-02T15:04"

// trialRun replays a trial. Its request uses the temporary engine, and its user is the
// current actor.
type trialRun struct {
	*request
	current engine.Case // the case shown; only District and Procedure are set before it is opened
	steps   []string    // the steps applied so far, URL-encoded
}

func (req *request) runTrial() error {
	f, err := req.editedFile()
	if err == nil {
		err = req.authorise(access.DistrictShow, req.user.District)
	}
	if err != nil || req.redirectToGet() {
		return err
	}
	ctx, cancel := context.WithTimeout(req.ctx(), trialTimeout)
	defer cancel()
	trial, err := req.Trial(ctx, memory.New(memory.Config{Virtual: true}), req.user.District, f)
	if errors.Is(err, engine.ErrInvalid) {
		return req.renderEditor(f, nil) // the editor shows the errors
	}
	if err != nil {
		return err
	}
	t := &trialRun{request: new(*req)}
	t.Engine, t.r, t.isTrial = trial, req.r.WithContext(ctx), true
	t.current.District, t.current.Procedure = req.user.District, strings.TrimSuffix(f.Name, ".yaml")
	p, err := t.advance(req.r.PostForm)
	if err != nil {
		return err
	}
	p.layout, p.editorState = req.newLayout(req.say("Chạy thử", "Trial run"), "/editor/walk"), req.newEditorState(f)
	p.Steps = t.steps // only those that could still be replayed
	req.dropSelfLinks(&p.layout)
	return req.render(http.StatusOK, "editor_trial.html", p)
}

// advance replays the earlier steps of a form, then applies the new one.
func (t *trialRun) advance(form url.Values) (p trialPage, err error) {
	steps := form["step"]
	if form.Has("back") && len(steps) > 0 {
		steps = steps[:len(steps)-1]
	}
	if len(steps) >= maxTrialSteps {
		return p, badRequest(nil, "lần chạy thử đã quá dài; hãy bắt đầu lại", "the trial run is too long; start again")
	}
	var notice *banner
	for i, s := range steps {
		step, err := url.ParseQuery(s)
		if err != nil {
			return p, badRequest(err, "trang gửi lên không đúng; hãy bắt đầu lại", "the submitted form is invalid; start again")
		}
		err = t.applyStep(step)
		if reason, err := t.explain(err, nil); err != nil {
			return p, err
		} else if reason != "" {
			notice = &banner{IsError: true, Text: t.say("Bước %d không còn làm được: %s", "Step %d is no longer possible: %s", i+1, reason)}
			break
		}
	}
	if number := cmp.Or(form.Get("see"), form.Get("case")); number != "" && notice == nil {
		if err := t.selectCase(number); err != nil && !errors.Is(err, engine.ErrNotFound) { // not found: the opening was undone
			return p, err
		}
	}
	replayed, open := len(t.steps), (*moveForm)(nil)
	if notice == nil && !form.Has("back") && !form.Has("see") {
		if open, notice, err = t.submit(form); err != nil {
			return p, err
		}
	}
	if len(t.steps) > replayed || form.Has("back") || form.Has("see") {
		form = nil // suggest a new actor and time
	}
	return t.buildPage(notice, open, form.Get("actor"), form.Get("at"))
}

// submit applies the new step of a form. If the move needs input first, it returns the
// form to open instead.
func (t *trialRun) submit(form url.Values) (open *moveForm, notice *banner, err error) {
	step := url.Values{}
	event := form.Get("do")
	if event == "" && !form.Has("wait") {
		if event = cmp.Or(form.Get("sure"), form.Get("open")); event == "" {
			return nil, nil, nil
		}
		step = commandFields(form)
	}
	for name, value := range map[string]string{"do": event, "actor": form.Get("actor"), "at": form.Get("at"), "case": t.current.Number} {
		step.Set(name, value)
	}
	if event != "" {
		t.user.Officer = form.Get("actor")
		if open, err = t.buildForm(event, step); err != nil {
			return nil, nil, err
		}
		if !form.Has("sure") && len(open.Fields) > 0 {
			return open, nil, nil
		}
	}
	reason, err := t.explain(t.applyStep(step), open)
	if reason == "" {
		return nil, nil, err
	}
	return open, &banner{IsError: true, Text: reason}, nil
}

// buildForm returns the form of an event. Checkboxes replace its file uploads.
func (t *trialRun) buildForm(event string, given url.Values) (*moveForm, error) {
	f := &moveForm{moveButton: moveButton{Event: event}}
	if err := t.loadForm(f, &t.current, given); err != nil {
		return nil, err
	}
	for i := range f.Fields {
		if x := &f.Fields[i]; x.Input == "file" {
			x.Input, x.Choices = "many", []view.Choice{{Value: "1", Title: t.say("có nộp", "submitted")}}
			if !x.Optional && len(commandFields(given)) == 0 {
				x.Given = []string{"1"}
			}
		}
	}
	return f, nil
}

// applyStep advances the clock to the time of a step and executes its move, if it has
// one.
func (t *trialRun) applyStep(step url.Values) error {
	if number := step.Get("case"); number != t.current.Number {
		if err := t.selectCase(number); err != nil {
			return err
		}
	}
	now, err := t.Now(t.ctx())
	if err != nil {
		return err
	}
	if at, ok := calendar.ParseInstant(step.Get("at"), t.home.Calendar.Offset()); ok && at.After(now) {
		if err := t.Advance(t.ctx(), at); err != nil {
			return err
		}
	}
	if event := step.Get("do"); event != "" {
		if err := t.execute(event, step); err != nil {
			return err
		}
	}
	t.steps = append(t.steps, step.Encode())
	return t.selectCase(t.current.Number)
}

// execute runs the command of a step, and then the work it triggers, such as opening
// child cases.
func (t *trialRun) execute(event string, step url.Values) error {
	o := engine.Opening{Command: engine.Command{
		District: t.current.District, Case: t.current.ID, Actor: step.Get("actor"), Documents: map[string]string{},
	}}
	readFields(&o.Command, step)
	for _, name := range slices.Sorted(maps.Keys(step)) { // sorted, because each paper consumes randomness that later ids depend on
		if field, ok := strings.CutPrefix(name, documentPrefix); ok {
			paper, err := t.Receive(t.ctx(), strings.NewReader(name))
			if err != nil {
				return err
			}
			o.Documents[field] = paper.ID
		}
	}
	if t.current.ID == "" {
		o.Procedure = t.current.Procedure
		a, err := t.OpenCase(t.ctx(), o)
		if err != nil {
			return err
		}
		t.current.Number = a.Number
		return t.Settle(t.ctx())
	}
	o.Event = event
	if _, err := t.Do(t.ctx(), o.Command); err != nil {
		return err
	}
	return t.Settle(t.ctx())
}

// selectCase loads a case of the trial as the current one.
func (t *trialRun) selectCase(number string) error {
	if number == "" {
		return nil
	}
	district, id, err := t.ResolveNumber(t.ctx(), "", number)
	if err != nil {
		return err
	}
	if t.current, err = t.Case(t.ctx(), district, id); err != nil {
		return err
	}
	t.now, err = t.Now(t.ctx())
	return err
}

// explain turns the error of a step into a message for the user, or returns the error if
// it is unexpected. f is the submitted form and may be nil.
func (t *trialRun) explain(err error, f *moveForm) (string, error) {
	var refused *engine.RefusedError
	var e *engine.Error
	switch {
	case errors.As(err, &refused):
		refusal := t.describeRefusal(refused)
		if f == nil {
			f = &moveForm{}
		}
		return t.explainRefusal(refusal, f), nil
	case errors.Is(t.ctx().Err(), context.DeadlineExceeded):
		return t.say("Lần chạy thử kéo dài quá lâu; hãy chọn lúc gần hơn.", "The trial run takes too long; choose an earlier time."), nil
	case errors.As(err, &e) && (errors.Is(err, engine.ErrInvalid) || errors.Is(err, engine.ErrNotFound)):
		return sentence(e.Message.In(t.lang)), nil
	}
	return "", err
}

// buildPage returns the page for the current case. It suggests the next actor and time
// unless the user has chosen them.
func (t *trialRun) buildPage(notice *banner, open *moveForm, actor, at string) (p trialPage, err error) {
	org, err := t.Organisation(t.ctx(), t.current.District)
	if err != nil {
		return p, err
	}
	m, _, err := t.Procedure(t.ctx(), t.current.Procedure, cmp.Or(t.current.Version, org.Version(t.current.Procedure)))
	if err != nil {
		return p, err
	}
	if t.current.ID == "" && slices.Equal(m.Open.By, []string{procedure.ByParent}) {
		message := t.say(
			"Chỉ hồ sơ khác mới mở được hồ sơ loại này: hãy chạy thử thủ tục của hồ sơ ấy.",
			"Only another case can open a case of this kind; try that case's procedure instead.")
		p.Name, p.Notice = m.Title.In(t.lang), &banner{Text: message}
		return p, nil
	}
	if t.current.Outcome == "" {
		if p.People, err = t.actors(m, org); err != nil {
			return p, err
		}
		guess, canAdvance, err := t.suggestActor(p.People)
		if err != nil {
			return p, err
		}
		if !slices.ContainsFunc(p.People, func(c view.Choice) bool { return c.Value == actor }) {
			actor = guess
		}
		hasOpenChild := slices.ContainsFunc(t.current.Children, func(c casefile.Child) bool { return c.Open() })
		p.Idle, t.user.Officer = !canAdvance && !hasOpenChild, actor
	}
	if t.current.ID != "" {
		if p.casePage, err = t.buildCasePage(&t.current); err != nil {
			return p, err
		}
		if err = t.addMoves(&p.casePage, &t.current, open); err != nil {
			return p, err
		}
		p.Since = t.home.Calendar.Local(t.now).Format(dateTimeLocal)
	} else if p.Form = open; open == nil {
		if p.Form, err = t.buildForm(procedure.OpenEvent, url.Values{}); err != nil {
			return p, err
		}
	}
	p.Name, p.Notice, p.Case, p.Actor = m.Title.In(t.lang), notice, t.current.Number, actor
	p.At = cmp.Or(at, t.home.Calendar.Local(t.suggestTime(p.Idle)).Format(dateTimeLocal))
	return p, nil
}

// suggestTime proposes a time for the next step: within the time limit or, if only time
// can advance the case, just after it.
func (t *trialRun) suggestTime(idle bool) time.Time {
	cal, due := t.home.Calendar, t.current.Due
	if t.current.ID == "" {
		return cal.NextOpen(t.now)
	}
	if idle && due.After(t.now) {
		return due.Add(time.Minute)
	}
	at := t.now.Add(time.Minute)
	for _, minutes := range []int64{5, 15, 60} {
		later, _, err := cal.Due(calendar.Limit{N: minutes, Unit: calendar.WorkingMinute}, t.now, nil)
		if err == nil && (due.IsZero() || due.Before(t.now) || later.Before(due)) {
			at = later
		}
	}
	return at
}

// actors returns everyone who has a role in the procedure, and the applicant.
func (t *trialRun) actors(m *procedure.Machine, org *organisation.View) (list []view.Choice, err error) {
	names, err := t.Names(t.ctx(), t.current.District)
	if err != nil {
		return nil, err
	}
	for _, r := range m.Roles {
		for _, unit := range org.BoundUnits(m.Name, r.Name) {
			for _, officer := range org.OfficersInRole(unit, r.Name) {
				if !slices.ContainsFunc(list, func(c view.Choice) bool { return c.Value == officer }) {
					list = append(list, view.Choice{Value: officer, Title: names.Officer(officer) + ", " + org.Unit(unit).Title.In(t.lang)})
				}
			}
		}
	}
	return append(list, view.Choice{Value: engine.Applicant, Title: t.say("Người nộp", "The applicant")}), nil
}

// suggestActor proposes the next actor: the holder if they can advance the case, or else
// the first person who can. canAdvance is false if nobody can.
func (t *trialRun) suggestActor(people []view.Choice) (who string, canAdvance bool, err error) {
	holder := t.current.Holder.Officer
	for _, c := range append([]view.Choice{{Value: holder}}, people...) {
		if c.Value == "" {
			continue
		}
		options, err := t.Options(t.ctx(), engine.Opening{
			Procedure: t.current.Procedure,
			Command:   engine.Command{District: t.current.District, Case: t.current.ID, Actor: c.Value},
		})
		if err != nil {
			return "", false, err
		}
		if slices.ContainsFunc(options, func(n engine.Option) bool { return n.Refusal == nil && n.Onward }) {
			return c.Value, true, nil
		}
	}
	return cmp.Or(holder, people[0].Value), false, nil
}
