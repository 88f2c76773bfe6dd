package annex

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/procedure"
)

// This file turns the marks of actors and steps into the roles of one procedure.

// role says who does a step.
type role struct {
	at    string // the office
	owner string // the role in that office: the desk, a rank, or rank@division
}

// place is the field that names the commune where the matter of a province's case lies.
const place = "place"

func (r role) rank() string {
	rank, _ := procedure.SplitRole(r.owner)
	return rank
}

// onlyDelivers reports whether the role is the desk or a clerk, who examine nothing.
func (r role) onlyDelivers() bool { return r.owner == desk || r.rank() == procedure.RankClerk }

// namesNobody reports whether a step has neither an actor nor marks in place of one.
func (e *entry) namesNobody() bool { return e.actor == "" && e.At == "" && e.Owner == "" }

// namesNoRank reports whether neither the words of a step's actor nor a mark of its own give it a rank.
func (e *entry) namesNoRank() bool { return e.Owner == "" && rankOf(e.actor) == "" }

// markedRole returns what the worksheet says of a step: its own marks, or else those of its actor. The default is an
// officer of the procedure's own office.
func (t *table) markedRole(step *entry) role {
	marked := role{at: step.At, owner: step.Owner}
	if actor := t.actorOf(step); actor != nil {
		marked = role{at: cmp.Or(step.At, actor.At), owner: cmp.Or(step.Owner, actor.Owner)}
	}

	marked.owner = cmp.Or(marked.owner, procedure.RankOfficer)
	if marked.at == place { // the officer has written it as the procedure's file does
		marked.at = commune
	}
	return marked
}

// roles returns the role of each step and alternative as the procedure's file has it. The office is "" for the
// procedure's own, and place for a commune in a procedure of the province.
func (t *table) roles() map[*entry]role {
	work := filter(t.rows, (*entry).isWork)
	home := t.home()

	marked := make([]role, len(work))
	signedAt := "" // the office of the last signer so far
	for i, step := range work {
		who := t.markedRole(step)
		switch {
		case who.rank() == procedure.RankSigner:
			signedAt = who.at
		case who.rank() == procedure.RankClerk: // without an office, a clerk seals for the signer before
			who.at = cmp.Or(who.at, signedAt)
		}

		switch who.at {
		case home:
			who.at = ""
		case commune:
			who.at = place
		}
		marked[i] = who
	}

	roles := map[*entry]role{}
	for i, step := range work {
		roles[step] = withDivision(marked, i)
	}
	return roles
}

// withDivision returns roles[i]. An officer or a head without a division gets that of the nearest colleague in the
// same office, and at equal distance that of the one above.
func withDivision(roles []role, i int) role {
	own := roles[i]
	if own.owner != procedure.RankOfficer && own.owner != procedure.RankHead {
		return own
	}

	for distance := 1; distance < len(roles); distance++ {
		for _, j := range []int{i - distance, i + distance} {
			if j < 0 || j >= len(roles) || roles[j].at != own.at {
				continue
			}
			if _, division := procedure.SplitRole(roles[j].owner); division != "" {
				own.owner += "@" + division
				return own
			}
		}
	}
	return own
}

// home returns the procedure's own office. That of a commune's procedure is commune. For the province, it is the one
// which the nearest title names, or else the first of those with most steps, or "" if no named office qualifies.
func (t *table) home() string {
	if t.level == commune {
		return commune
	}
	for _, title := range slices.Backward(t.titles()) {
		if title.At != "" {
			return title.At
		}
	}

	// "" names no office. The others may take part in the procedures of any department, and so do not show whose it is.
	neverHome := []string{"", commune, provinceCommittee, taxOffice, consulted.id()}
	var offices []string
	counts := map[string]int{}
	for _, step := range t.steps() {
		if at := t.markedRole(step).at; !slices.Contains(neverHome, at) {
			offices = append(offices, at)
			counts[at]++
		}
	}

	// A department that is only called "Sở" competes too. Otherwise the only office with a name would become the own
	// office of a procedure in which it has a single step. A named office of the same kind does not yield, because it
	// may be that very department.
	if kind, count := t.unnamedAgency(); kind != "" {
		yields := func(at string) bool { return counts[at] < count && !strings.HasPrefix(at, kind+"_") }
		offices = slices.DeleteFunc(offices, yields)
	}
	if len(offices) == 0 {
		return ""
	}
	return slices.MaxFunc(offices, func(a, b string) int { return counts[a] - counts[b] })
}

// unnamedAgency returns the kind of the first agency that a step of the own office mentions without its name, as in
// "Lãnh đạo Sở", or "". It also counts the steps of the own office that mention such an agency or a division.
func (t *table) unnamedAgency() (kind string, count int) {
	for _, step := range t.steps() {
		actor := t.actorOf(step)
		if who := t.markedRole(step); actor == nil || who.at != "" || who.owner == desk {
			continue
		}

		agency := actor.proposal.agency
		if !agency.isUnspecified() {
			kind = cmp.Or(kind, agency.kind)
		}
		if !agency.isUnspecified() || !actor.proposal.division.isZero() {
			count++
		}
	}
	return kind, count
}

// levelOfSteps returns the level of the first step whose office shows one, taking the desk's last, or else commune. But
// if a commune signs last, the level is commune: it has only asked the offices before, such as the tax office.
func (t *table) levelOfSteps() string {
	var first, ofDesk string
	var lastSigner role
	for _, step := range t.steps() {
		who := t.markedRole(step)
		// After another signer, a committee that is named without a post, as in "UBND cấp xã", may only hand over the
		// result. So it does not count as the last signer.
		mayHandOver := lastSigner != role{} && step.namesNoRank()
		if who.rank() == procedure.RankSigner && !mayHandOver {
			lastSigner = who
		}

		// The desk of a department may also receive cases for communes, so it counts only as a last resort.
		if who.owner == desk {
			ofDesk = cmp.Or(ofDesk, t.levelOf(step))
		} else {
			first = cmp.Or(first, t.levelOf(step))
		}
	}

	if lastSigner.at == commune {
		return commune
	}
	return cmp.Or(first, ofDesk, commune)
}

// levelOf returns the level of the office that a step names, or "".
func (t *table) levelOf(step *entry) string {
	at := t.markedRole(step).at
	switch actor := t.actorOf(step); {
	case actor != nil && actor.proposal.at == at: // the words may say more than the mark, as "Lãnh đạo Sở" does
		return actor.proposal.level
	case at == "":
		return ""
	case at == commune:
		return commune
	}
	return province
}

// officeTitle returns the title of an office at which some steps are done: the body as their actors name it, or else
// the first actor who belongs to it by name, or else "".
func officeTitle(office string, actors []string) string {
	for _, actor := range actors {
		// An actor whose words do not name this office, because the officer has moved it there, gives no title.
		proposed := propose(actor)
		isSpelledOut := proposed.agency.isAbbreviated() && strings.HasPrefix(office, proposed.agency.kind+"_")
		if title := bodyTitle(actor); title != "" && (proposed.at == office || isSpelledOut) {
			return title
		}
	}
	for _, actor := range actors {
		if actor != "" && propose(actor).at == office {
			return shorten(actor, 80)
		}
	}
	return ""
}
