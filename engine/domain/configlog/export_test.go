package configlog

// SetHash recomputes the Bytes and Hash of r, so that a test can forge a record with a valid hash.
func (r *Record) SetHash() { r.setHash() }
