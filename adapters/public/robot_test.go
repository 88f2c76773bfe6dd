package public_test

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

const starterWard = "starter-ward"

var starterStaff = []string{"diep", "em", "hanh", "ich", "anh", "bach"}

// newCatalogueFixture returns the pages of a ward that runs the whole catalogue.
func newCatalogueFixture(t *testing.T) *fixture {
	f := newEmptyFixture(t)
	var definitions []*procedure.Definition
	for _, name := range procedures.Names() {
		text, err := procedures.Load(name)
		f.check(err)
		definitions = append(definitions, source.Read(text).Definition)
	}
	f.load(string(procedures.DistrictSkeleton(starterWard, i18n.VI, "vietnam", definitions...))+"\napply_online: true\n", nil)
	return f
}

// A robot with no knowledge of the procedures takes each offer to its result, using only the pages' links and forms. It
// does so with a receipt from the desk, and also with a login if the offer is online.
func TestEveryOfferedProcedureReachesResultThroughPublicPages(t *testing.T) {
	f := newCatalogueFixture(t)
	offers := f.visit("").open("/public").links("/offers/")
	if len(offers) < 21 {
		t.Fatalf("the catalogue has only these offers: %v", offers)
	}
	if !testenv.Full() {
		offers = offers[:3]
	}

	supplements := 0
	for _, offer := range offers {
		for _, way := range []string{"login", "receipt"} {
			t.Run(path.Base(offer)+"/"+way, func(t *testing.T) {
				f.t = t
				staff := &office{fixture: f, taken: map[string]int{}}
				if way == "login" {
					(&robot{visitor: f.visit(path.Base(offer)), office: staff}).applyOnline(offer)
				} else {
					(&robot{visitor: f.visit(""), office: staff}).applyAtDesk(offer)
				}
				if staff.hasAsked {
					supplements++
				}
			})
		}
	}

	// Some procedures have no supplement, but most do.
	if testenv.Full() && supplements < len(offers) {
		t.Errorf("only %d of %d cases were asked for a supplement", supplements, 2*len(offers))
	}
}

// links returns the addresses that a page links to and that contain a text, each once.
func (p *page) links(part string) (addresses []string) {
	for _, link := range elements(p.root, "a") {
		if to := attribute(link, "href"); strings.Contains(to, part) && !slices.Contains(addresses, to) {
			addresses = append(addresses, to)
		}
	}
	return addresses
}

// texts are what the robot and the officers try in a text field, one after another until it is accepted.
var texts = []string{"Lê Văn Tám", "001226000123", "0912345678"}

// robot is an applicant who sees only HTML.
type robot struct {
	*visitor
	office      *office
	hasAnswered bool // it has answered a request from the office
}

func (r *robot) applyOnline(offer string) {
	about := r.open(offer).expect(http.StatusOK)
	links := about.links("/apply")
	if len(links) == 0 {
		about.expect(http.StatusOK, "Mời ông, bà nộp hồ sơ tại")
		return
	}
	r.follow(r.complete(r.open(links[0])))
}

func (r *robot) applyAtDesk(offer string) {
	receipt := r.receiptOf(r.office.receive(path.Base(offer)))
	form := r.open("/lookup").enter("number", receipt.Number).enter("letters", receipt.Code)
	r.follow(r.submit(mainButton(form)))
}

// follow does what the page of a case asks, and else waits for the office, until the case has its result.
func (r *robot) follow(shown *page) {
	number := shown.number()
	for range 100 {
		shown = r.open(shown.url.Path).expect(http.StatusOK, number)
		if form := r.askedForm(shown); form != nil {
			r.complete(form)
			r.hasAnswered = true
		} else if !r.office.work(number) {
			r.openPapers(shown)
			r.expectResult(number)
			return
		}
	}
	r.t.Fatalf("the case is stuck in %s:\n%s", r.read(number).State, textOf(shown.root))
}

// askedForm returns the page with the form for the office's first request to the applicant. It returns nil if no
// request has a form.
func (r *robot) askedForm(shown *page) *page {
	if mainButton(shown) != nil {
		return shown
	}
	for _, link := range elements(shown.root, "a") {
		if to := attribute(link, "href"); attribute(link, "class") == "act" && strings.Contains(to, "/actions/") {
			return r.open(to).expect(http.StatusOK)
		}
	}
	return nil
}

// mainButton returns the primary button in the main content of a page, or nil.
func mainButton(on *page) *html.Node {
	for _, button := range elements(elements(on.root, "main")[0], "button") {
		if !has(button, "class") {
			return button
		}
	}
	return nil
}

// complete fills in and sends one form after another, until the page of a case says that they were received.
func (r *robot) complete(form *page) *page {
	for attempt := range len(texts) + 1 {
		form = r.submit(mainButton(form), r.fill(form, attempt)...)
		if form.url.Query().Has("sent") {
			return form.expect(http.StatusOK)
		}
	}
	r.t.Fatalf("%s is not accepted:\n%s", form.url, textOf(form.root))
	return nil
}

// fill fills in a form and returns the files to send. At the first attempt it fills every input, and at later attempts
// only those that are marked as invalid.
func (r *robot) fill(form *page, attempt int) (files []file) {
	now := r.office.now()
	for _, control := range elements(form.root, "input", "textarea", "select") {
		if attempt > 0 && !has(control, "aria-invalid") {
			continue
		}

		name := attribute(control, "name")
		switch kind := attribute(control, "type"); {
		case kind == "hidden":
		case kind == "file":
			files = append(files, file{name, "scan.pdf", pdf + r.t.Name() + name + now.String()})
		case kind == "radio", kind == "checkbox":
			chooseOnce(control)
		case control.Data == "select":
			form.enter(name, attribute(elements(control, "option")[1], "value"))
		case kind == "date" && has(control, "aria-invalid"): // a date of birth cannot lie ahead
			form.enter(name, now.Format(time.DateOnly))
		case kind == "date":
			form.enter(name, now.AddDate(0, 0, 20).Format(time.DateOnly))
		case has(control, "inputmode"):
			form.enter(name, "2")
		default:
			form.enter(name, texts[attempt%len(texts)])
		}
	}
	return files
}

// chooseOnce ticks a choice, unless another of its group is ticked.
func chooseOnce(choice *html.Node) {
	group := elements(choice.Parent.Parent, "input")
	if !slices.ContainsFunc(group, func(n *html.Node) bool { return has(n, "checked") }) {
		choice.Attr = append(choice.Attr, html.Attribute{Key: "checked"})
	}
}

// openPapers opens every paper of a case. Each is a slip with the case's number, or a file that an officer attached.
func (r *robot) openPapers(shown *page) {
	files := 0
	papers := shown.links("/papers/")
	for _, address := range papers {
		paper := r.open(address).expect(http.StatusOK)
		if paper.Header().Get("Content-Disposition") == "" {
			paper.expect(http.StatusOK, "CỘNG HÒA", shown.number())
			continue
		}
		paper.expect(http.StatusOK, officersFile)
		files++
	}

	if len(papers) == 0 {
		r.t.Error("the case has no paper")
	}
	if r.office.hasSigned && files == 0 {
		r.t.Error("the signed result is not among the papers")
	}
}

func (r *robot) expectResult(number string) {
	if c := r.read(number); c.Outcome != view.OutcomeDone {
		r.t.Errorf("the case ended in %s", c.State)
	}
	if r.office.hasAsked && !r.hasAnswered {
		r.t.Error("the request for a supplement could not be answered")
	}
}

// office simulates the officers who handle one case. Like the robot, they know nothing of the procedure, and choose
// among the options that the engine offers.
type office struct {
	*fixture
	taken     map[string]int // how often each transition was made, by case, state and event
	hasAsked  bool           // for a supplement
	hasSigned bool           // the applicant's own case has a signed file
}

const officersFile = "attached by an officer"

func (o *office) now() time.Time {
	now, err := o.Now(o.t.Context())
	o.check(err)
	return now
}

func (o *office) as(officer string) *engine.Client {
	return o.As(view.Identity{District: starterWard, Officer: officer})
}

// receive opens a case at the desk of the first officer who may, and returns its number.
func (o *office) receive(name string) (number string) {
	for _, officer := range starterStaff {
		offered, err := o.as(officer).OpeningOptions(o.t.Context(), engine.Opening{Procedure: name})
		if errors.Is(err, errs.ErrDenied) {
			continue
		}
		o.check(err)

		if option := offered.Options[0]; option.Possible {
			o.send(option.Form, func(values input) error {
				opening := engine.Opening{Procedure: name, Command: engine.Command{Input: values}}
				opened, err := o.as(officer).OpenCase(o.t.Context(), opening)
				number = opened.Number
				return err
			})
			return number
		}
	}
	o.t.Fatal("nobody receives the application")
	return ""
}

// work makes one transition in a case or in its first open descendant, or else lets a day pass. It reports false if the
// case has ended.
func (o *office) work(ref string) bool {
	o.check(o.RunOnce(o.t.Context()))
	c := o.read(ref)
	if c.Outcome != "" {
		return false
	}
	if i := slices.IndexFunc(c.Children, func(child view.Child) bool { return child.Outcome == "" }); i >= 0 {
		o.work(c.Children[i].ID)
		return true
	}

	officer, option := o.choose(&c)
	if option == nil {
		o.check(o.Advance(o.t.Context(), o.now().AddDate(0, 0, 1)))
		return true
	}

	o.taken[c.ID+c.State+option.Event]++
	o.hasAsked = o.hasAsked || option.Form.Field(engine.KeyLacks) != nil
	o.hasSigned = o.hasSigned || (c.Parent == nil && option.Form.Field(procedure.Signed) != nil)
	o.send(option.Form, func(values input) error {
		_, err := o.as(officer).Do(o.t.Context(), c.ID, engine.Command{Event: option.Event, Input: values})
		return err
	})
	return true
}

// choose returns the next transition and an officer who may make it. It prefers the first request for a supplement, and
// otherwise the least used transition towards the result. The option is nil if the case has to wait.
func (o *office) choose(c *view.CaseDetail) (officer string, best *view.Option) {
	timesTaken := func(option *view.Option) int { return o.taken[c.ID+c.State+option.Event] }
	for _, candidate := range starterStaff {
		offered, err := o.as(candidate).Options(o.t.Context(), c.ID, engine.Command{})
		o.check(err)

		for _, option := range offered.Options {
			if !option.Possible || option.Builtin || option.IsApology {
				continue
			}
			if !o.hasAsked && option.Form.Field(engine.KeyLacks) != nil {
				return candidate, &option
			}
			if option.Onward && (best == nil || timesTaken(&option) < timesTaken(best)) {
				officer, best = candidate, &option
			}
		}
	}
	return officer, best
}

// exceptions are the optional inputs that an officer normally leaves empty.
var exceptions = []string{engine.KeyStated, engine.KeyDuplicateOf, engine.KeyOfficer, engine.KeyUnit, engine.KeyItems, engine.KeyLacks, engine.KeyReason}

// send fills in a form and passes the values to command. If a value is refused, send tries another text or omits the
// value.
func (o *office) send(form view.Form, command func(input) error) {
	values := input{}
	for _, field := range form {
		if field.Required || !slices.Contains(exceptions, field.Name) {
			values[field.Name] = o.valueFor(&field, 0)
		}
	}

	if values["pages"] != nil { // the fee is then computed
		delete(values, procedure.FeeDue)
	}

	err := command(values)
	for attempt := 1; attempt < len(texts); attempt++ {
		refused, ok := errors.AsType[*errs.RefusedError](err)
		if !ok {
			break
		}
		for _, bad := range refused.Fields {
			delete(values, bad.Field)
			if bad.Code != casefile.NotAccepted {
				values[bad.Field] = o.valueFor(form.Field(bad.Field), attempt)
			}
		}
		err = command(values)
	}
	o.check(err)
}

func (o *office) valueFor(field *view.FormField, attempt int) string {
	switch {
	case field.IsDocument():
		return o.upload(pdf + officersFile + " " + rand.Text())
	case field.Name == "result_by":
		return "online"
	case len(field.Choices) > 0 && field.Choices[0].Value == "none": // an officer who finds none must refuse
		return field.Choices[1].Value
	case len(field.Choices) > 0:
		return field.Choices[0].Value
	case field.Format == view.DateFormat:
		date := o.now().AddDate(0, 0, 20).Format(time.DateOnly)
		return min(date, cmp.Or(field.Max, date))
	case field.Format == view.DateTimeFormat:
		return o.now().AddDate(0, 0, 3).Format(time.RFC3339)
	case field.Type == view.TypeInteger, field.Type == view.TypeNumber:
		return "2"
	case field.Name == procedure.ResultNumber: // no two results have the same
		return fmt.Sprint(rand.Text()[:8], "/UBND")
	}
	return texts[attempt]
}
