package adminui

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"

	"github.com/motcua/motcua/adapters/webui/internal/catalogue"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/errs"
)

// CloseDistricts shows, previews and records a closure of several districts, as for a storm.
func (a *Administration) CloseDistricts() error {
	if a.file.Wards == nil {
		return ui.ErrLeftToProvince
	}
	form, err := forms.NewInputs(a.Request)
	if err != nil {
		return err
	}
	others, err := a.othersAdministered()
	if err != nil {
		return err
	}

	c := &change{Administration: a, Inputs: form}
	closure, _ := c.askClosure()
	picker := c.Tick("districts", a.Tr("Which districts are closed?"), nil, others).Required()
	picker.Kind = "districts"
	closure.Districts = picker.Values

	page := &changePage{
		adminLayout: a.newAdminLayout(a.Tr("Add a day off in several districts")),
		Lead:        a.Tr("The due dates of open cases are recalculated."),
		Action:      a.R.URL.RequestURI(),
		Inputs:      c.All,
	}
	status := http.StatusOK
	if c.Posted == nil {
		return a.Render(status, "adminui/change.html", page)
	}

	page.Preview, err = c.submitClosure(closure)
	switch {
	case forms.IsRefusal(err) || errors.Is(err, errs.ErrDenied):
		status, page.Notice = c.refusal(err)
	case err != nil:
		return err
	case page.Preview == nil:
		return c.finish(page)
	}
	return a.Render(status, "adminui/change.html", page)
}

// submitClosure records a closure whose preview the user has confirmed. Otherwise it returns that preview.
func (c *change) submitClosure(closure admin.Closure) (*preview, error) {
	if err := c.Check(); err != nil {
		return nil, err
	}

	answers := fmt.Append(nil, closure.Districts, closure.From, closure.To, closure.Hours, closure.Reason)
	digest := fmt.Sprintf("%x", sha256.Sum256(answers))
	closure.DryRun = c.Posted.Get("confirm") != digest || c.Withheld != nil
	closure.Progress = catalogue.ShowChangeProgress(c.Request, closure.DryRun)
	effect, err := admin.For(c.Client).CloseDays(c.Ctx(), closure)
	if err != nil {
		return nil, err
	}

	c.effect = effect
	if !closure.DryRun {
		return nil, nil
	}
	return c.newPreview(digest), c.Withheld
}
