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

// walkView is a trial run: a case of a file that nobody runs yet. The page and its address
// have the file and every step so far, and each request decides them again from the start.
type walkView struct {
	caseView
	sheetView
	Case      string        // the number of the case in view
	People    []view.Choice // who can act, nobody once it has ended
	Actor     string
	Idle      bool   // none of them can lead it on now, only time
	At, Since string // when the next step is made, and the last was
}

// How long a trial run may get.
const (
	mostSteps   = 200
	longestWalk = 5 * time.Second
)

// inForms is how a browser writes an instant.
const inForms = "2006-01-02T15:04"

// run is a trial run under way, seen by whoever acts in it.
type run struct {
	*visit
	c     engine.Case // the one in view; before it is opened, only what it will be
	steps []string
}

func (v *visit) walk() error {
	f, err := v.file()
	if err == nil {
		err = v.authorise(access.DistrictShow, v.who.District)
	}
	if err != nil || v.addressed() {
		return err
	}
	ctx, end := context.WithTimeout(v.ctx(), longestWalk)
	defer end()
	trial, err := v.Trial(ctx, memory.New(memory.Config{Virtual: true}), v.who.District, f)
	if errors.Is(err, engine.ErrInvalid) {
		return v.edit(f, nil) // the linter says why
	}
	if err != nil {
		return err
	}
	t := &run{visit: new(*v)}
	t.Engine, t.r, t.trial = trial, v.r.WithContext(ctx), true
	t.c.District, t.c.Procedure = v.who.District, strings.TrimSuffix(f.Name, ".yaml")
	p, err := t.goOn(v.r.PostForm)
	if err != nil {
		return err
	}
	p.frameView, p.sheetView = v.frame(v.say("Chạy thử", "Trial run"), "/editor/walk"), v.sheet(f)
	p.Steps = t.steps // those that are still possible
	v.alone(&p.frameView)
	return v.show(http.StatusOK, "walk.html", p)
}

// goOn makes the steps of a page again, then the one that was asked for.
func (t *run) goOn(form url.Values) (p walkView, err error) {
	steps := form["step"]
	if form.Has("back") && len(steps) > 0 {
		steps = steps[:len(steps)-1]
	}
	if len(steps) >= mostSteps {
		return p, badRequest(nil, "lần chạy thử đã quá dài; hãy bắt đầu lại", "the trial run is too long; begin anew")
	}
	var notice *noticeView
	for i, s := range steps {
		step, err := url.ParseQuery(s)
		if err != nil {
			return p, badRequest(err, "trang gửi lên không đúng; hãy bắt đầu lại", "what the page sent is damaged; begin anew")
		}
		err = t.take(step)
		if said, err := t.refusal(err, nil); err != nil {
			return p, err
		} else if said != "" {
			notice = &noticeView{Fault: true, Words: t.say("Bước %d không còn làm được: %s", "Step %d is no longer possible: %s", i+1, said)}
			break
		}
	}
	if number := cmp.Or(form.Get("see"), form.Get("case")); number != "" && notice == nil {
		if err := t.look(number); err != nil && !errors.Is(err, engine.ErrNotFound) { // its opening was taken back
			return p, err
		}
	}
	stood, open := len(t.steps), (*formView)(nil)
	if notice == nil && !form.Has("back") && !form.Has("see") {
		if open, notice, err = t.press(form); err != nil {
			return p, err
		}
	}
	if len(t.steps) > stood || form.Has("back") || form.Has("see") {
		form = nil // who acts now, and when, is another question
	}
	return t.page(notice, open, form.Get("actor"), form.Get("at"))
}

// press makes the step that a form asks for, or opens the form that it needs first.
func (t *run) press(form url.Values) (open *formView, notice *noticeView, err error) {
	step := url.Values{}
	event := form.Get("do")
	if event == "" && !form.Has("wait") {
		if event = cmp.Or(form.Get("sure"), form.Get("open")); event == "" {
			return nil, nil, nil
		}
		step = filled(form)
	}
	for name, value := range map[string]string{"do": event, "actor": form.Get("actor"), "at": form.Get("at"), "case": t.c.Number} {
		step.Set(name, value)
	}
	if event != "" {
		t.who.Officer = form.Get("actor")
		if open, err = t.ask(event, step); err != nil {
			return nil, nil, err
		}
		if !form.Has("sure") && len(open.Fields) > 0 {
			return open, nil, nil
		}
	}
	said, err := t.refusal(t.take(step), open)
	if said == "" {
		return nil, nil, err
	}
	return open, &noticeView{Fault: true, Words: said}, nil
}

// ask is the form of an event, given what is filled in. Papers are only ticked off.
func (t *run) ask(event string, given url.Values) (*formView, error) {
	f := &formView{moveView: moveView{Event: event}}
	if err := t.fill(f, &t.c, given); err != nil {
		return nil, err
	}
	for i := range f.Fields {
		if x := &f.Fields[i]; x.Input == "file" {
			x.Input, x.Choices = "many", []view.Choice{{Value: "1", Title: t.say("có nộp", "handed in")}}
			if !x.Optional && len(filled(given)) == 0 {
				x.Given = []string{"1"}
			}
		}
	}
	return f, nil
}

// take makes a step: it lets the time pass until then, and does what was done.
func (t *run) take(step url.Values) error {
	if number := step.Get("case"); number != t.c.Number {
		if err := t.look(number); err != nil {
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
		if err := t.put(event, step); err != nil {
			return err
		}
	}
	t.steps = append(t.steps, step.Encode())
	return t.look(t.c.Number)
}

// put gives the command of a step to the engine, and lets happen what follows at once.
func (t *run) put(event string, step url.Values) error {
	o := engine.Opening{Command: engine.Command{District: t.c.District, Case: t.c.ID, Actor: step.Get("actor"), Documents: map[string]string{}}}
	read(&o.Command, step)
	for _, name := range slices.Sorted(maps.Keys(step)) { // in one order, as each paper draws on what ids are made of
		if field, ok := strings.CutPrefix(name, inDocument); ok {
			paper, err := t.Receive(t.ctx(), strings.NewReader(name))
			if err != nil {
				return err
			}
			o.Documents[field] = paper.ID
		}
	}
	if t.c.ID == "" {
		o.Procedure = t.c.Procedure
		a, err := t.OpenCase(t.ctx(), o)
		if err != nil {
			return err
		}
		t.c.Number = a.Number
		return t.Settle(t.ctx())
	}
	o.Event = event
	if _, err := t.Do(t.ctx(), o.Command); err != nil {
		return err
	}
	return t.Settle(t.ctx())
}

// look takes a case of the trial in view, as it stands now.
func (t *run) look(number string) error {
	if number == "" {
		return nil
	}
	district, id, err := t.ResolveNumber(t.ctx(), "", number)
	if err != nil {
		return err
	}
	if t.c, err = t.Case(t.ctx(), district, id); err != nil {
		return err
	}
	t.now, err = t.Now(t.ctx())
	return err
}

// refusal tells why a step cannot be made, "" if it was. f is the form that was sent. What
// is no refusal is returned.
func (t *run) refusal(err error, f *formView) (string, error) {
	var refused *engine.RefusedError
	var said *engine.Error
	switch {
	case errors.As(err, &refused):
		why := t.describeRefusal(refused)
		if f == nil {
			f = &formView{}
		}
		return t.because(why, f), nil
	case errors.Is(t.ctx().Err(), context.DeadlineExceeded):
		return t.say("Lần chạy thử kéo dài quá lâu; hãy chọn lúc gần hơn.", "The trial run takes too long; choose an earlier time."), nil
	case errors.As(err, &said) && (errors.Is(err, engine.ErrInvalid) || errors.Is(err, engine.ErrNotFound)):
		return sentence(said.Message.In(t.lang)), nil
	}
	return "", err
}

// page shows where the trial stands, and what can be done next: by whom and when is
// guessed, unless somebody chose.
func (t *run) page(notice *noticeView, open *formView, actor, at string) (p walkView, err error) {
	org, err := t.Organisation(t.ctx(), t.c.District)
	if err != nil {
		return p, err
	}
	m, _, err := t.Procedure(t.ctx(), t.c.Procedure, cmp.Or(t.c.Version, org.Version(t.c.Procedure)))
	if err != nil {
		return p, err
	}
	if t.c.ID == "" && slices.Equal(m.Open.By, []string{procedure.ByParent}) {
		words := t.say("Chỉ hồ sơ khác mới mở được hồ sơ loại này: hãy chạy thử thủ tục của hồ sơ ấy.", "Only another case opens one of these: try the procedure of that one.")
		p.Name, p.Notice = m.Title.In(t.lang), &noticeView{Words: words}
		return p, nil
	}
	if t.c.Outcome == "" {
		if p.People, err = t.people(m, org); err != nil {
			return p, err
		}
		guess, leads, err := t.next(p.People)
		if err != nil {
			return p, err
		}
		if !slices.ContainsFunc(p.People, func(c view.Choice) bool { return c.Value == actor }) {
			actor = guess
		}
		p.Idle, t.who.Officer = !leads && !slices.ContainsFunc(t.c.Children, func(c casefile.Child) bool { return c.Open() }), actor
	}
	if t.c.ID != "" {
		if p.caseView, err = t.tell(&t.c); err != nil {
			return p, err
		}
		if err = t.options(&p.caseView, &t.c, open); err != nil {
			return p, err
		}
		p.Since = t.home.Calendar.Local(t.now).Format(inForms)
	} else if p.Form = open; open == nil {
		if p.Form, err = t.ask(procedure.OpenEvent, url.Values{}); err != nil {
			return p, err
		}
	}
	p.Name, p.Notice, p.Case, p.Actor = m.Title.In(t.lang), notice, t.c.Number, actor
	p.At = cmp.Or(at, t.home.Calendar.Local(t.soon(p.Idle)).Format(inForms))
	return p, nil
}

// soon guesses when the next step is made: within its limit or, where only time leads on,
// right after.
func (t *run) soon(idle bool) time.Time {
	cal, due := t.home.Calendar, t.c.Due
	if t.c.ID == "" {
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

// people are those who can act in the case in view.
func (t *run) people(m *procedure.Machine, org *organisation.View) (list []view.Choice, err error) {
	names, err := t.Names(t.ctx(), t.c.District)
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

// next guesses who acts next: whoever has the case or, if they cannot lead it on, the first
// who can. leads is false if nobody can.
func (t *run) next(people []view.Choice) (who string, leads bool, err error) {
	has := t.c.Holder.Officer
	for _, c := range append([]view.Choice{{Value: has}}, people...) {
		if c.Value == "" {
			continue
		}
		options, err := t.Options(t.ctx(), engine.Opening{Procedure: t.c.Procedure, Command: engine.Command{District: t.c.District, Case: t.c.ID, Actor: c.Value}})
		if err != nil {
			return "", false, err
		}
		if slices.ContainsFunc(options, func(n engine.Option) bool { return n.Refusal == nil && n.Onward }) {
			return c.Value, true, nil
		}
	}
	return cmp.Or(has, people[0].Value), false, nil
}
