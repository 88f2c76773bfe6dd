package webui

import (
	"cmp"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/notification/webhook"
	"github.com/motcua/motcua/engine/view"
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
func (a *administration) showPrograms(page *programsPage, err error) error {
	page.Action = a.r.URL.RequestURI()
	status := http.StatusOK
	switch {
	case isRefusal(err):
		status, page.Notice = a.rejection(err)
	case err != nil:
		return err
	case a.r.Method == http.MethodPost && page.Secret == "": // a redirect would lose a new secret
		return a.redirect(page.Action)
	}

	a.w.Header().Set("Cache-Control", "no-store")
	return a.render(status, "adminui/programs.html", page)
}

// tokens lists the tokens. A POST first revokes one, or makes one for a service.
func (a *administration) tokens() error {
	form, err := a.newInputs()
	if err != nil {
		return err
	}
	service, validity := a.askService(&form)
	page := &programsPage{
		adminLayout: a.newAdminLayout(a.say("Tokens")),
		Other:       a.link("See the webhooks", "/admin/webhooks"),
		Lead:        a.say("Other programs use tokens to work in this district. The journal names the program at each of its moves."),
		FormTitle:   a.say("Issue a token to a program"),
		Inputs:      form.all,
	}

	client := a.Access.As(a.user, a.lang)
	district := a.district.District
	var postErr error // showPrograms reports a refusal on the page with the list
	switch {
	case form.posted.Has("revoke"):
		postErr = client.RevokeToken(a.ctx(), district, form.posted.Get("revoke"))
	case form.posted != nil:
		var token view.Token
		token, postErr = client.NewServiceToken(a.ctx(), district, service, validity)
		page.Secret = token.Secret
	}

	doc, err := client.Tokens(a.ctx(), district)
	if err != nil {
		return err
	}
	for _, token := range doc.Tokens {
		page.Rows = append(page.Rows, a.tokenRow(token))
	}
	return a.showPrograms(page, postErr)
}

func (a *administration) tokenRow(token view.Token) programRow {
	row := programRow{
		ID:      token.ID,
		Title:   token.Name,
		Detail:  dateRange(a.cal.Zone(), a.cal.DateOf(token.Made), a.cal.DateOf(token.Until)),
		Buttons: []view.Choice{{Value: "revoke", Title: a.say("Revoke")}},
	}

	if token.Service != nil {
		service := *token.Service
		service.Procedures = a.procedureTitles(service.Procedures)
		row.Detail += "; " + service.Describe(a.lang)
	}
	if token.IsSuspended {
		row.Warning = a.say("Suspended until the database is approved")
	}
	return row
}

// askService asks what a program may do, and for how long.
func (a *administration) askService(form *inputs) (service view.Service, validity time.Duration) {
	name := form.ask("name", "text", a.say("Name of the program"), "").hint(a.say("In lower case, such as: portal"))
	days := form.ask("days", "number", a.say("Days of validity"), "90")
	whom := form.tick("for", a.say("It may act for"), nil, []view.Choice{
		{Value: "applicants", Title: a.say("Applicants")},
		{Value: "officers", Title: a.say("Officers, except heads")},
	})
	tasks := form.ask("tasks", "text", a.say("Automatic tasks"), "").hint(a.say("If a procedure gives it any."))
	procedures := a.askProcedures(form)

	service = view.Service{
		Name:          name.Value(),
		ForApplicants: whom.Has("applicants"),
		ForOfficers:   whom.Has("officers"),
		Tasks:         strings.Fields(tasks.Value()),
		Procedures:    procedures.Values,
	}
	// What is no number gives 0, which is refused. A huge one is clamped to 16 bits, so that the duration
	// cannot overflow into one that is accepted.
	dayCount, _ := strconv.ParseInt(days.Value(), 10, 16)
	return service, time.Duration(dayCount) * 24 * time.Hour
}

func (a *administration) askProcedures(form *inputs) *input {
	var runs []view.Choice
	for _, p := range a.district.Procedures {
		runs = append(runs, view.Choice{Value: p.Procedure, Title: p.Title})
	}
	return form.tick("procedures", a.say("Procedures"), nil, sortedChoices(runs)).
		hint(a.say("With none ticked, a program that acts only for applicants gets all that are not confidential."))
}

func (a *administration) procedureTitles(names []string) (titles []string) {
	for _, name := range names {
		titles = append(titles, cmp.Or(a.district.Runs(name).Title, name))
	}
	return titles
}

// webhooks lists the webhooks, and handles the POSTs that remove, retry, change or add one. With the parameter change
// in the URL, the form changes that webhook.
func (a *administration) webhooks() error {
	form, err := a.newInputs()
	if err != nil {
		return err
	}
	query := a.r.URL.Query()
	editedID := query.Get("change")
	submit := a.askWebhook(&form, editedID)

	page := &programsPage{
		adminLayout: a.newAdminLayout(a.say("Webhooks")),
		Other:       a.link("See the tokens", "/admin/tokens"),
		Lead:        a.say("Every move of a case is posted to these addresses, without personal data."),
		FormTitle:   a.say("Add a webhook"),
		Inputs:      form.all,
	}
	if editedID != "" {
		page.Submit = a.say("Confirm")
	}
	// A removal has redirected here. The forms post to the same URL, and their answers must not repeat the message.
	if query.Has("dropped") && form.posted == nil {
		dropped, _ := strconv.Atoi(query.Get("dropped"))
		page.Lead = a.say("The webhook is removed, and %d undelivered {event|events} are discarded.", dropped)
	}

	// A POST ends with a redirect, unless there is an error or a new secret to show.
	hooks := webhook.For(a.client)
	var postErr error
	switch {
	case form.posted.Has("change"): // the button of a row, which only opens the form for that webhook
		return a.redirectToWebhooks("change", form.posted.Get("change"))
	case form.posted.Has("remove"):
		dropped, err := hooks.Remove(a.ctx(), form.posted.Get("remove"))
		if err == nil {
			return a.redirectToWebhooks("dropped", strconv.Itoa(dropped))
		}
		postErr = err
	case form.posted.Has("retry"):
		postErr = hooks.Retry(a.ctx(), form.posted.Get("retry"))
	case form.posted != nil:
		var made webhook.Webhook
		made, postErr = submit()
		page.Secret = made.Secret
	}
	// This redirect, unlike that of showPrograms, drops "change" from the URL, which closes the form of that webhook.
	hasResultToShow := postErr != nil || page.Secret != ""
	if form.posted != nil && !hasResultToShow {
		return a.redirectToWebhooks("", "")
	}

	doc, err := hooks.List(a.ctx())
	if err != nil {
		return err
	}
	for _, hook := range doc.Webhooks {
		page.Rows = append(page.Rows, a.webhookRow(hook))
		if hook.ID == editedID {
			page.FormTitle = a.say("Change the webhook %s", hook.URL)
		}
	}
	return a.showPrograms(page, postErr)
}

// askWebhook asks how to change the webhook with an id or, for "", what a new one should be. It returns the function
// that records the answers.
func (a *administration) askWebhook(form *inputs, id string) (submit func() (webhook.Webhook, error)) {
	hooks := webhook.For(a.client)
	address := form.ask("url", "url", a.say("Address"), "")

	if id == "" {
		address.required()
		procedures := a.askProcedures(form).hint(a.say("Leave all unticked to include every procedure."))
		return func() (webhook.Webhook, error) {
			return hooks.Add(a.ctx(), webhook.Endpoint{URL: address.Value(), Procedures: procedures.Values})
		}
	}

	address.hint(a.say("Leave it empty to keep the address. Undelivered events are then posted at once."))
	secret := form.tick("secret", a.say("Secret"), nil, []view.Choice{
		{Value: "new", Title: a.say("Make a new secret")},
	})
	return func() (webhook.Webhook, error) {
		return hooks.Change(a.ctx(), id, webhook.Change{URL: address.Value(), NewSecret: secret.Has("new")})
	}
}

// redirectToWebhooks leads back to the list of webhooks, without the parameters that an earlier action has left.
// It adds one parameter, unless name is "".
func (a *administration) redirectToWebhooks(name, value string) error {
	query := a.r.URL.Query()
	query.Del("change")
	query.Del("dropped")
	if name != "" {
		query.Set(name, value)
	}
	return a.redirect(buildURL("/admin/webhooks", query))
}

func (a *administration) webhookRow(hook webhook.Webhook) programRow {
	titles := strings.Join(a.procedureTitles(hook.Procedures), ", ")
	row := programRow{ID: hook.ID, Title: hook.URL, Detail: cmp.Or(titles, a.say("All procedures"))}
	if hook.IsPartial {
		row.Detail += a.say("; from before a merger, so it gets only some of the cases")
	}

	// Nothing is posted to a suspended webhook, so a retry is not offered for it. For another whose posts have failed,
	// the row quotes one error: that of a case which is still waiting, or else that of an event which the receiver has
	// rejected for good.
	if hook.IsSuspended {
		row.Warning = a.say("Suspended")
		row.Detail += a.say(". The person who added or changed this webhook is no longer an administrator. To take it over, press Change and make a new secret.")
	} else if failure := cmp.Or(hook.Failure, hook.Rejection); failure != nil {
		row.Warning = a.say("%d {case|cases} not delivered", hook.Parked+hook.Rejected)
		row.Detail += "; " + failure.Error
		row.Buttons = []view.Choice{{Value: "retry", Title: a.say("Try again")}}
	}

	row.Buttons = append(row.Buttons,
		view.Choice{Value: "change", Title: a.say("Change")},
		view.Choice{Value: "remove", Title: a.say("webhook::Remove")},
	)
	return row
}
