package passing

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// See [matter.play] for the notation of stories.

func TestCaseRowFilterAndAuditAgreeOnLoops(t *testing.T) {
	const (
		returnedOnce  = "1 lea submit draft=1; 2 sam back reason; 3 lea submit draft=2"
		returnedTwice = returnedOnce + "; 4 sam back reason"
		ignored       = "1 lea submit draft=1; 2 sam back reason; 3 lea submit draft=1; 4 sam back reason"
	)
	for _, c := range []struct {
		name, story string
		loops       int
		isLooping   bool
	}{
		{"a straight path", misrouted, 0, false},
		{"one return", returnedOnce, 1, false},
		{"the second return of mended work", returnedTwice, 2, false},
		{"the second return of the same draft", ignored, 2, true},
		{"a new draft after that", ignored + "; 5 lea submit draft=2", 2, false},
		{"a return that is undone", ignored + "; 4 sam take_back", 1, false},
		{"a result", returnedTwice + "; 5 lea submit draft=3; 6 sam sign", 2, false},
		{"a forward and back", loopOfUnits, 1, true},
		{"round three units", misrouted + "; 3 pam forward unit=land reason", 1, true},
		{"a transfer and back", loopOfWards, 1, true},
		{"a supplement", "1 lea request lacks=plan reason; 2 dan supplied plan=2", 0, false},
		{"two opinions", "1 lea consult; 2 county/pat @object reason; 3 lea consult; 4 county/pat @agree", 0, false},
		{"by another office", "1 lea refer; 2 county/sue @back reason; 3 lea refer; 4 county/sue @back reason", 2, true},
		{"three releases", "1 lea release; 2 lea claim; 3 lea release; 4 lea claim; 5 lea release", 0, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := playMatter(t, c.story)
			detail := m.show(i18n.EN)
			rows, err := m.engine.Operator().Cases(t.Context(), view.Query{IDs: []string{detail.ID}})
			m.must(err)
			for what, got := range map[string]view.Case{"case": detail.Case, "row": rows.Cases[0].Case} {
				if got.Loops != c.loops || got.Looping != c.isLooping {
					t.Errorf("the %s has %d loops and looping %t, want %d and %t", what, got.Loops, got.Looping, c.loops, c.isLooping)
				}
			}

			listed, err := m.engine.Operator().Cases(t.Context(), view.Query{Looping: true})
			m.must(err)
			audited := 0
			for _, district := range m.audit().Figures {
				audited += int(district.InLoop)
			}
			if len(listed.Cases) != audited || (audited == 1) != c.isLooping {
				t.Errorf("%d cases are listed as looping, and the audit counts %d", len(listed.Cases), audited)
			}
		})
	}
}

func TestCaseThatComesBackAfterUsingMostOfItsLimitDoesNotExpire(t *testing.T) {
	for story, want := range map[string]bool{
		"49 lea mark plan=2": true,
		"47 lea submit; 48 sam back reason; 50 lea mark plan=2": false,
		"47 lea submit; 48 sam back reason; 98 lea mark plan=2": true,
	} {
		isExpiry := func(e view.Entry) bool { return e.Kind == journal.Expired && e.Deadline.IsStep }
		if got := slices.ContainsFunc(playMatter(t, story).show(i18n.EN).History, isExpiry); got != want {
			t.Errorf("%s: the step has expired: %t, want %t", story, got, want)
		}
	}
}
