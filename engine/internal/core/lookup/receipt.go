package lookup

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/store"
)

// shortCount matches a number whose count lacks its leading zeros, as in "261201-7".
var shortCount = regexp.MustCompile(`(\d{6}[Mm]?)[\s\p{Pd}]+(\d{1,3})(\D*)$`)

// asDigits reads the letters that people type for digits.
var asDigits = strings.NewReplacer("o", "0", "l", "1", "i", "1")

// dayAndCountLength is how many digits end a case number: six for the day, and four for the count within that day.
const dayAndCountLength = len("2612010001")

// splitReceiptNumber reduces a typed number to letters and digits, and splits it before the ten
// digits of its day and count.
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

// numberLabels are what people copy from before a number, folded. The first stands for no label.
var numberLabels = []string{"", "so", "ma", "maso", "mahoso", "sohoso", "no"}

// printedEnd matches the end of a number as people copy it from a receipt. Its groups are the day and the count.
var printedEnd = regexp.MustCompile(`(?i)(?:(\d{6}m?)[\s\p{Pd}]*)?(\d{1,4})[\s/]*(?:tnhs)?[\s.]*$`)

// ParsePrintedNumber is [ParseNumberEnd] for a search, which also takes "Số: H29 261201 0001/TNHS". It returns what
// precedes the day, for [FitsOffice], and a zero end if the text is no number.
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

// FitsOffice reports whether the office that [ParsePrintedNumber] has returned is, but for a label, the end of a code.
func FitsOffice(office, code string) bool {
	return slices.ContainsFunc(numberLabels, func(label string) bool {
		return strings.HasSuffix(i18n.Fold(code), strings.TrimPrefix(office, label))
	})
}

// ReceiptKey reduces a typed number to its day and count, under which guesses at its code are counted. The office's
// code is no part of the key, because a receipt may open without it.
func ReceiptKey(typed string) string {
	_, end := splitReceiptNumber(typed)
	return strings.Clone(end) // the key is kept in memory, and must not keep all that a stranger has typed
}

// CasesOnReceipt returns the cases that a typed number names. The caller compares the receipt's eight-letter code with
// that of each. So a text without the office's code must name only one case, or a single guess at the letters would be
// tried against many. A case's key names none, because guesses under it would escape the limit for the number.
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

// casesByLooseNumber is CasesOnReceipt for a number that was copied inexactly: with other punctuation, with a label
// before it, or without the office's code.
func (f *Finder) casesByLooseNumber(ctx context.Context, typed string) ([]store.Key, error) {
	office, end := splitReceiptNumber(typed)
	if len(end) < dayAndCountLength { // the count alone recurs every day, so it cannot identify a receipt
		return nil, nil
	}
	folded := office + end
	lacksOfficeCode := slices.Contains(numberLabels, office)

	// Find the cases with that day and count, in the districts whose code may have been meant.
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

	// Otherwise the whole number must have been typed, with at most a label before it. That can hold even with
	// lacksOfficeCode, if an office's code reads like a label, such as "MA".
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
