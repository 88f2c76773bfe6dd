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

func (req *request) adopt() error {
	if err := req.client.Can(req.ctx(), auth.OpProcedureAdopt, ""); err != nil {
		return err
	}
	query := req.r.URL.Query()
	p := adoptPage{layout: req.newLayout(req.say("Put in force"), "/procedures"), Undo: query.Get("undo")}
	if name := req.r.PathValue("name"); name == "" {
		p.Decision = query.Get("number")
		p.URL = decisionURL(query.Get("number"))
		p.Title = p.Decision
	} else {
		version, _ := strconv.Atoi(query.Get("version")) // 0 means the latest
		doc, err := req.client.Procedure(req.ctx(), name, version)
		if err != nil {
			return err
		}
		p.Name = doc.Procedure
		p.Title = doc.Title.In(req.lang)
		p.Version = doc.Version
		p.URL = "/procedures/" + p.Name + "/adopt?version=" + strconv.Itoa(p.Version)
	}
	form, err := req.newInputs()
	if err != nil {
		return err
	}
	err = req.askAndRollOut(&p, &form)
	status := http.StatusOK
	p.Notice = p.Stale
	if isRolloutRefusal(err) {
		status, p.Notice = req.rejection(err)
	} else if err != nil {
		return err
	}
	return req.render(status, "procedure_adopt.html", p)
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
	return isRefusal(err) || errors.Is(err, engine.ErrDenied) || errors.Is(err, engine.ErrNotFound) || errors.Is(err, engine.ErrUnavailable)
}

// askAdoption asks when and where.
func (req *request) askAdoption(p *adoptPage, form *inputs) (admin.Adoption, error) {
	a := admin.Adoption{Procedure: p.Name, Version: p.Version, Decision: p.Decision, Cancel: p.Undo == "cancel", Withdraw: p.Undo == "withdraw"}
	wards, err := req.administeredWards()
	if !a.Cancel {
		p.On = form.ask("on", "date", req.say("From"), "").hint(req.say("empty: as soon as possible"))
		a.On = p.On.date()
	}
	if len(wards) > 1 {
		p.Where = req.askWards(p, form, wards)
		a.Districts = p.Where.Values
	}
	if len(a.Districts) == 0 && (!req.can(auth.OpProcedurePublish, "") || len(wards) == 1 && p.Undo == "") {
		for _, w := range wards {
			a.Districts = append(a.Districts, w.District)
		}
	}
	return a, err
}

// rollOut previews an adoption, and makes it if the form confirms that preview.
func (req *request) rollOut(p *rolloutPart, form *inputs, a admin.Adoption) error {
	client := admin.For(req.client.Within(""))
	variant := form.tick("variant", "", nil, []view.Choice{{Value: "yes", Title: req.say(
		"The procedures with one code are variants, and run side by side")}})
	a.IsVariant, a.DryRun = variant.Has("yes"), true
	doc, err := client.Adopt(req.ctx(), a)
	if a.IsVariant || slices.ContainsFunc(doc.Districts, func(d admin.RolloutDistrict) bool { return d.IsDuplicate }) {
		p.Variant = variant
	}
	for _, v := range doc.Versions {
		if v.Districts == 0 && !v.IsAmended && !a.Cancel && !a.Withdraw {
			p.Unplaced++
		}
	}
	if req.addRefusals(p, &doc); p.Refusing > 0 {
		return nil // the page says why
	}
	if err != nil {
		return err
	}
	if digest := previewDigest(&a, &doc); form.posted.Get("sure") == digest && form.check() == nil {
		a.DryRun = false
		if doc, err = client.Adopt(req.ctx(), a); err != nil {
			return err
		}
		p.IsDone = true
	} else if p.Previewed = digest; form.posted.Has("sure") {
		p.Stale = &banner{Text: req.say("The answers or the versions in force have changed since the preview, so nothing was recorded. Check them and confirm.")}
	}
	for _, line := range render.RolloutLines(doc, req.lang) {
		p.Outcome = append(p.Outcome, view.Capitalise(strings.TrimSpace(line)))
	}
	return nil
}

// previewDigest identifies the answers, the files and the change of version in each ward, so that a confirmation does not
// undo an adoption that somebody made after the preview.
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
func (req *request) askWards(p *adoptPage, form *inputs, wards []view.District) *input {
	var choices []view.Choice
	var rest []string
	for _, w := range wards {
		choices = append(choices, view.Choice{Value: w.District, Title: w.Title})
		if len(w.Procedures) > 0 && w.Runs(p.Name).Version != p.Version {
			rest = append(rest, w.District)
		}
	}
	in := form.tick("district", "", nil, choices)
	if req.r.URL.Query().Has("rest") {
		in.Values = rest
	}
	return in
}

// administeredWards returns the wards in which the user may adopt, by title.
func (req *request) administeredWards() ([]view.District, error) {
	all, err := req.client.Within("").Districts(req.ctx())
	wards := slices.DeleteFunc(slices.Clone(all.Districts), func(d view.District) bool { return !req.can(auth.OpProcedureAdopt, d.District) })
	slices.SortFunc(wards, func(a, b view.District) int { return compareTitles(a.Title, b.Title) })
	return wards, err
}

// addRefusals adds the wards that are not ready. Those with the same reason share a line.
func (req *request) addRefusals(p *rolloutPart, doc *admin.Rollout) {
	p.Wards, p.Versions = len(doc.Districts), doc.Versions
	for _, d := range doc.Districts {
		if d.Status != admin.RolloutRefused {
			continue
		}
		var reasons, likely []string
		for _, role := range d.Unfilled {
			reasons = append(reasons, req.say("nobody is “%s”", role.Title))
			if role.Unit != "" && !slices.Contains(likely, role.Unit) {
				likely = append(likely, role.Unit)
			}
		}
		why := sentence(strings.Join(append(reasons, d.Problems...), "; "))
		i := slices.IndexFunc(p.Refusals, func(r wardRefusal) bool { return r.Why == why })
		if i < 0 {
			i = len(p.Refusals)
			p.Refusals = append(p.Refusals, wardRefusal{Why: why})
		}
		if likely != nil {
			d.Title += req.say(" (probably %s)", strings.Join(likely, "; "))
		}
		p.Refusals[i].Wards = append(p.Refusals[i].Wards, d.Title)
		p.Refusing++
	}
}
