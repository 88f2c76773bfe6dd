package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// commandFor returns a copy of cmd for one option, without the values, documents, amounts and requests for documents
// meant for other options. Values and documents with unknown names are kept, so that they can be refused.
func (f *formBuilder) commandFor(option *Option, cmd *Command) *Command {
	trans := option.Transition
	if trans == nil { // a built-in event has no move, so a stand-in lets the tests below read its needs
		trans = &procedure.Transition{Needs: option.Needs}
	} else { // the case and the command can add to a move's needs
		extended := *trans
		extended.Needs = needsOfCommand(f.m, f.c, cmd, trans, trans.Needs)
		trans = &extended
	}

	isOtherInput := func(in journal.Input) bool {
		// The reason is not a field, but it too may be meant for another option, and is no unknown name to refuse.
		isDeclared := in.Name == procedure.NeedReason || f.m.Field(in.Name) != nil
		return isDeclared && !trans.AcceptsInput(in.Name)
	}
	isOtherDocument := func(doc journal.Document) bool {
		if option.Event == journal.EventErase { // its documents name what to erase
			return false
		}
		if f.m.Document(doc.Name) != nil && !trans.AcceptsInput(doc.Name) {
			return true
		}
		// A built-in event keeps the extra documents, because a reopening takes those that the case was waiting for.
		if option.Transition == nil || !f.c.HasExtraDocument(doc.Name) {
			return false
		}
		// needsOfCommand may have made an extra document a need of the move, as in an applicant's supplement.
		return !takesExtraDocuments(f.m, f.c, option.Transition) && !trans.AcceptsInput(doc.Name)
	}

	// An amount belongs to the moves that extend its timer. It is meant for a correction only if the command names one.
	isOtherAmount := func(amount Amount) bool {
		return cmd.Event != journal.EventCorrect && trans.Extension(amount.Timer) == nil
	}

	// A faulty input goes to the options that accept its key. If the key is no declared document, as with an amount,
	// it also goes to the only option, which is the named event or the opening. A key that the caller has marked as
	// not accepted goes to none.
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

	// Unless the command names this move, its officer is meant for a built-in command, such as an assignment.
	if option.Transition != nil && cmd.Event == "" {
		out.Officer = ""
	}
	if !trans.AcceptsInput(procedure.NeedLacks) {
		out.Lacks = nil
		out.ExtraDocuments = nil
	}
	return &out
}

// trimToForm returns a copy of cmd for the trial of an option. Of the values, documents, requests for documents and
// units, it keeps only those that fill in a field of the option's form. The others, such as a value that only another
// branch takes, could get the trial refused.
func trimToForm(option *Option, cmd *Command) *Command {
	isFilled := func(name string, kinds ...fieldKind) bool {
		return slices.ContainsFunc(option.Fields, func(f Field) bool {
			return f.Filled && f.Name == name && slices.Contains(kinds, f.kind)
		})
	}

	out := *cmd
	out.Inputs = slices.DeleteFunc(slices.Clone(cmd.Inputs), func(in journal.Input) bool {
		return !isFilled(in.Name, valueField, reasonField)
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
	if !isFilled(casefile.RequestDue, valueField) { // a request whose limit the procedure gives would refuse a date
		out.Request.Due = 0
	}
	// A move refuses a stated time that it does not take, so its trial must not carry one. A built-in command keeps the
	// time, as it does in a correction's preview: checkOwnFields checks it for a correction, and the others ignore it.
	if option.Transition != nil && !isFilled(casefile.StatedName, valueField) {
		out.Stated = time.Time{}
	}
	return &out
}
