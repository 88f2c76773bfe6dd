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

// amend turns result.Text, the YAML generated from t, into the file to publish. It appends the table's rows, so that a
// later import can reuse the user's corrections.
//
// If t amends a published procedure (t.amends), amend merges the YAML with the published file to form the next version.
// The merge keeps manual edits unless they conflict with the table's changes. amend sets result.IsUnchanged if no new
// version is needed.
//
// If t is a new variant of a published procedure (t.splits), the YAML is merged with that procedure's file instead. The
// variant thus inherits the documents and the fee, but keeps its own name.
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

	// The merge assumes that this annex is the latest, so an older annex undoes later amendments. Warn the user.
	if amended.IsChanged && old.isLaterThan(opts) {
		undone := i18n.T("the changes that the later decision %s made to the procedure (the imported annex predates that decision)", old.Decision)
		result.Lost = append(result.Lost, undone.In(opts.Lang))
	}
	for _, lost := range amended.Lost {
		result.Lost = append(result.Lost, lost.In(opts.Lang))
	}

	// Even a table that changes nothing may need a new version, for districts to adopt. It needs none if one of these
	// holds:
	//
	//   - A district has adopted the published version.
	//   - The procedure is provincial, so there may be no district to adopt it, and it has not been withdrawn. This
	//     does not apply when the same legal decision is imported again, because the user may be correcting its date.
	//   - This import repeats both the legal decision and the date of the published version.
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
// The procedure is newer if it cites another decision and takes effect after opts.From. It is also newer if it once
// cited the imported decision, but now cites another.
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

	base := p.table.plan().file(p.Name, opts)
	// A file without applicant_name was imported by release 0.4.0, which wrote fewer lines. Remove the newer lines from
	// the base, so that their absence does not look like a manual edit.
	if !bytes.Contains(p.file, []byte("applicant_name:")) {
		return addedSince040().ReplaceAll(base, nil)
	}
	return base
}

// addedSince040 matches the parts of a generated file that the importer of release 0.4.0 did not write.
var addedSince040 = pattern(`(?m)^(?:data:\n.*\nneeds|sector|  applicant_name|    not_by): .*\n|applicant_name\?, `)

// stepsAsAmended updates the steps in the import report, so that they match the file that will be published.
//
// That file is a merge of the generated procedure and its published version. It can therefore contain manual edits that
// have renamed, changed or removed a step. The amended parameter maps each step's generated name to the step after the
// merge.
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
