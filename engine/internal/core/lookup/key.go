package lookup

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/google/uuid"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// maxKeyLength is the most bytes of engine.Opening.Key.
const maxKeyLength = 128

// IsKey reports whether a text has the form of engine.Opening.Key.
func IsKey(text string) bool {
	return len(text) <= maxKeyLength && utf8.ValidString(text) && text == strings.TrimSpace(text) &&
		!strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) }) &&
		strings.ContainsFunc(text, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) })
}

// KeyedID returns the id of the case that has a key in a district's log. So no index is needed, and
// the store refuses a second case as it refuses any repeated command.
func KeyedID(district, key string) uuid.UUID { return record.KeyID(district, norm.NFC.String(key)) }

// KeyHolders returns the first case of a key, followed by those that have taken the key over, in order.
func (f *Finder) KeyHolders(ctx context.Context, first store.Key, key string) ([]store.Key, error) {
	holders := []store.Key{first}
	for {
		last := holders[len(holders)-1]
		id := record.ReplacementID(norm.NFC.String(key), last.Case.String())
		keys := []store.Key{{District: last.District, Case: id}}
		if next := f.Districts.ContinuedBy(ctx, last.District); next != "" {
			keys = append(keys, store.Key{District: next, Case: id})
		}
		rows, err := f.Node.Cases.Rows(ctx, keys)
		i := slices.IndexFunc(rows, func(row store.Row) bool { return row.Seq > 0 })
		if err != nil || i < 0 {
			return holders, errmap.Wrap(err)
		}
		holders = append(holders, keys[i])
	}
}

// casesByKey finds the cases that have ref as their key, and have not passed it on to a replacement.
func (f *Finder) casesByKey(ctx context.Context, ref string, logs func() ([]string, error)) ([]Found, error) {
	if !IsKey(ref) {
		return nil, nil
	}
	names, err := f.visibleLogs(ctx, logs)
	if err != nil {
		return nil, err
	}
	found, err := f.ExistingCases(ctx, names, func(log string) uuid.UUID { return KeyedID(log, ref) })
	if err != nil || len(found) == 0 {
		return nil, err
	}
	for i := range found {
		holders, err := f.KeyHolders(ctx, found[i].Key, ref)
		if err != nil {
			return nil, err
		}
		found[i].Key = holders[len(holders)-1]
	}
	return found, f.UnlessMissing() // a district that does not answer may have the same key
}

// casesByTypedKey is casesByKey, and for a person also finds the cases whose number ends with that key.
// They may have meant either.
func (f *Finder) casesByTypedKey(ctx context.Context, ref string, logs func() ([]string, error)) ([]Found, error) {
	found, err := f.casesByKey(ctx, ref, logs)
	if err != nil || len(found) == 0 || !f.isTyped() {
		return found, err
	}
	alike, err := f.casesByNumberEnd(ctx, ref, logs)
	return append(found, slices.DeleteFunc(alike, func(other Found) bool { return slices.Contains(found, other) })...), err
}

// usesKeys reports whether anybody has tried to open a case with a key in the lineage of a district.
func (f *Finder) usesKeys(ctx context.Context, district string) (bool, error) {
	logs, err := f.Today.Districts.LineageLogs(ctx, district)
	for _, log := range logs {
		if hasKeys, err := kv.Keys.Has(ctx, f.Today.Store, log, ""); hasKeys || err != nil {
			return hasKeys, errmap.Wrap(err)
		}
	}
	return false, err
}

// RememberKeys makes usesKeys true for a district. It must precede the opening, because the audit fails if a case
// has a key and its district lacks the item.
func (f *Finder) RememberKeys(ctx context.Context, district string) error {
	if hasKeys, err := kv.Keys.Has(ctx, f.Store, district, ""); err != nil || hasKeys {
		return errmap.Wrap(err)
	}
	return errmap.Wrap(kv.Keys.PutBytes(ctx, f.Store, district, "", []byte{1}))
}

// CheckKey returns an ErrInvalid for a malformed key, and for one that would lead to another case: ids and numbers
// are tried first, and the district may give out a number later.
func (f *Finder) CheckKey(ctx context.Context, district, key, commandID string) error {
	switch {
	case !IsKey(key):
		return errs.New(errs.ErrInvalid, "the key of the case is not valid").
			WithHint("use at most 128 bytes of printable text with a letter or digit, and no space at either end")
	case commandID != "":
		return errs.New(errs.ErrInvalid, "the opening has both a key and a command id").
			WithHint("leave out the id; the key alone makes a retry safe")
	}
	state, err := f.Node.Registers.Get(ctx, district)
	if err != nil {
		return errmap.NotFound(err, errmap.NoDistrict(district))
	}
	prefix := cmp.Or(state.Timeline.Latest().Code(), district) + "-"
	isTaken := len(key) > len(prefix) && strings.EqualFold(key[:len(prefix)], prefix) && numberTail.MatchString(key[len(prefix):])
	isTaken = isTaken || confidentialNumber.MatchString(key) // under any code, or the answer would tell whether that case exists
	// A case that is hidden from the caller counts too: for others the key would lead there.
	found, err := firstOf(f.casesByID, f.casesByNumber)(ctx, key, func() ([]string, error) { return f.Districts.Logs(ctx, district) })
	if err != nil {
		return err
	}
	if isTaken || len(found) > 0 {
		t := i18n.T("the key «%s» could be the number or id of another case here", key)
		return errs.New(errs.ErrInvalid, "%s", t).WithHint("give it a prefix of your own")
	}
	return nil
}

// numberTail matches what follows the office's code in a case number.
var numberTail = regexp.MustCompile(`(?i)^\d{6}-(r[\d-]+-)?\d{4}(\.r?\d+)*$`)

// confidentialNumber matches the end of the number of a confidential case.
var confidentialNumber = regexp.MustCompile(`(?i)-r?\d{6}m-\d{4}(\.r?\d+)*$`)
