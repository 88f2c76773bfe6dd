package webui

import (
	"bytes"
	"cmp"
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

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

// guideFiles is the ward's guide, which people also read in the repository.
//
//go:embed guide/*.md guide/pictures/*.png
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
	ui.Layout
	Body    template.HTML
	HasDocs bool
}

func showGuide(req *ui.Request) error {
	name := guideNames.In(req.Lang)
	source, err := guideFiles.ReadFile(name)
	if err != nil {
		return err
	}
	guide, err := renderMarkdown(consoleFolder+name, source)
	if err != nil {
		return err
	}

	page := guidePage{Layout: req.NewPublicLayout(req.Tr("Guide")), Body: guide.Body, HasDocs: req.Docs != nil}
	return req.Render(http.StatusOK, "guide.html", page)
}

type docsPage struct {
	ui.Layout
	article
	// URL is the page's own address, and Menu has the sections of the index.
	URL  string
	Menu []section
}

// showDocs serves a page or a picture of the documentation, which is in English only.
func showDocs(req *ui.Request) error {
	req.Lang = i18n.EN
	name := cmp.Or(req.R.PathValue("name"), docsIndex)
	file, source, err := readDoc(req, name)
	if err != nil { // the name comes from the URL, so a file that cannot be read is taken for a wrong address
		return ui.ErrNoPage
	}

	if path.Ext(name) != ".md" {
		// The file is a picture. An SVG has inline styles, which the policy of the pages would block.
		req.W.Header().Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'")
		http.ServeFileFS(req.W, req.R, req.Docs, name)
		return nil
	}
	content, err := renderMarkdown(file, source)
	if err != nil {
		return err
	}

	indexSource, err := fs.ReadFile(req.Docs, docsIndex)
	if err != nil {
		return err
	}
	index, err := renderMarkdown(docsFolder+docsIndex, indexSource)
	if err != nil {
		return err
	}

	return req.Render(http.StatusOK, "docs.html", docsPage{
		Layout:  ui.Layout{Title: content.Heading},
		article: content,
		URL:     servedAt(file),
		Menu:    index.Sections,
	})
}

// readDoc returns the requested file of the documentation, with its path in the repository.
func readDoc(req *ui.Request, name string) (file string, source []byte, err error) {
	if req.R.URL.Path == languageURL { // the reference of the procedure language is not in the docs folder
		return languageFile, []byte(procedures.Reference()), nil
	}
	source, err = fs.ReadFile(req.Docs, name)
	return docsFolder + name, source, err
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

// markdown aligns the cells of tables with the attribute align, because the pages' policy forbids style attributes.
var markdown = goldmark.New(goldmark.WithExtensions(
	extension.NewTable(extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute)),
))

// notInAnchor matches what GitHub drops from a heading to make its anchor.
var notInAnchor = regexp.MustCompile(`[^\pL\pN_ -]`)

// renderMarkdown renders source, which is the content of file, a path in the repository. Headings get the same
// anchors as on GitHub, and relative links are changed to the addresses that servedAt gives.
func renderMarkdown(file string, source []byte) (article, error) {
	var result article
	anchors := map[string]int{}
	visit := func(node ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering { // Walk visits a node again when it leaves it
			return ast.WalkContinue, nil
		}

		switch n := node.(type) {
		case *ast.Heading:
			title := plainText(n, source)
			id := uniqueAnchor(title, anchors)
			n.SetAttributeString("id", []byte(id))
			switch n.Level {
			case 1:
				result.Heading = title
			case 2:
				result.Sections = append(result.Sections, section{ID: id, Title: title})
			}
		case *ast.Image:
			n.Destination = resolveLink(file, n.Destination)
		case *ast.Link:
			n.Destination = resolveLink(file, n.Destination)
			// A link that begins a list item is an entry of its section, unless it comes before the first section.
			// showDocs makes the menu from those of the index.
			beginsListItem := n.PreviousSibling() == nil && n.Parent().Parent().Kind() == ast.KindListItem
			if beginsListItem && len(result.Sections) > 0 {
				last := &result.Sections[len(result.Sections)-1]
				last.Links = append(last.Links, articleLink{URL: string(n.Destination), Title: plainText(n, source)})
			}
		}
		return ast.WalkContinue, nil
	}

	root := markdown.Parser().Parse(text.NewReader(source))
	_ = ast.Walk(root, visit) // visit returns no error

	var body bytes.Buffer
	if err := markdown.Renderer().Render(&body, source, root); err != nil {
		return article{}, err
	}
	result.Body = template.HTML(body.String())
	return result, nil
}

// uniqueAnchor returns the anchor of a heading. used counts the anchors so far, so that a repeated one gets a number.
func uniqueAnchor(title string, used map[string]int) string {
	anchor := notInAnchor.ReplaceAllString(strings.ToLower(title), "")
	anchor = strings.ReplaceAll(anchor, " ", "-")

	repeats := used[anchor]
	used[anchor]++
	if repeats > 0 {
		return anchor + "-" + strconv.Itoa(repeats)
	}
	return anchor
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
	target, err := url.Parse(string(link))
	if err != nil {
		return link
	}
	isRelativePath := target.Scheme == "" && target.Path != "" && !path.IsAbs(target.Path)
	if !isRelativePath {
		return link
	}

	address := servedAt(path.Join(path.Dir(file), target.Path))
	if target.Fragment != "" {
		address += "#" + target.Fragment
	}
	return []byte(address)
}

// servedAt returns the address of a file of the repository. The documentation, the guide and its pictures have
// addresses on this server, and any other file has its address on GitHub.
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
	if name, ok := strings.CutPrefix(file, consoleFolder); ok && path.Ext(name) == ".png" {
		picture, _ := guideFiles.ReadFile(name) // a missing picture gets an address that answers 404
		return assetURL(name, picture)
	}
	return repositoryURL + file
}
