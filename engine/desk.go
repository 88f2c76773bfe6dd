package engine

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// admitDesks returns the client for a method that knows what to show to a receiving desk. A service never receives
// for another district.
func (c *Client) admitDesks() *Client {
	if c.request().Who.Service != nil {
		return c
	}
	request := c.request()
	request.AdmitsDesks = true
	return c.engine.newClient(request)
}

// qualifyActor names the actor of a request "district:id" if they belong to another lineage than the case. Their
// plain id may be somebody else's there.
func (x executor) qualifyActor(ctx context.Context, r *request, district string) (err error) {
	if x.AdmitsDesks && !x.IsOperator {
		r.cmd.Actor, err = x.Rights.AuthorIn(ctx, district)
	}
	return err
}

// isFromOtherDesk reports whether a request claims to come from the desk of another district. The only other command
// of another district's officer is an auditor's [Admit].
func (r *request) isFromOtherDesk() bool {
	return strings.Contains(r.cmd.Actor, ":") && r.cmd.Event != Admit
}

// actAsOtherDesk makes a request that of a receiving desk. It returns denial unless the caller belongs to another
// district, which names a province.
func (x executor) actAsOtherDesk(ctx context.Context, r *request, district string, denial error) error {
	home, err := x.Rights.LineageInProvince(ctx, x.Who.District)
	if home == nil {
		return cmp.Or(err, denial)
	}
	if err := x.qualifyActor(ctx, r, district); err != nil || r.isFromOtherDesk() {
		return err
	}
	return denial
}

// The reasons for which a request from another district's desk is refused.
var (
	onlyDeskOfProvince = i18n.T("only a desk of the same province can receive for another district, and act on the cases that it took in")
	notConfidential    = i18n.T("a case of a confidential procedure can be received only in its own district")
	notAnApplication   = i18n.T("this procedure is not an application that a desk receives, so it cannot be opened for another district")
	noEarlierTime      = i18n.T("only the district that handles the case can record an earlier time; leave that time empty, and tell that district's desk when the applicant came")
	onlyDesksMoves     = i18n.T("a desk that receives for another district can only open a case, and serve the applicant while the case waits for them; ask that district's own desk")
)

// checkOtherDesk refuses a request from another district's desk, unless the officer is at the desk of the case and asks
// for no more than a move of the procedure. It comes before anything that the request names is looked up. Package
// casefile decides which moves are a desk's.
func (x executor) checkOtherDesk(ctx context.Context, r *request, m *procedure.Machine, f *casefile.Case) error {
	if !r.isFromOtherDesk() {
		return nil
	}
	home, officer, _ := strings.Cut(r.cmd.Actor, ":")
	isAtDesk, err := x.Rights.IsAtDeskOf(ctx, home, officer, m, f)
	cmd := &r.cmd
	isMove := cmd.Event == "" || cmd.Event == casefile.EventOpen || m.Event(cmd.Event) != nil
	namesOfficer := cmd.Officer != "" || cmd.For != "" && cmd.For != Applicant
	statesTime := r.opening != nil && r.opening.Received != ""
	switch {
	case err != nil:
		return err
	case m.Confidential && !f.Started():
		return x.refuseOtherDesk(r, notConfidential)
	case !m.IsReceivedAnywhere() && !f.Started():
		return x.refuseOtherDesk(r, notAnApplication)
	case !isAtDesk:
		return x.refuseOtherDesk(r, onlyDeskOfProvince)
	case !isMove || namesOfficer:
		return x.refuseOtherDesk(r, onlyDesksMoves)
	case statesTime:
		return x.refuseOtherDesk(r, noEarlierTime)
	case r.opening != nil && r.opening.Key != "": // anybody could tell that a key is taken
		return errs.New(ErrInvalid, "a case that is received for another district cannot have a key").
			WithHint("leave out the key; a command id makes a retry safe")
	}
	return nil
}

func (x executor) refuseOtherDesk(r *request, reason i18n.Text) error {
	return x.Refused(r.key.District, r.key.Case.String(), &casefile.Refusal{
		Code: casefile.CodeNotYours, Event: r.cmd.Event, Reason: reason, Args: map[string]string{"by": "", "officer": ""},
	})
}

// mayBeFollowedFrom reports whether the actor of an opening can know of an earlier case. A receiving desk knows only
// those that it took in, and the dates that a new case takes over would tell it of any other.
func (x executor) mayBeFollowedFrom(ctx context.Context, r *request, earlier txn.StoredCase) (bool, error) {
	if !r.isFromOtherDesk() {
		return true, nil
	}
	home, officer, _ := strings.Cut(r.cmd.Actor, ":")
	return x.Rights.IsAtDeskOf(ctx, home, officer, earlier.Machine, earlier.Case)
}

// otherDesksOptions is options for the desk of another district. It leaves out what is not the desk's to do, because
// those forms name the officers and units of the case's district.
func (x executor) otherDesksOptions(ctx context.Context, r *request, d *presenter.Case) ([]view.Option, error) {
	if r.cmd.Event == Admit {
		return nil, x.refuseOtherDesk(r, onlyDesksMoves)
	}
	if err := x.checkOtherDesk(ctx, r, d.Machine, d.File); err != nil {
		return nil, err
	}
	options, err := r.forms(d)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	var offered []casefile.Option
	for _, o := range options {
		if o.Move == nil || o.Refusal != nil && o.Refusal.Code == casefile.CodeNotYours {
			if r.cmd.Event != "" || !d.File.Started() {
				return nil, x.refuseOtherDesk(r, onlyDesksMoves)
			}
			continue
		}
		if o.Refusal != nil {
			x.useDisplayNames(ctx, r, o.Refusal)
		}
		o.Fields = slices.DeleteFunc(o.Fields, func(f casefile.Field) bool { return f.Kind == casefile.OfficerField })
		offered = append(offered, o)
	}
	return d.Options(offered), nil
}

// hideStaffing removes, for a receiving desk, what a case says of officers who have had no part in it.
func (c call) hideStaffing(ctx context.Context, doc *view.CaseDetail) error {
	if isOnlyDesk, err := c.Rights.IsOnlyDeskIn(ctx, doc.District); err != nil || !isOnlyDesk {
		return err
	}
	doc.Pending = nil
	for i := range doc.Children {
		doc.Children[i].Vacant = false
		doc.Children[i].IsDeferred = false
	}
	return nil
}
