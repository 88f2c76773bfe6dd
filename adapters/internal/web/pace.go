package web

import "time"

// Time limits for uploads and downloads. A transfer may take startTime, plus one second for every minBytesPerSecond
// bytes transferred, but at most maxTransferTime. These limits allow for a weak mobile connection, but stop a client
// from holding a connection open by transferring a byte now and then.
const (
	startTime         = 30 * time.Second
	minBytesPerSecond = 4 << 10
	maxTransferTime   = 15 * time.Minute
)

// pace tracks the start time and the bytes transferred of an upload or download, so that slow clients can be cut off.
type pace struct {
	began time.Time
	bytes int64
}

// deadline returns the time at which to abort an upload or download unless more bytes are transferred. A transfer gets
// 30 seconds to begin with, and earns one more second for every 4 KiB, up to maxTransferTime.
func (p *pace) deadline() time.Time {
	earned := startTime + time.Duration(p.bytes/minBytesPerSecond)*time.Second
	return p.began.Add(min(earned, maxTransferTime))
}
