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
	"github.com/motcua/motcua/engine/auth/signin"
	"github.com/motcua/motcua/engine/i18n"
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

// send sends a request and reads the whole response. The token is "" for the sign-in page and for the bare handler,
// which need none. A status other than 2xx is an error, so that a quick refusal is not measured as an answer.
func (w *client) send(ctx context.Context, token, method, path, body string) error {
	req, err := http.NewRequestWithContext(ctx, method, w.url+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}

	resp, err := w.http.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()

	if resp.StatusCode/100 != 2 {
		text, _ := io.ReadAll(resp.Body) // a partial body will do
		return fmt.Errorf("%s %s: %d %s", method, path, resp.StatusCode, text)
	}
	_, err = io.Copy(io.Discard, resp.Body)
	return err
}

// transition sends a command over HTTP.
func (w *client) transition(ctx context.Context, k *benchCase, cmd engine.Command) error {
	path := "/api/v1/cases/" + k.id + "/commands"
	return w.sendAs(ctx, k.district, cmd.Actor, http.MethodPost, path, `{"event": "`+cmd.Event+`"}`)
}

// serverProcess is a running `motcua serve`.
type serverProcess struct{ *exec.Cmd }

// start starts `motcua serve` on a database and reads its URL.
func (w *client) start(ctx context.Context, program, db, attachments string) (*serverProcess, error) {
	args := []string{"serve", "--json", "--db", db, "--attachments", attachments, "--listen", "127.0.0.1:0"}
	server := &serverProcess{exec.CommandContext(ctx, program, args...)}
	// When ctx ends, the server is asked to shut down, and is killed only if it is still running a minute later.
	server.Cancel = func() error { return server.Process.Signal(syscall.SIGTERM) }
	server.WaitDelay = time.Minute
	stdout, err := server.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := server.Start(); err != nil {
		return nil, err
	}

	var started struct{ URL string }
	if err := json.NewDecoder(stdout).Decode(&started); err != nil {
		// A server that fails to start closes its output, so its exit status says more than the decoder's EOF.
		return nil, fmt.Errorf("%s serve did not start: %w", program, server.stop())
	}
	w.url = started.URL
	return server, nil
}

func (r *serverProcess) stop() error {
	_ = r.Process.Signal(syscall.SIGTERM) // if it has exited already, Wait reports why
	return r.Wait()
}
