package mail_test

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/textproto"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/motcua/motcua/adapters/mail"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view/outbound"
)

// scriptedServer runs an SMTP server, and returns its address. It replies to a line with the result of script, or with
// a success if that is "". The end of a message is the line ".". The connection uses TLS if config is not nil.
func scriptedServer(t *testing.T, config *tls.Config, script func(line string) string) string {
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	if config != nil {
		listener = tls.NewListener(listener, config)
	}

	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go converse(conn, script)
		}
	}()
	return listener.Addr().String()
}

func converse(conn net.Conn, script func(line string) string) {
	defer conn.Close()
	text := textproto.NewConn(conn)
	for reply := "220 ready"; text.PrintfLine("%s", reply) == nil && !strings.Contains(reply, "goodbye"); {
		line, err := text.ReadLine()
		if err != nil {
			return
		}
		if line == "DATA" {
			_ = text.PrintfLine("354 go on")
			_, _ = text.ReadDotBytes()
			line = "."
		}
		if reply = script(line); reply == "" {
			reply = "250 ok"
		}
	}
}

func senderFor(t *testing.T, server string) *mail.Sender {
	sender, err := mail.NewSender(server, "motcua@ward.example")
	if err != nil {
		t.Fatal(err)
	}
	return sender
}

// outcome sends a message, and says what the engine will do about the result.
func outcome(ctx context.Context, sender *mail.Sender, to string) string {
	err := sender.SendNotification(ctx, outbound.Notification{ID: "1", To: outbound.Recipient{Email: to}, Text: "text"})
	rejected, isRejected := errors.AsType[*errs.RejectedError](err)
	_, isUnreachable := errors.AsType[*errs.UnreachableError](err)
	switch {
	case err == nil:
		return "sent"
	case strings.Contains(err.Error(), to):
		return "the address leaks: " + err.Error()
	case isUnreachable:
		return "pause all mail"
	case !isRejected:
		return "retry the message"
	case rejected.IsAddress:
		return "drop the address"
	}
	return "drop the message"
}

func TestRefusalConcernsOneAddressUnlessServerRefusesEverybody(t *testing.T) {
	const to = "lan@home.example"
	for reply, want := range map[string]string{
		"550 5.1.1 <" + to + ">: User unknown in relay recipient table": "drop the address",

		"553 sorry, that domain isn't in my list of allowed rcpthosts (#5.7.1)": "retry the message",

		"550 5.1.1 No such user, goodbye":                     "drop the address", // and the server hangs up
		"550 5.2.1 Mailbox disabled":                          "drop the address",
		"550 5.4.1 Recipient address rejected: Access denied": "drop the address",
		"554 5.7.1 " + to + " is blocked":                     "retry the message",
		"550 Unrouteable address":                             "retry the message",
		"552 5.2.2 Mailbox full":                              "drop the message",
		"450 4.2.0 Greylisted":                                "retry the message",
		"451 4.4.3 Domain lookup failed":                      "retry the message",
		"554 5.7.1 Relay access denied":                       "retry the message",
		"530 5.7.0 Authentication required":                   "retry the message",
		"421 4.3.2 Shutting down":                             "pause all mail",
	} {
		for refused, want := range map[string]string{"RCPT TO:<" + to: want, "RCPT TO:": "pause all mail", "MAIL FROM:": "pause all mail"} {
			server := scriptedServer(t, nil, func(line string) string {
				if line == "." {
					t.Error("a message was sent")
				}
				if strings.HasPrefix(line, refused) {
					return reply
				}
				return ""
			})
			if got := outcome(t.Context(), senderFor(t, "smtp://"+server), to); got != want {
				t.Errorf("%q after %q: %s, want %s", reply, refused, got, want)
			}
		}
	}
}

func TestRefusalAfterTheMessageDropsItOnlyForAnUnknownRecipient(t *testing.T) {
	for reply, want := range map[string]string{
		"550 5.1.1 User unknown": "drop the address",
		"550 5.7.60 Client does not have permissions to send as this sender": "retry the message",
		"550 5.1.8 Bad outbound sender":                                      "retry the message",
		"554 5.2.2 The sender's mailbox is full":                             "retry the message",
		"554 Transaction failed":                                             "retry the message",
	} {
		server := scriptedServer(t, nil, func(line string) string { return map[string]string{".": reply}[line] })
		if got := outcome(t.Context(), senderFor(t, "smtp://"+server), "lan@home.example"); got != want {
			t.Errorf("%q: %s, want %s", reply, got, want)
		}
	}
}

func TestSMTPUTF8IsAskedForOnlyIfAnAddressNeedsIt(t *testing.T) {
	for _, c := range []struct {
		to, replyTo string
		want        bool
	}{
		{"lan@home.example", "desk@ward.example", false},
		{"Nguyễn Lan <lan@home.example>", "", false},
		{"nguyễn@home.example", "", true},
		{"lan@home.example", "quầy@ward.example", true},
	} {
		var isAsked atomic.Bool
		sender := senderFor(t, "smtp://"+scriptedServer(t, nil, func(line string) string {
			if strings.HasPrefix(line, "MAIL") {
				isAsked.Store(strings.Contains(line, "SMTPUTF8"))
			}
			if strings.HasPrefix(line, "EHLO") {
				return "250-ready\r\n250 SMTPUTF8"
			}
			return ""
		}))
		err := sender.SendNotification(t.Context(), outbound.Notification{
			ID: "1", To: outbound.Recipient{Email: c.to}, ReplyTo: c.replyTo,
			Sender: "Phường Hòa Bình", Subject: "Hồ sơ", Text: "Đã nhận",
		})
		if err != nil || isAsked.Load() != c.want {
			t.Errorf("%+v: asked for SMTPUTF8: %t, error: %v", c, isAsked.Load(), err)
		}
	}
}

func TestEarlierDeliveryShowsThatServerAcceptsOthersOnlyWhileItStillDoes(t *testing.T) {
	var isBroken atomic.Bool
	sender := senderFor(t, "smtp://"+scriptedServer(t, nil, func(line string) string {
		if strings.HasPrefix(line, "RCPT") && (isBroken.Load() || !strings.Contains(line, "<kim@")) {
			return "550 5.4.1 Access denied" // also for the sender
		}
		return ""
	}))
	expect := func(to, want string) {
		t.Helper()
		if got := outcome(t.Context(), sender, to); got != want {
			t.Errorf("%s: %s, want %s", to, got, want)
		}
	}

	expect("kim@ward.example", "sent")
	expect("lan@home.example", "drop the address")
	isBroken.Store(true)
	expect("lan@home.example", "pause all mail")
}

func TestPostmasterCountsAsOtherRecipientOnlyAfterNoSuchMailbox(t *testing.T) {
	for reply, want := range map[string]string{
		"550 5.1.1 User unknown":   "drop the address",
		"550 Sender verify failed": "pause all mail",
		"554 5.7.1 Client blocked": "pause all mail",
	} {
		server := scriptedServer(t, nil, func(line string) string {
			if strings.HasPrefix(line, "RCPT") && !strings.Contains(line, "<postmaster@ward.example>") {
				return reply
			}
			return ""
		})
		if got := outcome(t.Context(), senderFor(t, "smtp://"+server), "lan@home.example"); got != want {
			t.Errorf("%q for all but the postmaster: %s, want %s", reply, got, want)
		}
	}
}

func TestCancellingInterruptsWaitForServer(t *testing.T) {
	for _, silentAt := range []string{"EHLO", "RCPT", "."} {
		ctx, cancel := context.WithCancel(t.Context())
		server := scriptedServer(t, nil, func(line string) string {
			if strings.HasPrefix(line, silentAt) {
				cancel()
				<-t.Context().Done()
			}
			return ""
		})
		if got := outcome(ctx, senderFor(t, "smtp://"+server), "lan@home.example"); got != "pause all mail" {
			t.Errorf("silent at %s: %s", silentAt, got)
		}
	}
}
