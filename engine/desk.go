package engine

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// A desk receives applications for the other districts of its province. Its officers get no post in those districts,
// so Check and Reach refuse them everything there. The exception has three conditions, which must all hold:
//
//   - the method has called admitDesks, which no feature can do;
//   - the operation is among opsForReceivingDesks;
//   - isAtDeskOf accepts the officer for that very case, by today's registers.
//
// Within such a method, every other case of the district is hidden, as a confidential case is from a stranger.

// opsForReceivingDesks is all that an officer may do to a case which their desk took in for another district.
var opsForReceivingDesks = []auth.Operation{auth.OpCaseShow, auth.OpCasePersonal, auth.OpCaseDo}

// admitDesks returns the client for a method that knows what to show to a receiving desk. A service never receives
// for another district.
func (c *Client) admitDesks() *Client {
	if c.who.Service != nil {
		return c
	}
	next := *c
	next.admitsDesks = true
	return &next
}

// lineageInProvince returns the register of a district's lineage. It returns nil if the district is unknown, names no
// province, or has left the database.
func (e *Engine) lineageInProvince(ctx context.Context, district string) (*register.State, error) {
	lineage, org, err := e.districts.LineageOf(ctx, district)
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	if err != nil || org.Province() == "" {
		return nil, err
	}
	state, err := e.districts.Register(ctx, lineage)
	if err != nil || state.HasLeft() {
		return nil, err
	}
	return state, nil
}

// receiverFor returns the register of home's lineage if its desk receives for a district, and otherwise nil.
func (e *Engine) receiverFor(ctx context.Context, home, district string) (*register.State, error) {
	ours, err := e.lineageInProvince(ctx, home)
	if ours == nil {
		return nil, err
	}
	theirs, err := e.lineageInProvince(ctx, district)
	if theirs == nil {
		return nil, err
	}
	if ours.District == theirs.District || ours.Timeline.Latest().Province() != theirs.Timeline.Latest().Province() {
		return nil, nil
	}
	return ours, nil
}

// isAtDeskOf reports whether an officer of home is at the desk that took a case in or, if the case is not opened yet,
// at a desk that may take it in.
func (e *Engine) isAtDeskOf(ctx context.Context, home, officer string, m *procedure.Machine, f *casefile.Case) (bool, error) {
	receiver, _ := f.TakenInBy()
	if m.Confidential || !f.Started() && !m.IsReceivedAnywhere() || f.Started() && receiver == "" {
		return false, nil
	}
	ours, err := e.receiverFor(ctx, home, f.District)
	if ours == nil {
		return false, err
	}
	org := ours.Timeline.Latest()
	if f.Started() && receiver != ours.District && !slices.Contains(org.Continues(), receiver) {
		return false, nil
	}
	return opens(org, m, officer), nil
}

// tookIn reports whether the caller is at the desk that took a case in, and the method admits such a desk.
func (c *call) tookIn(ctx context.Context, m *procedure.Machine, f *casefile.Case) (bool, error) {
	if !c.client.admitsDesks || c.client.isOperator || !f.Started() {
		return false, nil
	}
	return c.client.engine.isAtDeskOf(ctx, c.client.who.District, c.client.who.Officer, m, f)
}

// isOnlyDeskIn reports whether the caller can see nothing of a district's cases, except as a receiving desk.
func (c *call) isOnlyDeskIn(ctx context.Context, district string) (bool, error) {
	if !c.client.admitsDesks {
		return false, nil
	}
	reach, err := c.Reach(ctx, auth.OpCaseShow, district)
	return reach == auth.ReachNothing, err
}

// checkCase is Check for one case, which also passes if the caller's desk took that case in.
func (c *call) checkCase(ctx context.Context, op auth.Operation, k store.Key) error {
	denial := c.Check(ctx, op, k.District, "")
	if !errors.Is(denial, ErrDenied) || !c.client.admitsDesks || !slices.Contains(opsForReceivingDesks, op) {
		return denial
	}
	today := c.client.engine
	rows, err := today.node.Cases.Rows(ctx, []store.Key{k})
	if err != nil {
		return errmap.Wrap(err)
	}
	if rows[0].Seq == 0 {
		return denial
	}
	stored, err := today.decodeRow(ctx, &rows[0])
	if err != nil { // the caller must not learn that a damaged case exists
		return denial
	}
	tookIn, err := c.tookIn(ctx, stored.Machine, stored.Case)
	if err != nil || tookIn {
		return err
	}
	return denial
}

// othersInProvince returns the lineages for which the desk of home receives, as far as they answer. It reads no other
// district unless home names a province.
func (c *call) othersInProvince(ctx context.Context, home string) ([]*register.Outline, error) {
	if others, isKnown := c.provinces[home]; isKnown {
		return others, nil
	}
	today := c.client.engine
	ours, err := today.lineageInProvince(ctx, home)
	if ours == nil {
		return nil, err
	}
	all, err := today.districts.AnsweringOutlines(ctx)
	if err != nil {
		return nil, err
	}
	province := ours.Timeline.Latest().Province()
	others := slices.DeleteFunc(all, func(o *register.Outline) bool {
		return o.Province != province || o.District == ours.District || o.HasLeft
	})
	c.provinces[home] = others
	return others, nil
}

// logsInProvince returns the logs of othersInProvince.
func (c *call) logsInProvince(ctx context.Context, home string) (logs []string, err error) {
	others, err := c.othersInProvince(ctx, home)
	for _, o := range others {
		logs = append(logs, o.District)
		logs = append(logs, o.Continues...)
	}
	return logs, err
}

// casesTakenIn returns the cases with an id or a whole number that the caller's desk took in for other districts, if
// a desk may perform op on them.
func (c *call) casesTakenIn(ctx context.Context, ref string, op auth.Operation) (own []foundCase, err error) {
	if !c.client.admitsDesks || c.client.isOperator {
		return nil, nil
	}
	logs, err := c.logsInProvince(ctx, c.client.who.District)
	if err != nil || len(logs) == 0 {
		return nil, err
	}
	if c.client.isConfined {
		within, err := c.today().districts.Logs(ctx, c.client.district)
		if err != nil {
			return nil, err
		}
		logs = slices.DeleteFunc(logs, func(log string) bool { return !slices.Contains(within, log) })
	}
	if n, _ := store.ParseNumber(ref); isChildNumber(n) { // no desk takes a child in, and looking it up would read its parent
		return nil, nil
	}
	found, err := firstOf(c.casesByID, c.casesByNumber)(ctx, ref, func() ([]string, error) { return logs, nil })
	if err != nil {
		return nil, err
	}
	for _, f := range found {
		isOnlyDesk, err := c.isOnlyDeskIn(ctx, f.District)
		if err != nil {
			return nil, err
		}
		if !isOnlyDesk { // an auditor there, from whom the ordinary search has hidden the case
			continue
		}
		switch err := c.checkCase(ctx, op, f.Key); {
		case err == nil:
			own = append(own, f)
		case !errors.Is(err, ErrDenied):
			return nil, err
		}
	}
	return own, nil
}

func isChildNumber(n store.Number) bool {
	_, _, isChild := n.Parent()
	return isChild
}

// districtOfCase is District for a case. If another district took the case in and answers, it adds that district.
func (c *call) districtOfCase(ctx context.Context, f *casefile.Case) (*presenter.District, error) {
	d, err := c.District(ctx, f.District)
	home, _ := f.TakenInBy()
	if err != nil || home == "" || !c.answers(ctx, home) {
		return d, err
	}
	key := f.District + ":" + home // no district has such a name
	if known := c.described[key]; known != nil {
		return known, nil
	}
	lineage, _, err := c.districts.LineageOf(ctx, home)
	if err != nil { // it may be in another database by now, and the case must be readable without it
		return d, nil
	}
	receiver, err := c.District(ctx, lineage)
	if err != nil {
		return d, nil
	}
	c.described[key] = d.WithReceiver(receiver)
	return c.described[key], nil
}

// hideTwins removes, for a receiving desk, the numbers of the cases that a journal names as the originals of a duplicate.
func (c *call) hideTwins(ctx context.Context, d *presenter.Case) error {
	if isOnlyDesk, err := c.isOnlyDeskIn(ctx, d.File.District); err != nil || !isOnlyDesk {
		return err
	}
	d.Entries = slices.Clone(d.Entries)
	for i := range d.Entries {
		if e := &d.Entries[i]; e.Correction != nil && e.Correction.Twin != "" {
			e.Correction = new(*e.Correction)
			e.Correction.Twin = "…"
		}
	}
	return nil
}

// hideStaffing removes, for a receiving desk, what a case says of officers who have had no part in it.
func (c *call) hideStaffing(ctx context.Context, doc *view.CaseDetail) error {
	if isOnlyDesk, err := c.isOnlyDeskIn(ctx, doc.District); err != nil || !isOnlyDesk {
		return err
	}
	doc.Pending = nil
	for i := range doc.Children {
		doc.Children[i].Vacant = false
		doc.Children[i].IsDeferred = false
	}
	return nil
}
