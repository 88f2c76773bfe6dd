package engine

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Erase removes a personal value of a case, and of the relatives that were given it. field
// is the name or title of a field or document; or Reason for all reasons, notes and answers;
// or Applicant for the applicant's name and the handle by which their cases are found.
//
// The head of the unit that holds or last held the case may erase, even after the case has
// ended. The journal records that the value existed and who erased it. The command's own
// Reason is never erased, so it must not name anyone. Earlier backups still have the value.
func (e *Engine) Erase(ctx context.Context, cmd Command, field string) (Answer, error) {
	cmd.Event, cmd.Lacks = casefile.EventErase, []string{field}
	r, err := e.newRequest(ctx, cmd, nil)
	if refused, ok := errors.AsType[*RefusedError](err); ok && refused.Refusal.Code == casefile.CodeWatched {
		refused.Refusal.Reason = bilingual(
			`dữ liệu của hồ sơ này lấy từ các danh sách; để xóa họ tên hoặc điện thoại, đọc lại các danh sách ấy bằng case watch với --column "TIÊU ĐỀ=none"`,
			`this dossier's values come from lists; to remove names or telephone numbers, read the same lists again with case watch and --column "HEADING=none"`)
	}
	if err != nil {
		return Answer{}, err
	}
	erasable, err := e.selectErased(ctx, r, field)
	if err != nil {
		return Answer{}, err
	}
	a, err := e.execute(ctx, r)
	var refused *RefusedError
	if errors.As(err, &refused) && refused.Refusal.Code == casefile.CodeNeeds && len(r.erase) == 0 && len(erasable) > 0 {
		refused.Refusal.Reason = i18n.Textf("%v; còn: %v", "%v; remaining: %v", refused.Refusal.Reason, erasable.list(len(erasable)))
	}
	if err != nil {
		return a, err
	}
	// If this is interrupted, the delivery of the entry completes it.
	return a, wrap(e.node.Erase(ctx, r.key, &a.Entry))
}

// selectErased sets r.erase to the values of a field. It returns everything that could be erased.
func (e *Engine) selectErased(ctx context.Context, r *request, field string) (candidates, error) {
	_, m, err := e.loadCase(ctx, r.key.District, r.key.Case.String())
	if err != nil {
		return nil, err
	}
	nameField, err := e.applicantField(ctx, m)
	if err != nil {
		return nil, err
	}
	private, err := e.store.Private(ctx, r.key.District, r.key.Case)
	if err != nil {
		return nil, wrap(err)
	}
	erasable := erasableValues(m, private, nameField)
	if id, err := erasable.find(Noun{}, field); err == nil {
		field = id
	}
	r.erase = []casefile.Document{}
	for _, p := range private {
		isSelected := p.Name == field || field == Applicant && (p.Name == record.ApplicantName || p.Name == nameField)
		if isSelected && len(p.Value) > 0 {
			r.erase = append(r.erase, casefile.Document{Name: p.Name, Commitment: record.Commitment(p.Salt, p.Value)})
		}
	}
	return erasable, nil
}

// erasableValues returns the remaining personal values of a case as candidates. nameField
// is the field with the applicant's name.
func erasableValues(m *procedure.Machine, private []store.PrivateValue, nameField string) (erasable candidates) {
	add := func(id string, title i18n.Text) {
		if !slices.ContainsFunc(erasable, func(c candidate) bool { return c.id == id }) {
			erasable.add(id, false, title)
		}
	}
	for _, p := range private {
		if len(p.Value) == 0 {
			continue
		}
		if p.Name == record.ApplicantName || p.Name == nameField {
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
	return erasable
}

// Reasons returns the reasons and notes of a case, by the sequence of their entry. readable reports
// whether person may read them; if so, a missing reason was erased. An empty person is the operator
// of the store, who may read everything. Nobody can read them in an audit copy, which has none.
func (e *Engine) Reasons(ctx context.Context, district, id, person string) (reasons map[int64]string, readable bool, err error) {
	c, _, err := e.loadCase(ctx, district, id)
	if err == nil && person != "" {
		readable, err = e.MayRead(ctx, c.District, c.ID, person)
	}
	if err != nil || person != "" && !readable {
		return nil, false, err
	}
	if backup, err := e.BackupInfo(ctx); err != nil || backup.ForAudit {
		return nil, false, err
	}
	private, err := e.privateValues(ctx, c)
	reasons = map[int64]string{}
	for _, p := range private {
		if (p.Name == Reason || p.Name == record.ErasureName) && len(p.Value) > 0 {
			reasons[p.Seq] = string(p.Value)
		}
	}
	return reasons, true, err
}

// MayRead reports whether a person may read the personal values, reasons and papers of a case.
// The applicant may, and so may anyone who serves in a unit that holds or once held the case.
func (e *Engine) MayRead(ctx context.Context, district, id, person string) (bool, error) {
	if _, err := parseCaseID(id); err != nil {
		return e.mayReadWatched(ctx, district, id, person)
	}
	c, _, err := e.loadCase(ctx, district, id)
	if err != nil {
		return false, err
	}
	reg, err := e.node.Districts.Refresh(ctx, c.District)
	if err != nil {
		return false, wrap(err)
	}
	now, err := e.nowFor(ctx, c)
	if err != nil {
		return false, err
	}
	return casefile.MayRead(reg.Timeline, c, person, now), nil
}

// PersonalValues returns the current personal values of a case and its last Reason, by
// name. Erased values are missing. It does not check who is asking; see [Engine.MayRead].
func (e *Engine) PersonalValues(ctx context.Context, district, id string) (map[string]string, error) {
	c, m, err := e.loadCase(ctx, district, id)
	if err != nil {
		return nil, err
	}
	private, err := e.privateValues(ctx, c)
	out := map[string]string{}
	for _, p := range private {
		// The value of a move that was taken back is still stored, but is not the case's.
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
