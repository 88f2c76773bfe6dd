package engine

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

// maxKeyLength is the most bytes of Opening.Key.
const maxKeyLength = 128

// isKey reports whether a text has the form of Opening.Key.
func isKey(text string) bool {
	return len(text) <= maxKeyLength && utf8.ValidString(text) && text == strings.TrimSpace(text) &&
		!strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) }) &&
		strings.ContainsFunc(text, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) })
}

// keyedID returns the id of the case that has a key in a district's log. So no index is needed, and
// the store refuses a second case as it refuses any repeated command.
func keyedID(district, key string) uuid.UUID { return record.KeyID(district, norm.NFC.String(key)) }

// keyHolders returns the first case of a key, followed by those that have taken the key over, in order.
func (c *call) keyHolders(ctx context.Context, first store.Key, key string) ([]store.Key, error) {
	holders := []store.Key{first}
	for {
		last := holders[len(holders)-1]
		id := record.ReplacementID(norm.NFC.String(key), last.Case.String())
		keys := []store.Key{{District: last.District, Case: id}}
		if next := c.districts.ContinuedBy(ctx, last.District); next != "" {
			keys = append(keys, store.Key{District: next, Case: id})
		}
		rows, err := c.node.Cases.Rows(ctx, keys)
		i := slices.IndexFunc(rows, func(row store.Row) bool { return row.Seq > 0 })
		if err != nil || i < 0 {
			return holders, errmap.Wrap(err)
		}
		holders = append(holders, keys[i])
	}
}

// casesByKey finds the cases that have ref as their key, and have not passed it on to a replacement.
func (c *call) casesByKey(ctx context.Context, ref string, logs func() ([]string, error)) ([]foundCase, error) {
	if !isKey(ref) {
		return nil, nil
	}
	names, err := c.visibleLogs(ctx, logs)
	if err != nil {
		return nil, err
	}
	found, err := c.existingCases(ctx, names, func(log string) uuid.UUID { return keyedID(log, ref) })
	if err != nil || len(found) == 0 {
		return nil, err
	}
	for i := range found {
		holders, err := c.keyHolders(ctx, found[i].Key, ref)
		if err != nil {
			return nil, err
		}
		found[i].Key = holders[len(holders)-1]
	}
	return found, c.unlessMissing() // a district that does not answer may have the same key
}

// casesByTypedKey is casesByKey, and for a person also finds the cases whose number ends with that key.
// They may have meant either.
func (c *call) casesByTypedKey(ctx context.Context, ref string, logs func() ([]string, error)) ([]foundCase, error) {
	found, err := c.casesByKey(ctx, ref, logs)
	if err != nil || len(found) == 0 || !c.isTyped() {
		return found, err
	}
	alike, err := c.casesByNumberEnd(ctx, ref, logs)
	return append(found, slices.DeleteFunc(alike, func(f foundCase) bool { return slices.Contains(found, f) })...), err
}

// usesKeys reports whether anybody has tried to open a case with a key in the lineage of a district.
func (e *Engine) usesKeys(ctx context.Context, district string) (bool, error) {
	logs, err := e.districts.LineageLogs(ctx, district)
	for _, log := range logs {
		if hasKeys, err := kv.Keys.Has(ctx, e.store, log, ""); hasKeys || err != nil {
			return hasKeys, errmap.Wrap(err)
		}
	}
	return false, err
}

// rememberKeys makes usesKeys true for a district. It must precede the opening, because the audit fails if a case
// has a key and its district lacks the item.
func (e *Engine) rememberKeys(ctx context.Context, district string) error {
	if hasKeys, err := kv.Keys.Has(ctx, e.store, district, ""); err != nil || hasKeys {
		return errmap.Wrap(err)
	}
	return errmap.Wrap(kv.Keys.PutBytes(ctx, e.store, district, "", []byte{1}))
}

// checkKey returns an ErrInvalid for a malformed key, and for one that would lead to another case: ids and numbers
// are tried first, and the district may give out a number later.
func (c *call) checkKey(ctx context.Context, district, key, commandID string) error {
	switch {
	case !isKey(key):
		return errs.New(ErrInvalid, "the key of the case is not valid").
			WithHint("use at most 128 bytes of printable text with a letter or digit, and no space at either end")
	case commandID != "":
		return errs.New(ErrInvalid, "the opening has both a key and a command id").
			WithHint("leave out the id; the key alone makes a retry safe")
	}
	state, err := c.node.Registers.Get(ctx, district)
	if err != nil {
		return errmap.NotFound(err, errmap.NoDistrict(district))
	}
	prefix := cmp.Or(state.Timeline.Latest().Code(), district) + "-"
	isTaken := len(key) > len(prefix) && strings.EqualFold(key[:len(prefix)], prefix) && numberTail.MatchString(key[len(prefix):])
	isTaken = isTaken || confidentialNumber.MatchString(key) // under any code, or the answer would tell whether that case exists
	// A case that is hidden from the caller counts too: for others the key would lead there.
	found, err := firstOf(c.casesByID, c.casesByNumber)(ctx, key, func() ([]string, error) { return c.districts.Logs(ctx, district) })
	if err != nil {
		return err
	}
	if isTaken || len(found) > 0 {
		t := i18n.T("the key «%s» could be the number or id of another case here", key)
		return errs.New(ErrInvalid, "%s", t).WithHint("give it a prefix of your own")
	}
	return nil
}

// numberTail matches what follows the office's code in a case number.
var numberTail = regexp.MustCompile(`(?i)^\d{6}-(r[\d-]+-)?\d{4}(\.r?\d+)*$`)

// confidentialNumber matches the end of the number of a confidential case.
var confidentialNumber = regexp.MustCompile(`(?i)-r?\d{6}m-\d{4}(\.r?\d+)*$`)

func errKeyInUse(key string) error {
	t := i18n.T("a case with the key «%s» exists, and was opened by someone else or with other content", key)
	return errs.New(ErrConflict, "%s", t).WithHint("read that case, or use another key; if it was voided, name it as the case that this one follows")
}
