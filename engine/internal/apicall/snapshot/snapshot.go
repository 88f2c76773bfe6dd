package snapshot

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/node"
	"github.com/motcua/motcua/engine/internal/runtime/overlay"
	"github.com/motcua/motcua/engine/internal/service/storecopy"
	"github.com/motcua/motcua/engine/store"
)

// Snapshot is one API call's view of districts and cases. Its unexported fields cache what the call has read, and
// record what it could not read, so a Snapshot must not outlive the call. It is not safe for concurrent use.
type Snapshot struct {
	// Source shows the data as of the call's time. Permissions are checked against Source.Today, because the caller's
	// current permissions apply even to the past.
	*Source
	Scope
	// At is the time that the response describes. In a call other than a query, it is zero until the call sets it.
	At time.Time
	// NamesAreOptional makes responses show ids if the display names cannot be read.
	NamesAreOptional bool

	described map[string]*presenter.District
	copyInfo  *store.Copy
	scoped    []store.District          // caches the result of VisibleLogs
	damaged   map[store.Key]damagedCase // the corrupt cases that the response omits
	missing   map[string]bool           // by district: true if unreachable, false if known to be reachable
}

// New returns the snapshot for one API call. It shows the store as it is, until [Snapshot.Project] or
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

// Project prepares the snapshot for a read-only query of the given store. The snapshot then shows the data as of
// s.RewoundTo, or as of now if that is zero.
//
// Background work may lag, so that a timer has expired but is not recorded yet. The snapshot applies such work as cases
// are read, in an in-memory overlay. Nothing is written to the store.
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

	// Call Logs only for its side effect: it tells the cache whether the district's cached configuration is current,
	// which saves reading that again. The district is "" only for the operator.
	if district := cmp.Or(s.Within, s.Who.District); district != "" {
		_, err = s.Node.Districts.Logs(ctx, district)
	}
	return errmap.Wrap(err)
}

// RewindToEntry prepares the snapshot for a query about the moment just after one journal entry. The key parameter
// identifies the case, and seq is the entry's sequence number. It returns ErrNotFound if there is no such entry.
//
// The snapshot then shows the given store as it was at that moment. Later entries of the case are hidden, even if they
// have the same time.
func (s *Snapshot) RewindToEntry(ctx context.Context, below store.Store, key store.Key, seq int64) error {
	now, err := s.Districts.QueryTime(ctx)
	if err != nil {
		return err
	}

	// The entry may be due but not written yet, so first bring the case up to the present.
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
	clear(s.described) // the cached districts describe the present, not the entry's time
	return nil
}

// UseLanguage sets the language of the response for the rest of the call.
func (s *Snapshot) UseLanguage(lang i18n.Lang) {
	s.Scope = s.In(lang)
	clear(s.described)
}

// ForLookup returns the source to use for finding a case by its number or id. For a query about the past, that is the
// store as it is today. A case that did not exist yet is then still found, so that the error can say when it was
// opened.
func (s *Snapshot) ForLookup() *Source {
	if s.IsPast {
		return s.Today
	}
	return s.Source
}

// BackupInfo returns the details of the backup, if the store is a backup that has not been written to since it was
// made. Otherwise the result's At field is zero. The result is cached in s.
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

// Refused converts the refusal of a command into the error that the API returns, with its messages in the caller's
// language. The district and id parameters identify the case.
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
