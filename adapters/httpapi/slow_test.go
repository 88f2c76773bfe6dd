package httpapi_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

// singleListener accepts one connection.
type singleListener chan net.Conn

func (l singleListener) Accept() (net.Conn, error) {
	if c, there := <-l; there {
		return c, nil
	}
	return nil, net.ErrClosed
}
func (l singleListener) Close() error   { return nil }
func (l singleListener) Addr() net.Addr { return &net.TCPAddr{} }

func TestIncompleteBodyGetsTimelyResponseAndClosedConnection(t *testing.T) {
	w := newFixture(t)
	for who, want := range map[string]struct {
		status int
		within time.Duration
	}{"": {http.StatusUnauthorized, 0}, "xa-a/an": {http.StatusRequestTimeout, 10 * time.Second}} {
		synctest.Test(t, func(t *testing.T) {
			client, connection := net.Pipe()
			listener := make(singleListener, 1)
			listener <- connection
			server := &http.Server{Handler: w, ReadTimeout: time.Minute}
			go func() { _ = server.Serve(listener) }()
			defer close(listener)
			began := time.Now()
			const unfinished = "POST /api/v1/cases HTTP/1.1\r\n" +
				"Host: localhost\r\n" +
				"Authorization: Bearer %s\r\n" +
				"Content-Type: application/json\r\n" +
				"Content-Length: 1000\r\n\r\n{"
			_, err := fmt.Fprintf(client, unfinished, w.tokens[who])
			check(t, err)
			in := bufio.NewReader(client)
			got, err := http.ReadResponse(in, nil)
			check(t, err)
			if took := time.Since(began); got.StatusCode != want.status || took != want.within {
				t.Errorf("%q gets %d after %v", who, got.StatusCode, took)
			}
			_, err = io.Copy(io.Discard, in)
			check(t, err)
			if took := time.Since(began); took > time.Minute+time.Second {
				t.Errorf("%q keeps the connection for %v", who, took)
			}
		})
	}
}
