package pagetest

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"
)

func TestSignInRedirectsUserWhoHandlesNoCasesToAdminAuditOrOverviewPageByRole(t *testing.T) {
	act := newFixture(t)
	act.load(strings.Replace(wardFile, "roles: {desk:", `  van-phong:
    title: Văn phòng | Office
    level: commune
    head: dung
    officers:
      dung: {name: Lê Dũng, roles: []}
      giang: {name: Vũ Giang, roles: [administrator, auditor]}
      ha: {name: Đỗ Hà, roles: [auditor]}
      khoa: {name: Ngô Khoa, roles: [signer]}
roles: {administrator: [van-phong], auditor: [van-phong], desk:`, 1))

	// Khoa is a signer in a unit that signs nothing.
	for officer, want := range map[string]string{"chi": "/", "giang": "/admin", "ha": "/audit", "dung": "/city", "khoa": "/city"} {
		if got := act.get(officer, "/?signed-in").Header().Get("Location"); got != want {
			t.Errorf("%s lands on %q, want %q", officer, got, want)
		}
		act.expect(act.get(officer, want), http.StatusOK)
	}
}

// Bình is an officer of the division whose step belongs to officer@kinh_te.
func TestOfficerOfDivisionThatOwnsStepLandsOnWorklistAfterSignIn(t *testing.T) {
	act, _ := newLicence(t)
	if got := act.get("binh", "/?signed-in").Header().Get("Location"); got != "/" {
		t.Errorf("Bình lands on %q, want her work list", got)
	}
}

func TestMyUnitPageDoesNotLoadFinishedCasesAgain(t *testing.T) {
	loadsWith := func(finished int) int64 {
		p := newFixture(t)
		for range finished {
			p.workIn("xa-a", "submit", "sign")
		}
		p.transition(p.fileCase("Trần Thị Nở"), "an", "submit")
		p.check(p.Advance(t.Context(), monday.Add(time.Hour)))
		p.check(p.RunOnce(t.Context()))

		p.expect(p.get("an", "/?tab=unit"), http.StatusOK)
		p.store.reads()
		p.expectLines(p.getInEnglish("chi", "/?tab=unit"), fmt.Sprintf("Leaders 0 1 0 of %d 0", finished))
		return p.store.reads()[1]
	}

	if few, many := loadsWith(2), loadsWith(20); few != many {
		t.Errorf("the page loads %d journals after 2 finished cases, and %d after 20", few, many)
	}
}
