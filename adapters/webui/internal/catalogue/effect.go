package catalogue

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/i18n"
)

// maxUnfolded is how many items of each list an effect shows at first.
const maxUnfolded = 10

// folded is a list whose end is shown on request.
type folded[T any] struct{ First, More []T }

func foldList[T any](items []T) folded[T] {
	first := ui.FirstN(items, maxUnfolded)
	return folded[T]{First: first, More: items[len(first):]}
}

// EffectPart is what a change does, as every page shows it before and after the change is made.
type EffectPart struct {
	IsDryRun, HasChanges bool
	Groups               folded[effectGroup]
	Notes                []string
	// Open are the open cases that get another holder or due date, or that nobody will attend to.
	Open touchedCases
	// NoLongerLate are the cases that stop missing a time limit. Confidential cases are only counted.
	NoLongerLate             touchedCases
	ConfidentialNoLongerLate int
	// IsPartial reports that some districts are only named, so that their cases are unknown.
	IsPartial bool
}

// effectGroup is the districts that have the same lines.
type effectGroup struct {
	Places, Status string
	AllPlaces      string // "" if Places names them all
	Lines          folded[string]
}

// touchedCases are the cases that a change affects, by district.
type touchedCases struct {
	Count     int
	Districts []touchedDistrict
}

type touchedDistrict struct {
	Title string
	Cases []touchedCase

	// Being an administrator gives no right to see cases. Without that right, the numbers are not links.
	hasLinks bool
	rowOf    map[string]int // by case number
}

type touchedCase struct {
	Number, URL string
	Effects     []string
}

// ShowChangeProgress is [ui.Request.ShowProgress] for the rehearsal of a change, or for the change itself.
func ShowChangeProgress(req *ui.Request, isDryRun bool) func(done, total int) {
	if isDryRun {
		return req.ShowProgress(req.Tr("Checking the change"))
	}
	return req.ShowProgress(req.Tr("Checking and recording the change"))
}

// NewEffectPart puts an effect into words.
func NewEffectPart(req *ui.Request, effect admin.Effect) *EffectPart {
	part := &EffectPart{
		IsDryRun:   effect.IsDryRun,
		HasChanges: slices.ContainsFunc(effect.Districts, isChanged),
		Notes:      render.EffectNotes(effect, req.Lang),
	}

	var groups []effectGroup
	for _, group := range render.EffectGroups(effect, req.Lang) {
		groups = append(groups, newEffectGroup(group))
	}
	part.Groups = foldList(groups)

	for _, district := range effect.Districts {
		addTouchedCases(req, part, &district)
		part.IsPartial = part.IsPartial || district.IsOnlyNamed
	}
	return part
}

// isChanged reports whether a change does anything in a district, now or later.
func isChanged(d admin.DistrictEffect) bool { return len(d.Changes) > 0 || d.IsOnlyNamed }

func newEffectGroup(group render.EffectGroup) effectGroup {
	var titles, lines []string
	for _, district := range group.Districts {
		titles = append(titles, district.Title)
	}
	for _, line := range group.Lines {
		lines = append(lines, i18n.Capitalise(line))
	}

	shown := effectGroup{Places: group.Places, Status: i18n.Capitalise(group.Status), Lines: foldList(lines)}
	if all := strings.Join(titles, ", "); all != group.Places {
		shown.AllPlaces = all
	}
	return shown
}

// addTouchedCases adds the cases that a change affects in one district.
func addTouchedCases(req *ui.Request, part *EffectPart, d *admin.DistrictEffect) {
	maySee := req.Can(auth.OpCaseShow, d.District)

	open := touchedDistrict{Title: d.Title, hasLinks: maySee, rowOf: map[string]int{}}
	for _, moved := range d.Reorganised {
		// A holder without an officer's name, as of a case that nobody has claimed, is named by its unit.
		from := cmp.Or(moved.From.OfficerName, moved.From.UnitTitle)
		to := cmp.Or(moved.To.OfficerName, req.Tr("%s, unassigned", moved.To.UnitTitle))
		open.add(moved.Number, from+" → "+to)
	}
	for _, unattended := range d.Unattended {
		open.add(unattended.Number, unattended.Message)
	}
	for _, due := range d.MovedDues {
		open.add(due.Number, due.Message)
	}
	part.Open.add(open)

	lifted := touchedDistrict{Title: d.Title, hasLinks: maySee, rowOf: map[string]int{}}
	for _, limit := range d.NoLongerLate {
		lifted.add(limit.Number, limit.Message)
	}
	part.NoLongerLate.add(lifted)
	part.ConfidentialNoLongerLate += d.ConfidentialNoLongerLate
}

// add notes an effect on a case. All effects on one case share a row.
func (d *touchedDistrict) add(number, effect string) {
	if _, hasRow := d.rowOf[number]; !hasRow {
		d.rowOf[number] = len(d.Cases)
		d.Cases = append(d.Cases, touchedCase{Number: number})
	}

	row := &d.Cases[d.rowOf[number]]
	row.Effects = append(row.Effects, i18n.Capitalise(effect))
	if d.hasLinks {
		row.URL = ui.CaseURL(number)
	}
}

func (t *touchedCases) add(district touchedDistrict) {
	if len(district.Cases) > 0 {
		t.Count += len(district.Cases)
		t.Districts = append(t.Districts, district)
	}
}

// ByDistrict returns the districts, for a page that has the cases of several.
func (t touchedCases) ByDistrict() folded[touchedDistrict] { return foldList(t.Districts) }

// OfOnlyDistrict returns the cases if they are all in one district, and otherwise nil.
func (t touchedCases) OfOnlyDistrict() *folded[touchedCase] {
	if len(t.Districts) != 1 {
		return nil
	}
	return new(foldList(t.Districts[0].Cases))
}

// TouchesCases reports whether the change is known to affect any case.
func (p *EffectPart) TouchesCases() bool {
	return p.Open.Count+p.NoLongerLate.Count+p.ConfidentialNoLongerLate > 0
}
