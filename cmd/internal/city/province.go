package city

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// A storm closes one ward of the demos for a day of the first week.
const stormWard = "xa-dong-anh"

var storm = calendar.Closure{Date: calendar.DateOf(2026, 12, 2), Title: i18n.Text{VI: "Bão số 12", EN: "Storm no. 12"}}

// DemoSize returns the number of districts in a demo that has each sample ward and each small commune once.
func DemoSize() int { return len(procedures.Wards()) + len(communes) }

// DemoDistricts returns a province, n wards and a land office. The wards are named like [SampleDistricts], but the
// small communes come before any copy. Their delays have no scenario, so a scored city must not include them.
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

// isForDepartments reports whether a procedure of the sample wards is one that a province does not give to its wards.
func isForDepartments(p organisation.Procedure) bool { return p.Name == "land-transfer" }

// parse reads a shipped file, which has no faults.
func (f File) parse() *organisation.File { return source.District(f.Name, f.Text).File }

// standardOf makes the units and bindings of the first sample ward a standard.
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
	bind(organisation.Auditor) // the province's own auditors audit its members
	bind("kinh_te", "do-thi")  // a standard cannot bind by procedure, and the stories need this team
	bind("land_office", landOffice+":dang-ky")
	return standard
}

// newMember returns the nth ward of the province. All have the posts of the model, and the first also its people.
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

// restaff gives each post of the nth ward to an invented person.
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

// staffName invents the name for a post of a ward. No two in the first twelve wards are the same.
func staffName(ward, post int) string {
	post += 3*ward + 1 // so that the given names differ from ward to ward
	sex := post % 2
	given := post / 2 % len(givenNames[sex])
	surname := surnames[(2*given+sex+ward)%len(surnames)]
	return surname + " " + middleNames[sex][post/3%len(middleNames[sex])] + " " + givenNames[sex][given]
}

// adoptCatalogue has the province adopt the first ward's procedures for all, and that of the land office as a pilot.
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
