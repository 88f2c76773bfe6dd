package engine

import (
	"context"
	"errors"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

// Do puts a command to a case. What fell due before is settled first and
// stands even if the command is refused. When Do returns without an error the
// command's entry is durable.
func (e *Engine) Do(ctx context.Context, cmd Command) (Answer, error) {
	x, err := e.newRequest(ctx, cmd, nil)
	if err != nil {
		return Answer{}, err
	}
	k, err := e.locateOwn(ctx, cmd.District, cmd.Case)
	if err != nil {
		return Answer{}, err
	}
	x.cmd.District, x.cmd.Case = k.District, k.Case.String()
	if !cmd.At.IsZero() {
		if err := e.node.SettleFamily(ctx, k.District, k.Case, x.now); err != nil {
			return Answer{}, wrap(err)
		}
	}
	if cmd.Event == AnswerFinding {
		if x.question, err = x.questionFor(ctx); err != nil {
			return Answer{}, err
		}
	}
	return x.execute(ctx, node.Request{District: k.District, Case: k.Case, At: x.now})
}

// OpenCase opens a case of a procedure that the district runs. The case's id
// is the command's. With Follows set, the case followed must be there; without,
// it follows the one that this applicant was given back in the last 30 days, if
// there is one.
func (e *Engine) OpenCase(ctx context.Context, o Opening) (Answer, error) {
	if o.Case != "" || o.Event != "" {
		return Answer{}, &Error{Kind: ErrInvalid, Message: bilingual("lệnh tiếp nhận hồ sơ không nêu hồ sơ hay sự kiện", "an opening names neither a case nor an event")}
	}
	o.Event = casefile.EventOpen
	x, err := e.newRequest(ctx, o.Command, &o)
	if err != nil {
		return Answer{}, err
	}
	c := &casefile.Case{ID: x.id.String(), District: o.District}
	if o.Follows != "" {
		k, err := e.locate(ctx, o.District, o.Follows)
		if err != nil {
			return Answer{}, err
		}
		if c.Predecessor, err = e.node.Predecessor(ctx, k.District, k.Case, o.Procedure, x.now); err != nil {
			return Answer{}, notFound(err, noCase(o.District, o.Follows))
		}
		o.Follows, c.Follows = k.Case.String(), k.Case.String()
	}
	if o.Applicant != "" {
		if c.Applicant, err = x.commitTo(record.ApplicantName, []byte(o.Applicant)); err != nil {
			return Answer{}, err
		}
		x.private = append(x.private, record.SearchValues(record.ApplicantName, o.Applicant)...)
		if err := x.recognise(ctx, c); err != nil {
			return Answer{}, wrap(err)
		}
	}
	return x.execute(ctx, node.Request{District: o.District, Case: x.id, At: x.now, Open: c, Procedure: o.Procedure})
}

// Extend makes the move of the present state that extends a clock ("visit" for
// the visit), by add ("5 working days") or, when empty, by as much as the
// procedure allows.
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

// extensionEvent finds the event that extends a clock: the one this command made
// before, or that of the present state.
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
		for _, x := range mv.Extends {
			if x.Clock == clock {
				return mv.Event, nil
			}
		}
	}
	what := bilingual(clock, clock)
	if k := m.Clock(clock); k != nil {
		what = k.Title
	}
	return "", &RefusedError{District: c.District, Case: c.ID, Refusal: &casefile.Refusal{
		Code: casefile.CodeClock, State: c.State, Names: []string{clock},
		Reason: bilingual("ở bước này không có việc nào gia hạn được «"+what.VI+"»", "no move of this state extends «"+what.EN+"»"),
	}}
}

// execute has the command decided and makes the answer.
func (x *request) execute(ctx context.Context, o node.Request) (Answer, error) {
	if err := x.checkPapers(ctx); err != nil {
		return Answer{}, err
	}
	o.Prepare, o.Whole = x.prepare, x.cmd.Event == TakeBack
	o.Keep = func(*casefile.Entry) []store.PrivateValue { return x.private }
	res, err := x.node.Execute(ctx, o)
	if errors.Is(err, node.ErrOvertaken) {
		return Answer{}, &Error{Kind: ErrConflict, Message: bilingual("hồ sơ đang bị nhiều người cùng sửa", "too many others are changing the case"), Hint: bilingual("thử lại", "try again"), Err: err}
	}
	if err != nil && x.opening != nil {
		return Answer{}, x.openingError(ctx, err)
	}
	if err != nil {
		return Answer{}, notFound(err, noCase(o.District, o.Case.String()))
	}
	switch {
	case res.First != nil:
		return x.replay(ctx, *res.First)
	case res.Refusal != nil:
		return Answer{}, x.refusalError(ctx, o, res.Refusal)
	}
	a := Answer{Command: x.id.String(), District: o.District, Case: o.Case.String(), Number: res.Number.String(), Entry: res.Entries[res.Made]}
	x.node.AttachPapers(ctx, &a.Entry)
	a.after, a.machine = res.After, res.Machine
	return a, nil
}

// replay answers a command that was accepted before: with the entry it made
// then, if it is the same command.
func (x *request) replay(ctx context.Context, first store.Record) (Answer, error) {
	entry, err := record.DecodeEntry(first)
	if err != nil {
		return Answer{}, wrap(err)
	}
	beside, err := x.store.Private(ctx, x.cmd.District, first.Case)
	if err != nil {
		return Answer{}, wrap(err)
	}
	beside = slices.DeleteFunc(beside, func(p store.PrivateValue) bool { return p.Seq != first.Seq })
	// Once something was erased the commands cannot be compared any more.
	if digest, hidden := x.digest(beside); digest != entry.Digest && hidden == len(record.Commitments(&entry)) {
		x.config.Log.WarnContext(ctx, "a command id came again with other content", "district", x.cmd.District, "case", first.Case.String(), "command", x.id.String())
		return Answer{}, &Error{Kind: ErrConflict,
			Message: bilingual("mã của lệnh này đã dùng cho một lệnh khác", "the id of this command was used for another command"),
			Hint:    bilingual("dùng mã mới cho lệnh mới", "use a new id for a new command")}
	}
	if entry.Kind == casefile.RefusedByPolicy {
		return Answer{}, x.loopPolicyError(ctx, first.Case, &entry)
	}
	row, err := x.node.CaseRow(ctx, x.cmd.District, first.Case)
	if err != nil {
		return Answer{}, wrap(err)
	}
	return Answer{Command: x.id.String(), District: x.cmd.District, Case: first.Case.String(), Number: row.Number.String(), Entry: entry, Replayed: true}, nil
}

// loopPolicyError is the refusal that an entry of that kind records.
func (x *request) loopPolicyError(ctx context.Context, id uuid.UUID, entry *casefile.Entry) error {
	c, m, err := x.loadCase(ctx, x.cmd.District, id.String())
	if err != nil {
		return err
	}
	r := &casefile.Refusal{Code: casefile.CodeLoopPolicy, Event: entry.Event, State: c.State, Names: []string{entry.Handover.From, entry.Handover.To}}
	if m.LoopPolicy != nil {
		r.Reason = m.LoopPolicy.Refuse
	}
	return &RefusedError{District: c.District, Case: c.ID, Refusal: r}
}

// refusalError makes the error of a refusal; of an overtaken command with what
// changed since.
func (x *request) refusalError(ctx context.Context, o node.Request, r *casefile.Refusal) error {
	out := &RefusedError{District: o.District, Case: o.Case.String(), Refusal: r}
	x.useDisplayNames(ctx, o.District, r)
	if r.Code != casefile.CodeStale {
		return out
	}
	for rec, err := range x.store.Journal(ctx, o.District, o.Case, x.cmd.Expect) {
		if err != nil {
			break // the refusal stands; what changed can be asked for again
		}
		if entry, err := record.DecodeEntry(rec); err == nil {
			out.Since = append(out.Since, entry)
		}
	}
	return out
}

// openingError says that a district does not run a procedure, or is not there.
func (x *request) openingError(ctx context.Context, err error) error {
	district, name := x.opening.District, x.opening.Procedure
	if errors.Is(err, node.ErrNoDistrict) {
		return &Error{Kind: ErrNotFound, Message: noDistrict(district),
			Hint: bilingual("nạp bằng motcua district load TỆP", "load it with motcua district load FILE")}
	}
	if errors.Is(err, store.ErrNotFound) {
		here := x.districtTitle(ctx, district)
		return &Error{Kind: ErrNotFound, Message: bilingual(here.VI+" không thực hiện thủ tục «"+name+"»", here.EN+" does not run procedure «"+name+"»"),
			Hint: bilingual("ghi thủ tục vào tệp địa phương rồi nạp lại", "list it in the district file and load that again")}
	}
	return wrap(err)
}
