package admin

import (
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
)

// Joining names the districts for [Client.Join].
type Joining struct {
	// Districts are the ids of the districts.
	Districts []string
	// DryRun checks them and reports their changes, and writes nothing.
	DryRun bool
	// Progress is as in [LoadOptions].
	Progress func(done, total int)
}

// Join makes independent districts members of the province that each names. They take its standard, and keep their own
// hours and days off. It checks all districts before it changes any. A member stays as it is, so an interrupted call
// can be repeated. The result warns of the procedures that a district stops running.
//
// The caller needs [auth.OpDistrictLoad] in each district and in its province. The error is [errs.ErrInvalid] if
// that province has no standard, if a due date would move, or if a [VacantRole] would appear.
func (c Client) Join(ctx context.Context, req Joining) (Effect, error) {
	_, call, err := c.begin(ctx, core.Change)
	if err != nil {
		return Effect{}, err
	}

	files, err := c.currentFiles(ctx, req.Districts)
	if err != nil {
		return Effect{}, err
	}
	for _, file := range files {
		if parsed := source.District(file.Name, file.Text); parsed.Wards != nil {
			return Effect{}, errs.New(errs.ErrInvalid, "%v is a province, and cannot become a member", parsed.Title)
		}
	}

	load := call.newLoader(districts.LoadOptions{Joins: true}, req.DryRun, req.Progress)
	load.check = call.checkJoining
	load.edit = func(export []byte) []byte { return export } // the option Joins makes the whole change
	doc, err := load.run(ctx, files)
	for i := range doc.Districts {
		doc.Districts[i].warnOfDropped(call.Lang)
	}
	return doc, err
}

// warnOfDropped warns of the procedures that a joining district stops running.
func (doc *DistrictEffect) warnOfDropped(lang i18n.Lang) {
	var dropped []string
	for _, version := range doc.Versions {
		if version.To == 0 {
			dropped = append(dropped, version.Procedure)
		}
	}
	if dropped == nil {
		return
	}

	warning := i18n.T(
		"the ward stops taking new cases of %s; to resume, adopt each for the province with motcua catalogue adopt",
		strings.Join(dropped, ", "))
	doc.Warnings = append(doc.Warnings, warning.In(lang))
	doc.Cautions = append(doc.Cautions, warning)
	doc.Diagnostics = append(doc.Diagnostics, source.Diagnostic{Diagnostic: procedure.Diagnostic{Warning: true}, Message: warning})
}

// checkJoining is the [effectCheck] of a district that joins its province.
func (c *call) checkJoining(ctx context.Context, effect *districts.Effect, adjusted []scheduler.Adjustment) error {
	before := effect.Before
	after := effect.After.Timeline.Latest()
	if after.Membership() == nil {
		return errs.New(errs.ErrInvalid, "%v does not belong to a province that has a standard configuration", before.Title).
			WithHint("add the key province to the district's file, and the key wards to the province's file")
	}

	movesDue := func(a scheduler.Adjustment) bool { return len(a.Dues) > 0 || len(a.Retracted) > 0 }
	if slices.ContainsFunc(adjusted, movesDue) {
		return errs.New(errs.ErrInvalid, "%v cannot join its province, because the province's calendar would change the due date of a case",
			before.Title).
			WithHint("first add the province's days off and the district's current office hours to the district's file")
	}
	return c.checkNoNewVacancy(ctx, before, after)
}

// checkNoNewVacancy returns ErrInvalid if an organisation has vacancies that a district does not have yet.
func (c *call) checkNoNewVacancy(ctx context.Context, district *configlog.State, after *organisation.View) error {
	known, err := c.vacanciesUnder(ctx, district.District, district.Timeline.Latest())
	if err != nil {
		return err
	}
	found, err := c.vacanciesUnder(ctx, district.District, after)
	if err != nil {
		return err
	}

	var titles []string
	for _, vacancy := range found {
		isSame := func(old VacantRole) bool {
			return old.Role == vacancy.Role && slices.Equal(old.Districts, vacancy.Districts)
		}
		if !slices.ContainsFunc(known, isSame) {
			titles = append(titles, vacancy.Title)
		}
	}
	if titles == nil {
		return nil
	}
	return errs.New(errs.ErrInvalid, "%v cannot join its province, because nobody would have the role «%s»", district.Title, strings.Join(titles, "», «")).
		WithHint("first give the district's units the ids that the province's standard uses, and add officers with those roles")
}

// vacanciesUnder returns the vacancies of the versions that a district runs with an organisation, ignoring leave.
func (c *call) vacanciesUnder(ctx context.Context, district string, org *organisation.View) ([]VacantRole, error) {
	runs, err := c.Districts.Procedures(ctx, org)
	if err != nil {
		return nil, err
	}

	finder := c.newVacancyFinder()
	for _, run := range runs {
		finder.include(catalogue.Version{Name: run.Name, Number: run.Version}, run.RoleNeeds)
	}
	if err := finder.search(ctx, district, org, func(catalogue.Version) bool { return true }); err != nil {
		return nil, err
	}
	return finder.list(ctx), nil
}
