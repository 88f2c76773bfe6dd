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

// client sends HTTP requests to the server that is being measured.
type client struct {
	url    string
	http   *http.Client
	tokens map[string]string // API tokens, keyed by district + officer
}

// issueTokens creates API tokens for the officers of the given districts, and stores them in w.tokens. Every benchmark
// district has two officers, whose IDs are "an" and "binh".
func (w *client) issueTokens(ctx context.Context, auth *signin.Access, districts []string) error {
	for _, district := range districts {
		for _, officer := range []string{"an", "binh"} {
			token, err := auth.Operator(i18n.EN).NewToken(ctx, district, officer, 24*time.Hour)
			if err != nil {
				return err
			}
			w.tokens[district+officer] = token.Secret
		}
	}
	return nil
}

// send sends an HTTP request to the server, and reads and discards the response. If token is "", the request is not
// authenticated. A status other than 2xx is an error, so that a quick rejection is not measured as a success.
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
		text, _ := io.ReadAll(resp.Body) // a partial body is enough for the error message
		return fmt.Errorf("%s %s: %d %s", method, path, resp.StatusCode, text)
	}
	_, err = io.Copy(io.Discard, resp.Body)
	return err
}

// transition sends cmd to case k through the server's HTTP API. It uses only cmd.Event and cmd.Actor.
func (w *client) transition(ctx context.Context, k *benchCase, cmd engine.Command) error {
	path := "/api/v1/cases/" + k.ref + "/commands"
	return w.send(ctx, w.tokens[k.district+cmd.Actor], http.MethodPost, path, `{"event": "`+cmd.Event+`"}`)
}

// serverProcess is a child process that runs `motcua serve`.
type serverProcess struct{ *exec.Cmd }

// start runs `motcua serve` as a child process on a free local port, waits until the server prints its URL, and sets
// w.url. The program parameter is the motcua binary. The db and attachments parameters are passed as the flags of the
// same names.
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
		// A server that fails to start closes its output. Report its exit status, which says more than the decoder's
		// EOF.
		return nil, fmt.Errorf("%s serve did not start: %w", program, server.stop())
	}
	w.url = started.URL
	return server, nil
}

func (r *serverProcess) stop() error {
	_ = r.Process.Signal(syscall.SIGTERM) // if it has exited already, Wait reports why
	return r.Wait()
}
