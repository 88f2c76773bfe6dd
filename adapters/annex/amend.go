package annex

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
)

// amend prepares the file to publish for t, an imported table of a procedure's steps. It modifies result.Text, the YAML
// generated from t. First it appends the table's rows, so that a later import can reuse the user's corrections. It then
// merges the YAML with a published procedure in two situations:
//
//   - The table updates that procedure (t.amends). The merged file is the next version, and keeps manual edits unless
//     they conflict with the table's changes. If no new version is needed, result.IsUnchanged is set.
//   - The table is a new variant of that procedure (t.splits). The variant inherits the documents and the fee, but
//     keeps its own name.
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

	// The merge assumes that the table comes from the latest legal decision, so importing an older decision undoes
	// later amendments. Warn the user.
	if amended.IsChanged && old.isLaterThan(opts) {
		undone := i18n.T("the changes that the later decision %s made to the procedure (the imported annex predates that decision)", old.Decision)
		result.Lost = append(result.Lost, undone.In(opts.Lang))
	}
	for _, lost := range amended.Lost {
		result.Lost = append(result.Lost, lost.In(opts.Lang))
	}

	// Even if the table changes nothing, a new version may be needed so that districts can adopt the procedure. The
	// published version is enough if one of these holds:
	//
	//   - A district has already adopted it.
	//   - It has the same legal decision and date as this import.
	//   - It is provincial, so there may be no district to adopt it. This does not count if it is withdrawn, or if the
	//     same decision is being imported again, perhaps to correct the date.
	isSameDecision := i18n.Fold(old.Decision) == i18n.Fold(opts.Decision)
	stands := old.isAdopted || (old.Level == province && !old.isWithdrawn && !isSameDecision)
	isSameImport := isSameDecision && old.From == opts.From
	result.IsUnchanged = !amended.IsChanged && (stands || isSameImport)
	if !result.IsUnchanged {
		return
	}

	// There is no new version to write. However, an earlier import of this decision may have been interrupted between
	// publishing and adopting. Return the published file in that case, so that the caller can finish the adoption.
	result.Text = nil
	if isSameDecision {
		result.Text = old.file
	}
}

// nameLine matches the YAML line that gives a procedure's name.
var nameLine = pattern(`(?m)^procedure: .*$`)

// isLaterThan reports whether the published procedure is newer than the legal decision that is being imported
// (opts.Decision). The caller then warns that the import will undo newer changes.
//
// The procedure is newer if it cites a different decision and one of these holds:
//
//   - It takes effect after opts.From.
//   - An earlier version of it cited opts.Decision.
func (p *published) isLaterThan(opts *Options) bool {
	decision := i18n.Fold(opts.Decision)
	if p.Decision == "" || i18n.Fold(p.Decision) == decision {
		return false
	}

	takesEffectLater := opts.From != 0 && p.From > opts.From
	return takesEffectLater || slices.Contains(p.formerDecisions, decision)
}

// base regenerates the YAML that the importer last produced for a published procedure. The result is the base of a
// three-way merge: wherever the published file differs from it, somebody has edited that file by hand.
//
// The YAML is regenerated from the table rows that the last import stored in the file. If the file has no such rows,
// base returns the result of [published.defaultBase].
func (p *published) base(opts *Options) []byte {
	if p.table == nil {
		return p.defaultBase()
	}
	return p.table.plan().file(p.Name, opts)
}

// stepsAsAmended updates the steps in the import report to reflect manual edits to the procedure.
//
// The importer merges each procedure that it generates with the published version, in which somebody may have renamed,
// changed or removed steps. amended maps each step's name before the merge to the merged step.
func stepsAsAmended(steps []Step, amended map[string]source.AmendedStep) (kept []Step) {
	if amended == nil { // source.Amend could not merge the files, and returned the draft unchanged
		return steps
	}

	for _, step := range steps {
		inFile, isKept := amended[step.Name]
		if !isKept { // somebody removed the step from the published file by hand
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

// appendKeptRows appends rows to a procedure's YAML file, as CSV text under the key "annex". A later import reads them
// back with keptTable, to reuse the user's corrections.
func appendKeptRows(file []byte, rows []Row) []byte {
	var text bytes.Buffer
	writer := render.NewCSV(&text)
	for _, record := range (&Worksheet{Rows: rows}).Records() {
		_ = writer.Write(trimCells(record)...) // writing to a bytes.Buffer cannot fail
	}
	_ = writer.Flush()

	file = append(file, "annex: |\n"...)
	for line := range bytes.Lines(text.Bytes()) {
		file = fmt.Appendf(file, "  %s", line)
	}
	return file
}

// keptTable parses the table rows that an earlier import stored as CSV in a procedure's YAML file, under the key
// "annex". The level parameter is the procedure's level of government.
//
// The text may have been edited by hand, so keptTable validates it, and returns nil unless it describes exactly one
// procedure. It returns no error, because one bad file would then block all imports.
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
	// A manual edit may have removed a value that table.plan needs, such as a row's kind, so guess any missing values.
	if err := sheet.guess(nil, Catalogue{}, level); err != nil {
		return nil
	}

	tables := sheet.structure(level).tables
	// A file without the key "annex" has no table. Apply the same limits that builder.add applies to a new table. Check
	// the number of rows first, because that bounds the cost of table.plan.
	if len(tables) != 1 || tables[0].isTooLong() {
		return nil
	}
	if err := tables[0].plan().checkFits(); err != nil {
		return nil
	}
	return tables[0]
}
