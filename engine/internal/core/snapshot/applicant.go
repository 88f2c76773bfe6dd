package snapshot

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// Applicant is somebody for whom package applicant acts: an account of a service, or whoever holds a receipt. The zero
// Applicant is nobody.
type Applicant struct {
	// Service is the program that has signed the applicant in, or nil for a receipt.
	Service *auth.Service
	// Account is the applicant's id in that service. It is personal. Without it, the service acts for nobody.
	Account string
	// Receipt is the case whose number and code the applicant has given.
	Receipt store.Key
}

// IsSet reports whether a is not the zero Applicant.
func (a Applicant) IsSet() bool { return a != Applicant{} }

// IsReceipt reports whether the applicant is known only by a receipt.
func (a Applicant) IsReceipt() bool { return a.Receipt != store.Key{} }

// Check returns an error unless the applicant has a receipt, or a service that may act for applicants.
func (a Applicant) Check() error {
	switch {
	case a.IsReceipt():
		return nil
	case a.Service == nil || a.Service.Name == "":
		return errs.New(errs.ErrUnauthenticated, "the caller is not known").WithHint("sign in")
	case !a.Service.ForApplicants:
		return errs.New(errs.ErrDenied, "this service may not act for applicants")
	default:
		return nil
	}
}

// Person names an applicant who passes Check apart from all other callers. It may be personal. It says where the
// service acts, because unrelated districts may each have a service of the same name.
func (a Applicant) Person() string {
	if a.IsReceipt() {
		return fmt.Sprintf("receipt %q %s", a.Receipt.District, a.Receipt.Case)
	}
	service := a.Service
	return fmt.Sprintf("account %q %q %q %q", service.Province, service.District, service.Name, a.ID())
}

// ID returns the account as Opening.Applicant keeps it.
func (a Applicant) ID() string { return norm.NFC.String(a.Account) }

// Channel returns the channel that the applicant's commands record.
func (a Applicant) Channel() casefile.Channel {
	if a.IsReceipt() {
		return casefile.ChannelReceipt
	}
	return casefile.ChannelService
}

// MayApplyIn reports whether the applicant's service may open cases in a district.
func (a Applicant) MayApplyIn(district *register.Metadata) bool {
	if a.Service == nil || !a.Service.Serves(district.District, district.Province) {
		return false
	}
	return district.ApplyOnline || a.Service.Name != auth.PublicPages
}

// Owns reports whether a case is the applicant's, wherever it is; see [Snapshot.IsServedBy]. The case needs its first
// entry and its private values.
//
// An account owns what a service of that name has opened for that id. What others have typed as Opening.Applicant
// proves nothing: it may be a name that many people have.
func (a Applicant) Owns(c *presenter.Case) bool {
	if a.IsReceipt() {
		return record.CaseKey(c.File.District, c.File.ID) == a.Receipt
	}
	if a.Service == nil || a.Account == "" || !a.Service.Offers(c.Machine.Name, c.Machine.Confidential) {
		return false
	}

	isFiledByService := c.Entries[0].Service == a.Service.Name
	return isFiledByService && string(record.Find(c.Private, c.File.Applicant)) == a.ID()
}

// IsApplicantsCase is [Applicant.Owns] for the applicant of the scope, and for a case whose journal is not read.
func (s *Snapshot) IsApplicantsCase(ctx context.Context, stored txn.StoredCase) (bool, error) {
	if stored.CameByTransfer() && !s.Applicant.IsReceipt() {
		return s.isApplicantsSuccessor(ctx, stored.Predecessor.Previous().CaseRef)
	}

	key := record.CaseKey(stored.District, stored.ID)
	private, err := store.PrivateOf(ctx, s.Store, key.District, key.Case)
	if err != nil {
		return false, errmap.Wrap(err)
	}

	for opening, err := range s.Journal(ctx, key, 0) { // only the first entry is needed
		if err != nil {
			return false, err
		}
		read := &presenter.Case{
			File: stored.Case, Machine: stored.Machine, Entries: []casefile.Entry{opening}, Private: private,
		}
		return s.Applicant.Owns(read), nil
	}
	return false, nil
}

// isApplicantsSuccessor reports whether an account owns the successor of a transferred case, because it owns that case.
// The service must act in the first district too, which may otherwise have another service of the same name.
func (s *Snapshot) isApplicantsSuccessor(ctx context.Context, transferred casefile.CaseRef) (bool, error) {
	if s.Applicant.Service == nil || !s.Answers(ctx, transferred.District) {
		return false, nil
	}
	isServed, err := s.IsServedBy(ctx, s.Applicant.Service, transferred.District)
	if err != nil {
		return false, err
	}
	if !isServed {
		return false, nil
	}

	first, err := s.LoadCase(ctx, record.CaseKey(transferred.District, transferred.Case))
	if errors.Is(err, errs.ErrNotFound) || errors.Is(err, errs.ErrCorrupt) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return s.IsApplicantsCase(ctx, first)
}

// DistrictsOf returns the lineages in which a service acts for applicants, sorted by id. It records those that do not
// answer as missing, unless they are known to be none of the service's.
func (s *Snapshot) DistrictsOf(ctx context.Context, service *auth.Service) ([]*register.Metadata, error) {
	logs, err := s.logsNear(ctx, service)
	if err != nil {
		return nil, err
	}
	all, err := s.Districts.LineageMetadata(ctx, logs)
	if err != nil {
		return nil, err
	}

	isForeign := func(meta *register.Metadata) bool { return !service.Serves(meta.District, meta.Province) }
	maps.DeleteFunc(s.missing, func(name string, isMissing bool) bool {
		last := s.Today.Node.Registers.LastMetadata(name) // nil if this node has never read the district
		return isMissing && last != nil && isForeign(last)
	})
	return slices.DeleteFunc(all, func(meta *register.Metadata) bool { return meta.HasLeft || isForeign(meta) }), nil
}

// logsNear returns the logs among which those of a service must be. The service of one district reads no other.
func (s *Snapshot) logsNear(ctx context.Context, service *auth.Service) ([]store.District, error) {
	if service.Province != "" || service.District == "" {
		return s.AnsweringLogs(ctx)
	}
	logs, err := s.Node.Districts.Logs(ctx, service.District)
	return logs, errmap.Wrap(err)
}

// IsServedBy reports whether a service acts for applicants in the lineage of a district. It does not if there is no
// such district.
func (s *Snapshot) IsServedBy(ctx context.Context, service *auth.Service, district string) (bool, error) {
	lineage, org, err := s.Districts.LineageOf(ctx, district)
	if errors.Is(err, errs.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return service.Serves(lineage, org.Province()), nil
}

// CasesOfAccount returns all the cases of a lineage that may be those of an account. [Applicant.Owns] tells which are.
//
// Their number is bounded by the few applications that an account may file in a day. A limit here would drop cases at
// random, today's among them, because the id of a case is a hash if its opening had a key or a command id.
func (s *Snapshot) CasesOfAccount(ctx context.Context, district, account string) ([]store.Key, error) {
	return s.CasesByHandle(ctx, district, account, math.MaxInt32)
}

// CasesByHandle returns the cases of a lineage whose Opening.Applicant has the same [record.Handle] as applicant. It
// makes one indexed search of each log, which yields at most limit cases. For "" there are none, because an opening
// need not name its applicant, and cases that name none do not belong together.
func (s *Snapshot) CasesByHandle(ctx context.Context, district, applicant string, limit int) ([]store.Key, error) {
	if applicant == "" {
		return nil, nil
	}
	logs, err := s.Districts.Logs(ctx, district)
	if err != nil {
		return nil, err
	}

	var keys []store.Key
	for _, log := range logs {
		secret, err := s.Secret(ctx, log) // each log has its own
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		ids, err := s.Store.CasesByHandle(ctx, log, record.Handle(secret, applicant), limit)
		if err != nil {
			return nil, errmap.Wrap(err)
		}

		for _, id := range ids {
			keys = append(keys, store.Key{District: log, Case: id})
		}
	}
	return keys, nil
}
