package districts

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// fileBase returns the base of a district's file: the last change in its register, and a digest of its title.
func fileBase(s *register.State, title i18n.Text) string {
	return record.NewBase(s.Changed, s.ChangedHash).String() + "." + titleDigest(title)
}

func titleDigest(title i18n.Text) string {
	sum := sha256.Sum256([]byte(title.String()))
	return fmt.Sprintf("%x", sum[:4])
}

// rebase brings a file that names its base up to date: the result is the district's current file with the changes
// that lead from the base to the given file. It also sets opts.Position, so that the load notices a concurrent
// change. A file without a base, with errors, or of a new district stays as it is.
//
// It returns ErrConflict if the register does not have the base, or if the file conflicts with a later change.
func (svc *Service) rebase(ctx context.Context, file *source.File, opts *LoadOptions) (warnings source.Faults, err error) {
	edited := source.District(file.Name, file.Text)
	if edited.Base == "" || edited.Faults().Err() != nil {
		return nil, nil
	}
	current, position, err := svc.CurrentFile(ctx, edited.District)
	if errors.Is(err, errs.ErrNotFound) {
		return nil, nil
	}
	if opts.Position = position; err != nil || current.Base == edited.Base {
		return nil, err
	}
	base, err := svc.fileAtBase(ctx, edited.File, current)
	if err != nil {
		return nil, err
	}
	merged, conflicts, err := mergeFiles(organisation.Merge, source.FormatDistrict(base), file.Text, source.FormatDistrict(current))
	if len(conflicts) > 0 {
		return nil, errStaleExport(i18n.T("since this file was exported, another change has also altered %v", i18n.Join(conflicts, ", ")))
	}
	if err != nil {
		return nil, err
	}
	merged.Revision = edited.Revision
	file.Text = source.FormatDistrict(merged)
	result := source.District(file.Name, file.Text)
	for _, fault := range result.Faults() {
		if !fault.Warning {
			return nil, errStaleExport(i18n.T("the file does not fit the changes that were made since its export: %v", fault.Text()))
		}
	}
	warning := i18n.T("the district has changed since this file was exported, so only its differences from that export apply")
	if kept := organisation.Differences(edited.File, result.File); len(kept) > 0 { // the author may have meant to undo them
		warning = i18n.T("%v; the later changes to %v stay", warning, i18n.Join(kept, ", "))
	}
	return source.Faults{edited.Warning("base", i18n.T("%v; %v", warning, staleExportHint))}, nil
}

var staleExportHint = i18n.T("make your edits in a new export, or delete the line «base» if this file is to replace everything")

func errStaleExport(why i18n.Text) error {
	return &errs.Error{Kind: errs.ErrConflict, Message: why, Hint: staleExportHint}
}

// mergeFiles applies merge and [organisation.Conflicts] to three texts. Parsing all three makes equal values look alike.
func mergeFiles(
	merge func(base, edited, current *organisation.File) (*organisation.File, error), base, edited, current []byte,
) (merged *organisation.File, conflicts []i18n.Text, err error) {
	b := source.District("", base).File
	e := source.District("", edited).File
	c := source.District("", current).File
	conflicts = organisation.Conflicts(b, e, c)
	if merged, err = merge(b, e, c); err != nil {
		return nil, conflicts, errs.Invalid(err)
	}
	return merged, conflicts, nil
}

// fileAtBase rebuilds the file from which edited was made.
//
// Former names are not kept, so nobody can tell whether the author has edited a name that was changed or erased in
// the meantime. Such a name counts as not edited.
func (svc *Service) fileAtBase(ctx context.Context, edited, current *organisation.File) (base *organisation.File, err error) {
	point, title, _ := strings.Cut(edited.Base, ".")
	at, ok := record.ParseBase(point)
	records, err := svc.Node.Registers.Records(ctx, edited.District, 0)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	if !ok || at.Seq < 1 || at.Seq > int64(len(records)) || record.NewBase(at.Seq, records[at.Seq-1].Hash) != at {
		return nil, errStaleExport(i18n.T("the file was exported from another database, or from changes that a restore has lost"))
	}
	then, err := svc.Node.Registers.Empty(edited.District).With(records[:at.Seq])
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	now := svc.Node.Registers.Cached(edited.District)
	names, err := svc.DisplayNames(ctx, edited.District)
	if err != nil {
		return nil, err
	}
	people := map[string]organisation.Person{}
	inFile := edited.People()
	for _, id := range slices.Sorted(maps.Keys(then.Names())) {
		person, isListed := inFile[id]
		switch commitment := then.Names()[id]; {
		case commitment == "":
		case commitment == now.Names()[id] || !isListed:
			people[id] = names.Officers[id]
		default:
			people[id] = person
		}
	}
	kept, err := overridesOf(then)
	if err != nil {
		return nil, err
	}
	base, err = svc.fileOf(ctx, then, people, kept)
	switch title {
	case titleDigest(current.Title):
		base.Title = current.Title
	case titleDigest(edited.Title):
		base.Title = edited.Title
	default: // both have changed it
		base.Title = i18n.Verbatim(title)
	}
	return base, err
}
