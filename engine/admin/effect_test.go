package admin_test

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/procedures"
)

var (
	holidayWards = flag.Int("holiday-wards", 3, "the number of wards in which a holiday is previewed")
	holidayCases = flag.Int("holiday-cases", 12, "the number of their open cases")
)

// dayOff returns the key that closes a district on a day after Monday.
func dayOff(day int) string {
	return fmt.Sprintf("closures: [{date: %q, title: Holiday}]\n", dayAfter(day).String())
}

// districtFiles returns texts as files named 0.yaml, 1.yaml and so on.
func districtFiles(texts ...string) (files []source.File) {
	for i, text := range texts {
		files = append(files, source.File{Name: fmt.Sprint(i, ".yaml"), Text: []byte(text)})
	}
	return files
}

func (p testProvince) loadAll(opts admin.LoadOptions, texts ...string) admin.Effect {
	p.T.Helper()
	effect, err := admin.For(p.Client).LoadDistricts(p.T.Context(), districtFiles(texts...), opts)
	Must(p.T, err)
	return effect
}

// wantOutline checks the status of each district, and the number of its due dates that move, or "?" if that is hidden.
func wantOutline(t *testing.T, effect admin.Effect, want string) {
	t.Helper()
	var parts []string
	for _, d := range effect.Districts {
		moved := fmt.Sprint(len(d.MovedDues))
		if d.IsOnlyNamed && d.Changes == nil && len(d.MovedDues) == 0 {
			moved = "?"
		}
		parts = append(parts, fmt.Sprint(d.District, " ", d.Status, " ", moved))
	}
	if got := strings.Join(parts, ", "); got != want {
		t.Errorf("the effect is %q, want %q", got, want)
	}
}

func wantNoWrite(t *testing.T, db *storetest.Faulty) {
	t.Helper()
	for _, write := range []string{"Append", "Commit", "PutDefinitions", "PutItems", "SetCursor", "Advance"} {
		if slices.Contains(db.Calls(), write) {
			t.Errorf("the store got a call of %s", write)
		}
	}
}

// stepDues returns when the step of each case in some wards is due, in Unix seconds.
func (p testProvince) stepDues(wards []string) map[string]int64 {
	dues := map[string]int64{}
	for _, ward := range wards {
		for _, row := range p.Rows(ward) {
			dues[row.ID] = row.StepTimer.Due.Unix()
		}
	}
	return dues
}

func TestHolidayPreviewListsExactlyCasesWhoseDueDateMoves(t *testing.T) {
	p, _ := newStandard(t)
	wards := []string{"a", "b"}
	for len(wards) < *holidayWards {
		wards = append(wards, fmt.Sprint("ward-", len(wards)))
		p.Load(followingWard(wards[len(wards)-1]))
	}

	// A third of the cases are due on day 11, before the holiday. The others are due on day 15, after it.
	early := *holidayCases / 3
	for i := range *holidayCases {
		if i == early {
			p.skipTo(2)
		}
		p.file(wards[i%len(wards)])
	}
	before := p.stepDues(wards)

	start := time.Now()
	preview := p.loadAll(admin.LoadOptions{DryRun: true}, standardOwner+dayOff(14))
	t.Logf("the preview took %v", time.Since(start))
	listed := map[string][2]int64{}
	for _, district := range preview.Districts {
		for _, due := range district.MovedDues {
			listed[due.Case] = [2]int64{due.From.Unix(), due.To.Unix()}
		}
	}

	p.Load(standardOwner + dayOff(14))
	moved := map[string][2]int64{}
	for id, due := range p.stepDues(wards) {
		if due != before[id] {
			moved[id] = [2]int64{before[id], due}
		}
	}
	if want := *holidayCases - early; len(moved) != want || !maps.Equal(listed, moved) {
		t.Errorf("%d cases were listed and %d moved, want the same %d with the same dates", len(listed), len(moved), want)
	}
}

func TestLoadPreviewCountsMovedDueDateWhenWardGetsBothProvinceHolidayAndStaffChange(t *testing.T) {
	p, _ := newStandard(t)
	p.file("a")
	// The ward first copies the holiday, and then gets another officer, which moves nothing.
	ward := edited(followingWard("a"), "chi:", "cam:")
	effect := p.loadAll(admin.LoadOptions{DryRun: true}, ward, standardOwner+dayOff(3))
	wantOutline(t, effect, "province changed 0, a changed 1, b changed 0")
}

func TestDryRunOfLoadOrAdoptChangesNeitherDatabaseNorCaches(t *testing.T) {
	p, db := newStandard(t)
	p.file("a")
	db.Inject(storetest.Fault{})
	for _, on := range []calendar.Date{0, dayAfter(1)} {
		p.loadAll(admin.LoadOptions{DryRun: true, On: on},
			standardOwner+dayOff(3), followingWard("new"), string(letterFile(4, "chair").Text))
		adoption := admin.Adoption{Files: []source.File{letterFile(5, "boss")}, DryRun: true, On: on}
		Must(t, ErrOf(admin.For(p.Client).Adopt(t.Context(), adoption)))
	}
	wantNoWrite(t, db)

	// The engine's caches know neither the holiday, nor the ward, nor the versions.
	p.expectLetter("a", 1, 11)
	if _, err := admin.For(p.InDistrict("new")).DistrictFile(t.Context()); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("the file of the rehearsed ward: %v, want ErrNotFound", err)
	}
	p.publish(letterFile(4, "boss"))
	p.adopt(admin.Adoption{})
	p.expect("a4 b4")
	p.CheckAudit()
}

func TestLoadDistrictsWritesNothingIfAnyFileIsInvalid(t *testing.T) {
	p, db := newStandard(t)
	db.Inject(storetest.Fault{})
	const contradiction = "calendar: weekdays\n"
	files := districtFiles(standardOwner+dayOff(3), followingWard("a")+contradiction, followingWard("b")+contradiction)
	_, err := admin.For(p.Client).LoadDistricts(t.Context(), append(files, letterFile(4, "boss")), admin.LoadOptions{})
	wantText(t, fmt.Sprint(err), "1.yaml", "2.yaml")
	wantNoWrite(t, db)
}

func TestRetryingInterruptedLoadAppliesRemainingDistrictFiles(t *testing.T) {
	p, db := newStandard(t)
	texts := []string{followingWard("a") + dayOff(3), followingWard("b") + dayOff(3)}
	db.Inject(storetest.Fault{Op: "Append", Call: 2, Persistent: true})
	effect, err := admin.For(p.Client).LoadDistricts(t.Context(), districtFiles(texts...), admin.LoadOptions{})
	if !errors.Is(err, errs.ErrUnavailable) {
		t.Fatalf("LoadDistricts = %v, want ErrUnavailable", err)
	}
	wantOutline(t, effect, "a changed 0")

	db.Inject(storetest.Fault{})
	wantOutline(t, p.loadAll(admin.LoadOptions{}, texts...), "a unchanged 0, b changed 0")
}

func TestPreviewShowsScheduledChangeAsIfMadeToday(t *testing.T) {
	p, _ := newStandard(t)
	p.file("a")
	effect := p.loadAll(admin.LoadOptions{On: dayAfter(1)}, standardOwner+dayOff(3))
	wantOutline(t, effect, "province scheduled 0, a scheduled 1, b scheduled 0")

	effect = p.adopt(admin.Adoption{Version: 2, On: dayAfter(1)})
	wantOutline(t, effect, "a scheduled 0, b scheduled 0")
	want := []admin.VersionChange{{Procedure: "letter", Title: "Letter", From: 1, To: 2, OpenCases: 1}}
	if got := effect.Districts[0]; !slices.Equal(got.Versions, want) || got.Changes != nil {
		t.Errorf("the versions are %+v and the changes %q, want %+v and no other change", got.Versions, got.Changes, want)
	}
	p.expectLetter("a", 1, 11)
}

func TestCalendarAdoptionPreviewCountsCasesWhoseDueDateWouldMove(t *testing.T) {
	p, _ := newStandard(t)
	p.file("a")
	weekdays, err := procedures.Calendar("weekdays")
	Must(t, err)
	data := weekdays.Data()
	data.Edition = "next"
	data.Closures = []calendar.Closure{{Date: dayAfter(3), Title: i18n.Verbatim("Holiday")}}
	next, err := calendar.New(data)
	Must(t, err)

	effect := p.adopt(admin.Adoption{Calendar: next, On: dayAfter(1), DryRun: true})
	wantOutline(t, effect, "a scheduled 1, b scheduled 0, province scheduled 0")
}

func TestLoadResultNamesUnavailableWardWithoutReportingItsChanges(t *testing.T) {
	p, db := newStandard(t)
	p.file("a")
	db.Inject(storetest.Fault{District: "b"})
	effect := p.loadAll(admin.LoadOptions{}, standardOwner+dayOff(3))
	wantOutline(t, effect, "province changed 0, a changed 1")
	wantText(t, fmt.Sprint(effect.Notes), "could not be reached: b")
}

func TestLoadResultForProvinceOfficerDoesNotCountConfidentialCasesOfWards(t *testing.T) {
	p, _ := newStandard(t)
	p.file("a")
	secret := letterFile(4, "boss")
	secret.Text = append(secret.Text, "confidential: true\n"...)
	p.publish(secret)
	p.adopt(admin.Adoption{Version: 4})
	p.file("b")

	p.Client = p.AsOfficer("province", "van").InDistrict("province")
	for _, opts := range []admin.LoadOptions{{DryRun: true}, {}} {
		wantOutline(t, p.loadAll(opts, standardOwner+dayOff(3)), "province changed 0, a changed 1, b changed 0")
	}
}

func TestMergerPreviewNamesOfficersWhoLosePost(t *testing.T) {
	p, _ := newStandard(t)
	p.file("a")
	merged := edited(followingWard("m"), "chi:", "cam:") + "continues: [a]\n" + dayOff(3)
	effect := p.loadAll(admin.LoadOptions{DryRun: true}, merged)
	wantOutline(t, effect, "m changed 1")

	lines := strings.Join(effect.Districts[0].Changes, "\n")
	if !strings.Contains(lines, "chi of a has no post") || strings.Count(lines, "has no post") != 1 {
		t.Errorf("want only chi to lose a post in:\n%s", lines)
	}
}

func TestLoadPreviewHidesCaseCountOfDistrictThatCallerDoesNotAdminister(t *testing.T) {
	p, _ := newStandard(t)
	p.Load(edited(Ward, "police:hq", "a:desk"))

	// The merger changes the district "ward" too, because that has bound a role to a unit of a.
	p.Client = p.AsOfficer("province", "van").InDistrict("")
	effect := p.loadAll(admin.LoadOptions{DryRun: true}, followingWard("m")+"continues: [a]\n")
	wantOutline(t, effect, "m changed 0, ward changed ?")
}

func TestDistrictLoadPreviewReportsSameEffectsAsRealLoadInRestoredDatabase(t *testing.T) {
	p, _ := newStandard(t)
	p.file("a")
	restored := nodeOn(t, p.MustBackUp(backup.Options{}).Store)
	for _, opts := range []admin.LoadOptions{{DryRun: true}, {}} {
		effect := restored.loadAll(opts, standardOwner+dayOff(3), followingWard("new"))
		wantOutline(t, effect, "province changed 0, new changed 0, a changed 1, b changed 0")
	}
}

func TestDistrictLoadPreviewReportsProgressForEachStep(t *testing.T) {
	p, _ := newStandard(t)
	var steps []string
	report := func(done, total int) { steps = append(steps, fmt.Sprint(done, "/", total)) }
	p.loadAll(admin.LoadOptions{DryRun: true, Progress: report}, standardOwner+dayOff(3))

	// Three districts are rehearsed and described, and then the call ends.
	if got := strings.Join(steps, " "); got != "1/7 2/7 3/7 4/7 5/7 6/7 7/7" {
		t.Errorf("the progress is %s", got)
	}
}

func TestDistrictHistoryNamesProceduresByTitle(t *testing.T) {
	p, _ := newStandard(t)
	p.adopt(admin.Adoption{Version: 2})
	p.adopt(admin.Adoption{Version: 2, Withdraw: true})

	wants := map[string]string{"province": "Letter, version 2", "a": "version 2 of “Letter” is withdrawn"}
	for district, want := range wants {
		history, err := admin.For(p.InDistrict(district)).DistrictHistory(t.Context())
		Must(t, err)
		var lines []string
		for _, change := range history.Changes {
			lines = append(lines, change.Lines...)
		}
		wantText(t, strings.Join(lines, "\n"), want)
	}
}
