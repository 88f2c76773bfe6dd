package behaviour

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// kennel returns a procedure whose field phone has the given keys besides its type and title.
func kennel(version int, keys string) []byte {
	return fmt.Appendf(nil, `language: 1
procedure: kennel
version: %d
title: Kennel licence
legal: {basis: [Bylaw 1]}
roles: {clerk: Clerk}
data:
  phone: {type: string, %s title: Telephone}
  owner: {type: string, personal: true, title: Owner}
  site: {type: string, title: Site}
  remark: {type: string, title: Remark}
  dogs: {type: integer, title: Dogs}
open: {title: Receive, by: clerk, needs: [phone, owner, site, "remark?", dogs], to: check}
states:
  check: {owner: clerk, duty: Check, within: 2 working days, transitions: {grant: {title: Grant, to: done}}}
  done: {title: Granted, outcome: done}
`, version, keys)
}

func kennelTown(name string) []byte {
	return []byte("language: 1\ndistrict: " + name + `
calendar: weekdays
units: {desk: {title: Desk, head: alice, officers: {alice: [clerk]}}}
roles: {clerk: desk}
procedures: {kennel: {version: 1}}`)
}

func openKennels(t *testing.T, db store.Store, text []byte, towns ...string) (*engine.Engine, error) {
	files := fstest.MapFS{"kennel.yaml": {Data: text}}
	for _, town := range towns {
		files[town+".yaml"] = &fstest.MapFile{Data: kennelTown(town)}
	}
	return engine.Open(t.Context(), engine.Config{Store: db, Calendars: procedures.Calendar, Files: files})
}

// storeWithUnmarkedPhone returns a store in which an earlier release has published version 1 of the kennel.
func storeWithUnmarkedPhone(t *testing.T) store.Store {
	db := memory.New(memory.Config{Virtual: true})
	machine, _, _ := source.Procedure("", kennel(1, ""), nil)
	Must(t, db.PutDefinitions(t.Context(), []store.Definition{{
		Procedure: "kennel", Version: "1", RulesHash: machine.RulesHash, TextsHash: machine.TextsHash, Source: kennel(1, ""),
	}}))
	return db
}

func wantUnmarkedPhone(t *testing.T, story string, err error) {
	t.Helper()
	refused, ok := errors.AsType[*source.Error](err)
	if !ok || len(refused.Diagnostics) != 1 || refused.Diagnostics[0].Code != "C98" {
		t.Fatalf("%s: got %v, want only the error C98", story, err)
	}
	text := refused.Diagnostics[0].Text()
	for _, want := range []string{"“phone”", "personal: true", "personal: false"} {
		if !strings.Contains(text.EN, want) || !strings.Contains(text.VI, want) {
			t.Errorf("%s: %q lacks %s", story, text, want)
		}
	}
}

func TestNewVersionIsRefusedUntilItSaysWhetherPhoneIsPersonal(t *testing.T) {
	db := memory.New(memory.Config{Virtual: true})
	_, err := openKennels(t, db, kennel(1, ""), "north")
	wantUnmarkedPhone(t, "a program's file", err)

	definition := source.Read(kennel(1, "")).Definition
	config := engine.Config{Store: db, Definitions: []*procedure.Definition{definition}}
	_, err = engine.Open(t.Context(), config)
	wantUnmarkedPhone(t, "a definition in Go", err)
	definition.Data[0].NotPersonal = true
	eng, err := engine.Open(t.Context(), config)
	Must(t, err)

	_, err = admin.For(eng.Operator()).Publish(t.Context(), source.File{Name: "kennel.yaml", Text: kennel(2, "")})
	wantUnmarkedPhone(t, "the next version", err)
	_, err = admin.For(eng.Operator()).Publish(t.Context(), source.File{Name: "kennel.yaml", Text: kennel(2, "personal: true,")})
	Must(t, err)
}

func TestPublishedVersionWithUnmarkedPhoneKeepsWorking(t *testing.T) {
	db := storeWithUnmarkedPhone(t)
	Must(t, ErrOf(openKennels(t, db, kennel(1, ""), "north")))
	Must(t, ErrOf(openKennels(t, db, kennel(1, "personal: false,"), "north")))
	eng, err := openKennels(t, db, kennel(1, ""), "north", "south")
	Must(t, err)

	for version, want := range map[int]bool{1: true, 2: false} {
		lint, err := admin.For(eng.Operator()).Lint(t.Context(), source.File{Name: "kennel.yaml", Text: kennel(version, "")})
		Must(t, err)
		if lint.OK != want {
			t.Errorf("linting version %d gives %+v", version, lint)
		}
	}

	saved := memory.New(memory.Config{Virtual: true})
	Must(t, ErrOf(backup.Write(t.Context(), eng, saved, backup.Options{District: "south"})))
	Must(t, ErrOf(openKennels(t, saved, kennel(1, ""))))
}

func TestAuditCopyNamesTheTextFieldsWhoseValuesItHolds(t *testing.T) {
	eng, err := openKennels(t, storeWithUnmarkedPhone(t), kennel(1, ""), "north")
	Must(t, err)
	Must(t, eng.Advance(t.Context(), march(2, 10)))
	input := map[string]any{"phone": "07700900123", "owner": "Ann Example", "site": "1 High St", "dogs": 3}
	alice := eng.As(view.Identity{District: "north", Officer: "alice"})
	Must(t, ErrOf(alice.OpenCase(t.Context(), engine.Opening{Procedure: "kennel", Command: engine.Command{Input: input}})))

	for forAudit, want := range map[bool]map[string][]string{true: {"kennel": {"phone", "site"}}, false: nil} {
		to, err := sqlite.Open(t.Context(), sqlite.Config{Path: t.TempDir() + "/copy.db", Mode: sqlite.Create, Virtual: true})
		Must(t, err)
		defer to.Close()
		result, err := backup.Write(t.Context(), eng, to, backup.Options{ForAudit: forAudit})
		Must(t, err)
		if !reflect.DeepEqual(result.FreeText, want) {
			t.Errorf("with ForAudit %v, the copy names %v, want %v", forAudit, result.FreeText, want)
		}
	}
}
