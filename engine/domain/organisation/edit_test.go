package organisation_test

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
)

func twoUnits() *organisation.File {
	f := &organisation.File{District: "d", Units: []organisation.Unit{{ID: "desk", Head: "an"}, {ID: "land", Parent: "desk"}}}
	f.SetPost("desk", "an", []string{"clerk", organisation.Administrator})
	f.SetPost("desk", "binh", []string{"clerk"})
	f.SetPost("land", "chi", []string{"surveyor"})
	f.SetPost("land", "dao", []string{"surveyor"})
	return f
}

// summary lists the content of a file, whatever its order.
func summary(f *organisation.File) (lines []string) {
	for _, u := range f.Units {
		lines = append(lines, fmt.Sprint(u.ID, u.Head, u.Phone, u.Title))
		for _, o := range u.Officers {
			lines = append(lines, fmt.Sprint(u.ID, o.ID, o.Person, slices.Sorted(slices.Values(o.Roles))))
		}
	}
	for _, b := range f.Roles {
		lines = append(lines, fmt.Sprint(b.Role, slices.Sorted(slices.Values(b.Units))))
	}
	for _, l := range f.Leave {
		lines = append(lines, fmt.Sprint(l))
	}
	return slices.Sorted(slices.Values(lines))
}

// Merging a planned edit into a file that was edited meanwhile must equal applying the planned edit after the other
// one.
func TestThreeWayMergeEqualsApplyingEditsInSequence(t *testing.T) {
	edits := []func(*organisation.File){
		func(f *organisation.File) { f.SetPost("desk", "em", []string{"clerk"}) },
		func(f *organisation.File) { f.SetPost("desk", "gam", []string{"surveyor", "signer"}) },
		func(f *organisation.File) { f.RemoveOfficer("binh") },
		func(f *organisation.File) { f.RemoveOfficer("an") },
		func(f *organisation.File) { f.SetPerson("chi", organisation.Person{Name: "Chi"}) },
		func(f *organisation.File) { f.SetPost("desk", "chi", []string{"clerk"}) },
		func(f *organisation.File) { f.Unit("land").Head = "dao" },
		func(f *organisation.File) { f.Unit("land").Phone = "115" },
		func(f *organisation.File) {
			f.Units = append(f.Units, organisation.Unit{ID: "new", Title: i18n.Verbatim("New")})
		},
		func(f *organisation.File) {
			f.Leave = append(f.Leave, organisation.Leave{Officer: "dao", From: 1, To: 2})
		},
	}
	for i, planned := range edits {
		for j, meanwhile := range edits {
			edited, current, want := twoUnits(), twoUnits(), twoUnits()
			planned(edited)
			meanwhile(current)
			if meanwhile(want); i != j {
				planned(want)
			}
			got, err := organisation.Merge(twoUnits(), edited, current)
			if err != nil || !reflect.DeepEqual(summary(got), summary(want)) {
				t.Fatalf("%d after %d: %v\n%q\nwant %q", i, j, err, summary(got), summary(want))
			}
		}
	}
}

func TestThreeWayMergeDoesNotRestoreRemovedOfficerAndRejectsTwoPeopleWithOneID(t *testing.T) {
	edited, current := twoUnits(), twoUnits()
	edited.SetPost("land", "binh", []string{"surveyor"})
	current.RemoveOfficer("binh")
	if got, err := organisation.Merge(twoUnits(), edited, current); err != nil || got.HasOfficer("binh") {
		t.Error("Binh is back", err)
	}
	edited, current = twoUnits(), twoUnits()
	for name, f := range map[string]*organisation.File{"Lê Em": edited, "Vũ Em": current} {
		f.SetPost("desk", "em", []string{"clerk"})
		f.SetPerson("em", organisation.Person{Name: name})
	}
	if _, err := organisation.Merge(twoUnits(), edited, current); err == nil {
		t.Error("two people have one id")
	}
}

func TestMovingOfficersOrDissolvingUnitUpdatesWhichUnitsEachRoleIsAssignedTo(t *testing.T) {
	f := twoUnits()
	f.SetPost("desk", "chi", []string{"surveyor"})
	f.RemovePost("land", "chi")
	f.RemoveOfficer("dao")
	if got := fmt.Sprint(f.Roles); got != "[{clerk [desk]} {surveyor [desk]}]" {
		t.Errorf("roles after the changes of posts = %s; want clerk and surveyor, both at desk", got)
	}
	if f.Dissolve("desk", "land"); fmt.Sprint(f.Roles) != "[{clerk [land]} {surveyor [land]}]" || len(f.Check()) > 0 {
		t.Errorf("after Dissolve: roles %v, faults %v; want clerk and surveyor, both at land, and no fault", f.Roles, f.Check())
	}
}

func TestNewIDDerivesUnusedIDFromName(t *testing.T) {
	for name, want := range map[string]string{"Đỗ Thị My": "mydt", " Lê  An ": "anl2", "李": "id", "Parent": "parent2", "O'Neil, Mary": "maryo"} {
		if got := organisation.NewID(name, func(id string) bool { return id == "anl" }); got != want {
			t.Errorf("NewID(%q) = %q; want %q", name, got, want)
		}
	}
}

func TestThreeWayMergeDoesNotRestoreProcedureThatOneSideRemovedAndOtherEdited(t *testing.T) {
	base, edited := twoUnits(), twoUnits()
	base.Procedures, edited.Procedures = []organisation.Procedure{{Name: "p", Version: 1}}, []organisation.Procedure{{Name: "p"}}
	if got, err := organisation.Merge(base, edited, twoUnits()); err != nil || len(got.Procedures) > 0 {
		t.Errorf("Merge = %+v, %v; want no procedures", got, err)
	}
}

func TestThreeWayMergeKeepsOnlyNewUnitWhenOneSideExtendsRoleAndOtherRemovesIt(t *testing.T) {
	bound := func(units ...string) *organisation.File {
		f := twoUnits()
		if len(units) > 0 {
			f.Roles = append(f.Roles, organisation.Binding{Role: "police", Units: units})
		}
		return f
	}

	for name, x := range map[string]struct{ edited, current, want *organisation.File }{
		"edited removes it":  {bound(), bound("city:old", "city:new"), bound("city:new")},
		"current removes it": {bound("city:old", "city:new"), bound(), bound("city:new")},
		"no unit is added":   {bound(), bound("city:old"), bound()},
	} {
		got, err := organisation.Merge(bound("city:old"), x.edited, x.current)
		if err != nil || !reflect.DeepEqual(summary(got), summary(x.want)) {
			t.Errorf("%s: Merge = %+v, %v; want the roles %v and nothing else changed", name, got, err, x.want.Roles)
		}
	}
}
