//i18n:keep vocabulary

package annex

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file parses actors. An actor is the text that says who does a step, such as "Chuyên viên Phòng Kinh tế" (officer
// of the economic division). The parser uses a dictionary of Vietnamese phrases to find the person's rank and the
// government bodies that the text names.

const desk = "one_stop"

// rankWords lists the Vietnamese job titles that indicate each rank, without accents. The front desk is treated as a
// rank here.
//
// If a person's description matches several titles, rankOf uses the leftmost match, because the later words say where
// the person works. Ties are broken by the order of this list.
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

// abbreviations gives the full form of abbreviated job titles and government bodies. Lookups are case-sensitive.
var abbreviations = map[string]string{
	"LĐ": "Lãnh đạo", "LĐP": "Lãnh đạo Phòng", "PTP": "Phó Trưởng phòng",
	"CV": "Chuyên viên", "CC": "Công chức", "CB": "Cán bộ", "VT": "Văn thư",
	"CT": "Chủ tịch", "PCT": "Phó Chủ tịch",
	"GĐ": "Giám đốc", "PGĐ": "Phó Giám đốc", "BGĐ": "Giám đốc", "CVP": "Chánh Văn phòng",
	"VP": "Văn phòng", "CN": "Chi nhánh", "CNVPĐKĐĐ": "Chi nhánh", "BQL": "Ban Quản lý", "TP": "Trưởng phòng",
}

var (
	// profession matches a specialist's job title, such as "Kiểm lâm viên" (forest ranger) or "Thanh tra viên"
	// (inspector).
	profession = pattern(`(?i)^\p{L}+ \p{L}+ viên\b`)
	// board matches a name for an agency's leaders, such as "Ban giám đốc" (board of directors). The word "ban" must be
	// dropped, because it would be parsed as a separate agency.
	board = pattern(`(?i)\bban (giám (?:đốc|hiệu)|lãnh đạo)`)
)

// inFull standardises the job title in the given text, using the words in rankWords. For example, "CV Phòng Kinh tế"
// becomes "Chuyên viên Phòng Kinh tế" (officer of the economic division).
//
// Abbreviations are expanded only until the name of an organisation begins, because they mean something else inside a
// name. For example, "CT" alone means a chair, but "Sở CT" is a department. "TP" (head of a division) is expanded only
// as the first word, because it also abbreviates "thành phố" (city).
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

// rankOf returns the rank of the person whom a table cell describes, or "" if it recognises no job title. For example,
// "Trưởng phòng Kinh tế" (head of the economic division) gives [procedure.RankHead]. Staff of the front desk get the
// pseudo-rank [desk].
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

	// A general word for an officer, such as "công chức" (civil servant), can also describe front-desk staff or a
	// clerk. The other words decide:
	//
	//   - A text that names a division ("phòng") but not the desk means an officer. The words "tiếp nhận hồ sơ"
	//     (receives cases) are not taken as the desk's name here, because divisions receive cases too.
	//   - Otherwise a mention of the desk, or else of a clerk ("văn thư"), gives the rank.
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

// body is a government agency or a division of an agency, parsed from the text that says who does a step. For example,
// "Sở Y tế" (Department of Health) has the kind "so" and the name "y_te".
type body struct {
	kind string // the type of body, such as "so" (department) or "phong" (division)
	name string // empty if the text gives only the kind, as in "Lãnh đạo Sở"
	// initials holds the initials of name. Role names use the initials if name is too long.
	initials string
}

// Canonical values for government bodies that tables describe in many different ways. In order, they are:
//
//   - a commune's People's Committee
//   - the office of the province's People's Committee
//   - the public service centre, where the front desk is
//   - unnamed outside bodies that are asked for an opinion
//   - an agency of no particular type
var (
	communeCommittee = body{kind: "ubnd", name: "xa"}
	provinceOffice   = body{kind: "van_phong_ubnd", name: "tinh"}
	serviceCentre    = body{kind: "trung_tam", name: "pvhcc"}
	consulted        = body{kind: "co_quan", name: "phoi_hop"}
	anyAgency        = body{kind: "co_quan"}
)

func (b body) isZero() bool { return b.kind == "" }

// is reports whether b and o have the same kind and name.
func (b body) is(o body) bool { return b.kind == o.kind && b.name == o.name }

// needsName reports whether b lacks the name that is needed to identify it. For example, "Sở" (department) alone could
// be any department.
func (b body) needsName() bool {
	return b.name == "" && slices.Contains(kindsThatNeedName, b.kind)
}

var kindsThatNeedName = []string{
	"", "so", "chi_cuc", "cuc", "ban", "trung_tam", "co_so", "truong", "co_quan", "bo", "ubnd", "van_phong_ubnd",
	"hat", "tram",
}

// isCommittee reports whether b is a People's Committee at any level, or a committee's office.
func (b body) isCommittee() bool { return b.kind == "ubnd" || b.kind == provinceOffice.kind }

// isUnspecified reports whether b is zero or is only called "cơ quan" (agency), so that even its kind is unknown.
func (b body) isUnspecified() bool { return b.isZero() || b.is(anyAgency) }

// maxName is the maximum length of an agency's or division's name within a role name. Longer names become initials.
const maxName = 22

// id returns the identifier that represents b in role names. It joins b's kind and name, so "Sở Y tế" (Department of
// Health) gives "so_y_te". The kind is omitted if it is unknown or is "phong" (division), so "Phòng Kinh tế" gives
// "kinh_te". A long name is replaced by its initials.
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

// unknownKind is the body.kind that is used when the parser does not recognise the type of organisation. The
// unrecognised words become the body's name, so that the step is not given to another body's role by mistake.
const unknownKind = "?"

// Word lists for finding the names of government bodies in Vietnamese text. divisionKinds and agencyKinds map the words
// that begin a name to a body.kind. All the lists keep their accents, because "sở" (department) differs from "số"
// (number) only in its accents.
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
	// compounds lists words of several syllables that must not be split, because one syllable alone could be mistaken
	// for the start or end of a name. For example, "cán bộ" (official) contains "bộ" (ministry).
	compounds = []string{
		"cán bộ", "nội bộ", "đường bộ", "trường hợp", "môi trường", "thị trường", "tổ chức", "xã hội",
		"văn xã", "hợp tác xã", "trụ sở", "sở hữu", "ban hành",
		"đăng ký", "cung cấp", "công trình", "phòng chống", "quốc phòng", "dự phòng", "có công",
	}
	// nameEnds lists words that show that a body's name has ended. The words in actions also end a name, but only if
	// they are written in lower case.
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
	// spellings matches the various ways to write "UBND" (People's Committee).
	spellings = pattern(`(?i)(?:(?:hđnd|hội đồng nhân dân)[ ,&–-]*(?:và )?)?(?:(?:ủy|uỷ) ban nhân dân|ubnd)`)
	// syllable matches a syllable, an abbreviation, or a punctuation mark that ends a name.
	syllable    = pattern(`[\p{L}\p{N}]+|[;/:]`)
	ofCommune   = pattern(`(?:^| )(?:xa|phuong|dac khu)(?: |$)`)
	notCommunes = strings.NewReplacer(
		"xa hoi", "", "van xa", "", "hop tac xa", "",
		"dia phuong", "", "phuong tien", "", "phuong an", "",
	)
)

// phrase is Vietnamese text that has been split into syllables, such as ["Phòng", "Kinh", "tế"].
type phrase []string

// starts checks whether p begins with one of the given phrases. It returns the number of syllables in the longest
// match, or 0 if there is no match. The phrases must be in lower case, and have at most four syllables.
func (p phrase) starts(phrases ...string) int {
	for n := min(len(p), 4); n > 0; n-- {
		if slices.Contains(phrases, p.text(n)) {
			return n
		}
	}
	return 0
}

func (p phrase) text(n int) string { return strings.ToLower(strings.Join(p[:n], " ")) }

// kind recognises a type of government body at the start of p, such as "Sở" (department) or "Chi cục" (sub-department).
// It returns the corresponding body.kind and the number of syllables that matched. The kind is "" if nothing matches.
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

// name parses the name of a government body at the start of p, and returns the body and the remaining syllables. The
// caller has already consumed the words that give the kind. For example, after "Sở" (department), the syllables "Y tế"
// (health) give the name "y_te".
func (p phrase) name(kind string) (body, phrase) {
	named := body{kind: kind}
	hasLowerCase := strings.ContainsFunc(strings.Join(p, ""), unicode.IsLower)

	var parts []string
	// Stop after 16 syllables, in case the name runs into a sentence that endsName does not recognise.
	for len(p) > 0 && len(parts) < 16 {
		// Consume a compound word whole, because one of its syllables alone could end the name.
		length := p.starts(compounds...)
		if length == 0 && p.endsName(kind) {
			break
		}
		length = max(length, 1)

		for _, written := range p[:length] {
			word := i18n.Fold(written)
			// Skip "và" (and), so that "A và B" and "A - B" give the same name. Also skip syllables with characters
			// that a role name cannot contain.
			if word == "va" || !isAlphanumeric(word) {
				continue
			}
			parts = append(parts, word)

			// Add an abbreviation to the initials whole, so that "VHXH" and "Văn hóa - Xã hội" have the same initials.
			// In text that is all capitals, only a word without vowels counts as an abbreviation. A single capital
			// never counts, because it can be a syllable, as in "Y tế".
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

// endsName reports whether the parser has reached the end of an organisation's name, given the remaining text p. A name
// ends at a punctuation mark, or at a word that starts a new phrase, such as "tỉnh" (province) or "xem xét" (examines).
//
// kind is the organisation's type. After the generic type "cơ quan" (agency), a word for any type of organisation, such
// as "thuế" (tax), also ends the name. Thus "cơ quan thuế" is read as a tax office, and not as an agency named "thuế".
func (p phrase) endsName(kind string) bool {
	isMark := i18n.Fold(p[0]) == ""
	isAction := p[0] == strings.ToLower(p[0]) && p.starts(actions...) > 0
	if isMark || isAction || p.starts(nameEnds...) > 0 {
		return true
	}

	nextKind, _, _ := p.kind()
	return kind == anyAgency.kind && nextKind != ""
}

// isAlphanumeric reports whether word contains only the letters a to z and digits.
func isAlphanumeric(word string) bool {
	return strings.Trim(word, "abcdefghijklmnopqrstuvwxyz0123456789") == ""
}

// ledBody returns the organisation whose capitalised name follows a leader's job title in p, or the zero body if there
// is no such name. For example, "Chủ tịch Mặt trận xã" is the chair of the organisation "Mặt trận".
//
// It is a fallback for types of organisation that the parser does not know. Without it, their leaders would be mistaken
// for leaders of the local government.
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

// bodyTitle extracts an organisation's display title from text that says who does a step. It drops the words before the
// organisation's name, so "Lãnh đạo Sở Y tế" (leader of the Department of Health) becomes "Sở Y tế". It returns "" if
// text names no organisation.
func bodyTitle(text string) string {
	for p := phrase(strings.Fields(text)); len(p) > 0; p = p[max(p.starts(compounds...), 1):] {
		if kind, _, _ := p.kind(); kind != "" && p.starts(compounds...)+p.starts("bộ phận", "phòng chuyên môn") == 0 {
			return i18n.Capitalise(shorten(strings.TrimRight(strings.Join(p, " "), "."), 80))
		}
	}
	return ""
}

// mention is the parsed form of a table cell that says who does a step. It gives the person's rank (such as officer or
// head), agency, and division within that agency.
type mention struct {
	rank             string
	division, agency body
	// isOfCommune and isOfProvince are true if the cell mentions that level of government.
	isOfCommune, isOfProvince bool
}

// readActor parses the text that says who does a step, and returns the person's rank, division and agency. The rank
// defaults to officer.
//
// A text that lists several people still gives one result. The rank is chosen by rankOf, and the division and agency
// can come from any of the people.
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
	// The person is a leader, but the text names no known type of organisation. Look for a name after the job title.
	// Otherwise the leader would be treated as the signer of the office that runs the procedure.
	if actor.rank == procedure.RankSigner && actor.hasNoBody() {
		actor.agency = syllables.ledBody()
	}
	actor.place(plain)

	switch {
	case actor.rank == desk:
		// The front desk belongs to no division or agency. Keep a provincial department ("Sở") anyway, because it shows
		// that the procedure is at the provincial level.
		actor.division = body{}
		if actor.agency.kind != "so" {
			actor.agency = body{}
		}
	case actor.rank == procedure.RankClerk:
		actor.division = body{} // all divisions of an agency share its clerks
	case actor.rank == procedure.RankSigner && (!actor.division.isZero() || actor.agency.is(serviceCentre)):
		// The leader of a division or of the service centre does not sign for the agency.
		actor.rank = procedure.RankHead
	case actor.rank == "" && actor.hasNoBody() && !has(plain, "phong") && plain != "":
		// The text has no known job title or type of organisation, so use its first words as the name of an agency. An
		// empty cell and a bare "Phòng" (division) are excluded, because they mean an officer of the office that runs
		// the procedure.
		beginning := phrase(strings.Fields(shorten(plain, maxName+1)))
		actor.agency, _ = beginning.name(unknownKind)
		// The agency's name becomes part of a role's identifier, and must begin with a letter. If it does not, fall
		// back on the general name for outside bodies that are asked for an opinion.
		if actor.agency.name == "" || actor.agency.name[0] <= '9' {
			actor.agency = consulted
		}
	}

	actor.rank = cmp.Or(actor.rank, procedure.RankOfficer)
	return actor
}

// syllablesOf splits the beginning of text into syllables, so that it can be searched for the names of organisations.
// It first removes text in parentheses, and replaces each spelling of "People's Committee" with the abbreviation
// "UBND".
func syllablesOf(text string) phrase {
	text = brackets().ReplaceAllString(shorten(text, 300), " ")
	text = spellings().ReplaceAllString(text, "UBND")
	return syllable().FindAllString(text, -1)
}

func (m *mention) hasNoBody() bool { return m.division.isZero() && m.agency.isZero() }

// readBodies searches the given phrase for the names of government bodies. It sets m.division to the first division
// found, and m.agency to the first agency. An unnamed body, such as a bare "Sở" (department), can be replaced by a more
// specific body later in the text.
func (m *mention) readBodies(rest phrase) {
	for len(rest) > 0 {
		kind, isDivision, kindLength := rest.kind()
		// Skip syllables that do not begin a name. Skip compound words whole, because the "bộ" in "cán bộ" (official)
		// does not mean a ministry.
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

		// The text names another agency. It replaces m.agency only if m.agency still lacks a name, and the new agency
		// is more precise. A People's Committee is never replaced, because placeAgency later identifies it by its level
		// of government.
		isReplaceable := m.agency.needsName() && !m.agency.isCommittee()
		isMorePrecise := !found.needsName() || m.agency.isUnspecified()
		if isReplaceable && isMorePrecise {
			m.agency = found
		}
	}
}

// place infers a person's agency or division from their job description, when the description does not name it. For
// example, a commune's officer for "địa chính" (land records) belongs to the economic division. plain is the
// description, as normalised by [words].
func (m *mention) place(plain string) {
	m.placeAgency(plain)

	// A commune's officers are often named after their field of work, as in "Công chức Văn hóa - Xã hội".
	mayBeOfCommune := m.agency.isZero() || m.agency.is(communeCommittee)
	if m.division.isZero() && m.rank == procedure.RankOfficer && mayBeOfCommune {
		for _, d := range communeDivisions {
			if has(plain, d.fields...) {
				m.division = d.body
			}
		}
	}
}

// placeAgency normalises m.agency, so that different names for one agency compare equal. It also fills in an agency
// that is only implied: a principal, for example, works at a school.
//
// The receiver was parsed from a table cell that says who does a step. plain is the text of that cell, as normalised by
// [words].
func (m *mention) placeAgency(plain string) {
	// "Ủy ban" (committee) without a name is short for the People's Committee.
	if m.agency.is(body{kind: "uy_ban"}) {
		m.agency.kind = "ubnd"
	}

	kind := m.agency.kind
	isCommittee := m.agency.isCommittee()
	isAtDesk := has(plain, deskWords...)
	namesCouncil := has(plain, "hdnd", "hoi dong nhan dan")

	switch {
	case m.rank == desk: // readActor handles the desk's agency
	case isAtDesk && m.rank == procedure.RankSigner:
		// A "leader of the front desk" leads the service centre, where the desk is. readActor then changes the rank to
		// head.
		m.agency = serviceCentre
	case isAtDesk && m.rank == procedure.RankClerk && kind == serviceCentre.kind:
		// Treat a clerk at the service centre as belonging to no agency, because such a clerk issues documents for
		// whichever agency has the case. The clerk's step is later assigned to the office that did the preceding
		// signing step.
		m.agency = body{}
	case m.rank == "" && m.meansConsultedBodies(plain):
		// The cell refers to unnamed outside bodies that are asked for an opinion. Cells with a job title are excluded,
		// because a job title means a person in one particular body.
		m.division = body{}
		m.agency = consulted
	case kind == provinceOffice.kind && (m.isOfCommune || (namesCouncil && !m.isOfProvince)):
		// The cell names the staff office ("Văn phòng") of a commune's People's Committee, which counts as a division
		// of that committee. A joint office of the council and the committee ("Văn phòng HĐND và UBND") is assumed to
		// be a commune's unless the cell mentions the province.
		m.division = body{kind: "van_phong"}
		m.agency = communeCommittee
	case m.isOfCommune && (m.agency.isZero() || isCommittee):
		// Other agencies of a commune, such as "Công an xã" (commune police), remain separate from its committee.
		m.agency = communeCommittee
	case isCommittee && has(plain, "huyen"):
		// This branch and the next two identify a committee only by its level: "huyen" (former district), "tinh"
		// (province) or none. The lowest level wins, because an address also lists the higher levels: "UBND huyện A,
		// tỉnh B".
		m.agency = body{kind: kind, name: "huyen"}
	case isCommittee && m.isOfProvince:
		m.agency = body{kind: kind, name: "tinh"}
	case isCommittee:
		m.agency = body{kind: kind}
	case kind == "van_phong_dang_ky": // a province has only one land registry
		m.agency = body{kind: kind}
	case kind == "chi_nhanh" && (m.agency.name == "" || hasPrefix(m.agency.name, "vpdk", "dang_ky", "dk")):
		// Assume that a branch belongs to the land registry if it has no name, or if its name begins with "đăng ký"
		// (registration) or an abbreviation of that word.
		m.agency = body{kind: kind, name: "dang_ky_dat_dai"}
	case kind == "cong_an" && m.agency.name == "" && m.isOfCommune != m.isOfProvince:
		// Name the police after their level of government, if the text gives exactly one level.
		m.agency.name = "tinh"
		if m.isOfCommune {
			m.agency.name = "xa"
		}
	case m.agency.isZero() && has(plain, "giam doc", "thu truong"):
		// A commune has no director or chief, so assign this person to an unnamed agency. [mention.level] treats the
		// leader of such an agency as provincial.
		m.agency = anyAgency
	case m.agency.isZero() && has(plain, "hieu truong"): // a principal implies a school
		m.agency = body{kind: "truong"}
	}
}

// meansConsultedBodies reports whether a step is done by unnamed outside bodies that are asked for their opinion.
// Examples are "các sở, ngành" (the departments) and "cơ quan liên quan" (the agencies concerned).
//
// plain is the text that says who does the step, normalised by [words]. m is the parsed form of the same text.
func (m *mention) meansConsultedBodies(plain string) bool {
	if begins(plain, "cac so", "cac co quan", "cac don vi", "cac ban", "so ban nganh", "so nganh") {
		return true
	}
	return m.agency.needsName() && m.division.isZero() && has(plain, "phoi hop", "lien quan", "y kien")
}

// communeDivisions lists the three divisions of a commune's government (Decree 150/2025/NĐ-CP, articles 15 and 16): the
// general office, economic affairs, and culture and society.
//
// An imported table may identify a division by its name or by an officer's area of work. In each element, "names" holds
// prefixes of the name, and "fields" holds the areas of work. Prefixes are needed because names vary: an urban ward
// calls its economic division "Kinh tế, Hạ tầng và Đô thị".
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

// inCommune returns the standard name for b, if b is one of the three divisions of a commune's government. For example,
// "Phòng VHXH" and "Phòng Văn hóa" are the same division. Any other body is returned unchanged.
func (b body) inCommune() body {
	for _, d := range communeDivisions {
		if b.kind == d.body.kind && (d.names == nil || hasPrefix(b.name, d.names...)) {
			return d.body
		}
	}
	return b
}
