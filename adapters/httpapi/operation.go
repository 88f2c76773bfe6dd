package httpapi

import (
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/i18n"
)

// operation is something that people ask of the engine, or have it do.
type operation struct {
	id     string
	method string
	path   string // below the prefix
	right  access.Operation
	// engine names the functions of the engine that it offers.
	engine []string
	says   i18n.Text
	mount  func(*server, huma.Operation)
}

// operations make the routes, their description, and the tests.
var operations = []operation{
	{"district-list", http.MethodGet, "/districts", access.DistrictList, []string{"Districts"},
		say("Các địa phương được xem", "The districts that one may see"), answering((*call).districts)},
	{"district-show", http.MethodGet, "/districts/{district}", access.DistrictShow, []string{"District", "PlannedDates", "Names", "Organisation"},
		say("Đơn vị, công chức, vai trò, lịch làm việc, thủ tục", "Units, officers, roles, working time, procedures"), answering((*call).district)},
	{"district-history", http.MethodGet, "/districts/{district}/history", access.DistrictHistory, []string{"RegisterChanges"},
		say("Ai đã thay đổi những gì về tổ chức, lúc nào", "Who changed what in the organisation, when"), answering((*call).history)},
	{"district-calendar", http.MethodGet, "/districts/{district}/calendar", access.DistrictShow, []string{"Calendar"},
		say("Một năm làm việc: giờ mở cửa, ngày nghỉ và căn cứ", "A working year: opening hours, closures and their source"), answering((*call).calendar)},
	{"district-load", http.MethodPut, "/districts/{district}", access.DistrictLoad, []string{"Load", "LoadAs", "Plan"},
		say("Nạp tệp của địa phương", "Load the file of a district"), answering((*call).load)},
	{"district-erase", http.MethodDelete, "/districts/{district}/names/{officer}", access.DistrictErase, []string{"ForgetOfficer"},
		say("Xóa họ tên và tên đăng nhập của một người", "Erase the name and login of a person"), answering((*call).forget)},

	{"procedure-list", http.MethodGet, "/procedures", access.ProcedureShow, []string{"Catalogue", "Versions"},
		say("Các thủ tục đã công bố, và địa phương đang dùng", "The procedures that are published, and who runs them"), answering((*call).procedures)},
	{"procedure-show", http.MethodGet, "/procedures/{procedure}", access.ProcedureShow, []string{"Procedure"},
		say("Một thủ tục: giấy tờ, thời hạn, các bước", "A procedure: papers, time limits, steps"), answering((*call).procedure)},
	{"procedure-lint", http.MethodPost, "/procedures/lint", access.ProcedureLint, []string{"Lint"},
		say("Kiểm tra tệp thủ tục, nói mọi lỗi một lần", "Check the file of a procedure, all faults at once"), answering((*call).lint)},

	{"procedure-publish", http.MethodPost, "/procedures", access.ProcedurePublish, []string{"PublishCatalogue"},
		say("Công bố một thủ tục cho mọi địa phương; thủ tục mà nó gọi đến phải có trước", "Publish a procedure for all districts; those that it opens come before"), answering((*call).publish)},

	{"case-list", http.MethodGet, "/cases", access.CaseList, []string{"Page", "List", "WatchedCases", "ResolveFilters"},
		say("Danh sách hồ sơ", "List cases"), answering((*call).cases)},
	{"case-open", http.MethodPost, "/cases", access.CaseOpen, []string{"OpenCase"},
		say("Tiếp nhận hồ sơ", "Open a case"), answering((*call).open)},
	{"case-form", http.MethodPost, "/cases/options", access.CaseOpen, []string{"Options"},
		say("Tiếp nhận hồ sơ cần những gì", "What it takes to open a case"), answering((*call).openingForm)},
	{"case-show", http.MethodGet, "/cases/{case}", access.CaseShow, []string{"Case", "AsOf", "AsOfEntry", "Journal", "Findings", "Followers", "CaseNumbers", "HolderTimes", "DependencyCycles", "Reasons", "ResolveNumber", "DistrictOf"},
		say("Ai đang xử lý, việc phải làm, thời hạn, đã qua những đâu", "Who holds it, what they owe, by when, where it has been"), answering((*call).show)},
	{"case-options", http.MethodPost, "/cases/{case}/options", access.CaseShow, []string{"Options", "Allowed"},
		say("Làm được gì bây giờ, cần điền gì; nếu không được thì vì sao", "What can be done now, what it needs, and if not, why not"), answering((*call).options)},
	{"case-do", http.MethodPost, "/cases/{case}/commands", access.CaseDo, []string{"Do", "Extend", "Erase", "CaseAfter"},
		say("Thực hiện một bước", "Make a move"), answering((*call).command)},
	{"case-due", http.MethodGet, "/cases/{case}/due", access.CaseShow, []string{"Dues"},
		say("Vì sao đến hạn ngày này", "Why it is due when it is"), answering((*call).due)},
	{"case-values", http.MethodGet, "/cases/{case}/values", access.CasePersonal, []string{"PersonalValues"},
		say("Dữ liệu cá nhân trong hồ sơ", "The personal values of a case"), answering((*call).values)},

	{"case-watch", http.MethodPost, "/districts/{district}/lists", access.CaseWatch, []string{"Watch"},
		say("Ghi danh sách hồ sơ của một hệ thống chính thức, để theo dõi cạnh hồ sơ của mình", "Keep what lists of an official system say, so that its dossiers stand beside one's own"), answering((*call).watch)},

	{"document-send", http.MethodPost, "/documents", access.CaseOpen, []string{"Receive"},
		say("Gửi tệp giấy tờ lên, trước khi nộp vào hồ sơ", "Send the file of a document, before a command hands it in"), receiving},
	{"document-get", http.MethodGet, "/cases/{case}/documents/{name}", access.CasePersonal, []string{"OpenPaper", "Documents"},
		say("Một giấy tờ trong hồ sơ", "A document of a case"), giving},

	{"mine", http.MethodGet, "/mine", access.WorkList, []string{"Page"},
		say("Việc của một người: đang xử lý, chưa phân công, làm thay, đang chờ", "Somebody's work: held, unclaimed, as a substitute, waiting"), answering((*call).mine)},
	{"find", http.MethodGet, "/find", access.CaseList, []string{"Page"},
		say("Tìm theo mã hồ sơ, tên người nộp, số định danh, điện thoại", "Find by number, applicant's name, identity or telephone number"), answering((*call).lookup)},
	{"products", http.MethodGet, "/products", access.WorkProducts, []string{"Products"},
		say("Việc một người đã làm trong tháng", "What a person did in a month"), answering((*call).products)},

	{"feed", http.MethodGet, "/feed", access.Feed, []string{"Feed"},
		say("Theo dõi nhật ký của địa phương, từng mục khi được ghi", "Follow the log of a district, entry by entry as they are written"), following},

	{"token-list", http.MethodGet, "/tokens", access.TokenList, nil,
		say("Khóa truy cập của các chương trình", "The tokens of programs"), answering((*call).tokens)},
	{"token-new", http.MethodPost, "/tokens", access.TokenNew, nil,
		say("Cấp cho mình một khóa truy cập; chỉ hiện một lần", "Make a token for oneself; it is shown once"), answering((*call).newToken)},
	{"token-revoke", http.MethodDelete, "/tokens/{token}", access.TokenRevoke, nil,
		say("Thu hồi ngay một khóa truy cập", "End a token at once"), answering((*call).revoke)},
	{"password-change", http.MethodPut, "/password", access.PasswordChange, nil,
		say("Đổi mật khẩu của mình; trả về các khóa truy cập vẫn dùng được", "Change one's own password; answers with the tokens that stay good"), answering((*call).newPassword)},
	{"invitation-new", http.MethodPost, "/invitations", access.PasswordReset, nil,
		say("Liên kết để một công chức tự đặt mật khẩu", "A link by which an officer sets a password"), answering((*call).newInvitation)},

	{"report", http.MethodGet, "/reports/{district}", access.Report, []string{"Report"},
		say("Hồ sơ quá hạn, chậm luân chuyển; tỷ lệ đúng hạn; việc làm tốt", "Where cases run late or are passed round; the rates on time; who does well"), answering((*call).report)},
	{"district-audit", http.MethodGet, "/districts/{district}/audit", access.Audit, []string{"AuditDistrict"},
		say("Kiểm tra lại nhật ký của địa phương: quyết định lại từng mục", "Audit a district: decide every entry of its journals again"), answering((*call).audit)},
	{"case-audit", http.MethodGet, "/cases/{case}/audit", access.Audit, []string{"AuditCase", "EntryHashes"},
		say("Kiểm tra lại một hồ sơ", "Audit a case"), answering((*call).auditCase)},
	{"coverage", http.MethodGet, "/coverage", access.ProcedureShow, []string{"Overview"},
		say("Địa phương nào có thủ tục nào, làm ra sao", "Which district runs what, and how well"), answering((*call).coverage)},
}
