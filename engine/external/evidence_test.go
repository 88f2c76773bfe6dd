package external_test

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/external"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	. "github.com/motcua/motcua/engine/internal/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// The code of the listed case, and the name and telephone number of its applicant.
const (
	caseCode       = "H47.2-260227-0009"
	applicantName  = "zzlisted"
	applicantPhone = "0977700077"
)

// mondayList returns Monday's list, read from the named file, with c as its only case.
func mondayList(name string, c externallist.Case) []externallist.List {
	c.Code, c.Status = caseCode, "Đang xử lý"
	c.Condition = externallist.ConditionOf(c.Status, externallist.Moment{})
	return []externallist.List{{Day: calendar.DateOf(Monday.Date()), File: name, Cases: []externallist.Case{c}}}
}

// listDue returns Monday's list, whose only external case is due on a day of February or March.
func listDue(month time.Month, day int) []externallist.List {
	return mondayList("a.csv", externallist.Case{
		Unit: "Một cửa", Due: externallist.Moment{Date: calendar.DateOf(2026, month, day)}, Applicant: applicantName, Phone: applicantPhone,
	})
}

// keptCity is the staffed city on Monday evening. Binh keeps its lists, and has loaded one with a late external case.
func keptCity(t *testing.T) *City {
	c := StaffedCity(t)
	c.Load(Replaced(StaffedWard, "binh: [desk]", "binh: [desk, list_keeper]"))
	Must(t, c.Advance(t.Context(), Monday.Add(10*time.Hour)))
	_, err := external.For(c.AsOfficer("ward", "binh")).Load(t.Context(), "", listDue(time.February, 27))
	Must(t, err)
	return c
}

func recorded(c *City, kind string) []view.RegisterChange {
	history, err := admin.For(c.Within("ward")).DistrictHistory(c.T.Context())
	Must(c.T, err)
	return slices.DeleteFunc(history.Changes, func(ch view.RegisterChange) bool { return ch.Kind != kind })
}

// storedLists returns the items of the ward's lists, and whether any has the applicant.
func storedLists(c *City) (items []store.Item, hasApplicant bool) {
	items, err := c.Store.Items(c.T.Context(), kv.List.Kind(), "ward")
	Must(c.T, err)
	for _, n := range items {
		list, err := register.UnpackList(n.Value)
		Must(c.T, err)
		text := strings.ToLower(string(list.Public) + string(list.Personal))
		hasApplicant = hasApplicant || strings.Contains(text, applicantName) || strings.Contains(text, applicantPhone)
	}
	return items, hasApplicant
}

func TestAListCannotBeReplacedSilently(t *testing.T) {
	c, ctx := keptCity(t), t.Context()
	for _, officer := range []string{"an", "chi"} {
		if _, err := external.For(c.AsOfficer("ward", officer)).Load(ctx, "", listDue(time.March, 20)); !errors.Is(err, engine.ErrDenied) {
			t.Errorf("loaded by %s: %v", officer, err)
		}
	}
	for range 2 { // the second time changes nothing
		_, err := external.For(c.AsOfficer("ward", "binh")).Load(ctx, "", listDue(time.March, 20))
		Must(t, err)
	}
	if late := c.FindCases("ward", engine.Query{Overdue: true}); len(late) != 0 {
		t.Errorf("the new list is not in force: %v", late)
	}
	records := recorded(c, register.ListKind)
	if len(records) != 2 || records[1].By != "binh" {
		t.Fatalf("the register has %+v", records)
	}
	_, digest, _ := strings.Cut(records[1].Message, "replaces ")
	if digest == "" {
		_, digest, _ = strings.Cut(records[1].Message, "thay cho ")
	}

	copied := c.MustBackUp(backup.Options{ForAudit: true})
	if items, hasApplicant := storedLists(copied); len(items) != 2 || hasApplicant {
		t.Errorf("the audit copy has %d lists; with the applicant: %t", len(items), hasApplicant)
	}
	old, err := external.For(copied.Within("ward")).ExternalList(ctx, digest)
	if err != nil || old.List.Cases[0].Due.Date != calendar.DateOf(2026, time.February, 27) {
		t.Errorf("the replaced list is %+v, %v", old, err)
	}
	v, err := audit.Store(ctx, c.Store, nil)
	Must(t, err)
	if !v.OK || v.Lists != 2 || !slices.ContainsFunc(v.Findings, func(f view.AuditFinding) bool { return f.Check == view.CheckLists && f.By == "binh" }) {
		t.Errorf("the audit says %+v", v)
	}

	_, err = external.For(c.AsOfficer("ward", "binh")).Load(ctx, "A", listDue(time.March, 27))
	Must(t, err)
	v, err = audit.Store(ctx, c.Store, nil)
	if Must(t, err); !slices.ContainsFunc(v.Findings, func(f view.AuditFinding) bool { return strings.Contains(f.Message.EN, `the system "A"`) }) {
		t.Errorf("under another system's name, the audit says %+v", v.Findings)
	}
}

// A second list of a day would not be listed if its record named another day.
func TestTheAuditCatchesAListUnderAnotherDay(t *testing.T) {
	c := keptCity(t)
	list := districts.List{List: listDue(time.March, 20)[0]}
	stored, err := list.Encode(nil)
	Must(t, err)
	id := list.ID()
	id.Day, id.Digest = id.Day-1, stored.Digest()
	Must(t, kv.Write(t.Context(), c.Store, "ward", kv.List.Item(id.Digest, stored.Pack())))
	districts := node.New(node.Config{Store: c.Store}).Registers
	state, err := districts.Refresh(t.Context(), "ward")
	Must(t, err)
	records, err := state.RecordsForEvidence([]register.Record{register.Evidence(register.ListKind, id.Key(), id)}, "binh", Monday.Add(10*time.Hour))
	Must(t, err)
	_, err = districts.Append(t.Context(), state, records)
	Must(t, err)
	if v, err := audit.Store(t.Context(), c.Store, nil); err != nil || v.OK || v.FirstDiscrepancy.Check != view.CheckLists {
		t.Errorf("%+v, %v", v, err)
	}
}

func TestTheAuditCatchesAnAlteredList(t *testing.T) {
	for name, alter := range map[string]func(register.StoredList) []byte{
		"removed": func(register.StoredList) []byte { return nil },
		"a later due": func(l register.StoredList) []byte {
			l.Public = bytes.Replace(l.Public, []byte("2026-02-27"), []byte("2026-03-20"), 1)
			return l.Pack()
		},
	} {
		c := keptCity(t)
		items, _ := storedLists(c)
		list, err := register.UnpackList(items[0].Value)
		Must(t, err)
		items[0].Value = alter(list)
		Must(t, c.Store.PutItems(t.Context(), "ward", items))
		if v, err := audit.Store(t.Context(), c.Store, nil); err != nil || v.OK || v.FirstDiscrepancy.Check != view.CheckLists {
			t.Errorf("%s: %+v, %v", name, v, err)
		}
	}
}

func TestErasureReachesAnExternalCase(t *testing.T) {
	c, ctx := keptCity(t), t.Context()
	erase := engine.Command{
		Event: engine.Erase,
		Input: map[string]any{"field": engine.Applicant, engine.Reason: "asked"},
	}
	if _, err := c.AsOfficer("ward", "hoa").Do(ctx, caseCode, erase); !errors.Is(err, engine.ErrDenied) {
		t.Error("by an officer of another unit:", err)
	}
	if _, hasApplicant := storedLists(c); !hasApplicant {
		t.Fatal("there is nothing to erase")
	}
	_, err := c.AsOfficer("ward", "an").Do(ctx, caseCode, erase)
	Must(t, err)
	_, err = external.For(c.Within("ward")).Load(ctx, "", mondayList("later.csv", externallist.Case{Applicant: applicantName}))
	Must(t, err)
	if _, hasApplicant := storedLists(c); hasApplicant || c.CaseOf("ward", caseCode).External.Applicant != "" {
		t.Error("the applicant is still there")
	}
	if records := recorded(c, register.ListErasureKind); len(records) != 1 || records[0].By != "an" {
		t.Errorf("the register has %+v", records)
	}
	c.CheckAudit()
}

// A record of evidence neither moves a virtual clock nor is a change that a case must follow.
func TestEvidenceConcernsNoCase(t *testing.T) {
	c := StaffedCity(t)
	opened := c.Open("1")
	before, err := c.Now(t.Context())
	Must(t, err)
	Must(t, core.Unwrap(c.Engine).RecordCredential(t.Context(), core.Credential{ID: "1", For: engine.Identity{District: "ward", Officer: "an"}, Until: before.Add(time.Hour)}))
	if claimed := c.MustDo(opened.Case, engine.Claim, "an", time.Time{}); !claimed.Entry.At.Equal(before) || claimed.Entry.Seq != 2 {
		t.Errorf("the next command is entry %d at %s, not %s", claimed.Entry.Seq, claimed.Entry.At, before)
	}
	c.MustDo(opened.Case, "consult", "an", before.Add(time.Minute))
	Must(t, c.RunOnce(t.Context()))
	c.CheckAudit()
}

func TestAProgramsReminderOfAnExternalCase(t *testing.T) {
	ctx := t.Context()
	s, err := sqlite.Open(ctx, sqlite.Config{Path: t.TempDir() + "/ward.db", Mode: sqlite.Create, Virtual: true})
	Must(t, err)
	defer s.Close()
	c := AnotherNode(t, s, nil)
	Must(t, c.Advance(ctx, Monday))
	c.Load(Inspectorate)
	c.Load(StaffedWard)
	Must(t, c.Advance(ctx, Monday.Add(10*time.Hour)))
	Must(t, ErrOf(external.For(c.Within("ward")).Load(ctx, "", listDue(time.February, 27))))
	an, remind := c.AsOfficer("ward", "an"), engine.Command{Event: engine.Remind}
	if seen, err := an.Case(ctx, caseCode); err != nil || len(seen.Next) != 1 || !seen.Next[0].Builtin {
		t.Errorf("the options are %+v, %v", seen.Next, err)
	}
	withRow := remind
	withRow.InTx = func(context.Context, *sql.Tx) error { return nil }
	if _, err := an.Do(ctx, caseCode, withRow); !errors.Is(err, engine.ErrInvalid) {
		t.Errorf("with a row that cannot be written: %v", err)
	}
	an = OpenCity(t, engine.Config{Store: s, Builtins: []string{}}).AsOfficer("ward", "an")
	if seen, err := an.Case(ctx, caseCode); err != nil || len(seen.Next) > 0 || !errors.Is(ErrOf(an.Do(ctx, caseCode, remind)), engine.ErrRefused) {
		t.Errorf("although it is switched off, it is offered or accepted: %+v, %v", seen.Next, err)
	}
}

func TestAListWithTheRowsOfAnotherFileStillReplacesItsNamesake(t *testing.T) {
	c := keptCity(t)
	for _, step := range []struct {
		file string
		want external.ListEffect
	}{{"b.csv", external.ListAdded}, {"a.csv", external.ListReplaces}, {"a.csv", external.ListUnchanged}} {
		lists := listDue(time.March, 20)
		lists[0].File = step.file
		loaded, err := external.For(c.AsOfficer("ward", "binh")).Load(t.Context(), "", lists)
		if Must(t, err); loaded.Lists[0].Effect != step.want {
			t.Errorf("%s: %s, want %s", step.file, loaded.Lists[0].Effect, step.want)
		}
	}
}
