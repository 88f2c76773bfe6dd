package webui

import (
	"bytes"
	"embed"
	"html/template"
	"io/fs"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"strconv"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/text"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

// guideFiles is the ward's guide, which people also read in the repository.
//
//go:embed guide/*.md
var guideFiles embed.FS

// guideNames are paths, so no catalogue may change them.
var guideNames = i18n.Text{VI: "guide/README.vi.md", EN: "guide/README.md"}

// Pages link to each other by their paths in the repository, so that the links also work there.
const (
	repositoryURL = "https://github.com/motcua/motcua/blob/main/"
	consoleFolder = "adapters/webui/"
	docsFolder    = "cmd/motcua/docs/"
	docsIndex     = "README.md"
	languageFile  = "procedures/LANGUAGE.md"
	languageURL   = "/docs/language.md"
)

type guidePage struct {
	layout
	Body    template.HTML
	HasDocs bool
}

func (req *request) showGuide() error {
	source, err := guideFiles.ReadFile(guideNames.In(req.lang))
	if err != nil {
		return err
	}
	guide, err := renderMarkdown(consoleFolder+guideNames.In(req.lang), source)
	if err != nil {
		return err
	}
	return req.render(http.StatusOK, "guide.html", guidePage{req.newPublicLayout(req.say("Guide")), guide.Body, req.Docs != nil})
}

type docsPage struct {
	layout
	article
	// URL is the page's own address, and Menu has the sections of the index.
	URL  string
	Menu []section
}

// showDocs serves a page or a picture of the documentation, which is in English only.
func (req *request) showDocs() error {
	req.lang = i18n.EN
	name := req.r.PathValue("name")
	if name == "" {
		name = docsIndex
	}
	file := docsFolder + name
	source, err := fs.ReadFile(req.Docs, name)
	if req.r.URL.Path == languageURL {
		file, source, err = languageFile, []byte(procedures.Reference()), nil
	}
	if err != nil {
		return errNoPage
	}
	if path.Ext(name) != ".md" {
		req.w.Header().Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'") // an SVG has its own styles
		http.ServeFileFS(req.w, req.r, req.Docs, name)
		return nil
	}
	page, err := renderMarkdown(file, source)
	if err != nil {
		return err
	}
	if source, err = fs.ReadFile(req.Docs, docsIndex); err != nil {
		return err
	}
	index, err := renderMarkdown(docsFolder+docsIndex, source)
	if err != nil {
		return err
	}
	return req.render(http.StatusOK, "docs.html", docsPage{layout{Title: page.Heading}, page, servedAt(file), index.Sections})
}

// article is a rendered Markdown file.
type article struct {
	Heading  string
	Sections []section
	Body     template.HTML
}

// section is a second-level heading of an article, with the links that begin its list items.
type section struct {
	ID, Title string
	Links     []articleLink
}

type articleLink struct{ URL, Title string }

var markdown = goldmark.New(goldmark.WithExtensions(
	extension.NewTable(extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute)), // the pages' policy forbids style attributes
))

// notInAnchor matches what GitHub drops from a heading to make its anchor.
var notInAnchor = regexp.MustCompile(`[^\pL\pN_ -]`)

// renderMarkdown renders source, which is the content of file, a path in the repository. Headings get the same
// anchors as on GitHub, and relative links are changed to their addresses on this server.
func renderMarkdown(file string, source []byte) (a article, err error) {
	root := markdown.Parser().Parse(text.NewReader(source))
	anchors := map[string]int{}
	_ = ast.Walk(root, func(node ast.Node, entering bool) (ast.WalkStatus, error) { // the walker returns no error
		if !entering {
			return ast.WalkContinue, nil
		}
		switch n := node.(type) {
		case *ast.Heading:
			title := plainText(n, source)
			id := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(title), ""), " ", "-")
			if anchors[id]++; anchors[id] > 1 {
				id += "-" + strconv.Itoa(anchors[id]-1)
			}
			n.SetAttributeString("id", []byte(id))
			switch n.Level {
			case 1:
				a.Heading = title
			case 2:
				a.Sections = append(a.Sections, section{ID: id, Title: title})
			}
		case *ast.Image:
			n.Destination = resolveLink(file, n.Destination)
		case *ast.Link:
			n.Destination = resolveLink(file, n.Destination)
			if n.PreviousSibling() == nil && n.Parent().Parent().Kind() == ast.KindListItem && len(a.Sections) > 0 {
				last := &a.Sections[len(a.Sections)-1]
				last.Links = append(last.Links, articleLink{string(n.Destination), plainText(n, source)})
			}
		}
		return ast.WalkContinue, nil
	})
	var body bytes.Buffer
	err = markdown.Renderer().Render(&body, source, root)
	a.Body = template.HTML(body.String())
	return a, err
}

// plainText returns the words of a node, without their formatting.
func plainText(node ast.Node, source []byte) (words string) {
	if t, ok := node.(*ast.Text); ok {
		return string(t.Value(source))
	}
	for child := node.FirstChild(); child != nil; child = child.NextSibling() {
		words += plainText(child, source)
	}
	return words
}

// resolveLink returns the address to which a link in a file of the repository leads.
func resolveLink(file string, link []byte) []byte {
	u, err := url.Parse(string(link))
	if err != nil || u.Scheme != "" || u.Path == "" || path.IsAbs(u.Path) {
		return link
	}
	address := servedAt(path.Join(path.Dir(file), u.Path))
	if u.Fragment != "" {
		address += "#" + u.Fragment
	}
	return []byte(address)
}

// servedAt returns the address of a file of the repository: on this server if it is served here, and otherwise online.
func servedAt(file string) string {
	switch file {
	case docsFolder + docsIndex:
		return "/docs"
	case languageFile:
		return languageURL
	case consoleFolder + guideNames.EN:
		return "/guide?lang=en"
	case consoleFolder + guideNames.VI:
		return "/guide?lang=vi"
	}
	if name, ok := strings.CutPrefix(file, docsFolder); ok {
		return "/docs/" + name
	}
	return repositoryURL + file
}
