package i18n

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// Vietnamese belongs in the catalogue. Outside tests and the simulated city, code may have it only under a comment
// i18n:keep that gives one of three reasons.
func TestVietnameseTextInSourceCodeNeedsKeepCommentWithReason(t *testing.T) {
	root := os.DirFS("../..")
	check(t, fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		isHidden := name != "." && strings.HasPrefix(d.Name(), ".")
		if d.IsDir() && (isHidden || d.Name() == "testdata" || name == "cmd/internal/city") {
			return fs.SkipDir
		}
		if !slices.Contains([]string{".go", ".html", ".js", ".css"}, path.Ext(name)) || strings.HasSuffix(name, "_test.go") {
			return nil
		}
		source, err := fs.ReadFile(root, name)
		if err != nil {
			return err
		}
		for _, mistake := range checkKeeps(t, name, string(source)) {
			t.Error(mistake)
		}
		return nil
	}))
}

var (
	// vietnameseSign matches a letter with an accent, or a common word that has none.
	vietnameseSign = regexp.MustCompile(`(?i)[àáâãèéêìíòóôõùúýăđĩũơưạ-ỹ]|\b(trong|xem) `)
	// legalNumber matches the number of a legal document, such as 61/2018/NĐ-CP, which is the same in every language.
	legalNumber = regexp.MustCompile(`\d/[NQ]Đ-`)
	keepComment = regexp.MustCompile(`/[/*]i18n:keep ?(\w*)`)
)

func isVietnamese(s string) bool {
	return vietnameseSign.MatchString(legalNumber.ReplaceAllString(Normalise(s), ""))
}

// keep is a comment i18n:keep, with the lines that it covers.
type keep struct {
	reason      string
	first, last int
}

func (k keep) covers(line int) bool { return k.first <= line && line <= k.last }

// checkKeeps returns the mistakes of a file: Vietnamese without a comment, and a comment without Vietnamese or a reason.
func checkKeeps(t *testing.T, name, source string) []string {
	t.Helper()
	var lines []int
	var keeps []keep
	if path.Ext(name) == ".go" {
		lines, keeps = scanGo(t, name, source)
	} else {
		lines, keeps = scanPage(source)
	}

	var mistakes []string
	for _, line := range slices.Compact(lines) {
		if !slices.ContainsFunc(keeps, func(k keep) bool { return k.covers(line) }) {
			mistakes = append(mistakes, fmt.Sprintf("%s:%d: move the Vietnamese to the catalogue", name, line))
		}
	}
	for _, k := range keeps {
		if !slices.Contains([]string{"stored", "vocabulary", "sample"}, k.reason) {
			mistakes = append(mistakes, fmt.Sprintf("%s:%d: the reason must be stored, vocabulary or sample", name, k.first))
		}
		if !slices.ContainsFunc(lines, k.covers) {
			mistakes = append(mistakes, fmt.Sprintf("%s:%d: nothing is kept here", name, k.first))
		}
	}
	return mistakes
}

// scanPage returns the lines of a template, script or style sheet that have Vietnamese. A comment covers its own line.
func scanPage(source string) (lines []int, keeps []keep) {
	for i, text := range strings.Split(source, "\n") {
		if isVietnamese(text) {
			lines = append(lines, i+1)
		}
		if match := keepComment.FindStringSubmatch(text); match != nil {
			keeps = append(keeps, keep{reason: match[1], first: i + 1, last: i + 1})
		}
	}
	return lines, keeps
}

// scanGo returns the lines that have a Vietnamese literal, or that bypass the catalogues with Pairf. A comment covers
// the declaration, statement or field below it. Above the package clause, it covers the file.
func scanGo(t *testing.T, name, source string) (lines []int, keeps []keep) {
	t.Helper()
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, name, source, parser.ParseComments|parser.SkipObjectResolution)
	check(t, err)
	lineOf := func(p token.Pos) int { return fset.Position(p).Line }

	ends := map[int]int{} // the last line of the longest node that begins in a line
	for node := range ast.Preorder(file) {
		line := lineOf(node.Pos())
		ends[line] = max(ends[line], lineOf(node.End()))
		if needsKeep(node) {
			lines = append(lines, line)
		}
	}
	for _, group := range file.Comments {
		for _, comment := range group.List {
			match := keepComment.FindStringSubmatch(comment.Text)
			if match == nil {
				continue
			}
			below := max(lineOf(group.End())+1, lineOf(file.Package))
			keeps = append(keeps, keep{reason: match[1], first: lineOf(comment.Pos()), last: ends[below]})
		}
	}
	return lines, keeps
}

func needsKeep(node ast.Node) bool {
	switch n := node.(type) {
	case *ast.SelectorExpr:
		return n.Sel.Name == "Pairf"
	case *ast.BasicLit:
		text, err := strconv.Unquote(n.Value)
		return err == nil && isVietnamese(text)
	}
	return false
}

func TestSourceCheckReportsVietnameseTextWithoutKeepComment(t *testing.T) {
	const clause = "package a\n"
	for _, c := range []struct{ name, file, source, want string }{
		{"a literal", "a.go", clause + `var a = "hồ sơ"`, "a.go:2: move"},
		{"no accents", "a.go", clause + `var a = "xem motcua case list"`, "a.go:2: move"},
		{"capitals", "a.go", clause + "var a = `XÃ`", "a.go:2: move"},
		{"a letter", "a.go", clause + `var a = 'đ'`, "a.go:2: move"},
		{"an escaped accent", "a.go", clause + `var a = "xa\u0303"`, "a.go:2: move"},
		{"a pair without accents", "a.go", clause + `var a = i18n.Pairf("xem", "see")`, "a.go:2: move"},
		{"a comment and a decree", "a.go", clause + `var a = "Decree 61/2018/NĐ-CP" // nghị định`, ""},
		{"a kept file", "a.go", "//i18n:keep sample\n\n" + clause + `var a = "xã"`, ""},
		{"after a kept declaration", "a.go", clause + "//i18n:keep stored\nvar a = f(\n`xã`)\nvar b = `xã`", "a.go:5: move"},
		{"after a kept statement", "a.go", clause + "func _() {\n//i18n:keep stored\nf(`xã`)\nf(`xã`)\n}", "a.go:5: move"},
		{"another reason", "a.go", clause + "//i18n:keep later\nvar a = `xã`", "a.go:2: the reason"},
		{"a stale comment", "a.go", clause + "//i18n:keep stored\nvar a = `ward`", "a.go:2: nothing"},
		{"a template", "a.html", "{{/*i18n:keep sample*/}}xã\n<p>xã</p>", "a.html:2: move"},
		{"a script", "a.js", `alert("Đã lưu")`, "a.js:1: move"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := checkKeeps(t, c.file, c.source)
			if c.want == "" && len(got) == 0 {
				return
			}
			if c.want == "" || len(got) != 1 || !strings.HasPrefix(got[0], c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
