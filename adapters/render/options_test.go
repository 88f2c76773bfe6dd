package render_test

import (
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

func TestOpenCaseWithNoAvailableActionsIsRenderedAsNothingToDoRatherThanEnded(t *testing.T) {
	if got := render.Text(view.Options{}, i18n.EN); got != "There is nothing to do.\n" {
		t.Errorf("an open case: %q", got)
	}
	if got := render.Text(view.Options{IsEnded: true}, i18n.EN); got != "The case has ended.\n" {
		t.Errorf("an ended case: %q", got)
	}
}
