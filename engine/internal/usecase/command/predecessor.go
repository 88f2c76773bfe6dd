package command

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// findFollowed loads the earlier case that a new case is to be linked to, for example when an applicant applies again
// after a refusal. The caller names the earlier case in sub.opening.Follows.
//
// The earlier case must belong to the new case's district, or to a district that was merged into that district.
// Otherwise findFollowed returns ErrNotFound.
func (x executor) findFollowed(ctx context.Context, sub *submission) (txn.StoredCase, error) {
	ref := sub.opening.Follows
	inDistrict := x.With(x.ConfinedTo(sub.key.District))
	key, err := inDistrict.Find.Case(ctx, ref, auth.OpCaseShow)
	if err != nil {
		return txn.StoredCase{}, err
	}

	// Check the district, because the lookup can also find a child case in an unrelated district, through its parent.
	logs, err := x.Districts.Logs(ctx, sub.key.District)
	if err != nil {
		return txn.StoredCase{}, err
	}
	if !slices.Contains(logs, key.District) {
		return txn.StoredCase{}, errmap.NoCase(ref)
	}

	earlier, err := x.LoadCase(ctx, key)
	if err != nil {
		return txn.StoredCase{}, err
	}
	// An officer may receive applications on behalf of another district, but may see only the cases that their own desk
	// received. Pretend that any other case does not exist.
	isKnownToActor, err := x.mayBeFollowedFrom(ctx, sub, earlier)
	if err != nil {
		return txn.StoredCase{}, err
	}
	if !isKnownToActor {
		return txn.StoredCase{}, errmap.NoCase(ref)
	}

	// The caller may have named a voided case by its key, an identifier of the caller's choosing. A replacement takes
	// over that key, so on a retry the lookup above finds the replacement that the first attempt opened. If so, look up
	// the voided case by ID instead.
	isRetry, err := x.hasOpenedReplacement(ctx, sub, earlier.Case)
	if err != nil {
		return txn.StoredCase{}, err
	}
	if isRetry {
		sub.opening.Follows = earlier.Follows
		return x.findFollowed(ctx, sub)
	}
	return earlier, nil
}

// follow makes the case being opened the successor of an earlier case, such as one that was refused or voided. It
// stores in sub.newCase what the new case inherits, and chooses the version of the procedure. It returns ErrInvalid if
// the two cases must not be linked.
func (x executor) follow(ctx context.Context, sub *submission, earlier txn.StoredCase) (err error) {
	key := record.CaseKey(earlier.District, earlier.ID)
	// A request may name the earlier case by its ID, number or key. Always store the ID, because the Follows field is
	// part of the hash that identifies a retry.
	sub.opening.Follows = earlier.ID
	sub.newCase.Follows = earlier.ID
	sub.newCase.Predecessor, err = x.Node.Cases.Predecessor(ctx, key, sub.opening.Procedure, sub.now)
	if err != nil {
		return errmap.Wrap(err)
	}

	// Choose the version first. The checks below need to know whether it is confidential, and which of its fields
	// identify the applicant.
	if err := x.chooseVersion(ctx, sub); err != nil {
		return err
	}
	isAllowed, err := x.mayFollow(ctx, sub, earlier.Machine)
	if err != nil {
		return err
	}
	if !isAllowed {
		refusal := errs.New(errs.ErrInvalid, "a confidential case can be linked only to another confidential case of the same procedure").
			WithHint("open a new, unlinked case, and enter the time at which the application was received")
		// Let a retry through, so that it gets its original result. The first attempt may have been accepted under
		// another version of the procedure.
		return x.unlessRetry(ctx, sub, refusal)
	}

	if awaitsVoid(earlier.Case) {
		refusal := errs.New(errs.ErrInvalid, "case %s is not voided yet; open its replacement after the head has confirmed the voiding", earlier.Number)
		return x.unlessRetry(ctx, sub, refusal)
	}
	if !earlier.Voided {
		return nil
	}
	return x.replace(ctx, sub, earlier)
}

// replace prepares a new case to replace an earlier case that was voided. It returns ErrInvalid if the two cases name
// different applicants. If the applicant is clearly the same, replace lets the applicant track the new case with the
// old printed receipt; see [executor.continueApplication].
func (x executor) replace(ctx context.Context, sub *submission, earlier txn.StoredCase) error {
	// Compare the voided case's applicant (theirs) with the new one (ours), because the new case may inherit the voided
	// case's start time and lateness. If either case names no applicant, trust the caller.
	theirs, err := x.applicants().applicantOf(ctx, earlier, earlier.Seq)
	if err != nil {
		return err
	}
	ours := x.applicants().applicantOfOpening(ctx, sub)
	areBothKnown := !ours.isUnknown() && !theirs.isUnknown()
	if areBothKnown && ours.compareWithCase(earlier.Case, theirs) == different {
		refusal := errs.New(errs.ErrInvalid, "the voided case %s names another applicant", earlier.Number).
			WithHint("open a new case that is not linked to the voided one; if the applicant is in fact the same person, enter the original time of receipt")
		return x.unlessRetry(ctx, sub, refusal) // the first attempt may have been accepted before the case was voided
	}

	if err := x.checkFeeIsUnclaimed(ctx, sub, earlier); err != nil {
		return err
	}

	// The old printed receipt will give access to the new case, so require that the applicant's details are unchanged.
	// Anonymous applicants are exempt, because the receipt is their only way to find the case.
	staysAnonymous := ours.isUnknown() && isAnonymous(earlier.Case)
	if !staysAnonymous && !ours.isUnchangedFrom(theirs) {
		return nil
	}

	// Be stricter if the voided case was itself a replacement. It may have been opened by mistake for another person
	// with the same name, who could now hold the receipt too. So require the same identity document number. The
	// applicant ID stored with the case proves nothing, because replacements inherit it.
	hasSameNumber := ours.compare(applicant{numbers: theirs.numbers}) == samePerson
	if earlier.IsVoidedReplacement() && !hasSameNumber && !staysAnonymous {
		return nil
	}
	return x.continueApplication(ctx, sub, earlier)
}

// checkFeeIsUnclaimed refuses a second replacement of a voided case that was paid for. Both would count as paid, and a
// clerk could keep the fee of one of them.
func (x executor) checkFeeIsUnclaimed(ctx context.Context, sub *submission, voided txn.StoredCase) error {
	if sub.newCase.Predecessor.Paid == 0 {
		return nil
	}
	isReplaced, err := x.HasPassedOnFee(ctx, record.CaseKey(voided.District, voided.ID))
	if err != nil || !isReplaced {
		return err
	}

	refusal := errs.New(errs.ErrInvalid, "the voided case %s already has a replacement, to which its fee has gone", voided.Number).
		WithHint("continue in that replacement, or open a new case that is not linked to the voided one")
	return x.unlessRetry(ctx, sub, refusal)
}

// continueApplication makes the new case in sub part of the same application as a voided case. The applicant's old
// printed receipt and login then lead to the new case. It sets sub.newCase.Origin and sub.inheritedApplicant.
//
// It does nothing if:
//
//   - the old case was voided as a duplicate
//   - the old case already has a replacement
//   - sub gives a different key or applicant ID
//
// If an existing replacement was voided too, it returns ErrInvalid, because the caller should replace that later case
// instead.
func (x executor) continueApplication(ctx context.Context, sub *submission, voided txn.StoredCase) error {
	origin := voided.Application(voided.Number)
	hasOtherKey := sub.opening.Key != "" && norm.NFC.String(sub.opening.Key) != origin.Key
	wasDuplicate := sub.newCase.Predecessor.ReceivedAt.IsZero()
	if hasOtherKey || wasDuplicate {
		return nil
	}

	// Look for an existing replacement. Onward returns the voided case and then the cases that continue it, so cases[1]
	// is its replacement. A retry finds the case that its own first attempt opened, which does not count.
	cases, err := x.Onward(ctx, voided, snapshot.HasOrigin)
	if err != nil {
		return err
	}
	isReplacedByOther := len(cases) > 1 && cases[1].ID != sub.newCase.ID
	if isReplacedByOther && cases[1].Voided { // the receipt and the timers now belong to cases[1]
		refusal := errs.New(errs.ErrInvalid, "that case was replaced by %s, which is voided too", cases[1].Number).
			WithHint("link the new case to the most recent replacement instead")
		return x.unlessRetry(ctx, sub, refusal)
	}
	if isReplacedByOther {
		return nil
	}

	key := record.CaseKey(voided.District, voided.ID)
	private, err := store.PrivateOf(ctx, x.Store, key.District, key.Case)
	if err != nil {
		return errmap.Wrap(err)
	}
	id := string(record.Find(private, voided.Applicant))
	if hasOtherID := id != "" && sub.opening.Applicant != "" && sub.opening.Applicant != id; hasOtherID {
		return nil
	}

	sub.newCase.Origin = origin
	sub.inheritedApplicant = id
	return nil
}

// applicantID returns the text that identifies the applicant of a new case, or "" if there is none. If the caller gave
// no ID and the new case replaces an earlier one, it returns the ID inherited from that case.
func (s *submission) applicantID() string { return cmp.Or(s.opening.Applicant, s.inheritedApplicant) }

// mayFollow reports whether confidentiality allows the new case in sub to be linked to an earlier case of the given
// procedure. Linked cases reveal each other, so a confidential case may be linked only to another confidential case of
// the same procedure.
func (x executor) mayFollow(ctx context.Context, sub *submission, earlier *procedure.Machine) (bool, error) {
	next, err := x.Node.Cases.Peek(ctx, sub.target())
	if err != nil {
		return false, x.explainError(ctx, sub, err)
	}

	if earlier.Confidential {
		return next.Machine.Confidential && next.Machine.Name == earlier.Name, nil
	}
	return !next.Machine.Confidential, nil
}

// addHandle adds a handle, which is a keyed hash of the applicant's ID, to the personal data to be stored with a new
// case. When the applicant signs in, the engine searches for this handle to find their cases. addHandle does nothing if
// there is no applicant ID.
func (x executor) addHandle(ctx context.Context, sub *submission) error {
	id := sub.applicantID()
	if id == "" {
		return nil
	}

	secret, err := x.Secret(ctx, sub.newCase.District)
	if errors.Is(err, store.ErrNotFound) {
		return nil // the district does not exist, which a later step reports
	}
	if err != nil {
		return err
	}
	sub.private = append(sub.private, store.PrivateValue{Name: store.HandleName, Value: record.Handle(secret, id)})
	return nil
}

// previewPredecessor links a new case to the earlier case named in sub.opening.Follows, if there is one. It is used
// when the new case is only previewed and will not be stored. The link matters to a preview because it can change the
// version of the procedure and the due date.
func (x executor) previewPredecessor(ctx context.Context, sub *submission) error {
	if sub.opening.Follows == "" {
		return nil
	}

	earlier, err := x.findFollowed(ctx, sub)
	if err != nil {
		return err
	}
	return x.follow(ctx, sub, earlier)
}
