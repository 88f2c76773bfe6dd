package webui

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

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
}

// catalogueRow is a version of a procedure: the one that the user's district runs, or else the usual one.
type catalogueRow struct {
	Name, Title, Code string
	Version           int
}

// showCatalogue lists the procedures that the user's district runs, and then the others in their usual versions.
func (req *request) showCatalogue() error {
	doc, err := req.client.Procedures(req.ctx())
	if err != nil {
		return err
	}

	page := cataloguePage{layout: req.newLayout(req.say("Procedures"), "/procedures")}
	others := doc.Usual()
	for _, v := range doc.Procedures {
		if slices.Contains(v.Districts, req.home.District) {
			page.Own = append(page.Own, catalogueRow{v.Procedure, v.Title, v.Code, v.Version})
			delete(others, v.Procedure)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(others)) { // so that equal titles come in the same order each time
		v := others[name]
		page.Others = append(page.Others, catalogueRow{v.Procedure, v.Title, v.Code, v.Version})
	}

	byTitle := func(a, b catalogueRow) int { return compareTitles(a.Title, b.Title) }
	slices.SortFunc(page.Own, byTitle)
	slices.SortFunc(page.Others, byTitle)
	return req.render(http.StatusOK, "catalogue.html", page)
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
	ID, Code string
	Version  int
	Within   string // the time limit of the whole case, if that is one fixed length
	CanAdopt bool
	Figures  *mapHeadline // nil if the map has no figures
	Map      drawnMap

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
	District, Since string
	Version         int      // 0 if it is the one shown
	Tightened       []string // the limits that the district has shortened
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
	page.Runs, err = req.districtUses(&doc)
	if err != nil {
		return err
	}
	return req.render(http.StatusOK, "procedure.html", page)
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
	// title, so it is left to the list of clocks.
	if within, isDate := req.describeOverallLimit(doc); !isDate {
		page.Within = within
	}
	for _, clock := range doc.Timers {
		page.Timers = append(page.Timers, timerRule{clock.Title.In(req.lang), clock.Allowance.In(req.lang)})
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

// districtUses lists the districts that run any version of a procedure.
func (req *request) districtUses(doc *view.Procedure) ([]districtUse, error) {
	all, err := req.client.Procedures(req.ctx())
	if err != nil {
		return nil, err
	}

	var uses []districtUse
	for _, published := range all.Procedures {
		if published.Procedure != doc.Procedure {
			continue
		}
		for _, adoption := range published.Adoptions {
			uses = append(uses, req.newDistrictUse(doc, published.Version, adoption))
		}
	}
	return uses, nil
}

// newDistrictUse describes a district that runs a version of the procedure that the page shows.
func (req *request) newDistrictUse(shown *view.Procedure, version int, adoption view.Adoption) districtUse {
	use := districtUse{District: adoption.DistrictTitle}
	if !adoption.Since.IsZero() { // zero means that the district has run it from the beginning
		use.Since = req.cal.Zone().Format(adoption.Since, "{date}")
	}
	if version != shown.Version { // its limits belong to a version that the page does not show
		use.Version = version
		return use
	}

	for _, name := range slices.Sorted(maps.Keys(adoption.Tightened)) {
		// A district tightens the limit of a step, or that of a clock.
		var title i18n.Text
		if state := shown.Machine.State(name); state != nil {
			title = state.Title
		} else if clock := shown.Machine.Timer(name); clock != nil {
			title = clock.Title
		}

		limits := strings.Join(adoption.Tightened[name], req.say(" or "))
		use.Tightened = append(use.Tightened, req.say("“%s” is shortened to %s", title, limits))
	}
	return use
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
