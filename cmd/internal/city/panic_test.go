package city

import (
	"log/slog"
	"strings"
	"testing"
)

func TestLiveSimulationLogsPanicAndContinues(t *testing.T) {
	var log strings.Builder
	c := &City{Config: Config{Log: slog.New(slog.NewTextHandler(&log, nil))}, ctx: t.Context()}
	c.runLive(func() { panic("no such unit") })
	if c.err != nil || !strings.Contains(log.String(), "no such unit") {
		t.Errorf("error %v and log %q, want no error and the panic in the log", c.err, log.String())
	}
}
