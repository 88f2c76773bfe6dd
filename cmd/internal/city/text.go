package city

import (
	"maps"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
)

// reasons lists sample texts for commands that need a reason.
var reasons = []i18n.Text{
	{VI: "Thiếu giấy tờ", EN: "A document is missing"},
	{VI: "Thông tin chưa khớp", EN: "The details do not match"},
	{VI: "Cần xác minh thêm", EN: "Further checks are needed"},
	{VI: "Không thuộc thẩm quyền của đơn vị", EN: "This is outside our unit's authority"},
	{VI: "Việc phức tạp, cần thêm thời gian", EN: "The matter is complex and needs more time"},
	{VI: "Dự thảo chưa đạt", EN: "The draft needs more work"},
	{VI: "Theo đề nghị của người nộp", EN: "At the applicant's request"},
}

// texts lists sample values for free-text fields of the shipped procedures, by field name.
var texts = map[string][]i18n.Text{
	"subject": {
		{VI: "Báo cáo cải cách hành chính quý IV", EN: "Fourth-quarter report on administrative reform"},
		{VI: "Rà soát hộ nghèo, hộ cận nghèo", EN: "Review of low-income households"},
		{VI: "Kế hoạch chăm lo Tết", EN: "Plan for Lunar New Year support"},
		{VI: "Trả lời kiến nghị của cử tri", EN: "Reply to voters' petitions"},
		{VI: "Kiểm tra trật tự vỉa hè", EN: "Inspection of pavements"},
		{VI: "Số hóa sổ hộ tịch cũ", EN: "Digitising the old civil registers"},
		{VI: "Góp ý dự thảo quy chế làm việc", EN: "Comments on the draft working rules"},
		{VI: "Thống kê nhà ở xuống cấp", EN: "Survey of run-down housing"},
	},
	"business_name": {
		{VI: "Tạp hóa Minh Tâm", EN: "Minh Tam Grocery"},
		{VI: "Phở Gia Truyền", EN: "Family Pho"},
		{VI: "Sửa xe Thành Công", EN: "Thanh Cong Repairs"},
		{VI: "Tiệm may Thu Hà", EN: "Thu Ha Tailors"},
	},
	"shop_name": {
		{VI: "Tạp hóa Minh Tâm", EN: "Minh Tam Grocery"},
		{VI: "Cửa hàng Hương Quê", EN: "Huong Que Stores"},
	},
}

// because returns the input of a command that needs only a reason. Pass it through [City.inLanguage].
func because(vi, en string) map[string]any {
	return map[string]any{engine.KeyReason: i18n.Text{VI: vi, EN: en}}
}

// inLanguage returns a copy of input whose reason, if it has one, is in the city's language.
func (c *City) inLanguage(input map[string]any) map[string]any {
	input = maps.Clone(input)
	if reason, ok := input[engine.KeyReason].(i18n.Text); ok {
		input[engine.KeyReason] = reason.In(c.Lang)
	}
	return input
}
