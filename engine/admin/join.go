package admin

import (
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
)

// Joining names the districts for [Client.Join].
type Joining struct {
	// Districts are the ids of the districts.
	Districts []string
	// DryRun checks them and reports their changes, and writes nothing.
	DryRun bool
}

// Join makes independent districts members of the province that each names. They take its standard, and keep their own
// hours and days off. It checks all districts before it changes any. A member stays as it is, so an interrupted call
// can be repeated. The result warns of the procedures that a district stops running.
//
// The caller needs [auth.OpDistrictLoad] in each district and in its province. The error is [engine.ErrInvalid] if
// that province has no standard, if a due date would move, or if a [VacantRole] would appear.
func (c Client) Join(ctx context.Context, req Joining) (LoadResult, error) {
	_, call, err := c.begin(ctx, core.Change)
	if err != nil {
		return LoadResult{}, err
	}

	var files []engine.File
	dropped := map[string][]string{} // by district
	for _, district := range slices.Compact(slices.Sorted(slices.Values(req.Districts))) {
		current, err := For(c.client.Within(district)).DistrictFile(ctx)
		if err != nil {
			return LoadResult{}, err
		}
		file := engine.File{Name: district, Text: []byte(current.File)}
		dropped[district], err = call.checkJoining(ctx, district, file)
		if err != nil {
			return LoadResult{}, err
		}
		files = append(files, file)
	}

	doc := LoadResult{Districts: []LoadedDistrict{}}
	for _, file := range files {
		loaded, err := c.loadDistrict(ctx, file, districts.LoadOptions{Joins: true, DryRun: req.DryRun})
		if err != nil {
			return LoadResult{}, err
		}
		joined := loaded.Districts[0]
		if names := dropped[file.Name]; len(names) > 0 {
			warning := i18n.T(
				"the ward stops taking new cases of %s; to resume, adopt each for the province with motcua catalogue adopt",
				strings.Join(names, ", "))
			joined.Warnings = append(joined.Warnings, warning.In(call.Lang))
			joined.Cautions = append(joined.Cautions, warning)
		}
		doc.Districts = append(doc.Districts, joined)
	}
	return doc, nil
}

// checkJoining checks that a district with its current file can join its province, and returns the procedures that it
// would stop running.
func (c *call) checkJoining(ctx context.Context, district string, file engine.File) (dropped []string, err error) {
	by, err := c.authorOf(ctx, &file, "")
	if err != nil {
		return nil, err
	}
	before, err := c.Districts.Register(ctx, district)
	if err != nil {
		return nil, err
	}
	if before.Timeline.Latest().Wards() != nil {
		return nil, errs.New(errs.ErrInvalid, "%v is a province, and cannot become a member", before.Title)
	}

	tried, err := c.Districts.Load(ctx, file, districts.LoadOptions{Joins: true, DryRun: true, By: by})
	if err != nil {
		return nil, err
	}
	after := tried.Previewed.Register.Timeline.Latest()
	if after.Membership() == nil {
		return nil, errs.New(errs.ErrInvalid, "%v names no province that has a standard", before.Title).
			WithHint("give its file the key province, and give the file of that province the key wards")
	}

	movesDue := func(a scheduler.Adjustment) bool { return len(a.Dues) > 0 || len(a.Lifted) > 0 }
	if slices.ContainsFunc(tried.Adjusted, movesDue) {
		return nil, errs.New(errs.ErrInvalid, "%v cannot join, because the province's calendar would move a due date",
			before.Title).
			WithHint("first give it the province's days off, and write its present hours into its file")
	}
	if err := c.checkNoNewVacancy(ctx, before, after); err != nil {
		return nil, err
	}

	for _, name := range before.Timeline.Latest().Procedures() {
		if after.Version(name) == 0 {
			dropped = append(dropped, name)
		}
	}
	return dropped, nil
}

// checkNoNewVacancy returns ErrInvalid if an organisation has vacancies that a district does not have yet.
func (c *call) checkNoNewVacancy(ctx context.Context, district *register.State, after *organisation.View) error {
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
	return errs.New(errs.ErrInvalid, "%v cannot join, because nobody would be «%s»", district.Title, strings.Join(titles, "», «")).
		WithHint("first give its units the ids of the standard, and give them officers with those roles")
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
