package annex

import (
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure/source"
)

// amend turns result, which has the table as a first version, into the next version of t.amends. If no new
// version is needed, it marks result as unchanged.
func (t *table) amend(result *Procedure, opts *Options) {
	old := t.amends
	if old == nil {
		return
	}

	amended := source.Amend(old.file, nil, result.Text, old.next)
	result.Name = old.Name
	result.Amends = old.Version
	result.Text = amended.File
	for _, lost := range amended.Lost {
		result.Lost = append(result.Lost, lost.In(opts.Lang))
	}

	isSameDecision := i18n.Fold(old.Decision) == i18n.Fold(opts.Decision)

	// A procedure that stands needs no new version for a table that changes nothing. It stands if a district has
	// adopted it. One of the province usually runs in no district, so it also stands if it is not withdrawn, except
	// against its own decision, which may be imported again to correct the date. A procedure that does not stand gets a
	// new version to adopt, unless this import only repeats the decision and the date.
	stands := old.isAdopted || (old.Level == province && !old.isWithdrawn && !isSameDecision)
	isSameImport := isSameDecision && old.From == opts.From
	result.IsUnchanged = !amended.IsChanged && (stands || isSameImport)
	if !result.IsUnchanged {
		return
	}

	result.Text = nil
	// If this decision has published the procedure already, its adoption may have been broken off. The caller gets the
	// published file, so that importing the annex again can finish the adoption.
	if isSameDecision {
		result.Text = old.file
	}
}
