package engine

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// newRequest validates a command as far as that is possible without its case, and fixes its
// actor, its time and its id. The caller sets the key.
func (c *call) newRequest(ctx context.Context, cmd Command) (r *request, err error) {
	if r, err = c.draftRequest(cmd); err != nil {
		return nil, err
	}
	if err := c.checkJoin(&cmd); err != nil {
		return nil, err
	}
	if r.now, err = c.commandTime(ctx, cmd.At); err != nil {
		return nil, err
	}
	// Recording a plan moves a virtual clock, which a caller who may move no case must not bring about.
	isTrusted := cmd.At.IsZero() || c.client.Within(c.client.who.District).Can(ctx, auth.OpCaseDo, "") == nil
	if isTrusted && c.districts.ApplyPlansOf(ctx, cmp.Or(c.client.district, c.client.who.District), r.now) && cmd.At.IsZero() { // the command must come after the new records
		if r.now, err = c.commandTime(ctx, cmd.At); err != nil {
			return nil, err
		}
	}
	c.now = r.now
	switch who := c.client.who; {
	case cmd.ID == "":
		r.id, err = record.NewID(r.now, r.random)
	case c.client.isOperator:
		r.id = record.ParseID(cmd.ID)
	case who.isApplicant():
		r.id, err = c.applicantsCommandID(ctx, cmd.ID)
	default:
		r.id = record.ParseID(who.District + "/" + txn.Segment(who.key()) + "/" + cmd.ID)
	}
	return r, err
}

// draftRequest is newRequest for a command that will not be sent, and so needs no id.
func (c *call) draftRequest(cmd Command) (*request, error) {
	who := c.client.who
	base, isBase := record.ParseBase(cmd.Base)
	switch {
	case !c.client.isOperator && cmd.Actor != "" && cmd.Actor != who.actor():
		return nil, errmap.ImpersonationError()
	case !isBase:
		return nil, errs.New(ErrInvalid, "the base of the command cannot be read").
			WithHint("send the case's «base» unchanged")
	case cmd.Actor == casefile.Parent: // only the engine's deliveries act for a parent case
		return nil, c.refused(c.client.district, "", &casefile.Refusal{
			Code: casefile.CodeNotYours, Event: cmd.Event,
			Reason: i18n.T("nobody can act as the parent case"),
		})
	case !slices.Contains([]Channel{"", auth.SignedIn, auth.WithToken, auth.CommandLine}, who.Channel) && !(c.client.isOperator && who.Channel == casefile.ChannelReceipt && cmd.Actor == Applicant):
		return nil, errs.New(ErrInvalid, "unknown channel").WithHint("leave Channel empty")
	}
	cmd.Actor = cmp.Or(cmd.Actor, who.actor())
	cmd.Values = normalise(cmd.Values)
	c.ActAs(cmd.Actor)
	if cmd.Event == Erase && cmd.Field == "" && len(cmd.Lacks) == 1 { // as the form of Erase asks for it
		cmd.Field = cmd.Lacks[0]
	}
	if cmd.Event == Erase && cmd.Field != "" {
		cmd.Lacks = []string{cmd.Field}
	}
	r := &request{cmd: cmd, base: base, channel: who.Channel, service: who.Service, disabled: c.config.disabledBuiltins(), lang: c.client.lang, now: c.now, random: c.config.Random}
	if who.Service != nil {
		r.channel = casefile.ChannelService
	}
	if who.isApplicant() && cmd.For == Applicant { // which they are
		r.cmd.For = ""
	}
	return r, nil
}

// qualifyActor names the actor of a request "district:id" if they belong to another lineage than the case. Their
// plain id may be somebody else's there.
func (c *call) qualifyActor(ctx context.Context, r *request, district string) (err error) {
	if c.client.admitsDesks && !c.client.isOperator {
		r.cmd.Actor, err = c.AuthorIn(ctx, district)
	}
	return err
}

// isFromOtherDesk reports whether a request claims to come from the desk of another district. The only other command
// of another district's officer is an auditor's [Admit].
func (r *request) isFromOtherDesk() bool {
	return strings.Contains(r.cmd.Actor, ":") && r.cmd.Event != Admit
}

// The reasons for which a request from another district's desk is refused.
var (
	onlyDeskOfProvince = i18n.T("only a desk of the same province can receive for another district, and act on the cases that it took in")
	notConfidential    = i18n.T("a case of a confidential procedure can be received only in its own district")
	notAnApplication   = i18n.T("this procedure is not an application that a desk receives, so it cannot be opened for another district")
	noEarlierTime      = i18n.T("only the district that handles the case can record an earlier time; leave that time empty, and tell that district's desk when the applicant came")
	onlyDesksMoves     = i18n.T("a desk that receives for another district can only open a case, and serve the applicant while the case waits for them; ask that district's own desk")
)

// checkOtherDesk refuses a request from another district's desk, unless the officer is at the desk of the case and asks
// for no more than a move of the procedure. It comes before anything that the request names is looked up. Package
// casefile decides which moves are a desk's.
func (c *call) checkOtherDesk(ctx context.Context, r *request, m *procedure.Machine, f *casefile.Case) error {
	if !r.isFromOtherDesk() {
		return nil
	}
	home, officer, _ := strings.Cut(r.cmd.Actor, ":")
	isAtDesk, err := c.client.engine.isAtDeskOf(ctx, home, officer, m, f)
	cmd := &r.cmd
	isMove := cmd.Event == "" || cmd.Event == casefile.EventOpen || m.Event(cmd.Event) != nil
	namesOfficer := cmd.Officer != "" || cmd.For != "" && cmd.For != Applicant
	statesTime := r.opening != nil && r.opening.Received != ""
	switch {
	case err != nil:
		return err
	case m.Confidential && !f.Started():
		return c.refuseOtherDesk(r, notConfidential)
	case !m.IsReceivedAnywhere() && !f.Started():
		return c.refuseOtherDesk(r, notAnApplication)
	case !isAtDesk:
		return c.refuseOtherDesk(r, onlyDeskOfProvince)
	case !isMove || namesOfficer:
		return c.refuseOtherDesk(r, onlyDesksMoves)
	case statesTime:
		return c.refuseOtherDesk(r, noEarlierTime)
	case r.opening != nil && r.opening.Key != "": // anybody could tell that a key is taken
		return errs.New(ErrInvalid, "a case that is received for another district cannot have a key").
			WithHint("leave out the key; a command id makes a retry safe")
	}
	return nil
}

func (c *call) refuseOtherDesk(r *request, reason i18n.Text) error {
	return c.refused(r.key.District, r.key.Case.String(), &casefile.Refusal{
		Code: casefile.CodeNotYours, Event: r.cmd.Event, Reason: reason, Args: map[string]string{"by": "", "officer": ""},
	})
}

// normalise returns values in Unicode's composed form, like the names and choices of a
// procedure, so that equal text compares equal.
func normalise(values map[string]string) map[string]string {
	isNormal := true
	for name, value := range values {
		isNormal = isNormal && norm.NFC.IsNormalString(name) && norm.NFC.IsNormalString(value)
	}
	if isNormal {
		return values
	}
	normal := make(map[string]string, len(values))
	for name, value := range values {
		normal[norm.NFC.String(name)] = norm.NFC.String(value)
	}
	return normal
}

// open makes the request that of an opening in a district.
func (r *request) open(district string, o *Opening) {
	r.opening = o
	r.key = store.Key{District: district, Case: r.id}
	r.newCase = &casefile.Case{ID: r.id.String(), District: district}
}

// separateAmounts moves the values that name a clock to Amounts. It refuses a value that names
// a document.
func (c *Command) separateAmounts(m *procedure.Machine) error {
	for _, name := range slices.Sorted(maps.Keys(c.Values)) {
		switch {
		case m.Field(name) != nil:
		case m.Document(name) != nil:
			return errs.New(ErrInvalid, "«%s» is a document, not a field", name).
				WithHint("attach its file").About(errs.NounDocument)
		case name == procedure.VisitClock || m.Clock(name) != nil:
			amounts := map[string]string{name: c.Values[name]} // the caller's maps stay as they are
			maps.Copy(amounts, c.Amounts)
			c.Amounts, c.Values = amounts, maps.Clone(c.Values)
			delete(c.Values, name)
		}
	}
	return nil
}

// target tells the node which case to load.
func (r *request) target() txn.Request {
	t := txn.Request{Key: r.key, At: r.now, InTx: r.cmd.InTx, Refold: slices.Contains([]string{TakeBack, Reopen, Confirm}, r.cmd.Event)}
	if r.newCase != nil {
		t.Open = r.newCase
		t.Procedure = r.opening.Procedure
		t.Version = r.version
	}
	return t
}

// commandTime returns the time of a command: now, or at on a virtual clock.
func (e *Engine) commandTime(ctx context.Context, at time.Time) (time.Time, error) {
	if !at.IsZero() && !e.districts.IsVirtual {
		return at, errmap.NotVirtualError()
	}
	if !at.IsZero() {
		return calendar.Truncate(at), nil
	}
	now, err := e.Now(ctx)
	if err == nil && now.IsZero() {
		return now, errs.New(ErrInvalid, "the virtual clock has not started").
			WithHint("give the command a time")
	}
	return now, err
}

// conceal returns a commitment to a personal value, and adds the value and its salt to r.private.
func (r *request) conceal(name string, value []byte) (casefile.Commitment, error) {
	var salt [32]byte
	if _, err := io.ReadFull(r.random, salt[:]); err != nil {
		return casefile.Commitment{}, fmt.Errorf("cannot generate a salt: %w", err)
	}
	r.private = append(r.private, store.PrivateValue{Name: name, Salt: salt[:], Value: value})
	return record.Commitment(salt[:], value), nil
}

// prepare builds the command for casefile.Decide, which needs the case's procedure and calendar. It adds the personal
// values and documents to r.private.
func (r *request) prepare(c *casefile.Case, m *procedure.Machine, cal *calendar.Calendar) (*casefile.Command, error) {
	if err := r.cmd.separateAmounts(m); err != nil {
		return nil, err
	}
	cmd := &casefile.Command{
		ID: r.id.String(), Event: r.cmd.Event,
		Actor: r.cmd.Actor, For: r.cmd.For, Channel: r.channel,
		Unit: r.cmd.Unit, Officer: r.cmd.Officer, Answer: r.cmd.Answer,
		Lacks: r.cmd.Lacks, Questions: r.questions, Twin: r.twin, IsFollowed: r.isFollowed, IsTwinVoided: r.isTwinVoided,
		Migration: r.migration, Versions: r.versions, Disabled: r.disabled,
	}
	if s := r.service; s != nil {
		cmd.Service = s.Name
		cmd.IsUnwitnessed = !s.ForHeads
		cmd.Tasks = s.Tasks
	}
	for _, child := range slices.Sorted(maps.Keys(r.cmd.ChildUnits)) {
		cmd.Units = append(cmd.Units, casefile.ChildUnit{Child: child, Unit: r.cmd.ChildUnits[child]})
	}
	for _, name := range slices.Sorted(maps.Keys(r.cmd.Values)) {
		if strings.TrimSpace(r.cmd.Values[name]) == "" {
			continue // a blank value counts as absent
		}
		if name == Twin && r.twin != "" {
			continue
		}
		if name == Stated && takesStated(m, cmd.Event) {
			if err := calendar.CheckSkipped(r.cmd.Values[name], cal.Zone()); err != nil {
				return nil, errs.Invalid(err)
			}
			var ok bool
			if cmd.Stated, ok = calendar.ParseInstant(r.cmd.Values[name], cal.Zone()); !ok {
				return nil, errs.New(ErrInvalid, "the stated time cannot be read").
					WithHint("write it like 2026-03-02T09:00")
			}
			continue
		}
		g, err := r.input(m, cal, name)
		if err != nil {
			return nil, err
		}
		cmd.Inputs = append(cmd.Inputs, g)
	}
	for _, name := range slices.Sorted(maps.Keys(r.cmd.Documents)) {
		attachment, err := r.document(name)
		if err != nil {
			return nil, err
		}
		cmd.Documents = append(cmd.Documents, attachment)
	}
	if err := r.addItems(cmd, c.Items); err != nil {
		return nil, err
	}
	for _, clock := range slices.Sorted(maps.Keys(r.cmd.Amounts)) {
		a, err := r.amount(clock, cal)
		if err != nil {
			return nil, err
		}
		cmd.Amounts = append(cmd.Amounts, a)
	}
	if r.erase != nil {
		cmd.Documents, cmd.Lacks = r.erase, nil
	}
	cmd.Digest, _ = r.digest(r.private)
	return cmd, nil
}

// takesStated reports whether the value [Stated] of a command is a time that its actor attests. Otherwise it is a field of
// the procedure with that name, or is refused as unknown.
func takesStated(m *procedure.Machine, event string) bool {
	if casefile.IsCorrection(event) {
		return event != Correct
	}
	return m.Event(event) != nil && m.Field(Stated) == nil
}

// amount converts one of Command.Amounts, which is a date or a limit.
func (r *request) amount(clock string, cal *calendar.Calendar) (casefile.Amount, error) {
	text := r.cmd.Amounts[clock]
	if date, ok := r.readTyped(procedure.Date, text, cal.Zone()); ok && r.cmd.Typed {
		text = date
	}
	if until, ok := calendar.ParseDate(text); ok {
		return casefile.Amount{Clock: clock, Until: until}, nil
	}
	l, err := calendar.ParseLimit(text)
	if err != nil {
		message := i18n.T("%v; or give the new due date, like 2026-04-30", err)
		return casefile.Amount{}, &Error{Kind: ErrInvalid, Message: message}
	}
	return casefile.Amount{Clock: clock, Limit: l}, nil
}

// input converts one of Command.Values, and commits to it if it is personal.
func (r *request) input(m *procedure.Machine, cal *calendar.Calendar, name string) (in casefile.Input, err error) {
	in = casefile.Input{Name: name, Text: r.cmd.Values[name]}
	f := m.Field(name)
	if f != nil {
		in.Fault = faultOf(f, in.Text, cal.Zone())
	}
	if f != nil && r.cmd.Typed {
		text, ok := r.readTyped(f.Type, in.Text, cal.Zone())
		if in.IsUnreadable = !ok; ok {
			in.Text = text
		}
	} else if f != nil && f.Type == procedure.Instant {
		if at, ok := calendar.ParseInstant(in.Text, cal.Zone()); ok {
			in.Text = at.Format(time.RFC3339Nano)
		}
	}
	if name == Reason || f != nil && f.Personal {
		storedAs := name
		if name == Reason && r.erase != nil {
			storedAs = record.ErasureName
		}
		in.Commitment, err = r.conceal(storedAs, []byte(in.Text))
	}
	return in, err
}

// files yields every file of the command with the name of its document. It skips a malformed
// document, which prepare reports.
func (r *request) files() iter.Seq2[string, record.File] {
	return func(yield func(string, record.File) bool) {
		for _, name := range slices.Sorted(maps.Keys(r.cmd.Documents)) {
			files, _ := parseAttachment(r.cmd.Documents[name])
			for _, file := range files {
				if !yield(name, file) {
					return
				}
			}
		}
	}
}

// document converts one of Command.Documents, and adds the list of its files to r.private.
func (r *request) document(name string) (document casefile.Document, err error) {
	files, ok := parseAttachment(r.cmd.Documents[name])
	switch {
	case !ok:
		return document, errs.New(ErrInvalid,
			"the document «%s» does not have the id of an uploaded file", name).
			WithHint("upload the file first")
	case len(files) > record.MaxFiles:
		most := strconv.Itoa(record.MaxFiles)
		return document, errs.New(ErrInvalid, "the document «%s» has more than %s files", name, most).
			WithHint("join its pages into one PDF")
	case len(files) == 0 && r.cmd.Actor == Applicant:
		return document, errs.New(ErrInvalid,
			"only an officer can mark «%s» as received on paper", name).
			WithHint("upload a file, or bring the document to the desk")
	}
	value, public := record.EncodeFiles(files)
	document = casefile.Document{Name: name, Files: public}
	if len(files) == 0 {
		document.Commitment, err = r.conceal(name, value)
		return document, err
	}
	salt := files[0].Salt // it is secret already, and is erased with the list
	document.Commitment = record.Commitment(salt, value)
	r.private = append(r.private, store.PrivateValue{Name: name, Salt: salt, Value: value})
	return document, nil
}

// addItems adds Command.Items to what a command asks for, and their words to r.private. The case
// has had some items before.
func (r *request) addItems(cmd *casefile.Command, before int) error {
	for _, words := range r.cmd.Items {
		if words = norm.NFC.String(strings.TrimSpace(words)); words == "" {
			continue // it counts as absent, like a blank value
		}
		if len(cmd.Items) == 20 || utf8.RuneCountInString(words) > 300 || !utf8.ValidString(words) {
			return errs.New(ErrInvalid, "a request can name 20 other documents, each in up to 300 characters").
				WithHint("only name each document, and explain in the reason")
		}
		name := casefile.ItemName(before + len(cmd.Items) + 1)
		commitment, err := r.conceal(record.ItemWords(name), []byte(words))
		if err != nil {
			return err
		}
		cmd.Items = append(cmd.Items, casefile.Document{Name: name, Commitment: commitment})
		cmd.Lacks = append(slices.Clip(cmd.Lacks), name)
	}
	return nil
}

// digest returns the digest of the command for its entry, by which a retry is told from
// another command with the same id, and the number of salted values in private.
//
// The digest is salted with the salts of all those values. Once one of them is erased,
// nobody can guess the value from the digest. A command without personal values needs no
// salt, because the journal shows all of it.
func (r *request) digest(private []store.PrivateValue) (digest [32]byte, salted int) {
	var salts [][]byte
	for _, p := range private {
		if len(p.Salt) > 0 { // handles and search values have none
			salts = append(salts, p.Salt)
		}
	}
	slices.SortFunc(salts, bytes.Compare)
	var salt [32]byte
	if len(salts) > 0 {
		salt = sha256.Sum256(bytes.Join(salts, nil))
	}
	content := r.contentHash()
	return journal.Digest(salt, content[:]), len(salts)
}

// contentHash returns the SHA-256 of everything that distinguishes one command from
// another. The time, the base and the channel are not part of it.
func (r *request) contentHash() [32]byte {
	c := &r.cmd
	o := r.opening
	w := journal.NewWriter(nil)
	if o == nil {
		w.Text(1, r.key.Case.String())
	}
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
	for _, name := range slices.Sorted(maps.Keys(c.Documents)) {
		files, _ := parseAttachment(c.Documents[name])
		m := w.Begin(11)
		w.Item(1, name)
		for _, f := range files {
			file := w.Begin(2)
			w.Hash(1, [32]byte(f.Digest))
			w.Text(2, f.Name)
			w.End(file)
		}
		w.End(m)
	}
	if o != nil {
		w.Text(12, o.Procedure)
		w.Text(13, o.Follows)
		w.Text(14, o.Applicant)
	}
	w.Text(15, c.Finding)
	if o != nil {
		w.Text(16, o.Received)
	}
	w.Uint(17, uint64(c.Answer))
	for _, words := range c.Items {
		w.Item(18, words)
	}
	return sha256.Sum256(w.Bytes())
}

// writePairs writes a map as a list of pairs, sorted by key.
func writePairs(w *journal.Writer, tag uint64, m map[string]string) {
	for _, name := range slices.Sorted(maps.Keys(m)) {
		pair := w.Begin(tag)
		w.Item(1, name)
		w.Item(2, m[name])
		w.End(pair)
	}
}
