package districtconfig

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// ParsedFile is a district file together with its parsed content. Parsing is a large part of the cost of loading a
// file, so the steps that only read the file share one result. Create a ParsedFile with [ParseFile].
type ParsedFile struct {
	source.File
	// Parsed holds what could be read from Text, and is never nil. It must not be modified.
	Parsed *organisation.File
}

// ParseFile parses a district file. It does not fail if the file is invalid; [Service.Load] reports the errors later.
func ParseFile(file source.File) ParsedFile {
	return ParsedFile{File: file, Parsed: source.District(file.Name, file.Text).File}
}

// buildsOn returns the ids of the districts that must be loaded before this file: its province, and the districts that
// it takes over in a merger. The first element is "" if the file names no province.
func (f ParsedFile) buildsOn() []string {
	return append([]string{f.Parsed.Province}, f.Parsed.Continues...)
}

// InLoadOrder calls the load function for each district file in dependency order. A province comes before its members,
// and merging districts come before their successor. Each call also receives the ids of all the districts that are
// being loaded.
//
// If a file is rejected as invalid or denied, the files that depend on it are skipped, but the others are still loaded.
// With several files, the returned error wraps a *source.Error that lists all rejections. Any other error stops the
// loading at once.
//
// If all rejections are for unknown names (diagnostic C03), the remaining files are retried until a round makes no
// progress. An unknown name may be a role of a procedure that another file has published in the meantime.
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

// refusedFiles collects the errors of the district files that were rejected in one pass of [InLoadOrder]. The kind
// field is the kind of the first error: ErrInvalid or ErrDenied.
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

// loadRound calls the load function once for each district file, in order, but skips files that depend on a rejected or
// skipped file. It returns the rejected and skipped files, and the reasons for the rejections. Any error other than
// ErrInvalid or ErrDenied stops the loop and is returned.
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

// sortFiles returns district files in the order in which they must be loaded, and the ids of their districts. It
// returns ErrInvalid if two files describe the same district.
//
// A district comes after its province and after the districts that it takes over. Where possible, it also comes after
// the districts whose units it refers to, so that those references can be validated. Otherwise files are ordered by
// district id.
func sortFiles(files []ParsedFile) (sorted []ParsedFile, ids []string, err error) {
	byID := map[string]ParsedFile{}
	for _, file := range files {
		id := file.Parsed.District
		if id == "" { // loading the file will report the error
			sorted = append(sorted, file)
			continue
		}
		if other, isTwice := byID[id]; isTwice {
			return nil, nil, errs.New(errs.ErrInvalid, "%s and %s both describe the district “%s”; load only one of these files",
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

// neededFirst sorts ids topologically: each id comes after the ids that the needs function returns for it. Dependencies
// that are not in ids are ignored. In a cycle, the id that is visited first comes last.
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

// boundDistricts returns the ids of the districts that a district file refers to when it assigns a role to a unit
// written as "district:unit". The result may contain duplicates.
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
