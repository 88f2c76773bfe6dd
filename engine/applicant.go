package engine

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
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
	// maxNamesakes is how many cases with one name, number or scan are examined.
	maxNamesakes = 200
	// maxLatestEntries is how many entries an opening reads for the endings that no summary shows yet.
	maxLatestEntries = 100
)

// applicantMatcher is a call that recognises an applicant in other cases: in those that an opening may resubmit, and
// in those that it may duplicate.
type applicantMatcher struct{ *core.Call }

// earlierCase is a case that an opening may resubmit.
type earlierCase struct {
	txn.StoredCase
	isNamesake bool // see casefile.Predecessor.Namesake
}

// earlierCases selects from rows the cases of an opening's applicant that may have ended recently, and that the caller
// may know of. Those of namesakes come last.
func (m applicantMatcher) earlierCases(ctx context.Context, r *request, who applicant, rows []store.Row, byHandle []store.Key) ([]earlierCase, error) {
	var own, namesakes []earlierCase
	for i := range rows {
		row := &rows[i]
		if !mayHaveEndedRecently(row, r.now) {
			continue
		}
		earlier, err := m.DecodeRow(ctx, row)
		if err != nil {
			return nil, err
		}
		if !earlier.Voided && earlier.Procedure != r.opening.Procedure {
			continue
		}
		theirs, err := m.applicantOf(ctx, earlier, earlier.Seq)
		if err != nil {
			return nil, err
		}
		how := who.compare(theirs)
		k := store.Key{District: row.District, Case: row.Case}
		if slices.Contains(byHandle, k) {
			how = samePerson
		}
		if how == different || how == sameName && earlier.Machine.Confidential {
			continue
		}
		if how == sameName && earlier.Voided && r.cmd.Actor == Applicant {
			continue // it may be a stranger's, and no officer is there to notice
		}
		isHidden, err := m.Rights.Hides(ctx, k)
		if err != nil {
			return nil, err
		}
		if isHidden {
			continue
		}
		candidate := earlierCase{StoredCase: earlier, isNamesake: how == sameName && !earlier.Voided}
		if candidate.isNamesake {
			namesakes = append(namesakes, candidate)
		} else {
			own = append(own, candidate)
		}
	}
	return append(own, namesakes...), nil
}

// mayHaveEndedRecently reports whether a case was withdrawn, refused or voided within resubmissionWindow, or may have
// been ended by a timer that has not fired yet.
func mayHaveEndedRecently(row *store.Row, now time.Time) bool {
	if !row.Wake.IsZero() && !row.Wake.After(now) {
		return true
	}
	outcome := procedure.Outcome(row.Outcome)
	return (mayResubmit(outcome) || outcome == procedure.Cancelled) && now.Sub(row.At) <= resubmissionWindow
}

// casesByHandle returns the cases that Opening.Applicant has under the procedure of the opening.
func (m applicantMatcher) casesByHandle(ctx context.Context, r *request) (keys []store.Key, err error) {
	if r.opening.Applicant == "" {
		return nil, nil
	}
	logs, err := m.Districts.Logs(ctx, r.key.District)
	if err != nil {
		return nil, err
	}
	for _, name := range logs {
		handle, err := m.handle(ctx, r, name) // each district has its own secret
		if err != nil {
			return nil, err
		}
		ids, err := m.Store.CasesByHandle(ctx, name, handle, maxApplicantCases)
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			keys = append(keys, store.Key{District: name, Case: id})
		}
	}
	return keys, nil
}

// similarCases returns the cases of a lineage that may be an applicant's, hidden ones included: those that their handle
// has found, those that a search finds, and those that were recently voided. The last changed comes first.
func (m applicantMatcher) similarCases(ctx context.Context, r *request, who applicant, byHandle []store.Key) ([]store.Row, error) {
	if who.isUnknown() && len(byHandle) == 0 {
		return nil, nil
	}
	logs, err := m.Districts.Logs(ctx, r.key.District)
	if err != nil {
		return nil, err
	}
	voided, err := m.recentlyVoided(ctx, r.key.District)
	if err != nil {
		return nil, err
	}
	found := map[store.Key]bool{}
	for _, k := range slices.Concat(byHandle, voided) {
		found[k] = true
	}
	for _, log := range logs {
		ids, err := m.searchApplicant(ctx, r, log, who)
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			found[store.Key{District: log, Case: id}] = true
		}
	}
	if len(found) == 0 {
		return nil, nil
	}
	rows, err := m.Node.Cases.Rows(ctx, slices.Collect(maps.Keys(found)))
	slices.SortFunc(rows, func(a, b store.Row) int {
		return cmp.Or(b.At.Compare(a.At), cmp.Compare(b.Number.Count, a.Number.Count), bytes.Compare(b.Case[:], a.Case[:]))
	})
	return rows, err
}

// searchApplicant returns the cases of a log that a search finds for the applicant of an opening.
func (m applicantMatcher) searchApplicant(ctx context.Context, r *request, log string, who applicant) ([]uuid.UUID, error) {
	ids, err := m.searchEach(ctx, log, who.ids, maxApplicantCases) // the handle finds the latest
	if err != nil {
		return nil, err
	}
	for _, text := range slices.Concat(who.numbers, who.names) {
		if slices.Contains(who.ids, text) {
			continue
		}
		found, err := m.Store.Search(ctx, log, text, maxApplicantCases)
		if err == nil && len(found) == maxApplicantCases { // there may be more, and the latest are not first
			found, err = m.searchRecent(ctx, r, log, text)
		}
		if err != nil {
			return nil, err
		}
		ids = append(ids, found...)
	}
	return ids, nil
}

// searchRecent searches a log for a text that many cases have. It leaves out those whose summaries show that an opening
// cannot resubmit them, so a common name does not cost more rows with every year.
func (m applicantMatcher) searchRecent(ctx context.Context, r *request, log, text string) ([]uuid.UUID, error) {
	ids, err := m.latestResubmissions(ctx, log) // first, or a case that is summarised meanwhile would be missed
	if err != nil {
		return nil, err
	}
	recent, err := m.Store.Summaries(ctx, store.SummaryQuery{
		District: log, Procedure: r.opening.Procedure, Search: store.SearchTerms{Prefixes: [2]string{text}},
		Changed: store.TimeRange{From: r.now.Add(-resubmissionWindow)}, Order: store.ByChange, Descending: true, Limit: maxNamesakes,
	})
	if err != nil {
		return nil, err
	}
	for i := range recent {
		ids = append(ids, recent[i].Case)
	}
	return ids, nil
}

// latestResubmissions returns the cases that the last entries of a log withdraw, refuse or resubmit, whoever their
// applicant is. It reads only entries that no summary covers yet, and at most maxLatestEntries.
func (m applicantMatcher) latestResubmissions(ctx context.Context, log string) ([]uuid.UUID, error) {
	progress, err := m.Node.Scheduler.Progress(ctx, log)
	if err != nil || len(progress) == 0 {
		return nil, err
	}
	var ids []uuid.UUID
	for rec, err := range m.Store.Log(ctx, log, max(progress[0].Summarised, progress[0].End-maxLatestEntries)) {
		if err != nil {
			return nil, err
		}
		e, err := record.DecodeEntry(rec)
		if err != nil {
			continue // another case's damage must not keep an applicant from filing
		}
		if mayResubmit(e.Outcome) || e.Opening != nil && e.Opening.Predecessor.Namesake != "" {
			ids = append(ids, rec.Case)
		}
	}
	return ids, nil
}

// searchEach returns the distinct cases of a log that have a search value which begins with one of the texts, at most
// perText for each.
func (m applicantMatcher) searchEach(ctx context.Context, log string, texts []string, perText int) ([]uuid.UUID, error) {
	var ids []uuid.UUID
	for _, text := range slices.Compact(slices.Sorted(slices.Values(texts))) {
		found, err := m.Rights.SearchPastHidden(ctx, log, perText, func(limit int) ([]uuid.UUID, error) {
			return m.Store.Search(ctx, log, text, limit)
		})
		if err != nil {
			return nil, err
		}
		ids = append(ids, found...)
	}
	return store.Distinct(ids, len(ids)), nil
}

// rememberVoided stores an item for a voided case, and removes the items that are too old to matter.
func (m applicantMatcher) rememberVoided(ctx context.Context, k store.Key, at time.Time) error {
	items, err := kv.Voided.Items(ctx, m.Store, k.District)
	if err != nil {
		return errmap.Wrap(err)
	}
	changes := []store.Item{kv.Voided.Item(k.Case.String(), []byte(at.Format(time.RFC3339)))}
	for _, item := range items {
		if then, _ := time.Parse(time.RFC3339, string(item.Value)); at.Sub(then) > resubmissionWindow {
			changes = append(changes, kv.Voided.Deletion(item.Name))
		}
	}
	return errmap.Wrap(kv.Write(ctx, m.Store, k.District, changes...))
}

// recentlyVoided returns the cases that rememberVoided has stored.
func (m applicantMatcher) recentlyVoided(ctx context.Context, district string) (keys []store.Key, err error) {
	items, err := kv.Voided.Items(ctx, m.Store, district)
	for _, item := range items {
		keys = append(keys, record.CaseKey(district, item.Name))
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
func (a *applicant) add(d *presenter.Case, name, value string) {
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

// searchTexts returns the texts by which a search finds the applicant's cases.
func (a applicant) searchTexts() []string { return slices.Concat(a.ids, a.numbers, a.names) }

// likeness is the result of comparing the applicants of two cases.
type likeness int

const (
	different  likeness = iota
	sameName            // nothing surer is known of both
	samePerson          // the id or the identity number is the same
)

// compare is the one test that recognises an applicant. It uses the surest thing that is known of both: the id, else
// the identity number, else the name.
func (a applicant) compare(b applicant) likeness {
	ours, theirs, result := a.names, b.names, sameName
	switch {
	case len(a.ids) > 0 && len(b.ids) > 0:
		ours, theirs, result = a.ids, b.ids, samePerson
	case len(a.numbers) > 0 && len(b.numbers) > 0:
		ours, theirs, result = a.numbers, b.numbers, samePerson
	}
	if slices.ContainsFunc(ours, func(text string) bool { return slices.Contains(theirs, text) }) {
		return result
	}
	return different
}

// is reports whether two applicants are the same, if only by name.
func (a applicant) is(b applicant) bool { return a.compare(b) != different }

// applicantOf returns the applicant of a case, as entered up to entry seq and not erased.
func (m applicantMatcher) applicantOf(ctx context.Context, l txn.StoredCase, seq int64) (applicant, error) {
	k := record.CaseKey(l.District, l.ID)
	private, err := m.Store.Private(ctx, k.District, k.Case)
	if err != nil {
		return applicant{}, errmap.Wrap(err)
	}
	return m.applicantIn(ctx, l, slices.DeleteFunc(private, func(p store.PrivateValue) bool { return p.Seq > seq }))
}

// applicantIn returns the applicant that private values of a case name.
func (m applicantMatcher) applicantIn(ctx context.Context, l txn.StoredCase, private []store.PrivateValue) (a applicant, err error) {
	d := &presenter.Case{File: l.Case, Machine: l.Machine}
	if err := m.Read.AddProcedure(ctx, d); err != nil {
		return a, err
	}
	for _, p := range private {
		a.add(d, p.Name, string(p.Value))
	}
	for _, list := range [...][]string{a.numbers, a.names} { // correcting the value that Opening.Applicant repeats corrects both
		if len(a.ids) > 0 && len(list) > 0 && list[0] == a.ids[0] {
			a.ids = append(a.ids, list[1:]...)
		}
	}
	return a, nil
}

// applicantOfOpening returns the applicant of a case to open. If its procedure cannot be found they
// are unknown, and the opening will say why.
func (m applicantMatcher) applicantOfOpening(ctx context.Context, r *request) (a applicant) {
	if r.opening.Applicant == "" && len(r.cmd.Values) == 0 {
		return a
	}
	tx, err := m.Node.Cases.Load(ctx, r.target())
	if err != nil {
		return a
	}
	d := &presenter.Case{File: r.newCase, Machine: tx.Loaded.Machine}
	tx.Close()
	if m.Read.AddProcedure(ctx, d) != nil {
		return a
	}
	return r.applicant(d)
}

// applicant returns the applicant that an opening names. d is a case of its procedure.
func (r *request) applicant(d *presenter.Case) (a applicant) {
	a.add(d, record.ApplicantName, r.opening.Applicant)
	for name, value := range r.cmd.Values {
		a.add(d, name, value)
	}
	return a
}

// isResubmitted reports whether an earlier case is the predecessor of another already. A match by name does not keep
// the applicant's own next case from following it.
func (m applicantMatcher) isResubmitted(ctx context.Context, earlier earlierCase, similar []store.Row) (bool, error) {
	k := record.CaseKey(earlier.District, earlier.ID)
	if slices.ContainsFunc(similar, func(row store.Row) bool { return row.Follows == k.Case }) {
		return true, nil
	}
	for i := range similar {
		if !earlier.isNamesake || similar[i].At.Before(earlier.Opened) {
			break
		}
		other, err := m.DecodeRow(ctx, &similar[i])
		if err != nil {
			return false, err
		}
		if other.Predecessor.Namesake == earlier.ID {
			return true, nil
		}
	}
	return m.IsFollowed(ctx, k)
}

// mayResubmit reports whether an outcome lets the applicant hand the case in again.
func mayResubmit(o procedure.Outcome) bool { return o == procedure.Withdrawn || o == procedure.Refused }

// handle returns the value by which the cases of this applicant and procedure are found in
// a district.
func (m applicantMatcher) handle(ctx context.Context, r *request, district string) ([]byte, error) {
	secret, err := m.Secret(ctx, district)
	if err != nil {
		return nil, err
	}
	return record.Handle(secret, r.opening.Procedure, r.opening.Applicant), nil
}
