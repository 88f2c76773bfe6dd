package pgtest_test

import (
	"database/sql"
	"os"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
)

// A cluster applies its settings, keeps commits across a crash, and removes its files on Close.
func TestClusterKeepsCommitsAcrossCrashAndRemovesItsFilesOnClose(t *testing.T) {
	c := pgtest.OwnCluster(t, "shared_buffers = 48MB", "work_mem = 3MB")
	ask := func(query string) (answer string) {
		t.Helper()
		db, err := sql.Open("postgres", c.Address("postgres"))
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		if err := db.QueryRow(query).Scan(&answer); err != nil {
			t.Fatal(err)
		}
		return answer
	}
	for setting, want := range map[string]string{
		"shared_buffers":   "48MB",
		"work_mem":         "3MB",
		"fsync":            "on",
		"full_page_writes": "on",
		"listen_addresses": "127.0.0.1",
	} {
		if got := ask("show " + setting); got != want {
			t.Errorf("%s is %s, want %s", setting, got, want)
		}
	}
	data := ask("show data_directory")
	if err := pgtest.Exec(c.Address("postgres"), `create table kept as select $1::text as word`, "kept"); err != nil {
		t.Fatal(err)
	}
	for name, end := range map[string]func() error{"crash": c.Crash, "stop": c.Stop} {
		if err := end(); err != nil {
			t.Fatalf("%s of the cluster: %v", name, err)
		}
		if err := pgtest.Exec(c.Address("postgres"), "select 1"); err == nil {
			t.Errorf("it answers after a %s", name)
		}
		if err := c.Start(); err != nil {
			t.Fatalf("Start after a %s: %v", name, err)
		}
		if got := ask("select word from kept"); got != "kept" {
			t.Errorf("%q after a %s", got, name)
		}
	}
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(strings.TrimSuffix(data, "/data")); !os.IsNotExist(err) {
		t.Errorf("its folder is still there: %v", err)
	}
}

func TestFreePortReturnsPortFrom20000To29999(t *testing.T) {
	port, err := pgtest.FreePort()
	if err != nil || port < 20000 || port >= 30000 {
		t.Errorf("port %d, %v", port, err)
	}
}

func TestEachTestHasADatabaseOfItsOwn(t *testing.T) {
	a, b := pgtest.Start(t), pgtest.Start(t)
	if a == b {
		t.Fatalf("one address for two: %s", a)
	}
	if err := pgtest.Exec(a, "create table x (n int)"); err != nil {
		t.Fatal(err)
	}
	if err := pgtest.Exec(b, "select n from x"); err == nil {
		t.Error("a table of one database is seen in the other")
	}
}
