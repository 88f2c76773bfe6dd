package configlog

// Checkpoint gives any record valid bytes and a valid hash.
func (r *Record) Checkpoint() { r.checkpoint() }
