package postgres

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
)

// Each case has its own server, because the role motcua_app must not exist yet.
func TestStoreWorksForOwnerWhoIsNoSuperuser(t *testing.T) {
	for name, roles := range map[string]string{
		"who may create roles": "create role ward login createrole",
		"who is granted one":   "create role motcua_app nologin; create role ward login in role motcua_app",
	} {
		t.Run(name, func(t *testing.T) {
			owner := databaseOfWard(t, roles)
			must(t, try(Config{URL: owner, Mode: Create}))
			runSuite(t, owner, func(*Store) {})
		})
	}
}

// databaseOfWard starts a server, runs SQL that creates the role ward, and returns ward's URL of a database that it owns.
func databaseOfWard(t *testing.T, roles string) string {
	server := pgtest.OwnCluster(t)
	must(t, pgtest.Exec(server.Address("postgres"), roles))
	must(t, pgtest.Exec(server.Address("postgres"), "create database ward owner ward"))
	return strings.Replace(server.Address("ward"), "postgres@", "ward@", 1)
}
