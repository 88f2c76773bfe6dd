package presenter

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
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

// earlierFilesHelp returns help text for a form's upload field, for a document that already has files. The text says
// whether new files are added to the existing files or replace them. The option parameter is the action that the form
// performs.
//
// The result is "" if the document has no files. It is also "" if a single file would be replaced, which needs no
// explanation.
func (c *Case) earlierFilesHelp(option *decider.Option, document string) string {
	i := slices.IndexFunc(c.File.Documents, func(filed journal.Document) bool { return filed.Name == document })
	if i < 0 {
		return ""
	}

	files := len(c.File.Documents[i].Files.List())
	switch {
	case files > 0 && IsSupplement(c.Machine, c.File, option.Transition, document):
		return c.tr("New files are added to those sent earlier.")
	case files > 1:
		return c.tr("New files replace all %d earlier ones.", files)
	default:
		return ""
	}
}
