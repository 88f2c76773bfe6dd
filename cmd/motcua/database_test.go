package main

import (
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/cmd/internal/cli"
)

// A database role without the necessary rights is told who can grant them, and how.
func TestARoleWithoutRightsIsToldWhatItLacks(t *testing.T) {
	owners := pgtest.Start(t)
	if os.Getenv(pgtest.EnvDSN) != "" {
		t.Skip("SKIPPED: a server with other rules of admission: " + pgtest.EnvDSN)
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
	told(cli.StatusFailed, "grant motcua_app to that role", "case", "list", "--db", as("stranger"))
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
	told(cli.StatusFailed, "grant motcua_app to that role", "migrate", "--db", u.String())
	must(t, pgtest.Exec(own, "grant motcua_app to clerk"))
	told(0, "is ready, real time", "migrate", "--db", u.String())
	told(cli.StatusRejected, "there are no cases", "audit", "replay", "--db", u.String())
}
