package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
)

// commandFlags are the flags from which an [engine.Command] is built.
type commandFlags struct {
	engine.Command
	district, at string
	move         string              // as the user typed it, if the event is an argument
	files        map[string][]string // of --doc, by document
	isDraft      bool                // the command will not be sent
	ref          string              // the id of the case, once the command is complete
}

// newCommandFlags returns the flags of a command with an event, which may be "".
func newCommandFlags(event string) *commandFlags {
	return &commandFlags{files: map[string][]string{}, Command: engine.Command{
		Event: event, Typed: true, ChildUnits: map[string]string{}, Values: map[string]string{}, Documents: map[string]string{},
	}}
}

// addActor adds the flags that say who acts.
func (f *commandFlags) addActor(a *app, c *cobra.Command) {
	p := a.Flags(c)
	p.Require(&f.Actor, "--as OFFICER", "Act as this officer, as \"applicant\", or as DISTRICT:ID at the desk of another district")
	p.Add(&f.For, "--for OFFICER", "Act on behalf of an officer on leave, or of \"applicant\"")
	addDistrictFlag(p, &f.district)
}

// add adds the flags of every command that is sent.
func (f *commandFlags) add(a *app, c *cobra.Command) {
	f.addActor(a, c)
	a.Flags(c).Add(&f.ID, "--id ID", "Set an idempotency key; a retry with the same key returns the first result")
	addVirtualTimeFlag(a.Flags(c), &f.at)
}

// addForCase adds the flags of every command that is sent to an existing case.
func (f *commandFlags) addForCase(a *app, c *cobra.Command) {
	f.add(a, c)
	a.Flags(c).Add(&f.Base, "--expect BASE", "Fail if the case has changed since --json printed this \"base\"")
}

func (f *commandFlags) addReason(a *app, c *cobra.Command) {
	a.Flags(c).Add(f.setter(engine.Reason), "--reason TEXT", "Give the reason")
}

// addValues adds the flags for fields and documents.
func (f *commandFlags) addValues(a *app, c *cobra.Command) {
	p := a.Flags(c)
	p.Add(f.parseValue, "--set FIELD=VALUE", "Set a field (repeatable)")
	p.Add(f.parseDocument, "--doc DOCUMENT=FILE", "Attach FILE to a document of the case (repeatable; the files keep their order)")
	p.Add(f.parseOnPaper, "--on-paper DOCUMENT", "Mark a document as received on paper (repeatable)")
}

func (f *commandFlags) addUnit(a *app, c *cobra.Command) {
	a.Flags(c).Add(f.parseUnit, "--unit UNIT", "Send the case to this unit; use CHILD=UNIT for a child case (repeatable)")
}

// addForAnyEvent adds the flags of a command whose event is an argument. checkEvent refuses those that do not apply.
func (f *commandFlags) addForAnyEvent(a *app, c *cobra.Command) {
	f.addValues(a, c)
	f.addUnit(a, c)
	p := a.Flags(c)
	p.Add(&f.ExtraDocuments, "--item TEXT", "Ask the applicant for a document that the procedure does not list (repeatable)")
	p.Add(&f.Officer, "--officer OFFICER", "Name the officer who gets the next step, or the officer for %s", strings.Join(officerEvents, ", "))
	p.Add(&f.Answer, "--answer N", "Name the journal entry of the answer for %s", strings.Join(answerEvents, ", "))
}

// The built-in events that read --officer, and those that read --answer.
var (
	officerEvents = []string{engine.Assign, engine.AskExplanation, engine.Admit, engine.Exclude}
	answerEvents  = []string{engine.AcceptAnswer, engine.ReturnAnswer}
)

// checkEvent refuses a flag that the event would ignore. The engine itself refuses needless fields and documents.
func (f *commandFlags) checkEvent() error {
	isBuiltin := !casefile.BuiltinTitle(f.Event).IsZero()
	var flag string
	switch {
	case f.Event == "": // an opening, or the options of all events
		return nil
	case f.Officer != "" && isBuiltin && !slices.Contains(officerEvents, f.Event):
		flag = "--officer"
	case f.Answer != 0 && !slices.Contains(answerEvents, f.Event):
		flag = "--answer"
	case isBuiltin && (f.Unit != "" && f.Event != engine.Forward || len(f.ChildUnits) > 0):
		flag = "--unit"
	default:
		return nil
	}
	return cli.BadInput("«%s» does not use %s; leave the flag out", f.Event, flag)
}

// setter returns the parser of a flag that stands for --set name=….
func (f *commandFlags) setter(name string) func(string) error {
	return func(typed string) error { return f.parseValue(name + "=" + typed) }
}

func (f *commandFlags) parseUnit(typed string) error {
	if child, unit, ok := strings.Cut(typed, "="); ok {
		f.ChildUnits[child] = unit
	} else {
		f.Unit = typed
	}
	return nil
}

func (f *commandFlags) parseValue(typed string) error {
	name, value, ok := strings.Cut(typed, "=")
	switch _, isRepeated := f.Values[name]; {
	case !ok || name == "" || isRepeated:
		return cli.BadInput("invalid --set %q; expected FIELD=VALUE, once for each field", typed)
	case name == "lacks":
		f.Lacks = append(f.Lacks, strings.Split(value, ",")...)
	default:
		f.Values[name] = value
	}
	return nil
}

func (f *commandFlags) parseDocument(typed string) error {
	name, file, ok := strings.Cut(typed, "=")
	if !ok || name == "" {
		return cli.BadInput("invalid --doc %q; expected DOCUMENT=FILE", typed)
	}
	f.files[name] = append(f.files[name], file)
	return nil
}

func (f *commandFlags) parseOnPaper(name string) error {
	f.Documents[name] = engine.OnPaper
	return nil
}

// complete finishes the command for a case, or for an opening if typedCase is "". It uploads the files of --doc,
// confines the session to the command's district, and replaces names with ids.
func (f *commandFlags) complete(ctx context.Context, s *session, typedCase string) (err error) {
	for _, name := range slices.Sorted(maps.Keys(f.files)) {
		if f.Documents[name] == engine.OnPaper {
			return cli.BadInput("«%s» has both --doc and --on-paper; use one of them", name)
		}
		var ids []string
		for _, file := range f.files[name] {
			attachment, err := f.receiveFile(ctx, s, file)
			if err != nil {
				return err
			}
			ids = append(ids, attachment.Named(file).ID)
		}
		f.Documents[name] = strings.Join(ids, ",")
	}
	if f.At, err = s.commandTime(ctx, f.at); err != nil {
		return err
	}
	if err := s.within(ctx, &f.district); err != nil {
		return err
	}
	typedDistrict := f.district
	if typedCase == "" {
		f.district, err = s.Resolve(ctx, errs.NounDistrict, engine.Scope{}, "")
	} else {
		f.district, f.ref, err = s.locate(ctx, typedCase, f.Actor)
	}
	if err != nil {
		return err
	}
	if err := f.checkActorsDistrict(ctx, s, typedDistrict); err != nil {
		return err
	}
	s.Client = s.Within(f.district)
	if f.At, err = s.commandTime(ctx, f.at); err != nil { // again, now that the district and its zone are known
		return err
	}
	if err := f.resolveNames(ctx, s); err != nil {
		return err
	}
	return f.checkEvent()
}

// checkActorsDistrict refuses an officer of the typed district if the case is a request that it sent to another district,
// where the same id names somebody else.
func (f *commandFlags) checkActorsDistrict(ctx context.Context, s *session, typedDistrict string) error {
	if typedDistrict == "" || typedDistrict == f.district {
		return nil
	}
	typed, err := s.District(ctx)
	if err != nil {
		return err
	}
	if slices.Contains(typed.Continues, f.district) || typed.ContinuedBy == f.district {
		return nil
	}
	for _, unit := range typed.Units {
		if _, isMember := unit.Officers[f.Actor]; isMember {
			return cli.BadInput("this case is in the district «%s», and not in «%s»; name that district and one of its officers", f.district, typedDistrict)
		}
	}
	return nil
}

// resolveNames replaces the names in the command with ids. An unknown officer, move or finding stays as it is, because
// the command may still be a retry, and its refusal may explain more; the nearest names are printed before it.
func (f *commandFlags) resolveNames(ctx context.Context, s *session) (err error) {
	resolve := func(noun errs.Noun, typed string) string {
		if err != nil || noun == errs.NounOfficer && (typed == engine.Applicant || strings.Contains(typed, ":")) { // or an officer of another district
			return typed
		}
		failure := s.resolve(ctx, noun, engine.Scope{Case: f.ref}, &typed)
		switch unknown, ok := errors.AsType[*engine.Error](failure); {
		case !ok || unknown.Kind != engine.ErrNotFound || noun == errs.NounUnit:
			err = failure
		case noun != errs.NounMove:
			if noun == errs.NounOfficer && (typed == f.Actor || typed == f.For) && typed != casefile.Parent && typed != casefile.Program {
				s.isActorUnknown = true
			}
			fmt.Fprintln(s.app.Err, unknown.Text().In(s.app.Lang))
		case !unknown.Hint.IsZero(): // the refusal names the move
			fmt.Fprintln(s.app.Err, unknown.Hint.In(s.app.Lang))
		}
		return typed
	}
	f.Actor, f.For = resolve(errs.NounOfficer, f.Actor), resolve(errs.NounOfficer, f.For)
	f.Unit = resolve(errs.NounUnit, f.Unit)
	for child, unit := range f.ChildUnits {
		if !strings.Contains(unit, ":") { // otherwise a unit of another district
			f.ChildUnits[child] = resolve(errs.NounUnit, unit)
		}
	}
	f.Event = cmp.Or(f.Event, resolve(errs.NounMove, f.move))
	f.Finding = resolve(errs.NounFinding, f.Finding)
	if officer, ok := f.Values["officer"]; ok && f.Event == engine.Assign && f.Officer == "" {
		f.Officer = officer
		delete(f.Values, "officer")
	}
	f.Officer = resolve(errs.NounOfficer, f.Officer)
	return err
}

func (f *commandFlags) receiveFile(ctx context.Context, s *session, name string) (engine.Attachment, error) {
	file, size, err := cli.OpenFile(name)
	if err != nil {
		return engine.Attachment{}, err
	}
	defer file.Close()
	bar := s.app.ByteProgress(size, name)
	defer bar.Done()
	client := s.Client
	if f.isDraft {
		client = client.At(wallClock()) // a client for an instant stores nothing
	}
	return client.Upload(ctx, bar.Reader(file))
}
