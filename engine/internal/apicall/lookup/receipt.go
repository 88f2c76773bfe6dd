package lookup

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/store"
)

// shortCount matches the end of a case number whose final serial number lacks its leading zeros, such as "261201-7" for
// "261201-0007".
var shortCount = regexp.MustCompile(`(\d{6}[Mm]?)[\s\p{Pd}]+(\d{1,3})(\D*)$`)

// asDigits replaces the letters that people mistake for digits.
var asDigits = strings.NewReplacer("o", "0", "l", "1", "i", "1")

// dayAndCountLength is the number of digits at the end of a case number: six for the date, and four for the count
// within that day.
const dayAndCountLength = len("2612010001")

// splitReceiptNumber normalises a case number that somebody has copied from a receipt. It returns the office's code and
// the last ten digits, which are a date and a daily count. For example, "H29.12-261201-7/TNHS" gives "h2912" and
// "2612010007".
func splitReceiptNumber(typed string) (office, end string) {
	if groups := shortCount.FindStringSubmatch(typed); groups != nil {
		day := groups[1]
		count := strings.Repeat("0", 4-len(groups[2])) + groups[2]
		rest := groups[3]
		typed = strings.TrimSuffix(typed, groups[0]) + day + count + rest
	}

	folded := strings.TrimSuffix(i18n.Fold(typed), "tnhs") // a receipt prints "/TNHS" after the number
	at := max(0, len(folded)-dayAndCountLength)
	return folded[:at], asDigits.Replace(folded[at:])
}

// numberLabels lists the labels that people copy along with a case number, such as "Số" (Vietnamese for "number"), as
// normalised by i18n.Fold. The empty string stands for no label.
var numberLabels = []string{"", "so", "ma", "maso", "mahoso", "sohoso", "no"}

// printedEnd matches the end of a case number as people copy it from a receipt, such as "261201 0001/TNHS". Its groups
// are the date, "261201", and the count within that day, "0001".
var printedEnd = regexp.MustCompile(`(?i)(?:(\d{6}m?)[\s\p{Pd}]*)?(\d{1,4})[\s/]*(?:tnhs)?[\s.]*$`)

// ParsePrintedNumber parses a case number that somebody has typed into a search box. A number consists of an office's
// code, a date and a daily count. Unlike [ParseNumberEnd], ParsePrintedNumber tolerates spaces and the text that a
// receipt prints around the number, as in "Số: H29 261201 0001/TNHS".
//
// The first result is the normalised text before the date, here "soh29". Pass it to [FitsOffice]. The second holds the
// date and count, or is zero if the text does not end like a number.
func ParsePrintedNumber(typed string) (office string, end store.Number) {
	groups := printedEnd.FindStringSubmatch(typed)
	if groups == nil {
		return "", store.Number{}
	}

	before, day, count := strings.TrimSuffix(typed, groups[0]), groups[1], groups[2]
	if day == "" {
		end, _ = ParseNumberEnd(before + count)
		return "", end
	}
	end, _ = ParseNumberEnd(strings.ToUpper(day) + "-" + count)
	return i18n.Fold(before), end
}

// FitsOffice reports whether a case number that a user typed may belong to the office with the given code.
//
// A printed case number starts with its office's code. office is what the user typed for that part, as normalised by
// [ParsePrintedNumber]. It may be only the end of the code, or start with a label such as "so" (Vietnamese for
// "number"). For example, "soh2912", "12" and "" all fit "H29.12".
func FitsOffice(office, code string) bool {
	return slices.ContainsFunc(numberLabels, func(label string) bool {
		return strings.HasSuffix(i18n.Fold(code), strings.TrimPrefix(office, label))
	})
}

// ReceiptKey reduces a typed case number to its date and daily count. For example, "H29.12-261201-0001" gives
// "2612010001". Attempts to guess a receipt's access code are rate-limited under this key. A case can be looked up with
// or without the office's code ("H29.12"), so the key omits that code.
func ReceiptKey(typed string) string {
	_, end := splitReceiptNumber(typed)
	return strings.Clone(end) // the key stays in memory, and must not retain the whole of an untrusted input
}

// CasesOnReceipt returns the cases that match the number on an applicant's receipt, as the applicant has typed it. The
// caller must then compare the receipt's secret access code with that of each case.
//
// Two rules limit the guessing of access codes:
//
//   - If the applicant omits the number's prefix, which identifies the office, the rest must match exactly one case.
//     Otherwise one guess could be tried against many cases.
//   - Guesses are rate-limited per case number. A client can also give a case a key of its own choosing, but such keys
//     are not accepted here, because they would bypass that limit.
func (f *Finder) CasesOnReceipt(ctx context.Context, typed string) ([]store.Key, error) {
	ref := strings.TrimSpace(typed)
	byNumber, err := f.visibleMatches(ctx, f.casesByNumber, ref, "")
	if err != nil {
		return nil, err
	}
	if len(byNumber) > 0 {
		return byNumber, nil
	}
	return f.casesByLooseNumber(ctx, typed)
}

// casesByLooseNumber finds cases by a number that was copied inexactly from a receipt. A full number, such as
// "H29.12-261201-0001", consists of an office's code, a date and a count within that day. The copy may have different
// punctuation, or a label in front. It may also lack the office's code, provided that the rest matches only one case.
func (f *Finder) casesByLooseNumber(ctx context.Context, typed string) ([]store.Key, error) {
	office, end := splitReceiptNumber(typed)
	if len(end) < dayAndCountLength { // the count alone recurs every day, so it cannot identify a receipt
		return nil, nil
	}
	folded := office + end
	lacksOfficeCode := slices.Contains(numberLabels, office)

	// Find the cases with that date and count, in the districts whose code may have been meant.
	mayBeMeant := func(code string) bool { return lacksOfficeCode || strings.Contains(folded, i18n.Fold(code)) }
	byEnd := func(ctx context.Context, ref string, logs logLister) ([]store.Key, error) {
		return f.casesByNumberEnd(ctx, ref, f.ForLookup().Districts.LogsWithCode(ctx, logs, mayBeMeant))
	}
	dayAndCount := strings.ToUpper(end[:6]) + "-" + end[6:]
	candidates, err := f.visibleMatches(ctx, byEnd, dayAndCount, "")
	if err != nil {
		return nil, err
	}
	// Without an office's code there is nothing more to compare, so a case is accepted if no other has that ending.
	if lacksOfficeCode && len(candidates) == 1 {
		return candidates, nil
	}

	// Otherwise the full number must have been typed, with at most a label before it. That is possible even if
	// lacksOfficeCode is true, because an office's code can look like a label, such as "MA".
	var found []store.Key
	for _, candidate := range candidates {
		row, err := f.Node.Cases.CaseRow(ctx, candidate)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		label, hasNumber := strings.CutSuffix(folded, i18n.Fold(row.Number.String()))
		if hasNumber && slices.Contains(numberLabels, label) {
			found = append(found, candidate)
		}
	}
	return found, nil
}
