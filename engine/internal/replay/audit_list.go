package replay

import (
	"encoding/json"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/view"
)

// auditLists checks that every list which the register records is stored, has its digest, and is of the
// system and day that the record states. It reports each that is not the first of its system and day, because only
// one of those counts, and each that gives an external case to another system.
func (a *audit) auditLists() error {
	// by system and day; by external case
	earlier := map[string]register.List{}
	systems := map[string]string{}
	for i := range a.records {
		r, l := &a.records[i], register.List{}
		if r.Kind != register.ListKind || json.Unmarshal([]byte(r.Body), &l) != nil { // the fold has read it
			continue
		}
		value, err := a.Item(kv.List, a.district.Name, l.Digest)
		if err != nil {
			return a.attribute(err, "", 0)
		}
		stored, err := register.UnpackList(value)
		var list struct {
			register.List
			Cases []struct{ Code string } `json:"cases"`
		}
		if err != nil || stored.Digest() != l.Digest || json.Unmarshal(stored.Public, &list) != nil || list.Key() != l.Key() {
			return failed(view.CheckLists, a.discrepancy("", 0, i18n.T("the list %q of %s (record %d of the register) is missing or was altered", l.File, a.zone.FormatDate(l.Day), r.Position)))
		}
		day := l.System + "/" + l.Day.String()
		if old, ok := earlier[day]; ok && old.File != l.File {
			a.reportRecord(view.CheckLists, r, &tally{}, i18n.T("loaded a second list of %s: %q (%.12s) beside %q (%.12s)", a.zone.FormatDate(l.Day), l.File, l.Digest, old.File, old.Digest))
		} else if ok {
			a.reportRecord(view.CheckLists, r, &tally{}, i18n.T("replaced the list %q of %s: %.12s by %.12s", l.File, a.zone.FormatDate(l.Day), old.Digest, l.Digest))
		}
		earlier[day] = l
		var taken tally
		for _, d := range list.Cases {
			if system, ok := systems[d.Code]; ok && system != l.System {
				taken.count++
			}
			systems[d.Code] = l.System
		}
		if taken.count > 0 {
			a.reportRecord(view.CheckLists, r, &taken, i18n.T("loaded %q (%.12s) as a list of the system %q; its cases that another system had listed: %d", l.File, l.Digest, l.System, taken.count))
		}
		a.verdict.Lists++
	}
	return nil
}
