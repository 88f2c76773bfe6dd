package httpapi

import (
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/i18n"
)

// operation is one route of the API.
type operation struct {
	id      string
	method  string
	path    string // relative to apiPrefix
	right   access.Operation
	mount   func(*server, huma.Operation)
	summary i18n.Text
	// engineMethods lists the methods of the engine that the route exposes. A test checks
	// that no method is forgotten.
	engineMethods []string
}

// operations defines the routes, the OpenAPI description and the reference page, which
// keeps this order.
var operations = []operation{
	// district.go
	{"district-list", http.MethodGet, "/districts", access.DistrictList, handle((*call).listDistricts),
		text("Các địa phương được xem", "The districts that one may see"), []string{"Districts"}},
	{"district-show", http.MethodGet, "/districts/{district}", access.DistrictShow, handle((*call).showDistrict),
		text("Đơn vị, công chức, vai trò, lịch làm việc, thủ tục", "Units, officers, roles, working time, procedures"),
		[]string{"District", "PlannedDates", "Names", "Organisation"}},
	{"district-history", http.MethodGet, "/districts/{district}/history", access.DistrictHistory, handle((*call).showDistrictHistory),
		text("Ai đã thay đổi những gì về tổ chức, lúc nào", "Who changed what in the organisation, when"), []string{"RegisterChanges"}},
	{"district-calendar", http.MethodGet, "/districts/{district}/calendar", access.DistrictShow, handle((*call).showCalendar),
		text("Một năm làm việc: giờ mở cửa, ngày nghỉ và căn cứ", "A working year: opening hours, closures and their source"),
		[]string{"Calendar"}},
	{"district-load", http.MethodPut, "/districts/{district}", access.DistrictLoad, handle((*call).loadDistrict),
		text("Nạp tệp của địa phương", "Load the file of a district"), []string{"Load", "LoadAs", "Plan"}},
	{"district-erase", http.MethodDelete, "/districts/{district}/names/{officer}", access.DistrictErase, handle((*call).eraseOfficer),
		text("Xóa họ tên và tên đăng nhập của một người", "Erase the name and login of a person"), []string{"ForgetOfficer"}},

	// procedure.go
	{"procedure-list", http.MethodGet, "/procedures", access.ProcedureShow, handle((*call).listProcedures),
		text("Các thủ tục đã công bố, và địa phương đang dùng", "The procedures that are published, and who runs them"),
		[]string{"Catalogue", "Versions"}},
	{"procedure-show", http.MethodGet, "/procedures/{procedure}", access.ProcedureShow, handle((*call).showProcedure),
		text("Một thủ tục: giấy tờ, thời hạn, các bước", "A procedure: papers, time limits, steps"), []string{"Procedure"}},
	{"procedure-lint", http.MethodPost, "/procedures/lint", access.ProcedureLint, handle((*call).lintProcedure),
		text("Kiểm tra tệp thủ tục, nói mọi lỗi một lần", "Check the file of a procedure, all faults at once"), []string{"Lint"}},
	{"procedure-publish", http.MethodPost, "/procedures", access.ProcedurePublish, handle((*call).publishProcedure),
		text(
			"Công bố một thủ tục cho mọi địa phương; thủ tục mà nó gọi đến phải có trước",
			"Publish a procedure for all districts; those that it opens come before"),
		[]string{"PublishCatalogue"}},

	// case.go (reads) and command.go (commands and their options)
	{"case-list", http.MethodGet, "/cases", access.CaseList, handle((*call).listCases),
		text("Danh sách hồ sơ", "List cases"), []string{"Page", "List", "WatchedCases", "ResolveFilters"}},
	{"case-open", http.MethodPost, "/cases", access.CaseOpen, handle((*call).openCase),
		text("Tiếp nhận hồ sơ", "Open a case"), []string{"OpenCase"}},
	{"case-form", http.MethodPost, "/cases/options", access.CaseOpen, handle((*call).showOpeningOptions),
		text("Tiếp nhận hồ sơ cần những gì", "What it takes to open a case"), []string{"Options"}},
	{"case-show", http.MethodGet, "/cases/{case}", access.CaseShow, handle((*call).showCase),
		text("Ai đang xử lý, việc phải làm, thời hạn, đã qua những đâu", "Who holds it, what they owe, by when, where it has been"),
		[]string{
			"Case", "AsOf", "AsOfEntry", "Journal", "Findings", "Followers", "CaseNumbers",
			"HolderTimes", "DependencyCycles", "Reasons", "ResolveNumber", "DistrictOf",
		}},
	{"case-options", http.MethodPost, "/cases/{case}/options", access.CaseShow, handle((*call).showOptions),
		text("Làm được gì bây giờ, cần điền gì; nếu không được thì vì sao", "What can be done now, what it needs, and if not, why not"),
		[]string{"Options", "Allowed"}},
	{"case-do", http.MethodPost, "/cases/{case}/commands", access.CaseDo, handle((*call).doCommand),
		text("Thực hiện một bước", "Make a move"), []string{"Do", "Extend", "Erase", "CaseAfter"}},
	{"case-due", http.MethodGet, "/cases/{case}/due", access.CaseShow, handle((*call).showDues),
		text("Vì sao đến hạn ngày này", "Why it is due when it is"), []string{"Dues"}},
	{"case-values", http.MethodGet, "/cases/{case}/values", access.CasePersonal, handle((*call).showValues),
		text("Dữ liệu cá nhân trong hồ sơ", "The personal values of a case"), []string{"PersonalValues"}},

	// district.go
	{"case-watch", http.MethodPost, "/districts/{district}/lists", access.CaseWatch, handle((*call).watchLists),
		text(
			"Ghi danh sách hồ sơ của một hệ thống chính thức, để theo dõi cạnh hồ sơ của mình",
			"Keep what lists of an official system say, so that its dossiers stand beside one's own"),
		[]string{"Watch"}},

	// paper.go
	{"document-send", http.MethodPost, "/documents", access.CaseOpen, mountUpload,
		text("Gửi tệp giấy tờ lên, trước khi nộp vào hồ sơ", "Send the file of a document, before a command hands it in"),
		[]string{"Receive"}},
	{"document-get", http.MethodGet, "/cases/{case}/documents/{name}", access.CasePersonal, mountDownload,
		text("Một giấy tờ trong hồ sơ", "A document of a case"), []string{"OpenPaper", "Documents"}},

	// case.go
	{"mine", http.MethodGet, "/mine", access.WorkList, handle((*call).listWork),
		text("Việc của một người: đang xử lý, chưa phân công, làm thay, đang chờ", "Somebody's work: held, unclaimed, as a substitute, waiting"),
		[]string{"Page"}},
	{"find", http.MethodGet, "/find", access.CaseList, handle((*call).searchCases),
		text("Tìm theo mã hồ sơ, tên người nộp, số định danh, điện thoại", "Find by number, applicant's name, identity or telephone number"),
		[]string{"Page"}},

	// report.go
	{"products", http.MethodGet, "/products", access.WorkProducts, handle((*call).showProducts),
		text("Việc một người đã làm trong tháng", "What a person did in a month"), []string{"Products"}},

	// feed.go
	{"feed", http.MethodGet, "/feed", access.Feed, mountFeed,
		text("Theo dõi nhật ký của địa phương, từng mục khi được ghi", "Follow the log of a district, entry by entry as they are written"),
		[]string{"Feed"}},

	// account.go
	{"token-list", http.MethodGet, "/tokens", access.TokenList, handle((*call).listTokens),
		text("Khóa truy cập của các chương trình", "The tokens of programs"), nil},
	{"token-new", http.MethodPost, "/tokens", access.TokenNew, handle((*call).createToken),
		text("Cấp cho mình một khóa truy cập; chỉ hiện một lần", "Make a token for oneself; it is shown once"), nil},
	{"token-revoke", http.MethodDelete, "/tokens/{token}", access.TokenRevoke, handle((*call).revokeToken),
		text("Thu hồi ngay một khóa truy cập", "End a token at once"), nil},
	{"password-change", http.MethodPut, "/password", access.PasswordChange, handle((*call).updatePassword),
		text(
			"Đổi mật khẩu của mình; trả về các khóa truy cập vẫn dùng được",
			"Change one's own password; answers with the tokens that stay good"),
		nil},
	{"invitation-new", http.MethodPost, "/invitations", access.PasswordReset, handle((*call).createInvitation),
		text("Liên kết để một công chức tự đặt mật khẩu", "A link by which an officer sets a password"), nil},

	// report.go
	{"report", http.MethodGet, "/reports/{district}", access.Report, handle((*call).showReport),
		text(
			"Hồ sơ quá hạn, chậm luân chuyển; tỷ lệ đúng hạn; việc làm tốt",
			"Where cases run late or are passed round; the rates on time; who does well"),
		[]string{"Report"}},
	{"district-audit", http.MethodGet, "/districts/{district}/audit", access.Audit, handle((*call).auditDistrict),
		text("Kiểm tra lại nhật ký của địa phương: quyết định lại từng mục", "Audit a district: decide every entry of its journals again"),
		[]string{"AuditDistrict"}},
	{"case-audit", http.MethodGet, "/cases/{case}/audit", access.Audit, handle((*call).auditCase),
		text("Kiểm tra lại một hồ sơ", "Audit a case"), []string{"AuditCase", "EntryHashes"}},
	{"coverage", http.MethodGet, "/coverage", access.ProcedureShow, handle((*call).showCoverage),
		text("Địa phương nào có thủ tục nào, làm ra sao", "Which district runs what, and how well"), []string{"Overview"}},
}
