package e2e

import (
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"mime"
	"net"
	"net/http"
	"net/http/httptest"
	netmail "net/mail"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/motcua/motcua/adapters/httppost"
	"github.com/motcua/motcua/adapters/mail"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/outbound"
	"github.com/motcua/motcua/procedures"
)

// notifyingWard is the ward of permitFiles, on a virtual clock.
type notifyingWard struct {
	*engine.Engine
	t *testing.T
}

func openNotifyingWard(t *testing.T, s store.Store, config notification.Config) notifyingWard {
	e, err := engine.Open(t.Context(), engine.Config{
		Store: s, Files: permitFiles, Calendars: procedures.Calendar, Builtins: engine.AllBuiltins(), Language: "vi",
		Plugins: []engine.Plugin{notification.New(config)},
	})
	must(t, err)
	return notifyingWard{e, t}
}

// signPermits makes a result ready for the applicant at each address, early on a Monday.
func (w notifyingWard) signPermits(addresses ...string) {
	ctx := w.t.Context()
	must(w.t, w.Advance(ctx, crashMorning))
	for _, address := range addresses {
		contact := engine.Command{Input: map[string]any{"phone": address}}
		opened, err := w.As(view.Identity{District: "ward", Officer: "an"}).
			OpenCase(ctx, engine.Opening{Procedure: "permit", Applicant: "Trần Thị B", Command: contact})
		must(w.t, err)
		_, err = w.As(view.Identity{District: "ward", Officer: "chi"}).Do(ctx, opened.Case, engine.Command{Event: "sign"})
		must(w.t, err)
	}
}

// expectAlerts advances the clock by d, and checks the kinds of the alerts about notifications.
func (w notifyingWard) expectAlerts(d time.Duration, want string) {
	w.t.Helper()
	now, err := w.Now(w.t.Context())
	must(w.t, err)
	must(w.t, w.Advance(w.t.Context(), now.Add(d)))
	alerts, err := admin.Alerts(w.t.Context(), w.Engine)
	must(w.t, err)

	var got []string
	for _, alert := range alerts {
		if strings.HasPrefix(alert.What, "notification") && (alert.District == "" || alert.What != "notifications") {
			got = append(got, alert.What)
		}
	}
	if strings.Join(got, " ") != want {
		w.t.Fatalf("the alerts are %+v, want %q", alerts, want)
	}
}

// chasquidConfig leaves each message in a file that is named after its recipient.
const chasquidConfig = `
hostname: "mail.ward.example"
data_dir: "data"
mail_log_path: "<stderr>"
mail_delivery_agent_bin: "/bin/sh"
mail_delivery_agent_args: ["-c", "cat > $0.part && mv $0.part $0.eml", "%to%"]
`

// startChasquid runs Debian's mail server chasquid with the given users, whose password is "secret". It returns the
// address of the submission port, which takes mail only after STARTTLS and a login, and the folder of the messages.
func startChasquid(t *testing.T, users ...string) (address, dir string) {
	program, util := testenv.Program(t, "chasquid"), testenv.Program(t, "chasquid-util")
	dir = t.TempDir()
	write := func(name string, content []byte) {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		must(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	write("chasquid.conf", []byte(chasquidConfig))

	lender := httptest.NewTLSServer(nil) // has a certificate to lend
	lender.Close()
	key, err := x509.MarshalPKCS8PrivateKey(lender.TLS.Certificates[0].PrivateKey)
	must(t, err)
	write("certs/mail/privkey.pem", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))
	write("certs/mail/fullchain.pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: lender.Certificate().Raw}))
	for _, user := range users {
		if out, err := exec.CommandContext(t.Context(), util, "-C="+dir, "user-add", user, "--password=secret").CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}

	// Pass the server an open socket, as systemd does. The port is then ours, and clients can connect at once.
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	must(t, err)
	defer listener.Close()
	socket, err := listener.File()
	must(t, err)
	defer socket.Close()

	const activate = `LISTEN_PID=$$ LISTEN_FDS=1 LISTEN_FDNAMES=submission exec "$0" -config_dir "$1"`
	server := exec.CommandContext(t.Context(), "/bin/sh", "-c", activate, program, dir)
	server.ExtraFiles = []*os.File{socket}
	server.Stderr = t.Output()
	must(t, server.Start())
	t.Cleanup(func() { _ = server.Wait() }) // the test's context has killed it
	return listener.Addr().String(), dir
}

// All addresses are in the server's own domains, so it contacts no other machine.
func TestMailReachesRealServerWithSTARTTLSAndLogin(t *testing.T) {
	server, mailboxes := startChasquid(t, "motcua@ward.example", "lan@home.example", "mai@home.example")
	s := memory.New(memory.Config{Virtual: true})
	openWard := func(login string) notifyingWard {
		sender, err := mail.NewSender("smtp://"+login+server, "motcua@ward.example")
		must(t, err)
		return openNotifyingWard(t, s, notification.Config{Mail: sender})
	}

	// Without a login, the server refuses everybody. The messages wait.
	ward := openWard("")
	ward.signPermits("lan@home.example", "gone@home.example", "mai@home.example")
	ward.expectAlerts(11*time.Minute, "notifications")

	// With a login, it refuses only the unknown address, which holds up nobody else.
	openWard("motcua%40ward.example:secret@").expectAlerts(15*time.Minute, "notification_rejected")
	for _, to := range []string{"lan@home.example", "mai@home.example"} {
		var file []byte
		testenv.WaitUntil(t, "the message to "+to, func() bool {
			file, _ = os.ReadFile(filepath.Join(mailboxes, to+".eml"))
			return len(file) > 0
		})
		message, err := netmail.ReadMessage(strings.NewReader(string(file)))
		must(t, err)
		subject, err := new(mime.WordDecoder).DecodeHeader(message.Header.Get("Subject"))
		must(t, err)

		// ESMTPSA means that the client used STARTTLS and logged in (RFC 3848).
		if !strings.Contains(message.Header.Get("Received"), "with ESMTPSA") || !strings.Contains(subject, "đã có kết quả") {
			t.Errorf("%s received %s", to, file)
		}
	}
}

// The gateway checks each request with the reference library of Standard Webhooks, as the guide tells its author to.
func TestNotificationsReachGatewayAfterItsOutage(t *testing.T) {
	testenv.NeedFull(t)
	const secret = "whsec_YSBzZWNyZXQgb2YgdGhlIGdhdGV3YXk="
	verifier, err := standardwebhooks.NewWebhook(secret)
	must(t, err)

	var outage atomic.Int64 // the status of every response, or 0
	received := make(chan string, 100)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var post struct{ Data outbound.Notification }
		body, _ := io.ReadAll(r.Body)
		switch {
		case verifier.Verify(body, r.Header) != nil || json.Unmarshal(body, &post) != nil:
			t.Errorf("the gateway cannot verify or read %s", body)
		case outage.Load() != 0:
			w.WriteHeader(int(outage.Load()))
		case post.Data.To.Officer == "":
			received <- fmt.Sprint(post.Data.To.Phone, " ", post.Data.Subject)
		}
	}))
	defer server.Close()

	gateway, err := httppost.NewSender([]netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}).Gateway(server.URL, secret)
	must(t, err)
	ward := openNotifyingWard(t, memory.New(memory.Config{Virtual: true}), notification.Config{Gateway: gateway})
	ward.signPermits("0900000001")
	for _, status := range []int64{http.StatusServiceUnavailable, http.StatusGone} { // 410 stops only a webhook
		outage.Store(status)
		ward.expectAlerts(15*time.Minute, "notifications")
	}

	outage.Store(0)
	ward.expectAlerts(time.Hour, "")
	got := testenv.Receive(t, "the message to the applicant", received)
	if !strings.HasPrefix(got, "0900000001 ") || !strings.Contains(got, "đã có kết quả") || len(received) > 0 {
		t.Errorf("the gateway received %q and %d more", got, len(received))
	}
}
