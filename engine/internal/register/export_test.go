package register

// Seal gives any record valid bytes and a valid hash.
func (r *Record) Seal() { r.seal() }
