package httpapi_test

import (
	"bufio"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// Hanging requests for the public pages fill the limit on concurrent requests. Staff and portals must still be served.
func TestFloodOfPublicRequestsDoesNotBlockStaff(t *testing.T) {
	w := newPortalFixture(t)
	arrived, released := make(chan struct{}), make(chan struct{})
	node := w.newNode(t, httpapi.Config{Public: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/public/hang" {
			arrived <- struct{}{}
			<-released
		}
	})})
	status := func(address, path, token string) int {
		r := httptest.NewRequest(http.MethodGet, site+path, nil)
		r.RemoteAddr = net.JoinHostPort(address, "1")
		if token != "" {
			r.Header.Set("Authorization", "Bearer "+token)
		}
		out := httptest.NewRecorder()
		node.ServeHTTP(out, r)
		return out.Code
	}
	expect := func(want int, address, path, token string) {
		t.Helper()
		if got := status(address, path, token); got != want {
			t.Errorf("%s gets %d for %s, want %d", address, got, path, want)
		}
	}
	var flood sync.WaitGroup
	occupy := func(network, requests int) {
		for host := range requests {
			flood.Go(func() { status(fmt.Sprintf("2001:db8:%d::%d", network, host), "/public/hang", "") })
			testenv.Receive(t, "a request of the flood to reach its handler", arrived)
		}
	}

	occupy(0, 32)
	expect(http.StatusServiceUnavailable, "2001:db8::ffff", "/public", "")
	expect(http.StatusOK, "192.0.2.1", "/public", "")

	// Once 64 requests are running, each network is limited to two. So it takes 96 more networks to reach 256.
	occupy(1, 32)
	for network := 2; network < 98; network++ {
		expect(http.StatusOK, "192.0.2.1", "/public", "")
		occupy(network, 2)
		expect(http.StatusServiceUnavailable, fmt.Sprintf("2001:db8:%d::ffff", network), "/public", "")
	}
	for _, path := range []string{"/public", "/lookup", "/api/v1/applicant/cases"} {
		expect(http.StatusServiceUnavailable, "192.0.2.1", path, "")
	}
	expect(http.StatusServiceUnavailable, "192.0.2.1", "/public", w.tokens["portal"])
	expect(http.StatusOK, "192.0.2.1", "/api/v1/applicant/districts", w.tokens["portal"])
	expect(http.StatusOK, "2001:db8::1", "/api/v1/cases", w.tokens["xa-a/an"])
	expect(http.StatusOK, "2001:db8::1", "/sign-in", "")
	expect(http.StatusOK, "2001:db8::1", "/cases", "")

	close(released)
	testenv.WaitFor(t, "the flood to end", flood.Wait)
	expect(http.StatusOK, "2001:db8::1", "/public", "")
}

func TestSlowUploadsOfOneLoginDoNotBlockOtherLogins(t *testing.T) {
	w := newPortalFixture(t)
	var uploads sync.WaitGroup
	defer testenv.WaitFor(t, "the uploads to end", uploads.Wait)
	for range 32 {
		body, sender := io.Pipe()
		defer sender.Close()
		r := httptest.NewRequest(http.MethodPost, "http://localhost/api/v1/applicant/uploads", body)
		r.Header.Set("Authorization", "Bearer "+w.tokens["portal"])
		r.Header.Set("Acting-For", "applicant:hoa")
		uploads.Go(func() { w.ServeHTTP(httptest.NewRecorder(), r) })

		var err error
		testenv.WaitFor(t, "the server to read an upload", func() { _, err = io.WriteString(sender, "%PDF-1.7") })
		check(t, err)
	}

	w.login("hoa").get(t, "/cases").expect(http.StatusServiceUnavailable)
	w.login("minh").get(t, "/cases").expect(http.StatusOK)
}

// The clock of this test is virtual.
func TestSlowAnonymousBodyCannotHoldConnectionOpen(t *testing.T) {
	w := newFixture(t)
	synctest.Test(t, func(t *testing.T) {
		client, connection := net.Pipe()
		listener := make(singleListener, 1)
		listener <- connection
		server := &http.Server{Handler: w, ReadTimeout: time.Minute}
		go func() { _ = server.Serve(listener) }()
		defer close(listener)

		began := time.Now()
		_, err := fmt.Fprint(client, "POST /api/v1/applicant/uploads HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000\r\n\r\n%PDF")
		check(t, err)
		answer, err := io.ReadAll(bufio.NewReader(client))
		check(t, err)
		if took := time.Since(began); !strings.HasPrefix(string(answer), "HTTP/1.1 401") || took > 2*time.Second {
			t.Errorf("the connection ends after %v, with: %s", took, answer)
		}
	})
}

// An upload has 30 seconds, a second more for each 4 kB, and at most 15 minutes. The clock of this test is virtual.
func TestUploadBelowMinimumRateTimesOut(t *testing.T) {
	w := newPortalFixture(t)
	for _, c := range []struct {
		name            string
		size, perSecond int
		status          int
		took            time.Duration
	}{
		{"a trickle", 1 << 20, 16, http.StatusRequestTimeout, 30 * time.Second},
		{"a weak signal", 1 << 20, 8 << 10, http.StatusCreated, 127 * time.Second},
		{"a weak signal for too long", 16 << 20, 8 << 10, http.StatusRequestTimeout, 15 * time.Minute},
	} {
		synctest.Test(t, func(t *testing.T) {
			client, connection := net.Pipe()
			listener := make(singleListener, 1)
			listener <- connection
			server := &http.Server{Handler: w, ReadTimeout: time.Minute, WriteTimeout: time.Minute}
			go func() { _ = server.Serve(listener) }()
			defer close(listener)

			began := time.Now()
			_, err := fmt.Fprintf(client, "POST /api/v1/applicant/uploads HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n"+
				"Authorization: Bearer %s\r\nActing-For: applicant:hoa\r\n\r\n", c.size, w.tokens["portal"])
			check(t, err)
			var sender sync.WaitGroup
			sender.Go(func() {
				for range c.size / c.perSecond {
					if _, err := fmt.Fprintf(client, "%-*s", c.perSecond, "%PDF-1.7"); err != nil {
						return
					}
					time.Sleep(time.Second)
				}
			})

			answer, err := http.ReadResponse(bufio.NewReader(client), nil)
			check(t, err)
			if took := time.Since(began); answer.StatusCode != c.status || took != c.took {
				t.Errorf("%s gets %d after %v, want %d after %v", c.name, answer.StatusCode, took, c.status, c.took)
			}
			check(t, client.Close())
			_ = answer.Body.Close() // it may fail, as the connection is closed
			sender.Wait()
			time.Sleep(time.Second) // net/http lingers before it closes a connection with an unread body
		})
	}
}

// endless is a PDF file without an end. It counts the bytes that were read.
type endless struct{ read int }

func (e *endless) Read(p []byte) (int, error) {
	clear(p)
	if e.read == 0 {
		copy(p, "%PDF-1.7 ")
	}
	e.read += len(p)
	return len(p), nil
}

func TestHugeRequestsOfApplicantsAreCutOff(t *testing.T) {
	w := newPortalFixture(t)
	for _, c := range []struct {
		path, token string
		mayRead     int
	}{{"/uploads", "", 0}, {"/uploads", w.tokens["portal"], 201 << 20}, {"/cases", w.tokens["portal"], 257 << 10}} {
		body := new(endless)
		r := httptest.NewRequest(http.MethodPost, "http://localhost/api/v1/applicant"+c.path, body)
		if c.token != "" {
			r.Header.Set("Authorization", "Bearer "+c.token)
			r.Header.Set("Acting-For", "applicant:hoa")
		}
		out := httptest.NewRecorder()
		w.ServeHTTP(out, r)
		if out.Code/100 != 4 || body.read > c.mayRead {
			t.Errorf("%s reads %d bytes, and answers %d %s", c.path, body.read, out.Code, out.Body)
		}
	}

	// Each of these is small, but would take far more memory than its bytes.
	for _, input := range []string{`"a": [` + strings.Repeat(`"",`, 1000) + `""]`, `"` + strings.Repeat("a", 257) + `": 1`} {
		w.login("hoa").post(t, "/cases", `{"district": "xa-p", "procedure": "stall", "input": {`+input+`}}`).expect(http.StatusBadRequest)
	}
}

func TestHandlerPanicIsReportedToObserverAsFailure(t *testing.T) {
	var observed int
	node := newFixture(t).newNode(t, httpapi.Config{
		Public:  http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic("a fault") }),
		Observe: func(_ string, status int, _ time.Duration) { observed = status },
		Log:     slog.New(slog.DiscardHandler),
	})

	out := httptest.NewRecorder()
	node.ServeHTTP(out, httptest.NewRequest(http.MethodGet, site+"/public", nil))
	if out.Code != http.StatusInternalServerError || observed != out.Code {
		t.Errorf("sent %d and observed %d, want 500", out.Code, observed)
	}
}
