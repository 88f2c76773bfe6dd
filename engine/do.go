package engine

import (
	"context"
	"errors"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// Do executes a command on a case. Whatever fell due before the command is settled first,
// and stays committed even if the command is refused. When Do returns without an error,
// the command's entry is durable.
func (e *Engine) Do(ctx context.Context, cmd Command) (Answer, error) {
	r, err := e.newRequest(ctx, cmd, nil)
	if err != nil {
		return Answer{}, err
	}
	if !cmd.At.IsZero() { // a virtual clock jumps to cmd.At, so related cases must catch up first
		if err := e.node.SettleFamily(ctx, r.key, r.now); err != nil {
			return Answer{}, wrap(err)
		}
	}
	if cmd.Event == AnswerFinding {
		if r.question, err = e.questionFor(ctx, r); err != nil {
			return Answer{}, err
		}
	}
	return e.execute(ctx, r)
}

// execute is the write path of every command: load, prepare, decide, commit, answer.
func (e *Engine) execute(ctx context.Context, r *request) (Answer, error) {
	if err := e.checkPapers(ctx, r); err != nil {
		return Answer{}, err
	}

	// Load the case with its procedure, calendar and register.
	tx, err := e.node.Load(ctx, r.target())
	if err != nil {
		return Answer{}, e.requestError(ctx, r, err)
	}
	defer tx.Close()

	// Prepare the command: parse its values and replace personal ones with commitments.
	cmd, err := r.prepare(tx.Loaded.Machine, tx.Loaded.Calendar)
	if err != nil {
		return Answer{}, wrap(err)
	}

	// Decide and commit. If another writer was faster, Commit reloads the case.
	for done := false; !done; {
		tx.Decide(cmd)
		if done, err = tx.Commit(ctx, r.private); err != nil {
			return Answer{}, e.requestError(ctx, r, err)
		}
	}

	// Answer from the decision, without reading the case again.
	switch res := &tx.Result; {
	case res.First != nil:
		return e.replay(ctx, r, *res.First)
	case res.Refusal != nil:
		return Answer{}, e.refusalError(ctx, r, res.Refusal)
	default:
		e.node.AttachPapers(ctx, res.Entry)
		return Answer{
			Command: cmd.ID, District: r.key.District, Case: r.key.Case.String(), Number: res.Number.String(),
			Entry: *res.Entry, after: res.After, machine: tx.Loaded.Machine,
		}, nil
	}
}

// OpenCase opens a case of a procedure that the district runs. The case gets the command's id.
// If o.Follows is set, that case must exist. Otherwise the new case follows the applicant's case
// of the same procedure that was withdrawn or refused in the last 30 days, if there is one.
func (e *Engine) OpenCase(ctx context.Context, o Opening) (Answer, error) {
	if o.Case != "" || o.Event != "" {
		return Answer{}, newError(ErrInvalid,
			"lệnh tiếp nhận hồ sơ không nêu hồ sơ hay sự kiện", "a command that opens a case must not name a case or an event")
	}
	o.Event = casefile.EventOpen
	r, err := e.newRequest(ctx, o.Command, &o)
	if err != nil {
		return Answer{}, err
	}
	c := r.newCase
	if o.Follows != "" {
		k, err := e.locate(ctx, o.District, o.Follows)
		if err != nil {
			return Answer{}, err
		}
		if c.Predecessor, err = e.node.Predecessor(ctx, k, o.Procedure, r.now); err != nil {
			return Answer{}, notFound(err, noCase(o.District, o.Follows))
		}
		o.Follows, c.Follows = k.Case.String(), k.Case.String()
	}
	if o.Applicant != "" {
		if c.Applicant, err = r.conceal(record.ApplicantName, []byte(o.Applicant)); err != nil {
			return Answer{}, err
		}
		r.private = append(r.private, record.SearchValues(record.ApplicantName, o.Applicant)...)
		if err := e.recognise(ctx, r, c); err != nil {
			return Answer{}, wrap(err)
		}
	}
	return e.execute(ctx, r)
}

// Extend executes the move of the current state that extends a clock ("visit" for the visit).
// add is an amount such as "5 working days", or empty for the most that the procedure allows.
func (e *Engine) Extend(ctx context.Context, cmd Command, clock, add string) (Answer, error) {
	if add != "" {
		cmd.Amounts = map[string]string{clock: add}
	}
	event, err := e.extensionEvent(ctx, cmd, clock)
	if err != nil {
		return Answer{}, err
	}
	cmd.Event = event
	return e.Do(ctx, cmd)
}

// extensionEvent returns the event that extends a clock. For a retried command that is the
// event it executed before, because the state may have changed since.
func (e *Engine) extensionEvent(ctx context.Context, cmd Command, clock string) (string, error) {
	if cmd.ID != "" {
		k, err := e.locate(ctx, cmd.District, cmd.Case)
		if err != nil {
			return "", err
		}
		first, err := e.store.Command(ctx, k.District, node.ParseID(cmd.ID))
		if err == nil {
			entry, err := record.DecodeEntry(first)
			return entry.Event, wrap(err)
		}
		if !errors.Is(err, store.ErrNotFound) {
			return "", wrap(err)
		}
	}
	c, m, err := e.loadCase(ctx, cmd.District, cmd.Case)
	if err != nil {
		return "", err
	}
	for _, mv := range m.State(c.State).Moves {
		for _, ext := range mv.Extends {
			if ext.Clock == clock {
				return mv.Event, nil
			}
		}
	}
	title := i18n.Verbatim(clock)
	if clockDef := m.Clock(clock); clockDef != nil {
		title = clockDef.Title
	}
	return "", &RefusedError{District: c.District, Case: c.ID, Refusal: &casefile.Refusal{
		Code: casefile.CodeClock, State: c.State, Names: []string{clock},
		Reason: bilingual("ở bước này không có việc nào gia hạn được «"+title.VI+"»", "no move in this state extends «"+title.EN+"»"),
	}}
}

// replay answers a command whose id was accepted before with the entry made then, provided
// that the content is the same.
func (e *Engine) replay(ctx context.Context, r *request, first store.Record) (Answer, error) {
	entry, err := record.DecodeEntry(first)
	if err != nil {
		return Answer{}, wrap(err)
	}
	private, err := e.store.Private(ctx, r.cmd.District, first.Case)
	if err != nil {
		return Answer{}, wrap(err)
	}
	private = slices.DeleteFunc(private, func(p store.PrivateValue) bool { return p.Seq != first.Seq })
	// Once a value is erased, the two commands can no longer be compared.
	if digest, salted := r.digest(private); digest != entry.Digest && salted == len(record.Commitments(&entry)) {
		e.config.Log.WarnContext(ctx, "a command id was reused with different content",
			"district", r.cmd.District, "case", first.Case.String(), "command", r.id.String())
		return Answer{}, newError(ErrConflict,
			"mã của lệnh này đã dùng cho một lệnh khác", "this command id was already used for a different command").
			withHint("dùng mã mới cho lệnh mới", "use a new id for a new command")
	}
	if entry.Kind == casefile.RefusedByPolicy {
		return Answer{}, e.loopPolicyError(ctx, r, first.Case, &entry)
	}
	row, err := e.node.CaseRow(ctx, store.Key{District: r.cmd.District, Case: first.Case})
	if err != nil {
		return Answer{}, wrap(err)
	}
	return Answer{
		Command: r.id.String(), District: r.cmd.District, Case: first.Case.String(), Number: row.Number.String(),
		Entry: entry, Replayed: true,
	}, nil
}

// loopPolicyError returns the refusal that a RefusedByPolicy entry records.
func (e *Engine) loopPolicyError(ctx context.Context, r *request, id uuid.UUID, entry *casefile.Entry) error {
	c, m, err := e.loadCase(ctx, r.cmd.District, id.String())
	if err != nil {
		return err
	}
	refusal := &casefile.Refusal{
		Code: casefile.CodeLoopPolicy, Event: entry.Event, State: c.State, Names: []string{entry.Handover.From, entry.Handover.To},
	}
	if m.LoopPolicy != nil {
		refusal.Reason = m.LoopPolicy.Refuse
	}
	return &RefusedError{District: c.District, Case: c.ID, Refusal: refusal}
}

// refusalError returns a refusal as an error. If the caller's Expect was stale, the error
// carries the entries that the caller has not seen.
func (e *Engine) refusalError(ctx context.Context, r *request, refusal *casefile.Refusal) error {
	refused := &RefusedError{District: r.key.District, Case: r.key.Case.String(), Refusal: refusal}
	e.useDisplayNames(ctx, r.key.District, refusal)
	if refusal.Code != casefile.CodeStale {
		return refused
	}
	for rec, err := range e.store.Journal(ctx, r.key.District, r.key.Case, r.cmd.Expect) {
		if err != nil {
			break // the refusal holds; the caller can read the journal later
		}
		if entry, err := record.DecodeEntry(rec); err == nil {
			refused.Since = append(refused.Since, entry)
		}
	}
	return refused
}

// requestError explains an error of the node in terms of the request.
func (e *Engine) requestError(ctx context.Context, r *request, err error) error {
	switch {
	case errors.Is(err, node.ErrOvertaken):
		return newError(ErrConflict, "hồ sơ đang bị nhiều người cùng sửa", "too many people are changing the case at once").
			withHint("thử lại", "try again").withCause(err)
	case r.newCase == nil:
		return notFound(err, noCase(r.cmd.District, r.cmd.Case))
	case errors.Is(err, node.ErrNoDistrict):
		return &Error{
			Kind: ErrNotFound, Message: noDistrict(r.cmd.District),
			Hint: bilingual("nạp bằng motcua district load TỆP", "load it with motcua district load FILE"),
		}
	case errors.Is(err, store.ErrNotFound):
		district, name := e.districtTitle(ctx, r.cmd.District), r.opening.Procedure
		return newError(ErrNotFound,
			district.VI+" không thực hiện thủ tục «"+name+"»", district.EN+" does not run procedure «"+name+"»").
			withHint("ghi thủ tục vào tệp địa phương rồi nạp lại", "add the procedure to the district file and load the file again")
	}
	return wrap(err)
}
