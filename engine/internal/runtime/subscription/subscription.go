// Package subscription delivers journal entries to handler functions, at least once and in order within each case.
// Engine.On, Engine.Work, webhooks and notifications are all built on it.
//
// Each node has one [Dispatcher]. For each [Subscription] and district, the dispatcher has a subscriber that reads the
// district's log, which lists the entries of all its cases. A subscriber runs under its own lease, so a slow handler
// delays neither timers nor other subscriptions. One period of holding that lease is called a session.
//
// If a handler fails, the case is [Parked] and retried later, while other cases continue. An entry that is rejected
// permanently becomes a [DeadLetter].
//
// The package does not change cases or poll for new entries. Package scheduler tells it about commits and the lengths
// of the logs. Messages between cases are delivered by the scheduler, not by this package.
package subscription

import (
	"context"
	"strings"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/store"
)

// subscriptionPrefix begins the name of the stored cursor that holds a subscription's position in a district's log.
const subscriptionPrefix = "on:"

// BuiltInPrefix begins the names of the engine's own subscriptions, which send notifications. Applications cannot use
// such names.
const BuiltInPrefix = "engine:"

// IsBuiltIn reports whether the named subscription is one of the engine's own; see [BuiltInPrefix].
func IsBuiltIn(name string) bool { return strings.HasPrefix(name, BuiltInPrefix) }

// Subscription is a named consumer of journal entries, such as an event handler or a webhook. Its Handle function gets
// each wanted entry at least once, and in order within each case. If Handle fails, the case is parked: its entries wait
// for a retry, while other cases continue.
type Subscription struct {
	Name string
	// Districts lists the districts whose entries are delivered. Nil means all districts, including those created
	// later.
	Districts []string
	// Wants selects the entries to deliver. If it is nil, all entries are delivered.
	Wants func(*journal.Entry) bool
	// Handle processes one entry. It is called concurrently for different cases, and must return soon after its context
	// is done. An error that wraps [ErrRejected] is permanent, and the entry is not retried. Any other error parks the
	// case. A [PostponedError] also sets the earliest time for the retry.
	Handle func(context.Context, Delivery) error
	// WantsEpochs means that Handle is also told when the district may have lost data, as in a restore from backup.
	// That notice comes before any entry written afterwards. See Delivery.Epoch.
	WantsEpochs bool
	// ReadsPresent means that Handle acts on the case's current state, and uses the entry only as a trigger. It has
	// two effects:
	//
	//   - A failed delivery is retried as soon as the case gets a new entry.
	//   - If a district is relocated to this database, Handle gets its old entries too, so that it sees every case.
	ReadsPresent bool
	// IgnoresTimers means that Handle need not run at the moment when a timer fires. A virtual clock then need not stop
	// at each timer for this subscription.
	IgnoresTimers bool

	pacer pacer
	pool  handlerPool
}

// Delivery describes one attempt to deliver a journal entry to a subscription's handler. Attempts are numbered from 1.
type Delivery struct {
	store.Record
	District string
	Attempt  int
	// Epoch is set if the delivery carries no entry, and instead announces a possible loss of data, as after a restore.
	// Record then holds only Seq, which numbers the district's epochs from 1.
	Epoch *configlog.Epoch
	// Abandon gives up on a call to Handle that is stuck. Another goroutine calls it to record the attempt as failed,
	// and to do the work that normally follows when Handle returns. The stuck call must then never return, because that
	// work would be done twice. It may call runtime.Goexit instead.
	Abandon func(error)
}
