//i18n:keep vocabulary

package annex

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// This file proposes the row that decides a case. A row that is too early lets the result leave before the decision,
// whereas a row that is too late only delays it. So every doubt is resolved in favour of the later row.

// The patterns read the result of [accented], because "ký" is not "kỹ" and "trả" is not "tra".
var (
	// noAct matches compounds and phrases that contain the word for an act, although nobody performs it in this row.
	noAct = pattern(` (?:(?:đăng|chữ|thư) ký|ký (?:nháy|tắt|nhận|hiệu|quỹ|gửi|sổ|giao nhận|bàn giao|vào sổ)|(?:quy|quá|công|chương|giải|xuất|lộ) trình|trình (?:tự|độ)` +
		`|(?:xác|công|chứng) nhận|chuyển (?:mục đích|nhượng|đổi)|lưu (?:hành|trú)|(?:vào|ghi) sổ hộ tịch` +
		`|(?:kết quả|thông tin|phần mềm|thời gian|thời hạn|quá trình|tiến độ) (?:giải quyết|xử lý|thẩm định|phê duyệt)|(?:giải quyết|xử lý) (?:tthc|thủ tục hành chính) (?:cho|về|đến)` +
		`|(?:đã|được|sau khi)(?: [^ ,]+){0,8}? (?:phê duyệt|duyệt|ký|ban hành|giải quyết|xử lý|thẩm định)(?: ban hành)?) `)
	// preamble matches a first clause that says what happened before the row.
	preamble = pattern(`^ (?:sau khi|khi|căn cứ|trên cơ sở) [^,]*,`)
	// plainWords shortens phrases that would hide an act or feign one.
	plainWords = strings.NewReplacer(
		"quyết định phê duyệt", "quyết định", "văn bản phê duyệt", "văn bản", "xem xét , ", "xem xét ", "xem xét và ", "xem xét ", "tiếp nhận , ", "",
		" được phân công ", " ", " được giao ", " ", " được ủy quyền ", " ", " được uỷ quyền ", " ",
	)
	// approval matches a signature or an approval.
	approval = pattern(` (?:duyệt|ký|(?:ban hành|ra|xem xét) quyết định) |^ (?:quyết định|cấp (?:giấy|phép|chứng chỉ|thẻ)) `)
	// beyondRegistry matches what is more than a delivery even for the desk or a clerk, who "signs" with the agency's seal.
	beyondRegistry = pattern(` (?:duyệt|trình(?: [^ ,]+){0,6} ký) |^ (?:xem xét )?thẩm (?:định|tra) `)
	// submission matches the rest of a clause in which an approval is somebody else's.
	submission = pattern(` (?:chuyển|gửi|đề nghị|đề xuất|tham mưu|dự thảo|liên thông) [^,]*`)
	// examination matches work on a case that is still undecided.
	examination = pattern(` (?:xem xét|thẩm định|thẩm tra|thụ lý|xử lý|giải quyết|xét duyệt|dự thảo|tham mưu|trình|họp) `)
	// delivery matches a duty whose first clause seals, files, passes on, charges for, pays or hands over a result.
	delivery = pattern(`^[^,]* (?:đóng dấu|hoàn (?:thiện|tất)|(?:vào|lấy|cấp|cho|ghi) (?:số|sổ)|phát hành|ban hành văn bản|nhân bản|in|scan|quét|số (?:hóa|hoá)|lưu|cập nhật|chỉnh lý|thống kê|theo dõi` +
		`|chuyển|gửi|bàn giao|trả|trao|nhận (?:lại )?(?:kết quả|quyết định|…)|thông báo|công bố|công khai|đăng tải|phí|nghĩa vụ tài chính|thuế|tiền) `)
	// passesResult matches the only duty in which a signer does no more than deliver.
	passesResult = pattern(`^ (?:chuyển|nhận|tiếp nhận|trả|bàn giao) (?:kết quả|…) `)
	// preparation matches a row that only leads up to a decision, even if it is signed.
	preparation = pattern(` (?:ý kiến|góp ý|xác minh|niêm yết|phân công|(?:thành lập|họp) (?:hội đồng|đoàn|tổ)|trình|đề nghị|báo cáo|phiếu chuyển) `)
	// toDepartment, toCommittee and toMinistry match a row that sends the case there for a decision.
	toDepartment = pattern(sendingWords + `sở `)
	toCommittee  = pattern(sendingWords + `(?:ubnd|(?:ủy|uỷ) ban nhân dân|hđnd|chủ tịch) (?:cấp )?(?:tỉnh|thành phố|tp) `)
	toMinistry   = pattern(sendingWords + `(?:bộ (?:trưởng|tư pháp|nội vụ|tài chính|công an|công thương|xây dựng|y tế|quốc phòng|ngoại giao|nông nghiệp|giáo dục|khoa học|văn|dân tộc)|chính phủ|thủ tướng|chủ tịch nước) `)
	// comesBack matches a row that receives the answer.
	comesBack = pattern(` nhận (?:lại )?(?:kết quả|quyết định|văn bản) `)
)

// sendingWords matches what stands before the name of the body to which a case is sent.
const sendingWords = ` (?:trình|liên thông|đề nghị|(?:chuyển|gửi) (?:hồ sơ|báo cáo))(?: [^ ]+){0,10} `

// acts returns the words of a row's duty, with an ellipsis in place of each phrase that only seems to name an act.
func (s *step) acts() string {
	text := plainWords.Replace(accented(numbering().ReplaceAllString(s.duty, "")))
	if rest := preamble().ReplaceAllString(text, ""); strings.Trim(rest, " ,") != "" {
		text = rest
	}
	for range 2 { // two matches in a row share a space
		text = noAct().ReplaceAllString(text, " … ")
	}
	return text
}

// approves reports whether a row's duty is its actor's own signature or approval.
func (s *step) approves() bool {
	own, _, _ := strings.Cut(s.acts(), " trình ")
	return approval().MatchString(submission().ReplaceAllString(own+" ", " "))
}

// speaksOfDecision reports whether a row's duty names an approval or a decision, even if that is somebody else's.
func (s *step) speaksOfDecision() bool {
	acts := s.acts()
	return approval().MatchString(acts) || has(acts, "quyết định")
}

// ownRank returns the rank of a row's role, or the desk. An outside body keeps the rank of its actor.
func (s *step) ownRank() string {
	rank, _ := procedure.SplitRole(s.Owner)
	return rank
}

// hasSigner reports whether a row belongs to a signer, or names one among several people.
func (s *step) hasSigner() bool {
	isSigner := func(part string) bool { return readActor(part).rank == procedure.RankSigner }
	return s.ownRank() == procedure.RankSigner || slices.ContainsFunc(roleSeparator().Split(s.Role, -1)[1:], isSigner)
}

// isOfProvinceCommittee reports whether a row belongs to the province's committee or to its office.
func (s *step) isOfProvinceCommittee() bool {
	return s.home.name == provinceOffice.name && (s.home.kind == "ubnd" || s.home.kind == provinceOffice.kind)
}

// sendsUp reports whether a row sends the case to a body above its own.
func (s *step) sendsUp() bool {
	text := accented(s.duty)
	return (toMinistry().MatchString(text) && s.height() < nationHeight) ||
		(toCommittee().MatchString(text) && s.height() < committeeHeight)
}

// leavesCommune reports whether a row of a commune sends the case to a department.
func (t *table) leavesCommune(s *step) bool {
	return t.isOfCommune() && !s.IsOutside && toDepartment().MatchString(strings.ReplaceAll(accented(s.duty), " cơ sở ", " "))
}

// awaitsCommittee reports whether a row's duty is that the province's committee approves the case.
func (s *step) awaitsCommittee() bool {
	isNamed := toCommittee().MatchString(accented(s.duty)) || begins(unnumbered(s.duty), "ubnd tinh", "chu tich ubnd tinh", "lanh dao ubnd tinh")
	return isNamed && approval().MatchString(s.acts()) && !delivery().MatchString(s.acts())
}

// onlyDelivers reports whether a row does no more than receive, seal, file, pass on or hand over.
func (s *step) onlyDelivers() bool {
	acts := s.acts()
	isRegistry := s.rank == desk || s.ownRank() == desk || s.ownRank() == procedure.RankClerk
	isCommittee := s.agency.kind == "ubnd" && s.isOfProvinceCommittee() && s.division.isZero() && rankOf(s.Role) == ""
	switch {
	case s.name == collect:
		return true
	case s.hasSigner() || isCommittee:
		return passesResult().MatchString(acts) && !isWork(acts)
	case isRegistry && s.Role != "":
		return !beyondRegistry().MatchString(acts) || (s.sendsUp() && delivery().MatchString(acts))
	case s.home.kind == "thue":
		return !s.approves()
	case s.ownRank() == procedure.RankOfficer:
		acts = strings.ReplaceAll(acts, " ký số ", " đóng dấu ") // the agency's digital seal
	}
	return (has(acts, "đóng dấu") || delivery().MatchString(acts)) && !isWork(acts)
}

// isWork reports whether the acts of a row include an examination or an approval.
func isWork(acts string) bool { return approval().MatchString(acts) || examination().MatchString(acts) }

// lastWorking returns the last row after row from that does more than deliver and passes a test, or -1.
func (t *table) lastWorking(from int, test func(i int, s *step) bool) int {
	for i := len(t.steps) - 1; i > from; i-- {
		if s := &t.steps[i]; s.isWorking && test(i, s) {
			return i
		}
	}
	return -1
}

// anyRow is the test that every row passes.
func anyRow(int, *step) bool { return true }

// followsOfficer reports whether an officer acts before row i. A leader before all officers may only assign the work.
func (t *table) followsOfficer(i int) bool {
	return slices.ContainsFunc(t.steps[:i], func(s step) bool { return s.ownRank() == procedure.RankOfficer })
}

// signatureBefore returns the last row before row i in which a signer acts after an officer, or -1.
func (t *table) signatureBefore(i int) int {
	return t.lastWorking(-1, func(j int, s *step) bool { return j < i && s.hasSigner() && t.followsOfficer(j) })
}

// mayDecide reports whether row i belongs to a signer who follows some work, an outside body, a higher body, or another
// agency than the one that signed before, or whether it speaks of an approval.
func (t *table) mayDecide(i int, s *step) bool {
	followsWork := slices.ContainsFunc(t.steps[:i], func(o step) bool { return o.isWorking })
	if (s.hasSigner() && followsWork) || s.IsOutside || s.height() > 0 || approval().MatchString(s.acts()) {
		return true
	}
	if s.agency.isZero() {
		return false
	}
	j := t.signatureBefore(i)
	return j >= 0 && !s.home.is(t.steps[j].home)
}

// isConclusive reports whether a row reads like the last word on a case.
func (s *step) isConclusive() bool {
	return (s.hasSigner() || s.approves()) && !preparation().MatchString(s.acts())
}

// lastCandidate returns the row that most likely decides. It starts from the last working row that passes mayDecide,
// and may move on to a later one. A working row is one that does more than deliver.
func (t *table) lastCandidate() int {
	i := t.lastWorking(-1, t.mayDecide)
	examined := t.lastWorking(i, func(_ int, s *step) bool { return examination().MatchString(s.acts()) })
	// The choice is in doubt if no row was found, if the case is still examined after it, or if it does not read like
	// the last word. A row that is too early would let the result leave before the decision, so a later one is sought.
	if i < 0 || examined >= 0 || !t.steps[i].isConclusive() {
		// Where no leader has the last word, the head who reviews the officer's work usually has it. A head before the
		// last examination cannot have decided, but the examination may be the head's own, so that row is included.
		later := t.lastWorking(max(i, examined-1), func(j int, s *step) bool { return s.ownRank() == procedure.RankHead && t.followsOfficer(j) })
		if later < 0 { // without such a head, the last working row is the safest choice
			later = t.lastWorking(i, anyRow)
		}
		i = max(i, later) // later is -1 if the remaining rows only deliver, and the choice then stands
	}
	if i >= 0 {
		// A higher or outside body may still decide in a row that reads like mere delivery, which the search has skipped.
		return max(i, t.firstOfHigherBody(i))
	}
	// Every row was taken for mere delivery, as when only the desk and clerks act. One of them may still examine or
	// approve the case.
	for i, s := range slices.Backward(t.steps) {
		if s.name != collect && isWork(s.acts()) {
			return i
		}
	}
	// No duty reads like work, but some row must decide. The hand-over follows the decision, so it is taken only if the
	// table has no other row.
	if last := len(t.steps) - 1; t.steps[last].name != collect || last == 0 {
		return last
	}
	return len(t.steps) - 2
}

// The bodies that may stand above a table's own, from the lowest. A department does so only in a commune's table.
const (
	departmentHeight = iota + 1
	committeeHeight
	nationHeight
)

// height returns how far the body of a row stands above the table's own, or 0.
func (s *step) height() int {
	switch {
	case s.rank == desk:
		return 0
	case s.home.kind == "bo" || has(words(s.written), "chinh phu", "thu tuong", "chu tich nuoc", "trung uong"):
		return nationHeight
	case s.isOfProvinceCommittee():
		return committeeHeight
	case s.IsOutside && s.home.kind == "so":
		return departmentHeight
	}
	return 0
}

// firstOfHigherBody returns the row after row i in which the case first reaches a higher body, or reaches an outside
// body while it is still undecided, or -1. That body decides, even if its rows only speak of delivering.
func (t *table) firstOfHigherBody(i int) int {
	isUndecided := !t.steps[i].isConclusive() && !t.steps[i].IsOutside
	for j := i + 1; j < len(t.steps) && t.steps[j].name != collect; j++ {
		s := &t.steps[j]
		wasThere := slices.ContainsFunc(t.steps[:j], func(o step) bool { return o.height() == s.height() })
		if (s.height() > t.steps[i].height() && !wasThere) || (isUndecided && s.IsOutside) {
			return j
		}
	}
	return -1
}

// awaitAnswer looks for the last row, from the candidate i on, that sends the case to a higher body for a decision. It
// returns that row, and the row that stands in for that body's decision. If there is none, it returns -1 and i.
func (t *table) awaitAnswer(i int) (sends, decides int) {
	end := len(t.steps)
	// The hand-over cannot stand in for the decision, so it is left out of the search, unless it is row i itself. A last
	// row of the desk counts as the hand-over even if it has a time of its own, unless it sends the case up.
	if last := &t.steps[end-1]; end-1 > i && (last.name == collect || (last.ownRank() == desk && !last.sendsUp())) {
		end--
	}
	sends = end - 1
	for sends >= i && !t.steps[sends].sendsUp() && !t.leavesCommune(&t.steps[sends]) {
		sends--
	}
	if sends < i {
		return -1, i
	}
	// A signer's row only signs the submission, so the answer comes later. If anybody else's row both sends the case and
	// is the candidate, as "Liên thông để Chủ tịch UBND tỉnh ký" is, it is taken to include the answer.
	if sends == i && !t.steps[i].hasSigner() {
		return sends, i
	}
	// The best stand-in is the first row that receives the answer, or that is in another agency and so shows that the
	// case has moved on. The desk belongs to no agency, so its row shows nothing of the kind.
	for j := sends + 1; j < end; j++ {
		s := &t.steps[j]
		if comesBack().MatchString(accented(s.duty)) || (s.rank != desk && !s.home.is(t.steps[i].home)) {
			return sends, j
		}
	}
	// As a rule, the first clerk after the deciding row issues the result. So if the sender is a clerk who comes right
	// after row i and last before the hand-over, the result waits for that row anyway, and row i stays.
	if sends == i+1 && sends == end-1 && t.steps[sends].ownRank() == procedure.RankClerk {
		return sends, i
	}
	// No row shows the answer, so the row that sends the case stands in, and the result cannot leave before it.
	return sends, sends
}

// proposeDecision returns the row that decides, and what is doubtful about that choice or the zero Text.
func (t *table) proposeDecision() (int, i18n.Text) {
	for i := range t.steps {
		t.steps[i].isWorking = !t.steps[i].onlyDelivers()
	}
	sends, i := t.awaitAnswer(t.lastCandidate())
	s := &t.steps[i]
	// The row is chosen by now. The tests below only look for a doubt to report, and the first one found is enough.
	if sends >= 0 {
		return i, i18n.T("line %d sends the case to a higher body, whose decision has no row; line %d was taken instead, so check who decides", t.steps[sends].line, s.line)
	}
	// An earlier row in which a signer acts may be the real decision, unless row i clearly outranks it.
	if j := t.signatureBefore(i); j >= 0 && !s.outranks(&t.steps[j]) {
		return i, i18n.T("line %d was taken for the decision, and not the signature at line %d; check who decides", s.line, t.steps[j].line)
	}
	// A higher body, such as a ministry, may have decided earlier, and row i may merely sign the notice of that. If its
	// row speaks of no decision, nothing suggests so.
	if j := t.lastWorking(-1, func(j int, o *step) bool { return j < i && o.height() > s.height() && o.speaksOfDecision() }); j >= 0 {
		return i, i18n.T("line %d was taken for the decision, although a higher body acts at line %d; check who decides", s.line, t.steps[j].line)
	}
	// If the other rows seem only to deliver, row i has no rival, so a missing signature raises no doubt.
	isOnly := t.lastWorking(-1, func(j int, _ *step) bool { return j != i }) < 0
	if !isOnly && !s.hasSigner() && !s.approves() {
		return i, i18n.T("no row clearly signs or approves the result, so line %d was taken for the decision; check who decides", s.line)
	}
	if j := t.lastWorking(i, anyRow); j >= 0 {
		return i, i18n.T("line %d comes after the decision at line %d, but seems to do more than deliver the result; check who decides", t.steps[j].line, s.line)
	}
	return i, i18n.Text{}
}

// outranks reports whether a row is the decision beyond doubt, although an earlier row is signed too.
func (s *step) outranks(earlier *step) bool {
	signs := s.hasSigner() || (s.IsOutside && s.approves())
	return signs && (s.home.is(earlier.home) || s.height() > earlier.height() || !earlier.isConclusive())
}

// setDecision marks the row that decides, and returns it. amended returns the row that decides once the table has amended
// its procedure, or -1 if that file has an error.
func (t *table) setDecision(amended func() int) *step {
	proposed, doubt := t.proposeDecision()
	t.steps[proposed].Decides = true
	i := proposed
	if t.amends != nil {
		i = amended()
	}
	if i >= 0 && i != proposed {
		t.steps[proposed].Decides = false
		t.steps[i].Decides = true
		t.note("the decision stays at line %d as in the published version, although the table suggests line %d", t.steps[i].line, t.steps[proposed].line)
		return &t.steps[i]
	}
	if !doubt.IsZero() {
		t.problems = append(t.problems, doubt)
	}
	return &t.steps[proposed]
}

// decider returns a sentence that names the row as the one that decides.
func (s *step) decider() i18n.Text {
	who := shorten(cmp.Or(s.written, s.Owner), 80)
	return i18n.T("Decided by «%s» at line %d: «%s».", who, s.line, shorten(strings.TrimRight(cmp.Or(s.duty, s.label), "."), 100))
}
