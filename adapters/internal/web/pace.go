package web

import "time"

// An upload or a download may take startTime, and a second more for each minBytesPerSecond that have been transferred,
// up to maxTransferTime. A weak telephone signal is fast enough, but whoever sends or takes a byte now and then cannot
// keep a connection.
const (
	startTime         = 30 * time.Second
	minBytesPerSecond = 4 << 10
	maxTransferTime   = 15 * time.Minute
)

// pace is the progress of an upload or a download.
type pace struct {
	began time.Time
	bytes int64
}

// deadline returns the end of the time that the transfer has earned so far.
func (p *pace) deadline() time.Time {
	earned := startTime + time.Duration(p.bytes/minBytesPerSecond)*time.Second
	return p.began.Add(min(earned, maxTransferTime))
}
