package pagetest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// A starter ward takes every procedure from reception to result, using nothing but the forms of
// its pages. A procedure that only another one opens is walked as that one's child.
func TestEveryProcedureReachesItsResultThroughThePages(t *testing.T) {
	w := newWalker(t)
	walked := w.definitions
	if !testenv.Full() {
		// Those with a detour have children, and so use the most kinds of pages.
		walked = slices.DeleteFunc(slices.Clone(walked), func(d *procedure.Definition) bool { return detours[d.Name] == "" })
	}

	for _, d := range walked {
		if !slices.Equal(d.Open.By, []string{procedure.ByParent}) {
			t.Run(d.Name, func(t *testing.T) {
				w.t = t
				w.finish(w.receive(d.Name))
			})
		}
	}
	for _, d := range walked {
		if !w.done[d.Name] {
			t.Errorf("no case of %s reached its result", d.Name)
		}
	}
}

// detours maps procedures to a transition off the usual path. A walk takes that transition once, because it opens child
// cases.
var detours = map[string]string{"assigned-task": "ask_support", "marriage-registration": "verify"}

// walker simulates the staff of a district, who take cases to their results through the pages.
type walker struct {
	*fixture
	district    string
	staff       []string
	detours     map[string]string
	commune     string  // the district that they ask to verify; "" for one that is not in the database
	neighbour   *walker // the staff of that district; if nil, it never answers
	definitions []*procedure.Definition
	now         time.Time
	attachments int
	done        map[string]bool // by procedure
	taken       map[string]int  // by case, state and event
}

const starterWard = "starter-ward"

var starterStaff = []string{"diep", "em", "hanh", "ich", "anh", "bach"}

// newWalker returns the staff of a starter ward that runs the starter procedure and the whole catalogue.
func newWalker(t *testing.T) *walker {
	w := &walker{
		fixture: newFixture(t), district: starterWard, staff: starterStaff, detours: detours,
		now: monday, done: map[string]bool{}, taken: map[string]int{},
	}
	find := func(name string) ([]byte, error) {
		if name == "starter" {
			return procedures.Skeleton(name, i18n.VI), nil
		}
		return procedures.Load(name)
	}
	for _, name := range append([]string{"starter"}, procedures.Names()...) {
		text, err := find(name)
		w.check(err)
		w.definitions = append(w.definitions, source.Read(text).Definition)
	}
	file := source.File{Name: "ward.yaml", Text: procedures.DistrictSkeleton(starterWard, i18n.VI, "vietnam", w.definitions...), Beside: find}
	_, err := admin.For(w.Operator()).LoadDistricts(t.Context(), []source.File{file}, admin.LoadOptions{})
	w.check(err)
	return w
}

// receive opens a case at the reception of the first officer who may, and returns its id.
func (w *walker) receive(name string) string {
	for _, officer := range w.staff {
		page := w.get(w.district+":"+officer, "/reception?procedure="+name)
		if form := findForm(page, "procedure", name); form != nil {
			ref := strings.Split(w.submit(officer, form, "procedure", name).Path, "/")[2]
			return w.read(ref).ID
		}
	}
	w.t.Fatalf("nobody's reception offers %s", name)
	return ""
}

func (w *walker) read(ref string) view.CaseDetail {
	w.check(w.RunOnce(w.t.Context()))
	c, err := w.in(w.district).Case(w.t.Context(), ref)
	w.check(err)
	return c
}

// finish works on a case and its children until it ends. If nobody can act, a day passes.
func (w *walker) finish(id string) {
	for range 100 {
		c := w.read(id)
		if c.Outcome != "" {
			if c.Outcome != view.OutcomeDone {
				w.t.Fatalf("a case of %s ended in %s", c.Procedure, c.State)
			}
			w.done[c.Procedure] = true
			return
		}
		getsAnswer := func(ch view.Child) bool { return ch.Outcome == "" && w.staffOf(ch.District) != nil }
		if i := slices.IndexFunc(c.Children, getsAnswer); i >= 0 {
			w.staffOf(c.Children[i].District).finish(c.Children[i].ID)
		} else if officer, event := w.choose(&c); event != "" {
			w.act(officer, &c, event)
		} else {
			w.now = w.now.AddDate(0, 0, 1)
			w.check(w.Advance(w.t.Context(), w.now))
		}
	}
	w.t.Fatalf("the case is stuck in %s", w.read(id).State)
}

// staffOf returns the walker for a district, or nil.
func (w *walker) staffOf(district string) *walker {
	if district == w.district {
		return w
	}
	return w.neighbour
}

// choose returns the event of the least used transition that leads onward to another state, and an officer who may make
// it. The event is "" if the case should wait.
func (w *walker) choose(c *view.CaseDetail) (officer, event string) {
	name, opinion := procedure.SplitRequest(c.Procedure)
	d := w.definitions[slices.IndexFunc(w.definitions, func(d *procedure.Definition) bool { return d.Name == name })]
	if opinion != "" {
		d = d.Request(opinion)
	}
	transitions := slices.Clone(d.States[slices.IndexFunc(d.States, func(s procedure.StateDef) bool { return s.Name == c.State })].Transitions)
	rank := func(m procedure.TransitionDef) int {
		n := w.taken[c.ID+c.State+m.Event]
		if n == 0 && w.detours[c.Procedure] == m.Event {
			return -1
		}
		return n
	}
	slices.SortStableFunc(transitions, func(a, b procedure.TransitionDef) int { return rank(a) - rank(b) })
	for _, m := range transitions {
		if m.To == "" && len(m.Choose) == 0 {
			continue
		}
		for _, officer := range w.staff {
			doc, err := w.As(view.Identity{District: w.district, Officer: officer}).Options(w.t.Context(), c.ID, engine.Command{})
			if errors.Is(err, errs.ErrNotFound) {
				continue // the case is confidential
			}
			w.check(err)
			if slices.ContainsFunc(doc.Options, func(o view.Option) bool { return o.Event == m.Event && o.Possible && o.Onward }) {
				w.taken[c.ID+c.State+m.Event]++
				return officer, m.Event
			}
		}
	}
	return "", ""
}

// act makes a transition with the form that the case page shows or links to.
func (w *walker) act(officer string, c *view.CaseDetail, event string) {
	page := w.get(w.district+":"+officer, "/cases/"+c.Number)
	if findForm(page, "do", event) == nil {
		for a := range parsePage(page).Descendants() {
			if to, err := url.Parse(attribute(a, "href")); err == nil && to.Query().Get("do") == event {
				page = w.get(w.district+":"+officer, cmp.Or(to.Path, "/cases/"+c.Number)+"?"+to.RawQuery)
				break
			}
		}
	}
	form := findForm(page, "do", event)
	if form == nil {
		w.t.Fatalf("the page of %s in %s does not offer %s to %s:\n%s", c.Procedure, c.State, event, officer, page.text)
	}
	w.submit(officer, form, "do", event)
}

// submit fills in a form, sends it, and returns the address that it leads to. If the form comes
// back with more fields, because they depend on the answers, it fills those in too.
func (w *walker) submit(officer string, form *html.Node, name, value string) *url.URL {
	got := w.send(officer, form)
	if again := findForm(got, name, value); again != nil {
		got = w.send(officer, again)
	}
	to, err := url.Parse(got.Header().Get("Location"))
	if err != nil || got.Code != http.StatusSeeOther {
		w.t.Fatalf("%s=%s: status %d\n%s", name, value, got.Code, got.text)
	}
	w.expect(w.get(w.district+":"+officer, to.RequestURI()), http.StatusOK)
	return to
}

// send posts a form with every input filled in: yes to a question, and else the first choice.
func (w *walker) send(officer string, form *html.Node) response {
	var body bytes.Buffer
	parts, values := multipart.NewWriter(&body), map[string]string{}
	for input := range form.Descendants() {
		name, kind, value := attribute(input, "name"), attribute(input, "type"), attribute(input, "value")
		if strings.HasSuffix(name, "commune") {
			values[name] = cmp.Or(w.commune, procedure.OtherDistrict)
		}
		if name == "concerns" {
			values[name] = "-" // no officer
		}
		if _, isFilled := values[name]; isFilled || name == "" || input.Data != "input" && input.Data != "textarea" {
			continue
		}
		switch {
		case isFoldedAway(input, form):
		case strings.HasPrefix(name, "signature."): // it would end the case at once, so that no step is walked
		case kind == "file":
			file, err := parts.CreateFormFile(name, "scan.pdf")
			w.check(err)
			w.attachments++
			fmt.Fprintf(file, "%%PDF-1.4\n%d\n", w.attachments)
		case name == "sure."+procedure.FeePaid: // the made-up payment differs from a computed fee
			values[name] = value
		case kind == "checkbox" && value != "true" || kind == "radio" && value == "none":
		case kind == "radio" && value == "" && strings.HasPrefix(name, "value."): // it would remove the case's value
		case strings.HasPrefix(name, "returned.") && value != "file": // every document gets a new file
		case kind == "hidden" || kind == "radio" || value != "":
			values[name] = value
		case name == "number."+procedure.FeeDue && values["number.pages"] != "": // it is computed from the pages
		case kind == "date" && attribute(input, "max") != "":
			values[name] = min(w.now.AddDate(0, 0, 20).Format(time.DateOnly), attribute(input, "max"))
		case kind == "date":
			values[name] = max(w.now.AddDate(0, 0, 20).Format(time.DateOnly), attribute(input, "min"))
		case name == "value."+engine.KeyStated: // the applicant came just now
		case strings.HasPrefix(name, "value."+casefile.ExtendPrefix): // the limit is extended by the most allowed
		case kind == "datetime-local":
			values[name] = w.now.AddDate(0, 0, 3).Format(time.DateOnly) + "T09:00"
		case strings.HasPrefix(name, "number."):
			values[name] = "2"
		case strings.HasSuffix(name, "_number"):
			values[name] = fmt.Sprintf("001 226 %06d", w.attachments)
		case strings.HasPrefix(name, "value."):
			values[name] = fmt.Sprintf("Lê Văn %d", w.attachments)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if strings.Contains(name, "bundle") {
			w.t.Errorf("the form asks for the internal flag %s", name)
		}
		w.check(parts.WriteField(name, values[name]))
	}
	w.check(parts.Close())
	ctx := context.WithValue(w.t.Context(), userKey{}, w.district+":"+officer)
	r := httptest.NewRequestWithContext(ctx, http.MethodPost, attribute(form, "action"), &body)
	r.Header.Set("Content-Type", parts.FormDataContentType())
	recorder := httptest.NewRecorder()
	w.ServeHTTP(recorder, r)
	return response{recorder, html.UnescapeString(recorder.Body.String())}
}

// isFoldedAway reports whether an input is inside a collapsed <details> element, where forms keep their rarely used
// inputs.
func isFoldedAway(input, form *html.Node) bool {
	for n := input; n != form; n = n.Parent {
		if n.Data == "details" && !slices.ContainsFunc(n.Attr, func(a html.Attribute) bool { return a.Key == "open" }) {
			return true
		}
	}
	return false
}

func parsePage(page response) *html.Node {
	root, _ := html.Parse(strings.NewReader(page.Body.String())) // it fails only if reading does
	return root
}

// findForm returns the first form of a page that has a hidden input with this value, or nil.
func findForm(page response, name, value string) *html.Node {
	for n := range parsePage(page).Descendants() {
		if attribute(n, "type") != "hidden" || attribute(n, "name") != name || attribute(n, "value") != value {
			continue
		}
		for form := range n.Ancestors() {
			if form.Data == "form" {
				return form
			}
		}
	}
	return nil
}

func attribute(n *html.Node, name string) string {
	if i := slices.IndexFunc(n.Attr, func(a html.Attribute) bool { return a.Key == name }); i >= 0 {
		return n.Attr[i].Val
	}
	return ""
}
