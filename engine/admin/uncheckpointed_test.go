package admin_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
)

func exportedFile(c *City) string { return editedFile(c, func(*organisation.File) {}) }

// wantDiscrepancy checks that the audit fails with a message that contains a text.
func wantDiscrepancy(c *City, text string) {
	c.T.Helper()
	verdict, err := audit.Replay(c.T.Context(), c.Store, audit.Options{})
	Must(c.T, err)
	if verdict.OK || !strings.Contains(verdict.FirstDiscrepancy.English, text) {
		c.T.Errorf("the audit finds %+v, want %q", verdict.FirstDiscrepancy, text)
	}
}

// scheduleItem schedules a file for 4 March, and returns the item that holds it.
func scheduleItem(c *City, file string) store.Item {
	c.T.Helper()
	Must(c.T, ErrOf(c.TryLoad(file, admin.LoadOptions{On: inMarch(4)})))
	items, err := kv.Plan.Items(c.T.Context(), c.Store, "")
	Must(c.T, err)
	return items[0]
}

// alterPlan changes a scheduled file directly in the store, bypassing the engine.
func alterPlan(c *City, item store.Item, change func(*districtconfig.Plan)) {
	c.T.Helper()
	var p districtconfig.Plan
	Must(c.T, json.Unmarshal(item.Value, &p))
	change(&p)
	Must(c.T, kv.Plan.Put(c.T.Context(), c.Store, item.District, item.Name, p))
}

func TestForgedScheduledFileIsNotAppliedAndFailsAudit(t *testing.T) {
	otherDay := func(p *districtconfig.Plan) {
		p.File = bytes.ReplaceAll(p.File, []byte("2026-03-20"), []byte("2026-03-06"))
	}
	for name, forge := range map[string]func(*City, store.Item){
		"another closure": func(c *City, item store.Item) { alterPlan(c, item, otherDay) },
		"another author":  func(c *City, item store.Item) { alterPlan(c, item, func(p *districtconfig.Plan) { p.By = "an" }) },
		"deleted":         func(c *City, item store.Item) { Must(c.T, kv.Plan.Delete(c.T.Context(), c.Store, "ward", item.Name)) },
		"planted": func(c *City, item store.Item) {
			Must(c.T, ErrOf(admin.For(c.Client).CancelPlan(c.T.Context(), item.Name)))
			item.Name += "0"
			alterPlan(c, item, otherDay)
		},
		"altered before an erasure": func(c *City, item store.Item) {
			alterPlan(c, item, otherDay)
			Must(c.T, admin.For(c.Client).EraseOfficer(c.T.Context(), "binh"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := VirtualCity(t)
			c.Load(Replaced(Ward, "binh: [desk]", "binh: {name: Bình, roles: [desk]}"))
			c.Open("1")
			item := scheduleItem(c, editedFile(c, closing(20)))
			c.CheckAudit()
			forge(c, item)
			Must(t, c.Engine.Advance(t.Context(), Monday.AddDate(0, 0, 3)))
			file := exportedFile(c)
			if strings.Contains(file, "Storm") {
				t.Errorf("the plan was recorded:\n%s", file)
			}
			wantDiscrepancy(c, "the change scheduled for 04/03/2026")

			warnings, err := json.Marshal(c.Load(file).Warnings)
			Must(t, err)
			if !bytes.Contains(warnings, []byte("2026-03-04")) {
				t.Errorf("the next load warns of %s", warnings)
			}
			c.CheckAudit()
		})
	}
}

func TestCancelledScheduledDistrictFileIsNotAppliedIfWrittenBackToDatabase(t *testing.T) {
	c := VirtualCity(t)
	c.Open("1")
	item := scheduleItem(c, editedFile(c, closing(20)))
	Must(t, ErrOf(admin.For(c.Client).CancelPlan(t.Context(), item.Name)))
	Must(t, kv.Write(t.Context(), c.Store, "ward", item))
	Must(t, c.Engine.Advance(t.Context(), Monday.AddDate(0, 0, 3)))
	if file := exportedFile(c); strings.Contains(file, "Storm") {
		t.Errorf("the plan was recorded:\n%s", file)
	}
}

func TestTamperedScheduledMergerIsNotAppliedAndFailsAudit(t *testing.T) {
	c := VirtualCity(t)
	c.Open("1")
	item := scheduleItem(c, Replaced(Ward, "district: ward", "district: town\ncontinues: [ward]"))
	c.CheckAudit()
	alterPlan(c, item, func(p *districtconfig.Plan) { p.File = append(p.File, "\ncode: H29.99\n"...) })
	Must(t, c.Engine.Advance(t.Context(), Monday.AddDate(0, 0, 3)))
	if created, err := c.Store.Districts(t.Context(), "town"); err != nil || len(created) > 0 {
		t.Errorf("the merger was recorded: %v, %v", created, err)
	}
	wantDiscrepancy(c, "the change scheduled for 04/03/2026")
}

func TestScheduledMergerFileForgedInDatabaseCreatesNoDistrictButProperlyReplacedOneDoes(t *testing.T) {
	merger := Replaced(Ward, "district: ward", "district: town\ncontinues: [ward]")
	alone := Replaced(Ward, "district: ward", "district: town")
	for _, how := range []string{"forged", "replaced", "cancelled and replaced"} {
		t.Run(how, func(t *testing.T) {
			c := VirtualCity(t)
			c.Open("1")
			item := scheduleItem(c, merger)
			switch how {
			case "forged":
				alterPlan(c, item, func(p *districtconfig.Plan) { *p = districtconfig.Plan{At: p.At, Name: p.Name, File: []byte(alone)} })
			case "replaced":
				scheduleItem(c, alone)
			default:
				registry := apicall.Unwrap(c.Engine).Districts
				plans, err := registry.Plans(t.Context(), "town")
				Must(t, err)
				Must(t, registry.DropPlan(t.Context(), &plans[0], configlog.CommandLine))
				scheduleItem(c, alone)
			}
			Must(t, c.Engine.Advance(t.Context(), Monday.AddDate(0, 0, 3)))
			created, err := c.Store.Districts(t.Context(), "town")
			Must(t, err)
			isHonest := how != "forged"
			if exists := len(created) > 0; exists != isHonest {
				t.Errorf("the district exists: %t, want %t", exists, isHonest)
			}
			if isHonest {
				c.CheckAudit()
				return
			}
			wantDiscrepancy(c, "the change scheduled for 04/03/2026")
		})
	}
}

func TestDistrictFileExportFailsOnTamperedOfficerLoginUntilReloaded(t *testing.T) {
	c := VirtualCity(t)
	honest := Replaced(Ward, "binh: [desk]", "binh: {name: Bình, login: binh@ward, roles: [desk]}")
	c.Load(honest)
	value, err := kv.Name.Bytes(t.Context(), c.Store, "ward", "binh")
	Must(t, err)
	Must(t, kv.Name.PutBytes(t.Context(), c.Store, "ward", "binh", bytes.ReplaceAll(value, []byte("binh@ward"), []byte("thief@ward"))))
	if _, err := admin.For(c.Client).DistrictFile(t.Context()); !errors.Is(err, errs.ErrConflict) {
		t.Errorf("the export gives %v", err)
	}
	c.Load(honest)
	if file := exportedFile(c); !strings.Contains(file, "binh@ward") {
		t.Errorf("the load has not repaired the login:\n%s", file)
	}
}
