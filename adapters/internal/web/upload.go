package web

import (
	"io"
	"net/http"
	"time"
)

// ReceiveUpload returns the body of a request that brings files. Reading it fails after maxBytes, or if the sender does
// not keep pace. It is only for a sender who is known.
func ReceiveUpload(w http.ResponseWriter, r *http.Request, maxBytes int64) io.Reader {
	paced := &pacedBody{
		body:    http.MaxBytesReader(w, r.Body, maxBytes),
		control: http.NewResponseController(w),
		pace:    pace{began: time.Now()},
	}

	answerBy := paced.began.Add(maxTransferTime + startTime) // an upload that took too long is still answered
	_ = paced.control.SetWriteDeadline(answerBy)             // not every connection supports deadlines
	return paced
}

// pacedBody is the body of a request, whose deadline moves on as it arrives.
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
