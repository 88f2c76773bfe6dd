package casereader

import (
	"cmp"
	"context"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/view"
)

// AddPrivate adds the personal values and reasons of a case, if the caller may read them. It is the only way by which
// they reach a response.
func (r *Reader) AddPrivate(ctx context.Context, d *presenter.Case) error {
	if err := r.AddProcedure(ctx, d); err != nil {
		return err
	}
	access, err := r.rights.Access(ctx, d.Machine, d.File)
	if err != nil || access == casefile.NoAccess {
		return err
	}
	if info, err := r.BackupInfo(ctx); err != nil || info.ForAudit {
		return err
	}
	k := record.CaseKey(d.File.District, d.File.ID)
	d.Private, err = r.Store.Private(ctx, k.District, k.Case)
	if d.IsReadable = err == nil; len(d.Private) > 0 {
		r.logLook(ctx, k.District, d.File.ID, access)
	}
	return errmap.Wrap(err)
}

// RequirePrivate is AddPrivate for a response that is useless without the personal values.
func (r *Reader) RequirePrivate(ctx context.Context, d *presenter.Case) error {
	if err := r.AddPrivate(ctx, d); err != nil || d.IsReadable {
		return err
	}
	if may, err := r.rights.MayRead(ctx, d.Machine, d.File); err != nil || !may {
		return cmp.Or[error](err, errs.New(errs.ErrDenied, "only units that have worked on the case, and their leaders, can see its personal values and documents"))
	}
	return errs.New(errs.ErrNotFound,
		"this is an audit copy, which contains no personal values or documents")
}

// AddExternalApplicant adds the applicant of an external case to its response, and reports whether the caller may
// read the applicant.
func (r *Reader) AddExternalApplicant(ctx context.Context, doc *view.Case, d *presenter.ExternalCase) (bool, error) {
	may, err := r.rights.MayReadExternalCase(ctx, d)
	if last := d.Last(); may && last.Applicant+last.Phone != "" {
		doc.External.Applicant = last.Applicant
		doc.External.Phone = last.Phone
		r.logLook(ctx, d.Register.District, d.Code(), casefile.MemberAccess)
	}
	return may, err
}

// logLook logs that the caller is given the personal values of an own or external case. A leader reads by rank alone,
// and is marked.
func (r *Reader) logLook(ctx context.Context, district, id string, access casefile.Access) {
	if r.Config.AccessLog == nil {
		return
	}
	who := r.Who.District + "/" + r.Who.Key()
	if r.IsOperator {
		who = "operator"
	}
	attrs := []any{"who", who, "channel", string(r.Who.Channel), "case", id, "personal", true, "district", district}
	if access == casefile.LeaderAccess {
		attrs = append(attrs, "leader", true)
	}
	r.Config.AccessLog.InfoContext(ctx, "personal values were read", attrs...)
}
