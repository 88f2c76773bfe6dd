package pagetest

import (
	"net/http"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
)

func TestNoPageShowsAnEarlierConfidentialCaseUntilTheRestoreIsApproved(t *testing.T) {
	const notice = "các hồ sơ bảo mật có từ trước chưa xem được"
	w := newDenouncingWard(t)
	denounce := func() response {
		return w.confirm(receptionist, w.get(receptionist, denunciationURL), denunciationForm("Âu Văn Hai", "-"))
	}
	earlier := caseNumber.FindStringSubmatch(denounce().text)[1]
	w.pressMain(receptionist, earlier, "propose", nil)
	_, err := backup.BeginEpoch(t.Context(), w.Engine, "")
	w.check(err)

	for _, officer := range []string{receptionist, otherReceptionist, chair, cityAuditor} {
		for address, page := range w.seenBy(officer) {
			if strings.Contains(page, earlier) || strings.Contains(page, "Âu Thị Một") {
				t.Errorf("%s shows the case to %s", address, officer)
			}
		}
		for _, part := range []string{"", "?history", "?entry=1", "/receipt", "/control", "/correct", "9"} {
			w.expect(w.get(officer, "/cases/"+earlier+part), http.StatusNotFound, notice)
		}
	}
	w.expect(w.get(receptionist, "/"), http.StatusOK, notice)
	w.pictures(receptionist, "/", "/cases/"+earlier)

	// The same denunciation can be received again, and is not reported as a duplicate.
	again := denounce()
	w.expectNone(again, earlier)
	w.pressMain(receptionist, caseNumber.FindStringSubmatch(again.text)[1], "propose", nil)

	_, err = admin.For(w.Operator()).Approve(t.Context(), "")
	w.check(err)
	page := w.get(receptionist, "/cases/"+earlier)
	w.expect(page, http.StatusOK, "Âu Thị Một")
	w.expectNone(page, notice)
}
