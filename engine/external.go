package engine

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/view"
)

// externalCases returns the external cases in one district's lists as of the call's time, sorted by code.
func (c *call) externalCases(ctx context.Context, district string) (all []presenter.ExternalCase, err error) {
	all, isKnown := c.external[district]
	if isKnown {
		return all, nil
	}
	if c.external == nil {
		c.external = map[string][]presenter.ExternalCase{}
	}
	if all, err = c.ExternalCasesAt(ctx, district, time.Time{}); err == nil {
		c.external[district] = all
	}
	return all, err
}

// ExternalCasesAt is externalCases as of the earlier time at, or as of the call's time if at is zero.
func (c *call) ExternalCasesAt(ctx context.Context, district string, at time.Time) ([]presenter.ExternalCase, error) {
	stored, err := c.districts.Lists(ctx, district)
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
	var all []presenter.ExternalCase
	staff := presenter.NewStaff(d)
	reminders := d.Register.Reminders()
	for _, system := range slices.Sorted(maps.Keys(lists)) {
		m, err := districts.ReadLists(lists[system], d, at)
		if err != nil { // the system has no list up to that time
			continue
		}
		signs := m.Signs
		for seen := range m.All() {
			row := presenter.ExternalCase{District: d, System: system, DailyReport: m, Seen: seen, Staff: staff, Reminder: reminders[seen[0].Code]}
			for len(signs) > 0 && signs[0].Code == seen[0].Code {
				row.Signs, signs = append(row.Signs, signs[0]), signs[1:]
			}
			all = append(all, row)
		}
	}
	// If two systems name the same case, the later list wins.
	slices.SortStableFunc(all, func(a, b presenter.ExternalCase) int {
		return cmp.Or(cmp.Compare(a.Code(), b.Code()), cmp.Compare(b.Last().Day, a.Last().Day))
	})
	return slices.CompactFunc(all, func(a, b presenter.ExternalCase) bool { return a.Code() == b.Code() }), nil
}

// addExternalApplicant adds the applicant of an external case to its response, and reports whether the caller may
// read the applicant.
func (c *call) addExternalApplicant(ctx context.Context, doc *view.Case, d *presenter.ExternalCase) (bool, error) {
	may, err := c.mayReadExternalCase(ctx, d)
	if last := d.Last(); may && last.Applicant+last.Phone != "" {
		doc.External.Applicant = last.Applicant
		doc.External.Phone = last.Phone
		c.logLook(ctx, d.Register.District, d.Code(), casefile.MemberAccess)
	}
	return may, err
}

// externalOptions returns what the caller can do to an external case.
func (c *call) externalOptions(ctx context.Context, d *presenter.ExternalCase) ([]view.Option, error) {
	reach, err := c.Reach(ctx, auth.OpCaseDo, d.Register.District)
	if reach == auth.ReachNothing || slices.Contains(c.config.disabledBuiltins(), Remind) { // without reach, their id means nobody here, or somebody else
		return []view.Option{}, err
	}
	return d.Options(c.client.who.Officer), err
}

// remindExternal records a leader's reminder of an external case in the register, because the case has no journal.
// While a reminder is open, another one on the same day changes nothing.
func (c *call) remindExternal(ctx context.Context, ref string, r *request) (Result, error) {
	found, err := c.findCase(ctx, ref, auth.OpCaseDo)
	if err != nil {
		return Result{}, err
	}
	d := found.externalCase
	if refusal := d.RefuseReminder(r.cmd.Actor); refusal != nil {
		return Result{}, c.refused(found.District, d.Code(), refusal)
	}
	if r.cmd.Values[Reason] != "" {
		return Result{}, errs.New(ErrInvalid, "a reminder about an external case cannot have a text")
	}
	by, err := c.AuthorIn(ctx, found.District)
	if err != nil {
		return Result{}, err
	}
	result := Result{Command: r.cmd.ID, District: found.District, Case: d.Code(), Number: d.Code(), isExternal: true}
	result.Entry = casefile.Entry{Kind: casefile.Reminded, At: r.now, Actor: r.cmd.Actor}
	err = c.districts.AppendEvidence(ctx, d.Register.District, by, func(s *register.State) ([]register.Record, error) {
		d.Reminder = s.Reminders()[d.Code()]
		if result.Replayed = d.IsReminded() && d.Calendar().DateOf(d.Reminder.At) == d.Calendar().DateOf(r.now); result.Replayed {
			return nil, nil
		}
		return []register.Record{register.Evidence(register.ListReminderKind, d.Code(), register.Reminder{Leader: r.cmd.Actor, Listed: d.Last().Day})}, nil
	})
	return result, err
}

// describeExternal is [Client.Describe] for the result of a command on an external case.
func (c *call) describeExternal(ctx context.Context, r *Result) (view.Answer, error) {
	found, err := c.findCase(ctx, r.Case, auth.OpCaseShow)
	if err != nil {
		return view.Answer{}, err
	}
	notice := i18n.T("The reminder is recorded; the holder sees it until a list shows that the case has moved")
	if r.Entry.Kind == casefile.Erased {
		notice = i18n.T("The name and telephone number are erased from all lists here; the official system keeps its own")
	}
	return view.Answer{
		Case: found.externalCase.Summary(), Command: r.Command, Replayed: r.Replayed, Warning: new(notice.In(c.client.lang)),
		Entry: view.Entry{Kind: r.Entry.Kind, At: r.Entry.At},
	}, nil
}

// externalSlip returns the apology for an external case. Its official system prints all other slips.
func (c *call) externalSlip(ctx context.Context, d *presenter.ExternalCase) (s view.Slip, ok bool, err error) {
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
