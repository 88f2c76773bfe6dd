package catalogue

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// adoptPage puts published versions in force, or withdraws them. It shows what that does before it is confirmed.
type adoptPage struct {
	ui.Layout
	RolloutPart
	Subject   string
	Withdraws bool
	Notice    *ui.Banner
	On        *forms.Input
	LeftOut   *forms.Input // nil unless the subject is a batch
	Schedule  *Schedule    // nil unless the subject is one procedure, of which a version is scheduled
}

// RolloutPart is the questions of an adoption, with its preview or its result.
type RolloutPart struct {
	Where    *forms.Input   // nil if there is only one district
	Bindings []*forms.Input // one for each role that the standard does not bind
	Variant  *forms.Input   // asked if two procedures have one code
	Problems []string       // the reasons for asking that

	Versions   []versionLink
	Wards      int
	Named      int // the procedures of an import or a batch
	Unplaced   int // those of them that the adoption brings to no ward
	Outcome    *EffectPart
	Migrations []view.Choice // links, for the open cases that stay behind
	// Previewed stands for the answers and the versions that Outcome is about. It is "" if they cannot be confirmed.
	Previewed string
	Stale     *ui.Banner // set if another preview was confirmed
	IsDone    bool
}

// Adopt previews the adoption of what the URL names or, with ?withdraw, its withdrawal. It makes the change once the
// form confirms the preview.
func Adopt(req *ui.Request) error {
	if err := req.Client.Can(req.Ctx(), auth.OpProcedureAdopt, req.User.District); err != nil {
		return err
	}
	form, err := forms.NewInputs(req)
	if err != nil {
		return err
	}

	page := adoptPage{
		Layout:    req.NewLayout(req.Tr("Put in force"), "/procedures"),
		Withdraws: req.R.URL.Query().Has("withdraw"),
		On:        form.Ask("on", "date", req.Tr("From"), "").WithHint(req.Tr("empty: as soon as possible")),
	}
	adoption, err := adoptionInURL(req, &page, &form)
	if err != nil {
		return err
	}
	adoption.Withdraw = page.Withdraws
	adoption.On = page.On.Date()

	status := http.StatusOK
	err = RollOut(req, &page.RolloutPart, &form, adoption)
	switch {
	case IsRolloutRefusal(err):
		status, page.Notice = RolloutRejection(req, err)
	case err != nil:
		return err
	default: // Stale is nil unless RollOut has turned a confirmation down
		page.Notice = page.Stale
	}

	// The schedule is read after the adoption, so that it leads on to a version that is still to be put in force.
	if adoption.Procedure != "" && !page.Withdraws {
		all, err := req.Client.Procedures(req.Ctx())
		if err != nil {
			return err
		}
		page.Schedule = NewSchedule(req, &all, adoption.Procedure)
	}
	return req.Render(status, "catalogue/adopt.html", page)
}

var errBatchIsGone = &errs.Error{
	Kind:    errs.ErrNotFound,
	Message: i18n.T("these procedures have been put in force or withdrawn meanwhile; see the catalogue"),
}

// adoptionInURL returns what the URL names: a version, a decision, shipped procedures, a batch, or else all that waits.
func adoptionInURL(req *ui.Request, page *adoptPage, form *forms.Inputs) (adoption admin.Adoption, err error) {
	query := req.R.URL.Query()
	if decision := query.Get("number"); decision != "" {
		page.Subject = req.Tr("Decision %s", decision)
		return admin.Adoption{Decision: decision}, nil
	}
	if name := req.R.PathValue("name"); name != "" {
		version, _ := strconv.Atoi(query.Get("version")) // 0 means the latest
		doc, err := req.Client.Procedure(req.Ctx(), name, version)
		if err != nil {
			return admin.Adoption{}, err
		}
		page.Subject = req.Tr("%v, version %d", doc.Title, doc.Version)
		return admin.Adoption{Procedure: doc.Procedure, Version: doc.Version}, nil
	}

	catalogue, err := req.Client.Procedures(req.Ctx())
	if err != nil {
		return admin.Adoption{}, err
	}
	if query.Has("shipped") {
		return shippedAdoption(req, page, form, &catalogue)
	}
	versions := GroupRollouts(req, &catalogue).Versions(query.Get("batch"))
	if len(versions) == 0 {
		return admin.Adoption{}, errBatchIsGone
	}

	var choices []view.Choice
	for _, version := range versions {
		choices = append(choices, view.Choice{Value: version.Procedure, Title: version.Title})
	}
	page.LeftOut = form.Tick("without", req.Tr("Tick any that are to be left out"), query["without"], choices)
	for _, version := range versions {
		if !page.LeftOut.Has(version.Procedure) {
			adoption.Versions = append(adoption.Versions, version.VersionRef)
		}
	}
	page.Subject = req.Tr("%d {procedure|procedures}", len(adoption.Versions))
	return adoption, nil
}

// IsRolloutRefusal reports whether an error of an adoption is shown on its page.
func IsRolloutRefusal(err error) bool {
	return forms.IsRefusal(err) ||
		errors.Is(err, errs.ErrDenied) ||
		errors.Is(err, errs.ErrNotFound) ||
		errors.Is(err, errs.ErrUnavailable)
}

// RolloutRejection is [ui.Request.Rejection] with a line for each reason why an adoption is refused.
func RolloutRejection(req *ui.Request, err error) (int, *ui.Banner) {
	status, notice := req.Rejection(err)
	heading, reasons, _ := strings.Cut(req.ReasonOf(err), "\n")
	notice.Text = ui.Sentence(heading)
	for reason := range strings.Lines(reasons) {
		notice.Lines = append(notice.Lines, ui.Sentence(strings.TrimSpace(reason)))
	}
	return status, notice
}

// RollOut previews an adoption. It makes it only if the form is valid and confirms that preview.
func RollOut(req *ui.Request, part *RolloutPart, form *forms.Inputs, adoption admin.Adoption) error {
	effect, err := previewAdoption(req, part, form, &adoption)
	part.Versions = versionLinks(effect)
	isUnanswered := func(in *forms.Input) bool { return in.IsRequired && in.Value() == "" }
	if slices.ContainsFunc(part.Bindings, isUnanswered) {
		return nil // err says that roles are unbound, for which the page asks instead
	}
	if effect.IsDuplicate {
		part.Problems = effect.Problems
		return nil // the cases of one procedure share its code, so this is a question too
	}
	if err != nil {
		return err
	}

	// The confirm button sends the digest of the preview that the user saw.
	digest := previewDigest(&adoption, &effect)
	isConfirmed := form.Posted.Get("sure") == digest && form.Check() == nil
	if isConfirmed {
		adoption.DryRun = false
		adoption.Progress = ShowChangeProgress(req, false)
		if effect, err = admin.For(req.Client.InDistrict("")).Adopt(req.Ctx(), adoption); err != nil {
			return err
		}
		part.IsDone = true
	} else {
		part.Previewed = digest
		// The user did confirm, but an answer is faulty, or the preview that they saw is not this one.
		if form.Posted.Has("sure") {
			part.Stale = &ui.Banner{Text: req.Tr("Your choices or the versions in force have changed since the preview, so nothing was recorded. Check the preview and confirm again.")}
		}
	}

	addOutcome(req, part, &adoption, effect)
	return nil
}

// previewAdoption asks where, and for what the standard lacks. It adds the answers to the adoption, and tries it.
func previewAdoption(
	req *ui.Request, part *RolloutPart, form *forms.Inputs, adoption *admin.Adoption,
) (admin.Effect, error) {
	catalogue, err := req.Client.Procedures(req.Ctx())
	if err != nil {
		return admin.Effect{}, err
	}
	adoption.Districts = askWhere(req, part, form, &catalogue)
	variant := form.Tick("variant", "", nil, []view.Choice{
		{Value: "yes", Title: req.Tr("Procedures that share a code are variants, and can be in force together")},
	})
	adoption.IsVariant = variant.Has("yes")

	// Adopt returns the details beside a refusal.
	client := admin.For(req.Client.InDistrict(""))
	adoption.DryRun = true
	adoption.Progress = ShowChangeProgress(req, true)
	effect, refusal := client.Adopt(req.Ctx(), *adoption)
	if adoption.Bindings, err = askBindings(req, part, form, effect.Unbound, catalogue.Departments); err != nil {
		return admin.Effect{}, err
	}
	if len(adoption.Bindings) > 0 {
		effect, refusal = client.Adopt(req.Ctx(), *adoption)
	}

	// Once the box is ticked, the preview reports no duplicate, but the form must keep the answer.
	if adoption.IsVariant || effect.IsDuplicate {
		part.Variant = variant
	}
	return effect, refusal
}

// askWhere offers the districts in which the user may adopt, and returns those to name.
func askWhere(req *ui.Request, part *RolloutPart, form *forms.Inputs, catalogue *view.Catalogue) []string {
	var choices []view.Choice
	for district, title := range catalogue.Titles {
		if !slices.Contains(catalogue.Provinces, district) && req.Can(auth.OpProcedureAdopt, district) {
			choices = append(choices, view.Choice{Value: district, Title: title})
		}
	}

	// A lone district is named, or it would not get a new procedure of the province's level.
	if len(choices) == 1 && choices[0].Value == req.User.District {
		return []string{req.User.District}
	}
	label := req.Tr("Pilot wards or departments")
	part.Where = form.Tick("district", label, nil, forms.SortedChoices(choices))
	return part.Where.Values
}

// askBindings asks for the unit of each unbound role, and returns the answers.
func askBindings(
	req *ui.Request, part *RolloutPart, form *forms.Inputs, unbound []admin.UnboundRole, departments []string,
) (map[string][]string, error) {
	bindings := map[string][]string{}
	if len(unbound) == 0 {
		return bindings, nil
	}
	own, err := standardUnits(req, part.Where == nil)
	if err != nil {
		return nil, err
	}
	if len(own) == 0 {
		return bindings, nil
	}
	elsewhere, err := unitsOfDepartments(req, departments)
	if err != nil {
		return nil, err
	}

	for _, role := range unbound {
		var in *forms.Input
		if role.IsOffice {
			none := req.Tr("Use each ward's own setting")
			in = form.Choose("bind."+role.Role, role.Title, "", none, slices.Concat(elsewhere, own))
		} else {
			in = askUnitsOf(form, role, own).Required()
		}

		part.Bindings = append(part.Bindings, in)
		if in.Value() != "" {
			bindings[role.Role] = in.Values
		}
	}
	return bindings, nil
}

// standardUnits returns the units of the standard that the user's district keeps. There are none if the user also
// adopts for independent districts, each of which has units of its own.
func standardUnits(req *ui.Request, isLone bool) (units []view.Choice, err error) {
	exported, err := admin.For(req.Client).DistrictFile(req.Ctx())
	if err != nil {
		return nil, err
	}

	file := source.District("", []byte(exported.File)).File
	if file.Wards != nil {
		file = file.Wards.File()
	} else if !isLone {
		return nil, nil
	}
	for _, unit := range file.Units {
		units = append(units, view.Choice{Value: unit.ID, Title: unit.Title.In(req.Lang)})
	}
	return forms.SortedChoices(units), nil
}

// unitsOfDepartments returns the units of those departments that the user administers, as DISTRICT:UNIT.
func unitsOfDepartments(req *ui.Request, departments []string) (units []view.Choice, err error) {
	for _, id := range departments {
		if !req.Can(auth.OpProcedureAdopt, id) {
			continue
		}
		department, err := req.Client.InDistrict(id).District(req.Ctx())
		if err != nil {
			return nil, err
		}
		for _, unit := range department.Units {
			units = append(units, view.Choice{Value: id + ":" + unit.ID, Title: department.Title + ": " + unit.Title})
		}
	}
	return forms.SortedChoices(units), nil
}

// addOutcome describes the effect of an adoption, and offers to migrate the cases that it leaves behind.
func addOutcome(req *ui.Request, part *RolloutPart, adoption *admin.Adoption, effect admin.Effect) {
	part.Outcome = NewEffectPart(req, effect)

	var inForce admin.Effect // cases cannot be migrated to a version that waits for its date
	for _, district := range effect.Districts {
		if len(district.Versions) > 0 || district.IsOnlyNamed { // a province only keeps the standard
			part.Wards++
		}
		if district.On == nil {
			inForce.Districts = append(inForce.Districts, district)
		}
	}

	part.Named = len(adoption.Files) + len(adoption.Versions)
	if !adoption.Withdraw && part.Named > 0 {
		part.Unplaced = part.Named - len(part.Versions)
	}

	for _, left := range render.EffectVersions(inForce) {
		isReplaced := left.From != 0 && left.To != 0 && left.From != left.To
		if isReplaced && left.OpenCases > 0 {
			link := migrationLink(req, left.Procedure, left.From, left.To)
			link.Title += ": " + left.Title
			part.Migrations = append(part.Migrations, link)
		}
	}
}

type versionLink struct{ Title, URL string }

// versionLinks returns a link for each procedure that an adoption brings to some district, or withdraws there.
func versionLinks(effect admin.Effect) (links []versionLink) {
	isListed := map[string]bool{}
	for _, change := range render.EffectVersions(effect) {
		if isListed[change.Procedure] {
			continue
		}
		isListed[change.Procedure] = true

		version := change.To
		if effect.IsWithdrawal {
			version = change.From
		}
		address := fmt.Sprintf("/procedures/%s?version=%d", change.Procedure, version)
		links = append(links, versionLink{change.Title, address})
	}
	return links
}

// previewDigest identifies the answers, the files and the change of version in each ward, so that a confirmation
// does not undo an adoption that somebody made after the preview.
func previewDigest(a *admin.Adoption, preview *admin.Effect) string {
	h := sha256.New()
	fmt.Fprintln(h, a.On, a.Districts, a.IsVariant, a.Versions)
	for _, f := range a.Files {
		fmt.Fprintf(h, "%q\n", f.Text)
	}

	for _, d := range preview.Districts {
		for _, v := range d.Versions {
			fmt.Fprintln(h, d.District, v.Procedure, v.From, v.To)
		}
	}
	return fmt.Sprintf("%x", h.Sum(nil))
}
