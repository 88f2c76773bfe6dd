package render_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
)

func TestCoverageSortsVersionsAsNumbers(t *testing.T) {
	coverage := admin.Coverage{
		Districts: []string{"a", "b"},
		Procedures: []admin.ProcedureCoverage{{
			Procedure: "permit",
			Districts: []admin.DistrictCoverage{{District: "a", Version: 10}, {District: "b", Version: 9}},
		}},
	}
	if got := render.Text(coverage, i18n.EN); !strings.Contains(got, "9, 10") {
		t.Errorf("version 9 does not come before 10:\n%s", got)
	}
}
