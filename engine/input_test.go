package engine_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/testcity"
)

func TestAContactThatCannotBeReachedIsRefused(t *testing.T) {
	c := StaffedCity(t)
	for contact, want := range map[string]string{
		"hoa@mail,example":                  "e-mail address is misspelt",
		"0912 345 678, hoa@mail":            "e-mail address is misspelt",
		"a@ex.example\r\nBcc: b@ex.example": "on one line",
		"0912 34":                           "8 to 15 digits",
		"01002224":                          "has 10 digits",
		"024 3825 1234":                     "",
		"hoa@mail.example":                  "",
		"0912 345 678, Zalo @hoa123":        "",
		"none":                              "",
	} {
		o := PermitOpening("")
		o.At, o.Input["phone"] = time.Time{}, contact
		_, err := c.OpenCase(t.Context(), o)
		if want == "" && err != nil || want != "" && (RefusalCode(err) != "needs" || !strings.Contains(err.Error(), want)) {
			t.Errorf("%q: %v", contact, err)
		}
	}
}

func TestACaseIsFoundWhileTheClockStandsStill(t *testing.T) {
	c := NewCity(t, memory.New(memory.Config{}), func() time.Time { return Monday })
	id := c.OpenNow()
	Must(t, ErrOf(c.Case(t.Context(), id)))
	if listed := c.FindCases("", engine.Query{}); len(listed) != 1 {
		t.Errorf("listed: %+v", listed)
	}
}
