package record

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/attribution"
	"github.com/motcua/motcua/engine/store"
)

// OriginalDueStep, followed by a status, is the step of the figure that counts the case itself. No state has such a
// name. In place of a party it has the [Days] of the case. The status of the first promise is empty until the account
// counts.
const OriginalDueStep = "promise:"

// MayHaveOriginalDue reports whether the first promise of a summary's case may have a status. Time alone changes that
// of an open case, so only its journal can tell.
func MayHaveOriginalDue(summary *store.Summary, status casefile.OriginalDueStatus) bool {
	if summary.Group().IsChild() {
		return false
	}
	if summary.Outcome == "" || summary.Figures == "" {
		return true
	}

	figures, _ := summary.Figures.List() // the audit reports malformed ones
	return slices.ContainsFunc(figures, func(f store.Figure) bool { return f.Step == OriginalDueStep+string(status) })
}

// figuresOf returns the figures of an account as a summary stores them.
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

// Amounts returns the stored amounts of a figure or a total as an account has them.
func Amounts(stored store.Amounts) attribution.Amounts {
	return attribution.Amounts{
		Count:   stored.Count,
		Over:    stored.Over,
		Excused: stored.Excused,
		Refused: stored.Refused,
		Overrun: time.Duration(stored.Overrun) * time.Second,
	}
}

// partySeparator separates the fields of a stored party: its kind, district, unit, and the two titles of its agency.
// Empty fields at the end are left out. No figure has an officer or a request.
const partySeparator = "\t"

// encodeParty returns the stored form of a figure's party, which is "" for nobody.
func encodeParty(p attribution.Party) string {
	fields := []string{string(p.Kind), p.District, p.Unit, p.Agency.VI, p.Agency.EN}
	for i, field := range fields {
		fields[i] = strings.ReplaceAll(field, partySeparator, " ")
	}
	return strings.TrimRight(strings.Join(fields, partySeparator), partySeparator)
}

// Party returns the party of a stored figure or total.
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
