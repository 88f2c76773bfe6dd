package httpapi

import (
	"context"
	"io"
	"mime"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
)

// maxAttachmentBytes is the maximum size of an uploaded file. A scan of many pages takes tens of megabytes.
const maxAttachmentBytes = 256 << 20

// binaryContent is the OpenAPI description of a request or response body that is a file of any type.
var binaryContent = map[string]*huma.MediaType{
	"application/octet-stream": {Schema: &huma.Schema{Type: huma.TypeString, Format: "binary"}},
}

// handleUpload is like [handle], for an operation whose request body is an uploaded file. The body is not buffered, so
// the handler can stream it to storage. A successful upload gets status 201.
func handleUpload[O any](handler func(*call, *wire.FileNameParam) (O, error)) func(*server, huma.Operation) {
	return func(s *server, op huma.Operation) {
		op.RequestBody = &huma.RequestBody{Required: true, Content: binaryContent}
		op.DefaultStatus = http.StatusCreated
		handle(handler)(s, op)
	}
}

// beginUpload returns a reader for the uploaded file, which is the whole request body. It rejects a multipart form.
//
// The reader fails if the upload is too large or too slow. If storing the file fails, pass the error to
// [call.readProblem], so that the response gives the cause.
func (c *call) beginUpload() (io.Reader, error) {
	// Reject a multipart form, because the whole form would be stored as if it were the file.
	contentType := strings.ToLower(c.r.Header.Get("Content-Type"))
	if strings.HasPrefix(contentType, "multipart/") {
		problem := newProblem(web.CodeContentType, c.lang)
		problem.Detail = i18n.T("send the file itself as the body, not a form; with curl: --data-binary @FILE").In(c.lang)
		return nil, problem
	}

	return web.ReceiveUpload(c.w, c.r, maxAttachmentBytes), nil
}

func (c *call) uploadAttachment(in *wire.FileNameParam) (doc render.UploadedAttachment, err error) {
	content, err := c.beginUpload()
	if err != nil {
		return doc, err
	}
	uploaded, err := c.client.Upload(c.ctx(), content)
	if err != nil {
		return doc, c.readProblem(err)
	}

	// Put the file name into the upload's ID, because the command that later submits the file gets only the ID.
	uploaded = uploaded.Named(in.FileName())
	return render.UploadedAttachment{ID: uploaded.ID, Type: uploaded.Type, Size: uploaded.Size}, nil
}

// mountDownload registers the operation that downloads a case's attachment, byte for byte as it was uploaded.
//
// An uploaded file must not be able to run as a page of this site. The Content-Type therefore comes from a short allow
// list, and the Content-Security-Policy permits only what a browser needs to display a PDF.
func mountDownload(s *server, op huma.Operation) {
	op.Responses["200"] = &huma.Response{
		Description: "The file, as an image, a PDF, an office document or application/octet-stream",
		Content:     binaryContent,
	}

	huma.Register(s.api, op, func(
		ctx context.Context,
		in *struct {
			wire.CaseParam
			Name string `path:"name" maxLength:"80" doc:"The ref of the file: the name of its document, followed by .2 for the second file, and so on. Append @4 for the file that entry 4 submitted" example:"original"`
		},
	) (*huma.StreamResponse, error) {
		c := ctx.Value(callKey{}).(*call)
		attachment, err := c.client.Attachment(ctx, in.Case, in.Name)
		if err != nil {
			return nil, c.toProblem(err)
		}

		return &huma.StreamResponse{Body: func(ctx huma.Context) {
			defer attachment.Close()
			r, w := humago.Unwrap(ctx)

			policy := "sandbox; default-src 'none'"
			if attachment.Type == "application/pdf" { // Chromium does not display a PDF in a sandbox
				policy = "default-src 'none'; object-src 'self'"
			}
			disposition := "attachment"
			if attachment.Inline { // the content is a known image format or a PDF; other files are only saved
				disposition = "inline"
			}

			header := w.Header()
			header.Set("Content-Type", attachment.Type)
			header.Set("Content-Security-Policy", policy)
			params := map[string]string{"filename": attachment.SaveAs}
			header.Set("Content-Disposition", mime.FormatMediaType(disposition, params))
			web.ServeFile(w, r, attachment)
		}}, nil
	})
}
