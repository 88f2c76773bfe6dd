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

// Verbs take a procedure, a calendar or indicators as a file, or by the name that it ships under.

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// isPath reports whether an argument means a file, and not a name.
func isPath(arg string) bool { return isFile(arg) || strings.ContainsAny(arg, `./\`) }

// yamlFiles lists those of a folder, sorted; none if it cannot be read.
func yamlFiles(folder string) (files []string) {
	entries, _ := os.ReadDir(folder)
	for _, e := range entries {
		if ext := filepath.Ext(e.Name()); ext == ".yaml" || ext == ".yml" {
			files = append(files, filepath.Join(folder, e.Name()))
		}
	}
	return files
}

// lookupInFolder looks procedures up in a folder: NAME.yaml, else any definition there
// that says it is NAME.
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

// lookupInFiles looks NAME or NAME@VERSION up among files. They are read once, when it is first
// asked: a folder may have the files of a whole province.
func lookupInFiles(files func() []string) engine.Lookup {
	texts, twice := map[string][]byte{}, map[string]error{}
	read := sync.OnceFunc(func() {
		first := map[string]string{} // files, by what they declare
		for _, file := range files() {
			b, err := os.ReadFile(file)
			if err != nil || source.KindOf(b) != source.KindProcedure {
				continue
			}
			d := source.Read(b).Definition
			version := d.Name + "@" + strconv.Itoa(d.Version)
			if other, there := first[version]; there {
				twice[version] = &engine.DuplicateError{Procedure: d.Name, Version: d.Version, Files: [2]string{other, file}}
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
		return texts[name], twice[name]
	}
}

// parsedProcedure is a definition as read: the machine is nil when it has faults.
type parsedProcedure struct {
	machine    *procedure.Machine
	definition *procedure.Definition
	faults     source.Faults
}

// readProcedureFile reads a definition from a file. Another procedure that it
// names is looked up beside it, then with given, then in the shipped catalogue.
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

// catalogueFiles reads the procedures in a folder.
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

func loadCalendar(name string) (*calendar.Calendar, error) {
	c, err := procedures.Calendar(name)
	if _, isUnknown := errors.AsType[*procedures.UnknownError](err); !isUnknown {
		return c, err
	}
	b, readErr := os.ReadFile(name)
	if errors.Is(readErr, fs.ErrNotExist) || name == "" {
		return nil, err
	}
	if readErr != nil {
		return nil, cli.ReadError(name, readErr)
	}
	return source.Calendar(name, b)
}

// loadIndicators finds a framework by the name it ships under, else as a file.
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

// firstOf asks lookups in turn until one has an answer.
func firstOf(lookups ...engine.Lookup) engine.Lookup {
	return func(name string) ([]byte, error) {
		for _, look := range lookups {
			if b, err := look(name); b != nil {
				return b, err
			}
		}
		return nil, os.ErrNotExist
	}
}
