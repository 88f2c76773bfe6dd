package engine

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// SlipQuery names a printed form of the one-stop offices.
type SlipQuery struct {
	Kind view.SlipKind
	// Case is a ref. Entry is the entry that issued the slip, or 0 for the latest one. The
	// control sheet needs no Entry, and the register needs neither Case nor Entry.
	Case  string
	Entry int64
	// From and Until select the cases of the register: those that the client's district received
	// in [From, Until). After and Limit are as in [Query].
	From, Until calendar.Date
	After       string
	Limit       int
}

// Slip fills in a slip, on the form that was in force when its case was received. In Viet Nam the
// forms are prescribed, so their text is Vietnamese. Elsewhere it is in the client's language.
// If the case has no such slip, the error is ErrNotFound.
//
// A slip that names the applicant needs the right to read personal values; the control sheet names none. The register
// names only the applicants whom the caller may read, and leaves out child cases, confidential cases and external cases.
// It includes the cases that the district took in for others, as far as the caller may see them.
//
// The receipt and the supplement request of a child case carry the number and the code of the applicant's own case.
//
// An external case has only one slip: an apology, while its time limit runs. The reason and the new date are blank,
// and so is the applicant unless the name was stored and the caller may read it. Nothing is recorded.
func (c *Client) Slip(ctx context.Context, sq SlipQuery) (s view.Slip, err error) {
	if sq.Kind == view.SlipRegister {
		return c.registerSlip(ctx, &sq)
	}
	ctx, q, err := c.admitDesks().beginCaseQuery(ctx)
	if err != nil {
		return s, err
	}
	noSlip := errs.New(ErrNotFound, "this case has no such slip")
	found, err := q.findCase(ctx, sq.Case, auth.OpCaseShow)
	if err != nil {
		return s, err
	}
	if err := q.useLanguageOfForms(ctx, found.District); err != nil {
		return s, err
	}
	if found.externalCase != nil {
		if sq.Kind != view.SlipApology {
			return s, noSlip
		}
		s, ok, err := q.externalSlip(ctx, found.externalCase)
		if err == nil && !ok {
			return s, noSlip
		}
		return s, err
	}
	d, err := q.ReadCase(ctx, found.Key)
	if err != nil {
		return s, err
	}
	if sq.Kind != view.SlipControl {
		if err := q.requirePrivate(ctx, d); err != nil {
			return s, err
		}
	}
	code := ""
	if sq.Kind == view.SlipReceipt || sq.Kind == view.SlipSupplement { // a request may come before any receipt
		if code, err = q.addRoot(ctx, d); err != nil {
			return s, err
		}
	}
	if d.Root != nil {
		if err := q.AddPrivate(ctx, d.Root); err != nil {
			return s, err
		}
	}
	s, ok := d.Slip(sq.Kind, sq.Entry)
	if !ok {
		return s, noSlip
	}
	s.Code = code
	return s, nil
}

// addRoot adds the Root of a child case, and returns the code with which the applicant of a case looks it up.
func (c *call) addRoot(ctx context.Context, d *presenter.Case) (code string, err error) {
	own := record.CaseKey(d.File.District, d.File.ID)
	if d.Machine.IsOpinion() { // it never deals with the applicant, so its office must not be able to act as the applicant
		return c.receiptCode(ctx, own)
	}
	root, err := c.RootOf(ctx, own)
	if err != nil {
		return "", err
	}
	if root != own {
		if d.Root, err = c.ReadCase(ctx, root); err != nil {
			return "", err
		}
	}
	return c.receiptCode(ctx, root)
}

// useLanguageOfForms makes the rest of a call Vietnamese if the district's forms are prescribed.
func (c *call) useLanguageOfForms(ctx context.Context, district string) error {
	zone, err := c.Zone(ctx, district)
	if zone.IsVietnam() {
		c.client = c.client.In(i18n.VI)
		clear(c.described)
	}
	return err
}

func (c *Client) registerSlip(ctx context.Context, sq *SlipQuery) (s view.Slip, err error) {
	ctx, q, err := c.admitDesks().beginQuery(ctx)
	if err != nil {
		return s, err
	}
	name, err := q.DistrictFor(ctx, auth.OpCaseList)
	if err != nil {
		return s, err
	}
	if err := q.useLanguageOfForms(ctx, name); err != nil {
		return s, err
	}
	d, err := q.District(ctx, name)
	if err != nil {
		return s, err
	}
	opened := view.TimeRange{From: d.Calendar().Midnight(sq.From), Until: d.Calendar().Midnight(sq.Until)}
	page, next, err := q.page(ctx, name, &Query{Opened: opened, Own: true, After: sq.After, Limit: sq.Limit, Applicants: true}, true)
	s = d.RegisterSlip(sq.From)
	for _, item := range page {
		if item.view.Parent == nil && !item.own.Machine.Confidential {
			if err := q.AddJournal(ctx, item.own); err != nil {
				return s, err
			}
			s.Cases = append(s.Cases, item.own.RegisterRow())
		}
	}
	s.Next = next
	return s, err
}

// ReceiptCode returns the number and the code with which [Engine.Receipt] finds a case, for a program that
// tells the applicant itself. It needs the right to read the case's personal values. For a child case they are
// those of the applicant's own case.
func (c *Client) ReceiptCode(ctx context.Context, ref string) (doc view.ReceiptCode, err error) {
	if c.who.isApplicant() {
		c = c.admitOutsiders()
	}
	ctx, q, err := c.admitDesks().beginCaseQuery(ctx)
	if err != nil {
		return doc, err
	}
	d, err := q.findAndRead(ctx, ref, auth.OpCasePersonal)
	if err != nil {
		return doc, err
	}
	if err := q.requirePrivate(ctx, d); err != nil {
		return doc, err
	}
	code, err := q.addRoot(ctx, d)
	return view.ReceiptCode{Number: cmp.Or(d.Root, d).Number, Code: code}, err
}

// Receipt returns, in a language, the public status of a case, given the number and the code on its
// receipt. An unknown number and a wrong code both give ErrUnauthenticated. A front end that is
// open to the public must limit the attempts for each [ReceiptKey], as package signin does.
//
// The number may be written as the receipt prints it ("Số: H29-261201-0001/TNHS"), in any case, with
// any spaces and dashes, and without the office's code if only one office has such a number. The
// case's key will do as well, if only one office has it.
//
// The status includes what a current descendant of the case needs from the applicant; see [view.Progress].
func (e *Engine) Receipt(ctx context.Context, number, code string, lang i18n.Lang) (view.Progress, error) {
	ctx, q, err := e.Operator().In(lang).beginCaseQuery(ctx)
	if err != nil {
		return view.Progress{}, err
	}
	d, err := q.readReceipt(ctx, number, code)
	if err != nil {
		return view.Progress{}, err
	}
	return d.Progress(), nil
}

// readReceipt reads the case of [Engine.Receipt], with its parts. The caller must be the operator.
func (c *call) readReceipt(ctx context.Context, number, code string) (*presenter.Case, error) {
	found, err := c.casesOnReceipt(ctx, number)
	if err != nil && !errors.Is(err, ErrNotFound) {
		return nil, err
	}
	code = strings.ToUpper(i18n.Fold(code))
	for _, f := range found {
		want, err := c.receiptCode(ctx, f.Key)
		if err != nil {
			return nil, err
		}
		if !hmac.Equal([]byte(want), []byte(code)) {
			continue
		}
		d, err := c.ReadCase(ctx, f.Key)
		if err != nil {
			return d, err
		}
		if err := c.addPartsWithWords(ctx, d); err != nil {
			return nil, err
		}
		if d.HasWordsForApplicant() || len(d.Parts) > 0 && !d.Machine.Confidential { // its names are blanked in their words too
			err = c.AddPrivate(ctx, d)
		}
		return d, err
	}
	return nil, errs.New(ErrUnauthenticated, "no case matches that number and eight-letter code").
		WithHint("check the receipt, and type the whole number")
}

// shortCount matches a number whose count lacks its leading zeros, as in "261201-7".
var shortCount = regexp.MustCompile(`(\d{6}[Mm]?)[\s\p{Pd}]+(\d{1,3})(\D*)$`)

// asDigits reads the letters that people type for digits.
var asDigits = strings.NewReplacer("o", "0", "l", "1", "i", "1")

// splitReceiptNumber reduces a typed number to letters and digits, and splits it before the ten
// digits of its day and count.
func splitReceiptNumber(typed string) (office, end string) {
	if m := shortCount.FindStringSubmatch(typed); m != nil {
		typed = strings.TrimSuffix(typed, m[0]) + m[1] + strings.Repeat("0", 4-len(m[2])) + m[2] + m[3]
	}
	folded := strings.TrimSuffix(i18n.Fold(typed), "tnhs")
	at := max(0, len(folded)-len("2612010001"))
	return folded[:at], asDigits.Replace(folded[at:])
}

// ReceiptKey returns at most ten bytes that are the same for every way to write a number that
// [Engine.Receipt] accepts, so that another spelling cannot bypass the limit on attempts.
func ReceiptKey(number string) string {
	_, end := splitReceiptNumber(number)
	return end
}

// numberLabels are what people copy from before a number, folded.
var numberLabels = []string{"", "so", "ma", "maso", "mahoso", "sohoso", "no"}

// casesOnReceipt returns the cases that a typed number or key names. Without the office's code it must
// name only one, or a single guess would try the letters of many cases.
func (c *call) casesOnReceipt(ctx context.Context, typed string) ([]foundCase, error) {
	found, err := c.visibleMatches(ctx, c.casesByNumber, strings.TrimSpace(typed), "")
	if err != nil || len(found) > 0 {
		return found, err
	}
	found, err = c.visibleMatches(ctx, c.casesByKey, strings.TrimSpace(typed), "")
	if len(found) > 1 {
		found = nil
	}
	office, end := splitReceiptNumber(typed)
	if err != nil || len(found) > 0 || len(end) < len("2612010001") {
		return found, err
	}
	isOfOffice := func(code string) bool {
		return slices.Contains(numberLabels, office) || strings.Contains(office+end, i18n.Fold(code))
	}
	byEnd := func(ctx context.Context, ref string, logs func() ([]string, error)) ([]foundCase, error) {
		return c.casesByNumberEnd(ctx, ref, c.today().districts.LogsWithCode(ctx, logs, isOfOffice))
	}
	alike, err := c.visibleMatches(ctx, byEnd, strings.ToUpper(end[:6])+"-"+end[6:], "")
	if err != nil || len(alike) == 1 && slices.Contains(numberLabels, office) {
		return alike, err
	}
	for _, f := range alike {
		row, err := c.node.Cases.CaseRow(ctx, f.Key)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		if label, ok := strings.CutSuffix(office+end, i18n.Fold(row.Number.String())); ok && slices.Contains(numberLabels, label) {
			found = append(found, f)
		}
	}
	return found, nil
}

// receiptAlphabet has no vowels, so that a code spells no word, and no letter that looks
// like a digit or another letter.
const receiptAlphabet = "BCDFGHJKLMNPQRSTVWXZ"

// receiptCode returns the eight letters that are printed with a case's number on its
// receipt. With both, anyone may look up the case without signing in. The code is derived
// from the district's secret, so one receipt does not reveal the code of another.
func (e *Engine) receiptCode(ctx context.Context, k store.Key) (string, error) {
	secret, err := e.secret(ctx, k.District)
	if err != nil {
		return "", errmap.Wrap(err)
	}
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte("receipt " + k.Case.String()))
	n := binary.BigEndian.Uint64(mac.Sum(nil))
	letters := make([]byte, 8)
	for i := range letters {
		letters[i] = receiptAlphabet[n%uint64(len(receiptAlphabet))]
		n /= uint64(len(receiptAlphabet))
	}
	return string(letters), nil
}
