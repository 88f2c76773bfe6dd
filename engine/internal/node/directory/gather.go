package directory

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/store"
)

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

// readWithTimeout reads one district, or fails with errUnreachable.
func readWithTimeout[T any](ctx context.Context, name string, read Read[T]) reply[T] {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	select {
	case r := <-read.start(ctx, []string{name}):
		return r
	case <-time.After(concurrent.Timeout):
		return reply[T]{err: errUnreachable}
	}
}

// ReadInTime reads a district, and fails with store.ErrUnavailable if that takes more than a second. Unlike [Ask], it
// asks even a district that has timed out lately, and remembers nothing.
func ReadInTime[T any](ctx context.Context, name string, read Read[T]) (T, error) {
	r := readWithTimeout(ctx, name, read)
	return r.value, r.err
}

// Ask reads a district for work that can go on without it. If the district fails, or does not
// answer within a second, the error is a *MissingError.
func Ask[T any](ctx context.Context, d *Directory, name string, read Read[T]) (T, error) {
	r := reply[T]{err: errUnreachable}
	if _, unreachable := d.group([]string{name}); len(unreachable) == 0 {
		r = readWithTimeout(ctx, name, read)
		d.setUnreachable(r.err == errUnreachable, name)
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
	byHost, unreachable := d.group(names)
	all := gathered[T]{failed: map[string]error{}}
	all.fail(errUnreachable, unreachable...)
	results := make(chan gathered[T], len(byHost))
	for host, names := range byHost {
		go func() { results <- readHost(ctx, host, names, read) }()
	}
	for range byHost {
		r := <-results
		all.values = append(all.values, r.values...)
		for name, err := range r.failed {
			all.fail(err, name)
			d.setUnreachable(err == errUnreachable, name)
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
					r = readWithTimeout(ctx, name, read)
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
