package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/procedures"
)

// This file loads procedures, calendars and indicator sets. A user can give each of them as a file, or by the name of a
// version that is built into the program.

func isFile(path string) bool {
	info, err := os.Stat(path)
	if err != nil {
		return false
	}
	return info.Mode().IsRegular()
}

func isFolder(path string) bool {
	info, err := os.Stat(path)
	if err != nil {
		return false
	}
	return info.IsDir()
}

func pathExists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// isPath reports whether a command-line argument should be treated as a path instead of a name. It returns true for an
// existing file, and for any argument that contains a dot, a slash or a backslash.
func isPath(arg string) bool { return isFile(arg) || strings.ContainsAny(arg, `./\`) }

func isYAML(path string) bool {
	ext := filepath.Ext(path)
	return ext == ".yaml" || ext == ".yml"
}

// yamlFiles returns the sorted paths of the YAML files directly inside a folder. It returns nil if the folder cannot be
// read.
func yamlFiles(folder string) (files []string) {
	entries, _ := os.ReadDir(folder)
	for _, e := range entries {
		if isYAML(e.Name()) {
			files = append(files, filepath.Join(folder, e.Name()))
		}
	}
	return files
}

// lookupInFolder returns a function that finds the YAML text of a procedure or a calendar in a folder.
//
// Given NAME, the function returns the file NAME.yaml if it exists. Given NAME@VERSION, or if there is no such file, it
// searches the folder's YAML files for one that declares the procedure.
func lookupInFolder(folder string) source.Lookup { return lookupInFolderWith(cli.ReadFile, folder) }

// A readFunc returns the text in a file, as [cli.ReadFile] does.
type readFunc func(path string) ([]byte, error)

// lookupInFolderWith is like lookupInFolder, but reads the files with read.
func lookupInFolderWith(read readFunc, folder string) source.Lookup {
	others := lookupInFiles(read, yamlFiles(folder)...)
	return func(name string) ([]byte, error) {
		if !strings.Contains(name, "@") {
			if b, _ := read(filepath.Join(folder, name+".yaml")); b != nil { // the parser reports a wrong encoding
				return b, nil
			}
		}
		return others(name)
	}
}

// lookupInFiles returns a function that finds a procedure's YAML text among the named files. The function takes NAME or
// NAME@VERSION. For NAME alone, it returns the first file that declares the procedure. If two files declare the
// requested NAME@VERSION, it returns a [source.DuplicateError].
//
// There may be very many files, so they are read only once, on first use. Unreadable files are skipped.
func lookupInFiles(read readFunc, names ...string) source.Lookup {
	found := map[string]source.File{} // keyed by both NAME and NAME@VERSION
	duplicates := map[string]error{}  // keyed by NAME@VERSION

	readFiles := sync.OnceFunc(func() {
		for _, name := range names {
			text, err := read(name)
			if err != nil {
				continue
			}
			file := source.File{Name: name, Text: text}
			if source.KindOf(file.Text) != source.KindProcedure {
				continue
			}

			// Index an invalid file under whatever name could be parsed. Its errors are reported when it is compiled.
			definition := source.Read(file.Text).Definition
			versioned := definition.Name + "@" + strconv.Itoa(definition.Version)
			if other, exists := found[versioned]; exists {
				duplicates[versioned] = &source.DuplicateError{
					Procedure: definition.Name,
					Version:   definition.Version,
					Files:     [2]string{other.Name, file.Name},
				}
			}

			// The bare name refers to the first file, so the order of the files decides between versions.
			found[versioned] = file
			if _, exists := found[definition.Name]; !exists {
				found[definition.Name] = file
			}
		}
	})

	return func(name string) ([]byte, error) {
		readFiles()
		if found[name].Text == nil {
			return nil, fs.ErrNotExist
		}
		return found[name].Text, duplicates[name]
	}
}

// readWithin returns a function that reads a file by its path, unless the path or a symbolic link leads out of folder.
func readWithin(folder string) readFunc {
	return func(path string) ([]byte, error) {
		name, err := filepath.Rel(folder, path)
		if err != nil {
			return nil, cli.ReadError(path, err)
		}
		file, err := os.OpenInRoot(folder, name)
		if err != nil {
			return nil, cli.ReadError(path, err)
		}
		defer file.Close()
		return cli.ReadText(path, file, cli.MaxText)
	}
}

// procedureFile wraps the text of a procedure file for the engine. If the procedure refers to other procedures, the
// engine will look for them in the file's folder.
func procedureFile(path string, text []byte) source.File {
	return source.File{Name: path, Text: text, Beside: lookupInFolder(filepath.Dir(path))}
}

// parsedProcedure is a procedure file that has been parsed and compiled. The machine field is nil if the file has
// errors; diagnostics then describes them.
type parsedProcedure struct {
	text        []byte
	machine     *procedure.Machine
	definition  *procedure.Definition
	diagnostics source.Diagnostics
}

// A compileFunc is [source.Procedure] or [source.Lint].
type compileFunc func(
	file string, text []byte, lookup func(name string) ([]byte, error),
) (*procedure.Machine, *procedure.Definition, source.Diagnostics)

// readProcedureFile reads and compiles a procedure file. It returns an error only if the file cannot be read; problems
// in the content are in the result's diagnostics.
//
// If the procedure refers to other procedures, they are looked up in the file's folder, then with the given lookups,
// and finally among the built-in procedures.
func readProcedureFile(file string, compile compileFunc, given ...source.Lookup) (parsedProcedure, error) {
	text, err := cli.ReadFile(file)
	if text == nil { // a wrong encoding becomes a diagnostic, like any other fault of the content
		return parsedProcedure{}, err
	}

	lookup := firstOf(lookupInFolder(filepath.Dir(file)), firstOf(given...), procedures.Load)
	parsed := parsedProcedure{text: text}
	parsed.machine, parsed.definition, parsed.diagnostics = compile(file, text, lookup)
	return parsed, nil
}

// readProcedure loads and compiles a procedure without using the database. The argument is a file or the name of a
// built-in procedure, and an existing file takes precedence. If the procedure is invalid, the error lists all its
// errors.
func readProcedure(arg string) (parsed parsedProcedure, err error) {
	shipped, errNotShipped := procedures.Load(arg)
	switch {
	case errNotShipped == nil && !isFile(arg):
		parsed.text = shipped
		parsed.machine, parsed.definition, parsed.diagnostics = source.Procedure(arg+".yaml", shipped, procedures.Load)
	case isPath(arg):
		if parsed, err = readProcedureFile(arg, source.Procedure); err != nil { // the version may be published
			return parsed, err
		}
	default:
		return parsed, errNotShipped
	}

	if parsed.machine == nil {
		return parsed, parsed.diagnostics.Err()
	}
	return parsed, nil
}

// loadCalendar returns the built-in working calendar with the given name. If there is none, it treats the name as the
// path of a calendar file.
func loadCalendar(name string) (*calendar.Calendar, error) {
	shipped, shippedErr := procedures.Calendar(name)
	if _, isUnknown := errors.AsType[*procedures.UnknownError](shippedErr); !isUnknown {
		return shipped, shippedErr
	}

	text, err := cli.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) || name == "" {
		return nil, shippedErr // no such file either, so report the name as unknown
	}
	if err != nil {
		return nil, err
	}
	return source.Calendar(name, text)
}

// loadIndicators returns the built-in indicator set with the given name. If there is none, it treats the name as the
// path of a file.
func loadIndicators(name string) (*finding.IndicatorSet, error) {
	shipped, err := report.IndicatorSet(name)
	if !errors.Is(err, errs.ErrNotFound) {
		return shipped, err
	}

	text, err := cli.ReadFile(name)
	if err != nil {
		return nil, err
	}
	return report.ReadIndicatorSet(name, text)
}

// firstOf combines several functions that look up a file by name. The combined function tries them in order, and
// returns the result of the first that finds a text, even if that result includes an error. If none finds a text, it
// returns os.ErrNotExist.
func firstOf(lookups ...source.Lookup) source.Lookup {
	return func(name string) ([]byte, error) {
		for _, lookup := range lookups {
			text, err := lookup(name)
			if text != nil {
				return text, err
			}
		}
		return nil, os.ErrNotExist
	}
}
