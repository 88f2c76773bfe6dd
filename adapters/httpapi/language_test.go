package httpapi_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/httpapi"
)

func TestAPIAnswersInDistrictsLanguageUnlessOneIsGiven(t *testing.T) {
	w := newWorkerFixture(t, 0)
	w.load(t, strings.NewReplacer("xa-w", "town", "vietnam", "england").Replace(lookupWard))
	w.tokens["town/an"] = w.newToken(t, "town", "an", time.Hour).Secret
	language := func(who string, headers ...string) string {
		return w.send(t, who, http.MethodGet, "/api/v1/cases", "", headers...).Header().Get("Content-Language")
	}
	if got := language("town/an", "Accept-Language: "); got != "vi" {
		t.Errorf("a server that was given Vietnamese answers in %q", got)
	}

	var err error
	w.Handler, err = httpapi.New(w.Engine, httpapi.Config{Access: w.people, InDistrictLanguage: true})
	check(t, err)
	for _, test := range []struct{ who, header, want string }{
		{"town/an", "", "en"}, {"xa-a/an", "", "vi"}, {"town/an", "vi", "vi"}, {"xa-a/an", "en", "en"},
	} {
		if got := language(test.who, "Accept-Language: "+test.header); got != test.want {
			t.Errorf("%s asks for %q and gets %q, want %q", test.who, test.header, got, test.want)
		}
	}
}
