package behaviour

import (
	"errors"
	"maps"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/procedures"
)

// renamingCity is a city whose permit lapses if the police object. Version 2 of both procedures renames that ending.
type renamingCity struct {
	*City
	texts map[string]string
}

func newRenamingCity(t *testing.T) renamingCity {
	texts := maps.Clone(ProcedureTexts)
	texts["permit"] = Replaced(texts["permit"], "after: all children, to: sign",
		`after: all children, choose: [{when: "children.opinion.state == 'objected'", to: lapsed}, {to: sign}]`)
	c := OpenCity(t, engine.Config{
		Store:      memory.New(memory.Config{Virtual: true}),
		Calendars:  procedures.Calendar,
		Procedures: func(name string) ([]byte, error) { return []byte(texts[name]), nil },
	})
	Must(t, c.Advance(t.Context(), march(1, 8)))
	c.Load(Police)
	c.Load(Ward)
	return renamingCity{c, texts}
}

// upgrade puts version 2 in force in some districts, at an hour of 2 March.
func (c renamingCity) upgrade(hour int, districts ...string) {
	rename := strings.NewReplacer("version: 1", "version: 2", "objected", "opposed")
	for name, text := range c.texts {
		c.texts[name] = rename.Replace(text)
	}
	Must(c.T, c.Advance(c.T.Context(), march(2, hour)))
	for _, district := range districts {
		c.Load(rename.Replace(district))
	}
}

// consult asks the police at an hour of 2 March, and returns the id of the child.
func (c renamingCity) consult(parent string, hour int) string {
	c.MustDo(parent, "consult", "an", march(2, hour))
	Must(c.T, c.RunOnce(c.T.Context()))
	return c.Row("ward", parent).Children[0].ID
}

// wantObjectionHeard checks the version of a child, and that its objection stops the parent.
func (c renamingCity) wantObjectionHeard(parent, child string, version int) {
	c.T.Helper()
	if got := c.Row("police", child).Version; got != version {
		c.T.Errorf("the child has version %d, want %d", got, version)
	}
	_, err := c.InDistrict("police").Do(c.T.Context(), child, because("object", "dung", march(2, 16)))
	Must(c.T, err)
	Must(c.T, c.RunOnce(c.T.Context()))
	if got := c.Row("ward", parent).State; got != "lapsed" {
		c.T.Errorf("after an objection, the parent is in %q", got)
	}
	c.CheckAudit()
}

func TestChildUsesVersionInForceWhenParentWasReceived(t *testing.T) {
	c := newRenamingCity(t)
	parent := c.Open("").Case
	c.upgrade(11, Police, Ward)
	c.wantObjectionHeard(parent, c.consult(parent, 12), 1)
}

// Both versions of the child are compatible with both versions of the parent, so only the date selects the version.
func TestChildUsesVersionInForceWhenParentWasMigrated(t *testing.T) {
	c := newRenamingCity(t)
	early := c.Open("").Case
	late := c.Open("").Case
	for name, text := range c.texts {
		c.texts[name] = Replaced(text, "version: 1", "version: 2")
	}
	Must(t, c.Advance(t.Context(), march(2, 10)))
	c.Load(Replaced(Police, "version: 1", "version: 2"))
	c.Load(Replaced(Ward, "version: 1", "version: 2"))
	oldChild := c.consult(early, 11)

	_, err := c.Migrate(t.Context(), engine.Migration{Procedure: "permit", From: 1, To: 2, Reason: "A new decision"})
	Must(t, err)
	c.wantObjectionHeard(late, c.consult(late, 13), 2)
	c.wantObjectionHeard(early, oldChild, 1)
}

func TestParentKeepsWaitingIfChildOpeningIsRefused(t *testing.T) {
	c := newRenamingCity(t)
	c.texts["permit"] = Replaced(c.texts["permit"], "about: name}", "about: name, size: size}")
	c.texts["opinion"] = strings.NewReplacer(
		"data: {", "data: {size: {type: integer, title: Size}, ",
		"about], to: asked", `about, size], choose: [{when: "data.size < 9999", refuse: Too small}, {to: asked}]`,
	).Replace(c.texts["opinion"])
	c.upgrade(6, Police, Ward)
	parent := c.Open("").Case
	child := c.consult(parent, 10)

	Must(t, c.Advance(t.Context(), march(4, 11)))
	if _, err := c.InDistrict("police").Case(t.Context(), child); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("reading the child: %v, want that it is not found", err)
	}
	if row := c.Row("ward", parent); row.State != "ask" || !row.Children[0].Open() {
		t.Errorf("the parent is in %q, with %+v", row.State, row.Children)
	}
	c.CheckAudit()
}

func TestChildOpeningWaitsForVersionCompatibleWithParent(t *testing.T) {
	c := newRenamingCity(t)
	c.upgrade(6, Replaced(Police, "district: police", "district: county"), Ward)
	parent := c.Open("").Case
	child := c.consult(parent, 10) // the police still run version 1
	c.upgrade(11, Police)
	c.wantObjectionHeard(parent, child, 2)
}

// Reopening the parent sends two notices to the child: that it is needed again, and that it is suspended again.
func TestChildCaseOpenedLateIsSuspendedIfItsReopenedParentIsSuspended(t *testing.T) {
	c := newRenamingCity(t)
	const halt = "      halt: {title: Halt, needs: [reason], suspends: 20 days}\n"
	c.texts["permit"] = Replaced(c.texts["permit"], "      answered:", halt+"      answered:")
	c.upgrade(6, Replaced(Police, "district: police", "district: county"), Ward)
	parent := c.Open("").Case
	child := c.consult(parent, 10)

	expect(c.City, "", parent, because("halt", "an", march(2, 10)))
	c.MustDo(parent, "withdraw", "binh", march(2, 10))
	expect(c.City, "", parent, because(engine.Reopen, "binh", march(2, 10)))
	c.MustDo(parent, engine.Confirm, "an", march(2, 10))
	c.upgrade(11, Police)

	if got := c.Row("police", child); !got.Suspended() {
		t.Errorf("the child is not suspended after %s", EntryKinds(c.Entries("police", child)))
	}
	c.CheckAudit()
}
