package casereader

import (
	"context"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// AddPrivate adds the personal values and reasons of a case, if the caller may read them and the store is no audit
// copy. If there are any, it notes that in Config.AccessLog, if set. It adds the case's procedure for every caller.
func (r *Reader) AddPrivate(ctx context.Context, c *presenter.Case) error {
	if err := r.AddProcedure(ctx, c); err != nil {
		return err
	}

	access, err := r.rights.Access(ctx, c.Machine, c.File)
	if err != nil {
		return err
	}
	if access == decider.NoAccess {
		return nil
	}

	backup, err := r.BackupInfo(ctx)
	if err != nil {
		return err
	}
	if backup.ForAudit { // an audit copy contains no personal values
		return nil
	}

	key := record.CaseKey(c.File.District, c.File.ID)
	c.Private, err = store.PrivateOf(ctx, r.Store, key.District, key.Case)
	c.IsReadable = err == nil
	// An opinion may have no values of its own, but its reader also gets the question, which the asking case keeps.
	if len(c.Private) > 0 || (c.IsReadable && c.Machine.IsOpinion()) {
		r.logPersonalRead(ctx, key.District, c.File.ID, access)
	}
	return errmap.Wrap(err)
}

// LoadPrivate reads the private values of those of some cases that the caller may read, with one read for each
// district. A query keeps the values that it has read lately, so that [Reader.AddPrivate] need not read them again.
// Any other call keeps none, so there LoadPrivate does nothing. It gives the caller no value, and so writes nothing to
// the access log. The cases must be distinct.
func (r *Reader) LoadPrivate(ctx context.Context, page []*presenter.Case) error {
	if !r.IsQuery() {
		return nil
	}

	readable := map[string][]uuid.UUID{}
	for _, c := range page {
		mayRead, err := r.rights.MayRead(ctx, c.Machine, c.File)
		if err != nil {
			return err
		}
		if mayRead {
			key := record.CaseKey(c.File.District, c.File.ID)
			readable[key.District] = append(readable[key.District], key.Case)
		}
	}

	for district, ids := range readable {
		if _, err := r.Store.Private(ctx, district, ids); err != nil {
			return errmap.Wrap(err)
		}
	}
	return nil
}

// AddPrivateToEach is [Reader.AddPrivate] for a page of distinct cases. In a query it makes one read for each district.
func (r *Reader) AddPrivateToEach(ctx context.Context, page []*presenter.Case) error {
	if err := r.LoadPrivate(ctx, page); err != nil {
		return err
	}
	for _, c := range page {
		if err := r.AddPrivate(ctx, c); err != nil {
			return err
		}
	}
	return nil
}

// RequirePrivate is AddPrivate for a response that is useless without the personal values. It returns ErrDenied if the
// caller may not read them, and ErrNotFound if the store is an audit copy.
func (r *Reader) RequirePrivate(ctx context.Context, c *presenter.Case) error {
	if err := r.AddPrivate(ctx, c); err != nil {
		return err
	}
	if c.IsReadable {
		return nil
	}

	// AddPrivate does not say which of its two reasons applied.
	mayRead, err := r.rights.MayRead(ctx, c.Machine, c.File)
	if err != nil {
		return err
	}
	if !mayRead {
		return errs.New(errs.ErrDenied,
			"only units that have worked on the case, and their leaders, can see its personal values and documents")
	}
	return errs.New(errs.ErrNotFound, "this is an audit copy, which contains no personal values or documents")
}

// logPersonalRead logs that the caller is given the personal values of a case. A read with LeaderAccess rests on rank
// alone, and is marked.
func (r *Reader) logPersonalRead(ctx context.Context, district, id string, access decider.Access) {
	if r.Config.AccessLog == nil {
		return
	}

	who := r.Who.District + "/" + r.Who.Key()
	channel := r.Who.Channel
	if r.IsOperator {
		who = "operator"
	}
	if r.Applicant.IsSet() { // the operator only acts for them, and who they are is personal
		who = journal.Applicant
		channel = r.Applicant.Channel()
	}

	attrs := []any{"who", who, "channel", string(channel), "case", id, "personal", true, "district", district}
	if access == decider.LeaderAccess {
		attrs = append(attrs, "leader", true)
	}

	r.Config.AccessLog.InfoContext(ctx, "personal values were read", attrs...)
}
