package catalogue

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// cataloguePage lists the procedures that the user's district runs, and the others.
type cataloguePage struct {
	ui.Layout
	Own, Others []Row
	InUse       int // how many procedures the district runs
	Query       string
	IsPartial   bool // no row has all the words of Query
	Pages       web.Pages
	Rollouts    rollouts     // empty unless the user may adopt
	Shipped     shippedOffer // empty unless they may also publish
}

// Row is a version of a procedure: the one that the user's district runs, or else the usual one.
type Row struct {
	Name, Title, Code, Sector string
	Version                   int
}

// RowOfRun returns the row of a procedure that a district runs.
func RowOfRun(p view.DistrictProcedure) Row {
	return Row{Name: p.Procedure, Title: p.Title, Code: p.Code, Sector: p.Sector, Version: p.Version}
}

// RowOfVersion returns the row of a published version.
func RowOfVersion(v view.CatalogueVersion) Row {
	return Row{Name: v.Procedure, Title: v.Title, Code: v.Code, Sector: v.Sector, Version: v.Version}
}

// Texts returns the texts by which a search finds the row.
func (r Row) Texts() web.Searchable {
	return web.Searchable{Title: r.Title, Code: r.Code, Sector: r.Sector}
}

// SortRows sorts procedures by title, and then by name. It folds each title only once, as there may be thousands.
func SortRows(rows []Row) {
	keys := make(map[string]string, len(rows))
	for _, row := range rows {
		keys[row.Name] = i18n.Fold(row.Title) + " " + row.Name
	}
	slices.SortFunc(rows, func(a, b Row) int { return cmp.Compare(keys[a.Name], keys[b.Name]) })
}

// Show lists the procedures that the user's district runs, and then the others in their usual versions.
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

// addCatalogueRows adds one page of the procedures that match the search. It deletes from usual those that the user's
// district runs.
func addCatalogueRows(req *ui.Request, page *cataloguePage, usual map[string]view.CatalogueVersion) {
	var own, others []Row
	for _, run := range req.Home.Procedures {
		own = append(own, RowOfRun(run))
		delete(usual, run.Procedure)
	}
	for _, version := range usual {
		others = append(others, RowOfVersion(version))
	}
	SortRows(own)
	SortRows(others)
	page.InUse = len(own)

	page.Query = strings.TrimSpace(req.R.URL.Query().Get("q"))
	rows := slices.Concat(own, others)
	rows, page.IsPartial = web.Search(rows, page.Query, Row.Texts)
	rows, page.Pages = web.PageOf(rows, req.R.URL)
	for _, row := range rows {
		if _, isOther := usual[row.Name]; isOther {
			page.Others = append(page.Others, row)
		} else {
			page.Own = append(page.Own, row)
		}
	}
}
