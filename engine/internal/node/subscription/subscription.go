// Package subscription hands the entries of logs to the handlers of a program: at least once, and in order within a
// case. Engine.On, workers, webhooks and notifications all stand on it.
//
// The [Dispatcher] has a subscriber for each [Subscription] in each district. A subscriber works in sessions under a
// lease of its own, so a slow handler holds up neither timers nor other subscriptions. A case whose entry fails is
// [Parked] and retried, and an entry that is rejected for good becomes a [DeadLetter].
//
// The package changes no case and has no loop that polls the store. Package scheduler tells it of commits and of the
// ends of logs, and delivers the messages between cases itself.
package subscription

import (
	"context"
	"strings"

	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// subscriptionPrefix begins the name of a subscription's cursor in a district's log.
const subscriptionPrefix = "on:"

// BuiltInPrefix begins the names of the subscriptions that send notifications. No program can choose such a name.
const BuiltInPrefix = "engine:"

// IsBuiltIn reports whether a subscription's name has the [BuiltInPrefix].
func IsBuiltIn(name string) bool { return strings.HasPrefix(name, BuiltInPrefix) }

// Subscription is a named reader of the logs of districts, which hands their entries to a function:
// at least once, and in order within a case. A case whose entry fails is parked; see [Parked].
type Subscription struct {
	Name string
	// Districts are the logs to read, or nil for all, including future ones.
	Districts []string
	// Wants selects the entries to handle. Nil selects all.
	Wants func(*journal.Entry) bool
	// Handle is called concurrently for different cases. It must return soon after ctx ends. An error that matches
	// [ErrRejected] makes the entry a dead letter. Any other error parks the case, and a [PostponedError] says until
	// when.
	Handle func(context.Context, Delivery) error
	// WantsEpochs says that Handle also gets each epoch that may have lost work, before any entry written in it.
	WantsEpochs bool
	// ReadsPresent says that Handle acts on the case as it is now, whatever the entry. Such a
	// subscription reads the past of a district that joins, and retries a parked case at each new entry. A success
	// deletes the case's dead letter.
	ReadsPresent bool
	// IgnoresTimers says that it does not matter when Handle sees the entry of a timer. A virtual clock
	// then need not stop at each timer for this subscription.
	IgnoresTimers bool

	pacer pacer
	pool  handlerPool
}

// Delivery is one attempt, counted from 1, to handle a record of a district's log.
type Delivery struct {
	store.Record
	District string
	Attempt  int
	// Epoch is set if the delivery is of an epoch instead. The record then has only Seq, the epoch's number from 1.
	Epoch *configlog.Epoch
	// Abandon fails the attempt of a Handle that does not return, and goes on with the work of its goroutine.
	// Handle must then never return; it may end that goroutine.
	Abandon func(error)
}
