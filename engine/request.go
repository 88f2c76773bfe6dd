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
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

// request is a caller's command with everything that the engine adds to it before the
// decision.
type request struct {
	cmd    Command
	id     uuid.UUID // of the command
	now    time.Time
	key    store.Key // the case, and the district in whose log it is
	random io.Reader // for salts
	// private are the values to store with the command's entry, outside the hash chain.
	private []store.PrivateValue

	opening  *Opening            // only for OpenCase and Options
	newCase  *casefile.Case      // the empty case to open; nil for an existing case
	erase    []casefile.Document // the values to erase; non-nil only for Erase
	question *casefile.Question  // the finding to answer; only for AnswerFinding
}

// newRequest validates a command as far as that is possible without its case, and fixes
// its instant, its id and the key of its case. o is nil unless the command opens a case.
func (e *Engine) newRequest(ctx context.Context, cmd Command, o *Opening) (r *request, err error) {
	if err := cmd.validate(); err != nil {
		return nil, err
	}
	r = &request{cmd: cmd, opening: o, random: e.config.Random}
	if r.now, err = e.commandTime(ctx, cmd.At); err != nil {
		return nil, err
	}
	if e.tryApplyPlans(ctx, r.now) && cmd.At.IsZero() { // the command must come after the new records
		if r.now, err = e.commandTime(ctx, cmd.At); err != nil {
			return nil, err
		}
	}
	if cmd.ID != "" {
		r.id = node.ParseID(cmd.ID)
	} else if r.id, err = node.NewID(r.now, r.random); err != nil {
		return nil, err
	}
	if o != nil {
		r.key = store.Key{District: cmd.District, Case: r.id}
		r.newCase = &casefile.Case{ID: r.id.String(), District: cmd.District}
		return r, nil
	}
	if r.key, err = e.locateOwn(ctx, cmd.District, cmd.Case); err != nil {
		return nil, err
	}
	r.cmd.District, r.cmd.Case = r.key.District, r.key.Case.String()
	return r, nil
}

func (c *Command) validate() error {
	switch {
	case c.District == "":
		return newError(ErrInvalid, "lệnh không nêu địa phương", "the command names no district").
			withHint("đặt District", "set District")
	case c.Expect < 0:
		return newError(ErrInvalid, "số thứ tự mong đợi không được âm", "the expected sequence cannot be negative")
	case !slices.Contains([]Channel{"", SignedIn, WithToken, CommandLine}, c.Channel):
		return newError(ErrInvalid, "không có lối vào ấy", "there is no such door").
			withHint("để trống Channel", "leave Channel empty")
	}
	return nil
}

// target tells the node which case to load.
func (r *request) target() node.Request {
	t := node.Request{Key: r.key, At: r.now, Refold: r.cmd.Event == TakeBack}
	if r.newCase != nil {
		t.Open, t.Procedure = r.newCase, r.opening.Procedure
	}
	return t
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
		return now, newError(ErrInvalid, "đồng hồ ảo chưa chạy", "the virtual clock has not begun").
			withHint("nêu thời điểm của lệnh", "give the command an instant")
	}
	return now, err
}

// commitTo commits to a personal value and keeps it, with its salt, to lie beside
// the entry.
func (r *request) commitTo(name string, value []byte) (casefile.Commitment, error) {
	var salt [32]byte
	if _, err := io.ReadFull(r.random, salt[:]); err != nil {
		return casefile.Commitment{}, fmt.Errorf("no randomness for a salt: %w", err)
	}
	r.private = append(r.private, store.PrivateValue{Name: name, Salt: salt[:], Value: value})
	return record.Commitment(salt[:], value), nil
}

// prepare turns the command into the one that is decided, once the procedure
// and its calendar are known.
func (r *request) prepare(m *procedure.Machine, cal *calendar.Calendar) (*casefile.Command, error) {
	out := &casefile.Command{
		ID: r.id.String(), Event: r.cmd.Event,
		Actor: r.cmd.Actor, For: r.cmd.For, Channel: r.cmd.Channel, Expect: r.cmd.Expect,
		Unit: r.cmd.Unit, Officer: r.cmd.Officer, Lacks: r.cmd.Lacks, Question: r.question,
	}
	for _, child := range sortedKeys(r.cmd.ChildUnits) {
		out.Units = append(out.Units, casefile.ChildUnit{Child: child, Unit: r.cmd.ChildUnits[child]})
	}
	for _, name := range sortedKeys(r.cmd.Values) {
		if strings.TrimSpace(r.cmd.Values[name]) == "" {
			continue // blanks are no value
		}
		g, err := r.input(m, cal, name)
		if err != nil {
			return nil, err
		}
		out.Inputs = append(out.Inputs, g)
	}
	for _, name := range sortedKeys(r.cmd.Documents) {
		p, ok := parsePaperID(r.cmd.Documents[name])
		if !ok {
			return nil, newError(ErrInvalid,
				"giấy tờ «"+name+"» không có mã của tệp đã gửi lên", "the document «"+name+"» lacks the id of a file that was received").
				withHint("gửi tệp lên trước", "send the file first")
		}
		to := record.Commitment(p.salt[:], p.digest[:])
		r.private = append(r.private, store.PrivateValue{Name: name, Salt: p.salt[:], Value: p.digest[:]}, record.PaperSearchValue(name, to))
		out.Documents = append(out.Documents, casefile.Document{Name: name, Commitment: to})
	}
	for _, clock := range sortedKeys(r.cmd.Amounts) {
		l, err := calendar.ParseLimit(r.cmd.Amounts[clock])
		if err != nil {
			return nil, invalid(err)
		}
		out.Amounts = append(out.Amounts, casefile.Amount{Clock: clock, Limit: l})
	}
	if r.erase != nil {
		out.Documents, out.Lacks = r.erase, nil
	}
	out.Digest, _ = r.digest(r.private)
	return out, nil
}

func (r *request) input(m *procedure.Machine, cal *calendar.Calendar, name string) (g casefile.Input, err error) {
	g = casefile.Input{Name: name, Text: r.cmd.Values[name]}
	f := m.Field(name)
	if f != nil && f.Type == procedure.Instant {
		if at, ok := calendar.ParseInstant(g.Text, cal.Offset()); ok {
			g.Text = at.Format(time.RFC3339Nano)
		}
	}
	if name == Reason || f != nil && f.Personal {
		beside := name
		if name == Reason && r.erase != nil {
			beside = record.ErasureName
		}
		g.Commitment, err = r.commitTo(beside, []byte(g.Text))
		if name != Reason && f.Type == procedure.String {
			r.private = append(r.private, record.SearchValues(name, g.Text)...)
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
func (r *request) digest(beside []store.PrivateValue) (digest [32]byte, hidden int) {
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
	content := r.cmd.contentHash(r.opening)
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
