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

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/procedure"
)

// Service is a program with users of its own, such as a portal. It acts in one district, for one of these at a time,
// and each of its entries names both:
//
//   - For Identity.Officer it opens, moves, lists and reads cases as that officer may.
//   - For Identity.Applicant it opens cases, and makes the moves that are the applicant's. It sees
//     only the cases that a service of its name opened for that applicant; see [Client.Case].
//   - With neither, it is a worker for its Tasks, as the [Program]: it lists them with Query.Task,
//     and makes their moves. It sees only the cases that have come to one of them, and reads their
//     personal values only while they wait there.
//
// A service cannot see confidential cases, external cases or those of other procedures. It never audits
// or administers, whoever its officer is, and gets no report and no feed. It has no rights once another
// district continues its own, because nobody authorised it to act for that district's officers.
type Service struct {
	// Name is journalled with its commands, so it must not be personal. It must not be empty.
	Name string
	// Procedures names the procedures whose cases the service may access. Empty means none.
	Procedures []string
	// Tasks are the names of the tasks that it does.
	Tasks []string
	// ForOfficers lets it act for the officers who work on cases, but not for heads or their substitutes.
	ForOfficers bool
	// ForHeads lets it also act for the heads of units and their substitutes, and make the moves that
	// need a second person (not_by). Second factors and the separation of duties then rest on its own
	// sign-in, so give it only to a program that you trust as you would an identity provider.
	ForHeads bool
	// ForApplicants lets it act for applicants.
	ForApplicants bool
}

// What a service may do. An operation that is not listed here is closed to all services.
var (
	opsForOfficers = []Operation{
		OpProcedureShow, OpCaseList, OpCaseShow, OpCasePersonal, OpCaseOpen, OpCaseDo, OpDistrictList, OpDistrictShow, OpWorkList,
	}
	opsForApplicants = []Operation{OpProcedureShow, OpCaseList, OpCaseShow, OpCasePersonal, OpCaseOpen, OpCaseDo}
	opsForTasks      = []Operation{OpProcedureShow, OpCaseList, OpCaseShow, OpCasePersonal, OpCaseDo}
)

// IsOpenToServices reports whether a service can have the right to an operation.
func IsOpenToServices(op Operation) bool { return slices.Contains(opsForOfficers, op) }

// isOutsider reports whether the caller is a service that acts for no officer.
func (who *Identity) isOutsider() bool { return who.Service != nil && who.Officer == "" }

func (who *Identity) isApplicant() bool { return who.isOutsider() && who.Applicant != "" }

// actor returns the actor of the caller's commands.
func (who *Identity) actor() string {
	switch {
	case who.isApplicant():
		return Applicant
	case who.isOutsider():
		return Program
	}
	return who.Officer
}

// key names the caller within their district. All applicants of a service have the same key, because
// who they are is personal.
func (who *Identity) key() string {
	if who.Service == nil {
		return who.Officer
	}
	return "service:" + who.Service.Name + ":" + who.actor() // no officer's id has a colon
}

// person names the caller apart from all others, and an officer alike through every channel. It may be personal.
func (who *Identity) person() string {
	if who.isOutsider() {
		return who.District + "/" + who.key() + ":" + norm.NFC.String(who.Applicant)
	}
	return who.District + "/" + who.Officer
}

// applicantsCommandID returns the id for the Command.ID of an applicant. It differs from that of any other.
// The journal has it, so the district's secret keeps it from telling who they are.
func (c *call) applicantsCommandID(ctx context.Context, id string) (uuid.UUID, error) {
	who := &c.client.who
	secret, err := c.secret(ctx, who.District)
	if err != nil {
		return uuid.Nil, tenant.NotFound(err, errs.NoDistrict(who.District))
	}
	mac := hmac.New(sha256.New, secret)
	fmt.Fprintf(mac, "command %q %q", who.person(), id)
	return node.ParseID(hex.EncodeToString(mac.Sum(nil))), nil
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
	who, s := &c.client.who, c.client.who.Service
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
	who := &c.client.who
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
func (e *Engine) servicePost(ctx context.Context, who Identity, district string) (post, error) {
	home, org, err := e.registry.LineageOf(ctx, who.District)
	switch {
	case err != nil || home != who.District || district != home && !slices.Contains(org.Continues(), district):
		return post{}, err
	case who.isApplicant():
		return post{Post: tenant.Post{Organisation: org, IsOfficer: true}, only: opsForApplicants}, nil
	case who.isOutsider():
		return post{Post: tenant.Post{Organisation: org, IsOfficer: true}, only: opsForTasks}, nil
	}
	p, err := e.registry.PostOf(ctx, home, who.Officer, district)
	return post{Post: tenant.Post{Officer: p.Officer, Organisation: p.Organisation, IsOfficer: p.IsOfficer, IsHead: p.IsHead}, only: opsForOfficers}, err
}

// covers reports whether the service deals with the cases of a procedure.
func (s *Service) covers(m *procedure.Machine) bool {
	return slices.Contains(s.Procedures, m.Name) && !m.Confidential
}

func (s *Service) does(task string) bool { return task != "" && slices.Contains(s.Tasks, task) }

// checkOpening returns ErrDenied if the caller is a service that may not open a case of a procedure.
func (c *call) checkOpening(m *procedure.Machine) error {
	if s := c.client.who.Service; s != nil && !s.covers(m) {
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
		return tenant.ImpersonationError()
	}
	o.Applicant = own
	return nil
}

// isServed reports whether a case exists for the caller, who is a service.
func (c *call) isServed(ctx context.Context, m *procedure.Machine, f *casefile.Case) (bool, error) {
	switch who := &c.client.who; {
	case !who.Service.covers(m):
		return false, nil
	case who.isApplicant():
		return c.isApplicants(ctx, f)
	case !who.isOutsider() || who.Service.does(f.Task(m)):
		return true, nil
	}
	// It must still learn that its move has landed, or has come too late.
	var visited []string // under the names of the case's present version
	for e, err := range c.journal(ctx, node.CaseKey(f.District, f.ID), 0) {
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
		return s != nil && c.client.who.Service.does(s.Task)
	}), nil
}

// outsidersAccess is access for a service that acts for no officer.
func (c *call) outsidersAccess(ctx context.Context, m *procedure.Machine, f *casefile.Case) (casefile.Access, error) {
	if who := &c.client.who; !who.isApplicant() && !who.Service.does(f.Task(m)) {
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
	who, k := &c.client.who, node.CaseKey(f.District, f.ID)
	for opening, err := range c.journal(ctx, k, 0) {
		if err != nil || opening.Service != who.Service.Name {
			return false, err
		}
		break
	}
	private, err := c.store.Private(ctx, k.District, k.Case)
	return err == nil && string(record.Find(private, f.Applicant)) == norm.NFC.String(who.Applicant), tenant.Wrap(err)
}

// entryToShow returns the entry of the caller's command for its Result.
func (c *call) entryToShow(e casefile.Entry) casefile.Entry {
	if c.client.who.isApplicant() {
		e.Holder.Officer = ""
	}
	return e
}

// maxPortalCases is how many cases of one applicant and procedure are listed.
const maxPortalCases = 1000

// confineQuery narrows a query to what the caller may list, if that is a service.
func (c *call) confineQuery(ctx context.Context, q *Query) (err error) {
	who := &c.client.who
	if who.Service == nil {
		return nil
	}
	if q.Own = true; !who.isOutsider() {
		return nil
	}
	if q.Text+q.Mine+q.Unit+q.Officer != "" || q.IDs != nil || len(q.Values) > 0 || q.Sample != nil || q.isCirculating() || q.SettledBy != "" || q.Applicants || q.Details {
		return errs.New(ErrDenied, "a service may search like this only for an officer")
	}
	if who.isApplicant() {
		q.IDs, err = c.applicantsCases(ctx)
	} else if !who.Service.does(q.Task) {
		err = errs.New(ErrDenied, "a service lists only the cases of one of its own tasks").
			WithHint("name the task, or specify whom the service acts for")
	}
	return err
}

// applicantsCases returns the ids of the cases that may be those of the caller's applicant. It is never nil.
func (c *call) applicantsCases(ctx context.Context) ([]string, error) {
	who, all := &c.client.who, []string{}
	logs, err := c.registry.Logs(ctx, who.District)
	for _, log := range logs {
		secret, err := c.secret(ctx, log)
		if err != nil {
			return nil, tenant.Wrap(err)
		}
		for _, name := range who.Service.Procedures {
			ids, err := c.store.CasesByHandle(ctx, log, record.Handle(secret, name, who.Applicant), maxPortalCases)
			if err != nil {
				return nil, tenant.Wrap(err)
			}
			for _, id := range ids {
				all = append(all, id.String())
			}
		}
	}
	return all, err
}
