package storeaudit

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"iter"
	"math"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/internal/runtime/catalogue"
	"github.com/motcua/motcua/engine/internal/runtime/node"
	"github.com/motcua/motcua/engine/internal/runtime/summary"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
	"github.com/motcua/motcua/engine/internal/service/indicatorsets"
	"github.com/motcua/motcua/engine/internal/service/storecopy"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// storeSource implements [replay.Source]: it supplies the data for one audit from a store. It holds a context because
// package replay does no I/O of its own, and so passes no context.
type storeSource struct {
	ctx     context.Context
	store   store.Store
	node    *node.Node // reads from the same store
	options Options
	// live is set if the store may be written to during the audit. It lists the districts to audit, with the lengths of
	// their logs when the audit began; anything later is ignored. If live is nil, the whole store is audited.
	live []store.District
	// before is set if the audit assumes that nobody is writing to the store. It holds the log positions at the start
	// of the audit, so that WillRepeat can detect a write.
	before *storeProgress
	// only lists the districts to audit, or is nil for all. leftOut says what only and Options.Until hide.
	only    []string
	leftOut auditview.LeftOut
	// otherConfigLogs is the cache of OtherConfigLog. It maps a district ID to a func() *configlog.State.
	otherConfigLogs sync.Map
}

// takeUntil returns an iterator over the given sequence that stops before the first element for which isPast returns
// true. Errors are yielded without calling isPast.
func takeUntil[T any](all iter.Seq2[T, error], isPast func(T) bool) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for v, err := range all {
			if err != nil {
				if !yield(v, err) {
					return
				}
				continue
			}

			if isPast(v) || !yield(v, nil) {
				return
			}
		}
	}
}

func (s *storeSource) Districts() ([]store.District, error) {
	if s.live != nil {
		return s.live, nil
	}
	all, err := s.store.Districts(s.ctx)
	return s.selected(all), err
}

func (s *storeSource) LeftOut() auditview.LeftOut { return s.leftOut }

// end returns the positions at which the audit stops reading a district's two logs: the log of journal entries and the
// configuration log. If the store is in use, these are the lengths of the logs when the audit began, so that later
// writes are ignored. For a district that is not in s.live, the result sets no limit.
func (s *storeSource) end(district string) store.District {
	if i := slices.IndexFunc(s.live, func(d store.District) bool { return d.Name == district }); i >= 0 {
		return s.live[i]
	}
	return store.District{Log: math.MaxInt64, ConfigLog: math.MaxInt64}
}

func (s *storeSource) ConfigLog(district string) iter.Seq2[store.ConfigLogRecord, error] {
	end := s.end(district).ConfigLog
	return takeUntil(s.store.ConfigLog(s.ctx, district, 0), func(r store.ConfigLogRecord) bool {
		return r.Position > end
	})
}

// OtherConfigLog returns the configuration of another district that an audited case refers to, or nil if it cannot be
// read. The result is cached, because many cases may refer to the same district.
func (s *storeSource) OtherConfigLog(district string) *configlog.State {
	read := sync.OnceValue(func() *configlog.State {
		state, err := s.node.ConfigLogs.Refresh(s.ctx, district)
		if err != nil {
			return nil
		}
		return state
	})

	first, _ := s.otherConfigLogs.LoadOrStore(district, read)
	return first.(func() *configlog.State)()
}

func (s *storeSource) Log(district string, after int64) iter.Seq2[store.Record, error] {
	end := s.end(district).Log
	return takeUntil(s.store.Log(s.ctx, district, after), func(r store.Record) bool { return r.Position > end })
}

func (s *storeSource) Journal(key store.Key) iter.Seq2[store.Record, error] {
	end := s.end(key.District).Log
	journal := s.store.Journal(s.ctx, key.District, key.Case, 0)
	return takeUntil(journal, func(r store.Record) bool { return r.Position > end })
}

// Read loads the stored data of some cases for the audit to check: their journals, and their Dependents (such as
// personal values and cached summaries). Each element of rows is the database row of one case. There must be at least
// one, and all must be in the same district.
//
// The journals are read last. If a command changes a case's other data during the read, the new journal entry is then
// sure to be seen too, which reveals the concurrent write.
func (s *storeSource) Read(rows []store.Row) ([]replay.StoredCase, error) {
	district := rows[0].District
	ids := make([]uuid.UUID, len(rows))
	for i := range rows {
		ids[i] = rows[i].Case
	}

	dependents, err := s.store.Dependents(s.ctx, district, ids)
	if err != nil {
		return nil, err
	}
	loaded, err := s.store.Load(s.ctx, store.Keys(district, ids))
	if err != nil {
		return nil, err
	}

	// Drop the entries that were written after the audit began. The other data of such a case may be newer than the
	// remaining entries, so set HasMovedOn to keep the audit from reporting a discrepancy.
	end := s.end(district).Log
	all := make([]replay.StoredCase, len(rows))
	for i := range loaded {
		// Fail the whole read if one case is corrupt. The audit then reads ever smaller batches to find that case.
		if loaded[i].Damage != nil {
			return nil, loaded[i].Damage
		}

		journal := loaded[i].Journal
		all[i] = replay.StoredCase{Row: rows[i], Journal: journal, Dependents: dependents[i]}
		all[i].HasMovedOn = !s.options.Until.IsZero() // time alone changes what is stored about a case
		if n := slices.IndexFunc(journal, func(r store.Record) bool { return r.Position > end }); n >= 0 {
			all[i].Journal = journal[:n]
			all[i].HasMovedOn = true
		}
	}
	return all, nil
}

func (s *storeSource) Cases(district string) iter.Seq2[store.Row, error] {
	return store.All(s.ctx, s.store, store.Query{District: district})
}

func (s *storeSource) Rows(keys []store.Key) ([]store.Row, error) { return s.store.Rows(s.ctx, keys) }

func (s *storeSource) Summarised(district string) (c replay.Summarised, err error) {
	heads, err := s.store.Districts(s.ctx, district)
	if len(heads) > 0 {
		head := &heads[0]
		c = replay.Summarised{Log: head.Summarised, ConfigLog: summary.RenewedUpTo(head), Corrected: head.Corrected}
	}
	return c, err
}

func (s *storeSource) CountSummaries(district string) (n int64, err error) {
	// The time affects only which cases count as late, not the total, so use a time at which nothing was late.
	counts, err := s.store.Count(s.ctx, []string{district}, districtconfig.VirtualEpoch, store.Grouping{Found: true})
	for _, c := range counts[district] {
		n += c.Cases
	}
	return n, err
}

func (s *storeSource) ReplacementOf(state *configlog.State, c *casefile.Case) (finding.Replacement, error) {
	return s.node.Cases.ReplacementOf(s.ctx, state, c)
}

func (s *storeSource) Names(district string) ([]store.Item, error) {
	return kv.Name.Items(s.ctx, s.store, district)
}

func (s *storeSource) Plans(district string) ([]store.Item, error) {
	return kv.Plan.Items(s.ctx, s.store, district)
}

func (s *storeSource) HasConfigLogGrown(district string) (bool, error) {
	for _, err := range s.store.ConfigLog(s.ctx, district, s.end(district).ConfigLog) {
		return true, err
	}
	return false, nil
}

func (s *storeSource) Item(table kv.Table, district, name string) ([]byte, error) {
	return table.Bytes(s.ctx, s.store, district, name)
}

func (s *storeSource) HidesConfidential() bool { return s.options.HidesConfidential }

func (s *storeSource) Period() view.Period { return s.options.Period }

func (s *storeSource) IsLive() bool { return s.live != nil }

// WillRepeat reports whether [Replay] will discard this audit and run it again. Replay first assumes that nobody is
// writing to the store. If somebody does write, the audit may find a false discrepancy, and must be repeated.
//
// The audit calls WillRepeat when it finds its first discrepancy, so that it can stop early.
func (s *storeSource) WillRepeat() bool {
	if s.before == nil || s.IsLive() {
		return false
	}
	now, err := readProgress(s.ctx, s.store)
	if err != nil {
		return false
	}
	return !reflect.DeepEqual(*s.before, now)
}

func (s *storeSource) Secret(district string) ([]byte, error) { return s.store.Secret(s.ctx, district) }

func (s *storeSource) SharedCalendar(name string) (cal *calendar.Calendar) {
	if s.options.Calendars != nil {
		// An unknown name is not an error, because a district may have its own calendar.
		cal, _ = s.options.Calendars(name)
	}
	return cal
}

func (s *storeSource) ShippedIndicatorSet(name string) *finding.IndicatorSet {
	f, _ := indicatorsets.IndicatorSet(name) // the audit asks only for embedded indicator sets, so this cannot fail
	return f
}

func (s *storeSource) Definitions() ([]store.Definition, error) {
	return s.store.ListDefinitions(s.ctx, 0)
}

func (s *storeSource) Codes() (map[string]string, error) {
	list, err := s.node.Machines.List(s.ctx)
	if err != nil {
		return nil, err
	}

	codes := make(map[string]string, len(list))
	for i := range list {
		codes[list[i].RulesHash] = list[i].Code
	}
	return codes, nil
}

func (s *storeSource) Compile(all []store.Definition, i int) (*procedure.Machine, error) {
	if s.options.Machines != nil {
		found, err := s.options.Machines.WithTexts(s.ctx, all[i].RulesHash, all[i].TextsHash)
		return found.Machine, err
	}
	return catalogue.Compile(all, i)
}

func (s *storeSource) Clock() (time.Time, bool, error) {
	now, isVirtual, err := s.store.Now(s.ctx)
	return calendar.Earliest(now, s.options.Until), isVirtual, err
}

func (s *storeSource) AttachmentDigest(commitment journal.Commitment) (digest []byte, err error) {
	if s.options.Attachments == nil {
		return nil, nil
	}

	file, err := s.options.Attachments.Open(s.ctx, txn.AttachmentName(commitment))
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	sum := sha256.New()
	// Size the buffer to the file, because io.Copy would allocate 32 KB even for a tiny file.
	buffer := make([]byte, min(max(file.Size, 1<<10), 32<<10))
	_, err = io.CopyBuffer(sum, file, buffer)
	return sum.Sum(nil), errors.Join(err, file.Close())
}

func (s *storeSource) Copy() (store.Copy, error) { return storecopy.CopyInfo(s.ctx, s.store) }

func (s *storeSource) HasAttachments() bool { return s.options.Attachments != nil }

func (s *storeSource) CheckDistrict(district string) error {
	return storecopy.CheckDistrict(s.ctx, s.store, district)
}

func (s *storeSource) CheckStorage() error {
	if c, ok := s.store.(store.Checker); ok {
		return c.CheckStorage(s.ctx)
	}
	return nil
}

// Check runs the database's own integrity check, if the store implements store.Checker. It does so only for an audit of
// a whole store that is not in use, and otherwise returns nil.
func (s *storeSource) Check() error {
	if c, ok := s.store.(store.Checker); ok && s.live == nil {
		return c.Check(s.ctx)
	}
	return nil
}

func (s *storeSource) Link(h *history.History) error { return s.node.Cases.Link(s.ctx, h) }
