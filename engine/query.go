package engine

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/register"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

// pageSize is how many rows a listing reads at a time.
const pageSize = 500

// Case returns a case as it stands in the store. What fell due since its last entry
// shows once Run or Settle has fired it, and to whoever asks AsOf.
func (e *Engine) Case(ctx context.Context, district, id string) (Case, error) {
	if _, err := parseCaseID(id); err != nil {
		return e.watchedCase(ctx, district, id)
	}
	k, err := e.locate(ctx, district, id)
	if err != nil {
		return Case{}, err
	}
	row, err := e.loadRow(ctx, k)
	if err != nil {
		return Case{}, err
	}
	now, err := e.Now(ctx)
	if err != nil {
		return Case{}, err
	}
	return e.show(ctx, &row, now)
}

// caseAt returns a case as it stood after an entry, with today's words and
// titles.
func (e *Engine) caseAt(ctx context.Context, district, id string, seq int64) (Case, error) {
	k, err := e.locate(ctx, district, id)
	if err != nil {
		return Case{}, err
	}
	c, m, err := e.node.Fold(ctx, k.District, k.Case, seq)
	if err != nil {
		return Case{}, notFound(err, noCase(k.District, id))
	}
	row, err := e.node.CaseRow(ctx, k.District, k.Case)
	if err != nil {
		return Case{}, wrap(err)
	}
	v, err := e.words(ctx, c, m, c.At)
	v.Number = row.Number.String()
	return v, err
}

// CaseAfter returns the case as it stood after the entry of an answer and what followed from
// it at once, with today's words and titles.
func (e *Engine) CaseAfter(ctx context.Context, a Answer) (Case, error) {
	if a.after == nil { // the answer was given before
		last := a.Entry.Seq
		for entry, err := range e.Journal(ctx, a.District, a.Case, last) {
			if err != nil {
				return Case{}, err
			}
			if entry.Actor != casefile.Engine || !entry.At.Equal(a.Entry.At) {
				break
			}
			last = entry.Seq
		}
		return e.caseAt(ctx, a.District, a.Case, last)
	}
	v, err := e.words(ctx, a.after, a.machine, a.after.At)
	v.Number = a.Number
	return v, err
}

// Allowed lists what a person may do to a case now, sorted by event: what the
// state offers and roles, separation of duties and bounds leave. whom is as in
// Command.For. Guards are asked only when the command comes.
func (e *Engine) Allowed(ctx context.Context, district, id, actor, whom string) ([]casefile.Option, error) {
	c, m, err := e.loadCase(ctx, district, id)
	if err != nil {
		return nil, err
	}
	d, err := e.node.Districts.Recent(ctx, c.District)
	if err != nil {
		return nil, wrap(err)
	}
	now, err := e.Now(ctx)
	if now.Before(c.At) {
		now = c.At
	}
	return casefile.OptionsFor(m, d.Timeline, c, actor, whom, now), err
}

// DistrictOf returns the district in whose log a case lies, for callers that know only its id. One
// that is near, if not "", is looked in first, with those that it continues.
func (e *Engine) DistrictOf(ctx context.Context, near, id string) (string, error) {
	parsed, unread := parseCaseID(id)
	for _, in := range slices.Compact([]string{near, ""}) {
		logs, err := e.Logs(ctx, in)
		if err != nil {
			return "", err
		}
		for _, name := range logs {
			if unread != nil { // an official code, perhaps
				_, err = e.watchedCase(ctx, name, id)
			} else {
				_, err = e.node.CaseRow(ctx, name, parsed)
				err = wrap(err)
			}
			if !errors.Is(err, ErrNotFound) {
				return name, err
			}
		}
	}
	if unread != nil {
		return "", unread
	}
	if e.present != nil { // whoever asks there learns when it was opened
		return e.present.DistrictOf(ctx, near, id)
	}
	return "", &Error{Kind: ErrNotFound, Message: bilingual("không có hồ sơ «"+id+"»", "no case «"+id+"»"), Hint: bilingual("xem motcua case list", "see motcua case list")}
}

// ResolveNumber returns the district and the id of the case with a number, which may be
// that of a part. Without a district all are looked in.
func (e *Engine) ResolveNumber(ctx context.Context, district, number string) (in, id string, err error) {
	unknown := &Error{Kind: ErrNotFound, Message: bilingual("không có hồ sơ «"+number+"»", "no case «"+number+"»"), Hint: bilingual("xem motcua case list", "see motcua case list")}
	n, ok := store.ParseNumber(number)
	if !ok {
		return "", "", unknown
	}
	if whole, nth, part := n.Parent(); part {
		if in, id, err = e.ResolveNumber(ctx, district, whole.String()); err != nil {
			return "", "", err
		}
		c, _, err := e.loadCase(ctx, in, id)
		if err != nil || nth > len(c.Children) {
			return "", "", cmp.Or[error](err, unknown)
		}
		return c.Children[nth-1].District, c.Children[nth-1].ID, nil
	}
	logs, err := e.Logs(ctx, district)
	if err != nil {
		return "", "", err
	}
	for _, log := range logs {
		found, err := e.store.CaseByNumber(ctx, log, n)
		switch {
		case errors.Is(err, store.ErrNotFound):
		case err != nil:
			return "", "", wrap(err)
		case id != "":
			one, other := e.districtTitle(ctx, in), e.districtTitle(ctx, log)
			return "", "", &Error{Kind: ErrInvalid, Message: bilingual(one.VI+" và "+other.VI+" đều có hồ sơ «"+number+"»", "both "+one.EN+" and "+other.EN+" have a case «"+number+"»"),
				Hint: bilingual("nêu địa phương", "name the district")}
		default:
			in, id = log, found.String()
		}
	}
	if id == "" {
		return "", "", unknown
	}
	return in, id, nil
}

// Followers returns the ids of the cases that follow one.
func (e *Engine) Followers(ctx context.Context, district, id string) ([]string, error) {
	parsed, err := parseCaseID(id)
	if err != nil {
		return nil, err
	}
	logs, err := e.wardLogs(ctx, district)
	var out []string
	for _, name := range logs {
		ids, err := e.store.Followers(ctx, name, parsed)
		if err != nil {
			return nil, wrap(err)
		}
		for _, id := range ids {
			out = append(out, id.String())
		}
	}
	return out, err
}

// CaseNumbers returns what people call cases of a district, or of one that it continues or that
// continues it, by id. Those that are not there are left out.
func (e *Engine) CaseNumbers(ctx context.Context, district string, ids ...string) (map[string]string, error) {
	logs, err := e.wardLogs(ctx, district)
	if err != nil {
		return nil, err
	}
	var keys []store.Key
	for _, id := range ids {
		if parsed, err := uuid.Parse(id); err == nil {
			for _, log := range logs {
				keys = append(keys, store.Key{District: log, Case: parsed})
			}
		}
	}
	rows, err := e.store.Rows(ctx, keys)
	numbers := map[string]string{}
	for i := range rows {
		if rows[i].Seq > 0 {
			numbers[rows[i].Case.String()] = rows[i].Number.String()
		}
	}
	return numbers, wrap(err)
}

// Journal yields the entries of a case after a sequence (0: all), in order. It
// ends at the first error. A case that is not there yields nothing.
func (e *Engine) Journal(ctx context.Context, district, id string, after int64) iter.Seq2[casefile.Entry, error] {
	return func(yield func(casefile.Entry, error) bool) {
		k, err := e.locate(ctx, district, id)
		if err == nil {
			err = e.project(ctx, k)
		}
		if err != nil {
			yield(casefile.Entry{}, err)
			return
		}
		for rec, err := range e.store.Journal(ctx, k.District, k.Case, after) {
			var entry casefile.Entry
			if err == nil {
				entry, err = record.DecodeEntry(rec)
			}
			if !yield(entry, wrap(err)) || err != nil {
				return
			}
		}
	}
}

// show reads a row for people, with the district's organisation as it is now.
func (e *Engine) show(ctx context.Context, row *store.Row, now time.Time) (Case, error) {
	c, m, err := e.node.Read(ctx, row)
	if err != nil {
		return Case{}, wrap(err)
	}
	v, err := e.words(ctx, c, m, now)
	v.Number = row.Number.String()
	return v, err
}

func (e *Engine) words(ctx context.Context, c *casefile.Case, m *procedure.Machine, now time.Time) (Case, error) {
	v, err := e.briefCase(ctx, c, m, now)
	if err == nil {
		err = e.addNext(ctx, c, m, now, &v)
	}
	return v, err
}

// briefCase is words without Next, which takes longer than all the rest.
func (e *Engine) briefCase(ctx context.Context, c *casefile.Case, m *procedure.Machine, now time.Time) (Case, error) {
	d, err := e.node.Districts.Get(ctx, c.District)
	if err != nil {
		return Case{}, wrap(err)
	}
	names, err := e.Names(ctx, c.District)
	if err != nil {
		return Case{}, err
	}
	org, cal := d.Timeline.Latest(), d.LatestCalendar()
	v := newCase(m, org, names, c)
	if !c.Ended() && c.Holder.Officer != "" {
		v.OfficerBackAt = casefile.BackAtWork(org, cal, c.Holder.Officer, now)
	}
	v.Offset, v.Age = cal.Offset(), ageInDays(c, cal, now)
	return v, nil
}

// addNext adds what can be done next.
func (e *Engine) addNext(ctx context.Context, c *casefile.Case, m *procedure.Machine, now time.Time, v *Case) error {
	if c.Ended() {
		return nil
	}
	d, err := e.node.Districts.Get(ctx, c.District)
	if err != nil {
		return wrap(err)
	}
	names, err := e.Names(ctx, c.District)
	if err != nil {
		return err
	}
	v.Next = describeOptions(m, names, c, casefile.Options(m, d.Timeline.Latest(), c, now))
	return e.sortOptions(ctx, m, c.State, v.Next)
}

// PersonalValues returns the personal values and the reasons that lie beside a
// case's journal, the last of each name; those erased are not there.
func (e *Engine) PersonalValues(ctx context.Context, district, id string) (map[string]string, error) {
	c, m, err := e.loadCase(ctx, district, id)
	if err != nil {
		return nil, err
	}
	parsed, err := parseCaseID(id)
	if err != nil {
		return nil, err
	}
	beside, err := e.store.Private(ctx, c.District, parsed)
	out := map[string]string{}
	for _, p := range beside {
		// A value that came with a move taken back lies there, too, and is not the case's.
		current := slices.ContainsFunc(c.Data, func(d casefile.Datum) bool {
			return d.Name == p.Name && d.Commitment == record.Commitment(p.Salt, p.Value)
		})
		if p.Name == Reason || m.Field(p.Name) != nil && current {
			out[p.Name] = string(p.Value)
		}
	}
	return out, wrap(err)
}

// LogEntry is an entry in the log of a district.
type LogEntry struct {
	// Position counts the entries of the log, from 1 and without a gap, in the order in
	// which they became durable.
	Position int64
	Case     string
	Entry    casefile.Entry
}

// Feed yields the entries of a district's log behind a position (0: all), in order, up to
// where the log ends now. Whoever keeps the last position goes on from there and misses
// nothing. It ends at the first error.
func (e *Engine) Feed(ctx context.Context, district string, after int64) iter.Seq2[LogEntry, error] {
	return func(yield func(LogEntry, error) bool) {
		for rec, err := range e.store.Log(ctx, district, after) {
			l := LogEntry{Position: rec.Position, Case: rec.Case.String()}
			if err == nil {
				l.Entry, err = record.DecodeEntry(rec)
			}
			if !yield(l, wrap(err)) || err != nil {
				return
			}
		}
	}
}

// History tells what a case went through until now, from which findings, reports and
// drawings are made. It is nil for a case that is not there.
func (e *Engine) History(ctx context.Context, district, id string) (*history.History, error) {
	now, err := e.Now(ctx)
	if err != nil {
		return nil, err
	}
	h, _, err := e.history(ctx, district, id, now)
	return h, err
}

// history is that of a case until an instant, with the register that it is read with.
func (e *Engine) history(ctx context.Context, district, id string, until time.Time) (*history.History, *register.State, error) {
	var entries []casefile.Entry
	for entry, err := range e.Journal(ctx, district, id, 0) {
		if err != nil {
			return nil, nil, err
		}
		entries = append(entries, entry)
	}
	if len(entries) == 0 {
		return nil, nil, nil
	}
	if last := entries[len(entries)-1].At; until.Before(last) {
		until = last
	}
	d, err := e.node.Districts.Recent(ctx, entries[0].Opening.District)
	if err != nil {
		return nil, nil, wrap(err)
	}
	m, err := e.node.Machines.Get(ctx, entries[0].Opening.Identity)
	if err != nil {
		return nil, nil, wrap(err)
	}
	h, err := history.Of(d, m, entries, until)
	return h, d, wrap(err)
}
