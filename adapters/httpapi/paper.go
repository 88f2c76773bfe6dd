package httpapi

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/motcua/motcua/engine/view"
)

const (
	// maxPaperBytes bounds a document. A scan of many pages has some tens of megabytes.
	maxPaperBytes = 256 << 20
	// paperTimeout is how long it may take to come or to go over a slow line.
	paperTimeout = 15 * time.Minute
)

// binaryContent describes a body or an answer that is a file, whatever is in it.
var binaryContent = map[string]*huma.MediaType{"application/octet-stream": {Schema: &huma.Schema{Type: huma.TypeString, Format: "binary"}}}

// mountUpload mounts an operation to which a file is sent that is never held as a whole.
func mountUpload(s *server, op huma.Operation) {
	op.RequestBody = &huma.RequestBody{Required: true, Content: binaryContent}
	op.DefaultStatus = http.StatusCreated
	handle((*call).uploadPaper)(s, op)
}

func (c *call) uploadPaper(*struct{}) (doc view.ReceivedPaper, err error) {
	if err := c.authorise(c.caller.District, ""); err != nil {
		return doc, err
	}
	if strings.HasPrefix(strings.ToLower(c.r.Header.Get("Content-Type")), "multipart/") { // the form would be kept as the paper
		p := newProblem(codeContentType, c.lang)
		p.Detail = text("gửi chính tệp làm nội dung, không gửi biểu mẫu; với curl: --data-binary @TỆP", "send the file itself as the body, not a form; with curl: --data-binary @FILE").In(c.lang)
		return doc, p
	}
	control := http.NewResponseController(c.w)
	_ = control.SetReadDeadline(time.Now().Add(paperTimeout)) // not all connections can
	_ = control.SetWriteDeadline(time.Now().Add(paperTimeout))
	p, err := c.Receive(c.ctx(), http.MaxBytesReader(c.w, c.r.Body, maxPaperBytes))
	if err != nil {
		return doc, c.readProblem(err)
	}
	return view.ReceivedPaper{Document: p.ID, Type: p.Type, Size: p.Size}, nil
}

// mountDownload mounts the operation that gives a document back, as it came. What a browser gets
// cannot run: its type is one of few, and its policy lets it do nothing.
func mountDownload(s *server, op huma.Operation) {
	op.Responses["200"] = &huma.Response{Description: "The file; its type is that of a picture, PDF, or application/octet-stream", Content: binaryContent}
	huma.Register(s.api, op, func(ctx context.Context, in *struct {
		CaseParam
		Name string `path:"name" maxLength:"64" doc:"The name of the document in the procedure" example:"original"`
	}) (*huma.StreamResponse, error) {
		c := ctx.Value(callKey{}).(*call)
		err := c.prepare(in)
		if err == nil {
			err = c.authorisePersonal(in.district, in.id)
		}
		if err != nil {
			return nil, c.toProblem(err)
		}
		paper, err := c.engine.OpenPaper(ctx, in.district, in.id, in.Name)
		if err != nil {
			return nil, c.toProblem(err)
		}
		return &huma.StreamResponse{Body: func(ctx huma.Context) {
			defer paper.Close()
			r, w := humago.Unwrap(ctx)
			_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(paperTimeout)) // not all connections can
			h := w.Header()
			h.Set("Content-Type", paper.Type)
			h.Set("Content-Security-Policy", "sandbox; default-src 'none'")
			if paper.Type == "application/pdf" { // which Chromium does not show in a sandbox
				h.Set("Content-Security-Policy", "default-src 'none'; object-src 'self'")
			}
			h.Set("Content-Disposition", "attachment")
			if paper.Inline {
				h.Set("Content-Disposition", "inline")
			}
			http.ServeContent(w, r, "", time.Time{}, paper)
		}}, nil
	})
}
