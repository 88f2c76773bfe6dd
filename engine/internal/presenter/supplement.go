package presenter

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// IsSupplement reports whether the files that a move brings for a document are added to those that the case has. That
// is so for what the applicant hands in during a wait for them. The office's own documents, such as a draft, are
// replaced. move is nil for a built-in command, such as a correction.
func IsSupplement(m *procedure.Machine, file *casefile.Case, transition *procedure.Transition, document string) bool {
	isAwaited := file.Wait == procedure.WaitsForApplicant || file.Supplied
	if transition == nil || !isAwaited {
		return false
	}

	isOfApplication := slices.ContainsFunc(m.Open.Needs, func(need procedure.Need) bool { return need.Name == document })
	return isOfApplication || isByApplicant(transition) || slices.Contains(file.Lacks, document)
}

// earlierFilesHelp says what an option does to the files that a document has, or returns "" if that is plain.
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
