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
	InUse                    int  // the procedures that some ward runs
	HasLevels                bool // some of those are not meant for every district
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

// renderCoverage renders the page, or sends the same document as a table for ?format=csv. A long section is cut short,
// unless ?all names it, so that the later sections stay in view.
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
	builder := coverage{request: req, doc: &doc, mayAdopt: req.can(auth.OpProcedureAdopt, "")}
	differing, waiting, common := builder.procedureRows()
	page := coveragePage{
		layout:    req.newLayout(req.say("Procedures across districts"), "/coverage"),
		Notice:    notice,
		Wards:     len(doc.Districts),
		Common:    len(common),
		Differing: len(differing),
		InUse:     len(common) + len(differing),
	}
	page.HasLevels = slices.ContainsFunc(doc.Procedures, func(p admin.ProcedureCoverage) bool {
		return len(p.Districts) > 0 && len(p.Districts)+len(p.Lacking) < len(doc.Districts)
	})

	sections := []coverageSection{
		{ID: "differing", Title: req.say("Still different"), Rows: append(builder.calendarRows(), differing...)},
		{ID: "decisions", Title: req.say("Decisions"), Rows: builder.decisionRows()},
		{ID: "scheduled", Title: req.say("Scheduled"), Rows: builder.scheduledRows()},
		{ID: "waiting", Title: req.say("Published, and in force nowhere"), Rows: waiting},
		{ID: "common", Title: req.say("The same everywhere"), Rows: common},
	}
	expanded := req.r.URL.Query().Get("all")
	for _, section := range sections {
		if len(section.Rows) > coverageRows && section.ID != expanded {
			section.Total = len(section.Rows)
			section.Rows = section.Rows[:coverageRows]
		}
		if len(section.Rows) > 0 {
			page.Sections = append(page.Sections, section)
		}
	}
	return req.render(status, "coverage.html", page)
}

// cancelAdoption drops a scheduled version in the wards of its row.
func (req *request) cancelAdoption() error {
	if err := req.r.ParseForm(); err != nil {
		return errNoPage
	}
	form := req.r.PostForm
	// A row that withdraws every version of a procedure sends version 0, for which a cancellation covers every version.
	version, err := strconv.Atoi(form.Get("version"))
	if err != nil {
		return errNoPage
	}

	_, err = admin.For(req.client.Within("")).Adopt(req.ctx(), admin.Adoption{
		Procedure: form.Get("procedure"),
		Version:   version,
		Districts: strings.Fields(form.Get("districts")),
		Cancel:    true,
	})
	// Two errors are shown as a banner above the current schedule. ErrNotFound usually means that the page was out of
	// date: somebody has cancelled the adoption, or it has come into force. The other means that the system clock has
	// jumped, and the engine refuses changes until the time is corrected or confirmed.
	if errors.Is(err, engine.ErrNotFound) || web.IsClockUntrusted(err) {
		return req.renderCoverage(req.rejection(err))
	}
	if err != nil {
		return err
	}
	return req.redirect("/coverage")
}

// coverage turns a document into rows.
type coverage struct {
	*request
	doc      *admin.Coverage
	mayAdopt bool
}

// procedureRows returns the procedures in which wards differ, the versions that wait to be adopted, and
// the procedures that all wards run alike. In each list the rows with more links, such as those to migrate cases, come
// first, and the title breaks ties.
func (c *coverage) procedureRows() (differing, waiting, common []coverageRow) {
	for i := range c.doc.Procedures {
		proc := &c.doc.Procedures[i]

		// A version that is scheduled, or part of a decision, appears in that section instead.
		latest := proc.Versions[len(proc.Versions)-1]
		isUnadopted := latest.Districts == 0 && !latest.IsWithdrawn
		if isUnadopted && latest.Decision == "" && !c.isScheduled(proc.Procedure, latest.Version) {
			waiting = append(waiting, c.offer(c.newRow(proc, latest.Version), proc.Procedure, ""))
		}

		used := slices.DeleteFunc(slices.Clone(proc.Versions), func(v admin.VersionCoverage) bool {
			return v.Districts == 0
		})
		if len(used) == 0 { // no ward runs the procedure, so the wards neither differ in it nor share it
			continue
		}
		// The row is about the highest version in use, and the wards that run an older one or none are listed under it.
		highest := used[len(used)-1]
		row := c.newRow(proc, highest.Version)
		row.Remarks = c.openCases(proc, highest.Version)
		row.Links = c.migrations(proc, highest.Version)
		if slices.Contains(c.doc.Common, proc.Procedure) {
			common = append(common, row)
			continue
		}

		row.Most += ": " + c.places(highest.Districts)
		for _, older := range slices.Backward(used[:len(used)-1]) {
			row.Groups = append(row.Groups, c.group(c.version(older.Version), proc.RunBy(older.Version)))
		}
		if len(proc.Lacking) > 0 {
			row.Groups = append(row.Groups, c.group(c.say("Missing in"), proc.Lacking))
		}
		// With "rest", the page of the adoption ticks the wards that run other procedures but not this version.
		differing = append(differing, c.offer(row, proc.Procedure, "&rest"))
	}

	for _, rows := range [][]coverageRow{differing, waiting, common} {
		slices.SortFunc(rows, func(a, b coverageRow) int {
			return cmp.Or(len(b.Links)-len(a.Links), compareTitles(a.Title, b.Title))
		})
	}
	return differing, waiting, common
}

func (c *coverage) newRow(p *admin.ProcedureCoverage, version int) coverageRow {
	return coverageRow{
		Title:   p.Title,
		URL:     procedureVersionURL(p.Procedure, version),
		Most:    c.version(version),
		Version: version,
	}
}

func procedureVersionURL(name string, version int) string {
	return "/procedures/" + name + "?version=" + strconv.Itoa(version)
}

// offer adds the link that puts the row's version in force, if the user may adopt. query is added to its address.
func (c *coverage) offer(row coverageRow, procedure, query string) coverageRow {
	if c.mayAdopt {
		row.AdoptURL = "/procedures/" + procedure + "/adopt?version=" + strconv.Itoa(row.Version) + query
	}
	return row
}

func (c *coverage) isScheduled(procedure string, version int) bool {
	return slices.ContainsFunc(c.doc.Scheduled, func(s admin.ScheduledAdoption) bool {
		return s.Procedure == procedure && s.Version == version
	})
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

// migrations returns a link for each version that no ward runs and that has open cases, to migrate them to the version
// in force. There are none unless the user may adopt.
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

// decisionRows returns a row for each decision that is in force, is scheduled or waits to be adopted. It stands for
// the versions of the decision in the lists of what is scheduled and of what waits. Decisions that are not yet in
// force come first.
func (c *coverage) decisionRows() []coverageRow {
	states := c.decisionStates()
	decisions := slices.SortedFunc(maps.Keys(states), func(a, b string) int {
		return cmp.Or(btoi(states[a].isInForce)-btoi(states[b].isInForce), compareTitles(a, b))
	})

	var rows []coverageRow
	for _, decision := range decisions {
		state := states[decision]
		address := decisionURL(decision)
		row := coverageRow{Title: decision, Most: c.say("%d {procedure|procedures}", state.procedures)}

		var action view.Choice
		// A decision may be in force in some wards and scheduled in others. The row then shows what is still to come.
		switch {
		case state.scheduledOn != 0:
			row.Remarks = []string{c.say("In force from %s", c.cal.Zone().FormatDate(state.scheduledOn))}
			action = view.Choice{Value: address + "&undo=cancel", Title: c.say("Cancel the decision")}
		case state.isInForce:
			action = view.Choice{Value: address + "&undo=withdraw", Title: c.say("Withdraw the decision")}
		default:
			row.Remarks = []string{c.say("Published, and in force nowhere")}
			action = view.Choice{Value: address, Title: c.say("Put the decision in force")}
		}
		// The title leads to the page that adopts the decision, so it too is a link only for those who may adopt.
		if c.mayAdopt {
			row.URL = address
			row.Links = []view.Choice{action}
		}
		rows = append(rows, row)
	}
	return rows
}

// decisionState sums up the procedure versions that name one decision.
type decisionState struct {
	procedures  int
	isInForce   bool          // some ward runs one of the versions
	scheduledOn calendar.Date // the last date for which one is scheduled, or 0
}

// decisionStates returns the state of each decision that is in force, is scheduled or waits to be adopted.
func (c *coverage) decisionStates() map[string]decisionState {
	type versionKey struct {
		procedure string
		version   int
	}
	scheduled := map[versionKey]calendar.Date{}
	for _, s := range c.doc.Scheduled {
		// The Version of a withdrawal is the one that the districts get instead, which does not schedule its decision.
		if s.Withdraws == 0 {
			scheduled[versionKey{s.Procedure, s.Version}] = s.On
		}
	}

	states := map[string]decisionState{}
	for _, p := range c.doc.Procedures {
		for i, v := range p.Versions {
			// Of the versions that are neither run nor scheduled, only the latest waits to be adopted, unless it is
			// withdrawn.
			on := scheduled[versionKey{p.Procedure, v.Version}]
			isLatest := i == len(p.Versions)-1
			isCurrent := v.Districts > 0 || on != 0 || (isLatest && !v.IsWithdrawn)
			if v.Decision == "" || !isCurrent {
				continue
			}

			state := states[v.Decision]
			state.procedures++
			state.isInForce = state.isInForce || v.Districts > 0
			state.scheduledOn = max(state.scheduledOn, on)
			states[v.Decision] = state
		}
	}
	return states
}

// isOfDecision reports whether a published version names a decision.
func (c *coverage) isOfDecision(procedure string, version int) bool {
	at := slices.IndexFunc(c.doc.Procedures, func(p admin.ProcedureCoverage) bool { return p.Procedure == procedure })
	if at < 0 {
		return false
	}
	return slices.ContainsFunc(c.doc.Procedures[at].Versions, func(v admin.VersionCoverage) bool {
		return v.Version == version && v.Decision != ""
	})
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
	for _, other := range c.doc.Calendars[1:] {
		row.Groups = append(row.Groups, c.group(label(other), other.Districts))
	}
	return []coverageRow{row}
}

// scheduledRows returns the rows of the adoptions and withdrawals that are scheduled.
func (c *coverage) scheduledRows() []coverageRow {
	var rows []coverageRow
	for _, plan := range c.doc.Scheduled {
		// The row of a decision stands for the adoptions of its versions, unless they are overdue. It does not show
		// withdrawals, so they get rows here.
		if !plan.IsOverdue && plan.Withdraws == 0 && c.isOfDecision(plan.Procedure, plan.Version) {
			continue
		}

		wards := c.group("", plan.Districts)
		if len(plan.Districts) == len(c.doc.Districts) { // a count says "all of them" better than the names do
			wards = wardGroup{First: c.places(len(plan.Districts))}
		}
		row := coverageRow{
			Date:      c.cal.Zone().FormatDate(plan.On),
			Title:     plan.Title,
			Most:      plan.What(c.lang),
			Groups:    []wardGroup{wards},
			IsOverdue: plan.IsOverdue,
		}

		if plan.IsOverdue {
			row.Remarks = append([]string{c.say("Due, but not recorded yet")}, plan.WhyOverdue(c.lang)...)
		}
		// The version is 0 for a calendar, and for a procedure that the districts stop running.
		if plan.Version != 0 {
			row.URL = procedureVersionURL(plan.Procedure, plan.Version)
			// Only the first rows get their differences, because each needs two versions of the procedure to be read.
			if len(rows) < coverageRows {
				row.Remarks = append(row.Remarks, c.changes(plan.Procedure, plan.Version)...)
			}
		}

		// A scheduled calendar has no procedure, and cancelAdoption cancels only procedures.
		if c.mayAdopt && plan.Procedure != "" {
			// A withdrawal is cancelled by naming the version that it withdraws, not the one that replaces it.
			row.Cancel = url.Values{
				"procedure": {plan.Procedure},
				"version":   {strconv.Itoa(cmp.Or(plan.Withdraws, plan.Version))},
				"districts": {strings.Join(plan.Districts, " ")},
			}
		}
		rows = append(rows, row)
	}
	return rows
}

// maxChanges is how many differences a scheduled version shows.
const maxChanges = 2

// changes returns the first differences between the version that most wards run and another. It returns nil if no ward
// runs the procedure, and also if either version cannot be read, because the row is complete without them.
func (c *coverage) changes(procedure string, version int) []string {
	at := slices.IndexFunc(c.doc.Procedures, func(p admin.ProcedureCoverage) bool { return p.Procedure == procedure })
	if at < 0 { // the schedule is read apart from the catalogue, which may lack a procedure that a plan names
		return nil
	}
	usual := slices.MaxFunc(c.doc.Procedures[at].Versions, func(a, b admin.VersionCoverage) int {
		return cmp.Compare(a.Districts, b.Districts)
	})
	if usual.Districts == 0 {
		return nil
	}

	from, err := c.client.Procedure(c.ctx(), procedure, usual.Version)
	if err != nil {
		return nil
	}
	to, err := c.client.Procedure(c.ctx(), procedure, version)
	if err != nil {
		return nil
	}

	// A new version usually names another decision, which is not worth one of so few lines.
	diff := render.NewProcedureDiff(from, to, c.lang)
	differences := slices.DeleteFunc(diff.Differences, func(d render.Difference) bool {
		return d.Path == "legal.decision"
	})
	var lines []string
	for _, difference := range firstN(differences, maxChanges) {
		lines = append(lines, render.DifferenceLine(difference, c.lang))
	}
	return lines
}

func (c *coverage) version(n int) string { return c.say("Version %d", n) }

func (c *coverage) places(n int) string { return c.say("%d {district|districts}", n) }

func (c *coverage) group(label string, districts []string) wardGroup {
	titles := make([]string, len(districts))
	for i, district := range districts {
		titles[i] = c.doc.Titles[district]
	}

	shown := len(titles)
	if shown > coverageWards {
		shown = coverageWards - 1
	}
	return wardGroup{
		Label: label,
		First: strings.Join(titles[:shown], ", "),
		Rest:  strings.Join(titles[shown:], ", "),
		More:  len(titles) - shown,
	}
}
