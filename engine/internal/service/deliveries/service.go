// Package deliveries handles the failures of outgoing messages. Event handlers, webhooks and notifications send their
// messages through it, and it keeps a circuit breaker for each destination.
//
// It also lists and retries failed deliveries. A parked case is waiting for one of its entries to be delivered again. A
// dead letter is an entry that a subscriber has rejected.
package deliveries

import (
	"sync"

	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
)

// Service sends messages through a circuit breaker for each destination, and retries failed deliveries. It is safe for
// concurrent use.
type Service struct {
	districts    *districtconfig.Service // supplies the store and the clock
	destinations concurrent.Map          // maps a destination's name to its *destination
}

// New returns a Service that uses the store and the clock of d. An engine has one such Service.
func New(d *districtconfig.Service) *Service {
	return &Service{districts: d, destinations: new(sync.Map)}
}

// Over returns a service that shares the circuit breakers of svc, but uses the store and the clock of d.
func (svc *Service) Over(d *districtconfig.Service) *Service {
	return &Service{districts: d, destinations: svc.destinations}
}
