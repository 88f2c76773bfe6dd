package city

import "testing"

func TestCheckerIsClearedOnlyIfIgnoredReturnIsFollowedByRevision(t *testing.T) {
	for _, c := range []struct {
		name   string
		drafts []int
		latest int
		want   bool
	}{
		{"never revised", []int{1, 1, 1}, 1, false},
		{"revised every time", []int{1, 2, 3}, 4, false},
		{"revised, then ignored", []int{1, 2, 2}, 2, false},
		{"ignored, then revised", []int{1, 1, 2}, 2, true},
		{"revised after the last return", []int{1, 1, 1}, 2, true},
	} {
		if got := isMendedAfterIgnoring(c.drafts, c.latest); got != c.want {
			t.Errorf("%s: got %t, want %t", c.name, got, c.want)
		}
	}
}
