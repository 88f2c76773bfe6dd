package districtconfig_test

import (
	"errors"
	"testing"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
)

func TestUnreadableCalendarOverridesAreReportedAsDamageNotOutage(t *testing.T) {
	_, err := districtconfig.SharedClosures(new(configlog.State)) // its overrides are an empty text, which is not JSON
	if !errors.Is(err, errs.ErrCorrupt) {
		t.Errorf("got %v, want an ErrCorrupt", err)
	}
}
