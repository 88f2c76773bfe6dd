package sim

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/view"
)

// nonInterference: an officer who may not read a confidential case sees the same responses as in a paired run without
// confidential cases. This includes officers who were appointed after the case had reached their unit.
type nonInterference struct {
	// insiders holds the officers who are allowed to know of a confidential case.
	insiders map[string]bool
	// outsiders holds the indexes of the "look" steps of all other officers. Their responses are compared with the
	// paired run.
	outsiders []int
}

func (n *nonInterference) afterStep(w *world) {
	ward := w.districts[wardA]
	for _, name := range append(staffOf(ward, "auditor"), cityAuditor) {
		n.insiders[name] = true
	}
	for _, label := range w.labelsOf(isConfidential) {
		for _, e := range w.newEntries(label) {
			switch {
			case e.Kind == journal.Admitted:
				n.insiders[e.Officer] = true
			case e.Kind == journal.Opened, e.Handover != nil && e.Kind != journal.Reorganised:
				n.admitUnit(ward, e.Assignee)
			}
		}
	}
	s := w.step()
	who := identityOf(s.get("by")) // after a merger, an officer of ward B is the one of ward A with the same id
	if s.action() != "look" || n.insiders[nameOf(w.answersFor(who.District).District, who.Officer)] {
		return
	}
	// After a rollback, the server shows the period that may be lost, which begins at the last entry of the log. Like a
	// checkpoint, this reveals when the log grew, so later responses are not compared.
	if !slices.ContainsFunc(w.surviving, func(i int) bool { return w.steps[i].action() == "rollback" }) {
		n.outsiders = append(n.outsiders, w.index)
	}
	for _, label := range w.labelsOf(isConfidential) {
		if got := w.call(s.get("by"), http.MethodGet, "/cases/"+w.cases[label].ID, nil); got.ok() {
			w.fail("%s reads the confidential case %s without being a reader", s.get("by"), label)
		}
	}
}

// admitUnit marks as insiders the officers of a ward who have the role of a confidential case's assignee.
func (n *nonInterference) admitUnit(ward *view.District, assignee *view.Assignee) {
	for _, name := range staffOf(ward, assignee.Role) {
		n.insiders[name] = true
	}
}

// incidental matches the text that may differ in a paired run: IDs, hashes, ports, and positions in the log.
var incidental = regexp.MustCompile(strings.Join([]string{
	`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`, `[0-9a-f]{12,}`, `127\.0\.0\.1:\d+`, `"up_to":\{.*?\}`, `"as_of":\{.*?\}\}`, `"(position|entries|behind)":\d+`,
	`(vị trí|position) \d+`,
}, "|"))

// revealsLogSize reports whether an address shows how long the log is. The guide says that gaps remain visible.
func revealsLogSize(address string) bool { return strings.HasSuffix(address, "/checkpoint") }

func (n *nonInterference) atEnd(w *world) {
	var secret []string
	for _, s := range w.steps {
		if s.action() == "open" && s.get("procedure") == "complaint" {
			secret = append(secret, s.get("case"))
		}
	}
	if len(secret) == 0 || len(n.outsiders) == 0 {
		return
	}
	steps := slices.Clone(w.steps[:slices.Max(n.outsiders)+1])
	for i, s := range steps {
		if slices.Contains(secret, s.get("case")) && s.action() != "look" {
			steps[i] = skip
			if s.has("for") {
				steps[i] = step("wait").with("for", s.get("for"))
			}
		}
	}
	w.pair(steps, -1, func(pair *world) {
		for _, index := range n.outsiders {
			for i, got := range w.looks[index] {
				paired := pair.looks[index][i]
				// The confidential case does not exist in the paired run, so that run requests another address.
				isAboutCase := got.address != paired.address
				if revealsLogSize(got.address) || isAboutCase && got.status >= 400 && got.status == paired.status { // a refusal repeats the address
					continue
				}
				if with, without := firstDifference(got, paired); with != without {
					w.fail("%s learns of a confidential case at %s:\nwith it:    %s\nwithout it: %s", w.steps[index].get("by"), got.address, with, without)
				}
			}
		}
	})
}

// firstDifference returns the surroundings of the first place in which two responses differ.
func firstDifference(a, b glance) (inA, inB string) {
	inA, inB = fmt.Sprint(a.status, " ", incidental.ReplaceAllString(a.body, "…")), fmt.Sprint(b.status, " ", incidental.ReplaceAllString(b.body, "…"))
	same := 0
	for same < min(len(inA), len(inB)) && inA[same] == inB[same] {
		same++
	}
	excerpt := func(text string) string {
		return strings.ToValidUTF8(text[max(0, same-100):min(len(text), same+100)], "")
	}
	return excerpt(inA), excerpt(inB)
}
