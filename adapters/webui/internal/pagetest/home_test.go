package pagetest

import (
	"net/http"
	"strings"
	"testing"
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
