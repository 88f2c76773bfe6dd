package casework

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/view"
)

// objectionNote is another office's standing objection or condition, as shown above the actions of a case.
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

// offerRefusal moves the buttons that refuse the application from the menu to the side of the main action, while another
// office's objection stands. Call it after addTransitions.
func offerRefusal(page *CasePage, c *view.CaseDetail) {
	for i := range c.Next {
		if !c.Next[i].Refuses {
			continue
		}
		if button := page.takeButton(c.Next[i].Event); button != nil {
			page.Transitions = append(page.Transitions, *button)
		}
	}
}

// readFirstButton returns the link that a list shows in place of the next action; see [view.ListedCase.MustBeRead].
func readFirstButton(req *ui.Request, c *view.ListedCase) *ui.TransitionButton {
	if !c.ObjectionStands {
		return &ui.TransitionButton{Title: req.Tr("Read the condition"), FormURL: ui.CaseURL(c.Number)}
	}
	return &ui.TransitionButton{Title: req.Tr("Read the objection"), FormURL: ui.CaseURL(c.Number)}
}
