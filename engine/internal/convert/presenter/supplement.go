package presenter

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/view"
)

// IsSupplement reports whether an upload should be added to the named document's existing files, instead of replacing
// them. That requires all of the following:
//
//   - The case is waiting for the applicant, or has just received the requested documents.
//   - The document is the applicant's: part of the application, sent by them, or requested from them.
//   - The transition is not nil. It is nil for a built-in command, such as a correction.
func IsSupplement(m *procedure.Machine, file *casefile.Case, transition *procedure.Transition, document string) bool {
	isAwaited := file.Wait == procedure.WaitsForApplicant || file.Supplied
	if transition == nil || !isAwaited {
		return false
	}

	isOfApplication := slices.ContainsFunc(m.Open.Needs, func(need procedure.Need) bool { return need.Name == document })
	return isOfApplication || isByApplicant(transition) || slices.Contains(file.Lacks, document)
}

// isReturned reports whether transition may submit document unchanged, in a step to which the case was sent back. The
// document must be the draft of the result, which is often on paper, or a required one that the office submitted
// before. transition is nil for a built-in command.
func (c *Case) isReturned(transition *procedure.Transition, document *decider.Field) bool {
	if document.Need == decider.Required {
		return false
	}
	if document.Stands {
		return true
	}

	isDoneAgain := c.File.Path.Loops > 0 && casefile.CountOf(c.File.StateCounts, c.File.State) > 1 && c.File.Wait == ""
	if !isDoneAgain || transition == nil || document.Name != procedure.Draft {
		return false
	}
	isRepeated := casefile.CountOf(c.File.EventCounts, transition.Event) > 0 // otherwise this is another draft
	sendsBack := slices.ContainsFunc(transition.Branches, func(b procedure.Branch) bool { return b.SendsBack })
	return isRepeated && !sendsBack && !IsSupplement(c.Machine, c.File, transition, document.Name)
}

// earlierFilesHelp returns help text for the upload field of a document that already has files. The text says whether
// new files are added to those files or replace them. If the transition is repeated, it names the files.
//
// The result is "" if the document has no files, or if there is nothing to explain.
func (c *Case) earlierFilesHelp(option *decider.Option, field *view.FormField) string {
	filed := journal.FindDocument(c.File.Documents, field.Name)
	if filed == nil || filed.Files == "" {
		return ""
	}

	switch files := len(filed.Files.List()); {
	case IsSupplement(c.Machine, c.File, option.Transition, field.Name):
		return c.tr("New files are added to those sent earlier.")
	case field.IsReturned:
		return c.stillAttached(filed)
	case files > 1:
		return c.tr("New files replace all %d earlier ones.", files)
	case option.Transition != nil && !field.Required && casefile.CountOf(c.File.EventCounts, option.Event) > 0:
		return c.stillAttached(filed)
	}
	return ""
}

// stillAttached returns a sentence that names the files of a document, if the caller may read their names.
func (c *Case) stillAttached(document *journal.Document) string {
	// Ignore the error, because a list that was erased or is not loaded simply has no names.
	files, _, _ := record.DecodeFiles(record.Find(c.Private, document.Commitment))
	names := MapSlice(files, func(file record.File) string { return file.Name })
	if len(names) == 0 || slices.Contains(names, "") {
		return c.tr("The earlier version is still attached.")
	}
	return c.tr("The earlier version is still attached: %s.", strings.Join(names, ", "))
}
