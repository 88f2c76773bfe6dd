package webui

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// cataloguePage lists the procedures that the user's district runs, and the others.
type cataloguePage struct {
	layout
	Own, Others []catalogueRow
	InUse       int // how many procedures the district runs
	Query       string
	IsPartial   bool // no row has all the words of Query
	Pages       web.Pages
	Rollouts    rollouts     // empty unless the user may adopt
	Shipped     shippedOffer // empty unless they may also publish
}

// catalogueRow is a version of a procedure: the one that the user's district runs, or else the usual one.
type catalogueRow struct {
	Name, Title, Code, Sector string
	Version                   int
}

func rowOfRun(p view.DistrictProcedure) catalogueRow {
	return catalogueRow{Name: p.Procedure, Title: p.Title, Code: p.Code, Sector: p.Sector, Version: p.Version}
}

func rowOfVersion(v view.CatalogueVersion) catalogueRow {
	return catalogueRow{Name: v.Procedure, Title: v.Title, Code: v.Code, Sector: v.Sector, Version: v.Version}
}

func (r catalogueRow) texts() web.Searchable {
	return web.Searchable{Title: r.Title, Code: r.Code, Sector: r.Sector}
}

// sortRows sorts procedures by title, and then by name. It folds each title only once, as there may be thousands.
func sortRows(rows []catalogueRow) {
	keys := make(map[string]string, len(rows))
	for _, row := range rows {
		keys[row.Name] = i18n.Fold(row.Title) + " " + row.Name
	}
	slices.SortFunc(rows, func(a, b catalogueRow) int { return cmp.Compare(keys[a.Name], keys[b.Name]) })
}

// showCatalogue lists the procedures that the user's district runs, and then the others in their usual versions.
func (req *request) showCatalogue() error {
	doc, err := req.client.Procedures(req.ctx())
	if err != nil {
		return err
	}

	page := cataloguePage{layout: req.newLayout(req.say("Procedures"), "/procedures")}
	req.addCatalogueRows(&page, doc.Usual())
	isFrontPage := page.Query == "" && page.Pages.PreviousURL == ""
	if isFrontPage && req.can(auth.OpProcedureAdopt, req.user.District) {
		page.Rollouts = req.groupRollouts(&doc)
		if req.can(auth.OpProcedurePublish, "") {
			page.Shipped = req.offerShipped(&doc)
		}
	}
	return req.render(http.StatusOK, "catalogue/catalogue.html", page)
}

// addCatalogueRows adds one page of the procedures that match the search. It deletes from usual those that the user's
// district runs.
func (req *request) addCatalogueRows(page *cataloguePage, usual map[string]view.CatalogueVersion) {
	var own, others []catalogueRow
	for _, run := range req.home.Procedures {
		own = append(own, rowOfRun(run))
		delete(usual, run.Procedure)
	}
	for _, version := range usual {
		others = append(others, rowOfVersion(version))
	}
	sortRows(own)
	sortRows(others)
	page.InUse = len(own)

	page.Query = strings.TrimSpace(req.r.URL.Query().Get("q"))
	rows := slices.Concat(own, others)
	rows, page.IsPartial = web.Search(rows, page.Query, catalogueRow.texts)
	rows, page.Pages = web.PageOf(rows, req.r.URL)
	for _, row := range rows {
		if _, isOther := usual[row.Name]; isOther {
			page.Others = append(page.Others, row)
		} else {
			page.Own = append(page.Own, row)
		}
	}
}

// versionOrUsual returns a version of a procedure or, for 0, the one that most districts run.
func (req *request) versionOrUsual(name string, version int) (view.Procedure, error) {
	if version == 0 {
		all, err := req.client.Procedures(req.ctx())
		if err != nil {
			return view.Procedure{}, err
		}
		version = all.Usual()[name].Version
	}
	return req.client.Procedure(req.ctx(), name, version)
}

// procedurePage shows a published procedure: its map, and below that what is needed only for reference.
type procedurePage struct {
	layout
	ID, Code   string
	Version    int
	Within     string // the time limit of the whole case, if that is one fixed length
	CanAdopt   bool
	Migrations []view.Choice // links that bring the cases of other versions to this one
	Figures    *mapHeadline  // nil if the map has no figures
	Map        drawnMap

	Documents         []string // those of the opening
	Fee               string
	Timers            []timerRule
	Moves             []render.MoveGroup
	Basis, Unverified []string
	Runs              []districtUse
}

// timerRule is a time limit of the whole case.
type timerRule struct{ Title, Allowance string }

// districtUse is a district that runs the procedure.
type districtUse struct {
	District string
	Version  int
}

// showProcedure shows the version in the URL. Without one, it shows the version of the district whose figures
// mapFigures returns, or else that of the user's district, or else the one that most districts run.
func (req *request) showProcedure() error {
	name := req.r.PathValue("name")
	figures, err := req.mapFigures(name)
	if err != nil {
		return err
	}

	version, _ := strconv.Atoi(req.r.URL.Query().Get("version")) // without a number it is 0, which names no version
	doc, err := req.versionOrUsual(name, cmp.Or(version, deref(figures).Version, req.home.Runs(name).Version))
	if err != nil {
		return err
	}
	if doc.Version != deref(figures).Version { // the figures belong to the steps of the district's version
		figures = nil
	}
	// Only the figures of an auditor, whom this right marks, count confidential cases. Anybody else's would claim that
	// no case is pending.
	if figures != nil && doc.Confidential && !req.can(auth.OpAuditExport, figures.District) {
		figures = nil
	}

	options, err := req.mapOptions(figures)
	if err != nil {
		return err
	}

	page := req.newProcedurePage(&doc, options)
	if err := req.addUses(&page); err != nil {
		return err
	}
	return req.render(http.StatusOK, "catalogue/procedure.html", page)
}

// newProcedurePage describes a procedure, without the districts that run it.
func (req *request) newProcedurePage(doc *view.Procedure, options render.MapOptions) procedurePage {
	page := procedurePage{
		layout:     req.newLayout(doc.Title.In(req.lang), "/procedures"),
		ID:         doc.Procedure,
		Code:       cmp.Or(doc.Code, doc.Procedure),
		Version:    doc.Version,
		CanAdopt:   req.can(auth.OpProcedureAdopt, req.user.District),
		Map:        drawMap(doc, options),
		Documents:  req.openingDocuments(doc),
		Fee:        deref(doc.Fee).In(req.lang),
		Moves:      render.MoveTable(doc, options),
		Basis:      doc.Legal.Basis,
		Unverified: doc.Legal.Unverified,
	}
	if options.Figures != nil {
		page.Figures = req.newMapHeadline(options.Figures)
		req.noteDamaged(options.Figures.AsOf.Damaged)
	}

	// The heading states the limit as a length of time. For a limit that is a date field, the text is just that field's
	// title, so it is left to the list of timers.
	if within, isDate := req.describeOverallLimit(doc); !isDate {
		page.Within = within
	}
	for _, timer := range doc.Timers {
		page.Timers = append(page.Timers, timerRule{timer.Title.In(req.lang), timer.Allowance.In(req.lang)})
	}
	return page
}

// openingDocuments names the documents that open a case, in the order of the file. One that only some openings
// need is marked.
func (req *request) openingDocuments(doc *view.Procedure) (titles []string) {
	opening := doc.Machine.Open
	needs := slices.Clone(opening.Needs)
	for _, branch := range opening.Branches {
		needs = append(needs, branch.Needs...)
	}

	for _, document := range doc.Documents {
		title := document.Title.In(req.lang)
		switch {
		case slices.Contains(opening.Needs, procedure.Need{Name: document.Name}):
			titles = append(titles, title)
		case slices.ContainsFunc(needs, func(need procedure.Need) bool { return need.Name == document.Name }):
			titles = append(titles, req.say("%s (if needed)", title))
		}
	}
	return titles
}

// addUses adds the districts that run any version of the procedure and, if its own version is in force, the migrations.
func (req *request) addUses(page *procedurePage) error {
	all, err := req.client.Procedures(req.ctx())
	if err != nil {
		return err
	}

	versions := slices.DeleteFunc(all.Procedures, func(v view.CatalogueVersion) bool { return v.Procedure != page.ID })
	isInForce := slices.ContainsFunc(versions, func(v view.CatalogueVersion) bool {
		return v.Version == page.Version && len(v.Districts) > 0
	})
	for _, published := range versions {
		for _, title := range titlesOf(published.Districts, all.Titles) {
			page.Runs = append(page.Runs, districtUse{District: title, Version: published.Version})
		}
		if isInForce && published.Version != page.Version {
			page.Migrations = append(page.Migrations, req.migrationLink(page.ID, published.Version, page.Version))
		}
	}
	return nil
}

// describeOverallLimit words the time limit of the whole case, or returns "" unless there is exactly one.
// If that limit is a date field of the case, the text is the field's title and isDate is true.
func (req *request) describeOverallLimit(doc *view.Procedure) (text string, isDate bool) {
	deadlines := doc.Machine.Deadlines()
	if len(deadlines) != 1 || len(deadlines[0].Within.Limits) != 1 {
		return "", false
	}

	only := deadlines[0].Within.Limits[0]
	switch {
	case !only.UntilTitle.IsZero():
		return view.Uncapitalise(only.UntilTitle.In(req.lang)), true
	case only.Limit.Unit == calendar.SameDay:
		return req.withinSameDay(only.Limit.Limit), false
	}
	return deadlines[0].Within.Text().In(req.lang), false
}

// withinSameDay words a limit of the same day for a sentence that already says "within". In Vietnamese, the
// limit's own text would repeat that word.
func (req *request) withinSameDay(limit calendar.Limit) string {
	day := req.say("within::same day")
	if limit.CutOff == 0 {
		return day
	}

	minutes := max(limit.CutOff, 0) // calendar.CutOffMidnight is negative
	return req.say("%s, cut-off %s", day, fmt.Sprintf("%02d:%02d", minutes/60, minutes%60))
}
