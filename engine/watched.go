package engine

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/watch"
)

// Watch stores lists of an official system, so that its dossiers appear among the client's own
// cases. If system is empty, it is the office that issued the codes in a list. Lists may arrive
// late or repeatedly: a list replaces the stored one with the same system, day and file name. The
// register records who loaded each list, and its digest; [Client.List] still finds a replaced one.
// It returns what each list did, with the warnings of [Client.CheckLists], and the counts of all watched
// dossiers of the district.
//
// Only the operator may store a list of a future date, which makes dossiers look late until then.
func (c *Client) Watch(ctx context.Context, system string, lists []watch.List) (doc view.WatchedDistrict, err error) {
	ctx, q, err := c.beginChange(ctx)
	if err != nil {
		return doc, err
	}
	return q.watch(ctx, system, lists, true)
}

// CheckLists is [Client.Watch] without storing anything, so the counts are those of the stored lists.
// It warns of a list that seems to be another ward's, is incomplete or repeats an earlier day. lists may be empty.
func (c *Client) CheckLists(ctx context.Context, system string, lists []watch.List) (doc view.WatchedDistrict, err error) {
	ctx, q, err := c.beginUnheld(ctx)
	if err != nil {
		return doc, err
	}
	return q.watch(ctx, system, lists, false)
}

func (c *call) watch(ctx context.Context, system string, lists []watch.List, stores bool) (doc view.WatchedDistrict, err error) {
	name, err := c.DistrictFor(ctx, OpCaseWatch)
	if err != nil {
		return doc, err
	}
	d, err := c.District(ctx, name)
	if err != nil {
		return doc, err
	}
	if c.now, err = c.Now(ctx); err != nil {
		return doc, err
	}
	for _, l := range lists {
		if !c.client.isOperator && l.Day > d.Calendar().DateOf(c.now) {
			return doc, errs.New(ErrInvalid, "ngày «"+l.Day.String()+"» của danh sách chưa đến", "the list's date «"+l.Day.String()+"» is in the future")
		}
	}
	incoming, err := mergeLists(norm.NFC.String(system), lists)
	if err != nil {
		return doc, err
	}
	checked, err := c.checkLists(ctx, d, incoming)
	if err != nil {
		return doc, err
	}
	if stores {
		by, err := c.AuthorIn(ctx, name)
		if err == nil {
			err = c.storeLists(ctx, name, by, incoming)
		}
		if err != nil {
			return doc, err
		}
	}
	all, err := c.dossiers(ctx, name)
	return view.WatchedDistrict{
		District: name, Title: d.Title(), Systems: describe.CountSystems(all, ""), Lists: checked, Unmatched: describe.UnmatchedNames(all),
	}, err
}

// Morning returns the digest of the stored lists of the client's district, as of 08:00 on the day of the
// latest: a list cannot tell what is late after that. It names no applicant. A system that has no list of
// that day is left out, with a note. The error is ErrNotFound if there is no list.
func (c *Client) Morning(ctx context.Context) (doc view.Morning, err error) {
	ctx, q, err := c.beginRegisterQuery(ctx)
	if err != nil {
		return doc, err
	}
	name, err := q.DistrictFor(ctx, OpReport)
	if err != nil {
		return doc, err
	}
	d, err := q.District(ctx, name)
	if err != nil {
		return doc, err
	}
	stored, err := q.registry.LoadLists(ctx, name)
	if err != nil {
		return doc, err
	}
	if c.isRewound() {
		stored = slices.DeleteFunc(slices.Clone(stored), func(n tenant.List) bool { return n.Day > d.Calendar().DateOf(q.now) })
	}
	lists, notes := currentLists(stored)
	m, err := tenant.ReadLists(lists, d, time.Time{})
	if err != nil {
		return doc, errs.New(ErrNotFound, "chưa nạp danh sách nào", "no list has been loaded")
	}
	m.Place, m.Notes = d.Title(), notes
	return view.NewMorning(m), nil
}

// currentLists returns the lists of the systems that have one of the latest day, without applicants, and
// a note for each other system. Read with the rest, its dossiers would seem to have ended.
func currentLists(stored []tenant.List) (lists []watch.List, notes []i18n.Text) {
	latest, day := map[string]calendar.Date{}, calendar.Date(0)
	for _, n := range stored {
		latest[n.System], day = max(latest[n.System], n.Day), max(day, n.Day)
	}
	for _, system := range slices.Sorted(maps.Keys(latest)) {
		if latest[system] == day {
			lists = append(lists, listsOf(stored, system)...)
			continue
		}
		notes = append(notes, i18n.Textf("Không tính hồ sơ của %s, vì danh sách mới nhất của hệ thống ấy là ngày %s.",
			"The dossiers of %s are left out, because its latest list is of %s.", system, view.FormatDate(latest[system])))
	}
	for i := range lists {
		rows := slices.Clone(lists[i].Dossiers)
		for j := range rows {
			rows[j].Applicant, rows[j].Phone = "", ""
		}
		lists[i].Dossiers = rows
	}
	return lists, notes
}

// dossiers returns the dossiers in one district's lists as of the call's instant, sorted by code.
func (c *call) dossiers(ctx context.Context, district string) ([]describe.Dossier, error) {
	return c.DossiersAt(ctx, district, time.Time{})
}

// DossiersAt is dossiers as of an earlier instant, unless that is zero.
func (c *call) DossiersAt(ctx context.Context, district string, at time.Time) ([]describe.Dossier, error) {
	stored, err := c.registry.LoadLists(ctx, district)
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
	lists := map[string][]watch.List{} // by system
	for _, l := range stored {
		if made := watch.ListTime(cal, l.Day); isNow && made.After(at) {
			at = made // a stored list counts even if the clock says it is not made yet
		}
		lists[l.System] = append(lists[l.System], l.List)
	}
	var all []describe.Dossier
	staff := describe.NewStaff(d)
	for _, system := range slices.Sorted(maps.Keys(lists)) {
		m, err := tenant.ReadLists(lists[system], d, at)
		if err != nil { // the system has no list up to that instant
			continue
		}
		signs := m.Signs
		for seen := range m.All() {
			dossier := describe.Dossier{District: d, System: system, Morning: m, Seen: seen, Staff: staff}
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

// listedSlip returns the apology for a watched dossier. Its official system prints all other slips.
func (c *call) listedSlip(ctx context.Context, d *describe.Dossier) (s view.Slip, ok bool, err error) {
	if d.District, err = c.District(ctx, d.Register.District); err != nil { // in the language of the forms
		return s, false, err
	}
	if s, ok = d.Apology(c.now); !ok {
		return s, false, nil
	}
	doc := d.Summary()
	_, err = c.addListedApplicant(ctx, &doc, d)
	s.Applicant = doc.Watched.Applicant
	return s, true, err
}
