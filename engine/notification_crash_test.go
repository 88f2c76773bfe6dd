package engine_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/mail"
	"github.com/motcua/motcua/adapters/mail/mailtest"
	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/testcity"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/view"
)

// crashSMTP names the server to which a process that is killed sends its notifications.
const crashSMTP = "MOTCUA_CRASH_SMTP"

// crashClock says how long after Monday the clock of that process starts.
const crashClock = "MOTCUA_CRASH_CLOCK"

// announcedMail prints a line just before each attempt.
type announcedMail struct{ notification.Sender }

func (m announcedMail) SendNotification(ctx context.Context, n view.Notification) error {
	fmt.Println()
	return m.Sender.SendNotification(ctx, n)
}

// notificationNode is a process that sends notifications until it is killed.
func notificationNode(db string) error {
	ctx := context.Background()
	s, err := crashStores[os.Getenv(crashStore)].open(ctx, db, false)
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
	// The clock must run. A round that finds the claim held by another round is repeated only after a lease.
	began := time.Now()
	e, err := engine.Open(ctx, engine.Config{
		Store: s, Poll: 20 * time.Millisecond, Lease: 200 * time.Millisecond, Plugins: []engine.Plugin{notification.New(notification.Config{Mail: announcedMail{sender}})},
		Now: func() time.Time { return Monday.Add(start + time.Since(began)) }, Skew: -1,
	})
	if err != nil {
		return err
	}
	return e.Run(ctx)
}

// Results become ready while no node runs. Then the mail server is down, and nodes are killed as they send.
// Every applicant is told, and a repeat has the same Message-ID.
func TestNotificationsSurviveKill9(t *testing.T) {
	if testing.Short() {
		t.Skip("SKIPPED: -short kills no processes")
	}
	const applicants = 20
	for _, kind := range []string{"sqlite", "postgres"} {
		t.Run(kind, func(t *testing.T) {
			ctx, db, server, now := t.Context(), crashStores[kind].fresh(t), mailtest.Start(t), Monday
			s, err := crashStores[kind].open(ctx, db, true)
			Must(t, err)
			defer s.Close()
			sender, err := mail.NewSender(server.URL, "motcua@ward.example")
			Must(t, err)
			config := engine.Config{Store: s, Now: func() time.Time { return now }, Skew: -1, Lease: 200 * time.Millisecond, Plugins: []engine.Plugin{notification.New(notification.Config{Mail: sender})}}
			c := CityWith(t, config, ProcedureTexts["permit"])
			now = now.Add(time.Minute)
			for i := range applicants {
				id := c.OpenWithContact(fmt.Sprintf("a%d@home.example", i))
				c.Act(id, "pass", "an")
				c.Act(id, "sign", "chi")
			}
			const kills = 3
			server.Stop()
			for i := range kills {
				cmd := exec.CommandContext(ctx, os.Args[0])
				start := fmt.Sprint(crashClock, "=", 60+i, "m") // after the pause that the process before has left
				cmd.Env, cmd.Stderr = append(os.Environ(), crashStore+"="+kind, crashDB+"="+db, crashSMTP+"="+server.URL, start), os.Stderr
				out, err := cmd.StdoutPipe()
				Must(t, errors.Join(err, cmd.Start()))
				_, err = io.ReadFull(out, make([]byte, 1+min(i, 1)*rand.IntN(5))) // a server that is down gets one attempt
				time.Sleep(rand.N(3 * time.Millisecond))
				_, _ = cmd.Process.Kill(), cmd.Wait()
				if Must(t, err); i == 0 {
					server.Resume()
				}
			}
			before := len(server.Messages())
			now = Monday.Add(2 * time.Hour)
			Must(t, c.RunOnce(ctx))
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
			for range 200 { // until the claim on the rounds has been taken more often than the log is long
				now = now.Add(6 * time.Minute)
				Must(t, c.RunOnce(ctx))
			}
			c.CheckAudit()
			t.Logf("%d messages before the last kill, %d in all", before, len(server.Messages()))
		})
	}
}
