package httppost_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"

	"github.com/motcua/motcua/adapters/httppost"
)

// A sender refuses to connect to internal addresses, such as localhost, unless they are explicitly allowed.
func Example() {
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		fmt.Printf("received %s: %s\n", r.Header.Get("Webhook-Id"), body)
	}))
	defer receiver.Close()

	send := func(sender *httppost.Sender) error {
		const secret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"
		return sender.Send(context.Background(), receiver.URL, []string{secret}, "message_1", []byte(`{"type":"ping"}`))
	}

	// By default, no internal address is allowed.
	err := send(httppost.NewSender(nil))
	fmt.Println("rejected:", errors.Is(err, httppost.ErrInternal))

	loopback := []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("::1/128")}
	err = send(httppost.NewSender(loopback))
	fmt.Println(err)
	// Output:
	// rejected: true
	// received message_1: {"type":"ping"}
	// <nil>
}
