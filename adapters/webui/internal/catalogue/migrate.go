package catalogue

import (
	"fmt"
	"net/http"
	"strconv"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// migratePage moves the open cases of one version to another, in all wards that the user administers. It first shows
// what that would do.
type migratePage struct {
	ui.Layout
	Result view.Migration
	Notice *ui.Banner
	Why    *forms.Input
	Waive  *forms.Input // the steps that the other version lacks
}

// Migrate previews the migration between the versions in the URL, and makes it once the form confirms it.
func Migrate(req *ui.Request) error {
	form, err := forms.NewInputs(req)
	if err != nil {
		return err
	}
	page := migratePage{Layout: req.NewLayout(req.Tr("Migrate cases"), "/procedures")}

	// A preview needs a reason too, and records none.
	migration := engine.Migration{Procedure: req.R.PathValue("name"), Reason: "preview", DryRun: true}
	query := req.R.URL.Query()
	migration.From, _ = strconv.Atoi(query.Get("from")) // Migrate rejects 0
	migration.To, _ = strconv.Atoi(query.Get("to"))

	dropped, err := droppedSteps(req, &migration)
	if err != nil {
		return err
	}
	page.Waive = form.Tick("waive", req.Tr("Waive the steps that the other version lacks"), nil, dropped)
	page.Waive.WithHint(req.Tr("for the audit, your name is recorded in each case in which a step is waived"))
	migration.States = map[string]string{}
	for _, step := range page.Waive.Values {
		migration.States[step] = "" // Migrate waives a step that maps to ""
	}

	page.Why = form.Ask("reason", "text", req.Tr("Reason"), "").WithHint(req.Tr("recorded in each case"))
	status := http.StatusOK
	// The button that confirms sends "sure". If the reason is missing, the preview is shown again with a banner.
	if form.Posted.Has("sure") {
		page.Why.Required()
		if err := form.Check(); err != nil {
			status, page.Notice = req.Rejection(err)
		} else {
			migration.Reason = page.Why.Value()
			migration.DryRun = false
		}
	}

	report := req.ShowProgress(page.Title)
	migration.Progress = func(cases int) { report(cases, 0) }
	if page.Result, err = req.Client.InDistrict("").Migrate(req.Ctx(), migration); err != nil {
		return err
	}
	page.Missing = render.Text(page.Result.Missing, req.Lang)
	return req.Render(status, "catalogue/migrate.html", page)
}

// droppedSteps returns the steps of the version that the cases leave which the other version lacks.
func droppedSteps(req *ui.Request, m *engine.Migration) (steps []view.Choice, err error) {
	from, err := req.Client.Procedure(req.Ctx(), m.Procedure, m.From)
	if err != nil {
		return nil, err
	}
	to, err := req.Client.Procedure(req.Ctx(), m.Procedure, m.To)
	if err != nil {
		return nil, err
	}

	for _, state := range from.Machine.States {
		if !state.Final() && to.Machine.State(state.Name) == nil {
			steps = append(steps, view.Choice{Value: state.Name, Title: state.Title.In(req.Lang)})
		}
	}
	return steps, nil
}

// migrationLink returns the link to the page that migrates cases, with its address as the value.
func migrationLink(req *ui.Request, procedure string, from, to int) view.Choice {
	return view.Choice{
		Value: fmt.Sprintf("/procedures/%s/migrate?from=%d&to=%d", procedure, from, to),
		Title: req.Tr("Migrate the cases of version %d to version %d", from, to),
	}
}
