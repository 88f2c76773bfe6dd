package engine

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

const (
	// resubmissionWindow is how long after a withdrawal or refusal the applicant's next case
	// counts as a resubmission.
	resubmissionWindow = 30 * 24 * time.Hour
	// maxApplicantCases is how many earlier cases of an applicant are considered.
	maxApplicantCases = 20
)

// recognise stores a handle of the applicant with the opening of f. Unless the caller named a
// case to follow, it makes f follow the applicant's latest case of this procedure that was
// recently withdrawn or refused, or their case of any procedure that was recently voided.
// It may be a new matter all the same, which only people can tell.
func (c *call) recognise(ctx context.Context, r *request, f *casefile.Case) error {
	handle, err := c.handle(ctx, r, f.District)
	if errors.Is(err, store.ErrNotFound) {
		return nil // no such district, which the opening will report
	}
	if err != nil {
		return err
	}
	r.private = append(r.private, store.PrivateValue{Name: store.HandleName, Value: handle})
	if f.Follows != "" {
		return nil
	}
	logs, err := c.logs(ctx, f.District)
	if err != nil {
		return err
	}
	var keys []store.Key
	for _, name := range logs {
		if handle, err = c.handle(ctx, r, name); err != nil { // each district has its own secret
			return err
		}
		ids, err := c.store.CasesByHandle(ctx, name, handle, maxApplicantCases)
		if err != nil {
			return err
		}
		for _, id := range ids {
			keys = append(keys, store.Key{District: name, Case: id})
		}
	}
	others, err := c.voidedElsewhere(ctx, r, keys)
	if err != nil {
		return err
	}
	keys = append(keys, others...)
	if keys, err = withoutHidden(ctx, c, keys, func(k *store.Key) store.Key { return *k }); err != nil || len(keys) == 0 {
		return err
	}
	rows, err := c.store.Rows(ctx, keys)
	if err != nil {
		return err
	}
	return c.inferPredecessor(ctx, r, f, rows)
}

// voidedElsewhere returns the applicant's cases of other procedures that may have been voided,
// and those that may follow them. Handles differ by procedure, so it searches by the applicant.
func (e *Engine) voidedElsewhere(ctx context.Context, r *request, known []store.Key) (found []store.Key, err error) {
	district, applicant := r.key.District, r.opening.Applicant
	values := record.SearchValues("", applicant)
	if len(values) == 0 {
		return nil, nil
	}
	ids, err := e.store.Search(ctx, district, string(values[0].Value), maxApplicantCases)
	var keys []store.Key
	for _, id := range ids {
		if k := (store.Key{District: district, Case: id}); !slices.Contains(known, k) {
			keys = append(keys, k)
		}
	}
	if err != nil || len(keys) == 0 {
		return nil, err
	}
	rows, err := e.store.Rows(ctx, keys)
	if err != nil {
		return nil, err
	}
	isSame := func(p store.PrivateValue) bool {
		return p.Name == record.ApplicantName && bytes.Equal(record.Handle(nil, "", string(p.Value)), record.Handle(nil, "", applicant))
	}
	for _, row := range rows {
		if procedure.Outcome(row.Outcome) != procedure.Cancelled && row.Follows == uuid.Nil {
			continue
		}
		private, err := e.store.Private(ctx, district, row.Case)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(private, isSame) {
			found = append(found, store.Key{District: district, Case: row.Case})
		}
	}
	return found, nil
}

// handle returns the value by which the cases of this applicant and procedure are found in
// a district.
func (e *Engine) handle(ctx context.Context, r *request, district string) ([]byte, error) {
	secret, err := e.secret(ctx, district)
	if err != nil {
		return nil, err
	}
	return record.Handle(secret, r.opening.Procedure, r.opening.Applicant), nil
}

// inferPredecessor makes c follow the case among rows that it resubmits, if there is one.
func (e *Engine) inferPredecessor(ctx context.Context, r *request, c *casefile.Case, rows []store.Row) error {
	slices.SortFunc(rows, func(a, earlier store.Row) int { return earlier.At.Compare(a.At) })
	for _, row := range rows {
		ending := !row.Wake.IsZero() && !row.Wake.After(r.now) // it may have ended without a sweep
		outcome := procedure.Outcome(row.Outcome)
		ended := (mayResubmit(outcome) || outcome == procedure.Cancelled) && r.now.Sub(row.At) <= resubmissionWindow
		if !ending && !ended || slices.ContainsFunc(rows, func(other store.Row) bool { return other.Follows == row.Case }) {
			continue
		}
		earlier, err := e.node.Predecessor(ctx, store.Key{District: row.District, Case: row.Case}, r.opening.Procedure, r.now)
		if err != nil {
			return err
		}
		state, err := e.node.Districts.Get(ctx, c.District)
		if err != nil {
			return err
		}
		ago := r.now.Sub(earlier.Ended)
		if ago >= 0 && (mayResubmit(earlier.Outcome) && ago <= resubmissionWindow || earlier.TakesOver(state.LatestCalendar(), r.now)) {
			earlier.Inferred = true
			c.Follows, c.Predecessor = row.Case.String(), earlier
			return nil
		}
	}
	return nil
}

// mayResubmit reports whether an outcome lets the applicant hand the case in again.
func mayResubmit(o procedure.Outcome) bool { return o == procedure.Withdrawn || o == procedure.Refused }

// secret returns a district's secret. It never changes, so it is cached.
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
