package engine

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

// Erase removes a personal value that lies beside a case's journal: a field or document, by
// name or title; Reason for all reasons, notes and answers; Applicant for who applied, as
// Applied names them, with the handle by which their cases are found. Relatives that were given the value lose it, too. The journal keeps that
// it was there, and who had it erased. Why they did (cmd.Values has a Reason) lies beside
// it and is never erased, so it must name nobody. The head of the unit that has the case,
// or had it last, may erase, also when the case has ended. Copies of the store made before
// still have the value.
func (e *Engine) Erase(ctx context.Context, cmd Command, field string) (Answer, error) {
	cmd.Event, cmd.Lacks = casefile.EventErase, []string{field}
	r, err := e.newRequest(ctx, cmd, nil)
	if err != nil {
		return Answer{}, err
	}
	left, err := e.selectErased(ctx, r, field)
	if err != nil {
		return Answer{}, err
	}
	a, err := e.execute(ctx, r)
	var refused *RefusedError
	if errors.As(err, &refused) && refused.Refusal.Code == casefile.CodeNeeds && len(r.erase) == 0 && len(left) > 0 {
		refused.Refusal.Reason = i18n.Textf("%v; còn: %v", "%v; there are: %v", refused.Refusal.Reason, bilingual(left.format(i18n.VI), left.format(i18n.EN)))
	}
	if err != nil {
		return a, err
	}
	// Whoever reads the log does so, too, should this be cut short.
	return a, wrap(e.node.Erase(ctx, r.key, &a.Entry))
}

// selectErased makes the request one that erases the values of a field. It returns all that
// could be erased.
func (e *Engine) selectErased(ctx context.Context, r *request, field string) (candidates, error) {
	_, m, err := e.loadCase(ctx, r.key.District, r.key.Case.String())
	if err != nil {
		return nil, err
	}
	applied, err := e.applicantField(ctx, m)
	if err != nil {
		return nil, err
	}
	beside, err := e.store.Private(ctx, r.key.District, r.key.Case)
	if err != nil {
		return nil, wrap(err)
	}
	left := erasableValues(m, beside, applied)
	if known, err := left.find(Noun{}, field); err == nil {
		field = known
	}
	r.erase = []casefile.Document{}
	for _, p := range beside {
		meant := p.Name == field || field == Applicant && (p.Name == record.ApplicantName || p.Name == applied)
		if meant && len(p.Value) > 0 {
			r.erase = append(r.erase, casefile.Document{Name: p.Name, Commitment: record.Commitment(p.Salt, p.Value)})
		}
	}
	return left, nil
}

// erasableValues are the personal values that are left beside a journal, as people name them.
// applied is the field that names who applied.
func erasableValues(m *procedure.Machine, beside []store.PrivateValue, applied string) (left candidates) {
	add := func(id string, title i18n.Text) {
		if !slices.ContainsFunc(left, func(c candidate) bool { return c.id == id }) {
			left.add(id, false, title.VI, title.EN)
		}
	}
	for _, p := range beside {
		if len(p.Value) == 0 {
			continue
		}
		if p.Name == record.ApplicantName || p.Name == applied {
			add(Applicant, bilingual("Người nộp", "Applicant"))
		}
		if f := m.Field(p.Name); f != nil {
			add(p.Name, f.Title)
		} else if d := m.Document(p.Name); d != nil {
			add(p.Name, d.Title)
		} else if p.Name == Reason {
			add(Reason, bilingual("Lý do", "Reason"))
		}
	}
	return left
}

// Reasons returns the reasons and notes of a case by the entries that bear them, as far as a
// person may read them; "" is who keeps the store, from whom nothing is hidden. readable
// says whether they may; if so, one that is missing was erased. Nobody may in a copy for an
// audit, which has none.
func (e *Engine) Reasons(ctx context.Context, district, id, person string) (said map[int64]string, readable bool, err error) {
	c, _, err := e.loadCase(ctx, district, id)
	if err == nil && person != "" {
		readable, err = e.MayRead(ctx, c.District, c.ID, person)
	}
	if err != nil || person != "" && !readable {
		return nil, false, err
	}
	if is, err := e.BackupInfo(ctx); err != nil || is.ForAudit {
		return nil, false, err
	}
	beside, err := e.privateValues(ctx, c)
	said = map[int64]string{}
	for _, p := range beside {
		if (p.Name == Reason || p.Name == record.ErasureName) && len(p.Value) > 0 {
			said[p.Seq] = string(p.Value)
		}
	}
	return said, true, err
}

// MayRead reports whether a person may read what lies beside the journal of a case:
// personal values, reasons and papers. The applicant may, and who serves in a unit that
// has the case or once had it.
func (e *Engine) MayRead(ctx context.Context, district, id, person string) (bool, error) {
	if _, err := parseCaseID(id); err != nil {
		return e.mayReadWatched(ctx, district, id, person)
	}
	c, _, err := e.loadCase(ctx, district, id)
	if err != nil {
		return false, err
	}
	d, err := e.node.Districts.Refresh(ctx, c.District)
	if err != nil {
		return false, wrap(err)
	}
	now, err := e.nowFor(ctx, c)
	if err != nil {
		return false, err
	}
	return casefile.MayRead(d.Timeline, c, person, now), nil
}

// PersonalValues returns the personal values and the reasons that lie beside a
// case's journal, the last of each name; those erased are not there.
func (e *Engine) PersonalValues(ctx context.Context, district, id string) (map[string]string, error) {
	c, m, err := e.loadCase(ctx, district, id)
	if err != nil {
		return nil, err
	}
	beside, err := e.privateValues(ctx, c)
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
	return out, err
}

// privateValues returns the values that are stored with a case outside the hash chain.
func (e *Engine) privateValues(ctx context.Context, c *casefile.Case) ([]store.PrivateValue, error) {
	id, err := parseCaseID(c.ID)
	if err != nil {
		return nil, err
	}
	values, err := e.store.Private(ctx, c.District, id)
	return values, wrap(err)
}
