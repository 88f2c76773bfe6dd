package txn

// ForgetRead frees the cases that a query has replayed so far. A query that visits many cases once each calls it
// between pages, and would otherwise keep up to twice [PageWithRelatives] of them. Outside a query, it does nothing.
func (cs *Cases) ForgetRead() {
	if cs.page != nil {
		cs.page.Clear()
	}
}
