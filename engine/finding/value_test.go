package finding

import "testing"

func TestTenths(t *testing.T) {
	for _, c := range []struct {
		v    Value
		want int64
		ok   bool
	}{
		{Value{Unit: UnitPercent, Part: 127, Whole: 221}, 575, true},
		{Value{Unit: UnitPercent, Part: 1, Whole: 8}, 125, true},
		{Value{Unit: UnitPercent, Part: 1, Whole: 3}, 333, true},
		{Value{Unit: UnitPercent, Part: 2, Whole: 3}, 667, true},
		{Value{Unit: UnitPercent}, 0, false}, // of nothing there is no share
		{Value{Unit: UnitPoints, Part: 5, Whole: 4}, 13, true},
		{Value{Unit: UnitCases, Part: 7}, 70, true},
		{Value{Unit: UnitCases}, 0, true}, // none is a number
		{Value{Unit: UnitPoints, Unmeasurable: true}, 0, false},
	} {
		if got, ok := c.v.Tenths(); got != c.want || ok != c.ok {
			t.Errorf("%+v: %d, %v", c.v, got, ok)
		}
	}
}
