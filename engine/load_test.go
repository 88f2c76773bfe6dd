package engine_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
)

func TestLoadingTheSameFileAgainChangesNothing(t *testing.T) {
	c := virtualCity(t)
	l, err := c.tryLoad(ward, admin.LoadOptions{})
	if err != nil || l.Records != 0 || l.Position == 0 {
		t.Fatalf("%+v, %v", l, err)
	}
	d, err := c.District(t.Context())
	if err != nil || len(d.Units) != 2 || len(d.Procedures) != 1 || d.Procedures[0].Procedure != "permit" {
		t.Fatalf("%+v, %v", d, err)
	}
}

func TestWhoMayActIsReadAsOfTheEntry(t *testing.T) {
	c := virtualCity(t)
	id := c.open("").Case
	// Binh leaves the desk; what he could have done before he cannot do now.
	less := strings.Replace(ward, ", binh: [desk]", "", 1)
	c.load(less)
	cmd := engine.Command{Event: "pass", Actor: "binh", At: monday.Add(time.Hour)}
	if _, err := c.Do(t.Context(), id, cmd); refusal(err) != "not_yours" {
		t.Errorf("after he left: %v", err)
	}
	// Another engine that has not seen the change finds out before it refuses.
	stale := reopen(t, c.store, nil)
	stale.caseOf("ward", id)
	c.load(ward)
	if _, err := stale.Do(t.Context(), id, cmd); err != nil {
		t.Errorf("back again: %v", err)
	}
	c.checkAudit()
}

func TestAStaleOrganisationNeverDecides(t *testing.T) {
	c := virtualCity(t)
	id := c.open("").Case
	stale := reopen(t, c.store, nil)
	stale.caseOf("ward", id)
	less := strings.Replace(ward, ", binh: [desk]", "", 1)
	l := c.load(less)
	cmd := engine.Command{Event: "pass", Actor: "binh", At: monday.Add(time.Hour)}
	if _, err := stale.Do(t.Context(), id, cmd); refusal(err) != "not_yours" {
		t.Errorf("accepted by one who had not heard: %v", err)
	}
	cmd.Actor = "an"
	a, err := stale.Do(t.Context(), id, cmd)
	if err != nil || a.Entry.Register != l.Position {
		t.Errorf("%+v, %v", a.Entry, err)
	}
	c.checkAudit()
}

func TestAnotherCalendarIsPutToEveryOpenCase(t *testing.T) {
	c := virtualCity(t)
	id, ended := c.open("").Case, c.open("").Case
	c.do(ended, "withdraw", "applicant", monday.Add(time.Minute))
	before := c.row("ward", id)
	holiday := strings.Replace(ward, "units:", closed, 1)
	l := c.load(holiday)
	journal := c.journal("ward", id)
	last := journal[len(journal)-1]
	if kinds(journal) != "opened recomputed" || last.Calendar != l.Calendar || last.Calendar == journal[0].Calendar {
		t.Fatalf("journal: %s, %+v", kinds(journal), last)
	}
	after := c.row("ward", id)
	if !after.Clocks[0].Due.Equal(before.Clocks[0].Due.AddDate(0, 0, 3)) { // Monday 9 becomes Tuesday 10
		if !after.Clocks[0].Due.Equal(before.Clocks[0].Due.AddDate(0, 0, 1)) {
			t.Errorf("due %s, before %s", after.Clocks[0].Due, before.Clocks[0].Due)
		}
	}
	if got := kinds(c.journal("ward", ended)); got != "opened moved" {
		t.Errorf("the ended case: %s", got)
	}
	// Back to the first calendar: as if nothing had been.
	c.load(ward)
	if again := c.row("ward", id); !again.Clocks[0].Due.Equal(before.Clocks[0].Due) {
		t.Errorf("due %s, at first %s", again.Clocks[0].Due, before.Clocks[0].Due)
	}
	c.checkAudit()
}

func TestAVersionNeverChangesUnderItsCases(t *testing.T) {
	c := virtualCity(t)
	changed := strings.Replace(files["permit"], "within: 5 working days", "within: 6 working days", 1)
	_, err := admin.For(c.Client).Publish(t.Context(), engine.File{Name: "permit.yaml", Text: []byte(changed)})
	if !errors.Is(err, engine.ErrInvalid) || !strings.Contains(err.Error(), "C40") {
		t.Fatalf("another identity: %v", err)
	}
	words := strings.Replace(files["permit"], "duty: Kiểm tra | Check", "duty: Kiểm tra kỹ | Check well", 1)
	p, err := admin.For(c.Client).Publish(t.Context(), engine.File{Name: "permit.yaml", Text: []byte(words)})
	if err != nil {
		t.Fatal(err)
	}
	id := c.open("").Case
	if v := c.caseOf("ward", id); deref(v.Duty) != "Check well" || v.Identity != p.Procedures[0].Identity {
		t.Errorf("better words: %q", deref(v.Duty))
	}
	next := strings.Replace(changed, "version: 1", "version: 2", 1)
	if _, err := admin.For(c.Client).Publish(t.Context(), engine.File{Name: "permit.yaml", Text: []byte(next)}); err != nil {
		t.Fatal(err)
	}
	if v := c.caseOf("ward", c.open("").Case); v.Version != 1 {
		t.Errorf("not in force yet: version %d", v.Version)
	}
	c.load(strings.Replace(ward, "permit: {version: 1}", "permit: {version: 2}", 1))
	o := opening("")
	o.At = time.Time{}
	a, err := c.OpenCase(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if v := c.caseOf("ward", a.Case); v.Version != 2 {
		t.Errorf("in force: version %d", v.Version)
	}
	c.checkAudit()
}

func TestAFaultyDistrictFileChangesNothing(t *testing.T) {
	c := reopen(t, memory.New(memory.Config{}), nil)
	for name, text := range map[string]string{
		"an unknown calendar":  strings.Replace(ward, "calendar: vietnam", "calendar: mars", 1),
		"an unknown procedure": strings.Replace(ward, "permit: {version: 1}", "passport: {version: 1}", 1),
		"an unknown version":   strings.Replace(ward, "permit: {version: 1}", "permit: {version: 9}", 1),
		"an unbound role":      strings.Replace(ward, "  boss: [office]\n", "", 1),
		"no YAML":              "district: [",
	} {
		if _, err := c.tryLoad(text, admin.LoadOptions{}); !errors.Is(err, engine.ErrInvalid) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if names, err := c.store.Districts(t.Context()); err != nil || len(names) != 0 {
		t.Errorf("districts: %v, %v", names, err)
	}
	if published, err := c.store.ListDefinitions(t.Context(), 0); err != nil || len(published) != 0 {
		t.Errorf("%d procedures are published, and locked: %v", len(published), err)
	}
}
