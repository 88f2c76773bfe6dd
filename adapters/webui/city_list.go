package webui

import (
	"cmp"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// habitsPage lists the units behind the tile of office habits.
type habitsPage struct {
	layout
	Heading string
	Units   []report.UnitHabits
}

// namesCountedCases reports whether a URL asks for the cases of a figure that no query selects. The overview names
// those cases itself.
func namesCountedCases(params url.Values) bool {
	return slices.ContainsFunc([]string{"overdue", "step-late", "family"}, params.Has)
}

// showCountedCases lists the very cases that a figure of the overview has counted.
func (req *request) showCountedCases() error {
	params := req.r.URL.Query()
	district := params.Get("district")
	query := report.OverviewQuery{Period: view.Period(params.Get("period")), Findings: params.Has("family")}
	doc, err := req.overview(district, query)
	if err != nil {
		return err
	}
	family := doc.Family(finding.Family(params.Get("family")))
	// There is no list to show for an unknown family, nor for one that was not looked for because there are too many
	// districts or a log is corrupt. An empty list would suggest that nothing was found.
	if params.Has("family") && (family == nil || family.IsOmitted) {
		return req.redirect("/city")
	}
	heading, keys := req.countedCases(&doc, family, params)
	// The heading names the district only if the user would otherwise take the list for that of their own.
	if district != "" && district != req.home.District {
		heading += ", " + cmp.Or(doc.District(district).Title, district)
	}
	// The tile of office habits counts units instead of cases, so it leads to a list of units.
	if family != nil && family.Family == finding.OfficeHabits {
		return req.render(http.StatusOK, "city_habits.html", habitsPage{req.newLayout(heading, "/city"), heading, family.Units})
	}

	start, _ := strconv.Atoi(params.Get("after")) // anything else starts at the top
	start = min(max(start, 0), len(keys))
	end := min(start+listPageSize, len(keys))
	found, err := req.readCases(keys[start:end], engine.Query{Applicants: true})
	if err != nil {
		return err
	}
	if end < len(keys) {
		found.Next = new(strconv.Itoa(end))
	}
	page := req.newListPage(&found)
	page.layout = req.newLayout(heading, "/city")
	page.Heading = heading
	page.Total = len(keys)
	page.Hidden = req.countChanged(end - start - len(page.Rows))
	if family != nil {
		for i := range page.Rows {
			row, c := &page.Rows[i], &found.Cases[i]
			row.Findings = family.Findings[c.ID]
			if len(row.Findings) == 0 && !c.ResultOverdue { // nothing else puts a case into a family
				row.Tags = append(row.Tags, rowTag{Text: req.say("Settled late"), Tone: "danger"})
			}
		}
	}
	return req.render(http.StatusOK, "case_list.html", page)
}

// countedCases returns the name and the cases of the figure that a URL's parameters select.
func (req *request) countedCases(doc *report.City, family *report.FamilyCount, params url.Values) (name string, keys []report.CaseKey) {
	period := doc.Period.Title().In(req.lang)
	switch {
	case family != nil:
		return family.Family.Title().In(req.lang) + ", " + period, family.Cases
	case !params.Has("overdue"):
		return req.say("Step late"), doc.StepLate
	case params.Has("step-late"):
		return req.say("To follow up today"), slices.Concat(doc.ResultOverdue, doc.StepLate)
	}
	return req.say("Overdue now"), slices.DeleteFunc(doc.ResultOverdue, func(k report.CaseKey) bool {
		if k.IsExternal {
			return params.Has("own")
		}
		return params.Has("external")
	})
}

// readCases returns the cases with the given keys, the most urgent first. q says how much to read of each.
func (req *request) readCases(keys []report.CaseKey, q engine.Query) (view.Cases, error) {
	ids := map[string][]string{}
	for _, k := range keys {
		ids[k.District] = append(ids[k.District], k.ID)
	}
	var all view.Cases
	for _, district := range slices.Sorted(maps.Keys(ids)) {
		q.IDs = ids[district]
		found, err := req.findCases(req.client.Within(district), q)
		if err != nil {
			return all, err
		}
		all.Cases = append(all.Cases, found.Cases...)
	}
	slices.SortStableFunc(all.Cases, func(a, b view.ListedCase) int { return view.CompareUrgency(&a.Case, &b.Case, req.now) })
	return all, nil
}
