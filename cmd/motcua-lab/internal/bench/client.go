package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
)

// client calls the server over HTTP, with a token for each officer.
type client struct {
	url    string
	http   *http.Client
	tokens map[string]string // by district and officer
}

func (w *client) issueTokens(ctx context.Context, auth *signin.Access, districts []string) (err error) {
	for _, district := range districts {
		for _, officer := range []string{"an", "binh"} {
			if w.tokens[district+officer], err = newToken(ctx, auth, district, officer); err != nil {
				return err
			}
		}
	}
	return nil
}

func newToken(ctx context.Context, auth *signin.Access, district, officer string) (string, error) {
	token, err := auth.Operator(i18n.EN).NewToken(ctx, district, officer, 24*time.Hour)
	return token.Secret, err
}

// sendAs sends a request as an officer.
func (w *client) sendAs(ctx context.Context, district, officer, method, path, body string) error {
	return w.send(ctx, w.tokens[district+officer], method, path, body)
}

// send sends a request, with a token unless that is "", and reads the whole response.
func (w *client) send(ctx context.Context, token, method, path, body string) error {
	r, err := http.NewRequestWithContext(ctx, method, w.url+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	a, err := w.http.Do(r)
	if err != nil {
		return err
	}
	defer a.Body.Close()
	if a.StatusCode/100 != 2 {
		text, _ := io.ReadAll(a.Body) // a partial body will do
		return fmt.Errorf("%s %s: %d %s", method, path, a.StatusCode, text)
	}
	_, err = io.Copy(io.Discard, a.Body)
	return err
}

// move sends a command over HTTP.
func (w *client) move(ctx context.Context, k *benchCase, cmd engine.Command) error {
	return w.sendAs(ctx, k.district, cmd.Actor, http.MethodPost, "/api/v1/cases/"+k.id+"/commands", `{"event": "`+cmd.Event+`"}`)
}

// serverProcess is a running `motcua serve`.
type serverProcess struct{ *exec.Cmd }

// start starts `motcua serve` on a database and reads its URL.
func (w *client) start(ctx context.Context, program, db, attachments string) (*serverProcess, error) {
	r := &serverProcess{exec.CommandContext(ctx, program, "serve", "--json", "--db", db, "--attachments", attachments, "--listen", "127.0.0.1:0")}
	r.Cancel = func() error { return r.Process.Signal(syscall.SIGTERM) }
	r.WaitDelay = time.Minute
	out, err := r.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := r.Start(); err != nil {
		return nil, err
	}
	var started struct{ URL string }
	if err := json.NewDecoder(out).Decode(&started); err != nil {
		return nil, fmt.Errorf("%s serve did not start: %w", program, r.stop())
	}
	w.url = started.URL
	return r, nil
}

func (r *serverProcess) stop() error {
	_ = r.Process.Signal(syscall.SIGTERM) // if it has exited already, Wait reports why
	return r.Wait()
}
