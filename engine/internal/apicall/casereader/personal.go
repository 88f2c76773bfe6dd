package casereader

import (
	"context"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// AddPrivate loads a case's personal data into c.Private and sets c.IsReadable. If the caller may not read the data, or
// the database is an auditor's copy without personal data, it skips this without an error. It always loads the
// procedure's definition, as [Reader.AddProcedure] does.
//
// A read of personal data is recorded in Config.AccessLog, if that is set.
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
	if backup.ForAudit { // a copy made for auditors contains no personal data
		return nil
	}

	key := record.CaseKey(c.File.District, c.File.ID)
	c.Private, err = store.PrivateOf(ctx, r.Store, key.District, key.Case)
	c.IsReadable = err == nil
	// An opinion is a child case that asks another office a question. Log a read of it even if it has no personal data
	// of its own, because the reader also sees the question, which is stored in the parent.
	if len(c.Private) > 0 || (c.IsReadable && c.Machine.IsOpinion()) {
		r.logPersonalRead(ctx, key.District, c.File.ID, access)
	}
	return errmap.Wrap(err)
}

// LoadPrivate prefetches the personal data of a page of distinct cases, with one read per district, so that later calls
// of [Reader.AddPrivate] hit the cache. It skips the cases whose data the caller may not read. Only read-only queries
// have this cache, so in other calls LoadPrivate does nothing.
//
// It reveals no data, and therefore writes nothing to the access log.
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

// AddPrivateToEach loads the personal data of a page of distinct cases, as [Reader.AddPrivate] does for one case. In a
// read-only query it batches the reads, making one per district.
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

// RequirePrivate loads a case's personal data, like [Reader.AddPrivate], but fails if the data is unavailable. It
// returns ErrDenied if the caller may not read the data, and ErrNotFound if the database is an auditor's copy, which
// has no personal data.
func (r *Reader) RequirePrivate(ctx context.Context, c *presenter.Case) error {
	if err := r.AddPrivate(ctx, c); err != nil {
		return err
	}
	if c.IsReadable {
		return nil
	}

	// AddPrivate does not say why it loaded nothing, so check the permission again.
	mayRead, err := r.rights.MayRead(ctx, c.Machine, c.File)
	if err != nil {
		return err
	}
	if !mayRead {
		return errs.New(errs.ErrDenied,
			"only units that have worked on the case, and the heads above them, can see its personal values and documents")
	}
	return errs.New(errs.ErrNotFound, "this is an audit copy, which contains no personal values or documents")
}

// logPersonalRead records in Config.AccessLog, if that is set, that the caller was given the personal data of a case.
// It adds leader=true if the caller has access only as the head of a higher unit.
func (r *Reader) logPersonalRead(ctx context.Context, district, id string, access decider.Access) {
	if r.Config.AccessLog == nil {
		return
	}

	who := r.Who.District + "/" + r.Who.Key()
	channel := r.Who.Channel
	if r.IsOperator {
		who = "operator"
	}
	if r.Applicant.IsSet() { // log the applicant instead of the operator, but not by name, which is personal data
		who = journal.Applicant
		channel = r.Applicant.Channel()
	}

	attrs := []any{"who", who, "channel", string(channel), "case", id, "personal", true, "district", district}
	if access == decider.LeaderAccess {
		attrs = append(attrs, "leader", true)
	}

	r.Config.AccessLog.InfoContext(ctx, "personal values were read", attrs...)
}
