package httpapi

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/view"
)

// DistrictParam is a question about one district.
type DistrictParam struct {
	District string `path:"district" maxLength:"64" doc:"The id of a district" example:"phuong-hoan-kiem"`
}

func (p *DistrictParam) resolve(c *call) error { return c.authorise(p.District, "") }

// CaseParam is a question about one case.
type CaseParam struct {
	Case string `path:"case" maxLength:"64" doc:"The number of a case, its id, or the code that an official system gave it" example:"000.00.16.H29-261116-0001"`

	district, id string // set by resolve
}

func (p *CaseParam) resolve(c *call) (err error) {
	p.district, p.id, err = c.findCase(p.Case)
	return err
}

// rewind makes the call read the case as it was after a journal entry. Entry 0 changes nothing.
func (c *call) rewind(p *CaseParam, entry int64) (err error) {
	if entry > 0 {
		c.Engine, err = c.engine.AsOfEntry(c.ctx(), p.district, p.id, entry)
	}
	return err
}

func (c *call) listDistricts(*struct{ AsOfParam }) (view.Districts, error) {
	names, err := c.Access.AllowedDistricts(c.ctx(), c.caller, access.DistrictShow)
	if err != nil || len(names) == 0 {
		return view.Districts{Districts: []view.District{}}, err
	}
	return view.ShowDistricts(c.ctx(), c.Engine, c.lang, names...)
}

func (c *call) showDistrict(in *struct {
	DistrictParam
	AsOfParam
}) (doc view.Districts, err error) {
	return view.ShowDistricts(c.ctx(), c.Engine, c.lang, in.District)
}

func (c *call) showDistrictHistory(in *struct {
	DistrictParam
	AsOfParam
}) (doc view.RegisterHistory, err error) {
	return view.ShowRegisterHistory(c.ctx(), c.Engine, c.lang, in.District)
}

func (c *call) showCalendar(in *struct {
	DistrictParam
	Year    int    `query:"year" minimum:"1" maximum:"9999" doc:"The year; this one if it is left out" example:"2026"`
	Version string `query:"version" maxLength:"256" doc:"The version that an entry names; the one in force if it is left out"`
}) (doc view.Year, err error) {
	d, err := c.District(c.ctx(), in.District)
	if err != nil {
		return doc, err
	}
	if in.Version != "" {
		if d.Calendar, err = c.Calendar(c.ctx(), in.Version); err != nil {
			return doc, err
		}
	}
	now, err := c.Now(c.ctx())
	if err != nil {
		return doc, err
	}
	year, err := d.Calendar.Year(cmp.Or(in.Year, d.Calendar.Local(now).Year()))
	if err != nil {
		return doc, err
	}
	return view.NewYear(d.Calendar, year), nil
}

func (c *call) auditDistrict(in *struct{ DistrictParam }) (doc view.Audit, err error) {
	doc.Verdict, err = c.AuditDistrict(c.ctx(), in.District)
	return doc, err
}

func (c *call) auditCase(in *struct{ CaseParam }) (doc view.CaseAudit, err error) {
	return view.ShowCaseAudit(c.ctx(), c.Engine, in.district, in.id)
}

func (c *call) listProcedures(*struct{}) (view.Catalogue, error) {
	all, err := c.Catalogue(c.ctx())
	return view.NewCatalogue(all, c.lang), err
}

func (c *call) showProcedure(in *struct {
	Procedure string `path:"procedure" maxLength:"64" doc:"The name of a procedure" example:"certified-copy"`
	Version   int    `query:"version" minimum:"1" doc:"The version; the last if it is left out"`
}) (doc view.Procedure, err error) {
	m, d, err := c.Procedure(c.ctx(), in.Procedure, in.Version)
	if err != nil {
		return doc, err
	}
	return view.NewProcedure(m, d), nil
}

// showCoverage tells everybody what runs where, and how well only of the districts whose
// reports they may see.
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

func (c *call) showCase(in *struct {
	CaseParam
	AsOfParam
	Entry int64 `query:"entry" minimum:"1" doc:"As it stood after this entry of its journal"`
}) (doc view.CaseDetail, err error) {
	if err := c.rewind(&in.CaseParam, in.Entry); err != nil {
		return doc, err
	}
	reader, err := c.readerID(in.district, in.id)
	if err != nil {
		return doc, err
	}
	doc, err = view.ShowCase(c.ctx(), c.Engine, c.lang, in.district, in.id, reader)
	if in.At == "" && in.Entry == 0 {
		c.seq = doc.Seq
	}
	if w := doc.Watched; w != nil && reader != "" {
		w.Applicant, w.Phone = "", ""
	}
	return doc, err
}

func (c *call) showDues(in *struct {
	CaseParam
	AsOfParam
	Entry int64  `query:"entry" minimum:"1" doc:"As it stood after this entry of its journal"`
	Clock string `query:"clock" maxLength:"64" doc:"This time limit only; visit is that of the step"`
}) (doc view.CaseDues, err error) {
	if err := c.rewind(&in.CaseParam, in.Entry); err != nil {
		return doc, err
	}
	return view.ShowCaseDues(c.ctx(), c.Engine, c.lang, in.district, in.id, in.Clock)
}

func (c *call) showValues(in *struct{ CaseParam }) (doc view.PersonalValues, err error) {
	if err := c.authorisePersonal(in.district, in.id); err != nil {
		return doc, err
	}
	return view.ShowPersonalValues(c.ctx(), c.Engine, c.lang, in.district, in.id)
}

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

// authoriseOfficer is whose work somebody asks about.
func (c *call) authoriseOfficer(district, officer string) (inDistrict, ofOfficer string, err error) {
	inDistrict, ofOfficer = cmp.Or(district, c.caller.District), cmp.Or(officer, c.caller.Officer)
	return inDistrict, ofOfficer, c.authorise(inDistrict, ofOfficer)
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
