package mail

import (
	"context"
	"net"
	"net/textproto"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/engine/view/outbound"
)

// The test replaces the network with a pipe, so that the minutes pass on a virtual clock.
func TestSenderWaitsTenMinutesForFinalReply(t *testing.T) {
	for delay, wantSent := range map[time.Duration]bool{
		16 * time.Second:             true,
		10*time.Minute - time.Second: true,
		10*time.Minute + time.Second: false,
	} {
		synctest.Test(t, func(t *testing.T) {
			sender, err := NewSender("smtp://localhost", "motcua@ward.example")
			if err != nil {
				t.Fatal(err)
			}
			client, server := net.Pipe()
			sender.dial = func(context.Context, string, string) (net.Conn, error) { return client, nil }
			done := make(chan error)
			go func() {
				done <- sender.SendNotification(t.Context(), outbound.Notification{ID: "1", To: outbound.Recipient{Email: "lan@home.example"}})
			}()

			// The replies to EHLO, MAIL, RCPT and DATA follow the greeting. Their slowness must not shorten the last wait.
			text := textproto.NewConn(server)
			_ = text.PrintfLine("220 ready")
			for _, code := range []int{250, 250, 250, 354} {
				_, _ = text.ReadLine()
				time.Sleep(time.Minute)
				_ = text.PrintfLine("%d ok", code)
			}
			_, _ = text.ReadDotBytes()
			time.Sleep(delay)
			_ = server.SetDeadline(time.Now().Add(time.Second))
			_ = text.PrintfLine("250 queued")
			_ = server.Close()

			if err := <-done; (err == nil) != wantSent {
				t.Errorf("a reply after %v: %v", delay, err)
			}
		})
	}
}
