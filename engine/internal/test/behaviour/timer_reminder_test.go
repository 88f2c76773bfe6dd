package behaviour

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

// remindingPermit is the permit with a reminder in its first step.
var remindingPermit = Replaced(ProcedureTexts["permit"],
	"      pass: {", "      nudge: {title: Nhắc | Nudge, after: every 2 working days}\n      pass: {")

func wantReminders(c *City, id string, count int, next string) {
	c.T.Helper()
	if got := strings.Count(EntryKinds(c.Entries("ward", id)), "stayed"); got != count {
		c.T.Errorf("%d reminders, want %d", got, count)
	}

	dues, err := c.Deadlines(c.T.Context(), id, "")
	Must(c.T, err)
	if text := render.Text(dues, "en"); !strings.Contains(text, "Next reminder: "+next) {
		c.T.Errorf("want the next reminder at %s:\n%s", next, text)
	}
}

// The case opens on Monday 2 March, so the new version's reminders fall on the 4th, 6th, 10th, 12th and 16th.
func TestMigrationToRepeatingReminderGivesOneForThoseMissed(t *testing.T) {
	c := CityRunning(t, ProcedureTexts["permit"])
	id := c.Open("").Case
	second := Replaced(remindingPermit, "version: 1", "version: 2")
	Must(t, ErrOf(admin.For(c.Client).Publish(t.Context(), source.File{Name: "permit.yaml", Text: []byte(second)})))
	c.Load(wardOn(2))

	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 9)))
	if doc := migrate(c, 1, 2, true); doc.Migrated != 1 {
		t.Fatal(render.Text(doc, "en"))
	}
	wantReminders(c, id, 1, "12/03/2026 17:00")

	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 11)))
	wantReminders(c, id, 2, "16/03/2026 17:00")
	checkEverythingReads(c)
}

// The reminders of Wednesday the 4th and Friday the 6th fall due while the case is closed by mistake.
func TestReminderDoesNotPreventReopening(t *testing.T) {
	c := CityRunning(t, Replaced(remindingPermit, "warn_at: [1 working day after]", "warn_at: 50%"))
	id := c.Open("").Case
	c.Act(id, "withdraw", "an")
	Must(t, c.Advance(t.Context(), Monday.AddDate(0, 0, 7)))

	reason := map[string]any{engine.KeyReason: "wrong case"}
	Must(t, ErrOf(c.Do(t.Context(), id, engine.Command{Event: engine.Reopen, Actor: "binh", Input: reason})))
	Must(t, ErrOf(c.Do(t.Context(), id, engine.Command{Event: engine.Confirm, Actor: "an"})))
	wantReminders(c, id, 1, "10/03/2026 17:00")
	c.CheckAudit()
}
