// Package directory lists the districts (tenants) in a store and caches their configuration, for commands, queries and
// background work. It isolates failures: if one district times out, a read across districts returns the others and
// reports which district is missing.
//
//   - [Directory] lists the districts and their database hosts, and remembers which districts have timed out. Reads of
//     many districts go through [Gather], which names the unreadable districts in a [MissingError].
//   - [ConfigLogs] caches each district's configuration log, and appends to it.
//   - [Districts] reads where each district's logs end. It also reads small summaries of the configurations, so that a
//     query across districts need not load every configuration log.
//
// The package reads no cases. The rules for a valid configuration change are in package configlog.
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

	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/store"
)

const (
	// splitAfter is how long a combined read of several districts may take before the districts are also read
	// separately.
	splitAfter = 200 * time.Millisecond
	// maxAsked is how many districts of one database host are read concurrently when they are read separately. If the
	// first maxAsked reads all fail, the host is considered down.
	maxAsked = 4
	// unreachableMemory is how long a district that has timed out is reported as unreachable without being tried again.
	unreachableMemory = 10 * time.Second
)

// errUnreachable is the error for a district whose read has timed out.
var errUnreachable = fmt.Errorf("%w: no answer within %s", store.ErrUnavailable, concurrent.Timeout)

// hasTimedOut reports whether err, the result of reading one district, means that this district itself timed out.
func hasTimedOut(err error) bool {
	return err == errUnreachable //nolint:errorlint // a *MissingError that wraps it may be about another district
}

// MissingError reports that some districts could not be read. The results for any other districts are still valid, so
// the caller may continue without the missing districts.
type MissingError struct {
	// Districts holds the sorted names of the missing districts. Cause is the error for the first of them.
	Districts []string
	Cause     error
}

func (e *MissingError) Error() string {
	names := strings.Join(e.Districts[:min(len(e.Districts), concurrent.MaxErrors)], ", ")
	return fmt.Sprintf("%d district(s) cannot be read (%s): %v", len(e.Districts), names, e.Cause)
}

func (e *MissingError) Unwrap() error { return e.Cause }

// Unreachable returns a *MissingError that reports a timeout for the given district. Use it to fail quickly when the
// district's database host is already known to be down.
func Unreachable(district string) error { return &MissingError{[]string{district}, errUnreachable} }

// Missing separates a partial failure from a complete failure. If err is a *MissingError, it returns the names of the
// unreadable districts and a nil error. Otherwise it returns err unchanged.
func Missing(err error) ([]string, error) {
	if missing, ok := errors.AsType[*MissingError](err); ok {
		return missing.Districts, nil
	}
	return nil, err
}

// Directory lists the districts in a store. It remembers which database host has each district, and which districts
// have recently timed out. It is safe for concurrent use.
type Directory struct {
	store store.Store

	mu            sync.Mutex
	hosts         map[string]string    // district → host, as last listed; empty for a single-host store
	unreachableAt map[string]time.Time // district → time of its last timeout
	names         []string             // as last listed; nil before the first listing
}

// New returns a Directory for the districts in s. It does not access the store.
func New(s store.Store) *Directory {
	return &Directory{store: s, unreachableAt: map[string]time.Time{}}
}

// StartFrom copies another directory's districts, hosts and recent timeouts into d, so that d does not wait for
// districts that are already known to be down. Call it before d is used.
func (d *Directory) StartFrom(other *Directory) {
	other.mu.Lock()
	defer other.mu.Unlock()
	d.hosts = other.hosts
	d.names = other.names
	d.unreachableAt = maps.Clone(other.unreachableAt)
}

// Names returns the sorted names of all districts. It reads only the store's index of districts, not the districts
// themselves. The result may include a district whose creation failed before its first record was stored.
func (d *Directory) Names(ctx context.Context) ([]string, error) {
	listings, err := d.store.Directory(ctx)
	if err != nil {
		return nil, err
	}

	// Also remember which database host holds each district, so that [Gather] can group districts without accessing the
	// store. The map stays empty if the store is on one machine.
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

// LastNames returns the names of all districts from the most recent listing, without accessing the store. The caller
// must not modify the result.
func (d *Directory) LastNames() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.names
}

// isOneHealthyMachine reports whether all districts are on one database host and none is marked as timed out. They can
// then be read in a single call. It returns false until the districts have been listed.
func (d *Directory) isOneHealthyMachine() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.names) > 0 && len(d.hosts) == 0 && len(d.unreachableAt) == 0
}

// setNames replaces the cached list of district names after all districts have been read. It does not record their
// database hosts, so use it only if the store has a single host.
func (d *Directory) setNames(all []store.District) {
	names := make([]string, len(all))
	for i := range all {
		names[i] = all[i].Name
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	d.names = names
}

// Host returns the database host that stores the named district, as of the last listing. It returns "" if the store has
// only one machine, or if the district is unknown.
func (d *Directory) Host(name string) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.hosts[name]
}

// group groups the named districts by their database host. For a store on one machine, the only key is "". Districts
// that have timed out recently go in the second result instead.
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

// setUnreachable marks the named districts as having just timed out, or clears that mark if isUnreachable is false.
// [Ask] and [Gather] skip a marked district for a while, instead of waiting for it again.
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

// Probe checks whether unreachable districts are responding again. A district is marked as unreachable when a read of
// it times out, and requests then skip it.
//
// Probe reads one marked district on each database host. If that read times out too, it renews the marks of that host's
// districts. Otherwise it clears them.
//
// Probe always returns false and nil. It has these results so that the scheduler can run it as a periodic job.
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
			// The mark exists only to save callers from waiting, so even a quick error clears it.
			d.setUnreachable(hasTimedOut(result.err), names...)
		})
	}
	probes.Wait()
	return false, nil
}
