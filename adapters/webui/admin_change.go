package webui

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// changes are the forms that change a district, by the last part of their address. Each asks for its
// inputs and edits the district's file with the answers. Previewing and loading it is the same for all.
var changes = map[string]func(*change) error{
	"district":   (*change).editWard,         // admin_ward.go
	"officer":    (*change).editOfficer,      // admin_staff.go
	"departure":  (*change).removeOfficer,    // admin_staff.go
	"absence":    (*change).editAbsence,      // admin_staff.go
	"names":      (*change).matchNames,       // admin_names.go
	"unit":       (*change).editUnit,         // admin_staff.go
	"merger":     (*change).mergeUnit,        // admin_staff.go
	"closure":    (*change).closeDays,        // admin_calendar.go
	"reopening":  (*change).reopenDay,        // admin_calendar.go
	"year":       (*change).editYear,         // admin_calendar.go
	"procedures": (*change).chooseProcedures, // admin_procedures.go
	"file":       (*change).replaceFile,
}

// change is a form that changes a district, while it is filled in, previewed and confirmed.
type change struct {
	*administration
	inputs
	title, lead string
	on          calendar.Date // 0 for now
	// upload, if not nil, is loaded in place of the edited file.
	upload []byte
	// newcomers are the officers whose invitations are printed afterwards.
	newcomers []string
	// adoptions follow the file, for what no file can change.
	adoptions []admin.Adoption
	// warnings and listed add to the preview what no file tells. listed are dossiers of official lists.
	warnings []string
	listed   []touchedCase
}

type changePage struct {
	adminLayout
	Lead, Action string
	Inputs       []*input
	Base         string // of the district's file, when the user last saw what the form would change
	TakesFile    bool
	Preview      *preview
}

// preview says what a change would do. Digest identifies it, so that nothing else is confirmed.
type preview struct {
	Digest, Confirm, Caveat string
	Changes, Warnings       []string
	Cases, MoreCases        []touchedCase
	// NoLongerLate has a row for each time limit that a case stops missing. Confidential cases are only counted.
	NoLongerLate             []touchedCase
	ConfidentialNoLongerLate int
}

type touchedCase struct {
	Number, URL string // URL is "" for those who see no cases
	Effects     []string
}

// change shows a form. If it is posted, it shows what it would do or, once that was seen, does it.
func (a *administration) change() error {
	edit := changes[path.Base(a.r.URL.Path)]
	if edit == nil {
		return errNoPage
	}
	form, err := a.newInputs()
	if err != nil {
		return err
	}
	c := &change{administration: a, inputs: form}
	if err := edit(c); err != nil {
		return err
	}
	p := &changePage{adminLayout: a.newAdminLayout(c.title), Lead: c.lead, Action: a.r.URL.RequestURI(), Inputs: c.all, Base: cmp.Or(c.posted.Get("base"), a.exported.Base)}
	if p.TakesFile = c.upload != nil; c.posted == nil {
		return a.render(http.StatusOK, "admin_change.html", p)
	}
	isDone, err := c.submit(p)
	switch {
	case isDone:
		return c.finish()
	case err == nil:
		return a.render(http.StatusOK, "admin_change.html", p)
	case !isRefusal(err) && !errors.Is(err, engine.ErrDenied):
		return err
	}
	status, notice := c.refusal(err)
	p.Notice = notice
	return a.render(status, "admin_change.html", p)
}

// submit loads the edited file if the user has confirmed its preview, and otherwise gives p one.
func (c *change) submit(p *changePage) (isDone bool, err error) {
	if err := c.check(); err != nil {
		return false, err
	}
	text := c.upload
	if text == nil {
		text = source.FormatDistrict(c.file)
	}
	digest := fmt.Sprintf("%x", sha256.Sum256(fmt.Append(slices.Clip(text), c.on, c.adoptions)))
	f := engine.File{Name: digest[:12], Text: text}
	o := admin.LoadOptions{On: c.on}
	isStale := p.Base != c.exported.Base // the form's values were made from an earlier file, but are applied to this one
	o.DryRun = c.posted.Get("confirm") != digest || c.withheld != nil || isStale
	if !o.DryRun && string(text) == c.exported.File {
		o.On = 0 // there is nothing to plan
	}
	result, err := admin.For(c.client).LoadDistrict(c.ctx(), f, o)
	if err != nil {
		return false, err
	}
	if p.Base = c.exported.Base; isStale {
		p.Notice = &banner{Text: c.say("Somebody else has changed the district in the meantime, so nothing is recorded yet. Check the preview again, and confirm.")}
	}
	loaded := &result.Districts[0]
	adopted, err := c.adopt(o.DryRun)
	if loaded.Changes = append(loaded.Changes, adopted...); err != nil || !o.DryRun {
		return err == nil, err
	}
	if err := c.dropOldWarnings(loaded); err != nil {
		return false, err
	}
	p.Preview = c.newPreview(loaded, digest)
	return false, c.withheld
}

// dropOldWarnings leaves the warnings that the district does not have without the change.
func (c *change) dropOldWarnings(d *admin.LoadedDistrict) error {
	if len(d.Cautions) == 0 {
		return nil
	}
	unchanged, err := admin.For(c.client).LoadDistrict(c.ctx(), engine.File{Text: []byte(c.exported.File)}, admin.LoadOptions{DryRun: true})
	if isRefusal(err) { // the change mends it
		return nil
	}
	if err != nil {
		return err
	}
	d.Cautions = slices.DeleteFunc(d.Cautions, func(w string) bool { return slices.Contains(unchanged.Districts[0].Cautions, w) })
	return nil
}

func (c *change) finish() error {
	switch {
	case c.on != 0:
		return c.redirect(c.url("/admin", "planned", c.on.String()))
	case len(c.newcomers) > 0:
		return c.printInvitations(c.newcomers...)
	}
	return c.redirect(c.url("/admin", "recorded", ""))
}

// askDate asks when the change takes effect.
func (c *change) askDate() {
	in := c.ask("on", "date", c.say("Takes effect on"), "").hint(c.say("Leave it empty to take effect at once."))
	if c.on = in.date(); c.on != 0 && c.on < c.today {
		in.refuse("That date has passed. A change cannot be backdated.")
	}
	if c.on <= c.today {
		c.on = 0
	}
}

// maxTouchedRows is how many cases a preview shows unfolded.
const maxTouchedRows = 10

func (c *change) newPreview(d *admin.LoadedDistrict, digest string) *preview {
	p := &preview{Digest: digest, Confirm: c.say("Confirm"), Warnings: c.warnings}
	if c.on != 0 {
		p.Caveat = c.say("These are today's open cases. The change is recorded on %s, and does not undo earlier work.", c.cal.Zone().FormatDate(c.on))
	} else if len(c.newcomers) > 0 {
		p.Confirm = c.say("Add, and print the invitation")
	}
	for _, line := range d.Changes {
		p.Changes = append(p.Changes, view.Capitalise(line))
	}
	for _, warning := range d.Cautions {
		p.Warnings = append(p.Warnings, c.inWords(warning))
	}
	var all []touchedCase
	index := map[string]int{}
	maySee := c.can(auth.OpCaseShow, c.district.District)
	touch := func(number, effect string) {
		if _, isKnown := index[number]; !isKnown {
			if index[number], all = len(all), append(all, touchedCase{Number: number}); maySee {
				all[len(all)-1].URL = caseURL(number)
			}
		}
		all[index[number]].Effects = append(all[index[number]].Effects, view.Capitalise(effect))
	}
	for _, r := range d.Reorganised {
		touch(r.Number, cmp.Or(r.From.OfficerName, r.From.UnitTitle)+" → "+cmp.Or(r.To.OfficerName, c.say("%s, unassigned", r.To.UnitTitle)))
	}
	for _, u := range d.Unattended {
		touch(u.Number, u.Message)
	}
	for _, m := range d.MovedDues {
		touch(m.Number, m.Message)
	}
	for _, l := range c.listed {
		touch(l.Number, l.Effects[0])
	}
	for _, m := range d.NoLongerLate {
		row := touchedCase{Number: m.Number, Effects: []string{view.Capitalise(m.Message)}}
		if maySee {
			row.URL = caseURL(m.Number)
		}
		p.NoLongerLate = append(p.NoLongerLate, row)
	}
	p.ConfidentialNoLongerLate = d.ConfidentialNoLongerLate
	p.Cases = firstN(all, maxTouchedRows)
	p.MoreCases = all[len(p.Cases):]
	return p
}

// Touched returns the number of cases.
func (p *preview) Touched() int { return len(p.Cases) + len(p.MoreCases) }

// refusal is [request.rejection] with one line for each fault of the file. Only an uploaded file has line numbers.
func (c *change) refusal(err error) (int, *banner) {
	status, b := c.rejection(err)
	faulty, ok := errors.AsType[*source.Error](err)
	if !ok {
		return status, b
	}
	b.Text = c.say("Nothing is recorded:")
	for _, f := range faulty.Faults {
		line := c.inWords(f.Text().In(c.lang))
		if c.upload != nil {
			line = c.say("Line %d: %s.", f.Line, f.Text().In(c.lang))
		}
		if !f.Warning && !slices.Contains(b.Lines, line) {
			b.Lines = append(b.Lines, line)
		}
	}
	return status, b
}

// quotedID matches an id in a message about a file, with the brackets that follow a name.
// It does not depend on the wording: a catalogue is refused if it drops the marks around a «%s».
var quotedID = regexp.MustCompile(` \(«[^»]*»\)|«[^»]*»`)

// inWords makes a sentence of a message about a file, with titles in place of ids.
func (c *change) inWords(message string) string {
	return sentence(quotedID.ReplaceAllStringFunc(message, func(quoted string) string {
		if quoted[0] == ' ' {
			return ""
		}
		id, unit := strings.Trim(quoted, "«»"), ""
		if u := c.file.Unit(id); u != nil {
			unit = u.Title.In(c.lang)
		}
		if id == c.district.District {
			return c.district.Title
		}
		rank := ""
		if i := slices.IndexFunc(procedure.Ranks, func(r procedure.Named) bool { return r.Name == id }); i >= 0 {
			rank = procedure.Ranks[i].Title.In(c.lang)
		}
		return "«" + cmp.Or(unit, c.district.Roles[id], rank, c.district.Runs(id).Title, c.district.OfficerName(id)) + "»"
	}))
}

// replaceFile takes a whole district file, uploaded or typed.
func (c *change) replaceFile() error {
	c.title = c.say("Upload a district file")
	c.lead = c.say("The file describes the whole district: whoever is not in it leaves.")
	c.add(&input{Name: "upload", Kind: "file", Label: c.say("File")})
	text := cmp.Or(c.posted.Get("upload"), c.posted.Get("text"), c.exported.File)
	c.upload = []byte(strings.ReplaceAll(text, "\r\n", "\n"))
	c.add(&input{Name: "text", Kind: "long", Label: c.say("Or edit it here"), Values: []string{string(c.upload)}})
	c.askDate()
	return nil
}
