package admin

import (
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/runtime/catalogue"
	"github.com/motcua/motcua/engine/internal/runtime/scheduler"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
)

// Joining tells [Client.Join] which districts are to become members of their province.
type Joining struct {
	// Districts lists the IDs of the districts that join.
	Districts []string
	// DryRun checks the districts and reports the changes without writing anything.
	DryRun bool
	// Progress, if not nil, receives progress reports; see [LoadOptions].
	Progress func(done, total int)
}

// Join makes independent districts members of their province. Each district's configuration must already name the
// province. A member follows the province's procedure versions, calendar and units, but keeps its own office hours and
// days off. The result warns about any procedures that a district stops running.
//
// Join checks all districts before it changes any. A district that is already a member stays unchanged, so an
// interrupted call can safely be repeated.
//
// The caller needs [auth.OpDistrictLoad] in each district and in its province. The error is [errs.ErrInvalid] if the
// province prescribes no configuration for members, if a due date would change, or if a role would newly lack staff
// (see [VacantRole]).
func (c Client) Join(ctx context.Context, req Joining) (Effect, error) {
	_, call, err := c.begin(ctx, apicall.Change)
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

	load := call.newLoader(districtconfig.LoadOptions{Joins: true}, req.DryRun, req.Progress)
	load.check = call.checkJoining
	// Set load.edit so that, after a conflict, the loader retries with a fresh copy of the district's configuration
	// file. The function leaves that file as it is, because the Joins option makes the change.
	load.edit = func(export []byte) []byte { return export }
	doc, err := load.run(ctx, files)
	for i := range doc.Districts {
		doc.Districts[i].warnOfDropped(call.Lang)
	}
	return doc, err
}

// warnOfDropped adds a warning to doc if the district stops running any procedures as a result of joining its province.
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
		"the ward will stop accepting applications for these procedures: %s; to keep accepting them, adopt each procedure for the province with motcua catalogue adopt NAME@VERSION",
		strings.Join(dropped, ", "))
	doc.Warnings = append(doc.Warnings, warning.In(lang))
	doc.Cautions = append(doc.Cautions, warning)
	doc.Diagnostics = append(doc.Diagnostics, source.Diagnostic{
		Diagnostic: procedure.Diagnostic{Warning: true}, Message: warning,
	})
}

// checkJoining inspects the simulated effect of making a district a member of its province. It returns ErrInvalid if
// the district did not become a member, if the due date of any case would change, or if a role would newly lack staff.
func (c *call) checkJoining(ctx context.Context, effect *districtconfig.Effect, adjusted []scheduler.Adjustment) error {
	before := effect.Before
	after := effect.After.Timeline.Latest()
	if after.Membership() == nil {
		return errs.New(errs.ErrInvalid, "%v does not belong to a province that has a standard configuration", before.Title).
			WithHint("add the key “province” to the district's file, and the key “wards” to the province's file")
	}

	movesDue := func(a scheduler.Adjustment) bool { return len(a.Dues) > 0 || len(a.Retracted) > 0 }
	if slices.ContainsFunc(adjusted, movesDue) {
		return errs.New(errs.ErrInvalid, "%v cannot join its province, because the province's calendar would change the due date of a case",
			before.Title).
			WithHint("first add the province's days off and the district's current office hours to the district's file")
	}
	return c.checkNoNewVacancy(ctx, before, after)
}

// checkNoNewVacancy returns ErrInvalid if joining its province would leave a district without staff for a role that its
// procedures need. The after parameter is the district's organisation once it has joined. Roles that already lack staff
// are ignored.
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
	return errs.New(errs.ErrInvalid, "%v cannot join its province, because nobody would have the role “%s”", district.Title, strings.Join(titles, "”, “")).
		WithHint("first give the district's units the ids that the province's standard uses, and add officers with those roles")
}

// vacanciesUnder returns the roles that would lack staff if the district had the given organisation. It considers every
// procedure that the organisation runs, and treats officers on leave as present.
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
