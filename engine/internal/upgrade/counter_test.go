package upgrade

import (
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/procedures"
)

// Release 0.2.0 counted a district's Saturdays. They become counter hours when the district's file is loaded again
// or another edition of its calendar is adopted, and not before.
func TestOldSaturdaysBecomeCounterHours(t *testing.T) {
	adopt := func(t *testing.T, ward *engine.Client, edition string) {
		base, err := procedures.Calendar("vietnam")
		must(t, err)
		data := base.Data()
		data.Edition += edition
		base, err = calendar.New(data)
		must(t, err)
		_, err = admin.For(ward).Adopt(t.Context(), admin.Adoption{Calendar: base})
		must(t, err)
	}
	load := func(t *testing.T, ward *engine.Client) {
		exported, err := admin.For(ward).DistrictFile(t.Context())
		must(t, err)
		_, err = admin.For(ward).LoadDistrict(t.Context(), engine.File{Name: "ward.yaml", Text: []byte(exported.File)}, admin.LoadOptions{})
		must(t, err)
	}
	// The case was received on Thursday 12 November 2026, and has five working days.
	for _, x := range []struct {
		name   string
		change func(*testing.T, *engine.Client)
		dueDay int
	}{
		{"the same edition", func(t *testing.T, ward *engine.Client) { adopt(t, ward, "") }, 18},
		{"another edition", func(t *testing.T, ward *engine.Client) { adopt(t, ward, "b") }, 19},
		{"the file again", load, 19},
	} {
		t.Run(x.name, func(t *testing.T) {
			f := loadFixture(t, openCasesFolder, sqliteBackend)
			s := f.migrate(t, f.address)
			i := start(t, f, s)
			ward := i.eng.Operator().Within("saturday-ward")
			x.change(t, ward)

			cal, err := ward.Calendar(t.Context(), "")
			must(t, err)
			c, err := ward.Case(t.Context(), i.want.Cases["saturday-counted"])
			must(t, err)
			equal(t, "the due date", cal.DueDate(*c.Clocks[0].Due), calendar.DateOf(2026, 11, x.dueDay))
			equal(t, "Saturday has counter hours", cal.CounterHours(calendar.DateOf(2026, 11, 14)) != nil, x.dueDay == 19)
			_, err = f.replay(t, s)
			must(t, err)
		})
	}
}
