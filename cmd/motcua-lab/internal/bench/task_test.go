package bench

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

func TestBenchmarkReportsTasksPerSecondInGoAndOverHTTP(t *testing.T) {
	last, all := 0, 0
	r, err := Run(t.Context(), Options{
		Stores: []string{"sqlite"}, Tasks: 50, Rounds: 1, Progress: func(done, of int) { last, all = done, of },
	})
	if err != nil || len(r.Rows) != 0 || len(r.Tasks) != 2 || last != all {
		t.Fatalf("%+v after %d of %d steps: %v", r, last, all, err)
	}
	for i, worker := range []string{"go", "http"} {
		if got := r.Tasks[i]; got.Worker != worker || got.PerSecond <= 0 || !strings.Contains(r.Text(i18n.EN), worker) {
			t.Errorf("result %d is %+v, want a rate for %s in the report", i, got, worker)
		}
	}
}
