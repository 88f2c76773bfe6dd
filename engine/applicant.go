package engine

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

const (
	// resubmissionWindow is for how long after its end a case that was given back is taken up by
	// the next one of the same applicant.
	resubmissionWindow = 30 * 24 * time.Hour
	// maxApplicantCases is how many cases of one applicant are looked at.
	maxApplicantCases = 20
)

// recognise keeps a handle of the applicant beside the opening of c. Unless the
// caller named a case to follow, c follows the last one of this applicant and
// procedure that was given back shortly before: what comes again is no new
// matter. It may be one all the same, which only people can tell.
func (e *Engine) recognise(ctx context.Context, r *request, c *casefile.Case) error {
	handle, err := e.handle(ctx, r, c.District)
	if errors.Is(err, store.ErrNotFound) {
		return nil // nor will the case be opened
	}
	if err != nil {
		return err
	}
	r.private = append(r.private, store.PrivateValue{Name: store.HandleName, Value: handle})
	if c.Follows != "" {
		return nil
	}
	logs, err := e.Logs(ctx, c.District)
	if err != nil {
		return err
	}
	var keys []store.Key
	for _, name := range logs {
		if handle, err = e.handle(ctx, r, name); err != nil { // each log has a secret of its own
			return err
		}
		ids, err := e.store.CasesByHandle(ctx, name, handle, maxApplicantCases)
		if err != nil {
			return err
		}
		for _, id := range ids {
			keys = append(keys, store.Key{District: name, Case: id})
		}
	}
	if len(keys) == 0 {
		return nil
	}
	rows, err := e.store.Rows(ctx, keys)
	if err != nil {
		return err
	}
	return e.inferPredecessor(ctx, r, c, rows)
}

// handle is what the cases of the applicant and procedure bear in a district.
func (e *Engine) handle(ctx context.Context, r *request, district string) ([]byte, error) {
	secret, err := e.secret(ctx, district)
	if err != nil {
		return nil, err
	}
	return record.Handle(secret, r.opening.Procedure, r.opening.Applicant), nil
}

// inferPredecessor lets c follow the case among rows that it goes on with, if there is
// one.
func (e *Engine) inferPredecessor(ctx context.Context, r *request, c *casefile.Case, rows []store.Row) error {
	slices.SortFunc(rows, func(a, b store.Row) int { return b.At.Compare(a.At) })
	for _, row := range rows {
		ending := !row.Wake.IsZero() && !row.Wake.After(r.now) // perhaps, and nobody swept
		ended := mayResubmit(procedure.Outcome(row.Outcome)) && r.now.Sub(row.At) <= resubmissionWindow
		if !ending && !ended || slices.ContainsFunc(rows, func(other store.Row) bool { return other.Follows == row.Case }) {
			continue
		}
		b, err := e.node.Predecessor(ctx, store.Key{District: row.District, Case: row.Case}, r.opening.Procedure, r.now)
		if err != nil {
			return err
		}
		if ago := r.now.Sub(b.Ended); mayResubmit(b.Outcome) && ago >= 0 && ago <= resubmissionWindow {
			b.Inferred = true
			c.Follows, c.Predecessor = row.Case.String(), b
			return nil
		}
	}
	return nil
}

// mayResubmit reports whether a case ended so that its applicant may hand it in
// again.
func mayResubmit(o procedure.Outcome) bool { return o == procedure.Withdrawn || o == procedure.Refused }

// secret is a district's, which never changes.
func (e *Engine) secret(ctx context.Context, district string) ([]byte, error) {
	if s, ok := e.secrets.Load(district); ok {
		return s.([]byte), nil
	}
	s, err := e.store.Secret(ctx, district)
	if err == nil {
		e.secrets.Store(district, s)
	}
	return s, err
}

// ApplicantName names who applied for a case, as far as a person may read it; "" is who keeps
// the store. The name is the first personal text for which the opening asks, in the order
// of the procedure's file. It is "" where there is none, and where it was erased.
func (e *Engine) ApplicantName(ctx context.Context, district, id, person string) (string, error) {
	c, m, err := e.loadCase(ctx, district, id)
	if err != nil {
		return "", err
	}
	field, err := e.applicantField(ctx, m)
	if err != nil || field == "" {
		return "", err
	}
	if person != "" {
		if may, err := e.MayRead(ctx, district, id, person); err != nil || !may {
			return "", err
		}
	}
	beside, err := e.privateValues(ctx, c)
	name := ""
	for _, p := range beside {
		if p.Name == field && len(p.Value) > 0 {
			name = string(p.Value)
		}
	}
	return name, err
}

// applicantField is the field that names who applied, "" for none.
func (e *Engine) applicantField(ctx context.Context, m *procedure.Machine) (string, error) {
	known, err := e.node.Machines.Find(ctx, m.Name, m.Version)
	if err != nil {
		return "", wrap(err)
	}
	for _, n := range known.Definition.Open.Needs {
		if f := m.Field(n.Name); f != nil && f.Personal && f.Type == procedure.String {
			return f.Name, nil
		}
	}
	return "", nil
}

// receiptAlphabet has no vowels, so that no words come about, and no letter that looks like a
// digit or like another.
const receiptAlphabet = "BCDFGHJKLMNPQRSTVWXZ"

// ReceiptCode returns the eight letters that stand beside the number of a case on its receipt.
// Whoever has both may ask where the case is, without signing in. They are made of the
// secret of the district, so that no receipt tells those of another.
func (e *Engine) ReceiptCode(ctx context.Context, district, id string) (string, error) {
	c, _, err := e.loadCase(ctx, district, id)
	if err != nil {
		return "", err
	}
	secret, err := e.secret(ctx, c.District)
	if err != nil {
		return "", wrap(err)
	}
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte("receipt " + c.ID))
	n := binary.BigEndian.Uint64(mac.Sum(nil))
	letters := make([]byte, 8)
	for i := range letters {
		letters[i] = receiptAlphabet[n%uint64(len(receiptAlphabet))]
		n /= uint64(len(receiptAlphabet))
	}
	return string(letters), nil
}
