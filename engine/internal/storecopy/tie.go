package storecopy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// TiedError reports that some districts cannot be separated from the others, because a case would wait for ever for a
// request or an answer.
type TiedError struct {
	cases []string // each with the district that asks, and the one that is asked
}

func (e *TiedError) Error() string { return "cases are shared with other districts: " + e.List() }

// List names the cases, as in "H29-261201-0001 (ward → police), H29-261201-0002 (ward → tax)".
func (e *TiedError) List() string { return strings.Join(e.cases, ", ") }

// lineageItem names the item of [kv.Restore] that lists the districts of a backup, unless it is of a whole store.
const lineageItem = "lineage"

// checkSeparable is checkUntied for a restore into the store of owner. A whole backup always passes.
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

// checkUntied returns a *TiedError if an open request or an undelivered answer ties some districts to others. own has
// those districts. others has the districts that they are to join or, if it is own, to leave.
func checkUntied(ctx context.Context, districts []string, own, others *node.Node) error {
	// Districts that have left were checked then, and have taken no request since.
	isOpen := func(district string) bool { return !own.ConfigLogs.HasLeft(ctx, district) }
	if !slices.ContainsFunc(districts, isOpen) {
		return nil
	}

	found := ties{districts: districts, own: own, others: others}
	for _, n := range slices.Compact([]*node.Node{own, others}) {
		// The other districts are read too, because only the asking case knows of a request that has not arrived.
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

// ties collects the cases that tie some districts to others. A damaged case is passed over.
type ties struct {
	districts   []string
	own, others *node.Node // as in checkUntied
	cases       []string
}

func (t *ties) add(number store.Number, asking, asked string) {
	if slices.Contains(t.districts, asking) != slices.Contains(t.districts, asked) {
		t.cases = append(t.cases, fmt.Sprintf("%s (%s → %s)", number, asking, asked))
	}
}

func (t *ties) addParentOf(child *txn.LoadedCase) {
	if parent := child.Case.Parent; parent.Case != "" {
		t.add(child.Number, parent.District, child.Case.District)
	}
}

// addOpenRequests adds the open cases of a district that owe an answer, or have not received one.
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

// addUndeliveredAnswers adds the requests that have ended after the district's last delivery, if their parent is not in
// the store. A parent that is there knows better, because the cursor may lag behind the deliveries.
// A transfer is treated like an answer.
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
			return ignoreDamage(err)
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

// sourceOf returns the node whose copy of a district counts after the restore.
func (t *ties) sourceOf(district string) *node.Node {
	if slices.Contains(t.districts, district) {
		return t.own
	}
	return t.others
}

// addOrphans adds the ended requests of a district whose case, as the other store has it, has not asked yet. The answer
// would never be delivered: if the case asked again, the old request could pass for the new one.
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
		if err := t.addIfOrphan(ctx, n, record.KeyOf(&row)); ignoreDamage(err) != nil {
			return err
		}
	}
	return nil
}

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
	if len(found) == 0 || asking.ConfigLogs.HasLeft(ctx, ref.District) { // it works in another database
		return nil
	}

	// A missing case counts too, because it gets the same id if it is filed again with its key.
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

// addUnarrivedTransfers adds the transferred cases of a district whose successors are missing, now or after the restore.
func (t *ties) addUnarrivedTransfers(ctx context.Context, n *node.Node, district string) error {
	for row, err := range store.All(ctx, n.Store, store.Query{District: district, Status: store.Ended}) {
		if err != nil {
			return err
		}
		if row.Outcome != string(procedure.Transferred) {
			continue
		}
		if err := t.addIfUnarrived(ctx, n, record.KeyOf(&row)); ignoreDamage(err) != nil {
			return err
		}
	}
	return nil
}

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

// addIfOpenTwice adds an open successor whose first case would be open too, because a backup predates the transfer.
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

// rowIn returns the row of a case, which is zero if it is missing. It returns nil if the case's district works in
// another database.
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
