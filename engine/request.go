package engine

import (
	"bytes"
	"context"
	"crypto/sha256"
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
