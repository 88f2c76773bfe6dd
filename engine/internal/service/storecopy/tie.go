package storecopy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/runtime/node"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// TiedError reports that districts cannot be relocated or restored on their own, because they share unfinished work
// with other districts. For example, a case may be waiting for another district's opinion, which would then never
// arrive.
type TiedError struct {
	cases []string // each formatted as "number (sending district → receiving district)"
}

func (e *TiedError) Error() string { return "cases are shared with other districts: " + e.List() }

// List returns the cases that are shared between districts, for use in a message. Each case number is followed by the
// sending and the receiving district: "H29-261201-0001 (ward → police), H29-261201-0002 (ward → tax)".
func (e *TiedError) List() string { return strings.Join(e.cases, ", ") }

// lineageItem is the key, in the table [kv.Restore], under which a partial backup lists its districts. A backup of a
// whole store has no such key.
const lineageItem = "lineage"

// checkSeparable returns a [*TiedError] if the districts being restored share unfinished work with districts that are
// not being restored. The given node belongs to the destination store.
//
// The districts being restored are c.districts or, if that is nil, all those in the backup. Restoring every district of
// a full backup always passes, because none is left out.
func (c *copier) checkSeparable(ctx context.Context, owner *node.Node) error {
	if c.districts != nil {
		return checkUntied(ctx, c.districts, c.from, owner)
	}

	lineage, isPartial, err := kv.Get[[]string](ctx, c.from.Store, kv.Restore, kv.WholeStore, lineageItem)
	if err != nil {
		return err
	}
	if !isPartial {
		return nil
	}
	return checkUntied(ctx, lineage, c.from, owner)
}

// checkUntied returns a [*TiedError] if the given districts share unfinished work with any other district. Such work is
// an open request to another office, an undelivered answer, or an incomplete transfer of a case.
//
// The given districts are read through the first Node, and all others through the second. For a restore, pass the
// backup and the destination. If the districts are about to leave a database, pass that database's Node twice.
func checkUntied(ctx context.Context, districts []string, own, others *node.Node) error {
	// Skip the check if all the districts are already marked as having left the database. They passed it when they
	// left, and have accepted no request since.
	isOpen := func(district string) bool { return !own.ConfigLogs.HasLeft(ctx, district) }
	if !slices.ContainsFunc(districts, isOpen) {
		return nil
	}

	found := ties{districts: districts, own: own, others: others}
	for _, n := range slices.Compact([]*node.Node{own, others}) {
		// Read the other districts too, because only the sending case knows of a request that has not arrived yet.
		all, err := n.Store.Districts(ctx)
		if err != nil {
			return err
		}
		for _, district := range all {
			if n.ConfigLogs.HasLeft(ctx, district.Name) {
				continue
			}
			err := errors.Join(
				found.addOpenRequests(ctx, n, district.Name),
				found.addUndeliveredAnswers(ctx, n, district.Name),
				found.addOrphans(ctx, n, district.Name),
				found.addUnarrivedTransfers(ctx, n, district.Name),
			)
			if err != nil {
				return err
			}
		}
	}

	if len(found.cases) == 0 {
		return nil
	}
	slices.Sort(found.cases)
	return &TiedError{cases: slices.Compact(found.cases)}
}

// ties collects the cases that prevent a set of districts from being relocated or restored on its own. A tie is
// unfinished work that links a district in the set with a district outside it, such as an unanswered request. Damaged
// cases are skipped.
type ties struct {
	districts   []string
	own, others *node.Node // own holds the districts in the set, and others holds the rest
	cases       []string
}

// add records a case that blocks relocating or restoring t.districts, because it links them to an outside district.
// asking and asked are the districts that sent and received the case. If both or neither are in t.districts, add does
// nothing.
func (t *ties) add(number store.Number, asking, asked string) {
	if slices.Contains(t.districts, asking) != slices.Contains(t.districts, asked) {
		t.cases = append(t.cases, fmt.Sprintf("%s (%s → %s)", number, asking, asked))
	}
}

// addParentOf checks whether relocating or restoring districts would separate a child case from its parent. If so, it
// records the child as blocking the operation. It does nothing for a case without a parent.
func (t *ties) addParentOf(child *txn.LoadedCase) {
	if parent := child.Case.Parent; parent.Case != "" {
		t.add(child.Number, parent.District, child.Case.District)
	}
}

// addOpenRequests finds a district's open cases that block a relocation or restore, because they link a district in
// t.districts with one outside it. Such a case is an unfinished child case, a parent that waits for a child, or a
// transferred case that would be open in both districts.
func (t *ties) addOpenRequests(ctx context.Context, n *node.Node, district string) error {
	open := store.All(ctx, n.Store, store.Query{District: district, Status: store.Open})
	for read, err := range n.Cases.Each(ctx, open) {
		if err != nil {
			return err
		}
		if read.Err != nil {
			continue
		}

		t.addParentOf(read.LoadedCase)
		if err := t.addIfOpenTwice(ctx, read.LoadedCase); err != nil {
			return err
		}
		for _, child := range read.Case.Children {
			if child.Open() {
				t.add(read.Number, district, child.District)
			}
		}
	}
	return nil
}

// addUndeliveredAnswers finds a district's ended cases that block a relocation or restore because their last message
// may not have been delivered yet. The message is a child case's answer to its parent, or the transfer of a case. The
// district must be in n.Store.
//
// A background job reads the district's log and delivers these messages. Any message beyond the job's saved cursor is
// assumed to be undelivered. Messages to a district in the same store are skipped, because checkUntied can see directly
// whether they arrived.
func (t *ties) addUndeliveredAnswers(ctx context.Context, n *node.Node, district string) error {
	delivered, err := n.Store.Cursor(ctx, district, store.DeliveryCursor)
	if err != nil {
		return err
	}

	return eachEntry(ctx, n.Store, district, delivered, func(key store.Key, _ int64, entry *journal.Entry) error {
		if entry.Outcome == "" {
			return nil
		}
		ended, err := n.Cases.ReadCase(ctx, key)
		if err != nil {
			return txn.IgnoreDamage(err)
		}

		receiver := ended.Case.TransferredTo.District
		recipients, err := n.Store.Districts(ctx, cmp.Or(receiver, ended.Case.Parent.District))
		if err != nil {
			return err
		}
		switch {
		case len(recipients) > 0:
		case receiver != "":
			t.add(ended.Number, district, receiver)
		default:
			t.addParentOf(ended)
		}
		return nil
	})
}

// sourceOf returns the node that has a district's data as it will be after a restore. That is the backup's node if the
// district is being restored, and otherwise the destination's node.
func (t *ties) sourceOf(district string) *node.Node {
	if slices.Contains(t.districts, district) {
		return t.own
	}
	return t.others
}

// addOrphans finds the ended child cases in a district that a restore would orphan. This happens if parent and child
// are in different districts, only one district is restored, and the parent's data dates from before it opened the
// child.
//
// An orphan blocks the restore, because its answer would never be delivered. Also, if the parent sent its request
// again, the old child could be mistaken for the new one.
func (t *ties) addOrphans(ctx context.Context, n *node.Node, district string) error {
	if t.own == t.others || n != t.sourceOf(district) {
		return nil
	}

	for row, err := range store.All(ctx, n.Store, store.Query{District: district, Status: store.Ended}) {
		if err != nil {
			return err
		}
		if _, _, isChild := row.Number.Parent(); !isChild {
			continue
		}
		if err := t.addIfOrphan(ctx, n, record.KeyOf(&row)); txn.IgnoreDamage(err) != nil {
			return err
		}
	}
	return nil
}

// addIfOrphan adds a child case to the cases that block a restore, if the restore would orphan it. A child and its
// parent can be in different districts. If only one of those is restored, the parent may then be missing or have no
// record of the child. The key identifies the child in the given node's store.
func (t *ties) addIfOrphan(ctx context.Context, n *node.Node, key store.Key) error {
	request, err := n.Cases.ReadCase(ctx, key)
	if err != nil {
		return err
	}
	ref := request.Case.Parent
	asking := t.sourceOf(ref.District)
	if asking == n {
		return nil
	}
	found, err := asking.Store.Districts(ctx, ref.District)
	if err != nil {
		return err
	}
	// Skip the child if the parent's district is in use in another database.
	if len(found) == 0 || asking.ConfigLogs.HasLeft(ctx, ref.District) {
		return nil
	}

	// A missing parent blocks the restore too. If its application were filed again, the new case could get the same ID
	// and seem to own this child, because IDs can be derived from a key that the caller chooses.
	parent, err := asking.Cases.ReadCase(ctx, record.CaseKey(ref.District, ref.Case))
	isMissing := errors.Is(err, store.ErrNotFound)
	if err != nil && !isMissing {
		return err
	}
	if isMissing || parent.Case.Child(request.Case.ID) == nil {
		t.addParentOf(request)
	}
	return nil
}

// addUnarrivedTransfers finds a district's cases that block a relocation or restore because their transfer to another
// district is incomplete. A transfer ends a case, and opens a new case in the receiving district. That new case may not
// exist yet, or the restore may lose it.
func (t *ties) addUnarrivedTransfers(ctx context.Context, n *node.Node, district string) error {
	for row, err := range store.All(ctx, n.Store, store.Query{District: district, Status: store.Ended}) {
		if err != nil {
			return err
		}
		if row.Outcome != string(procedure.Transferred) {
			continue
		}
		if err := t.addIfUnarrived(ctx, n, record.KeyOf(&row)); txn.IgnoreDamage(err) != nil {
			return err
		}
	}
	return nil
}

// addIfUnarrived checks whether a case was transferred to another district, but has not arrived there. If so, it adds
// the case to those that block a relocation or restore. The key identifies the case in n.Store.
//
// A transfer opens a new case in the receiving district. addIfUnarrived looks for the new case in the same store, and
// also in the store that will supply the receiving district's data after the restore. The transfer is incomplete if
// either store has that district but lacks the case.
func (t *ties) addIfUnarrived(ctx context.Context, n *node.Node, key store.Key) error {
	ended, err := n.Cases.ReadCase(ctx, key)
	if err != nil {
		return err
	}
	if !ended.Case.IsTransferred() {
		return nil
	}

	to := ended.Case.TransferredTo
	for _, receiving := range []*node.Node{n, t.sourceOf(to.District)} {
		row, err := rowIn(ctx, receiving, to)
		if err != nil {
			return err
		}
		if row != nil && row.Seq == 0 {
			t.add(ended.Number, key.District, to.District)
		}
	}
	return nil
}

// addIfOpenTwice prevents a restore from leaving a transferred case open in two districts. It takes an open case, and
// does nothing unless that case came by a transfer. If the sending district's data dates from before the transfer, the
// original case is still open there. addIfOpenTwice then adds the original to the cases that block the restore.
func (t *ties) addIfOpenTwice(ctx context.Context, open *txn.LoadedCase) error {
	if !open.Case.CameByTransfer() {
		return nil
	}

	from := open.Case.Predecessor.Previous().CaseRef
	row, err := rowIn(ctx, t.sourceOf(from.District), from)
	if err != nil {
		return err
	}
	if row != nil && row.Seq > 0 && row.Outcome == "" {
		t.add(row.Number, from.District, open.Case.District)
	}
	return nil
}

// rowIn returns the database row of a case in n's store, or a zero row if the case does not exist. It returns nil if
// the case's district is not in that store, or has been relocated to another database.
func rowIn(ctx context.Context, n *node.Node, ref journal.CaseRef) (*store.Row, error) {
	found, err := n.Store.Districts(ctx, ref.District)
	if err != nil {
		return nil, err
	}
	if len(found) == 0 || n.ConfigLogs.HasLeft(ctx, ref.District) {
		return nil, nil
	}

	rows, err := n.Cases.Rows(ctx, []store.Key{record.CaseKey(ref.District, ref.Case)})
	if err != nil {
		return nil, err
	}
	return &rows[0], nil
}
