package adminui

import (
	"slices"

	"github.com/motcua/motcua/engine/view"
)

// describeProvince rearranges the main administration page for a province, which is a district that oversees other
// districts. The first column shows the overseen districts, their procedures and the calendar. The cards about the
// province's own office move to the second column, because that office has few officers and usually no cases.
func (a *Administration) describeProvince(page *adminPage, districts []view.Choice) error {
	runs, err := a.proceduresOfProvince(districts)
	if err != nil {
		return err
	}
	page.IsProvince = true
	page.Districts = len(districts)
	page.Runs = len(runs)

	office := a.wardSection()
	office.Title = a.Tr("The province")
	staff := a.staffSection()
	staff.Title = a.Tr("The province's own staff")
	units := a.unitSection()
	units.Title = a.Tr("The province's own units")
	page.Columns = [2][]adminSection{
		{a.memberSection(), a.procedureSection(runs), a.calendarSection()},
		{office, staff, units, a.serverSection()},
	}
	return nil
}

// proceduresOfProvince lists the procedures in force in a province, for its administration page. It covers the
// province's own office and the given districts, which the province oversees. Each procedure appears once, in its most
// widely used version. The order is unspecified.
func (a *Administration) proceduresOfProvince(districts []view.Choice) (runs []view.DistrictProcedure, err error) {
	catalogue, err := a.Request.Client.Procedures(a.Ctx())
	if err != nil {
		return nil, err
	}

	isInside := map[string]bool{a.district.District: true}
	for _, district := range districts {
		isInside[district.Value] = true
	}
	for i := range catalogue.Procedures {
		version := &catalogue.Procedures[i]
		version.Districts = slices.DeleteFunc(version.Districts, func(id string) bool { return !isInside[id] })
	}

	for _, version := range catalogue.Usual() {
		if len(version.Districts) > 0 {
			run := view.DistrictProcedure{Procedure: version.Procedure, Version: version.Version, Title: version.Title}
			runs = append(runs, run)
		}
	}
	return runs, nil
}
