package admin_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
)

type edit = func(*organisation.File)

func leaving(officer string) edit { return func(f *organisation.File) { f.RemoveOfficer(officer) } }

func withPhone(number string) edit {
	return func(f *organisation.File) { f.Unit("desk").Phone = number }
}

func titled(title string) edit { return func(f *organisation.File) { f.Title = i18n.Verbatim(title) } }

func named(name string) edit {
	return func(f *organisation.File) { f.SetPerson("binh", organisation.Person{Name: name}) }
}

// wardWithHistory returns a ward in which Binh has a name and 2 March is closed.
func wardWithHistory(t *testing.T) *City {
	c := VirtualCity(t)
	c.Load(editedFile(c, func(f *organisation.File) { named("Bình")(f); closing(2)(f) }))
	c.Client = c.InLanguage(i18n.EN)
	return c
}

// content returns the ward's file without its merge base.
func content(c *City) string {
	return editedFile(c, func(f *organisation.File) {
		f.Base = ""
		slices.SortFunc(f.Closures, func(a, b calendar.Closure) int { return int(a.Date - b.Date) })
	})
}

func TestLoadRejectsExportedDistrictFileIfDistrictChangedSinceExport(t *testing.T) {
	for name, change := range map[string]edit{
		"a departure":    leaving("binh"),
		"a closure":      closing(3),
		"a reopened day": func(f *organisation.File) { f.Closures = nil },
		"a title":        titled("Town"),
		"a name":         named("Bình An"),
		"an erased name": named(""),
		"the same edit":  withPhone("115"),
	} {
		c := wardWithHistory(t)
		stale := editedFile(c, withPhone("115"))
		c.Load(editedFile(c, change))
		want := content(c)

		for _, o := range []admin.LoadOptions{{}, {DryRun: true}, {On: April}} {
			_, err := c.TryLoad(stale, o)
			if !errors.Is(err, errs.ErrConflict) || !strings.Contains(err.Error(), "export the file again") {
				t.Errorf("after %s, loading with %+v = %v, want ErrConflict", name, o, err)
			}
		}
		if got := content(c); got != want {
			t.Errorf("after %s, the stale export changed the district to\n%s", name, got)
		}
	}
}

func TestExportedWardFileStillLoadsAfterProvinceConfigChanges(t *testing.T) {
	p, _ := newStandard(t)
	exported, err := admin.For(p.InDistrict("a")).DistrictFile(t.Context())
	Must(t, err)
	p.adopt(admin.Adoption{Version: 2})
	Must(t, ErrOf(admin.For(p.Client).CloseDays(t.Context(), stormIn(4, "province"))))

	p.Load(edited(exported.File, "chi:", "cam:"))
	p.expectLetter("a", 2, 11) // eight working days from 2 March, without the 4th
}

func TestLoadingProvinceChangeWithExportedWardFileFailsAndAdvisesLoadingProvinceFirst(t *testing.T) {
	p, _ := newStandard(t)
	hiring := func() string {
		exported, err := admin.For(p.InDistrict("a")).DistrictFile(t.Context())
		Must(t, err)
		return edited(exported.File, "chi:", "cam:")
	}
	renaming := edited(standardOwner, "title: Desk", "title: Front desk")

	_, err := admin.For(p.Client).LoadDistricts(t.Context(), districtFiles(renaming, hiring()), admin.LoadOptions{})
	if !errors.Is(err, errs.ErrConflict) || !strings.Contains(err.Error(), "load the province's file alone, then export") {
		t.Fatalf("loading both files = %v, want ErrConflict with the order of the loads", err)
	}

	p.Load(renaming)
	p.Load(hiring())
}

// interruptingStore runs a function just before the first record is appended.
type interruptingStore struct {
	store.Store
	interrupt func()
}

func (s *interruptingStore) Append(
	ctx context.Context, district string, after int64, records []store.ConfigLogRecord, items ...store.Item,
) error {
	if interrupt := s.interrupt; interrupt != nil {
		s.interrupt = nil
		interrupt()
	}
	return s.Store.Append(ctx, district, after, records, items...)
}

func TestConcurrentDayOffAndStaffChangeToOneDistrictAreBothKept(t *testing.T) {
	closeDay := func(p testProvince) { Must(t, ErrOf(admin.For(p.Client).CloseDays(t.Context(), stormIn(4, "a")))) }
	hire := func(p testProvince) { p.Load(edited(commune("a"), "chi:", "cam:")) }
	for name, order := range map[string][2]func(testProvince){
		"the closure is overtaken":    {closeDay, hire},
		"the staff file is overtaken": {hire, closeDay},
	} {
		other := virtualProvince(t)
		db := &interruptingStore{Store: other.Store}
		slow := nodeOn(t, db)
		db.interrupt = func() { order[1](other) }
		order[0](slow)

		exported, err := admin.For(other.InDistrict("a")).DistrictFile(t.Context())
		Must(t, err)
		if !strings.Contains(exported.File, "cam:") || !strings.Contains(exported.File, "2026-03-04") {
			t.Errorf("%s: want both changes in\n%s", name, exported.File)
		}
	}
}

func TestLoadingDistrictFileThatOmitsClosedDayKeepsDayClosed(t *testing.T) {
	member, _ := newStandard(t)
	for file, p := range map[string]testProvince{commune("a"): virtualProvince(t), followingWard("a"): member} {
		Must(t, ErrOf(admin.For(p.Client).CloseDays(t.Context(), stormIn(4, "a"))))
		hired := edited(file, "chi:", "cam: [desk], chi:")

		_, err := p.TryLoad(hired, admin.LoadOptions{On: dayAfter(1)})
		wantText(t, fmt.Sprint(err), "the file omits days on which the office is closed: 2026-03-04")
		wantText(t, fmt.Sprint(p.Load(hired).Warnings), "stay closed, although the file omits them: 2026-03-04")
		p.expectLetter("a", 1, 14) // nine working days from 2 March, without the 4th

		p.Load(hired + dayOff(3))
		p.expectLetter("a", 1, 15) // nor the 5th

		ward := CityOf(t, p.Engine, p.Store)
		ward.Client = p.InDistrict("a")
		p.Load(editedFile(ward, func(f *organisation.File) { f.Closures = nil }))
		p.expectLetter("a", 1, 11)
		p.CheckAudit()
	}
}

func TestLoadingDistrictFileThatOmitsMakeUpWorkingDayKeepsThatDay(t *testing.T) {
	member, _ := newStandard(t)
	for file, p := range map[string]testProvince{commune("a"): virtualProvince(t), followingWard("a"): member} {
		ward := CityOf(t, p.Engine, p.Store)
		ward.Client = p.InDistrict("a")
		Must(t, ErrOf(admin.For(p.Client).CloseDays(t.Context(), stormIn(4, "a"))))
		p.Load(editedFile(ward, func(f *organisation.File) {
			f.Worked = []calendar.WorkedDay{{Date: inMarch(7), For: inMarch(4), Title: i18n.Verbatim("Swap")}}
		}))
		hired := edited(file, "chi:", "cam: [desk], chi:")

		_, err := p.TryLoad(hired+dayOff(2), admin.LoadOptions{On: dayAfter(1)}) // this file lists the closure
		wantText(t, fmt.Sprint(err), "the file omits these make-up working days: 2026-03-07")
		wantText(t, fmt.Sprint(p.Load(hired).Warnings), "remain make-up working days, although the file omits them: 2026-03-07")
		p.expectLetter("a", 1, 11) // nine working days from 2 March, with Saturday the 7th instead of the 4th

		p.Load(editedFile(ward, func(f *organisation.File) { f.Worked = nil }))
		p.expectLetter("a", 1, 14)
		p.CheckAudit()
	}
}

func TestScheduledFileForNewDistrictKeepsDaysOffAddedAfterScheduling(t *testing.T) {
	p := virtualProvince(t)
	Must(t, ErrOf(p.TryLoad(edited(commune("d"), "chi:", "cam:"), admin.LoadOptions{On: dayAfter(1)})))
	p.Load(commune("d") + dayOff(3))
	p.skipTo(2)

	exported, err := admin.For(p.InDistrict("d")).DistrictFile(t.Context())
	Must(t, err)
	wantText(t, exported.File, "cam:", "2026-03-05")
}

func TestLoadWarnsWhenDistrictFileConflictsWithAlreadyScheduledFile(t *testing.T) {
	under := func(unit, parent string) edit { return func(f *organisation.File) { f.Unit(unit).Parent = parent } }
	for _, x := range []struct {
		planned, later edit
		want           string
	}{
		{withPhone("113"), withPhone("115"), "both alter the unit “desk”"},
		{under("desk", "office"), under("office", "desk"), "can no longer be applied"},
		{withPhone("113"), closing(4), ""},
	} {
		for _, o := range []admin.LoadOptions{{}, {DryRun: true}, {On: inMarch(5)}, {On: inMarch(20)}, {On: inMarch(20), DryRun: true}} {
			c := wardWithHistory(t)
			Must(t, ErrOf(c.TryLoad(editedFile(c, closing(30)), admin.LoadOptions{On: inMarch(8)})))
			Must(t, ErrOf(c.TryLoad(editedFile(c, x.planned), admin.LoadOptions{On: inMarch(10)})))
			l, err := c.TryLoad(editedFile(c, x.later), o)
			if got := strings.Join(l.Warnings, "\n"); err != nil || !strings.Contains(got, x.want) || x.want == "" && got != "" {
				t.Errorf("%+v: want %q: %q, %v", o, x.want, got, err)
			}
		}
	}
}

// Both authors set the desk's telephone number. The second author's number stays, and the first author's other changes
// are made.
func TestScheduledDistrictFileKeepsLaterAuthorsConflictingValueAndAppliesItsOtherChanges(t *testing.T) {
	for name, x := range map[string]struct {
		second  calendar.Date
		warning string
	}{
		"a later change":            {0, "earlier change will stay"},
		"a later file, due earlier": {inMarch(5), "earlier change will stay"},
		"a later file, due later":   {inMarch(20), "the file's values apply"},
	} {
		c := wardWithHistory(t)
		first := editedFile(c, func(f *organisation.File) { withPhone("113")(f); titled("Town")(f); leaving("binh")(f) })
		Must(t, ErrOf(c.TryLoad(first, admin.LoadOptions{On: inMarch(10)})))
		l, err := c.TryLoad(editedFile(c, func(f *organisation.File) { withPhone("115")(f); named("Bình An")(f) }), admin.LoadOptions{On: x.second})
		Must(t, err)
		Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 20)))
		editedFile(c, func(f *organisation.File) {
			if f.Unit("desk").Phone != "115" || f.Title.EN != "Town" || f.HasOfficer("binh") || !strings.Contains(fmt.Sprint(l.Warnings), x.warning) {
				t.Errorf("%s: warnings %q\n%s", name, l.Warnings, source.FormatDistrict(f))
			}
		})
	}
}

func TestEditConflictingWithScheduledDistrictFileGetsWarningAndIsNotedInDistrictHistory(t *testing.T) {
	c := wardWithHistory(t)
	Must(t, ErrOf(c.TryLoad(editedFile(c, withPhone("113")), admin.LoadOptions{On: inMarch(10)})))
	for i, x := range []struct {
		edit     edit
		isWarned bool
	}{{withPhone("115"), true}, {titled("Town"), false}, {withPhone("116"), true}} {
		got := fmt.Sprint(c.Load(editedFile(c, x.edit)).Warnings)
		if strings.Contains(got, "both alter") != x.isWarned || strings.Contains(got, "district: C04") {
			t.Errorf("load %d: %s", i, got)
		}
	}
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 20)))
	history, err := admin.For(c.Operator().InDistrict("ward").InLanguage(i18n.EN)).DistrictHistory(t.Context())
	Must(t, err)
	if got := history.Changes[len(history.Changes)-2].Message; got != "the district file that this person scheduled for 10/03/2026 did not overwrite other changes to the unit “desk”" {
		t.Errorf("the record before the end of the plan: %s", got)
	}
}
