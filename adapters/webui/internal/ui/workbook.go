package ui

import "mime"

// SendWorkbook responds with content, an Excel file, as a download with the given file name.
func (req *Request) SendWorkbook(name string, content []byte) {
	header := req.W.Header()
	header.Set("Content-Type", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet")
	header.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	header.Set("Cache-Control", "no-store") // the file may contain personal data
	_, _ = req.W.Write(content)             // a failed write means that the client has gone
}
