package admin

import (
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// Lint holds the errors and warnings found in files.
type Lint struct {
	OK       bool       `json:"ok"`       // whether no file has an error; warnings are allowed
	Errors   int        `json:"errors"`   // the number of errors in all files
	Warnings int        `json:"warnings"` // the number of warnings in all files
	Files    []LintFile `json:"files"`    // the result for each file
}

// LintFile is the result for one file.
type LintFile struct {
	File        string       `json:"file"`                 // the name of the file
	OK          bool         `json:"ok"`                   // whether it has no errors; warnings are allowed
	Procedure   string       `json:"procedure,omitempty"`  // the name of the procedure in it, if that could be read
	Version     int          `json:"version,omitempty"`    // the version of that procedure, if that could be read
	RulesHash   string       `json:"rules_hash,omitempty"` // the SHA-256, in hexadecimal, of its rules; omitted if it has errors
	Diagnostics []Diagnostic `json:"diagnostics"`          // its errors and warnings, in the order of their positions
	Error       *i18n.Text   `json:"error,omitempty"`      // why the file cannot be read; omitted if it can

	// Compiled is the procedure, or nil if the file has errors.
	Compiled *view.Procedure `json:"-"`
}

// Diagnostic is an error or warning, with its position in the file.
type Diagnostic struct {
	File    string    `json:"file"`    // the name of the file
	Line    int       `json:"line"`    // the line, from 1
	Col     int       `json:"col"`     // the column in characters, from 1
	Path    string    `json:"path"`    // the keys that lead to the place, joined by dots; may be empty
	Code    string    `json:"code"`    // the rule that is broken
	Warning bool      `json:"warning"` // whether it is only a warning, which does not prevent publishing
	Text    i18n.Text `json:"text"`    // the problem and its remedy

	Cause string `json:"-"` // as in [procedure.Fault]
}

// In formats the error or warning in one language, as "file:line:col path: code problem; remedy".
func (f Diagnostic) In(lang i18n.Lang) string {
	diag := source.Diagnostic{
		File:       f.File,
		Line:       f.Line,
		Col:        f.Col,
		Diagnostic: procedure.Diagnostic{Code: f.Code, Path: f.Path},
		Message:    f.Text,
	}
	return diag.In(lang)
}

// NewLint returns the response for the errors for which files were refused, whatever their kind.
func NewLint(refused *source.Error) (l Lint) {
	byFile := map[string]source.Diagnostics{}
	for _, f := range refused.Diagnostics {
		byFile[f.File] = append(byFile[f.File], f)
	}

	for _, file := range slices.Sorted(maps.Keys(byFile)) {
		diags := byFile[file]
		l.add(LintFile{File: file, OK: diags.ErrorCount() == 0}, diags)
	}
	return l
}

// Add adds a file that was read. m is nil if the file has errors. A second file with the same
// procedure and version is an error.
func (l *Lint) Add(file string, m *procedure.Machine, d *procedure.Definition, diags source.Diagnostics) {
	first := slices.IndexFunc(l.Files, func(other LintFile) bool {
		return other.File != file && d.Name != "" && other.Procedure == d.Name && other.Version == d.Version
	})
	if first >= 0 {
		duplicate := source.DuplicateError{Procedure: d.Name, Version: d.Version, Files: [2]string{l.Files[first].File, file}}
		diags = append(diags, source.Diagnostic{
			File: file, Line: 1, Col: 1, Diagnostic: procedure.Diagnostic{Code: "C40", Path: "version"}, Message: duplicate.Text(),
		})
		m = nil
	}

	result := LintFile{File: file, OK: m != nil, Procedure: d.Name, Version: d.Version}
	if m != nil {
		result.RulesHash = m.RulesHash
		result.Compiled = new(view.NewProcedure(m, d))
	}
	l.add(result, diags)
}

func (l *Lint) add(f LintFile, diags source.Diagnostics) {
	f.Diagnostics = []Diagnostic{}
	for _, x := range diags {
		f.Diagnostics = append(f.Diagnostics, Diagnostic{x.File, x.Line, x.Col, x.Path, x.Code, x.Warning, x.Text(), x.Cause})
	}

	l.Files = append(l.Files, f)
	l.Errors += diags.ErrorCount()
	l.Warnings += len(diags) - diags.ErrorCount()
	l.OK = l.Errors == 0
}

// AddUnreadable adds a file that cannot be read.
func (l *Lint) AddUnreadable(file string, why i18n.Text) {
	l.Files = append(l.Files, LintFile{File: file, Diagnostics: []Diagnostic{}, Error: &why})
	l.Errors++
	l.OK = false
}
