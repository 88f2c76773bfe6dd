package httpapi_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

func TestEnglishResponsesOutsideVietnamOmitVietnameseText(t *testing.T) {
	w := newFixture(t)
	w.load(t, strings.NewReplacer("calendar: vietnam", "calendar: england", `, administrator: ["xa-a:lanh-dao"]`, "").Replace(ward("shire", "Ann")))
	w.tokens["ann"] = w.newToken(t, "shire", "an", time.Hour).Secret
	var opened view.CommandResult
	const opening = `{"procedure": "extract", "input": {"requester": "Jo", "copies": "1"}}`
	w.send(t, "ann", http.MethodPost, "/api/v1/cases", opening).expect(http.StatusCreated, &opened)
	for _, path := range []string{"/cases/" + opened.ID + "/due", "/procedures/extract"} {
		for _, lang := range []string{"en-AU", "vi"} { // in this order, so that a changed cache would show
			body := w.send(t, "ann", http.MethodGet, "/api/v1"+path, "", "Accept-Language: "+lang).expect(http.StatusOK).Body.String()
			halves := strings.Join(regexp.MustCompile(`"vi":"[^"]*"`).FindAllString(body, -1), "\n")
			if halves == "" || i18n.Verbatim(halves).HasVietnamese() != (lang == "vi") {
				t.Errorf("%s in %s: %s", path, lang, halves)
			}
		}
	}
}
