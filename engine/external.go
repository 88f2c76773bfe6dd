package engine

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/view"
)

// externalCases returns the external cases in one district's lists as of the call's time, sorted by code.
func (c *call) externalCases(ctx context.Context, district string) ([]describe.ExternalCase, error) {
	return c.ExternalCasesAt(ctx, district, time.Time{})
}

// ExternalCasesAt is externalCases as of the earlier time at, or as of the call's time if at is zero.
func (c *call) ExternalCasesAt(ctx context.Context, district string, at time.Time) ([]describe.ExternalCase, error) {
	stored, err := c.registry.Lists(ctx, district)
	if err != nil || len(stored) == 0 {
		return nil, err
	}
	d, err := c.District(ctx, district)
	if errors.Is(err, ErrNotFound) { // it did not exist yet
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	cal, isNow := d.Calendar(), at.IsZero() && c.present == nil
	if at.IsZero() {
		if at, err = c.Now(ctx); err != nil {
			return nil, err
		}
	}
	lists := map[string][]externallist.List{} // by system
	for _, l := range stored {
		if made := externallist.ListTime(cal, l.Day); isNow && made.After(at) {
			at = made // a stored list counts even if the clock says it is not made yet
		}
		lists[l.System] = append(lists[l.System], l.List)
	}
	var all []describe.ExternalCase
	staff := describe.NewStaff(d)
	for _, system := range slices.Sorted(maps.Keys(lists)) {
		m, err := tenant.ReadLists(lists[system], d, at)
		if err != nil { // the system has no list up to that time
			continue
		}
		signs := m.Signs
		for seen := range m.All() {
			row := describe.ExternalCase{District: d, System: system, DailyReport: m, Seen: seen, Staff: staff}
			for len(signs) > 0 && signs[0].Code == seen[0].Code {
				row.Signs, signs = append(row.Signs, signs[0]), signs[1:]
			}
			all = append(all, row)
		}
	}
	// If two systems name the same case, the later list wins.
	slices.SortStableFunc(all, func(a, b describe.ExternalCase) int {
		return cmp.Or(cmp.Compare(a.Code(), b.Code()), cmp.Compare(b.Last().Day, a.Last().Day))
	})
	return slices.CompactFunc(all, func(a, b describe.ExternalCase) bool { return a.Code() == b.Code() }), nil
}

// addExternalApplicant adds the applicant of an external case to its response, and reports whether the caller may
// read the applicant.
func (c *call) addExternalApplicant(ctx context.Context, doc *view.Case, d *describe.ExternalCase) (bool, error) {
	may, err := c.mayReadExternalCase(ctx, d)
	if last := d.Last(); may && last.Applicant+last.Phone != "" {
		doc.External.Applicant, doc.External.Phone = last.Applicant, last.Phone
		c.logLook(ctx, d.Register.District, d.Code(), casefile.MemberAccess)
	}
	return may, err
}

// externalSlip returns the apology for an external case. Its official system prints all other slips.
func (c *call) externalSlip(ctx context.Context, d *describe.ExternalCase) (s view.Slip, ok bool, err error) {
	if d.District, err = c.District(ctx, d.Register.District); err != nil { // in the language of the forms
		return s, false, err
	}
	if s, ok = d.Apology(c.now); !ok {
		return s, false, nil
	}
	doc := d.Summary()
	_, err = c.addExternalApplicant(ctx, &doc, d)
	s.Applicant = doc.External.Applicant
	return s, true, err
}
