package signin_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/signin"
)

func TestPasswordSignInMatchesAnyLetterCaseUnderOneLimit(t *testing.T) {
	o := newOffice(t)
	o.load(replaced(ward, "chi: [checker]", "chi: {login: Chi.TT, roles: [checker]}"))
	o.accept("chi", "")
	o.accept("binh", "")
	for login, want := range map[string]string{"chi.tt": "chi", "CHI.TT": "chi", "BINH": "binh"} {
		if _, who, err := o.SignIn(t.Context(), signin.Credentials{Login: login, Password: password}); who.Officer != want {
			t.Errorf("%s is %q, %v; want %q", login, who.Officer, err, want)
		}
	}

	for _, login := range []string{"binh", "Binh", "bInh", "biNh", "binH"} {
		o.refused(errs.ErrUnauthenticated, signin.Credentials{Login: login, Password: "a wrong guess"})
	}
	o.refused(signin.ErrTooManyAttempts, signin.Credentials{Login: "BINH", Password: password})
}

// The operator may give two districts such logins, as any administrator could in earlier releases.
func TestLoginsThatDifferOnlyInCaseStayTwoAccounts(t *testing.T) {
	o := newOffice(t)
	shire := func(district, rest string) string {
		return "{language: 1, district: " + district + ", calendar: england, roles: {}, " + rest + "}"
	}
	const ann, anne = "ann: {login: An, name: Ann, roles: [auditor]}", "anne: {login: aN, name: Anne, roles: [auditor]}"
	units := func(officers ...string) string {
		return "units: {front: {title: Front, officers: {" + strings.Join(officers, ", ") + "}}}"
	}
	expect := func(want map[string]string) {
		t.Helper()
		for login, officer := range want {
			if who, err := o.FindByLogin(t.Context(), "", login); who.Officer != officer {
				t.Errorf("%s is %q, %v; want %q", login, who.Officer, err, officer)
			}
		}
	}

	o.load(shire("east", units(ann)))
	o.load(shire("west", units(anne)))
	expect(map[string]string{"An": "ann", "aN": "anne", "AN": ""})

	// One district can keep both.
	o.load(shire("both", "continues: [east, west], "+units(ann, anne)))
	expect(map[string]string{"An": "ann", "aN": "anne", "AN": ""})

	// Ann's account at the provider outlives her post.
	o.load(shire("both", units(anne)))
	expect(map[string]string{"An": "", "aN": "anne"})
}

func TestSubjectMatchesOnlyAsItIsSpelt(t *testing.T) {
	o := newOffice(t)
	o.load(replaced(ward, "chi: [checker]", "chi: {login: x7Kq, roles: [checker]}"))
	if who, err := o.FindBySubject(t.Context(), "", "x7Kq"); who.Officer != "chi" {
		t.Errorf("Chi's subject is %q, %v", who.Officer, err)
	}
	if who, err := o.FindBySubject(t.Context(), "", "x7kq"); !errors.Is(err, errs.ErrUnauthenticated) {
		t.Errorf("another subject is %q, %v; want ErrUnauthenticated", who.Officer, err)
	}
}
