package engine

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io/fs"
	"iter"
	"log/slog"
	"path"
	"slices"
	"strconv"
	"sync"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/indicator/shipped"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// File is a procedure file or a district file, with a way to find the files that it refers to.
type File = source.File

// LookupIn returns a function for Config.Procedures that finds the procedures among files. NAME is the first file that
// declares it. The files are read once, on first use, because a folder may hold those of a
// whole province.
func LookupIn(files iter.Seq[File]) source.Lookup {
	found, duplicates := map[string]File{}, map[string]error{} // by NAME and NAME@VERSION
	read := sync.OnceFunc(func() {
		for f := range files {
			if source.KindOf(f.Text) != source.KindProcedure {
				continue
			}
			d := source.Read(f.Text).Definition
			version := d.Name + "@" + strconv.Itoa(d.Version)
			if other, exists := found[version]; exists {
				duplicates[version] = &source.DuplicateError{Procedure: d.Name, Version: d.Version, Files: [2]string{other.Name, f.Name}}
			}
			found[version] = f
			if _, exists := found[d.Name]; !exists {
				found[d.Name] = f
			}
		}
	})
	return func(name string) ([]byte, error) {
		if read(); found[name].Text == nil {
			return nil, fs.ErrNotExist
		}
		return found[name].Text, duplicates[name]
	}
}

// ownFiles are the files of Config.Files and Config.Definitions, by kind.
type ownFiles struct {
	procedures, districts []File
	calendars             map[string]File
	framework             *finding.Framework
	declared              map[string]string // the names of files, by the kind and name that they declare
	// log gets their warnings. It is never silent, so that a program without Config.Log learns why an edit has no effect.
	log *slog.Logger
}

// readOwnFiles reads the files of a configuration. Errors in procedures and districts are reported later, when they
// are loaded.
func readOwnFiles(config *Config) (*ownFiles, error) {
	own := &ownFiles{
		calendars: map[string]File{}, declared: map[string]string{}, log: cmp.Or(config.Log, slog.Default()),
	}
	for i, d := range config.Definitions {
		name := "Definitions[" + strconv.Itoa(i) + "]"
		if d != nil { // validate reports it
			own.procedures = append(own.procedures, File{Name: name, Text: source.Format(d)})
		}
	}
	if config.Files == nil {
		return own, nil
	}
	found := 0
	err := fs.WalkDir(config.Files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch ext := path.Ext(name); {
		case err != nil:
			return err
		case entry.IsDir() && name != "." && entry.Name()[0] == '.':
			return fs.SkipDir
		case entry.IsDir() || ext != ".yaml" && ext != ".yml":
			return nil
		}
		found++
		text, err := fs.ReadFile(config.Files, name)
		if err != nil {
			return err
		}
		return own.add(File{Name: name, Text: text})
	})
	if err != nil {
		return nil, errs.Invalid(err)
	}
	if found == 0 {
		return nil, errs.New(ErrInvalid, "Config.Files has no .yaml file")
	}
	return own, nil
}

func (own *ownFiles) add(f File) error {
	switch source.KindOf(f.Text) {
	case source.KindProcedure:
		own.procedures = append(own.procedures, f)
	case source.KindDistrict:
		own.districts = append(own.districts, f)
	case source.KindCalendar:
		cal, err := source.Calendar(f.Name, f.Text)
		if err != nil {
			return err
		}
		own.calendars[cal.Data().Name] = f
		return own.declare(source.KindCalendar, cal.Data().Name, f)
	case source.KindFramework:
		framework, err := shipped.Read(f.Name, f.Text)
		if err != nil {
			return err
		}
		own.framework = framework
		return own.declare(source.KindFramework, "framework", f) // all districts have the same
	}
	return nil
}

// declare returns an error if another file of that kind has declared the same name.
func (own *ownFiles) declare(kind source.Kind, name string, f File) error {
	key := string(kind) + " " + name
	if first, exists := own.declared[key]; exists {
		return i18n.NewError("«%s» is declared in both %s and %s; keep one", name, first, f.Name)
	}
	own.declared[key] = f.Name
	return nil
}

// offer makes a configuration find the calendars and the framework among the files before any other.
func (own *ownFiles) offer(config *Config) {
	calendars := config.Calendars
	if len(own.calendars) > 0 {
		config.Calendars = func(name string) (*calendar.Calendar, error) {
			if f, ok := own.calendars[name]; ok {
				return source.Calendar(f.Name, f.Text)
			}
			if calendars == nil {
				return nil, i18n.NewError("there is no calendar «%s» among the files", name)
			}
			return calendars(name)
		}
	}
	if own.framework != nil {
		config.Indicators = func() (*finding.Framework, error) { return own.framework, nil }
	}
}

// loadOwnFiles publishes the procedures among the files, and loads the districts that need it.
func (e *Engine) loadOwnFiles(ctx context.Context, own *ownFiles) (err error) {
	var published []catalogue.Published
	if len(own.procedures) > 0 {
		if published, err = e.core.Districts.Publish(ctx, own.procedures); err != nil {
			return err
		}
	}
	var first, merged []ownDistrict // a district is loaded after those that it continues
	var ids []string
	for _, f := range own.districts {
		d := ownDistrict{f, source.District(f.Name, f.Text), published}
		if err := d.parsed.Faults().Err(); err != nil {
			return errs.Invalid(err)
		}
		if err := own.declare(source.KindDistrict, d.parsed.District, f); err != nil {
			return errs.Invalid(err)
		}
		if ids = append(ids, d.parsed.District); len(d.parsed.Continues) == 0 {
			first = append(first, d)
		} else {
			merged = append(merged, d)
		}
	}
	for _, d := range slices.Concat(first, merged) {
		d.Beside = func(name string) ([]byte, error) { return own.calendars[name].Text, nil }
		if err := districts.RetryConflicts(func() error { return e.loadOwnDistrict(ctx, d, ids, own.log) }); err != nil {
			return err
		}
		if err := districts.RetryConflicts(func() error { return e.followOwnVersions(ctx, d, own.log) }); err != nil {
			return err
		}
	}
	return nil
}

// ownDistrict is a district file of Config.Files.
type ownDistrict struct {
	File
	parsed     source.DistrictFile
	procedures []catalogue.Published // of Config.Files and Config.Definitions
}

// newerVersions compares the procedures of Config.Files with those that a district runs. follow has the versions that
// the district should now run, because its file names none. unused has any other that is newer.
func (e *Engine) newerVersions(ctx context.Context, d ownDistrict, current *organisation.File) (follow map[string]int, unused []catalogue.Published, err error) {
	state, err := e.core.Districts.Register(ctx, d.parsed.District)
	if err != nil {
		return nil, nil, err
	}
	now, err := e.core.Node.Clock.Trusted(ctx)
	org, follow := state.Timeline.Latest(), map[string]int{}
	if err != nil || org.ContinuedBy() != "" || state.HasLeft() || max(d.parsed.Revision, 1) < state.Revision {
		return nil, nil, errmap.Wrap(err)
	}
	for _, p := range d.procedures {
		isUnnamed := slices.ContainsFunc(d.parsed.Procedures, func(x organisation.Procedure) bool { return x.Name == p.Name && x.Version == 0 })
		isAdopted := slices.ContainsFunc(current.Procedures, func(x organisation.Procedure) bool { return x.Name == p.Name && x.Version == 0 })
		switch running := org.Version(p.Name); {
		case running == 0 || p.Version <= running:
		case isUnnamed && !isAdopted && p.Legal.From <= state.LatestCalendar().DateOf(now):
			follow[p.Name] = max(follow[p.Name], p.Version)
		default:
			unused = append(unused, p)
		}
	}
	return follow, unused, nil
}

// setVersions puts versions into a district file.
func setVersions(f *organisation.File, versions map[string]int) {
	for i, p := range f.Procedures {
		f.Procedures[i].Version = cmp.Or(versions[p.Name], p.Version)
	}
}

// followOwnVersions has a district run the newer versions that it should follow, and changes nothing else. It warns of
// those that stay unused.
func (e *Engine) followOwnVersions(ctx context.Context, d ownDistrict, log *slog.Logger) error {
	current, position, err := e.core.Districts.CurrentFile(ctx, d.parsed.District)
	if err != nil {
		return err
	}
	follow, unused, err := e.newerVersions(ctx, d, current)
	for _, p := range unused {
		log.WarnContext(ctx, "new cases do not get this version: the district's file names another, another was adopted, or it has not taken effect",
			"district", d.parsed.District, "procedure", p.Name, "version", p.Version)
	}
	if err != nil || len(follow) == 0 {
		return err
	}
	if err := e.core.Districts.CheckClock(ctx); err != nil {
		return err
	}
	setVersions(current, follow)
	_, err = e.core.Districts.Load(ctx, File{Name: source.Generated, Text: source.FormatDistrict(current)}, districts.LoadOptions{
		By: register.CommandLine, Position: position, IgnoresBase: true, KeepsRules: true,
		Amend: func(f *source.DistrictFile) { f.AllowsVacancies = true },
	})
	return err
}

// loadOwnDistrict loads a district file if the store lacks the district or has a lower revision, or if
// an earlier attempt was interrupted.
func (e *Engine) loadOwnDistrict(ctx context.Context, d ownDistrict, alongside []string, log *slog.Logger) error {
	district := d.parsed.District
	revision := max(d.parsed.Revision, 1)
	base, _ := d.Beside(d.parsed.Calendar)
	sum := sha256.Sum256(bytes.ReplaceAll(slices.Concat(d.Text, base), []byte("\r\n"), []byte("\n")))
	digest := hex.EncodeToString(sum[:])
	name := strconv.Itoa(revision)
	state, err := e.core.Node.Registers.Refresh(ctx, district)
	isNew := errors.Is(err, directory.ErrNoDistrict)
	if err != nil && !isNew {
		return errmap.Wrap(err)
	}
	stored, err := kv.Revision.Bytes(ctx, e.core.Store, district, name)
	if err != nil {
		return errmap.Wrap(err)
	}
	switch {
	case isNew || revision > max(state.Revision, 1):
	case revision < state.Revision || string(stored) == digest:
		return nil
	case string(stored) != digest+"?" || revision != state.Revision:
		log.WarnContext(ctx, "the district was not loaded from this file and calendar, and stays as it is; to load them, write «revision: "+
			strconv.Itoa(revision+1)+"»", "file", d.Name)
		return nil
	}
	putRevision := func(value string) error {
		return errmap.Wrap(kv.Revision.PutBytes(ctx, e.core.Store, district, name, []byte(value)))
	}
	options, err := e.ownOptions(ctx, d, isNew)
	if options.Alongside = alongside; err == nil {
		err = putRevision(digest + "?")
	}
	if err != nil {
		return err
	}
	if err := e.core.Districts.CheckClock(ctx); err != nil {
		return err
	}
	result, err := e.core.Districts.Load(ctx, d.File, options)
	if err != nil {
		return err
	}
	if len(d.parsed.People()) == 0 { // SetStaff will return the others
		result.Warnings = source.CalendarWarnings(d.parsed.Calendar+".yaml", base)
	}
	for _, warning := range result.Warnings {
		log.WarnContext(ctx, warning.In(i18n.EN))
	}
	return putRevision(digest)
}

// ownOptions returns how a district file of Config.Files is loaded. A file that lists no officer leaves the staff to
// SetStaff of package admin.
func (e *Engine) ownOptions(ctx context.Context, d ownDistrict, isNew bool) (o districts.LoadOptions, err error) {
	hasStaff := len(d.parsed.People()) > 0
	current := new(organisation.File)
	var follow map[string]int
	if !isNew {
		if current, o.Position, err = e.core.Districts.CurrentFile(ctx, d.parsed.District); err != nil {
			return o, err
		}
		follow, _, err = e.newerVersions(ctx, d, current)
	}
	o.By, o.IgnoresBase = register.CommandLine, true // its revision orders such a file, which may come from another database
	o.Amend = func(f *source.DistrictFile) {
		setVersions(f.File, follow)
		if f.Revision = max(f.Revision, 1); !hasStaff {
			f.AllowsVacancies = true
			keepStaff(f.File, current)
		}
	}
	return o, err
}

// keepStaff adds to a file without officers what SetStaff may have put into the current one: officers,
// heads and leave, and the units and bindings that the file does not mention.
func keepStaff(f, current *organisation.File) {
	isSucceeded := func(id string) bool {
		return slices.ContainsFunc(f.Units, func(u organisation.Unit) bool { return slices.Contains(u.Succeeds, id) })
	}
	for _, u := range current.Units {
		if own := f.Unit(u.ID); own != nil {
			own.Officers, own.Head = u.Officers, u.Head
		} else if !isSucceeded(u.ID) {
			f.Units = append(f.Units, u)
		}
	}
	for _, b := range current.Roles {
		if !slices.ContainsFunc(f.Roles, func(own organisation.Binding) bool { return own.Role == b.Role }) {
			f.Roles = append(f.Roles, b)
		}
	}
	f.Leave = current.Leave
}
