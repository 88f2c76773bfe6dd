package decider

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
)

func TestCorrectedPlaceRedirectsOnlyTheCurrentUnansweredOpinion(t *testing.T) {
	text := strings.Replace(boundary, "books: {at: registry", "books: {at: place", 1)
	w := atOffice(t, text, "hill")
	w.hearDecline(t, "2026-03-02 09:00")
	w.do(t, "2026-03-02 10:00", "dao measured")
	for name, tt := range map[string]struct {
		edit         func(*casefile.Child)
		isRedirected bool
	}{
		"open":     {func(*casefile.Child) {}, true},
		"answered": {func(ch *casefile.Child) { ch.EndedSeq = 4 }, false},
		"recalled": {func(ch *casefile.Child) { ch.IsWithdrawn = true }, false},
	} {
		d := w.commandDecider("02 11:00", "dao note")
		books := &d.c.Children[1]
		books.District = "valley"
		tt.edit(books)
		if err := d.redirectRequests(); err != nil || (len(d.out.Entries) > 0) != tt.isRedirected {
			t.Fatalf("%s: %d entries (%v), want redirected = %v", name, len(d.out.Entries), err, tt.isRedirected)
		}
		want := []journal.ChildNotice{{ID: books.ID, District: "valley"}}
		if tt.isRedirected && !slices.Equal(d.out.Entries[0].Notices, want) {
			t.Errorf("%s: the recalls are %+v, want %+v", name, d.out.Entries[0].Notices, want)
		}
	}
}

func TestRebindingARoleDoesNotRedirectStepsThatAreWithAnOffice(t *testing.T) {
	w := atOffice(t, strings.Replace(boundary, "at: place", "at: registry", 1), "hill")
	bound := district
	registry := organisation.Binding{Role: "registry", Units: []string{"hill:books"}}
	bound.Roles = append(slices.Clone(bound.Roles), registry)
	w.org = timeline(t, bound)
	d := w.commandDecider("02 10:00", "dao note")
	if err := d.redirectRequests(); err != nil || len(d.out.Entries) > 0 {
		t.Errorf("the case records %+v (%v)", d.out.Entries, err)
	}
}
