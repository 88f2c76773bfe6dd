package engine

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/tenant"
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

// recognise stores a handle of Opening.Applicant with the opening. Unless the caller named a case
// to follow, it makes the new case follow the applicant's latest case of this procedure that was
// recently withdrawn or refused, or their case of any procedure that was recently voided.
// It may be a new matter all the same, which only people can tell.
func (c *call) recognise(ctx context.Context, r *request) error {
	f := r.newCase
	if r.opening.Applicant != "" {
		handle, err := c.handle(ctx, r, f.District)
		if errors.Is(err, store.ErrNotFound) {
			return nil // no such district, which the opening will report
		}
		if err != nil {
			return err
		}
		r.private = append(r.private, store.PrivateValue{Name: store.HandleName, Value: handle})
	}
	if f.Follows != "" {
		return nil
	}
	keys, err := c.casesByHandle(ctx, r)
	if err != nil {
		return err
	}
	named, err := c.casesByName(ctx, r)
	if err != nil {
		return err
	}
	for _, k := range named {
		if !slices.Contains(keys, k) {
			keys = append(keys, k)
		}
	}
	if keys, err = withoutHidden(ctx, c, keys, func(k *store.Key) store.Key { return *k }); err != nil || len(keys) == 0 {
		return err
	}
	rows, err := c.node.Rows(ctx, keys)
	if err != nil {
		return err
	}
	var candidates []store.Row
	for _, row := range rows {
		earlier, err := c.decodeRow(ctx, &row)
		if err != nil {
			return err
		}
		may, err := c.mayFollow(ctx, r, earlier.Machine)
		if err != nil {
			return err
		}
		isKnown, err := c.mayBeFollowedFrom(ctx, r, earlier)
		if err != nil {
			return err
		}
		if may && isKnown {
			candidates = append(candidates, row)
		}
	}
	return c.inferPredecessor(ctx, r, f, candidates)
}

// casesByHandle returns the cases that Opening.Applicant has under the procedure of the opening.
func (c *call) casesByHandle(ctx context.Context, r *request) (keys []store.Key, err error) {
	if r.opening.Applicant == "" {
		return nil, nil
	}
	logs, err := c.registry.Logs(ctx, r.key.District)
	if err != nil {
		return nil, err
	}
	for _, name := range logs {
		handle, err := c.handle(ctx, r, name) // each district has its own secret
		if err != nil {
			return nil, err
		}
		ids, err := c.store.CasesByHandle(ctx, name, handle, maxApplicantCases)
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			keys = append(keys, store.Key{District: name, Case: id})
		}
	}
	return keys, nil
}

// casesByName returns recent cases of an opening's applicant that no case follows, and that the handle
// may not find: voided ones of any procedure, and those in which the applicant was corrected.
func (c *call) casesByName(ctx context.Context, r *request) (found []store.Key, err error) {
	who := c.applicantOfOpening(ctx, r)
	if who.isUnknown() {
		return nil, nil
	}
	keys, err := c.recentlyVoided(ctx, r.key.District)
	if err != nil {
		return nil, err
	}
	for _, text := range who.ids {
		ids, err := c.searchPastHidden(ctx, r.key.District, maxApplicantCases, func(limit int) ([]uuid.UUID, error) {
			return c.store.Search(ctx, r.key.District, text, limit)
		})
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			if k := (store.Key{District: r.key.District, Case: id}); !slices.Contains(keys, k) {
				keys = append(keys, k)
			}
		}
	}
	if len(keys) == 0 {
		return nil, nil
	}
	rows, err := c.node.Rows(ctx, keys)
	if err != nil {
		return nil, err
	}
	for i := range rows {
		row := &rows[i]
		outcome := procedure.Outcome(row.Outcome)
		if outcome != procedure.Cancelled && (!mayResubmit(outcome) || len(who.ids) == 0) || r.now.Sub(row.At) > resubmissionWindow {
			continue
		}
		earlier, err := c.decodeRow(ctx, row)
		if err != nil {
			return nil, err
		}
		theirs, err := c.applicantOf(ctx, earlier, earlier.Seq)
		if err != nil {
			return nil, err
		}
		isRenamed := mayResubmit(outcome) && len(theirs.ids) > 1 && slices.Contains(theirs.ids[1:], who.ids[0])
		if !isRenamed && !(earlier.Voided && who.is(theirs)) {
			continue
		}
		k := store.Key{District: row.District, Case: row.Case}
		isFollowed, err := c.isFollowed(ctx, k)
		if err != nil {
			return nil, err
		}
		if !isFollowed {
			found = append(found, k)
		}
	}
	return found, nil
}

// rememberVoided stores an item for a voided case, and removes the items that are too old to matter.
func (c *call) rememberVoided(ctx context.Context, k store.Key, at time.Time) error {
	items, err := kv.Voided.Items(ctx, c.store, k.District)
	if err != nil {
		return tenant.Wrap(err)
	}
	changes := []store.Item{kv.Voided.Item(k.Case.String(), []byte(at.Format(time.RFC3339)))}
	for _, item := range items {
		if then, _ := time.Parse(time.RFC3339, string(item.Value)); at.Sub(then) > resubmissionWindow {
			changes = append(changes, kv.Voided.Deletion(item.Name))
		}
	}
	return tenant.Wrap(kv.Write(ctx, c.store, k.District, changes...))
}

// recentlyVoided returns the cases that rememberVoided has stored.
func (c *call) recentlyVoided(ctx context.Context, district string) (keys []store.Key, err error) {
	items, err := kv.Voided.Items(ctx, c.store, district)
	for _, item := range items {
		keys = append(keys, node.CaseKey(district, item.Name))
	}
	return keys, err
}

// applicant is what a case says about who its applicant is. Each list holds what was entered and
// its corrections, without case, spacing and diacritics.
type applicant struct {
	ids     []string // Opening.Applicant
	numbers []string // the first personal number that reception asks for
	names   []string
}

// add takes in a personal value of a case, if it is about the applicant.
func (a *applicant) add(d *describe.Case, name, value string) {
	values := record.SearchValues("", value)
	if len(values) == 0 {
		return
	}
	switch text := string(values[0].Value); name {
	case record.ApplicantName:
		a.ids = append(a.ids, text)
	case d.ApplicantField():
		a.names = append(a.names, text)
	case d.ApplicantNumberField():
		a.numbers = append(a.numbers, text)
	}
}

func (a applicant) isUnknown() bool { return len(a.ids)+len(a.numbers)+len(a.names) == 0 }

// is reports whether two applicants are the same, by the surest thing that is known of both.
func (a applicant) is(b applicant) bool {
	for _, both := range [][2][]string{{a.ids, b.ids}, {a.numbers, b.numbers}, {a.names, b.names}} {
		if len(both[0]) > 0 && len(both[1]) > 0 {
			return slices.ContainsFunc(both[0], func(text string) bool { return slices.Contains(both[1], text) })
		}
	}
	return false
}

// applicantOf returns the applicant of a case, as entered up to entry seq and not erased.
func (c *call) applicantOf(ctx context.Context, l node.StoredCase, seq int64) (a applicant, err error) {
	d := &describe.Case{File: l.Case, Machine: l.Machine}
	if err := c.addProcedure(ctx, d); err != nil {
		return a, err
	}
	k := node.CaseKey(l.District, l.ID)
	private, err := c.store.Private(ctx, k.District, k.Case)
	for _, p := range private {
		if p.Seq <= seq {
			a.add(d, p.Name, string(p.Value))
		}
	}
	for _, list := range [...][]string{a.numbers, a.names} { // correcting the value that Opening.Applicant repeats corrects both
		if len(a.ids) > 0 && len(list) > 0 && list[0] == a.ids[0] {
			a.ids = append(a.ids, list[1:]...)
		}
	}
	return a, tenant.Wrap(err)
}

// applicantOfOpening returns the applicant of a case to open. If its procedure cannot be found they
// are unknown, and the opening will say why.
func (c *call) applicantOfOpening(ctx context.Context, r *request) (a applicant) {
	if r.opening.Applicant == "" && len(r.cmd.Values) == 0 {
		return a
	}
	tx, err := c.node.Load(ctx, r.target())
	if err != nil {
		return a
	}
	d := &describe.Case{File: r.newCase, Machine: tx.Loaded.Machine}
	tx.Close()
	if c.addProcedure(ctx, d) != nil {
		return a
	}
	a.add(d, record.ApplicantName, r.opening.Applicant)
	for name, value := range r.cmd.Values {
		a.add(d, name, value)
	}
	return a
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
