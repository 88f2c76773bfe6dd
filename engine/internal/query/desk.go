package query

import (
	"context"

	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/view"
)

// hideStaffing withholds details of a district's staffing from a caller who sees the case only as a receiving desk.
func (c reader) hideStaffing(ctx context.Context, doc *view.CaseDetail, described *presenter.Case) error {
	isOnlyDesk, err := c.Rights.IsOnlyDeskIn(ctx, doc.District)
	if err != nil {
		return err
	}
	if !isOnlyDesk {
		return nil
	}

	// The account and the full timeline show who was on leave and which posts were vacant. A pending correction names
	// the heads who may confirm it. IsDeferred only qualifies Vacant, so it is cleared with it.
	doc.Breakdown = nil
	doc.Timeline = described.TimelineWithoutStaff(&doc.Case)
	doc.Pending = nil
	for i := range doc.Children {
		doc.Children[i].Breakdown = nil
		doc.Children[i].Vacant = false
		doc.Children[i].IsDeferred = false
	}
	return nil
}
