package storeaudit

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/internal/runtime/node"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// This file limits an audit to one district, or to an earlier time.

// limit applies Options.District and Options.Until to s. Call it before the audit begins.
func (s *storeSource) limit() error {
	if s.options.District == "" && s.options.Until.IsZero() {
		return nil
	}

	all, err := s.store.Districts(s.ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	if district := s.options.District; district != "" {
		if !slices.ContainsFunc(all, func(d store.District) bool { return d.Name == district }) {
			return errmap.NotFound(store.ErrNotFound, errmap.NoDistrict(district))
		}
		s.only = []string{district}
		if state := s.OtherConfigLog(district); state != nil { // otherwise the audit reports the damage
			s.only = append(s.only, state.Timeline.Latest().Continues()...)
		}
		s.leftOut.Districts = len(all) - len(s.selected(all))
	}

	if s.options.Until.IsZero() {
		return nil
	}
	s.leftOut.After = s.options.Until
	s.live = []store.District{}
	for _, district := range s.selected(all) {
		then, err := headAt(s.ctx, s.store, district, s.options.Until)
		if err != nil {
			return err
		}
		s.leftOut.Entries += district.Log - then.Log
		if then.ConfigLog > 0 { // otherwise the district was created later
			s.live = append(s.live, then)
		}
	}
	return nil
}

// selected returns those of all that the audit covers.
func (s *storeSource) selected(all []store.District) []store.District {
	if s.only == nil {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(d store.District) bool { return !slices.Contains(s.only, d.Name) })
}

// headAt returns the ends that the logs of a district had at the time until, given their present ends. Each log is cut
// before its first element that is dated later. A log that is damaged before that point is not cut, so that the audit
// reports the damage.
func headAt(ctx context.Context, db store.Store, present store.District, until time.Time) (store.District, error) {
	then := present
	then.Last = time.Time{}

	for rec, err := range db.ConfigLog(ctx, present.Name, 0) {
		if err != nil {
			return present, unlessCorrupt(err)
		}
		if rec.At.After(until) {
			then.ConfigLog = rec.Position - 1
			break
		}
		then.Last = calendar.Later(then.Last, rec.At)
	}

	for rec, err := range db.Log(ctx, present.Name, 0) {
		if err != nil {
			return present, unlessCorrupt(err)
		}
		at := journal.DecodeHead(rec.Bytes).At
		if at.After(until) || rec.Position > present.Log {
			then.Log = rec.Position - 1
			break
		}
		then.Last = calendar.Later(then.Last, at)
	}
	return then, nil
}

func unlessCorrupt(err error) error {
	if errors.Is(err, store.ErrCorrupt) {
		return nil
	}
	return errmap.Wrap(err)
}

// PastCaseSource is like [LiveSource], for the audit of the case in row as it was at options.Until. It also returns the
// ends that the district's logs had then, given their present ends.
func PastCaseSource(
	ctx context.Context, db store.Store, n *node.Node, present store.District, row *store.Row, options Options,
) (replay.Source, store.District, error) {
	then, err := headAt(ctx, db, present, options.Until)
	if err != nil {
		return nil, then, err
	}

	source := &storeSource{ctx: ctx, store: db, node: n, options: options, live: []store.District{then}}
	source.leftOut = auditview.LeftOut{After: options.Until, Entries: row.Seq}
	for _, err := range source.Journal(record.KeyOf(row)) {
		if err != nil {
			return source, then, unlessCorrupt(err)
		}
		source.leftOut.Entries--
	}
	return source, then, nil
}

// districtArchive hides the checkpoints of all but some districts, whose absence the audit would otherwise report.
type districtArchive struct {
	checkpoint.Archive
	only []string
}

func (a districtArchive) Districts() ([]string, error) {
	all, err := a.Archive.Districts()
	return slices.DeleteFunc(slices.Clone(all), func(name string) bool { return !slices.Contains(a.only, name) }), err
}
