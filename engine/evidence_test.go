package engine_test

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/external"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// listDue returns Monday's list, whose only dossier is due on a day of February or March.
func listDue(month time.Month, day int) []externallist.List {
	return listOf(monday, "a.csv", externallist.Case{
		Unit: "Một cửa", Due: externallist.Moment{Date: calendar.DateOf(2026, month, day)}, Applicant: markedListed, Phone: markedPhone,
	})
}

// keptCity is the staffed city on Monday evening. Binh keeps its lists, and has loaded one with a late dossier.
func keptCity(t *testing.T) *city {
	c := staffedCity(t)
	c.load(replaced(staffedWard, "binh: [desk]", "binh: [desk, list_keeper]"))
	must(t, c.Advance(t.Context(), monday.Add(10*time.Hour)))
	_, err := external.For(c.as("ward", "binh")).Load(t.Context(), "", listDue(time.February, 27))
	must(t, err)
	return c
}

func (c *city) recorded(kind string) []view.RegisterChange {
	history, err := admin.For(c.Within("ward")).DistrictHistory(c.t.Context())
	must(c.t, err)
	return slices.DeleteFunc(history.Changes, func(ch view.RegisterChange) bool { return ch.Kind != kind })
}

// storedLists returns the notes of the ward's lists, and whether any has the applicant.
func (c *city) storedLists() (items []store.Item, hasApplicant bool) {
	items, err := c.store.Items(c.t.Context(), kv.List.Kind(), "ward")
	must(c.t, err)
	for _, n := range items {
		list, err := register.UnpackList(n.Value)
		must(c.t, err)
		hasApplicant = hasApplicant || len(markersIn(string(list.Public)+string(list.Personal))) > 0
	}
	return items, hasApplicant
}

func TestAListCannotBeReplacedSilently(t *testing.T) {
	c, ctx := keptCity(t), t.Context()
	for _, officer := range []string{"an", "chi"} {
		if _, err := external.For(c.as("ward", officer)).Load(ctx, "", listDue(time.March, 20)); !errors.Is(err, engine.ErrDenied) {
			t.Errorf("loaded by %s: %v", officer, err)
		}
	}
	for range 2 { // the second time changes nothing
		_, err := external.For(c.as("ward", "binh")).Load(ctx, "", listDue(time.March, 20))
		must(t, err)
	}
	if late := c.cases("ward", engine.Query{Overdue: true}); len(late) != 0 {
		t.Errorf("the new list is not in force: %v", late)
	}
	records := c.recorded(register.ListKind)
	if len(records) != 2 || records[1].By != "binh" {
		t.Fatalf("the register has %+v", records)
	}
	_, digest, _ := strings.Cut(records[1].Message, "replaces ")
	if digest == "" {
		_, digest, _ = strings.Cut(records[1].Message, "thay cho ")
	}

	copied := c.backup(backup.Options{ForAudit: true})
	if items, hasApplicant := copied.storedLists(); len(items) != 2 || hasApplicant {
		t.Errorf("the audit copy has %d lists; with the applicant: %t", len(items), hasApplicant)
	}
	old, err := external.For(copied.Within("ward")).ExternalList(ctx, digest)
	if err != nil || old.List.Cases[0].Due.Date != calendar.DateOf(2026, time.February, 27) {
		t.Errorf("the replaced list is %+v, %v", old, err)
	}
	v, err := audit.Store(ctx, c.store, nil)
	must(t, err)
	if !v.OK || v.Lists != 2 || !slices.ContainsFunc(v.Findings, func(f view.AuditFinding) bool { return f.Check == view.CheckLists && f.By == "binh" }) {
		t.Errorf("the audit says %+v", v)
	}

	_, err = external.For(c.as("ward", "binh")).Load(ctx, "A", listDue(time.March, 27))
	must(t, err)
	v, err = audit.Store(ctx, c.store, nil)
	if must(t, err); !slices.ContainsFunc(v.Findings, func(f view.AuditFinding) bool { return strings.Contains(f.Message.EN, `the system "A"`) }) {
		t.Errorf("under another system's name, the audit says %+v", v.Findings)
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
		items, _ := c.storedLists()
		list, err := register.UnpackList(items[0].Value)
		must(t, err)
		items[0].Value = alter(list)
		must(t, c.store.PutItems(t.Context(), "ward", items))
		if v, err := audit.Store(t.Context(), c.store, nil); err != nil || v.OK || v.FirstDiscrepancy.Check != view.CheckLists {
			t.Errorf("%s: %+v, %v", name, v, err)
		}
	}
}

func TestErasureReachesAExternalExternalCase(t *testing.T) {
	c, ctx := keptCity(t), t.Context()
	erase := engine.Command{Event: engine.Erase, Field: engine.Applicant, Values: map[string]string{engine.Reason: "asked"}}
	if _, err := c.as("ward", "hoa").Do(ctx, listedCode, erase); !errors.Is(err, engine.ErrDenied) {
		t.Error("by an officer of another unit:", err)
	}
	if _, hasApplicant := c.storedLists(); !hasApplicant {
		t.Fatal("there is nothing to erase")
	}
	_, err := c.as("ward", "an").Do(ctx, listedCode, erase)
	must(t, err)
	_, err = external.For(c.Within("ward")).Load(ctx, "", listOf(monday, "later.csv", externallist.Case{Applicant: markedListed}))
	must(t, err)
	if _, hasApplicant := c.storedLists(); hasApplicant || c.caseOf("ward", listedCode).External.Applicant != "" {
		t.Error("the applicant is still there")
	}
	if records := c.recorded(register.ListErasureKind); len(records) != 1 || records[0].By != "an" {
		t.Errorf("the register has %+v", records)
	}
	c.checkAudit()
}

// A record of evidence neither moves a virtual clock nor is a change that a case must follow.
func TestEvidenceConcernsNoCase(t *testing.T) {
	c := staffedCity(t)
	opened := c.open("1")
	before, err := c.Now(t.Context())
	must(t, err)
	must(t, core.HostOf(c.Engine).RecordCredential(t.Context(), core.Credential{ID: "1", For: engine.Identity{District: "ward", Officer: "an"}, Until: before.Add(time.Hour)}))
	if claimed := c.do(opened.Case, engine.Claim, "an", time.Time{}); !claimed.Entry.At.Equal(before) || claimed.Entry.Seq != 2 {
		t.Errorf("the next command is entry %d at %s, not %s", claimed.Entry.Seq, claimed.Entry.At, before)
	}
	c.do(opened.Case, "consult", "an", before.Add(time.Minute))
	must(t, c.RunOnce(t.Context()))
	c.checkAudit()
}
