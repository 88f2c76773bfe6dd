package webui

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
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// trialPage shows a trial run of an unpublished procedure. The form carries the file and
// all steps so far, and each request replays them from the start in a temporary engine.
type trialPage struct {
	casePage
	Refused []view.Option // the moves that the actor cannot make, which an author wants to see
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

// trialRun replays a trial. The client of its request is the operator of the temporary engine,
// and its user is the current actor.
type trialRun struct {
	*request
	trial   *engine.Engine
	current view.CaseDetail // the case shown; only District and Procedure are set before it is opened
	steps   []string        // the steps applied so far, URL-encoded
}

func (req *request) runTrial() error {
	f, err := req.editedFile()
	if err != nil || req.redirectToGet() {
		return err
	}
	ctx, cancel := context.WithTimeout(req.ctx(), trialTimeout)
	defer cancel()
	trial, err := admin.For(req.client).Trial(ctx, memory.New(memory.Config{Virtual: true}), f)
	if errors.Is(err, engine.ErrInvalid) {
		return req.renderEditor(f, nil) // the editor shows the errors
	}
	if err != nil {
		return err
	}
	t := &trialRun{request: new(*req), trial: trial}
	t.client = trial.Operator().In(req.lang).Within(req.user.District)
	t.r = req.r.WithContext(ctx)
	t.current.District = req.user.District
	t.current.Procedure = strings.TrimSuffix(f.Name, ".yaml")
	p, err := t.advance(req.r.PostForm)
	if err != nil {
		return err
	}
	p.layout = req.newLayout(req.say("Trial run"), "/editor")
	p.editorState = req.newEditorState(f)
	p.Steps = t.steps // only those that could still be replayed
	return req.render(http.StatusOK, "editor_trial.html", p)
}

// advance replays the earlier steps of a form, then applies the new one.
func (t *trialRun) advance(form url.Values) (p trialPage, err error) {
	steps := form["step"]
	if form.Has("back") && len(steps) > 0 {
		steps = steps[:len(steps)-1]
	}
	if len(steps) >= maxTrialSteps {
		return p, badRequest(nil, "the trial run is too long; start again")
	}
	var notice *banner
	for i, s := range steps {
		step, err := url.ParseQuery(s)
		if err != nil {
			return p, badRequest(err, "the submitted form is invalid; start again")
		}
		err = t.applyStep(step)
		if reason, err := t.explainStep(err, nil); err != nil {
			return p, err
		} else if reason != "" {
			notice = &banner{IsError: true, Text: t.say("Step %d is no longer possible: %s", i+1, reason)}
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
	reason, err := t.explainStep(t.applyStep(step), open)
	if reason == "" {
		return nil, nil, err
	}
	return open, &banner{IsError: true, Text: reason}, nil
}

// buildForm returns the form of an event. Checkboxes replace its file uploads.
func (t *trialRun) buildForm(event string, given url.Values) (*moveForm, error) {
	f := &moveForm{moveButton: moveButton{Event: event}}
	if err := t.loadForm(f, t.current.ID, t.current.Procedure, given); err != nil {
		return nil, err
	}
	for i := range f.Fields {
		if x := &f.Fields[i]; x.Input == "file" {
			x.Input, x.Choices = "many", []view.Choice{{Value: "1", Title: t.say("submitted")}}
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
	now, err := t.trial.Now(t.ctx())
	if err != nil {
		return err
	}
	if at, ok := calendar.ParseInstant(step.Get("at"), t.cal.Zone()); ok && at.After(now) {
		if err := t.trial.Advance(t.ctx(), at); err != nil {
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
	o := engine.Opening{Command: engine.Command{Actor: step.Get("actor"), Documents: map[string]string{}}}
	readFields(&o.Command, step)
	for _, name := range slices.Sorted(maps.Keys(step)) { // sorted, because each paper consumes randomness that later ids depend on
		if field, ok := strings.CutPrefix(name, documentPrefix); ok {
			attachment, err := t.client.Upload(t.ctx(), strings.NewReader(name))
			if err != nil {
				return err
			}
			o.Documents[field] = attachment.ID
		}
	}
	if t.current.ID == "" {
		o.Procedure = t.current.Procedure
		opened, err := t.client.OpenCase(t.ctx(), o)
		if err != nil {
			return err
		}
		t.current.Number = opened.Number
		return t.trial.RunOnce(t.ctx())
	}
	if o.Event = event; o.Actor == engine.Program { // the user plays the program, and has the case before them
		current, err := t.client.Case(t.ctx(), t.current.ID)
		if err != nil {
			return err
		}
		o.Base = current.Base
	}
	if _, err := t.client.Do(t.ctx(), t.current.ID, o.Command); err != nil {
		return err
	}
	return t.trial.RunOnce(t.ctx())
}

// selectCase loads a case of the trial as the current one.
func (t *trialRun) selectCase(number string) error {
	if number == "" {
		return nil
	}
	c, err := t.client.Within("").Case(t.ctx(), number) // a child case can be in another district
	if err != nil {
		return err
	}
	t.current = c
	t.now = c.AsOf.At
	t.client = t.client.Within(c.District)
	return nil
}

// explainStep turns the error of a step into a message for the user, or returns the error if
// it is unexpected. f is the submitted form and may be nil.
func (t *trialRun) explainStep(err error, f *moveForm) (string, error) {
	var refused *engine.RefusedError
	switch {
	case errors.As(err, &refused):
		if f == nil {
			f = &moveForm{}
		}
		return t.explainRefusal(&refused.Detail, f), nil
	case errors.Is(t.ctx().Err(), context.DeadlineExceeded):
		return t.say("The trial run takes too long; choose an earlier time."), nil
	case errors.Is(err, engine.ErrInvalid) || errors.Is(err, engine.ErrNotFound):
		return t.explain(err), nil
	}
	return "", err
}

// buildPage returns the page for the current case. It suggests the next actor and time
// unless the user has chosen them.
func (t *trialRun) buildPage(notice *banner, open *moveForm, actor, at string) (p trialPage, err error) {
	district, err := t.client.District(t.ctx())
	if err != nil {
		return p, err
	}
	doc, err := t.client.Procedure(t.ctx(), t.current.Procedure, cmp.Or(t.current.Version, district.Runs(t.current.Procedure).Version))
	if err != nil {
		return p, err
	}
	m := doc.Machine
	if t.current.ID == "" && slices.Equal(m.Open.By, []string{procedure.ByParent}) {
		message := t.say(
			"Only another case can open a case of this kind; try that case's procedure instead.")
		p.Name = m.Title.In(t.lang)
		p.Notice = &banner{Text: message}
		return p, nil
	}
	if t.current.Outcome == nil {
		p.People = t.actors(m, &district)
		guess, canAdvance, err := t.suggestActor(p.People)
		if err != nil {
			return p, err
		}
		if !hasChoice(p.People, actor) {
			actor = guess
		}
		hasOpenChild := slices.ContainsFunc(t.current.Children, func(c view.Child) bool { return c.Outcome == nil })
		p.Idle, t.user.Officer = !canAdvance && !hasOpenChild, actor
	}
	if t.current.ID != "" {
		if err := t.addCase(&p); err != nil {
			return p, err
		}
		p.Form = open
		p.Since = t.cal.Local(t.now).Format(dateTimeLocal)
	} else if p.Form = open; open == nil {
		if p.Form, err = t.buildForm(procedure.OpenEvent, url.Values{}); err != nil {
			return p, err
		}
	}
	p.Name = m.Title.In(t.lang)
	p.Notice = notice
	p.Case = t.current.Number
	p.Actor = actor
	p.At = cmp.Or(at, t.cal.Local(t.suggestTime(p.Idle)).Format(dateTimeLocal))
	return p, nil
}

// addCase adds the current case to the page, with the moves of the current actor.
func (t *trialRun) addCase(p *trialPage) error {
	p.casePage = t.newCasePage(&t.current)
	p.JournalURL = ""
	p.Journal = t.newJournal(&t.current)
	for i := range p.Findings {
		p.Findings[i].Step = nil
	}
	for _, row := range p.Journal.Rows {
		for i := range row.Documents {
			row.Documents[i].URL = "" // the cases of a trial have no addresses
		}
	}
	for i := range p.Documents {
		p.Documents[i].Files = nil
	}
	p.Picture = t.drawPicture(&t.current, "")
	options, err := t.optionsOf(t.user.Officer)
	for i := range options {
		if option := &options[i]; option.Possible {
			m := newMoveButton(&t.current.Case, option)
			m.Primary = len(p.Moves) == 0 && option.Onward
			p.Moves = append(p.Moves, m)
		} else {
			p.Refused = append(p.Refused, *option)
		}
	}
	return err
}

// optionsOf returns what an actor can do to the current case, or how they can open it.
func (t *trialRun) optionsOf(actor string) ([]view.Option, error) {
	doc, err := t.client.Options(t.ctx(), t.current.ID, engine.Opening{Procedure: t.current.Procedure, Command: engine.Command{Actor: actor}})
	return doc.Options, err
}

// suggestTime proposes a time for the next step: within the time limit or, if only time
// can advance the case, just after it.
func (t *trialRun) suggestTime(idle bool) time.Time {
	cal, due := t.cal, deref(t.current.StepDue)
	if t.current.ID == "" {
		return cal.NextOpen(t.now)
	}
	if idle && due.After(t.now) {
		return due.Add(time.Minute)
	}
	at := t.now.Add(time.Minute)
	for _, minutes := range []int64{5, 15, 60} {
		later, _, err := cal.Due(calendar.Limit{N: minutes, Unit: calendar.WorkingMinute}, t.now, nil)
		if err != nil {
			continue
		}
		if due.IsZero() || due.Before(t.now) || later.Before(due) {
			at = later
		}
	}
	return at
}

// actors returns everyone in a district who has a role in the procedure, and the applicant.
func (t *trialRun) actors(m *procedure.Machine, d *view.District) (list []view.Choice) {
	for _, role := range m.Roles {
		for _, id := range d.Runs(m.Name).Roles[role.Name] {
			i := slices.IndexFunc(d.Units, func(u view.Unit) bool { return u.ID == id })
			if i < 0 { // a unit of another district
				continue
			}
			unit := &d.Units[i]
			for _, officer := range slices.Sorted(maps.Keys(unit.Officers)) {
				isListed := hasChoice(list, officer)
				if !isListed && slices.Contains(unit.Officers[officer], role.Name) {
					list = append(list, view.Choice{Value: officer, Title: d.OfficerName(officer) + ", " + unit.Title})
				}
			}
		}
	}
	return append(list, view.Choice{Value: engine.Applicant, Title: t.say("The applicant")})
}

// suggestActor proposes the next actor: the holder if they can advance the case, or else
// the first person who can. canAdvance is false if nobody can.
func (t *trialRun) suggestActor(people []view.Choice) (who string, canAdvance bool, err error) {
	holder := deref(deref(t.current.Holder).Officer)
	for _, c := range append([]view.Choice{{Value: holder}}, people...) {
		if c.Value == "" {
			continue
		}
		options, err := t.optionsOf(c.Value)
		if err != nil {
			return "", false, err
		}
		if slices.ContainsFunc(options, func(n view.Option) bool { return n.Possible && n.Onward }) {
			return c.Value, true, nil
		}
	}
	return cmp.Or(holder, people[0].Value), false, nil
}
