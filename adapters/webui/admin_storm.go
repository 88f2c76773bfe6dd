package webui

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
)

// closeDistricts shows, previews and records a closure of several districts, as for a storm.
func (a *administration) closeDistricts() error {
	if a.file.Wards == nil {
		return errLeftToProvince
	}
	form, err := a.newInputs()
	if err != nil {
		return err
	}
	others, err := a.othersAdministered()
	if err != nil {
		return err
	}

	c := &change{administration: a, inputs: form}
	closure, _ := c.askClosure()
	picker := c.tick("districts", a.say("Which districts are closed?"), nil, others).required()
	picker.Kind = "districts"
	closure.Districts = picker.Values

	page := &changePage{
		adminLayout: a.newAdminLayout(a.say("Close several districts")),
		Lead:        a.say("The due dates of open cases are recalculated."),
		Action:      a.r.URL.RequestURI(),
		Inputs:      c.all,
	}
	status := http.StatusOK
	if c.posted == nil {
		return a.render(status, "adminui/change.html", page)
	}

	page.Preview, err = c.submitClosure(closure)
	switch {
	case isRefusal(err) || errors.Is(err, engine.ErrDenied):
		status, page.Notice = c.refusal(err)
	case err != nil:
		return err
	case page.Preview == nil:
		return c.finish(page)
	}
	return a.render(status, "adminui/change.html", page)
}

// submitClosure records a closure whose preview the user has confirmed. Otherwise it returns that preview.
func (c *change) submitClosure(closure admin.Closure) (*preview, error) {
	if err := c.check(); err != nil {
		return nil, err
	}

	answers := fmt.Append(nil, closure.Districts, closure.From, closure.To, closure.Hours, closure.Reason)
	digest := fmt.Sprintf("%x", sha256.Sum256(answers))
	closure.DryRun = c.posted.Get("confirm") != digest || c.withheld != nil
	closure.Progress = c.showChangeProgress(closure.DryRun)
	effect, err := admin.For(c.client).CloseDays(c.ctx(), closure)
	if err != nil {
		return nil, err
	}

	c.effect = effect
	if !closure.DryRun {
		return nil, nil
	}
	return c.newPreview(digest), c.withheld
}
