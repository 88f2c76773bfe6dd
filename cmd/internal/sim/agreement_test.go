package sim

import (
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/view"
)

// agreement is the invariant that the pages, the API and the engine agree. A command is accepted if and only if its
// option was listed as possible. For every user, the page and the API show the same personal values and offer the same
// transitions. No list shows a value that the case itself hides.
type agreement struct{}

var offerPattern = regexp.MustCompile(`(?:name="do" value="|[?;]do=)([\w.]+)`)

func (*agreement) afterStep(w *world) {
	for _, wr := range w.sent {
		if wr.index == w.index && wr.offered != nil && wr.first == nil && !wr.step.has("hold") && wr.isAccepted != wr.offered.Possible {
			w.fail("%q is called possible: %t, but is accepted: %t", wr.step, wr.offered.Possible, wr.isAccepted)
		}
	}
	if s := w.step(); s.action() == "look" {
		checkNothingMoreIsShown(w, s.get("by"))
		if c := w.cases[s.get("case")]; c != nil {
			compareFrontEnds(w, s.get("by"), c)
		}
	}
}

func (*agreement) atEnd(*world) {}

// valuesIn returns the personal values of cases in a text.
func valuesIn(text string) []string {
	return filter(matches(markerPattern, text), func(marker string) bool { return !isName(marker) })
}

// undoneValues returns the personal values that the API shows to a user in a case as it was just after each undone
// transition. The page of the case lists those values in its history.
func undoneValues(w *world, by string, c *view.CaseDetail) []string {
	var text string
	for _, e := range c.History {
		if e.TakesBack > 0 {
			text += w.call(by, http.MethodGet, fmt.Sprintf("/cases/%s?entry=%d", c.ID, e.TakesBack), nil).Body.String()
		}
	}
	return valuesIn(text)
}

func checkNothingMoreIsShown(w *world, by string) {
	var readable []string
	for _, c := range w.cases {
		readable = append(readable, valuesIn(w.call(by, http.MethodGet, "/cases/"+c.ID, nil).Body.String())...)
	}
	for _, wr := range w.sent {
		if wr.step.action() == "draft" && wr.by == by {
			readable = slices.AppendSeq(readable, maps.Values(wr.markers))
		}
	}
	for _, got := range w.looks[w.index] {
		for _, marker := range valuesIn(got.body) {
			c := w.cases[w.step().get("case")]
			if !slices.Contains(readable, marker) && (c == nil || got.address != "/cases/"+c.ID || !slices.Contains(undoneValues(w, by, c), marker)) {
				w.fail("%s is shown %s at %s, but by no case", by, marker, got.address)
			}
		}
	}
}

func compareFrontEnds(w *world, by string, c *view.CaseDetail) {
	address := "/cases/" + c.ID
	page, api := w.get(by, address), w.get(by, "/api/v1"+address)
	page.Body.WriteString(w.get(by, address+"?history").Body.String())
	onPage, inAPI := valuesIn(page.Body.String()), append(valuesIn(api.Body.String()), undoneValues(w, by, c)...)
	if page.Code != api.Code || slices.ContainsFunc(onPage, func(marker string) bool { return !slices.Contains(inAPI, marker) }) {
		w.fail("%s gets %d with %v on the page, but %d with %v from the API", by, page.Code, onPage, api.Code, inAPI)
	}
	if !api.ok() {
		return
	}
	shown := decode[view.CaseDetail](w, api)
	for _, marker := range valuesIn(fmt.Sprint(shown.Values, shown.Question)) {
		if !slices.Contains(onPage, marker) {
			w.fail("%s gets %s from the API, but not on the page", by, marker)
		}
	}
	mayRead := w.call(by, http.MethodGet, address+"/values", nil).ok()
	if !mayRead {
		checkNothingOfAnOpinionIn(w, by, shown)
	}
	switch isElsewhere := w.answersFor(identityOf(by).District).District != w.answersFor(c.District).District; {
	case len(inAPI) > 0 && !mayRead:
		w.fail("%s is shown %v, but may not read personal values", by, inAPI)
	case by == cityAuditor && !isConfidential(c) && !mayRead:
		w.fail("the auditor may not read personal values")
	case mayRead && by == "my" && w.isAskedOfGuard(c): // any unit may be asked for advice, and then gets all values
	case mayRead && slices.Contains([]string{"my", "ich", "oanh"}, by) && !slices.ContainsFunc(w.steps, func(s step) bool { return s.get("officer") == by }):
		w.fail("%s reads personal values without a post in any procedure", by)
	case mayRead && by != cityAuditor && isElsewhere && !w.isAtDeskThatTookIn(by, c):
		w.fail("%s reads personal values in another district", by)
	}
	if strings.Contains(page.Body.String(), `/correct"`) { // corrections have a page of their own
		page.Body.WriteString(w.get(by, address+"/correct").Body.String())
	}
	possible := func(options []view.Option) (events []string) {
		for _, o := range filter(options, func(o view.Option) bool { return o.Possible }) {
			events = append(events, o.Event)
		}
		slices.Sort(events)
		return events
	}
	options := decode[view.Options](w, w.call(by, http.MethodPost, address+"/options", struct{}{})).Options
	want, offered := possible(shown.Next), matches(offerPattern, page.Body.String())
	// A call to the applicant is no command, so no option lists it.
	offered = filter(offered, func(event string) bool { return event != "applicant.called" })
	if i := slices.Index(offered, "erase"); i >= 0 { // the history offers it, but options list it only on request
		asked := decode[view.Options](w, w.call(by, http.MethodPost, address+"/options", map[string]string{"event": "erase"}))
		if slices.Contains(possible(asked.Options), "erase") {
			offered = slices.Delete(offered, i, i+1)
		}
	}
	if !slices.Equal(offered, want) || !slices.Equal(possible(options), want) {
		w.fail("the case calls %v possible for %s, its options call %v possible, and its page offers %v", want, by, possible(options), offered)
	}
}
