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
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Applicant identifies the member of the public on whose behalf a call is made. The person has either signed in through
// an external program, such as a portal, or given the number and access code on a receipt. The zero value means that
// the call is not made for an applicant.
type Applicant struct {
	// Service is the program that has signed the applicant in. It is nil if the applicant has given a receipt instead.
	Service *view.Service
	// Login is the applicant's id in Service, and is personal data. If it is "", the service acts for no particular
	// applicant.
	Login string
	// Receipt is the case whose number and access code the applicant has given.
	Receipt store.Key
}

// IsSet reports whether a is not the zero Applicant.
func (a Applicant) IsSet() bool { return a != Applicant{} }

// IsReceipt reports whether the applicant is known only by a receipt.
func (a Applicant) IsReceipt() bool { return a.Receipt != store.Key{} }

// Check returns nil if the applicant has given a receipt, or comes through a service that may act for applicants.
// Otherwise it returns ErrUnauthenticated or ErrDenied.
func (a Applicant) Check() error {
	switch {
	case a.IsReceipt():
		return nil
	case a.Service == nil || a.Service.Name == "":
		return errs.New(errs.ErrUnauthenticated, "you are not signed in").WithHint("sign in")
	case !a.Service.ForApplicants:
		return errs.New(errs.ErrDenied, "this service may not act for applicants")
	default:
		return nil
	}
}

// Person returns a string that distinguishes this applicant from all other callers, for example to enforce an upload
// quota. The string may contain personal data. The applicant must have passed Check.
//
// An applicant may act through an external service, such as a portal. The string then includes that service's province
// and district, because unrelated districts may have services of the same name.
func (a Applicant) Person() string {
	if a.IsReceipt() {
		return fmt.Sprintf("receipt %q %s", a.Receipt.District, a.Receipt.Case)
	}
	service := a.Service
	return fmt.Sprintf("account %q %q %q %q", service.Province, service.District, service.Name, a.ID())
}

// ID returns the login in normalised form, as it is stored for Opening.Applicant.
func (a Applicant) ID() string { return norm.NFC.String(a.Login) }

// Channel returns how the applicant sent a command, for recording in the journal. The applicant used either the access
// code on the case's receipt, or an external program.
func (a Applicant) Channel() journal.Channel {
	if a.IsReceipt() {
		return journal.ChannelReceipt
	}
	return journal.ChannelService
}

// MayApplyIn reports whether the applicant may open cases in the district. The applicant must have signed in through a
// portal (a.Service) that serves the district. If that portal is this server's own public website, the district must
// also have enabled online applications.
func (a Applicant) MayApplyIn(district *configlog.Metadata) bool {
	if a.Service == nil || !a.Service.Serves(district.District, district.Province) {
		return false
	}
	return district.ApplyOnline || a.Service.Name != auth.PublicPages
}

// IsApplicantsCase reports whether a case belongs to s.Applicant, the applicant on whose behalf the call is made.
func (s *Snapshot) IsApplicantsCase(ctx context.Context, stored txn.StoredCase) (bool, error) {
	_, isOwn, err := s.OwnApplication(ctx, stored)
	return isOwn, err
}

// OwnApplication returns the application to which a case belongs, including its earlier and later cases. The isOwn
// result reports whether the application belongs to s.Applicant, the applicant on whose behalf the call is made.
//
// An applicant with a receipt owns the application if the receipt is for any of its cases. For an applicant who has
// signed in through a portal, [Snapshot.LoginOwns] decides. Pass only cases from districts that the portal serves.
func (s *Snapshot) OwnApplication(ctx context.Context, stored txn.StoredCase) (_ Application, isOwn bool, _ error) {
	application, err := s.ApplicationOf(ctx, stored)
	// The owner of a damaged case is unknown, so returning the error could reveal the case to a stranger.
	if errors.Is(err, errs.ErrCorrupt) {
		return Application{}, false, nil
	}
	if err != nil {
		return Application{}, false, err
	}

	if s.Applicant.IsReceipt() {
		isOnReceipt := func(c txn.StoredCase) bool { return record.CaseKey(c.District, c.ID) == s.Applicant.Receipt }
		return application, slices.ContainsFunc(application.Cases, isOnReceipt), nil
	}
	isOwn, err = s.LoginOwns(ctx, application)
	return application, isOwn, err
}

// LoginOwns reports whether an application belongs to s.Applicant, who has signed in through a service such as a
// portal. That service must have filed the application, and the Applicant field of the application's latest case must
// hold the person's login.
//
// The field alone would not be enough. In a case that the service did not file, it may hold a name that many people
// share.
func (s *Snapshot) LoginOwns(ctx context.Context, application Application) (bool, error) {
	service := s.Applicant.Service
	if service == nil || s.Applicant.Login == "" {
		return false, nil
	}
	origin, current := application.Origin(), application.Current()
	if origin.Service != service.Name || !service.Offers(current.Machine.Name, current.Machine.Confidential) {
		return false, nil
	}

	// Two districts may have unrelated services of the same name, and an application may be transferred between them.
	// So a district's own service may access only the applications that were filed in that district.
	if isLocal := service.Province == "" && service.District != ""; isLocal {
		logs, err := s.Districts.Logs(ctx, service.District)
		if err != nil {
			return false, err
		}
		if !slices.Contains(logs, origin.District) {
			return false, nil
		}
	}

	key := record.CaseKey(current.District, current.ID)
	private, err := store.PrivateOf(ctx, s.Store, key.District, key.Case)
	if err != nil {
		return false, errmap.Wrap(err)
	}
	return string(record.Find(private, current.Applicant)) == s.Applicant.ID(), nil
}

// DistrictsOf returns the districts in which a service, such as a portal, may act for applicants, sorted by id. It
// omits districts that have been merged into another, or relocated to another database.
//
// An unreachable district is omitted too. If the service might serve that district, it is recorded for
// [Snapshot.MissingDistricts].
func (s *Snapshot) DistrictsOf(ctx context.Context, service *view.Service) ([]*configlog.Metadata, error) {
	logs, err := s.logsNear(ctx, service)
	if err != nil {
		return nil, err
	}
	all, err := s.Districts.LineageMetadata(ctx, logs)
	if err != nil {
		return nil, err
	}

	isForeign := func(meta *configlog.Metadata) bool { return !service.Serves(meta.District, meta.Province) }
	maps.DeleteFunc(s.missing, func(name string, isMissing bool) bool {
		last := s.Today.Node.ConfigLogs.LastMetadata(name) // nil if this engine has never read the district
		return isMissing && last != nil && isForeign(last)
	})
	return slices.DeleteFunc(all, func(meta *configlog.Metadata) bool { return meta.HasLeft || isForeign(meta) }), nil
}

// logsNear returns the districts that a service, such as a portal, might serve. For a service that belongs to a single
// district, it reads only that district. Otherwise it returns all reachable districts, so the result must be filtered
// further.
func (s *Snapshot) logsNear(ctx context.Context, service *view.Service) ([]store.District, error) {
	if service.Province != "" || service.District == "" {
		return s.AnsweringLogs(ctx)
	}
	logs, err := s.Node.Districts.Logs(ctx, service.District)
	return logs, errmap.Wrap(err)
}

// IsServedBy reports whether a service, such as a portal, may act for applicants in a district. If the district has
// been merged into another, the answer is for that other district. An unknown district gives false.
func (s *Snapshot) IsServedBy(ctx context.Context, service *view.Service, district string) (bool, error) {
	lineage, org, err := s.Districts.LineageOf(ctx, district)
	if errors.Is(err, errs.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return service.Serves(lineage, org.Province()), nil
}

// CasesOfLogin returns the cases that may belong to the applicant with the given portal login. It searches the district
// and the districts merged into it. Use [Snapshot.OwnApplication] to confirm each case.
//
// The result is small, because a login may file only a few applications a day. It is not capped, because the cases are
// not in time order, so a cap could drop the newest.
func (s *Snapshot) CasesOfLogin(ctx context.Context, district, login string) ([]store.Key, error) {
	return s.CasesByHandle(ctx, district, login, math.MaxInt32)
}

// CasesByHandle returns the cases that name the given applicant, in a district and the districts merged into it. It
// returns at most limit cases from each of these districts. Applicants are compared by a keyed hash, [record.Handle],
// which ignores letter case and spacing.
//
// If applicant is "", the result is empty, because cases that name no applicant are unrelated.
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
		secret, err := s.Secret(ctx, log) // each district has its own secret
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
