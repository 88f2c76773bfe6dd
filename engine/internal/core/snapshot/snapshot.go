package snapshot

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/node/overlay"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/storecopy"
	"github.com/motcua/motcua/engine/store"
)

// Snapshot is what one call sees. It remembers what it has read, so it must not outlive the call. It is not safe for
// concurrent use.
type Snapshot struct {
	// Source answers as of the call's time. Rights are checked with its field Today, because the caller's current
	// rights apply.
	*Source
	Scope
	// At is the time of the response. It is zero in a call that is no query, until that call sets it.
	At time.Time
	// NamesAreOptional makes responses show ids if the display names cannot be read.
	NamesAreOptional bool

	described map[string]*presenter.District
	copyInfo  *store.Copy
	scoped    []store.District          // see VisibleLogs
	damaged   map[store.Key]damagedCase // see LeaveOutDamaged
	missing   map[string]bool           // by district; false for one that is known to answer
}

// New returns the snapshot for a scope. It shows the store as it is now, until [Snapshot.Project] or
// [Snapshot.RewindToEntry] is called.
func New(scope Scope) Snapshot {
	return Snapshot{
		Source:    scope.source,
		Scope:     scope,
		described: map[string]*presenter.District{},
		damaged:   map[store.Key]damagedCase{},
		missing:   map[string]bool{},
	}
}

// Project makes the snapshot that of a query. It then shows the store below as of the scope's time, with everything
// that has fallen due by then.
func (s *Snapshot) Project(ctx context.Context, below store.Store) error {
	now, err := s.Districts.QueryTime(ctx)
	if err != nil {
		return err
	}
	s.At = now
	// A time that is not in the past means now. A query cannot look ahead.
	isPast := !s.RewoundTo.IsZero() && s.RewoundTo.Before(now)
	if isPast {
		s.At = s.RewoundTo
	}

	s.Source = s.over(overlay.NewOverlay(below, s.At, isPast), isPast)
	s.projector = node.NewProjector(s.Node, s.At, isPast)

	// Reading where the district's log ends tells the cache of registers whether its copy is current, so that the query
	// need not read the register again. The operator may have no district to ask about.
	if district := cmp.Or(s.Within, s.Who.District); district != "" {
		_, err = s.Node.Districts.Logs(ctx, district)
	}
	return errmap.Wrap(err)
}

// RewindToEntry is [Snapshot.Project] for the time of an entry. It hides all later entries of that case.
func (s *Snapshot) RewindToEntry(ctx context.Context, below store.Store, key store.Key, seq int64) error {
	now, err := s.Districts.QueryTime(ctx)
	if err != nil {
		return err
	}

	// The entry may have fallen due and not be written yet, so bring the case up to now first.
	projected := overlay.NewOverlay(below, now, false)
	present := s.over(projected, false).Node
	if err := node.NewProjector(present, now, false).Cases(ctx, key); err != nil {
		return errmap.Wrap(err)
	}

	then, err := present.Cases.Fold(ctx, key, seq)
	if errors.Is(err, store.ErrNotFound) {
		number := strconv.FormatInt(seq, 10)
		return errs.New(errs.ErrNotFound, "the case has no entry %s", number).About(errs.NounEntry)
	}
	if err != nil {
		return errmap.Wrap(err)
	}

	overlay := overlay.NewOverlay(projected, then.Case.At, true)
	overlay.EndAt(key, seq)
	s.Source = s.over(overlay, true)
	s.At = then.Case.At
	clear(s.described) // they were read as of the present
	return nil
}

// UseLanguage makes the rest of the call answer in a language.
func (s *Snapshot) UseLanguage(lang i18n.Lang) {
	s.Scope = s.In(lang)
	clear(s.described)
}

// ForLookup returns the source in which cases are looked up. A query about the past finds them in
// the present, so that it can say when a case was opened.
func (s *Snapshot) ForLookup() *Source {
	if s.IsPast {
		return s.Today
	}
	return s.Source
}

// BackupInfo describes the store if it is a backup that nobody has written to since.
func (s *Snapshot) BackupInfo(ctx context.Context) (store.Copy, error) {
	if s.copyInfo == nil {
		info, err := storecopy.CopyInfo(ctx, s.Config.Store)
		if err != nil {
			return info, errmap.Wrap(err)
		}
		s.copyInfo = &info
	}
	return *s.copyInfo, nil
}

// Refused returns a refusal as an error, with its details.
func (s *Snapshot) Refused(district, id string, refusal *casefile.Refusal) *errs.RefusedError {
	var fields []errs.FieldError
	for _, bad := range refusal.Fields {
		fields = append(fields, errs.FieldError{Field: bad.Key, Code: bad.Problem, Detail: bad.Reason.In(s.Lang)})
	}

	return &errs.RefusedError{
		District: district,
		Case:     id,
		Err:      refusal,
		Detail:   presenter.Refusal(refusal, s.Lang),
		Fields:   fields,
	}
}
