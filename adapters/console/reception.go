package console

import (
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// receptionPage opens a case on a single screen, designed for a long queue: the last
// procedure used is preselected, another is found by typing part of its title, and the
// receipt follows immediately.
type receptionPage struct {
	layout
	Notice           *banner
	Districts        []view.Choice // the user's own, then the others for which they receive; nil if there are none
	Elsewhere        view.Choice   // the competent district, unless that is the user's own
	Procedures       []view.Choice
	Input            string        // what the user typed to find a procedure
	Matches          []view.Choice // the procedures that match Input
	Chosen           view.Choice
	IsNotInForce     bool // the district does not run the chosen procedure now, so the time of receipt comes first
	Form             *moveForm
	IssuesReceipt    bool // the receipt follows immediately if nothing is missing
	MayCheckLater    bool // the receipt is issued by a move of its own, which may wait
	Fee              string
	Received, Reason string // when the dossier was taken on paper, and why it is entered only now
	HasReason        bool   // the opening asks for a reason itself
	CommandID        string // makes a double submission open only one case
}

// procedureCookie remembers the last procedure used.
const procedureCookie = "procedure"

func (req *request) showReception() error {
	req.receiveFor(req.r.FormValue("district"))
	return req.renderReception(http.StatusOK, nil, nil)
}

// receiveFor makes the rest of the request about the competent district, if the user has chosen another than their own.
func (req *request) receiveFor(district string) {
	if req.isElsewhere(district) {
		req.client = req.client.Within(district)
	}
}

// addDistricts adds the districts among which the user chooses the competent one.
func (req *request) addDistricts(p *receptionPage) error {
	if req.home.Province != "" && req.canReceive() {
		own, err := req.client.Within(req.home.District).Districts(req.ctx())
		if err != nil {
			return err
		}
		p.Districts = own.Districts[0].ReceivesFor
	}
	chosen := req.r.FormValue("district")
	if i := slices.IndexFunc(p.Districts, func(d view.Choice) bool { return d.Value == chosen }); i >= 0 {
		p.Elsewhere = p.Districts[i]
	} else if req.isElsewhere(chosen) {
		return &engine.Error{Kind: engine.ErrDenied, Message: i18n.T("you cannot receive cases for that district")}
	}
	if len(p.Districts) > 0 {
		slices.SortFunc(p.Districts, func(a, b view.Choice) int { return compareTitles(a.Title, b.Title) })
		p.Districts = slices.Insert(p.Districts, 0, view.Choice{Title: req.home.Title})
	}
	return nil
}

// addProcedures adds the procedures that the user can receive or, for another district, those that it runs.
func (req *request) addProcedures(p *receptionPage) error {
	if p.Elsewhere.Value == "" {
		for _, r := range req.home.Procedures {
			if r.MayOpen {
				p.Procedures = append(p.Procedures, view.Choice{Value: r.Procedure, Title: r.Title})
			}
		}
		return nil
	}
	all, err := req.client.Procedures(req.ctx())
	for _, v := range all.Procedures {
		if len(v.Districts) > 0 {
			p.Procedures = append(p.Procedures, view.Choice{Value: v.Procedure, Title: v.Title})
		}
	}
	return err
}

func (req *request) renderReception(status int, notice *banner, open *moveForm) error {
	p := receptionPage{layout: req.newLayout(req.say("Reception"), "/reception"), Notice: notice}
	if err := req.addDistricts(&p); err != nil {
		return err
	}
	if err := req.addProcedures(&p); err != nil {
		return err
	}
	slices.SortFunc(p.Procedures, func(a, b view.Choice) int { return compareTitles(a.Title, b.Title) })
	if p.choose(req.r.FormValue("procedure"), p.Procedures); len(p.Matches) == 0 && p.Input != "" && p.Elsewhere.Value == "" {
		others, err := req.proceduresNotInForce()
		if err != nil {
			return err
		}
		p.choose(p.Input, others)
		p.IsNotInForce = p.Chosen.Value != ""
	}
	if c, err := req.r.Cookie(procedureCookie); err == nil && !req.r.Form.Has("procedure") {
		p.choose(c.Value, p.Procedures)
	}
	if p.Chosen.Value == "" || p.IsNotInForce && open == nil {
		return req.render(status, "reception.html", p)
	}
	var err error
	if p.Form = open; open == nil {
		p.Form, err = req.openingForm(p.Chosen.Value, nil)
		if errors.Is(err, engine.ErrRefused) { // the procedure cannot be received for another district
			_, p.Notice = req.rejection(err)
			p.Form, p.Chosen, p.Matches = nil, view.Choice{}, p.Procedures
			return req.render(status, "reception.html", p)
		}
		if err != nil {
			return err
		}
	}
	doc, err := req.client.Procedure(req.ctx(), p.Chosen.Value, p.Form.version)
	if err != nil {
		return err
	}
	if warning := view.ExpiryWarning(doc.Machine, req.now, req.cal.Zone()); notice == nil && !warning.IsZero() {
		p.Notice = &banner{Text: warning.In(req.lang) + ".", IsError: true}
	}
	p.Fee = deref(doc.Fee).In(req.lang)
	p.IssuesReceipt = doc.ReceiptEvent() != ""
	p.MayCheckLater = p.IssuesReceipt && doc.ReceiptEvent() != casefile.EventOpen
	if p.CommandID, err = req.engine.NewID(req.ctx()); err != nil {
		return err
	}
	req.explainContact(p.Form)
	p.Received = req.r.PostFormValue("received")
	p.Reason = req.r.PostFormValue(valuePrefix + engine.Reason)
	p.HasReason = slices.ContainsFunc(p.Form.Fields, func(f formField) bool { return f.Name == valuePrefix+engine.Reason })
	return req.render(status, "reception.html", p)
}

// proceduresNotInForce returns the published procedures that the user's district does not run now.
func (req *request) proceduresNotInForce() (list []view.Choice, err error) {
	all, err := req.client.Within(req.home.District).Procedures(req.ctx())
	for _, v := range slices.Backward(all.Procedures) {
		if req.home.Runs(v.Procedure).Version == 0 && (len(list) == 0 || list[len(list)-1].Value != v.Procedure) {
			list = append(list, view.Choice{Value: v.Procedure, Title: v.Title})
		}
	}
	return list, err
}

// explainContact says in the form of an opening what the applicant's address is for, if they will be told.
func (req *request) explainContact(form *moveForm) {
	i := slices.IndexFunc(form.Fields, func(f formField) bool { return f.Name == valuePrefix+procedure.Phone })
	switch s, _ := notification.For(req.client).Settings(req.ctx(), ""); { // the form does without
	case i < 0:
	case s.HasGateway:
		form.Fields[i].Hint = req.say("to be told of missing documents, a new date and the result")
	case s.HasMail:
		form.Fields[i].Hint = req.say("with an e-mail address they are told of missing documents, a new date and the result")
	}
}

// openingForm returns the form that opens a case of a procedure, with the values given so far. The time
// of receipt may have chosen another version than the one for which they were typed, so those that the
// form lacks are dropped.
func (req *request) openingForm(name string, given url.Values) (*moveForm, error) {
	form := &moveForm{moveButton: moveButton{Event: procedure.OpenEvent}}
	err := req.loadForm(form, "", name, given)
	kept := maps.Clone(given)
	maps.DeleteFunc(kept, func(key string, _ []string) bool {
		isValue := strings.HasPrefix(key, valuePrefix) || strings.HasPrefix(key, numberPrefix)
		isUnreadable := key == "received" && errors.Is(err, engine.ErrInvalid)
		return isUnreadable || isValue && !slices.ContainsFunc(form.Fields, func(f formField) bool { return f.Name == key })
	})
	if len(kept) < len(given) {
		return req.openingForm(name, kept)
	}
	return form, err
}

// choose selects a procedure by its name, its title, or a part of the title that is
// unique.
func (p *receptionPage) choose(input string, among []view.Choice) {
	folded := i18n.Fold(input)
	p.Input, p.Matches = input, nil
	for _, c := range among {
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

// postReception opens a case and, unless the user chose to check it later, also makes
// the move that issues the receipt. At the counter these are one act, so the case need
// not be claimed first.
func (req *request) postReception() error {
	if err := req.parseForm(); err != nil {
		return err
	}
	form := req.r.PostForm
	req.receiveFor(form.Get("district"))
	o := engine.Opening{Procedure: form.Get("procedure"), Received: form.Get("received"), Command: engine.Command{ID: form.Get("id")}}
	readFields(&o.Command, form)
	readDocuments(&o.Command, form)
	if req.withheld != nil {
		return req.renderRefusedOpening(o.Procedure, req.withheld)
	}
	if form.Has("reload") {
		open, err := req.openingForm(o.Procedure, form)
		if errors.Is(err, engine.ErrNotFound) {
			_, status := web.Classify(err)
			return req.renderReception(status, &banner{IsError: true, Text: req.say(
				"This procedure was not in force here at that time.")}, nil)
		}
		if err != nil {
			return err
		}
		return req.renderReception(http.StatusOK, nil, open)
	}
	if form.Get("despite") == "" {
		// An opening that cannot be examined fails below, with its reason.
		if numbers, err := req.client.Duplicates(req.ctx(), o); err == nil && len(numbers) > 0 {
			return req.renderDuplicate(o.Procedure, numbers)
		}
	}
	opened, err := req.client.OpenCase(req.ctx(), o)
	if isRefusal(err) {
		return req.renderRefusedOpening(o.Procedure, err)
	}
	if err != nil {
		return err
	}
	setCookie(req.w, procedureCookie, o.Procedure, "/reception", aboutTwelveDays)
	hasReceipt := slices.Contains(opened.Entry.Issued, procedure.Receipt)
	if !hasReceipt && form.Get("later") == "" {
		if hasReceipt, err = req.issueReceipt(opened.Entry.Opening); err != nil {
			return err
		}
	}
	if hasReceipt && o.Received == "" { // else the date on the receipt waits for the head
		return req.redirect(caseURL(opened.Number) + "/" + string(view.SlipReceipt))
	}
	return req.redirect(caseURL(opened.Number))
}

// renderDuplicate shows the form again with the open cases that it seems to repeat, and asks first.
func (req *request) renderDuplicate(name string, numbers []string) error {
	form, err := req.openingForm(name, req.r.PostForm)
	if err != nil {
		return err
	}
	form.MayRepeat = true
	last := len(numbers) - 1
	return req.renderReception(web.Status(web.CodeConflict), &banner{
		IsError: true, Number: numbers[last], URL: caseURL(numbers[last]), Lines: numbers[:last],
		Text: req.say("Nothing was recorded: an open case of this procedure has an applicant of the same name, or the same file:"),
	}, form)
}

// renderRefusedOpening shows the form again, with a fresh id and the reason why it opened no case.
func (req *request) renderRefusedOpening(name string, cause error) error {
	form, err := req.openingForm(name, req.r.PostForm)
	if err != nil {
		return err
	}
	notice := &banner{IsError: true, Text: req.say(
		"Nothing was recorded: this page was already used to receive a different case. If this is a new case, click the button again.")}
	if refused, ok := errors.AsType[*engine.RefusedError](cause); ok {
		notice.Text = req.explainRefusal(&refused.Detail, form)
	} else if !errors.Is(cause, engine.ErrConflict) {
		notice.Text = req.explain(cause)
	}
	_, status := web.Classify(cause)
	return req.renderReception(status, notice, form)
}

// issueReceipt makes the move that issues the receipt of a new case, and reports whether it
// succeeded. If the move is refused, for example because it needs input, it is left for the
// case page.
func (req *request) issueReceipt(o *casefile.Opening) (bool, error) {
	doc, err := req.client.Procedure(req.ctx(), o.Procedure, o.Version)
	if err != nil {
		return false, err
	}
	event := doc.ReceiptEvent()
	if event == "" || event == procedure.OpenEvent {
		return false, nil
	}
	_, err = req.client.Do(req.ctx(), o.Case, engine.Command{ID: o.Case + "/" + event, Event: event})
	if errors.Is(err, engine.ErrRefused) {
		return false, nil
	}
	return err == nil, err
}
