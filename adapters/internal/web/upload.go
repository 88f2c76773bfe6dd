package web

import (
	"io"
	"net/http"
	"time"
)

// ReceiveUpload returns a reader for the body of a file upload. Reading fails after maxBytes, or if the client sends
// too slowly. An upload may keep the connection open for up to 15 minutes, so call ReceiveUpload only for an
// authenticated client.
func ReceiveUpload(w http.ResponseWriter, r *http.Request, maxBytes int64) io.Reader {
	paced := &pacedBody{
		body:    http.MaxBytesReader(w, r.Body, maxBytes),
		control: http.NewResponseController(w),
		pace:    pace{began: time.Now()},
	}

	answerBy := paced.began.Add(maxTransferTime + startTime) // leave time to send an error after a timeout
	_ = paced.control.SetWriteDeadline(answerBy)             // not every connection supports deadlines
	return paced
}

// pacedBody is a request body for uploads that cuts off slow clients. Each read extends the connection's read deadline
// in proportion to the bytes received.
type pacedBody struct {
	pace
	body    io.Reader
	control *http.ResponseController
}

func (p *pacedBody) Read(b []byte) (int, error) {
	_ = p.control.SetReadDeadline(p.deadline()) // not every connection supports deadlines

	n, err := p.body.Read(b)
	p.bytes += int64(n)
	return n, err
}
