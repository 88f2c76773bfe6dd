package hook

// Key is the argument of Engine.Core and Client.Core, the two methods through which features reach the core. Only
// motcua's own packages can name this type, which keeps those methods out of the public API.
type Key struct{ _ struct{} }

// Mode says what a feature's call is going to do, so that the core can prepare for it. The modes are
// documented in package core.
type Mode uint8

// The modes.
const (
	Present Mode = iota
	Change
	UnheldChange
	Query
	CaseQuery
	RegisterQuery
)
