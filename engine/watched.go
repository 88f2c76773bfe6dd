package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/watch"
)

// Watch stores lists of an official system, so that its dossiers appear among the client's own
// cases. If system is empty, it is the office that issued the codes in a list. Lists may arrive
// late or repeatedly: a list replaces the stored one with the same system, day and file name. The
// register records who loaded each list, and its digest; [Client.List] still finds a replaced one.
// It returns the counts of all watched dossiers of the district.
//
// Only the operator may store a list of a future date, which makes dossiers look late until then.
func (c *Client) Watch(ctx context.Context, system string, lists []watch.List) (doc view.WatchedDistrict, err error) {
	ctx, q, err := c.beginChange(ctx)
	if err != nil {
		return doc, err
	}
	name, err := q.districtFor(ctx, OpCaseWatch)
	if err != nil {
		return doc, err
	}
	d, err := q.district(ctx, name)
	if err != nil {
		return doc, err
	}
	if q.now, err = q.Now(ctx); err != nil {
		return doc, err
	}
	for _, l := range lists {
		if !c.isOperator && l.Day > d.Calendar().DateOf(q.now) {
			return doc, newError(ErrInvalid, "ngày «"+l.Day.String()+"» của danh sách chưa đến", "the list's date «"+l.Day.String()+"» is in the future")
		}
	}
	by, err := q.authorIn(ctx, name)
	if err != nil {
		return doc, err
	}
	if err := q.storeLists(ctx, name, norm.NFC.String(system), by, lists); err != nil {
		return doc, err
	}
	all, err := q.dossiers(ctx, name)
	return view.WatchedDistrict{District: name, Title: d.Title(), Systems: describe.CountSystems(all, "")}, err
}

// dossiers returns the dossiers in one district's lists as of the call's instant, sorted by code.
func (c *call) dossiers(ctx context.Context, district string) ([]describe.Dossier, error) {
	return c.dossiersAt(ctx, district, time.Time{})
}

// dossiersAt is dossiers as of an earlier instant, unless that is zero.
func (c *call) dossiersAt(ctx context.Context, district string, at time.Time) ([]describe.Dossier, error) {
	stored, err := c.loadLists(ctx, district)
	if err != nil || len(stored) == 0 {
		return nil, err
	}
	d, err := c.district(ctx, district)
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
	lists := map[string][]watch.List{} // by system
	for _, l := range stored {
		if made := watch.ListTime(cal, l.Day); isNow && made.After(at) {
			at = made // a stored list counts even if the clock says it is not made yet
		}
		lists[l.System] = append(lists[l.System], l.List)
	}
	framework, err := Framework("lists")
	if err != nil {
		return nil, err
	}
	var all []describe.Dossier
	for _, system := range sortedKeys(lists) {
		m, err := watch.Read(lists[system], cal, framework, at)
		if err != nil { // the system has no list up to that instant
			continue
		}
		signs := m.Signs
		for seen := range m.All() {
			dossier := describe.Dossier{District: d, System: system, Morning: m, Seen: seen}
			for len(signs) > 0 && signs[0].Code == seen[0].Code {
				dossier.Signs, signs = append(dossier.Signs, signs[0]), signs[1:]
			}
			all = append(all, dossier)
		}
	}
	// If two systems name a dossier, the later list wins.
	slices.SortStableFunc(all, func(a, b describe.Dossier) int {
		return cmp.Or(cmp.Compare(a.Code(), b.Code()), cmp.Compare(b.Last().Day, a.Last().Day))
	})
	return slices.CompactFunc(all, func(a, b describe.Dossier) bool { return a.Code() == b.Code() }), nil
}

// addListedApplicant adds the applicant of a dossier to its document, and reports whether the
// caller may read that.
func (c *call) addListedApplicant(ctx context.Context, doc *view.Case, d *describe.Dossier) (bool, error) {
	may, err := c.mayReadDossier(ctx, d)
	if last := d.Last(); may && last.Applicant+last.Phone != "" {
		doc.Watched.Applicant, doc.Watched.Phone = last.Applicant, last.Phone
		c.logLook(ctx, d.Register.District, d.Code(), casefile.MemberAccess)
	}
	return may, err
}

// isListed reports whether the latest list names an officer as the holder of an open dossier.
func isListed(d *describe.Dossier, officer string) bool {
	last, days := d.Last(), d.Morning.Days
	if last.Officer == "" || last.Condition == watch.Settled || last.Day != days[len(days)-1] {
		return false
	}
	ownNames := []string{i18n.Fold(officer), i18n.Fold(d.Names.Officer(officer))}
	return slices.ContainsFunc(strings.Split(last.Officer, ";"), func(name string) bool { return slices.Contains(ownNames, i18n.Fold(name)) })
}
