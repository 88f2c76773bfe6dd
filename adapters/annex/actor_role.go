//i18n:keep vocabulary

package annex

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
)

// This file suggests an office and a role for each actor. It uses the parser in actor.go.

// proposal is the office and role that the importer suggests for a step, based on the text that says who does the step.
// The user can override the suggestion in the worksheet.
type proposal struct {
	role
	// level is the office's level of government: commune or province. It is "" if the text does not show the level.
	level string
	// isKnown is false if the text was not recognised or is vague. The user is then asked which role is meant.
	isKnown bool
	// agency and division are the government bodies that the text names, such as a department and one of its units.
	// Either may be zero.
	agency, division body
}

// provinceCommittee is the office name for the People's Committee of a province, including its staff.
const provinceCommittee = "ubnd_tinh"

// taxOffice is the office name for the tax authority, which assesses what an applicant owes.
const taxOffice = "thue"

// applicant matches descriptions of the applicant, such as "to chuc hoac ca nhan" (organisation or individual).
var applicant = pattern(`^(?:(?:to chuc|ca nhan|cong dan|doanh nghiep|nguoi nop(?: ho so)?|nguoi dan|nguoi yeu cau|nha dau tu|chu dau tu|hoac|va)(?: |$))+$`)

// propose suggests an office and a role for a step, given the table cell that says who does the step. For example,
// "Chuyên viên Phòng Kinh tế" (officer of the economic division) gives the role "officer@kinh_te". It does not consider
// the other rows of the table.
func propose(written string) proposal {
	// The text names the applicant. The row could be the filing of the application at the front desk, or a wait for the
	// applicant. Suggest the desk, but leave isKnown false so that the user is asked.
	if applicant().MatchString(words(written)) {
		return proposal{role: role{owner: desk}}
	}

	actor := readActor(written)
	// The desk's role has no office or division.
	if actor.rank == desk {
		return proposal{role: role{owner: desk}, level: actor.level(), isKnown: true}
	}

	proposed := proposal{role: role{at: actor.office(), owner: actor.rank}, level: actor.level()}
	proposed.isKnown = beginsWithKnownWords(written) && !actor.isVague(written)

	division := actor.division
	// Tables use several names for each division of a commune, and all must map to one role. A text that names no
	// office may also refer to a commune.
	if proposed.at == "" || proposed.at == commune {
		division = division.inCommune()
	}
	proposed.agency = actor.agency
	proposed.division = division

	isBareCommittee := actor.agency.kind == "ubnd" && division.isZero() && rankOf(written) == ""
	worksInDivision := actor.rank == procedure.RankOfficer || actor.rank == procedure.RankHead

	switch {
	case isBareCommittee:
		// The text names only a People's Committee, without a job title or division, as in "UBND xã". Give the step to
		// the person who signs for the committee.
		proposed.owner = procedure.RankSigner
	case worksInDivision && isName(division.id()):
		// Add the division to the role, as in "officer@kinh_te". Signers and clerks get none, because they serve the
		// whole agency. isName is false if the text names no division, or if the division's ID is not valid in a role.
		proposed.owner += "@" + division.id()
	}
	return proposed
}

// isAbbreviated reports whether b's name consists only of initials, as in "Sở NN&MT".
func (b body) isAbbreviated() bool {
	return len(b.initials) > 1 && strings.ReplaceAll(b.name, "_", "") == b.initials
}

// spellOut expands abbreviated names of agencies and divisions, so that one agency is not imported as two. Each
// proposal is the importer's guess at who performs a step. If one says "Sở TC" and another "Sở Tài chính", both get the
// full name.
//
// It modifies the slice in place. An abbreviation that matches several full names is left unchanged.
func spellOut(proposals []proposal) {
	type abbreviation struct{ kind, initials string }
	inFull := map[abbreviation][]string{} // the IDs of the bodies that each abbreviation could stand for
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
		// Skip proposals whose text was not recognised, because the user must be asked about them. checkActor would
		// mistake a change made here for the user's answer, and would not ask.
		if !proposed.isKnown {
			continue
		}
		// Expand the office only if it is named after the agency. Some offices have fixed names, such as "commune".
		if proposed.at == proposed.agency.id() {
			proposed.at = spelled(proposed.agency)
		}
		if strings.Contains(proposed.owner, "@") { // the role includes a division
			proposed.owner = proposed.rank() + "@" + spelled(proposed.division)
		}
	}
}

// office returns the identifier of the office where the person described by m works, such as "commune" or "so_y_te"
// (Department of Health). It returns "" if m identifies no particular office, which means the office that runs the
// procedure.
func (m *mention) office() string {
	agency := m.agency
	switch {
	case m.isOfCommune && (agency.isZero() || agency.kind == "ubnd" || agency.kind == anyAgency.kind):
		return commune
	case agency.is(communeCommittee): // the text need not say "xã", as in "Văn phòng HĐND và UBND"
		return commune
	case agency.isCommittee() && agency.name == "tinh":
		return provinceCommittee
	case agency.needsName(), !isName(agency.id()):
		return ""
	}
	return agency.id()
}

// level returns the level of government at which the person described by m works: commune or province. It returns "" if
// the description could apply to either level.
func (m *mention) level() string {
	agency := m.agency
	isAnyStaff := agency.kind == anyAgency.kind && m.rank != procedure.RankSigner
	isAnyCommittee := agency.isCommittee() && agency.name == ""

	switch {
	case m.rank == desk && agency.isZero(): // a desk receives cases for both levels
		return ""
	case m.rank != desk && (m.isOfCommune || agency.is(communeCommittee)):
		return commune
	case agency.isZero(), agency.kind == unknownKind, agency.is(serviceCentre), isAnyStaff, isAnyCommittee:
		return ""
	}
	return province
}

// endsWithAgency matches a text such as "Lãnh đạo cơ quan" (leader of the agency), which refers to the agency that runs
// the procedure.
var endsWithAgency = pattern(`(?i)cơ quan\PL*$`)

// isVague reports whether the agency in m cannot be identified, so that the user must be asked. written is the text
// from which m was parsed.
//
// An agency is vague if its type is unknown, or if the text only describes it, as in "Cơ quan chuyên môn về đất đai"
// (the agency responsible for land).
func (m *mention) isVague(written string) bool {
	describesAgency := has(words(written), "co quan") && !endsWithAgency().MatchString(written)
	return m.agency.kind == unknownKind || (m.agency.kind == anyAgency.kind && describesAgency)
}

// beginsWithKnownWords reports whether the text starts with a known type of government body, or has a known job title
// in its first four words.
func beginsWithKnownWords(written string) bool {
	kind, _, _ := syllablesOf(inFull(written)).kind()
	return kind != "" || rankOf(firstWords(written, 4)) != ""
}

// namesActor reports whether cell seems to say who does a step: its first four words contain a job title, an agency or
// a division. It is used to guess which column of a table lists the people responsible.
func namesActor(cell string) bool {
	beginning := firstWords(cell, 4)
	if rankOf(beginning) != "" {
		return true
	}

	actor := readActor(beginning)
	namesAgency := !actor.agency.isZero() && actor.agency.kind != unknownKind && !actor.agency.is(consulted)
	return namesAgency || !actor.division.isZero()
}

// namesBody takes a text that says who performs a step, and reports whether it refers to the front desk or to a
// specific office or division. Such a text means the same people in every procedure, so the role chosen for it in any
// earlier import can be reused. In contrast, "lãnh đạo" (leader) means different people in different procedures.
func namesBody(written string) bool {
	actor := readActor(written)
	// readActor makes an office out of any unrecognised words, so ignore the office unless the words are known.
	namesOffice := actor.office() != "" && beginsWithKnownWords(written)
	return actor.rank == desk || !actor.division.isZero() || namesOffice
}

// tier is the position of an office in the government hierarchy. A greater value is a higher authority.
type tier int

const (
	tierCommune    tier = iota
	tierDepartment      // any provincial agency other than the People's Committee
	tierProvince        // the province's People's Committee
	tierMinistry
)

// ministry is the body.kind of a ministry ("Bộ").
const ministry = "bo"

// highestTierIn returns the tier of the highest authority that text mentions: a ministry, the provincial government or
// a provincial department. It returns tierCommune if text mentions none of these. It searches only the first 300
// characters, and ignores text in parentheses.
func highestTierIn(text string) tier {
	highest := tierCommune
	for rest := syllablesOf(text); len(rest) > 0; {
		kind, _, length := rest.kind()
		switch {
		case rest[0] == strings.ToLower(rest[0]): // a name is capitalised; "01 bộ hồ sơ" is a set of papers
		case kind == ministry:
			return tierMinistry
		case kind == "so": // "Sở" is a department of the province
			highest = max(highest, tierDepartment)
		case body{kind: kind}.isCommittee():
			// Every level has a committee, so read the next two syllables, such as "cấp tỉnh" (provincial level), to
			// see whether this is the province's.
			if name := rest[:min(len(rest), length+2)]; propose(strings.Join(name, " ")).at == provinceCommittee {
				highest = tierProvince
			}
		}
		rest = rest[max(length, 1):]
	}
	return highest
}

func firstWords(text string, n int) string {
	list := strings.SplitN(text, " ", n+1)
	return strings.Join(list[:min(len(list), n)], " ")
}

// RoleOf returns the role for a Vietnamese description of who does a step. For example, "Trưởng phòng Kinh tế" (head of
// the economic division) gives "head@kinh_te".
//
// If text names no division, the part after "@" is the agency: "Giám đốc Sở Y tế" (director of the Department of
// Health) gives "signer@so_y_te". That part is omitted if text identifies no agency, or names a commune's People's
// Committee. RoleOf also understands the usual English titles, such as "Head of the economic division".
func RoleOf(text string) string {
	if role := englishRoleOf(text); role != "" && rankOf(text) == "" {
		return role
	}
	proposed := propose(text)
	if proposed.at == "" || proposed.at == commune || strings.Contains(proposed.owner, "@") {
		return proposed.owner
	}
	return proposed.owner + "@" + proposed.at
}
