package command

import (
	"context"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// qualifyActor names the actor of a submission "district:id" if they belong to another lineage than the case. Their
// plain id may be somebody else's there. It does nothing unless the call admits desks, nor for the operator, who
// writes that form in Command.Actor.
func (x executor) qualifyActor(ctx context.Context, sub *submission, district string) (err error) {
	if x.AdmitsDesks && !x.IsOperator {
		sub.cmd.Actor, err = x.Rights.AuthorIn(ctx, district)
	}
	return err
}

// isFromOtherDesk reports whether a submission claims to come from the desk of another district. The only other command
// of another district's officer is an auditor's Admit.
func (s *submission) isFromOtherDesk() bool {
	return strings.Contains(s.cmd.Actor, ":") && s.cmd.Event != journal.EventAdmit
}

// actAsOtherDesk makes a submission that of a receiving desk. It returns denial unless the caller belongs to another
// district, which names a province.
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

// The reasons for which a submission from another district's desk is refused.
var (
	onlyDeskOfProvince  = i18n.T("a desk can receive cases for another district only within the same province, and can then act only on the cases that it received")
	notConfidential     = i18n.T("a case of a confidential procedure can be received only in its own district")
	notAnApplication    = i18n.T("this procedure is not an application that a desk receives, so it cannot be opened for another district")
	noEarlierTime       = i18n.T("only the district that handles the case can record an earlier time; leave that time empty, and tell that district's desk when the applicant came")
	onlyDeskTransitions = i18n.T("a desk that receives for another district can only open a case, and serve the applicant while the case waits for them; ask that district's own desk")
)

// checkOtherDesk refuses a submission from another district's desk, unless that desk took the case in or may open it,
// the officer works there, and they ask for no more than a move of the procedure. Package casefile decides which moves
// are a desk's.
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

	// A submission for the list of options names no event. Built-in events, such as Assign, are not moves. A desk may
	// act for the applicant. It may not stand in for an officer or choose one, because they are the other district's
	// staff.
	cmd := &sub.cmd
	isTransition := cmd.Event == "" || cmd.Event == journal.EventOpen || m.Event(cmd.Event) != nil
	standsInForOfficer := cmd.For != "" && cmd.For != journal.Applicant
	namesOfficer := sub.input.Has(casefile.OfficerName) || standsInForOfficer
	statesTime := sub.opening != nil && sub.opening.Received != ""
	hasKey := sub.opening != nil && sub.opening.Key != ""

	// The first two cases concern an opening, whose case has not started. isAtDesk is false in them too, and they come
	// first to give a more helpful reason.
	switch {
	case m.Confidential && !file.Started():
		return x.refuseOtherDesk(sub, notConfidential)
	case !m.IsReceivedAnywhere() && !file.Started():
		return x.refuseOtherDesk(sub, notAnApplication)
	case !isAtDesk:
		return x.refuseOtherDesk(sub, onlyDeskOfProvince)
	case !isTransition || namesOfficer:
		return x.refuseOtherDesk(sub, onlyDeskTransitions)
	case statesTime: // an earlier receipt would shorten the time that the other district has for the case
		return x.refuseOtherDesk(sub, noEarlierTime)
	case hasKey: // any desk of the province could find out which keys are taken
		return errs.New(errs.ErrInvalid, "a case that is received for another district cannot have an external key").
			WithHint("leave out the key; a command id makes a retry safe")
	}
	return nil
}

// refuseOtherDesk returns the refusal of a submission from another district's desk. It names no officer.
func (x executor) refuseOtherDesk(sub *submission, reason i18n.Text) error {
	return x.Refused(sub.key.District, sub.key.Case.String(), &casefile.Refusal{
		Code:   casefile.CodeNotYours,
		Event:  sub.cmd.Event,
		Reason: reason,
		Args:   map[string]string{"by": "", "officer": ""},
	})
}

// mayBeFollowedFrom reports whether the actor of an opening can know of an earlier case. A receiving desk knows only
// those that it took in, and the dates that a new case takes over would tell it of any other.
func (x executor) mayBeFollowedFrom(ctx context.Context, sub *submission, earlier txn.StoredCase) (bool, error) {
	if !sub.isFromOtherDesk() {
		return true, nil
	}
	home, officer, _ := strings.Cut(sub.cmd.Actor, ":")
	return x.Rights.IsAtDeskOf(ctx, home, officer, earlier.Machine, earlier.Case)
}

// otherDesksOptions returns the options of a case for the desk of another district. It leaves out what is not the
// desk's to do, because those forms name the officers and units of the case's district.
func (x executor) otherDesksOptions(
	ctx context.Context, sub *submission, described *presenter.Case,
) ([]view.Option, error) {
	// checkOtherDesk would let Admit pass, because it takes the sender for an auditor.
	if sub.cmd.Event == journal.EventAdmit {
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

	// A list just omits what the desk may not do. A submission for one event, or for the opening, is told why not.
	asksForOne := sub.cmd.Event != "" || !described.File.Started()
	isOfficerField := func(field decider.Field) bool { return field.Key() == casefile.OfficerName }

	var offered []decider.Option
	for _, option := range options {
		isForOthers := option.Refusal != nil && option.Refusal.Code == casefile.CodeNotYours
		if option.Transition == nil || isForOthers { // a built-in event has no Move
			if asksForOne {
				return nil, x.refuseOtherDesk(sub, onlyDeskTransitions)
			}
			continue
		}

		if option.Refusal != nil { // a move that is refused for now stays listed, with a readable reason
			x.useDisplayNames(ctx, sub, option.Refusal)
		}
		// A desk may not choose an officer, and the choices of such a field would show it the other district's staff.
		option.Fields = slices.DeleteFunc(option.Fields, isOfficerField)
		offered = append(offered, option)
	}
	return described.Options(offered), nil
}
