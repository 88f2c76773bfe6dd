package directory

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/store"
)

// Read is a function that reads some data for the named districts, for use with [Gather] and [Ask]. It must be safe for
// concurrent calls, even for the same district. A slow call may be abandoned, and so may still be running after Gather
// or Ask has returned.
type Read[T any] func(ctx context.Context, names []string) (T, error)

// reply holds the results of one call to a [Read] function.
type reply[T any] struct {
	value T
	err   error
}

// start calls read in a new goroutine, and returns a channel that receives the result. The channel is buffered, so the
// caller may abandon it without leaking the goroutine.
func (read Read[T]) start(ctx context.Context, names []string) <-chan reply[T] {
	done := make(chan reply[T], 1)
	go func() {
		value, err := read(ctx, names)
		done <- reply[T]{value, err}
	}()
	return done
}

// readWithTimeout calls read for one district. If that takes longer than concurrent.Timeout, it cancels the call and
// returns a reply whose error is errUnreachable.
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

// ReadInTime calls read for one district, and returns store.ErrUnavailable if that takes more than a second. Unlike
// [Ask], it does not skip a district that has timed out recently, and does not record a new timeout.
func ReadInTime[T any](ctx context.Context, name string, read Read[T]) (T, error) {
	r := readWithTimeout(ctx, name, read)
	return r.value, r.err
}

// Ask runs the given function to read from one district. It is for callers that can continue without the result. If the
// function fails or takes more than a second, Ask returns a *MissingError. If ctx is done, the error is returned
// without that wrapper.
//
// Timeouts are recorded in d. For a district that has timed out recently, Ask fails immediately.
func Ask[T any](ctx context.Context, d *Directory, name string, read Read[T]) (T, error) {
	result := reply[T]{err: errUnreachable}
	if _, unreachable := d.group([]string{name}); len(unreachable) == 0 {
		result = readWithTimeout(ctx, name, read)
		d.setUnreachable(hasTimedOut(result.err), name)
	}

	if result.err == nil {
		return result.value, nil
	}
	if ctx.Err() != nil { // the caller cancelled, so the district may be healthy
		return result.value, result.err
	}
	return result.value, &MissingError{Districts: []string{name}, Cause: result.err}
}

// Gather runs a read function over the named districts, without letting a slow or failing district block the others. It
// makes one call per database host. If that call fails or is slow, it makes one call for each of the host's districts.
// It returns the results of the successful calls, in no particular order. No district appears in more than one result.
//
// If some districts fail or time out, Gather returns the other results with a *MissingError. If all districts fail, or
// if any fails and ctx is done, it returns no results and one district's error.
func Gather[T any](ctx context.Context, dir *Directory, names []string, read Read[T]) ([]T, error) {
	// A single district cannot delay any other, so it needs no timeout.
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
	all.fail(errUnreachable, unreachable...) // these timed out recently, so do not wait for them again
	for range byHost {
		ofHost := <-results
		all.values = append(all.values, ofHost.values...)
		for name, err := range ofHost.failed {
			all.fail(err, name)
			// Later callers skip a district that is marked as unreachable, to avoid waiting for it. So mark it only
			// after a timeout, and not after a quick error.
			dir.setUnreachable(hasTimedOut(err), name)
		}
	}
	if len(all.failed) == 0 {
		return all.values, nil
	}

	missing := slices.Sorted(maps.Keys(all.failed))
	cause := all.failed[missing[0]]
	// A *MissingError tells the caller to continue with a partial result. Do not return one if there is no result, or
	// if the failures may be due to ctx being done.
	if len(all.values) == 0 || ctx.Err() != nil {
		return nil, cause
	}
	return all.values, &MissingError{Districts: missing, Cause: cause}
}

// gathered holds the outcome of reading several districts: the results of the successful reads, and the error for each
// district that failed.
type gathered[T any] struct {
	values []T
	failed map[string]error
}

func (g *gathered[T]) fail(err error, names ...string) {
	for _, name := range names {
		g.failed[name] = err
	}
}

// readHost reads the named districts, which are all on one database host. It first tries one combined call for all of
// them. If that call fails or is slow, it also reads each district separately, and uses whichever approach succeeds
// first.
//
// If all the separate reads fail, readHost gives up, so as not to delay the results of other hosts. The exception is a
// store with only one host (named ""), where it keeps waiting for the combined call.
func readHost[T any](ctx context.Context, host string, names []string, read Read[T]) gathered[T] {
	if len(names) == 1 { // the combined call would be the same read, but without a timeout
		return readEach(ctx, host, names, read)
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	// Each channel is set to nil once it has been used, which disables its case in the select.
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
			// The store's only machine may just be slow. There are no other hosts whose results would be delayed, so
			// keep waiting for the combined call, unless it has already failed.
			apart = nil
		}

		// The combined call has failed or is slow, so start the separate reads, but only once.
		if split != nil {
			split = nil
			go func(done chan<- gathered[T]) { done <- readEach(ctx, host, names, read) }(apart)
		}
	}
	return oneByOne
}

// readEach reads the named districts of one database host, with a separate call and timeout for each district. If the
// first few reads all fail, it assumes that the host is down. It then fails the remaining districts without trying
// them, so that the results of other hosts are not delayed.
//
// The host argument is "" if the store has only one host. There are then no other results to delay, so every district
// is tried.
func readEach[T any](ctx context.Context, host string, names []string, read Read[T]) gathered[T] {
	all := gathered[T]{failed: map[string]error{}}
	split := min(len(names), maxAsked)
	first := names[:split]
	rest := names[split:]

	all.readConcurrently(ctx, first, read)
	if len(all.values) == 0 && host != "" {
		all.fail(all.failed[names[0]], rest...)
		return all
	}

	all.readConcurrently(ctx, rest, read)
	return all
}

// readConcurrently calls read once for each named district, with a timeout, and adds the results and errors to g. It
// runs up to maxAsked calls at a time.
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

// unavailable returns nil while ctx is active. Once ctx is done, it returns ctx.Err() wrapped in store.ErrUnavailable,
// as a store call would.
func unavailable(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("%w: %w", store.ErrUnavailable, err)
	}
	return nil
}
