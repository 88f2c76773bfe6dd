//i18n:keep vocabulary

package annex

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// The levels of a procedure. One without a level is treated as a commune's.
const (
	commune  = "commune"
	province = "province"
)

// applicant matches the words for whoever files the case.
var applicant = pattern(`^(?:(?:to chuc|ca nhan|cong dan|doanh nghiep|nguoi nop(?: ho so)?|nguoi dan|nguoi yeu cau|nha dau tu|chu dau tu|hoac|va)(?: |$))+$`)

// provinceCommittee is the actor for the province's committee.
const provinceCommittee = "UBND tỉnh"

// readActors reads who acts in each step.
func (t *table) readActors() {
	for i := range t.steps {
		s := &t.steps[i]
		s.written = s.actor()
		s.mention = readActor(s.written)

		switch {
		case applicant().MatchString(words(s.Role)):
			// "Tổ chức, cá nhân" would otherwise pass for the name of a body. The applicant files at the desk.
			s.mention = mention{rank: desk}
			t.note("line %d is the applicant's; the one-stop desk holds the case there", s.line)
		case s.Role != "":
			// The cases below are for a row that names nobody.
		case s.name == collect:
			// Handing over the result is the desk's usual work, so this reading needs no note.
			s.rank = desk
		case t.isSigned(i) && s.awaitsCommittee():
			// A leader has signed, and this row's duty is that the province's committee approves. Taking the actor of
			// the row above, as the next case does, would give that approval to the agency that asks for it.
			s.written = provinceCommittee
			s.mention = readActor(s.written)
			t.note("line %d does not say who acts; it was given to the province's committee, which its duty names", s.line)
		case i > 0 && s.section == "":
			// The cell is taken to be merged with the one above, unless the row begins a new part of the table.
			s.mention = t.steps[i-1].mention
			s.written = t.steps[i-1].written
			t.note("line %d does not say who acts; the row above was taken", s.line)
		default:
			// There is no row to continue, and readActor takes an actor without a rank for an officer.
			t.note("line %d does not say who acts; it was given to the officer", s.line)
		}
	}
}

// spellOut replaces each abbreviated body by the one body of its kind, among all tables, that has its initials, so that
// both spellings get one role. If there are several, the abbreviation stays, because a guess could merge two bodies.
func spellOut(tables []*table) {
	var all []*body
	for _, t := range tables {
		for i := range t.steps {
			all = append(all, &t.steps[i].division, &t.steps[i].agency)
		}
	}

	long := map[[2]string][]body{} // by kind and initials
	for _, b := range all {
		if key := [2]string{b.kind, b.initials}; !b.isShort && !slices.ContainsFunc(long[key], b.is) {
			long[key] = append(long[key], *b)
		}
	}

	for _, b := range all {
		if found := long[[2]string{b.kind, b.initials}]; b.isShort && len(found) == 1 {
			*b = found[0]
		} else if b.isShort && len(found) == 0 {
			b.name = b.initials // with no full name to take, at least "VH-XH" and "VHXH" become one body
		}
	}
}

// levelOfRows returns the level that the rows point to, or "" if they do not tell. isSure is true if a row names an
// agency that settles the level, and false if there are only hints.
func (t *table) levelOfRows() (level string, isSure bool) {
	var decides body // the agency of the last signer
	for _, s := range t.steps {
		if s.rank == procedure.RankSigner {
			decides = s.agency
		}
	}

	for _, s := range t.steps {
		_, isInCommune := s.division.inCommune()
		switch kind := s.agency.kind; {
		case s.rank == desk: // a desk may receive cases for either level, so it counts only below, as a last resort
		case s.agency.is(communeCommittee) && (level != province || s.isLeaderOrClerk()):
			// After hints of the province, only a leader or clerk counts: a department may merely consult the commune.
			return commune, true
		case decides.is(communeCommittee), level == commune && decides.is(body{kind: "ubnd"}):
			// The commune decides, so a body such as the land registry is only asked. A bare "Lãnh đạo UBND" counts as
			// the commune's if an earlier row has hinted at a commune.
			level = commune
		// The province's own offices, its departments and the land registry settle the level. Its police do not: a
		// procedure of either level may ask them.
		case s.agency.name == "tinh" && kind != "cong_an",
			slices.Contains([]string{"so", "chi_cuc", "van_phong_dang_ky", "chi_nhanh"}, kind):
			return province, true
		// The remaining cases are only hints, and that of the earliest row counts. A division that communes have hints
		// at a commune. Any other division hints at the province, and so does an institution, a school, a board or an
		// unspecified agency, such as that of a bare "Giám đốc" (director). A station, a centre or a hospital may
		// merely be asked, so the kinds in the second list count only in the row of their leader.
		case isInCommune:
			level = cmp.Or(level, commune)
		case !s.division.isZero(), slices.Contains([]string{"co_so", "truong", "ban"}, kind), s.agency.is(anyAgency),
			s.rank == procedure.RankSigner && slices.Contains([]string{"hat", "tram", "trung_tam", "cuc", "benh_vien"}, kind):
			level = cmp.Or(level, province)
		}
	}

	// If no row has given a hint, a desk in the first row may still name its level. The desk of a department ("Sở") is
	// the province's. Otherwise, one that names both levels tells nothing.
	switch first := t.steps[0]; {
	case level != "" || first.rank != desk:
	case first.isOfCommune && !first.isOfProvince:
		level = commune
	case first.agency.kind == "so", first.isOfProvince && !first.isOfCommune:
		level = province
	}
	return level, false
}

// setLevel takes the level from the rows if they settle it, or else from the headings, or else from what was said of
// the whole annex, or else from the hints of the rows.
func (t *table) setLevel(ofAnnex string) {
	level, isSure := t.levelOfRows()
	t.isLevelGuessed = !isSure && t.level == "" && ofAnnex == ""
	if t.isLevelGuessed && level == province {
		t.note("the table does not state its level; it was taken for the province's, so no commune gets it; if that is wrong, give the level")
	}

	t.level = cmp.Or(t.level, ofAnnex, level)
	if isSure && t.level != level {
		t.note("the rows belong to %v, which differs from the given level; the rows take precedence", levelText(level))
		t.level = level
	}
}

func levelText(level string) i18n.Text {
	if cmp.Or(level, commune) == commune {
		return i18n.T("a commune")
	}
	return i18n.T("the province")
}

func (t *table) isOfCommune() bool { return cmp.Or(t.level, commune) == commune }

// isLeaderOrClerk reports whether a row belongs to an agency as a whole, and not to one of its divisions.
func (m *mention) isLeaderOrClerk() bool {
	return m.rank == procedure.RankSigner || m.rank == procedure.RankClerk
}

// namesBody reports whether an actor means the same body in every table. Otherwise it means the table's own.
func (m *mention) namesBody() bool {
	if m.rank == desk || !m.division.isZero() {
		return true
	}
	return !m.agency.needsName() && (m.isLeaderOrClerk() || !m.agency.is(communeCommittee))
}

// complete gives an agency that is named only by its kind, such as "Sở", the name that it has elsewhere in the table,
// or in own, the body given in the options, if there is one. A committee without a level is that of the table's level,
// and so is an unspecified agency in a commune.
func (t *table) complete(agency body, own mention) body {
	isAny := agency.isUnspecified()
	switch {
	case !agency.needsName():
		return agency
	case t.isOfCommune() && (isAny || agency.isCommittee()):
		return communeCommittee
	case agency.isCommittee():
		return body{kind: agency.kind, name: "tinh"}
	}

	// A row that names an agency of the same kind supplies the name. For an unspecified agency, so does one that shows
	// the table's own, by naming it with a leader, a clerk, a desk or a division. One with a mere officer may just be
	// consulted, and a committee may just receive the submission.
	for _, s := range t.steps {
		other := s.agency
		isOwn := (s.isLeaderOrClerk() || s.rank == desk || !s.division.isZero()) && !other.isCommittee()
		// A school ("trường") may be named elsewhere as an institution ("cơ sở").
		isSameKind := other.kind == agency.kind || (agency.kind == "truong" && other.kind == "co_so")
		if !other.needsName() && (isSameKind || (isAny && isOwn)) {
			return other
		}
		// The table's own agency is itself named only by its kind, as in "Lãnh đạo Sở", so that is completed in turn.
		// isAny is false in that call, so it goes no deeper.
		if isAny && isOwn && !other.isUnspecified() {
			return t.complete(other, own)
		}
	}

	// No row names it. The given body does, unless it is vague itself or of another kind. The agency then stays vague.
	if !own.agency.needsName() && (isAny || own.agency.kind == agency.kind) {
		return own.agency
	}
	return agency
}

// agencyOf returns the agency in which step i is done. A case goes up to a leader and leaves through a clerk. So an
// officer or head who names no agency is usually in that of the next leader or clerk in the same part of the table.
// Failing that, and for a leader or clerk, it looks at the earlier rows, and then takes the table's own agency.
func (t *table) agencyOf(i int, own mention) body {
	s := &t.steps[i]
	_, isInCommune := s.division.inCommune()
	isInCommune = isInCommune && t.isOfCommune()
	// A row that names an agency needs no search. Nor does a division that communes have, in a commune's table, until a
	// leader has signed. After that, the case may have gone to another agency with a division of the same name.
	if !s.agency.isZero() || (isInCommune && !t.isSigned(i)) {
		return t.complete(s.agency, own)
	}

	for j := i + 1; j < len(t.steps) && !t.beginsPart(j) && !s.isLeaderOrClerk(); j++ {
		if next := &t.steps[j]; next.isLeaderOrClerk() && !next.agency.isZero() {
			// The officers of the first part are the table's own. They may submit to a body that is named after the
			// province, such as its committee, but are not its staff.
			if a := t.complete(next.agency, own); !t.isInFirstPart(i) || a.name != "tinh" {
				return a
			}
		}
	}

	// Look back within this part, for a row other than the desk's that shows which agency has the case. A mere officer,
	// as of the police, may just have been asked, but one of a department ("Sở") is taken to have the case. A commune's
	// own division does not look back: it falls to the commune's committee.
	for j := i; j > 0 && !t.beginsPart(j) && !isInCommune; j-- {
		before := &t.steps[j-1]
		showsAgency := before.isLeaderOrClerk() || !before.division.isZero() || before.agency.kind == "so"
		if before.rank != desk && !before.agency.isZero() && showsAgency {
			return t.complete(before.agency, own)
		}
	}
	return t.complete(body{}, own)
}

// beginsPart reports whether the case may have left an agency before step i.
func (t *table) beginsPart(i int) bool {
	isSentOn := t.steps[i-1].rank == procedure.RankClerk && t.isSigned(i-1)
	return isSentOn || (t.steps[i].section != "" && t.hasLeftDesk(i))
}

// hasLeftDesk reports whether anybody but the desk acts before step i.
func (t *table) hasLeftDesk(i int) bool {
	return slices.ContainsFunc(t.steps[:i], func(s step) bool { return s.rank != desk })
}

// isSigned reports whether a leader acts before step i.
func (t *table) isSigned(i int) bool {
	return slices.ContainsFunc(t.steps[:i], func(s step) bool { return s.rank == procedure.RankSigner })
}

func (t *table) isInFirstPart(i int) bool {
	return i == 0 || (!t.beginsPart(i) && t.isInFirstPart(i-1))
}

// propose gives a role to each step whose role is not settled. own is the body that the table is said to belong to.
func (t *table) propose(own mention) {
	for i := range t.steps {
		if s := &t.steps[i]; s.rank != desk {
			s.home = t.agencyOf(i, own)
		}
	}
	for _, hasDivision := range []bool{true, false} { // the others take their division from these
		for i := range t.steps {
			if s := &t.steps[i]; !s.isSettled && s.division.isZero() != hasDivision {
				t.proposeFor(i, own)
			}
		}
	}
}

// proposeFor gives step i its role.
func (t *table) proposeFor(i int, own mention) {
	s := &t.steps[i]
	if s.rank == desk {
		t.proposeForDesk(i)
		return
	}

	// A consulted body is outside. So is the commune's committee in a table of the province, and in a commune's table
	// any other agency. The service centre is exempt, because both levels have one, which runs their desk.
	isOfOtherLevel := s.home.is(communeCommittee) != t.isOfCommune()
	s.IsOutside = s.home.is(consulted) || (isOfOtherLevel && !s.home.is(serviceCentre))
	// isOwn marks an officer or a head of the table's own agency whose row names no division.
	isOwn := s.division.isZero() && !s.isLeaderOrClerk() && s.home.is(t.complete(own.agency, own))
	isInDoubt := isOwn && t.isDivisionInDoubt(s.home)
	s.isGuessed = isInDoubt && own.division.isZero() // a division in the options removes the doubt

	// A nearby row usually supplies the division. The division in the options comes first if the rows leave it in
	// doubt, or if it was given for this very table.
	givenDivisionPrevails := isOwn && !own.division.isZero() && (isInDoubt || t.hasOwnBody)
	if like := t.colleague(i); like != nil && !givenDivisionPrevails {
		_, name := procedure.SplitRole(like.Owner)
		s.Owner = strings.TrimSuffix(s.rank+"@"+name, "@")
		s.IsOutside = like.IsOutside // a settled role may have put that body inside or outside, whatever its level
	} else if isOwn {
		s.Owner = t.roleIn(s, own.division)
	} else {
		s.Owner = t.roleIn(s, s.division)
	}
}

// proposeForDesk gives step i, which names a desk, its role. Between the rows of the province, its desk is one of them.
func (t *table) proposeForDesk(i int) {
	s := &t.steps[i]
	isProvinceDesk := t.isOfCommune() && s.isOfProvince && !s.isOfCommune
	worksOutside := func(o step) bool { return o.rank != desk && !o.home.is(communeCommittee) }
	s.IsOutside = isProvinceDesk && t.hasLeftDesk(i) && slices.ContainsFunc(t.steps[i:], worksOutside)

	s.Owner = desk
	if s.IsOutside {
		s.Owner = procedure.RankOfficer + "@" + serviceCentre.id() + "_tinh"
	}
}

// roleIn returns the role of a step that is done in a division, which may be zero.
func (t *table) roleIn(s *step, division body) string {
	isInCommune := s.home.is(communeCommittee)
	var names []string
	switch {
	case division.isZero():
	case isInCommune: // a commune has one agency, so the usual name of the division is enough
		division, _ = division.inCommune()
		names = []string{division.id()}
	default: // the divisions of different agencies may have one name
		names = []string{division.id(), cmp.Or(s.home, anyAgency).id()}
	}

	// Without a division, the agency names the body. In a commune's own table, its committee needs no name. A vague
	// agency that was only inferred, and is not outside, is left out until the table is told its body. A signer gets it
	// even then, as in "signer@so", because a bare "signer" is the role of a commune's leader.
	switch {
	case names != nil, isInCommune && t.isOfCommune():
	case !s.home.needsName(), s.IsOutside, !s.agency.isZero():
		names = []string{s.home.id()}
	case s.rank == procedure.RankSigner:
		names = []string{cmp.Or(s.home, anyAgency).id()}
	}

	name := strings.TrimLeft(strings.Join(names, "_"), "0123456789_") // a role's body must begin with a letter
	name = strings.TrimRight(name[:min(len(name), maxBody)], "_")
	return strings.TrimSuffix(s.rank+"@"+name, "@")
}

// maxBody is the most letters of a body in a role.
const maxBody = 55

// isConsulted reports whether the duty of a row is about an opinion, so that its division may not be the table's own.
func (s *step) isConsulted() bool {
	return begins(unnumbered(s.duty), "lay y kien", "xin y kien", "cho y kien", "tham gia y kien", "gop y", "phoi hop")
}

// isDivisionInDoubt reports whether the rows of an agency name a division, and yet do not settle that of the rows which
// name none. That is so if the divisions are only consulted, if the first to act begins with an officer who comes after
// an officer without a division, or if several divisions act before a row without one.
func (t *table) isDivisionInDoubt(agency body) bool {
	named := map[string]bool{}
	hasConsulted := false
	hasBareOfficer := false
	for _, s := range t.steps {
		switch division, _ := s.division.inCommune(); {
		case s.rank == desk || s.isLeaderOrClerk() || !s.home.is(agency): // in no division of this agency
		case division.isZero() && len(named) > 1:
			// The row could belong to any of those divisions, so taking the nearest would be a guess.
			return true
		case division.isZero():
			hasBareOfficer = hasBareOfficer || s.rank == procedure.RankOfficer
		case s.isConsulted():
			hasConsulted = true
		case hasBareOfficer && len(named) == 0 && s.rank == procedure.RankOfficer:
			// This is the first division that is not merely consulted. A head here would be the earlier officer's own,
			// but another officer may have taken over from elsewhere.
			return true
		default:
			named[division.id()] = true
		}
	}
	return hasConsulted && len(named) == 0
}

// colleague returns the nearest row of the same agency from which step i takes its body, or nil. An officer or a head
// looks for an officer or head who is not merely consulted, and who has a division or a settled body. A leader or clerk
// whose agency lacks a name looks for a leader or clerk with a settled body.
func (t *table) colleague(i int) *step {
	s := &t.steps[i]
	if !s.division.isZero() { // a row that names its own division needs no colleague
		return nil
	}

	// A role is settled once setOwners has fixed it, for example from an answer or the catalogue. Its body, which
	// follows the "@", may then be one that the row's own words do not give.
	hasSettledBody := func(o *step) bool { return o.isSettled && strings.Contains(o.Owner, "@") }
	inDivision := func(o *step) bool {
		if s.isLeaderOrClerk() || o.isLeaderOrClerk() || o.isConsulted() {
			return false
		}
		return !o.division.isZero() || hasSettledBody(o)
	}
	inAgency := func(o *step) bool {
		return s.isLeaderOrClerk() && s.agency.needsName() && o.isLeaderOrClerk() && hasSettledBody(o)
	}

	// At equal distance, the row above wins. The desk is given no home agency, so it is nobody's colleague.
	for distance := 1; distance < len(t.steps); distance++ {
		for _, j := range []int{i - distance, i + distance} {
			if j < 0 || j >= len(t.steps) {
				continue
			}
			if o := &t.steps[j]; o.rank != desk && o.home.is(s.home) && (inDivision(o) || inAgency(o)) {
				return o
			}
		}
	}
	return nil
}

// roleSeparator matches what stands between two people in one cell.
var roleSeparator = pattern(`[;,/]| và | hoặc | - `)

// checkOwners notes what is doubtful about the roles, and reports whether to ask for the table's own body.
func (t *table) checkOwners() (needsBody bool) {
	hasNotedVague := false
	for i, current := range t.steps {
		t.checkPeople(i)
		t.checkSigning(i)

		written := shorten(current.written, 80)
		isBareClerk := current.rank == procedure.RankClerk && current.agency.isZero()
		// In a commune's table, a bare "Văn thư" usually means the commune's own clerk. If other rows have put them in
		// an outside body instead, somebody should check it. A settled role gets neither this note nor the next,
		// because it has been confirmed, or the report lists it for confirmation.
		if current.IsOutside && isBareClerk && !current.isSettled && t.isOfCommune() {
			t.note("line %d: «%s» was taken to belong to an outside body, as %s", current.line, written, current.Owner)
		}
		if current.isGuessed && !current.isSettled {
			needsBody = true
			t.note("line %d: the division of «%s» is not clear, so it is %s for now; name the table's own division", current.line, written, current.Owner)
		}
		// The desk needs no body, and a settled role is taken to have the one that it needs. But a row that names its
		// division is settled even if its agency is vague, as in "officer@to_chuc_so", so it is still checked below.
		if current.rank == desk || (current.isSettled && current.division.isZero()) {
			continue
		}

		// One note is enough, since its advice would be the same for the other rows.
		isVague := current.hasVagueAgency()
		if isVague && !hasNotedVague {
			hasNotedVague = true
			t.note("line %d: «%s» does not say which agency it belongs to, so it is %s for now; name the table's own body", current.line, written, current.Owner)
		}
		// A plain officer or head has no body yet, and naming the table's body may give them one.
		if isVague || current.Owner == procedure.RankOfficer || current.Owner == procedure.RankHead {
			needsBody = true
		}
	}
	return needsBody
}

// hasVagueAgency reports whether the role of a step ends in the mere kind of its agency, as "signer@so" does.
func (s *step) hasVagueAgency() bool {
	role := strings.Replace(s.Owner, "@", "_", 1)
	return s.home.needsName() && !s.IsOutside && strings.HasSuffix(role, "_"+cmp.Or(s.home, anyAgency).id())
}

// checkPeople notes if step i seems to name several people, or shares its role with an earlier step of another post.
func (t *table) checkPeople(i int) {
	s := &t.steps[i]
	ranks := map[string]bool{}
	for _, part := range roleSeparator().Split(s.Role, -1) {
		ranks[rankOf(part)] = true
	}
	delete(ranks, "") // a part without a rank, such as the name of an office, is not counted as a person
	// In "Công chức, viên chức tại Trung tâm…", the officer is the person at the desk. An officer of a division
	// ("phòng") is somebody else.
	if ranks[desk] && !has(words(s.Role), "phong") {
		delete(ranks, procedure.RankOfficer)
	}
	// "Phối hợp" (together with) brings in another person, even one of the same rank. In a cell without any rank, it
	// may just be part of a name such as "Cơ quan phối hợp" (the consulted agency).
	if len(ranks) > 1 || (len(ranks) == 1 && has(words(s.Role), "phoi hop")) {
		t.note("line %d: «%s» names several people; the step goes only to %s", s.line, shorten(s.Role, 200), s.Owner)
	}

	// A deputy, or the leader of some unit, may be another person than the leader of an earlier row with the same role.
	post := func(role string) [2]bool {
		w := words(inFull(role))
		return [2]bool{begins(w, "pho"), begins(w, "lanh dao don vi", "thu truong don vi")}
	}
	hasOtherPost := func(o step) bool { return o.Owner == s.Owner && post(o.Role) != post(s.Role) }
	if j := slices.IndexFunc(t.steps[:i], hasOtherPost); j >= 0 {
		t.note("line %d: «%s» and «%s» have one role, so one person can do both steps", s.line, shorten(t.steps[j].Role, 80), shorten(s.Role, 80))
	}
}

// checkSigning notes a signature that step i gives to somebody who is no leader, or asks of a leader who has no later
// step. A signer is the right person already, and how an outside body signs is not part of the procedure.
func (t *table) checkSigning(i int) {
	s, duty := &t.steps[i], unnumbered(t.steps[i].duty)
	rank, _ := procedure.SplitRole(s.Owner)
	if rank == procedure.RankSigner || s.IsOutside {
		return
	}

	// A head may approve within their division. A head, a clerk or the desk may also sign routine papers, so a mere
	// signature or decision is noted only for an officer. Initialling ("ký nháy", "ký tắt"), signing for receipt
	// ("ký nhận") and "kỹ thuật" (technical) only begin like a signature.
	approves := begins(duty, "ky duyet", "phe duyet", "xem xet ky", "xem xet phe duyet")
	signs := begins(duty, "ky", "quyet dinh") && !begins(duty, "ky nhay", "ky tat", "ky nhan", "ky thuat")
	if (approves && rank != procedure.RankHead) || (signs && rank == procedure.RankOfficer) {
		t.note("line %d: «%s» does not say who signs among the leaders; the step goes to %s", s.line, shorten(s.Role, 80), s.Owner)
	}

	// A submission to a chair, a director, a committee or a department's leaders needs a signer, not just a head.
	needsSigner := has(duty, "trinh chu tich", "trinh pho chu tich", "trinh giam doc", "trinh ubnd", "trinh uy ban",
		"trinh lanh dao ubnd", "trinh lanh dao uy ban", "trinh lanh dao so")
	submits := needsSigner || has(duty, "trinh ky", "trinh lanh dao")
	receives := func(o step) bool {
		later, _ := procedure.SplitRole(o.Owner)
		return later == procedure.RankSigner || (later == procedure.RankHead && !needsSigner)
	}
	// After a leader has signed, a duty that names the province ("tỉnh") is taken for a submission to its committee.
	// That signs by rules of its own, so the table need not have a row for it.
	isSentUp := t.isSigned(i) && has(duty, "tinh")
	if submits && !isSentUp && !slices.ContainsFunc(t.steps[i+1:], receives) {
		t.note("line %d submits the case to a leader who has no step after it", s.line)
	}
}

// Actor is a text for who acts that the province has not yet confirmed, with the role that it gets.
type Actor struct {
	// Key identifies it in [Options.Answers].
	Key string `json:"-"`
	// Written is the text, and Line is where it first occurs.
	Written string `json:"written"`
	Line    int    `json:"line"`
	// Tables has the Procedure.Index of each row with this actor.
	Tables []int `json:"-"`
	Answer
	// NamesBody is false for an actor such as "Lãnh đạo Sở". Its Owner is then only a rank, to which each table adds
	// its own body.
	NamesBody bool `json:"names_body"`

	outside []i18n.Text // the tables in which such an actor became an outside body, with its role there
}

// Answer is what an actor means.
type Answer struct {
	// Owner is a role: "one_stop", a rank, or rank@body.
	Owner string `json:"owner"`
	// IsOutside marks the role of another office, to which the case is sent for that step.
	IsOutside bool `json:"outside"`
}

// proposedActor returns the actor of a step with the role that was proposed. One text is several actors if tables give
// it different bodies, as two departments may each have a "Phòng Tổ chức".
func (s *step) proposedActor() Actor {
	actor := Actor{Key: i18n.Fold(s.written), Written: s.written, Line: s.line, NamesBody: s.namesBody()}
	if !actor.NamesBody {
		actor.Answer = Answer{Owner: s.rank}
		return actor
	}

	actor.Answer = s.Answer
	actor.Key += " " + s.Owner
	if s.IsOutside {
		actor.Key += " outside"
	}
	return actor
}

// keepOwner gives a step the role that its actor has in the amended procedure, and reports whether it did. A row that
// is only reworded keeps a role that differs from the proposed one, because somebody has corrected it.
func (t *table) keepOwner(s *step) bool {
	old := t.amends.table.steps
	isWritten := func(o step) bool { return i18n.Fold(o.written) == i18n.Fold(s.written) }
	j := slices.IndexFunc(old, func(o step) bool { return o.name == s.name && o.written != "" && o.means(&s.mention) })
	if j >= 0 && !isWritten(old[j]) && t.amends.answers[j] != s.Answer {
		t.note("line %d now says «%s»; its role stays %s as in the published version", s.line, shorten(s.written, 80), t.amends.answers[j].Owner)
	} else {
		j = slices.IndexFunc(old, isWritten)
	}
	if j < 0 {
		return false
	}

	s.Answer = t.amends.answers[j]
	s.isSettled = true
	return true
}

// setOwners gives each step its role. It returns the actors that are new to the catalogue or have several roles in it,
// except those that keep their role from the amended procedure.
func (t *table) setOwners(opts *Options, known map[string][]Answer) (unconfirmed []Actor) {
	givenBody := cmp.Or(opts.Bodies[t.index], opts.Body)
	own := readActor(givenBody)
	if own.agency.kind == unknownKind { // words such as "Kinh tế" are taken for a division without its "Phòng"
		own = readActor("Phòng " + givenBody)
	}
	t.hasOwnBody = opts.Bodies[t.index] != ""
	t.propose(own)

	for i := range t.steps {
		s := &t.steps[i]
		actor := s.proposedActor()
		// A role comes from the amended procedure, or else from the catalogue if that is unambiguous, or else from an
		// answer, or else it stays as proposed. A row that names nobody has no actor to keep or to confirm.
		if t.amends != nil && s.written != "" && t.keepOwner(s) {
			continue
		}
		if len(known[actor.Key]) == 1 {
			actor.Answer = known[actor.Key][0]
		} else if s.written != "" {
			// The web editor passes on an input that was left blank as an answer without a role. The proposal then stands.
			if answer, isAnswered := opts.Answers[actor.Key]; isAnswered && answer.Owner != "" {
				actor.Answer = answer
			}
			unconfirmed = append(unconfirmed, actor)
		}

		// An actor that names no body, such as "Lãnh đạo Sở", is settled only if its answer gives a body, the desk or
		// an outside body. Otherwise the answer may just correct the rank, and the body still depends on this table.
		s.isSettled = actor.NamesBody || actor.IsOutside || actor.Owner == desk || strings.Contains(actor.Owner, "@")
		if s.isSettled {
			s.Answer = actor.Answer
		} else {
			s.rank = actor.Owner
		}
	}

	// Propose again, because the steps that have only a rank may take their body from those now settled.
	t.propose(own)
	// A hand-over by an outside body does not compile, so the desk takes it.
	if last := &t.steps[len(t.steps)-1]; last.name == collect && last.IsOutside {
		t.note("line %d: «%s» is an outside body, so the desk hands over the result", last.line, shorten(last.Role, 80))
		last.Answer = Answer{Owner: desk}
		last.written = "" // otherwise the published file would confirm that this actor means the desk
	}
	return unconfirmed
}
