package postgres

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/lib/pq"

	"github.com/motcua/motcua/engine/store"
)

// translate wraps a driver error in an error of package store, unless it already is one.
func translate(err error) error {
	if err == nil || store.IsStoreError(err) {
		return err
	}
	switch code := sqlState(err); {
	case errors.Is(err, sql.ErrNoRows):
		return fmt.Errorf("%w: %w", store.ErrNotFound, err)
	case code == "": // the network, the pool, the context
		return fmt.Errorf("%w: %w", store.ErrUnavailable, err)
	default:
		return fmt.Errorf("%w: %w", errorForCode(code), err)
	}
}

// sqlState returns the SQLSTATE of any driver's error, or "" if the server has not sent one.
func sqlState(err error) string {
	var e interface{ SQLState() string }
	if errors.As(err, &e) {
		return e.SQLState()
	}
	return ""
}

// hasState reports whether the SQLSTATE of an error is one of some codes, or is in one of some classes.
func hasState(err error, codesOrClasses ...string) bool {
	state := sqlState(err)
	return slices.ContainsFunc(codesOrClasses, func(prefix string) bool { return strings.HasPrefix(state, prefix) })
}

// errorForCode returns the error of package store for an SQLSTATE.
func errorForCode(code string) error {
	switch code {
	case "3D000": // no such database
		return store.ErrMissing
	case "53100":
		return store.ErrNoSpace
	case "55P03":
		return store.ErrLocked
	case "XX000": // an internal error, which is how Citus reports much that passes
		return store.ErrUnavailable
	case "42P01", "42703", "42883", "42804", "3F000": // a table, column or function is missing or different
		return store.ErrCorrupt
	}
	switch code[:2] {
	case "22", "54": // an invalid value, or one too large
		return store.ErrInvalid
	case "23", "XX": // a stored row violates a constraint, or data is damaged
		return store.ErrCorrupt
	}
	return store.ErrUnavailable // for example a lost privilege, a failover to a standby, a timeout
}

// The retry policy for statements that the server has rolled back.
const (
	attempts   = 5
	shortPause = 5 * time.Millisecond
	longPause  = 200 * time.Millisecond
)

// isTransient reports whether the server rolled the statement back for a temporary reason: a
// serialization failure, a deadlock or a lock timeout.
func isTransient(err error) bool {
	return hasState(err, "40001", "40P01", "55P03")
}

// isPoison reports whether the server rejected the data, so that the batch may succeed without one
// of its changes.
func isPoison(err error) bool { return hasState(err, "22", "23", "54") }

// isLost reports whether the connection broke or could not be opened.
func isLost(err error) bool {
	if sqlState(err) == "" {
		return !errors.Is(err, sql.ErrNoRows) && !errors.Is(err, context.Canceled) && !errors.Is(err, context.DeadlineExceeded)
	}
	return hasState(err, "08", "57", "25006") && !hasState(err, "57014")
}

// isOfWorker reports whether a coordinator says that a connection broke, and goes on with the session.
// It was then its connection to a worker. Only the errors of lib/pq tell that; with another driver the
// store closes its idle connections needlessly.
func isOfWorker(err error) bool {
	e := pq.As(err)
	return e != nil && !e.Fatal() && e.Code != "25006"
}

// retry repeats do, with jittered pauses, while it fails with a transient error.
func retry(ctx context.Context, do func() error) error {
	pause := shortPause
	for i := 1; ; i++ {
		err := do()
		if err == nil || i == attempts || !isTransient(err) {
			return err
		}
		select {
		case <-time.After(rand.N(pause)):
		case <-ctx.Done():
			return err
		}
		pause = min(2*pause, longPause)
	}
}

// isDuplicate reports whether another session created the same object first.
func isDuplicate(err error) bool { return hasState(err, "23505", "42P06") }
