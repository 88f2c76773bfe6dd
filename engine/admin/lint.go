package admin

import (
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Lint is the result of checking files, such as procedure definitions, for errors and warnings.
type Lint struct {
	OK       bool       `json:"ok"`       // true if no file has an error; warnings are allowed
	Errors   int        `json:"errors"`   // the number of errors in all files
	Warnings int        `json:"warnings"` // the number of warnings in all files
	Files    []LintFile `json:"files"`    // the result for each file
}

// LintFile lists the errors and warnings that were found in one file.
type LintFile struct {
	File string `json:"file"` // the name of the file
	OK   bool   `json:"ok"`   // true if the file has no errors; warnings are allowed
	// Procedure is the name of the procedure that the file defines, if it could be read.
	Procedure string `json:"procedure,omitempty"`
	Version   int    `json:"version,omitempty"` // the version of that procedure, if that could be read
	// RulesHash is the SHA-256 of the procedure's rules, in hexadecimal. It is omitted if the file has errors.
	RulesHash   string       `json:"rules_hash,omitempty"`
	Diagnostics []Diagnostic `json:"diagnostics"`     // the errors and warnings, ordered by position in the file
	Error       *i18n.Text   `json:"error,omitempty"` // why the file cannot be read; omitted if it can

	// Compiled is the compiled procedure, or nil if the file has errors.
	Compiled *view.Procedure `json:"-"`
}

// Diagnostic is an error or warning, with its position in the file.
type Diagnostic struct {
	File    string    `json:"file"`    // the name of the file
	Line    int       `json:"line"`    // the line number, starting at 1
	Col     int       `json:"col"`     // the column in characters, starting at 1
	Path    string    `json:"path"`    // the YAML keys that lead to the problem, joined by dots; may be empty
	Code    string    `json:"code"`    // the code of the broken rule, such as C28
	Warning bool      `json:"warning"` // whether it is only a warning, which does not prevent publishing
	Text    i18n.Text `json:"text"`    // describes the problem and how to fix it

	Cause string `json:"-"` // distinguishes the messages that share a code; often empty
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

// NewLint groups the diagnostics of a [source.Error] by file, so that they can be reported in the same form as the
// result of [Client.Lint]. The files may be of any kind, not only procedures.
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

// Add records the result of checking one procedure file. The compiled procedure, m, is nil if the file has errors. If
// an earlier file defines the same procedure and version, Add records an additional error for the duplicate.
func (l *Lint) Add(file string, m *procedure.Machine, d *procedure.Definition, diags source.Diagnostics) {
	first := slices.IndexFunc(l.Files, func(other LintFile) bool {
		return other.File != file && d.Name != "" && other.Procedure == d.Name && other.Version == d.Version
	})
	if first >= 0 {
		duplicate := source.DuplicateError{Procedure: d.Name, Version: d.Version, Files: [2]string{l.Files[first].File, file}}
		diags = append(diags, source.Diagnostic{
			File: file, Line: 1, Col: 1, Diagnostic: procedure.Diagnostic{Code: "C40", Path: "version"},
			Message: duplicate.Text(),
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
		f.Diagnostics = append(f.Diagnostics, Diagnostic{
			x.File, x.Line, x.Col, x.Path, x.Code, x.Warning, x.Text(), x.Cause,
		})
	}

	l.Files = append(l.Files, f)
	l.Errors += diags.ErrorCount()
	l.Warnings += len(diags) - diags.ErrorCount()
	l.OK = l.Errors == 0
}

// AddUnreadable records a file that could not be read, with the reason. It counts as one error.
func (l *Lint) AddUnreadable(file string, why i18n.Text) {
	l.Files = append(l.Files, LintFile{File: file, Diagnostics: []Diagnostic{}, Error: &why})
	l.Errors++
	l.OK = false
}
