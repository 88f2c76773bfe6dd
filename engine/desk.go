package engine

import (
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

// admitDesks returns the client for a method that knows what to show to a receiving desk: an office that takes in
// applications for the other districts of its province. A service never receives for another district.
func (c *Client) admitDesks() *Client {
	request := c.request()
	if request.Who.Service != nil {
		return c
	}
	request.AdmitsDesks = true
	return c.engine.newClient(request)
}

// qualifyActor names the actor of a request "district:id" if they belong to another lineage than the case. Their
// plain id may be somebody else's there. It does nothing unless the call admits desks, nor for the operator, who
// writes that form in Command.Actor.
func (x executor) qualifyActor(ctx context.Context, req *request, district string) (err error) {
	if x.AdmitsDesks && !x.IsOperator {
		req.cmd.Actor, err = x.Rights.AuthorIn(ctx, district)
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
func (x executor) actAsOtherDesk(ctx context.Context, req *request, district string, denial error) error {
	home, err := x.Rights.LineageInProvince(ctx, x.Who.District)
	if err != nil {
		return err
	}
	if home == nil {
		return denial
	}

	if err := x.qualifyActor(ctx, req, district); err != nil {
		return err
	}
	if !req.isFromOtherDesk() {
		return denial
	}
	return nil
}

// The reasons for which a request from another district's desk is refused.
var (
	onlyDeskOfProvince = i18n.T("only a desk of the same province can receive for another district, and act on the cases that it took in")
	notConfidential    = i18n.T("a case of a confidential procedure can be received only in its own district")
	notAnApplication   = i18n.T("this procedure is not an application that a desk receives, so it cannot be opened for another district")
	noEarlierTime      = i18n.T("only the district that handles the case can record an earlier time; leave that time empty, and tell that district's desk when the applicant came")
	onlyDesksMoves     = i18n.T("a desk that receives for another district can only open a case, and serve the applicant while the case waits for them; ask that district's own desk")
)

// checkOtherDesk refuses a request from another district's desk, unless that desk took the case in or may open it, the
// officer works there, and they ask for no more than a move of the procedure. Package casefile decides which moves are
// a desk's.
func (x executor) checkOtherDesk(ctx context.Context, req *request, m *procedure.Machine, file *casefile.Case) error {
	if !req.isFromOtherDesk() {
		return nil
	}

	home, officer, _ := strings.Cut(req.cmd.Actor, ":")
	isAtDesk, err := x.Rights.IsAtDeskOf(ctx, home, officer, m, file)
	if err != nil {
		return err
	}

	// A request for the list of options names no event. Built-in events, such as Assign, are not moves. A desk may act
	// for the applicant. It may not stand in for an officer or choose one, because they are the other district's staff.
	cmd := &req.cmd
	isMove := cmd.Event == "" || cmd.Event == casefile.EventOpen || m.Event(cmd.Event) != nil
	standsInForOfficer := cmd.For != "" && cmd.For != Applicant
	namesOfficer := req.input.Has(Officer) || standsInForOfficer
	statesTime := req.opening != nil && req.opening.Received != ""
	hasKey := req.opening != nil && req.opening.Key != ""

	// The first two cases concern an opening, whose case has not started. isAtDesk is false in them too, and they come
	// first to give a more helpful reason.
	switch {
	case m.Confidential && !file.Started():
		return x.refuseOtherDesk(req, notConfidential)
	case !m.IsReceivedAnywhere() && !file.Started():
		return x.refuseOtherDesk(req, notAnApplication)
	case !isAtDesk:
		return x.refuseOtherDesk(req, onlyDeskOfProvince)
	case !isMove || namesOfficer:
		return x.refuseOtherDesk(req, onlyDesksMoves)
	case statesTime: // an earlier receipt would shorten the time that the other district has for the case
		return x.refuseOtherDesk(req, noEarlierTime)
	case hasKey: // any desk of the province could find out which keys are taken
		return errs.New(ErrInvalid, "a case that is received for another district cannot have a key").
			WithHint("leave out the key; a command id makes a retry safe")
	}
	return nil
}

// refuseOtherDesk returns the refusal of a request from another district's desk. It names no officer.
func (x executor) refuseOtherDesk(req *request, reason i18n.Text) error {
	return x.Refused(req.key.District, req.key.Case.String(), &casefile.Refusal{
		Code:   casefile.CodeNotYours,
		Event:  req.cmd.Event,
		Reason: reason,
		Args:   map[string]string{"by": "", "officer": ""},
	})
}

// mayBeFollowedFrom reports whether the actor of an opening can know of an earlier case. A receiving desk knows only
// those that it took in, and the dates that a new case takes over would tell it of any other.
func (x executor) mayBeFollowedFrom(ctx context.Context, req *request, earlier txn.StoredCase) (bool, error) {
	if !req.isFromOtherDesk() {
		return true, nil
	}
	home, officer, _ := strings.Cut(req.cmd.Actor, ":")
	return x.Rights.IsAtDeskOf(ctx, home, officer, earlier.Machine, earlier.Case)
}

// otherDesksOptions returns the options of a case for the desk of another district. It leaves out what is not the
// desk's to do, because those forms name the officers and units of the case's district.
func (x executor) otherDesksOptions(
	ctx context.Context, req *request, described *presenter.Case,
) ([]view.Option, error) {
	// checkOtherDesk would let Admit pass, because it takes the sender for an auditor.
	if req.cmd.Event == Admit {
		return nil, x.refuseOtherDesk(req, onlyDesksMoves)
	}
	if err := x.checkOtherDesk(ctx, req, described.Machine, described.File); err != nil {
		return nil, err
	}
	if err := req.readDistricts(ctx, x, described.Machine, described.File); err != nil {
		return nil, err
	}

	options, err := req.forms(described)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	// A list just omits what the desk may not do. A request for one event, or for the opening, is told why not.
	asksForOne := req.cmd.Event != "" || !described.File.Started()
	isOfficerField := func(field casefile.Field) bool { return field.Key() == Officer }

	var offered []casefile.Option
	for _, option := range options {
		isForOthers := option.Refusal != nil && option.Refusal.Code == casefile.CodeNotYours
		if option.Move == nil || isForOthers { // a built-in event has no Move
			if asksForOne {
				return nil, x.refuseOtherDesk(req, onlyDesksMoves)
			}
			continue
		}

		if option.Refusal != nil { // a move that is refused for now stays listed, with a readable reason
			x.useDisplayNames(ctx, req, option.Refusal)
		}
		// A desk may not choose an officer, and the choices of such a field would show it the other district's staff.
		option.Fields = slices.DeleteFunc(option.Fields, isOfficerField)
		offered = append(offered, option)
	}
	return described.Options(offered), nil
}

// hideStaffing withholds details of a district's staffing from a caller who sees the case only as a receiving desk.
func (c call) hideStaffing(ctx context.Context, doc *view.CaseDetail, described *presenter.Case) error {
	isOnlyDesk, err := c.Rights.IsOnlyDeskIn(ctx, doc.District)
	if err != nil {
		return err
	}
	if !isOnlyDesk {
		return nil
	}

	// The account and the full timeline show who was on leave and which posts were vacant. A pending correction names
	// the heads who may confirm it. IsDeferred only qualifies Vacant, so it is cleared with it.
	doc.Account = nil
	doc.Timeline = described.TimelineWithoutStaff(&doc.Case)
	doc.Pending = nil
	for i := range doc.Children {
		doc.Children[i].Account = nil
		doc.Children[i].Vacant = false
		doc.Children[i].IsDeferred = false
	}
	return nil
}
