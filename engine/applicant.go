package engine

import (
	"context"
	"errors"
	"slices"
	"time"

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

// recognise stores a handle of the applicant with the opening of c. Unless the caller named a
// case to follow, it makes c follow the applicant's latest case of this procedure that was
// recently withdrawn or refused. It may be a new matter all the same, which only people can tell.
func (e *Engine) recognise(ctx context.Context, r *request, c *casefile.Case) error {
	handle, err := e.handle(ctx, r, c.District)
	if errors.Is(err, store.ErrNotFound) {
		return nil // no such district, which the opening will report
	}
	if err != nil {
		return err
	}
	r.private = append(r.private, store.PrivateValue{Name: store.HandleName, Value: handle})
	if c.Follows != "" {
		return nil
	}
	logs, err := e.logs(ctx, c.District)
	if err != nil {
		return err
	}
	var keys []store.Key
	for _, name := range logs {
		if handle, err = e.handle(ctx, r, name); err != nil { // each district has its own secret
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
		ended := mayResubmit(procedure.Outcome(row.Outcome)) && r.now.Sub(row.At) <= resubmissionWindow
		if !ending && !ended || slices.ContainsFunc(rows, func(other store.Row) bool { return other.Follows == row.Case }) {
			continue
		}
		earlier, err := e.node.Predecessor(ctx, store.Key{District: row.District, Case: row.Case}, r.opening.Procedure, r.now)
		if err != nil {
			return err
		}
		if ago := r.now.Sub(earlier.Ended); mayResubmit(earlier.Outcome) && ago >= 0 && ago <= resubmissionWindow {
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
