package admin_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

const day = 24 * time.Hour

// machine is a store and a clock that can be set wrong. It is for a synctest bubble, in which
// elapsed time is that of time.Sleep.
type machine struct {
	t     *testing.T
	store *memory.Store
	began time.Time
	wrong atomic.Int64
	log   strings.Builder
}

// newMachine returns a machine whose clock shows start, and the one case of its store.
func newMachine(t *testing.T, start time.Time) (*machine, string) {
	m := &machine{t: t, began: time.Now()}
	m.wrong.Store(int64(start.Sub(Monday)))
	m.store = memory.New(memory.Config{Now: m.now})
	c := m.start()
	for _, file := range []string{Inspectorate, Police, StaffedWard} {
		c.Load(file)
	}
	time.Sleep(time.Second)
	o := PermitOpening("")
	o.At = time.Time{}
	opened, err := c.OpenCase(t.Context(), o)
	Must(t, err)
	return m, opened.Case
}

func (m *machine) now() time.Time {
	return Monday.Add(time.Since(m.began) + time.Duration(m.wrong.Load()))
}

func (m *machine) jump(by time.Duration) { m.wrong.Add(int64(by)) }

// start opens a new engine, as a new process does.
func (m *machine) start() *City {
	return OpenCity(m.t, engine.Config{
		Store: m.store, SystemClock: m.now, Procedures: ProcedureFile, Calendars: procedures.Calendar, Poll: time.Minute,
		Log:      slog.New(slog.NewTextHandler(&m.log, nil)),
		Language: "vi",
	})
}

// run starts an engine that does its background work until stop is called.
func (m *machine) run() (c *City, stop func()) {
	c = m.start()
	ctx, cancel := context.WithCancel(m.t.Context())
	go c.Run(ctx)
	synctest.Wait()
	return c, func() { cancel(); synctest.Wait() }
}

func isUntrusted(c *City) bool {
	c.T.Helper()
	untrusted, err := admin.UntrustedClock(c.T.Context(), c.Engine)
	Must(c.T, err)
	return untrusted != nil
}

func claim(c *City, id string) error {
	_, err := c.Do(c.T.Context(), id, engine.Command{Event: engine.Claim, Actor: "an"})
	return err
}

func TestClockJumpEndsNoCaseAndMakesNobodyLate(t *testing.T) {
	for _, by := range []time.Duration{365 * day, 2 * day, 6 * time.Minute, -time.Hour, -365 * day} {
		synctest.Test(t, func(t *testing.T) {
			m, id := newMachine(t, Monday)
			c, stop := m.run()
			m.jump(by)
			time.Sleep(3 * time.Minute)
			err := claim(c, id)
			if !errors.Is(err, errs.ErrUnavailable) ||
				!strings.Contains(err.Error(), "clock shows") || !strings.Contains(err.Error(), "ConfirmClock") {
				t.Errorf("%v: a command: %v", by, err)
			}
			list, err := c.Cases(t.Context(), view.Query{})
			if err != nil || list.AsOf.UntrustedClock == nil || list.AsOf.At.Sub(Monday).Round(time.Minute) != 3*time.Minute || list.Cases[0].AnyOverdue {
				t.Errorf("%v: a query: %+v, %v", by, list, err)
			}
			if seq := c.Row("ward", id).Seq; seq != 1 || !isUntrusted(m.start()) {
				t.Errorf("%v: entry %d is written, or another process trusts the clock", by, seq)
			}
			m.jump(-by)
			time.Sleep(2 * time.Minute)
			Must(t, claim(c, id))
			stop()
			if log := m.log.String(); strings.Count(log, "clock has jumped") != 1 || strings.Count(log, "\n") != 2 || isUntrusted(m.start()) {
				t.Errorf("%v: it still holds, or the log is:\n%s", by, log)
			}
		})
	}
}

func TestClockIsUntrustedAtStartAfterLongGapOrBackwardJump(t *testing.T) {
	beforeTet := time.Date(2026, time.February, 6, 3, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		start       time.Time
		gap         time.Duration
		isUntrusted bool
	}{
		"a weekend":           {Monday, 3 * day, false},
		"ten working days":    {Monday, 14 * day, false},
		"eleven working days": {Monday, 15 * day, true},
		"ten, around Tết":     {beforeTet, 21 * day, false},
		"beyond the calendar": {Monday, 200 * 365 * day, true},
		"four minutes behind": {Monday, -4 * time.Minute, false},
		"six minutes behind":  {Monday, -6 * time.Minute, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			m, _ := newMachine(t, c.start)
			m.jump(c.gap)
			city := m.start()
			if isUntrusted(city) != c.isUntrusted {
				t.Errorf("%s: holds: %v", name, !c.isUntrusted)
			}
			m.jump(-c.gap)
			if time.Sleep(2 * time.Second); c.isUntrusted && isUntrusted(city) {
				t.Errorf("%s: it holds although the clock was put right", name)
			}
		})
	}
}

func TestClockStaysTrustedAfterLongIdleUptimeWithSmallCorrections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &machine{t: t, began: time.Now()}
		m.store = memory.New(memory.Config{Now: m.now})
		m.start().Load(Inspectorate)
		_, stop := m.run()
		for range 4 { // small corrections of the clock add up to nothing
			time.Sleep(4 * day)
			m.jump(4 * time.Minute)
		}
		time.Sleep(2 * time.Minute)
		if stop(); isUntrusted(m.start()) || m.log.Len() > 0 {
			t.Errorf("the clock is untrusted:\n%s", &m.log)
		}
	})
}

func TestConfirmingClockAfterLongDowntimeLeavesCasesThatExpiredMeanwhileOverdue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, id := newMachine(t, Monday)
		time.Sleep(30 * day)
		server, stop := m.run()
		defer stop()
		c, backups := m.start(), 0
		backUp := func(context.Context) error { backups++; return nil }
		if _, err := admin.For(c.AsOfficer("ward", "gam")).ConfirmClock(t.Context(), m.now(), backUp); !errors.Is(err, errs.ErrDenied) {
			t.Errorf("the administrator of one ward: %v", err)
		}
		if _, err := admin.For(c.Client).ConfirmClock(t.Context(), m.now().Add(-day), backUp); !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("another day: %v", err)
		}
		full := errors.New("the disk is full")
		if _, err := admin.For(c.Client).ConfirmClock(t.Context(), m.now(), func(context.Context) error { return full }); err != full || !isUntrusted(server) {
			t.Errorf("without a backup: %v", err)
		}
		_, err := admin.For(c.Client).ConfirmClock(t.Context(), m.now().Truncate(time.Minute), backUp)
		Must(t, err)
		time.Sleep(2 * time.Minute)
		if v := server.CaseOf("ward", id); isUntrusted(server) || backups != 1 || !v.AnyOverdue || server.Row("ward", id).Seq != v.Seq {
			t.Errorf("%d backups; %+v", backups, v.Case)
		}
		history, err := admin.For(c.Client).DistrictHistory(t.Context())
		Must(t, err)
		if last := history.Changes[len(history.Changes)-1]; !strings.HasPrefix(last.Message, "the server's clock jumped from 02/03/2026") || last.By == "" {
			t.Errorf("the register ends with %+v", last)
		}
		if audit, err := audit.Replay(t.Context(), m.store, audit.Options{}); err != nil || !audit.OK {
			t.Errorf("audit.Replay finds %v, %v; want no discrepancy", audit.FirstDiscrepancy, err)
		}
		if _, err := admin.For(c.Client).ConfirmClock(t.Context(), m.now(), backUp); !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("once more: %v", err)
		}
	})
}

func TestFutureDatedJournalEntriesFailAuditAndMakeConfirmClockAdviseRestore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, _ := newMachine(t, Monday.AddDate(0, 6, 0))
		m.wrong.Store(0)
		_, err := admin.For(m.start().Client).ConfirmClock(t.Context(), m.now(), nil)
		if !errors.Is(err, errs.ErrInvalid) || !strings.Contains(err.Error(), "restore") {
			t.Errorf("confirming: %v", err)
		}
		if audit, err := audit.Replay(t.Context(), m.store, audit.Options{}); err != nil || audit.OK ||
			!strings.Contains(audit.FirstDiscrepancy.English, "in the future") {
			t.Errorf("audit.Replay = %+v, %v; want a discrepancy that says “in the future”", audit, err)
		}
	})
}

func TestConfirmClockSucceedsAfterDistrictMovedToAnotherDatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, _ := newMachine(t, Monday)
		leave := backup.Options{District: "police", Leave: true}
		_, err := backup.Write(t.Context(), m.start().Engine, memory.New(memory.Config{Now: m.now}), leave)
		Must(t, err)

		time.Sleep(30 * day)
		_, err = admin.For(m.start().Client).ConfirmClock(t.Context(), m.now(), nil)
		if err != nil || isUntrusted(m.start()) {
			t.Errorf("the clock is not confirmed: %v", err)
		}
	})
}
