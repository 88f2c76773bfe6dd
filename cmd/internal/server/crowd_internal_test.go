package server

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// closable is a connection that only records whether it was closed.
type closable struct {
	net.Conn
	isClosed bool
}

func (c *closable) Close() error {
	c.isClosed = true
	return nil
}

// Four connections may be without a header. Callers 0 and 2 send theirs, so the seventh
// caller displaces caller 1, and the eighth caller 3.
func TestConnectionsWithSlowHeadersAreEvictedForNewCallers(t *testing.T) {
	web := &http.Server{}
	disableKeepAlivesWhenCrowded(web, 8, newWaitingRoom(4))

	callers := make([]closable, 8)
	for i := range callers {
		web.ConnState(&callers[i], http.StateNew)
		if i == 0 || i == 2 {
			web.ConnState(&callers[i], http.StateActive)
		}
	}

	var closed []int
	for i, caller := range callers {
		if caller.isClosed {
			closed = append(closed, i)
		}
	}
	if want := []int{1, 3}; !slices.Equal(closed, want) {
		t.Errorf("the callers %v were displaced, want %v", closed, want)
	}
}

// Three bodies may be unfinished. Caller 0 has sent a megabyte of an upload, caller 1 a whole form, and the others a
// byte. So the fifth caller displaces caller 2, and the sixth caller 3.
func TestConnectionsWithSlowBodiesAreEvictedForNewCallers(t *testing.T) {
	toRead := []int64{1 << 20, 4 << 20, 1, 1, 1, 1}
	var turn int
	web := &http.Server{
		ConnState: func(net.Conn, http.ConnState) {},
		Handler: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			_, _ = io.CopyN(io.Discard, r.Body, toRead[turn]) // the form ends earlier
		}),
	}
	evictSlowBodies(web, newWaitingRoom(3))

	callers := make([]closable, len(toRead))
	body := strings.Repeat("a", 2<<20)
	for turn = range callers {
		ctx := web.ConnContext(t.Context(), &callers[turn])
		r := httptest.NewRequestWithContext(ctx, http.MethodPost, "/", strings.NewReader(body))
		web.Handler.ServeHTTP(httptest.NewRecorder(), r)
	}

	for i, caller := range callers {
		if want := i == 2 || i == 3; caller.isClosed != want {
			t.Errorf("caller %d is displaced: %t, want %t", i, caller.isClosed, want)
		}
	}
}

func TestConnectionWithUnreadResponseIsEvictedForAnother(t *testing.T) {
	room := newWaitingRoom(1)
	write := func() (caller net.Conn, result chan error) {
		own, caller := net.Pipe()
		result = make(chan error, 1)
		go func() {
			_, err := (&writingConn{Conn: own, room: room}).Write([]byte("ab"))
			result <- err
		}()
		_, _ = caller.Read(make([]byte, 1)) // so that the write has begun
		return caller, result
	}

	_, stalled := write()
	reader, served := write()
	_, _ = reader.Read(make([]byte, 1)) // a failure shows in served
	first := testenv.Receive(t, "the stalled write to end", stalled)
	second := testenv.Receive(t, "the second write to end", served)
	if first == nil || second != nil {
		t.Errorf("the writes ended with %v and %v, want only the first to fail", first, second)
	}
}

// Sending a megabyte would earn 256 seconds of protection from eviction, but the credit is capped at five. So after a
// pause of four seconds a newer connection is evicted, and after six seconds the sender.
func TestUploadThatStallsLosesProtectionFromEviction(t *testing.T) {
	for pause, wantDisplaced := range map[time.Duration]bool{4 * time.Second: false, 6 * time.Second: true} {
		synctest.Test(t, func(t *testing.T) {
			var sender, newcomer, next closable
			room := newWaitingRoom(2)
			room.enter(&sender)
			room.grant(&sender, 1<<20*timePerBodyByte)

			time.Sleep(pause)
			room.enter(&newcomer)
			room.enter(&next)

			if sender.isClosed != wantDisplaced || newcomer.isClosed == wantDisplaced {
				t.Errorf("displaced after %v: sender %t, newcomer %t", pause, sender.isClosed, newcomer.isClosed)
			}
		})
	}
}

// Two bodies may be unfinished, and each request of a connection counts. The first caller's body is complete while its
// handler works, so it takes no place. The second caller stalls in two bodies, and is displaced by the third.
func TestSlowHTTP2BodiesAreEvictedForNewCallers(t *testing.T) {
	arrived, released := make(chan struct{}, 4), make(chan struct{})
	site := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = r.Body.Read(make([]byte, 1)) // every caller sends one byte
		arrived <- struct{}{}
		<-released
		fmt.Fprint(w, r.Proto)
	}))
	site.EnableHTTP2 = true
	site.Config.ConnState = func(net.Conn, http.ConnState) {}
	evictSlowBodies(site.Config, newWaitingRoom(2))
	site.StartTLS()
	defer testenv.WaitFor(t, "the handlers to return", site.Close)

	// Each caller has a connection of its own.
	newCaller := func() *http.Client {
		return &http.Client{Transport: site.Client().Transport.(*http.Transport).Clone()}
	}
	post := func(caller *http.Client, body io.Reader) <-chan string {
		answer := make(chan string, 1)
		go func() {
			defer close(answer)
			r, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, site.URL, body) // the address is valid
			response, err := caller.Do(r)
			if err != nil {
				return
			}
			defer response.Body.Close()
			text, _ := io.ReadAll(response.Body) // a failure shows in the text
			answer <- string(text)
		}()
		testenv.Receive(t, "a request to reach its handler", arrived)
		return answer
	}
	stalled := func() io.Reader {
		body, sender := io.Pipe()
		go fmt.Fprint(sender, "a")
		t.Cleanup(func() { sender.Close() })
		return body
	}

	slow := newCaller()
	answers := []<-chan string{
		post(newCaller(), strings.NewReader("a")),
		post(slow, stalled()),
		post(slow, stalled()),
		post(newCaller(), strings.NewReader("a")),
	}
	close(released)

	for i, want := range []string{"HTTP/2.0", "", "", "HTTP/2.0"} {
		if got := testenv.Receive(t, "the answer to a request", answers[i]); got != want {
			t.Errorf("request %d got %q, want %q", i, got, want)
		}
	}
}
