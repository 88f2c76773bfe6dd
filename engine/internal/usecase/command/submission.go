package command

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/input"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// service describes an external program, such as a portal, that sends commands. It holds the program's name and the
// permissions that the decider checks: whether the program may act for unit heads, and which automated tasks it may do.
type service struct {
	name         string
	actsForHeads bool
	tasks        []string
}

// A submission is a command on its way through this package. It starts as the caller's [Command], and collects
// everything that the decider needs but cannot look up itself, such as the time and facts about other cases.
// [submission.prepare] then converts it to a [decider.Command].
type submission struct {
	cmd      Command     // with Input set to nil
	input    input.Input // Command.Input, parsed
	emptied  []string    // the keys of Command.Input that have an empty array
	channel  journal.Channel
	service  *service    // the external program that sent the command, or nil
	disabled []string    // the built-in events that are disabled
	lang     i18n.Lang   // the language for parsing numbers that a person typed
	isOnPage bool        // the input was typed on a page, and so does not come from a script
	id       uuid.UUID   // the command ID to store in the journal; zero in a preview
	ifMatch  record.ETag // Command.IfMatch, parsed; zero if it is empty
	now      time.Time
	key      store.Key // the case, and the district that stores it
	random   io.Reader // the source of salts and new IDs
	// guess says what the transaction must check if key was guessed.
	guess txn.Guess
	// isFromOutside is true if the applicant sent the command personally. It is false if the operator only named the
	// applicant as the actor.
	isFromOutside bool
	// isForDisplay is true if the forms are shown beside a case, which must open even if one of them cannot be built.
	isForDisplay bool
	// needsProvinceSync is true if the district must first be updated from its standard, the shared configuration of
	// its province. It is set when opening a case, but not in a preview.
	needsProvinceSync bool
	// private holds the personal data to store with the command's entry. It is kept outside the journal, so that it can
	// be erased.
	private []store.PrivateValue

	opening *Opening           // set only when opening a case or previewing that
	newCase *casefile.Case     // the empty case to open; nil for an existing case
	version int                // the version of the procedure for newCase; 0 for the current version
	erase   []journal.Document // the values to erase; non-nil only for Erase
	// whyProtected explains why an Erase leaves some of the reasons that it asks for. It is zero if none is left.
	whyProtected i18n.Text
	// whyUnerasable is set if an Erase gives an ambiguous name, or that of a field that is not personal.
	whyUnerasable i18n.Text
	// questions is set if the command explains suspected irregularities in the case. It lists those that the
	// explanation may cover; see [submission.questionsIn].
	questions   []journal.Question
	heads       []string                // for a reminder, those who can end the case's loop
	duplicateOf string                  // the number of the original case, when voiding a duplicate
	migration   *decider.MigrationInput // only for Migrate

	// fieldErrors says, by document name, why an uploaded file cannot be used.
	fieldErrors map[string]i18n.Text
	// filed holds the existing files of the documents to which the command adds files; see [executor.findFiled].
	filed map[string][]record.File

	numberTakenBy       string               // the case that already uses the result's reference number, or ""
	claim               store.Claim          // protects numberTakenBy against concurrent commands
	named               []string             // the officers whom the command names, in a confidential case
	recipient           *decider.Recipient   // how the applicant wants to get the result
	districtFieldErrors map[string]i18n.Text // by field name, why a chosen district is invalid
	classes             []string             // the categories, such as "remote", of the district that the case concerns

	// personal holds the personal values that formulas read, for a form; see [executor.findFormulaInputsForForm].
	personal map[journal.Commitment]string

	// cells holds the case's personal values, so that a cell which is sent again is recognised; see
	// [executor.findPersonalCells].
	cells map[journal.Commitment]store.PrivateValue
	// similar holds the possible duplicates of a new case, including any that the sender may not read.
	similar []txn.StoredCase
	// hasOtherApplicant is true if a case that is to be voided as a duplicate names a different applicant from its
	// original.
	hasOtherApplicant bool
	// isAfterOriginal is true if such a case was opened after its original was resolved.
	isAfterOriginal bool
	// hasPaidMore is true if such a case records more money than original, the case that it duplicates.
	hasPaidMore bool
	// hasPassedOnFee is true if the case was voided, and a replacement counts its fee as paid.
	hasPassedOnFee bool
	original       *presenter.Case
	// inheritedApplicant is the applicant's ID from the voided case that the new case replaces, or "".
	inheritedApplicant string
	// isInTransit is true if the case was transferred but has not arrived yet, so that nothing may be erased.
	isInTransit bool

	// These fields are looked up only if a correction may need them; see [executor.loadCorrectionInputs].
	//
	//   - isFollowed is true if a later case continues this one.
	//   - hasLostReasons is true if reasons were erased after the period for reopening the case.
	//   - isOriginalVoided is true if this case is to be voided as a duplicate of a case that is now voided itself.
	//   - versions holds the procedure versions to which backdating may migrate the case.
	isFollowed, hasLostReasons, isOriginalVoided bool
	versions                                     decider.ReceiptVersions
}

// timeAfterPlans returns the timestamp for a command. It first applies any plans that are due by then, so that the
// command sees them. requested is Command.At, which is zero unless the caller chooses the time on a virtual clock.
func (x executor) timeAfterPlans(ctx context.Context, requested time.Time) (time.Time, error) {
	now, err := x.commandTime(ctx, requested)
	if err != nil {
		return time.Time{}, err
	}

	// Check the rights of a caller who chooses the time. Otherwise anybody could advance a virtual clock by choosing a
	// future time, because applying a scheduled change moves that clock.
	usesClock := requested.IsZero()
	mayApplyPlans := usesClock || x.checkRightToAct(ctx) == nil
	if !mayApplyPlans {
		return now, nil
	}

	// Read the clock again, so that the command is dated after the changes. A time chosen by the caller stays as it is.
	applied := x.Districts.ApplyPlansOf(ctx, cmp.Or(x.Within, x.Who.District), now)
	if applied && usesClock {
		return x.commandTime(ctx, requested)
	}
	return now, nil
}

// syncWithProvince updates a district from its standard, the shared configuration that a province maintains for its
// districts. If the district was out of date, it may move sub.now and x.At forward, so that the command sees the new
// configuration.
func (x executor) syncWithProvince(ctx context.Context, sub *submission, district string) {
	// If the caller chose a time that the virtual clock has not reached, record the update just before that time.
	if !sub.cmd.At.IsZero() {
		if clock, err := x.Node.Clock.Now(ctx); err == nil && clock.Before(sub.now) {
			x.Districts.CatchUp(ctx, district, sub.now.Add(-calendar.Tick))
		}
	}

	sub.now = x.Districts.CatchUp(ctx, district, sub.now)
	x.At = sub.now
}

// journalledID returns the command ID to store in the journal. It derives the ID from Command.ID, or generates a new ID
// if that is empty. Every caller except the system's operator has a separate namespace, so that two callers who choose
// the same Command.ID do not collide.
func (x executor) journalledID(ctx context.Context, sub *submission) (uuid.UUID, error) {
	who := x.Who
	chosen := sub.cmd.ID
	switch {
	case chosen == "":
		return record.NewID(sub.now, sub.random)
	case x.Applicant.IsSet():
		return x.applicantsCommandID(ctx, chosen)
	case x.IsOperator:
		return record.ParseID(chosen), nil
	default:
		return record.ParseID(who.District + "/" + txn.Segment(who.Key()) + "/" + chosen), nil
	}
}

// checkRightToAct returns an error unless the caller may send commands to cases in their own district.
//
// It works on a copy of x, so that x does not cache the caller's rights. Scheduled configuration changes are applied
// next, and may alter those rights.
func (x executor) checkRightToAct(ctx context.Context) error {
	return x.With(x.Scope).Rights.Check(ctx, auth.OpCaseDo, x.Who.District, "")
}

// draftSubmission creates a submission from cmd, without reading any case. It checks that the caller may act as
// cmd.Actor, validates the ETag and the channel (how the caller signed in), and parses the input.
//
// The result has no command ID, so it suits only a preview. Use [executor.newSubmission] for a command that will be
// committed.
func (x executor) draftSubmission(cmd Command) (*submission, error) {
	who := x.Who
	ifMatch, isValidBase := record.ParseETag(cmd.IfMatch)
	namesOtherActor := cmd.Actor != "" && cmd.Actor != who.Actor()
	// The channel is recorded in the journal, so do not let a caller claim to be a service or the holder of a receipt.
	ordinaryChannels := []journal.Channel{"", auth.SignedIn, auth.WithToken, auth.CommandLine}
	isOrdinaryChannel := slices.Contains(ordinaryChannels, who.Channel)

	switch {
	case namesOtherActor && !x.IsOperator:
		return nil, errmap.ImpersonationError()
	case !isValidBase:
		return nil, errs.New(errs.ErrInvalid, "the etag of the command cannot be read").
			WithHint("send the case's “etag” unchanged")
	case cmd.Actor == journal.Parent: // only the engine may act for a parent case
		return nil, x.Refused(x.Within, "", &casefile.Refusal{
			Code:   casefile.CodeNotYours,
			Event:  cmd.Event,
			Reason: i18n.T("a command cannot name the parent case as its actor; only the engine acts for a parent case"),
		})
	case !isOrdinaryChannel:
		return nil, errs.New(errs.ErrInvalid, "unknown channel").WithHint("leave Channel empty")
	}

	given, err := input.Read(cmd.Input)
	if err != nil {
		return nil, err
	}
	emptied := input.Emptied(cmd.Input, given)
	cmd.Input = nil

	cmd.Actor = cmp.Or(cmd.Actor, who.Actor())
	if x.Applicant.IsSet() { // package applicant uses an operator's client to act for an applicant
		cmd.Actor = journal.Applicant
	}

	// From here on, an operator who acts as an officer sees only the confidential cases that this officer may see.
	x.Rights.ActAs(cmd.Actor)

	sub := &submission{
		cmd:      cmd,
		input:    given,
		emptied:  emptied,
		ifMatch:  ifMatch,
		channel:  who.Channel,
		disabled: x.Config.DisabledBuiltins,
		lang:     x.Lang,
		isOnPage: x.IsRemote && cmd.Localised,
		now:      x.At,
		random:   x.Config.Random,
	}
	sender := who.Service
	if sender != nil {
		sub.channel = journal.ChannelService
	}
	// An applicant's commands arrive through the operator's client. Record how the applicant really connected, such as
	// with a receipt or through a service.
	if x.Applicant.IsSet() {
		sub.isFromOutside = true
		sub.channel = x.Applicant.Channel()
		sender = x.Applicant.Service
	}
	if sender != nil {
		sub.service = &service{name: sender.Name, actsForHeads: sender.ForHeads, tasks: sender.Tasks}
	}
	return sub, nil
}

// checkInTx returns ErrInvalid if cmd.InTx is set but the store does not support it. InTx is a callback that runs the
// caller's own SQL in the command's database transaction.
func (x executor) checkInTx(cmd *Command) error {
	if cmd.InTx == nil {
		return nil
	}
	if err := x.Node.Cases.CheckJoin(); err != nil {
		return errs.New(errs.ErrInvalid, "this store cannot run Command.InTx").
			WithHint("use SQLite, or PostgreSQL with Config.DB and without Citus").WithCause(err)
	}
	return nil
}

// commandTime returns the timestamp for a command: the given time, or the current time if the given time is zero. A
// non-zero time is an error unless the store has a virtual clock, as in tests and simulations.
func (x executor) commandTime(ctx context.Context, at time.Time) (time.Time, error) {
	if !at.IsZero() {
		if !x.Districts.IsVirtual {
			return at, errmap.NotVirtualError()
		}
		return calendar.Truncate(at), nil
	}

	now, err := x.Now(ctx)
	if err != nil {
		return now, err
	}
	if now.IsZero() {
		return now, errs.New(errs.ErrInvalid, "the virtual clock has not started").
			WithHint("set a time on the command to start the clock")
	}
	return now, nil
}

// open makes s a command that opens a new case in the given district. The new case gets s.id as its ID, so call open
// again if s.id changes. Each call replaces s.newCase.
func (s *submission) open(district string, opening *Opening) {
	s.opening = opening
	s.key = store.Key{District: district, Case: s.id}
	s.newCase = &casefile.Case{ID: s.id.String(), District: district}
}

// addFieldError records why an uploaded file cannot be used. The key parameter is the name of the document that the
// file belongs to, so fieldErr need not repeat that name. Only the first error for each document is kept.
func (s *submission) addFieldError(key string, fieldErr i18n.Text) {
	if s.fieldErrors == nil {
		s.fieldErrors = map[string]i18n.Text{}
	}
	if _, isKnown := s.fieldErrors[key]; !isKnown {
		s.fieldErrors[key] = fieldErr
	}
}

// target identifies the case that must be loaded to execute the submitted command. If the command opens a new case, the
// result also carries a blank case to start from, and the procedure and version to use.
func (s *submission) target() txn.Target {
	target := txn.Target{Key: s.key, At: s.now, Guess: s.guess, InTx: s.cmd.inTxFor(s.key)}
	if s.newCase != nil {
		target.Open = s.newCase
		target.Procedure = s.opening.Procedure
		target.Version = s.version
	}
	return target
}

// conceal keeps a personal value out of the journal. It returns a commitment for the journal to record instead. It
// appends the value and its salt to s.private, which is stored separately and can be erased.
func (s *submission) conceal(name string, value []byte) (journal.Commitment, error) {
	var salt [32]byte
	if _, err := io.ReadFull(s.random, salt[:]); err != nil {
		return journal.Commitment{}, fmt.Errorf("cannot generate a salt: %w", err)
	}
	s.private = append(s.private, store.PrivateValue{Name: name, Salt: salt[:], Value: value})
	return record.Commitment(salt[:], value), nil
}

// prepare converts s into the command that the decider takes. It parses the input according to the case's procedure and
// calendar. Personal values and the file lists of documents are appended to s.private, and the command refers to them
// by salted hashes.
//
// Invalid input is not an error here. It is noted in the returned command, which the decider then refuses.
func (s *submission) prepare(
	file *casefile.Case, machine *procedure.Machine, cal *calendar.Calendar,
) (*decider.Command, error) {
	cmd := &decider.Command{
		ID:                s.id.String(),
		Event:             s.cmd.Event,
		Actor:             s.cmd.Actor,
		For:               s.cmd.For,
		Channel:           s.channel,
		Documents:         s.erase, // the decider expects the values to erase in Documents
		Questions:         s.questions,
		NamesFindings:     s.namesFindings(),
		Heads:             s.heads,
		DuplicateOf:       s.duplicateOf,
		NumberTakenBy:     s.numberTakenBy,
		HasOtherApplicant: s.hasOtherApplicant,
		IsAfterOriginal:   s.isAfterOriginal,
		HasPaidMore:       s.hasPaidMore,
		HasPassedOnFee:    s.hasPassedOnFee,
		Recipient:         s.recipient,
		Personal:          s.personal,
		IsInTransit:       s.isInTransit,
		IsFollowed:        s.isFollowed,
		HasLostReasons:    s.hasLostReasons,
		IsOriginalVoided:  s.isOriginalVoided,
		Classes:           s.classes,
		Migration:         s.migration,
		Versions:          s.versions,
		Disabled:          s.disabled,
		Excluded:          s.cmd.Exclude,
		Namesakes:         s.cmd.Namesakes,
		Named:             s.named,
	}
	if service := s.service; service != nil {
		cmd.Service = service.name
		// Some transitions must be made by a second person, as a check on the first. A service can name any actor, so
		// it could pose as both. Such transitions are refused unless the service is trusted to act for unit heads.
		cmd.IsUnwitnessed = !service.actsForHeads
		cmd.Tasks = service.tasks
	}
	// Parse the inputs of a ruling separately, because they are not fields of the procedure.
	if decider.IsRuling(machine, file, s.cmd.Event) {
		cmd.Ruling = parseRuling(s.input, cal.Zone())
	}

	// Keys returns the keys sorted, so the order of values in the entry is deterministic.
	converter := inputConverter{submission: s, file: file, machine: machine, zone: cal.Zone(), out: cmd}
	for _, key := range s.input.Keys() {
		if err := converter.add(key, s.input[key]); err != nil {
			return nil, err
		}
	}
	if err := converter.addLists(); err != nil {
		return nil, err
	}
	converter.addRemovals()
	converter.checkAnswerDate(cal)
	converter.checkDueDates(cal)

	// Compute the digest last, because it needs the salts of all the private values.
	cmd.Digest, _ = s.digest(s.private)
	return cmd, nil
}

// tryInNewCase simulates the command s on a case that has not been stored yet, and returns the decision. It writes
// nothing and does not modify s, so s can still be executed afterwards.
//
// empty supplies only the procedure and calendar. The command is applied to base, which is either an empty case or the
// result of an earlier simulated command.
func (s *submission) tryInNewCase(
	empty *txn.LoadedCase, state *configlog.State, base *casefile.Case,
) (*decider.Decision, error) {
	trial := *s
	trial.private = nil // otherwise prepare would append to the array shared with s
	cmd, err := trial.prepare(base, empty.Machine, empty.Calendar)
	if err != nil {
		return nil, err
	}

	var decision decider.Decision
	now := directory.AfterLastRecord(state, s.now)
	err = decider.DecideIn(empty.Machine, state, state.Timeline, base, cmd, now, &decision)
	return &decision, err
}

// followUp builds a second command to run straight after s has opened a case, for example to record an earlier time of
// receipt. The command has the same sender as s, and the given event and input.
//
// purpose is a fixed label for this kind of follow-up. The command's ID is derived from the label and s.id, so a retry
// of the opening cannot execute the follow-up twice.
func (s *submission) followUp(purpose, event string, given input.Input) *submission {
	next := &submission{
		cmd:      Command{Event: event, Actor: s.cmd.Actor, For: s.cmd.For},
		input:    given,
		channel:  s.channel,
		service:  s.service,
		disabled: s.disabled,
		id:       record.FollowUpID(s.id, purpose),
		now:      s.now,
		key:      s.key,
		random:   s.random,
	}
	// An officer may open the case on the applicant's behalf, but the second command is the officer's own.
	if s.cmd.For == journal.Applicant {
		next.cmd.For = ""
	}
	return next
}
