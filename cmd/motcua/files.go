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
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/procedures"
)

// Commands accept a procedure, a calendar or a framework as a file or by its shipped name.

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

// isPath reports whether an argument refers to a file and not to a name.
func isPath(arg string) bool { return isFile(arg) || strings.ContainsAny(arg, `./\`) }

// yamlFiles returns the YAML files of a folder, sorted, or none if the folder cannot be read.
func yamlFiles(folder string) (files []string) {
	entries, _ := os.ReadDir(folder)
	for _, e := range entries {
		if ext := filepath.Ext(e.Name()); ext == ".yaml" || ext == ".yml" {
			files = append(files, filepath.Join(folder, e.Name()))
		}
	}
	return files
}

// lookupInFolder looks a procedure up in a folder: in NAME.yaml, or else in any file that declares that name.
func lookupInFolder(folder string) source.Lookup {
	others := lookupInFiles(yamlFiles(folder)...)
	return func(name string) ([]byte, error) {
		if !strings.Contains(name, "@") {
			if b, err := os.ReadFile(filepath.Join(folder, name+".yaml")); err == nil {
				return b, nil
			}
		}
		return others(name)
	}
}

// lookupInFiles looks procedures up in files, by NAME or NAME@VERSION, and skips the unreadable files. NAME alone finds
// the first file that declares it. The files are read once, on first use, because a folder may hold those of a whole
// province. Asking for a NAME@VERSION that two files declare gives a [source.DuplicateError].
func lookupInFiles(names ...string) source.Lookup {
	found := map[string]source.File{} // by NAME and NAME@VERSION
	duplicates := map[string]error{}  // by NAME@VERSION

	readFiles := sync.OnceFunc(func() {
		for _, name := range names {
			text, err := os.ReadFile(name)
			if err != nil {
				continue
			}
			file := source.File{Name: name, Text: text}
			if source.KindOf(file.Text) != source.KindProcedure {
				continue
			}

			// A faulty file counts under whatever name could be read. Its faults are reported when it is compiled.
			definition := source.Read(file.Text).Definition
			versioned := definition.Name + "@" + strconv.Itoa(definition.Version)
			if other, exists := found[versioned]; exists {
				duplicates[versioned] = &source.DuplicateError{
					Procedure: definition.Name,
					Version:   definition.Version,
					Files:     [2]string{other.Name, file.Name},
				}
			}

			// The first file keeps the bare name, so the caller chooses among versions by the order of the files.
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

// procedureFile returns a procedure for the engine, which looks up the procedures that it refers to in its folder.
func procedureFile(path string, text []byte) source.File {
	return source.File{Name: path, Text: text, Beside: lookupInFolder(filepath.Dir(path))}
}

// parsedProcedure is the result of reading a procedure. The machine is nil if the definition has errors.
type parsedProcedure struct {
	text        []byte
	machine     *procedure.Machine
	definition  *procedure.Definition
	diagnostics source.Diagnostics
}

// readProcedureFile reads a procedure. The procedures that it refers to are looked up in its folder, then in given,
// then in the shipped catalogue.
func readProcedureFile(file string, given ...source.Lookup) (parsedProcedure, error) {
	text, err := cli.ReadFile(file)
	if err != nil {
		return parsedProcedure{}, err
	}

	lookup := firstOf(lookupInFolder(filepath.Dir(file)), firstOf(given...), procedures.Load)
	parsed := parsedProcedure{text: text}
	parsed.machine, parsed.definition, parsed.diagnostics = source.Lint(file, text, lookup)
	return parsed, nil
}

// readProcedure reads a file, or the shipped procedure of that name. The error lists all faults of the definition.
func readProcedure(arg string) (parsed parsedProcedure, err error) {
	shipped, errNotShipped := procedures.Load(arg)
	switch {
	case errNotShipped == nil && !isFile(arg):
		parsed.text = shipped
		parsed.machine, parsed.definition, parsed.diagnostics = source.Procedure(arg+".yaml", shipped, procedures.Load)
	case isPath(arg):
		if parsed, err = readProcedureFile(arg); err != nil {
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

// loadCalendar returns the shipped calendar of that name, or else reads the name as a file.
func loadCalendar(name string) (*calendar.Calendar, error) {
	shipped, shippedErr := procedures.Calendar(name)
	if _, isUnknown := errors.AsType[*procedures.UnknownError](shippedErr); !isUnknown {
		return shipped, shippedErr
	}

	text, err := cli.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) || name == "" {
		return nil, shippedErr // there is no such file either, so report an unknown name
	}
	if err != nil {
		return nil, err
	}
	return source.Calendar(name, text)
}

// loadIndicators returns the shipped framework of that name, or else reads the name as a file.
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

// firstOf returns a lookup that tries each lookup in turn, until one has a text. It ignores the errors of the others.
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
