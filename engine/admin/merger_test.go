package admin_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/adminview"
)

// The schedule law in package twins covers what a merger keeps. These tests cover what it says, and what it ends.

// withMerger returns a province in which ward a merges into m on 9 March. In both, An heads the desk, Chi signs, and
// Quan is the administrator.
func withMerger(t *testing.T) testProvince {
	p, _ := newStandard(t)
	p.Client = p.InLanguage(i18n.EN)
	p.loadAll(admin.LoadOptions{On: dayAfter(7)}, mergerIntoM)
	p.skipTo(1)
	return p
}

var mergerIntoM = followingWard("m") + "continues: [a]\n"

func (p testProvince) wantStaff(district, want string) {
	p.T.Helper()
	exported, err := admin.For(p.InDistrict(district)).DistrictFile(p.T.Context())
	Must(p.T, err)
	var got []string
	for _, officer := range source.District("", []byte(exported.File)).Unit("desk").Officers {
		got = append(got, officer.ID)
	}
	if slices.Sort(got); strings.Join(got, " ") != want {
		p.T.Errorf("the staff of %s is %v, want %s", district, got, want)
	}
}

func (p testProvince) historyOf(district string) string {
	p.T.Helper()
	history, err := admin.For(p.InDistrict(district)).DistrictHistory(p.T.Context())
	Must(p.T, err)
	return render.Text(history, i18n.EN)
}

func (p testProvince) hasScheduleAlert(district string) bool {
	p.T.Helper()
	alerts, err := admin.Alerts(p.T.Context(), p.Engine)
	Must(p.T, err)
	isWanted := func(a adminview.Alert) bool { return a.What == "schedule" && a.District == district }
	return slices.ContainsFunc(alerts, isWanted)
}

func TestScheduledMergerKeepsDepartureAndEndsAppointmentAsItsPreviewSays(t *testing.T) {
	p := withMerger(t)
	replaced := p.loadAll(admin.LoadOptions{DryRun: true}, edited(followingWard("a"), "chi:", "dan:"))
	wantText(t, fmt.Sprint(replaced.Districts[0].Warnings), "the new post of “dan” will not outlast the merger into “m”")
	p.Load(edited(followingWard("a"), "chi:", "dan:"))

	p.skipTo(8)
	p.wantStaff("m", "an quan")
	wantText(t, p.historyOf("m"), "did not overwrite other changes to the officer “chi”")
	if !p.hasScheduleAlert("m") {
		t.Error("no alert reports the vacant post")
	}
	p.CheckAudit()
}

func TestScheduledMergerRaisesNoAlertIfOnlyLeaveWasRecorded(t *testing.T) {
	p := withMerger(t)
	onLeave := p.Load(followingWard("a") + `leave: [{officer: chi, from: "2026-03-16", to: "2026-03-20"}]`)
	p.skipTo(8)
	if len(onLeave.Warnings) > 0 || p.hasScheduleAlert("m") {
		t.Errorf("the warnings are %q, and an alert is raised: %t", onLeave.Warnings, p.hasScheduleAlert("m"))
	}
}

func TestProvinceKeepsAppointmentBySchedulingMergerAgain(t *testing.T) {
	p := withMerger(t)
	p.Load(edited(followingWard("a"), "chi:", "dan:"))
	p.loadAll(admin.LoadOptions{On: dayAfter(7)}, edited(mergerIntoM, "chi:", "dan:"))
	p.skipTo(8)
	p.wantStaff("m", "an dan quan")
}

func TestScheduledMergerLeavesOutNewcomerWhoStartedEarlyAndLeft(t *testing.T) {
	p := withMerger(t)
	p.loadAll(admin.LoadOptions{On: dayAfter(7)}, edited(mergerIntoM, "chi:", "dan: [boss], chi:"))
	if early := p.Load(edited(followingWard("a"), "chi:", "dan: [boss], chi:")); len(early.Warnings) > 0 {
		t.Errorf("the merger keeps the post, but the warnings are %q", early.Warnings)
	}
	p.skipTo(2)
	p.Load(followingWard("a"))
	p.skipTo(8)
	p.wantStaff("m", "an chi quan")
}

func TestDepartureScheduledForAfterMergerHoldsAlthoughMergerEndsItsAuthorsPost(t *testing.T) {
	p := withMerger(t)
	p.loadAll(admin.LoadOptions{On: dayAfter(7)}, edited(mergerIntoM, "quan:", "vy:"))
	quan := admin.For(p.As(view.Identity{District: "a", Officer: "quan"}))
	files := districtFiles(edited(followingWard("a"), "chi:", "dan:"))
	Must(t, ErrOf(quan.LoadDistricts(t.Context(), files, admin.LoadOptions{On: dayAfter(14)})))

	p.skipTo(8)
	p.wantStaff("m", "an chi vy")
	wantText(t, p.historyOf("m"), "16/03/2026")
	p.skipTo(15)
	p.wantStaff("m", "an vy")
	p.CheckAudit()
}

func TestMergerKeepsLeaveThatItsFileOmits(t *testing.T) {
	p, _ := newStandard(t)
	p.Load(followingWard("a") + `leave: [{officer: chi, from: "2026-03-16", to: "2026-03-20", substitute: quan}]`)
	p.Load(edited(mergerIntoM, "quan:", "vy:"))

	exported, err := admin.For(p.InDistrict("m")).DistrictFile(t.Context())
	Must(t, err)
	leave := source.District("", []byte(exported.File)).Leave
	if len(leave) != 1 || leave[0].To != dayAfter(18) || leave[0].Substitute != "" {
		t.Errorf("the leave is %v, want that of chi, without the substitute who has left", leave)
	}
}

func TestMergerPreviewNamesTokensThatEnd(t *testing.T) {
	p, _ := newStandard(t)
	p.Client = p.InLanguage(i18n.EN)
	access, err := signin.New(p.Engine, signin.Config{})
	Must(t, err)
	operator, ctx := access.Operator(i18n.EN), t.Context()
	Must(t, ErrOf(operator.NewServiceToken(ctx, "a", view.Service{Name: "portal", ForApplicants: true}, time.Hour)))
	Must(t, ErrOf(operator.NewToken(ctx, "a", "chi", time.Hour)))
	Must(t, ErrOf(operator.NewToken(ctx, "a", "an", time.Hour)))

	preview := p.loadAll(admin.LoadOptions{DryRun: true, On: dayAfter(7)}, edited(mergerIntoM, "chi:", "dan:"))
	wantText(t, fmt.Sprint(preview.Notes), "the merger ends these tokens of a: chi, portal;")
}
