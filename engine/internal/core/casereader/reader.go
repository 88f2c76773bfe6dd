package casereader

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/core/authz"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Reader reads cases for one call, as of its time and in its language.
type Reader struct {
	*snapshot.Snapshot
	rights *authz.Checker
}

// New returns the reader of a call.
func New(s *snapshot.Snapshot, rights *authz.Checker) Reader {
	return Reader{Snapshot: s, rights: rights}
}

// Case reads a case with its journal.
func (r *Reader) Case(ctx context.Context, k store.Key) (*presenter.Case, error) {
	l, err := r.LoadCase(ctx, k)
	if err != nil {
		return nil, err
	}
	d, err := r.Describe(ctx, l)
	if err != nil {
		return nil, err
	}
	return d, r.AddJournal(ctx, d)
}

// Describe prepares a case for its summary.
func (r *Reader) Describe(ctx context.Context, l txn.StoredCase) (*presenter.Case, error) {
	district, err := r.DistrictOfCase(ctx, l.Case)
	return &presenter.Case{District: district, File: l.Case, Machine: l.Machine, Number: l.Number, Head: l.Head, Now: r.At}, err
}

// DescribeFully is Describe with what entries, forms and values need of the procedure.
func (r *Reader) DescribeFully(ctx context.Context, l txn.StoredCase) (*presenter.Case, error) {
	d, err := r.Describe(ctx, l)
	if err != nil {
		return nil, err
	}
	return d, r.AddProcedure(ctx, d)
}

// AddEntries adds the entries of a case, and its procedure. The case becomes the fold of these
// entries, which unlike its row knows whether the last move can be taken back.
func (r *Reader) AddEntries(ctx context.Context, d *presenter.Case) (err error) {
	migrations := len(d.File.Former)
	d.Entries, d.File, d.Head, err = r.Node.Cases.ReadJournal(ctx, record.CaseKey(d.File.District, d.File.ID))
	if err != nil {
		return errmap.Wrap(err)
	}
	if err := r.hideOriginals(ctx, d); err != nil {
		return err
	}
	if len(d.File.Former) != migrations {
		// it has migrated since its row was read
		d.Definition = nil
		d.Machine, err = r.Node.Machines.Of(ctx, d.File)
	}
	if err != nil {
		return errmap.Wrap(err)
	}
	return r.AddProcedure(ctx, d)
}

// hideOriginals removes, for a receiving desk, the numbers of the cases that a journal names as the originals of a duplicate.
func (r *Reader) hideOriginals(ctx context.Context, d *presenter.Case) error {
	if isOnlyDesk, err := r.rights.IsOnlyDeskIn(ctx, d.File.District); err != nil || !isOnlyDesk {
		return err
	}
	d.Entries = slices.Clone(d.Entries)
	for i := range d.Entries {
		if e := &d.Entries[i]; e.Correction != nil && e.Correction.DuplicateOf != "" {
			e.Correction = new(*e.Correction)
			e.Correction.DuplicateOf = "…"
		}
	}
	return nil
}

// AddJournal is AddEntries with the history of the case.
func (r *Reader) AddJournal(ctx context.Context, d *presenter.Case) (err error) {
	if err := r.AddEntries(ctx, d); err != nil {
		return err
	}
	if d.Replacement, err = r.Node.Cases.ReplacementOf(ctx, d.Register, d.File); err != nil {
		return errmap.Wrap(err)
	}
	d.History, err = history.Of(d.Register, d.Machine, d.Entries, calendar.Later(r.At, d.File.At), d.Former...)
	return errmap.Wrap(err)
}

// Inherited returns where an overdue case became late, for a response that is built without its history. It reads the
// journal up to the case's latest entry. A corrupt journal shows nothing, so that one case cannot take a whole list
// with it.
func (r *Reader) Inherited(ctx context.Context, d *presenter.Case) (*view.Inherited, error) {
	entries, _, _, err := r.Node.Cases.ReadJournal(ctx, record.CaseKey(d.File.District, d.File.ID))
	if errors.Is(err, store.ErrCorrupt) {
		return nil, nil
	}
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	former, err := r.Node.Machines.Former(ctx, d.File)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	h, err := history.Of(d.Register, d.Machine, entries[:min(int(d.File.Seq), len(entries))], d.File.At, former...)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	return d.Inherited(h), nil
}

// AsOf returns the time and the log positions that a response about a district reflects, or about all districts for
// "". It names only the logs that the caller may see.
func (r *Reader) AsOf(ctx context.Context, district string) (view.AsOf, error) {
	info, err := r.BackupInfo(ctx)
	if err != nil {
		return view.AsOf{}, err
	}
	doc := view.AsOf{At: r.At, Positions: map[string]int64{}, ForAudit: info.ForAudit}
	if doc.UntrustedClock, err = r.Today.Districts.UntrustedClock(ctx); err != nil {
		return doc, err
	}
	var all []store.District
	if district == "" {
		all, err = r.Scope(ctx)
	} else {
		all, err = r.Store.Districts(ctx, district)
	}
	if doc.Missing = r.MissingDistricts(); err != nil {
		return doc, errmap.Wrap(err)
	}
	for _, d := range all {
		reach, err := r.rights.Reach(ctx, auth.OpDistrictShow, d.Name)
		if err != nil {
			return doc, err
		}
		if reach == auth.ReachNothing {
			continue
		}
		if doc.Positions[d.Name] = d.Log; len(doc.Positions) == 1 {
			doc.Zone, _ = r.Zone(ctx, d.Name) // a district that does not answer must not hide the others
		}
	}
	if len(doc.Positions) == 0 && district != "" && r.AdmitsDesks {
		doc.Zone, _ = r.Zone(ctx, district) // a receiving desk sees no log, but the times of its case
	}
	doc.Unsettled = r.ProjectionError()
	return doc, nil
}
