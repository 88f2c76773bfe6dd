package behaviour

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

const (
	ownLicence = `
language: 1
procedure: licence
version: 1
title: Licence
legal: {basis: [An act]}
roles: {clerk: Clerk}
open: {title: Receive, by: clerk, to: check}
states:
  check: {owner: clerk, duty: Check, within: 2 working days, transitions: {grant: {title: Grant, to: granted}}}
  granted: {title: Granted, outcome: done}
`
	ownCalendar = `
language: 1
calendar: plain
edition: "1"
title: Weekdays
offset: "+00:00"
from: "2026-01-01"
to: "2026-12-31"
sessions: [{days: mon-fri, hours: ["09:00-17:00"]}]
source: [Office hours]
`
	ownOfficers = ", head: alice, officers: {alice: [clerk]}"
	ownBorough  = `
language: 1
district: borough
calendar: plain
units:
  desk: {title: Desk` + ownOfficers + `}
roles: {clerk: [desk]}
procedures: {licence: {version: 1}}
`
)

// release returns the files of a program's nth release, in which the procedure has version n and the district file has
// revision n.
func release(n int, borough string) fstest.MapFS {
	versions := strings.NewReplacer("version: 1", "version: "+strconv.Itoa(n))
	if borough = versions.Replace(borough); n > 1 {
		borough += "revision: " + strconv.Itoa(n)
	}
	return fstest.MapFS{
		"rules/licence.yaml": {Data: []byte(versions.Replace(ownLicence))}, "plain.yml": {Data: []byte(ownCalendar)},
		"borough.yaml": {Data: []byte(borough)}, "README.md": {Data: []byte("# no YAML")},
	}
}

// start opens an engine with files, and returns it with what it has logged.
func start(t *testing.T, s store.Store, files fstest.MapFS) (*City, string) {
	t.Helper()
	var logged strings.Builder
	c := OpenCity(t, engine.Config{Store: s, Files: files, Language: "en", Log: slog.New(slog.NewTextHandler(&logged, nil))})
	c.Client = c.Operator()
	return c, logged.String()
}

func exportedFile(c *City) (f *organisation.File, base string) {
	c.T.Helper()
	doc, err := admin.For(c.Client).DistrictFile(c.T.Context())
	Must(c.T, err)
	return source.District("", []byte(doc.File)).File, doc.Base
}

// versionInForce returns the version of the district's only procedure.
func versionInForce(c *City) int {
	c.T.Helper()
	d, err := c.District(c.T.Context())
	Must(c.T, err)
	return d.Procedures[0].Version
}

func TestReplicaWithOlderFilesDoesNotRevertConfiguration(t *testing.T) {
	for _, order := range [][]int{{1, 2, 1, 2}, {2, 1}, {1, 3, 2, 1}} {
		s, newest := memory.New(memory.Config{Virtual: true}), 0
		for _, n := range order {
			c, logged := start(t, s, release(n, ownBorough))
			newest = max(newest, n)
			if versionInForce(c) != newest || strings.Contains(logged, "WARN") != (n < newest) {
				t.Errorf("%v: release %d runs version %d, and logs %s", order, n, versionInForce(c), logged)
			}
			c.CheckAudit()
		}
	}
}

func TestReplicasThatStartTogetherEndWithTheNewestFile(t *testing.T) {
	for range 10 {
		s := memory.New(memory.Config{Virtual: true})
		var replicas sync.WaitGroup
		for _, n := range []int{3, 1, 2, 3} {
			replicas.Go(func() {
				if _, err := engine.Open(t.Context(), engine.Config{Store: s, Files: release(n, ownBorough)}); err != nil {
					t.Errorf("release %d: %v", n, err)
				}
			})
		}
		replicas.Wait()
		c, _ := start(t, s, release(1, ownBorough))
		if v := versionInForce(c); v != 3 {
			t.Fatalf("it runs version %d", v)
		}
	}
}

func TestEditedDistrictFileAppliesOnlyWithHigherRevision(t *testing.T) {
	s, edited := memory.New(memory.Config{Virtual: true}), strings.Replace(ownBorough, "title: Desk", "title: Counter", 1)
	start(t, s, release(1, ownBorough))
	refuseStart(t, s, release(1, edited), "“revision: 2”")
	c, _ := start(t, s, release(1, edited+"revision: 2"))
	if f, _ := exportedFile(c); f.Units[0].Title.EN != "Counter" {
		t.Errorf("with one: %+v", f.Units)
	}
	older := source.File{Name: "old.yaml", Text: []byte(ownBorough + "revision: 1")}
	if _, err := admin.For(c.Client).LoadDistricts(t.Context(), []source.File{older}, admin.LoadOptions{}); !errors.Is(err, errs.ErrConflict) {
		t.Errorf("an older file, loaded by hand: %v", err)
	}
	older.Text = []byte(ownBorough) // as an administrator's change
	_, err := admin.For(c.Client).LoadDistricts(t.Context(), []source.File{older}, admin.LoadOptions{})
	Must(t, err)
	c, _ = start(t, s, release(1, edited+"revision: 2"))
	if f, _ := exportedFile(c); f.Units[0].Title.EN != "Desk" {
		t.Errorf("a restart undid a later change: %+v", f.Units)
	}
}

// nameless is a store that fails to write officers' names.
type nameless struct{ store.Store }

func (s nameless) Append(
	ctx context.Context, district string, expect int64, records []store.ConfigLogRecord, items ...store.Item,
) error {
	if len(items) > 0 {
		return store.ErrUnavailable
	}
	return s.Store.Append(ctx, district, expect, records)
}

func TestInterruptedStartupIsCompletedByNextStartup(t *testing.T) {
	s := memory.New(memory.Config{Virtual: true})
	files := release(1, strings.Replace(ownBorough, "[clerk]}", "{name: Alice, roles: [clerk]}}", 1))
	if _, err := engine.Open(t.Context(), engine.Config{Store: nameless{s}, Files: files}); !errors.Is(err, errs.ErrUnavailable) {
		t.Fatalf("got %v", err)
	}
	c, _ := start(t, s, files)
	if f, _ := exportedFile(c); f.People()["alice"].Name != "Alice" {
		t.Errorf("units after the second start = %+v, want alice with her name", f.Units)
	}
	c.CheckAudit()
}

func TestInvalidProcedureCalendarOrDistrictFileFailsEngineStartup(t *testing.T) {
	s := memory.New(memory.Config{Virtual: true})
	start(t, s, release(1, ownBorough))
	for _, x := range []struct{ file, text, want string }{
		{"rules/licence.yaml", strings.Replace(ownLicence, "2 working", "3 working", 1), "C40"},
		{"rules/licence.yaml", strings.Replace(ownLicence, "to: granted", "to: grnted", 1), "rules/licence.yaml:10:"},
		{"plain.yml", strings.Replace(ownCalendar, "mon-fri", "weekdays", 1), "plain.yml:9:"},
		{"borough.yaml", strings.Replace(ownBorough, "plain", "plane", 1) + "revision: 2", "no calendar “plane”"},
		{"copy.yaml", ownBorough, "borough.yaml and copy.yaml both"},
	} {
		files := release(1, ownBorough)
		files[x.file] = &fstest.MapFile{Data: []byte(x.text)}
		_, err := engine.Open(t.Context(), engine.Config{Store: s, Files: files})
		if !errors.Is(err, errs.ErrInvalid) || !strings.Contains(err.Error(), x.want) {
			t.Errorf("want %s: %v", x.want, err)
		}
	}
}

func TestEngineAcceptsAndValidatesProcedureDefinedAsGoStruct(t *testing.T) {
	files, d := release(1, ownBorough), source.Read([]byte(ownLicence)).Definition
	delete(files, "rules/licence.yaml")
	config := engine.Config{Store: memory.New(memory.Config{Virtual: true}), Files: files, Definitions: []*procedure.Definition{d}}
	c := OpenCity(t, config)
	_, err := c.Operator().OpenCase(t.Context(), engine.Opening{Procedure: "licence", Command: engine.Command{Actor: "alice", At: Monday}})
	Must(t, err)
	d.State("check").Owner, d.Open = "", nil
	if _, err := engine.Open(t.Context(), config); !errors.Is(err, errs.ErrInvalid) || !strings.Contains(err.Error(), "states.check") {
		t.Errorf("without an owner: %v", err)
	}
}

func desk(ids ...string) (staff engine.Staff) {
	for _, id := range ids {
		staff.Posts = append(staff.Posts, engine.Post{Unit: "desk", Officer: id, Roles: []string{"clerk"}, Name: "A: b, {c}"})
	}
	return staff
}

// staffOf returns the staff that a file lists.
func staffOf(file *organisation.File) engine.Staff {
	var staff engine.Staff
	for _, leave := range file.Leave {
		staff.Leave = append(staff.Leave, engine.Leave(leave))
	}
	for _, unit := range file.Units {
		for _, officer := range unit.Officers {
			staff.Posts = append(staff.Posts, engine.Post{
				Unit: unit.ID, Officer: officer.ID, Roles: officer.Roles, IsHead: officer.ID == unit.Head,
				Name: officer.Name, Login: officer.Login, Email: officer.Email,
			})
		}
		isHead := func(officer organisation.Officer) bool { return officer.ID == unit.Head }
		if unit.Head != "" && !slices.ContainsFunc(unit.Officers, isHead) {
			staff.Posts = append(staff.Posts, engine.Post{Unit: unit.ID, Officer: unit.Head, IsHead: true})
		}
	}
	return staff
}

func TestStaffSetFromGoSurviveNewFileRevision(t *testing.T) {
	const alice, bob = "Alice.Smith@council.gov.uk", "007"
	s, unstaffed := memory.New(memory.Config{Virtual: true}), strings.Replace(ownBorough, ownOfficers, "", 1)
	c, _ := start(t, s, release(1, unstaffed))
	Must(t, c.Advance(t.Context(), Monday))
	staff := desk(alice, bob)
	staff.Posts[1].IsHead = true
	for _, isChange := range []bool{true, false} {
		_, before := exportedFile(c)
		Must(t, c.Engine.SetStaff(t.Context(), "borough", staff))
		if _, after := exportedFile(c); (after != before) != isChange {
			t.Fatalf("SetStaff = %s to %s; want new records: %t", before, after, isChange)
		}
	}
	c, _ = start(t, s, release(2, unstaffed))
	_, before := exportedFile(c)
	Must(t, c.Engine.SetStaff(t.Context(), "borough", staff))
	if _, after := exportedFile(c); after != before {
		t.Fatalf("the revision changed the staff: %s to %s", before, after)
	}
	as := c.As(view.Identity{District: "borough", Officer: alice})
	_, err := as.OpenCase(t.Context(), engine.Opening{Procedure: "licence", Key: "L-1"})
	Must(t, err)
	_, err = as.Do(t.Context(), "L-1", engine.Command{Event: engine.Claim})
	Must(t, err)

	staff.Posts = nil
	Must(t, c.Engine.SetStaff(t.Context(), "borough", staff))
	if v, err := c.Case(t.Context(), "L-1"); err != nil || v.Version != 2 || v.Assignee.UnitTitle != "Desk" || !v.Assignee.Vacant {
		t.Errorf("Case has version %d and the holder %+v, %v; want version 2 at a vacant Desk", v.Version, v.Assignee, err)
	}
	if _, err := as.Do(t.Context(), "L-1", engine.Command{Event: "grant"}); err == nil {
		t.Error("she still has her rights")
	}
	for _, id := range []string{"", "a b", "a:b", "applicant", "e\u0301"} {
		if err := c.Engine.SetStaff(t.Context(), "borough", desk(id)); !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("SetStaff with the officer %q = %v, want ErrInvalid", id, err)
		}
	}
	c.CheckAudit()
}

func TestFileWithoutOfficersCannotDropUnitWithoutNamingItsSuccessor(t *testing.T) {
	s, unstaffed := memory.New(memory.Config{Virtual: true}), strings.Replace(ownBorough, ownOfficers, "", 1)
	c, _ := start(t, s, release(1, unstaffed))
	Must(t, c.Advance(t.Context(), Monday))
	staff := desk("alice")
	Must(t, c.Engine.SetStaff(t.Context(), "borough", staff))
	Must(t, ErrOf(c.AsOfficer("borough", "alice").OpenCase(t.Context(), engine.Opening{Procedure: "licence"})))

	renamed := strings.ReplaceAll(unstaffed, "desk", "counter") + "revision: 2"
	_, err := engine.Open(t.Context(), engine.Config{Store: s, Files: release(1, renamed)})
	if want := `add succeeds: ["desk"]`; !errors.Is(err, errs.ErrInvalid) || !strings.Contains(err.Error(), want) {
		t.Fatalf("Open = %v, want a refusal with %q", err, want)
	}

	c, _ = start(t, s, release(1, Replaced(renamed, "title: Desk", "title: Desk, succeeds: [desk]")))
	staff.Posts[0].Unit = "counter"
	Must(t, c.Engine.SetStaff(t.Context(), "borough", staff))
	Must(t, c.Advance(t.Context(), Monday.Add(time.Hour)))
	if mine := c.FindCases("borough", view.Query{Mine: "alice"}); len(mine) != 1 {
		t.Errorf("Alice has %d cases in the new unit, want 1", len(mine))
	}
}

func TestSetStaffKeepsDistrictCalendarUnknownToCallingEngine(t *testing.T) {
	c := VirtualCity(t)
	f, base := exportedFile(c)
	older := OpenCity(t, engine.Config{Store: c.Store, Calendars: func(string) (*calendar.Calendar, error) { return procedures.Calendar("england") }})
	err := older.Engine.SetStaff(t.Context(), f.District, staffOf(f))
	Must(t, err)
	if _, after := exportedFile(c); after != base {
		t.Errorf("the register grew from %s to %s", base, after)
	}
}

func TestMDYCalendarParsesAndFormatsDatesMonthFirst(t *testing.T) {
	files := release(1, ownBorough)
	for _, f := range files {
		f.Data = []byte(strings.NewReplacer(`offset: "+00:00"`, "zone: America/Chicago\ndates: mdy",
			"open: {title: Receive,", "data: {hearing: {type: date, title: Hearing}}\nopen: {title: Receive, needs: [hearing],").Replace(string(f.Data)))
	}
	c, _ := start(t, memory.New(memory.Config{Virtual: true}), files)
	alice := c.AsOfficer("borough", "alice").InLanguage("en")
	opened, err := alice.OpenCase(t.Context(), engine.Opening{Procedure: "licence", Command: engine.Command{
		At: time.Date(2026, time.April, 3, 15, 0, 0, 0, time.UTC), Localised: true, Input: map[string]any{"hearing": "5/6/26"},
	}})
	Must(t, err)
	seen, err := alice.Case(t.Context(), opened.Case)
	Must(t, err)
	if seen.Values.Text("hearing") != "2026-05-06" || seen.Fields[0].Value != "05/06/2026" || !strings.Contains(seen.History[0].Message, "04/07/2026") {
		t.Errorf("the hearing is on %s, shown as %s, and the journal says %q", seen.Values.Text("hearing"), seen.Fields[0].Value, seen.History[0].Message)
	}
}

func TestSetStaffKeepsUnitSettingsFromDistrictConfig(t *testing.T) {
	borough := Replaced(ownBorough, "  desk: {", "  council: {title: Council}\n  desk: {parent: council, "+
		"assignment: least_loaded, phone: '115', ")
	c, _ := start(t, memory.New(memory.Config{Virtual: true}), release(1, borough))
	Must(t, c.Engine.SetStaff(t.Context(), "borough", desk("bob")))

	file, _ := exportedFile(c)
	text := string(source.FormatDistrict(file))
	for _, want := range []string{"Council", "parent: council", "least_loaded", "115", "bob"} {
		if !strings.Contains(text, want) || strings.Contains(text, "alice") {
			t.Errorf("want %q and no alice in:\n%s", want, text)
		}
	}
}

func TestSetStaffKeepsOfficersNameIfUpdateOmitsIt(t *testing.T) {
	c, _ := start(t, memory.New(memory.Config{Virtual: true}), release(1, ownBorough))
	staff := desk("ann", "bob")
	staff.Posts[0].Name = "Ann Lee"
	staff.Posts[0].Email = "ann@example.org"
	Must(t, c.Engine.SetStaff(t.Context(), "borough", staff))

	staff.Posts[0].Name = ""
	staff.Posts[0].Email = ""
	staff.Posts[1].Name = "Bob Ray"
	Must(t, c.Engine.SetStaff(t.Context(), "borough", staff))

	file, _ := exportedFile(c)
	for id, want := range map[string]organisation.Person{"ann": {Name: "Ann Lee"}, "bob": {Name: "Bob Ray"}} {
		if got := file.People()[id]; got != want {
			t.Errorf("%s is %+v, want %+v", id, got, want)
		}
	}
}

func TestSetStaffAcceptsAHeadWithoutNameOrRoles(t *testing.T) {
	c, _ := start(t, memory.New(memory.Config{Virtual: true}), release(1, ownBorough))
	staff := desk("bob")
	staff.Posts = append(staff.Posts, engine.Post{Unit: "desk", Officer: "hal", IsHead: true})
	Must(t, c.Engine.SetStaff(t.Context(), "borough", staff))

	file, _ := exportedFile(c)
	if unit := file.Unit("desk"); unit.Head != "hal" || !unit.ListsOfficer("hal") {
		t.Errorf("the desk is %+v, want hal as its head and as a member", unit)
	}
}

func TestMissingCalendarErrorSuggestsAddingFileOrSettingConfigCalendars(t *testing.T) {
	const want = "there is no calendar “england” among the files; " +
		"add its file to Config.Files, or set Config.Calendars to procedures.Calendar"
	borough := Replaced(ownBorough, "calendar: plain", "calendar: england")
	for _, files := range []fstest.MapFS{
		release(1, borough), // has another calendar
		{"licence.yaml": {Data: []byte(ownLicence)}, "borough.yaml": {Data: []byte(borough)}},
	} {
		config := engine.Config{Store: memory.New(memory.Config{Virtual: true}), Files: files, Language: "en"}
		_, err := engine.Open(t.Context(), config)
		wantInvalid(t, err, want)
	}
}

func TestSetStaffErrorNamesInvalidPost(t *testing.T) {
	c, _ := start(t, memory.New(memory.Config{Virtual: true}), release(1, ownBorough))
	for want, spoil := range map[string]func(*engine.Post){
		"units.desk.officers.bob.email: ": func(p *engine.Post) { p.Email = "no address" },
		"unknown unit “archive”":          func(p *engine.Post) { p.Unit = "archive" },
		"both “ann” and “bob”":            func(p *engine.Post) { p.IsHead = true },
	} {
		staff := desk("ann", "bob")
		staff.Posts[0].IsHead = true
		spoil(&staff.Posts[1])
		wantInvalid(t, c.Engine.SetStaff(t.Context(), "borough", staff), want)
	}
}

// The file of the second merger has the name that sorts first.
func TestStartupAppliesChainedDistrictMergersRegardlessOfFileOrder(t *testing.T) {
	files := release(1, ownBorough)
	for district, continued := range map[string]string{"town": "borough", "city": "town"} {
		text := Replaced(ownBorough, "district: borough", "district: "+district+"\ncontinues: "+continued)
		files[district+".yaml"] = &fstest.MapFile{Data: []byte(text)}
	}

	s := memory.New(memory.Config{Virtual: true})
	for _, when := range []string{"the first start", "a restart"} {
		c, _ := start(t, s, files)
		borough, err := c.InDistrict("borough").District(t.Context())
		if Must(t, err); borough.ContinuedBy != "city" {
			t.Errorf("after %s, the borough is part of %q", when, borough.ContinuedBy)
		}
	}
}
