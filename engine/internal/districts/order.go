package districts

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// ParsedFile is a district file together with its parsed content. Parsing is a large part of the cost of a load, so the
// steps that only read the file share one result. Create a ParsedFile with [ParseFile].
type ParsedFile struct {
	source.File
	// Parsed holds what could be read from Text, and is never nil. It must not be modified.
	Parsed *organisation.File
}

// ParseFile parses a district file. It accepts an invalid file, whose faults [Service.Load] reports.
func ParseFile(file source.File) ParsedFile {
	return ParsedFile{File: file, Parsed: source.District(file.Name, file.Text).File}
}

// buildsOn returns the districts whose registers the file needs: its province, and those that it continues.
func (f ParsedFile) buildsOn() []string {
	return append([]string{f.Parsed.Province}, f.Parsed.Continues...)
}

// InLoadOrder calls load for each district file, after those that it builds on. alongside has the ids of all their
// districts. A file that only has unknown names is tried again after the others, because it may use the roles of a
// procedure that one of them publishes.
//
// A file that is invalid or denied stops only those that build on it. If there are several files, the error carries all
// refusals as the faults of a *source.Error.
func InLoadOrder(files []ParsedFile, load func(file ParsedFile, alongside []string) error) error {
	waiting, ids, err := sortFiles(files)
	if err != nil {
		return err
	}
	if len(files) == 1 {
		return load(files[0], ids)
	}

	for {
		left, refusals, err := loadRound(waiting, func(file ParsedFile) error { return load(file, ids) })
		if err != nil || left == nil {
			return err
		}

		isFinal := func(f source.Diagnostic) bool { return !f.Warning && f.Code != "C03" }
		if len(left) == len(waiting) || slices.ContainsFunc(refusals.diagnostics, isFinal) {
			all := refusals.diagnostics.Err()
			return &errs.Error{Kind: refusals.kind, Message: i18n.ErrorText(all), Err: all}
		}
		waiting = left
	}
}

// refusedFiles says why some files were refused. kind is that of the first error.
type refusedFiles struct {
	kind        error
	diagnostics source.Diagnostics
}

func (r *refusedFiles) add(file string, kind, err error) {
	r.kind = cmp.Or(r.kind, kind)
	if faulty, hasDiagnostics := errors.AsType[*source.Error](err); hasDiagnostics {
		r.diagnostics = append(r.diagnostics, faulty.Diagnostics...)
	} else {
		r.diagnostics = append(r.diagnostics, source.Diagnostic{File: file, Message: i18n.ErrorText(err)})
	}
}

// loadRound tries each file once, and returns those that were refused or had to wait for one that was.
func loadRound(files []ParsedFile, load func(ParsedFile) error) (left []ParsedFile, _ refusedFiles, _ error) {
	var refusals refusedFiles
	isLeft := func(id string) bool {
		return id != "" && slices.ContainsFunc(left, func(file ParsedFile) bool { return file.Parsed.District == id })
	}

	for _, file := range files {
		if slices.ContainsFunc(file.buildsOn(), isLeft) {
			left = append(left, file)
			continue
		}

		switch err := load(file); {
		case err == nil:
			continue
		case errors.Is(err, errs.ErrInvalid):
			refusals.add(file.Name, errs.ErrInvalid, err)
		case errors.Is(err, errs.ErrDenied):
			refusals.add(file.Name, errs.ErrDenied, err)
		default:
			return nil, refusedFiles{}, err
		}
		left = append(left, file)
	}
	return left, refusals, nil
}

// sortFiles returns files in the order in which they are loaded, and the ids of their districts. A district follows
// those that it builds on. Where that allows, it also follows those whose units it binds, so that its bindings are
// checked. The ids decide the rest.
func sortFiles(files []ParsedFile) (sorted []ParsedFile, ids []string, err error) {
	byID := map[string]ParsedFile{}
	for _, file := range files {
		id := file.Parsed.District
		if id == "" { // loading it says what is wrong
			sorted = append(sorted, file)
			continue
		}
		if other, isTwice := byID[id]; isTwice {
			return nil, nil, errs.New(errs.ErrInvalid, "%s and %s both describe the district «%s»; name only one of them",
				other.Name, file.Name, id)
		}
		byID[id] = file
	}

	ids = slices.Sorted(maps.Keys(byID))
	ids = neededFirst(ids, func(id string) []string { return boundDistricts(byID[id].Parsed) })
	ids = neededFirst(ids, func(id string) []string { return byID[id].buildsOn() })
	for _, id := range ids {
		sorted = append(sorted, byID[id])
	}
	return sorted, ids, nil
}

// neededFirst reorders ids so that each follows those among them that it needs. Of ids that need each other, the one
// that is reached first comes last.
func neededFirst(ids []string, needs func(id string) []string) (ordered []string) {
	isWaiting := map[string]bool{}
	for _, id := range ids {
		isWaiting[id] = true
	}

	var place func(ids []string)
	place = func(ids []string) {
		for _, id := range ids {
			if isWaiting[id] {
				isWaiting[id] = false
				place(needs(id))
				ordered = append(ordered, id)
			}
		}
	}
	place(ids)
	return ordered
}

// boundDistricts returns the districts that a file names in its bindings. It may have duplicates.
func boundDistricts(file *organisation.File) (districts []string) {
	bindings := slices.Clone(file.Roles)
	for _, listed := range file.Procedures {
		bindings = append(bindings, listed.Roles...)
	}

	for _, binding := range bindings {
		for _, unit := range binding.Units {
			if district, _, isForeign := strings.Cut(unit, ":"); isForeign {
				districts = append(districts, district)
			}
		}
	}
	return districts
}
