package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/view"
)

// nodes are servers on one database, behind a round-robin TCP proxy.
type nodes struct {
	t    *testing.T
	url  string // of the proxy
	at   [3]string
	run  [3]*exec.Cmd
	next atomic.Uint32
}

func newNodes(t *testing.T) *nodes {
	n := &nodes{t: t}
	for i := range n.at {
		port, err := pgtest.FreePort()
		must(t, err)
		n.at[i] = fmt.Sprintf("127.0.0.1:%d", port)
	}
	for i := range n.run {
		n.start(i)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	n.url = "http://" + l.Addr().String()
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go n.forward(c)
		}
	}()
	t.Cleanup(func() {
		_ = l.Close()
		for i := range n.run {
			n.end(i, syscall.SIGKILL)
		}
	})
	return n
}

// start starts a node and waits until it answers, so that one at most is down.
func (n *nodes) start(i int) {
	n.run[i] = exec.Command("motcua", "serve", "--listen", n.at[i])
	must(n.t, n.run[i].Start())
	testenv.WaitUntil(n.t, "a node to listen", func() bool {
		c, err := net.Dial("tcp", n.at[i])
		if err != nil {
			return false
		}
		_ = c.Close()
		return true
	})
}

// end sends a node a signal and waits until it is gone.
func (n *nodes) end(i int, how syscall.Signal) {
	_ = n.run[i].Process.Signal(how) // it may be gone
	testenv.WaitFor(n.t, "a node to exit", func() { _ = n.run[i].Wait() })
}

func (n *nodes) forward(c net.Conn) {
	defer c.Close()
	for range n.at {
		node, err := net.Dial("tcp", n.at[n.next.Add(1)%3])
		if err != nil {
			continue
		}
		defer node.Close()
		go func() {
			_, _ = io.Copy(node, c)
			_ = node.Close()
		}()
		_, _ = io.Copy(c, node)
		return
	}
}

// Three nodes are killed and stopped under load. Every acknowledged case is in the log exactly once, and the feed has
// no gaps.
func TestNodesBehindProxyLoseNoAcknowledgedCaseWhenTerminatedUnderLoad(t *testing.T) {
	t.Setenv("MOTCUA_DB", pgtest.Start(t))
	t.Setenv("MOTCUA_ATTACHMENTS", t.TempDir())
	motcua := func(args ...string) string {
		out, err := exec.Command("motcua", args...).Output()
		must(t, err)
		return strings.TrimSpace(string(out))
	}
	motcua("district", "load", "testdata/nodes/ward.yaml")
	token := motcua("token", "new", "--as", "thuy")
	n := newNodes(t)
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	rounds := 4
	if s := os.Getenv("MOTCUA_CRASH_ROUNDS"); s != "" {
		rounds, _ = strconv.Atoi(s)
	}
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	ask := func(method, path, body string, headers ...string) (*http.Response, error) {
		r, err := http.NewRequestWithContext(ctx, method, n.url+"/api/v1"+path, strings.NewReader(body))
		must(t, err)
		r.Header.Set("Authorization", "Bearer "+token)
		r.Header.Set(headers[0], headers[1])
		return client.Do(r)
	}

	const desks, each = 4, 2 // each: the cases that a desk opens between two restarts
	acknowledged := make(chan string)
	for desk := range desks {
		go func() {
			for i := 0; i < each*rounds && ctx.Err() == nil; {
				a, err := ask(http.MethodPost, "/cases", `{"procedure": "letter"}`,
					"Idempotency-Key", fmt.Sprintf("%d-%d", desk, i))
				if err != nil {
					time.Sleep(20 * time.Millisecond)
					continue // the outcome is unknown, so retry with the same key
				}
				var doc view.CommandResult
				err = json.NewDecoder(a.Body).Decode(&doc)
				_ = a.Body.Close()
				switch {
				case a.StatusCode == http.StatusCreated && err == nil:
					i++
					acknowledged <- doc.ID
				case a.StatusCode < 500 && a.StatusCode != http.StatusCreated:
					t.Errorf("refused: %d", a.StatusCode)
					return
				}
			}
		}()
	}
	heard := make(chan map[string]int)
	go func() {
		opened, last := map[string]int{}, int64(0)
		for ctx.Err() == nil && len(opened) < desks*each*rounds {
			a, err := ask(http.MethodGet, "/feed", "", "Last-Event-ID", strconv.FormatInt(last, 10))
			if err != nil || a.StatusCode != http.StatusOK {
				time.Sleep(20 * time.Millisecond)
				continue
			}
			for lines := bufio.NewScanner(a.Body); len(opened) < desks*each*rounds && lines.Scan(); {
				text, isData := strings.CutPrefix(lines.Text(), "data: ")
				var e view.Event
				if !isData || json.Unmarshal([]byte(text), &e) != nil { // a truncated event is sent again
					continue
				}
				if e.Position != last+1 {
					t.Errorf("event %d after %d", e.Position, last)
				}
				if last = e.Position; e.Entry.Kind == "opened" {
					opened[e.Case]++
				}
			}
			_ = a.Body.Close()
		}
		heard <- opened
	}()

	told := map[string]bool{}
	for round := range rounds {
		for range desks * each {
			select {
			case id := <-acknowledged:
				told[id] = true
			case <-ctx.Done():
				t.Fatalf("only %d cases were opened", len(told))
			}
		}
		n.end(round%3, []syscall.Signal{syscall.SIGKILL, syscall.SIGTERM}[round%2])
		n.start(round % 3)
	}
	opened := <-heard
	for id := range told {
		if opened[id] != 1 {
			t.Errorf("case %s was acknowledged, and is in the log %d times", id, opened[id])
		}
	}
	if len(opened) != len(told) {
		t.Errorf("%d cases were opened, and %d acknowledged", len(opened), len(told))
	}
}
