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

	"github.com/google/uuid"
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

// request is a caller's command with everything that the engine adds to it before the
// decision.
type request struct {
	cmd      Command
	channel  Channel
	service  *auth.Service // that sends it, or nil
	disabled []string      // the built-in events that are switched off
	lang     i18n.Lang     // in which typed values are read
	id       uuid.UUID     // of the command
	base     record.Base   // of the command; zero if it names none
	now      time.Time
	key      store.Key // the case, and the district in whose log it is
	random   io.Reader // for salts
	// private are the values to store with the command's entry, outside the hash chain.
	private []store.PrivateValue

	opening     *Opening                   // only for OpenCase and Options
	newCase     *casefile.Case             // the empty case to open; nil for an existing case
	version     int                        // of the case to open; 0 for the one in force
	erase       []casefile.Document        // the values to erase; non-nil only for Erase
	questions   []casefile.Question        // the findings to answer; only for AnswerFinding
	duplicateOf string                     // the number of the case that the value DuplicateOf names; only for Void
	migration   *casefile.MigrationRequest // only for Migrate

	// These are only looked up if they may matter; see [executor.loadCorrectionInputs].
	isFollowed, isOriginalVoided bool
	versions                     casefile.ReceiptVersions
}

// newRequest validates a command as far as that is possible without its case, and fixes its
// actor, its time and its id. The caller sets the key.
func (x executor) newRequest(ctx context.Context, cmd Command) (r *request, err error) {
	if r, err = x.draftRequest(cmd); err != nil {
		return nil, err
	}
	if err := x.checkJoin(&cmd); err != nil {
		return nil, err
	}
	if r.now, err = x.commandTime(ctx, cmd.At); err != nil {
		return nil, err
	}
	// Recording a plan moves a virtual clock, which a caller who may move no case must not bring about.
	isTrusted := cmd.At.IsZero() || x.checkRightToMove(ctx) == nil
	if isTrusted && x.Districts.ApplyPlansOf(ctx, cmp.Or(x.Within, x.Who.District), r.now) && cmd.At.IsZero() { // the command must come after the new records
		if r.now, err = x.commandTime(ctx, cmd.At); err != nil {
			return nil, err
		}
	}
	x.At = r.now
	switch who := x.Who; {
	case cmd.ID == "":
		r.id, err = record.NewID(r.now, r.random)
	case x.IsOperator:
		r.id = record.ParseID(cmd.ID)
	case who.IsApplicant():
		r.id, err = x.applicantsCommandID(ctx, cmd.ID)
	default:
		r.id = record.ParseID(who.District + "/" + txn.Segment(who.Key()) + "/" + cmd.ID)
	}
	return r, err
}

// checkRightToMove returns nil if the caller may move cases in their own district. It asks in a call of its own, because
// this one would remember the caller's post, which a plan may be about to change.
func (x executor) checkRightToMove(ctx context.Context) error {
	return x.With(x.Request).Rights.Check(ctx, auth.OpCaseDo, x.Who.District, "")
}

// draftRequest is newRequest for a command that will not be sent, and so needs no id.
func (x executor) draftRequest(cmd Command) (*request, error) {
	who := x.Who
	base, isBase := record.ParseBase(cmd.Base)
	switch {
	case !x.IsOperator && cmd.Actor != "" && cmd.Actor != who.Actor():
		return nil, errmap.ImpersonationError()
	case !isBase:
		return nil, errs.New(ErrInvalid, "the base of the command cannot be read").
			WithHint("send the case's «base» unchanged")
	case cmd.Actor == casefile.Parent: // only the engine's deliveries act for a parent case
		return nil, x.Refused(x.Within, "", &casefile.Refusal{
			Code: casefile.CodeNotYours, Event: cmd.Event,
			Reason: i18n.T("nobody can act as the parent case"),
		})
	case !slices.Contains([]Channel{"", auth.SignedIn, auth.WithToken, auth.CommandLine}, who.Channel) && !(x.IsOperator && who.Channel == casefile.ChannelReceipt && cmd.Actor == Applicant):
		return nil, errs.New(ErrInvalid, "unknown channel").WithHint("leave Channel empty")
	}
	cmd.Actor = cmp.Or(cmd.Actor, who.Actor())
	cmd.Values = normalise(cmd.Values)
	x.Rights.ActAs(cmd.Actor)
	if cmd.Event == Erase && cmd.Field == "" && len(cmd.Lacks) == 1 { // as the form of Erase asks for it
		cmd.Field = cmd.Lacks[0]
	}
	if cmd.Event == Erase && cmd.Field != "" {
		cmd.Lacks = []string{cmd.Field}
	}
	r := &request{cmd: cmd, base: base, channel: who.Channel, service: who.Service, disabled: x.Config.DisabledBuiltins, lang: x.Lang, now: x.At, random: x.Config.Random}
	if who.Service != nil {
		r.channel = casefile.ChannelService
	}
	if who.IsApplicant() && cmd.For == Applicant { // which they are
		r.cmd.For = ""
	}
	return r, nil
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

// checkJoin returns an ErrInvalid if a command has an InTx that the store cannot run.
func (x executor) checkJoin(cmd *Command) error {
	if cmd.InTx == nil {
		return nil
	}
	if err := x.Node.Cases.CheckJoin(); err != nil {
		return errs.New(ErrInvalid, "this store cannot run Command.InTx").
			WithHint("use SQLite, or PostgreSQL with Config.DB and without Citus").WithCause(err)
	}
	return nil
}

// commandTime returns the time of a command: now, or at on a virtual clock.
func (x executor) commandTime(ctx context.Context, at time.Time) (time.Time, error) {
	if !at.IsZero() && !x.Districts.IsVirtual {
		return at, errmap.NotVirtualError()
	}
	if !at.IsZero() {
		return calendar.Truncate(at), nil
	}
	now, err := x.Now(ctx)
	if err == nil && now.IsZero() {
		return now, errs.New(ErrInvalid, "the virtual clock has not started").
			WithHint("give the command a time")
	}
	return now, err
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
		Lacks: r.cmd.Lacks, Questions: r.questions, DuplicateOf: r.duplicateOf, IsFollowed: r.isFollowed, IsOriginalVoided: r.isOriginalVoided,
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
		if name == DuplicateOf && r.duplicateOf != "" {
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
	if err := r.addExtraDocuments(cmd, c.ExtraDocuments); err != nil {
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

// addExtraDocuments adds Command.ExtraDocuments to what a command asks for, and their words to r.private. The case
// has had some extra documents before.
func (r *request) addExtraDocuments(cmd *casefile.Command, before int) error {
	for _, words := range r.cmd.ExtraDocuments {
		if words = norm.NFC.String(strings.TrimSpace(words)); words == "" {
			continue // it counts as absent, like a blank value
		}
		if len(cmd.ExtraDocuments) == 20 || utf8.RuneCountInString(words) > 300 || !utf8.ValidString(words) {
			return errs.New(ErrInvalid, "a request can name 20 other documents, each in up to 300 characters").
				WithHint("only name each document, and explain in the reason")
		}
		name := casefile.ExtraDocumentName(before + len(cmd.ExtraDocuments) + 1)
		commitment, err := r.conceal(record.ExtraDocumentWords(name), []byte(words))
		if err != nil {
			return err
		}
		cmd.ExtraDocuments = append(cmd.ExtraDocuments, casefile.Document{Name: name, Commitment: commitment})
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
	for _, words := range c.ExtraDocuments {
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
