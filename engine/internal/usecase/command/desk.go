package command

import (
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/view"
)

// qualifyActor rewrites the actor of sub as "district:id" if the caller is an officer from outside the given district.
// The plain id could name a different person there. Districts that were merged count as one district.
//
// It does nothing if:
//
//   - the current API call does not accept the front desks of other districts
//   - the caller is the server's operator, who must supply the prefix in Command.Actor
func (x executor) qualifyActor(ctx context.Context, sub *submission, district string) (err error) {
	if x.AdmitsDesks && !x.IsOperator {
		sub.cmd.Actor, err = x.Rights.AuthorIn(ctx, district)
	}
	return err
}

// isFromOtherDesk reports whether s claims to come from the front desk of another district. A desk can receive
// applications on behalf of other districts in its province, and its actor then has the form "district:id".
//
// An auditor can have that form too, so the result is false for the events that are open to auditors.
func (s *submission) isFromOtherDesk() bool {
	return strings.Contains(s.cmd.Actor, ":") && !journal.IsOpenToAuditors(s.cmd.Event)
}

// actAsOtherDesk gives a second chance to a caller who was denied the right to open a case in a district. A front desk
// may receive applications for the other districts of its province, and the caller may work at such a desk.
//
// If the caller is from another district that belongs to a province, actAsOtherDesk rewrites the actor of sub as
// "district:id" and returns nil. [executor.checkOtherDesk] makes the remaining checks later. Any other caller gets the
// given error back.
func (x executor) actAsOtherDesk(ctx context.Context, sub *submission, district string, denial error) error {
	home, err := x.Rights.LineageInProvince(ctx, x.Who.District)
	if err != nil {
		return err
	}
	if home == nil {
		return denial
	}

	if err := x.qualifyActor(ctx, sub, district); err != nil {
		return err
	}
	if !sub.isFromOtherDesk() {
		return denial
	}
	return nil
}

// Reasons for refusing a command from the front desk of another district.
var (
	onlyDeskOfProvince  = i18n.T("a desk can receive cases for another district only within the same province, and can then act only on the cases that it received itself")
	notConfidential     = i18n.T("a case of a confidential procedure can be received only in its own district")
	notAnApplication    = i18n.T("this procedure is not an application that a desk receives, so it cannot be opened for another district")
	noEarlierTime       = i18n.T("only the district that handles the case can record an earlier time of receipt; leave the time empty, and tell that district's desk when the applicant came")
	onlyDeskTransitions = i18n.T("on behalf of another district, a desk can only open a case, or take an action on a case that is waiting for the applicant; for anything else, ask that district's own desk")
)

// checkOtherDesk restricts commands from the front desk of another district, which may receive applications on this
// district's behalf. It returns nil for any other sender.
//
// The sender must work at the desk that received the case, or at a desk that may receive it if the case is new. The
// command must open the case or make one of the procedure's transitions. The decider later checks whether a desk may
// make that transition.
func (x executor) checkOtherDesk(
	ctx context.Context, sub *submission, m *procedure.Machine, file *casefile.Case,
) error {
	if !sub.isFromOtherDesk() {
		return nil
	}

	home, officer, _ := strings.Cut(sub.cmd.Actor, ":")
	isAtDesk, err := x.Rights.IsAtDeskOf(ctx, home, officer, m, file)
	if err != nil {
		return err
	}

	// The desk may not send built-in events such as Assign, choose an officer of this district, or act for one. An
	// empty event is allowed: it means that the caller is only listing the available actions.
	cmd := &sub.cmd
	isTransition := cmd.Event == "" || cmd.Event == journal.EventOpen || m.Event(cmd.Event) != nil
	standsInForOfficer := cmd.For != "" && cmd.For != journal.Applicant
	namesOfficer := sub.input.Has(casefile.OfficerName) || standsInForOfficer
	statesTime := sub.opening != nil && sub.opening.Received != ""
	hasKey := sub.opening != nil && sub.opening.Key != ""

	// isAtDesk is also false in the first two branches. They come first because their messages are more helpful.
	switch {
	case m.Confidential && !file.Started():
		return x.refuseOtherDesk(sub, notConfidential)
	case !m.IsReceivedAnywhere() && !file.Started():
		return x.refuseOtherDesk(sub, notAnApplication)
	case !isAtDesk:
		return x.refuseOtherDesk(sub, onlyDeskOfProvince)
	case !isTransition || namesOfficer:
		return x.refuseOtherDesk(sub, onlyDeskTransitions)
	case statesTime: // backdating would shorten the time that the handling district has for the case
		return x.refuseOtherDesk(sub, noEarlierTime)
	case hasKey: // any desk in the province could find out which keys are in use
		return errs.New(errs.ErrInvalid, "a case that is received for another district cannot have an external key").
			WithHint("leave out the external key; to retry without creating a duplicate, use a command id instead")
	}
	return nil
}

// refuseOtherDesk returns the error that refuses a command from another district's front desk for the given reason. The
// error does not reveal which officer may act instead.
func (x executor) refuseOtherDesk(sub *submission, reason i18n.Text) error {
	return x.Refused(sub.key.District, sub.key.Case.String(), &casefile.Refusal{
		Code:   casefile.CodeNotYours,
		Event:  sub.cmd.Event,
		Reason: reason,
		Args:   map[string]string{"by": "", "officer": ""},
	})
}

// mayBeFollowedFrom reports whether the sender of a command that opens a case may link the new case to an earlier case.
// Only the front desk of another district is restricted: it may link only to cases that it received itself. Otherwise
// the dates that the new case inherits would reveal details of a case that the desk may not see.
func (x executor) mayBeFollowedFrom(ctx context.Context, sub *submission, earlier txn.StoredCase) (bool, error) {
	if !sub.isFromOtherDesk() {
		return true, nil
	}
	home, officer, _ := strings.Cut(sub.cmd.Actor, ":")
	return x.Rights.IsAtDeskOf(ctx, home, officer, earlier.Machine, earlier.Case)
}

// otherDesksOptions returns the actions that the front desk of another district can take on a case that it received or
// is about to open. It omits all other actions, because their forms would reveal the officers and units of the case's
// district.
func (x executor) otherDesksOptions(
	ctx context.Context, sub *submission, described *presenter.Case,
) ([]view.Option, error) {
	// A desk may not grant access to a confidential case. The check is needed here, because checkOtherDesk lets this
	// event through for the sake of auditors from other districts.
	if journal.IsOpenToAuditors(sub.cmd.Event) {
		return nil, x.refuseOtherDesk(sub, onlyDeskTransitions)
	}
	if err := x.checkOtherDesk(ctx, sub, described.Machine, described.File); err != nil {
		return nil, err
	}
	if err := sub.readDistricts(ctx, x, described.Machine, described.File); err != nil {
		return nil, err
	}

	options, err := sub.forms(described)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	// When listing all options, omit what the desk may not do. When asked about one event or the opening, say why it is
	// refused.
	asksForOne := sub.cmd.Event != "" || !described.File.Started()
	isOfficerField := func(field decider.Field) bool { return field.Key() == casefile.OfficerName }

	var offered []decider.Option
	for _, option := range options {
		isForOthers := option.Refusal != nil && option.Refusal.Code == casefile.CodeNotYours
		if option.Transition == nil || isForOthers { // a built-in event has no Transition
			if asksForOne {
				return nil, x.refuseOtherDesk(sub, onlyDeskTransitions)
			}
			continue
		}

		if option.Refusal != nil { // list a transition that is refused for now, with a readable reason
			x.useDisplayNames(ctx, sub, option.Refusal)
		}
		// Remove the field for choosing an officer, because its choices would reveal this district's staff.
		option.Fields = slices.DeleteFunc(option.Fields, isOfficerField)
		offered = append(offered, option)
	}
	return described.Options(offered), nil
}
