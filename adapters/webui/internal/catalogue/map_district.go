package catalogue

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/alphabet"
)

// This file chooses the district whose statistics a procedure's diagram shows.

// measuredDistrict is a district that runs a procedure, and whose statistics the user may read.
type measuredDistrict struct {
	id, title string
	version   int
	figures   *report.DistrictCount // of the procedure in the page's period; nil if there is nothing to compare
}

// measuredDistricts returns the districts for which the named procedure's diagram can show statistics, sorted by title.
func measuredDistricts(req *ui.Request, all *view.Catalogue, name string) (list []measuredDistrict) {
	for _, version := range all.Procedures {
		if version.Procedure != name {
			continue
		}
		for _, id := range version.Districts {
			if req.Can(auth.OpReport, id) {
				list = append(list, measuredDistrict{id: id, title: cmp.Or(all.Titles[id], id), version: version.Version})
			}
		}
	}
	alphabet.Sort(req.Lang, list, func(d measuredDistrict) string { return d.title })
	return list
}

// compareDistricts sets the figures of the named procedure in each of measured, for the period in the URL. It does
// nothing unless there are several districts.
func compareDistricts(req *ui.Request, measured []measuredDistrict, name string) error {
	if len(measured) < 2 {
		return nil
	}
	query := report.OverviewQuery{Period: view.Period(req.R.URL.Query().Get("period")), OnlyProcedure: name}
	city, err := report.For(req.Client.InDistrict("")).Overview(req.Ctx(), query)
	if err != nil {
		return err
	}

	for _, figures := range city.Districts {
		if i := slices.IndexFunc(measured, func(d measuredDistrict) bool { return d.id == figures.District }); i >= 0 {
			measured[i].figures = &figures
		}
	}
	return nil
}

// cases returns how many of the procedure's cases the district received or counted in the page's period.
func (d measuredDistrict) cases() int {
	if d.figures == nil {
		return 0
	}
	return max(d.figures.Received, d.figures.Due())
}

// chosenDistrict returns the id of the district that the URL parameter "district" names. The default is the user's own.
// If that does not run the procedure, as a province does not, it is the one of measured that has the most cases, among
// those that run version. A version of 0 admits them all.
func chosenDistrict(req *ui.Request, measured []measuredDistrict, name string, version int) string {
	district := req.User.District
	runsOther := func(d measuredDistrict) bool { return version != 0 && d.version != version }
	candidates := slices.DeleteFunc(slices.Clone(measured), runsOther)
	if len(candidates) > 0 && req.Home.Runs(name).Version == 0 {
		district = slices.MaxFunc(candidates, func(a, b measuredDistrict) int { return a.cases() - b.cases() }).id
	}
	return cmp.Or(req.R.URL.Query().Get("district"), district)
}

// newDistrictMenu returns the menu for choosing among measured, in which the district of figures is selected. It has
// no links if there is nothing to choose. The links keep the period, and show the version that each district runs.
func newDistrictMenu(
	req *ui.Request, all *view.Catalogue, measured []measuredDistrict, figures *report.ProcedureMap,
) ui.PeriodMenu {
	selected := figures.District
	menu := ui.PeriodMenu{Title: cmp.Or(all.Titles[selected], req.Home.Title)}
	if len(measured) == 1 && measured[0].id == selected {
		return menu
	}
	for _, d := range measured {
		address := ui.PeriodURL(req.R.URL.Path, d.id, figures.Period)
		menu.Links = append(menu.Links, ui.NavTab{Title: d.title, URL: address, Current: d.id == selected})
	}
	return menu
}
