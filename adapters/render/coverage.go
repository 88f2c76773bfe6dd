package render

import (
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// coverageText formats the report on whether wards follow their province's standard configuration. After a summary, it
// lists:
//
//   - the deviations from the standard;
//   - the roles that no officer fills;
//   - the wards in each class, which is a category such as "remote" that can have its own time limits.
func coverageText(coverage admin.Coverage, lang i18n.Lang) string {
	p := NewPrinter(lang)
	places := func(districts []string) string {
		return p.places(mapSlice(districts, func(id string) string { return titleOf(coverage.Titles, id) }))
	}

	p.Line("%s", CoverageVerdict(coverage, lang))
	for _, exception := range coverage.Exceptions {
		p.Line("  %s: %s", exception.Title, places(exception.Districts))
	}
	for _, vacancy := range coverage.Vacancies {
		p.Line("%s", p.vacancyLine(vacancy))
	}
	if len(coverage.Vacancies) > 0 {
		p.Line("  %s", p.Tr("A role also counts as vacant if its only officer is on leave without a substitute, or would have to approve their own work."))
	}
	for _, class := range slices.Sorted(maps.Keys(coverage.Classes)) {
		p.Line("%s: %s", p.Tr("Class “%s”", class), places(coverage.Classes[class]))
	}
	return p.String()
}

// CoverageVerdict returns a summary, in lang, of whether every ward follows its province's standard configuration and
// has the staff for it. An example is "All 12 wards follow the standard exactly."
func CoverageVerdict(coverage admin.Coverage, lang i18n.Lang) string {
	p := NewPrinter(lang)
	exceptions := len(coverage.Exceptions)
	switch {
	case len(coverage.Titles) == 0:
		return p.Tr("No district is loaded.")
	case len(coverage.Vacancies) > 0:
		verdict := p.Tr("Some cases cannot be finished, because a role is vacant.")
		return verdict + textIf(exceptions > 0, " "+p.Tr("The standard also has %d {exception|exceptions}.", exceptions))
	case coverage.Wards == 0 && exceptions > 0:
		return p.Tr("No ward is known to follow a province’s standard.")
	case exceptions > 0:
		return p.Tr("%d {exception|exceptions}; %d of %d wards follow the standard exactly.",
			exceptions, coverage.Identical, coverage.Wards)
	case coverage.Wards <= 1:
		return p.Tr("%d {procedure is|procedures are} in force, and there are no wards to compare.", coverage.Procedures)
	case coverage.Provinces > 1:
		return p.Tr("All %d wards follow their province’s standard exactly.", coverage.Wards)
	}
	return p.Tr("All %d wards follow the standard exactly.", coverage.Wards)
}

// vacancyLine returns a line that reports a role which no officer fills, with the number of procedures and the
// districts affected.
func (p *Printer) vacancyLine(v admin.VacantRole) string {
	procedures := p.Tr("%d {procedure|procedures}", len(v.Procedures))
	places := p.places(v.DistrictTitles)
	// A role such as "head@kinh_te" means the head of the department kinh_te. Show both parts, because an administrator
	// needs them to fill the vacancy, and the role's title does not give them.
	if rank, body := procedure.SplitRole(v.Role); body != "" {
		return p.Tr("No officer fills the role “%s” (the role “%s” in the unit that acts as “%s”). It is needed for %s, in: %s",
			v.Title, rank, body, procedures, places)
	}
	return p.Tr("No officer fills the role “%s”, which is needed for %s: %s", v.Title, procedures, places)
}
