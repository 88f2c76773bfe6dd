package passing

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// See [matter.play] for the notation of stories.

// Lea asks the applicant first for the plan, and later for the draft, which is piecemeal. In the second story the
// county objects just before her second request, and in the third just before her first.
func TestRequestIsNotPiecemealIfEitherRequestRelaysObjection(t *testing.T) {
	const (
		objection = "4 lea consult; 5 county/pat @object reason; "
		forPlan   = " lea request lacks=plan reason; "
		forDraft  = " lea request lacks=draft reason"
	)
	for story, want := range map[string]bool{
		"1" + forPlan + "2 dan supplied plan=2; 6" + forDraft:                  true,
		"1" + forPlan + "2 dan supplied plan=2; " + objection + "6" + forDraft: false,
		objection + "6" + forPlan + "7 dan supplied plan=2; 8" + forDraft:      false,
	} {
		isPiecemeal := func(f view.Finding) bool { return strings.Contains(f.Message, "the request left out") }
		if got := slices.ContainsFunc(playMatter(t, story).show(i18n.EN).Findings, isPiecemeal); got != want {
			t.Errorf("%s: piecemeal is %t, want %t", story, got, want)
		}
	}
}
