//i18n:keep vocabulary

package annex

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/procedure"
)

// This file proposes an office and a role for one actor, from what the dictionary in actor.go finds in its words.

// proposal is what the dictionary makes of an actor.
type proposal struct {
	role
	// level is that of the office which the actor names, or "" if it names none or the office could serve either.
	level string
	// isKnown is false if the dictionary does not know how the actor begins, or which body it means.
	isKnown bool
	// agency and division are the bodies from which the office and the role were made. Either may be zero.
	agency, division body
}

// provinceCommittee is the office of the province's committee, including its staff.
const provinceCommittee = "ubnd_tinh"

// taxOffice is the office that assesses what an applicant owes.
const taxOffice = "thue"

// applicant matches the words for whoever files the case.
var applicant = pattern(`^(?:(?:to chuc|ca nhan|cong dan|doanh nghiep|nguoi nop(?: ho so)?|nguoi dan|nguoi yeu cau|nha dau tu|chu dau tu|hoac|va)(?: |$))+$`)

// propose reads an actor alone, without regard to the rows around it.
func propose(written string) proposal {
	// The applicant files at the desk. But the row may as well be a wait, so somebody has to look at it.
	if applicant().MatchString(words(written)) {
		return proposal{role: role{owner: desk}}
	}

	actor := readActor(written)
	// The desk is a role of its own, so it is proposed without an office or a division.
	if actor.rank == desk {
		return proposal{role: role{owner: desk}, level: actor.level(), isKnown: true}
	}

	proposed := proposal{role: role{at: actor.office(), owner: actor.rank}, level: actor.level()}
	proposed.isKnown = beginsWithKnownWords(written) && !actor.isVague(written)

	division := actor.division
	// Tables have several names for each division of a commune, which must come to one role. An actor that names no
	// office may be a commune's too.
	if proposed.at == "" || proposed.at == commune {
		division = division.inCommune()
	}
	proposed.agency = actor.agency
	proposed.division = division

	isBareCommittee := actor.agency.kind == "ubnd" && division.isZero() && rankOf(written) == ""
	worksInDivision := actor.rank == procedure.RankOfficer || actor.rank == procedure.RankHead

	switch {
	case isBareCommittee:
		// A committee that is named without a post or a division, as in "UBND xã", acts through its signer.
		proposed.owner = procedure.RankSigner
	case worksInDivision && isName(division.id()):
		// Signers and clerks serve the whole agency. isName fails if the actor names no division, or one whose id
		// cannot be part of a role, as when it begins with a digit.
		proposed.owner += "@" + division.id()
	}
	return proposed
}

// isAbbreviated reports whether the name of b is written only in initials, as in "Sở NN&MT".
func (b body) isAbbreviated() bool {
	return len(b.initials) > 1 && strings.ReplaceAll(b.name, "_", "") == b.initials
}

// spellOut gives a body that is abbreviated in some proposals the name that the others have in full, so that it does
// not become two bodies. An abbreviation that fits several names stays.
func spellOut(proposals []proposal) {
	type abbreviation struct{ kind, initials string }
	inFull := map[abbreviation][]string{} // the different ids of the bodies that it could stand for
	for _, proposed := range proposals {
		for _, named := range []body{proposed.agency, proposed.division} {
			short := abbreviation{named.kind, named.initials}
			if !named.isAbbreviated() && !slices.Contains(inFull[short], named.id()) {
				inFull[short] = append(inFull[short], named.id())
			}
		}
	}
	spelled := func(named body) string {
		if ids := inFull[abbreviation{named.kind, named.initials}]; named.isAbbreviated() && len(ids) == 1 {
			return ids[0]
		}
		return named.id()
	}

	for i := range proposals {
		proposed := &proposals[i]
		// The officer is asked about an unknown actor, and checkActor would take a changed proposal for the answer.
		if !proposed.isKnown {
			continue
		}
		// An office that is not the agency's id, such as commune, is not made from the agency's name, and stays.
		if proposed.at == proposed.agency.id() {
			proposed.at = spelled(proposed.agency)
		}
		if strings.Contains(proposed.owner, "@") { // propose has put the division into the role
			proposed.owner = proposed.rank() + "@" + spelled(proposed.division)
		}
	}
}

// office returns the office that an actor names, or "" if it could be any procedure's own.
func (m *mention) office() string {
	agency := m.agency
	switch {
	case m.isOfCommune && (agency.isZero() || agency.kind == "ubnd" || agency.kind == anyAgency.kind):
		return commune
	case agency.is(communeCommittee): // its words need not say "xã", as in "Văn phòng HĐND và UBND"
		return commune
	case agency.isCommittee() && agency.name == "tinh":
		return provinceCommittee
	case agency.needsName(), !isName(agency.id()):
		return ""
	}
	return agency.id()
}

// level returns the level of the agency that an actor names, or "".
func (m *mention) level() string {
	agency := m.agency
	isAnyStaff := agency.kind == anyAgency.kind && m.rank != procedure.RankSigner
	isAnyCommittee := agency.isCommittee() && agency.name == ""

	switch {
	case m.rank == desk && agency.isZero(): // a desk receives the cases of both levels
		return ""
	case m.rank != desk && (m.isOfCommune || agency.is(communeCommittee)):
		return commune
	case agency.isZero(), agency.kind == unknownKind, agency.is(serviceCentre), isAnyStaff, isAnyCommittee:
		return ""
	}
	return province
}

// endsWithAgency matches an actor such as "Lãnh đạo cơ quan", which means the procedure's own agency.
var endsWithAgency = pattern(`(?i)cơ quan\PL*$`)

// isVague reports whether an actor describes a body instead of naming it, as "Cơ quan chuyên môn về đất đai" does, or
// names one that the dictionary does not know.
func (m *mention) isVague(written string) bool {
	describesAgency := has(words(written), "co quan") && !endsWithAgency().MatchString(written)
	return m.agency.kind == unknownKind || (m.agency.kind == anyAgency.kind && describesAgency)
}

// beginsWithKnownWords reports whether an actor begins with a rank or with the kind of a body.
func beginsWithKnownWords(written string) bool {
	kind, _, _ := syllablesOf(inFull(written)).kind()
	return kind != "" || rankOf(firstWords(written, 4)) != ""
}

// namesActor reports whether a cell has a rank or a body among its first words.
func namesActor(cell string) bool {
	beginning := firstWords(cell, 4)
	if rankOf(beginning) != "" {
		return true
	}

	actor := readActor(beginning)
	namesAgency := !actor.agency.isZero() && actor.agency.kind != unknownKind && !actor.agency.is(consulted)
	return namesAgency || !actor.division.isZero()
}

// namesBody reports whether an actor means the same people in every procedure. Otherwise it means the procedure's own.
func namesBody(written string) bool {
	actor := readActor(written)
	// The dictionary proposes an office for any words that it does not know, although they may name none.
	namesOffice := actor.office() != "" && beginsWithKnownWords(written)
	return actor.rank == desk || !actor.division.isZero() || namesOffice
}

// tier is how high an office stands.
type tier int

const (
	tierCommune    tier = iota
	tierDepartment      // any agency of a province but its committee
	tierProvince        // the province's committee
	tierMinistry
)

// ministry is the kind of body that a ministry is.
const ministry = "bo"

// highestTierIn returns the tier of the highest department, province's committee or ministry that the beginning of a
// text names outside brackets, or else tierCommune.
func highestTierIn(text string) tier {
	highest := tierCommune
	for rest := syllablesOf(text); len(rest) > 0; {
		kind, _, length := rest.kind()
		switch {
		case rest[0] == strings.ToLower(rest[0]): // a name has a capital: "01 bộ hồ sơ" is a set of papers
		case kind == ministry:
			return tierMinistry
		case kind == "so": // "Sở" is a department of the province
			highest = max(highest, tierDepartment)
		case body{kind: kind}.isCommittee():
			// Committees exist at each level, and only the words after the kind tell the province's. Those are up to
			// two syllables, as in "cấp tỉnh".
			if name := rest[:min(len(rest), length+2)]; propose(strings.Join(name, " ")).at == provinceCommittee {
				highest = tierProvince
			}
		}
		rest = rest[max(length, 1):]
	}
	return highest
}

// firstWords returns the first n words of a text.
func firstWords(text string, n int) string {
	list := strings.SplitN(text, " ", n+1)
	return strings.Join(list[:min(len(list), n)], " ")
}

// RoleOf returns the role that an actor means by itself, such as "head@kinh_te". An actor that names an agency other
// than a commune's committee, but no division, gets that agency as its body.
func RoleOf(text string) string {
	proposed := propose(text)
	if proposed.at == "" || proposed.at == commune || strings.Contains(proposed.owner, "@") {
		return proposed.owner
	}
	return proposed.owner + "@" + proposed.at
}
