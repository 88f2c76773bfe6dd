package behaviour

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
)

const (
	ownCounty = `
language: 1
district: county
calendar: plain
units: {hall: {title: Hall, level: province}}
wards:
  units: {desk: {title: Desk}}
  roles: {clerk: [desk]}
  procedures: {licence: {}}
`
	ownMember = `
language: 1
district: borough
province: county
units: {desk: {head: alice, officers: {alice: [clerk, checker]}}}
`
)

// deployment simulates successive starts of a program that embeds the engine. Its file keeper.yaml determines which
// procedure versions the borough runs.
type deployment struct {
	*testing.T
	store  store.Store
	keeper string // the district that keeper.yaml describes
	city   *City  // of the last start
}

// forEachKeeper runs a test twice: once where the borough chooses its own versions, and once where its county chooses
// them. Both runs begin with version 1.
func forEachKeeper(t *testing.T, test func(*deployment)) {
	for _, keeper := range []string{"borough", "county"} {
		t.Run(keeper, func(t *testing.T) {
			d := &deployment{T: t, store: memory.New(memory.Config{Virtual: true}), keeper: keeper}
			d.start(d.files(1, 1), 1, "")
			Must(t, d.city.Advance(t.Context(), Monday))
			test(d)
			d.city.CheckAudit()
		})
	}
}

// files returns the files of a release of the program, with the given revision of keeper.yaml and version of the
// licence. The edits are pairs of an old and a new text, and apply to all files.
func (d *deployment) files(revision, version int, edits ...string) fstest.MapFS {
	texts := map[string]string{
		"keeper":  Replaced(ownBorough, "{version: 1}", "{}"),
		"licence": strings.Replace(ownLicence, "version: 1", fmt.Sprint("version: ", version), 1),
		"plain":   ownCalendar,
	}
	if d.keeper == "county" {
		texts["keeper"] = ownCounty
		texts["member"] = ownMember
	}
	texts["keeper"] += fmt.Sprint("revision: ", revision)

	files := fstest.MapFS{}
	for name, text := range texts {
		files[name+".yaml"] = &fstest.MapFile{Data: []byte(strings.NewReplacer(edits...).Replace(text))}
	}
	return files
}

// start starts the program with files, and checks the borough's procedure version and the logged warning. An empty
// warning means that none is expected.
func (d *deployment) start(files fstest.MapFS, version int, warning string) {
	d.Helper()
	var logged string
	d.city, logged = start(d.T, d.store, files)
	if !strings.Contains(logged, warning) || strings.Contains(logged, "WARN") != (warning != "") {
		d.Errorf("the start logs %q, want %q", logged, warning)
	}
	d.wantVersion(version)
}

func (d *deployment) wantVersion(want int) {
	d.Helper()
	borough, err := d.city.InDistrict("borough").District(d.Context())
	Must(d.T, err)
	got := 0
	for _, running := range borough.Procedures {
		got = running.Version
	}
	if got != want {
		d.Errorf("the borough runs version %d, want %d", got, want)
	}
}

func (d *deployment) adopt(adoption admin.Adoption) error {
	return ErrOf(admin.For(d.city.InDistrict(d.keeper)).Adopt(d.Context(), adoption))
}

// load loads keeper.yaml and the procedure of a release as an administrator would, without a restart.
func (d *deployment) load(files fstest.MapFS, options admin.LoadOptions) error {
	keeper := source.File{Name: "keeper.yaml", Text: files["keeper.yaml"].Data}
	keeper.Beside = func(name string) ([]byte, error) { return files.ReadFile(name + ".yaml") }
	return ErrOf(admin.For(d.city.Client).LoadDistricts(d.Context(), append(licenceIn(files), keeper), options))
}

func licenceIn(files fstest.MapFS) []source.File {
	return []source.File{{Name: "licence.yaml", Text: files["licence.yaml"].Data}}
}

func wantInvalid(t *testing.T, err error, want string) {
	t.Helper()
	if !errors.Is(err, errs.ErrInvalid) || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want ErrInvalid with %q", err, want)
	}
}

// refuseStart checks that starting with files fails with the message want, and stores no configuration record,
// procedure or digest.
func refuseStart(t *testing.T, s store.Store, files fstest.MapFS, want string) {
	t.Helper()
	stored := func() string {
		heads, headsErr := s.Districts(t.Context())
		definitions, definitionsErr := s.ListDefinitions(t.Context(), 0)
		digests, digestsErr := kv.Revision.Items(t.Context(), s, "borough")
		Must(t, errors.Join(headsErr, definitionsErr, digestsErr))
		return fmt.Sprint(heads, len(definitions), digests)
	}

	before := stored()
	wantInvalid(t, ErrOf(engine.Open(t.Context(), engine.Config{Store: s, Files: files, Language: "en"})), want)
	if after := stored(); after != before {
		t.Errorf("the refused start changed the store from %s to %s", before, after)
	}
}

func TestDeploymentAppliesFilesOnlyWithHigherRevision(t *testing.T) {
	forEachKeeper(t, func(d *deployment) {
		refuseStart(d.T, d.store, d.files(1, 2), "“revision: 2”")
		d.start(d.files(2, 2), 2, "")
		d.start(d.files(2, 2), 2, "")
		d.start(d.files(1, 1), 2, "“revision: 3”")
		d.start(d.files(3, 1), 1, "")
		d.start(d.files(4, 2, "licence: {}", "licence: {version: 1}"), 1, "names another")
		d.start(d.files(5, 2), 2, "")
		d.start(d.files(6, 2, "{licence: {}}", "{}"), 0, "")
		d.start(d.files(7, 2), 2, "")
	})
}

func TestDeploymentThatFailsWritesNothing(t *testing.T) {
	forEachKeeper(t, func(d *deployment) {
		files := d.files(2, 2)
		west := strings.NewReplacer("borough", "west", "roles: {clerk: [desk]}", "").Replace(ownBorough)
		files["west.yaml"] = &fstest.MapFile{Data: []byte(west)}
		refuseStart(d.T, d.store, files, "west.yaml")
		refuseStart(d.T, d.store, d.files(2, 2, withChecker...), "“checker”")
		refuseStart(d.T, d.store, d.files(2, 2, "licence: {}", "licence: {}, lisence: {}"), "no procedure “lisence”")
		d.start(d.files(1, 1), 1, "")
	})
}

// withChecker are the edits that give the licence a second role.
var withChecker = []string{"clerk: Clerk", "clerk: Clerk, checker: Checker", "owner: clerk", "owner: checker"}

func TestDeploymentCanRevertToProcedureVersionWithoutNewlyAddedRole(t *testing.T) {
	forEachKeeper(t, func(d *deployment) {
		bound := []string{"clerk: [desk]", "clerk: [desk], checker: [desk]", "[clerk]", "[clerk, checker]"}
		d.start(d.files(2, 2, append(bound, withChecker...)...), 2, "")
		d.start(d.files(3, 1), 1, "")
	})
}

func TestDistrictStillListsRoleOfReplacedOrWithdrawnProcedureVersion(t *testing.T) {
	forEachKeeper(t, func(d *deployment) {
		bound := []string{"clerk: [desk]", "clerk: [desk], checker: [desk]", "[clerk]", "[clerk, checker]"}
		d.start(d.files(2, 2, append(bound, withChecker...)...), 2, "")
		Must(d.T, d.adopt(admin.Adoption{Files: licenceIn(d.files(3, 3))}))
		d.wantVersion(3)

		borough, err := d.city.InDistrict("borough").District(d.Context())
		Must(d.T, err)
		if borough.Roles["checker"] != "Checker" {
			d.Errorf("the roles are %v", borough.Roles)
		}

		Must(d.T, d.adopt(admin.Adoption{Procedure: "licence", Withdraw: true}))
		borough, err = d.city.InDistrict("borough").District(d.Context())
		Must(d.T, err)
		if borough.Roles["checker"] != "Checker" {
			d.Errorf("after the withdrawal of the whole procedure, the roles are %v", borough.Roles)
		}
	})
}

func TestDeploymentDoesNotReadoptManuallyWithdrawnProcedureVersion(t *testing.T) {
	forEachKeeper(t, func(d *deployment) {
		d.start(d.files(2, 2), 2, "")
		Must(d.T, d.adopt(admin.Adoption{Procedure: "licence", Version: 2, Withdraw: true}))
		d.start(d.files(2, 2), 1, "by hand")
		wantInvalid(d.T, d.load(d.files(3, 2), admin.LoadOptions{}), "withdrawn by hand")
		d.start(d.files(3, 2), 1, "withdrawn by hand")
		d.start(d.files(4, 3), 3, "")
	})
}

func TestDeploymentKeepsManuallyAdoptedProcedureVersionAndRoleAssignments(t *testing.T) {
	forEachKeeper(t, func(d *deployment) {
		second := licenceIn(d.files(1, 2, withChecker...))
		Must(d.T, d.adopt(admin.Adoption{Files: second, Bindings: map[string][]string{"checker": {"desk"}}}))
		d.start(d.files(1, 1), 2, "by hand")
		wantInvalid(d.T, d.load(d.files(2, 1), admin.LoadOptions{}), "adopted by hand")
		d.start(d.files(2, 1), 2, "adopted by hand")
		d.start(d.files(3, 1, "{licence: {}}", "{}"), 2, "“checker” stays bound")
	})
}

func TestDeploymentRefusesAdoptingVersionThatWouldNeverApply(t *testing.T) {
	forEachKeeper(t, func(d *deployment) {
		d.start(d.files(2, 2), 2, "")
		wantInvalid(d.T, d.adopt(admin.Adoption{Procedure: "licence", Version: 1}), "no district would run version 1")
	})
}

func TestDeployedProcedureVersionAppliesOnlyFromItsLegalEffectiveDate(t *testing.T) {
	forEachKeeper(t, func(d *deployment) {
		d.start(d.files(2, 2, "[An act]", `[An act], from: "2026-12-01"`), 1, "takes effect later")
		// An export must keep the version that is to come.
		keeper := admin.For(d.city.InDistrict(d.keeper))
		exported, err := keeper.DistrictFile(d.Context())
		Must(d.T, err)
		Must(d.T, ErrOf(d.city.TryLoad(exported.File, admin.LoadOptions{})))

		Must(d.T, d.city.Advance(d.Context(), Monday.AddDate(0, 9, 2)))
		d.wantVersion(2)
	})
}

func TestDeploymentKeepsManuallyScheduledProcedureVersion(t *testing.T) {
	forEachKeeper(t, func(d *deployment) {
		Must(d.T, d.adopt(admin.Adoption{Files: licenceIn(d.files(1, 2)), On: April}))
		const want = "version 2 of “Licence” is scheduled for 01/04/2026"
		wantInvalid(d.T, d.load(d.files(2, 3), admin.LoadOptions{}), want)
		d.start(d.files(2, 3), 1, want)

		Must(d.T, d.city.Advance(d.Context(), Monday.AddDate(0, 1, 0)))
		d.wantVersion(2)
	})
}

func TestDeploymentOverridesProcedureVersionItScheduledEarlierAndWarns(t *testing.T) {
	forEachKeeper(t, func(d *deployment) {
		d.start(d.files(2, 2, "[An act]", `[An act], from: "2026-12-01"`), 1, "takes effect later")
		wantInvalid(d.T, d.adopt(admin.Adoption{Files: licenceIn(d.files(3, 3))}), "is scheduled for 01/12/2026")
		d.start(d.files(3, 3), 3, "version 2 of “Licence” was to take effect on 01/12/2026")
		d.start(d.files(3, 3), 3, "")
	})
}

func TestDeployingNewVersionDoesNotCancelScheduledWithdrawalOfProcedure(t *testing.T) {
	forEachKeeper(t, func(d *deployment) {
		Must(d.T, d.adopt(admin.Adoption{Procedure: "licence", Withdraw: true, On: April}))
		d.start(d.files(2, 2), 2, "will still end on 01/04/2026")
		d.start(d.files(3, 2), 2, "")

		Must(d.T, d.city.Advance(d.Context(), Monday.AddDate(0, 1, 0)))
		d.start(d.files(4, 2), 0, "withdrawn by hand")
	})
}

// wantClosed checks whether the borough is closed on 16 November 2026.
func (d *deployment) wantClosed(want bool) {
	d.Helper()
	cal, err := d.city.InDistrict("borough").Calendar(d.Context(), "")
	Must(d.T, err)
	if got := cal.Hours(calendar.DateOf(2026, 11, 16)) == nil; got != want {
		d.Errorf("16 November is closed: %t, want %t", got, want)
	}
}

// closesNovember16 is the edit that adds a closure to the keeper's file.
var closesNovember16 = []string{"revision:", "closures: [{date: '2026-11-16', title: Storm}]\nrevision:"}

func TestDayOffIsRemovedByEditedConfigExportButNotByDeployment(t *testing.T) {
	forEachKeeper(t, func(d *deployment) {
		d.start(d.files(2, 1, closesNovember16...), 1, "")
		d.start(d.files(3, 1), 1, "stay closed, although the file omits them: 2026-11-16")
		// A file that the program is started with does not count as an export, even if it was once copied from one.
		d.start(d.files(4, 1, "revision:", "base: 9-0123456789abcdef.5edd68b9\nrevision:"), 1, "stay closed")
		d.wantClosed(true)

		exported, err := admin.For(d.city.InDistrict(d.keeper)).DistrictFile(d.Context())
		Must(d.T, err)
		file := source.District("", []byte(exported.File)).File
		file.Closures = nil
		Must(d.T, ErrOf(d.city.TryLoad(string(source.FormatDistrict(file)), admin.LoadOptions{})))
		d.start(d.files(5, 1), 1, "")
		d.wantClosed(false)
	})
}

func TestDeploymentAcceptsShorterCalendarThatEndsBeforeEarlierDayOff(t *testing.T) {
	forEachKeeper(t, func(d *deployment) {
		d.start(d.files(2, 1, closesNovember16...), 1, "")
		d.start(d.files(3, 1, "2026-12-31", "2026-10-31"), 1, "")

		// A district with cases keeps its longer calendar, and so its closure.
		d.start(d.files(4, 1, closesNovember16...), 1, "")
		Must(d.T, ErrOf(d.city.AsOfficer("borough", "alice").OpenCase(d.Context(), engine.Opening{Procedure: "licence"})))
		d.start(d.files(5, 1, "2026-12-31", "2026-10-31"), 1, "must still cover")
		d.wantClosed(true)
	})
}

func TestDeploymentKeepsMakeUpWorkdayOmittedFromFileIfCalendarAllows(t *testing.T) {
	worksNovember21 := []string{"revision:", "worked: [{date: '2026-11-21', for: '2026-11-16', title: Swap}]\nrevision:"}
	for name, edits := range map[string][]string{
		"a shorter calendar": {"2026-12-31", "2026-10-31"},
		"a new holiday":      {"source: [Office hours]", "closures: [{date: '2026-11-21', title: Fair}]\nsource: [Office hours]"},
	} {
		t.Run(name, func(t *testing.T) {
			forEachKeeper(t, func(d *deployment) {
				d.start(d.files(2, 1, worksNovember21...), 1, "")
				d.start(d.files(3, 1), 1, "remain make-up working days, although the file omits them: 2026-11-21")
				cal, err := d.city.InDistrict("borough").Calendar(d.Context(), "")
				Must(d.T, err)
				if cal.Hours(calendar.DateOf(2026, 11, 21)) == nil {
					d.Error("Saturday 21 November is no longer worked")
				}

				d.start(d.files(4, 1, edits...), 1, "")
			})
		})
	}
}

func TestManuallyLoadedConfigTakesEffectOnScheduledDate(t *testing.T) {
	forEachKeeper(t, func(d *deployment) {
		on := calendar.Zone{}.DateOf(Monday) + 3
		Must(d.T, d.load(d.files(2, 2), admin.LoadOptions{On: on}))
		d.wantVersion(1)
		Must(d.T, d.city.Advance(d.Context(), Monday.AddDate(0, 0, 5)))
		d.wantVersion(2)
	})
}

func TestDeploymentCannotShortenCalendarOfDistrictThatHasCases(t *testing.T) {
	forEachKeeper(t, func(d *deployment) {
		d.start(d.files(2, 1, "2026-12-31", "2026-11-30"), 1, "")
		opening := engine.Opening{Procedure: "licence"}
		Must(d.T, ErrOf(d.city.AsOfficer("borough", "alice").OpenCase(d.Context(), opening)))

		const want = "must still cover 01/01/2026 to 30/11/2026"
		for i, edit := range [][]string{{"2026-12-31", "2026-10-31"}, {"2026-01-01", "2026-02-01"}} {
			files := d.files(3+i, 2+i, append(edit, `edition: "1"`, `edition: "2"`)...)
			shorter, err := source.Calendar("plain.yaml", files["plain.yaml"].Data)
			Must(d.T, err)
			wantInvalid(d.T, d.adopt(admin.Adoption{Calendar: shorter}), want)
			wantInvalid(d.T, d.load(files, admin.LoadOptions{}), want)
			d.start(files, 2+i, want)
		}
	})
}

func TestDeploymentAppliesNewDaysOffEvenIfItsShorterCalendarIsRejected(t *testing.T) {
	forEachKeeper(t, func(d *deployment) {
		opening := engine.Opening{Procedure: "licence"}
		Must(d.T, ErrOf(d.city.AsOfficer("borough", "alice").OpenCase(d.Context(), opening)))

		const storm = "closures: [{date: '2026-11-16', title: Storm}]\nrevision:"
		d.start(d.files(2, 1, "2026-12-31", "2026-11-30", "revision:", storm), 1, "must still cover")

		exported, err := admin.For(d.city.InDistrict(d.keeper)).DistrictFile(d.Context())
		Must(d.T, err)
		if !strings.Contains(exported.File, "2026-11-16") {
			d.Errorf("the closure is missing from\n%s", exported.File)
		}
	})
}

func TestDeploymentCannotExtendCalendarBeyondItsScheduledReplacement(t *testing.T) {
	forEachKeeper(t, func(d *deployment) {
		scheduled, err := source.Calendar("plain.yaml", []byte(Replaced(ownCalendar, `edition: "1"`, `edition: "2"`)))
		Must(d.T, err)
		Must(d.T, d.adopt(admin.Adoption{Calendar: scheduled, On: April}))

		const want = "is scheduled to replace this one"
		longer := []string{"2026-12-31", "2027-12-31"}
		wantInvalid(d.T, d.load(d.files(2, 2, longer...), admin.LoadOptions{}), want)
		d.start(d.files(2, 2, longer...), 2, want)

		Must(d.T, d.adopt(admin.Adoption{Calendar: scheduled, Withdraw: true}))
		d.start(d.files(3, 2, longer...), 2, "")
	})
}

// The licence stands for a shipped procedure, which gets a version with another role when the library is upgraded.
func TestEngineStartsAndKeepsAdoptedVersionAfterLibraryUpgradesBundledProcedure(t *testing.T) {
	for _, keeper := range []string{"borough", "county"} {
		d := &deployment{T: t, store: memory.New(memory.Config{Virtual: true}), keeper: keeper}
		releases := []fstest.MapFS{d.files(1, 1), d.files(1, 2, withChecker...), d.files(2, 2, withChecker...)}
		for _, files := range releases {
			shipped := fstest.MapFS{"licence": files["licence.yaml"]}
			delete(files, "licence.yaml")
			d.city = OpenCity(t, engine.Config{Store: d.store, Files: files, Procedures: shipped.ReadFile})
			d.city.Client = d.city.Operator()
			d.wantVersion(1)
		}
	}
}
