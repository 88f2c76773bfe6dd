package command

import (
	"context"
	"hash/crc32"
	"slices"
	"sync"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// maxFilingsPerDay is how many applications one signed-in applicant may file in a district per local day. Each
// application starts a legal time limit, so one person could otherwise swamp an office.
const maxFilingsPerDay = 10

// FilingLocks serialises the applications that one applicant files online, so that concurrent calls cannot exceed the
// daily quota. Applicants are hashed onto a fixed number of locks. Each engine has its own locks, so every additional
// engine may let one extra application through.
type FilingLocks [256]sync.Mutex

// of returns the lock for the given applicant. Several applicants may share a lock.
func (locks *FilingLocks) of(person string) *sync.Mutex {
	return &locks[crc32.ChecksumIEEE([]byte(person))%uint32(len(locks))]
}

// checkFiling checks whether an applicant may apply online in the given district now. The applicant must be signed in,
// and must not have used up the daily quota. The district must accept applications from the website or service that the
// applicant is using.
//
// The caller must hold the applicant's lock in [FilingLocks].
func (x executor) checkFiling(ctx context.Context, sub *submission, district string) error {
	if x.Applicant.Login == "" { // nobody is signed in, or the applicant is identified only by a receipt
		return errs.New(errs.ErrDenied, "only an applicant who has signed in can apply")
	}

	state, err := x.Districts.ConfigLog(ctx, district)
	if err != nil {
		return err
	}
	if !x.Applicant.MayApplyIn(state.Metadata()) {
		return errs.New(errs.ErrDenied, "this district does not accept applications through this channel")
	}

	isUsedUp, err := x.hasFiledEnough(ctx, sub, district)
	if err != nil {
		return err
	}
	if !isUsedUp {
		return nil
	}
	// A retry of an accepted application files nothing new, so it must get its original result despite the quota.
	return x.unlessRetry(ctx, sub, &errs.Error{
		Kind:    errs.ErrQuota,
		Message: i18n.T("you have reached the daily limit of %d applications to this office", maxFilingsPerDay),
		Hint:    i18n.T("apply again tomorrow, or at the desk"),
	})
}

// hasFiledEnough reports whether the signed-in applicant has already opened maxFilingsPerDay cases in the district
// today, by local time. Cases that were later withdrawn still count.
func (x executor) hasFiledEnough(ctx context.Context, sub *submission, district string) (bool, error) {
	keys, err := x.CasesOfLogin(ctx, district, x.Applicant.Login)
	if err != nil {
		return false, err
	}
	if len(keys) < maxFilingsPerDay { // the usual situation, in which no case needs to be read
		return false, nil
	}

	zone, err := x.Zone(ctx, district)
	if err != nil {
		return false, err
	}
	midnight := zone.At(zone.DateOf(sub.now), 0)

	rows, err := x.Node.Cases.Rows(ctx, keys)
	if err != nil {
		return false, errmap.Wrap(err)
	}
	// Read only the cases that changed today, which include all those opened today.
	hasChangedToday := func(row *store.Row) bool { return !row.At.Before(midnight) }
	recent, err := x.readUndamaged(ctx, rows, hasChangedToday)
	if err != nil {
		return false, err
	}

	filed := 0
	for _, stored := range recent {
		if stored.Opened.Before(midnight) {
			continue
		}
		// CasesOfLogin matches loosely. Count only the cases that really belong to this applicant, not those that a
		// desk or another service opened with the same or a similar applicant id.
		isOwn, err := x.IsApplicantsCase(ctx, stored)
		if err != nil {
			return false, err
		}
		if isOwn {
			filed++
		}
	}
	return filed >= maxFilingsPerDay, nil
}

// readUndamaged loads, in order, the cases of the database rows for which isWanted returns true. A damaged case is
// skipped without an error, so that damage to an old case cannot prevent a new application.
func (x executor) readUndamaged(
	ctx context.Context, rows []store.Row, isWanted func(*store.Row) bool,
) (sound []txn.StoredCase, err error) {
	wanted := slices.DeleteFunc(slices.Clone(rows), func(row store.Row) bool { return !isWanted(&row) })
	for keys := range slices.Chunk(record.KeysOf(wanted), txn.PageSize) {
		page, err := x.Node.Cases.ReadCases(ctx, keys)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		for _, read := range page {
			if read.Err == nil {
				sound = append(sound, read.Stored())
			}
		}
	}
	return sound, nil
}
