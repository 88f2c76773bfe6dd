package pagetest

import (
	"net/http"
	"testing"
)

// The first screen shows a case without a sign-in. The tests of package main open it in the real demo.
func TestOnlyADemoHasAFirstScreen(t *testing.T) {
	p := newEmptyWard(t)
	p.expect(p.get("em", "/demo"), http.StatusNotFound)
}
