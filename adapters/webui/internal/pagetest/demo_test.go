package pagetest

import (
	"net/http"
	"testing"
)

// The first screen shows a case without a sign-in. The tests of package main open it in the real demo.
func TestAnonymousLandingPageExistsOnlyInDemo(t *testing.T) {
	p := newEmptyWard(t)
	p.expect(p.get("em", "/demo"), http.StatusNotFound)
}
