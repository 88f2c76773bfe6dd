package server

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// Each caller sends 10 kB of a header, and the budget is 64 kB. So at most six of twenty can stay connected, and the
// others are closed although the server would wait for them.
func TestConnectionsAreClosedWhenTheirUnfinishedHeadersExceedSharedMemoryBudget(t *testing.T) {
	const request = "GET / HTTP/1.1\r\nHost: localhost\r\n"
	unfinished := request + "Filler: " + strings.Repeat("x", 10<<10)

	for name, test := range map[string]struct {
		isTLS bool
		sent  string
	}{
		"plain":                  {false, unfinished},
		"TLS":                    {true, unfinished},
		"after a request":        {false, request + "\r\n" + unfinished},
		"after a request in TLS": {true, request + "\r\n" + unfinished},
	} {
		t.Run(name, func(t *testing.T) {
			site := httptest.NewUnstartedServer(http.NotFoundHandler())
			site.Listener = &meteredListener{Listener: site.Listener, budget: 64 << 10}
			site.Config.ReadHeaderTimeout, site.Config.IdleTimeout = headerTimeout, idleTimeout
			disableKeepAlivesWhenCrowded(site.Config, maxConnections, newWaitingRoom(maxWithoutHeader))
			if test.isTLS {
				site.StartTLS()
			} else {
				site.Start()
			}
			defer site.Close()

			began := time.Now()
			closed := make(chan struct{}, 20)
			for range 20 {
				conn, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", site.Listener.Addr().String())
				if err != nil {
					t.Fatal(err)
				}
				defer conn.Close()
				if test.isTLS { // all in one record, which the server has read before the second request begins
					conn = tls.Client(conn, &tls.Config{InsecureSkipVerify: true, DynamicRecordSizingDisabled: true})
				}
				fmt.Fprint(conn, test.sent)
				go func() {
					_, _ = io.Copy(io.Discard, conn)
					closed <- struct{}{}
				}()
			}

			for range 14 {
				testenv.Receive(t, "the server to close a connection", closed)
			}
			if time.Since(began) >= headerTimeout {
				t.Error("the callers stayed until their time ran out")
			}
		})
	}
}

func TestRequestWithMoreThan100HeaderFieldsIsRejectedWithStatus431(t *testing.T) {
	for fields, want := range map[int]int{100: http.StatusNotFound, 101: http.StatusRequestHeaderFieldsTooLarge} {
		r := httptest.NewRequest(http.MethodGet, "/", nil)
		r.Header["Filler"] = make([]string, fields)
		w := httptest.NewRecorder()
		limitHeaderFields(http.NotFoundHandler()).ServeHTTP(w, r)
		if w.Code != want {
			t.Errorf("%d fields get status %d, want %d", fields, w.Code, want)
		}
	}
}
