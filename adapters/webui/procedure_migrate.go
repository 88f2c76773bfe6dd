package webui

import (
	"fmt"
	"net/http"
	"strconv"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// migratePage moves the open cases of one version to another, in all wards that the user administers. It first shows
// what that would do.
type migratePage struct {
	layout
	Result view.Migration
	Notice *banner
	Why    *input
	Waive  *input // the steps that the other version lacks
}

// migrate previews the migration between the versions in the URL, and makes it once the form confirms it.
func (req *request) migrate() error {
	form, err := req.newInputs()
	if err != nil {
		return err
	}
	page := migratePage{layout: req.newLayout(req.say("Migrate cases"), "/procedures")}

	// A preview needs a reason too, and records none.
	migration := engine.Migration{Procedure: req.r.PathValue("name"), Reason: "preview", DryRun: true}
	query := req.r.URL.Query()
	migration.From, _ = strconv.Atoi(query.Get("from")) // Migrate rejects 0
	migration.To, _ = strconv.Atoi(query.Get("to"))

	dropped, err := req.droppedSteps(&migration)
	if err != nil {
		return err
	}
	page.Waive = form.tick("waive", req.say("Waive the steps that the other version lacks"), nil, dropped)
	page.Waive.hint(req.say("each case that loses a step names you, for the audit"))
	migration.States = map[string]string{}
	for _, step := range page.Waive.Values {
		migration.States[step] = "" // Migrate waives a step that maps to ""
	}

	page.Why = form.ask("reason", "text", req.say("Reason"), "").hint(req.say("recorded in each case"))
	status := http.StatusOK
	// The button that confirms sends "sure". If the reason is missing, the preview is shown again with a banner.
	if form.posted.Has("sure") {
		page.Why.required()
		if err := form.check(); err != nil {
			status, page.Notice = req.rejection(err)
		} else {
			migration.Reason = page.Why.Value()
			migration.DryRun = false
		}
	}

	report := req.showProgress(page.Title)
	migration.Progress = func(cases int) { report(cases, 0) }
	if page.Result, err = req.client.InDistrict("").Migrate(req.ctx(), migration); err != nil {
		return err
	}
	page.Missing = render.Text(page.Result.Missing, req.lang)
	return req.render(status, "catalogue/migrate.html", page)
}

// droppedSteps returns the steps of the version that the cases leave which the other version lacks.
func (req *request) droppedSteps(m *engine.Migration) (steps []view.Choice, err error) {
	from, err := req.client.Procedure(req.ctx(), m.Procedure, m.From)
	if err != nil {
		return nil, err
	}
	to, err := req.client.Procedure(req.ctx(), m.Procedure, m.To)
	if err != nil {
		return nil, err
	}

	for _, state := range from.Machine.States {
		if !state.Final() && to.Machine.State(state.Name) == nil {
			steps = append(steps, view.Choice{Value: state.Name, Title: state.Title.In(req.lang)})
		}
	}
	return steps, nil
}

// migrationLink returns the link to the page that migrates cases, with its address as the value.
func (req *request) migrationLink(procedure string, from, to int) view.Choice {
	return view.Choice{
		Value: fmt.Sprintf("/procedures/%s/migrate?from=%d&to=%d", procedure, from, to),
		Title: req.say("Migrate the cases of version %d to version %d", from, to),
	}
}
