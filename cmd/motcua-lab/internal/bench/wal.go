package bench

import (
	"encoding/binary"
	"os"
	"sync"
)

// walCounter counts the bytes that SQLite appends to its write-ahead log, from the number of the last frame in the WAL
// index. It must be polled after every commit, because the frame number restarts at 1 when the log is reset.
type walCounter struct {
	path string

	mu    sync.Mutex
	index *os.File
	last  uint32
	bytes int64
}

// frameHeaderSize is the number of bytes before the page in a frame.
const frameHeaderSize = 24

// reset starts counting at the current end of the log.
func (w *walCounter) reset() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.index != nil {
		_ = w.index.Close() // it was only read
		w.index = nil
	}
	_, w.last = w.frame()
	w.bytes = 0
}

// poll counts the frames since the last poll.
func (w *walCounter) poll() {
	w.mu.Lock()
	defer w.mu.Unlock()
	page, frame := w.frame()
	grown := frame - w.last
	if frame < w.last {
		grown = frame
	}
	w.last = frame
	w.bytes += int64(grown) * (frameHeaderSize + page)
}

// total returns the bytes since the last reset.
func (w *walCounter) total() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.bytes
}

// frame returns the page size and the number of the last frame, or zeros if the WAL index cannot be read.
func (w *walCounter) frame() (page int64, frame uint32) {
	// SQLite creates the index when the database is opened, so it may not exist yet, and each call tries again.
	if w.index == nil {
		index, err := os.Open(w.path + "-shm")
		if err != nil {
			return 0, 0
		}
		w.index = index
	}

	// From byte 14, the header of the WAL index has the page size in two bytes, and the last frame in four.
	var head [6]byte
	if _, err := w.index.ReadAt(head[:], 14); err != nil {
		return 0, 0
	}
	page = int64(binary.NativeEndian.Uint16(head[:]))
	if page == 1 {
		page = 1 << 16 // SQLite writes 1 for this size, which does not fit into two bytes
	}
	return page, binary.NativeEndian.Uint32(head[2:])
}

func (w *walCounter) close() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.index != nil {
		_ = w.index.Close()
	}
}
