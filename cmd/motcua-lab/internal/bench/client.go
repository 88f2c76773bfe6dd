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
	"github.com/motcua/motcua/engine/access"
)

// client is a server as programs reach it: by a socket of this machine, each officer with a
// token.
type client struct {
	url    string
	http   *http.Client
	tokens map[string]string // by district and officer
}

// issueTokens gives the officers of districts their tokens.
func (w *client) issueTokens(ctx context.Context, people *access.Access, districts []string) (err error) {
	for _, district := range districts {
		for _, officer := range []string{"an", "binh"} {
			if w.tokens[district+officer], _, err = people.NewToken(ctx, district, officer, 24*time.Hour); err != nil {
				return err
			}
		}
	}
	return nil
}

// sendAs sends a request as an officer.
func (w *client) sendAs(ctx context.Context, district, officer, method, path, body string) error {
	return w.send(ctx, w.tokens[district+officer], method, path, body)
}

// send sends a request and reads the answer to its end.
func (w *client) send(ctx context.Context, token, method, path, body string) error {
	r, err := http.NewRequestWithContext(ctx, method, w.url+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	r.Header.Set("Authorization", "Bearer "+token)
	a, err := w.http.Do(r)
	if err != nil {
		return err
	}
	defer a.Body.Close()
	if a.StatusCode/100 != 2 {
		said, _ := io.ReadAll(a.Body) // it is said as far as it came
		return fmt.Errorf("%s %s: %d %s", method, path, a.StatusCode, said)
	}
	_, err = io.Copy(io.Discard, a.Body)
	return err
}

// move is a command over HTTP.
func (w *client) move(ctx context.Context, cmd engine.Command) error {
	return w.sendAs(ctx, cmd.District, cmd.Actor, http.MethodPost, "/api/v1/cases/"+cmd.Case+"/commands", `{"event": "`+cmd.Event+`"}`)
}

// serverProcess is a program that was started here.
type serverProcess struct{ *exec.Cmd }

// start runs `motcua serve` on a database, and finds out where it answers.
func (w *client) start(ctx context.Context, program, db, papers string) (*serverProcess, error) {
	r := &serverProcess{exec.CommandContext(ctx, program, "serve", "--json", "--db", db, "--papers", papers, "--listen", "127.0.0.1:0")}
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
	_ = r.Process.Signal(syscall.SIGTERM) // it may have ended by itself, as Wait tells
	return r.Wait()
}
