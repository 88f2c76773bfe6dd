package bench

import (
	"encoding/binary"
	"os"
	"sync"
)

// walCounter counts the bytes that SQLite appends to its write-ahead log (WAL). The log consists of frames, each
// holding one page, and walCounter reads the number of the last frame from SQLite's -shm file.
//
// Call poll after every commit, because the frame number restarts at 1 whenever SQLite resets the log.
type walCounter struct {
	path string

	mu    sync.Mutex
	index *os.File
	last  uint32
	bytes int64
}

// frameHeaderSize is the size in bytes of the header that precedes each page in SQLite's write-ahead log.
const frameHeaderSize = 24

// reset sets the byte count to zero, and starts counting from the current end of the write-ahead log.
func (w *walCounter) reset() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.index != nil {
		_ = w.index.Close() // the file is read-only, so no data can be lost
		w.index = nil
	}
	_, w.last = w.frame()
	w.bytes = 0
}

// poll adds to w.bytes the size of the frames (pages with their headers) that SQLite has appended to its write-ahead
// log since the last poll. If the frame number has gone down, SQLite has restarted the log, and all its frames are new.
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

// total returns the number of bytes that were appended to the write-ahead log between the last reset and the last poll.
func (w *walCounter) total() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.bytes
}

// frame returns SQLite's page size in bytes, and the number of the last frame (logged page) in its write-ahead log. It
// reads both from the log's index, the -shm file, and returns zeros if that file cannot be read. The caller must hold
// w.mu.
func (w *walCounter) frame() (page int64, frame uint32) {
	// Open the index lazily, because it does not exist until SQLite has opened the database.
	if w.index == nil {
		index, err := os.Open(w.path + "-shm")
		if err != nil {
			return 0, 0
		}
		w.index = index
	}

	// At offset 14, the index's header has the page size (two bytes), followed by the number of the last frame (four
	// bytes).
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
