package console

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/view"
)

// adoptPage puts a published version in force, or takes it back. It shows what that does before it
// is confirmed.
type adoptPage struct {
	layout
	Name, Title string
	Version     int
	Undo        string // "", "cancel" or "withdraw"
	Notice      *banner
	On, Where   *input   // nil if they are not asked
	Roles       []*input // for those that some ward must still fill
	Wards       int
	Refusals    []wardRefusal
	Refusing    int
	Outcome     []string
	// Previewed stands for the answers and the versions that Outcome is about. It is "" if they cannot be confirmed.
	Previewed string
	IsDone    bool
}

// wardRefusal is why some wards are not ready.
type wardRefusal struct {
	Why   string
	Wards []string
}

func (req *request) adopt() error {
	if err := req.client.Can(req.ctx(), engine.OpProcedureAdopt, ""); err != nil {
		return err
	}
	query := req.r.URL.Query()
	version, _ := strconv.Atoi(query.Get("version")) // 0 means the latest
	doc, err := req.client.Procedure(req.ctx(), req.r.PathValue("name"), version)
	if err != nil {
		return err
	}
	form, err := req.newInputs()
	if err != nil {
		return err
	}
	p := adoptPage{
		layout: req.newLayout(req.say("Áp dụng", "Put in force"), "/procedures"), Name: doc.Procedure, Title: doc.Title.In(req.lang), Version: doc.Version,
		Undo: query.Get("undo"),
	}
	p.Help, p.HelpURL = "", ""
	req.dropSelfLinks(&p.layout)
	status := http.StatusOK
	if err := req.rollOut(&p, &form); isRefusal(err) || errors.Is(err, engine.ErrDenied) || errors.Is(err, engine.ErrNotFound) || errors.Is(err, engine.ErrUnavailable) {
		status, p.Notice = req.rejection(err)
		p.Previewed = ""
	} else if err != nil {
		return err
	}
	return req.render(status, "procedure_adopt.html", p)
}

// rollOut asks the questions and previews the answers. It adopts if those are the answers that were confirmed.
func (req *request) rollOut(p *adoptPage, form *inputs) error {
	wards, err := req.administeredWards()
	if err != nil {
		return err
	}
	client := req.client.Within("")
	a := admin.Adoption{Procedure: p.Name, Version: p.Version, Cancel: p.Undo == "cancel", Withdraw: p.Undo == "withdraw", DryRun: true}
	if !a.Cancel {
		p.On = form.ask("on", "date", req.say("Từ ngày", "From"), "").hint(req.say("bỏ trống: sớm nhất có thể", "empty: as soon as possible"))
		a.On = p.On.date()
	}
	if len(wards) > 1 {
		p.Where = req.askWards(p, form, wards)
		a.Districts = p.Where.Values
	}
	if len(a.Districts) == 0 && !req.can(engine.OpProcedurePublish, "") {
		for _, w := range wards {
			a.Districts = append(a.Districts, w.District)
		}
	}
	doc, err := admin.For(client).Adopt(req.ctx(), a)
	if a.Roles = req.askRoles(p, form, &doc, wards); len(a.Roles) > 0 {
		doc, err = admin.For(client).Adopt(req.ctx(), a)
	}
	if req.addRefusals(p, &doc); p.Refusing > 0 || form.check() != nil {
		return nil // the page says why
	}
	if err != nil {
		return err
	}
	if p.Previewed = previewDigest(&a, &doc); form.posted.Get("sure") == p.Previewed {
		a.DryRun = false
		if doc, err = admin.For(client).Adopt(req.ctx(), a); err != nil {
			return err
		}
		p.IsDone = true
	} else if form.posted.Has("sure") {
		p.Notice = &banner{Text: req.say("Lựa chọn hoặc phiên bản đang áp dụng đã khác lúc xem trước, nên chưa ghi gì. Hãy xem lại rồi xác nhận.",
			"The answers or the versions in force are not those of the preview, so nothing was recorded. Check them and confirm.")}
	}
	for line := range strings.Lines(render.Text(doc, req.lang)) {
		p.Outcome = append(p.Outcome, view.Capitalise(strings.TrimSpace(line)))
	}
	p.Outcome = p.Outcome[1:] // the first line names the version
	return nil
}

// previewDigest identifies the answers and the change of version in each ward, so that a confirmation does not undo an
// adoption that somebody made after the preview.
func previewDigest(a *admin.Adoption, preview *view.Rollout) string {
	h := sha256.New()
	fmt.Fprintln(h, a.On, a.Districts, a.Roles)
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
	wards := slices.DeleteFunc(slices.Clone(all.Districts), func(d view.District) bool { return !req.can(engine.OpProcedureAdopt, d.District) })
	slices.SortFunc(wards, func(a, b view.District) int { return compareTitles(a.Title, b.Title) })
	return wards, err
}

// askRoles asks once, for each role that some ward lacks, whose work it becomes, and returns the answers.
func (req *request) askRoles(p *adoptPage, form *inputs, doc *view.Rollout, wards []view.District) map[string]string {
	var unfilled []view.UnfilledRole
	for _, d := range doc.Districts {
		for _, role := range d.Unfilled {
			if !slices.Contains(unfilled, role) {
				unfilled = append(unfilled, role)
			}
		}
	}
	answers, staffed := map[string]string{}, staffedRoles(wards)
	for _, role := range unfilled {
		others := slices.DeleteFunc(slices.Clone(staffed), func(c view.Choice) bool { return c.Value == role.Role })
		in := form.choose("role."+role.Role, role.Title, "", req.say("Chưa giao", "Nobody yet"), others)
		if p.Roles = append(p.Roles, in); in.Value() != "" {
			answers[role.Role] = in.Value()
		}
	}
	return answers
}

// staffedRoles returns the roles of procedures that somebody has in some of the wards, by title.
func staffedRoles(wards []view.District) (list []view.Choice) {
	titles := map[string]string{}
	for _, w := range wards {
		for _, u := range w.Units {
			for _, role := range slices.Concat(slices.Collect(maps.Values(u.Officers))...) {
				titles[role] = cmp.Or(titles[role], w.Roles[role])
			}
		}
	}
	for role, title := range titles {
		if role != organisation.Administrator && role != organisation.Auditor && role != organisation.ListKeeper {
			list = append(list, view.Choice{Value: role, Title: cmp.Or(title, role)})
		}
	}
	return sortedChoices(list)
}

// addRefusals adds the wards that are not ready. Those with the same reason share a line.
func (req *request) addRefusals(p *adoptPage, doc *view.Rollout) {
	p.Wards = len(doc.Districts)
	for _, d := range doc.Districts {
		if d.Status != view.RolloutRefused {
			continue
		}
		var reasons []string
		for _, role := range d.Unfilled {
			reasons = append(reasons, req.say("chưa ai làm “%s”", "nobody is “%s”", role.Title))
		}
		why := sentence(strings.Join(append(reasons, d.Problems...), "; "))
		i := slices.IndexFunc(p.Refusals, func(r wardRefusal) bool { return r.Why == why })
		if i < 0 {
			i, p.Refusals = len(p.Refusals), append(p.Refusals, wardRefusal{Why: why})
		}
		p.Refusals[i].Wards = append(p.Refusals[i].Wards, d.Title)
		p.Refusing++
	}
}
