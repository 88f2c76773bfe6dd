package mail_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/internal/mailtest"
	"github.com/motcua/motcua/adapters/mail"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view/outbound"
)

func TestNotificationIsDeliveredUnchanged(t *testing.T) {
	server := mailtest.Start(t)
	send := func(address, to string) error {
		sender, err := mail.NewSender(address, "motcua@ward.example")
		if err != nil {
			t.Fatal(err)
		}
		return sender.SendNotification(t.Context(), outbound.Notification{
			ID: "xa-a_1", Sender: "Xã A", To: outbound.Recipient{Email: to}, Language: "vi", Subject: "Hồ sơ đã có kết quả", Text: "Kính gửi\n.\nông, bà\n",
			ReplyTo: "desk@ward.example",
		})
	}
	if err := send(server.URL, "lan@home.example"); err != nil {
		t.Fatal(err)
	}
	want := mailtest.Message{
		ID: "<xa-a_1@ward.example>", From: "Xã A <motcua@ward.example>", To: "lan@home.example", Subject: "Hồ sơ đã có kết quả", Text: "Kính gửi\n.\nông, bà\n",
		ReplyTo: "<desk@ward.example>",
	}
	if got := server.Messages(); len(got) != 1 || got[0] != want {
		t.Errorf("received messages = %+v, want only %+v", got, want)
	}
	for what, err := range map[string]error{
		"550":        send(server.URL, "nobody@home.example"),
		"invalid":    send(server.URL, "lan@home.example\r\nBcc: x@home.example"),
		"cannot use": send(strings.Replace(server.URL, "@", "x@", 1), "lan@home.example"),
		"tls":        send(strings.Replace(server.URL, "smtp:", "smtps:", 1), "lan@home.example"),
	} {
		if err == nil || !strings.Contains(err.Error(), what) ||
			strings.Contains(err.Error(), "home.example") || strings.Contains(err.Error(), mailtest.Password) {
			t.Errorf("send = %v, want an error with %q and without the address or password", err, what)
		}
	}
	if n := len(server.Messages()); n != 1 {
		t.Errorf("%d messages", n)
	}
}

func TestPasswordIsNeverSentToRemoteServerWithoutTLS(t *testing.T) {
	for server, want := range map[string]error{
		"smtp://u:p@mail.example": nil, "smtps://u:p@mail.example": nil, "smtp+plain://10.0.0.5": nil, "smtp+plain://u:p@10.0.0.5": mail.ErrServer,
		"mail.example:587": mail.ErrServer, "http://mail.example:25": mail.ErrServer, "smtp://u:a/b@mail.example": mail.ErrServer,
	} {
		if _, err := mail.NewSender(server, "a@ward.example"); !errors.Is(err, want) {
			t.Errorf("NewSender(%q): %v; want %v", server, err, want)
		}
	}
}

func TestOnlyRejectedRecipientIsPermanentFailure(t *testing.T) {
	server := mailtest.Start(t)
	for _, c := range []struct{ from, to, want string }{
		{"motcua@ward.example", "nobody@home.example", "*errs.RejectedError of the address"},
		{"motcua@ward.example", "data-550-5.1.1@home.example", "*errs.RejectedError of the address"},
		{"motcua@ward.example", "rcpt-552-5.2.2@home.example", "*errs.RejectedError"},    // the mailbox is full
		{"motcua@ward.example", "data-554-5.7.1@home.example", "*mail.refusal"},          // spam, or a sender without permission
		{"motcua@ward.example", "data-550-5.4.5@home.example", "*errs.UnreachableError"}, // the sender's quota is used up
		{"motcua@ward.example", "rcpt-550-5.4.1@home.example", "*errs.RejectedError of the address"},
		{"motcua@ward.example", "later@home.example", "*mail.refusal"},
		{"motcua@ward", "lan@home.example", "*errs.UnreachableError"}, // the server refuses that greeting
	} {
		sender, err := mail.NewSender(server.URL, c.from)
		if err == nil {
			err = sender.SendNotification(t.Context(), outbound.Notification{ID: "1", To: outbound.Recipient{Email: c.to}})
		}
		got := fmt.Sprintf("%T", err)
		if rejected, ok := errors.AsType[*errs.RejectedError](err); ok && rejected.IsAddress {
			got += " of the address"
		}
		if got != c.want {
			t.Errorf("from %s to %s: %s: %v", c.from, c.to, got, err)
		}
	}
}

func TestMessageTextCannotInjectHeaderOrRecipient(t *testing.T) {
	server := mailtest.Start(t)
	sender, err := mail.NewSender(server.URL, "motcua@ward.example")
	if err != nil {
		t.Fatal(err)
	}
	for _, to := range []string{
		"lan@home.example, x@home.example",
		"lan@home.example\nBcc: x@home.example",
		`"x@home.example> ORCPT=rfc822;lan"@home.example`,
	} {
		if _, ok := errors.AsType[*errs.RejectedError](sender.SendNotification(t.Context(), outbound.Notification{ID: "1", To: outbound.Recipient{Email: to}})); !ok {
			t.Errorf("%q is not rejected", to)
		}
	}
	const attack = "A\r\nMessage-ID: <forged>\r\nBcc: x@home.example\r\n\r\nforged"
	const text = "text\n.\nRCPT TO:<x@home.example>\n"
	err = sender.SendNotification(t.Context(), outbound.Notification{
		ID:      "1",
		Sender:  attack,
		Subject: attack,
		To:      outbound.Recipient{Email: "lan@home.example"},
		Text:    text,
	})
	if got := server.Messages(); err != nil || len(got) != 1 || got[0].ID != "<1@ward.example>" || got[0].To != "lan@home.example" || got[0].Text != text {
		t.Errorf("SendNotification delivered %q, %v; want one message with its ID, recipient and text intact", got, err)
	}
}
