package engine

import (
	"context"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/view"
)

// SlipQuery names a printed form of the one-stop offices.
type SlipQuery struct {
	Kind view.SlipKind
	// Case is a ref. Entry is the entry that issued the slip, or 0 for the latest one. The
	// control sheet needs no Entry, and the register needs neither Case nor Entry.
	Case  string
	Entry int64
	// From and Until select the cases of the register: those that the client's district received
	// in [From, Until). After and Limit are as in [Query].
	From, Until calendar.Date
	After       string
	Limit       int
}

// Slip fills in a slip, on the form that was in force when its case was received. In Viet Nam the
// forms are prescribed, so their text is Vietnamese. Elsewhere it is in the client's language.
// If the case has no such slip, the error is ErrNotFound.
//
// A slip that names the applicant needs the right to read personal values; the control sheet names none. The register
// names only the applicants whom the caller may read, and leaves out child cases, confidential cases and external cases.
// It includes the cases that the district took in for others, as far as the caller may see them.
//
// The receipt and the supplement request of a child case carry the number and the code of the applicant's own case.
//
// An external case has only one slip: an apology, while its time limit runs. The reason and the new date are blank,
// and so is the applicant unless the name was stored and the caller may read it. Nothing is recorded.
func (c *Client) Slip(ctx context.Context, sq SlipQuery) (s view.Slip, err error) {
	if sq.Kind == view.SlipRegister {
		return c.registerSlip(ctx, &sq)
	}
	ctx, q, err := c.admitDesks().begin(ctx, core.CaseQuery)
	if err != nil {
		return s, err
	}
	noSlip := errs.New(ErrNotFound, "this case has no such slip")
	found, err := q.Find.Case(ctx, sq.Case, auth.OpCaseShow)
	if err != nil {
		return s, err
	}
	if err := q.useLanguageOfForms(ctx, found.District); err != nil {
		return s, err
	}
	if found.External != nil {
		if sq.Kind != view.SlipApology {
			return s, noSlip
		}
		s, ok, err := q.externalSlip(ctx, found.External)
		if err == nil && !ok {
			return s, noSlip
		}
		return s, err
	}
	d, err := q.Read.Case(ctx, found.Key)
	if err != nil {
		return s, err
	}
	if sq.Kind != view.SlipControl {
		if err := q.Read.RequirePrivate(ctx, d); err != nil {
			return s, err
		}
	}
	code := ""
	if sq.Kind == view.SlipReceipt || sq.Kind == view.SlipSupplement { // a request may come before any receipt
		if code, err = q.addRoot(ctx, d); err != nil {
			return s, err
		}
	}
	if d.Root != nil {
		if err := q.Read.AddPrivate(ctx, d.Root); err != nil {
			return s, err
		}
	}
	s, ok := d.Slip(sq.Kind, sq.Entry)
	if !ok {
		return s, noSlip
	}
	s.Code = code
	return s, nil
}

// addRoot adds the Root of a child case, and returns the code with which the applicant of a case looks it up.
func (c call) addRoot(ctx context.Context, d *presenter.Case) (code string, err error) {
	own := record.CaseKey(d.File.District, d.File.ID)
	if d.Machine.IsOpinion() { // it never deals with the applicant, so its office must not be able to act as the applicant
		return c.receiptCode(ctx, own)
	}
	root, err := c.Read.RootOf(ctx, own)
	if err != nil {
		return "", err
	}
	if root != own {
		if d.Root, err = c.Read.Case(ctx, root); err != nil {
			return "", err
		}
	}
	return c.receiptCode(ctx, root)
}

// useLanguageOfForms makes the rest of a call Vietnamese if the district's forms are prescribed.
func (c call) useLanguageOfForms(ctx context.Context, district string) error {
	zone, err := c.Zone(ctx, district)
	if zone.IsVietnam() {
		c.UseLanguage(i18n.VI)
	}
	return err
}

func (c *Client) registerSlip(ctx context.Context, sq *SlipQuery) (s view.Slip, err error) {
	ctx, q, err := c.admitDesks().begin(ctx, core.Query)
	if err != nil {
		return s, err
	}
	name, err := q.Rights.DistrictFor(ctx, auth.OpCaseList)
	if err != nil {
		return s, err
	}
	if err := q.useLanguageOfForms(ctx, name); err != nil {
		return s, err
	}
	d, err := q.District(ctx, name)
	if err != nil {
		return s, err
	}
	opened := view.TimeRange{From: d.Calendar().Midnight(sq.From), Until: d.Calendar().Midnight(sq.Until)}
	query := &Query{Opened: opened, Own: true, After: sq.After, Limit: sq.Limit, Applicants: true}
	page, next, err := q.List.PageWithTakenIn(ctx, name, query)
	if err != nil {
		return s, err
	}
	if err := q.completePage(ctx, query, page); err != nil {
		return s, err
	}
	s = d.RegisterSlip(sq.From)
	for _, item := range page {
		if item.View.Parent == nil && !item.Own.Machine.Confidential {
			if err := q.Read.AddJournal(ctx, item.Own); err != nil {
				return s, err
			}
			s.Cases = append(s.Cases, item.Own.RegisterRow())
		}
	}
	s.Next = next
	return s, nil
}
