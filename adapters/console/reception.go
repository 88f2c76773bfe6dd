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

// receptionPage is a new case on one screen. Eighty people are waiting: the procedure of
// the last one stands open, another is found by some letters of its title, the form is filled
// in from top to bottom, and the receipt follows at once.
type receptionPage struct {
	layout
	Notice        *banner
	Procedures    []view.Choice
	Input         string        // letters of a title
	Matches       []view.Choice // what to choose from
	Chosen        view.Choice
	Form          *moveForm
	IssuesReceipt bool // it follows at once, if nothing lacks
	Fee           string
	CommandID     string // the id of what is sent: pressed twice, it opens one case
}

// procedureCookie is the cookie that remembers what was received last.
const procedureCookie = "procedure"

func (req *request) showReception() error { return req.renderReception(http.StatusOK, nil, nil) }

func (req *request) renderReception(status int, notice *banner, open *moveForm) error {
	if err := req.authorise(access.CaseOpen, req.user.District); err != nil {
		return err
	}
	p := receptionPage{layout: req.newLayout(req.say("Tiếp nhận", "Reception"), "/reception"), Notice: notice}
	for _, r := range req.openable {
		p.Procedures = append(p.Procedures, view.Choice{Value: r.Procedure, Title: r.Title.In(req.lang)})
	}
	slices.SortFunc(p.Procedures, func(a, b view.Choice) int { return compareTitles(a.Title, b.Title) })
	p.choose(req.r.FormValue("procedure"))
	if c, err := req.r.Cookie(procedureCookie); err == nil && !req.r.Form.Has("procedure") {
		p.choose(c.Value)
	}
	if p.Chosen.Value == "" {
		return req.render(status, "reception.html", p)
	}
	i := slices.IndexFunc(req.openable, func(r engine.DistrictProcedure) bool { return r.Procedure == p.Chosen.Value })
	m, _, err := req.Procedure(req.ctx(), req.openable[i].Procedure, req.openable[i].Version)
	if err != nil {
		return err
	}
	p.Fee, p.IssuesReceipt = m.Fee.In(req.lang), receiptEvent(m) != "" || issuesReceipt(m.Open)
	if p.CommandID, err = req.NewID(req.ctx()); err != nil {
		return err
	}
	if p.Form = open; open == nil {
		p.Form = &moveForm{moveButton: moveButton{Event: procedure.OpenEvent}}
		options, err := view.ShowOptions(req.ctx(), req.Engine, req.lang, req.newOpening(p.Chosen.Value, nil))
		if err != nil {
			return err
		}
		req.addFields(p.Form, &options.Options[0], nil)
	}
	return req.render(status, "reception.html", p)
}

// choose takes the name of a procedure, its title, or letters that no other title has.
func (p *receptionPage) choose(input string) {
	folded := i18n.Fold(input)
	p.Input, p.Matches = input, nil
	for _, c := range p.Procedures {
		if c.Value == input || i18n.Fold(c.Title) == folded {
			p.Matches = []view.Choice{c}
			break
		}
		if strings.Contains(i18n.Fold(c.Title), folded) {
			p.Matches = append(p.Matches, c)
		}
	}
	if p.Chosen = (view.Choice{}); len(p.Matches) == 1 && folded != "" {
		p.Chosen = p.Matches[0]
	}
}

// openableProcedures finds the procedures of which somebody may open a case.
func (req *request) openableProcedures() (list []engine.DistrictProcedure, err error) {
	org, err := req.Organisation(req.ctx(), req.user.District)
	if err != nil {
		return nil, err
	}
	for _, r := range req.home.Runs {
		m, _, err := req.Procedure(req.ctx(), r.Procedure, r.Version)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(m.Open.By, func(role string) bool {
			return slices.ContainsFunc(org.BoundUnits(r.Procedure, role), func(unit string) bool { return org.HasRole(req.user.Officer, unit, role) })
		}) {
			list = append(list, r)
		}
	}
	return list, nil
}

// newOpening is the case that a form opens, given what is filled in.
func (req *request) newOpening(name string, form url.Values) engine.Opening {
	o := engine.Opening{Procedure: name, Command: engine.Command{District: req.user.District, Actor: req.user.Officer, Channel: req.user.Channel}}
	readFields(&o.Command, form)
	return o
}

// receiptEvent is the move that issues the receipt of a new case, "" where the opening does so
// itself or nothing does.
func receiptEvent(m *procedure.Machine) string {
	if issuesReceipt(m.Open) {
		return ""
	}
	for _, b := range m.Open.Branches {
		if s := m.State(b.To); s != nil {
			for _, mv := range s.Moves {
				if issuesReceipt(mv) {
					return mv.Event
				}
			}
		}
	}
	return ""
}

// issuesReceipt reports whether a move gives out the receipt.
func issuesReceipt(mv *procedure.Move) bool {
	return slices.Contains(mv.Issues, procedure.Receipt) || slices.ContainsFunc(mv.Branches, func(b procedure.Branch) bool { return slices.Contains(b.Issues, procedure.Receipt) })
}

// postReception opens a case and, unless it is to be checked later, receives it: what is one deed
// at the counter is one press here, and nobody has to claim it first.
func (req *request) postReception() error {
	if err := req.authorise(access.CaseOpen, req.user.District); err != nil {
		return err
	}
	if err := req.parseForm(); err != nil {
		return err
	}
	name := req.r.PostFormValue("procedure")
	o := req.newOpening(name, req.r.PostForm)
	o.ID = req.commandID(req.r.PostFormValue("id"))
	if err := req.receivePapers(&o.Command); err != nil {
		return err
	}
	answer, err := req.OpenCase(req.ctx(), o)
	var refused *engine.RefusedError
	if errors.As(err, &refused) || errors.Is(err, engine.ErrConflict) {
		form := &moveForm{moveButton: moveButton{Event: procedure.OpenEvent}}
		o.ID = ""
		options, err := view.ShowOptions(req.ctx(), req.Engine, req.lang, o)
		if err != nil {
			return err
		}
		req.addFields(form, &options.Options[0], req.r.PostForm)
		if refused == nil { // the page of an earlier case, filled in anew; the form has a new id now
			return req.renderReception(http.StatusConflict, &banner{IsError: true, Text: req.say(
				"Chưa ghi gì: trang này đã dùng để tiếp nhận một hồ sơ có nội dung khác. Nếu đây là hồ sơ mới, hãy bấm tiếp nhận lần nữa.",
				"Nothing was recorded: this page was used to receive a case with other content. If this is a new case, press the button again.")}, form)
		}
		refusal := req.describeRefusal(refused)
		return req.renderReception(http.StatusUnprocessableEntity, &banner{Text: req.explainRefusal(refusal, form), IsError: true}, form)
	}
	if err != nil {
		return err
	}
	setCookie(req.w, procedureCookie, name, "/reception", aboutTwelveDays)
	c, err := req.Case(req.ctx(), answer.District, answer.Case)
	if err != nil {
		return err
	}
	received := slices.Contains(answer.Entry.Issued, procedure.Receipt)
	if !received && req.r.PostFormValue("later") == "" {
		if received, err = req.issueReceipt(&c); err != nil {
			return err
		}
	}
	to := caseURL(&c)
	if received {
		to += "/receipt"
	}
	return req.redirect(to)
}

// issueReceipt makes the move that issues the receipt. Where it needs more than a press, the
// case is left for its own page.
func (req *request) issueReceipt(c *engine.Case) (bool, error) {
	m, _, err := req.Procedure(req.ctx(), c.Procedure, c.Version)
	if err != nil {
		return false, err
	}
	event := receiptEvent(m)
	if event == "" {
		return false, nil
	}
	cmd := req.newCommand(c, event)
	cmd.ID = req.commandID(c.ID, event)
	_, err = req.Do(req.ctx(), cmd)
	if refused, ok := errors.AsType[*engine.RefusedError](err); ok && refused.Refusal.Code != casefile.CodeClosed {
		return false, nil
	}
	return err == nil, err
}
