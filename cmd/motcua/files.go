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
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/procedures"
)

// Verbs accept a procedure, a calendar or a framework as a file or by its shipped name.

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
func lookupInFolder(folder string) engine.Lookup {
	others := lookupInFiles(func() []string { return yamlFiles(folder) })
	return func(name string) ([]byte, error) {
		if !strings.Contains(name, "@") {
			if b, err := os.ReadFile(filepath.Join(folder, name+".yaml")); err == nil {
				return b, nil
			}
		}
		return others(name)
	}
}

// lookupInFiles looks NAME or NAME@VERSION up in files. It reads them only once, on first use, because a folder may
// hold the files of a whole province.
func lookupInFiles(files func() []string) engine.Lookup {
	texts, duplicates := map[string][]byte{}, map[string]error{}
	read := sync.OnceFunc(func() {
		first := map[string]string{} // file, by NAME@VERSION
		for _, file := range files() {
			b, err := os.ReadFile(file)
			if err != nil || source.KindOf(b) != source.KindProcedure {
				continue
			}
			d := source.Read(b).Definition
			version := d.Name + "@" + strconv.Itoa(d.Version)
			if other, exists := first[version]; exists {
				duplicates[version] = &engine.DuplicateError{Procedure: d.Name, Version: d.Version, Files: [2]string{other, file}}
			}
			first[version], texts[version] = file, b
			if texts[d.Name] == nil {
				texts[d.Name] = b
			}
		}
	})
	return func(name string) ([]byte, error) {
		if read(); texts[name] == nil {
			return nil, os.ErrNotExist
		}
		return texts[name], duplicates[name]
	}
}

// parsedProcedure is the result of reading a procedure. The machine is nil if the definition has errors.
type parsedProcedure struct {
	machine    *procedure.Machine
	definition *procedure.Definition
	faults     source.Faults
}

// readProcedureFile reads a procedure. The procedures that it refers to are looked up in its folder, then in given,
// then in the shipped catalogue.
func readProcedureFile(file string, given ...engine.Lookup) (parsedProcedure, error) {
	b, err := cli.ReadFile(file)
	if err != nil {
		return parsedProcedure{}, err
	}
	var r parsedProcedure
	r.machine, r.definition, r.faults = source.Procedure(file, b, firstOf(lookupInFolder(filepath.Dir(file)), firstOf(given...), procedures.Load))
	return r, nil
}

// readProcedure reads a file, or the shipped procedure of that name. The error lists all faults of the definition.
func readProcedure(arg string) (r parsedProcedure, err error) {
	switch b, notShipped := procedures.Load(arg); {
	case notShipped == nil && !isFile(arg):
		r.machine, r.definition, r.faults = source.Procedure(arg+".yaml", b, procedures.Load)
	case isPath(arg):
		r, err = readProcedureFile(arg)
	default:
		err = notShipped
	}
	if err == nil && r.machine == nil {
		err = r.faults.Err()
	}
	return r, err
}

// catalogueFiles reads the procedure files of a folder.
func catalogueFiles(folder string) ([]engine.File, error) {
	if info, err := os.Stat(folder); err != nil || !info.IsDir() {
		return nil, cli.BadInput("không có thư mục %q", "there is no folder %q", folder)
	}
	var files []engine.File
	for _, path := range yamlFiles(folder) {
		b, err := cli.ReadFile(path)
		if err != nil {
			return nil, err
		}
		if source.KindOf(b) == source.KindProcedure {
			files = append(files, engine.File{Name: path, Text: b})
		}
	}
	if len(files) == 0 {
		return nil, cli.BadInput("không có thủ tục nào trong %q", "there is no procedure in %q", folder)
	}
	return files, nil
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
	f, err := procedures.Framework(name)
	if _, isUnknown := errors.AsType[*procedures.UnknownError](err); !isUnknown {
		return f, err
	}
	b, err := cli.ReadFile(name)
	if err != nil {
		return nil, err
	}
	return procedures.ReadFramework(name, b)
}

// firstOf returns a lookup that tries each lookup in turn.
func firstOf(lookups ...engine.Lookup) engine.Lookup {
	return func(name string) ([]byte, error) {
		for _, lookup := range lookups {
			if b, err := lookup(name); b != nil {
				return b, err
			}
		}
		return nil, os.ErrNotExist
	}
}
