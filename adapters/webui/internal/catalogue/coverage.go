package catalogue

import (
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/alphabet"
)

// coveragePage is the template data for the page that compares a province's wards. The page lists the differences,
// and then shows the version of each procedure in each ward.
type coveragePage struct {
	ui.Layout
	Headline                       string
	Grid                           render.CatalogueGrid
	Verdict                        string
	Wards, Procedures              int
	Exceptions, Vacancies, Classes []coverageRow
}

// coverageRow is one row on the page that compares districts. It lists a group of districts, and what they have in
// common (Subjects). For example, they may all run a different version of a procedure, or all lack an officer for a
// role.
type coverageRow struct {
	Label               string
	Subjects, Districts shortList
}

// shortList is a list that a page shows in two parts: the first few items, and the rest collapsed.
type shortList []string

// shortListLength is the number of items that a shortList shows at first.
const shortListLength = 3

// First returns the items that are always visible.
func (l shortList) First() []string { return ui.FirstN(l, shortListLength) }

// Rest returns the items that are collapsed at first.
func (l shortList) Rest() []string { return l[len(l.First()):] }

// titlesOf looks up each district ID in titles, and returns the display names in alphabetical order.
func titlesOf(lang i18n.Lang, districts []string, titles map[string]string) (list shortList) {
	for _, district := range districts {
		list = append(list, titles[district])
	}
	slices.SortFunc(list, alphabet.Order(lang))
	return list
}

// ShowCoverage serves the page that compares a province's wards. The page lists the wards that differ and the roles
// that lack staff, and shows the grid of procedures and districts. It also lists the wards in each class, a category
// such as "remote" that can have different time limits.
func ShowCoverage(req *ui.Request) error {
	doc, err := admin.For(req.Client).Coverage(req.Ctx())
	if err != nil {
		return err
	}

	all, err := req.Client.Procedures(req.Ctx())
	if err != nil {
		return err
	}

	page := coveragePage{
		Grid:       render.NewCatalogueGrid(&all, req.Lang),
		Layout:     req.NewLayout(req.Tr("Procedures across districts"), "/coverage"),
		Verdict:    render.CoverageVerdict(doc, req.Lang),
		Wards:      doc.Wards,
		Procedures: doc.Procedures,
		Exceptions: exceptionRows(req, &doc),
	}
	page.Headline = page.Verdict
	switch {
	case len(doc.Vacancies) > 0:
	case hasCommonCatalogue(&doc) && len(doc.Exceptions) > 0:
		page.Headline = req.Tr("%d {procedure is|procedures are} identical in all %d wards.", len(doc.Common), doc.Wards)
	case doc.Wards == 0 && page.Grid.Districts > 1 && len(all.Missing) == 0:
		page.Headline = page.Grid.Verdict(req.Lang)
	}

	for _, vacancy := range doc.Vacancies {
		page.Vacancies = append(page.Vacancies, coverageRow{
			Label:     req.Tr("%d {procedure|procedures}", len(vacancy.Procedures)),
			Subjects:  shortList{vacancy.Title},
			Districts: vacancy.DistrictTitles,
		})
	}
	for _, class := range slices.Sorted(maps.Keys(doc.Classes)) {
		page.Classes = append(page.Classes, coverageRow{
			Subjects:  shortList{req.Tr("Class “%s”", class)},
			Districts: titlesOf(req.Lang, doc.Classes[class], doc.Titles),
		})
	}
	return req.Render(http.StatusOK, "catalogue/coverage.html", page)
}

// hasCommonCatalogue reports whether some procedures are known to be identical in all of a province's wards. It returns
// false if there are fewer than two wards. It also returns false if any district is unreadable, has an outdated copy of
// the province's configuration, or is configured independently.
func hasCommonCatalogue(doc *admin.Coverage) bool {
	leavesDoubt := func(e admin.Exception) bool {
		return e.Kind == admin.ExceptionBehind || e.Kind == admin.ExceptionIndependent
	}
	return doc.Wards > 1 && len(doc.Common) > 0 && !slices.ContainsFunc(doc.Exceptions, leavesDoubt)
}

// exceptionRows returns table rows for the ways in which districts differ from their province's shared configuration.
// Differences share a row if they have the same kind and affect the same districts. For example, a trial of ten
// procedures in the same two districts takes one row instead of ten.
func exceptionRows(req *ui.Request, doc *admin.Coverage) (rows []coverageRow) {
	labels := map[admin.ExceptionKind]string{
		admin.ExceptionVersion:     req.Tr("Another version"),
		admin.ExceptionCalendar:    req.Tr("Calendar"),
		admin.ExceptionBehind:      req.Tr("Not up to date"),
		admin.ExceptionIndependent: req.Tr("Independent"),
	}

	rowOf := map[string]int{}
	for _, exception := range doc.Exceptions {
		key := string(exception.Kind) + " " + strings.Join(exception.Districts, " ")
		if _, hasRow := rowOf[key]; !hasRow {
			rowOf[key] = len(rows)
			districts := titlesOf(req.Lang, exception.Districts, doc.Titles)
			rows = append(rows, coverageRow{Label: labels[exception.Kind], Districts: districts})
		}
		row := &rows[rowOf[key]]
		row.Subjects = append(row.Subjects, exception.Title)
	}
	return rows
}
