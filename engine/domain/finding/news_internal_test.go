package finding

import "testing"

func TestFindingIsNewsIfItsIndicatorPartyOrEntriesAreNew(t *testing.T) {
	for _, c := range []struct {
		name      string
		change    func(*Finding)
		continues bool
	}{
		{"more entries", func(f *Finding) { f.Evidence = []int64{2, 3} }, true},
		{"other entries", func(f *Finding) { f.Evidence = []int64{3} }, false},
		{"another indicator", func(f *Finding) { f.Indicator = "overdue" }, false},
		{"another district", func(f *Finding) { f.Parties[0].District = "d2" }, false},
		{"another unit", func(f *Finding) { f.Parties[0].Unit = "works" }, false},
		{"an officer", func(f *Finding) { f.Parties[0].Officer = "lea" }, false},
	} {
		f := findingOn("idle", "land", 2)
		c.change(&f)
		wantEqual(t, c.name, f.continues(findingOn("idle", "land", 2)), c.continues)
	}
}
