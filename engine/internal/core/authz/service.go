package authz

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
)

// checkService returns ErrDenied unless the caller's service may act for whom it names.
func (c *Checker) checkService(ctx context.Context) error {
	who := c.Who
	service := who.Service
	if who.Officer != "" {
		if !service.ForOfficers && !service.ForHeads {
			return errs.New(errs.ErrDenied, "this service may not act for officers")
		}
		return c.checkServedOfficer(ctx)
	}

	// Without an officer, it is a worker for its own tasks.
	switch {
	case len(service.Tasks) == 0:
		return errs.New(errs.ErrDenied, "this service has not been given any tasks").
			WithHint("specify the person for whom the service acts")
	case !c.AdmitsOutsiders || c.IsRewound():
		// Only some methods admit a service without an officer, and none does so for a query about the past. A worker
		// may read personal values while a case waits at its task, and could get that right back by naming such a time.
		return errs.New(errs.ErrDenied, "a service may do this only on behalf of an officer")
	}
	return nil
}

// checkServedOfficer refuses a service that acts for somebody who works on no cases. Unless the service has ForHeads,
// it also refuses one that acts for a head or a head's substitute.
func (c *Checker) checkServedOfficer(ctx context.Context) error {
	who := c.Who
	post, err := c.post(ctx, who.District)
	if err != nil {
		return err
	}
	// This refuses an unknown id, and also a mere auditor or administrator, whose roles a service never gets.
	if !post.IsOfficer && !post.IsHead {
		return errs.New(errs.ErrDenied, "no officer with that id works on cases here").
			WithHint("use the officer's id from the district's configuration")
	}
	if who.Service.ForHeads {
		return nil
	}

	// Only the service's word says who acts, with no second factor. So acting with a head's powers, which a substitute
	// has too, takes a grant that only the operator gives.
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

// servicePost returns the post of a caller who is a service. It has one only in the logs of its own district.
func (c *Checker) servicePost(ctx context.Context, district string) (post, error) {
	who := c.Who
	home, org, err := c.Today.Districts.LineageOf(ctx, who.District)
	if err != nil {
		return post{}, err
	}

	// Once another district continues its own, a service has no rights: nobody authorised it
	// to act for that district's officers.
	if home != who.District {
		return post{}, nil
	}
	// Unlike an officer, a service is never a delegate in another lineage.
	if district != home && !slices.Contains(org.Continues(), district) {
		return post{}, nil
	}

	// A service without an officer gets an officer's reach. isOpen limits its operations, and isServed its cases.
	if who.IsOutsider() {
		return post{Post: districts.Post{Organisation: org, IsOfficer: true}, isOpen: isOpenToWorkers}, nil
	}

	// A service never audits or administers, whoever its officer is, so those roles are left out.
	full, err := c.Today.Districts.PostOf(ctx, home, who.Officer, district)
	if err != nil {
		return post{}, err
	}
	working := districts.Post{
		Officer:      full.Officer,
		Organisation: full.Organisation,
		IsOfficer:    full.IsOfficer,
		IsHead:       full.IsHead,
	}
	return post{Post: working, isOpen: auth.IsOpenToServices}, nil
}

// isOpenToWorkers reports whether a service that acts for nobody can have the right to an operation.
func isOpenToWorkers(op auth.Operation) bool {
	switch op {
	case auth.OpProcedureShow, auth.OpCaseList, auth.OpCaseShow, auth.OpCasePersonal, auth.OpCaseDo:
		return true
	default:
		return false
	}
}

// CheckOpening returns ErrDenied if the caller, or the applicant's service, is a service that may not open a case of a
// procedure.
func (c *Checker) CheckOpening(name string, isConfidential bool) error {
	isClosedToCaller := c.Who.Service != nil && !c.Who.Covers(name, isConfidential)
	isClosedToApplicant := c.Applicant.Service != nil && !c.Applicant.Service.Offers(name, isConfidential)
	if isClosedToCaller || isClosedToApplicant {
		return errs.New(errs.ErrDenied, "this service may not open cases of that procedure")
	}
	return nil
}

// isServed reports whether a case exists for the caller, who is a service.
func (c *Checker) isServed(ctx context.Context, m *procedure.Machine, file *casefile.Case) (bool, error) {
	who := c.Who
	switch {
	case !who.Covers(m.Name, m.Confidential):
		return false, nil
	case !who.IsOutsider(): // it acts for an officer
		return true, nil
	case who.HasTask(file.Task(m)):
		return true, nil
	default:
		// A worker must still learn that its move has landed, or has come too late.
		return c.hasBeenAtOwnTask(ctx, m, file)
	}
}

// hasBeenAtOwnTask reports whether a case has been in a state whose task, according to m, the caller's service does.
func (c *Checker) hasBeenAtOwnTask(ctx context.Context, m *procedure.Machine, file *casefile.Case) (bool, error) {
	var visited []string
	for entry, err := range c.Journal(ctx, record.CaseKey(file.District, file.ID), 0) {
		if err != nil {
			return false, err
		}

		// A migration may rename states, and m knows only the names of the case's present version.
		if entry.Migration != nil {
			for i, name := range visited {
				visited[i] = entry.Migration.States.Rename(name)
			}
		}
		visited = append(visited, entry.To)
	}

	return slices.ContainsFunc(visited, func(name string) bool {
		state := m.State(name) // nil if the present version has no such state
		return state != nil && c.Who.HasTask(state.Task)
	}), nil
}
