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

// start calls read in a goroutine, which ends even if nobody receives the reply.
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
// answer within a second, the error is a *MissingError, unless ctx has ended.
func Ask[T any](ctx context.Context, d *Directory, name string, read Read[T]) (T, error) {
	// A district that has timed out lately is not waited for again.
	result := reply[T]{err: errUnreachable}
	if _, unreachable := d.group([]string{name}); len(unreachable) == 0 {
		result = readWithTimeout(ctx, name, read)
		d.setUnreachable(hasTimedOut(result.err), name)
	}

	if result.err == nil {
		return result.value, nil
	}
	if ctx.Err() != nil { // the caller has given up, so the district is not to blame
		return result.value, result.err
	}
	return result.value, &MissingError{Districts: []string{name}, Cause: result.err}
}

// Gather reads districts so that the trouble of some does not keep the others from being read. It
// returns, in no order, the results of reads that together cover each district once. As a rule
// there is one for each host. If some districts fail, or do not answer in time, it returns
// the results of the others with a *MissingError. If none answers, or if one fails and ctx has ended, it returns only
// the error of one.
func Gather[T any](ctx context.Context, dir *Directory, names []string, read Read[T]) ([]T, error) {
	// A single district can hold up no other, so it gets no timeout.
	if len(names) == 1 {
		value, err := read(ctx, names)
		if err != nil {
			return nil, err
		}
		return []T{value}, nil
	}

	byHost, unreachable := dir.group(names)
	results := make(chan gathered[T], len(byHost))
	for host, names := range byHost {
		go func() { results <- readHost(ctx, host, names, read) }()
	}

	all := gathered[T]{failed: map[string]error{}}
	all.fail(errUnreachable, unreachable...) // they have timed out lately, and are not waited for again
	for range byHost {
		ofHost := <-results
		all.values = append(all.values, ofHost.values...)
		for name, err := range ofHost.failed {
			all.fail(err, name)
			// The mark spares later callers a wait, so only a timeout sets it, and not a prompt error.
			dir.setUnreachable(hasTimedOut(err), name)
		}
	}
	if len(all.failed) == 0 {
		return all.values, nil
	}

	missing := slices.Sorted(maps.Keys(all.failed))
	cause := all.failed[missing[0]]
	// A *MissingError invites the caller to go on with a part. Without any result there is no such part, and once ctx
	// has ended the failures may be the caller's doing and not the districts'.
	if len(all.values) == 0 || ctx.Err() != nil {
		return nil, cause
	}
	return all.values, &MissingError{Districts: missing, Cause: cause}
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

// readHost reads the districts of a host in one call. If that fails or takes long, it also reads them one by one, and
// takes whichever succeeds first. For a named host it takes the results of the single districts even if all have
// failed, so that the other hosts need not wait. host is "" if the store has only one machine.
func readHost[T any](ctx context.Context, host string, names []string, read Read[T]) gathered[T] {
	if len(names) == 1 { // the joint call would be the same read, but without a timeout
		return readEach(ctx, host, names, read)
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	// Each channel is set to nil once it has served, which takes it out of the select.
	together := read.start(ctx, names)
	split := time.After(splitAfter)
	apart := make(chan gathered[T], 1)

	var oneByOne gathered[T]
	for together != nil || apart != nil {
		select {
		case result := <-together:
			if result.err == nil {
				return gathered[T]{values: []T{result.value}}
			}
			together = nil
		case <-split:
		case oneByOne = <-apart:
			if len(oneByOne.values) > 0 || host != "" {
				return oneByOne
			}
			// The store's only machine may be slow as a whole. There is nobody to serve instead,
			// so go on waiting for the joint call, unless it has failed already.
			apart = nil
		}

		// The first time here, the joint call has failed or is slow.
		if split != nil {
			split = nil
			go func(done chan<- gathered[T]) { done <- readEach(ctx, host, names, read) }(apart)
		}
	}
	return oneByOne
}

// readEach reads the districts of a host one by one.
func readEach[T any](ctx context.Context, host string, names []string, read Read[T]) gathered[T] {
	all := gathered[T]{failed: map[string]error{}}
	split := min(len(names), maxAsked)
	first := names[:split]
	rest := names[split:]

	// If none of the first few answers, a named host is taken to be down, and the rest are not waited for.
	all.readConcurrently(ctx, first, read)
	if len(all.values) == 0 && host != "" {
		all.fail(all.failed[names[0]], rest...)
		return all
	}

	all.readConcurrently(ctx, rest, read)
	return all
}

// readConcurrently reads each district in a call of its own, maxAsked at a time, and adds the results to g.
func (g *gathered[T]) readConcurrently(ctx context.Context, names []string, read Read[T]) {
	var mu sync.Mutex
	concurrent.Each(len(names), maxAsked, func(i int) {
		result := reply[T]{err: unavailable(ctx)}
		if result.err == nil {
			result = readWithTimeout(ctx, names[i], read)
		}

		mu.Lock()
		defer mu.Unlock()
		if result.err != nil {
			g.fail(result.err, names[i])
			return
		}
		g.values = append(g.values, result.value)
	})
}

// unavailable returns the store's error for a context that has ended, or nil.
func unavailable(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("%w: %w", store.ErrUnavailable, err)
	}
	return nil
}
