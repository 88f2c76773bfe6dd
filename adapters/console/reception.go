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

// receptionPage opens a case on a single screen, designed for a long queue: the last
// procedure used is preselected, another is found by typing part of its title, and the
// receipt follows immediately.
type receptionPage struct {
	layout
	Notice        *banner
	Procedures    []view.Choice
	Input         string        // what the user typed to find a procedure
	Matches       []view.Choice // the procedures that match Input
	Chosen        view.Choice
	Form          *moveForm
	IssuesReceipt bool // the receipt follows immediately if nothing is missing
	Fee           string
	CommandID     string // makes a double submission open only one case
}

// procedureCookie remembers the last procedure used.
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
	if warning := view.ExpiryWarning(m, req.home.Calendar.DateOf(req.now)); notice == nil && !warning.IsZero() {
		p.Notice = &banner{Text: warning.In(req.lang) + ".", IsError: true}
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

// choose selects a procedure by its name, its title, or a part of the title that is
// unique.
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

// openableProcedures returns the procedures for which the user may open a case.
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
			return slices.ContainsFunc(org.BoundUnits(r.Procedure, role), func(unit string) bool {
				return org.HasRole(req.user.Officer, unit, role)
			})
		}) {
			list = append(list, r)
		}
	}
	return list, nil
}

// newOpening builds the command that opens a case from the fields of a form.
func (req *request) newOpening(name string, form url.Values) engine.Opening {
	o := engine.Opening{
		Procedure: name,
		Command:   engine.Command{District: req.user.District, Actor: req.user.Officer, Channel: req.user.Channel},
	}
	readFields(&o.Command, form)
	return o
}

// receiptEvent returns the move that issues the receipt of a new case. It returns "" if
// the opening itself issues it, or no first move does.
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

// issuesReceipt reports whether a move issues the receipt.
func issuesReceipt(mv *procedure.Move) bool {
	return slices.Contains(mv.Issues, procedure.Receipt) ||
		slices.ContainsFunc(mv.Branches, func(b procedure.Branch) bool { return slices.Contains(b.Issues, procedure.Receipt) })
}

// postReception opens a case and, unless the user chose to check it later, also makes
// the move that issues the receipt. At the counter these are one act, so the case need
// not be claimed first.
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
		if refused == nil { // an old page was reused for another case; the new form gets a fresh id
			return req.renderReception(http.StatusConflict, &banner{IsError: true, Text: req.say(
				"Chưa ghi gì: trang này đã dùng để tiếp nhận một hồ sơ có nội dung khác. Nếu đây là hồ sơ mới, hãy bấm tiếp nhận lần nữa.",
				"Nothing was recorded: this page was already used to receive a different case. If this is a new case, click the button again.")}, form)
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

// issueReceipt makes the move that issues the receipt, and reports whether it succeeded.
// If the move is refused, for example because it needs input, it is left for the case
// page.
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
