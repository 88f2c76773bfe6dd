//i18n:keep vocabulary

package annex

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// This file is the dictionary of actors. It finds the rank and the bodies in one cell of the column of who acts.

const desk = "one_stop"

// rankWords gives the rank of an actor. The phrase that comes first in the text decides, because the rest says where
// the person works. Among phrases that begin at the same word, the first in this list decides.
var rankWords = []struct {
	rank    string
	phrases []string
}{
	{procedure.RankClerk, []string{"van thu", "bo phan phat hanh"}},
	{desk, deskWords},
	{desk, []string{
		"cong chuc tiep nhan", "can bo tiep nhan", "vien chuc tiep nhan", "cong chuc tra ket qua", "can bo tra ket qua",
		"diem tiep nhan",
	}},
	{procedure.RankHead, []string{
		"lanh dao phong", "lanh dao cac phong", "truong phong", "truong cac phong", "pho phong", "lanh dao bo phan",
		"truong bo phan", "doi truong", "to truong",
		"lanh dao co quan chuyen mon", "lanh dao don vi chuyen mon", "thu truong co quan chuyen mon",
	}},
	{procedure.RankSigner, []string{
		"lanh dao", "chu tich", "giam doc", "thu truong", "nguoi dung dau", "hieu truong", "giam hieu",
		"truong ban", "cuc truong", "hat truong", "bo truong",
		"chanh van phong", "chanh thanh tra", "truong cong an", "chi huy truong", "nguoi co tham quyen", "nguoi ky",
		"tram truong", "thuong truc ubnd", "thuong truc uy ban", "thu tuong",
	}},
	{procedure.RankOfficer, []string{
		"chuyen vien", "cong chuc", "vien chuc", "can bo", "nhan vien", "ccvc", "cbcc",
		"phong chuyen mon", "bo phan chuyen mon",
		"nguoi duoc", "nguoi thu ly", "nguoi xu ly", "nguoi thuc hien", "nguoi lam", "nguoi phu trach",
	}},
}

var deskWords = []string{
	"mot cua", "1 cua", "hanh chinh cong", "tn tkq", "tntkq", "tn va tkq",
	"bptn", "bpmc", "pvhcc", "ttpvhcc", "tthcc", "hcc",
	"bo phan tiep nhan", "bo phan tra ket qua", "tiep nhan va tra ket qua", "tiep nhan ho so", "quay",
}

// abbreviations are those that tables write for posts and bodies. They count only in capitals.
var abbreviations = map[string]string{
	"LĐ": "Lãnh đạo", "LĐP": "Lãnh đạo Phòng", "PTP": "Phó Trưởng phòng",
	"CV": "Chuyên viên", "CC": "Công chức", "CB": "Cán bộ", "VT": "Văn thư",
	"CT": "Chủ tịch", "PCT": "Phó Chủ tịch",
	"GĐ": "Giám đốc", "PGĐ": "Phó Giám đốc", "BGĐ": "Giám đốc", "CVP": "Chánh Văn phòng",
	"VP": "Văn phòng", "CN": "Chi nhánh", "CNVPĐKĐĐ": "Chi nhánh", "BQL": "Ban Quản lý", "TP": "Trưởng phòng",
}

var (
	// profession matches a post such as "Kiểm lâm viên" or "Thanh tra viên".
	profession = pattern(`(?i)^\p{L}+ \p{L}+ viên\b`)
	// board matches the leaders of an agency, who are no body of their own.
	board = pattern(`(?i)\bban (giám (?:đốc|hiệu)|lãnh đạo)`)
)

// inFull returns an actor with the usual words for its post. An abbreviation counts only before the name of a body
// begins, because "Sở CT" has no chair and "UBND TP" no head of a division.
func inFull(text string) string {
	text = board().ReplaceAllString(profession().ReplaceAllString(text, "Chuyên viên"), "$1")
	list := strings.Fields(text)
	for i, word := range list {
		if kind, _, _ := phrase(list[i:]).kind(); kind != "" {
			break
		}
		if full := abbreviations[strings.TrimRight(word, ".,")]; full != "" && (i == 0 || !strings.HasPrefix(word, "TP")) {
			list[i] = full
		}
	}
	return strings.Join(list, " ")
}

// rankOf returns the rank that an actor names, or the desk, or "".
func rankOf(text string) string {
	plain := " " + words(inFull(text)) + " "
	rank := ""
	earliest := len(plain)
	for _, candidate := range rankWords {
		for _, p := range candidate.phrases {
			if i := strings.Index(plain, " "+p+" "); i >= 0 && i < earliest {
				rank = candidate.rank
				earliest = i
			}
		}
	}
	if rank != procedure.RankOfficer {
		return rank
	}

	// An officer may sit at the desk or be a clerk. But a division ("phòng") too receives cases ("tiếp nhận hồ sơ"), so
	// beside a division that phrase of deskWords does not count: "Chuyên viên Phòng Kinh tế tiếp nhận hồ sơ" stays an
	// officer. So does a division's officer who is named before a clerk, who is then taken for another person.
	withoutReceiving := strings.Replace(plain, " tiep nhan ho so ", " ", 1)
	switch {
	case has(plain, "phong") && !has(withoutReceiving, deskWords...):
		return rank
	case has(plain, deskWords...):
		return desk
	case has(plain, "van thu"):
		return procedure.RankClerk
	}
	return rank
}

// body is an agency or one of its divisions, as an actor names it.
type body struct {
	kind string // the words that say what it is, such as "so" or "phong"
	name string // the words after them, such as "y_te"; "" in "Lãnh đạo Sở"
	// initials are those of the name. They stand for one that is too long for a role.
	initials string
}

// The bodies that an actor can mean in many ways.
var (
	communeCommittee = body{kind: "ubnd", name: "xa"}
	provinceOffice   = body{kind: "van_phong_ubnd", name: "tinh"}
	serviceCentre    = body{kind: "trung_tam", name: "pvhcc"}
	consulted        = body{kind: "co_quan", name: "phoi_hop"}
	anyAgency        = body{kind: "co_quan"}
)

func (b body) isZero() bool { return b.kind == "" }

// is reports whether two actors name the same body.
func (b body) is(o body) bool { return b.kind == o.kind && b.name == o.name }

// needsName reports whether the words could mean any body of their kind.
func (b body) needsName() bool {
	return b.name == "" && slices.Contains(kindsThatNeedName, b.kind)
}

var kindsThatNeedName = []string{
	"", "so", "chi_cuc", "cuc", "ban", "trung_tam", "co_so", "truong", "co_quan", "bo", "ubnd", "van_phong_ubnd",
	"hat", "tram",
}

// isCommittee reports whether b is a People's Committee of any level, or the office of one.
func (b body) isCommittee() bool { return b.kind == "ubnd" || b.kind == provinceOffice.kind }

// isUnspecified reports whether the words do not even say what kind of body b is.
func (b body) isUnspecified() bool { return b.isZero() || b.is(anyAgency) }

// maxName is the most letters of a body's own name in a role. A longer one is written in initials.
const maxName = 22

// id returns the name of the body in a role.
func (b body) id() string {
	name := b.name
	if len(name) > maxName {
		name = b.initials[:min(len(b.initials), maxName)]
	}
	if b.kind == "phong" || b.kind == unknownKind {
		return name
	}
	return strings.TrimSuffix(b.kind+"_"+name, "_")
}

// unknownKind is the kind of an actor in which no rank and no body is recognised. Its words are taken for a body, so
// that it shares a role with nobody else.
const unknownKind = "?"

// The words that begin the name of a body, with its kind. They keep their accents, because "sở" is not "số" or "sơ".
var (
	divisionKinds = map[string]string{
		"phòng": "phong", "bộ phận": "phong", "đội": "doi", "tổ": "to",
		"văn phòng": "van_phong", "thanh tra": "thanh_tra",
	}
	agencyKinds = map[string]string{
		"sở": "so", "chi cục": "chi_cuc", "cục": "cuc", "ban": "ban", "trung tâm": "trung_tam", "bộ": "bo",
		"ubnd": "ubnd", "ủy ban": "uy_ban", "văn phòng ubnd": "van_phong_ubnd", "vp ubnd": "van_phong_ubnd",
		"văn phòng đăng ký": "van_phong_dang_ky", "vpđkđđ": "van_phong_dang_ky", "vpđk": "van_phong_dang_ky",
		"chi nhánh văn phòng": "chi_nhanh", "chi nhánh": "chi_nhanh", "thanh tra tỉnh": "thanh_tra_tinh",
		"cơ quan": "co_quan", "đơn vị": "co_quan", "cơ sở": "co_so", "nhà trường": "truong", "trường": "truong",
		"công an": "cong_an", "hội đồng": "hoi_dong", "hội": "hoi", "thuế": "thue",
		"hạt": "hat", "trạm": "tram", "bệnh viện": "benh_vien",
		"quỹ": "quy", "bảo hiểm xã hội": "bhxh", "bhxh": "bhxh",
		"kho bạc": "kho_bac", "ngân hàng": "ngan_hang", "công ty": "cong_ty", "bưu điện": "buu_dien",
		"hđnd": "hdnd", "hội đồng nhân dân": "hdnd",
	}
	// compounds are single words of two or three syllables, of which one alone would begin or end a name.
	compounds = []string{
		"cán bộ", "nội bộ", "đường bộ", "trường hợp", "môi trường", "thị trường", "tổ chức", "xã hội",
		"văn xã", "hợp tác xã", "trụ sở", "sở hữu", "ban hành",
		"đăng ký", "cung cấp", "công trình", "phòng chống", "quốc phòng", "dự phòng", "có công",
	}
	// nameEnds end the name of a body, and actions do so unless they are capitalised like a name.
	nameEnds = []string{
		"sở", "ubnd", "chi cục", "cục", "văn phòng", "phòng", "trung tâm", "ban", "cơ quan", "công an",
		"tỉnh", "thành phố", "xã", "phường", "chuyên môn",
		"lãnh đạo", "giám đốc", "giám hiệu", "trưởng", "phó",
		"chuyên viên", "công chức", "viên chức", "văn thư", "một cửa",
	}
	actions = []string{
		"được", "phụ trách", "xem xét", "phân công", "thụ lý", "xử lý",
		"tại", "của", "thuộc", "hoặc", "có", "nơi", "trình", "ký", "cấp", "các", "giải quyết",
		"thực hiện", "chủ trì", "phối hợp", "liên quan", "nghiệp vụ", "chức năng",
		"thẩm định", "tiếp nhận", "kiểm tra", "duyệt", "phê duyệt", "chuyển", "trả",
	}
)

var (
	// spellings makes one form of the names that have several.
	spellings = pattern(`(?i)(?:(?:hđnd|hội đồng nhân dân)[ ,&–-]*(?:và )?)?(?:(?:ủy|uỷ) ban nhân dân|ubnd)`)
	// syllable matches a syllable or an abbreviation, or a mark that ends a name.
	syllable    = pattern(`[\p{L}\p{N}]+|[;/:]`)
	ofCommune   = pattern(`(?:^| )(?:xa|phuong|dac khu)(?: |$)`)
	notCommunes = strings.NewReplacer(
		"xa hoi", "", "van xa", "", "hop tac xa", "",
		"dia phuong", "", "phuong tien", "", "phuong an", "",
	)
)

// phrase is an actor in syllables.
type phrase []string

// starts returns the number of syllables of the longest of some lower-case phrases that p begins with, or 0.
func (p phrase) starts(phrases ...string) int {
	for n := min(len(p), 4); n > 0; n-- {
		if slices.Contains(phrases, p.text(n)) {
			return n
		}
	}
	return 0
}

func (p phrase) text(n int) string { return strings.ToLower(strings.Join(p[:n], " ")) }

// kind returns the kind of the body whose name begins p, and the number of syllables that say the kind.
func (p phrase) kind() (kind string, isDivision bool, n int) {
	for n = min(len(p), 4); n > 0; n-- {
		if kind := agencyKinds[p.text(n)]; kind != "" {
			return kind, false, n
		} else if kind := divisionKinds[p.text(n)]; kind != "" {
			return kind, true, n
		}
	}
	return "", false, 0
}

// name returns the body of a kind whose name begins p, and the rest of p.
func (p phrase) name(kind string) (body, phrase) {
	named := body{kind: kind}
	hasLowerCase := strings.ContainsFunc(strings.Join(p, ""), unicode.IsLower)

	var parts []string
	// The bound on the words ends a name that runs on into a sentence without any word that endsName knows.
	for len(p) > 0 && len(parts) < 16 {
		// A compound is taken whole, because one of its syllables alone could end the name.
		length := p.starts(compounds...)
		if length == 0 && p.endsName(kind) {
			break
		}
		length = max(length, 1)

		for _, written := range p[:length] {
			word := i18n.Fold(written)
			// "và" (and) is left out, so that a name is the same whether it is written with "và" or with a dash.
			// The name goes into a role, so a word that does not fold to plain letters and digits is left out too.
			if word == "va" || !isAlphanumeric(word) {
				continue
			}
			parts = append(parts, word)

			// An abbreviation enters the initials whole, so that "VHXH" has those of "Văn hóa - Xã hội".
			// If the phrase is all in capitals, only the lack of a vowel marks an abbreviation.
			// A single capital is none: it may be a syllable, as in "Y tế".
			isInCapitals := len(word) > 1 && written == strings.ToUpper(written)
			if isInCapitals && (hasLowerCase || !strings.ContainsAny(word, "aeiouy")) {
				named.initials += word
			} else {
				named.initials += word[:1]
			}
		}
		p = p[length:]
	}

	named.name = strings.Join(parts, "_")
	return named, p
}

// endsName reports whether the name of a body of the given kind ends where p begins.
func (p phrase) endsName(kind string) bool {
	isMark := i18n.Fold(p[0]) == ""
	isAction := p[0] == strings.ToLower(p[0]) && p.starts(actions...) > 0
	if isMark || isAction || p.starts(nameEnds...) > 0 {
		return true
	}

	nextKind, _, _ := p.kind()
	return kind == anyAgency.kind && nextKind != ""
}

// isAlphanumeric reports whether a word has only the letters a to z and digits.
func isAlphanumeric(word string) bool {
	return strings.Trim(word, "abcdefghijklmnopqrstuvwxyz0123456789") == ""
}

// ledBody returns the body of an unknown kind whose name follows a leader's post, as in "Chủ tịch Mặt trận xã", or the
// zero body. Its leader is not one of the committee's.
func (p phrase) ledBody() body {
	for ; len(p) > 0; p = p[1:] {
		postLength := p.starts("chủ tịch", "lãnh đạo", "chỉ huy trưởng")
		rest := p[postLength:]
		if postLength == 0 || len(rest) == 0 {
			continue
		}
		if isCapitalised := rest[0] != strings.ToLower(rest[0]); !isCapitalised {
			continue
		}

		led, _ := rest.name(unknownKind)
		if led.name != "" && !hasPrefix(led.name, "ub", "pct", "dac_khu", "thi_tran", "cap") {
			return led
		}
	}
	return body{}
}

// bodyTitle returns an actor from where it names a body, or "" if it names none.
func bodyTitle(text string) string {
	for p := phrase(strings.Fields(text)); len(p) > 0; p = p[max(p.starts(compounds...), 1):] {
		if kind, _, _ := p.kind(); kind != "" && p.starts(compounds...)+p.starts("bộ phận", "phòng chuyên môn") == 0 {
			return i18n.Capitalise(shorten(strings.TrimRight(strings.Join(p, " "), "."), 80))
		}
	}
	return ""
}

// mention is what an actor says by itself.
type mention struct {
	rank             string
	division, agency body
	// isOfCommune and isOfProvince report whether it names that level.
	isOfCommune, isOfProvince bool
}

// readActor returns the rank and the bodies that an actor names. Of several people it takes one rank (see rankOf), but
// the bodies may come from any of them. An actor without a rank is an officer.
func readActor(text string) mention {
	text = inFull(text)
	plain := words(text)
	actor := mention{
		rank:         rankOf(text),
		isOfCommune:  ofCommune().MatchString(notCommunes.Replace(plain)),
		isOfProvince: has(plain, "tinh", "thanh pho", "tp"),
	}

	syllables := syllablesOf(text)
	actor.readBodies(syllables)
	// A leader may lead a body of a kind that is not listed. With no body, they would pass for the table's own signer.
	if actor.rank == procedure.RankSigner && actor.hasNoBody() {
		actor.agency = syllables.ledBody()
	}
	actor.place(plain)

	switch {
	case actor.rank == desk:
		// A desk's role ignores its bodies. A department ("Sở") is kept: it shows the table's level and agency.
		actor.division = body{}
		if actor.agency.kind != "so" {
			actor.agency = body{}
		}
	case actor.rank == procedure.RankClerk:
		actor.division = body{} // an agency has one registry
	case actor.rank == procedure.RankSigner && (!actor.division.isZero() || actor.agency.is(serviceCentre)):
		// The leader of a division or of the service centre does not sign for the agency.
		actor.rank = procedure.RankHead
	case actor.rank == "" && actor.hasNoBody() && !has(plain, "phong") && plain != "":
		// Nothing was recognised, so the words themselves name the body: see unknownKind. A bare "Phòng" has no body
		// either, because readBodies drops it, but it means the table's own division. Like an empty cell, it stays a
		// plain officer, whose body the table supplies.
		beginning := phrase(strings.Fields(shorten(plain, maxName+1)))
		actor.agency, _ = beginning.name(unknownKind)
		// The body of a role must begin with a letter. If no word is left, or the first is a number, the actor joins
		// the consulted bodies instead, which have a valid name and are outside.
		if actor.agency.name == "" || actor.agency.name[0] <= '9' {
			actor.agency = consulted
		}
	}

	actor.rank = cmp.Or(actor.rank, procedure.RankOfficer)
	return actor
}

// syllablesOf splits an actor into syllables. It drops what stands in brackets, and writes a committee as "UBND".
func syllablesOf(text string) phrase {
	text = brackets().ReplaceAllString(shorten(text, 300), " ")
	text = spellings().ReplaceAllString(text, "UBND")
	return syllable().FindAllString(text, -1)
}

func (m *mention) hasNoBody() bool { return m.division.isZero() && m.agency.isZero() }

// readBodies takes a division and an agency from a phrase: the first of each, unless that is too vague.
func (m *mention) readBodies(rest phrase) {
	for len(rest) > 0 {
		kind, isDivision, kindLength := rest.kind()
		// Skip a syllable that begins no body, and a compound such as "cán bộ", whose "bộ" is no ministry.
		if compoundLength := rest.starts(compounds...); compoundLength > 0 || kindLength == 0 {
			rest = rest[max(compoundLength, 1):]
			continue
		}

		var found body
		found, rest = rest[kindLength:].name(kind)
		if isDivision {
			// A bare "Phòng" does not say which division it is.
			isAnyDivision := kind == "phong" && found.name == ""
			if m.division.isZero() && !isAnyDivision {
				m.division = found
			}
			continue
		}

		// An agency that still needs a name yields to a later one that needs none. If there is no agency yet, or not
		// even its kind is known, any will do. A committee stays, because place finds its level in the other words.
		isReplaceable := m.agency.needsName() && !m.agency.isCommittee()
		isMorePrecise := !found.needsName() || m.agency.isUnspecified()
		if isReplaceable && isMorePrecise {
			m.agency = found
		}
	}
}

// place completes the bodies of an actor from its other words, which come from [words].
func (m *mention) place(plain string) {
	m.placeAgency(plain)

	// A commune's officer may be called after a field of work, as in "Công chức Văn hóa - Xã hội".
	mayBeOfCommune := m.agency.isZero() || m.agency.is(communeCommittee)
	if m.division.isZero() && m.rank == procedure.RankOfficer && mayBeOfCommune {
		for _, d := range communeDivisions {
			if has(plain, d.fields...) {
				m.division = d.body
			}
		}
	}
}

// placeAgency gives one form to agencies that tables write in several ways, and supplies an agency that the actor's
// words only imply.
func (m *mention) placeAgency(plain string) {
	// A committee ("Ủy ban") without a name of its own is short for the People's Committee.
	if m.agency.is(body{kind: "uy_ban"}) {
		m.agency.kind = "ubnd"
	}

	kind := m.agency.kind
	isCommittee := m.agency.isCommittee()
	isAtDesk := has(plain, deskWords...)
	namesCouncil := has(plain, "hdnd", "hoi dong nhan dan")

	switch {
	case m.rank == desk: // readActor settles the bodies of the desk
	case isAtDesk && m.rank == procedure.RankSigner:
		// A leader at the desk leads the service centre, and readActor then makes them a head.
		m.agency = serviceCentre
	case isAtDesk && m.rank == procedure.RankClerk && kind == serviceCentre.kind:
		// "Văn thư Trung tâm Phục vụ hành chính công" issues the papers of the agency that has the case, and would
		// otherwise count as another body. Without an agency, the clerk belongs to the signer before.
		m.agency = body{}
	case m.rank == "" && m.meansConsultedBodies(plain):
		// An actor with a rank is a person in one body, even if its words mention consulting.
		m.division = body{}
		m.agency = consulted
	case kind == provinceOffice.kind && (m.isOfCommune || (namesCouncil && !m.isOfProvince)):
		// In a commune, the office is a division of the committee. It serves the council too and is called "Văn phòng
		// HĐND và UBND", so such a name is taken for a commune's unless the words name the province.
		m.division = body{kind: "van_phong"}
		m.agency = communeCommittee
	case m.isOfCommune && (m.agency.isZero() || isCommittee):
		// Only a committee, or no agency at all, means the commune's committee. Another agency at that level, such as
		// "Công an xã", stays a body of its own.
		m.agency = communeCommittee
	case isCommittee && has(plain, "huyen"):
		// In this case and the next two, a committee is named by its level alone. Without one, its table supplies it.
		// The lowest level in the words wins, because a place is written with those above it: "UBND huyện A, tỉnh B".
		m.agency = body{kind: kind, name: "huyen"}
	case isCommittee && m.isOfProvince:
		m.agency = body{kind: kind, name: "tinh"}
	case isCommittee:
		m.agency = body{kind: kind}
	case kind == "van_phong_dang_ky": // a province has one, whichever way it is written
		m.agency = body{kind: kind}
	case kind == "chi_nhanh" && (m.agency.name == "" || hasPrefix(m.agency.name, "vpdk", "dang_ky", "dk")):
		// A branch without a name, or whose name begins with "đăng ký" (registration) or an abbreviation that has it,
		// is taken for that of the land registry.
		m.agency = body{kind: kind, name: "dang_ky_dat_dai"}
	case kind == "cong_an" && m.agency.name == "" && m.isOfCommune != m.isOfProvince:
		// The police are named by their level, if the words give exactly one.
		m.agency.name = "tinh"
		if m.isOfCommune {
			m.agency.name = "xa"
		}
	case m.agency.isZero() && has(plain, "giam doc", "thu truong"):
		// A commune has no director or chief, so this is some other agency, which hints at the province's level.
		m.agency = anyAgency
	case m.agency.isZero() && has(plain, "hieu truong"): // a principal implies a school
		m.agency = body{kind: "truong"}
	}
}

// meansConsultedBodies reports whether an actor stands for whichever bodies are asked, as "các sở, ngành" and
// "cơ quan liên quan" do.
func (m *mention) meansConsultedBodies(plain string) bool {
	if begins(plain, "cac so", "cac co quan", "cac don vi", "cac ban", "so ban nganh", "so nganh") {
		return true
	}
	return m.agency.needsName() && m.division.isZero() && has(plain, "phoi hop", "lien quan", "y kien")
}

// communeDivisions are the three divisions of a commune's committee, with the fields that their officers are called
// after (Decree 150/2025/NĐ-CP, articles 15 and 16). In a ward, Kinh tế is called Kinh tế, Hạ tầng và Đô thị.
var communeDivisions = []struct {
	body          body
	names, fields []string
}{
	{body{kind: "van_phong"}, nil, []string{"tu phap", "ho tich"}},
	{body{kind: "phong", name: "kinh_te"}, []string{"kinh_te", "kt"}, []string{
		"kinh te", "dia chinh", "cong chuc nong nghiep", "cong chuc xay dung", "cong chuc moi truong", "cong chuc tai chinh",
	}},
	{body{kind: "phong", name: "van_hoa_xa_hoi"}, []string{"van_hoa", "vh"}, []string{
		"van hoa", "vhxh", "vh xh", "cong chuc lao dong", "cong chuc noi vu", "cong chuc giao duc",
	}},
}

// inCommune returns the division of a commune that b is another name of, or else b.
func (b body) inCommune() body {
	for _, d := range communeDivisions {
		if b.kind == d.body.kind && (d.names == nil || hasPrefix(b.name, d.names...)) {
			return d.body
		}
	}
	return b
}
