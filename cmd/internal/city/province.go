package city

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// stormWard is the ward that a storm closes for one day in the demos. The storm comes in the week that begins at
// [Start].
const stormWard = "xa-dong-anh"

var storm = calendar.Closure{Date: calendar.DateOf(2026, 12, 2), Title: i18n.Text{VI: "Bão số 12", EN: "Storm no. 12"}}

// DemoSize returns the default number of wards in a demo. It is just enough to include each sample ward and each small
// commune once.
func DemoSize() int { return len(procedures.Wards()) + len(communes) }

// DemoDistricts returns the district files for a demo: a province, its wards, and a provincial land office. n is the
// number of wards that receive applications. The first wards come from [SampleDistricts]. If more are needed, it adds a
// few small wards, and then copies of the sample wards.
//
// Do not use these districts to measure how well misconduct is detected. Some simulated delays in the communes are not
// labelled as misconduct, so detecting them would count as a false alarm.
func DemoDistricts(n int) ([]File, error) {
	small := communes[:min(max(n-len(procedures.Wards()), 0), len(communes))]
	samples, err := SampleDistricts(n - len(small))
	if err != nil {
		return nil, err
	}

	model := samples[0]
	province := samples[len(samples)-1]
	offices := province.parse()
	offices.Wards = standardOf(model.parse())
	province.Text = source.FormatDistrict(offices)

	var wards []File
	for _, sample := range samples[:len(samples)-1] {
		named := sample.parse()
		ward := newMember(model, len(wards), named.District, named.Title)
		ward.Quiet = sample.Quiet
		ward.played = slices.DeleteFunc(named.Procedures, isForDepartments)
		wards = append(wards, ward)
	}
	for _, m := range small {
		ward := newMember(model, len(wards), m.id, m.title)
		ward.Quiet = true
		ward.played = communeProcedures
		ward.setUp = m.scheduleArrivals
		wards = append(wards, ward)
	}
	return slices.Concat([]File{province}, wards, []File{worldFile(landOffice)}), nil
}

// isForDepartments reports whether a procedure belongs to the province's departments. The demo's wards do not run such
// a procedure, even if a sample ward's file lists it.
func isForDepartments(p organisation.Procedure) bool { return p.Name == "land-transfer" }

// parse parses the district file. It ignores diagnostics, so use it only for the files that ship with motcua.
func (f File) parse() *organisation.File { return source.District(f.Name, f.Text).File }

// standardOf returns the units and role assignments that all the wards of the demo province share. It copies them from
// the file of a model ward, and adjusts a few roles for the demo.
func standardOf(model *organisation.File) *organisation.Wards {
	standard := &organisation.Wards{Roles: model.Roles}
	for _, u := range model.Units {
		unit := organisation.StandardUnit{ID: u.ID, Title: u.Title, Parent: u.Parent, Level: u.Level, Division: u.Division}
		standard.Units = append(standard.Units, unit)
	}

	bind := func(role string, units ...string) {
		standard.Roles = organisation.WithBinding(standard.Roles, role, units)
	}
	bind(organisation.Administrator, "van-phong")
	bind(organisation.Auditor) // no unit, because the province's own auditors audit its wards
	// Every procedure must use the same unit for this role, so choose the unit that the demo's scripted cases need.
	bind("kinh_te", "do-thi")
	bind("land_office", landOffice+":dang-ky")
	return standard
}

// newMember returns the district file for ward number n of the demo province, counting from 0. Every ward gets the
// units and posts of the model file. Ward 0 also keeps the model's officers, and the other wards get invented officers.
func newMember(model File, n int, id string, title i18n.Text) File {
	ward := &organisation.File{District: id, Title: title, Province: procedures.CityOffices, Units: model.parse().Units}
	if n > 0 {
		restaff(ward.Units, n)
	}
	if id == stormWard {
		ward.Closures = []calendar.Closure{storm}
	}
	return File{Name: id + ".yaml", Text: source.FormatDistrict(ward)}
}

// restaff replaces every officer in the units, including the heads, with an invented person. It modifies the units in
// place. The names depend on n, the number of the ward, so that each ward gets different staff.
func restaff(units []organisation.Unit, n int) {
	successors := map[string]string{}
	for _, unit := range units {
		for i := range unit.Officers {
			name := staffName(n, len(successors))
			id := i18n.Fold(name)
			successors[unit.Officers[i].ID] = id
			unit.Officers[i].ID = id
			unit.Officers[i].Person = organisation.Person{Name: name, Login: id}
		}
	}
	for i := range units {
		units[i].Head = successors[units[i].Head]
	}
}

// staffName invents an officer's full name from the number of the ward and the number of the post. No two officers in
// the first twelve wards get the same name.
func staffName(ward, post int) string {
	post += 3*ward + 1 // so that the given names differ from ward to ward
	sex := post % 2
	given := post / 2 % len(givenNames[sex])
	surname := surnames[(2*given+sex+ward)%len(surnames)]
	return surname + " " + middleNames[sex][post/3%len(middleNames[sex])] + " " + givenNames[sex][given]
}

// adoptCatalogue puts the procedures of the demo province in force. Every ward gets the procedures that the first
// ward's file lists. One ward, landWard, also gets landProcedure as a pilot.
func (c *City) adoptCatalogue(ctx context.Context) error {
	if err := c.publish(ctx, landProcedure); err != nil {
		return err
	}

	pilot := admin.Adoption{Procedure: landProcedure, Districts: []string{landWard}}
	var rollout admin.Adoption
	for _, p := range c.districts[0].file.Procedures {
		rollout.Versions = append(rollout.Versions, view.VersionRef{Procedure: p.Name, Version: c.models[p.Name].Version})
	}
	for _, adoption := range []admin.Adoption{rollout, pilot} {
		if _, err := admin.For(c.Engine.Operator()).Adopt(ctx, adoption); err != nil {
			return err
		}
	}
	return nil
}
