package signin_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/authview"
)

var portalOfNorth = view.Service{Name: "portal", ForApplicants: true, Province: "north"}

// wardIn returns the file of a district like the ward, in a province.
func wardIn(district, province string) string {
	return replaced(ward, "district: ward", "district: "+district+"\nprovince: "+province)
}

// newProvinces returns an office that also has the districts east and west in the north, and far in the south.
func newProvinces(t *testing.T) *office {
	o := newOffice(t)
	o.load(wardIn("east", "north"))
	o.load(wardIn("west", "north"))
	o.load(wardIn("far", "south"))
	return o
}

// issueAsAdministrator has the administrator of a district issue a token for applicants.
func (o *office) issueAsAdministrator(district, name string) (authview.Token, error) {
	administrator := o.As(view.Identity{District: district, Officer: "gam"}, i18n.EN)
	return administrator.NewServiceToken(o.Context(), "", view.Service{Name: name, ForApplicants: true}, day)
}

// wantServed checks in which districts a token acts for applicants.
func (o *office) wantServed(token authview.Token, want ...string) {
	o.Helper()
	who, err := o.AuthenticateToken(o.Context(), token.Secret)
	must(o, err)
	served, err := applicant.WithLogin(o.engine, who.Service, "").Districts(o.Context())
	must(o, err)

	var got []string
	for _, district := range served.Districts {
		got = append(got, district.District)
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		o.Errorf("the token serves %v, want %v", got, want)
	}
}

func TestProvinceTokenIsValidInAllItsDistricts(t *testing.T) {
	o := newProvinces(t)
	token, err := o.operator().NewServiceToken(t.Context(), "", portalOfNorth, day)
	must(t, err)
	o.wantServed(token, "east", "west")

	o.load(wardIn("new", "north"))
	o.wantServed(token, "east", "new", "west")

	// The district east keeps the token, and is now merged into another.
	o.load(wardIn("town", "north") + "continues: east\n")
	o.wantServed(token, "new", "town", "west")

	local, err := o.issueAsAdministrator("west", "kiosk")
	must(t, err)
	o.wantServed(local, "west")
}

func TestOnlyTheOperatorManagesTheTokenOfAProvince(t *testing.T) {
	o := newProvinces(t)
	administrator := o.As(view.Identity{District: "east", Officer: "gam"}, i18n.EN)
	if _, err := administrator.NewServiceToken(t.Context(), "", portalOfNorth, day); !errors.Is(err, errs.ErrDenied) {
		t.Errorf("an administrator issues it: %v", err)
	}

	token, err := o.operator().NewServiceToken(t.Context(), "", portalOfNorth, day)
	must(t, err)
	if err := administrator.RevokeToken(t.Context(), "", token.ID); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("an administrator revokes it: %v", err)
	}
	for district, want := range map[string]int{"": 1, "east": 1, "west": 1, "far": 0, "ward": 0} {
		if listed := o.tokens(district); len(listed) != want {
			t.Errorf("the list of %q has %+v", district, listed)
		}
	}

	must(t, o.operator().RevokeToken(t.Context(), "west", token.ID))
	o.unknown("revoked", token.Secret)
}

func TestDistrictCannotReuseServiceNameOfProvinceToken(t *testing.T) {
	o := newProvinces(t)
	earlier, err := o.issueAsAdministrator("west", "portal")
	must(t, err)
	if _, err := o.operator().NewServiceToken(t.Context(), "", portalOfNorth, day); !errors.Is(err, errs.ErrConflict) {
		t.Errorf("beside an administrator's token: %v", err)
	}

	must(t, o.operator().RevokeToken(t.Context(), "", earlier.ID))
	token, err := o.operator().NewServiceToken(t.Context(), "", portalOfNorth, day)
	must(t, err)
	must(t, o.operator().RevokeToken(t.Context(), "", token.ID))
	o.load(wardIn("new", "north"))
	for _, district := range []string{"east", "west", "new"} {
		if _, err := o.issueAsAdministrator(district, "portal"); !errors.Is(err, errs.ErrConflict) {
			t.Errorf("the administrator of %s takes the name: %v", district, err)
		}
	}

	southern, err := o.issueAsAdministrator("far", "portal")
	must(t, err)
	o.load(wardIn("far", "north"))
	o.unknown("its district has joined the province", southern.Secret)
}

func TestNewServiceTokenRejectsWrongProvinceReservedNameOrTooBroadOfficerScope(t *testing.T) {
	o := newProvinces(t)
	leaflets := []string{"leaflet"}
	for why, x := range map[string]struct {
		district string
		service  view.Service
	}{
		"an unknown province":         {"", view.Service{Name: "portal", ForApplicants: true, Province: "moon"}},
		"kept in another province":    {"far", portalOfNorth},
		"a province's officers":       {"", view.Service{Name: "portal", Procedures: leaflets, ForOfficers: true, Province: "north"}},
		"officers, for any procedure": {"east", view.Service{Name: "portal", ForApplicants: true, ForOfficers: true}},
		"the name of the pages":       {"east", view.Service{Name: auth.PublicPages, ForApplicants: true}},
	} {
		if _, err := o.operator().NewServiceToken(t.Context(), x.district, x.service, day); !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("%s: NewServiceToken = %v, want ErrInvalid", why, err)
		}
	}
}

// By default the token is kept in the province's first district by ID, which would be East.
func TestProvinceTokenIsNotKeptInRelocatedDistrict(t *testing.T) {
	o := newProvinces(t)
	elsewhere := memory.New(memory.Config{Virtual: true})
	_, err := backup.Write(t.Context(), o.engine, elsewhere, backup.Options{District: "east", Leave: true})
	must(t, err)
	token, err := o.operator().NewServiceToken(t.Context(), "", portalOfNorth, day)
	if err != nil || token.District != "west" {
		t.Errorf("the token is kept in %q, %v; want west", token.District, err)
	}
}

func TestDistrictListsNeitherNeighboursOwnTokensNorThoseOfNeighboursFormerProvince(t *testing.T) {
	o := newProvinces(t)
	_, err := o.operator().NewServiceToken(t.Context(), "east", portalOfNorth, day)
	must(t, err)
	o.token("east", "binh", day)
	if listed := o.tokens("east"); len(listed) != 2 {
		t.Fatalf("East lists %+v, want Binh's token and that of the north", listed)
	}

	o.load(wardIn("east", "south"))
	if listed := o.tokens("far"); len(listed) > 0 {
		t.Errorf("a district of the south lists %+v, want nothing", listed)
	}
}
