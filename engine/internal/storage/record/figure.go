package record

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// OriginalDueStep is the prefix that marks a special store.Figure (a line of a case's stored statistics). Ordinary
// figures record delays, but this one records dates. It gives two fields a different meaning:
//
//   - Step starts with OriginalDueStep. Once the case is late or resolved, a suffix says whether the case met its
//     original due date, as in "promise:kept".
//   - Party holds the encoded [Days], which say on what dates the case counts in each statistic.
const OriginalDueStep = "promise:"

// MayHaveOriginalDue is a quick filter for listing cases by whether they met their original due date. It returns false
// if a case's stored summary rules out the given status. If it returns true, the caller must still check the journal.
// In particular, the status of an open case can change as time passes.
func MayHaveOriginalDue(summary *store.Summary, status casefile.OriginalDueStatus) bool {
	if summary.Group().IsChild() {
		return false
	}
	if summary.Outcome == "" || summary.Figures == "" {
		return true
	}

	figures, _ := summary.Figures.List() // ignore malformed figures, which an audit reports
	return slices.ContainsFunc(figures, func(f store.Figure) bool { return f.Step == OriginalDueStep+string(status) })
}

// figuresOf converts the delay statistics in a case's time breakdown to the form in which they are stored. Durations
// become whole seconds.
func figuresOf(a *attribution.Breakdown) (list []store.Figure) {
	for _, figure := range a.Figures() {
		amounts := store.Amounts{
			Count:   figure.Count,
			Over:    figure.Over,
			Excused: figure.Excused,
			Refused: figure.Refused,
			Overrun: int64(figure.Overrun / time.Second),
		}
		list = append(list, store.Figure{Step: figure.Step, Party: encodeParty(figure.Party), Amounts: amounts})
	}
	return list
}

// Amounts converts stored delay statistics to the type used for calculations in reports. The stored Overrun is in
// seconds.
func Amounts(stored store.Amounts) attribution.Amounts {
	return attribution.Amounts{
		Count:   stored.Count,
		Over:    stored.Over,
		Excused: stored.Excused,
		Refused: stored.Refused,
		Overrun: time.Duration(stored.Overrun) * time.Second,
	}
}

// partySeparator separates the fields, such as the district and the unit, in the text that [encodeParty] returns.
const partySeparator = "\t"

// encodeParty encodes the party to which a line of delay statistics refers, such as a unit or an outside agency, as a
// string for storage. Trailing empty fields are omitted, so the zero Party gives "". [Party] decodes the result.
func encodeParty(p attribution.Party) string {
	fields := []string{string(p.Kind), p.District, p.Unit, p.Agency.VI, p.Agency.EN}
	for i, field := range fields {
		fields[i] = strings.ReplaceAll(field, partySeparator, " ")
	}
	return strings.TrimRight(strings.Join(fields, partySeparator), partySeparator)
}

// Party decodes the Party field of a store.Figure, which is one row of stored delay statistics. The result says whose
// time the row measures, such as a unit's or an outside agency's.
func Party(stored string) attribution.Party {
	var fields [5]string
	copy(fields[:], strings.Split(stored, partySeparator))
	return attribution.Party{
		Kind:     attribution.Kind(fields[0]),
		District: fields[1],
		Unit:     fields[2],
		Agency:   i18n.Text{VI: fields[3], EN: fields[4]},
	}
}
