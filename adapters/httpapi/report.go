package httpapi

import (
	"slices"

	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/view"
)

func (c *call) showProducts(in *struct {
	AsOfParam
	District string `query:"district" maxLength:"64" doc:"The district; one's own if it is left out"`
	As       string `query:"as" maxLength:"64" doc:"Who did it; oneself if it is left out"`
	Month    string `query:"month" maxLength:"7" doc:"The month; this one if it is left out" example:"2026-12"`
}) (doc view.Products, err error) {
	district, officer, err := c.authoriseOfficer(in.District, in.As)
	if err != nil {
		return doc, err
	}
	return view.ShowProducts(c.ctx(), c.Engine, c.lang, district, officer, in.Month)
}

func (c *call) showReport(in *struct {
	DistrictParam
	AsOfParam
	Unit      string `query:"unit" maxLength:"64" doc:"Cases and findings of this unit only"`
	Procedure string `query:"procedure" maxLength:"64" doc:"This procedure only"`
	From      string `query:"from" maxLength:"40" doc:"From this date or instant on; from the beginning if it is left out" example:"2026-12-01"`
	To        string `query:"to" maxLength:"40" doc:"Until this date or instant; until now if it is left out" example:"2026-12-31"`
	Owner     string `query:"not_mine" maxLength:"64" doc:"A unit or an officer: of each case, the time they had it and the time they did not"`
	Network   bool   `query:"network" doc:"How work goes between units"`
	Designed  bool   `query:"include_designed" doc:"Rounds, too, that the procedure designs in"`
	Least     int    `query:"min_cases" minimum:"1" default:"20" doc:"Rank units with at least so many cases only"`
}) (doc view.Report, err error) {
	none := ""
	if err := c.resolveFilters(in.District, &in.Procedure, &none, &in.Unit, &none); err != nil {
		return doc, err
	}
	return view.ShowReport(c.ctx(), c.Engine, c.lang, view.ReportQuery{
		District: in.District, Unit: in.Unit, Procedure: in.Procedure, From: in.From, To: in.To, Owner: in.Owner,
		Network: in.Network, Designed: in.Designed, MinCases: in.Least, Reader: c.readerID,
	})
}

// showCoverage lists which district runs which procedure. It leaves out the figures of
// districts whose reports the caller may not see.
func (c *call) showCoverage(*struct{ AsOfParam }) (doc view.Coverage, err error) {
	reportable, err := c.Access.AllowedDistricts(c.ctx(), c.caller, access.Report)
	if err != nil {
		return doc, err
	}
	doc, err = view.ShowCoverage(c.ctx(), c.Engine, c.lang)
	for _, p := range doc.Procedures {
		for i := range p.Districts {
			if d := &p.Districts[i]; !slices.Contains(reportable, d.District) {
				d.CaseCounts, d.OnTime = view.CaseCounts{}, nil
			}
		}
	}
	return doc, err
}

func (c *call) auditDistrict(in *struct{ DistrictParam }) (doc view.Audit, err error) {
	doc.Verdict, err = c.AuditDistrict(c.ctx(), in.District)
	return doc, err
}

func (c *call) auditCase(in *struct{ CaseParam }) (doc view.CaseAudit, err error) {
	return view.ShowCaseAudit(c.ctx(), c.Engine, in.district, in.id)
}
