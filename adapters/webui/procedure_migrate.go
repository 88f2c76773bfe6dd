package webui

import (
	"net/http"
	"strconv"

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

func (req *request) migrate() error {
	form, err := req.newInputs()
	if err != nil {
		return err
	}
	p := migratePage{layout: req.newLayout(req.say("Migrate cases"), "/coverage")}
	m := engine.Migration{Procedure: req.r.PathValue("name"), Reason: "preview"} // a preview needs a reason too, and records none
	m.From, _ = strconv.Atoi(req.r.URL.Query().Get("from"))                      // Migrate rejects 0
	m.To, _ = strconv.Atoi(req.r.URL.Query().Get("to"))
	dropped, err := req.droppedSteps(&m)
	if err != nil {
		return err
	}
	p.Waive = form.tick("waive", req.say("Waive the steps that the other version lacks"), nil, dropped).
		hint(req.say("each case that loses a step names you, for the audit"))
	m.States = map[string]string{}
	for _, step := range p.Waive.Values {
		m.States[step] = ""
	}
	p.Why = form.ask("reason", "text", req.say("Reason"), "").hint(req.say("recorded in each case"))
	status := http.StatusOK
	if form.posted.Has("sure") {
		if p.Why.required(); form.check() != nil {
			status, p.Notice = req.rejection(form.check())
		} else {
			m.Reason, m.Apply = p.Why.Value(), true
		}
	}
	if p.Result, err = req.client.Within("").Migrate(req.ctx(), m); err != nil {
		return err
	}
	req.missing = p.Result.Missing
	return req.render(status, "procedure_migrate.html", p)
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
	for _, s := range from.Machine.States {
		if !s.Final() && to.Machine.State(s.Name) == nil {
			steps = append(steps, view.Choice{Value: s.Name, Title: s.Title.In(req.lang)})
		}
	}
	return steps, nil
}
