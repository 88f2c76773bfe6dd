package main

import (
	"os"
	"regexp"
	"testing"
)

// A Go program that crashes exits with status 2, as motcua does for an invalid setting. So the unit can exempt no
// status from restarts.
func TestSystemdUnitRestartsCrashedServer(t *testing.T) {
	unit, err := os.ReadFile("release/motcua.service")
	must(t, err)
	if !regexp.MustCompile(`(?m)^Restart=(on-failure|always)$`).Match(unit) {
		t.Error("the unit does not restart the server after a failure")
	}
	if line := regexp.MustCompile(`(?m)^(RestartPrevent|Success)ExitStatus=.*`).Find(unit); line != nil {
		t.Errorf("the unit has %s", line)
	}
}
