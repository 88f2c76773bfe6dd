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
	"github.com/motcua/motcua/engine/view/alphabet"
)

// maxUnfolded is the number of items that foldList leaves visible.
const maxUnfolded = 10

// folded is a list that is split for display. First is always visible, and More is collapsed until the user expands it.
type folded[T any] struct{ First, More []T }

func foldList[T any](items []T) folded[T] {
	first := ui.FirstN(items, maxUnfolded)
	return folded[T]{First: first, More: items[len(first):]}
}

// EffectPart is the template data that describes what a configuration change does to districts and their cases. Pages
// use it both for the preview and for the result.
type EffectPart struct {
	IsDryRun, HasChanges bool
	Groups               folded[effectGroup]
	Forecasts            []forecastGroup
	Notes                []string
	// Open lists the open cases that get a different assignee or due date, or that will have nobody to work on them.
	Open touchedCases
	// NoLongerLate lists the cases that had missed a time limit, but meet it after the change. Confidential cases are
	// not listed, and are only counted in ConfidentialNoLongerLate.
	NoLongerLate             touchedCases
	ConfidentialNoLongerLate int
	// IsPartial reports that the details of some districts are unavailable, so the lists of cases may be incomplete.
	IsPartial bool
}

// effectGroup describes a configuration change once for all the districts in which it has the same effect. Places names
// the districts, and Lines describes the effect.
type effectGroup struct {
	Places, Status string
	AllPlaces      string // the full list of districts; "" if Places already names them all
	Lines          folded[string]
}

// forecastGroup describes what new cases get in some districts, period by period.
type forecastGroup struct {
	Heading   string
	AllPlaces string // the full list of districts; "" if Heading already names them all
	Periods   folded[render.ForecastPeriod]
}

// touchedCases lists the cases that a configuration change affects, grouped by district.
type touchedCases struct {
	Count     int
	Districts []touchedDistrict
}

type touchedDistrict struct {
	Title string
	Cases []touchedCase

	// hasLinks reports whether case numbers link to their cases. An administrator does not necessarily have the right
	// to see cases.
	hasLinks bool
	rowOf    map[string]int // maps a case number to its index in Cases
}

type touchedCase struct {
	Number, URL string
	Effects     []string
}

// ShowChangeProgress starts a progress bar for a configuration change, and returns the function that updates the bar.
// The isDryRun parameter selects the bar's title. See [ui.Request.ShowProgress] for the effect on the response.
func ShowChangeProgress(req *ui.Request, isDryRun bool) func(done, total int) {
	if isDryRun {
		return req.ShowProgress(req.Tr("Checking the change"))
	}
	return req.ShowProgress(req.Tr("Checking and recording the change"))
}

// NewEffectPart converts the effect of a configuration change into template data, in the user's language. Districts
// with the same effect are grouped together, and the affected cases are listed by district.
func NewEffectPart(req *ui.Request, effect admin.Effect) *EffectPart {
	effect.Districts = slices.Clone(effect.Districts)
	alphabet.Sort(req.Lang, effect.Districts, func(d admin.DistrictEffect) string { return d.Title })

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

	for _, group := range render.ForecastGroups(effect, req.Lang) {
		shown := forecastGroup{Heading: group.Heading, Periods: foldList(group.Periods)}
		if all := strings.Join(group.DistrictTitles, ", "); !strings.Contains(group.Heading, all) {
			shown.AllPlaces = all
		}
		part.Forecasts = append(part.Forecasts, shown)
	}

	for _, district := range effect.Districts {
		addTouchedCases(req, part, &district)
		part.IsPartial = part.IsPartial || district.IsOnlyNamed
	}
	return part
}

// isChanged reports whether a configuration change affects a district, now or on a scheduled date. A district whose
// details are unavailable counts as affected.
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

// addTouchedCases lists the cases that a configuration change affects in one district, each with a description of the
// effect. It adds them to part.Open and part.NoLongerLate. Case numbers become links only if the user may see that
// district's cases.
func addTouchedCases(req *ui.Request, part *EffectPart, d *admin.DistrictEffect) {
	maySee := req.Can(auth.OpCaseShow, d.District)

	open := touchedDistrict{Title: d.Title, hasLinks: maySee, rowOf: map[string]int{}}
	for _, moved := range d.Reorganised {
		// Name the unit if there is no officer, as when nobody has claimed the case.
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

// add records one effect of a configuration change on the case with the given number. All effects on the same case
// share one element of d.Cases.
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

// ByDistrict returns the affected districts, split into a visible and a collapsed part. The template uses it if the
// cases are in several districts.
func (t touchedCases) ByDistrict() folded[touchedDistrict] { return foldList(t.Districts) }

// OfOnlyDistrict returns the cases that a configuration change affects, if they are all in one district. The template
// then lists them directly instead of by district, with the first few visible and the rest collapsed. Otherwise the
// result is nil.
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
