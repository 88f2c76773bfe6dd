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
}

// measuredDistricts returns the districts for which the named procedure's diagram can show statistics, sorted by title.
func measuredDistricts(req *ui.Request, all *view.Catalogue, name string) (list []measuredDistrict) {
	for _, version := range all.Procedures {
		if version.Procedure != name {
			continue
		}
		for _, id := range version.Districts {
			if req.Can(auth.OpReport, id) {
				list = append(list, measuredDistrict{id, cmp.Or(all.Titles[id], id), version.Version})
			}
		}
	}
	alphabet.Sort(req.Lang, list, func(d measuredDistrict) string { return d.title })
	return list
}

// chosenDistrict returns the id of the district that the URL parameter "district" names. The default is the user's own.
// If that does not run the procedure, as a province does not, it is the first of measured that runs version, or any
// version if that is 0.
func chosenDistrict(req *ui.Request, measured []measuredDistrict, name string, version int) string {
	district := req.User.District
	i := slices.IndexFunc(measured, func(d measuredDistrict) bool { return version == 0 || d.version == version })
	if i >= 0 && req.Home.Runs(name).Version == 0 {
		district = measured[i].id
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
