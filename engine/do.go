package engine

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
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

// request is one command on its way through the door.
type request struct {
	*Engine
	cmd     Command
	opening *Opening // nil for a case that exists
	id      uuid.UUID
	now     time.Time
	private []store.PrivateValue
	erase   []casefile.Document // what is to be erased, not nil if that is the command
	// question is what the command answers, nil for any other.
	question *casefile.Question
}

// newRequest checks what can be checked of a command without its case, and takes
// its id and its instant.
func (e *Engine) newRequest(ctx context.Context, cmd Command, o *Opening) (*request, error) {
	x := &request{Engine: e, cmd: cmd, opening: o}
	if cmd.District == "" {
		return nil, &Error{Kind: ErrInvalid, Message: bilingual("lệnh không nêu địa phương", "the command names no district"), Hint: bilingual("đặt District", "set District")}
	}
	if cmd.Expect < 0 {
		return nil, &Error{Kind: ErrInvalid, Message: bilingual("số thứ tự mong đợi không được âm", "the expected sequence cannot be negative")}
	}
	if !slices.Contains([]Channel{"", SignedIn, WithToken, CommandLine}, cmd.Channel) {
		return nil, &Error{Kind: ErrInvalid, Message: bilingual("không có lối vào ấy", "there is no such door"), Hint: bilingual("để trống Channel", "leave Channel empty")}
	}
	var err error
	if x.now, err = e.commandTime(ctx, cmd.At); err != nil {
		return nil, err
	}
	if e.tryApplyPlans(ctx, x.now) && cmd.At.IsZero() {
		if x.now, err = e.commandTime(ctx, cmd.At); err != nil {
			return nil, err
		}
	}
	if x.cmd.ID == "" {
		if x.id, err = node.NewID(x.now, e.config.Random); err != nil {
			return nil, err
		}
	} else {
		x.id = node.ParseID(cmd.ID)
	}
	return x, nil
}

// commandTime is now, or what a command says on a virtual clock.
func (e *Engine) commandTime(ctx context.Context, at time.Time) (time.Time, error) {
	if !at.IsZero() && !e.virtual {
		return at, errNotVirtual()
	}
	if !at.IsZero() {
		return calendar.Truncate(at), nil
	}
	now, err := e.Now(ctx)
	if err == nil && now.IsZero() {
		return now, &Error{Kind: ErrInvalid, Message: bilingual("đồng hồ ảo chưa chạy", "the virtual clock has not begun"), Hint: bilingual("nêu thời điểm của lệnh", "give the command an instant")}
	}
	return now, err
}

// commitTo commits to a personal value and keeps it, with its salt, to lie beside
// the entry.
func (x *request) commitTo(name string, value []byte) (casefile.Commitment, error) {
	var salt [32]byte
	if _, err := io.ReadFull(x.config.Random, salt[:]); err != nil {
		return casefile.Commitment{}, fmt.Errorf("no randomness for a salt: %w", err)
	}
	x.private = append(x.private, store.PrivateValue{Name: name, Salt: salt[:], Value: value})
	return record.Commitment(salt[:], value), nil
}

// prepare turns the command into the one that is decided, once the procedure
// and its calendar are known.
func (x *request) prepare(m *procedure.Machine, cal *calendar.Calendar) (*casefile.Command, error) {
	out := &casefile.Command{
		ID: x.id.String(), Event: x.cmd.Event,
		Actor: x.cmd.Actor, For: x.cmd.For, Channel: x.cmd.Channel, Expect: x.cmd.Expect,
		Unit: x.cmd.Unit, Officer: x.cmd.Officer, Lacks: x.cmd.Lacks, Question: x.question,
	}
	for _, child := range sortedKeys(x.cmd.ChildUnits) {
		out.Units = append(out.Units, casefile.ChildUnit{Child: child, Unit: x.cmd.ChildUnits[child]})
	}
	for _, name := range sortedKeys(x.cmd.Values) {
		if strings.TrimSpace(x.cmd.Values[name]) == "" {
			continue // blanks are no value
		}
		g, err := x.input(m, cal, name)
		if err != nil {
			return nil, err
		}
		out.Inputs = append(out.Inputs, g)
	}
	for _, name := range sortedKeys(x.cmd.Documents) {
		p, ok := parsePaperID(x.cmd.Documents[name])
		if !ok {
			return nil, &Error{Kind: ErrInvalid, Message: bilingual("giấy tờ «"+name+"» không có mã của tệp đã gửi lên", "the document «"+name+"» lacks the id of a file that was received"), Hint: bilingual("gửi tệp lên trước", "send the file first")}
		}
		to := record.Commitment(p.salt[:], p.digest[:])
		x.private = append(x.private, store.PrivateValue{Name: name, Salt: p.salt[:], Value: p.digest[:]}, record.PaperSearchValue(name, to))
		out.Documents = append(out.Documents, casefile.Document{Name: name, Commitment: to})
	}
	for _, clock := range sortedKeys(x.cmd.Amounts) {
		l, err := calendar.ParseLimit(x.cmd.Amounts[clock])
		if err != nil {
			return nil, &Error{Kind: ErrInvalid, Message: i18n.ErrorText(err), Err: err}
		}
		out.Amounts = append(out.Amounts, casefile.Amount{Clock: clock, Limit: l})
	}
	if x.erase != nil {
		out.Documents, out.Lacks = x.erase, nil
	}
	out.Digest, _ = x.digest(x.private)
	return out, nil
}

func (x *request) input(m *procedure.Machine, cal *calendar.Calendar, name string) (g casefile.Input, err error) {
	g = casefile.Input{Name: name, Text: x.cmd.Values[name]}
	f := m.Field(name)
	if f != nil && f.Type == procedure.Instant {
		if at, ok := calendar.ParseInstant(g.Text, cal.Offset()); ok {
			g.Text = at.Format(time.RFC3339Nano)
		}
	}
	if name == Reason || f != nil && f.Personal {
		beside := name
		if name == Reason && x.erase != nil {
			beside = record.ErasureName
		}
		g.Commitment, err = x.commitTo(beside, []byte(g.Text))
		if name != Reason && f.Type == procedure.String {
			x.private = append(x.private, record.SearchValues(name, g.Text)...)
		}
	}
	return g, err
}

// digest is what the journal bears of a command, by which the same command sent
// again is told from another under its id. Its salt is made of the salts of all
// personal values that the command brought, which lie beside the journal: once
// one of them is erased nobody can guess the value from the digest. A command
// without any needs no salt, for the journal says all of it in the open. hidden
// is how many there are.
func (x *request) digest(beside []store.PrivateValue) (digest [32]byte, hidden int) {
	var salts [][]byte
	for _, p := range beside {
		if len(p.Salt) > 0 { // a handle has none
			salts = append(salts, p.Salt)
		}
	}
	slices.SortFunc(salts, bytes.Compare)
	var salt [32]byte
	if len(salts) > 0 {
		salt = sha256.Sum256(bytes.Join(salts, nil))
	}
	content := x.cmd.contentHash(x.opening)
	return journal.Digest(salt, content[:]), len(salts)
}

// contentHash is what tells commands apart: the SHA-256 of case, event, actor, whom
// they act for, units and officer named, amounts, values and the digests of
// documents, each by name; without the instant and the expected sequence. Of
// an opening also of procedure, case followed and applicant.
func (c *Command) contentHash(o *Opening) [32]byte {
	w := journal.NewWriter(nil)
	w.Text(1, c.Case)
	w.Text(2, c.Event)
	w.Text(3, c.Actor)
	w.Text(4, c.For)
	w.Text(5, c.Unit)
	w.Text(6, c.Officer)
	writePairs(w, 7, c.ChildUnits)
	writePairs(w, 8, c.Amounts)
	writePairs(w, 9, c.Values)
	for _, name := range slices.Compact(slices.Sorted(slices.Values(c.Lacks))) {
		w.Item(10, name)
	}
	for _, name := range sortedKeys(c.Documents) {
		p, _ := parsePaperID(c.Documents[name])
		m := w.Begin(11)
		w.Item(1, name)
		w.Hash(2, p.digest)
		w.End(m)
	}
	if o != nil {
		w.Text(12, o.Procedure)
		w.Text(13, o.Follows)
		w.Text(14, o.Applicant)
	}
	w.Text(15, c.Finding)
	return sha256.Sum256(w.Bytes())
}

// writePairs writes a map as a list of pairs in order of name.
func writePairs(w *journal.Writer, tag uint64, m map[string]string) {
	for _, name := range sortedKeys(m) {
		g := w.Begin(tag)
		w.Item(1, name)
		w.Item(2, m[name])
		w.End(g)
	}
}

func sortedKeys[T any](m map[string]T) []string {
	names := make([]string, 0, len(m))
	for name := range m {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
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

// loadCase loads a case and its procedure.
func (e *Engine) loadCase(ctx context.Context, district, id string) (*casefile.Case, *procedure.Machine, error) {
	k, err := e.locateOwn(ctx, district, id)
	if err != nil {
		return nil, nil, err
	}
	row, err := e.loadRow(ctx, k)
	if err != nil {
		return nil, nil, err
	}
	c, m, err := e.node.Read(ctx, &row)
	return c, m, wrap(err)
}

// loadRow reads the row of a case, as of the instant that is asked about.
func (e *Engine) loadRow(ctx context.Context, k store.Key) (store.Row, error) {
	if err := e.project(ctx, k); err != nil {
		return store.Row{}, err
	}
	row, err := e.node.CaseRow(ctx, k.District, k.Case)
	if err != nil {
		err = e.caseNotFound(ctx, k, err)
	}
	return row, err
}

func parseCaseID(text string) (uuid.UUID, error) {
	id, err := uuid.Parse(text)
	if err != nil {
		return id, &Error{Kind: ErrNotFound, Message: bilingual("«"+text+"» không phải mã hồ sơ", "«"+text+"» is no id of a case"), Hint: bilingual("xem case list", "see case list")}
	}
	return id, nil
}

// notFound gives an ErrNotFound better words.
func notFound(err error, says i18n.Text) error {
	if errors.Is(err, ErrNotFound) || errors.Is(err, store.ErrNotFound) {
		return &Error{Kind: ErrNotFound, Message: says, Err: nil}
	}
	return wrap(err)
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
