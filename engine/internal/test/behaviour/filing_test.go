package behaviour

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

func TestLoginIsLimitedToTenApplicationsPerDayAndDistrict(t *testing.T) {
	ctx := t.Context()
	c := CityRunning(t, ProcedureTexts["permit"])
	c.Load(Replaced(Ward, "district: ward", "district: hamlet"))
	Must(t, c.Advance(ctx, march(3, 9)))
	pat := login(c, portal, "pat")

	// A case that the desk enters under the same applicant ID does not count towards the login's quota.
	atDesk := PermitOpening("")
	atDesk.At, atDesk.Applicant = time.Time{}, "pat"
	Must(t, ErrOf(c.OpenCase(ctx, atDesk)))

	var applications [14]applicant.Application
	for i := range applications {
		applications[i] = permitApplication(t, pat)
		applications[i].Key = fmt.Sprint("P-", i)
	}
	first, err := pat.Apply(ctx, applications[0])
	Must(t, err)
	Must(t, ErrOf(pat.Do(ctx, first.Number, first.Actions[0].ID, nil))) // a withdrawal does not restore the quota

	var results [len(applications) - 1]error
	Together(len(results), func(i int) (engine.Result, error) {
		_, results[i] = pat.Apply(ctx, applications[i+1])
		return engine.Result{}, nil
	})
	refused := 0
	for _, err := range results {
		if errors.Is(err, errs.ErrQuota) {
			refused++
		} else {
			Must(t, err)
		}
	}
	if refused != 4 {
		t.Errorf("%d of 14 applications were refused", refused)
	}

	if again, err := pat.Apply(ctx, applications[0]); err != nil || again.Number != first.Number {
		t.Errorf("a retry: %s, %v", again.Number, err)
	}
	applyOnline(t, c, login(c, portal, "Pat"))
	elsewhere := permitApplication(t, pat)
	elsewhere.District = "hamlet"
	Must(t, ErrOf(pat.Apply(ctx, elsewhere)))

	// The quota resets at the district's local midnight, seven hours before midnight UTC.
	Must(t, c.Advance(ctx, march(4, 0).Add(-time.Minute)))
	if _, err := pat.Apply(ctx, permitApplication(t, pat)); !errors.Is(err, errs.ErrQuota) {
		t.Errorf("before midnight: %v", err)
	}
	Must(t, c.Advance(ctx, march(4, 0).Add(time.Minute)))
	applyOnline(t, c, pat)
	c.CheckAudit()
}

func TestOnlineFilingWorksOnlyWhereDistrictEnablesIt(t *testing.T) {
	ctx := t.Context()
	c := CityRunning(t, ProcedureTexts["permit"])
	Must(t, c.Advance(ctx, march(3, 9)))
	citizen := login(c, view.Service{Name: auth.PublicPages, ForApplicants: true}, "citizen")
	wantDenied := func(when string) {
		t.Helper()
		if _, err := citizen.Apply(ctx, permitApplication(t, citizen)); !errors.Is(err, errs.ErrDenied) {
			t.Errorf("%s: Apply = %v, want ErrDenied", when, err)
		}
	}

	wantDenied("by default")
	applyOnline(t, c, login(c, portal, "citizen")) // a portal needs no such key

	c.Load(StaffedWard + "apply_online: true\n")
	Must(t, c.Advance(ctx, march(3, 10)))
	number, _ := applyOnline(t, c, citizen)

	c.Load(StaffedWard)
	Must(t, c.Advance(ctx, march(3, 11)))
	wantDenied("once it is switched off")
	seenBy(t, citizen, number)

	history, err := admin.For(c.InLanguage(i18n.EN)).DistrictHistory(ctx)
	Must(t, err)
	var switches []string
	for _, change := range history.Changes {
		if change.Kind == "apply online" {
			switches = append(switches, change.Message)
		}
	}
	want := "takes applications on the public pages; no longer takes applications on the public pages"
	if got := strings.Join(switches, "; "); got != want {
		t.Errorf("the history says %q", got)
	}
	c.CheckAudit()
}
