package procedure

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Fault is an error or a warning about a definition.
type Fault struct {
	Code string // such as "C28"
	// Cause selects among the messages of a code, such as "untitled". It is often empty.
	Cause string
	// Path locates the error, as in "states.sign.moves.send_back.to". List items count from 1, as
	// in "clocks.legal.within.2.when"; the only item of a set may have no number. A move of
	// everywhere has its path there, not in each state. The file need not contain the path, so look
	// for its longest prefix to find a position.
	Path    string
	Args    []string // fill {0}, {1}, … in the message; some are "Vietnamese | English"
	Warning bool
	Hint    i18n.Text // optional advice, added by the parser
}

// String formats the error or warning in English, with its path and code.
func (f Fault) String() string { return f.Path + ": " + f.Code + " " + f.Text().EN }

// hasErrors reports whether some fault is not a warning.
func hasErrors(faults []Fault) bool {
	return slices.ContainsFunc(faults, func(f Fault) bool { return !f.Warning })
}

// sortFaults sorts faults by path, code and arguments, and removes duplicates.
func sortFaults(faults []Fault) []Fault {
	compare := func(a, b Fault) int {
		return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Code, b.Code), slices.Compare(a.Args, b.Args))
	}
	slices.SortStableFunc(faults, compare)
	return slices.CompactFunc(faults, func(a, b Fault) bool { return compare(a, b) == 0 })
}

// messages maps a code, with an optional cause, to a message of the form "problem; remedy".
// {0}, {1}, … stand for the fault's arguments.
var messages = map[string]i18n.Text{
	"C00": {
		EN: "invalid YAML: «{0}»; correct it",
		VI: "không đọc được như YAML: «{0}»; sửa lại",
	},
	"C01": {
		EN: "unknown key «{0}»; correct or remove it",
		VI: "không có khóa «{0}»; sửa hoặc bỏ đi",
	},
	"C01 language": {
		EN: "this program reads language 1, not «{0}»; write language: 1",
		VI: "chương trình này đọc ngôn ngữ 1, không phải «{0}»; viết language: 1",
	},
	"C02": {
		EN: "key «{0}» appears twice; keep one",
		VI: "khóa «{0}» lặp lại; giữ một",
	},
	"C03 state": {
		EN: "there is no state «{0}»; declare it or correct the name",
		VI: "không có trạng thái «{0}»; khai báo hoặc sửa tên",
	},
	"C03 clock": {
		EN: "there is no clock «{0}»; declare it or correct the name",
		VI: "không có thời hạn «{0}»; khai báo hoặc sửa tên",
	},
	"C03 field": {
		EN: "there is no field «{0}»; declare it or correct the name",
		VI: "không có trường dữ liệu «{0}»; khai báo hoặc sửa tên",
	},
	"C03 role": {
		EN: "there is no role «{0}»; declare it or correct the name",
		VI: "không có vai trò «{0}»; khai báo hoặc sửa tên",
	},
	"C03 owner": {
		EN: "«{0}» is not a role; let a role of the office own the state, and write waits_for: {0}",
		VI: "«{0}» không phải vai trò; giao bước này cho một vai trò của cơ quan, rồi ghi waits_for: {0}",
	},
	"C03 event": {
		EN: "there is no event «{0}»; declare it or correct the name",
		VI: "không có sự kiện «{0}»; khai báo hoặc sửa tên",
	},
	"C03 need": {
		EN: "there is no document or field «{0}»; declare it or correct the name",
		VI: "không có giấy tờ hay trường dữ liệu «{0}»; khai báo hoặc sửa tên",
	},
	"C03": {
		EN: "there is no «{0}»; declare it or correct the name",
		VI: "không có «{0}»; khai báo hoặc sửa tên",
	},
	"C04": {
		EN: "«{0}» is missing or not a valid value here; expected {1}",
		VI: "«{0}» không hợp lệ ở đây; cần {1}",
	},
	"C05": {
		EN: "this is not valid text; write «Vietnamese | English», or one text for both",
		VI: "đây không phải là lời; viết «tiếng Việt | tiếng Anh», hoặc một lời dùng cho cả hai",
	},
	"C05 untitled": {
		EN: "the title is missing; add one",
		VI: "chưa có tên gọi; ghi một tên",
	},
	"C05 titles": {
		EN: "this event already has a title; keep only one",
		VI: "sự kiện này đã có tên gọi; giữ một",
	},
	"C06 final": {
		EN: "a state with an outcome is final and cannot have owner, duty, within or moves; remove them, or remove the outcome",
		VI: "trạng thái có outcome là kết thúc, không có owner, duty, within hay moves; bỏ chúng, hoặc bỏ outcome",
	},
	"C06": {
		EN: "an open state needs owner, duty, within and moves; add the missing keys, or add an outcome if the case ends here",
		VI: "trạng thái đang mở cần owner, duty, within và moves; bổ sung, hoặc ghi outcome nếu hồ sơ kết thúc ở đây",
	},
	"C07 task": {
		EN: "a task needs a time limit; say how long the program may take",
		VI: "việc của chương trình phải có thời hạn; ghi chương trình được làm trong bao lâu",
	},
	"C07": {
		EN: "the owner works in this state, but it has no time limit; add a limit, or waits_for",
		VI: "trạng thái có cơ quan xử lý mà không có thời hạn; ghi thời hạn hoặc waits_for",
	},
	"C08": {
		EN: "this state cannot be reached from open; connect or remove it",
		VI: "không có đường từ open đến trạng thái này; nối lại hoặc bỏ",
	},
	"C09": {
		EN: "a case can get stuck here; add a move that leads towards a final state and is always possible",
		VI: "từ đây không có đường chắc chắn đến kết thúc; thêm bước chuyển dẫn đến kết thúc và lúc nào cũng làm được",
	},
	"C10 reserved": {
		EN: "this name is reserved; choose another",
		VI: "tên này là từ dành riêng; đặt tên khác",
	},
	"C10": {
		EN: "this name is used twice; choose another",
		VI: "tên này bị lặp lại; đặt tên khác",
	},
	"C11": {
		EN: "this move leads to its own state; omit to if the case should stay",
		VI: "bước chuyển về chính nó; bỏ to nếu ở lại",
	},
	"C12": {
		EN: "this event is declared both here and in everywhere; add the state to except",
		VI: "sự kiện vừa ở đây vừa ở everywhere; thêm trạng thái vào except",
	},
	"C13 refuse": {
		EN: "a branch that refuses cannot have a destination or other keys; keep only refuse and when",
		VI: "nhánh từ chối không dẫn đi đâu và không kèm gì; chỉ giữ refuse, cùng when",
	},
	"C13 to": {
		EN: "a move cannot have both choose and to; remove one",
		VI: "choose đã nói bước này dẫn đi đâu nên không ghi thêm to; bỏ một trong hai",
	},
	"C13 few": {
		EN: "choose needs at least two branches; add another, or use to",
		VI: "một nhánh thì không có gì để chọn; thêm nhánh, hoặc ghi to",
	},
	"C13": {
		EN: "the last branch is the default and must have no when, and every other branch needs one; reorder",
		VI: "nhánh cuối dành cho mọi trường hợp còn lại nên không có when, các nhánh khác phải có when; xếp lại",
	},
	"C14 open": {
		EN: "the opening is the first move, so it cannot have after, not_by, at_most, sends_back, extends or suspends; remove the key",
		VI: "bước tiếp nhận hồ sơ không thể có after, not_by, at_most, sends_back, extends hay suspends vì trước đó chưa có gì; bỏ đi",
	},
	"C14": {
		EN: "nobody makes an automatic move (after), so it cannot have by, not_by, needs, at_most, refuse, sends_back or extends; remove the key",
		VI: "bước tự động (after) không do ai thực hiện nên không có by, not_by, needs, at_most, refuse, sends_back hay extends; bỏ đi",
	},
	"C15": {
		EN: "the last item in a list of limits is the default and must have no guard, and every other item needs one; reorder",
		VI: "mục cuối của danh sách thời hạn không có điều kiện, các mục khác phải có; xếp lại",
	},
	"C16 children": {
		EN: "this move waits for child cases, but none is opened before it; open one, or remove after",
		VI: "bước này chờ hồ sơ thành phần, nhưng trước đó chưa mở hồ sơ nào; mở thêm, hoặc bỏ after",
	},
	"C16 clock": {
		EN: "this move waits for a clock that never runs here; correct after or the clock",
		VI: "bước này chờ một thời hạn không tính ở đây; sửa after, hoặc sửa thời hạn",
	},
	"C16": {
		EN: "this move waits for the limit to expire, but the state has no limit; add within",
		VI: "bước này chờ hết thời hạn, nhưng trạng thái không có thời hạn; thêm within",
	},
	"C17": {
		EN: "automatic moves form the loop «{0}»; let a person make one of them",
		VI: "vòng chỉ gồm bước tự động «{0}»; cần ít nhất một bước do người làm",
	},
	"C18": {
		EN: "invalid condition: «{0}»; correct it",
		VI: "không đọc được điều kiện này: «{0}»; sửa lại",
	},
	"C19 nested": {
		EN: "all and exists cannot be nested; simplify the condition",
		VI: "không lồng all, exists vào nhau; viết gọn lại",
	},
	"C19": {
		EN: "a condition may have at most 400 characters; simplify it",
		VI: "điều kiện dài nhất 400 ký tự; viết gọn lại",
	},
	"C20": {
		EN: "«{0}» is personal data, so no condition or limit may depend on it; use another field",
		VI: "«{0}» là dữ liệu cá nhân, không dùng cho điều kiện hay thời hạn; dùng trường khác",
	},
	"C21 limit": {
		EN: "this limit is chosen when it starts, and «{0}» may be unknown then, on path «{1}»; add it to the needs of an earlier move or, if it is known only later, add the time with extends in the move that supplies it",
		VI: "thời hạn được chọn ngay lúc bắt đầu tính, khi «{0}» có thể chưa có giá trị, trên đường «{1}»; yêu cầu sớm hơn, hoặc nếu về sau mới biết thì gia hạn bằng extends ở bước biết được điều đó",
	},
	"C21": {
		EN: "«{0}» may be unknown here on path «{1}»; add it to the needs of an earlier move, or test it with has()",
		VI: "«{0}» có thể chưa có giá trị trên đường «{1}»; yêu cầu sớm hơn hoặc dùng has()",
	},
	"C22": {
		EN: "«{0}» is not a value of «{1}»; correct it",
		VI: "«{0}» không thuộc các giá trị của «{1}»; sửa lại",
	},
	"C23": {
		EN: "not_by names «{0}», which cannot have happened before; correct or remove",
		VI: "not_by nêu «{0}» nhưng sự kiện đó không thể xảy ra trước; sửa tên hoặc bỏ",
	},
	"C24 never": {
		EN: "this clock never starts; correct starts",
		VI: "thời hạn này không bao giờ bắt đầu; sửa starts",
	},
	"C24": {
		EN: "this clock starts in a state in which it stops or pauses; correct starts, stops or paused_in",
		VI: "thời hạn này bắt đầu ở trạng thái mà nó kết thúc hoặc tạm dừng; sửa starts, stops hoặc paused_in",
	},
	"C25": {
		EN: "this clock pauses in «{0}», where an office works; pause only in waiting states",
		VI: "thời hạn tạm dừng ở «{0}» là nơi cơ quan đang xử lý; chỉ tạm dừng ở trạng thái chờ",
	},
	"C26 until": {
		EN: "an until limit follows its date field and cannot be extended; put that field in needs instead of using extends",
		VI: "thời hạn đến một ngày thì đổi theo ngày đó; yêu cầu trường ngày thay cho extends",
	},
	"C26": {
		EN: "an extension must use the same kind of unit as its limit (working days, days, hours …); change the unit",
		VI: "gia hạn phải cùng loại với thời hạn gốc (ngày làm việc, ngày, giờ …); dùng đúng loại",
	},
	"C27": {
		EN: "a move that suspends stays in its state, so it cannot have to or after; remove the key",
		VI: "suspends không đi cùng to hay after; tạm đình chỉ thì ở nguyên chỗ",
	},
	"C28": {
		EN: "the loop «{0}» has no sends_back, at_most or wait; mark the return with sends_back, or limit it with at_most",
		VI: "vòng «{0}» không có bước nào là sends_back, at_most hay chờ; đánh dấu bước trả lại, hoặc giới hạn bằng at_most",
	},
	"C29 only": {
		EN: "this move is the only way to its target, so it is not a return; remove sends_back",
		VI: "đây là đường duy nhất đến đích nên không phải là trả lại; bỏ sends_back",
	},
	"C29 stays": {
		EN: "a move that stays in its state is not a return; remove sends_back, or add to",
		VI: "bước ở lại thì không trả lại gì; bỏ sends_back, hoặc ghi đích",
	},
	"C29": {
		EN: "the case cannot come back here from this move's target, so it is not a return; remove sends_back",
		VI: "từ nơi trả về hồ sơ không thể quay lại đây nên không phải là trả lại; bỏ sends_back",
	},
	"C30 unmarked": {
		EN: "loop_policy counts returns, but no move is a return; mark one with sends_back, or remove the policy",
		VI: "loop_policy đếm số lần trả lại, nhưng chưa có bước nào là trả lại; đánh dấu sends_back, hoặc bỏ loop_policy",
	},
	"C30": {
		EN: "loop_policy needs a maximum (at_most) and a refusal message (refuse); add both",
		VI: "loop_policy phải ghi tối đa bao nhiêu lần (at_most) và lời từ chối (refuse); bổ sung",
	},
	"C31": {
		EN: "child cases are opened here, but no later move waits for them; add a move with after: all children",
		VI: "có mở hồ sơ con nhưng sau đó không có bước after children; thêm bước",
	},
	"C32": {
		EN: "a state has at most one move by parent, to a final state, without needs, when, at_most, not_by; correct it",
		VI: "mỗi trạng thái có nhiều nhất một bước by parent, đến trạng thái kết thúc, không needs, when, at_most, not_by; sửa lại",
	},
	"C33 lacks": {
		EN: "a supplement request must say which documents are missing; add lacks to needs",
		VI: "yêu cầu bổ sung phải nêu giấy tờ còn thiếu; thêm lacks vào needs",
	},
	"C33 date": {
		EN: "an apology must promise exactly one new date; put one date field in needs",
		VI: "phiếu xin lỗi phải hẹn lại đúng một ngày; thêm một trường ngày vào needs",
	},
	"C33": {
		EN: "a refusal, supplement request or apology must give grounds; add reason or a document to needs",
		VI: "từ chối, yêu cầu bổ sung hay xin lỗi đều phải nêu lý do; thêm reason hoặc một giấy tờ vào needs",
	},
	"C34 missing": {
		EN: "there is no valid procedure «{0}»; correct the name, or put its file in the same folder",
		VI: "không có thủ tục «{0}» dùng được; sửa tên, hoặc đặt tệp của nó bên cạnh",
	},
	"C34 itself": {
		EN: "procedure «{0}» would open this one again, in an endless loop; correct opens",
		VI: "thủ tục «{0}» lại mở chính thủ tục này, không bao giờ dừng; sửa opens",
	},
	"C34 parent": {
		EN: "procedure «{0}» cannot be opened by another case; add parent to open.by in its file",
		VI: "thủ tục «{0}» không cho hồ sơ khác mở; thêm parent vào by của open ở tệp ấy",
	},
	"C34 confidential": {
		EN: "only one of this procedure and «{0}» is confidential, so the other would reveal its cases; set confidential in both or in neither",
		VI: "trong thủ tục này và «{0}» chỉ một bên được bảo mật, nên bên kia sẽ để lộ hồ sơ; ghi confidential ở cả hai, hoặc bỏ ở cả hai",
	},
	"C34 returns": {
		EN: "a value returned by «{0}» is not one of its fields, or has a different type; correct returns",
		VI: "giá trị «{0}» trả về không phải trường của nó, hoặc khác kiểu; sửa returns",
	},
	"C34": {
		EN: "a value that «{0}» needs for its opening is not passed, or has a different type; correct with",
		VI: "chưa giao đủ những gì «{0}» cần khi mở, hoặc khác kiểu; sửa with",
	},
	"C35": {
		EN: "the designed path «{0}» takes «{1}», but clock «{2}» allows only «{3}»; the clock applies, so shorten a step if you can",
		VI: "đường thiết kế «{0}» dài «{1}», quá «{3}» của thời hạn «{2}»; hồ sơ vẫn phải xong trong thời hạn ấy, nên rút ngắn một bước nếu được",
	},
	"C36": {
		EN: "this is never used; remove it",
		VI: "mục này không dùng đến; bỏ đi",
	},
	"C37": {
		EN: "clock «{0}» runs in «{1}», which has no limit; pause, stop or limit it",
		VI: "thời hạn «{0}» vẫn tính trong «{1}», nơi không giới hạn thời gian; tạm dừng, kết thúc hoặc ghi thời hạn",
	},
	"C38": {
		EN: "YAML parsers disagree about this value; write it out",
		VI: "các chương trình đọc YAML hiểu giá trị này khác nhau; viết rõ ra",
	},
	"C38 anchor": {
		EN: "YAML anchors, aliases and tags are not supported",
		VI: "không dùng neo, tham chiếu và thẻ của YAML ở đây",
	},
	"C38 key": {
		EN: "a key must be a single word",
		VI: "khóa phải là một từ",
	},
	"C38 encoding": {
		EN: "the file is not in UTF-8",
		VI: "tệp không dùng bảng mã UTF-8",
	},
	"C38 directive": {
		EN: "YAML directives are not supported",
		VI: "không dùng chỉ thị của YAML ở đây",
	},
	"C38 document": {
		EN: "a file may contain only one YAML document",
		VI: "mỗi tệp chỉ một tài liệu",
	},
	"C40": {
		EN: "{0} version {1} is already published with different content; set version: {2}",
		VI: "{0} bản {1} đã được công bố với nội dung khác; hãy ghi version: {2}",
	},
	"C41": {
		EN: "clock «{0}» ends in «{1}», where an office works and no other clock runs; end it later",
		VI: "thời hạn «{0}» kết thúc ở «{1}» khi cơ quan còn xử lý và không có thời hạn nào khác đang tính; kết thúc muộn hơn",
	},
	"C42": {
		EN: "a defect of the catalogue, not of an office: each procedure requires the other's result first, «{0}», " +
			"so an applicant with none of these documents can never get one; drop the document from one procedure, or name another procedure that issues it",
		VI: "lỗi của danh mục, không phải của cơ quan nào: mỗi thủ tục đòi kết quả của thủ tục kia trước, «{0}», nên ai chưa có giấy nào thì không bao giờ có được; bỏ giấy này ở một thủ tục, hoặc nêu thủ tục khác cấp nó",
	},
	"C43": {
		EN: "procedure «{0}» is not in this catalogue, so there is no way to check whether it requires this one's result first; " +
			"correct the name, or put its file in the same folder",
		VI: "thủ tục «{0}» không có trong danh mục này nên không biết nó có đòi kết quả của thủ tục này trước hay không; sửa tên, hoặc đặt tệp của nó bên cạnh",
	},
	"C44": {
		EN: "«{0}» has no national status, but other states do; give one to every state or to none",
		VI: "các trạng thái khác có mã trạng thái quốc gia, «{0}» thì chưa; ghi cho mọi trạng thái, hoặc không ghi ở đâu cả",
	},
	"C45": {
		EN: "«{0}» waits for documents, so exactly one move must lead to an open state once they are supplied; " +
			"add that move, or keep only one; after: supplied is allowed only in such a state",
		VI: "«{0}» là bước chờ bổ sung giấy tờ nên phải có đúng một bước chuyển đi tiếp đến một trạng thái đang mở khi đã đủ giấy tờ; thêm, hoặc chỉ giữ một; after: supplied chỉ dùng ở trạng thái như vậy",
	},
	"C46": {
		EN: "this limit is chosen when it starts, so «{0}» changes nothing when «{1}» gives it later; add the time with extends in that move",
		VI: "thời hạn được chọn ngay lúc bắt đầu tính, nên «{0}» do «{1}» ghi về sau không làm đổi hạn; gia hạn bằng extends ở bước đó",
	},
	"C47": {
		EN: "only an automatic move leaves «{0}», yet its owner is responsible for the time and may be overdue in every case; add waits_for",
		VI: "hồ sơ chỉ đi tiếp từ «{0}» bằng bước tự động, mà thời gian ở đó vẫn tính cho người giữ, nên hồ sơ nào cũng có thể bị quá hạn; thêm waits_for",
	},
	"C48": {
		EN: "the program of task «{0}» has no move to make; add by: program to a move of this state",
		VI: "chương trình làm việc «{0}» không có bước chuyển nào; thêm by: program vào một bước chuyển của trạng thái này",
	},
	"C48 state": {
		EN: "no program works in «{0}»; give that state a task, or let somebody else make the move",
		VI: "không có chương trình nào làm việc ở «{0}»; ghi task cho trạng thái ấy, hoặc giao bước chuyển cho người khác",
	},
	"C48 move": {
		EN: "a program's move must leave the state and cannot be a return; give it a to, and remove sends_back",
		VI: "bước chuyển của chương trình phải rời trạng thái và không phải là trả lại; ghi to, và bỏ sends_back",
	},
	"C48 waits": {
		EN: "a state with a task waits for its program and nothing else; remove waits_for and opens",
		VI: "trạng thái có task chỉ chờ chương trình ấy; bỏ waits_for và opens",
	},
	"C49": {
		EN: "if the program never answers, a case stays in «{0}» forever; add a move with after: expiry, or one that an officer can make",
		VI: "nếu chương trình không trả lời, hồ sơ nằm mãi ở «{0}»; thêm một bước có after: expiry, hoặc một bước do công chức làm",
	},
	"C50": {
		EN: "nobody can send a case back; give the examining step to an officer and a later step to a head or a signer, or add back_to",
		VI: "không ai trả lại hồ sơ được; giao bước thẩm định cho officer và một bước sau đó cho head hoặc signer, hoặc thêm back_to",
	},
	"L01": {
		EN: "documents can be requested more than once, but all defects must be listed in one notice (Decree 309/2026/NĐ-CP, art. 9); " +
			"use one event with at_most: 1, or give the reason under legal.differs.one_supplement",
		VI: "có thể yêu cầu bổ sung hơn một lần, trong khi mọi thiếu sót phải nêu trong một thông báo (Nghị định 309/2026/NĐ-CP, Điều 9); chỉ dùng một sự kiện có at_most: 1, hoặc nêu lý do ở legal.differs.one_supplement",
	},
	"L02": {
		EN: "clock «{0}» gives no warning a day before it is due, which is the deadline for sending an apology " +
			"(Decree 61/2018/NĐ-CP, art. 19(9)); set warn_at: 1 working day before or earlier, or give the reason under legal.differs.timely_apology",
		VI: "không ai được nhắc về thời hạn «{0}» trước khi hết hạn một ngày, là lúc chậm nhất phải gửi phiếu xin lỗi (Nghị định 61/2018/NĐ-CP, Điều 19 khoản 9); đặt warn_at: 1 working day before hoặc sớm hơn, hoặc nêu lý do ở legal.differs.timely_apology",
	},
	"L03": {
		EN: "a new date can be promised more than once, but only once is allowed (Decree 61/2018/NĐ-CP, art. 19(9)); " +
			"apologise in one event with at_most: 1, or give the reason under legal.differs.one_new_date",
		VI: "có thể hẹn lại hơn một lần, trong khi chỉ được hẹn lại tối đa một lần (Nghị định 61/2018/NĐ-CP, Điều 19 khoản 9); chỉ dùng một sự kiện có at_most: 1, hoặc nêu lý do ở legal.differs.one_new_date",
	},
}

// tooManyPaths is the message of C35 when the search gave up. Its only argument is the clock.
var tooManyPaths = i18n.Text{
	EN: "the designed paths under clock «{0}» have more than 100000 steps, so their length was not computed; simplify the loops",
	VI: "các đường thiết kế của thời hạn «{0}» quá 100000 bước nên chưa tính được độ dài; đơn giản hóa các vòng",
}

// bilingualArgs marks, by code and index, the arguments that may be "Vietnamese | English".
// The others are quoted from the file and are shown as they are.
var bilingualArgs = map[string]map[int]bool{
	"C00": {0: true},
	"C04": {1: true},
	"C18": {0: true},
	"C35": {0: true, 1: true, 3: true},
}

// Text returns the problem and its remedy, without the code or path. It is empty for an
// unknown code.
func (f Fault) Text() i18n.Text {
	t, ok := messages[f.Code+" "+f.Cause]
	if !ok {
		t = messages[f.Code]
	}
	if f.Code == "C35" && len(f.Args) == 1 {
		t = tooManyPaths
	}
	var vi, en []string
	for i, arg := range f.Args {
		mark := "{" + string(rune('0'+i)) + "}"
		a := i18n.Verbatim(arg)
		if t, both := i18n.Parse(arg); both && bilingualArgs[f.Code][i] {
			a = t
		}
		vi, en = append(vi, mark, a.VI), append(en, mark, a.EN)
	}
	t = i18n.Text{VI: strings.NewReplacer(vi...).Replace(t.VI), EN: strings.NewReplacer(en...).Replace(t.EN)}
	if !f.Hint.IsZero() {
		t = i18n.Textf("%s (%s)", "%s (%s)", t, f.Hint)
	}
	return t
}
