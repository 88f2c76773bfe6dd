package httpapi

import (
	"cmp"
	"fmt"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/watch"
)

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
	Year    int    `query:"year" minimum:"1" maximum:"9999" doc:"The year; defaults to the current year" example:"2026"`
	Version string `query:"version" maxLength:"256" doc:"The calendar version named in an entry; defaults to the one in force"`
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

func (c *call) loadDistrict(in *struct {
	DistrictParam
	On      string `query:"on" maxLength:"10" doc:"The date on which the file takes effect and is recorded" example:"2027-01-01"`
	RawBody []byte `contentType:"application/yaml"`
}) (doc view.LoadResult, err error) {
	name := in.District + ".yaml"
	f := source.District(name, in.RawBody)
	if f.District != "" && f.District != in.District {
		return doc, c.invalid("path.district", "tệp là của địa phương khác", "the file belongs to another district")
	}
	for _, other := range f.Continues { // the new district takes over all their cases
		if err := c.authorise(other, ""); err != nil {
			return doc, err
		}
	}
	var l engine.LoadResult
	if in.On == "" {
		l, err = c.LoadAs(c.ctx(), c.actor(in.District), name, in.RawBody, nil)
	} else if on, ok := calendar.ParseDate(in.On); ok {
		l, err = c.Plan(c.ctx(), on, c.actor(in.District), name, in.RawBody, nil)
	} else {
		return doc, c.invalid("query.on", "viết ngày như 2027-01-01", "write the date like 2027-01-01")
	}
	if err != nil {
		return doc, err
	}
	return doc, doc.Add(c.ctx(), c.Engine, c.lang, &l)
}

func (c *call) eraseOfficer(in *struct {
	DistrictParam
	Officer string `path:"officer" maxLength:"64" doc:"The id of an officer"`
}) (doc view.Districts, err error) {
	if err := c.authorise(in.District, in.Officer); err != nil {
		return doc, err
	}
	if err := c.ForgetOfficer(c.ctx(), in.District, in.Officer); err != nil {
		return doc, err
	}
	return view.ShowDistricts(c.ctx(), c.Engine, c.lang, in.District)
}

// watchLists stores the daily lists of an official system. It rejects a list dated in
// the future, which would make dossiers look late until that date.
func (c *call) watchLists(in *struct {
	DistrictParam
	Body struct {
		System string       `json:"system,omitempty" maxLength:"200" doc:"The system that produced the lists; use the same name each time. Defaults to the office in the dossier codes" example:"Đất đai"`
		Lists  []watch.List `json:"lists" minItems:"1" maxItems:"100" doc:"The contents of each list. A list replaces an earlier one with the same day and file. Send a long list in parts, each under its own file name"`
	}
}) (doc view.WatchedDistrict, err error) {
	now, err := c.Now(c.ctx())
	if err != nil {
		return doc, err
	}
	d, err := c.District(c.ctx(), in.District)
	if err != nil {
		return doc, err
	}
	for i, l := range in.Body.Lists {
		if l.Day > d.Calendar.DateOf(now) {
			return doc, c.invalid(fmt.Sprintf("body.lists[%d].day", i), "ngày này chưa đến", "this date is in the future")
		}
	}
	if err := c.Watch(c.ctx(), in.District, norm.NFC.String(in.Body.System), in.Body.Lists); err != nil {
		return doc, err
	}
	return view.ShowWatchedDistrict(c.ctx(), c.Engine, c.lang, in.District)
}
