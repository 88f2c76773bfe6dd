package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/procedures"
)

// Commands accept a procedure, a calendar or a framework as a file or by its shipped name.

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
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

// lookupInFiles looks procedures up in files, of which it skips the unreadable ones.
func lookupInFiles(names ...string) source.Lookup {
	return engine.LookupIn(func(yield func(engine.File) bool) {
		for _, name := range names {
			if b, err := os.ReadFile(name); err == nil && !yield(engine.File{Name: name, Text: b}) {
				return
			}
		}
	})
}

// parsedProcedure is the result of reading a procedure. The machine is nil if the definition has errors.
type parsedProcedure struct {
	text       []byte
	machine    *procedure.Machine
	definition *procedure.Definition
	faults     source.Faults
}

// readProcedureFile reads a procedure. The procedures that it refers to are looked up in its folder, then in given,
// then in the shipped catalogue.
func readProcedureFile(file string, given ...source.Lookup) (parsedProcedure, error) {
	b, err := cli.ReadFile(file)
	if err != nil {
		return parsedProcedure{}, err
	}
	r := parsedProcedure{text: b}
	r.machine, r.definition, r.faults = source.Procedure(file, b, firstOf(lookupInFolder(filepath.Dir(file)), firstOf(given...), procedures.Load))
	return r, nil
}

// readProcedure reads a file, or the shipped procedure of that name. The error lists all faults of the definition.
func readProcedure(arg string) (r parsedProcedure, err error) {
	switch b, notShipped := procedures.Load(arg); {
	case notShipped == nil && !isFile(arg):
		r.text = b
		r.machine, r.definition, r.faults = source.Procedure(arg+".yaml", b, procedures.Load)
	case isPath(arg):
		if r, err = readProcedureFile(arg); err != nil {
			return r, err
		}
	default:
		return r, notShipped
	}
	if r.machine == nil {
		return r, r.faults.Err()
	}
	return r, nil
}

// loadCalendar returns the shipped calendar of that name, or else reads the name as a file.
func loadCalendar(name string) (*calendar.Calendar, error) {
	c, err := procedures.Calendar(name)
	if _, isUnknown := errors.AsType[*procedures.UnknownError](err); !isUnknown {
		return c, err
	}
	b, readErr := cli.ReadFile(name)
	if errors.Is(readErr, fs.ErrNotExist) || name == "" {
		return nil, err
	}
	if readErr != nil {
		return nil, readErr
	}
	return source.Calendar(name, b)
}

// loadIndicators returns the shipped framework of that name, or else reads the name as a file.
func loadIndicators(name string) (*finding.Framework, error) {
	f, err := report.Framework(name)
	if !errors.Is(err, engine.ErrNotFound) {
		return f, err
	}
	b, err := cli.ReadFile(name)
	if err != nil {
		return nil, err
	}
	return report.ReadFramework(name, b)
}

// firstOf returns a lookup that tries each lookup in turn.
func firstOf(lookups ...source.Lookup) source.Lookup {
	return func(name string) ([]byte, error) {
		for _, lookup := range lookups {
			if b, err := lookup(name); b != nil {
				return b, err
			}
		}
		return nil, os.ErrNotExist
	}
}
