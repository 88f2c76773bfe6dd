// Package directory knows the districts of a store, and reads them so that one district's trouble stays its own.
//
//   - [Directory] lists the districts and their hosts, and remembers which have timed out. Whatever reads many
//     districts goes through [Gather], which returns what it could read and names the rest in a [MissingError].
//   - [Registers] caches the register of each district, and appends to it.
//   - [Districts] says where the logs of districts end, and reads their metadata, so that a question about many
//     districts needs none of their registers.
//
// It reads no case. What a change of a register may contain is decided in package register.
package directory

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/store"
)

const (
	// splitAfter is how long a read of several districts may take before they are also read one by one.
	splitAfter = 200 * time.Millisecond
	// maxAsked is how many districts of a host are read one by one at a time. If that many have
	// failed and none has answered, the host is down.
	maxAsked = 4
	// unreachableMemory is how long nobody waits again for a district that has timed out.
	unreachableMemory = 10 * time.Second
)

// errUnreachable is the error of a district that has timed out.
var errUnreachable = fmt.Errorf("%w: no answer within %s", store.ErrUnavailable, concurrent.Timeout)

// hasTimedOut reports whether err means that the very district that was read has timed out.
func hasTimedOut(err error) bool {
	return err == errUnreachable //nolint:errorlint // a *MissingError that wraps it may be about another district
}

// MissingError reports that some districts could not be read, while others could.
type MissingError struct {
	// Districts are sorted. Cause is the error of the first.
	Districts []string
	Cause     error
}

func (e *MissingError) Error() string {
	names := strings.Join(e.Districts[:min(len(e.Districts), concurrent.MaxErrors)], ", ")
	return fmt.Sprintf("%d district(s) cannot be read (%s): %v", len(e.Districts), names, e.Cause)
}

func (e *MissingError) Unwrap() error { return e.Cause }

// Unreachable returns the *MissingError of a district that is known not to answer.
func Unreachable(district string) error { return &MissingError{[]string{district}, errUnreachable} }

// Missing returns the districts that a *MissingError names, or else the error.
func Missing(err error) ([]string, error) {
	if missing, ok := errors.AsType[*MissingError](err); ok {
		return missing.Districts, nil
	}
	return nil, err
}

// Directory knows which districts there are, where they are kept, and which of them have lately
// been unreachable. It is safe for concurrent use.
type Directory struct {
	store store.Store

	mu            sync.Mutex
	hosts         map[string]string    // by district, as last listed; only those with a host
	unreachableAt map[string]time.Time // by district
	names         []string             // as last listed; nil before that
}

// New returns the directory of a store.
func New(s store.Store) *Directory {
	return &Directory{store: s, unreachableAt: map[string]time.Time{}}
}

// StartFrom gives an unused directory a copy of what another knows, so that it waits for no district that is down.
func (d *Directory) StartFrom(other *Directory) {
	other.mu.Lock()
	defer other.mu.Unlock()
	d.hosts = other.hosts
	d.names = other.names
	d.unreachableAt = maps.Clone(other.unreachableAt)
}

// Names returns the sorted names of all districts, without asking any. It may list one that does not exist, because
// its first record was never stored.
func (d *Directory) Names(ctx context.Context) ([]string, error) {
	listings, err := d.store.Directory(ctx)
	if err != nil {
		return nil, err
	}

	// The hosts are remembered on the way, so that [Gather] can group districts without asking the store. A store on
	// one machine names no host, and the map then stays empty.
	names := make([]string, len(listings))
	hosts := map[string]string{}
	for i, listing := range listings {
		names[i] = listing.Name
		if listing.Host != "" {
			hosts[listing.Name] = listing.Host
		}
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	d.hosts = hosts
	d.names = slices.Clone(names)
	return names, nil
}

// LastNames returns the districts as they were last listed. It asks no store. The caller must not change the slice.
func (d *Directory) LastNames() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.names
}

// isOneHealthyMachine reports whether the store is known to keep all districts on one machine, and none has timed out.
func (d *Directory) isOneHealthyMachine() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.names) > 0 && len(d.hosts) == 0 && len(d.unreachableAt) == 0
}

// setNames records the districts of a store that has one machine.
func (d *Directory) setNames(all []store.District) {
	names := make([]string, len(all))
	for i := range all {
		names[i] = all[i].Name
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	d.names = names
}

// Host returns the machine that keeps a district, or "" if the store has only one.
func (d *Directory) Host(name string) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.hosts[name]
}

// group returns districts by their host, apart from those that are unreachable.
func (d *Directory) group(names []string) (byHost map[string][]string, unreachable []string) {
	byHost = map[string][]string{}
	d.mu.Lock()
	defer d.mu.Unlock()

	for _, name := range names {
		if at, ok := d.unreachableAt[name]; ok && time.Since(at) < unreachableMemory {
			unreachable = append(unreachable, name)
			continue
		}
		host := d.hosts[name]
		byHost[host] = append(byHost[host], name)
	}
	return byHost, unreachable
}

// setUnreachable records whether districts are unreachable.
func (d *Directory) setUnreachable(isUnreachable bool, names ...string) {
	d.mu.Lock()
	defer d.mu.Unlock()

	for _, name := range names {
		if isUnreachable {
			d.unreachableAt[name] = time.Now()
		} else {
			delete(d.unreachableAt, name)
		}
	}
}

// Probe asks one unreachable district of each host, and lets the result stand for the others. So a
// running node finds out that they are back, and renews the mark that spares requests a wait for those that are not.
// The results are always false and nil; they are there because the scheduler runs Probe as a job.
func (d *Directory) Probe(ctx context.Context) (again bool, err error) {
	byHost := map[string][]string{}
	d.mu.Lock()
	for name := range d.unreachableAt {
		host := d.hosts[name]
		byHost[host] = append(byHost[host], name)
	}
	d.mu.Unlock()

	read := func(ctx context.Context, names []string) ([]store.District, error) {
		return d.store.Districts(ctx, names...)
	}
	var probes sync.WaitGroup
	for _, names := range byHost {
		probes.Go(func() {
			result := readWithTimeout(ctx, names[0], read)
			// The mark only spares callers a wait, so a prompt error clears it just as an answer does.
			d.setUnreachable(hasTimedOut(result.err), names...)
		})
	}
	probes.Wait()
	return false, nil
}
