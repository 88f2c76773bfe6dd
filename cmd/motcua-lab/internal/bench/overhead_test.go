package bench

import (
	"testing"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// A case has about nine commits, each with a summary. The virtual clock, the simulator and polling would each add
// more than 40 statements to it.
func TestSQLStatementCountPerCaseExcludesSimulatorClockAndPollingStatements(t *testing.T) {
	testenv.NeedFull(t)
	report, err := Run(t.Context(), Options{Life: 2, Rounds: 1, URL: pgtest.Start(t)})
	if err != nil {
		t.Fatal(err)
	}
	if got := report.Life.Statements; got < 18 || got > 85 {
		t.Errorf("a case costs %.0f statements, want 18 to 85", got)
	}
}
