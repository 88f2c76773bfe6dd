package httpapi

import (
	"net/http/httptest"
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
