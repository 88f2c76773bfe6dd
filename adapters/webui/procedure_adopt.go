package webui

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/view"
)

// adoptPage puts a published version or a whole decision in force, or takes it back. It shows what that does before it
// is confirmed.
type adoptPage struct {
	layout
	rolloutPart
	URL         string // of the page, without Undo
	Decision    string // "" for one version, which Name and Version identify
	Name, Title string
	Version     int
	Undo        string // "", "cancel" or "withdraw"
	Notice      *banner
	On, Where   *input // nil if they are not asked
}

// rolloutPart is the preview or the result of an adoption.
type rolloutPart struct {
	Versions []admin.RolloutVersion
	Wards    int
	Unplaced int // the Versions that an adoption brings to no ward
	Refusals []wardRefusal
	Refusing int
	Variant  *input // asked if two procedures have one code
	Outcome  []string
	// Previewed stands for the answers and the versions that Outcome is about. It is "" if they cannot be confirmed.
	Previewed string
	Stale     *banner // set if another preview was confirmed
	IsDone    bool
}

// wardRefusal is why some wards are not ready.
type wardRefusal struct {
	Why   string
	Wards []string
}

// adopt previews the adoption of the version or the decision in the URL or, with ?undo, its cancellation or withdrawal.
// It makes the change once the form confirms the preview.
func (req *request) adopt() error {
	if err := req.client.Can(req.ctx(), auth.OpProcedureAdopt, ""); err != nil {
		return err
	}

	query := req.r.URL.Query()
	page := adoptPage{layout: req.newLayout(req.say("Put in force"), "/procedures"), Undo: query.Get("undo")}
	if name := req.r.PathValue("name"); name == "" { // the route /decision
		page.Decision = query.Get("number")
		page.URL = decisionURL(page.Decision)
		page.Title = page.Decision
	} else {
		version, _ := strconv.Atoi(query.Get("version")) // 0 means the latest
		doc, err := req.client.Procedure(req.ctx(), name, version)
		if err != nil {
			return err
		}

		page.Name = doc.Procedure
		page.Title = doc.Title.In(req.lang)
		page.Version = doc.Version
		page.URL = "/procedures/" + page.Name + "/adopt?version=" + strconv.Itoa(page.Version)
	}

	form, err := req.newInputs()
	if err != nil {
		return err
	}

	status := http.StatusOK
	err = req.askAndRollOut(&page, &form)
	switch {
	case isRolloutRefusal(err):
		status, page.Notice = req.rejection(err)
	case err != nil:
		return err
	default: // Stale is nil unless rollOut has turned a confirmation down
		page.Notice = page.Stale
	}
	return req.render(status, "procedure_adopt.html", page)
}

func (req *request) askAndRollOut(p *adoptPage, form *inputs) error {
	a, err := req.askAdoption(p, form)
	if err != nil {
		return err
	}
	return req.rollOut(&p.rolloutPart, form, a)
}

func decisionURL(decision string) string {
	return buildURL("/decision", url.Values{"number": {decision}})
}

// isRolloutRefusal reports whether an error of an adoption is shown on its page.
func isRolloutRefusal(err error) bool {
	return isRefusal(err) ||
		errors.Is(err, engine.ErrDenied) ||
		errors.Is(err, engine.ErrNotFound) ||
		errors.Is(err, engine.ErrUnavailable)
}

// askAdoption asks when and where, and returns the adoption with the answers. If the wards cannot be read, it returns
// that error, but keeps the questions that it could ask, because the page may be shown with the error.
func (req *request) askAdoption(page *adoptPage, form *inputs) (admin.Adoption, error) {
	adoption := admin.Adoption{
		Procedure: page.Name,
		Version:   page.Version,
		Decision:  page.Decision,
		Cancel:    page.Undo == "cancel",
		Withdraw:  page.Undo == "withdraw",
	}
	if !adoption.Cancel { // cancelling drops a scheduled change, so it has no date of its own
		page.On = form.ask("on", "date", req.say("From"), "").hint(req.say("empty: as soon as possible"))
		adoption.On = page.On.date()
	}

	wards, err := req.administeredWards()
	if len(wards) > 1 {
		page.Where = req.askWards(page, form, wards)
		adoption.Districts = page.Where.Values
	}
	if len(adoption.Districts) > 0 { // the user has ticked some wards
		return adoption, err
	}

	// Without districts, the engine chooses among all of them. That is for a central administrator, so anybody
	// else names their own wards. If there is only one ward, the user was not asked where, so an adoption names it:
	// the engine would leave it out of a new procedure of the province's level, for example. A central undo names no
	// ward, because a withdrawal bars the version only if it is for all districts.
	isCentral := req.can(auth.OpProcedurePublish, "")
	adoptsInOnlyWard := len(wards) == 1 && page.Undo == ""
	if !isCentral || adoptsInOnlyWard {
		for _, ward := range wards {
			adoption.Districts = append(adoption.Districts, ward.District)
		}
	}
	return adoption, err
}

// rollOut previews an adoption. It makes it only if no ward refuses, and the form is valid and confirms that preview.
func (req *request) rollOut(part *rolloutPart, form *inputs, adoption admin.Adoption) error {
	client := admin.For(req.client.Within(""))
	variant := form.tick("variant", "", nil, []view.Choice{
		{Value: "yes", Title: req.say("The procedures with one code are variants, and run side by side")},
	})
	adoption.IsVariant = variant.Has("yes")

	// If wards are not ready, Adopt returns the details beside its error, so read the response first.
	adoption.DryRun = true
	rollout, err := client.Adopt(req.ctx(), adoption)
	hasDuplicate := slices.ContainsFunc(rollout.Districts, func(d admin.RolloutDistrict) bool { return d.IsDuplicate })
	// Once the box is ticked, the preview may report no duplicate, but the form must keep the answer.
	if adoption.IsVariant || hasDuplicate {
		part.Variant = variant
	}
	isUndo := adoption.Cancel || adoption.Withdraw
	// A cancellation or a withdrawal is not meant to place a version, and one that a higher version has replaced is
	// left alone on purpose. Neither counts as unplaced.
	for _, version := range rollout.Versions {
		if !isUndo && version.Districts == 0 && !version.IsAmended {
			part.Unplaced++
		}
	}

	req.addRefusals(part, &rollout)
	if part.Refusing > 0 {
		return nil // err is the refusal of those wards, and the page lists their reasons instead
	}
	if err != nil {
		return err
	}

	// The confirm button sends the digest of the preview that the user saw.
	digest := previewDigest(&adoption, &rollout)
	isConfirmed := form.posted.Get("sure") == digest && form.check() == nil
	if isConfirmed {
		adoption.DryRun = false
		if rollout, err = client.Adopt(req.ctx(), adoption); err != nil {
			return err
		}
		part.IsDone = true
	} else {
		part.Previewed = digest
		// The user did confirm, but an answer is faulty, or the preview that they saw is not this one.
		if form.posted.Has("sure") {
			part.Stale = &banner{Text: req.say("The answers or the versions in force have changed since the preview, so nothing was recorded. Check them and confirm.")}
		}
	}

	for _, line := range render.RolloutLines(rollout, req.lang) {
		part.Outcome = append(part.Outcome, view.Capitalise(strings.TrimSpace(line)))
	}
	return nil
}

// previewDigest identifies the answers, the files and the change of version in each ward, so that a confirmation
// does not undo an adoption that somebody made after the preview.
func previewDigest(a *admin.Adoption, preview *admin.Rollout) string {
	h := sha256.New()
	fmt.Fprintln(h, a.On, a.Districts, a.IsVariant)
	for _, f := range a.Files {
		fmt.Fprintf(h, "%q\n", f.Text)
	}

	for _, v := range preview.Versions {
		fmt.Fprintln(h, v.Procedure, v.Version, v.Districts, v.Replaces)
	}
	for _, d := range preview.Districts {
		fmt.Fprintln(h, d.District, d.From, d.To)
	}
	return fmt.Sprintf("%x", h.Sum(nil))
}

// askWards asks where. With ?rest, the wards that run other procedures but not this version are ticked at first.
func (req *request) askWards(page *adoptPage, form *inputs, wards []view.District) *input {
	var choices []view.Choice
	var rest []string
	for _, ward := range wards {
		choices = append(choices, view.Choice{Value: ward.District, Title: ward.Title})
		if len(ward.Procedures) > 0 && ward.Runs(page.Name).Version != page.Version {
			rest = append(rest, ward.District)
		}
	}

	in := form.tick("district", "", nil, choices)
	if req.r.URL.Query().Has("rest") {
		in.Values = rest
	}
	return in
}

// administeredWards returns the wards in which the user may adopt, by title. Any that the engine returns beside an
// error are returned too, so that the page can still ask where.
func (req *request) administeredWards() ([]view.District, error) {
	all, err := req.client.Within("").Districts(req.ctx())
	var wards []view.District
	for _, ward := range all.Districts {
		if req.can(auth.OpProcedureAdopt, ward.District) {
			wards = append(wards, ward)
		}
	}

	slices.SortFunc(wards, func(a, b view.District) int { return compareTitles(a.Title, b.Title) })
	return wards, err
}

// addRefusals adds the versions of a rollout, the number of its wards, and the wards that are not ready. Those with the
// same reason share a line.
func (req *request) addRefusals(part *rolloutPart, rollout *admin.Rollout) {
	part.Wards = len(rollout.Districts)
	part.Versions = rollout.Versions

	for _, ward := range rollout.Districts {
		if ward.Status != admin.RolloutRefused {
			continue
		}

		var reasons, likelyUnits []string
		for _, role := range ward.Unfilled {
			reasons = append(reasons, req.say("nobody is “%s”", role.Title))
			// Unit is the engine's guess at the unit that should fill the role. It is "" if there is no guess, and
			// several roles may point to one unit.
			if role.Unit != "" && !slices.Contains(likelyUnits, role.Unit) {
				likelyUnits = append(likelyUnits, role.Unit)
			}
		}
		reasons = append(reasons, ward.Problems...)
		why := sentence(strings.Join(reasons, "; "))
		title := ward.Title
		if likelyUnits != nil { // the guesses go with the ward, so that wards with different units can share a line
			title += req.say(" (probably %s)", strings.Join(likelyUnits, "; "))
		}

		i := slices.IndexFunc(part.Refusals, func(r wardRefusal) bool { return r.Why == why })
		if i < 0 {
			i = len(part.Refusals)
			part.Refusals = append(part.Refusals, wardRefusal{Why: why})
		}
		part.Refusals[i].Wards = append(part.Refusals[i].Wards, title)
		part.Refusing++
	}
}
