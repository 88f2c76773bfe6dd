package casefile

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/organisation"
)

// The district adopted version 2 on 2 March, and version 3 on the 5th. The case was opened on the 6th with version 2.
// Unless a row gives another cause, that is because the officer stated that the application had arrived before the 5th.
func TestOldVersionRestsOnAStatedReceiptOnlyIfNothingElseExplainsIt(t *testing.T) {
	org := new(organisation.Timeline)
	for i, day := range []int{2, 5} {
		file := organisation.File{District: "ward"}
		file.Procedures = []organisation.Procedure{{Name: "permit", Version: 2 + i}}
		changes := organisation.Diff(org.Facts(), file.Facts())
		next, err := org.With(int64(1+i), march(day, 9), weekdays(t).Zone(), changes)
		if err != nil {
			t.Fatal(err)
		}
		org = next
	}

	for _, tt := range []struct {
		name  string
		alter func(*Case)
		want  bool
	}{
		{"nothing else explains it", func(*Case) {}, true},
		{"the version in force", func(c *Case) { c.Version = 3 }, false},
		{"migrated", func(c *Case) { c.Former = []string{"hash"} }, false},
		{"a child case", func(c *Case) { c.Parent.Case = "parent" }, false},
		{"a confirmed receipt", func(c *Case) { c.Arrived = march(3, 9) }, false},
		{"replaces a case of 3 March", func(c *Case) { c.Predecessor.ReceivedAt = march(3, 9) }, false},
		{"opened before any change of version", func(c *Case) {
			c.Version, c.Opened, c.Arrived = 1, march(3, 9), march(3, 9)
		}, false},
	} {
		c := Case{Procedure: "permit", Version: 2, Opened: march(6, 9), Arrived: march(6, 9)}
		tt.alter(&c)
		if got := c.HasVersionOfStatedReceipt(org); got != tt.want {
			t.Errorf("%s: HasVersionOfStatedReceipt() = %v, want %v", tt.name, got, tt.want)
		}
	}
}
