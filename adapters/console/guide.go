package console

import (
	"bytes"
	"embed"
	"html/template"
	"net/http"

	"github.com/yuin/goldmark"

	"github.com/motcua/motcua/engine/i18n"
)

// guideFiles is the ward's guide, which people also read in the repository.
//
//go:embed guide/*.md
var guideFiles embed.FS

var guideNames = i18n.Text{VI: "guide/README.vi.md", EN: "guide/README.md"}

type guidePage struct {
	layout
	Body template.HTML
}

func (req *request) showGuide() error {
	markdown, err := guideFiles.ReadFile(guideNames.In(req.lang))
	if err != nil {
		return err
	}
	var body bytes.Buffer
	if err := goldmark.Convert(markdown, &body); err != nil {
		return err
	}
	return req.render(http.StatusOK, "guide.html", guidePage{req.newPublicLayout(req.say("Hướng dẫn", "Guide")), template.HTML(body.String())})
}
