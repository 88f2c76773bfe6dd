package authz

import (
	"context"
	"slices"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
)

// checkService returns ErrDenied unless the caller's service may act for whom it names.
func (c *Checker) checkService(ctx context.Context) error {
	who, s := c.Who, c.Who.Service
	switch {
	case who.Officer != "" && who.Applicant != "":
		return errs.New(errs.ErrInvalid, "a service acts for one person at a time")
	case who.Officer != "" && !s.ForOfficers && !s.ForHeads:
		return errs.New(errs.ErrDenied, "this service may not act for officers")
	case who.Officer != "":
		return c.checkServedOfficer(ctx)
	case who.Applicant != "" && !s.ForApplicants:
		return errs.New(errs.ErrDenied, "this service may not act for applicants")
	case who.Applicant == "" && len(s.Tasks) == 0:
		return errs.New(errs.ErrDenied, "this service has no task of its own").
			WithHint("specify whom it acts for")
	case !c.AdmitsOutsiders || c.IsRewound():
		return errs.New(errs.ErrDenied, "a service may do this only for an officer")
	}
	return nil
}

// checkServedOfficer is checkService for an officer.
func (c *Checker) checkServedOfficer(ctx context.Context) error {
	who := c.Who
	p, err := c.post(ctx, who.District)
	if err != nil {
		return err
	}
	if !p.IsOfficer && !p.IsHead {
		return errs.New(errs.ErrDenied, "no officer with that id works on cases here").
			WithHint("use the officer's id as the district has it")
	}
	if who.Service.ForHeads {
		return nil
	}
	now, err := c.Now(ctx)
	if err == nil && (p.IsHead || slices.ContainsFunc(p.Organisation.StandsInFor(who.Officer, now), p.Organisation.HeadsAnyUnit)) {
		return errs.New(errs.ErrDenied, "this service may not act for the head of a unit, or for a head's substitute").
			WithHint("they must sign in themselves, unless the operator lets the service act for heads")
	}
	return err
}

// servicePost is PostOf for a service.
func (c *Checker) servicePost(ctx context.Context, district string) (post, error) {
	who := c.Who
	home, org, err := c.Today.Districts.LineageOf(ctx, who.District)
	switch {
	case err != nil || home != who.District || district != home && !slices.Contains(org.Continues(), district):
		return post{}, err
	case who.IsApplicant():
		return post{Post: districts.Post{Organisation: org, IsOfficer: true}, isOpen: isOpenToApplicants}, nil
	case who.IsOutsider():
		return post{Post: districts.Post{Organisation: org, IsOfficer: true}, isOpen: isOpenToWorkers}, nil
	}
	p, err := c.Today.Districts.PostOf(ctx, home, who.Officer, district)
	return post{Post: districts.Post{Officer: p.Officer, Organisation: p.Organisation, IsOfficer: p.IsOfficer, IsHead: p.IsHead}, isOpen: auth.IsOpenToServices}, err
}

// isOpenToWorkers reports whether a service that acts for nobody can have the right to an operation.
func isOpenToWorkers(op auth.Operation) bool {
	return slices.Contains([]auth.Operation{auth.OpProcedureShow, auth.OpCaseList, auth.OpCaseShow, auth.OpCasePersonal, auth.OpCaseDo}, op)
}

// isOpenToApplicants reports whether a service that acts for an applicant can have the right to an operation.
func isOpenToApplicants(op auth.Operation) bool { return op == auth.OpCaseOpen || isOpenToWorkers(op) }

// CheckOpening returns ErrDenied if the caller is a service that may not open a case of a procedure.
func (c *Checker) CheckOpening(m *procedure.Machine) error {
	if c.Who.Service != nil && !c.Who.Covers(m) {
		return errs.New(errs.ErrDenied, "this service may not open cases of that procedure")
	}
	return nil
}

// isServed reports whether a case exists for the caller, who is a service.
func (c *Checker) isServed(ctx context.Context, m *procedure.Machine, f *casefile.Case) (bool, error) {
	switch who := c.Who; {
	case !who.Covers(m):
		return false, nil
	case who.IsApplicant():
		return c.isApplicants(ctx, f)
	case !who.IsOutsider() || who.HasTask(f.Task(m)):
		return true, nil
	}
	// It must still learn that its move has landed, or has come too late.
	var visited []string // under the names of the case's present version
	for e, err := range c.Journal(ctx, record.CaseKey(f.District, f.ID), 0) {
		if err != nil {
			return false, err
		}
		for i := 0; e.Migration != nil && i < len(visited); i++ {
			visited[i] = e.Migration.States.Rename(visited[i])
		}
		visited = append(visited, e.To)
	}
	return slices.ContainsFunc(visited, func(name string) bool {
		s := m.State(name)
		return s != nil && c.Who.HasTask(s.Task)
	}), nil
}

// isApplicants reports whether the caller's service opened a case for the caller's applicant. What
// others have typed as Opening.Applicant proves nothing: it may be a name that many people have.
func (c *Checker) isApplicants(ctx context.Context, f *casefile.Case) (bool, error) {
	who, k := c.Who, record.CaseKey(f.District, f.ID)
	for opening, err := range c.Journal(ctx, k, 0) {
		if err != nil || opening.Service != who.Service.Name {
			return false, err
		}
		break
	}
	private, err := c.Store.Private(ctx, k.District, k.Case)
	return err == nil && string(record.Find(private, f.Applicant)) == norm.NFC.String(who.Applicant), errmap.Wrap(err)
}
