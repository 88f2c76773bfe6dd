package configlog_test

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// The Before of each change is the body that was in force until then.
func TestEachConfigChangeIncludesPreviousValue(t *testing.T) {
	records := twoLoads(t)
	replaced := 0
	for i, ch := range configlog.Changes(records) {
		until, err := configlog.Fold("d", records[:i])
		if err != nil {
			t.Fatal(err)
		}
		before := ""
		for _, f := range until.Timeline.Facts() {
			if f.Kind == organisation.Kind(ch.Kind) && f.Key == ch.Key {
				before = f.Body
			}
		}
		if ch.Before != before {
			t.Errorf("record %d, %s %s: before %q, want %q", ch.Position, ch.Kind, ch.Key, ch.Before, before)
		}
		if before != "" {
			replaced++
		}
	}
	if replaced != 1 {
		t.Errorf("%d records replace something, want the new version of the procedure", replaced)
	}
}
