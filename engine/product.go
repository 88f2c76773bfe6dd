package engine

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/register"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

// Product is a piece of work that an officer did: a dossier received, or a step of a case
// brought to its end. Officers list them in their monthly self-assessment, by number,
// quality and progress (Decree 335/2025/NĐ-CP art. 14).
type Product struct {
	District, Case string
	Number         string // what people call the case
	Procedure      string
	Title          i18n.Text // of the procedure
	// Duty is what the step asked for, Did the move that ended it; of a dossier received
	// only the latter.
	Duty, Move i18n.Text
	Entry      int64
	For        string // whom they stood in for, "" for nobody
	Issued     []procedure.IssuedDocument
	// Received is when the step came to them, Done when they ended it, Due by when it was
	// to be done; zero for no due.
	Received, Done, Due time.Time
	// Late: it was done after Due. LateBefore: it was late already when it came to them.
	Late, LateBefore bool
	// Worked is the working time for which they had it in this step.
	Worked time.Duration
}

// Products lists what an officer did in [from, to), in the order of time. It is asked of
// one district, whose log it reads. A note, a claim or a case passed on is no product, nor
// is what somebody else did while the officer had the case.
func (e *Engine) Products(ctx context.Context, district, officer string, from, to time.Time) ([]Product, error) {
	d, err := e.register(ctx, district)
	if err != nil {
		return nil, err
	}
	if err := e.projectDistrict(ctx, district); err != nil {
		return nil, err
	}
	var cases []store.Key
	seen := map[uuid.UUID]bool{}
	for rec, err := range e.store.Log(ctx, district, 0) {
		if err != nil {
			return nil, wrap(err)
		}
		if seen[rec.Case] {
			continue
		}
		entry, err := record.DecodeEntry(rec)
		if err != nil {
			return nil, wrap(err)
		}
		if isProduct(&entry, officer, from, to) {
			seen[rec.Case] = true
			cases = append(cases, store.Key{District: district, Case: rec.Case})
		}
	}
	numbers, err := e.numbers(ctx, cases)
	if err != nil {
		return nil, err
	}
	var all []Product
	for _, k := range cases {
		some, err := e.productsOf(ctx, d, k.Case.String(), officer, from, to)
		if err != nil {
			return nil, err
		}
		for i := range some {
			some[i].Number = numbers[some[i].Case]
		}
		all = append(all, some...)
	}
	slices.SortStableFunc(all, func(a, b Product) int { return cmp.Or(a.Done.Compare(b.Done), cmp.Compare(a.Case, b.Case)) })
	return all, nil
}

func isProduct(e *casefile.Entry, officer string, from, to time.Time) bool {
	return e.Actor == officer && !e.At.Before(from) && e.At.Before(to) && (e.Kind == casefile.Opened || e.Kind == casefile.Moved && e.To != "")
}

// productsOf lists what an officer did in one case.
func (e *Engine) productsOf(ctx context.Context, d *register.State, id, officer string, from, to time.Time) ([]Product, error) {
	var all []Product
	var ledger casefile.Ledger
	var came time.Time    // when the step came to who has it
	var since []time.Time // the same after each entry
	var m *procedure.Machine
	c := &casefile.Case{ID: id, District: d.District}
	for entry, err := range e.Journal(ctx, d.District, id, 0) {
		if err != nil {
			return nil, err
		}
		if m == nil {
			if m, err = e.node.Machines.Get(ctx, entry.Opening.Identity); err != nil {
				return nil, wrap(err)
			}
		}
		if isProduct(&entry, officer, from, to) {
			p := Product{District: d.District, Case: id, Procedure: m.Name, Title: m.Title, Entry: entry.Seq, For: entry.For, Issued: entry.Issued, Received: entry.At, Done: entry.At, Move: m.Open.Title}
			switch {
			case !c.Started() && slices.Contains(m.Open.By, procedure.ByApplicant): // to file it is the applicant's part
				p.Move = bilingual("Nhận hồ sơ tại quầy", "Receive at the desk")
			case c.Started():
				state := m.State(c.State)
				p.Duty, p.Move, p.Received = state.Duty, state.Move(entry.Event).Title, appointedAt(d.Timeline, officer, c.Holder, came, entry.At)
				if state.Works() { // else nobody here was waited for
					p.Due = c.Visit.Due
				}
				p.Late = !p.Due.IsZero() && entry.At.After(p.Due)
				p.LateBefore = p.Late && p.Received.After(p.Due)
				p.Worked = casefile.AccountOf(ledger.Between(d.Calendar(c.Calendar), c.Visit.Started, entry.At), "", officer).Worked
			}
			all = append(all, p)
		}
		had := c.Holder
		if err := casefile.Apply(c, &entry); err != nil {
			return nil, wrap(err)
		}
		ledger.Step(&entry)
		if entry.Kind == casefile.TakenBack {
			came = since[entry.TakesBack-2]
			all = slices.DeleteFunc(all, func(p Product) bool { return p.Entry == entry.TakesBack })
		} else if entry.To != "" || c.Holder.Unit != had.Unit || had.Officer != "" && c.Holder.Officer != had.Officer {
			came = entry.EffectiveAt()
		}
		since = append(since, came)
	}
	return all, nil
}

// appointedAt is the first instant from one on at which an officer had the role of a holder.
// If they had not by until, they acted in another role, and it is from.
func appointedAt(org *organisation.Timeline, officer string, h casefile.Holder, from, until time.Time) time.Time {
	at := from
	for !org.At(at).HasRole(officer, h.Unit, h.Role) {
		next := org.NextChange(at)
		if next.IsZero() || !next.Before(until) {
			return from
		}
		at = next.Add(calendar.Tick)
	}
	return at
}
