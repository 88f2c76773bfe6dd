package node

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
	// silenceMemory is how long nobody waits again for a district that has timed out.
	silenceMemory = 10 * time.Second
)

// errSilent is the error of a district that has timed out.
var errSilent = fmt.Errorf("%w: no answer within %s", store.ErrUnavailable, concurrent.Timeout)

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

// Missing returns the districts that a *MissingError names, or else the error.
func Missing(err error) ([]string, error) {
	if missing, ok := errors.AsType[*MissingError](err); ok {
		return missing.Districts, nil
	}
	return nil, err
}

// Directory knows which districts there are, where they are kept, and which of them have lately
// been silent. It is safe for concurrent use.
type Directory struct {
	store store.Store

	mu       sync.Mutex
	hosts    map[string]string    // by district, as last listed; only those with a host
	silentAt map[string]time.Time // by district
}

func newDirectory(s store.Store) *Directory {
	return &Directory{store: s, silentAt: map[string]time.Time{}}
}

// Names returns the sorted names of all districts, without asking any. Some may not exist.
func (d *Directory) Names(ctx context.Context) ([]string, error) {
	listings, err := d.store.Directory(ctx)
	if err != nil {
		return nil, err
	}
	names := make([]string, len(listings))
	hosts := map[string]string{}
	for i, l := range listings {
		if names[i] = l.Name; l.Host != "" {
			hosts[l.Name] = l.Host
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.hosts = hosts
	return names, nil
}

// host returns the machine that keeps a district, or "" if the store has only one.
func (d *Directory) host(name string) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.hosts[name]
}

// group returns districts by their host, apart from those that are silent.
func (d *Directory) group(names []string) (byHost map[string][]string, silent []string) {
	byHost = map[string][]string{}
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, name := range names {
		if at, ok := d.silentAt[name]; ok && time.Since(at) < silenceMemory {
			silent = append(silent, name)
		} else {
			byHost[d.hosts[name]] = append(byHost[d.hosts[name]], name)
		}
	}
	return byHost, silent
}

// setSilent records whether districts are silent.
func (d *Directory) setSilent(isSilent bool, names ...string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, name := range names {
		if delete(d.silentAt, name); isSilent {
			d.silentAt[name] = time.Now()
		}
	}
}

// probe asks one silent district of each host, and lets the result stand for the others. So a
// running node finds out that they are back, and no request has to wait for them meanwhile.
func (d *Directory) probe(ctx context.Context) (again bool, err error) {
	byHost := map[string][]string{}
	d.mu.Lock()
	for name := range d.silentAt {
		byHost[d.hosts[name]] = append(byHost[d.hosts[name]], name)
	}
	d.mu.Unlock()
	var probes sync.WaitGroup
	for _, names := range byHost {
		probes.Go(func() {
			r := readPatiently(ctx, names[0], func(ctx context.Context, names []string) ([]store.District, error) {
				return d.store.Districts(ctx, names...)
			})
			d.setSilent(r.err == errSilent, names...)
		})
	}
	probes.Wait()
	return false, nil
}

// Read reads something of one district or of several. It may be called concurrently, for the same
// district too, and may still run when its result is no longer wanted.
type Read[T any] func(ctx context.Context, names []string) (T, error)

// reply is the result of a Read.
type reply[T any] struct {
	value T
	err   error
}

func (read Read[T]) start(ctx context.Context, names []string) <-chan reply[T] {
	done := make(chan reply[T], 1)
	go func() {
		value, err := read(ctx, names)
		done <- reply[T]{value, err}
	}()
	return done
}

// readPatiently reads one district, or fails with errSilent.
func readPatiently[T any](ctx context.Context, name string, read Read[T]) reply[T] {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	select {
	case r := <-read.start(ctx, []string{name}):
		return r
	case <-time.After(concurrent.Timeout):
		return reply[T]{err: errSilent}
	}
}

// Ask reads a district for work that can go on without it. If the district fails, or does not
// answer within a second, the error is a *MissingError.
func Ask[T any](ctx context.Context, d *Directory, name string, read Read[T]) (T, error) {
	r := reply[T]{err: errSilent}
	if _, silent := d.group([]string{name}); len(silent) == 0 {
		r = readPatiently(ctx, name, read)
		d.setSilent(r.err == errSilent, name)
	}
	if r.err != nil && ctx.Err() == nil {
		r.err = &MissingError{[]string{name}, r.err}
	}
	return r.value, r.err
}

// Gather reads districts so that the trouble of some does not keep the others from being read. It
// returns, in no order, the results of reads that together cover each district once. As a rule
// there is one for each host. If some districts fail, or do not answer within a second, it returns
// the results of the others with a *MissingError. If none answers, it returns only the error of one.
func Gather[T any](ctx context.Context, d *Directory, names []string, read Read[T]) ([]T, error) {
	if len(names) == 1 { // nobody else is waiting
		value, err := read(ctx, names)
		if err != nil {
			return nil, err
		}
		return []T{value}, nil
	}
	byHost, silent := d.group(names)
	all := gathered[T]{failed: map[string]error{}}
	all.fail(errSilent, silent...)
	results := make(chan gathered[T], len(byHost))
	for host, names := range byHost {
		go func() { results <- readHost(ctx, host, names, read) }()
	}
	for range byHost {
		r := <-results
		all.values = append(all.values, r.values...)
		for name, err := range r.failed {
			all.fail(err, name)
			d.setSilent(err == errSilent, name)
		}
	}
	if len(all.failed) == 0 {
		return all.values, nil
	}
	missing := slices.Sorted(maps.Keys(all.failed))
	if cause := all.failed[missing[0]]; len(all.values) == 0 || ctx.Err() != nil {
		return nil, cause
	}
	return all.values, &MissingError{missing, all.failed[missing[0]]}
}

// gathered is what has been read of some districts, and why the others were not.
type gathered[T any] struct {
	values []T
	failed map[string]error
}

func (g *gathered[T]) fail(err error, names ...string) {
	for _, name := range names {
		g.failed[name] = err
	}
}

// readHost reads the districts of a host in one call. If that fails or takes long, it also reads
// them one by one, and takes whichever succeeds first.
func readHost[T any](ctx context.Context, host string, names []string, read Read[T]) gathered[T] {
	if len(names) == 1 {
		return readEach(ctx, host, names, read)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	together := read.start(ctx, names)
	split := time.After(splitAfter)
	apart := make(chan gathered[T], 1)
	var each gathered[T]
	for together != nil || apart != nil {
		select {
		case r := <-together:
			if together = nil; r.err == nil {
				return gathered[T]{values: []T{r.value}}
			}
		case <-split:
		case each = <-apart:
			// If the store's only machine is slow as a whole, there is nobody to serve instead.
			if apart = nil; len(each.values) > 0 || host != "" {
				return each
			}
		}
		if split != nil {
			split = nil
			go func(done chan<- gathered[T]) { done <- readEach(ctx, host, names, read) }(apart)
		}
	}
	return each
}

// readEach reads the districts of a host one by one.
func readEach[T any](ctx context.Context, host string, names []string, read Read[T]) gathered[T] {
	g := gathered[T]{failed: map[string]error{}}
	var mu sync.Mutex
	readAll := func(names []string) {
		var reads sync.WaitGroup
		slots := make(chan struct{}, maxAsked)
		for _, name := range names {
			slots <- struct{}{}
			reads.Go(func() {
				r := reply[T]{err: unavailable(ctx)}
				if r.err == nil {
					r = readPatiently(ctx, name, read)
				}
				<-slots
				mu.Lock()
				defer mu.Unlock()
				if r.err != nil {
					g.fail(r.err, name)
				} else {
					g.values = append(g.values, r.value)
				}
			})
		}
		reads.Wait()
	}
	first := min(len(names), maxAsked)
	if readAll(names[:first]); len(g.values) == 0 && host != "" {
		g.fail(g.failed[names[0]], names[first:]...)
	} else {
		readAll(names[first:])
	}
	return g
}

// unavailable returns the store's error for a context that has ended, or nil.
func unavailable(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("%w: %w", store.ErrUnavailable, err)
	}
	return nil
}

// Logs returns those of the named districts that exist, sorted, or all if none is named. Its errors
// are those of [Gather].
func (n *Node) Logs(ctx context.Context, names ...string) (all []store.District, err error) {
	if len(names) == 0 {
		if names, err = n.Directory.Names(ctx); err != nil {
			return nil, err
		}
	}
	parts, err := Gather(ctx, n.Directory, names, n.readLogs)
	all = slices.Concat(parts...)
	slices.SortFunc(all, func(a, b store.District) int { return strings.Compare(a.Name, b.Name) })
	return all, err
}

// Reach returns a *MissingError unless a district answers, as [Ask] does.
func (n *Node) Reach(ctx context.Context, name string) error {
	_, err := Ask(ctx, n.Directory, name, n.readLogs)
	return err
}

func (n *Node) readLogs(ctx context.Context, names []string) ([]store.District, error) {
	found, err := n.Store.Districts(ctx, names...)
	n.Districts.noteCurrent(ctx, found)
	return found, err
}
