package main

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// export writes a city's journal to a file and returns it.
func export(t *testing.T, db, name string, more ...string) []byte {
	t.Helper()
	file := filepath.Join(filepath.Dir(db), name)
	if status, out, errs := run("", append([]string{"audit", "export", "--db", db, "--out", file}, more...)...); status != 0 || errs != "" {
		t.Fatalf("exit %d: %s%s", status, out, errs)
	}
	b, err := os.ReadFile(file)
	must(t, err)
	return b
}

// circulation counts how cases went between units, independently of package eventlog.
type circulation struct {
	Cases, Events, Handovers, Returns, Windows int
	Pairs                                      map[string]int
}

// count adds the journal of a case. It reads only the entries that record a handover.
func (c *circulation) count(district string, journalEntries []journal.Entry) {
	c.Cases++
	c.Events += len(journalEntries)
	path := []string{journalEntries[0].Assignee.Party()}
	for _, e := range journalEntries {
		if e.Handover == (journal.Handover{}) || e.Kind == journal.RefusedByPolicy {
			continue
		}
		c.Handovers++
		c.Pairs[district+"/"+e.Handover.From+" "+district+"/"+e.Handover.To]++
		if slices.Contains(path, e.Handover.To) {
			c.Returns++
		}
		if n := len(path); n > 1 && path[n-2] == e.Handover.To {
			c.Windows++
		}
		path = append(path, e.Handover.To)
	}
}

// readJournals counts every journal of a database, and collects the private values that must not be exported.
func readJournals(t *testing.T, db string) (c circulation, secrets [][]byte) {
	t.Helper()
	ctx := t.Context()
	st, err := sqlite.Open(ctx, sqlite.Config{Path: db, Mode: sqlite.ReadOnly})
	must(t, err)
	defer st.Close()
	districts, err := st.Districts(ctx)
	must(t, err)
	c.Pairs = map[string]int{}
	for _, d := range districts {
		rows, err := st.List(ctx, store.Query{District: d.Name, Limit: 10_000})
		must(t, err)
		for _, row := range rows {
			var journalEntries []journal.Entry
			for rec, err := range st.Journal(ctx, d.Name, row.Case, 0) {
				must(t, err)
				_, e, err := journal.DecodeEntry(rec.Bytes)
				must(t, err)
				journalEntries = append(journalEntries, e)
			}
			c.count(d.Name, journalEntries)
			private, err := store.PrivateOf(ctx, st, d.Name, row.Case)
			must(t, err)
			for _, p := range private {
				// "post" is also the name of a transition, so an export may contain it. A leak of this field would
				// still show in its other values.
				isAlsoPublic := string(p.Value) == "post"
				if len(p.Value) > 3 && !isAlsoPublic {
					secrets = append(secrets, p.Value)
				}
			}
		}
	}
	return c, secrets
}

// analyseLog reads a log back with `eventlog analyse`. The figures leave out the file's name.
func analyseLog(t *testing.T, file string) (figures map[string]any, c circulation) {
	t.Helper()
	status, out, errs := run("", "eventlog", "analyse", "--json", "--unit", "org:group", file)
	var doc struct {
		Cases, Events int
		Units         map[string]struct {
			Missing   int `json:"events_missing_unit"`
			Handovers int `json:"handovers_total"`
			Returns   int `json:"returns_total"`
			Windows   int `json:"strict_pingpong_windows_total"`
			Pairs     []struct {
				From, To string
				Count    int
			} `json:"handover_pairs"`
		}
	}
	if err := json.Unmarshal([]byte(out), &doc); status != 0 || err != nil {
		t.Fatalf("exit %d, %v: %s", status, err, errs)
	}
	must(t, json.Unmarshal([]byte(out), &figures))
	delete(figures, "log")
	u := doc.Units["org:group"]
	if u.Missing > 0 {
		t.Errorf("%s: nobody holds the case after %d events", file, u.Missing)
	}
	c = circulation{doc.Cases, doc.Events, u.Handovers, u.Returns, u.Windows, map[string]int{}}
	for _, p := range u.Pairs {
		c.Pairs[p.From+" "+p.To] = p.Count
	}
	return figures, c
}

// XES and OCEL exports give the same figures as the journal. They are reproducible, and contain no private values.
func testExportRoundTrip(t *testing.T, db string) {
	want, secrets := readJournals(t, db)
	if want.Handovers == 0 || want.Returns == 0 || want.Windows == 0 || len(secrets) == 0 {
		t.Fatalf("the city is too quiet: %+v", want)
	}
	xes, ocel := export(t, db, "city.xes"), export(t, db, "city.json", "--format", "ocel")
	packed := export(t, db, "city.xes.gz")
	if !bytes.Equal(xes, export(t, db, "again.xes")) ||
		!bytes.Equal(packed, export(t, db, "again.xes.gz")) ||
		!bytes.Equal(ocel, export(t, db, "again.json", "--format", "ocel")) {
		t.Error("a second export is another")
	}
	first, _ := analyseLog(t, filepath.Join(filepath.Dir(db), "city.xes"))
	for _, name := range []string{"city.xes", "city.xes.gz", "city.json"} {
		figures, got := analyseLog(t, filepath.Join(filepath.Dir(db), name))
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s, journal and figures: %s", name, diff)
		}
		if diff := cmp.Diff(first, figures); diff != "" {
			t.Errorf("XES and %s: %s", name, diff)
		}
	}
	for _, b := range [][]byte{xes, ocel} {
		for _, s := range secrets {
			if bytes.Contains(b, s) {
				t.Errorf("%q has left the database", s)
			}
		}
		if hash := regexp.MustCompile(`[0-9a-f]{64}`).Find(b); hash != nil {
			t.Errorf("a commitment has left the database: %s", hash)
		}
	}
}

// The extension file defines exactly the keys that an export uses, with their types.
func testExportKeysAreDefined(t *testing.T, db string) {
	b, err := os.ReadFile("../internal/eventlog/motcua.xesext")
	must(t, err)
	type part struct {
		Keys []struct {
			XMLName xml.Name
			Key     string `xml:"key,attr"`
		} `xml:",any"`
	}
	var extension struct {
		Name   string `xml:"name,attr"`
		Prefix string `xml:"prefix,attr"`
		URI    string `xml:"uri,attr"`
		Trace  part   `xml:"trace"`
		Event  part   `xml:"event"`
	}
	must(t, xml.Unmarshal(b, &extension))
	want := map[string]bool{}
	for _, k := range append(extension.Trace.Keys, extension.Event.Keys...) {
		want["<"+k.XMLName.Local+` key="motcua:`+k.Key] = true
	}
	// The simulated city's commands have no channel, and it may never correct a time or file a case again. Add cases
	// that use these keys.
	wantOutput(t, 0, "", "case", "open", "certified-copy", "--district", "phuong-hoan-kiem", "--as", "diep", "--db", db,
		"--set", "requester=A", "--set", "copies=1", "--on-paper", "original", "--on-paper", "copy", "--received", "2026-01-05T09:00", "--reason", "on paper")
	addRareCases(t, db)
	log := string(export(t, db, "city.xes"))
	if declared := fmt.Sprintf("<extension name=%q prefix=%q uri=%q/>", extension.Name, extension.Prefix, extension.URI); !strings.Contains(log, declared) {
		t.Errorf("the log does not declare %s", declared)
	}
	got := map[string]bool{}
	for _, k := range regexp.MustCompile(`<[a-z]+ key="motcua:[a-z]*`).FindAllString(log, -1) {
		got[k] = true
	}
	if diff := cmp.Diff(slices.Sorted(maps.Keys(want)), slices.Sorted(maps.Keys(got))); diff != "" {
		t.Errorf("defined, met: %s", strings.TrimSpace(diff))
	}
}

// addRareCases adds two cases to the demo's city. A program opens the first for an officer, and its result is ready on
// paper. The second follows the first.
func addRareCases(t *testing.T, db string) {
	ctx := t.Context()
	st, err := sqlite.Open(ctx, sqlite.Config{Path: db})
	must(t, err)
	defer st.Close()
	eng, err := openEngine(ctx, engine.Config{Store: st, SystemClock: shiftedNow})
	must(t, err)

	portal := &view.Service{Name: "portal", Procedures: []string{"certified-copy"}, ForOfficers: true, ForHeads: true}
	opening := engine.Opening{Procedure: "certified-copy", Command: engine.Command{
		Input: map[string]any{"requester": "B", "copies": "1", "original": engine.OnPaper, "copy": engine.OnPaper},
	}}
	first, err := eng.As(view.Identity{District: "phuong-hoan-kiem", Officer: "diep", Service: portal}).OpenCase(ctx, opening)
	must(t, err)

	clerk := eng.As(view.Identity{District: "phuong-hoan-kiem", Officer: "diep"})
	opened, err := clerk.Case(ctx, first.Case)
	must(t, err)
	due := *opened.Result.Due
	must(t, eng.Advance(ctx, due.Add(time.Minute)))
	for _, command := range []engine.Command{
		{Event: "signed_on_paper", Input: map[string]any{"signed_by": "Bách", "result_number": "1/PAPER"}},
		{Event: engine.ReadyEarlier, Input: map[string]any{engine.KeyStated: due, engine.KeyReason: "A power cut"}},
	} {
		_, err = clerk.Do(ctx, first.Case, command)
		must(t, err)
	}

	opening.Follows = first.Case
	_, err = clerk.OpenCase(ctx, opening)
	must(t, err)
}
