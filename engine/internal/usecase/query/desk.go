package query

import (
	"context"

	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/view"
)

// hideStaffing removes details about a district's staff from doc, if the caller is not entitled to them. A front desk
// can receive an application on behalf of another district. That desk may follow the case, but must not learn about the
// other district's leave or vacant posts. For other callers, doc is unchanged.
func (c reader) hideStaffing(ctx context.Context, doc *view.CaseDetail, described *presenter.Case) error {
	isOnlyDesk, err := c.Rights.IsOnlyDeskIn(ctx, doc.District)
	if err != nil {
		return err
	}
	if !isOnlyDesk {
		return nil
	}

	// The time breakdown, the full timeline and the children's Vacant and IsDeferred flags reveal leave or vacant
	// posts. A pending correction names the heads who may confirm it.
	doc.Breakdown = nil
	doc.Timeline = view.Timeline{}
	described.Derive(presenter.PartTimeline, func() { doc.Timeline = described.TimelineWithoutStaff(&doc.Case) })
	doc.Pending = nil
	for i := range doc.Children {
		doc.Children[i].Breakdown = nil
		doc.Children[i].Vacant = false
		doc.Children[i].IsDeferred = false
	}
	return nil
}
