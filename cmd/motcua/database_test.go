package main

import (
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/i18n"
)

// A database role without the necessary rights is told who can grant them, and how.
func TestMissingDatabasePrivilegesErrorExplainsHowToGrantThem(t *testing.T) {
	owners := pgtest.Start(t)
	if os.Getenv(pgtest.EnvDSN) != "" {
		t.Skip("a server with other rules of admission: " + pgtest.EnvDSN)
	}
	for _, statement := range []string{"create role stranger login", "create role member login"} {
		must(t, pgtest.Exec(owners, statement))
	}
	as := func(role string) string {
		u, err := url.Parse(owners)
		must(t, err)
		u.User = url.User(role)
		return u.String()
	}
	told := func(status int, words string, args ...string) {
		t.Helper()
		got, out, errs := run("", append(args, "--lang", "en")...)
		if got != status || !strings.Contains(errs+out, words) {
			t.Errorf("%v: exit %d, want %d and %q: %s%s", args, got, status, words, out, errs)
		}
	}
	told(cli.StatusBadInput, "only its owner can create them", "migrate", "--db", as("stranger"))
	told(cli.StatusBadInput, "create it with", "case", "list", "--db", as("stranger"))
	told(0, `"created": true`, "migrate", "--json", "--db", owners)
	told(cli.StatusFailed, "grant motcua_app to that user", "case", "list", "--db", as("stranger"))
	must(t, pgtest.Exec(owners, "grant motcua_app to member"))
	told(0, "There are no cases.", "case", "list", "--db", as("member"))
	told(0, `"created": false`, "migrate", "--json", "--db", as("member"))

	// An owner who may not create roles needs the existing one.
	must(t, pgtest.Exec(owners, "create role clerk login"))
	own := pgtest.Start(t)
	u, err := url.Parse(own)
	must(t, err)
	must(t, pgtest.Exec(own, "alter database "+strings.TrimPrefix(u.Path, "/")+" owner to clerk"))
	u.User = url.User("clerk")
	told(cli.StatusFailed, "grant motcua_app to that user", "migrate", "--db", u.String())
	must(t, pgtest.Exec(own, "grant motcua_app to clerk"))
	told(0, "is ready and uses real time", "migrate", "--db", u.String())
	told(cli.StatusRejected, "nothing to audit", "audit", "replay", "--db", u.String())

	// A dump that is restored without privileges leaves none to the application role.
	node := *u
	node.User = url.User("member")
	must(t, pgtest.Exec(own, "revoke all on schema motcua from motcua_app"))
	told(cli.StatusFailed, "restore it again with its privileges", "migrate", "--db", u.String())
	told(cli.StatusFailed, "restore it again with its privileges", "migrate", "--db", node.String())

	// A server starts before the owner has migrated, with or without an empty schema.
	for status, statement := range map[int]string{cli.StatusBadInput: "", cli.StatusFailed: "create schema motcua authorization clerk"} {
		must(t, pgtest.Exec(own, "drop schema if exists motcua cascade; "+statement))
		told(status, "run motcua migrate --db URL with the owner's URL", "migrate", "--db", node.String())
		told(status, "run motcua migrate --db URL with the owner's URL", "serve", "--listen", "127.0.0.1:0", "--db", node.String())
	}
}

func TestDatabaseStatusPrintsAlarmsSeparatelyFromRecommendations(t *testing.T) {
	got := render.Text(render.Database{DB: "db", Warnings: []render.ServerSetting{
		{Message: i18n.Text{EN: "a small log"}}, {Message: i18n.Text{EN: "a dead worker"}, IsAlarm: true},
	}}, i18n.EN)
	if want := "db has all its tables and uses real time, but NEEDS ATTENTION NOW:\n  a dead worker\n" +
		"The database was already up to date, so this command did not upgrade it.\n" +
		"Recommended server settings:\n  a small log\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
