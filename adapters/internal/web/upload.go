package web

import (
	"io"
	"net/http"
	"time"
)

// An upload may take startTime, and a second more for each minBytesPerSecond that have arrived. A weak telephone signal
// is fast enough, but whoever sends a byte now and then cannot keep a connection.
const (
	startTime         = 30 * time.Second
	minBytesPerSecond = 4 << 10
)

// ReceiveUpload returns the body of a request that brings files. Reading it fails after maxBytes, if the sender is too
// slow, and at the latest after [TransferTimeout]. It is only for a sender who is known.
func ReceiveUpload(w http.ResponseWriter, r *http.Request, maxBytes int64) io.Reader {
	paced := &pacedBody{
		body:    http.MaxBytesReader(w, r.Body, maxBytes),
		control: http.NewResponseController(w),
		began:   time.Now(),
	}

	answerBy := paced.began.Add(TransferTimeout + startTime) // an upload that took too long is still answered
	_ = paced.control.SetWriteDeadline(answerBy)             // not every connection supports deadlines
	return paced
}

// pacedBody is the body of a request, whose deadline moves on as it arrives.
type pacedBody struct {
	body    io.Reader
	control *http.ResponseController
	began   time.Time
	arrived int64
}

func (p *pacedBody) Read(b []byte) (int, error) {
	allowed := startTime + time.Duration(p.arrived/minBytesPerSecond)*time.Second
	_ = p.control.SetReadDeadline(p.began.Add(min(allowed, TransferTimeout))) // not every connection supports deadlines

	n, err := p.body.Read(b)
	p.arrived += int64(n)
	return n, err
}
