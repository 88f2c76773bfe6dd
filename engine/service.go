package engine

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
)

// applicantsCommandID returns the id for the Command.ID of an applicant. It differs from that of any other.
// The journal has it, so the district's secret keeps it from telling who they are.
func (c *call) applicantsCommandID(ctx context.Context, id string) (uuid.UUID, error) {
	who := c.client.who
	secret, err := c.secret(ctx, who.District)
	if err != nil {
		return uuid.Nil, errmap.NotFound(err, errmap.NoDistrict(who.District))
	}
	mac := hmac.New(sha256.New, secret)
	fmt.Fprintf(mac, "command %q %q", who.person(), id)
	return record.ParseID(hex.EncodeToString(mac.Sum(nil))), nil
}

// admitOutsiders returns the client for a method that knows what to show to a service that acts for no
// officer. Every other method refuses such a caller.
func (c *Client) admitOutsiders() *Client {
	if !c.who.isOutsider() {
		return c
	}
	next := *c
	next.admitsOutsiders = true
	return &next
}

// checkService returns ErrDenied unless the caller's service may act for whom it names.
func (c *call) checkService(ctx context.Context) error {
	who, s := c.client.who, c.client.who.Service
	switch {
	case who.Officer != "" && who.Applicant != "":
		return errs.New(ErrInvalid, "a service acts for one person at a time")
	case who.Officer != "" && !s.ForOfficers && !s.ForHeads:
		return errs.New(ErrDenied, "this service may not act for officers")
	case who.Officer != "":
		return c.checkServedOfficer(ctx)
	case who.Applicant != "" && !s.ForApplicants:
		return errs.New(ErrDenied, "this service may not act for applicants")
	case who.Applicant == "" && len(s.Tasks) == 0:
		return errs.New(ErrDenied, "this service has no task of its own").
			WithHint("specify whom it acts for")
	case !c.client.admitsOutsiders || c.client.isRewound():
		return errs.New(ErrDenied, "a service may do this only for an officer")
	}
	return nil
}

// checkServedOfficer is checkService for an officer.
func (c *call) checkServedOfficer(ctx context.Context) error {
	who := c.client.who
	p, err := c.post(ctx, who.District)
	if err != nil {
		return err
	}
	if !p.IsOfficer && !p.IsHead {
		return errs.New(ErrDenied, "no officer with that id works on cases here").
			WithHint("use the officer's id as the district has it")
	}
	if who.Service.ForHeads {
		return nil
	}
	now, err := c.Now(ctx)
	if err == nil && (p.IsHead || slices.ContainsFunc(p.Organisation.StandsInFor(who.Officer, now), p.Organisation.HeadsAnyUnit)) {
		return errs.New(ErrDenied, "this service may not act for the head of a unit, or for a head's substitute").
			WithHint("they must sign in themselves, unless the operator lets the service act for heads")
	}
	return err
}

// servicePost is PostOf for a service.
func (e *Engine) servicePost(ctx context.Context, who caller, district string) (post, error) {
	home, org, err := e.districts.LineageOf(ctx, who.District)
	switch {
	case err != nil || home != who.District || district != home && !slices.Contains(org.Continues(), district):
		return post{}, err
	case who.isApplicant():
		return post{Post: districts.Post{Organisation: org, IsOfficer: true}, isOpen: isOpenToApplicants}, nil
	case who.isOutsider():
		return post{Post: districts.Post{Organisation: org, IsOfficer: true}, isOpen: isOpenToWorkers}, nil
	}
	p, err := e.districts.PostOf(ctx, home, who.Officer, district)
	return post{Post: districts.Post{Officer: p.Officer, Organisation: p.Organisation, IsOfficer: p.IsOfficer, IsHead: p.IsHead}, isOpen: auth.IsOpenToServices}, err
}

// isOpenToWorkers reports whether a service that acts for nobody can have the right to an operation.
func isOpenToWorkers(op auth.Operation) bool {
	return slices.Contains([]auth.Operation{auth.OpProcedureShow, auth.OpCaseList, auth.OpCaseShow, auth.OpCasePersonal, auth.OpCaseDo}, op)
}

// isOpenToApplicants reports whether a service that acts for an applicant can have the right to an operation.
func isOpenToApplicants(op auth.Operation) bool { return op == auth.OpCaseOpen || isOpenToWorkers(op) }

// checkOpening returns ErrDenied if the caller is a service that may not open a case of a procedure.
func (c *call) checkOpening(m *procedure.Machine) error {
	if c.client.who.Service != nil && !c.client.who.covers(m) {
		return errs.New(ErrDenied, "this service may not open cases of that procedure")
	}
	return nil
}

// nameApplicant makes an opening that of the applicant for whom the caller acts, if they act for one. A
// service that acts for nobody may not open a case.
func (c *call) nameApplicant(o *Opening) error {
	o.Applicant = norm.NFC.String(o.Applicant)
	if !c.client.who.isOutsider() {
		return nil
	}
	if !c.client.who.isApplicant() {
		return errs.New(ErrDenied, "a service opens a case only for a person").
			WithHint("specify whom it acts for")
	}
	own := norm.NFC.String(c.client.who.Applicant)
	if o.Applicant != "" && o.Applicant != own {
		return errmap.ImpersonationError()
	}
	o.Applicant = own
	return nil
}

// isServed reports whether a case exists for the caller, who is a service.
func (c *call) isServed(ctx context.Context, m *procedure.Machine, f *casefile.Case) (bool, error) {
	switch who := c.client.who; {
	case !who.covers(m):
		return false, nil
	case who.isApplicant():
		return c.isApplicants(ctx, f)
	case !who.isOutsider() || who.hasTask(f.Task(m)):
		return true, nil
	}
	// It must still learn that its move has landed, or has come too late.
	var visited []string // under the names of the case's present version
	for e, err := range c.journal(ctx, record.CaseKey(f.District, f.ID), 0) {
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
		return s != nil && c.client.who.hasTask(s.Task)
	}), nil
}

// outsidersAccess is access for a service that acts for no officer.
func (c *call) outsidersAccess(ctx context.Context, m *procedure.Machine, f *casefile.Case) (casefile.Access, error) {
	if who := c.client.who; !who.isApplicant() && !who.hasTask(f.Task(m)) {
		return casefile.NoAccess, nil
	}
	if isServed, err := c.isServed(ctx, m, f); err != nil || !isServed {
		return casefile.NoAccess, err
	}
	return casefile.MemberAccess, nil
}

// isApplicants reports whether the caller's service opened a case for the caller's applicant. What
// others have typed as Opening.Applicant proves nothing: it may be a name that many people have.
func (c *call) isApplicants(ctx context.Context, f *casefile.Case) (bool, error) {
	who, k := c.client.who, record.CaseKey(f.District, f.ID)
	for opening, err := range c.journal(ctx, k, 0) {
		if err != nil || opening.Service != who.Service.Name {
			return false, err
		}
		break
	}
	private, err := c.store.Private(ctx, k.District, k.Case)
	return err == nil && string(record.Find(private, f.Applicant)) == norm.NFC.String(who.Applicant), errmap.Wrap(err)
}

// entryToShow returns the entry of the caller's command for its Result.
func (c *call) entryToShow(e casefile.Entry) casefile.Entry {
	if c.client.who.isApplicant() {
		return presenter.EntryWithoutOfficers(e)
	}
	return e
}
