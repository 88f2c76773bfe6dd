package annex

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
)

// This file works out which office and role perform each step of a table, and which office and level of government the
// procedure belongs to.

// role identifies who performs a step.
type role struct {
	at    string // the office, such as "commune" or "thue" (tax office); "" is the office that runs the procedure
	owner string // the role in that office: "one_stop" (front desk), a rank such as "officer", or rank@division
}

// place is the name of a case field in provincial procedures. The field says which commune is involved in the case. A
// step performed by that commune refers to this field instead of naming a fixed office.
const place = "place"

func (r role) rank() string {
	rank, _ := procedure.SplitRole(r.owner)
	return rank
}

// onlyDelivers reports whether the role only receives and sends papers, and does not examine cases. This is true of the
// front desk and of clerks.
func (r role) onlyDelivers() bool { return r.owner == desk || r.rank() == procedure.RankClerk }

// namesNobody reports whether it is unknown who performs the step in row e. That is so if the imported table names
// nobody, and the user has set no office or role.
func (e *entry) namesNobody() bool { return e.actor == "" && e.At == "" && e.Owner == "" }

// namesNoRank reports whether the step's performer has no known rank, such as officer or signer. The table's text names
// no rank, and the user has set no role on the step.
func (e *entry) namesNoRank() bool { return e.Owner == "" && rankOf(e.actor) == "" }

// markedRole returns the office and role that the worksheet assigns to a step. Each is taken from the first of these
// that supplies it:
//
//   - the step's own row;
//   - the KindActor row that describes whoever does the step, such as "Chair of the commune";
//   - the default, which is an officer of the office that runs the procedure.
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
// As in a procedure file, two offices have special names:
//
//   - "" is the office that runs the procedure.
//   - "place" is the commune that takes part in a provincial procedure. Each case identifies that commune in a field of
//     this name.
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

// withDivision returns roles[i], after guessing its division if it has none. For example, "head" next to
// "officer@kinh_te" becomes "head@kinh_te". Only officers and heads belong to a division, so other roles are returned
// unchanged.
//
// The slice holds the roles of an imported procedure's steps, in order. The division is copied from the nearest step
// that has one and is done in the same office. On a tie, the earlier step wins.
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
// For a provincial procedure, the user can set the office on the table's title or on the title of an enclosing section.
// The nearest setting wins. Without one, the result is the named office that performs the most steps (the first, on a
// tie), or "" if none qualifies.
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

	// A table may call its own agency just "Sở" (the department). Those steps were not counted above, so an outside
	// office with a single step could win. Drop offices with fewer steps than the unnamed agency, unless they could be
	// that agency: "Sở" could mean "so_y_te" (Department of Health), but not the police.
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
// The second result estimates how many steps the agency performs. It includes steps that name only a division, which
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
// options nor the document state the level. The result is the first of these that applies:
//
//   - [commune], if the last signer belongs to a commune
//   - the level of the first office whose level is known, ignoring the front desk
//   - the front desk's level, if known
//   - [commune], by default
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

// officeTitle returns a display title for an office, or "" if it finds none. It searches the given texts, which come
// from an imported table of steps and say who performs each step at that office.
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
