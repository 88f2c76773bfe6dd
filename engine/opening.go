package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/google/uuid"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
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
	ctx, q, err := c.admitOutsiders().admitDesks().beginChange(ctx)
	if err != nil {
		return Result{}, err
	}
	if err := q.nameApplicant(&o); err != nil {
		return Result{}, err
	}
	if o.Event != "" {
		return Result{}, errs.New(ErrInvalid, "a command that opens a case must not name an event")
	}
	o.Event = casefile.EventOpen
	r, err := q.newRequest(ctx, o.Command)
	if err != nil {
		return Result{}, err
	}
	district, err := q.beginOpening(ctx, r, &o)
	if err != nil {
		return Result{}, err
	}
	r.id = q.openingID(r, r.id)
	r.open(district, &o)
	if err := q.link(ctx, r); err != nil {
		return Result{}, err
	}
	if o.Applicant != "" {
		if r.newCase.Applicant, err = r.conceal(record.ApplicantName, []byte(o.Applicant)); err != nil {
			return Result{}, err
		}
	}
	if err := q.recognise(ctx, r); err != nil {
		return Result{}, errmap.Wrap(err)
	}
	if err := q.chooseVersion(ctx, r); err != nil {
		return Result{}, err
	}
	if r.newCase.Key != "" {
		if err := q.rememberKeys(ctx, district); err != nil {
			return Result{}, err
		}
	}
	execute := q.execute
	if o.Received != "" {
		execute = q.openReceivedEarlier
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
func (c *call) beginOpening(ctx context.Context, r *request, o *Opening) (district string, err error) {
	district, err = c.DistrictFor(ctx, auth.OpCaseOpen)
	if errors.Is(err, ErrDenied) && c.client.admitsDesks {
		err = c.actAsOtherDesk(ctx, r, district, err)
	}
	if err != nil {
		return "", err
	}
	r.open(district, o)
	if !r.isFromOtherDesk() {
		return district, nil
	}
	home, _, _ := strings.Cut(r.cmd.Actor, ":")
	receiver, err := c.client.engine.receiverFor(ctx, home, district)
	if err != nil {
		return "", err
	}
	if receiver == nil {
		return "", c.refuseOtherDesk(r, onlyDeskOfProvince)
	}
	empty, err := c.node.Cases.Peek(ctx, r.target())
	if err != nil {
		return "", c.requestError(ctx, r, err)
	}
	return district, c.checkOtherDesk(ctx, r, empty.Machine, empty.Case)
}

// actAsOtherDesk makes a request that of a receiving desk. It returns denial unless the caller belongs to another
// district, which names a province.
func (c *call) actAsOtherDesk(ctx context.Context, r *request, district string, denial error) error {
	home, err := c.client.engine.lineageInProvince(ctx, c.client.who.District)
	if home == nil {
		return cmp.Or(err, denial)
	}
	if err := c.qualifyActor(ctx, r, district); err != nil || r.isFromOtherDesk() {
		return err
	}
	return denial
}

// openingID returns the id of the case that an opening with a command id opens. An officer who uses one command id
// in several districts must not get cases with the same id.
func (c *call) openingID(r *request, id uuid.UUID) uuid.UUID {
	if c.client.isOperator || r.cmd.ID == "" || !r.isFromOtherDesk() {
		return id
	}
	return record.ParseID(id.String() + "/" + r.key.District)
}

// mayBeFollowedFrom reports whether the actor of an opening can know of an earlier case. A receiving desk knows only
// those that it took in, and the dates that a new case takes over would tell it of any other.
func (c *call) mayBeFollowedFrom(ctx context.Context, r *request, earlier txn.StoredCase) (bool, error) {
	if !r.isFromOtherDesk() {
		return true, nil
	}
	home, officer, _ := strings.Cut(r.cmd.Actor, ":")
	return c.client.engine.isAtDeskOf(ctx, home, officer, earlier.Machine, earlier.Case)
}

// link gives an opening its key and the case that it follows. A case that replaces a voided one takes its key.
func (c *call) link(ctx context.Context, r *request) (err error) {
	var earlier txn.StoredCase
	if r.opening.Follows != "" {
		if earlier, err = c.findFollowed(ctx, r); err != nil {
			return err
		}
	}
	switch key := norm.NFC.String(r.opening.Key); {
	case earlier.Case != nil && earlier.Voided && earlier.Key != "" && (key == "" || key == earlier.Key):
		err = c.openAsReplacement(ctx, r, earlier.Case)
	case key != "":
		err = c.openByKey(ctx, r)
	}
	if err != nil || earlier.Case == nil {
		return err
	}
	return c.follow(ctx, r, earlier)
}

// findFollowed returns the case that an opening names, which must be in the same lineage.
func (c *call) findFollowed(ctx context.Context, r *request) (earlier txn.StoredCase, err error) {
	inDistrict := *c
	inDistrict.client = c.client.Within(r.key.District)
	k, err := inDistrict.FindOwnCase(ctx, r.opening.Follows, auth.OpCaseShow)
	if err != nil {
		return earlier, err
	}
	if logs, err := c.districts.Logs(ctx, r.key.District); err != nil || !slices.Contains(logs, k.District) { // a child, found through its parent
		return earlier, cmp.Or[error](err, errmap.NoCase(r.opening.Follows))
	}
	if earlier, err = c.loadCase(ctx, k); err != nil {
		return earlier, err
	}
	if may, err := c.mayBeFollowedFrom(ctx, r, earlier); err != nil || !may {
		return earlier, cmp.Or[error](err, errmap.NoCase(r.opening.Follows))
	}
	if isRetry, err := c.hasOpenedReplacement(ctx, r, earlier.Case); err != nil || !isRetry {
		return earlier, err
	}
	r.opening.Follows = earlier.Follows // where the key led the first time
	return c.findFollowed(ctx, r)
}

// follow makes a new case follow an earlier one.
func (c *call) follow(ctx context.Context, r *request, earlier txn.StoredCase) (err error) {
	k := record.CaseKey(earlier.District, earlier.ID)
	r.opening.Follows = earlier.ID
	r.newCase.Follows = earlier.ID
	if r.newCase.Predecessor, err = c.node.Cases.Predecessor(ctx, k, r.opening.Procedure, r.now); err != nil {
		return errmap.Wrap(err)
	}
	if err := c.chooseVersion(ctx, r); err != nil { // which may be confidential, and whose fields name the applicant
		return err
	}
	if may, err := c.mayFollow(ctx, r, earlier.Machine); err != nil || !may {
		return cmp.Or(err, c.unlessRetry(ctx, r, errMayNotFollow()))
	}
	if earlier.Voided { // the new case takes over its receipt and its lateness
		theirs, err := c.applicantOf(ctx, earlier, earlier.Seq)
		if err != nil {
			return err
		}
		if ours := c.applicantOfOpening(ctx, r); !ours.isUnknown() && !theirs.isUnknown() && !ours.is(theirs) {
			return errs.New(ErrInvalid, "the voided case %s names another applicant", earlier.Number).
				WithHint("open a new case; if it is the same person, state when the case was received")
		}
	}
	return nil
}

// mayFollow reports whether confidentiality lets an opening follow an earlier case. Each case shows the other, so both
// must be ordinary, or both confidential and of one procedure.
func (c *call) mayFollow(ctx context.Context, r *request, earlier *procedure.Machine) (bool, error) {
	next, err := c.node.Cases.Peek(ctx, r.target())
	if err != nil {
		return false, c.requestError(ctx, r, err)
	}
	return earlier.Confidential == next.Machine.Confidential && (!earlier.Confidential || earlier.Name == next.Machine.Name), nil
}

func errMayNotFollow() error {
	return errs.New(ErrInvalid, "a confidential case can only follow, or be followed by, a confidential case of the same procedure").
		WithHint("open a new case, and state when it was received")
}

// openByKey gives the opening of a request the id that its key stands for. If an earlier district of the lineage has
// a case with that key, the opening goes there and becomes a replay.
func (c *call) openByKey(ctx context.Context, r *request) error {
	district := r.key.District
	key := norm.NFC.String(r.opening.Key)
	if err := c.checkKey(ctx, district, key, r.cmd.ID); err != nil {
		return err
	}
	logs, err := c.districts.Logs(ctx, district)
	if err != nil {
		return err
	}
	if len(logs) > 1 {
		found, err := c.existingCases(ctx, logs, func(log string) uuid.UUID { return keyedID(log, key) })
		switch {
		case err != nil:
			return err
		case len(found) > 1:
			return errKeyInUse(key)
		case len(found) == 1:
			district = found[0].District
		}
	}
	r.id = keyedID(district, key)
	r.open(district, r.opening)
	r.newCase.Key = key
	return nil
}

// openAsReplacement gives the opening of a request the key of a voided case, and an id that derives from both. So
// a voided case has one replacement, and a late retry of the voided case's opening still gets its first answer.
func (c *call) openAsReplacement(ctx context.Context, r *request, voided *casefile.Case) error {
	if r.cmd.ID != "" { // it may have been accepted while the case was still open
		if _, err := c.store.Command(ctx, r.key.District, r.id); !errors.Is(err, store.ErrNotFound) {
			return errmap.Wrap(err)
		}
	}
	holders, err := c.keyHolders(ctx, record.CaseKey(voided.District, voided.ID), voided.Key)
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
func (c *call) hasOpenedReplacement(ctx context.Context, r *request, f *casefile.Case) (bool, error) {
	if f.Voided || f.Key != norm.NFC.String(r.opening.Follows) || record.ReplacementID(f.Key, f.Follows).String() != f.ID {
		return false, nil
	}
	k := record.CaseKey(f.District, f.ID)
	first, err := c.store.Command(ctx, k.District, k.Case)
	if err != nil {
		return false, errmap.Wrap(err)
	}
	retry := *r
	retry.opening = new(*r.opening)
	retry.opening.Follows = f.Follows
	entry, private, err := c.readCommand(ctx, k.District, first)
	digest, _ := retry.digest(private)
	return digest == entry.Digest, err
}

// openReceivedEarlier opens a case and states its earlier receipt. These are two commands, and the
// id of the second derives from the first, so that a retry completes what was interrupted.
func (c *call) openReceivedEarlier(ctx context.Context, r *request) (Result, error) {
	receipt, err := c.tryReceipt(ctx, r)
	if err != nil {
		return Result{}, err
	}
	opened, err := c.execute(ctx, r)
	if err != nil {
		return Result{}, err
	}
	stated, err := c.execute(ctx, receipt.request)
	if err != nil {
		return Result{}, err
	}
	if stated.after != nil {
		opened.after = stated.after
		opened.head = stated.head
		opened.machine = stated.machine
	}
	return opened, nil
}
