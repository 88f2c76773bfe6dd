package finding_test

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/finding"
)

func TestTenthsRoundsToOneDecimalAndRejectsPercentageOfZeroTotal(t *testing.T) {
	for _, c := range []struct {
		v    finding.Value
		want int64
		ok   bool
	}{
		{finding.Value{Unit: finding.UnitPercent, Part: 127, Whole: 221}, 575, true},
		{finding.Value{Unit: finding.UnitPercent, Part: 1, Whole: 8}, 125, true},
		{finding.Value{Unit: finding.UnitPercent, Part: 1, Whole: 3}, 333, true},
		{finding.Value{Unit: finding.UnitPercent, Part: 2, Whole: 3}, 667, true},
		{finding.Value{Unit: finding.UnitPercent}, 0, false}, // a percentage of nothing is undefined
		{finding.Value{Unit: finding.UnitHours, Part: 5, Whole: 4}, 13, true},
		{finding.Value{Unit: finding.UnitCases, Part: 7}, 70, true},
		{finding.Value{Unit: finding.UnitCases}, 0, true}, // zero cases is a valid value
	} {
		if got, ok := c.v.Tenths(); got != c.want || ok != c.ok {
			t.Errorf("Tenths of %+v = %d, %v; want %d, %v", c.v, got, ok, c.want, c.ok)
		}
	}
}
