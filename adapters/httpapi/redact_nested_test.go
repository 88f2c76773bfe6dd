package httpapi

import (
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/danielgtaylor/huma/v2"
)

func TestInputIsRedactedInsideOtherQuotationMarks(t *testing.T) {
	c := &call{r: httptest.NewRequest("GET", "/?after=SECRET", nil), operation: &huma.Operation{}}
	for _, message := range []string{`«kein «SECRET»»`, `"kein «SECRET»"`, `«kein "SECRET"»`} {
		if got, _ := c.redact(message, nil); strings.Contains(got, "SECRET") {
			t.Errorf("%s became %s", message, got)
		}
	}
}

func TestTheFieldOfAFilterIsRedacted(t *testing.T) {
	const field = "a» SECRET «b"
	c := &call{r: httptest.NewRequest("GET", "/?value="+url.QueryEscape(field+"=1"), nil), operation: &huma.Operation{}}
	if got, _ := c.redact("no field «"+field+"»", nil); got != "no field …" {
		t.Errorf("got %s", got)
	}
}
