package passing

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// See [matter.play] for the notation of stories.

// Lea asks the applicant first for the plan, and later for the draft.
func TestRequestIsNotPiecemealIfEitherRequestRelaysObjection(t *testing.T) {
	for _, c := range []struct {
		name, story string
		isPiecemeal bool
	}{
		{"no objection", "1 lea request lacks=plan reason; 2 dan supplied plan=2; 6 lea request lacks=draft reason", true},
		{
			"the second request relays one",
			"1 lea request lacks=plan reason; 2 dan supplied plan=2; " +
				"4 lea consult; 5 county/pat @object reason; 6 lea request lacks=draft reason", false,
		},
		{
			"the first request relays one",
			"4 lea consult; 5 county/pat @object reason; 6 lea request lacks=plan reason; " +
				"7 dan supplied plan=2; 8 lea request lacks=draft reason", false,
		},
	} {
		isPiecemeal := func(f view.Finding) bool { return strings.Contains(f.Message, "the request left out") }
		if got := slices.ContainsFunc(playMatter(t, c.story).show(i18n.EN).Findings, isPiecemeal); got != c.isPiecemeal {
			t.Errorf("%s: piecemeal is %t, want %t", c.name, got, c.isPiecemeal)
		}
	}
}
