package catalogue

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/alphabet"
)

// cataloguePage is the template data for the list of published procedures. Own holds the procedures that the user's
// district runs, and Others holds the rest.
type cataloguePage struct {
	ui.Layout
	Own, Others []Row
	InUse       int // how many procedures the district runs
	Query       string
	IsPartial   bool // no procedure contains all the words of Query, so near matches are shown
	Pages       web.Pages
	Rollouts    rollouts     // empty unless the user may put procedures in force
	Shipped     shippedOffer // empty unless the user may also publish procedures
}

// Row describes one version of a procedure in a searchable list, such as the catalogue page or the clerk's choice of
// procedures.
type Row struct {
	Name, Title, Code, Sector string
	Version                   int
	URL                       string // of the procedure's page; set only on the catalogue page
}

// RowOfRun returns the [Row] for a procedure that a district runs.
func RowOfRun(p view.DistrictProcedure) Row {
	return Row{Name: p.Procedure, Title: p.Title, Code: p.Code, Sector: p.Sector, Version: p.Version}
}

// RowOfVersion returns the [Row] for a published version of a procedure.
func RowOfVersion(v view.CatalogueVersion) Row {
	return Row{Name: v.Procedure, Title: v.Title, Code: v.Code, Sector: v.Sector, Version: v.Version}
}

// Texts returns the fields of r that [web.Search] matches against.
func (r Row) Texts() web.Searchable {
	return web.Searchable{Title: r.Title, Code: r.Code, Sector: r.Sector}
}

// SortRows sorts rows by title, and then by name.
func SortRows(lang i18n.Lang, rows []Row) {
	compare := alphabet.Order(lang)
	slices.SortFunc(rows, func(a, b Row) int { return cmp.Or(compare(a.Title, b.Title), cmp.Compare(a.Name, b.Name)) })
}

// Show serves the catalogue, a searchable list of all published procedures. The procedures that the user's district
// runs come first. For administrators, the first page also lists the versions that can be put in force or withdrawn.
func Show(req *ui.Request) error {
	doc, err := req.Client.Procedures(req.Ctx())
	if err != nil {
		return err
	}

	page := cataloguePage{Layout: req.NewLayout(req.Tr("Procedures"), "/procedures")}
	addCatalogueRows(req, &page, doc.Usual())
	isFrontPage := page.Query == "" && page.Pages.PreviousURL == ""
	if isFrontPage && req.Can(auth.OpProcedureAdopt, req.User.District) {
		page.Rollouts = GroupRollouts(req, &doc)
		if req.Can(auth.OpProcedurePublish, "") {
			page.Shipped = offerShipped(req, &doc)
		}
	}
	return req.Render(http.StatusOK, "catalogue/catalogue.html", page)
}

// addCatalogueRows fills the catalogue page with one page of the procedures that match the URL's search parameter "q".
// Procedures that the user's district runs go in page.Own, and the rest in page.Others.
//
// usual holds the most widely used version of every procedure. addCatalogueRows deletes the district's own procedures
// from that map.
func addCatalogueRows(req *ui.Request, page *cataloguePage, usual map[string]view.CatalogueVersion) {
	var own, others []Row
	for _, run := range req.Home.Procedures {
		own = append(own, RowOfRun(run))
		delete(usual, run.Procedure)
	}
	for _, version := range usual {
		others = append(others, RowOfVersion(version))
	}
	SortRows(req.Lang, own)
	SortRows(req.Lang, others)
	page.InUse = len(own)

	page.Query = strings.TrimSpace(req.R.URL.Query().Get("q"))
	rows := slices.Concat(own, others)
	rows, page.IsPartial = web.Search(rows, page.Query, Row.Texts)
	rows, page.Pages = web.PageOf(rows, req.R.URL)
	for _, row := range rows {
		row.URL = req.WithChoices("/procedures/" + row.Name)
		if !req.R.URL.Query().Has("district") { // a chosen district may run another version
			row.URL = ui.WithParam(row.URL, "version", strconv.Itoa(row.Version))
		}
		if _, isOther := usual[row.Name]; isOther {
			page.Others = append(page.Others, row)
		} else {
			page.Own = append(page.Own, row)
		}
	}
}
