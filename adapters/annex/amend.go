package annex

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure/source"
)

// amend completes a procedure whose Text is the draft of the table. It adds the rows that the next import will need.
// If the table amends a published procedure, it merges the draft into that one's next version, or sets IsUnchanged if
// no new version is needed.
func (t *table) amend(result *Procedure, opts *Options) {
	result.Text = appendKeptRows(result.Text, t.keptRows())
	if whole := t.splits; whole != nil {
		merged := source.Amend(whole.file, whole.defaultBase(), result.Text, 1)
		result.Text = nameLine().ReplaceAllLiteral(merged.File, nameLine().Find(result.Text))
		result.Steps = stepsAsAmended(result.Steps, merged.Steps)
	}

	old := t.amends
	if old == nil {
		return
	}

	amended := source.Amend(old.file, old.base(opts), result.Text, old.next)
	result.Name = old.Name
	result.Amends = old.Version
	result.Text = amended.File
	result.Steps = stepsAsAmended(result.Steps, amended.Steps)

	// The merge takes every annex for the latest, so an older one undoes the amendments since. The report warns of it.
	if amended.IsChanged && old.isLaterThan(opts) {
		undone := i18n.T("the changes made by the later decision %s, because this annex is older", old.Decision)
		result.Lost = append(result.Lost, undone.In(opts.Lang))
	}
	for _, lost := range amended.Lost {
		result.Lost = append(result.Lost, lost.In(opts.Lang))
	}

	// A procedure that stands needs no new version for a table that changes nothing. It stands if a district has
	// adopted it. One of the province may run in no district, so it also stands if it is not withdrawn, except against
	// its own decision, which may be imported again to correct the date. A procedure that does not stand gets a new
	// version to adopt, unless this import only repeats the decision and the date.
	isSameDecision := i18n.Fold(old.Decision) == i18n.Fold(opts.Decision)
	stands := old.isAdopted || (old.Level == province && !old.isWithdrawn && !isSameDecision)
	isSameImport := isSameDecision && old.From == opts.From
	result.IsUnchanged = !amended.IsChanged && (stands || isSameImport)
	if !result.IsUnchanged {
		return
	}

	// There is no new version to write. But if this decision has published the procedure already, its adoption may have
	// been broken off. The caller then gets the published file, so that importing again can finish the adoption.
	result.Text = nil
	if isSameDecision {
		result.Text = old.file
	}
}

// nameLine matches the line of a file that names its procedure.
var nameLine = pattern(`(?m)^procedure: .*$`)

// isLaterThan reports whether the procedure is of a later decision than an import: one that has replaced the import's,
// or takes effect after it.
func (p *published) isLaterThan(opts *Options) bool {
	decision := i18n.Fold(opts.Decision)
	if p.Decision == "" || i18n.Fold(p.Decision) == decision {
		return false
	}

	takesEffectLater := opts.From != 0 && p.From > opts.From
	return takesEffectLater || slices.Contains(p.formerDecisions, decision)
}

// base returns the file that the kept rows build, or else [published.defaultBase]. Where the published file differs
// from it, somebody has edited that by hand.
func (p *published) base(opts *Options) []byte {
	if p.table == nil {
		return p.defaultBase()
	}

	base := p.table.plan().file(p.Name, opts)
	if !bytes.Contains(p.file, []byte("applicant_name:")) { // release 0.4.0 has imported it, and nobody has removed these
		return addedSince040().ReplaceAll(base, nil)
	}
	return base
}

// addedSince040 matches the parts of a file that the import of release 0.4.0 did not write.
var addedSince040 = pattern(`(?m)^(?:data:\n.*\nneeds|sector|  applicant_name|    not_by): .*\n|applicant_name\?, `)

// stepsAsAmended returns the steps of a report with the names and the values that they have in the amended file.
func stepsAsAmended(steps []Step, amended map[string]source.AmendedStep) (kept []Step) {
	if amended == nil { // source.Amend could not merge the files, and has returned the draft as it is
		return steps
	}

	for _, step := range steps {
		inFile, isKept := amended[step.Name]
		if !isKept { // it was removed from the published file by hand, and the merge has kept that edit
			continue
		}

		step.Name = inFile.Name
		step.Written = inFile.Written
		step.Owner = inFile.Owner
		step.At = inFile.At
		step.WaitsFor = inFile.WaitsFor
		step.Within = inFile.Within
		step.Issues = inFile.Issues
		step.Decides = inFile.Decides
		kept = append(kept, step)
	}
	return kept
}

// appendKeptRows appends the key annex to a file.
func appendKeptRows(file []byte, rows []Row) []byte {
	var text bytes.Buffer
	writer := render.NewCSV(&text)
	for _, record := range (&Worksheet{Rows: rows}).Records() {
		_ = writer.Write(trimCells(record)...) // a buffer takes everything
	}
	_ = writer.Flush()

	file = append(file, "annex: |\n"...)
	for line := range bytes.Lines(text.Bytes()) {
		file = fmt.Appendf(file, "  %s", line)
	}
	return file
}

// keptTable reads the value of the key annex. Anybody may have edited it, so it is checked like a worksheet. If it does
// not build one procedure, the result is nil, and the file counts as written by hand: an error would keep every annex
// from being imported.
func keptTable(text, level string) *table {
	reader := csv.NewReader(strings.NewReader(text))
	reader.FieldsPerRecord = -1 // appendKeptRows drops the empty cells at the end of a row
	records, err := reader.ReadAll()
	if err != nil {
		return nil
	}
	sheet, err := ParseWorksheet(records)
	if err != nil {
		return nil
	}
	// An edit by hand may have removed a mark that the plan needs, such as a row's kind.
	if err := sheet.guess(nil, Catalogue{}, level); err != nil {
		return nil
	}

	tables := sheet.structure(level).tables
	// There is no table if the file lacks the key annex. A table must be within the limits that builder.add sets a
	// new one. Its number of rows is tested first, because that bounds the work of planning.
	if len(tables) != 1 || tables[0].isTooLong() {
		return nil
	}
	if err := tables[0].plan().checkFits(); err != nil {
		return nil
	}
	return tables[0]
}
