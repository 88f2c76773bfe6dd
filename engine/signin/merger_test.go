package signin_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
)

var mergedWard = replaced(ward, "district: ward", "district: merged\ncontinues: [ward]")

// scheduleMerger schedules file for the next Monday, and lets an hour pass.
func (o *office) scheduleMerger(file string) {
	o.Helper()
	files := []source.File{{Name: "merged.yaml", Text: []byte(file)}}
	options := admin.LoadOptions{On: calendar.DateOf(monday.Date()) + 7}
	_, err := admin.For(o.engine.Operator()).LoadDistricts(o.Context(), files, options)
	must(o, err)
	must(o, o.engine.Advance(o.Context(), o.now().Add(time.Hour)))
}

func (o *office) passMerger() { must(o, o.engine.Advance(o.Context(), monday.AddDate(0, 0, 8))) }

func TestOfficerKeepsPasswordAndSecondFactorThroughTwoMergers(t *testing.T) {
	o := newOffice(t)
	factor := o.accept("gam", "with a code")
	o.scheduleMerger(mergedWard)
	o.passMerger()
	o.refused(errs.ErrUnauthenticated, signin.Credentials{Login: "gam", Password: password})
	o.signsIn("after one merger", signin.Credentials{Login: "gam", Password: password, Code: signin.Code(factor, o.now())})

	o.load(replaced(ward, "district: ward", "district: again\ncontinues: [merged]"))
	must(t, o.engine.Advance(t.Context(), o.now().Add(time.Hour)))
	_, who, err := o.SignIn(t.Context(), signin.Credentials{Login: "gam", Password: password, Code: signin.Code(factor, o.now())})
	if err != nil || who.District != "again" {
		t.Errorf("after two mergers, SignIn = %+v, %v", who, err)
	}
}

func TestScheduledMergerKeepsOnlyPasswordsThatNobodyElseCouldHaveSetSince(t *testing.T) {
	const another = "chín con trâu vàng"
	binh := view.Identity{District: "ward", Officer: "binh"}
	change := func(o *office) {
		must(o, o.ChangePassword(o.Context(), binh, signin.Credentials{Password: password}, another))
	}
	reset := func(o *office) { o.accept("binh", "") }
	withLogin := replaced(mergedWard, "binh: [clerk]", "binh: {login: le.binh, roles: [clerk]}")

	for name, test := range map[string]struct {
		meanwhile func(*office)
		login     string
		kept      string // the password that works afterwards, if any
	}{
		"nothing happens":          {func(*office) {}, "binh", password},
		"she changes it":           {change, "binh", another},
		"it is reset":              {reset, "binh", ""},
		"it is reset and changed":  {func(o *office) { reset(o); change(o) }, "binh", ""},
		"a reset and another file": {func(o *office) { reset(o); o.scheduleMerger(mergedWard) }, "binh", ""},
		"she gets another login":   {func(o *office) { o.scheduleMerger(withLogin) }, "le.binh", ""},
		"she leaves":               {func(o *office) { o.load(replaced(ward, ", binh: [clerk]", "")) }, "binh", ""},
	} {
		t.Run(name, func(t *testing.T) {
			o := newOffice(t)
			o.accept("binh", "")
			o.scheduleMerger(mergedWard)
			test.meanwhile(o)
			o.passMerger()

			for _, tried := range []string{password, another} {
				in := signin.Credentials{Login: test.login, Password: tried}
				if tried == test.kept {
					o.signsIn("after the merger", in)
				} else {
					o.refused(errs.ErrUnauthenticated, in)
				}
			}
		})
	}
}

func TestMergerWarnsIfKeptPasswordIsNotEnoughForNewPost(t *testing.T) {
	o := newOffice(t)
	o.accept("binh", "")
	wantWarning := func(when string) {
		files := []source.File{{Name: "merged.yaml", Text: []byte(replaced(mergedWard, "head: an", "head: binh"))}}
		effect, err := admin.For(o.engine.Operator().InLanguage(i18n.EN)).LoadDistricts(t.Context(), files, admin.LoadOptions{DryRun: true})
		must(t, err)
		if got := strings.Join(effect.Districts[0].Warnings, "\n"); !strings.Contains(got, "“binh” has only a password") {
			t.Errorf("%s, the warnings are %q", when, got)
		}
	}
	wantWarning("in the merger")
	o.load(mergedWard)
	wantWarning("after the merger")
}

func TestKeptPasswordEndsLikeAnyOther(t *testing.T) {
	for name, end := range map[string]func(*office){
		"a reset": func(o *office) {
			_, err := o.operator().Reset(o.Context(), "merged", "binh", "https://example.org")
			must(o, err)
		},
		"a departure and a return": func(o *office) {
			o.load(replaced(mergedWard, ", binh: [clerk]", ""))
			o.load(mergedWard)
		},
	} {
		t.Run(name, func(t *testing.T) {
			o := newOffice(t)
			o.accept("binh", "")
			o.scheduleMerger(mergedWard)
			o.passMerger()
			end(o)
			o.refused(errs.ErrUnauthenticated, signin.Credentials{Login: "binh", Password: password})
		})
	}
}

func TestOfficerOfTwoMergingWardsKeepsNeitherPassword(t *testing.T) {
	const plain, named = "binh: [clerk]", "binh: {name: Lê Bình, login: binh, roles: [clerk]}"
	o := newOffice(t)
	o.load(replaced(ward, plain, named))
	o.load("language: 1\ndistrict: other\ncalendar: vietnam\nunits: {desk: {title: Desk, officers: {" + named + "}}}\n" +
		"roles: {clerk: desk}")
	o.accept("binh", "")
	o.accept("chi", "")

	o.load(replaced(replaced(mergedWard, plain, named), "[ward]", "[ward, other]"))
	o.refused(errs.ErrUnauthenticated, signin.Credentials{Login: "binh", Password: password})
	o.signsIn("an officer of one ward", signin.Credentials{Login: "chi", Password: password})
}
