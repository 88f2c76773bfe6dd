package server

import (
	"net"
	"net/http"
	"slices"
	"testing"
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

// With a limit of eight, four connections may be without a header. Callers 0 and 2 send theirs, so the seventh
// caller displaces caller 1, and the eighth caller 3.
func TestSlowHeadersMakeRoomForNewCallers(t *testing.T) {
	web := &http.Server{}
	takeTurnsWhenCrowded(web, 8)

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
