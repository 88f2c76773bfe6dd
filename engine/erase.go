package engine

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// erase executes a command that erases a personal value.
func (c *call) erase(ctx context.Context, r *request) (Result, error) {
	current, err := c.loadCase(ctx, r.key)
	if err != nil {
		return Result{}, err
	}
	d, err := c.describeFully(ctx, current)
	if err != nil {
		return Result{}, err
	}
	erasable, err := c.selectErased(ctx, r, d)
	if err != nil {
		return Result{}, err
	}
	result, err := c.execute(ctx, r)
	if refused, ok := errors.AsType[*RefusedError](err); ok && refused.Refusal.Code == casefile.CodeNeeds && len(r.erase) == 0 && len(erasable) > 0 {
		refused.Refusal.Reason = i18n.Textf("%v; còn: %v", "%v; remaining: %v", refused.Refusal.Reason, erasable.list(len(erasable)))
		refused.Detail.Reason = refused.Refusal.Reason.In(c.client.lang)
	}
	if err != nil {
		return result, err
	}
	// If this is interrupted, the delivery of the entry completes it.
	return result, wrap(c.node.Erase(ctx, r.key, &result.Entry))
}

// eraseWatchedError rewords the refusal of a watched dossier for a command that erases. Its official
// system cannot remove what is stored here.
func (c *call) eraseWatchedError(refused *RefusedError) error {
	refused.Refusal.Event, refused.Refusal.Reason = Erase, bilingual(
		"dữ liệu của hồ sơ này lấy từ các danh sách; để xóa họ tên hoặc điện thoại, đọc lại các danh sách ấy và bỏ các cột đó",
		"this dossier's values come from lists; to remove names or telephone numbers, read the same lists again without those columns")
	return c.refused(refused.District, refused.Case, refused.Refusal)
}

// selectErased sets r.erase to the values of the command's field. It returns everything that
// could be erased.
func (c *call) selectErased(ctx context.Context, r *request, d *describe.Case) (candidates, error) {
	private, err := c.store.Private(ctx, r.key.District, r.key.Case)
	if err != nil {
		return nil, wrap(err)
	}
	field, nameField := r.cmd.Field, d.ApplicantField()
	erasable := erasableValues(d.Machine, private, nameField)
	if id, err := erasable.find("", field); err == nil {
		field = id
	}
	_, isItem := casefile.ItemTitle(field)
	r.erase = []casefile.Document{}
	for _, p := range private {
		isSelected := p.Name == field || isItem && p.Name == record.ItemWords(field) || field == Applicant && (p.Name == record.ApplicantName || p.Name == nameField)
		if isSelected && len(p.Value) > 0 {
			r.erase = append(r.erase, erasedValue(d.Machine, p))
		}
	}
	return erasable, nil
}

// erasedValue returns what an erasure records of a private value. That of a paper names its files.
func erasedValue(m *procedure.Machine, p store.PrivateValue) casefile.Document {
	erased := casefile.Document{Name: p.Name, Commitment: record.Commitment(p.Salt, p.Value)}
	if _, isItem := casefile.ItemTitle(p.Name); isItem || m.Document(p.Name) != nil {
		_, erased.Files, _ = record.DecodeFiles(p.Value)
	}
	return erased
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
		} else if title, isItem := casefile.ItemTitle(strings.TrimPrefix(p.Name, "@")); isItem {
			add(strings.TrimPrefix(p.Name, "@"), title)
		} else if p.Name == Reason {
			add(Reason, bilingual("Lý do", "Reason"))
		}
	}
	return erasable
}
