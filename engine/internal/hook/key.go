package hook

// Key is the argument of Engine.Core and Client.Core, the two methods through which features reach the core. Its only
// valid value is [CoreKey]. An internal type alone would not protect those methods, because a generic function can make
// the zero value of a type that it cannot name.
type Key struct{ secret *byte }

// CoreKey opens Engine.Core and Client.Core. Only motcua's own packages can import it.
var CoreKey = Key{new(byte)}

// Check panics unless k is [CoreKey].
func (k Key) Check() {
	if k != CoreKey {
		panic("engine: Core is only for motcua's own packages")
	}
}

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
