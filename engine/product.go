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
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Product is a piece of an officer's work: a dossier received, or a step of a case
// completed. Officers list products in their monthly self-assessment, by number, quality
// and progress (Decree 335/2025/NĐ-CP art. 14).
type Product struct {
	District, Case string
	Number         string
	Procedure      string
	Title          i18n.Text // of the procedure
	// Duty is what the step required, and Move the title of the move that completed it. A
	// received dossier has no Duty.
	Duty, Move i18n.Text
	Entry      int64
	For        string // the person they stood in for, or ""
	Issued     []procedure.IssuedDocument
	// Received is when the step came to them, Done when they completed it, and Due its limit, or zero.
	Received, Done, Due time.Time
	// Late is set if it was done after Due, and LateBefore if it was late already when it came to them.
	Late, LateBefore bool
	// Worked is the working time for which they held the case in this step.
	Worked time.Duration
}

// Products returns an officer's products in [from, to) in time order. It reads the log of
// one district only. Notes, claims and forwards are not products, nor is what someone else
// did while the officer held the case.
func (e *Engine) Products(ctx context.Context, district, officer string, from, to time.Time) ([]Product, error) {
	reg, err := e.register(ctx, district)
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
		products, err := e.productsOf(ctx, reg, k.Case.String(), officer, from, to)
		if err != nil {
			return nil, err
		}
		for i := range products {
			products[i].Number = numbers[products[i].Case]
		}
		all = append(all, products...)
	}
	slices.SortStableFunc(all, func(a, b Product) int { return cmp.Or(a.Done.Compare(b.Done), cmp.Compare(a.Case, b.Case)) })
	return all, nil
}

func isProduct(e *casefile.Entry, officer string, from, to time.Time) bool {
	return e.Actor == officer && !e.At.Before(from) && e.At.Before(to) && (e.Kind == casefile.Opened || e.Kind == casefile.Moved && e.To != "")
}

// productsOf returns an officer's products in one case.
func (e *Engine) productsOf(ctx context.Context, reg *register.State, id, officer string, from, to time.Time) ([]Product, error) {
	var all []Product
	var ledger casefile.Ledger
	var receivedAt time.Time      // when the step came to its holder
	var receivedAfter []time.Time // receivedAt after each entry
	var m *procedure.Machine
	c := &casefile.Case{ID: id, District: reg.District}
	for entry, err := range e.Journal(ctx, reg.District, id, 0) {
		if err != nil {
			return nil, err
		}
		if m == nil {
			if m, err = e.node.Machines.Get(ctx, entry.Opening.Identity); err != nil {
				return nil, wrap(err)
			}
		}
		if isProduct(&entry, officer, from, to) {
			p := Product{
				District: reg.District, Case: id, Procedure: m.Name, Title: m.Title, Move: m.Open.Title,
				Entry: entry.Seq, For: entry.For, Issued: entry.Issued, Received: entry.At, Done: entry.At,
			}
			switch {
			case !c.Started() && slices.Contains(m.Open.By, procedure.ByApplicant): // filing is the applicant's part
				p.Move = bilingual("Nhận hồ sơ tại quầy", "Receive at the desk")
			case c.Started():
				state := m.State(c.State)
				p.Duty, p.Move = state.Duty, state.Move(entry.Event).Title
				p.Received = appointedAt(reg.Timeline, officer, c.Holder, receivedAt, entry.At)
				if state.Works() { // otherwise the office was not the one waited for
					p.Due = c.Visit.Due
				}
				p.Late = !p.Due.IsZero() && entry.At.After(p.Due)
				p.LateBefore = p.Late && p.Received.After(p.Due)
				p.Worked = casefile.AccountOf(ledger.Between(reg.Calendar(c.Calendar), c.Visit.Started, entry.At), "", officer).Worked
			}
			all = append(all, p)
		}
		before := c.Holder
		if err := casefile.Apply(c, &entry); err != nil {
			return nil, wrap(err)
		}
		ledger.Step(&entry)
		if entry.Kind == casefile.TakenBack {
			receivedAt = receivedAfter[entry.TakesBack-2]
			all = slices.DeleteFunc(all, func(p Product) bool { return p.Entry == entry.TakesBack })
		} else if entry.To != "" || c.Holder.Unit != before.Unit || before.Officer != "" && c.Holder.Officer != before.Officer {
			receivedAt = entry.EffectiveAt()
		}
		receivedAfter = append(receivedAfter, receivedAt)
	}
	return all, nil
}

// appointedAt returns the first instant in [from, until) at which an officer had the
// holder's role. If there is none, they acted in another role, and it returns from.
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
