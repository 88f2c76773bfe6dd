package annex

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/procedure"
)

// This file works out which office and role perform each step of a table, and which office and level of government the
// procedure belongs to.

// role identifies who performs a step.
type role struct {
	at    string // the office, such as "commune" or "thue" (tax office); "" is the office that runs the procedure
	owner string // the role in that office: "one_stop" (front desk), a rank such as "officer", or rank@division
}

// place is the name of the case field that identifies the commune involved in a provincial procedure. Steps that are
// performed by that commune use the field's name as their office.
const place = "place"

func (r role) rank() string {
	rank, _ := procedure.SplitRole(r.owner)
	return rank
}

// onlyDelivers reports whether the role only receives and sends papers, and does not examine cases. This is true of the
// front desk and of clerks.
func (r role) onlyDelivers() bool { return r.owner == desk || r.rank() == procedure.RankClerk }

// namesNobody reports whether nothing says who performs the step: the table names nobody, and the user has set no
// office or role.
func (e *entry) namesNobody() bool { return e.actor == "" && e.At == "" && e.Owner == "" }

// namesNoRank reports whether the step's performer has no known rank, such as officer or signer. The table's text names
// no rank, and the user has set no role on the step.
func (e *entry) namesNoRank() bool { return e.Owner == "" && rankOf(e.actor) == "" }

// markedRole returns the office and role that the worksheet assigns to a step.
//
// Values that are set on the step's own row come first. A missing value is taken from the row of KindActor that maps
// the step's text, such as "Chair of the commune", to an office and a role. If both rows are silent, the result is an
// officer of the office that runs the procedure.
func (t *table) markedRole(step *entry) role {
	marked := role{at: step.At, owner: step.Owner}
	if actor := t.actorOf(step); actor != nil {
		marked = role{at: cmp.Or(step.At, actor.At), owner: cmp.Or(step.Owner, actor.Owner)}
	}

	marked.owner = cmp.Or(marked.owner, procedure.RankOfficer)
	if marked.at == place { // the user wrote the name that procedure files use for the commune
		marked.at = commune
	}
	return marked
}

// roles returns the office and role that perform each step of the table, including alternative steps.
//
// The offices are named as in a procedure file. The office that runs the procedure is "". A commune that takes part in
// a provincial procedure is [place], after the case field that identifies the commune.
func (t *table) roles() map[*entry]role {
	work := filter(t.rows, (*entry).isWork)
	home := t.home()

	marked := make([]role, len(work))
	signedAt := "" // the office of the most recent signer
	for i, step := range work {
		who := t.markedRole(step)
		switch {
		case who.rank() == procedure.RankSigner:
			signedAt = who.at
		case who.rank() == procedure.RankClerk: // a clerk without an office works in the office of the preceding signer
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

// withDivision returns the role at index i, after guessing its division if the table gave none. For example, "head"
// next to "officer@kinh_te" becomes "head@kinh_te". Only officers and heads belong to a division, so other roles are
// returned unchanged.
//
// The slice holds the roles of a table's steps, in order. The division comes from the nearest step in the same office
// that has one. On a tie, the earlier step wins.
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

// home returns the office that runs the table's procedure. For a commune's procedure, that is always [commune].
//
// For a provincial procedure, the user can set the office on the title row or on a parent title, and the nearest
// setting wins. Otherwise home guesses the office that performs the most steps, preferring the first on a tie. It
// returns "" if no named office qualifies.
func (t *table) home() string {
	if t.level == commune {
		return commune
	}
	for _, title := range slices.Backward(t.titles()) {
		if title.At != "" {
			return title.At
		}
	}

	// Ignore steps without an office. Also ignore the offices that take part in the procedures of every department,
	// because they do not show which department runs this one.
	neverHome := []string{"", commune, provinceCommittee, taxOffice, consulted.id()}
	var offices []string
	counts := map[string]int{}
	for _, step := range t.steps() {
		if at := t.markedRole(step).at; !slices.Contains(neverHome, at) {
			offices = append(offices, at)
			counts[at]++
		}
	}

	// The table may call its own department just "Sở" (the department), so that those steps have no office and were not
	// counted. An outside office with a single step could then win. Drop each office that has fewer steps than this
	// unnamed agency. Keep an office of the same kind, such as "so_y_te" (Department of Health), because it may be the
	// unnamed agency itself.
	if kind, count := t.unnamedAgency(); kind != "" {
		yields := func(at string) bool { return counts[at] < count && !strings.HasPrefix(at, kind+"_") }
		offices = slices.DeleteFunc(offices, yields)
	}
	if len(offices) == 0 {
		return ""
	}
	return slices.MaxFunc(offices, func(a, b string) int { return counts[a] - counts[b] })
}

// unnamedAgency detects a table that refers to its own agency without naming it, as in "Lãnh đạo Sở" (head of the
// department). It returns the kind of the first such agency, such as "so" for a department, or "" if there is none.
//
// The count result estimates how many steps the agency performs. It includes steps that name only a division, which
// presumably belongs to the agency. It excludes steps of the front desk and of named offices.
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

// levelOfSteps guesses whether a commune or the province runs the table's procedure. It is used when neither the import
// options nor the document state the level.
//
// If the last signer belongs to a commune, the commune runs the procedure, and any earlier offices were only consulted.
// Otherwise the first step whose office implies a level decides, with the front desk's steps considered last. If no
// step implies a level, the result is [commune].
func (t *table) levelOfSteps() string {
	var first, ofDesk string
	var lastSigner role
	for _, step := range t.steps() {
		who := t.markedRole(step)
		// A committee that is named without a post, as in "UBND cấp xã" (commune committee), may only be handing over a
		// result that an earlier signer has signed. Do not count it as the last signer.
		mayHandOver := lastSigner != role{} && step.namesNoRank()
		if who.rank() == procedure.RankSigner && !mayHandOver {
			lastSigner = who
		}

		// Use the front desk's level only as a last resort, because a department's desk may also receive cases for
		// communes.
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

// levelOf returns the level of government, [commune] or [province], of the office that performs a step. It returns ""
// if the level is unknown.
func (t *table) levelOf(step *entry) string {
	at := t.markedRole(step).at
	switch actor := t.actorOf(step); {
	// The text can imply a level without naming an office, as in "Lãnh đạo Sở" (head of the department).
	case actor != nil && actor.proposal.at == at:
		return actor.proposal.level
	case at == "":
		return ""
	case at == commune:
		return commune
	}
	return province
}

// officeTitle returns a display title for an office, or "" if it finds none. The actors parameter holds the table's
// texts for who performs steps at that office.
//
// The function prefers to extract the office's name from one of the texts. For example, "Giám đốc Sở Y tế" (director of
// the Health Department) gives "Sở Y tế". Failing that, it uses the whole of the first text that refers to the office.
func officeTitle(office string, actors []string) string {
	for _, actor := range actors {
		// Skip a text that does not name this office. The user may have assigned the actor to the office by hand.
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
