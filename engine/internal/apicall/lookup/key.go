package lookup

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/google/uuid"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// maxKeyLength is the maximum length of engine.Opening.Key, in bytes.
const maxKeyLength = 128

// IsKey reports whether text is valid as a key, the identifier that a client may choose when opening a case
// (engine.Opening.Key). A key is at most 128 bytes of printable text. It must contain a letter or digit, and must not
// begin or end with a space.
func IsKey(text string) bool {
	if len(text) > maxKeyLength || !utf8.ValidString(text) || text != strings.TrimSpace(text) {
		return false
	}

	isUnprintable := func(r rune) bool { return !unicode.IsPrint(r) }
	isAlphanumeric := func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
	return !strings.ContainsFunc(text, isUnprintable) && strings.ContainsFunc(text, isAlphanumeric)
}

// KeyedID returns the id that a case gets if it is opened in the district with the given client-chosen key. Because the
// id is derived from the key, finding the case needs no index, and the store refuses a second case with the same key.
func KeyedID(district, key string) uuid.UUID { return record.KeyID(district, norm.NFC.String(key)) }

// KeyHolders returns the cases that have had the same client-chosen key, oldest first, starting with the given case. A
// key passes from a voided case to its replacement, and from a transferred case to the case that continues it.
//
// The result includes only cases in the first case's district, and in the districts merged with it.
func (f *Finder) KeyHolders(ctx context.Context, first store.Key) ([]store.Key, error) {
	rows, err := f.Node.Cases.Rows(ctx, []store.Key{first})
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	holders := []store.Key{first}
	if rows[0].Outcome == "" { // an open case keeps its key, so its journal need not be read
		return holders, nil
	}

	stored, err := f.LoadCase(ctx, first)
	if errors.Is(err, errs.ErrCorrupt) { // the damage is reported later, to callers who may read the case
		return holders, nil
	}
	if err != nil {
		return nil, err
	}
	cases, err := f.Onward(ctx, stored, inheritsKey)
	if err != nil {
		return nil, err
	}

	logs, err := f.Districts.LineageLogs(ctx, first.District)
	if err != nil {
		return nil, err
	}
	for _, later := range cases[1:] {
		if slices.Contains(logs, later.District) {
			holders = append(holders, record.CaseKey(later.District, later.ID))
		}
	}
	return holders, nil
}

// inheritsKey reports whether a lookup by key should continue from a voided case to a later case that may replace it. A
// key is the client's own reference for a case.
//
// The two cases must have the same key or, if the voided case has none, be recorded as the same application. The second
// test alone would miss some replacements.
func inheritsKey(voided, follower *casefile.Case) bool {
	if voided.Key != "" {
		return follower.Key == voided.Key
	}
	return snapshot.HasOrigin(voided, follower)
}

// casesByKey looks up ref as a key, the identifier that a client chose when opening a case. logs lists the districts to
// search; those that the caller may not see are skipped. If a later case has inherited the key, for example by
// replacing a voided case, the later case is returned.
func (f *Finder) casesByKey(ctx context.Context, ref string, logs logLister) ([]store.Key, error) {
	if !IsKey(ref) {
		return nil, nil
	}
	names, err := f.visibleLogs(ctx, logs)
	if err != nil {
		return nil, err
	}

	found, err := f.ExistingCases(ctx, names, func(log string) uuid.UUID { return KeyedID(log, ref) })
	if err != nil {
		return nil, err
	}
	if len(found) == 0 { // ref may not be meant as a key, so an unreachable district must not stop the other finders
		return nil, nil
	}

	// Fail if a district is unreachable, because it may have a case with the same key. Check this before following
	// transfers, because the district that received a transfer need not be reachable.
	if err := f.UnlessMissing(); err != nil {
		return nil, err
	}

	for i := range found {
		holders, err := f.KeyHolders(ctx, found[i])
		if err != nil {
			return nil, err
		}
		found[i], err = f.holderForCaller(ctx, holders)
		if err != nil {
			return nil, err
		}
	}
	return found, nil
}

// FirstKeyHolder returns the case that was opened with the key ref in the client's district, without reading it.
// Provided that this case exists, is open and is not hidden, [Finder.Case] would find it too. The result is zero if ref
// may also name another case. No district may have been merged into the client's.
func (f *Finder) FirstKeyHolder(ctx context.Context, ref string) (store.Key, error) {
	if !IsKey(ref) || f.isTyped() { // a person may mean the end of a number
		return store.Key{}, nil
	}
	own := func() ([]string, error) { return []string{f.Within}, nil }
	visible, err := f.visibleLogs(ctx, own)
	if err != nil || len(visible) == 0 {
		return store.Key{}, err
	}
	others, err := firstOf(f.casesByID, f.casesByNumber)(ctx, ref, own)
	if err != nil || len(others) > 0 {
		return store.Key{}, err
	}
	mayHaveArrived, err := f.Node.Cases.MayHaveArrived(ctx, f.Within, ref)
	if err != nil || mayHaveArrived {
		return store.Key{}, errmap.Wrap(err)
	}
	return store.Key{District: f.Within, Case: KeyedID(f.Within, ref)}, nil
}

// holderForCaller decides which case a client-chosen key refers to. A key can pass from one case to another, as when a
// voided case is replaced. Given the cases that have had the key, oldest first, holderForCaller normally returns the
// last.
//
// In a call for an applicant, it returns the last case that belongs to that applicant, because a replacement may not be
// theirs. It falls back to the first case without checking its owner, so the calling code must check.
func (f *Finder) holderForCaller(ctx context.Context, holders []store.Key) (store.Key, error) {
	if !f.Applicant.IsSet() {
		return holders[len(holders)-1], nil
	}

	for _, holder := range slices.Backward(holders[1:]) {
		stored, err := f.LoadCase(ctx, holder)
		if err != nil {
			return store.Key{}, err
		}
		isOwn, err := f.IsApplicantsCase(ctx, stored)
		if err != nil {
			return store.Key{}, err
		}
		if isOwn {
			return holder, nil
		}
	}
	return holders[0], nil
}

// casesByKeyIn returns a caseFinder that looks cases up by their client-chosen key, and follows transfers between
// districts. The district parameter is the district being searched, or "" for all.
//
// If a person typed the key, the finder also returns the cases whose number ends with the same text, because the person
// may have meant either.
func (f *Finder) casesByKeyIn(district string) caseFinder {
	return func(ctx context.Context, ref string, logs logLister) ([]store.Key, error) {
		byKey, err := f.casesByKey(ctx, ref, logs)
		if err != nil {
			return nil, err
		}
		byKey, err = f.followTransfers(ctx, district, ref, byKey, logs)
		if err != nil {
			return nil, err
		}
		// If no case has the key, a later finder may try ref as the end of a number.
		if len(byKey) == 0 || !f.isTyped() {
			return byKey, nil
		}

		byNumber, err := f.casesByNumberEnd(ctx, ref, logs)
		if err != nil {
			return nil, err
		}
		others := slices.DeleteFunc(byNumber, func(other store.Key) bool { return slices.Contains(byKey, other) })
		return append(byKey, others...), nil
	}
}

// usesKeys reports whether anybody has tried to open a case with a client-chosen key in the district, or in a district
// merged with it. If district is "", it checks all districts.
func (f *Finder) usesKeys(ctx context.Context, district string) (bool, error) {
	// Listing all districts can return a partial list with an error. The error matters only if none of the listed
	// districts uses keys.
	logs, listErr := f.Today.Districts.LineageLogs(ctx, district)
	for _, log := range logs {
		hasKeys, err := kv.Keys.Has(ctx, f.Today.Store, log, "")
		if err != nil {
			return false, errmap.Wrap(err)
		}
		if hasKeys {
			return true, nil
		}
	}
	return false, listErr
}

// RememberKeys records that a district has cases with client-chosen keys. Call it before opening such a case, because
// an audit fails if a case has a key and its district lacks this record.
func (f *Finder) RememberKeys(ctx context.Context, district string) error {
	hasKeys, err := kv.Keys.Has(ctx, f.Store, district, "")
	if err != nil {
		return errmap.Wrap(err)
	}
	if hasKeys {
		return nil
	}
	return errmap.Wrap(kv.Keys.PutBytes(ctx, f.Store, district, "", []byte{1}))
}

// CheckKey validates the key that a client has chosen for a new case. It returns ErrInvalid if:
//
//   - the key is malformed;
//   - commandID is also set;
//   - the key is the id or number of an existing case, or looks like a number that the district may assign later.
//     Lookups try ids and numbers first, so such a key would lead to the wrong case.
func (f *Finder) CheckKey(ctx context.Context, district, key, commandID string) error {
	if !IsKey(key) {
		return errs.New(errs.ErrInvalid, "the case's external key is not valid").
			WithHint("use at most 128 bytes of printable text with a letter or digit, and no space at either end")
	}
	// The key already determines the case's id and makes a retry safe, which is all that a command id would be for.
	if commandID != "" {
		return errs.New(errs.ErrInvalid, "a command that opens a case cannot have both an external key and a command id").
			WithHint("leave out the command id; the external key already prevents a retry from creating a duplicate")
	}

	configLog, err := f.Node.ConfigLogs.Get(ctx, district)
	if err != nil {
		return errmap.NotFound(err, errmap.NoDistrict(district))
	}
	// Without a code, numbers begin with the district's id.
	officeCode := cmp.Or(configLog.Timeline.Latest().Code(), district)

	// Refuse anything that looks like the number of a confidential case, whatever its office code. Otherwise the answer
	// would reveal whether that case exists.
	looksLikeNumber := hasFormOfNumber(key, officeCode) || confidentialNumber.MatchString(key)

	// The patterns miss case ids, and numbers under an earlier office code or from a merged district, so look those up.
	// Include cases that are hidden from this caller, because the key would lead other callers to them.
	logs := func() ([]string, error) { return f.Districts.Logs(ctx, district) }
	found, err := firstOf(f.casesByID, f.casesByNumber)(ctx, key, logs)
	if err != nil {
		return err
	}

	if looksLikeNumber || len(found) > 0 {
		message := i18n.T("the external key “%s” could be mistaken for the number or id of another case", key)
		return errs.New(errs.ErrInvalid, "%s", message).WithHint("add a prefix of your own to the key")
	}
	return nil
}

// hasFormOfNumber reports whether text looks like a case number of the given office, ignoring case. For example,
// "h29.12-261201-0001" looks like a number of office "H29.12".
func hasFormOfNumber(text, officeCode string) bool {
	prefix := officeCode + "-"
	if len(text) <= len(prefix) {
		return false
	}
	return strings.EqualFold(text[:len(prefix)], prefix) && numberTail.MatchString(text[len(prefix):])
}

// numberTail matches what follows the office's code and hyphen in a case number, such as "261201-0001".
var numberTail = regexp.MustCompile(`(?i)^\d{6}-(r[\d-]+-)?\d{4}(\.r?\d+)*$`)

// confidentialNumber matches the end of a confidential case's number, such as "-261201M-0001".
var confidentialNumber = regexp.MustCompile(`(?i)-r?\d{6}m-\d{4}(\.r?\d+)*$`)
