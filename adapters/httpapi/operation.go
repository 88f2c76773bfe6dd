package httpapi

import (
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/i18n"
)

// operation is one route of the API.
type operation struct {
	id     string
	method string
	path   string // relative to apiPrefix
	right  access.Operation
	// engineMethods lists the methods of the engine that the route exposes. A test checks
	// that no method is forgotten.
	engineMethods []string
	summary       i18n.Text
	mount         func(*server, huma.Operation)
}

// operations defines the routes, the OpenAPI description and the reference page, which
// keeps this order.
var operations = []operation{
	{"district-list", http.MethodGet, "/districts", access.DistrictList, []string{"Districts"},
		text("Các địa phương được xem", "The districts that one may see"), handle((*call).listDistricts)},
	{"district-show", http.MethodGet, "/districts/{district}", access.DistrictShow, []string{"District", "PlannedDates", "Names", "Organisation"},
		text("Đơn vị, công chức, vai trò, lịch làm việc, thủ tục", "Units, officers, roles, working time, procedures"), handle((*call).showDistrict)},
	{"district-history", http.MethodGet, "/districts/{district}/history", access.DistrictHistory, []string{"RegisterChanges"},
		text("Ai đã thay đổi những gì về tổ chức, lúc nào", "Who changed what in the organisation, when"), handle((*call).showDistrictHistory)},
	{"district-calendar", http.MethodGet, "/districts/{district}/calendar", access.DistrictShow, []string{"Calendar"},
		text("Một năm làm việc: giờ mở cửa, ngày nghỉ và căn cứ", "A working year: opening hours, closures and their source"), handle((*call).showCalendar)},
	{"district-load", http.MethodPut, "/districts/{district}", access.DistrictLoad, []string{"Load", "LoadAs", "Plan"},
		text("Nạp tệp của địa phương", "Load the file of a district"), handle((*call).loadDistrict)},
	{"district-erase", http.MethodDelete, "/districts/{district}/names/{officer}", access.DistrictErase, []string{"ForgetOfficer"},
		text("Xóa họ tên và tên đăng nhập của một người", "Erase the name and login of a person"), handle((*call).eraseOfficer)},

	{"procedure-list", http.MethodGet, "/procedures", access.ProcedureShow, []string{"Catalogue", "Versions"},
		text("Các thủ tục đã công bố, và địa phương đang dùng", "The procedures that are published, and who runs them"), handle((*call).listProcedures)},
	{"procedure-show", http.MethodGet, "/procedures/{procedure}", access.ProcedureShow, []string{"Procedure"},
		text("Một thủ tục: giấy tờ, thời hạn, các bước", "A procedure: papers, time limits, steps"), handle((*call).showProcedure)},
	{"procedure-lint", http.MethodPost, "/procedures/lint", access.ProcedureLint, []string{"Lint"},
		text("Kiểm tra tệp thủ tục, nói mọi lỗi một lần", "Check the file of a procedure, all faults at once"), handle((*call).lintProcedure)},

	{"procedure-publish", http.MethodPost, "/procedures", access.ProcedurePublish, []string{"PublishCatalogue"},
		text("Công bố một thủ tục cho mọi địa phương; thủ tục mà nó gọi đến phải có trước", "Publish a procedure for all districts; those that it opens come before"), handle((*call).publishProcedure)},

	{"case-list", http.MethodGet, "/cases", access.CaseList, []string{"Page", "List", "WatchedCases", "ResolveFilters"},
		text("Danh sách hồ sơ", "List cases"), handle((*call).listCases)},
	{"case-open", http.MethodPost, "/cases", access.CaseOpen, []string{"OpenCase"},
		text("Tiếp nhận hồ sơ", "Open a case"), handle((*call).openCase)},
	{"case-form", http.MethodPost, "/cases/options", access.CaseOpen, []string{"Options"},
		text("Tiếp nhận hồ sơ cần những gì", "What it takes to open a case"), handle((*call).showOpeningOptions)},
	{"case-show", http.MethodGet, "/cases/{case}", access.CaseShow, []string{"Case", "AsOf", "AsOfEntry", "Journal", "Findings", "Followers", "CaseNumbers", "HolderTimes", "DependencyCycles", "Reasons", "ResolveNumber", "DistrictOf"},
		text("Ai đang xử lý, việc phải làm, thời hạn, đã qua những đâu", "Who holds it, what they owe, by when, where it has been"), handle((*call).showCase)},
	{"case-options", http.MethodPost, "/cases/{case}/options", access.CaseShow, []string{"Options", "Allowed"},
		text("Làm được gì bây giờ, cần điền gì; nếu không được thì vì sao", "What can be done now, what it needs, and if not, why not"), handle((*call).showOptions)},
	{"case-do", http.MethodPost, "/cases/{case}/commands", access.CaseDo, []string{"Do", "Extend", "Erase", "CaseAfter"},
		text("Thực hiện một bước", "Make a move"), handle((*call).doCommand)},
	{"case-due", http.MethodGet, "/cases/{case}/due", access.CaseShow, []string{"Dues"},
		text("Vì sao đến hạn ngày này", "Why it is due when it is"), handle((*call).showDues)},
	{"case-values", http.MethodGet, "/cases/{case}/values", access.CasePersonal, []string{"PersonalValues"},
		text("Dữ liệu cá nhân trong hồ sơ", "The personal values of a case"), handle((*call).showValues)},

	{"case-watch", http.MethodPost, "/districts/{district}/lists", access.CaseWatch, []string{"Watch"},
		text("Ghi danh sách hồ sơ của một hệ thống chính thức, để theo dõi cạnh hồ sơ của mình", "Keep what lists of an official system say, so that its dossiers stand beside one's own"), handle((*call).watchLists)},

	{"document-send", http.MethodPost, "/documents", access.CaseOpen, []string{"Receive"},
		text("Gửi tệp giấy tờ lên, trước khi nộp vào hồ sơ", "Send the file of a document, before a command hands it in"), mountUpload},
	{"document-get", http.MethodGet, "/cases/{case}/documents/{name}", access.CasePersonal, []string{"OpenPaper", "Documents"},
		text("Một giấy tờ trong hồ sơ", "A document of a case"), mountDownload},

	{"mine", http.MethodGet, "/mine", access.WorkList, []string{"Page"},
		text("Việc của một người: đang xử lý, chưa phân công, làm thay, đang chờ", "Somebody's work: held, unclaimed, as a substitute, waiting"), handle((*call).listWork)},
	{"find", http.MethodGet, "/find", access.CaseList, []string{"Page"},
		text("Tìm theo mã hồ sơ, tên người nộp, số định danh, điện thoại", "Find by number, applicant's name, identity or telephone number"), handle((*call).searchCases)},
	{"products", http.MethodGet, "/products", access.WorkProducts, []string{"Products"},
		text("Việc một người đã làm trong tháng", "What a person did in a month"), handle((*call).showProducts)},

	{"feed", http.MethodGet, "/feed", access.Feed, []string{"Feed"},
		text("Theo dõi nhật ký của địa phương, từng mục khi được ghi", "Follow the log of a district, entry by entry as they are written"), mountFeed},

	{"token-list", http.MethodGet, "/tokens", access.TokenList, nil,
		text("Khóa truy cập của các chương trình", "The tokens of programs"), handle((*call).listTokens)},
	{"token-new", http.MethodPost, "/tokens", access.TokenNew, nil,
		text("Cấp cho mình một khóa truy cập; chỉ hiện một lần", "Make a token for oneself; it is shown once"), handle((*call).createToken)},
	{"token-revoke", http.MethodDelete, "/tokens/{token}", access.TokenRevoke, nil,
		text("Thu hồi ngay một khóa truy cập", "End a token at once"), handle((*call).revokeToken)},
	{"password-change", http.MethodPut, "/password", access.PasswordChange, nil,
		text("Đổi mật khẩu của mình; trả về các khóa truy cập vẫn dùng được", "Change one's own password; answers with the tokens that stay good"), handle((*call).updatePassword)},
	{"invitation-new", http.MethodPost, "/invitations", access.PasswordReset, nil,
		text("Liên kết để một công chức tự đặt mật khẩu", "A link by which an officer sets a password"), handle((*call).createInvitation)},

	{"report", http.MethodGet, "/reports/{district}", access.Report, []string{"Report"},
		text("Hồ sơ quá hạn, chậm luân chuyển; tỷ lệ đúng hạn; việc làm tốt", "Where cases run late or are passed round; the rates on time; who does well"), handle((*call).showReport)},
	{"district-audit", http.MethodGet, "/districts/{district}/audit", access.Audit, []string{"AuditDistrict"},
		text("Kiểm tra lại nhật ký của địa phương: quyết định lại từng mục", "Audit a district: decide every entry of its journals again"), handle((*call).auditDistrict)},
	{"case-audit", http.MethodGet, "/cases/{case}/audit", access.Audit, []string{"AuditCase", "EntryHashes"},
		text("Kiểm tra lại một hồ sơ", "Audit a case"), handle((*call).auditCase)},
	{"coverage", http.MethodGet, "/coverage", access.ProcedureShow, []string{"Overview"},
		text("Địa phương nào có thủ tục nào, làm ra sao", "Which district runs what, and how well"), handle((*call).showCoverage)},
}
