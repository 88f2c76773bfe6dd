package pagetest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/procedures"
)

// The desk says when the applicant came, within the bounds that its form shows, and the page explains the due date.
func TestClerkCanBackdateTimeWhenApplicantBroughtMissingDocuments(t *testing.T) {
	act := newFixtureOf(t, func(string) ([]byte, error) { return []byte(licence), nil })
	act.load(licenceWard)
	opened, err := act.in("xa-a").OpenCase(t.Context(), engine.Opening{Procedure: "permit", Command: engine.Command{Actor: "an"}})
	act.check(err)
	_, err = act.in("xa-a").Do(t.Context(), opened.Number, engine.Command{
		Event: "request_supplement", Actor: "binh",
		Input: map[string]any{engine.KeyReason: "Thiếu", "lacks": []string{"application"}},
	})
	act.check(err)
	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 3)))
	day := func(n int) string { return monday.AddDate(0, 0, n).Format("2006-01-02T") }

	page := act.get("an", "/cases/"+opened.Number+"?do=supplied")
	act.expect(page, http.StatusOK, "Người nộp đã đến lúc", `min="`+day(0), `max="`+day(3))
	act.press("an", page, opened.Number, "supplied", url.Values{"value.stated": {day(1) + "10:00"}, "paper.application": {"on"}})
	act.expect(act.get("an", "/cases/"+opened.Number+"?history"), http.StatusOK, "Thời hạn đã dừng, nay tính lại từ đầu", "lúc người nộp đến bổ sung")
}

func TestOfficerTakesBackNeedlessRequestAndDeskIsToldWhoCan(t *testing.T) {
	act := newEmptyWard(t)
	number := act.fileMaritalStatus("em", "Đỗ Đức Tuấn", "em accept", "nga request_supplement")
	now, err := act.Now(t.Context())
	act.check(err)
	act.check(act.Advance(t.Context(), now.Add(time.Hour)))
	act.expect(act.get("em", "/cases/"+number), http.StatusOK, "Nếu thật ra không cần bổ sung")

	page := act.get("nga", "/cases/"+number+"?do=take_back")
	act.expect(page, http.StatusOK, "Rút lại yêu cầu bổ sung", "như chưa từng dừng")
	act.press("nga", page, number, "take_back", url.Values{"value.reason": {"Không cần"}})
	act.expect(act.get("nga", "/cases/"+number), http.StatusOK, "Trình ký")
}

// A result that awaits collection also waits for the applicant, and its stamp cannot be taken back either.
func TestDeskIsNotToldAboutNeedlessRequestAfterIssuingResult(t *testing.T) {
	act := newEmptyWard(t)
	file, err := procedures.District("phuong-hoan-kiem")
	act.check(err)
	act.load(strings.NewReplacer( // the desk stamps its own results
		"login: em, roles: [one_stop]", "login: em, roles: [one_stop, clerk]",
		"clerk: [van-thu]", "clerk: [trung-tam]",
	).Replace(string(file)))

	number := act.fileMaritalStatus("em", "Đỗ Đức Tuấn", "em accept", "nga submit", "anh sign", "em stamped")
	page := act.get("em", "/cases/"+number)
	act.expect(page, http.StatusOK, "Đang chờ người nộp")
	act.expectNone(page, "Nếu thật ra không cần bổ sung")
}
