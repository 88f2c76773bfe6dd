package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
)

// followOn runs commands like a step of a guide, as a role in the database motcua of a server. They must print a line.
func followOn(t *testing.T, server *pgtest.Cluster, role, commands, line string) {
	t.Helper()
	url := fmt.Sprintf("postgres://%s@%s/motcua?sslmode=disable", role, server.Host())
	tools := filepath.Dir(server.Tool("pg_dump"))
	setUp := fmt.Sprintf("unset %s\nexport MOTCUA_LANG=en MOTCUA_DB='%s' PATH='%s':$PATH\n", envClockShift, url, tools)
	for _, diag := range followGuide(t, "```sh\n"+setUp+commands+"```\n```text\n"+line+"\n```\n") {
		t.Error(diag)
	}
}

const loadSample = "motcua migrate\nmotcua district load phuong-hoan-kiem\n"

// A role that may not create roles can set motcua up as the guide for Go says, and can dump and restore its database.
func TestGuideSetupDumpAndRestoreWorkOnPostgreSQL(t *testing.T) {
	grant := appRoleSection.commands(t, 1)[0]
	dumpAndRestore := dumpSection.commands(t, 1)[0]
	t.Parallel()
	server := pgtest.OwnCluster(t)
	for _, statement := range []string{"create role your_role login", "create database motcua owner your_role", grant} {
		must(t, pgtest.Exec(server.Address("postgres"), statement))
	}
	const openCase = "motcua case open birth-registration --as diep --set requester=A --set child_name=B --on-paper declaration\n"
	followOn(t, server, "your_role", loadSample+dumpAndRestore+openCase, "Recorded: case …-R…-0001") // the mark of a restore
}

func TestCitusSetupInGuideWorks(t *testing.T) {
	blocks := citusSection.commands(t, 2)
	cluster := pgtest.OwnCitusServers(t)
	onEach, onCoordinator := blocks[0], blocks[1]
	servers := map[string]*pgtest.Cluster{"coordinator": cluster.Coordinator, "worker1": cluster.Workers[0], "worker2": cluster.Workers[1]}
	for name, server := range servers {
		must(t, pgtest.Exec(server.Address("motcua"), "alter role motcua_app nologin")) // as in a province
		for statement := range strings.Lines(onEach) {
			must(t, pgtest.Exec(server.Address("motcua"), statement))
		}
		host, port, _ := strings.Cut(server.Host(), ":")
		onCoordinator = strings.ReplaceAll(onCoordinator, name+".example', 5432", host+"', "+port)
	}
	for statement := range strings.Lines(onCoordinator) {
		must(t, cluster.Exec(statement))
	}
	const countShards = `psql "$MOTCUA_DB" -Atc "select max(shard_count) || ' shards' from citus_tables"` + "\n"
	followOn(t, cluster.Coordinator, "motcua", loadSample+countShards, "128 shards")
}
