package webui

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view"
)

// coveragePage answers which wards lack which procedures: the differences, the schedule, what is
// published and waits, and then what all have in common.
type coveragePage struct {
	layout
	Notice                   *banner
	Wards, Common, Differing int
	InUse                    int // the procedures that some ward runs
	Sections                 []coverageSection
}

// coverageSection is a list that shows its first rows, unless the page was asked for all of it.
type coverageSection struct {
	ID, Title string
	Rows      []coverageRow
	Total     int // set if there are more than Rows
}

// coverageRow is a procedure or a calendar.
type coverageRow struct {
	Date, Title, URL string
	Most             string // the version that the row is about
	Groups           []wardGroup
	Remarks          []string
	IsOverdue        bool
	AdoptURL         string // "" unless the user may adopt Version
	Version          int
	Links            []view.Choice // further actions, with their addresses as values
	Cancel           url.Values    // the fields of the form that cancels it, or nil
}

// wardGroup names the first wards that have something in common, and folds the rest.
type wardGroup struct {
	Label, First, Rest string
	More               int
}

// The rows of a section, and the districts of a group, that are shown at first.
const (
	coverageRows  = 10
	coverageWards = 3
)

func (req *request) showCoverage() error { return req.renderCoverage(http.StatusOK, nil) }

func (req *request) renderCoverage(status int, notice *banner) error {
	doc, err := admin.For(req.client).Coverage(req.ctx())
	if err != nil {
		return err
	}
	if req.r.URL.Query().Get("format") == "csv" {
		req.w.Header().Set("Content-Type", "text/csv; charset=utf-8")
		req.w.Header().Set("Content-Disposition", `attachment; filename="coverage.csv"`)
		return render.CoverageCSV(req.w, doc, req.lang)
	}
	req.missing = doc.Missing
	c := coverage{request: req, doc: &doc, mayAdopt: req.can(auth.OpProcedureAdopt, "")}
	differing, waiting, common := c.procedureRows()
	p := coveragePage{
		layout: req.newLayout(req.say("Procedures across districts"), "/coverage"), Notice: notice,
		Wards: len(doc.Districts), Common: len(common), Differing: len(differing), InUse: len(common) + len(differing),
	}
	for _, s := range []coverageSection{
		{ID: "differing", Title: req.say("Still different"), Rows: append(c.calendarRows(), differing...)},
		{ID: "decisions", Title: req.say("Decisions"), Rows: c.decisionRows()},
		{ID: "scheduled", Title: req.say("Scheduled"), Rows: c.scheduledRows()},
		{ID: "waiting", Title: req.say("Published, and in force nowhere"), Rows: waiting},
		{ID: "common", Title: req.say("The same everywhere"), Rows: common},
	} {
		if len(s.Rows) > coverageRows && req.r.URL.Query().Get("all") != s.ID {
			s.Rows, s.Total = s.Rows[:coverageRows], len(s.Rows)
		}
		if len(s.Rows) > 0 {
			p.Sections = append(p.Sections, s)
		}
	}
	return req.render(status, "coverage.html", p)
}

// cancelAdoption drops a scheduled version in the wards of its row.
func (req *request) cancelAdoption() error {
	if err := req.r.ParseForm(); err != nil {
		return errNoPage
	}
	form := req.r.PostForm
	version, _ := strconv.Atoi(form.Get("version")) // none stands for a procedure that is to be stopped
	a := admin.Adoption{Procedure: form.Get("procedure"), Version: version, Districts: strings.Fields(form.Get("districts")), Cancel: true}
	_, err := admin.For(req.client.Within("")).Adopt(req.ctx(), a)
	if err == nil {
		return req.redirect("/coverage")
	}
	if !errors.Is(err, engine.ErrNotFound) && !web.IsClockUntrusted(err) {
		return err
	}
	return req.renderCoverage(req.rejection(err))
}

// coverage turns a document into rows.
type coverage struct {
	*request
	doc      *admin.Coverage
	mayAdopt bool
}

// procedureRows returns the procedures in which wards differ, the versions that wait to be adopted, and
// the procedures that all wards run alike, each sorted by title after those with cases to migrate.
func (c *coverage) procedureRows() (differing, waiting, common []coverageRow) {
	for i := range c.doc.Procedures {
		p := &c.doc.Procedures[i]
		used := slices.DeleteFunc(slices.Clone(p.Versions), func(v admin.VersionCoverage) bool { return v.Districts == 0 })
		if last := p.Versions[len(p.Versions)-1]; last.Districts == 0 && last.Decision == "" && !last.IsWithdrawn && !c.isScheduled(p.Procedure, last.Version) {
			waiting = append(waiting, c.offer(c.newRow(p, last.Version), p.Procedure, ""))
		}
		if len(used) == 0 {
			continue
		}
		highest := used[len(used)-1]
		row := c.newRow(p, highest.Version)
		row.Remarks = c.openCases(p, highest.Version)
		row.Links = c.migrations(p, highest.Version)
		if highest.Districts == len(c.doc.Districts) {
			common = append(common, row)
			continue
		}
		row.Most += ": " + c.places(highest.Districts)
		for _, v := range slices.Backward(used[:len(used)-1]) {
			row.Groups = append(row.Groups, c.group(c.version(v.Version), p.RunBy(v.Version)))
		}
		if len(p.Lacking) > 0 {
			row.Groups = append(row.Groups, c.group(c.say("Missing in"), p.Lacking))
		}
		differing = append(differing, c.offer(row, p.Procedure, "&rest"))
	}
	for _, rows := range [][]coverageRow{differing, waiting, common} {
		slices.SortFunc(rows, func(a, b coverageRow) int { return cmp.Or(len(b.Links)-len(a.Links), compareTitles(a.Title, b.Title)) })
	}
	return differing, waiting, common
}

func (c *coverage) newRow(p *admin.ProcedureCoverage, version int) coverageRow {
	return coverageRow{Title: p.Title, URL: procedureVersionURL(p.Procedure, version), Most: c.version(version), Version: version}
}

func procedureVersionURL(name string, version int) string {
	return "/procedures/" + name + "?version=" + strconv.Itoa(version)
}

// offer adds the link that puts the row's version in force. query is added to its address.
func (c *coverage) offer(row coverageRow, procedure, query string) coverageRow {
	if c.mayAdopt {
		row.AdoptURL = "/procedures/" + procedure + "/adopt?version=" + strconv.Itoa(row.Version) + query
	}
	return row
}

func (c *coverage) isScheduled(procedure string, version int) bool {
	return slices.ContainsFunc(c.doc.Scheduled, func(s admin.ScheduledAdoption) bool { return s.Procedure == procedure && s.Version == version })
}

// openCases describes the open cases under other versions than one, and the versions that were withdrawn.
func (c *coverage) openCases(p *admin.ProcedureCoverage, except int) (remarks []string) {
	for _, v := range slices.Backward(p.Versions) {
		switch {
		case v.IsWithdrawn && v.OpenCases > 0:
			remarks = append(remarks, c.say("%d open {case|cases} under the withdrawn version %d", v.OpenCases, v.Version))
		case v.IsWithdrawn:
			remarks = append(remarks, c.say("Version %d was withdrawn", v.Version))
		case v.Version != except && v.OpenCases > 0:
			remarks = append(remarks, c.say("%d open {case|cases} still under version %d", v.OpenCases, v.Version))
		}
	}
	return remarks
}

// migrations returns a link for each amended or withdrawn version that has open cases, to migrate them to the version in force.
func (c *coverage) migrations(p *admin.ProcedureCoverage, inForce int) (links []view.Choice) {
	for _, v := range p.Versions {
		if c.mayAdopt && v.Districts == 0 && v.OpenCases > 0 {
			links = append(links, view.Choice{
				Value: fmt.Sprintf("/procedures/%s/migrate?from=%d&to=%d", p.Procedure, v.Version, inForce),
				Title: c.say("Migrate the cases of version %d to version %d", v.Version, inForce),
			})
		}
	}
	return links
}

// decisionRows returns a row for each decision that is in force, is scheduled or waits to be adopted. It stands for the
// versions of the decision in the lists of what is scheduled and of what waits. Decisions that are not yet in force come first.
func (c *coverage) decisionRows() (rows []coverageRow) {
	type state struct {
		procedures, inForce int
		on                  calendar.Date
	}
	scheduled := map[string]calendar.Date{}
	states := map[string]state{}
	for _, s := range c.doc.Scheduled {
		if s.Withdraws == 0 {
			scheduled[fmt.Sprint(s.Procedure, "@", s.Version)] = s.On
		}
	}
	for _, p := range c.doc.Procedures {
		for i, v := range p.Versions {
			on := scheduled[fmt.Sprint(p.Procedure, "@", v.Version)]
			if v.Decision != "" && (v.Districts > 0 || on != 0 || i == len(p.Versions)-1 && !v.IsWithdrawn) {
				s := states[v.Decision]
				states[v.Decision] = state{s.procedures + 1, s.inForce + min(v.Districts, 1), max(s.on, on)}
			}
		}
	}
	decisions := slices.SortedFunc(maps.Keys(states), func(a, b string) int {
		return cmp.Or(min(states[a].inForce, 1)-min(states[b].inForce, 1), compareTitles(a, b))
	})
	for _, decision := range decisions {
		s, address := states[decision], decisionURL(decision)
		row := coverageRow{Title: decision, Most: c.say("%d {procedure|procedures}", s.procedures)}
		link := view.Choice{Value: address + "&undo=withdraw", Title: c.say("Withdraw the decision")}
		switch {
		case s.on != 0:
			row.Remarks = []string{c.say("In force from %s", c.cal.Zone().FormatDate(s.on))}
			link = view.Choice{Value: address + "&undo=cancel", Title: c.say("Cancel the decision")}
		case s.inForce == 0:
			row.Remarks = []string{c.say("Published, and in force nowhere")}
			link = view.Choice{Value: address, Title: c.say("Put the decision in force")}
		}
		if c.mayAdopt {
			row.URL, row.Links = address, []view.Choice{link}
		}
		rows = append(rows, row)
	}
	return rows
}

// isOfDecision reports whether a published version names a decision.
func (c *coverage) isOfDecision(procedure string, version int) bool {
	at := slices.IndexFunc(c.doc.Procedures, func(p admin.ProcedureCoverage) bool { return p.Procedure == procedure })
	return at >= 0 && slices.ContainsFunc(c.doc.Procedures[at].Versions, func(v admin.VersionCoverage) bool { return v.Version == version && v.Decision != "" })
}

// calendarRows returns one row if the wards' calendars differ.
func (c *coverage) calendarRows() []coverageRow {
	if len(c.doc.Calendars) < 2 {
		return nil
	}
	label := func(x admin.CalendarCoverage) string {
		_, edition, _ := strings.Cut(x.Calendar, "@")
		return c.say("%s, edition %s", x.Title, edition)
	}
	most := c.doc.Calendars[0]
	row := coverageRow{Title: c.say("Calendar"), Most: label(most) + ": " + c.places(len(most.Districts))}
	for _, x := range c.doc.Calendars[1:] {
		row.Groups = append(row.Groups, c.group(label(x), x.Districts))
	}
	return []coverageRow{row}
}

func (c *coverage) scheduledRows() (rows []coverageRow) {
	for _, s := range c.doc.Scheduled {
		if !s.IsOverdue && s.Withdraws == 0 && c.isOfDecision(s.Procedure, s.Version) {
			continue
		}
		row := coverageRow{Date: c.cal.Zone().FormatDate(s.On), Title: s.Title, Most: s.What(c.lang), IsOverdue: s.IsOverdue}
		if row.Groups = []wardGroup{c.group("", s.Districts)}; len(s.Districts) == len(c.doc.Districts) {
			row.Groups = []wardGroup{{First: c.places(len(s.Districts))}}
		}
		if s.IsOverdue {
			row.Remarks = append([]string{c.say("Due, but not recorded yet")}, s.WhyOverdue(c.lang)...)
		}
		if s.Version != 0 {
			row.URL = procedureVersionURL(s.Procedure, s.Version)
		}
		if s.Version != 0 && len(rows) < coverageRows { // each costs two compilations
			row.Remarks = append(row.Remarks, c.changes(s.Procedure, s.Version)...)
		}
		if c.mayAdopt && s.Procedure != "" {
			version := strconv.Itoa(cmp.Or(s.Withdraws, s.Version))
			row.Cancel = url.Values{"procedure": {s.Procedure}, "version": {version}, "districts": {strings.Join(s.Districts, " ")}}
		}
		rows = append(rows, row)
	}
	return rows
}

// maxChanges is how many differences a scheduled version shows.
const maxChanges = 2

// changes returns the first differences between the version that most wards run and another.
func (c *coverage) changes(procedure string, version int) []string {
	at := slices.IndexFunc(c.doc.Procedures, func(p admin.ProcedureCoverage) bool { return p.Procedure == procedure })
	if at < 0 {
		return nil
	}
	usual := slices.MaxFunc(c.doc.Procedures[at].Versions, func(a, b admin.VersionCoverage) int { return cmp.Compare(a.Districts, b.Districts) })
	from, fromErr := c.client.Procedure(c.ctx(), procedure, usual.Version)
	to, toErr := c.client.Procedure(c.ctx(), procedure, version)
	if usual.Districts == 0 || fromErr != nil || toErr != nil { // the row is complete without them
		return nil
	}
	diff := render.NewProcedureDiff(from, to, c.lang)
	// Every version has another decision, which is not worth one of so few lines.
	diff.Differences = slices.DeleteFunc(diff.Differences, func(d render.Difference) bool { return d.Path == "legal.decision" })
	var lines []string
	for _, d := range firstN(diff.Differences, maxChanges) {
		lines = append(lines, render.DifferenceLine(d, c.lang))
	}
	return lines
}

func (c *coverage) version(n int) string { return c.say("Version %d", n) }

func (c *coverage) places(n int) string { return c.say("%d {district|districts}", n) }

func (c *coverage) group(label string, districts []string) wardGroup {
	titles := make([]string, len(districts))
	for i, d := range districts {
		titles[i] = c.doc.Titles[d]
	}
	shown := len(titles)
	if shown > coverageWards {
		shown = coverageWards - 1
	}
	return wardGroup{Label: label, First: strings.Join(titles[:shown], ", "), Rest: strings.Join(titles[shown:], ", "), More: len(titles) - shown}
}
