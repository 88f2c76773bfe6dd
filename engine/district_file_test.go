package engine_test

import (
	"errors"
	"fmt"
	"io/fs"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// edited returns the ward's current file after an edit, with its position.
func (c *city) edited(edit func(*organisation.File)) (string, int64) {
	c.t.Helper()
	doc, err := admin.For(c.Client).DistrictFile(c.t.Context())
	must(c.t, err)
	f := source.District("ward.yaml", []byte(doc.File))
	must(c.t, f.Faults().Err())
	edit(f.File)
	return string(source.FormatDistrict(f.File)), doc.Position
}

func inMarch(day int) calendar.Date { return calendar.DateOf(2026, 3, day) }

func closing(day int) func(*organisation.File) {
	return func(f *organisation.File) {
		f.Closures = append(f.Closures, calendar.Closure{Date: inMarch(day), Title: i18n.Verbatim("Storm")})
	}
}

func TestADistrictsOwnFileChangesNothing(t *testing.T) {
	full := replaced(ward, "calendar: vietnam", `calendar: vietnam
title: Phường | Ward
code: H29.12
indicators: lists
sessions: [{days: mon-sat, hours: ["07:30-11:30"], season: "04-16..10-15"}, {days: mon-fri, hours: ["08:00-17:00"]}]
announced: [2027]
closures: [{date: "2027-01-01", title: Tết}, {date: "2026-03-06", hours: ["13:00-17:00"], title: "Bão: số 3", basis: ["7/TB, 2026"]}]
worked: [{date: "2027-01-09", for: "2027-01-01", title: Làm bù}]
leave: [{officer: an, from: "2026-03-09", to: "2026-03-10", hours: ["08:00-12:00"], substitute: binh}]`)
	full = replaced(full, "binh: [desk]", `binh: {name: "O'Bình #2", login: "007", email: binh@ward.example, roles: [desk]}`)
	full = replaced(full, "permit: {version: 1}", "permit: {version: 1, roles: {desk: desk}, within: {check: same day}}")
	c := virtualCity(t)
	check := func(when string) {
		text, _ := c.edited(func(*organisation.File) {})
		if l := c.load(text); l.Records != 0 || slices.ContainsFunc(l.Continued, func(d view.ContinuedDistrict) bool { return d.Records != 0 }) {
			t.Errorf("%s: %d records, %v from\n%s", when, l.Records, l.Continued, text)
		}
	}
	c.load(full)
	check("with every key")
	must(t, c.store.PutItems(t.Context(), "ward", []store.Item{{Kind: "overlay"}}))
	check("recorded by an older program")

	own := districtFile(replaced(ward, "vietnam", "own"))
	own.Beside = func(name string) ([]byte, error) {
		if name != "own" {
			return nil, fs.ErrNotExist
		}
		return []byte("language: 1\ncalendar: own\nedition: first\noffset: '+07:00'\ntitle: Own\nfrom: '2026-01-01'\nto: '2028-12-31'\nsessions: [{days: mon-fri, hours: ['09:00-15:00']}]"), nil
	}
	_, err := admin.For(c.Client).LoadDistrict(t.Context(), own, admin.LoadOptions{})
	must(t, err)
	check("with a calendar of its own")

	c.load(replaced(ward, "procedures:\n  permit: {version: 1}", "procedures: {}"))
	check("after it dropped a procedure")

	c.load(strings.NewReplacer("district: ward", "district: town\ncontinues: [ward]", "  office: {", `  hall: {succeeds: ["ward:office"], `, "[office]", "[hall]").Replace(ward))
	c.Client = c.Within("town")
	check("after a merger")
}

func TestADryRunForeseesWhatALoadDoes(t *testing.T) {
	for name, edit := range map[string]func(*organisation.File){
		"a closed day": closing(3),
		"a leaver":     func(f *organisation.File) { f.RemoveOfficer("binh") },
		"a merger":     func(f *organisation.File) { f.Dissolve("desk", "office") },
	} {
		c := virtualCity(t)
		c.do(c.open("").Case, engine.Claim, "binh", monday)
		text, _ := c.edited(edit)
		before, err := admin.For(c.Client).DistrictHistory(t.Context())
		must(t, err)
		foreseen, err := c.tryLoad(text, admin.LoadOptions{DryRun: true})
		must(t, err)
		if after, err := admin.For(c.Client).DistrictHistory(t.Context()); err != nil || !reflect.DeepEqual(before, after) {
			t.Errorf("%s: the dry run was recorded (%v)", name, err)
		}
		done := c.load(text)
		if len(done.MovedDues)+len(done.Reorganised) == 0 || len(foreseen.Changes) == 0 || foreseen.Records != done.Records ||
			!reflect.DeepEqual(foreseen.MovedDues, done.MovedDues) || !reflect.DeepEqual(foreseen.Reorganised, done.Reorganised) {
			t.Errorf("%s: foreseen %+v\ndone %+v", name, foreseen, done)
		}
	}
}

func TestADryRunNamesCasesThatNobodyAttends(t *testing.T) {
	c := virtualCity(t)
	c.do(c.open("").Case, engine.Claim, "binh", monday)
	c.do(c.open("").Case, "pass", "an", monday)
	for want, edit := range map[string]func(*organisation.File){
		"an stands in for binh": func(f *organisation.File) {
			f.Leave = []organisation.Leave{{Officer: "binh", From: inMarch(3), To: inMarch(4), Substitute: "an"}}
		},
		"nobody in Office": func(f *organisation.File) { f.RemoveOfficer("chi") },
	} {
		text, _ := c.edited(edit)
		l, err := admin.For(c.Within("").In(i18n.EN)).LoadDistrict(t.Context(), districtFile(text), admin.LoadOptions{DryRun: true})
		must(t, err)
		if got := l.Districts[0].Unattended; len(got) != 1 || !strings.Contains(got[0].Message, want) {
			t.Errorf("want %q: %+v", want, got)
		}
	}
}

func TestTwoAdministratorsDoNotOverwriteEachOther(t *testing.T) {
	c := virtualCity(t)
	first, position := c.edited(closing(3))
	second, _ := c.edited(closing(4))
	must(t, core.HostOf(c.Engine).RecordCredential(t.Context(), core.Credential{ID: "1", For: engine.Identity{District: "ward", Officer: "an"}, Until: monday}))
	_, err := c.tryLoad(first, admin.LoadOptions{Position: position}) // a token is no change
	must(t, err)
	for _, o := range []admin.LoadOptions{{Position: position}, {Position: position, DryRun: true}, {Position: position, On: april}, {Position: 1000}} {
		if _, err := c.tryLoad(second, o); !errors.Is(err, engine.ErrConflict) {
			t.Errorf("%+v: %v", o, err)
		}
	}
}

func TestAPlanUndoesNothingThatWasDoneBeforeItsDate(t *testing.T) {
	c := virtualCity(t)
	c.open("")
	plan := func(name string, edit func(*organisation.File)) {
		text, _ := c.edited(edit)
		_, err := admin.For(c.Client).LoadDistrict(t.Context(), engine.File{Name: name, Text: []byte(text)}, admin.LoadOptions{On: inMarch(10)})
		must(t, err)
	}
	plan("leaves", func(f *organisation.File) { f.RemoveOfficer("binh") })
	plan("joins", func(f *organisation.File) { f.SetPost("desk", "replaced", []string{"desk"}) })
	plan("joins", func(f *organisation.File) { f.SetPost("desk", "cam", []string{"desk"}) })
	plan("cancelled", func(f *organisation.File) { f.Unit("desk").Phone = "115" })
	history, err := admin.For(c.Client).DistrictHistory(t.Context())
	must(t, err)
	i := slices.IndexFunc(history.Plans, func(p view.Plan) bool { return strings.Contains(p.Changes[0], "115") })
	must(t, admin.For(c.Client).CancelPlan(t.Context(), history.Plans[i].ID))
	if err := admin.For(c.Client).CancelPlan(t.Context(), history.Plans[i].ID); !errors.Is(err, engine.ErrNotFound) {
		t.Error("cancelled twice:", err)
	}
	text, _ := c.edited(func(f *organisation.File) {
		closing(20)(f)
		f.SetPost("desk", "dao", []string{"desk"})
		f.Leave = []organisation.Leave{{Officer: "binh", From: inMarch(3), To: inMarch(4)}, {Officer: "an", From: inMarch(5), To: inMarch(12), Substitute: "binh"}}
	})
	if l := c.load(text); len(l.Warnings) > 0 {
		t.Error(l.Warnings)
	}
	must(t, c.Advance(t.Context(), monday.AddDate(0, 0, 9)))
	c.edited(func(f *organisation.File) {
		desk := f.Unit("desk")
		got := fmt.Sprint(desk.OfficersInRole("desk"), desk.Phone, len(f.Closures), f.Leave)
		if want := "[an dao cam]1 [{an 2026-03-05 2026-03-12 [] }]"; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
	c.checkAudit()
}

func TestNobodyGivesUpTheirOwnAdministration(t *testing.T) {
	c := newDelegation(t)
	for _, on := range []calendar.Date{0, april} {
		_, err := admin.For(c.as("host", "ich")).LoadDistrict(t.Context(), districtFile(replaced(host, "ich: [administrator], ", "")), admin.LoadOptions{On: on})
		if !errors.Is(err, engine.ErrInvalid) || !strings.Contains(err.Error(), "their own") {
			t.Errorf("on %v: %v", on, err)
		}
	}
	must(t, c.loadAs("linh", replaced(host, "ich: [administrator], ", "")))
}

func TestAWardAnnouncesAYearWithoutOwningTheCalendar(t *testing.T) {
	c := virtualCity(t)
	day := func(month time.Month, day int) calendar.Date { return calendar.DateOf(2027, month, day) }
	text, _ := c.edited(func(f *organisation.File) {
		f.Announced = []int{2027}
		f.Closures = []calendar.Closure{{Date: day(2, 5), Title: i18n.Verbatim("Tết")}}
		f.Worked = []calendar.WorkedDay{{Date: day(2, 20), For: day(2, 5), Title: i18n.Verbatim("Làm bù")}}
	})
	c.load(text)
	cal, err := c.Calendar(t.Context(), "")
	must(t, err)
	usual := fmt.Sprint(cal.Hours(inMarch(2)))
	if cal.Provisional(day(1, 1)) || cal.Hours(day(2, 5)) != nil || fmt.Sprint(cal.Hours(day(2, 4))) != usual || fmt.Sprint(cal.Hours(day(2, 20))) != usual {
		t.Error("2027 is not as announced")
	}
	if next := calendar.DateOf(2028, 1, 24); !cal.Provisional(next) || cal.Hours(next) != nil {
		t.Error("2028 has changed")
	}
}
