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

// CloseDistricts serves the form with which a province closes the offices of several districts at once, for example
// during a storm. The first submission previews the effect on due dates, and confirming the preview records the
// closure. It returns ui.ErrLeftToProvince if the administered district is not a province.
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

// submitClosure previews or records a closure of the offices of several districts. If the user has confirmed a preview
// of exactly these values, it records the closure and returns nil. Otherwise it does a dry run and returns the preview.
//
// Nothing is recorded if the form was held back (c.Withheld), for example because the session had expired.
// submitClosure then returns c.Withheld together with the preview.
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
