package replay_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/journal"
)

func TestAuditDetectsForgedDistrictClassificationInJournalEntry(t *testing.T) {
	// No limit depends on the class, so only the check of the classes themselves can notice the forgery.
	placed := strings.NewReplacer("data: {", "data: {place: {type: district, title: Place}, ", "needs: [name]", "needs: [place]").Replace(permit)
	hills := "language: 1\ndistrict: hills\nprovince: north\nclasses: [remote]\ncalendar: vietnam\nunits: {desk: {title: Desk}}\nroles: {}"

	for name, x := range map[string]struct {
		place   string
		classes []string
		want    string
	}{
		"as it is":                    {"hills", []string{"remote"}, ""},
		"a class that a place lacks":  {"hills", []string{"island", "remote"}, "classes"},
		"without the place's class":   {"hills", nil, "classes"},
		"a class that the ward lacks": {"ward", []string{"remote"}, "which differs from the journal's entry"},
	} {
		t.Run(name, func(t *testing.T) {
			s := inMemory()
			w := newWard(t, s)
			w.configure = func(c *engine.Config) { c.Procedures = func(string) ([]byte, error) { return []byte(placed), nil } }
			w.start(s)
			w.play(load(monday.Add(-2*time.Hour), "", hills), load(monday.Add(-time.Hour), "", wardFile+"\nprovince: north\n"))

			w.start(forger{s, t, func(e *journal.Entry) { e.Classes = x.classes }})
			w.play(step{"open", monday, func(w *ward) error {
				opening := engine.Opening{Procedure: "permit", Command: engine.Command{Input: map[string]any{"place": x.place}}}
				_, err := w.as("an", auth.SignedIn).OpenCase(w.Context(), opening)
				return err
			}})

			v := auditOf(t, s, nil)
			if v.OK != (x.want == "") || (!v.OK && !strings.Contains(v.FirstDiscrepancy.English, x.want)) {
				t.Errorf("the audit:\n%s", render.Text(v, "en"))
			}
		})
	}
}
