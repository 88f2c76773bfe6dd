package districts

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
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
func (svc *Service) rebase(ctx context.Context, file *source.File, opts *LoadOptions) (source.Faults, error) {
	edited := source.District(file.Name, file.Text)
	// The faults of a file are left to checkFile, which can point at the author's own lines only if the text is intact.
	if edited.Base == "" || edited.Faults().Err() != nil {
		return nil, nil
	}

	current, position, err := svc.CurrentFile(ctx, edited.District)
	if errors.Is(err, errs.ErrNotFound) { // the file creates the district here, so there are no later changes to keep
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	opts.Position = position
	if current.Base == edited.Base { // the district has not changed since the export
		return nil, nil
	}

	base, err := svc.fileAtBase(ctx, edited.File, current)
	if err != nil {
		return nil, err
	}

	baseText := source.FormatDistrict(base)
	currentText := source.FormatDistrict(current)
	editedText := pinnedText(file.Text, opts.Offered)
	merged, conflicts, err := mergeFiles(organisation.Merge, baseText, editedText, currentText)
	// A merge fails if both sides have given one new id to different people. That is a conflict too, and is reported
	// together with the others.
	if len(conflicts) > 0 {
		altered := i18n.Join(conflicts, ", ")
		return nil, errStaleExport(i18n.T("since this file was exported, another change has also altered %v", altered))
	}
	if err != nil {
		return nil, err
	}
	merged.Revision = edited.Revision // a merge has none, and the load must still be able to refuse an older revision
	merged.Base = current.Base        // a member that leaves its province needs no calendar if its file has a base
	file.Text = source.FormatDistrict(merged)

	// The edited file had no errors, so an error here comes from combining it with the later changes.
	result := source.District(file.Name, file.Text)
	for _, fault := range result.Faults() {
		if !fault.Warning {
			why := i18n.T("the file does not fit the changes that were made since its export: %v", fault.Text())
			return nil, errStaleExport(why)
		}
	}

	// Name the later changes that stay, because the author may have meant to undo them.
	warning := i18n.T("the district has changed since this file was exported, so only its differences from that export apply")
	if kept := organisation.Differences(edited.File, result.File); len(kept) > 0 {
		warning = i18n.T("%v; the later changes to %v stay", warning, i18n.Join(kept, ", "))
	}
	return source.Faults{edited.Warning("base", i18n.T("%v; %v", warning, staleExportHint))}, nil
}

var staleExportHint = i18n.T("make your edits in a new export, or delete the line «base» if this file is to replace everything")

func errStaleExport(why i18n.Text) error {
	return &errs.Error{Kind: errs.ErrConflict, Message: why, Hint: staleExportHint}
}

// mergeFiles applies merge and [organisation.Conflicts] to three texts. Parsing all three makes equal values look
// alike. It returns the conflicts even if merge fails.
func mergeFiles(
	merge func(base, edited, current *organisation.File) (*organisation.File, error),
	baseText, editedText, currentText []byte,
) (merged *organisation.File, conflicts []i18n.Text, err error) {
	base := source.District("", baseText).File
	edited := source.District("", editedText).File
	current := source.District("", currentText).File

	conflicts = organisation.Conflicts(base, edited, current)
	merged, err = merge(base, edited, current)
	if err != nil {
		return nil, conflicts, errs.Invalid(err)
	}
	return merged, conflicts, nil
}

// fileAtBase rebuilds the file from which edited was made.
func (svc *Service) fileAtBase(ctx context.Context, edited, current *organisation.File) (*organisation.File, error) {
	lastChange, baseTitleDigest, _ := strings.Cut(edited.Base, ".") // as fileBase has joined them
	then, err := svc.registerAtBase(ctx, edited.District, lastChange)
	if err != nil {
		return nil, err
	}

	people, err := svc.peopleAtBase(ctx, edited, then)
	if err != nil {
		return nil, err
	}
	kept, err := overridesOf(then)
	if err != nil {
		return nil, err
	}
	base, err := svc.fileOf(ctx, then, people, kept)
	if err != nil {
		return nil, err
	}

	// The base has only a digest of its title, so use whichever of the two known titles matches it.
	switch baseTitleDigest {
	case titleDigest(current.Title):
		base.Title = current.Title
	case titleDigest(edited.Title):
		base.Title = edited.Title
	default: // both have changed the title, so any third text will do
		base.Title = i18n.Verbatim(baseTitleDigest)
	}
	return base, nil
}

// registerAtBase returns a district's register as it was after the record that base names by position and hash. It
// returns ErrConflict if the register has no such record.
func (svc *Service) registerAtBase(ctx context.Context, district, base string) (*register.State, error) {
	records, err := svc.Node.Registers.Records(ctx, district, 0)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	at, isValid := record.ParseBase(base)
	isInRange := isValid && 1 <= at.Seq && at.Seq <= int64(len(records))
	if !isInRange || record.NewBase(at.Seq, records[at.Seq-1].Hash) != at {
		return nil, errStaleExport(i18n.T("the file was exported from another database, or from changes that a restore has lost"))
	}

	state, err := svc.Node.Registers.Empty(district).With(records[:at.Seq])
	return state, errmap.Wrap(err)
}

// peopleAtBase returns the names to assume for the export behind edited. then is the register at the time of the
// export.
//
// A name that was changed or erased in the meantime is taken from edited, if that lists the officer. It then counts as
// not edited, so the merge keeps the later change.
func (svc *Service) peopleAtBase(
	ctx context.Context, edited *organisation.File, then *register.State,
) (map[string]organisation.Person, error) {
	latest, err := svc.Node.Registers.Get(ctx, edited.District)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	stored, err := svc.DisplayNames(ctx, edited.District)
	if err != nil {
		return nil, err
	}

	people := map[string]organisation.Person{}
	inFile := edited.People()
	for id, commitment := range then.Names() {
		// The register has commitments and no names, so the name at the time of the export cannot be read from it. An
		// unchanged commitment shows that it is the stored one, which is also all there is for an unlisted officer.
		hasChanged := commitment != latest.Names()[id]
		if person, isListed := inFile[id]; isListed && hasChanged {
			people[id] = person
		} else {
			people[id] = stored.Officers[id]
		}
	}
	return people, nil
}
