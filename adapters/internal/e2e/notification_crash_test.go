package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"testing/fstest"
	"time"

	"github.com/motcua/motcua/adapters/internal/mailtest"
	"github.com/motcua/motcua/adapters/mail"
	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/outbound"
	"github.com/motcua/motcua/procedures"
)

// The environment variables that configure the child process, which the test kills.
const (
	crashDB    = "MOTCUA_CRASH_DB"
	crashStore = "MOTCUA_CRASH_STORE" // "sqlite" or "postgres"
	crashSMTP  = "MOTCUA_CRASH_SMTP"
	crashClock = "MOTCUA_CRASH_CLOCK" // how long after crashMorning its clock starts
)

// crashMorning is 9:00 on a Monday in Viet Nam, so the next two hours are office hours.
var crashMorning = time.Date(2026, time.March, 2, 2, 0, 0, 0, time.UTC)

// permitFiles describe a ward in which An receives a permit and Chi signs it.
var permitFiles = fstest.MapFS{
	"permit.yaml": {Data: []byte(`
language: 1
procedure: permit
version: 1
title: Giấy phép | Permit
legal: {basis: [Luật]}
roles: {desk: Một cửa | Desk, boss: Lãnh đạo | Boss}
timers:
  legal: {title: Thời hạn | Limit, basis: [Luật], within: 5 working days, stops: [collect]}
open: {title: Nộp | Submit, by: desk, issues: receipt, to: sign}
states:
  sign:
    owner: boss
    duty: Ký | Sign
    within: 1 working day
    transitions: {sign: {title: Ký | Sign, to: collect}}
  collect:
    owner: desk
    duty: Trả kết quả | Hand over
    waits_for: applicant
    within: 5 days
    transitions: {hand_over: {title: Trả | Hand over, issues: result, to: done}}
  done: {title: Xong | Done, outcome: done}
`)},
	"ward.yaml": {Data: []byte(`
language: 1
district: ward
calendar: vietnam
units:
  desk: {title: Một cửa | Desk, head: an, officers: {an: [desk]}}
  office: {title: Văn phòng | Office, head: chi, officers: {chi: [boss]}}
roles: {desk: [desk], boss: [office]}
procedures: {permit: {version: 1}}
`)},
}

// openCrashStore opens a database of either kind, and creates its tables if it has none.
func openCrashStore(ctx context.Context, kind, db string) (store.Store, error) {
	if kind == "sqlite" {
		return sqlite.Open(ctx, sqlite.Config{Path: db, Mode: sqlite.Create})
	}
	return postgres.Open(ctx, postgres.Config{URL: db, Mode: postgres.Create, Conns: 8})
}

// announcedMail prints a line just before each attempt.
type announcedMail struct{ notification.Sender }

func (m announcedMail) SendNotification(ctx context.Context, n outbound.Notification) error {
	fmt.Println()
	return m.Sender.SendNotification(ctx, n)
}

// notificationNode is a process that sends notifications until it is killed.
func notificationNode(db string) error {
	ctx := context.Background()
	s, err := openCrashStore(ctx, os.Getenv(crashStore), db)
	if err != nil {
		return err
	}
	sender, err := mail.NewSender(os.Getenv(crashSMTP), "motcua@ward.example")
	if err != nil {
		return err
	}
	start, err := time.ParseDuration(os.Getenv(crashClock))
	if err != nil {
		return err
	}

	// The clock must advance. If another round of sending holds the lease, this node tries again only after that lease
	// has expired.
	began := time.Now()
	e, err := engine.Open(ctx, engine.Config{
		Store: s, Poll: 20 * time.Millisecond, Lease: 200 * time.Millisecond,
		Plugins:     []engine.Plugin{notification.New(notification.Config{Mail: announcedMail{sender}})},
		SystemClock: func() time.Time { return crashMorning.Add(start + time.Since(began)) }, Skew: -1,
		Builtins: engine.AllBuiltins(),
		Language: "vi",
	})
	if err != nil {
		return err
	}
	return e.Run(ctx)
}

// Results become ready while no node is running. Then the mail server goes down, and nodes are killed while they send.
// Every applicant must be notified, and a duplicate message must have the same Message-ID.
func TestNotificationsSurviveKill9(t *testing.T) {
	testenv.NeedFull(t)
	t.Run("sqlite", func(t *testing.T) { killNotifyingNodes(t, "sqlite", filepath.Join(t.TempDir(), "crash.db")) })
	t.Run("postgres", func(t *testing.T) { killNotifyingNodes(t, "postgres", pgtest.Start(t)) })
}

func killNotifyingNodes(t *testing.T, kind, db string) {
	const applicants, kills = 20, 3
	ctx := t.Context()
	server := mailtest.Start(t)
	sender, err := mail.NewSender(server.URL, "motcua@ward.example")
	must(t, err)
	s, err := openCrashStore(ctx, kind, db)
	must(t, err)
	defer s.Close()

	// This engine is not killed, and must keep its lease on a busy machine too. It waits for a whole lease only once.
	now := crashMorning
	e, err := engine.Open(ctx, engine.Config{
		Store: s, Files: permitFiles, Calendars: procedures.Calendar, Lease: 3 * time.Second,
		Plugins:     []engine.Plugin{notification.New(notification.Config{Mail: sender})},
		SystemClock: func() time.Time { return now }, Skew: -1,
		Builtins: engine.AllBuiltins(),
		Language: "vi",
	})
	must(t, err)

	now = now.Add(time.Minute)
	an := e.As(view.Identity{District: "ward", Officer: "an"})
	chi := e.As(view.Identity{District: "ward", Officer: "chi"})
	for i := range applicants {
		contact := engine.Command{Input: map[string]any{"phone": fmt.Sprintf("a%d@home.example", i)}}
		opened, err := an.OpenCase(ctx, engine.Opening{Procedure: "permit", Applicant: "Trần Thị B", Command: contact})
		must(t, err)
		_, err = chi.Do(ctx, opened.Case, engine.Command{Event: "sign"})
		must(t, err)
	}

	server.Stop()
	for i := range kills {
		start := fmt.Sprint(crashClock, "=", 60+i, "m") // later than the retry delay that the previous process set
		cmd := exec.CommandContext(ctx, os.Args[0])
		cmd.Env = append(os.Environ(), crashStore+"="+kind, crashDB+"="+db, crashSMTP+"="+server.URL, start)
		cmd.Stderr = os.Stderr
		out, err := cmd.StdoutPipe()
		must(t, errors.Join(err, cmd.Start()))

		attempts := make([]byte, 1+min(i, 1)*rand.IntN(5)) // a server that is down gets one attempt
		testenv.WaitFor(t, "the node's attempts to send mail", func() { _, err = io.ReadFull(out, attempts) })
		time.Sleep(rand.N(3 * time.Millisecond))
		_, _ = cmd.Process.Kill(), cmd.Wait()
		must(t, err)
		if i == 0 {
			server.Resume()
		}
	}

	before := len(server.Messages())
	now = crashMorning.Add(2 * time.Hour)
	must(t, e.RunOnce(ctx))
	ids := map[string]string{}
	for _, m := range server.Messages() {
		if first, ok := ids[m.To]; ok && first != m.ID {
			t.Errorf("%s got %s and %s", m.To, first, m.ID)
		}
		ids[m.To] = m.ID
	}
	if all := len(server.Messages()); len(ids) != applicants || all > applicants+kills {
		t.Errorf("%d applicants got %d messages", len(ids), all)
	}

	for range 200 { // until the senders' lease has been taken more often than the log has entries
		now = now.Add(6 * time.Minute)
		must(t, e.RunOnce(ctx))
	}
	verdict, err := audit.Replay(ctx, s, audit.Options{})
	must(t, err)
	if !verdict.OK {
		t.Fatalf("audit: %+v", *verdict.FirstDiscrepancy)
	}
	t.Logf("%d messages before the last kill, %d in all", before, len(server.Messages()))
}
