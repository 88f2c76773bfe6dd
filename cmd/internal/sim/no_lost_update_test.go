package sim

import (
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/view"
)

// noLostUpdate is the invariant that a write that is sent late, or takes effect late, undoes nothing that its author
// had not seen. No district file undoes a manual adoption.
type noLostUpdate struct {
	// file, versions and position describe ward A before the current step. The position is that of its configuration
	// log.
	file     facts
	versions map[string]int
	position int64
	// byHand has the versions in force to which a manual adoption has raised ward A.
	byHand map[string]int
}

func (n *noLostUpdate) afterStep(w *world) {
	for _, wr := range w.accepted() {
		if wr.seen != nil && wr.caseID != "" && !wr.isReplay && (wr.first == nil || !w.survives(wr.first.index)) {
			checkBase(w, wr)
		}
	}
	n.checkFile(w)
}

// checkBase checks that an accepted command was made on the facts that its author saw.
func checkBase(w *world, wr *write) {
	c := w.cases[w.labels[wr.caseID]]
	switch {
	case wr.by == program:
		if sent := wr.body.(commandBody).Input["extract"]; sent != extractOf(c) {
			w.fail("case %s takes the %s, although it is about plot %s", wr.label, sent, c.Values.Text("plot"))
		}
		return
	case wr.step.action() == "erase": // an erasure has no If-Match, so it applies to the current state
		return
	}
	for _, e := range wr.seen.History {
		if e.Actor != "" && !hasEntry(c, e) {
			w.fail("case %s accepts %q, which was prepared on a history that is lost", wr.label, wr.step)
		}
	}
	// Questions, answers and changes of the readers undo nothing that others have done.
	if event := wr.step.get("event"); slices.Contains(leadingEvents, event) || event == engine.Exclude || journal.IsOpenToAuditors(event) {
		return
	}
	for _, e := range c.History[:wr.seq-1] {
		if !hasEntry(wr.seen, e) && (e.Kind.ChangesState() || e.Kind == journal.Corrected) {
			w.fail("case %s accepts %q, whose author had not seen entry %d (%s)", wr.label, wr.step, e.Seq, e.Kind)
		}
	}
}

// checkFile checks that each change of ward A is one that an author has made.
func (n *noLostUpdate) checkFile(w *world) {
	action := w.step().action()
	if n.file != nil && w.restored != w.index && w.districts[wardA].Position == n.position &&
		action != "forget" && len(w.accepted()) == 0 {
		return
	}
	doc, err := admin.For(w.engine.Operator().InDistrict(wardA)).DistrictFile(w.ctx)
	w.check(err)
	before, after := *n, w.factsOf(doc.File)
	n.file, n.position, n.versions = after, w.districts[wardA].Position, map[string]int{}
	for _, p := range w.districts[wardA].Procedures {
		n.versions[p.Procedure] = p.Version
	}
	if before.file == nil || w.restored == w.index || w.step().action() == "forget" {
		n.byHand = map[string]int{}
		return
	}
	var intended, dismissed []string
	isAdopting := false
	for _, wr := range w.sent {
		if wr.isAccepted && (wr.index == w.index || wr.step.has("on") && w.survives(wr.index)) {
			intended, isAdopting = append(intended, wr.base.differences(wr.edited)...), isAdopting || wr.step.action() == "adopt"
			if officer := wr.step.get("officer"); wr.step.has("on") && wr.base.employs(officer) && !wr.edited.employs(officer) {
				dismissed = append(dismissed, officer)
			}
		}
	}
	for _, key := range before.file.differences(after) {
		if after[key] == "" && isPostOf(dismissed, key, before.file[key]) {
			continue
		}
		if !isIntended(key, intended) && !isLeaveOfDeparted(key, w.districts[wardA]) && !isOfRemovedUnit(key, intended, after) {
			w.fail("%s changes from %q to %q, which no author meant", key, before.file[key], after[key])
		}
	}
	n.checkVersions(w, before.versions, intended, isAdopting)
}

// checkVersions checks that a version changes only by an adoption, or by a file whose author has changed it.
func (n *noLostUpdate) checkVersions(w *world, before map[string]int, intended []string, isAdopting bool) {
	for _, name := range sortedKeys(before) {
		was, now := before[name], n.versions[name]
		switch {
		case w.step().action() == "adopt" && now > was:
			n.byHand[name] = now
		case isAdopting:
			delete(n.byHand, name) // it may have been withdrawn
		case now < n.byHand[name]:
			w.fail("the adopted version %d of %s becomes %d", n.byHand[name], name, now)
		case now != was && !slices.Contains(intended, "procedures/"+name+"/version"):
			w.fail("version %d of %s becomes %d, which no author meant", was, name, now)
		}
	}
}

// personalFact matches the key of a statement about a person, which the file repeats in each unit of theirs.
var personalFact = regexp.MustCompile(`^units/[^/]+/(officers/[^/]+)/(?:name|email|login)$`)

// leaveFact matches the key of a leave, and finds its officer.
var leaveFact = regexp.MustCompile(`^leave/.*\bofficer:([^ \]]+)`)

// isLeaveOfDeparted reports whether a statement is the leave of an officer who has left, which ends with their post.
func isLeaveOfDeparted(key string, d *view.District) bool {
	m := leaveFact.FindStringSubmatch(key)
	return m != nil && !slices.Contains(staffOf(d, ""), m[1])
}

// employs reports whether a file lists an officer in any unit.
func (f facts) employs(officer string) bool {
	for key := range f {
		if strings.Contains(key, "/officers/"+officer+"/") {
			return true
		}
	}
	return false
}

// isPostOf reports whether a statement gives a post to one of some officers. A scheduled file that removes an officer from
// the district also removes the posts that they were given meanwhile.
func isPostOf(officers []string, key, value string) bool {
	return slices.ContainsFunc(officers, func(officer string) bool {
		return strings.Contains(key, "/officers/"+officer+"/") || strings.HasSuffix(key, "/head") && value == officer
	})
}

// isOfRemovedUnit reports whether a statement is about a unit that an author has removed. A scheduled file removes it
// with what was added meanwhile, and whoever added that was warned.
func isOfRemovedUnit(key string, intended []string, after facts) bool {
	parts := strings.Split(key, "/")
	if len(parts) < 3 || parts[0] != "units" {
		return false
	}
	title := "units/" + parts[1] + "/title"
	return after[title] == "" && slices.Contains(intended, title)
}

// isIntended reports whether a statement is among those that authors have changed, or follows from them.
func isIntended(key string, intended []string) bool {
	if m := personalFact.FindStringSubmatch(key); m != nil {
		return slices.ContainsFunc(intended, func(own string) bool { return strings.Contains(own, "/"+m[1]+"/") })
	}
	return slices.Contains(intended, key) || strings.HasPrefix(key, "procedures/") || key == "base"
}

func (*noLostUpdate) atEnd(*world) {}
