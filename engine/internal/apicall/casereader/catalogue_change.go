package casereader

import (
	"cmp"
	"context"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/catalogue"
	"github.com/motcua/motcua/engine/view"
)

// addChanges gives each version in doc its history. doc.Procedures must be in the order of published.
func (r *Reader) addChanges(ctx context.Context, doc *view.Catalogue, published []catalogue.Listed) error {
	stamps, err := r.Node.Machines.Stamps(ctx, r.Store)
	if err != nil {
		return errmap.Wrap(err)
	}
	zone, err := r.Today.Zone(ctx, cmp.Or(r.Within, r.Who.District))
	if err != nil {
		return err
	}

	// A whole catalogue is often published at once, so describe each distinct stamp only once.
	described := map[catalogue.Stamp]view.ProcedureChange{}
	for i := range published {
		for _, change := range published[i].Changes {
			stamp, isRecorded := stamps[change.ID]
			var shown view.ProcedureChange
			if isRecorded {
				if _, ok := described[stamp]; !ok {
					id, name := r.describeAuthor(ctx, stamp)
					described[stamp] = view.ProcedureChange{By: id, ByName: name}
				}
				shown = described[stamp]
			}
			if !stamp.At.IsZero() {
				shown.At = zone.Local(stamp.At)
			}
			shown.Fee = change.Fee.In(r.Lang)
			shown.TextsHash = change.TextsHash
			doc.Procedures[i].Changes = append(doc.Procedures[i].Changes, shown)
		}
	}
	return nil
}

// describeAuthor returns the values of By and ByName in a [view.ProcedureChange].
func (r *Reader) describeAuthor(ctx context.Context, stamp catalogue.Stamp) (id, name string) {
	switch {
	case stamp.IsProgram:
		return "program", i18n.T("the program's files").In(r.Lang)
	case stamp.Officer == "":
		return configlog.CommandLine, i18n.T("command line").In(r.Lang)
	case r.IsConfined && stamp.District != r.Within:
		return "", i18n.T("an administrator of another district").In(r.Lang)
	}

	// Show the ID if the officer's district is unreachable, or was not copied to this database.
	id = stamp.District + ":" + stamp.Officer
	if !r.Answers(ctx, stamp.District) {
		return id, id
	}
	district, err := r.District(ctx, stamp.District)
	if err != nil {
		return id, id
	}
	return id, district.OfficerAt(stamp.Officer, stamp.At) + " (" + district.Title() + ")"
}
