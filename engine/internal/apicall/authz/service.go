package authz

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
	"github.com/motcua/motcua/engine/internal/storage/record"
)

// checkService validates a caller that is a service. A service either acts for an officer, or is a worker that does its
// own automated tasks. checkService returns ErrDenied if the service is not allowed to act in that way.
func (c *Checker) checkService(ctx context.Context) error {
	who := c.Who
	service := who.Service
	if who.Officer != "" {
		if !service.ForOfficers && !service.ForHeads {
			return errs.New(errs.ErrDenied, "this service may not act for officers")
		}
		return c.checkServedOfficer(ctx)
	}

	// The service names no officer, so it is a worker.
	switch {
	case len(service.Tasks) == 0:
		return errs.New(errs.ErrDenied, "this service has not been given any tasks").
			WithHint("specify the person for whom the service acts")
	case !c.AdmitsOutsiders || c.IsRewound():
		// Only some API methods accept a worker, and never for a query about the past. A worker may read personal data
		// while a case waits for its task, and could regain that access by asking about an earlier time.
		return errs.New(errs.ErrDenied, "a service may do this only on behalf of an officer")
	}
	return nil
}

// checkServedOfficer checks that the calling service may act for the officer that it names. It returns ErrDenied if
// that officer does not work on cases. If the officer heads a unit or is substituting for a head, the service also
// needs the ForHeads permission.
func (c *Checker) checkServedOfficer(ctx context.Context) error {
	who := c.Who
	post, err := c.post(ctx, who.District)
	if err != nil {
		return err
	}
	// Reject an unknown id, and also somebody who is only an auditor or administrator, because a service never gets
	// those permissions.
	if !post.IsOfficer && !post.IsHead {
		return errs.New(errs.ErrDenied, "no officer with that id works on cases here").
			WithHint("use the officer's id from the district's configuration")
	}
	if who.Service.ForHeads {
		return nil
	}

	// The engine cannot verify that the officer is really behind the call. A service may therefore use a head's powers
	// only if the server's operator has allowed it. A head's substitute has the same powers.
	now, err := c.Now(ctx)
	if err != nil {
		return err
	}
	org := post.Organisation
	if post.IsHead || slices.ContainsFunc(org.StandsInFor(who.Officer, now), org.HeadsAnyUnit) {
		return errs.New(errs.ErrDenied, "this service may not act for the head of a unit, or for a head's substitute").
			WithHint("the head must sign in personally, unless the operator allows the service to act for heads")
	}
	return nil
}

// servicePost returns the permissions that the caller has in a district when the caller is a service. A service has
// permissions only in its own district, and in the districts that were merged into it.
func (c *Checker) servicePost(ctx context.Context, district string) (post, error) {
	who := c.Who
	home, org, err := c.Today.Districts.LineageOf(ctx, who.District)
	if err != nil {
		return post{}, err
	}

	// A service loses its permissions when its district is merged into another, because nobody authorised it to act for
	// the new district's officers.
	if home != who.District {
		return post{}, nil
	}
	// Unlike an officer, a service never has permissions in an unrelated district.
	if district != home && !slices.Contains(org.Continues(), district) {
		return post{}, nil
	}

	// This service is not acting on an officer's behalf. Give it an ordinary officer's permissions, with two limits.
	// The isOpen function restricts its operations, and [Checker.isServed] restricts the cases that it sees.
	if who.IsOutsider() {
		return post{Post: districtconfig.Post{Organisation: org, IsOfficer: true}, isOpen: isOpenToWorkers}, nil
	}

	// This service acts on an officer's behalf. It never inherits the officer's rights as an auditor or administrator.
	full, err := c.Today.Districts.PostOf(ctx, home, who.Officer, district)
	if err != nil {
		return post{}, err
	}
	working := districtconfig.Post{
		Officer:      full.Officer,
		Organisation: full.Organisation,
		IsOfficer:    full.IsOfficer,
		IsHead:       full.IsHead,
	}
	return post{Post: working, isOpen: auth.IsOpenToServices}, nil
}

// isOpenToWorkers reports whether op is available to a worker. A worker is an external program that does automated
// tasks and does not act on behalf of an officer.
func isOpenToWorkers(op auth.Operation) bool {
	switch op {
	case auth.OpProcedureShow, auth.OpCaseList, auth.OpCaseShow, auth.OpCasePersonal, auth.OpCaseDo:
		return true
	default:
		return false
	}
}

// CheckOpening returns ErrDenied if a service is opening a case of a procedure that the service may not handle. The
// service can be the caller itself, or the portal through which an applicant applies. name and isConfidential describe
// the procedure.
func (c *Checker) CheckOpening(name string, isConfidential bool) error {
	isClosedToCaller := c.Who.Service != nil && !c.Who.Covers(name, isConfidential)
	isClosedToApplicant := c.Applicant.Service != nil && !c.Applicant.Service.Offers(name, isConfidential)
	if isClosedToCaller || isClosedToApplicant {
		return errs.New(errs.ErrDenied, "this service may not open cases of that procedure")
	}
	return nil
}

// isServed reports whether the caller, which must be a service, may see a case. A service sees only the
// non-confidential cases of the procedures that it was granted. If it acts for no officer, the case must also have
// reached one of the service's automated tasks.
func (c *Checker) isServed(ctx context.Context, m *procedure.Machine, file *casefile.Case) (bool, error) {
	who := c.Who
	switch {
	case !who.Covers(m.Name, m.Confidential):
		return false, nil
	case !who.IsOutsider(): // the service acts for an officer
		return true, nil
	case who.HasTask(file.Task(m)):
		return true, nil
	default:
		// Keep the case visible after it has moved on from the service's task, so that the service can learn whether
		// its command succeeded or came too late.
		return c.hasBeenAtOwnTask(ctx, m, file)
	}
}

// hasBeenAtOwnTask reports whether a case has ever been in a state whose automated task belongs to the calling program.
// It reads the case's whole journal.
func (c *Checker) hasBeenAtOwnTask(ctx context.Context, m *procedure.Machine, file *casefile.Case) (bool, error) {
	journal, err := c.Node.Cases.ReadJournal(ctx, record.CaseKey(file.District, file.ID))
	if err != nil {
		return false, errmap.Wrap(err)
	}
	return slices.ContainsFunc(history.StatesEntered(journal.Entries), func(name string) bool {
		state := m.State(name) // nil if the current version has no such state
		return state != nil && c.Who.HasTask(state.Task)
	}), nil
}
