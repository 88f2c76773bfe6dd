package record

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/account"
	"github.com/motcua/motcua/engine/store"
)

// figuresOf returns the figures of an account as a summary stores them.
func figuresOf(a *account.Account) store.Figures {
	var list []store.Figure
	for _, figure := range a.Figures() {
		amounts := store.Amounts{
			Count:   figure.Count,
			Over:    figure.Over,
			Excused: figure.Excused,
			Refused: figure.Refused,
			Excess:  int64(figure.Excess / time.Second),
		}
		list = append(list, store.Figure{Step: figure.Step, Party: encodeParty(figure.Party), Amounts: amounts})
	}
	return store.FiguresOf(list)
}

// Amounts returns the stored amounts of a figure or a total as an account has them.
func Amounts(stored store.Amounts) account.Amounts {
	return account.Amounts{
		Count:   stored.Count,
		Over:    stored.Over,
		Excused: stored.Excused,
		Refused: stored.Refused,
		Excess:  time.Duration(stored.Excess) * time.Second,
	}
}

// partySeparator separates the fields of a stored party: its kind, district, unit, and the two titles of its agency.
// Empty fields at the end are left out. No figure has an officer or a request.
const partySeparator = "\t"

// encodeParty returns the stored form of a figure's party, which is "" for nobody.
func encodeParty(p account.Party) string {
	fields := []string{string(p.Kind), p.District, p.Unit, p.Agency.VI, p.Agency.EN}
	for i, field := range fields {
		fields[i] = strings.ReplaceAll(field, partySeparator, " ")
	}
	return strings.TrimRight(strings.Join(fields, partySeparator), partySeparator)
}

// Party returns the party of a stored figure or total.
func Party(stored string) account.Party {
	var fields [5]string
	copy(fields[:], strings.Split(stored, partySeparator))
	return account.Party{
		Kind:     account.Kind(fields[0]),
		District: fields[1],
		Unit:     fields[2],
		Agency:   i18n.Text{VI: fields[3], EN: fields[4]},
	}
}

// UnitTotal is what a unit has in the totals of a month.
type UnitTotal struct {
	Unit          string
	Steps         int64
	StepsOver     float64
	ExcessSeconds int64
}

// UnitsByMonth returns the totals of the units, sorted by id, for each month that has any.
func UnitsByMonth(totals store.Totals) map[string][]UnitTotal {
	byMonth := map[string]map[string]store.Amounts{}
	for key, amounts := range totals {
		unit := Party(key.Party).Unit
		// The lines of whole cases and steps have no party, and some parties, such as outside bodies, have no unit.
		if unit == "" {
			continue
		}
		if byMonth[key.Month] == nil {
			byMonth[key.Month] = map[string]store.Amounts{}
		}
		byMonth[key.Month][unit] = byMonth[key.Month][unit].Plus(1, amounts)
	}

	months := map[string][]UnitTotal{}
	for month, units := range byMonth {
		for _, unit := range slices.Sorted(maps.Keys(units)) {
			sum := units[unit]
			months[month] = append(months[month], UnitTotal{
				Unit:          unit,
				Steps:         sum.Count,
				StepsOver:     float64(sum.Over) / account.Whole,
				ExcessSeconds: sum.Excess,
			})
		}
	}
	return months
}
