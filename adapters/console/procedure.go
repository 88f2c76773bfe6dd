package console

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// cataloguePage lists the procedures that the user's district runs, and the others.
type cataloguePage struct {
	layout
	Own, Others []catalogueRow
}

// catalogueRow is a version of a procedure: the latest, or one that a district still
// runs.
type catalogueRow struct {
	Name, Title, Code string
	Version           int
}

func (req *request) showCatalogue() error {
	all, err := req.Catalogue(req.ctx())
	if err != nil {
		return err
	}
	p := cataloguePage{layout: req.newLayout(req.say("Thủ tục", "Procedures"), "/procedures")}
	for i := range all {
		c := &all[i]
		if i+1 < len(all) && all[i+1].Name == c.Name && len(c.Runs) == 0 {
			continue // superseded and no longer in use
		}
		list := &p.Others
		if slices.ContainsFunc(c.Runs, func(r engine.Adoption) bool { return r.District == req.home.Name }) {
			list = &p.Own
		}
		*list = append(*list, catalogueRow{c.Name, c.Title.In(req.lang), c.Code, c.Version})
	}
	for _, list := range [][]catalogueRow{p.Own, p.Others} {
		slices.SortFunc(list, func(a, b catalogueRow) int { return compareTitles(a.Title, b.Title) })
	}
	return req.render(http.StatusOK, "catalogue.html", p)
}

// procedurePage shows a published procedure.
type procedurePage struct {
	layout
	procedureSteps
	ID, Code          string
	Version           int
	Identity          string
	Clocks            []clockRule
	Runs              []districtUse
	Basis, Unverified []string
	Papers            []string
}

// clockRule is a time limit of the whole case.
type clockRule struct{ Title, Allowance string }

// districtUse is a district that runs the procedure. Version is set only if it differs
// from the one shown.
type districtUse struct {
	District, Since, Tightened string
	Version                    int
}

func (req *request) showProcedure() error {
	version, _ := strconv.Atoi(req.r.URL.Query().Get("version")) // 0 means the district's version, or else the latest
	if version == 0 {
		if i := slices.IndexFunc(req.home.Runs, func(r engine.DistrictProcedure) bool { return r.Procedure == req.r.PathValue("name") }); i >= 0 {
			version = req.home.Runs[i].Version
		}
	}
	m, d, err := req.Procedure(req.ctx(), req.r.PathValue("name"), version)
	if err != nil {
		return err
	}
	doc := view.NewProcedure(m, d)
	p := procedurePage{
		layout: req.newLayout(m.Title.In(req.lang), "/procedures"), procedureSteps: req.describeSteps(m, d),
		ID: m.Name, Code: cmp.Or(m.Code, m.Name), Version: m.Version, Identity: m.Identity[:8],
		Basis: m.Legal.Basis, Unverified: m.Legal.Unverified,
	}
	for _, k := range doc.Clocks {
		p.Clocks = append(p.Clocks, clockRule{k.Title.In(req.lang), k.Allowance.In(req.lang)})
	}
	for _, f := range doc.Documents {
		p.Papers = append(p.Papers, f.Title.In(req.lang))
	}
	all, err := req.Catalogue(req.ctx())
	if err != nil {
		return err
	}
	for i := range all {
		if all[i].Name != m.Name {
			continue
		}
		for _, r := range all[i].Runs {
			if err := req.addDistrictUse(&p, &all[i], &r); err != nil {
				return err
			}
		}
	}
	return req.render(http.StatusOK, "procedure.html", p)
}

// addDistrictUse adds a district that runs a version, with the date of adoption and the
// limits it has tightened. A tightened limit of a state is shown at that state.
func (req *request) addDistrictUse(p *procedurePage, c *engine.CatalogueVersion, r *engine.Adoption) error {
	names, err := req.Names(req.ctx(), r.District)
	if err != nil {
		return err
	}
	use := districtUse{District: names.District.In(req.lang)}
	if r.Since.Year() > 1970 { // sample districts have no real start date
		use.Since = req.home.Calendar.Local(r.Since).Format("02/01/2006")
	}
	if c.Version != p.Version {
		use.Version = c.Version
		p.Runs = append(p.Runs, use)
		return nil
	}
	for _, t := range r.Within {
		var limits []string
		for _, item := range t.Items {
			limits = append(limits, item.Limit.Text().In(req.lang))
		}
		tightened := strings.Join(limits, req.say(" hoặc ", " or "))
		if i := slices.IndexFunc(p.Rows, func(s stateRow) bool { return s.Name == t.Name }); i >= 0 {
			p.Rows[i].Tightened = append(p.Rows[i].Tightened, req.say("Rút ngắn ở %s: %s", "Shorter in %s: %s", use.District, tightened))
		} else {
			use.Tightened = tightened
		}
	}
	p.Runs = append(p.Runs, use)
	return nil
}
