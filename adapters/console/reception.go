package console

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// receptionView is a new case on one screen. Eighty people are waiting: the procedure of
// the last one stands open, another is found by some letters of its title, the form is filled
// in from top to bottom, and the receipt follows at once.
type receptionView struct {
	frameView
	Notice     *noticeView
	Procedures []view.Choice
	Typed      string        // letters of a title
	Fitting    []view.Choice // what to choose from
	Chosen     view.Choice
	Form       *formView
	Receipt    bool // it follows at once, if nothing lacks
	Fee        string
	Once       string // the id of what is sent: pressed twice, it opens one case
}

// lastProcedure is the cookie that remembers what was received last.
const lastProcedure = "procedure"

func (v *visit) reception() error { return v.showReception(http.StatusOK, nil, nil) }

func (v *visit) showReception(status int, notice *noticeView, open *formView) error {
	if err := v.authorise(access.CaseOpen, v.who.District); err != nil {
		return err
	}
	p := receptionView{frameView: v.frame(v.say("Tiếp nhận", "Reception"), "/reception"), Notice: notice}
	for _, r := range v.opens {
		p.Procedures = append(p.Procedures, view.Choice{Value: r.Procedure, Title: r.Title.In(v.lang)})
	}
	slices.SortFunc(p.Procedures, func(a, b view.Choice) int { return compareTitles(a.Title, b.Title) })
	p.choose(v.r.FormValue("procedure"))
	if c, err := v.r.Cookie(lastProcedure); err == nil && !v.r.Form.Has("procedure") {
		p.choose(c.Value)
	}
	if p.Chosen.Value == "" {
		return v.show(status, "reception.html", p)
	}
	i := slices.IndexFunc(v.opens, func(r engine.DistrictProcedure) bool { return r.Procedure == p.Chosen.Value })
	m, _, err := v.Procedure(v.ctx(), v.opens[i].Procedure, v.opens[i].Version)
	if err != nil {
		return err
	}
	p.Fee, p.Receipt = m.Fee.In(v.lang), receives(m) != "" || issues(m.Open)
	if p.Once, err = v.NewID(v.ctx()); err != nil {
		return err
	}
	if p.Form = open; open == nil {
		p.Form = &formView{moveView: moveView{Event: procedure.OpenEvent}}
		options, err := view.ShowOptions(v.ctx(), v.Engine, v.lang, v.opening(p.Chosen.Value, nil))
		if err != nil {
			return err
		}
		v.form(p.Form, &options.Options[0], nil)
	}
	return v.show(status, "reception.html", p)
}

// choose takes the name of a procedure, its title, or letters that no other title has.
func (p *receptionView) choose(typed string) {
	letters := i18n.Fold(typed)
	p.Typed, p.Fitting = typed, nil
	for _, c := range p.Procedures {
		if c.Value == typed || i18n.Fold(c.Title) == letters {
			p.Fitting = []view.Choice{c}
			break
		}
		if strings.Contains(i18n.Fold(c.Title), letters) {
			p.Fitting = append(p.Fitting, c)
		}
	}
	if p.Chosen = (view.Choice{}); len(p.Fitting) == 1 && letters != "" {
		p.Chosen = p.Fitting[0]
	}
}

// mayOpen finds the procedures of which somebody may open a case.
func (v *visit) mayOpen() (list []engine.DistrictProcedure, err error) {
	org, err := v.Organisation(v.ctx(), v.who.District)
	if err != nil {
		return nil, err
	}
	for _, r := range v.home.Runs {
		m, _, err := v.Procedure(v.ctx(), r.Procedure, r.Version)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(m.Open.By, func(role string) bool {
			return slices.ContainsFunc(org.BoundUnits(r.Procedure, role), func(unit string) bool { return org.HasRole(v.who.Officer, unit, role) })
		}) {
			list = append(list, r)
		}
	}
	return list, nil
}

// opening is the case that a form opens, given what is filled in.
func (v *visit) opening(name string, form url.Values) engine.Opening {
	o := engine.Opening{Procedure: name, Command: engine.Command{District: v.who.District, Actor: v.who.Officer, Channel: v.who.Channel}}
	read(&o.Command, form)
	return o
}

// receives is the move that issues the receipt of a new case, "" where the opening does so
// itself or nothing does.
func receives(m *procedure.Machine) string {
	if issues(m.Open) {
		return ""
	}
	for _, b := range m.Open.Branches {
		if s := m.State(b.To); s != nil {
			for _, mv := range s.Moves {
				if issues(mv) {
					return mv.Event
				}
			}
		}
	}
	return ""
}

// issues reports whether a move gives out the receipt.
func issues(mv *procedure.Move) bool {
	return slices.Contains(mv.Issues, procedure.Receipt) || slices.ContainsFunc(mv.Branches, func(b procedure.Branch) bool { return slices.Contains(b.Issues, procedure.Receipt) })
}

// receive opens a case and, unless it is to be checked later, receives it: what is one deed
// at the counter is one press here, and nobody has to claim it first.
func (v *visit) receive() error {
	if err := v.authorise(access.CaseOpen, v.who.District); err != nil {
		return err
	}
	if err := v.readForm(); err != nil {
		return err
	}
	name := v.r.PostFormValue("procedure")
	o := v.opening(name, v.r.PostForm)
	o.ID = v.commandID(v.r.PostFormValue("id"))
	if err := v.papers(&o.Command); err != nil {
		return err
	}
	answer, err := v.OpenCase(v.ctx(), o)
	var refused *engine.RefusedError
	if errors.As(err, &refused) || errors.Is(err, engine.ErrConflict) {
		form := &formView{moveView: moveView{Event: procedure.OpenEvent}}
		o.ID = ""
		options, err := view.ShowOptions(v.ctx(), v.Engine, v.lang, o)
		if err != nil {
			return err
		}
		v.form(form, &options.Options[0], v.r.PostForm)
		if refused == nil { // the page of an earlier case, filled in anew; the form has a new id now
			return v.showReception(http.StatusConflict, &noticeView{Fault: true, Words: v.say(
				"Chưa ghi gì: trang này đã dùng để tiếp nhận một hồ sơ có nội dung khác. Nếu đây là hồ sơ mới, hãy bấm tiếp nhận lần nữa.",
				"Nothing was recorded: this page was used to receive a case with other content. If this is a new case, press the button again.")}, form)
		}
		said := v.describeRefusal(refused)
		return v.showReception(http.StatusUnprocessableEntity, &noticeView{Words: v.because(said, form), Fault: true}, form)
	}
	if err != nil {
		return err
	}
	setCookie(v.w, lastProcedure, name, "/reception", aboutTwelveDays)
	c, err := v.Case(v.ctx(), answer.District, answer.Case)
	if err != nil {
		return err
	}
	received := slices.Contains(answer.Entry.Issued, procedure.Receipt)
	if !received && v.r.PostFormValue("later") == "" {
		if received, err = v.accept(&c); err != nil {
			return err
		}
	}
	to := caseAddress(&c)
	if received {
		to += "/receipt"
	}
	return v.redirect(to)
}

// accept makes the move that issues the receipt. Where it needs more than a press, the
// case is left for its own page.
func (v *visit) accept(c *engine.Case) (bool, error) {
	m, _, err := v.Procedure(v.ctx(), c.Procedure, c.Version)
	if err != nil {
		return false, err
	}
	event := receives(m)
	if event == "" {
		return false, nil
	}
	cmd := v.newCommand(c, event)
	cmd.ID = v.commandID(c.ID, event)
	_, err = v.Do(v.ctx(), cmd)
	if refused, ok := errors.AsType[*engine.RefusedError](err); ok && refused.Refusal.Code != casefile.CodeClosed {
		return false, nil
	}
	return err == nil, err
}
