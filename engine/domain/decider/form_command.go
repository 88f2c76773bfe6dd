package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// commandFor returns a copy of cmd with only the input that is meant for one [Option], that is, one possible action on
// the case. [Forms] builds the forms of all options from a single command, so input for the other options must be
// removed, or it would be refused. Values and documents with unknown names are kept, so that they are reported as
// errors.
func (f *formBuilder) commandFor(option *Option, cmd *Command) *Command {
	trans := option.Transition
	if trans == nil { // a built-in command has no transition, so make a stand-in for the checks below
		trans = &procedure.Transition{Needs: option.Needs}
	} else { // the case and the command can require more inputs than the transition declares
		extended := *trans
		extended.Needs = needsOfCommand(f.m, f.c, cmd, trans, trans.Needs)
		trans = &extended
	}

	isOtherInput := func(in journal.Input) bool {
		// The reason is not a declared field, but it is a known input that may be meant for another option.
		isDeclared := in.Name == procedure.NeedReason || f.m.Field(in.Name) != nil
		// These two forms ask for a reason only in some situations, so their Needs do not list it yet.
		mayAskReason := option.Event == journal.EventTakeBack || mayReplaceFee(f.m, trans)
		isAsked := trans.AcceptsInput(in.Name) || (in.Name == procedure.NeedReason && mayAskReason)
		return isDeclared && !isAsked
	}
	isOtherDocument := func(doc journal.Document) bool {
		if option.Event == journal.EventErase { // its documents name what to erase
			return false
		}
		if f.m.Document(doc.Name) != nil && !trans.AcceptsInput(doc.Name) {
			return true
		}
		// An "extra" document is one that an officer requested in free text. A built-in command keeps these, because
		// reopening a case accepts the ones that the case was waiting for.
		if option.Transition == nil || !f.c.HasExtraDocument(doc.Name) {
			return false
		}
		// A transition keeps an extra document only if it accepts extra documents in general, or this one is among its
		// needs.
		return !takesExtraDocuments(f.m, f.c, option.Transition) && !trans.AcceptsInput(doc.Name)
	}

	// An Amount says by how much to extend a timer. Keep it if this transition extends that timer, or if the command is
	// a correction.
	isOtherAmount := func(amount Amount) bool {
		return cmd.Event != journal.EventCorrect && trans.Extension(amount.Timer) == nil
	}

	// FieldErrors lists the inputs that the caller has already rejected. An option reports the errors about inputs that
	// it accepts. If it is the only option, it reports the other errors too, except those about declared documents. An
	// error that only says that an input is unwanted (NotAccepted) is always dropped.
	isOnlyOption := cmd.Event != "" || !f.c.Started()
	isOtherFieldError := func(fieldErr casefile.FieldError) bool {
		isDocument := f.m.Document(fieldErr.Key) != nil
		isMeant := trans.AcceptsInput(fieldErr.Key) || (isOnlyOption && !isDocument)
		return fieldErr.Problem == casefile.NotAccepted || !isMeant
	}

	out := *cmd
	out.Event = option.Event
	out.FieldErrors = slices.DeleteFunc(slices.Clone(cmd.FieldErrors), isOtherFieldError)
	out.Inputs = slices.DeleteFunc(slices.Clone(cmd.Inputs), isOtherInput)
	out.Documents = slices.DeleteFunc(slices.Clone(cmd.Documents), isOtherDocument)
	out.Amounts = slices.DeleteFunc(slices.Clone(cmd.Amounts), isOtherAmount)

	// Unless cmd.Event names this transition, Officer is meant for a built-in command, such as an assignment.
	if option.Transition != nil && cmd.Event == "" {
		out.Officer = ""
	}
	if !trans.AcceptsInput(procedure.NeedLacks) {
		out.Lacks = nil
		out.ExtraDocuments = nil
	}
	return &out
}

// trimToForm returns a copy of cmd without the values, documents and units that the action's form does not ask for.
// [Forms] uses the copy for a dry run of the action. Extra input, such as a value for a branch that is not taken, could
// make the dry run fail.
func trimToForm(option *Option, cmd *Command) *Command {
	isFilled := func(name string, kinds ...fieldKind) bool {
		return slices.ContainsFunc(option.Fields, func(f Field) bool {
			return f.Filled && f.Name == name && slices.Contains(kinds, f.kind)
		})
	}

	out := *cmd
	out.Inputs = slices.DeleteFunc(slices.Clone(cmd.Inputs), func(in journal.Input) bool {
		return !in.IsRemoval && !isFilled(procedure.FieldOf(in.Name), valueField, reasonField)
	})
	out.Documents = slices.DeleteFunc(slices.Clone(cmd.Documents), func(doc journal.Document) bool {
		return !isFilled(doc.Name, documentField)
	})
	out.Units = slices.DeleteFunc(slices.Clone(cmd.Units), func(unit ChildUnit) bool {
		return !isFilled(unit.Child, childUnitField)
	})

	if !isFilled(procedure.NeedLacks, lacksField) {
		out.Lacks = nil
		out.ExtraDocuments = nil
	}
	if !isFilled(casefile.UnitName, unitField) {
		out.Unit = ""
		out.Request.Unit = ""
	}
	if !isFilled(casefile.RequestDue, valueField) { // a date is refused if the procedure sets the request's time limit
		out.Request.Due = 0
	}
	// The Stated field is a past time that the actor attests, such as when the applicant brought documents. Clear it
	// for a transition whose form does not ask for it, to avoid a refusal. Leave it for built-in commands, which either
	// validate or ignore it.
	if option.Transition != nil && !isFilled(casefile.StatedName, valueField) {
		out.Stated = time.Time{}
	}
	return &out
}
