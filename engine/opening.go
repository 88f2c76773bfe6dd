package engine

import (
	"context"
	"errors"
	"strings"

	"github.com/google/uuid"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/core/lookup"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// OpenCase opens a case of a procedure that the client's district runs. The case gets the id
// of the command, or one that derives from o.Key. If o.Follows is set, that case must exist. Otherwise the new case follows the
// applicant's case of the same procedure that was withdrawn or refused in the last 30 days, or
// their case of any procedure that was voided in the last ten working days, if there is one. Errors are as for [Client.Do].
//
// The applicant is recognised as in [Client.Duplicates]. A withdrawn or refused case that matches by name alone is not
// followed; it can only give the new case the finding refiled. A confidential case is never linked by name, nor is a
// voided one when applicants file by themselves.
//
// # Receiving for another district
//
// An officer may also open a case [Client.Within] another district that names the same province, if they have one of
// the procedure's opening roles at home. The case belongs to that district, and its journal names the officer as
// "district:id", which is also how the operator names them in Command.Actor. Such an opening has no o.Key and no
// o.Received, is of no confidential procedure, and follows only a case that the same desk took in.
//
// The officers of that desk may then find the case by its id or its whole number, read it with its documents and
// slips, and make the desk's moves while it waits for the applicant. For them no other case of the district exists.
// They lose these rights with their role, or when either district leaves the province.
func (c *Client) OpenCase(ctx context.Context, o Opening) (Result, error) {
	return c.engine.observeCommand(ctx, casefile.EventOpen, func() (Result, error) { return c.openCase(ctx, o) })
}

func (c *Client) openCase(ctx context.Context, o Opening) (Result, error) {
	ctx, x, err := c.admitOutsiders().admitDesks().beginCommand(ctx, core.Change)
	if err != nil {
		return Result{}, err
	}
	if err := x.nameApplicant(&o); err != nil {
		return Result{}, err
	}
	if o.Event != "" {
		return Result{}, errs.New(ErrInvalid, "a command that opens a case must not name an event")
	}
	o.Event = casefile.EventOpen
	r, err := x.newRequest(ctx, o.Command)
	if err != nil {
		return Result{}, err
	}
	district, err := x.beginOpening(ctx, r, &o)
	if err != nil {
		return Result{}, err
	}
	r.id = x.openingID(r, r.id)
	r.open(district, &o)
	if err := x.link(ctx, r); err != nil {
		return Result{}, err
	}
	if o.Applicant != "" {
		if r.newCase.Applicant, err = r.conceal(record.ApplicantName, []byte(o.Applicant)); err != nil {
			return Result{}, err
		}
	}
	if err := x.recognise(ctx, r); err != nil {
		return Result{}, errmap.Wrap(err)
	}
	if err := x.chooseVersion(ctx, r); err != nil {
		return Result{}, err
	}
	if r.newCase.Key != "" {
		if err := x.Find.RememberKeys(ctx, district); err != nil {
			return Result{}, err
		}
	}
	execute := x.execute
	if o.Received != "" {
		execute = x.openReceivedEarlier
	}
	result, err := execute(ctx, r)
	if err != nil {
		return result, err
	}
	result.opening = r
	return result, nil
}

// beginOpening checks the right to open a case in the client's district, makes the request that of an opening there,
// and returns the district.
func (x executor) beginOpening(ctx context.Context, r *request, o *Opening) (district string, err error) {
	district, err = x.Rights.DistrictFor(ctx, auth.OpCaseOpen)
	if errors.Is(err, ErrDenied) && x.AdmitsDesks {
		err = x.actAsOtherDesk(ctx, r, district, err)
	}
	if err != nil {
		return "", err
	}
	r.open(district, o)
	if !r.isFromOtherDesk() {
		return district, nil
	}
	home, _, _ := strings.Cut(r.cmd.Actor, ":")
	receiver, err := x.Rights.ReceiverFor(ctx, home, district)
	if err != nil {
		return "", err
	}
	if receiver == nil {
		return "", x.refuseOtherDesk(r, onlyDeskOfProvince)
	}
	empty, err := x.Node.Cases.Peek(ctx, r.target())
	if err != nil {
		return "", x.requestError(ctx, r, err)
	}
	return district, x.checkOtherDesk(ctx, r, empty.Machine, empty.Case)
}

// openingID returns the id of the case that an opening with a command id opens. An officer who uses one command id
// in several districts must not get cases with the same id.
func (x executor) openingID(r *request, id uuid.UUID) uuid.UUID {
	if x.IsOperator || r.cmd.ID == "" || !r.isFromOtherDesk() {
		return id
	}
	return record.ParseID(id.String() + "/" + r.key.District)
}

// link gives an opening its key and the case that it follows. A case that replaces a voided one takes its key.
func (x executor) link(ctx context.Context, r *request) (err error) {
	var earlier txn.StoredCase
	if r.opening.Follows != "" {
		if earlier, err = x.findFollowed(ctx, r); err != nil {
			return err
		}
	}
	switch key := norm.NFC.String(r.opening.Key); {
	case earlier.Case != nil && earlier.Voided && earlier.Key != "" && (key == "" || key == earlier.Key):
		err = x.openAsReplacement(ctx, r, earlier.Case)
	case key != "":
		err = x.openByKey(ctx, r)
	}
	if err != nil || earlier.Case == nil {
		return err
	}
	return x.follow(ctx, r, earlier)
}

// openByKey gives the opening of a request the id that its key stands for. If an earlier district of the lineage has
// a case with that key, the opening goes there and becomes a replay.
func (x executor) openByKey(ctx context.Context, r *request) error {
	district := r.key.District
	key := norm.NFC.String(r.opening.Key)
	if err := x.Find.CheckKey(ctx, district, key, r.cmd.ID); err != nil {
		return err
	}
	logs, err := x.Districts.Logs(ctx, district)
	if err != nil {
		return err
	}
	if len(logs) > 1 {
		found, err := x.Find.ExistingCases(ctx, logs, func(log string) uuid.UUID { return lookup.KeyedID(log, key) })
		switch {
		case err != nil:
			return err
		case len(found) > 1:
			return errKeyInUse(key)
		case len(found) == 1:
			district = found[0].District
		}
	}
	r.id = lookup.KeyedID(district, key)
	r.open(district, r.opening)
	r.newCase.Key = key
	return nil
}

// checkKeyless returns an ErrInvalid if the opening of a confidential case has a key. Anybody could tell
// that the key is taken.
func (x executor) checkKeyless(ctx context.Context, r *request, m *procedure.Machine) error {
	if r.opening.Key == "" || !m.Confidential {
		return nil
	}
	return x.unlessRetry(ctx, r, errs.New(ErrInvalid, "a confidential case cannot have a key").
		WithHint("leave out the key; a command id makes a retry safe"))
}

func errKeyInUse(key string) error {
	t := i18n.T("a case with the key «%s» exists, and was opened by someone else or with other content", key)
	return errs.New(ErrConflict, "%s", t).WithHint("read that case, or use another key; if it was voided, name it as the case that this one follows")
}

// openAsReplacement gives the opening of a request the key of a voided case, and an id that derives from both. So
// a voided case has one replacement, and a late retry of the voided case's opening still gets its first answer.
func (x executor) openAsReplacement(ctx context.Context, r *request, voided *casefile.Case) error {
	if r.cmd.ID != "" { // it may have been accepted while the case was still open
		if _, err := x.Store.Command(ctx, r.key.District, r.id); !errors.Is(err, store.ErrNotFound) {
			return errmap.Wrap(err)
		}
	}
	holders, err := x.Find.KeyHolders(ctx, record.CaseKey(voided.District, voided.ID), voided.Key)
	if err != nil {
		return err
	}
	district := r.key.District
	if len(holders) > 1 { // the opening becomes a replay
		district = holders[1].District
	}
	r.id = record.ReplacementID(voided.Key, voided.ID)
	r.open(district, r.opening)
	r.newCase.Key = voided.Key
	return nil
}

// hasOpenedReplacement reports whether an opening repeats the one that made f the replacement of a voided case.
// If it names that case by its key, the key now leads to f itself.
func (x executor) hasOpenedReplacement(ctx context.Context, r *request, f *casefile.Case) (bool, error) {
	if f.Voided || f.Key != norm.NFC.String(r.opening.Follows) || record.ReplacementID(f.Key, f.Follows).String() != f.ID {
		return false, nil
	}
	k := record.CaseKey(f.District, f.ID)
	first, err := x.Store.Command(ctx, k.District, k.Case)
	if err != nil {
		return false, errmap.Wrap(err)
	}
	retry := *r
	retry.opening = new(*r.opening)
	retry.opening.Follows = f.Follows
	entry, private, err := x.readCommand(ctx, k.District, first)
	digest, _ := retry.digest(private)
	return digest == entry.Digest, err
}
