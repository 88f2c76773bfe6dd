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

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/extension"
	"github.com/yuin/goldmark/v2/parser"
	"github.com/yuin/goldmark/v2/renderer/html"
	"github.com/yuin/goldmark/v2/text"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

// guideFiles holds the user guide for a district's staff. People also read these Markdown files in the repository.
//
//go:embed guide/*.md guide/pictures/*.png
var guideFiles embed.FS

// guideNames gives the path of the user guide in each language. The paths are literals, so that no translation
// catalogue can change them.
var guideNames = i18n.Text{VI: "guide/README.vi.md", EN: "guide/README.md"}

// Locations of the documentation. The Markdown files link to each other by their paths in the repository, so that the
// links also work on GitHub. [servedAt] converts those paths to URLs.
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

// showGuide serves the user guide in the request's language.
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
	// URL is the address of this page. Menu is the navigation menu, which is built from the documentation's index page.
	URL  string
	Menu []section
}

// showDocs serves the documentation under /docs. It renders a Markdown file as a page with a navigation menu, and sends
// any other file as it is. The documentation exists only in English.
func showDocs(req *ui.Request) error {
	req.Lang = i18n.EN
	name := cmp.Or(req.R.PathValue("name"), docsIndex)
	file, source, err := readDoc(req, name)
	if err != nil { // the name comes from the URL, so treat any read error as "not found"
		return ui.ErrNoPage
	}

	if path.Ext(name) != ".md" {
		// The file is a picture. Allow inline styles, which SVG files use and the pages' usual policy blocks.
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

// readDoc reads the documentation file for a request under /docs. The name is relative to the documentation folder. It
// returns the file's path in the repository, which is needed to resolve relative links, and the file's content.
func readDoc(req *ui.Request, name string) (file string, source []byte, err error) {
	if req.R.URL.Path == languageURL { // the reference for the procedure language is outside the docs folder
		return languageFile, []byte(procedures.Reference()), nil
	}
	source, err = fs.ReadFile(req.Docs, name)
	return docsFolder + name, source, err
}

// article is a Markdown file rendered as HTML, together with its main heading and its sections.
type article struct {
	Heading  string
	Sections []section
	Body     template.HTML
}

// section is one group in the documentation's navigation menu. It is built from a second-level heading of a Markdown
// file and the list below that heading. Links holds the link at the start of each list item.
type section struct {
	ID, Title string
	Links     []articleLink
}

type articleLink struct{ URL, Title string }

var markdownParser = parser.New(parser.WithExtensions(extension.NewTableParser()))

// markdownRenderer aligns table cells with the align attribute, because the pages' Content-Security-Policy forbids
// style attributes.
var markdownRenderer = html.New(html.WithExtensions(
	extension.NewTableHTMLRenderer(extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute)),
))

// notInAnchor matches the characters that GitHub removes from a heading when it makes the heading's anchor.
var notInAnchor = regexp.MustCompile(`[^\pL\pN_ -]`)

// renderMarkdown converts a Markdown file from the repository to HTML. The file parameter is the path in the
// repository, and source is the content. Headings get the same anchors as on GitHub. Relative links and images are
// rewritten to URLs that work on this server.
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
			n.SetAttribute("id", text.NewMultiLineValue(id, text.IdentityDecoder))
			switch n.Level {
			case 1:
				result.Heading = title
			case 2:
				result.Sections = append(result.Sections, section{ID: id, Title: title})
			}
		case *ast.Image:
			n.Destination = text.NewSingleLineValue(resolveLink(file, n.Destination.Value(source)), text.IdentityDecoder)
		case *ast.Link:
			address := resolveLink(file, n.Destination.Value(source))
			n.Destination = text.NewSingleLineValue(address, text.IdentityDecoder)
			// Collect the links that begin list items under the current section. showDocs builds its menu from these
			// links.
			beginsListItem := n.PreviousSibling() == nil && n.Parent().Parent().Kind() == ast.KindListItem
			if beginsListItem && len(result.Sections) > 0 {
				last := &result.Sections[len(result.Sections)-1]
				last.Links = append(last.Links, articleLink{URL: address, Title: plainText(n, source)})
			}
		}
		return ast.WalkContinue, nil
	}

	root := markdownParser.Parse(source)
	_ = ast.Walk(root, visit) // visit returns no error

	var body bytes.Buffer
	if err := markdownRenderer.Render(&body, source, root); err != nil {
		return article{}, err
	}
	result.Body = template.HTML(body.String())
	return result, nil
}

// uniqueAnchor returns the anchor that GitHub would give to a heading, such as "due-dates" for "Due dates". A repeated
// heading gets a suffix, as in "due-dates-1". The map counts how often each anchor has occurred in the document so far,
// and is updated.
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

// plainText returns the text of a Markdown node and its descendants, without formatting.
func plainText(node ast.Node, source []byte) (words string) {
	switch n := node.(type) {
	case *ast.Text:
		return n.Value.Value(source)
	case *ast.CodeSpan:
		return n.Value.Value(source)
	}
	for child := node.FirstChild(); child != nil; child = child.NextSibling() {
		words += plainText(child, source)
	}
	return words
}

// resolveLink converts a relative link in a Markdown file to a URL that works in the served page. The file parameter is
// the Markdown file's path in the repository. Any other link, such as an absolute URL or "#fragment", is returned
// unchanged.
func resolveLink(file, link string) string {
	target, err := url.Parse(link)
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
	return address
}

// servedAt returns the URL for a file, given its path in the repository. The documentation, the user guide and their
// pictures get URLs on this server. Any other file gets its URL on GitHub.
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
		picture, _ := guideFiles.ReadFile(name) // a missing picture gets a URL that returns 404
		return assetURL(name, picture)
	}
	return repositoryURL + file
}
