package catalogue

import (
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/admin"
)

// coveragePage says what is identical in all wards, and then lists the exceptions.
type coveragePage struct {
	ui.Layout
	Headline                       string
	Common                         shortList // the procedures that all wards run in the same version
	Verdict                        string
	Wards, Procedures              int
	Exceptions, Vacancies, Classes []coverageRow
}

// coverageRow is what some districts have in common.
type coverageRow struct {
	Label               string
	Subjects, Districts shortList
}

// shortList is a list of which a page shows the first items, and folds the rest.
type shortList []string

// shortListLength is the number of items that a shortList shows at first.
const shortListLength = 3

// First returns the items that are shown.
func (l shortList) First() []string { return ui.FirstN(l, shortListLength) }

// Rest returns the items that are folded.
func (l shortList) Rest() []string { return l[len(l.First()):] }

// titlesOf returns the sorted titles of some districts.
func titlesOf(districts []string, titles map[string]string) (list shortList) {
	for _, district := range districts {
		list = append(list, titles[district])
	}
	slices.SortFunc(list, ui.CompareTitles)
	return list
}

// ShowCoverage shows which procedures the districts have in common, and where they differ.
func ShowCoverage(req *ui.Request) error {
	doc, err := admin.For(req.Client).Coverage(req.Ctx())
	if err != nil {
		return err
	}

	page := coveragePage{
		Layout:     req.NewLayout(req.Tr("Procedures across districts"), "/coverage"),
		Verdict:    render.CoverageVerdict(doc, req.Lang),
		Wards:      doc.Wards,
		Procedures: doc.Procedures,
		Exceptions: exceptionRows(req, &doc),
	}
	page.Headline = page.Verdict
	if hasCommonCatalogue(&doc) {
		page.Common = slices.SortedFunc(slices.Values(doc.Common), ui.CompareTitles)
		if len(doc.Exceptions) > 0 {
			page.Headline = req.Tr("%d {procedure is|procedures are} identical in all %d wards.",
				len(doc.Common), doc.Wards)
		}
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
			Subjects:  shortList{req.Tr("Class «%s»", class)},
			Districts: titlesOf(doc.Classes[class], doc.Titles),
		})
	}
	return req.Render(http.StatusOK, "catalogue/coverage.html", page)
}

// hasCommonCatalogue reports whether some procedures are known to be the same in all wards. That is not known while a
// district is behind, cannot be read or keeps a standard of its own.
func hasCommonCatalogue(doc *admin.Coverage) bool {
	leavesDoubt := func(e admin.Exception) bool {
		return e.Kind == admin.ExceptionBehind || e.Kind == admin.ExceptionIndependent
	}
	return doc.Wards > 1 && len(doc.Common) > 0 && !slices.ContainsFunc(doc.Exceptions, leavesDoubt)
}

// exceptionRows returns one row for the exceptions of a kind that the same districts have, so that the pilot of a whole
// decision, or a storm of several days, reads as one thing.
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
			districts := titlesOf(exception.Districts, doc.Titles)
			rows = append(rows, coverageRow{Label: labels[exception.Kind], Districts: districts})
		}
		row := &rows[rowOf[key]]
		row.Subjects = append(row.Subjects, exception.Title)
	}
	return rows
}
