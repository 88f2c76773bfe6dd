package lookup

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
)

// shortCount matches a number whose count lacks its leading zeros, as in "261201-7".
var shortCount = regexp.MustCompile(`(\d{6}[Mm]?)[\s\p{Pd}]+(\d{1,3})(\D*)$`)

// asDigits reads the letters that people type for digits.
var asDigits = strings.NewReplacer("o", "0", "l", "1", "i", "1")

// SplitReceiptNumber reduces a typed number to letters and digits, and splits it before the ten
// digits of its day and count.
func SplitReceiptNumber(typed string) (office, end string) {
	if m := shortCount.FindStringSubmatch(typed); m != nil {
		typed = strings.TrimSuffix(typed, m[0]) + m[1] + strings.Repeat("0", 4-len(m[2])) + m[2] + m[3]
	}
	folded := strings.TrimSuffix(i18n.Fold(typed), "tnhs")
	at := max(0, len(folded)-len("2612010001"))
	return folded[:at], asDigits.Replace(folded[at:])
}

// numberLabels are what people copy from before a number, folded.
var numberLabels = []string{"", "so", "ma", "maso", "mahoso", "sohoso", "no"}

// CasesOnReceipt returns the cases that a typed number or key names. Without the office's code it must
// name only one, or a single guess would try the letters of many cases.
func (f *Finder) CasesOnReceipt(ctx context.Context, typed string) ([]Found, error) {
	found, err := f.visibleMatches(ctx, f.casesByNumber, strings.TrimSpace(typed), "")
	if err != nil || len(found) > 0 {
		return found, err
	}
	found, err = f.visibleMatches(ctx, f.casesByKey, strings.TrimSpace(typed), "")
	if len(found) > 1 {
		found = nil
	}
	office, end := SplitReceiptNumber(typed)
	if err != nil || len(found) > 0 || len(end) < len("2612010001") {
		return found, err
	}
	isOfOffice := func(code string) bool {
		return slices.Contains(numberLabels, office) || strings.Contains(office+end, i18n.Fold(code))
	}
	byEnd := func(ctx context.Context, ref string, logs func() ([]string, error)) ([]Found, error) {
		return f.casesByNumberEnd(ctx, ref, f.ForLookup().Districts.LogsWithCode(ctx, logs, isOfOffice))
	}
	alike, err := f.visibleMatches(ctx, byEnd, strings.ToUpper(end[:6])+"-"+end[6:], "")
	if err != nil || len(alike) == 1 && slices.Contains(numberLabels, office) {
		return alike, err
	}
	for _, candidate := range alike {
		row, err := f.Node.Cases.CaseRow(ctx, candidate.Key)
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		if label, ok := strings.CutSuffix(office+end, i18n.Fold(row.Number.String())); ok && slices.Contains(numberLabels, label) {
			found = append(found, candidate)
		}
	}
	return found, nil
}
