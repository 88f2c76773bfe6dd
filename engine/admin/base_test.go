package admin_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/testcity"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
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

// content returns the ward's file without its base.
func content(c *City) string {
	return editedFile(c, func(f *organisation.File) {
		f.Base = ""
		slices.SortFunc(f.Closures, func(a, b calendar.Closure) int { return int(a.Date - b.Date) })
	})
}

// Two files from one export give what the same edits give one after the other, whether the second is loaded now or
// for a date.
func TestAStaleFileAppliesOnlyItsOwnChanges(t *testing.T) {
	reopening := func(f *organisation.File) { f.Closures = nil }
	for name, edits := range map[string][2]edit{
		"a departure":          {leaving("binh"), withPhone("115")},
		"a closure":            {closing(3), closing(4)},
		"a reopened day":       {reopening, closing(4)},
		"a title":              {titled("Town"), withPhone("115")},
		"a title in the later": {withPhone("115"), titled("Town")},
		"a name":               {named("Bình An"), withPhone("115")},
		"a name in the later":  {withPhone("115"), named("Bình An")},
		"an erased name":       {named(""), withPhone("115")},
		"the same change":      {leaving("binh"), leaving("binh")},
	} {
		inTurn := wardWithHistory(t)
		inTurn.Load(editedFile(inTurn, edits[0]))
		inTurn.Load(editedFile(inTurn, edits[1]))
		for _, on := range []calendar.Date{0, inMarch(10)} {
			c := wardWithHistory(t)
			first, second := editedFile(c, edits[0]), editedFile(c, edits[1])
			c.Load(first)
			l, err := c.TryLoad(second, admin.LoadOptions{On: on})
			Must(t, err)
			Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 9)))
			if got, want := content(c), content(inTurn); got != want || !strings.Contains(fmt.Sprint(l.Warnings), "has changed since") {
				t.Errorf("%s, on %v: warnings %q\n%s\nwant\n%s", name, on, l.Warnings, got, want)
			}
		}
	}
}

func TestAStaleFileThatConflictsIsRefused(t *testing.T) {
	promotion := func(f *organisation.File) { f.Unit("desk").Head = "binh" }
	merger := func(f *organisation.File) { f.Dissolve("desk", "office") }
	for _, x := range []struct {
		first, second edit
		want          string
	}{
		{withPhone("113"), withPhone("115"), "the unit «desk»"},
		{titled("Town"), titled("City"), "the district's title"},
		{leaving("binh"), promotion, "the officer «binh»"},
		{promotion, leaving("binh"), "the officer «binh»"},
		{merger, withPhone("115"), "the unit «desk»"},
		{withPhone("113"), func(f *organisation.File) { f.Base = "1-0123456789abcdef.0" }, "a restore has lost"},
	} {
		c := wardWithHistory(t)
		first, second := editedFile(c, x.first), editedFile(c, x.second)
		c.Load(first)
		for _, o := range []admin.LoadOptions{{}, {DryRun: true}, {On: April}} {
			if _, err := c.TryLoad(second, o); !errors.Is(err, errs.ErrConflict) || !strings.Contains(err.Error(), x.want) {
				t.Errorf("%+v: want %q: %v", o, x.want, err)
			}
		}
	}
}

func TestTheLaterAuthorIsToldOfAScheduledFile(t *testing.T) {
	under := func(unit, parent string) edit { return func(f *organisation.File) { f.Unit(unit).Parent = parent } }
	for _, x := range []struct {
		planned, later edit
		want           string
	}{
		{withPhone("113"), withPhone("115"), "both alter the unit «desk»"},
		{under("desk", "office"), under("office", "desk"), "can no longer be recorded"},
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

// Both authors set the desk's telephone number. The second one's stays, and the first one's other changes are made.
func TestAScheduledFileOverwritesOnlyWhatItsAuthorWasToldOf(t *testing.T) {
	for name, x := range map[string]struct {
		second  calendar.Date
		warning string
	}{
		"a later change":            {0, "will not overwrite"},
		"a later file, due earlier": {inMarch(5), "will not overwrite"},
		"a later file, due later":   {inMarch(20), "the file prevails"},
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

func TestAConflictWithAScheduledFileIsToldToItsAuthorAndRecorded(t *testing.T) {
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
	if got := history.Changes[len(history.Changes)-2].Message; got != "their file scheduled for 10/03/2026 did not overwrite other changes to the unit «desk»" {
		t.Errorf("the record before the end of the plan: %s", got)
	}
}

// Taking an edit out of a file that was loaded makes it equal to its base again, which asks for no change.
func TestAFileThatIsLoadedAgainIsToldWhatStays(t *testing.T) {
	c := wardWithHistory(t)
	without := editedFile(c, withPhone("115"))
	with := editedFile(c, func(f *organisation.File) { withPhone("115")(f); f.SetPost("desk", "cam", []string{"desk"}) })
	c.Load(with)
	if got := fmt.Sprint(c.Load(with).Warnings); strings.Contains(got, "the later changes") {
		t.Errorf("the same file: %s", got)
	}
	got := fmt.Sprint(c.Load(without).Warnings)
	if !strings.Contains(got, "the later changes to the officer «cam» stay") ||
		!strings.Contains(got, "delete the line «base»") {
		t.Errorf("without the officer: %s", got)
	}
}
