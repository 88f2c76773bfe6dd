package httpapi

import (
	"cmp"

	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/adminview"
)

func (c *call) listDistricts(*struct{ wire.AsOfParam }) (view.Districts, error) {
	return c.client.InDistrict("").Districts(c.ctx())
}

func (c *call) showDistrict(
	in *struct {
		wire.DistrictParam
		wire.AsOfParam
	},
) (doc view.Districts, err error) {
	return c.within(in.District).Districts(c.ctx())
}

func (c *call) showDistrictHistory(
	in *struct {
		wire.DistrictParam
		wire.AsOfParam
	},
) (doc adminview.ConfigLogHistory, err error) {
	return admin.For(c.within(in.District)).DistrictHistory(c.ctx())
}

func (c *call) showCalendar(
	in *struct {
		wire.DistrictParam
		Year    int    `query:"year" minimum:"1" maximum:"9999" doc:"The year; defaults to the current year" example:"2026"`
		Version string `query:"version" maxLength:"256" doc:"The calendar version named in an entry; defaults to the one in force"`
	},
) (doc render.Year, err error) {
	cal, err := c.within(in.District).Calendar(c.ctx(), in.Version)
	if err != nil {
		return doc, err
	}

	now, err := c.engine.Now(c.ctx())
	if err != nil {
		return doc, err
	}
	year, err := cal.Year(cmp.Or(in.Year, cal.Local(now).Year()))
	if err != nil {
		return doc, err
	}
	return render.NewYear(cal, year), nil
}

func (c *call) loadDistrict(
	in *struct {
		wire.DistrictParam
		On      string `query:"on" maxLength:"10" doc:"The date on which the file takes effect and is recorded" example:"2027-01-01"`
		DryRun  bool   `query:"dry_run" doc:"Only report what the file changes, and which open cases it affects"`
		RawBody []byte `contentType:"application/yaml"`
	},
) (doc admin.Effect, err error) {
	options := admin.LoadOptions{DryRun: in.DryRun}
	if in.On != "" { // without a date, the file takes effect at once
		date, ok := calendar.ParseDate(in.On)
		if !ok {
			return doc, c.invalid("query.on", "write the date like 2027-01-01")
		}
		options.On = date
	}

	if source.DeclaresProcedure(in.RawBody) { // otherwise LoadDistricts would publish the procedure
		return doc, c.invalid("body", "this is a procedure file; send a district file instead")
	}
	file := source.File{Name: in.District + ".yaml", Text: in.RawBody}
	return admin.For(c.within(in.District)).LoadDistricts(c.ctx(), []source.File{file}, options)
}

func (c *call) showDistrictFile(in *struct{ wire.DistrictParam }) (admin.DistrictFile, error) {
	return admin.For(c.within(in.District)).DistrictFile(c.ctx())
}

func (c *call) cancelPlan(
	in *struct {
		wire.DistrictParam
		Plan string `path:"plan" maxLength:"64" doc:"The id of a scheduled change in the district's history"`
	},
) (admin.Effect, error) {
	return admin.For(c.within(in.District)).CancelPlan(c.ctx(), in.Plan)
}

func (c *call) eraseOfficer(
	in *struct {
		wire.DistrictParam
		Officer string `path:"officer" maxLength:"128" doc:"The id of an officer"`
	},
) (doc view.Districts, err error) {
	if err := admin.For(c.within(in.District)).EraseOfficer(c.ctx(), in.Officer); err != nil {
		return doc, err
	}
	return c.within(in.District).Districts(c.ctx())
}
