package presenter_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
)

func TestPartThatPanicsIsListedOnceWithItsCause(t *testing.T) {
	c := &presenter.Case{District: &presenter.District{Lang: i18n.EN}}
	if !c.Derive(presenter.PartTimeline, func() {}) || c.Missing != nil {
		t.Fatalf("a sound part gave %+v", c.Missing)
	}

	for range 2 {
		if c.Derive(presenter.PartBreakdown, func() { panic("no such span") }) {
			t.Error("Derive reports success after a panic")
		}
	}
	if len(c.Missing) != 1 {
		t.Fatalf("the missing parts are %+v, want one", c.Missing)
	}
	if got := c.Missing[0]; !strings.Contains(got.Message, "the time breakdown") || !strings.Contains(got.Cause.Error(), "no such span") {
		t.Errorf("the missing part is %+v", got)
	}
}
