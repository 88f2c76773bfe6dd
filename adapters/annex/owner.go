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
		switch s.mention = readActor(s.written); {
		case applicant().MatchString(words(s.Role)):
			s.mention = mention{rank: desk}
			t.note("line %d is the applicant's; the one-stop desk holds the case there", s.line)
		case s.Role != "":
		case s.name == collect:
			s.rank = desk
		case t.isSigned(i) && s.awaitsCommittee():
			s.written = provinceCommittee
			s.mention = readActor(s.written)
			t.note("line %d does not say who acts; it was given to the province's committee, which its duty names", s.line)
		case i > 0 && s.section == "":
			s.mention, s.written = t.steps[i-1].mention, t.steps[i-1].written
			t.note("line %d does not say who acts; the row above was taken", s.line)
		default:
			t.note("line %d does not say who acts; it was given to the officer", s.line)
		}
	}
}

// spellOut replaces each abbreviated body by the one body among all tables that has its initials.
func spellOut(tables []*table) {
	var all []*body
	for _, t := range tables {
		for i := range t.steps {
			all = append(all, &t.steps[i].division, &t.steps[i].agency)
		}
	}
	long := map[[2]string][]body{}
	for _, b := range all {
		if key := [2]string{b.kind, b.initials}; !b.isShort && !slices.ContainsFunc(long[key], b.is) {
			long[key] = append(long[key], *b)
		}
	}
	for _, b := range all {
		if found := long[[2]string{b.kind, b.initials}]; b.isShort && len(found) == 1 {
			*b = found[0]
		} else if b.isShort && len(found) == 0 {
			b.name = b.initials // "VH-XH" is "VHXH"
		}
	}
}

// levelOfRows returns the level of the body that first works on a case, or "" if the rows do not tell. isSure is false
// if no row names that body.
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
		case s.rank == desk:
		case s.agency.is(communeCommittee) && (level != province || s.isLeaderOrClerk()): // a department may only consult it
			return commune, true
		case decides.is(communeCommittee), level == commune && decides.is(body{kind: "ubnd"}): // the land registry is only asked
			level = commune
		case s.agency.name == "tinh" && kind != "cong_an", slices.Contains([]string{"so", "chi_cuc", "van_phong_dang_ky", "chi_nhanh"}, kind):
			return province, true
		case isInCommune:
			level = cmp.Or(level, commune)
		case !s.division.isZero(), slices.Contains([]string{"co_so", "truong", "ban"}, kind), s.agency.is(anyAgency),
			s.rank == procedure.RankSigner && slices.Contains([]string{"hat", "tram", "trung_tam", "cuc", "benh_vien"}, kind):
			level = cmp.Or(level, province)
		}
	}
	switch first := t.steps[0]; {
	case level != "" || first.rank != desk:
	case first.isOfCommune && !first.isOfProvince:
		level = commune
	case first.agency.kind == "so", first.isOfProvince && !first.isOfCommune:
		level = province
	}
	return level, false
}

// setLevel takes the level from the rows, or else from the headings, or else from what was said of the whole annex.
func (t *table) setLevel(ofAnnex string) {
	level, isSure := t.levelOfRows()
	if t.isLevelGuessed = !isSure && t.level == "" && ofAnnex == ""; t.isLevelGuessed && level == province {
		t.note("the table does not state its level; it was taken for the province's, so no commune gets it; if that is wrong, give the level")
	}
	if t.level = cmp.Or(t.level, ofAnnex, level); isSure && t.level != level {
		t.note("the rows belong to %v, which differs from the given level; the rows take precedence", levelText(level))
	}
	if isSure {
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
	return m.rank == desk || !m.division.isZero() || !m.agency.needsName() && (m.isLeaderOrClerk() || !m.agency.is(communeCommittee))
}

// complete gives an agency that is named only by its kind, such as "Sở", the name that it has elsewhere in the table, or
// in own.
func (t *table) complete(b body, own mention) body {
	switch {
	case !b.needsName():
		return b
	case t.isOfCommune() && (b.isZero() || b.is(anyAgency) || b.kind == "ubnd" || b.kind == provinceOffice.kind):
		return communeCommittee
	case b.kind == "ubnd" || b.kind == provinceOffice.kind:
		return body{kind: b.kind, name: "tinh"}
	}
	// An actor without a kind means the first agency that has a leader or a desk here.
	isAny := b.isZero() || b.is(anyAgency)
	for _, s := range t.steps {
		a := s.agency
		isOwn := (s.isLeaderOrClerk() || s.rank == desk || !s.division.isZero()) && a.kind != "ubnd" && a.kind != provinceOffice.kind
		if !a.needsName() && (a.kind == b.kind || b.kind == "truong" && a.kind == "co_so" || isAny && isOwn) {
			return a
		}
		if isAny && isOwn && !a.isZero() && !a.is(anyAgency) {
			return t.complete(a, own)
		}
	}
	if !own.agency.needsName() && (isAny || own.agency.kind == b.kind) {
		return own.agency
	}
	return b
}

// agencyOf returns the agency in which step i is done. A case goes up to a leader and leaves through a clerk. So a row
// that names no agency is in that of the next leader or clerk, or else in that of the row before.
func (t *table) agencyOf(i int, own mention) body {
	s := &t.steps[i]
	_, isInCommune := s.division.inCommune()
	isInCommune = isInCommune && t.isOfCommune()
	if !s.agency.isZero() || isInCommune && !t.isSigned(i) {
		return t.complete(s.agency, own)
	}
	for j := i + 1; j < len(t.steps) && !t.beginsPart(j) && !s.isLeaderOrClerk(); j++ {
		if next := &t.steps[j]; next.isLeaderOrClerk() && !next.agency.isZero() {
			// The table's own officers submit to the province's committee, but are not its staff.
			if a := t.complete(next.agency, own); !t.isInFirstPart(i) || a.name != "tinh" {
				return a
			}
		}
	}
	for j := i; j > 0 && !t.beginsPart(j) && !isInCommune; j-- {
		before := &t.steps[j-1]
		if before.rank != desk && !before.agency.isZero() && (before.isLeaderOrClerk() || !before.division.isZero() || before.agency.kind == "so") {
			return t.complete(before.agency, own)
		}
	}
	return t.complete(body{}, own)
}

// beginsPart reports whether the case may have left an agency before step i.
func (t *table) beginsPart(i int) bool {
	isSentOn := t.steps[i-1].rank == procedure.RankClerk && t.isSigned(i-1)
	return isSentOn || t.steps[i].section != "" && slices.ContainsFunc(t.steps[:i], func(s step) bool { return s.rank != desk })
}

// isSigned reports whether a leader acts before step i.
func (t *table) isSigned(i int) bool {
	return slices.ContainsFunc(t.steps[:i], func(s step) bool { return s.rank == procedure.RankSigner })
}

func (t *table) isInFirstPart(i int) bool {
	return i == 0 || !t.beginsPart(i) && t.isInFirstPart(i-1)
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

func (t *table) proposeFor(i int, own mention) {
	s := &t.steps[i]
	if s.rank == desk {
		// Between the rows of the province, its desk is one of them.
		s.Owner = desk
		s.IsOutside = t.isOfCommune() && s.isOfProvince && !s.isOfCommune && slices.ContainsFunc(t.steps[:i], func(o step) bool { return o.rank != desk }) &&
			slices.ContainsFunc(t.steps[i:], func(o step) bool { return o.rank != desk && !o.home.is(communeCommittee) })
		if s.IsOutside {
			s.Owner = procedure.RankOfficer + "@" + serviceCentre.id() + "_tinh"
		}
		return
	}
	isInCommune := s.home.is(communeCommittee)
	division := s.division
	s.IsOutside = s.home.is(consulted) || isInCommune != t.isOfCommune() && !s.home.is(serviceCentre)
	isOwn := division.isZero() && !s.isLeaderOrClerk() && s.home.is(t.complete(own.agency, own))
	isInDoubt := isOwn && t.isDivisionInDoubt(s.home)
	s.isGuessed = isInDoubt && own.division.isZero()
	if like := t.colleague(i); like != nil && (!isOwn || own.division.isZero() || !isInDoubt && !t.hasOwnBody) {
		_, name := procedure.SplitRole(like.Owner)
		s.Owner = strings.TrimSuffix(s.rank+"@"+name, "@")
		s.IsOutside = like.IsOutside
		return
	}
	if isOwn {
		division = own.division
	}
	var names []string
	switch {
	case division.isZero():
	case isInCommune:
		division, _ = division.inCommune()
		names = []string{division.id()}
	default: // the divisions of different agencies may have one name
		names = []string{division.id(), cmp.Or(s.home, anyAgency).id()}
	}
	switch {
	case names != nil, isInCommune && t.isOfCommune():
	case !s.home.needsName(), s.IsOutside, !s.agency.isZero(): // a bare "Chuyên viên" keeps its plain rank
		names = []string{s.home.id()}
	case s.rank == procedure.RankSigner:
		names = []string{cmp.Or(s.home, anyAgency).id()}
	}
	name := strings.TrimLeft(strings.Join(names, "_"), "0123456789_")
	s.Owner = strings.TrimSuffix(s.rank+"@"+strings.TrimRight(name[:min(len(name), maxBody)], "_"), "@")
}

// maxBody is the most letters of a body in a role.
const maxBody = 55

// isConsulted reports whether the duty of a row is about an opinion, so that its division may not be the table's own.
func (s *step) isConsulted() bool {
	return begins(unnumbered(s.duty), "lay y kien", "xin y kien", "cho y kien", "tham gia y kien", "gop y", "phoi hop")
}

// isDivisionInDoubt reports whether the rows of an agency name a division, and yet do not settle that of the rows which
// name none. That is so if the division is only consulted, if its officer comes in after an officer without a division,
// or if several divisions act before such a row.
func (t *table) isDivisionInDoubt(agency body) bool {
	named := map[string]bool{}
	hasConsulted := false
	hasBareOfficer := false
	for _, s := range t.steps {
		switch division, _ := s.division.inCommune(); {
		case s.rank == desk || s.isLeaderOrClerk() || !s.home.is(agency):
		case division.isZero() && len(named) > 1:
			return true
		case division.isZero():
			hasBareOfficer = hasBareOfficer || s.rank == procedure.RankOfficer
		case s.isConsulted():
			hasConsulted = true
		case hasBareOfficer && len(named) == 0 && s.rank == procedure.RankOfficer:
			return true
		default:
			named[division.id()] = true
		}
	}
	return hasConsulted && len(named) == 0
}

// colleague returns the nearest row of the same agency from which step i takes its body, or nil. An officer or a head
// looks for one whose division is known, and anybody for a leader or clerk whose role is settled.
func (t *table) colleague(i int) *step {
	s := &t.steps[i]
	inDivision := func(o *step) bool {
		return !s.isLeaderOrClerk() && !o.isLeaderOrClerk() && !o.isConsulted() && (!o.division.isZero() || o.isSettled && strings.Contains(o.Owner, "@"))
	}
	inAgency := func(o *step) bool {
		return o.isSettled && o.isLeaderOrClerk() && strings.Contains(o.Owner, "@") && s.agency.needsName() && s.isLeaderOrClerk()
	}
	for distance := 1; distance < len(t.steps) && s.division.isZero(); distance++ {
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

// checkOwners notes what the roles leave out, and reports whether the table has to be told its own body.
func (t *table) checkOwners() (needsBody bool) {
	isUnnamed := false
	for i, s := range t.steps {
		ranks := map[string]bool{}
		for _, part := range roleSeparator().Split(s.Role, -1) {
			ranks[rankOf(part)] = true
		}
		if ranks[desk] && !has(words(s.Role), "phong") { // as in "Công chức, viên chức tại Trung tâm"
			delete(ranks, procedure.RankOfficer)
		}
		if delete(ranks, ""); len(ranks) > 1 || len(ranks) == 1 && has(words(s.Role), "phoi hop") {
			t.note("line %d: «%s» names several people; the step goes only to %s", s.line, shorten(s.Role, 200), s.Owner)
		}
		post := func(s step) [2]bool { // a deputy, or the leader of some unit, may not be the leader of the next row
			w := words(inFull(s.Role))
			return [2]bool{begins(w, "pho"), begins(w, "lanh dao don vi", "thu truong don vi")}
		}
		if j := slices.IndexFunc(t.steps[:i], func(o step) bool { return o.Owner == s.Owner && post(o) != post(s) }); j >= 0 {
			t.note("line %d: «%s» and «%s» have one role, so one person can do both steps", s.line, shorten(t.steps[j].Role, 80), shorten(s.Role, 80))
		}
		t.checkSigning(i)
		if s.IsOutside && s.rank == procedure.RankClerk && s.agency.isZero() && !s.isSettled && t.isOfCommune() {
			t.note("line %d: «%s» was taken to belong to an outside body, as %s", s.line, shorten(s.written, 80), s.Owner)
		}
		if s.isGuessed && !s.isSettled {
			needsBody = true
			t.note("line %d: the division of «%s» is not clear, so it is %s for now; name the table's own division", s.line, shorten(s.written, 80), s.Owner)
		}
		if s.rank == desk || s.isSettled && s.division.isZero() {
			continue
		}
		isVague := s.home.needsName() && !s.IsOutside && strings.HasSuffix(strings.Replace(s.Owner, "@", "_", 1), "_"+cmp.Or(s.home, anyAgency).id())
		if isVague && !isUnnamed {
			t.note("line %d: «%s» does not say which agency it belongs to, so it is %s for now; name the table's own body", s.line, shorten(s.written, 80), s.Owner)
		}
		isUnnamed = isUnnamed || isVague
		needsBody = needsBody || isVague || s.Owner == procedure.RankOfficer || s.Owner == procedure.RankHead
	}
	return needsBody
}

// checkSigning notes a signature that step i gives to somebody who is no leader, or asks of a leader who has no step.
func (t *table) checkSigning(i int) {
	s, duty := &t.steps[i], unnumbered(t.steps[i].duty)
	rank, _ := procedure.SplitRole(s.Owner)
	if rank == procedure.RankSigner || s.IsOutside {
		return
	}
	signs := begins(duty, "ky duyet", "phe duyet", "xem xet ky", "xem xet phe duyet") ||
		rank == procedure.RankOfficer && begins(duty, "ky", "quyet dinh") && !begins(duty, "ky nhay", "ky tat", "ky nhan", "ky thuat")
	if signs && rank != procedure.RankHead {
		t.note("line %d: «%s» does not say who signs among the leaders; the step goes to %s", s.line, shorten(s.Role, 80), s.Owner)
	}
	needsSigner := has(duty, "trinh chu tich", "trinh pho chu tich", "trinh giam doc", "trinh ubnd", "trinh uy ban", "trinh lanh dao ubnd", "trinh lanh dao uy ban", "trinh lanh dao so")
	receives := func(o step) bool {
		later, _ := procedure.SplitRole(o.Owner)
		return later == procedure.RankSigner || later == procedure.RankHead && !needsSigner
	}
	isSentUp := t.isSigned(i) && has(duty, "tinh") // the province's committee signs by rules of its own
	if !isSentUp && (needsSigner || has(duty, "trinh ky", "trinh lanh dao")) && !slices.ContainsFunc(t.steps[i+1:], receives) {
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
	// IsOutside marks a body that no district binds. The desk asks it, and records its answer.
	IsOutside bool `json:"outside"`
}

// proposedActor returns the actor of a step with the role that was proposed. One text is several actors if tables give
// it different bodies, as two departments may each have a "Phòng Tổ chức".
func (s *step) proposedActor() Actor {
	w := Actor{Key: i18n.Fold(s.written), Written: s.written, Line: s.line, Answer: Answer{Owner: s.rank}, NamesBody: s.namesBody()}
	if w.NamesBody {
		if w.Answer, w.Key = s.Answer, w.Key+" "+s.Owner; s.IsOutside {
			w.Key += " outside"
		}
	}
	return w
}

// keepOwner gives a step the role that its actor has in the amended procedure, and reports whether it did. A row that
// is only reworded keeps a role that differs from the proposed one, because somebody has corrected it.
func (t *table) keepOwner(s *step) bool {
	old := t.amends.table.steps
	isWritten := func(o step) bool { return i18n.Fold(o.written) == i18n.Fold(s.written) }
	j := slices.IndexFunc(old, func(o step) bool { return o.name == s.name && o.written != "" && o.means(&s.mention) })
	if j >= 0 && !isWritten(old[j]) && t.amends.answers[j] != s.Answer {
		t.note("line %d now says «%s»; its role stays %s as in the published version", s.line, shorten(s.written, 80), t.amends.answers[j].Owner)
	} else if j = slices.IndexFunc(old, isWritten); j < 0 {
		return false
	}
	s.Answer, s.isSettled = t.amends.answers[j], true
	return true
}

// setOwners gives each step its role, and returns the actors that are new to the catalogue.
func (t *table) setOwners(o *Options, known map[string][]Answer) (unconfirmed []Actor) {
	own := readActor(cmp.Or(o.Bodies[t.index], o.Body))
	if own.agency.kind == unknownKind { // a division without its "Phòng"
		own = readActor("Phòng " + cmp.Or(o.Bodies[t.index], o.Body))
	}
	t.hasOwnBody = o.Bodies[t.index] != ""
	t.propose(own)
	for i := range t.steps {
		s := &t.steps[i]
		w := s.proposedActor()
		if t.amends != nil && s.written != "" && t.keepOwner(s) {
			continue
		}
		if len(known[w.Key]) == 1 {
			w.Answer = known[w.Key][0]
		} else if s.written != "" {
			if answer, isAnswered := o.Answers[w.Key]; isAnswered && answer.Owner != "" {
				w.Answer = answer
			}
			unconfirmed = append(unconfirmed, w)
		}
		if s.isSettled = w.NamesBody || w.IsOutside || w.Owner == desk || strings.Contains(w.Owner, "@"); s.isSettled {
			s.Answer = w.Answer
		} else {
			s.rank = w.Owner
		}
	}
	t.propose(own)
	if last := &t.steps[len(t.steps)-1]; last.name == collect && last.IsOutside {
		t.note("line %d: «%s» is an outside body, so the desk hands over the result", last.line, shorten(last.Role, 80))
		last.Answer, last.written = Answer{Owner: desk}, ""
	}
	return unconfirmed
}
