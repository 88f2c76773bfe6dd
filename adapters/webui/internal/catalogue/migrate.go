package catalogue

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// migratePage is the template data for the page that moves open cases from one version of a procedure to another.
// Result holds the preview or the final outcome.
type migratePage struct {
	ui.Layout
	Result view.Migration
	Notice *ui.Banner
	Why    *forms.Input
	States []*forms.Input // a list for each state that the target version lacks
	// WaiverNote says what follows from waiving a step.
	WaiverNote string
	// Conditions has a check box for each step in which the target version changes a condition.
	Conditions   *forms.Input
	ReceivedFrom string       // the formatted date before which cases are left out, or ""
	Since        *forms.Input // asks for that date
	ChangesFee   bool         // whether the fee of a listed case changes
}

// Migrate serves the page that moves a procedure's open cases to another version, in all districts that the user
// administers. The URL parameters "from" and "to" give the version numbers, and "received_from" may leave out the cases
// that were received before a date. The page shows a preview until the user confirms it with a reason.
func Migrate(req *ui.Request) error {
	form, err := forms.NewInputs(req)
	if err != nil {
		return err
	}
	page := migratePage{Layout: req.NewLayout(req.Tr("Migrate cases"), "/procedures")}

	migration := engine.Migration{Procedure: req.R.PathValue("name"), DryRun: true}
	query := req.R.URL.Query()
	migration.From, _ = strconv.Atoi(query.Get("from")) // an invalid number gives 0, which Client.Migrate rejects
	migration.To, _ = strconv.Atoi(query.Get("to"))
	page.Since = form.Ask("since", "date", req.Tr("Only the cases received from"), query.Get("received_from"))
	page.Since.WithHint(req.Tr("earlier applicants keep the old version and its fee; leave it empty to migrate all cases"))
	if date, ok := calendar.ParseDate(page.Since.Value()); ok {
		migration.ReceivedFrom = date
		page.ReceivedFrom = req.Cal.Zone().FormatDate(date)
	}

	from, err := req.Client.Procedure(req.Ctx(), migration.Procedure, migration.From)
	if err != nil {
		return err
	}
	to, err := req.Client.Procedure(req.Ctx(), migration.Procedure, migration.To)
	if err != nil {
		return err
	}

	page.States, migration.States = askStateMap(req, &form, &from, &to)
	page.WaiverNote = ui.Sentence(req.Tr("for the audit, your name is recorded in each case in which a step is waived"))
	migration.WaivedConditions = form.Posted["conditions"]

	page.Why = form.Ask("reason", "text", req.Tr("Reason"), "").WithHint(req.Tr("the reason is recorded in each migrated case"))
	status := http.StatusOK
	// The confirm button sends "sure". If the reason is missing, show the preview again with an error banner.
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

	// Only the preview knows which of the changed conditions the open cases can still reach. Keep the ticked steps too,
	// because the preview does not report them while another step holds the cases back.
	changed := stepChoices(req, &from, func(step string) bool {
		isStep := func(s view.WaivedStep) bool { return s.State == step }
		return slices.Contains(migration.WaivedConditions, step) || slices.ContainsFunc(page.Result.ChangedConditions, isStep)
	})
	page.Conditions = form.Tick("conditions", req.Tr("Accept the changed condition in these steps"), nil, changed)
	page.Conditions.WithHint(req.Tr("for the audit, your name is recorded in each case whose condition changes"))

	page.ChangesFee = slices.ContainsFunc(page.Result.Cases, func(c view.MigrationCase) bool { return c.FeeBefore != c.FeeAfter })
	page.Missing = render.Text(page.Result.Missing, req.Lang)
	return req.Render(status, "catalogue/migrate.html", page)
}

// waivedStep is the choice that waives a step. No state can have this name.
const waivedStep = "-"

// askStateMap adds a drop-down list to form for each state of from that to lacks. The user can map the state to a new
// state of the same kind or, if it is a step, waive it. states holds the choices, as [engine.Migration] takes them.
func askStateMap(
	req *ui.Request, form *forms.Inputs, from, to *view.Procedure,
) (inputs []*forms.Input, states map[string]string) {
	states = map[string]string{}
	for _, old := range from.Machine.States {
		choices := successorChoices(req, old, from, to)
		if to.Machine.State(old.Name) != nil || len(choices) == 0 {
			continue
		}

		label := req.Tr("Version %d has no “%s”. Map it to", to.Machine.Version, titleAndName(req, old))
		in := form.Choose("state."+old.Name, label, "", req.Tr("Do not map it"), choices)
		inputs = append(inputs, in)

		switch name := in.Value(); {
		case name == "":
		case name == waivedStep:
			states[old.Name] = ""
		case slices.Contains(slices.Collect(maps.Values(states)), name):
			in.Refuse("A new step can stand for only one old step; choose another.")
		default:
			states[old.Name] = name
		}
	}
	return inputs, states
}

// successorChoices returns what the state old of the version from can become in the version to.
func successorChoices(req *ui.Request, old *procedure.State, from, to *view.Procedure) (choices []view.Choice) {
	for _, state := range to.Machine.States {
		if from.Machine.State(state.Name) == nil && state.Outcome == old.Outcome {
			choices = append(choices, view.Choice{Value: state.Name, Title: titleAndName(req, state)})
		}
	}
	if !old.Final() {
		choices = append(choices, view.Choice{Value: waivedStep, Title: req.Tr("No step: waive it")})
	}
	return choices
}

// titleAndName identifies state to an administrator. The title is not enough, because a renamed state may keep it.
func titleAndName(req *ui.Request, state *procedure.State) string {
	return state.Title.In(req.Lang) + " (" + state.Name + ")"
}

// stepChoices returns a choice for each non-final state of version whose name satisfies isOffered.
func stepChoices(req *ui.Request, version *view.Procedure, isOffered func(step string) bool) (steps []view.Choice) {
	for _, state := range version.Machine.States {
		if !state.Final() && isOffered(state.Name) {
			steps = append(steps, view.Choice{Value: state.Name, Title: state.Title.In(req.Lang)})
		}
	}
	return steps
}

// migrationLink returns a link to the page that moves a procedure's open cases from one version to another. The link's
// URL is in the Value field.
func migrationLink(req *ui.Request, procedure string, from, to int) view.Choice {
	return view.Choice{
		Value: fmt.Sprintf("/procedures/%s/migrate?from=%d&to=%d", procedure, from, to),
		Title: req.Tr("Migrate the cases of version %d to version %d", from, to),
	}
}
