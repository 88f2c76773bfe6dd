package command

import (
	"context"
	"errors"
	"strings"

	"github.com/google/uuid"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/lookup"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// OpenCase opens a new case, and implements engine.Client.OpenCase. It chooses the case's id and procedure version,
// links the case to any earlier case that it follows, and commits the opening. If the application is backdated or lacks
// documents, further commands record that straight afterwards.
//
// The filings parameter holds the locks that guard each online applicant's daily quota. All calls in one engine must
// pass the same value.
func OpenCase(ctx context.Context, scope snapshot.Scope, opening Opening, filings *FilingLocks) (Result, error) {
	// The caller may be another district's front desk, but not an external program that acts on its own.
	ctx, exec, err := begin(ctx, scope.WithDesks(), apicall.Change)
	if err != nil {
		return Result{}, err
	}
	if opening.Event != "" && opening.Event != journal.EventOpen {
		return Result{}, errs.New(errs.ErrInvalid, "the event of a command that opens a case must be “open” or empty")
	}

	opening.Event = journal.EventOpen
	sub, err := exec.newSubmission(ctx, opening.Command)
	if err != nil {
		return Result{}, err
	}
	sub.needsProvinceSync = true
	district, err := exec.beginOpening(ctx, sub, &opening)
	if err != nil {
		return Result{}, err
	}

	// The new case takes its id from the command, and openingID may change that id. So set the case up again.
	sub.id = exec.openingID(sub, sub.id)
	sub.open(district, &opening)
	if err := exec.link(ctx, sub); err != nil {
		return Result{}, err
	}

	// An applicant who applies online is subject to extra checks, including a daily quota.
	if exec.Applicant.IsSet() {
		// Without the lock, an applicant's concurrent applications would all see the same count.
		filing := filings.of(exec.Person())
		filing.Lock()
		defer filing.Unlock()

		if err := exec.checkFiling(ctx, sub, district); err != nil {
			return Result{}, err
		}
	}

	// The applicant's id is personal data, so put only a salted hash in the journal, and store the id where it can be
	// erased.
	if id := sub.applicantID(); id != "" {
		sub.newCase.Applicant, err = sub.conceal(record.ApplicantName, []byte(id))
		if err != nil {
			return Result{}, err
		}
	}

	if err := exec.addHandle(ctx, sub); err != nil {
		return Result{}, errmap.Wrap(err)
	}

	// Choose the version after linking, because a case that replaces a voided case may inherit its time of receipt.
	if err := exec.chooseVersion(ctx, sub); err != nil {
		return Result{}, err
	}

	if err := exec.checkResultNumber(ctx, sub); err != nil {
		return Result{}, err
	}

	// Record that the district uses keys. Do so before the commit, because an audit fails if it finds a case with a key
	// in a district without this record.
	if sub.newCase.Key != "" {
		if err := exec.Find.RememberKeys(ctx, district); err != nil {
			return Result{}, err
		}
	}

	// An earlier time of receipt is recorded by a second command, straight after the opening.
	execute := exec.execute
	if opening.Received != "" {
		execute = exec.openReceivedEarlier
	}

	// Missing documents are requested, and an application is declined, by a second command too. Try it now.
	if err := sub.tryAnswer(ctx, exec); err != nil {
		return Result{}, err
	}
	result, err := execute(ctx, sub)
	if err != nil {
		return Result{}, err
	}

	result.similar, err = exec.similarToOpened(ctx, sub, &result)
	if err != nil {
		return Result{}, err
	}
	return sub.sendAnswer(ctx, exec, result)
}

// beginOpening checks that the caller may open a case in the client's district, and prepares the submission to do so.
// It returns the district's id. The caller may also be the front desk of another district in the same province.
//
// It normalises opening.Applicant, or replaces it with the authenticated id of an applicant who is applying online. For
// a real opening, as opposed to a preview, it also updates the district's copy of its province's configuration.
func (x executor) beginOpening(ctx context.Context, sub *submission, opening *Opening) (district string, err error) {
	// Normalise the id, because it is stored and is compared to recognise a retry.
	opening.Applicant = norm.NFC.String(opening.Applicant)
	if x.Applicant.IsSet() {
		opening.Applicant = x.Applicant.ID()
	}

	// An officer who may not open cases in this district may still be receiving the application at another district's
	// front desk. DistrictFor returns the district even when it denies access.
	district, err = x.Rights.DistrictFor(ctx, auth.OpCaseOpen)
	if errors.Is(err, errs.ErrDenied) && x.AdmitsDesks {
		err = x.actAsOtherDesk(ctx, sub, district, err)
	}
	if err != nil {
		return "", err
	}

	if sub.needsProvinceSync {
		x.syncWithProvince(ctx, sub, district)
	}

	// The command comes from another district's desk if actAsOtherDesk marked it so, or if the operator wrote its actor
	// as "district:id".
	sub.open(district, opening)
	if !sub.isFromOtherDesk() {
		return district, nil
	}

	// A desk may receive applications only within its province. Check that before loading the procedure, because an
	// error from loading would tell any desk whether the district uses the procedure.
	home, _, _ := strings.Cut(sub.cmd.Actor, ":")
	receiver, err := x.Rights.ReceiverFor(ctx, home, district)
	if err != nil {
		return "", err
	}
	if receiver == nil {
		return "", x.refuseOtherDesk(sub, onlyDeskOfProvince)
	}

	// The other restrictions on a desk depend on the procedure. Peek loads it, along with the still empty case.
	empty, err := x.Node.Cases.Peek(ctx, sub.target())
	if err != nil {
		return "", x.explainError(ctx, sub, err)
	}
	if err := x.checkOtherDesk(ctx, sub, empty.Machine, empty.Case); err != nil {
		return "", err
	}
	return district, nil
}

// openingID returns the id for a new case, given the id of the command that opens it. Normally the two are the same.
//
// However, a front desk can open cases for other districts, and may send the same Command.ID to several of them. For
// such a desk, openingID mixes in the target district to keep the case ids distinct.
func (x executor) openingID(sub *submission, id uuid.UUID) uuid.UUID {
	if x.IsOperator || sub.cmd.ID == "" || !sub.isFromOtherDesk() {
		return id
	}
	return record.ParseID(id.String() + "/" + sub.key.District)
}

// link handles two optional fields of a command that opens a case. Opening.Key gives the new case an identifier of the
// caller's choice. Opening.Follows links the new case to an earlier case that it continues.
//
// If the earlier case was voided, the new case takes over its key, unless Opening.Key gives a different key.
func (x executor) link(ctx context.Context, sub *submission) (err error) {
	follows := norm.NFC.String(sub.opening.Follows) // saved first, because findFollowed may replace the ref with an id
	var earlier txn.StoredCase
	if follows != "" {
		earlier, err = x.findFollowed(ctx, sub)
		if err != nil {
			return err
		}
	}

	// A case's id normally derives from its key, so a case that reuses a voided case's key would get the same id.
	// openAsReplacement derives a different one.
	key := norm.NFC.String(sub.opening.Key)
	switch {
	case takesKeyOver(key, follows, earlier.Case):
		err = x.openAsReplacement(ctx, sub, earlier.Case)
	case key != "":
		err = x.openByKey(ctx, sub)
	}
	if err != nil {
		return err
	}

	// Do this last, because setting a key replaces sub.newCase.
	if earlier.Case == nil {
		return nil
	}
	return x.follow(ctx, sub, earlier)
}

// takesKeyOver reports whether a new case inherits the key of an earlier case. This happens if the earlier case was
// voided, and the caller gives either the same key or no key. key and follows are Opening.Key and Opening.Follows.
// earlier is the case that Opening.Follows names, which may be nil.
//
// If the earlier case was transferred from another district, the key that it had there is inherited only on request.
// The caller must give that key in Opening.Key or Opening.Follows.
func takesKeyOver(key, follows string, earlier *casefile.Case) bool {
	if earlier == nil || !earlier.Voided {
		return false
	}
	if key == "" {
		return earlier.Key != "" || follows == earlier.Application("").Key
	}
	return key == earlier.Application("").Key
}

// openByKey prepares a submission that opens a case under the caller's own identifier (Opening.Key). It derives the
// case's id from the key, so that a second opening with that key is detected as a retry or a conflict.
//
// The key may already be in use in a former district that was merged into this one. The opening is then sent to the
// former district, so that the repetition is still detected.
func (x executor) openByKey(ctx context.Context, sub *submission) error {
	district := sub.key.District
	key := norm.NFC.String(sub.opening.Key)
	if err := x.Find.CheckKey(ctx, district, key, sub.cmd.ID); err != nil {
		return err
	}

	// Within one district, the commit detects an existing case with the same id. Merged districts must be searched.
	logs, err := x.Districts.Logs(ctx, district)
	if err != nil {
		return err
	}
	if len(logs) > 1 {
		found, err := x.Find.ExistingCases(ctx, logs, func(log string) uuid.UUID { return lookup.KeyedID(log, key) })
		switch {
		case err != nil:
			return err
		case len(found) > 1: // several districts used the key before they were merged
			return errKeyInUse(sub, key)
		case len(found) == 1:
			district = found[0].District
		}
	}

	sub.id = lookup.KeyedID(district, key)
	sub.open(district, sub.opening)
	sub.newCase.Key = key

	// A case that was transferred from another district may also have this key. Its id differs from the one derived
	// above, so the commit would not detect the clash.
	arrivals, err := x.Find.Arrivals(ctx, key, logs)
	if err != nil {
		return err
	}
	if len(arrivals) > 0 {
		return x.unlessRetry(ctx, sub, errKeyInUse(sub, key))
	}
	return nil
}

// checkKeyless returns an ErrInvalid if sub opens a confidential case with Opening.Key set. Keys are unique, so anybody
// could discover the case by trying to use the same key. A retry of an accepted command is let through.
func (x executor) checkKeyless(ctx context.Context, sub *submission, machine *procedure.Machine) error {
	if sub.opening.Key == "" || !machine.Confidential {
		return nil
	}
	refusal := errs.New(errs.ErrInvalid, "a confidential case cannot have an external key").
		WithHint("leave out the external key; to retry without creating a duplicate, use a command id instead")
	return x.unlessRetry(ctx, sub, refusal)
}

func errKeyInUse(sub *submission, key string) error {
	if sub.isFromOutside { // the case may be a stranger's, which the applicant can neither read nor follow
		return errs.New(errs.ErrConflict, "this external key cannot be used for this application").
			WithHint("use a new, random key")
	}

	message := i18n.T("a case with the key “%s” exists, and was opened by someone else or with other content", key)
	return errs.New(errs.ErrConflict, "%s", message).
		WithHint("check the existing case, or use another key; if the existing case was voided, open the new case as its replacement")
}

// openAsReplacement prepares the submission to open a replacement for a voided case. The replacement takes over the
// voided case's key, which is an identifier that the caller chose.
//
// The new case's id is derived from the key and the voided case's id. This has two effects:
//
//   - Only one replacement can be opened, because a second would get the same id.
//   - A late retry of the command that opened the voided case still gets its original result, because the two cases
//     have different ids.
func (x executor) openAsReplacement(ctx context.Context, sub *submission, voided *casefile.Case) error {
	// This may be a retry of an ordinary opening that was accepted before the earlier case was voided. If so, keep the
	// command's id, so that the retry gets the original result.
	if sub.cmd.ID != "" {
		_, err := x.Store.Command(ctx, sub.key.District, sub.id)
		if err == nil {
			return nil
		}
		if !errors.Is(err, store.ErrNotFound) {
			return errmap.Wrap(err)
		}
	}

	holders, err := x.Find.KeyHolders(ctx, record.CaseKey(voided.District, voided.ID))
	if err != nil {
		return err
	}
	district := sub.key.District
	if len(holders) > 1 {
		// holders lists the cases that have had the key, starting with the voided case. So holders[1] is an existing
		// replacement. Send the opening to its district, where it is detected as a retry or a conflict.
		district = holders[1].District
	}

	key := voided.Application("").Key
	sub.id = record.ReplacementID(key, voided.ID)
	sub.open(district, sub.opening)
	sub.newCase.Key = key
	return nil
}

// hasOpenedReplacement reports whether sub is a retry of the command that opened the given case as a replacement for a
// voided case.
//
// For example, a caller gave case A the key "k", and A was voided. A command with Opening.Follows set to "k" opens case
// B, which takes over the key. If that command is retried, "k" finds B instead of A. Given B, hasOpenedReplacement
// returns true.
func (x executor) hasOpenedReplacement(ctx context.Context, sub *submission, found *casefile.Case) (bool, error) {
	// The mix-up arises only if Follows is a key, because a number or id always finds the same case. If the case found
	// is voided, treat it as the one to replace.
	if found.Voided || found.Key != norm.NFC.String(sub.opening.Follows) {
		return false, nil
	}
	isReplacement := record.ReplacementID(found.Key, found.Follows).String() == found.ID
	if !isReplacement { // the key still belongs to the first case that had it
		return false, nil
	}

	// A case has the same id as the command that opened it.
	key := record.CaseKey(found.District, found.ID)
	first, err := x.Store.Command(ctx, key.District, key.Case)
	if err != nil {
		return false, errmap.Wrap(err)
	}
	entry, private, err := x.readCommand(ctx, key.District, first)
	if err != nil {
		return false, err
	}

	// Compare the hashes of the two commands. In the original, Follows was replaced with the voided case's id before
	// hashing, so do the same here.
	retry := *sub
	retry.opening = new(*sub.opening)
	retry.opening.Follows = found.Follows
	digest, _ := retry.digest(private) // the second result is a count, not an error
	return digest == entry.Digest, nil
}
