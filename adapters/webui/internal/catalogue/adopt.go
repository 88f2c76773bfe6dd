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
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// adoptPage is the template data for the page on which an administrator adopts procedures or withdraws them. The page
// previews the effect before the user confirms.
type adoptPage struct {
	ui.Layout
	RolloutPart
	Subject   string
	Withdraws bool
	Notice    *ui.Banner
	On        *forms.Input
	LeftOut   *forms.Input // check boxes for excluding procedures; nil unless the page offers a list of them
	Schedule  *Schedule    // nil unless a single procedure is being adopted and it has a scheduled version
}

// RolloutPart is the part of a page that puts procedures in force in districts (an adoption). It holds the questions
// for the user, and the preview or the result. [RollOut] fills it in.
type RolloutPart struct {
	Where    *forms.Input   // the choice of districts; nil if the user's own is the only one
	Bindings []*forms.Input // a choice of units for each role that has no unit yet
	Variant  *forms.Input   // a check box that lets two procedures share one national code; usually nil
	Problems []string       // the errors that explain why Variant is shown

	Versions   []versionLink
	Wards      int
	Named      int // the number of procedures requested, if they were given as a list
	Unplaced   int // how many of those procedures would be in force in no district
	Outcome    *EffectPart
	Migrations []view.Choice // links for migrating the open cases that stay on a replaced version
	// Previewed is the digest of the preview in Outcome, which the confirm button posts back. It is "" if there is
	// nothing to confirm.
	Previewed string
	Stale     *ui.Banner // a warning that the user's confirmation was not accepted, or nil
	IsDone    bool
}

// Adopt serves the page on which an administrator puts published procedures in force in districts. The URL selects the
// procedures. With the URL parameter "withdraw", the page withdraws them instead. Adopt only shows a preview until the
// user confirms that preview.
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
		On:        form.Ask("on", "date", req.Tr("From"), "").WithHint(req.Tr("leave empty for the earliest possible date")),
	}
	adoption, err := adoptionInURL(req, &page, &form)
	if err != nil {
		return err
	}
	adoption.Withdraw = page.Withdraws
	adoption.On = page.On.AnyDate()

	status := http.StatusOK
	err = RollOut(req, &page.RolloutPart, &form, adoption)
	switch {
	case IsRolloutRefusal(err):
		status, page.Notice = RolloutRejection(req, err)
	case err != nil:
		return err
	default: // Stale is nil unless RollOut rejected a confirmation
		page.Notice = page.Stale
	}

	// Read the schedule after the adoption, so that it shows which versions still need to be put in force.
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
	Message: i18n.T("these procedures were put in force or withdrawn in the meantime; see the catalogue for their current status"),
}

// adoptionInURL returns the procedure versions that the URL asks to put in force, and describes them in page.Subject.
// The URL can select:
//
//   - the versions that an official decision issued (parameter "number");
//   - one procedure (the name in the path, and parameter "version");
//   - procedures that are built into the program (parameter "shipped");
//   - a group of versions from the catalogue page (parameter "batch").
//
// The default is all versions that are waiting to be adopted. Unless the URL selects a decision or one procedure, the
// user can exclude procedures with the check boxes in page.LeftOut.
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
	page.LeftOut = form.Tick("without", req.Tr("Tick the procedures to leave out"), query["without"], choices)
	for _, version := range versions {
		if !page.LeftOut.Has(version.Procedure) {
			adoption.Versions = append(adoption.Versions, version.VersionRef)
		}
	}
	page.Subject = req.Tr("%d {procedure|procedures}", len(adoption.Versions))
	return adoption, nil
}

// IsRolloutRefusal reports whether an error from [RollOut] should be shown in a banner above the form, instead of on a
// separate error page.
func IsRolloutRefusal(err error) bool {
	return forms.IsRefusal(err) ||
		errors.Is(err, errs.ErrDenied) ||
		errors.Is(err, errs.ErrNotFound) ||
		errors.Is(err, errs.ErrUnavailable)
}

// RolloutRejection returns the HTTP status and the error banner for a failed attempt to put procedures in force. The
// first line of the error's message becomes the banner's heading. Each further line is listed as a separate reason.
func RolloutRejection(req *ui.Request, err error) (int, *ui.Banner) {
	status, notice := req.Rejection(err)
	heading, reasons, _ := strings.Cut(req.ReasonOf(err), "\n")
	notice.Text = ui.Sentence(heading)
	for reason := range strings.Lines(reasons) {
		notice.Lines = append(notice.Lines, ui.Sentence(strings.TrimSpace(reason)))
	}
	return status, notice
}

// RollOut previews an adoption, which puts procedures in force in districts, and carries it out once the user has
// confirmed. It stores the effect and any questions for the user in the given [RolloutPart].
//
// It makes the change, and sets IsDone, only if the posted form is valid and confirms a preview that is still accurate.
// If the user must first answer a question, such as which unit takes a role, RollOut returns nil without a preview.
func RollOut(req *ui.Request, part *RolloutPart, form *forms.Inputs, adoption admin.Adoption) error {
	effect, err := previewAdoption(req, part, form, &adoption)
	part.Versions = versionLinks(effect)
	isUnanswered := func(in *forms.Input) bool { return in.IsRequired && in.Value() == "" }
	if slices.ContainsFunc(part.Bindings, isUnanswered) {
		return nil // err may only say that roles lack units, so let the page ask for them
	}
	if effect.IsDuplicate {
		part.Problems = effect.Problems
		return nil // two procedures have the same national code; the page asks whether both should run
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
		// The user confirmed, but an answer is invalid or the preview has changed since.
		if form.Posted.Has("sure") {
			part.Stale = &ui.Banner{Text: req.Tr("Your choices or the versions in force have changed since the preview, so nothing was recorded. Check the preview and confirm again.")}
		}
	}

	addOutcome(req, part, &adoption, effect)
	return nil
}

// previewAdoption does a dry run of an adoption, which puts procedures in force in districts, and returns its effect.
// If the engine refuses it, the effect still describes the problems.
//
// It also adds these questions to the page, and copies the posted answers into *adoption:
//
//   - which districts to include
//   - which units take any unassigned roles
//   - whether to run both of two procedures that have the same national code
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

	// Adopt returns an Effect even with a refusal. The first dry run finds the roles that need units.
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

	// Keep the check box once it is ticked, although the preview no longer reports a duplicate. Otherwise the next post
	// would lose the answer.
	if adoption.IsVariant || effect.IsDuplicate {
		part.Variant = variant
	}
	return effect, refusal
}

// askWhere asks in which districts to put procedures in force, and stores the check boxes in part.Where. It returns the
// IDs of the ticked districts. An empty result makes the engine use every province and independent district that the
// user administers.
//
// If the user's own district is the only choice, askWhere returns that district without asking.
func askWhere(req *ui.Request, part *RolloutPart, form *forms.Inputs, catalogue *view.Catalogue) []string {
	var choices []view.Choice
	for district, title := range catalogue.Titles {
		if !slices.Contains(catalogue.Provinces, district) && req.Can(auth.OpProcedureAdopt, district) {
			choices = append(choices, view.Choice{Value: district, Title: title})
		}
	}

	// Name the district explicitly. If the engine were left to choose, it would skip this district for a new procedure
	// that is meant for provincial offices.
	if len(choices) == 1 && choices[0].Value == req.User.District {
		return []string{req.User.District}
	}
	label := req.Tr("Pilot wards or departments")
	part.Where = form.Tick("district", label, nil, forms.SortedChoices(req.Lang, choices))
	return part.Where.Values
}

// askBindings asks which units should perform the roles in unbound, before a procedure is put in force. It appends one
// field per role to part.Bindings, and returns the IDs of the selected units by role. Until the form is posted, those
// are the units that [askUnitsOf] preselects. It offers the units from [standardUnits], and asks nothing if there are
// none.
//
// If a role is performed by another office, such as one that gives opinions, the field is optional and also offers the
// units of departments; see [unitsOfDepartments].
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

// standardUnits returns the units that can take a procedure's roles when the user puts the procedure in force:
//
//   - If the user's district is a province, they are the units that all its wards share.
//   - Otherwise, if the user administers only their own district (isLone), they are that district's units.
//   - Otherwise there are none, because independent districts have no units in common.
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
	return forms.SortedChoices(req.Lang, units), nil
}

// unitsOfDepartments returns the units of a province's departments, as choices for a menu. Each department is a
// district of its own, and is given by its ID. The choices have values of the form "DISTRICT:UNIT". A department is
// skipped if the user may not put procedures in force there.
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
	return forms.SortedChoices(req.Lang, units), nil
}

// addOutcome fills in the section of a page that shows the effect of putting procedures in force, whether previewed or
// real. It counts the affected districts and procedures. If a replaced version still has open cases, it adds a link for
// migrating them to the new version.
func addOutcome(req *ui.Request, part *RolloutPart, adoption *admin.Adoption, effect admin.Effect) {
	part.Outcome = NewEffectPart(req, effect)

	var inForce admin.Effect // excludes scheduled changes, because cases can migrate only to a version in force
	for _, district := range effect.Districts {
		// Count a district if its procedure versions change, or if its details are hidden (IsOnlyNamed) so that we
		// cannot tell. This leaves out a province, which only stores the configuration of its districts.
		if len(district.Versions) > 0 || district.IsOnlyNamed {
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
			if date := passedLegalDate(effect, left); date != 0 { // earlier applicants owe the old fee
				link.Value += "&received_from=" + date.String()
			}
			part.Migrations = append(part.Migrations, link)
		}
	}
}

// passedLegalDate returns the legal date of the version that change starts, if effect reports that the date has passed.
// Otherwise it returns zero.
func passedLegalDate(effect admin.Effect, change admin.VersionChange) calendar.Date {
	for _, forecast := range effect.Forecasts {
		now := forecast.Periods[0]
		if forecast.Procedure == change.Procedure && now.Terms.Version == change.To && now.PassedLegalDate != 0 {
			return now.PassedLegalDate
		}
	}
	return 0
}

type versionLink struct{ Title, URL string }

// versionLinks returns a link to the page of each procedure that a change puts in force or withdraws. Each procedure is
// listed once, even if several districts are affected.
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

// previewDigest returns a hash of what a preview shows when procedures are put in force. The hash covers the chosen
// date, districts, procedures and role bindings, and each district's old and new versions on every date.
//
// The confirm button posts the hash back, and [RollOut] proceeds only if it still matches. A confirmation therefore
// cannot undo a change that somebody else made after the preview.
func previewDigest(a *admin.Adoption, preview *admin.Effect) string {
	h := sha256.New()
	fmt.Fprintln(h, a.On, a.Districts, a.IsVariant, a.Versions)
	fmt.Fprintf(h, "%q\n", a.Bindings) // fmt sorts the keys of a map
	for _, f := range a.Files {
		fmt.Fprintf(h, "%q\n", f.Text)
	}

	for _, d := range preview.Districts {
		for _, v := range d.Versions {
			fmt.Fprintln(h, d.District, v.Procedure, v.From, v.To)
		}
	}
	for _, forecast := range preview.Forecasts {
		fmt.Fprintln(h, forecast.Procedure, forecast.Districts)
		for _, period := range forecast.Periods {
			fmt.Fprintln(h, period.From, period.Terms.Version, period.Otherwise.Version)
		}
	}
	return fmt.Sprintf("%x", h.Sum(nil))
}
