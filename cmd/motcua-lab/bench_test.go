package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// quick are the arguments of a quick benchmark.
var quick = []string{"bench", "--store", "sqlite", "--districts", "2", "--callers", "1,4", "--time", "100ms", "--rounds", "1", "--cases", "512"}

func TestBenchPrintsRowsAsJSON(t *testing.T) {
	status, out, errs := runIn(t, append([]string{"--json"}, quick...)...)
	if status != 0 || errs != "" {
		t.Fatalf("exit %d: %s", status, errs)
	}
	var doc struct{ Rows []map[string]any }
	if err := json.Unmarshal([]byte(out), &doc); err != nil {
		t.Fatal(err)
	}
	if len(doc.Rows) != 4 {
		t.Fatalf("%d rows:\n%s", len(doc.Rows), out)
	}
	for _, row := range doc.Rows {
		if row["store"] != "sqlite" {
			t.Errorf("store: %v", row["store"])
		}
		for _, field := range []string{"districts", "callers", "ratio", "per_second", "commits", "rows", "wal_bytes", "cpu_us"} {
			if n, ok := row[field].(float64); !ok || n <= 0 {
				t.Errorf("field %s = %v, want a positive number", field, row[field])
			}
		}
	}
}

func TestBenchPrintsATable(t *testing.T) {
	status, out, errs := runIn(t, append([]string{"--lang", "en"}, quick...)...)
	if status != 0 || errs != "" {
		t.Fatalf("exit %d: %s", status, errs)
	}
	for _, want := range []string{" cores, ", "go1.", "sqlite, 2 districts\n", "ratio", "WAL bytes", " ceiling       16   1.00", " engine        4 "} {
		if !strings.Contains(out, want) {
			t.Errorf("nothing says %q:\n%s", want, out)
		}
	}
}

func TestBenchCommandPrintsTimingsOfAuditsAndCheckpoints(t *testing.T) {
	testenv.NeedFull(t)
	status, out, errs := runIn(t, "--lang", "en", "bench", "--store", "sqlite", "--audit", "400", "--checkpointed", "9000", "--rounds", "1")
	for _, want := range []string{"sqlite, audit of 100 entries: ", "sqlite, audit of 400 entries: ", "hourly checkpoint of 9000 entries, with its proof: "} {
		if status != 0 || !strings.Contains(out, want) {
			t.Fatalf("exit %d, and nothing says %q:\n%s%s", status, want, out, errs)
		}
	}
}

func TestBenchRejectsInvalidFlags(t *testing.T) {
	for _, args := range [][]string{
		{"--districts", "0"},
		{"--districts", "1,x"},
		{"--callers", ""},
		{"--callers", "5000"},
		{"--store", "oracle"},
		{"--time", "1ms"},
		{"--rounds", "0"},
		{"--cases", "10"},
		{"--history", "-1"},
		{"--life", "1"},
		{"--timers", "--storm", "1"},
		{"--http", "--program", "none"},
		{"--only", "city"},
		{"--reads", "samples", "--only", "("},
		{"--reads", "samples", "--store", "postgres"},
		{"--db", "bench.db"},
		{"--by", "title"},
		{"--backlog", "2000"},
		{"extra"},
	} {
		if status, out, errs := runIn(t, append([]string{"bench"}, args...)...); status != cli.StatusBadInput || out != "" || errs == "" {
			t.Errorf("%v: exit %d, %q, %q", args, status, out, errs)
		}
	}
}
