package listfile_test

import (
	"fmt"

	"github.com/motcua/motcua/adapters/listfile"
)

// An uploaded file is read as the list of the day in its name. The title is ignored, and a correction gives
// a meaning to a heading that the package does not know.
func ExampleFolder_Add() {
	const file = `DANH SÁCH HỒ SƠ
STT;Mã hồ sơ;Ngày hẹn trả;Trạng thái;Nơi giữ
1;H99.31-261201-0049;16/12/2026 17:00;Đang xử lý;Tổ Thẩm định
2;H99.31-261210-0007;24/12/2026;Chờ bổ sung;Bộ phận Một cửa
`
	var folder listfile.Folder
	folder.Add("2026-12-17.csv", []byte(file), 0, listfile.Corrections{"Nơi giữ": listfile.Unit})

	for _, list := range folder.ExternalLists() {
		fmt.Println("list of", list.Day)
		for _, c := range list.Cases {
			waits := c.Condition.IsWaiting()
			fmt.Printf("%s: %s, due %s, waits for the applicant: %t\n", c.Code, c.Unit, c.Due.Date, waits)
		}
	}
	// Output:
	// list of 2026-12-17
	// H99.31-261201-0049: Tổ Thẩm định, due 2026-12-16, waits for the applicant: false
	// H99.31-261210-0007: Bộ phận Một cửa, due 2026-12-24, waits for the applicant: true
}
