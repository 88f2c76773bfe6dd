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
		text("Các địa phương được xem", "List the districts that the caller may see"), []string{"Districts"}},
	{"district-show", http.MethodGet, "/districts/{district}", access.DistrictShow, handle((*call).showDistrict),
		text("Đơn vị, công chức, vai trò, lịch làm việc, thủ tục", "Units, officers, roles, working time, procedures"),
		[]string{"District", "PlannedDates", "Names", "Organisation"}},
	{"district-history", http.MethodGet, "/districts/{district}/history", access.DistrictHistory, handle((*call).showDistrictHistory),
		text("Ai đã thay đổi những gì về tổ chức, lúc nào", "Who changed what in the organisation, and when"), []string{"RegisterChanges"}},
	{"district-calendar", http.MethodGet, "/districts/{district}/calendar", access.DistrictShow, handle((*call).showCalendar),
		text("Một năm làm việc: giờ mở cửa, ngày nghỉ và căn cứ", "A year's calendar: opening hours, closures and their sources"),
		[]string{"Calendar"}},
	{"district-load", http.MethodPut, "/districts/{district}", access.DistrictLoad, handle((*call).loadDistrict),
		text("Nạp tệp của địa phương", "Load a district file"), []string{"Load", "LoadAs", "Plan"}},
	{"district-erase", http.MethodDelete, "/districts/{district}/names/{officer}", access.DistrictErase, handle((*call).eraseOfficer),
		text("Xóa họ tên và tên đăng nhập của một người", "Erase a person's name and login"), []string{"ForgetOfficer"}},

	// procedure.go
	{"procedure-list", http.MethodGet, "/procedures", access.ProcedureShow, handle((*call).listProcedures),
		text("Các thủ tục đã công bố, và địa phương đang dùng", "List published procedures and the districts that use them"),
		[]string{"Catalogue", "Versions"}},
	{"procedure-show", http.MethodGet, "/procedures/{procedure}", access.ProcedureShow, handle((*call).showProcedure),
		text("Một thủ tục: giấy tờ, thời hạn, các bước", "Show a procedure: documents, time limits, steps"), []string{"Procedure"}},
	{"procedure-lint", http.MethodPost, "/procedures/lint", access.ProcedureLint, handle((*call).lintProcedure),
		text("Kiểm tra tệp thủ tục, nói mọi lỗi một lần", "Check a procedure file and report all faults at once"), []string{"Lint"}},
	{"procedure-publish", http.MethodPost, "/procedures", access.ProcedurePublish, handle((*call).publishProcedure),
		text(
			"Công bố một thủ tục cho mọi địa phương; thủ tục mà nó gọi đến phải có trước",
			"Publish a procedure for all districts; publish the procedures it opens first"),
		[]string{"PublishCatalogue"}},

	// case.go (reads) and command.go (commands and their options)
	{"case-list", http.MethodGet, "/cases", access.CaseList, handle((*call).listCases),
		text("Danh sách hồ sơ", "List cases"), []string{"Page", "List", "WatchedCases", "ResolveFilters"}},
	{"case-open", http.MethodPost, "/cases", access.CaseOpen, handle((*call).openCase),
		text("Tiếp nhận hồ sơ", "Open a case"), []string{"OpenCase"}},
	{"case-form", http.MethodPost, "/cases/options", access.CaseOpen, handle((*call).showOpeningOptions),
		text("Tiếp nhận hồ sơ cần những gì", "Show the inputs needed to open a case"), []string{"Options"}},
	{"case-show", http.MethodGet, "/cases/{case}", access.CaseShow, handle((*call).showCase),
		text("Ai đang xử lý, việc phải làm, thời hạn, đã qua những đâu", "Show a case: who holds it, what they must do, by when, and where it has been"),
		[]string{
			"Case", "AsOf", "AsOfEntry", "Journal", "Findings", "Followers", "CaseNumbers",
			"HolderTimes", "DependencyCycles", "Reasons", "ResolveNumber", "DistrictOf",
		}},
	{"case-options", http.MethodPost, "/cases/{case}/options", access.CaseShow, handle((*call).showOptions),
		text("Làm được gì bây giờ, cần điền gì; nếu không được thì vì sao", "List the moves possible now, their inputs, and why others are not possible"),
		[]string{"Options", "Allowed"}},
	{"case-do", http.MethodPost, "/cases/{case}/commands", access.CaseDo, handle((*call).doCommand),
		text("Thực hiện một bước", "Make a move"), []string{"Do", "Extend", "Erase", "CaseAfter"}},
	{"case-due", http.MethodGet, "/cases/{case}/due", access.CaseShow, handle((*call).showDues),
		text("Vì sao đến hạn ngày này", "Explain how the due dates were calculated"), []string{"Dues"}},
	{"case-values", http.MethodGet, "/cases/{case}/values", access.CasePersonal, handle((*call).showValues),
		text("Dữ liệu cá nhân trong hồ sơ", "Show the personal values of a case"), []string{"PersonalValues"}},

	// district.go
	{"case-watch", http.MethodPost, "/districts/{district}/lists", access.CaseWatch, handle((*call).watchLists),
		text(
			"Ghi danh sách hồ sơ của một hệ thống chính thức, để theo dõi cạnh hồ sơ của mình",
			"Record the lists of an official system, to track its dossiers beside the district's cases"),
		[]string{"Watch"}},

	// paper.go
	{"document-send", http.MethodPost, "/documents", access.CaseOpen, mountUpload,
		text("Gửi tệp giấy tờ lên, trước khi nộp vào hồ sơ", "Upload a document's file, before a command submits it"),
		[]string{"Receive"}},
	{"document-get", http.MethodGet, "/cases/{case}/documents/{name}", access.CasePersonal, mountDownload,
		text("Một giấy tờ trong hồ sơ", "Download a document of a case"), []string{"OpenPaper", "Documents"}},

	// case.go
	{"mine", http.MethodGet, "/mine", access.WorkList, handle((*call).listWork),
		text("Việc của một người: đang xử lý, chưa phân công, làm thay, đang chờ", "List an officer's work: held, unclaimed, as a substitute, waiting"),
		[]string{"Page"}},
	{"find", http.MethodGet, "/find", access.CaseList, handle((*call).searchCases),
		text("Tìm theo mã hồ sơ, tên người nộp, số định danh, điện thoại", "Search by case number, applicant's name, ID number or phone number"),
		[]string{"Page"}},

	// report.go
	{"products", http.MethodGet, "/products", access.WorkProducts, handle((*call).showProducts),
		text("Việc một người đã làm trong tháng", "List an officer's completed work for a month"), []string{"Products"}},

	// feed.go
	{"feed", http.MethodGet, "/feed", access.Feed, mountFeed,
		text("Theo dõi nhật ký của địa phương, từng mục khi được ghi", "Follow a district's log as entries are written"),
		[]string{"Feed"}},

	// account.go
	{"token-list", http.MethodGet, "/tokens", access.TokenList, handle((*call).listTokens),
		text("Khóa truy cập của các chương trình", "List API tokens"), nil},
	{"token-new", http.MethodPost, "/tokens", access.TokenNew, handle((*call).createToken),
		text("Cấp cho mình một khóa truy cập; chỉ hiện một lần", "Create a token for the caller; it is shown only once"), nil},
	{"token-revoke", http.MethodDelete, "/tokens/{token}", access.TokenRevoke, handle((*call).revokeToken),
		text("Thu hồi ngay một khóa truy cập", "Revoke a token immediately"), nil},
	{"password-change", http.MethodPut, "/password", access.PasswordChange, handle((*call).updatePassword),
		text(
			"Đổi mật khẩu của mình; trả về các khóa truy cập vẫn dùng được",
			"Change the caller's password; returns the tokens that remain valid"),
		nil},
	{"invitation-new", http.MethodPost, "/invitations", access.PasswordReset, handle((*call).createInvitation),
		text("Liên kết để một công chức tự đặt mật khẩu", "Create a link that lets an officer set a password"), nil},

	// report.go
	{"report", http.MethodGet, "/reports/{district}", access.Report, handle((*call).showReport),
		text(
			"Hồ sơ quá hạn, chậm luân chuyển; tỷ lệ đúng hạn; việc làm tốt",
			"Report late and passed-around cases, on-time rates and good work"),
		[]string{"Report"}},
	{"district-audit", http.MethodGet, "/districts/{district}/audit", access.Audit, handle((*call).auditDistrict),
		text("Kiểm tra lại nhật ký của địa phương: quyết định lại từng mục", "Audit a district: recompute every entry of its journals"),
		[]string{"AuditDistrict"}},
	{"case-audit", http.MethodGet, "/cases/{case}/audit", access.Audit, handle((*call).auditCase),
		text("Kiểm tra lại một hồ sơ", "Audit a case"), []string{"AuditCase", "EntryHashes"}},
	{"coverage", http.MethodGet, "/coverage", access.ProcedureShow, handle((*call).showCoverage),
		text("Địa phương nào có thủ tục nào, làm ra sao", "Show which districts use which procedures, and how well"), []string{"Overview"}},
}
