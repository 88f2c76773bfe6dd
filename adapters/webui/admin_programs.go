package webui

import (
	"cmp"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/webhook"
)

// programsPage lists what lets other programs into a district, with a form for one more.
type programsPage struct {
	adminLayout
	Other        link // to the webhooks from the tokens, and back
	Lead, Action string
	Rows         []programRow
	FormTitle    string
	Inputs       []*input
	Secret       string // of what was just made
	Submit       string // the title of the form's button, unless it creates something
}

// programRow has buttons that post its ID under their Value.
type programRow struct {
	ID, Title, Detail, Warning string
	Buttons                    []view.Choice
}

// showPrograms renders a page after what was posted to it, which ended with err.
func (a *administration) showPrograms(p *programsPage, err error) error {
	status := http.StatusOK
	switch p.Action = a.r.URL.RequestURI(); {
	case isRefusal(err):
		status, p.Notice = a.rejection(err)
	case err != nil:
		return err
	case a.r.Method == http.MethodPost && p.Secret == "":
		return a.redirect(p.Action)
	}
	a.w.Header().Set("Cache-Control", "no-store")
	return a.render(status, "admin_programs.html", p)
}

// tokens lists the tokens. A POST first revokes one, or makes one for a service.
func (a *administration) tokens() error {
	form, err := a.newInputs()
	if err != nil {
		return err
	}
	p := &programsPage{
		Other:       a.link("See the webhooks", "/admin/webhooks"),
		adminLayout: a.newAdminLayout(a.say("Tokens")), FormTitle: a.say("Issue a token to a program"),
		Lead: a.say("Other programs use tokens to work in this district. The journal names the program at each of its moves."),
	}
	account := a.Access.As(a.user, a.lang)
	district := a.district.District
	service, life := a.askService(&form)
	switch p.Inputs = form.all; {
	case form.posted.Has("revoke"):
		err = account.RevokeToken(a.ctx(), district, form.posted.Get("revoke"))
	case form.posted != nil:
		var token view.Token
		token, err = account.NewServiceToken(a.ctx(), district, service, life)
		p.Secret = token.Secret
	}
	doc, listErr := account.Tokens(a.ctx(), district)
	if listErr != nil {
		return listErr
	}
	for _, t := range doc.Tokens {
		row := programRow{ID: t.ID, Title: t.Name, Detail: dateRange(a.cal.Zone(), a.cal.DateOf(t.Made), a.cal.DateOf(t.Until))}
		if t.Service != nil {
			s := *t.Service
			s.Procedures = a.procedureTitles(s.Procedures)
			row.Detail += "; " + s.Describe(a.lang)
		}
		if t.IsSuspended {
			row.Warning = a.say("Suspended until the database is approved")
		}
		row.Buttons = append(row.Buttons, view.Choice{Value: "revoke", Title: a.say("Revoke")})
		p.Rows = append(p.Rows, row)
	}
	return a.showPrograms(p, err)
}

// askService asks what a program may do, and for how long.
func (a *administration) askService(form *inputs) (s auth.Service, life time.Duration) {
	s.Name = form.ask("name", "text", a.say("Name of the program"), "").hint(a.say("In lower case, such as: portal")).Value()
	days, _ := strconv.ParseInt(form.ask("days", "number", a.say("Days of validity"), "90").Value(), 10, 16) // 0 is refused
	whom := form.tick("for", a.say("It may act for"), nil, []view.Choice{
		{Value: "applicants", Title: a.say("Applicants")},
		{Value: "officers", Title: a.say("Officers, except heads")},
	})
	s.ForApplicants, s.ForOfficers = whom.Has("applicants"), whom.Has("officers")
	s.Tasks = strings.Fields(form.ask("tasks", "text", a.say("Automatic tasks"), "").hint(a.say("If a procedure gives it any.")).Value())
	s.Procedures = a.askProcedures(form).Values
	return s, time.Duration(days) * 24 * time.Hour
}

func (a *administration) askProcedures(form *inputs) *input {
	var runs []view.Choice
	for _, p := range a.district.Procedures {
		runs = append(runs, view.Choice{Value: p.Procedure, Title: p.Title})
	}
	return form.tick("procedures", a.say("Procedures"), nil, sortedChoices(runs))
}

func (a *administration) procedureTitles(names []string) (titles []string) {
	for _, name := range names {
		titles = append(titles, cmp.Or(a.district.Runs(name).Title, name))
	}
	return titles
}

// webhooks lists the webhooks. A POST first removes, retries, changes or adds one. With the parameter change, the form
// changes that webhook.
func (a *administration) webhooks() error {
	form, err := a.newInputs()
	if err != nil {
		return err
	}
	p := &programsPage{
		Other:       a.link("See the tokens", "/admin/tokens"),
		adminLayout: a.newAdminLayout(a.say("Webhooks")), FormTitle: a.say("Add a webhook"),
		Lead: a.say("Every move of a case is posted to these addresses, without personal data."),
	}
	const path = "/admin/webhooks"
	hooks, query := webhook.For(a.client), a.r.URL.Query()
	changed := query.Get("change")
	back := func(name, value string) error {
		if query.Del("change"); name != "" {
			query.Set(name, value)
		}
		return a.redirect(strings.TrimSuffix(path+"?"+query.Encode(), "?"))
	}
	if query.Has("dropped") && form.posted == nil {
		dropped, _ := strconv.Atoi(query.Get("dropped"))
		p.Lead = a.say("The webhook is removed, and %d undelivered {event|events} are discarded.", dropped)
	}
	query.Del("dropped")
	address := form.ask("url", "url", a.say("Address"), "")
	var submit func() (webhook.Webhook, error)
	if changed == "" {
		asked := webhook.Endpoint{URL: address.required().Value(), Procedures: a.askProcedures(&form).hint(a.say("Leave all unticked to include every procedure.")).Values}
		submit = func() (webhook.Webhook, error) { return hooks.Add(a.ctx(), asked) }
	} else {
		p.Submit = a.say("Confirm")
		address.hint(a.say("Leave it empty to keep the address. Undelivered events are then posted at once."))
		secret := form.tick("secret", a.say("Secret"), nil, []view.Choice{{Value: "new", Title: a.say("Make a new secret")}})
		submit = func() (webhook.Webhook, error) {
			return hooks.Change(a.ctx(), changed, webhook.Change{URL: address.Value(), NewSecret: secret.Has("new")})
		}
	}
	switch p.Inputs = form.all; {
	case form.posted.Has("change"):
		return back("change", form.posted.Get("change"))
	case form.posted.Has("remove"):
		var dropped int
		if dropped, err = hooks.Remove(a.ctx(), form.posted.Get("remove")); err == nil {
			return back("dropped", strconv.Itoa(dropped))
		}
	case form.posted.Has("retry"):
		err = hooks.Retry(a.ctx(), form.posted.Get("retry"))
	case form.posted != nil:
		var made webhook.Webhook
		made, err = submit()
		p.Secret = made.Secret
	}
	if form.posted != nil && err == nil && p.Secret == "" {
		return back("", "")
	}
	doc, listErr := hooks.List(a.ctx())
	if listErr != nil {
		return listErr
	}
	for _, w := range doc.Webhooks {
		if p.Rows = append(p.Rows, a.webhookRow(w)); w.ID == changed {
			p.FormTitle = a.say("Change the webhook %s", w.URL)
		}
	}
	return a.showPrograms(p, err)
}

func (a *administration) webhookRow(w webhook.Webhook) programRow {
	row := programRow{ID: w.ID, Title: w.URL, Detail: cmp.Or(strings.Join(a.procedureTitles(w.Procedures), ", "), a.say("All procedures"))}
	if w.IsPartial {
		row.Detail += a.say("; from before a merger, so it gets only some of the cases")
	}
	if w.IsSuspended {
		row.Warning = a.say("Suspended")
		row.Detail += a.say(". The person who added or changed this webhook is no longer an administrator. To take it over, press Change and make a new secret.")
	} else if f := cmp.Or(w.Failure, w.Rejection); f != nil {
		row.Warning = a.say("%d {case|cases} not delivered", w.Parked+w.Rejected)
		row.Detail = row.Detail + "; " + f.Error
		row.Buttons = []view.Choice{{Value: "retry", Title: a.say("Try again")}}
	}
	row.Buttons = append(row.Buttons, view.Choice{Value: "change", Title: a.say("Change")}, view.Choice{Value: "remove", Title: a.say("webhook::Remove")})
	return row
}
