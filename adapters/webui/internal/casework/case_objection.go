package casework

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/view"
)

// objectionNote is another office's standing objection, as shown above the actions of a case.
type objectionNote struct {
	Title string // who objected, and when
	Words string // "" if the user cannot read the office's reason
	Files []ui.DocumentLink
}

func objectionNotes(req *ui.Request, c *view.CaseDetail) (notes []objectionNote) {
	for _, child := range slices.Concat(c.EarlierObjections, c.Children) {
		if child.ObjectionStands {
			notes = append(notes, objectionNote{
				Title: ui.Sentence(strings.TrimSuffix(child.Objection, ".")),
				Words: child.ObjectionReason,
				Files: fileLinks(req, c, child.AnswerFiles),
			})
		}
	}
	return notes
}

// objectionButton returns the link that a list shows in place of the next action, if another office has objected.
func objectionButton(req *ui.Request, c *view.ListedCase) *ui.TransitionButton {
	return &ui.TransitionButton{Title: req.Tr("Read the objection"), FormURL: ui.CaseURL(c.Number)}
}
