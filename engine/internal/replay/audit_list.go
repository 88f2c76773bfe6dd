package replay

import (
	"encoding/json"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/view"
)

// auditLists checks the lists of external cases, which other systems have exported. Every list that the register
// records must be stored, have its digest, and be of the system and day that the record states.
//
// It reports each list that is not the first of its system and day, because it may replace an earlier one or override
// its rows. It also reports each that gives an external case to another system.
func (a *audit) auditLists() error {
	lastOfDay := map[string]register.List{} // by system and day
	systemOfCase := map[string]string{}     // by the code of an external case

	for i := range a.records {
		rec := &a.records[i]
		if rec.Kind != register.ListKind {
			continue
		}
		var list register.List
		if err := json.Unmarshal([]byte(rec.Body), &list); err != nil {
			continue // auditRegister has parsed the same body, and fails the audit if it cannot
		}

		value, err := a.Item(kv.List, a.district.Name, list.Digest)
		if err != nil {
			return a.attribute(err, "", 0)
		}
		cases, isIntact := casesOfList(value, list)
		if !isIntact {
			why := i18n.T("the list %q of %s (record %d of the register) is missing or was altered",
				list.File, a.zone.FormatDate(list.Day), rec.Position)
			return failed(view.CheckLists, a.discrepancy("", 0, why))
		}

		systemAndDay := list.System + "/" + list.Day.String()
		if earlier, ok := lastOfDay[systemAndDay]; ok {
			a.reportSecondList(rec, list, earlier)
		}
		lastOfDay[systemAndDay] = list

		// A list that is loaded under a new system's name can override the true one for its cases, but is the first of
		// its system and day, so the check above misses it.
		var takenOver tally
		for _, listed := range cases {
			if system, ok := systemOfCase[listed.Code]; ok && system != list.System {
				takenOver.count++
			}
			systemOfCase[listed.Code] = list.System
		}
		if takenOver.count > 0 {
			what := i18n.T("loaded %q (%.12s) as a list of the system %q; its cases that another system had listed: %d",
				list.File, list.Digest, list.System, takenOver.count)
			a.reportRecord(view.CheckLists, rec, &takenOver, what)
		}

		a.verdict.Lists++
	}
	return nil
}

// listedCase is what the audit reads of an external case in a list.
type listedCase struct{ Code string }

// casesOfList returns the cases of a stored list. isIntact is false unless value is the list that the register has
// recorded.
func casesOfList(value []byte, recorded register.List) (cases []listedCase, isIntact bool) {
	stored, err := register.UnpackList(value)
	if err != nil {
		return nil, false
	}
	if stored.Digest() != recorded.Digest {
		return nil, false
	}

	var content struct {
		register.List
		Cases []listedCase `json:"cases"`
	}
	if err := json.Unmarshal(stored.Public, &content); err != nil {
		return nil, false
	}
	return content.Cases, content.Key() == recorded.Key()
}

// reportSecondList reports the record of a list for a system and day that had one already.
func (a *audit) reportSecondList(rec *register.Record, list, earlier register.List) {
	day := a.zone.FormatDate(list.Day)
	what := i18n.T("replaced the list %q of %s: %.12s by %.12s", list.File, day, earlier.Digest, list.Digest)
	if earlier.File != list.File {
		what = i18n.T("loaded a second list of %s: %q (%.12s) beside %q (%.12s)",
			day, list.File, list.Digest, earlier.File, earlier.Digest)
	}
	a.reportRecord(view.CheckLists, rec, &tally{}, what)
}
