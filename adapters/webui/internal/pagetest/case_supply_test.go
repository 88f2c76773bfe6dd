package pagetest

import (
	"net/http"
	"net/url"
	"testing"

	"github.com/motcua/motcua/engine"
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
