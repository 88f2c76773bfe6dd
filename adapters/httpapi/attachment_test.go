package httpapi_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/view"
)

// A scan can be uploaded, attached to a case and downloaded by authorised officers. No
// upload can execute in a browser.
func TestUploadedAttachmentsDownloadButCannotExecuteInBrowser(t *testing.T) {
	w := newFixture(t)
	const body = "--x\r\n\r\n%PDF-1.7\r\n--x--"
	w.send(t, "xa-a/an", http.MethodPost, "/api/v1/attachments", body, "Content-Type: multipart/form-data; boundary=x").
		expect(http.StatusUnsupportedMediaType)
	for text, kind := range map[string]string{
		"%PDF-1.7 a scan":                     "application/pdf inline",
		"<html><script>alert(1)</script>":     "application/octet-stream attachment",
		"GIF89a<script>alert(1)</script>":     "image/gif inline",
		"<svg onload='alert(1)'></svg>":       "application/octet-stream attachment",
		strings.Repeat("a long scan", 300000): "application/octet-stream attachment",
	} {
		var sent render.UploadedAttachment
		var c view.CommandResult
		w.send(t, "xa-a/an", http.MethodPost, "/api/v1/attachments", text).expect(http.StatusCreated, &sent)
		w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases",
			`{"procedure": "extract", "input": {"requester": "Đỗ Minh", "copies": "2", "declaration": "`+sent.ID+`"}}`).expect(http.StatusCreated, &c)
		at := "/api/v1/cases/" + c.Number + "/documents/"
		got := w.send(t, "xa-a/an", http.MethodGet, at+"declaration", "").expect(http.StatusOK)
		h := got.Header()
		kind += "; filename=" + c.Number + "-declaration" + map[string]string{"application/pdf inline": ".pdf", "image/gif inline": ".gif"}[kind]
		is := h.Get("Content-Type") + " " + h.Get("Content-Disposition")
		if is != kind || h.Get("X-Content-Type-Options") != "nosniff" ||
			!strings.Contains(h.Get("Content-Security-Policy"), "default-src 'none'") {
			t.Errorf("%.20s is given back as %v", text, h)
		}
		if got.Body.String() != text {
			t.Errorf("%.20s came back as %.20s", text, got.Body)
		}
		w.send(t, "xa-a/an", http.MethodGet, at+"passport", "").expect(http.StatusNotFound)
		w.send(t, "xa-a/chi", http.MethodGet, at+"declaration", "").expect(http.StatusForbidden) // the case never was in their unit
		w.send(t, "xa-b/an", http.MethodGet, at+"declaration", "").expect(http.StatusNotFound)
	}
}

func TestAttachmentKeepsFileNamesAndOrder(t *testing.T) {
	w := newFixture(t)
	var first, second render.UploadedAttachment
	var c view.CommandResult
	w.send(t, "xa-a/an", http.MethodPost, "/api/v1/attachments", "%PDF-1.7").expect(http.StatusCreated, &first)
	w.send(t, "xa-a/an", http.MethodPost, "/api/v1/attachments", "PK", "File-Name: t%E1%BB%9D%20khai.docx").expect(http.StatusCreated, &second)
	w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases", `{"procedure": "extract", "input": {"requester": "Đỗ Minh", "copies": "2",
		"declaration": "`+first.ID+","+second.ID+`"}}`).expect(http.StatusCreated, &c)
	var doc view.CaseDetail
	w.send(t, "xa-a/an", http.MethodGet, "/api/v1/cases/"+c.Number, "").expect(http.StatusOK, &doc)
	file := doc.Documents[0].Files[1]
	got := w.send(t, "xa-a/an", http.MethodGet, "/api/v1/cases/"+c.Number+"/documents/"+file.Ref, "").expect(http.StatusOK)
	is := got.Header().Get("Content-Disposition")
	if *file.Name != "tờ khai.docx" || got.Body.String() != "PK" ||
		is != "attachment; filename="+c.Number+"-declaration-2.docx" {
		t.Errorf("%s came back as %s: %s", *file.Name, is, got.Body)
	}
}
