package backup_test

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

func TestRestoreHoldsBackEarlierConfidentialCasesUntilTheApproval(t *testing.T) {
	const ward = "phuong-hoan-kiem"
	ctx := t.Context()
	open := func(t *testing.T, s store.Store) *City {
		c := OpenCity(t, engine.Config{Store: s, Procedures: procedures.Load, Calendars: procedures.Calendar})
		c.Client = c.InDistrict(ward)
		return c
	}
	denounce := func(c *City) string {
		opening := engine.Opening{Procedure: "denunciation", Command: engine.Command{Input: map[string]any{
			"denouncer": "Âu Thị Một", "accused": "A clerk", "several_places": false, "denunciation": engine.OnPaper,
		}}}
		opened, err := c.AsOfficer(ward, "hoa").OpenCase(ctx, opening)
		Must(c.T, err)
		return opened.Number
	}

	for name, newStore := range map[string]func(*testing.T) store.Store{
		"sqlite": func(t *testing.T) store.Store {
			s, err := sqlite.Open(ctx, sqlite.Config{Path: filepath.Join(t.TempDir(), "db"), Mode: sqlite.Create, Virtual: true})
			Must(t, err)
			return s
		},
		"postgres": func(t *testing.T) store.Store {
			s, err := postgres.Open(ctx, postgres.Config{URL: pgtest.Start(t), Mode: postgres.Create, Virtual: true})
			Must(t, err)
			return s
		},
	} {
		t.Run(name, func(t *testing.T) {
			db := newStore(t)
			defer db.Close()
			live := open(t, memory.New(memory.Config{Virtual: true}))
			file, err := procedures.District(ward)
			Must(t, err)
			Must(t, live.Advance(ctx, Monday))
			Must(t, ErrOf(admin.For(live.Engine.Operator()).LoadDistricts(ctx, []source.File{{Name: "ward.yaml", Text: file}}, admin.LoadOptions{})))
			earlier := denounce(live)
			receipt, err := live.ReceiptCode(ctx, earlier)
			Must(t, err)

			night, _ := scanned{City: live}.backUp(nil)
			c := open(t, db)
			_, _, err = backup.Restore(ctx, c.Engine, night, backup.Options{})
			Must(t, err)
			later := denounce(c)

			hoa := c.AsOfficer(ward, "hoa").Remote()
			if _, err := hoa.Case(ctx, earlier); !errors.Is(err, errs.ErrNotFound) {
				t.Errorf("reading the earlier case returns %v", err)
			}
			note := engine.Command{Event: "note", Input: map[string]any{"reason": "Seen"}}
			if _, err := hoa.Do(ctx, earlier, note); !errors.Is(err, errs.ErrNotFound) {
				t.Errorf("a command on the earlier case returns %v", err)
			}
			listed, err := hoa.Cases(ctx, view.Query{})
			if err != nil || len(listed.Cases) != 1 || listed.Cases[0].Number != later {
				t.Errorf("the list is %+v, %v; want only %s", listed.Cases, err, later)
			}
			Must(t, ErrOf(hoa.Do(ctx, later, note)))

			_, right := applicant.WithReceipt(ctx, c.Engine, earlier, receipt.Code)
			_, unknown := applicant.WithReceipt(ctx, c.Engine, earlier+"9", "BCDFGHJK")
			if right == nil || right.Error() != unknown.Error() || !strings.Contains(right.Error(), view.HeldBackNotice().EN) {
				t.Errorf("the receipt gets %q, and an unknown number %q", right, unknown)
			}

			exclusion := engine.Command{Event: "exclude_officer", Input: map[string]any{"officer": "kien", "reason": "About him"}}
			Must(t, ErrOf(c.As(view.Identity{District: ward, Officer: "kien"}).Case(ctx, earlier)))
			Must(t, ErrOf(c.As(view.Identity{District: ward, Officer: "hoa", Channel: auth.CommandLine}).Do(ctx, earlier, exclusion)))

			c.Approve()
			Must(t, ErrOf(hoa.Do(ctx, earlier, note)))
			Must(t, ErrOf(applicant.WithReceipt(ctx, c.Engine, earlier, receipt.Code)))
			if _, err := c.AsOfficer(ward, "kien").Case(ctx, earlier); !errors.Is(err, errs.ErrNotFound) {
				t.Errorf("the excluded officer gets %v", err)
			}
		})
	}
}
