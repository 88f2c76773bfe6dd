package finding_test

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Lea asks at hour 1, so the office's five days end with her step, at hour 48. She last touches the case at hour 40.
func TestAnOfficerIsNotIdleWhileTheOfficeThatSheAskedIsLate(t *testing.T) {
	const asks = "1 lea request.ask request=county:police reason; "
	for story, want := range map[string]bool{
		asks + "40 lea mark plan=2; 90 county/pat @agree; 90 lea submit": false,
		asks + "39 county/pat @agree; 40 lea mark plan=2; 90 lea submit": true,
	} {
		found := playMatter(t, story).show(i18n.EN).Findings
		isIdle := func(f view.Finding) bool { return f.Indicator == "idle" }
		if got := slices.ContainsFunc(found, isIdle); got != want {
			t.Errorf("%s: idle is %t, want %t, in %+v", story, got, want, found)
		}
	}
}
